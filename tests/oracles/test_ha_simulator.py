"""The reader and the model of Proxmox VE agree with the HA manager's own code."""

import os
import random

import pytest

import quorate
from quorate.families.kit.names import StepError
from quorate.families.kit.steps import Undecided
from quorate.families.proxmox.config import NodeRule
from quorate.families.proxmox.readers import ha
from quorate.families.proxmox.readers.syntax import File, Report
from quorate.families.proxmox.what_if.simulation import GuestStatus, Simulator
from tests.oracles import ha_simulator
from tests.oracles.ha_simulator import Setup, simulate

pytestmark = pytest.mark.skipif(bool(ha_simulator.missing()), reason=ha_simulator.missing())

NODES = ("oak", "pine", "yew", "fir", "larch")


def some(draw, options, least, most):
    return draw.sample([*options], draw.randint(least, min(most, len(options))))


def node_list(draw, nodes):
    has_priorities = draw.random() < 0.4
    chosen = some(draw, nodes, 1, 4)
    return ",".join(f"{node}:{draw.randint(0, 2)}" if has_priorities else node for node in chosen)


def random_rule(draw, name, nodes, guests):
    if draw.random() < 0.4:
        lines = [f"node-affinity: {name}", f"nodes {node_list(draw, nodes)}"]
        lines += [f"strict {draw.randint(0, 1)}", f"resources {','.join(some(draw, guests, 1, 2))}"]
    else:
        lines = [f"resource-affinity: {name}", f"affinity {draw.choice(['positive', 'negative'])}"]
        count = draw.choice([1, 2, 2, 2, 2, 2, 2, 2, 3, 3, 4])
        lines += [f"resources {','.join(draw.sample(guests, min(count, len(guests))))}"]
    return "\n\t".join(lines) + "\n\n"


def add_group(draw, setup, name, guests):
    setup.groups += f"group: {name}\n\tnodes {node_list(draw, setup.nodes)}\n"
    setup.groups += f"\trestricted {draw.randint(0, 1)}\n\tnofailback {draw.randint(0, 1)}\n\n"
    for guest in guests:
        setup.guests[guest]["group"] = name


def dropped_by_quorate(config):
    return {
        f"ha-group-{rule.name}" if getattr(rule, "is_group", False) else rule.name
        for rule in (*config.node_rules, *config.resource_rules)
        if rule.dropped
    }


@pytest.mark.parametrize("seed", range(4))
def test_the_same_rules_are_dropped(tmp_path, seed):
    """Rules that share no guest do not affect each other, so one run tries 100 sets of them."""
    draw = random.Random(seed)
    setup = Setup(NODES[: 3 + seed % 2], {})
    for number in range(10, 110):
        guests = [f"{draw.choice(['vm', 'ct'])}:{number}{digit}" for digit in range(6)]
        setup.guests |= {guest: {"node": "oak", "state": "ignored"} for guest in guests[:5]}
        for index in range(draw.randint(1, 4)):
            rule = random_rule(draw, f"r{number}-{index}", NODES, guests)
            setup.rules += rule.replace("\n", f"\n\tdisable {index % 2}\n", draw.random() < 0.1)
        if draw.random() < 0.3:
            add_group(draw, setup, f"g{number}", guests[:2])
        elif draw.random() < 0.2:
            setup.guests[guests[0]]["group"] = f"missing{number}"
    config = setup.load(tmp_path / "pve").config
    dropped = dropped_by_quorate(config)
    assert dropped == simulate(setup, [], tmp_path / "run").dropped
    assert 50 < len(dropped) < len(config.node_rules + config.resource_rules) - 50


def mistyped(draw, text):
    lines = text.split("\n")
    for _ in range(draw.randint(1, 3)):
        at = draw.randrange(len(lines))
        line = lines[at]
        lines[at : at + 1] = draw.choice(
            [
                [],
                [line, line.replace("1", "0").replace("started", "stopped")],
                [line, draw.choice(["", " ", "\t", "# note", " # note"])],
                [line.strip()],
                [f" {line}"],
                [line + draw.choice([" ", " # why", ",", ";", ":", ":1", "x", " 1", "0"])],
                [line.upper()],
                [line.rpartition(" ")[0]],
                [line.replace(" ", draw.choice(["", "  ", "\t", ": ", "=", " -", " +"]))],
                [line.replace(",", draw.choice([" ", ";", ", ", ",,", ""]))],
                [line.replace("1", draw.choice(["yes", "01", "2", "0"]))],
            ]
        )
    return "\n".join(lines)


def test_mistyped_resources_are_read_as_the_manager_reads_them():
    draw = random.Random(1)
    text = "vm: 101\n\tstate started\n\tmax_restart 1\n\nct: 100\n\tfailback 1\n\tgroup east1\n"
    texts = [mistyped(draw, text) for _ in range(1000)]
    for text, theirs in zip(texts, ha_simulator.parse("Resources", texts), strict=True):
        ours = {
            guest: {"type": section.type}
            | {k: v if k in {"state", "group"} else int(v) for k, v in section.values.items()}
            for guest, section in ha.read_resources(File("", text), Report()).items()
        }
        assert ours == theirs, text


def test_mistyped_rules_are_read_as_the_manager_reads_them():
    draw = random.Random(2)
    text = (
        "node-affinity: r1\n\tnodes oak:1,yew\n\tresources vm:100\n\tstrict 1\n\n"
        "resource-affinity: r0\n\taffinity positive\n\tresources vm:101,ct:300\n"
    )
    texts = [mistyped(draw, text) for _ in range(1000)]
    for text, sections in zip(texts, ha_simulator.parse("Rules", texts), strict=True):
        ours = {
            rule.name: (set(rule.guests), dict(rule.nodes), rule.strict)
            if isinstance(rule, NodeRule)
            else (set(rule.guests), {}, rule.together)
            for rule in ha.read_rules(File("", text), {}, {}, Report())
        }
        theirs = {
            name: (
                set(rule["resources"]),
                {node: values["priority"] for node, values in rule.get("nodes", {}).items()},
                bool(rule.get("strict")) or rule.get("affinity") == "positive",
            )
            for name, rule in sections.items()
            if rule
        }
        assert ours == theirs, text


def random_setup(draw):
    nodes = NODES[: draw.choice([2, 3, 3, 3, 4, 4, 5])]
    setup = Setup(nodes, {})
    setup.policy = draw.choice(["conditional", "freeze", "failover", "migrate"])
    for number in range(100, 100 + draw.randint(2, 4)):
        setup.guests[f"{draw.choice(['vm', 'vm', 'ct'])}:{number}"] = {
            "node": draw.choice(nodes),
            "state": draw.choice(["started"] * 9 + ["stopped", "disabled", "ignored"]),
            "failback": draw.choice([0, 1, 1]),
        }
    for index in range(draw.choice([0, 1, 1, 2, 2, 3])):
        setup.rules += random_rule(draw, f"rule{index}", nodes, [*setup.guests])
    if draw.random() < 0.25:
        add_group(draw, setup, "group", some(draw, setup.guests, 1, 2))
    return setup


def random_steps(draw, setup, model):
    """Steps that are possible however the earlier ones end, and the courses of the model. The
    simulator reconnects a node that it switches on, and takes commands only from a quorate one."""
    homes = [settings["node"] for settings in setup.guests.values()]
    steps, texts, isolated, courses = [], [], [], model.run([])
    length = draw.choice([1, 2, 2, 3, 4])
    for _ in range(40):
        word = draw.choice(["crash", "start", "isolate", *ha_simulator.COMMANDS])
        nodes = {draw.choice([*setup.nodes, *homes])}
        if word in {"crash", "isolate"} and draw.random() < 0.2:
            nodes.add(draw.choice(setup.nodes))
        if length == 1:
            word, nodes = "crash", homes[:1]
        is_refused = word != "crash" and set(isolated) & set(nodes)
        nodes = isolated if word == "heal" else sorted(nodes)
        if len(steps) == length or is_refused or not nodes or (word == "isolate" and nodes[1:]):
            continue
        text = "heal" if word == "heal" else f"{word} {','.join(nodes)}"
        try:
            courses = model.run([*texts, text])
        except StepError:
            continue
        steps, texts = [*steps, (word, nodes)], [*texts, text]
        isolated = {"heal": [], "isolate": [*isolated, *nodes]}.get(word, isolated)
    return steps, courses


def verdict(folder, claim):
    (result,) = quorate.check(folder, claims=[claim], limits=quorate.Limits(300, 1)).results
    return result.verdict


def broken_claims(config, steps, outcome):
    """The claims that this run of the simulator refutes."""
    started = {guest.id for guest in config.guests if guest.state == "started"}
    if len(steps) == 1 and steps[0][0] == "crash" and len(steps[0][1]) == 1:
        down = (guest for guest in sorted(started) if not outcome.fates[guest][2])
        yield from (f"comes-back-after-crash of {guest}" for guest in down)
    for rule in config.resource_rules:
        homes = ([node for guest, node in pairs if guest in rule.guests] for pairs in outcome.ever)
        if not rule.together and any(len(set(nodes)) < len(nodes) for nodes in homes):
            yield f"never-together of {rule.name}"


@pytest.mark.parametrize("seed", range(int(os.environ.get("QUORATE_PVE_SCENARIOS", "60"))))
def test_resets_and_placement_are_an_outcome_of_the_model(tmp_path, seed):
    draw = random.Random(seed)
    setup = random_setup(draw)
    config = setup.load(tmp_path / "pve").config
    if config.unmodelled:
        pytest.skip(config.unmodelled[0].reason)
    model = Simulator(config, boots_after_reset=False)
    try:
        steps, courses = random_steps(draw, setup, model)
    except Undecided as reason:
        pytest.skip(str(reason))
    outcome = simulate(setup, steps, tmp_path / "run")
    fates = {
        guest: GuestStatus(node, state, frozenset(nodes))
        for guest, (node, state, nodes) in outcome.fates.items()
        if guest in model.guests
    }
    case = f"{setup}\n{steps}\n{outcome.resets}\n{fates}"
    assert dropped_by_quorate(config) == outcome.dropped, case
    courses = [c for c in courses if [stage.reset for stage in c.stages] == outcome.resets]
    assert courses, case
    assert fates.keys() == model.guests.keys(), case
    assert any(model.allows(course, fates) for course in courses), case
    for claim in broken_claims(config, steps, outcome):
        assert verdict(tmp_path / "pve", claim) == "refuted", f"{claim}\n{case}"


DATABASES = {f"vm:10{n}": {"node": node, "state": "started"} for n, node in enumerate(NODES[:3])}
APART = "resource-affinity: apart\n\taffinity negative\n\tresources vm:100,vm:101,vm:102\n\n"
RANKED = "node-affinity: home\n\tnodes oak:2,pine:1\n\tresources vm:100\n"


@pytest.mark.parametrize(
    ("rules", "broken", "proved"),
    [
        (APART, "comes-back-after-crash of vm:100", "never-together of apart"),
        (APART + RANKED, "never-together of apart", "comes-back-after-crash of vm:100"),
    ],
    ids=["kept", "dropped"],
)
def test_a_negative_rule_keeps_a_guest_down_unless_it_is_dropped(tmp_path, rules, broken, proved):
    setup, steps = Setup(NODES[:3], DATABASES, rules), [("crash", ["oak"])]
    config = setup.load(tmp_path / "pve").config
    assert [*broken_claims(config, steps, simulate(setup, steps, tmp_path / "run"))] == [broken]
    assert verdict(tmp_path / "pve", broken) == "refuted"
    # A proof states the condition that the dropped rules are not needed.
    expected = "proved on condition" if dropped_by_quorate(config) else "proved"
    assert verdict(tmp_path / "pve", proved) == expected


@pytest.mark.parametrize(
    "rules",
    [
        "",
        "node-affinity: home\n\tnodes yew,oak\n\tresources vm:100\n",
        "node-affinity: home\n\tnodes yew\n\tresources vm:100\n",
    ],
    ids=["free", "two nodes", "one node"],
)
def test_partners_return_from_maintenance_only_if_a_rule_draws_them(tmp_path, rules):
    guests = {f"vm:10{n}": {"node": "yew", "state": "started"} for n in range(2)}
    pair = "resource-affinity: pair\n\taffinity positive\n\tresources vm:100,vm:101\n\n"
    setup = Setup(NODES[:3], guests, pair + rules)
    steps = [("maintenance", ["yew"]), ("end-maintenance", ["yew"])]
    outcome = simulate(setup, steps, tmp_path / "run")
    fates = {
        g: GuestStatus(n, state, frozenset(runs)) for g, (n, state, runs) in outcome.fates.items()
    }
    model = Simulator(setup.load(tmp_path / "pve").config)
    (course,) = model.run(["maintenance yew", "end-maintenance yew"])
    assert model.allows(course, fates)
    assert (fates["vm:100"].node == "yew") == rules.endswith("yew\n\tresources vm:100\n")


def test_a_wrong_priority_is_noticed(tmp_path):
    outcome = simulate(Setup(NODES[:3], DATABASES, RANKED), [("crash", ["oak"])], tmp_path / "run")
    fates = {
        g: GuestStatus(n, state, frozenset(runs)) for g, (n, state, runs) in outcome.fates.items()
    }
    for rules, is_allowed in (RANKED, True), (RANKED.replace("pine", "yew"), False):
        model = Simulator(Setup(NODES[:3], DATABASES, rules).load(tmp_path / "pve").config)
        assert any(model.allows(course, fates) for course in model.run(["crash oak"])) == is_allowed
