"""The types of the values in corosync.conf, as corosync and corosync-qdevice parse them."""

import re
from dataclasses import replace

from quorate.families.kit.machines import is_mistyped_host
from quorate.families.kit.value_types import ValueType, boolean, choice, integer


def number(most: int = 2**32 - 1, *, least: int = 0, example: int = 1) -> ValueType[int]:
    """Return the type of a decimal number, which may have a plus sign."""
    plain = integer(least, most, example=example)
    return ValueType(
        f"{least if least == most else plain.accepted}, with nothing after it",
        lambda text: plain.parse(text.removeprefix("+")),
        good=(*plain.good, f"+0{example}"),
        bad=(*plain.bad, "yes", f"{example} # comment"),
    )


def _host(text: str) -> str:
    """Reject only what no resolver accepts, because people often mask the addresses in a copy."""
    if is_mistyped_host(text) or re.match(r"[0-9.]++\s", text):
        raise ValueError(text)
    if re.search(r"^$|^[\"']|^\w+://|^[\w.:-]+(?:[/,;]|\s+#)|^[\w.-]+:[0-9]+$", text):
        raise ValueError(text)
    return text


def _tie_breaker(text: str) -> str:
    return text if text in {"lowest", "highest"} else str(number(least=1).parse(text))


SWITCH = replace(number(255), accepted="0 or 1, with nothing after it")
HOST = ValueType(
    "a host name or an IP address, without quotes, a port, a prefix length or a comment",
    _host,
    good=("127.0.0.9",),
    bad=("127.0.0.256", "127.0.0.9/8", "127.0.0.9:5405", '"127.0.0.9"', "127.0.0.9 # comment"),
)
CIPHER = replace(
    choice("none aes256 aes192 aes128"),
    # Only corosync 2 has 3des, which gets a note of its own.
    parse=choice("none aes256 aes192 aes128 3des").parse,
)
PROVIDER = replace(
    choice("corosync_votequorum"), parse=choice("corosync_votequorum corosync_ykd").parse
)
ALGORITHM = replace(choice("ffsplit lms"), parse=choice("ffsplit lms 2nodelms test").parse)
DEVICE_SWITCH = boolean("on yes 1", "off no 0", any_case=True)
TLS = replace(choice("on yes 1 off no 0 required", any_case=True), accepted="on, off or required")
TIE_BREAKER = ValueType(
    "lowest, highest or a node id",
    _tie_breaker,
    good=("lowest", "highest", "2"),
    bad=("Lowest", "n2", "0"),
)
