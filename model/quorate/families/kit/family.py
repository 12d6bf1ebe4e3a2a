"""The base class that gives a cluster family settings files, requirements and acceptances."""

import sys
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from importlib import resources
from importlib.resources.abc import Traversable
from pathlib import Path
from typing import Any, ClassVar

from quorate.checker.claim import Acceptance, Claim
from quorate.checker.family import Edit, Example, Family, Loaded
from quorate.checker.layout import ClusterState, Layout
from quorate.checker.model import Scenario, Subject, SymmetryClass
from quorate.checker.notes import Note
from quorate.checker.takeovers import Objectives, Takeover
from quorate.errors import InputError, Place
from quorate.families.kit import promises
from quorate.families.kit.cluster import Cluster
from quorate.families.kit.interruptions import with_short_detection
from quorate.families.kit.names import refuse_credentials
from quorate.families.kit.quotable import SETTINGS_FILE
from quorate.families.kit.required_properties import missing_properties
from quorate.families.kit.separation import separations
from quorate.families.kit.service_outcomes import SimulatedScenario
from quorate.families.kit.timers import Timer, TimerRule, unusual_timers
from quorate.files.source import shown
from quorate.spec.reading import is_built_in
lazy from quorate.families.kit.availability import availability
lazy from quorate.families.kit.layout import layout_of, states_of
lazy from quorate.families.kit.scenario import SpecScenario
lazy from quorate.families.kit.takeovers import further_takeovers, takeovers
lazy from quorate.report.text.availability import Availability

_COVERED_BY = {
    "rejected-config": ("unusual-timer", "short-detection"),
    "cannot-start": ("short-detection",),
}


class ClusterFamily[C: Subject](Family[C]):
    """A family whose configuration is a `Cluster`, or has one. `scenario_type` is its class of
    `SpecScenario`."""

    scenario_type: ClassVar[Any]
    timers: Sequence[TimerRule[C]] = ()
    quotable = SETTINGS_FILE

    def symmetry_class(self, claim: Claim) -> SymmetryClass | None:
        scenario = claim.scenario
        # The model of a plugin's own scenario may depend on anything in its cluster.
        if isinstance(scenario, SpecScenario | SimulatedScenario) and is_built_in(type(scenario)):
            return scenario.symmetry_class(claim)
        return None

    def read_files(
        self, paths: Sequence[Path], supplement: Path | None
    ) -> tuple[C, Iterable[Note]]:
        """Read the configuration and its notes from the input files and the settings file.

        Raises `InputError`, with the place and a remedy, for input that cannot be used.
        """
        raise NotImplementedError

    def cluster_of(self, config: C) -> Cluster:
        """Return the cluster. Override this and `with_cluster` if the configuration wraps it."""
        assert isinstance(config, Cluster)
        return config

    def with_cluster(self, config: C, cluster: Any) -> C:
        changed: C = cluster
        return changed

    def read(self, path: Path, supplement: Path | None) -> Loaded[C]:
        return self.read_together([path], supplement)

    def read_together(self, paths: Sequence[Path], supplement: Path | None) -> Loaded[C]:
        config, notes = self.read_files(paths, supplement)
        refuse_credentials(config, Place.of(paths[0]))
        for name, reason in missing_properties(self, config):
            places = self.cluster_of(config).places
            raise InputError(reason, places.get(f"property.{name}", Place.of(paths[0])))
        notes = [*notes, *self.timer_notes(config, Place.of(paths[0]))]
        # A timer that the program rejects needs no second warning.
        covered = {(own, note.place) for note in notes for own in _COVERED_BY.get(note.id, ())}
        notes = [note for note in notes if (note.id, note.place) not in covered]
        first, *others = map(shown, paths)
        beside = shown(supplement) if supplement else None
        return Loaded(self, config, first, tuple(notes), beside, tuple(others))

    def timer_notes(self, config: C, place: Place) -> Iterable[Note]:
        broken = (note for rule in self.timers for note in rule.notes(config, place))
        notes = [*broken, *unusual_timers(self.timer_values(config), place)]
        return with_short_detection(notes, self, config, place)

    def timer_values(self, config: C) -> Iterable[Timer]:
        """Return the timers to compare with their defaults."""
        return ()

    def why_timers_are_unknown(self, config: C) -> str | None:
        settings = self.cluster_of(config).unmodelled
        return next((setting.told() for setting in settings if not setting.only_spoils), None)

    def objectives(self, config: C) -> Objectives:
        return self.cluster_of(config).objectives

    def takeovers(self, loaded: Loaded[C], *, required_only: bool) -> Iterable[Takeover]:
        cluster, layout = self.cluster_of(loaded.config), self.layout(loaded.config)
        return takeovers(loaded, cluster, layout, required_only=required_only)

    def required_steps(self, config: C) -> Iterable[str]:
        return [
            steps[0] for _, steps in self.cluster_of(config).promises.what_if if len(steps) == 1
        ]

    def further_takeovers(self, loaded: Loaded[C], kind: str) -> Iterable[Takeover]:
        return further_takeovers(loaded, self.layout(loaded.config), kind)

    def convert(self, loaded: Loaded[C]) -> str:
        """Refuse to convert, because `dump` omits the settings that no model reads."""
        remedy = "edit a copy, and put sites and requirements in a settings file (--with)"
        raise InputError(f"this input needs no conversion; {remedy}", loaded.source)

    def examples(self) -> Mapping[str, Example]:
        """The files and folders in examples/ of the family's package. The first line of a file, or
        of one in a folder, is a comment with the summary."""
        package = sys.modules[type(self).__module__].__package__
        if not package or not (folder := resources.files(package) / "examples").is_dir():
            return {}
        return {Path(entry.name).stem: _example(entry) for entry in folder.iterdir()}

    def promising(self, config: C, name: str) -> C | None:
        cluster = promises.promising(self.cluster_of(config), name)
        return None if cluster is None else self.with_cluster(config, cluster)

    def required_properties(self, config: C) -> Sequence[str]:
        return self.cluster_of(config).promises.properties

    def acceptances(self, config: C) -> Sequence[Acceptance]:
        return promises.acceptances(self.cluster_of(config))

    def edits(self, config: C) -> Iterable[Edit[C]]:
        """Yield the moves out of failure domains. Extend this method with the family's edits."""
        moves: Iterable[Edit[Any]] = separations(self.cluster_of(config))
        for edit in moves:
            yield replace(edit, config=self.with_cluster(config, edit.config))

    def remedies(self, config: C, claims: Sequence[Claim]) -> Iterable[str]:
        return promises.remedies(self.cluster_of(config), claims)

    def not_checked(self, config: C) -> Iterable[str]:
        return promises.not_checked(self.cluster_of(config))

    def facts(self, config: C) -> Mapping[str, str]:
        cluster = self.cluster_of(config)
        witness = cluster.witness_name if cluster.witness else "none"
        return {"nodes": str(len(cluster.nodes)), "witness": witness}

    def availability(self, loaded: Loaded[Any]) -> Availability:
        return availability(loaded, self.cluster_of(loaded.config))

    def layout(self, config: C) -> Layout:
        """Return the layout of the review map. A family can add votes and storage."""
        return layout_of(self.cluster_of(config))

    def states(self, explanation: object) -> Sequence[ClusterState]:
        return states_of(explanation)

    def encode(self, scenario: Any) -> Mapping[str, Any]:
        return dict(scenario.to_json())

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        scenario: Scenario = self.scenario_type.from_json(data)
        return scenario


def _example(entry: Traversable) -> Example:
    text: str | Mapping[str, str]
    if entry.is_dir():
        text = _texts_in(entry)
        first = next(own for own in text.values() if own.startswith("# "))
    else:
        first = text = entry.read_text(encoding="utf-8")
    return Example(entry.name, first.partition("\n")[0].removeprefix("# "), text)


def _texts_in(folder: Traversable, prefix: str = "") -> dict[str, str]:
    texts: dict[str, str] = {}
    for entry in sorted(folder.iterdir(), key=lambda entry: entry.name):
        if entry.is_dir():
            texts |= _texts_in(entry, f"{prefix}{entry.name}/")
        else:
            texts[prefix + entry.name] = entry.read_text(encoding="utf-8")
    return texts
