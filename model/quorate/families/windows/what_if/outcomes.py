"""Groups the runs of given steps by who runs at the end, and finds out which choices decide that,
and what else would have to fail."""

from collections import defaultdict, deque
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import pairwise

from quorate.engines.graph import Packed
from quorate.families.windows.config.copies import Array
from quorate.families.windows.config.steps import StepKind
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import members, situation
from quorate.families.windows.membership.simulation.pool_states import PoolStates
from quorate.families.windows.membership.simulation.quarantine import QUARANTINE, RELEASE
from quorate.families.windows.membership.simulation.script import Script
from quorate.families.windows.membership.simulation.script_model import REFUSAL, SKIP
from quorate.families.windows.membership.situation import Situation
from quorate.families.windows.names import ClusterNames
from quorate.families.windows.what_if.further_failures import (
    Failure,
    FurtherFailures,
    shared_failures,
)
from quorate.system import ActionKind, State, Step
from quorate.text import agreeing

type Running = frozenset[frozenset[str]]
"""The nodes of each cluster that runs."""


@dataclass(frozen=True)
class Moved:
    """The step at `index` moved a `role` to one of the `targets`, in the cluster of `members`.

    A forced failover `suspends` the other replicas (rule L7).
    """

    index: int
    role: str
    targets: frozenset[str]
    members: frozenset[str]
    suspends: bool = False
    loses_data: bool = False
    old_primaries: frozenset[str] = frozenset()
    """The nodes of other clusters on which the role may still be online."""
    instance: str = ""
    """The failover cluster instance that hosts the new primary replica, if any."""
    promoted: frozenset[Array] = frozenset()
    """The asynchronous copies of storage that the operator brought online for this move."""


@dataclass(frozen=True)
class History:
    """Who ran at the start and after each step; and by their indexes, the steps that were refused,
    that had an effect, and during which no cluster ran at some moment."""

    running: tuple[Running, ...] = ()
    refused: frozenset[int] = frozenset()
    effective: frozenset[int] = frozenset()
    outages: frozenset[int] = frozenset()
    moves: tuple[Moved, ...] = ()
    first_owners: tuple[tuple[str, tuple[str, ...]], ...] = ()
    """The roles that are known to start on one of certain nodes."""

    @property
    def sources(self) -> Mapping[str, str | None]:
        """The site of the active copy of each disk or volume that an operator has switched."""
        return {name: site for moved in self.moves for name, site in moved.promoted}

    def move_at(self, index: int, role: str) -> Moved | None:
        return next((m for m in self.moves if (m.index, m.role) == (index, role)), None)


@dataclass(frozen=True)
class Choice:
    """Something that the rules leave open, and how it is in one run."""

    question: str
    answer: str


@dataclass(frozen=True)
class Outcomes:
    """The possible outcomes of a what-if script. Raises `UnansweredError` when it is first used, if
    the runs are not known."""

    script: Script

    @cached_property
    def names(self) -> ClusterNames:
        return ClusterNames(self.script.cluster)

    @cached_property
    def ends(self) -> Mapping[Running, Sequence[Packed]]:
        """The last states of each outcome, those of short runs first. The outcomes in which most
        nodes run come first."""
        ends = defaultdict[Running, list[Packed]](list)
        for key, state in self.script.runs.states.items():
            if self.script.is_last(state):
                ends[self._running(state)].append(key)

        def rank(running: Running) -> tuple[int, list[list[int]]]:
            places = (sorted(map(self.script.state.names.index, nodes)) for nodes in running)
            return -sum(map(len, running)), sorted(places)

        return {running: ends[running] for running in sorted(ends, key=rank)}

    def situation(self, key: Packed) -> Situation:
        state = self.script.runs.states[key]
        seen = situation(self.script.membership, state)
        return replace(seen, quarantined=self.script.quarantined(state))

    def _holder(self, key: Packed) -> str | None:
        names, witness = self.script.state.names, self.script.state.witness
        bits = self.script.runs.states[key][witness.holder.name] if witness else 0
        return next(iter(members(names, bits)), None)

    def volumes_online(self, running: Running, stores: Collection[str] = ()) -> frozenset[bool]:
        """Whether the pool serves these `stores`, or else all its volumes. Both may be possible."""
        return self._pool.online(self.ends[running], stores) if self._pool else frozenset({True})

    @cached_property
    def _pool(self) -> PoolStates | None:
        pool = self.script.cluster.storage_pool
        return None if pool is None else PoolStates(self.script, pool)

    @cached_property
    def _failures(self) -> FurtherFailures:
        return shared_failures(self.script.model)

    def _running(self, state: State) -> Running:
        variables = self.script.state
        partitions = (state[variable.name] for variable in variables.partition_variables)
        return frozenset(members(variables.names, nodes) for nodes in partitions if nodes)

    @cached_property
    def histories(self) -> Mapping[Packed, set[History]]:
        """How each state may have been reached."""
        runs = self.script.runs
        known = defaultdict[Packed, set[History]](set)
        waiting = deque((key, History()) for key in runs.first)
        while waiting:
            key, history = waiting.popleft()
            if history not in known[key]:
                known[key].add(history)
                waiting += (
                    (after, self._longer(history, runs.states[key], transition))
                    for transition, after in runs.following[key]
                )
        return known

    def _longer(self, history: History, before: State, transition: Step) -> History:
        script, position = self.script, self.script.position.name
        if transition.state[position] == before[position]:
            return history
        index = script.step_at(before)
        if before[position] in script.between_steps:
            history = replace(history, running=(*history.running, self._running(before)))
        if transition.action == REFUSAL and script.steps[index].kind is StepKind.STOP:
            return replace(history, refused=history.refused | {index})
        if transition.action in {SKIP, REFUSAL}:
            return history
        outages = history.outages if self._running(transition.state) else history.outages | {index}
        return replace(history, effective=history.effective | {index}, outages=outages)

    # What an outcome depends on.

    @cached_property
    def _possible(self) -> Mapping[Packed, frozenset[Running]]:
        """The outcomes that each state may still lead to."""
        sources = defaultdict[Packed, list[Packed]](list)
        for key, edges in self.script.runs.following.items():
            for _, after in edges:
                sources[after].append(key)
        possible = defaultdict[Packed, frozenset[Running]](frozenset)
        for running, ends in self.ends.items():
            waiting = list(ends)
            while waiting:
                if running not in possible[key := waiting.pop()]:
                    possible[key] |= {running}
                    waiting += sources[key]
        return possible

    def choices(self, end: Packed) -> list[Choice]:
        """The choices that rule out other outcomes, in a shortest run to `end`."""
        runs = self.script.runs
        path = runs.path(end)
        choices = [*self._differences(path[0], runs.first, "at the start")]
        for before, key in pairwise(path):
            if self._possible[key] == self._possible[before]:
                choices += self._needed_holder(before, key, end)
                continue
            action, step = runs.came_from[key][1].action, self.script.step_at(runs.states[before])
            reacts = self.script.actions[action].kind is ActionKind.CLUSTER
            when = self._when(step + (not reacts))
            rivals = [(t.action, after) for t, after in runs.following[before]]
            if not reacts and (choice := self._of_partial_fault(before, key, when)):
                choices.append(choice)
                rivals = [(a, after) for a, after in rivals if a == action]
            choices += self._differences(key, [k for a, k in rivals if a == action], when)
            others = {
                a for a, k in rivals if a != action and self._possible[k] - self._possible[key]
            }
            if others:
                when = self._when(step)
                choices.append(self._order(action, others, key if reacts else before, when))
        return [*dict.fromkeys(choices)]

    def _needed_holder(self, before: Packed, key: Packed, end: Packed) -> Iterator[Choice]:
        """Name the witness's new holder, if the outcome is impossible with the old holder."""
        runs = self.script.runs
        old, new = self._holder(before), self._holder(key)
        kept = [after for _, after in runs.following[before] if self._holder(after) == old]
        if new and kept and not any(self._possible[end] <= self._possible[k] for k in kept):
            when = self._when(self.script.step_at(runs.states[before]) + 1)
            answer = f"{self.names.node(new)} holds the witness {when}"
            yield Choice("which node holds the witness", answer)

    def _of_partial_fault(self, before: Packed, key: Packed, when: str) -> Choice | None:
        """Describe what a cut, a stalled disk or a killed service leaves open in a transition."""
        script, transition = self.script, self.script.runs.came_from[key][1]
        options = {step.action: step for step, _ in script.runs.following[before]}

        def named(step: Step) -> str:
            bits = step.inputs.get("side", step.inputs.get("node", 0))
            return self.names.listed(members(script.state.names, bits))

        if transition.action == ActionLabel.LINK_FAILURE.value:
            if len({named(step) for step, _ in script.runs.following[before]}) == 1:
                return None
            answer = f"Windows drops {named(transition)} {when}"
            return Choice("which end of the failed link Windows drops", answer)
        if options.pop(SKIP, None) is None:
            return None
        for label, (happens, otherwise) in _OPTIONAL.items():
            if step := options.get(label.value):
                answer = otherwise if transition.action == SKIP else happens
                return Choice(f"whether {happens.format(named(step))}", answer.format(named(step)))
        return None

    def _when(self, steps: int) -> str:
        return f"after step {self.script.number_after(steps)}" if steps else "at the start"

    def _differences(self, key: Packed, rivals: Sequence[Packed], when: str) -> Iterator[Choice]:
        """How the state differs from the most similar ones that have other outcomes."""
        own = self._aspects(key, when)
        differences = [
            {*own} - {*self._aspects(rival, when)}
            for rival in rivals
            if self._possible[rival] - self._possible[key]
        ]
        least = min(map(len, differences), default=0)
        needed = set[Choice]().union(*(d for d in differences if len(d) == least))
        yield from filter(needed.__contains__, own)

    def _order(self, action: str, others: set[str], key: Packed, when: str) -> Choice:
        """The cluster takes one action, and could have taken `others` first."""
        if others & {QUARANTINE, RELEASE}:
            held = self.names.listed(self.situation(key).quarantined) or "no node"
            question = "whether a node that keeps leaving the cluster is quarantined"
            return Choice(question, f"Windows keeps {held} in quarantine {when}")
        changes = "whether the configuration changes while a node or the witness is unavailable"
        if action == ActionLabel.COMMIT.value:
            return Choice(changes, f"the configuration changes {when}")
        if ActionLabel.ADJUST_VOTES.value in {action, *others}:
            return self._votes(self.situation(key), when)
        if ActionLabel.COMMIT.value in others:
            return Choice(changes, "nobody changes the configuration meanwhile")
        if action == REFUSAL or REFUSAL in others:
            how = "refused" if action == REFUSAL else "accepted"
            return Choice("whether a stop is refused", f"the stop is {how}")
        if action != ActionLabel.FORM.value and ActionLabel.FORM.value in others:
            return Choice(_FORMS, f"no further cluster forms {when}")
        return self._members(key, when)

    def _aspects(self, key: Packed, when: str) -> list[Choice]:
        """What may differ between two states after the same action. Who runs follows from the rest,
        unless nothing else differs."""
        seen, names, ranks = self.situation(key), self.names, self.script.state.ranks
        aspects = [self._votes(seen, when)]
        if self.script.cluster.witness is not None:
            holder = "no node" if seen.holder is None else names.node(seen.holder)
            paths = seen.witness_paths
            reach = f"{names.listed(paths) or 'no node'} {'reach' if len(paths) > 1 else 'reaches'}"
            aspects += [
                Choice("which node holds the witness", f"{holder} holds the witness {when}"),
                Choice("which nodes still reach the witness", f"{reach} the witness {when}"),
            ]
        if ranks is not None:
            configured = self.script.runs.states[key][ranks.by_configured.name]
            votes = "configured votes" if configured else "votes in the forced configuration"
            question = "which majority ends the forced state (not documented)"
            aspects.append(Choice(question, f"a majority of the {votes} ends the forced state"))
        return aspects

    def _votes(self, seen: Situation, when: str) -> Choice:
        voters = [name for name, votes in seen.votes.nodes.items() if votes]
        has = f"{self.names.listed(voters)} {agreeing(voters, 'has the only vote', 'have votes')}"
        if seen.votes.witness:
            has = f"the witness votes with {self.names.listed(voters)}"
        return Choice("how dynamic quorum has assigned the votes", f"{has} {when}")

    def _members(self, key: Packed, when: str) -> Choice:
        running = self.situation(key).running
        nodes = f"{self.names.listed(running) or 'no node'} {'run' if len(running) > 1 else 'runs'}"
        return Choice(_FORMS, f"{nodes} first {when}")

    # The smallest further failure.

    def fatal(self, running: Running) -> Mapping[Failure, bool]:
        """The smallest failures after which no cluster runs, or its pool goes offline, each with
        whether that is so in every last state of the outcome. Has all single nodes, the witness and
        all sites that suffice; if no node or witness does, one smallest set of them."""
        return self._failures.fatal(self._different(running)) if running else {}

    def _different(self, running: Running) -> Sequence[State]:
        """One last state for all that differ only in which member holds the witness, or in what
        other nodes have stored."""
        states = {}
        for key in self.ends[running]:
            seen = self.situation(key)
            holds = [seen.holds_witness(nodes) for nodes in seen.partitions]
            votes = [seen.votes_for(nodes) for nodes in seen.partitions]
            shape = seen.partitions, seen.forced, seen.witness_up, seen.witness_paths
            states[*shape, repr((holds, votes))] = self.script.runs.states[key]
        return [*states.values()]


_FORMS = "which nodes form or join a cluster first"
_OPTIONAL = {
    ActionLabel.RESTART: (
        "the cluster service on {} restarts",
        "the cluster service on {} stays down",
    ),
    ActionLabel.CRASH: ("hang detection resets {}", "hang detection does not reset {}"),
    ActionLabel.PATH_FAILURE: ("{} loses the witness disk", "{} can still use the witness disk"),
    ActionLabel.WITNESS_FAILURE: ("the witness share stalls too", "the witness share still works"),
}
"""The actions that a step may skip, each with a clause for taking it and for skipping it."""
