"""Explains a run of a spec in the names of its Python source."""

import contextlib
import inspect
from collections.abc import Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from typing import Any

from quorate.checker.explanation import Heading, Outline, OutlineStep, heading
from quorate.checker.model import Context
from quorate.evidence.spec_replay import starved
from quorate.spec.debugger import (
    NO_DEADLOCK,
    NO_ERRORS,
    SAFETY,
    Debugger,
    Violation,
    assignments,
    raised_at,
    states_of,
)
from quorate.spec.diagrams.captions import captions, details, why_blocked
from quorate.spec.diagrams.processes import without_processes
from quorate.spec.diagrams.waiting import repeated_call, row_number, timed_rows
from quorate.spec.history import History
from quorate.spec.instance import Method, SpecInstance, summary
from quorate.spec.interpreter import SpecError, SpecRun
from quorate.spec.language import Role
from quorate.spec.network import CAPACITY, default_capacity
from quorate.spec.types import UnsupportedType
from quorate.spec.values import call, changes, named_json, shown, to_itf
from quorate.text import capital, enumerated, escaped, number_of
lazy from quorate.spec.diagrams.events import Event, changes_in, events
lazy from quorate.spec.diagrams.highlights import departures, faults, rows
lazy from quorate.spec.diagrams.history import Anomaly, anomaly_in
lazy from quorate.spec.diagrams.timeline import timeline
lazy from quorate.spec.diagrams.trace import Story, Tag, picture


@dataclass(frozen=True)
class ShownMethod:
    """`Claim.shown`: the property that a run of a spec is explained by, and what the claim is
    `assuming`. Its side condition matters only to proofs."""

    spec: str
    method: str
    assuming: str = ""


def explain(
    instance: SpecInstance,
    run: SpecRun,
    context: Context,
    method: str | None = None,
    failed_steps: int = 0,
) -> SpecExplanation:
    """Explains a run of a spec. `method` names the property that the run is about; by default
    `context.shown` does. The title also counts the `failed_steps`, which raise an error after the
    run."""
    name = method or (context.shown if isinstance(context.shown, str) else context.title)
    debugger, violation = Debugger(instance), None
    top = heading(context, subject_of(instance), len(run.steps) + failed_steps, run.loop_start)
    # Parameters without a bound cannot be searched; then the context says what is wrong.
    with contextlib.suppress(UnsupportedType, SpecError):
        if name == NO_ERRORS:
            violation = debugger.error(states_of(run))
        for named in (m for m in instance.methods if m.name == name.replace("-", "_")):
            if named.role is Role.LEADS_TO:
                violation = debugger.unanswered(named, run)
            elif named.role is Role.EVENTUALLY:
                violation = debugger.unreached(named, run)
            elif named.role is Role.EVENTUALLY_ALWAYS:
                violation = debugger.unsettled(named, run)
            elif named.role in (*SAFETY, Role.LEMMA):
                violation = debugger.violation(named, states_of(run))
    ending = f"{capital(escaped(context.violation))}."
    is_wanted = any(method.name == name for method in instance.with_role(Role.SOMETIMES))
    top = replace(top, kind="spec")
    is_deadlock = name == NO_DEADLOCK and violation is None
    return SpecExplanation(instance, run, top, violation, ending, not is_wanted, is_deadlock)


def explain_run(
    instance: SpecInstance, run: SpecRun, title: str, violation: Violation | None = None
) -> SpecExplanation:
    """Explains a run that no claim was asked about."""
    ending = f"No property fails in {number_of(len(run.steps), 'step')}."
    top = Heading(title, subject_of(instance), kind="spec")
    if violation and violation.method.role is Role.END and not violation.error:
        ending = "No action other than a fault is possible."
        return SpecExplanation(instance, run, top, None, ending, is_deadlock=True)
    return SpecExplanation(instance, run, top, violation, ending, fails=bool(violation))


def _stuttering_note(action: Method) -> str:
    parameters = ", ".join(f'"{name}"' for name in action.fair_per)
    per = f", per=({parameters})" if action.fair_per[1:] else parameters and f", per={parameters}"
    operator = "SF_vars" if action.fair == "strong" else "WF_vars"
    return (
        f"The loop is fair to {action.name} only because a step that changes nothing counts. To "
        f"count only changes, like {operator} in TLA+, add `{action.name}_progress = "
        f'q.fair("{action.fair}", "{action.name}"{per})` to the class.'
    )


def subject_of(instance: SpecInstance) -> str:
    sorts = [f"{sort.__name__} = {shown(set(every))}" for sort, every in instance.members.items()]
    return instance.spec.__name__ + (f" with {', '.join(sorts)}" if sorts else "")


@dataclass(frozen=True)
class SpecExplanation:
    """The explanation of a spec's run. `ending` is the conclusion if there is no `violation`."""

    instance: SpecInstance
    run: SpecRun
    heading: Heading
    violation: Violation | None
    ending: str
    fails: bool = True
    is_deadlock: bool = False

    @cached_property
    def _events(self) -> list[Event]:
        return events(self.instance, self.run)

    @cached_property
    def _changes(self) -> list[list[str]]:
        pairs = zip(states_of(self.run), self.run.steps, strict=False)
        return [[change.text for change in changes_in(self.instance, *pair)] for pair in pairs]

    @cached_property
    def _rows(self) -> list[range]:
        """The step numbers, grouped so that only the passing of a `q.Clock`'s time is folded."""
        last = len(self.run.steps)
        if clock := self.instance.clock:
            return timed_rows(self.run, clock, {*self.tags(), last})
        return [range(number, number + 1) for number in range(1, last + 1)]

    @cached_property
    def _read(self) -> dict[tuple[Any, ...], Any]:
        """What the violated property reads in the last state."""
        about_other_states = (Role.EACH_STEP, Role.EVENTUALLY_ALWAYS)
        if self.violation is None or self.violation.method.role in about_other_states:
            return {}
        method, arguments = self.violation.method, self.violation.arguments
        return Debugger(self.instance).reads(method, arguments, states_of(self.run)[-1])

    @cached_property
    def _anomaly(self) -> Anomaly | None:
        spec, violation = self.instance.spec, self.violation
        if not issubclass(spec, History) or violation is None or violation.error:
            return None
        if violation.method.function is History.linearizable:
            with contextlib.suppress(SpecError):
                return anomaly_in(Debugger(self.instance), spec._sequential, self.run)
        return None

    @cached_property
    def _stuttering(self) -> list[str]:
        """The actions to which the loop is fair only through steps that change nothing."""
        if self.run.loop_start is not None and self.run.steps[self.run.loop_start :]:
            with contextlib.suppress(UnsupportedType):
                return starved(Debugger(self.instance), self.run, as_in_tla=True)
        return []

    def conclusion(self) -> Iterator[str]:
        yield from self._anomaly.sentences() if self._anomaly else self._what_fails()
        for action in (a for a in self.instance.actions if a.name in self._stuttering):
            yield _stuttering_note(action)
        is_stuck = self.run.loop_start is not None or (self.fails and self.violation is None)
        if is_stuck and (capacity := default_capacity(self.instance)):
            waiting = Debugger(self.instance).blocked_by_capacity(states_of(self.run)[-1])
            if names := [action.name for action in waiting]:
                yield (
                    f"The default network capacity of {capacity} blocks {enumerated(names)} here; "
                    f"try --const {CAPACITY}={capacity + 1}."
                )

    def _what_fails(self) -> Iterator[str]:
        violation = self.violation
        if violation is None:
            yield self.ending
            return
        called = call(violation.method.name, violation.arguments)
        if violation.error:
            if violation.method in self.instance.actions:
                called = f"In step {len(self.run.steps) + 1}, {called}"
            yield f"{called} {escaped(violation.error.problem)}."
            if where := raised_at(violation.error):
                yield f"The error is at {escaped(str(where))}."
        elif violation.method.role is Role.LEADS_TO:
            when = f"after step {violation.since}" if violation.since else "at the start"
            yield f"The trigger of {called} holds {when}, but its goal is never reached."
        elif violation.method.role is Role.EVENTUALLY:
            yield f"{called} is false at the start, and never becomes true."
        elif violation.method.role is Role.EVENTUALLY_ALWAYS:
            when = f"after step {violation.since}" if violation.since else "at the start"
            yield f"{called} is false {when}, and that state recurs forever."
        elif violation.method.is_refinement:
            mapping = replace(violation.method, function=inspect.unwrap(violation.method.function))
            last = states_of(self.run)[-2:]
            before, after = (Debugger(self.instance).evaluate(mapping, {}, s) for s in last)
            before = {key: before.get(key, {}) for key in after}  # Local variables are optional.
            changed = "; ".join(change.text for change in changes(before, after))
            yield f"No step of the abstract spec matches step {len(self.run.steps)}: {changed}."
        elif violation.method.role is Role.EACH_STEP:
            yield f"{called} is false for step {len(self.run.steps)}."
        else:
            yield f"{called} is false."
        if self._read:
            yield f"At the end, {enumerated(list(assignments(self._read)))}."

    def _start(self) -> list[str]:
        return [
            f"{name} = {shown(value)}"
            for name, value in without_processes(self.run.initial).items()
        ]

    def outline(self) -> Outline:
        steps = [OutlineStep(f"{'; '.join(self._start())}.")]
        for step, changed, event in zip(self.run.steps, self._changes, self._events, strict=True):
            text = f"{call(step.action, step.arguments)}: {'; '.join(changed) or _NOTHING}."
            steps.append(OutlineStep(text, (event.lane,)))
        lanes = tuple(dict.fromkeys(event.lane for event in self._events))
        outline = Outline(
            self.heading, tuple(steps), tuple(self.conclusion()), self.run.loop_start, lanes
        )
        return replace(outline, notes=(outline.repetition,) if outline.repetition else ())

    def text(self) -> str:
        """The run as text, with each change on a line of its own."""
        lines = [self.heading.title, *map(": ".join, self.heading.lines()), "", "Start"]
        states = states_of(self.run)
        width = max((len(row_number(row)) for row in self._rows), default=1)
        indent = " " * (width + 4)
        lines += [indent + line for line in self._start()]
        for row in self._rows:
            before, after = row[0] - 1, row[-1]
            lines += ["Loop"] if before == self.run.loop_start else []
            called = repeated_call(self.run.steps[before:after])
            lines.append(f"{row_number(row):>{width}}. {called}")
            changed = self._changes[before]
            if row[1:]:
                changed = [change.text for change in changes(states[before], states[after])]
            lines += [indent + line for line in changed or [_NOTHING]]
        lines += self.outline().notes if self.run.loop_start is not None else ()
        return "\n".join([*lines, f"End: {' '.join(self.conclusion())}"])

    def data(self) -> dict[str, Any]:
        outline, violation = self.outline(), self.violation
        steps: list[dict[str, Any]] = [{"action": None, "arguments": {}, "changes": []}]
        steps += [
            {"action": step.action, "arguments": named_json(step.arguments), "changes": changed}
            for step, changed in zip(self.run.steps, self._changes, strict=True)
        ]
        rows = enumerate(zip(steps, outline.steps, states_of(self.run), strict=True))
        return {
            "title": self.heading.title,
            "spec": self.instance.spec.__name__,
            "members": {
                s.__name__: [m.name for m in ms] for s, ms in self.instance.members.items()
            },
            "loop_start": self.run.loop_start,
            "steps": [
                {"number": number, **step, "sentences": [line.text], "state": named_json(state)}
                for number, (step, line, state) in rows
            ],
            "conclusion": {
                "sentences": list(outline.conclusion),
                "method": violation and violation.method.name,
                "arguments": violation and named_json(violation.arguments),
            },
        }

    def itf(self) -> dict[str, Any]:
        return to_itf(self.instance, self.run)

    @property
    def headline(self) -> str:
        """What went wrong, in the words of the property's docstring if it has one."""
        violation = self.violation
        if violation is None:
            return self.ending.removesuffix(".")
        if violation.error:
            return next(self.conclusion()).removesuffix(".")
        # A refinement wraps its mapping, and has a docstring that fits every refinement.
        function = violation.method.function
        if said := summary(inspect.unwrap(function)) or summary(function):
            return f"Violated: “{escaped(said.removesuffix('.'))}”"
        name = f"“{capital(violation.method.name.replace('_', ' '))}” is violated"
        if violation.method.role is Role.LEADS_TO:
            return f"{name}: its goal is never reached"
        if violation.method.role is Role.EVENTUALLY:
            return f"{name}: it never becomes true"
        return f"{name}: {enumerated([*assignments(self._read)])}" if self._read else name

    def tags(self) -> dict[int, list[Tag]]:
        """What is special about steps, by their numbers."""
        instance, run, violation = self.instance, self.run, self.violation
        tags = {number: [Tag("fault")] for number in faults(instance, run)}
        for number, text in departures(instance, run).items():
            tags.setdefault(number, []).append(Tag(text, is_wrong=True))
        if violation and not violation.error:
            if violation.method.role is Role.LEADS_TO:
                number, text = violation.since, "the trigger holds"
            elif violation.method.role is Role.EVENTUALLY:
                number, text = len(run.steps), f"{violation.method.name} is still false"
            elif violation.method.role is Role.EVENTUALLY_ALWAYS:
                number, text = violation.since, f"{violation.method.name} is false"
            else:
                number, text = len(run.steps), f"violates {violation.method.name}"
            tags.setdefault(number, []).append(Tag(text, is_wrong=True))
        return tags

    def picture(self) -> str:
        instance, run, violation = self.instance, self.run, self.violation
        spec, tags, outline = instance.spec, self.tags(), self.outline()
        title, why = self.headline, ""
        mutant = summary(spec) if spec.__violates__ else ""
        # A variant's docstring explains only the violation that the variant declares.
        if violation and violation.name in (name.replace("_", "-") for name in spec.__violates__):
            why = details(spec)
        folded = self._rows if instance.clock else rows(run, self._events, tags, self._read)
        said = captions(instance, run)
        if mutant and (departed := departures(instance, run)):
            said.setdefault(min(departed), escaped(mutant))
        story = Story(run, self._events, folded, tags, self._read, captions=said, mutant=mutant)
        if anomaly := self._anomaly:
            title, story = anomaly.title(), replace(story, intervals=anomaly.intervals())
            outline = replace(outline, conclusion=(anomaly.verdict(), *outline.conclusion[1:]))
        elif self.is_deadlock:
            when = f"after step {len(run.steps)}" if run.steps else "at the start"
            title = f"Deadlock: the system is stuck {when}"
            why = "Every action is blocked, and the spec does not declare this state a valid end."
            blocked = tuple(why_blocked(instance, states_of(run)[-1]))
            outline = replace(outline, heading=replace(self.heading, claim=""), notes=blocked)
        if not anomaly:
            story = replace(story, timeline=timeline(instance, story, violation))
        return picture(title, why, outline, story, fails=self.fails)


_NOTHING = "nothing changes"
