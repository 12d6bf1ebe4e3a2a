"""Chooses the spec and the constants for a scenario with partial faults."""

from collections.abc import Mapping, Sequence
from itertools import product
from typing import Any

from quorate.checker.faults import Steps
from quorate.families.kit.cluster import Cluster, Host, Nodes
from quorate.families.kit.partial import faults as specs
from quorate.families.kit.promises import Faults, why_unmodelled
from quorate.families.kit.scenario import SpecProblem
from quorate.families.kit.spec_model import step_constants
from quorate.families.kit.steps import PARTIAL_KINDS, TakenStep, read_steps

ROLLING_RESTART = "rolling-restart"
MOST_TARGETS = 256
_SPECS: Mapping[str, type] = {
    "freeze": specs.Freezes,
    "stall-disk": specs.StalledDisks,
    "cut": specs.Cuts,
    "kill": specs.Kills,
    ROLLING_RESTART: specs.RollingRestart,
}


def counted_kind(faults: Faults) -> str:
    """Return the partial fault or rolling restart that a scenario repeats, or an empty string."""
    return next((kind for kind in _SPECS if {*faults.kinds} == {(kind,)}), "")


def steps_of(cluster: Cluster, faults: Faults) -> Steps:
    """Return the given steps. A failure domain that leaves a partial partition is one step."""
    if "cut" in cluster.fault_support.kinds and why_unmodelled(cluster, faults.risk):
        return tuple(risk.fault for risk in cluster.failure_domains(faults.risk))
    return faults.sequence


def partial_kinds(cluster: Cluster, faults: Faults) -> set[str]:
    """Return the `FaultSupport.kinds` that a scenario needs."""
    steps = read_steps(steps_of(cluster, faults), cluster)
    kinds = {counted_kind(faults), *(step.kind for step in steps)}
    kinds.update("cut" for step in steps if step.after.cuts)
    return kinds.intersection(PARTIAL_KINDS.values())


def survival_names(cluster: Cluster, faults: Faults) -> set[str]:
    """Return the survival properties for the partial faults in a scenario."""
    kinds = {kind.replace("stall-disk", "stalled-disk") for kind in partial_kinds(cluster, faults)}
    return {f"survives-{kind}" for kind in kinds}


def possible_machines(cluster: Cluster) -> list[Nodes]:
    """List the sets of nodes that can make up a machine, stopping beyond `MOST_TARGETS`."""
    limits = cluster.scheduling.limits if cluster.scheduling else ()

    def fits(hosts: Sequence[Host], new: Host) -> bool:
        names = {new.name, *(host.name for host in hosts)}
        counted = ((names.intersection(limit.nodes), max(1, limit.most)) for limit in limits)
        return all(cluster.may_share_machine(host, new) for host in hosts) and all(
            len(nodes) <= most or not nodes & cluster.unplaced for nodes, most in counted
        )

    known = dict.fromkeys(
        cluster.on_machine_of(n) for n in cluster.names if n not in cluster.unplaced
    )
    groups = [[host for host in cluster.nodes if host.name in names] for names in known]
    for new in cluster.nodes:
        if new.name in cluster.unplaced and len(groups) <= MOST_TARGETS:
            groups += [[new], *([*hosts, new] for hosts in groups if fits(hosts, new))]
    return [frozenset(host.name for host in hosts) for hosts in groups]


def with_faults(own: SpecProblem, cluster: Cluster, faults: Faults) -> SpecProblem:
    """Add the faults to the problem of a family's own spec. `what-if` passes no faults."""
    support, kind = cluster.fault_support, counted_kind(faults)
    sizes = {**own.sizes, "Node": cluster.names}
    constants = {**own.constants, "most_splits": 1 if kind else max(1, len(cluster.nodes) - 1)}
    if kind != ROLLING_RESTART:
        # A sort has at least one member.
        sizes["Program"] = [*support.programs] or ["nothing"]
    if faults.are_any:
        return SpecProblem(own.specs, sizes, constants)
    if not kind:
        constants |= _given_steps(cluster, steps_of(cluster, faults), sizes["Program"])
        return SpecProblem((specs.GivenPartialSteps, *own.specs), sizes, constants)
    machines = possible_machines(cluster)
    if kind == "kill" or (kind == ROLLING_RESTART and (cluster.scheduling or cluster.unplaced)):
        # An orchestrator replaces one pod at a time, wherever the pods run.
        machines = [frozenset({name}) for name in cluster.names]
    in_sites = (cluster.nodes_in(site.name) for site in cluster.sites if kind == "cut")
    sites = {f"site{n}": set(nodes) for n, nodes in enumerate(in_sites) if nodes}
    targets = {f"machine{n}": set(nodes) for n, nodes in enumerate(machines)} | sites
    constants |= {"turns": len(faults.kinds), "target_nodes": targets, "site_targets": {*sites}}
    if kind == "kill":
        constants["program_hosts"] = {name: set(on) for name, on in support.programs.items()}
        constants["supervised_programs"] = {*support.programs} - {*support.unsupervised}
    return SpecProblem((_SPECS[kind], *own.specs), {**sizes, "Target": [*targets]}, constants)


def _given_steps(cluster: Cluster, given: Steps, programs: Sequence[str]) -> dict[str, Any]:
    steps = [*enumerate((TakenStep.at_start(cluster), *read_steps(given, cluster)))]
    return step_constants(cluster, given) | {
        "frozen_after": {turn: set(step.after.frozen) for turn, step in steps},
        "stalled_after": {turn: set(step.after.stalled) for turn, step in steps},
        "cut_after": {
            (turn, node): set(step.after.cut_from(node))
            for (turn, step), node in product(steps, cluster.names)
        },
        "killed_after": {
            (turn, program): set(step.after.without(program))
            for (turn, step), program in product(steps, programs)
        },
        "restartable": {
            (turn, program): set(step.nodes if step.may_restart and step.service == program else ())
            for (turn, step), program in product(steps, programs)
        },
        "switchover_targets": {
            turn: set(step.nodes or cluster.names) if step.kind == "switchover" else set()
            for turn, step in steps
        },
    }
