"""Applies the CREATE and ALTER AVAILABILITY GROUP statements of T-SQL scripts, in order.

Other statements have passwords, so no message quotes any text except for names.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from ipaddress import IPv4Address, ip_address, ip_network
from pathlib import PurePath

from quorate.errors import InputError, Place
from quorate.families.windows.config.groups import MOST_BASIC_REPLICAS
from quorate.families.windows.config.timers import SESSION_TIMEOUT
from quorate.families.windows.readers.detect import CLUSTER_WORDS
from quorate.families.windows.readers.exports.kinds import Kind, canonical
from quorate.families.windows.readers.exports.records import Record
from quorate.families.windows.readers.exports.replicas import (
    COMMIT,
    FAILOVER,
    SERVER_NAME,
    SESSION,
    ExportedReplica,
)
from quorate.families.windows.readers.group_keys import MOST_REPLICAS, SESSION_TIMEOUTS
from quorate.families.windows.readers.sql_server.definitions import (
    OPTIONS,
    SEEDING,
    SERVER,
    URL,
    Definition,
    Definitions,
    Listener,
)
from quorate.families.windows.readers.sql_server.syntax import Statement, statements_in
from quorate.families.windows.readers.sql_server.tokens import (
    USE_QUERY,
    Tokens,
    UnclearError,
    refused,
)
from quorate.files.source import MOST_BYTES, Limit

MOST_STATEMENTS = 2000

_HARMLESS_OPTIONS = """
    AUTOMATED_BACKUP_PREFERENCE AUTOSEEDING_SYSTEM_DATABASES CLUSTER_CONNECTION_OPTIONS CONTAINED
    DTC_SUPPORT REUSE_SYSTEM_DATABASES
"""
_ROUTINE_ACTIONS = ("JOIN", "GRANT", "DENY", "ADD DATABASE", "REMOVE DATABASE", "RESTART LISTENER")
"""These change no setting, so they need neither a known order nor to be certain."""
_MODES = {
    "AVAILABILITY_MODE": (COMMIT, {"SYNCHRONOUS_COMMIT", "ASYNCHRONOUS_COMMIT"}),
    "FAILOVER_MODE": (FAILOVER, {"AUTOMATIC", "MANUAL"}),
    "SEEDING_MODE": (SEEDING, {"AUTOMATIC", "MANUAL"}),
}
_STATEMENT = r"(?:create|alter|drop)\s++availability\s++group\b"
_OF_SERVER = re.compile(
    r"(?i)\b(?:(?:create|alter|drop)\s++endpoint|set\s++hadr|restore\s++(?:database|log))\b"
)
SQL_LIMIT = Limit(MOST_BYTES, "keep only the statements or rows about availability groups")
_POWERSHELL = rf"{CLUSTER_WORDS}|\w-Cluster"


def is_group_script(source: str, text: str) -> bool:
    """Whether a text is T-SQL about availability groups. Plain text has to create one."""
    suffix = PurePath(source).suffix.lower()
    if suffix == ".sql":
        if not re.search(_STATEMENT, text, re.IGNORECASE):
            return False
        is_long = len(text) > SQL_LIMIT.size  # Such a script is refused without being parsed.
        return is_long or not all(statement.is_about_server for statement in statements_in(text))
    is_plain = suffix in {"", ".txt"} and not re.search(_POWERSHELL, text)
    return is_plain and bool(re.search(r"(?im)^[ \t]*+create\s++availability\s++group\b", text))


def is_setup_script(source: str, text: str) -> bool:
    """Whether a text is T-SQL that sets up groups, their endpoints or their databases."""
    is_sql = PurePath(source).suffix.lower() == ".sql"
    return bool(is_sql and _OF_SERVER.search(text)) or is_group_script(source, text)


def is_fix(source: str, text: str) -> bool:
    """Whether a script is named like fix.sql or fix-2.sql, and so follows all other files."""
    is_named = re.match("(?i)fix(?:es)?(?![a-z])", PurePath(source).name)
    return bool(is_named) and not re.search(r"(?i)\bcreate\s++availability\b", text)


def read_scripts(
    files: Sequence[tuple[str, str]], definitions: Definitions, *, are_fixes: bool = False
) -> None:
    """Add what these scripts set up, each given by its path and its text."""
    of_groups, of_servers = dict[str, list[Statement]](), dict[str, list[Statement]]()
    for source, text in files:
        for statement in _limited(statements_in(text), source):
            by_source = of_servers if statement.is_about_server else of_groups
            by_source.setdefault(source, []).append(statement)
    for source in _in_order(of_servers)[0]:
        for statement in of_servers[source]:
            definitions.servers.apply(statement, source)
    sources, are_numbered = _in_order(of_groups)
    for source in sources:
        for statement in of_groups[source]:
            _Application(definitions, source, statement, is_ordered=are_numbered or are_fixes).run()
    for group in definitions.groups.values() if are_fixes else ():
        group.fixes = [source for source, _ in files]


def _in_order(scripts: Mapping[str, Sequence[Statement]]) -> tuple[list[str], bool]:
    """Order the scripts by their numbers, or else with those that create something first.

    Also return whether they are numbered.
    """

    def position(source: str) -> tuple[int, ...]:
        creates = any(own.tokens and own.tokens[0].word == "CREATE" for own in scripts[source])
        return _version(source) if are_numbered else (not creates,)

    # A script in another folder may be a rollback.
    is_one_folder = len({PurePath(source).parent for source in scripts}) == 1
    are_numbered = is_one_folder and len({*map(_version, scripts)} - {()}) == len(scripts)
    return sorted(scripts, key=position), are_numbered


def _limited(statements: Iterator[Statement], source: str) -> Iterator[Statement]:
    for count, statement in enumerate(statements):
        if count == MOST_STATEMENTS:
            reason = f"this script has more than {count:,} statements about availability groups"
            raise InputError(f"{reason}; {USE_QUERY}", source)
        yield statement


def _version(source: str) -> tuple[int, ...]:
    """Return the numbers that begin a name such as 02-add.sql, 2026-01-10.sql or V1.2__add.sql."""
    prefix = re.match("[Vv]?[0-9._-]*", PurePath(source).name)
    return (*map(int, re.findall("[0-9]+", prefix[0] if prefix else "")),)


class _Application:
    """Applies one statement to the definitions. `is_ordered` tells whether the scripts' order is
    known."""

    def __init__(
        self, definitions: Definitions, source: str, statement: Statement, *, is_ordered: bool
    ) -> None:
        self._definitions, self._source, self._statement = definitions, source, statement
        self._is_ordered = is_ordered
        self._tokens = Tokens(statement.tokens, statement.line)

    def run(self) -> None:
        tokens, name = self._tokens, ""
        try:
            if not tokens:
                raise self._unclear(self._statement.doubt)
            verb = tokens.next().word
            tokens.expect("AVAILABILITY GROUP")
            # If the name has a variable, only the action tells whether the statement matters.
            is_routine = verb == "ALTER" and self._is_routine()
            if is_routine and "$" in self._statement.tokens[3].text:
                return
            name = tokens.name()
            if is_routine:
                self._run_routine(name)
            elif verb == "CREATE":
                self._create(name)
            elif verb == "ALTER":
                self._alter(name)
            elif name.casefold() in self._definitions.groups:
                raise self._unclear(f"line {self._statement.line} drops it")
        except UnclearError as error:
            self._definitions.doubt(name, Place(self._source, error.line), str(error))

    def _is_routine(self) -> bool:
        action = Tokens(self._statement.tokens[4:8], 0)
        is_distributed = action.starts_with("JOIN AVAILABILITY")
        return any(map(action.starts_with, _ROUTINE_ACTIONS)) and not is_distributed

    def _run_routine(self, name: str) -> None:
        tokens, statement = self._tokens, self._statement
        group = self._definitions.groups.get(name.casefold())
        if group is None:
            if tokens.starts_with("JOIN"):
                self._alter(name)
        elif tokens.take("JOIN"):
            if not statement.doubt:
                self._require_secondary(group, "JOIN")
            group.joins[statement.server] = self._place(tokens)
            self._definitions.servers.scripts_with_join.add(self._source)
            if not (group.primaries or group.unjoined[1:]):
                group.primaries = group.unjoined
        elif tokens.take("GRANT"):
            group.grants.add(statement.server)
        elif tokens.take("DENY"):
            group.grants.discard(statement.server)
        else:
            named = [token.text for token in statement.tokens[6:7]]
            if tokens.take("ADD DATABASE"):
                group.databases += named
            elif tokens.take("REMOVE DATABASE"):
                group.databases = [name for name in group.databases if name not in named]
            if not statement.doubt:
                self._require_primary(group)

    def _require_primary(self, group: Definition) -> None:
        """The role is judged later, because an export may show that the primary has moved."""
        for replica in self._connected(group):
            if replica not in (group.primaries or group.unjoined):
                group.on_secondaries.append((replica, Place(self._source, self._statement.line)))

    def _require_secondary(self, group: Definition, action: str) -> None:
        if group.primaries and self._connected(group) == group.primaries:
            why = f"{action} runs on a secondary, but this is the primary"
            raise refused(self._statement.line, why)

    def _unclear(self, why: str) -> UnclearError:
        return UnclearError(why, self._statement.line)

    def _place(self, tokens: Tokens, key: str = "") -> Place:
        return Place(self._source, tokens.line, key)

    def _require_certain(self) -> None:
        if doubt := self._statement.doubt:
            raise self._unclear(doubt.replace("it ", f"line {self._statement.line} ", 1))

    def _create(self, name: str) -> None:
        tokens, definitions, key = self._tokens, self._definitions, name.casefold()
        group = Definition(name, Place(self._source, self._statement.line), is_script=True)
        group.created_on, group.options["db_failover"] = self._statement.server, (0, group.place)
        options = tokens.items() if tokens.take("WITH") else []
        for option in (option for option in options if option.take("CLUSTER_TYPE")):
            if (cluster_type := option.value("WSFC", "EXTERNAL", "NONE")) != "WSFC":
                definitions.is_of_other_cluster(name, self._place(option), cluster_type)
                return
        self._require_certain()
        if key in definitions.groups or key in definitions.notes:
            raise self._unclear(f"line {self._statement.line} creates it a second time")
        self._set_options(group, [option for option in options if option])
        tokens.take("FOR")
        if tokens.take("DATABASE"):
            group.databases.append(tokens.name())
            while tokens.take(","):
                group.databases.append(tokens.name())
                if group.is_basic:
                    raise refused(tokens.line, "a basic group has only one database")
        tokens.expect("REPLICA ON")
        self._add_replicas(group)
        if tokens.take("LISTENER"):
            self._add_listener(group)
        tokens.end(of_statement=True)
        group.primaries = self._connected(group)
        definitions.groups[key] = group

    def _connected(self, group: Definition) -> list[str]:
        """The replica on which a group is created, or to which it fails over, is the primary."""
        return group.replicas_at(self._statement.server)

    def _alter(self, name: str) -> None:
        tokens, line = self._tokens, self._statement.line
        if name.casefold() in self._definitions.notes:
            return
        self._require_certain()
        if not (group := self._definitions.groups.get(name.casefold())):
            why = f"line {line} changes it, but no script before it creates it"
            raise UnclearError(why, line, "add that script, or check only a query's result")
        is_addition = tokens.starts_with("ADD")
        if not (self._is_ordered or is_addition or group.place.source == self._source):
            why = "its scripts are not numbered within one folder, so their order is not known"
            raise UnclearError(why, line)
        if tokens.take("FORCE_FAILOVER_ALLOW_DATA_LOSS"):
            why = f"line {line} forces a failover, which suspends the other replicas"
            raise UnclearError(why, line, f"resume them, and {USE_QUERY}")
        if not tokens.starts_with("FAILOVER"):
            self._require_primary(group)
        if tokens.take("SET"):
            options = self._one_option()
            if options[0].has_any("BASIC"):
                raise refused(line, "a group is basic only from its creation")
            self._set_options(group, options)
        elif tokens.take("ADD REPLICA ON"):
            self._add_replicas(group)
        elif tokens.take("MODIFY REPLICA ON"):
            server = self._known(group.replicas)
            tokens.expect("WITH")
            options = self._one_option()
            group.has_new_modes |= options[0].starts_with("FAILOVER_MODE")
            group.replicas[server] = self._with_options(group, group.replicas[server], options)
        elif tokens.take("REMOVE REPLICA ON"):
            server = self._known(group.replicas)
            if group.primaries == [server] or len(group.replicas) == 1:
                raise self._unclear(f"line {line} removes its primary replica")
            for connection in [s for s in group.joins if server in group.replicas_at(s)]:
                del group.joins[connection]
            del group.replicas[server]
        elif tokens.take("FAILOVER"):
            self._fail_over(group)
        else:
            self._alter_listener(group)
        tokens.end(of_statement=True)

    def _one_option(self) -> list[Tokens]:
        options = self._tokens.items()
        if len(options) != 1:
            raise refused(self._statement.line, "each statement can change only one option")
        return options

    def _fail_over(self, group: Definition) -> None:
        self._require_secondary(group, "FAILOVER")
        target, line = self._connected(group), self._statement.line
        synchronous = {key for key, replica in group.modes.items() if replica.is_synchronous}
        if len(synchronous) < 2 or not synchronous.issuperset((*target, *group.primaries)):
            raise refused(line, "a planned failover needs synchronous commit on both replicas")
        group.primaries = target

    def _known(self, names: Mapping[str, object]) -> str:
        if (name := self._tokens.name().casefold()) not in names:
            line = self._tokens.line
            raise UnclearError(f"line {line} names a replica or listener that it lacks", line)
        return name

    def _set_options(self, group: Definition, options: Sequence[Tokens]) -> None:
        for option in options:
            word = option.next().word
            if word == "DISTRIBUTED":
                why = "it is a distributed group, which is not modelled"
                raise UnclearError(why, option.line, "check only each cluster's own group")
            place = self._place(option, word)
            if word == "BASIC":
                option.end()
                group.options["basic_features"] = 1, place
            elif word == "DB_FAILOVER":
                group.options["db_failover"] = int(option.value("ON", "OFF") == "ON"), place
            elif word.lower() in OPTIONS:
                group.options[word.lower()] = option.number(word, OPTIONS[word.lower()]), place
            elif word == "FAILURE_CONDITION_LEVEL":
                option.number(word, range(1, 6))
            elif word in _HARMLESS_OPTIONS.split():
                option.skip_option()
            else:
                raise option.unclear()

    def _add_replicas(self, group: Definition) -> None:
        tokens = self._tokens
        while True:
            server = tokens.name()
            if not SERVER.fullmatch(server) or server.casefold() in group.replicas:
                why = f"line {tokens.line} has a placeholder or a repeated name for a server"
                raise UnclearError(why, tokens.line)
            most = MOST_BASIC_REPLICAS if group.is_basic else MOST_REPLICAS
            if len(group.replicas) == most:
                kind = "a basic group" if group.is_basic else "a group"
                raise refused(tokens.line, f"{kind} has at most {most} replicas")
            values = {canonical(SERVER_NAME): server, canonical(SESSION): SESSION_TIMEOUT}
            record = Record(Kind.HEALTH, values, self._source, tokens.line, "")
            tokens.expect("WITH")
            replica = self._with_options(group, record, tokens.items())
            if URL not in replica.values:
                raise refused(record.line or 0, "a replica needs an ENDPOINT_URL")
            group.replicas[server.casefold()] = replica
            if not tokens.take(","):
                return

    def _with_options(
        self, group: Definition, replica: Record, options: Sequence[Tokens]
    ) -> Record:
        values, places = dict(replica.values), dict(replica.places)
        line = options[0].line if options else self._tokens.line
        for option in options:
            word = option.next().word
            place = self._place(option, word)
            if word in _MODES:
                column, allowed = _MODES[word]
                values[canonical(column)], places[canonical(column)] = option.value(*allowed), place
            elif word == "SESSION_TIMEOUT":
                values[canonical(SESSION)] = option.number(word, SESSION_TIMEOUTS)
                places[canonical(SESSION)] = place
            elif word == "ENDPOINT_URL":
                values[URL], places[URL] = _endpoint_url(option), place
            elif word == "BACKUP_PRIORITY":
                option.number(word, range(101))
            elif word == "SECONDARY_ROLE" and group.is_basic and option.has_any("ALL", "READ_ONLY"):
                raise refused(option.line, "a basic group has no readable secondary")
            elif word in {"PRIMARY_ROLE", "SECONDARY_ROLE"}:
                option.skip_option()
            else:
                raise option.unclear()
        changed = replace(replica, values=values, places=places)
        modes = ExportedReplica.of(changed)
        if not modes or (modes.failover == "automatic" and not modes.is_synchronous):
            why = "a replica needs both modes, and automatic failover needs synchronous commit"
            raise refused(line, why)
        return changed

    def _alter_listener(self, group: Definition) -> None:
        tokens = self._tokens
        if tokens.take("ADD LISTENER"):
            self._add_listener(group)
        elif tokens.take("REMOVE LISTENER"):
            del group.listeners[self._known(group.listeners)]
        else:
            tokens.expect("MODIFY LISTENER")
            listener = group.listeners[self._known(group.listeners)]
            for option in tokens.items():
                if option.take("ADD IP"):
                    added = _subnets([option])
                    listener.subnets |= added
                    listener.added.update(added)
                elif option.take("REMOVE IP"):
                    for address in _subnets([option]):
                        listener.subnets.pop(address, None)
                else:
                    option.expect("PORT")

    def _add_listener(self, group: Definition) -> None:
        name = self._tokens.name()
        if group.listeners:
            raise refused(self._tokens.line, "a group has only one listener")
        listener = group.listeners[name.casefold()] = Listener(name, self._place(self._tokens))
        for option in self._tokens.items():
            if option.take("WITH IP"):
                listener.subnets = _subnets(option.items())
                option.end()
            elif option.take("WITH DHCP ON"):
                listener.subnets = _subnets([option])
            elif not option.take("WITH DHCP"):
                option.expect("PORT")


def _endpoint_url(option: Tokens) -> str:
    if not (url := re.fullmatch(r"(TCP://[\w.:\[\]-]+:[0-9]{1,5})/?", option.value().strip())):
        raise refused(option.line, "ENDPOINT_URL has the form TCP://server:port")
    return url[1]


def _check_mask(address: str, mask: str, line: int) -> None:
    """Raise `UnclearError` for a mistake in the numbers. Any other text is a placeholder."""
    if not re.fullmatch("/?[0-9.]{0,20}", mask) or not re.fullmatch("[0-9.]{1,20}", address):
        return
    try:
        IPv4Address(address)
    except ValueError:
        raise refused(line, f"{address} is not a valid IP address") from None
    with suppress(ValueError):
        network = ip_network(f"{address}/{mask}", strict=False)
        if network.prefixlen and str(network.netmask) == mask:
            return
    given = f"the invalid subnet mask {mask}" if mask else "no subnet mask"
    raise refused(line, f"the listener's address {address} has {given}")


def _subnets(entries: Sequence[Tokens]) -> dict[str, str | None]:
    """Read entries such as ('10.0.0.5', '255.255.255.0'). An IPv6 address has no mask."""
    subnets = {}
    for entry in entries:
        address, *masks = [part.name().strip() for part in entry.items()] or [""]
        entry.end()
        _check_mask(address, "".join(masks), entry.line)
        try:
            network = ip_network(f"{address}/{masks[0]}", strict=False) if masks else None
            subnets[str(ip_address(address))] = str(network) if network else None
        except ValueError:
            subnets[f"address {len(subnets) + 1}"] = None  # A placeholder may be in any subnet.
    return subnets
