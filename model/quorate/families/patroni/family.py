"""Connects the readers, spec, properties and advice for Patroni."""

from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import permutations
from pathlib import Path
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.data_loss import DataAnswer
from quorate.checker.family import Edit, Loaded
from quorate.checker.faults import Steps
from quorate.checker.interruptions import Interruption, Tolerance
from quorate.checker.layout import Layout, Stream
from quorate.checker.notes import Note
from quorate.checker.procedure import CatchUp, Procedure, on_each
from quorate.checker.takeovers import Takeover
from quorate.checker.trace_lines import Replayed
from quorate.checker.waits import Wait
from quorate.errors import InputError, Place
from quorate.families.deployment.export import Via
from quorate.families.deployment.export_script import cluster_script
from quorate.families.deployment.note_types import NOTES as DATABASE_NOTES
from quorate.families.deployment.outline import Outline, read_or_outline
from quorate.families.deployment.reading import Reading
from quorate.families.etcd.claims import election_doubt
from quorate.families.etcd.config import EtcdMember
from quorate.families.etcd.note_types import NOTES as ETCD_NOTES
from quorate.families.etcd.settings import export_function
from quorate.families.etcd.waits import ETCD_CATCH_UP
from quorate.families.kit.databases.family import DatabaseFamily, chapter
from quorate.families.kit.delays import Delays, reworded
from quorate.families.kit.incident import Incident
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.partial.problem import ROLLING_RESTART, counted_kind, partial_kinds
from quorate.families.kit.placement.wording import hosts_in_words, open_placement, placement_lines
from quorate.families.kit.promises import Faults
from quorate.families.kit.runs import Cell, named
from quorate.families.kit.scenario import SpecProblem
from quorate.families.kit.spec import ClusterSpec, Node
from quorate.families.kit.timers import Timer
from quorate.families.patroni import (
    claims,
    explanation,
    partial_claims,
    partial_explanation,
    quorum_claims,
    settings,
    spec,
    waits,
)
from quorate.families.patroni.config import Member, PatroniCluster
from quorate.families.patroni.dcs_spec import rules_for
from quorate.families.patroni.delays import SlowElections, StaleReplicas
from quorate.families.patroni.interruptions import tolerance
from quorate.families.patroni.note_types import NOTES
from quorate.families.patroni.partial_spec import PartialPatroni, partial_rules_for
from quorate.families.patroni.property_types import PROPERTIES
from quorate.families.patroni.quorum_spec import QuorumCommit
from quorate.families.patroni.quotable import QUOTABLE
from quorate.families.patroni.readers.cluster import read_cluster
from quorate.families.patroni.readers.dcs_servers import deployed_voters
from quorate.families.patroni.recognition import PatroniFiles
from quorate.families.patroni.reproduction import PatroniServers
from quorate.families.patroni.timers import TIMERS, has_slow_elections, timer_values
from quorate.report.text.reproduction import Reproduction
from quorate.report.text.what_if import WhatIf
from quorate.text import agreeing, number_of
lazy from quorate.families.patroni import advice
lazy from quorate.families.patroni.advice import ride_out_edits

_MODES = {"off": "asynchronous", "on": "synchronous", "quorum": "quorum mode"}


def _best_case(outline: Outline) -> PatroniCluster:
    """Let any member be promoted. Without voters, the DCS is external, and no crash affects it."""
    cluster = PatroniCluster(
        name=outline.name,
        nodes=outline.nodes,
        etcd=tuple(EtcdMember(name, name) for name in outline.voters),
        members=tuple(map(Member, outline.databases)),
        dcs=settings.STORES.get(outline.dcs_program, "etcd") if outline.voters else "Kubernetes",
    )
    has_failsafe = bool(outline.voters) and not outline.needs_dcs
    return replace(cluster, dynamic=replace(cluster.dynamic, failsafe_mode=has_failsafe))


class Patroni(PatroniFiles, DatabaseFamily[PatroniCluster]):
    name = "patroni"
    config_type = PatroniCluster
    spec = spec.Patroni
    note_types = DATABASE_NOTES | ETCD_NOTES | NOTES
    property_types = PROPERTIES
    quotable = QUOTABLE
    diagnosed = (*DatabaseFamily.diagnosed, "no_dual_activity")
    stores_data = "patroni"
    timers = TIMERS
    servers = PatroniServers
    chapters = (
        chapter(name, "Patroni", "etcd can keep its majority while writes stop or are lost."),
    )

    def read_files(
        self, paths: Sequence[Path], supplement: Path | None
    ) -> tuple[PatroniCluster, list[Note]]:
        reading = Reading(self, paths, supplement)
        config, notes = read_or_outline(reading, read_cluster, _best_case, deployed_voters)
        return self.completed(config, notes, Place.of(paths[0]), supplement)

    def spec_for(self, config: PatroniCluster) -> type[ClusterSpec]:
        return rules_for(config)

    def _problem(
        self, config: PatroniCluster, faults: Faults, present: Mapping[str, Any]
    ) -> SpecProblem:
        if counted_kind(faults) == ROLLING_RESTART:
            # No member diverges after a clean shutdown (P14).
            present = {**present, "rewinding": {member.host for member in config.members}}
        problem = super()._problem(config, faults, present)
        if not faults.has_lag:
            return problem
        *mixins, own = problem.specs
        return replace(problem, specs=(*mixins, QuorumCommit, own))

    def constants(self, config: PatroniCluster) -> Mapping[str, Any]:
        return config.constants()

    def partial_spec_for(self, config: PatroniCluster) -> type[PartialPatroni]:
        return partial_rules_for(config, config.fault_support.kinds)

    def _partial_problem(
        self, config: PatroniCluster, faults: Faults, present: Mapping[str, Any]
    ) -> SpecProblem:
        problem = super()._partial_problem(config, faults, present)
        if not (kinds := partial_kinds(config, faults)):
            return problem
        return replace(problem, specs=(*problem.specs[:-1], partial_rules_for(config, kinds)))

    def with_settling(self, claim: Claim) -> Iterator[Claim]:
        survival, *settling = super().with_settling(claim)
        yield survival
        yield from (replace(own, make_property=partial_claims.settles) for own in settling)

    def partial_constants(self, config: PatroniCluster) -> Mapping[str, Any]:
        return partial_claims.constants(config)

    def partial_assumptions(self, config: PatroniCluster, kinds: Collection[str]) -> Iterable[str]:
        return partial_claims.assumptions(config, kinds)

    def partial_parts(self, config: PatroniCluster, name: str) -> Mapping[str, Any]:
        return partial_claims.parts(config, name)

    def partial_conditions(
        self, config: PatroniCluster, method: str, faults: Faults
    ) -> Iterator[str]:
        yield from super().partial_conditions(config, method, faults)
        if method == "survives":
            yield from partial_claims.survival_conditions(config, faults)

    def _is_asynchronous(self, config: PatroniCluster) -> bool:
        return config.dynamic.synchronous_mode == "off" or not all(m.waits for m in config.members)

    def _unmodelled_losses(self, config: PatroniCluster) -> Iterator[str]:
        yield from super()._unmodelled_losses(config)
        if any(member.synchronous_commit == "off" for member in config.members):
            yield (
                "with synchronous_commit off, a crash of PostgreSQL can lose the latest commits "
                "even without a failover"
            )

    def partial_remedies(
        self, config: PatroniCluster
    ) -> Iterator[tuple[str, Edit[PatroniCluster]]]:
        for edit in advice.freeze_remedies(config):
            yield "no-dual-activity-after-freeze", edit

    def present(
        self, config: PatroniCluster, *, now: bool
    ) -> tuple[Mapping[str, Any], Sequence[str]]:
        if not config.primary:
            return {}, ["any promotable member may be the initial primary"]
        said = [f"{named([config.primary])} is the initial primary (check tries every member)"]
        if config.standbys and not now:
            said.append(
                "any eligible replica may be a synchronous standby (--now uses the current "
                "standbys)"
            )
        standbys = set(config.standbys) if now else set()
        return {"possible_firsts": {config.primary}, "first_standbys": standbys}, said

    def _configured_leader(self, config: PatroniCluster) -> str:
        return config.primary

    def _hypothesis(self, config: PatroniCluster, rules: Any) -> str:
        standbys = sorted(node.name for node in rules.named)
        if not (standbys and config.standbys) or standbys == sorted(config.standbys):
            return ""
        role = agreeing(
            standbys, "starts as the synchronous standby", "start as the synchronous standbys"
        )
        return f"{named(standbys)} {role}, but the files show {named(config.standbys)}"

    def _delays(self, config: PatroniCluster) -> tuple[type[Delays], ...]:
        return (SlowElections if has_slow_elections(config) else StaleReplicas,)

    def _why_unsimulated(self, config: PatroniCluster, steps: Steps) -> str | None:
        return election_doubt(config, steps) or super()._why_unsimulated(config, steps)

    def _with_own_assumptions(self, config: PatroniCluster, answer: WhatIf) -> WhatIf:
        lag = "only a replica that a step keeps from streaming can lag"
        phrases = {claims.NO_LAG: lag, claims.PARTIAL_LAG: lag} if answer.steps[1:] else {}
        if has_slow_elections(config):
            phrases[partial_claims.QUICK_ELECTION] = "an etcd election may outlast retry_timeout"
        return reworded(answer, phrases)

    def procedure(self, config: PatroniCluster) -> Procedure:
        until = "the member is streaming without lag"
        until += ", and there is a synchronous standby" if config.is_synchronous else ""
        return Procedure(
            [CatchUp(until, "patronictl list"), *([ETCD_CATCH_UP] if config.dcs == "etcd" else [])],
            ["patronictl switchover --leader <node> --candidate <standby>, if it is the primary"],
            on_each("standby", (*config.names, *config.machines)),
            primaries={config.name: "the primary"},
            doubt=open_placement(config),
        )

    def wait(self, config: PatroniCluster, incident: Incident) -> Wait:
        return waits.wait(config, incident)

    def takeovers(
        self, loaded: Loaded[PatroniCluster], *, required_only: bool
    ) -> Iterable[Takeover]:
        conditions = dict.fromkeys(waits.replay_conditions(loaded.config))
        for takeover in super().takeovers(loaded, required_only=required_only):
            yield replace(takeover, conditions=(*takeover.conditions, *conditions))

    def data_loss(self, config: PatroniCluster, incident: Incident) -> DataAnswer:
        return waits.data_loss(config, incident)

    def _traits(self, config: PatroniCluster, node: str) -> Hashable:
        members = (replace(m, host="", contacts=()) for m in config.members if m.host == node)
        # With etcd, the contacts matter only when a member starts (P8).
        if config.dcs != "etcd" and any(member.contacts for member in config.members):
            return node
        delays = tuple(delay.value for delay in config.standby_delays.get(node, ()))
        return *members, delays, config.voter_traits(node), node in config.volatile("patroni")

    def tolerance(self, config: PatroniCluster, interruption: Interruption) -> Tolerance:
        return tolerance(config)

    def ride_out_edits(
        self, config: PatroniCluster, seconds: float
    ) -> Iterable[Edit[PatroniCluster]]:
        return ride_out_edits(config, seconds)

    def objective_edits(self, config: PatroniCluster) -> Iterable[tuple[Edit[PatroniCluster], str]]:
        return advice.objective_edits(config)

    def timer_values(self, config: PatroniCluster) -> Iterable[Timer]:
        return timer_values(config)

    def claims(self, config: PatroniCluster) -> Iterator[Claim]:
        yield from claims.own_claims(self, config)
        yield from super().claims(config)

    def claims_on_request(self, config: PatroniCluster) -> Iterator[Claim]:
        yield from super().claims_on_request(config)
        yield from claims.on_request(self, config)

    def assumptions(self, config: PatroniCluster) -> Iterable[str]:
        return self.assumptions_despite(config, ())

    def assumptions_despite(self, config: PatroniCluster, kinds: Collection[str]) -> Iterable[str]:
        can_lag = any(kind != "switchover" for kind in kinds)
        return () if config.is_outline else claims.assumptions(config, can_lag=can_lag)

    def describe(self, config: PatroniCluster) -> str:
        if config.is_outline:
            return config.outline_in_words().replace(" etcd instance", f" {config.dcs} instance")
        dynamic = config.dynamic
        parts = [
            f"{number_of(len(config.members), 'PostgreSQL instance')} on {hosts_in_words(config)}",
            _MODES[dynamic.synchronous_mode],
        ]
        options = {
            "strict": dynamic.synchronous_mode_strict and dynamic.synchronous_mode != "off",
            "failsafe mode": dynamic.failsafe_mode,
            "paused": dynamic.pause,
        }
        parts += (word for word, is_set in options.items() if is_set)
        return f"{config.name}: Patroni, {', '.join(parts)}; {config.votes_in_words()}"

    def dump(self, config: PatroniCluster) -> str:
        lines = placement_lines(config) if config.is_outline else config.lines()
        return "".join(f"{line}\n" for line in lines)

    def layout(self, config: PatroniCluster) -> Layout:
        streams = [
            Stream(
                source.host,
                target.host,
                is_synchronous=config.dynamic.synchronous_mode != "off"
                and source.waits
                and not target.nosync,
            )
            for source, target in permutations(config.members, 2)
            if not source.nofailover or source.host == config.primary
        ]
        replication = {} if config.is_outline else {config.name: streams}
        return replace(
            super().layout(config), vote_noun=f"{config.dcs} vote", replication=replication
        )

    def cell(self, rules: Any, node: Node) -> Cell:
        if isinstance(rules, PartialPatroni):
            return partial_explanation.cell(rules, node)
        return explanation.cell(rules, node)

    def reasons(self, config: PatroniCluster, rules: Any) -> Iterator[str]:
        if not isinstance(rules, QuorumCommit) and not rules.no_split_brain():
            yield "Each holder may run as the primary, so the cluster has a split brain."

    def diagnosis(self, config: PatroniCluster, rules: Any, method: str) -> Diagnosis:
        if isinstance(rules, QuorumCommit):
            diagnosis = quorum_claims.lost_write(rules)
        elif isinstance(rules, PartialPatroni):
            diagnosis = partial_explanation.diagnosis(config, rules, method)
        else:
            diagnosis = explanation.diagnosis(config, rules, method)
        # The healthy DCS members matter only in an outage, where the reader counts them.
        is_outage = not (rules.is_available() or rules.lacking())
        return diagnosis if is_outage else replace(diagnosis, unrelated_roles={config.dcs})

    def safeguards(self, config: PatroniCluster) -> dict[str, bool]:
        has_standby = config.dynamic.synchronous_mode != "off"
        return {
            **super().safeguards(config),
            "synchronous replication": has_standby,
            "strict synchronous mode": has_standby and config.dynamic.synchronous_mode_strict,
            "a required watchdog on every member": not config.unguarded,
        }

    def edits(self, config: PatroniCluster) -> Iterable[Edit[PatroniCluster]]:
        yield from super().edits(config)
        yield from advice.edits(config)

    def precautions(self, config: PatroniCluster) -> Iterator[tuple[Edit[PatroniCluster], str]]:
        if advice.needs_longer_ttl(config):
            yield advice.longer_ttl(config), "the watchdog resets a primary that loses the DCS"
        if config.dynamic.synchronous_mode == "off" and not config.is_outline:
            reason = "a failover can lose the latest writes, unless each commit waits for a standby"
            yield advice.setting(config, "synchronous_mode", "on"), reason
        yield from super().precautions(config)

    def reproduce(self, run: Replayed, progress: Callable[[str], None]) -> Reproduction:
        config = getattr(run.scenario, "subject", None)
        if isinstance(config, PatroniCluster) and config.dcs != "etcd":
            raise InputError(
                f"this cluster's DCS is {config.dcs_in_words}, and quorate can run real Patroni "
                "only with etcd; use quorate show to see the steps"
            )
        if getattr(run.scenario, "faults", None) == quorum_claims.WITH_LAG:
            raise InputError(
                "reproduce cannot make a real standby lag, or hold Patroni between two updates of "
                "its quorum; use quorate show to see the steps"
            )
        return super().reproduce(run, progress)

    def container_export_script(self, via: Via) -> str:
        return cluster_script(self.name, via, host=self.export_script(), etcd=export_function())

    def export_script(self) -> str:
        return settings.export_script()
