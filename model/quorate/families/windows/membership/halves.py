"""Clusters in which two sites have half of the nodes each."""

from quorate.families.windows.config import Cluster


def may_be_halved(cluster: Cluster) -> bool:
    """Two sites have half of the nodes each, and all nodes vote."""
    inside = [cluster.nodes_in(site.name) for site in cluster.sites]
    sizes = [2 * len(nodes) for nodes in inside if nodes]
    every = len(cluster.nodes)
    return sizes == [every, every] and all(cluster.votes.nodes.values())
