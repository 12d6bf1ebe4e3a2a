"""Repeats on the map what the table of pairs says about the timing of two faults."""

from itertools import product

from quorate.families.windows.config.reach import disconnected_by_links
from quorate.families.windows.membership.simulation import incidents
from quorate.families.windows.membership.simulation.fault_simulator import FaultSimulator, Impact
from quorate.families.windows.review.survival import Survival
from quorate.report.faults import Fault, Faults

_NODE_FAULTS = {
    "fail": incidents.NodeFault.CRASH,
    "shut down": incidents.NodeFault.PLANNED_STOP,
    "isolate": incidents.NodeFault.ISOLATION,
}
_WORST_FIRST = {
    Impact.STOPS: "The cluster stops",
    Impact.MAY_STOP: "The cluster can stop",
    Impact.UNKNOWN: "It is unknown whether the cluster stops",
}


def timing_of(survival: Survival, pair: Faults) -> str:
    """What happens if the second fault comes too soon; empty if that is no worse."""
    simulator, rows = survival.analysis.simulator, survival.analysis.rows
    first, second = (
        [row for row in rows if any(_is(fault, one, simulator) for one in row)] for fault in pair
    )
    impacts = {survival.too_soon(row, other) for row, other in product(first, second)}
    effect = next((text for impact, text in _WORST_FIRST.items() if impact in impacts), "")
    adjusts = simulator.cluster.votes_change
    reaction = "the votes are adjusted" if adjusts else "it has reacted to the first"
    return effect and f"{effect} if the second fault happens before {reaction}."


def _is(fault: Fault, incident: incidents.Incident, simulator: FaultSimulator) -> bool:
    """Whether a fault of the map is this incident of the table."""
    cluster = simulator.cluster
    match incident, fault.kind:
        case incidents.OneNode(), "node":
            return fault.part in incident.nodes and _NODE_FAULTS.get(fault.action) is incident.fault
        case incidents.SiteLost(site), "site":
            return (fault.part, fault.action) == (site, "fail")
        case incidents.SiteCutOff(site), "site":
            return (fault.part, fault.action) == (site, "isolate")
        case incidents.SitesApart(site, other), "site":
            sides = {frozenset(cluster.nodes_in(site)), frozenset(cluster.nodes_in(other))}
            rest = frozenset(cluster.node_names) - fault.cuts_off
            return fault.action == "isolate" and sides == {fault.cuts_off, rest}
        case incidents.SitesApart(site, other), "link":
            return {site, other} in disconnected_by_links(cluster, simulator.exposure, [fault.part])
        case _:
            return isinstance(incident, incidents.WitnessLost) and fault.kind == "witness"
