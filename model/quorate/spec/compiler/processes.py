"""Compiles the step of a process: from each position, every path up to the next `yield`."""

import ast
import linecache
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from quorate.errors import InputError
from quorate.spec import choices
from quorate.spec.compiler import functions, inference, library, values
from quorate.spec.compiler.execution import Reference, Root
from quorate.spec.compiler.expressions import SpecObject
from quorate.spec.compiler.frames import UNBOUND, Frame
from quorate.spec.compiler.process_state import Order, ProcessLayout, ProcessState, ProcessStep
from quorate.spec.compiler.source import NotCompiled, Source
from quorate.spec.compiler.statements import Statements
from quorate.spec.compiler.values import (
    NONE,
    NOTHING,
    Atom,
    Container,
    Known,
    ListValue,
    Refusal,
    Value,
    boolean,
)
from quorate.spec.instance import Method
from quorate.spec.language import OrderedSort, Sort
from quorate.spec.processes import END, PC, START
from quorate.spec.processes.flow import Routine, points_in
from quorate.spec.processes.nodes import (
    REST,
    RESULT,
    BeginLoop,
    Jump,
    NextItem,
    Suspend,
    bound_names,
)
from quorate.spec.types import SortType
from quorate.system.first_order import terms as fo
from quorate.system.first_order.solver import Solver, Unsatisfiable
from quorate.system.first_order.terms import FALSE, TRUE, not_
from quorate.system.first_order.translation import UntranslatableError

_MOST_ROUNDS, _MOST_BLOCKS = 6, 600
"""How often one path may run a block without a `yield`, and how many blocks all paths may run."""


@dataclass
class _Active:
    """A routine on the call stack. `path` has the blocks that it has entered in this step."""

    routine: Routine
    prefix: str
    frame: Frame
    path: list[int]
    point: str = ""


class ProcessStatements(Statements):
    """Runs the block of a jump in place. A `yield` returns from every active routine."""

    _layout: ProcessLayout

    def __init__(self, *arguments: Any) -> None:
        super().__init__(*arguments)
        self._stack: list[_Active] = []
        self._blocks = 0
        self._position, self._paused = Root("the next position"), Root("whether it has paused")
        self._kept: dict[str, Root] = {}

    def run(self, method: Method, spec: SpecObject, arguments: Mapping[str, Value]) -> Value:
        """Compile the step of a process, or the generated property about one of its labels."""
        name, label = method.label or (method.name, None)
        execution, root = self.execution, spec.attributes[name + PC]
        state = execution.store[root]
        assert isinstance(state, ProcessState)
        if method.label:
            return state.at(execution, [*arguments.values()], label)
        self._layout = layout = state.layout
        keys, routine = layout.keys(execution, [*arguments.values()]), layout.type.routine
        given = dict(zip(routine.signature.parameters, (spec, *arguments.values()), strict=True))

        def resume(position: str) -> None:
            stored = {own: layout.variable(own, keys) for own in layout.positions[position]}
            try:
                self._enter(
                    routine, given, () if position == START else points_in(position), stored
                )
            except InputError as error:
                # What looks like a mistake may be due to a type that was inferred.
                raise (NotCompiled(error.reason, error.place) if stored else error) from None

        def resume_one_of(positions: Sequence[str]) -> None:
            if len(positions) == 1:
                resume(positions[0])
                return
            first, others = partial(resume, positions[0]), partial(resume_one_of, positions[1:])
            execution.branch(layout.is_at(keys, positions[0]), first, others)

        execution.require(not_(layout.is_at(keys, END)))
        execution.store |= {self._position: values.plain(END), self._paused: boolean(FALSE)}
        resume_one_of([position for position in layout.positions if position != END])
        kept = {name: execution.store[own] for name, own in self._kept.items()}
        execution.store[root] = ProcessStep(keys, execution.store[self._position], kept)
        return NONE

    def _enter(
        self,
        routine: Routine,
        given: Mapping[str, Value],
        points: Sequence[str],
        stored: Mapping[str, Value],
    ) -> Value:
        """Run a routine from its beginning, or from the first of the `points` at which it waits."""
        execution, function = self.execution, routine.function
        prefix = f"{self._stack[-1].prefix}{function.__name__}." if self._stack else ""
        names = {name: Root(name) for name in sorted(routine.variables)}
        result, returned = Root("the result"), Root("whether it returns")
        store: dict[Root, Value] = {result: NOTHING, returned: boolean(FALSE)}
        for name, root in names.items():
            store[root] = execution.named(stored.get(prefix + name) or given.get(name, UNBOUND))
        execution.store |= store
        lines = linecache.getlines(function.__code__.co_filename, function.__globals__)
        receiver = given.get(next(iter(routine.signature.parameters), ""), NONE)
        source = Source(function, routine.tree, tuple(lines))
        self._push(Frame(source, names, receiver, result, [returned]))
        self._stack.append(_Active(routine, prefix, self.frame, []))
        with self.at(routine.points[points[0]] if points else routine.tree):
            if points[1:]:
                passed = routine.procedures[points[0]].passed.items()
                self._call_procedure({own: given[name] for own, name in passed}, points, stored)
            else:
                self._jump(routine.points[points[0]].block if points else 0)
        del self._stack[-1], self.frames[-1]
        value = execution.store[result]
        for root in store:
            del execution.store[root]
        return value

    def _statement(self, node: ast.stmt) -> None:
        match node:
            case Jump():
                self._jump(node.block)
            case Suspend(call=ast.Call() as call):
                self._call_procedure(self._arguments(node.point, call), [node.point], {})
            case Suspend():
                self._pause(node.point)
            case BeginLoop():
                self._begin_loop(node)
            case NextItem():
                self._next_item(node)
            case _:
                super()._statement(node)

    def _leave(self) -> None:
        self._set(self.frame.exits[0], boolean(TRUE))

    def _jump(self, block: int) -> None:
        active = self._stack[-1]
        rounds, self._blocks = active.path.count(block), self._blocks + 1
        if rounds and self._is_unreachable():
            self.execution.require(FALSE)
        elif rounds >= _MOST_ROUNDS:
            raise Refusal("this loop may repeat without reaching a yield; yield in every round")
        elif self._blocks > _MOST_BLOCKS:
            raise Refusal("this step has too many paths; add a yield that all of them reach")
        else:
            active.path.append(block)
            self._block(active.routine.blocks[block])
            active.path.pop()
        self._leave()

    def _is_unreachable(self) -> bool:
        """Ask the solver, which knows for example that only one member of a loop equals `me`."""
        sorts = (values.domain_of(SortType(sort)) for sort in self.constants.instance.sorts)
        sizes = self.constants.sizes if self.constants.names_members else {}
        solver = Solver([sort for sort in sorts if isinstance(sort, fo.Members)], sizes)
        try:
            answer = solver.check([self.execution.path, *self.execution.guards], 5.0, attempts=1)
        except UntranslatableError:
            return False
        return isinstance(answer, Unsatisfiable)

    # Procedures and pauses

    def _arguments(self, point: str, call: ast.Call) -> dict[str, Value]:
        procedure = self._stack[-1].routine.procedures[point]
        name, signature = procedure.function.__name__, procedure.routine.signature
        if any(active.routine.function is procedure.function for active in self._stack):
            raise Refusal(f"{name} calls itself; write a loop instead")
        listed = [*map(self._name, procedure.receiver), *self._items(call.args)]
        named = {k.arg: self.expression(k.value) for k in call.keywords if k.arg}
        parameters = procedure.routine.tree.args
        if parameters.vararg or parameters.kwarg or len(named) < len(call.keywords):
            raise Refusal(f"* and ** are not compiled here; name each parameter of {name}")
        given = functions.bind(signature, listed, named)
        return {
            n: given.get(n) or self.constant(n, p.default) for n, p in signature.parameters.items()
        }

    def _call_procedure(
        self, given: Mapping[str, Value], points: Sequence[str], stored: Mapping[str, Value]
    ) -> None:
        active = self._stack[-1]
        active.point = points[0]
        result = self._enter(
            active.routine.procedures[points[0]].routine, given, points[1:], stored
        )

        def go_on() -> None:
            self._set(self._paused, boolean(FALSE))
            self._set(self.frame.names[RESULT], self.execution.named(result))
            self._jump(active.routine.points[points[0]].block)

        if result is not NOTHING:
            self.execution.branch(not_(self._is_set([self._paused])), go_on)
        self._leave()

    def _live(self, block: int) -> dict[str, Value]:
        """Return the variables that are needed from `block` on, and those of all callers."""
        blocks = [*(own.routine.points[own.point].block for own in self._stack[:-1]), block]
        return {
            active.prefix + name: self.execution.store[active.frame.names[name]]
            for active, number in zip(self._stack, blocks, strict=True)
            for name in active.routine.live[number]
            if not active.frame.names[name].omitted
        }

    def _pause(self, point: str) -> None:
        execution, type_ = self.execution, self._layout.type
        position = "".join((*(active.point for active in self._stack[:-1]), point))
        live = self._live(self._stack[-1].routine.points[point].block)
        for name, value in live.items():
            try:
                content = self._storable(value)
                type_.widen(name, inference.type_of(content, execution.facts))
            except Refusal as refusal:
                what = "the rest of a loop" if REST in name else name
                raise Refusal(f"{what} is needed after this yield, but {refusal}") from None
            execution.store[self._kept.setdefault(name, Root(name))] = content
        type_.positions[position] = tuple(sorted(live))
        execution.store |= {self._position: values.plain(position), self._paused: boolean(TRUE)}
        self._leave()

    def _storable(self, value: Value) -> Value:
        possible = [
            b for b in values.branches(value) if self.execution.simplified(b[0]) is not FALSE
        ]
        if any(part is UNBOUND for _, part in possible):
            raise Refusal("it may have no value yet; assign it at the beginning")
        return self.execution.stored(values.choice(possible), None)

    # Loops

    def _begin_loop(self, node: BeginLoop) -> None:
        items = self.expression(node.items)
        self._check_unshared(items, node)
        rest: Value
        if self._follows_sort(node.items) or isinstance(items, library.Sorted | Known):
            order = Order.DESCENDING if getattr(items, "reverse", False) else Order.ASCENDING
            rest = self.functions.as_set(items)
            if not all(isinstance(case.item, Atom) for case in rest.cases):
                order, rest = Order.LISTED, self.library.sequence(items)
        elif values.is_a(self.execution.peek(items), *values.SETS):
            if node.may_wait:
                raise Refusal("this loop may wait in the order of a set; use sorted or q.choose")
            order, rest = Order.ARBITRARY, self.functions.as_set(items)
        else:
            order, rest = Order.LISTED, replace(self.library.sequence(items), cls=list)
        if self._layout.type.orders.setdefault(self._stack[-1].prefix + node.rest, order) != order:
            raise Refusal("this loop runs over different kinds of collections; use one kind")
        self._set(self.frame.names[node.rest], self.execution.named(rest))
        self._jump(node.block)

    def _check_unshared(self, items: Value, node: BeginLoop) -> None:
        """Refuse a loop that would see later changes of its collection."""
        sources = [*values.parts(items)]
        if any(values.is_a(source, Iterator) for source in sources):
            sources = self._iterated(node.items)
        held = (part for value in self._live(node.block).values() for part in values.parts(value))
        roots = {part.root for part in held if isinstance(part, Reference)}
        for source in sources:
            is_shared = isinstance(source, Reference) and (
                self.execution.is_in_state(source.root) or source.root in roots
            )
            if is_shared or isinstance(source, library.View) or values.is_a(source, Iterator):
                raise Refusal(
                    "this collection may change while the loop is paused; loop over a sort, or "
                    "over a copy such as set(...) or list(...)"
                )

    def _iterated(self, node: ast.expr) -> list[Value]:
        """Return the collections under `enumerate`, `reversed` and `zip`."""
        match node:
            case ast.Call(ast.Name("enumerate" | "reversed" | "zip"), arguments, []):
                return [source for argument in arguments for source in self._iterated(argument)]
        calls = (part.func for part in ast.walk(node) if isinstance(part, ast.Call))
        # The node is evaluated a second time, so it must have no effects.
        if {*map(ast.unparse, calls)} - {"len", "list", "range", "tuple"} or bound_names(node):
            raise Refusal("this iterator is not compiled in a loop with yield; write list(...)")
        return [*values.parts(self.expression(node))]

    def _follows_sort(self, node: ast.expr) -> bool:
        """Recognise `list(Sort)` and `[n for n in Sort if ...]`."""
        match node:
            case ast.Call(ast.Name("list"), [ast.Name() as of]):
                return library.is_subclass(getattr(self.expression(of), "value", None), Sort)
            case ast.ListComp(ast.Name(item), [ast.comprehension(ast.Name(own), ast.Name() as of)]):
                sort = getattr(self.expression(of), "value", None)
                return item == own and library.is_subclass(sort, Sort)
        return False

    def _next_item(self, node: NextItem) -> None:
        execution, root = self.execution, self.frame.names[node.rest]
        rest = self.library.resolved(execution.store[root])
        order = self._layout.type.orders[self._stack[-1].prefix + node.rest]

        def go_on() -> None:
            others: Value
            if isinstance(rest, ListValue):
                item, most = rest.at(fo.number(0)), values.longest(rest) - 1
                length = fo.add(rest.length, fo.number(-1)) if most else fo.number(0)
                others = values.tabulated(
                    list, length, lambda n: rest.at(fo.add(n, fo.number(1))), most
                )
            else:
                assert isinstance(rest, Container)
                item = self._first(rest, order)
                others = values.filtered(rest, lambda own: not_(values.equal(own, item)))
            self._set(root, execution.named(others))
            self.assign(node.target, item)
            self._block(node.body)

        execution.branch(values.truth(rest), go_on, partial(self._block, node.orelse))

    def _first(self, rest: Container, order: Order) -> Value:
        """Return the next item of a set that is not empty."""
        instance = self.constants.instance
        sort = getattr(getattr(rest.cases[0].item, "kind", None), "sort", OrderedSort)
        is_ordered = issubclass(sort, OrderedSort)
        if order is not Order.ARBITRARY and {*instance.sorts} <= {*instance.members}:
            if is_ordered:
                extreme = fo.Op.MIN if order is Order.ASCENDING else fo.Op.MAX
                return self.functions.extreme(extreme, rest, NOTHING)
            members = self.constants.members(sort)
            return values.choice((values.contains(rest, member), member) for member in members)
        # Without a size, a sort has no first member. A proof for every order covers Python's too.
        item = self.functions.call(choices.choose, [rest], {})
        if order is not Order.ARBITRARY and is_ordered:
            sign = ast.LtE() if order is Order.ASCENDING else ast.GtE()
            self.execution.require(values.for_all(rest, partial(self.library.compare, sign, item)))
        return item
