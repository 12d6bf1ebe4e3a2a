"""The properties that are checked for Redis Sentinel, and their assumptions."""

from collections.abc import Collection, Iterable, Iterator
from typing import Any

from quorate.checker.claim import Claim, Topic
from quorate.families.kit.databases.family import DatabaseFamily
from quorate.families.kit.partial.names import base_and_fault
from quorate.families.kit.spec import NeedsEveryNode
from quorate.families.sentinel import spec
from quorate.families.sentinel.config import SentinelCluster
from quorate.families.sentinel.partial_spec import ReplacesHealthyMaster

NO_STALE_REPLICA = "no replica has been disconnected for too long to be promoted"
_RESTARTS_EMPTY = (
    "a killed master can restart empty and erase its replicas; enable persistence, or accept "
    "no-loss-on-restart"
)
_LAG_FIRST = "min-replicas-max-lag expires well before down-after-milliseconds"
_TIMERS = f"{_LAG_FIRST}, and no replica moves to another partition during a failover"
_PAIR = "With only two servers, a failover can leave two masters until the old one is demoted."
_ASYNCHRONOUS = "Any Sentinel failover can lose recent writes."
_PARTIAL = {
    "stall-disk": "a stalled disk holds all its host's files, and blocks writes without an error",
    "kill": "the sentinels of one host die together",
    "switchover": (
        "SENTINEL FAILOVER goes to a sentinel that reaches the most other sentinels; the command "
        "takes no target, so a switchover to a replica that Sentinel would not choose is refused; "
        "no write is in flight to the promoted replica (SENTINEL FAILOVER can lose such writes)"
    ),
}


def skips_lost_writes(config: SentinelCluster) -> bool:
    """Whether min-replicas-to-write already limits the loss, which no setting can prevent."""
    is_accepted = any(entry.claim == "no-lost-write" for entry in config.accepted)
    return bool(config.max_lag) and not is_accepted


def own_claims(family: DatabaseFamily[SentinelCluster], config: SentinelCluster) -> Iterator[Claim]:
    """Yield the properties that Redis Sentinel adds to the kit's survival requirements.

    Two masters are part of the design (V7). min-replicas-to-write only mitigates that, so it
    turns on no requirement unless the user names the property.
    """
    failover = ("promote", "redirect", "count_replicas") if config.max_lag else ("promote",)
    timers = _TIMERS if config.stops_first else ""
    whole_hosts = (
        "" if config.can_outvote_master else "a Redis server fails only when its whole host fails"
    )
    yield family.usual(
        config,
        "no_split_brain",
        topic=Topic(
            "Is only one sentinel elected for a failover?",
            "Only one sentinel",
            "is elected for a failover",
        ),
        violation="two sentinels are elected in one epoch",
        mutants=[spec.AnyVoteWins],
    )
    yield family.usual(
        config,
        "no_dual_activity",
        is_promised=False,
        is_required_if_named=bool(config.max_lag),
        limit=_PAIR if len(config.servers) == 2 and config.can_outvote_master else "",
        assuming=timers or whole_hosts,
        unconfirmed=(whole_hosts,) if whole_hosts and not timers else (),
        is_assumption_checked=config.stops_first,
        mutants=[spec.NeverCounts if config.max_lag else spec.AnyVoteWins],
        shown_along=("split", *failover),
    )
    yield family.usual(
        config,
        "no_lost_write",
        is_promised=False,
        is_generic=skips_lost_writes(config),
        limit=_ASYNCHRONOUS if config.can_outvote_master or config.max_lag else "",
        assuming=whole_hosts,
        unconfirmed=(whole_hosts,) if whole_hosts else (),
        mutants=[spec.IgnoresLog],
        shown_along=("split", "write", *failover),
    )
    persistences = {server.persistence for server in config.servers}
    if config.volatile("redis"):
        persistences.add("none")
    yield family.usual(
        config,
        "no_loss_on_restart",
        is_promised="none" in persistences or "snapshots" not in persistences,
        topic=Topic(
            "Do the replicas keep their data if the master restarts quickly?",
            "The replicas",
            "keep their data if the master restarts quickly",
        ),
        why="every copy is lost at once",
        violation="the replicas resync from a master that has lost its data",
        mutants=[spec.IgnoresLog],
        shown_along=("crash", "restart", "resynchronise"),
    )
    yield family.usual(
        config,
        "comes_back_after_crash",
        topic=Topic(
            "Does another server take over if the master's host crashes?",
            "Another server takes over",
            "if the master's host crashes",
        ),
        mutants=[NeedsEveryNode],
    )


def assumptions() -> Iterable[str]:
    """Yield the assumptions that all properties share."""
    yield "no host loses its disk or changes its address, and no operator intervenes"
    yield NO_STALE_REPLICA
    yield "clients find a master, and do not use WAIT"


def partial_assumptions(config: SentinelCluster, kinds: Collection[str]) -> Iterator[str]:
    shares_hosts = len(config.programs["sentinel"]) < len(config.sentinels)
    for kind, clause in _PARTIAL.items():
        if kind in kinds and (kind != "kill" or shares_hosts):
            yield clause


def partial_parts(config: SentinelCluster, name: str) -> dict[str, Any]:
    """Return the mutants and the preferred counterexample of a property about partial faults."""
    base, fault = base_and_fault(name)
    if name == "survives-kill" and any(server.persistence == "none" for server in config.servers):
        # Writes resume, which is enough only for a cache whose owner has accepted the loss (R4).
        if any(entry.claim == "no-loss-on-restart" for entry in config.accepted):
            return {"data_loss_claims": frozenset({"no-loss-on-restart"})}
        return {"doubt": _RESTARTS_EMPTY}
    if base == "survives":
        return {}
    can_be_replaced = len(config.servers) > 1 and any(s.priority for s in config.servers)
    parts: dict[str, Any] = {"mutants": [ReplacesHealthyMaster] if can_be_replaced else []}
    if config.stops_first:
        parts |= {"assuming": _LAG_FIRST, "is_assumption_checked": True}
    if base == "no-lost-write":
        # Any failover can lose a write in flight. These traces show the loss that the fault adds.
        failover = ("ping", "promote", *(("redirect", "count_replicas") if config.max_lag else ()))
        have_logs = all(server.has_log for server in config.servers)
        parts["shown_along"] = {
            "freeze": ("freeze", *failover, "thaw", "write"),
            "cut": ("cut_link", *failover, "write"),
            "kill": ("write", "kill", *(failover if have_logs else ("restart_program",))),
        }[fault]
    return parts
