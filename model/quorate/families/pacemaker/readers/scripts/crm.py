"""Applies the commands of crmsh to the cluster that is being built."""

import getopt
import re
from collections.abc import Iterator
from dataclasses import dataclass

from quorate.errors import Place
from quorate.families.pacemaker.readers.crm import KEYWORDS, parse_statement
from quorate.families.pacemaker.readers.elements import Element
from quorate.families.pacemaker.readers.scripts.build import Build
from quorate.families.pacemaker.readers.scripts.draft import (
    CONSTRAINTS,
    PARAMETERS,
    RESOURCES,
    Draft,
    Unread,
    assign,
)

LEVELS = ("configure", "resource", "node", "cluster", "cib", "ra")
WITHOUT_EFFECT = re.compile(
    r"(?:status|help|ra|report|history|--version|\w+ (?:show|status|list|verify|help|get.property)"
    r"|resource (?:cleanup|refresh|reprobe|restart|locate)"
    r"|cluster (?:start|restart|enable|health|wait_for_startup))(?: .*)?"
    r"|(?:\w+ )?(?:up|end|back|quit|exit|bye|cd(?: .*)?)|configure|resource|node|cluster|cib|"
)
UNCOMMITTED = "the configure level"
"""The key in `Build.pending` for changes that were typed at the prompt."""

_SWITCHES = {
    "start": ("target-role", "Started"),
    "stop": ("target-role", "Stopped"),
    "manage": ("is-managed", "true"),
    "unmanage": ("is-managed", "false"),
}
_NODE_STATES = {
    "standby": {"standby": "on"},
    "online": {"standby": "off"},
    "maintenance": {"maintenance": "on"},
    "ready": {"maintenance": "off"},
}
_SHORT_OPTIONS = {
    **{"-y": "yes", "-q": "quiet", "-u": "unicast", "-S": "enable-sbd", "-n": "name="},
    **{"-N": "nodes=", "-s": "sbd-device=", "-w": "watchdog=", "-i": "interface="},
    **{"-A": "admin-ip=", "-c": "cluster-node="},
}
_LONG_OPTIONS = ("qnetd-hostname=", "qdevice-algo=", "qdevice-tie-breaker=", "use-ssh-agent")


def lines_of(text: str, first: int) -> Iterator[tuple[int, str]]:
    """Yield the commands in a batch for crmsh, each with its first line."""
    parts: list[str] = []
    for number, line in enumerate([*map(str.strip, text.split("\n")), ""], first):
        if parts or (line and not line.startswith("#")):
            parts.append(line.removesuffix("\\"))
            if not line.endswith("\\"):
                yield number - len(parts) + 1, " ".join(parts)
                parts = []


@dataclass
class Crm:
    build: Build
    shadow: str = ""

    def apply(self, line: str, host: str, words: list[str]) -> None:
        """Apply a command that begins with its level. `words` are the unquoted words of `line`."""
        build = self.build
        match words[1:] if words[:2] == ["configure", "cib"] else words:
            case ["configure", "commit", *_]:
                build.pending.pop(UNCOMMITTED, None)
            case ["cib", "new", name]:
                build.copies[name], self.shadow = build.copy(build.live), name
            case ["cib", "use", name] if name in {"live", *build.copies}:
                self.shadow = "" if name == "live" else name
            case ["cib", "commit", *names]:
                build.push(names[0] if names else self.shadow)
            case ["cluster", "init" | "join" as verb, *rest]:
                _bootstrap(build, verb, rest, host)
            case _ if self.shadow:
                build.pending.setdefault(self.shadow, build.place)
                _change(build.copies[self.shadow], line, words)
            case _:
                _change(build.live, line, words)


def _change(cib: Draft, line: str, words: list[str]) -> None:
    match words:
        case ["configure", keyword, *_] if keyword in KEYWORDS - {"xml"}:
            _configure(cib, line.split(None, 1)[1])
        case ["configure", "delete", *names]:
            for name in (name for name in names if name != "--force"):
                element = cib.find(name, *RESOURCES, *CONSTRAINTS)
                if element.tag in RESOURCES[1:]:
                    raise Unread("dissolves a group or clone")
                cib.delete(element)
        case ["configure", "modgroup", group, "add", name]:
            cib.move(cib.find(name, "primitive"), cib.find(group, "group"))
        case ["configure", "modgroup", group, "add", name, "before" | "after" as side, neighbour]:
            parent = cib.find(group, "group")
            others = [child.id for child in parent.children]
            if neighbour not in others or name in others:
                raise Unread
            cib.move(
                cib.find(name, "primitive"), parent, others.index(neighbour) + (side == "after")
            )
        case ["maintenance", "on" | "off" as state]:
            cib.set_options("crm_config", {"maintenance-mode": str(state == "on").lower()})
        case ["resource", "move" | "migrate", name, node] if node != "force":
            cib.prefer(name, node)
        case ["resource", verb, name] if verb in _SWITCHES:
            cib.switch(name, *_SWITCHES[verb])
        case ["resource", "meta", name, "set" | "delete", key, *value]:
            if cib.parent(cib.find(name)).tag in {"clone", "master"}:
                raise Unread("names a cloned resource, but crmsh may change the clone instead")
            cib.switch(name, key, " ".join(value))
        case ["resource", "param", name, "set" | "delete", key, *value]:
            assign(cib.find(name, "primitive"), PARAMETERS, {key: " ".join(value)})
        case ["resource", "ban", name, node] if node != "force":
            cib.ban(name, node)
        case ["resource", "clear" | "unmove" | "unmigrate" | "unban", name]:
            cib.clear(name)
        case ["node", verb, name] if verb in _NODE_STATES and name not in {"reboot", "forever"}:
            if name in cib.declared_nodes:
                raise Unread("may not override the attributes of an earlier node statement")
            assign(cib.node(name), PARAMETERS, _NODE_STATES[verb])
        case ["node", "attribute", name, "set", key, text]:
            assign(cib.node(name), PARAMETERS, {key: text})
        case _:
            raise Unread


def _configure(cib: Draft, statement: str) -> None:
    configuration, names = parse_statement(statement)
    for section in configuration.children:
        if section.tag == "fencing-topology":
            if cib.section(section.tag).children:
                raise Unread("defines the fencing topology again")
            cib.section(section.tag).children = section.children
            continue
        (element,) = section.children
        if section.tag == "nodes":
            cib.node(element.get("uname")).children += element.children
            cib.declared_nodes += [element.get("uname")] if element.children else []
        elif section.tag not in {"crm_config", "rsc_defaults", "op_defaults"}:
            _define(cib, section.tag, element, names)
        elif element.all("rule") or not re.fullmatch(
            r"(cib-bootstrap|rsc|op)-options|", element.id
        ):
            cib.section(section.tag).children.append(element)
        else:
            cib.set_options(section.tag, {e.get("name"): e.get("value") for e in element.children})


def _define(cib: Draft, section: str, element: Element, names: list[str]) -> None:
    kinds = ("primitive",) if element.tag == "group" else ("primitive", "group")
    members = [cib.find(name, *kinds) for name in names]
    if any(cib.parent(member).tag != "resources" for member in members):
        raise Unread("uses a resource that is already in a group or clone")
    cib.add(section, element)
    for member in members:
        cib.move(member, element)
    if any(map(cib.references, names)):
        raise Unread("groups or clones a resource whose constraints crmsh may rewrite")


def _bootstrap(build: Build, verb: str, words: list[str], host: str) -> None:
    """Follows bootstrap.py and sbd.py of crmsh 4.4, with its default profile."""
    letters = "".join(k[1] + ":" * v.endswith("=") for k, v in _SHORT_OPTIONS.items())
    try:
        given, stages = getopt.gnu_getopt(
            words, letters, [*_SHORT_OPTIONS.values(), *_LONG_OPTIONS]
        )
    except getopt.GetoptError:
        raise Unread("has an option that quorate does not know") from None
    options: dict[str, str] = {}
    for flag, value in given:
        key = _SHORT_OPTIONS.get(flag, flag).strip("-=")
        options[key] = f"{options.get(key, '')} {value}".strip()
    if stages not in ([], ["qdevice"]) or (verb == "init" and build.nodes and not stages):
        raise Unread
    if server := options.get("qnetd-hostname"):
        values = {"host": server.rpartition("@")[2]}
        values["algorithm"] = options.get("qdevice-algo", "ffsplit")
        values["tie_breaker"] = options.get("qdevice-tie-breaker", "lowest")
        build.set_quorum_device(values)
    if verb == "join":
        build.nodes = [*(build.nodes or [""]), "" if host in build.nodes else host]
    elif not stages:
        names = [name.rpartition("@")[2] for name in options.get("nodes", "").split()]
        build.nodes = [*dict.fromkeys([host, *names])]
        _initialise(build, options)
    if build.bootstrap and (device := build.live.get("stonith-sbd")):
        # More nodes may join from their own terminals, so `settle_pair_defaults` has the last word.
        has_race = "quorum.device.model" not in build.corosync
        build.pair_defaults = build.place
        assign(device, PARAMETERS, {"pcmk_delay_max": "30s" if has_race else ""})
        build.live.set_options("crm_config", {"stonith-timeout": "83" if has_race else "71"})
    if verb == "init" and "yes" not in options:
        raise Unread("asks questions whose answers are unknown, because it lacks --yes")
    if stages and build.sbd and not build.sbd["SBD_DEVICE"]:
        raise Unread("changes the timeouts of diskless SBD")


def settle_pair_defaults(build: Build, *, is_pair: bool) -> None:
    """Keep crmsh's fencing delay only for two nodes without a quorum device."""
    for element in [*build.live.configuration.walk()]:
        if not is_pair and Place(element.source, element.line) == build.pair_defaults:
            if element.get("name") == "pcmk_delay_max":
                build.live.delete(element)
            elif element.get("name") == "stonith-timeout":
                element.attributes["value"] = "71"


def _initialise(build: Build, options: dict[str, str]) -> None:
    build.name, build.bootstrap, cib = options.get("name", "hacluster"), build.place, build.live
    build.set_corosync("totem", {"version": "2", "token": "5000"})
    disks = options.get("sbd-device", "").replace(";", " ").split()
    has_sbd = bool(disks) or "enable-sbd" in options
    cib.set_options("crm_config", {"stonith-enabled": str(has_sbd).lower()})
    cib.set_options("rsc_defaults", {"migration-threshold": "3", "resource-stickiness": "1"})
    build.interfaces = len(options.get("interface", "").split()) or 1
    build.record("add")
    if has_sbd:
        build.record("enable-sbd")
        timeout = "35" if "qnetd-hostname" in options and not disks else "15"
        build.sbd = {"SBD_DEVICE": ";".join(disks), "SBD_WATCHDOG_TIMEOUT": timeout}
        if options.get("watchdog", "").startswith("/"):
            build.sbd["SBD_WATCHDOG_DEV"] = options["watchdog"]
        build.format_disks(disks, watchdog="15", msgwait="30")
        watchdog = "property stonith-watchdog-timeout=-1"
        _configure(cib, "primitive stonith-sbd stonith:external/sbd" if disks else watchdog)
    build.record("start")
    if address := options.get("admin-ip"):
        _configure(cib, f"primitive admin-ip IPaddr2 ip={address} op monitor interval=10")
