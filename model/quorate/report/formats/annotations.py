"""Writes results as workflow commands of GitHub Actions, which annotate the lines of a pull
request.

The format is described in GitHub, *Workflow commands for GitHub Actions*: `::error
file=,line=,title=::` and the message. Characters that would end a property or a line are
percent-encoded.
"""

from collections.abc import Iterator, Sequence
from typing import assert_never

from quorate.checker.notes import Note, NoteKind
from quorate.checker.results import Outcome
from quorate.errors import Place
from quorate.report.reports import Case, Suite
from quorate.text import escaped, inert


def annotations(suites: Sequence[Suite]) -> Iterator[str]:
    """A line for each result that a reviewer should see, and for each note."""
    for suite in suites:
        for result in suite.cases:
            yield from _of_result(suite.name, result)
        for note in suite.notes:
            yield _of_note(suite.name, note)


def _of_result(name: str, result: Case) -> Iterator[str]:
    match result.outcome:
        case Outcome.AS_EXPECTED:
            return
        case Outcome.OPEN | Outcome.ACCEPTED:
            level = "notice"
        case Outcome.NOT_AS_EXPECTED:
            level = "error"
        case Outcome.UNDECIDED | Outcome.NEVER_HAPPENS:
            level = "warning"
        case _:
            assert_never(result.outcome)
    message = result.run.text if result.run is not None else result.reason or result.sentence
    title = f"{name}: {result.title}: {result.verdict_text}"
    if result.accepted:
        title, message = f"{title}, accepted", f"Accepted: {escaped(result.accepted)}\n\n{message}"
    yield _command(level, result.place, title, message)


def _of_note(name: str, note: Note) -> str:
    match note.severity:
        case NoteKind.DEFAULTED | NoteKind.ASSUMED | NoteKind.DOUBTFUL:
            level = "notice"
        case NoteKind.UNSUPPORTED | NoteKind.NOW | NoteKind.WARNING:
            level = "warning"
        case _:
            assert_never(note.severity)
    title = f"{name}: {note.severity.value}"
    return _command(
        "notice" if note.accepted else level,
        note.place.relative(),
        title,
        note.text + escaped(note.suffix),
    )


def _command(level: str, place: Place | None, title: str, message: str) -> str:
    properties = {"title": title}
    if place is not None:
        properties = {
            "file": place.source,
            **({"line": str(place.line)} if place.line else {}),
            **properties,
        }
    listed = ",".join(f"{name}={_property(value)}" for name, value in properties.items())
    return f"::{level} {listed}::{_data(message)}"


def _data(text: str) -> str:
    # The log shows each line of a message as a line of its own.
    return inert(text).replace("%", "%25").replace("\n", "%0A")


def _property(text: str) -> str:
    return _data(escaped(text)).replace(":", "%3A").replace(",", "%2C")
