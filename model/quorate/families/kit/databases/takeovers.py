"""The worst case of each single fault of a database, wherever a scheduler places its pods."""

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any

from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, Step
from quorate.checker.takeovers import Recovery, Takeover
from quorate.checker.waits import Wait
from quorate.families.kit import promises
from quorate.families.kit.cluster import Cluster, Fault, Nodes
from quorate.families.kit.partial.problem import MOST_TARGETS, possible_machines
from quorate.families.kit.runs import named
from quorate.families.kit.spec_family import OPEN_DOMAIN, SpecFamily
from quorate.families.kit.takeovers import answered
from quorate.report.text.what_if import WhatIf

_TOO_MANY = "the scheduler can place the pods in too many ways"


def with_placements(
    family: SpecFamily[Any],
    loaded: Loaded[Any],
    takeovers: Iterable[Takeover],
    *,
    required_only: bool,
) -> Iterator[Takeover]:
    """Add the faults of machines and zones to the `takeovers`, which hit one pod at a time."""
    cluster = loaded.config
    open_domain = WhatIf(loaded, (), reason=OPEN_DOMAIN)
    yield from (answered(t, open_domain) if t.fault.kind == "risk" else t for t in takeovers)
    machines = possible_machines(cluster)
    faults: list[tuple[Fault, str, str, str, list[Nodes]]] = [
        ("crash", "crash", "crash", "A machine with {} crashes", machines),
        ("isolation", "isolate", "isolate", "A machine with {} is isolated", machines),
        ("site", "lose-site", "crash", "A zone with {} fails", _possible_zones(cluster)),
    ]
    for fault, kind, verb, title, groups in faults:
        is_required = cluster.promises.times(fault)
        if not promises.can_happen(cluster, fault) or (required_only and not is_required):
            continue
        recovery = Recovery.AUTOMATIC if is_required else Recovery.NOT_REQUIRED
        if len(groups) > MOST_TARGETS:
            several = title.format("several pods")
            takeover = Takeover(Step(kind), several, recovery, Wait())
            yield answered(takeover, WhatIf(loaded, (), reason=_TOO_MANY))
            continue
        distinct: dict[object, list[str]] = {}
        for pods in map(sorted, groups):
            if fault == "site" or (pods[1:] and cluster.unplaced.intersection(pods)):
                traits = Counter(family._traits(cluster, pod) for pod in pods)
                distinct.setdefault(frozenset(traits.items()), pods)
        for pods in distinct.values():
            step = Step.of(kind, pods).spelled(f"{verb} {','.join(pods)}")
            answer = family.what_if(loaded, (step,), detail=Detail.ESTIMATE).with_doubts()
            yield answered(Takeover(step, title.format(named(pods)), recovery, Wait()), answer)


def _possible_zones(cluster: Cluster) -> list[Nodes]:
    """List what a zone can hold if some zones are open, stopping beyond `MOST_TARGETS` (K2)."""
    limits = cluster.scheduling.limits if cluster.scheduling else ()
    movable = cluster.unplaced & cluster.in_any_zone

    def fits(zone: Nodes) -> bool:
        counted = ((zone & {*limit.nodes}, limit.most) for limit in limits if limit.per == "zone")
        return all(len(pods) <= max(1, most) or not pods & movable for pods, most in counted)

    known = [frozenset[str](), *map(cluster.nodes_in, cluster.promised_sites)]
    zones: list[Nodes] = []
    for machine in dict.fromkeys(map(cluster.on_machine_of, sorted(cluster.in_any_zone))):
        if len(zones) <= MOST_TARGETS:
            zones += [zone | machine for zone in (*known, *zones) if fits(zone | machine)]
    return zones
