"""Replays a trace line of any family and explains it, as far as today's rules allow."""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import cached_property
from pathlib import Path
from typing import Any

from quorate.checker.claim_files import load_claims
from quorate.checker.explanation import Heading, Outline, Outlined, OutlineStep, outline_of
from quorate.checker.model import Explanation
from quorate.checker.specs.files import Settings
from quorate.checker.trace_lines import Families, Replayed
from quorate.drawing.chain import Link, chain_picture
from quorate.errors import InputError, Place
from quorate.files.folder import read_text
from quorate.files.source import MOST_EXPORTED_BYTES, Limit
from quorate.report.files.diagram import diagram_file
from quorate.report.reports import Diagram
from quorate.system import Bits, Enumeration, Single, Sort, Value
from quorate.system.traces import from_line, line_in
from quorate.text import escaped

_REPORT = Limit(MOST_EXPORTED_BYTES, "pass only the trace line")
"""How much of the standard input is searched for a line."""


@dataclass(frozen=True)
class ShownTrace:
    """A trace line after it was replayed, and explained."""

    replayed: Replayed
    explanation: Explanation
    diagram: Diagram | None = None

    @property
    def outline(self) -> Outline:
        run = self.replayed
        if isinstance(self.explanation, Outlined):
            return self.explanation.outline()
        return outline_of(run.model, run.scenario.subject.name, run.trace, run.context())

    def text(self) -> str:
        run = self.replayed
        end = (
            "and the trace reaches the target state"
            if run.is_cover
            else "and the trace violates the property"
        )
        end = end if run.judged else "but the final state was not checked"
        replayed = f"Replayed in the interpreter: every step is valid, {end}."
        story = self.explanation.text()
        if isinstance(self.explanation, Outlined) and (outline := self.outline).summaries:
            # Reports fold routine steps, so this is the place to read all of them.
            story = replace(outline, summaries=()).text()
        lines = (story, run.notice, None if run.why_outdated else replayed)
        return "".join(f"{line}\n" for line in lines if line)

    def to_json(self) -> dict[str, Any]:
        trace, why = self.replayed.trace.to_json(), self.replayed.why_outdated
        return {"story": self.explanation.data(), "trace": trace, "objection": why}


def show(
    trace: str, claims: Path | None = None, *, diagram: str | Path | None = None
) -> ShownTrace:
    """Replays a trace line, or the one in a file or, for `-`, in the standard input. `claims` is
    the claim file that it comes from, if its system is the user's own. The trace is drawn in
    `diagram`, which is an .svg, .png or .dot file."""
    with diagram_file(diagram) as file:
        line = line_of(trace)
        own = (
            tuple(load_claims(claims, Settings.from_stored(from_line(line))))
            if claims is not None
            else ()
        )
        replayed = Replayed(line, Families(own))
    refutes = not (replayed.why_outdated or replayed.is_cover)
    explanation = replayed.explained() if refutes else StepsAlone(replayed)
    drawn = file.draw(replayed.title, explanation.picture) if file else None
    return ShownTrace(replayed, explanation, drawn)


def line_of(trace: str) -> str:
    """The trace line in this text, or in the file that it names."""
    text = trace if line_in(trace) is not None else read_text(Path(trace), _REPORT)
    line = line_in(text)
    if line is None and trace.lower().endswith((".py", ".jsonl", ".itf.json")):
        reason = "this file has no trace line; to check a log, use quorate replay SPEC LOG"
        raise InputError(reason, Place.of(Path(trace)))
    return line or text


@dataclass(frozen=True)
class StepsAlone:
    """The explanation of a run that reaches a cover, or that today's rules do not allow. That of
    the family would say that the claim is refuted, so only its steps are used. They come from its
    data, because JSON keeps the other keys of each step."""

    run: Replayed

    def data(self) -> dict[str, Any]:
        return self._data

    @cached_property
    def _data(self) -> dict[str, Any]:
        run = self.run
        try:
            data = run.explanation().data()
        except Exception:  # A family need not be able to explain what its rules do not allow.
            data = {}
        explained = _steps_in(data, run)
        if run.why_outdated:
            title = "a trace from a different version of the model"
            ending = [f"When it was stored, it ended with: {run.violation}.", run.why_outdated]
        else:
            title = "a trace that reaches the target state"
            ending = [f"This is the scenario that the property checks: {run.violation}."]
        if run.stored_loop_start is not None:
            ending.insert(0, f"The steps after step {run.stored_loop_start} repeated forever.")
        conclusion = data.get("conclusion")
        emptied = dict.fromkeys(conclusion) if isinstance(conclusion, dict) else {}
        return {
            **data,
            "title": f"{run.title}: {title}",
            "steps": [*explained, *_plain_steps(run)[len(explained) :]],
            "conclusion": {**emptied, "sentences": ending},
        }

    def outline(self) -> Outline:
        data, subject = self._data, self.run.scenario.subject.name
        steps = (OutlineStep(" ".join(step["sentences"])) for step in data["steps"])
        ending = tuple(data["conclusion"]["sentences"])
        return Outline(Heading(data["title"], subject), tuple(steps), ending)

    def text(self) -> str:
        return "\n".join(self._paragraphs())

    def picture(self) -> str:
        title, *steps, ending = filter(None, self._paragraphs())
        links = [Link([text], is_dashed=n > len(self.run.trace)) for n, text in enumerate(steps)]
        return chain_picture([title], links, [ending])

    def _paragraphs(self) -> Iterator[str]:
        outline = self.outline()
        yield from (escaped(outline.heading.title), "")
        for number, step in enumerate(outline.steps):
            yield escaped(f"{number}. {step.text}" if number else f"Start: {step.text}")
        yield from ("", escaped(" ".join(outline.conclusion)))


def _steps_in(data: Mapping[str, Any], run: Replayed) -> list[Mapping[str, Any]]:
    """The start and the steps in the data of an explanation; none if it has another form."""
    steps = data.get("steps")
    if not isinstance(steps, list) or len(steps) - 1 not in (len(run.trace), len(run.choices)):
        return []
    return steps if all(isinstance(step, dict) and "sentences" in step for step in steps) else []


def _plain_steps(run: Replayed) -> list[Mapping[str, Any]]:
    """The start and every stored step, by the names of its action and its inputs."""
    steps: list[Mapping[str, Any]] = [
        {"number": 0, "sentences": ["The trace starts."], "names": {}}
    ]
    for number, (name, inputs) in enumerate(run.choices, 1):
        action = run.system.action.get(name)
        sorts = {variable.name: variable.sort for variable in action.inputs} if action else {}
        names = {key: _value(sorts.get(key), value) for key, value in inputs.items()}
        chosen = "; ".join(f"{key}: {_listed(value)}" for key, value in names.items())
        prefix = "Not replayed: " if number > len(run.trace) else ""
        sentence = f"{prefix}{name} ({chosen})." if chosen else f"{prefix}{name}."
        steps.append({"number": number, "sentences": [sentence], "names": names})
    return steps


def _value(sort: Sort | None, value: Value) -> list[str] | Value:
    match sort:
        case Bits(names) | Single(names) if sort.admits(value):
            return [name for bit, name in enumerate(names) if value >> bit & 1]
        case Enumeration(names) if sort.admits(value):
            return [names[value]]
    return value


def _listed(value: list[str] | Value) -> str:
    return (", ".join(value) or "none") if isinstance(value, list) else str(value)
