"""Says what patronictl list shows without a configuration."""

from collections.abc import Sequence
from pathlib import Path

from quorate.checker.snapshot import Snapshot, clause
from quorate.families.deployment.snapshot import StatusReading
from quorate.families.etcd.readers.snapshot import add_etcd
from quorate.families.patroni.readers.status import read_status
from quorate.families.patroni.recognition import PatroniFiles


def snapshot_of(paths: Sequence[Path]) -> Snapshot:
    reading = StatusReading(PatroniFiles(), paths, "Patroni")
    snapshot = reading.snapshot
    snapshot.omissions.append("the list omits any member whose Patroni has stopped")
    for text in reading.take("patroni list"):
        status = read_status(reading, text)
        running = [row for row in status.rows if row.runs]
        if leaders := [row.name for row in running if "Leader" in row.role]:
            snapshot.facts.append(clause(leaders, "the leader"))
        else:
            snapshot.outages.append("the list has no running leader")
        if leaders and (replicas := [row.name for row in running if row.name not in leaders]):
            snapshot.facts.append(clause(replicas, "replicating"))
        elif leaders:
            snapshot.faults.append("no replica can take over")
        stopped = (row.name for row in status.rows if not row.runs)
        snapshot.add_fault(stopped, "not replicating", are_missing=True)
        # Whether a lag prevents a failover depends on maximum_lag_on_failover.
        snapshot.doubts += (clause([r.name], f"{r.lag} MB behind") for r in running if r.lag)
        if status.is_paused:
            snapshot.faults.append("maintenance mode has turned failover off")
    add_etcd(reading)
    return reading.judged()
