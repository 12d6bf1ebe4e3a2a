"""What is certain about a witness on a server that the cluster itself runs: it is lost together
with the node that runs it at that time (wsfc.md 10, P6). No model knows where the server goes then,
so all other survival claims stay open."""

from dataclasses import replace

from quorate.cluster import Cluster, Requirements, WitnessKind
from quorate.inquiry.claim import Claim
from quorate.windows.membership.claims.survival import survivability

WITNESS_HOST, ONE_CRASH = "survives-witness-host", "survives-crash(1)"


def hosted(cluster: Cluster) -> Cluster | None:
    """The cluster with its witness on a node: the one that the file names, or the one with the most
    votes. None if it has no file share witness, as when a file still says where an old one was."""
    if cluster.witness is None or cluster.witness.kind is not WitnessKind.FILE_SHARE:
        return None
    if cluster.witness.on_node is not None:
        return cluster
    heaviest = max(cluster.nodes, key=lambda node: node.votes)
    return cluster.with_witness(replace(cluster.witness, on_node=heaviest.name, site=None))


def survives_witness_host(cluster: Cluster) -> Claim:
    """One node crashes, which may be the one that hosts the witness."""
    assert cluster.witness is not None
    one_crash = Requirements(crash=1, isolation=0, witness=0, site=0, any_two=False)
    survives = next(iter(survivability(cluster, one_crash)))
    host = cluster.witness.on_node
    return replace(
        survives,
        name=WITNESS_HOST,
        sentence=f"{survives.sentence}, even of {host} while it runs the witness's file server",
        assuming=f"the file server of the witness runs on {host}",
    )
