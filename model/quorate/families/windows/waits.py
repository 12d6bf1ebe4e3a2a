"""The timers that have to expire before the roles of lost nodes are taken over (wsfc.md 3.7)."""

from collections.abc import Collection, Iterable, Iterator
from dataclasses import replace
from functools import cached_property
from typing import NamedTuple

from quorate.checker.notes import Note, NoteKind
from quorate.checker.waits import STORAGE_FAILOVER, Part, Wait, duration
from quorate.families.windows.config import (
    Cluster,
    Group,
    Node,
    ResourceKind,
    StartupTrigger,
    WitnessKind,
    property_name,
)
from quorate.families.windows.config.copies import Damage
from quorate.families.windows.config.leases import CROSS_SITE, CROSS_SUBNET, DELAY, SAME_SUBNET
from quorate.families.windows.config.reach import lost_storage
from quorate.families.windows.config.replicas import replica_nodes
from quorate.families.windows.config.witnesses import SERVER
from quorate.families.windows.counting.thresholds import at_once
from quorate.families.windows.readers import Imported
from quorate.families.windows.timers import AZURE_THRESHOLD, Setting, Settings
from quorate.text import written

NO_FORMULA = Wait(unknown="the documented timers do not bound the wait after this fault")

_ALWAYS_ISOLATE = 2
_SESSION = "session_timeout"
_CONNECT_TIMEOUT = 21
_DISK_CHALLENGE, _WITNESS_ACCESS = 7, 1
_REGROUP = Part("the remaining nodes regroup", 0, 5, "T5")
_DEFAULT_FLOOR = "Microsoft advises against heartbeat settings below the defaults."
_AZURE_FLOOR = (
    "The heartbeats and the cloud witness suggest Azure virtual machines, for which Microsoft "
    f"recommends thresholds of {AZURE_THRESHOLD}."
)


class Regroup(NamedTuple):
    """The `members` that go on without the `lost` nodes, of which those in `cut_off` still run.

    Nodes that leave in an orderly way say so, and nobody waits for their heartbeats. The `absent`
    nodes had left before.
    """

    members: frozenset[str]
    lost: frozenset[str]
    cut_off: frozenset[str]
    is_orderly: bool = False
    absent: frozenset[str] = frozenset()


class Waits:
    """The waits of one cluster."""

    def __init__(self, config: Imported) -> None:
        self._cluster, self._settings = config.cluster, Settings(config)
        self._origin = config.origin

    def after(self, regroup: Regroup, moved: Iterable[Group]) -> Wait:
        """Return the wait of the slowest role that may move, or of a cluster without roles."""
        if not regroup.lost:
            return Wait()
        common = [] if regroup.is_orderly else [*self._regrouping(regroup)]
        if not self._cluster.groups:
            return Wait.in_turn(common)
        waits = [Wait.in_turn([*common, *self._of_role(role, regroup)]) for role in moved]
        waits += () if regroup.is_orderly else self._paused_commits(regroup)
        least = max((wait.least for wait in waits), default=None)
        return replace(Wait.either(waits), shortest=least)

    def _paused_commits(self, regroup: Regroup) -> Iterator[Wait]:
        """A primary that survives waits for each lost synchronous secondary (rule T10)."""
        for wait, host, primaries in self._session_waits:
            if host in regroup.lost and not regroup.members.isdisjoint(primaries):
                yield wait

    @cached_property
    def _session_waits(self) -> list[tuple[Wait, str, set[str]]]:
        """The wait for each node of a synchronous replica, and the nodes of possible primaries."""
        cluster, waits = self._cluster, list[tuple[Wait, str, set[str]]]()
        what = "commits wait for a lost synchronous secondary"
        for index, role in enumerate(cluster.groups):
            for position, replica in enumerate(role.replicas if role.crashes_to_survive else ()):
                if replica.session_timeout and replica.host in role.synchronous_hosts:
                    place = self._origin.place(("groups", index, "replicas", position, _SESSION))
                    wait = Wait((Part(what, 0, replica.session_timeout, "T10", _SESSION, place),))
                    nodes = replica_nodes(cluster.groups, role, cluster.node_names)[replica.host]
                    waits += ((wait, node, {*cluster.can_run(role)} - {*nodes}) for node in nodes)
        return waits

    def of_clients(self, role: Group) -> Wait:
        """Return what only the clients wait after an operator has moved the role."""
        return Wait(clients=tuple(self._clients(role, self._cluster.manual_owners(role))))

    def conditions(self, wait: Wait) -> Iterator[str]:
        """Yield what the files leave open, and would make this wait longer."""
        cluster = self._cluster
        if wait.unknown or not wait.parts:
            return
        if cluster.isolates_nodes and not cluster.groups:
            yield "no virtual machine has to wait for the resiliency period"
        if self.assumes_one_subnet and self.heartbeats(CROSS_SUBNET).most > wait.parts[0].most:
            yield self.subnet_condition

    @property
    def subnet_condition(self) -> str:
        return f"the nodes{' of each site' if self._cluster.sites else ''} share a subnet"

    def _regrouping(self, regroup: Regroup) -> Iterator[Wait]:
        lost, members = self._locations(regroup.lost), self._locations(regroup.members)
        routes = dict.fromkeys(self.routes(node, peer) for node in lost for peer in members)
        waits = [Wait.either(map(self.heartbeats, options)) for options in routes]
        slowest = Wait.either(waits)
        least = max(wait.least for wait in waits)
        floor = _AZURE_FLOOR if self._settings.is_tuned_for_azure else _DEFAULT_FLOOR
        heartbeats = replace(slowest.parts[0], least=least, obstacle=floor)
        if least < slowest.parts[0].least:
            parts = (self.heartbeats(route).parts[0] for options in routes for route in options)
            fastest = next(part for part in parts if part.least == least)
            heartbeats = replace(
                heartbeats, what=f"{heartbeats.what}, fewer if {fastest.setting} applies"
            )
        yield Wait((heartbeats, _REGROUP), slowest.unknown)
        quorum = at_once(self._cluster)
        kept, gone = (
            sum(map(quorum.votes.__getitem__, n)) for n in (regroup.members, regroup.lost)
        )
        # With fewer nodes, a dynamic witness can have a vote that it lacks in the whole cluster.
        is_tie = regroup.absent and self._cluster.witness and kept <= gone
        if is_tie or (quorum.witness and kept < quorum.needed):
            arbitration, limit = self._arbitration(), self._settings.get("QuorumArbitrationTimeMax")
            yield arbitration
            if limit.is_given and arbitration.most > limit.value:
                time = duration(limit.value)
                yield Wait(unknown=f"{limit.name} is only {time}, so arbitration may fail")

    def _arbitration(self) -> Wait:
        """QuorumArbitrationTimeMax only says when to give up, so it is no part of the wait."""
        what, witness = "arbitration for the witness", self._cluster.witness
        if witness and witness.kind is WitnessKind.DISK:
            return Wait((Part(what, 0, _DISK_CHALLENGE, "T2"),))
        delay = self._settings.get("ArbitrationDelay")
        return _stage(what, 0, delay.value + _WITNESS_ACCESS, "T2", delay)

    def _locations(self, names: Collection[str]) -> Collection[Node]:
        """Return one of these nodes for each combination of site and subnets."""
        return {(n.site, n.subnets): n for n in self._cluster.nodes if n.name in names}.values()

    @cached_property
    def assumes_one_subnet(self) -> bool:
        """Whether the nodes have no subnets, and nothing suggests that they have several."""
        cluster = self._cluster
        timers = map(self._settings.get, ("CrossSubnetThreshold", "CrossSubnetDelay"))
        return not (
            any(node.subnets for node in cluster.nodes)
            or any(timer.is_given or timer.is_unknown for timer in timers)
            or any(map(_has_alternative_addresses, cluster.groups))
        )

    def routes(self, node: Node, peer: Node) -> tuple[str, ...]:
        """Return the kinds of heartbeats that may apply. A site need not be a fault domain."""
        near, far, is_local = {*node.subnets}, {*peer.subnets}, node.site == peer.site
        routes = [] if is_local or not self._cluster.places_by_site else [CROSS_SITE]
        if near & far or not (near and far):
            routes.append(SAME_SUBNET)
        if near != far or not (near or (is_local and self.assumes_one_subnet)):
            routes.append(CROSS_SUBNET)
        return tuple(routes)

    def heartbeats(self, route: str) -> Wait:
        threshold = self._settings.get(f"{property_name(route)}Threshold")
        delay = self._settings.get(f"{property_name(route)}Delay")
        least = max(threshold.lowest - 1, 0) * delay.value / 1000
        most = (threshold.value + 1) * delay.value / 1000
        blames_delay = delay.is_given and delay.value / DELAY > max(
            1, threshold.value / threshold.default
        )
        blamed = (
            delay if not threshold.is_unknown and (delay.is_unknown or blames_delay) else threshold
        )
        return _stage("missed heartbeats", least, most, "T1", blamed)

    def _of_role(self, role: Group, regroup: Regroup) -> Iterator[Wait]:
        cluster = self._cluster
        is_resilient = cluster.version.isolates_nodes and role.of_kind(ResourceKind.VIRTUAL_MACHINE)
        if is_resilient and not regroup.is_orderly:
            yield self._resiliency(role, is_cut_off=regroup.lost == regroup.cut_off)
        awaited = {name for start in cluster.start_conditions(role.name) for name in start.groups}
        for group_set in cluster.group_sets:
            if group_set.trigger is StartupTrigger.DELAY and awaited.intersection(group_set.groups):
                yield Wait(unknown=f"the StartupDelay of {written(group_set.name)} is not read")
        yield Wait(clients=tuple(self._clients(role, cluster.can_run(role))))

    def _resiliency(self, role: Group, *, is_cut_off: bool) -> Wait:
        period = self._settings.get("ResiliencyPeriod", role.name)
        may_be_off = period.is_given and not period.value
        if not (period.value or period.is_unknown):
            period = self._settings.get("ResiliencyDefaultPeriod")
        level = self._settings.get("ResiliencyLevel")
        is_certain = level.value == _ALWAYS_ISOLATE if level.is_given else is_cut_off
        least = period.value if is_certain and not (level.is_unknown or may_be_off) else 0
        what = "virtual machines wait for the lost node to return"
        if is_cut_off:
            what = "the isolated node keeps its virtual machines"
            what += ", which are paused" if pauses_when_isolated(role) else ""
        return _stage(what, least, period.value, "T3", period)

    def changes_address(self, role: Group, owners: Collection[str]) -> bool:
        """Whether a move among the owners can give the role's network name another address."""
        if not (role.of_kind(ResourceKind.NETWORK_NAME) and _has_alternative_addresses(role)):
            return False
        nodes, addresses = self._locations(owners), role.of_kind(ResourceKind.ADDRESS)
        is_placed = all(node.subnets for node in nodes) and all(a.subnet for a in addresses)
        return not is_placed or len({role.online_at(node) for node in nodes}) != 1

    def _clients(self, role: Group, owners: Collection[str]) -> Iterator[Part]:
        if not self.changes_address(role, owners):
            return
        addresses = role.of_kind(ResourceKind.ADDRESS)
        lists_all = self._settings.get("RegisterAllProvidersIP", role.name)
        if lists_all.value and not lists_all.is_unknown:
            what = "without MultiSubnetFailover=True, they try the addresses in turn"
            most = _CONNECT_TIMEOUT * (len(addresses) - 1)
            yield Part(what, 0, most, "T4", lists_all.key, lists_all.place)
            return
        ttl = self._settings.get("HostRecordTTL", role.name)
        what = "the DNS TTL after a change of subnet"
        doubt = ", which was not read and may be longer" if ttl.is_unknown else ""
        yield Part(what + doubt, 0, ttl.value, "T4", ttl.key, ttl.place)


def pauses_when_isolated(role: Group) -> bool:
    """An evicted node loses the shared volumes and disks, but still reaches SMB shares (M4)."""
    is_on_shares = role.data and all(name.startswith(SERVER) for name in role.data | role.disks)
    return bool(role.of_kind(ResourceKind.VIRTUAL_MACHINE)) and not is_on_shares


def after_storage_loss(cluster: Cluster, damage: Damage) -> Wait:
    """Return the wait of the roles that stay online although they may use a failed array."""
    return NO_FORMULA if lost_storage(cluster, damage) else STORAGE_FAILOVER


def dns_notes(config: Imported) -> Iterator[Note]:
    """Warn about roles whose clients can keep an old address beyond the takeover objective (T4)."""
    if (limit := config.objectives.takeover) is None:
        return
    settings, waits = Settings(config), Waits(config)
    for index, role in enumerate(config.cluster.groups):
        ttl = settings.get("HostRecordTTL", role.name)
        lists_all = settings.get("RegisterAllProvidersIP", role.name)
        if ttl.is_unknown or lists_all.is_unknown or lists_all.value or ttl.value <= limit:
            continue
        owners = config.cluster.can_run(role)
        if len(owners) > 1 and waits.changes_address(role, owners):
            text = (
                f"after a failover to another subnet, clients of {written(role.name)} can keep its "
                f"old address for {duration(ttl.value)}, but the takeover objective is "
                f"{duration(limit)}; lower HostRecordTTL, or set RegisterAllProvidersIP to 1 if "
                "the clients can try several addresses"
            )
            place = ttl.place or lists_all.place or config.origin.place(("groups", index))
            yield Note(NoteKind.WARNING, place, text, id="long-dns-ttl", subjects=(role.name,))


def _has_alternative_addresses(role: Group) -> bool:
    addresses = {address.name for address in role.of_kind(ResourceKind.ADDRESS)}
    clauses = (clause for resource in role.resources for clause in resource.depends_on.clauses)
    return any(len(addresses.intersection(clause)) > 1 for clause in clauses)


def _stage(what: str, least: float, most: float, rule: str, timer: Setting) -> Wait:
    unknown = f"the files do not show the value of {timer.name}" if timer.is_unknown else ""
    if unknown:
        least = most = 0
    return Wait((Part(what, least, most, rule, timer.key, timer.place),), unknown)
