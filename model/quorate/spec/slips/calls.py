"""Finds mistakes in how a `q.History` spec records calls, which let wrong results go unchecked."""

import ast
from collections.abc import Collection, Hashable, Iterator
from dataclasses import dataclass, field
from enum import Enum
from typing import Any, NamedTuple

from quorate.errors import Place
from quorate.spec.choices import parameters_in
from quorate.spec.history import HISTORY
from quorate.spec.instance import place_of
from quorate.spec.interpreter import SpecState
from quorate.spec.language import Role
from quorate.spec.linearizability import Invoke, Respond
from quorate.spec.processes import END, PC, START
from quorate.spec.reading import definition_of
from quorate.spec.slips.walks import ObservedWalks, Observer, Slip, Step
from quorate.spec.sources import Sources
from quorate.spec.types import frozen


class _Site(NamedTuple):
    """A line that invokes a method of the sequential class."""

    place: Place
    method: str


class _Process(NamedTuple):
    name: str
    identity: tuple[Any, ...]


class _Status(NamedTuple):
    """A value of an attribute in which a spec without processes tracks the calls from one site."""

    site: _Site
    attribute: str
    value: Hashable


class _Return(NamedTuple):
    """A line that responds. The `caller` tells apart the uses of a shared procedure."""

    place: Place
    caller: Hashable


@dataclass
class _Call:
    site: _Site
    process: _Process | None
    tracked_in: Collection[str] = ()
    """The attributes that the invoking action has set, as in `self.pc[client] = "busy"`."""
    statuses: set[_Status] = field(default_factory=set)
    """The values that these attributes have taken since then."""
    has_met_fault: bool = False
    is_left_behind: bool = False
    """Whether the process that made the call has ended."""

    def new_statuses(self, step: Step, client: Hashable) -> set[_Status]:
        changes = _simple_changes(step, client, self.tracked_in)
        return {_Status(self.site, name, value) for name, value in changes.items()}


class _Gaps:
    """Finds responses that the client's next call always follows within the same step."""

    def __init__(self) -> None:
        self._actors: set[_Process | None] = set()
        self._last_return: dict[Hashable, _Return] = {}
        """Where each client and process last got a response in this walk."""
        self._returned_in_step: set[Hashable] = set()
        self._has_gap: dict[tuple[_Return, Place], bool] = {}
        """For a response and the next call, whether another step could ever come between them."""

    def start_walk(self) -> None:
        self._last_return = {}

    def start_step(self, process: _Process | None) -> None:
        self._actors.add(process)
        self._returned_in_step = set()

    def invoke(self, client: Hashable, process: _Process | None, place: Place) -> None:
        caller = client if client in self._last_return else process
        if last := self._last_return.pop(caller, None):
            had_gap = self._has_gap.get((last, place), False)
            self._has_gap[last, place] = had_gap or caller not in self._returned_in_step
        self._last_return.pop(process, None)

    def respond(self, callers: Collection[Hashable], response: _Return) -> None:
        self._last_return |= dict.fromkeys(callers, response)
        self._returned_in_step.update(callers)

    def slips(self) -> Iterator[Slip]:
        if len(self._actors) == 1 and None not in self._actors:
            return  # Nothing could run between the calls of the only process.
        pairs = (pair for pair, has_gap in self._has_gap.items() if not has_gap)
        without_gap = {response.place: call for response, call in pairs}
        for response, call in without_gap.items():
            text = (
                f"this response and the client's next call (line {call.line}) are in one step, "
                "so nothing can happen between the two calls and a stale result may pass; add "
                "a yield after respond, or invoke in another action"
            )
            yield Slip(response, text, id="no-step-between-calls")


class CallObserver(Observer):
    """Follows each call from `invoke` to `respond` or `abandon`."""

    calls_to_confirm = 10_000
    """A response often comes at the end of a long exchange of messages."""

    def __init__(self, walks: ObservedWalks) -> None:
        self._walks = walks
        self._pending: dict[Hashable, _Call] = {}
        self._returns: set[Place] = set()
        self._is_closed: dict[_Site, bool] = {}
        self._answered: set[_Site] = set()
        self._closed_by_own_process: set[_Site] = set()
        self._closed_after_end: set[_Site] = set()
        self._left_behind: dict[_Site, str] = {}
        self._set_with_response: set[_Status] = set()
        self._set_without_response: dict[_Status, str] = {}
        self._intermediate: set[_Status] = set()
        """The statuses after which a call was still seen to be closed."""
        self._gaps = _Gaps()

    def start_walk(self, start: SpecState) -> None:
        self._pending = {}
        self._gaps.start_walk()
        for entry in start[HISTORY]:
            self._pending.pop(client := frozen(entry.client), None)
            if isinstance(entry, Invoke):
                init = self._walks.instance.with_role(Role.INIT)[0]
                self._pending[client] = _Call(_Site(place_of(init.function), entry.method), None)
        for call in self._pending.values():
            self._is_closed.setdefault(call.site, False)

    def observe(self, step: Step) -> None:
        process = None
        if step.method.is_process:
            process = _Process(step.method.name, (*parameters_in(step.arguments).values(),))
        self._gaps.start_step(process)
        for client, call in self._pending.items():
            if step.method.role is Role.FAULT:
                call.has_met_fault = True
                # A crashed process starts over, and is no longer responsible for its old call.
                if call.process and _position(step.after, call.process) == START:
                    call.process = None
            elif not (call.has_met_fault or step.subjects("records")):
                for status in call.new_statuses(step, client):
                    call.statuses.add(status)
                    self._set_without_response.setdefault(status, step.method.name)
        self._follow_records(step, process)
        if process and _position(step.after, process) == END:
            for call in (call for call in self._pending.values() if call.process == process):
                call.is_left_behind = True
                self._left_behind.setdefault(call.site, process.name)

    def _follow_records(self, step: Step, process: _Process | None) -> None:
        position = process and (process.name, _position(step.before, process))
        invoked = set[Hashable]()
        for event in (event for event in step.events if event.kind == "records"):
            client = frozen(event.subject.client)
            if isinstance(event.subject, Invoke):
                site = _Site(event.place, event.subject.method)
                tracked_in = () if process else _simple_changes(step, client, step.after).keys()
                self._pending[client] = _Call(site, process, tracked_in)
                self._is_closed.setdefault(site, False)
                invoked.add(client)
                self._gaps.invoke(client, process, event.place)
            elif client in self._pending:
                call = self._pending.pop(client)
                is_response = isinstance(event.subject, Respond)
                self._close(call, process, is_response=is_response, is_immediate=client in invoked)
                if is_response:
                    self._returns.add(event.place)
                    self._answered.add(call.site)
                    self._set_with_response |= call.new_statuses(step, client)
                    callers = {client, process} if process and process == call.process else {client}
                    self._gaps.respond(callers, _Return(event.place, position))

    def _close(
        self, call: _Call, process: _Process | None, *, is_response: bool, is_immediate: bool
    ) -> None:
        self._intermediate |= call.statuses
        # Giving up after a fault, or in a separate action such as a timeout, does not show that the
        # call was never meant to return.
        is_deliberate = not call.has_met_fault and process is not None and process == call.process
        if is_response or is_deliberate or is_immediate:
            self._is_closed[call.site] = True
            if call.is_left_behind:
                self._closed_after_end.add(call.site)
            elif process and process == call.process:
                self._closed_by_own_process.add(call.site)

    def needs_more(self, calls: int) -> bool:
        if self._has_suspicion():
            return calls < self.calls_to_confirm
        # So far, some calls were only abandoned, and the steps after their responses are unseen.
        is_early = calls < Observer.calls_to_confirm and not self._walks.is_saturated
        return is_early and self._answered != self._is_closed.keys()

    def _has_suspicion(self) -> bool:
        return any(self._slips(has_seen_all_returns=True))

    def slips(self) -> Iterator[Slip]:
        has_seen_all = self._walks.is_saturated or (
            self._has_suspicion() and self._ran_every_respond()
        )
        return self._slips(has_seen_all_returns=has_seen_all)

    def _slips(self, *, has_seen_all_returns: bool) -> Iterator[Slip]:
        # A client may always abandon one call, as long as the method returns somewhere else.
        returning = {site.method for site in self._answered}
        for site, is_closed in self._is_closed.items():
            if not (is_closed and site.method in returning) and has_seen_all_returns:
                text = (
                    f"no {site.method} that is invoked here was seen to return, so it may never "
                    "take effect and its result is not checked; call respond when it completes"
                )
                yield Slip(site.place, text, id="unfinished-call")
            elif (
                site in self._left_behind
                and site not in self._closed_after_end
                and (has_seen_all_returns or site in self._closed_by_own_process)
            ):
                text = (
                    f"the process {self._left_behind[site]} can end while this {site.method} is "
                    "pending, so its result is not checked; call respond or abandon on every path"
                )
                yield Slip(site.place, text, id="unfinished-call")
        yield from self._skipped_responses()
        yield from self._gaps.slips()

    def _skipped_responses(self) -> Iterator[Slip]:
        final = self._set_with_response - self._intermediate
        skipping = {s.site: name for s, name in self._set_without_response.items() if s in final}
        for site, action in skipping.items():
            text = (
                f"{action} can finish this {site.method} without a response, so its result is not "
                "checked; call respond or abandon on every path"
            )
            yield Slip(site.place, text, id="unfinished-call")

    def _ran_every_respond(self) -> bool:
        """If the walks missed a `respond`, a call may only seem never to return."""
        sources = Sources(self._walks.instance)
        definitions = (
            (function.__code__.co_filename, definition_of(function))
            for function in sources.functions
            if _is_in_use(self._walks.instance.spec, function)
        )
        return all(
            Place(file, node.end_lineno) in self._returns
            for file, definition in definitions
            for node in ast.walk(definition or ast.Pass())
            if isinstance(node, ast.Attribute) and node.attr == "respond"
        )


def _is_in_use(spec: type, function: Any) -> bool:
    """Whether a function is not a method that the spec overrides."""
    is_method = any(function in vars(base).values() for base in spec.__mro__)
    return not is_method or getattr(spec, function.__name__, None) is function


def _simple_changes(step: Step, client: Hashable, names: Collection[str]) -> dict[str, Hashable]:
    """Return the flags, numbers and strings that a step sets. In a dict, only the client counts."""
    changes: dict[str, Hashable] = {}
    for name in names:
        old, new = step.before[name], step.after[name]
        if isinstance(old, dict) and isinstance(new, dict):
            old, new = old.get(client), new.get(client)
        if new != old and isinstance(new, int | str | Enum | None):
            changes[name] = new
    return changes


def _position(state: SpecState, process: _Process) -> Any:
    positions, identity = state[process.name + PC], process.identity
    return positions[identity if identity[1:] else identity[0]] if identity else positions
