"""Says what ha-manager status shows without a configuration."""

import re

from quorate.checker.snapshot import Snapshot, clause
from quorate.families.corosync.readers.snapshot import NO_QUORUM
from quorate.families.kit.terminal import Output
from quorate.families.proxmox.readers.ha_status import HaStatus
from quorate.families.proxmox.readers.syntax import File

_KNOWN_LINE = re.compile(
    r"quorum (?:OK|No quorum .*)|(?:master|lrm|fencing) [\w.-]++ \(.*\)|service \S++ \(.*, .*\)|"
)
_REQUESTED = {"started", "stopped", "disabled", "ignored"}


def snapshot_of(output: Output, source: str) -> Snapshot:
    file = File(source, output.text, output.line, is_pasted=True)
    status, snapshot = HaStatus.from_output(file), Snapshot("Proxmox VE", "proxmox")
    if "quorum No quorum" in file.text:
        snapshot.outages.append(NO_QUORUM)
    elif "quorum OK" not in file.text:
        snapshot.doubts.append("the status does not show quorum")
    elif status.services and not status.has_manager:
        snapshot.faults.append("no HA manager is active and armed")
    if "quorum OK" in file.text:
        for manager in re.findall(r"master (\S++) \(active", file.text):
            snapshot.add_view("the HA manager", manager)
    silent = [node for node, works in status.agents.items() if not works]
    snapshot.add_fault(silent, "without a working HA agent (LRM)", are_missing=True)
    snapshot.add_fault(sorted(status.maintenance), "in maintenance")
    for guest, (node, state, _) in status.services.items():
        if state in {"error", "fence", "freeze", "recovery"}:
            snapshot.add_fault([guest], f"in the state {state}")
        elif state not in _REQUESTED:
            snapshot.doubts.append(clause([guest], "neither started nor stopped"))
        elif state == "started" and (node in status.idle or node not in status.agents):
            snapshot.doubts.append(clause([guest], "on a node that shows no active HA agent"))
    if working := [node for node in status.agents if node not in silent]:
        snapshot.facts.append(clause(working, "running an HA agent"))
    if not status.services:
        snapshot.omissions.append("the status lists no HA guest, and may omit some nodes")
    snapshot.add_unread([place for place, line in file.lines() if not _KNOWN_LINE.fullmatch(line)])
    return snapshot
