"""Two systems match only if nothing but their names differs."""

from dataclasses import replace

import pytest
import z3

from quorate.system import Action, ActionKind, Always, Ceases, EachStep, System, Variable
from quorate.system.definitions import Definition
from quorate.system.renaming import Renaming
from quorate.system.variables import Boolean, Enumeration


def lamps(first, second, action="switch", colours=("red", "green", "blue")):
    a, b = Variable(first, Boolean()), Variable(second, Boolean())
    colour = Variable("colour", Enumeration(colours))
    flipped = Definition("flipped", Variable("x", Boolean()), Boolean(), z3.Not(z3.Bool("x")))
    switch = Action(action, ActionKind.CLUSTER, (a.term,), {second: flipped(b.term)}, (colour,))
    fail = Action("fail", ActionKind.FAULT, (), {first: z3.BoolVal(False)})
    return System(first, (a, b), (a.term,), (switch, fail), definitions=(flipped,))


def with_switch(**changes):
    system = lamps("a", "b")
    return replace(system, actions=(replace(system.actions[0], **changes), system.actions[1]))


@pytest.mark.parametrize("names", [("a", "b"), ("x", "y"), ("b", "a")])
def test_names_do_not_matter(names):
    renamed = lamps(*names, action="toggle", colours=("r", "g", "b"))
    assert Renaming(lamps("a", "b"), renamed).systems_match


OTHERS = {
    "start": lambda: replace(lamps("a", "b"), initial=(z3.Bool("b"),)),
    "guard": lambda: with_switch(guard=(z3.Bool("b"),)),
    "no guard": lambda: with_switch(guard=()),
    "updated variable": lambda: with_switch(updates={"a": lamps("a", "b").actions[0].updates["b"]}),
    "kind of action": lambda: with_switch(kind=ActionKind.FAULT),
    "values of an input": lambda: lamps("a", "b", colours=("r", "g", "b", "white")),
    "definition": lambda: replace(
        lamps("a", "b"), definitions=(replace(lamps("a", "b").definitions[0], body=z3.Bool("x")),)
    ),
}


@pytest.mark.parametrize("difference", OTHERS)
def test_any_other_difference_does(difference):
    assert not Renaming(lamps("a", "b"), OTHERS[difference]()).systems_match


def test_properties_are_renamed_with_their_system():
    renaming = Renaming(lamps("a", "b"), lamps("b", "a", action="toggle"))
    assert renaming.matches(Always("on", z3.Bool("a")), Always("lit", z3.Bool("b")))
    assert not renaming.matches(Always("on", z3.Bool("a")), Always("on", z3.Bool("a")))
    stays_on = EachStep("stays", {"switch": z3.Bool("a'")})
    assert renaming.matches(stays_on, EachStep("stays", {"toggle": z3.Bool("b'")}))
    assert not renaming.matches(stays_on, EachStep("stays", {"fail": z3.Bool("b'")}))
    ends = Ceases("ends", ("switch", "fail"), ("switch",), ())
    assert not renaming.matches(ends, Ceases("ends", ("toggle", "fail"), ("fail",), ()))
