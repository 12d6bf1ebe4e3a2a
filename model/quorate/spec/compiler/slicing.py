"""Compiles the *slice* of a spec: the part that does not depend on any unsupported construct.

The compilation is extended, so a spec with unbounded lists is often its own slice.

Each step of the spec is a step of the slice, so a safety proof for the slice holds for the spec.
The argument is in docs/extending/engines.md#slices.
"""

import ast
import inspect
import math
from collections.abc import Collection, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from quorate.errors import InputError, Place
from quorate.spec import types
from quorate.spec.compiler import type_rules, values
from quorate.spec.compiler.effects import HISTORY_METHODS, READ, global_value
from quorate.spec.compiler.execution import Execution, Reference, Root, immutable
from quorate.spec.compiler.expressions import SpecObject
from quorate.spec.compiler.frames import UNBOUND, Frame
from quorate.spec.compiler.layout import Layout
from quorate.spec.compiler.omissions import MethodOmissions, Omissions, Variable, mutable_layers
from quorate.spec.compiler.processes import ProcessStatements
from quorate.spec.compiler.source import NotCompiled, Source
from quorate.spec.compiler.statements import Statements
from quorate.spec.compiler.system import OPTIONAL, CompiledSpec, Compiler, Requirement, compile_with
from quorate.spec.compiler.values import NONE, Refusal, Value
from quorate.spec.history import HISTORY
from quorate.spec.instance import Attribute, Late, Method, SpecInstance
from quorate.spec.language import Role
from quorate.spec.processes import PC
from quorate.spec.processes.nodes import BeginLoop, Jump, NextItem, Suspend, bound_names
from quorate.spec.reading import is_users, required_in
from quorate.system.first_order.terms import TRUE, Term


@dataclass(frozen=True)
class Slice:
    spec: CompiledSpec
    omissions: Omissions

    @property
    def is_whole(self) -> bool:
        return not self.omissions.causes

    @property
    def order_free(self) -> frozenset[str]:
        """The methods that were compiled in full, and that no order of a set can affect."""
        omissions = self.omissions

        def is_complete(name: str) -> bool:
            within = omissions.within[name]
            return not (within.code or within.variables or name in self.spec.uncompiled)

        return frozenset(filter(is_complete, self.spec.order_free))

    @property
    def may_fail(self) -> NotCompiled | None:
        """The reason why a step or a safety property may raise an error that the slice lacks."""
        names = (m.name for m in self.spec.instance.methods if m.role not in OPTIONAL)
        causes = (self.omissions.may_fail, *map(self.spec.uncompiled.get, names))
        return next(filter(None, causes), None)


def compile_slice(instance: SpecInstance, without: Collection[Requirement] = ()) -> Slice:
    """Compile as much of a spec as possible. In the worst case, every property is `uncompiled`."""
    omissions = Omissions(instance)

    def stable() -> CompiledSpec:
        while True:
            with suppress(_Omitted):
                return compile_with(partial(_SliceCompiler, omissions), without)

    # The first run finds the other blockers too, even if it cannot be used.
    spec = stable()
    for refusal in omissions.unanalysable():
        omissions.omit_everything(omissions.cause(refusal))
    return Slice(stable() if omissions.everything else spec, omissions)


class _Omitted(Exception):
    """Something more has been left out, so the compilation must start again."""


class _SliceCompiler(Compiler):
    is_extended = True

    def __init__(self, omissions: Omissions, without: set[Place], strings: Sequence[str]) -> None:
        self.omissions, self._is_outdated = omissions, False
        super().__init__(omissions.instance, without, strings)
        for name in [*filter(self._omitted_because, self.processes)]:
            del self.processes[name]
        for name, root in self.roots.items():
            root.omitted = omissions.attributes.get(name)

    def _omitted_because(self, method: str) -> NotCompiled | None:
        return self.omissions.methods.get(method) or self.omissions.everything

    def _check_spec(self) -> None:
        try:
            self._check_classes()
        except InputError as error:
            self.omissions.omit_everything(self.omissions.cause(error))
        for method in (method for method in self.instance.methods if method.is_refinement):
            cause = self.omissions.cause(self._refusal_of_refinement(method))
            for suffix in ("", "_at_start", " stutters"):
                self.omissions.methods[method.name + suffix] = cause

    def _declare(self, attribute: Attribute) -> None:
        if cause := self.omissions.attributes.get(attribute.name):
            self.roots[attribute.name] = Root(attribute.name)
            if isinstance(attribute.start, Late):
                self.omissions.may_fail = self.omissions.may_fail or cause
        else:
            super()._declare(attribute)

    @contextmanager
    def _compiling(self, name: str) -> Iterator[None]:
        try:
            yield
        except InputError as error:
            omissions, cause = self.omissions, self.omissions.cause(error)
            if any(attribute.name == name for attribute in self.instance.declared):
                omissions.attributes[name] = cause
            elif name and name not in omissions.methods:
                omissions.omit_method(name, cause)
            elif not omissions.everything:
                omissions.omit_everything(cause)
            else:
                raise
            raise _Omitted from None

    @contextmanager
    def _skipping_if_optional(self, method: Method) -> Iterator[None]:
        try:
            yield
        except InputError as error:
            self.uncompiled[method.name] = self.omissions.cause(error)

    def _parameter_layouts(self, method: Method) -> dict[str, Layout]:
        layouts: dict[str, Layout] = {}
        for name, type_ in () if self._omitted_because(method.name) else method.parameters:
            try:
                self._check_source(method, name, type_)
                layouts |= super()._parameter_layouts(replace(method, parameters=((name, type_),)))
            except InputError as error:
                if method.is_process or method.role not in (Role.INIT, Role.ACTION, Role.FAULT):
                    raise
                variables = self.omissions.within[method.name].variables
                variables[method.function, name] = self.omissions.cause(error)
        self.parameters[method.name] = layouts
        return layouts

    def _check_source(self, method: Method, name: str, type_: types.Type) -> None:
        """Refuse a parameter whose encoding has all its values only because of an omitted guard."""
        if any(map(_is_open_ended, types.parts(type_rules.structured(type_)))):
            for required in (r for r in required_in(method.function) if r.parameter == name):
                cause = self.omissions.attributes.get(required.attribute)
                if cause := cause or self.omissions.within[method.name].dropped_guard:
                    raise cause

    def _statements(self, execution: Execution, method: Method, text: str | None) -> Statements:
        cls = _ProcessSlicer if method.is_process or method.label else _Slicer
        texts = {method.function: text} if text else {}
        statements = cls(execution, self.constants, self.without, self.unrolled, texts)
        statements.omissions = self.omissions
        return statements

    def _run(
        self,
        execution: Execution,
        method: Method,
        arguments: Mapping[str, Value],
        after: Sequence[Value] = (),
        text: str | None = None,
    ) -> list[Term]:
        if cause := self._omitted_because(method.label[0] if method.label else method.name):
            if execution.may_change_state:
                return []
            raise cause
        arguments = {name: arguments.get(name, NONE) for name, _ in method.parameters}
        before = dict(execution.store)
        while True:
            try:
                return super()._run(execution, method, arguments, after, text)
            except _Omitted:
                if method.is_process:  # Its inferred variables may include omitted ones.
                    raise
                # Going on finds the blockers in later methods, which this omission would hide.
                self._is_outdated = True
                vars(execution).update(vars(Execution(dict(before), may_change_state=True)))

    def compiled(self) -> CompiledSpec:
        spec = super().compiled()
        if self._is_outdated:
            raise _Omitted
        return spec


def _is_open_ended(type_: types.Type) -> bool:
    is_base_class = isinstance(type_, types.RecordType) and bool(type_.record.__subclasses__())
    return is_base_class or types.is_text(type_)


@dataclass(frozen=True, eq=False)
class _OmittedArgument(Value):
    cause: NotCompiled


class _Slicer(Statements):
    """Compiles statements, and leaves out those of an action that are refused."""

    omissions: Omissions

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._variables: dict[Root, Variable] = {}
        self._selves: set[Root] = set()
        self._helper_arguments: set[tuple[object, ast.expr]] = set()

    @property
    def _within(self) -> MethodOmissions:
        return self.omissions.within[self.execution.method]

    # Leaving out code

    def _cause_for(self, node: ast.AST) -> NotCompiled | None:
        return self._within.code.get((self.frame.source.function, node))

    def _block(self, statements: Sequence[ast.stmt]) -> None:
        super()._block([node for node in statements if not self._cause_for(node)])

    @contextmanager
    def _compiling(self, node: ast.stmt | ast.expr, *, is_guard: bool = False) -> Iterator[None]:
        source, names = self.frame.source, self.frame.names
        try:
            with self.at(node):
                yield
        except InputError as error:
            nodes = _removable(node, source)
            is_in_comprehension = not all(root in self._variables for root in names.values())
            if not nodes or is_in_comprehension or not self.execution.may_change_state:
                raise
            selves = [name for name, root in names.items() if root in self._selves]
            cause, method = self.omissions.cause(error), self.execution.method
            self.omissions.omit_code(
                method, source.function, nodes, selves, cause, is_guard=is_guard
            )
            raise _Omitted from None

    def _guard(self, condition: ast.expr) -> None:
        if not self._cause_for(condition):
            with self._compiling(condition, is_guard=True):
                super()._guard(condition)

    def _call(self, node: ast.Call) -> Value:
        """An argument of a helper can be left out alone, such as a text that is only logged."""
        function = self.frame.source.function
        callee = global_value(function, node.func)
        match node.func:
            case ast.Attribute(ast.Name(owner), name) if (
                self.frame.names.get(owner) in self._selves
            ):
                callee = getattr(self.constants.instance.spec, name, None)
        if inspect.isfunction(callee) and is_users(callee):
            arguments = (*node.args, *(keyword.value for keyword in node.keywords))
            self._helper_arguments.update((function, argument) for argument in arguments)
        return super()._call(node)

    def expression(self, node: ast.expr) -> Value:
        if (self.frame.source.function, node) not in self._helper_arguments:
            return super().expression(node)
        if cause := self._cause_for(node):
            return _OmittedArgument(cause)
        with self._compiling(node):
            return super().expression(node)

    # Recording in an omitted attribute

    def call(self, function: Any, arguments: Sequence[Value], named: Mapping[str, Value]) -> Value:
        if function in HISTORY_METHODS:
            self.execution.is_order_free = False
            self.omissions.may_fail = self.omissions.may_fail or self.omissions.attributes[HISTORY]
            return NONE
        return super().call(function, arguments, named)

    def _statement(self, node: ast.stmt) -> None:
        match node:
            case ast.Expr(
                ast.Call(ast.Attribute(ast.Attribute(ast.Name(owner), name), "append"), [item], [])
            ) if self._is_omitted_list(owner, name):
                self._append(name, item)
            case _:
                super()._statement(node)

    def _is_omitted_list(self, owner: str, name: str) -> bool:
        is_omitted = (
            self.frame.names.get(owner) in self._selves and name in self.omissions.attributes
        )
        return is_omitted and self.execution.may_change_state and name in self.omissions.item_types

    def _append(self, name: str, item: ast.expr) -> None:
        """Appending an item of the right type cannot fail, so a log does not cost `no-errors`."""
        execution, cause = self.execution, self.omissions.attributes[name]
        execution.is_order_free = False
        logged, choices = len(execution.log), execution.choices
        value = self.expression(item)
        # An item that varies could make the compiler refuse the whole loop around it.
        varies = execution.choices > choices or any(a.root.type for a in execution.log[logged:])
        if _layers(value, execution) or (varies and execution.is_in_loop):
            raise cause
        type_ = self.constants.finite(self.omissions.item_types[name])
        if type_rules.has_type(value, type_) is not TRUE:
            self.omissions.may_fail = self.omissions.may_fail or cause

    # Local variables

    def _push(self, frame: Frame) -> None:
        assigned = bound_names(*frame.source.tree.body)
        for name, root in frame.names.items():
            variable = self._variables[root] = frame.source.function, name
            value = self.execution.store[root]
            self._check_use(variable, value)
            missing = (p.cause for p in values.parts(value) if isinstance(p, _OmittedArgument))
            root.omitted = next(missing, None) or self._within.variables.get(variable)
            if root.omitted and _layers(value, self.execution):
                raise root.omitted  # Omitted code could change the caller's object.
            if isinstance(value, SpecObject) and name not in assigned:
                self._selves.add(root)
        super()._push(frame)

    def _set(self, root: Root, value: Value) -> None:
        if root in self._variables:
            self._check_use(self._variables[root], value)
        super()._set(root, value)

    def _check_use(self, variable: Variable, value: Value) -> None:
        """Leave out a variable if omitted code may assign it, or may change this value of it."""
        within = self._within
        if variable in within.uses and variable not in within.variables:
            level, cause = within.uses[variable]
            if level < _layers(value, self.execution):
                within.variables[variable] = cause
                raise _Omitted

    def _about_process(self, is_label: bool, nodes: Sequence[ast.expr]) -> Value:
        name = getattr(getattr(self.expression(nodes[0]), "function", None), "__name__", "")
        omitted = {} if is_label else self.omissions.within[name].variables
        for cause in filter(None, (self.omissions.attributes.get(name + PC), *omitted.values())):
            raise cause
        return super()._about_process(is_label, nodes)

    # Globals

    def constant(self, name: str, value: Any) -> Value:
        if self.omissions.may_change(name, value):
            raise _refusal_of_changing(name)
        return super().constant(name, value)

    def attribute(self, target: Value, name: str) -> Value:
        owners = (own.value for _, own in values.options(target) if isinstance(own, values.Known))
        if any(self.omissions.may_assign(owner, name) for owner in owners):
            raise _refusal_of_changing(name)
        return super().attribute(target, name)


def _refusal_of_changing(name: str) -> Refusal:
    return Refusal(
        f"{name} may be changed by code that is not compiled; make it an attribute, or a "
        "constant such as a tuple or a frozenset"
    )


class _ProcessSlicer(_Slicer, ProcessStatements):
    pass


def _layers(value: Value, execution: Execution) -> float:
    """Return an upper bound on the nesting of the mutable objects that a value gives access to."""
    match value:
        case Reference(Root(type=type_), keys) if type_:
            return mutable_layers(type_) - len(keys)
        case Reference(root):
            return 1 if _is_flat(execution.content_of(root)) else READ
        case values.Choice(branches):
            return max((_layers(part, execution) for _, part in branches), default=0)
    with suppress(Refusal):
        if value is UNBOUND or isinstance(value, _OmittedArgument) or immutable(value):
            return 0
    return 1 if _is_flat(value) else math.inf


def _is_flat(value: Value) -> bool:
    return isinstance(value, values.ListValue) or values.is_a(value, set, list)


def _removable(node: ast.stmt | ast.expr, source: Source) -> Sequence[ast.AST]:
    """Return the code to leave out for a refused node, or nothing if the enclosing code must go.

    The rest of a function is left out too if the node decides whether the rest runs.
    """
    if not any(_jumps(node)):
        return [node]
    body: Sequence[ast.AST] = source.tree.body
    rest = body[body.index(node) :] if node in body else ()
    is_generator = inspect.isgeneratorfunction(source.function)
    has_result = any(getattr(jump, "value", True) for later in rest for jump in _jumps(later))
    return () if is_generator or has_result else rest


def _jumps(node: ast.AST, *, is_in_loop: bool = False) -> Iterator[ast.AST]:
    """Yield the statements within a node that continue somewhere outside it."""
    if isinstance(node, ast.Return | Jump | Suspend | BeginLoop | NextItem) or (
        isinstance(node, ast.Break | ast.Continue) and not is_in_loop
    ):
        yield node
    elif not isinstance(node, ast.FunctionDef):
        loop_body = node.body if isinstance(node, ast.For | ast.While) else ()
        for child in ast.iter_child_nodes(node):
            yield from _jumps(child, is_in_loop=is_in_loop or child in loop_body)
