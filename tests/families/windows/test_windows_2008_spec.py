"""proofs/specs/windows_2008.py, run by CPython, against the models of membership and of groups.

Membership: if the configuration never changes, both have the same initial states, the same
reachable states and the same steps, when the places of partitions are ignored.

Groups: both are seen as the members, the owner, whether the group is leaving, and the status of
each resource. They reach the same states, and each action of the group has the same steps. Of
members, the model of groups is coarser: it takes one or more steps for each step of the spec.
"""

from collections import defaultdict
from dataclasses import replace

import pytest

from quorate.engines.graph import Graph
from quorate.families.windows.config import Dependency, Group, Resource, ResourceKind
from quorate.families.windows.groups.assumptions import Assumptions
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.membership import Membership
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter, key
from tests.corpus.cases import DISK, ONLY, SHARE, VOTERS, cluster, run
from tests.spec_examples import spec
from tests.sweeping import more

pytestmark = pytest.mark.slow

RULES = {
    "node majority": VOTERS,
    "node and disk": DISK,
    "node and file share": SHARE,
    "disk only": ONLY,
}
WITH_WITNESS = [mode for mode in RULES if mode != "node majority"]

MEMBERSHIP_ACTIONS = {
    "crash": "crash",
    "planned stop": "crash",
    "power failure": "power_failure",
    "partition": "split",
    "isolation": "split",
    "link failure": "link_fails",
    "witness failure": "witness_fails",
    "path failure": "path_fails",
    "restart": "restart",
    "heal": "heal",
    "witness return": "witness_returns",
    "path return": "paths_return",
    "form": "form",
    "join": "join",
    "take witness": "take_witness",
}
"""The actions of a model, each with that of the spec."""

GROUP_ACTIONS = {
    "move": "leave",
    "begin failover": "leave",
    "stop": "stop",
    "go offline": "go_offline",
    "transfer": "transfer",
    "take over": "take_over",
    "start": "start",
    "come online": "come_online",
    "fail": "fail",
    "keeps reporting": "finish",
    "restart period passes": "finish",
    "failover period passes": "finish",
}
"""`finish` changes nothing that is compared, and neither may these three."""

MEMBER_ACTIONS = ("crash", "outage", "return", "form")


def explored(initial, successors, identity, project):
    """The initial states, the reachable states, and for each action the steps that change
    something, all projected."""
    states, steps = [*initial], defaultdict(set)
    seen = {identity(state): project(state) for state in states}
    first = set(seen.values())
    for state in states:
        before = seen[identity(state)]
        for action, successor in successors(state):
            if (known := identity(successor)) not in seen:
                seen[known] = project(successor)
                states.append(successor)
            if seen[known] != before:
                steps[action].add((before, seen[known]))
    return first, set(seen.values()), dict(steps)


def of_model(system, names, project):
    graph = Graph(system)
    actions = [(action.name.partition(":")[0], action) for action in system.actions]

    def successors(state):
        for label, action in actions:
            if label in names:
                yield from ((names[label], after) for _, after in graph.steps_by(action, state))

    return explored(graph.initial(), successors, graph.pack, project)


def of_spec(instance, names, project):
    interpreter = Interpreter(instance)
    actions = [action for action in instance.actions if action.name in names]

    def successors(state):
        for action in actions:
            yield from ((step.action, step.state) for step in interpreter.steps_of(action, state))

    return explored(interpreter.initial_states(), successors, key, project)


def bits(members):
    return sum(1 << member.index for member in members)


def membership_in_model(state):
    return (
        state["up"],
        tuple(value for name, value in state.items() if name.startswith("reach.")),
        frozenset((state["island.1"], state["island.2"])) - {0},
        state.get("witness.up", False),
        state.get("witness.paths", 0),
        state.get("witness.holder", 0),
    )


def membership_in_spec(state):
    return (
        bits(state["up"]),
        tuple(map(bits, state["reach"].values())),
        frozenset(map(bits, state["members"].values())) - {0},
        state["witness_works"],
        bits(state["paths"]),
        bits({state["holder"]} - {None}),
    )


@pytest.mark.parametrize(
    ("mode", "nodes"),
    [*((mode, 2) for mode in RULES), ("node majority", 3), *more((m, 3) for m in WITH_WITNESS)],
)
def test_quorum_has_the_states_and_steps_of_the_membership_model(mode, nodes):
    system = Membership(cluster(nodes, RULES[mode]), run(commits=False)).system
    assert system.action.keys() <= MEMBERSHIP_ACTIONS.keys()
    instance = SpecInstance(spec("windows_2008", "Quorum"), {"Node": nodes}, {"mode": mode})
    first, states, steps = of_spec(instance, [a.name for a in instance.actions], membership_in_spec)
    expected = of_model(system, MEMBERSHIP_ACTIONS, membership_in_model)
    assert (first, states) == expected[:2]
    assert steps == expected[2]
    assert {"crash", "split", "form"} <= steps.keys()


PENDING = ("starting", "online", "stopping")


def group_in_model(state):
    statuses = tuple(state[f"group.G.{status}"] for status in PENDING)
    return state["members"], state["group.G.owner"], state["group.G.phase"] == 1, statuses


def group_in_spec(state):
    owner = state["owner"]
    on_owner = state["status"][owner].items()
    statuses = tuple(bits(r for r, status in on_owner if status == s) for s in PENDING)
    members = bits(node for node, members in state["members"].items() if members)
    return members, bits([owner]), state["phase"] == "leaving", statuses


def group_of(providers):
    """A group in which each resource needs its `providers`."""
    resources = (
        Resource(name, ResourceKind.ADDRESS, Dependency(tuple((p,) for p in needed)))
        for name, needed in providers.items()
    )
    return Group("G", tuple(replace(resource, restart_threshold=0) for resource in resources))


def reached(state, steps):
    states = [state]
    for current in states:
        states += [after for before, after in steps if before == current and after not in states]
    return states


PAIR, CHAIN, FORK = (
    {"a": "", "b": "a"},
    {"a": "", "b": "a", "c": "b"},
    {"a": "", "b": "", "c": "ab"},
)


@pytest.mark.parametrize(
    ("mode", "nodes", "providers"),
    [
        *((mode, 2, PAIR) for mode in RULES),
        *more((mode, 3, PAIR) for mode in RULES),
        *more(("node and disk", 2, providers) for providers in (CHAIN, FORK)),
    ],
)
def test_a_failover_has_the_states_and_steps_of_the_model_of_groups(mode, nodes, providers):
    """Without pauses, and without commands to resources. The network and the witness stay whole."""
    of = replace(cluster(nodes, RULES[mode]), groups=(group_of(providers),))
    names = GROUP_ACTIONS | dict.fromkeys(MEMBER_ACTIONS, "members")
    first, states, steps = of_model(Groups(of, Assumptions(("G",))).system, names, group_in_model)

    direct = {(name, provider) for name, needed in providers.items() for provider in needed}
    needs = {(name, provider) for name in providers for provider in reached(name, direct)[1:]}
    sizes = {"Node": nodes, "Resource": [*providers]}
    constants = {"mode": mode, "needs": needs}
    instance = SpecInstance(spec("windows_2008", "Windows2008"), sizes, constants)
    of_members = ("crash", "power_failure", "restart", "form", "join")
    actions = {*GROUP_ACTIONS.values(), *of_members}
    own_first, own_states, own_steps = of_spec(instance, actions, group_in_spec)

    assert first <= own_first
    assert own_states == states
    member_steps = steps.pop("members")
    for action in of_members:
        for before, after in own_steps.pop(action, ()):
            assert after in reached(before, member_steps), action
    assert own_steps == steps
    assert steps.keys() == {*GROUP_ACTIONS.values()} - {"finish"} - (
        {"take_over"} if (mode, nodes) == ("node majority", 2) else set()
    )
