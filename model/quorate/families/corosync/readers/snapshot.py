"""Says what corosync's status, or another Linux health command, shows without a configuration."""

import re
from collections.abc import Mapping
from dataclasses import replace

from quorate.checker.snapshot import Snapshot, clause, line_of
from quorate.errors import InputError, Place
from quorate.families.corosync.forms import is_status
from quorate.families.kit.health import ceph
from quorate.families.kit.health.attributes import fault_of
from quorate.families.kit.health.configured import Configured
from quorate.families.kit.health.recognition import form_of_command, plain_text
from quorate.families.kit.health.symptoms import HealthOutput
from quorate.families.kit.terminal import Output
from quorate.text import number_of
lazy from quorate.families.corosync.readers import status as quorum_status

NO_QUORUM = "this partition has no quorum"

_PRODUCTS = {
    "corosync": ("corosync", "corosync"),
    "qdevice": ("corosync", "corosync"),
    "manager": ("Pacemaker", "pacemaker"),
    "ceph": ("Ceph", "proxmox"),
}
"""The product and the family of each component whose health commands show members."""
_CLEAN = r"active\+clean(?:\+(?:scrubbing|deep|snaptrim\w*+))*+$"
_CEPH_LINE = re.compile(
    r"(?:cluster|id|health|services|mon|mgr|mds|osd|rgw|data|volumes|pools|objects|usage|io"
    rf"|client):.*|(?:pgs: )?\d++ {_CLEAN}"
)
_CEPH_FAULTS = {
    rf"(?:pgs: )?\d++ (?!{_CLEAN})[a-z_+]++$": "some placement groups are not healthy",
    r"mgr: no daemons": "no Ceph manager is active",
}
_NOT_RUNNING = r"Could not initialize corosync|Cannot initialize (?:CMAP|QUORUM)"
_OUTAGES = {r'<current_dc .*with_quorum="false"|.* partition WITHOUT quorum': NO_QUORUM}
_FAULTS = {
    r"node(?:id)?:? ?(\d++): (?:disconnected|.*connected:0)": r"a link to node \1 is down",
    r"status = (?:.*FAULTY|[n23]*+1[n\d]*+$)|LINK: .* enabled mtu": "a link is down",
    r"State: Connect failed|Vote: .*NACK|\w++ \d++ N?A,NV,": "the QDevice withholds its vote",
    r"(?:osd: )?(\d++) osds: (?!\1 )(\d++) up": r"only \2 of \1 OSDs are up",
    r"(?:osd: )?(\d++) osds: [^,\n]*+, (?!\1 )(\d++) in": r"only \2 of \1 OSDs are in",
}
_MISSING = {
    r'Offline: ([\w. -]++)$|<node name="([\w.-]++)" id=\S++ online="false"': "offline",
    r"mon: .*out of quorum: ([\w., -]++)$": "out of Ceph's quorum",
}
_IMPAIRED = {
    r'Standby[\w ()]*+: ([\w. -]++)$|<node name="([\w.-]++)".* standby="true"': "in standby",
    r'Maintenance: ([\w. -]++)$|<node name="([\w.-]++)".* maintenance="true"': "in maintenance",
    r'<node name="([\w.-]++)".* unclean="true"': "unclean and not yet fenced",
    r'<resource id="([\w.:-]++)".* failed="true"': "in a failed state",
}
"""These tables only name a fault. A line that they lack still differs from the healthy form."""

_SERVICE = (
    r'(?m)^(?!.*(?:stonith:|target_role="Stopped"|disabled))'
    r'(?:<resource .*? role="|\* \S++ \(\S+\): |\* (?=\w++: \[))(\w++)'
)
"""Captures the role of an enabled resource in crm_mon's XML, or in pcs status resources."""
_ATTRIBUTES_OF_NODE = r'<node name="([\w.-]++)">(?:\n<attribute .*)++|([\w.-]++): \S+=.*'


def snapshot_of(output: Output, source: str) -> Snapshot | None:
    """Judge an output. The result has no family if it shows no members, and is None if unknown."""
    health = HealthOutput.of(output, source)
    if is_status(output.text):
        if re.search("(?i)quorum (?:information|provider)|votes:", output.text):
            return _quorum_snapshot(output, source)
        health = HealthOutput(form_of_command("pvecm nodes"), output, source)
    if not health:
        return None
    form = health.form
    is_of_cluster = form and re.search("corosync|pcs|ceph", form.command)
    component = form.component if form and is_of_cluster else ""
    snapshot = _health_snapshot(health, *_PRODUCTS.get(component, ("", "")))
    return replace(snapshot, family="proxmox") if output.command.startswith("pve") else snapshot


def _quorum_snapshot(output: Output, source: str) -> Snapshot:
    """Judge the output of corosync-quorumtool -s or pvecm status."""
    try:
        status = quorum_status.read_status(output.in_place, source)
    except InputError as error:
        if re.findall(r"Quorate:\s++(\w++)", output.text) != ["No"]:
            raise
        return Snapshot("corosync", "corosync", [NO_QUORUM], omissions=[error.reason])
    snapshot = Snapshot("corosync", "proxmox" if status.name else "corosync")
    votes = sum(node.votes for node in status.members)
    votes += (status.device_votes or 0) if status.device_is_voting else 0
    if not status.is_quorate:
        snapshot.outages.append(NO_QUORUM)
    else:
        snapshot.add_view("which nodes have quorum", {node.id for node in status.members})
    if votes < status.expected:
        snapshot.faults.append(f"it lacks {status.expected - votes} of {status.expected} votes")
    notes = quorum_status.state_notes(status)
    snapshot.faults += (note.text for note in notes if note.id != "not-quorate")
    if names := [node.name for node in status.members]:
        snapshot.facts.append(clause(names, f"present, with {number_of(votes, 'vote')} in total"))
    if line := quorum_status.strange_line(output.in_place):
        snapshot.add_unread([Place(source, line)])
    if status.flags - quorum_status.FLAGS - {"AutoTieBreaker"}:
        snapshot.add_unread([status.places["Flags"]])
    if "LastManStanding" in status.flags or status.expected == 1:
        snapshot.omissions.append("the expected votes may have been lowered after nodes left")
    # With a tie breaker, it matters whose votes are lost.
    if status.quorum and "AutoTieBreaker" not in status.flags:
        snapshot.spare_votes = votes - status.quorum
    return snapshot


def _health_snapshot(health: HealthOutput, product: str, family: str) -> Snapshot:
    """Judge an output that has a healthy form instead of a reader."""
    snapshot, plain = Snapshot(product, family), plain_text(health.output.text)
    if _matches(_NOT_RUNNING, plain):
        return not_running(snapshot, "corosync")
    for symptom in health.symptoms(Configured()):
        if symptom.warning:
            snapshot.facts.append(symptom.warning)
            continue
        snapshot.outages += _clauses(_OUTAGES, plain)
        if (services := re.findall(_SERVICE, plain)) and {*services} == {"Stopped"}:
            snapshot.outages.append("no service is running")
        snapshot.faults += (*_clauses(_FAULTS, plain), *ceph.reports_in(plain))
        _add_attributes(snapshot, plain)
        add_faults(snapshot, _MISSING, plain, are_missing=True)
        add_faults(snapshot, _IMPAIRED, plain)
        if not (snapshot.outages or snapshot.faults):
            snapshot.doubts.append(f"{line_of(symptom.place)} does not show {symptom.expected}")
    if health.hides_other_status:
        snapshot.add_unread([Place(health.source)])
    members = [node.name for node in quorum_status.members_in(plain)] if "Nodeid" in plain else []
    members += _names(r'Online: ([\w. -]++)$|<node name="([\w.-]++)" id=\S++ online="true"', plain)
    if members:
        snapshot.facts.append(clause(members, "online"))
    if monitors := re.search(r"(?m)^mon: (\d{1,3}) daemons, quorum ([\w.,-]*\w)", plain):
        total, voting = int(monitors[1]), len(monitors[2].split(","))
        snapshot.facts.append(f"Ceph's quorum has {voting} of {number_of(total, 'monitor')}")
        snapshot.spare_votes = voting - (total // 2 + 1)
        is_understood = all(map(_CEPH_LINE.fullmatch, plain.split("\n")))
        snapshot.faults += _clauses(_CEPH_FAULTS, plain)
        if snapshot.faults or (voting == total and is_understood and "\npgs: " in plain):
            return snapshot
    snapshot.omissions.append("this output covers only a part of the cluster's state")
    return snapshot


def _add_attributes(snapshot: Snapshot, plain: str) -> None:
    """Name the faults in the node attributes of crm_mon's XML or of pcs node attribute."""
    for node in _matches(_ATTRIBUTES_OF_NODE, plain):
        for name, value in re.findall(r'([#\w.-]++)(?:" value="|=(?!"))([^\s"]*+)', node[0]):
            if fault := fault_of(name, value):
                snapshot.add_fault([node[1] or node[2]], fault)


def not_running(snapshot: Snapshot, daemon: str) -> Snapshot:
    snapshot.faults.append(f"{daemon} does not answer on this node")
    snapshot.omissions.append("the other nodes may be running")
    return snapshot


def add_faults(
    snapshot: Snapshot, states: Mapping[str, str], plain: str, *, are_missing: bool = False
) -> None:
    """Record the names that each pattern captures as being in that pattern's state."""
    for pattern, state in states.items():
        snapshot.add_fault(_names(pattern, plain), state, are_missing=are_missing)


def _matches(pattern: str, plain: str) -> list[re.Match[str]]:
    return [*re.finditer(rf"(?m)^(?:[*+] )?(?:{pattern})", plain)]


def _names(pattern: str, plain: str) -> list[str]:
    captured = " ".join(group for match in _matches(pattern, plain) for group in match.groups(""))
    return [*dict.fromkeys(captured.replace(",", " ").split())]


def _clauses(texts: Mapping[str, str], plain: str) -> list[str]:
    return [match.expand(texts[pattern]) for pattern in texts for match in _matches(pattern, plain)]
