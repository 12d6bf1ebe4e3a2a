"""Crash and recovery for specs (docs/protocols/language.md#crash-and-recovery)."""

import inspect
import linecache
import typing
from collections import deque
from collections.abc import Collection, Iterator, Sequence
from hashlib import sha256
from types import FunctionType
from typing import TYPE_CHECKING, Annotated, Any, ClassVar

from quorate.spec.history import HISTORY, History
from quorate.spec.instance import MISSING, Attribute, SpecInstance
from quorate.spec.interpreter import RUNNING, Interpreter
from quorate.spec.language import (
    Const,
    Each,
    Mark,
    Range,
    Sort,
    Spec,
    action,
    each_step,
    fair_groups,
    fault,
    require,
)
from quorate.spec.libraries import refuse_reserved_names
from quorate.spec.network import RECEIVERS, Network
from quorate.spec.processes import LOCALS, PC, START
from quorate.spec.reading import codes_of, functions_of, is_users
from quorate.spec.types import DictType, OtherType, SortType, Type, changeable_in

_OWN_NAMES = ("down", "crashes", "max_crashes")


class Crashes(Spec):
    """A spec whose `nodes` can crash and restart, with at most `max_crashes` crashes in total.

    A crash resets the node's entry in every dict that is not listed as `durable`. Attributes that
    belong to no node are listed as `shared`. A node may stay down forever, unless `fair_restart`
    is set. A subclass keeps the options that it does not give.
    """

    _crash_options: ClassVar[dict[str, Any]] = {}
    _node_processes: ClassVar[tuple[str, ...]] = ()
    """The processes whose first parameter is a node. They take no steps while it is down."""
    _node_dicts: ClassVar[tuple[str, ...]] = ()
    """The attributes in which each node has an entry of its own."""
    _volatile: ClassVar[tuple[str, ...]] = ()
    """The `_node_dicts` that a crash resets."""

    if TYPE_CHECKING:
        down: set[Any]
        crashes: int
        max_crashes: int

        def _forget(self, node: Any) -> None: ...
        def _is_unchanged(self, after: Any, node: Any) -> bool: ...

    def __init_subclass__(
        cls,
        *,
        nodes: type[Sort] | None = None,
        durable: str | Collection[str] | None = None,
        shared: str | Collection[str] | None = None,
        max_crashes: int | None = None,
        fair_restart: bool | None = None,
        **others: Any,
    ) -> None:
        super().__init_subclass__(**others)
        if not is_users(cls):
            return  # The search derives classes that only observe the spec.
        refuse_reserved_names(cls, Crashes, _OWN_NAMES)
        given = {
            "nodes": nodes,
            "durable": [durable] if isinstance(durable, str) else durable,
            "shared": [shared] if isinstance(shared, str) else shared,
            "max_crashes": max_crashes,
        }
        cls._crash_options = cls._crash_options | {n: v for n, v in given.items() if v is not None}
        _declare(cls, **cls._crash_options)
        if fair_restart is False and not all(g.actions for g in fair_groups(cls).values()):
            raise TypeError(
                "q.fair without actions includes restart, despite fair_restart=False; list the "
                "actions of the group"
            )
        if fair_restart is not None:
            restart = _with_annotations(cls.restart, cls.restart.__annotations__)
            cls.restart = action(fair="weak" if fair_restart else None)(restart)  # type: ignore[method-assign]

    @fault
    def crash(self, node: Any) -> None:
        """The node goes down and loses its volatile state."""
        require(node not in self.down and self.crashes < self.max_crashes)
        self.down.add(node)
        self.crashes += 1
        self._forget(node)

    @action
    def restart(self, node: Any) -> None:
        """The node comes back with its durable state."""
        require(node in self.down)
        self.down.remove(node)

    @each_step
    def idle_while_down(self, after: Any, node: Any) -> bool:
        """Steps that change a node's state require that the node is not in self.down."""
        return node not in self.down or node not in after.down or self._is_unchanged(after, node)


def _declare(
    spec: type[Crashes],
    nodes: Any = None,
    durable: Collection[str] = (),
    shared: Collection[str] = (),
    max_crashes: int | None = None,
) -> None:
    """Give the class the attributes and methods that depend on its nodes."""
    if not (isinstance(nodes, type) and issubclass(nodes, Sort)):
        raise TypeError("q.Crashes needs the q.Sort whose members crash; write nodes=Node")
    if type(max_crashes) is not int or max_crashes < 0:
        raise TypeError("q.Crashes needs a bound on the number of crashes; write max_crashes=1")
    spec.__annotations__ = inspect.get_annotations(spec) | {
        "down": set[nodes],
        "crashes": Annotated[int, Range(0, "max_crashes")],
        "max_crashes": Const[int],
    }
    spec.down, spec.crashes, spec.max_crashes = set(), 0, max_crashes
    for name in ("crash", "restart", "idle_while_down"):
        if not is_users(method := getattr(spec, name)):
            setattr(spec, name, _with_annotations(method, {"node": nodes}))
    spec._node_processes = tuple(_processes_of(spec, nodes))
    owned = [*_node_state(spec, SortType(nodes), durable, shared)]
    spec._node_dicts = tuple(attribute.name for attribute in owned)
    spec._volatile = tuple(name for name in spec._node_dicts if name not in durable)
    _define_forgetting(spec, owned, durable)
    if spec._node_processes:
        _mark_uncompiled(spec, "a process that can crash is not compiled; use actions")
    else:
        _refuse_unguarded(spec)


def _mark_uncompiled(spec: type, reason: str) -> None:
    spec.__annotations__["crashes"] = Annotated[int, OtherType(int, reason)]


def _refuse_unguarded(spec: type) -> None:
    """Refuse a spec in which a crash stops nothing, because it would tolerate any crash."""
    functions = functions_of(spec)
    has_marks = any(hasattr(function, "__quorate__") for function in functions)
    if has_marks and not any("down" in code.co_names for f in functions for code in codes_of(f)):
        raise TypeError(
            "a crash stops no action; add q.require(node not in self.down) to a node's actions"
        )


def _with_annotations(method: Any, annotations: dict[str, Any]) -> FunctionType:
    """Copy a method without its decorator, so that the base class keeps the original."""
    copy = FunctionType(method.__code__, method.__globals__, closure=method.__closure__)
    copy.__annotations__ = annotations
    return copy


def _steps_with_node(spec: type, nodes: type) -> Iterator[tuple[str, Mark, int]]:
    """Yield each process and fair action that takes a node, with that parameter's position.

    For an action, a message that is addressed to a node counts as that node, and the node that a
    group is fair to counts as the first parameter.
    """
    members = (pair for base in reversed(spec.__mro__) for pair in vars(base).items())
    marks = {name: own.__quorate__ for name, own in members if hasattr(own, "__quorate__")}
    groups = fair_groups(spec).values()
    for name, mark in sorted(marks.items()):
        is_fair = mark.fair or any(group.includes(name, mark.role) for group in groups)
        if mark.is_process or (is_fair and name != "restart"):
            hints = typing.get_type_hints(getattr(spec, name))
            types = [*map(_without_alias, hints.values())]
            if nodes in types:
                parameter = [*hints][types.index(nodes)]
                is_per_node = any(
                    g.includes(name, mark.role) and parameter in g.per for g in groups
                )
                yield name, mark, 0 if is_per_node and not mark.is_process else types.index(nodes)
            elif types and not mark.is_process and _is_addressed_to(nodes, types[0]):
                yield name, mark, 0


def _is_addressed_to(nodes: type, message: Any) -> bool:
    classes = (own for own in typing.get_args(message) or [message] if isinstance(own, type))
    fields = (typing.get_type_hints(own).get(name) for own in classes for name in RECEIVERS)
    return nodes in map(_without_alias, fields)


def _without_alias(hint: Any) -> Any:
    inner = getattr(hint, "__value__", getattr(hint, "__supertype__", None))
    return hint if inner is None else _without_alias(inner)


def _reads_down(spec: type, method: str) -> bool:
    """Whether the method, or a helper that it names, mentions `down`."""
    functions, names = functions_of(spec), [method]
    for name in names:
        codes = (code for f in functions if f.__name__ == name for code in codes_of(f))
        names += {used for code in codes for used in code.co_names} - set(names)
    return "down" in names


def _processes_of(spec: type, nodes: type) -> Iterator[str]:
    """Yield the nodes' processes, and refuse steps that would make progress on a crashed node."""
    for name, mark, position in _steps_with_node(spec, nodes):
        if mark.is_process and position:
            raise TypeError(
                f"it is unclear whether a crash stops {name}; make the node its first parameter, "
                "or pick the node with q.choose if the process runs elsewhere"
            )
        if mark.is_process:
            yield name
        elif not position and not _reads_down(spec, name):
            raise TypeError(
                f"a crash may not stop the fair action {name}; add q.require(node not in self.down)"
            )


def _node_state(
    spec: type[Spec], node: SortType, durable: Collection[str], shared: Collection[str]
) -> Iterator[Attribute]:
    """Yield the attributes that belong to the nodes. No other one may survive a crash unlisted."""
    attributes = {attribute.name: attribute for attribute in SpecInstance(spec).declared}
    for option, names in (("durable", durable), ("shared", shared)):
        if unknown := set(names) - set(attributes):
            raise TypeError(
                f"{option} lists {min(unknown)!r}, which is not an attribute; correct the name"
            )
    libraries = {"network": Network, HISTORY: History}
    kept = {*shared, *_OWN_NAMES, *(n for n, base in libraries.items() if issubclass(spec, base))}
    for name, attribute in attributes.items():
        if attribute.is_constant or name in kept:
            continue
        if _key_of(attribute.type) != node:
            raise TypeError(
                f"it is unclear what a crash does to {name}; make it a "
                f"dict[{node.sort.__name__}, ...], or write shared=[{name!r}] if it belongs to "
                "no node"
            )
        if attribute.start is MISSING and name not in durable:
            raise TypeError(
                f"a crash resets {name}, which has no initial value; give it one with q.each, "
                "or list it in durable"
            )
        yield attribute


def _key_of(type_: Type) -> Type | None:
    match type_:
        case DictType(key):
            return key
        case OtherType(type() as cls, arguments=(key, *_)) if issubclass(cls, dict):
            return key
    return None


def _define_forgetting(
    spec: type[Crashes], owned: Sequence[Attribute], durable: Collection[str]
) -> None:
    """Generate `_forget` and `_is_unchanged`. The compiler needs source that names each attribute,
    and without the compiler there would be no proofs for any size."""
    scope = {"__name__": __name__, "deque": deque, "reset": _reset, "stop": _stop_processes}
    resets = ["stop(self, node)"] if spec._node_processes else []
    tests = [f"self.{a.name}.get(node) == after.{a.name}.get(node)" for a in owned]
    for attribute in (a for a in owned if a.name not in durable):
        name, start = attribute.name, attribute.start
        if start == {}:
            resets.append(f"self.{name}.pop(node, None)")
        elif isinstance(start, Each) and repr(start.value) in ("set()", "[]", "{}", "deque([])"):
            resets.append(f"self.{name}[node] = {start.value!r}")
        elif isinstance(start, Each) and not (
            isinstance(start.value, Each) or changeable_in(start.value)
        ):
            scope[f"initial_{name}"] = start.value
            resets.append(f"self.{name}[node] = initial_{name}")
        else:
            remedy = "give q.each an empty collection or an immutable value"
            _mark_uncompiled(spec, f"resetting {name} is not compiled; {remedy}")
            resets.append(f"reset(self, {name!r}, node)")
    source = (
        f"def _forget(self, node):\n    {'; '.join(resets) or 'pass'}\n"
        f"def _is_unchanged(self, after, node):\n    return {' and '.join(tests) or True}\n"
    )
    file = f"<q.Crashes {sha256(source.encode()).hexdigest()[:8]}>"
    linecache.cache[file] = (len(source), None, source.splitlines(keepends=True), file)
    exec(compile(source, file, "exec"), scope)
    for name in ("_forget", "_is_unchanged"):
        setattr(spec, name, scope[name])


def _initial(name: str) -> Any:
    instance = RUNNING.get()
    return Interpreter(instance).start(next(a for a in instance.attributes if a.name == name))


def _reset(spec: Crashes, name: str, node: Sort) -> None:
    if node in (initial := _initial(name)):
        getattr(spec, name)[node] = initial[node]
    else:
        getattr(spec, name).pop(node, None)


def _stop_processes(spec: Crashes, node: Sort) -> None:
    for name in spec._node_processes:
        for key in _initial(name + PC):
            if node == (key[0] if isinstance(key, tuple) else key):
                getattr(spec, name + PC)[key] = START
                getattr(spec, name + LOCALS)[key] = {}
