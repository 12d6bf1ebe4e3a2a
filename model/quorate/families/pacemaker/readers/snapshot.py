"""Says what pcs status, crm status or crm_mon shows without a configuration."""

import re

from quorate.checker.snapshot import Snapshot, clause, line_of
from quorate.families.corosync.readers.snapshot import NO_QUORUM, add_faults, not_running
from quorate.families.kit.health.attributes import fault_of
from quorate.families.kit.health.recognition import plain_text
from quorate.families.kit.terminal import Output
from quorate.families.pacemaker.readers.status import Status, parse_status
from quorate.families.pacemaker.recognition import NOT_RUNNING
from quorate.text import written

_UNCLEAN = {r"Node:? ([\w.-]++)(?: \(\w++\))?: UNCLEAN": "unclean and not yet fenced"}
_REMOTE = {r"\w+OFFLINE: \[([\w.@ -]++)\]|\w+Node ([\w.@-]++): (?!online)": "not online"}
_PROMOTED, _UNPROMOTED = ("Master", "Promoted"), ("Slave", "Unpromoted")


def snapshot_of(output: Output, source: str) -> Snapshot:
    status, plain = parse_status([(source, output.in_place)]), plain_text(output.text)
    snapshot = Snapshot("Pacemaker", "pacemaker")
    if not status.states and re.search(NOT_RUNNING, plain):
        return not_running(snapshot, "Pacemaker")
    lists_all = _lists_all_resources(status, plain)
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
    elif dc := re.search(r"Current DC: (\S++)", plain):
        snapshot.add_view("the DC", dc[1])
    _add_nodes(snapshot, status)
    add_faults(snapshot, _REMOTE, plain, are_missing=True)
    add_faults(snapshot, _UNCLEAN, plain)
    _add_services(snapshot, status, lists_all=lists_all)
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
    elif not lists_all:
        snapshot.omissions.append("the status may omit stopped resources")
    return snapshot


def _lists_all_resources(status: Status, plain: str) -> bool:
    """Either a later section or the number of instances must show that the list is not cut off."""
    count = re.search(r"(?i)\b(\d{1,9}) resources?(?: instances?)? configured", plain)
    shown = sum(_instances(words) for _, words in status.roles)
    has_ended = status.sections - {"", "warnings"} or (count and shown >= int(count[1]))
    return bool(has_ended and re.search(r"(?i)(?:full list of|inactive) resources:\n.", plain))


def _instances(words: str) -> int:
    return len(words.partition("[")[2].partition("]")[0].split()) or 1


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
            if fault := fault_of(name, value):
                snapshot.add_fault([node], fault)
            elif name.startswith("fail-count-") and value != "0":
                snapshot.faults.append(f"a resource has a fail count on {written(node)}")
            elif name.startswith("master-") and value.startswith("-"):
                snapshot.doubts.append(f"{written(node)} has a negative promotion score")


def _add_services(snapshot: Snapshot, status: Status, *, lists_all: bool) -> None:
    """Judge all instances of each enabled resource together."""
    services: dict[str, list[str]] = {}
    for name, words in status.roles:
        if not (_is_device(status, name) or re.match(r"Stopped.*\bdisabled", words)):
            services.setdefault(name, []).append(words)
    stopped = [name for name, own in services.items() if all(w.startswith("Stopped") for w in own)]
    if lists_all and stopped and len(stopped) == len(services):
        snapshot.outages.append("no service is running")
    snapshot.add_fault((name for name in stopped if name in status.clones), "stopped on every node")
    for name, own in services.items():
        promoted = sum(_instances(words) for words in own if words.startswith(_PROMOTED))
        if promoted > 1:
            risk = "which is a split brain unless promoted-max allows it"
            snapshot.doubts.append(f"{written(name)} is promoted on {promoted} nodes, {risk}")
        elif not promoted and any(words.startswith(_UNPROMOTED) for words in own):
            clauses = snapshot.outages if lists_all else snapshot.doubts
            clauses.append(f"no instance of {written(name)} is promoted")


def _add_resources(snapshot: Snapshot, status: Status) -> None:
    for name, words in status.roles:
        subject = f"{'fence device ' if _is_device(status, name) else ''}{written(name)}"
        if "FAILED" in words:
            snapshot.faults.append(f"{subject} has failed")
        elif words == "Stopped" and name not in status.clones:
            snapshot.faults.append(f"{subject} is stopped")
        elif "disabled" in words and _is_device(status, name):
            snapshot.faults.append(f"{subject} is disabled")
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
