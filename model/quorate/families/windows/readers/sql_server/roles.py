"""Adds availability groups to the cluster of an export or a build script, each as a role."""

import re
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import ip_network
from pathlib import PurePath

from quorate.checker.notes import Note, NoteKind
from quorate.families.windows.config import ResourceKind
from quorate.families.windows.config.replicas import UNNAMED_GROUP
from quorate.families.windows.readers.checked import Table
from quorate.families.windows.readers.exports.conversion import group_row
from quorate.families.windows.readers.exports.draft import Draft, DraftRow
from quorate.families.windows.readers.exports.health import note_health
from quorate.families.windows.readers.exports.kinds import AVAILABILITY_GROUP, canonical
from quorate.families.windows.readers.exports.replicas import (
    COMMIT,
    FAILOVER,
    SWITCHES,
    ExportedReplica,
    instance_named,
    note_failover,
    sql_instances,
    write_replicas,
    write_session_timeouts,
)
from quorate.families.windows.readers.exports.unmodelled import report_unmodelled_of_group
from quorate.families.windows.readers.exports.vendor import Export
from quorate.families.windows.readers.group_keys import AUTOMATIC, REQUIRED_SECONDARIES
from quorate.families.windows.readers.key import Touches
from quorate.families.windows.readers.remarks import first_few, quoted
from quorate.families.windows.readers.replica_modes import FAILOVER_SET, HOSTS
from quorate.families.windows.readers.sql_server.connections import Connections
from quorate.families.windows.readers.sql_server.definitions import (
    Definition,
    Definitions,
    Listener,
    computer_of,
)
from quorate.families.windows.readers.supplement import Supplement
from quorate.text import enumerated, written

_TYPE = "SQL Server Availability Group"
_NONE_REQUIRED = ", and commits require no secondary"
_SHOWN_BY_EXPORTS = {"replicas", HOSTS, FAILOVER_SET}


def lists_replicas(supplement: Supplement | None) -> bool:
    """Whether the settings file describes the replicas, so that no other file is read for them."""
    return supplement is not None and supplement.mentions(*_SHOWN_BY_EXPORTS)


def add_roles(
    definitions: Definitions, export: Export, supplement: Supplement, draft: Draft
) -> None:
    """Add a role for each group that is certain, and a note for each of the others."""
    had_roles = bool(draft.groups)
    for group in [*definitions.certain]:
        _Role(group, definitions, export, supplement, draft).add()
    draft.notes += definitions.notes.values()
    if draft.groups and not had_roles:
        # A settings file may add roles to an export that has none.
        own = (name for name in supplement.names("groups") if name)
        draft.document["groups"] += [
            {"name": name, "resources": []}
            for name in dict.fromkeys(own)
            if name.casefold() not in draft.group_names
        ]


@dataclass(frozen=True)
class _Role:
    """Writes one group into the draft, or else leaves a note in the `definitions`."""

    _group: Definition
    _definitions: Definitions
    _export: Export
    _supplement: Supplement
    _draft: Draft

    def add(self) -> None:
        note_health(self._group.replicas.values(), self._export, self._draft)
        if (hosts := self._hosts()) is None:
            return
        matches = [*self._exported_roles()]
        owner = self._owner(hosts)
        if refused := [place for key, place in self._group.on_secondaries if key != owner]:
            why = (
                f"SQL Server refuses line {refused[0].line}: only the primary accepts this change; "
                "put a :Connect to the primary before it"
            )
            self._definitions.doubt(self._group.name, refused[0], why)
        elif len(matches) > 1:
            self._doubt("the cluster has several; add the group's name to the query")
        elif not matches and (taken := self._taken_addresses()):
            self._doubt(f"its listener's address {min(taken)} is already in use; choose another")
        elif not matches:
            row = self._new_row()
            self._write_replicas(hosts, row)
            self._write_resources(hosts, row)
        elif not any(map(_is_group_resource, matches[0].values["resources"])):
            self._doubt("the role of that name has no resource of its type; export the types too")
        elif _SHOWN_BY_EXPORTS.isdisjoint(matches[0].values):
            self._write_replicas(hosts, matches[0])
            self._reconcile_owners(matches[0])
            self._complete_listener(hosts, matches[0])
        elif not self._agrees(hosts, matches[0].values):
            self._doubt("the export shows other settings; update or remove this file")
        else:
            self._add_to_replicas(hosts, matches[0])
            self._complete_listener(hosts, matches[0])

    def _taken_addresses(self) -> set[str]:
        """The listener's addresses that belong to the cluster, a node or another listener."""
        export, role = self._export, self._group.name.casefold()
        others = (r for r in export.resources if not r.name.casefold().startswith(f"{role}_"))
        used = {str(resource.parameters.get("address")) for resource in others}
        used.update(*(node.addresses for node in export.nodes))
        groups = (g for g in self._definitions.groups.values() if g is not self._group)
        listeners = (listener for group in groups for listener in group.listeners.values())
        used.update(a for other in listeners for a, subnet in other.subnets.items() if subnet)
        return {a for listener in self._group.listeners.values() for a in listener.subnets} & used

    def _owner(self, hosts: Mapping[str, ExportedReplica]) -> str | None:
        """The replica on the node that owns the exported role, if the export shows one."""
        name = self._group.name.casefold()
        records = (role.record for role in self._export.groups if role.name.casefold() == name)
        nodes = {(record.uncut("OwnerNode") or "").casefold() for record in records}
        return next((r.key for host, r in hosts.items() if host.casefold() in nodes), None)

    def _doubt(self, why: str) -> None:
        self._definitions.doubt(self._group.name, self._group.place, why)

    def _hosts(self) -> dict[str, ExportedReplica] | None:
        """Return the replicas by their node or instance, unless one of them has no host."""
        nodes = [node.name for node in self._export.nodes]
        by_computer = {computer_of(node).casefold(): node for node in nodes}
        members = self._export.members
        instances = sql_instances(
            {n: members[k] for k, n in self._draft.group_names.items() if k in members}
        )
        hosts, strangers = {}, []
        for key, replica in self._group.modes.items():
            computer = computer_of(key)
            if host := by_computer.get(computer) or instance_named(computer, instances):
                hosts[host] = replica
            else:
                strangers.append(replica)
        if strangers:
            text = (
                f"the availability group {quoted(self._group.name)} has replicas on "
                f"{first_few([r.server for r in self._group.modes.values()])}, but the cluster's "
                f"nodes are {first_few(nodes)}; correct {quoted(strangers[0].server)}, or if it "
                "is a failover cluster instance, check an export of the cluster"
            )
            place = strangers[0].record.place()
            self._draft.note(NoteKind.WARNING, place, text, id="replica-without-node")
        elif len(hosts) < len(self._group.replicas):
            self._doubt("two replicas are on one node, which SQL Server refuses; remove one")
        elif any(replica.is_automatic and host not in nodes for host, replica in hosts.items()):
            self._doubt("a failover cluster instance cannot fail over automatically; use MANUAL")
        else:
            return hosts
        return None

    def _exported_roles(self) -> Iterator[DraftRow]:
        name, records = self._group.name, {g.name: g.record for g in self._export.groups}
        for index, row in enumerate(self._draft.groups):
            resources = [r["name"] for r in row["resources"] if _is_group_resource(r)]
            is_named = name.casefold() in map(str.casefold, (row["name"], *resources))
            if row["name"] in records and (is_named or (resources and name == UNNAMED_GROUP)):
                yield DraftRow(self._draft, ("groups", index), records[row["name"]], row)

    def _agrees(self, hosts: Mapping[str, ExportedReplica], row: Table) -> bool:
        exported = {r["host"]: (r["commit"], r["failover"]) for r in row.get("replicas", ())}
        required = self._group.required_secondaries
        return exported == {host: (r.commit, r.failover) for host, r in hosts.items()} and (
            required in {None, row.get(REQUIRED_SECONDARIES, 0)}
        )

    def _new_row(self) -> DraftRow:
        """Add the role. Console text often lists it without its resources."""
        draft, name, export = self._draft, self._group.name, self._export
        index = len(draft.groups)
        if listed := next((g for g in export.groups if g.name.casefold() == name.casefold()), None):
            row = group_row(listed, index, export.nodes, draft)
            report_unmodelled_of_group(listed, (), draft)
        else:
            row = DraftRow(draft, ("groups", index), next(iter(self._group.replicas.values())))
            row.values["name"], draft.places[row.path] = name, self._group.place
        draft.document.setdefault("groups", []).append(row.values)
        return row

    def _write_replicas(self, hosts: Mapping[str, ExportedReplica], row: DraftRow) -> None:
        group, draft = self._group, self._draft
        primary = self._primary(hosts, row)
        ordered = {primary: hosts[primary], **hosts}
        write_replicas(ordered, group.required_secondaries or 0, row, group.place, self._supplement)
        for index, replica in enumerate(ordered.values()):
            path = (*row.path, "replicas", index)
            row.values["replicas"][index]["instance"] = replica.server
            draft.places[path] = replica.record.place()
            draft.places[*path, "commit"] = replica.record.place(COMMIT)
            draft.places[*path, "failover"] = replica.record.place(FAILOVER)
        self._write_options(hosts[primary], row)
        if any(node.name == primary for node in self._export.nodes):
            blamed = next((r for r in ordered.values() if not r.is_automatic), hosts[primary])
            note_failover(ordered, primary, row, blamed.record.place(FAILOVER))
        name = written(row.values["name"])
        for fix in group.fixes:
            self._assume(f"{written(PurePath(fix).name)} has been run", row, id="group-source")
        if group.is_script:
            self._assume(f"{name} is as its script says", row, id="group-source")
        else:
            unshown = "" if group.required_secondaries is not None else _NONE_REQUIRED
            others = " and none of another group" if group.name == UNNAMED_GROUP else ""
            fact = f"the query lists all replicas of {name}{others}{unshown}"
            self._assume(fact, row, id="group-source")

    def _add_to_replicas(self, hosts: Mapping[str, ExportedReplica], row: DraftRow) -> None:
        """Add what an export with the same modes does not show."""
        primary = row.values["replicas"][0]["host"]
        write_session_timeouts(hosts, row)
        self._write_options(hosts[primary], row)
        if hosts[primary].is_automatic and sum(r.is_automatic for r in hosts.values()) > 1:
            note_failover(hosts, primary, row, self._group.place)

    def _write_options(self, primary: ExportedReplica, row: DraftRow) -> None:
        for option, (value, place) in self._group.options.items():
            key = SWITCHES.get(option, option)
            if key not in row.values:
                row.values[key] = bool(value) if option in SWITCHES else value
                self._draft.places[*row.path, key] = place
        servers, role = self._definitions.servers, row.values["name"]
        self._draft.notes += Connections(self._group, servers, role, primary).notes()

    def _reconcile_owners(self, row: DraftRow) -> None:
        """SQL Server makes the automatic failover set the owners of its resource (rule L2)."""
        replicas = row.values.get("replicas", ())
        automatic = [replica["host"] for replica in replicas if replica["failover"] == AUTOMATIC]
        resource = next(filter(_is_group_resource, row.values["resources"]))
        owners = resource.get("possible_owners", automatic)
        if not automatic[1:] or automatic[0] != replicas[0]["host"] or {*automatic} <= {*owners}:
            return
        del resource["possible_owners"]
        if self._group.has_new_modes:
            self._assume_older_export(row)
        else:
            setting = f"the possible owners of {resource['name']}"
            why = "they omit a replica with automatic failover, so one file is outdated; update it"
            about = (row.values["name"],)
            self._draft.add_unmodelled(setting, Touches.GROUPS, why, self._group.place, about)

    def _assume_older_export(self, row: DraftRow) -> None:
        fact = f"the export is older than the script's changes to {written(row.values['name'])}"
        self._assume(fact, row, id="group-source")

    def _complete_listener(self, hosts: Mapping[str, ExportedReplica], row: DraftRow) -> None:
        """Give an exported role's addresses their subnets, unless the export has their networks."""
        role, resources = row.values["name"], row.values["resources"]
        names = [r for r in resources if r.get("kind") == ResourceKind.NETWORK_NAME.value]
        if not self._group.listeners or any("subnet" in resource for resource in resources):
            return
        if not names:
            needs = self._write_listener(hosts, row)
            own = next(filter(_is_group_resource, resources))
            own["depends_on"] = " and ".join(filter(None, (own.get("depends_on"), needs)))
            return
        [listener] = self._group.listeners.values()
        scripted = {address["name"]: address for address in self._addresses(listener, hosts, row)}
        is_located = any("subnet" in address for address in scripted.values())
        given = self._supplement.resources_with("subnet")
        for address, subnet in listener.subnets.items():
            new, old = scripted.get(f"{role}_{address}"), self._exported_address(address, row)
            if old and is_located and subnet and old["name"].casefold() not in given:
                old["subnet"] = (new or {}).get("subnet", subnet)
            elif new and not old and address in listener.added and "depends_on" in names[0]:
                resources.append(new)
                names[0]["depends_on"] += f" or [{new['name']}]"
                self._assume_older_export(row)
        for index, resource in enumerate(resources):
            if "subnet" in resource:
                self._draft.places[*row.path, "resources", index, "subnet"] = listener.place

    def _exported_address(self, address: str, row: DraftRow) -> Table | None:
        """Find an address by its parameter, or else by the end of its resource's name."""
        shown = {r.name: r.parameters.get("address") for r in self._export.resources}
        resources: Sequence[Table] = row.values["resources"]
        for resource in resources:
            last_word = re.split("[_ ]", resource["name"])[-1]
            if address == (shown.get(resource["name"]) or last_word):
                return resource
        return None

    def _primary(self, hosts: Mapping[str, ExportedReplica], row: DraftRow) -> str:
        """Return the primary's host. If the files leave a choice that matters, say so."""
        owner = (row.record.uncut("OwnerNode") or "").casefold()
        shown = self._group.primaries or self._group.replicas
        possible = [host for host in hosts if host.casefold() == owner] or [
            host for host, replica in hosts.items() if replica.key in shown
        ]
        nodes = {node.name.casefold() for node in self._export.nodes}
        if {*map(str.casefold, hosts)} <= nodes - {owner} and owner in nodes:
            why = "the script or query shows no replica on that node; update it, or check an export"
            place, about = row.record.place("OwnerNode"), (row.values["name"],)
            self._draft.add_unmodelled(
                "the role's present owner", Touches.GROUPS, why, place, about
            )
        best = [host for host in possible if hosts[host].is_automatic] or possible[:1]
        if best != possible:
            names = enumerated([written(host) for host in best], "or")
            fact = f"the primary replica of {written(row.values['name'])} is on {names}"
            self._assume(fact, row, id="primary-replica")
        return best[0]

    def _assume(self, fact: str, row: DraftRow, *, id: str) -> None:
        text, about = f"the results assume that {fact}", (row.values["name"],)
        self._draft.notes.append(
            Note(NoteKind.ASSUMED, self._group.place, text, id=id, about=about, condition=fact)
        )

    def _write_resources(self, hosts: Mapping[str, ExportedReplica], row: DraftRow) -> None:
        """Write the resources that SQL Server creates, under the names that it gives them."""
        name, row.values["resources"] = row.values["name"], []
        needs = {"depends_on": self._write_listener(hosts, row)} if self._group.listeners else {}
        row.values["resources"].append({"name": name, "kind": _TYPE, **needs})
        if not self._group.is_script:
            fact = f"any listener of {written(name)} has an address in each replica's subnet"
            self._assume(fact, row, id="listener-subnets")

    def _write_listener(self, hosts: Mapping[str, ExportedReplica], row: DraftRow) -> str:
        """Add the listener's resources, and return the dependency on them."""
        [listener], resources = self._group.listeners.values(), row.values["resources"]
        name, first = f"{row.values['name']}_{listener.name}", len(resources)
        addresses = [*self._addresses(listener, hosts, row)]
        needs = " or ".join(f"[{address['name']}]" for address in addresses)
        resources += [*addresses, {"name": name, "kind": "Network Name", "depends_on": needs}]
        for index in range(first, len(resources)):
            self._draft.places[*row.path, "resources", index] = listener.place
        return f"[{name}]"

    def _addresses(
        self, listener: Listener, hosts: Mapping[str, ExportedReplica], row: DraftRow
    ) -> Iterator[Table]:
        """Yield the listener's addresses, with their subnets if the nodes' subnets are known."""
        name, given = row.values["name"], self._supplement.resources_with("subnet")
        of_nodes = [self._supplement.names_in("nodes", host, "subnets") for host in hosts]
        labels = sorted(frozenset[str]().union(*of_nodes)) if all(of_nodes) else []
        subnets = {f"{name}_{address}": s for address, s in listener.subnets.items()}
        subnets = subnets or {f"{name}_DHCP": None}
        located = {
            resource: label
            for resource, subnet in subnets.items()
            for label in labels
            if _overlap(subnet, label) and resource.casefold() not in given
        }
        is_known = all(subnets.values()) and all(_overlap(label, label) for label in labels)
        # An address in a subnet without replicas is never online.
        for resource in located if located and is_known else subnets:
            subnet = {"subnet": located[resource]} if resource in located else {}
            yield {"name": resource, "kind": "IP Address", **subnet}
        if (located and is_known) or given.issuperset(map(str.casefold, subnets)):
            return
        if labels or self._has_other_subnet([*listener.subnets.values()]):
            why = (
                "the cluster has an address or a node outside them; list each node's subnets, such "
                'as "10.1.0.0/24", in a settings file (--with)'
            )
            setting = f"the subnets of the listener {listener.name}"
            self._draft.add_unmodelled(setting, Touches.GROUPS, why, listener.place, (name,))
        else:
            fact = f"each replica of {written(name)} is in a subnet of its listener"
            self._assume(fact, row, id="listener-subnets")

    def _has_other_subnet(self, subnets: Sequence[str | None]) -> bool:
        """Whether the export suggests that a node is outside all of these subnets."""
        export = self._export
        addresses = [
            address
            for resource in export.resources
            if resource.kind is ResourceKind.ADDRESS
            if _overlap(address := str(resource.parameters.get("address")), "0.0.0.0/0")
        ]
        places = [[address] for address in addresses]
        places += (sorted(node.addresses) for node in export.nodes if node.addresses)
        are_inside = (any(_overlap(a, s) for a in own for s in subnets) for own in places)
        return any(subnets) and not all(are_inside)


def _overlap(first: str | None, second: str | None) -> bool:
    with suppress(ValueError, TypeError):
        one, other = (ip_network(text or "", strict=False) for text in (first, second))
        return one.version == other.version and one.overlaps(other)
    return False


def _is_group_resource(resource: Table) -> bool:
    return canonical(resource.get("kind", "")) == AVAILABILITY_GROUP
