"""Notes about votes, witnesses, promises and defaults that are valid but may not be intended."""

from collections.abc import Iterator
from typing import assert_never

from quorate.checker.notes import NoteKind
from quorate.families.windows.config import (
    MOST_FAULTS,
    Attribute,
    Cluster,
    DiskOnly,
    DynamicVotes,
    Element,
    Fault,
    Item,
    NodeAndCloudMajority,
    NodeAndDiskMajority,
    NodeAndFileShareMajority,
    NodeMajority,
    Requirements,
    ResourceKind,
    StaticVotes,
    VersionSource,
    WitnessKind,
)
from quorate.families.windows.config.recovery_sites import (
    failover_targets,
    main_site,
    manual_sites,
    needless_voters,
)
from quorate.families.windows.readers.checked import Table
from quorate.families.windows.readers.hosted_witness import runs_its_witness, runs_with_cluster
from quorate.families.windows.readers.remarks import Remark, first_few, gathered
from quorate.families.windows.versions import WITNESS_ALWAYS
from quorate.text import enumerated

S2D_DISK_WITNESS = Remark(
    NoteKind.WARNING,
    (Attribute.WITNESS,),
    "Storage Spaces Direct does not support a disk witness; use a file share or cloud witness",
    id="s2d-disk-witness",
)
"""The source is wsfc.md 2.4."""
_Flaw = tuple[str, str]
"""The key and the description of a flaw in the quorum mode."""


def doubts(cluster: Cluster) -> Iterator[Remark]:
    """The remarks about the votes of a cluster, whatever format it was read from."""
    yield from _witness_doubts(cluster)
    if cluster.pool is not None and cluster.rule.witness_kind is WitnessKind.DISK:
        yield S2D_DISK_WITNESS
    if mode := _mode_doubt_of(cluster):
        flaw, text = mode
        yield Remark(NoteKind.DOUBTFUL, (Attribute.RULE,), text, id="quorum-mode", subjects=(flaw,))
    if cluster.rule.nodes_vote:
        yield from _vote_doubts(cluster)


def _mode_doubt_of(cluster: Cluster) -> _Flaw | None:
    match cluster.vote_changes:
        case StaticVotes():
            return _static_doubt(cluster)
        case DynamicVotes(witness_follows=False):
            return _dynamic_nodes_doubt(cluster)
        case DynamicVotes():
            return _dynamic_witness_doubt(cluster)
        case other:
            assert_never(other)


def _dynamic_nodes_doubt(cluster: Cluster) -> _Flaw | None:
    """The documentation of Windows Server 2012 recommends an odd number of voters, and so a witness
    if the number of nodes is even (TechNet jj612870, Witness configuration)."""
    votes = sum(node.votes for node in cluster.nodes)
    match cluster.rule:
        case NodeMajority() if votes % 2 == 0:
            return "even-votes", (
                f"the nodes have an even number of votes ({votes}), so a network partition into "
                "equal halves may stop both sides; Microsoft recommends a witness in this case "
                f"for {cluster.version.title}"
            )
        case NodeAndDiskMajority() | NodeAndFileShareMajority() if votes % 2 and votes > 1:
            return "needless-witness", (
                f"the nodes already have an odd number of votes ({votes}), and the witness makes "
                "it even; Microsoft recommends no witness in this case for "
                f"{cluster.version.title}, but always one for later versions"
            )
        case NodeAndDiskMajority():
            return _disk_between_sites(cluster)
        case NodeMajority() | NodeAndFileShareMajority() | NodeAndCloudMajority() | DiskOnly():
            return None
        case _:
            assert_never(cluster.rule)


def _dynamic_witness_doubt(cluster: Cluster) -> _Flaw | None:
    """Any doubt about the choice of witness. From Windows Server 2012 R2 on, a witness is always
    recommended (wsfc.md 1.3; Microsoft, Deploy a quorum witness)."""
    match cluster.rule:
        case NodeMajority() if len(cluster.nodes) > 1:
            return "no-witness", (
                "there is no witness; since Windows Server 2012 R2, Microsoft recommends a "
                "witness for any number of nodes, because the witness votes only when that makes "
                "the total odd"
            )
        case NodeAndDiskMajority():
            return _disk_between_sites(cluster)
        case NodeMajority() | NodeAndFileShareMajority() | NodeAndCloudMajority() | DiskOnly():
            return None
        case _:
            assert_never(cluster.rule)


def _static_doubt(cluster: Cluster) -> _Flaw | None:
    """The recommended mode depends on the number of nodes and sites (wsfc.md 1.3, pitfalls P4, P7,
    P13). If nodes do not have exactly one vote each, votes count instead of nodes."""
    votes = sum(node.votes for node in cluster.nodes)
    match cluster.rule:
        case DiskOnly():
            return "disk-only", "only the disk votes, so the cluster stops when the disk fails"
        case NodeAndDiskMajority():
            return _useless_witness(votes) or _disk_between_sites(cluster)
        case NodeAndFileShareMajority() | NodeAndCloudMajority():
            return _useless_witness(votes)
        case NodeMajority():
            return _tie(votes)
        case _:
            assert_never(cluster.rule)


def _tie(votes: int) -> _Flaw | None:
    if votes % 2:
        return None
    return "even-votes", (
        f"the nodes have an even number of votes ({votes}), so a network partition into equal "
        "halves stops both sides; a mode with a witness is recommended"
    )


def _useless_witness(votes: int) -> _Flaw | None:
    if votes % 2 == 0:
        return None
    return "needless-witness", (
        f"the nodes already have an odd number of votes ({votes}), so the witness does not let "
        "the cluster survive more node failures, and it survives fewer while the witness is "
        f"down; Node Majority is recommended; {WITNESS_ALWAYS}"
    )


def _disk_between_sites(cluster: Cluster) -> _Flaw | None:
    sites = {node.site for node in cluster.nodes if node.site is not None}
    is_in_own_site = cluster.site_of_witness not in {None, *sites}
    if len(sites) < 2 or is_in_own_site or _is_witness_in_main_site(cluster):
        return None
    return "disk-between-sites", (
        f"the nodes are in {len(sites)} sites, but a witness disk is in only one of them, or is "
        "replicated; Node and File Share Majority is recommended for several sites"
    )


def _is_witness_in_main_site(cluster: Cluster) -> bool:
    return cluster.site_of_witness is not None and cluster.site_of_witness == main_site(cluster)


def _witness_doubts(cluster: Cluster) -> Iterator[Remark]:
    """Pitfalls P5 and P6: the witness is in a site with nodes, or on a node. The cluster must not
    run the server of its witness (Microsoft, Configure and manage quorum)."""
    witness = cluster.witness
    if witness is not None and witness.on_node is not None:
        yield Remark(
            NoteKind.WARNING,
            (Attribute.WITNESS, Attribute.ON_NODE),
            f"the witness is on {witness.on_node!r}, a node of the cluster itself, so both votes "
            "are lost with that node; move the witness to a server outside the cluster",
            id="witness-on-node",
            subjects=(witness.on_node,),
        )
        return
    if _is_witness_in_main_site(cluster):
        return
    if witness is not None and witness.site is not None and cluster.nodes_in(witness.site):
        main = main_site(cluster)
        place = f"for manual failover, the main site {main!r}" if main else "a site without nodes"
        yield Remark(
            NoteKind.WARNING if main else NoteKind.DOUBTFUL,
            (Attribute.WITNESS, Attribute.SITE),
            f"the witness is in {witness.site!r} together with nodes, so one site failure takes "
            f"down both; {place} is recommended",
            id="witness-with-nodes",
            subjects=(witness.site,),
        )


def _vote_doubts(cluster: Cluster) -> Iterator[Remark]:
    """Pitfall P18: nodes without a vote do not take over on their own, which is intended only in a
    site with manual failover."""
    manual, targets = manual_sites(cluster), failover_targets(cluster)
    elements: dict[str, Element] = {
        node.name: (Item(Attribute.NODES, index, node.name), Attribute.VOTES)
        for index, node in enumerate(cluster.nodes)
    }
    yield from gathered(
        NoteKind.DOUBTFUL,
        "nodes in a site with manual failover should have no vote, so that a fault of that site "
        "or its link cannot take quorum from the main site",
        [(elements[name], name) for name in needless_voters(cluster)],
        id="votes-in-manual-site",
    )
    without_vote = [
        (elements[node.name], node.name)
        for node in cluster.nodes
        if node.votes == 0 and (node.site not in manual or node.name in targets)
    ]
    yield from gathered(
        NoteKind.DOUBTFUL,
        "nodes without a vote cannot keep the cluster running when the nodes with votes are lost",
        without_vote,
        id="nodes-without-vote",
    )


def defaults(values: Table, cluster: Cluster) -> Iterator[Remark]:
    """The remarks about a checked document and the cluster that was made from it."""
    if cluster.version_source is VersionSource.ASSUMED:
        yield Remark(
            NoteKind.DEFAULTED,
            (Attribute.VERSION,),
            "the file does not name the Windows version, so the rules of "
            f'{cluster.version.title} are used; set it with a line such as version = "2019"',
            id="default-version",
        )
    yield from _witness_defaults(values, cluster)
    yield from _site_defaults(values, cluster)
    yield from _data_defaults(cluster)


def _witness_defaults(values: Table, cluster: Cluster) -> Iterator[Remark]:
    """Remarks about the witness's defaults. Only a witness with cables needs a remark. Over the
    network, all nodes reach what one of them reaches."""
    witness, read = values["witness"], cluster.witness
    cabled = read is not None and not read.kind.reached_over_network
    if witness and witness["reached_by"] is None and cabled:
        yield Remark(
            NoteKind.DEFAULTED,
            (Attribute.WITNESS, Attribute.REACHED_BY),
            "every node is assumed to have a path to the disk witness",
            id="witness-paths",
        )
    stands = read is not None and read.site is None and read.kind is not WitnessKind.CLOUD
    if stands and cabled and len({node.site for node in cluster.nodes} - {None}) > 1:
        yield Remark(
            NoteKind.WARNING,
            (Attribute.WITNESS, Attribute.SITE),
            "the witness disk is on storage in some site, and fails with that site; name the site "
            "in witness.site",
            id="witness-disk-site",
        )
    elif stands and cluster.sites and not _goes_with_nodes(values, cluster):
        yield Remark(
            NoteKind.ASSUMED,
            (Attribute.WITNESS, Attribute.SITE),
            "the witness is assumed to be outside all listed sites, so no site failure takes it "
            "down; if it is in one of them, set witness.site",
            id="witness-site",
        )


def _goes_with_nodes(values: Table, cluster: Cluster) -> bool:
    """The witness is on a node, or on what the cluster runs, and so in no place of its own."""
    settings = [row["setting"] for row in values["unmodelled"] or ()]
    on_node = cluster.witness is not None and cluster.witness.on_node is not None
    return on_node or runs_its_witness(cluster) or any(map(runs_with_cluster, settings))


def _site_defaults(values: Table, cluster: Cluster) -> Iterator[Remark]:
    if cluster.sites_not_promised:
        manual = [site.name for site in cluster.sites if site.manual_failover]
        yield Remark(
            NoteKind.ASSUMED,
            (Attribute.SITES,),
            f"the cluster need not survive the loss of {first_few(cluster.sites_not_promised)} by "
            f"itself: failover to {first_few(manual)} is manual",
            id="manual-failover",
        )
    apart = [row["name"] for row in values["nodes"] if row["site"] is None]
    if apart and cluster.sites:
        yield Remark(
            NoteKind.ASSUMED,
            (Attribute.NODES,),
            "these nodes are assumed to be outside all listed sites, so no site failure takes "
            "them down: " + first_few(apart),
            id="no-site",
        )


def _data_defaults(cluster: Cluster) -> Iterator[Remark]:
    without_data = [
        ((Item(Attribute.GROUPS, index, group.name), Attribute.RESOURCES), group.name)
        for index, group in enumerate(cluster.groups)
        if group.of_kind(ResourceKind.DISK)
        and not group.of_kind(ResourceKind.VIRTUAL_MACHINE)
        and not any(resource.writes_to for resource in group.resources)
    ]
    yield from gathered(
        NoteKind.DEFAULTED,
        "lost writes are not checked for these roles, because no resource is declared to keep "
        "data on their disks; set writes_to on each resource that does",
        without_data,
        id="disks-without-data",
    )


def promises(promised: Table | None, cluster: Cluster) -> Iterator[Remark]:
    """Remarks about faults that are asked about although the file does not say so, and about
    promises that are not asked as written."""
    if promised is None:
        yield Remark(
            NoteKind.DEFAULTED,
            (Attribute.REQUIREMENTS,),
            f"by default, quorate checks {_defaults(cluster)}; write a [survives] table to change "
            "that",
            id="default-promises",
        )
        return
    nodes = len(cluster.nodes)
    most = (
        (Attribute.CRASH, nodes, "nodes"),
        (Attribute.ISOLATION, nodes if nodes > 1 else 0, "nodes"),
        (Attribute.PARTITION, MOST_FAULTS if nodes > 1 else 0, "possible partitions"),
        (Attribute.WITNESS, int(cluster.witness is not None), "witnesses"),
        (Attribute.SITE, len(cluster.sites), "sites"),
    )
    for kind, number, what in most:
        if promised.get(kind.value, 0) > number:
            yield Remark(
                NoteKind.DOUBTFUL,
                (Attribute.REQUIREMENTS, kind),
                f"the cluster is required to survive {promised[kind.value]} such faults, but "
                f"there are only {number} {what}; {number} are checked"
                if number
                else "this fault cannot happen to the cluster, so the requirement has no effect",
                id="impossible-promise",
                subjects=(kind.value,),
            )
    for index, row in enumerate(promised.get("in_order", ())):
        lacking = [name for name in row["faults"] if not _can_happen(Fault(name), cluster)]
        if lacking:
            yield Remark(
                NoteKind.DOUBTFUL,
                (Attribute.REQUIREMENTS, Item(Attribute.IN_ORDER, index, "")),
                f"the fault {lacking[0]!r} cannot happen to this cluster, so the requirement has "
                "no effect",
                id="impossible-promise",
                subjects=tuple(lacking),
            )


def _defaults(cluster: Cluster) -> str:
    """What is asked about a cluster whose file promises nothing."""
    asked = [
        ("one crash", Fault.CRASH),
        ("one isolated node", Fault.ISOLATION),
        ("one witness failure", Fault.WITNESS),
        ("one site failure", Fault.SITE),
    ]
    if cluster.is_in_one_site:
        asked.pop()
    return enumerated([words for words, fault in asked if _can_happen(fault, cluster)])


def _can_happen(fault: Fault, cluster: Cluster) -> bool:
    match fault:
        case Fault.CRASH | Fault.REBOOT:
            return True
        case Fault.PLANNED_STOP | Fault.ISOLATION | Fault.PARTITION | Fault.LINK:
            return len(cluster.nodes) > 1
        case Fault.WITNESS | Fault.PATH:
            return cluster.witness is not None
        case Fault.SITE:
            return bool(cluster.sites)
        case _:
            assert_never(fault)


def storage_notes(cluster: Cluster, requirements: Requirements) -> Iterator[Remark]:
    """The remarks about storage, whatever format the cluster was read from. Ignores rows that only
    say which nodes have a path."""
    if not cluster.sites or cluster.is_in_one_site or not requirements.times(Fault.SITE):
        return
    everyone = set(cluster.node_names)
    located = {row.name for row in cluster.storage if row.sites or everyone <= {*row.reached_by}}
    located.update(cluster.storage_pool.volumes if cluster.storage_pool else ())
    unlocated = [
        ((Item(Attribute.GROUPS, index, group.name),), group.name)
        for index, group in enumerate(cluster.groups)
        if not group.disks | group.data <= located
    ]
    yield from gathered(
        NoteKind.ASSUMED,
        "the data of these roles is assumed to be available whichever site is lost; give its "
        "location in [[storage]]",
        unlocated,
        id="data-site",
    )
