"""When islands form, grow, commit and fall apart, as claims say it: written a second time, without
the code of the rules. Most other claims are refuted if quorum may be forced; these say what each of
two islands does then. They are about static votes."""

from collections.abc import Mapping, Sequence
from itertools import combinations

import z3

from quorate.cluster import WitnessKind
from quorate.counting.sets import Members, disjoint, empty, has, meets, some, subset, union
from quorate.system import Always, EachStep, Formula, each_step
from quorate.system.steps import possible_whenever
from quorate.windows.membership.claims.claimed_cluster import ClaimedCluster, claimed
from quorate.windows.membership.claims.event_properties import faults_take_effect
from quorate.windows.membership.model import Membership
from quorate.windows.membership.state import MembershipState
from quorate.windows.membership.verbs import Verb

_MAY_READ = (
    Verb.CRASH,
    Verb.PLANNED_STOP,
    Verb.SITE_FAILURE,
    Verb.PARTITION,
    Verb.ISOLATION,
    Verb.LINK_FAILURE,
    Verb.PATH_FAILURE,
    Verb.TAKE_WITNESS,
)
"""The steps after which another member of an island may hold the witness."""


def steps_have_causes(model: Membership) -> EachStep:
    """A step happens only under its condition."""
    rules = {**_conditions(model), Verb.PLANNED_STOP: _can_be_spared(claimed(model))}
    return each_step("steps-have-causes", model.system, rules, lacking=model.lacking)


def _can_be_spared(cluster: ClaimedCluster) -> Formula:
    """The rest of its island is a majority without the chosen node, with the witness if no other
    island holds it, and is not behind the tag of a share (rule Q9)."""
    state, node = cluster.state, cluster.state.node.term
    island = _with(state, state.islands, node)
    rest = island & ~node
    holds = z3.And(state.witness_up, meets(rest, state.paths), subset(state.holder, island))
    knows = z3.Or(state.witness is None or _has_disk(state), meets(rest, state.current))
    return z3.And(cluster.majority(rest, holds), knows)


def _conditions(model: Membership) -> Mapping[Verb, Formula]:
    cluster = claimed(model)
    state, node, side = model.state, model.state.node.term, model.state.side.term
    is_chosen = [state.island.term == place for place in range(len(state.islands))]
    island = union([*map(state.sets.where, is_chosen, state.islands)])
    is_forced = z3.Or(*map(z3.And, is_chosen, state.forced))
    return {
        Verb.FORM: _may_form(cluster),
        Verb.JOIN: z3.And(
            meets(node, _listening(cluster)),
            some(island),
            subset(island, state.sets.picked(node, state.reach)),
        ),
        Verb.COMMIT: z3.And(
            some(side),
            subset(side, island),
            z3.Or(is_forced, cluster.majority(side, cluster.holds(side))),
        ),
        Verb.CATCH_UP: z3.And(
            disjoint(node, state.current),
            meets(_with(state, state.islands, node), state.current),
        ),
        Verb.TAKE_WITNESS: meets(node, cluster.may_take_witness),
        **_faults_without_witness(cluster),
    }


def steps_are_possible(model: Membership) -> Always:
    """A step can happen whenever its condition holds. So can the crash of any node that does not
    hold the witness, which stays where it is if its island has a majority with it."""
    state, cluster, rules = model.state, claimed(model), dict(_conditions(model))
    if state.witness is not None:
        rest = _with(state, state.islands, state.holder) & ~state.node.term
        rules[Verb.CRASH] = z3.And(
            meets(state.node.term, state.up & ~state.holder),
            some(state.holder),
            cluster.majority(rest, z3.BoolVal(True)),
            state.winner.term == state.holder,
        )
    conditions = each_step("steps-are-possible", model.system, rules, lacking=model.lacking)
    return possible_whenever(conditions.name, model.system, conditions.formulas)


def steps_take_effect(model: Membership) -> EachStep:
    """Nodes that form a cluster share the newest configuration that they have or read (rule Q5).
    After a partition, exactly those parts run that may (rules Q7, Q16), and one that wins the
    witness reads it. Faults and repairs do what `faults-take-effect` says."""
    cluster, state = claimed(model), model.state
    side, current = state.side.term, state.current_variable
    reads_disk = z3.And(_has_disk(state), some(_winner(state)), state.witness_current)
    knows = z3.Or(meets(side, current.term), reads_disk)
    rules = {
        Verb.FORM: current.next == current.term | state.sets.where(knows, side),
        Verb.PARTITION: _falls_apart(cluster) if state.witness is None else _is_read(state),
    }
    parts = [faults_take_effect(model)]
    for said in (rules, _forcing(cluster), _overruling(state, knows)):
        parts.append(each_step("steps-take-effect", model.system, said, lacking=model.lacking))
    formulas = {
        name: z3.And(*(part.formulas[name] for part in parts if name in part.formulas))
        for name in model.system.action
    }
    return EachStep("steps-take-effect", formulas)


def _forcing(cluster: ClaimedCluster) -> Mapping[Verb, Formula]:
    """An island that is started by force without a majority is marked so. No cut stops any of
    its members then, and parts without a majority keep the mark (rule Q16)."""
    state, node = cluster.state, cluster.state.node.term
    if state.forced_marks is None:
        return {}
    after = [variable.next for variable in state.island_variables]
    forced = union([*map(state.sets.where, state.forced, state.islands)])
    marked = union([*map(state.sets.where, (v.next for v in state.forced_marks.variables), after)])
    cuts = (Verb.PARTITION, Verb.ISOLATION, Verb.LINK_FAILURE)
    holder = state.sets.nothing if state.witness is None else state.witness.holder.next
    weak = [z3.Not(cluster.majority(island, meets(holder, island))) for island in after]
    still_forced = forced & union([*map(state.sets.where, weak, after)])
    goes_on = z3.And(subset(forced, union(after)), subset(still_forced, marked))
    return dict.fromkeys(cuts, goes_on) | {
        Verb.FORCE: disjoint(node, marked) == cluster.majority(node, z3.BoolVal(False))
    }


def _overruling(state: MembershipState, forms_current: Formula) -> Mapping[Verb, Formula]:
    """The configuration of a forced start passes to the nodes that form a cluster with it or join
    one that has it, and to an island that reads it from the witness (rule Q15)."""
    if state.forced_marks is None:
        return {}
    node, side, known = state.node.term, state.side.term, state.forced_marks.authoritative
    after = [variable.next for variable in state.island_variables]
    is_given = meets(_with(state, after, node) & ~node, known.term)
    has_it = z3.Or(meets(side, known.term), forms_current)
    readers = _with(state, after, state.current_variable.next & ~state.current)
    holder = state.sets.nothing if state.witness is None else state.witness.holder.next
    at_most = known.term | _with(state, after, holder)
    spreads = z3.And(subset(known.term | readers, known.next), subset(known.next, at_most))
    return dict.fromkeys(_MAY_READ, spreads) | {
        Verb.FORCE: known.next == node,
        Verb.FORM: known.next == known.term | state.sets.where(has_it, side),
        Verb.JOIN: known.next == z3.If(is_given, known.term | node, known.term & ~node),
    }


def _may_form(cluster: ClaimedCluster) -> Formula:
    """Listening nodes reach each other but no island, take a free witness if they reach it, are not
    behind its tag, and have a majority (rules Q1, Q5, Q6, Q17)."""
    state = cluster.state
    side, winner = state.side.term, _winner(state)
    marks = state.forced_marks
    prevented = state.sets.nothing if marks is None else marks.prevented.term
    sees = [
        z3.Implies(has(side, place), reach & (side | state.running) == side)
        for place, reach in enumerate(state.reach)
    ]
    may_win = z3.And(state.witness_up, empty(state.holder), meets(side, state.paths))
    is_behind = z3.And(may_win, state.witness_current, disjoint(side, state.current))
    return z3.And(
        some(side),
        subset(side, _listening(cluster) & ~prevented),
        *sees,
        z3.If(may_win, meets(winner, side & state.paths), empty(winner)),
        z3.Or(_has_disk(state), z3.Not(is_behind)),
        cluster.majority(side, may_win),
        _has_room(state),
    )


def _faults_without_witness(cluster: ClaimedCluster) -> Mapping[Verb, Formula]:
    """Any node can crash. Any partition can happen that hits one island at most, and leaves no more
    islands than the model has room for (docs/semantics.md, "One island at a time")."""
    state, side = cluster.state, cluster.state.side.term
    if state.witness is not None:
        return {}
    hits_two = [z3.And(meets(a, side), meets(b, side)) for a, b in combinations(state.islands, 2)]
    splits = [
        z3.And(_goes_on(cluster, island & side, forced), _goes_on(cluster, island & ~side, forced))
        for island, forced in zip(state.islands, state.forced, strict=True)
    ]
    fits = z3.Or(_has_room(state), z3.Not(z3.Or(*splits)))
    return {
        Verb.CRASH: meets(state.node.term, state.up),
        Verb.PARTITION: z3.And(some(side), some(~side), z3.Not(z3.Or(*hits_two)), fits),
    }


def _falls_apart(cluster: ClaimedCluster) -> Formula:
    state, side = cluster.state, cluster.state.side.term
    after = [variable.next for variable in state.island_variables]
    said = []
    for island, forced in zip(state.islands, state.forced, strict=True):
        for part in (island & side, island & ~side):
            runs = z3.And(some(part), z3.Or(*(one == part for one in after)))
            said.append(z3.Implies(meets(island, side), runs == _goes_on(cluster, part, forced)))
    return z3.And(*said)


def _is_read(state: MembershipState) -> Formula:
    """If a partition hits the island of the next holder, that has the newest configuration
    afterwards, if the disk had it, or the tag named it and a member of its part had it."""
    assert state.witness is not None
    holder, current = state.witness.holder.next, state.current_variable
    part = _with(state, [variable.next for variable in state.island_variables], holder)
    is_given = z3.And(state.witness_current, z3.Or(_has_disk(state), meets(part, current.term)))
    hit = state.side.term | (state.holder & ~state.witness.paths.next)
    reads = z3.And(is_given, meets(_with(state, state.islands, holder), hit))
    return current.next == current.term | state.sets.where(reads, holder)


def _goes_on(cluster: ClaimedCluster, part: Members, forced: Formula) -> Formula:
    return z3.And(some(part), z3.Or(forced, cluster.majority(part, z3.BoolVal(False))))


def _with(state: MembershipState, islands: Sequence[Members], node: Members) -> Members:
    """The one of `islands` that has the node."""
    return union([state.sets.where(meets(island, node), island) for island in islands])


def _listening(cluster: ClaimedCluster) -> Members:
    return cluster.state.up & cluster.may_belong & ~cluster.state.running


def _has_room(state: MembershipState) -> Formula:
    return z3.Or(*map(empty, state.islands))


def _has_disk(state: MembershipState) -> bool:
    witness = state.cluster.witness
    return witness is not None and witness.kind is WitnessKind.DISK


def _winner(state: MembershipState) -> Members:
    return state.sets.nothing if state.witness is None else state.winner.term
