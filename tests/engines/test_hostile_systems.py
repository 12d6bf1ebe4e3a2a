"""All engines and proof checkers agree about any system that can be written: random small ones,
with names that are chosen to be mistaken for something else."""

import tempfile
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path

import pytest
import z3
from hypothesis import HealthCheck, assume, given, strategies as st

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.strategies import decide
from quorate.engines import bmc, system_search
from quorate.evidence.certificates.rebuild import Proof
from quorate.evidence.certificates.solvers import Z3, recheck
from quorate.evidence.certificates.systems import StoredSystem, system_of_text
from quorate.system import (
    Action,
    ActionKind,
    Always,
    Bits,
    Boolean,
    EachStep,
    Enumeration,
    Formula,
    HoldsTo,
    Proved,
    Refuted,
    Single,
    System,
    Term,
    Unknown,
    Variable,
)
from tests.sweeping import examples

DEEPEST = 6

NAMES = """
x x' x@0 x@1 !x !mode !seen !action !breaks !broken !number0 bv true and not let Int |x| v v[0] x.y
function0 t0 argument k!0 k!1 %x1 ?x1 values len None lambda x? 0 é ; " \\
"""

spoken = st.characters(exclude_characters="\0", exclude_categories=["Cs"])
names = st.one_of(
    st.sampled_from(NAMES.split()),
    st.text(
        st.characters(exclude_characters="\0", exclude_categories=["Cs"]), min_size=1, max_size=3
    ),
)
sorts = st.sampled_from(
    [
        Boolean(),
        Bits(("a",)),
        Bits(("a", "b")),
        Single(("a", "b")),
        Single(("a", "b", "c")),
        Enumeration(("one", "two", "three")),
        Enumeration(("one",)),
    ]
)


@dataclass(frozen=True)
class Draws:
    """Draws terms about some variables."""

    draw: Callable[[st.SearchStrategy], object]
    variables: Sequence[Variable]

    def formula(self, depth: int = 2) -> Formula:
        choice = self.draw(st.integers(0, 5 if depth else 2))
        variable = self.draw(st.sampled_from(self.variables))
        if choice <= 2 and isinstance(variable.sort, Boolean):
            return variable.term
        if choice <= 2:
            other = self.value(variable, depth - 1)
            return [variable.term == other, variable.term != other, z3.ULT(variable.term, other)][
                choice
            ]
        parts = [self.formula(depth - 1) for _ in range(2)]
        return [z3.And(*parts), z3.Or(*parts), z3.Implies(*parts)][choice - 3]

    def value(self, like: Variable, depth: int = 2) -> Term:
        """A value for a variable of this sort."""
        if isinstance(like.sort, Boolean):
            return self.formula(depth - 1) if depth > 0 else z3.BoolVal(self.draw(st.booleans()))
        width = like.term.size()
        alike = [v.term for v in self.variables if z3.is_bv(v.term) and v.term.size() == width]
        literal = z3.BitVecVal(self.draw(st.integers(0, (1 << width) - 1)), width)
        if depth <= 0 or not alike:
            return literal
        one = self.draw(st.sampled_from([*alike, literal]))
        other = self.value(like, depth - 1)
        made = [
            one,
            one & other,
            one | other,
            ~one,
            one + other,
            z3.If(self.formula(0), one, other),
        ]
        return self.draw(st.sampled_from(made))


@st.composite
def systems(draw) -> System:
    count = draw(st.integers(1, 2))
    chosen = draw(st.lists(names, min_size=count + 2, max_size=count + 2, unique=True))
    variables = tuple(Variable(name, draw(sorts)) for name in chosen[:count])
    actions = []
    for name in draw(st.lists(names, min_size=1, max_size=2, unique=True)):
        called = draw(st.lists(st.sampled_from(chosen[count:]), max_size=1))
        inputs = tuple(Variable(one, draw(sorts)) for one in called)
        said = Draws(draw, (*variables, *inputs))
        guard = tuple(said.formula() for _ in range(draw(st.integers(0, 2))))
        updated = draw(st.lists(st.sampled_from(variables), unique_by=lambda v: v.name))
        updates = {v.name: said.value(v) for v in updated}
        actions.append(Action(name, ActionKind.CLUSTER, guard, updates, inputs))
    initial = tuple(v.term == Draws(draw, (v,)).value(v, 0) for v in variables)
    loose = draw(st.integers(0, count))
    try:
        return System("hostile", variables, initial[loose:], tuple(actions))
    except ValueError:
        # Names that cannot be told apart are refused.
        assume(False)
        raise


@st.composite
def claims(draw) -> tuple[System, Always]:
    system = draw(systems())
    return system, Always("claim", Draws(draw, system.variables).formula())


def hour() -> float:
    return 3600.0


def keeps_to_sorts(system: System) -> bool:
    """No update gives a variable a value outside its sort, at least within short runs. Otherwise
    searches with and without sorts would see different things."""
    said = system_search.search(system, in_sorts(system), 99, hour)
    return not isinstance(said, Refuted)


def in_sorts(system: System) -> Always:
    return Always("sorts", z3.And(*(v.domain for v in system.variables if v.domain is not None)))


usual = examples(50, suppress_health_check=[HealthCheck.too_slow, HealthCheck.filter_too_much])


@pytest.mark.slow
@usual
@given(claims())
def test_all_engines_find_the_same(asked: tuple[System, Always]) -> None:
    system, claim = asked
    assume(keeps_to_sorts(system))
    seen = system_search.search(system, claim, 99, hour)
    checker = Checker(system, hour)
    decided = decide(checker, claim, DEEPEST)
    if z3.Solver().check(*system.full_initial) == z3.unsat:
        assert isinstance(decided, Unknown)
        return
    searched = bmc.find_shortest(system, claim, DEEPEST, hour)
    match seen:
        case Refuted(trace=trace):
            for found in (searched, decided):
                assert isinstance(found, Refuted if len(trace) <= DEEPEST else HoldsTo)
                assert not isinstance(found, Refuted) or len(found.trace) == len(trace)
        case _:
            assert isinstance(seen, Proved)
            assert searched == HoldsTo(DEEPEST, bmc.ENGINE)
            assert isinstance(decided, HoldsTo | Proved)
            certified(checker.stored, claim, seen)


def certified(asked: StoredSystem, claim: Always, proof: Proved) -> None:
    """The proof is confirmed from its text alone."""
    again = system_of_text(asked.text)
    texts = [one.to_smt2() for one in Proof.of(asked, claim, proof).obligations()]
    assert [one.to_smt2() for one in Proof.of(again, claim, proof).obligations()] == texts
    with tempfile.TemporaryDirectory() as folder:
        for one in Proof.of(again, claim, proof).obligations():
            path = Path(folder) / "f.smt2"
            path.write_bytes(one.to_smt2().encode())
            assert recheck(path, Z3, 60) == one.expected


@pytest.mark.slow
@usual
@given(claims())
def test_a_query_about_steps_is_the_same_to_all(asked: tuple[System, Always]) -> None:
    """Every step of every action keeps a formula true."""
    system, claim = asked
    assume(keeps_to_sorts(system))
    after = z3.substitute(claim.formula, *((v.term, v.next) for v in system.variables))
    steps = EachStep("steps", {a.name: z3.Implies(claim.formula, after) for a in system.actions})
    decided = decide(Checker(system, hour), steps, DEEPEST)
    stays = system_search.search(system, claim, 99, hour)
    begins = z3.Solver()
    begins.add(*system.full_initial, z3.Not(claim.formula))
    if z3.Solver().check(*system.full_initial) == z3.unsat:
        assert isinstance(decided, Unknown)
    elif begins.check() == z3.unsat and isinstance(stays, Refuted) and len(stays.trace) <= DEEPEST:
        assert isinstance(decided, Refuted)
        assert len(decided.trace) == len(stays.trace)
