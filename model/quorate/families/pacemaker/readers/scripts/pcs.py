"""Applies a pcs command to the cluster that is being built. The syntax is that of 0.9 to 0.12."""

import re
from collections.abc import Mapping
from dataclasses import replace
from operator import attrgetter
from posixpath import normpath
from typing import Any

from quorate.checker.notes import Note, NoteKind
from quorate.families.kit.value_types import ValueType, integer
from quorate.families.pacemaker.readers.scripts.build import Build
from quorate.families.pacemaker.readers.scripts.draft import (
    PARAMETERS,
    Draft,
    Unread,
    assign,
    pairs,
)
from quorate.families.pacemaker.readers.scripts.pcs_constraints import change_constraints
from quorate.families.pacemaker.readers.scripts.pcs_resources import change_resources, clauses
from quorate.families.pacemaker.readers.scripts.shell import SHOWN_UNKNOWN
from quorate.families.pacemaker.settings import CLUSTER_OPTIONS
from quorate.families.pacemaker.value_types import DURATION, SCORE, is_placeholder

_LINK_TIMERS = ("ping_interval=", "ping_timeout=", "pong_count=")
_SWITCHES = ("wait_for_all", "auto_tie_breaker", "last_man_standing")
_QUORUM = (*_SWITCHES, "last_man_standing_window")
_TOTEM = ("token", "consensus", "join", "token_coefficient")
_WITH_VALUE = {
    *("-f", "-u", "-p", "--group", "--before", "--after", "--name", "--transport"),
    *("--request-timeout", "--encryption", *(f"--{key}" for key in (*_QUORUM, *_TOTEM))),
}
_FLAGS = {
    *("--force", "--wait", "--start", "--enable", "--all", "--config", "--disabled", "--future"),
    *("--no-default-ops", "--yes", "--debug", "--no-watchdog-validation", "--agent-validation"),
}
WITHOUT_EFFECT = re.compile(
    r"(?:status|host|pcsd|alert|acl|qdevice|client|help"
    r"|cluster (?:auth|start|stop|enable|disable|status|verify|sync|reload|corosync|cib-upgrade)"
    r"|(?:resource|stonith) (?:cleanup|refresh|describe|standards|providers|agents|restart"
    r"|failcount|history|fence|sbd watchdog)"
    r"|\w+(?: op)?(?: (?:location|order|colocation|ticket|defaults|device|sbd|level|group))?"
    r" (?:config(?! update)|show|list|status|verify|ref)(?! then| prefers| avoids| rule))(?: .*)?"
    r"|\w*|constraint \w+|resource (?:op )?defaults|stonith level|node (?:attribute|utilization)"
)


def _parsed(arguments: list[str]) -> tuple[list[str], dict[str, str]]:
    words, flags, rest = [], {}, iter(arguments)
    for word in rest:
        name, sign, value = word.partition("=")
        if word in {"--clone", "--master"}:
            words.append(word[2:])
        elif re.match("--?[a-z]", word):
            flags[name] = next(rest, "") if name in _WITH_VALUE and not sign else value
        elif word != "--":
            words.append(word)
    return words, flags


def has_no_effect(arguments: list[str]) -> bool:
    """Return whether the command leaves the configuration as it is."""
    words, flags = _parsed(arguments)
    is_listed = bool(WITHOUT_EFFECT.fullmatch(" ".join(words)))
    return (is_listed and "--off" not in flags) or "--help" in flags


def for_crm_attribute(arguments: list[str]) -> list[str]:
    """Return the equivalent pcs arguments if crm_attribute sets a permanent node attribute."""
    match arguments:
        case ["-N" | "--node", node, "-n" | "--name", name, "-v" | "--update", value]:
            return ["node", "attribute", node, f"{name}={value}"]
        case _:
            return []


def apply_pcs(build: Build, arguments: list[str], output: str) -> None:
    """Apply a pcs command to the build. `output` is the file that stdout is redirected to."""
    words, flags = _parsed(arguments)
    if flags.keys() - _FLAGS - _WITH_VALUE:
        raise Unread("has an option that quorate does not know")
    file = normpath(flags["-f"]) if "-f" in flags else ""
    cib = build.copies.setdefault(file, Draft()) if file else build.live
    match [word for word in words if word != "scope=configuration"]:
        case ["cluster", "cib", *names] if not any("=" in name for name in names):
            build.copies[normpath(names[0] if names else output)] = build.copy(cib)
        case ["cluster", "cib-push", name]:
            build.push(normpath(name))
        case ["cluster", "cib-push", name, option] if option.startswith("diff-against="):
            original = build.copies.get(normpath(option.partition("=")[2]))
            if repr(original) != repr(build.live):
                raise Unread("merges its changes into a CIB that has changed too")
            build.push(normpath(name))
        case ["cluster", "setup", *rest]:
            _setup(build, rest, flags)
            if "--start" in flags:
                build.record("start")
        case ["cluster", "destroy"] if not build.nodes:
            build.live = Draft()
        case ["cluster", "node", "add", name, *rest] if build.nodes and not build.sbd:
            _add_nodes(build, [name, *rest])
            build.record("add", host=build.nodes[-1])
            if "--start" in flags:
                build.record("start", host=build.nodes[-1])
        case ["cluster", "config", "update", "totem", *rest]:
            build.set_corosync("totem", pairs(rest))
        case ["quorum", *rest]:
            _quorum(build, rest)
        case ["stonith", "sbd", *rest]:
            _sbd(build, rest)
        case _:
            if file:
                build.pending.setdefault(file, build.place)
            if words[:2] == ["property", "set"]:
                words[2:] = [
                    f"{name}={text}"
                    for name, text in pairs(words[2:]).items()
                    if _sets_property(build, name, text, is_forced="--force" in flags)
                ]
            _change_cib(cib, words, flags, build.nodes)


def _sets_property(build: Build, name: str, text: str, *, is_forced: bool) -> bool:
    """Return whether any version of pcs sets a property, and warn if only some do (V4)."""
    if not _is_literal(text) or (is_forced and name != "stonith-watchdog-timeout"):
        return True
    value_type = CLUSTER_OPTIONS.type_of(name)
    if not (is_forced or _accepts(build, value_type, name, text)):
        return False
    if spelling := _required_spelling(value_type, text):
        problem = f"some versions of pcs refuse this value of {name}; use {spelling}"
        build.refusals.append(Note(NoteKind.WARNING, build.place, problem, id="pcs-may-refuse"))
    return True


def _required_spelling(value_type: ValueType[Any], text: str) -> str:
    """Describe what pcs expects instead of a value that Pacemaker accepts, if anything."""
    if value_type.accepted == DURATION.accepted:
        return "" if re.fullmatch(r"\+?\d+|\d+(?:s|sec|m|min|h|hr)", text) else DURATION.accepted
    if value_type.accepted == SCORE.accepted:
        return "" if re.fullmatch(r"[+-]?(?:\d+|INFINITY)", text) else SCORE.accepted
    value = value_type.parse(text)
    return value if isinstance(value, str) and value != text else ""


def _is_literal(text: str) -> bool:
    return bool(text) and SHOWN_UNKNOWN not in text and not is_placeholder(text)


def _accepts(build: Build, value_type: ValueType[Any], name: str, text: str) -> bool:
    """Check a value that pcs validates, so that it never reaches the daemon's fallback."""
    if not _is_literal(text):
        return True
    strict = replace(value_type, fallback=None)
    return strict.read(name, text, build.place, build.refusals.append) is not None


def _change_cib(cib: Draft, words: list[str], flags: Mapping[str, str], nodes: list[str]) -> None:
    match words:
        case ["resource" | "stonith", *_]:
            change_resources(cib, words, flags)
        case ["constraint", *rest]:
            change_constraints(cib, rest)
        case ["property", "set", *rest]:
            cib.set_options("crm_config", pairs(rest))
        case ["property", "unset", *names]:
            cib.set_options("crm_config", dict.fromkeys(names, ""))
        case ["node", "attribute" | "utilization" as kind, name, *rest]:
            assign(cib.node(name), PARAMETERS if kind == "attribute" else kind, pairs(rest))
        case ["node" | "cluster", verb, *names] if re.fullmatch("(un)?(standby|maintenance)", verb):
            if not (names := nodes if "--all" in flags else names):
                raise Unread("does not name its node")
            value = "" if verb.startswith("un") else "on"
            for name in names:
                assign(cib.node(name), PARAMETERS, {verb.removeprefix("un"): value})
        case _:
            raise Unread


def _setup(build: Build, words: list[str], flags: Mapping[str, str]) -> None:
    if build.nodes:
        # Guides give the same command in the syntax of each version of pcs.
        other = Build(build.place)
        _setup(other, words, flags)
        settings = attrgetter("name", "nodes", "addresses", "corosync", "sbd")
        if settings(other) != settings(build) or build.live.configuration.children:
            raise Unread("sets up a second cluster")
        return
    words = [flags["--name"], *words] if "--name" in flags else words
    build.name, build.live = "".join(words[:1]), Draft()
    build.stopped = {key: at for key, at in build.stopped.items() if key[0] == "corosync-qnetd"}
    build.record("add")
    build.set_corosync("totem", {"version": "2"})
    sections = ("transport", "link", "compression", "crypto", "totem", "quorum")
    for keyword, rest in clauses(words[1:], *sections):
        if not keyword:
            _add_nodes(build, rest)
        elif keyword == "transport":
            build.set_corosync("totem", {"transport": "".join(rest[:1])})
        elif keyword in {"totem", "quorum"}:
            _set_options(build, keyword, pairs(rest))
        elif keyword == "link" and any(word.startswith(_LINK_TIMERS) for word in rest):
            raise Unread("sets the ping timers of a link")
    for section, keys in (("quorum", _QUORUM), ("totem", _TOTEM)):
        _set_options(
            build, section, {key: flags[f"--{key}"] for key in keys if f"--{key}" in flags}
        )


def _set_options(build: Build, section: str, options: Mapping[str, str]) -> None:
    """Set options of corosync. Unlike corosync itself, pcs takes only 0 or 1 for a switch."""
    for key in _SWITCHES:
        if options.get(key, "").isdigit() and options[key] not in {"0", "1"}:
            raise Unread(f"sets {key} to a value other than 0 or 1")
    build.set_corosync(section, options)


def _add_nodes(build: Build, words: list[str]) -> None:
    for word in words:
        if word.startswith("addr=") and build.nodes:
            build.addresses[word.removeprefix("addr=")] = build.nodes[-1]
        elif "=" in word or word in build.nodes:
            raise Unread
        else:
            name, *others = word.split(",")
            build.nodes.append(name)
            if others:
                build.addresses |= dict.fromkeys((name, *others), name)


def _quorum(build: Build, words: list[str]) -> None:
    match words:
        case ["update", *rest]:
            _set_options(build, "quorum", pairs(rest))
            if build.name:
                build.record("update-quorum")
        case ["expected-votes", votes] if votes == str(len(build.nodes)):
            if "quorum.device.model" in build.corosync:
                raise Unread
        case ["device", "add" | "update", *rest] if "heuristics" not in rest:
            build.record("add-qdevice")
            # pcs removes the options that are incompatible with a quorum device.
            build.set_corosync("quorum", dict.fromkeys(_QUORUM[1:], ""))
            for keyword, options in clauses(rest, "model"):
                if keyword:
                    build.set_quorum_device(pairs(word for word in options if word != "net"))
                else:
                    build.set_corosync("quorum.device", pairs(options))
        case ["device", "remove" | "delete"] if build.nodes and not build.sbd:
            build.corosync = {k: v for k, v in build.corosync.items() if ".device." not in k}
        case _:
            raise Unread


def _sbd(build: Build, words: list[str]) -> None:
    disks = [word.removeprefix("device=") for word in words if word.startswith("device=")]
    if any("@" in word for word in words):
        raise Unread("gives the nodes different SBD settings")
    match [word for word in words if not word.startswith("device=")]:
        case ["device", "setup", *rest]:
            values = pairs(rest)
            names = ("watchdog", "loop", "msgwait")
            build.format_disks(disks, **{name: values.get(f"{name}-timeout") for name in names})
        case ["enable", *rest] if disks or build.nodes:
            values = {key.upper(): value for key, value in pairs(rest).items()}
            timeout = "SBD_WATCHDOG_TIMEOUT"
            if not _accepts(build, integer(), timeout, values.get(timeout, "")):
                del values[timeout]
            build.sbd = {
                "SBD_DEVICE": ";".join(disks),
                "SBD_WATCHDOG_DEV": values.pop("WATCHDOG", "/dev/watchdog"),
                timeout: "5",
            } | values
            build.sbd_place = build.place
            build.record("enable-sbd", "configure-sbd")
            build.live.set_options("crm_config", {"stonith-watchdog-timeout": ""})
            if not (disks or len(build.nodes) % 2 or "quorum.device.model" in build.corosync):
                build.set_corosync("quorum", {"auto_tie_breaker": "1"})
        case _:
            raise Unread
