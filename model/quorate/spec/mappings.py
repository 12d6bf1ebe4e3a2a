"""Turns the result of a refinement mapping into a state of the abstract spec."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any

from quorate.errors import FatalInputError
from quorate.spec.instance import MISSING, place_of
from quorate.spec.interpreter import Interpreter, SpecState
from quorate.spec.processes import END, LOCALS, PC, START
from quorate.spec.processes.aliases import Alias
from quorate.spec.processes.flow import Routine, is_at, routine_of
from quorate.spec.processes.loops import Cursor
from quorate.spec.processes.state import Process, processes_in
from quorate.spec.types import within
from quorate.spec.values import shown
from quorate.text import enumerated


@dataclass(frozen=True)
class MappingReader:
    """Reads what the method `mapping` returns. `python` runs the abstract spec."""

    python: Interpreter
    mapping: Any

    def state(self, given: Any) -> SpecState:
        """Add the omitted constants, and convert labels and variables to what a process stores."""
        instance = self.python.instance
        keys = {a.name: a.name.removesuffix(PC) for a in instance.attributes}
        if isinstance(given, Mapping):  # "run.pc" is another spelling of "run".
            keys |= {name: name for name in keys if name in given}
        state = {
            attribute.name: self.python.start(attribute)
            for attribute in instance.attributes
            if attribute.start is not MISSING
            if attribute.is_constant or attribute.name.endswith(LOCALS)
        }
        self._check_keys("the mapping", given, keys.values(), optional=state)
        for name in (action.name for action in instance.actions if action.is_process):
            if identities := state[name + LOCALS]:
                for key in filter(given.__contains__, (keys[name + PC], name + LOCALS)):
                    self._check_keys(f"the mapping of {key}", given[key], identities)
            variables = given.get(name + LOCALS, identities)
            labels = given[keys[name + PC]]
            if identities:
                paused = {
                    key: self._paused(name, labels[key], variables[key]) for key in identities
                }
                state[name + PC] = {key: position for key, (position, _) in paused.items()}
                state[name + LOCALS] = {key: kept for key, (_, kept) in paused.items()}
            else:
                state[name + PC], state[name + LOCALS] = self._paused(name, labels, variables)
        state |= {a.name: given[a.name] for a in instance.declared if a.name in given}
        return {name: state[name] for name in keys}

    def check_variables(self, mapped: SpecState, reached: SpecState) -> None:
        """Refuse a mapping that lacks a variable which an abstract step has stored.

        The source code cannot tell, because a variable may still be unassigned at a label.
        """
        for given, process in zip(self._processes(mapped), self._processes(reached), strict=True):
            position = process.get(PC)
            for name, value in process.get(LOCALS).items() if position == given.get(PC) else ():
                keeps = f"{process.name} keeps the variable {name} at {position!r}"
                if any(isinstance(part, Alias | Cursor) for part in within(value)):
                    raise self._refusal(f"{keeps}, which shares a mutable object; use a copy")
                if name not in given.get(LOCALS):
                    raise self._refusal(
                        f"{keeps}, with a value such as {shown(value)}; map it under the key "
                        f"{process.name + LOCALS!r}"
                    )

    def _processes(self, state: SpecState) -> Iterator[Process]:
        names = (action.name for action in self.python.instance.actions if action.is_process)
        return processes_in(SimpleNamespace(**state), names)

    def _paused(self, name: str, label: Any, variables: Any) -> tuple[str, dict[str, Any]]:
        """Return a process's position, and those of the variables that it keeps there."""
        routine = routine_of(self.python.instance.spec, name)
        if problem := routine.unknown_label(label):
            raise self._refusal(problem)
        positions = [START, *_positions(routine), END]
        matches = [] if label in positions else [p for p in positions if is_at(p, label)]
        if len(matches) > 1:
            options = enumerated([*map(repr, matches)], "or")
            raise self._refusal(f"{name} reaches {label!r} through several calls; write {options}")
        position = matches[0] if matches else label
        known = {variable for p in (*positions, position) for variable in _kept(routine, p)}
        self._check_keys(f"the mapping of {name}'s variables", variables, sorted(known), known)
        return position, {v: variables[v] for v in _kept(routine, position) if v in variables}

    def _check_keys(
        self, subject: str, given: Any, keys: Collection[Any], optional: Collection[Any] = ()
    ) -> None:
        if not isinstance(given, Mapping):
            problem = f"is {shown(given)}"
        elif unknown := [key for key in given if key not in keys]:
            problem = f"has the unknown key {unknown[0]!r}"
        elif missing := [key for key in keys if key not in given and key not in optional]:
            problem = f"lacks the key {missing[0]!r}"
        else:
            return
        wanted = [repr(key) for key in keys if key not in optional] or [*map(repr, keys)]
        remedy = f"a dict with {enumerated(wanted)}" if wanted else "an empty dict"
        raise self._refusal(f"{subject} {problem}; give {remedy}")

    def _refusal(self, reason: str) -> FatalInputError:
        return FatalInputError(reason, place_of(self.mapping, self.mapping.__name__))


def _positions(routine: Routine, callers: tuple[Routine, ...] = ()) -> Iterator[str]:
    """Yield the positions at which a routine can pause without recursion."""
    for point in routine.points if routine not in callers else ():
        if procedure := routine.procedures.get(point):
            yield from (point + rest for rest in _positions(procedure.routine, (*callers, routine)))
        else:
            yield point


def _kept(process: Routine, position: str) -> Iterator[str]:
    for routine, prefix, point in process.frames(position):
        yield from (prefix + variable for variable in routine.live[point.block])
