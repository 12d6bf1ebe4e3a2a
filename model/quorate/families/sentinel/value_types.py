"""The values that Redis accepts (V26). A value excludes the name of the master that it is about."""

import re
from dataclasses import replace

from quorate.families.kit.value_types import ValueType, boolean, choice, integer, matching

_ACL_RULE = re.compile(
    r"\(?([-+~%&<>$].*|[#!](?-i:[0-9a-f]{64})|on|off|no(pass|commands)|db=.*|clearselectors"
    r"|all(keys|channels|commands|dbs)|reset(pass|keys|channels|dbs)?|(skip-)?sanitize-payload|)\)?",
    re.IGNORECASE,
)
_READ_WITH_ATOI = {
    "sentinel.monitor": (1, 2),
    "sentinel.known-replica": (1,),
    "sentinel.known-sentinel": (1,),
    "sentinel.down-after-milliseconds": (0,),
    "sentinel.failover-timeout": (0,),
    "sentinel.announce-port": (0,),
}


def as_sentinel_reads(name: str, text: str) -> str:
    """Drop whatever follows the digits of a number, so that 5s becomes 5."""
    return " ".join(
        re.split("[^0-9]", word.removeprefix("+"))[0] or "0"
        if index in _READ_WITH_ATOI.get(name, ())
        else word
        for index, word in enumerate(text.split(" "))
    )


def meant_milliseconds(text: str) -> int:
    """Convert a time with a unit, which Sentinel ignores. Return 0 for any other text."""
    found = re.fullmatch("([0-9]{1,6})(s|sec|m|min)", text.lower())
    return int(found[1]) * (1000 if found[2].startswith("s") else 60_000) if found else 0


def number(least: int = 0, most: int = 2**31 - 1, *, example: int = 50) -> ValueType[int]:
    """Return the type of a server's numbers, which must not have leading zeros."""
    plain = integer(least, most, example=example)

    def parse(text: str) -> int:
        if str(value := plain.parse(text)) != text:
            raise ValueError(text)
        return value

    return replace(plain, parse=parse, bad=(*plain.bad, f"0{example}"))


def _size(text: str) -> int:
    if not (found := re.fullmatch(r"([0-9]{0,20})([kmg]?)(b?)", text.lower())):
        raise ValueError(text)
    power = ("", "k", "m", "g").index(found[2])
    return int(found[1] or 0) * int((1024 if found[3] else 1000) ** power)


def meaning(text: str) -> int | str:
    """Return one spelling of a size or a keyword."""
    return _size(text) if text[:1].isdigit() else text.lower()


def buffer_limits(text: str) -> dict[str, tuple[int, ...]]:
    """Return the hard limit, the soft limit and its seconds for each class of clients (R10)."""
    defaults = "normal 0 0 0 replica 256mb 64mb 60 pubsub 32mb 8mb 60"
    words = f"{defaults} {text}".lower().replace("slave", "replica").split()
    return {words[at]: (*map(_size, words[at + 1 : at + 4]),) for at in range(0, len(words), 4)}


def _has_save_points(text: str) -> bool:
    if not re.fullmatch(r"(0*[1-9][0-9]* [0-9]+( |$))*", " ".join(text.split())):
        raise ValueError(text)
    return bool(text)


def _endpoint(text: str) -> tuple[str, int]:
    host, port = text.split()
    if re.search("[@/,]", host):
        raise ValueError(text)
    return host, integer(0, 65535).parse(port)


def _quorum(text: str) -> int:
    endpoint, _, quorum = text.rpartition(" ")
    _endpoint(endpoint)
    return integer(1).parse(quorum)


def _user(text: str) -> str:
    if not all(map(_ACL_RULE.fullmatch, text.split()[1:])):
        raise ValueError(text)
    return text


SWITCH = boolean("yes", "no", any_case=True)
PORT = number(0, 65535, example=7000)
MILLISECONDS = replace(
    integer(1, example=5000), accepted="a positive number of milliseconds without a unit"
)
SIZE = ValueType(
    "a whole number of bytes, kb, mb or gb",
    _size,
    good=("0", "2GB", "500m"),
    bad=("1.5gb", "512Mi", "1tb", "-1"),
)
SAVE_POINTS = ValueType(
    'pairs of seconds and changes, or ""',
    _has_save_points,
    good=("", "900 1 60 0"),
    bad=("900", "no", "0 0", "60s 1"),
)
EVICTION = choice(
    "noeviction allkeys-lru allkeys-lfu allkeys-lrm allkeys-random volatile-lru volatile-lfu "
    "volatile-lrm volatile-random volatile-ttl",
    any_case=True,
)
ADDRESSES = matching(
    r"(?!.*\.[0-9]+:)[^,;/]*",
    "addresses without ports or netmasks, separated by spaces",
    good=("127.0.0.1 -::1",),
    bad=("127.0.0.1,::1", "127.0.0.1/8", "127.0.0.1:6379"),
)
SOURCE = ValueType(
    "a host and a port, or no one",
    lambda text: () if text.lower() == "no one" else _endpoint(text),
    good=("127.0.0.1 7001", "NO ONE"),
    bad=("127.0.0.1 70000", "127.0.0.1 7001x", "127.0.0.1:7001"),
)
MEMBER = ValueType(
    "a host and a port",
    lambda text: _endpoint(" ".join(text.split()[:2])),
    good=("127.0.0.1 7001",),
    bad=("127.0.0.1 70000", "127.0.0.1 7001x"),
)
MONITOR = ValueType(
    "a name, a host, a port and a quorum of at least 1",
    _quorum,
    good=("127.0.0.1 7001 2",),
    bad=("127.0.0.1 7001 0", "127.0.0.1 7001 two", "127.0.0.1 7001 2;", "127.0.0.1 70000 2"),
)
"""The parsed value is the quorum."""
RUN_ID = matching(".{40}", "40 characters, or remove the line", good=("a" * 40,), bad=("first",))
USER = ValueType(
    "a name and ACL rules such as on, >password, ~* and +@all",
    _user,
    good=("app ON >secret ~* &* +@all", "app on (+get ~a)"),
    bad=("app on secret", "app enabled", "app on #secret"),
)
