"""Lemmas that make the usual proofs quick, and rules that are broken on purpose."""

from dataclasses import replace

import quorate as q
from quorate.families.common.votequorum import spec
from quorate.families.common.votequorum.cluster import Cluster
from quorate.families.common.votequorum.model import has_own_counts
from quorate.families.common.votequorum.spec import Node
from quorate.system import Lemma, System
from quorate.system.connectives import And, Or


class Majority(spec.Membership):
    """Watches for the first moment with two quorate rings. A proof then counts the votes of two
    sets, and does not read the ring of every node."""

    primary: set[Node] = set()
    """The quorate ring; empty once it has lost a member or its quorum."""
    has_split: bool = False

    def regroup(self, members: set[Node]) -> None:
        self.dissolve(members)
        super().regroup(members)

    def halt(self, nodes: set[Node]) -> None:
        self.dissolve(nodes)
        super().halt(nodes)

    def decide(self, members: set[Node], excused: set[Node]) -> None:
        self.dissolve(members)
        super().decide(members, excused)
        if members & self.quorate:
            self.has_split = self.has_split or bool(self.primary)
            self.primary = set(members)

    def dissolve(self, nodes: set[Node]) -> None:
        if nodes & self.primary:
            self.primary = set()

    def no_split_brain(self) -> bool:
        return not self.has_split

    def deciding(self) -> set[Node]:
        """The nodes that may decide again without counting first."""
        return set(self.primary)

    def wins_tie(self) -> bool:
        return False

    @q.lemma
    def the_primary_ring_has_a_majority(self) -> bool:
        twice, every = 2 * self.votes_of(self.primary), self.votes_of(set(Node))
        has_majority = twice > every or (twice == every and self.wins_tie())
        return not self.has_split and (has_majority or not self.primary)


class MajorityWithCounts(Majority, spec.Counts):
    @q.lemma
    def counts_never_fall(self) -> bool:
        least = spec.more_than_half(self.configured_votes)
        return all(self.expected_votes(n) >= self.configured_votes for n in Node) and all(
            self.needed[n] >= least for n in self.deciding()
        )


class MajorityWithDevice(Majority, spec.MembershipWithDevice, spec.FiftyFifty):
    def wins_tie(self) -> bool:
        return self.primary == self.holder

    def deciding(self) -> set[Node]:
        return self.primary | self.holder

    @q.lemma
    def the_holder_has_half_of_the_nodes(self) -> bool:
        return not self.holder or 2 * len(self.holder) >= len(Node)


class MajorityWithList(Majority, spec.ListBreaksTie):
    def wins_tie(self) -> bool:
        return any(self.rank[n] > 0 for n in self.primary)


def membership_with_lemmas(cluster: Cluster) -> list[type[spec.Membership]]:
    """With the lemmas about majorities if they can hold. Where they cannot, finding that out would
    only delay the search for a counterexample."""
    device, listed = cluster.device, cluster.tie_breaker
    has_one_listed = (
        sum(node.id in listed for node in cluster.nodes if isinstance(listed, tuple)) <= 1
    )
    if (
        cluster.is_two_node
        or cluster.stands_last
        or cluster.starting_votes < cluster.node_votes
        or not cluster.has_provider
        or (device and device.algorithm != "ffsplit")
        or (listed and (isinstance(listed, str) or not has_one_listed or cluster.all_votes % 2))
    ):
        return [spec.Membership]
    extras = {
        MajorityWithCounts: has_own_counts(cluster),
        MajorityWithDevice: device,
        MajorityWithList: listed,
    }
    return [*(lemmas for lemmas, applies in extras.items() if applies), Majority]


def with_survival_lemmas(system: System, faults: int) -> System:
    """Nothing changes before the first fault, so a claim about one fault is inductive."""
    turn, steady = system.variable["turn"], system.variable["steady"]
    is_start = Or(turn.term != turn.sort.literal(0), And(*system.initial))
    lemmas = [Lemma("nothing changes at first", is_start)]
    lemmas += [Lemma("some node stays quorate", steady.term != 0)] if faults == 1 else []
    return replace(system, lemmas=(*system.lemmas, *lemmas))


def likely_split(cluster: Cluster) -> tuple[str, ...]:
    """The actions of a run that splits most clusters with these options. It is tried first."""
    if cluster.stands_last:
        return ("form", "form", "window_ends", "form", "form")
    if cluster.device and cluster.device.algorithm == "lms" and not cluster.waits_for_all:
        three_left = ("crash",) if len(cluster.nodes) > 3 else ()
        return (*three_left, *["form"] * 3, *["poll"] * 3, "form", "poll")
    return ("form",) * 4 if isinstance(cluster.tie_breaker, str) else ()


class StaysQuorate(spec.Votequorum):
    def suffices(self, node: Node, members: set[Node]) -> bool:
        return node in self.quorate or super().suffices(node, members)


class NeedsEveryVote(spec.Votequorum):
    def suffices(self, node: Node, members: set[Node]) -> bool:
        return self.total_votes(node, members) >= self.most_votes
