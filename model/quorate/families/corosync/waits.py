"""How long corosync waits before it forms a membership without a lost node."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.checker.waits import Part, Wait
from quorate.families.corosync.config import Cluster
from quorate.families.kit.cluster import Nodes
from quorate.families.kit.situation import Situation
from quorate.families.kit.steps import REPAIR_KINDS, TakenStep, crashed_by
from quorate.families.kit.takeovers import NO_TIMERS

NO_TOKEN = Wait(unknown="the files lack corosync.conf, which sets the token timeout")
ONLY_MEMBERSHIP = "corosync.conf alone gives only the time to a new membership"

_SYNC_GIVES_UP = (
    "sync_timeout only says when corosync gives up on the QDevice; a node in its place would "
    "remove that wait."
)
_PLANNED = {"shutdown", "stop", "standby", "maintenance"}
_SUDDEN = {"crash", "isolate", "freeze", "split", "lose-site", "lose-link", "lose-witness"}


@dataclass(frozen=True)
class MembershipChange:
    """One fault, after which the cluster goes on without the nodes that it has `lost`.

    `kind` is the kind of its step, or empty if no formula covers the step. If the fault
    `divides` the cluster, clients may still reach the lost nodes. The `absent` nodes had left
    before the fault, and those among them that had `crashed` may have lost their data.
    """

    kind: str
    lost: Nodes
    divides: bool = False
    absent: Nodes = frozenset()
    crashed: Nodes = frozenset()

    @property
    def is_planned(self) -> bool:
        return self.kind in _PLANNED


type Settled = tuple[Situation, Sequence[Collection[str]]]
"""The situation once the cluster has reacted to a step, and the rings that go on."""


def membership_changes(
    cluster: Cluster, steps: Sequence[TakenStep], ends: Iterable[Settled]
) -> Iterator[MembershipChange | None]:
    """Yield the change that each step makes, or None for a repair.

    Neither a split brain nor a cluster that runs only on an isolated node is a takeover.
    """
    members = every = frozenset(cluster.names)
    for index, (step, (situation, rings)) in enumerate(zip(steps, ends, strict=True)):
        reachable = situation.running - situation.isolated - situation.frozen
        before, members = members, frozenset[str]().union(*rings) or reachable
        if step.kind in REPAIR_KINDS or rings[1:] or (rings and reachable.isdisjoint(members)):
            yield None
            continue
        kind = step.kind if step.kind in _PLANNED | _SUDDEN and not situation.cuts else ""
        if kind and step.given.hit_by("lose-site"):
            kind = "lose-site"
        lost, crashed = before - members, crashed_by(steps[:index])
        yield MembershipChange(kind, lost, bool(lost & reachable), every - before, crashed)


def keeps_quorum_without(cluster: Cluster, name: str) -> bool:
    """Whether the other nodes have a majority of all votes, so no option or QDevice decides."""
    votes = sum(node.votes for node in cluster.nodes if node.name != name)
    is_lms = cluster.device and cluster.device.algorithm != "ffsplit"
    is_unusual = cluster.is_two_node or is_lms or cluster.unmodelled or not cluster.has_provider
    return not is_unusual and votes >= cluster.quorum


def takeover_wait(cluster: Cluster, change: MembershipChange) -> Wait:
    """Pacemaker or Proxmox VE would go on to fence the lost nodes, which can take far longer."""
    wait = membership_wait(cluster, change)
    return replace(wait, unknown=wait.unknown or ONLY_MEMBERSHIP) if wait.parts else wait


def membership_wait(cluster: Cluster, change: MembershipChange) -> Wait:
    if not change.kind:
        return NO_TIMERS
    if change.is_planned or not change.lost:
        return Wait()
    if not cluster.token_ms:
        return NO_TOKEN

    def part(what: str, setting: str, least: int, most: int) -> Part:
        return Part(what, least / 1000, most / 1000, "T3", setting, cluster.places.get(setting))

    token, extra = cluster.base_token_ms, cluster.token_ms - cluster.base_token_ms
    consensus = part("the nodes agree on a membership", "totem.consensus", 0, cluster.consensus_ms)
    if consensus.place is None:
        # The default follows the token, so the token is the setting to change.
        what = f"{consensus.what} within 1.2 token timeouts"
        setting = "totem.token" if token >= extra else "totem.token_coefficient"
        consensus = part(what, setting, 0, cluster.consensus_ms)
    sync = cluster.device.sync_timeout_ms if cluster.device else 0
    vote = part("the QDevice votes", "quorum.device.sync_timeout", 0, sync)
    parts = (
        part("corosync misses the token", "totem.token", token, token),
        part("extra token time for nodes beyond two", "totem.token_coefficient", extra, extra),
        consensus,
        Part("the nodes form a new ring", 0, 1, "T3"),
        replace(vote, obstacle=_SYNC_GIVES_UP),
    )
    return Wait(tuple(part for part in parts if part.most))
