"""Mistyped values and incomplete statuses in deployments, each with a healthy twin."""

import pytest

from tests.families.databases.inputs import notes, swapped, unknown
from tests.families.deployment.test_formation import PODS, case
from tests.families.deployment.test_operators import crunchy, files, resource, zalando

ETCD = case("ordered-ready")
SPREAD = "topologySpreadConstraints: [{topologyKey: kubernetes.io/hostname, %s}]"


def pod(line):
    return swapped(ETCD, PODS, f"      {line}\n{PODS}")


def policy(value):
    return swapped(ETCD, "replicas: 3", f"replicas: 3\n  podManagementPolicy: {value}")


def operator(value):
    options = {"enable_pod_antiaffinity": value}
    return files(zalando(), resource("", "ConfigMap", "postgres-operator", data=options))


def dependency(value):
    member = f"{{image: quay.io/coreos/etcd, depends_on: {{web: {{condition: {value}}}}}}}"
    return {"compose.yaml": f"services:\n  web: {{image: nginx}}\n  etcd: {member}\n"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("make", "good", "bad"),
    [
        (policy, "Parallel", "parallel"),
        (pod, "hostNetwork: false", 'hostNetwork: "false"'),
        (lambda v: pod(SPREAD % f"whenUnsatisfiable: {v}"), "DoNotSchedule", "DontSchedule"),
        (lambda v: pod(SPREAD % f"nodeTaintsPolicy: {v}"), "Honor", "Honour"),
        (lambda v: files(zalando(patroni={"synchronous_mode": v})), True, "enabled"),
        (lambda v: files(crunchy(patroni={"syncPeriodSeconds": v})), 10, "10s"),
        (operator, "true", "yes"),
        (dependency, "service_started", "started"),
    ],
)
def test_a_rejected_value_is_one_defect(load, make, good, bad):
    assert "rejected-value" not in notes(load(make(good)))
    [defect] = (note for note in load(make(bad)).defects if note.id == "rejected-value")
    assert defect.place.line


def test_a_variable_is_no_certain_defect(load):
    loaded = load(policy("${POLICY}"))
    assert not loaded.defects
    assert "has a variable" in unknown(loaded)


@pytest.mark.parametrize("kind", ["Ready", "PodScheduled"])
def test_the_status_of_a_pod_must_show_that_it_is_ready(load, kind):
    status = {"phase": "Running", "conditions": [{"type": kind, "status": "True"}]}
    pods = (
        resource("", "Pod", f"kv-{n}", spec={"nodeName": f"n{n}"}, status=status) for n in "012"
    )
    assert ("pods-not-ready" in notes(load(ETCD | files(*pods)))) == (kind != "Ready")
