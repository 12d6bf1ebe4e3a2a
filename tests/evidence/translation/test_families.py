"""The families' specs are compared with CPython here, so that `check` need not do it."""

from pathlib import Path

import pytest

import quorate as q
from quorate.checker.deciding.accept import objection_to
from quorate.checker.specs.model import SpecModel
from quorate.evidence.translation.exploration import compare
from tests.sweeping import TIMES, more

FAMILIES = Path(q.__file__).parent / "families"
CLUSTERS = {p.name: p for p in FAMILIES.glob("*/examples/*") if p.parts[-3] != "windows"}
IN_CI = [
    "corosync-qdevice.conf",
    "etcd-kubernetes.yaml",
    "pacemaker-sap-hana.crm",
    "patroni-synchronous",
    "proxmox-ceph",
    "sentinel-three-hosts",
]


def parts_of(model):
    """CI covers every action, and the sweep every combination of classes that a scenario uses."""
    return (
        {*model.instance.spec.__mro__}
        if TIMES > 1
        else {action.function.__code__ for action in model.instance.actions}
    )


@pytest.mark.slow
@pytest.mark.drawn
@pytest.mark.parametrize("example", [*IN_CI, *more(sorted(CLUSTERS.keys() - IN_CI))])
def test_the_specs_of_a_family_agree_with_cpython(example):
    loaded = q.load(CLUSTERS[example])
    claims = (*loaded.family.claims(loaded.config), *loaded.family.claims_on_request(loaded.config))
    scenarios = dict.fromkeys(claim.scenario for claim in claims)
    models = [model for own in scenarios if isinstance(model := own.model(), SpecModel)]
    uncovered = set().union(*map(parts_of, models))
    assert uncovered
    while uncovered:
        model = max(models, key=lambda model: len(parts_of(model) & uncovered))
        uncovered -= parts_of(model)
        compare(model.translation)
        assert objection_to(model, on_work=pytest.fail) is None
