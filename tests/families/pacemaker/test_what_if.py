"""`what-if` runs the actions of the specs of fencing."""

from dataclasses import replace

import pytest

from quorate.families.corosync.steps import read_steps
from quorate.families.kit.cluster import Now
from quorate.families.pacemaker.family import Pacemaker
from quorate.families.pacemaker.fencing.simulation import RaceTooLarge, endings
from quorate.families.pacemaker.what_if import what_if
from tests.families.pacemaker.test_claims import APP, text

PDU = "primitive pdu stonith:fence_apc"
IGNORE = "property no-quorum-policy=ignore"
DISKLESS = "property have-watchdog=true stonith-watchdog-timeout=10"


@pytest.fixture
def load(tmp_path):
    def loaded(nodes, *lines):
        (path := tmp_path / "lab.crm").write_text(text(nodes, APP, *lines), encoding="utf-8")
        return Pacemaker().read(path, None)

    return loaded


def left(answer):
    """For each outcome, the sides that may run resources, and after / the nodes that are off."""
    assert not answer.reason
    return sorted(
        f"{'|'.join(map(''.join, outcome.running))}/{''.join(outcome.data['fenced'])}"
        for outcome in answer.outcomes
    )


@pytest.mark.parametrize(
    ("nodes", "lines", "step", "expected"),
    [
        ("abc", [PDU], "split a b,c", ["bc/a"]),
        ("abc", [PDU], "shutdown a", ["bc/"]),
        ("abc", [PDU], "crash a,b", ["/"]),
        ("abc", [DISKLESS], "isolate a", ["bc/a"]),
        ("abc", [DISKLESS], "crash a", ["bc/a"]),
        ("ab", [DISKLESS], "crash a", ["/b"]),
        ("ab", [f"{PDU} params pcmk_delay_max=9"], "split a b", ["/ab", "a/b", "b/a"]),
        ("ab", [PDU, "location l pdu -inf: a"], "split a b", ["b/a"]),
        ("ab", ["primitive f stonith:fence_dummy"], "split a b", ["a|b/"]),
    ],
)
def test_every_order_of_fencing_is_an_outcome(load, nodes, lines, step, expected):
    assert left(what_if(load(nodes, *lines), [step], now=False)) == expected


def after_split(loaded, step):
    (split,) = read_steps([step], loaded.config.corosync)
    ends = endings(loaded.config, split.after, [], frozenset())
    return sorted("".join(sorted(node for ring in end.rings for node in ring)) for end in ends)


def test_a_race_of_three_nodes_can_leave_any_part_of_one_side(load):
    assert after_split(load("abc", PDU, IGNORE), "split a b,c") == ["", "a", "b", "bc", "c"]
    delayed = f"{PDU} params pcmk_delay_base=a:9"
    assert after_split(load("abc", delayed, IGNORE), "split a b,c") == ["a"]


def test_a_split_of_three_nodes_that_ignore_quorum_is_unknown(load):
    assert "idle node" in what_if(load("abc", PDU, IGNORE), ["split a b,c"], now=False).reason


def test_a_priority_can_outweigh_a_fixed_delay(load):
    lines = (f"{PDU} params pcmk_delay_base=a:5", "primitive db Dummy meta priority=1")
    loaded = load("ab", *lines, "property priority-fencing-delay=30")
    assert left(what_if(loaded, ["split a b"], now=False)) == ["a/b", "b/a"]


def test_a_device_that_may_switch_another_machine_leaves_a_crash_unknown(load):
    loaded = load("abc", f"{PDU} params plug=c")
    assert "wrong machine" in what_if(loaded, ["crash a"], now=False).reason
    assert left(what_if(loaded, ["shutdown a"], now=False)) == ["bc/"]


def test_32_nodes_are_followed_unless_many_can_fence_each_other(load):
    names = [f"n{number}" for number in range(32)]
    step = f"split {','.join(names[:15])} {','.join(names[15:])}"
    (outcome,) = what_if(load(names, PDU), [step], now=False).outcomes
    assert outcome.data["fenced"] == sorted(names[:15])
    with pytest.raises(RaceTooLarge):
        after_split(load(names, PDU, IGNORE), step)


@pytest.mark.parametrize(
    ("down", "steps", "expected"),
    [((), [], "abc/"), (("a",), [], "bc/a"), (("a",), ["crash b"], "/a")],
)
def test_now_starts_with_the_nodes_of_the_status_down(load, down, steps, expected):
    loaded = load("abc", PDU)
    config = replace(loaded.config, corosync=replace(loaded.config.corosync, now=Now(down)))
    assert left(what_if(replace(loaded, config=config), steps, now=True)) == [expected]
