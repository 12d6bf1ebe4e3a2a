"""Pairs the clusters in two revisions of a repository, without a solver."""

import os
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import product
from pathlib import Path
from typing import Any

from quorate.checker.candidates import has_cluster_word, is_document
from quorate.checker.family import ConfigFile, Loaded
from quorate.checker.results import Mark
from quorate.errors import InputError, Place
from quorate.inputs.arguments import read_as_one
from quorate.inputs.footprint import contents, relevant_paths
from quorate.inputs.found import Found, nodes_of
from quorate.inputs.listed import (
    MissingFileError,
    anchor_of,
    is_declared_unchecked,
    listed,
    unlisted,
)
from quorate.inputs.project import Project
from quorate.inputs.search import Scan
from quorate.inputs.survey import Survey
from quorate.report.comparison import ClusterChange, Regression
from quorate.report.coverage import Gap

Pair = tuple[Loaded[Any], Loaded[Any]]


def as_adopted(folder: Path, head: Survey) -> Survey:
    """Survey a revision that has no usable quorate.toml by the entries of a later one."""
    assert head.project
    root = Path(os.path.normpath(folder / os.path.relpath(head.project.root, head.root)))
    names = {one.entry.name for one in head.clusters if one.entry}
    project = Project.read(head.project.file, root)
    if not project.entries:
        return Survey.of_project(project, within=folder).without_doubts()
    entries = (entry for entry in project.entries if entry.name in names)
    clusters, scan = [listed(replace(e, is_baseline=False)) for e in entries], Scan(folder)
    clusters = [one for one in clusters if not isinstance(one.outcome, MissingFileError)]
    others = unlisted(scan, clusters)
    clusters += (one for one in others if not is_declared_unchecked(one, project))
    # The head's gaps say which of the unread lines have changed.
    unread = {*scan.files_around(clusters)}
    return Survey(folder, [one.with_lines(unread, ()) for one in clusters], scan=scan)


def with_ignored(base: Survey, head: Survey) -> Survey:
    """Add the clusters that the head tracks despite .gitignore. An archive does not show that."""
    if base.project or not base.scan:
        return base
    tree = base.scan.tree
    paths = (base.root / os.path.relpath(one.source, head.root) for one in _loaded(head))
    ignored = (
        path for path in paths if path.exists() and any(map(tree.skips, (path, *path.parents)))
    )
    found = (Found("", ConfigFile(path), partial(read_as_one, [path])) for path in ignored)
    return replace(base, clusters=[*base.clusters, *found])


@dataclass(frozen=True)
class RepositoryChange:
    """The difference between two revisions, as far as it shows without a solver."""

    base: Survey
    head: Survey

    @property
    def is_of_repository(self) -> bool:
        """Whether there are several clusters, or a repository gains its first or loses its last."""
        sides = self.base, self.head
        if any(side.is_repository or (side.project and not side.clusters) for side in sides):
            return all(side.project or _loaded(side) for side in sides) or self._is_one_tree
        is_cluster = any(one.is_at_top_of(side.root) for side in sides for one in side.clusters)
        has_empty_side = not all(map(_loaded, sides))
        return has_empty_side and self._is_one_tree and not is_cluster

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
            has_path = self.in_head(old.source) == Path(new.source)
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
            and self.in_head(one.source) not in paths
        ]

    def predecessor(self, new: Loaded[Any]) -> Loaded[Any] | None:
        """Return the only removed cluster of a family, if the given one is its only added one."""
        olds, news = (
            [c for c in side if c.family is new.family] for side in (self._gone, self.added)
        )
        return olds[0] if len(olds) == len(news) == 1 and nodes_of(new) else None

    def title_of(self, old: Loaded[Any]) -> str:
        return old.listed_as or Place.of(self.in_head(old.source)).relative().source

    def in_head(self, path: str | Path) -> Path:
        return Path(os.path.normpath(self.head.root / os.path.relpath(path, self.base.root)))

    def in_base(self, path: Path) -> Path:
        return Path(os.path.normpath(self.base.root / os.path.relpath(path, self.head.root)))

    def removals(self) -> Iterator[ClusterChange]:
        for old in self._gone:
            path, project = self.in_head(old.source), self.head.project
            place = Place.of(path).relative()
            is_declared = project and (
                project.entries or project.excludes(path) or project.leaves_unchecked(path)
            )
            if not is_declared and (error := self._why_not_retired(old, path)):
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
        for file in map(self.in_head, files):
            if file.is_file() and not is_document(file):
                reason = "this is no longer recognised as a separate cluster; correct or remove it"
                return InputError(reason, Place.of(path if path.exists() else file))
            for gap in self.head.gaps:
                is_new = not os.path.lexists(self.in_base(gap.path))
                if is_new and gap.path.name.startswith(f"{file.name}."):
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
                if is_missing and [*map(self.in_head, old.entry.paths)] == self._paths_of(new):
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
