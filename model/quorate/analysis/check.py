"""Checks the properties of clusters and specs."""

from collections.abc import Callable, Mapping, Sequence, Set
from dataclasses import replace
from os import PathLike
from pathlib import Path
from typing import Any

from quorate.checker.acceptances import with_accepted_notes
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.comparison import Differences
from quorate.checker.cross_check import cross_checked
from quorate.checker.deciding.shared_answers import SharedAnswers
from quorate.checker.deciding.solve import solve, solve_together
from quorate.checker.failures import Failed, attempted
from quorate.checker.family import Loaded
from quorate.checker.model import Subject
from quorate.checker.objectives import Estimate
from quorate.checker.parallel.run import InProcessLimits, Limits
from quorate.checker.progress import Progress
from quorate.checker.query import QueryKind
from quorate.checker.results import Mark, Result, Run
from quorate.checker.selection import Selection, VariantSelection, is_called
from quorate.checker.shared_causes import shared_causes
from quorate.checker.specs.files import Settings, Sizes
from quorate.checker.specs.solved_results import free_in
from quorate.checker.status_only import STATUS_ONLY, status_only
from quorate.checker.takeovers import Takeover
from quorate.errors import InputError
from quorate.files.folder import sharing_files
from quorate.inputs.loading import Inputs, StatusOnlyError, read_inputs
from quorate.inputs.paths import AnyPath, optional_path
from quorate.inputs.present_state import snapshot_of, with_snapshot, with_state
from quorate.report.files.diagram import DiagramFile, diagram_file
from quorate.report.files.labels import Called, always, labels
from quorate.report.files.output import ArtifactWriter
from quorate.report.files.renderer import renderer
from quorate.report.reports import Checked, CheckReport, Diagram, as_required, placed
from quorate.report.text.specs import are_of_specs
from quorate.spec.language import Spec
from quorate.text import shell_word
from quorate.workers.pool import keeping_workers
from quorate.workers.processes import start_method
lazy from quorate.analysis.fixes import first_fix
lazy from quorate.analysis.specs.solve_for import with_conditions
lazy from quorate.checker.spec_classes import load_class
lazy from quorate.checker.specs.guards import unneeded_guards

type Show = Callable[[str], object]
"""A callback that receives a progress line about once a second, and an empty line at the end."""


def ignore(_: object) -> None:
    """The callback that does nothing."""


@sharing_files()
def check(
    *paths: AnyPath | type[Spec],
    claims: Sequence[str] = (),
    supplement: AnyPath | None = None,
    output: AnyPath | None = None,
    limits: Limits | None = None,
    progress: Show = ignore,
    sizes: Mapping[str, Sizes] | None = None,
    constants: Mapping[str, Any] | None = None,
    mutants: bool = False,
    diagram: AnyPath | None = None,
    run_specs: bool = False,
    fixes: bool = True,
    solve_for: Sequence[str] = (),
) -> CheckReport:
    """Check the properties of the clusters or specs in each file or folder, and of spec classes.

    `claims` selects properties by name; the default is all of them. `supplement` is a settings file
    (`--with`) that supplies what an export lacks. Diagrams and certificates are written to the
    `output` folder. `sizes` and `constants` override the values in specs. With `mutants`, the
    report notes any spec guards that no property depends on. `diagram` is an .svg, .png or .dot
    file for the first failure, or for the property that `claims` selects. With `run_specs`, the
    specs that a folder's quorate.toml lists are run and checked too. `fixes=False` skips the search
    for fixes, which changes no verdict. `solve_for` names integer constants of a spec, for which a
    safe condition is found and proved; see `Checked.safe_if`.

    Raises `InputError` for invalid input. If only some clusters in a folder are invalid, the report
    lists them as `unreadable` instead.
    """
    settings = Settings(sizes or {}, constants or {})
    files = [path for path in paths if not isinstance(path, type)]
    if wrong := [path for path in files if not isinstance(path, str | PathLike)]:
        raise InputError(
            f"a {type(wrong[0]).__name__} object cannot be checked; pass a path or a spec class"
        )
    classes = [load_class(spec, settings) for spec in paths if isinstance(spec, type)]
    if classes:
        limits = _limits_for_classes(limits or Limits())
    with diagram_file(diagram) as file:
        inputs = Inputs([])
        if files or not classes:
            inputs = read_for_check(
                files, supplement, settings, optional_path(output), run_specs=run_specs
            )
        elif supplement is not None:
            raise InputError("a spec has no settings file; remove the supplement")
        inputs = replace(inputs, loaded=[*inputs.loaded, *classes])
        return check_inputs(
            inputs,
            claims,
            output,
            limits,
            progress,
            diagram=file,
            mutants=mutants,
            fixes=fixes,
            solve_for=solve_for,
        )


def check_inputs(
    inputs: Inputs,
    claims: Sequence[str] = (),
    output: AnyPath | None = None,
    limits: Limits | None = None,
    progress: Show = ignore,
    *,
    diagram: DiagramFile | None = None,
    explain: bool = False,
    plain: bool = False,
    mutants: bool = False,
    fixes: bool = True,
    solve_for: Sequence[str] = (),
    before_fix: Callable[[CheckReport], object] = ignore,
    after_cluster: Callable[[CheckReport], object] = ignore,
) -> CheckReport:
    """Check inputs that have been read. This is the work of both `check` and its command.

    Set `explain` to save time if you will read every counterexample. `plain` omits generic
    properties, and lets the traces of covers vary between runs. The callbacks receive the report so
    far: before the search for a failing cluster's fix, and when a cluster is done.
    """
    clusters, shared = list[Checked](), SharedAnswers()

    def report_with(latest: Checked) -> CheckReport:
        return CheckReport([*clusters, latest], unreadable=inputs.unreadable)

    def preview(failing: Checked) -> None:
        before_fix(report_with(failing))

    with renderer(wanted=output is not None) as render:
        writer = ArtifactWriter(optional_path(output), render)
        writer.ready()
        names = (claims,) if isinstance(claims, str) else tuple(claims)
        every = inputs.loaded if names else [*map(_without_guesses, inputs.loaded)]
        if solve_for:
            arguments = solve_for, names, (limits or Limits()).seconds, progress
            every = [solved for loaded in every for solved in with_conditions(loaded, *arguments)]
            names = ()  # The claims are selected already, and include those about vacuity.
        selections = [
            Selection.of(loaded, () if loaded.family is STATUS_ONLY else names, plain=plain)
            for loaded in every
        ]
        for selection in selections:
            # A wrong name is reported before any work is done.
            selection.queries()
        for loaded, selection, called in zip(every, selections, file_labels(every), strict=True):
            with keeping_workers():
                checked = check_loaded(
                    loaded,
                    selection,
                    limits,
                    Progress(progress),
                    writer,
                    called,
                    explain=explain,
                    shared=shared,
                )
                checked = replace(checked, skips_fixes=not fixes)
                checked = with_fix(checked, limits, progress, preview)
            writer.draw_fixes(checked)
            if mutants:
                notes = unneeded_guards(selection, checked.results, limits, Progress(progress))
                noted = replace(checked.loaded, notes=(*checked.loaded.notes, *notes))
                checked = replace(checked, loaded=noted)
            after_cluster(report_with(checked))
            clusters.append(checked)
    drawn = _draw_first(clusters, diagram) if diagram else None
    return CheckReport(clusters, unreadable=inputs.unreadable, diagram=drawn, gaps=inputs.gaps)


def _limits_for_classes(limits: Limits) -> Limits:
    """Only a forked worker has the class itself. Any other would import a file that may differ."""
    if limits.scheduler is not None:
        raise InputError("a spec class cannot be sent to a scheduler; pass the path of its file")
    return limits if start_method().inherits else InProcessLimits(limits.seconds)


def _draw_first(clusters: Sequence[Checked], file: DiagramFile) -> Diagram:
    """Draw the first failure. A property that the user selected is drawn even if it passes."""
    candidates = [
        (checked, result)
        for checked in clusters
        for results in (*(f.results for f in checked.report.by_cause.findings), checked.results)
        for result in results
        if result.is_claim and (result.trace is not None or result.induction)
    ]
    if not candidates:
        return file.omit("there is no counterexample to draw")
    checked, result = min(candidates, key=lambda pair: (not pair[1].run, pair[1].mark.rank))
    if checked.complete and result.mark is not Mark.FAIL:
        hint = f"to draw another result, add --property {shell_word(result.claim.whole_title)}"
        if free_in(checked.results):
            hint = "to draw a race, replace --solve-for with unsafe values for --const"
        return file.omit(f"there is no failure with a counterexample; {hint}")
    subject = result.title
    if clusters[1:]:
        subject += f" in {checked.report.place}"
    if result.induction:
        return file.draw(f"the step that breaks the proof of {subject}", result.induction.picture)
    assert result.trace is not None
    run = checked.report.run_of(result) or Run(result, result.trace, with_causes=False)
    return file.draw(subject, run.picture)


def read_for_check(
    paths: Sequence[AnyPath],
    supplement: AnyPath | None,
    settings: Settings,
    output: Path | None,
    *,
    run_specs: bool = False,
) -> Inputs:
    """Read the inputs. If an error has a diagram, such as a cycle, draw it in `output`."""
    try:
        inputs = read_inputs(paths, supplement, settings, output, run_specs=run_specs)
    except StatusOnlyError as error:
        return Inputs([status_only(error.snapshot, error.place.source)])
    except InputError as error:
        with renderer(wanted=output is not None) as render:
            writer = ArtifactWriter(output, render)
            writer.ready()
            writer.draw_error(error)
        raise
    if inputs.has_repository:
        return inputs
    if len(inputs.loaded) == 1:
        return replace(inputs, loaded=[replace(inputs.loaded[0], snapshot=snapshot_of(paths))])
    return replace(inputs, loaded=[*map(with_snapshot, inputs.loaded)])


def _without_guesses(loaded: Loaded[Any]) -> Loaded[Any]:
    """Drop the model of statuses that disagree, or of a Pacemaker status that shows no votes."""
    is_guessed = loaded.family.name == "pacemaker" and not loaded.config.has_corosync_conf
    # A single node fails whatever its settings are.
    is_guessed = is_guessed and len(loaded.config.names) > 1
    is_guessed |= any(note.id == "status-differs" for note in loaded.notes)
    if loaded.snapshot and is_guessed and not (loaded.supplement or loaded.listed_as):
        return status_only(loaded.snapshot, loaded.source)
    return loaded


def check_titles(loaded: Loaded[Any], titles: Set[str]) -> Checked:
    """Check some properties as a complete check would. Selecting one does not require it."""
    selection = Selection.of(loaded)
    if any(claim.title not in titles for claim in selection.claims()):
        selection = replace(selection, only=frozenset(titles))
    with renderer(wanted=False) as render, keeping_workers():
        writer = ArtifactWriter(None, render)
        return with_fix(check_loaded(loaded, selection, None, Progress(), writer, always("")))


def with_fix(
    checked: Checked,
    limits: Limits | None = None,
    progress: Show = ignore,
    preview: Callable[[Checked], object] = ignore,
) -> Checked:
    """If a cluster fails, add the first verified fix as `advice`, or why none was found.

    A baseline fails in every run of the gate, which should not wait for the same search each time.
    """
    loaded, results = checked.loaded, checked.results
    fails = any(result.is_claim and result.as_expected is False for result in results)
    if loaded.is_baseline or loaded.family is CLAIM_FILES or are_of_specs(results):
        return checked
    limits = limits or Limits()
    needs_fix = fails or (checked.estimate and checked.estimate.marked(Mark.FAIL))
    if needs_fix and not checked.skips_fixes:
        preview(checked)
        checked = replace(checked, advice=first_fix(loaded, results, limits, Progress(progress)))
    return with_causes(checked, limits) if fails or checked.complete else checked


def with_causes(checked: Checked, limits: Limits) -> Checked:
    """Add the causes that findings share. After an error, the findings merely stay apart."""
    repairs = checked.advice.repairs if checked.advice else ()
    causes = attempted(shared_causes, checked.loaded, checked.results, repairs[:1], limits)
    return checked if isinstance(causes, Failed) or not causes else replace(checked, causes=causes)


def check_loaded(  # noqa: PLR0917 - what, how far, where to
    loaded: Loaded[Any],
    selection: Selection,
    limits: Limits | None,
    progress: Progress,
    writer: ArtifactWriter,
    called: Called,
    *,
    explain: bool = False,
    outcomes: Callable[[], Sequence[Takeover]] = tuple,
    shared: SharedAnswers | None = None,
) -> Checked:
    """Check the selected properties, including under other versions, and write the output.

    The proofs are compared with the estimate, and with any further `outcomes` of single faults.
    """
    family, config, limits = loaded.family, loaded.config, limits or Limits()
    writes, complete = writer.folder is not None, not (selection.names or selection.only)
    if selection.plain and not writes:
        limits = replace(limits, borrowing=(QueryKind.COVER,))
    variants = [*family.variants(config)]
    others = [
        VariantSelection(
            family,
            config,
            selection.names,
            index=index,
            plain=selection.plain,
            doubts=selection.doubts,
            only=selection.only,
        )
        for index in range(len(variants))
    ]
    if writes or explain:
        # Certificates and runs under other rules would not be about this cluster.
        results = solve(selection, limits, progress, certify=writes, explain=True, shared=shared)
        elsewhere = solve_together(others, limits, progress, shared=shared) if others else []
    else:
        results, *elsewhere = solve_together([selection, *others], limits, progress, shared=shared)
    differences = [
        Differences.of(variant, results, there)
        for variant, there in zip(variants, elsewhere, strict=True)
        if there
    ]
    estimate = Estimate(loaded)
    results = cross_checked(loaded, results, lambda: [*estimate.takeovers, *outcomes()])
    results = _with_required_answer(results, selection.names)
    drawn, written = writer.write(placed(loaded, results), called, everything=complete)
    noted = with_state(with_accepted_notes(selection, loaded, results))
    return Checked(
        noted, drawn, differences, complete, written, estimate=estimate if complete else None
    )


def _with_required_answer(results: list[Result], names: Sequence[str]) -> list[Result]:
    """Without an answer to what was asked for, a check cannot pass, even if that is optional."""
    asked = [result for result in results if result.is_claim and is_called(result.claim, names)]
    undecided = {result.query for result in asked if result.is_undecided}
    # A spec's property is also tried for sizes that nobody asked for.
    may_stay_open = len(names) > 1 or are_of_specs(results)
    if not names or (may_stay_open and len(undecided) < len(asked)):
        return results
    return [as_required(result) if result.query in undecided else result for result in results]


def file_labels(every: Sequence[Loaded[Any]]) -> list[Called]:
    """Each configuration's label in file names. Only a claim file has several subjects."""

    def subjects(loaded: Loaded[Any]) -> Sequence[Subject]:
        if loaded.family is CLAIM_FILES:
            return [claim.subject for claim in CLAIM_FILES.claims(loaded.config)]
        return [loaded.config]

    names = labels(subject for loaded in every for subject in subjects(loaded))
    return [
        names.__getitem__ if loaded.family is CLAIM_FILES else always(names[loaded.config])
        for loaded in every
    ]
