"""When partitions form, grow, commit and fall apart, as claims say it: written a second time,
without the code of the rules. Most other claims are refuted if quorum may be forced; these say what
each of two partitions does then."""

from collections.abc import Mapping, Sequence
from itertools import combinations

import z3

from quorate.families.windows.membership.claims.event_properties import (
    conditions_of_repairs,
    faults_take_effect,
)
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.state import BOTH, MembershipState
from quorate.system import Always, EachStep, Formula, each_step
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import Members, disjoint, empty, has, meets, some, subset, union
from quorate.system.steps import possible_whenever

from .claimed_step import ClaimedStep, claimed_step
from .membership_votes import (
    hands_over,
    has_votes_to_form,
    history_after,
    is_due,
    may_adjust,
    ordered,
    those_who_stay,
)

_MAY_READ = (
    ActionLabel.CRASH,
    ActionLabel.PLANNED_STOP,
    ActionLabel.SITE_FAILURE,
    ActionLabel.PARTITION,
    ActionLabel.ISOLATION,
    ActionLabel.LINK_FAILURE,
    ActionLabel.PATH_FAILURE,
    ActionLabel.TAKE_WITNESS,
)
"""The steps after which another member of a partition may hold the witness."""


def steps_have_causes(model: Membership) -> EachStep:
    """A step happens only under its condition."""
    cluster = claimed_step(model)
    rules = _conditions(cluster)
    tables = [rules, _arbitrations(cluster), _winners(cluster), _defences(cluster)]
    return _each_step("steps-have-causes", model, tables)


def _arbitrations(cluster: ClaimedStep) -> Mapping[ActionLabel, Formula]:
    """If a member of the holder's partition still reaches the witness, somebody wins it (wsfc.md
    1.6)."""
    state = cluster.state
    reaching = cluster.after(state.sets.where(state.witness_up, state.up & state.paths))
    is_won = z3.Implies(meets(cluster.partition_of(state.holder), reaching), some(cluster.winner))
    return {label: is_won for label in _MAY_READ if label is not ActionLabel.TAKE_WITNESS}


def _winners(cluster: ClaimedStep) -> Mapping[ActionLabel, Formula]:
    """A fault gives the witness to no partition that it leaves alone. A free witness is taken in a
    step of its own."""
    node, holder = cluster.state.node.term, cluster.state.holder
    return {
        ActionLabel.ISOLATION: subset(cluster.winner, cluster.partition_of(node | holder)),
        ActionLabel.PATH_FAILURE: subset(cluster.winner, cluster.partition_of(holder)),
    }


def _defences(cluster: ClaimedStep) -> Mapping[ActionLabel, Formula]:
    """After a network partition, a holder that reaches the witness and has a majority with it can
    lose the witness only in a race (wsfc.md 1.6)."""
    state = cluster.state
    reaching = cluster.after(state.sets.where(state.witness_up, state.paths))
    can_defend = And(
        meets(state.holder, reaching), _has_majority_with_witness(cluster, state.holder)
    )
    is_outrun = And(meets(cluster.winner, reaching), _may_outrun_holder(cluster))
    is_kept = cluster.winner == state.holder
    return {ActionLabel.PARTITION: z3.Implies(can_defend, Or(is_kept, is_outrun))}


def _may_outrun_holder(cluster: ClaimedStep) -> Formula:
    """The witness is not a disk, and the cut separates the winner from the holder. The winner's
    side has a majority with the witness, and is not behind its tag."""
    state, winner = cluster.state, cluster.winner
    return And(
        not cluster.has_disk,
        meets(winner, cluster.partition_of(state.holder) & ~_side_of(cluster, state.holder)),
        _has_majority_with_witness(cluster, winner),
        z3.Implies(state.witness_current, meets(_side_of(cluster, winner), state.current)),
    )


def _side_of(cluster: ClaimedStep, node: Members) -> Members:
    """The members that stay connected to `node` in the chosen network partition."""
    side = cluster.state.side.term
    return cluster.partition_of(node) & If(meets(node, side), side, ~side)


def _has_majority_with_witness(cluster: ClaimedStep, node: Members) -> Formula:
    return cluster.majority_in_partition(_side_of(cluster, node), z3.BoolVal(True))


def _each_step(
    name: str, model: Membership, tables: Sequence[Mapping[ActionLabel, Formula]]
) -> EachStep:
    """Each step satisfies all that is said of its action label."""
    granted = And(*ordered(claimed_step(model)))
    rules = {
        label: z3.Implies(granted, And(*(table[label] for table in tables if label in table)))
        for label in ActionLabel
    }
    return each_step(name, model.system, rules, lacking=model.lacking)


def _can_be_spared(cluster: ClaimedStep) -> Formula:
    """The rest of its partition is a majority without the chosen node, with the witness if no other
    partition holds it, and is not behind the tag of a share (rule Q9)."""
    state, (rest, holds) = cluster.state, those_who_stay(cluster)
    knows = Or(state.witness is None or cluster.has_disk, meets(rest, state.current))
    if state.changing is None:
        return And(some(rest), cluster.majority(rest, holds), knows)
    return And(
        some(rest),
        hands_over(cluster),
        cluster.majority_of(cluster.chosen_votes, rest, holds),
        Or(knows, is_due(cluster, rest, holds)),
    )


def _conditions(cluster: ClaimedStep) -> dict[ActionLabel, Formula]:
    state, partition = cluster.state, cluster.chosen_partition
    node, side, is_forced = state.node.term, state.side.term, meets(partition, cluster.forced_nodes)
    return {
        ActionLabel.PLANNED_STOP: _can_be_spared(cluster),
        ActionLabel.FORM: _may_form(cluster),
        ActionLabel.JOIN: And(
            meets(node, _listening(cluster)),
            some(partition),
            subset(partition, state.sets.picked(node, state.reach)),
        ),
        ActionLabel.COMMIT: And(
            some(side),
            subset(side, partition),
            Or(is_forced, cluster.majority_in_partition(side, cluster.holds(side))),
        ),
        ActionLabel.CATCH_UP: meets(cluster.partition_of(node), _ahead_of_the_node(state)),
        ActionLabel.TAKE_WITNESS: meets(node, cluster.may_take_witness),
        ActionLabel.WITNESS_FAILURE: And(state.witness_up, empty(cluster.winner)),
        ActionLabel.GIVE_WAY: _meets_the_forced_side(cluster),
        **({} if state.changing is None else {ActionLabel.ADJUST_VOTES: may_adjust(cluster)}),
        **_faults_without_witness(cluster),
    }


def _ahead_of_the_node(state: MembershipState) -> Members:
    """The nodes that are known to have a newer configuration than the chosen one."""
    if state.ranks is None:
        return state.sets.where(disjoint(state.node.term, state.current), state.current)
    return state.sets.picked(state.node.term, [newer.term for newer in state.ranks.newer])


def _meets_the_forced_side(cluster: ClaimedStep) -> Formula:
    """The chosen partition lacks the forced configuration, and a member reaches a running node that
    has it (rule Q18)."""
    state, partition = cluster.state, cluster.chosen_partition
    seen = state.sets.picked(partition, state.reach)
    known = state.authoritative
    return And(disjoint(partition, known), meets(seen, state.running & known))


def steps_are_possible(model: Membership) -> Always:
    """A step can happen whenever its condition holds. So can the crash of any node that neither
    holds nor hosts the witness, which stays where it is if its partition has a majority with it,
    and the planned stop of such a node if it can be spared. Whatever is down can be repaired.
    Either side of a network partition can win the race for a witness that both still reach."""
    state, cluster = model.state, claimed_step(model)
    rules = {**_conditions(cluster), **conditions_of_repairs(model)}
    if state.witness is not None:
        rest = cluster.partition_of(state.holder) & ~state.node.term
        stays = And(
            meets(state.node.term, state.up & ~state.holder & ~cluster.host),
            some(state.holder),
            state.winner.term == state.holder,
        )
        rules[ActionLabel.CRASH] = And(stays, cluster.majority_in_partition(rest, z3.BoolVal(True)))
        rules[ActionLabel.PLANNED_STOP] = And(stays, rules[ActionLabel.PLANNED_STOP])
        if not cluster.has_disk and state.host is None:
            rules[ActionLabel.PARTITION] = _is_race(cluster)
    granted = And(*ordered(cluster))
    rules = {label: And(granted, rule) for label, rule in rules.items()}
    conditions = each_step("steps-are-possible", model.system, rules, lacking=model.lacking)
    return possible_whenever(conditions.name, model.system, conditions.formulas)


def _is_race(cluster: ClaimedStep) -> Formula:
    """The only running partition is cut in two, both sides keep their paths to the witness, and
    the winner is the holder or a node that may outrun the holder."""
    state, winner, side = cluster.state, cluster.winner, cluster.state.side.term
    is_kept = And(winner == state.holder, _has_majority_with_witness(cluster, winner))
    return And(
        state.running == cluster.partition_of(state.holder),
        meets(state.running, side),
        meets(state.running, ~side),
        state.share.term == BOTH,
        meets(winner, state.paths),
        Or(is_kept, _may_outrun_holder(cluster)),
    )


def steps_take_effect(model: Membership) -> EachStep:
    """Nodes that form a cluster share the newest configuration that they have or read (rule Q5).
    After a partition, exactly those parts run that may (rules Q7, Q16), and one that wins the
    witness reads it. Faults and repairs do what `faults-take-effect` says."""
    cluster, state = claimed_step(model), model.state
    side, current = state.side.term, state.current_variable
    rules = {
        ActionLabel.FORM: current.next
        == current.term | state.sets.where(cluster.forms_current, side),
        ActionLabel.PARTITION: _falls_apart(cluster)
        if state.witness is None
        else _is_read(cluster),
    }
    tables = (
        rules,
        _holding(cluster),
        _forcing(cluster),
        _overruling(cluster),
        history_after(cluster),
    )
    own, faults = _each_step("steps-take-effect", model, tables), faults_take_effect(model).formulas
    return EachStep(own.name, {name: And(faults[name], own.formulas[name]) for name in faults})


def _holding(cluster: ClaimedStep) -> Mapping[ActionLabel, Formula]:
    """A holder keeps the witness when other nodes form a cluster. If another node loses its path to
    the witness, no partition changes either (wsfc.md 1.6)."""
    state = cluster.state
    if state.witness is None:
        return {}
    holder = state.witness.holder
    same = And(*(v.next == v.term for v in (holder, *state.partition_variables)))
    return {
        ActionLabel.FORM: holder.next == If(some(holder.term), holder.term, cluster.winner),
        ActionLabel.PATH_FAILURE: z3.Implies(disjoint(state.node.term, holder.term), same),
    }


def _forcing(cluster: ClaimedStep) -> Mapping[ActionLabel, Formula]:
    """A partition that is started by force without a majority is marked so. No cut stops any of
    its members then, and parts without a majority keep the mark (rule Q16). Prevent quorum ends
    only for a node that joins or is started anew (rules Q17, Q18)."""
    state, node = cluster.state, cluster.state.node.term
    if state.forced_marks is None:
        return {}
    after = [variable.next for variable in state.partition_variables]
    forced, marked = cluster.forced_nodes, cluster.after(cluster.forced_nodes)
    cuts = (ActionLabel.PARTITION, ActionLabel.ISOLATION, ActionLabel.LINK_FAILURE)
    ends = [cluster.after(cluster.ends_force(place)) for place in range(len(after))]
    weak = union([*map(state.sets.where, map(Not, ends), after)])
    goes_on = And(subset(forced, union(after)), subset(forced & weak, marked))
    prevented, partition = state.forced_marks.prevented, cluster.chosen_partition
    is_released = prevented.next == prevented.term & ~node
    return dict.fromkeys(cuts, goes_on) | {
        ActionLabel.FORCE: And(meets(node, marked) == meets(node, weak), is_released),
        ActionLabel.JOIN: And(goes_on, is_released),
        ActionLabel.TAKE_WITNESS: goes_on,
        ActionLabel.RESTART: prevented.next == prevented.term & ~state.side.term,
        ActionLabel.GIVE_WAY: And(
            union(after) == state.running & ~partition, prevented.next == prevented.term | partition
        ),
    }


def _overruling(cluster: ClaimedStep) -> Mapping[ActionLabel, Formula]:
    """The configuration of a forced start passes to the nodes that form a cluster with it or join
    one that has it, and to a partition that reads it from the witness (rule Q15)."""
    state = cluster.state
    if state.forced_marks is None:
        return {}
    node, side, known = state.node.term, state.side.term, state.forced_marks.authoritative
    is_given = meets(cluster.next_partition_of(node) & ~node, known.term)
    has_it = Or(meets(side, known.term), cluster.forms_current)
    readers = cluster.next_partition_of(state.current_variable.next & ~state.current)
    holder = state.sets.nothing if state.witness is None else state.witness.holder.next
    at_most = known.term | cluster.next_partition_of(holder)
    spreads = And(subset(known.term | readers, known.next), subset(known.next, at_most))
    return dict.fromkeys(_MAY_READ, spreads) | {
        ActionLabel.FORCE: known.next == node,
        ActionLabel.FORM: known.next == known.term | state.sets.where(has_it, side),
        ActionLabel.JOIN: known.next == If(is_given, known.term | node, known.term & ~node),
    }


def _may_form(cluster: ClaimedStep) -> Formula:
    """Listening nodes reach each other but no partition, take a free witness if they reach it, are
    not behind its tag, and have a majority (rules Q1, Q5, Q6, Q17)."""
    state = cluster.state
    side, winner = state.side.term, cluster.winner
    marks = state.forced_marks
    prevented = state.sets.nothing if marks is None else marks.prevented.term
    sees = [
        z3.Implies(has(side, place), reach & (side | state.running) == side)
        for place, reach in enumerate(state.reach)
    ]
    may_win = And(state.witness_up, empty(state.holder), meets(side, state.paths))
    is_behind = And(may_win, state.witness_current, disjoint(side, state.current))
    return And(
        some(side),
        subset(side, _listening(cluster) & ~prevented),
        *sees,
        If(may_win, meets(winner, side & state.paths), empty(winner)),
        Or(cluster.has_disk, Not(is_behind)),
        has_votes_to_form(cluster, may_win),
        _has_room(state),
    )


def _faults_without_witness(cluster: ClaimedStep) -> Mapping[ActionLabel, Formula]:
    """Any node can crash, and any nodes can be cut off if the model has room for the result."""
    state, node, side = cluster.state, cluster.state.node.term, cluster.state.side.term
    if state.witness is not None:
        return {}
    return {
        ActionLabel.CRASH: meets(node, state.up),
        ActionLabel.PARTITION: And(some(side), some(~side), _may_be_cut_off(cluster, side)),
        ActionLabel.ISOLATION: And(meets(node, state.up), _may_be_cut_off(cluster, node)),
    }


def _may_be_cut_off(cluster: ClaimedStep, side: Members) -> Formula:
    """The cut hits one partition at most, and leaves no more partitions than the model has room for
    (docs/extending/windows-membership.md, "One partition at a time")."""
    state = cluster.state
    hits_two = [And(meets(a, side), meets(b, side)) for a, b in combinations(state.partitions, 2)]
    splits = [
        And(
            _goes_on(cluster, partition & side, forced),
            _goes_on(cluster, partition & ~side, forced),
        )
        for partition, forced in zip(state.partitions, state.forced, strict=True)
    ]
    return And(Not(Or(*hits_two)), Or(_has_room(state), Not(Or(*splits))))


def _falls_apart(cluster: ClaimedStep) -> Formula:
    state, side = cluster.state, cluster.state.side.term
    after = [variable.next for variable in state.partition_variables]
    conditions = []
    for partition, forced in zip(state.partitions, state.forced, strict=True):
        for part in (partition & side, partition & ~side):
            runs = And(some(part), Or(*(new_partition == part for new_partition in after)))
            conditions.append(
                z3.Implies(meets(partition, side), runs == _goes_on(cluster, part, forced))
            )
    return And(*conditions)


def _is_read(cluster: ClaimedStep) -> Formula:
    """If a partition hits the partition of the next holder, that has the newest configuration
    afterwards, if the disk had it, or the tag named it and a member of its part had it."""
    state = cluster.state
    assert state.witness is not None
    holder, current = state.witness.holder.next, state.current_variable
    part = cluster.next_partition_of(holder)
    is_given = And(state.witness_current, Or(cluster.has_disk, meets(part, current.term)))
    hit = state.side.term | (state.holder & ~state.witness.paths.next)
    reads = And(is_given, meets(cluster.partition_of(holder), hit))
    return current.next == current.term | state.sets.where(reads, holder)


def _goes_on(cluster: ClaimedStep, part: Members, forced: Formula) -> Formula:
    return And(some(part), Or(forced, cluster.majority_in_partition(part, z3.BoolVal(False))))


def _listening(cluster: ClaimedStep) -> Members:
    return cluster.state.up & cluster.may_belong & ~cluster.state.running


def _has_room(state: MembershipState) -> Formula:
    return Or(*map(empty, state.partitions))
