"""The text that `quorate verify` prints."""

from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

from quorate.checker.claim import Expectation
from quorate.checker.query import QueryKind
from quorate.checker.results import Result
from quorate.errors import Place
from quorate.report.text.notes import as_sentence
from quorate.report.text.results import NAMED, reason_lines, replay_lines, row, run_lines, table
from quorate.report.text.table import flowing, plain_columns
from quorate.text import abridged, enumerated, escaped, written

FEW = 40
"""If there are more queries than this, each claim is one line, and a summary follows."""

LISTED = 8
"""The summary names this many undecided properties, and counts the others."""

_LABELS = _REFUTED, _UNEXPECTED, _VACUOUS, _UNKNOWN = "Refuted", "Unexpected", "Vacuous", "Unknown"
"""The kinds of unexpected results, worst first."""


def lines(
    results: Sequence[Result], *, quiet: bool = False, files: Sequence[tuple[str, Path]] = ()
) -> Iterator[str]:
    """The results as a table, and an explanation of what is not as expected. `files` are the
    outputs that the summary points to, each with its name."""
    unexpected = [result for result in results if not result.as_expected]
    if shown := unexpected if quiet else results:
        subjects = {result.claim.subject.name for result in shown}
        if len(subjects) == 1:
            # The table leaves out the subject if there is only one.
            yield f"{escaped(*subjects)}\n"
        if len(shown) > FEW:
            yield _totals(shown) + ("\n" if unexpected else "")
        if rows := shown if len(shown) <= FEW else unexpected:
            yield table(map(row, rows))
    for result in unexpected:
        yield from run_lines(result)
        yield from replay_lines(result)
    yield from reason_lines(unexpected)
    if len(results) > FEW and not quiet:
        yield f"\n{_overview(results)}"
        yield from failure_lines(results)
        yield from (f"{name.capitalize()}: {escaped(str(path))}" for name, path in files)


def _overview(results: Sequence[Result]) -> str:
    """A table that counts the verdicts of claims, mutants and covers."""
    rows = [("Summary", "verdicts", "as expected")]
    for kind in QueryKind:
        if own := [result for result in results if result.query.kind is kind]:
            verdicts = Counter(result.verdict for result in own).most_common()
            counts = ", ".join(f"{count} {verdict}" for verdict, count in verdicts)
            expected = sum(result.as_expected is True for result in own)
            label = "properties" if kind is QueryKind.CLAIM else f"{kind.name.lower()}s"
            rows.append((label, counts, f"{expected} of {len(own)}"))
    return plain_columns(rows).rstrip()


def failure_lines(results: Sequence[Result]) -> Iterator[str]:
    """Name each property with an unexpected result once, with refuted properties first."""
    unknown = []
    for same in by_property(results):
        first = same[0]
        label, name = _label(first), written(first.claim.name)
        if label == _UNKNOWN:
            unknown.append(name)
            continue
        subjects = [*dict.fromkeys(r.claim.subject.name for r in same if _label(r) == label)]
        # The name of a cluster may contain commas.
        clusters = "; ".join(abridged([*map(written, subjects)], NAMED))
        source = f" ({first.place.source})" if first.place else ""
        yield flowing(f"{label}: {name}{source}, on {clusters}")
        title = "" if first.title == first.claim.name else f"{written(first.title)}: "
        yield flowing(f"    {title}{first.verdict_text}. {_detail(first)}")
        if first.picture:
            yield f"    Diagram: {Place.of(first.picture)}"
    if unknown:
        yield flowing(f"{_UNKNOWN}: {enumerated(abridged(unknown, LISTED))}")


def by_property(results: Sequence[Result]) -> list[list[Result]]:
    """Group the unexpected results. The worst comes first, and then the shortest counterexample."""

    def rank(result: Result) -> tuple[int, int]:
        return _LABELS.index(_label(result)), len(result.counterexample or ())

    groups: dict[str, list[Result]] = {}
    for result in sorted((result for result in results if not result.as_expected), key=rank):
        groups.setdefault(result.claim.name, []).append(result)
    return [*groups.values()]


def _label(result: Result) -> str:
    if result.counterexample is not None:
        return _REFUTED
    if result.as_expected is False:
        return _UNEXPECTED
    return _UNKNOWN if result.is_undecided else _VACUOUS


def _detail(result: Result) -> str:
    if result.run:
        return escaped(result.run.conclusion[0])
    if result.reason:
        return as_sentence(escaped(result.reason))
    is_trace_missing = result.query.expectation is Expectation.REFUTED
    return f"It should be {'refuted' if is_trace_missing else 'unreachable'}."


def _totals(results: Sequence[Result]) -> str:
    """A line for each claim: how many subjects it was asked about, the verdicts, how many mutants
    it refutes, how many covers are reachable, and whether all of this is as expected."""
    claims: dict[str, list[Result]] = {}
    for result in results:
        claims.setdefault(result.claim.name, []).append(result)
    header = ("property", "checked", "verdicts", "mutants", "covers", "as expected", "seconds")
    return plain_columns([header, *(_total(*claim) for claim in claims.items())]).rstrip()


def _total(name: str, results: Sequence[Result]) -> tuple[str, ...]:
    def tally(kind: QueryKind) -> str:
        outcomes = [result.as_expected for result in results if result.query.kind is kind]
        count = outcomes.count(True)
        return str(count or "") if count == len(outcomes) else f"{count} of {len(outcomes)}"

    verdicts = Counter(result.verdict for result in results if result.is_claim)
    unexpected = sum(not result.as_expected for result in results)
    return (
        written(name),
        str(verdicts.total()),
        ", ".join(f"{verdict} {count}" for verdict, count in verdicts.most_common()),
        tally(QueryKind.MUTANT),
        tally(QueryKind.COVER),
        f"NO: {unexpected} unexpected" if unexpected else "yes",
        f"{sum(result.seconds for result in results):.2f}",
    )
