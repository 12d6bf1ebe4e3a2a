"""Checks of specs that reach a time limit, or in which an engine is patched."""

import pytest

from quorate.spec.interpreter import Interpreter
from quorate.workers.processes import start_method
from tests.cli.running import quorate
from tests.cli.test_processes import TICKET
from tests.cli.test_specs import COUNTER, lines, run

pytestmark = pytest.mark.slow
__all__ = ["run"]


def test_a_bounded_result_says_what_to_try_next(run):
    endless = f"""class Endless(q.Spec):
    count: int = 0

    @q.action
    def up(self) -> None:
        self.count += 1

    @q.always
    def is_small(self) -> bool:
        return self.count < {10**30}
"""
    result = run(endless, "--property", "is-small", "--timeout", 2)
    assert result.returncode == 3
    assert "the search for a proof or a counterexample timed out" in result.stdout
    assert "add a @q.lemma, raise --timeout, or run quorate simulate" in result.stdout


def test_a_run_that_python_does_not_allow_is_unknown(run, monkeypatch):
    if not start_method().inherits:
        pytest.skip("the workers do not see the patch")
    monkeypatch.setattr(Interpreter, "step", lambda *_: None)
    result = run(COUNTER.replace("25", "2"))
    assert "PYTHON DISAGREES" in result.stdout
    assert result.returncode == 3


def test_a_lock_that_fails_only_at_a_larger_size_is_refuted(run):
    spec = TICKET.replace("self.serving == ticket", "ticket in (self.serving, self.serving + 2)")
    spec = spec.replace("while True", "for _ in range(1)")
    assert (
        "REFUTED in 5 steps for 3 P" in lines(run(spec, "--property", "mutex", "--timeout", 6))[-1]
    )


EARLY_EXIT = """\
import quorate as q

class EarlyExit(q.Spec):
    ticks: int = 0
    differs: bool = False

    @q.action
    def tick(self):
        q.require(self.ticks < 1500)
        self.ticks += 1

    @q.action
    def compare(self):
        q.require(self.ticks == 1500)
        self.differs = any(a != b for a, b in zip((1,), (2, 3), strict=True))

    @q.always
    def agrees(self):
        return not self.differs
"""


UNCOMPILED_PROPERTY = """
    @q.sometimes
    def has_started(self):
        return (lambda: self.ticks)() == 1
"""


@pytest.mark.parametrize(
    "spec",
    [EARLY_EXIT, EARLY_EXIT + UNCOMPILED_PROPERTY],
    ids=["compiled", "partly compiled"],
)
def test_a_step_with_an_error_that_python_never_reaches_still_counts(run, spec):
    assert lines(run(spec, "--timeout", 8))[1] == "agrees REFUTED in 1501 steps"


def test_recheck_rejects_a_proof_that_the_search_for_errors_contradicts(run, tmp_path, monkeypatch):
    with monkeypatch.context() as patch:  # Earlier releases wrote such certificates.
        patch.setattr("quorate.checker.deciding.completion._without_contradictions", list)
        written = run(EARLY_EXIT, "--certificates", "proofs", "--timeout", 3, command="verify")
    assert written.returncode == 0, written.stdout
    rechecked = quorate("recheck", "proofs", "--against", "spec.py", cwd=tmp_path)
    assert rechecked.returncode == 1
    assert "contradicts the certificate" in " ".join(rechecked.stdout.split())
