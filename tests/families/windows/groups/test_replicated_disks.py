"""A reservation of one copy of a disk does not protect another. Claims about two active nodes say
what they assume about storage that is copied between sites."""

from dataclasses import replace

import pytest

from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    Cluster,
    Group,
    Node,
    NodeMajority,
    Requirements,
    Resource,
    ResourceKind,
    Site,
    Storage,
    WindowsVersion,
)

FILES = Group(
    "Files",
    (
        Resource("disk", ResourceKind.DISK),
        Resource("address", ResourceKind.ADDRESS),
        Resource("share", ResourceKind.FILE_SHARE, writes_to=("disk",)),
    ),
)
ON_VOLUME = Group("VM", (Resource("machine", ResourceKind.VIRTUAL_MACHINE, writes_to=("v",)),))
ONLY_PATHS = (Storage("v", ("A", "C")),)
"""The nodes that can coordinate a shared volume, as an export lists them."""
STRETCHED = Cluster(
    "stretched",
    (Node("A", 1, "x"), Node("B", 1, "x"), Node("C", 1, "y")),
    NodeMajority(),
    sites=(Site("x"), Site("y")),
    groups=(FILES,),
    version=WindowsVersion.WINDOWS_2022,
)


def stands_in(*sites: str) -> tuple[Storage, ...]:
    return (Storage("disk", ("A", "B", "C"), sites),)


def in_subnets(*subnets: tuple[str, ...]) -> Cluster:
    nodes = tuple(Node(name, subnets=some) for name, some in zip("ABC", subnets, strict=True))
    return replace(STRETCHED, nodes=nodes, sites=())


@pytest.mark.parametrize(
    ("cluster", "copied"),
    [
        (STRETCHED, True),
        (replace(STRETCHED, storage=stands_in("x", "y")), True),
        (replace(STRETCHED, storage=stands_in("x")), False),
        (replace(STRETCHED, storage=stands_in()), False),
        (replace(STRETCHED, fencing=True), False),
        (replace(STRETCHED, groups=(ON_VOLUME,), volumes=("v",), storage=ONLY_PATHS), True),
        (replace(STRETCHED, nodes=tuple(map(Node, "ABC")), sites=()), False),
        (in_subnets(("lan",), ("lan", "heartbeat"), ("heartbeat",)), True),
        (in_subnets(("lan",), ("lan",), ("lan", "heartbeat")), False),
    ],
    ids=[
        "nothing is said",
        "two copies",
        "one copy",
        "apart",
        "fenced",
        "only paths",
        "no sites",
        "subnets apart",
        "one subnet",
    ],
)
def test_replicated_storage_adds_a_single_writer_condition(cluster, copied):
    claims = {claim.name: claim for claim in claims_about(cluster, Requirements())}
    for name in ("no-dual-activity", "one-owner"):
        assert ("replicated storage lets only one site write" in claims[name].given) is copied
        assert ("replicated between sites" in claims[name].sentence) is copied
    assert "one-answers" not in claims or not claims["one-answers"].given
