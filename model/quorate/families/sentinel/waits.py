"""Sentinel's wait and data loss after one fault. Rule ids refer to docs/sources/sentinel.md."""

from dataclasses import replace
from operator import attrgetter

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.waits import Part, Wait
from quorate.families.kit.databases.family import EVERY_COPY, NO_FORMULA, SUPERVISOR
from quorate.families.kit.incident import Incident
from quorate.families.sentinel.config import SentinelCluster

_PROMOTION = Part("the sentinels elect a leader, which promotes a replica", 0, 3, "V33")
_FLOOR = "quorate keeps down-after-milliseconds at 5000 or more, as in Sentinel's tutorial."
_DOWN_AFTER = attrgetter("down_after")


def wait(config: SentinelCluster, incident: Incident) -> Wait:
    situation = incident.step.after
    if not incident.successors:
        return SUPERVISOR if incident.served & situation.without("redis") else Wait()
    survivors = incident.survivors("sentinel")
    voters = sorted((s for s in config.sentinels if s.host in survivors), key=_DOWN_AFTER)
    leaders = [sentinel for sentinel in voters if config.votes_needed(sentinel) <= len(voters)]
    if situation.cuts or situation.stalled or not leaders:
        return NO_FORMULA
    if not all(sentinel.has_file for sentinel in voters):
        return Wait(unknown="the files do not show the down-after-milliseconds of every sentinel")
    # A sentinel acts once its own timer, and the timers of its quorum, have expired.
    deciding = min(
        (max(s, voters[s.quorum - 1], key=_DOWN_AFTER) for s in leaders), key=_DOWN_AFTER
    )
    seconds, place = deciding.down_after / 1000, deciding.down_after_place
    what = "a quorum of the sentinels misses the master"
    silence = Part(what, max(0, seconds - 1), seconds, "V33", "down-after-milliseconds", place)
    return Wait((replace(silence, obstacle=_FLOOR), _PROMOTION))


def data_loss(config: SentinelCluster, incident: Incident) -> DataAnswer:
    if incident.destroys(config.programs["redis"]):
        return EVERY_COPY
    killed = incident.served & incident.step.after.without("redis")
    # An operator would replace an isolated master too, if there is a replica.
    isolated = incident.step.after.isolated
    is_replaced = incident.served & isolated and config.programs["redis"] - isolated
    if (
        incident.successors
        or incident.served & incident.down
        or killed - incident.serving
        or is_replaced
    ):
        return DataAnswer(DataLoss.RECENT_WRITES, "replication is asynchronous")
    persistences = {server.persistence for server in config.servers if server.host in killed}
    if "none" in persistences:  # R4
        return DataAnswer(DataLoss.ALL, "the master restarts empty, and its replicas resync")
    if persistences - {"flushed log"}:  # R9
        return DataAnswer(DataLoss.RECENT_WRITES, "the master restarts from its files")
    return DataAnswer()
