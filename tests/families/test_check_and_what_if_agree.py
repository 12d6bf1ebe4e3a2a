"""`check` and `what-if` give the same answer about generated Linux and database clusters.

A property is paired with every scenario that its faults allow. If the property is proved, no
outcome may violate it. If it is refuted, some outcome must. tests/families/windows/what_if/ has the
same test for Windows.
"""

from dataclasses import replace
from itertools import combinations, product
from random import Random

import pytest

import quorate
from quorate.checker.deciding.solve import solve
from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, steps_in
from quorate.checker.installed import family_named
from quorate.checker.selection import Selection
from tests.families.corosync import clusters
from tests.families.proxmox import configs
from tests.oracles import databases
from tests.sweeping import TIMES, more


def votes(draw):
    size = draw.choice([2, 3, 3, 4])
    options = [{}, {}, {"auto_tie_breaker": True}, {"device": clusters.LMS}]
    options += [{"device": clusters.FFSPLIT}] * (size % 2 == 0) + [{"two_node": True}] * (size == 2)
    chosen = draw.choice(options)
    return [1 if chosen else draw.choice([1, 1, 2]) for _ in range(size)], chosen


def corosync(draw, folder):
    weights, options = votes(draw)
    return quorate.load(clusters.write(folder, weights, **options)).config


def proxmox(draw, _):
    weights, options = votes(draw)
    nodes = clusters.cluster(weights, **options)
    homes = draw.sample(nodes.names, 2)
    storages = draw.choices(["nas", "nas", "nas", "lvm"], k=2)
    guests = [*map(configs.vm, (101, 102), homes, storages)]
    owners = {draw.choice(nodes.names): 1, homes[0]: 2}
    rules = [configs.apart(101, 102), configs.prefers(101, strict=draw.random() < 0.7, **owners)]
    return configs.config(nodes, *guests, *draw.sample(rules, draw.choice([0, 1, 1, 2])))


def pacemaker(draw, folder):
    names = corosync(draw, folder).names
    lines = [f"node {number}: {name}" for number, name in enumerate(names, 1)]
    lines += (
        f"primitive fence-{name} stonith:fence_ipmilan params ip=192.0.2.{number} "
        f"pcmk_host_list={name} pcmk_delay_base={draw.choice([0, 15])}s"
        for number, name in enumerate(names, 1)
        if draw.random() < 0.9
    )
    lines += (f"primitive {name} Dummy op monitor interval=10s" for name in ("db", "web"))
    constraints = [
        f"location ban db -inf: {draw.choice(names)}",
        f"location like web 100: {draw.choice(names)}",
        f"colocation with {draw.choice(['inf', '-inf'])}: web db",
        "order first Mandatory: db web",
    ]
    lines += draw.sample(constraints, draw.randint(0, 3))
    fences, policy = draw.random() < 0.8, draw.choice(["stop", "stop", "ignore", "freeze"])
    lines.append(f"property stonith-enabled={str(fences).lower()} no-quorum-policy={policy}\n")
    (folder / "cib.crm").write_text("\n".join(lines), encoding="utf-8")
    return quorate.load(folder).config


def etcd(draw, folder):
    rows = (
        f"{n:016x}, started, e{n}, http://e{n}:2380, http://e{n}:2379, "
        f"{str(n > 1 and draw.random() < 0.2).lower()}\n"
        for n in range(1, draw.randint(3, 6))
    )
    (folder / "member-list.txt").write_text("".join(rows), encoding="utf-8")
    return quorate.load(folder).config


GENERATORS = {
    "corosync": corosync,
    "proxmox": proxmox,
    "pacemaker": pacemaker,
    "etcd": etcd,
    "patroni": lambda draw, _: databases.patroni(draw),
    "sentinel": lambda draw, _: databases.sentinel(draw),
}
AFTER_FREEZE = "no-dual-activity-after-freeze"
LEADER = {"patroni": "primary", "sentinel": "master"}


def scenarios(names):
    """Return the scenarios that each property is about."""
    sides = (side for size in range(1, len(names)) for side in combinations(names[1:], size))
    crashes = [[f"crash {name}"] for name in names]
    isolations = [[f"isolate {name}"] for name in names]
    partitions = [[f"partition {','.join(side)}"] for side in sides]
    return {
        "survives-crash(1)": crashes,
        "survives-isolation(1)": isolations,
        "survives-partition(1)": partitions,
        "survives-witness(1)": [["lose-witness"]],
        "survives-freeze": [[f"freeze {name}"] for name in names],
        AFTER_FREEZE: [[f"freeze {name}", f"thaw {name}"] for name in names],
        "comes-back-after-crash": crashes,
        "no-reset-after-crash": crashes,
        "no-split-brain": partitions,
        "no-dual-activity": partitions,
        "no-lost-write": partitions + crashes,
    }


NEED_MORE_STEPS = {"no-split-brain", "no-dual-activity", "no-lost-write"}
"""Their counterexamples may have any number of faults, which strike before the cluster settles."""


def violates(result, steps, outcome):
    name, _, service = result.title.partition(" of ")
    target = steps[0].text.split()[-1]
    if name in {*NEED_MORE_STEPS, AFTER_FREEZE}:
        kind = name.removeprefix("no-").removesuffix("-after-freeze")
        return kind in {violation.kind for violation in outcome.violations}
    if name == "no-reset-after-crash":
        return bool({*outcome.fenced} - {target})
    if service:
        return not any(s.runs for s in outcome.services if s.name.split()[0] == service)
    if name == "survives-isolation(1)":
        return all([*nodes] == [target] for nodes in outcome.running)
    return not outcome.running


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
@pytest.mark.parametrize("seed", [1, *more([0, *range(2, TIMES)])])
@pytest.mark.parametrize("kind", GENERATORS)
def test_a_property_is_refuted_exactly_if_some_outcome_violates_it(tmp_path, kind, seed):
    family, config = family_named(kind), GENERATORS[kind](Random(seed), tmp_path)
    paired, starts = scenarios(family.cluster_of(config).names), [config]
    if kind in LEADER:
        # Properties start from any leader, but what-if starts from the one in the files.
        leaders = config.constants()["possible_firsts"]
        starts = [replace(config, **{LEADER[kind]: leader}) for leader in leaders]
        del paired["comes-back-after-crash"]
    if kind in LEADER or len(paired[AFTER_FREEZE]) > 3:
        del paired[AFTER_FREEZE]  # These clusters take too long to thaw in every order.
    offered = {claim.name for claim in (*family.claims(config), *family.claims_on_request(config))}
    results = solve(Selection(family, config, (*sorted(offered & {*paired}),)), quorate.Limits())
    compared, wrong = 0, []
    for result in results:
        name = result.title.partition(" of ")[0]
        if name not in paired or not result.verdict.startswith(("proved", "refuted")):
            continue
        answers = [
            family.what_if(Loaded(family, start, ""), steps_in(steps), detail=Detail.OUTCOMES)
            for start in starts
            for steps in paired[name]
        ]
        found = [a.steps for a in answers if any(violates(result, a.steps, o) for o in a.outcomes)]
        if (kind, name, result.verdict) == ("proxmox", AFTER_FREEZE, "refuted") and not found:
            # The property covers every allowed placement, and what-if only the current one.
            found = any(thaw_violates(family, moved) for moved in placements(config))
        is_complete = name not in NEED_MORE_STEPS and all(a.reason is None for a in answers)
        compared += is_complete
        if (is_complete and not found) if result.verdict == "refuted" else found:
            wrong.append((result.title, result.verdict, found))
    assert not wrong
    assert compared


def placements(config):
    rules = [rule for rule in config.node_rules if rule.strict and not rule.dropped]
    strict = {g: dict(rule.nodes) for rule in rules for g in rule.guests}
    for homes in product(*(strict.get(g.id, config.cluster.names) for g in config.guests)):
        if len({*homes}) == len(homes) or all(rule.dropped for rule in config.resource_rules):
            guests = (replace(g, node=n) for g, n in zip(config.guests, homes, strict=True))
            yield replace(config, guests=tuple(guests))


def thaw_violates(family, config):
    return any(
        outcome.violations
        for steps in scenarios(family.cluster_of(config).names)[AFTER_FREEZE]
        for outcome in family.what_if(Loaded(family, config, ""), steps_in(steps)).outcomes
    )


def assert_thaw(kind, config, *, runs_twice):
    family = family_named(kind)
    results = solve(Selection(family, config, (AFTER_FREEZE,)), quorate.Limits(processes=1))
    assert {r.verdict for r in results if r.is_claim} == {"refuted" if runs_twice else "proved"}
    assert thaw_violates(family, config) == runs_twice


@pytest.mark.slow
@pytest.mark.parametrize("has_room", [False, True])
def test_a_guest_runs_twice_only_if_another_node_may_take_it(has_room):
    nodes = clusters.cluster([1] * (3 + has_room))
    guests = [*map(configs.vm, (101, 102, 103), nodes.names, ["nas"] * 3)]
    strict = configs.prefers(101, strict=True, **dict.fromkeys(nodes.names[: 1 + has_room], 1))
    for parts in ([*guests, configs.apart(101, 102, 103)], [guests[0], strict]):
        assert_thaw("proxmox", configs.config(nodes, *parts), runs_twice=has_room)


@pytest.mark.slow
@pytest.mark.parametrize("has_room", [False, True])
def test_a_resource_runs_twice_only_if_another_node_may_take_it(tmp_path, has_room):
    text = """pcs cluster setup lab a b c --start
pcs property set stonith-enabled=false
pcs resource create db Dummy
pcs resource create web Dummy
pcs constraint location db avoids b c
pcs constraint colocation add web with db -INFINITY
"""
    text += "" if has_room else "pcs constraint location web avoids c"
    (tmp_path / "build.sh").write_text(text, encoding="utf-8")
    assert_thaw("pacemaker", quorate.load(tmp_path / "build.sh").config, runs_twice=has_room)
