"""Notices what a spec's Python does outside its state: it changes globals, asks a clock or a random
generator, or never returns."""

import contextlib
import ctypes
import dis
import inspect
import threading
import time
import traceback
from collections.abc import Callable, Iterator
from types import ModuleType
from typing import Any

from quorate.engines.spec_search.values import Numbering, Unsupported
from quorate.errors import InputError, Place
from quorate.spec.instance import SpecInstance, place_of
from quorate.spec.reading import class_values, codes_of, functions_of, is_users, named_by
from quorate.spec.types import changeable_in

LONGEST_CALL = 3.0
"""CPU seconds."""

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
            return repr(value), repr(own)

    def check(self) -> None:
        """Raises `InputError` if a value outside the spec's state has changed."""
        after = self._contents()
        for name, _ in (
            item
            for item in (*after, *self._before)
            if item not in self._before or item not in after
        ):
            reason = f"{name} changes, but is not part of the state; give it a type in the class"
            raise InputError(reason, place_of(self._instance.spec))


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
