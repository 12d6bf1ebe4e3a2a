"""Whether two names or addresses are one machine. Nothing is looked up on the network."""

import re
from functools import lru_cache
from ipaddress import IPv4Address, IPv6Address, ip_address

_URL = re.compile(r"(?:[a-z+]++:)?//(?:.*@)?([^/?]*+)")
_WITH_PORT = re.compile(r"\[([^\]]*+)\](?::\d*+)?|([^:]*+):\d*+")
_MISTYPED = re.compile(r"\w\.\.\w|^[0-9][0-9ol]*+(?:\.[0-9ol]++){3,}$")


def same_machine(one: str, other: str) -> bool:
    """Whether two texts name the same machine.

    Each is a name or an address, perhaps with a port, a prefix length or in a URL. A name
    without a domain is taken for the same name in any domain. False means only that the texts do
    not show it: one machine can have several names and addresses."""
    first, second = host_of(one), host_of(other)
    if isinstance(first, str) and isinstance(second, str):
        shorter, longer = sorted((first, second), key=len)
        return bool(shorter) and f"{longer}.".startswith(f"{shorter}.")
    return first == second


def is_named_after(text: str, machine: str) -> bool:
    """Whether a name such as oak-ipmi or vm_oak has that of the machine among its words. Domains do
    not count."""
    own, name = host_of(text), host_of(machine)
    if not (isinstance(own, str) and isinstance(name, str)):
        return False
    words, wanted = (re.sub(r"[\W_]", "-", host.partition(".")[0]) for host in (own, name))
    return len(wanted) > 2 and f"-{wanted}-" in f"-{words}-"


def is_mistyped_host(address: str) -> bool:
    """Whether the host is neither an IP address nor a name. Short forms like 127.1 are valid."""
    host = host_of(address)
    return isinstance(host, str) and bool(_MISTYPED.search(host))


@lru_cache(maxsize=1024)
def host_of(text: str) -> str | IPv4Address | IPv6Address:
    """Return the host in an address, without scheme, user, password, port or path."""
    text = text.strip().lower()
    text = url[1] if (url := _URL.match(text)) else text.rpartition("@")[2].partition("/")[0]
    if with_port := _WITH_PORT.fullmatch(text):
        text = with_port[1] or with_port[2] or ""
    if re.fullmatch(r"[0-9.]++", text):
        text = re.sub(r"\b0+(?=[0-9])", "", text)
    try:
        address = ip_address(text.partition("%")[0])
    except ValueError:
        return text.removesuffix(".")
    return getattr(address, "ipv4_mapped", None) or address
