"""No answer of `what-if` contradicts a proof, in the repository's clusters or in generated ones.

After `make compare`, the sweep also covers the inputs that the other tests build.
"""

from contextlib import chdir, suppress
from dataclasses import replace
from math import inf
from random import Random

import pytest
from hypothesis import Phase, given, strategies as st

import quorate
from quorate.checker.cross_check import cross_checked, objections
from quorate.checker.deciding.solve import solve
from quorate.checker.objectives import takeovers_of
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Result
from quorate.checker.selection import Selection
from quorate.families.kit.takeovers import with_simulated
from quorate.inputs.loading import read_inputs
from quorate.report.faults import answers_to, single_faults
from quorate.system import Unknown
from tests.compare_commits import ROOT, every_input
from tests.families.test_check_and_what_if_agree import GENERATORS
from tests.families.test_single_points_of_failure import generated
from tests.sweeping import examples, more, swept

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

with chdir(ROOT):
    INPUTS = [one for one in every_input() if one.path.suffix != ".py"]
IN_CI = {
    "corosync-split-brain.conf",
    "early-mount.crm",
    "pacemaker-sap-hana.crm",
    "etcd-stall",
    "stretched-storage.toml",
    "pair-with-two-node",
}
"""These inputs have an outage beside a proof of survival."""
CASES = [
    pytest.param(one, id=one.name, marks=() if one.path.name in IN_CI else swept) for one in INPUTS
]
MOST_FAULTS = 60


def assert_no_contradiction(loaded):
    """Only the properties that some outcome contradicts need a solver."""
    selection = Selection.of(loaded)
    claims = selection.claims()
    has_partial = any(c.name.endswith(("freeze", "kill", "stalled-disk")) for c in claims)
    faults = [
        fault.alone
        for fault in single_faults(loaded.family.layout(loaded.config))
        if has_partial or fault.kind == "link" or not fault.is_partial
    ]
    answers = answers_to(loaded, faults[:MOST_FAULTS], 1, inf)
    outcomes = with_simulated(takeovers_of(loaded, required_only=False), answers)
    undecided = (Result(Query(c, QueryKind.CLAIM), Unknown("", ""), 0, {}) for c in claims)
    types = loaded.family.property_types
    suspects = frozenset(r.title for r in undecided if any(objections(r, outcomes, types)))
    results = solve(replace(selection, only=suspects), quorate.Limits())
    compared = cross_checked(loaded, results, lambda: outcomes)
    assert [result.reason for result in compared if "disagrees" in result.reason] == []


@pytest.mark.parametrize("files", CASES)
def test_the_inputs_of_the_tests_and_proofs(files):
    clusters = []
    with chdir(ROOT), suppress(quorate.InputError):
        clusters = read_inputs(files.paths, files.supplement).loaded
    for loaded in clusters:
        assert_no_contradiction(loaded)


@pytest.mark.parametrize("kind", ["windows", *more(GENERATORS)])
@examples(1, phases=[Phase.generate])
@given(seed=st.integers(0, 2**32))
def test_generated_clusters(tmp_path_factory, kind, seed):
    assert_no_contradiction(generated(kind, Random(seed), tmp_path_factory.mktemp(kind)))


@pytest.mark.parametrize(
    "setting",
    [
        "property stonith-enabled=false",
        *more(["rsc_defaults requires=quorum", "rsc_defaults requires=nothing"]),
        *more(f"property no-quorum-policy={policy}" for policy in ("freeze", "ignore")),
    ],
)
def test_a_second_instance_is_no_outage(tmp_path, setting):
    device = "primitive pdu stonith:fence_apc params ip=pdu username=u password=p"
    lines = ["node 1: a", "node 2: b", "node 3: c", "primitive db Dummy", device, setting]
    (tmp_path / "lab.crm").write_text("\n".join(lines), "utf-8")
    (tmp_path / "with.toml").write_text(
        'sites = ["A", "B"]\nsurvives = {site = 0, partition = 1}\n'
        'nodes = [{name="a", site="A"}, {name="b", site="A"}, {name="c", site="B"}]',
        "utf-8",
    )
    assert_no_contradiction(quorate.load(tmp_path / "lab.crm", tmp_path / "with.toml"))


@pytest.mark.parametrize(
    "accepted", ["", *more(['{claim = "no-loss-on-restart", reason = "cache"}'])]
)
def test_a_master_that_restarts_empty(tmp_path, accepted):
    (tmp_path / "with.toml").write_text(f"survives.kill = 1\naccept = [{accepted}]", "utf-8")
    example = ROOT / "model/quorate/families/sentinel/examples/sentinel-no-persistence"
    assert_no_contradiction(quorate.load(example, tmp_path / "with.toml"))
