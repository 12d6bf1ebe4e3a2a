"""Evidence about one system counts for another only if it passes the check there."""

from types import SimpleNamespace

import pytest
import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.earlier import EarlierEvidence
from quorate.checker.deciding.strategies import decide
from quorate.checker.query import Query, QueryKind
from quorate.system import (
    Action,
    ActionKind,
    Always,
    Bits,
    Proved,
    Refuted,
    System,
    Unknown,
    Variable,
)


def counter(start=0, limit=7, name="count"):
    """A checker for a counter that stops at the limit, and the claim that it never shows 5."""
    count = Variable(name, Bits(("a", "b", "c")))
    step = Action("step", ActionKind.FAULT, (count.term != limit,), {name: count.term + 1})
    system = System("counter", (count,), (count.term == start,), (step,))
    return Checker(system, lambda: 3600.0), Always("never five", z3.Not(count.term == 5))


def borrowed(kind, first, second):
    earlier, query = EarlierEvidence(), Query(SimpleNamespace(name="never five"), kind)
    checker, claim = counter(**first)
    earlier.keep(query, checker.system, decide(checker, claim, 10))
    return earlier.recall(query, *counter(**second))


@pytest.mark.parametrize(
    ("edited", "verdict"),
    [
        ({"limit": 3, "start": 3}, Proved),
        ({"limit": 7}, Unknown),
        ({"limit": 3, "start": 4}, Unknown),
        ({"name": "other"}, Unknown),
    ],
)
def test_an_invariant_is_borrowed_only_where_it_is_a_proof(edited, verdict):
    assert isinstance(borrowed(QueryKind.CLAIM, {"limit": 3}, edited), verdict)


@pytest.mark.parametrize(
    ("edited", "verdict"),
    [({"start": 2}, Refuted), ({"limit": 3}, Unknown), ({"start": 6}, Unknown)],
)
def test_a_trace_is_borrowed_only_where_it_reaches_the_cover(edited, verdict):
    assert isinstance(borrowed(QueryKind.COVER, {}, edited), verdict)


def test_a_counterexample_is_never_borrowed():
    assert isinstance(borrowed(QueryKind.CLAIM, {}, {}), Unknown)
