"""The types of the values in Patroni's and PostgreSQL's settings (C8, G3)."""

import re
from dataclasses import replace

from quorate.families.deployment.values import Addresses, without_logins
from quorate.families.kit.value_types import ValueType, boolean, matching, words

ON, OFF = ("on", "true", "yes", "1"), ("off", "false", "no", "0")
_MILLISECONDS = {"us": 0.001, "ms": 1, "s": 1000, "min": 60_000, "h": 3_600_000, "d": 86_400_000}
_HOST = r"(?:(?![0-9]+$)[\w.*-]+|\[[\w:.%]+\]|[0-9a-fA-F]*:[0-9a-fA-F]*:[0-9a-fA-F:.]*)"
_PORT = r"(?:: ?(?:[0-5]?[0-9]{1,4}|6[0-4][0-9]{3}|65[0-4][0-9]{2}|655[0-2][0-9]|6553[0-5]))"


def _number(text: str) -> int:
    """Parse a number as PostgreSQL does, which Patroni imitates."""
    if re.fullmatch(r"[-+]?0(x[0-9a-fA-F]{1,14}|[0-9]{1,17})", text):
        return int(text, 16 if "x" in text else 8)
    if not re.fullmatch(r"[-+]?[0-9.]{1,20}([eE][-+]?[0-9]{1,2})?", text):
        raise ValueError(text)
    return round(float(text))


def at_least(least: int) -> ValueType[int]:
    def parse(text: str) -> int:
        if _number(text) < least:
            raise ValueError(text)
        return _number(text)

    accepted = f"a whole number of at least {least}"
    return ValueType(accepted, parse, good=(str(least), "0x10"), bad=(str(least - 1), "ten"))


def _milliseconds(text: str) -> int:
    if found := re.fullmatch(rf"([0-9.]{{1,20}}) *({'|'.join(_MILLISECONDS)})", text):
        return round(float(found[1]) * _MILLISECONDS[found[2]])
    # Patroni raises a negative value to the minimum.
    return max(_number(text), 0)


def _milliseconds_or_never(text: str) -> int:
    """Patroni raises any negative value to -1, which means that there is no limit."""
    magnitude = _milliseconds(text.removeprefix("-"))
    return -1 if magnitude and text.startswith("-") else magnitude


def _seconds(text: str) -> int:
    if re.fullmatch(r"-?[0-9]{1,18}\.[0-9]*[eE][-+][0-9]{1,2}", text):  # A float in YAML 1.1.
        return int(float(text))
    return int(re.sub(r"\.[0-9]*$", "", text))


def meaning(text: str, unit: str = "") -> float | str:
    """Return one spelling of a switch, a list, or a quantity whose default unit is `unit`."""
    factors = {"": 1, "kB": 1, "MB": 2**10, "GB": 2**20, "TB": 2**30, **_MILLISECONDS}
    if found := re.fullmatch(rf"([0-9.]{{1,20}}) *({'|'.join(factors)})", text):
        return float(found[1]) * factors[found[2] or unit]
    if text.lower() in (*ON, *OFF):
        return text.lower() in ON
    return ",".join(sorted(word.strip(" '\"") for word in text.lower().split(",")))


def major_version(directory: str) -> str | None:
    """Return the major version of PostgreSQL that the path of its programs shows."""
    product = r"(?:postgres|pg|edb)[a-z]*(?:/(?:std|ent|1c|as))?"
    found = re.search(rf"{product}[-_/@]?(9\.[0-6]|[12][0-9])(?![0-9])", directory.lower())
    return found[1] if found else None


def _on_off_or(*others: str) -> ValueType[str]:
    meanings = {word: word for word in ("on", "off", *others)}
    every = meanings | dict.fromkeys(ON, "on") | dict.fromkeys(OFF, "off")
    return replace(words(every, any_case=True), accepted=words(meanings).accepted)


def _addresses(pattern: str, accepted: str, good: str, bad: str) -> Addresses:
    form = matching(pattern, accepted, good=good.split(), bad=bad.split())

    def parse(text: str) -> str:
        form.parse(without_logins(text).strip())
        return text

    return Addresses(accepted, parse, good=form.good, bad=form.bad)


def _list_of(address: str) -> str:
    """Return the pattern of a list, which may have quotes and brackets in a variable."""
    return rf"""\[??(?:[\s'"]*+{address}[\s'"]*+(?:,|\]?$))++"""


SWITCH = boolean("true on yes 1", "false off no 0", any_case=True)
TRUTH = replace(SWITCH, accepted="true or false, without quotes", fallback="true")
"""The type of the switches that Patroni does not parse, so that any text turns them on (C3)."""
POSTGRESQL_SWITCH = boolean(
    "on true tru tr t yes ye y 1", "off of false fals fal fa f no n 0", any_case=True
)
NUMBER = ValueType("a whole number with no unit", _number, good=("2", "0x10"), bad=("2MB", "2s"))
SECONDS = ValueType("a number of seconds with no unit", _seconds, good=("30",), bad=("30s",))
MARGIN = replace(SECONDS, accepted="a number of seconds with no unit or quotes", good=("5", "-1"))
DURATION = ValueType(
    "a number with the unit ms, s, min, h or d",
    _milliseconds,
    good=("0", "5000", "30s", "1.5 min"),
    bad=("1m", "30sec", "30S"),
)
DURATION_OR_NEVER = replace(DURATION, parse=_milliseconds_or_never, good=(*DURATION.good, "-1"))
SYNCHRONOUS_MODE = _on_off_or("quorum").or_else("off")
SYNCHRONOUS_COMMIT = _on_off_or("local", "remote_write", "remote_apply")
WATCHDOG_MODE = replace(
    words(
        dict.fromkeys(("required", "require"), "required")
        | dict.fromkeys(("automatic", "auto"), "automatic")
        | dict.fromkeys(("off", "false", "disable", "disabled"), "off"),
        any_case=True,
    ),
    accepted="required, automatic or off",
    fallback="off",
)

_GOOD, _BAD = "127.0.0.1:8008 [::1]:8008", "http://127.0.0.1:8008 127.0.0.1:8008/ 127.0.0.1: 8008"
ADDRESS = _addresses(
    f"{_HOST}{_PORT}?", "HOST:PORT, with no scheme or path", f"{_GOOD} localhost", _BAD
)
ADDRESS_WITH_PORT = _addresses(f"{_HOST}?{_PORT}", ADDRESS.accepted, _GOOD, f"{_BAD} 127.0.0.1")
LISTEN_ADDRESSES = _addresses(
    f"(?:{_HOST} *, *)*+{_HOST}?{_PORT}?",
    "HOST:PORT or HOST,HOST:PORT",
    f"{_GOOD} localhost 127.0.0.1,127.0.0.2:5432",
    _BAD,
)
ADDRESS_LIST = _addresses(
    _list_of(f"{_HOST}{_PORT}?"),
    f"a list of {ADDRESS.accepted}",
    f"{_GOOD} 127.0.0.1:2379,localhost",
    _BAD,
)
ZOOKEEPER_HOSTS = _addresses(
    _list_of(rf"{_HOST}{_PORT}?(?:/[\w./-]*)?"), "a list of HOST:PORT", _GOOD, "zk://127.0.0.1:2181"
)
URL = _addresses(
    rf"(?i:https?)://{_HOST}{_PORT}?(/\S*)?",
    "one URL of the form http(s)://HOST:PORT",
    "http://127.0.0.1:2379 https://localhost/",
    "127.0.0.1:2379 http://127.0.0.1:2379,http://127.0.0.2:2379",
)
