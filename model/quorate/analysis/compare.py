"""Compares two revisions of a cluster, a spec or a repository."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from dataclasses import replace
from functools import partial
from itertools import islice
from pathlib import Path
from typing import Any

from quorate.analysis.changes.coverage_change import CoverageChange
from quorate.analysis.changes.harmless_changes import Inventory, reading
from quorate.analysis.changes.hunks import MOST_READINGS, Hunk, hunks, without
from quorate.analysis.changes.regressions import (
    improvements,
    path_conditions,
    regressions,
    worse_cells,
)
from quorate.analysis.changes.repository_change import as_adopted, with_ignored
from quorate.analysis.changes.revision import Revision, renamings, verdicts_of
from quorate.analysis.changes.unread_changes import is_unchanged, modelled, with_unread_changes
from quorate.analysis.check import Show, ignore
from quorate.analysis.designs import not_a_design, tabulated
from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.deciding.shared_answers import SharedAnswers
from quorate.checker.family import Loaded
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.checker.results import Mark
from quorate.errors import InputError, Place
from quorate.files.folder import sharing_files
from quorate.inputs.loading import Inputs, all_of, read_one
from quorate.inputs.paths import PROJECT_FILE, AnyPath, normalised, project_file_for
from quorate.inputs.survey import Survey, find_clusters
from quorate.report.comparison import ClusterChange, CompareReport, Regression
from quorate.report.excerpts import Vocabulary
from quorate.workers.pool import keeping_workers

MOST_CHECKS = 8
"""The limit on the work of finding the lines that made one cluster worse."""


@sharing_files()
def compare(
    before: AnyPath,
    after: AnyPath,
    *,
    output: AnyPath | None = None,
    limits: Limits | None = None,
    progress: Show = ignore,
    run_specs: bool = False,
) -> CompareReport:
    """Find what is worse and what is better after a change to a cluster, spec or repository.

    Two clusters also get a table of `designs`, whose page is written to `output`. With
    `run_specs`, the specs that quorate.toml lists are run and compared too.

    Raises `InputError` for invalid input. If only some clusters in a repository are invalid, the
    report lists them instead.
    """
    limits, counter = limits or Limits(), Progress(progress)
    revision = partial(Revision, limits=limits, progress=counter, shared=SharedAnswers())
    change = _surveyed(normalised(before), normalised(after), run_specs=run_specs)
    if change.is_of_repository:
        if output is not None:
            raise not_a_design(before if change.base.is_repository else after)
        names, unreadable = (str(before), str(after)), change.unreadable_before
        report = CompareReport.of_repository([*_changes(change, revision)], names, unreadable)
    else:
        base, head = all_of(partial(_only_cluster, side) for side in (change.base, change.head))
        sides = revision(base.loaded[0]), revision(head.loaded[0])
        has_table = all(side.layout.nodes for side in sides)
        if output is not None and not has_table:
            raise not_a_design(after if sides[0].layout.nodes else before)
        with _sharing_workers(base.loaded[0], head.loaded[0]):
            designs = tabulated(sides, (before, after), output) if has_table else None
            cluster = change.with_doubts(_change(*sides), head.loaded[0])
            report = replace(CompareReport.of_cluster(cluster), designs=designs)
    return replace(report, gaps=change.all_gaps, coverage=[*change.findings()])


def _only_cluster(survey: Survey) -> Inputs:
    """If the search has no readable cluster, `check` still may, or else it has the best error."""
    inputs = Inputs.of(survey)
    return inputs if inputs.loaded else Inputs([read_one([survey.root])])


def _sharing_workers(old: Loaded[Any], new: Loaded[Any]) -> AbstractContextManager[None]:
    """Two revisions share most proof obligations, but a kept worker would rerun a spec's file."""
    return nullcontext() if CLAIM_FILES in (old.family, new.family) else keeping_workers()


def _surveyed(before: Path, after: Path, *, run_specs: bool) -> CoverageChange:
    run_specs |= any(path.name == PROJECT_FILE and path.is_file() for path in (before, after))

    def survey(path: Path) -> Survey:
        [found] = find_clusters([path], run_specs=run_specs)
        return found.without_doubts()

    head = survey(after)
    if not (head.project and head.root.is_dir() and before.is_dir()):
        return CoverageChange(with_ignored(survey(before), head), head)
    # A change may add quorate.toml, or correct a mistake in it.
    with suppress(InputError):
        if project_file_for(before) and (base := survey(before)).project:
            return CoverageChange(base, head)
    if not any(before.iterdir()):
        raise InputError("this folder is empty; check out the base revision in it", str(before))
    return CoverageChange(as_adopted(before, head), head)


def _changes(
    change: CoverageChange, revision: Callable[[Loaded[Any]], Revision]
) -> Iterator[ClusterChange]:
    yield from (*change.errors(), *change.removals())
    for old, new in change.pairs:
        is_same = is_unchanged(old, new)
        with _sharing_workers(old, new):
            pair = _unchecked(old, new) if is_same else _change(revision(old), revision(new))
        yield change.with_doubts(pair, new)
    for new in change.added:
        doubts = [*change.why_not_compared(new)]
        if earlier := change.predecessor(new):
            # The two may be unrelated, so nothing here can fail.
            with _sharing_workers(earlier, new):
                found = regressions(revision(earlier), revision(new))
            preface = f"If it replaces {change.title_of(earlier)}, this is worse."
            doubts += (
                replace(one, mark=Mark.WARNING, text=f"{preface} {one.text}")
                for one in found
                if one.mark is Mark.FAIL
            )
        yield change.with_doubts(replace(_unchecked(None, new), regressions=doubts), new)


def _unchecked(old: Loaded[Any] | None, new: Loaded[Any]) -> ClusterChange:
    """Return a cluster's change without any verdicts."""
    before = Place(old.source).relative() if old else None
    after = Place(new.source).relative()
    return ClusterChange(before, after, listed_as=new.listed_as, is_baseline=new.is_baseline)


def _change(before: Revision, after: Revision) -> ClusterChange:
    old, new = before.loaded, after.loaded
    change = replace(_unchecked(old, new), verdicts=verdicts_of(before, after))
    found = with_unread_changes(regressions(before, after), before, after)
    if new.family is not CLAIM_FILES and any(one.mark is Mark.FAIL for one in found):
        found = _located(found, before, after)
    better = improvements(before, after)
    return replace(
        change,
        regressions=[*found, *worse_cells(before, after, found)],
        improvements=better,
        conditions=path_conditions(after),
        caveat=new.family.caveat,
        arguments=new.arguments,
        vocabulary=Vocabulary.of(old, new),
    )


def _located(found: Sequence[Regression], before: Revision, after: Revision) -> list[Regression]:
    """Move each failure to the changed line without which it would not occur.

    If no single change explains a failure, it goes to the first change that may play a part.
    """
    renamed = renamings(before, after)
    if renamed is None:
        # Any changed line may be no more than a new name.
        return [replace(one, place=Place(one.place.source)) for one in found]
    changes = [*islice(hunks(before.loaded, after.loaded, renamed), MOST_READINGS)]
    open_titles = {one.title for one in found if one.mark is Mark.FAIL}
    causes, suspects, checks = dict[str, Hunk](), list[Hunk](), 0
    read_files = {*map(Path, filter(None, (after.loaded.source, after.loaded.supplement)))}
    for hunk in changes:
        with without(hunk, after.loaded) as loaded:
            if hunk.file in read_files or loaded is None or _are_read_apart(loaded, after.loaded):
                read_files.add(hunk.file)
            if loaded is None:
                suspects.append(hunk)
            elif len(changes) == 1 or reading(loaded) != reading(after.loaded):
                left = (
                    [] if len(changes) == 1 else regressions(before, replace(after, loaded=loaded))
                )
                cured = open_titles - {one.title for one in left if one.mark is Mark.FAIL}
                if not any(one.mark is Mark.UNKNOWN for one in left):
                    causes |= dict.fromkeys(cured, hunk)
                    open_titles -= cured
                suspects.append(hunk)
                checks += 1
        if checks == MOST_CHECKS or not open_titles:
            break
    open_titles -= {note.text for note in after.loaded.defects}  # A defect has its own line.
    causes |= {title: hunk for hunk in (suspects or changes)[:1] for title in open_titles}
    return [
        replace(
            one,
            place=cause.place,
            old_line=cause.old,
            is_deletion=cause.is_deletion,
            was_read=cause.file in read_files,
        )
        if one.mark is Mark.FAIL and (cause := causes.get(one.title))
        else one
        for one in found
    ]


def _are_read_apart(undone: Loaded[Any], after: Loaded[Any]) -> bool:
    """Whether the reader notices an edit. The model may not, if other members have the same."""
    if modelled(undone) != modelled(after):
        return True
    return Inventory.of(undone).lookups != Inventory.of(after).lookups
