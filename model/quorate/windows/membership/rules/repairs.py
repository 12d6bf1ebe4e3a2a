"""Repairs of nodes, the network and the witness. A repair alone changes no island; nodes join or
form in separate steps."""

from collections.abc import Mapping

import z3

from quorate.counting.sets import disjoint, has, some, subset
from quorate.system import Action, ActionKind, Term
from quorate.system.connectives import Not, Or
from quorate.windows.membership.rules.on_a_node import may_be_reached, may_work_again
from quorate.windows.membership.state import MembershipState, WitnessVariables
from quorate.windows.membership.verbs import Verb


def restart(state: MembershipState) -> Action:
    """Nodes come back with the configuration that they had, and listen (rule Q8)."""
    side = state.side
    return Action.of(
        Verb.RESTART,
        ActionKind.REPAIR,
        guard=(some(side.term), disjoint(side.term, state.up)),
        updates={state.up_variable.name: state.up | side.term, **_started(state)},
        inputs=(side,),
        subject="side",
    )


def _started(state: MembershipState) -> Mapping[str, Term]:
    """A node that comes back is started normally, unless the operator prevents it from forming a
    cluster. How long prevent quorum lasts for a node that gave way by itself is not documented."""
    marks = state.forced_marks
    if marks is None or state.assumptions.prevents:
        return {}
    return {marks.prevented.name: state.prevented & ~state.side.term}


def heal(state: MembershipState) -> Action:
    """The connections among a set of nodes are whole again."""
    side = state.side
    healed = [
        reach | state.sets.where(has(side.term, index), side.term)
        for index, reach in enumerate(state.reach)
    ]
    return Action.of(
        Verb.HEAL,
        ActionKind.REPAIR,
        guard=(Or(*(new != old for new, old in zip(healed, state.reach, strict=True))),),
        updates={v.name: new for v, new in zip(state.reach_variables, healed, strict=True)},
        inputs=(side,),
        subject="side",
    )


def witness_return(state: MembershipState, witness: WitnessVariables) -> Action:
    """The witness works again, with what was last recorded on it. A witness on a node needs that
    node."""
    return Action.of(
        Verb.WITNESS_RETURN,
        ActionKind.REPAIR,
        guard=(Not(state.witness_up), may_work_again(state)),
        updates={witness.up.name: z3.BoolVal(True)},
    )


def path_return(state: MembershipState, witness: WitnessVariables) -> Action:
    """Nodes reach the witness again."""
    side = state.side
    return Action.of(
        Verb.PATH_RETURN,
        ActionKind.REPAIR,
        guard=(some(side.term), subset(side.term, may_be_reached(state) & ~state.paths)),
        updates={witness.paths.name: state.paths | side.term},
        inputs=(side,),
        subject="side",
    )
