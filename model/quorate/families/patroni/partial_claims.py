"""The constants, assumptions and mutants of Patroni's properties for partial faults."""

from collections.abc import Collection, Iterator
from dataclasses import replace
from typing import Any

from quorate.checker.property_types import is_about_writes, promise_of
from quorate.families.etcd.claims import RECENT_LOG
from quorate.families.kit import spec_model
from quorate.families.kit.partial.problem import partial_kinds
from quorate.families.kit.promises import Faults
from quorate.families.patroni import claims, partial_spec
from quorate.families.patroni.config import PatroniCluster
from quorate.families.patroni.property_types import PROPERTIES
from quorate.system import Ceases

QUICK_ELECTION = "the DCS elects a leader, and Patroni finds a working server, within retry_timeout"


def constants(config: PatroniCluster) -> dict[str, Any]:
    # Patroni disables the watchdog while the cluster is paused (W4).
    watched = [
        m for m in config.members if m.safety_margin is not None and not config.dynamic.pause
    ]
    own: dict[str, Any] = {
        "patroni": "patroni",
        "postgres": "postgres",
        "watched": {member.host for member in watched},
        "hardware_watched": {member.host for member in watched if member.has_hardware_watchdog},
        "freeze_guarded": {member.host for member in watched if config.guards_freeze(member)},
        "in_pods": set(config.pods),
        "skips_restart": config.skips_restart and not config.dynamic.pause,
    }
    if config.dcs == "etcd":
        own["etcd"] = "etcd"
    elif not config.has_external_dcs:
        own["dcs_program"] = config.dcs_program
        if config.dcs == "Consul":
            agents = config.consul_agents
            own["contacts"] = {name: set(agents.get(name, config.names)) for name in config.names}
    return own


def assumptions(config: PatroniCluster, kinds: Collection[str]) -> Iterator[str]:
    if config.has_external_dcs:
        yield f"no partial fault affects {config.dcs_in_words} or the links to it"
    else:
        yield QUICK_ELECTION
    if {"freeze", "kill", "stall-disk"} & {*kinds}:
        yield "only a watchdog with mode: required fires, and the host then boots again"
    if "freeze" in kinds and any(
        m.safety_margin is not None and not m.has_hardware_watchdog for m in config.members
    ):
        yield 'a watchdog freezes with its host, unless the settings file has watchdog = "hardware"'
    if {"cut", "stall-disk"} & {*kinds} and config.dynamic.synchronous_mode != "off":
        yield "wal_sender_timeout disconnects a standby that is cut off or whose disk has stalled"
    if "stall-disk" in kinds:
        yield "Patroni's REST API keeps answering while the disk is stalled"
    if "kill" in kinds:
        yield "if PostgreSQL stays dead, Patroni's attempts to start it have failed or timed out"
        if not config.pods:
            yield "PostgreSQL outlives Patroni, as with KillMode=process"


def parts(config: PatroniCluster, name: str) -> dict[str, Any]:
    """Return the keywords that Patroni adds to the kit's property of this name."""
    if name == "survives-rolling-restart" and not all(m.rewinds for m in config.members):
        clean = "the primary shuts down cleanly, so no member needs pg_rewind"
        return {"assuming": clean, "unconfirmed": (clean,)}
    if promise_of(name, PROPERTIES):
        return {}
    own: dict[str, Any] = {"mutants": [partial_spec.ReplacesLivePrimary]}
    if not config.is_synchronous:
        if name == "no-dual-activity-after-freeze":
            own["shown_along"] = ("freeze", "expire", "promote", "thaw")
            own["limit"] = (
                "Unless synchronous_mode is on, a primary that freezes can briefly accept writes "
                "beside its successor."
            )
        assumed, own["conditions"] = claims.timing(config)
        own["is_assumption_checked"] = not config.unguarded
        own["assumptions"] = tuple(assumed)
        assumed[0] += " as long as its Patroni keeps running"
        own["assuming"] = ", and ".join(assumed)
    elif is_about_writes(name, PROPERTIES) and config.promises_writes:
        own["assuming"] = claims.CLIENTS
    if is_about_writes(name, PROPERTIES) and config.dynamic.synchronous_mode == "quorum":
        own["doubt"] = "quorate does not model lagging quorum standbys together with partial faults"
    return own


def settles(model: spec_model.ClusterModel) -> Ceases:
    """Build the kit's settling property, with a ranking function that fits these rules.

    Members recover first, then the old primary loses its key and its role, and then the new
    primary chooses its standbys. The engines check this ranking like any other.
    """
    usual = spec_model.settles(model)
    possible = dict(zip(usual.counted, usual.ranking, strict=True))
    state: dict[str, Any] = {v.name: v.term for v in model.system.variables}

    def first(*actions: str) -> list[Any]:
        return [possible.pop(action) for action in actions if action in possible]

    ranking = (
        *first("locate_dcs", "elect_raft_leader", "fire_watchdog"),
        *(state[name] for name in ("starting", "stopped", "lagging", "requested")),
        state["holders"] & state["stopped"],
        *first("demote", "expire"),
        state["primaries"] & ~state["holders"],
        *first("promote", "follow"),
        *possible.values(),
    )
    return replace(usual, ranking=ranking)


def survival_conditions(config: PatroniCluster, faults: Faults) -> Iterator[str]:
    kinds = partial_kinds(config, faults)
    if "cut" in kinds and config.dcs == "etcd" and len(faults.kinds or faults.steps) > 1:
        yield f"in etcd, {RECENT_LOG}"
    if "kill" in kinds and config.dcs == "ZooKeeper" and not config.has_external_dcs:
        yield "no member lists only the ZooKeeper server on its own host"
