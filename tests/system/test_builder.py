"""The builder of actions."""

import pytest

from quorate.system import Action, ActionKind, ActionLabel, Integer, Variable
from quorate.system.builder import ActionBuilder

LEFT, RIGHT, AMOUNT = (Variable(name, Integer()) for name in ("left", "right", "amount"))


class Label(ActionLabel):
    MOVE = "move"


@pytest.fixture
def step():
    return ActionBuilder("move", ActionKind.CLUSTER)


def test_statements_become_the_parts_of_an_action_in_their_order():
    step = ActionBuilder(Label.MOVE, ActionKind.CLUSTER, about="coins")
    amount = step.choose(AMOUNT, subject=True)
    step.require(amount > 0, amount <= LEFT.term)
    step[RIGHT] = RIGHT.term + amount
    step.assign({LEFT: LEFT.term - amount})
    step.suggest(AMOUNT, LEFT.term)
    assert step.build() == Action.of(
        Label.MOVE,
        ActionKind.CLUSTER,
        guard=(amount > 0, amount <= LEFT.term),
        updates={"right": RIGHT.term + amount, "left": LEFT.term - amount},
        inputs=(AMOUNT,),
        subject="amount",
        choices={"amount": LEFT.term},
        about="coins",
    )
    assert list(step.build().updates) == ["right", "left"]


def test_a_second_assignment_is_refused_and_an_override_is_not(step):
    step[LEFT] = RIGHT.term
    with pytest.raises(ValueError, match="'move' assigns 'left' twice"):
        step.assign({LEFT: AMOUNT.term})
    step.override(LEFT, step.after(LEFT) + 1)
    assert step.build().updates["left"].eq(RIGHT.term + 1)


def test_a_variable_without_an_assignment_keeps_its_value(step):
    assert not step.assigns(LEFT)
    assert step.after(LEFT).eq(LEFT.term)


def test_an_input_twice_and_a_second_subject_are_refused(step):
    step.choose(AMOUNT, subject=True)
    with pytest.raises(ValueError, match="chooses 'amount' twice"):
        step.choose(AMOUNT)
    with pytest.raises(ValueError, match="two subjects"):
        step.choose(LEFT, subject=True)


def test_later_statements_do_not_change_a_built_action(step):
    action = step.build()
    step[LEFT] = RIGHT.term
    step.require(LEFT.term > 0)
    assert (action.guard, action.updates) == ((), {})
