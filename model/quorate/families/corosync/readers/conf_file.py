"""Reads corosync.conf as corosync 3.1 parses it, and writes a cluster as one."""

import ipaddress
import json
import re
from collections.abc import Iterator
from dataclasses import asdict, dataclass, field, replace
from difflib import SequenceMatcher, get_close_matches
from itertools import islice
from typing import Any, NamedTuple

from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError, Place
from quorate.families.corosync.config import (
    MOST_LINKS,
    Cluster,
    Device,
    Node,
    Refused,
    UnmodelledOption,
)
from quorate.families.corosync.readers.validation import (
    PLACEHOLDER,
    least_token,
    loopback_links,
    rejections,
    type_of,
    unusable_addresses,
)
from quorate.families.corosync.settings import SETTINGS, default
from quorate.families.corosync.timers import MINOR_TIMERS, timer_values
from quorate.families.kit.cluster import MOST_NODES
from quorate.families.kit.names import bare
from quorate.families.kit.settings import Harmless, Version, quoted_key
from quorate.text import escaped
lazy from quorate.families.kit.origin import shortened

_LONGEST_LINE, _LONGEST_PATH, _MOST_NOTES = 510, 254, 20
_REPEATED = ("totem.interface", "logging.logger_subsys")
_KNOWN = [
    *(name for name, _ in SETTINGS.names() if not set(name) & set("*[")),
    *(f"nodelist.node.ring{link}_addr" for link in range(MOST_LINKS)),
]
_SECTION_OF = {name.rpartition(".")[2]: name.rpartition(".")[0] for name in _KNOWN}


@dataclass
class Settings:
    """The values of a file by their paths, such as totem.token; the last one counts. Each node has
    its own. `values` are as written, and `parsed` as corosync uses them. Both lack the values that
    it rejects. `places` also has the sections."""

    values: dict[str, str] = field(default_factory=dict)
    parsed: dict[str, Any] = field(default_factory=dict)
    invalid: dict[str, Note] = field(default_factory=dict)
    places: dict[str, Place] = field(default_factory=dict)
    nodes: list[Settings] = field(default_factory=list)
    repeated: list[Settings] = field(default_factory=list)
    """The sections that may occur several times."""
    version: Version = ()
    ignored: list[Note] = field(default_factory=list)
    """A note for each setting that this version of corosync lacks."""

    def add(self, key: str, path: str, text: str, place: Place) -> None:
        """Parse a value. Raises `InputError` for a placeholder of a template."""
        value_type, notes = type_of(path), list[Note]()
        value = value_type.read(path, text, place, notes.append)
        self.places[key] = place
        if value is not None:
            self.values[key], self.parsed[key] = text, value
        if notes and PLACEHOLDER.match(text):
            raise InputError(f"this looks like a placeholder; use {value_type.accepted}", place)
        if notes:
            self.invalid[key] = notes[0]
        elif isinstance(value, str | bool):
            # corosync checks every number as it reads it, but only the last of several words.
            self.invalid.pop(key, None)

    def value(self, path: str) -> Any:
        """The parsed value or default of a setting, or None if it has neither."""
        if path not in self.parsed and (usual := default(path, self.version)):
            return type_of(path).parse(usual)
        return self.parsed.get(path)

    @property
    def notes(self) -> list[Note]:
        return [note for own in (self, *self.nodes) for note in own.invalid.values()]

    @property
    def rejected(self) -> list[Note]:
        return [note for note in self.notes if note.id == "rejected-value"]

    def every(self) -> Iterator[tuple[str, str, Place]]:
        """Each path with its value, also those of the nodes."""
        yield from ((path, value, self.places[path]) for path, value in self.values.items())
        for node in self.nodes:
            yield from ((f"nodelist.node.{key}", value, at) for key, value, at in node.every())


def parse(text: str, source: str, version: Version = ()) -> Settings:
    """Parse corosync.conf. Raises `InputError` for the first syntax error."""
    settings, sections = Settings(version=version), list[tuple[str, Place]]()
    for number, written in enumerate(text.split("\n"), 1):
        place, line = Place(source, number), written.strip(" \t")
        if len(written.encode("utf-8", "replace")) > _LONGEST_LINE:
            raise InputError(
                f"corosync cannot read a line longer than {_LONGEST_LINE} bytes; shorten it", place
            )
        if not line or line[0] == "#":
            continue
        within = sections[-1][0] if sections else ""
        sign = next((sign for sign in "{:}" if sign in line), "")
        if not sign:
            raise InputError("corosync cannot read this; write key: value, name { or }", place)
        name, _, value = (part.strip(" \t") for part in line.partition(sign))
        name = name.rstrip(" \t:")
        if re.search(r"[\s=]", name) and not get_close_matches(name, _SECTION_OF, cutoff=0.85):
            name = f"{quoted_key(name)}…"  # The rest may be the start of a secret value.
        path = f"{within}.{name}" if within else name
        if len(path) > _LONGEST_PATH:
            raise InputError("this name is too long for corosync; shorten it", place)
        if sign == "}":
            if line != "}" or not sections:
                raise InputError(
                    "this } closes nothing, or is not alone on its line; correct it", place
                )
            sections.pop()
            continue
        if "." in name and path.startswith(("quorum.", "nodelist.")):
            raise InputError("a name has a dot; write a section for each part of it", place)
        if sign == "{":
            if value or not name:
                raise InputError(
                    "a section begins with name { on a line of its own; correct it", place
                )
            _open(settings, path, place)
            sections.append((path, place))
            continue
        if note := _lacking(path, value, version, place):
            settings.ignored.append(note)
            continue
        owner, key = (settings.nodes[-1], name) if within == "nodelist.node" else (settings, path)
        owner.add(key, path, value, replace(place, key=escaped(path)))
        if within in _REPEATED:
            settings.repeated[-1].add(path, path, value, owner.places[key])
    if sections:
        raise InputError("this section is never closed; add a line with }", sections[-1][1])
    return settings


def _lacking(path: str, value: str, version: Version, place: Place) -> Note | None:
    """corosync ignores a setting that its version lacks (rule S7)."""
    entry = SETTINGS.entry(path)
    lacks_knet = (path, value) == ("totem.transport", "knet") and () < version < (3,)
    if entry is None or (entry.exists_in(version) and not lacks_knet):
        return None
    what = "transport: knet, and uses udp" if lacks_knet else escaped(path)
    text = f"this version of corosync ignores {what}; remove it"
    return Note(_severity(path), place, text, id="ignored-setting")


def _severity(path: str) -> NoteKind:
    """The kind of note that says that corosync ignores a known setting."""
    is_harmless = (entry := SETTINGS.entry(path)) and isinstance(entry.effect, Harmless)
    return NoteKind.DOUBTFUL if is_harmless else NoteKind.WARNING


def _open(settings: Settings, path: str, place: Place) -> None:
    if path == "nodelist" and settings.nodes:
        raise InputError("a second nodelist overwrites nodes of the first; merge them", place)
    if path.startswith("nodelist.node."):
        raise InputError("a node cannot contain a section; close the node above with }", place)
    settings.places.setdefault(path, place)
    if path in _REPEATED:
        settings.repeated.append(Settings(places={path: place}))
    if path == "nodelist.node":
        if len(settings.nodes) == MOST_NODES:
            raise InputError(f"quorate checks at most {MOST_NODES} nodes; use fewer", place)
        settings.nodes.append(Settings(places={"": place}))


def _merged(sections: list[Settings]) -> list[Settings]:
    """Merge the sections that describe the same link or logger, as corosync does."""
    merged: dict[str, Settings] = {}
    for own in sections:
        # corosync 3 ignores ringnumber, so such a section describes link 0.
        name = own.parsed.get("totem.interface.linknumber", 0)
        name = own.values.get("logging.logger_subsys.subsys", name)
        target = merged.setdefault(str(name), Settings())
        target.parsed |= own.parsed
        target.places |= own.places
    return [*merged.values()]


def read_conf(
    text: str, source: str, name: str, *, needs_version: bool = False, version: Version = ()
) -> tuple[Cluster, list[Note]]:
    """Read a cluster from corosync.conf. `name` is the default name. Raises `InputError`."""
    settings = parse(text, source, version)
    try:
        cluster, notes = _cluster(settings, source, name)
    except InputError:
        for note in settings.rejected:
            raise InputError(note.text, note.place) from None
        raise
    # Any further finding might only be a consequence of leaving out a rejected value.
    if rejected := settings.rejected:
        if any(note.subjects[0].startswith(("quorum.", "nodelist.")) for note in rejected):
            option = UnmodelledOption("votes cannot be counted until corosync.conf is corrected")
            cluster = replace(cluster, unmodelled=(option,))
        return cluster, settings.notes[:_MOST_NOTES]
    implied = {} if needs_version else {"totem.version": 2, "totem.cluster_name": name}
    values = implied | settings.parsed
    sections = [(own.parsed, own.places) for own in _merged(settings.repeated)]
    notes += rejections(cluster, values, [row.parsed for row in settings.nodes], sections)
    notes += settings.ignored[:_MOST_NOTES]
    rows = [(row.parsed, row.places) for row in settings.nodes]
    return cluster, [*settings.notes, *notes, *loopback_links(rows), *unusable_addresses(rows)]


def _minor_timers(section: Settings) -> dict[str, tuple[int, Place]]:
    return {
        key: (value, section.places[path])
        for path, value in section.parsed.items()
        if (key := path.rpartition(".")[2]) in MINOR_TIMERS and value
    }


def _tuned_timers(settings: Settings) -> Iterator[str]:
    """Yield the settings of totem itself that depart from what rule T5 assumes."""
    for key in ("heartbeat_failures_allowed", "hold", "token_retransmit"):
        if f"totem.{key}" in settings.places and str(settings.parsed.get(f"totem.{key}")) != "0":
            yield key
    # With fewer retransmissions than the default, an idle ring holds the token for longer.
    if 0 < settings.parsed.get("totem.token_retransmits_before_loss_const", 0) < 4:
        yield "token_retransmits_before_loss_const"


def _cluster(settings: Settings, source: str, name: str) -> tuple[Cluster, list[Note]]:
    values, places = settings.parsed, {**settings.places, "": Place(source)}
    for row in settings.nodes:
        places |= {f"nodelist.node.{key}": row.places[key] for key in row.values}
    if not settings.nodes:
        raise InputError(
            "this file lists no node; add a nodelist, or check the output of corosync-quorumtool",
            places.get("nodelist", source),
        )
    nodes, has_ids = _nodes(settings)
    for member, row in zip(nodes, settings.nodes, strict=True):
        places[f"votes.{member.name}"] = row.places.get("quorum_votes", row.places[""])
    options: dict[str, Any] = {}
    if values.get("quorum.provider") == "corosync_votequorum":
        switches = ("two_node", "wait_for_all", "last_man_standing", "auto_tie_breaker")
        options = {k: bool(values[f"quorum.{k}"]) for k in switches if f"quorum.{k}" in values}
        options["expected_votes"] = values.get("quorum.expected_votes", 0)
        options["auto_tie_breaker_node"] = settings.value("quorum.auto_tie_breaker_node")
        options["device"] = _device(settings)
    token = settings.value("totem.token") or int(default("totem.token", settings.version))
    token += max(0, len(nodes) - 2) * settings.value("totem.token_coefficient")
    try:
        cluster = Cluster(
            values.get("totem.cluster_name") or name,
            tuple(sorted(nodes, key=lambda node: node.id)),
            "quorum.provider" in values,
            places=places,
            token_ms=token,
            least_token_ms=least_token(values),
            tuned_timers=tuple(_tuned_timers(settings)),
            minor_timers=tuple(map(_minor_timers, (settings, *_merged(settings.repeated)))),
            consensus_ms=settings.value("totem.consensus") or token * 6 // 5,
            token_coefficient_ms=settings.value("totem.token_coefficient"),
            transport=settings.value("totem.transport"),
            version=settings.version,
            **options,
        )
    except Refused as error:
        raise InputError(str(error), places.get(error.key, source)) from None
    if cluster.device and settings.value("quorum.allow_downscale"):
        reason = "corosync does not start with allow_downscale and a QDevice; remove one of them"
        raise InputError(reason, places["quorum.allow_downscale"])
    if cluster.device and (node := cluster.node_at(cluster.device.host)):
        cluster = replace(cluster, device=replace(cluster.device, on_node=node))
    unmodelled = dict(_unmodelled(cluster, settings, has_ids=has_ids))
    notes = [
        Note(
            NoteKind.UNSUPPORTED,
            places.get(key, places[""]),
            setting.reason,
            is_reason=True,
            id="not-modelled",
        )
        for key, setting in unmodelled.items()
    ]
    notes += (
        Note(remark.kind, places.get(remark.key, places[""]), remark.text, id=remark.id)
        for remark in (*_doubts(cluster), *_ignored(cluster, settings))
    )
    if cluster.node_votes - max(node.votes for node in nodes) >= cluster.quorum:
        # No failed property would reveal that corosync-qdevice does not start.
        notes = [
            replace(note, id="rejected-config") if note.id == "qdevice-never-votes" else note
            for note in notes
        ]
    return replace(cluster, unmodelled=tuple(unmodelled.values())), notes


def _nodes(settings: Settings) -> tuple[list[Node], bool]:
    """The nodes, and whether their ids are known. Without a nodeid, corosync takes the address."""
    nodes, has_ids = list[Node](), True
    for position, row in enumerate(settings.nodes, 1):
        addresses = tuple(v for k, v in sorted(row.parsed.items()) if k.endswith("_addr"))
        address = addresses[0] if addresses else ""
        name, number = row.value("name") or address, row.value("nodeid")
        if not name:
            raise InputError("this node has no name and no ring0_addr; add them", row.places[""])
        if not number:
            try:
                number = int(ipaddress.IPv4Address(address))
            except ValueError:
                number, has_ids = 2**32 + position, False
            has_ids &= not settings.value("totem.clear_node_high_bit")
        if any(other.id == number or other.name.casefold() == name.casefold() for other in nodes):
            reason = "an earlier node has the same name or nodeid; make them unique"
            raise InputError(reason, row.places[""])
        votes = row.parsed.get("quorum_votes", settings.value("nodelist.node.quorum_votes"))
        nodes.append(Node(name, number, votes, addresses=addresses))
    return nodes, has_ids


def _device(settings: Settings) -> Device | None:
    def net(key: str) -> Any:
        return settings.value(f"quorum.device.net.{key}")

    if not settings.value("quorum.device.model"):
        return None
    return Device(
        net("algorithm"),
        settings.value("quorum.device.votes"),
        net("tie_breaker"),
        net("keep_active_partition_tie_breaker"),
        bool(net("host")),
        host=net("host") or "",
        timeout_ms=settings.value("quorum.device.timeout"),
        sync_timeout_ms=settings.value("quorum.device.sync_timeout"),
    )


def _unmodelled(
    cluster: Cluster, settings: Settings, *, has_ids: bool
) -> Iterator[tuple[str, UnmodelledOption]]:
    def setting(
        key: str, what: str = "", *, only_with_repairs: bool = False
    ) -> tuple[str, UnmodelledOption]:
        value = escaped(f"{key.rpartition('.')[2]}: {values.get(key, '')[:60]}")
        return key, UnmodelledOption(f"quorate does not model {what or value}", only_with_repairs)

    values, device = settings.values, cluster.device
    if settings.value("quorum.provider") == "corosync_ykd":
        yield setting("quorum.provider")
    for path, _, place in _touching(settings):
        if SETTINGS.entry(path) is None:
            what = f"{shortened(path)} at line {place.line} of corosync.conf"
            section, _, key = path.rpartition(".")
            siblings = [name for name, home in _SECTION_OF.items() if home == section]
            for near in get_close_matches(key[:60].lower(), siblings, n=1, cutoff=0.75):
                what += f", which resembles {near}"
            yield path, UnmodelledOption(f"quorate does not know {what}")
        elif path != "quorum.device.heuristics.mode":
            if settings.value(path):
                yield setting(path)
        elif device:
            yield setting(path, "the heuristics of a QDevice")
    if cluster.stands_last and not all(node.votes for node in cluster.nodes):
        yield setting("quorum.last_man_standing", "last_man_standing with a node without a vote")
    if cluster.last_man_standing and not cluster.stands_last:
        what = "last_man_standing on nodes that have not yet met the one with several votes"
        yield setting("quorum.last_man_standing", what, only_with_repairs=True)
    if not has_ids and (cluster.tie_breaker or device):
        yield setting("nodelist", "a tie between nodes without a nodeid; give each node one")
    if device is None:
        return
    if device.algorithm not in {"ffsplit", "lms"}:
        yield setting("quorum.device.net.algorithm")
    if device.tie_breaker not in {"lowest", "highest", *(str(node.id) for node in cluster.nodes)}:
        yield setting("quorum.device.net.tie_breaker")
    if not device.on_node and cluster.is_own_address(device.host):
        yield setting("quorum.device.net.host", "a QDevice whose host is a loopback address")


def _touching(settings: Settings) -> list[tuple[str, str, Place]]:
    """The settings that make claims UNKNOWN. A slip of the pen is not among them."""
    touching = (
        (path, value, place)
        for path, value, place in settings.every()
        if SETTINGS.touched(path, value) and not _meant(path)
    )
    return [*islice(touching, _MOST_NOTES)]


def _meant(path: str) -> str:
    """The known setting of which a path is a misspelt or misplaced form, if any."""
    section, _, key = path.rpartition(".")
    if SETTINGS.entry(path):
        return ""
    if key in _SECTION_OF and section in {"", "totem", "nodelist", "quorum", "quorum.device"}:
        return f"{_SECTION_OF[key]}.{key}"
    words = path.split(".")
    for known in get_close_matches(path[:100], _KNOWN, n=3):
        if known.count(".") == len(words) - 1 and all(map(_is_typo, words, known.split("."))):
            return known
    return ""


def _is_typo(word: str, known: str) -> bool:
    """The words must be very close, or a new key would pass for a mistake."""
    typed, meant = bare(word), bare(known)
    if re.sub(r"\D", "", typed) != re.sub(r"\D", "", meant):
        return False
    matcher = SequenceMatcher(None, typed, meant)
    common = sum(block.size for block in matcher.get_matching_blocks())
    return matcher.ratio() >= 0.9 or max(len(typed), len(meant)) - common <= 1


class _Remark(NamedTuple):
    """A note about the setting with this `key`."""

    kind: NoteKind
    key: str
    text: str
    id: str


def qdevice_on(host: str) -> str:
    """Return the warning about a QDevice that fails together with a node."""
    return f"the QDevice runs on {host}, so one crash loses both votes; move it out of the cluster"


def _doubts(cluster: Cluster) -> Iterator[_Remark]:
    warning, doubtful, count = NoteKind.WARNING, NoteKind.DOUBTFUL, len(cluster.nodes)
    if not cluster.has_provider:
        what = (
            "no quorum provider is configured, so votes are not counted and every node counts as "
            "quorate"
        )
        yield _Remark(
            warning,
            "quorum",
            f"{what}; add provider: corosync_votequorum to the quorum section",
            id="no-provider",
        )
        return
    if cluster.two_node and not cluster.is_two_node:
        what = "corosync disables two_node because of auto_tie_breaker"
        if cluster.wait_for_all is None:
            what += ", but the wait_for_all that it implies stays on"
        yield _Remark(
            warning,
            "quorum.two_node",
            f"{what} (rule S2); remove one of the two options",
            id="two-node-off",
        )
    if cluster.is_two_node and count > 2:
        what = (
            f"two_node makes every partition with one or two of the {count} nodes quorate (rule V6)"
        )
        yield _Remark(warning, "quorum.two_node", f"{what}; remove it", id="two-node-with-more")
    if cluster.auto_tie_breaker and not cluster.tie_breaker:
        why = "auto_tie_breaker_node is not lowest, highest or a list of node ids"
        remedy = "correct that value"
        if cluster.node_votes % 2 and not cluster.waits_for_all:
            why = "the number of votes is odd and wait_for_all is off"
            remedy = "remove auto_tie_breaker"
        what = f"corosync disables auto_tie_breaker because {why} (rule S3); {remedy}"
        yield _Remark(warning, "quorum.auto_tie_breaker", what, id="tie-breaker-off")
    if cluster.last_man_standing and not cluster.stands_last:
        what = "corosync disables last_man_standing because a node has several votes (rule V8)"
        yield _Remark(
            warning, "quorum.last_man_standing", f"{what}; remove it", id="last-man-standing-off"
        )
    if why := cluster.why_no_device_vote:
        what = f"corosync-qdevice does not start, because {why}, so the QDevice never votes"
        yield _Remark(
            warning,
            "quorum.device",
            f"{what} (rule S4); correct that setting",
            id="qdevice-never-votes",
        )
    if cluster.device and cluster.device.on_node:
        what = qdevice_on(f"node {escaped(cluster.device.on_node)}")
        yield _Remark(warning, "quorum.device.net.host", what, id="qdevice-on-node")
    total = cluster.node_votes + cluster.device_votes
    if cluster.expected_votes not in {0, total}:
        what = f"expected_votes is {cluster.expected_votes}, but the cluster has {total} votes"
        yield _Remark(
            doubtful, "quorum.expected_votes", f"{what}; remove the line", id="expected-votes"
        )
    if isinstance(cluster.tie_breaker, tuple) and (
        strangers := set(cluster.tie_breaker) - {node.id for node in cluster.nodes}
    ):
        yield _Remark(
            doubtful,
            "quorum.auto_tie_breaker_node",
            f"no node has the id {min(strangers)}",
            id="unknown-tie-breaker",
        )


def _ignored(cluster: Cluster, settings: Settings) -> Iterator[_Remark]:
    doubtful, values = NoteKind.DOUBTFUL, settings.parsed
    unknown = (path for path, _, _ in settings.every() if not SETTINGS.entry(path))
    for path in islice(unknown, _MOST_NOTES):
        if meant := _meant(path):
            section, _, key = meant.rpartition(".")
            text = f"corosync ignores {escaped(path)}; did you mean {meant}?"
            if path.rpartition(".")[2] == key:
                text = f"corosync ignores {key} outside the section {section}; move it there"
            yield _Remark(_severity(meant), path, text, id="misspelled")
    if "quorum.auto_tie_breaker_node" in values and not cluster.auto_tie_breaker:
        what = "auto_tie_breaker_node has no effect without auto_tie_breaker: 1"
        yield _Remark(doubtful, "quorum.auto_tie_breaker_node", what, id="ignored-setting")
    if "quorum.votes" in values:
        yield _Remark(
            doubtful,
            "quorum.votes",
            "corosync ignores quorum.votes when there is a nodelist; use quorum_votes",
            id="ignored-setting",
        )
    if "quorum.device" in settings.places and not values.get("quorum.device.model"):
        yield _Remark(
            NoteKind.WARNING,
            "quorum.device",
            "corosync ignores a device without a model; add model: net",
            id="qdevice-never-votes",
        )
    links = (sum(key.endswith("_addr") for key in node.values) for node in settings.nodes)
    if len(settings.nodes) > 1 and min(links) < 2:
        what = (
            "corosync has only one link, so a single switch failure can isolate every node at once"
        )
        first = "" if cluster.transport == "knet" else "change the transport to knet, and "
        first = "set rrp_mode to passive, and " if () < cluster.version < (3,) else first
        yield _Remark(
            doubtful,
            "nodelist",
            f"{what}; {first}give each node a ring1_addr on another network",
            id="one-link",
        )


def conf_text(cluster: Cluster, *, loopback: bool = False) -> str:
    """The settings that quorate reads. With `loopback`, the nodes get addresses of this machine."""
    lines = ["totem {", "version: 2", f"cluster_name: {cluster.name}", "}", "nodelist {"]
    for number, node in enumerate(cluster.nodes, 1):
        lines += ["node {", f"name: {node.name}", f"nodeid: {node.id}"]
        if loopback:
            lines.append(f"ring0_addr: 127.0.0.{number}")
        lines += [f"quorum_votes: {node.votes}", "}"]
    options = {
        "provider": "corosync_votequorum" if cluster.has_provider else None,
        "expected_votes": cluster.expected_votes or None,
        "two_node": int(cluster.two_node) or None,
        "wait_for_all": None if cluster.wait_for_all is None else int(cluster.wait_for_all),
        "last_man_standing": int(cluster.last_man_standing) or None,
        "auto_tie_breaker": int(cluster.auto_tie_breaker) or None,
        "auto_tie_breaker_node": cluster.auto_tie_breaker_node
        if cluster.auto_tie_breaker
        else None,
    }
    lines += ["}", "quorum {", *(f"{k}: {v}" for k, v in options.items() if v is not None)]
    if device := cluster.device:
        lines += ["device {", "model: net"]
        if device.votes is not None:
            lines.append(f"votes: {device.votes}")
        lines += ["net {", f"algorithm: {device.algorithm}", f"tie_breaker: {device.tie_breaker}"]
        if device.has_host:
            lines.append(f"host: {'127.0.0.254' if loopback else '<address>'}")
        if not device.keeps_active:
            lines.append("keep_active_partition_tie_breaker: off")
        lines += ["}", "}"]
    text, depth = "", 0
    for line in (*lines, "}"):
        depth -= line == "}"
        text += f"{'    ' * depth}{escaped(line)}\n"
        depth += line.endswith(" {")
    return text


def dump(cluster: Cluster) -> str:
    """The cluster as text for diffs: `conf_text`, and everything else that answers depend on as
    comments."""
    device = cluster.device or Device()
    lines = [f"site of {node.name}: {node.site}" for node in cluster.nodes if node.site]
    lines += [
        f"{k} of the QDevice: {v}"
        for k in ("site", "on_node", "reached_by")
        if (v := getattr(device, k)) is not None
    ]
    lines += (
        f"failover to {site.name} is manual" for site in cluster.sites if site.manual_failover
    )
    for kind, rows in (
        ("link", cluster.links),
        ("risk", cluster.risks),
        ("survives", [cluster.promises]),
    ):
        for row in rows:
            lines += (
                f"{kind} {getattr(row, 'name', '')}".strip() + f": {key} = {json.dumps(value)}"
                for key, value in asdict(row).items()
                if value and key != "name"
            )
    lines += (
        f"{timer.setting}: {timer.value}"
        for timer in timer_values(cluster)
        if timer.value != timer.default
    )
    if cluster.transport != "knet":
        lines.append(f"transport: {cluster.transport}")
    if cluster.link_count > 1:
        lines.append(f"corosync links: {cluster.link_count}")
    lines += (f"hardware watchdog on {node}" for node in cluster.hardware_watchdogs)
    lines += (setting.reason for setting in cluster.unmodelled)
    return conf_text(cluster) + "".join(f"# {escaped(line)}\n" for line in lines)
