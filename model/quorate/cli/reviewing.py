"""Writes the page of a review, and the same answers as data."""

from collections.abc import Callable, Mapping, Sequence
from functools import partial
from importlib import import_module
from itertools import chain
from pathlib import Path
from typing import Any

from quorate.artifacts.files import refuse_unwritable_file, write
from quorate.artifacts.seals import refuse_foreign, write_sealed
from quorate.artifacts.writer import ArtifactWriter, Written, as_far_as_possible
from quorate.asking.choosing import Choice
from quorate.asking.comparing import Comparison, Differences
from quorate.briefing.open_takeovers import open_takeovers
from quorate.briefing.proposing import not_searched, proposal
from quorate.briefing.reliability_answer import reliability_of
from quorate.briefing.results import report_of
from quorate.briefing.reviewed import Reviewed
from quorate.briefing.simplifications import GROUPS, MEMBERSHIP, simplifications
from quorate.briefing.survival import Survival, survival
from quorate.cli import check_report
from quorate.cli.formats import Formats
from quorate.cli.output import Output
from quorate.cli.printer import Printer
from quorate.cli.progress import Progress
from quorate.cli.streams import complain
from quorate.errors import InputError
from quorate.explaining.because import explained
from quorate.importers import Imported, read_all
from quorate.importers.files import shown
from quorate.inquiry.finding import Finding, with_premises
from quorate.inquiry.run import Limits, run
from quorate.review import Review, page, read_templates
from quorate.telling.attempts import Failed, Parts, attempted
from quorate.telling.finding_data import printed
from quorate.telling.labels import always, labels
from quorate.telling.wrapping import flowing


def review_files(
    files: Sequence[Path],
    limits: Limits,
    writer: ArtifactWriter,
    folder: Path,
    beside: Path | None,
) -> int:
    """The exit code of `check`, after all files were written to `folder`. Raises `InputError` if
    the input cannot be used, and, after everything was printed, if a file could not be written."""
    if beside is not None and len(files) > 1:
        raise InputError(
            "a supplement belongs to a single export; review the others without it", str(beside)
        )
    writer.ready()
    read = read_all(files, beside)
    called = labels(imported.cluster for imported in read)
    for name in called.values():
        _refuse_to_replace(folder / f"{name}.html", [*files, beside])
    everything, refusals = list[Finding](), list[InputError]()
    printer = Printer(leaves_files=True)
    for file, imported in zip(files, read, strict=True):
        choice = Choice(imported.cluster, imported.requirements, (), imported.unmodelled)
        comparison = Comparison(choice.cluster, choice.requirements, (), choice.unmodelled)
        progress = Progress([*choice.all_questions, *comparison.questions()], shown=True)
        found = _found(choice, limits, progress)
        differences = _differences(choice, comparison, found, limits, progress)
        parts = Parts()
        with progress.doing("checking what the cluster survives"):
            looked_at = partial(_survival, imported, limits.seconds)
            survived = parts.made("what the cluster survives", looked_at, None)
        with progress.doing("looking for the smallest change that helps"):
            searched = partial(proposal, imported, found, limits)
            proposed = parts.made("what to change", searched, not_searched(imported, found))
        everything += found
        label = always(called[imported.cluster])
        written = writer.write(found, label, everything=True)
        parts.missing += [failed.why for failed in written.failed]
        picture = partial(writer.picture, called=label, written=written)
        source = shown(file)
        reviewed = Reviewed(
            source,
            imported,
            found,
            survived,
            proposed,
            differences,
            picture,
            writer.render,
            parts,
        )
        path = folder / f"{called[imported.cluster]}.html"
        steps = [
            partial(_write_page, reviewed, path, printer),
            partial(
                _write_data,
                reviewed,
                path,
                partial(check_report.data, imported, found, differences, written),
            ),
            partial(_write_formats, reviewed, path),
        ]
        page_written = as_far_as_possible(*steps)
        for failed in page_written.failed:
            complain(failed.why)
        refusals += [one.refusal for one in (page_written, written) if one.refusal is not None]
    printer.end(refusals)
    return check_report.exit_code(everything)


def _refuse_to_replace(page: Path, inputs: Sequence[Path | None]) -> None:
    """An export is often called what its cluster is, and so are the answers as data."""
    for path in (page, *map(page.with_suffix, (".json", ".junit.xml", ".sarif"))):
        refuse_unwritable_file(path, inputs)
        refuse_foreign(path, by=page)


def _write_page(reviewed: Reviewed, path: Path, printer: Printer, _: Written) -> None:
    """Writes the page and prints its answers. Without a page, prints what `check` prints."""
    review = attempted(reviewed.review)
    if isinstance(review, Failed):
        complain(f"there is no page, only what check prints: {review.why}")
        found = reviewed.imported, reviewed.found, reviewed.differences
        for line in check_report.lines(*found, Output.TEXT, tell_all=False):
            printer.line(line)
        return
    for missing in reviewed.parts.missing:
        complain(f"missing on the page: {missing}")
    for line in _summary(review):
        printer.line(line)
    write_sealed(path, page(review))
    printer.line(f"Page: {shown(path)}")


def _write_data(
    reviewed: Reviewed, path: Path, data: Callable[[], Mapping[str, Any]], _: Written
) -> None:
    """Writes the answers as data, beside the page."""
    figures = attempted(partial(reliability_of, reviewed.figures))
    more = {} if isinstance(figures, Failed) else figures
    write(path.with_suffix(".json"), printed([{**data(), **more}]) + "\n")


def _write_formats(reviewed: Reviewed, path: Path, _: Written) -> None:
    """Writes the answers for build servers."""
    formats = Formats(path.with_suffix(".junit.xml"), path.with_suffix(".sarif"), None)
    for refusal in formats.leave(report_of([reviewed.subject])):
        raise refusal


def _survival(imported: Imported, seconds: float) -> Survival | None:
    """What the cluster survives; None if an unmodelled setting affects that."""
    if any(one.leaves_survival_open for one in imported.unmodelled):
        return None
    return survival(imported.cluster, imported.exposure, seconds, open_takeovers(imported))


def _found(choice: Choice, limits: Limits, progress: Progress) -> list[Finding]:
    """The findings of `check` for all claims about the cluster."""
    answered = run(
        choice.questions(),
        limits,
        certify=True,
        source=choice,
        meanwhile=_get_ready,
        watch=progress.waiting,
    )
    # Explains each run while other processes search for the next ones.
    findings = explained(chain(choice.not_asked(), answered))
    return with_premises([*progress.watched(findings)])


def _get_ready() -> None:
    """Loads the code that draws and writes the page while other processes look for answers."""
    import_module("networkx")
    read_templates()
    for about in (MEMBERSHIP, GROUPS):
        attempted(partial(simplifications, about))


def _differences(
    choice: Choice,
    comparison: Comparison,
    found: Sequence[Finding],
    limits: Limits,
    progress: Progress,
) -> Sequence[Differences]:
    """What depends on the version of Windows, if the file names none."""
    compared = comparison.questions()
    answered = run(compared, limits, certify=False, source=comparison, watch=progress.waiting)
    there = list(progress.watched(answered))
    asked = {id(question) for question in choice.questions()}
    here = [finding for finding in found if id(finding.question) in asked]
    return list(comparison.differences(here, there))


def _summary(review: Review) -> list[str]:
    """The answers, for the terminal."""
    lines = [review.described, ""]
    lines += [f"{one.question} {one.verdict}. {one.sentence}" for one in review.answers]
    return [*map(flowing, lines), ""]
