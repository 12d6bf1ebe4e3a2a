"""Checks that the processes may talk to each other, which the model takes for granted (V9)."""

import re
from collections.abc import Sequence

from quorate.checker.notes import NoteKind
from quorate.families.kit.databases.hosts import remote
from quorate.families.kit.databases.reading import ALL, SURVIVAL, Reading
from quorate.families.kit.machines import host_of
from quorate.families.sentinel.setups import Setup

_NEEDED_COMMANDS = re.compile(
    "config|slaveof|replicaof|info|ping|publish|subscribe|multi|exec|client|psync|replconf|auth"
)


def check_access(
    reading: Reading, servers: Sequence[Setup], sentinels: Sequence[Setup], group: str
) -> None:
    """No message says a password."""
    users = {"default"}
    for setup in (*servers, *sentinels):
        own = (
            setup.value("masteruser"),
            setup.value("sentinel.auth-user", group),
            setup.value("sentinel.sentinel-user"),
        )
        users.update(value.text for value in own if value)
    for setup in (*servers, *sentinels):
        _check_listening(reading, setup)
        for renamed in setup.every("rename-command"):
            if _NEEDED_COMMANDS.fullmatch(command := renamed[0].text.lower()):
                reason = f"{command.upper()} is renamed, and a failover needs it"
                reading.unknown(SURVIVAL, renamed.place, reason)
        rules = [d.arguments for d in setup.every("user") if d[0].text in users]
        if (
            users != {"default"}
            or setup.value("aclfile").text
            or not all(_allows_all(r, setup) for r in rules)
        ):
            reading.condition(SURVIVAL, "the ACLs allow all that sentinels and replicas do")
    if users == {"default"}:
        _check_passwords(reading, servers, sentinels, group)


def _allows_all(rules: Sequence[str], setup: Setup) -> bool:
    """With no other password than requirepass, as Redis itself writes the default user."""
    has_commands = not {"+@all", "allcommands"}.isdisjoint(rules)
    has_channels = "resetchannels" not in rules or not {"&*", "allchannels"}.isdisjoint(rules)
    is_limited = "on" not in rules or any(rule.startswith("-") for rule in rules)
    has_same_password = ("nopass" in rules) != bool(setup.value("requirepass").text)
    return has_commands and has_channels and has_same_password and not is_limited


def _check_listening(reading: Reading, setup: Setup) -> None:
    announced = setup.value("sentinel.announce-ip") or setup.value("replica-announce-ip")
    if announced.text and not remote([announced.text]):
        reading.unknown(ALL, announced.place, "the announced address is a variable or the loopback")
    has_names = any(isinstance(host_of(d[1].text), str) for d in setup.every("sentinel.monitor"))
    if has_names and not setup.is_yes("sentinel.resolve-hostnames"):
        reading.condition(
            SURVIVAL, "Redis is older than 6.2; later ones need resolve-hostnames to start"
        )
    bind = setup.last("bind")
    if bind.arguments and all(
        a.lstrip("-").startswith(("127.", "::1", "localhost")) for a in bind.arguments
    ):
        reading.unknown(ALL, bind.place, "with this bind, no other host reaches the process")
    has_users = any("nopass" not in user.arguments for user in setup.every("user")) or setup.value(
        "aclfile"
    )
    if setup.is_yes("protected-mode") and not (setup.value("requirepass").text or has_users):
        if bind.arguments:
            reading.condition(SURVIVAL, "Redis is older than 7, where bind ends protected-mode")
        else:
            reason = "in protected-mode without a password, the process refuses other hosts"
            reading.unknown(ALL, setup.value("protected-mode").place, reason)


def _check_passwords(
    reading: Reading, servers: Sequence[Setup], sentinels: Sequence[Setup], group: str
) -> None:
    required = {server.value("requirepass").text for server in servers}
    for sentinel in sentinels:
        if required - {"", sentinel.value("sentinel.auth-pass", group).text}:
            reason = (
                "sentinel auth-pass is not the requirepass of every server, "
                "so no failover may reach one"
            )
            reading.unknown(SURVIVAL, sentinel.place, reason)
        own = sentinel.value("sentinel.sentinel-pass") or sentinel.value("requirepass")
        if {other.value("requirepass").text for other in sentinels} - {"", own.text}:
            reading.unknown(
                ALL, own.place, "the sentinels have different passwords, so they cannot vote"
            )
    for server in servers:
        if required == {server.value("masterauth").text}:
            continue
        text = (
            "its masterauth is not the requirepass of every server, so a server cannot follow each"
        )
        if server.source:
            reading.unknown(SURVIVAL, server.place, text)
        else:
            reading.note(NoteKind.WARNING, server.place, text, id="masterauth")
            reading.condition(SURVIVAL, "the master gets a masterauth before it becomes a replica")
    if "hidden" in {setup.value("requirepass").text for setup in (*servers, *sentinels)}:
        text = "the passwords, which the export hides, are the same on all hosts"
        reading.note(NoteKind.ASSUMED, reading.place, text, id="hidden-passwords")
