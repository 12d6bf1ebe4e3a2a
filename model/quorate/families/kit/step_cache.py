"""Remembers the effect of a spec's methods by the values of the attributes that they use.

Most calls fail a guard after reading two or three attributes, so one call answers for many states.
"""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, NamedTuple

from quorate.spec.instance import Method, SpecInstance
from quorate.spec.interpreter import Arguments, Interpreter, SpecError, SpecState
from quorate.spec.language import Disabled
from quorate.spec.types import frozen, has_type

type Key = tuple[object, ...]
"""The hashable values of the attributes that vary between states."""


class _OnFirstUse(NamedTuple):
    """A descriptor that copies an attribute from the state when a method first reads it."""

    name: str
    copy: Callable[[Any], Any]

    def __get__(self, spec: Any, _: type) -> Any:
        if spec is None:
            return self
        value = vars(spec)[self.name] = self.copy(spec.__state__[self.name])
        return value


@dataclass(frozen=True)
class _Recorder(Interpreter):
    """An interpreter that collects the attributes that its steps read or write in `used`."""

    used: dict[str, Any] = field(default_factory=dict)

    @cached_property
    def _lazy_spec(self) -> type:
        spec = self.instance.spec
        lazy = {name: _OnFirstUse(name, copy) for name, copy in self.instance.copiers.items()}
        return type(spec.__name__, (spec,), {"__slots__": ("__state__",), **lazy})

    def _object(self, state: SpecState) -> Any:
        spec: Any = object.__new__(self._lazy_spec)
        spec.__state__ = state
        return spec

    def _next(
        self, method: Method, state: SpecState, run: Callable[[Any], object]
    ) -> SpecState | None:
        spec = self._object(state)
        own = vars(spec)
        try:
            with self._running(method.name):
                run(spec)
        except Disabled:
            return None
        finally:
            self.used.update(own)
        used = (a for a in self.instance.attributes if a.name in own)
        changed = [a for a in used if own[a.name] != state[a.name]]
        if all(has_type(own[a.name], a.type, self.members) for a in changed):
            return {**state, **{a.name: own[a.name] for a in changed}}
        return Interpreter(self.instance)._next(method, state, run)  # This reports the error.


@dataclass(slots=True)
class _Tree:
    """A decision tree that branches on one `position` of a key, or a leaf with its `changes`."""

    position: int | None = None
    branches: dict[object, _Tree] = field(default_factory=dict)
    changes: list[dict[str, Any]] | None = None


class StepCache:
    """The steps of an instance whose states differ only in the `varying` attributes."""

    def __init__(self, instance: SpecInstance, varying: Sequence[str]) -> None:
        self.python = _Recorder(instance)
        self._positions = {name: position for position, name in enumerate(varying)}
        self._calls: dict[str, list[tuple[Arguments, _Tree]]] = {}

    def clear(self) -> None:
        self._calls.clear()

    def successors(
        self, method: Method, key: Key, state: SpecState
    ) -> Iterator[tuple[Key, SpecState]]:
        """Yield the states after a method with their keys, in the interpreter's order."""
        # Arguments that come from the state differ between states, so such calls are not reused.
        if method.sources or method.indexes or method.name not in self._calls:
            self._calls[method.name] = [(a, _Tree()) for a in self.python.choices(method, state)]
        for arguments, root in self._calls[method.name]:
            tree: _Tree | None = root
            while tree and tree.position is not None:
                tree = tree.branches.get(key[tree.position])
            changes = tree.changes if tree else None
            if changes is None:
                changes = self._run(method, arguments, state)
                self._new_leaf(root, key).changes = changes
            for change in changes:
                after = [*key]
                for name, value in change.items():
                    after[self._positions[name]] = frozen(value)
                yield tuple(after), {**state, **change}

    def _run(self, method: Method, arguments: Arguments, state: SpecState) -> list[dict[str, Any]]:
        changes, used = [], self.python.used
        used.clear()
        for _, after in self.python.outcomes(method, state, arguments):
            if isinstance(after, SpecError):
                raise after
            changes.append(
                {n: after[n] for n in used if n in self._positions and after[n] != state[n]}
            )
        return changes

    def _new_leaf(self, tree: _Tree, key: Key) -> _Tree:
        """Extend the key's path until it tests every attribute that the last call used."""
        untested = {self._positions[n]: None for n in self.python.used if n in self._positions}
        while untested or tree.position is not None:
            if tree.position is None:
                tree.position = next(iter(untested))
            untested.pop(tree.position, None)
            value = key[tree.position]
            tree = tree.branches.get(value) or tree.branches.setdefault(value, _Tree())
        return tree
