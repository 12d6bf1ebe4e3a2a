"""A proof of survival is withdrawn if the outcome of one of its faults contradicts it."""

import shutil
from dataclasses import replace
from pathlib import Path

import pytest

import quorate
from quorate.analysis.changes.revision import Revision
from quorate.checker.cross_check import _bug, cross_checked
from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.solve import solve
from quorate.checker.faults import steps_in
from quorate.checker.installed import families
from quorate.checker.objectives import takeovers_of
from quorate.checker.progress import Progress
from quorate.checker.query import Query, QueryKind
from quorate.checker.selection import Selection
from quorate.checker.takeovers import Recovery
from quorate.families.corosync.family import Corosync
from quorate.families.windows.membership.claims.survival import survives_witness_host

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

FAMILIES = Path(quorate.__file__).parent / "families"
THREE_NODES = FAMILIES / "corosync" / "examples" / "corosync-three-nodes.conf"
DISAGREES = "quorate disagrees with itself"


@pytest.fixture(autouse=True)
def _with_contradictions(monkeypatch):
    """Undo the patch with which a contradiction fails any other test."""
    monkeypatch.setattr("quorate.checker.cross_check._bug", _bug)


def withdrawn(results):
    return {result.claim.name for result in results if DISAGREES in result.reason}


def withdrawn_by(loaded, step, **changes):
    outcomes = takeovers_of(loaded, required_only=False)
    planted = [replace(one, **changes) if one.step.startswith(step) else one for one in outcomes]
    results = solve(Selection.of(loaded, plain=True), quorate.Limits())
    assert cross_checked(loaded, results, lambda: outcomes) == results
    return withdrawn(cross_checked(loaded, results, lambda: planted))


EXAMPLES = {
    "corosync": "corosync-three-nodes.conf",
    "etcd": "etcd-three-zones",
    "patroni": "patroni-synchronous",
    "pacemaker": "pacemaker-drbd.crm",
    "proxmox": "proxmox-ceph",
    "sentinel": "sentinel-three-hosts",
    "windows": "file-server.toml",
}


def example(family):
    return quorate.load(FAMILIES / family / "examples" / EXAMPLES[family])


@pytest.mark.parametrize("family", sorted(families()))
def test_an_outage_withdraws_the_proofs_about_its_fault(family):
    loaded = example(family)
    assert withdrawn_by(loaded, "isolate", outages=("",)) == {"survives-isolation(1)"}
    assert "survives-crash(1)" in withdrawn_by(loaded, "crash", outages=("",))


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({"outages": ("nfs",)}, {"comes-back-after-crash"}),
        ({"losses": {"nfs": DataAnswer(DataLoss.ALL)}}, {"comes-back-after-crash"}),
        ({"outages": ("",)}, {"comes-back-after-crash", "survives-crash(1)"}),
        ({"losses": {"nfs": DataAnswer(DataLoss.RECENT_WRITES)}}, set()),
        ({"outages": ("another",)}, set()),
        ({"outages": ("",), "is_split_brain": True}, set()),
        ({"outages": ("nfs",), "recovery": Recovery.MANUAL}, set()),
    ],
)
def test_which_outcomes_contradict_a_proof(changes, expected):
    assert withdrawn_by(example("pacemaker"), "crash nfs1", **changes) == expected


def test_an_accepted_fault_does_not_excuse_another(tmp_path):
    settings = tmp_path / "with.toml"
    settings.write_text('accept = [{claim="survives-crash(1)", fault="crash node1", reason="x"}]')
    loaded = quorate.load(THREE_NODES, settings)
    results = solve(Selection.of(loaded, plain=True), quorate.Limits())
    outcomes = {one.step: one for one in takeovers_of(loaded, required_only=True)}
    for step, part in (("crash node1", " with crash node1"), ("crash node2", "")):
        planted = [replace(outcomes[step], outages=("",))]
        titles = [r.title for r in cross_checked(loaded, results, planted.copy) if r.is_undecided]
        assert titles == [f"survives-crash(1){part}"]


@pytest.fixture
def wrong_estimate(monkeypatch):
    def certain_takeover(_family, _config, takeover, _node):
        return replace(takeover, outages=("",) if takeover.fault.kind == "crash" else ())

    monkeypatch.setattr(Corosync, "certain_takeover", certain_takeover)


@pytest.mark.usefixtures("wrong_estimate")
@pytest.mark.parametrize("names", [(), ("survives-crash(1)", "survives-isolation(1)")])
def test_the_check_is_unknown_and_has_no_certificate(tmp_path, names):
    report = quorate.check(THREE_NODES, claims=names, output=tmp_path)
    assert (report.exit_code, withdrawn(report.results)) == (3, {"survives-crash(1)"})
    assert DISAGREES in report.reports[0].findings[0].text
    assert not any(r.certificate for r in report.results if r.claim.name == "survives-crash(1)")
    assert any(r.certificate for r in report.results if r.claim.name == "survives-isolation(1)")


@pytest.mark.usefixtures("wrong_estimate")
def test_the_advice_and_the_audit_are_unknown(tmp_path):
    assert quorate.advise(THREE_NODES).exit_code == 3
    shutil.copy(THREE_NODES, tmp_path / "corosync.conf")
    assert quorate.audit(tmp_path, output=tmp_path / "out").exit_code == 3


@pytest.fixture
def wrong_what_if(monkeypatch):
    what_if = Corosync.what_if

    def stopping(family, loaded, steps, **options):
        answer = what_if(family, loaded, steps, **options)
        outcomes = [replace(outcome, running=()) for outcome in answer.outcomes]
        return replace(answer, outcomes=outcomes) if steps == steps_in(["crash node2"]) else answer

    monkeypatch.setattr(Corosync, "what_if", stopping)


@pytest.mark.usefixtures("wrong_what_if")
def test_the_review_uses_the_answers_of_its_map(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.report.html.review.MAP_SECONDS", 0.5)
    report = quorate.review(THREE_NODES, output=tmp_path)
    assert (report.exit_code, withdrawn(report.results)) == (3, {"survives-crash(1)"})
    assert DISAGREES in report.reviews[0].page.read_text("utf-8")


@pytest.mark.usefixtures("wrong_what_if")
def test_compare_uses_the_answers_of_its_table():
    revision = Revision(quorate.load(THREE_NODES), quorate.Limits(), Progress())
    assert (revision.design.report.exit_code, revision.contradicted) == (3, {"survives-crash(1)"})


def test_a_link_is_compared_even_if_it_is_not_required(monkeypatch):
    def further_takeovers(*arguments):
        return [replace(one, outages=roles) for one in original(*arguments)]

    path = FAMILIES / "windows" / "examples" / "stretched-cluster.toml"
    loaded = quorate.load(path)
    original, roles = type(loaded.family).further_takeovers, loaded.config.cluster.group_names
    monkeypatch.setattr(type(loaded.family), "further_takeovers", further_takeovers)
    name = next(c.name for c in Selection.of(loaded).claims() if "can-run-after-cut" in c.name)
    assert {result.verdict for result in quorate.check(path, claims=[name]).results} == {"unknown"}


STRICT_PAIR = """
version = "2022"
nodes = ["A", "B", "C"]
quorum.mode = "node-majority"
[[groups]]
name = "G"
resources = [{ name = "G", kind = "SQL Server Availability Group" }]
automatic_failover_set = ["A", "B"]
required_synchronized_secondaries_to_commit = 1
"""
ACCEPTANCE = '[[accept]]\nclaim = "can-commit-after-crash"\nreason = "consistency first"'


@pytest.mark.usefixtures("without_fixes")
def test_a_known_omission_is_no_bug_and_can_be_accepted(tmp_path):
    def recovery(text):
        (tmp_path / "c.toml").write_text(text, "utf-8")
        names = ["comes-back-after-crash", "can-commit-after-crash"]
        return quorate.check(tmp_path / "c.toml", claims=names).results[0]

    assert "does not cover the synchronous secondaries" in recovery(STRICT_PAIR).reason
    assert 'not "crash A" or "crash B"' in recovery(STRICT_PAIR + ACCEPTANCE).condition


THREE_SITES = """
version = "2022"
sites = ["East", "North", "West"]
quorum.mode = "node-majority"
nodes = [
    { name = "A", site = "North" },
    { name = "B", site = "North", votes = 0 },
    { name = "C", site = "North", votes = 0 },
    { name = "D", site = "East", votes = 0 },
    { name = "E", site = "West" },
    { name = "F", site = "West" },
]
[[groups]]
name = "G"
resources = [{ name = "G", kind = "generic-service", possible_owners = ["A", "B"] }]
"""


@pytest.mark.usefixtures("without_fixes")
def test_a_dropped_site_may_keep_quorum_without_the_role(tmp_path):
    (tmp_path / "c.toml").write_text(THREE_SITES, "utf-8")
    [result] = quorate.check(
        tmp_path / "c.toml", claims=["can-run-after-cut(North - West)"]
    ).results
    assert "does not cover a dropped site that keeps quorum by itself" in result.reason


@pytest.mark.usefixtures("without_fixes")
def test_accepting_the_loss_of_quorum_proves_nothing_about_a_dropped_site(tmp_path):
    names = ["can-run-after-cut(North - West)", "survives-cut(North - West)"]
    acceptance = f'[[accept]]\nproperty = "{names[1]}"\nreason = "rare"'
    (tmp_path / "c.toml").write_text(THREE_SITES + acceptance, "utf-8")
    results = quorate.check(tmp_path / "c.toml", claims=names).results
    assert [result.claim.name for result in results if result.is_undecided] == names[:1]


PAIR = """
totem {
    version: 2
    cluster_name: pair
}
nodelist {
    node {
        nodeid: 1
        ring0_addr: 192.0.2.1
    }
    node {
        nodeid: 2
        ring0_addr: 192.0.2.2
    }
}
quorum {
    provider: corosync_votequorum
    auto_tie_breaker: 1
}
"""


def test_only_the_cut_of_a_last_link_is_compared_with_disconnect(tmp_path):
    def withdrawn_by_disconnect(conf):
        loaded = quorate.load(conf)
        results = solve(Selection.of(loaded, ("survives-cut",)), quorate.Limits())
        assert results[0].is_proved
        cuts = loaded.family.further_takeovers(loaded, "disconnect")
        planted = [replace(cut, outages=("",), is_split_brain=False) for cut in cuts]
        assert planted
        return withdrawn(cross_checked(loaded, results, planted.copy))

    (tmp_path / "corosync.conf").write_text(PAIR, "utf-8")
    assert withdrawn_by_disconnect(tmp_path / "corosync.conf") == {"survives-cut"}
    assert withdrawn_by_disconnect(THREE_NODES) == set()


RULED_APART = """
version = "2022"
nodes = ["A", "B", "C", "D", "E"]
quorum.mode = "node-and-file-share-majority"
witness = { name = "share", on_node = "A" }
survives.in_order = [{ faults = ["crash", "isolation"] }]
groups = [
    { name = "G", apart_by_rule = ["r"], resources = [{ name = "G", kind = "generic-service" }] },
    { name = "H", apart_by_rule = ["r"], resources = [{ name = "H", kind = "generic-service" }] },
]
"""


def test_variants_are_compared_like_their_properties(tmp_path):
    (tmp_path / "cluster.toml").write_text(RULED_APART, "utf-8")
    loaded = quorate.load(tmp_path / "cluster.toml")
    assert withdrawn_by(loaded, "crash", outages=("", "G")) >= {
        "comes-back-after-crash-if-strict",
        "survives-crash-then-isolation",
    }
    loaded = quorate.load(Path(__file__).parents[1] / "testdata/windows/affinity-rules.json")
    roles = loaded.config.cluster.group_names
    assert "comes-back-after-crash-if-rules-yield" in withdrawn_by(loaded, "crash", outages=roles)


def test_the_crash_of_the_witness_host_is_compared(tmp_path):
    (tmp_path / "cluster.toml").write_text(RULED_APART, "utf-8")
    loaded = quorate.load(tmp_path / "cluster.toml")
    query = Query(survives_witness_host(loaded.config.cluster), QueryKind.CLAIM)
    proofs = [*decide_batch([query], 60, certify=False)]
    planted = [replace(one, outages=("",)) for one in takeovers_of(loaded, required_only=True)]
    assert withdrawn(cross_checked(loaded, proofs, planted.copy)) == {"survives-witness-host"}
