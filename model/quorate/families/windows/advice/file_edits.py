"""A changed cluster as a change of the user's own file, and what `check` would say about it."""

import re
from collections.abc import Callable, Mapping, MutableMapping, Sequence
from pathlib import Path
from typing import Any

import tomlkit
from tomlkit.exceptions import TOMLKitError
from tomlkit.items import AoT, InlineTable

from quorate.checker.comparison import changed_lines
from quorate.checker.notes import Note, NoteKind
from quorate.errors import InputError
from quorate.families.windows.config import Dependency, is_moved, name_pattern
from quorate.families.windows.config.replicas import primary_instance
from quorate.families.windows.quotable import QUOTABLE
from quorate.families.windows.readers import Imported, document, parse_native, read_document
from quorate.families.windows.readers.group_keys import REQUIRED_SECONDARIES
from quorate.families.windows.readers.hosted_witness import runs_with_cluster
from quorate.families.windows.readers.spellings import ALIASES
from quorate.families.windows.readers.toml_writer import on_one_line
from quorate.families.windows.readers.wait_keys import write_wait_keys
from quorate.families.windows.readers.writing import comparable_text
from quorate.files.folder import peek, read_text
from quorate.report.excerpts import Vocabulary
from quorate.report.patches import quotable_diff

NEW_SUPPLEMENT = "supplement.toml"

_STRING_OR_COMMENT = re.compile(
    r"""(?P<string>"(?:[^"\\\n]|\\.)*"|'[^'\n]*')|(?<![ \t])[ \t]*#.*"""
)

_ROWS = frozenset(
    {"nodes", "sites", "groups", "resources", "storage", "risks", "links", "virtual_disks"}
)
"""Arrays whose rows are known by their names."""

_IMPLIED = frozenset({"possible_owners", "reached_by", "kind", "on_node"})
"""Keys whose values follow from others if a file leaves them out."""

_NOT_EXPORTED: Mapping[str, Any] = {
    "sites": {"manual_failover": True},
    "witness": {"site": True, "on_node": True, "reached_by": True},
    "storage": {"reached_by": True, "sites": True, "replication": True},
    "groups": {
        "automatic_failover_set": True,
        "hosted_by": True,
        "stateless": True,
        "resources": {"writes_to": True},
    },
    "risks": True,
}
"""The keys that decisions change and that only a supplement can give."""


def doubts_of(imported: Imported) -> list[Note]:
    """What `check` warns about, whatever format the cluster was read from."""
    try:
        values = document(
            imported.cluster, imported.requirements, imported.unmodelled, imported.exposure
        )
        notes = read_document(values, imported.origin.source).notes
    except InputError as error:
        place, keys = imported.origin.place(()), (error.where,)
        return [Note(NoteKind.WARNING, place, error.reason, id="invalid-change", subjects=keys)]
    return [note for note in notes if note.kind in {NoteKind.WARNING, NoteKind.DOUBTFUL}]


def has_new_doubts(before: Sequence[Note], after: Sequence[Note]) -> bool:
    """Whether a note has a new id, or subjects that no earlier note with its id covers."""
    return not all(
        any(new.id == old.id and {*new.subjects} <= {*old.subjects} for old in before)
        for new in after
    )


def file_diff(before: Imported, after: Imported) -> tuple[str, str]:
    """The changed lines, and the unified diff, of the cluster file, or of the supplement of an
    export. Neither has a comment or an unknown word, so there is no diff if a changed line has one.
    If the file cannot be edited or quoted, the lines are those that `convert` writes."""
    try:
        path, text, edited = edited_file(before, after)
    except InputError, TOMLKitError:
        path = text = edited = ""
    # Reports already print the free text of the entries that a fix removes.
    kept = (*after.acceptances, *after.unmodelled)
    removed = [entry for entry in (*before.acceptances, *before.unmodelled) if entry not in kept]
    known = Vocabulary.of_values(QUOTABLE, f"{spelled_out(before)} {spelled_out(after)} {removed}")

    def may_show(line: str) -> bool:
        return _without_comments(line) == line and known.covers(line)

    old, new = (_without_comments(side).expandtabs(4) for side in (text, edited))
    lines = changed_lines(old, new).splitlines()
    lines = [line for line in lines if line[0] != " " or known.covers(line[1:])]
    if not (path and all(known.covers(line[1:]) for line in lines)):
        return changed_lines(comparable_text(before), comparable_text(after)), ""
    return "\n".join(lines), quotable_diff(path, text, edited, may_show)


def _without_comments(text: str) -> str:
    return _STRING_OR_COMMENT.sub(r"\g<string>", text)


def edited_file(before: Imported, after: Imported) -> tuple[str, str, str]:
    """Return the path of the user's file, and its text before and after, with all comments.

    Raises `InputError` or `TOMLKitError` if no edit makes it read as `after`, as with old keys.
    """
    old, new, text = spelled_out(before), spelled_out(after), before.origin.text
    has_new_witness = is_moved(before.cluster.witness, after.cluster.witness)
    repaired = {n for n, entry in enumerate(before.acceptances) if entry not in after.acceptances}

    def obsolete(key: str, index: int, row: Mapping[str, Any]) -> bool:
        if key == "accept":
            return index in repaired
        return has_new_witness and runs_with_cluster(row["setting"])

    if text is None:
        path, text = before.beside or NEW_SUPPLEMENT, ""
        if before.beside is not None and Path(path).is_file():
            text = read_text(Path(path))
        keys, settings = dict(_NOT_EXPORTED), tomlkit.parse(text)
        if "nodes" in settings:
            keys["nodes"] = {"site": True}
        groups = settings.get(_spelling("groups", settings), ())
        if any({"replicas", "hosted_by"} & {*row} for row in groups):
            keys["groups"] = {**keys["groups"], "replicas": True, REQUIRED_SECONDARIES: True}
        edited = _edited(text, _only(old, keys), _only(new, keys), obsolete)
    else:
        path = before.origin.source
        edited = _edited(text, old, new, obsolete)
        if spelled_out(parse_native(edited, path)) != new:
            raise InputError("the edited file describes a different cluster")
    if "\r" in text or b"\r" in peek(Path(path)).content:
        text, edited = (re.sub(r"\r?\n", "\r\n", one) for one in (text, edited))
    return path, text, edited


def spelled_out(imported: Imported) -> dict[str, Any]:
    """The document of the cluster, also with values that a file may or may not spell out."""
    cluster = imported.cluster
    values = document(cluster, imported.requirements, (), imported.exposure)
    if (witness := cluster.witness) is not None:
        values["witness"] |= {"kind": witness.kind.value, "reached_by": [*witness.reached_by]}
        values["witness"] |= {"on_node": witness.on_node} if witness.on_node else {}
        values["witness"] |= {"site": site} if (site := cluster.site_of_witness) else {}
    for index, row in enumerate(cluster.storage):
        values["storage"][index] = _row(values["storage"][index]) | {
            "reached_by": cluster.with_standbys(row.name, row.reached_by)
        }
    for group, written in zip(cluster.groups, values.get("groups", ()), strict=True):
        rows = written["resources"] = [*map(_row, written["resources"])]
        if primary_instance(cluster.groups, group):
            continue  # Its owners follow from those of the instance.
        for resource, values_of in zip(group.resources, rows, strict=True):
            owners = resource.possible_owners or cluster.node_names
            values_of["possible_owners"] = cluster.with_standbys(resource.name, owners)
    values.setdefault("failover", {})["enforced_anti_affinity"] = cluster.enforced_anti_affinity
    write_wait_keys(values, imported.timers, imported.objectives)
    return values


def _only(value: Any, keys: Any) -> Any:
    if keys is True:
        return value
    if isinstance(value, list):
        return [{"name": _row(row)["name"], **_only(_row(row), keys)} for row in value]
    return {key: _only(value[key], keys[key]) for key in keys if key in value}


def _edited(text: str, old: Any, new: Any, obsolete: Callable[[str, int, Any], bool]) -> str:
    file = tomlkit.parse(text)
    _update(file, old, new, top=True)
    for key in ("unmodelled", "accept"):
        rows = file.get(key, [])
        for index in reversed(range(len(rows))):
            if obsolete(key, index, rows[index]):
                del rows[index]
                if not rows:
                    del file[key]
    return tomlkit.dumps(file)


def _update(
    table: MutableMapping[str, Any],
    old: Mapping[str, Any],
    new: Mapping[str, Any],
    *,
    top: bool = False,
) -> None:
    """Makes in `table` the changes from `old` to `new`, and no others."""
    for key in {**old, **new}:
        if old.get(key) == new.get(key):
            continue
        spelled = _spelling(key, table)
        if key not in new:
            table.pop(spelled, None)
        elif key in _ROWS and (top or key == "resources"):
            rows = table.get(spelled, tomlkit.aot())
            _update_rows(rows, old.get(key, ()), new[key])
            if spelled not in table and rows:
                table[spelled] = rows
        elif key == "replicas":
            _update_replicas(table, old.get(key, ()), new[key])
        elif isinstance(new[key], dict):
            inner = table.get(spelled, tomlkit.table())
            _update(inner, old.get(key, {}), new[key])
            if spelled not in table and inner:
                table[spelled] = inner
        elif key == "depends_on" and isinstance(table.get(key), list):
            names = name_pattern().findall(new[key])
            needs_all = str(Dependency(tuple((name,) for name in names))) == new[key]
            table[key] = _item(names if needs_all else new[key])
        elif spelled in table or key not in _IMPLIED or _has_fewer_owners(key, old, new):
            table[spelled] = _item(new[key])


def _spelling(key: str, table: Mapping[str, Any]) -> str:
    """The name under which a table of the user's file gives the key."""
    aliases = (alias for path, alias in ALIASES.items() if path.rpartition(".")[2] == key)
    return next((alias for alias in aliases if alias in table), key)


def _update_replicas(
    group: MutableMapping[str, Any], old: Sequence[Any], new: Sequence[Any]
) -> None:
    """Rewrite only the rows that change, so that the others keep their layout and comments."""
    for short_form in ("hosted_by", "automatic_failover_set"):
        group.pop(short_form, None)
    if "replicas" not in group:
        group["replicas"] = _item(new).multiline(multiline=True)
        return
    rows = group["replicas"]
    for index, row in enumerate(new):
        item = tomlkit.item(row) if isinstance(rows, AoT) else _item(row)
        if index >= len(old):
            rows.append(item)
        elif row != old[index]:
            rows[index] = item


def _has_fewer_owners(key: str, old: Mapping[str, Any], new: Mapping[str, Any]) -> bool:
    return key == "possible_owners" and {*new[key]} < {*old.get(key, ())}


def _update_rows(rows: Any, old: Sequence[Any], new: Sequence[Any]) -> None:
    before, after = ({_name(row): _row(row) for row in side} for side in (old, new))
    for index in reversed(range(len(rows))):
        if _name(rows[index]) in before.keys() - after.keys():
            del rows[index]
    places = {_name(row): index for index, row in enumerate(rows)}
    for name, row in after.items():
        if row == before.get(name):
            continue
        place = places.get(name)
        if place is not None and not isinstance(rows[place], str | InlineTable):
            _update(rows[place], before.get(name, {}), row)
            continue
        # tomlkit spaces keys unevenly when it adds them to an inline table, so write it anew.
        table = tomlkit.table()
        table["name"] = _item(row["name"])
        if name not in before and "kind" in row:
            table["kind"] = _item(row["kind"])
        if place is not None and isinstance(rows[place], InlineTable):
            table.update(rows[place].unwrap())
        _update(table, before.get(name, {"name": row["name"]}), row)
        if len(table) == 1 and name in before:
            continue
        values = table.unwrap()
        item = table if isinstance(rows, AoT) else _item(values if len(table) > 1 else row["name"])
        if place is None:
            rows.append(item)
        else:
            rows[place] = item


def _item(value: Any) -> Any:
    return tomlkit.value(on_one_line(value))


def _row(row: Any) -> dict[str, Any]:
    """A name in a list of tables means the table with that name."""
    return {"name": row} if isinstance(row, str) else dict(row)


def _name(row: Any) -> str:
    return str(_row(row).get("name", "")).casefold()
