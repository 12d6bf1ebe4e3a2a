"""Reports each way in which a change goes unchecked, or lets later changes do so."""

import filecmp
import os
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, replace
from functools import cached_property
from glob import glob
from itertools import filterfalse
from pathlib import Path
from typing import Any

from quorate.analysis.changes.own_files import changed_unread_files
from quorate.analysis.changes.repository_change import RepositoryChange
from quorate.checker.candidates import (
    has_cluster_word,
    is_candidate,
    is_document,
    is_inert,
    is_pipeline,
    is_unrelated_name,
    pipelines_in,
)
from quorate.checker.family import Loaded
from quorate.checker.notes import UnreadLine
from quorate.checker.results import Mark
from quorate.errors import Place
from quorate.families.deployment.footprint import kustomized
from quorate.families.deployment.recognition import all_below
from quorate.families.kit.unread_text import code_in
from quorate.inputs.footprint import contents
from quorate.inputs.found import Found
from quorate.inputs.influence import affected_by, lines_for
from quorate.inputs.paths import PROJECT_FILE
from quorate.inputs.project import Omission, Project
from quorate.inputs.survey import Survey
from quorate.inputs.unclaimed import MAY_CHANGE
from quorate.report.comparison import ClusterChange, Regression
from quorate.report.coverage import Gap

_STOPPED = "it no longer acts on the cluster as before, and the effect is unknown"
_NOT_READ = "it has changed and belongs to this cluster, but quorate cannot read it; review it"
_LINE_REMOVED = "its removal may change a cluster; check an export of the result"


@dataclass(frozen=True)
class CoverageChange(RepositoryChange):
    """The difference between what two revisions leave unchecked."""

    def with_doubts(self, change: ClusterChange, cluster: Loaded[Any]) -> ClusterChange:
        """Make a cluster's change unknown if a new or edited file acts on it, but is not read."""
        gaps = (*self._new_gaps, *self._changed_code, *self._withdrawn)
        own = {gap.path: gap for gap in gaps if cluster.source in gap.acts_on}
        # One reason to stop at a file is enough.
        unknown = (one for one in change.regressions if one.mark is Mark.UNKNOWN)
        for path in sorted({*self._unread(cluster)} - {Path(one.place.source) for one in unknown}):
            own.setdefault(path, Gap(path, _NOT_READ, stops_check=True))
        doubts = (
            Regression(
                Mark.UNKNOWN, "", str(gap.place), gap.warning, gap.first_line, kind=str(gap.place)
            )
            for gap in own.values()
        )
        return replace(change, regressions=[*change.regressions, *doubts])

    def _unread(self, cluster: Loaded[Any]) -> Iterator[Path]:
        project = self.head.project
        for old, new in self.pairs:
            if cluster.source in self._successors([old.source]):
                for path in changed_unread_files(self.base, old, self.head, new):
                    if not (self._is_declared(path) or (project and project.unchecked_lines(path))):
                        yield path

    @property
    def all_gaps(self) -> list[Gap]:
        return [*self.gaps, *self._changed_code]

    def findings(self) -> Iterator[Regression]:
        old, new = self.base.project, self.head.project
        if old and not new:
            text = f"The change removes {PROJECT_FILE}, so clusters are now found by a search."
            yield _warning(text, Place.of(self.in_head(old.file)))
        for gap in self.head.gaps:
            is_reported = not gap.acts_on if gap in self._new_gaps else gap.stops_check
            if is_reported:
                yield replace(_warning(gap.warning, gap.place), mark=gap.mark)
        if new:
            yield from _narrowed(old or Project(new.file, new.root), new)
            yield from (one for omission in new.unchecked for one in self._edit_of(omission, new))

    @cached_property
    def _new_gaps(self) -> list[Gap]:
        """The gaps that the change adds or edits, unless quorate.toml declares them."""
        return [
            gap for gap in self.head.gaps if not self._is_declared(gap.path) and self._is_new(gap)
        ]

    def _is_new(self, gap: Gap) -> bool:
        old = self.in_base(gap.path)
        is_entry = self.head.project and self.head.project.unchecked_lines(gap.path)
        if is_entry and not (gap.is_unlisted or gap.acts_on):
            return False  # An edit to a file with accepted lines gets a warning of its own.
        if not gap.lines or gap.path in self._was_checked:
            return any(map(self._is_newly_unchecked, _files_at(gap.path)))
        if not _has_other_jobs(gap.path):
            return code_in(gap.path) != code_in(old)
        return bool(self._missing(gap, old))

    def _missing(self, gap: Gap, path: Path) -> list[UnreadLine]:
        """Return the lines of a gap that the file of the other revision does not have."""
        present = {line.fingerprint for c in self.head.clusters for line in lines_for(path, c)}
        return [line for line in gap.lines if line.fingerprint not in present]

    @cached_property
    def _changed_code(self) -> list[Gap]:
        """The files that a search skips, but to which the change adds a line that matters."""
        gaps = _skipped_code(self.head, self.in_base)
        return [gap for gap in gaps if not self._is_declared(gap.path) and self._is_new(gap)]

    @cached_property
    def _withdrawn(self) -> list[Gap]:
        """The unread files that acted on a cluster, and that are gone or have lost such a line."""
        earlier = (*self.base.gaps, *_skipped_code(self.base, self.in_head))
        stopped = {old.path: gap for old in earlier if (gap := self._as_stopped(old))}
        candidates = self.base.scan.tree.candidates if self.base.scan else ()
        for path in (path for path in candidates if path.stem == "kustomization"):
            kept = {*map(self.in_base, kustomized(self.in_head(path), set()))}
            dropped = {p for p in kustomized(path, set()) if self.in_head(p).is_file()} - kept
            if losers := [old.source for old, _ in self.pairs if dropped & old.files_read]:
                stopped[path] = Gap(path, _STOPPED, acts_on=(*losers,))
        gaps = []
        for gap in (stopped[p] for p in sorted(stopped) if not self._is_declared(self.in_head(p))):
            targets = self._successors(gap.acts_on)
            gaps.append(replace(gap, path=self.in_head(gap.path), acts_on=(*targets,)))
        return gaps

    def _successors(self, sources: Collection[str]) -> Iterator[str]:
        """Yield the sources in the head. An only cluster is also known by its folder."""
        for new in (new for old, new in self.pairs if old.source in sources):
            yield new.source
            for one in self.head.clusters:
                if one.loaded and one.innermost.loaded is new:
                    yield one.loaded.source

    def _as_stopped(self, old: Gap) -> Gap | None:
        path = self.in_head(old.path)
        if not (old.lines and os.path.lexists(path)):
            is_gone = old.acts_on and not os.path.lexists(path)
            return Gap(old.path, _STOPPED, acts_on=old.acts_on) if is_gone else None
        is_reported = any(gap.path == path for gap in (*self._new_gaps, *self._changed_code))
        accepted = self.head.project.unchecked_lines(path) if self.head.project else ()
        lost = [line for line in self._missing(old, path) if line.fingerprint not in accepted]
        if is_reported or path in self._checked or not lost:
            return None
        return Gap(old.path, _LINE_REMOVED, acts_on=old.acts_on, lines=(*lost,))

    def _is_declared(self, path: Path) -> bool:
        project = self.head.project
        return bool(project and (project.leaves_unchecked(path) or project.excludes(path)))

    def _edit_of(self, omission: Omission, project: Project) -> Iterator[Regression]:
        earlier = _matches(omission, self.in_base(project.root))
        files = {*_matches(omission, project.root), *map(self.in_head, earlier)}
        checked = {*map(os.path.realpath, self._checked)}
        files = {
            p
            for p in files
            if p.is_relative_to(self.head.root) and os.path.realpath(p) not in checked
        }
        if edited := next(filter(self._is_edited, sorted(files)), None):
            place = Place.of(edited).relative()
            text = f"The change edits {place}, which is not checked: {omission.reason}"
            yield _warning(f"{text.rstrip('.')}.", place)

    def _is_newly_unchecked(self, path: Path) -> bool:
        return path not in self._checked and (path in self._was_checked or self._is_edited(path))

    def _is_edited(self, path: Path) -> bool:
        return contents(path) != contents(self.in_base(path))

    @cached_property
    def _checked(self) -> set[Path]:
        return {*_checked_files(self.head)}

    @cached_property
    def _was_checked(self) -> set[Path]:
        return {*map(self.in_head, _checked_files(self.base))}


def _has_other_jobs(path: Path) -> bool:
    """In a makefile, a program or a pipeline, only the lines that matter count as an edit."""
    return not is_candidate(path) or is_pipeline(path) or path.name == "package.json"


def _skipped_code(survey: Survey, in_other: Callable[[Path], Path]) -> Iterator[Gap]:
    """Yield the files that a search skips, if they matter and differ in the other revision."""
    if not survey.scan:
        return
    others = filterfalse(survey.scan.tree.skips, map(Path, survey.scan.tree.others))
    known = {*_checked_files(survey), *(gap.path for gap in survey.gaps if gap.acts_on)}
    for path in sorted({*pipelines_in(survey.root), *others} - known):
        if not (is_inert(path) or _is_same_file(path, in_other(path))):
            targets = affected_by(Found.refused(path, MAY_CHANGE), survey.clusters)
            gap = survey.with_lines(Gap(path, MAY_CHANGE, acts_on=targets))
            if gap and gap.lines:
                yield gap


def _is_same_file(new: Path, old: Path) -> bool:
    try:
        return filecmp.cmp(new, old, shallow=False)
    except OSError:
        return False


def _checked_files(survey: Survey) -> Iterator[Path]:
    return (path for one in survey.clusters if one.loaded for path in one.files_read)


def _files_at(path: Path) -> list[Path]:
    """Return a file with its patches, or the files in a folder that may configure something."""
    if path.stem == "kustomization" and os.path.isfile(path):
        return [path, *filter(os.path.isfile, kustomized(path, set()))]
    if not os.path.isdir(path):
        return [path] if os.path.lexists(path) else []
    return [p for p in all_below(path) if not (is_unrelated_name(p.name) or is_document(p))]


def _matches(omission: Omission, root: Path) -> Iterator[Path]:
    if omission.pattern == ".":
        return filter(has_cluster_word, _files_at(root))
    paths = {omission.pattern, *glob(omission.pattern, root_dir=root, recursive=True)}
    return (file for path in paths for file in _files_at(root / path))


def _narrowed(old: Project, new: Project) -> Iterator[Regression]:
    for verb, olds, news in (
        ("excludes {} from the search", old.excluded, new.excluded),
        ("leaves {} unchecked", old.unchecked, new.unchecked),
    ):
        patterns = {omission.pattern for omission in olds}
        for omission in (omission for omission in news if omission.pattern not in patterns):
            yield _warning(f"The change {verb.format(omission.pattern)}.", omission.place)
    if new.allows_unlisted and not old.allows_unlisted:
        yield _warning("The change lets unlisted clusters pass.", Place.of(new.file))
    baselines = {entry.name for entry in old.entries if entry.is_baseline}
    for entry in (e for e in new.entries if e.is_baseline and e.name not in baselines):
        text = f"The change makes {entry.name} a baseline, which does not have to pass."
        yield _warning(text, entry.place)


def _warning(text: str, place: Place) -> Regression:
    return Regression(Mark.WARNING, "", text, text, place)
