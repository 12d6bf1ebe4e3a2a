"""Liveness is decided for roles that lack an address on some owners, and for 64 nodes."""

from pathlib import Path

import pytest

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.portfolio import Engines, Unbounded
from quorate.checker.query import Query, QueryKind
from quorate.families.windows.claims import claims_about_groups
from quorate.families.windows.config import Cluster, Group, Node, NodeMajority, Resource
from quorate.inputs.loading import load
from quorate.system import ActionKind

pytestmark = pytest.mark.slow

DESIGNS = Path(__file__).parents[3] / "testdata" / "designs"
WITHOUT_RACE = Engines(unbounded=Unbounded(parallel=lambda _: {}))


def decided(cluster, title):
    (claim,) = (claim for claim in claims_about_groups(cluster) if claim.title == title)
    queries = [Query(claim, QueryKind.CLAIM)]
    return next(decide_batch(queries, 60, certify=False, engines=WITHOUT_RACE))


@pytest.mark.parametrize(
    ("design", "title", "engine"),
    [
        ("failback", "comes-back-after-failure of DHCP", "ranking"),
        ("one-subnet", "comes-back-after-failure of G2", "ranking"),
        ("undecided", "comes-back-after-crash of G0", "ic3"),
    ],
)
def test_a_role_that_avoids_or_leaves_the_wrong_subnet_is_proved_to_recover(design, title, engine):
    result = decided(load(DESIGNS / f"{design}.toml").config.cluster, title)
    assert result.verdict.startswith("proved")
    assert result.answer.engine == engine


@pytest.mark.parametrize(
    ("design", "title", "disturbances", "steps"),
    [
        ("failback", "served-again of DHCP", ["crash", "crash"], 5),
        ("failback", "comes-back-after-crash of DHCP", ["move: group.DHCP", "crash"], 17),
        ("one-subnet", "served-again of G2", ["crash"], 4),
        ("long-trace", "served-again of G1", ["crash"], 14),
    ],
)
def test_a_counterexample_has_no_needless_fault_or_command(design, title, disturbances, steps):
    result = decided(load(DESIGNS / f"{design}.toml").config.cluster, title)
    actions = [result.query.model().system.action[step.action] for step in result.trace.steps]
    assert [a.name for a in actions if a.kind is not ActionKind.CLUSTER] == disturbances
    assert len(actions) == steps


def test_the_default_failover_threshold_is_no_obstacle_with_64_nodes():
    nodes = tuple(Node(f"N{number}") for number in range(64))
    cluster = Cluster("c", nodes, NodeMajority(), groups=(Group("G", (Resource("service"),)),))
    assert decided(cluster, "failover-happens of G").is_proved
