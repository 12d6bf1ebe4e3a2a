"""The lease of an availability group prevents two primaries if half of LeaseTimeout is less than
the heartbeat timeout (rule L1). Expected values are worked out from that rule."""

import json
from dataclasses import astuple, replace

import pytest

import quorate
from quorate.checker.claim import Expectation
from quorate.checker.notes import NoteKind
from quorate.checker.parallel.run import Limits
from quorate.errors import InputError
from quorate.families.windows.claims import claims_about
from quorate.families.windows.encoding import decode, encode
from quorate.families.windows.readers import native_text, parse_native, read_cluster
from tests.real_powershell import run_powershell

pytestmark = pytest.mark.usefixtures("asked_once")

TWO = '["A", "B"]'
ONE_SUBNET = '[{ name = "A", subnets = ["n"] }, { name = "B", subnets = ["n"] }]'
TWO_SITES = '[{ name = "A", site = "x" }, { name = "B", site = "y" }]\nsites = ["x", "y"]'
KIND = 'kind = "SQL Server Availability Group"'


def file(version="2022", heartbeats="", resource="", nodes=TWO, kind=KIND):
    return f"""version = "{version}"
nodes = {nodes}
quorum.mode = "node-and-disk-majority"
witness.name = "W"
heartbeats = {{ {heartbeats} }}
[[groups]]
name = "G"
automatic_failover_set = ["A", "B"]
[[groups.resources]]
name = "AG"
{kind}
{resource}
"""


def beside(kind, more=""):
    return f'[[groups.resources]]\nname = "other"\nkind = "{kind}"\n{more}'


def lease_of(read):
    return read.cluster.leases(read.cluster.groups[0])["AG"]


def claims_of(read):
    return {claim.name: claim for claim in claims_about(read.cluster, read.requirements)}


def warnings_of(read):
    return [note.text for note in read.notes if note.kind is NoteKind.WARNING]


@pytest.mark.parametrize(
    "text",
    [
        file("2019"),
        file("2016", "same_subnet_threshold = 11"),
        file("2016", resource="lease_timeout = 19999"),
        file("2012 R2", "same_subnet_delay = 2000, same_subnet_threshold = 6", nodes=ONE_SUBNET),
        file(heartbeats="cross_subnet_threshold = 3, cross_site_threshold = 3", nodes=ONE_SUBNET),
    ],
)
def test_a_lease_that_ends_in_time_gets_no_warning(text):
    read = parse_native(text, "ag.toml")
    assert lease_of(read).ends_in_time
    assert not warnings_of(read)
    assert not read.unmodelled
    assert not any("stateless" in note.text for note in read.notes)


@pytest.mark.parametrize(
    ("text", "overlap", "by_default", "command"),
    [
        (file("2008 R2"), "5 s", True, "SameSubnetDelay = 2000"),
        (file("2012 R2"), "5 s", True, "SameSubnetThreshold = 20"),
        (file("2012 R2", "same_subnet_threshold = 20"), "5 s", True, "CrossSubnetThreshold = 20"),
        (file("2016"), "0 s", True, "SameSubnetThreshold = 20"),
        (file("2016", "same_subnet_threshold = 10"), "0 s", True, "SameSubnetThreshold = 20"),
        (file("2016", "same_subnet_threshold = 9"), "1 s", False, "SameSubnetThreshold = 20"),
        (file(heartbeats="same_subnet_delay = 275"), "4.5 s", False, "SameSubnetDelay = 1000"),
        (file(heartbeats="same_subnet_delay = 0"), "10 s", False, "SameSubnetDelay = 1000"),
        (file(resource="lease_timeout = 60000"), "10 s", False, "SameSubnetThreshold = 31"),
        (
            file(heartbeats="cross_site_threshold = 4", nodes=TWO_SITES),
            "6 s",
            False,
            "CrossSiteThreshold = 20",
        ),
    ],
)
def test_a_late_lease_names_its_seconds_and_a_fix_that_works(text, overlap, by_default, command):
    read = parse_native(text, "ag.toml")
    [warning] = [text for text in warnings_of(read) if "two primary" in text]
    claim, lease = claims_of(read)["no-dual-activity"], lease_of(read)
    assert f" {overlap}" in claim.violation
    assert lease.overlap in warning
    assert f"(Get-Cluster).{command}" in warning
    assert claim.expectation is (Expectation.OPEN if by_default else Expectation.HOLDS)
    assert replace(lease, heartbeats=replace(lease.heartbeats, **lease.fix)).ends_in_time


def test_a_lease_that_no_heartbeats_cover_has_to_be_lowered():
    read = parse_native(file("2008 R2", resource="lease_timeout = 60000"), "ag.toml")
    assert lease_of(read).remedy == "lower LeaseTimeout"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "claim", "verdict", "exit_code"),
    [
        (file(), "no-dual-activity", "proved", 0),
        (file(), "stale-remembered", "proved", 0),
        (file(resource=beside("Distributed Network Name")), "no-dual-activity", "proved", 0),
        (file("2016"), "no-dual-activity", "refuted", 0),
        (file(resource="lease_timeout = 40000"), "no-dual-activity", "refuted", 1),
        # The lease protects nothing but the availability group.
        (file(resource=beside("IP Address")), "one-answers", "refuted", 0),
        (file(resource=beside("service")), "no-dual-activity", "refuted", 1),
        (file("2016", resource=beside("service")), "no-dual-activity", "refuted", 1),
        (file(resource=beside("service", 'depends_on = "[AG]"')), "no-dual-activity", "unknown", 3),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_verdicts_follow_the_lease(tmp_path, text, claim, verdict, exit_code):
    (tmp_path / "ag.toml").write_text(text, encoding="utf-8")
    report = quorate.check(tmp_path / "ag.toml", claims=[claim], limits=Limits(60, 1))
    assert (report.clusters[0].results[0].verdict, report.exit_code) == (verdict, exit_code)


@pytest.mark.slow
def test_the_lease_does_not_protect_a_group_that_starts_after_it(tmp_path):
    sets = """[[groups]]
name = "Later"
resources = ["app"]
[[group_sets]]
name = "first"
groups = ["G"]
trigger = "online"
[[group_sets]]
name = "second"
groups = ["Later"]
starts_after = ["first"]
"""
    (tmp_path / "ag.toml").write_text(file() + sets, encoding="utf-8")
    report = quorate.check(tmp_path / "ag.toml", claims=["no-dual-activity"], limits=Limits(60, 1))
    verdicts = {(result.query.claim.about, result.verdict) for result in report.clusters[0].results}
    assert {("G", "proved"), ("Later", "refuted")} <= verdicts


def test_a_lease_on_another_kind_is_refused():
    with pytest.raises(InputError, match=r"lease_timeout: only a resource of the kind"):
        parse_native(file(kind='kind = "SQL Server"', resource="lease_timeout = 1"), "ag.toml")


def test_writing_and_reading_keeps_the_lease():
    read = parse_native(file("2016", "cross_site_delay = 900", beside("File Share")), "ag.toml")
    again = parse_native(native_text(read), "ag.toml")
    assert (again.cluster, again.unmodelled) == (read.cluster, read.unmodelled)


def test_only_scenarios_that_read_the_lease_store_it():
    leased = claims_of(parse_native(file(heartbeats="same_subnet_threshold = 30"), "ag.toml"))
    plain = claims_of(parse_native(file(kind=""), "ag.toml"))
    for name in ("no-split-brain", "right-owner"):
        assert encode(leased[name].scenario) == encode(plain[name].scenario)
    late = leased["no-dual-activity"].scenario
    assert decode(encode(late)) == late


def export(cluster, parameters):
    return {
        "Cluster": {"Name": "C", "ClusterFunctionalLevel": 11, "DynamicQuorum": 1, **cluster},
        "Nodes": [{"Name": name, "NodeWeight": 1} for name in "ABC"],
        "Quorum": {"QuorumType": "Majority", "QuorumResource": None},
        "Groups": [{"Name": "G", "GroupType": 9999, "IsCoreGroup": False}],
        "Resources": [
            {
                "Name": "AG",
                "OwnerGroup": "G",
                "PossibleOwners": ["A", "B", "C"],
                "ResourceType": "SQL Server Availability Group",
                "Parameters": parameters,
            }
        ],
    }


def test_a_json_export_gives_lease_and_heartbeats(tmp_path, golden):
    data = export({"SameSubnetThreshold": 7, "SameSubnetDelay": 2000}, {"LeaseTimeout": 30000})
    (tmp_path / "c.json").write_text(json.dumps(data), encoding="utf-8")
    read = read_cluster(tmp_path / "c.json")
    golden(lease_of(read).overlap)
    assert not any("default is assumed" in note.text for note in read.notes)


@pytest.mark.external
def test_the_export_script_collects_lease_and_heartbeats(tmp_path):
    routes = ("SameSubnet", "CrossSubnet", "CrossSite")
    settings = {route + name: 500 for route in routes for name in ("Delay", "Threshold")}
    run_powershell(tmp_path, "./export.ps1", export(settings, {"LeaseTimeout": 30000}))
    lease = lease_of(read_cluster(tmp_path / "cluster.json"))
    assert (lease.timeout, astuple(lease.heartbeats)) == (30000, (500,) * 6)


def test_a_supplement_adds_what_an_export_lacks(tmp_path, golden):
    (tmp_path / "c.json").write_text(json.dumps(export({}, {})), encoding="utf-8")
    assert any("default is assumed" in n.text for n in read_cluster(tmp_path / "c.json").notes)
    (tmp_path / "more.toml").write_text(
        "heartbeats.same_subnet_threshold = 12\n"
        'groups = [{ name = "G", resources = [{ name = "AG", lease_timeout = 30000 }] }]',
        encoding="utf-8",
    )
    read = read_cluster(tmp_path / "c.json", tmp_path / "more.toml")
    golden(lease_of(read).overlap)


PASTED = """PS C:\\> Get-ClusterNode | Format-Table Name, State, NodeWeight

Name State NodeWeight
---- ----- ----------
A    Up             1
B    Up             1
C    Up             1

PS C:\\> Get-ClusterQuorum | Format-List *

Cluster        : C
QuorumResource :
QuorumType     : Majority

PS C:\\> Get-ClusterGroup

Name OwnerNode State
---- --------- -----
G    A         Online

PS C:\\> Get-ClusterResource

Name State  OwnerGroup ResourceType
---- -----  ---------- ------------
AG   Online G          SQL Server Availability Group

PS C:\\> Get-Cluster | fl *Threshold

CrossSubnetThreshold : 20
SameSubnetThreshold  : 15

PS C:\\> Get-ClusterResource AG | Get-ClusterParameter LeaseTimeout

Object Name         Value Type
------ ----         ----- ----
AG     LeaseTimeout 36000 UInt32

"""


def test_pasted_text_gives_lease_and_heartbeats(tmp_path, golden):
    (tmp_path / "c.txt").write_text(PASTED, encoding="utf-8")
    read = read_cluster(tmp_path / "c.txt")
    golden(lease_of(read).overlap)
    assert not any("no-dual-activity" in setting.claims for setting in read.unmodelled)


@pytest.mark.parametrize(
    "change",
    [
        "(Get-Cluster).SameSubnetThreshold = 5",
        "Get-ClusterResource AG | Set-ClusterParameter LeaseTimeout 90000",
    ],
)
def test_a_change_after_the_listings_leaves_only_the_lease_unknown(tmp_path, change):
    (tmp_path / "c.txt").write_text(f"{PASTED}PS C:\\> {change}\n", encoding="utf-8")
    settings = read_cluster(tmp_path / "c.txt").unmodelled
    changed = [(s.about, s.claims) for s in settings if "in line" in s.setting]
    assert changed == [(("G",), ("no-dual-activity",))]


@pytest.mark.parametrize(("votes", "expected"), [(0, Expectation.OPEN), (1, Expectation.HOLDS)])
def test_two_voters_are_not_blamed_for_a_voter_that_is_cut_off(votes, expected):
    read = parse_native(file(nodes=f'["A", "B", {{ name = "C", votes = {votes} }}]'), "ag.toml")
    assert claims_of(read)["survives-isolation(1)"].expectation is expected
