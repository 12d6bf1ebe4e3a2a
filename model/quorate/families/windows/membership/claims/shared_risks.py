"""The claims that a cluster survives the failure of something that several parts share: a rack, a
switch, or a host with the witness on it.

All of that is one fault, however many parts it takes down. They fail one after another, and the
cluster does nothing in between.
"""

from collections.abc import Iterator, Sequence

from quorate.checker.claim import Claim, Topic
from quorate.checker.faults import Step
from quorate.families.windows.config import Cluster, Exposure, Requirements, Risk
from quorate.families.windows.membership.assumptions import Assumptions, Faults
from quorate.families.windows.membership.claims import covers, properties
from quorate.families.windows.membership.claims.claimed_cluster import (
    SOURCE,
    assumed_of_pool,
    what_is_lost,
    what_keeps_running,
)
from quorate.families.windows.membership.claims.names import ClaimName
from quorate.families.windows.membership.claims.properties import MAJORITY
from quorate.families.windows.membership.explanation.violations import Violation
from quorate.families.windows.membership.labels import ActionLabel, by_action
from quorate.families.windows.membership.scenario import MembershipScenario
from quorate.families.windows.membership.simulation.incident_steps import IncidentSteps
from quorate.families.windows.membership.simulation.incidents import SharedRisk, shared_risk
from quorate.families.windows.membership.simulation.node_symmetry import NodeSymmetry
from quorate.families.windows.membership.state import MembershipState
from quorate.system import State, Value, action_name
from quorate.text import enumerated, written

type _TargetedFault = tuple[ActionLabel, tuple[tuple[str, ...], ...]]
"""A fault, and what it may hit."""


def survives_risks(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    """The claims that the cluster survives each unaccepted risk, if it should survive any fault.
    Parts that the cluster does not have are ignored, as when a change removes one."""
    return (claim for _, claim in checked_risks(cluster, requirements) if claim.path)


def checked_risks(cluster: Cluster, requirements: Requirements) -> Iterator[tuple[Risk, Claim]]:
    """Also yield the risks that cannot affect quorum, whose claims have an empty `path`."""
    exposure = requirements.exposure
    for risk in exposure.risks:
        if requirements.promises_something and not risk.accepted:
            faults = tuple(_faults(cluster, exposure, shared_risk(cluster, exposure, risk)))
            yield risk, survives_risk(cluster, _assumed(risk.name, faults))


def title_of(risk: str) -> str:
    """The title of the claim about this risk."""
    return f"{ClaimName.SURVIVES_RISK.value}({risk})"


def survives_risk(cluster: Cluster, assumptions: Assumptions) -> Claim:
    """The claim that the cluster survives the risk in these assumptions."""
    faults = list(zip(assumptions.in_order, assumptions.whom, strict=True))
    path = [
        action_name(label, *(whom[0] if label is ActionLabel.SITE_FAILURE else ()))
        for label, whom in faults
    ]
    # A side may win the witness, and then lose its path to it, if the network fails earlier.
    is_split = not {ActionLabel.PARTITION, ActionLabel.LINK_FAILURE}.isdisjoint(
        assumptions.in_order
    )
    at_once = (
        ", at the same moment"
        if is_split and ActionLabel.PATH_FAILURE in assumptions.in_order
        else ""
    )
    return Claim(
        name=title_of(assumptions.risk),
        first_fault=Step.of("risk", [assumptions.risk]),
        sentence=f"{what_keeps_running(cluster)} when {written(assumptions.risk)} fails, and with "
        f"it {enumerated([*_taken(faults)] or ['no voter'])}{at_once}",
        topic=Topic.survival(f"the loss of {assumptions.risk}"),
        why="parts that share something fail together, and the design should tolerate one fault",
        violation=what_is_lost(cluster),
        shown=Violation.STOPPED,
        scenario=MembershipScenario(cluster, assumptions),
        make_property=properties.runs_on,
        make_cover=covers.all_faults_happened,
        sources=(MAJORITY,) if cluster.pool is None else (MAJORITY, SOURCE),
        assuming=assumed_of_pool(cluster),
        path=tuple(path),
        depth_bound=2 * len(path),
    )


def _assumed(name: str, faults: Sequence[_TargetedFault]) -> Assumptions:
    """The assumptions that only these faults happen, one directly after another."""
    order = tuple(fault for fault, _ in faults)
    return Assumptions(
        faults=Faults.only(order),
        repairs=False,
        restarts=False,
        commits=False,
        planned_stop=0,
        votes_follow=False,
        in_order=order,
        whom=tuple(whom for _, whom in faults),
        risk=name,
    )


def _faults(cluster: Cluster, exposure: Exposure, failing: SharedRisk) -> Iterator[_TargetedFault]:
    """The risk's faults, in the simulator's order. If two sites lose each other, either may be
    the one that is dropped."""
    variables, labels = MembershipState(cluster, Assumptions()), by_action(cluster)
    sequences = IncidentSteps(NodeSymmetry(variables, exposure)).of(failing, _start(variables))
    for place in zip(*sequences, strict=True):
        label, site = labels[place[0][0]]
        named = dict.fromkeys(_named(variables.names, chosen) for _, chosen in place)
        yield label, ((site,),) if site else tuple(named)


def _start(variables: MembershipState) -> State:
    """The healthy state, with only the variables that `IncidentSteps` reads."""
    names, cluster = variables.names, variables.cluster
    everybody, witness = (1 << len(names)) - 1, cluster.witness
    cabled = sum(1 << names.index(name) for name in witness.reached_by) if witness else 0
    first, *others = variables.partition_variables
    state: dict[str, Value] = {variables.up_variable.name: everybody}
    state |= {variable.name: everybody for variable in variables.reach_variables}
    state |= {first.name: cabled if cluster.rule.needs_witness_to_belong else everybody}
    state |= {variable.name: 0 for variable in others}
    if variables.witness is not None:
        state |= {variables.witness.up.name: True, variables.witness.paths.name: cabled}
    return state


def _named(names: Sequence[str], chosen: State) -> tuple[str, ...]:
    """The nodes that a step chooses: those of a side, or a node and its peer."""
    sets = [int(chosen[key]) for key in ("side", "node", "peer") if key in chosen]
    return tuple(name for nodes in sets for place, name in enumerate(names) if nodes >> place & 1)


def _taken(faults: Sequence[_TargetedFault]) -> Iterator[str]:
    """What is down or out of reach afterwards."""
    affected: dict[ActionLabel, list[str]] = {}
    for label, whom in faults:
        affected.setdefault(label, []).extend(map(written, whom[0]))
    yield from affected.get(ActionLabel.CRASH, ())
    yield from (f"the site {site}" for site in affected.get(ActionLabel.SITE_FAILURE, ()))
    if ActionLabel.WITNESS_FAILURE in affected:
        yield "the witness"
    if paths := affected.get(ActionLabel.PATH_FAILURE):
        yield f"the path from {enumerated(paths)} to the witness"
    if ActionLabel.PARTITION in affected or ActionLabel.LINK_FAILURE in affected:
        yield "the connection between sites"
