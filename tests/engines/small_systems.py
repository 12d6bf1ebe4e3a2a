"""Small systems, and the checks on them that the tests of IC3 and Spacer share."""

import random

import z3

from quorate.checker.deciding.checker import Checker
from quorate.engines import abc, system_search
from quorate.system import (
    Action,
    ActionKind,
    Always,
    Bits,
    Boolean,
    Enumeration,
    Proved,
    Refuted,
    Single,
    System,
    Variable,
)
from tests.sweeping import TIMES

STEP = ActionKind.CLUSTER
NAMES = ("a", "b", "c")
HELD, ASKED = Variable("held", Bits(NAMES)), Variable("asked", Bits(NAMES))
FREE, WHO = Variable("free", Boolean()), Variable("who", Single(NAMES))
COUNT = Variable("count", Enumeration(tuple("01234567")))


def minute():
    return 60.0


def generated(seed):
    """A system of ten bits, and the claim that it never has certain values."""
    rng = random.Random(seed)
    held, asked, free, who, count = (v.term for v in (HELD, ASKED, FREE, WHO, COUNT))
    size = z3.Sum([z3.If(held & 1 << n != 0, 1, 0) for n in range(3)])
    tests = [free, z3.Not(free), held & who == 0, asked & who != 0, 2 * size > 3, asked == held]
    tests += [z3.BV2Int(count) < size + 3, count == rng.randrange(4)]
    values = {
        "held": [held | who, held & ~who, asked],
        "asked": [asked | who, asked & ~held, who],
        "free": [z3.Not(free), held == 0],
        "count": [count + 1, count + 1, count - 2],
    }
    actions = tuple(
        Action(
            f"step {number}",
            STEP,
            tuple(rng.sample(tests, rng.randrange(1, 3))),
            {name: rng.choice(values[name]) for name in rng.sample(sorted(values), 2)},
            (WHO,),
        )
        for number in range(4)
    )
    initial = (held == 0, count == 0, *rng.choice([(free, asked == 0), (z3.ULT(asked, 3),)]))
    # Most of these are no symmetries, which must not matter.
    swap = {(name, n): (name, 1 - n) for name in ("held", "asked", "count") for n in (0, 1)}
    system = System("generated", (HELD, ASKED, FREE, COUNT), initial, actions, symmetries=(swap,))
    return system, Always("claim", z3.Or(count != rng.randrange(8), held != rng.randrange(8)))


def assert_agrees_with_a_search_of_all_states(search, systems):
    kinds = set()
    for seed in range(systems * TIMES):
        system, claim = generated(seed)
        expected = system_search.search(system, claim, 2_000, minute)
        verdict = search(system, claim, 0, minute)
        assert type(verdict) is type(expected), seed
        assert Checker(system, minute).confirm(claim, verdict) == verdict, seed
        if isinstance(verdict, Refuted) and search is not abc.search:
            assert (len(verdict.trace), verdict.shortest) == (len(expected.trace), True), seed
        kinds.add(type(verdict))
    assert kinds == {Proved, Refuted}


def assert_proves_what_rests_on_a_guard(search):
    guard = z3.And(FREE.term, ASKED.term != 0)
    action = Action("hold", STEP, (guard,), {"held": ~HELD.term})
    system = System("guarded", (FREE, ASKED, HELD), (z3.Not(FREE.term), HELD.term == 0), (action,))
    claim = Always("never held", HELD.term == 0)
    verdict = search(system, claim, 0, minute)
    assert isinstance(verdict, Proved)
    assert Checker(system, minute).confirm(claim, verdict) == verdict
