"""Notices what a spec's Python does outside its state: it changes globals, asks a clock or a random
generator, or never returns."""

import contextlib
import ctypes
import dis
import enum
import inspect
import sys
import threading
import time
import traceback
from collections import deque
from collections.abc import Callable, Iterator
from types import CellType, ModuleType
from typing import Any

from quorate.engines.spec_search.values import Numbering, Unsupported
from quorate.errors import InputError, Place
from quorate.spec.instance import SpecInstance, place_of
from quorate.spec.language import Sort
from quorate.spec.reading import (
    class_values,
    codes_of,
    functions_of,
    is_installed_file,
    is_users,
    named_by,
)
from quorate.spec.types import changeable_in

LONGEST_CALL = 3.0
"""CPU seconds."""

_FIRST_CALLS, _ITEMS_PER_CALL = 1000, 1000
"""After the first calls, a spec with large constants is compared only at intervals."""

_VARYING_MODULES = {"random", "_random", "secrets", "time", "uuid"}
_VARYING_NAMES = {"datetime": {"now", "utcnow", "today"}, "os": {"urandom", "getpid", "times"}}


class Globals:
    """What the methods of a spec can reach besides its state. Raises `InputError` for a source of
    time or randomness."""

    def __init__(self, instance: SpecInstance) -> None:
        self._instance, self._functions = instance, functions_of(instance.spec)
        for function in self._functions:
            for name, value in (*named_by(function), *_imported_by(function)):
                if _varies(value, function):
                    reason = (
                        f"{function.__name__} uses {name}, whose results vary; take the value as "
                        "a parameter of the action, so that every value is tried"
                    )
                    raise InputError(reason, place_of(function))
        self._numbering = Numbering()
        self._before = self._contents()
        self._call_count = 0
        self._copy_containers()

    def _copy_containers(self) -> None:
        """Make a shallow copy of each scope, collection and closure cell that a call can reach."""
        values = [value for _, value in self._values()]
        classes = [value for value in values if inspect.isclass(value) and _may_hold_state(value)]
        values += (value for cls in classes for _, value in class_values(cls))
        owners: list[Any] = [
            base
            for cls in (self._instance.spec, *classes)
            for base in cls.__mro__
            if is_users(base)
        ]
        owners += (
            value for value in values if inspect.ismodule(value) and is_users(value.__name__)
        )
        scopes = {id(function.__globals__): function.__globals__ for function in self._functions}
        containers: list[Any] = [*scopes.values(), *map(vars, {*owners}), *_containers_in(values)]
        closures = (function.__closure__ or () for function in self._functions)
        cells = [cell for closure in closures for cell in closure if cell != CellType()]
        self._containers = [*containers, *cells]
        self._copies = [container.copy() for container in containers]
        self._copies += (CellType(cell.cell_contents) for cell in cells)
        self._interval = 1 + sum(map(len, containers)) // _ITEMS_PER_CALL

    def _values(self) -> Iterator[tuple[str, Any]]:
        yield from class_values(self._instance.spec)
        for function in self._functions:
            yield from named_by(function)

    @property
    def changeable(self) -> set[int]:
        """The ids of objects that a state must not hold."""
        return {own for _, value in self._values() for own in changeable_in(value)}

    def _contents(self) -> list[tuple[str, Any]]:
        return [(name, self._content(value)) for name, value in self._values()]

    def _content(self, value: Any) -> Any:
        if inspect.ismodule(value) or inspect.isroutine(value):
            return id(value)
        if inspect.isclass(value):
            return [
                (name, self._content(own)) for name, own in class_values(value) if own is not value
            ]
        try:
            return self._numbering.number(value, set())
        except (Unsupported, RecursionError):
            # A logger of the standard library changes, but no spec depends on that.
            own = getattr(value, "__dict__", None) if is_users(type(value)) else None
            return repr(value), repr(own), repr([*_containers_in([value])])

    def after_call(self) -> None:
        """Notice a change at once, because a later call may undo it.

        A full `check` is too slow for every call, so shallow copies are compared first.
        """
        self._call_count += 1
        if self._call_count % self._interval and self._call_count > _FIRST_CALLS:
            return
        try:
            is_unchanged = self._containers == self._copies
        except ValueError:  # NumPy's arrays have no truth value.
            is_unchanged = False
        if not is_unchanged:
            self.check()
            self._copy_containers()

    def check(self) -> None:
        """Raises `InputError` if a value outside the spec's state has changed."""
        after = self._contents()
        for name, _ in (
            item
            for item in (*after, *self._before)
            if item not in self._before or item not in after
        ):
            reason = f"{name} changes, but is not part of the state; give it a type in the class"
            if name == "_sequential":
                reason = "the sequential class changes a class attribute; create it in __init__"
            raise InputError(reason, place_of(self._instance.spec))


def _containers_in(values: list[Any]) -> Iterator[Any]:
    """Yield the collections within the values, including the attributes of the user's objects."""
    seen = set[int]()
    for value in values:
        if id(value) in seen:
            continue
        seen.add(id(value))
        if isinstance(value, dict | list | deque | set):
            yield value
        if isinstance(value, dict | list | deque | tuple | set | frozenset):
            values += value.values() if isinstance(value, dict) else value
        elif _may_hold_state(type(value)):
            # The second form has the slots.
            values += (getattr(value, "__dict__", None), object.__getstate__(value))


def _may_hold_state(cls: type) -> bool:
    file = getattr(sys.modules.get(cls.__module__), "__file__", None)
    return is_users(cls) and not (issubclass(cls, Sort | enum.Enum) or is_installed_file(file))


def _imported_by(function: Any) -> Iterator[tuple[str, ModuleType]]:
    """Stand-ins for the modules that it imports itself."""
    steps = (step for code in codes_of(function) for step in dis.get_instructions(code))
    return ((s.argval, ModuleType(s.argval)) for s in steps if s.opname == "IMPORT_NAME")


def _varies(value: Any, function: Any) -> bool:
    owner = getattr(value, "__self__", None) if inspect.isbuiltin(value) else None
    homes = {getattr(value, "__module__", None), getattr(owner, "__module__", None)}
    if inspect.ismodule(value):
        homes = {value.__name__}
    names = {*function.__code__.co_names, getattr(value, "__name__", "")}
    return any(
        home in _VARYING_MODULES or not names.isdisjoint(_VARYING_NAMES.get(home, ()))
        for home in ("os" if home in {"posix", "nt"} else home for home in homes)
        if isinstance(home, str)
    )


class _Endless(BaseException):
    """Interrupts a call that does not return. A spec's `except Exception` does not catch it."""


@contextlib.contextmanager
def watchdog(count: Callable[[], int]) -> Iterator[None]:
    """Raises `InputError` in place of a call that does not return. `count` is odd during a call,
    and grows with each. Signals would work only in the main thread, and not on Windows."""
    watched, done = threading.get_ident(), threading.Event()

    def watch() -> None:
        last, since = count(), time.process_time()
        while not done.wait(0.2):
            if count() != last or last % 2 == 0:
                last, since = count(), time.process_time()
            elif time.process_time() - since > LONGEST_CALL:
                interrupt = ctypes.pythonapi.PyThreadState_SetAsyncExc
                interrupt(ctypes.c_ulong(watched), ctypes.py_object(_Endless))
                since = time.process_time()

    thread = threading.Thread(target=watch, daemon=True)
    thread.start()
    try:
        try:
            yield
        finally:
            # The interrupt can still arrive here, if the call returned at the last moment.
            done.set()
            thread.join()
    except _Endless as endless:
        frames = [*traceback.walk_tb(endless.__traceback__)]
        own = [(f, line) for f, line in frames if is_users(f.f_globals.get("__name__", ""))]
        frame, line = (own or frames)[-1]
        reason = (
            f"{frame.f_code.co_name} is still running here after {LONGEST_CALL:g} s; end its loop, "
            "or make each round a step of its own"
        )
        raise InputError(reason, Place(frame.f_code.co_filename, line)) from None
