"""Reads what `corosync-quorumtool -s` and `pvecm status` print.

They list only the members of one ring and hide some options. A cluster is made of them alone only
where the numbers show that nobody is missing.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.corosync.config import Cluster, Device, Node, Refused, UnmodelledOption
from quorate.families.kit.cluster import MOST_NODES, Now
from quorate.text import enumerated, number_of, written

_ID = r"0x[0-9a-fA-F]{1,8}|[0-9]{1,10}"
_MEMBER = re.compile(
    rf"(?P<id>{_ID})\s+(?P<votes>[0-9]{{1,10}})\s+(?:(?P<device>NR|N?A,N?V,N?MW)\s+)?(?P<name>\S+)"
    r"(?: \(local\)| \(votes (?P<offered>[0-9]{1,10})\))?"
)
_FIELD = re.compile(r"([A-Z][A-Za-z ]{1,20}):\s*(.*)")
_LABEL = re.compile(
    r"(?:Cluster|Quorum|Votequorum|Membership) information|-+|Nodeid +Votes .*|(?:pvecm|corosync-)"
    r"\S* \S+|(?:Name|Config Version|Transport|Secure auth|Date|Quorum provider|Nodes|Node ID"
    r"|Ring ID|Quorate|Expected votes|Highest expected|Total votes|Quorum|Flags):.*|```\w*|"
)
FLAGS = {"2Node", "Quorate", "WaitForAll", "LastManStanding", "Qdevice"}
_GIVE_CONF = "add corosync.conf to the input"


@dataclass(frozen=True)
class Status:
    """The quorum status that one node reports. `device_votes` is None if no QDevice is registered.
    `places` is keyed by field name. `local` is the id of the node that was asked, or 0."""

    name: str
    members: tuple[Node, ...]
    expected: int
    flags: frozenset[str]
    device_votes: int | None
    device_is_voting: bool
    master_wins: bool
    places: Mapping[str, Place]
    local: int
    is_quorate: bool
    without_device: tuple[str, ...]
    """The members whose rows do not show that the QDevice is alive and votes for them."""
    quorum: int = 0
    """The votes that a quorate partition needs, or 0 if the status does not show them."""
    config_version: str = ""


def strange_line(text: str) -> int | None:
    """The number of the first line that is no part of a status."""
    for number, line in enumerate(map(str.strip, text.split("\n")), 1):
        if not (_LABEL.fullmatch(line) or _MEMBER.fullmatch(line)):
            return number
    return None


def members_in(text: str) -> Iterator[Node]:
    """The nodes in the table that `pvecm nodes` prints."""
    for line in text.split("\n"):
        if (match := _MEMBER.fullmatch(line.strip())) and _id_of(match):
            yield Node(match["name"], _id_of(match), int(match["votes"]))


def _id_of(member: re.Match[str]) -> int:
    return int(member["id"], 16 if "x" in member["id"] else 10)


def read_status(text: str, source: str) -> Status:
    """Parse a node's quorum status. Raises `InputError` for invalid or truncated output."""
    fields, places = dict[str, str](), dict[str, Place]()
    members, device, local = list[Node](), None, 0
    device_flags = dict[int, str]()
    for number, line in enumerate(map(str.strip, text.split("\n")), 1):
        place = Place(source, number)
        if line == "Quorum information" and "Nodes" in fields:
            raise InputError(
                "the output of a second node begins here; save each node's output in its own file",
                place,
            )
        if line == "Quorum information":  # The table of pvecm nodes may have come before.
            places.pop("members", None)
            members, device = [], None
        elif line.startswith("Nodeid"):
            places["members"] = place
        elif "members" not in places and (match := _FIELD.fullmatch(line)):
            fields[match[1]], places[match[1]] = match[2], place
        elif "members" in places and (match := _MEMBER.fullmatch(line)):
            if node_id := _id_of(match):
                local = node_id if line.endswith("(local)") else local
                device_flags[node_id] = match["device"] or ""
                members.append(Node(match["name"], node_id, int(match["votes"])))
            else:
                device = match
            if len(members) > MOST_NODES:
                raise InputError(f"quorate checks at most {MOST_NODES} nodes; use fewer", place)

    def count(name: str) -> int:
        if not re.fullmatch(r"[0-9]{1,10}", fields.get(name, "")):
            reason = (
                f"the number after {name}: is missing; save the complete output of "
                "corosync-quorumtool"
            )
            raise InputError(reason, places.get(name, source))
        return int(fields[name])

    expected = max(count("Expected votes"), count("Highest expected"))
    votes = sum(node.votes for node in members) + (int(device["votes"]) if device else 0)
    if "Flags" not in fields or (len(members), votes) != (count("Nodes"), count("Total votes")):
        raise InputError(
            "the flags or some members are missing, or do not fit the numbers above them; save "
            "the complete output of corosync-quorumtool",
            places.get("members", source),
        )
    return Status(
        fields.get("Name", ""),
        tuple(sorted(members, key=lambda node: node.id)),
        expected,
        frozenset(fields["Flags"].split()),
        int(device["offered"] or device["votes"]) if device else None,
        bool(device and int(device["votes"])),
        ",MW" in text,
        places,
        local,
        "Quorate" in fields["Flags"].split()
        and fields.get("Quorate", "Yes") == "Yes"
        and fields.get("Quorum", "0").isdecimal(),
        tuple(node.name for node in members if not device_flags[node.id].startswith("A,V,")),
        count("Quorum") if re.fullmatch(r"[0-9]{1,10}", fields.get("Quorum", "")) else 0,
        re.sub(r"\D", "", fields.get("Config Version", "")),
    )


def cluster_of(status: Status, name: str, names: Mapping[int, str]) -> tuple[Cluster, list[Note]]:
    """Build a cluster from a quorum status. `name` is the default cluster name, and `names` maps
    member ids to names. Raises `InputError`."""
    flags, places, votes = status.flags, status.places, status.device_votes
    reasons, device = [*_hidden(status)], None
    if votes is not None:
        device = Device() if votes == 1 else Device("lms", votes)
        if votes > 1 and not reasons:
            device = replace(device, votes=None)
    try:
        cluster = Cluster(
            status.name or name,
            tuple(
                replace(node, name=names.get(node.id, node.name), addresses=(node.name,))
                for node in status.members
            ),
            two_node="2Node" in flags and device is None,
            wait_for_all="WaitForAll" in flags if flags & {"WaitForAll", "2Node"} else None,
            device=device,
            unmodelled=tuple(UnmodelledOption(f"{why}; {_GIVE_CONF}") for _, why in reasons),
            places={"": places["Flags"], "nodelist": places["members"]},
        )
    except Refused as error:
        raise InputError(str(error), places["members"]) from None
    notes = [
        Note(NoteKind.UNSUPPORTED, places[key], setting.reason, is_reason=True, id="not-modelled")
        for (key, _), setting in zip(reasons, cluster.unmodelled, strict=True)
    ]
    assumed = (
        "this status is only a snapshot, so quorate assumes that nobody has lowered expected "
        "votes, and that corosync.conf does not set expected_votes below the total votes"
    )
    if device:
        assumed += (
            f", and that the QDevice has the algorithm {device.algorithm}, the tie_breaker lowest "
            "and no heuristics"
        )
    if not reasons:
        notes.append(
            Note(
                NoteKind.ASSUMED,
                places["Expected votes"],
                f"{assumed}; {_GIVE_CONF}",
                id="status-only",
            )
        )
    return cluster, [*notes, *state_notes(status)]


def _hidden(status: Status) -> Iterator[tuple[str, str]]:
    count, votes = len(status.members), status.device_votes
    present = sum(node.votes for node in status.members)
    if (missing := status.expected - present - (votes or 0)) > 0:
        what = number_of(missing, "missing vote")
        yield "Expected votes", f"this output does not name the nodes or QDevice with the {what}"
    elif votes is not None or "Qdevice" in status.flags:
        is_usual = (votes == 1 and count % 2 == 0) or (votes == count - 1 and count > 2)
        if status.master_wins or not is_usual or any(n.votes != 1 for n in status.members):
            yield "members", "this output does not show the QDevice's algorithm"
    if "LastManStanding" in status.flags:
        yield "Flags", "with last_man_standing, this output does not show how many nodes there are"
    if "AutoTieBreaker" in status.flags:
        yield "Flags", "this output does not show which node breaks a tie"
    for flag in sorted(status.flags - FLAGS - {"AutoTieBreaker"})[:3]:
        yield "Flags", f"quorate does not model the flag {written(flag)}"


def state_notes(status: Status) -> Iterator[Note]:
    if not status.is_quorate:
        yield Note(
            NoteKind.NOW, status.places["Flags"], "this node is not quorate", id="not-quorate"
        )
    has_device = status.device_votes is not None or "Qdevice" in status.flags
    if status.device_is_voting and status.without_device:
        text = f"the QDevice is not voting for {enumerated([*map(written, status.without_device)])}"
        yield Note(NoteKind.NOW, status.places["members"], text, id="qdevice-silent")
    elif has_device and not status.device_is_voting:
        yield Note(
            NoteKind.NOW, status.places["members"], "the QDevice is not voting", id="qdevice-silent"
        )


def now_of(statuses: Sequence[Status], cluster: Cluster) -> Now | None:
    if not statuses:
        return None
    status = statuses[0]
    ids = {node.id for node in status.members}
    down = tuple(node.name for node in cluster.nodes if node.id not in ids)
    witness_is_down = cluster.device is not None and not status.device_is_voting
    votes = sum(node.votes for node in status.members)
    votes += 0 if witness_is_down else cluster.device_votes
    remembers = cluster.stands_last or cluster.tie_breaker
    doubt = ""
    if any({node.id for node in other.members} != ids for other in statuses):
        doubt = "the status outputs show different memberships; pass only one of them"
    elif any(note.kind is NoteKind.WARNING for note in differences(status, cluster)):
        doubt = "the votes or flags in the status differ from corosync.conf"
    elif status.device_is_voting and status.without_device:
        doubt = "the QDevice votes for only some of the members"
    elif (down and remembers) or status.is_quorate != (votes >= cluster.quorum):
        doubt = "quorum now depends on the order of earlier faults, which a status does not show"
    return Now(down, witness_is_down, doubt)


def differences(status: Status, cluster: Cluster) -> Iterator[Note]:
    """Where the running cluster is not as its corosync.conf says."""
    configured = {node.id: node for node in cluster.nodes}
    places, about_file = status.places, "the results are based on corosync.conf"
    yield from state_notes(status)
    ids = {node.id for node in status.members}
    if absent := [written(node.name) for node in cluster.nodes if node.id not in ids]:
        yield Note(
            NoteKind.NOW,
            places["members"],
            f"the current membership lacks {enumerated(absent)}",
            id="node-down",
        )
    for node in status.members:
        if node.id not in configured or configured[node.id].votes != node.votes:
            what = f"corosync.conf has no node {node.id} with {number_of(node.votes, 'vote')}"
            yield Note(
                NoteKind.WARNING, places["members"], f"{what}; {about_file}", id="status-differs"
            )
    if status.expected < cluster.starting_votes or status.expected > cluster.all_votes:
        what = f"{status.expected} votes are expected now, not {cluster.all_votes}"
        yield Note(
            NoteKind.WARNING, places["Expected votes"], f"{what}; {about_file}", id="status-differs"
        )
    for flag, is_on in (
        ("2Node", cluster.is_two_node),
        ("WaitForAll", cluster.waits_for_all),
        ("LastManStanding", cluster.stands_last),
        ("AutoTieBreaker", cluster.tie_breaker),
        ("Qdevice", cluster.device),
    ):
        if bool(is_on) != (flag in status.flags):
            what = f"the flag {flag} is {'off' if is_on else 'on'}, which contradicts corosync.conf"
            yield Note(
                NoteKind.WARNING, places["Flags"], f"{what}; {about_file}", id="status-differs"
            )
