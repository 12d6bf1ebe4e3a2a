"""Turns the steps of `what-if` into the events of the spec, and adds the step `force`."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass

from quorate.checker.faults import Step, steps_in
from quorate.families.corosync.config import COROSYNC, Cluster
from quorate.families.kit import steps as kit
from quorate.families.kit.cluster import FaultSupport, Nodes
from quorate.families.kit.names import StepError
from quorate.families.kit.situation import Situation
from quorate.families.kit.steps import TakenStep, follow
from quorate.text import written

type Event = tuple[str, Nodes]
"""An action of `spec.Membership`, and the nodes that it is about."""

_DRAINS = ("standby", "maintenance", "end-standby", "end-maintenance")
"""These steps change no vote."""


@dataclass(frozen=True)
class QuorumStep(TakenStep):
    events: tuple[Event, ...] = ()


def read_steps(
    steps: Iterable[Step | str], cluster: Cluster, own: Collection[str] = _DRAINS
) -> list[QuorumStep]:
    """Parse what-if steps. Raises `StepError` for the first unreadable or impossible step."""
    start = QuorumStep.at_start(cluster)
    return follow(
        steps_in(steps), start, lambda last, step: read_step(step, cluster, last.after, own)
    )


def read_step(
    given: Step,
    cluster: Cluster,
    before: Situation,
    own: Collection[str] = (),
    support: FaultSupport | None = None,
) -> QuorumStep:
    """Parse a step. A family's `own` steps and partial faults have no events."""
    step = kit.read_step(given, cluster, before, ("force", *own), support)
    events: Iterable[Event] = ()
    if step.kind == "force":
        _refuse_unforceable(step.nodes, cluster, before)
        events = [("set_expected", step.nodes)]
    elif step.after != before and not step.is_partial:
        events = events_between(cluster, before, step.after)
    return QuorumStep(
        given,
        step.kind,
        step.nodes,
        step.after,
        tuple(events),
        service=step.service,
        may_restart=step.may_restart,
    )


def _refuse_unforceable(nodes: Nodes, cluster: Cluster, before: Situation) -> None:
    if len(nodes) > 1:
        raise StepError("force takes one node; write a step for each")
    (name,) = nodes
    if (COROSYNC, name) in before.killed:
        raise StepError(f"corosync may be dead on {written(name)}; start corosync on it first")
    if name in before.stalled or before.cuts:
        raise kit.UnknownStep("quorate does not simulate force during a cut or on a stalled disk")
    ring = next(ring for ring in before.partitions if name in ring) - before.frozen
    if not any(node.votes for node in cluster.nodes if node.name in ring):
        why = "is in a partition with no votes, so quorum cannot be forced; leave the step out"
        raise StepError(f"{written(name)} {why}")


def why_rings_are_open(cluster: Cluster) -> str | None:
    """Why the spec does not say who stays quorate once there are several rings."""
    if cluster.device and cluster.device.algorithm == "lms" and cluster.waits_for_all:
        return "with lms and wait_for_all, a node that the QDevice refuses briefly may stay blocked"
    return None


def why_open(cluster: Cluster, steps: Sequence[QuorumStep]) -> str | None:
    """Why the events of these steps are only one of the ways in which they can go."""
    for step in steps:
        rings, is_lms = step.after.partitions, cluster.device and cluster.device.algorithm == "lms"
        if len(rings) > 1 and (reason := why_rings_are_open(cluster)):
            return reason
        rivals = [ring for ring in rings if is_lms or 2 * len(ring) == len(cluster.nodes)]
        if len(rivals) > 1 and any(action == "reach_device" for action, _ in step.events):
            return "which partition gets the vote depends on which node reaches the QDevice first"
    return None


def events_between(cluster: Cluster, before: Situation, after: Situation) -> Iterator[Event]:
    """The events between two situations that differ only by failures, or only by repairs."""

    def polls(rings: Iterable[Nodes]) -> Iterator[Event]:
        return (("poll", ring) for ring in rings if cluster.device)

    lost_before, lost = before.without_witness(cluster), after.without_witness(cluster)
    started = [frozenset({node}) for node in sorted(after.running - before.running)]
    rings = after.partitions
    new = [ring for ring in rings if ring not in (*before.partitions, *started)]
    is_repair = started or lost < lost_before or len(after.networks) < len(before.networks)
    if is_repair:
        for event in (*(("start", node) for node in started), *(("form", ring) for ring in new)):
            yield event
            yield from polls([event[1]])
        if back := lost_before - lost:
            yield "reach_device", back
        asking = [ring for ring in rings if ring & back]
    else:
        if crashed := before.running - after.running:
            yield "crash", crashed
        # The crash of its host takes the QDevice from all.
        takes_host = bool(cluster.device and cluster.device.on_node in crashed)
        if lost > lost_before and not takes_host:
            yield "lose_device", lost - lost_before
        yield from (("form", ring) for ring in new)
        asking = [r for r in rings if takes_host or r in new or r & (lost - lost_before)]
    yield from polls(asking)
    if cluster.device and cluster.device.algorithm == "ffsplit":
        halves = (ring for ring in rings if 2 * len(ring) == len(cluster.nodes))
        yield from polls(ring for ring in halves if ring not in asking)
