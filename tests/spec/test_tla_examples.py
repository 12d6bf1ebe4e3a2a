"""Protocols from tlaplus/Examples have the state counts that its manifests record."""

import re
from pathlib import Path

import pytest

from tests.cli.running import quorate

FOLDER = Path(__file__).parents[1] / "testdata" / "tla_examples"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "states", "proved"),
    [
        ("allocator", 400, {"exclusive", "obtains", "returns"}),
        ("async_termination", 4097, {"safe", "stays-quiet", "live"}),
        ("echo", 75, {"spans", "ends", "no-errors"}),
        ("ewd840", 302, {"safe", "live", "no-deadlock", "no-errors"}),
        ("span_tree", 1236, {"settles", "no-deadlock", "no-errors"}),
    ],
)
def test_state_counts_and_verdicts(name, states, proved):
    path = str(FOLDER / f"{name}.py")
    assert f": {states} distinct states." in quorate("graph", path).stdout
    result = quorate("check", path, "--jobs", "1")
    assert result.returncode == 0
    assert set(re.findall(r"^  (\S+) +PROVED", result.stdout, re.MULTILINE)) == proved


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "proved", "broken"), [("commit", "commits", 5), ("peterson", "is-lock", 1)]
)
def test_fair_groups_give_the_expected_verdicts(name, proved, broken):
    result = quorate("check", FOLDER / f"{name}.py", "--jobs", "1")
    assert result.returncode == 0
    assert re.search(rf"^  {proved} +PROVED", result.stdout, re.MULTILINE)
    assert f"{broken} violated as intended" in result.stdout


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("QuietNext(Commit)", "QuietNext(Commit, fair_restart=False)", "includes restart"),
        (
            "prepare(self, rm: RM):\n        q.require(rm not in self.down)",
            "prepare(self, early: bool, rm: RM):",
            "the fair action prepare",
        ),
    ],
)
def test_a_group_cannot_undo_a_crash_unnoticed(tmp_path, old, new, message):
    text = (FOLDER / "commit.py").read_text(encoding="utf-8")
    (tmp_path / "spec.py").write_text(text.replace(old, new), encoding="utf-8")
    result = quorate("check", tmp_path / "spec.py")
    assert result.returncode == 2
    assert message in result.stderr
