"""How quorum and fencing can end after a site, a failure domain, a link or the network fails.

The outcomes come from running the specs of both in every order, as `what-if` does. They are the
constants of `spec.Outages`, which then places the resources.
"""

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, replace
from functools import lru_cache
from itertools import combinations

from quorate.checker.faults import Step, Steps
from quorate.families.corosync.explanation import quorate_rings
from quorate.families.kit.cluster import Nodes, Risk
from quorate.families.kit.promises import Faults, why_vacuous
from quorate.families.kit.steps import Undecided
from quorate.families.pacemaker.config import Config
from quorate.text import enumerated
lazy from quorate.families.pacemaker.what_if.steps import Course, courses_of

_MOST_PARTITIONED = 7
"""Each further node doubles the outcomes, and at some 250 their formula is nested too deeply."""


@dataclass(frozen=True)
class Outcome:
    """After the loss of `domain`, only the nodes that are `left` may run resources.

    For a network partition, `domain` describes the sides.
    """

    domain: str
    left: Nodes
    unclean: Nodes


@dataclass(frozen=True)
class Losses:
    """The `outcomes` in which one partition has quorum. Other properties report the rest.

    `needs_remote_device` is true if they rely on a fence device in a lost or isolated site.
    `doubt` says why some outcomes may be missing.
    """

    outcomes: tuple[Outcome, ...]
    needs_remote_device: bool
    doubt: str

    @property
    def domains(self) -> list[str]:
        return [*dict.fromkeys(outcome.domain for outcome in self.outcomes)]


@lru_cache(maxsize=64)
def losses_of(config: Config, name: str) -> Losses:
    """Follow the loss of the named failure domain or link, or else of each required site."""
    risks = config.corosync.failure_domains(name)
    losses = _losses(config, {risk.name: (risk.fault,) for risk in risks})
    return replace(losses, doubt=why_vacuous(config.corosync, Faults(risk=name)) or losses.doubt)


@lru_cache(maxsize=4)
def partitions_of(config: Config) -> Losses:
    """Follow every two-way network partition."""
    names = config.names
    if len(names) > _MOST_PARTITIONED:
        doubt = (
            "quorate checks resources after every network partition only in clusters of up to "
            f"{_MOST_PARTITIONED} nodes; use quorate what-if for a particular partition"
        )
        return Losses((), needs_remote_device=False, doubt=doubt)
    losses = _losses(config, dict(_partitions(config)))
    distinct = dict[tuple[Nodes, Nodes], Outcome]()
    for outcome in losses.outcomes:
        distinct.setdefault((outcome.left, outcome.unclean), outcome)
    return replace(losses, outcomes=tuple(distinct.values()))


def _partitions(config: Config) -> Iterator[tuple[str, Steps]]:
    """Yield each partition in words and as steps. As for quorum, a side may lose the QDevice."""
    names, cluster = config.names, config.corosync
    beside = cluster.nodes_beside_witness
    for size in range(1, len(names)):
        for apart in combinations(names[1:], size):
            rest = tuple(name for name in names if name not in apart)
            step = Step.from_text(f"partition {','.join(rest)} {','.join(apart)}")
            yield f'"{step.text}"', (step,)
            for side in (rest, apart):
                if cluster.witness and not (beside and beside.issubset(side)):
                    words = f'"{step.text}" with {enumerated(side)} cut off from the QDevice'
                    yield words, (Risk(words, paths=side).fault, step)


def _losses(config: Config, faults: Mapping[str, Steps]) -> Losses:
    outcomes, needs_remote_device, doubt = list[Outcome](), False, ""
    for domain, steps in faults.items():
        try:
            courses, _, is_remote = assumed_courses(config, steps)
        except Undecided as error:
            doubt = str(error)
            continue
        needs_remote_device |= is_remote
        for course in courses:
            rings = course.ending.rings
            # SBD can reset quorate nodes. survives-partition covers that for a fence race.
            if len(rings) == 1 or (not rings and len(quorate_rings(course.stages[-1].votes)) == 1):
                left = frozenset[str]().union(*rings)
                outcomes.append(Outcome(domain, left, course.ending.unclean))
    # Certificates depend on this order.
    ordered = sorted({*outcomes}, key=lambda o: (o.domain, sorted(o.left), sorted(o.unclean)))
    return Losses(tuple(ordered), needs_remote_device, doubt)


def assumed_courses(config: Config, steps: Steps) -> tuple[list[Course], set[str], bool]:
    """Return the courses and kinds of steps, and whether a remote fence device must respond."""
    try:
        return *courses_of(config, steps), False
    except Undecided:
        return *courses_of(config, steps, devices_respond=True), True
