"""Among the shortest runs, a bounded search shows the one that is easiest to follow."""

import pytest
import z3

from quorate.engines import bmc
from quorate.evidence.replay import replay
from quorate.system import (
    Action,
    ActionKind,
    Always,
    Bits,
    Boolean,
    Enumeration,
    HoldsTo,
    Refuted,
    System,
    Variable,
)
from quorate.system.steps import possible_whenever

LIT = Variable("lit", Boolean())
SWITCH, LAMPS = Variable("switch", Boolean()), Variable("lamps", Bits(("a", "b")))
COLOUR = Variable("colour", Enumeration(("red", "green", "blue")))
ROOM = System(
    "room",
    (LIT,),
    (z3.Not(LIT.term),),
    (
        Action(
            "try",
            ActionKind.CLUSTER,
            (LAMPS.term != 0, COLOUR.term != 0),
            {"lit": z3.Or(SWITCH.term, LAMPS.term == 2)},
            (SWITCH, LAMPS, COLOUR),
        ),
    ),
)


def test_the_choices_of_a_run_are_the_least_that_break_the_claim():
    found = bmc.find_shortest(ROOM, Always("dark", z3.Not(LIT.term)), 3, lambda: 3600.0)
    assert isinstance(found, Refuted)
    (step,) = found.trace.steps
    assert step.inputs == {"switch": False, "lamps": 2, "colour": 1}
    replay(ROOM, found.trace, LIT.term)


HUNG = Variable("hung", Boolean())


def house(*kinds: ActionKind) -> System:
    """The lamp is lit by any first step followed by the switch."""
    idle = [Action(f"by {kind.value}", kind, (), {"hung": z3.BoolVal(True)}) for kind in kinds]
    switch = Action("switch", ActionKind.CLUSTER, (HUNG.term,), {"lit": z3.BoolVal(True)})
    dark = (z3.Not(LIT.term), z3.Not(HUNG.term))
    return System("house", (LIT, HUNG), dark, (*idle, switch))


def taken(system: System) -> list[str]:
    found = bmc.find_shortest(system, Always("dark", z3.Not(LIT.term)), 3, lambda: 3600.0)
    assert isinstance(found, Refuted)
    return [step.action for step in found.trace.steps]


def test_the_operator_does_nothing_that_need_not_be_done():
    both = house(ActionKind.OPERATOR, ActionKind.FAULT)
    assert taken(both) == ["by fault", "switch"]
    assert taken(house(ActionKind.OPERATOR)) == ["by operator", "switch"]


def test_a_run_has_as_few_faults_as_possible() -> None:
    assert taken(house(ActionKind.FAULT, ActionKind.REPAIR)) == ["by repair", "switch"]
    assert taken(house(ActionKind.FAULT)) == ["by fault", "switch"]


NODES = Variable("nodes", Bits(tuple("abcdef")))
"""Two sites of three nodes."""

SCATTERED, ALONE, SITE = 0b000101, 0b010000, 0b111000


@pytest.mark.parametrize("bits", [1, 500], ids=["small", "large"])
@pytest.mark.parametrize(
    ("lighting", "told"), [((SCATTERED, ALONE, SITE), ALONE), ((SCATTERED, SITE), SITE)]
)
def test_one_node_or_neighbours_are_preferred_to_scattered_nodes(
    bits: int, lighting: tuple[int, ...], told: int
) -> None:
    rest = Variable("rest", Bits(tuple(f"r{number}" for number in range(bits))))
    lit = z3.Or(*(NODES.term == nodes for nodes in lighting))
    cut = Action("cut", ActionKind.FAULT, (), {"lit": lit}, (NODES,))
    system = System("sites", (LIT, rest), (z3.Not(LIT.term), rest.term == 0), (cut,))
    found = bmc.find_shortest(system, Always("dark", z3.Not(LIT.term)), 3, lambda: 3600.0)
    assert isinstance(found, Refuted)
    assert [step.inputs for step in found.trace.steps] == [{"nodes": told}]


def test_a_run_starts_in_the_least_state_that_it_can():
    anywhere = System("any lamps", (LAMPS, COLOUR), (LAMPS.term != 0,), ())
    found = bmc.find_shortest(anywhere, Always("red", COLOUR.term == 0), 0, lambda: 3600.0)
    assert found.trace.initial == {"lamps": 1, "colour": 1}


def test_a_step_that_is_missing_is_found_whichever_input_it_has():
    wanted = z3.And(LAMPS.term != 0, COLOUR.term != 0)
    more = z3.Or(wanted, z3.And(LIT.term, LAMPS.term == 3, SWITCH.term))
    for condition, verdict in ((wanted, HoldsTo), (more, Refuted)):
        claim = possible_whenever("possible", ROOM, {"try": condition})
        assert isinstance(bmc.find_shortest(ROOM, claim, 1, lambda: 3600.0), verdict)
