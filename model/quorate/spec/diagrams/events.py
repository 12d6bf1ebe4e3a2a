"""Finds who acts in each step of a run of a spec, and which messages the step depends on.

A message is a record in a set or in a `Slot`, or what passes a `q.Network`. Nothing here affects a
verdict; it only arranges pictures.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Any

from quorate.spec.crashes import Crashes
from quorate.spec.debugger import states_of
from quorate.spec.diagrams import history
from quorate.spec.diagrams.captions import LANE
from quorate.spec.diagrams.processes import lane_of, progress, without_processes
from quorate.spec.history import HISTORY, History
from quorate.spec.instance import SpecInstance, summary
from quorate.spec.interpreter import Interpreter, SpecError, SpecRun, SpecState, SpecStep
from quorate.spec.language import OrderedSort, Sort
from quorate.spec.network import RECEIVERS, SENDERS, Network
from quorate.spec.types import DictType, RecordType, SortType, changeable_in, exact, parts
from quorate.spec.values import Change, changes, fields, is_record, ordered, shown
from quorate.text import escaped

NETWORK = "network"
"""The attribute of a `q.Network`, and the lane of its faults."""


class Transfer(Change):
    """A message enters or leaves a `q.Network`."""


class Slot(Change):
    """A message enters or leaves an attribute that holds one message at a time."""


class Outage(Change):
    """A node of a `q.Crashes` spec crashes or restarts."""


@dataclass(frozen=True)
class Recorded(Change):
    """A `q.History` gains an entry. The client's lane takes a step that has no other actor."""

    client: str = ""


@dataclass(frozen=True)
class Event:
    """A step as a diagram shows it. `received` has, for each message that the step takes as an
    argument, removes or needs, the number of the step that last added it."""

    lane: str
    changes: Sequence[Change]
    received: dict[Any, int]


def events(instance: SpecInstance, run: SpecRun) -> list[Event]:
    if issubclass(instance.spec, Network):
        return _on_network(instance, run)
    states = states_of(run)
    changed = [changes_in(instance, *pair) for pair in zip(states, run.steps, strict=False)]
    changed = _with_slots(run, changed)
    nodes = _node_sorts(instance)
    declared = declared_lanes(instance)
    actors = [
        _known_lane(instance, s) or ("" if s.action in declared else _actor(s, c, nodes))
        for s, c in zip(run.steps, changed, strict=True)
    ]
    others = _other_lanes(
        instance, [(s, c) for s, c, a in zip(run.steps, changed, actors, strict=True) if not a]
    )
    added: dict[Any, int] = {}
    result = []
    for index, step in enumerate(run.steps):
        used = _used(instance, states[index], step, changed[index])
        received = {message: added[message] for message in ordered(used) if message in added}
        result.append(Event(actors[index] or others[step.action], changed[index], received))
        added |= {item: index + 1 for c in changed[index] for item in c.added if is_record(item)}
    return result


def _with_slots(run: SpecRun, changed: list[list[Change]]) -> list[list[Change]]:
    """An attribute is a slot if a step takes its record as an argument and leaves None there."""
    states = states_of(run)
    slots = {
        (name,)
        for before, step in zip(states, run.steps, strict=False)
        for name, value in before.items()
        if step.state[name] is None and may_be_message(value) and value in step.arguments.values()
    }

    def mail(index: int, change: Change) -> Change:
        if change.path in slots:
            old, new = (state[change.path[0]] for state in states[index : index + 2])
            if may_be_message(new):
                return Slot(change.path, change.text, added=(new,))
            if may_be_message(old) and new is None:
                return Slot(change.path, change.text, removed=(old,))
        return change

    return [[mail(index, change) for change in own] for index, own in enumerate(changed)]


def changes_in(instance: SpecInstance, before: SpecState, step: SpecStep) -> list[Change]:
    """List the changes of the declared state, and then those of the process that takes the step."""
    changed = _shared_changes(instance, before, step)
    if issubclass(instance.spec, History):
        entries = history.added(before[HISTORY], step.state[HISTORY])
        changed = [change for change in changed if change.path[0] != HISTORY]
        changed += (
            Recorded((HISTORY,), history.described(e), client=history.client_of(e)) for e in entries
        )
    if node := _crashed_or_restarted(instance, step):
        verb = "crashes" if step.action == "crash" else "restarts"
        changed = [change for change in changed if change.path[0] not in ("down", "crashes")]
        changed.insert(0, Outage(("down",), f"{node} {verb}"))
    return changed + progress(instance, before, step, is_silent=not changed)


def _crashed_or_restarted(instance: SpecInstance, step: SpecStep) -> str:
    """Return the name of the node, or an empty string for any other step."""
    is_outage = issubclass(instance.spec, Crashes) and step.action in ("crash", "restart")
    return next(map(shown, step.arguments.values()), "") if is_outage else ""


def _known_lane(instance: SpecInstance, step: SpecStep) -> str:
    return lane_of(instance, step) or _crashed_or_restarted(instance, step)


def _shared_changes(instance: SpecInstance, before: SpecState, step: SpecStep) -> list[Change]:
    """A step's changes to shared state. For a `q.Network`, the messages that come and go replace
    the changes to its attribute."""
    changed = changes(without_processes(before), without_processes(step.state))
    if not issubclass(instance.spec, Network):
        return changed
    if _is_network_fault(step):
        message = step.arguments["message"]
        if step.action == "lose":
            return [Transfer((NETWORK,), f"loses {shown(message)}", removed=(message,))]
        return [
            Transfer((NETWORK,), f"repeats {shown(message)}", removed=(message,)),
            Transfer((NETWORK,), "two copies are in flight", added=(message, message)),
        ]
    # The states do not show a message that is received and sent again in one step.
    python = _Recording(instance)
    method = next(action for action in instance.actions if action.name == step.action)
    python.step(method, before, step.arguments)
    return [
        *(Transfer((NETWORK,), f"receives {shown(m)}", removed=(m,)) for m in python.received),
        *(change for change in changed if change.path[0] != NETWORK),
        *(Transfer((NETWORK,), f"sends {shown(m)}", added=(m,)) for m in python.sent),
    ]


def may_be_message(argument: Any) -> bool:
    """Whether an argument is an immutable record. A step can also pick a mutable one."""
    return is_record(argument) and not changeable_in(argument)


def _is_network_fault(step: SpecStep) -> bool:
    return step.action in ("lose", "repeat")


@dataclass(frozen=True)
class _Recording(Interpreter):
    sent: list[Any] = field(default_factory=list)
    received: list[Any] = field(default_factory=list)

    def _object(self, state: SpecState) -> Any:
        spec = super()._object(state)
        # A step is repeated for other orders of its sets, and only one run should be recorded.
        self.sent.clear()
        self.received.clear()

        def send(message: Any) -> None:
            Network.send(spec, message)
            self.sent.append(message)

        def receive(message: Any = object) -> Any:
            self.received.append(Network.receive(spec, message))
            return self.received[-1]

        spec.send, spec.receive = send, receive
        return spec


def _on_network(instance: SpecInstance, run: SpecRun) -> list[Event]:
    """The events of a run on a `q.Network`. Equal messages arrive in the order they were sent."""
    pairs = zip(states_of(run), run.steps, strict=False)
    changed = [changes_in(instance, before, step) for before, step in pairs]
    lanes = _network_lanes(instance, [*zip(run.steps, changed, strict=True)])
    senders: dict[Any, list[int]] = {}
    result = []
    for number, (step, own, lane) in enumerate(zip(run.steps, changed, lanes, strict=True), 1):
        received = {}
        for change in (change for change in own if isinstance(change, Transfer)):
            for message in change.removed:
                if waiting := senders.get(exact(message)):
                    received[message] = waiting.pop(0)
            for message in change.added:
                waiting = senders.setdefault(exact(message), [])
                waiting.insert(0 if _is_network_fault(step) else len(waiting), number)
        result.append(Event(lane, own, received))
    return result


def _network_lanes(
    instance: SpecInstance, steps: Sequence[tuple[SpecStep, Sequence[Change]]]
) -> list[str]:
    """The receiver or the sender in each step. A step without one joins the lane in which its
    attributes change."""
    nodes, actors = _node_sorts(instance), []
    changers: dict[str, set[str]] = {}
    for step, changed in steps:
        transfers = [change for change in changed if isinstance(change, Transfer)]
        ends = [getattr(m, "receiver", None) for change in transfers for m in change.removed]
        ends += (getattr(m, "sender", None) for change in transfers for m in change.added)
        names = [e if isinstance(e, str) else shown(e) for e in ends if e not in (None, "")]
        actor = escaped(names[0]) if names else _actor(step, changed, nodes)
        actor = _known_lane(instance, step) or actor
        actors.append(NETWORK if _is_network_fault(step) else actor)
        for change in changed:
            if actor and not isinstance(change, Transfer):
                changers.setdefault(change.path[0], set()).add(actor)
    others = _other_lanes(
        instance, [p for p, actor in zip(steps, actors, strict=True) if not actor]
    )
    lanes = []
    for (step, changed), actor in zip(steps, actors, strict=True):
        known = {lane for change in changed for lane in changers.get(change.path[0], ())}
        lanes.append(actor or (known.pop() if len(known) == 1 else others[step.action]))
    return lanes


def _node_sorts(instance: SpecInstance) -> set[type]:
    """The node sorts: those that send or receive, and those that have state of their own."""
    types = [part for attribute in instance.attributes for part in parts(attribute.type)]
    ends = [
        *parts(type_)
        for record in types
        if isinstance(record, RecordType)
        for name, type_ in record.fields
        if name in SENDERS + RECEIVERS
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
    sole_owner = owners if len(set(owners)) == 1 else []
    candidates = [
        *sole_owner,
        *own,
        *(argument for argument in arguments if type(argument) in nodes),
        *ends(arguments, RECEIVERS),
    ]
    named = (c for c in candidates if type(c) in nodes or (isinstance(c, str) and c not in owners))
    actor = next(named, None)
    if actor is None:
        return next((change.client for change in changed if isinstance(change, Recorded)), "")
    return shown(actor) if isinstance(actor, Sort) else shown(actor)[1:-1]


def is_mail(change: Change) -> bool:
    return any(map(is_record, change.added + change.removed))


def declared_lanes(instance: SpecInstance) -> dict[str, str]:
    """Return the lane of each action whose docstring starts like "By the server."."""
    matches = ((action.name, LANE.match(summary(action.function))) for action in instance.actions)
    return {name: match[1] for name, match in matches if match}


def _other_lanes(
    instance: SpecInstance, steps: Sequence[tuple[SpecStep, Sequence[Change]]]
) -> dict[str, str]:
    """The lane of each action that no member takes. Actions that change the same attribute share
    one. A docstring such as "By the server." names it. Otherwise it is named after its attributes,
    or after its action if that only moves messages."""
    lanes = declared_lanes(instance)
    groups: list[tuple[set[str], set[str]]] = []
    for step, changed in steps:
        actions, names = {step.action}, {c.path[0] for c in changed if not is_mail(c)}
        for group in [g for g in groups if g[0] & actions or g[1] & names]:
            groups.remove(group)
            actions, names = actions | group[0], names | group[1]
        groups.append((actions, names))
    return {
        action: next((lanes[name] for name in (action, *sorted(actions)) if name in lanes), "")
        or ("owner of " if names else "") + ", ".join(sorted(names or actions))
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
            filter(
                may_be_message, argument if isinstance(argument, set | frozenset) else [argument]
            )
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
