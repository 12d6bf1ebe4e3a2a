"""The databases settle, and survive network faults, maintenance and partial faults."""

from dataclasses import replace
from pathlib import Path

import quorate as q
from quorate.checker.claim import Claim
from quorate.families.etcd.partial_spec import LedMajority
from quorate.families.etcd.spec import Majority
from quorate.families.kit.mutants import proved
from quorate.families.kit.placement.spec import Drains, Rule
from quorate.families.kit.spec import Node
from quorate.families.patroni.spec import Patroni
from quorate.families.sentinel.spec import Sentinel

HERE, FAMILIES = Path(__file__).parent, Path(q.__file__).parent / "families"


class NeedsEveryVoter(Majority):
    """A commit in etcd needs every voter."""

    def has_majority(self, node: Node) -> bool:
        return self.votes_near(node) == self.all_votes


class KeepsElecting(LedMajority):
    """A member can replace a healthy etcd leader."""

    def elect_raft_leader(self, node: Node) -> None:
        q.require(node in self.electable() - self.raft_leaders)
        self.raft_leaders = {node}


class IgnoresBudgets(Drains):
    """Evictions ignore the disruption budgets."""

    def may_evict(self, nodes: set[Node]) -> bool:
        return True


class KeepsOnePodMore(Drains):
    """An eviction must leave one pod more than its budget requires."""

    def may_evict(self, nodes: set[Node]) -> bool:
        return all(len((self.selected[rule] & self.up) - nodes) > self.bound[rule] for rule in Rule)


class KeyIsNeverFree(Patroni):
    """No member takes an expired leader key."""

    def is_key_free(self, node: Node) -> bool:
        return False


class DropsHealthyStandbys(Patroni):
    """The leader drops synchronous standbys that are healthy."""

    def to_drop(self) -> set[Node]:
        return set(self.named)


class NeedsEverySentinel(Sentinel):
    """A failover needs the vote of every sentinel."""

    def wins(self, sentinel: Node, voters: set[Node]) -> bool:
        return all(node in voters for node in Node if self.sentinels[node] > 0)


class KeepsFailingOver(Sentinel):
    """The sentinels also replace a master that answers."""

    def can_fail_over(self, node: Node) -> bool:
        return self.wins(node, self.watching(node))


def claims_about(path: Path, settings: Path | None = None, name: str = "") -> tuple[Claim, ...]:
    loaded = q.load(path, settings)
    config = replace(loaded.config, name=name or loaded.config.name)
    return (*loaded.family.claims(config), *loaded.family.claims_on_request(config))


SYNCHRONOUS = FAMILIES / "patroni/examples/patroni-synchronous"
THREE_ZONES = FAMILIES / "etcd/examples/etcd-three-zones"
FROZEN = HERE.parent / "incidents" / "frozen-primary-fixed"

ETCD = claims_about(THREE_ZONES)
ETCD_IN_PODS = claims_about(FAMILIES / "etcd/examples/etcd-kubernetes.yaml")
ETCD_WITH_STEPS = claims_about(THREE_ZONES, HERE / "paused-member.with.toml", "paused-member")
PATRONI = claims_about(SYNCHRONOUS)
PATRONI_IN_SITES = claims_about(SYNCHRONOUS, HERE / "three-sites.with.toml", "three-sites")
PATRONI_PAIR = claims_about(FROZEN, FROZEN / "incident.with.toml")
SENTINEL = claims_about(FAMILIES / "sentinel/examples/sentinel-three-hosts")
SENTINEL_PAIR = claims_about(HERE / "no-failover")

CLAIMS = (
    proved(ETCD, "survives-isolation", NeedsEveryVoter),
    proved(ETCD, "survives-partition", NeedsEveryVoter),
    proved(ETCD, "survives-site", NeedsEveryVoter),
    proved(ETCD, "survives-rolling-restart"),
    proved(ETCD, "no-split-brain-after-cut"),
    proved(ETCD, "no-lost-write-after-kill"),
    proved(ETCD, "settles-after-stalled-disk", KeepsElecting),
    proved(ETCD_WITH_STEPS, "settles-after-steps", KeepsElecting),
    proved(ETCD_IN_PODS, "survives-drain", IgnoresBudgets),
    proved(ETCD_IN_PODS, "drain-can-finish", KeepsOnePodMore),
    proved(PATRONI, "survives-isolation", KeyIsNeverFree),
    proved(PATRONI, "survives-partition", KeyIsNeverFree),
    proved(PATRONI, "settles", DropsHealthyStandbys),
    proved(PATRONI_IN_SITES, "survives-site", KeyIsNeverFree),
    proved(PATRONI_IN_SITES, "settles"),
    proved(PATRONI_PAIR, "no-dual-activity-after-freeze"),
    proved(SENTINEL, "survives-isolation", NeedsEverySentinel),
    proved(SENTINEL, "survives-partition", NeedsEverySentinel),
    proved(SENTINEL, "settles", KeepsFailingOver),
    proved(SENTINEL, "no-dual-activity"),
    proved(SENTINEL_PAIR, "no-dual-activity-after-cut"),
)
