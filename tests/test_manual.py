"""The index reaches every page, and the page about settings holds for a Linux cluster."""

import re
from pathlib import Path

import pytest

import quorate
from quorate.checker.installed import families
from tests.cli import running

DOCS = Path(__file__).resolve().parents[1] / "docs"


def linked(page):
    links = re.findall(r"\]\(([^)#]+\.md)", page.read_text(encoding="utf-8"))
    return {(page.parent / link).resolve() for link in links}


def test_the_index_links_to_every_page():
    index = DOCS / "README.md"
    assert linked(index) >= set(DOCS.rglob("*.md")) - {index}


@pytest.mark.parametrize("family", families())
def test_every_guide_has_the_same_sections(family):
    text = (DOCS / "guides" / f"{family}.md").read_text(encoding="utf-8")
    assert re.findall(r"(?m)^## (.*)", text) == [
        "Collect the files",
        "Check them",
        "A failure and its fix",
        "What is checked",
        "How long a takeover waits",
        "What is not modelled",
    ]


def test_the_settings_in_the_windows_guide_fit_its_export(tmp_path):
    page = (DOCS / "guides/windows.md").read_text(encoding="utf-8")
    [example] = re.findall(r"(?s)```toml\n(sites.*?)```", page)
    (tmp_path / "with.toml").write_text(example, encoding="utf-8")
    cluster = quorate.load(DOCS / "cluster.json", tmp_path / "with.toml").config.cluster
    assert [node.site for node in cluster.nodes] == ["Berlin", "Bonn"]


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_the_example_of_promises_is_asked_of_two_nodes_with_a_qdevice(tmp_path):
    page = (DOCS / "settings.md").read_text(encoding="utf-8")
    example, *_ = re.findall(r"```toml\n(.*?)```", page, re.DOTALL)
    (tmp_path / "with.toml").write_text(example, encoding="utf-8")
    running.quorate("init", "corosync-qdevice", "-o", "corosync.conf", cwd=tmp_path)
    promised = ["survives-risk(Core switch)", "survives-steps(patching)"]
    accepted = "survives-witness-then-crash"
    report = quorate.check(
        tmp_path / "corosync.conf", supplement=tmp_path / "with.toml", claims=[*promised, accepted]
    )
    assert {result.title: result.outcome for result in report.results} == {
        **dict.fromkeys(promised, quorate.Outcome.AS_EXPECTED),
        accepted: quorate.Outcome.ACCEPTED,
    }
