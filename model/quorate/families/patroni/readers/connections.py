"""Checks that the members can start and connect to each other, whichever of them leads."""

import re
from collections.abc import Sequence
from dataclasses import replace
from difflib import get_close_matches
from itertools import permutations, product

from quorate.families.deployment.hosts import remote
from quorate.families.deployment.reading import SURVIVAL, Reading
from quorate.families.deployment.values import Value, commonest_first, port_of
from quorate.families.etcd.readers.listeners import check_reachable, share_socket
from quorate.families.kit.machines import is_mistyped_host
from quorate.families.patroni.config import Dynamic
from quorate.families.patroni.readers.hba import (
    LOOPBACK,
    REPLICATION,
    Connection,
    admits,
    includes,
    is_malformed,
)
from quorate.families.patroni.readers.postgresql import Server
from quorate.families.patroni.readers.setups import are_shown
from quorate.families.patroni.settings import HIDDEN, LOCAL
from quorate.families.patroni.value_types import ON

_LOCAL = r"(?i:localhost)|127\.|\[?::1\b"


def check_connections(
    reading: Reading, servers: Sequence[Server], dynamic: Dynamic, *, has_run: bool
) -> None:
    """The cluster `has_run` if patronictl list shows it."""
    whole = [server for server in servers if server.setup.is_whole]
    _check_required(reading, whole, has_run=has_run)
    _check_logins(reading, whole)
    for server in servers:
        _check_hosts(reading, server)
        _check_ports(reading, server)
        if not reading.assembly.is_local:
            _check_addresses(reading, server, servers)
        _check_capacity(reading, server, len(servers) - 1)
        _check_syntax(reading, server)
        _check_sizes(reading, server)
        _check_own_login(reading, server)
        _check_ssl(reading, server, has_run=has_run)
    for server, client in permutations(servers, 2):
        _check_replication(reading, server, client, has_run=has_run)
        _check_rewind(reading, server, client, dynamic)
        _check_rest_api(reading, server, client, dynamic)


def _is_complete(server: Server) -> bool:
    """Whether a file lacks at most one required key. In an excerpt, absent keys prove nothing."""
    lacking = [key for key in LOCAL.required if not server.own[key]]
    return server.setup.is_whole and (len(lacking) < 2 or "postgresql.data_dir" not in lacking)


def _check_required(reading: Reading, servers: Sequence[Server], *, has_run: bool) -> None:
    """Check the keys that Patroni needs (C5). An unseen variable may set one that is absent."""
    for key in LOCAL.required:
        lacking = [server for server in servers if not server.own[key]]
        if lacking and any(map(_is_complete, servers)):
            reason = f"{lacking[0].name} lacks {key}, which Patroni needs"
            ignored = {p: value for p, value in lacking[0].own.leaves() if not LOCAL.entry(p)}
            if similar := get_close_matches(key, ignored, cutoff=0.9):
                remedy = "correct the spelling of this key"
                reading.defect(ignored[similar[0]].place, reason, remedy, id="cannot-start")
            else:
                remedy = "add the key, or supply the file that sets its variable"
                reading.unknown(SURVIVAL, lacking[0].own.place, f"{reason}; {remedy}")
        elif not has_run and any(server.own["postgresql.listen"] for server in lacking):
            reading.condition(SURVIVAL, f"a variable sets {key}, which Patroni needs")


def _check_hosts(reading: Reading, server: Server) -> None:
    for section, key in product(("restapi", "postgresql"), ("listen", "connect_address")):
        value = server.own[section][key]
        mistyped = [*map(is_mistyped_host, value.text.split(","))]
        if any(mistyped) and value.is_literal and not value.problem:
            reading.obstacle(
                value.place,
                f"{section}.{key} has a host that is neither an IP address nor a name",
                "correct the address",
                id="cannot-start" if key == "listen" else "cannot-connect",
                is_certain=all(mistyped),
            )


def _check_ports(reading: Reading, server: Server) -> None:
    api, database = server.own["restapi.listen"], server.own["postgresql.listen"]
    if not (api.text and database.text) or api.problem or database.problem:
        return
    port = port_of(database.text) or "5432"
    hosts = database.text.removesuffix(f":{port}").split(",")
    taken = [share_socket(api.text, f"{host}:{port}") for host in hosts]
    if any(taken):
        # PostgreSQL starts if it can open any of its addresses, and IPv6 has its own ports.
        is_plain = all(own.is_literal and own.text.count(":") < 2 for own in (api, database))
        reading.obstacle(
            api.place,
            "the REST API and PostgreSQL cannot listen on the same port",
            "give restapi.listen another port, such as 8008",
            id="cannot-start",
            is_certain=is_plain and all(taken),
        )


def _check_addresses(reading: Reading, server: Server, servers: Sequence[Server]) -> None:
    default_ports = {"restapi": 443 if server.own["restapi.certfile"] else 80, "postgresql": 5432}
    # Without any connect_address, the file probably leaves both to variables.
    names_itself = any(server.own[section]["connect_address"] for section in default_ports)
    for section, default_port in default_ports.items():
        listen, connect = server.own[section]["listen"], server.own[section]["connect_address"]
        if listen.problem or connect.problem:
            continue
        # Members that listen on the same port cannot share a loopback interface.
        ports = [port_of(other.own[section]["listen"].text) for other in servers]
        is_apart = listen.is_literal and ports.count(port_of(listen.text)) > 1
        addresses = [address.strip() for address in listen.text.split(",")]
        # C5: without connect_address, a member advertises what it listens on.
        advertised = [connect.text] if connect or not server.setup.is_whole else addresses
        if all(re.match(_LOCAL, address) for address in addresses):
            reason = f"with this {section}.listen, members on other hosts cannot reach this one"
            may_have_proxy = port_of(connect.text) not in {"", port_of(listen.text)}
            reading.obstacle(
                listen.place,
                reason,
                "listen on the host's address",
                id="cannot-connect",
                is_certain=is_apart and not may_have_proxy,
            )
        elif any(re.match(rf"{_LOCAL}|0\.0\.0\.0|\*|\[::\]", own) for own in advertised):
            reason = "other hosts cannot reach the address that this member advertises"
            remedy = f"set {section}.connect_address to the host's address"
            reading.obstacle(
                connect.place,
                reason,
                remedy,
                id="cannot-connect",
                is_certain=is_apart and names_itself,
            )
        else:
            lacks_port = connect.is_literal and not port_of(connect.text)
            address = f"{connect.text}:{default_port}" if lacks_port else connect.text
            taken = [other.own[section]["connect_address"].text for other in servers]
            key = f"{section}.listen"
            check_reachable(reading, server.name, key, listen, [address], taken=taken)


def _check_ssl(reading: Reading, server: Server, *, has_run: bool) -> None:
    ssl = server.parameter("ssl")
    if ssl.data is not True or server.state["pg_settings.ssl"]:
        return
    if _is_complete(server) and not server.parameter("ssl_key_file"):
        reason = "ssl is on without ssl_key_file, so PostgreSQL may not start"
        reading.unknown(SURVIVAL, ssl.place, f"{reason}; use quorate export-script patroni")
    elif not has_run:
        reading.condition(SURVIVAL, "PostgreSQL finds the certificate and key that ssl needs")


def _check_sizes(reading: Reading, server: Server) -> None:
    # Patroni drops invalid values among its own parameters, but not those in PostgreSQL's files.
    for name, value in server.configured.items():
        size = re.fullmatch(r"(?i)\d+ *([kmgt]i?b?)", value.text)
        is_used = name.endswith(("_mem", "_buffers", "_size")) and server.parameter(name) is value
        if is_used and size and size[1] not in {"kB", "MB", "GB", "TB"}:
            reason = "PostgreSQL does not start with this unit"
            reading.defect(value.place, reason, "write kB, MB, GB or TB", id="cannot-start")
    if server.parameter("huge_pages").text.lower() in ON and not server.state:
        reading.condition(SURVIVAL, "every host has enough huge pages", is_prescribed=True)
    reserved = server.parameter("superuser_reserved_connections")
    further = server.parameter("reserved_connections")
    limit = server.parameter("max_connections")
    counts = reserved.text or "3", further.text or "0", limit.text or "100"
    are_known = (reserved or further) and all(re.fullmatch("[0-9]{1,9}", n) for n in counts)
    if are_known and int(counts[0]) + int(counts[1]) >= int(counts[2]):
        reason = "PostgreSQL does not start unless max_connections exceeds the reserved connections"
        reading.defect((further or reserved).place, reason, "reserve fewer", id="cannot-start")


def _check_capacity(reading: Reading, server: Server, replicas: int) -> None:
    """C6."""
    for name in ("max_wal_senders", "max_replication_slots"):
        value = server.state["pg_settings"][name] or server.setting(f"postgresql.parameters.{name}")
        if isinstance(value.data, int) and value.data < replicas:
            reason = f"{name} is too low for {replicas} replicas"
            # Cascading replicas, or those without slots, need less.
            reading.unknown(SURVIVAL, value.place, f"{reason}; raise it")


def _check_logins(reading: Reading, servers: Sequence[Server]) -> None:
    """A2: roles are replicated, so each has one password on all members."""
    for role in ("replication", "superuser", "rewind"):
        logins = [server.own["postgresql.authentication"][role] for server in servers]
        logins = commonest_first(
            filter(None, logins), lambda login: (login["username"].text, login["password"].text)
        )
        for one, other in permutations(logins, 2):
            if one["username"].text != other["username"].text:
                reason = f"the members name different {role} users, but Patroni creates only one"
                reading.unknown(SURVIVAL, other.place, reason)
            elif one["password"].text != other["password"].text:
                reason = f"the members have different passwords for the {role} user"
                is_certain = are_shown(one["password"], other["password"]) and all(
                    _needs_password(server, role) for server in servers
                )
                reading.obstacle(
                    other.place,
                    reason,
                    "use the same one",
                    id="cannot-connect",
                    is_certain=is_certain,
                )


def _needs_password(server: Server, role: str) -> bool:
    """Whether a login that the member depends on fails without the right password."""
    rules = _rules(server)
    if role == REPLICATION:
        rules = rules or server.own["bootstrap.pg_hba"].items
    addresses = _addresses(server) if role == REPLICATION else _own_addresses(server)
    connection = replace(_connection(server, server, role, addresses), has_password=False)
    return role != "rewind" and bool(rules) and admits([r.text for r in rules], connection) is False


def _rules(server: Server) -> Sequence[Value]:
    """Patroni overwrites pg_hba.conf with postgresql.pg_hba, unless hba_file is set (A1)."""
    has_file = server.setting("postgresql.parameters.hba_file").text
    return ([] if has_file else server.setting("postgresql.pg_hba").items) or server.hba


def _check_syntax(reading: Reading, server: Server) -> None:
    """A1. PostgreSQL has already parsed the rules that it reports itself."""
    reported = server.state["pg_hba_file_rules"].items
    for rule in _rules(server):
        if rule not in reported and is_malformed(rule.text):
            reason = "this pg_hba rule is malformed, so PostgreSQL does not start"
            reading.obstacle(
                rule.place,
                reason,
                "write TYPE DATABASE USER ADDRESS METHOD, with a valid address and mask",
                id="cannot-start",
                is_certain=rule.is_literal,
            )


def _admits(
    rules: Sequence[Value], server: Server, client: Server, role: str, addresses: Sequence[str]
) -> bool | None:
    return admits([rule.text for rule in rules], _connection(server, client, role, addresses))


def _always_refuses(rules: Sequence[Value], connection: Connection, login: Value) -> bool:
    """Whether the rules refuse a login even if unseen files add its credentials and turn on ssl."""
    types = [*connection.types, "hostssl"] if connection.addresses else connection.types
    best = replace(connection, types=types, has_password=True, has_certificate=True)
    are_literal = all(value.is_literal for value in (*rules, login["username"]))
    return are_literal and admits([rule.text for rule in rules], best) is False


def _connection(server: Server, client: Server, role: str, addresses: Sequence[str]) -> Connection:
    login = client.own["postgresql.authentication"][role]
    mode = login["sslmode"].text
    types = [] if mode.startswith(("require", "verify")) else ["hostnossl"]
    if mode != "disable" and server.parameter("ssl").data is True:
        types.append("hostssl")
    return Connection(
        REPLICATION if role == REPLICATION else client.setting("postgresql.database").text,
        login["username"].text,
        addresses,
        types if addresses else ["local"],
        has_password=bool(login["password"]) or not _is_complete(client),
        has_certificate=bool(login["sslcert"]),
        is_same_host=server is client,
    )


def _addresses(client: Server) -> Sequence[str]:
    return client.setup.process.addresses or LOOPBACK


def _own_addresses(server: Server) -> Sequence[str]:
    if server.setting("postgresql.use_unix_socket").data:
        return ()
    listen = server.own["postgresql.listen"].text.split(",")
    return remote(listen[:1]) if all(remote([own]) for own in listen) else LOOPBACK


def _check_own_login(reading: Reading, server: Server) -> None:
    """Patroni manages PostgreSQL through a connection as the superuser (A2)."""
    listen, addresses = server.own["postgresql.listen"], _own_addresses(server)
    rules, is_given = _rules(server), listen.is_literal and not listen.problem
    if rules and is_given and _admits(rules, server, server, "superuser", addresses) is False:
        reason = f"pg_hba on {server.name} does not admit Patroni's own connection"
        login = server.own["postgresql.authentication.superuser"]
        connection = _connection(server, server, "superuser", addresses)
        if _lacks_only_password(rules, connection):
            _report_missing_password(reading, server, "superuser")
            return
        reading.obstacle(
            rules[0].place,
            reason,
            "add a rule for the superuser",
            id="cannot-connect",
            is_certain=_always_refuses(rules, connection, login),
        )


def _lacks_only_password(rules: Sequence[Value], connection: Connection) -> bool:
    with_password = replace(connection, has_password=True)
    is_admitted = admits([rule.text for rule in rules], with_password)
    return not connection.has_password and is_admitted is not False


def _report_missing_password(reading: Reading, client: Server, role: str) -> None:
    reason = (
        f"pg_hba asks for the {role} password, which the files lack; set "
        f"postgresql.authentication.{role}.password, or PATRONI_{role.upper()}_PASSWORD in "
        "patroni.env beside patroni.yml (a placeholder is enough)"
    )
    reading.unknown(SURVIVAL, client.own["postgresql.authentication"].place, reason)


def _check_replication(reading: Reading, server: Server, client: Server, *, has_run: bool) -> None:
    rules = _rules(server) or server.own["bootstrap.pg_hba"].items
    if not (rules or _is_complete(server)):
        return
    answer = _admits(rules, server, client, REPLICATION, _addresses(client)) if rules else None
    if server.hba and not _admits(server.hba, server, client, REPLICATION, _addresses(client)):
        answer = answer and None
    # pg_hba.conf may have been edited since the bootstrap.
    if answer is False and (_rules(server) or not has_run):
        login = client.own["postgresql.authentication.replication"]
        connection = _connection(server, client, REPLICATION, _addresses(client))
        if client.setup.process.addresses and _always_refuses(rules, connection, login):
            reason = f"pg_hba does not let {client.name} replicate from this member"
            remedy = "add a replication rule for its address and user"
            reading.defect(rules[0].place, reason, remedy, id="cannot-connect")
            return
        if _lacks_only_password(rules, connection):
            _report_missing_password(reading, client, REPLICATION)
            return
        reason = (
            f"the pg_hba, ssl and login settings do not let {client.name} replicate from "
            f"{server.name}"
        )
        reading.unknown(SURVIVAL, rules[0].place, reason)
    elif not answer:
        reading.condition(SURVIVAL, "pg_hba on each member admits the others for replication")
    if client.own["postgresql.authentication.replication.sslmode"].text.startswith("verify"):
        reading.condition(SURVIVAL, "the replicas accept the TLS certificate of each member")


def _check_rewind(reading: Reading, server: Server, client: Server, dynamic: Dynamic) -> None:
    """P10. Only in strict mode can a failed rewind stop writes after a single fault."""
    if not client.setting("postgresql.use_pg_rewind").data:
        return
    role = "rewind" if client.own["postgresql.authentication.rewind"] else "superuser"
    hints, rules = client.parameter("wal_log_hints"), _rules(server)
    has_checksums = client.parameter("data_checksums").data is True or any(
        option.data == "data-checksums" for option in client.own["bootstrap.initdb"].items
    )
    if hints.data is False and not has_checksums:
        place, cause = hints.place, "wal_log_hints is off"
    elif rules and _admits(rules, server, client, role, _addresses(client)) is False:
        place, cause = rules[0].place, f"pg_hba does not admit the {role} login of other members"
    else:
        return
    if dynamic.synchronous_mode_strict and dynamic.synchronous_mode != "off":
        reading.unknown(SURVIVAL, place, f"pg_rewind may fail, because {cause}")
    else:
        reading.condition(SURVIVAL, f"no member needs pg_rewind ({cause})")


def _login(section: Value) -> str:
    login = section["authentication"]
    return f"{login['username'].text}:{login['password'].text}" if login else section["auth"].text


def _check_rest_api(reading: Reading, server: Server, client: Server, dynamic: Dynamic) -> None:
    """F3. Failsafe mode needs POST requests between the members, and quorum mode GET requests."""
    api = server.own["restapi"]
    if api["certfile"].text and (dynamic.failsafe_mode or dynamic.synchronous_mode == "quorum"):
        demanding = {"required", "optional"} if dynamic.failsafe_mode else {"required"}
        if api["verify_client"].text in demanding and not client.own["ctl.certfile"].text:
            reason = f"restapi.verify_client is set, but {client.name} has no ctl.certfile"
            reading.unknown(SURVIVAL, api["verify_client"].place, reason)
        reading.condition(SURVIVAL, "the members accept each other's REST API certificates")
    if not dynamic.failsafe_mode:
        return
    allowlist, addresses = api["allowlist"], client.setup.process.addresses
    if addresses and {includes(entry.text, addresses) for entry in allowlist.items} == {False}:
        reason = "restapi.allowlist omits a member, so failsafe mode may not work; add every member"
        reading.possible_flaw(allowlist.place, reason)
    elif allowlist.data or api["allowlist_include_members"].data:
        what = "restapi.allowlist itself admits every member, as failsafe mode needs"
        reading.condition(SURVIVAL, what)
    if wanted := _login(api):
        sent = _login(client.own["ctl"]) or _login(client.own["restapi"])
        if sent != wanted and client.setup.is_whole:
            reason = "the members have different REST API logins, so failsafe mode cannot work"
            passwords = (Value(login.partition(":")[2], api.place) for login in (sent, wanted))
            is_certain = are_shown(*passwords)
            reading.obstacle(
                api["authentication"].place,
                reason,
                "use the same login",
                id="cannot-connect",
                is_certain=is_certain,
            )
        elif sent != wanted or wanted.endswith(HIDDEN):
            reading.condition(SURVIVAL, "all members have the same REST API password")
