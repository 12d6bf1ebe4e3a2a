"""Small clusters on which every action of the models happens, by their titles in the output."""

from dataclasses import replace
from pathlib import Path

from quorate.families.windows.config import (
    Cluster,
    DiskOnly,
    Fault,
    Group,
    NodeAndDiskMajority,
    NodeAndFileShareMajority,
    NodeMajority,
    Requirements,
    Witness,
    WitnessKind,
)
from quorate.families.windows.readers import read_cluster
from quorate.families.windows.readers.imported import Imported

CLUSTERS = Path(__file__).resolve().parents[2] / "proofs" / "clusters"

UNEVEN = Path(__file__).resolve().parent / "clusters"
"""For each model, clusters with two of something or with one that differs. Elsewhere, a helper that
looks only at the first, or that takes all, makes no difference."""

REFUTED = {
    "share-on-a-node": ("planned-stop-keeps-quorum",),
    "by-hand": ("no-dual-activity",),
    "by-site": ("can-run-without-site",),
    "isolated-machines, enforced": (
        "isolated-machine-runs-once",
        "vm-runs-once",
        "no-dual-activity",
    ),
    "disk-of-another-group": (
        *("no-lost-write", "completes", "not-left-failed", "vm-has-disk", "planned-keeps-memory"),
        *("comes-back-after-crash", "comes-back-after-failure", "can-be-drained"),
        *("vm-runs-once", "no-dual-activity"),
    ),
    "three-rivals": ("no-dual-activity",),
    "two-providers": (
        *("served-again", "not-left-failed", "comes-back-after-crash", "can-be-drained"),
        "no-dual-activity",
        # A drain also chooses its target here, for which this claim states no condition.
        "incident-can-happen(one-drain)",
    ),
    "two-sets": ("comes-back-after-crash", "can-be-drained", "no-dual-activity"),
    "two-volumes": ("no-dual-activity",),
}
"""Claims that these designs do not keep even with the rules unbroken. They notice nothing there."""


def for_membership() -> dict[str, Imported]:
    """They also have claims about what they promise to survive."""
    files = (
        "three-nodes",
        "two-nodes-disk",
        "two-nodes-share",
        "disk-only",
        "four-two-sites-third-share",
    )
    four = _read("four-two-sites-third-share")
    third = four.cluster.sites[-1].name
    disk = Witness("Q:", WitnessKind.DISK, four.cluster.node_names, third)
    on_disk = replace(four.cluster, rule=NodeAndDiskMajority(), witness=disk)
    return {
        **{file: _read(file) for file in files},
        "four alone": replace(
            four,
            cluster=replace(
                four.cluster, rule=NodeMajority(), witness=None, sites=four.cluster.sites[:-1]
            ),
            requirements=Requirements(site=0),
        ),
        "four with a disk, two cut off": replace(
            four,
            cluster=on_disk,
            requirements=Requirements(isolation=2, in_order=((Fault.CRASH, Fault.PARTITION),)),
        ),
        "five, any two faults": replace(
            _read("five-nodes"), requirements=Requirements(any_two=True)
        ),
        "share-on-a-node": _with_own_share(_read("three-nodes")),
        **_with_dynamic_quorum(),
        **_uneven("membership"),
    }


def _with_own_share(read: Imported) -> Imported:
    """The last node hosts the witness, so that only the loss of the witness alone is survived."""
    nodes = read.cluster.node_names
    share = Witness("share", WitnessKind.FILE_SHARE, nodes, on_node=nodes[-1])
    cluster = replace(read.cluster, rule=NodeAndFileShareMajority(), witness=share)
    return replace(read, cluster=cluster, requirements=Requirements(crash=0, isolation=0))


def _with_dynamic_quorum() -> dict[str, Imported]:
    files = (
        "small/three-nodes-2012-r2",
        "two-nodes-cloud",
        "small/three-nodes-disk-2012",
        "small/three-nodes-share-2019",
    )
    # It does not survive the loss of the site that keeps both its votes.
    halves = replace(_read("small/two-sites-2012-r2"), requirements=Requirements(site=0))
    return {**{file: _read(file) for file in files}, "small/two-sites-2012-r2": halves}


def for_groups() -> dict[str, Cluster]:
    booking = _read("failback-at-night").cluster
    machines = _read("hyper-v").cluster
    isolated = _read("small/isolated-machines").cluster
    by_hand = _read("small/by-hand").cluster
    apart = _with(machines, "DC1", "DC2")
    disk = Witness("Q:", WitnessKind.DISK, booking.node_names[:2])
    return {
        "web-pair, fenced": replace(_read("web-pair").cluster, fencing=True),
        "hyper-v, ARCHIVE": _with(machines, "ARCHIVE"),
        "hyper-v, MAIL1": _with(machines, "MAIL1"),
        "file-server": _read("file-server").cluster,
        "sql-two-subnets": _read("sql-two-subnets").cluster,
        "failback-at-night": booking,
        "failback-at-night, disk only": replace(booking, rule=DiskOnly(), witness=disk),
        "failback-at-night, on two nodes": _on_two_nodes(booking),
        "hyper-v, DC1 and DC2": apart,
        "hyper-v, DC1 and DC2, enforced": _enforced(apart),
        "print-server, enforced": _enforced(_read("print-server").cluster),
        "isolated-machines": _with(isolated, "Mail VM"),
        "isolated-machines, on a disk": _with(isolated, "Archive VM"),
        "isolated-machines, enforced": _enforced(_as_rivals(_with(isolated, "Build VM"))),
        "by-hand": replace(by_hand, groups=(replace(by_hand.groups[0], stateless=False),)),
        "start-order": _after_both(_read("small/start-order").cluster),
        "by-site": _read("small/by-site").cluster,
        **{title: read.cluster for title, read in _uneven("groups").items()},
    }


def _read(file: str) -> Imported:
    return read_cluster(CLUSTERS / f"{file}.toml")


def _uneven(model_name: str) -> dict[str, Imported]:
    return {file.stem: read_cluster(file) for file in sorted((UNEVEN / model_name).glob("*.toml"))}


def _with(cluster: Cluster, *names: str) -> Cluster:
    """The cluster with only these groups."""
    return replace(cluster, groups=tuple(g for g in cluster.groups if g.name in names))


def _enforced(cluster: Cluster) -> Cluster:
    """Groups that avoid each other are never on the same node."""
    return replace(cluster, enforced_anti_affinity=True)


def _copy(group: Group) -> Group:
    """requires: the group has one resource."""
    return replace(group, name="Copy", resources=(replace(group.resources[0], name="Copied"),))


def _as_rivals(cluster: Cluster) -> Cluster:
    """The only group, and a copy that it avoids."""
    group = replace(cluster.groups[0], anti_affinity=("both",))
    return replace(cluster, groups=(group, _copy(group)))


def _after_both(cluster: Cluster) -> Cluster:
    """The first group starts after the second and a copy of it."""
    (waiting, first), (awaited, own) = cluster.groups, cluster.group_sets
    both = replace(awaited, groups=(first.name, _copy(first).name))
    return replace(cluster, groups=(waiting, first, _copy(first)), group_sets=(both, own))


def _on_two_nodes(cluster: Cluster) -> Cluster:
    """The last resource of each group can only be on the first two nodes."""
    two = cluster.node_names[:2]
    return replace(
        cluster,
        groups=tuple(
            replace(
                group,
                resources=(
                    *group.resources[:-1],
                    replace(group.resources[-1], possible_owners=two),
                ),
                preferred_owners=two,
            )
            for group in cluster.groups
        ),
    )
