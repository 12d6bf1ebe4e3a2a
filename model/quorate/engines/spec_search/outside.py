"""Notices what a spec's Python does outside its state: it changes globals, asks a clock or a random
generator, or never returns."""

import contextlib
import ctypes
import dis
import enum
import inspect
import threading
import time
import traceback
from collections import UserDict, UserList, deque
from collections.abc import Callable, Iterator
from functools import cached_property, partial
from types import CellType, ModuleType, SimpleNamespace
from typing import Any

from quorate.errors import InputError, Place
from quorate.spec.instance import SpecInstance, place_of
from quorate.spec.language import Sort
from quorate.spec.reading import class_values, codes_of, functions_of, is_users, named_by
from quorate.spec.siblings import is_hidden
from quorate.spec.types import changeable_in

LONGEST_CALL = 3.0
"""CPU seconds."""

_COLLECTIONS = (dict, list, deque, set, bytearray)
_NAMESPACES = (SimpleNamespace, UserDict, UserList)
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
            for name, _ in _imported_by(function):
                if is_hidden(name, function.__code__.co_filename):
                    reason = (
                        f"{function.__name__} would import another folder's {name}; import it at "
                        "the top of the file"
                    )
                    raise InputError(reason, place_of(function))
        self._before = self._contents()
        self._make_copies()

    def _values(self) -> Iterator[tuple[str, Any]]:
        yield from class_values(self._instance.spec)
        for function in self._functions:
            yield from named_by(function)

    @property
    def changeable(self) -> set[int]:
        """The ids of objects that a state must not hold."""
        return {own for _, value in self._values() for own in changeable_in(value)}

    def _contents(self) -> list[tuple[str, object]]:
        return [(name, _content(value)) for name, value in self._values()]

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

    def after_call(self) -> None:
        """Notice a change at once, because a later call may undo it.

        A full `check` is too slow for every call, so shallow copies are compared first.
        """
        try:
            is_unchanged = self._containers == self._copies
        except ValueError:  # NumPy's arrays have no truth value.
            is_unchanged = False
        if not is_unchanged:
            self.check()
            self._make_copies()

    def _make_copies(self) -> None:
        values = [value for _, value in self._values()]
        modules = {
            value for value in values if inspect.ismodule(value) and is_users(value.__name__)
        }
        scopes = {id(function.__globals__): function.__globals__ for function in self._functions}
        containers = [*scopes.values(), *map(vars, modules)]
        containers += map(_live_view, _holders_in([self._instance.spec, *values]))
        closures = (function.__closure__ or () for function in self._functions)
        cells = [cell for closure in closures for cell in closure if cell != CellType()]
        self._containers = [*containers, *cells]
        copies = [container.copy() for container in containers]
        self._copies = [*copies, *(CellType(cell.cell_contents) for cell in cells)]


def _content(value: Any) -> object:
    if inspect.ismodule(value) or inspect.isroutine(value):
        return id(value)
    holders = _holders_in([value])
    return repr([value, *(h if isinstance(h, _COLLECTIONS) else _attributes(h) for h in holders)])


def _holders_in(values: list[Any]) -> Iterator[Any]:
    """Yield the collections, and the user's objects and classes, that the values lead to."""
    seen = set[int]()
    for value in values:
        if id(value) in seen:
            continue
        seen.add(id(value))
        cls = value if inspect.isclass(value) else type(value)
        if isinstance(value, _COLLECTIONS):
            yield value
        if isinstance(value, dict | list | deque | tuple | set | frozenset):
            values += value.values() if isinstance(value, dict) else value
            values.append(getattr(value, "__dict__", None))  # A subclass may have attributes.
        elif _may_hold_state(cls):
            yield value
            values += (*_attributes(value).values(), *cls.__mro__)


def _may_hold_state(cls: type) -> bool:
    """Most of Python's own objects do not count. A logger changes, but no spec depends on that."""
    if is_users(cls):
        return not issubclass(cls, Sort | enum.Enum)
    return cls in _NAMESPACES or cls.__module__ in ("queue", "threading", "_thread")


def _attributes(holder: Any) -> dict[str, Any]:
    """Return the attributes of a class or an object, including slots but not cached properties."""
    if inspect.isclass(holder):
        return dict(class_values(holder))
    cls = type(holder)
    if cls.__module__ == "_thread":
        return {"lock": repr(holder)}  # A lock has no attributes, but this says who holds it.
    state: Any = object.__getstate__(holder)
    own = {**(state[0] or {}), **state[1]} if isinstance(state, tuple) else state or {}
    return {n: v for n, v in own.items() if not isinstance(getattr(cls, n, None), cached_property)}


def _live_view(holder: Any) -> Any:
    """Return something that follows the holder's contents, and can be copied and compared."""
    if isinstance(holder, _COLLECTIONS):
        return holder
    has_slots = hasattr(type(holder), "__slots__") or not hasattr(holder, "__dict__")
    return _Attributes(holder) if has_slots else vars(holder)


class _Attributes:  # noqa: PLW1641 - it stands for a dict
    """A live view of an object whose attributes are not all in its `__dict__`."""

    def __init__(self, holder: object) -> None:
        self.copy = partial(_attributes, holder)

    def __eq__(self, other: object) -> bool:
        return self.copy() == other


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
