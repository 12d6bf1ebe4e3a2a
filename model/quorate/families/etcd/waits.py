"""etcd's wait and data loss after one fault. Rule ids refer to docs/sources/etcd-patroni.md."""

from collections.abc import Iterator
from dataclasses import replace

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.procedure import CatchUp
from quorate.checker.waits import Part, Wait
from quorate.families.etcd.config import ELECTION_MS, HEARTBEAT_MS, EtcdCluster
from quorate.families.kit.databases.family import EVERY_COPY, NO_FORMULA, SUPERVISOR
from quorate.families.kit.databases.timers import TimerType
from quorate.families.kit.incident import Incident
from quorate.families.kit.scenario import names_of
from quorate.families.kit.timers import Timer

ETCD_CATCH_UP = CatchUp(
    "all etcd members have about the same raft index", "etcdctl endpoint status --cluster -w table"
)

_REQUEST_SECONDS = 5
_FLOOR = "An election-timeout below etcd's default needs measurements of the network and disks."
_ELECTION = TimerType(
    "election-timeout",
    ELECTION_MS,
    "milliseconds",
    "an ordinary disk write can cause an election",
    "etcd does not start",
)
_HEARTBEAT = TimerType(
    "heartbeat-interval",
    HEARTBEAT_MS,
    "milliseconds",
    "the leader floods its followers with heartbeats",
    "election-timeout has to be at least five times that long",
)


def election(config: EtcdCluster, incident: Incident) -> Wait:
    """Return the wait for a new leader. Unless the spec has a leader, any voter may have led."""
    survivors, situation = incident.survivors("etcd"), incident.step.after
    voters = [voter for voter in config.voters if voter.host in survivors]
    gone = names_of(incident.before["up"]) - survivors
    lost = [voter for voter in config.voters if voter.host in gone]
    if len(voters) < config.majority:
        return SUPERVISOR
    if leaders := incident.before.get("raft_leaders"):
        if leaders == incident.after["raft_leaders"] and names_of(leaders) <= survivors:
            return Wait()
    elif not lost or (incident.is_planned and len(lost) == 1):  # T4
        return Wait()
    if situation.cuts or situation.stalled:
        return NO_FORMULA
    if not all(voter.has_known_timers for voter in voters):
        return Wait(unknown="the files do not show the election-timeout of every etcd member")
    slowest = max(voters, key=lambda voter: voter.election_ms)
    heartbeat = max(voter.heartbeat_ms for voter in (*voters, *lost))
    least = max(0, min(voter.election_ms for voter in voters) - 2 * heartbeat) / 1000
    most = 2 * slowest.election_ms / 1000
    what = "an election, if etcd has lost its leader"
    part = Part(what, least, most, "T3", "election-timeout", slowest.election_place, _FLOOR)
    what = "a write that was sent during the election times out"
    return Wait((part,), clients=(replace(part, what=what, least=0, most=most + _REQUEST_SECONDS),))


def data_loss(config: EtcdCluster, incident: Incident) -> DataAnswer:
    if incident.destroys(config.programs["etcd"]):
        return EVERY_COPY
    lost = [voter for voter in config.voters if voter.host in incident.down]
    if len(lost) >= config.majority:  # E1
        return DataAnswer(DataLoss.RECENT_WRITES, "the lost members could commit without the rest")
    if any(voter.forces_new_cluster for voter in lost):  # E6
        why = "a member with force-new-cluster restarts as a separate cluster"
        return DataAnswer(DataLoss.RECENT_WRITES, why)
    return DataAnswer()


def timer_values(config: EtcdCluster) -> Iterator[Timer]:
    for member in config.etcd:
        yield _ELECTION.of(member.election_ms, member.election_place)
        yield _HEARTBEAT.of(member.heartbeat_ms, member.heartbeat_place)
