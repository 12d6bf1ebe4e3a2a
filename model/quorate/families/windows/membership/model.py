"""Membership and quorum of one cluster as a transition system."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from typing import assert_never

from quorate.checker.fault_scope import Restrictable
from quorate.checker.model import Context
from quorate.families.windows.config import Cluster, VoteTable
from quorate.families.windows.membership.assumptions import UNLIMITED, Assumptions, in_words
from quorate.families.windows.membership.dynamic_votes import Ballot, Earlier, Ranks
from quorate.families.windows.membership.impossible import lacking_labels
from quorate.families.windows.membership.labels import ActionLabel, Halt, Miscounting, by_action
from quorate.families.windows.membership.proof import lemmas, with_hints
from quorate.families.windows.membership.rules import spec
from quorate.families.windows.membership.rules.quorum import Quorum
from quorate.families.windows.membership.rules.step import MembershipAction
from quorate.families.windows.membership.situation import Copies, Event, Moment, Situation
from quorate.families.windows.membership.state import MembershipState
from quorate.system import Definition, System, Trace, Value, Variable, traces
from quorate.system.interpreter import steps_not_of
from quorate.system.transforms.mutation import as_it_is
lazy from quorate.families.windows.membership.explanation.explanation import Explanation


@dataclass(frozen=True)
class Membership:
    """The model of `cluster` under `assumptions`.

    At the start, all nodes run in one partition, the network is whole, and the witness works and is
    held. A cold start is reached by everything failing first.

    A mutant has another `rule` of quorum, or a `rewriting` of the system. If it counts votes
    wrongly, `miscounting` tells explanations how.
    """

    cluster: Cluster
    assumptions: Assumptions = field(default_factory=Assumptions)
    rule: Callable[[Cluster], Quorum] = Quorum
    rewriting: Callable[[System], System] = as_it_is
    miscounting: Miscounting | None = None
    scope: Restrictable | None = field(default=None, kw_only=True)
    """The scenario, if it restricts the faults."""

    @cached_property
    def state(self) -> MembershipState:
        return MembershipState(self.cluster, self.assumptions)

    @cached_property
    def quorum(self) -> Quorum:
        return self.rule(self.cluster)

    @property
    def unbroken(self) -> Membership:
        """The model without a broken rule."""
        return Membership(self.cluster, self.assumptions, scope=self.scope)

    @property
    def is_unbroken(self) -> bool:
        return self == self.unbroken

    @cached_property
    def lacking(self) -> frozenset[ActionLabel]:
        """The action labels for which the system has no action: excluded by the configuration or
        the assumptions, or removed by a broken rule."""
        rules, done = ({a.label for a in s.actions} for s in (self._rules, self.system))
        removed = (label for label in ActionLabel if label in rules - done)
        return lacking_labels(self.cluster, self.assumptions).union(removed)

    @cached_property
    def system(self) -> System:
        return self.rewriting(self.scope.restricted(self._rules) if self.scope else self._rules)

    @cached_property
    def definitions(self) -> tuple[Definition, ...]:
        """The functions that the system uses. Without a rewriting, the system need not be built to
        know them."""
        return self._defined if self.rewriting is as_it_is else self.system.definitions

    @property
    def _defined(self) -> tuple[Definition, ...]:
        """The definitions that the rules use."""
        return self.quorum.votes.definitions

    @cached_property
    def _rules(self) -> System:
        """The system before it is rewritten."""
        return System(
            name=self.cluster.name,
            variables=self.state.variables,
            initial=tuple(spec.initial(self.state)),
            actions=tuple(with_hints(self.state, step) for step in self.steps),
            lemmas=tuple(lemmas(self.state, self.quorum)),
            definitions=self._defined,
        )

    @cached_property
    def steps(self) -> Sequence[MembershipAction]:
        """The steps of the specification, with the terms that mutants replace."""
        lacking = lacking_labels(self.cluster, self.assumptions)
        return list(spec.steps(self.state, self.quorum, lacking))

    def explanation(self, trace: Trace, context: Context) -> Explanation:
        """The run as people see it."""
        run = moments(self, trace)
        if self.assumptions.at_most is not UNLIMITED and context.shown is None:
            # The claim leaves open which faults happen, so the violation names them.
            happened = in_words(moment.event.label for moment in run if moment.event is not None)
            context = replace(context, violation=f"{context.violation}, after {happened}")
        return Explanation(
            context,
            self.cluster,
            run,
            trace.loop_start,
            against_rules=frozenset()
            if self.is_unbroken
            else steps_not_of(self.unbroken.system, trace),
            risk=self.assumptions.risk,
            miscounting=self.miscounting,
            assumptions=self.assumptions,
        )


def moments(model: Membership, trace: Trace) -> tuple[Moment, ...]:
    """What happened, in the cluster's own names: one moment more than the trace has steps."""
    return with_halts(_moments(model, trace))


def with_halts(run: Iterable[Moment]) -> tuple[Moment, ...]:
    """Record in each situation which nodes the earlier events have halted."""
    halted, marked = set[tuple[str, Halt]](), []
    for moment in run:
        event, seen = moment.event, moment.situation
        if event is not None and event.halt is not None:
            halted |= {(node, event.halt) for node in event.nodes}
        halted = {(node, halt) for node, halt in halted if node not in seen.up}
        marked.append(Moment(event, replace(seen, halted=frozenset(halted))))
    return tuple(marked)


def _moments(model: Membership, trace: Trace) -> Iterator[Moment]:
    before, taken = trace.initial, Counter[ActionLabel]()
    yield Moment(None, situation(model, before))
    for step in trace.steps:
        event = _event(model, before, step)
        event = replace(event, reboot=model.assumptions.is_reboot(taken[event.label], event.label))
        taken[event.label] += 1
        yield Moment(event, situation(model, step.state))
        before = step.state


@lru_cache(16)
def _links(names: tuple[str, ...], reach: tuple[Value, ...]) -> frozenset[frozenset[str]]:
    """The pairs of connected nodes. Many states share them, and 64 nodes have 2,016 pairs."""
    return frozenset(
        frozenset((name, other))
        for name, reached in zip(names, reach, strict=True)
        for other in members(names, reached)
        if other != name
    )


def situation(model: Membership, state: Mapping[str, Value]) -> Situation:
    """One state, in the cluster's own names."""
    variables, names = model.state, model.state.names
    reach = tuple(state[v.name] for v in variables.reach_variables)
    partitions = [members(names, state[v.name]) for v in variables.partition_variables]
    forced = [False] * len(partitions)
    if variables.forced_marks is not None:
        forced = [bool(state[mark.name]) for mark in variables.forced_marks.variables]
    seen = Situation(
        up=members(names, state[variables.up_variable.name]),
        links=_links(names, reach),
        partitions=tuple(partition for partition in partitions if partition),
        forced=tuple(f for f, partition in zip(forced, partitions, strict=True) if partition),
        current=members(names, state[variables.current_variable.name]),
        votes=model.cluster.votes,
    )
    if variables.forced_marks is not None:
        marks = variables.forced_marks
        seen = replace(
            seen,
            authoritative=members(names, state[marks.authoritative.name]),
            prevented=members(names, state[marks.prevented.name]),
        )
    if variables.changing is not None:
        seen = replace(seen, votes=_votes(model, state, variables.changing.ballot))
        match variables.changing.history:
            case Earlier() as earlier:
                seen = replace(seen, older_votes=_votes(model, state, earlier.ballot))
            case Ranks() as ranks:
                seen = replace(
                    seen,
                    partition_votes=tuple(
                        _votes(model, state, ballot)
                        for ballot, partition in zip(ranks.counted, partitions, strict=True)
                        if partition
                    ),
                    copies=_copies(model, state, ranks),
                )
            case other:
                assert_never(other)
    witness = variables.witness
    if witness is None:
        return seen
    return replace(
        seen,
        witness_up=bool(state[witness.up.name]),
        witness_paths=members(names, state[witness.paths.name]),
        holder=next(iter(members(names, state[witness.holder.name])), None),
        witness_current=bool(state[witness.current.name]),
    )


def _copies(model: Membership, state: Mapping[str, Value], ranks: Ranks) -> Copies:
    """What each node has."""
    names, on_witness = model.state.names, frozenset[str]()
    if ranks.witness_votes is not None:
        on_witness = members(names, state[ranks.witness_votes.name])
    stored = zip(names, ranks.stored, ranks.newer, strict=True)
    votes, newer = dict[str, VoteTable](), dict[str, frozenset[str]]()
    for name, voters, above in stored:
        voting = members(names, state[voters.name])
        votes[name] = _table(model, voting, witness=name in on_witness)
        newer[name] = members(names, state[above.name])
    return Copies(votes, newer)


def _votes(model: Membership, state: Mapping[str, Value], ballot: Ballot) -> VoteTable:
    """The votes that a configuration says are in force."""
    voters = members(model.state.names, state[ballot.voters.name])
    witness = ballot.witness is not None and bool(state[ballot.witness.name])
    return _table(model, voters, witness=witness)


def _table(model: Membership, voters: frozenset[str], *, witness: bool) -> VoteTable:
    configured = model.cluster.votes
    return VoteTable(
        {name: votes if name in voters else 0 for name, votes in configured.nodes.items()},
        configured.witness if witness else 0,
    )


@lru_cache(maxsize=4096)
def members(names: tuple[str, ...], bits: Value) -> frozenset[str]:
    """The names whose bit is set."""
    return frozenset(name for index, name in enumerate(names) if int(bits) >> index & 1)


def _event(model: Membership, before: Mapping[str, Value], step: traces.Step) -> Event:
    names, (label, site) = model.state.names, by_action(model.cluster)[step.action]

    def chosen(what: Variable) -> frozenset[str]:
        return members(names, step.inputs.get(what.name, 0))

    partition = frozenset[str]()
    if model.state.partition.name in step.inputs:
        place = model.state.partition_variables[int(step.inputs[model.state.partition.name])]
        partition = members(names, before[place.name])
    return Event(
        label=label,
        node=next(iter(chosen(model.state.node)), None),
        peer=next(iter(chosen(model.state.peer)), None),
        side=chosen(model.state.side),
        site=site or None,
        halt=model.assumptions.halt if label is ActionLabel.CRASH else None,
        partition=partition,
        winner=next(iter(chosen(model.state.winner)), None),
    )
