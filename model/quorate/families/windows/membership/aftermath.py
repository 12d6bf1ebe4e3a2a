"""What happens to a cluster after given faults, in every run of the model, computed on the plain
interpreter.

An incident names what fails, so few choices remain: which node holds the witness, which node has no
vote, what the cluster does before the next incident. All of them are tried; of nodes that are
interchangeable, one is enough. The result says whether the cluster always survives, never does, or
whether it depends.
"""

import enum
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import TypeAlias

from quorate.families.windows.config import Cluster, Exposure
from quorate.families.windows.membership.assumptions import Assumptions, CommittedBy
from quorate.families.windows.membership.claims.properties import runs_on
from quorate.families.windows.membership.incident_steps import Chosen, Lost, StateClass, Way, Ways
from quorate.families.windows.membership.incidents import Incident, OneNode
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.rules.limits import settled
from quorate.system import State, Step, System, Trace, Value, action_name, actions_of
from quorate.system.connectives import And
from quorate.system.evaluate import evaluator
from quorate.system.interpreter import Interpreter, given_values

ASSUMED = Assumptions(
    repairs=False,
    restarts=False,
    commits=False,
    committed_by=CommittedBy.ALL,
)
"""Nothing is repaired, and all members store each change of the votes."""


class Fate(enum.Enum):
    """What becomes of the cluster."""

    RUNS_ON = "it runs on, whatever else is the case"
    STOPS = "it stops, whatever else is the case"
    DEPENDS = "it runs on or stops"
    NOTHING_LEFT = "nothing is left that this could befall"
    UNDECIDED = "nobody found out"


_Left: TypeAlias = tuple[bool, Lost]
"""Whether the cluster continues, and how many nodes of each kind it lost."""


def _fate(goes_on: Iterable[bool]) -> Fate:
    match frozenset(goes_on):
        case outcomes if not outcomes:
            return Fate.NOTHING_LEFT
        case outcomes if len(outcomes) > 1:
            return Fate.DEPENDS
        case outcomes:
            return Fate.RUNS_ON if True in outcomes else Fate.STOPS


@dataclass(frozen=True)
class Aftermath:
    """The consequences of faults for `cluster`; `exposure` has its shared risks. A run is a trace
    of the model under `ASSUMED`."""

    cluster: Cluster
    exposure: Exposure = Exposure()
    _known: dict[tuple[StateClass, Incident], frozenset[_Left]] = field(
        default_factory=dict, compare=False, repr=False
    )

    @cached_property
    def model(self) -> Membership:
        return Membership(self.cluster, ASSUMED)

    def alone(self, incident: Incident) -> Fate:
        """After this incident alone."""
        return _fate(map(self._goes_on, self._after_first(incident)))

    def in_turn(self, first: Incident, second: Incident) -> Fate:
        """After `first` and then `second`, once the cluster has settled and if it still runs. If
        the second can only hit what is already lost, the cluster goes on."""
        outcomes = [self._after(run.final, second) for run in self._settled(first)]
        if not any(outcomes):
            return Fate.NOTHING_LEFT
        return _fate(goes_on for lefts in outcomes for goes_on, _ in lefts or {(True, ())})

    def one_by_one(self, first: Incident, *then: Incident) -> Fate:
        """After any number of incidents, each once the cluster has settled; `NOTHING_LEFT` if one
        of them cannot happen."""
        return _fate(map(self._goes_on, self._after_all(first, *then)))

    def _after_all(self, first: Incident, *then: Incident, at_once: bool = False) -> list[Trace]:
        """The runs in which the cluster goes on until the last of them."""
        runs = list(self._after_first(first))
        for incident in then:
            going = [run for run in runs if self._goes_on(run)]
            ready = going if at_once else self._done_by_itself(going)
            runs = [led for run in ready for led in self._after_incident(run, incident)]
        return runs

    def lost(self, first: Incident, second: Incident | None = None) -> frozenset[Lost]:
        """Which nodes the cluster may have lost, if it goes on after one incident or two."""
        if second is None:
            going = filter(self._goes_on, self._after_first(first))
            return frozenset(self._ways.lost(run.final) for run in going)
        runs = self._settled(first)
        outcomes = [self._after(run.final, second) for run in runs]
        if not any(outcomes):
            return frozenset()
        as_it_was = [frozenset({(True, self._ways.lost(run.final))}) for run in runs]
        cases = (lefts or before for lefts, before in zip(outcomes, as_it_was, strict=True))
        return frozenset(lost for case in cases for goes_on, lost in case if goes_on)

    def at_once(self, incident: Incident, other: Incident) -> Fate:
        """After both, before the cluster reacts to either, in either order. If the first leaves
        nothing for the other to hit, the result is that of the first."""
        return _fate(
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
        runs = self._after_all(first, *then, at_once=at_once)
        stopped = [run for run in runs if not self._goes_on(run)]
        return min(stopped, key=lambda run: len(run.steps), default=None)

    def refused(self, stop: OneNode, *before: Incident) -> frozenset[bool]:
        """Whether the cluster refuses this planned stop after `before`, once it has settled: in
        every run, and for each of the nodes that is still a member and not the last one."""
        runs = self._after_all(*before) if before else self._first
        refusals = set[bool]()
        for run in self._done_by_itself([run for run in runs if self._goes_on(run)]):
            running = self._ways.running(run.final)
            for way in self._ways.of(stop, run.final):
                [(_, chosen)] = way
                node = int(chosen["node"])
                if node & running and node != running:
                    refusals.add(not self._led(run, way))
        return frozenset(refusals)

    def running_on(self, incident: Incident) -> Sequence[Trace]:
        """Runs in which the cluster goes on after the incident, one for each set of nodes that may
        be the ones that do."""
        going = filter(self._goes_on, self._after_first(incident))
        return list({self._ways.running(run.final): run for run in going}.values())

    def runs_alone(self, first: Incident, *then: Incident) -> bool:
        """Whether, in some run, only the node that the last incident cut off goes on."""
        # Runs that leave equal clusters may differ in just this, so none is left out.
        every = (led for run in self._first for led in self._after_incident(run, first))
        return any(
            run.steps
            and run.steps[-1].action == action_name(ActionLabel.ISOLATION)
            and self._ways.running(run.final) == run.steps[-1].inputs["node"]
            for run in (self._after_all(first, *then) if then else every)
        )

    # Runs that were found.

    @cached_property
    def _first(self) -> Sequence[Trace]:
        """The runs in which nothing has happened."""
        return [Trace(state, ()) for state in self._first_states()]

    @cached_property
    def _once(self) -> dict[Incident, Sequence[Trace]]:
        return {}

    def _after_first(self, incident: Incident) -> Sequence[Trace]:
        if incident not in self._once:
            hit = (led for run in self._first for led in self._after_incident(run, incident))
            self._once[incident] = self._different(hit)
        return self._once[incident]

    @cached_property
    def _done(self) -> dict[Incident, Sequence[Trace]]:
        return {}

    def _settled(self, incident: Incident) -> Sequence[Trace]:
        if incident not in self._done:
            going = [run for run in self._after_first(incident) if self._goes_on(run)]
            self._done[incident] = self._done_by_itself(going)
        return self._done[incident]

    def _after(self, state: State, incident: Incident) -> frozenset[_Left]:
        """What is left of the cluster after the incident, in each run from `state`."""
        left = self._ways.left(state)
        key = self._ways.symmetry_class(left), incident
        if key not in self._known:
            hit = self._after_incident(Trace(left, ()), incident)
            self._known[key] = frozenset(
                (self._goes_on(run), self._ways.lost(run.final)) for run in hit
            )
        return self._known[key]

    def _different(self, runs: Iterable[Trace]) -> Sequence[Trace]:
        """One run for each remaining cluster."""
        by_class: dict[StateClass, Trace] = {}
        for run in runs:
            by_class.setdefault(self._ways.symmetry_class(self._ways.left(run.final)), run)
        return list(by_class.values())

    # Ways to continue a run.

    def _after_incident(self, run: Trace, incident: Incident) -> Iterator[Trace]:
        """The run, longer by each way in which the incident happens next."""
        for way in self._ways.of(incident, run.final):
            yield from self._led(run, way)

    def _done_by_itself(self, runs: Iterable[Trace]) -> Sequence[Trace]:
        """The runs, each continued until the cluster has finished reacting, in every possible
        order."""
        waiting, seen, done = list(runs), set[StateClass](), list[Trace]()
        while waiting:
            run = waiting.pop()
            key = self._ways.symmetry_class(run.final)
            if key in seen:
                continue
            seen.add(key)
            following = [led for way in self._by_itself(run.final) for led in self._led(run, way)]
            if self._has_settled(run.final)[0] or not following:
                done.append(run)
            waiting += following
        return self._different(done)

    def _by_itself(self, state: State) -> Iterator[Way]:
        """What the cluster may do on its own."""
        for action in actions_of(self._system, ActionLabel.TAKE_WITNESS):
            yield [(action.name, {})]
        for action in actions_of(self._system, ActionLabel.ADJUST_VOTES):
            for place, variable in enumerate(self.model.state.partition_variables):
                if partition := int(state[variable.name]):
                    yield [(action.name, {"island": place, "side": partition})]

    def _led(self, run: Trace, way: Way) -> Sequence[Trace]:
        """The run, extended by the actions of `way`, once for every remaining choice. Runs that
        meet in one state go on as one."""
        runs = [run]
        for name, given in way:
            by_state: dict[tuple[Value, ...], Trace] = {}
            for longer in (led for trace in runs for led in self._taken(trace, name, given)):
                by_state.setdefault(tuple(longer.final.values()), longer)
            runs = list(by_state.values())
        return runs

    def _taken(self, run: Trace, name: str, given: Chosen) -> Iterator[Trace]:
        """The run, extended by one action, once for every remaining choice."""
        action = self._system.action[name]
        for inputs in self._ways.choices(action, run.final, given):
            if self._interpreter.refusal(action, run.final, inputs) is None:
                after = self._interpreter.after(action, run.final, inputs)
                yield Trace(run.initial, (*run.steps, Step(name, inputs, after)))

    # The model.

    @property
    def _system(self) -> System:
        return self.model.system

    @cached_property
    def _ways(self) -> Ways:
        return Ways(self.cluster, self.exposure, self.model.state)

    @cached_property
    def _interpreter(self) -> Interpreter:
        return Interpreter(self._system)

    def _goes_on(self, run: Trace) -> bool:
        """Some node runs the cluster, perhaps one that is cut off from the others."""
        return bool(self._serves(run.final)[0])

    @cached_property
    def _serves(self) -> Callable[[State], tuple[Value, ...]]:
        return evaluator([runs_on(self.model).formula], self._system.definitions)

    @cached_property
    def _has_settled(self) -> Callable[[State], tuple[Value, ...]]:
        return evaluator([And(*settled(self.model.state))], self._system.definitions)

    def _first_states(self) -> Iterator[State]:
        """The initial states: one for each holder of the witness and each way to break a tie of
        votes."""
        variables, changing = self.model.state, self.model.state.changing
        given, everybody = given_values(self._system.initial), self._ways.everybody
        plain = {v.name: given.get(v.name, everybody) for v in variables.variables}
        states = [plain]
        if variables.witness is not None:
            holder = variables.witness.holder.name
            states = [{**plain, holder: node} for node in self._ways.distinct(plain, everybody)]
        if changing is not None:
            members = int(plain[variables.partition_variables[0].name])
            states = [
                {**state, **votes}
                for state in states
                for voters in self._ways.electorates(state, members)
                for votes in changing.ballot.filled(voters)
            ]
        return (state for state in states if self._interpreter.not_initial(state) is None)
