"""Turns surveys into what most commands need: the clusters that were read, and the errors."""

import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Any

from quorate.checker.claim_files import CLAIM_FILES
from quorate.checker.family import ConfigFile, Loaded
from quorate.checker.snapshot import Snapshot
from quorate.checker.specs.files import Settings
from quorate.errors import InputError, Place
from quorate.files.folder import sharing_files
from quorate.inputs.arguments import read_as_one
from quorate.inputs.paths import AnyPath
from quorate.inputs.present_state import snapshot_of
from quorate.inputs.reading import read_named
from quorate.inputs.survey import Survey, find_clusters
from quorate.report.coverage import Gap
from quorate.text import LISTED, abridged, enumerated, written
lazy from quorate.families import BUILT_ON
lazy from quorate.families.kit.recognition import recogniser_of
lazy from quorate.inputs.lone_status import files_in


class StatusOnlyError(InputError):
    """Raised for a status without its configuration, which only `check` can answer."""

    def __init__(self, snapshot: Snapshot, place: Place) -> None:
        remedy = f"add the configuration, which the script from {snapshot.command} collects"
        super().__init__(f"this is only a status; {remedy}. {snapshot.text[:-1]}", place)
        self.snapshot = snapshot


@dataclass(frozen=True)
class Inputs:
    """The clusters and specs that were read, and the clusters in a repository that could not be.

    `gaps` are the paths in a repository that are not checked.
    """

    loaded: Sequence[Loaded[Any]]
    unreadable: Mapping[Place, InputError] = field(default_factory=dict)
    has_repository: bool = False
    gaps: Sequence[Gap] = ()

    @classmethod
    def of(cls, survey: Survey) -> Inputs:
        outcomes = [(Place.of(one.path).relative(), one.outcome) for one in survey.clusters]
        return cls(
            [outcome for _, outcome in outcomes if isinstance(outcome, Loaded)],
            {place: outcome for place, outcome in outcomes if isinstance(outcome, InputError)},
            survey.is_repository,
            survey.gaps,
        )

    def __add__(self, other: Inputs) -> Inputs:
        # Several arguments may lead to the same entry of quorate.toml.
        known = {(os.path.abspath(one.source), one.listed_as) for one in self.loaded}
        new = [
            one
            for one in other.loaded
            if not one.listed_as or (os.path.abspath(one.source), one.listed_as) not in known
        ]
        return Inputs(
            [*self.loaded, *new],
            {**self.unreadable, **other.unreadable},
            self.has_repository or other.has_repository,
            [*dict.fromkeys((*self.gaps, *other.gaps))],
        )

    def all_loaded(self) -> Sequence[Loaded[Any]]:
        """Return the clusters and specs, or raise `InputError` if any could not be read."""
        _raise_all(self.unreadable.values())
        return self.loaded


def _raise_all(errors: Iterable[InputError]) -> None:
    if errors := [*errors]:
        raise errors[0].and_others([*errors[0].others, *errors[1:]])


def all_of(readers: Iterable[Callable[[], Inputs]]) -> list[Inputs]:
    """Call each reader, and report the errors of all of them together."""
    inputs, errors = [], []
    for read in readers:
        try:
            inputs.append(read())
        except InputError as error:
            errors.append(error)
    _raise_all(errors)
    return inputs


@sharing_files()
def read_inputs(
    paths: Sequence[AnyPath],
    supplement: AnyPath | None = None,
    settings: Settings | None = None,
    output: Path | None = None,
    *,
    run_specs: bool = False,
) -> Inputs:
    """Read what `find_clusters` finds. Raises `InputError` if an argument yields no cluster."""
    surveys = find_clusters(paths, supplement, settings, output, run_specs=run_specs)
    try:
        return sum(all_of(partial(_read_survey, survey) for survey in surveys), Inputs([]))
    except InputError:
        if supplement or settings or not (snapshot := snapshot_of(paths, is_refused=True)):
            raise
    if recogniser_of(snapshot.family).shows_votes:
        # The votes give a model, even if they are beside other statuses.
        first, *others = map(Path, paths)
        family = BUILT_ON.get(snapshot.family, snapshot.family)
        with suppress(InputError):
            return Inputs([read_named(ConfigFile(first, others=(*others,)), family)])
    raise StatusOnlyError(snapshot, Place.of(Path(paths[0])))


def _read_survey(survey: Survey) -> Inputs:
    """Return a survey's clusters. Without quorate.toml, at least one has to be readable."""
    if _has_scattered_statuses(survey):
        return read_inputs([*files_in(survey.root)])
    inputs = Inputs.of(survey.with_doubts())
    if inputs.loaded or (survey.project and (survey.is_repository or not inputs.unreadable)):
        return inputs
    _raise_all(inputs.unreadable.values())
    try:
        return Inputs([read_as_one([survey.root])])
    except InputError as error:
        if error.place != Place.of(survey.root) or not survey.gaps:
            raise
        raise InputError(survey.gaps[0].reason, survey.gaps[0].place) from None


def _has_scattered_statuses(survey: Survey) -> bool:
    """Whether a folder has only statuses, which a search does not take for one cluster."""
    if survey.project or not survey.scan or any(one.files.supplement for one in survey.clusters):
        return False
    is_one_cluster = len(survey.clusters) == 1 and survey.clusters[0].loaded and not survey.gaps
    return not is_one_cluster and bool(snapshot_of([survey.root]))


def read_cluster(paths: Sequence[AnyPath], supplement: AnyPath | None, command: str) -> Loaded[Any]:
    """Like `read_one`, for a command that has no use for a spec, and so must not run Python."""
    for path in map(Path, paths):
        if CLAIM_FILES.recognises(path, b""):
            reason = f"{command} needs a cluster's files; to check a spec, use quorate check"
            raise InputError(reason, Place.of(path))
    return read_one(paths, supplement)


@sharing_files()
def read_one(paths: Sequence[AnyPath], supplement: AnyPath | None = None) -> Loaded[Any]:
    """Read the only cluster that `check` finds in the paths. Raises `InputError` otherwise."""
    inputs = read_inputs(paths, supplement)
    if not inputs.all_loaded():
        raise InputError("no cluster is listed here; name a cluster's files", str(paths[0]))
    first, *others = inputs.loaded
    if not others:
        return first
    if len(paths) > 1:
        reason = "this file describes a different cluster; specify one cluster at a time"
        raise InputError(reason, others[0].source)
    with suppress(InputError):
        # The folder itself may be one of the clusters, which no other argument could name.
        return read_as_one(paths)
    names = [f"{written(one.source)} ({one.family.name})" for one in inputs.loaded]
    reason = (
        f"this folder has {len(names)} clusters, {enumerated(abridged(names, LISTED))}; name one "
        "of them, in a folder of its own if it has several files"
    )
    raise InputError(reason, Place.of(Path(paths[0])))


def load(path: AnyPath, supplement: AnyPath | None = None) -> Loaded[Any]:
    """Load the cluster that `check` finds in a file or folder, with its settings file.

    A `.py` file is executed as Python. Raises `InputError` for invalid input.
    """
    return read_one([path], supplement)
