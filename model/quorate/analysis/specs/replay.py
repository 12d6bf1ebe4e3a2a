"""Checks the log of a program against a spec.

What a line leaves out is searched for, so there is a set of possible states after each line.
"""

import itertools
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any, Literal

from quorate.analysis.specs.spec_input import Sizes, SpecSource, instance_of
from quorate.checker.specs.explanation import explain_run, subject_of
from quorate.checker.specs.logs import Entry, read_log
from quorate.errors import ALL_AS_EXPECTED, NOT_AS_EXPECTED, UNDECIDED, InputError, Place
from quorate.spec.debugger import SAFETY, Debugger, Violation, assignments
from quorate.spec.instance import MISSING, Attribute, Method, SpecInstance, place_of
from quorate.spec.interpreter import Arguments, SpecError, SpecRun, SpecState, SpecStep, key
from quorate.spec.language import Role
from quorate.spec.logged_values import Guess
from quorate.spec.order.runs import stopping_at_breakpoints
from quorate.spec.processes import LOCALS
from quorate.spec.sampling import count
from quorate.spec.types import Type, exact, has_type, values_of, within
from quorate.spec.values import call, has_picks, mismatches
from quorate.text import enumerated, escaped, number_of, written

MOST_STATES, MOST_TRIES = 10_000, 200_000
"""After one line, and for one line."""
MOST_REASONS = 5

Verdict = Literal["allowed", "not allowed", "violated", "unknown"]


@dataclass(frozen=True)
class Replay:
    """The result of checking a log against a spec.

    `steps` counts the log steps that the spec allows, and `run` is one matching trace. `place` is
    the log line that `sentence` and `reasons` refer to.
    """

    instance: SpecInstance
    verdict: Verdict
    steps: int
    sentence: str
    run: SpecRun | None = None
    place: Place | None = None
    reasons: Sequence[str] = ()
    notes: Sequence[str] = ()

    @property
    def exit_code(self) -> int:
        codes = {"allowed": ALL_AS_EXPECTED, "unknown": UNDECIDED}
        return codes.get(self.verdict, NOT_AS_EXPECTED)

    def lines(self) -> Iterator[str]:
        yield f"spec: {subject_of(self.instance)}"
        yield from (f"Note: {note}" for note in self.notes)
        word = {ALL_AS_EXPECTED: "PASS", UNDECIDED: "UNKNOWN"}.get(self.exit_code, "FAIL")
        yield ": ".join(filter(None, (word, escaped(str(self.place or "")), self.sentence)))
        yield from (f"  {reason}" for reason in self.reasons)

    def to_json(self) -> dict[str, Any]:
        return {
            "verdict": self.verdict,
            "steps": self.steps,
            "line": self.place and self.place.line,
            "sentences": [self.sentence, *self.reasons],
            "notes": list(self.notes),
        }


@stopping_at_breakpoints()
def replay(
    spec: SpecSource,
    log: str | Path,
    *,
    name: str | None = None,
    sizes: Sizes | None = None,
    constants: Mapping[str, Any] | None = None,
) -> Replay:
    """Check a program's log against a spec.

    Reports the first step that the spec does not allow, or after which a safety property fails
    under every interpretation of the log. If only some interpretations fail, the result is unknown.
    """
    read = read_log(Path(log), instance_of(spec, name, sizes, constants), sizes or ())
    search, entries = _Search(read.instance), list(read.entries)
    if not entries[0].is_start:
        entries.insert(0, Entry(entries[0].place, True, None, {}, {}))
    result = search.through(entries)
    if read.ignored:
        note = f"These keys are not checked: {written(', '.join(read.ignored))}."
        return replace(result, notes=(note,))
    return result


@dataclass(frozen=True, eq=False)
class _Reading:
    """One way to read the log so far. `violating` is the first of its readings that is unsafe."""

    step: SpecStep
    before: _Reading | None
    violating: tuple[_Reading, Violation] | None = None

    def run(self) -> SpecRun:
        steps, reading = [], self
        while reading.before:
            steps.append(reading.step)
            reading = reading.before
        return SpecRun(reading.step.state, tuple(reversed(steps)))


class _TooMany(Exception):
    """The text says what there is too much of."""


class _Search:
    def __init__(self, instance: SpecInstance) -> None:
        self.instance, self.debugger = instance, Debugger(instance)
        self.properties = [
            m for m in instance.with_role(*SAFETY) if self._count(m, {}) <= MOST_TRIES
        ]
        self.unchecked = [m for m in instance.with_role(*SAFETY) if m not in self.properties]

    def through(self, entries: Sequence[Entry]) -> Replay:
        readings: list[_Reading] = []
        for number, entry in enumerate(entries):
            run = readings[0].run if readings else lambda: None
            try:
                following = self._distinct(self._after(readings, entry))
            except _TooMany as error:
                sentence = f"{error}; log more of the arguments or of the state."
                return Replay(
                    self.instance, "unknown", max(number - 1, 0), sentence, run(), entry.place
                )
            if not following:
                what = call(entry.action.name, entry.arguments) if entry.action else "to this state"
                what = f"step {number}, {what}" if number else "this initial state"
                sentence, reasons = f"the spec does not allow {what}.", self._why(readings, entry)
                allowed = max(number - 1, 0)
                return Replay(
                    self.instance, "not allowed", allowed, sentence, run(), entry.place, reasons
                )
            readings = sorted(following, key=lambda reading: bool(reading.violating))
            if readings[0].violating:
                unsafe, violation = readings[0].violating
                story = explain_run(self.instance, unsafe.run(), "", violation)
                sentence = f"{violation.name} has failed by step {number}."
                reasons = list(story.conclusion())
                return Replay(
                    self.instance, "violated", number, sentence, story.run, entry.place, reasons
                )
        steps, trace = len(entries) - 1, readings[0].run()
        allows = f"the spec allows the {number_of(steps, 'step')} of the log"
        if doubts := [*self._doubts(readings)]:
            sentence = f"{allows}, but a safety property may have failed."
            return Replay(self.instance, "unknown", steps, sentence, trace, reasons=doubts)
        return Replay(self.instance, "allowed", steps, f"{allows}.", trace)

    def _doubts(self, readings: Sequence[_Reading]) -> Iterator[str]:
        for name in sorted({r.violating[1].name for r in readings if r.violating}):
            yield f"{name} depends on what the log omits; log more arguments or more of the state."
        for method in self.unchecked:
            yield (
                f"{method.name} has more than {MOST_TRIES:,} choices of arguments, so it was not "
                "checked; use q.Range, or loop over the state inside the property."
            )

    def _distinct(self, readings: Iterator[_Reading]) -> list[_Reading]:
        first = [*itertools.islice(readings, 2)]
        if len(first) < 2:
            return first  # A key would cost as much as the state is large.
        distinct: dict[Any, _Reading] = {}
        for reading in itertools.chain(first, readings):
            distinct.setdefault((key(reading.step.state), bool(reading.violating)), reading)
            if len(distinct) > MOST_STATES:
                raise _TooMany(f"more than {MOST_STATES:,} states are possible here")
        return list(distinct.values())

    def _after(self, readings: Sequence[_Reading], entry: Entry) -> Iterator[_Reading]:
        if entry.is_start:
            for state in self._starts(entry):
                if not _differences(entry, state):
                    yield self._checked(_Reading(SpecStep("", {}, state), None), [state])
            return
        tries = len(readings) * sum(self._count(a, entry.arguments) for a in self._actions(entry))
        if tries > MOST_TRIES:
            raise _TooMany(f"more than {MOST_TRIES:,} steps would have to be tried here")
        for reading in readings:
            before = reading.step.state
            if entry.action is None and not _differences(entry, before):
                yield reading
            for action, arguments, after in self._attempts(before, entry):
                if isinstance(after, Mapping) and not _differences(entry, after):
                    step = SpecStep(action.name, arguments, after)
                    yield self._checked(_Reading(step, reading, reading.violating), [before, after])

    def _checked(self, reading: _Reading, states: Sequence[SpecState]) -> _Reading:
        if reading.violating:
            return reading
        for method in self.properties:
            if violation := self.debugger.violation(method, states):
                return replace(reading, violating=(reading, violation))
        return reading

    def _starts(self, entry: Entry) -> Iterator[SpecState]:
        """What the log gives is not searched for, unless `@q.init` might have assigned it."""
        attributes, inits = self.instance.attributes, self.instance.with_role(Role.INIT)
        logged = [a for a in attributes if (a.name,) in entry.state]
        if inits and all(a in logged or a.name.endswith(LOCALS) for a in attributes):
            # A complete state needs no search if `@q.init` accepts it as it is.
            for state in self._starts_with(entry, logged):
                if not _differences(entry, state):
                    yield state
                    return
        yield from self._starts_with(entry, [a for a in logged if a.is_constant or not inits])

    def _starts_with(self, entry: Entry, fixed: Sequence[Attribute]) -> Iterator[SpecState]:
        """Yield the initial states, taking the values of the `fixed` attributes from the log."""
        instance, inits = self.instance, self.instance.with_role(Role.INIT)
        free = [a for a in instance.attributes if a.start is MISSING]
        given = {a.name: _as_read(entry.state[a.name,]) for a in free if a in fixed}
        types = [a.type for a in free if a.name not in given]
        types += [type_ for method in inits for _, type_ in method.parameters]
        if count(types, instance.members) > MOST_TRIES:
            raise _TooMany(f"more than {MOST_TRIES:,} initial states would have to be tried")
        try:
            yield from Debugger(
                replace(instance, constants={**instance.constants, **given})
            ).initial_states()
        except SpecError as error:
            raise InputError(
                f"{error}; correct the initial state", place_of(instance.spec)
            ) from None

    def _actions(self, entry: Entry) -> Sequence[Method]:
        return [entry.action] if entry.action else self.instance.actions

    def _count(self, method: Method, given: Arguments) -> float:
        return count(
            (t for name, t in method.parameters if name not in given), self.instance.members
        )

    def _attempts(
        self, state: SpecState, entry: Entry
    ) -> Iterator[tuple[Method, Arguments, SpecState | SpecError | None]]:
        given, members = entry.arguments, self.instance.members
        for action in self._actions(entry):
            columns = (
                self._meanings(given[p], t, state) if p in given else values_of(t, members)
                for p, t in action.parameters
            )
            for row in itertools.product(*columns):
                arguments = dict(zip(dict(action.parameters), row, strict=True))
                outcomes = [*self.debugger.outcomes(action, state, arguments)]
                if not outcomes:
                    yield action, arguments, None
                yield from ((action, *own) for own in outcomes if has_picks(own[0], given))

    def _meanings(self, argument: Any, type_: Type, state: SpecState) -> list[Any]:
        """Return what a logged argument may mean. A guess is usually a message in the state."""
        values = within([*state.values()]) if isinstance(argument, Guess) else ()
        members = self.instance.members
        meant = {exact(v): v for v in values if has_type(v, type_, members) and argument == v}
        return [*meant.values()] or [_as_read(argument)]

    def _why(self, readings: Sequence[_Reading], entry: Entry) -> list[str]:
        """The reasons, those first that come nearest to what the log says."""
        ranked: dict[str, tuple[float, str]] = {}
        for start in itertools.islice(self._starts(entry), MOST_STATES if entry.is_start else 0):
            differences = _differences(entry, start)
            ranked[enumerated(differences)] = (
                len(differences),
                f"At the start, {enumerated(differences)}.",
            )
        for state in (reading.step.state for reading in readings[:MOST_REASONS]):
            for action, arguments, after in self._attempts(state, entry):
                called = call(action.name, arguments)
                if isinstance(after, SpecError):
                    ranked.setdefault(str(after), (0, f"{escaped(str(after))}."))
                elif after is not None:
                    differences = _differences(entry, after)
                    text = enumerated(differences)
                    ranked.setdefault(text, (len(differences), f"After {called}, {text}."))
                elif (
                    refusal := escaped(str(self.debugger.refusal(action, state, arguments)))
                ) not in ranked:
                    read = list(assignments(self.debugger.reads(action, arguments, state)))
                    values = f", with {enumerated(read)}" if read else ""
                    ranked[refusal] = (
                        len(entry.state) + 1,
                        f"{refusal} fails for {called}{values}.",
                    )
        reasons = [text for _, text in sorted(ranked.values(), key=lambda pair: pair[0])]
        if len(readings) > 1:
            reasons.insert(
                0, f"{len(readings)} states were possible before this step. For example:"
            )
        if entry.is_start:
            return reasons[:MOST_REASONS] or ["@q.init allows no initial state."]
        return reasons[:MOST_REASONS] or ["The action cannot make these picks."]


def _as_read(value: Any) -> Any:
    return value.value if isinstance(value, Guess) else value


def _differences(entry: Entry, state: SpecState) -> list[str]:
    return mismatches(entry.state, state, "the log")
