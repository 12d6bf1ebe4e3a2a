"""Declares which action of the kit's specs injects each kind of single fault."""

from collections.abc import Sequence

from quorate.checker.fault_scope import FaultAction
from quorate.checker.faults import step_kind
from quorate.families.kit.cluster import Cluster


def actions_for(cluster: Cluster, kinds: Sequence[Sequence[str]]) -> Sequence[FaultAction]:
    """Return `Restrictable.fault_actions` for a scenario with these `Faults.kinds`."""
    if [*map(len, kinds)] != [1]:
        return ()
    kind = kinds[0][0]
    if kind == "site" and cluster.has_placement:
        if cluster.in_any_zone:
            return [FaultAction("crash", "lose_site", ("lose_site.nodes",))]
        zones = {site.name: cluster.nodes_in(site.name) for site in cluster.sites}
        return [FaultAction("lose-site", "lose_site", ("lose_site.nodes",), members=zones)]
    machine = "nodes" if cluster.has_placement else "node"
    signatures = {
        "crash": ("crash", machine),
        "planned-stop": ("shut_down", machine),
        "reboot": ("shut_down", machine),
        "isolation": ("isolate", machine),
        "partition": ("split", "side"),
        "site": ("lose_site", "site"),
        "freeze": ("freeze", "nodes"),
        "stall-disk": ("stall_disk", "nodes"),
        "cut": ("cut_link", "one", "other"),
        "kill": ("kill", "program", "node"),
    }
    if kind not in signatures:
        return ()
    action, *parameters = signatures[kind]
    return [FaultAction(step_kind(kind), action, tuple(f"{action}.{p}" for p in parameters))]
