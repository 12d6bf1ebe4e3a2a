"""When dynamic quorum changes the votes, and which version each node has, as claims say it."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from itertools import combinations, product
from typing import NamedTuple, assert_never

import z3

from quorate.families.windows.config import DynamicVotes
from quorate.families.windows.membership.claims.claimed_cluster import ClaimedVotes
from quorate.families.windows.membership.dynamic_votes import Changing, Earlier, Ranks
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.system import Always, Formula, Term
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import Members, disjoint, has, meets, some, subset

from .claimed_step import ClaimedStep, claimed_step

# When dynamic quorum changes the votes, and to what, as claims say it (rules Q10 to Q14).
#
# The rules compute with sets in bits. Here the table of rule Q12 is written out for every set of
# nodes, so this is for small clusters.


type _Reading = Sequence[tuple[Sequence[str], bool]]
"""What one reading of the documentation allows: who votes, and whether the witness does."""


def may_adjust(cluster: ClaimedStep) -> Formula:
    """Members of a partition that is not forced accept votes that some reading wants instead of the
    present ones. They are a majority of both (rules Q11, Q16)."""
    side, partition = cluster.state.side.term, cluster.chosen_partition
    now, then = cluster.counted_by(partition), cluster.chosen_votes

    def leads(readings: Sequence[_Reading]) -> Formula:
        wants = [(_allows(cluster, [r], now), _allows(cluster, [r], then)) for r in readings]
        return Or(*(And(Not(before), after) for before, after in wants))

    return And(
        some(side),
        subset(side, partition),
        disjoint(partition, cluster.forced_nodes),
        _by_the_table(cluster, partition, cluster.holds(partition), leads),
        *(cluster.majority_of(votes, side, cluster.holds(side)) for votes in (now, then)),
    )


def votes_are_settled(cluster: ClaimedStep) -> Formula:
    """No partition has to change its votes."""
    due = [
        is_due(cluster, partition, cluster.holds(partition))
        for partition in cluster.state.partitions
    ]
    return Not(Or(*due))


def is_due(cluster: ClaimedStep, members: Members, holds: Formula) -> Formula:
    """Whether, by every reading, these members need votes other than their partition counts."""
    if cluster.state.changing is None:
        return z3.BoolVal(False)
    now = cluster.counted_by(members)
    due = _by_the_table(cluster, members, holds, lambda every: Not(_allows(cluster, every, now)))
    return And(due, disjoint(members, cluster.forced_nodes))


def those_who_stay(cluster: ClaimedStep) -> tuple[Members, Formula]:
    """The partition of the chosen node without it, and whether these can hold the witness."""
    state, node = cluster.state, cluster.state.node.term
    partition = cluster.partition_of(node)
    rest = partition & ~node
    return rest, And(state.witness_up, meets(rest, state.paths), subset(state.holder, partition))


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
    zeroed = rule.first_to_lose(live)
    yield (
        [([n for n in live if n != without_vote], False) for without_vote in zeroed]
        if even
        else [(live, False)]
    )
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


# Which version of the configuration each node has under dynamic quorum, as claims say it.
#
# The rules keep sets of nodes with newer versions. Here each copy has an age, and a step gives one
# copy to some nodes. A model that forgot an old version would miss the cluster that forms from it.


_AGE = z3.BitVecSort(5)
"""Enough for fourteen nodes."""


class _Copy(NamedTuple):
    """A version and its votes. The latest has the `age` 2. Ages of stored versions are even, which
    leaves room for a new one."""

    age: Term
    votes: ClaimedVotes

    def unless(self, condition: Formula, other: _Copy) -> _Copy:
        age = If(condition, other.age, self.age)
        return _Copy(age, self.votes.unless(condition, other.votes))


def versions_are_ordered(model: Membership) -> Always:
    """The property that versions are ordered. Of two different versions one is newer, equal
    versions have equal votes, and by each some node votes. The claims about steps take this for
    granted."""
    return Always("versions-are-ordered", And(*ordered(claimed_step(model))))


def ordered(cluster: ClaimedStep) -> Iterator[Formula]:
    """What `versions_are_ordered` says; nothing unless the model keeps each node's version."""
    ranks = cluster.state.ranks
    if ranks is None:
        return
    copies = _copies(cluster, ranks)
    for (i, mine), (j, yours) in product(enumerate(copies), repeat=2):
        yield has(ranks.newer[i].term, j) == z3.ULT(yours.age, mine.age)
    for mine, yours in product([_latest(cluster), *copies], copies):
        yield z3.Implies(mine.age == yours.age, mine.votes.equal(yours.votes))
    yield from (some(copy.votes.voters) for copy in (_latest(cluster), *copies))
    yield from (some(ballot.voters.term) for ballot in ranks.counted)


def has_votes_to_form(cluster: ClaimedStep, holds: Formula) -> Formula:
    """The chosen nodes are a majority by the newest version that they have or read. Without force,
    no version but the latest is ever enough."""
    side, changing = cluster.state.side.term, cluster.state.changing
    match changing.history if changing is not None else None:
        case None:
            return cluster.majority(side, holds)
        case Earlier():
            return And(cluster.forms_current, cluster.majority(side, holds))
        case Ranks() as ranks:
            return cluster.majority_of(_found(cluster, ranks).votes, side, holds)
        case other:
            assert_never(other)


def history_after(cluster: ClaimedStep) -> Mapping[ActionLabel, Formula]:
    """For each step, the versions and votes after it; empty with static votes."""
    changing = cluster.state.changing
    if changing is None:
        return {}
    return {label: And(*_history_after(cluster, changing, label)) for label in ActionLabel}


class _Change(NamedTuple):
    """If it `happens`, `acceptors` of an `partition` store a new version with these `votes`."""

    happens: Formula
    partition: Members
    acceptors: Members
    votes: ClaimedVotes


def _change(cluster: ClaimedStep, label: ActionLabel) -> _Change:
    state, chosen, then = cluster.state, cluster.chosen_partition, cluster.chosen_votes
    side, own, always = state.side.term, cluster.partition_of(state.node.term), z3.BoolVal(True)
    if label is ActionLabel.PLANNED_STOP:
        return _Change(is_due(cluster, *those_who_stay(cluster)), own, own, then)
    made = {
        ActionLabel.COMMIT: _Change(always, chosen, side, cluster.counted_by(chosen)),
        ActionLabel.ADJUST_VOTES: _Change(always, chosen, side, then),
    }
    nobody = state.sets.nothing
    return made.get(label, _Change(z3.BoolVal(False), nobody, nobody, _latest(cluster).votes))


def _history_after(
    cluster: ClaimedStep, changing: Changing, label: ActionLabel
) -> Iterator[Formula]:
    state, change = cluster.state, _change(cluster, label)
    is_latest = And(change.happens, meets(change.partition, state.current))
    yield z3.Implies(is_latest, state.current_variable.next == change.acceptors)
    if label is not ActionLabel.FORCE:
        latest = _latest(cluster).votes
        yield cluster.votes_after(latest).equal(latest.unless(is_latest, change.votes))
    match changing.history:
        case Earlier() as earlier:
            yield from _remembered(cluster, earlier, change)
        case Ranks() as ranks:
            yield from _passed_on(cluster, ranks, label, change)
        case other:
            assert_never(other)


def _remembered(cluster: ClaimedStep, earlier: Earlier, change: _Change) -> Iterator[Formula]:
    """A change may make the version that it replaces the remembered one. Whoever has the latest
    after a step has a newer one than that; all others keep what they have."""
    state, current = cluster.state, cluster.state.current_variable
    # Only steps that may commit have this choice.
    may_commit = not z3.is_false(change.happens)
    anew = And(change.happens, earlier.remember.term) if may_commit else change.happens
    old = ClaimedVotes.of(earlier.ballot)
    yield cluster.votes_after(old).equal(old.unless(anew, _latest(cluster).votes))
    stores = [(current, earlier.stored, earlier.newer)]
    if state.witness is not None and earlier.on_witness is not None:
        stores.append((state.witness.current, earlier.on_witness.stored, earlier.on_witness.newer))
    for latest, stored, newer in stores:
        yield stored.next == If(anew, latest.term, stored.term) & ~latest.next
        yield newer.next == If(anew, latest.next, newer.term | latest.next)


def _passed_on(
    cluster: ClaimedStep, ranks: Ranks, label: ActionLabel, change: _Change
) -> Iterator[Formula]:
    """Some nodes receive one version, and all others keep theirs. If it is new to their partition,
    that counts its votes from then on, even after these nodes have left."""
    takers, given = _received(cluster, ranks, label)
    made = _Copy(_newest(cluster, ranks, change.partition).age - 1, change.votes)
    takers = If(change.happens, change.acceptors, takers)
    given = given.unless(change.happens, made)
    before = _copies(cluster, ranks)
    after = [copy.unless(has(takers, place), given) for place, copy in enumerate(before)]
    for old, new in zip(before, after, strict=True):
        yield cluster.votes_after(old.votes).equal(new.votes)
    for (i, mine), (j, yours) in product(enumerate(after), repeat=2):
        yield has(ranks.newer[i].next, j) == z3.ULT(yours.age, mine.age)
    is_handed_on = label in {ActionLabel.JOIN, ActionLabel.CATCH_UP}
    for partition, ballot in zip(cluster.state.partition_variables, ranks.counted, strict=True):
        now = ClaimedVotes.of(ballot)
        then = cluster.votes_after(now)
        is_new = And(not is_handed_on, meets(partition.next, takers))
        votes = cluster.counted_by(partition.next).unless(is_new, given.votes)
        yield z3.Implies(some(partition.next), then.equal(votes))
        yield Or(some(partition.term | partition.next), then.equal(now))


def _received(cluster: ClaimedStep, ranks: Ranks, label: ActionLabel) -> tuple[Members, _Copy]:
    """Who receives which version in a step that commits nothing (rules Q4, Q5, Q15). In steps that
    are not listed, a node can only read the latest from the witness."""
    state, node = cluster.state, cluster.state.node.term
    received = {
        ActionLabel.FORM: (state.side.term, _found(cluster, ranks)),
        ActionLabel.JOIN: (node, _newest(cluster, ranks, cluster.chosen_partition)),
        ActionLabel.CATCH_UP: (node, _newest(cluster, ranks, cluster.partition_of(node))),
        ActionLabel.FORCE: (node, _Copy(_AGE.cast(0), _newest(cluster, ranks, node).votes)),
    }
    return received.get(label, (state.current_variable.next, _latest(cluster)))


def _found(cluster: ClaimedStep, ranks: Ranks) -> _Copy:
    own = _newest(cluster, ranks, cluster.state.side.term)
    return own.unless(cluster.forms_current, _latest(cluster))


def _latest(cluster: ClaimedStep) -> _Copy:
    assert cluster.state.changing is not None
    return _Copy(_AGE.cast(2), ClaimedVotes.of(cluster.state.changing.ballot))


def _newest(cluster: ClaimedStep, ranks: Ranks, nodes: Members) -> _Copy:
    """requires: there are `nodes`."""
    newest = _latest(cluster)
    for place, copy in enumerate(_copies(cluster, ranks)):
        is_newest = And(has(nodes, place), subset(nodes, ~ranks.newer[place].term))
        newest = newest.unless(is_newest, copy)
    return newest


def _copies(cluster: ClaimedStep, ranks: Ranks) -> list[_Copy]:
    """What each node has stored."""
    state, nothing, two = cluster.state, _AGE.cast(0), _AGE.cast(2)
    voting = state.sets.nothing if ranks.witness_votes is None else ranks.witness_votes.term
    copies = []
    for place, (stored, newer) in enumerate(zip(ranks.stored, ranks.newer, strict=True)):
        ahead = (If(has(newer.term, other), two, nothing) for other in range(len(state.names)))
        age = If(has(state.current, place), two, sum(ahead, _AGE.cast(4)))
        copies.append(_Copy(age, ClaimedVotes(stored.term, has(voting, place))))
    return copies
