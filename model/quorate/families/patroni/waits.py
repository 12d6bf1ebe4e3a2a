"""Patroni's wait and data loss after one fault. Rule ids refer to docs/sources/etcd-patroni.md."""

from dataclasses import replace

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.waits import Part, Wait, duration
from quorate.families.etcd.waits import election
from quorate.families.kit.cluster import Nodes
from quorate.families.kit.databases.family import EVERY_COPY, NO_FORMULA, SUPERVISOR
from quorate.families.kit.incident import Incident
from quorate.families.kit.scenario import names_of
from quorate.families.patroni.config import SHORTEST_TTL, PatroniCluster
from quorate.families.patroni.timers import STREAMING_DELAY, has_slow_elections

_PROMOTION = Part("the replicas probe the old primary, and one is promoted", 0, 4, "T5")
_HANDOVER = Part("the primary releases the leader key, and a replica is promoted", 0, 6, "T7")
_FLOOR = f"Patroni's minimum ttl is {SHORTEST_TTL} s."
_CANCELS = "quorate does not lower a standby delay, because replicas would cancel more queries."
UNREAD_TIMERS = "the files do not show Patroni's timers, which patronictl show-config prints"


def wait(config: PatroniCluster, incident: Incident) -> Wait:
    situation = incident.step.after
    if incident.served & situation.without("postgres"):
        estimate = _dead_postgres(config, incident)
    elif incident.successors:
        estimate = _failover(config, incident)
    elif incident.served & situation.without("patroni") and not incident.after["unmanaged"]:
        return SUPERVISOR
    else:
        estimate = _lost_standby(config, incident)
        if has_slow_elections(config) and election(config, incident).parts:  # T2
            estimate = replace(Wait.either([estimate, _failover(config, incident)]), shortest=0)
    if not estimate.parts:
        return estimate
    if situation.cuts or situation.stalled:
        return NO_FORMULA
    if config.dcs not in {"etcd", "Kubernetes"}:
        return Wait(unknown=f"quorate does not read the timers of {config.dcs}")
    if any(part.setting in config.unread_timers for part in estimate.parts):
        return Wait(unknown=UNREAD_TIMERS)
    return replace(estimate, parts=(*estimate.parts, *_replay(config, incident, estimate)))


def _replay(config: PatroniCluster, incident: Incident, estimate: Wait) -> list[Part]:
    """Return the longest time that a raised standby delay adds to a promotion, if any (T14)."""
    elapsed = sum(part.most for part in estimate.parts if part not in (_PROMOTION, _HANDOVER))
    parts = []
    for host in sorted(incident.successors):
        for delay in config.standby_delays.get(host, ()):
            # The last streamed WAL arrived before the fault, but archived WAL can arrive later.
            overlap = elapsed if delay.setting == STREAMING_DELAY.setting else 0
            if delay.value > delay.default and (rest := delay.seconds - overlap) > 0:
                what = "a query on the new primary holds up replay"
                what += f" for the rest of {duration(delay.seconds)}" if overlap else ""
                parts.append(Part(what, 0, rest, "T14", delay.setting, delay.place, _CANCELS))
    return sorted(parts, key=lambda part: -part.most)[:1]


def replay_conditions(config: PatroniCluster) -> list[str]:
    """Name the standby delays that the wait leaves out, if they could break the objective (T14)."""
    limit = config.objectives.takeover
    return [
        f"no query holds up a promotion, which {delay.setting} allows for {duration(delay.seconds)}"
        for member in config.members
        for delay in config.standby_delays.get(member.host, ())
        if limit and not member.nofailover and 0 < delay.value <= delay.default
        if delay.seconds + _PROMOTION.most > limit
    ]


def _part(config: PatroniCluster, setting: str, what: str, most: float, rule: str) -> Part:
    return Part(what, 0, most, rule, setting, config.timer_places.get(setting))


def _cycles(config: PatroniCluster, rule: str, count: int = 1) -> Part:
    seconds = count * config.effective.loop_wait
    return _part(config, "loop_wait", "Patroni's loop notices the change", seconds, rule)


def _backoff(config: PatroniCluster) -> tuple[Part, ...]:
    what = "the replicas postpone the leader race"
    part = _part(config, "primary_race_backoff", what, config.race_backoff, "T8")
    return (part,) if part.most or part.setting in config.unread_timers else ()


def _failover(config: PatroniCluster, incident: Incident) -> Wait:
    if incident.is_planned and incident.served <= incident.down:
        return Wait((_HANDOVER, *_backoff(config)))
    timers = config.effective
    expiry = _part(config, "ttl", "the leader key expires", timers.ttl, "T5")
    expiry = replace(expiry, least=max(0, timers.ttl - timers.loop_wait), obstacle=_FLOOR)
    polling = [_cycles(config, "T10")] if config.dcs == "Kubernetes" else []
    return _with_renewal(config, incident, expiry, *polling, *_backoff(config), _PROMOTION)


def _with_renewal(config: PatroniCluster, incident: Incident, *parts: Part) -> Wait:
    """Add an etcd election of up to two timeouts, after which each lease gains one more (T6)."""
    etcd = election(config, incident) if config.dcs == "etcd" else Wait()
    if etcd.unknown:
        return Wait(parts, etcd.unknown)
    what = "etcd renews the leases, if it has lost its leader too"
    renewal = (replace(p, what=what, least=0, most=1.5 * p.most, source="T6") for p in etcd.parts)
    return Wait((*renewal, *parts))


def _dead_postgres(config: PatroniCluster, incident: Incident) -> Wait:
    if not incident.successors:
        return Wait((_cycles(config, "T7"),))
    if config.skips_restart:
        return Wait((_cycles(config, "T7"), *_backoff(config), _PROMOTION))
    what = "Patroni tries to restart PostgreSQL"
    restart = _part(config, "primary_start_timeout", what, config.start_timeout, "T7")
    return Wait((_cycles(config, "T7", 2), restart, *_backoff(config)))


def _standbys(config: PatroniCluster, incident: Incident) -> tuple[Nodes, int]:
    """Return the synchronous standbys before the fault, and how many of them a commit awaits."""
    standbys = names_of(incident.before["named"])
    if not all(member.waits for member in config.members if member.host in incident.served):
        return standbys, 0  # S7
    if not standbys and config.is_synchronous and config.dynamic.synchronous_mode_strict:
        return config.programs["patroni"] - incident.served, 1  # S3
    return standbys, min(len(standbys), config.dynamic.synchronous_node_count)


def _lost_standby(config: PatroniCluster, incident: Incident) -> Wait:
    """Return how long commits block until the primary replaces a synchronous standby (T9)."""
    standbys, awaited = _standbys(config, incident)
    cut_off = incident.step.after.cut_from(incident.before["leader"].name)
    if len((standbys & incident.survivors("postgres")) - cut_off) >= awaited:
        return Wait()
    what = "commits pause if the node was a synchronous standby"
    if incident.is_planned or incident.step.kind == "kill":
        return Wait((replace(_cycles(config, "T9"), what=what),))
    expiry = _part(config, "ttl", what, config.effective.ttl, "T9")
    if config.dcs == "Kubernetes":
        if not min((timer.value for timer in config.sender_timeouts), default=0):
            return Wait(unknown=f"{what}, and wal_sender_timeout is 0 or a variable")
        longest = max(config.sender_timeouts, key=lambda timer: timer.value)
        expiry = Part(what, 0, longest.seconds, "T10", longest.setting, longest.place)
    return _with_renewal(config, incident, expiry, _cycles(config, "T9"))


def _out_of_reach(config: PatroniCluster, incident: Incident) -> Nodes:
    """Return the members that a manual failover on the side of the DCS would have to do without."""
    members, situation = config.programs["patroni"] - incident.down, incident.step.after
    for side in () if incident.serving else situation.partitions:
        has_dcs = sum(voter.host in side for voter in config.voters) >= config.majority
        if side & members and (has_dcs or (situation.isolated and not side & situation.isolated)):
            return members - side
    return frozenset()


def data_loss(config: PatroniCluster, incident: Incident) -> DataAnswer:
    if incident.destroys(config.programs["patroni"]):
        return EVERY_COPY
    lost = incident.down | _out_of_reach(config, incident)
    if not (incident.successors or incident.served & lost):
        return DataAnswer()
    standbys, awaited = _standbys(config, incident)
    if len(standbys & lost) < awaited:
        why = "each commit waits for a standby"
        if not config.dynamic.synchronous_mode_strict:
            why += " as long as one is connected"
        return DataAnswer(DataLoss.NONE, why)
    if config.dynamic.synchronous_mode == "off":
        if "ttl" in config.unread_timers and not config.primary:
            return DataAnswer(DataLoss.UNKNOWN, "the files do not show synchronous_mode")
        why = "replication is asynchronous"
    elif awaited and lost != incident.down:
        why = "the failover would be forced to a replica that is not a synchronous standby"
    elif awaited:
        why = "the synchronous standbys that have them can fail with the primary"
    elif standbys:
        why = "with this synchronous_commit, commits do not wait for a standby"
    else:
        why = "no replica can be a synchronous standby"
    return DataAnswer(DataLoss.RECENT_WRITES, why)
