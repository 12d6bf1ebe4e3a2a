"""quorate review: the page agrees with `check`, and no name can add markup to it."""

import base64
import hashlib
import json
import re
from collections import Counter
from html.parser import HTMLParser
from pathlib import Path

import pytest

from tests.cli.running import quorate, refused

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

HOSTILE = '<script>alert(1)</script>\\"><img src=x onerror=alert(2)> \\u202e{{ 7 * 7 }}'

CLUSTER = f"""\
name = "{HOSTILE}"
version = "2008"
nodes = ["A", "B", "<b>C</b>"]

[quorum]
mode = "node-majority"

[[groups]]
name = "FS & Co"

[[groups.resources]]
name = "F:"
kind = "disk"

[[groups.resources]]
name = "<i>share</i>"
kind = "file-share"
depends_on = "[F:]"
"""


class ClaimTemplate(HTMLParser):
    """What a browser sees: tags, identifiers, links and text, except for the table of contents."""

    def __init__(self, text: str) -> None:
        super().__init__()
        self.tags, self.ids, self.links = Counter[str](), Counter[str](), set[str]()
        self.handlers, self.fetched = list[str](), list[str]()
        self.words, self.listing = list[str](), False
        self.feed(text)

    def handle_starttag(self, tag, attrs):
        self.tags[tag] += 1
        self.listing |= tag == "nav"
        for name, value in attrs:
            if name == "id":
                self.ids[value] += 1
            if name == "href":
                self.links.add(value)
            if name.startswith("on"):
                self.handlers.append(name)
            if name in {"src", "href"} and not value.startswith(("#", "data:image/svg+xml;")):
                self.fetched.append(value)

    def handle_endtag(self, tag):
        self.listing &= tag != "nav"

    def handle_data(self, data):
        if not self.listing:
            self.words.append(data)


@pytest.fixture(scope="module")
def reviewed(tmp_path_factory):
    folder = tmp_path_factory.mktemp("review")
    (folder / "cluster.toml").write_text(CLUSTER, encoding="utf-8")
    run = quorate("review", "cluster.toml", "-o", "out", cwd=folder)
    assert run.returncode == 0, run.stdout + run.stderr
    [path] = (folder / "out").glob("*.html")
    return run, path, ClaimTemplate(path.read_text(encoding="utf-8"))


def test_a_name_is_only_a_name(reviewed):
    _, _, page = reviewed
    assert not set(page.tags) & {"b", "i", "iframe", "object"}
    assert page.tags["script"] == 1
    assert page.handlers == []
    text = "".join(page.words)
    assert "<script>alert(1)</script>" in text
    assert "{{ 7 * 7 }}" in text
    assert "\u202e" not in text


def test_nothing_is_fetched_and_every_link_leads_somewhere(reviewed):
    _, _, page = reviewed
    assert page.fetched == []
    assert {link.removeprefix("#") for link in page.links} <= set(page.ids)
    assert max(page.ids.values()) == 1


def test_the_policy_allows_the_style_and_the_script_of_the_page_and_nothing_else(reviewed):
    _, path, _ = reviewed
    text = path.read_text(encoding="utf-8")
    for kind in ("style", "script"):
        [inside] = re.findall(rf"<{kind}>(.*?)</{kind}>", text, re.DOTALL)
        digest = base64.b64encode(hashlib.sha256(inside.encode()).digest()).decode()
        assert f"{kind}-src &#39;sha256-{digest}&#39;;" in text
        text = text.replace(inside, "")
    assert "default-src &#39;none&#39;" in text
    assert " style=" not in text


def test_the_command_prints_the_report_of_check(reviewed):
    run, path, page = reviewed
    *expected, verdict = quorate("check", "cluster.toml", cwd=path.parents[1]).stdout.splitlines()
    *report, link, last = (line for line in run.stdout.splitlines() if "  Diagram: " not in line)
    assert (report, last, run.stderr) == (expected, verdict.partition(" Add -v")[0], "")
    assert link.startswith("Page: ")
    assert last.replace(":", "", 1) in "".join(page.words)


def test_the_page_answers_further_questions(reviewed):
    text = "".join(reviewed[2].words)
    assert "How many faults does it take to stop the cluster? Two faults." in text
    assert "Missing from this page" not in text


def test_a_healthy_cluster_needs_no_words_of_the_checker(reviewed):
    _, path, _ = reviewed
    body = re.sub(r"(?s)<(style|script)>.*?</\1>|<[^>]*>", " ", path.read_text(encoding="utf-8"))
    assert re.findall(r"(?i).{,30}\b(?:as expected|open|doubtful|defaulted|cover)\b", body) == []


def test_the_page_has_every_claim_of_check_with_its_verdict(reviewed):
    _, path, page = reviewed
    [found] = json.loads(path.with_suffix(".json").read_text(encoding="utf-8"))
    words = Counter(page.words)
    for one in found["findings"]:
        if one["kind"] == "claim":
            assert words[one["verdict_text"]], one["claim"]
    assert {path.with_suffix(suffix).is_file() for suffix in (".sarif", ".junit.xml")} == {True}


def test_what_stops_the_cluster_leads_to_a_run(reviewed):
    """Any two of three nodes stop it if they are lost one after the other."""
    _, _, page = reviewed
    text = [word.strip() for word in page.words if word.strip()]
    start = text.index("One fault")
    told = text[start : text.index("Evidence", start)]
    assert any(word.startswith("A, B or <b>C</b> crashes") for word in told)
    assert {"runs", "stops"} <= set(told)
    assert any(link.startswith("#run-") for link in page.links)


def test_no_cell_is_decided_that_a_setting_touches_which_no_model_reads(tmp_path):
    lack = '\n[[unmodelled]]\nsetting = "X = 1"\ntouches = "votes"\nwhy = "it is new"\n'
    text = CLUSTER.partition("[[groups]]")[0] + lack
    (tmp_path / "c.toml").write_text(text, encoding="utf-8")
    run = quorate("review", tmp_path / "c.toml", "-o", tmp_path / "out")
    assert run.returncode == 3
    [path] = (tmp_path / "out").glob("*.html")
    told = path.read_text(encoding="utf-8")
    assert 'id="matrix"' not in told
    assert "What the cluster survives: not checked, because quorate does not model X = 1" in told
    assert "<strong>UNKNOWN</strong>" in told
    assert "How many faults" not in told


WINDOWS_REVIEW = "families.windows.review.builder"


def broken(*_: object, **__: object) -> None:
    raise ArithmeticError("too many nines")


def test_a_page_says_which_parts_of_it_could_not_be_made(tmp_path, monkeypatch):
    parts = {
        f"{WINDOWS_REVIEW}.survival": "what the cluster survives",
        "analysis.review.find_advice": "what to change",
        f"{WINDOWS_REVIEW}.chart": "the cluster's availability",
        f"{WINDOWS_REVIEW}.of_two_owners": "whether a role can have two owners",
        f"{WINDOWS_REVIEW}.site_plan": "the cluster diagram",
    }
    for name in parts:
        monkeypatch.setattr(f"quorate.{name}", broken)
    (tmp_path / "c.toml").write_text(CLUSTER.partition("[[groups]]")[0], encoding="utf-8")
    run = quorate("review", tmp_path / "c.toml", "-o", tmp_path / "out")
    assert run.returncode == 0
    assert run.stdout.splitlines()[-1].startswith("PASS: ")
    [path] = (tmp_path / "out").glob("*.html")
    told = path.read_text(encoding="utf-8").replace("&#39;", "'")
    for part in parts.values():
        assert f"missing from the page: {part}: ArithmeticError: too many nines" in run.stderr
        assert f"<li>{part[0].upper()}{part[1:]}: ArithmeticError: too many nines" in told


def test_without_a_page_there_are_the_verdicts(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.families.windows.review.builder.survival", broken)
    monkeypatch.setattr("quorate.analysis.review.find_advice", broken)
    monkeypatch.setattr("quorate.report.html.review.assumptions", broken)
    (tmp_path / "c.toml").write_text(CLUSTER.partition("[[groups]]")[0], encoding="utf-8")
    run = quorate("review", tmp_path / "c.toml", "-o", tmp_path / "out")
    assert run.returncode == 0
    assert (
        "could not be built, so only the check results are shown: ArithmeticError: too many"
        in run.stderr
    )
    assert run.stdout.splitlines()[-1].startswith("PASS: ")
    [data] = (tmp_path / "out").glob("*.json")
    assert '"verdict": "proved"' in data.read_text(encoding="utf-8")


def test_a_folder_must_be_named_that_can_be_written(tmp_path):
    file = tmp_path / "c.toml"
    file.write_text(CLUSTER, encoding="utf-8")
    assert quorate("review", file).returncode == 2
    assert "specify an output folder" in refused(quorate("review", file, "-o", file))
    assert not list(Path(tmp_path).glob("*.html"))
