"""Tells which health command has printed a text, by the command, the text or its file's name."""

import os
import re
from pathlib import Path

from quorate.checker.family import HEAD
from quorate.families.kit.empty_files import is_failed_output
from quorate.families.kit.health.forms import FORMS, SERVICES_SIGN, SHOWS_SERVICES, HealthyForm
from quorate.files.folder import peek

HEALTH_COMMANDS = "|".join(
    [*(form.command for form in FORMS), re.sub(r"\?P<\w+>", "?:", SHOWS_SERVICES)]
)
UNMISTAKABLE_COMMANDS = rf"(?!ping)(?:{HEALTH_COMMANDS})(?: ?[|;]| 2>|$)"
"""Those that are taken for commands even after a bare #, which also begins a comment."""

_LONGEST_LINE = 2000
_MOST_ERROR_LINES = 4
_BACKUP = r"(?i)(?:~|\.(?:bak|backup|old|orig|rpmsave|rpmnew|dpkg-\w+)[\d._-]*)$"
_NO_OUTPUT = (
    r"(?i)\.(?:toml|ya?ml|conf|cfg|ini|res|cron|service|j2|erb|tmpl|py|sh|ps1|rb|pp|tf|go|c|js"
    r"|md|rst|adoc|html|svg|csv|key|keyring|pem|crt|pub)$"
)
"""Configuration, programs, documents and keys. Output may be saved under any other suffix."""
_STATUS = r"(?<!lrm_)(?<!manager_)status"
"""/etc/pve has files of its own with these names."""
_HEALTH_NAME = rf"{_STATUS}|health|systemctl|is-active"
_ONLY_SETTINGS = r"(?:(?:#|[A-Z_0-9]++=).*+\n?)++"
"""A file in /etc/sysconfig has the name of its service."""
_STATUS_NAME = (
    r"(?i)(?<![a-z])"
    rf"(?:{_STATUS}|health|cfgtool|quorumtool|crm.mon|pvecm|ha.manager|drbdadm|showAttr)(?![a-z])"
)
_PRODUCT_SIGN = r"Quorate: (?:Yes|No)$|(?:\* )?Current DC: |lrm \S++ \("
"""The main status of corosync, Pacemaker or Proxmox VE, which has a reader of its own."""
_UNIT_STATE = r"(?:[\w.-]++: |> )?Active: [a-z]++ \("
INTERFACES_SIGN = r"\d++: \S+: <[A-Z,_-]*+> mtu |lo UNKNOWN (?:127\.|::1)"


def plain_lines(text: str) -> dict[int, str]:
    """The lines that have text, by their offsets, with single spaces."""
    lines = (" ".join(line.split()) for line in text.split("\n"))
    return {
        offset: line[:_LONGEST_LINE]
        for offset, line in enumerate(lines)
        if line and not line.startswith("```")
    }


def plain_text(text: str) -> str:
    return "\n".join(plain_lines(text).values())


def form_of_command(command: str) -> HealthyForm | None:
    return next((form for form in FORMS if re.fullmatch(form.command, command)), None)


def form_of_output(plain: str) -> HealthyForm | None:
    return next((form for form in FORMS if has_line(form.sign, plain)), None)


def form_of_file(name: str) -> HealthyForm | None:
    return next((form for form in FORMS if re.search(form.file_name, name)), None)


def has_line(start: str, plain: str) -> bool:
    return bool(re.search(rf"(?m)^(?:{start})", plain))


def is_backup(path: Path) -> bool:
    return bool(re.search(_BACKUP, path.name))


def may_be_output(path: Path) -> bool:
    return not (path.name.startswith(".") or is_backup(path) or re.search(_NO_OUTPUT, path.name))


def has_status(plain: str, besides: HealthyForm | None = None) -> bool:
    """Whether a text has a status other than systemd's, even after the host names of pdsh."""
    signs = [_PRODUCT_SIGN, *(form.sign for form in FORMS if form is not besides)]
    return any(has_line(rf"(?:[\w.-]++: |> )?(?:{sign})", plain) for sign in signs)


def has_any_status(plain: str, besides: HealthyForm | None = None) -> bool:
    return has_status(plain, besides) or has_line(_UNIT_STATE, plain)


def resembles_status(path: Path) -> bool:
    """Whether the name or a line of a text suggests a status, even if no reader knows its form."""
    is_of_command = path.suffix == ".json" and form_of_file(path.name)
    is_named = bool(is_of_command or re.search(_STATUS_NAME, path.name))
    if not (may_be_output(path) or (is_named and path.suffix == ".md")) or is_failed_output(path):
        return False
    text = peek(path).head[:HEAD]
    if not text.strip() or "\0" in text or text.startswith("#!"):
        return False
    return is_named or has_any_status(plain_text(text))


def shows_health(path: Path, text: str | None = None) -> bool:
    """Whether a file has a health command or its output, or what a failed one has left."""
    if not may_be_output(path) or not os.path.isfile(path):
        return False
    lines = plain_lines(text or peek(path).head[:HEAD])
    plain = "\n".join(lines.values())
    typed = rf"(?:\S.{{0,200}}?)?[#$>] (?:sudo )?(?:/\S*/)?{UNMISTAKABLE_COMMANDS}"
    typed += r"|\S*@.{0,200}?[#$] (?:sudo )?(?:ping |ip(?: -\S+)* a(?:ddr|ddress)?\b)"
    if form_of_output(plain) or has_line(f"{SERVICES_SIGN}|{INTERFACES_SIGN}|{typed}", plain):
        return True
    if path.suffix.lower() not in {"", ".txt", ".log", ".out", ".xml"}:
        return False
    if re.fullmatch(_ONLY_SETTINGS, plain):
        return False
    is_named = form_of_file(path.name) or re.search(_HEALTH_NAME, path.name)
    return bool(is_named) and len(lines) <= _MOST_ERROR_LINES and not is_failed_output(path)
