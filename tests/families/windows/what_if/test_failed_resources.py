"""`fail RESOURCE`, and its agreement with the model of groups."""

from dataclasses import replace
from random import Random

import pytest

from quorate.errors import InputError
from quorate.families.windows.groups.assumptions import Assumptions
from quorate.families.windows.groups.situation import ResourceState
from quorate.families.windows.readers.unmodelled import NO_DEPENDENCIES
from tests.families.windows.groups.plain_groups import PlainGroups
from tests.families.windows.what_if.clusters import answer, at_rest, cluster_file
from tests.sweeping import one_in

ROLES = """[[groups]]
name = "SQL"
preferred_owners = ["A"]
resources = [
    { name = "IP1", kind = "ip-address", restart = "restart" },
    { name = "IP2", kind = "ip-address", restart = "none" },
    { name = "Name", kind = "network-name", depends_on = "[IP1] or [IP2]" },
    { name = "Log", kind = "disk" },
    { name = "SQL", kind = "SQL Server", depends_on = "[Name] and [Log]" },
    { name = "Agent", depends_on = "[SQL]", restart = "restart" },
]
"""
TEXT = cluster_file("AB", "disk", more=ROLES)


@pytest.mark.parametrize(
    ("steps", "dependents", "owner", "runs", "failed"),
    [
        ("fail log", ["Agent", "SQL"], "B", True, []),
        ("fail SQL of SQL", ["Agent"], "B", True, []),
        ("fail Agent", [], "A", True, ["Agent"]),
        ("fail Agent; crash A", [], "B", True, []),
        ("fail IP1", [], "A", True, ["IP1"]),
        ("fail IP1; fail IP2", ["Agent", "SQL", "Name"], "A", False, ["IP1", "IP2"]),
        ("crash B; fail Log", ["Agent", "SQL"], "A", False, ["Log"]),
    ],
)
def test_what_stops_with_a_resource(steps, dependents, owner, runs, failed):
    [outcome] = answer(TEXT, steps).outcomes
    assert outcome.data["resource_failures"][-1]["dependents"] == dependents
    assert (outcome.services[0].nodes, outcome.services[0].runs) == ([owner], runs)
    assert outcome.data["failed_resources"] == failed


def test_a_role_hides_the_resource_of_its_name():
    assert answer(TEXT, "fail SQL").outcomes[0].data["resource_failures"] == []


def test_a_shared_name_needs_its_role():
    text = TEXT + '[[groups]]\nname = "Other"\nresources = [{ name = "AGENT" }]'
    with pytest.raises(InputError, match="several roles"):
        answer(text, "fail Agent")
    [failure] = answer(text, "fail agent of other").outcomes[0].data["resource_failures"]
    assert (failure["role"], failure["resource"]) == ("Other", "AGENT")


@pytest.mark.parametrize(("name", "message"), [("Logg", "mean 'Log'"), ("V", "use lose-storage")])
def test_other_names_are_refused(name, message):
    with pytest.raises(InputError, match=message):
        answer(f'volumes = ["V"]\n{TEXT}', f"fail {name}")


def test_omitted_dependencies_leave_the_answer_unknown():
    gap = f'[[unmodelled]]\nsetting = "{NO_DEPENDENCIES}"\ntouches = "groups"\nwhy = "omitted"'
    assert NO_DEPENDENCIES in answer(TEXT + gap, "fail Log").reason


def generated(random):
    text = '[[groups]]\nname = "G"\npreferred_owners = ["A"]\n'
    text += f"failover_threshold = {random.randrange(3)}\n"
    for index, name in enumerate("vwxyz"):
        providers = random.sample("vwxyz"[:index], random.randint(0, index))
        clauses = [
            " or ".join(f"[{p}]" for p in part) for part in (providers[::2], providers[1::2])
        ]
        restart = random.choice(["none", "restart", "restart-then-fail-over"])
        text += f'[[groups.resources]]\nname = "{name}"\nrestart = "{restart}"\n'
        text += f"restart_threshold = {random.randrange(3)}\n"
        if providers:
            text += f'depends_on = "{" and ".join(f"({c})" for c in clauses if c)}"\n'
    return cluster_file("ABC", more=text)


def after(model, state, label, resource):
    """The states after an action on the resource. There are none if the model forbids it."""
    steps = (step for step in model.steps(state) if step[0].split(":")[0] == label)
    return [then for _, inputs, then in steps if resource in dict(inputs).values()]


def assert_can_stop_in_order(model, state, names):
    role = state.groups[0]
    state = state.put(0, replace(role, wanted=frozenset(), driven=frozenset()))
    for name in names:
        [state] = after(model, state, "stop", name)
        [state] = after(model, state, "go offline", name)


@pytest.mark.slow
@pytest.mark.parametrize("seed", one_in(40, range(120)))
def test_failures_agree_with_the_model_of_groups(seed):
    """test_plain_groups.py shows that the reference model has the steps of the proved model."""
    random = Random(seed)
    text, names = generated(random), random.choices("vwxyz", k=3)
    result = answer(text, "; ".join(f"fail {name}" for name in names))
    [outcome] = result.outcomes
    model = PlainGroups(result.loaded.config.cluster, Assumptions(("G",)))
    state = model.start(0)
    for name, failure in zip(names, outcome.data["resource_failures"], strict=True):
        before, failures = state.groups[0], 0
        assert (failure["owners"], failure["was_online"]) == ([before.owner], name in before.online)
        while state.groups[0].owner == before.owner and name in state.groups[0].online:
            order = [*failure["dependents"], name, *failure["still_online"]]
            assert sorted(order) == sorted(before.online)
            assert_can_stop_in_order(model, state, order)
            [state] = after(model, state, "fail", name)
            assert state.groups[0].online == {*failure["still_online"]}
            [state] = at_rest(model, [state])
            failures += 1
        assert failures == (failure["restarts"] + 1 if failure["was_online"] else 0)
    [role], [service] = state.groups, outcome.services
    assert (service.nodes, service.runs) == ([role.owner], len(role.online) == 5)
    assert {*outcome.data["failed_resources"]} == role.are(ResourceState.FAILED)
