"""Each construct of the language means the same compiled and interpreted."""

import importlib
import itertools
import math
import sys
from random import Random

import pytest

import quorate as q
from quorate.spec.compiler import compile_spec
from quorate.spec.instance import SpecInstance
from quorate.spec.language import ANY
from quorate.spec.types import values_of
from tests.spec.compiler.agreement import Agreement
from tests.spec.compiler.constructs import EXPRESSIONS, INITS, STATEMENTS
from tests.spec.compiler.specs import instance_of, random_state, text_of
from tests.sweeping import TIMES


def states(agreement):
    """All of them if they are few, and otherwise random ones."""
    instance, limit = agreement.instance, 24 * TIMES
    finite = agreement.compiled._compiler.constants.finite
    columns = [
        [agreement.interpreter.start(a)]
        if a.is_constant
        else [*itertools.islice(values_of(finite(a.type), instance.members), limit + 1)]
        for a in instance.attributes
    ]
    if math.prod(map(len, columns)) > limit:
        random = Random(0)
        return [random_state(agreement, random) for _ in range(limit)]
    names = [attribute.name for attribute in instance.attributes]
    every = (dict(zip(names, row, strict=True)) for row in itertools.product(*columns))
    return [state for state in every if can_encode(agreement.compiled, state)]


def can_encode(compiled, state):
    """A dict that never lacks a key has no encoding without it."""
    return compiled.decode(compiled.encode(state)) == state


@pytest.mark.parametrize("expression", EXPRESSIONS)
def test_an_expression_has_the_value_and_errors_that_cpython_gives(expression):
    agreement = Agreement(instance_of(text_of(f"q.require({expression})", expression)))
    for state in states(agreement):
        agreement.check(state)


@pytest.mark.slow
@pytest.mark.parametrize("body", STATEMENTS)
def test_statements_have_the_effect_and_errors_that_cpython_gives(body):
    agreement = Agreement(instance_of(text_of(body)))
    for state in states(agreement):
        agreement.check(state)


@pytest.mark.parametrize("body", INITS)
def test_init_gives_each_initial_state_of_cpython_once(body):
    Agreement(instance_of(text_of(body, decorator="q.init"))).check_initial_states()


@pytest.mark.parametrize(
    "name", ["vote", "inbox", "last", "group", "maybe", "score", "other", "line"]
)
def test_an_attribute_without_a_value_starts_with_each_value_once(name):
    text = text_of("pass", f"bool(self.{name})", "q.init")
    lines = [line.split(" = ")[0] if f" {name}: " in line else line for line in text.split("\n")]
    Agreement(instance_of("\n".join(lines))).check_initial_states()


@pytest.mark.parametrize(
    "declared",
    [
        "set[Node] = set(Node)",
        "dict[Node, set[Node]] = q.each(set(Node))",
        "dict[Node, set[Node]] = {v: set(Node) - {v} for v in Node}",
        "Round = min(Round)",
        "bool = len(Node) > 1",
        "dict[Node, Log] = {v: [1] for v in Node}",
    ],
)
def test_a_start_that_loops_over_a_sort_is_that_of_cpython(declared, tmp_path, monkeypatch):
    text = text_of("self.flag = True").replace("    flag:", f"    late: {declared}\n    flag:")
    (tmp_path / "late_start.py").write_text(text)
    monkeypatch.syspath_prepend(tmp_path)
    try:
        spec = importlib.import_module("late_start").Tested
        Agreement(SpecInstance(spec)).check_initial_states()
        assert not compile_spec(SpecInstance(spec, {"Round": ANY})).names_members
    finally:
        del sys.modules["late_start"]


@pytest.mark.parametrize("bases", ["q.Spec", ""])
def test_a_sort_that_only_a_comprehension_reads_has_all_its_members(bases, tmp_path):
    (tmp_path / "inner_loop.py").write_text(
        "import quorate as q\n"
        "class Node(q.Sort): pass\n"
        f"class Counts({bases}):\n"
        "    total: int = sum([len(Node) for _ in (1, 2)])\n"
        "class Tested(Counts, q.Spec):\n"
        "    @q.action\n"
        "    def reset(self): self.total = 0\n"
        "    @q.sometimes\n"
        "    def counts_all(self): return self.total == 6\n"
        "    @q.always\n"
        "    def all_or_none(self): return self.total in (0, 6)\n"
    )
    assert q.check(tmp_path / "inner_loop.py").exit_code == 0
