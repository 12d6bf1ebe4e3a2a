"""The membership model, restricted to the runs that take given steps, and all states of these runs.

No rule is repeated here. Each step is a few actions of the model with some of their inputs given.
Between two steps the cluster takes its own actions until it has settled.
"""

from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from itertools import pairwise, product
from typing import TypeAlias, assert_never

import z3

from quorate.checker.model import Context
from quorate.engines.graph import Graph, Packed
from quorate.families.windows.config import Cluster
from quorate.families.windows.config.steps import (
    Faulty,
    ScriptStep,
    Snapshot,
    StepKind,
    witness_host,
)
from quorate.families.windows.membership.assumptions import Assumptions, CommittedBy, Faults
from quorate.families.windows.membership.dynamic_votes import Changing
from quorate.families.windows.membership.explain.explanation import Explanation
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership, moments
from quorate.families.windows.membership.rules.dynamic_quorum import Leaving, Target
from quorate.families.windows.membership.rules.limits import settled
from quorate.families.windows.membership.rules.spec import majority_accepts, rest_keeps_quorum
from quorate.families.windows.membership.rules.step import chosen_members, winner
from quorate.families.windows.membership.rules.witness import may_be_reached, start_from_latest
from quorate.families.windows.membership.state import BOTH, INSIDE, OUTSIDE, MembershipState
from quorate.system import (
    Action,
    ActionKind,
    Bits,
    Boolean,
    Enumeration,
    Formula,
    State,
    Step,
    System,
    Term,
    Trace,
    Value,
    Variable,
    action_name,
)
from quorate.system.connectives import And, If, Not, Or
from quorate.system.counting.sets import (
    Members,
    disjoint,
    empty,
    lowest,
    meets,
    some,
    subset,
    union,
)
from quorate.system.counting.unary import one_mark_more
from quorate.system.evaluate import evaluator
from quorate.system.interpreter import Interpreter
from quorate.system.terms import constants
from quorate.system.variables import concrete
from quorate.text import written

SKIP, REFUSAL = "skip", "stop refused"
"""Actions that change nothing in the cluster."""

MOST_STATES = 6_000
MOST_TRIED = 40_000
"""Choices of inputs. Trying this many takes a few seconds."""

_TRUE, _FALSE = z3.BoolVal(True), z3.BoolVal(False)


class UnansweredError(Exception):
    """Why the outcomes are not known."""


@dataclass(frozen=True, eq=False)
class _Move:
    """An action that may be taken `when` this holds, with these inputs. If it chooses new votes,
    they are for the members in `electing`, who hold the witness or not."""

    action: str
    when: Formula
    given: Mapping[Variable, Term] = field(default_factory=dict)
    electing: tuple[Members, Formula] | tuple[()] = ()


@dataclass(frozen=True)
class Runs:
    """All runs: the `first` states, and for each state the transitions to others."""

    first: Sequence[Packed]
    states: Mapping[Packed, State]
    following: Mapping[Packed, Sequence[tuple[Step, Packed]]]
    came_from: Mapping[Packed, tuple[Packed, Step]]

    def path(self, last: Packed) -> list[Packed]:
        """The states of a shortest run to `last`."""
        path = [last]
        while path[-1] in self.came_from:
            path.append(self.came_from[path[-1]][0])
        return path[::-1]

    def trace(self, last: Packed) -> Trace:
        first, *others = self.path(last)
        return Trace(self.states[first], tuple(self.came_from[key][1] for key in others))


_Part: TypeAlias = Sequence[_Move]
"""A part of a step: one of these moves is taken."""


@dataclass(frozen=True)
class Script:
    """The model of `cluster` in which `steps` happen, from a healthy state or from that of
    `now`."""

    cluster: Cluster
    steps: tuple[ScriptStep, ...]
    now: Snapshot | None = None

    @cached_property
    def membership(self) -> Membership:
        """The whole model. It has crashes and the loss of the witness and of sites in any case."""
        kinds = [step.kind for step in self.steps]
        stops = [k is StepKind.SHUTDOWN for k in kinds if k in {StepKind.SHUTDOWN, StepKind.STOP}]
        cuts = None if {StepKind.SPLIT, StepKind.ISOLATE, StepKind.LOSE_LINK} & {*kinds} else 0
        paths = None if any(faulty.hidden for faulty in self.faulty) else 0
        networks = [len(faulty.networks) for faulty in self.faulty]
        # Each network that a cut adds may run one more cluster, but only after force.
        most = 1 + sum(max(0, after - before) for before, after in pairwise(networks))
        assumptions = Assumptions(
            faults=Faults(power=0, link=0, path=paths, partition=cuts, isolation=cuts),
            planned_stop=len(stops),
            shutdowns=tuple(stops),
            force=self.forces or StepKind.START_PREVENTED in kinds,
            committed_by=CommittedBy.ALL,
            clusters=max(2, min(most, len(self.cluster.nodes))) if self.forces else 2,
        )
        return _membership(self.cluster, assumptions)

    @property
    def state(self) -> MembershipState:
        return self.membership.state

    @property
    def forces(self) -> bool:
        return any(step.kind is StepKind.FORCE for step in self.steps)

    @cached_property
    def faulty(self) -> Sequence[Faulty]:
        """At the start, and after each step."""
        return [Faulty.at_start(self.cluster, self.now), *(step.after for step in self.steps)]

    def sentences(self) -> Iterator[str]:
        """What is assumed beyond the rules."""
        kinds = {step.kind for step in self.steps}
        yield "the cluster settles after each step, and nothing else fails"
        yield "all members store a change of the configuration, which may happen at any time"
        if kinds & {StepKind.START, StepKind.START_PREVENTED, StepKind.HEAL, StepKind.REPAIR_LINK}:
            yield "nodes that come back together all join before the votes are adjusted"
        witness = self.cluster.witness
        if StepKind.SPLIT in kinds and witness and witness.kind.reached_over_network:
            yield "after a split, at least one side still reaches the witness"
        yield "nodes notice at once when they lose contact"

    # The position in the steps.

    @cached_property
    def _parts(self) -> Sequence[tuple[int, _Part]]:
        """Each with the index of its step. A last one waits until the cluster has settled."""
        parts = [
            (index, part)
            for index, step in enumerate(self.steps)
            for part in self._parts_of(step, self.faulty[index])
        ]
        return [*parts, (len(self.steps), [_Move(SKIP, _TRUE)])]

    @cached_property
    def position(self) -> Variable:
        """How many parts of steps have happened."""
        return Variable("position", Enumeration(tuple(map(str, range(len(self._parts) + 1)))))

    @cached_property
    def between_steps(self) -> Mapping[int, int]:
        """The positions at which the cluster settles, each with the number of steps so far."""
        firsts = {index: place for place, (index, _) in reversed([*enumerate(self._parts)])}
        return {place: index for index, place in sorted(firsts.items())}

    def step_at(self, state: State) -> int:
        """The index of the step that happens now or next."""
        return self._parts[int(state[self.position.name])][0]

    def number_after(self, steps: int) -> int:
        """The number of the last of so many steps, as the user counts."""
        return self.steps[min(steps, len(self.steps)) - 1].number if steps and self.steps else 0

    def is_last(self, state: State) -> bool:
        return state[self.position.name] == len(self._parts)

    def stages(self) -> Sequence[tuple[Formula, Faulty]]:
        """For each position, that the run is there, and what the steps begun so far have done."""
        begun = [0, *(min(index + 1, len(self.steps)) for index, _ in self._parts)]
        return [(self.position.term == at, self.faulty[steps]) for at, steps in enumerate(begun)]

    @property
    def depth(self) -> int:
        """No shortest run to the end takes more actions."""
        return len(self._parts) + (len(self.steps) + 1) * (4 + len(self.cluster.nodes))

    # What the steps are made of.

    def _parts_of(self, step: ScriptStep, before: Faulty) -> Iterator[_Part]:
        state, kind, sets = self.state, step.kind, self.state.sets
        nodes, host = sets.of(step.nodes), witness_host(self.cluster)
        is_up, one = meets(nodes, state.up), {state.node: nodes}
        match kind:
            case StepKind.CRASH:
                for node in (sets.of([name]) for name in state.names if name in step.nodes):
                    yield _if(meets(node, state.up), ActionLabel.CRASH, {state.node: node})
            case StepKind.SHUTDOWN | StepKind.STOP:
                yield [*self._stops(nodes, switches_off=kind is StepKind.SHUTDOWN)]
            case StepKind.START | StepKind.START_PREVENTED | StepKind.FORCE:
                down = nodes & ~state.up
                yield _if(some(down), ActionLabel.RESTART, {state.side: down})
                if host & step.nodes and not before.witness_lost:
                    yield _if(Not(state.witness_up), ActionLabel.WITNESS_RETURN)
                if kind is StepKind.FORCE:
                    yield _if(disjoint(nodes, state.running), ActionLabel.FORCE, one)
            case StepKind.ISOLATE:
                cut = _Move(ActionLabel.PARTITION.value, Not(is_up), self._cut(nodes, OUTSIDE))
                yield [_Move(ActionLabel.ISOLATION.value, is_up, one), cut]
            case StepKind.SPLIT:
                for side in step.sides[:-1] or step.sides:
                    given = self._cut(sets.of(side), self._place_of_witness(side))
                    yield [_Move(ActionLabel.PARTITION.value, _TRUE, given)]
            case StepKind.LOSE_SITE:
                there = self.cluster.site_of_witness == step.site
                works = Or(is_up, state.witness_up) if there else is_up
                yield _if(works, ActionLabel.SITE_FAILURE, about=step.site)
            case StepKind.LOSE_WITNESS:
                yield _if(state.witness_up, ActionLabel.WITNESS_FAILURE)
            case StepKind.REPAIR_WITNESS:
                yield _if(Not(state.witness_up), ActionLabel.WITNESS_RETURN)
            case StepKind.DRAIN | StepKind.RESUME | StepKind.FAIL:
                # M6: a paused node stays a member, and votes.
                yield [_Move(SKIP, _TRUE)]
            case StepKind.LOSE_LINK:
                yield from self._link_losses(step, before)
            case StepKind.REPAIR_LINK if step.after.apart == before.apart:
                yield [_Move(SKIP, _TRUE)]
            case StepKind.HEAL | StepKind.REPAIR_LINK:
                heals = _Move(ActionLabel.HEAL.value, _TRUE, {state.side: sets.everything})
                yield [heals if len(before.networks) > 1 else _Move(SKIP, _TRUE)]
                if state.witness is not None:
                    lost = may_be_reached(state) & ~state.paths
                    yield _if(some(lost), ActionLabel.PATH_RETURN, {state.side: lost})
            case _:
                assert_never(kind)
        if host & before.stopped & step.after.off:
            # The machine still ran the share, although its cluster service was stopped.
            yield _if(state.witness_up, ActionLabel.WITNESS_FAILURE)

    def _link_losses(self, step: ScriptStep, before: Faulty) -> Iterator[_Part]:
        """Paths fail first, so that a side that still reaches the witness gets it."""
        state, hidden = self.state, step.after.hidden - before.hidden
        for node in (state.sets.of([name]) for name in state.names if name in hidden):
            yield _if(meets(node, state.paths), ActionLabel.PATH_FAILURE, {state.node: node})
        if step.sides:
            given = self._cut(state.sets.of(step.nodes), BOTH)
            yield [_Move(ActionLabel.PARTITION.value, _TRUE, given)]
        elif not hidden:
            yield [_Move(SKIP, _TRUE)]

    def _stops(self, node: Members, *, switches_off: bool) -> Iterator[_Move]:
        state, given = self.state, {self.state.node: node}
        leaving, is_up = Leaving(state, self.membership.quorum), meets(node, state.up)
        electing = _with(leaving.rest, given), _with(leaving.can_hold, given)
        off = {state.off: z3.BoolVal(switches_off)}
        yield _Move(ActionLabel.PLANNED_STOP.value, is_up, {**given, **off}, electing)
        yield _Move(REFUSAL, Not(is_up) if switches_off else _TRUE, given, electing)

    def _cut(self, side: Members, share: int | None) -> Mapping[Variable, Term]:
        state = self.state
        place = {} if share is None else {state.share: state.share.sort.literal(share)}
        return {state.side: side, **place}

    def _place_of_witness(self, side: frozenset[str]) -> int | None:
        """If a cut runs between sites, a witness in one of them stays with the nodes there."""
        cluster = self.cluster
        sites = {site.name: {*cluster.nodes_in(site.name)} for site in cluster.sites}
        beside = sites.get(cluster.site_of_witness or "")
        if not beside or any(nodes & side and nodes - side for nodes in sites.values()):
            return None
        return INSIDE if beside <= side else OUTSIDE

    # What the cluster does between the steps.

    @cached_property
    def _joins(self) -> Sequence[_Move]:
        """The order in which nodes join one partition makes no difference."""
        state = self.state
        waiting = state.up & ~state.running & state.may_belong
        return [
            self._move(ActionLabel.JOIN, {state.node: lowest(waiting & reached), **place})
            for place, members in self._partitions
            for reached in [state.sets.picked(members, state.reach)]
        ]

    @cached_property
    def _partitions(self) -> Sequence[tuple[Mapping[Variable, Term], Members]]:
        """The members of each partition, after the input that chooses it."""
        place = self.state.partition
        return [({place: place.sort.literal(i)}, p) for i, p in enumerate(self.state.partitions)]

    @cached_property
    def _waiting(self) -> Sequence[Members]:
        """For each network, its nodes that may form a cluster; none while it is not one."""
        state = self.state
        networks = {network for faulty in self.faulty for network in faulty.networks}
        ready = state.up & ~state.running & state.may_belong & ~state.prevented
        return [
            state.sets.where(state.reach[state.names.index(min(network))] == nodes, nodes & ready)
            for network in sorted(networks, key=sorted)
            for nodes in [state.sets.of(network)]
        ]

    def _reactions(self) -> Iterator[_Move]:
        state = self.state
        newer = [v.term for v in state.ranks.newer] if state.ranks is not None else [state.current]
        for waiting in self._waiting:
            # After force, nodes may form a cluster before they see one with a newer configuration.
            for side in (waiting, *(waiting & ~nodes for nodes in newer if self.forces)):
                yield _Move(ActionLabel.FORM.value, some(side), {state.side: side})
        yield from (*self._joins, *self._giving_way)
        all_joined = Not(Or(*(join.when for join in self._joins)))
        free = some(state.may_take_witness)
        yield _Move(ActionLabel.TAKE_WITNESS.value, And(all_joined, free))
        for place, members in self._partitions:
            when, given = And(some(members), all_joined, Not(free)), {**place, state.side: members}
            yield _Move(ActionLabel.COMMIT.value, when, given)
            electing = members, state.holds(members)
            yield _Move(ActionLabel.ADJUST_VOTES.value, when, given, electing)

    @cached_property
    def _giving_way(self) -> Sequence[_Move]:
        if ActionLabel.GIVE_WAY.value not in self._actions:
            return []
        return [self._move(ActionLabel.GIVE_WAY, place) for place, _ in self._partitions]

    def _move(self, label: ActionLabel, given: Mapping[Variable, Term]) -> _Move:
        """A move with all inputs given, whenever the rules allow it."""
        return _Move(label.value, _with(And(*self._actions[label.value].guard), given), given)

    @cached_property
    def _has_settled(self) -> Formula:
        state, form = self.state, And(*self._actions[ActionLabel.FORM.value].guard)
        if self._saw_witness is not None:
            # If neither they nor the witness have the latest configuration, the model does not know
            # which is newer. They may form a cluster then, but need not.
            is_latest = start_from_latest(state, state.side.term)
            saw = meets(state.side.term, self._saw_witness.term)
            form = And(form, Or(empty(winner(state)), is_latest, saw))
        free = And(state.witness_up, empty(state.holder))
        forms = [
            _with(form, {state.side: side, state.winner: lowest(takers)})
            for side in self._waiting
            for takers in [state.sets.where(free, side & state.paths)]
        ]
        pending = [move.when for move in (*self._joins, *self._giving_way)]
        is_calm = And(*settled(state))
        if self.forces:
            # A forced state may end without a majority of the votes in force, which then stay.
            is_valid = majority_accepts(state, self.membership.quorum)
            stay = [
                And(
                    some(members), Not(forced), Not(_with(is_valid, {**place, state.side: members}))
                )
                for (place, members), forced in zip(self._partitions, state.forced, strict=True)
            ]
            is_calm = Or(is_calm, And(empty(state.may_take_witness), Or(*stay)))
        return And(is_calm, Not(Or(*forms, *pending)))

    @cached_property
    def _saw_witness(self) -> Variable | None:
        """The members of the partition that held the witness last, which has nothing newer."""
        needed = self.forces and self.state.witness is not None
        return Variable("saw_witness", Bits(self.state.names)) if needed else None

    # The system.

    @cached_property
    def _actions(self) -> Mapping[str, Action]:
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
            was_forced = Not(self._never_forced.term)
            rules[form.name] = replace(form, guard=(*form.guard, Or(was_forced, latest)))
        return rules

    @cached_property
    def _never_forced(self) -> Variable:
        return Variable("never_forced", Boolean())

    @cached_property
    def _moves(self) -> Sequence[_Move]:
        position, between = self.position.term, self.between_steps
        settling = Or(*(position == place for place in between))
        moves = [replace(move, when=And(settling, move.when)) for move in self._reactions()]
        for place, (_, part) in enumerate(self._parts):
            turn = And(position == place, self._has_settled if place in between else _TRUE)
            moves += [replace(move, when=And(turn, move.when)) for move in part]
        # For the same reason as above, no older configuration has to be remembered.
        forget = dict.fromkeys(self.state.changing.remember if self.state.changing else (), _FALSE)
        return [
            replace(move, given={v: term for v, term in given.items() if v in action.inputs})
            for move in moves
            if (action := self._actions.get(move.action)) is not None
            for given in [{**move.given, **forget}]
        ]

    def _restricted(self, action: Action) -> Action:
        state, position, marks = self.state, self.position, self.state.forced_marks
        allowed = [
            And(move.when, *(variable.term == term for variable, term in move.given.items()))
            for move in self._moves
            if move.action == action.name
        ]
        updates = dict(action.updates)
        if action.kind is not ActionKind.CLUSTER:
            updates[position.name] = position.term + 1
        if action.label is ActionLabel.FORCE:
            updates[self._never_forced.name] = _FALSE
        if action.label is ActionLabel.RESTART and marks is not None:
            prevents = [
                position.term == place
                for place, index in self.between_steps.items()
                if index < len(self.steps) and self.steps[index].kind is StepKind.START_PREVENTED
            ]
            prevented = state.sets.where(Or(*prevents), state.side.term)
            updates[marks.prevented.name] = updates[marks.prevented.name] | prevented
        if self._saw_witness is not None and state.witness is not None:
            saw, holder = self._saw_witness.term, updates.get(state.witness.holder.name)
            holder = state.holder if holder is None else holder
            if action.label is ActionLabel.JOIN:
                saw = If(meets(saw, chosen_members(state)), saw, saw & ~state.node.term)
            after = [updates.get(v.name, v.term) for v in state.partition_variables]
            holding = union([state.sets.where(meets(p, holder), p) for p in after])
            updates[self._saw_witness.name] = If(some(holder), holding, saw)
        return replace(action, guard=(*action.guard, Or(*allowed)), updates=updates, choices={})

    @cached_property
    def rules(self) -> System:
        """The system without a lemma."""
        state, rules = self.state, self.membership.system
        own = {self.position: self.position.term == 0}
        if state.forced_marks is not None:
            own[self._never_forced] = self._never_forced.term
        if self._saw_witness is not None:
            own[self._saw_witness] = self._saw_witness.term == state.partitions[0]
        initial = [*(rules.initial if self.now is None else self._as_exported(self.now))]
        if state.ranks is not None and not self.forces:
            initial.append(Not(state.ranks.by_configured.term))
        used = dict.fromkeys(move.action for move in self._moves)
        return replace(
            rules,
            variables=(*rules.variables, *own),
            initial=(*initial, *own.values()),
            actions=tuple(self._restricted(self._actions[name]) for name in used),
            lemmas=(),
        )

    @cached_property
    def system(self) -> System:
        """With the states that were found as its only lemma. So a proof also shows that no state
        was missed."""
        if self.why_unknown is not None:
            return self.rules
        return replace(self.rules, lemmas=(Graph(self.rules).one_of(self.runs.states),))

    def _as_exported(self, now: Snapshot) -> Iterator[Formula]:
        """The initial states that agree with an export."""
        state, sets, faulty = self.state, self.state.sets, self.faulty[0]
        members = sets.of(now.members)
        started = frozenset[str]().union(*(step.nodes for step in self.steps)) | now.joining
        facts = [
            state.up == sets.of(now.members | now.joining),
            state.partitions[0] == members,
            # Whether the others missed a change matters only if they come back.
            subset(members, state.current),
            subset(state.current, sets.of(now.members | started)),
        ]
        if state.witness is not None:
            works = not (faulty.witness_lost or witness_host(self.cluster) & faulty.off)
            takers = members & state.cabled if works else sets.nothing
            facts += [state.witness_up == works, state.paths == state.cabled]
            facts += [subset(state.holder, takers), some(state.holder) == some(takers)]
            facts.append(Or(state.witness_current, empty(state.holder)))
            if now.witness_holder is not None:
                known = sets.of([now.witness_holder]) & takers
                facts.append(subset(known, state.holder))
        if state.changing is not None:
            facts += self._exported_votes(now, state.changing)
        replaced = frozenset[str]().union(*map(constants, facts))
        yield from facts
        yield from (f for f in self.membership.system.initial if not constants(f) & replaced)

    def _exported_votes(self, now: Snapshot, changing: Changing) -> Iterator[Formula]:
        state, sets, votes = self.state, self.state.sets, changing.in_force
        yield subset(votes.voters, state.may_vote)
        for name, has_vote in now.weights:
            yield meets(votes.voters, sets.of([name]) & state.may_vote) == has_vote
        if state.witness is not None and now.witness_votes is not None:
            yield votes.witness == now.witness_votes
        if len(now.weights) < len(state.names) or (state.witness and now.witness_votes is None):
            members = sets.of(now.members)
            target = Target(state, changing.rule, members, some(state.holder))
            # A last node beside a witness keeps the votes that it had with another (rule Q13).
            pairs = [replace(target, members=members | sets.of([name])) for name in state.names]
            kept = Or(*(And(pair.may_be_brought_to, pair.is_met(votes)) for pair in pairs))
            yield If(target.may_be_brought_to, target.is_met(votes), kept)
        if (ranks := state.ranks) is None:
            return
        for ballot in ranks.counted:
            yield from (v.term == ballot.become(votes)[v] for v in ballot.variables)
        # A node that missed a change has the votes of the time when all nodes ran.
        for name, stored, newer in zip(state.names, ranks.stored, ranks.newer, strict=True):
            is_current = meets(state.current, sets.of([name]))
            yield stored.term == If(is_current, votes.voters, state.may_vote)
            yield newer.term == sets.where(Not(is_current), state.current)
        if ranks.witness_votes is not None:
            even = sum(self.cluster.votes.nodes.values()) % 2 == 0
            before = ~state.current if even or not changing.rule.witness_follows else sets.nothing
            yield ranks.witness_votes.term == sets.where(votes.witness, state.current) | before

    # All runs.

    @property
    def runs(self) -> Runs:
        """Raises `UnansweredError` if there are too many states, or the model has no action for a
        step in one of them."""
        if isinstance(self._searched, str):
            raise UnansweredError(self._searched)
        return self._searched

    @property
    def why_unknown(self) -> str | None:
        return self._searched if isinstance(self._searched, str) else None

    @cached_property
    def _searched(self) -> Runs | str:
        try:
            return self._search()
        except UnansweredError as error:
            return str(error)

    def _first_states(self) -> Sequence[State]:
        if self.now is not None or self.forces or self.state.forced_marks is not None:
            return _solutions(self.rules.variables, self.rules.full_initial)
        healthy = _healthy_states(self.cluster, self.membership.assumptions)
        return [{**state, self.position.name: 0} for state in healthy]

    def _search(self) -> Runs:
        system, state = self.rules, self.state
        quorum = self.membership.quorum.by(state.in_force)
        has_quorum = quorum.may_stay(state.partitions[0], some(state.holder))
        is_possible, pack = evaluator([has_quorum], system.definitions), Graph(system).pack
        first = self._first_states()
        states = {pack(start): start for start in first if is_possible(start)[0]}
        runs = Runs(sorted(states), states, following := {}, came_from := {})
        waiting, search = deque(runs.first), _Search(self.state, system, self._moves)
        while waiting:
            key = waiting.popleft()
            edges = {(t.action, pack(t.state)): t for t in search.transitions(states[key])}
            following[key] = [(t, after) for (_, after), t in edges.items() if after != key]
            if not following[key] and not self.is_last(states[key]):
                raise UnansweredError(self._why_stuck(states[key]))
            for transition, after in following[key]:
                if after not in states:
                    states[after], came_from[after] = transition.state, (key, transition)
                    waiting.append(after)
            if len(states) > MOST_STATES or search.tried > MOST_TRIED:
                raise _too_many()
        return runs

    def path_to(self, goal: Formula) -> tuple[str, ...]:
        """The actions of a shortest run to the goal; empty if none is known."""
        holds = evaluator([goal], self.rules.definitions)
        with suppress(UnansweredError):
            for key, state in self.runs.states.items():
                if holds(state)[0]:
                    return tuple(step.action for step in self.runs.trace(key).steps)
        return ()

    def _why_stuck(self, state: State) -> str:
        index = min(self.step_at(state), len(self.steps) - 1)
        what = "this step after quorum was forced"
        if index < 0:
            return "quorate does not model the votes in this export"
        if sum(bool(state[v.name]) for v in self.state.partition_variables) > 1:
            what = "a step that hits two running clusters at once"
        elif self.steps[index].kind is StepKind.FORCE:
            what = "forcing quorum on a node that reaches a running cluster"
        step = self.steps[index]
        return f"step {step.number}, {written(step.text)}: quorate does not model {what}"

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        """The run in the words of the membership model, without the actions that change nothing."""
        taken = [
            (before, step)
            for before, step in zip(trace.states, trace.steps, strict=False)
            if step.action not in {SKIP, REFUSAL}
        ]
        start, *rest = moments(self.membership, Trace(trace.initial, tuple(s for _, s in taken)))
        for number, ((before, _), moment) in enumerate(zip(taken, rest, strict=True)):
            if moment.event is not None and moment.event.label is ActionLabel.PLANNED_STOP:
                shuts_down = self.steps[self.step_at(before)].kind is StepKind.SHUTDOWN
                rest[number] = replace(
                    moment, event=replace(moment.event, reboot=False, shutdown=shuts_down)
                )
        return Explanation(context, self.cluster, (start, *rest))


class _Search:
    """Tries every choice of inputs that the moves leave open."""

    def __init__(self, state: MembershipState, system: System, moves: Sequence[_Move]) -> None:
        self.tried = 0
        self._state, self._system, self._moves = state, system, moves
        self._interpreter = Interpreter(system)
        terms = [term for m in moves for term in (m.when, *m.given.values(), *m.electing)]
        self._values = evaluator(terms, system.definitions)
        self._ballots: dict[tuple[Value, ...], Sequence[State]] = {}

    def transitions(self, state: State) -> Iterator[Step]:
        values, seen = iter(self._values(state)), set[tuple[object, ...]]()
        for move in self._moves:
            is_due, given = next(values), {v.name: next(values) for v in move.given}
            electing = tuple(next(values) for _ in move.electing)
            if not is_due:
                continue
            action = self._system.action[move.action]
            for inputs in self._choices(action, given, electing, state):
                if (key := (action.name, *inputs.values())) in seen:
                    continue
                seen.add(key)
                self.tried += 1
                if self._interpreter.refusal(action, state, inputs) is None:
                    after = self._interpreter.after(action, state, inputs)
                    yield Step(action.name, inputs, after)

    def _choices(
        self, action: Action, given: State, electing: tuple[Value, ...], state: State
    ) -> Iterator[State]:
        changing, ballots = self._state.changing, list[State]([{}])
        if electing and changing is not None:
            ballots = [*self._wanted(changing, electing)]
            if action.label is not ActionLabel.ADJUST_VOTES:
                names = [variable.name for variable in changing.chosen.variables]
                counted = self._state.ranks.counted if self._state.ranks else (changing.ballot,)
                for kept in ([state[v.name] for v in ballot.variables] for ballot in counted):
                    ballots.append(dict(zip(names, kept, strict=True)))
        for ballot in ballots:
            known = {**given, **ballot}
            values = [
                [known[v.name]] if v.name in known else v.sort.values() for v in action.inputs
            ]
            for chosen in product(*values):
                yield {v.name: value for v, value in zip(action.inputs, chosen, strict=True)}

    def _wanted(self, changing: Changing, electing: tuple[Value, ...]) -> Sequence[State]:
        """The votes that the rules want for these members, by any reading."""
        if electing not in self._ballots:
            members, holds = self._state.side.sort.literal(electing[0]), z3.BoolVal(electing[1])
            is_reached = Target(self._state, changing.rule, members, holds).is_met(
                changing.chosen.in_force
            )
            self._ballots[electing] = _solutions(changing.chosen.variables, [is_reached])
        return self._ballots[electing]


_membership = lru_cache(16)(Membership)
"""The map of a review asks hundreds of scripts, which need only a few models."""


@lru_cache(16)
def _healthy_states(cluster: Cluster, assumptions: Assumptions) -> Sequence[State]:
    """Those in which a script without force starts."""
    model = _membership(cluster, assumptions)
    ranks, initial = model.state.ranks, [*model.system.full_initial]
    if ranks is not None:
        initial.append(Not(ranks.by_configured.term))
    return _solutions(model.system.variables, initial)


def _if(
    applies: Formula,
    label: ActionLabel,
    given: Mapping[Variable, Term] | None = None,
    about: str = "",
) -> _Part:
    return [_Move(action_name(label, about), applies, given or {}), _Move(SKIP, Not(applies))]


def _with(formula: Formula, given: Mapping[Variable, Term]) -> Formula:
    return z3.substitute(formula, *((variable.term, term) for variable, term in given.items()))


def _solutions(variables: Sequence[Variable], formulas: Sequence[Formula]) -> Sequence[State]:
    """All values of the variables that satisfy the formulas, sorted."""
    solver, rows = z3.SolverFor("QF_BV"), list[tuple[Value, ...]]()
    solver.add(*formulas)
    while (answer := solver.check()) == z3.sat:
        model = solver.model()
        values = [model.eval(variable.term, model_completion=True) for variable in variables]
        rows.append(tuple(map(concrete, values)))
        solver.add(z3.Or([v.term != value for v, value in zip(variables, values, strict=True)]))
        if len(rows) * len(variables) > MOST_TRIED:
            break
    if answer != z3.unsat:
        raise _too_many()
    return [
        {v.name: value for v, value in zip(variables, row, strict=True)} for row in sorted(rows)
    ]


def _too_many() -> UnansweredError:
    return UnansweredError(
        f"these steps leave more cases open than quorate follows ({MOST_STATES:,} states or "
        f"{MOST_TRIED:,} choices); use fewer steps or nodes"
    )
