"""Reads the settings of SBD."""

import re
from collections.abc import Sequence
from pathlib import Path

from quorate.checker.files import read_text, shown
from quorate.errors import InputError, Place
from quorate.families.pacemaker.fencing.config import Sbd
from quorate.families.pacemaker.readers.cib import TRUTH, milliseconds


def read_sbd(paths: Sequence[Path]) -> Sbd | None:
    """From /etc/sysconfig/sbd and the output of `sbd dump`, in one file or several."""
    values: dict[str, tuple[str, Place]] = {}
    headers: dict[str, set[int]] = {"watchdog": set(), "msgwait": set()}
    for path in paths:
        own = {}
        for number, line in enumerate(read_text(path).splitlines(), 1):
            place = Place(shown(path), number)
            if match := re.match(r"\s*(?:export\s+)?(SBD_[A-Z_]+)=(.*)", line.lstrip("\ufeff")):
                value = re.fullmatch(
                    r"""(?:"([^"]*)"|'([^']*)'|([^\s"']*))(?:\s+#.*|\s*)""", match[2]
                )
                if value is None:
                    raise InputError("this value cannot be read; put it in quotes", place)
                own[match[1]] = ("".join(value.groups("")).strip(), place)
            elif match := re.match(r"\s*Timeout \((watchdog|msgwait)\)\s*: (\d{1,9})\s*$", line):
                headers[match[1]].add(1000 * int(match[2]))
        for key, (value_text, place) in own.items():
            if values.setdefault(key, (value_text, place))[0] != value_text:
                raise InputError(f"another file has another {key}; name only one of them", place)
    if not paths:
        return None

    def text(key: str, default: str) -> str:
        return values.get(key, ("", None))[0] or default

    def refusal(key: str, remedy: str) -> InputError:
        return InputError(f"{key} has a value that quorate cannot read; {remedy}", values[key][1])

    for key in ("SBD_DEVICE", "SBD_WATCHDOG_DEV", "SBD_OPTS"):
        if re.search("[$`]", text(key, "")):
            raise refusal(key, "write it without variables")
    flags = text("SBD_OPTS", "")
    option = re.search(r"(?:^|\s)-1\s*(\d+)", flags)
    timeout = milliseconds(option[1] if option else text("SBD_WATCHDOG_TIMEOUT", "5"))
    if timeout is None or timeout < 0:
        raise refusal("SBD_OPTS" if option else "SBD_WATCHDOG_TIMEOUT", "write a number of seconds")
    watches_pacemaker = TRUTH.get(text("SBD_PACEMAKER", "yes").lower(), False)
    disks = re.findall(r"[^;\s]+", text("SBD_DEVICE", "")) + re.findall(r"(?:^|\s)-d", flags)
    # sbd starts with the watchdog on; each -W switches, as each -P does.
    switches = "".join(re.findall(r"(?:^|\s)-([WPv]+)(?=\s|$)", flags))
    has_watchdog = TRUTH.get(text("SBD_WATCHDOG", "yes").lower(), False)
    if switches.count("W"):
        has_watchdog = switches.count("W") % 2 == 1
    if switches.count("P"):
        watches_pacemaker = switches.count("P") % 2 == 1
    return Sbd(
        len(disks) or int(not values and bool(headers["msgwait"])),
        timeout,
        watches_pacemaker,
        has_watchdog and text("SBD_WATCHDOG_DEV", "") != "/dev/null",
        max(headers["watchdog"], default=None),
        min(headers["msgwait"], default=None),
        place=values.get("SBD_WATCHDOG_TIMEOUT", ("", Place.of(paths[0])))[1],
    )
