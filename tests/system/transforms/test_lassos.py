"""Infinite runs: those that are found repeat, can be replayed, and are as short as possible."""

import pytest

from quorate.checker.deciding.portfolio import searched
from quorate.engines import bmc, induction
from quorate.evidence.replay import replay_refutation
from quorate.families.windows.config import (
    Cluster as AnyCluster,
    FailbackPolicy,
    Group,
    Resource,
    Window,
)
from quorate.families.windows.groups import Assumptions as GroupAssumptions, Mutant as GroupMutant
from quorate.families.windows.groups.claims import progress_properties as endings
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.membership import Membership, Mutant
from quorate.families.windows.membership.claims.forced_properties import overruled_side_gives_way
from quorate.families.windows.membership.claims.properties import recovers, witness_is_taken
from quorate.system import HoldsTo, Refuted
from tests.corpus.cases import DISK, cluster, of_2012_r2, run

pytestmark = pytest.mark.slow


def hour() -> float:
    return 3600.0


def lone(**policy) -> AnyCluster:
    """Three nodes and a group with one resource, which any of them may own."""
    group = Group("G", (Resource("R"),), ("A",), **policy)
    return AnyCluster("lone", cluster(3).nodes, cluster(3).rule, groups=(group,))


@pytest.mark.parametrize("of", [cluster(3), cluster(2, DISK)], ids=["majority", "disk"])
def test_nobody_listens_so_nothing_ever_runs_again(of):
    model = Mutant.DOES_NOT_LISTEN.mutate(Membership(of, run()))
    claim = recovers(model)
    found = searched(bmc.find_shortest, model.system, claim, 4, hour)
    assert isinstance(found, Refuted)
    assert (len(found.trace), found.trace.loop_start) == (2, 2)
    replay_refutation(model.system, found.trace, claim)


def test_a_free_witness_is_left_alone_for_ever():
    """The disk fails and is repaired."""
    model = Mutant.LEAVES_WITNESS.mutate(Membership(cluster(3, DISK), run()))
    claim = witness_is_taken(model)
    found = searched(bmc.find_shortest, model.system, claim, 4, hour)
    assert isinstance(found, Refuted)
    assert (len(found.trace), found.trace.loop_start) == (2, 2)
    replay_refutation(model.system, found.trace, claim)


def test_an_overruled_side_runs_beside_the_forced_one_for_ever():
    """One of three nodes is cut off and forced, and then the network is repaired."""
    model = Mutant.NEVER_GIVES_WAY.mutate(Membership(of_2012_r2(3), run(force=True)))
    claim = overruled_side_gives_way(model)
    found = searched(bmc.find_shortest, model.system, claim, 5, hour)
    assert isinstance(found, Refuted)
    replay_refutation(model.system, found.trace, claim)
    assert (len(found.trace), found.trace.loop_start) == (3, 3)


LOOPS = [
    (endings.without_ends(endings.completes), None, {}, 2),
    (endings.completes, GroupMutant.NEVER_STARTS, {}, 2),
    (endings.no_stuck_pending, GroupMutant.PENDS_FOR_EVER, {}, 2),
    (
        endings.without_hours(endings.failback_happens),
        None,
        {"failback": FailbackPolicy.WINDOW, "window": Window(22, 5)},
        4,
    ),
]


@pytest.mark.parametrize(("make", "mutant", "policy", "steps"), LOOPS)
def test_a_claim_without_what_it_needs_is_refuted_by_the_shortest_loop(make, mutant, policy, steps):
    model = Groups(lone(**policy), GroupAssumptions(("G",)))
    model = mutant.mutate(model) if mutant is not None else model
    claim = make(model, "G")
    known = induction.inductive(model.system, model.system.offered, hour)
    found = searched(bmc.find_shortest, model.system, claim, 8, hour, known)
    assert isinstance(found, Refuted)
    replay_refutation(model.system, found.trace, claim)
    assert len(found.trace) == steps
    assert searched(bmc.find_shortest, model.system, claim, steps - 1, hour, known) == HoldsTo(
        steps - 1, "bmc of lassos"
    )


def test_a_group_whose_failovers_are_not_counted_wanders_for_ever():
    model = GroupMutant.FORGETS_FAILOVERS.mutate(Groups(lone(), GroupAssumptions(("G",))))
    claim = endings.no_ping_pong(model, "G")
    found = searched(bmc.find_shortest, model.system, claim, 24, hour)
    assert isinstance(found, Refuted)
    replay_refutation(model.system, found.trace, claim)
    loop = found.trace.steps[found.trace.loop_start :]
    assert sum(step.action == "transfer: group.G" for step in loop) == 2
