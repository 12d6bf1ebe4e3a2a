"""The faults that the map reads from the states of a counterexample."""

import pytest

from quorate.checker.faults import Step
from quorate.checker.layout import ClusterState, Layout, PartState, PlacedNode
from quorate.drawing.looks import Look
from quorate.report.html.replays import faults_between, on_map

LAYOUT = Layout([*map(PlacedNode, "abc", ("east", "east", "west"))], ["east", "west"])


def state(sides):
    """In "a|c", the nodes a and c cannot reach each other, and b is down."""
    nodes = dict.fromkeys("abc", PartState(Look.DOWN, ""))
    for side in sides.split("|"):
        nodes |= dict.fromkeys(side, PartState(Look.ACTIVE, "", reaches=frozenset(side)))
    return ClusterState(nodes)


@pytest.mark.parametrize(
    ("trace", "steps"),
    [
        ("abc bc c", ["crash a", "crash b"]),
        ("abc c", ["lose-site east"]),
        ("abc ab", ["crash c"]),
        ("abc ab|c ab|c", ["split east"]),
        ("abc a|bc a|c", ["split a", "crash b"]),
        ("abc bc abc ac", []),
        ("abc a|bc abc ac", []),
    ],
)
def test_faults_are_repeated_unless_a_recovery_lies_between_them(trace, steps):
    faults = faults_between([*map(state, trace.split())], LAYOUT)
    assert [fault.step for fault in on_map(faults, LAYOUT)] == steps


def test_no_fault_is_repeated_without_the_others():
    assert on_map([Step.of("crash", "a"), Step.of("force", "b")], LAYOUT) == ()
