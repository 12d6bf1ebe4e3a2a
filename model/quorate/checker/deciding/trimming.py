"""Drops the steps that a counterexample does not need, and replays the rest.

Even a shortest trace can have such steps: a command that takes a disk offline saves the two steps
of starting that disk. So a trace with fewer faults and commands is preferred to a shorter one.
"""

from collections.abc import Iterable
from dataclasses import dataclass, replace
from functools import cached_property

from quorate.checker.claim import Expectation
from quorate.checker.deciding.checker import Checker
from quorate.checker.query import Query
from quorate.engines.graph import MOST_TRIED, Graph
from quorate.system import LeadsTo, Property, Refuted, Step, Trace, Verdict

_MOST_SETTLING_STEPS = 200
"""Fair steps need not come to an end, for example if a clock ticks."""


def trimmed(checker: Checker, query: Query, claim: Property, verdict: Verdict) -> Verdict:
    """Return the verdict with a checked counterexample from which needless steps are dropped.

    A trace that illustrates an expected violation stays as its author planned it.
    """
    if not isinstance(verdict, Refuted) or query.expectation is Expectation.REFUTED:
        return verdict
    if not isinstance(claim, LeadsTo) and (verdict.shortest or query.claim.shown_along):
        return verdict
    return Trimmer(checker, claim).trimmed(verdict)


@dataclass(frozen=True)
class Trimmer:
    """Simplifies the counterexamples of one property for as long as the checker has time."""

    checker: Checker
    claim: Property

    def trimmed(self, refuted: Refuted) -> Refuted:
        while simpler := self._simpler(refuted):
            refuted = simpler
        return refuted

    @property
    def _fair(self) -> tuple[str, ...]:
        return self.claim.fair if isinstance(self.claim, LeadsTo) else ()

    def _simpler(self, refuted: Refuted) -> Refuted | None:
        """Return a counterexample without one of the steps that fairness does not force."""
        trace = refuted.trace
        for index, step in enumerate(trace.steps[: trace.loop_start]):
            if step.action not in self._fair and self.checker.remaining_seconds() > 0:
                proposed = Refuted(self._without(trace, index), refuted.engine, shortest=False)
                if isinstance(self.checker.acceptor.checked(self.claim, proposed), Refuted):
                    return proposed
        return None

    def _without(self, trace: Trace, index: int) -> Trace:
        before = Trace(trace.initial, trace.steps[:index])
        stem = self._continued(before, trace.steps[index + 1 : trace.loop_start])
        if trace.loop_start is None:
            return stem
        loop = trace.steps[trace.loop_start :]
        if not any(step.action in self._fair for step in loop):
            stem = self._settled(stem)
        return replace(self._continued(stem, loop), loop_start=len(stem))

    def _continued(self, trace: Trace, steps: Iterable[Step]) -> Trace:
        """Extend the trace by those of the steps that are still possible."""
        interpreter = self.checker.interpreter
        for step in steps:
            action = interpreter.system.action[step.action]
            if interpreter.refusal(action, trace.final, step.inputs) is None:
                state = interpreter.after(action, trace.final, step.inputs)
                trace = replace(trace, steps=(*trace.steps, replace(step, state=state)))
        return trace

    def _settled(self, trace: Trace) -> Trace:
        """Extend the trace by fair steps until none is possible."""
        system = self.checker.system
        fair = [system.action[name] for name in self._fair if system.is_enumerable]
        actions = [action for action in fair if self._graph.choices_of(action) <= MOST_TRIED]
        for _ in range(_MOST_SETTLING_STEPS):
            possible = (
                Step(action.name, inputs, state)
                for action in actions
                for inputs, state in self._graph.steps_by(action, trace.final, likely=True)
            )
            if (step := next(possible, None)) is None:
                break
            trace = replace(trace, steps=(*trace.steps, step))
        return trace

    @cached_property
    def _graph(self) -> Graph:
        return Graph(self.checker.system)
