"""The commands that make a change of a Windows cluster and undo it: none is missing, and no name
can inject a command."""

import json
import re
from dataclasses import replace
from typing import get_args

import pytest
from hypothesis import given, strategies as st

from quorate.checker.family import ByHand
from quorate.families.windows.advice.commands import (
    POWERSHELL,
    at_prompt,
    in_powershell,
    quoted,
    steps_between,
)
from quorate.families.windows.advice.settings import (
    ClusterProperty,
    DynamicQuorum,
    GroupProperty,
    Member,
    NodeVote,
    PossibleOwners,
    PreferredOwners,
    Provider,
    Providers,
    QuorumSetting,
    ResourceProperty,
    Setting,
)
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    DiskOnly,
    FailbackPolicy,
    Group,
    Node,
    NodeAndCloudMajority,
    NodeAndDiskMajority,
    NodeAndFileShareMajority,
    NodeMajority,
    Resource,
    ResourceKind,
    RestartAction,
    Site,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.readers import read_cluster
from quorate.report.text.changes import typed
from tests.families.windows.advice.advising import one_decision_away
from tests.real_powershell import run_powershell
from tests.sweeping import examples

DISK = Resource("F:", ResourceKind.DISK)
SHARE = Resource(
    "files",
    ResourceKind.FILE_SHARE,
    restart=RestartAction.NONE,
    possible_owners=("A", "B"),
    writes_to=("F:",),
)
ADDRESSES = tuple(Resource(name, ResourceKind.ADDRESS, subnet=name) for name in ("10", "20"))
NAME = Resource("name", ResourceKind.NETWORK_NAME, Dependency((("10",), ("20",))))
MACHINE = Resource("machine", ResourceKind.VIRTUAL_MACHINE)
FILES = Group("FS", (DISK, SHARE), failback=FailbackPolicy.IMMEDIATE, failover_threshold=2)
SITES = Group("SQL", (*ADDRESSES, NAME))
REPLICAS = Group(
    "AG", (Resource("AG", possible_owners=("A", "B")),), automatic_failover_set=("A", "B")
)

CLUSTER = Cluster(
    "all",
    (Node("A", site="X"), Node("B", site="X"), Node("C", site="Y", votes=0)),
    NodeAndFileShareMajority(),
    Witness(r"\\fs01\w", WitnessKind.FILE_SHARE, ("A", "B"), "X"),
    sites=(Site("X"), Site("Y")),
    groups=(FILES, SITES, REPLICAS, Group("VM", (MACHINE,))),
    version=WindowsVersion.WINDOWS_2019,
    dynamic_quorum=False,
)


def lines(decision, cluster=CLUSTER):
    """The commands to make the change, and to undo it."""
    steps = steps_between(cluster, one_decision_away(cluster)[decision])
    return tuple([*typed(way, steps.shell)] for way in (steps.make, steps.undo))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("decision", "make", "undo"),
    [
        (
            "give C a vote",
            ["(Get-ClusterNode -Name 'C').NodeWeight = 1"],
            ["(Get-ClusterNode -Name 'C').NodeWeight = 0"],
        ),
        (
            "enable dynamic quorum",
            ["(Get-Cluster).DynamicQuorum = 1"],
            ["(Get-Cluster).DynamicQuorum = 0"],
        ),
        (
            "move the witness outside all sites",
            [
                "# By hand: share a folder on a server outside the cluster, outside all sites, "
                "and give the cluster's computer account full control of it.",
                r"Set-ClusterQuorum -FileShareWitness '\\<server>\<share>'",
            ],
            [r"Set-ClusterQuorum -FileShareWitness '\\fs01\w'"],
        ),
        (
            "replace the witness with a cloud witness",
            [
                "# By hand: create an Azure storage account that every node can reach over HTTPS.",
                "Set-ClusterQuorum -CloudWitness -AccountName '<storage account>' "
                "-AccessKey '<access key>'",
            ],
            [r"Set-ClusterQuorum -FileShareWitness '\\fs01\w'"],
        ),
        (
            "add the node NODE4 in Y",
            [
                "# By hand: set up NODE4 with the software, networks and storage of the others "
                "in Y.",
                "Add-ClusterNode -Name 'NODE4' -NoStorage",
            ],
            ["Remove-ClusterNode -Name 'NODE4'"],
        ),
        (
            "let every node reach the witness",
            ["# By hand: connect C to the witness, as the other nodes are."],
            ["# By hand: remove the new connections to the witness."],
        ),
        (
            "disable failback for FS",
            ["(Get-ClusterGroup -Name 'FS').AutoFailbackType = 0"],
            ["(Get-ClusterGroup -Name 'FS').AutoFailbackType = 1"],
        ),
        (
            "reset the failover threshold of FS to its default",
            ["(Get-ClusterGroup -Name 'FS').FailoverThreshold = 4294967295"],
            ["(Get-ClusterGroup -Name 'FS').FailoverThreshold = 2"],
        ),
        (
            "make every node a possible owner of FS",
            ["Set-ClusterOwnerNode -Resource 'files' -Owners 'A', 'B', 'C'"],
            ["Set-ClusterOwnerNode -Resource 'files' -Owners 'A', 'B'"],
        ),
        (
            "restart files when it fails, and let its role fail over",
            ["(Get-ClusterResource -Name 'files').RestartAction = 2"],
            ["(Get-ClusterResource -Name 'files').RestartAction = 0"],
        ),
        (
            "make files depend on F:",
            ["Add-ClusterResourceDependency -Resource 'files' -Provider 'F:'"],
            ["Remove-ClusterResourceDependency -Resource 'files' -Provider 'F:'"],
        ),
        (
            "make name depend on any one of its IP addresses (OR) instead of all of them",
            ["Set-ClusterResourceDependency -Resource 'name' -Dependency '[10] or [20]'"],
            ["Set-ClusterResourceDependency -Resource 'name' -Dependency '([10]) and ([20])'"],
        ),
    ],
)
def test_each_setting_is_made_and_set_back_to_what_was_read(decision, make, undo):
    assert lines(decision) == (make, undo)


def test_an_address_is_added_before_it_is_needed_and_removed_after():
    nodes = (Node("A", subnets=("10",)), Node("B", subnets=("30",)))
    name = replace(NAME, depends_on=Dependency((("10",),)))
    cluster = Cluster("web", nodes, NodeMajority(), groups=(Group("Web", (ADDRESSES[0], name)),))
    more = "give name an OR dependency on a new IP address in subnet 30"
    set_to = "Set-ClusterResourceDependency -Resource 'name' -Dependency"
    assert lines(more, cluster) == (
        [
            "# By hand: add the resource IP address of name in 30 to the role Web: an unused IP "
            "address in 30.",
            f"{set_to} '[10] or [IP address of name in 30]'",
        ],
        [f"{set_to} '[10]'", "# By hand: remove the resource IP address of name in 30."],
    )


def test_a_new_owner_first_gets_what_it_needs(golden):
    """The cluster accepts a node without the software or the disk, and then fails over to it."""
    limited = [
        Resource(name, kind, possible_owners=("A",))
        for name, kind in (
            ("E:", ResourceKind.DISK),
            ("SQL Server", ResourceKind.APPLICATION),
            ("SQL Agent", ResourceKind.SERVICE),
            ("IP", ResourceKind.ADDRESS),
        )
    ]
    nodes = (Node("A"), Node("B"), Node("C"))
    cluster = Cluster("c", nodes, NodeMajority(), groups=(Group("SQL", tuple(limited)),))
    make, undo = lines("make every node a possible owner of SQL", cluster)
    golden(make[:2])
    assert [line for line in (*make[2:], *undo) if "By hand" in line] == []


@pytest.mark.slow
@pytest.mark.parametrize("version", WindowsVersion, ids=lambda version: version.value)
def test_every_change_has_commands_to_make_and_undo_it(version):
    dynamic = version not in {WindowsVersion.WINDOWS_2008, WindowsVersion.WINDOWS_2008_R2}
    cluster = replace(CLUSTER, version=version, dynamic_quorum=not dynamic)
    actual = one_decision_away(cluster)
    assert len(actual) > 10
    for decisions, changed in actual.items():
        steps = steps_between(cluster, changed)
        assert steps.make, decisions
        assert steps.undo, decisions
        assert steps.make != steps.undo


def test_what_a_version_does_not_have_yet_is_called_otherwise():
    old = Cluster("c", (Node("A"), Node("B")), NodeMajority(), version=WindowsVersion.WINDOWS_2012)
    make, undo = lines("add a disk witness", old)
    assert make[-1] == "Set-ClusterQuorum -NodeAndDiskMajority '<cluster disk>'"
    assert undo == ["Set-ClusterQuorum -NodeMajority"]


def test_the_oldest_version_has_a_command_of_its_own(golden):
    old = replace(CLUSTER, version=WindowsVersion.WINDOWS_2008, dynamic_quorum=True)
    golden(lines("give C a vote", old))
    golden(lines("make every node a possible owner of FS", old))
    nodes = (Node('A" & del "', votes=0), Node("B"), Node("C"))
    hostile = Cluster("c", nodes, NodeMajority(), version=WindowsVersion.WINDOWS_2008)
    make, _ = lines('give A" & del " a vote', hostile)
    assert all(line.startswith("rem By hand: ") for line in make)


HOSTILE = [
    "O'Brien's disk",
    "'; throw 'ran'; '",
    "\u2019; throw 'ran'; \u2018",
    "\u201a\u201b'\u2019; throw 1",
    "$(throw 'ran')",
    "`$x`",
    '"; throw "ran"; "',
    "\u201d; throw 1; \u201e",
    "--% | # @(1) {0} %PATH% \\",
    "-Name",
]


@pytest.mark.slow
@examples(200)
@given(st.one_of(st.sampled_from(HOSTILE), st.text()))
def test_a_name_is_one_literal_whatever_is_in_it(name):
    """PowerShell accepts five characters as a single quote, and two of them in a row as one inside
    a literal."""
    literal = quoted(name)
    inner = re.fullmatch(r"'((?:[^'\u2018-\u201b]|(['\u2018-\u201b])\2)*)'", literal)
    assert inner is not None
    assert re.sub(r"(['\u2018-\u201b])\1", r"\1", inner[1]) == name


@pytest.mark.parametrize("name", ["a\nthrow", "a\r", "a\u2028b", "a\u202eb", "a\x1b[2J"])
def test_line_breaks_and_invisible_characters_give_no_command(name):
    cluster = Cluster("c", (Node(name, votes=0), Node("B"), Node("C")), NodeMajority())
    changed = one_decision_away(cluster)[f"give {name} a vote"]
    [step] = steps_between(cluster, changed).make
    assert isinstance(step, ByHand)
    [line] = typed([step], POWERSHELL)
    assert line.startswith("# By hand: ")
    assert line.isprintable()


def test_a_name_with_a_wildcard_is_compared_and_not_matched():
    group = replace(FILES, name="SQL*", resources=(DISK, replace(SHARE, name="[a]")))
    cluster = replace(CLUSTER, groups=(group,))
    assert lines("disable failback for SQL*", cluster)[0] == [
        "(Get-ClusterGroup | Where-Object { $_.Name -eq 'SQL*' }).AutoFailbackType = 0"
    ]
    assert lines("make [a] depend on F:", cluster)[0] == [
        "Get-ClusterResource | Where-Object { $_.Name -eq '[a]' } | "
        "Add-ClusterResourceDependency -Provider 'F:'"
    ]


@pytest.mark.parametrize(
    "setting",
    [PossibleOwners("r", ("A",), ("A", "N*")), Providers("r", Dependency((("a [1]", "b"),)))],
)
def test_a_name_that_a_cmdlet_could_mistake_is_set_by_hand(setting):
    assert isinstance(in_powershell(setting), ByHand)


@pytest.mark.parametrize("name", ["a*", "a?", "-a", "/a", " a", "a ", "%a%", "a^", "a\nb", "##[a]"])
def test_cluster_exe_gets_no_name_that_could_mean_something_else(name):
    for setting in (NodeVote(name, 0), Provider("r", name, needed=True)):
        assert [type(step) for step in at_prompt(setting)] == [ByHand]


def test_cluster_exe_gets_no_comma_in_the_value_of_an_option():
    assert [type(step) for step in at_prompt(Provider("r", "a,b", needed=True))] == [ByHand]


PATTERNS = ["SQL*", "SQL?", "SQL[12]", "SQL[", "SQL`1"]
"""As wildcards, these match SQL1, or are not valid."""


def cluster_with_hostile_names():
    """An export. For each name, a group and its application have that name, and all that can be
    advised about a group is wrong with it."""
    nodes = ["A", "O'B $x \u2019", "C"]
    groups = [{"Name": "Cluster Group", "GroupType": "Cluster"}]
    resources = []

    def add(group, name, kind, owners=nodes, **more):
        row = {"Name": name, "OwnerGroup": group, "ResourceType": kind, "RestartAction": 2}
        resources.append({**row, "PossibleOwners": owners, "DependencyExpression": "", **more})

    share = {"SharePath": "\\\\fs\\it's $w (1)"}
    add("Cluster Group", "File Share Witness", "File Share Witness", Parameters=share)
    for name in ["SQL1", *PATTERNS, *HOSTILE]:
        settings = {"AutoFailbackType": 1, "FailoverThreshold": 0, "PreferredOwners": ["A"]}
        groups.append({"Name": name, "GroupType": "GenericApplication", **settings})
        add(name, name, "Generic Application", nodes[:2], RestartAction=0)
        add(name, f"{name} disk", "Physical Disk")
    needs = "([10]) and ([20])"
    add("SQL*", "SQL* name", "Network Name", DependencyExpression=needs)
    for network in ("10", "20"):
        add("SQL*", network, "IP Address", Parameters={"Network": network})
    return {
        "Cluster": {"Name": "c", "ClusterFunctionalLevel": 10, "DynamicQuorum": 0},
        "Nodes": [{"Name": name, "NodeWeight": 1} for name in nodes],
        "Quorum": {"QuorumType": "Majority", "QuorumResource": "File Share Witness"},
        "Groups": groups,
        "Resources": resources,
    }


def changed_everywhere(cluster):
    """Every setting that has a command differs, except in the group SQL1."""

    def changed(group):
        application, disk, *others = group.resources
        needs = Dependency(((disk.name,),))
        restart = RestartAction.FAIL_OVER
        application = replace(application, depends_on=needs, possible_owners=None, restart=restart)
        either = Dependency((("10", "20"),))
        others = [replace(r, depends_on=either) if r.depends_on.clauses else r for r in others]
        return replace(
            group,
            resources=(application, disk, *others),
            failback=FailbackPolicy.NEVER,
            failover_threshold=None,
        )

    first, second, third = cluster.nodes
    return replace(
        cluster,
        nodes=(first, replace(second, votes=0), third),
        rule=NodeMajority(),
        witness=None,
        dynamic_quorum=True,
        groups=(cluster.groups[0], *map(changed, cluster.groups[1:])),
    )


@pytest.mark.external
def test_in_powershell_the_commands_change_just_what_they_name_and_undo_it(tmp_path):
    export = cluster_with_hostile_names()
    (tmp_path / "before.json").write_text(json.dumps(export), encoding="utf-8")
    before = read_cluster(tmp_path / "before.json").cluster
    after = changed_everywhere(before)
    steps = steps_between(before, after)
    script = [
        *typed(steps.make, steps.shell),
        "./export.ps1 -Path made.json",
        *typed(steps.undo, steps.shell),
        "./export.ps1 -Path undone.json",
    ]
    run_powershell(tmp_path, "\n".join(script), export)
    assert read_cluster(tmp_path / "made.json").cluster == after
    assert read_cluster(tmp_path / "undone.json").cluster == before
    assert "it's $w (1)" in (tmp_path / "undone.json").read_text(encoding="utf-8-sig")


@pytest.mark.external
def test_in_powershell_a_node_preferred_owners_and_heartbeats_are_set_and_undone(tmp_path):
    export = cluster_with_hostile_names()
    export["Cluster"] |= {"SameSubnetDelay": 1000, "SameSubnetThreshold": 5}
    (tmp_path / "before.json").write_text(json.dumps(export), encoding="utf-8")
    imported = read_cluster(tmp_path / "before.json").cluster
    heartbeats = replace(imported.heartbeats, same_subnet_delay=1000, same_subnet_threshold=5)
    before = replace(imported, heartbeats=heartbeats)
    owners = (*before.node_names[:2], "N'4 $x")
    after = replace(
        before,
        nodes=(*before.nodes, Node(owners[-1])),
        groups=tuple(
            replace(group, preferred_owners=owners) if group.name == "O'Brien's disk" else group
            for group in before.groups
        ),
        heartbeats=replace(before.heartbeats, same_subnet_delay=2000, same_subnet_threshold=20),
    )
    steps = steps_between(before, after)
    script = [
        *typed(steps.make, steps.shell),
        "./export.ps1 -Path made.json",
        *typed(steps.undo, steps.shell),
        "./export.ps1 -Path undone.json",
    ]
    run_powershell(tmp_path, "\n".join(script), export)
    made = read_cluster(tmp_path / "made.json").cluster
    assert made.nodes == after.nodes
    # The reader keeps heartbeats only where a lease depends on them.
    for file, values in (("made.json", (2000, 20)), ("undone.json", (1000, 5))):
        exported = json.loads((tmp_path / file).read_text(encoding="utf-8-sig"))["Cluster"]
        assert (exported["SameSubnetDelay"], exported["SameSubnetThreshold"]) == values
    assert [g.preferred_owners for g in made.groups] == [g.preferred_owners for g in after.groups]
    assert read_cluster(tmp_path / "undone.json").cluster == imported


@pytest.mark.parametrize("setting", [PreferredOwners("G", ()), PossibleOwners("R", ("A",), ())])
def test_an_owner_list_is_cleared_by_hand(setting):
    assert isinstance(in_powershell(setting), ByHand)


@pytest.mark.external
def test_in_powershell_every_form_of_every_command_is_accepted(tmp_path):
    disk = Witness("SQL1 disk", WitnessKind.DISK, ("A",))
    modes = [
        (NodeMajority(), None),
        (DiskOnly(), disk),
        (NodeAndDiskMajority(), disk),
        (NodeAndFileShareMajority(), CLUSTER.witness),
        (NodeAndCloudMajority(), Witness("account", WitnessKind.CLOUD, ("A",))),
    ]
    versions = (WindowsVersion.WINDOWS_2012, WindowsVersion.WINDOWS_2019)
    settings = [
        *(QuorumSetting(*mode, version) for mode in modes for version in versions),
        *(Member("D", added) for added in (True, False)),
        *(Provider("SQL1", "SQL1 disk", needed) for needed in (True, False)),
        *(Providers("SQL* name", Dependency(clauses)) for clauses in ((("10", "20"),), ())),
        *(PreferredOwners("SQL1", owners) for owners in (("A", "C"), ("A",), ())),
        *(PossibleOwners("SQL1", (), owners) for owners in (("A", "C"), ("A",), ())),
        NodeVote("A", 0),
        DynamicQuorum(on=True),
        ClusterProperty("SameSubnetDelay", 2000),
        GroupProperty("SQL1", "FailoverThreshold", 3),
        ResourceProperty("SQL1", "RestartAction", 2),
    ]
    assert {*map(type, settings)} == {*get_args(Setting)}
    export = cluster_with_hostile_names()
    export["Cluster"]["SameSubnetDelay"] = 1000
    wrong = ["Add-ClusterNode -Name D", "Set-ClusterOwnerNode -Group SQL1"]
    script = [
        *typed([*map(in_powershell, settings)], POWERSHELL),
        *(f"try {{ {command} }} catch {{ 'refused' }}" for command in wrong),
    ]
    assert run_powershell(tmp_path, "\n".join(script), export).split() == ["refused"] * len(wrong)
