"""The properties about freezes, stalled disks, cut links and a killed cluster service."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.checker.claim import Claim, Expectation, Topic
from quorate.families.windows.config import Cluster, Exposure, Fault, Requirements, Risk, links_of
from quorate.families.windows.config.requirements import CUT, PARTIAL_FAULTS
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.claims.claimed_cluster import what_keeps_running
from quorate.families.windows.membership.claims.names import SURVIVES
from quorate.families.windows.membership.claims.shared_risks import survives_risk, survives_risks
from quorate.families.windows.membership.claims.survival import survives_often
from quorate.families.windows.membership.labels import Halt
from quorate.families.windows.membership.scenario import MembershipScenario

_WORDS = {
    Halt.FREEZE.value: ("a node freezes", "{} nodes freeze", "M7: a frozen node is removed"),
    Halt.STALLED_DISK.value: (
        "a node's disk stalls",
        "the disks of {} nodes stall",
        "M8: hang detection may reset a node",
    ),
    Halt.KILL.value: (
        "the cluster service dies on a node",
        "the cluster service dies on {} nodes",
        "M9: a node without its cluster service is removed",
    ),
    CUT: (
        "the link between two nodes fails",
        "{} links between nodes fail",
        "M2: all members must reach each other",
    ),
}
"""For each fault, a clause for one occurrence, a clause for several, and the rule."""

_LINK = "link "


def partial_fault_claims(
    cluster: Cluster, requirements: Requirements, *, required: bool
) -> Iterator[Claim]:
    """Yield either the properties that the user has `required`, or the others."""
    expectation = Expectation.HOLDS if required else Expectation.OPEN
    for fault in PARTIAL_FAULTS:
        times = requirements.partial_times(fault)
        if bool(times) == required:
            links = [*_site_links(cluster)] if fault == CUT else []
            main = _survives(cluster, fault, times or 1)
            for claim in (replace(main, selected_with=tuple(c.name for c in links)), *links):
                yield replace(claim, expectation=expectation, is_required_if_named=True)


def partial_fault_claims_under(cluster: Cluster, assumed: Assumptions) -> Iterator[Claim]:
    """Yield the property to which a stored trace or certificate may belong."""
    if assumed.halt is not None:
        yield _survives(cluster, assumed.halt.value, assumed.faults.crash or 1)
    elif assumed.whom and assumed.risk.startswith(_LINK):
        yield _of_site_link(cluster, survives_risk(cluster, assumed), assumed.risk)
    elif assumed.faults.link:
        yield _survives(cluster, CUT, assumed.faults.link)


def _survives(cluster: Cluster, fault: str, times: int) -> Claim:
    nodes, (once, often, rule) = len(cluster.nodes), _WORDS[fault]
    halt = None if fault == CUT else Halt(fault)
    times = min(times, nodes if halt else max(1, nodes * (nodes - 1) // 2))
    claim = survives_often(cluster, Fault.CRASH if halt else Fault.LINK, times)
    assert isinstance(claim.scenario, MembershipScenario)
    happens = once if times == 1 else f"{often.format(times)}, one after another"
    if halt is Halt.STALLED_DISK:
        happens += " (roles can still hang there)"
    return replace(
        claim,
        name=SURVIVES + fault,
        sentence=f"{what_keeps_running(cluster)} if {happens}",
        topic=Topic(
            f"Does the cluster keep quorum if {happens}?",
            "The cluster keeps quorum",
            f"if {happens}",
        ),
        scenario=MembershipScenario(cluster, replace(claim.scenario.assumptions, halt=halt)),
        sources=(*claim.sources, rule),
        path=claim.path if halt or nodes > 1 else (),
        implies=(),
    )


def _site_links(cluster: Cluster) -> Iterator[Claim]:
    """Treat the connection between each pair of sites as a failure domain."""
    for link in links_of(cluster, Exposure()):
        risk = Risk(_LINK + link.name, links=(link.name,))
        exposure = Exposure(links=(link,), risks=(risk,))
        for claim in survives_risks(cluster, Requirements(exposure=exposure)):
            yield _of_site_link(cluster, claim, risk.name)


def _of_site_link(cluster: Cluster, claim: Claim, link: str) -> Claim:
    return replace(
        claim,
        name=f"{SURVIVES}{CUT}({link.removeprefix(_LINK)})",
        sentence=f"{what_keeps_running(cluster)} if the {link} fails",
        topic=Topic(
            "Does the cluster keep quorum if the link between two sites fails?",
            "The cluster keeps quorum",
            "if the link between two sites fails",
        ),
    )
