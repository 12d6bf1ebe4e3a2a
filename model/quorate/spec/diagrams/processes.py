"""Describes processes by their labels and variables, in place of their internal attributes."""

import ast
from collections.abc import Iterator, Mapping, Sequence
from types import SimpleNamespace
from typing import Any

from quorate.spec.instance import Method, SpecInstance
from quorate.spec.interpreter import SpecState, SpecStep
from quorate.spec.processes import END, LOCALS, PC, START
from quorate.spec.processes.aliases import current_variables
from quorate.spec.processes.flow import is_named, points_in, routine_of
from quorate.spec.processes.nodes import REST
from quorate.spec.processes.state import Process
from quorate.spec.types import SortType
from quorate.spec.values import Change, ordered, shown
from quorate.text import escaped


class Status(str):
    """The position and the variables of a process, which are shown without quotes."""

    __slots__ = ()

    def __repr__(self) -> str:
        return str(self)


def without_processes(state: SpecState) -> SpecState:
    return {name: value for name, value in state.items() if not name.endswith((PC, LOCALS))}


def statuses(state: SpecState) -> SpecState:
    """Return the status of each process, under the name of its method."""

    def status(position: Any, stored: Any) -> Any:
        if isinstance(position, dict):
            return {key: status(own, stored[key]) for key, own in position.items()}
        parts = [f"{name}={text}" for name, text in _variables(state, stored).items()]
        # Without the progress of its loops, different states of a process would look the same.
        loops = (rest for name, rest in current_variables(state, stored).items() if REST in name)
        parts += (f"still to visit {shown(r)}" for r in loops if isinstance(r, list | set) and r)
        return Status(_where(position) + (f" ({', '.join(parts)})" if parts else ""))

    names = (name.removesuffix(PC) for name in state if name.endswith(PC))
    return {name: status(state[name + PC], state[name + LOCALS]) for name in names}


def described(path: Sequence[Any], value: Any) -> Iterator[str]:
    """Describe what a property has read through `q.at` or `q.local`."""
    who = _called(path[0].partition(".")[0], path[1:])
    if path[0].endswith(LOCALS):
        yield from (f"{who} has {n} = {shown(v)}" for n, v in value.items() if REST not in str(n))
    elif isinstance(value, dict):
        for key in ordered(value):
            yield from described((*path, key), value[key])
    else:
        yield f"{who} is {_where(value)}"


def lane_of(instance: SpecInstance, step: SpecStep) -> str:
    """Return the lane of a process's step: its member, if that has no other process."""
    if not (method := _process_of(instance, step)):
        return ""
    identity = [step.arguments[name] for name, _ in method.parameters]
    types = [type_ for _, type_ in method.parameters]
    alike = [m for m in instance.actions if m.is_process and [t for _, t in m.parameters] == types]
    is_member = len(alike) == len(types) == 1 and isinstance(types[0], SortType)
    return shown(identity[0]) if is_member else _called(method.name, identity)


def step_name(instance: SpecInstance, step: SpecStep) -> str:
    """Return the label that a process has reached in a step, or else the name of the action."""
    if method := _process_of(instance, step):
        identity = [step.arguments[name] for name, _ in method.parameters]
        process = Process(SimpleNamespace(**step.state), method.name, identity)
        label = points_in(process.get(PC))[-1]
        if is_named(label):
            return f"{step.action} ends" if label == END else escaped(label)
    return step.action


def progress(
    instance: SpecInstance, before: SpecState, step: SpecStep, *, is_silent: bool
) -> list[Change]:
    """List the variables that a process has set in a step, and the label that it has reached.

    If there are none and the step `is_silent` otherwise, quote the statement that it began with.
    """
    if not (method := _process_of(instance, step)):
        return []
    name, identity = method.name, [step.arguments[own] for own, _ in method.parameters]
    old, new = (Process(SimpleNamespace(**s), name, identity) for s in (before, step.state))
    previous = _variables(before, old.get(LOCALS))
    changed = [
        Change((name + LOCALS, *new.keys), f"local {variable} = {text}")
        for variable, text in _variables(step.state, new.get(LOCALS)).items()
        if previous.get(variable) != text
    ]
    label, text = points_in(new.get(PC))[-1], ""
    if is_named(label):
        text = "ends" if label == END else f"reaches {shown(label)}"
    elif is_silent and not changed:
        routine = routine_of(instance.spec, name)
        resumed = [own.blocks[point.block] for own, _, point in routine.frames(old.get(PC))]
        first, text = [routine.blocks[0], *resumed][-1][0], "moves on"
        if isinstance(first, ast.Expr | ast.Assign) and not isinstance(first.value, ast.Constant):
            text = f"runs {escaped(ast.unparse(first))}"
    return [*changed, Change((name + PC, *new.keys), text)] if text else changed


def _process_of(instance: SpecInstance, step: SpecStep) -> Method | None:
    return next((m for m in instance.actions if m.is_process and m.name == step.action), None)


def _called(name: str, identity: Sequence[Any]) -> str:
    identity = identity[0] if len(identity) == 1 and type(identity[0]) is tuple else identity
    return f"{name}({', '.join(map(shown, identity))})" if identity else name


def _where(position: str) -> str:
    *calls, label = points_in(position)
    if is_named(label):
        return f"at its {label}" if label in (START, END) else f"at {shown(label)}"
    return f"in {calls[-1].split()[0]}" if calls else "running"


def _variables(state: SpecState, stored: dict[str, Any]) -> Mapping[str, str]:
    variables = current_variables(state, stored)
    return {name: shown(variables[name]) for name in sorted(variables) if REST not in name}
