"""Who resets itself and where guests go after given steps."""

import json

import pytest

from quorate.checker.family import Loaded
from quorate.checker.faults import steps_in
from quorate.errors import InputError
from quorate.families.proxmox.config import Replication
from quorate.families.proxmox.family import Proxmox
from quorate.families.proxmox.what_if.simulation import Simulator
from tests.families.corosync.clusters import cluster
from tests.families.proxmox.configs import apart, config, prefers, together, vm


def answer(config, steps):
    family = Proxmox()
    return family.what_if(Loaded(family, config, "pve"), steps_in(steps.split("; ")))


def ends(config, steps):
    """Each set of nodes that reset themselves, with a place of vm:1 or else its state."""
    result = answer(config, steps)
    assert json.dumps(result.to_json())
    assert all(outcome.picture() for outcome in result.outcomes)
    return {
        ("".join(outcome.data["reset"]), "".join(fate["runs_on"]) or fate["state"])
        for outcome in result.outcomes
        for fate in outcome.data["guests"]["vm:1"]
    }


ONE = vm(1, "a")
TIED = vm(1, "a", tied_by=("hostpci0",))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("config", "steps", "expected"),
    [
        (
            config(3, ONE, vm(2, "a"), together(1, 2)),
            "maintenance a; end-maintenance a",
            {("", "b"), ("", "c")},
        ),
        (config(3, vm(1, "a", held_by=("usb0",))), "maintenance a", {("", "a")}),
        (config(3, vm(1, "a", held_by=("usb0",))), "crash a", {("", "b"), ("", "c")}),
        (config(3, vm(1, "a", rebalanced=True)), "crash c", {("", "a"), ("", "b")}),
        (config(2, ONE), "shutdown b", {("a", "started")}),
        (config(2, ONE), "crash a", {("", "started")}),
        (config(2, ONE), "reboot b", {("", "a"), ("a", "a")}),
        (
            config(2, ONE, vm(2, "b", state="stopped")),
            "crash a",
            {("", "started"), ("b", "started")},
        ),
        (config(2, ONE, disarmed=True), "crash b", {("", "a")}),
        (config(3, ONE), "isolate a", {("a", "b"), ("a", "c")}),
        (config(3, ONE), "maintenance a; maintenance b; shutdown a,b", {("c", "started")}),
        (config(3, ONE), "maintenance a; end-maintenance a", {("", "a")}),
        (config(3, ONE), "crash a; isolate b", {("b", "started"), ("c", "started")}),
        (
            config(3, ONE, vm(2, "a")),
            "crash a; isolate b",
            {("b", "started"), ("c", "started"), ("bc", "started")},
        ),
        (config(3, ONE, prefers(1, a=2, b=1)), "crash a; start a", {("", "a")}),
        (
            config(3, vm(1, "a", failback=False), prefers(1, a=2, b=1)),
            "crash a; start a",
            {("", "b")},
        ),
        (config(3, ONE, vm(2, "b"), apart(1, 2)), "crash a", {("", "c")}),
        (config(3, ONE, vm(2, "b"), vm(3, "c"), apart(1, 2, 3)), "crash a", {("", "recovery")}),
        (config(3, ONE, vm(2, "a"), together(1, 2), prefers(2, a=0, c=0)), "crash a", {("", "c")}),
        (config(3, ONE, shutdown_policy="freeze"), "shutdown a", {("", "freeze")}),
        (config(3, ONE, shutdown_policy="freeze"), "shutdown a; start a", {("", "a")}),
        (config(3, ONE), "reboot a", {("", "a")}),
        (config(3, ONE, shutdown_policy="failover"), "reboot a", {("", "a"), ("", "b"), ("", "c")}),
        (config(3, ONE, shutdown_policy="migrate"), "shutdown a", {("", "b"), ("", "c")}),
        (config(3, ONE, shutdown_policy="migrate"), "shutdown a; start a", {("", "a")}),
        (config(3, TIED, shutdown_policy="migrate"), "shutdown a", {("", "a")}),
        (config(3, TIED), "crash a", {("", "error")}),
        (config(cluster(2, two_node=True), ONE), "split a b", {("", "ab")}),
        (config(2, ONE), "crash a; force b", {("", "b")}),
    ],
)
def test_steps_end_as_the_rules_say(config, steps, expected):
    assert ends(config, steps) == expected


def test_a_choice_that_can_leave_a_guest_down_is_an_outcome_of_its_own(golden):
    guests = ONE, vm(2, "a"), vm(3, "a", state=None)
    result = answer(config(3, *guests, together(1, 2)), "crash a")
    assert result.certain
    assert "vm:3: outside HA: stopped with a" in "\n".join(result.lines())

    result = answer(
        config(3, vm(1, "a", "zfs"), replications=(Replication("vm:1", "c"),)), "crash a"
    )
    golden(result.depends_on)
    golden([outcome.details[0][1][:19] for outcome in result.outcomes])


def test_two_guests_that_begin_on_one_node_against_a_rule_may_both_leave_it():
    simulator = Simulator(config(3, ONE, vm(2, "a"), apart(1, 2)))
    (course,) = simulator.run([])
    fates = (simulator.statuses(course.stages[0], guest) for guest in ("vm:1", "vm:2"))
    places = {first.node + second.node for first, second in zip(*fates, strict=True)}
    assert places == {"ab", "ac", "ba", "ca", "bc", "cb"}


def test_a_step_after_a_split_brain_is_unknown():
    assert (
        "two HA managers"
        in answer(config(cluster(2, two_node=True), ONE), "split a b; heal").reason
    )


@pytest.mark.parametrize(
    ("steps", "reason"),
    [
        ("maintenanse a", "did you mean 'maintenance'"),
        ("maintenance", "a name is missing"),
        ("maintenance x", "not a node"),
        ("end-maintenance a", "changes nothing"),
        ("crash a; reboot a", "step 2, 'reboot a': a is down"),
        ("isolate a; maintenance a", "a is not quorate"),
    ],
)
def test_an_impossible_step_is_refused(steps, reason):
    with pytest.raises(InputError, match=reason):
        answer(config(3, ONE), steps)


@pytest.mark.slow
@pytest.mark.parametrize("step", ["shutdown a", "reboot a"])
def test_a_shutdown_in_maintenance_mode_says_that_it_waits(step):
    for guest in (TIED, ONE):
        outcomes = answer(config(3, guest), f"maintenance a; {step}").outcomes
        assert {"shutdown of a waits" in o.summary for o in outcomes} == {guest is TIED}


@pytest.mark.slow
def test_a_shutdown_that_waits_is_not_forgotten():
    pinned = config(4, ONE, prefers(1, strict=True, a=0, b=0))
    steps = "maintenance b; maintenance a; shutdown a"
    for node in "ab":
        assert "had to wait" in answer(pinned, f"{steps}; end-maintenance {node}").reason
    assert "waits" in answer(pinned, f"{steps}; crash c").outcomes[0].summary
    assert "waits" not in answer(pinned, f"{steps}; crash a").outcomes[0].summary
