"""A Windows cluster and its counterexamples, as the map of a review shows them."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from itertools import permutations

from quorate.checker.faults import Step, step_kind
from quorate.checker.layout import (
    ClusterState,
    Layout,
    PartState,
    PlacedCopy,
    PlacedNode,
    PlacedWitness,
    Stream,
)
from quorate.drawing.looks import Look
from quorate.families.windows.config import Cluster, Group, Storage, links_of
from quorate.families.windows.config.copies import shared_stores, stores_of
from quorate.families.windows.config.pool import Copies
from quorate.families.windows.config.replicas import replica_nodes
from quorate.families.windows.config.steps import CLUSTER_SERVICE
from quorate.families.windows.config.witnesses import WayOfIsolated
from quorate.families.windows.groups import situation as groups
from quorate.families.windows.groups.explanation.run import Run as GroupsRun
from quorate.families.windows.groups.explanation.violations import violated
from quorate.families.windows.groups.labels import ActionLabel as GroupsLabel
from quorate.families.windows.membership.explanation.run import Run as MembershipRun
from quorate.families.windows.membership.labels import ActionLabel, Halt
from quorate.families.windows.membership.situation import Event, Moment
from quorate.families.windows.names import ClusterNames
from quorate.families.windows.readers import Imported
from quorate.families.windows.recovery import state as recovery
from quorate.families.windows.recovery.explanation import Run as RecoveryRun
from quorate.text import enumerated, written


def layout_of(imported: Imported) -> Layout:
    cluster, witness = imported.cluster, imported.cluster.witness
    storage = dict.fromkeys(cluster.volumes, "shared volume")
    storage |= {known.name: _place_of(known, cluster) for known in cluster.storage}
    if cluster.pool is not None:
        storage = {cluster.pool: "pool on the nodes' local disks", **storage}
    return Layout(
        [PlacedNode(node.name, node.site, node.votes) for node in cluster.nodes],
        [site.name for site in cluster.sites],
        {link.name: link.sites for link in links_of(cluster, imported.exposure)},
        PlacedWitness(witness.kind.title, cluster.site_of_witness, witness.on_node)
        if witness and imported.is_witness_known
        else None,
        storage,
        service_noun="role",
        copies=[*_copies(cluster)],
        replica_nodes={
            group.name: replica_nodes(cluster.groups, group, cluster.node_names)
            for group in cluster.groups
        },
        failure_domains=[risk.name for risk in imported.exposure.risks],
        has_separate_witness_path=bool(
            witness and witness.kind.way_of_isolated is WayOfIsolated.OPEN
        ),
        manual_sites=[site.name for site in cluster.sites if site.manual_failover],
        partial_faults=("freeze", "stall-disk", "cut", "kill"),
        programs={CLUSTER_SERVICE: frozenset(cluster.node_names)},
        replication={
            group.name: [
                Stream(
                    source.host,
                    target.host,
                    {source.host, target.host} <= {*group.synchronous_hosts},
                )
                for source, target in permutations(group.known_replicas, 2)
                if source.commit and target.commit
            ]
            for group in cluster.groups
        },
    )


def _copies(cluster: Cluster) -> Iterator[PlacedCopy]:
    of_roles = (store for group in cluster.groups for store in stores_of(cluster, group))
    for store in dict.fromkeys((*shared_stores(cluster), *of_roles)):
        for copy in store.copies:
            node = copy.host if copy.host in cluster.node_names else None
            alone = (
                "in the pool"
                if copy.drives and not node
                else "only copy"
                if node or copy.site
                else "shared"
            )
            kind = store.kind_of(copy) if store.copies[1:] else alone
            if copy.stores:
                kind += f", on {enumerated([disk.name for disk in copy.stores])}"
            sites = [copy.site] if node or copy.site else _sites_with_all(cluster, copy.drives)
            yield from (PlacedCopy(store.name, kind, site, node) for site in sites or [None])


def _sites_with_all(cluster: Cluster, drives: Copies | None) -> list[str | None]:
    """Return the sites whose nodes alone hold all of a volume in the pool."""
    sites = [site.name for site in cluster.sites] if drives else []
    return [site for site in sites if drives and drives.suffice(cluster.nodes_in(site))]


def _place_of(storage: Storage, cluster: Cluster) -> str:
    sites = f"in {enumerated([*map(written, storage.sites)])}, " if storage.sites else ""
    standbys = enumerated([*map(written, storage.standby_sites)])
    copied = standbys and f"; copied asynchronously to {standbys}"
    return f"{sites}reached by {ClusterNames(cluster).listed(storage.reached_by)}{copied}"


def states_of(explanation: object, roles: Sequence[Group] = ()) -> list[ClusterState]:
    """A counterexample about quorum knows no roles, so the cluster's `roles` are added to it."""
    match explanation:
        case MembershipRun(cluster=cluster, moments=moments):
            return [_of_membership(cluster, moment, roles) for moment in moments]
        case RecoveryRun():
            return [_of_recovery(explanation, moment) for moment in explanation.moments]
        case GroupsRun():
            return _of_groups_run(explanation)
        case _:
            return []


def _of_recovery(run: RecoveryRun, moment: recovery.Moment) -> ClusterState:
    cards = {node: run.node_card(node, moment) for node in run.cluster.node_names}
    is_lost = run.cluster.site_of_witness in moment.damage.sites
    return ClusterState(
        {node: PartState(card.look, ", ".join(card.state)) for node, card in cards.items()},
        witness=PartState(Look.DOWN, "down") if is_lost else None,
    )


def _of_membership(cluster: Cluster, moment: Moment, roles: Sequence[Group]) -> ClusterState:
    names, seen = ClusterNames(cluster), moment.situation
    owners = {written(role.name): role.possible_owners(cluster.node_names) for role in roles}
    offline = [role for role, nodes in owners.items() if seen.running.isdisjoint(nodes)]

    def state_of(node: str) -> PartState:
        if node not in seen.up:
            return PartState(Look.DOWN, seen.why_down(node))
        lost = [peer for peer in seen.up if not seen.reaches(node, peer)]
        cut = f", cannot reach {names.listed(lost)}" if lost else ""
        look, text = Look.ACTIVE, "in the cluster"
        if node not in seen.running:
            look, text = Look.WAITING, "outside the cluster" if seen.running else "no quorum"
        elif len(seen.partitions) > 1:
            look, text = Look.WRONG, "in one of several clusters"
        labels = [f"⚠ {role} offline" for role in offline]
        if node in seen.running:
            labels += (f"{role}?" for role, nodes in owners.items() if node in nodes)
        return PartState(look, text + cut, (*labels,), bool(lost), reaches=seen.up.difference(lost))

    held = f"held by {written(seen.holder)}" if seen.holder else "up"
    witness = PartState(Look.IDLE, held) if seen.witness_up else PartState(Look.DOWN, "down")
    nodes = {node: state_of(node) for node in cluster.node_names}
    fault = _fault_of(moment.event) if moment.event else None
    return ClusterState(nodes, witness, [*seen.vote_counts()], fault=fault)


def _fault_of(event: Event) -> Step | None:
    """Name the faults that the map would mistake for a crash or a partition, or overlook."""
    match event.label:
        case ActionLabel.SITE_FAILURE if event.site:
            return Step.of("lose-site", [event.site])
        case ActionLabel.ISOLATION:
            return Step.of("isolate", event.nodes)
        case ActionLabel.LINK_FAILURE if event.peer:
            return Step.of("disconnect", event.nodes, [event.peer])
        case ActionLabel.CRASH | ActionLabel.PLANNED_STOP if event.reboot:
            return Step.of("reboot", event.nodes)
        case ActionLabel.PLANNED_STOP:
            return Step.of("shutdown" if event.shutdown else "stop", event.nodes)
        case ActionLabel.CRASH if event.halt is Halt.KILL:
            return Step.of("kill", [CLUSTER_SERVICE], event.nodes)
        case ActionLabel.CRASH if event.halt:
            return Step.of(step_kind(event.halt.value), event.nodes)
        case ActionLabel.FORCE | ActionLabel.PATH_FAILURE:
            # The map has no such step, so it will not repeat the trace without it.
            return Step.of(event.label.value, event.nodes)
        case _:
            return None


def _of_groups_run(run: GroupsRun) -> list[ClusterState]:
    """Follow the resources that the violation is about, and mark its nodes in the last state."""
    wrong = violated(run)
    resources = [*dict.fromkeys((*wrong.things, *wrong.needs))] if wrong else []
    *earlier, last = (_of_groups(run, moment, resources) for moment in run.moments)
    up = {name for name, node in last.nodes.items() if node.look is not Look.DOWN}
    affected = up.intersection(wrong.nodes if wrong else ()) or up
    marked = {name: replace(last.nodes[name], look=Look.WRONG) for name in affected}
    return [*earlier, replace(last, nodes={**last.nodes, **marked})]


def _labels(group: groups.GroupSituation, node: str, resources: Sequence[str]) -> Iterator[str]:
    """Yield the role if it is on the node, and then the state of its `resources` there."""
    if group.active_on(node):
        yield written(group.name)
    elif group.owner == node:
        yield f"{written(group.name)} (not online)"
    for name in (name for name in resources if name in group.states):
        if name in group.stale_on(node):
            yield f"{written(name)}: still active"
        elif group.owner != node:
            continue
        elif name in group.lost | group.forgotten:
            yield f"⚠ {written(name)}: {'data' if name in group.lost else 'memory'} lost"
        elif name in group.unwritten:
            yield f"{written(name)}: unwritten data"
        else:
            yield f"{written(name)}: {group.states[name].value}"


def _of_groups(run: GroupsRun, moment: groups.Moment, resources: Sequence[str]) -> ClusterState:
    seen, event = moment.situation, moment.event
    # A box has room for few labels, so the property's own role comes first.
    ordered = sorted(seen.groups, key=lambda group: group.name != run.context.about)

    def state_of(node: str) -> PartState:
        roles = [label for group in ordered for label in _labels(group, node, resources)]
        is_cut_off = node in seen.stale
        if node in seen.frozen:
            look, text = Look.WAITING, "frozen"
        elif is_cut_off:
            look, text = Look.WAITING, "cut off"
        elif node in seen.members:
            look, text = Look.ACTIVE, "paused" if node in seen.paused else "in the cluster"
        else:
            look, text = Look.DOWN, "not in the cluster"
        if any(group.active_twice & group.active_on(node) for group in ordered):
            look = Look.WRONG
        return PartState(look, text, tuple(roles), is_cut_off)

    fault = None
    if event and event.node and event.label is GroupsLabel.DRAIN:
        fault = Step.of("drain", [event.node])
    elif event and event.node and event.label is GroupsLabel.CUT_OFF:
        fault = Step.of("freeze" if event.node in seen.frozen else "isolate", [event.node])
    return ClusterState({node: state_of(node) for node in run.cluster.node_names}, fault=fault)
