"""Loops over collections that have no order.

The body is run once, for any item. If the log shows that no iteration can see what another one
does, its writes are then made for all items at once. That is so for a variable if each iteration
has its own cells of it, or if nothing reads it and its writes commute. Each field of a record
counts as a variable of its own.

A loop over an unbounded list is compiled in the same way, and may also append to other lists. If
that fails, it is compiled as a search for the first item at which the loop ends.
"""

import ast
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.spec.compiler import logic, values
from quorate.spec.compiler.execution import (
    REPLACING,
    Change,
    Execution,
    Read,
    Reference,
    Root,
    Write,
    field_in,
    immutable,
)
from quorate.spec.compiler.lists import Lists
from quorate.spec.compiler.values import Atom, Case, Container, ListValue, Product, Refusal, Value
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import TRUE, Term


class DependsOnOrder(Refusal):
    def __init__(self, loop: ast.For, what: str, remedy: str) -> None:
        super().__init__(
            f"{what} may depend on the order of the loop in line {loop.lineno}; {remedy}"
        )
        self.loop = loop


@dataclass(frozen=True, eq=False)
class FromAnyIteration(Value):
    """What a variable holds that the loop may have assigned in an iteration that is not known."""

    loop: ast.For


Accesses = list[tuple[Case, Read | Write]]
_OWN_CELLS = (
    "change only cells indexed by the loop variable and read the others before the loop, "
    "or use +=, add, any, all, min or max"
)
_WHOLE_LISTS = "use a comprehension, a slice, all, any, min or max, or handle one item in each step"


@dataclass(frozen=True)
class UnorderedLoop:
    """A `for` loop whose result must not depend on the order of the items. `assigned` are the local
    variables that the body assigns, and `exits` the flags for `return` and `break`. The items of
    different `cases` differ if they are `distinct`. `sources` are the sets or dicts that are
    iterated. A loop over a list has the `span` of its positions."""

    node: ast.For
    cases: Sequence[Case]
    distinct: bool
    sources: Sequence[Reference]
    assigned: Collection[Root]
    exits: Collection[Root]
    span: values.Span | None

    def run(self, execution: Execution, body: Callable[[Case], None]) -> None:
        requires, errors = execution.requires, len(execution.errors)
        accesses = self._accesses(execution, body)
        writes = [(case, access) for case, access in accesses if isinstance(access, Write)]
        exits = {write.condition for _, write in writes if write.root in self.exits}
        if exits and execution.requires > requires:
            raise DependsOnOrder(self.node, "which require is reached", "write it with all or any")
        if exits and self.span and len(execution.errors) > errors:
            raise DependsOnOrder(self.node, "which error is reached", _WHOLE_LISTS)
        unknown, appends = set(), set()
        for written in {(w.root, *map(field_in, w.keys)): w for _, w in writes}.values():
            root = written.root
            own = [(case, access) for case, access in accesses if _may_overlap(access, written)]
            if root in self.assigned:
                own = [(case, access) for case, access in own if isinstance(access, Write)]
            if exits:
                independent = _is_set_on_exit(own, exits)
            elif independent := self._only_appends(execution, written, own):
                appends.add(written)
            else:
                independent = _commute(own) or (root not in self.assigned and self._are_apart(own))
            if not independent and root not in self.assigned:
                raise DependsOnOrder(self.node, root.name, _OWN_CELLS)
            unknown |= set() if independent else {root}
        for case, write in writes:
            _check_not_iterated(write, self.sources, case.item)
            if write in appends:
                self._extend(execution, write)
            elif write.root not in unknown:
                variables = case.variables + write.variables
                condition = execution.simplified(write.condition)
                execution.write(replace(write, variables=variables, condition=condition))
        for root in unknown:
            execution.write(Write(root, (), Change.ASSIGN, FromAnyIteration(self.node)))

    def _only_appends(self, execution: Execution, write: Write, accesses: Accesses) -> bool:
        """Whether each iteration appends at most one item to the same list, and never reads it."""
        if not (self.span and write.appended) or write.variables or _conflicting(accesses)[1:]:
            return False
        if values.mentions(Product(tuple, write.keys), self.cases[0].variables):
            return False
        target = execution.target_of(write)
        return isinstance(execution.peek(target), ListValue) and not execution.is_collecting(target)

    def _extend(self, execution: Execution, write: Write) -> None:
        """Append the items of all iterations at once."""
        assert self.span
        assert write.appended
        (case,) = self.cases
        is_kept = logic.given(write.condition, execution.facts | logic.consequences(case.condition))
        span = self.span._replace(has_gaps=self.span.has_gaps or is_kept is not TRUE)
        kept = replace(case.where(is_kept), item=write.appended)
        items, target = values.container(list, [kept], span=span), execution.target_of(write)
        if write.change is Change.ADD and span.has_gaps:
            # A local list is often only counted or searched, which is simpler without positions.
            execution.change(target, Change.ADD, items)
        else:
            lists = Lists(execution)
            lists.insert(target, None, lists.with_positions(items))

    def search(self, execution: Execution, body: Callable[[Case], None]) -> None:
        """Run a loop over positions in which only the iteration that leaves it has an effect."""
        (case,), choices = self.cases, execution.choices
        (counter,) = case.variables
        with execution.trial():
            writes = [a for _, a in self._accesses(execution, body) if isinstance(a, Write)]
        exits = [logic.exists(w.variables, w.condition) for w in writes if w.root in self.exits]
        leaves = fo.or_(*exits)
        if execution.choices > choices:
            raise DependsOnOrder(
                self.node, "q.choose or a filtered list", "move it out of the loop"
            )
        for write in writes:
            happens = logic.exists(write.variables, write.condition)
            if not logic.is_valid(fo.implies(happens, leaves)):
                if write.root not in self.assigned:
                    raise Refusal(
                        f"a loop of unbounded length cannot change {write.root.name} in this way; "
                        f"{_WHOLE_LISTS}"
                    )
                execution.write(Write(write.root, (), Change.ASSIGN, FromAnyIteration(self.node)))
        goes_on = fo.and_(logic.never_before(counter, leaves), fo.not_(leaves))
        replace(self, cases=[case.where(goes_on)])._accesses(execution, body)
        first = logic.unwrapped(logic.extreme(fo.Op.MIN, (counter,), leaves, counter))
        last = case.substituted({counter: first})
        is_found = fo.and_(logic.exists((counter,), leaves), last.condition)
        execution.branch(is_found, lambda: body(last))

    def _accesses(self, execution: Execution, body: Callable[[Case], None]) -> Accesses:
        """The body's accesses to what exists before the loop. Only the reads stay in the log."""
        accesses: Accesses = []
        guards: list[Term] = []
        logged, guarded = len(execution.log), len(execution.guards)
        has_order = self.span is not None
        for case in self.cases:
            with execution.for_each(case, is_ascending=has_order, has_order_free_errors=has_order):
                execution.store |= dict.fromkeys(self.assigned, FromAnyIteration(self.node))
                body(case)
            accesses += [(case, a) for a in execution.log[logged:] if a.root in execution.store]
            # Any case may come first, so the guards of one do not hide the errors of another.
            guards += execution.guards[guarded:]
            del execution.log[logged:], execution.guards[guarded:]
        execution.guards += guards
        execution.log += [access for _, access in accesses if isinstance(access, Read)]
        return accesses

    def _are_apart(self, accesses: Accesses) -> bool:
        """Whether no two iterations touch the same cell."""
        cells = [(case, _cell(access)) for case, access in _conflicting(accesses)]
        if len({case for case, _ in cells}) > 1:
            positions = [{n for n, key in enumerate(keys) if key is c.item} for c, keys in cells]
            return self.distinct and bool(set.intersection(*positions))
        places = [set(_places(Product(tuple, keys), ())) for _, keys in cells]
        return {term for term, _ in set.intersection(*places)} >= set(cells[0][0].variables)


def _may_overlap(access: Read | Write | Reference, write: Write) -> bool:
    pairs = zip(map(field_in, access.keys), map(field_in, write.keys), strict=False)
    return access.root is write.root and all(a == b for a, b in pairs if a and b)


def _cell(access: Read | Write) -> tuple[Value, ...]:
    match access:
        case Write(change=Change.ADD | Change.REMOVE, operand=Container(cases=[Case((), _, item)])):
            return (*access.keys, item)
    return access.keys


def _places(key: Value, path: tuple[int, ...]) -> Iterator[tuple[Term, tuple[int, ...]]]:
    if isinstance(key, Atom):
        yield key.term, path
    elif isinstance(key, Product):
        for position, item in enumerate(key.items):
            yield from _places(item, (*path, position))


def _conflicting(accesses: Accesses) -> Accesses:
    """The accesses without the reads of keys that no write can add, remove or replace."""
    depths = [len(a.keys) for _, a in accesses if isinstance(a, Write) and a.change in REPLACING]
    return [
        (case, access)
        for case, access in accesses
        if isinstance(access, Write)
        or not access.presence
        or any(depth <= len(access.keys) for depth in depths)
    ]


def _commute(accesses: Accesses) -> bool:
    writes = [(case, access) for case, access in accesses if isinstance(access, Write)]
    first = writes[0][1]
    if len(_conflicting(accesses)) > len(writes) or first.change is Change.REFILL:
        return False
    if any((w.change, len(w.keys)) != (first.change, len(first.keys)) for _, w in writes):
        return False
    return first.change is not Change.ASSIGN or all(
        _is_same(write.operand, first.operand, case.variables + write.variables)
        for case, write in writes
    )


def _is_set_on_exit(accesses: Accesses, exits: set[Term]) -> bool:
    """Whether the same cell gets the same value exactly when the loop is left."""
    writes = [(case, access) for case, access in accesses if isinstance(access, Write)]
    first = writes[0][1]
    cell = Product(tuple, first.keys)
    if first.change is not Change.ASSIGN or not _commute(accesses):
        return False
    is_at_exits = {write.condition for _, write in writes} == exits
    return is_at_exits and all(
        _is_same(Product(tuple, w.keys), cell, c.variables + w.variables) for c, w in writes
    )


def _is_same(value: Value, other: Value, variables: tuple[Term, ...]) -> bool:
    """Whether it is the other value in every iteration."""
    try:
        for part in (value, other):
            if not values.is_a(part, set, dict):
                immutable(part)
    except Refusal:
        return False
    return not values.mentions(value, variables) and values.equal(value, other) is TRUE


def _check_not_iterated(write: Write, sources: Sequence[Reference], item: Value) -> None:
    """Refuses a write that may resize the set or dict being iterated, as Python raises there."""
    for source in sources:
        depth = len(source.keys)
        if not _may_overlap(source, write) or len(write.keys) != depth + (
            write.change in REPLACING
        ):
            continue
        keeps_keys = write.change is Change.ASSIGN and write.keys[depth] is item
        if not keeps_keys:
            raise Refusal(
                f"the loop changes {write.root.name}; loop over a copy, set(...) or list(...)"
            )
