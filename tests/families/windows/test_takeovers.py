"""The answers that `takeovers` counts agree with `what-if` and with the model of membership."""

from dataclasses import replace
from pathlib import Path

import pytest
from hypothesis import given

from quorate.checker.faults import Detail, steps_in
from quorate.checker.installed import default_family
from quorate.checker.takeovers import Recovery
from quorate.families.kit.takeovers import answered
from quorate.families.windows.config import Failing
from quorate.families.windows.counting.survivors import Survivors
from quorate.families.windows.counting.wiring import Component
from quorate.families.windows.membership.simulation.fault_simulator import FaultSimulator
from quorate.families.windows.membership.simulation.incidents import shared_risk
from quorate.families.windows.readers import parse_native
from tests.corpus.random_exposures import exposed
from tests.families.windows.what_if.clusters import cluster_file
from tests.families.windows.what_if.test_agreement import generated
from tests.sweeping import examples, one_in

pytestmark = pytest.mark.slow

WINDOWS = default_family()
ARCHITECTURES = Path(__file__).parents[3] / "proofs" / "windows/architectures"
DESIGNS = {name: example.text for name, example in sorted(WINDOWS.examples().items())}
DESIGNS |= {p.stem: p.read_text(encoding="utf-8") for p in sorted(ARCHITECTURES.glob("*.toml"))}
LONE_NODE = "an isolated node also loses its path"
QUORUMS = [
    (nodes, witness, version, on)
    for nodes in ("AB", "ABC", "A B", "AB C", "AB CD")
    for version in ("2008", "2012", "2022")
    for witness in (None, "disk", "share", "disk-only", "cloud")
    for on in ("", 'site = "East"', 'on_node = "A"', 'reached_by = ["A", "B"]')
    if (witness or not on) and (witness != "cloud" or version == "2022")
    if ("site" not in on or " " in nodes) and ("on_node" not in on or witness == "share")
]


def load(text):
    return WINDOWS.loaded(parse_native(text, "cluster.toml"))


def pairs(loaded):
    """Yield each counted answer with that of `what-if`, in which roles may start anywhere."""
    cluster = loaded.config.cluster
    groups = tuple(replace(group, preferred_owners=()) for group in cluster.groups)
    config = replace(loaded.config, cluster=replace(cluster, groups=groups))
    for counted in WINDOWS.takeovers(loaded, required_only=False):
        if counted.fault.kind != "risk":
            answer = WINDOWS.what_if(
                replace(loaded, config=config), steps_in([counted.step]), detail=Detail.OUTCOMES
            )
            if LONE_NODE in " ".join(counted.conditions):
                others = [o for o in answer.outcomes if o.running != [[*answer.isolated]]]
                answer = replace(answer, outcomes=others)
            yield counted, answered(counted, answer.with_doubts())


def summary(takeover, roles):
    wait = takeover.wait
    if "" in takeover.outages:
        return "down", takeover.data.loss
    if wait.unknown:
        return "unknown", takeover.data.loss
    return wait.least, wait.most, {*takeover.outages} & {*roles}, takeover.data.loss


def assert_agreement(text):
    loaded = load(text)
    roles = [group.name for group in loaded.config.cluster.groups if group.crashes_to_survive]
    for counted, simulated in pairs(loaded):
        assert summary(counted, roles) == summary(simulated, roles), counted.step


@pytest.mark.parametrize("name", [*DESIGNS])
def test_the_designs_agree_with_what_if(name):
    assert_agreement(DESIGNS[name])


# Every twelfth row includes each layout, witness, version and placement.
@pytest.mark.parametrize(("nodes", "witness", "version", "on"), one_in(12, QUORUMS))
def test_each_kind_of_quorum_agrees_with_what_if(nodes, witness, version, on):
    assert_agreement(cluster_file(nodes, witness, version, on=on))


@pytest.mark.parametrize("name", sorted({*DESIGNS} - {"sql-no-witness"}))
def test_a_recommended_design_needs_no_operator_after_a_required_fault(name):
    for takeover in WINDOWS.takeovers(load(DESIGNS[name]), required_only=True):
        assert takeover.recovery is Recovery.MANUAL or not takeover.outages, takeover.step
        assert not takeover.wait.unknown


@pytest.mark.parametrize("seed", one_in(24, range(48)))
def test_generated_roles_agree_with_what_if(seed):
    """`what-if` starts rivals on separate nodes, and also times a role that may stay offline."""
    loaded = load(generated(seed))
    roles = {group.name for group in loaded.config.cluster.groups if group.crashes_to_survive}
    for counted, simulated in pairs(loaded):
        if roles.isdisjoint(counted.outages) or "" in simulated.outages:
            assert summary(counted, roles) == summary(simulated, roles), counted.step
        else:
            assert roles.intersection(simulated.outages) <= {*counted.outages}, counted.step
            assert counted.data.loss.rank >= simulated.data.loss.rank, counted.step


@examples(25)
@given(exposed())
def test_a_failure_domain_stops_the_cluster_as_in_the_model(drawn):
    cluster, exposure = replace(drawn[0], pool=None), drawn[1]
    survivors, simulator = Survivors(cluster, exposure), FaultSimulator(cluster, exposure)
    for risk in exposure.risks:
        outcomes = survivors.after_loss(Component(Failing.RISK, risk.name))
        impact = simulator.alone(shared_risk(cluster, exposure, risk))
        assert any(not outcome.members for outcome in outcomes) == impact.is_stop
