"""Reads what `patronictl list` prints: a table, JSON or TSV."""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace

from quorate.errors import InputError, Place
from quorate.families.deployment.reading import Text
from quorate.families.deployment.values import Value, from_yaml, lines_of, table_rows
from quorate.families.patroni.readers.setups import parsed
from quorate.families.patroni.settings import LOCAL

_ROLES = {"Leader", "Standby Leader", "Sync Standby", "Quorum Standby", "Replica", ""}
_LAGS = ("Lag in MB", "Lag", "Receive Lag")


@dataclass(frozen=True)
class Row:
    """One member's row in patronictl list. `lag` is in MiB."""

    name: str
    address: str
    role: str
    runs: bool
    lag: int
    tags: Value
    place: Place

    @property
    def is_standby(self) -> bool:
        return self.role in {"Sync Standby", "Quorum Standby"}


@dataclass(frozen=True)
class Status:
    scope: str
    rows: tuple[Row, ...]
    is_paused: bool
    place: Place


def read_status(file: Text) -> Status:
    rows, scopes = [], set(re.findall(r"[Cc]luster: (\S+)", file.text))
    entries = [*_entries(file)]
    timelines = {row["TL"].text for row in entries if row["Role"].text == "Leader"}
    # Older versions call a replica that streams running too.
    tells_streaming = any(row["Receive LSN"] or row["State"].text == "streaming" for row in entries)
    for row in entries:
        if not (row["Member"].text and row["State"] and row["Role"].text in _ROLES):
            raise InputError(
                "this is not a complete row of patronictl list; save the output again", row.place
            )
        scopes |= {row["Cluster"].text} - {""}
        lags = [int(row[key].text) for key in _LAGS if re.fullmatch("[0-9]{1,12}", row[key].text)]
        is_stuck = timelines - {row["TL"].text} or any(row[key].text == "unknown" for key in _LAGS)
        is_stuck = is_stuck or (tells_streaming and "Leader" not in row["Role"].text)
        runs = row["State"].text == "streaming" or (row["State"].text == "running" and not is_stuck)
        # A replica that catches up may be on an earlier timeline, but never on a later one.
        runs &= not any(_is_later(row["TL"].text, own) for own in timelines)
        name, address, role = (row[key].text for key in ("Member", "Host", "Role"))
        name = name.strip().removeprefix("+ ")  # As patronictl topology prints it.
        rows.append(
            Row(name, address, role, runs, min(lags, default=0), _tags(row["Tags"]), row.place)
        )
    leaders = [row for row in rows if row.role == "Leader"]
    if not rows or leaders[1:] or len(scopes) > 1 or len({row.name for row in rows}) < len(rows):
        raise InputError(
            "this output does not list exactly one cluster; save patronictl list again", file.source
        )
    is_paused = "Maintenance mode: on" in file.text
    return Status(min(scopes, default=""), tuple(rows), is_paused, Place(file.source))


def _is_later(timeline: str, other: str) -> bool:
    are_numbers = all(re.fullmatch("[0-9]{1,12}", text) for text in (timeline, other))
    return are_numbers and int(timeline) > int(other)


def _tags(cell: Value) -> Value:
    if isinstance(cell.data, str):
        cell = from_yaml("\n" * ((cell.place.line or 1) - 1) + cell.text, cell.place.source)
    return parsed(LOCAL, cell, "tags")


def _entries(file: Text) -> Iterator[Value]:
    if file.text.lstrip().startswith("["):
        yield from from_yaml(file.text, file.source).items
        return
    lines = lines_of(file.text, file.source)
    (header, _), *rows = table_rows(file.text, file.source) or [
        (x.text.split("\t"), x.place) for x in lines
    ]
    entries: list[dict[str, Value]] = []
    for cells, place in rows:
        # Of two columns called Lag, the first is what was received, which counts in a race.
        pairs = reversed([*zip(header, cells, strict=False)])
        entry = {title: Value(cell, place) for title, cell in pairs}
        if cells[:1] != [""] or not entries:
            entries.append(entry)
        elif "Tags" in entry:
            tags = entries[-1]["Tags"]
            entries[-1]["Tags"] = replace(tags, data=f"{tags.text}\n{entry['Tags'].text}")
    for entry in filter(None, entries):
        yield Value(entry, next(iter(entry.values())).place)
