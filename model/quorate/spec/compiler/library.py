"""Python's operators, and the items of collections, on symbolic values."""

import ast
import enum
import inspect
import itertools
import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from quorate.spec import types
from quorate.spec.compiler import logic, type_rules, values
from quorate.spec.compiler.constants import Constants
from quorate.spec.compiler.execution import Change, Execution, Reference, entry, immutable
from quorate.spec.compiler.lists import Lists, from_cases
from quorate.spec.compiler.values import (
    BOOL,
    INT,
    NONE,
    SETS,
    Atom,
    Case,
    Combinations,
    Container,
    Known,
    ListValue,
    Mistake,
    Product,
    Refusal,
    Span,
    Value,
    as_number,
    boolean,
    integer,
    is_a,
)
from quorate.spec.language import OrderedSort, Sort
from quorate.spec.types import SortType
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import FALSE, TRUE, Op, Term, and_, not_, or_

LONGEST_RANGE = 64
"""A longer range is not unrolled, but treated as a collection without order."""


@dataclass(frozen=True, eq=False)
class View(Value):
    """`keys()`, `values()` or `items()` of a dict, which follow its changes."""

    method: str
    dictionary: Value


@dataclass(frozen=True, eq=False)
class Sorted(Value):
    items: Container
    reverse: bool = False

    def in_order(self, rows: Case) -> Case:
        """Keep the tuples whose items are in this order."""
        items = [*values.leaves(rows.item)]
        pairs = itertools.pairwise(reversed(items) if self.reverse else items)
        return rows.where(and_(*(values.less(*pair)[0] for pair in pairs)))


@dataclass(frozen=True)
class Iteration:
    """What a loop iterates over. `element` turns a case's item into the loop variable's value."""

    cases: Sequence[Case]
    ordered: bool = False
    distinct: bool = False
    sources: Sequence[Reference] = ()
    element: Callable[[Value], Value] = lambda item: item
    span: Span | None = None


class Library:
    def __init__(self, execution: Execution, constants: Constants) -> None:
        self.execution = execution
        self.constants = constants
        self.lists = Lists(execution)

    def resolved(self, value: Value) -> Value:
        """The value with the present contents of the sets and dicts that it refers to."""
        match value:
            case Reference():
                return self.execution.load(value)
            case View("keys", dictionary):
                return values.keys(self.content(dictionary))
            case View(method, dictionary):
                content = self.content(dictionary)
                _check_items(content)
                pairs = ((c, values.lookup(content, c.item)[1]) for c in values.distinct(content))
                return values.container(
                    list,
                    (
                        replace(c, item=v if method == "values" else Product(tuple, (c.item, v)))
                        for c, v in pairs
                    ),
                )
            case Sorted(items):
                return values.container(list, values.distinct(items))
            case Product(cls, items):
                resolved = tuple(map(self.resolved, items))
                return value if resolved == items else Product(cls, resolved)
            case values.Choice(branches):
                return values.choice((c, self.resolved(part)) for c, part in branches)
        return value

    def content(self, dictionary: Value) -> Container:
        content = self.execution.load(dictionary)
        assert isinstance(content, Container)
        return content

    def truth(self, value: Value) -> Term:
        return self.constants.folded(values.truth(self.resolved(value)))

    def number(self, value: Value) -> Term:
        refusal = "this is not a number; correct the expression or its type"
        number = self.execution.each(value, as_number, refusal, _as_integer)
        return number.term if isinstance(number, Atom) else fo.number(0)

    def not_negative(self, number: Term) -> Term:
        zero = fo.number(0)
        return fo.if_(self.execution.simplified(fo.less(number, zero)), zero, number)

    def allow_early_exit(self, first_guard: int, condition: Term) -> None:
        """Allow a step in spite of the latest errors, which Python may skip by an early exit
        if the condition holds. They are still reported."""
        guards = self.execution.guards
        if not (self.execution.may_change_state and guards[first_guard:]) or condition is FALSE:
            return
        if self.constants.is_extended:
            guards[first_guard:] = [or_(guard, condition) for guard in guards[first_guard:]]
        else:  # A grounded step has to be one that CPython can replay.
            self.constants.has_suspected_errors = True

    # Collections

    def collection(self, value: Value) -> Container:
        """The items that a loop would get: as a set, or as a list if they may repeat."""

        def items(option: Value) -> Value | None:
            match option:
                case Product(_, items):
                    return values.listing(list, items)
                case ListValue():
                    return values.as_container(option)
                case Container(cls):
                    if cls in (dict, *SETS):
                        _check_items(option)
                    return replace(
                        values.keys(option), cls=list if cls in (list, Iterator) else set
                    )
                case Known(enum.EnumType() as cls):
                    return values.listing(list, map(self.constants.lift, cls))
                case Known(sort):
                    if sort not in self.constants.instance.sorts:
                        raise Refusal(f"the spec has no sort {sort.__name__}; name it in a type")
                    return values.container(
                        set, type_rules.shapes(SortType(sort), self.constants.members)
                    )
            return None

        if any(isinstance(part, Combinations) for _, part in values.branches(value)):
            raise Refusal(
                "these combinations have no fixed order; use them directly in all(...) or "
                "any(...), or combine the members of a sort"
            )
        if isinstance(value, values.Choice) and self.may_be_list(value):
            value = self.sequence(value)  # Merging the lists by position keeps their order.
        refusal = "this is not a collection; write a sort, a set, a dict, a tuple or a range"
        result = self.execution.each(self.resolved(value), _is_iterable, refusal, items)
        if isinstance(result, Container):
            return result
        parts = [(c, part) for c, part in values.branches(result) if isinstance(part, Container)]
        return values.container(
            list, (case.only_if(c) for c, p in parts for case in self.each_once(p))
        )

    def each_once(self, items: Container) -> list[Case]:
        """Cases with fresh variables that have each item as often as a loop gets it."""
        cases = (
            values.distinct(items) if items.cls is set else (c.substituted({}) for c in items.cases)
        )
        return [*map(self._bounded, cases)]

    def _bounded(self, case: Case) -> Case:
        if not self.constants.is_extended and any(fo.is_infinite(v.domain) for v in case.variables):
            raise Refusal("these items or keys are unbounded ints; bound them with q.Range")
        return case

    def new_list(self, items: Container) -> Value:
        """Creates a list of the items. It can be changed and stored only in a spec with list types;
        other specs get simpler terms."""
        if self.constants.has_lists and items.has_positions:
            return from_cases(list, items)
        if self.constants.is_extended:
            return values.NewList(list, items.cases, span=items.span)
        return items

    def sequence(self, items: Value) -> ListValue:
        """The items that a loop would get, by their positions."""
        content = self.resolved(items)
        if isinstance(content, values.Choice) and self.may_be_list(content):
            content = self.execution.each(content, values.as_sequence, "", _as_list)
        if isinstance(content, ListValue):
            return content
        return self.lists.with_positions(self.as_list(items))

    def _operand(self, value: Value) -> Value:
        """Resolve the operand of an operator, which needs the positions of a list."""
        content = self.resolved(value)
        is_list = isinstance(value, Reference | values.NewList) and is_a(content, list)
        return self.sequence(content) if is_list and self.constants.is_extended else content

    def may_be_list(self, value: Value) -> bool:
        """Whether the value is a list, or in an extended compilation one of several, or None."""
        if not self.constants.is_extended:
            return self.is_list(value)
        options = [option for _, option in values.options(value) if option is not NONE]
        is_sequence = (self.is_list(option) or is_a(option, tuple) for option in options)
        return any(map(self.is_list, options)) and all(is_sequence)

    def is_list(self, option: Value) -> bool:
        return isinstance(self.execution.peek(option), ListValue)

    def iteration(self, value: Value, may_repeat: bool = False) -> Iteration:
        """The iteration over a value. If items `may_repeat`, the cases are simpler."""
        if isinstance(value, Product) and is_a(value, tuple):
            return Iteration(values.listing(list, value.items).cases, ordered=True)
        if isinstance(value, View) and value.method != "keys":
            method, dictionary = value.method, value.dictionary

            def element(key: Value) -> Value:
                item = self.execution.item(dictionary, key)[1]
                return item if method == "values" else Product(tuple, (key, item))

            return replace(self.iteration(dictionary, may_repeat), element=element)
        items = self.collection(value)
        for case in items.cases:
            immutable(self._bounded(case).item)
        cases = (
            [case.substituted({}) for case in items.cases] if may_repeat else self.each_once(items)
        )
        parts = [part for _, part in values.branches(value)]
        parts = [part.dictionary if isinstance(part, View) else part for part in parts]
        sources = [part for part in parts if isinstance(part, Reference)]
        distinct = items.cls is set or isinstance(value, Sorted)
        return Iteration(cases, items.ordered, distinct, sources, span=items.span)

    def unrolled(self, value: Value) -> Iteration | None:
        """One case for each item, in order, if it is an ordered sort of fixed size or `sorted`."""
        if isinstance(value, Known) and is_subclass(value.value, OrderedSort):
            value = Sorted(self.collection(value))
        if not isinstance(value, Sorted):
            return None
        candidates: dict[int, Value] = {}
        for case in value.items.cases:
            match case.item:
                case Atom(_, SortType(sort)) if sort in self.constants.instance.members:
                    candidates |= enumerate(self.constants.members(sort))
                case Atom(term, kind) if kind == INT and short_range(*logic.bounds(term)):
                    candidates |= {
                        n: values.plain(n) for n in short_range(*logic.bounds(term)) or ()
                    }
                case _:
                    return None
        items = [candidates[n] for n in sorted(candidates, reverse=value.reverse)]
        cases = [Case((), values.contains(value.items, item), item) for item in items]
        return Iteration(cases, ordered=True)

    def dictionary(self, pairs: Container) -> Container:
        """Builds a dict from a list whose cases have values."""
        cases = [entry(case) for case in pairs.cases]
        for position, case in enumerate(() if pairs.ordered else cases):
            for other in cases[:position]:
                clash = values.matched(other, case.item)
                differ = not_(values.equal(clash.value, case.value))
                if logic.conjunction(case.condition, clash.condition, differ) is not FALSE:
                    raise Refusal("two values may get the same key; loop over the keys")
        return values.container(dict, cases)

    # Operators

    def compare(self, operator: ast.cmpop, left: Value, right: Value) -> Term:
        match operator:
            case ast.NotEq() | ast.NotIn() | ast.IsNot():
                return not_(self.compare(_POSITIVE[type(operator)], left, right))
            case ast.In():
                return self.contains(right, left)
            case ast.Is():
                self.check_spelling(left, right)
                return identical(left, right)
        left, right = self.resolved(left), self.resolved(right)
        if isinstance(operator, ast.Eq):
            self.check_spelling(left, right)
            self._check_kinds([left], right)
            return values.equal(left, right)
        if isinstance(operator, ast.Gt | ast.GtE):
            left, right = right, left
        result, error = values.less(left, right, isinstance(operator, ast.LtE | ast.GtE))
        if error is TRUE:
            raise Refusal(
                "these values have no order; compare numbers, sets or members of one ordered sort"
            )
        self.execution.fail(error)
        return result

    def check_spelling(self, left: Value, right: Value) -> None:
        values.check_spelling(left, right, self.constants.labels)

    def _check_kinds(self, items: Sequence[Value], other: Value) -> None:
        """Refuses a comparison that is false whatever the values are. A value of a union type may
        have been narrowed to one kind, so the kinds of a union can be compared."""
        left, right = ({k for v in side for k in _kinds(v)} for side in (items, [other]))
        if not left or not right or left & right:
            return
        if any(own & left and own & right for own in map(_kinds_of_type, self.constants.unions)):
            return
        is_set = left | right == {"a set", "a dict"}
        remedy = "the empty set is set(), not {}" if is_set else "compare values of one type"
        raise Mistake(f"{min(left)} is never equal to {min(right)}; {remedy}")

    def contains(self, collection: Value, item: Value) -> Term:
        if isinstance(collection, Reference):
            collection = self.execution.load(collection, item)
        if values.may_be_iterator(collection):
            raise Refusal("`in` stops an iterator early; write any(...)")
        item = self.resolved(item)
        for option in (self.execution.peek(part) for _, part in values.branches(collection)):
            if is_a(option, dict) or (is_a(option, *SETS) and not is_a(item, set)):
                immutable(item)
        items = self.collection(collection)
        self.check_spelling(items, item)
        self._check_kinds([case.item for case in items.cases], item)
        return values.contains(items, item)

    def binary(self, operator: ast.operator, left: Value, right: Value) -> Value:
        def accepts(option: Value) -> object:
            return as_number(option) or self.is_list(option) or is_a(option, tuple, dict, *SETS)

        refusal = "this operator is for numbers and collections; correct the operands"
        each, first, second = self.execution.each, self._operand(left), self._operand(right)
        if any(is_a(part, list) for side in (first, second) for _, part in values.branches(side)):
            raise Refusal(f"{refusal}, or write [*first, *second] for lists")
        if any(isinstance(part, View) for _, part in values.branches(right)) and any(
            is_a(part, frozenset) for _, part in values.branches(first)
        ):
            raise Refusal(
                "with a dict view, the result is not a frozenset; wrap the view in set(...)"
            )
        return each(
            first,
            accepts,
            refusal,
            lambda a: each(second, accepts, refusal, lambda b: self._binary(operator, a, b)),
        )

    def _binary(self, operator: ast.operator, left: Value, right: Value) -> Value:
        match left, operator, right:
            case Container(cls), _, Container() if cls in SETS and right.cls in SETS:
                if type(operator) in SET_OPERATORS:
                    self.check_spelling(left, right)
                    return combined(SET_OPERATORS[type(operator)], left, right)
            case Container(cls), ast.BitOr(), Container() if cls is right.cls is dict:
                return copied(left.with_cases(left.cases + right.cases))
            case ListValue(cls), ast.Add(), ListValue() if cls is right.cls:
                return self.lists.joined(left, right)
            case (ListValue(cls), ast.Add(), Product()) | (
                Product(),
                ast.Add(),
                ListValue(cls),
            ) if cls is tuple:
                return replace(self.lists.joined(_as_list(left), _as_list(right)), cls=tuple)
            case values.BoundedList(cls, length, [item]), ast.Mult(), Atom() if (
                self.constants.is_extended and length is fo.number(1)
            ):
                return values.tabulated(cls, self.not_negative(self.number(right)), lambda _: item)
            case Product(), ast.Add(), Product():
                return immutable(Product(tuple, left.items + right.items))
            case Atom(p, kind), ast.BitAnd() | ast.BitOr() | ast.BitXor(), Atom(q):
                if kind == right.kind == BOOL:
                    results = {ast.BitAnd: and_(p, q), ast.BitOr: or_(p, q)}
                    return boolean(results.get(type(operator), not_(fo.equal(p, q))))
        if (a := as_number(left)) and (b := as_number(right)):
            match operator:
                case ast.Add():
                    return integer(fo.add(a, b))
                case ast.Sub():
                    return integer(logic.difference(a, b))
                case ast.Mult():
                    return integer(fo.multiply(a, b))
                case ast.FloorDiv() | ast.Mod():
                    self.execution.fail(_is_zero(b, self.execution))
                    quotient = fo.divide(a, b)
                    rest = logic.difference(a, fo.multiply(b, quotient))
                    return integer(rest if isinstance(operator, ast.Mod) else quotient)
                case ast.Pow() if a.op is b.op is Op.LITERAL and 0 <= b.data <= LONGEST_RANGE:
                    return integer(fo.number(a.data**b.data))
        raise Refusal("use + - * // % on numbers, and | & - ^ on sets; this is not compiled")

    def subscript(self, target: Value, key: Value) -> Value:
        match target, key:
            case Known(enum.EnumType() as labels), Known(str(name)) if name in labels.__members__:
                return self.constants.lift(labels[name])

        def item(option: Value) -> Value:
            if isinstance(option, Product):
                return self._position(option.items, key)
            if self.is_list(option):
                return self.lists.item(option, self.number(key))
            if is_a(self.execution.peek(option), list):
                if self.content(option).span:
                    return self.lists.item(self.sequence(option), self.number(key))
                return self._position(fixed_items(self.content(option)), key)
            present, value = self.entry_of(option, key)
            self.execution.fail(not_(self.constants.folded(present)))
            return value

        def accepts(option: Value) -> bool:
            if isinstance(option, Sorted):
                raise Refusal("the result of sorted cannot be indexed; use min or max")
            return self.is_list(option) or is_a(self.execution.peek(option), dict, tuple, list)

        return self.execution.each(
            target, accepts, "only dicts, lists and tuples can be indexed", item
        )

    def _position(self, items: Sequence[Value], key: Value) -> Value:
        index, count = self.number(key), len(items)
        low, high = logic.bounds(index, self.execution.facts)
        self.execution.fail(not_(logic.within(index, fo.Numbers(-count, count - 1))))
        positions = (n for n in range(-count, count) if low <= n <= high)
        return values.choice((fo.equal(index, fo.number(n)), items[n]) for n in positions)

    def entry_of(self, dictionary: Value, key: Value) -> tuple[Term, Value]:
        content = self.execution.peek(dictionary)
        assert isinstance(content, Container)
        self.check_spelling(values.keys(content), immutable(key))
        return self.execution.item(dictionary, key)

    def set_item(self, dictionary: Value, key: Value, value: Value) -> None:
        if self.is_list(dictionary):
            self.lists.set_item(dictionary, self.number(key), value)
            return
        root = dictionary.root if isinstance(dictionary, Reference) else None
        stored = self.execution.stored(value, root)
        self.execution.change(dictionary, Change.ASSIGN, stored, immutable(key))

    def as_list(self, items: Value, /) -> Container:
        collection = self.collection(items)
        cases = (replace(case, item=immutable(case.item)) for case in self.each_once(collection))
        return values.container(list, cases, collection.ordered, collection.span)

    def class_of(self, option: Value) -> type:
        match self.execution.peek(option):
            case Atom(_, kind):
                return kind.sort if isinstance(kind, SortType) else bool if kind == BOOL else int
            case Known(value):
                return type(value)
            case Product(cls) | Container(cls) if cls not in (list, Iterator):
                return cls
        raise Refusal(
            "the class of this value is not tracked; test an attribute or an item instead"
        )


_POSITIVE = {ast.NotEq: ast.Eq(), ast.NotIn: ast.In(), ast.IsNot: ast.Is()}
SET_OPERATORS = {
    ast.BitOr: "union",
    ast.BitAnd: "intersection",
    ast.Sub: "difference",
    ast.BitXor: "symmetric_difference",
}


def unpacked(option: Value, count: int) -> tuple[Value, ...]:
    if not (isinstance(option, Product) and is_a(option, tuple) and len(option.items) == count):
        raise Refusal(f"this is not a tuple of {count} items; write one name for each item")
    return option.items


def _as_list(option: Value) -> ListValue:
    sequence = values.as_sequence(immutable(option) if isinstance(option, Product) else option)
    assert sequence is not None
    return replace(sequence, cls=list)


def _as_integer(option: Value) -> Value:
    return integer(as_number(option) or fo.number(0))


def _is_zero(term: Term, execution: Execution) -> Term:
    low, high = logic.bounds(term, execution.facts)
    return fo.equal(term, fo.number(0)) if low <= 0 <= high else FALSE


def short_range(low: float, high: float) -> range | None:
    is_short = math.isfinite(high - low) and high - low < LONGEST_RANGE
    return range(int(low), int(high) + 1) if is_short else None


def is_subclass(value: Any, base: type) -> bool:
    return inspect.isclass(value) and issubclass(value, base)


def _is_iterable(option: Value) -> bool:
    if isinstance(option, Known):
        return is_subclass(option.value, Sort) or is_subclass(option.value, enum.Enum)
    return isinstance(option, Container | ListValue) or is_a(option, tuple)


def fixed_items(items: Container) -> tuple[Value, ...]:
    if not items.ordered or any(case.condition is not TRUE for case in items.cases):
        raise Refusal("these items have no fixed positions; use a tuple, min or max")
    return tuple(case.item for case in items.cases)


def copied(collection: Container) -> Container:
    if any(values.is_mutable(case.value) for case in collection.cases):
        raise Refusal(
            "the copy would share the sets or dicts in this dict; "
            "write {key: set(items) for key, items in table.items()}"
        )
    return collection


def check_intersection(left: Container, right: Container) -> None:
    """Python may take each item from either set, which matters if True meets 1."""
    if any(_differ_in_class(a.item, b.item) for a in left.cases for b in right.cases):
        raise Refusal("these sets may hold equal items of different types; convert one of them")


def _check_items(collection: Container) -> None:
    """A set or a dict keeps only the first of two equal items, whereas its cases have both."""
    by_classes: dict[tuple[object, ...], list[Value]] = {}
    for case in collection.cases:
        by_classes.setdefault(tuple(map(_class, values.parts(case.item))), []).append(case.item)
    groups = [*itertools.combinations(by_classes.values(), 2)]
    groups += ((items, items) for classes, items in by_classes.items() if values.Choice in classes)
    if any(_differ_in_class(a, b) for left, right in groups for a in left for b in right):
        raise Refusal("this may hold equal items of different types; convert them to one type")


def _class(value: Value) -> object:
    match value:
        case Atom(_, kind):
            return kind
        case Known(known):
            return type(known)
    return getattr(value, "cls", type(value))


def _differ_in_class(left: Value, right: Value) -> bool:
    def differ(first: Value, second: Value) -> bool:
        match first, second:
            case Product(cls, items), Product(other_cls, other_items) if cls is other_cls:
                may_differ = any(map(_differ_in_class, items, other_items))
            case Container(cases=cases), Container(cases=others):
                may_differ = any(_differ_in_class(a.item, b.item) for a in cases for b in others)
            case _:
                may_differ = _class(first) != _class(second)
        if not may_differ:
            return False
        # The items come from two cases, which may bind the same variables.
        fresh = {v: fo.fresh(v.domain) for v in values.free_variables(second)}
        return values.equal(first, values.substituted(second, fresh)) is not FALSE

    return any(differ(a, b) for _, a in values.options(left) for _, b in values.options(right))


def combined(name: str, left: Container, right: Container) -> Container:
    if name == "union":
        return left.with_cases(left.cases + right.cases)
    if name == "intersection":
        check_intersection(left, right)
        return values.filtered(left, lambda item: values.contains(right, item))
    only_left = values.filtered(left, lambda item: not_(values.contains(right, item)))
    if name == "difference":
        return only_left
    return combined("union", only_left, combined("difference", right, left))


def identical(left: Value, right: Value) -> Term:
    def is_singleton(option: Value) -> bool:
        if isinstance(option, Known):
            return option is NONE or isinstance(option.value, enum.Enum)
        return isinstance(option, Atom) and option.kind == BOOL

    def same(a: Value, b: Value) -> Term:
        if isinstance(a, Known) and isinstance(b, Known):
            return TRUE if a.value is b.value else FALSE
        both_bool = isinstance(a, Atom) and isinstance(b, Atom) and a.kind == b.kind
        return values.equal(a, b) if both_bool else FALSE

    sides = [[*values.options(side)] for side in (left, right)]
    if not any(all(is_singleton(option) for _, option in side) for side in sides):
        raise Mistake("`is` is for None, True, False and members of an Enum; write ==")
    return or_(*(and_(c, d, same(a, b)) for c, a in sides[0] for d, b in sides[1]))


def _kind(cls: type) -> str:
    """Values of different kinds are never equal."""
    for bases, kind in ((int, "a number"), (SETS, "a set"), (dict, "a dict"), (tuple, "a tuple")):
        if issubclass(cls, bases):
            return kind
    if issubclass(cls, Sort):
        return f"a member of {cls.__name__}"
    return "a string or label" if issubclass(cls, str | enum.Enum) else "a record"


def _kinds(value: Value) -> Iterator[str]:
    for _, part in values.branches(value):
        match part:
            case Atom(_, kind):
                yield from _kinds_of_type(kind)
            case Container(cls) | Product(cls) if cls not in (list, Iterator):
                yield _kind(cls)
            case Known(str() | enum.Enum() as label):
                yield _kind(type(label))


def _kinds_of_type(type_: types.Type) -> set[str]:
    match type_:
        case types.UnionType(options):
            return {kind for option in options for kind in _kinds_of_type(option)}
        case types.EnumType(labels):
            return {_kind(type(label)) for label in labels if label is not None}
        case types.SortType(cls) | types.RecordType(cls):
            return {_kind(cls)}
        case types.OtherType() if types.is_text(type_):
            return {_kind(str)}
        case types.NoneType() | types.ListType():
            return set()
    classes = {types.SetType: set, types.DictType: dict, types.TupleType: tuple}
    return {_kind(classes.get(type(type_), int))}
