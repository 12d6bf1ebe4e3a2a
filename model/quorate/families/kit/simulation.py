"""`what-if` for a `ClusterSpec`: after each step, its actions run in every order until none can."""

from collections.abc import Callable, Hashable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import chain, pairwise
from operator import methodcaller
from typing import Any

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.family import Loaded
from quorate.checker.faults import Step, Steps
from quorate.checker.waits import Wait
from quorate.families.kit.cluster import Cluster, Nodes, Risk
from quorate.families.kit.exploration import (
    Course,
    Explorer,
    graph_of,
    starts_with_roles,
    switchover_targets,
)
from quorate.families.kit.incident import Incident
from quorate.families.kit.layout import state_of
from quorate.families.kit.outcome_picture import pictured
from quorate.families.kit.partial.spec import PartialFaults
from quorate.families.kit.placement.wording import open_placement
from quorate.families.kit.runs import RunTable, named
from quorate.families.kit.scenario import ask, listed, names_of
from quorate.families.kit.spec import ClusterSpec, Node
from quorate.families.kit.steps import (
    REPAIR_KINDS,
    TakenStep,
    Undecided as Undecided,  # noqa: PLC0414
    UnknownStep,
    count_past,
    crashed_by,
    numbers_of,
    read_step,
    read_steps,
    titles_of,
)
from quorate.families.kit.what_if import course_of, leaving_no_node, losses_of
from quorate.report.text.what_if import Service, Violation, WhatIf, WhatIfOutcome
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecState
from quorate.text import capital, enumerated, written

MOST_STATES = 2000
_MOST_IN_A_LINE = 3
START = "All nodes are up."
_NOT_WATCHED = "no transient violation occurs, which quorate could not check because {}"
_RECENT_WRITES = "Replication is asynchronous, so an unplanned failover can lose the latest writes."
"""Most specs deliver a write to all connected replicas at once, which hides this loss."""
_ALREADY_DOWN = DataAnswer(DataLoss.UNKNOWN, "no node was serving before this fault")

type Run = tuple[SpecState, ...]
"""The settled state at the start, and after each step."""


type WaitAndLoss = tuple[Wait | None, DataAnswer | None]


class _Outcome(WhatIfOutcome):
    @property
    def outages(self) -> tuple[str, ...]:
        """A second side that serves is a violation, but clients do not have to wait for it."""
        return ("",) if self.services[0].runs is False else ()


def _with_estimates(outcome: WhatIfOutcome, estimates: Sequence[WaitAndLoss]) -> WhatIfOutcome:
    waits = [wait for wait, _ in estimates if wait]
    losses = [loss for _, loss in estimates if loss]
    if losses and any(violation.kind == "lost-write" for violation in outcome.violations):
        losses.append(DataAnswer(DataLoss.RECENT_WRITES, "a node can serve without them"))
    return replace(
        outcome,
        wait=Wait.either(waits) if waits else None,
        losses={"": DataAnswer.worst(losses)} if losses else {},
    )


def _with_earlier(
    loss: DataAnswer | None, earlier: Iterable[DataAnswer], *, has_served: bool
) -> DataAnswer | None:
    """Add the writes that earlier steps have lost. The formulas for a fault need a primary."""
    answers = [answer for answer in earlier if answer.loss is DataLoss.RECENT_WRITES]
    if loss:
        answers.append(loss if has_served else DataAnswer.worst([loss, _ALREADY_DOWN]))
    return DataAnswer.worst(answers) if answers else None


@dataclass(frozen=True)
class Simulation:
    """A what-if simulation of an `instance` of a `ClusterSpec`. `service` is as in `SpecFamily`,
    and `table` shows events with the states after them. `why_down` explains the spec in a state
    without service. `violations` finds what is wrong in a state of a database, whose spec records a
    `write` in `has_write`. `with_cuts` returns the instance for a further failure that leaves a
    partial partition. `hypothesis` says how a start differs from the roles in the files.
    Replication `is_asynchronous` if a write is acknowledged before a replica has it.
    `estimate` gives the wait and the data loss after one fault.
    """

    instance: SpecInstance
    service: str
    table: Callable[[Sequence[str], Sequence[SpecState]], RunTable]
    why_down: Callable[[Any], str] = lambda _: ""
    violations: Callable[[Any], Sequence[Violation]] | None = None
    with_cuts: Callable[[], SpecInstance] | None = None
    hypothesis: Callable[[Any], str] = lambda _: ""
    is_asynchronous: bool = False
    estimate: Callable[[Incident], WaitAndLoss] = lambda _: (None, None)

    def answer(self, loaded: Loaded[Any], given: Steps) -> WhatIf:
        """Simulate the steps and return all outcomes, or raise `Undecided`."""
        titles, past = titles_of(given, START), count_past(given)
        start = TakenStep.at_start(loaded.config)
        steps = [start, *read_steps(given, loaded.config)]
        stages = self._stages(steps)
        effects = [*map(self._effect, steps, [[], *stages], stages)]
        lines, ends = course_of(given, titles, effects[past:]), stages[-1]
        if any(self._risks_writes(end.states[past:]) for end in ends):
            lines = [*lines, _RECENT_WRITES]
        unchecked = []
        # Only `availability` asks for faults at once, and it shows no violations.
        if self.violations and given and not any(step.parts for step in given):
            try:
                ends = self._attributed(ends, self._watched(stages[0], steps, numbers_of(given)))
            except Undecided as error:
                unchecked.append(_NOT_WATCHED.format(error))
        notes = [f"This assumes that {text}." for text in unchecked]
        if clause := open_placement(loaded.config):
            notes.append(f"These steps affect only the pods that they name, but {clause}.")
        outcomes: dict[object, WhatIfOutcome] = {}
        starts: dict[object, SpecState] = {}
        estimates: dict[object, list[WaitAndLoss]] = {}
        after_last = self._estimated(steps, stages)
        for end in ends:
            outcome = self._outcome(loaded.config.name, given, end.states[past:], notes)
            key = outcome.summary, *outcome.details
            starts.setdefault(key, end.states[0])
            found = {v.kind: v for v in outcomes.get(key, outcome).violations} | {**end.violations}
            hypothesis = outcomes[key].hypothesis if key in outcomes else self._hypothesis(end)
            violations = tuple(found[kind] for kind in sorted(found))
            outcomes[key] = replace(outcome, violations=violations, hypothesis=hypothesis)
            state = graph_of(self.instance).key(end.last)
            estimates.setdefault(key, []).extend(after_last.get(state, ()))
        restarts = (f"whether a supervisor restarts {s.service}" for s in steps if s.may_restart)
        depends_on = ["the order of events", *dict.fromkeys(restarts)]
        if any(state != ends[0].states[0] for state in starts.values()):
            depends_on.insert(0, "the initial roles")
        return WhatIf(
            loaded,
            given,
            [_with_estimates(outcomes[key], estimates[key]) for key in outcomes],
            depends_on=depends_on if len(outcomes) > 1 else [],
            course=lines,
            assumptions=unchecked,
            isolated=steps[-1].after.isolated,
            find_next_failure=partial(self._next_failure, loaded.config, steps, stages[-1]),
        )

    def estimates(
        self, loaded: Loaded[Any], fault: Step, traits: Callable[[str], Hashable]
    ) -> WhatIf:
        """Return only the waits and losses after one fault, which is much quicker than `answer`.

        One case stands for all that differ only by swapping nodes with the same `traits`, so the
        outcomes may name other nodes than `answer` does.
        """
        cluster, explored = loaded.config, graph_of(self.instance).incidents
        [step] = read_steps([fault], cluster)
        situation = step.after
        settings = [*(cluster.names if step.is_partial else map(traits, cluster.names))]
        classes = tuple(map(settings.index, settings))
        is_symmetric = len({*classes}) < len(classes)
        sides = sorted(situation.networks, key=lambda side: (len(side), sorted(side)))
        groups = (situation.running, situation.isolated, step.nodes, *sides)
        fates = [tuple(name in group for group in groups) for name in cluster.names]
        effect = step if step.is_partial else step.kind
        cases = {}
        for number, (start, roles) in enumerate(starts_with_roles(self._explorer)):
            nodes = zip(classes, fates, map(roles.get, cluster.names), strict=True)
            # Only a family that declares symmetry vouches that the roles determine a start.
            case = (effect, classes, *sorted(nodes), None if is_symmetric else number)
            if case not in explored:
                explored[case] = [*self._incidents([start], [TakenStep.at_start(cluster), step])]
            cases[case] = explored[case]
        outcomes = []
        for incident in chain(*cases.values()):
            running = [sorted(incident.serving)] if incident.serving else []
            outcome = WhatIfOutcome(running, "", (), {})
            outcomes.append(_with_estimates(outcome, [self.estimate(incident)]))
        return WhatIf(loaded, (step.given,), outcomes)

    def _estimated(
        self, steps: Sequence[TakenStep], stages: Sequence[Sequence[Course]]
    ) -> dict[object, list[WaitAndLoss]]:
        """Return the waits and losses with which the last step can lead to each settled state."""
        key, estimates = graph_of(self.instance).key, dict[object, list[WaitAndLoss]]()
        for count, starts in enumerate(stages[:-1], 2):
            earlier, estimates = estimates, {}
            for incident in self._incidents(starts, steps[:count]):
                is_fault = incident.step.kind not in {*REPAIR_KINDS, "switchover"}
                wait, loss = self.estimate(incident) if is_fault else (None, None)
                known = (loss for _, loss in earlier.get(key(incident.before), ()) if loss)
                estimates.setdefault(key(incident.after), []).append(
                    (wait, _with_earlier(loss, known, has_served=bool(incident.served)))
                )
        return estimates

    def _incidents(
        self, starts: Iterable[Course], steps: Sequence[TakenStep]
    ) -> Iterator[Incident]:
        """Take the last step from each start separately, since several can lead to one state."""
        *earlier, step = steps
        for start in starts:
            served = self._reachable_servers(start.last)
            for end in self._explorer.continued([start], earlier[-1].after, step):
                serving = self._reachable_servers(end.last)
                yield Incident(step, start.last, end.last, served, serving, crashed_by(earlier))

    def _reachable_servers(self, state: SpecState) -> Nodes:
        return names_of(graph_of(self.instance).serving(state) - state["isolated"])

    @property
    def _explorer(self) -> Explorer:
        return Explorer(self.instance, MOST_STATES)

    @property
    def _is_partial(self) -> bool:
        return issubclass(self.instance.spec, PartialFaults)

    def _stages(self, steps: Sequence[TakenStep]) -> list[list[Course]]:
        """Return one course to each settled state after each step. The first step is the start."""
        # A state keeps the first course that reaches it, so the start in the files comes first.
        stages = [sorted(self._explorer.start(), key=self._hypothesis)]
        for last, step in pairwise(steps):
            stages.append(self._explorer.continued(stages[-1], last.after, step))
        return stages

    def _hypothesis(self, course: Course) -> str:
        return ask(self.instance, course.states[0], self.hypothesis)

    def _alternatives(self, states: Sequence[SpecState]) -> str:
        """Say in one sentence which nodes serve in each of the states."""
        sizes = {self._servers(state): sum(map(len, self._serving(state))) for state in states}
        if len(sizes) == 1:
            return f"{capital(self._summary(states[0]))}."
        if len(sizes) > _MOST_IN_A_LINE:
            return "The outcomes differ."
        names = [name or "no node" for name in sorted(sizes, key=lambda name: (not name, name))]
        either = "; or ".join(names) if max(sizes.values()) > 1 else enumerated(names, "or")
        return f"{capital(self.service)}: {either}."

    def _effect(self, step: TakenStep, before: Sequence[Course], after: Sequence[Course]) -> str:
        effect = self._alternatives([course.last for course in after])
        if step.kind != "switchover":
            return effect
        accepted = [ask(self.instance, c.last, partial(switchover_targets, step)) for c in before]
        if all(accepted):
            return effect
        why = "no other node can take over"
        if step.drained:
            why = f"{listed(step.drained)} does not lead, or no other node can take over"
        if step.nodes:
            why = f"{listed(step.nodes)} already leads or cannot take over"
        return f"Nothing changes {'if' if any(accepted) else 'because'} {why}. {effect}"

    def _watched(
        self, start: Sequence[Course], steps: Sequence[TakenStep], numbers: Sequence[int]
    ) -> list[Course]:
        """Follow the steps again while clients write, and record the step of each violation."""
        explorer = Explorer(self.instance, 2 * MOST_STATES, self.violations)
        courses = explorer.settled((course, course.last) for course in start)
        for number, (last, step) in zip(numbers, pairwise(steps), strict=True):
            when = f"after step {number}" if number else "on the way to the current state"
            explorer = replace(explorer, watch=partial(self._dated, when))
            # A state keeps the first course that reaches it, which should have the earliest date.
            courses.sort(key=lambda course: -len(course.violations))
            courses = explorer.continued(courses, last.after, step)
        return courses

    def _dated(self, when: str, rules: ClusterSpec) -> list[Violation]:
        found = self.violations(rules) if self.violations else ()
        return [replace(violation, text=f"{when}, {violation.text}") for violation in found]

    def _attributed(self, ends: Sequence[Course], watched: Sequence[Course]) -> list[Course]:
        """Give the violations of each watched course to the ends that are most similar to it."""
        key = graph_of(self.instance).key
        found = {key(end.last): dict[str, Violation]() for end in ends}
        for course in (course for course in watched if course.violations):
            similar = [key({**course.last, "has_write": set(), "is_acknowledged": False})]
            if similar[0] not in found:
                summary = self._summary(course.last)
                similar = [key(end.last) for end in ends if self._summary(end.last) == summary]
            for own in similar or found:
                found[own] = {**course.violations, **found[own]}
        return [Course(end.states, found[key(end.last)]) for end in ends]

    def _serving(self, state: SpecState) -> list[list[Node]]:
        """Return the serving nodes, grouped by partition."""
        sides: dict[int, list[Node]] = {}
        for node in sorted(graph_of(self.instance).serving(state), key=lambda node: node.index):
            sides.setdefault(state["partition"][node], []).append(node)
        return [*sides.values()]

    def _servers(self, state: SpecState) -> str:
        sides = []
        for side in self._serving(state):
            is_isolated = state["isolated"].issuperset(side)
            sides.append(f"{listed(side)} (isolated)" if is_isolated else listed(side))
        return " | ".join(sides)

    def _risks_writes(self, run: Run) -> bool:
        """Return whether another node takes over with asynchronous replication."""
        if not self.is_asynchronous:
            return False
        return len({node for state in run for side in self._serving(state) for node in side}) > 1

    def _summary(self, state: SpecState) -> str:
        servers = self._servers(state)
        return f"{self.service}: {servers}" if servers else f"no node is {self.service}"

    def _outcome(self, cluster: str, given: Steps, run: Run, notes: Sequence[str]) -> WhatIfOutcome:
        titles = titles_of(given, START)
        last, table = run[-1], self.table(titles[-1:], run[-1:])
        summary, data = self._summary(last), table.rows[-1].data
        sides = [[node.name for node in side] for side in self._serving(last)]
        nodes = [node for side in sides for node in side]
        # Only the family's own claims say whether several sides may serve.
        runs = None if sides[1:] else self._are_available([last])
        details = [(written(name), ", ".join(lines)) for name, lines in data["nodes"].items()]
        if sides[1:]:
            details.insert(0, ("Split brain", f"{len(sides)} sides are {self.service} at once"))
        elif self._is_partial and self._has_rival_writers(last):
            runs = None
            details.insert(0, ("Split brain", f"{len(nodes)} nodes are {self.service} at once"))
        if why := ask(self.instance, last, self.why_down) if runs is False else "":
            details.insert(0, ("Why", why))
        why = why or f"{capital(summary)}."
        if self._risks_writes(run):
            why += f" {_RECENT_WRITES}"
        state = state_of(table.columns, table.rows[-1])
        return _Outcome(
            sides,
            summary,
            details,
            data,
            pictured(partial(self.table, titles, run), given, why, notes),
            [Service(cluster, nodes, summary, runs)],
            states=state.nodes,
            votes=state.votes,
            streams=state.streams,
        )

    def _has_rival_writers(self, state: SpecState) -> bool:
        found = ask(self.instance, state, self.violations) if self.violations else ()
        return any(violation.kind != "lost-write" for violation in found)

    def _next_failure(
        self, cluster: Cluster, steps: Sequence[TakenStep], ends: Sequence[Course]
    ) -> str:
        """Describe which further failure causes an outage, unless the service may be down."""
        now = steps[-1].after

        def can_stop(risk: Risk) -> bool | None:
            try:
                own, step = self, read_step(risk.fault, cluster, now)
                if self._is_partial or not step.is_partial:
                    after = self._explorer.continued(ends, now, step)
                elif self.with_cuts:
                    own = replace(self, instance=self.with_cuts())
                    after = own._stages([*steps, step])[-1]
                else:
                    return None
            except Undecided, UnknownStep:
                return None
            return not own._are_available(course.last for course in after)

        if not self._are_available(end.last for end in ends):
            return ""
        machines = {h.machine or h.name: h.name for h in cluster.nodes if h.name in now.running}
        crashes = {
            machine: can_stop(Risk("", nodes=tuple(cluster.on_machine_of(name))))
            for machine, name in sorted(machines.items())
        }
        if None in crashes.values():
            return ""
        losses = {what: can_stop(risk) for what, risk in losses_of(cluster).items()}
        return leaving_no_node(
            self.service, named([n for n in crashes if crashes[n]], "or"), losses
        )

    def _are_available(self, states: Iterable[SpecState]) -> bool:
        return all(ask(self.instance, state, methodcaller("is_available")) for state in states)
