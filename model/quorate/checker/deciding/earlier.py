"""Tries the evidence about similar systems before an engine searches.

Most edits leave a cover reachable and an invariant inductive. Borrowed evidence passes the same
check as the answer of an engine, so no verdict rests on it. Which evidence is at hand depends on
what the process did before, so it is borrowed only where it is not reported. A counterexample is
never borrowed, because even advice reports its length.
"""

from collections import defaultdict, deque
from collections.abc import Iterator
from contextlib import suppress

from quorate.checker.deciding.accept import PROOF_CHECKER
from quorate.checker.deciding.checker import Checker
from quorate.checker.query import Query, QueryKind
from quorate.system import Always, Property, Proved, Refuted, Step, System, Trace, Unknown, Verdict
from quorate.system.evaluate import evaluator
from quorate.system.interpreter import Interpreter, given_values

_MOST_TRACES = 4


class EarlierEvidence:
    """The latest traces that reached each cover, and the latest invariant for each property."""

    def __init__(self) -> None:
        self._traces = defaultdict[object, deque[Refuted]](lambda: deque(maxlen=_MOST_TRACES))
        self._proofs: dict[object, Proved] = {}

    def keep(self, query: Query, system: System, verdict: Verdict) -> None:
        if isinstance(verdict, Refuted) and query.kind is QueryKind.COVER:
            self._traces[_key(query)].appendleft(verdict)
        elif isinstance(verdict, Proved) and not {*verdict.invariant} <= {*system.offered}:
            # A system's own lemmas are tried first anyway.
            self._proofs[_key(query)] = verdict

    def recall(self, query: Query, checker: Checker, claim: Property) -> Verdict:
        """Return the first earlier verdict whose evidence is valid for this system too."""
        for proposed in self._proposals(query, checker, claim):
            verdict = checker.confirm(claim, proposed)
            if not isinstance(verdict, Unknown):
                return verdict
        return Unknown("no earlier evidence is valid for this system", PROOF_CHECKER)

    def _proposals(
        self, query: Query, checker: Checker, claim: Property
    ) -> Iterator[Proved | Refuted]:
        if isinstance(claim, Always):
            for refuted in self._traces[_key(query)]:
                with suppress(KeyError):  # The systems have different variables or inputs.
                    if trace := _repeated(checker.interpreter, claim, refuted.trace):
                        yield Refuted(trace, refuted.engine, shortest=False)
        if proof := self._proofs.get(_key(query)):
            yield proof


def _key(query: Query) -> object:
    return query.kind, query.claim.name


def _repeated(interpreter: Interpreter, claim: Always, trace: Trace) -> Trace | None:
    """Take those steps of the trace that are possible in another system, until the claim fails."""
    system = interpreter.system
    holds = evaluator([claim.formula], system.definitions)
    values = {**trace.initial, **given_values(system.full_initial)}
    state = initial = {name: values[name] for name in system.variable}
    steps = list[Step]()
    for step in trace.steps:
        action = system.action.get(step.action)
        if action and interpreter.refusal(action, state, step.inputs) is None:
            state = interpreter.after(action, state, step.inputs)
            steps.append(Step(step.action, step.inputs, state))
            if not holds(state)[0]:
                return Trace(initial, tuple(steps))
    return None
