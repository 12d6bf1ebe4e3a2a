"""Finds the replicas that the files leave without the primary's data (wsfc.md 9.6)."""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import partial
from typing import NamedTuple

from quorate.checker.notes import Note, NoteKind, Sql
from quorate.errors import Place
from quorate.families.windows.config.replicas import alter_statement, bracketed, replica_statement
from quorate.families.windows.readers.exports.health import OF_REPLICAS, unhealthy_property
from quorate.families.windows.readers.exports.records import Record
from quorate.families.windows.readers.exports.replicas import ExportedReplica
from quorate.families.windows.readers.remarks import first_few, quoted
from quorate.families.windows.readers.sql_server.definitions import (
    SEEDING,
    URL,
    Definition,
    computer_of,
)
from quorate.families.windows.readers.sql_server.servers import Database, Endpoint, Servers
from quorate.text import enumerated, written

_SYNCHRONIZED = ("synchronization_state_desc", "synchronization_health_desc")
_CONNECTED = ("connected_state_desc", *_SYNCHRONIZED)


class _Flaw(NamedTuple):
    """`why` follows "because", and ends with the remedy."""

    place: Place
    why: str
    sql: Sql = ()
    is_certain: bool = False


@dataclass(frozen=True)
class Connections:
    """The checks of one `group`, whose resources are in the cluster's `role`."""

    group: Definition
    servers: Servers
    role: str
    primary: ExportedReplica

    def notes(self) -> Iterator[Note]:
        for replica in self.group.modes.values() if len(self.group.replicas) > 1 else ():
            flaws = [
                *self._unless_shown(_CONNECTED, replica, self._connection_flaws(replica)),
                *self._unless_shown(_SYNCHRONIZED, replica, self._database_flaws(replica)),
            ]
            if flaws:
                sql = tuple(statement for flaw in flaws for statement in flaw.sql)
                yield self._note_of(flaws[0]._replace(sql=sql), replica)
        if self.group.is_script:
            yield from self._omissions()
            yield from self._missing_grants()

    def _shown(self, columns: Iterable[str]) -> set[str]:
        """The replicas that a query shows to work. The primary's own row is always healthy."""
        secondaries = {
            key
            for key, row in self.group.replicas.items()
            if key != self.primary.key
            and row.uncut(*columns)
            and not unhealthy_property(row, OF_REPLICAS)
        }
        return secondaries and {self.primary.key, *secondaries}

    def _unless_shown(
        self, columns: Iterable[str], replica: ExportedReplica, flaws: Iterable[_Flaw]
    ) -> Iterator[_Flaw]:
        """A query is newer than all scripts except the fixes."""
        works = replica.key in self._shown(columns)
        return (flaw for flaw in flaws if not works or flaw.place.source in self.group.fixes)

    def _note_of(self, flaw: _Flaw, replica: ExportedReplica) -> Note:
        text = (
            f"{quoted(replica.server)} {'cannot' if flaw.is_certain else 'may not'} exchange data "
            f"with the other replicas of {quoted(self.role)}, because {flaw.why}"
        )
        note = partial(Note, NoteKind.WARNING, flaw.place, text, about=(self.role,), sql=flaw.sql)
        if not replica.is_synchronous and replica.key != self.primary.key:
            return note(id="copy-cut-off")
        return note(id="replica-cut-off") if flaw.is_certain else note(id="replica-not-joined")

    def _connection_flaws(self, replica: ExportedReplica) -> Iterator[_Flaw]:
        group = self.group
        endpoints = [e for e in self.servers.endpoints if group.may_be_on(e.server, replica.key)]
        for endpoint in endpoints:
            # Without a :Connect, the endpoint is blamed once, on the primary.
            if group.replicas_at(endpoint.server) or replica.key == self.primary.key:
                yield from self._endpoint_flaws(endpoint)
        yield from self._url_flaws(replica, endpoints)
        joins = group.joins_of(replica.key)
        is_scripted = group.joins or group.place.source in self.servers.scripts_with_join
        if (is_scripted or self._joined_copies()) and not joins and replica.key != group.creator:
            why = "the scripts set up secondaries, but have no JOIN for this one; join it"
            join = (replica.server, alter_statement(group.name, "JOIN"))
            yield _Flaw(replica.record.place(), why, (join,))
        sources = {endpoint.place.source for endpoint in self.servers.endpoints}
        if not endpoints and any(join.source in sources for join in joins):
            why = "its script sets up an endpoint only on other servers; create one on it too"
            yield _Flaw(joins[0], why)

    def _endpoint_flaws(self, endpoint: Endpoint) -> Iterator[_Flaw]:
        state, place = endpoint.options.get("STATE"), endpoint.place
        port = endpoint.options.get("LISTENER_PORT", "")
        ports = {_url(row).rpartition(":")[2] for row in self.group.replicas.values()}
        is_unplaced = not self.group.replicas_at(endpoint.server)
        encryptions = {e.options.get("ENCRYPTION", "REQUIRED") for e in self.servers.endpoints}
        if state == "DROPPED" or endpoint.options.get("ROLE") == "WITNESS":
            why = "this endpoint is dropped or is only a witness; create one with ROLE = ALL"
            yield _Flaw(place, why, is_certain=True)
        elif state in {"STOPPED", "DISABLED"}:
            start = (endpoint.server, f"ALTER ENDPOINT {bracketed(endpoint.name)} STATE = STARTED;")
            why = "this endpoint is not started; start it on the server that creates it"
            yield _Flaw(place, why, (start,), is_certain=True)
        elif endpoint.options.get("ENCRYPTION") == "DISABLED" and "REQUIRED" in encryptions:
            yield _Flaw(place, "this endpoint disables encryption that another requires; enable it")
        elif is_unplaced and port.isdecimal() and port not in ports and "" not in ports:
            yield _Flaw(place, f"no ENDPOINT_URL has the port {port}; correct either of them")

    def _url_flaws(self, replica: ExportedReplica, own: Iterable[Endpoint]) -> Iterator[_Flaw]:
        """A URL may have an address or an alias, so only another replica's name is wrong."""
        group, url = self.group, _url(replica.record)
        host, _, port = url.rpartition(":")
        is_shared = bool(port) and [*map(_url, group.replicas.values())].count(url) > 1
        is_known = computer_of(host) in map(computer_of, (*group.replicas, *group.listeners))
        given = (e.options.get("LISTENER_PORT", "") for e in own if group.replicas_at(e.server))
        ports = [*filter(str.isdecimal, given)] or [port]
        if (is_shared or is_known) and computer_of(host) != computer_of(replica.key):
            why = "its ENDPOINT_URL leads to another replica"
            domain = re.search(r"(?:\.[\w-]+)*\.[a-z]+$", host)
            host = computer_of(replica.server) + (domain[0] if domain else "")
        elif port and port not in ports:
            why = f"its ENDPOINT_URL has the port {port}, but its endpoint listens on {ports[-1]}"
        else:
            return
        option = f"ENDPOINT_URL = N'TCP://{host}:{ports[-1]}'"
        fix = (self.primary.server, replica_statement(group.name, replica.server, option))
        yield _Flaw(replica.record.place(URL), f"{why}; correct the URL", (fix,), is_certain=True)

    def _joined_copies(self) -> list[Database]:
        copies = self.servers.databases.values()
        return [copy for copy in copies if copy.group == self.group.name.casefold()]

    def _database_flaws(self, replica: ExportedReplica) -> Iterator[_Flaw]:
        """Unless it is seeded automatically, each database joins the group on each secondary."""
        group, joins = self.group, self.group.joins_of(replica.key)
        if replica.key == group.creator or not (joins or self._joined_copies()):
            return
        is_expected = replica.record.values.get(SEEDING) != "AUTOMATIC" and self._joined_copies()
        copies = self.servers.databases.values()
        # Without a :Connect, a plain restore may be meant for the primary.
        own = [
            copy
            for copy in copies
            if group.may_be_on(copy.server, replica.key)
            and (group.replicas_at(copy.server) or copy.group or not copy.recovery)
        ]
        for name in group.databases:
            named = [copy for copy in own if copy.name == name.casefold()]
            joined = [copy.place for copy in named if copy.group == group.name.casefold()]
            has_joined = any(_follows(place, join) for place in joined for join in joins)
            if recovery := next((copy.recovery for copy in named if copy.recovery), None):
                yield _Flaw(recovery, "a recovered database cannot join; add WITH NORECOVERY")
            elif (named or is_expected) and not has_joined:
                why = (
                    f"its copy of {quoted(name)} does not join the group; restore it WITH "
                    "NORECOVERY, and run SET HADR after the JOIN"
                )
                action = f"SET HADR AVAILABILITY GROUP = {bracketed(group.name)}"
                fix = (replica.server, f"ALTER DATABASE {bracketed(name)} {action};")
                yield _Flaw(named[0].place if named else replica.record.place(), why, (fix,))

    def _omissions(self) -> Iterator[Note]:
        """A script may leave the secondaries' side to an operator or to another tool."""
        group, facts = self.group, []
        doubted = group.replicas.keys() - self._shown(_CONNECTED)
        if doubted.intersection(group.unjoined) - {group.creator}:
            facts.append("has joined the group")
        started = (e for e in self.servers.endpoints if e.options.get("STATE") == "STARTED")
        if doubted.difference(*(group.replicas_at(endpoint.server) for endpoint in started)):
            facts.append("has a started endpoint")
        if facts:
            fact = f"each replica of {written(self.role)} {enumerated(facts)}"
            text, about = f"the scripts do not show that {fact}", (self.role,)
            yield Note(
                NoteKind.ASSUMED, group.place, text, id="replica-setup", about=about, condition=fact
            )

    def _missing_grants(self) -> Iterator[Note]:
        group, about = self.group, (self.role,)
        seeded = {group.creator, *self._shown(_SYNCHRONIZED)}
        lacking = [
            replica
            for key, replica in group.modes.items()
            if replica.record.values.get(SEEDING) == "AUTOMATIC"
            and key not in seeded
            and not any(group.may_be_on(server, key) for server in group.grants)
        ]
        if lacking:
            text = (
                f"{quoted(self.role)} cannot seed its databases on "
                f"{first_few([replica.server for replica in lacking])} automatically, because no "
                "script grants it CREATE ANY DATABASE there; grant that, or restore them by hand"
            )
            grant = alter_statement(group.name, "GRANT CREATE ANY DATABASE")
            place, sql = lacking[0].record.place(SEEDING), tuple((r.server, grant) for r in lacking)
            yield Note(NoteKind.WARNING, place, text, id="no-seeding-grant", about=about, sql=sql)


def _follows(later: Place, earlier: Place) -> bool:
    """The order of two scripts is not always known, so either may run first."""
    return later.source != earlier.source or (later.line or 0) >= (earlier.line or 0)


def _url(replica: Record) -> str:
    """The host and the port of a replica's ENDPOINT_URL, or "" if a query does not show it."""
    return (replica.uncut(URL) or "").casefold().partition("tcp://")[2]
