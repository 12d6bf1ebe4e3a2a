"""Reads a supplement: a small file, with keys of the native format, that adds what an export does
not contain.

It can add values but not change them. If both files say the same thing, that is an error, so that
neither silently wins.
"""

import pathlib
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from quorate.errors import InputError, Place
from quorate.families.kit.names import rejected
from quorate.families.kit.origin import Origin
from quorate.families.kit.toml import parse_toml
from quorate.families.windows.readers.checked import Table, unknown_key, wrong_shape
from quorate.families.windows.readers.key import Key, KeyPath, RefusedKeyError, Shape
from quorate.families.windows.readers.keys import KEY_NAMES, keys_in
from quorate.families.windows.readers.spellings import normalise
from quorate.files.folder import read_text
from quorate.files.source import shown


@dataclass(frozen=True)
class Supplement:
    """A parsed file, and where things are in it."""

    document: Table
    origin: Origin

    def added(
        self, table: Table, places: Mapping[KeyPath, Place]
    ) -> tuple[Table, dict[KeyPath, Place]]:
        """The document `table` with this added to it, and the places of the additions. `places` are
        those of everything in `table`. Raises `InputError` for what cannot be added."""
        merger = _Merger(places)
        try:
            merged = merger.table(self.document, table, "", (), ())
        except RefusedKeyError as error:
            reason = self.origin.respelled(error.reason, error.path)
            raise InputError(reason, self.origin.place(error.path)) from None
        added_places = self.origin.places(list(merger.moved.values()))
        return merged, dict(zip(merger.moved, added_places, strict=True))

    def value(self, *path: str) -> object:
        """The value of a key, which is not checked yet; None if it is absent."""
        value: object = self.document
        for name in path:
            value = value.get(name) if isinstance(value, dict) else None
        return value

    def mentions(self, *words: str) -> bool:
        """Whether one of the words is a key or a value anywhere in the file."""
        pending: list[object] = [self.document]
        while pending:
            value = pending.pop()
            if isinstance(value, dict):
                pending += [*value, *value.values()]
            elif isinstance(value, list):
                pending += value
            elif value in words:
                return True
        return False

    def names(self, table: str) -> list[str]:
        """Return the names of the rows in an array of tables, as they are written."""
        rows = self.value(table)
        return [*map(_name, rows)] if isinstance(rows, list) else []

    def rows_with(self, table: str, key: str) -> frozenset[str]:
        """The case-folded names of the rows in an array of tables that give this key."""
        return _names_with(_tables(self.value(table)), key)

    def texts_by_name(self, table: str, key: str) -> Mapping[str, str]:
        """The value of this key in each row that gives it, by the row's case-folded name."""
        rows = _tables(self.value(table))
        return {_name(row).casefold(): str(row[key]) for row in rows if key in row}

    def names_in_group(self, group: str, key: str) -> frozenset[str]:
        """The case-folded names that a group lists under this key."""
        return self.names_in("groups", group, key)

    def names_in(self, table: str, entry: str, key: str) -> frozenset[str]:
        """The case-folded names that the named entry of a table lists under this key."""
        rows = (r for r in _tables(self.value(table)) if _name(r).casefold() == entry.casefold())
        lists = (row[key] for row in rows if isinstance(row.get(key), list))
        return frozenset(_name(name).casefold() for names in lists for name in names)

    def resources_with(self, key: str) -> frozenset[str]:
        """The names of the resources in any group that set this key, like `rows_with`."""
        groups = _tables(self.value("groups"))
        return _names_with([*_tables(group.get("resources")) for group in groups], key)


NO_SUPPLEMENT = Supplement({}, Origin(""))


def read_supplement(path: pathlib.Path) -> Supplement:
    """Read a settings file (--with). Raises `InputError` if the file is not valid TOML."""
    source, text = shown(path), read_text(path)
    document = parse_toml(text, source, KEY_NAMES)
    return Supplement(document, normalise(document, Origin(source, text)))


class _Merger:
    """Adds one document to another. `moved` has the path in the supplement for each added path of
    the whole."""

    def __init__(self, places: Mapping[KeyPath, Place]) -> None:
        self.places = places
        self.moved: dict[KeyPath, KeyPath] = {}

    def table(
        self, addition: Table, exported: Table, table: str, to: KeyPath, of: KeyPath
    ) -> Table:
        """The table `exported` with `addition` added. `to` is its path in the whole, `of` that in
        the supplement."""
        keys, result = keys_in(table), dict(exported)
        for name, value in addition.items():
            if name not in keys:
                raise unknown_key(name, table, of)
            result[name] = self._value(
                value, result.get(name), keys[name], (*to, name), (*of, name)
            )
        return result

    def _value(self, addition: Any, exported: Any, key: Key, to: KeyPath, of: KeyPath) -> Any:
        match key.shape:
            case Shape.TABLE:
                if not isinstance(addition, dict):
                    raise wrong_shape(key.shape.value, addition, key, of)
                if to in self.places and exported is None:
                    self._refuse_given_twice(to, of)
                self.moved.setdefault(to, of)
                return self.table(addition, exported or {}, key.path, to, of)
            case Shape.TABLES if "name" in keys_in(f"{key.path}[]"):
                if not isinstance(addition, list):
                    raise wrong_shape(key.shape.value, addition, key, of)
                return self._rows(addition, exported, key, to, of)
            case Shape.TEXTS if exported and to not in self.places and isinstance(addition, list):
                return self._names(addition, exported, to, of)
            case _:
                if to in self.places:
                    self._refuse_given_twice(to, of)
                self.moved[to] = of
                return addition

    def _rows(
        self, addition: list[Any], exported: list[Any] | None, key: Key, to: KeyPath, of: KeyPath
    ) -> list[Any]:
        """Rows are matched by name. New rows are possible only for what exports do not list
        completely: sites, and where data is."""
        rows = list(exported or ())
        where = {_name(row).casefold(): place for place, row in enumerate(rows)}
        complete = bool(rows) and key.path not in {"sites", "storage", "virtual_disks"}
        for place, row in enumerate(addition):
            name, here = _name(row), (*of, place)
            if name.casefold() not in where:
                if complete:
                    raise RefusedKeyError(here, _unknown_row(name, key))
                where[name.casefold()] = len(rows)
                self.moved[*to, len(rows)] = here
                rows.append(row)
                continue
            at = where[name.casefold()]
            if isinstance(row, dict):
                known = rows[at] if isinstance(rows[at], dict) else {"name": rows[at]}
                rest = {key: value for key, value in row.items() if key != "name"}
                rows[at] = self.table(rest, known, f"{key.path}[]", (*to, at), here)
        return rows

    def _names(self, addition: list[Any], texts: list[str], to: KeyPath, of: KeyPath) -> list[Any]:
        """Adds names to a list in which the export names each thing separately, such as shared
        volumes."""
        known = {name.casefold() for name in texts}
        names = list[Any](texts)
        for place, name in enumerate(addition):
            if not isinstance(name, str) or name.casefold() not in known:
                self.moved[*to, len(names)] = (*of, place)
                names.append(name)
        return names

    def _refuse_given_twice(self, to: KeyPath, of: KeyPath) -> None:
        reason = f"the export already sets this value, at {self.places[to]}"
        if to in {("witness", "kind"), ("witness", "name")}:
            reason += ", and a cluster has only one witness"
        raise RefusedKeyError(of, f"{reason}; remove it here")


def _tables(value: Any) -> list[Table]:
    return [row for row in value if isinstance(row, dict)] if isinstance(value, list) else []


def _names_with(rows: list[Table], key: str) -> frozenset[str]:
    return frozenset(_name(row).casefold() for row in rows if key in row)


def _name(row: Any) -> str:
    name = row.get("name") if isinstance(row, dict) else row
    return name if isinstance(name, str) else ""


def _unknown_row(name: str, key: Key) -> str:
    if not name:
        return "this entry has no name; set name to the exported object that it describes"
    what = "roles" if key.path == "groups" else key.name
    return (
        f"{rejected(name)} is not one of the {what} of the export; a settings file (--with) "
        "cannot add others"
    )
