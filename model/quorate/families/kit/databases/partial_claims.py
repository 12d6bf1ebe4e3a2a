"""Builds the databases' properties about partial faults and rolling restarts."""

from collections.abc import Iterator, Mapping
from typing import Any

from quorate.checker.claim import Claim, Expectation, Topic
from quorate.families.kit.cluster import PARTIAL_PROMISES, Cluster
from quorate.families.kit.partial.faults import StopsAtAnyFault
from quorate.families.kit.partial.names import base_and_fault
from quorate.families.kit.partial.problem import ROLLING_RESTART
from quorate.families.kit.placement.volatile import why_rejoining_is_unknown
from quorate.families.kit.promises import Faults, can_happen
from quorate.families.kit.spec import NeedsEveryNode
from quorate.families.kit.spec_family import SpecFamily
from quorate.families.kit.spec_model import SETTLES
from quorate.text import capital

_RANK = 30
_KINDS = {"stalled-disk": "stall-disk"}
_BETWEEN_MACHINES = (
    "the failed link joins two machines rather than two zones (the files do not show which pods "
    "share a zone)"
)
_WHEN = {
    "freeze": ("if a host freezes", "if up to {} hosts freeze"),
    "stalled-disk": ("if a disk stalls", "if up to {} disks stall"),
    "cut": ("if a single link fails", "if up to {} links fail"),
    "kill": ("if a process dies", "if up to {} processes die"),
    ROLLING_RESTART: ("at each stage of a rolling restart",),
}
_WORDS = {
    "survives": (
        "writes resume {}",
        "Do writes resume {}?",
        "otherwise writes fail until the fault ends",
        "no node that clients can reach is accepting writes",
    ),
    "no-dual-activity": (
        "two servers never accept writes at once {}",
        "Does only one server accept writes {}?",
        "one server's writes are later discarded",
        "two servers accept writes",
    ),
    "no-split-brain": (
        "two partitions never both commit writes {}",
        "Does only one partition commit writes {}?",
        "two leaders would make conflicting decisions",
        "two partitions commit writes",
    ),
    "no-lost-write": (
        "no acknowledged write is lost {}",
        "Is every acknowledged write preserved {}?",
        "a client was told that its write is safe",
        "an acknowledged write is lost",
    ),
}


def property_names(cluster: Cluster, safety: tuple[str, ...]) -> Iterator[str]:
    """Yield the names of the properties for the faults that can happen in the cluster."""
    for fault in PARTIAL_PROMISES:
        if fault != "cut" or cluster.machine_count > 1:
            yield f"survives-{fault}"
            if fault in {"freeze", "cut", "kill"}:
                yield from (f"{name}-after-{fault}" for name in safety)


def risk_in_words(name: str) -> str:
    """Return the clause that says what can happen while the named property is refuted."""
    base, fault = base_and_fault(name)
    harms = {"survives": "writes can stop", "no-lost-write": "an acknowledged write can be lost"}
    return f"{harms.get(base, 'two servers can accept writes')} {_WHEN[fault][0]}"


def _faults(cluster: Cluster, fault: str) -> tuple[Faults, str]:
    """Return the faults, capped at the number that can happen, and the clause for them."""
    count = cluster.machine_count
    most = {
        "cut": count * (count - 1) // 2,
        "kill": sum(map(len, cluster.fault_support.programs.values())),
        ROLLING_RESTART: 1,
    }.get(fault, count)
    times = max(1, min(dict(cluster.promises.partial).get(fault, 1), most))
    return Faults(((_KINDS.get(fault, fault),),) * times), _WHEN[fault][times > 1].format(times)


def _has_open_zones(cluster: Cluster) -> bool:
    """Return whether the cluster has zones, in which a scheduler may place pods together."""
    limits = cluster.scheduling.limits if cluster.scheduling else ()
    apart = ({*limit.nodes} for limit in limits if (limit.per, limit.most) == ("zone", 1))
    is_open = bool(cluster.in_any_zone) and {*cluster.names} not in apart
    return is_open and can_happen(cluster, "site")


def partial_claims(
    family: SpecFamily[Any], cluster: Cluster, name: str, own: Mapping[str, Any]
) -> Iterator[Claim]:
    """Yield the named property and, after a survival property, the one that it relies on.

    `own` has the family's keywords for `SpecFamily.claim`.
    """
    base, fault = base_and_fault(name)
    faults, when = _faults(cluster, fault)
    sentence, topic, why, violation = _WORDS[base]
    expectation = Expectation.HOLDS if cluster.promises.requires(name) else Expectation.OPEN
    parts: dict[str, Any] = {
        "method": base.replace("-", "_"),
        "name": name,
        "sentence": sentence.format(when),
        "topic": Topic(topic.format(when), capital(sentence.removesuffix(" {}")), when),
        "topic_rank": _RANK + PARTIAL_PROMISES.index(fault),
        "why": why,
        "violation": violation,
        "expectation": expectation,
        "is_required_if_named": True,
        "faults": faults,
        "cover": "has_write_and_all_faults" if base == "no-lost-write" else "all_faults",
        "depth_bound": 8 + 12 * len(faults.kinds),
    }
    if base == "survives":
        mutant = NeedsEveryNode if fault == ROLLING_RESTART else StopsAtAnyFault
        parts |= {"once_settled": True, "mutants": [mutant]}
    if fault == ROLLING_RESTART:
        parts["selected_with"] = (SETTLES,)
    parts |= own
    if fault == ROLLING_RESTART and (reason := why_rejoining_is_unknown(cluster, cluster.names)):
        parts["doubt"] = reason
    if fault == "cut" and _has_open_zones(cluster):
        parts["conditions"] = [*parts.get("conditions", ()), _BETWEEN_MACHINES]
    claim = family.claim(cluster, **parts)
    yield from family.with_settling(claim) if base == "survives" else [claim]
