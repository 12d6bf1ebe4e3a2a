"""Says what patronictl list shows without a configuration."""

from collections.abc import Sequence
from pathlib import Path

from quorate.checker.snapshot import Snapshot, clause
from quorate.families.deployment.snapshot import StatusReading
from quorate.families.etcd.readers.snapshot import add_etcd
from quorate.families.patroni.readers.status import read_status
from quorate.families.patroni.recognition import PatroniFiles
from quorate.text import written


def snapshot_of(paths: Sequence[Path]) -> Snapshot:
    reading = StatusReading(PatroniFiles(), paths, "Patroni")
    snapshot = reading.snapshot
    snapshot.omissions.append("the list omits any member whose Patroni has stopped")
    for text in reading.take("patroni list"):
        status = read_status(reading, text, is_for_model=False)
        running = [row for row in status.rows if row.runs]
        leaders = [row.name for row in running if "Leader" in row.role]
        if leaders[1:]:
            snapshot.doubts.append(clause(leaders, "leaders at once, which may be a split brain"))
        elif leaders:
            snapshot.add_view(f"the leader of {written(status.scope or 'the cluster')}", leaders)
            snapshot.facts.append(clause(leaders, "the leader"))
        elif not status.rows and text.text.count("\n+-") < 2:
            snapshot.doubts.append("the list may be cut off after its header")
        else:
            snapshot.outages.append("the list has no running leader")
        if leaders and (replicas := [row.name for row in running if row.name not in leaders]):
            snapshot.facts.append(clause(replicas, "replicating"))
        if leaders and not any(row.may_lead for row in running if row.name not in leaders):
            snapshot.faults.append("no replica can take over")
        stopped = (row.name for row in status.rows if not row.runs)
        snapshot.add_fault(stopped, "not replicating", are_missing=True)
        behind = "MB behind, so maximum_lag_on_failover may prevent its promotion"
        snapshot.doubts += (clause([row.name], f"{row.lag} {behind}") for row in running if row.lag)
        if status.is_paused:
            snapshot.faults.append("maintenance mode has turned failover off")
    add_etcd(reading)
    return reading.judged()
