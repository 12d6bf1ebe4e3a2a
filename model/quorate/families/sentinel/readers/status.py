"""Reads what redis-cli has printed about the running processes, which wins over their files."""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import pairwise, zip_longest

from quorate.checker.notes import NoteKind
from quorate.errors import InputError, Place
from quorate.families.deployment.hosts import TOP, remote
from quorate.families.deployment.reading import ALL, WRITES, Reading, Text
from quorate.families.deployment.units import check_units
from quorate.families.deployment.values import Value, lines_of
from quorate.families.kit.machines import same_machine
from quorate.families.kit.runs import named
from quorate.families.sentinel.readers.health import (
    FAR_BEHIND,
    MOST_BEHIND,
    Field,
    check_entry_fields,
    check_fields,
    fields_in,
)
from quorate.families.sentinel.readers.releases import Release
from quorate.families.sentinel.readers.setups import Directive, Setup, canonical
from quorate.families.sentinel.recognition import SentinelFiles
from quorate.families.sentinel.settings import ASKED, SETTINGS
from quorate.text import number_of

_ASKS_ABOUT = re.compile(
    r"""(?i)sentinel (?:replicas|slaves|sentinels|ckquorum|get-master-addr-by-name) """
    r"""["']?([^\s"']+)"""
)
_KINDS = (
    "sentinel output",
    "ckquorum",
    "redis info",
    "redis role",
    "no connection",
    "config get",
    "master address",
)
_PROMPT = re.compile(r"[ \t]*+(\S+):(\d+)(?:\[\d+\])?> ?(.*)")
_PASSWORD_WARNING = re.compile(r"(?m)^[ \t]*+Warning: Using a password with '-a'.*")
_CKQUORUM = re.compile(
    r"(?:\(error\) )?(?:(OK) (\d{1,9}) usable(?: Sentinels\.)?(?: Quorum and failover "
    r"authorization can be reached)?|NOQUORUM (\d{1,9}) usable.*)"
)
_WHOLE_INFO = re.compile(r"(?i) info(?: (?:all|default|everything))?\s*$")
ONLINE = re.compile(r"(?=.*\bstate=online\b)(?!.*\blag=\d\d).*")
"""A replica acknowledges once a second, and its master calls it lagging after 10 s (R1)."""
_SETTING_OF_FIELD = {"aof_enabled": "appendonly", "slave_read_only": "replica-read-only"}


@dataclass
class Status:
    """The reports about the master `group`, or any if it is empty, except SENTINEL's lists."""

    reading: Reading
    group: str
    usable: list[tuple[int, bool, Place]] = field(default_factory=list)
    """For each CKQUORUM, the number of usable sentinels and whether the answer was OK."""
    infos: list[tuple[Sequence[Field], Setup | None, Place]] = field(default_factory=list)
    offsets: dict[str, dict[float, Place]] = field(default_factory=dict)
    """By file, the replicas' offsets that SENTINEL REPLICAS lists."""

    def take(self, kind: str) -> Iterator[Text]:
        """The outputs of this kind, except those that ask about another master."""
        for text in self.reading.take(kind):
            if not (asked := _ASKS_ABOUT.search(text.command)) or self.group in {"", asked[1]}:
                yield text

    def applied_to(self, setups: Sequence[Setup]) -> list[Setup]:
        """Read the reports, and return the setups with their running settings and versions."""
        running, infos = {setup: setup for setup in setups}, []
        for text in self.reading.take(*_KINDS):
            for reply in _replies(text):
                self.reading.put_back(reply)
        check_units(self.reading)
        for text in self.take("master address"):
            self._check_master_address(text, setups)
        for text in self.take("ckquorum"):
            for line in lines_of(text.text, text.source):
                if found := _CKQUORUM.fullmatch(line.text):
                    self.usable.append((int(found[2] or found[3]), bool(found[1]), line.place))
                else:
                    self.reading.unknown_status(line.place, "SENTINEL CKQUORUM", id="not-ready")
        for text in (*self.take("redis info"), *map(self._role_as_info, self.take("redis role"))):
            fields, server = [*fields_in(self.reading, text)], _asked(text, setups)
            if sum(name == "role" for _, name, _ in fields) > 1:
                reason = "this file has the INFO of several servers; save each in its host's folder"
                raise InputError(reason, place_of(text))
            info = {name: value for _, name, value in fields}
            if _is_whole_info(text) and not info.keys() & {"role", "sentinel_masters"}:
                reason = "this INFO is truncated, since it shows no role; save the complete output"
                raise InputError(reason, place_of(text))
            infos.append((fields, server, place_of(text)))
            if server:
                running[server] = self._with_info(running[server], info, place_of(text))
            else:
                self._compare_with_any(info, setups)
        for text in (*self.take("config get"), *self.take("no connection")):
            if not (server := _asked(text, setups)):
                self.reading.put_back(text)
            elif text.kind == "no connection":
                running[server] = replace(running[server], is_down=True)
            else:
                running[server] = self._with_settings(running[server], text)
        self.infos = [
            (fields, server and running[server], place) for fields, server, place in infos
        ]
        return [*running.values()]

    def _check_master_address(self, text: Text, setups: Sequence[Setup]) -> None:
        """The reply to GET-MASTER-ADDR-BY-NAME must name the master that the files monitor."""
        words = [*filter(None, _words(text.text))]
        if len(words) != 2 or (text.command and not _ASKS_ABOUT.search(text.command)):
            self.reading.put_back(text)
            return
        host, port = words
        aliases = [host]
        for setup in setups:
            if any(same_machine(host, own) for own in (*remote(setup.addresses), setup.home)):
                aliases += (*remote(setup.addresses), setup.home)
        masters = (d for setup in setups for d in setup.every("sentinel.monitor", self.group))
        addresses = [master[0].text for master in masters if master[1].text == port]
        if not any(same_machine(alias, address) for alias in aliases for address in addresses):
            problem = "a sentinel reports a master address that its files do not show"
            self.not_ready(place_of(text), f"{problem}; copy the files again")

    def _role_as_info(self, text: Text) -> Text:
        """Write the reply to ROLE or PING as the fields of an INFO."""
        role, *words = filter(None, _words(text.text.replace("(integer) ", "")))
        fields = []
        if role == "master":
            replicas = enumerate(words[3::3])  # ROLE lists only those that are online.
            fields = ["role:master", *(f"master_repl_offset:{offset}" for offset in words[:1])]
            fields += (f"slave{n}:state=online,offset={offset}" for n, offset in replicas)
            is_complete = all(re.fullmatch(r"\d+", word) for word in words[::3])
            is_complete &= len(words) % 3 == 1 or words[1:] == ["(empty array)"]
        elif is_complete := role == "slave" and len(words) == 4:
            link = "up" if words[2] == "connected" else "down"
            fields = ["role:slave", f"master_host:{words[0]}", f"master_port:{words[1]}"]
            fields.append(f"master_link_status:{link}")
        else:
            is_monitored = not self.group or self.group in words
            is_complete = role == "PONG" or (role == "sentinel" and is_monitored)
        if not is_complete:
            self.reading.unknown_status(place_of(text), "ROLE", id="not-ready")
        return replace(text, text="\n" * (text.command_line or 0) + "\n".join(fields))

    def _with_info(self, setup: Setup, fields: Mapping[str, Value], place: Place) -> Setup:
        info = {name: value.text for name, value in fields.items()}
        if version := re.match(r"(\d{1,3})\.(\d{1,3})", info.get("redis_version", "")):
            release = Release.of_info(info) or setup.release
            setup = replace(setup, version=(int(version[1]), int(version[2])), release=release)
        if "role" in info and setup.is_kept:
            source = (info.get("master_host", "no"), info.get("master_port", "one"))
            setup = self._with(setup, Directive("replicaof", source, place))
        for directive in _settings_in(fields):
            self.reading.look_up(SETTINGS, [(directive.name, directive[0])])
            setup = self._with(setup, directive)
        return setup

    def _compare_with_any(self, info: Mapping[str, Value], setups: Sequence[Setup]) -> None:
        """An INFO of an unknown server must agree with the file of some server."""
        servers = [setup for setup in setups if not setup.is_sentinel]
        for running in _settings_in(info):
            if servers and all(
                s.value(running.name).text.lower() != running[0].text for s in servers
            ):
                text = (
                    f"no file has this running {running.name}; save the INFO in its host's folder"
                )
                self.reading.unknown(WRITES, running.place, text)

    def _with_settings(self, setup: Setup, text: Text) -> Setup:
        words = _words(text.text.lstrip("\n"))
        for name, value in zip(map(canonical, words[::2]), words[1::2], strict=False):
            if name in ASKED:
                directive = Directive(name, (value,), place_of(text))
                self.reading.look_up(SETTINGS, [(name, directive[0])])
                setup = self._with(setup, directive)
        return setup

    def _with(self, setup: Setup, running: Directive) -> Setup:
        try:
            value = SETTINGS.type_of(running.name).parse(" ".join(running.arguments))
        except ValueError:
            self.not_ready(running.place, f"the saved status has no valid {running.name}")
            return setup
        running = replace(running, parsed=value)
        written, shown = (str(d.parsed).lower() for d in (setup.last(running.name), running))
        # The server resolves its directory.
        if written != shown and running.name != "dir":
            text = f"the running {running.name} of a server is not in its file; run CONFIG REWRITE"
            self.reading.note(NoteKind.WARNING, running.place, text, id="unsaved-setting")
        return replace(setup, directives=[*setup.directives, running])

    def not_ready(self, place: Place, text: str) -> None:
        self.reading.unhealthy(place, text, id="not-ready")

    def check_entry(self, directive: Directive, entry: Mapping[str, str]) -> None:
        """Require that an entry of a SENTINEL list is healthy, unless it is modelled as down."""
        flags, place, who = {*entry["flags"].split(",")}, directive.place, named([entry["ip"]])
        if flags & {"s_down", "o_down", "disconnected"} and directive.name == "monitor":
            self.not_ready(place, "a sentinel cannot reach the master")
        elif flags & {"s_down", "disconnected"}:
            return
        elif flags not in ({"master"}, {"slave"}, {"sentinel"}):
            self.not_ready(place, f"the flags of {who} do not show a healthy member")
        elif entry.get("role-reported", entry["flags"]) not in flags:
            self.not_ready(place, f"{who} reports a different role than the sentinels expect")
        elif directive.name == "known-replica" and entry.get("master-link-status") != "ok":
            text = f"{who} shows no link to the master, and may be skipped in a failover"
            self.not_ready(place, text)
        else:
            check_entry_fields(self.reading, entry, place)
            if entry.get("slave-repl-offset", "").isdecimal():
                offsets = self.offsets.setdefault(place.source, {})
                offsets[float(entry["slave-repl-offset"])] = place
                # A sentinel may have asked the replicas 10 s apart.
                if max(offsets) - min(offsets) > 10 * MOST_BEHIND:
                    self.not_ready(offsets[min(offsets)], FAR_BEHIND)

    def compare_votes(self, sentinels: int) -> None:
        """Compare CKQUORUM with the number of sentinels that count as running (V17)."""
        for count, is_ok, place in self.usable:
            found = f"SENTINEL CKQUORUM finds {number_of(count, 'usable sentinel')}"
            differs = f"{found}, not {sentinels}; add the output of SENTINEL SENTINELS"
            if count > sentinels:
                self.reading.missing(ALL, place, differs)
            elif count < sentinels:
                self.not_ready(place, differs)
            elif not is_ok:
                self.not_ready(place, f"{found}, which cannot authorise a failover")

    def compare_infos(self, members: Sequence[Setup], replicas: int, known: int) -> None:
        """Compare INFO with the number of running `replicas` and of `known` sentinels."""
        for fields, server, place in self.infos:
            if server and server not in members:
                continue
            check_fields(self.reading, fields)
            info = {name: value for _, name, value in fields}
            texts = {name: value.text for name, value in info.items()}
            links = [value for name, value in info.items() if re.fullmatch(r"slave\d+", name)]
            offline = [link for link in links if not ONLINE.fullmatch(link.text)]
            online = len(links) - len(offline)
            if texts.get("role") == "master" and (offline or online < replicas):
                text = f"the master has {online} of {max(replicas, len(links))} replicas online"
                self.not_ready((offline[0] if offline else info["role"]).place, text)
            if texts.get("role") == "slave" and "master_link_status" not in info:
                self.not_ready(info["role"].place, "a replica's link to the master is not shown")
            if texts.get("sentinel_tilt", "0") != "0":
                continue
            lines = [line for line in info.values() if line.text.startswith(f"name={self.group},")]
            if "sentinel_masters" in info and not lines:
                self.not_ready(place, "the INFO of a sentinel does not list the master")
            for line in lines:
                counts = dict(re.findall(r"(\w+)=([^,]*)", line.text))
                if counts.get("status") != "ok" or counts.get("sentinels") != str(known):
                    text = f"a sentinel does not report a healthy master with {known} sentinels"
                    self.not_ready(line.place, text)
                elif counts.get("slaves") in [*map(str, range(replicas))]:
                    self.not_ready(line.place, f"a sentinel knows fewer than {replicas} replicas")


def _is_whole_info(text: Text) -> bool:
    """Whether all sections were asked for. Without the command, the first two headings show it."""
    if text.command:
        return bool(_WHOLE_INFO.search(text.command))
    return all(heading in text.text for heading in ("# Server", "# Clients"))


def _settings_in(info: Mapping[str, Value]) -> Iterator[Directive]:
    """The running settings that an INFO shows."""
    if priority := info.get("slave_priority"):
        yield Directive("replica-priority", (priority.text,), priority.place)
    for name, setting in _SETTING_OF_FIELD.items():
        if switch := info.get(name):
            yield Directive(setting, ("no" if switch.text == "0" else "yes",), switch.place)


def _replies(text: Text) -> Iterator[Text]:
    """Split a session of redis-cli at its own prompts, and drop what is not a reply."""
    lines = _PASSWORD_WARNING.sub("", text.text).split("\n")
    prompts = {n: found for n, line in enumerate(lines, 1) if (found := _PROMPT.match(line))}
    for start, end in pairwise([0, *prompts, len(lines) + 1]):
        reply = replace(text, text="\n" * start + "\n".join(lines[start : end - 1]))
        if prompt := prompts.get(start):
            command = f"redis-cli -h {prompt[1]} -p {prompt[2]} {prompt[3]}"
            reply = replace(reply, command_line=start, command=command)
        is_login = prompt and prompt[3].lower().startswith("auth ") and reply.text.strip() == "OK"
        if reply.text.strip() and not is_login:
            yield replace(reply, kind=SentinelFiles().kind_of(reply.text)) if prompts else reply


def place_of(text: Text) -> Place:
    return Place(text.source, text.command_line)


def _asked(text: Text, setups: Sequence[Setup]) -> Setup | None:
    """The one process that this output can be from, by its address or folder and its port."""
    refused = re.search(r"connect to \w+ at (\S+):(\d+):", text.text)
    hosts = remote([refused[1]] if refused else re.findall(r" -h (\S+)", text.command))
    ports = re.findall(r"(?: -p |\ntcp_port:)(\d+)", f"{text.command}\n{text.text}")
    ports += [refused[2]] if refused else []

    def matches(setup: Setup) -> bool:
        if hosts:
            is_there = any(same_machine(hosts[0], own) for own in (*setup.addresses, setup.home))
        else:
            is_there = setup.home == text.home and (text.home != TOP or len(setups) <= 2)
        if ports:
            return is_there and ports[0] in (setup.value(key).text for key in ("port", "tls-port"))
        return is_there and setup.is_sentinel == ("sentinel_masters:" in text.text)

    found = [*filter(matches, setups)]
    return found[0] if len(found) == 1 else None


def _words(text: str) -> list[str]:
    return [re.sub(r'^\s*(\d+\) +)*"?|"?\s*$', "", line[:500]) for line in text.split("\n")]


def entries_in(reading: Reading, file: Text) -> Iterator[tuple[dict[str, str], Place]]:
    """The entries that redis-cli prints for SENTINEL MASTER, REPLICAS or SENTINELS."""
    words = _words(file.text.rstrip())
    starts = [index for index, word in enumerate(words) if word == "name"]
    for index in (index for index in range(min(starts, default=len(words))) if words[index]):
        reading.unknown_status(Place(file.source, index + 1), "SENTINEL reply", id="not-ready")
    for start, end in zip(starts, [*starts[1:], None], strict=False):
        pairs = zip_longest(words[start:end:2], words[start + 1 : end : 2], fillvalue="")
        entry, place = dict(filter(any, pairs)), Place(file.source, start + 1)
        if not all(map(entry.get, ("ip", "port", "flags"))):
            raise InputError("this entry is truncated; save the output again", place)
        yield entry, place
