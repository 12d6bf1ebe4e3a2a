"""Compiles comprehensions, and calls that evaluate an expression for each item."""

import ast
import itertools
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from dataclasses import replace
from functools import partial

from quorate.spec.compiler import logic, values
from quorate.spec.compiler.execution import Root, Write, immutable
from quorate.spec.compiler.frames import UNBOUND, Frame, assigned_names
from quorate.spec.compiler.functions import Functions
from quorate.spec.compiler.library import Library
from quorate.spec.compiler.values import NONE, Case, Container, Product, Refusal, Value
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import FALSE, TRUE, Op, Term, and_, not_, or_


class Comprehensions(ABC):
    """A subclass compiles the expressions and targets within a comprehension."""

    def __init__(self, library: Library) -> None:
        self.library, self.execution = library, library.execution
        self.functions = Functions(library)
        self.frames: list[Frame] = []

    @abstractmethod
    def expression(self, node: ast.expr) -> Value: ...

    @abstractmethod
    def test(self, node: ast.expr) -> Term: ...

    @abstractmethod
    def assign(self, target: ast.expr, value: Value) -> None: ...

    @property
    def frame(self) -> Frame:
        return self.frames[-1]

    def _extreme_by_key(self, op: Op, node: ast.Call) -> Value:
        named = {keyword.arg: keyword.value for keyword in node.keywords}
        key, default = named.pop("key"), named.pop("default", None)
        if named or not node.args or (default and len(node.args) > 1):
            raise Refusal("the arguments do not match the signature; correct the call")
        items = node.args[0] if len(node.args) == 1 else ast.Tuple(node.args, ast.Load())
        if isinstance(items, ast.GeneratorExp):
            items = ast.ListComp(items.elt, items.generators)
        name, body = _applied(key)
        item = ast.Name(name, ast.Load())
        clause = ast.comprehension(ast.Name(name, ast.Store()), items, [], 0)
        # The new nodes get the place of the call.
        ast.fix_missing_locations(ast.copy_location(ast.DictComp(body, item, [clause]), node))

        def pair() -> Case:
            return Case((), TRUE, immutable(self.expression(body)), self.expression(item))

        keyed = self._comprehension([clause], pair, may_repeat=True)
        logged = len(self.execution.log)
        otherwise = self.expression(default) if default else None
        if any(isinstance(access, Write) for access in self.execution.log[logged:]):
            raise Refusal("the default may change the items; compute it in a line of its own")
        return self.functions.extreme(op, keyed, otherwise, has_key=True)

    def _listed(
        self,
        node: ast.SetComp | ast.ListComp | ast.GeneratorExp,
        may_repeat: bool = False,
        *,
        is_exhausted: bool,
    ) -> Container:
        def item() -> Case:
            return Case((), TRUE, immutable(self.expression(node.elt)))

        return self._comprehension(node.generators, item, may_repeat, is_exhausted=is_exhausted)

    def _quantifier(
        self, is_all: bool, element: ast.expr, clauses: list[ast.comprehension]
    ) -> Term:
        def decides() -> Case:
            return Case((), not_(self.test(element)) if is_all else self.test(element), NONE)

        def cases_in(items: Value) -> Sequence[Case]:
            return self._comprehension(
                clauses, decides, may_repeat=True, stops=True, first=items
            ).cases

        first = self.expression(clauses[0].iter)
        if isinstance(first, values.Combinations):
            cases: Sequence[Case] = [*self._in_any_order(first, cases_in)]
        else:
            cases = cases_in(first)
        if is_all:
            return and_(*(logic.forall(case.variables, not_(case.condition)) for case in cases))
        return _has_any(cases)

    def _in_any_order(
        self, combinations: values.Combinations, cases_in: Callable[[Value], Sequence[Case]]
    ) -> Iterator[Case]:
        """Yield the combinations that decide `all` or `any`.

        It counts as an error if the order within a combination matters, so `no-errors` has to
        prove that it does not. A step goes on with either result, because Python raises nothing.
        """
        iteration = self.library.iteration(combinations.items)
        for case in values.arrangements(iteration.cases, combinations.size):
            assert isinstance(case.item, Product)
            guards = len(self.execution.guards)
            with self.execution.for_each(case):
                rows = itertools.permutations(map(iteration.element, case.item.items))
                decides = [_has_any(cases_in(Product(tuple, (Product(tuple, r),)))) for r in rows]
                self.execution.fail(and_(or_(*decides), not_(and_(*decides))))
            self.library.allow_early_exit(guards, TRUE)
            if self.execution.may_change_state:
                some_order_counts = self.execution.new_pick(fo.Truth())
                yield case.where(and_(decides[0], or_(some_order_counts, and_(*decides[1:]))))
            else:
                yield case.where(decides[0])

    def _comprehension(
        self,
        clauses: Sequence[ast.comprehension],
        element: Callable[[], Case],
        may_repeat: bool = False,
        stops: bool = False,
        first: Value | None = None,
        *,
        is_exhausted: bool = False,
    ) -> Container:
        """The list of the elements. If it `stops`, nothing is evaluated after the first.
        `first` is the value of the first clause's iterable, if that has been evaluated. The
        comprehension `is_exhausted` if Python is known to evaluate all its elements."""
        execution, frame, ordered = self.execution, self.frame, True
        span: values.Span | None = None

        def cases_for(
            level: int, case: Case, item: Callable[[], Value], reached: Term, has_order: bool
        ) -> list[Case]:
            is_order_free = has_order or is_exhausted
            with execution.for_each(case.where(reached), has_order_free_errors=is_order_free):
                self.assign(clauses[level].target, item())
                return [
                    replace(
                        inner,
                        variables=case.variables + inner.variables,
                        condition=and_(case.condition, inner.condition),
                    )
                    for inner in filtered(level)
                ]

        def cases_from(level: int, iterable: Value) -> list[Case]:
            nonlocal ordered, span
            iteration = self.library.iteration(iterable, may_repeat)
            ordered &= iteration.ordered
            if len(clauses) == 1 and iteration.span and not stops:
                span = iteration.span._replace(has_gaps=True) if clauses[0].ifs else iteration.span
            cases: list[Case] = []
            guards = len(execution.guards)
            has_order = iteration.ordered or iteration.span is not None
            for case in iteration.cases:
                reached = not_(_has_any(cases)) if stops and iteration.ordered else TRUE
                if execution.simplified(and_(case.condition, reached)) is FALSE:
                    continue
                item = partial(iteration.element, case.item)
                if stops and iteration.span:
                    # An item after the deciding one raises no error.
                    with execution.trial():
                        one_item = replace(case, variables=())
                        decides = cases_for(level, one_item, item, TRUE, has_order)
                    reached = logic.never_before(case.variables[0], _has_any(decides))
                cases += cases_for(level, case, item, reached, has_order)
            if stops and not has_order and execution.guards[guards:]:
                self.library.allow_early_exit(guards, _has_any(cases))
            return [case for case in cases if case.condition is not FALSE]

        def filtered(level: int) -> list[Case]:
            condition = TRUE
            for test in clauses[level].ifs:
                condition = and_(condition, self.test(test))
                if condition is FALSE:
                    return []
                execution.assume(condition)
            if level + 1 == len(clauses):
                return [element().only_if(condition)]
            inner = cases_from(level + 1, self.expression(clauses[level + 1].iter))
            return [replace(case, condition=and_(condition, case.condition)) for case in inner]

        first = first or self.expression(clauses[0].iter)
        names, outside = frame.names, set(execution.store)
        own = {name: Root(name) for clause in clauses for name in assigned_names(clause.target)}
        frame.names = names | own
        execution.store |= dict.fromkeys(own.values(), UNBOUND)
        logged, requires = len(execution.log), execution.requires
        choices = execution.choices
        cases = cases_from(0, first)
        if not may_repeat:
            # Every item is visited exactly once, so each may make a choice of its own.
            requires += execution.choices - choices
        frame.names = names
        for root in own.values():
            del execution.store[root]
        written = {access.root for access in execution.log[logged:] if isinstance(access, Write)}
        if written & outside or execution.requires > requires:
            raise Refusal(
                "a comprehension cannot assign, change or require anything; use a for loop"
            )
        return values.container(list, cases, ordered, span)


def _applied(key: ast.expr) -> tuple[str, ast.expr]:
    """The name of a variable, and the result of a key function for it."""
    match key:
        case ast.Lambda(ast.arguments([], [parameter], None, [], _, None, []), body):
            return parameter.arg, body
    name = "the item"
    return name, ast.Call(key, [ast.Name(name, ast.Load())], [])


def _has_any(cases: Sequence[Case]) -> Term:
    return or_(*(logic.exists(case.variables, case.condition) for case in cases))
