"""quorate audit: every cluster below a folder, the worst first, and each question asked once."""

import json
import os
import re
import signal
from pathlib import Path
from urllib.parse import unquote

import jsonschema
import pytest

from quorate.analysis import audit as auditing
from quorate.analysis.audit import AuditStore
from quorate.checker.parallel.run import run
from quorate.errors import Ended
from quorate.inputs.loading import load
from quorate.report.formats.schema import results_schema
from tests.cli.running import quorate, refused

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

SOUND = """\
name = "{name}"
version = "2008"
nodes = ["{a}1", "{a}2", "{a}3"]
quorum.mode = "node-majority"
survives.any_two = false
"""
FAILING = SOUND + "survives.crash = 2\n"
HOSTILE = "<script>alert(1)</script>"


@pytest.fixture(scope="module")
def fleet(tmp_path_factory):
    """Two sound clusters that differ only in names, one that fails, one that cannot be read, and
    files that contain no cluster."""
    folder = tmp_path_factory.mktemp("fleet")
    (folder / "north").mkdir()
    _write(folder / "a.toml", SOUND.format(name="First", a="A"))
    _write(folder / "north" / "ß #1.toml", SOUND.format(name=HOSTILE, a="B"))
    _write(folder / "failing.toml", FAILING.format(name="Third", a="C"))
    _write(folder / "broken.toml", 'nodes = ["A", "A"]\nquorum.mode = "node-majority"\n')
    _write(folder / "pyproject.toml", '[project]\nname = "none"\n')
    _write(folder / "README.md", "No cluster.")
    return folder


def _write(path: Path, text: str) -> None:
    path.write_text(text, encoding="utf-8")


@pytest.fixture(scope="module")
def audited(fleet, tmp_path_factory):
    out = tmp_path_factory.mktemp("out")
    return quorate("audit", fleet, "-o", out), out


def test_the_worst_stands_first_and_one_bad_file_stops_no_other(audited):
    run, _ = audited
    assert run.returncode == 1, run.stderr
    lines = run.stdout.splitlines()
    verdicts = [re.split(r"  +", line)[0] for line in lines[1:5]]
    assert verdicts == ["FAIL", "UNREADABLE", "PASS", "PASS"]
    assert re.search(r"If C\d.* crash, the cluster can go down", lines[1])
    assert "the name 'A' is given twice" in lines[2]
    assert "4 clusters: 1 FAIL, 1 UNREADABLE, 2 PASS." in run.stdout
    assert "2 other files skipped." in run.stdout


def test_the_page_leads_to_a_page_of_each_cluster_and_runs_nothing(audited):
    _, out = audited
    page = (out / "index.html").read_text(encoding="utf-8")
    links = re.findall(r'<a href="([^"]+)"', page)
    assert len(links) == 3
    for link in links:
        own = (out / unquote(link)).read_text(encoding="utf-8")
        assert (out / unquote(link)).parent.joinpath(
            re.findall(r'<a href="([^"]+)"', own)[0]
        ).resolve() == (out / "index.html").resolve()
        assert "no-split-brain" in own
        assert HOSTILE not in own
    assert HOSTILE not in page
    for name, value in (("nodes", "3"), ("witness", "none"), ("version", "2008")):
        assert page.count(f'<td data-label="{name}">{value}</td>') == 3


def test_a_cluster_that_was_not_asked_itself_is_found_as_check_finds_it(audited, fleet):
    _, out = audited
    said = json.loads((out / "audit.json").read_text(encoding="utf-8"))
    [cluster] = [one for one in said if one["name"] == HOSTILE]
    [alone] = json.loads(quorate("check", fleet / cluster["file"], "--json").stdout)
    theirs = {
        (one["claim"], one["verdict_text"]) for one in alone["findings"] if one["kind"] == "claim"
    }
    assert {(one["title"], one["verdict"]) for one in cluster["claims"]} == theirs


def test_the_published_schema_accepts_it(audited):
    _, out = audited
    said = json.loads((out / "audit.json").read_text(encoding="utf-8"))
    jsonschema.validate(said, results_schema())


def test_what_is_unchanged_is_not_decided_again(audited, fleet, monkeypatch):
    _, out = audited
    asked = []

    def watched(queries, *arguments, **named):
        asked.append({query.claim.subject.name for query in queries})
        return run(queries, *arguments, **named)

    monkeypatch.setattr(auditing, "run", watched)
    before = (fleet / "failing.toml").read_text(encoding="utf-8")
    again = quorate("audit", fleet, "-o", out, "--json")
    assert json.loads(again.stdout) == json.loads((out / "audit.json").read_text("utf-8"))
    _write(fleet / "failing.toml", before.replace("crash = 2", "crash = 1"))
    assert quorate("audit", fleet, "-o", out, "-q").returncode == 2
    _write(fleet / "failing.toml", before)
    assert asked == [set(), {"Third"}]


def test_an_interrupt_keeps_what_was_decided(fleet, tmp_path, monkeypatch):
    keep, kept = AuditStore.keep, []

    def interrupted(self, cluster, *arguments, **named):
        if kept:
            raise Ended(signal.SIGINT)
        keep(self, cluster, *arguments, **named)
        kept.append(cluster.file)

    with monkeypatch.context() as patch:
        patch.setattr(AuditStore, "keep", interrupted)
        assert quorate("audit", fleet, "-o", tmp_path).returncode == 130
    [page] = (tmp_path / "clusters").rglob("*.html")
    os.utime(page, (1, 1))
    assert quorate("audit", fleet, "-o", tmp_path, "-q").returncode == 1
    assert page.stat().st_mtime == 1
    assert len(list((tmp_path / "clusters").rglob("*.html"))) == 3


def test_what_is_saved_while_it_is_decided_is_decided_again(tmp_path, monkeypatch):
    """A verdict about the old content says nothing about the new one."""
    file = tmp_path / "one.toml"
    alone = 'name = "One"\nnodes = ["A"]\nquorum.mode = "node-majority"\nsurvives.crash = {}\n'
    _write(file, alone.format(0))

    def saved(queries, *arguments, **named):
        _write(file, alone.format(1))
        return run(queries, *arguments, **named)

    with monkeypatch.context() as patch:
        patch.setattr(auditing, "run", saved)
        before = quorate("audit", tmp_path, "-o", tmp_path / "out", "-q")
    after = quorate("audit", tmp_path, "-o", tmp_path / "out", "-q")
    assert "If A crashes" not in before.stdout
    assert "If A crashes" in after.stdout


def test_what_was_kept_and_is_damaged_is_decided_again(fleet, tmp_path):
    kept = AuditStore(tmp_path, 60.0)
    key = kept.key(load(fleet / "a.toml"))
    assert kept.of("a.toml", key) is None
    (tmp_path / "clusters").mkdir()
    (tmp_path / "clusters" / "a.toml.json").write_text('{"of": null, "cluster": [1]}')
    assert kept.of("a.toml", key) is None


def test_a_folder_without_clusters_is_refused(tmp_path):
    assert "no cluster configuration was found" in refused(
        quorate("audit", tmp_path, "-o", tmp_path / "out")
    )
    assert "no such folder" in refused(quorate("audit", tmp_path / "x", "-o", tmp_path / "out"))
    assert list(tmp_path.iterdir()) == []


def test_a_cluster_that_passes_shows_the_warnings_of_check(tmp_path):
    file, out = tmp_path / "three.toml", tmp_path / "out"
    _write(file, SOUND.format(name="First", a="A").replace("survives.any_two = false\n", ""))
    [warning] = re.findall(r"^warning +(.*) \[survives-two", quorate("check", file).stdout, re.M)
    for _ in ("decided", "stored"):
        text = " ".join(quorate("audit", tmp_path, "-o", out).stdout.split())
        assert "1 PASS" in text
        for shown in (text, (out / "index.html").read_text(encoding="utf-8")):
            assert re.findall(r"Warning: (.*?\.)", shown) == [warning]
