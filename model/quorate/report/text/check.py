"""The text that `quorate check` prints about a cluster with -v, --property or --watch."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from quorate.checker.claim import Expectation
from quorate.checker.comparison import Differences
from quorate.checker.family import OnRequest
from quorate.checker.query import ProofFound
from quorate.checker.results import Mark, Outcome, Result
from quorate.errors import Place
from quorate.report.files.output import CERTIFICATES
from quorate.report.reports import Checked, Written
from quorate.report.text import summary
from quorate.report.text.results import (
    Folded,
    also_lines,
    by_parts,
    listed,
    merged_rows,
    reason_lines,
    replay_lines,
    run_lines,
    table,
    titles,
)
from quorate.report.text.table import flowing
from quorate.text import escaped, number_of
lazy from quorate.report.text.notes import note_line
lazy from quorate.report.text.placement import placement_lines


def lines(checked: Checked, *, quiet: bool = False) -> Iterator[str]:
    """Yield the default report without its limits, and then every verdict and assumption.

    If the user has selected the properties, their counterexamples follow the table in full.
    """
    loaded, complete, report = checked.loaded, checked.complete, checked.report
    shown = [r for r in report.results if not quiet or r.mark in {Mark.FAIL, Mark.UNKNOWN}]
    if quiet and not (shown or report.exit_code):
        return
    shown.sort(key=lambda result: result.mark.rank)
    in_table = {result.claim.name for result in shown}
    skipped = [s for s in report.skipped if not (isinstance(s, OnRequest) and s.name in in_table)]
    report = replace(report, skipped=skipped)
    yield from summary.lines(report, quiet=quiet, verbose=True, steps=complete)
    if not quiet:
        yield from _paragraph(
            note_line(n) for n in report.other_notes if complete or not n.is_reason
        )
        yield from _paragraph(placement_lines(loaded) if complete else ())
    yield from _table(shown, checked)
    if not complete:
        yield from _every_run(shown)
    elif not quiet:
        for finding in report.marked(Mark.WARNING, Mark.LIMIT):
            yield from run_lines(finding.results[0]) if finding.results else ()
        yield from reason_lines([r for r in shown if r.reason and not report.finding_of(r)])
    if not quiet:
        claims = [result.claim for result in shown]
        remarks = (
            *(_common_limits(checked) if complete else ()),
            *variant_lines(checked.differences),
            *Folded(checked.results).symmetry_classes(),
            *loaded.family.remarks(loaded.config, claims, complete=complete),
            *_assumptions(shown),
        )
        yield from ("", *map(flowing, remarks))


def _paragraph(lines: Iterable[str]) -> list[str]:
    """The lines after an empty one, or nothing if there are none."""
    paragraph = ["", *lines]
    return paragraph if len(paragraph) > 1 else []


def _common_limits(checked: Checked) -> Iterator[str]:
    """Describe the refutations that every cluster of this kind has."""
    claims = [result for result in checked.results if result.is_claim]
    transients: dict[str, list[Result]] = {}
    for result in (result for result in claims if result.counterexample is not None):
        claim = result.claim
        if claim.expectation is Expectation.REFUTED and claim.assuming:
            wrong = escaped(claim.violation)
            yield f"In any cluster of this kind, if {claim.assuming}: {wrong} ({claim.title})."
        elif not result.is_promised and (transient := checked.loaded.family.transient(claim)):
            transients.setdefault(transient.remark, []).append(result)
    yield from (f"{remark} ({titles(results)})." for remark, results in transients.items())


def _table(shown: Sequence[Result], checked: Checked) -> Iterator[str]:
    """A row for each verdict. In a complete check, claims that are simply proved are only named: a
    list of names could not say that there is a condition, or that steps are refused, or which
    subject of a claim file is meant."""
    is_short = checked.complete and len({r.claim.subject.name for r in checked.results}) == 1

    def is_only_named(result: Result) -> bool:
        return is_short and result.is_proved and result.mark is Mark.PASS

    if rest := [result for result in shown if not is_only_named(result)]:
        groups = {result.claim.about for result in checked.results} - {""}
        yield from ("", table(merged_rows(rest, len(groups))))
    yield from _paragraph(
        flowing(f"PROVED{of_groups}: {', '.join(map(escaped, names))}")
        for names, of_groups in by_parts([*filter(is_only_named, shown)])
    )


def _every_run(shown: Sequence[Result]) -> Iterator[str]:
    """The runs for users who named the claims, each with a line that replays it."""
    folded = Folded([result for result in shown if result.counterexample is not None])
    for result in folded.unfolded:
        yield from run_lines(result)
        yield from replay_lines(result)
        yield from also_lines(result, folded.unfolded)
        yield from folded.others(result)


def variant_lines(variants: Sequence[Differences]) -> Iterator[str]:
    """A sentence for each other set of rules, and one about what was not compared."""
    for differences in variants:
        changed: dict[str, list[str]] = {}
        for result in differences.changed:
            changed.setdefault(f"would be {result.verdict_text}", []).append(result.title)
        changed |= {
            "would be checked too": [
                f"{r.title} ({r.verdict_text})" for r in differences.only_there
            ],
            "would not be checked": [result.title for result in differences.only_here],
            "would also be unknown": [result.title for result in differences.undecided],
        }
        parts = [f"{listed(names)} {would}" for would, names in changed.items() if names]
        same = " ".join(filter(None, ("every verdict", differences.variant.scope)))
        what = "; ".join(parts) or f"{same} would be the same"
        yield f"With {differences.variant.title}: {what}."
    yield from filter(None, dict.fromkeys(differences.variant.remark for differences in variants))


def _assumptions(results: Sequence[Result]) -> Iterator[str]:
    """What proved claims assume, and which of their steps are refused. Refuted claims mention their
    assumptions in the explanation of the run."""
    assuming: dict[str, list[Result]] = {}
    for result in results:
        given = result.claim.assuming if result.is_met else result.claim.given
        if given and isinstance(result.answer, ProofFound):
            assuming.setdefault(given, []).append(result)
    for given, same in assuming.items():
        verb = "assumes" if len({result.claim.name for result in same}) == 1 else "assume"
        yield f"{titles(same)} {verb} that {given}."
    for result in results:
        if result.refused:
            yield f"{result.title} does not mean that every stop is allowed: {result.refused}."


def file_lines(
    written: Written, folder: Path | None, *, quiet: bool = False, named: Collection[Path] = ()
) -> Iterator[str]:
    """Where the pictures and certificates below `folder` are, and what is missing.

    The diagrams that the findings have `named` are not repeated.
    """
    yield from (flowing(escaped(why)) for why in written.failed)
    if not quiet:
        label = "Other diagram" if named else "Diagram"
        yield from (f"{label}: {Place.of(path)}" for path in written.drawn if path not in named)
        if written.proofs and folder is not None:
            proofs = number_of(written.proofs, "proof")
            yield f"Certificates of {proofs}: {Place.of(folder / CERTIFICATES)}"


def _standing(result: Result) -> str:
    return f"{result.verdict_text} (accepted)" if result.accepted else result.verdict_text


def change_lines(before: Checked, after: Checked) -> Iterator[str]:
    """For `--watch`: which verdicts changed, and how many did not."""
    old = {result.title: _standing(result) for result in before.results if result.is_claim}
    claims = [result for result in after.results if result.is_claim]
    changed = [result for result in claims if old.get(result.title) != _standing(result)]
    unchanged = [result for result in claims if old.get(result.title) == _standing(result)]
    yield ""
    for result in changed:
        was = f"was {old[result.title]}" if result.title in old else "not checked before"
        yield flowing(f"{escaped(result.title)}: {_standing(result)}, {was}")
    for title in sorted(old.keys() - {result.title for result in claims}):
        yield flowing(f"{escaped(title)}: no longer checked, was {old[title]}")
    for result in changed:
        if result.outcome is not Outcome.AS_EXPECTED:
            yield from run_lines(result)
            yield from replay_lines(result)
    yield from reason_lines(changed)
    failures = filter(None, map(after.report.finding_of, changed))
    yield from map(flowing, dict.fromkeys(own.fix.text for own in failures if own.fix))
    warned = {note.text for note in before.loaded.notes if note.is_warning}
    yield from (note_line(n) for n in after.loaded.notes if n.is_warning and n.text not in warned)
    missed = (finding for finding in after.report.findings if finding.objective)
    yield from (summary.line(finding.mark.value, finding.text + finding.tag) for finding in missed)
    if after.report.estimate not in {"", before.report.estimate}:
        yield summary.line("estimate", after.report.estimate)
    yield from (summary.line("only if", text) for text in after.report.conditions)
    failing = (result for result in unchanged if result.mark in {Mark.FAIL, Mark.UNKNOWN})
    wrong = [f"{escaped(result.title)}: {result.verdict_text}" for result in failing]
    still = f", still not passing: {'; '.join(wrong)}" if wrong else ""
    yield flowing(f"{number_of(len(unchanged), 'verdict')} unchanged{still}.")
