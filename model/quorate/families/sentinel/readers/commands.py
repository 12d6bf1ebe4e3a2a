"""The commands and ACL categories that Redis has without modules (V29)."""

import tomllib
from collections.abc import Collection
from importlib.resources import files

from quorate.families.sentinel.readers.setups import Setup

_NAMES = tomllib.loads(files(__package__).joinpath("commands.toml").read_text("utf-8"))


def commands_of(setup: Setup) -> set[str]:
    """Return the commands of a process, assuming the newest release that fits its version."""
    if setup.is_sentinel:
        return {*_NAMES["sentinel"].split()}
    return {
        *commands.split()
        for since, commands in _NAMES["server"].items()
        if tuple(map(int, since.split(".")))[: len(setup.version)] <= setup.version
    }


def is_known_rule(rule: str, commands: Collection[str]) -> bool:
    """Whether an ACL rule that starts with + or - names a category or one of the `commands`."""
    if rule[1:2] == "@":
        return rule[2:] in _NAMES["categories"].split()
    command, bar, rest = rule[1:].partition("|")
    if not bar or command not in commands:
        return command in commands
    if command in _NAMES["subcommands"]:
        return rest in _NAMES["subcommands"][command].split()
    return rule.startswith("+") and bool(rest)  # A first argument can be allowed, but not denied.
