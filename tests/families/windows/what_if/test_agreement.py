"""`what-if` agrees with the model of groups and with `check` on generated clusters."""

from dataclasses import replace
from itertools import pairwise
from random import Random

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.checker.installed import default_family
from quorate.families.windows.config.steps import Snapshot
from quorate.families.windows.groups import forecast
from quorate.families.windows.groups.assumptions import Assumptions
from quorate.families.windows.groups.model import moments
from quorate.families.windows.groups.situation import Counted, Phase, ResourceState
from quorate.families.windows.readers import parse_native
from tests.families.windows.groups.plain_groups import PlainGroups
from tests.families.windows.what_if.clusters import answer, at_rest, cluster_file
from tests.families.windows.what_if.test_roles import ORDER
from tests.sweeping import TIMES, more

pytestmark = pytest.mark.slow

VERBS = {"comes-back-after-crash": "crash", "can-be-drained": "drain"}
COMPARED = {*VERBS, "survives-crash(1)", "never-together", "started-by-hand"}
ACTIONS = {"crash": "crash", "start": "return", "drain": "drain", "resume": "resume"}


@pytest.fixture(autouse=True)
def _any_site(monkeypatch):
    """The model lets a role go to any site. test_moves.py covers the forecast's narrower choice."""
    monkeypatch.setattr(forecast, "prefers_same_site", lambda _: False)


def generated(seed):
    """The file of a cluster with two roles. Both have preferred owners, which fixes the start."""
    random = Random(seed)
    nodes = random.choice(["AB", "ABC", "ABC", "ABCD", "AB CD"])
    names = nodes.replace(" ", "")

    def sometimes(text, chance=0.25):
        return text + "\n" if random.random() < chance else ""

    apart = sometimes('anti_affinity = ["x"]', 0.5)
    text = sometimes("[failover]\nenforced_anti_affinity = true", 0.5)
    for name in "GH":
        owners = random.sample(names, random.choice([2, len(names), len(names)]))
        text += f'[[groups]]\nname = "{name}"\n{apart}'
        text += f"preferred_owners = {owners[: random.randint(1, len(owners))]}\n"
        text += sometimes('failback = "immediate"', 0.4) + sometimes("auto_start = false", 0.15)
        text += sometimes(f"failover_threshold = {random.randrange(3)}")
        text += f'[[groups.resources]]\nname = "r{name}"\npossible_owners = {owners}\n'
        text += sometimes('kind = "ip-address"\nsubnet = "10.1.0.0/16"')
    witness = random.choice([None, "disk", "share"]) if nodes == names else None
    order = sometimes(ORDER)
    version = "2019" if order else random.choice(["2012", "2019"])
    text = cluster_file(nodes, witness, version, more=text + order)
    rows = (f'{{name = "{n}", subnets = ["10.{1 + (n == "B")}.0.0/16"]}}' for n in names)
    if len(names) > 2 and random.random() < 0.3:
        text = text.replace(f"nodes = {[*names]}", f"nodes = [{', '.join(rows)}]")
    return text


def allows(service, node, *, online):
    return service.runs in {None, online} and (not online or node in service.nodes)


def after_step(model, state, verb, name):
    if verb != "fail":
        wanted = (ACTIONS[verb], (("node", name),))
        return [
            then for action, inputs, then in model.steps(state) if (action, inputs[:1]) == wanted
        ]
    place = "GH".index(name)
    role, resource = state.groups[place], f"r{name}"
    failed = replace(role.put(ResourceState.FAILED, resource), failures=((resource, 9),))
    return [state.put(place, failed) if role.online else state]


# 245 has two roles that race to fail back, and 433 a paused owner in the wrong subnet.
USUAL = [*range(12), 245, 433]


@pytest.mark.parametrize("seed", [*USUAL, *more(n for n in range(500) if n not in USUAL)])
def test_every_resting_state_of_the_model_is_forecast(seed):
    """test_plain_groups.py shows that the reference model has the steps of the proved model."""
    text, random = generated(seed), Random(f"steps {seed}")
    cluster = parse_native(text, "cluster.toml").cluster
    model = PlainGroups(cluster, Assumptions(cluster.group_names))
    states, steps = {model.start(0, counted) for counted in Counted}, []
    for _ in range(random.randint(1, 5)):
        now = next(iter(states))
        if not now.members:
            break
        options = [("fail", "G"), ("fail", "H")]
        options += [("resume" if n in now.paused else "drain", n) for n in sorted(now.members)]
        down = [("start", n) for n in cluster.node_names if n not in now.members]
        verb, name = random.choice(
            options + (3 * down or [("crash", n) for n in sorted(now.members)])
        )
        steps.append(f"{verb} {name}")
        states = at_rest(model, [s for old in states for s in after_step(model, old, verb, name)])
    outcomes = {frozenset().union(*o.running): o for o in answer(text, "; ".join(steps)).outcomes}
    assert states
    for state in states:
        for role, service in zip(state.groups, outcomes[state.members].services, strict=True):
            assert allows(service, role.owner, online=bool(role.online)), (steps, role, service)


def assert_recovers(text, verb, node, role):
    for outcome in answer(text, f"{verb} {node}").outcomes:
        service = outcome.services["GH".index(role)]
        assert not outcome.running or (service.runs and node not in service.nodes), (verb, node)


def assert_is_an_outcome(text, result):
    """Replay a counterexample from the placement before its fault, unless a move is under way."""
    run = moments(result.query.model(), result.counterexample)
    faults = ((a, b.event) for a, b in pairwise(run) if b.event.label.value in VERBS.values())
    before, fault = next(faults)
    groups = before.situation.groups
    if all(g.phase is Phase.SERVING and g.in_state(ResourceState.ONLINE) for g in groups):
        now = Snapshot(
            before.situation.members, owners=tuple((g.name, g.owner, False) for g in groups)
        )
        loaded = default_family().loaded(replace(parse_native(text, "cluster.toml"), now=now))
        found = default_family().what_if(
            loaded, steps_in([f"{fault.label.value} {fault.node}"]), now=True
        )
        role = run[-1].situation.group(result.claim.about)
        online = bool(role.in_state(ResourceState.ONLINE))
        services = [outcome.services["GH".index(role.name)] for outcome in found.outcomes]
        assert any(allows(service, role.owner, online=online) for service in services)


@pytest.mark.parametrize("seed", [0, *more(range(1, 10 * TIMES))])
@pytest.mark.usefixtures("without_fixes")
def test_what_if_agrees_with_the_verdicts_of_check(seed, tmp_path):
    text, path = generated(seed), tmp_path / "cluster.toml"
    path.write_text(text, encoding="utf-8")
    config = parse_native(text, "cluster.toml")
    nodes = config.cluster.node_names
    claims = sorted(COMPARED & {claim.name for claim in default_family().claims(config)})
    results = [result for result in quorate.check(path, claims=claims).results if result.is_claim]
    crashes = {node: answer(text, f"crash {node}").outcomes for node in nodes}
    outcomes = [outcome for several in crashes.values() for outcome in several]
    start = {service.name: service.nodes for service in answer(text, "").outcomes[0].services}
    assert "survives-crash(1)" in {result.claim.name for result in results}
    for result in results:
        name, role = result.claim.name, result.claim.about
        is_proved = result.verdict.startswith("proved")
        if name == "survives-crash(1)":
            assert is_proved == all(outcome.running for outcome in outcomes)
        elif name in VERBS and result.counterexample is not None:
            assert_is_an_outcome(text, result)
        elif name in VERBS and is_proved:
            for node in nodes:
                assert_recovers(text, VERBS[name], node, role)
        elif name == "never-together" and is_proved:
            for one, other in (outcome.services for outcome in outcomes):
                assert not (one.runs and other.runs and {*one.nodes} & {*other.nodes})
        elif name == "started-by-hand" and is_proved:
            assert {o.services["GH".index(role)].runs for o in crashes[start[role][0]]} == {False}
