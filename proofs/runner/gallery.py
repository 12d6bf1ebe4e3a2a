"""Draws the counterexamples of a run into build/."""

import shutil
from collections.abc import Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from quorate.analysis.check import file_labels
from quorate.checker.causes import replay_query
from quorate.checker.failures import Failed, attempted
from quorate.checker.query import Query
from quorate.checker.results import Result
from quorate.checker.trace_lines import Families, Replayed
from quorate.drawing.layout import svg
from quorate.report.files.gallery import write_gallery
from quorate.report.files.pictures import Pictures, picture_name
from quorate.report.reports import VerifyReport, Written
from quorate.report.text.verify import by_property
from quorate.system import Refuted, Trace

ROOT = Path(__file__).resolve().parents[2]
STORED = ROOT / "diagrams" / "runs.txt"

NOT_SHOWN = ROOT / "proofs" / "settings.py"
"""The variants in this file would displace diagrams of clusters that a reader can open."""


def stored_traces() -> dict[str, str]:
    """Return the trace line of each diagram that `make verify-all` chose, by the diagram's name."""
    return dict(line.split() for line in STORED.read_text(encoding="utf-8").splitlines())


def draw_gallery(report: VerifyReport, folder: Path, *, choose_again: bool) -> None:
    """Draw the stored selection of diagrams, or a new one."""
    [label_of] = file_labels([report.loaded])
    stored, files = stored_traces(), report.loaded.config.files
    shown = []
    for result in report.results:
        line = stored.get(picture_name(result.query, label_of))
        is_candidate = choose_again and files[result.claim].resolve() != NOT_SHOWN
        if result.counterexample is not None and (line or is_candidate):
            shown.append(with_stored_trace(result, line) if line else result)
    write_gallery(shown, folder, label_of, report.written, every=not choose_again)


def with_stored_trace(result: Result, line: str) -> Result:
    """Keep the stored trace if it still replays and the new one is no shorter.

    Which of two equally short traces a run finds depends on timing.
    """
    assert isinstance(result.answer, Refuted)
    if attempted(result.trace_line) == line:
        return result
    stored, found = attempted(replayed_trace, result.query, line), result.answer.trace
    if isinstance(stored, Failed) or len(found) < len(stored):
        return result
    is_shortest = result.answer.shortest and len(stored) == len(found)
    answer = replace(result.answer, trace=stored, shortest=is_shortest)
    return replace(result, answer=answer, because=None, decided_as=None, rendered=None)


def replayed_trace(query: Query, line: str) -> Trace:
    """Return the line's trace. Raises `EvidenceError` unless it refutes the query."""
    replayed = Replayed(line, Families([query.claim]))
    if replayed.query != query:
        # A line stores only the roles that its trace is about, so its cluster may differ.
        replay_query(query, replayed.trace)
    return replayed.trace


def draw_failures(report: VerifyReport, folder: Path) -> Sequence[Result]:
    """Draw each refuted property's shortest counterexample. Return the results with their paths."""
    shutil.rmtree(folder, ignore_errors=True)
    [label_of] = file_labels([report.loaded])
    pictures, written = Pictures(folder, label_of, partial(svg, embedded=True)), Written()
    shortest = [same[0] for same in by_property(report.results) if same[0].run]
    pictures.write(shortest, written)
    report.written.failed += written.failed
    drawn = {r.query: pictures.path(r) for r in shortest if pictures.path(r) in written.drawn}
    return [replace(result, picture=drawn.get(result.query)) for result in report.results]
