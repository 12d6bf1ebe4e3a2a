"""Connects the readers, spec, properties and advice for etcd."""

from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.data_loss import DataAnswer
from quorate.checker.family import Edit
from quorate.checker.faults import Steps
from quorate.checker.interruptions import Interruption, Tolerance
from quorate.checker.notes import Note
from quorate.checker.procedure import Procedure
from quorate.checker.waits import Wait
from quorate.errors import Place
from quorate.families.deployment.export import Via
from quorate.families.deployment.export_script import cluster_script
from quorate.families.deployment.note_types import NOTES as DATABASE_NOTES
from quorate.families.deployment.outline import Outline, read_or_outline
from quorate.families.deployment.reading import Reading
from quorate.families.etcd import claims, explanation, spec, waits
from quorate.families.etcd.config import EtcdCluster, EtcdMember
from quorate.families.etcd.interruptions import tolerance
from quorate.families.etcd.note_types import NOTES
from quorate.families.etcd.partial_spec import CommitsAlone, EtcdFaults
from quorate.families.etcd.property_types import PROPERTIES
from quorate.families.etcd.quotable import QUOTABLE
from quorate.families.etcd.readers.cluster import read_cluster
from quorate.families.etcd.recognition import EtcdFiles
from quorate.families.etcd.reproduction import EtcdServers
from quorate.families.etcd.settings import export_function
from quorate.families.etcd.waits import ETCD_CATCH_UP
from quorate.families.kit.databases.family import DatabaseFamily, chapter, script
from quorate.families.kit.incident import Incident
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.partial.problem import partial_kinds
from quorate.families.kit.placement.wording import hosts_in_words, open_placement
from quorate.families.kit.promises import Faults
from quorate.families.kit.runs import Cell
from quorate.families.kit.spec import Node
from quorate.families.kit.timers import Timer
from quorate.text import number_of
lazy from quorate.families.etcd import advice
lazy from quorate.families.etcd.advice import member_edits, ride_out_edits


def _best_case(outline: Outline) -> EtcdCluster:
    members = tuple(EtcdMember(name, name) for name in outline.voters)
    return EtcdCluster(name=outline.name, nodes=outline.nodes, etcd=members)


class Etcd(EtcdFiles, DatabaseFamily[EtcdCluster]):
    name = "etcd"
    config_type = EtcdCluster
    spec = spec.Etcd
    note_types = DATABASE_NOTES | NOTES
    property_types = PROPERTIES
    quotable = QUOTABLE
    diagnosed = (*DatabaseFamily.diagnosed, "no_split_brain")
    stores_data = "etcd"
    servers = EtcdServers
    chapters = (chapter(name, "etcd", "A commit needs a majority of the member list."),)

    def read_files(
        self, paths: Sequence[Path], supplement: Path | None
    ) -> tuple[EtcdCluster, list[Note]]:
        reading = Reading(self, paths, supplement)
        config, notes = read_or_outline(reading, read_cluster, _best_case)
        return self.completed(config, notes, Place.of(paths[0]), supplement)

    def completed(
        self, config: EtcdCluster, own: Iterable[Note], source: Place, supplement: Path | None
    ) -> tuple[EtcdCluster, list[Note]]:
        """Drop the doubt about missing zone labels if the supplement places every host."""
        config, notes = super().completed(config, own, source, supplement)
        is_placed = all(host.site for host in config.nodes)
        return config, [note for note in notes if not (is_placed and note.id == "no-zone")]

    def constants(self, config: EtcdCluster) -> Mapping[str, Any]:
        forcing = {voter.host for voter in config.voters if voter.forces_new_cluster}
        return {**config.vote_constants(), "forcing": forcing}

    def partial_spec_for(self, config: EtcdCluster) -> type[EtcdFaults]:
        return EtcdFaults

    def partial_constants(self, config: EtcdCluster) -> Mapping[str, Any]:
        return {"etcd": "etcd"}

    def partial_assumptions(self, config: EtcdCluster, kinds: Collection[str]) -> Iterable[str]:
        return claims.partial_assumptions(config, kinds)

    def partial_parts(self, config: EtcdCluster, name: str) -> Mapping[str, Any]:
        return {"mutants": [CommitsAlone]} if name.startswith("no-") else {}

    def partial_conditions(self, config: EtcdCluster, method: str, faults: Faults) -> Iterator[str]:
        """If a cut combines with other faults, a stale log may block an election."""
        yield from super().partial_conditions(config, method, faults)
        are_several = len(faults.kinds or faults.steps) > 1
        if method == "survives" and are_several and "cut" in partial_kinds(config, faults):
            yield claims.RECENT_LOG

    def _why_unsimulated(self, config: EtcdCluster, steps: Steps) -> str | None:
        return claims.election_doubt(config, steps) or super()._why_unsimulated(config, steps)

    def procedure(self, config: EtcdCluster) -> Procedure:
        """A leader that is stopped hands over by itself (T4), so no drain is needed."""
        return Procedure(
            [ETCD_CATCH_UP],
            primaries={config.name: "the leader"},
            doubt=open_placement(config),
        )

    def wait(self, config: EtcdCluster, incident: Incident) -> Wait:
        return waits.election(config, incident)

    def data_loss(self, config: EtcdCluster, incident: Incident) -> DataAnswer:
        return waits.data_loss(config, incident)

    def _traits(self, config: EtcdCluster, node: str) -> Hashable:
        return (
            config.voter_traits(node),
            node in config.programs["etcd"],
            node in config.volatile("etcd"),
        )

    def tolerance(self, config: EtcdCluster, interruption: Interruption) -> Tolerance:
        return tolerance(config)

    def ride_out_edits(self, config: EtcdCluster, seconds: float) -> Iterable[Edit[EtcdCluster]]:
        return ride_out_edits(config, seconds)

    def objective_edits(self, config: EtcdCluster) -> Iterable[tuple[Edit[EtcdCluster], str]]:
        return advice.objective_edits(config)

    def timer_values(self, config: EtcdCluster) -> Iterable[Timer]:
        return waits.timer_values(config)

    def claims(self, config: EtcdCluster) -> Iterator[Claim]:
        yield from claims.own_claims(self, config)
        yield from super().claims(config)

    def assumptions(self, config: EtcdCluster) -> Iterable[str]:
        return claims.assumptions()

    def describe(self, config: EtcdCluster) -> str:
        if config.is_outline:
            return config.outline_in_words()
        if not all(member.is_known for member in config.etcd):
            return f"{config.name}: {config.votes_in_words()}"
        members, hosts = number_of(len(config.etcd), "member"), hosts_in_words(config)
        return f"{config.name}: {members} on {hosts}; {config.votes_in_words()}"

    def dump(self, config: EtcdCluster) -> str:
        return "".join(f"{line}\n" for line in config.etcd_lines())

    def cell(self, rules: Any, node: Node) -> Cell:
        return explanation.cell(rules, node)

    def reasons(self, config: EtcdCluster, rules: Any) -> Iterable[str]:
        if not rules.no_split_brain():
            yield "Neither side of the partition sees the other's writes, so their data diverges."

    def diagnosis(self, config: EtcdCluster, rules: Any, method: str) -> Diagnosis:
        return explanation.diagnosis(config, rules, method)

    def edits(self, config: EtcdCluster) -> Iterable[Edit[EtcdCluster]]:
        yield from super().edits(config)
        yield from member_edits(config)

    def container_export_script(self, via: Via) -> str:
        return cluster_script(self.name, via, etcd=export_function())

    def export_script(self) -> str:
        return script(__package__, "export.sh", etcd=export_function())
