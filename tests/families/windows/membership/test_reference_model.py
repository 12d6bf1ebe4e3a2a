"""The interpreter of the model compared with the simple reference, state by state: guards and
results."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import lru_cache
from itertools import product
from typing import Any

import pytest
import z3
from hypothesis import given, strategies as st

from quorate.families.windows.membership.assumptions import FAULTS, Assumptions
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.system import Action, ActionKind, Bits, Boolean, Enumeration, Single, Value, Variable
from quorate.system.evaluate import evaluator
from tests.corpus.random_clusters import assumptions, clusters
from tests.families.windows.membership.plain_membership import Plain, PlainMembership
from tests.sweeping import examples

pytestmark = pytest.mark.slow

LONGEST = 14


@examples(20)
@given(
    clusters(sizes=(1, 2, 3, 3, 4)),
    assumptions(),
    st.integers(0, 3),
    st.lists(st.tuples(st.integers(0, 10**6), st.integers(0, 10**6)), max_size=LONGEST),
)
def test_the_model_agrees_with_the_reference_model(cluster, assumed, first_holder, picks):
    """In every state of a random run, one action is tried with all of its inputs."""
    model, reference = Membership(cluster, assumed), PlainMembership(cluster, assumed)
    assert {(a.label, a.about) for a in model.system.actions} == reference.events()
    witness = cluster.witness
    holder = witness.reached_by[first_holder % len(witness.reached_by)] if witness else None
    now = reference.first(holder)
    state = written(model, now)
    assert evaluator([z3.And(*model.system.full_initial)], model.system.definitions)(state) == (
        True,
    )
    compiled = {action.name: Compiled(model, action) for action in model.system.actions}
    for which, choice in picks:
        for action in in_some_order(model.system.actions, which):
            possible = list(compiled[action.name].agreed(reference, state, now))
            if possible:
                break
        else:
            return
        state, now = possible[choice % len(possible)]


@examples(20)
@given(clusters(sizes=(1, 2, 3)))
def test_a_run_starts_with_any_holder_who_has_a_cable_and_no_other(cluster):
    model, reference = Membership(cluster, Assumptions()), PlainMembership(cluster, Assumptions())
    initial = evaluator([z3.And(*model.system.full_initial)], model.system.definitions)
    for holder in (None, *cluster.node_names):
        if holder is not None and cluster.witness is None:
            continue
        (starts,) = initial(written(model, reference.first(holder)))
        assert starts == (holder in reference.cabled if cluster.witness else holder is None)


def in_some_order(actions: Sequence[Action], which: int) -> list[Action]:
    """Starts anywhere. If `which` is odd, actions that are no faults come first, since after a few
    faults nothing else can happen."""
    turned = [actions[(which // 2 + turn) % len(actions)] for turn in range(len(actions))]
    return sorted(turned, key=lambda a: a.kind is ActionKind.FAULT) if which % 2 else turned


class Compiled:
    """An action of the model as Python functions."""

    def __init__(self, model: Membership, action: Action) -> None:
        self.model, self.action = model, action
        definitions = model.system.definitions
        self.may = evaluator([z3.And(*action.full_guard)], definitions)
        self.then = evaluator(list(action.updates.values()), definitions)

    def agreed(
        self, reference: PlainMembership, state: Mapping[str, Value], now: Plain
    ) -> Iterator[tuple[Mapping[str, Value], Plain]]:
        """The states after the action, for all possible inputs. Fails if the reference
        disagrees."""
        inputs = self.action.inputs
        for values in product(*(variable.sort.values() for variable in inputs)):
            chosen = {v.name: value for v, value in zip(inputs, values, strict=True)}
            told = arguments(inputs, values)
            expected = reference.step(now, self.action.label, self.action.about, **told)
            (possible,) = self.may({**state, **chosen})
            assert possible == (expected is not None), (self.action.name, told, now)
            if expected is None:
                continue
            results = self.then({**state, **chosen})
            after = {**state, **dict(zip(self.action.updates, results, strict=True))}
            assert after == written(self.model, expected), (self.action.name, told, now)
            yield after, expected


def arguments(inputs, values) -> dict[str, Any]:
    """The inputs of an action as keyword arguments of the reference."""
    return {
        "partition" if variable.name == "island" else variable.name: _argument(variable, value)
        for variable, value in zip(inputs, values, strict=True)
    }


def _argument(variable: Variable, value: Value) -> Any:
    """An input in the words of the reference."""
    match variable.sort:
        case Single(names):
            return next((name for bit, name in enumerate(names) if value >> bit & 1), None)
        case Bits(names):
            return frozenset(name for bit, name in enumerate(names) if value >> bit & 1)
        case Boolean():
            return bool(value)
        case Enumeration(names) if variable.name == "island":
            assert len(names) in (2, 3)
            return value
        case Enumeration(names):
            return names[value]
    raise AssertionError(variable)


@lru_cache(maxsize=1)
def with_static_votes(model: Membership) -> Membership:
    """The same model with static votes, which has variables that every reference knows. It is
    cached, since each state of a run is written in them."""
    return replace(model, cluster=replace(model.cluster, dynamic_quorum=False))


def written(model: Membership, now: Plain) -> dict[str, Value]:
    """The reference's situation in the variables of the model."""
    names = model.cluster.node_names

    def bits(members: Any) -> int:
        return sum(1 << names.index(name) for name in members)

    state: dict[str, Value] = {"up": bits(now.up), "current": bits(now.current)}
    for name in names:
        state[f"reach.{name}"] = bits(other for other in names if now.linked(name, other))
    for number, partition in enumerate(now.partitions, 1):
        state[f"island.{number}"] = bits(partition)
    if model.assumptions.force:
        state |= {f"forced.{number}": forced for number, forced in enumerate(now.forced, 1)}
        state["authoritative"] = bits(now.authoritative)
        state["prevented"] = bits(now.prevented)
    else:
        assert not any(now.forced)
    if model.cluster.witness is not None:
        state["witness.up"] = now.witness_up
        state["witness.paths"] = bits(now.paths)
        state["witness.holder"] = bits([now.holder] if now.holder is not None else [])
        state["witness.current"] = now.witness_current
    if ActionLabel.ISOLATION in dict(now.spent):
        state["cut_off"] = bits(now.isolated)
    state |= {f"spent.{FAULTS[fault].budget}": (1 << count) - 1 for fault, count in now.spent}
    assert state.keys() == model.system.variable.keys()
    return state
