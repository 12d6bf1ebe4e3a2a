"""Finds the steps of a `q.Crashes` spec in which a node keeps working while it is down."""

from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any, NamedTuple

from quorate.errors import Place
from quorate.spec.crashes import Crashes
from quorate.spec.instance import place_of
from quorate.spec.language import Role
from quorate.spec.linearizability import Respond
from quorate.spec.network import RECEIVERS, SENDERS
from quorate.spec.processes import PC
from quorate.spec.slips.walks import Event, ObservedWalks, Observer, Slip, Step
from quorate.spec.types import within

_SENDERS = (*SENDERS, "from_", "frm", "from_node", "msource")
_RECEIVERS = (*RECEIVERS, "to", "to_node", "dest", "destination", "recipient", "mdest")
"""A warning may rely on more field names than a refusal, which must not reject an older spec."""
_MOST_PROBES = 4
"""How often a node is crashed just before each activity, which a random walk would rarely do."""
_MOST_VALUES = 6
_KINDS = ("receives", "sends", "reads")
"""The activities of a node, starting with the one that best identifies a missing guard."""


class _Activity(NamedTuple):
    """A line at which an action handles one class of messages, or reads one dict, for a node."""

    action: str
    kind: str
    place: Place
    what: str


class DownNodeObserver(Observer):
    """Looks for steps that a node takes while it is down.

    A step that depends on whether the node is down, such as that of a failure detector, is meant
    to happen then. One such observation excuses the activity, since `or` may skip the test.
    """

    def __init__(self, walks: ObservedWalks, spec: type[Crashes]) -> None:
        self._walks = walks
        self._nodes = walks.instance.members[spec._crash_options["nodes"]]
        self._shared = spec._crash_options.get("shared", ())
        self._places = {a.name: place_of(a.function) for a in walks.instance.actions if a.is_fair}
        self._values: dict[str, list[Any]] = {name: [] for name in spec._node_dicts}
        """Some of the entries that nodes have had in each dict."""
        self._wiped = {*spec._volatile}
        """The dicts that a crash changes."""
        self._probes: Counter[_Activity] = Counter()
        self._suspects: dict[_Activity, bool] = {}
        """The activities of nodes that were down, and whether a step ever named the node."""
        self._excused: set[_Activity] = set()
        self._surveys: set[_Activity] = set()
        """The reads that have visited several nodes in one step, as a global condition does."""

    def observe(self, step: Step) -> None:
        for name, values in self._values.items():
            if step.method.name == "crash" and step.after[name] != step.before[name]:
                self._wiped.add(name)
            for value in (step.after[name][n] for n in self._nodes if n in step.after[name]):
                if len(values) < _MOST_VALUES and value not in values:
                    values.append(value)
        if step.method.role is Role.FAULT or step.method.name == "restart":
            return
        step = self._with_own_network(step)
        activities, first_nodes = self._activities(step), dict[_Activity, Any]()
        for activity, node in activities:
            if first_nodes.setdefault(activity, node) != node:
                self._surveys.add(activity)
        for node in self._nodes:
            own = [activity for activity, other in activities if other == node]
            if own and node in step.before["down"]:
                self._judge(step, node)
            elif any(map(self._needs_probe, own)):
                self._probe(step, node, own)

    def _with_own_network(self, step: Step) -> Step:
        """Treat a fair step as receiving the messages that it takes from a shared attribute."""
        if not step.method.is_fair or step.subjects("receives"):
            return step
        shared = [step.before[name] for name in self._shared]
        received = [
            Event("receives", message, self._places[step.method.name])
            for message in step.arguments.values()
            if _end_of(message, _RECEIVERS) is not None and _holds(shared, message)
            # The sender may look at its own message, to repeat it or to give up.
            if _end_of(message, _SENDERS) not in step.subjects("asks")
        ]
        return step._replace(events=[*received, *step.events])

    def _needs_probe(self, activity: _Activity) -> bool:
        is_open = activity in self._suspects or self._probes[activity] < _MOST_PROBES
        return is_open and activity not in self._excused

    def _probe(self, step: Step, node: Any, activities: list[_Activity]) -> None:
        crash = next(self._walks.steps(self._walks.action("crash"), step.before, node), None)
        if crash and self._walks.python.is_within_constraints(crash.after):
            self._probes.update(activities)
            if again := self._walks.repeated(step, crash.after):
                self._judge(self._with_own_network(again), node)

    def _activities(self, step: Step) -> list[tuple[_Activity, Any]]:
        found: dict[tuple[_Activity, Any], None] = {}
        for event in step.events:
            if event.kind in _KINDS:
                what = event.attribute or type(event.subject).__name__
                if (node := _node_of(event)) in self._nodes:
                    found[_Activity(step.method.name, event.kind, event.place, what), node] = None
        return [*found]

    def _judge(self, step: Step, node: Any) -> None:
        if node not in step.before["down"] & step.after["down"]:
            return
        events = [e for e in step.events if _node_of(e) == node and _is_work(e, step, node)]
        activities = {a: None for a, _ in self._activities(step._replace(events=events))}
        if activities.keys() <= self._excused:
            return
        self._excused.update(self._depending_on_down(step, node, activities))
        is_named = node in within([step.arguments, step.subjects("receives")])
        for activity in (activity for activity in activities if activity not in self._excused):
            if activity.kind == "reads" and self._waits_for_reset(step, node, activity.what):
                self._excused.add(activity)
            self._suspects[activity] = is_named or self._suspects.get(activity, False)

    def _depending_on_down(
        self, step: Step, node: Any, activities: Iterable[_Activity]
    ) -> Iterable[_Activity]:
        """Return the activities for which the step takes into account that the node is down."""
        tests = [event for event in step.events if event.kind == "asks"]
        about_others = {event.place for event in tests if event.subject != node}
        if any(event.place not in about_others for event in tests):
            return activities
        # A test of every node, or a set operation on `down`, counts only if its result matters.
        if_up = self._walks.repeated(step, {**step.before, "down": step.before["down"] - {node}})
        if if_up is None:
            return activities
        if {**if_up.after, "down": step.after["down"]} == step.after:
            return ()
        # A broadcast that skips the receivers that are down still needs its sender to be up.
        sent = (event for event in step.events if event.kind == "sends" and _node_of(event) == node)
        regardless = {event.place for event in sent if event in if_up.events}
        return [own for own in activities if own.kind != "sends" or own.place not in regardless]

    def _waits_for_reset(self, step: Step, node: Any, name: str) -> bool:
        """A failure detector may just see that the crash has reset an entry, such as a lease."""
        values = self._values[name] if name in self._wiped else ()
        states = ({**step.before, name: step.before[name] | {node: value}} for value in values)
        return any(self._walks.repeated(step, state) is None for state in states)

    def slips(self) -> Iterator[Slip]:
        first: dict[str, _Activity] = {}
        for own in sorted(self._suspects, key=lambda own: _KINDS.index(own.kind)):
            is_survey = own.kind == "reads" and own in self._surveys and not self._suspects[own]
            if own not in self._excused and not is_survey:
                first.setdefault(own.action, own)
        for action, kind, place, what in first.values():
            problem, role = {
                "receives": (f"receives a message ({what}) for", "the receiver"),
                "sends": (f"sends a message ({what}) from", "the sender"),
                "reads": (f"reads the entry in {what} of", "the node"),
            }[kind]
            text = (
                f"{action} {problem} a node that is down, so a crash does not stop it; require "
                f"that {role} is not in self.down"
            )
            if kind == "reads":
                text += f", or list {what} in shared if it belongs to no node"
            yield Slip(place, text, id="active-while-down")


def _node_of(event: Event) -> Any:
    """The node on whose behalf an event happens, if there is one."""
    if event.kind in ("sends", "receives"):
        return _end_of(event.subject, _SENDERS if event.kind == "sends" else _RECEIVERS)
    return event.subject


def _end_of(message: Any, fields: tuple[str, ...]) -> Any:
    return next((getattr(message, name) for name in fields if hasattr(message, name)), None)


def _is_work(event: Event, step: Step, node: Any) -> bool:
    """Whether the node acts in this event, as opposed to the network or an observer."""
    message = event.subject
    if event.kind == "sends":
        is_relayed = any(_end_of(m, _SENDERS) == node for m in step.subjects("receives"))
        return not (is_relayed or _holds(step.before, message))
    if event.kind == "receives":
        effects = [
            step.after[name]
            for name, old in step.before.items()
            if step.after[name] != old and not (name.endswith(PC) or _holds(old, message))
        ]
        effects += step.subjects("sends")
        # A step that asks whether another node is down has probably guarded the wrong end.
        is_handled = bool(step.method.is_fair or step.subjects("asks")) or node in step.subjects(
            "reads"
        )
        # The network may drop the message, or move it elsewhere.
        return is_handled and bool(effects) and not _holds(effects, message)
    # A step that is not fair may be an observer, unless it answers a client for this node.
    responds = any(isinstance(entry, Respond) for entry in step.subjects("records"))
    is_serving = responds and node in step.arguments.values()
    if event.kind != "reads" or not (step.method.is_fair or is_serving):
        return False
    # The entry may hold the messages that the node sent before it crashed.
    mail = (m for m in step.arguments.values() if _end_of(m, _SENDERS + _RECEIVERS) is not None)
    return not any(_holds(step.before[event.attribute].get(node), m) for m in mail)


def _holds(value: Any, message: Any) -> bool:
    return any(type(part) is type(message) and part == message for part in within(value))
