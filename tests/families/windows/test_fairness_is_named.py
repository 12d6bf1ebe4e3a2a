"""Claims about infinite runs say that they assume fairness."""

import pytest

from quorate.checker.query import FAIR, Query, QueryKind
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    Cluster,
    Group,
    Node,
    NodeAndFileShareMajority,
    Requirements,
    Resource,
    ResourceKind,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.system import Ceases, LeadsTo

pytestmark = pytest.mark.slow

ADDRESS = Resource("ip", ResourceKind.ADDRESS)
GROUP = Group("G", (ADDRESS,), preferred_owners=("A",))


@pytest.mark.parametrize("version", [WindowsVersion.WINDOWS_2008, WindowsVersion.WINDOWS_2022])
def test_only_liveness_claims_assume_fairness(version):
    share = Witness("W", WitnessKind.FILE_SHARE, ("A", "B"))
    nodes, rule = (Node("A"), Node("B")), NodeAndFileShareMajority()
    cluster = Cluster("c", nodes, rule, share, groups=(GROUP,), version=version)
    models, wrong, ends = dict[object, object](), list[str](), 0
    for claim in claims_about(cluster, Requirements()):
        under = claim.scenario
        model = models.get(under) or under.model()
        models[under] = model
        is_liveness = isinstance(claim.make_property(model), LeadsTo | Ceases)
        ends += is_liveness
        if (FAIR in Query(claim, QueryKind.CLAIM).assumptions) is not is_liveness:
            wrong.append(claim.name)
        assert FAIR not in Query(claim, QueryKind.COVER).assumptions
    assert not wrong
    assert ends > 8
