"""Limits on faults, as claims say them: how many happen, in which order, and whom they hit. A model
that allows more refutes promises that are kept; one that allows less proves promises that are not.
"""

from collections.abc import Iterator, Sequence
from dataclasses import replace

import z3

from quorate.families.windows.membership.assumptions import FAULTS, UNLIMITED, Faults
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.state import BOTH, MembershipState
from quorate.system import Action, Always, EachStep, Formula, Term
from quorate.system.connectives import And, Not, Or
from quorate.system.counting.sets import empty, has, meets, some
from quorate.system.steps import possible_whenever

from .claimed_step import ClaimedStep, claimed_step
from .membership_votes import votes_are_settled


def faults_keep_limits(model: Membership) -> EachStep:
    """A fault happens only within the limits, and is counted."""
    cluster = claimed_step(model)
    return EachStep(
        "faults-keep-limits",
        {a.name: And(*_limits(cluster, a), *_counts(model.state, a)) for a in _faults(model)},
    )


def limits_allow_the_rest(model: Membership) -> Always:
    """Within the limits, a fault can happen whenever it could in the model without any."""
    cluster = claimed_step(model)
    unlimited = replace(
        model.assumptions,
        faults=Faults(),
        planned_stop=UNLIMITED,
        at_most=UNLIMITED,
        settled=False,
        in_order=(),
        whom=(),
        shutdowns=(),
    )
    free = Membership(model.cluster, unlimited).system.action
    rules = {a.name: And(*free[a.name].guard, *_limits(cluster, a)) for a in _faults(model)}
    return possible_whenever("limits-allow-the-rest", model.system, rules)


def _faults(model: Membership) -> list[Action]:
    return [action for action in model.system.actions if action.label in FAULTS]


def _limits(cluster: ClaimedStep, action: Action) -> Iterator[Formula]:
    state, label = cluster.state, ActionLabel(action.label)
    assumed = state.assumptions
    budget = assumed.budgets[label]
    if assumed.settled and (label, budget) != (ActionLabel.PLANNED_STOP, UNLIMITED):
        yield And(empty(cluster.may_take_witness), votes_are_settled(cluster))
    if budget is UNLIMITED:
        return
    yield Not(has(_counter(state, label), budget - 1))
    if assumed.at_most is not UNLIMITED:
        yield Not(cluster.so_many_faults(assumed.at_most))
        yield some(state.running & ~state.isolated)
    if assumed.in_order:
        places = [place for place, fault in enumerate(assumed.in_order) if fault is label]
        yield Or(*(_is_fault_number(state, action, place) for place in places))


def _counter(state: MembershipState, label: ActionLabel) -> Term:
    """One bit for each time that the fault has happened."""
    assert state.spent is not None
    return state.spent.counters[label].term


def _is_fault_number(state: MembershipState, action: Action, place: int) -> Formula:
    order, whom = state.assumptions.in_order, state.assumptions.whom
    before = [_counter(state, label) + 1 == 2 ** order[:place].count(label) for label in order]
    if not whom:
        return And(*before)
    return And(*before, Or(*(_hits(state, action, names) for names in whom[place])))


def _hits(state: MembershipState, action: Action, names: Sequence[str]) -> Formula:
    """The step is about the named site, or all that it chooses is as named."""
    if action.about:
        return z3.BoolVal(action.about in names)
    first, second = state.sets.of(names[:1]), state.sets.of(names[1:])
    stays = Or(meets(second, state.running), empty(state.running))
    wanted = {
        state.node.name: state.node.term == first,
        state.peer.name: And(state.peer.term == second, stays),
        state.side.name: state.side.term == state.sets.of(names),
        state.share.name: state.share.term == BOTH,
    }
    return And(*(wanted[variable.name] for variable in action.inputs if variable.name in wanted))


def _counts(state: MembershipState, action: Action) -> Iterator[Formula]:
    if state.spent is None:
        return
    for label, counter in state.spent.counters.items():
        marks = counter.term
        yield counter.next == (marks + marks + 1 if label == action.label else marks)
