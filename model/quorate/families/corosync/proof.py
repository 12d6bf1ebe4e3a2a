"""Lemmas and known runs that make the usual answers quick, and rules that are broken on purpose."""

from collections.abc import Collection, Sequence
from dataclasses import replace

import z3

import quorate as q
from quorate.families.corosync import spec
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.model import has_own_counts
from quorate.families.corosync.spec import Node
from quorate.families.corosync.what_if.steps import Event
from quorate.system import Enumeration, Lemma, State, System, Term
from quorate.system.connectives import And, Or, replaced
from quorate.system.terms import constants


class Watched(spec.Membership):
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


class Majority(Watched):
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


class OneWinner(Watched, spec.MembershipWithDevice, spec.LastManDevice):
    """lms with wait_for_all: only the parts of the quorate ring compete, and they all ask while
    corosync-qnetd sees the same rings."""

    @q.lemma
    def rings_do_not_overlap(self) -> bool:
        intact = self.running - self.gathering
        return all(
            n in self.ring[n]
            and self.ring[n] <= intact
            and (n not in self.polling or self.ring[n] <= self.polling)
            and all(self.ring[m] == self.ring[n] for m in self.ring[n])
            for n in intact
        )

    @q.lemma
    def stopped_nodes_have_no_ring(self) -> bool:
        return not any(self.ring[n] for n in set(Node) - self.running)

    @q.lemma
    def the_primary_ring_is_intact(self) -> bool:
        return (
            not self.has_split
            and self.primary | self.quorate <= self.running
            and not self.primary & self.gathering
            and all(self.ring[n] == self.primary for n in self.primary)
        )

    @q.lemma
    def other_quorate_nodes_have_yet_to_ask(self) -> bool:
        return all(
            n in self.polling and not self.ring[n] & self.voted
            for n in self.quorate - self.primary - self.gathering
        )

    @q.lemma
    def the_primary_ring_wins_while_they_ask(self) -> bool:
        return (not self.answering or bool(self.polling and not self.gathering)) and (
            not self.primary
            or self.quorate <= self.primary
            or (
                self.answering
                and not self.primary & self.polling
                and bool(self.winners(self.primary))
            )
        )


def has_one_winner(cluster: Cluster) -> bool:
    """Whether the lemmas of `OneWinner` can hold."""
    device = cluster.device
    is_lms = device is not None and device.algorithm == "lms" and device.votes is None
    return is_lms and cluster.waits_for_all and cluster.has_provider


class AtMostTwoRings(spec.QDevice):
    """The same rules where all running nodes outside a ring are one ring. A proof then need not
    read the ring of every node."""

    def is_ring(self, nodes: set[Node]) -> bool:
        return nodes <= self.running

    def largest_rings(self, clients: set[Node]) -> tuple[int, bool]:
        return len(clients), True


DIVIDING = frozenset({"isolation", "partition", "site", "risk"})
"""The faults that can leave several rings."""


def has_at_most_two_rings(faults: Sequence[Collection[str]]) -> bool:
    return sum(not DIVIDING.isdisjoint(kinds) for kinds in faults) <= 1


def _ties_are_open(cluster: Cluster) -> bool:
    """Whether auto_tie_breaker can favour other rings than the exact half with one fixed node."""
    listed = cluster.tie_breaker
    if not listed:
        return False
    if isinstance(listed, str):
        return True
    return sum(node.id in listed for node in cluster.nodes) > 1 or cluster.all_votes % 2 == 1


def membership_with_lemmas(cluster: Cluster) -> list[type[spec.Membership]]:
    """The membership spec classes, with the lemmas about majorities if they can hold. Where they
    cannot, finding that out would only delay the search for a counterexample."""
    device, listed = cluster.device, cluster.tie_breaker
    needs_no_majority = cluster.is_two_node or cluster.stands_last or not cluster.has_provider
    expects_too_few = cluster.starting_votes < cluster.node_votes
    has_other_device = device is not None and device.algorithm != "ffsplit"
    if needs_no_majority or expects_too_few or has_other_device or _ties_are_open(cluster):
        return [spec.Membership]
    extras = {
        MajorityWithCounts: has_own_counts(cluster),
        MajorityWithDevice: device,
        MajorityWithList: listed,
    }
    return [*(lemmas for lemmas, applies in extras.items() if applies), Majority]


def with_faults(system: System, faults: Sequence[Collection[str]]) -> System:
    """The system of `spec.Survival` in which each fault has one of these kinds. Nothing changes
    before the first fault, so a claim about one fault is inductive."""
    turn, steady, fail = system.variable["turn"], system.variable["steady"], system.action["fail"]
    kind = fail.inputs[0]
    assert isinstance(kind.sort, Enumeration)
    is_allowed = Or(
        *(
            And(turn.term == turn.sort.literal(number), kind.term == kind.sort.literal(code))
            for number, kinds in enumerate(faults)
            for code, name in enumerate(kind.sort.names)
            if name in kinds
        )
    )
    actions = (
        replace(fail, guard=(is_allowed, *fail.guard)) if action is fail else action
        for action in system.actions
    )
    read = _read_for(system, "steady")
    start = (part for part in system.initial if not read.isdisjoint(constants(part)))
    is_start = Or(turn.term != turn.sort.literal(0), And(*start))
    lemmas = [Lemma("nothing changes at first", is_start)]
    if len(faults) == 1:
        lemmas.append(Lemma("some node stays quorate", steady.term != 0))
    return replace(system, actions=tuple(actions), lemmas=(*system.lemmas, *lemmas))


def from_start(system: System, start: State, kind: str) -> System:
    """The same system, if its only step is one fault of this kind from its only initial state.
    With their values in place, a proof counts few sets."""
    (fail,) = system.actions
    chosen = fail.inputs[0]
    assert isinstance(chosen.sort, Enumeration)
    values = [
        (variable.term, variable.sort.literal(start[variable.name]))
        for variable in system.variables
    ]
    values.append((chosen.term, chosen.sort.literal(chosen.sort.names.index(kind))))

    def simplified(term: Term) -> Term:
        return z3.simplify(replaced(term, values))

    guard = (*(term == value for term, value in values), *map(simplified, fail.guard))
    updates = {name: simplified(term) for name, term in fail.updates.items()}
    return replace(system, actions=(replace(fail, guard=guard, updates=updates),))


def _read_for(system: System, variable: str) -> frozenset[str]:
    """What the guards read, and what the variable depends on."""
    read = frozenset({variable}).union(*(part for a in system.actions for part in a.guard_reads))
    while (more := read.union(*(action.reads_after(read) for action in system.actions))) != read:
        read = more
    return read


def likely_run(cluster: Cluster) -> list[Event]:
    """A plain way to split a cluster with these options; for others, to divide it."""
    device, tie_breaker = cluster.device, cluster.tie_breaker
    favourite = device.tie_breaker if device else tie_breaker
    ids = favourite if isinstance(favourite, tuple) else ()
    in_order = sorted(
        reversed(cluster.nodes) if favourite == "highest" else cluster.nodes,
        key=lambda n: ids.index(n.id) if n.id in ids else len(ids) + (str(n.id) != favourite),
    )
    nodes, half = [node.name for node in in_order], len(in_order) // 2

    def each(action: str, *rings: Sequence[str]) -> list[Event]:
        return [(action, frozenset(ring)) for ring in rings if ring]

    def split(at: int) -> list[Event]:
        return each("form", nodes[:at], nodes[at:])

    if cluster.is_two_node or len(nodes) < 3:
        return split(1)
    if cluster.starting_votes < min(cluster.node_votes, 2 * half) and not device:
        restarts = each("start", *([node] for node in nodes))
        return [*each("crash", nodes), *restarts, *split(half)]
    if cluster.stands_last and len(nodes) >= 4:
        window = each("window_ends", nodes[:1])
        return [*split(cluster.quorum), *window, *split(cluster.quorum // 2 + 1)]
    if tie_breaker and len(nodes) % 2:
        return [*split(-1), *split(half)]
    if tie_breaker:
        return [*split(1), *each("form", nodes[1 : half + 1], [nodes[0], *nodes[half + 1 :]])]
    if device and device.algorithm == "lms" and not cluster.waits_for_all:
        # The first node wins the tie between the two halves of the others.
        size = (len(nodes) - 1) // 2
        left, right, odd = nodes[1 : size + 1], nodes[size + 1 :][:size], nodes[2 * size + 1 :]
        return [
            *each("crash", odd),
            *each("form", nodes[:1], left, right),
            *each("poll", nodes[:1], left, right),
            *each("form", left + right),
            *each("poll", left + right),
        ]
    return split(1)


def likely_split(cluster: Cluster) -> tuple[str, ...]:
    """The actions of `likely_run`, if it does more than divide the cluster."""
    actions = tuple(action for action, _ in likely_run(cluster))
    return actions if len(actions) > 2 else ()


class StaysQuorate(spec.Votequorum):
    def suffices(self, node: Node, members: set[Node]) -> bool:
        return node in self.quorate or super().suffices(node, members)


class NeedsEveryVote(spec.Votequorum):
    """Quorum needs every vote."""

    def suffices(self, node: Node, members: set[Node]) -> bool:
        return self.total_votes(node, members) >= self.most_votes
