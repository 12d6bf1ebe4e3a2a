"""Reads the settings of SBD, as `main` in sbd-inquisitor.c does."""

import getopt
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from quorate.errors import InputError, Place
from quorate.families.kit.agreement import Agreement, MemberSettings, member_names
from quorate.families.kit.value_types import AddNote
from quorate.families.pacemaker.fencing.config import RECOVERY, SAFETY, Doubt, Sbd
from quorate.families.pacemaker.fencing.settings import (
    SBD_IO_SECONDS,
    SBD_LOOP_SECONDS,
    SBD_OPTIONS,
    SBD_VARIABLES,
    SBD_VARIABLES_READ,
)
from quorate.families.pacemaker.value_types import is_placeholder, read_value
from quorate.text import written

_GETOPT = "czC:DPRTWZhvw:d:n:p:1:2:3:4:5:t:I:F:S:s:r:"
_NUMERIC = {f"-{letter}" for letter in "SsC12345tIF"}
_LONGEST_VALUE = 4096
_ASSIGNMENT = re.compile(r"\s*(?:export\s+)?([A-Za-z_]\w*)=(.*)")
_VALUE = re.compile(r"""(?:"([^"]*)"|'([^']*)'|([^\s"']*))(?:\s+#.*|\s*)""")
_HEADER = re.compile(r"\s*Timeout \((watchdog|loop|msgwait)\)\s*: (\d{1,9})\s*$")
_WITHOUT_EFFECT = re.compile(
    r"\s*+(?:[#;]|$|==Dumping |==Header on disk \S++ is dumped|\d++\s++\S++\s++clear"
    r"|(?:Header version|UUID|Number of slots|Sector size|Timeout \(allocate\))\s*+:)"
)
"""Comments, and the other lines of `sbd dump` and `sbd list`."""
_WATCHDOG = re.compile(r"/dev/.*(?:watchdog|wd).*")
_TIMEOUT = "SBD_WATCHDOG_TIMEOUT"
_RECREATE = "initialise the disk again with sbd create"

AGREEMENT = Agreement(
    SBD_VARIABLES,
    per_member="SBD_DELAY_START SBD_PIDFILE SBD_MOVE_TO_ROOT_CGROUP",
    reads_one_copy=True,
    defaults={_TIMEOUT: "5", "SBD_STARTMODE": "always"},
    meanings={
        "SBD_DEVICE": lambda text: frozenset(re.findall(r"[^;\s]+", text)),
        "SBD_OPTS": lambda text: tuple(w for w in text.split() if not re.fullmatch("-v+", w)),
        "SBD_TIMEOUT_ACTION": lambda text: frozenset(text.split(",")) - {"flush", "reboot"},
        # Each node may have its own kind of watchdog, as long as it has one.
        "SBD_WATCHDOG_DEV": lambda text: bool(_WATCHDOG.fullmatch(text)) or text,
    },
)


@dataclass(frozen=True)
class _Variables:
    values: Mapping[str, tuple[str, Place]]
    add_note: AddNote

    def text(self, name: str) -> str:
        return self.values.get(name, ("", None))[0] or "".join(SBD_VARIABLES.default_values(name))

    def value(self, name: str) -> Any:
        """The value that sbd uses, or None if it is rejected, or unset and without a default."""
        if not (text := self.text(name)):
            return None
        if is_placeholder(text):
            raise self.refusal(name, "write it without variables")
        place = self.place(name) or Place("")
        return read_value(SBD_VARIABLES.type_of(name), name, text, place, self.add_note)

    def place(self, name: str) -> Place | None:
        return self.values[name][1] if name in self.values else None

    def refusal(self, name: str, remedy: str) -> InputError:
        reason = f"{name} has a value that quorate cannot read; {remedy}"
        return InputError(reason, self.values[name][1])


def read_sbd(
    texts: Sequence[tuple[str, str]],
    add_note: AddNote = lambda _: None,
    hosts: Sequence[str] = (),
    nodes: int = 0,
    created_at: Place | None = None,
) -> Sbd | None:
    """Read the SBD settings from /etc/sysconfig/sbd and `sbd dump` output, in one text or several.
    `texts` has pairs of source name and text, and `hosts` has the host of each, if known.
    `created_at` is the command of a build script from which the disks' timeouts come."""
    copies: list[tuple[str, Place, dict[str, tuple[str, Place]]]] = []
    headers: dict[str, dict[int, Place]] = {"watchdog": {}, "loop": {}, "msgwait": {}}
    doubts = [*_unusable_disks(texts, nodes)]
    for (source, whole), host in zip(texts, hosts or [""] * len(texts), strict=True):
        own = {}
        for number, line in enumerate(whole.splitlines(), 1):
            place = Place(source, number)
            if match := _ASSIGNMENT.match(line):
                if match[1] in SBD_VARIABLES_READ:
                    own[match[1]] = (_value(match[2], place), place)
                elif SBD_VARIABLES.entry(match[1]):
                    own[match[1]] = (match[2].partition("#")[0].strip("\"' \t"), place)
                else:
                    reason = f"quorate does not know the SBD variable {written(match[1])}"
                    doubts.append(Doubt(reason, SBD_VARIABLES.unknown, place=place))
            elif match := _HEADER.match(line):
                headers[match[1]].setdefault(1000 * int(match[2]), created_at or place)
            elif not _WITHOUT_EFFECT.match(line):
                reason = "quorate cannot read a line in the SBD settings"
                doubts.append(Doubt(reason, place=place))
        is_blank = not re.search(r"(?m)^[ \t]*+[^#\s]", whole)
        if own or (is_blank and (host or [name for name, _ in texts].count(source) == 1)):
            copies.append((host, next((at for _, at in own.values()), Place(source)), own))
    if not texts:
        return None
    doubts += _slow_loops(headers)
    configured = [copy for copy in copies if copy[2].keys() & SBD_VARIABLES_READ]
    # A host may have an unused file beside its real one.
    known_hosts = {host for host, _, _ in configured if host}
    copies = configured + [c for c in copies if c not in configured and c[0] not in known_hosts]
    places = [place for _, place, _ in copies]
    names = member_names([host for host, _, _ in copies], places)
    members = [*map(_member_settings, names, places, (own for _, _, own in copies))]
    for note in AGREEMENT.notes(members):
        add_note(note)
    # Pacemaker cannot see sbd's default timeout, so a copy without the variable is the worst case.
    values = min((own for _, _, own in configured), key=lambda own: _TIMEOUT in own, default={})
    return _converted(_Variables(values, add_note), headers, doubts, Place(texts[0][0]))


def _unusable_disks(texts: Sequence[tuple[str, str]], nodes: int) -> Iterator[Doubt]:
    """Judge the figures of `sbd dump` that the model does not use (B4)."""
    paths, uuids = set[str](), dict[str, Place]()
    for source, text in texts:
        for dump in re.finditer(r"==Dumping header on disk (\S++)([^=]*+)", text):
            place = Place(source, text.count("\n", 0, dump.start()) + 1)
            paths.add(dump[1])
            uuids |= dict.fromkeys(re.findall(r"UUID\s*+: ([\da-f-]{36})", dump[2]), place)
            if any(int(slots) < nodes for slots in re.findall(r"slots\s*+: (\d{1,9})", dump[2])):
                yield Doubt(f"an SBD disk has too few slots; {_RECREATE}", place=place)
    if len(uuids) > len(paths):
        reason = "the dumps of an SBD disk show different UUIDs"
        yield Doubt(f"{reason}; give all nodes the same disk", place=[*uuids.values()][-1])


def _slow_loops(headers: Mapping[str, Mapping[int, Place]]) -> Iterator[Doubt]:
    """Judge the loop timeouts, which the model does not use, by the worst disk (B4, B7)."""
    watchdogs, msgwaits = headers["watchdog"], headers["msgwait"]
    for loop, place in headers["loop"].items():
        longest_reset = 1000 * SBD_IO_SECONDS + loop + max(watchdogs, default=0)
        if any(loop >= watchdog > 0 for watchdog in watchdogs):
            reason = "an SBD disk's loop timeout is not below its watchdog timeout"
            yield Doubt(f"{reason}; {_RECREATE}", place=place)
        elif loop > 1000 * SBD_LOOP_SECONDS and any(0 < wait < longest_reset for wait in msgwaits):
            reason = "an SBD disk's msgwait does not cover its watchdog, loop and I/O timeouts"
            yield Doubt(f"{reason}; {_RECREATE}", SAFETY, place=place)


def _member_settings(
    node: str, place: Place, variables: Mapping[str, tuple[str, Place]]
) -> MemberSettings:
    """Leave out what only restates a default: empty variables, and -n with the node's own name."""
    own_name = re.compile(rf"(?<!\S)-n *{re.escape(node)}(?!\S)")
    values = {key: (own_name.sub("", text), at) for key, (text, at) in variables.items() if text}
    return MemberSettings(node, place, values)


def _value(text: str, place: Place) -> str:
    if len(text) > _LONGEST_VALUE:
        raise InputError(f"this value has over {_LONGEST_VALUE} characters; shorten it", place)
    value = _VALUE.fullmatch(text)
    if value is None:
        raise InputError("this value cannot be read; put it in quotes", place)
    return "".join(value.groups("")).strip()


def _converted(
    variables: _Variables,
    headers: Mapping[str, Mapping[int, Place]],
    doubts: list[Doubt],
    file: Place,
) -> Sbd:
    for key in ("SBD_DEVICE", "SBD_WATCHDOG_DEV", "SBD_OPTS"):
        if re.search("[$`]", variables.text(key)):
            raise variables.refusal(key, "write it without variables")
    options = _options(variables, doubts)
    last = dict(options)

    def switch(option: str, default: bool) -> bool:
        """Each use of the option turns it over, starting from off."""
        count = sum(name == option for name, _ in options)
        return count % 2 == 1 if count else default

    variable = variables.value("SBD_WATCHDOG_TIMEOUT") or 0
    timeout = variable if variables.text("SBD_WATCHDOG_TIMEOUT") else 5000
    timeout = 1000 * int(last["-1"]) if "-1" in last else timeout
    paths = [value for name, value in options if name == "-d"]
    paths = paths or re.findall(r"[^;\s]+", variables.text("SBD_DEVICE"))
    watches_pacemaker = switch("-P", variables.value("SBD_PACEMAKER"))
    watches_corosync = switch("-c", variables.value("SBD_PACEMAKER"))
    if watches_pacemaker and not watches_corosync:
        reason = "quorate does not model an SBD that watches Pacemaker but not corosync"
        doubts.append(Doubt(reason, place=variables.place("SBD_OPTS")))
    if "-r" in last:
        _, line = variables.values["SBD_OPTS"]
        read_value(SBD_OPTIONS.type_of("-r"), "-r", last["-r"], line, variables.add_note)
    else:
        variables.value("SBD_TIMEOUT_ACTION")
    doubts += _refused_by_sbd(variables, len(paths), watches_pacemaker=watches_pacemaker)
    device = last.get("-w", variables.text("SBD_WATCHDOG_DEV"))
    has_device = device != "/dev/null"
    if has_device and not _WATCHDOG.fullmatch(device):
        place = variables.place("SBD_OPTS" if "-w" in last else "SBD_WATCHDOG_DEV")
        doubts.append(Doubt(f"quorate does not know the watchdog {written(device)}", place=place))
    has_time = bool(paths) or timeout >= 1000
    # No verdict depends on this delay, so it may be a template.
    is_known = not is_placeholder(variables.text("SBD_DELAY_START"))
    delay = variables.value("SBD_DELAY_START") if is_known else None
    if delay is True:
        delay = min(headers["msgwait"], default=0) if paths else 2 * timeout
    return Sbd(
        len(paths) or int(not variables.values and bool(headers["msgwait"])),
        timeout,
        watches_pacemaker,
        has_device and has_time and switch("-W", variables.value("SBD_WATCHDOG")),
        max(headers["watchdog"], default=None),
        min(headers["msgwait"], default=None),
        variable_timeout=variable if variables.values and variable != timeout else None,
        only_logs=sum(name == "-Z" for name, _ in options) > 1,
        paths=tuple(paths),
        node_name=last.get("-n", ""),
        start_delay=delay or 0,
        disk_watchdogs=headers["watchdog"],
        msgwaits=headers["msgwait"],
        doubts=tuple(dict.fromkeys(doubts)),
        place=variables.place("SBD_WATCHDOG_TIMEOUT") or file,
    )


def _options(variables: _Variables, doubts: list[Doubt]) -> list[tuple[str, str]]:
    """The options in SBD_OPTS with their arguments. Adds to the `doubts`."""
    place = variables.place("SBD_OPTS")
    words = [word.strip("'\"") for word in variables.text("SBD_OPTS").split()]
    try:
        options, rest = getopt.getopt(words, _GETOPT)
    except getopt.GetoptError as error:
        reason = f"quorate does not understand the option -{written(error.opt)} in SBD_OPTS"
        doubts.append(Doubt(reason, SBD_OPTIONS.unknown, place=place))
        return []
    if rest:
        doubts.append(Doubt("SBD_OPTS contains a word that is not an option", place=place))
    for name, value in options:
        if name in _NUMERIC and not re.fullmatch(r"[0-9]{1,9}", value):
            raise variables.refusal("SBD_OPTS", f"write a number after {name}")
        if concerns := SBD_OPTIONS.touched(name, value):
            doubts.append(
                Doubt(f"quorate does not model {name} in SBD_OPTS", concerns, place=place)
            )
    return options


def _refused_by_sbd(
    variables: _Variables, disks: int, *, watches_pacemaker: bool
) -> Iterator[Doubt]:
    """B5"""
    if disks > 3:
        reason = "SBD does not start with more than three disks"
        yield Doubt(reason, remedy="list at most three", place=variables.place("SBD_DEVICE"))
    if variables.value("SBD_SYNC_RESOURCE_STARTUP") and not watches_pacemaker:
        reason = "SBD does not start with SBD_SYNC_RESOURCE_STARTUP unless it watches Pacemaker"
        place = variables.place("SBD_SYNC_RESOURCE_STARTUP")
        yield Doubt(reason, RECOVERY, remedy="set SBD_PACEMAKER=yes", place=place)
