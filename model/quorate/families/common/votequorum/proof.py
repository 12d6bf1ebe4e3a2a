"""Lemmas that make the usual proofs quick, and rules that are broken on purpose."""

import quorate as q
from quorate.families.common.votequorum import spec
from quorate.families.common.votequorum.cluster import Cluster
from quorate.families.common.votequorum.model import has_own_counts
from quorate.families.common.votequorum.spec import Node


class Majority(spec.Membership):
    """Remembers the ring that was last found quorate, so that a proof counts the votes of two sets
    and not of every node's ring."""

    primary: set[Node] = set()

    def decide(self, members: set[Node], excused: set[Node]) -> None:
        super().decide(members, excused)
        if members & self.quorate:
            self.primary = set(members)

    def wins_tie(self) -> bool:
        return False

    @q.lemma
    def quorate_nodes_run(self) -> bool:
        return self.quorate | self.primary_nodes() <= self.running

    def primary_nodes(self) -> set[Node]:
        return set(self.primary) if self.active() else set()

    @q.lemma
    def only_the_primary_ring_is_quorate(self) -> bool:
        return (
            self.active() <= self.primary
            and not self.primary_nodes() & self.undecided()
            and all(self.ring[n] == self.primary for n in self.primary_nodes())
        )

    @q.lemma
    def the_primary_ring_has_a_majority(self) -> bool:
        twice, every = 2 * self.votes_of(self.primary), self.votes_of(set(Node))
        return not self.active() or twice > every or (twice == every and self.wins_tie())


class MajorityWithCounts(Majority, spec.Counts):
    @q.lemma
    def expected_votes_never_fall(self, node: Node) -> bool:
        return self.expected_votes(node) >= self.configured_votes


class MajorityWithDevice(Majority, spec.MembershipWithDevice, spec.FiftyFifty):
    def wins_tie(self) -> bool:
        return True


class MajorityWithList(Majority, spec.ListBreaksTie):
    def wins_tie(self) -> bool:
        return any(self.rank[n] > 0 for n in self.primary)


def membership_with_lemmas(cluster: Cluster) -> list[type[spec.Membership]]:
    """With the lemmas about majorities if they can hold. Where they cannot, finding that out would
    only delay the search for a counterexample."""
    device, listed = cluster.device, cluster.tie_breaker
    has_one_listed = sum(node.id in listed for node in cluster.nodes if isinstance(listed, tuple)) <= 1
    if (
        cluster.is_two_node
        or cluster.stands_last
        or cluster.starting_votes < cluster.node_votes
        or not cluster.has_provider
        or (device and device.algorithm != "ffsplit")
        or (listed and (isinstance(listed, str) or not has_one_listed or cluster.all_votes % 2))
    ):
        return [spec.Membership]
    extras = {MajorityWithCounts: has_own_counts(cluster), MajorityWithDevice: device, MajorityWithList: listed}
    return [*(lemmas for lemmas, applies in extras.items() if applies), Majority]


class SurvivalLemmas(spec.Survival):
    @q.lemma
    def all_run_at_first(self) -> bool:
        everybody = self.main == self.running == self.quorate == self.steady == set(Node)
        return self.turn > 0 or (everybody and all(self.ring[n] == set(Node) for n in Node))


class SurvivalWithDevice(SurvivalLemmas, spec.QDevice):
    @q.lemma
    def all_reach_the_device_at_first(self) -> bool:
        return self.turn > 0 or (not self.lost and self.voted == self.paths)


class StaysQuorate(spec.Votequorum):
    def suffices(self, node: Node, members: set[Node]) -> bool:
        return node in self.quorate or super().suffices(node, members)


class NeedsEveryVote(spec.Votequorum):
    def suffices(self, node: Node, members: set[Node]) -> bool:
        return self.total_votes(node, members) >= self.most_votes
