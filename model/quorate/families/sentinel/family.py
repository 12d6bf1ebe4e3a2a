"""Connects the readers, spec, properties and advice for Redis Sentinel."""

from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import permutations
from pathlib import Path
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.data_loss import DataAnswer
from quorate.checker.family import Edit, OnRequest
from quorate.checker.interruptions import Interruption, Tolerance
from quorate.checker.layout import Layout, Stream
from quorate.checker.notes import Note
from quorate.checker.procedure import CatchUp, Procedure, on_each
from quorate.checker.waits import Wait
from quorate.families.deployment.export import Via
from quorate.families.deployment.export_script import cluster_script
from quorate.families.deployment.note_types import NOTES as SHARED_NOTES
from quorate.families.deployment.outline import Outline, read_or_outline
from quorate.families.deployment.reading import Reading
from quorate.families.kit.databases.family import DatabaseFamily, chapter
from quorate.families.kit.delays import Delays, reworded
from quorate.families.kit.incident import Incident
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.partial.problem import counted_kind
from quorate.families.kit.placement.wording import hosts_in_words, open_placement, placement_lines
from quorate.families.kit.promises import Faults
from quorate.families.kit.runs import Cell, named
from quorate.families.kit.scenario import SpecProblem
from quorate.families.kit.spec import Node
from quorate.families.kit.steps import read_steps
from quorate.families.kit.supplement import Table
from quorate.families.kit.timers import Timer
from quorate.families.sentinel import (
    claims,
    explanation,
    partial_explanation,
    settings,
    spec,
    waits,
)
from quorate.families.sentinel.config import Monitor, SentinelCluster, Server
from quorate.families.sentinel.delays import StaleReplicas
from quorate.families.sentinel.interruptions import tolerance
from quorate.families.sentinel.note_types import NOTES
from quorate.families.sentinel.partial_spec import PartialSentinel, WritesInFlight
from quorate.families.sentinel.property_types import PROPERTIES
from quorate.families.sentinel.quotable import QUOTABLE
from quorate.families.sentinel.ranking import settles_after_partial_faults
from quorate.families.sentinel.readers.cluster import read_cluster
from quorate.families.sentinel.recognition import SentinelFiles
from quorate.families.sentinel.reproduction import SentinelServers
from quorate.families.sentinel.timers import TIMERS, longest_disconnection, timer_values
from quorate.report.text.what_if import Violation, WhatIf
from quorate.text import number_of
lazy from quorate.families.sentinel import advice
lazy from quorate.families.sentinel.advice import ride_out_edits


def _best_case(outline: Outline) -> SentinelCluster:
    """Let any server be promoted by a majority, which every quorum needs (V2)."""
    majority = len(outline.voters) // 2 + 1
    return SentinelCluster(
        name=outline.name,
        nodes=outline.nodes,
        servers=tuple(map(Server, outline.databases)),
        sentinels=tuple(Monitor(name, majority) for name in outline.voters),
        master=outline.databases[0],
    )


class Sentinel(SentinelFiles, DatabaseFamily[SentinelCluster]):
    name = "sentinel"
    config_type = SentinelCluster
    spec = spec.Sentinel
    note_types = SHARED_NOTES | NOTES
    property_types = PROPERTIES
    quotable = QUOTABLE
    diagnosed = (*DatabaseFamily.diagnosed, "no_dual_activity", "no_loss_on_restart")
    timers = TIMERS
    servers = SentinelServers
    chapters = (
        chapter(
            name,
            "Redis Sentinel",
            "A majority of the sentinels replaces a master, but nothing stops the old one.",
            "no_loss_on_restart",
        ),
    )

    def read_files(
        self, paths: Sequence[Path], supplement: Path | None
    ) -> tuple[SentinelCluster, list[Note]]:
        """Read a Sentinel cluster. If there are several masters, the supplement names one."""
        wanted = Table.read(supplement).get("name", str) if supplement else None
        reading = Reading(self, paths, supplement)
        config, notes = read_or_outline(reading, lambda own: read_cluster(own, wanted), _best_case)
        return self.completed(config, notes, reading.place, supplement)

    def constants(self, config: SentinelCluster) -> Mapping[str, Any]:
        return config.constants()

    def present(
        self, config: SentinelCluster, *, now: bool
    ) -> tuple[Mapping[str, Any], Sequence[str]]:
        said = f"{named([config.master])} is the initial master (check tries every server)"
        return {"possible_firsts": {config.master}}, [said]

    def _configured_leader(self, config: SentinelCluster) -> str:
        return "" if config.is_outline else config.master

    def _delays(self, config: SentinelCluster) -> tuple[type[Delays], ...]:
        return (StaleReplicas,)

    def _with_own_assumptions(self, config: SentinelCluster, answer: WhatIf) -> WhatIf:
        if any(step.drained for step in read_steps(answer.steps, config)):
            answer = answer.provided("the master's writes are paused before its failover")
        pause = f"the time between two steps may exceed {longest_disconnection(config)}"
        return reworded(answer, {claims.NO_STALE_REPLICA: pause} if answer.steps[1:] else {})

    def procedure(self, config: SentinelCluster) -> Procedure:
        return Procedure(
            [
                CatchUp("the replica's master_link_status is up", "redis-cli INFO replication"),
                CatchUp("the sentinels have their quorum", "SENTINEL CKQUORUM <name>"),
            ],
            ["CLIENT PAUSE 30000 WRITE and SENTINEL FAILOVER <name>, if it is the master"],
            on_each("standby", (*config.names, *config.machines)),
            primaries={config.name: "the master"},
            doubt=open_placement(config),
        )

    def wait(self, config: SentinelCluster, incident: Incident) -> Wait:
        return waits.wait(config, incident)

    def data_loss(self, config: SentinelCluster, incident: Incident) -> DataAnswer:
        return waits.data_loss(config, incident)

    def _traits(self, config: SentinelCluster, node: str) -> Hashable:
        servers = (replace(s, host="", first_source="") for s in config.servers if s.host == node)
        sentinels = ((replace(s, host=""), s.has_file) for s in config.sentinels if s.host == node)
        return *servers, *sentinels

    def tolerance(self, config: SentinelCluster, interruption: Interruption) -> Tolerance:
        return tolerance(config)

    def ride_out_edits(
        self, config: SentinelCluster, seconds: float
    ) -> Iterable[Edit[SentinelCluster]]:
        return ride_out_edits(config, seconds)

    def objective_edits(
        self, config: SentinelCluster
    ) -> Iterable[tuple[Edit[SentinelCluster], str]]:
        return advice.objective_edits(config)

    def timer_values(self, config: SentinelCluster) -> Iterable[Timer]:
        return timer_values(config)

    def claims(self, config: SentinelCluster) -> Iterator[Claim]:
        yield from claims.own_claims(self, config)
        yield from super().claims(config)

    def assumptions(self, config: SentinelCluster) -> Iterable[str]:
        return claims.assumptions()

    def partial_spec_for(self, config: SentinelCluster) -> type[PartialSentinel]:
        return PartialSentinel

    def partial_constants(self, config: SentinelCluster) -> Mapping[str, Any]:
        return config.partial_constants()

    def partial_assumptions(self, config: SentinelCluster, kinds: Collection[str]) -> Iterable[str]:
        return claims.partial_assumptions(config, kinds)

    def partial_parts(self, config: SentinelCluster, name: str) -> dict[str, Any]:
        return claims.partial_parts(config, name)

    def partial_remedies(
        self, config: SentinelCluster
    ) -> Iterator[tuple[str, Edit[SentinelCluster]]]:
        if edit := advice.higher_quorum(config):
            yield "no-lost-write-after-cut", edit

    def _partial_problem(
        self, config: SentinelCluster, faults: Faults, present: Mapping[str, Any]
    ) -> SpecProblem:
        problem = super()._partial_problem(config, faults, present)
        if not counted_kind(faults):
            return problem
        return replace(problem, specs=(WritesInFlight, *problem.specs))

    def _is_asynchronous(self, config: SentinelCluster) -> bool:
        return True

    def _watcher(self) -> Callable[[Any], Sequence[Violation]]:
        return partial_explanation.transient_violations

    def with_settling(self, claim: Claim) -> Iterator[Claim]:
        survival, *settling = super().with_settling(claim)
        yield survival
        for own in settling:
            yield replace(own, make_property=settles_after_partial_faults)

    def not_checked(self, config: SentinelCluster) -> Iterator[str]:
        yield from super().not_checked(config)
        name = "no-dual-activity-after-freeze"
        if config.max_lag and not config.promises.requires(name):
            yield OnRequest.of("a frozen master", name)
        if claims.skips_lost_writes(config) and not config.promises.requires("no-lost-write"):
            yield OnRequest.of("recent writes, which any failover can lose", "no-lost-write")

    def describe(self, config: SentinelCluster) -> str:
        if config.is_outline:
            return config.outline_in_words()
        best = min(config.sentinels, key=config.votes_needed)
        needed, known = config.votes_needed(best), config.known_to(best)
        votes = f"{needed} of {number_of(known, 'vote')}"
        if needed > known:
            votes = f"{needed} votes, but can get only {known}"
        return (
            f"{config.name}: Sentinel, {number_of(len(config.servers), 'server')} and "
            f"{number_of(len(config.sentinels), 'sentinel')} on "
            f"{hosts_in_words(config)}; a failover needs {votes}"
        )

    def dump(self, config: SentinelCluster) -> str:
        lines = placement_lines(config) if config.is_outline else config.lines()
        return "".join(f"{line}\n" for line in lines)

    def layout(self, config: SentinelCluster) -> Layout:
        streams = [
            Stream(source.host, target.host)
            for source, target in permutations(config.servers, 2)
            if source.priority or source.host == config.master
        ]
        replication = {} if config.is_outline else {config.name: streams}
        return replace(super().layout(config), vote_noun="sentinel", replication=replication)

    def cell(self, rules: Any, node: Node) -> Cell:
        if isinstance(rules, PartialSentinel):
            return partial_explanation.cell(rules, node)
        return explanation.cell(rules, node)

    def reasons(self, config: SentinelCluster, rules: Any) -> Iterator[str]:
        if not rules.no_split_brain():
            yield "Each may then run its own failover, which can leave two masters."

    def diagnosis(self, config: SentinelCluster, rules: Any, method: str) -> Diagnosis:
        if isinstance(rules, StaleReplicas) and (
            found := explanation.stale_replicas(config, rules)
        ):
            return found
        if isinstance(rules, PartialSentinel):
            return partial_explanation.diagnosis(config, rules, method)
        return explanation.diagnosis(config, rules, method)

    def edits(self, config: SentinelCluster) -> Iterable[Edit[SentinelCluster]]:
        yield from super().edits(config)
        yield from advice.edits(config)

    def precautions(self, config: SentinelCluster) -> Iterator[tuple[Edit[SentinelCluster], str]]:
        yield from super().precautions(config)
        if config.is_outline:
            return
        if not config.stops_old_master:
            yield advice.one_master(config), "an isolated master keeps accepting writes"
        if not all(server.has_log for server in config.servers):
            yield (
                advice.logging(config),
                "a quick restart of the master rolls all servers back to the last RDB snapshot",
            )

    def safeguards(self, config: SentinelCluster) -> Mapping[str, bool]:
        own = {**super().safeguards(config)}
        if not config.is_outline and len(config.servers) > 2:
            own["min-replicas settings that stop an isolated master"] = config.stops_old_master
        return own

    def container_export_script(self, via: Via) -> str:
        return cluster_script(
            self.name, via, host=self.export_script(), asked=" ".join(settings.ASKED)
        )

    def export_script(self) -> str:
        return settings.export_script()
