"""Proxmox VE as a family. What `check` does not need is imported late."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from itertools import chain, permutations
from pathlib import Path
from typing import Any

from quorate.checker.claim import Claim
from quorate.checker.family import Chapter, Edit, Loaded
from quorate.checker.faults import Detail, Steps
from quorate.checker.interruptions import Interruption, Tolerance
from quorate.checker.layout import Layout, Stream
from quorate.checker.notes import Note
from quorate.checker.procedure import Procedure
from quorate.checker.property_types import type_of
from quorate.checker.takeovers import Takeover
from quorate.errors import Place
from quorate.families.corosync.claims import quorum_claims
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.family import QuorumFamily
from quorate.families.corosync.note_types import NOTES as COROSYNC_NOTES
from quorate.families.corosync.partial.config import Failover
from quorate.families.kit.fix_places import best_place
from quorate.families.proxmox.claims import (
    claims_on_request,
    guest_claims,
    place_of,
    remedies,
    why_unknown,
    with_doubt,
)
from quorate.families.proxmox.config import Config, Storage, fault_support
from quorate.families.proxmox.fix_places import changed_places
from quorate.families.proxmox.interruptions import tolerance
from quorate.families.proxmox.model import Rules
from quorate.families.proxmox.note_types import NOTES
from quorate.families.proxmox.partial import failover_of
from quorate.families.proxmox.procedure import procedure
from quorate.families.proxmox.property_types import PROPERTIES
from quorate.families.proxmox.quotable import QUOTABLE
from quorate.families.proxmox.readers.export import export_script
from quorate.families.proxmox.readers.folder import read_config
from quorate.families.proxmox.recognition import ProxmoxFiles
from quorate.families.proxmox.scenarios import GuestInSteps, GuestScenario
from quorate.families.proxmox.summary import describe, dump, notes
from quorate.families.proxmox.takeovers import certain_takeover, storage_losses
from quorate.families.proxmox.timers import TIMERS
from quorate.files.source import shown
from quorate.report.text.what_if import WhatIf
from quorate.text import LISTED, abridged, enumerated, written
lazy from quorate.families.corosync.advice import ride_out_edits, shorter_timers
lazy from quorate.families.proxmox.advice import edits
lazy from quorate.families.proxmox.what_if.answer import what_if

_PICTURES = ("no_reset_after_crash", "comes_back", "runs_once")


class Proxmox(ProxmoxFiles, QuorumFamily[Config]):
    name = "proxmox"
    note_types = COROSYNC_NOTES | NOTES
    property_types = PROPERTIES
    quotable = QUOTABLE
    timers = TIMERS
    scenario_type = GuestScenario
    service_scenario = GuestInSteps
    service_noun = "guest"
    watchdog_setup = (
        "On each node, set WATCHDOG_MODULE in /etc/default/pve-ha-manager to the driver of its "
        "hardware watchdog (such as ipmi_watchdog), and reboot the nodes one at a time"
    )
    chapters = (
        Chapter(
            "Proxmox VE",
            "The HA manager fences a node by waiting for its watchdog, and picks a recovery node "
            "without checking where the disks are.",
            tuple(f"proxmox: {kind}" for kind in _PICTURES),
        ),
    )

    def read_files(
        self, paths: Sequence[Path], supplement: Path | None
    ) -> tuple[Config, list[Note]]:
        config, found = read_config(paths, supplement)
        return config, [*notes(config, shown(paths[0])), *found]

    def notes_on(self, config: Config, place: Place) -> Iterable[Note]:
        return [*notes(config, place.source), *super().notes_on(config, place)]

    def cluster_of(self, config: Config) -> Cluster:
        return config.cluster

    def with_cluster(self, config: Config, cluster: Cluster) -> Config:
        return replace(config, cluster=cluster)

    def layout(self, config: Config) -> Layout:
        used = {name for guest in config.guests for name in guest.storages}
        storage = {s.name: _place_of(s) for s in config.storages if s.name in used}
        replication = {}
        for guest in config.guests:
            if targets := [job.target for job in config.replications if job.guest == guest.id]:
                nodes = enumerated([*map(written, (guest.node, *targets))])
                storage[f"disks of {guest.id}"] = f"replicated, on {nodes}"
                pairs = permutations(dict.fromkeys((guest.node, *targets)), 2)
                replication[guest.id] = [Stream(source, target) for source, target in pairs]
        return replace(
            super().layout(config),
            storage=storage,
            replication=replication,
            programs=fault_support(config.cluster).programs,
        )

    def export_script(self) -> str:
        return export_script()

    def claims(self, config: Config) -> Iterable[Claim]:
        own = [with_doubt(config, claim) for claim in guest_claims(config, self._exempt(config))]
        own += self.service_claims(config, own)
        return (*quorum_claims(config.cluster), *own, *self.partial_claims(config))

    def services(self, config: Config) -> Sequence[str]:
        return [guest.id for guest in config.guests if guest.state == "started"]

    def failover(self, config: Config) -> Failover:
        return failover_of(config)

    def claims_on_request(self, config: Config) -> Iterable[Claim]:
        own = (with_doubt(config, claim) for claim in claims_on_request(config))
        return (*super().claims_on_request(config), *own)

    def why_unknown(self, config: Config, claim: Claim) -> str | None:
        if claim.name in config.cluster.partial_properties:
            return self.why_partial_is_unknown(config, claim.name)
        settings = (*config.cluster.unmodelled, *config.unmodelled)
        if settings and type_of(claim.name, self.property_types) is None:
            return settings[0].reason
        return why_unknown(config, claim)

    def promising(self, config: Config, name: str) -> Config | None:
        return super().promising(config, name) or super().promising(config, f"{name}(1)")

    def remedies(self, config: Config, claims: Sequence[Claim]) -> Iterable[str]:
        return remedies(config, claims)

    def safeguards(self, config: Config) -> dict[str, bool]:
        rules = Rules.of(config)
        return super().safeguards(config) | {
            f"a Ceph min_size above 1 for {guest.id}": all(pool.min_size > 1 for pool in pools)
            for guest in config.guests
            if (pools := rules.pools(guest))
        }

    def not_checked(self, config: Config) -> Iterable[str]:
        yield from super().not_checked(config)
        if outside := [written(g.id) for g in config.guests if g.state in {None, "ignored"}]:
            names = abridged(outside, 2, "others") if len(outside) > 3 else outside
            yield f"{enumerated(names)}, which HA does not manage or recover"
        if idle := [written(g.id) for g in config.guests if g.state in {"stopped", "disabled"}]:
            yield f"{enumerated(abridged(idle, 3))}, whose HA state is stopped or disabled"

    def places(self, config: Config, claims: Sequence[Claim]) -> Sequence[Place | None]:
        return [place_of(config, claim) for claim in claims]

    def place_of_fix(self, config: Config, edit: Edit[Config], claim: Claim) -> Place | None:
        guest = claim.about if claim.about in config.guest else ""
        return best_place(changed_places(config, edit.config, guest), place_of(config, claim))

    def describe(self, config: Config) -> str:
        return describe(config)

    def dump(self, config: Config) -> str:
        return dump(config)

    def edits(self, config: Config) -> Iterable[Edit[Config]]:
        return chain(self.partial_edits(config), super().edits(config), edits(config))

    def certain_takeover(self, config: Config, takeover: Takeover, node: str) -> Takeover | None:
        return certain_takeover(config, takeover, node)

    def storage_losses(self, config: Config) -> Iterable[Takeover]:
        return storage_losses(config)

    def procedure(self, config: Config) -> Procedure:
        return procedure(config)

    def tolerance(self, config: Config, interruption: Interruption) -> Tolerance:
        return tolerance(config, interruption)

    def ride_out_edits(self, config: Config, seconds: float) -> Iterable[Edit[Config]]:
        for edit in ride_out_edits(config.cluster, seconds, "pvecm"):
            yield Edit(replace(config, cluster=edit.config), edit.decision, edit.commands)

    def objective_edits(self, config: Config) -> Iterable[tuple[Edit[Config], str]]:
        for edit, cost in shorter_timers(config.cluster, "pvecm"):
            yield Edit(replace(config, cluster=edit.config), edit.decision, edit.commands), cost

    def what_if(
        self, loaded: Loaded[Any], steps: Steps, *, now: bool = False, detail: Detail = Detail.FULL
    ) -> WhatIf:
        return what_if(loaded, steps, detail, now=now)


def _place_of(storage: Storage) -> str:
    kind = f"{storage.type}, {'shared' if storage.shared else 'local'}"
    if storage.nodes is None:
        return kind
    nodes = enumerated(abridged([*map(written, storage.nodes)], LISTED))
    return f"{kind}, on {nodes or 'no node'}"
