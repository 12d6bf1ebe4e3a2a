"""Pacemaker clusters as a family. What `check` does not need is imported late."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import chain
from pathlib import Path
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.family import Chapter, Edit, Loaded
from quorate.checker.faults import Detail, Steps
from quorate.checker.interruptions import Interruption, Tolerance
from quorate.checker.layout import Layout
from quorate.checker.model import Scenario
from quorate.checker.notes import Note
from quorate.checker.procedure import CatchUp, Procedure, on_each
from quorate.checker.property_types import type_of
from quorate.checker.takeovers import Recovery, Takeover
from quorate.checker.trace_lines import Replayed
from quorate.errors import InputError, Place
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.family import QuorumFamily
from quorate.families.corosync.note_types import NOTES as COROSYNC_NOTES
from quorate.families.corosync.partial.config import Failover
from quorate.families.kit.fix_places import best_place
from quorate.families.kit.timers import Timer
from quorate.families.pacemaker.claims import (
    claims_of,
    place_of,
    services_of,
    why_unknown,
    with_conditions_of_rules,
)
from quorate.families.pacemaker.config import Config
from quorate.families.pacemaker.fencing.doubts import doubts_of
from quorate.families.pacemaker.fencing.notes import some_of
from quorate.families.pacemaker.fencing.partial import failover_of, why_quorum_is_not_enough
from quorate.families.pacemaker.fencing.rules import fencing_of
from quorate.families.pacemaker.fencing.timers import TIMERS
from quorate.families.pacemaker.interruptions import tolerance
from quorate.families.pacemaker.listing import listing
from quorate.families.pacemaker.note_types import NOTES
from quorate.families.pacemaker.notes import notes_on, with_dependents
from quorate.families.pacemaker.ordering import ordering_of
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.platforms import platform_of
from quorate.families.pacemaker.property_types import PROPERTIES
from quorate.families.pacemaker.quotable import QUOTABLE
from quorate.families.pacemaker.readers.export import export_script
from quorate.families.pacemaker.readers.files import read_files
from quorate.families.pacemaker.recognition import PacemakerFiles
from quorate.families.pacemaker.scenarios import PacemakerScenario, ResourceInSteps
from quorate.families.pacemaker.stored.claims import claims_under, decoded
from quorate.families.pacemaker.takeovers import certain_takeover, storage_losses, with_conditions
from quorate.families.pacemaker.waits import timer_values
from quorate.files.source import shown
from quorate.report.text.reproduction import Reproduction
from quorate.report.text.what_if import WhatIf
from quorate.text import escaped, number_of, written
lazy from quorate.families.corosync.advice import shorter_timers
lazy from quorate.families.pacemaker.advice.edits import edits_of, precautions_of
lazy from quorate.families.pacemaker.advice.places import changed_places
lazy from quorate.families.pacemaker.advice.timers import ride_out_edits, shorter_fencing
lazy from quorate.families.pacemaker.reproduction.playback import prepared
lazy from quorate.families.pacemaker.what_if.answer import what_if
lazy from quorate.families.pacemaker.what_if.silent import fault_support

_PICTURES = ("crash", "takeover", "race", "start", "stop", "beside", "failback", "failure", "all")
_CATCH_UPS = {
    "drbd": CatchUp("every DRBD disk is UpToDate", "drbdadm status"),
    "saphana": CatchUp("HANA's secondary is SOK", "SAPHanaSR-showAttr"),
}
"""What to wait for, by a word in the name of a resource agent."""


class Pacemaker(PacemakerFiles, QuorumFamily[Config]):
    name = "pacemaker"
    note_types = COROSYNC_NOTES | NOTES
    property_types = PROPERTIES
    quotable = QUOTABLE
    timers = TIMERS
    service_scenario = ResourceInSteps
    service_noun = "resource"
    watchdog_setup = (
        "Point SBD_WATCHDOG_DEV at a hardware watchdog, and restart the cluster services one node "
        "at a time. A virtual machine's watchdog pauses with it, so use power fencing there instead"
    )
    chapters = (
        Chapter(
            "Pacemaker",
            "Failover, fencing and the order of actions, from the CIB.",
            tuple(f"pacemaker: {kind}" for kind in _PICTURES),
        ),
    )

    def read_files(
        self, paths: Sequence[Path], supplement: Path | None
    ) -> tuple[Config, list[Note]]:
        config, notes = read_files(paths, supplement)
        return config, [*notes_on(config, shown(paths[0])), *with_dependents(config, notes)]

    def notes_on(self, config: Config, place: Place) -> Iterable[Note]:
        return [*notes_on(config, place.source), *super().notes_on(config, place)]

    def cluster_of(self, config: Config) -> Cluster:
        return config.corosync

    def layout(self, config: Config) -> Layout:
        programs = fault_support(config).programs
        return replace(super().layout(config), programs=programs)

    def with_cluster(self, config: Config, cluster: Cluster) -> Config:
        return replace(config, corosync=cluster)

    def export_script(self) -> str:
        return export_script()

    def claims(self, config: Config) -> Iterable[Claim]:
        own = claims_of(config)
        in_steps = (with_conditions_of_rules(config, c) for c in self.service_claims(config, own))
        return (*own, *in_steps, *self.partial_claims(config))

    def services(self, config: Config) -> Sequence[str]:
        return [resource.name for resource in services_of(config)]

    def failover(self, config: Config) -> Failover:
        return failover_of(config, claims_of(config))

    def why_partial_is_unknown(self, config: Config, name: str) -> str | None:
        reason = super().why_partial_is_unknown(config, name)
        return reason or why_quorum_is_not_enough(config, name)

    def why_unknown(self, config: Config, claim: Claim) -> str | None:
        if claim.name in config.corosync.partial_properties:
            return self.why_partial_is_unknown(config, claim.name)
        if type_of(claim.name, self.property_types) is None:
            settings = (*config.corosync.unmodelled, *config.unmodelled)
            if reasons := [*(s.reason for s in settings), *map(str, doubts_of(config))]:
                return reasons[0]
        return why_unknown(config, claim)

    def safeguards(self, config: Config) -> dict[str, bool]:
        fencing = fencing_of(config)
        services = (m for r in config.resources for m in r.members if not m.is_fence_device)
        monitors = {
            f"a monitor operation that detects a failure of {name}": name not in config.unmonitored
            for name in (member.name for member in services)
        }
        drbd = {
            f"a fencing policy in the DRBD file of {name}": own.fencing != "dont-care"
            for name, own in config.drbd.items()
        }
        return (
            super().safeguards(config)
            | monitors
            | drbd
            | {
                f"a way to fence {node} after it loses power": not fencing.needs_power(node)
                for node, ways in fencing.ways.items()
                if config.stonith_enabled and (ways or fencing.by_watchdog(node))
            }
        )

    def start_order(self, config: Config) -> dict[str, list[str]]:
        return ordering_of(config).start_order()

    def not_checked(self, config: Config) -> Iterable[str]:
        yield from super().not_checked(config)
        stopped = [r.name for r in config.resources if not scheduler_of(config).goal(r)]
        wanted = [r for r in config.resources if scheduler_of(config).goal(r)]
        stopped += (m.name for r in wanted for m in r.members if m.target_role == "Stopped")
        if demoted := [r.name for r in wanted if r.members[-1].target_role == "Unpromoted"]:
            yield f"the promotion of {some_of(demoted)}, because of target-role=Unpromoted"
        if stopped:
            yield f"{some_of(stopped)}, because of target-role=Stopped"

    def places(self, config: Config, claims: Sequence[Claim]) -> Sequence[Place | None]:
        return [place_of(config, claim) for claim in claims]

    def place_of_fix(self, config: Config, edit: Edit[Config], claim: Claim) -> Place | None:
        return best_place(changed_places(config, edit.config), place_of(config, claim))

    def describe(self, config: Config) -> str:
        services = [r for r in config.resources if not r.members[0].is_fence_device]
        parts = f"{number_of(len(services), 'resource')}, {_fencing(config)}"
        shows_votes = config.is_whole or config.has_corosync_conf
        nodes = config.corosync.summary if shows_votes else number_of(len(config.names), "node")
        return f"{escaped(config.name)}: Pacemaker, {parts}, {nodes}"

    def facts(self, config: Config) -> Mapping[str, str]:
        return {**super().facts(config), "fencing": _fencing(config)}

    def dump(self, config: Config) -> str:
        return listing(config)

    def convert(self, loaded: Loaded[Config]) -> str:
        """`dump` lacks most parameters."""
        reason = (
            "a CIB needs no conversion; edit a copy, and put requirements in a settings file "
            "(--with)"
        )
        raise InputError(reason, loaded.source)

    def decode(self, data: Mapping[str, Any]) -> Scenario:
        return super().decode(data) if "service" in data[self.name] else decoded(data)

    def claims_under(self, scenario: Scenario) -> Iterable[Claim]:
        if isinstance(scenario, PacemakerScenario):
            return claims_under(scenario)
        return super().claims_under(scenario)

    def edits(self, config: Config) -> Iterable[Edit[Config]]:
        return chain(self.partial_edits(config), super().edits(config), edits_of(config))

    def precautions(self, config: Config) -> Iterable[tuple[Edit[Config], str]]:
        return chain(precautions_of(config), super().precautions(config))

    def timer_values(self, config: Config) -> Iterable[Timer]:
        return chain(super().timer_values(config), timer_values(config))

    def takeovers(self, loaded: Loaded[Config], *, required_only: bool) -> Iterable[Takeover]:
        """As in the claims, a failure domain needs no more automatic recovery than its sites."""
        cluster = loaded.config.corosync
        sites = {node.site for node in cluster.nodes}.difference(cluster.promised_sites)
        manual = {
            risk.fault for risk in cluster.risks if sites & {*risk.sites} and not risk.accepted
        }
        for takeover in super().takeovers(loaded, required_only=required_only):
            recovery = Recovery.MANUAL if takeover.fault in manual else takeover.recovery
            yield with_conditions(loaded.config, replace(takeover, recovery=recovery))

    def certain_takeover(self, config: Config, takeover: Takeover, node: str) -> Takeover | None:
        return certain_takeover(config, takeover, node)

    def storage_losses(self, config: Config) -> Iterable[Takeover]:
        return storage_losses(config)

    def procedure(self, config: Config) -> Procedure:
        services = services_of(config)
        agents = {member.type.casefold() for resource in services for member in resource.members}
        waits = [wait for word, wait in _CATCH_UPS.items() if any(word in own for own in agents)]
        promotable = [resource.name for resource in services if resource.is_promotable]
        if promotable and not waits:
            waits.append(CatchUp("each replica is in sync and has a score", "crm_mon -1A"))
        active = [node.name for node in config.nodes if not node.standby]
        return Procedure(
            [CatchUp("the node is out of standby and no action is pending", "crm_mon -1"), *waits],
            ["pcs node standby <node> --wait, or crm -w node standby <node>"],
            on_each("standby", active),
            on_each("end-standby", active),
            {name: f"the promoted instance of {written(name)}" for name in promotable},
        )

    def tolerance(self, config: Config, interruption: Interruption) -> Tolerance:
        return tolerance(config, interruption)

    def ride_out_edits(self, config: Config, seconds: float) -> Iterable[Edit[Config]]:
        return ride_out_edits(config, seconds)

    def objective_edits(self, config: Config) -> Iterable[tuple[Edit[Config], str]]:
        yield from shorter_fencing(config)
        offers = shorter_timers(config.corosync, least_token=platform_of(config).token)
        for edit, cost in offers if config.has_corosync_conf else ():
            changed = replace(config, corosync=edit.config)
            yield Edit(changed, edit.decision, edit.commands), cost

    def what_if(
        self, loaded: Loaded[Any], steps: Steps, *, now: bool = False, detail: Detail = Detail.FULL
    ) -> WhatIf:
        return what_if(loaded, steps, detail, now=now)

    def reproduce(self, run: Replayed, progress: Callable[[str], None]) -> Reproduction:
        return prepared(run)(progress)


def _fencing(config: Config) -> str:
    fencing = fencing_of(config)
    if not config.stonith_enabled:
        return "fencing off"
    if fencing.has_disk or fencing.is_diskless:
        return f"SBD {'with' if fencing.has_disk else 'without'} a disk"
    return number_of(len(config.devices), "fence device")
