"""The spec of votequorum agrees with corosync's own code."""

import os
from contextlib import suppress

import pytest

from quorate.families.corosync import spec
from quorate.families.corosync.model import Simulation, instance_of
from tests.oracles import vqsim

pytestmark = pytest.mark.skipif(bool(vqsim.missing()), reason=vqsim.missing())


@pytest.fixture(scope="module", autouse=True)
def _priority_of_daemons():
    """vqsim has short timers too, so other work on the machine must not delay it."""
    usual = os.getpriority(os.PRIO_PROCESS, 0)
    with suppress(PermissionError):
        os.setpriority(os.PRIO_PROCESS, 0, -10)
    yield
    os.setpriority(os.PRIO_PROCESS, 0, usual)


@pytest.fixture(scope="module")
def preload(tmp_path_factory):
    return vqsim.build_preload(tmp_path_factory.mktemp("vqsim"))


def test_seeded_sequences_end_in_states_of_the_spec(preload):
    totals, differences = vqsim.compare_all(range(150), preload)
    assert not differences
    assert totals["states"] > 700
    assert totals["refused"] > 10


def test_a_node_that_stays_with_a_quorate_one_may_keep_its_counts(preload):
    assert not vqsim.compare_all([2713, 3691], preload)[1]


def test_seeds_that_depend_on_when_a_node_sends_agree_in_every_run(preload):
    assert not vqsim.compare_all([34, 120, 142] * 12, preload)[1]


class HalfIsEnough(spec.Operator):
    def suffices(self, node, members):
        return 2 * self.total_votes(node, members) >= self.expected_votes(node)


def test_a_wrong_rule_is_noticed(preload):
    def simulation_of(cluster):
        return Simulation(instance_of(cluster, HalfIsEnough))

    _, differences = vqsim.compare_all(range(12), preload, simulation_of=simulation_of)
    assert any("model:" in difference for difference in differences.values())
