"""Finds out why a spec does what it does: which `require` fails, and which property, on what."""

import contextlib
import itertools
import linecache
import traceback
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from quorate.errors import Place
from quorate.spec import processes
from quorate.spec.choices import call_with_picks, every_pick
from quorate.spec.diagrams.processes import described
from quorate.spec.instance import Method
from quorate.spec.interpreter import Arguments, Interpreter, SpecError, SpecRun, SpecState
from quorate.spec.language import AtCapacity, Disabled, Role
from quorate.spec.reading import is_users
from quorate.spec.types import UnsupportedType, copied
from quorate.spec.values import ordered, place, shown

NO_ERRORS, NO_DEADLOCK = "no-errors", "no-deadlock"
TRIGGER = "the trigger of "
"""Before the name of a `leads_to`, this stands for the claim that its trigger can hold."""
SAFETY = (Role.ALWAYS, Role.EACH_STEP)


@dataclass(frozen=True)
class Violation:
    """A property that fails for these `arguments`, or a method that raises `error`. For `leads_to`,
    `since` is the number of the state with the trigger; for `eventually_always`, of a state in the
    loop in which the property is false. The `method` of a deadlock is an end condition."""

    method: Method
    arguments: Arguments
    error: SpecError | None = None
    since: int = 0

    @property
    def name(self) -> str:
        """The name of the violated claim."""
        if self.error:
            return NO_ERRORS
        return NO_DEADLOCK if self.method.role is Role.END else self.method.name.replace("_", "-")


class Debugger(Interpreter):
    def refusal(self, method: Method, state: SpecState, arguments: Arguments) -> Place | None:
        """Return the guard that fails, with its source as the key, unless some picks succeed."""
        first, *others = self._failed_guards(method, state, arguments)
        if first is None or None in others:
            return None
        frame = traceback.extract_tb(first.__traceback__)[-2]
        return Place(frame.filename, frame.lineno, frame.line or "").relative()

    def blocked_by_capacity(self, state: SpecState) -> Iterator[Method]:
        """Yield the actions that wait for room in the network."""
        for action in self.instance.with_role(Role.ACTION):
            with contextlib.suppress(SpecError, UnsupportedType):
                calls = (self._failed_guards(action, state, a) for a in self.choices(action, state))
                if any(isinstance(guard, AtCapacity) for guards in calls for guard in guards):
                    yield action

    def _failed_guards(
        self, method: Method, state: SpecState, parameters: Arguments
    ) -> list[Disabled | None]:
        """Return what disables the step, if anything, for each sequence of picks."""

        def attempt() -> Disabled | None:
            try:
                with self._running(method.name):
                    method.function(self._object(state), **copied(dict(parameters)))
            except Disabled as disabled:
                return disabled
            return None

        return [disabled for _, disabled in every_pick(attempt)]

    def violation(self, method: Method, states: Sequence[SpecState]) -> Violation | None:
        """The violation of a safety property in the last state or the step to it, if any."""
        needed = 2 if method.role is Role.EACH_STEP else 1
        if len(states) < needed:
            return None
        for arguments in self.choices(method):
            try:
                if not self.evaluate(method, arguments, *states[-needed:]):
                    return Violation(method, arguments)
            except SpecError as error:
                return Violation(method, arguments, error)
        return None

    def unsafe(self, states: Sequence[SpecState]) -> Violation | None:
        """The first safety property that fails there."""
        violations = (self.violation(m, states) for m in self.instance.with_role(*SAFETY))
        return next(filter(None, violations), None)

    def unanswered(self, method: Method, run: SpecRun) -> Violation | None:
        """The trigger of a `leads_to` that the lasso never answers with the goal."""
        states = states_of(run)
        for arguments in self.choices(method):
            pairs = [self.evaluate(method, arguments, state) for state in states]
            for number, (trigger, _) in enumerate(pairs):
                later = pairs[min(number, run.loop_start or 0) :]
                if trigger and not any(goal for _, goal in later):
                    return Violation(method, arguments, since=number)
        return None

    def unreached(self, method: Method, run: SpecRun) -> Violation | None:
        """Find the arguments for which an `eventually` is false throughout a lasso."""
        for arguments in self.choices(method):
            if not any(self.evaluate(method, arguments, state) for state in states_of(run)):
                return Violation(method, arguments)
        return None

    def unsettled(self, method: Method, run: SpecRun) -> Violation | None:
        """Find a state in the loop of a lasso in which an `eventually_always` is false."""
        for number, state in [*enumerate(states_of(run))][run.loop_start :]:
            if violation := self.violation(method, [state]):
                return replace(violation, since=number)
        return None

    def error(self, states: Sequence[SpecState]) -> Violation | None:
        """An action or a property that raises an error in the last of the states, or in a step
        from there; or `init`, if it is the only state."""
        for method in self.instance.methods:
            count = 2 if method.role is Role.EACH_STEP else 1
            if method.role is Role.INIT or len(states) < count:
                continue
            with contextlib.suppress(UnsupportedType):
                if method in self.instance.actions:
                    for arguments, outcome in self.outcomes(method, states[-1]):
                        if isinstance(outcome, SpecError):
                            return Violation(method, arguments, outcome)
                    continue
                for arguments in self.choices(method, states[-1]):
                    try:
                        self.evaluate(method, arguments, *states[-count:])
                    except SpecError as error:
                        return Violation(method, arguments, error)
        for method in self.instance.with_role(Role.EACH_STEP):
            for step, arguments in itertools.product(self.steps(states[-1]), self.choices(method)):
                try:
                    self.evaluate(method, arguments, states[-1], step.state)
                except SpecError as error:
                    return Violation(method, arguments, error)
        if len(states) != 1:
            return None
        for method in self.instance.with_role(Role.INIT):
            try:
                for _ in self.initial_states():
                    pass
            except SpecError as error:
                if error.subject == method.name:
                    return Violation(method, {}, error)
        return None

    def reads(
        self, method: Method, arguments: Arguments, state: SpecState
    ) -> dict[tuple[Any, ...], Any]:
        """The attributes that a method reads, and of a dict only the keys that it looks up."""
        keys: dict[str, set[Any]] = {}

        class Watched(dict[Any, Any]):
            name = ""

            def __getitem__(self, key: Any) -> Any:
                keys[self.name].add(key)
                return super().__getitem__(key)

        def get(spec: Any, name: str) -> Any:
            value = object.__getattribute__(spec, name)
            if name in state:
                keys.setdefault(name, set())
                if isinstance(value, dict):
                    value = Watched(value)
                    value.name = name
            return value

        spec = self._object(state)
        spec.__class__ = type("Watching", (type(spec),), {"__getattribute__": get})
        with contextlib.suppress(SpecError, Disabled), self._running(method.name):
            call_with_picks(method.function, spec, copied(dict(arguments)))
        read: dict[tuple[Any, ...], Any] = {}
        for name in (name for name in state if name in keys):
            if keys[name] and keys[name] <= state[name].keys():
                read |= {(name, key): state[name][key] for key in ordered(keys[name])}
            else:
                read[name,] = state[name]
        return read


def states_of(run: SpecRun) -> list[SpecState]:
    return [run.initial, *(step.state for step in run.steps)]


def assignments(values: dict[tuple[Any, ...], Any]) -> Iterator[str]:
    for path, value in values.items():
        if path[0].endswith((processes.PC, processes.LOCALS)):
            yield from described(path, value)
        else:
            yield f"{place(path)} = {shown(value)}"


def raised_at(error: SpecError) -> Place | None:
    """Return the line of the spec that raised an exception, or called the library that did."""
    trace = error.__cause__.__traceback__ if error.__cause__ else None
    for frame, number in reversed([*traceback.walk_tb(trace)]):
        file = frame.f_code.co_filename
        # A dataclass's generated methods belong to the user's module, but have no source.
        source = linecache.getline(file, number).strip()
        if source and is_users(frame.f_globals.get("__name__", "")):
            return Place(file, number, source).relative()
    return None
