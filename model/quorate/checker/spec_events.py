"""Finds who acts in each step of a run of a spec, and which messages the step depends on.

A message is a record in a set. Nothing here affects a verdict; it only arranges pictures.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from quorate.system.spec.debugger import states_of
from quorate.system.spec.instance import SpecInstance
from quorate.system.spec.interpreter import Interpreter, SpecError, SpecRun, SpecState, SpecStep
from quorate.system.spec.language import OrderedSort, Sort
from quorate.system.spec.types import DictType, RecordType, SortType, parts
from quorate.system.spec.values import Change, changes, fields, is_record, ordered, shown

SENDERS, RECEIVERS = ("sender", "src", "source"), ("receiver", "dst", "target")


@dataclass(frozen=True)
class Event:
    """`received` has, for each message that the step takes as an argument, removes or needs, the
    number of the step that last added it."""

    lane: str
    changes: Sequence[Change]
    received: dict[Any, int]


def events(instance: SpecInstance, run: SpecRun) -> list[Event]:
    states = states_of(run)
    changed = [changes(state, step.state) for state, step in zip(states, run.steps, strict=False)]
    nodes = _node_sorts(instance)
    actors = [_actor(*pair, nodes) for pair in zip(run.steps, changed, strict=True)]
    others = _other_lanes(
        [(s, c) for s, c, a in zip(run.steps, changed, actors, strict=True) if not a]
    )
    added: dict[Any, int] = {}
    result = []
    for index, step in enumerate(run.steps):
        used = _used(instance, states[index], step, changed[index])
        received = {message: added[message] for message in ordered(used) if message in added}
        result.append(Event(actors[index] or others[step.action], changed[index], received))
        added |= {item: index + 1 for c in changed[index] for item in c.added if is_record(item)}
    return result


def _node_sorts(instance: SpecInstance) -> set[type]:
    """Those that send or receive; without such fields, those that have state of their own."""
    types = [part for attribute in instance.attributes for part in parts(attribute.type)]
    ends = [
        end
        for record in types
        if isinstance(record, RecordType)
        for name, type_ in record.fields
        if name in SENDERS + RECEIVERS
        for end in parts(type_)
    ]
    keys = [a.type.key for a in instance.attributes if isinstance(a.type, DictType)]
    owners = {key.sort for key in keys if isinstance(key, SortType)}
    plain = {sort for sort in owners if not issubclass(sort, OrderedSort)}
    return {end.sort for end in ends if isinstance(end, SortType)} | (plain or owners)


def _actor(step: SpecStep, changed: Sequence[Change], nodes: set[type]) -> str:
    def ends(messages: Sequence[Any], names: tuple[str, ...]) -> list[Any]:
        return [v for m in messages if is_record(m) for n, v in fields(m).items() if n in names]

    arguments = list(step.arguments.values())
    owners = [change.path[1] for change in changed if change.path[1:] and not is_mail(change)]
    own = ends([item for change in changed for item in change.added], SENDERS)
    own += ends([item for change in changed for item in change.removed], RECEIVERS)
    if own and all(end is None for end in own):
        return ""
    candidates = [
        *(owners if len(set(owners)) == 1 else ()),
        *own,
        *(argument for argument in arguments if type(argument) in nodes),
        *ends(arguments, RECEIVERS),
    ]
    named = (c for c in candidates if type(c) in nodes or (isinstance(c, str) and c not in owners))
    actor = next(named, None)
    return "" if actor is None else shown(actor) if isinstance(actor, Sort) else shown(actor)[1:-1]


def is_mail(change: Change) -> bool:
    return any(map(is_record, change.added + change.removed))


def _other_lanes(steps: Sequence[tuple[SpecStep, Sequence[Change]]]) -> dict[str, str]:
    """The lane of each action that no member takes. Actions that change the same attribute share
    one, which is named after its attributes, or after its action if that only moves messages."""
    groups: list[tuple[set[str], set[str]]] = []
    for step, changed in steps:
        actions, names = {step.action}, {c.path[0] for c in changed if not is_mail(c)}
        for group in [g for g in groups if g[0] & actions or g[1] & names]:
            groups.remove(group)
            actions, names = actions | group[0], names | group[1]
        groups.append((actions, names))
    return {
        action: ("owner of " if names else "") + ", ".join(sorted(names or actions))
        for actions, names in groups
        for action in actions
    }


def _used(
    instance: SpecInstance, before: SpecState, step: SpecStep, changed: Sequence[Change]
) -> set[Any]:
    """A step needs a message if it is impossible without it, or does something else."""
    used = {item for change in changed for item in change.removed if is_record(item)}
    for argument in step.arguments.values():
        used |= set(
            filter(is_record, argument if isinstance(argument, set | frozenset) else [argument])
        )
    method = next(action for action in instance.actions if action.name == step.action)
    for message in set(_messages(dict(before))) - used:
        try:
            after = Interpreter(instance).step(
                method, _without(dict(before), message), step.arguments
            )
        except SpecError:
            after = None
        if after is None or _without(after, message) != _without(dict(step.state), message):
            used.add(message)
    return used


def _messages(value: Any) -> Iterator[Any]:
    if isinstance(value, dict):
        for item in value.values():
            yield from _messages(item)
    elif isinstance(value, set | frozenset):
        yield from filter(is_record, value)


def _without(value: Any, message: Any) -> Any:
    if isinstance(value, dict):
        return {key: _without(item, message) for key, item in value.items()}
    return value - {message} if isinstance(value, set | frozenset) else value
