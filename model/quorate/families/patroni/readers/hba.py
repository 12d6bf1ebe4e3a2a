"""Evaluates the rules of pg_hba.conf for one connection (A1)."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from ipaddress import ip_network

from quorate.families.kit.machines import host_of, is_mistyped_host, same_machine

REPLICATION = "replication"
LOOPBACK = ("127.0.0.1", "::1", "localhost")
_WITH_PASSWORD = {"md5", "scram-sha-256", "password"}
METHODS = (
    "trust|reject|md5|scram-sha-256|password|gss|sspi|ident|peer|ldap|radius|cert|pam|bsd|oauth"
)
_ADDRESS = r"[\d.]+ [\d.]+|\S*:\S* \S*:\S*|\S+/\d+|(?![\d.]+ )[^\s:/]+"
_RULE = re.compile(
    rf"(local \S+ \S+|host((no)?(ssl|gssenc))? \S+ \S+ ({_ADDRESS})) ({METHODS})( \S+=\S*)*"
    r"|include\w* \S+"
)


@dataclass(frozen=True)
class Connection:
    """A login from a client with these `addresses`, or through a Unix socket if there are none.

    `user` is empty if the files do not name it. `types` are the connection types that libpq tries.
    """

    database: str
    user: str
    addresses: Sequence[str]
    types: Sequence[str]
    has_password: bool
    has_certificate: bool
    is_same_host: bool


def is_malformed(rule: str) -> bool:
    """Whether PostgreSQL rejects the rule. A template or a continued line is not judged."""
    text = " ".join(_words(rule))
    if not text or re.search(r"[${@\\]", text):
        return False
    network = re.match(r"host\w* \S+ \S+ (\S+)/0*([0-9]{1,4})", text)
    if network and (
        int(network[2]) > (128 if ":" in network[1] else 32) or is_mistyped_host(network[1])
    ):
        return True
    return not _RULE.fullmatch(text)


def _words(rule: str) -> list[str]:
    """Split a rule into its fields. In quotes, a keyword is an ordinary name."""

    def unquoted(match: re.Match[str]) -> str:
        is_database = len(rule[: match.start()].split()) == 1
        is_keyword = match[1] == "all" or (match[1] == REPLICATION and is_database)
        return match[0] if is_keyword else re.sub(r"[\s#,]", "_", match[1])

    return re.sub(r'"([^"]*)"', unquoted, rule).partition("#")[0].replace(", ", ",").split()


def admits(rules: Sequence[str], connection: Connection) -> bool | None:
    """Whether the server accepts the connection. None means that the rules leave this open."""
    answers = [_first_match(rules, connection, kind) for kind in connection.types]
    return any(answers) or (None if None in answers else False)


def _first_match(rules: Sequence[str], connection: Connection, kind: str) -> bool | None:
    kinds = {kind} if kind == "local" else {kind, "host", "hostnogssenc"}
    answers: set[bool | None] = set()
    for rule in rules:
        words = _words(rule)
        if words and (words[0].startswith(("include", "hostgssenc")) or words[-1] == "\\"):
            answers.add(None)
        if len(words) < 4 or words[0] not in kinds:
            continue
        databases, users, *rest = words[1:]
        address = "all" if kind == "local" else rest.pop(0)
        if rest and not isinstance(host_of(rest[0]), str):
            address += f"/{rest.pop(0)}"
        matches = (
            _has_name(databases, connection.database, is_all=connection.database != REPLICATION),
            _has_name(users, connection.user, is_all=True),
            _has_address(address, connection),
        )
        if False not in matches:
            answers.add(_authenticates(rest[0], connection) if rest else False)
            if any(re.match("clientcert=(1|true|verify)", option) for option in rest):
                answers.add(_authenticates("cert", connection))
            if all(matches):
                break
    else:
        answers.add(False)
    return answers.pop() if len(answers) == 1 else None


def _has_name(field: str, name: str, *, is_all: bool) -> bool | None:
    """Whether a pg_hba.conf field covers a name, or None if that is unknown. `is_all` says whether
    the keyword `all` covers the name."""
    names = field.split(",")
    if name in names or (is_all and "all" in names):
        return True
    is_indirect = any(own.startswith(("+", "@", "/", "same", "$", "{")) for own in names)
    return None if is_indirect or not name or "$" in name else False


def _has_address(field: str, connection: Connection) -> bool | None:
    if field in {"all", "samehost"}:
        return field == "all" or connection.is_same_host
    if field == "samenet":
        return connection.is_same_host or None
    return includes(field, connection.addresses)


def includes(field: str, addresses: Sequence[str]) -> bool | None:
    """Whether a network or host name covers one of the addresses, or None if that is not known."""
    try:
        network = ip_network(field, strict=False)
    except ValueError:
        if any(same_machine(field, own) for own in addresses):
            return True
        return False if field == "localhost" else None
    numbers = [own for own in map(host_of, addresses) if not isinstance(own, str)]
    if numbers or network.network_address.is_loopback:
        return any(number in network for number in numbers)
    return (network.version == 4 and network.prefixlen == 0) or None


def _authenticates(method: str, connection: Connection) -> bool | None:
    if method in _WITH_PASSWORD:
        return connection.has_password
    if method == "cert":
        return connection.has_certificate or None
    if method == "peer":
        return not connection.addresses
    return {"trust": True, "reject": False}.get(method)
