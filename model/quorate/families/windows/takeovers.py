"""The wait and the data loss after each single fault, wherever the roles run.

Asking `what-if` would take minutes on a large cluster, so this counts votes and copies instead.
tests/families/windows/test_takeovers.py compares the two.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.family import Loaded
from quorate.checker.faults import Step
from quorate.checker.layout import Layout, PlacedNode, PlacedWitness
from quorate.checker.takeovers import Recovery, Takeover
from quorate.checker.waits import Wait
from quorate.families.windows.config import (
    Cluster,
    Failing,
    Fault,
    Group,
    ResourceKind,
    Risk,
    links_of,
)
from quorate.families.windows.config.copies import Damage, arrays_of, may_use
from quorate.families.windows.config.reach import (
    Need,
    NeedKind,
    SitePairs,
    beside_witness,
    disconnected_by_isolation,
    disconnected_by_links,
    disconnected_by_partition,
    needs_after,
)
from quorate.families.windows.config.replicas import primary_instance
from quorate.families.windows.config.requirements import CUT
from quorate.families.windows.counting.survivors import Outcome, Survivors
from quorate.families.windows.counting.wiring import Component
from quorate.families.windows.interruptions import NO_FAULT_DOMAINS
from quorate.families.windows.membership.claims.roles import is_exempt_from, is_in_manual_site
from quorate.families.windows.membership.claims.survival import may_go_on_cut_off
from quorate.families.windows.note_types import OF_UNREADY_REPLICAS
from quorate.families.windows.readers import Imported
from quorate.families.windows.recovery.forced_failover import Side
from quorate.families.windows.recovery.losses import DIVERGED, UNPROTECTED, Losses, unflushed_losses
from quorate.families.windows.unmodelled import settings_about
from quorate.families.windows.waits import Regroup, Waits, after_storage_loss
from quorate.report.faults import LOSES_PATH, single_faults
from quorate.text import LISTED, abridged, enumerated, written
lazy from quorate.families.windows.groups.claims.availability import can_all_be_taken
lazy from quorate.families.windows.groups.claims.ownership import can_be_active_twice

_MACHINE_KINDS = {ResourceKind.VIRTUAL_MACHINE, ResourceKind.VIRTUAL_MACHINE_CONFIGURATION}
_SHORT_SESSION = "the replicas' SESSION_TIMEOUT, 10 s by default, is within the takeover objective"
"""Commits pause for that long after a synchronous secondary is lost."""
_COMPONENTS = {
    "crash": Failing.NODE,
    "lose-site": Failing.SITE,
    "lose-link": Failing.LINK,
    "lose-witness": Failing.WITNESS,
    "risk": Failing.RISK,
}


@dataclass(frozen=True)
class _Fault:
    """A `single` fault of the `part` with this name. A site's failure is also a `risk`."""

    single: Step
    title: str
    part: str = ""
    damage: Damage = Damage()
    cut_off: frozenset[str] = frozenset()
    risk: Risk | None = None
    lost_links: tuple[str, ...] = ()

    @property
    def kind(self) -> str:
        return self.single.kind


@dataclass(frozen=True)
class _Roles:
    """The `names` of roles that fare like the `first` in every fault."""

    first: Group
    names: Sequence[str]
    owners: tuple[str, ...]
    usual_needs: tuple[Need, ...]
    dead_ends: frozenset[str]
    """The possible owners on which a role would stay although it cannot come online."""

    def needs(self, cluster: Cluster, damage: Damage, disconnected: SitePairs) -> tuple[Need, ...]:
        role = self.first
        loses_array = any(name in role.disks or name in role.data for name, _ in damage.arrays)
        if damage.sites or loses_array or disconnected:
            return needs_after(cluster, role, damage, disconnected)
        return self.usual_needs


def _has_unknown_session(role: Group) -> bool:
    synchronous = [r for r in role.known_replicas if r.host in role.synchronous_hosts]
    return len(synchronous) > 1 and not all(replica.session_timeout for replica in synchronous)


class Takeovers:
    """The answers for one cluster."""

    def __init__(self, loaded: Loaded[Imported]) -> None:
        self._loaded, self._config, self._cluster = loaded, loaded.config, loaded.config.cluster
        self._waits, self._losses = Waits(loaded.config), Losses(loaded)
        self._survivors = Survivors(self._cluster, loaded.config.exposure)

    def all(self, *, required_only: bool, kind: str = "") -> Iterator[Takeover]:
        unmodelled = (row.reason for row in self._config.unmodelled if row.affects_membership)
        doubt = next(unmodelled, "").removeprefix("not checked, because ")
        doubt = doubt or self._loaded.why_survival_is_unknown or ""
        unknown = {"": DataAnswer(DataLoss.UNKNOWN, doubt)}
        for fault in self._faults():
            recovery = self._recovery(fault)
            is_wanted = not required_only or recovery is not Recovery.NOT_REQUIRED
            if not is_wanted or kind not in {"", fault.kind}:
                continue
            wait = Wait(unknown=doubt)
            takeover = Takeover(fault.single, fault.title, recovery, wait)
            yield replace(takeover, losses=unknown) if doubt else self._answered(takeover, fault)

    def _faults(self) -> Iterator[_Fault]:
        cluster, config = self._cluster, self._config
        witness = cluster.witness if config.is_witness_known else None
        # The review's layout would make every check import the review and its explanations.
        layout = Layout(
            [PlacedNode(node.name, node.site, node.votes) for node in cluster.nodes],
            [site.name for site in cluster.sites],
            {link.name: link.sites for link in links_of(cluster, config.exposure)},
            PlacedWitness(witness.kind.title, cluster.site_of_witness, witness.on_node)
            if witness
            else None,
        )
        for fault in single_faults(layout):
            kind = fault.single.kind
            part = witness.name if witness and kind == "lose-witness" else fault.part
            sites = (part,) if kind == "lose-site" else ()
            damage = Damage() if kind == "shutdown" else Damage(fault.takes_down, frozenset(sites))
            risk = Risk(part, sites=sites) if sites else None
            links = (part,) if kind == "lose-link" else ()
            yield _Fault(fault.single, fault.title, part, damage, fault.cuts_off, risk, links)
        for risk in self._config.exposure.risks:
            damage = Damage.of_sites(cluster, risk.sites)
            damage = replace(damage, nodes=damage.nodes.union(risk.nodes))
            name, title = risk.name, f"{written(risk.name)} fails"
            loss = Step.of("risk", [name]).spelled(name)
            yield _Fault(loss, title, name, damage, risk=risk, lost_links=risk.links)
        for name, site in arrays_of(cluster):
            array = f"{name} in {site}" if site else name
            loss, title = Step.of("lose-storage", [array]), f"Storage {written(array)} fails"
            yield _Fault(loss, title, damage=Damage(arrays=frozenset({(name, site)})))

    def _recovery(self, fault: _Fault) -> Recovery:
        if fault.risk and fault.risk.accepted:
            return Recovery.NOT_REQUIRED
        if fault.damage.sites.intersection(self._cluster.sites_not_promised):
            return Recovery.MANUAL
        return Recovery.AUTOMATIC if self._required.get(fault.kind) else Recovery.NOT_REQUIRED

    @cached_property
    def _required(self) -> Mapping[str, int]:
        cluster, required = self._cluster, self._config.requirements
        first_faults = {faults[0] for faults in required.in_order}

        def is_required(fault: Fault) -> bool:
            return bool(required.times(fault)) or fault in first_faults

        has_sites = not cluster.is_in_one_site or required.is_written(Fault.SITE)
        return {
            "crash": is_required(Fault.CRASH) or any(g.crashes_to_survive for g in cluster.groups),
            "isolate": is_required(Fault.ISOLATION),
            "lose-witness": is_required(Fault.WITNESS),
            "lose-site": (has_sites and is_required(Fault.SITE))
            or any(group.promises.insists_on("site") for group in cluster.groups),
            "partition": is_required(Fault.PARTITION),
            "lose-link": is_required(Fault.PARTITION) or required.partial_times(CUT),
            "risk": required.promises_something,
        }

    def _outcomes(self, fault: _Fault) -> Iterable[Outcome]:
        if fault.cut_off:
            site = fault.part if fault.kind == "partition" else None
            return self._survivors.after_cut(fault.cut_off, site)
        if fault.kind == "shutdown":
            return [self._survivors.after_shutdown(fault.part)]
        if fault.kind == "lose-storage":
            return [self._survivors.healthy]
        return self._survivors.after_loss(Component(_COMPONENTS[fault.kind], fault.part))

    def _answered(self, takeover: Takeover, fault: _Fault) -> Takeover:
        waits, outages, by_hand = list[Wait](), list[str](), list[str]()
        losses = {**self._losses.of_all(fault.damage)}
        conditions = [*self._losses.conditions(fault.damage)]
        for outcome in dict.fromkeys(self._outcomes(fault)):
            if self._losses.depends_on_side:
                on_side = self._losses.of_all(fault.damage, self._side(fault, outcome))
                losses = {name: DataAnswer.worst([losses[name], on_side[name]]) for name in losses}
            if not outcome.members:
                outages.append("")
                continue
            lost = frozenset(self._cluster.may_belong) - outcome.members
            regroup = Regroup(
                outcome.members, lost, lost - fault.damage.nodes, fault.kind == "shutdown"
            )
            down = self._down(fault, outcome)
            displaced = [r for r in self._roles.values() if not lost.isdisjoint(r.owners)]
            waits.append(
                self._waits.after(regroup, (r.first for r in displaced if r.first.name not in down))
            )
            waits += self._doubts(fault, regroup, down)
            for roles in displaced:
                for answer in self._handover_losses(roles, regroup):
                    for name in losses.keys() & roles.names:
                        losses[name] = DataAnswer.worst([losses[name], answer])
            if fault.kind == "isolate" and outcome.members == fault.cut_off:
                if self._tolerates_lone_node and (witness := self._cluster.witness):
                    conditions.append(LOSES_PATH.format(witness.kind.title))
                else:
                    outages.append("")
                continue
            if not self._cluster.groups and not self._has_pool(outcome, frozenset()):
                outages.append("")
            for roles in down.values():
                if lost and any(settings_about(self._config, roles.first)):
                    continue  # The wait is unknown instead.
                (by_hand if self._is_exempt(roles.first, fault) else outages).extend(roles.names)
        wait, recovery = Wait.either(waits), takeover.recovery
        # The takeover objective must still apply if any other role has to move.
        if (
            recovery is Recovery.AUTOMATIC
            and by_hand
            and not (outages or wait.parts or wait.unknown)
        ):
            recovery = Recovery.MANUAL
        if recovery is not Recovery.AUTOMATIC:
            outages += by_hand
        elif by_hand:
            names = enumerated(abridged([*map(written, dict.fromkeys(by_hand))], LISTED))
            conditions.append(f"{names} may wait for an operator, as the settings allow")
        if recovery is Recovery.MANUAL:
            wait = Wait.either(
                [wait, *(self._waits.of_clients(r.first) for r in self._roles.values())]
            )
        conditions += self._replica_conditions
        conditions += (*self._waits.conditions(wait), *(d.condition for d in self._loaded.doubts))
        return replace(
            takeover,
            recovery=recovery,
            wait=wait,
            outages=tuple(dict.fromkeys(outages)),
            losses=losses,
            conditions=tuple(dict.fromkeys(conditions)),
        )

    @cached_property
    def _replica_conditions(self) -> list[str]:
        roles, conditions = [roles.first for roles in self._roles.values()], []
        if self._config.objectives.takeover and any(map(_has_unknown_session, roles)):
            conditions.append(_SHORT_SESSION)
        if any(map(self._losses.overlaps_only_in_fault_domains, roles)):
            conditions.append(NO_FAULT_DOMAINS)
        return conditions

    @cached_property
    def _tolerates_lone_node(self) -> bool:
        insists = self._config.requirements.insists_on_isolation
        return may_go_on_cut_off(self._cluster) and not insists

    def _is_exempt(self, role: Group, fault: _Fault) -> bool:
        """Whether the design leaves the role's recovery from this fault to an operator."""
        if fault.kind == "lose-site" and role.promises.insists_on("site"):
            return False
        if not role.crashes_to_survive:
            return True
        if fault.risk:
            return is_exempt_from(self._cluster, fault.risk, role)
        return fault.kind in {"partition", "lose-link"} and is_in_manual_site(self._cluster, role)

    @cached_property
    def _roles(self) -> Mapping[str, _Roles]:
        """The roles by name. Of similar virtual machines, the first stands for all."""
        cluster, config = self._cluster, self._config
        singled_out = {name for group_set in cluster.group_sets for name in group_set.groups}
        classes = defaultdict[Hashable, list[Group]](list)
        for role in cluster.groups:
            key: Hashable = role.name
            is_plain = not (role.name in singled_out or role.disks or role.has_replicas)
            if is_plain and all(resource.kind in _MACHINE_KINDS for resource in role.resources):
                is_strict = cluster.enforced_anti_affinity or role.apart_by_rule
                apart = role.anti_affinity if is_strict else ()
                key = (
                    replace(role, name="", resources=(), preferred_owners=(), anti_affinity=apart),
                    *((r.kind, r.writes_to, r.possible_owners) for r in role.resources),
                    *config.timers.of_roles.get(role.name, {}).items(),
                    *(role.name in setting.about for setting in config.unmodelled),
                )
            classes[key].append(role)
        return {roles[0].name: self._class_of(roles) for roles in classes.values()}

    def _class_of(self, roles: Sequence[Group]) -> _Roles:
        cluster, first = self._cluster, roles[0]
        owners = frozenset(first.possible_owners(cluster.may_belong))
        dead_ends = owners.difference(cluster.runs_whole(first), first.passed_over(cluster.nodes))
        names, needs = [role.name for role in roles], needs_after(cluster, first, Damage())
        return _Roles(first, names, cluster.can_run(first), needs, dead_ends)

    def _disconnected(self, fault: _Fault, members: frozenset[str]) -> SitePairs:
        if fault.kind == "partition":
            pairs = disconnected_by_isolation(self._cluster, fault.part)
        elif members == fault.cut_off:
            pairs = disconnected_by_partition(self._cluster, members)
        else:
            return disconnected_by_links(self._cluster, self._config.exposure, fault.lost_links)
        return beside_witness(self._cluster, members, pairs)

    def _side(self, fault: _Fault, outcome: Outcome) -> Side:
        """If no cluster runs, an operator can force quorum on any node that is up."""
        if outcome.members:
            return Side(outcome.members, self._disconnected(fault, outcome.members))
        off = {fault.part} if fault.kind == "shutdown" else fault.damage.nodes
        apart = disconnected_by_links(self._cluster, self._config.exposure, fault.lost_links)
        return Side(frozenset(self._cluster.node_names) - off, apart)

    def _down(self, fault: _Fault, outcome: Outcome) -> Mapping[str, _Roles]:
        """Return the roles that may stay offline, including those that wait for such a role."""
        disconnected, down = self._disconnected(fault, outcome.members), dict[str, _Roles]()
        for name, roles in self._roles.items():
            needs = roles.needs(self._cluster, fault.damage, disconnected)
            if not self._can_run(roles, needs, outcome):
                down[name] = roles

        def is_blocked(roles: _Roles) -> bool:
            role = roles.first
            instance = role.hosted_by and primary_instance(self._cluster.groups, role)
            starts = self._cluster.start_conditions(role.name)
            return bool(instance and instance.name in down) or (
                any(len(start.groups - down.keys()) < start.count for start in starts)
                and not outcome.members.issuperset(roles.owners)
            )

        while down and (
            more := {n: r for n, r in self._roles.items() if n not in down and is_blocked(r)}
        ):
            down |= more
        return down

    def _can_run(self, roles: _Roles, needs: Iterable[Need], outcome: Outcome) -> bool:
        cluster, role, members = self._cluster, roles.first, outcome.members
        if any(members.isdisjoint(need.nodes) for need in needs):
            return False
        if not self._has_pool(outcome, role.data | role.disks):
            return False
        if members.issuperset(roles.owners):
            return True
        is_crowded = cluster.enforced_anti_affinity and self._is_crowded(roles, members)
        is_stranded = roles.dead_ends & members or cluster.keepers(role)
        return role.auto_start and not (is_crowded or is_stranded)

    def _is_crowded(self, roles: _Roles, members: frozenset[str]) -> bool:
        owners = tuple(name for name in roles.owners if name in members)
        return can_all_be_taken(owners, self._cluster.rivals(roles.first))

    def _has_pool(self, outcome: Outcome, stores: frozenset[str]) -> bool:
        pool = self._cluster.storage_pool
        return pool is None or (
            len(outcome.members) >= pool.quorum(witness=outcome.has_witness)
            and all(copies.suffice(outcome.members) for copies in pool.copies_of(stores))
        )

    def _doubts(
        self, fault: _Fault, regroup: Regroup, down: Mapping[str, _Roles]
    ) -> Iterator[Wait]:
        disconnected = self._disconnected(fault, regroup.members)
        for roles in self._roles.values():
            role = roles.first
            for setting in settings_about(self._config, role) if regroup.lost else ():
                yield Wait(unknown=f"quorate does not model {setting.setting}")
            if role.name in down:
                continue
            for need in roles.needs(self._cluster, fault.damage, disconnected):
                is_disk = need.reason is NeedKind.DISK
                if is_disk and regroup.members.intersection(roles.owners).difference(need.nodes):
                    owner = f"an owner of {written(role.name)} that loses the links to its disk"
                    yield Wait(unknown=f"quorate does not model the failover from {owner}")
            if regroup.lost.isdisjoint(roles.owners):
                continue
            if role.apart_by_rule and self._is_crowded(roles, regroup.members):
                yield Wait(unknown=f"an affinity rule may keep {written(role.name)} offline")
            for note in self._loaded.notes if role.has_replicas else ():
                if note.id in OF_UNREADY_REPLICAS and role.name in note.about:
                    yield Wait(unknown=note.text)
        online = (roles.first for name, roles in self._roles.items() if name not in down)
        arrays = fault.damage.arrays
        if arrays and any(may_use(self._cluster, role, arrays) for role in online):
            yield after_storage_loss(self._cluster, fault.damage)

    def _handover_losses(self, roles: _Roles, regroup: Regroup) -> Iterator[DataAnswer]:
        """Yield what the role can lose as it changes its owner, although its copies survive."""
        cluster, role, owners = self._cluster, roles.first, roles.owners
        if regroup.is_orderly:
            yield from (answer for _, answer in unflushed_losses(cluster, role))
        elif not (cluster.fencing or regroup.cut_off.isdisjoint(owners)):
            has_heir = regroup.members & roles.dead_ends.union(owners)
            if has_heir and can_be_active_twice(cluster, role, after_freeze=False):
                if self._losses.is_protection_unknown(role):
                    yield UNPROTECTED
                elif not self._losses.overlaps_only_in_fault_domains(role):
                    yield DIVERGED
