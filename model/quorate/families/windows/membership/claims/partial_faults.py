"""The properties about freezes, stalled disks, cut links and a killed cluster service."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.checker.claim import Claim, Expectation, Topic
from quorate.checker.faults import Step
from quorate.families.windows.config import (
    Cluster,
    Exposure,
    Failing,
    Fault,
    Requirements,
    Risk,
    SiteLink,
    links_of,
)
from quorate.families.windows.config.requirements import CUT, PARTIAL_FAULTS
from quorate.families.windows.counting.situations import Situations
from quorate.families.windows.counting.thresholds import Losses
from quorate.families.windows.counting.wiring import Component, Wiring
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.claims.claimed_cluster import what_keeps_running
from quorate.families.windows.membership.claims.names import SURVIVES
from quorate.families.windows.membership.claims.shared_risks import (
    checked_risks,
    survives_risk,
)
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

LINK_QUORUM = Topic(
    "Does the cluster keep quorum if the link between two sites fails?",
    "The cluster keeps quorum",
    "if the link between two sites fails",
)


def partial_fault_claims(
    cluster: Cluster, requirements: Requirements, *, required: bool
) -> Iterator[Claim]:
    """Yield either the properties that the user has `required`, or the others."""
    expectation = Expectation.HOLDS if required else Expectation.OPEN
    for fault in PARTIAL_FAULTS:
        times = requirements.partial_times(fault)
        if bool(times) == required:
            links = [c for _, c in _site_links(cluster) if c.path] if fault == CUT else []
            main = _survives(cluster, fault, times or 1)
            usual = {claim.name for claim in link_warnings(cluster, requirements)} if links else ()
            for claim in (replace(main, selected_with=tuple(c.name for c in links)), *links):
                if claim.name not in usual:
                    yield replace(claim, expectation=expectation, is_required_if_named=True)


def checked_links(cluster: Cluster, requirements: Requirements) -> Iterator[tuple[SiteLink, Claim]]:
    """Yield the connections between sites that `check` covers, each with its claim about quorum.

    Unless they are required, these are the single links that no accepted failure domain contains.
    The claim has an empty `path` if the link cannot affect quorum.
    """
    exposure = requirements.exposure
    if requirements.partial_times(CUT) or requirements.partition:
        yield from _site_links(cluster)
    elif requirements.promises_something:
        accepted = {name for risk in exposure.risks if risk.accepted for name in risk.links}
        for link, claim in _site_links(cluster):
            declared = [own.name for own in exposure.links if {*own.sites} == {*link.sites}]
            if len(declared) < 2 and accepted.isdisjoint(declared):
                yield link, claim


def link_warnings(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """Yield the claims about links that are not required, but matter to roles or may be refuted."""
    if requirements.partial_times(CUT):
        return
    for link, claim in checked_links(cluster, requirements):
        if claim.path and (cluster.groups or _may_stop_cluster(cluster, link)):
            remedy = _link_remedy(cluster, link)
            yield replace(
                claim, expectation=Expectation.OPEN, is_required_if_named=True, remedy=remedy
            )


def _link_remedy(cluster: Cluster, link: SiteLink) -> str:
    """Advise on the votes first, because copies of the data do not help without quorum."""
    if pool := cluster.storage_pool:
        without_pool = replace(cluster, pool=None, campus=False, virtual_disks=())
        sides = ({n.name for n in cluster.nodes if n.site != lost} for lost in link.sites)
        if any(map(pool.offline, filter(None, sides))) and not _may_stop_cluster(
            without_pool, link
        ):
            return "Keep a full copy of each volume in each site, or add a second link."
    return "Use a witness that does not depend on this link, or add a second link."


def _may_stop_cluster(cluster: Cluster, link: SiteLink) -> bool:
    wiring, failed = Wiring(cluster, Exposure()), [Component(Failing.LINK, link.name)]
    return link in wiring.links and not Situations(wiring, Losses.AT_ONCE).goes_on(failed)


def partial_fault_claims_under(cluster: Cluster, assumed: Assumptions) -> Iterator[Claim]:
    """Yield the property to which a stored trace or certificate may belong."""
    if assumed.halt is not None:
        yield _survives(cluster, assumed.halt.value, assumed.faults.crash or 1)
    elif (assumed.whom or assumed.sites_apart) and assumed.risk.startswith(_LINK):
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


def _site_links(cluster: Cluster) -> Iterator[tuple[SiteLink, Claim]]:
    """Treat the connection between each pair of sites as a failure domain."""
    for link in links_of(cluster, Exposure()):
        risk = Risk(_LINK + link.name, links=(link.name,))
        exposure = Exposure(links=(link,), risks=(risk,))
        for _, claim in checked_risks(cluster, Requirements(exposure=exposure)):
            yield link, _of_site_link(cluster, claim, risk.name)


def _of_site_link(cluster: Cluster, claim: Claim, link: str) -> Claim:
    return replace(
        claim,
        name=f"{SURVIVES}{CUT}({link.removeprefix(_LINK)})",
        first_fault=Step.of("lose-link", [link.removeprefix(_LINK)]),
        sentence=f"{what_keeps_running(cluster)} if the {link} fails",
        topic=LINK_QUORUM,
    )
