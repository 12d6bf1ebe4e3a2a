"""When dynamic quorum changes the votes, and to what, as claims say it (rules Q10 to Q14).

The rules compute with sets in bits. Here the table of rule Q12 is written out for every set of
nodes, so this is for small clusters.
"""

from collections.abc import Callable, Iterator, Sequence
from itertools import combinations
from typing import TypeAlias

import z3

from quorate.cluster import DynamicVotes
from quorate.counting.sets import Members, disjoint, meets, some, subset
from quorate.system import Formula
from quorate.system.connectives import And, If, Not, Or
from quorate.windows.membership.claims.claimed_cluster import ClaimedVotes
from quorate.windows.membership.claims.claimed_step import ClaimedStep

_Reading: TypeAlias = Sequence[tuple[Sequence[str], bool]]
"""What one reading of the documentation allows: who votes, and whether the witness does."""


def may_adjust(cluster: ClaimedStep) -> Formula:
    """Members of an island that is not forced accept votes that some reading wants instead of the
    present ones. They are a majority of both (rules Q11, Q16)."""
    side, island = cluster.state.side.term, cluster.chosen_island
    now, then = cluster.counted_by(island), cluster.chosen_votes

    def leads(readings: Sequence[_Reading]) -> Formula:
        wants = [(_allows(cluster, [r], now), _allows(cluster, [r], then)) for r in readings]
        return Or(*(And(Not(before), after) for before, after in wants))

    return And(
        some(side),
        subset(side, island),
        disjoint(island, cluster.forced_nodes),
        _by_the_table(cluster, island, cluster.holds(island), leads),
        *(cluster.majority_of(votes, side, cluster.holds(side)) for votes in (now, then)),
    )


def votes_are_settled(cluster: ClaimedStep) -> Formula:
    """No island has to change its votes."""
    due = [is_due(cluster, island, cluster.holds(island)) for island in cluster.state.islands]
    return Not(Or(*due))


def is_due(cluster: ClaimedStep, members: Members, holds: Formula) -> Formula:
    """By every reading, these members of an island need other votes than it counts."""
    if cluster.state.changing is None:
        return z3.BoolVal(False)
    now = cluster.counted_by(members)
    due = _by_the_table(cluster, members, holds, lambda every: Not(_allows(cluster, every, now)))
    return And(due, disjoint(members, cluster.forced_nodes))


def those_who_stay(cluster: ClaimedStep) -> tuple[Members, Formula]:
    """The island of the chosen node without it, and whether these can hold the witness."""
    state, node = cluster.state, cluster.state.node.term
    island = cluster.island_of(node)
    rest = island & ~node
    return rest, And(state.witness_up, meets(rest, state.paths), subset(state.holder, island))


def hands_over(cluster: ClaimedStep) -> Formula:
    """A node that stops by plan leaves the others the votes that they need (rules Q10, Q14)."""
    (rest, holds), then = those_who_stay(cluster), cluster.chosen_votes
    wanted = _by_the_table(cluster, rest, holds, lambda every: _allows(cluster, every, then))
    return If(is_due(cluster, rest, holds), wanted, then.equal(cluster.counted_by(rest)))


def _by_the_table(
    cluster: ClaimedStep,
    members: Members,
    holds: Formula,
    test: Callable[[Sequence[_Reading]], Formula],
) -> Formula:
    """The readings for these members pass the test. False if too few of them may vote: with a
    witness, three votes are kept (rule Q13)."""
    state = cluster.state
    assert state.changing is not None
    rule, may_vote = state.changing.rule, cluster.may_vote
    least = 1 if state.witness is None else min(2, len(may_vote))
    rows = [
        And(
            members & state.sets.of(may_vote) == state.sets.of(live),
            holds == online,
            test([*_readings(cluster, rule, live, online=online)]),
        )
        for size in range(least, len(may_vote) + 1)
        for live in combinations(may_vote, size)
        for online in (False, True)
    ]
    return Or(*rows)


def _readings(
    cluster: ClaimedStep, rule: DynamicVotes, live: Sequence[str], *, online: bool
) -> Iterator[_Reading]:
    """The row of rule Q12 for these voting nodes and a witness that is `online` or not, and then
    what wsfc.md 2.2 leaves open."""
    even = len(live) % 2 == 0
    if online:
        yield [(live, even or not rule.witness_follows)]
        if len(cluster.may_vote) == 1 < len(cluster.state.names):
            yield [(live, True)]
        return
    zeroed = [name for name in live if name == rule.lower_priority] or live
    yield [([n for n in live if n != one], False) for one in zeroed] if even else [(live, False)]
    if not rule.keeps_odd and len(live) != 2:
        yield [(live, False)]
    if cluster.state.witness is not None and (len(live) == 2 or not rule.witness_follows):
        yield [(live, True)]


def _allows(cluster: ClaimedStep, readings: Sequence[_Reading], votes: ClaimedVotes) -> Formula:
    allowed = [
        ClaimedVotes(cluster.state.sets.of(voters), z3.BoolVal(witness))
        for reading in readings
        for voters, witness in reading
    ]
    return Or(*map(votes.equal, allowed))
