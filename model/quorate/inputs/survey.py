"""The one way in: `find_clusters` lists what is checked in a command's arguments, and what is not.

A folder is surveyed by its quorate.toml, or else by a search.
"""

import os
from collections.abc import Sequence
from dataclasses import dataclass, replace
from itertools import filterfalse
from pathlib import Path

from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.notes import UnreadLine, unread_note
from quorate.checker.settings_files import has_settings, is_settings_file, named_after
from quorate.checker.specs.files import Settings
from quorate.errors import InputError, Place
from quorate.files.folder import sharing_files
from quorate.inputs.arguments import clusters_named
from quorate.inputs.found import Found, database_of
from quorate.inputs.paths import (
    PROJECT_FILE,
    AnyPath,
    common_folder,
    is_in,
    normalised,
    project_file_for,
)
from quorate.report.coverage import Gap
lazy from quorate.checker.candidates import is_inert
lazy from quorate.families.deployment.recognition import all_below
lazy from quorate.inputs.influence import affected_by, is_own, lines_for
lazy from quorate.inputs.listed import ADD_IT, anchor_of, is_declared_unchecked, listed, unlisted
lazy from quorate.inputs.project import Entry, Project
lazy from quorate.inputs.search import Scan
lazy from quorate.inputs.untaken import (
    settings_beside,
    settings_note,
    untaken_in,
)

# With these aliases, the fields of a dataclass do not load the lazy imports.
type _Project = Project
type _Scan = Scan

_NOT_RUN = f"a spec runs only if you name {PROJECT_FILE} or add --run-specs"
_UNLISTED = f"{PROJECT_FILE} does not list this cluster; add it under [[clusters]]"


@dataclass(frozen=True)
class Survey:
    """The clusters and specs in the folder `root`, and the `gaps` that are not checked."""

    root: Path
    clusters: Sequence[Found]
    gaps: Sequence[Gap] = ()
    project: _Project | None = None
    scan: _Scan | None = None
    accepted: Sequence[Gap] = ()
    """The files that would be gaps, if the user had not accepted each line that matters."""

    @classmethod
    def of_scan(cls, scan: Scan) -> Survey:
        return cls(scan.root, scan.clusters, _gaps_in(scan), scan=scan)._completed()

    @classmethod
    def of_project(
        cls,
        project: Project,
        output: Path | None = None,
        *,
        run_specs: bool = False,
        within: Path | None = None,
    ) -> Survey:
        """Survey a whole project, or only what lies `within` a file or folder.

        If the project lists no cluster, they are found by a search.
        """
        root = within or project.root
        clusters = [listed(e) for e in project.entries if run_specs or not e.is_python]
        gaps = [Gap(e.files[0], _NOT_RUN) for e in project.entries if e.is_python and not run_specs]
        for omission in (*project.unchecked, *project.excluded):
            path = project.root / omission.pattern
            if is_in(path, root):
                reason = omission.reason or "excluded from the search"
                gaps.append(Gap(path, f"accepted lines: {reason}" if omission.lines else reason))
        scan = Scan(root, output, project.excludes) if root.is_dir() else None
        is_strict = not project.allows_unlisted
        if scan and not project.entries:
            clusters = [one for one in scan.clusters if not is_declared_unchecked(one, project)]
            gaps += (
                replace(gap, is_unlisted=is_strict, stops_check=is_strict)
                for gap in _gaps_in(scan)
                if not project.leaves_unchecked(gap.path)
            )
        for one in unlisted(scan, clusters) if scan and project.entries else ():
            if not is_declared_unchecked(one, project):
                path = anchor_of(one, project.root)
                reason = one.outcome.reason if isinstance(one.outcome, InputError) else _UNLISTED
                # Without one of its own files, a cluster's proofs are about something else.
                stops, targets = is_strict or reason == ADD_IT, affected_by(one, clusters)
                gaps.append(Gap(path, reason, is_unlisted=True, stops_check=stops, acts_on=targets))
        return cls(root, clusters, [*dict.fromkeys(gaps)], project, scan)._completed()

    def _completed(self) -> Survey:
        """Add the lines of the gaps, and the clusters and settings files that nobody has taken."""
        located = {gap: self.with_lines(gap) for gap in self.gaps}
        untaken = [*untaken_in(self.scan, self.clusters, self.project)] if self.scan else []
        paths = {gap.path for gap in untaken}
        gaps = [gap for gap in located.values() if gap and gap.path not in paths]
        accepted = [gap for gap in located if not located[gap]]
        return replace(self, gaps=gaps + untaken, accepted=accepted)

    def with_doubts(self) -> Survey:
        """Turn the lines in each cluster's own folder into notes, which prevent its proofs."""
        clusters, doubted = [], set[Path]()
        for cluster in self.clusters:
            own = {path for path in self._acting_on(cluster) if self._is_own(path, cluster)}
            found = (self._not_unchecked(path, lines_for(path, cluster)) for path in sorted(own))
            notes = [*map(unread_note, filter(None, found))]
            notes += (settings_note(path, cluster) for path in sorted(own) if has_settings(path))
            clusters.append(cluster.with_lines(own, notes))
            doubted.update(Path(note.place.source) for note in notes)
        gaps = [
            gap
            for gap in self.gaps
            if gap.path not in doubted or (gap.stops_check and gap.is_unlisted)
        ]
        return replace(self, clusters=clusters, gaps=gaps)

    def without_doubts(self) -> Survey:
        """Leave such lines to the gaps, because a comparison asks only whether they changed."""
        clusters = [one.with_lines(self._acting_on(one), ()) for one in self.clusters]
        return replace(self, clusters=clusters)

    def _acting_on(self, cluster: Found) -> set[Path]:
        source = cluster.loaded and cluster.loaded.source
        return {gap.path for gap in (*self.gaps, *self.accepted) if source in gap.acts_on}

    def _is_own(self, path: Path, cluster: Found) -> bool:
        notes = cluster.loaded.notes if cluster.loaded else ()
        is_noted = any(Path(note.place.source) == path for note in notes)
        return is_noted or not self.scan or is_own(path, cluster, self.clusters)

    def with_lines(self, gap: Gap) -> Gap | None:
        """Add the lines by which a file acts on clusters. Return None if all are accepted."""
        lines, unaccepted = list[UnreadLine](), dict[Place, UnreadLine]()
        for cluster in self.clusters:
            if (loaded := cluster.loaded) and loaded.source in gap.acts_on:
                entries = loaded.family.acceptances(loaded.config)
                known = {fingerprint for entry in entries for fingerprint in entry.lines}
                lines += (own := lines_for(gap.path, cluster))
                rest = self._not_unchecked(gap.path, own)
                unaccepted |= {line.place: line for line in rest if line.fingerprint not in known}
        return replace(gap, lines=(*unaccepted.values(),)) if unaccepted or not lines else None

    def _not_unchecked(self, path: Path, lines: Sequence[UnreadLine]) -> list[UnreadLine]:
        known = self.project.unchecked_lines(path) if self.project else ()
        return [line for line in lines if line.fingerprint not in known]

    @property
    def is_repository(self) -> bool:
        return len(self.clusters) > 1 or bool(self.project and self.root == self.project.root)


@sharing_files()
def find_clusters(
    paths: Sequence[AnyPath],
    supplement: AnyPath | None = None,
    settings: Settings | None = None,
    output: Path | None = None,
    *,
    run_specs: bool = False,
) -> list[Survey]:
    """Survey each folder, spec or group of files among the arguments of a command.

    `supplement` is a settings file, and `settings` are a spec's sizes and constants. The folder
    `output` is not searched. Raises `InputError` if the arguments or a quorate.toml are invalid.
    """

    def survey(named: Found) -> Survey:
        path, project_file = named.path, project_file_for(named.path)
        if named.files.supplement or settings:
            if project_file and os.path.samefile(path, project_file):
                reason = "--with, --size and --const apply to one cluster or spec; name its files"
                raise InputError(reason, Place.of(project_file))
            return _as_named(named)
        if project_file and (
            listed := _as_listed(named, project_file, output, run_specs=run_specs)
        ):
            return listed
        if path.is_dir() and not named.files.others:
            return Survey.of_scan(Scan(path, output))
        if is_settings_file(path) and os.path.isfile(path):
            owners = [one for one in Scan(path.parent).clusters if one.family and one.uses(path)]
            return Survey(path, owners or [named])
        return _as_named(named)

    if not settings and (folder := folder_of_all([*map(normalised, paths)], supplement)):
        paths = [folder]
    return [*map(survey, clusters_named(paths, supplement, settings))]


def folder_of_all(paths: Sequence[Path], supplement: AnyPath | None) -> Path | None:
    """Return the folder of one cluster, if the paths are all its parts, as in `check cluster/*`.

    That matters if the folder has a settings file, or if the parts do not stand alone.
    """
    parts = [*filterfalse(is_settings_file, paths)]
    if not parts or any(CLAIM_FILES.recognises(p, b"") or not os.path.exists(p) for p in paths):
        return None
    folder = common_folder(paths)
    known = {*paths, *(file for path in parts for file in named_after(path))}
    has_settings_file = not (supplement or known.issuperset(named_after(folder)))
    if folder in paths or not (has_settings_file or parts[1:]):
        return None
    files = (file for file in all_below(folder) if not is_inert(file))
    if any(known.isdisjoint((file, *file.parents)) for file in files):
        return None
    apart = clusters_named(parts)
    are_clusters = not apart[1:] or all(one.loaded and not database_of(one) for one in apart)
    found = Scan(folder).clusters if has_settings_file or not are_clusters else []
    is_one = len(found) == 1 and found[0].loaded and (found[0].whole or found[0]).path == folder
    return folder if is_one else None


def _as_listed(named: Found, file: Path, output: Path | None, *, run_specs: bool) -> Survey | None:
    """Survey the entries of quorate.toml that the arguments select, if there are any."""
    project, path = Project.read(file), named.path
    if os.path.samefile(path, file) or os.path.samefile(path, file.parent):
        return Survey.of_project(project, output, run_specs=run_specs or path.is_file())
    entries = [e for e in project.entries if all(_has_file_in(e, p) for p in named.files.paths)]
    part = replace(project, entries=entries)
    return Survey.of_project(part, output, run_specs=run_specs, within=path) if entries else None


def _as_named(named: Found) -> Survey:
    """Survey paths that are read as one cluster, whatever a search would find in them."""
    if not named.loaded or named.loaded.family is CLAIM_FILES:
        return Survey(named.path, [named])
    if not named.path.is_dir():
        return Survey(named.path, [named], settings_beside(named))
    scan = Scan(named.path)
    scan.clusters = [named]
    return Survey.of_scan(scan)


def _gaps_in(scan: Scan) -> list[Gap]:
    return [
        Gap(path, reason, acts_on=affected_by(Found.refused(path, reason), scan.clusters))
        for path, reason in scan.unchecked.items()
    ]


def _has_file_in(entry: Entry, path: Path) -> bool:
    return any(is_in(file, path) for file in entry.paths)
