"""The default failover threshold, which limits how often a group fails over. It depends on the
number of nodes, but the documentation does not say which nodes are counted (rule G3)."""

from dataclasses import replace

import pytest
import z3

from quorate.checker.deciding.portfolio import proved
from quorate.engines import bmc, induction
from quorate.evidence.liveness import progress_obligations
from quorate.evidence.proof_checker import ProofChecker
from quorate.families.windows.config import (
    Cluster,
    Group,
    Node,
    NodeMajority,
    Resource,
    RestartAction,
    WindowsVersion,
)
from quorate.families.windows.groups import Assumptions
from quorate.families.windows.groups.claims.progress_properties import completes
from quorate.families.windows.groups.claims.properties import threshold_respected
from quorate.families.windows.groups.claims.step_properties import failover_happens
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.situation import Counted, Event, Phase, ResourceState
from quorate.system import Always, Formula, Proved, Refuted
from tests.families.windows.groups.example_runs import SQL, Life, cluster

APP = Resource("app", restart_threshold=0)


def of(nodes: str, threshold: int | None = None, **changes: object) -> Groups:
    group = Group("G", (replace(APP, **changes),), failover_threshold=threshold)
    made = Cluster(
        "c",
        tuple(map(Node, nodes)),
        NodeMajority(),
        groups=(group,),
        version=WindowsVersion.WINDOWS_2008,
    )
    return Groups(made, Assumptions(("G",), operator=False))


@pytest.mark.parametrize(
    ("model", "is_open"),
    [
        (of("ABC"), True),
        (of("AB"), False),
        (of("A"), False),
        (of("ABC", 2), False),
        (of("ABC", 0), False),
        (of("ABC", restart=RestartAction.RESTART), False),
        (of("ABC", possible_owners=("B",)), False),
        (of("ABC", possible_owners=("A", "B")), True),
    ],
)
def test_the_default_threshold_is_left_open_where_it_matters(model, is_open):
    (group,) = model.state.groups
    assert (group.counted is not None) is is_open


def begins(model: Groups, counted: Counted, lost: str, failovers: int) -> bool:
    """Whether a group can begin this many failovers in one period while the nodes in `lost` are
    down, if these nodes are counted."""
    (group,) = model.state.groups
    action = next(a for a in model.system.actions if a.label is ActionLabel.BEGIN_FAILOVER)
    assert group.counted is not None
    names = frozenset(model.cluster.node_names)
    wrong: list[Formula] = [
        group.counted.term == list(Counted).index(counted),
        model.state.members == model.state.sets.of(names - set(lost)),
        group.failovers_variable.term == (1 << (failovers - 1)) - 1,
        *action.guard,
    ]
    claim = Always("never", z3.Not(z3.And(*wrong)))
    return isinstance(bmc.find_shortest(model.system, claim, 12, lambda: 3600.0), Refuted)


FOUR = of("ABCD", possible_owners=("A", "B", "C"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("counted", "lost", "most"),
    [
        (Counted.NODES, "", 3),
        (Counted.NODES, "D", 3),
        (Counted.MEMBERS, "", 3),
        (Counted.MEMBERS, "D", 2),
        (Counted.AVAILABLE, "", 2),
        (Counted.AVAILABLE, "D", 2),
        (Counted.AVAILABLE, "C", 1),
    ],
)
def test_failovers_stop_at_the_default_threshold(counted, lost, most):
    assert begins(FOUR, counted, lost, most)
    assert most == len(FOUR.cluster.nodes) - 1 or not begins(FOUR, counted, lost, most + 1)


def test_claims_hold_for_each_reading_of_the_default():
    model = of("ABC")
    known = induction.inductive(model.system, model.system.offered, lambda: 3600.0)
    claim = threshold_respected(model, "G")
    found = proved(induction.prove, model.system, claim, known, lambda: 3600.0)
    assert isinstance(found, Proved)
    for is_liveness in (failover_happens(model, "G"), completes(model, "G")):
        obligations = progress_obligations(model.system, is_liveness, known)
        ProofChecker(model.system.definitions).check(obligations, lambda: 3600.0)


def life(counted: Counted | None, failovers: int) -> Life:
    """Three nodes, one of which is down."""
    made = Life(cluster("c", 3, SQL))
    made.step(
        Event(ActionLabel.CRASH, node="HV3"), {"SQL": {"counted": counted}}, members={"HV1", "HV2"}
    )
    for count in range(1, failovers + 1):
        made.fails("SQL", "SQL Agent")
        going = {"phase": Phase.MOVING, "failovers": count}
        made.step(Event(ActionLabel.BEGIN_FAILOVER, "SQL"), {"SQL": going})
        rests = {"phase": Phase.SERVING, "states": {"SQL Agent": ResourceState.ONLINE}}
        made.step(Event(ActionLabel.TRANSFER, "SQL", node="HV2"), {"SQL": rests})
    return made.fails("SQL", "SQL Agent")


@pytest.mark.parametrize(
    ("counted", "failovers", "is_said"),
    [
        (Counted.NODES, 1, False),
        (Counted.MEMBERS, 0, False),
        (Counted.MEMBERS, 1, True),
        (Counted.AVAILABLE, 1, True),
        (Counted.MEMBERS, 2, True),
        (None, 1, False),
    ],
)
def test_a_run_that_rests_on_the_smaller_number_says_so(counted, failovers, is_said):
    said = life(counted, failovers).explanation("t", "v").text()
    assert ("the file does not say how often role SQL fails over" in said) is is_said


@pytest.mark.parametrize(("counted", "most"), [(Counted.NODES, 2), (Counted.MEMBERS, 1)])
def test_the_explanation_counts_failovers_against_the_chosen_default(counted, most):
    said = life(counted, 1).explanation("t", "v").text()
    assert f"This is failover 1 of at most {most} in this period." in said
