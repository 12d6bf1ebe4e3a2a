"""The text of a trace, which reports and diagrams share."""

from dataclasses import dataclass

from quorate.drawing.heading import Heading

START, END = "Start", "End"
"""Labels for the first and the last line, which are not steps."""


@dataclass(frozen=True)
class OutlineStep:
    """The description of one step, and the names of its participants."""

    text: str
    actors: tuple[str, ...] = ()


@dataclass(frozen=True)
class Outline:
    """A trace described in sentences.

    `steps[0]` describes the initial state. The first sentence of `conclusion` is the headline, and
    the others explain it. The steps after `loop_start` repeat forever. `actors` are the lanes of a
    sequence diagram. Each of the `summaries` stands for a range of routine steps.
    """

    heading: Heading
    steps: tuple[OutlineStep, ...]
    conclusion: tuple[str, ...]
    loop_start: int | None = None
    actors: tuple[str, ...] = ()
    notes: tuple[str, ...] = ()
    summaries: tuple[tuple[range, str], ...] = ()

    def lines(self) -> list[str]:
        """The start, the numbered steps, the end and the notes."""
        start, *steps = self.steps
        rows = {number: (str(number), step.text) for number, step in enumerate(steps, 1)}
        for numbers, summary in self.summaries:
            rows[numbers[0]] = f"{numbers[0]}-{numbers[-1]}", summary
            for number in numbers[1:]:
                del rows[number]
        width = max((len(label) for label, _ in rows.values()), default=0)
        return [
            f"{START}: {start.text}",
            *(f"{label:>{width}}. {text}" for label, text in rows.values()),
            f"{END}: {' '.join(self.conclusion)}",
            *(f"Note: {note}" for note in self.notes),
        ]

    def text(self) -> str:
        """The heading and the lines, for a terminal."""
        labelled = [f"{label}: {text}" for label, text in self.heading.lines()]
        return "\n".join([self.heading.title, *labelled, "", *self.lines()]) + "\n"

    @property
    def repetition(self) -> str:
        """Which steps repeat, in words; empty if none do."""
        last = len(self.steps) - 1
        if self.loop_start is None:
            return ""
        if self.loop_start == last:
            return "The system stays in this state forever."
        if self.loop_start + 1 == last:
            return f"Step {last} repeats forever."
        return f"Steps {self.loop_start + 1} to {last} repeat forever."
