"""Counterexamples to induction are small, satisfy the lemmas and are confirmed by CPython."""

from dataclasses import dataclass
from typing import Annotated

import jsonschema
import pytest

import quorate as q
from quorate.checker.deciding.any_size import INDUCTION, AnySizeModel, AnySizeProver
from quorate.checker.results import result_schema
from quorate.checker.specs.induction import StepFinder
from quorate.checker.specs.induction_report import describe
from quorate.spec.compiler import compile_spec
from quorate.spec.debugger import Debugger
from quorate.spec.instance import SpecInstance
from quorate.system.cpu_time import countdown

pytestmark = pytest.mark.slow


class Node(q.Sort):
    sizes = (3, q.ANY)


class Key(q.Sort):
    sizes = (3, q.ANY)


class Locks(q.Spec):
    locked: set[Key] = set()
    inside: dict[Key, set[Node]] = q.each(set())

    @q.action
    def enter(self, node: Node, key: Key):
        q.require(key not in self.locked)
        self.locked.add(key)
        self.inside[key].add(node)

    @q.always
    def alone(self, key: Key, a: Node, b: Node):
        return a == b or not {a, b} <= self.inside[key]


class Chain(q.Spec):
    a: int = 0
    b: int = 0
    c: int = 0

    @q.action
    def shift(self):
        self.a, self.b = self.b, self.c

    @q.always
    def small(self):
        return self.a < 100

    @q.each_step
    def rises(self, after):
        return after.a >= self.a


class WeakLemma(Chain):
    @q.lemma
    def next_is_small(self):
        return self.b < 50


class Inductive(WeakLemma):
    @q.lemma
    def last_is_zero(self):
        return self.c == 0


class Overflow(q.Spec):
    n: Annotated[int, q.Range(0, 3)] = 0
    last: int | None = None

    @q.action
    def add(self):
        q.require(self.last is not None and self.last < -4)
        self.n += 1


@dataclass(frozen=True)
class Grant:
    receiver: Node


class Grants(q.Network, messages=Grant):
    inside: set[Node] = set()

    @q.action
    def enter(self):
        self.inside.add(self.receive(Grant).receiver)

    @q.always
    def alone(self):
        return len(self.inside) <= 1


class Mutex(q.Spec):
    locked: bool = False
    inside: set[Node] = set()

    @q.process
    def run(self, me: Node):
        q.require(not self.locked)
        self.locked = True
        yield "ready"
        self.inside.add(me)

    @q.always
    def alone(self):
        return len(self.inside) <= 1


def failed_step(spec, name, **sizes):
    fixed = {sort: size for sort, size in sizes.items() if size is not q.ANY}
    step = StepFinder(compile_spec(SpecInstance(spec, sizes)), fixed, countdown(60)).find(name)
    if step is None:
        return None
    report = describe(step)
    jsonschema.validate(report.data, result_schema()["properties"]["counterexample_to_induction"])
    assert "possibly unreachable" in report.text
    assert "possibly unreachable" in report.picture()
    return report.data


def test_each_sort_has_the_fewest_members():
    assert failed_step(Locks, "alone", Node=q.ANY, Key=q.ANY)["sizes"] == {"Node": 2, "Key": 1}


def test_a_fixed_size_is_kept_and_irrelevant_values_stay_initial():
    step = failed_step(Locks, "alone", Node=3, Key=2)
    assert step["before"] == {"locked": [], "inside": {"key1": [], "key2": ["node3"]}}
    assert (step["action"], step["arguments"]) == ("enter", {"node": "node1", "key": "key2"})


@pytest.mark.parametrize(
    ("spec", "name", "violated", "before"),
    [
        (Chain, "small", "small", {"a": 0, "b": 100, "c": 0}),
        (Chain, "rises", "rises", {"a": 1, "b": 0, "c": 0}),
        (WeakLemma, "small", "next-is-small", {"a": 0, "b": 0, "c": 50}),
        (Overflow, "no-errors", "no-errors", {"n": 3, "last": -5}),
    ],
)
def test_the_step_has_the_smallest_numbers(spec, name, violated, before):
    step = failed_step(spec, name)
    assert (step["violated"], step["before"]) == (violated, before)


@pytest.mark.parametrize("spec", [Grants, Mutex])
def test_a_step_may_choose_a_message_or_belong_to_a_process(spec):
    step = failed_step(spec, "alone", Node=q.ANY)
    assert step["after"]["inside"] == ["node1", "node2"]


def test_an_inductive_property_has_no_failing_step():
    assert failed_step(Inductive, "small") is None


def test_a_step_that_python_does_not_confirm_is_not_shown(monkeypatch):
    monkeypatch.setattr(Debugger, "outcomes", lambda _self, _action, state, given: [(given, state)])
    assert failed_step(Chain, "small") is None


class Limited(Chain):
    limit: q.Const[int]

    @q.init
    def is_large(self):
        q.require(self.limit >= 7)

    @q.always
    def below_limit(self):
        return self.a < self.limit


def test_the_step_respects_what_init_requires_of_constants():
    step = StepFinder(compile_spec(SpecInstance(Limited)), {}, countdown(60)).find("below_limit")
    assert step.run.initial["b"] >= step.run.initial["limit"] >= 7


class Steady(q.Spec):
    step: q.Const[int]
    total: int = 0

    @q.init
    def is_positive(self):
        q.require(self.step > 0)

    @q.action
    def add(self):
        self.total += self.step

    @q.always
    def not_negative(self):
        return self.total >= 0


def test_induction_may_use_what_init_requires_of_constants():
    spec = compile_spec(SpecInstance(Steady))
    prover = AnySizeProver(AnySizeModel(spec.system, spec.properties, spec=spec), countdown(60))
    _, engine = prover.prove(spec.properties["not_negative"])
    assert engine == INDUCTION
