"""The interpreter of the model compared with the simple twin of groups, state by state: which steps
there are, and their results."""

from collections import deque
from collections.abc import Iterator, Mapping
from dataclasses import replace
from itertools import product
from random import Random
from typing import Any

import pytest
import z3
from hypothesis import given, strategies as st

from quorate.families.windows.config import (
    QUORUM_RULES,
    Cluster,
    Dependency,
    Group,
    Node,
    NodeMajority,
    Resource,
    ResourceKind,
    WindowsVersion,
    Witness,
    WitnessKind,
    bundles,
)
from quorate.families.windows.groups.assumptions import (
    Assumptions,
    Crashes,
    Detection,
    OneDrain,
    OneFailure,
)
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.situation import Counted, Phase, ResourceState
from quorate.families.windows.membership.state import identifiers
from quorate.system import ActionKind, Bits, Enumeration, Single, State, Value, Variable
from quorate.system.evaluate import evaluator
from quorate.system.interpreter import Interpreter
from tests.corpus.random_groups import random_clusters_with_groups
from tests.families.windows.groups.plain_groups import Choices, Plain, PlainGroup, PlainGroups
from tests.sweeping import examples

RUNS = 4
LONGEST = 14
NEAR = 30
STATES = {
    "online": ResourceState.ONLINE,
    "starting": ResourceState.ONLINE_PENDING,
    "stopping": ResourceState.OFFLINE_PENDING,
    "failed": ResourceState.FAILED,
}
INCIDENTS = (Crashes(1), Crashes(2), OneFailure(), OneDrain())
PHASES = (Phase.SERVING, Phase.MOVING, Phase.MIGRATING)


@st.composite
def clusters_with_groups(draw: st.DrawFn) -> Cluster:
    """Two or three nodes with any votes and witness. Machines may use a disk of the other group."""
    cluster = draw(random_clusters_with_groups().filter(lambda c: len(c.nodes) < 4))
    first = cluster.groups[0]
    disks = [r.name for r in first.resources if r.kind is ResourceKind.DISK]
    if disks and len(cluster.groups) > 1 and draw(st.booleans()):
        second = cluster.groups[1]
        resources = tuple(
            replace(r, writes_to=(*r.writes_to, disks[0]))
            if r.kind is ResourceKind.VIRTUAL_MACHINE and not r.writes_to
            else r
            for r in second.resources
        )
        cluster = replace(cluster, groups=(first, replace(second, resources=resources)))
    cluster = replace(cluster, resiliency_period=draw(st.sampled_from([0, 10, 240, 240])))
    votes = draw(st.lists(st.integers(0, 2), min_size=3, max_size=3))
    rule = draw(st.sampled_from(QUORUM_RULES))
    if rule.witness_kind is None:
        nodes = tuple(
            replace(n, votes=max(v, int(n is cluster.nodes[0])))
            for n, v in zip(cluster.nodes, votes, strict=False)
        )
        return replace(cluster, nodes=nodes)
    nodes = tuple(replace(n, votes=v) for n, v in zip(cluster.nodes, votes, strict=False))
    reached = draw(st.sets(st.sampled_from(cluster.node_names), min_size=1))
    paths = tuple(name for name in cluster.node_names if name in reached)
    witness = Witness("witness", rule.witness_kind, paths)
    if rule.witness_kind is WitnessKind.FILE_SHARE:
        witness = replace(witness, on_node=draw(st.sampled_from([None, *cluster.node_names])))
    static = {"version": WindowsVersion.WINDOWS_2016, "dynamic_quorum": False}
    return replace(cluster, nodes=nodes, rule=rule, witness=witness, **static)


@st.composite
def assumptions_for(draw: st.DrawFn, cluster: Cluster) -> Assumptions:
    """All groups, or only those that must be modelled together."""
    together = map(cluster.with_providers, bundles(cluster.groups))
    chosen = draw(st.sampled_from([cluster.groups, *together]))
    return Assumptions(
        tuple(group.name for group in chosen),
        draw(st.sampled_from(Detection)),
        operator=draw(st.booleans()),
        reservation=draw(st.sampled_from([True, True, False])),
        incident=draw(st.sampled_from([None, None, None, *INCIDENTS])),
        anywhere=draw(st.booleans()),
    )


@pytest.mark.slow
@examples(8)
@given(st.data(), clusters_with_groups())
def test_the_model_agrees_with_the_reference_implementation(data, cluster):
    """In every state of a random run, both have the same steps with the same results."""
    pair = Pair(cluster, data.draw(assumptions_for(cluster)))
    counted = data.draw(st.sampled_from(Counted))
    first = pair.mutate.start(data.draw(st.integers(0, 23)), counted)
    assert pair.starts(pair.written(first)), first
    for seed in data.draw(st.lists(st.integers(0, 10**6), min_size=RUNS, max_size=RUNS)):
        pair.walk(first, Random(seed))


@pytest.mark.slow
@examples(8)
@given(st.data(), clusters_with_groups())
def test_model_and_reference_agree_near_the_initial_states(data, cluster):
    """Breadth first, for a few dozen states."""
    pair = Pair(cluster, data.draw(assumptions_for(cluster)))
    first = pair.mutate.start(0, data.draw(st.sampled_from(Counted)))
    seen, waiting = {first}, deque([(pair.written(first), first)])
    while waiting:
        known = pair.agreed(*waiting.popleft())
        for state, now in known.values():
            if now not in seen and len(seen) < NEAR:
                seen.add(now)
                waiting.append((state, now))


@pytest.mark.slow
@examples(12)
@given(st.data(), clusters_with_groups())
def test_model_and_reference_have_the_same_initial_states(data, cluster):
    pair = Pair(cluster, data.draw(assumptions_for(cluster)))
    now = pair.mutate.start(data.draw(st.integers(0, 23)))
    assert pair.starts(pair.written(now)), now


def test_a_machine_does_not_run_at_the_start_when_its_disk_cannot():
    """The disk needs an address in a subnet that the owner is not in. The file does not say that
    the machine depends on the disk."""
    address = Resource("ip", ResourceKind.ADDRESS, subnet="south")
    disk = Resource("disk", ResourceKind.DISK, Dependency((("ip",),)), ("A",))
    machine = Resource("vm", ResourceKind.VIRTUAL_MACHINE, writes_to=("disk",))
    nodes = (Node("A", subnets=("north",)), Node("B", subnets=("south",)))
    cluster = Cluster(
        "c",
        nodes,
        NodeMajority(),
        groups=(Group("G", (address, disk, machine)),),
        version=WindowsVersion.WINDOWS_2008,
    )
    pair = Pair(cluster, Assumptions(("G",)))
    first = pair.mutate.start(0)
    assert not first.groups[0].active
    assert pair.starts(pair.written(first))


@pytest.mark.parametrize(
    ("detection", "run"),
    [
        (Detection.INSTANT, ["cut off"]),
        (Detection.INSTANT, ["cut off", "outage"]),
        (Detection.EVENTUAL, ["cut off", "isolate"]),
        (Detection.EVENTUAL, ["outage", "isolate"]),
    ],
)
def test_what_a_node_kept_is_not_taken_for_that_of_another(detection, run):
    """Random clusters rarely get to a state where machines on an isolated node are taken over or
    given up."""
    machine = Resource("vm", ResourceKind.VIRTUAL_MACHINE)
    nodes = tuple(Node(name) for name in "ABC")
    groups = (Group("G", (machine,)),)
    static = {"version": WindowsVersion.WINDOWS_2016, "dynamic_quorum": False}
    cluster = Cluster("c", nodes, NodeMajority(), groups=groups, **static)
    pair = Pair(cluster, Assumptions(("G",), detection))
    now = pair.mutate.start(0)
    known = pair.agreed(pair.written(now), now)
    for label in run:
        state, now = known[min(step for step in known if step[0] == label)]
        known = pair.agreed(state, now)
    assert now.groups[0].unmonitored


class Pair:
    """The model of a cluster and its twin."""

    def __init__(self, cluster: Cluster, assumptions: Assumptions) -> None:
        self.model = Groups(cluster, assumptions)
        self.mutate = PlainGroups(cluster, assumptions)
        self.system = self.model.system
        self.interpreter = Interpreter(self.system)
        self.kind = {action.name: action.kind for action in self.system.actions}
        names = [group.name for group in self.mutate.groups]
        self.keys = dict(zip(names, identifiers(names), strict=True))
        self._initial = evaluator([z3.And(*self.system.full_initial)], self.system.definitions)

    def starts(self, state: State) -> bool:
        return bool(self._initial(state)[0])

    def walk(self, first: Plain, random: Random) -> None:
        """A random run. In three of four steps the cluster acts, if it can. Otherwise faults and
        orders would keep it from ever finishing anything."""
        state, now = self.written(first), first
        for _ in range(LONGEST):
            known = self.agreed(state, now)
            if not known:
                return
            calm = [step for step in known if self.kind[step[0]] is ActionKind.CLUSTER]
            offered = calm if calm and random.randrange(4) else list(known)
            name = random.choice(sorted({name for name, _ in offered}))
            step = random.choice(sorted(step for step in offered if step[0] == name))
            state, now = known[step]
        self.agreed(state, now)

    def agreed(
        self, state: State, now: Plain
    ) -> dict[tuple[str, Choices], tuple[dict[str, Value], Plain]]:
        """The steps from this state with their results. Fails if the model and the twin
        disagree."""
        mine = dict(self.model_steps(state))
        told = [
            (self.keyed(name), self.chosen(choices), then)
            for name, choices, then in self.mutate.steps(now)
        ]
        mutated = {(name, choices): then for name, choices, then in told}
        assert len(mutated) == len(told)
        assert mine.keys() == mutated.keys(), (now, mine.keys() ^ mutated.keys())
        for step, after in mine.items():
            assert self.compared(after) == self.written(mutated[step]), (step, now)
        return {step: (after, mutated[step]) for step, after in mine.items()}

    def model_steps(self, state: State) -> Iterator[tuple[tuple[str, Choices], dict[str, Value]]]:
        for action in self.system.actions:
            names = [variable.name for variable in action.inputs]
            for values in product(*(variable.sort.values() for variable in action.inputs)):
                inputs = dict(zip(names, values, strict=True))
                if self.interpreter.refusal(action, state, inputs) is None:
                    said = tuple((v.name, one_of(v, inputs[v.name])) for v in action.inputs)
                    yield (action.name, said), self.interpreter.after(action, state, inputs)

    def keyed(self, name: str) -> str:
        """Translates a name of the twin, such as "start: SQL", to that of the model."""
        label, found, group = name.partition(": ")
        return f"{label}: group.{self.keys[group]}" if found else name

    def chosen(self, choices: Choices) -> Choices:
        """Translates choices of the twin, such as "drained_to: SQL", to those of the model."""

        def named(what: str) -> str:
            own, found, group = what.partition(": ")
            return f"group.{self.keys[group]}.{own}" if found else what

        return tuple((named(what), chosen) for what, chosen in choices)

    def compared(self, state: Mapping[str, Value]) -> dict[str, Value]:
        """The target of a group counts only while the group is on its way."""
        serving = PHASES.index(Phase.SERVING)
        targets = {
            f"group.{key}.target"
            for key in self.keys.values()
            if state[f"group.{key}.phase"] == serving
        }
        return {name: 0 if name in targets else value for name, value in state.items()}

    def written(self, now: Plain) -> dict[str, Value]:
        """The twin's situation in the variables of the model."""
        state: dict[str, Value] = {}
        for variable in self.system.variables:
            group_key, place, own = variable.name.removeprefix("group.").partition(".")
            if place:
                (number,) = (i for i, k in enumerate(self.keys.values()) if k == group_key)
                state[variable.name] = self._of_group(now.groups[number], variable, own)
                continue
            match variable.name:
                case "members":
                    state["members"] = bits(variable, now.members)
                case "paused":
                    state["paused"] = bits(variable, now.paused)
                case "stale":
                    state["stale"] = bits(variable, now.stale)
                case "isolated":
                    state["isolated"] = bits(variable, now.isolated)
                case "volumes":
                    state["volumes"] = bits(variable, now.volumes)
                case "hour":
                    state["hour"] = now.hour
        assert state.keys() == self.system.variable.keys()
        return state

    def _of_group(self, state: PlainGroup, variable: Variable, own: str) -> Value:
        what, _, number = own.partition(".")
        match what:
            case "owner":
                return bits(variable, [state.owner])
            case "phase":
                return PHASES.index(state.phase)
            case "target":
                return bits(variable, [state.target] if state.target else [])
            case "failures":
                often = [n for n, times in state.failures if times >= int(number)]
                return bits(variable, often)
            case "counted":
                return list(Counted).index(state.counted or Counted.NODES)
            case "failovers":
                return (1 << state.failovers) - 1
            case "stale_activity":
                (group,) = (g for g in self.model.state.groups if own_name(g.key, variable) == own)
                name = group.names[int(number)]
                return bits(variable, [node for node, active in state.stale if active == name])
            case _ if what in STATES:
                return bits(variable, state.are(STATES[what]))
        return bits(variable, getattr(state, what))


def own_name(key: str, variable: Variable) -> str:
    return variable.name.removeprefix(f"{key}.")


def bits(variable: Variable, chosen: Any) -> int:
    match variable.sort:
        case Bits(names) | Single(names):
            return sum(1 << names.index(name) for name in set(chosen))
    raise AssertionError(variable)


def one_of(variable: Variable, value: Value) -> str:
    match variable.sort:
        case Single(names):
            return next((n for bit, n in enumerate(names) if value >> bit & 1), "nobody")
        case Enumeration(names):
            return names[value]
    raise AssertionError(variable)
