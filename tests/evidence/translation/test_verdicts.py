"""What `check` and `recheck` report if the compiler has mistranslated a spec."""

import json
from pathlib import Path

import jsonschema
import pytest

from quorate.checker.deciding import accept
from quorate.workers.processes import start_method
from tests.cli.running import quorate
from tests.evidence.translation.planted import plant, source

pytestmark = pytest.mark.slow

TICKS = "x: int = 0\n    @q.action\n    def tick(self): self.x += 1"
DEEP = source("q.require(self.x == 10**7)\nself.is_broken = bug()", TICKS)
UNREACHABLE = source("q.require(self.is_broken)\nself.is_broken = bug()")


@pytest.fixture(autouse=True)
def planted(tmp_path, monkeypatch):
    if not start_method().inherits:
        pytest.skip("the workers do not see the patch")
    monkeypatch.chdir(tmp_path)
    plant(monkeypatch)


def check(text, *options):
    Path("spec.py").write_text(text, encoding="utf-8")
    return quorate("check", "spec.py", "--timeout", 2 if "10**7" in text else 10, *options)


def findings(run):
    return [finding for spec in json.loads(run.stdout) for finding in spec["findings"]]


def verdicts(run):
    return [finding["verdict"] for finding in findings(run) if finding["claim"] == "is-sound"]


def test_a_disagreement_withdraws_the_proofs_in_every_format():
    run = check(DEEP, "-o", "out", "--junit", "out.xml", "--sarif", "out.sarif")
    assert run.returncode == 3
    files = (Path(name).read_text(encoding="utf-8") for name in ("out.xml", "out.sarif"))
    for text in (run.stdout, *files):
        assert "This is a bug in quorate" in text
        assert "x = 10000000" in text
        assert "PROVED" not in text
    assert run.stdout.count("This is a bug") == 1
    assert "PYTHON DISAGREES" in run.stdout.splitlines()[-1]
    assert "no quorate certificates" in quorate("recheck", ".").stderr


def test_a_disagreement_at_one_size_withdraws_the_proofs_for_the_others():
    run = check(DEEP.replace("self.x == 10**7", "len(Node) > 4 and self.x == 10**7"), "--json")
    assert verdicts(run) == ["unknown", "unknown"]
    assert all("PYTHON DISAGREES" in finding["disagreement"] for finding in findings(run))
    jsonschema.validate(json.loads(run.stdout), json.loads(quorate("schema", "results").stdout))


@pytest.mark.parametrize(
    ("text", "expected", "code"),
    [
        (source("self.is_broken = bug()"), ["refuted"], 1),
        (source("q.require(bug())\nself.is_broken = True"), ["refuted"], 1),
        (source("self.is_broken = bug() and len(Node) > 3"), ["proved", "refuted"], 1),
        (UNREACHABLE, ["proved", "unknown"], 3),
        (source("self.is_broken = not bug()"), ["proved", "unknown"], 3),
        # The compiler sees no error here, so there is no property no-errors to fail.
        (source("assert not bug()"), ["unknown", "unknown"], 3),
    ],
    ids=["effect", "lost step", "larger size", "unreachable", "false trace", "lost error"],
)
def test_the_explicit_search_decides_what_it_can(text, expected, code):
    run = check(text, "--json")
    assert (verdicts(run), run.returncode) == (expected, code)


def test_a_pass_by_the_explicit_search_still_reports_the_bug():
    run = check(UNREACHABLE, "--size", "Node=2")
    assert ("Warning: PYTHON DISAGREES" in run.stdout, run.returncode) == (True, 0)


def test_recheck_repeats_the_comparison(monkeypatch):
    with monkeypatch.context() as patch:
        patch.setattr(accept, "compare", lambda *_: None)
        text = DEEP.replace("self.x == 10**7", "len(Node) > 4")
        assert check(text, "-o", "out").returncode == 0
    assert quorate("recheck", "out").returncode == 0
    run = quorate("recheck", "out", "--against", "spec.py")
    assert ("PYTHON DISAGREES" in run.stdout, run.returncode) == (True, 1)
    assert not [line for line in run.stdout.splitlines() if line.startswith("CONFIRMED")]


def test_a_brief_search_backs_the_comparison_up(monkeypatch):
    monkeypatch.setattr(accept, "compare", lambda *_: None)
    run = check(source("self.is_broken = bug()"))
    assert ("PYTHON DISAGREES" in run.stdout, run.returncode) == (True, 1)


def test_an_error_that_an_early_exit_skips_is_no_bug_of_the_compiler():
    body = "self.is_broken = not any(1 // (1 - k) for k in self.numbers)"
    state = "numbers: set[Annotated[int, q.Range(0, 1)]] = {0, 1}"
    run = check(source(body, state), "--size", "Node=2")
    assert ("stopping early" in run.stdout, "DISAGREES" in run.stdout) == (True, False)


def test_a_crash_of_the_comparison_is_no_proof(monkeypatch):
    monkeypatch.setattr(accept, "compare", lambda *_: 1 / 0)
    assert verdicts(check(source("pass"), "--json")) == ["proved", "unknown"]


def test_a_named_tuple_with_its_own_constructor_is_searched():
    head = (
        "from collections import namedtuple\n"
        "class Flipped(namedtuple('Flag', 'value')):\n"
        "    def __new__(cls, value): return super().__new__(cls, not value)\n"
    )
    assert verdicts(check(head + source("self.is_broken = Flipped(False).value"), "--json")) == [
        "refuted"
    ]
