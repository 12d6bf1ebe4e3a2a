"""All engines must agree on random small clusters, assumptions and broken rules."""

from itertools import count
from unittest.mock import patch

import pytest
import z3
from hypothesis import given, strategies as st

from quorate.engines import bmc, induction, system_search, unrolling
from quorate.evidence.replay import replay
from quorate.families.windows.membership.claims import properties
from quorate.system import Always, HoldsTo, Proved, Refuted
from tests.corpus.random_clusters import clusters, models
from tests.sweeping import examples

STATES = 60
"""The number of states that the explicit search may visit, which limits its depth."""

CLAIMS = (
    properties.no_split_brain,
    properties.no_minority_rule,
    properties.no_partition_in_time,
    properties.survives,
)


def hour() -> float:
    return 3600.0


def fuel(states: int):
    """A clock that runs out after this number of queries, so the limit does not depend on the
    speed of the machine."""
    ticks = count(states, -1)
    return lambda: float(next(ticks))


small = models(clusters(sizes=(1, 2, 2, 3)))


@pytest.mark.slow
@examples(5)
@given(small, st.sampled_from(CLAIMS))
def test_the_searches_find_the_same_shortest_length_and_no_proof_is_refuted(model, make_property):
    claim, system = make_property(model), model.system
    explored = system_search.search(system, claim, 5, fuel(STATES))
    depth = len(explored.trace) if isinstance(explored, Refuted) else reached(explored)
    bounded = bmc.find_shortest(system, claim, depth, hour)
    if isinstance(explored, Refuted):
        assert isinstance(bounded, Refuted)
        assert len(bounded.trace) == depth
        for found in (explored, bounded):
            replay(system, found.trace, z3.Not(claim.formula))
    else:
        assert bounded == HoldsTo(depth, bmc.ENGINE)
    known = induction.inductive(system, system.offered, hour)
    if isinstance(induction.prove(system, claim, known, hour), Proved):
        assert not isinstance(explored, Refuted)


@pytest.mark.slow
@examples(4)
@given(small, st.sampled_from(CLAIMS))
def test_a_search_of_a_large_system_finds_the_same_shortest_length(model, make_property):
    """For these, numbers are defined only when they matter, and the first step has the initial
    values."""
    claim, system = make_property(model), model.system
    plain = bmc.find_shortest(system, claim, 2, hour)
    with patch.object(unrolling, "SMALL", 0):
        large = bmc.find_shortest(system, claim, 2, hour)
    assert type(plain) is type(large)
    if isinstance(large, Refuted):
        assert len(plain.trace) == len(large.trace)
        replay(system, large.trace, z3.Not(claim.formula))


@pytest.mark.slow
@examples(4)
@given(small)
def test_what_is_proved_inductive_is_true_of_every_state_that_explicit_search_sees(model):
    """So a search may use the lemmas without missing anything."""
    system = model.system
    known = induction.inductive(system, system.offered, hour)
    together = Always("all lemmas", z3.And(*(lemma.formula for lemma in known)))
    assert not isinstance(system_search.search(system, together, 4, fuel(STATES)), Refuted)


@pytest.mark.slow
@examples(3)
@given(small, st.sampled_from(CLAIMS))
def test_knowing_the_lemmas_never_changes_what_a_bounded_search_finds(model, make_property):
    claim, system = make_property(model), model.system
    known = induction.inductive(system, system.offered, hour)
    plain = bmc.find_shortest(system, claim, 2, hour)
    told = bmc.find_shortest(system, claim, 2, hour, known)
    assert type(plain) is type(told)
    if isinstance(plain, Refuted):
        assert len(plain.trace) == len(told.trace)
        replay(system, told.trace, z3.Not(claim.formula))


def reached(verdict: HoldsTo | Proved) -> int:
    """The depth that was searched. A search that has seen all states counts as any depth."""
    return verdict.depth if isinstance(verdict, HoldsTo) else 4
