"""Every family refuses or doubts the same bad settings, and can require any of its properties."""

import pytest

import quorate
from quorate.checker.claim import Expectation
from quorate.checker.qualifiers import why_unproved
from quorate.checker.selection import Selection
from quorate.errors import InputError
from tests.families.edited import example, file, fixture

pytestmark = pytest.mark.usefixtures("asked_once")

CLUSTERS = {
    "corosync": example("corosync-three-nodes.conf"),
    "pacemaker": example("pacemaker-drbd.crm"),
    "proxmox": example("proxmox-ceph"),
    "etcd": example("etcd-three-zones"),
    "patroni": example("patroni-synchronous"),
    "sentinel": example("sentinel-three-hosts"),
    "windows": fixture("windows/two-node-hyper-v.json"),
}
FIRST_NODES = {"corosync": "node1", "pacemaker": "nfs1", "proxmox": "pve1", "etcd": "cp1"}
FIRST_NODES |= {"patroni": "db1", "sentinel": "cache1", "windows": "HV01"}
PLAIN = "availability.nodes = 99.9"
every_family = pytest.mark.parametrize("family", CLUSTERS)


@pytest.fixture
def load(tmp_path):
    def load(family, settings):
        path = tmp_path / "settings.toml"
        path.write_text(settings.replace("NODE", FIRST_NODES[family]), encoding="utf-8")
        return quorate.load(CLUSTERS[family].save(tmp_path / "cluster"), path)

    return load


def unproved(loaded):
    """The reason why each property cannot be proved, by its title."""
    reasons = {c.title: why_unproved(loaded.qualifiers(c)) for c in Selection.of(loaded).claims()}
    return {title: reason for title, reason in reasons.items() if reason}


@pytest.mark.slow
@every_family
@pytest.mark.parametrize(
    ("settings", "message"),
    [
        ("survive.crash = 2", "did you mean 'survives'"),
        ("survives.crashes = 2", "did you mean 'crash'"),
        ("survives.crash = -1", "out of range"),
        ('survives.crash = "two"', "a whole number"),
        ('survives.properties = "no-split-brain"', "an array"),
        ("survives.properties = [1]", "text"),
        ('survives.properties = ["survives-frieze"]', "did you mean 'survives-freeze'"),
        ('survives.properties = ["quick"]', "no such property; remove it, or use "),
        ('survives.properties = [""]', "no such property|empty"),
        ('survives.properties = ["survives-risk(rack)"]', "no such property"),
        ("survives.in_order = [{ faults = [] }]", "fault"),
        ('risks = [{ name = "rack", nodes = ["nobody"] }]', "'nobody' is not"),
        ('risks = [{ name = "rack", sites = ["nowhere"] }]', "'nowhere' is not"),
        ("availability.nodes = 101", "0 to 100"),
        ('accept = [{ property = "no-split-brain" }]', "missing"),
    ],
)
def test_a_bad_setting_is_refused_with_its_line(load, family, settings, message):
    with pytest.raises(InputError, match=rf"settings\.toml:2: .*({message})"):
        load(family, f"# Ours\n{settings}\n")


RACK = 'risks = [{ name = "rack", %s }]\n'
SPARE = 'sites = ["spare", "other"]\nlinks = [{ name = "fibre", sites = ["spare", "other"] }]\n'
IN_ORDER = 'survives.in_order = [{ faults = ["crash"], availability = 99.9 }]'
ACCEPT = 'accept = [{ property = "survives-crash(1)", reason = "a test", availability = 99 }]'


@pytest.mark.slow
@every_family
@pytest.mark.parametrize(
    ("settings", "note", "title", "reason"),
    [
        ('risks = ["rack"]', None, "risk(rack)", "contains nothing; list the nodes"),
        (RACK % "nodes = []", None, "risk(rack)", "contains nothing; list the nodes"),
        (SPARE + RACK % 'sites = ["spare"]', "empty-site", "risk(rack)", "contains nothing"),
        (SPARE + RACK % 'links = ["fibre"]', "empty-site", "risk(rack)", "contains nothing"),
        (SPARE + "survives.site = 1", "empty-site", "-site", "spare is empty"),
        (SPARE, "empty-site", "-site", "spare is empty"),
        ("survives.availability = 99.9", "unchecked-requirement", "", "cannot require"),
        (IN_ORDER, "unchecked-requirement", "", "cannot require"),
        ("availability.availability = 99.9", "unread-key", None, ""),
        (ACCEPT, "unread-key", None, ""),
    ],
)
def test_a_setting_that_means_nothing_never_passes(load, family, settings, *, note, title, reason):
    """Releases accepted these files, except on Windows."""
    if family == "windows":
        with pytest.raises(InputError, match=r"settings\.toml:\d"):
            load(family, settings)
        return
    loaded = load(family, settings)
    assert note is None or note in {n.id for n in loaded.notes if n.is_warning}
    titles = [c.title for c in Selection.of(loaded).claims() if title is not None]
    expected = {known for known in titles if title in known}
    assert expected or title is None
    assert {known for known, why in unproved(loaded).items() if reason in why} == expected


@pytest.mark.slow
@every_family
@pytest.mark.parametrize(
    "settings",
    [
        RACK % 'nodes = ["NODE"], availability = 99.9',
        'nodes = [{ name = "NODE", availability = 99.9 }]\navailability.nodes = 99',
    ],
)
def test_a_meaningful_setting_raises_no_doubt(load, family, settings):
    plain, loaded = load(family, PLAIN), load(family, settings)
    assert [n.id for n in loaded.notes if n.is_warning] == [
        n.id for n in plain.notes if n.is_warning
    ]
    assert not unproved(loaded)


@pytest.mark.slow
@pytest.mark.parametrize("family", sorted({*CLUSTERS} - {"windows"}))
def test_a_witness_that_is_required_must_exist(load, family):
    assert [*unproved(load(family, "survives.witness = 1"))] == ["survives-witness(1)"]
    assert not unproved(load(family, "survives.witness = 0"))


@pytest.mark.parametrize(
    ("name", "text", "is_named"),
    [
        ("settings.toml", "[survives]\ncrash = 2", True),
        ("lab.with.toml.txt", 'sites = ["East"]', True),
        ("pyproject.toml", "[project]", False),
    ],
)
def test_a_misnamed_settings_file_is_not_passed_over(tmp_path, name, text, is_named):
    CLUSTERS["proxmox"].add(name, text).save(tmp_path)
    note_ids = {doubt.note.id for doubt in quorate.load(tmp_path).doubts}
    assert ("unused-supplement" in note_ids) == is_named


@pytest.mark.parametrize("fault", ["witness", "path"])
def test_the_loss_of_a_witness_that_does_not_exist_is_not_survived(load, fault):
    loaded = load("corosync", f'survives.in_order = [{{ faults = ["{fault}", "crash"] }}]')
    assert [*unproved(loaded)] == [f"survives-{fault}-then-crash"]


@pytest.mark.slow
@every_family
def test_every_property_that_can_be_selected_can_be_required(load, family):
    plain = load(family, PLAIN)
    claims = [*plain.family.claims(plain.config), *plain.family.claims_on_request(plain.config)]
    names = [*dict.fromkeys((*(claim.name for claim in claims), "survives-crash(2)"))]
    required = Selection.of(load(family, f"survives.properties = {names}"), plain=True)
    asked = [*(q.claim for q in required.queries()), *(r.claim for r in required.not_asked())]
    assert {c.name for c in asked if c.expectation is Expectation.HOLDS} >= {*names}
    titles = [claim.title for claim in required.claims()]
    assert len(titles) == len({*titles})


def test_a_requirement_can_be_limited_to_one_guest(load):
    title = "comes-back-after-isolation of vm:102"
    loaded = load("proxmox", f"survives.properties = {[title]}")
    assert [claim.title for claim in Selection.of(loaded).required_claims()] == [title]


TWO_CRASHES = 'survives.properties = ["survives-crash(2)"]\n'
WINDOWS = 'nodes = ["A", "B", "C"]\nversion = "2008"\n[quorum]\nmode = "node-majority"\n'


@pytest.mark.slow
@pytest.mark.parametrize(
    "cluster",
    [
        CLUSTERS["corosync"].add("a.with.toml", TWO_CRASHES),
        file("cluster.toml", TWO_CRASHES + WINDOWS),
    ],
    ids=["corosync", "windows"],
)
def test_a_listed_property_fails_the_check_and_gets_a_fix(cluster, tmp_path):
    cluster.save(tmp_path)
    report = quorate.check(tmp_path)
    [advice] = (checked.advice for checked in report.clusters)
    assert (report.exit_code, [*advice.failing]) == (1, ["survives-crash(2)"])
    assert [repair.repaired for repair in advice.repairs] == [{"survives-crash(2)"}]


@pytest.mark.slow
def test_convert_keeps_a_required_property(load, tmp_path):
    loaded = load("windows", TWO_CRASHES)
    converted = tmp_path / "converted.toml"
    converted.write_text(loaded.family.convert(loaded), encoding="utf-8")
    [claim] = Selection.of(quorate.load(converted)).required_claims()
    assert claim.name == "survives-crash(2)"
    # The settings file beside it belongs to the export.
    assert "unused-supplement" not in {note.id for note in quorate.load(converted).notes}
