"""Python's operators, built-in functions, and methods of collections, on symbolic values."""

import ast
import dataclasses
import enum
import inspect
import itertools
import math
import typing
from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache, reduce
from typing import Any

from quorate.spec import language, processes, types
from quorate.spec import refinement as relations
from quorate.spec.compiler import layout, logic, values
from quorate.spec.compiler.constants import Constants
from quorate.spec.compiler.execution import (
    Change,
    Execution,
    Reference,
    entry,
    immutable,
    labels_in,
)
from quorate.spec.compiler.lists import Lists, from_cases, list_of
from quorate.spec.compiler.source import check_class
from quorate.spec.compiler.values import (
    BOOL,
    INT,
    NONE,
    SETS,
    Atom,
    Case,
    Container,
    Known,
    ListValue,
    Mistake,
    Product,
    Refusal,
    Value,
    as_number,
    boolean,
    integer,
    is_a,
)
from quorate.spec.language import OrderedSort, Sort
from quorate.spec.types import OtherType, RecordType, SortType, UnsupportedType, type_of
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


@dataclass(frozen=True)
class Iteration:
    """`element` turns the item of a case into the value of the loop variable."""

    cases: Sequence[Case]
    ordered: bool = False
    distinct: bool = False
    sources: Sequence[Reference] = ()
    element: Callable[[Value], Value] = lambda item: item


class Library:
    def __init__(self, execution: Execution, constants: Constants) -> None:
        self.execution = execution
        self.constants = constants
        self.lists = Lists(execution)

    def resolved(self, value: Value) -> Value:
        """With the present contents of the sets and dicts that it refers to."""
        match value:
            case Reference():
                return self.execution.load(value)
            case View("keys", dictionary):
                return values.keys(self._content(dictionary))
            case View(method, dictionary):
                content = self._content(dictionary)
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

    def _content(self, dictionary: Value) -> Container:
        content = self.execution.load(dictionary)
        assert isinstance(content, Container)
        return content

    def truth(self, value: Value) -> Term:
        return self.constants.folded(values.truth(self.resolved(value)))

    def number(self, value: Value) -> Term:
        refusal = "this is not a number; correct the expression or its type"
        number = self.execution.each(value, as_number, refusal, _as_integer)
        return number.term if isinstance(number, Atom) else fo.number(0)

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
                    return replace(
                        values.keys(option), cls=list if cls in (list, Iterator) else set
                    )
                case Known(enum.EnumType() as cls):
                    return values.listing(list, map(self.constants.lift, cls))
                case Known(sort):
                    if sort not in self.constants.instance.sorts:
                        raise Refusal(f"the spec has no sort {sort.__name__}; name it in a type")
                    return values.container(
                        set, layout.shapes(SortType(sort), self.constants.members)
                    )
            return None

        refusal = "this is not a collection; write a sort, a set, a dict, a tuple or a range"
        result = self.execution.each(self.resolved(value), _is_iterable, refusal, items)
        if isinstance(result, Container):
            return result
        parts = [(c, part) for c, part in values.branches(result) if isinstance(part, Container)]
        return values.container(list, (case.only_if(c) for c, p in parts for case in _once(p)))

    def new_list(self, items: Container) -> Value:
        """It can be changed and stored only in a spec with such types; others get simpler terms."""
        return from_cases(list, items) if self.constants.has_lists and items.ordered else items

    def sequence(self, items: Value) -> ListValue:
        """The items that a loop would get, by their positions."""
        content = self.resolved(items)
        return content if isinstance(content, ListValue) else from_cases(list, self._list(items))

    def is_list(self, option: Value) -> bool:
        return isinstance(self.execution.peek(option), ListValue)

    def iteration(self, value: Value, may_repeat: bool = False) -> Iteration:
        """If items `may_repeat`, the cases are simpler."""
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
            immutable(values.check_bounded(case).item)
        cases = [case.substituted({}) for case in items.cases] if may_repeat else _once(items)
        parts = [part for _, part in values.branches(value)]
        parts = [part.dictionary if isinstance(part, View) else part for part in parts]
        sources = [part for part in parts if isinstance(part, Reference)]
        distinct = items.cls is set or isinstance(value, Sorted)
        return Iteration(cases, items.ordered, distinct, sources)

    def unrolled(self, value: Value) -> Iteration | None:
        """One case for each item, in order, if it is an ordered sort of fixed size or `sorted`."""
        if isinstance(value, Known) and _is_subclass(value.value, OrderedSort):
            value = Sorted(self.collection(value))
        if not isinstance(value, Sorted):
            return None
        candidates: dict[int, Value] = {}
        for case in value.items.cases:
            match case.item:
                case Atom(_, SortType(sort)) if sort in self.constants.instance.members:
                    candidates |= enumerate(self.constants.members(sort))
                case Atom(term, kind) if kind == INT and _span(*logic.bounds(term)):
                    candidates |= {n: values.plain(n) for n in _span(*logic.bounds(term)) or ()}
                case _:
                    return None
        items = [candidates[n] for n in sorted(candidates, reverse=value.reverse)]
        cases = [Case((), values.contains(value.items, item), item) for item in items]
        return Iteration(cases, ordered=True)

    def dictionary(self, pairs: Container) -> Container:
        """Of a list whose cases have values."""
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
                return self._contains(right, left)
            case ast.Is():
                self._check_spelling(left, right)
                return _identical(left, right)
        left, right = self.resolved(left), self.resolved(right)
        if isinstance(operator, ast.Eq):
            self._check_spelling(left, right)
            self._check_kinds([left], right)
            return values.equal(left, right)
        if isinstance(operator, ast.Gt | ast.GtE):
            left, right = right, left
        result, error = values.less(left, right, isinstance(operator, ast.LtE | ast.GtE))
        if error is TRUE:
            raise Refusal(
                "these have no order; compare numbers, sets or members of one ordered sort"
            )
        self.execution.fail(error)
        return result

    def _check_spelling(self, left: Value, right: Value) -> None:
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

    def _contains(self, collection: Value, item: Value) -> Term:
        if isinstance(collection, Reference):
            collection = self.execution.load(collection, item)
        if is_a(collection, Iterator):
            raise Refusal("`in` stops an iterator early; write any(...)")
        item = self.resolved(item)
        if is_a(collection, dict) or (is_a(collection, *SETS) and not is_a(item, set)):
            immutable(item)
        items = self.collection(collection)
        self._check_spelling(items, item)
        self._check_kinds([case.item for case in items.cases], item)
        return values.contains(items, item)

    def binary(self, operator: ast.operator, left: Value, right: Value) -> Value:
        def accepts(option: Value) -> object:
            return as_number(option) or self.is_list(option) or is_a(option, tuple, dict, *SETS)

        refusal = "this operator is for numbers and collections; correct the operands"
        each, first, second = self.execution.each, self.resolved(left), self.resolved(right)
        if any(isinstance(part, View) for _, part in values.branches(right)) and any(
            is_a(part, frozenset) for _, part in values.branches(first)
        ):
            raise Refusal("with a view, the result is no frozenset; write set(...) around it")
        return each(
            first,
            accepts,
            refusal,
            lambda a: each(second, accepts, refusal, lambda b: self._binary(operator, a, b)),
        )

    def _binary(self, operator: ast.operator, left: Value, right: Value) -> Value:
        match left, operator, right:
            case Container(cls), _, Container() if cls in SETS and right.cls in SETS:
                if type(operator) in _SET_OPERATORS:
                    self._check_spelling(left, right)
                    return _combined(_SET_OPERATORS[type(operator)], left, right)
            case Container(cls), ast.BitOr(), Container() if cls is right.cls is dict:
                return _copy(left.with_cases(left.cases + right.cases))
            case ListValue(cls), ast.Add(), ListValue() if cls is right.cls:
                return self.lists.joined(left, right)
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

    def in_place(self, operator: ast.operator, target: Reference, operand: Value) -> None:
        """`|=` and the like on a set or a dict, and `+=` on a list."""
        if self.is_list(target) and isinstance(operator, ast.Add):
            self.method(target, "extend", [operand])
            return
        if self.is_list(target):
            raise Refusal("only += is compiled for a list; assign a new one")
        is_set = is_a(self.execution.peek(target), set)
        if type(operator) not in _SET_OPERATORS or not (is_set or isinstance(operator, ast.BitOr)):
            raise Refusal("use |= &= -= ^= on sets, and |= on dicts; this is not compiled")
        if any(isinstance(part, View) for _, part in values.branches(operand)):
            raise Refusal("with a view, Python makes a new set here; write set(...) around it")
        name = _SET_OPERATORS[type(operator)]
        method = "update" if name == "union" else f"{name}_update"
        self.execution.each(
            self.resolved(operand),
            lambda option: is_a(option, *(SETS if is_set else (dict,))),
            "both sides must be sets, or both dicts; convert the right one",
            lambda option: self.method(target, method, [option if is_set else operand]),
        )

    def subscript(self, target: Value, key: Value) -> Value:
        def item(option: Value) -> Value:
            if isinstance(option, Product):
                return self._position(option.items, key)
            if self.is_list(option):
                return self.lists.item(option, self.number(key))
            if isinstance(option, Container) and option.cls is list:
                return self._position(_sequence(option), key)
            present, value = self._entry(option, key)
            self.execution.fail(not_(self.constants.folded(present)))
            return value

        def accepts(option: Value) -> bool:
            return self.is_list(option) or is_a(self.execution.peek(option), dict, tuple, list)

        return self.execution.each(target, accepts, "only dicts, lists and tuples have [...]", item)

    def _position(self, items: Sequence[Value], key: Value) -> Value:
        index, count = self.number(key), len(items)
        low, high = logic.bounds(index, self.execution.facts)
        self.execution.fail(not_(logic.within(index, fo.Numbers(-count, count - 1))))
        positions = (n for n in range(-count, count) if low <= n <= high)
        return values.choice((fo.equal(index, fo.number(n)), items[n]) for n in positions)

    def _entry(self, dictionary: Value, key: Value) -> tuple[Term, Value]:
        content = self.execution.peek(dictionary)
        assert isinstance(content, Container)
        self._check_spelling(values.keys(content), immutable(key))
        return self.execution.item(dictionary, key)

    def set_item(self, dictionary: Value, key: Value, value: Value) -> None:
        if self.is_list(dictionary):
            self.lists.set_item(dictionary, self.number(key), value)
            return
        root = dictionary.root if isinstance(dictionary, Reference) else None
        stored = self.execution.stored(value, root)
        self.execution.change(dictionary, Change.ASSIGN, stored, immutable(key))

    # Methods of collections

    def method(self, target: Value, name: str, arguments: Sequence[Value]) -> Value:
        content = self.execution.peek(target)
        assert isinstance(content, Container | ListValue)
        result: Value | None = None
        if isinstance(content, ListValue):
            result = self._list_method(self.execution.named(target), content.cls, name, arguments)
        elif name == "count" and len(arguments) == 1 and content.cls is list:
            wanted = immutable(arguments[0])
            result = self._len(values.filtered(content, lambda item: values.equal(item, wanted)))
        elif name == "copy" and not arguments and content.cls in (dict, *SETS):
            result = _copy(self._content(target))
        elif content.cls is dict:
            result = self._dict_method(self.execution.named(target), name, arguments)
        elif content.cls in SETS and hasattr(content.cls, name):
            result = self._set_method(target, content, name, arguments)
        if result is None:
            remedy = {"pop": "make the item a parameter of the action, and remove it"}
            advice = remedy.get(name, "see docs/protocols/language.md for the methods that are")
            raise Refusal(f"{content.cls.__name__}.{name} is not compiled in this form; {advice}")
        return result

    def _list_method(
        self, target: Value, cls: type, name: str, arguments: Sequence[Value]
    ) -> Value | None:
        match name, arguments:
            case "pop", [index] if cls is list:
                return self.lists.pop(target, self.number(index))
            case "insert", [index, item]:
                self.lists.insert(target, self.number(index), list_of(cls, [immutable(item)]))
            case "extend", [items]:
                if is_a(items, Iterator):
                    raise Refusal("an iterator may read what this changes; write [...] around it")
                self.lists.insert(target, None, self.sequence(items))
            case _:
                return self.lists.method(target, name, arguments)
        return NONE

    def _set_method(
        self, target: Value, content: Container, name: str, arguments: Sequence[Value]
    ) -> Value | None:
        change = self.execution.change
        if name in ("add", "discard", "remove") and len(arguments) == 1:
            if name == "remove":
                self.execution.fail(not_(self._contains(target, arguments[0])))
            items = values.listing(set, map(immutable, arguments))
            change(target, Change.ADD if name == "add" else Change.REMOVE, items)
            return NONE
        others = [self._set(argument) for argument in arguments]
        for other in others:
            self._check_spelling(content, other)
        match name, others:
            case ("union" | "intersection" | "difference", _) | ("symmetric_difference", [_]):
                own = self._content(target)
                return reduce(lambda left, right: _combined(name, left, right), others, own)
            case "issubset", [other]:
                return boolean(values.subset(self._content(target), other))
            case "issuperset", [other]:
                return boolean(values.subset(other, self._content(target)))
            case "isdisjoint", [other]:
                common = _combined("intersection", self._content(target), other)
                return boolean(not_(values.truth(common)))
            case "clear", []:
                change(target, Change.KEEP, Container(set, ()))
            case ("update" | "difference_update" | "intersection_update", [other]):
                kinds = {"update": Change.ADD, "difference_update": Change.REMOVE}
                change(target, kinds.get(name, Change.KEEP), other)
            case "symmetric_difference_update", [other]:
                new = _combined("difference", other, self._content(target))
                change(target, Change.REMOVE, other)
                change(target, Change.ADD, new)
            case _:
                return None
        return NONE

    def _dict_method(self, target: Value, name: str, arguments: Sequence[Value]) -> Value | None:
        execution = self.execution
        match name, arguments:
            case ("keys" | "values" | "items", []):
                return View(name, target)
            case ("get" | "pop" | "setdefault", [key, *default]) if len(default) < 2:
                present, value = self._entry(target, key)
                if name == "setdefault":
                    execution.branch(
                        not_(present), lambda: self.set_item(target, key, *default or [NONE])
                    )
                    return self._entry(target, key)[1]
                if name == "pop":
                    execution.fail(FALSE if default else not_(present))
                    execution.change(target, Change.DELETE, NONE, key)
                otherwise = default[0] if default else NONE
                return values.merge(execution.simplified(present), value, otherwise)
            case "clear", []:
                change, cases = Change.DELETE, values.keys(self._content(target)).cases
            case "update", [other]:
                change, cases = Change.ASSIGN, self._new_dict(other).cases
            case _:
                return None
        for case in cases:
            write = execution.change_of(target, change, case.value, case.item)
            execution.write(replace(write, variables=case.variables, condition=case.condition))
        return NONE

    # Functions

    def call(self, function: Any, arguments: Sequence[Value], named: Mapping[str, Value]) -> Value:
        """Of a built-in function or a record class."""
        is_named_tuple = _is_subclass(function, tuple) and hasattr(function, "_fields")
        if is_named_tuple or (inspect.isclass(function) and dataclasses.is_dataclass(function)):
            return self._record(function, arguments, named)
        compiled = _FUNCTIONS.get(function)
        if compiled is None:
            name = getattr(function, "__name__", function)
            advice = _REMEDIES.get(
                name, "see docs/protocols/language.md for the functions that are"
            )
            raise Refusal(f"{name} is not compiled; {advice}")
        bind(signature_of(compiled), [NONE, *arguments], named)
        return compiled(self, *arguments, **named)

    def _record(self, cls: Any, arguments: Sequence[Value], named: Mapping[str, Value]) -> Value:
        if issubclass(cls, Sort):
            raise Refusal("members of a sort cannot be made; take one as a parameter or a q.Const")
        check_class(cls)
        signature = signature_of(cls)
        given = bind(signature, arguments, named)
        items = {
            name: immutable(given.get(name) or self._default(cls, signature.parameters[name]))
            for name in types.field_names(cls)
        }
        try:
            type_ = self.constants.finite(type_of(cls, self.constants.written))
        except (UnsupportedType, NameError):  # No attribute or parameter can hold this record.
            type_ = RecordType(cls, ())
        for name, field_type in getattr(type_, "fields", ()):
            if not any(isinstance(part, OtherType) for part in types.parts(field_type)):
                values.check_labels(items[name], labels_in(field_type))
        return Product(cls, tuple(items.values()))

    def _default(self, cls: Any, parameter: inspect.Parameter) -> Value:
        field = getattr(cls, "__dataclass_fields__", {}).get(parameter.name)
        if field is None or field.default_factory is dataclasses.MISSING:
            return self.constants.lift(parameter.default)
        if field.default_factory is not frozenset:
            raise Refusal(f"the default of {field.name} is computed; pass a value")
        return self.constants.lift(frozenset())

    def changed(self, record: Value, changes: Mapping[str, Value]) -> Value:
        assert isinstance(record, Product)
        return self._record(record.cls, (), fields(record) | dict(changes))

    def _replace(self, record: Value, /, **changes: Value) -> Value:
        return self.execution.each(
            record,
            lambda option: fields(option) and not is_a(option, tuple),
            "replace takes a frozen dataclass",
            lambda option: self.changed(option, changes),
        )

    def _set(self, items: Value | None = None, /) -> Container:
        cases = self.collection(items).cases if items else ()
        return values.container(set, (replace(c, item=immutable(c.item)) for c in cases))

    def _frozenset(self, items: Value | None = None, /) -> Value:
        return replace(self._set(items), cls=frozenset)

    def _list(self, items: Value, /) -> Container:
        collection = self.collection(items)
        cases = (replace(case, item=immutable(case.item)) for case in _once(collection))
        return values.container(list, cases, collection.ordered)

    def _new_list(self, items: Value | None = None, /) -> Value:
        if items is not None and self.is_list(items):
            return replace(self.sequence(items), cls=list)
        return self.new_list(values.listing(list, ()) if items is None else self._list(items))

    def _new_deque(self, items: Value | None = None, /) -> Value:
        return list_of(deque, ()) if items is None else replace(self.sequence(items), cls=deque)

    def _tuple(self, items: Value, /) -> Value:
        listed = self._list(items)
        is_fixed = listed.ordered and all(case.condition is TRUE for case in listed.cases)
        return Product(tuple, _sequence(listed)) if is_fixed else listed

    def _new_dict(self, pairs: Value | None = None, /) -> Container:
        if pairs is None:
            return Container(dict, ())
        content = self.resolved(pairs)
        if isinstance(content, Container) and content.cls is dict:
            return _copy(content) if content is not pairs else content
        if any(is_a(part, dict) for _, part in values.branches(content)):
            raise Refusal("this is not always a dict; copy it with a dict comprehension")
        listed, cases = self._list(pairs), []
        for case in listed.cases:
            if not (isinstance(case.item, Product) and is_a(case.item, tuple)):
                raise Refusal("dict takes a dict or pairs; write a dict comprehension")
            cases.append(Case(case.variables, case.condition, *unpacked(case.item, 2)))
        return self.dictionary(listed.with_cases(cases))

    def _from_keys(self, keys: Value, value: Value = NONE, /) -> Value:
        cases = (replace(case, value=immutable(value)) for case in self._set(keys).cases)
        return values.container(dict, map(entry, cases))

    def _len(self, items: Value, /) -> Value:
        if is_a(items, Iterator):
            raise Refusal("an iterator has no length; write sum(1 for ...)")
        if self.is_list(items):
            return integer(self.sequence(items).length)
        return integer(_size(self.collection(items)))

    def _sum(self, items: Value, /, start: Value | None = None) -> Value:
        totals = []
        for case in _once(self.collection(items)):
            with self.execution.for_each(case):
                weight = self.number(case.item)
            condition = case.condition
            if isinstance(case.item, Atom) and case.item.term.domain == fo.Truth():
                condition, weight = and_(condition, case.item.term), fo.number(1)
            totals.append(logic.total(case.variables, condition, weight))
        return integer(fo.add(*totals, self.number(start) if start else fo.number(0)))

    def _all(self, items: Value, /) -> Value:
        return boolean(values.for_all(self.collection(items), values.truth))

    def _any(self, items: Value, /) -> Value:
        return boolean(values.truth(values.filtered(self.collection(items), values.truth)))

    def _min(self, first: Value, /, *more: Value, default: Value | None = None) -> Value:
        items = self.collection(Product(tuple, (first, *more)) if more else first)
        return self.extreme(Op.MIN, items, default)

    def _max(self, first: Value, /, *more: Value, default: Value | None = None) -> Value:
        items = self.collection(Product(tuple, (first, *more)) if more else first)
        return self.extreme(Op.MAX, items, default)

    def extreme(
        self, op: Op, items: Container, default: Value | None, *, has_key: bool = False
    ) -> Value:
        """If it `has_key`, the item of a case is the key, and its value is what is returned."""
        if has_key and not items.ordered and _may_tie(items):
            raise Refusal("the order of a set would break ties; add the item to the key")
        operator = ast.Lt() if op is Op.MIN else ast.Gt()
        found, best = FALSE, typing.cast(Value, values.NOTHING)
        result = best
        for case in (case.substituted({}) for case in items.cases):
            exists, candidate = self._extreme_of(op, case, default is not None)

            def is_better(new: Value = candidate, old: Value = best) -> Value:
                return boolean(self.compare(operator, new, old))

            better = values.truth(self.execution.branch(and_(found, exists), is_better))
            is_taken = and_(exists, or_(not_(found), better))
            best = values.merge(is_taken, candidate, best)
            if has_key:
                chosen = case.only_if(values.equal(case.item, candidate))
                result = values.merge(is_taken, self._only(chosen, case.value), result)
            found = or_(found, exists)
        if default is None:
            self.execution.fail(not_(self.constants.folded(found)))
        return values.merge(found, result if has_key else best, default or values.NOTHING)

    def _only(self, case: Case, value: Value) -> Value:
        """A value that is the same for all items of the case, without its variables."""
        if not values.mentions(value, case.variables):
            return value
        if isinstance(value, Product):
            return Product(value.cls, tuple(self._only(case, part) for part in value.items))
        return self._extreme_of(Op.MIN, replace(case, item=value), has_default=False)[1]

    def _extreme_of(self, op: Op, case: Case, has_default: bool) -> tuple[Term, Value]:
        """Whether the case has an item, and its least or greatest."""
        exists, item = logic.exists(case.variables, case.condition), immutable(case.item)
        if not values.mentions(item, case.variables):
            with self.execution.for_each(case):
                if case.variables:
                    self.compare(ast.Lt(), item, item)
            return exists, item
        if isinstance(item, Product) and is_a(item, tuple):
            best = []
            for part in item.items:
                best.append(self._extreme_of(op, replace(case, item=part), has_default)[1])
                case = case.only_if(values.equal(part, best[-1]))
            return exists, Product(item.cls, tuple(best))
        if not (isinstance(item, Atom) and _is_ordered(item)):
            raise Refusal(
                "min and max are for numbers, members of an ordered sort and their tuples"
            )
        with self.execution.for_each(case):
            if self.execution.simplified(logic.is_none(item.term)) is not FALSE:
                raise Refusal("None has no order; leave it out with `if ... is not None`")
        maybe = logic.extreme(op, case.variables, case.condition, item.term)
        maybe = self.constants.folded(maybe)
        if has_default and exists is not TRUE:
            exists = not_(logic.is_none(maybe))
        return exists, Atom(logic.unwrapped(maybe), item.kind)

    def _sorted(self, items: Value, /, *, reverse: Value = NONE) -> Value:
        collection, descending = self.collection(items), self.truth(reverse)
        atoms = [case.item for case in collection.cases if isinstance(case.item, Atom)]
        is_sortable = len(atoms) == len(collection.cases) and all(
            _is_ordered(atom) and atom.kind == atoms[0].kind and logic.is_none(atom.term) is FALSE
            for atom in atoms
        )
        if collection.cls is list or not is_sortable or descending not in (TRUE, FALSE):
            raise Refusal("sorted takes a set of numbers or of ordered members; else leave it out")
        return Sorted(collection, descending is TRUE)

    def _range(
        self, first: Value, second: Value | None = None, by: Value | None = None, /
    ) -> Value:
        start, stop = (self.number(first), self.number(second)) if second else (None, None)
        start, stop = start or fo.number(0), stop or self.number(first)
        step = self.number(by) if by else fo.number(1)
        if start.op is stop.op is step.op is Op.LITERAL and step.data:
            numbers = range(start.data, stop.data, step.data)
            if len(numbers) <= LONGEST_RANGE:
                return self.constants.lift(numbers)
        if step is not fo.number(1):
            raise Refusal(f"a range with a step has at most {LONGEST_RANGE} fixed items; use an if")
        facts = self.execution.facts
        low, high = logic.bounds(start, facts)[0], logic.bounds(stop, facts)[1] - 1
        span = _span(low, high)
        variables = () if span is not None else (fo.fresh(logic.numbers(low, high)),)
        cases = (
            Case(variables, and_(not_(fo.less(n, start)), fo.less(n, stop)), integer(n))
            for n in variables or map(fo.number, span or ())
        )
        return values.container(list, cases, ordered=not variables)

    def _enumerate(self, items: Value, /, start: Value | None = None) -> Value:
        first = self.number(start) if start else fo.number(0)
        sequence = self.sequence(items)
        numbers = (integer(fo.add(first, fo.number(n))) for n in range(len(sequence.items)))
        return _rows(sequence.length, [tuple(numbers), sequence.items])

    def _zip(self, first: Value, /, *others: Value, strict: Value = NONE) -> Value:
        columns = [self.sequence(column) for column in (first, *others)]
        length = columns[0].length
        for column in columns[1:]:
            self.execution.fail(and_(self.truth(strict), not_(fo.equal(column.length, length))))
            length = fo.if_(fo.less(column.length, length), column.length, length)
        return _rows(length, [column.items for column in columns])

    def _reversed(self, items: Value, /) -> Value:
        is_sequence = self.is_list(items) or is_a(items, tuple, list)
        if not (is_sequence and self._list(items).ordered):
            raise Refusal("reversed takes a list, tuple or range; write sorted(..., reverse=True)")
        return values.container(Iterator, self._list(items).cases[::-1], ordered=True)

    def _abs(self, value: Value, /) -> Value:
        term = self.number(value)
        return integer(fo.if_(fo.less(term, fo.number(0)), logic.negative(term), term))

    def _int(self, value: Value, /) -> Value:
        return integer(self.number(value))

    def _bool(self, value: Value, /) -> Value:
        return boolean(self.truth(value))

    def _isinstance(self, value: Value, classes: Value, /) -> Value:
        listed = [*values.leaves(classes)]
        known = tuple(part.value for part in listed if isinstance(part, Known))
        if len(known) < len(listed) or not all(_is_subclass(cls, object) for cls in known):
            raise Refusal("isinstance takes classes; name them here")
        options = values.options(value)
        return boolean(
            or_(*(c for c, option in options if issubclass(self.class_of(option), known)))
        )

    def class_of(self, option: Value) -> type:
        match self.execution.peek(option):
            case Atom(_, kind):
                return kind.sort if isinstance(kind, SortType) else bool if kind == BOOL else int
            case Known(value):
                return type(value)
            case Product(cls) | Container(cls) if cls not in (list, Iterator):
                return cls
        raise Refusal("the class of this is not tracked; ask for that of an attribute or an item")

    def _assert_never(self, _: Value, /) -> Value:
        self.execution.fail(TRUE)
        return values.NOTHING

    def _cast(self, _: Value, value: Value, /) -> Value:
        return value

    def _majority(self, members: Value, weights: Value = NONE) -> Value:
        if is_a(members, Iterator):
            raise Refusal("q.majority takes a set; write {...} around the generator")
        items = self.collection(members)

        def unweighted() -> Value:
            kinds = set()
            for case in items.cases:
                with self.execution.for_each(case):
                    refusal = "q.majority takes members of one sort; pass weights for other items"
                    self.execution.each(
                        case.item, _sort_of, refusal, lambda m: kinds.add(_sort_of(m))
                    )
            if len(kinds) > 1:
                raise Refusal("q.majority takes members of one sort; count the others with len")
            sizes = [_size(self.collection(Known(sort))) for sort in kinds]
            return boolean(or_(*(_exceeds_half(_size(items), size) for size in sizes)))

        def weighted() -> Value:
            cases = []
            for case in _once(items):
                with self.execution.for_each(case):
                    cases.append(replace(case, item=self.subscript(weights, case.item)))
            every = self.execution.each(
                weights,
                lambda option: is_a(self.execution.peek(option), dict),
                "the weights are a dict from members to numbers",
                lambda option: self._sum(View("values", option)),
            )
            part = self._sum(values.container(list, cases))
            return boolean(_exceeds_half(self.number(part), self.number(every)))

        return self.execution.branch(_identical(weights, NONE), unweighted, weighted)


_FUNCTIONS: Mapping[Any, Callable[..., Value]] = {
    abs: Library._abs,
    all: Library._all,
    any: Library._any,
    bool: Library._bool,
    deque: Library._new_deque,
    dict: Library._new_dict,
    dict.fromkeys: Library._from_keys,
    enumerate: Library._enumerate,
    frozenset: Library._frozenset,
    int: Library._int,
    isinstance: Library._isinstance,
    len: Library._len,
    list: Library._new_list,
    max: Library._max,
    min: Library._min,
    range: Library._range,
    reversed: Library._reversed,
    set: Library._set,
    sorted: Library._sorted,
    sum: Library._sum,
    tuple: Library._tuple,
    zip: Library._zip,
    dataclasses.replace: Library._replace,
    language.majority: Library._majority,
    typing.assert_never: Library._assert_never,
    typing.cast: Library._cast,
}
IGNORE_REPEATS = (all, any, set, frozenset, min, max)
_CHOOSE = "make the item a parameter of the action, and require what it must satisfy"
_REMEDIES = {
    "next": _CHOOSE,
    "iter": _CHOOSE,
    "print": "remove it, and look at runs with `quorate simulate`",
    "enabled": "write out the condition of the action",
    "type": "use isinstance",
    "map": "write a comprehension",
    "filter": "write a comprehension",
    "each": "it is for starting values; write {key: value for key in Sort}",
}
_POSITIVE = {ast.NotEq: ast.Eq(), ast.NotIn: ast.In(), ast.IsNot: ast.Is()}
_SET_OPERATORS = {
    ast.BitOr: "union",
    ast.BitAnd: "intersection",
    ast.Sub: "difference",
    ast.BitXor: "symmetric_difference",
}


def is_built_in(function: Any) -> bool:
    words = (language.each, processes.at, relations.enabled)
    return function in _FUNCTIONS or function in words or not inspect.isfunction(function)


@lru_cache(maxsize=1024)
def signature_of(function: Callable[..., Any]) -> inspect.Signature:
    return inspect.signature(function, follow_wrapped=False)


def bind(
    signature: inspect.Signature, arguments: Sequence[Value], named: Mapping[str, Value]
) -> dict[str, Any]:
    try:
        return dict(signature.bind(*arguments, **named).arguments)
    except TypeError as error:
        raise Refusal(f"the arguments do not fit ({error}); correct the call") from None


def fields(option: Value) -> dict[str, Value]:
    """Of a record; empty for anything else."""
    if not isinstance(option, Product) or option.cls is tuple:
        return {}
    return dict(zip(types.field_names(option.cls), option.items, strict=True))


def unpacked(option: Value, count: int) -> tuple[Value, ...]:
    if not (isinstance(option, Product) and is_a(option, tuple) and len(option.items) == count):
        raise Refusal(f"this is not a tuple of {count} items; write one name for each item")
    return option.items


def _as_integer(option: Value) -> Value:
    return integer(as_number(option) or fo.number(0))


def _is_zero(term: Term, execution: Execution) -> Term:
    low, high = logic.bounds(term, execution.facts)
    return fo.equal(term, fo.number(0)) if low <= 0 <= high else FALSE


def _span(low: float, high: float) -> range | None:
    is_short = math.isfinite(high - low) and high - low < LONGEST_RANGE
    return range(int(low), int(high) + 1) if is_short else None


def _is_subclass(value: Any, base: type) -> bool:
    return inspect.isclass(value) and issubclass(value, base)


def _is_iterable(option: Value) -> bool:
    if isinstance(option, Known):
        return _is_subclass(option.value, Sort) or _is_subclass(option.value, enum.Enum)
    return isinstance(option, Container | ListValue) or is_a(option, tuple)


def _sort_of(option: Value) -> type | None:
    is_member = isinstance(option, Atom) and isinstance(option.kind, SortType)
    return option.kind.sort if is_member else None  # type: ignore[attr-defined]


def _is_ordered(atom: Atom) -> bool:
    return atom.kind == INT or _is_subclass(_sort_of(atom), OrderedSort)


def _once(items: Container) -> list[Case]:
    """Cases with fresh variables that have each item as often as a loop gets it."""
    cases = values.distinct(items) if items.cls is set else (c.substituted({}) for c in items.cases)
    return [*map(values.check_bounded, cases)]


def _size(items: Container) -> Term:
    return fo.add(*(logic.total(c.variables, c.condition, fo.number(1)) for c in _once(items)))


def _exceeds_half(part: Term, whole: Term) -> Term:
    return fo.less(whole, fo.multiply(fo.number(2), part))


def _sequence(items: Container) -> tuple[Value, ...]:
    if not items.ordered or any(case.condition is not TRUE for case in items.cases):
        raise Refusal("these items have no fixed positions; use a tuple, min or max")
    return tuple(case.item for case in items.cases)


def _rows(length: Term, columns: Sequence[Sequence[Value]]) -> Container:
    rows = tuple(Product(tuple, row) for row in zip(*columns, strict=False))
    return replace(values.as_container(ListValue(list, length, rows)), cls=Iterator)


def _may_tie(keyed: Container) -> bool:
    """Unless its form shows that equal keys belong to equal values."""
    for first, other in itertools.combinations_with_replacement(keyed.cases, 2):
        second = other.substituted({})
        differ = not_(values.equal(first.value, second.value))
        if logic.conjunction(values.equal(first.item, second.item), differ) is not FALSE:
            return True
    return False


def _copy(collection: Container) -> Container:
    if any(values.is_mutable(case.value) for case in collection.cases):
        raise Refusal(
            "the copy would share the sets or dicts in this dict; "
            "write {key: set(items) for key, items in table.items()}"
        )
    return collection


def _combined(name: str, left: Container, right: Container) -> Container:
    if name == "union":
        return left.with_cases(left.cases + right.cases)
    if name == "intersection":
        return values.filtered(left, lambda item: values.contains(right, item))
    only_left = values.filtered(left, lambda item: not_(values.contains(right, item)))
    if name == "difference":
        return only_left
    return _combined("union", only_left, _combined("difference", right, left))


def _identical(left: Value, right: Value) -> Term:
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
