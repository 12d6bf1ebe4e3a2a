"""Windows clusters have no split brain: it is proved for each quorum mode and for any number of
nodes, and the proof fails if a rule is broken. The small clusters come from tests/corpus, and are
also checked for the other safety properties of quorum."""

from dataclasses import replace
from itertools import count

import pytest
import z3

from quorate.checker.deciding.any_size import AnySizeProver
from quorate.engines import bmc, induction, system_search
from quorate.evidence.first_order import AnySizeProof, goals
from quorate.families.windows.membership import Membership, Mutant
from quorate.families.windows.membership.any_size import AnySizeMembership
from quorate.families.windows.membership.claims.any_size import (
    AnySizeScenario,
    examples,
    in_first_order,
)
from quorate.system import Always, HoldsTo, Proved, Refuted
from quorate.system.first_order.solver import Model, Solver
from tests.corpus.cases import (
    BROKEN,
    DISK,
    FORCED,
    SAFETY,
    SHARE,
    SOUND,
    ClusterCase,
    cluster,
    of_states,
    run,
)
from tests.sweeping import more

pytestmark = pytest.mark.slow

CLAIM = "no-split-brain"
EXAMPLES = {example.name: example for example in examples()}
SEARCHED = list(dict.fromkeys(case.cluster for case in SOUND))
SEEN = [
    case for case in (*BROKEN, *FORCED) if case.shortest is not None and len(case.cluster.nodes) < 4
]


def hour() -> float:
    return 3600.0


def fuel(states: int):
    """A clock that runs out after this number of queries, so the limit does not depend on the
    speed of the machine."""
    ticks = count(states, -1)
    return lambda: float(next(ticks))


@pytest.mark.parametrize("cluster", SEARCHED, ids=lambda cluster: cluster.name)
def test_the_real_rules_are_proved_for_every_mode_and_size(cluster) -> None:
    cases = [case for case in SOUND if case.cluster == cluster]
    model = cases[0].model
    known = induction.inductive(model.system, model.system.offered, hour)
    for case in cases:
        claim = case.make_property(model)
        assert isinstance(induction.prove(model.system, claim, known, hour), Proved), str(case)


@pytest.mark.parametrize("cluster", SEARCHED, ids=lambda c: c.name)
def test_no_search_breaks_what_is_proved_of_the_real_rules(cluster) -> None:
    """Asks for all properties at once: a run that breaks one of them breaks their
    conjunction."""
    cases = [case for case in SOUND if case.cluster == cluster]
    model = cases[0].model
    formulas = [case.make_property(model).formula for case in cases]
    claim = Always("all", z3.And(*formulas))
    depth = 5 - len(cluster.nodes)
    assert bmc.find_shortest(model.system, claim, depth, hour) == HoldsTo(depth, bmc.ENGINE)
    found = system_search.search(model.system, claim, depth, fuel(100))
    assert isinstance(found, HoldsTo | Proved)


def test_no_split_brain_is_proved_for_any_number_of_nodes():
    model = AnySizeScenario(EXAMPLES["static-no-witness"]).model()
    proof, _ = AnySizeProver(model, lambda: 600.0).prove(model.property_of(CLAIM))
    assert isinstance(proof, AnySizeProof)


@pytest.mark.parametrize(
    ("name", "mutant", "action", "size"),
    [
        ("static-no-witness", Mutant.HALF_IS_ENOUGH, "partition", 2),
        ("static-disk", Mutant.WITNESS_COUNTS_TWICE, "partition", 2),
        ("dynamic-no-witness", Mutant.ADJUSTS_BY_A_MINORITY, "adjust votes", 3),
        *more([(name, Mutant.RUNS_WITHOUT_QUORUM, "isolation", 2) for name in EXAMPLES]),
    ],
)
def test_an_obligation_fails_if_a_rule_is_broken(name, mutant, action, size):
    model = in_first_order(mutant.mutate(AnySizeMembership(EXAMPLES[name])))
    system = model.first_order
    solver = Solver(system.sorts, {"Node": size})
    obligations = goals(system, model.property_of(CLAIM), system.lemmas)
    assert any(
        isinstance(solver.check(goal.formulas, 600.0), Model)
        for goal in obligations
        if goal.name.endswith(f"by {action}")
    )


def with_three(case: ClusterCase) -> Membership:
    return replace(case, assumptions=replace(case.assumptions, clusters=3)).model


@pytest.mark.parametrize("case", SEEN, ids=str)
def test_room_for_a_third_partition_shortens_no_counterexample(case):
    """`Assumptions.clusters` limits the model, not the world: two partitions are enough to see the
    first moment in which two are running."""
    model = with_three(case)
    system, claim = of_states(model.system, case.make_property(model))
    found = bmc.find_shortest(system, claim, case.shortest, hour)
    assert isinstance(found, Refuted)
    assert len(found.trace) == case.shortest


@pytest.mark.parametrize(
    "of", [cluster(3), cluster(2, DISK), cluster(2, SHARE)], ids=lambda c: c.name
)
def test_what_is_proved_with_two_partitions_is_proved_with_three(of):
    model = Membership(of, run(clusters=3))
    known = induction.inductive(model.system, model.system.offered, hour)
    for make_property in SAFETY:
        claim = make_property(model)
        assert isinstance(induction.prove(model.system, claim, known, hour), Proved)
        assert bmc.find_shortest(model.system, claim, 2, hour) == HoldsTo(2, bmc.ENGINE)
