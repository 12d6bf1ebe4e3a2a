"""The decisions that advice considers for a cluster."""

from dataclasses import replace

import pytest

from quorate.families.windows.config import (
    Cluster,
    Dependency,
    Group,
    Node,
    NodeAndDiskMajority,
    NodeMajority,
    Resource,
    ResourceKind,
    RestartAction,
    Site,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from tests.families.windows.advice.advising import of_groups, of_quorum, one_decision_away

SHARE = Resource("share", ResourceKind.FILE_SHARE, writes_to=("F:",))
FILES = Group("FS", (Resource("F:", ResourceKind.DISK), SHARE))

SERVER = Resource("server", ResourceKind.SERVICE)
AGENT = Resource("agent", ResourceKind.SERVICE, Dependency((("server",),)))
UNSAID = Cluster(
    "unsaid",
    (Node("A"),),
    NodeMajority(),
    groups=(
        Group("SQL", (Resource("D:", ResourceKind.DISK), SERVER, AGENT)),
        Group("DC", (Resource("machine", ResourceKind.VIRTUAL_MACHINE),)),
    ),
)

PAIR = Cluster(
    "pair",
    (Node("A", site="X"), Node("B", site="Y")),
    NodeMajority(),
    sites=(Site("X"), Site("Y")),
    groups=(FILES,),
    version=WindowsVersion.WINDOWS_2008,
)

WITH_DISK = Cluster(
    "with disk",
    (Node("A"), Node("B"), Node("C", votes=0)),
    NodeAndDiskMajority(),
    Witness("Q:", WitnessKind.DISK, ("A", "B")),
    version=WindowsVersion.WINDOWS_2019,
    dynamic_quorum=False,
)


@pytest.mark.parametrize(
    ("cluster", "decisions"),
    [
        (
            PAIR,
            {
                "add a file share witness outside all sites",
                "make share depend on F:",
            },
        ),
        (
            WITH_DISK,
            {
                "replace the witness with a cloud witness",
                "replace the witness with a file share witness",
                "let every node reach the witness",
                "give C a vote",
                "enable dynamic quorum",
            },
        ),
        (
            # The agent needs what needs the disk, and the machine has files somewhere.
            UNSAID,
            {
                "add a file share witness",
                "add a cloud witness",
                "add a disk witness",
                "make server depend on D:",
                "keep the files of machine on Cluster Shared Volume, and declare that in the "
                "configuration",
            },
        ),
    ],
    ids=["pair", "with disk", "unsaid"],
)
def test_no_decision_takes_a_vote_or_puts_the_witness_beside_nodes(cluster, decisions):
    assert {*of_quorum(cluster), *of_groups(cluster)} == decisions


NORTH = Resource("north", ResourceKind.ADDRESS, subnet="1")
SOUTH = Resource("south", ResourceKind.ADDRESS, subnet="2")
SAME = Resource("same", ResourceKind.ADDRESS, subnet="1")


def name_on(*clauses: tuple[str, ...]) -> Resource:
    return Resource("name", ResourceKind.NETWORK_NAME, Dependency(clauses))


EITHER = "make name depend on any one of its IP addresses (OR) instead of all of them"
MORE = "give name an OR dependency on a new IP address in subnet 2"
RESTART = "restart {} when it fails, and let its role fail over"


@pytest.mark.parametrize(
    ("resources", "decisions"),
    [
        ((NORTH, SOUTH, name_on(("north",), ("south",))), {EITHER}),
        ((NORTH, SOUTH, name_on(("north", "south"))), set()),
        (
            (NORTH, SAME, name_on(("north",), ("same",))),
            {"remove C from the possible owners of name"},
        ),
        ((NORTH, name_on(("north",))), {"remove C from the possible owners of name", MORE}),
        ((replace(SERVER, restart=RestartAction.NONE),), {RESTART.format("server")}),
        ((replace(SERVER, restart=RestartAction.RESTART),), {RESTART.format("server")}),
        ((SERVER, replace(AGENT, restart=RestartAction.RESTART)), set()),
        ((SERVER, replace(AGENT, restart=RestartAction.NONE)), {RESTART.format("agent")}),
    ],
)
def test_addresses_and_restarts_of_a_group_can_be_decided(resources, decisions):
    nodes = (Node("A", subnets=("1",)), Node("B", subnets=("1",)), Node("C", subnets=("2",)))
    cluster = Cluster("subnets", nodes, NodeMajority(), groups=(Group("G", resources),))
    assert {*of_groups(cluster)} == decisions


def test_an_availability_group_gets_replicas_only_on_nodes_that_vote(golden):
    group = Group("AG", (replace(SERVER, possible_owners=("A",)),), automatic_failover_set=("A",))
    nodes = (Node("A"), Node("B"), Node("C", votes=0))
    [(text, cluster)] = of_groups(Cluster("c", nodes, NodeMajority(), groups=(group,))).items()
    golden(text)
    [changed] = cluster.groups
    assert changed.possible_owners(("A", "B", "C")) == changed.automatic_failover_set == ("A", "B")


@pytest.mark.parametrize(
    ("version", "sites", "added"),
    [
        (WindowsVersion.WINDOWS_2012, (), {"share", "disk"}),
        (WindowsVersion.WINDOWS_2016, (), {"share", "cloud", "disk"}),
        (WindowsVersion.WINDOWS_2012, (Site("X"),), {"share", "disk"}),
        (WindowsVersion.WINDOWS_2016, (Site("X"),), {"share", "cloud", "disk"}),
    ],
)
def test_a_witness_stands_apart_where_one_would_build_it(version, sites, added):
    site = sites[0].name if sites else None
    nodes = (Node("A", site=site), Node("B", site=site))
    cluster = Cluster("c", nodes, NodeMajority(), sites=sites, version=version)
    found = of_quorum(cluster)
    apart = " outside all sites" if sites else ""
    words = {
        "share": f"add a file share witness{apart}",
        "cloud": "add a cloud witness",
        "disk": f"add a disk witness{apart}",
    }
    assert {word for word, decision in words.items() if decision in found} == added


def test_any_of_the_addresses_is_enough_after_it():
    group = Group("G", (NORTH, SOUTH, name_on(("north",), ("south",))))
    nodes = (Node("A", subnets=("1",)), Node("B", subnets=("2",)))
    cluster = Cluster("subnets", nodes, NodeMajority(), groups=(group,))
    after = of_groups(cluster)[EITHER]
    [changed] = after.groups
    assert [group.never_online_at(node) for node in nodes] == [("name",), ("name",)]
    assert [changed.never_online_at(node) for node in nodes] == [(), ()]


def test_a_name_is_reached_everywhere_after_it_got_one_more_address():
    group = Group("G", (NORTH, name_on(("north",))))
    nodes = (Node("A", subnets=("1",)), Node("C", subnets=("2", "3")))
    cluster = Cluster("subnets", nodes, NodeMajority(), groups=(group,))
    after = of_groups(cluster)[MORE]
    [changed] = after.groups
    assert [group.never_online_at(node) for node in nodes] == [(), ("name",)]
    assert [changed.never_online_at(node) for node in nodes] == [(), ()]


@pytest.mark.parametrize(("size", "added"), [(4, "N5 in Y, N6 in Y and N7 in Y"), (63, None)])
def test_nodes_are_added_until_the_sites_are_equal_but_not_past_64(size, added):
    nodes = (Node("N0", site="Y"), *(Node(f"N{n + 1}", site="X") for n in range(size)))
    cluster = Cluster("c", nodes, NodeMajority(), sites=PAIR.sites)
    texts = [text for text in one_decision_away(cluster) if text.startswith("add the node")]
    assert texts[-1:] == ([f"add the nodes {added}"] if added else [])
