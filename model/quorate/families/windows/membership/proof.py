"""What helps to prove claims about membership. Nothing here is trusted, or changes a run.

Lemmas are proved or dropped. Instances of theorems tell a solver about votes, which it does not
count (`system/counting/votes.py`). Suggested inputs help proofs of progress.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import combinations
from typing import assert_never

import z3

from quorate.families.windows.config import WayOfIsolated
from quorate.families.windows.membership.assumptions import UNLIMITED, CommittedBy
from quorate.families.windows.membership.dynamic_votes import Changing, Earlier
from quorate.families.windows.membership.halves import may_be_halved
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.rules import dynamic_quorum, forced_quorum
from quorate.families.windows.membership.rules.dynamic_quorum import Leaving
from quorate.families.windows.membership.rules.quorum import Quorum
from quorate.families.windows.membership.rules.regroup import reader
from quorate.families.windows.membership.rules.spec import may_join
from quorate.families.windows.membership.rules.step import (
    MembershipAction,
    Regrouping,
    chosen_members,
    winner,
)
from quorate.families.windows.membership.rules.versions import votes_at, votes_of
from quorate.families.windows.membership.rules.witness import may_be_reached
from quorate.families.windows.membership.state import MembershipState, SpecState, Spent
from quorate.system import Action, Formula, Instance, Lemma, Term
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import (
    Members,
    at_most_one,
    disjoint,
    empty,
    lowest,
    meets,
    one,
    some,
    subset,
)
from quorate.system.counting.unary import marks_are, marks_of
from quorate.system.counting.votes import Votes, number, total

# Why quorum works, in the order of the argument.


def lemmas(state: MembershipState, quorum: Quorum) -> Iterator[Lemma]:
    yield from running_lemmas(state, quorum)
    spent = state.spent
    if state.forced_marks is not None:
        yield from _force_lemmas(state, quorum)
    elif state.assumptions.whom and spent is not None:
        # The configuration does not change, so it does not matter who has the newest one.
        yield from _at(1, _named_lemmas(state, spent))
    else:
        # If the configuration changes, who continues after a fault depends on who has the newest
        # one. With dynamic quorum, so does who has a majority.
        versions, budgets = (1, 2) if state.assumptions.commits else (2, 1)
        yield from _at(0 if state.changing else versions, version_lemmas(state, quorum))
        if spent is not None and state.changing is not None:
            yield from _at(budgets, _lasting_lemmas(state, quorum, state.changing, spent))
        elif spent is not None:
            yield from _at(budgets, _budget_lemmas(state, quorum, spent))


def running_lemmas(state: SpecState, quorum: Quorum) -> Iterator[Lemma]:
    yield Lemma("only nodes that are up run", subset(state.running, state.up))
    held = some(state.holder) if state.witness is not None else z3.BoolVal(False)
    if state.forced_marks is None:
        first, *others = state.partitions
        counted = quorum.by(state.in_force)
        yield Lemma("one island runs", And(*(empty(partition) for partition in others)))
        yield Lemma(
            "what runs has a majority", z3.Implies(some(first), counted.majority(first, held))
        )
    if state.witness is not None:
        yield Lemma(
            "who holds the witness runs and reaches it",
            And(
                subset(state.holder, state.running & state.paths),
                z3.Implies(held, state.witness_up),
            ),
        )
        yield Lemma("only nodes with a cable reach the witness", subset(state.paths, state.cabled))


def _at(stage: int, added: Iterator[Lemma]) -> Iterator[Lemma]:
    """The same lemmas, in a later stage."""
    return (replace(lemma, stage=stage) for lemma in added)


def version_lemmas(state: SpecState, quorum: Quorum) -> Iterator[Lemma]:
    """Lemmas about configuration versions. Two majorities intersect. So a partition with a majority
    finds the newest configuration among its nodes or on the witness."""
    first, quorum = state.partitions[0], quorum.by(state.in_force)
    yield Lemma(
        "what runs knows the latest configuration",
        Or(empty(first), meets(first, state.current)),
    )
    yield Lemma(
        "the latest configuration is stored by a majority",
        quorum.majority(state.current, state.witness_current),
    )
    if state.assumptions.committed_by is CommittedBy.ALL:
        yield Lemma("all that run know it", subset(state.running, state.current))
    if state.witness is not None:
        yield Lemma(
            "who holds the witness knows what it remembers",
            Or(
                empty(state.holder),
                state.witness_current == subset(state.holder, state.current),
            ),
        )
    if state.earlier is not None and state.in_force is not None:
        yield from _remembered_lemmas(state, quorum, state.earlier, state.in_force.voters)


def _remembered_lemmas(
    state: SpecState, quorum: Quorum, earlier: Earlier, voters: Members
) -> Iterator[Lemma]:
    """The nodes that replaced a version had a majority of its votes, so no cluster can form from it
    any more."""
    yield Lemma("some node votes", quorum.configured.of(voters) >= 1)
    newer, on_witness = earlier.newer.term, earlier.witness_newer
    yield Lemma(
        "a majority has newer versions than one that was replaced",
        quorum.by(earlier.in_force).majority(newer, on_witness),
    )
    yield Lemma(
        "what was replaced is not the latest",
        And(
            subset(state.current, newer),
            z3.Implies(state.witness_current, on_witness),
            disjoint(earlier.stored.term, newer),
            Not(And(earlier.witness_stored, on_witness)),
        ),
    )


def _forced_only_without_majority(state: MembershipState, quorum: Quorum) -> Formula:
    """A partition counts as forced only while it runs without a majority (rules Q15, Q16)."""
    kept = [
        Or(
            Not(forced),
            And(some(partition), Not(_counted(state, quorum, place))),
        )
        for place, (forced, partition) in enumerate(
            zip(state.forced, state.partitions, strict=True)
        )
    ]
    return And(*kept)


def _counted(state: MembershipState, quorum: Quorum, place: int) -> Formula:
    """The partition with this number has a majority that ends the forced state."""
    partition = state.partitions[place]
    return forced_quorum.ends(
        state, quorum, votes_at(state, place), partition, state.holds(partition)
    )


def _force_lemmas(state: MembershipState, quorum: Quorum) -> Iterator[Lemma]:
    """What remains of the argument if the operator may force quorum."""
    pairs = combinations(state.partitions, 2)
    yield Lemma("no node is in two islands", And(*(disjoint(*pair) for pair in pairs)))
    yield Lemma("who is forced has no majority", _forced_only_without_majority(state, quorum))
    known = state.authoritative
    whole = [
        Or(subset(partition, known), disjoint(partition, known)) for partition in state.partitions
    ]
    yield Lemma("an island has what was forced as a whole or not at all", And(*whole))
    latest, ranks = state.in_force, state.ranks
    if latest is not None and ranks is not None:
        counted = [
            Or(
                disjoint(partition, state.current),
                And(
                    ballot.in_force.voters == latest.voters,
                    ballot.in_force.witness == latest.witness,
                ),
            )
            for partition, ballot in zip(state.partitions, ranks.counted, strict=True)
        ]
        yield Lemma("who has the latest configuration counts its votes", And(*counted))
    yield Lemma("the latest configuration was not overruled", subset(state.current, known))
    if state.assumptions.prevents:
        yield Lemma("all that run have what was forced", subset(state.running, known))
        yield Lemma("who has not is prevented from forming", subset(~known, state.prevented))


def _budget_lemmas(state: MembershipState, quorum: Quorum, spent: Spent) -> Iterator[Lemma]:
    """What remains after a limited number of faults, for claims about survival."""
    counters = {label: counter.term for label, counter in spent.counters.items()}
    yield Lemma(
        "nothing changes before the first fault",
        z3.Implies(And(*(term == 0 for term in counters.values())), _untouched(state)),
    )
    marks = [mark for label in TAKE_A_NODE for mark in _marks_of(counters, label)]
    if marks:
        yield Lemma(
            "each crash or isolation takes one node",
            quorum.votes.size(~state.running) <= total(marks),
        )
    if state.isolated_variable is not None:
        yield Lemma("nobody runs who is cut off", disjoint(state.running, state.isolated))
    if ActionLabel.SITE_FAILURE in counters:
        yield from _site_lemmas(state, quorum, counters[ActionLabel.SITE_FAILURE])
    yield Lemma("the cluster runs", some(state.running))
    if state.assumptions.at_most is not UNLIMITED:
        every = [mark for term in counters.values() for mark in marks_of(term)]
        yield Lemma("no more faults than there may be", total(every) <= state.assumptions.at_most)
        yield from _witness_lemmas(state, counters)
    else:
        yield from _spared_witness_lemmas(state)


def _site_lemmas(state: MembershipState, quorum: Quorum, spent: Term) -> Iterator[Lemma]:
    site = state.cluster.site_of_witness
    blocks = [state.sets.of(block) for block in quorum.votes.blocks]
    down = [disjoint(block, state.up) for block in blocks]
    yield Lemma(
        "a site runs as a whole or is down as a whole",
        And(
            *(
                Or(subset(block, state.running), gone)
                for block, gone in zip(blocks, down, strict=True)
            )
        ),
    )
    inside = state.cluster.nodes_in(site) if site is not None else ()
    if inside:
        gone = disjoint(state.sets.of(inside), state.up)
        yield Lemma("the witness works while its site does", Or(state.witness_up, gone))
    elif site is not None:
        down.append(Not(state.witness_up))
    yield Lemma(
        "each site that is down has failed",
        total([number(gone) for gone in down]) <= total(marks_of(spent)),
    )
    if state.witness is not None:
        held = Or(Not(state.witness_up), some(state.holder))
        yield Lemma("a working witness is held", held)


def _marks_of(counters: Mapping[ActionLabel, Term], label: ActionLabel) -> list[Term]:
    return marks_of(counters[label]) if label in counters else []


# What is left of a cluster after faults whose targets are named. Since the lost parts are known,
# nothing has to be counted.


def _named_lemmas(state: MembershipState, spent: Spent) -> Iterator[Lemma]:
    """Lemmas that say which nodes are up after each fault, and that the votes are unchanged."""
    stages = range(len(state.assumptions.in_order) + 1)
    known = Or(*(_after(state, spent, place) for place in stages))
    yield Lemma("who is gone is known", known, written_out=True)
    for as_at_first in dynamic_quorum.initial(state):
        yield Lemma("no vote changes", as_at_first, written_out=True)
    if state.witness is not None:
        reached = And(state.witness_up, some(state.running & state.paths))
        yield Lemma("who reaches the witness has it held", z3.Implies(reached, some(state.holder)))


def _after(state: MembershipState, spent: Spent, place: int) -> Formula:
    """The formula for what is left after this many faults. Which side continues after a cut is
    open."""
    assumed, witness = state.assumptions, state.cluster.witness
    happened = list(zip(assumed.in_order[:place], assumed.whom, strict=False))
    labels = [label for label, _ in happened]

    def affected(fault: ActionLabel) -> set[str]:
        return {name for label, whom in happened if label is fault for name in whom[0]}

    sites = affected(ActionLabel.SITE_FAILURE)
    inside = {node.name for node in state.cluster.nodes if node.site in sites}
    gone = affected(ActionLabel.CRASH) | inside
    up = ~state.sets.of(gone)
    parts = [marks_are(c.term, labels.count(label)) for label, c in spent.counters.items()]
    parts.append(state.up == up)
    if witness is not None:
        works = (
            ActionLabel.WITNESS_FAILURE not in labels and state.cluster.site_of_witness not in sites
        )
        works = works and witness.on_node not in gone
        paths = may_be_reached(state) & ~state.sets.of(affected(ActionLabel.PATH_FAILURE))
        parts += [state.witness_up == z3.BoolVal(works), state.paths == paths]
    if _CUTS.isdisjoint(labels):
        parts.append(state.partitions[0] == state.first_members & up)
    return And(*parts)


_CUTS = frozenset({ActionLabel.PARTITION, ActionLabel.LINK_FAILURE})


# Why a cluster with dynamic quorum survives several faults, one after another (rules Q10 to Q14).
# Before each fault, the votes have been adjusted, so every node with a vote runs. A fault takes
# down at most one of them, and if there are three or more votes, the rest is a majority.


_COUNTED_EXACTLY = 8
"""Up to this many nodes, a proof about faults in a row can afford to count the votes."""


def _untouched(state: MembershipState) -> Formula:
    """The formula that all nodes run and the witness is held and connected, as at the start."""
    parts = [state.up == state.sets.everything, state.partitions[0] == state.first_members]
    if state.witness is not None:
        parts += [state.witness_up, state.paths == state.cabled, one(state.holder)]
    return And(*parts)


def _lasting_lemmas(
    state: MembershipState, quorum: Quorum, changing: Changing, spent: Spent
) -> Iterator[Lemma]:
    """What remains after a limited number of faults."""
    running, voters = state.running, changing.ballot.voters.term
    counters = {label: counter.term for label, counter in spent.counters.items()}
    match [*counters.items()]:
        case [((ActionLabel.SITE_FAILURE | ActionLabel.PARTITION), failed)] if (
            len(marks_of(failed)) == 1
        ):
            yield from _lemmas_of_one_large_fault(state, failed)
            return
    yield Lemma(
        "nothing changes before the first fault",
        z3.Implies(And(*(term == 0 for term in counters.values())), _untouched(state)),
    )
    marks = [*marks_of(counters[label]) for label in TAKE_A_NODE if label in counters]
    every = [mark for term in counters.values() for mark in marks_of(term)]
    most, few = state.assumptions.at_most, state.witness is not None and _leaves_at_most(2, state)

    def while_one_may_follow(kept: Formula) -> Formula:
        """The lemma, unless the last fault has already happened: one of the last two voters then
        goes on alone, even if other nodes run."""
        return Or(kept, total(every) >= most) if few and most is not UNLIMITED else kept

    yield Lemma(
        "each crash or isolation takes one node",
        while_one_may_follow(quorum.votes.size(~running) <= total(marks)),
    )
    heaviest, votes = max(quorum.votes.weights), quorum.votes.votes
    yield Lemma("all that run vote, but one", votes(running) <= votes(voters) + heaviest)
    if state.assumptions.votes_follow:
        yield Lemma("at most one that votes has left", at_most_one(voters & ~running))
        if few:
            for lemma in _lemmas_of_few(state, quorum, changing):
                yield replace(lemma, formula=while_one_may_follow(lemma.formula))
    else:
        left = votes(voters) <= votes(voters & running) + heaviest * total(marks)
        yield Lemma("each crash costs a vote at most", left)
        everyone = state.sets.everything
        yield Lemma("all vote, but one", votes(everyone) <= votes(voters) + heaviest)
    if state.isolated_variable is not None:
        yield Lemma("nobody runs who is cut off", disjoint(running, state.isolated))
    # The theorems miss some cases in which few votes are left and the witness does not count.
    in_a_row = most is UNLIMITED and len(every) > 1 and state.assumptions.votes_follow
    counted = in_a_row and len(state.names) <= _COUNTED_EXACTLY
    yield Lemma("the cluster runs", some(running), written_out=counted)
    yield from _witness_lemmas(state, counters)
    if most is not UNLIMITED:
        yield Lemma("no more faults than there may be", total(every) <= most)


def _lemmas_of_one_large_fault(state: MembershipState, failed: Term) -> Iterator[Lemma]:
    """A site failure or a partition takes any number of votes away at once, so these have to be
    known exactly. They are until then, and nothing fails afterwards."""
    first = And(_untouched(state), *dynamic_quorum.initial(state))
    yield Lemma("nothing changes before the fault", Or(failed != 0, first))
    known = state.current == state.sets.everything
    yield Lemma("everybody knows the configuration before the fault", Or(failed != 0, known))
    yield Lemma("the cluster runs", some(state.running))


def _lemmas_of_few(state: MembershipState, quorum: Quorum, changing: Changing) -> Iterator[Lemma]:
    """Lemmas for the case that only two nodes with a vote may remain, beside a witness."""
    voters = changing.ballot.voters.term
    yield Lemma(
        "only nodes that may vote do",
        subset(voters, state.sets.everything & state.may_vote),
    )
    yield Lemma(
        "all that run and may vote do beside a witness",
        Or(empty(state.holder), subset(state.running & state.may_vote, voters)),
    )
    # Either may fail, and the other goes on with the witness (rule Q13).
    known = Or(quorum.votes.votes(voters) > 2, subset(voters, state.current))
    yield Lemma("of two that vote both know the latest configuration", known)


TAKE_A_NODE = (
    ActionLabel.CRASH,
    ActionLabel.ISOLATION,
    ActionLabel.PLANNED_STOP,
    ActionLabel.LINK_FAILURE,
)
"""The faults that cost a partition one node."""


def _leaves_at_most(number: int, state: MembershipState) -> bool:
    """Whether the faults may leave at most `number` nodes with a vote before the last of them
    happens."""
    spent, together = state.spent, state.assumptions.at_most
    if spent is None:
        return False
    counters = spent.counters
    most = sum(len(marks_of(counters[label].term)) for label in TAKE_A_NODE if label in counters)
    if together is not UNLIMITED:
        most = min(most, together)
    return sum(1 for votes in state.cluster.votes.nodes.values() if votes) - most < number


# What faults leave of the witness.


def _witness_lemmas(
    state: MembershipState, counters: Mapping[ActionLabel, Term]
) -> Iterator[Lemma]:
    """Lemmas about the witness after any of several kinds of fault, given the marks of each."""
    if state.witness is None:
        return
    failed = [
        counters[v] != 0
        for v in (ActionLabel.WITNESS_FAILURE, ActionLabel.SITE_FAILURE)
        if v in counters
    ]
    if state.host is not None:
        failed.append(disjoint(state.host, state.up))
    yield Lemma("the witness works until it fails", Or(state.witness_up, *failed))
    lost = [counters[ActionLabel.PATH_FAILURE] != 0] if ActionLabel.PATH_FAILURE in counters else []
    match state.witness.kind.way_of_isolated:
        case _ if state.host is not None:
            there = state.paths == may_be_reached(state)
        case WayOfIsolated.KEPT:
            there = state.paths == state.cabled
        case WayOfIsolated.LOST:
            there = state.paths == state.cabled & ~state.isolated
        case WayOfIsolated.OPEN:
            there = subset(state.cabled & ~state.isolated, state.paths)
        case _:
            assert_never(state.witness.kind.way_of_isolated)
    yield Lemma("paths are there until one is lost", Or(there, *lost))
    reached = And(state.witness_up, some(state.running & state.paths))
    yield Lemma("who reaches the witness has it held", z3.Implies(reached, some(state.holder)))


def _spared_witness_lemmas(state: MembershipState) -> Iterator[Lemma]:
    """What none of the faults that may happen takes away. A lemma that one of them breaks is not
    offered: to find out which ones do not hold takes longer than all the rest of a proof."""
    witness = state.cluster.witness
    if state.witness is None or witness is None:
        return
    over_network = witness.kind.reached_over_network
    fails = _may(state, ActionLabel.WITNESS_FAILURE)
    site = state.cluster.site_of_witness
    fails = fails or (_may(state, ActionLabel.SITE_FAILURE) and site is not None)
    if state.host is not None:
        yield from _lemmas_on_a_node(state, fails=fails)
        return
    out_of_reach = _may(state, ActionLabel.PATH_FAILURE) or set(witness.reached_by) != set(
        state.sets.names
    )
    out_of_reach = out_of_reach or (over_network and _may(state, ActionLabel.PARTITION))
    if not fails:
        yield Lemma("the witness works", state.witness_up)
    if not out_of_reach:
        yield Lemma("whoever runs reaches the witness", subset(state.running, state.paths))
        if not (over_network and _may(state, ActionLabel.ISOLATION)):
            yield Lemma("no path to the witness is lost", state.paths == state.cabled)
    if not fails and not out_of_reach:
        yield Lemma("the witness is held", some(state.holder))


def _lemmas_on_a_node(state: MembershipState, *, fails: bool) -> Iterator[Lemma]:
    """The witness is lost only with its node, unless it fails alone or with its site."""
    assert state.host is not None
    if not fails:
        gone = disjoint(state.host, state.up)
        yield Lemma("the witness works while its node does", Or(state.witness_up, gone))
    if not _may(state, ActionLabel.PATH_FAILURE):
        there = state.paths == may_be_reached(state)
        yield Lemma("whoever reaches its node reaches the witness", there)
        held = Or(Not(state.witness_up), disjoint(state.running, state.paths))
        yield Lemma("the witness is held where it is reached", Or(held, some(state.holder)))


def _may(state: MembershipState, fault: ActionLabel) -> bool:
    return state.assumptions.budgets[fault] != 0


# Instances of theorems, and suggested inputs.


def with_hints(state: MembershipState, step: MembershipAction) -> Action:
    """The action of the step, with what proofs about it need."""
    if step.regrouping is None:
        step.use(_of_cluster_step(state, step))
    else:
        step.use(_of_fault(state, step, step.regrouping))
        step.use(_of_regrouping(state, step, step.regrouping))
    match step.label:
        case ActionLabel.FORM:
            step.suggest(state.side, state.may_belong)
            step.suggest(state.winner, lowest(state.cabled))
        case ActionLabel.JOIN:
            step.suggest(state.node, lowest(may_join(state)))
            step.suggest(state.partition, _first_place(state, [*map(some, state.partitions)]))
        case ActionLabel.TAKE_WITNESS:
            step.suggest(state.node, lowest(state.may_take_witness))
        case ActionLabel.GIVE_WAY:
            overruled = [And(some(p), disjoint(p, state.authoritative)) for p in state.partitions]
            step.suggest(state.partition, _first_place(state, overruled))
    return step.build()


def _first_place(state: MembershipState, conditions: Sequence[Formula]) -> Term:
    """The first place whose condition holds, or the last place."""
    *earlier, place = map(state.partition.sort.literal, range(len(conditions)))
    for candidate, condition in reversed(list(zip(earlier, conditions, strict=False))):
        place = If(condition, candidate, place)
    return place


def _share_none(quorum: Quorum, members: Members, other: Members) -> Iterator[Instance]:
    """Instances of the fact that two disjoint sets have no vote in common."""
    if not quorum.configured.nodes_vote:
        return
    if quorum.in_force is None:
        yield quorum.votes.disjoint_share_none(members, other)
    else:
        yield quorum.votes.disjoint_share_within(members, other, quorum.in_force.voters)


def _no_more(quorum: Quorum, part: Members, whole: Members) -> Iterator[Instance]:
    """A part has no more votes than the whole."""
    if quorum.configured.nodes_vote:
        yield quorum.votes.subset_has_no_more(quorum.voting(part), quorum.voting(whole))


def _more_know(state: MembershipState, quorum: Quorum, nodes: Members) -> Iterator[Instance]:
    """The nodes with newer versions than the old one lose none of its votes when `nodes` join
    them."""
    if state.earlier is not None:
        newer, voters = state.earlier.newer.term, state.earlier.in_force.voters
        yield quorum.votes.subset_has_no_more(newer & voters, (newer | nodes) & voters)


def _of_cluster_step(state: MembershipState, step: MembershipAction) -> Iterator[Instance]:
    """Instances of the facts that majorities intersect, and stay majorities when they grow."""
    quorum, current = step.quorum.by(state.in_force), state.current
    node, side, changing = state.node.term, state.side.term, state.changing
    counts = quorum.configured.nodes_vote
    match step.label:
        case ActionLabel.FORM if counts:
            for other in (*state.partitions, current):
                yield from _share_none(quorum, side, other)
            yield from _no_more(quorum, current, current | side)
            if earlier := state.earlier:
                yield from _share_none(quorum.by(earlier.in_force), side, earlier.newer.term)
            yield from _more_know(state, quorum, side)
        case ActionLabel.JOIN:
            for grown in (*state.partitions, current):
                yield from _no_more(quorum, grown, grown | node)
            yield from _more_know(state, quorum, node)
        case ActionLabel.TAKE_WITNESS if not state.assumptions.witness_is_read:
            pass
        case ActionLabel.TAKE_WITNESS | ActionLabel.CATCH_UP:
            if step.label is ActionLabel.CATCH_UP and not counts:
                return
            yield from _no_more(quorum, current, step.after(state.current_variable))
            yield from _more_know(state, quorum, step.after(state.current_variable))
        case ActionLabel.COMMIT | ActionLabel.ADJUST_VOTES if counts:
            yield from _share_none(quorum, side, current)
            yield from _more_know(state, quorum, side)
    if step.label is ActionLabel.ADJUST_VOTES and changing is not None:
        members, then = chosen_members(state), changing.chosen.in_force
        yield from _no_more(quorum.by(then), side, members)
        yield from _of_new_votes(state, quorum.votes, members, then.voters)
        if state.witness is not None and _leaves_at_most(2, state):
            # From three voters to two: a majority of the three is both of these.
            now = votes_of(state, members) or changing.in_force
            yield quorum.votes.odd_is_not_two(then.voters)
            for voters, other in ((now.voters, then.voters), (then.voters, side)):
                yield quorum.votes.a_voter_has_votes(voters & ~other)
                yield quorum.votes.disjoint_share_within(other, ~other, voters)


def _of_new_votes(
    state: MembershipState, votes: Votes, members: Members, voters: Members
) -> Iterator[Instance]:
    """Instances of the fact that an adjustment lets some member vote, and omits at most one."""
    yield votes.a_voter_has_votes(voters)
    if state.spent is not None:
        electorate = members & state.may_vote
        yield votes.only_voters_count(members)
        yield votes.one_less_costs_at_most(electorate, electorate & ~voters)


def _needs_each_vote(state: MembershipState) -> bool:
    """Whether steps carry more theorems about votes than that two majorities intersect. Proofs need
    them if faults are limited. If the operator can force quorum they are redundant, but without
    them the search takes ten times as long."""
    return state.spent is not None or state.forced_marks is not None


def _of_regrouping(
    state: MembershipState, step: MembershipAction, regrouping: Regrouping
) -> Iterator[Instance]:
    """The parts share no votes. A majority intersects the nodes with the newest configuration, and
    a node that learns it joins them."""
    quorum, votes = regrouping.quorum, step.quorum.votes
    parts = [part.members for part in regrouping.parts]
    if _needs_each_vote(state):
        yield votes.nobody_votes()
        yield votes.nobody_counts()
        yield from map(votes.bounds, parts)
        yield from map(votes.all_are_missing, parts)
    if state.changes_configuration and state.forced_marks is None:
        for part in parts:
            yield from _share_none(quorum, part, state.current)
        if state.witness is not None and state.assumptions.witness_is_read:
            current = state.current | reader(step, regrouping)
            yield from _no_more(quorum, state.current, current)
            yield from _more_know(state, quorum, current)
    for first, second in combinations(parts, 2):
        yield from _share_none(quorum, first, second)
        if _needs_each_vote(state):
            yield votes.cover_shares_all(first, second)
        yield votes.one_is_in_one_side(winner(state), first, second)


def _of_fault(
    state: MembershipState, step: MembershipAction, regrouping: Regrouping
) -> Iterator[Instance]:
    """The votes that the fault leaves."""
    quorum, votes, changing = step.quorum, step.quorum.votes, state.changing
    parts = [part.members for part in regrouping.parts]
    if _needs_each_vote(state):
        yield from _of_lost_votes(state, votes, step.label, parts)
    if changing is None:
        return
    if step.label is ActionLabel.PARTITION and may_be_halved(state.cluster):
        voters = changing.in_force.voters
        yield from (votes.whole_blocks_count(part & voters) for part in parts)
        yield votes.some_are_missing(voters)
        yield votes.bounds(voters)
    if step.label is ActionLabel.PLANNED_STOP:
        leaving, voters = Leaving(state, quorum), changing.chosen.voters.term
        yield from _of_new_votes(state, votes, leaving.rest, voters)
        yield votes.subset_has_no_more(leaving.rest & voters, leaving.members & voters)
        yield from _more_know(state, quorum, leaving.members)


def _of_lost_votes(
    state: MembershipState, votes: Votes, fault: ActionLabel, parts: Sequence[Members]
) -> Iterator[Instance]:
    """Lower bounds on the votes of the parts. With dynamic quorum, one node may have given up its
    vote."""
    running, node, rest, in_force = state.running, state.node.term, parts[-1], state.in_force
    match fault:
        case ActionLabel.LINK_FAILURE if state.assumptions.partial_faults:
            # A script's `link_failures` drops a set of nodes, and has no input `node`.
            pass
        case _ if fault in TAKE_A_NODE:
            yield votes.one_more_is_one_more(~running, node)
            yield votes.subset_is_no_larger(~rest, ~running | node)
            yield votes.missing_cost_at_most(rest)
            yield from _when_one_leaves(state, votes, node)
            yield from map(votes.one_has_at_most, parts[:-1])
        case ActionLabel.WITNESS_FAILURE | ActionLabel.PATH_FAILURE:
            if fault is ActionLabel.WITNESS_FAILURE:
                yield votes.cover_shares_all(running, ~running)
                yield votes.bounds(~running)
            yield votes.missing_cost_at_most(running)
            yield from _when_one_leaves(state, votes, state.sets.nothing)
        case ActionLabel.SITE_FAILURE:
            yield votes.whole_blocks_count(rest)
            if in_force is not None:
                given_up = state.may_vote & ~in_force.voters
                yield votes.one_less_costs_at_most(rest, given_up)
                yield votes.only_voters_count(rest & ~given_up)
                yield votes.bounds(in_force.voters)
        case ActionLabel.PARTITION if in_force is not None and state.spent is not None:
            side, given_up = parts[0], state.may_vote & ~in_force.voters
            yield votes.cover_shares_all(side & ~given_up, rest | given_up)
            yield votes.one_less_costs_at_most(rest | given_up, given_up)
            yield votes.only_voters_count(side & ~given_up)
            yield votes.only_voters_count(rest & ~given_up)
            yield votes.disjoint_share_none(in_force.voters, given_up)
            yield votes.a_voter_has_votes(given_up)


def _when_one_leaves(state: MembershipState, votes: Votes, node: Members) -> Iterator[Instance]:
    """The votes in force that remain when one running node is lost, or none."""
    if state.in_force is None:
        return
    running, voters = state.running, state.in_force.voters
    yield votes.missing_cost_at_most(running)
    yield votes.only_voters_count(running)
    yield votes.one_has_at_most(running & state.may_vote)
    yield votes.one_less_costs_at_most(voters, node)
    if not state.assumptions.votes_follow:
        yield votes.one_less_costs_at_most(voters & running, node)
        yield votes.missing_cost_at_most(voters | ~voters)
        yield votes.nobody_votes()
        yield votes.nobody_counts()
    yield votes.subset_has_no_more(running & ~node, running)
    if not all(votes.weights) and _leaves_at_most(3, state):
        # A lost node without a vote is counted as if it had one.
        yield votes.odd_is_not_two(voters)
    if _leaves_at_most(2, state):
        yield votes.odd_is_not_two(running & state.may_vote)
        yield votes.somebody_counts(~running)
