"""Every run of the model can be explained: long walks through everything that can happen."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import replace
from itertools import product
from random import Random

import pytest
import z3

from quorate.checker.model import Context
from quorate.families.windows.config import (
    Cluster,
    FailbackPolicy,
    Group,
    GroupSet,
    Migration,
    Node,
    NodeMajority,
    StartupTrigger,
    Window,
    WindowsVersion,
)
from quorate.families.windows.groups import Assumptions as GroupAssumptions, Detection, Mutant
from quorate.families.windows.groups.assumptions import OneFailure
from quorate.families.windows.groups.explanation.caveats import caveats
from quorate.families.windows.groups.explanation.explanation import Explanation
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups, moments
from quorate.system import Action, ActionKind, Enumeration, State, Step, System, Trace, Variable
from quorate.system.interpreter import Interpreter
from tests.families.windows.groups.example_runs import resource

pytestmark = pytest.mark.slow

FILES = Group(
    "Files",
    (
        replace(resource("Disk", "disk"), restart_threshold=0),
        replace(resource("IP 1", "ip-address"), subnet="1"),
        replace(resource("IP 2", "ip-address"), subnet="2"),
        resource("Name", "network-name", "[IP 1] or [IP 2]"),
        resource("Share", "file-share", "([Disk]) and ([Name])", "Disk"),
    ),
    preferred_owners=("A",),
    failback=FailbackPolicy.WINDOW,
    window=Window(8, 18),
)
MACHINES = Group(
    "Machines",
    (replace(resource("Machine", "virtual-machine", "", "Volume"), possible_owners=("A", "B")),),
    migration=Migration.LIVE,
)
CLUSTER = Cluster(
    "c",
    (Node("A", subnets=("1",)), Node("B", subnets=("2",)), Node("C")),
    NodeMajority(),
    groups=(FILES, MACHINES),
    volumes=("Volume",),
    fencing=True,
    group_sets=(
        GroupSet("files", ("Files",), (), StartupTrigger.ONLINE),
        GroupSet("machines", ("Machines",), ("files",)),
    ),
    version=WindowsVersion.WINDOWS_2022,
    dynamic_quorum=False,
)


def model_of(mutant: Mutant | None = None) -> Groups:
    names = tuple(group.name for group in CLUSTER.groups)
    # With eventual detection a node that was cut off goes on by the real rules.
    instant = mutant in {Mutant.LEAVES_RESOURCES_RUNNING, Mutant.MOVES_AFTERWARDS}
    incident = OneFailure() if mutant is Mutant.MOVES_AFTERWARDS else None
    detection = Detection.INSTANT if instant else Detection.EVENTUAL
    model = Groups(CLUSTER, GroupAssumptions(names, detection, incident=incident))
    return mutant.mutate(model) if mutant is not None else model


def initial(system: System) -> State:
    solver = z3.Solver()
    solver.add(*system.full_initial)
    assert solver.check() == z3.sat
    found = {v.name: solver.model().eval(v.term, True) for v in system.variables}
    return {
        name: z3.is_true(value) if z3.is_bool(value) else value.as_long()
        for name, value in found.items()
    }


def choices_of(action: Action) -> Iterator[dict[str, int]]:
    """A single member for each input."""
    ranges = (range(len(_values(variable))) for variable in action.inputs)
    for places in product(*ranges):
        yield {v.name: _values(v)[p] for v, p in zip(action.inputs, places, strict=True)}


def _values(variable: Variable) -> list[int]:
    match variable.sort:
        case Enumeration(names):
            return list(range(len(names)))
        case _:
            return [1 << place for place in range(variable.term.size())]


def rare(action: Action) -> int:
    """Faults and the operator are rare, so that the cluster has time to recover."""
    return 1 if action.kind in {ActionKind.CLUSTER, ActionKind.REPAIR} else 20


def walk(model: Groups, steps: int, seed: int) -> Trace:
    """A run that prefers actions that happened least, so that all of them happen."""
    system, random = model.system, Random(seed)
    interpreter, taken = Interpreter(system), Counter[str]()
    start = state = initial(system)
    found = []
    every = [(action, inputs) for action in system.actions for inputs in choices_of(action)]
    for _ in range(steps):
        tries = sorted(every, key=lambda t: random.random() * (1 + taken[t[0].name]) * rare(t[0]))
        action, inputs = next(
            (action, inputs)
            for action, inputs in tries
            if interpreter.refusal(action, state, inputs) is None
        )
        taken[action.name] += 1
        state = interpreter.after(action, state, inputs)
        found.append(Step(action.name, inputs, state))
    return Trace(start, tuple(found))


def explanation_of(model: Groups, steps: int, seed: int) -> Explanation:
    run = moments(model, walk(model, steps, seed))
    explanation = Explanation(Context("a walk", "it is over"), model.cluster, run)
    folded = sum(len(numbers) - 1 for numbers, _ in explanation.outline().summaries)
    assert explanation.text().count("\n") == steps - folded + 5 + len(list(caveats(explanation)))
    assert len(explanation.data()["steps"]) == steps + 1
    assert explanation.picture().startswith("graph")
    return explanation


def test_a_long_run_is_explained_with_every_label() -> None:
    """With most other seeds, some rare action does not happen."""
    explanation = explanation_of(model_of(), 300, seed=1)
    assert {step.label for step in explanation.transitions} == set(ActionLabel)


NEEDLESS = {
    Mutant.IGNORES_ANTI_AFFINITY,
    Mutant.STARTS_BESIDE,
    Mutant.STARTS_UNTOLD,
}
"""These groups avoid no others, and start by themselves."""


@pytest.mark.parametrize("mutant", [d for d in Mutant if d not in NEEDLESS])
def test_a_run_against_the_rules_is_explained(mutant: Mutant) -> None:
    explanation_of(model_of(mutant), 20, seed=0)
