"""The page of incidents shows the counterexamples that quorate finds. `make golden` updates it."""

import re
import shlex

import pytest

from tests.cli.running import quorate
from tests.cli.test_guides import ROOT, TRANSCRIPT, fitted

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

PAGE = ROOT / "proofs" / "incidents" / "README.md"
COUNTEREXAMPLE = re.compile(
    r"^(Start|Outcome 1|UNSAFE).*^(End|  Violation): [^\n]*\n", re.DOTALL | re.MULTILINE
)


@pytest.mark.usefixtures("without_fixes")
def test_the_page_shows_a_counterexample_for_every_incident(rewrite):
    inputs = set()

    def run(block):
        arguments = shlex.split(block["command"])
        inputs.add(ROOT / arguments[1])
        finished = quorate(*arguments, cwd=ROOT)
        assert finished.stderr == ""
        found = COUNTEREXAMPLE.search(finished.stdout)
        assert found, finished.stdout
        return f"$ quorate {block['command']}\n...\n{fitted(found[0])}...\n"

    shown = PAGE.read_text(encoding="utf-8")
    printed = TRANSCRIPT.sub(run, shown)
    stored = {*PAGE.parent.glob("[!.]*")} - {PAGE, PAGE.with_name("incidents.py")}
    assert inputs == {path for path in stored if not path.stem.endswith("-fixed")}
    if rewrite:
        PAGE.write_text(printed, encoding="utf-8")
    else:
        assert printed == shown
