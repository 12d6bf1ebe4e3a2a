"""Compiles statements, and calls of functions that are written in Python."""

import ast
import inspect
import sysconfig
from collections.abc import Iterator, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import replace
from functools import partial
from typing import Any

from quorate.errors import Place
from quorate.spec.compiler import functions, library, logic, values
from quorate.spec.compiler.constants import Constants
from quorate.spec.compiler.execution import (
    Change,
    Execution,
    Field,
    Read,
    Reference,
    Root,
    Write,
    fields,
)
from quorate.spec.compiler.expressions import Expressions, SpecObject
from quorate.spec.compiler.frames import UNBOUND, Frame, assigned_names
from quorate.spec.compiler.library import Iteration
from quorate.spec.compiler.loops import UnorderedLoop
from quorate.spec.compiler.values import (
    INT,
    NONE,
    NOTHING,
    Atom,
    Case,
    Known,
    Mistake,
    Product,
    Refusal,
    Value,
    boolean,
    is_a,
    list_of,
)
from quorate.spec.language import OrderedSort
from quorate.system.first_order.terms import FALSE, TRUE, Term, and_, not_, or_

Bindings = dict[str, Value]
_STANDARD_LIBRARY = sysconfig.get_path("stdlib")


class Statements(Expressions):
    """Compiles Python statements. `unrolled` are the loops over ordered collections whose result
    depends on the order. `texts` has the source of functions that have no file."""

    def __init__(
        self,
        execution: Execution,
        constants: Constants,
        without: set[Place],
        unrolled: set[ast.For],
        texts: Mapping[Any, str],
    ) -> None:
        super().__init__(execution, constants, without)
        self.unrolled = unrolled
        self.texts = texts

    def call(self, function: Any, arguments: Sequence[Value], named: Mapping[str, Value]) -> Value:
        if not inspect.isfunction(function) or _is_standard(function):
            name = getattr(function, "__name__", "this")
            raise Refusal(f"{name} is not compiled; write a plain function or a comprehension")
        if any(frame.source.function is function for frame in self.frames):
            raise Refusal(f"{function.__name__} calls itself; write a loop over a range instead")
        source, code = (
            self.constants.source_of(function, self.texts.get(function)),
            function.__code__,
        )
        if source.tree.args.kwarg:
            raise Refusal(f"** is not compiled; name each parameter of {function.__name__}")
        signature = functions.signature_of(function)
        given = functions.bind(signature, arguments, named)
        names = {name: Root(name) for name in (*code.co_varnames, *code.co_cellvars)}
        store = dict.fromkeys(names.values(), UNBOUND)
        for name, parameter in signature.parameters.items():
            if parameter.kind is parameter.VAR_POSITIONAL:
                given[name] = Product(tuple, given.get(name, ()))
            value = given.get(name) or self.constant(name, parameter.default)
            store[names[name]] = self.execution.named(value)
        result, returned = Root("the result"), Root("whether it returns")
        store |= {result: NOTHING, returned: boolean(FALSE)}
        self.execution.store |= store
        self._push(Frame(source, names, next(iter(given.values()), NONE), result, [returned]))
        self._block([*source.tree.body, ast.copy_location(ast.Return(None), source.tree)])
        self.frames.pop()
        value = self.execution.store[result]
        for root in store:
            del self.execution.store[root]
        return value

    def _push(self, frame: Frame) -> None:
        self.frames.append(frame)

    def _compiling(self, node: ast.stmt) -> AbstractContextManager[None]:
        return self.at(node)

    def _block(self, statements: Sequence[ast.stmt]) -> None:
        for position, statement in enumerate(statements):
            rest = [*statements[position + 1 :]]
            if isinstance(statement, ast.If) and _leaves(statement.body) and rest:
                # The rest is the other arm, which gives simpler terms than the flags below.
                statement = ast.If(statement.test, statement.body, statement.orelse + rest)  # noqa: PLW2901
                rest = []
            with self._compiling(statements[position]):
                self._statement(statement)
            has_left = self._is_set(self.frame.exits)
            if not rest or has_left is not FALSE:
                self.execution.branch(not_(has_left), partial(self._block, rest))
                return

    def _is_set(self, flags: Sequence[Root]) -> Term:
        term = or_(*(values.truth(self.execution.store[flag]) for flag in flags))
        return TRUE if logic.is_valid(term) else self.execution.simplified(term)

    def _set(self, root: Root, value: Value) -> None:
        self.execution.write(Write(root, (), Change.ASSIGN, value))

    def _statement(self, node: ast.stmt) -> None:
        execution, frame = self.execution, self.frame
        match node:
            case ast.Pass() | ast.Expr(ast.Constant()) | ast.AnnAssign(value=None):
                pass
            case ast.Expr(ast.Call() | ast.NamedExpr() | ast.BoolOp() | ast.IfExp() as expression):
                self.expression(expression)
            case ast.Expr():
                raise Mistake("this has no effect; assign it, or pass it to q.require")
            case ast.Assign(targets, expression):
                value = self.expression(expression)
                value = execution.named(value) if len(targets) > 1 else value
                for target in targets:
                    self.assign(target, value)
            case ast.AnnAssign(target, _, expression) if expression:
                self.assign(target, self.expression(expression))
            case ast.AugAssign():
                self._augmented(node)
            case ast.Delete(targets) if all(isinstance(t, ast.Subscript) for t in targets):
                for target in targets:
                    self._delete(target)
            case ast.If(test, then, otherwise):
                arms = (partial(self._block, then), partial(self._block, otherwise))
                execution.branch(self.test(test), *arms)
            case ast.Match(subject, cases):
                self._match(execution.named(self.expression(subject)), cases)
            case ast.For():
                self._for(node)
            case ast.Return(expression):
                self._set(frame.result, self.expression(expression) if expression else NONE)
                self._set(frame.exits[0], boolean(TRUE))
            case ast.Break() | ast.Continue():
                self._set(frame.exits[1 if isinstance(node, ast.Break) else 2], boolean(TRUE))
            case ast.Assert(test):
                execution.fail(not_(self.test(test)))
            case ast.Raise(ast.Call(raised) | (ast.Name() as raised)) if self._is_exception(raised):
                execution.fail(TRUE)
            case _:
                what, remedy = REFUSED_STATEMENTS.get(
                    type(node), ("this statement", "see docs/protocols/proofs.md")
                )
                raise Refusal(f"{what} is not compiled; {remedy}")

    def _is_exception(self, node: ast.expr) -> bool:
        cls = getattr(self.expression(node), "value", None)
        return inspect.isclass(cls) and issubclass(cls, Exception)

    # Assignments

    def assign(self, target: ast.expr, value: Value) -> None:
        with self.at(target):
            match target:
                case ast.Name(name) if name not in self.frame.names:
                    raise Refusal(f"{name} is not a local variable; keep its value in an attribute")
                case ast.Name(name):
                    self._set(self.frame.names[name], self.execution.named(value))
                case ast.Attribute(owner, name):
                    self._set_attribute(self.expression(owner), name, value)
                case ast.Subscript(container, ast.Slice() as span):
                    if values.may_be_iterator(value):
                        raise Refusal(
                            "an iterator may read what this changes; write [...] around it"
                        )
                    self._set_slice(container, span, value)
                case ast.Subscript(container, key):
                    self._set_item(self.expression(container), self.expression(key), value)
                case ast.Tuple(targets) | ast.List(targets):
                    self.execution.each(
                        value,
                        lambda option: (
                            is_a(option, tuple)
                            or (self.constants.is_extended and option is not NONE)
                        ),
                        "only tuples can be unpacked; for an item of a set, use a parameter",
                        partial(self._unpack, targets),
                    )
                case _:
                    raise Refusal("* is not compiled here; write one name for each item")

    def _unpack(self, targets: Sequence[ast.expr], value: Value) -> None:
        items: Sequence[Value]
        stars = [n for n, target in enumerate(targets) if isinstance(target, ast.Starred)]
        if stars and self.constants.is_extended:
            sequence = replace(self.library.sequence(value), cls=list)
            items = self.library.lists.split(sequence, stars[0], len(targets) - stars[0] - 1)
            targets = [t.value if isinstance(t, ast.Starred) else t for t in targets]
        elif is_a(value, tuple):
            items = library.unpacked(value, len(targets))
        else:
            items = self.functions.unpacked(value, len(targets))
        for target, item in zip(targets, items, strict=True):
            self.assign(target, item)

    def _set_attribute(self, owner: Value, name: str, value: Value) -> None:
        execution = self.execution
        if isinstance(owner, SpecObject):
            root = self._attribute_root(owner, name)
            self._set(root, execution.stored(value, root))
            return

        def set_field(record: Value) -> None:
            assert isinstance(record, Reference)
            stored = execution.stored(value, record.root)
            execution.change(record, Change.ASSIGN, stored, Known(Field(name)))

        self._check_field(owner, name)
        execution.each(owner, lambda option: option is not NONE, _ONLY_FIELDS, set_field)

    def _check_field(self, owner: Value, name: str) -> None:
        for _, option in values.options(owner):
            has_field = isinstance(option, Reference) and name in fields(
                self.execution.peek(option)
            )
            if not (has_field or option is NONE):
                raise Refusal(_ONLY_FIELDS)

    def _attribute_root(self, owner: SpecObject, name: str) -> Root:
        if name not in owner.attributes:
            self.attribute(owner, name)
            raise Mistake(f"{name} is not part of the state; give it a type in the class")
        return owner.attributes[name]

    def _is_dict(self, option: Value) -> bool:
        return is_a(self.execution.peek(option), dict)

    def _has_items(self, option: Value) -> bool:
        if is_a(self.execution.peek(option), list) and self.constants.is_extended:
            raise Refusal("this list can only be appended to; build a new one")
        return self._is_dict(option) or self.library.is_list(option)

    def _set_item(self, container: Value, key: Value, value: Value) -> None:
        set_item = partial(self.library.set_item, key=key, value=value)
        self.execution.each(container, self._has_items, _ONLY_DICTS, set_item)

    def _set_slice(self, container: ast.expr, span: ast.Slice, items: Value) -> None:
        def use(target: Value, lower: Term, upper: Term | None) -> None:
            self.library.lists.set_slice(target, lower, upper, self.library.sequence(items))

        self.with_slice(container, span, use)

    def _delete(self, target: ast.expr) -> None:
        assert isinstance(target, ast.Subscript)
        if isinstance(target.slice, ast.Slice):
            self._set_slice(target.value, target.slice, list_of(list, ()))
            return
        container, key = self.expression(target.value), self.expression(target.slice)

        def delete(option: Value) -> Value:
            if self.library.is_list(option):
                return self.library.lists.pop(option, self.library.number(key))
            return self.methods.call(option, "pop", [key])

        self.execution.each(container, self._has_items, _ONLY_DICTS, delete)

    def _augmented(self, node: ast.AugAssign) -> None:
        execution, target = self.execution, node.target
        key: Value | None = None
        if isinstance(target, ast.Subscript):
            container, key = self.expression(target.value), self.expression(target.slice)
            old = self.library.subscript(container, key)
            store = partial(self._set_item, container, key)
            is_one_cell = isinstance(container, Reference) and self._is_dict(container)
        elif isinstance(target, ast.Attribute):
            container = self.expression(target.value)
            with self.at(target):
                old = self.attribute(container, target.attr)
            store = partial(self._set_attribute, container, target.attr)
            if isinstance(container, SpecObject):
                is_one_cell = target.attr in container.attributes
            else:
                self._check_field(container, target.attr)
                key, is_one_cell = Known(Field(target.attr)), isinstance(container, Reference)
        else:
            old, store = self.expression(target), partial(self.assign, target)
            is_one_cell = target.id in self.frame.names
        logged = len(execution.log)
        operand = self.expression(node.value)
        is_counter = isinstance(old, Atom) and old.kind == INT and logic.is_none(old.term) is FALSE
        if is_counter and is_one_cell and isinstance(node.op, ast.Add | ast.Sub):
            cell = execution.log[logged - 1]
            written = {a.root for a in execution.log[logged:] if isinstance(a, Write)}
            if cell.root not in written:
                # The sum does not depend on the order of a loop, so this does not count as a read.
                execution.log[logged - 1] = Read(cell.root, cell.keys, presence=True)
                step = self.library.number(operand)
                step = logic.negative(step) if isinstance(node.op, ast.Sub) else step
                if key:
                    execution.change(container, Change.INCREMENT, values.integer(step), key)
                else:
                    execution.write(Write(cell.root, (), Change.INCREMENT, values.integer(step)))
                return

        def update(option: Value) -> None:
            if not isinstance(option, Reference):
                store(self.library.binary(node.op, option, operand))
                return
            self.methods.in_place(node.op, option, operand)
            if isinstance(target, ast.Subscript):  # Python stores it again, which a tuple refuses.
                execution.each(container, self._is_dict, _ONLY_DICTS, lambda _: None)

        if any(isinstance(part, Reference) for _, part in values.branches(old)):
            execution.each(old, lambda option: option is not NONE, "", update)
        else:
            update(old)

    # Loops

    def _for(self, node: ast.For) -> None:
        execution, frame = self.execution, self.frame
        logged = len(execution.log)
        iterable, exits, broke = self.expression(node.iter), frame.exits, Root("whether it breaks")
        iteration = self.library.unrolled(iterable) if node in self.unrolled else None
        if iteration is None:
            iteration = self.library.iteration(iterable)
            is_sorted = isinstance(iterable, library.Sorted) or (
                isinstance(iterable, Known) and issubclass(iterable.value, OrderedSort)
            )
            if (is_sorted or iteration.span) and node not in self.unrolled:
                self.has_order.add(node)
        execution.store[broke] = boolean(FALSE)
        ends = [exits[0], broke]

        def body(iteration: Iteration, case: Case) -> None:
            continued = Root("whether it continues")
            execution.store[continued], frame.exits = boolean(FALSE), [*ends, continued]
            self.assign(node.target, iteration.element(case.item))
            self._block(node.body)
            frame.exits = exits
            del execution.store[continued]

        read = {access.root for access in execution.log[logged:] if isinstance(access, Read)}
        logged = len(execution.log)
        if iteration.ordered:
            for case in iteration.cases:
                reached = and_(case.condition, not_(self._is_set(ends)))
                execution.branch(reached, partial(body, iteration, case))
            _check_unchanged(iterable, read, execution.log[logged:])
        else:
            names = (name for part in (node.target, *node.body) for name in assigned_names(part))
            assigned = [frame.names[name] for name in names if name in frame.names]
            loop = UnorderedLoop(
                node,
                iteration.cases,
                iteration.distinct,
                iteration.sources,
                assigned,
                ends,
                iteration.span,
            )
            if iteration.span and node in self.unrolled:
                loop.search(execution, partial(body, iteration))
            else:
                guards = len(execution.guards)
                loop.run(execution, partial(body, iteration))
                self.library.allow_early_exit(guards, self._is_set(ends))
                if values.may_be_iterator(iterable):
                    _check_unchanged(iterable, read, execution.log[logged:])
        if _follows_changes(iterable):
            for root in read:
                execution.check_current(root)
        execution.branch(not_(self._is_set(ends)), partial(self._block, node.orelse))
        del execution.store[broke]

    # Patterns

    def _match(self, subject: Value, cases: Sequence[ast.match_case]) -> None:
        if not cases:
            return
        case = cases[0]
        matches, bindings = self._pattern(case.pattern, subject)

        def bound() -> Value:
            for name, value in bindings.items():
                self.assign(ast.copy_location(ast.Name(name, ast.Store()), case.pattern), value)
            return boolean(self.test(case.guard) if case.guard else TRUE)

        taken = and_(matches, values.truth(self.execution.branch(matches, bound)))
        arms = (partial(self._block, case.body), partial(self._match, subject, cases[1:]))
        self.execution.branch(taken, *arms)

    def _pattern(self, pattern: ast.pattern, subject: Value) -> tuple[Term, Bindings]:
        with self.at(pattern):
            match pattern:
                case ast.MatchValue(expression):
                    return self.library.compare(ast.Eq(), subject, self.expression(expression)), {}
                case ast.MatchSingleton(value):
                    return self.library.compare(ast.Is(), subject, values.plain(value)), {}
                case ast.MatchAs(inner, name):
                    matches, bindings = self._pattern(inner, subject) if inner else (TRUE, {})
                    return matches, bindings | ({name: subject} if name else {})
                case ast.MatchOr(patterns):
                    return _first([self._pattern(inner, subject) for inner in patterns])
                case ast.MatchSequence() | ast.MatchClass():
                    options = values.options(subject)
                    results = [(c, self._structure(pattern, option)) for c, option in options]
                    return _first([(and_(c, matches), bound) for c, (matches, bound) in results])
            raise Refusal("this pattern is not compiled; match records, tuples and values")

    def _structure(
        self, pattern: ast.MatchSequence | ast.MatchClass, option: Value
    ) -> tuple[Term, Bindings]:
        actual = self.library.class_of(option)
        if isinstance(pattern, ast.MatchSequence):
            if any(isinstance(inner, ast.MatchStar) for inner in pattern.patterns):
                raise Refusal("* is not compiled in a pattern; write _ for each item")
            items = option.items if isinstance(option, Product) else ()
            if not issubclass(actual, tuple) or len(items) != len(pattern.patterns):
                return FALSE, {}
            parts = [*zip(pattern.patterns, items, strict=True)]
        else:
            cls: Any = getattr(self.expression(pattern.cls), "value", None)
            if not inspect.isclass(cls):
                raise Refusal("this is not a class; name a record, a sort or a type")
            if not issubclass(actual, cls):
                return FALSE, {}
            names = getattr(cls, "__match_args__", [None] if cls.__module__ == "builtins" else [])
            if len(pattern.patterns) > len(names):
                raise Refusal(f"{cls.__name__} has {len(names)} fields; remove the other patterns")
            names = [*names[: len(pattern.patterns)], *pattern.kwd_attrs]
            fields = (self.attribute(option, name) if name else option for name in names)
            parts = [*zip(pattern.patterns + pattern.kwd_patterns, fields, strict=True)]
        results = [self._pattern(inner, item) for inner, item in parts]
        bindings = {name: value for _, bound in results for name, value in bound.items()}
        return and_(*(matches for matches, _ in results)), bindings


def _first(results: Sequence[tuple[Term, Bindings]]) -> tuple[Term, Bindings]:
    """Combines alternative patterns, taking the bindings from the first that matches."""
    names = dict.fromkeys(name for _, bindings in results for name in bindings)
    bindings = {n: values.choice((c, b[n]) for c, b in results if n in b) for n in names}
    return or_(*(matches for matches, _ in results)), bindings


def _follows_changes(iterable: Value) -> bool:
    options = (option for _, option in values.branches(iterable))
    is_shared = any(isinstance(option, Reference | library.View) for option in options)
    return is_shared or values.may_be_iterator(iterable)


def _check_unchanged(iterable: Value, read: set[Root], accesses: Sequence[Read | Write]) -> None:
    """A loop over a list, or over an iterator that has `read` one, would see its changes."""
    options = [option for _, option in values.branches(iterable)]
    if not any(isinstance(option, Reference) or is_a(option, Iterator) for option in options):
        return
    for access in accesses:
        if not (isinstance(access, Write) and access.root in read):
            continue
        if access.change is Change.REFILL or (
            access.change is Change.ADD and is_a(access.operand, list)
        ):
            raise Refusal(
                f"the loop may change the list of {access.root.name}; loop over list(...)"
            )


def _leaves(block: Sequence[ast.stmt]) -> bool:
    return isinstance(block[-1], ast.Return | ast.Continue | ast.Break | ast.Raise)


def _is_standard(function: Any) -> bool:
    path: str = function.__code__.co_filename
    return path.startswith(_STANDARD_LIBRARY) and "-packages" not in path


_ONLY_FIELDS = (
    "only the attributes of the spec and the fields of a mutable dataclass can be assigned; "
    "use dataclasses.replace"
)
_ONLY_DICTS = "only the items of a dict or a list can be changed; build a new one"
REFUSED_STATEMENTS: Mapping[type, tuple[str, str]] = {
    ast.While: ("while", "loop over a range, or make each round an action"),
    ast.Try: ("try", "test first, as in `if key in table`"),
    ast.With: ("with", "an action is atomic already"),
    ast.FunctionDef: ("a nested function", "make it a method"),
    ast.Global: ("global", "keep the value in an attribute"),
    ast.Nonlocal: ("nonlocal", "keep the value in an attribute"),
    ast.Import: ("import in a function", "move it to the top of the file"),
    ast.ImportFrom: ("import in a function", "move it to the top of the file"),
    ast.Delete: ("del of a name or an attribute", "assign None"),
    ast.Raise: ("this raise", "write q.require, assert, or raise with an exception class"),
}
