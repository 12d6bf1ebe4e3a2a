"""The shortest run in which a forced change is lost is known in advance, and no longer than
necessary."""

import pytest

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import Query, QueryKind
from quorate.families.windows.config import Cluster, Node, NodeMajority, WindowsVersion
from quorate.families.windows.membership.claims.forced import forced_side_wins_unprevented
from quorate.system import Refuted


def found(nodes: int) -> Refuted:
    named = tuple(Node(f"N{number}") for number in range(nodes))
    cluster = Cluster("c", named, NodeMajority(), version=WindowsVersion.WINDOWS_2019)
    query = Query(forced_side_wins_unprevented(cluster), QueryKind.CLAIM)
    [result] = decide_batch([query], 60.0, certify=False)
    assert isinstance(result.answer, Refuted)
    return result.answer


@pytest.mark.slow
def test_the_run_that_is_offered_for_many_nodes_is_a_shortest_one_of_few():
    searched, offered = found(3), found(4)
    assert searched.shortest
    assert not offered.shortest
    steps = [[step.action for step in one.trace.steps] for one in (searched, offered)]
    assert steps[0] == steps[1]
