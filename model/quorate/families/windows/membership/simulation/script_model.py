"""The parts of a script that do not depend on its steps, so that scripts can share them.

The map of a review runs hundreds of scripts on only a few models. The classes here never see the
steps, and each is cached by all of its fields.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, lru_cache

import z3

from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.rules.dynamic_quorum import Leaving
from quorate.families.windows.membership.rules.limits import settled
from quorate.families.windows.membership.rules.spec import (
    majority_accepts,
    may_join,
    rest_keeps_quorum,
)
from quorate.families.windows.membership.rules.step import winner
from quorate.families.windows.membership.rules.witness import start_from_latest
from quorate.families.windows.membership.simulation.moves import (
    CompiledMoves,
    Move,
    Successors,
    solutions,
    with_inputs,
)
from quorate.families.windows.membership.simulation.quarantine import Quarantine
from quorate.families.windows.membership.state import MembershipState
from quorate.system import (
    Action,
    ActionKind,
    Bits,
    Boolean,
    Formula,
    State,
    Term,
    Value,
    Variable,
)
from quorate.system.connectives import And, Not, Or
from quorate.system.counting.sets import (
    Members,
    disjoint,
    empty,
    lowest,
    meets,
    some,
)
from quorate.system.counting.unary import one_mark_more
from quorate.system.evaluate import evaluator

SKIP, REFUSAL = "skip", "stop refused"
"""Actions that change nothing in the cluster."""


@dataclass(frozen=True, eq=False)
class ScriptModel:
    """The membership model with the extra actions that scripts need, compiled on first use."""

    membership: Membership

    @property
    def state(self) -> MembershipState:
        return self.membership.state

    @cached_property
    def actions(self) -> Mapping[str, Action]:
        """The actions of the model, and the two that change nothing."""
        state, quorum = self.state, self.membership.quorum
        rules = dict(self.membership.system.action)
        rules[SKIP] = Action(SKIP, ActionKind.OPERATOR, (), {})
        leaving = Leaving(state, quorum)
        refused = Or(disjoint(state.node.term, state.running), Not(rest_keeps_quorum(leaving)))
        stops = state.spent.counters.get(ActionLabel.PLANNED_STOP) if state.spent else None
        rules[REFUSAL] = Action(
            REFUSAL,
            ActionKind.OPERATOR,
            guard=(*leaving.hands_over, refused),
            updates={stops.name: one_mark_more(stops.term)} if stops else {},
            inputs=(state.node, *leaving.inputs),
        )
        if state.forced_marks is not None:
            # Without force, a cluster forms only from the latest configuration
            # (no-partition-in-time). The model with force knows too little of the witness for that.
            form, latest = rules[ActionLabel.FORM.value], start_from_latest(state, state.side.term)
            was_forced = Not(self.never_forced.term)
            rules[form.name] = replace(form, guard=(*form.guard, Or(was_forced, latest)))
        return rules

    @cached_property
    def never_forced(self) -> Variable:
        return Variable("never_forced", Boolean())

    def applicable(self, moves: Iterable[Move]) -> Sequence[Move]:
        """Drops the moves and the inputs that this model does not have."""
        # Clusters form from the latest configuration (see `actions`), so no older one is needed.
        changing = self.state.changing
        forget = dict.fromkeys(changing.remember if changing else (), z3.BoolVal(False))
        return [
            replace(move, given={v: term for v, term in given.items() if v in action.inputs})
            for move in moves
            if (action := self.actions.get(move.action)) is not None
            for given in [{**move.given, **forget}]
        ]

    def joins(self, waiting: Members) -> Sequence[Move]:
        """The order in which nodes join one partition makes no difference."""
        state = self.state
        return [
            self._move(ActionLabel.JOIN, {state.node: lowest(waiting & reached), **place})
            for place, members in self.partitions
            for reached in [state.sets.picked(members, state.reach)]
        ]

    def joins_within(self, waiting: Members, clique: frozenset[str]) -> Iterator[Move]:
        """Yield the joins within one fully connected set, which may exclude other nodes."""
        state = self.state
        waiting &= state.sets.of(clique)
        for place, members in self.partitions:
            node = lowest(waiting & self.reaching_all(members))
            yield self._move(ActionLabel.JOIN, {state.node: node, **place})

    def reaching_all(self, nodes: Members) -> Members:
        return ~self.state.sets.picked(nodes, [~reach for reach in self.state.reach])

    @cached_property
    def partitions(self) -> Sequence[tuple[Mapping[Variable, Term], Members]]:
        """The members of each partition, after the input that chooses it."""
        place = self.state.partition
        return [({place: place.sort.literal(i)}, p) for i, p in enumerate(self.state.partitions)]

    @cached_property
    def giving_way(self) -> Sequence[Move]:
        if ActionLabel.GIVE_WAY.value not in self.actions:
            return []
        return [self._move(ActionLabel.GIVE_WAY, place) for place, _ in self.partitions]

    def _move(self, label: ActionLabel, given: Mapping[Variable, Term]) -> Move:
        """A move with all inputs given, whenever the rules allow it."""
        return Move(label.value, with_inputs(And(*self.actions[label.value].guard), given), given)

    @cached_property
    def successors(self) -> Successors:
        """The successors that all scripts share, for a model without forced quorum."""
        system = replace(self.membership.system, actions=(*self.actions.values(),), lemmas=())
        return Successors(self.state, system)

    def compiled(self, moves: Iterable[Move]) -> CompiledMoves:
        return self.successors.compiled(self.applicable(moves))

    @cached_property
    def healthy_states(self) -> Sequence[State]:
        """The states in which a script starts without forced quorum and without an export."""
        system = self.membership.system
        initial = [*system.full_initial]
        if self.state.ranks is not None:
            initial.append(Not(self.state.ranks.by_configured.term))
        return solutions(system.variables, initial)

    @cached_property
    def has_quorum(self) -> Callable[[State], tuple[Value, ...]]:
        """Evaluates whether the first partition may keep running."""
        state = self.state
        quorum = self.membership.quorum.by(state.in_force)
        may_stay = quorum.may_stay(state.partitions[0], some(state.holder))
        return evaluator([may_stay], self.membership.system.definitions)


@dataclass(frozen=True, eq=False)
class Settling:
    """What the cluster does between two steps, and when it has finished.

    `networks` are the maximal fully connected sets that occur in the script. `forces` is true if
    the script forces quorum.
    """

    model: ScriptModel
    networks: frozenset[frozenset[str]]
    forces: bool
    quarantine: Quarantine | None = None

    @cached_property
    def _admitted(self) -> Members:
        """The nodes that are outside every cluster and may enter one."""
        nodes = may_join(self.model.state)
        return nodes if self.quarantine is None else nodes & ~self.quarantine.nodes.term

    @cached_property
    def _waiting(self) -> Sequence[Members]:
        """For each network, its nodes that may form a cluster; none while it is not one."""
        state = self.model.state
        ready = self._admitted & ~state.prevented
        return [
            state.sets.where(self._reached_from(network) == nodes, nodes & ready)
            for network in sorted(self.networks, key=sorted)
            for nodes in [state.sets.of(network)]
        ]

    def _reached_from(self, network: frozenset[str]) -> Members:
        state = self.model.state
        if state.assumptions.partial_faults:
            return self.model.reaching_all(state.sets.of(network))
        return state.reach[state.names.index(min(network))]

    @cached_property
    def _joins(self) -> Sequence[Move]:
        if not self.model.state.assumptions.partial_faults:
            return self.model.joins(self._admitted)
        cliques = sorted(self.networks, key=sorted)
        return [*self.model.joins_within(self._admitted, clique) for clique in cliques]

    def reactions(self) -> Iterator[Move]:
        state = self.model.state
        newer = [v.term for v in state.ranks.newer] if state.ranks is not None else [state.current]
        for waiting in self._waiting:
            # After force, nodes may form a cluster before they see one with a newer configuration.
            for side in (waiting, *(waiting & ~nodes for nodes in newer if self.forces)):
                yield Move(ActionLabel.FORM.value, some(side), {state.side: side})
        yield from (*self._joins, *self.model.giving_way)
        all_joined = Not(Or(*(join.when for join in self._joins)))
        free = some(state.may_take_witness)
        yield Move(ActionLabel.TAKE_WITNESS.value, And(all_joined, free))
        for place, members in self.model.partitions:
            when, given = And(some(members), all_joined, Not(free)), {**place, state.side: members}
            yield Move(ActionLabel.COMMIT.value, when, given)
            electing = members, state.holds(members)
            yield Move(ActionLabel.ADJUST_VOTES.value, when, given, electing)

    @cached_property
    def has_settled(self) -> Formula:
        state, form = self.model.state, And(*self.model.actions[ActionLabel.FORM.value].guard)
        if self.saw_witness is not None:
            # If neither they nor the witness have the latest configuration, the model does not know
            # which is newer. They may form a cluster then, but need not.
            is_latest = start_from_latest(state, state.side.term)
            saw = meets(state.side.term, self.saw_witness.term)
            form = And(form, Or(empty(winner(state)), is_latest, saw))
        free = And(state.witness_up, empty(state.holder))
        forms = [
            with_inputs(form, {state.side: side, state.winner: lowest(takers)})
            for side in self._waiting
            for takers in [state.sets.where(free, side & state.paths)]
        ]
        pending = [move.when for move in (*self._joins, *self.model.giving_way)]
        is_calm = And(*settled(state))
        if self.forces:
            # A forced state may end without a majority of the votes in force, which then stay.
            is_valid = majority_accepts(state, self.model.membership.quorum)
            stay = [
                And(
                    some(members),
                    Not(forced),
                    Not(with_inputs(is_valid, {**place, state.side: members})),
                )
                for (place, members), forced in zip(
                    self.model.partitions, state.forced, strict=True
                )
            ]
            is_calm = Or(is_calm, And(empty(state.may_take_witness), Or(*stay)))
        return And(is_calm, Not(Or(*forms, *pending)))

    @cached_property
    def saw_witness(self) -> Variable | None:
        """The members of the partition that held the witness last, which has nothing newer."""
        needed = self.forces and self.model.state.witness is not None
        return Variable("saw_witness", Bits(self.model.state.names)) if needed else None

    @cached_property
    def compiled_reactions(self) -> CompiledMoves:
        return self.model.compiled(self.reactions())

    @cached_property
    def compiled_has_settled(self) -> Callable[[State], tuple[Value, ...]]:
        return evaluator([self.has_settled], self.model.membership.system.definitions)


shared_model = lru_cache(16)(ScriptModel)
shared_settling = lru_cache(64)(Settling)
