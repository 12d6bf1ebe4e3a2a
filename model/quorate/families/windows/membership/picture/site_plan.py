"""Describes where the nodes and the witness of a cluster stand."""

from collections.abc import Sequence
from itertools import combinations

from quorate.drawing.dot import Drawing
from quorate.drawing.looks import Look
from quorate.drawing.panels import Card
from quorate.drawing.quorum import Panel, Scene, Site
from quorate.families.windows.config import Cluster, Witness, WitnessKind
from quorate.families.windows.membership.explanation.vote_text import (
    votes_of_witness,
    witness_words,
)
from quorate.families.windows.names import ClusterNames
from quorate.text import escaped, number_of

_SHAPES = {WitnessKind.DISK: "cylinder", WitnessKind.FILE_SHARE: "folder", WitnessKind.CLOUD: "box"}


def scene_of(names: ClusterNames, panels: Sequence[Panel]) -> Scene:
    """Return the scene that shows these panels in the cluster's sites."""
    cluster, witness, sites = names.cluster, names.cluster.witness, []
    for name in (*(site.name for site in cluster.sites), None):
        nodes = tuple(node.name for node in cluster.nodes if node.site == name)
        has_witness = panels[0].witness is not None and cluster.site_of_witness == name
        if nodes or has_witness:
            sites.append(Site("" if name is None else names.site(name), nodes, has_witness))
    return Scene(sites, panels, names.listed, _SHAPES[witness.kind] if witness else "box")


def witness_card(names: ClusterNames, witness: Witness, state: Sequence[str], look: Look) -> Card:
    host = "" if witness.on_node is None else f" on {names.node(witness.on_node)}"
    return Card("Witness", (witness_words(witness.kind).device + host, *state), look)


def weight(votes: int) -> str:
    return number_of(votes, "vote") if votes else "no vote"


def site_plan(cluster: Cluster) -> Drawing:
    """Draw the cluster as it is configured."""
    names = ClusterNames(cluster)
    nodes = {n: Card(names.node(n), (weight(votes),)) for n, votes in cluster.votes.nodes.items()}
    panel = Panel(nodes, {*map(frozenset, combinations(nodes, 2))})
    if witness := cluster.witness:
        name = [] if witness.name == witness_words(witness.kind).kind else [names.witness]
        card = witness_card(names, witness, [*name, votes_of_witness(cluster)], Look.ACTIVE)
        panel = Panel(nodes, panel.links, card, witness.reached_by)
    scene, title = scene_of(names, [panel]), escaped(f"{cluster.name} as it is configured")
    return Drawing(title, scene.blocks()[0], scene.description(panel))
