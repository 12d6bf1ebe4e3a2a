"""Finds mistakes in how a `q.History` spec records calls, which let wrong results go unchecked."""

import ast
from collections.abc import Hashable, Iterator
from dataclasses import dataclass
from typing import Any, NamedTuple

from quorate.errors import Place
from quorate.spec.choices import parameters_in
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


@dataclass
class _Call:
    site: _Site
    process: _Process | None
    has_met_fault: bool = False
    is_left_behind: bool = False
    """Whether the process that made the call has ended."""


class CallObserver(Observer):
    """Follows each call from `invoke` to `respond` or `abandon`."""

    calls_to_confirm = 10_000
    """A response often comes at the end of a long exchange of messages."""

    def __init__(self, walks: ObservedWalks) -> None:
        self._walks = walks
        self._pending: dict[Hashable, _Call] = {}
        self._last_return: dict[Hashable, Place] = {}
        """Where each client and process last got a response in this walk."""
        self._returns: set[Place] = set()
        self._is_closed: dict[_Site, bool] = {}
        self._answered: set[_Site] = set()
        self._closed_by_own_process: set[_Site] = set()
        self._closed_after_end: set[_Site] = set()
        self._left_behind: dict[_Site, str] = {}
        self._has_gap: dict[tuple[Place, Place], bool] = {}
        """For a response and the next call, whether another step could ever come between them."""

    def start_walk(self) -> None:
        self._pending, self._last_return = {}, {}

    def observe(self, step: Step) -> None:
        process = None
        if step.method.is_process:
            process = _Process(step.method.name, (*parameters_in(step.arguments).values(),))
        for call in self._pending.values() if step.method.role is Role.FAULT else ():
            call.has_met_fault = True
            # A crashed process starts over, and is no longer responsible for its old call.
            if call.process and _position(step.after, call.process) == START:
                call.process = None
        invoked, returned = set[Hashable](), set[Hashable]()
        for event in (event for event in step.events if event.kind == "records"):
            client = frozen(event.subject.client)
            if isinstance(event.subject, Invoke):
                site = _Site(event.place, event.subject.method)
                self._pending[client] = _Call(site, process)
                self._is_closed.setdefault(site, False)
                invoked.add(client)
                caller = client if client in self._last_return else process
                if last := self._last_return.pop(caller, None):
                    pair = last, event.place
                    self._has_gap[pair] = self._has_gap.get(pair, False) or caller not in returned
                self._last_return.pop(process, None)
            elif client in self._pending:
                call = self._pending.pop(client)
                is_response = isinstance(event.subject, Respond)
                self._close(call, process, is_response=is_response, is_immediate=client in invoked)
                if is_response:
                    self._returns.add(event.place)
                    self._answered.add(call.site)
                    callers = {client, process} if process and process == call.process else {client}
                    self._last_return |= dict.fromkeys(callers, event.place)
                    returned |= callers
        if process and _position(step.after, process) == END:
            for call in (call for call in self._pending.values() if call.process == process):
                call.is_left_behind = True
                self._left_behind.setdefault(call.site, process.name)

    def _close(
        self, call: _Call, process: _Process | None, *, is_response: bool, is_immediate: bool
    ) -> None:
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
        for site, is_closed in self._is_closed.items():
            if not is_closed and has_seen_all_returns:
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
        without_gap = {pair[0]: pair[1] for pair, has_gap in self._has_gap.items() if not has_gap}
        for response, call in without_gap.items():
            text = (
                f"this response and the client's next call (line {call.line}) are in one step, "
                "so nothing can happen between the two calls and a stale result may pass; add "
                "a yield after respond, or invoke in another action"
            )
            yield Slip(response, text, id="no-step-between-calls")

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


def _position(state: SpecState, process: _Process) -> Any:
    positions, identity = state[process.name + PC], process.identity
    return positions[identity if identity[1:] else identity[0]] if identity else positions
