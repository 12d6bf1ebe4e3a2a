"""The types of etcd's option values (E17)."""

import re
from ipaddress import ip_address

from quorate.families.deployment.values import Addresses, port_of, without_logins
from quorate.families.kit.value_types import ValueType, boolean, integer, matching

_URL = re.compile(r"(?i)https?://(\[[^\]]+\]|[^\s/:]*):[0-9]*|unixs?:\S+")
_NANOSECONDS = {"ns": 1, "us": 1e3, "ms": 1e6, "s": 1e9, "m": 60e9, "h": 3600e9}
_TIME_PART = rf"([0-9.]{{1,20}})({'|'.join(_NANOSECONDS)})"


def number(least: int, example: int, unit: str = "") -> ValueType[int]:
    """Return the type of Go's integers, which may be hexadecimal or octal."""
    decimal = integer(least, 2**63 - 1 if least < 0 else 2**64 - 1)

    def parse(text: str) -> int:
        return decimal.parse(str(int(text, 8 if re.fullmatch("0[0-9]+", text) else 0)))

    accepted = f"a {'positive' if least > 0 else 'whole'} number"
    return ValueType(
        f"{accepted} of {unit}, with no unit" if unit else accepted,
        parse,
        good=(str(example), hex(example)),
        bad=(f"{example}ms", "8GB", "1.5", str(least - 1)),
    )


def _hosts(urls: str) -> list[str]:
    found = [_URL.fullmatch(url.strip()) for url in without_logins(urls).split(",")]
    if not all(found):
        raise ValueError(urls)
    return [url[1].strip("[]") for url in found if url and url[1] is not None]


def _urls(text: str) -> str:
    _hosts(text)
    return text


def _listen_urls(text: str) -> str:
    for host in _hosts(text):
        if host != "localhost":
            ip_address(host)
    if any(int(port_of(url) or 0) > 65535 for url in text.split(",") if _hosts(url)):
        raise ValueError(text)
    return text


def _members(text: str) -> str:
    for entry in filter(None, without_logins(text).split(",")):
        _hosts(entry.partition("=")[2])
    return text


def meaning(text: str) -> str:
    """Return one spelling of a value: a duration in nanoseconds, or a sorted list."""
    if re.fullmatch(f"(?:{_TIME_PART})+", text):
        parts = re.findall(_TIME_PART, text)
        return str(round(sum(float(count) * _NANOSECONDS[unit] for count, unit in parts)))
    return ",".join(sorted(text.lower().split(",")))


SWITCH = boolean("true True TRUE t T 1", "false False FALSE f F 0")
YAML_SWITCH = boolean("true yes on y", "false no off n", any_case=True)
URLS = Addresses(
    "comma-separated URLs of the form http(s)://HOST:PORT, with nothing after the port",
    _urls,
    good=("http://127.0.0.1:2390", "http://localhost:2390, http://127.0.0.1:2391"),
    bad=("127.0.0.1:2390", "http://127.0.0.1", "http://127.0.0.1:2390/", "tcp://127.0.0.1:2390"),
)
LISTEN_URLS = Addresses(
    "comma-separated URLs that start with http:// or https://, followed by a valid IP:PORT",
    _listen_urls,
    good=URLS.good,
    bad=(*URLS.bad, "http://db1:2390", "http://LOCALHOST:2390", "http://127.0.0.1:65536"),
)
MEMBERS = Addresses(
    "comma-separated entries of the form NAME=http(s)://HOST:PORT",
    _members,
    good=("default=http://localhost:2380", "default=http://localhost:2380,"),
    bad=("http://localhost:2380", "default=localhost:2380", "default=http://localhost:2380/"),
)
CIPHERS = matching(
    r"TLS_\w+(,TLS_\w+)*",
    "the IANA names of cipher suites, which start with TLS_",
    good=["TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256"],
    bad=["ECDHE-RSA-AES128-GCM-SHA256"],
)
DURATION = matching(
    r"-?(\d+|([\d.]+([num]?s|m|h))+)", "a duration such as 30s or 24h", good=["24h"], bad=["1d"]
)
