"""Reads the settings file (`--with`), whose keys are listed in docs/settings.md."""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from decimal import Decimal
from itertools import chain
from pathlib import Path
from typing import Any

from quorate.checker.notes import Note, NoteKind
from quorate.checker.property_types import PropertyTypes
from quorate.checker.takeovers import Objectives, takeover_seconds
from quorate.errors import InputError, Place
from quorate.families.kit.accepted_faults import (
    BOTH_NAMES,
    LINES_NEED_NOTE,
    NO_FINGERPRINTS,
    FaultReader,
    are_fingerprints,
)
from quorate.families.kit.cluster import (
    DEFAULT_PROMISES,
    FAULTS,
    MOST_FAULTS,
    PARTIAL_PROMISES,
    RATES,
    Accepted,
    Availability,
    Cluster,
    Failing,
    Link,
    Promises,
    Risk,
    Site,
)
from quorate.families.kit.names import StepError, nearest, one_of, rejected
from quorate.families.kit.origin import KeyPath, Origin, shortened
from quorate.families.kit.quotable import SETTINGS_FILE
from quorate.families.kit.spellings import SETTINGS_ALIASES, SITES_AS_TABLE, rename_aliases
from quorate.families.kit.steps import read_steps, why_not_required
from quorate.families.kit.toml import parse_toml
from quorate.files.folder import read_text
from quorate.files.source import shown
from quorate.text import enumerated, written

_KINDS = {str: "text", int: "a whole number", bool: "true or false", list: "an array"}
MOST_ROWS = 200
KEYS = ("name", "sites", "nodes", "witness", "survives", "objectives", "links", "risks", "accept")
_ACCEPT_KEYS = ("claim", "property", "fault", "group", "note", "lines", "reason")
_KEY_NAMES = {*KEYS, *_ACCEPT_KEYS, *SETTINGS_ALIASES.values(), *SETTINGS_FILE.settings.split()}


@dataclass(frozen=True)
class Table:
    """A table of a settings file. Its methods raise `InputError` with the line of the key."""

    values: Mapping[str, Any]
    origin: Origin
    path: KeyPath = ()
    most_rows: int = MOST_ROWS
    tolerated: Sequence[str] = ("availability",)
    """Earlier releases accepted this key in every table, so `supplemented` only warns about it."""

    @classmethod
    def read(cls, path: Path) -> Table:
        source, text = shown(path), read_text(path)
        values = parse_toml(text, source, _KEY_NAMES)
        return cls(values, rename_aliases(values, Origin(source, text), SETTINGS_ALIASES))

    def place(self, *keys: str | int) -> Place:
        return self.origin.place((*self.path, *keys))

    def only(self, *keys: str) -> Table:
        """Reject all keys except the given and the tolerated ones."""
        for key in self.values:
            if key not in {*keys, *self.tolerated}:
                near = nearest(key, keys)
                remedy = f"did you mean {near!r}?" if near else f"use {enumerated(keys, 'or')}"
                raise InputError(
                    f"there is no key {shortened(key)} here; {remedy}", self.place(key)
                )
        return self

    def get[T](self, key: str, kind: type[T]) -> T | None:
        value = self.values.get(key)
        if value is not None and type(value) is not kind:
            raise InputError(f"write {_KINDS.get(kind, 'a table')} here", self.place(key))
        if isinstance(value, list) and len(value) > self.most_rows:
            reason = f"this has over {self.most_rows} entries; remove some"
            raise InputError(reason, self.place(key))
        return value

    def percent(self, key: str) -> Decimal | None:
        if (value := self.values.get(key)) is None:
            return None
        if type(value) not in {int, float} or not 0 <= value <= 100:
            raise InputError(
                "write a percentage from 0 to 100 here, such as 99.95", self.place(key)
            )
        return Decimal(str(value))

    def text(self, key: str) -> str:
        if not (value := self.get(key, str) or "").strip():
            raise InputError(f"{key} is missing or blank; add it", self.place(key))
        return value

    def fingerprints(self) -> tuple[str, ...]:
        """Return the key `lines`, which accepts unread lines."""
        lines = self.get("lines", list)
        if lines is not None and not are_fingerprints(lines):
            raise InputError(NO_FINGERPRINTS, self.place("lines"))
        return (*(lines or ()),)

    def table(self, key: str) -> Table:
        return Table(self.get(key, dict) or {}, self.origin, (*self.path, key))

    def rows(self, key: str, *keys: str) -> Iterator[Table]:
        """Yield the tables of an array, whose names must differ. A string is short for a name."""
        names = set()
        for index, row in enumerate(self.get(key, list) or ()):
            values = {"name": row} if isinstance(row, str) and "name" in keys else row
            if not isinstance(values, dict):
                raise InputError("write a table here", self.place(key, index))
            table = replace(self, values=values, path=(*self.path, key, index)).only(*keys)
            name = table.text("name").casefold() if "name" in keys else index
            if name in names:
                raise InputError("this name is given twice; keep one", table.place())
            names.add(name)
            yield table

    def name(self, key: str, known: Collection[str], what: str) -> str | None:
        value = self.get(key, str)
        return None if value is None else self._known(value, known, what, key)

    def names(self, key: str, known: Collection[str], what: str) -> tuple[str, ...]:
        values = enumerate(self.get(key, list) or ())
        return tuple(self._known(value, known, what, key, index) for index, value in values)

    def _known(self, value: object, known: Collection[str], what: str, *keys: str | int) -> str:
        if not isinstance(value, str):
            raise InputError("write text here", self.place(*keys))
        for name in known:
            if name.casefold() == value.casefold():
                return name
        reason = f"{rejected(value, known)} is not one of the {what}; {one_of(value, what, known)}"
        raise InputError(reason, self.place(*keys))


def supplemented[C: Cluster](
    cluster: C,
    table: Table,
    read: Callable[[Sequence[str], C], object] = read_steps,
    property_types: PropertyTypes | None = None,
) -> tuple[C, list[Note]]:
    """Reads the `KEYS` of the table. The caller refuses or reads the others. `read` raises
    `StepError` for steps that the family does not have."""
    if isinstance(table.values.get("sites"), dict):
        raise InputError(SITES_AS_TABLE, table.place("sites"))
    sites = tuple(
        Site(row.text("name"), bool(row.get("manual_failover", bool)))
        for row in table.rows("sites", "name", "manual_failover")
    )
    declared = {site.name for site in sites}
    sites += tuple(site for site in cluster.sites if site.name not in declared)
    site_names = [site.name for site in sites]
    placed = {
        row.name("name", cluster.names, "nodes"): row.name("site", site_names, "sites")
        for row in table.rows("nodes", *cluster.node_keys)
    }
    links = []
    for row in table.rows("links", "name", "sites"):
        links.append(Link(row.text("name"), row.names("sites", site_names, "sites")))
        if not len(set(links[-1].sites)) == len(links[-1].sites) == 2:
            raise InputError("a link connects two sites; name both", row.place("sites"))
    keys = ("name", "nodes", "sites", "links", "paths", "witness", "accepted")
    risk_rows = [*table.rows("risks", *keys)]
    risks = tuple(
        Risk(
            row.text("name"),
            row.names("nodes", cluster.names, "nodes"),
            row.names("sites", site_names, "sites"),
            row.names("links", [link.name for link in links], "links"),
            row.names("paths", cluster.names, "nodes"),
            bool(row.get("witness", bool)),
            bool(row.get("accepted", bool)),
        )
        for row in risk_rows
    )
    for number, risk in enumerate(risks):
        if cluster.witness is None and (risk.witness or risk.paths):
            reason = f"this cluster has no {cluster.witness_name}; remove witness and paths"
            raise InputError(reason, risk_rows[number].place())
    acceptances = [*table.rows("accept", *_ACCEPT_KEYS)]
    paths = {f"accept.{number}": row.path for number, row in enumerate(acceptances)}
    paths |= {risk.property_name: row.path for risk, row in zip(risks, risk_rows, strict=True)}
    places = dict(zip(paths, table.origin.places([*paths.values()]), strict=True))
    cluster = replace(
        cluster,
        name=table.get("name", str) or cluster.name,
        nodes=tuple(
            replace(node, site=placed.get(node.name) or node.site) for node in cluster.nodes
        ),
        sites=sites,
        links=tuple(links),
        risks=risks,
        objectives=_objectives(table.table("objectives")),
        places={**cluster.places, **places},
    )
    cluster = cluster.with_sites_of_machines(table.place("nodes"))
    cluster = _with_witness(cluster, table.table("witness"))
    cluster = replace(cluster, availabilities=tuple(_availabilities(cluster, table)))
    rates = ((key, table.table("availability").percent(key)) for key in RATES)
    cluster = replace(cluster, fault_rates=tuple((key, p) for key, p in rates if p is not None))
    cluster = replace(cluster, promises=_promises(cluster, table.table("survives"), read))
    cluster = _with_required_properties(cluster, table.table("survives"))
    faults = FaultReader.of(cluster, property_types)
    cluster = replace(cluster, accepted=tuple(_accepted(row, faults) for row in acceptances))
    notes = (*_empty_sites(cluster, table), *_assumptions(cluster, table.place("sites")))
    return cluster, [*_unread_keys(table), *notes]


def _objectives(table: Table) -> Objectives:
    values = replace(table, tolerated=()).only("takeover", "ride_out", "data_loss").values
    places = {key: table.place(key) for key in values}
    limit, ride_out = (
        takeover_seconds(values[key], places[key]) if key in values else None
        for key in ("takeover", "ride_out")
    )
    return Objectives(limit, table.get("data_loss", bool) is not False, places, ride_out)


def _availabilities(cluster: Cluster, table: Table) -> Iterator[Availability]:
    """Yield the availability figures, once the rows' other keys have been validated."""
    kinds = {f"{of.value}s": of for of in Failing if of is not Failing.WITNESS}
    usual = table.table("availability").only(*kinds, *RATES)
    for key, of in kinds.items():
        if (percent := usual.percent(key)) is not None:
            yield Availability(of, percent)
        for index, values in enumerate(table.get(key, list) or ()):
            if isinstance(values, dict):
                row = Table(values, table.origin, (*table.path, key, index))
                if (percent := row.percent("availability")) is not None:
                    name = row.name("name", cluster.names, key) if of is Failing.NODE else None
                    yield Availability(of, percent, name or row.text("name"))
    if (percent := table.table("witness").percent("availability")) is not None:
        yield Availability(Failing.WITNESS, percent)


def _accepted(row: Table, faults: FaultReader) -> Accepted:
    if "note" in row.values:
        for key in (key for key in ("claim", "property", "group", "fault") if key in row.values):
            spelled = row.origin.spellings.get((*row.path, key), key)
            reason = f"an [[accept]] entry cannot combine note with {spelled}; use separate entries"
            raise InputError(reason, row.place("note"))
        return Accepted("", row.text("reason"), note=row.text("note"), lines=row.fingerprints())
    if "lines" in row.values:
        raise InputError(LINES_NEED_NOTE, row.place("lines"))
    if {"claim", "property"} <= row.values.keys():
        raise InputError(BOTH_NAMES, row.place("property"))
    name = row.text("claim" if "claim" in row.values else "property")
    step = row.get("fault", str)
    try:
        fault = None if step is None else faults.read(step, name)
    except StepError as error:
        raise InputError(str(error), row.place("fault")) from None
    return Accepted(name, row.text("reason"), row.get("group", str) or "", fault=fault)


def _with_witness[C: Cluster](cluster: C, table: Table) -> C:
    if not table.only("name", "site", "on_node", "reached_by").values:
        return cluster
    if cluster.witness is None:
        reason = f"this cluster has no {cluster.witness_name}; remove [witness]"
        raise InputError(reason, table.place())
    has_paths = "reached_by" in table.values
    witness = replace(
        cluster.witness,
        site=table.name("site", [site.name for site in cluster.sites], "sites"),
        on_node=table.name("on_node", cluster.names, "nodes") or cluster.witness.on_node,
        reached_by=table.names("reached_by", cluster.names, "nodes") if has_paths else None,
    )
    cluster = cluster.with_witness(witness)
    if witness.site not in {None, cluster.witness_site}:
        reason = (
            f"the node that runs the {cluster.witness_name} is not in this site; correct or "
            "remove the site"
        )
        raise InputError(reason, table.place("site"))
    return cluster


def _times(survives: Table, fault: str) -> int | None:
    times = survives.get(fault, int)
    if times is not None and not 0 <= times <= MOST_FAULTS:
        raise InputError(f"this is out of range; use 0 to {MOST_FAULTS}", survives.place(fault))
    return times


def _partial_promises(cluster: Cluster, survives: Table) -> Promises:
    """Read the requirements about partial faults, and reject those that nothing would check."""
    known = cluster.partial_properties
    counts = {f: times for f in PARTIAL_PROMISES if (times := _times(survives, f)) is not None}
    unchecked = [f for f, times in counts.items() if times and f"survives-{f}" not in known]
    for key in unchecked:
        reason = f"quorate cannot check this requirement for this cluster; remove {key}"
        raise InputError(reason, survives.place(key))
    return Promises(partial=tuple(counts.items()))


def _with_required_properties[C: Cluster](cluster: C, survives: Table) -> C:
    """Read the names in `properties`, which the family validates once it can list its claims."""
    places = {}
    for index, name in enumerate(survives.get("properties", list) or ()):
        place = survives.place("properties", index)
        if not isinstance(name, str):
            raise InputError("write text here", place)
        places[name.casefold() if name.casefold() in cluster.partial_properties else name] = place
    return replace(
        cluster,
        promises=replace(cluster.promises, properties=tuple(sorted(places))),
        places={**cluster.places, **{f"property.{name}": at for name, at in places.items()}},
    )


def _promises[C: Cluster](
    cluster: C, survives: Table, read: Callable[[Sequence[str], C], object]
) -> Promises:
    survives.only(
        *DEFAULT_PROMISES, "in_order", "any_two", "what_if", *PARTIAL_PROMISES, "properties"
    )
    promises = replace(_partial_promises(cluster, survives), any_two=survives.get("any_two", bool))
    for fault in DEFAULT_PROMISES:
        if (times := _times(survives, fault)) is not None:
            promises = promises.with_times(fault, times)
    in_order: list[Any] = []
    for row in survives.rows("in_order", "faults"):
        in_order.append(row.names("faults", FAULTS, "faults that are modelled"))
        if not 1 <= len(in_order[-1]) <= MOST_FAULTS:
            raise InputError(f"name 1 to {MOST_FAULTS} faults, in order", row.place("faults"))
    what_if = []
    for row in survives.rows("what_if", "name", "steps"):
        steps: Sequence[Any] = row.get("steps", list) or ()
        if not steps or not all(isinstance(step, str) for step in steps):
            raise InputError('write the steps as strings, such as "crash A"', row.place("steps"))
        try:
            read(steps, cluster)
        except StepError as error:
            reason = why_not_required(steps, error)
            raise InputError(reason, row.place("steps", error.index)) from None
        what_if.append((row.text("name"), tuple(steps)))
    return replace(promises, in_order=tuple(dict.fromkeys(in_order)), what_if=tuple(what_if))


def _unread_keys(table: Table) -> Iterator[Note]:
    """Warn about the keys that earlier releases accepted although nothing reads them."""
    survives = table.table("survives")
    lists = (survives.rows("in_order", "faults"), survives.rows("what_if", "name", "steps"))
    for row in (survives, *chain(*lists)):
        if "availability" in row.values:
            text = (
                "quorate check cannot require an availability; remove this key, and get an "
                "estimate from quorate availability"
            )
            yield Note(
                NoteKind.WARNING, row.place("availability"), text, id="unchecked-requirement"
            )
    for row in (table.table("availability"), *table.rows("accept", *_ACCEPT_KEYS)):
        if "availability" in row.values:
            text = (
                "this key is ignored; remove it, or move it to a node, site, link, failure domain "
                "or witness"
            )
            yield Note(NoteKind.WARNING, row.place("availability"), text, id="unread-key")
    if "name" in table.table("witness").values:
        text = "this key is ignored, because only a Windows witness has a name; remove it"
        yield Note(NoteKind.WARNING, table.place("witness", "name"), text, id="unread-key")


def _empty_sites(cluster: Cluster, table: Table) -> Iterator[Note]:
    for row in table.rows("sites", "name", "manual_failover"):
        if (name := row.text("name")) not in cluster.occupied_sites:
            text = f"the site {written(name)} is empty; set site = ... on its nodes, or remove it"
            yield Note(NoteKind.WARNING, row.place(), text, id="empty-site", subjects=(name,))


def _assumptions(cluster: Cluster, place: Place) -> Iterator[Note]:
    unplaced = [written(node.name) for node in cluster.nodes if node.site is None]
    if cluster.witness and cluster.witness_site is None:
        unplaced.append(f"the {cluster.witness_name}")
    if cluster.sites and unplaced:
        what = (
            "these components have no site, and are assumed to survive every site failure: "
            f"{enumerated(unplaced)}"
        )
        yield Note(NoteKind.ASSUMED, place, what, id="no-site")
