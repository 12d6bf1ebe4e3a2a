"""A method counts as free of order only if the compiler knows that of each construct in it."""

import textwrap

import pytest

from quorate.spec.compiler import NotCompiled, compile_spec
from quorate.spec.compiler.slicing import compile_slice
from quorate.spec.instance import SpecInstance
from tests.spec.compiler.agreement import module_of

SPEC = """\
import itertools
import quorate as q

class Store(q.Spec):
    {state}
    flag: bool = False

    @q.action
    def go(self):
{body}
"""
UNBOUNDED = "nums: set[int] = {0, 1}; log: list[int] = [0]"

DEPEND_ON_ORDER = [
    "self.flag = any(self.log[n] == 0 for n in self.nums)",
    "self.flag = any(a < b for a, b in itertools.combinations(self.nums, 2))",
    "self.flag = self.nums.isdisjoint(self.log[n] for n in self.nums)",
    "self.flag = bool({any(self.log[n] == m for n in self.nums) for m in self.nums})",
    "for n in self.nums:\n    if self.log[n] == 0: return",
    "for n in self.nums: q.require(self.log[n] == 1)",
    "for n in self.nums: self.log.append(n)",
    "a, b = self.nums\nself.log = [a]",
    "self.flag = next(iter(self.nums)) == 0",
]
WITHOUT_TOTAL_ORDER = [
    "self.flag = max({frozenset({0}), frozenset({1})}) == {0}",
    "self.flag = max({(1, 1 if self.flag else None), (1, 2), (2, 0)})[0] == 2",
]
FREE_OF_ORDER = [
    "self.flag = any(n in self.log for n in self.nums)",
    "self.flag = all((self.log[-1] if self.log else 0) <= n for n in self.nums)",
    "self.flag = len({n for n in self.nums if self.log[n]}) == sum(self.log[n] for n in self.nums)",
    "self.flag = any(1 // entry for entry in self.log)",
    "self.flag = max({(1, len(self.log)), (2, 0)})[0] == 2",
    "for n in self.nums: q.require(n < len(self.log))",
    "self.log.append(q.choose(self.nums))",
    "self.log = [entry for entry in self.log if entry in self.nums]",
]


def instance(body, state=UNBOUNDED):
    source = SPEC.format(state=state, body=textwrap.indent(body, " " * 8))
    return SpecInstance(module_of(source)["Store"])


@pytest.mark.parametrize("body", DEPEND_ON_ORDER + WITHOUT_TOTAL_ORDER)
def test_a_method_that_may_depend_on_order_is_not_marked(body):
    assert "go" not in compile_slice(instance(body)).order_free


@pytest.mark.parametrize("body", FREE_OF_ORDER)
def test_usual_code_is_marked(body):
    assert "go" in compile_slice(instance(body)).order_free


@pytest.mark.parametrize("body", WITHOUT_TOTAL_ORDER)
def test_an_extreme_without_a_total_order_is_not_compiled(body):
    with pytest.raises(NotCompiled, match="no total order"):
        compile_spec(instance(body, state="pass"))
