"""Says what pcs status, crm status or crm_mon shows without a configuration."""

import re

from quorate.checker.snapshot import Snapshot, clause, line_of
from quorate.families.corosync.readers.snapshot import NO_QUORUM, add_faults
from quorate.families.kit.health.recognition import plain_text
from quorate.families.kit.terminal import Output
from quorate.families.pacemaker.readers.health import REPLICATION
from quorate.families.pacemaker.readers.status import Status, parse_status
from quorate.families.pacemaker.recognition import NOT_RUNNING
from quorate.text import written

_NOT_IN_MODEL = {
    r"Node:? ([\w.-]++)(?: \(\w++\))?: UNCLEAN": "unclean and not yet fenced",
    r"\w+OFFLINE: \[([\w.@ -]++)\]|\w+Node ([\w.@-]++): (?!online)": "not online",
}


def snapshot_of(output: Output, source: str) -> Snapshot:
    status, plain = parse_status([(source, output.in_place)]), plain_text(output.text)
    snapshot = Snapshot("Pacemaker", "pacemaker")
    if not status.states and re.search(NOT_RUNNING, plain):
        snapshot.faults.append("Pacemaker does not answer on this node")
        snapshot.omissions.append("the other nodes may be running")
        return snapshot
    if "partition WITHOUT quorum" in plain:
        # With no-quorum-policy=ignore or freeze, resources keep running.
        is_serving = any(
            words.startswith(("Started", "Master", "Promoted")) and "UNCLEAN" not in words
            for name, words in status.roles
            if not _is_device(status, name)
        )
        (snapshot.faults if is_serving else snapshot.outages).append(NO_QUORUM)
    elif "Current DC: NONE" in plain:
        snapshot.faults.append("no DC is elected")
    _add_nodes(snapshot, status)
    add_faults(snapshot, _NOT_IN_MODEL, plain)
    _add_resources(snapshot, status)
    snapshot.faults += (f"fencing {written(node)} has failed" for node in status.failed_fencing)
    if "no stonith devices" in plain.lower():
        snapshot.faults.append("pcs warns that there is no fence device")
    if not (snapshot.outages or snapshot.faults):
        _add_doubts(snapshot, status)
    snapshot.add_unread(status.unread)
    count = re.search(r"(?i)\b(\d{1,9}) nodes?(?: and .*)? configured", plain)
    if not count or int(count[1]) != len(status.states):
        snapshot.omissions.append("the status may omit some nodes")
    elif not re.search(r"(?i)(?:full list of|inactive) resources:\n.", plain):
        snapshot.omissions.append("the status may omit stopped resources")
    return snapshot


def _is_device(status: Status, name: str) -> bool:
    return name in status.agents and status.agents[name].get("class") == "stonith"


def _add_nodes(snapshot: Snapshot, status: Status) -> None:
    offline = [name for name, state in status.states.items() if state.get("crmd") == "offline"]
    snapshot.add_fault(offline, "offline", are_missing=True)
    if online := [name for name in status.states if name not in offline]:
        snapshot.facts.append(clause(online, "online"))
    for node, state in status.states.items():
        for pair in state.all("transient_attributes", "instance_attributes", "nvpair"):
            name, value = pair.get("name"), pair.get("value")
            if name in {"standby", "maintenance"} and value == "on":
                snapshot.add_fault([node], f"in {name}")
            elif name.startswith("fail-count-") and value != "0":
                snapshot.faults.append(f"a resource has a fail count on {written(node)}")
            elif (name, value) == ("pingd", "0"):
                snapshot.add_fault([node], "cut off from its ping targets")
            for pattern, healthy in REPLICATION.items():
                if re.fullmatch(pattern, name) and not re.fullmatch(healthy, value):
                    snapshot.add_fault([node], "not in sync")


def _add_resources(snapshot: Snapshot, status: Status) -> None:
    for name, words in status.roles:
        subject = f"{'fence device ' if _is_device(status, name) else ''}{written(name)}"
        if "FAILED" in words:
            snapshot.faults.append(f"{subject} has failed")
        elif words == "Stopped" and name not in status.clones:
            snapshot.faults.append(f"{subject} is stopped")
    for name, action in status.failed:
        node = written(action.get("on_node"))
        snapshot.faults.append(f"{written(name)} has a failed action on {node}")
    if status.is_unmanaged:
        snapshot.faults.append("resource management is disabled")
    else:
        held = (name for name, mark in status.marks.items() if mark != "disabled")
        snapshot.add_fault(held, "not being managed")


def _add_doubts(snapshot: Snapshot, status: Status) -> None:
    """Record what a fault would explain, and what only the configuration can justify."""
    for what, place in status.problems.items():
        snapshot.doubts.append(f"{line_of(place)} does not show {what}")
    if status.stopped_sbd:
        snapshot.doubts.append("SBD is not running")
    for name, words in status.roles:
        if not re.match(r"Started|Master|Promoted|Slave|Unpromoted|.*\bdisabled", words):
            snapshot.doubts.append(f"an instance of {written(name)} is not running")
        elif re.match(r"\w++ \[", words):
            snapshot.doubts.append(f"{written(name)} is active on several nodes")
    promoted = {name for name, words in status.roles if words.startswith(("Master", "Promoted"))}
    for name, words in status.roles:
        if words.startswith(("Slave", "Unpromoted")) and name not in promoted:
            snapshot.doubts.append(f"no instance of {written(name)} is promoted")
