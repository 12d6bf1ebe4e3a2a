"""Lists, deques and tuples of varying length: their items, slices and methods."""

import math
from collections import deque
from collections.abc import Sequence
from dataclasses import replace

from quorate.spec.compiler import logic, values
from quorate.spec.compiler.execution import Change, Execution, immutable
from quorate.spec.compiler.values import (
    NONE,
    BoundedList,
    Container,
    ListValue,
    Refusal,
    Value,
    list_of,
    longest,
    merge,
    tabulated,
)
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import FALSE, Term, if_, not_, or_

ZERO, ONE = fo.number(0), fo.number(1)


def from_cases(cls: type, collection: Container) -> ListValue:
    """The items of an ordered collection, without gaps for those whose condition is false."""
    if collection.span:
        (start, length, has_gaps), (only,) = collection.span, collection.cases
        assert not has_gaps
        item, counter = immutable(only.item), only.variables[0]
        return tabulated(
            cls, length, lambda n: values.substituted(item, {counter: fo.add(start, n)})
        )
    if not collection.ordered:
        raise Refusal("these items have no fixed positions; use a tuple, min or max")
    result: ListValue = list_of(cls, ())
    for case in collection.cases:
        longer = _spliced(result, result.length, ZERO, list_of(cls, [immutable(case.item)]))
        result = replace(longer, length=if_(case.condition, longer.length, result.length))
    return result


def _spliced(old: ListValue, start: Term, removed: Term, new: ListValue) -> ListValue:
    """The list with `new` in place of `removed` items from `start`, all of which exist."""
    growth = logic.difference(new.length, removed)
    most = longest(old) + longest(new)

    def item_at(position: Term) -> Value:
        offset = logic.difference(position, start)
        item = new.at(offset)
        if start is not old.length:
            moved = old.at(logic.difference(position, growth))
            item = merge(fo.less(offset, new.length), item, moved)
        if start is ZERO and most == math.inf:
            return item
        return merge(fo.less(position, start), old.at(position), item)

    return tabulated(old.cls, fo.add(old.length, growth), item_at, most)


def simplest(sequence: ListValue) -> Value:
    """Return a tuple of a fixed length as a product, which can be a key or an item of a set."""
    if (
        sequence.cls is tuple
        and isinstance(sequence, BoundedList)
        and sequence.length.op is fo.Op.LITERAL
    ):
        return values.Product(tuple, sequence.items[: sequence.length.data])
    return sequence


def backwards(sequence: ListValue) -> ListValue:
    last = fo.add(sequence.length, fo.number(-1))
    return tabulated(
        sequence.cls,
        sequence.length,
        lambda n: sequence.at(logic.difference(last, n)),
        longest(sequence),
    )


class Lists:
    """A `target` is a list or a reference to one. Positions are as Python gets them."""

    def __init__(self, execution: Execution) -> None:
        self.execution = execution

    def _content(self, target: Value) -> ListValue:
        content = values.as_sequence(self.execution.load(target))
        assert content is not None
        return content

    def with_positions(self, items: Container) -> ListValue:
        if items.span and items.span.has_gaps:
            return self.execution.without_gaps(items)
        return from_cases(list, items)

    def _trimmed(self, sequence: ListValue) -> ListValue:
        """The list without the items that it cannot have on this path."""
        if not isinstance(sequence, BoundedList):
            return sequence
        most = min(len(sequence.items), logic.bounds(sequence.length, self.execution.facts)[1])
        return replace(sequence, items=sequence.items[: int(max(0, most))])

    def _refill(self, target: Value, content: ListValue) -> None:
        if content.cls is tuple:
            raise Refusal("a tuple cannot be changed; build a new one, or use a list")
        self.execution.change(target, Change.REFILL, self._trimmed(content))

    def _if_less(self, left: Term, right: Term, then: Term, otherwise: Term) -> Term:
        return if_(self.execution.simplified(fo.less(left, right)), then, otherwise)

    def _existing(self, sequence: ListValue, index: Term) -> Term:
        """The position from the front. Python raises IndexError if there is no item."""
        position = self._if_less(index, ZERO, fo.add(index, sequence.length), index)
        self.execution.fail(or_(fo.less(position, ZERO), not_(fo.less(index, sequence.length))))
        return position

    def _clamped(self, sequence: ListValue, index: Term) -> Term:
        length, from_end = sequence.length, fo.add(index, sequence.length)
        if index is ZERO:
            return ZERO
        return self._if_less(
            index,
            ZERO,
            self._if_less(from_end, ZERO, ZERO, from_end),
            self._if_less(length, index, length, index),
        )

    def _span(self, sequence: ListValue, lower: Term, upper: Term | None) -> tuple[Term, Term]:
        """The start and the length of a slice."""
        if sequence.cls is deque:
            raise Refusal("a deque has no slices; write list(...) around it")
        start = self._clamped(sequence, lower)
        stop = sequence.length if upper is None else self._clamped(sequence, upper)
        count = logic.difference(stop, start)
        may_be_negative = upper is not None and start is not ZERO
        return start, self._if_less(stop, start, ZERO, count) if may_be_negative else count

    def item(self, target: Value, index: Term) -> Value:
        sequence = self._content(target)
        return sequence.at(self._existing(sequence, index))

    def set_item(self, target: Value, index: Term, item: Value) -> None:
        old = self._content(target)
        position = self._existing(old, index)

        def item_at(n: Term) -> Value:
            return merge(fo.equal(position, n), immutable(item), old.at(n))

        self._refill(target, tabulated(old.cls, old.length, item_at, longest(old)))

    def pop(self, target: Value, index: Term) -> Value:
        old = self._content(target)
        position = self._existing(old, index)
        if index is fo.number(-1):
            self._refill(target, replace(old, length=position))
        else:
            self._refill(target, _spliced(old, position, ONE, list_of(old.cls, ())))
        return old.at(position)

    def slice(self, target: Value, lower: Term, upper: Term | None) -> ListValue:
        sequence = self._content(target)
        start, count = self._span(sequence, lower, upper)
        return self._trimmed(
            tabulated(
                sequence.cls, count, lambda n: sequence.at(fo.add(start, n)), longest(sequence)
            )
        )

    def split(self, sequence: ListValue, before: int, after: int) -> list[Value]:
        """Unpack a list as in `first, *rest = log`, with so many names around the star."""
        self.execution.fail(fo.less(sequence.length, fo.number(before + after)))
        return [
            *(self.item(sequence, fo.number(n)) for n in range(before)),
            self.slice(sequence, fo.number(before), fo.number(-after) if after else None),
            *(self.item(sequence, fo.number(n)) for n in range(-after, 0)),
        ]

    def set_slice(self, target: Value, lower: Term, upper: Term | None, new: ListValue) -> None:
        old = self._content(target)
        start, count = self._span(old, lower, upper)
        if upper is None:
            self._refill(target, self.joined(replace(old, length=start), new))
        else:
            self._refill(target, _spliced(old, start, count, new))

    def insert(self, target: Value, index: Term | None, new: ListValue) -> None:
        """Inserts the `new` items at the index, or at the end if there is no index."""
        old = self._content(target)
        start = old.length if index is None else self._clamped(old, index)
        self._refill(target, _spliced(old, start, ZERO, new))

    def joined(self, left: ListValue, right: ListValue) -> ListValue:
        return self._trimmed(_spliced(left, left.length, ZERO, right))

    def index(self, target: Value, wanted: Value) -> Term:
        """The item's first position. Python raises ValueError if there is no such item."""
        position, is_found = ZERO, FALSE
        for n, match in reversed([*enumerate(self._matches(target, wanted))]):
            exists, first = logic.exists(match.variables, match.condition), fo.number(n)
            for counter in match.variables:
                first = logic.unwrapped(
                    logic.extreme(fo.Op.MIN, (counter,), match.condition, counter)
                )
            position, is_found = if_(exists, first, position), or_(exists, is_found)
        self.execution.fail(not_(is_found))
        return position

    def _matches(self, target: Value, wanted: Value) -> list[values.Case]:
        cases = values.as_container(self._content(target)).cases
        return [case.where(values.equal(case.item, immutable(wanted))) for case in cases]

    def method(self, target: Value, name: str, arguments: Sequence[Value]) -> Value | None:
        """Compiles a list method whose arguments are items. Returns None for any other method."""
        cls = self._content(target).cls
        match name, arguments:
            case (("append" | "appendleft"), [item]):
                index = None if name == "append" else ZERO
                self.insert(target, index, list_of(cls, [immutable(item)]))
            case (("pop" | "popleft"), []):
                return self.pop(target, fo.number(-1) if name == "pop" else ZERO)
            case "remove", [item]:
                self.pop(target, self.index(target, item))
            case "index", [item]:
                return values.integer(self.index(target, item))
            case "count", [item]:
                ones = (
                    logic.total(m.variables, m.condition, ONE) for m in self._matches(target, item)
                )
                return values.integer(fo.add(ZERO, *ones))
            case "clear", []:
                self._refill(target, list_of(cls, ()))
            case "copy", []:
                return self._content(target)
            case _:
                return None
        return NONE
