"""Pairs the clusters in two revisions of a repository, and finds where the coverage shrinks."""

import os
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import product
from pathlib import Path
from typing import Any

from quorate.analysis.discovery import Scan
from quorate.analysis.footprint import contents, relevant_paths
from quorate.analysis.found import Found, nodes_of
from quorate.analysis.loading import PROJECT_FILE
from quorate.analysis.project import Project
from quorate.analysis.survey import MissingFileError, Survey, anchor_of, listed, unlisted
from quorate.checker.candidates import has_cluster_word
from quorate.checker.family import Loaded
from quorate.checker.results import Mark
from quorate.errors import InputError, Place
from quorate.families.deployment.relevance import is_document
from quorate.report.comparison import ClusterChange, Regression
from quorate.report.coverage import Gap

Pair = tuple[Loaded[Any], Loaded[Any]]


def as_adopted(folder: Path, project: Project, *, run_specs: bool) -> Survey:
    """Survey a revision that has no usable quorate.toml by the entries of a later one."""
    entries = Project.read(project.file, folder).entries
    clusters = [
        listed(replace(e, is_baseline=False)) for e in entries if run_specs or not e.is_python
    ]
    clusters, scan = [one for one in clusters if one.loaded], Scan(folder)
    return Survey(folder, clusters + unlisted(scan, clusters), scan=scan)


@dataclass(frozen=True)
class RepositoryChange:
    """The difference between two revisions, as far as it shows without a solver."""

    base: Survey
    head: Survey

    @property
    def is_of_repository(self) -> bool:
        """Whether there are several clusters, or a repository gains its first or loses its last."""
        sides = self.base, self.head
        if any(side.is_repository for side in sides):
            return all(side.project or _loaded(side) for side in sides) or self._is_one_tree
        is_cluster = any(one.is_at_top_of(side.root) for side in sides for one in side.clusters)
        return sum(bool(_loaded(side)) for side in sides) == 1 and self._is_one_tree > is_cluster

    @property
    def _is_one_tree(self) -> bool:
        """An empty or unrelated folder is more likely a mistake than a revision."""
        sides = self.base, self.head
        old, new = ({path.name for path in side.root.glob("[!.]*")} for side in sides)
        return bool(old & new) and any(side.project or _loaded(side) for side in sides)

    @cached_property
    def pairs(self) -> list[Pair]:
        """The clusters with one name in quorate.toml, or else with a common path, name or node."""
        olds, news = _loaded(self.base), _loaded(self.head)
        nodes = {id(loaded): nodes_of(loaded) for loaded in (*olds, *news)}
        failed = {
            one.entry.name
            for one in (*self.base.clusters, *self.head.clusters)
            if one.entry and not one.loaded
        }

        def likeness(pair: Pair) -> tuple[bool, float, bool]:
            old, new = pair
            was, now = nodes[id(old)], nodes[id(new)]
            has_name = (old.family.name, old.config.name) == (new.family.name, new.config.name)
            has_path = self._in_head(old.source) == Path(new.source)
            is_listed = bool(old.listed_as) and old.listed_as == new.listed_as
            return (
                is_listed,
                has_path + has_name + len(was & now) / max(len(was | now), 1),
                has_path,
            )

        pairs: list[Pair] = []
        paired: set[int] = set()
        for old, new in sorted(product(olds, news), key=likeness, reverse=True):
            is_free = paired.isdisjoint((id(old), id(new))) and failed.isdisjoint(
                (old.listed_as, new.listed_as)
            )
            if is_free and any(likeness((old, new))):
                paired.update((id(old), id(new)))
                pairs.append((old, new))
        return pairs

    @cached_property
    def added(self) -> list[Loaded[Any]]:
        return [one for one in _loaded(self.head) if all(one is not new for _, new in self.pairs)]

    @cached_property
    def _gone(self) -> list[Loaded[Any]]:
        """The clusters without a successor, except those that have become unreadable."""
        unreadable = [one for one in self.head.clusters if not one.loaded]
        names = {one.entry.name for one in unreadable if one.entry}
        paths = {one.path for one in unreadable}
        return [
            one
            for one in _loaded(self.base)
            if all(one is not old for old, _ in self.pairs)
            and one.listed_as not in names
            and self._in_head(one.source) not in paths
        ]

    def predecessor(self, new: Loaded[Any]) -> Loaded[Any] | None:
        """Return the only removed cluster of a family, if the given one is its only added one."""
        olds, news = (
            [c for c in side if c.family is new.family] for side in (self._gone, self.added)
        )
        return olds[0] if len(olds) == len(news) == 1 and nodes_of(new) else None

    def title_of(self, old: Loaded[Any]) -> str:
        return old.listed_as or Place.of(self._in_head(old.source)).relative().source

    def _in_head(self, path: str | Path) -> Path:
        return Path(os.path.normpath(self.head.root / os.path.relpath(path, self.base.root)))

    def removals(self) -> Iterator[ClusterChange]:
        for old in self._gone:
            path, project = self._in_head(old.source), self.head.project
            place = Place.of(path).relative()
            if not project and (error := self._why_not_retired(old, path)):
                yield ClusterChange(place, error.place.relative(), error=error)
                continue
            text = "The change removes this cluster, so it is no longer checked."
            at = Place.of(project.file) if project and old.listed_as else place
            warning = Regression(Mark.WARNING, "", "removed", text, at)
            yield ClusterChange(place, None, regressions=[warning], listed_as=old.listed_as)

    def _why_not_retired(self, old: Loaded[Any], path: Path) -> InputError | None:
        """Return an error if the cluster's files are still there, if only as templates."""
        if any(Path(new.source).is_relative_to(path) for new in _loaded(self.head)):
            return None
        found = next(one for one in self.base.clusters if one.innermost.loaded is old)
        files = [p for p in relevant_paths(found) if p == Path(old.source) or has_cluster_word(p)]
        for file in map(self._in_head, files):
            if file.is_file() and not is_document(file):
                reason = "this is no longer recognised as a separate cluster; correct or remove it"
                return InputError(reason, Place.of(path if path.exists() else file))
            for gap in self.head.gaps:
                is_renamed = gap.path.name.startswith(f"{file.name}.") and self._is_new(gap.path)
                if is_renamed:
                    return InputError(f"a cluster has left the check: {gap.reason}", gap.place)
        return None

    @cached_property
    def _untouched(self) -> dict[Found, Found]:
        """Each unlisted, unreadable cluster that the change leaves alone, with its earlier self."""
        olds, news = (_unreadable_contents(side) for side in (self.base, self.head))
        return {new: old for new, old in product(news, olds) if news[new] == olds[old]}

    def errors(self) -> Iterator[ClusterChange]:
        for one in self.head.clusters:
            if isinstance(one.outcome, InputError) and one not in self._untouched:
                name = one.entry.name if one.entry else ""
                place = Place.of(one.path).relative()
                yield ClusterChange(None, place, error=one.outcome, listed_as=name)

    @property
    def unreadable_before(self) -> list[Place]:
        olds = (one for one in self.base.clusters if one not in self._untouched.values())
        is_adopted = self.head.project and not self.base.project
        return [Place.of(one.path).relative() for one in olds if not (one.loaded or is_adopted)]

    def why_not_compared(self, new: Loaded[Any]) -> Iterator[Regression]:
        """Yield the doubt about a cluster that the base lists too, but cannot read."""
        for old in self.base.clusters:
            if old.entry and old.entry.name == new.listed_as and not old.loaded:
                is_missing = isinstance(old.outcome, MissingFileError)
                if is_missing and [*map(self._in_head, old.entry.paths)] == self._paths_of(new):
                    text = "The base lacks a listed file, so render the templates there too."
                    yield Regression(Mark.UNKNOWN, "", "not compared", text, Place(new.source))
                else:
                    text = "This cluster could not be read before, so the change was not compared."
                    yield Regression(Mark.WARNING, "", "not compared", text, Place(new.source))

    def _paths_of(self, new: Loaded[Any]) -> list[Path]:
        [entry] = (one.entry for one in self.head.clusters if one.loaded is new and one.entry)
        return entry.paths

    @cached_property
    def gaps(self) -> list[Gap]:
        errors = ((anchor_of(one, self.head.root), one.outcome) for one in self._untouched)
        unreadable = [Gap(path, e.reason) for path, e in errors if isinstance(e, InputError)]
        return [*unreadable, *self.head.gaps]

    def warnings(self) -> Iterator[Regression]:
        """Yield each way in which the change goes unchecked, or lets later changes do so."""
        old, new = self.base.project, self.head.project
        if old and not new:
            text = f"The change removes {PROJECT_FILE}, so clusters are now found by a search."
            yield _warning(text, Place.of(self._in_head(old.file)))
        if new:
            yield from _narrowed(old or Project(new.file, new.root), new)
        for gap in self.head.gaps:
            if self._is_changed(gap.path) and not (new and new.leaves_unchecked(gap.path)):
                yield _warning(gap.warning, gap.place)
        candidates = sorted(self.head.scan.tree.candidates) if new and self.head.scan else ()
        for omission in new.unchecked if new else ():
            files = (p for p in candidates if new and omission.matches(new.relative(p)))
            checked = (p for p in files if p not in self._checked and has_cluster_word(p))
            if changed := next(filter(self._is_changed, checked), None):
                gap = Gap(changed, omission.reason)
                yield _warning(f"The change edits an unchecked file: {gap.warning}", gap.place)

    @cached_property
    def _checked(self) -> set[Path]:
        return {path for one in self.head.clusters if one.loaded for path in relevant_paths(one)}

    def _is_new(self, path: Path) -> bool:
        return not os.path.lexists(self.base.root / os.path.relpath(path, self.head.root))

    def _is_changed(self, path: Path) -> bool:
        """Whether a gap is new or has other contents. Excluded paths are never looked at."""
        project, scan = self.head.project, self.head.scan
        if not os.path.lexists(path) or (project and project.excludes(path)):
            return False
        earlier = self.base.root / os.path.relpath(path, self.head.root)
        was_checked = path in self._was_checked and path not in self._checked
        if path.is_dir():
            below = (p for p in (scan.tree.candidates if scan else ()) if path in p.parents)
            return was_checked or any(map(self._is_changed, filter(has_cluster_word, below)))
        return was_checked or contents(path) != contents(earlier)

    @cached_property
    def _was_checked(self) -> set[Path]:
        olds = [one for one in self.base.clusters if one.loaded]
        return {self._in_head(p) for one in olds for p in (one.path, *relevant_paths(one))}


def _loaded(survey: Survey) -> list[Loaded[Any]]:
    """A cluster keeps its own path, whether or not it is the only one in the repository."""
    return [*filter(None, (one.innermost.loaded for one in survey.clusters))]


def _unreadable_contents(survey: Survey) -> dict[Found, Sequence[str]]:
    unreadable = [one for one in survey.clusters if not (one.loaded or one.entry)]
    readable = (one for one in survey.clusters if one.loaded and unreadable)
    others = {path for one in readable for path in relevant_paths(one)}
    return {
        one: sorted(repr(contents(p)) for p in {one.path, *{*relevant_paths(one)} - others})
        for one in unreadable
    }


def _narrowed(old: Project, new: Project) -> Iterator[Regression]:
    for verb, olds, news in (
        ("excludes {} from the search", old.excluded, new.excluded),
        ("leaves {} unchecked", old.unchecked, new.unchecked),
    ):
        patterns = {omission.pattern for omission in olds}
        for omission in (omission for omission in news if omission.pattern not in patterns):
            yield _warning(f"The change {verb.format(omission.pattern)}.", omission.place)
    baselines = {entry.name for entry in old.entries if entry.is_baseline}
    for entry in (e for e in new.entries if e.is_baseline and e.name not in baselines):
        text = f"The change makes {entry.name} a baseline, which does not have to pass."
        yield _warning(text, entry.place)


def _warning(text: str, place: Place) -> Regression:
    return Regression(Mark.WARNING, "", text, text, place)
