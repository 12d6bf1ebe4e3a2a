"""Adds a role's replicas, possible owners and storage to the panels of its outage."""

from collections.abc import Collection, Iterator
from dataclasses import replace

from quorate.drawing.looks import Look
from quorate.drawing.panels import Card
from quorate.drawing.quorum import Panel
from quorate.families.windows.config import Cluster, Group
from quorate.families.windows.config.obstacles import obstacles
from quorate.families.windows.config.replicas import replica_nodes
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.obstacle_text import obstacle_label
from quorate.text import written

_MOST_STORES = 3


def role_lines(cluster: Cluster, role: Group, node: str) -> Iterator[str]:
    """Yield the modes of the node's replica, or else whether the node can run the role."""
    barred = [*map(obstacle_label, obstacles(cluster, role, [node], alone=True))]
    places = replica_nodes(cluster.groups, role, cluster.node_names)
    replica = next((r for r in role.known_replicas if node in places.get(r.host, ())), None)
    if replica and replica.commit:
        if replica.host != node:
            yield f"instance {written(replica.host)}"
        yield f"{replica.commit.value} replica"
        if replica.host == node:
            yield f"{'automatic' if replica.is_automatic else 'manual'} failover"
        if node in role.possible_owners(cluster.node_names):
            yield from barred[:1]
    elif role.replicas:
        yield "no replica"
    else:
        yield barred[0] if barred else "possible owner"


def primaries(run: Run, role: Group) -> Iterator[str]:
    """Yield a node that can have the primary replica at each moment, or "" if there is none."""
    able = run.cluster.can_run(role) if role.has_replicas else ()
    first = role.preferred_owners + tuple(replica.host for replica in role.known_replicas)
    candidates = [node for node in (*first, *able) if node in able]
    for moment in run.moments:
        yield next((node for node in candidates if node in moment.situation.running), "")


def with_copies(
    panel: Panel, run: Run, role: Group, failed: Collection[tuple[str, str | None]]
) -> Panel:
    """Put the role's storage into its sites. `failed` has pairs of a storage name and a site."""
    cards: dict[str, list[Card]] = {}
    for row in run.cluster.storage_of(role)[:_MOST_STORES]:
        for site in filter(run.cluster.nodes_in, (*row.sites, *row.standby_sites)):
            label = run.names.site(site)
            state, look = "online", Look.ACTIVE
            if label in panel.failed_sites or (row.name, site) in failed:
                state, look = "down", Look.DOWN
            elif site not in row.sites:
                state, look = "asynchronous copy", Look.IDLE
            cards.setdefault(label, []).append(Card(written(row.name), (state,), look))
    return replace(panel, copies=cards)
