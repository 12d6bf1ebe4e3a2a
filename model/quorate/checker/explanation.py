"""Explains a trace as an outline, as text and as a diagram.

A model may do that in its own words. Whatever it leaves out is made from the trace here.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any, Protocol, assert_never, runtime_checkable

from quorate.checker.model import Context, Explanation, Model
from quorate.drawing.heading import Heading as Heading  # noqa: PLC0414 - a public name
from quorate.system import (
    Bits,
    Boolean,
    Enumeration,
    Integer,
    Single,
    System,
    Trace,
    Value,
    Variable,
)
from quorate.text import capital, escaped, number_of, written
lazy from quorate.drawing.chain import Link, chain_picture
lazy from quorate.drawing.outline import (
    END as END,  # noqa: PLC0414 - a public name
    START as START,  # noqa: PLC0414 - a public name
    Outline as Outline,  # noqa: PLC0414 - a public name
    OutlineStep as OutlineStep,  # noqa: PLC0414 - a public name
)

"""The maximum line length in the default diagram, in characters."""


def heading(context: Context, subject: str, steps: int, loop_start: int | None) -> Heading:
    """Return a heading that names the refuted claim and the counterexample's length."""
    for_ever = "" if loop_start is None else ", then loops forever"
    title = f"{written(context.title)}: REFUTED in {number_of(steps, 'step')}{for_ever}"
    return Heading(
        title,
        subject,
        context.sentence,
        context.why,
        context.mutant,
        context.assuming,
        fix=context.fix,
    )


def outline_data(
    outline: Outline, context: Context, actions: Sequence[str | None]
) -> dict[str, Any]:
    """Return an outline as data for `json.dumps`. The action of the start is None."""
    return {
        "title": context.title,
        "loop_start": outline.loop_start,
        "steps": [
            {"number": number, "action": action, "sentences": [step.text]}
            for number, (action, step) in enumerate(zip(actions, outline.steps, strict=True))
        ],
        "conclusion": {"sentences": list(outline.conclusion)},
    }


@runtime_checkable
class Outlined(Protocol):
    """An explanation that offers its sentences one by one, for pages, SARIF and sequence
    diagrams."""

    def outline(self) -> Outline: ...


@dataclass(frozen=True)
class TraceExplanation:
    """The default explanation, which lists each action with its inputs and its changes."""

    system: System
    subject: str
    trace: Trace
    context: Context

    def outline(self) -> Outline:
        states = list(self.trace.states)
        start = ", ".join(_assignments(self.system.variables, states[0]))
        steps = [OutlineStep(f"{start}.")]
        for number, step in enumerate(self.trace.steps, 1):
            changes = ", ".join(self._changes(number)) or "nothing changes"
            inputs = self.system.action[step.action].inputs
            actors = (name for v in inputs for name in _members(v, step.inputs[v.name]))
            steps.append(OutlineStep(f"{self._call(number)}: {changes}.", tuple(actors)))
        loop_start = self.trace.loop_start
        outline = Outline(
            heading(self.context, self.subject, len(self.trace), loop_start),
            tuple(steps),
            (f"{capital(escaped(self.context.violation))}.",),
            loop_start,
            tuple(dict.fromkeys(actor for step in steps for actor in step.actors)),
        )
        return replace(outline, notes=(outline.repetition,) if outline.repetition else ())

    def text(self) -> str:
        return self.outline().text().removesuffix("\n")

    def data(self) -> dict[str, Any]:
        actions = [None, *(step.action for step in self.trace.steps)]
        return outline_data(self.outline(), self.context, actions)

    def picture(self) -> str:
        """Return DOT source with a box for each state's changes and an arrow for each step."""
        outline = self.outline()
        title = [outline.heading.title, *map(": ".join, outline.heading.lines())]
        links = [Link(_assignments(self.system.variables, self.trace.initial))]
        for number in range(1, len(self.trace) + 1):
            changes = self._changes(number) or ["nothing changes"]
            links.append(Link(changes, f"{number}. {self._call(number)}"))
        return chain_picture(title, links, outline.conclusion, self.trace.loop_start)

    def _call(self, number: int) -> str:
        step = self.trace.steps[number - 1]
        inputs = _assignments(self.system.action[step.action].inputs, step.inputs)
        return escaped(step.action) + (f" ({', '.join(inputs)})" if inputs else "")

    def _changes(self, number: int) -> list[str]:
        before = self.trace.steps[number - 2].state if number > 1 else self.trace.initial
        after = self.trace.steps[number - 1].state
        changed = [v for v in self.system.variables if before[v.name] != after[v.name]]
        return _assignments(changed, after)


def explanation_of(model: Model, subject: str, trace: Trace, context: Context) -> Explanation:
    """The model's own explanation of the trace, or else the default one."""
    own = getattr(model, "explanation", None)
    return own(trace, context) if own else TraceExplanation(model.system, subject, trace, context)


def outline_of(model: Model, subject: str, trace: Trace, context: Context) -> Outline:
    """The outline of the model's own explanation, or else the default one."""
    explanation = explanation_of(model, subject, trace, context)
    if isinstance(explanation, Outlined):
        return explanation.outline()
    return TraceExplanation(model.system, subject, trace, context).outline()


def _assignments(variables: Sequence[Variable], values: Mapping[str, Value]) -> list[str]:
    return [escaped(f"{v.name} = {_shown(v, values[v.name])}") for v in variables]


def _shown(variable: Variable, value: Value) -> str:
    match variable.sort:
        case Boolean():
            return "true" if value else "false"
        case Integer():
            return str(value)
        case Enumeration(names):
            return names[value]
        case Single():
            return "".join(_members(variable, value)) or "none"
        case Bits():
            return f"{{{', '.join(_members(variable, value))}}}"
        case _:
            assert_never(variable.sort)


def _members(variable: Variable, value: Value) -> list[str]:
    if not isinstance(variable.sort, Bits | Single):
        return []
    return [name for bit, name in enumerate(variable.sort.names) if value >> bit & 1]
