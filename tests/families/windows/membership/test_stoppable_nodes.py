"""If nodes are alike, the first of them is asked for all whether it can be stopped."""

from dataclasses import replace

import pytest

from quorate.engines import bmc
from quorate.families.windows.config import Node, WindowsVersion
from quorate.families.windows.membership import Membership
from quorate.families.windows.membership.claims import covers
from quorate.system import HoldsTo, Refuted
from tests.corpus.cases import DISK, SHARE, VOTERS, cluster

pytestmark = pytest.mark.slow


def weighted(*votes, rule=VOTERS, version=WindowsVersion.WINDOWS_2008, cabled=""):
    of = cluster(len(votes), rule, cabled)
    nodes = (Node(n.name, v) for n, v in zip(of.nodes, votes, strict=True))
    return replace(of, nodes=tuple(nodes), version=version)


@pytest.mark.parametrize(
    ("of", "allowed"),
    [
        (weighted(1, 1), False),
        (weighted(1, 1, 1), True),
        # Without A the others have too few votes; B may go.
        (weighted(3, 1, 1), True),
        (weighted(1, 0), True),
        (weighted(0, 1), True),
        (weighted(1, 1, rule=SHARE), True),
        # Only B is left behind with a path to the disk.
        (weighted(1, 1, rule=DISK, cabled="B"), True),
        (weighted(1, 1, version=WindowsVersion.WINDOWS_2019), True),
    ],
)
def test_asking_each_node_finds_nothing_else(of, allowed, monkeypatch):
    model = Membership(of)

    def found():
        never = covers.a_stop_is_allowed(model).never
        return type(bmc.find_shortest(model.system, never, 2, lambda: 3600.0))

    assert found() is (Refuted if allowed else HoldsTo)
    places = {name: place for place, name in enumerate(of.node_names)}
    monkeypatch.setattr(covers, "alike", lambda *_: places)
    assert found() is (Refuted if allowed else HoldsTo)
