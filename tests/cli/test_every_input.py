"""Each command answers for each kind of input, or says in one sentence why it cannot."""

import re
from itertools import product

import pytest

from quorate.cli import COMMANDS
from tests.cli.running import refused
from tests.cli.small_inputs import ARGUMENTS, INPUTS, LINUX, RESULTS, WINDOWS, run

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

CLUSTERS = (*WINDOWS, *LINUX)
REFUSALS = {
    "audit": (CLUSTERS, "no cluster configuration was found under this folder"),
    "maintenance": (CLUSTERS, "maintenance needs a cluster's files"),
    "availability": (CLUSTERS, "availability needs a cluster's files"),
    "convert": (WINDOWS, "needs no conversion|convert needs a cluster's files"),
    "verify": (("lamp.py", "lamp.vmt"), "if it describes a cluster, use quorate check"),
    "what-if": (CLUSTERS, "what-if needs a cluster's files"),
    **dict.fromkeys(
        ("export", "graph", "replay", "simulate"), (("lamp.py",), "needs the Python file of a spec")
    ),
}
"""For each command that is not for all inputs: those that it is for, and what it tells others."""


def test_no_command_is_forgotten():
    without_such_input = {"completion", "export-script", "init", "schema", "reproduce", "show"}
    assert {*ARGUMENTS, *without_such_input, "explain"} == {*COMMANDS}


@pytest.mark.slow
@pytest.mark.parametrize(("command", "name"), [*product(ARGUMENTS, INPUTS)])
def test_there_is_a_result_or_a_reason(command, name, tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.checker.advice.MANY", 1)  # One repair is enough for a result.
    finished = run(command, name, tmp_path)
    answered, reason = REFUSALS.get(command, (INPUTS, ""))
    if name in answered:
        assert (finished.returncode in {0, 1}, finished.stderr) == (True, "")
        assert re.search(RESULTS[command], finished.stdout), finished.stdout
    else:
        assert re.search(reason, refused(finished))
