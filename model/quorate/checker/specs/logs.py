"""Reads and writes logs of programs, as JSON Lines or ITF (docs/protocols/spec-to-code.md)."""

import json
import re
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Any

from quorate.checker.specs.files import MOST_MEMBERS
from quorate.errors import InputError, Place
from quorate.files.decoding import plain
from quorate.files.folder import read_text
from quorate.files.outputs import SEAL_KEY
from quorate.spec.choices import is_pick, parameters_in, picks_in
from quorate.spec.history import HISTORY_TYPE
from quorate.spec.instance import Method, SpecInstance
from quorate.spec.interpreter import Arguments, SpecRun, SpecState, SpecStep
from quorate.spec.language import Each, Sort
from quorate.spec.logged_values import Guess, MemberNamed, from_json, key_of, needs_guess
from quorate.spec.processes import LOCALS
from quorate.spec.types import DictType, SortType, Type
from quorate.spec.values import ACTION, PICKS, named_json, natural
from quorate.text import written

KEYS = ("action", "arguments", "state")
_NAMES_FOR_ARGUMENTS = ("args", "argument", "arguments", "params", "parameters")
START = "init"
"""The action of a first line that describes the start."""


@dataclass(frozen=True)
class Entry:
    """What a line of a log says about a step, or about the start. The keys of `state` are an
    attribute, or an attribute and one of its keys. A value or an argument may be a `Guess`."""

    place: Place
    is_start: bool
    action: Method | None
    arguments: Arguments
    state: Mapping[tuple[Any, ...], Any]


@dataclass(frozen=True)
class Log:
    """A parsed log of steps. `instance` has the members that the log names. `ignored` are keys that
    mean nothing here."""

    instance: SpecInstance
    entries: Sequence[Entry]
    ignored: Sequence[str]


class _Misfit:
    """A program's value outside the spec's type, such as a counter that has passed its bound."""

    def __init__(self, text: str) -> None:
        self._text = text

    def __repr__(self) -> str:
        return self._text


def json_line(step: SpecStep | None = None, state: SpecState | None = None) -> str:
    line: dict[str, Any] = {}
    if step is not None:
        line = {"action": step.action, "arguments": named_json(step.arguments)}
    if state is not None:
        line["state"] = named_json(state)
    return json.dumps(line, ensure_ascii=False) + "\n"


def json_lines(run: SpecRun) -> str:
    return json_line(state=run.initial) + "".join(json_line(s, s.state) for s in run.steps)


def read_reply(line: str, instance: SpecInstance) -> tuple[Mapping[tuple[Any, ...], Any], set[str]]:
    """Read a driver's reply, and return its state and its ignored keys. Raises `InputError`."""
    place, line = Place(""), plain(line).strip()
    record = _parsed(line, place) if line.startswith("{") else {}
    if isinstance(record.get("state"), dict) and record["state"]:
        entry = _entry(instance, instance.member, place, record, first=True, is_reply=True)
        if entry.state:
            return entry.state, record.keys() - set(KEYS)
    raise InputError(
        'this has no state to compare; reply with {"state": {...}} on one line, and log to stderr'
    )


def read_log(path: Path, instance: SpecInstance, asked: Collection[str] = ()) -> Log:
    """Reads a log of steps, or raises `InputError`. `asked` are the sorts whose size the user has
    chosen. The log is read twice: first for member names, then for values."""
    records = list(_records(read_text(path), Place.of(path), instance))
    if not records:
        raise InputError("the log has no steps; write one JSON object per line", Place.of(path))
    names: dict[type[Sort], dict[str, None]] = {sort: {} for sort in instance.sorts}

    def note(sort: type[Sort], name: str) -> Sort:
        names[sort][name] = None
        return sort(0, name)

    def entries(member: MemberNamed) -> list[Entry]:
        return [_entry(instance, member, *record, first=not n) for n, record in enumerate(records)]

    given = {path[0] for entry in entries(note) for path in entry.state if not path[1:]}
    full = [a.type for a in instance.attributes if a.name in given and isinstance(a.start, Each)]
    sizes = {}
    for sort, seen in names.items():
        usual = [member.name for member in instance.members[sort]]
        is_listed = any(isinstance(t, DictType) and t.key == SortType(sort) for t in full)
        if sort.__name__ in asked:
            size = instance.sizes[sort.__name__]
            sizes[sort.__name__] = _filled(sort, [*seen], usual, size, Place.of(path))
        elif seen.keys() <= set(usual) and not (is_listed and seen):
            sizes[sort.__name__] = usual
        else:
            sizes[sort.__name__] = sorted(seen, key=natural)
    named = replace(instance, sizes=sizes)
    if large := [name for name, every in sizes.items() if len(every) > MOST_MEMBERS]:
        reason = f"the log has more than {MOST_MEMBERS} members of {large[0]}; split it"
        raise InputError(reason, Place.of(path))
    members = {(s, m.name): m for s, every in named.members.items() for m in every}
    ignored = sorted({key for _, record in records for key in record} - {*KEYS, SEAL_KEY})
    return Log(named, entries(lambda sort, name: members[sort, name]), ignored)


def _filled(
    sort: type[Sort], names: list[str], usual: list[str], size: object, log: Place
) -> list[str]:
    """The members of a size that was asked for."""
    if set(names) <= set(usual):
        return usual
    if not isinstance(size, int) or size < len(names):
        reason = f"the log has different members of {sort.__name__} ({written(', '.join(names))})"
        raise InputError(f"{reason}; correct --size", log)
    return [*sorted(names, key=natural), *(name for name in usual if name not in names)][:size]


def _parsed(text: str, place: Place) -> Any:
    def unique(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
        if len(dict(pairs)) < len(pairs):
            raise InputError("an object has the same key twice; remove one", place)
        return dict(pairs)

    try:
        return json.loads(text, object_pairs_hook=unique)
    except json.JSONDecodeError as error:
        reason = f"this is not JSON ({error.msg.lower()}); write one JSON object per line"
        if place.source:  # A driver's reply is not in a file.
            reason, place = f"{reason}, or ITF", replace(place, line=place.line or error.lineno)
        raise InputError(reason, place) from None
    except ValueError, RecursionError:
        raise InputError("a value is too long or too deeply nested; shorten it", place) from None


def _records(text: str, file: Place, instance: SpecInstance) -> Iterator[tuple[Place, Any]]:
    if re.match(r"\s*\{", text) and re.search(r'"states"\s*:\s*\[', text) and '"vars"' in text:
        yield from _itf_records(_parsed(text, file), file, instance)
        return
    # Not splitlines, which also splits at characters that JSON allows in a string.
    for number, line in enumerate(re.split(r"\r\n?|\n", text), 1):
        if line.strip():
            place = replace(file, line=number)
            yield place, _object(_parsed(line.strip(), place), place)


def _itf_records(data: Any, file: Place, instance: SpecInstance) -> Iterator[tuple[Place, Any]]:
    if not isinstance(data.get("states"), list):
        raise InputError('an ITF file needs a top-level list "states"; add it', file)
    parameters = {action.name: dict(action.parameters) for action in instance.actions}
    for number, item in enumerate(data["states"]):
        place = replace(file, key=f"states[{number}]")
        state = dict(_object(item, place))
        state.pop("#meta", None)
        action, picks = state.pop(ACTION, None), _object(state.pop(PICKS, {}), place)
        arguments = {
            name: pick.get("value")
            for name, pick in picks.items()
            if is_pick(name) or name in parameters.get(str(action), ())
            if _object(pick, place).get("tag") == "Some"
        }
        step = {"action": action, "arguments": arguments} if number else {}
        yield place, {**step, "state": state}


def _object(data: Any, place: Place) -> dict[str, Any]:
    if not isinstance(data, dict):
        raise InputError('this is not a JSON object; write one, such as {"action": "vote"}', place)
    return data


def _ignored_items(record: Mapping[str, Any]) -> Iterator[tuple[tuple[str, ...], str, Any]]:
    """Each key outside `KEYS`, at any depth, with the keys that lead to it and its object."""
    ignored = {key: data for key, data in record.items() if key not in KEYS}
    pending: list[tuple[tuple[str, ...], Any]] = [((), ignored)]
    while pending:
        parents, container = pending.pop()
        if isinstance(container, dict):
            for key, data in container.items():
                yield parents, key, container
                outer, _, inner = key.partition(".")  # Loggers flatten objects, as in "data.node".
                pending.append(((*parents, outer), {inner: data} if inner else data))
        elif isinstance(container, list):
            pending += [(parents, item) for item in container]
        elif isinstance(container, str) and container.startswith("{"):
            with suppress(ValueError, RecursionError):
                pending.append((parents, json.loads(container)))


def _may_be(data: Any, type_: Type) -> bool:
    """Whether a value fits a type, or is a number or truth value that was logged as text."""
    with suppress(ValueError):
        from_json(data, type_, lambda _, name: name)
        return True
    return isinstance(data, str) and (data.isdecimal() or data.casefold() in {"true", "false"})


def _is_other_state(data: Any, attributes: Collection[str], observed: Mapping[str, Any]) -> bool:
    """Whether an object has only attributes as keys, and contradicts the line's own state."""
    is_state = isinstance(data, dict) and all(key.partition("[")[0] in attributes for key in data)
    return is_state and any(observed.get(key, value) != value for key, value in data.items())


def _remedy(record: Mapping[str, Any], parents: Sequence[str], proper_key: str) -> str:
    if len(parents) == 1 and isinstance(record.get(parents[0]), dict) and proper_key not in record:
        return f'rename "{written(parents[0])}" to "{proper_key}"'
    return f'move it into "{proper_key}"'


def _misplaced_keys(
    record: Mapping[str, Any],
    parameters: Mapping[str, Type],
    attributes: Mapping[str, Type],
    actions: Collection[str],
) -> Iterator[tuple[str, str]]:
    """Yield each ignored key that has data about the step, with a remedy.

    What a line omits is searched for, so a wrong log might pass if such a key were ignored.
    """
    given, observed = record.get("arguments", {}), record.get("state", {})
    types = {**attributes, **parameters}
    spellings = {name.casefold(): name for name in types}
    for parents, spelled, container in _ignored_items(record):
        key, data = spellings.get(spelled.casefold(), spelled), container[spelled]
        is_mixed = not all(other.casefold() in spellings for other in container)
        if parents and is_mixed and key in types and not _may_be(data, types[key]):
            continue  # This is a logger's own key, as in "build": {"commit": "a1b2", "tag": "v1"}.
        path, attribute = ".".join((*parents, spelled)), key.partition("[")[0]
        if (key in parameters or is_pick(key)) and key not in given:
            yield path, _remedy(record, parents, "arguments")
        elif attribute in attributes and key not in observed and attribute not in observed:
            yield path, _remedy(record, parents, "state")
        elif isinstance(data, str) and data in actions:
            yield path, 'make it the line\'s "action"'
        elif _is_other_state(data, attributes, observed):
            yield path, 'put the state after the step into "state" alone'
        elif not parents and key.lower() in _NAMES_FOR_ARGUMENTS:
            yield path, 'rename it to "arguments"'  # Its values may be a list, which has no names.


def _entry(
    instance: SpecInstance,
    member: MemberNamed,
    place: Place,
    record: Any,
    *,
    first: bool,
    is_reply: bool = False,
) -> Entry:
    def at(key: str) -> Place:
        return replace(place, key=".".join(filter(None, (place.key, written(key)))))

    def known(name: Any, options: Mapping[str, Any], what: str, key: str) -> Any:
        if not isinstance(name, str) or name not in options:
            remedy = f"use one of {', '.join(options)}" if options else "remove it"
            raise InputError(f"{written(repr(name))} is not a known {what}; {remedy}", at(key))
        return options[name]

    def read_value(data: Any, type_: Type, member: MemberNamed) -> Any:
        found = from_json(data, type_, member, strict=is_reply)
        return Guess(found) if needs_guess(type_) else found

    def value(data: Any, type_: Type, key: str, read: Any = read_value) -> Any:
        try:
            return read(data, type_, member)
        except ValueError as error:
            if is_reply and read is read_value:
                return _Misfit(f"{written(json.dumps(data))} ({error})")
            reason = f"{written(json.dumps(data))} does not fit the spec; {error}"
            raise InputError(reason, at(key)) from None

    actions = {action.name: action for action in instance.actions}
    attributes = {attribute.name: attribute.type for attribute in instance.attributes}
    name = record.get("action")
    is_start = first and (name is None or (name == START and START not in actions))
    action = None if name is None or is_start else known(name, actions, "action", "action")
    parameters = dict(action.parameters) if action else {}
    given, observed = (_object(record.get(key, {}), at(key)) for key in KEYS[1:])
    missing_actions = actions if name is None and not is_reply else ()
    for key, remedy in _misplaced_keys(record, parameters, attributes, missing_actions):
        reason = f"this key would be ignored; {remedy}, or remove it if it means something else"
        raise InputError(reason, at(key))
    if name is None and (given or not observed):
        raise InputError('the line names no "action"; add it, or give only the "state"', place)
    arguments = {
        key: value(data, known(key, parameters, f"parameter of {name}", "arguments"), key)
        for key, data in parameters_in(given).items()
    }
    arguments |= picks_in(given)  # Picks have no declared types, so they are compared as JSON.
    state: dict[tuple[Any, ...], Any] = {}
    for key, data in observed.items():
        attribute, _, index = key.removesuffix("]").partition("[")
        type_ = known(attribute, attributes, "attribute", "state")
        if attribute.endswith(LOCALS) or type_ == HISTORY_TYPE:
            continue  # They have no types by which to read them.
        if not index:
            state[(attribute,)] = value(data, type_, key)
        elif isinstance(type_, DictType):
            state[attribute, value(index, type_.key, key, key_of)] = value(data, type_.value, key)
        else:
            raise InputError(f"{attribute} is not a dict[K, V]; give its whole value", at(key))
    return Entry(place, is_start, action, arguments, state)
