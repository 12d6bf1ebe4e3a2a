"""Simulates given faults in every run of the membership model, without a solver.

An incident names what fails, so few choices remain: which node holds the witness, which node has no
vote, what the cluster does before the next incident. All of them are tried; of nodes that are
interchangeable, one is enough. The result says whether the cluster always survives, never does, or
whether it depends.
"""

import enum
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property
from heapq import nsmallest
from itertools import chain, filterfalse

from quorate.families.windows.config import Cluster, Exposure
from quorate.families.windows.membership.assumptions import Assumptions, CommittedBy
from quorate.families.windows.membership.claims.properties import runs_on
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.rules.limits import settled
from quorate.families.windows.membership.simulation.incident_steps import Actions, IncidentSteps
from quorate.families.windows.membership.simulation.incidents import Incident, OneNode
from quorate.families.windows.membership.simulation.moves import Successors
from quorate.families.windows.membership.simulation.node_symmetry import (
    Lost,
    NodeSymmetry,
    StateClass,
)
from quorate.system import State, Trace, Value, action_name, actions_of
from quorate.system.connectives import And
from quorate.system.evaluate import evaluator
from quorate.system.interpreter import Interpreter, given_values

ASSUMED = Assumptions(
    repairs=False,
    restarts=False,
    commits=False,
    committed_by=CommittedBy.ALL,
)
"""The simulator's assumptions: nothing is repaired, and all members store each vote change."""


class Impact(enum.Enum):
    """The effect of faults on the cluster. The values are the words in the review's matrix."""

    RUNS_ON = "runs"
    STOPS = "stops"
    MAY_STOP = "depends"
    """The effect depends on other facts, such as which node has the witness."""
    NOTHING_LEFT = "–"
    """Nothing is left that the fault could affect."""
    UNKNOWN = "unknown"

    @property
    def is_stop(self) -> bool:
        return self in {Impact.STOPS, Impact.MAY_STOP}

    def worse_than(self, other: Impact) -> bool:
        """Whether this impact is more certain to stop the cluster than the other."""
        return self.is_stop and other not in {self, Impact.STOPS}


type _Left = tuple[bool, Lost]
"""Whether the cluster continues, and how many nodes of each kind it lost."""


_IMPACTS: dict[frozenset[bool], Impact] = {
    frozenset(): Impact.NOTHING_LEFT,
    frozenset({True}): Impact.RUNS_ON,
    frozenset({False}): Impact.STOPS,
    frozenset({True, False}): Impact.MAY_STOP,
}


def _impact(goes_on: Iterable[bool]) -> Impact:
    return _IMPACTS[frozenset(goes_on)]


class FaultSimulator:
    """A simulator of incidents in `cluster`, whose failure domains are in `exposure`. A run is a
    trace of the model under `ASSUMED`."""

    def __init__(self, cluster: Cluster, exposure: Exposure | None = None) -> None:
        self.cluster, self.exposure = cluster, exposure or Exposure()
        self.model = Membership(cluster, ASSUMED)
        self._system, state = self.model.system, self.model.state
        self._nodes = NodeSymmetry(state, self.exposure)
        self._steps = IncidentSteps(self._nodes)
        self._successors = Successors(state, self._system)
        self._serves = evaluator([runs_on(self.model).formula], self._system.definitions)
        self._has_settled = evaluator([And(*settled(state))], self._system.definitions)
        self._once: dict[Incident, Sequence[Trace]] = {}
        self._done: dict[Incident, Sequence[Trace]] = {}
        self._known: dict[tuple[StateClass, Incident], frozenset[_Left]] = {}

    def alone(self, incident: Incident) -> Impact:
        """The impact of this incident alone."""
        return _impact(map(self._goes_on, self._after_first(incident)))

    def in_turn(self, first: Incident, second: Incident) -> Impact:
        """The impact of `second` on a cluster that has survived `first` and settled. If the second
        incident can only hit what is already lost, the cluster goes on."""
        outcomes = [self._after(run.final, second) for run in self._settled(first)]
        if not any(outcomes):
            return Impact.NOTHING_LEFT
        return _impact(goes_on for lefts in outcomes for goes_on, _ in lefts or {(True, ())})

    def one_by_one(self, first: Incident, *then: Incident) -> Impact:
        """The impact of successive incidents, with time to settle after each. The result is
        `NOTHING_LEFT` if one of them cannot happen."""
        return _impact(map(self._goes_on, self._after_all(first, *then)))

    def _after_all(
        self, first: Incident, *then: Incident, at_once: bool = False
    ) -> Iterable[Trace]:
        """The runs in which the cluster goes on until the last incident. There can be millions."""
        if not then:
            return self._after_first(first)
        ready = self._ready(first, *then[:-1], at_once=at_once)
        return (led for run in ready for led in self._after_incident(run, then[-1]))

    def _ready(self, first: Incident, *then: Incident, at_once: bool) -> Sequence[Trace]:
        """The runs in which the cluster survives these incidents, and may meet another."""
        going = [*filter(self._goes_on, self._after_all(first, *then, at_once=at_once))]
        return going if at_once else self._done_by_itself(going)

    def lost(self, first: Incident, second: Incident | None = None) -> frozenset[Lost]:
        """Which nodes the cluster may have lost, if it goes on after one incident or two."""
        if second is None:
            going = filter(self._goes_on, self._after_first(first))
            return frozenset(self._nodes.lost(run.final) for run in going)
        runs = self._settled(first)
        outcomes = [self._after(run.final, second) for run in runs]
        if not any(outcomes):
            return frozenset()
        as_it_was = [frozenset({(True, self._nodes.lost(run.final))}) for run in runs]
        cases = (lefts or before for lefts, before in zip(outcomes, as_it_was, strict=True))
        return frozenset(lost for case in cases for goes_on, lost in case if goes_on)

    def at_once(self, incident: Incident, other: Incident) -> Impact:
        """The impact of two incidents in either order, before the cluster reacts. If the first
        leaves nothing for the other to hit, the result is that of the first."""
        return _impact(
            goes_on
            for first, second in ((incident, other), (other, incident))
            for run in self._after_first(first)
            for goes_on in self._at_once_after(run, second)
        )

    def _at_once_after(self, run: Trace, incident: Incident) -> frozenset[bool]:
        going = self._goes_on(run)
        outcomes = self._after(run.final, incident) if going else ()
        return frozenset(goes_on for goes_on, _ in outcomes) or frozenset({going})

    def stopping(self, first: Incident, *then: Incident, at_once: bool = False) -> Trace | None:
        """A shortest run in which the cluster stops after the last incident and not before; None if
        there is none."""
        if not then:
            return min(filterfalse(self._goes_on, self._after_first(first)), key=len, default=None)
        shortest = list[Trace]()
        for run in self._ready(first, *then[:-1], at_once=at_once):
            if all(len(run) + 1 < len(found) for found in shortest):
                stopped = filterfalse(self._goes_on, self._after_incident(run, then[-1]))
                shortest = nsmallest(1, chain(shortest, stopped), key=len)
        return next(iter(shortest), None)

    def refused(self, stop: OneNode, *before: Incident) -> frozenset[bool]:
        """Whether the cluster refuses this planned stop after `before`, once it has settled: in
        every run, and for each of the nodes that is still a member and not the last one."""
        runs = self._after_all(*before) if before else self._first
        refusals = set[bool]()
        for run in self._done_by_itself([run for run in runs if self._goes_on(run)]):
            running = self._nodes.running(run.final)
            for actions in self._steps.of(stop, run.final):
                [(_, chosen)] = actions
                node = int(chosen["node"])
                if node & running and node != running:
                    refusals.add(not self._extended(run, actions))
        return frozenset(refusals)

    def running_on(self, incident: Incident) -> Sequence[Trace]:
        """Runs in which the cluster goes on after the incident, one for each set of nodes that may
        be the ones that do."""
        going = filter(self._goes_on, self._after_first(incident))
        return list({self._nodes.running(run.final): run for run in going}.values())

    def runs_alone(self, first: Incident, *then: Incident) -> bool:
        """Whether, in some run, only the node that the last incident cut off goes on."""
        # Runs that leave equal clusters may differ in just this, so none is left out.
        every = (led for run in self._first for led in self._after_incident(run, first))
        return any(
            run.steps
            and run.steps[-1].action == action_name(ActionLabel.ISOLATION)
            and self._nodes.running(run.final) == run.steps[-1].inputs["node"]
            for run in (self._after_all(first, *then) if then else every)
        )

    # Runs that were found.

    def _after_first(self, incident: Incident) -> Sequence[Trace]:
        if incident not in self._once:
            hit = (led for run in self._first for led in self._after_incident(run, incident))
            self._once[incident] = self._different(hit)
        return self._once[incident]

    def _settled(self, incident: Incident) -> Sequence[Trace]:
        if incident not in self._done:
            going = [run for run in self._after_first(incident) if self._goes_on(run)]
            self._done[incident] = self._done_by_itself(going)
        return self._done[incident]

    def _after(self, state: State, incident: Incident) -> frozenset[_Left]:
        """What is left of the cluster after the incident, in each run from `state`."""
        left = self._nodes.left(state)
        key = self._nodes.symmetry_class(left), incident
        if key not in self._known:
            hit = self._after_incident(Trace(left, ()), incident)
            self._known[key] = frozenset(
                (self._goes_on(run), self._nodes.lost(run.final)) for run in hit
            )
        return self._known[key]

    def _different(self, runs: Iterable[Trace]) -> Sequence[Trace]:
        """One run for each remaining cluster."""
        by_class: dict[StateClass, Trace] = {}
        for run in runs:
            by_class.setdefault(self._nodes.symmetry_class(self._nodes.left(run.final)), run)
        return list(by_class.values())

    # Extending a run.

    def _after_incident(self, run: Trace, incident: Incident) -> Iterator[Trace]:
        """The extensions of the run in which the incident happens next."""
        for actions in self._steps.of(incident, run.final):
            yield from self._extended(run, actions)

    def _done_by_itself(self, runs: Iterable[Trace]) -> Sequence[Trace]:
        """The runs, each continued until the cluster has finished reacting, in every possible
        order."""
        waiting, seen, done = list(runs), set[StateClass](), list[Trace]()
        while waiting:
            run = waiting.pop()
            key = self._nodes.symmetry_class(run.final)
            if key in seen:
                continue
            seen.add(key)
            following = [*self._extended(run, actions) for actions in self._by_itself(run.final)]
            if self._has_settled(run.final)[0] or not following:
                done.append(run)
            waiting += following
        return self._different(done)

    def _by_itself(self, state: State) -> Iterator[Actions]:
        """The actions that the cluster may take on its own."""
        for action in actions_of(self._system, ActionLabel.TAKE_WITNESS):
            yield [(action.name, {})]
        for action in actions_of(self._system, ActionLabel.ADJUST_VOTES):
            for place, variable in enumerate(self.model.state.partition_variables):
                if partition := int(state[variable.name]):
                    yield [(action.name, {"island": place, "side": partition})]

    def _extended(self, run: Trace, actions: Actions) -> Sequence[Trace]:
        """The run, extended by the `actions`, once for every remaining choice. Runs that
        meet in one state go on as one."""
        runs = [run]
        for name, given in actions:
            by_state: dict[tuple[Value, ...], Trace] = {}
            for trace in runs:
                for step in self._successors.up_to(self._nodes, trace.final, name, given):
                    longer = Trace(trace.initial, (*trace.steps, step))
                    by_state.setdefault(tuple(step.state.values()), longer)
            runs = list(by_state.values())
        return runs

    def _goes_on(self, run: Trace) -> bool:
        """Whether some node runs the cluster, perhaps one that is cut off from the others."""
        return bool(self._serves(run.final)[0])

    @cached_property
    def _first(self) -> Sequence[Trace]:
        """The empty runs: one for each holder of the witness and each tie-break of the votes."""
        variables, changing = self.model.state, self.model.state.changing
        given, everybody = given_values(self._system.initial), self._nodes.everybody
        plain = {v.name: given.get(v.name, everybody) for v in variables.variables}
        states = [plain]
        if variables.witness is not None:
            holder = variables.witness.holder.name
            states = [{**plain, holder: node} for node in self._nodes.distinct(plain, everybody)]
        if changing is not None:
            members = int(plain[variables.partition_variables[0].name])
            states = [
                {**state, **votes}
                for state in states
                for voters in self._nodes.electorates(state, members)
                for votes in changing.ballot.filled(voters)
            ]
        rules = Interpreter(self._system)
        return [Trace(state, ()) for state in states if rules.not_initial(state) is None]
