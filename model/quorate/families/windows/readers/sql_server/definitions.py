"""An availability group as SQL Server defines it, before it becomes a role of a cluster."""

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field, replace

from quorate.checker.notes import Note, NoteKind
from quorate.errors import Place
from quorate.families.windows.readers.exports.kinds import canonical
from quorate.families.windows.readers.exports.records import Record
from quorate.families.windows.readers.exports.replicas import SESSION, SWITCHES, ExportedReplica
from quorate.families.windows.readers.group_keys import MOST_REPLICAS, REQUIRED_SECONDARIES
from quorate.families.windows.readers.remarks import quoted
from quorate.families.windows.readers.sql_server.servers import Servers

SERVER = re.compile(r"\w[\w.-]{0,127}(?:\\[\w$#-]{1,16})?")
URL, SEEDING = canonical("endpoint_url"), canonical("seeding_mode_desc")
OPTIONS = {
    REQUIRED_SECONDARIES: range(MOST_REPLICAS),
    "health_check_timeout": range(15_000, 2**32),
    **dict.fromkeys(SWITCHES, range(2)),
}
"""The values that SQL Server allows. The columns of sys.availability_groups have these names."""
_UNNAMED_SERVER = re.compile(r"(?:localhost|\(local\)|\.|[\d.]+|.*\$\(.*|)(?:\\.*)?")


@dataclass
class Listener:
    """`subnets` has the subnet of each static address, or None if no mask is given.

    The `added` addresses come from later statements than the listener itself.
    """

    name: str
    place: Place
    subnets: dict[str, str | None] = field(default_factory=dict)
    added: set[str] = field(default_factory=set)


@dataclass
class Definition:
    """One group. Its `replicas` are by their case-folded server names, in the order of the file.

    `primaries` are the replicas of which one is the primary, or none if that may be any. `options`
    has the value and the place of each of the `OPTIONS` that is given.

    `joins` and `grants` have the server of each JOIN and GRANT, as its :Connect names it.
    `on_secondaries` has the replica and the place of each change that only the primary accepts,
    but that runs on what the script takes for a secondary. `fixes` are the paths of the scripts
    that follow all other files.
    """

    name: str
    place: Place
    is_script: bool
    replicas: dict[str, Record] = field(default_factory=dict)
    primaries: list[str] = field(default_factory=list)
    options: dict[str, tuple[int, Place]] = field(default_factory=dict)
    listeners: dict[str, Listener] = field(default_factory=dict)
    databases: list[str] = field(default_factory=list)
    created_on: str = ""
    joins: dict[str, Place] = field(default_factory=dict)
    grants: set[str] = field(default_factory=set)
    on_secondaries: list[tuple[str, Place]] = field(default_factory=list)
    has_new_modes: bool = False
    fixes: Sequence[str] = ()

    def replicas_at(self, server: str) -> list[str]:
        """The replica that a :Connect names, if any. An address may give its instance as a port."""
        address = _address(server)
        return [
            name
            for name in self.replicas
            if computer_of(name) == computer_of(address)
            and address.partition("\\")[2] in {"", "mssqlserver", name.partition("\\")[2]}
        ]

    def may_be_on(self, server: str, replica: str) -> bool:
        """Whether a statement after this :Connect, or after none, may run on the replica."""
        is_unnamed = _UNNAMED_SERVER.fullmatch(_address(server))
        return bool(is_unnamed) or replica in self.replicas_at(server)

    def joins_of(self, replica: str) -> list[Place]:
        return [place for server, place in self.joins.items() if self.may_be_on(server, replica)]

    @property
    def unjoined(self) -> list[str]:
        joined = {name for server in self.joins for name in self.replicas_at(server)}
        return [name for name in self.replicas if name not in joined]

    @property
    def creator(self) -> str:
        """The replica that needs no JOIN. Without a :Connect, it is the first that has none."""
        return next(iter(self.replicas_at(self.created_on) or self.unjoined), "")

    @property
    def is_basic(self) -> bool:
        return "basic_features" in self.options and self.options["basic_features"][0] == 1

    @property
    def modes(self) -> dict[str, ExportedReplica]:
        return {r.key: r for r in map(ExportedReplica.of, self.replicas.values()) if r}

    @property
    def required_secondaries(self) -> int | None:
        """The setting, or None if a query does not show it."""
        given = self.options.get(REQUIRED_SECONDARIES)
        return given[0] if given else 0 if self.is_script else None


@dataclass
class Definitions:
    """The `groups` by their case-folded names, and `notes` about those that are left out."""

    groups: dict[str, Definition] = field(default_factory=dict)
    notes: dict[str, Note] = field(default_factory=dict)
    servers: Servers = field(default_factory=Servers)

    def __bool__(self) -> bool:
        return bool(self.groups or self.notes)

    def doubt(self, name: str, place: Place, why: str) -> None:
        """Leave a group out, because a part of it is unknown. An empty name stands for any."""
        subject = f"the availability group {quoted(name)}" if name else "an availability group"
        text = f"quorate cannot read {subject}, because {why}"
        self._leave_out(name, Note(NoteKind.WARNING, place, text, id="group-not-read"))

    def is_of_other_cluster(self, name: str, place: Place, cluster_type: str) -> None:
        text = (
            f"the availability group {quoted(name)} has CLUSTER_TYPE = {cluster_type}, so no "
            "Windows cluster manages it, and quorate does not check it"
        )
        self._leave_out(name, Note(NoteKind.WARNING, place, text, id="other-cluster-type"))

    def add_result(self, result: Definition) -> None:
        """Add a query's result, which supplies the primary and the state of a script's group.

        If the script cannot be read, the result still shows the flaws of the running group.
        """
        key = result.name.casefold()
        if key in self.notes and self.notes[key].id == "other-cluster-type":
            return
        if "" in self.notes:
            self.groups.pop(key, None)
        script = self.groups.setdefault(key, result)
        required = {script.required_secondaries, result.required_secondaries} - {None}
        if script.modes != result.modes or len(required) > 1:
            why = f"this result differs from {script.place}; update or remove one of them"
            self.doubt(result.name, result.place, why)
            return
        switches = {name: given for name, given in result.options.items() if name in SWITCHES}
        script.options = result.options | script.options | switches
        script.primaries = result.primaries
        script.on_secondaries = [c for c in script.on_secondaries if [c[0]] != result.primaries]
        for server, row in result.replicas.items():
            own = script.replicas[server]
            shown = [column for column in row.values if column not in own.values]
            timeouts = [group.modes[server].session_timeout or 0 for group in (script, result)]
            shown += [canonical(SESSION)] if timeouts[0] < timeouts[1] else []
            script.replicas[server] = replace(
                own,
                values={**own.values, **{column: row.values[column] for column in shown}},
                places={**own.places, **{column: row.place(column) for column in shown}},
            )

    def _leave_out(self, name: str, note: Note) -> None:
        self.groups.pop(name.casefold(), None)
        self.notes.setdefault(name.casefold(), note)

    @property
    def certain(self) -> Iterable[Definition]:
        """The groups, except those of scripts if an unread statement may change any of them."""
        return [g for g in self.groups.values() if not (g.is_script and "" in self.notes)]


def _address(server: str) -> str:
    """Leave out the protocol and the port of an address such as tcp:SQL1,1433."""
    return server.casefold().rpartition(":")[2].partition(",")[0]


def computer_of(server: str) -> str:
    r"""Return the computer's name in a server name such as SQL1\SALES."""
    return server.partition("\\")[0].partition(".")[0]
