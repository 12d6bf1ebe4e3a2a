"""A service that stays down has no finite wait."""

import pytest

from tests.families.windows.recovery.designs import cluster, group, instance
from tests.families.windows.what_if.clusters import answer, cluster_file

STUCK, MOVING = instance("Stuck", "Disk", owners="M1"), group(M1="auto", M2="auto")
POOL = 'pool = "P"\nvolumes = ["V"]\nvirtual_disks = [{ name = "V", resiliency = "simple" }]'


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "step"),
    [
        pytest.param(cluster(MOVING), "lose-site Main", id="cluster"),
        pytest.param(cluster(STUCK), "crash M1", id="role"),
        pytest.param(cluster(top=POOL), "crash M1", id="volume"),
        pytest.param(cluster_file("AB", "disk"), "isolate A", id="isolated node"),
    ],
)
def test_an_outage_has_no_number(text, step):
    outcome = answer(text, step).outcomes[0]
    wait = outcome.to_json()["wait"]
    assert outcome.to_json()["needs_operator"]
    assert (wait["least_seconds"], wait["most_seconds"], wait["parts"]) == (None, None, [])
    assert "operator" in wait["unknown"]
    assert "until the fault is repaired" in next(outcome.takeover_lines())


def test_the_timers_of_the_other_roles_have_no_total():
    [alone] = answer(cluster(MOVING), "crash M1").to_json()["outcomes"]
    [both] = answer(cluster(MOVING, STUCK), "crash M1").to_json()["outcomes"]
    assert (alone["needs_operator"], both["needs_operator"]) == (False, True)
    assert alone["wait"]["most_seconds"] > 0
    assert (both["wait"]["most_seconds"], both["wait"]["parts"]) == (None, alone["wait"]["parts"])
    assert "Stuck" in both["wait"]["unknown"]
