"""Writes the page for a design review, and the same answers as data."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from time import monotonic
from typing import Any

from quorate.analysis.check import Show, check_loaded, file_labels, ignore, with_causes
from quorate.analysis.fixes import find_advice
from quorate.checker.advice import without_search
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.failures import Failed, Parts, attempted
from quorate.checker.family import Loaded
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.checker.selection import Selection
from quorate.checker.specs.files import Settings, Sizes, SpecScenario
from quorate.checker.takeovers import Takeover
from quorate.errors import InputError
from quorate.families.kit.takeovers import with_simulated
from quorate.files.folder import sharing_files
from quorate.files.outputs import JUNIT, PAGE, RESULTS, SARIF, json_text
from quorate.files.writing import refuse_unwritable_file, write
from quorate.inputs.loading import read_inputs
from quorate.inputs.paths import AnyPath
from quorate.report.files.labels import labels
from quorate.report.files.output import ArtifactWriter, as_far_as_possible
from quorate.report.files.renderer import Render, renderer
from quorate.report.formats import Formats
from quorate.report.html.pages import today
from quorate.report.html.review import FaultOutcomes, Review, ReviewBuilder, Reviewer, page
from quorate.report.html.spec_review import SpecReview, spec_page, spec_review
from quorate.report.html.survey import Survey
from quorate.report.reports import Checked, CheckReport, Written
from quorate.report.text.specs import are_of_specs
from quorate.workers.pool import keeping_workers

SEARCH_SECONDS = 45.0
"""The search for a repair may delay the page by at most this."""

_DATA = {".json": RESULTS, ".junit.xml": JUNIT, ".sarif": SARIF}


@dataclass(frozen=True)
class Reviewed:
    """The review of one configuration, with the path of its HTML `page`.

    `problems` explains why the page, or any part of it, is missing.
    """

    checked: Checked
    review: Review | SpecReview | None
    page: Path | None
    problems: Sequence[str]


@dataclass(frozen=True)
class ReviewReport(CheckReport):
    """The report of `check`, with the `reviews` of the same clusters and specs."""

    reviews: Sequence[Reviewed]

    @classmethod
    def of(cls, reviews: Sequence[Reviewed]) -> ReviewReport:
        return cls([reviewed.checked for reviewed in reviews], reviews)


@sharing_files()
def review(
    *paths: AnyPath,
    output: AnyPath,
    supplement: AnyPath | None = None,
    limits: Limits | None = None,
    progress: Show = ignore,
    sizes: Mapping[str, Sizes] | None = None,
    constants: Mapping[str, Any] | None = None,
    run_specs: bool = False,
) -> ReviewReport:
    """Check the cluster or specs in each file, and write an HTML review page to `output`.

    The folder also receives diagrams, certificates, JSON, JUnit XML and SARIF. `sizes` and
    `constants` override the values in specs, and `run_specs` is as for `check`. Raises `InputError`
    for invalid input.
    """
    settings = Settings(sizes or {}, constants or {})
    inputs = read_inputs(paths, supplement, settings, Path(output), run_specs=run_specs)
    reviews = [*review_each(inputs.loaded, Path(output), limits, progress)]
    return replace(ReviewReport.of(reviews), unreadable=inputs.unreadable, gaps=inputs.gaps)


def review_each(
    every: Sequence[Loaded[Any]], folder: Path, limits: Limits | None, show: Show
) -> Iterator[Reviewed]:
    """Run `review`, yielding each file's result as soon as it is ready."""
    limits = limits or Limits()
    today()  # A bad date is refused before any work is done.
    with renderer(wanted=True) as render:
        writer = ArtifactWriter(folder, render)
        writer.ready()
        for loaded in every:
            claims = loaded.config.files if loaded.family is CLAIM_FILES else ()
            are_specs = all(isinstance(claim.scenario, SpecScenario) for claim in claims)
            if not are_specs and len({claim.subject for claim in claims}) > 1:
                reason = "a review covers one system, but this file has properties for several"
                raise InputError(f"{reason}; use quorate check or verify", loaded.source)
        names = labels(loaded.config for loaded in every)
        pages = [folder / f"{names[loaded.config]}.html" for loaded in every]
        for html in pages:
            refuse_unwritable_file(html, PAGE)
            for suffix, kind in _DATA.items():
                refuse_unwritable_file(html.with_suffix(suffix), kind)
        for loaded, called, html in zip(every, file_labels(every), pages, strict=True):
            selection, progress = Selection.of(loaded), Progress(show)
            outcomes = FaultOutcomes(loaded, limits.seconds, limits.processes)
            simulated = partial(_simulated, outcomes, progress)
            with keeping_workers():
                checked = check_loaded(
                    loaded, selection, limits, progress, writer, called, outcomes=simulated
                )
                reviewed = _review(checked, html, writer, limits, progress, outcomes=outcomes)
            yield reviewed


def _simulated(outcomes: FaultOutcomes, progress: Progress) -> list[Takeover]:
    """Return the outcomes of single faults. If the map fails, the page will say so."""
    with progress.doing("checking what the cluster survives"):
        survey = attempted(lambda: outcomes.survey)
        answers = survey.answers if isinstance(survey, Survey) else {}
        return with_simulated(outcomes.takeovers, answers)


def _of_cluster(
    checked: Checked, parts: Parts, render: Render, limits: Limits, progress: Progress
) -> ReviewBuilder:
    loaded = checked.loaded
    until = monotonic() + SEARCH_SECONDS
    search = partial(find_advice, loaded, limits, checked.results, until, progress)
    advice = parts.made("what to change", search, without_search(loaded, checked.results))
    checked = with_causes(replace(checked, advice=advice) if advice.failing else checked, limits)
    kind = loaded.family.review_builder if isinstance(loaded.family, Reviewer) else ReviewBuilder
    return kind(checked, advice, render, limits.seconds, parts, limits.processes)


def _review(
    checked: Checked,
    path: Path,
    writer: ArtifactWriter,
    limits: Limits,
    progress: Progress,
    *,
    outcomes: FaultOutcomes,
) -> Reviewed:
    parts, builder = Parts([*checked.written.failed]), None
    contents: Review | SpecReview | Failed
    if are_of_specs(checked.results):
        with progress.doing("storing states for the explorer"):
            contents = attempted(spec_review, checked, writer.render, parts)
    else:
        builder = _of_cluster(checked, parts, writer.render, limits, progress)
        builder = replace(builder, known_outcomes=outcomes)
        checked = builder.checked
        writer.draw_fixes(checked)
        with progress.doing("checking what the cluster survives"):
            contents = attempted(builder.review)
    pages = list[Path]()

    def write_page(_: Written) -> None:
        if not isinstance(contents, Failed):
            html = page(contents) if isinstance(contents, Review) else spec_page(contents)
            write(path, html, PAGE)
            pages.append(path)

    def write_data(_: Written) -> None:
        data, junit, sarif = map(path.with_suffix, _DATA)
        more = attempted(builder.json_keys) if builder else {}
        results = checked.to_json() if isinstance(more, Failed) else {**checked.to_json(), **more}
        write(data, json_text([results]), RESULTS)
        for error in Formats(junit, sarif, command=f"review-{path.stem}").write([checked.report]):
            raise error

    written = as_far_as_possible(write_page, write_data)
    checked = replace(
        checked, written=replace(checked.written, error=written.error or checked.written.error)
    )
    if isinstance(contents, Failed):
        why = (
            "the review page could not be built, so only the check results are shown: "
            f"{contents.why}"
        )
        return Reviewed(checked, None, None, [why, *written.failed])
    missing = [f"missing from the page: {part}" for part in parts.missing]
    return Reviewed(checked, contents, next(iter(pages), None), [*missing, *written.failed])
