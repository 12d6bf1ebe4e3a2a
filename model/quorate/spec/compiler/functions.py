"""Python's built-in functions and the constructors of records, on symbolic values."""

import ast
import dataclasses
import inspect
import itertools
import typing
from collections import deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import cache, lru_cache, partial
from typing import Any

from quorate.spec import choices, language, network, processes, refinement as relations, types
from quorate.spec.compiler import logic, values
from quorate.spec.compiler.execution import entry, fields, immutable, labels_in
from quorate.spec.compiler.library import (
    LONGEST_RANGE,
    Library,
    Sorted,
    View,
    copied,
    fixed_items,
    identical,
    is_subclass,
    short_range,
    unpacked,
)
from quorate.spec.compiler.lists import backwards
from quorate.spec.compiler.values import (
    INT,
    NONE,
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
    boolean,
    integer,
    is_a,
    list_of,
)
from quorate.spec.language import OrderedSort, Sort
from quorate.spec.reading import is_users
from quorate.spec.types import OtherType, RecordType, SortType, UnsupportedType, type_of
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import FALSE, TRUE, Op, Term, and_, not_, or_


class Functions:
    def __init__(self, library: Library) -> None:
        self.library = library
        self.execution = library.execution
        self.constants = library.constants

    def call(self, function: Any, arguments: Sequence[Value], named: Mapping[str, Value]) -> Value:
        """Compiles a call to a built-in function or a record class."""
        is_named_tuple = is_subclass(function, tuple) and hasattr(function, "_fields")
        if is_named_tuple or (inspect.isclass(function) and dataclasses.is_dataclass(function)):
            return self._record(function, arguments, named)
        compiled = _FUNCTIONS.get(function)
        if compiled is None:
            raise Refusal(why_refused(function))
        bind(signature_of(compiled), [NONE, *arguments], named)
        return compiled(self, *arguments, **named)

    def _record(self, cls: Any, arguments: Sequence[Value], named: Mapping[str, Value]) -> Value:
        if issubclass(cls, Sort):
            raise Refusal(
                "members of a sort cannot be constructed; take one as a parameter or a q.Const"
            )
        self.constants.check_record(cls)
        if inspect.isabstract(cls):
            raise Refusal(f"{cls.__name__} is abstract; define its abstract methods")
        signature = signature_of(cls)
        given = bind(signature, arguments, named)
        keep = (
            partial(self.execution.stored, target=None) if types.is_changeable(cls) else immutable
        )
        items = {
            name: keep(given.get(name) or self._default(cls, signature.parameters[name]))
            for name in types.field_names(cls)
        }
        try:
            type_ = self.constants.finite(type_of(cls, self.constants.written))
        except UnsupportedType, NameError:  # No attribute or parameter can hold this record.
            type_ = RecordType(cls, ())
        for name, field_type in getattr(type_, "fields", ()):
            if not any(isinstance(part, OtherType) for part in types.parts(field_type)):
                values.check_labels(items[name], labels_in(field_type))
        return Product(cls, tuple(items.values()))

    def _default(self, cls: Any, parameter: inspect.Parameter) -> Value:
        field = getattr(cls, "__dataclass_fields__", {}).get(parameter.name)
        if field is None or field.default_factory is dataclasses.MISSING:
            return immutable(self.constants.lift(parameter.default))
        factory = field.default_factory
        is_empty = factory in (set, dict, list, deque, tuple) or dataclasses.is_dataclass(factory)
        if not (factory is frozenset or (is_empty and self.constants.is_extended)):
            raise Refusal(f"the default of {field.name} is computed; pass a value")
        return self.call(factory, (), {})

    def changed(self, record: Value, changes: Mapping[str, Value]) -> Value:
        content = self.execution.peek(record)
        assert isinstance(content, Product)
        old = {name: self.execution.field(record, name) for name in fields(content)}
        return self._record(content.cls, (), old | dict(changes))

    def _replace(self, record: Value, /, **changes: Value) -> Value:
        return self.execution.each(
            record,
            lambda option: fields(self.execution.peek(option)) and not is_a(option, tuple),
            "replace takes a dataclass",
            lambda option: self.changed(option, changes),
        )

    def as_set(self, items: Value | None = None, /) -> Container:
        cases = self.library.collection(items).cases if items else ()
        return values.container(set, (replace(c, item=immutable(c.item)) for c in cases))

    def _frozenset(self, items: Value | None = None, /) -> Value:
        return replace(self.as_set(items), cls=frozenset)

    def _new_list(self, items: Value | None = None, /) -> Value:
        if items is not None and self.library.may_be_list(items):
            return replace(self.library.sequence(items), cls=list)
        return self.library.new_list(
            values.listing(list, ()) if items is None else self.library.as_list(items)
        )

    def _new_deque(self, items: Value | None = None, /) -> Value:
        return (
            list_of(deque, ())
            if items is None
            else replace(self.library.sequence(items), cls=deque)
        )

    def _tuple(self, items: Value | None = None, /) -> Value:
        if items is None:
            self._check_extended(tuple)
            return Product(tuple, ())
        listed = self.library.as_list(items)
        is_fixed = listed.ordered and all(case.condition is TRUE for case in listed.cases)
        if is_fixed:
            return Product(tuple, fixed_items(listed))
        if self.constants.is_extended and self._can_index(listed):
            return replace(self.library.lists.with_positions(listed), cls=tuple)
        return listed

    def _can_index(self, items: Container) -> bool:
        return items.has_positions or bool(items.span and self.execution.may_change_state)

    def _check_extended(self, function: Any) -> None:
        if not self.constants.is_extended:
            raise Refusal(why_refused(function))

    def _combinations(self, items: Value, size: Value, /) -> Value:
        self._check_extended(itertools.combinations)
        count = self.library.number(size)
        if count.op is not Op.LITERAL or not 1 <= count.data <= _LARGEST_COMBINATION:
            raise Refusal(f"combinations needs a fixed size from 1 to {_LARGEST_COMBINATION}")
        iteration = self.library.iteration(items)
        if iteration.ordered:
            rows = itertools.combinations(iteration.cases, count.data)
            return values.container(Iterator, map(values.joint, rows), ordered=True)
        if isinstance(items, Sorted):
            every = values.arrangements(iteration.cases, count.data)
            return values.container(Iterator, map(items.in_order, every))
        if not (iteration.span or isinstance(items, Known)):
            return Combinations(items, count.data)
        # Python takes the positions of a list and the members of a sort in ascending order.
        case = values.joint([iteration.cases[0].substituted({}) for _ in range(count.data)])
        ascends = and_(*itertools.starmap(fo.less, itertools.pairwise(case.variables)))
        return values.container(Iterator, [case.where(ascends)])

    def _pairwise(self, items: Value, /) -> Value:
        self._check_extended(itertools.pairwise)
        sequence = replace(self.library.sequence(items), cls=list)
        rest = self.library.lists.slice(sequence, fo.number(1), None)
        return _rows(rest.length, [sequence, rest])

    def as_dict(self, pairs: Value | None = None, /) -> Container:
        if pairs is None:
            return Container(dict, ())
        content = self.library.resolved(pairs)
        if isinstance(content, Container) and content.cls is dict:
            return copied(content) if content is not pairs else content
        if any(is_a(part, dict) for _, part in values.branches(content)):
            raise Refusal("this is not always a dict; copy it with a dict comprehension")
        listed, cases = self.library.as_list(pairs), []
        for case in listed.cases:
            if not (isinstance(case.item, Product) and is_a(case.item, tuple)):
                raise Refusal("dict takes a dict or pairs; write a dict comprehension")
            cases.append(Case(case.variables, case.condition, *unpacked(case.item, 2)))
        return self.library.dictionary(listed.with_cases(cases))

    def _from_keys(self, keys: Value, value: Value = NONE, /) -> Value:
        cases = (case.apart_from(value) for case in self.as_set(keys).cases)
        cases = (replace(case, value=immutable(value)) for case in cases)
        return values.container(dict, map(entry, cases))

    def length(self, items: Value, /) -> Value:
        if values.may_be_iterator(items):
            raise Refusal("an iterator has no length; write sum(1 for ...)")
        if self.library.may_be_list(items):
            return integer(self.library.sequence(items).length)
        return integer(self._size(self.library.collection(items)))

    def _size(self, items: Container) -> Term:
        if items.span and not items.span.has_gaps:
            return items.span.length
        cases = self.library.each_once(items)
        return fo.add(*(logic.total(c.variables, c.condition, fo.number(1)) for c in cases))

    def _sum(self, items: Value, /, start: Value | None = None) -> Value:
        totals = []
        for case in self.library.each_once(self.library.collection(items)):
            with self.execution.for_each(case):
                weight = self.library.number(case.item)
            condition = case.condition
            if isinstance(case.item, Atom) and case.item.term.domain == fo.Truth():
                condition, weight = and_(condition, case.item.term), fo.number(1)
            totals.append(logic.total(case.variables, condition, weight))
        return integer(fo.add(*totals, self.library.number(start) if start else fo.number(0)))

    def _all(self, items: Value, /) -> Value:
        return boolean(values.for_all(self.library.collection(items), values.truth))

    def _any(self, items: Value, /) -> Value:
        return boolean(values.truth(values.filtered(self.library.collection(items), values.truth)))

    def _min(self, first: Value, /, *more: Value, default: Value | None = None) -> Value:
        items = self.library.collection(Product(tuple, (first, *more)) if more else first)
        return self.extreme(Op.MIN, items, default)

    def _max(self, first: Value, /, *more: Value, default: Value | None = None) -> Value:
        items = self.library.collection(Product(tuple, (first, *more)) if more else first)
        return self.extreme(Op.MAX, items, default)

    def extreme(
        self, op: Op, items: Container, default: Value | None, *, has_key: bool = False
    ) -> Value:
        """Compiles `min` or `max`. With `has_key`, the item of a case is the key, and its value is
        what is returned."""
        if has_key and not items.ordered and _may_tie(items):
            raise Refusal("the order of a set would break ties; add the item to the key")
        pairs = itertools.combinations((case.item for case in items.cases), 2)
        if not (items.ordered or all(itertools.starmap(self._have_total_order, pairs))):
            raise Refusal(
                "these items have no total order, so the order of a set would decide; compare "
                "numbers, or tuples without sets and None"
            )
        operator = ast.Lt() if op is Op.MIN else ast.Gt()
        found, best = FALSE, typing.cast(Value, values.NOTHING)
        result = best
        for case in (case.substituted({}) for case in items.cases):
            exists, candidate = self._extreme_of(op, case, default is not None)

            def is_better(new: Value = candidate, old: Value = best) -> Value:
                return boolean(self.library.compare(operator, new, old))

            better = values.truth(self.execution.branch(and_(found, exists), is_better))
            is_taken = and_(exists, or_(not_(found), better))
            best = values.merge(is_taken, candidate, best)
            if has_key:
                chosen = case.where(values.equal(case.item, candidate))
                result = values.merge(is_taken, self._only(chosen, case.value), result)
            found = or_(found, exists)
        if default is None:
            self.execution.fail(not_(self.constants.folded(found)))
        return values.merge(found, result if has_key else best, default or values.NOTHING)

    def _have_total_order(self, first: Value, second: Value) -> bool:
        """Sets may be incomparable, and tuples raise an error only in some of their comparisons."""
        parts = (*values.parts(first), *values.parts(second))
        if any(is_a(part, *values.SETS) for part in parts):
            return False
        if not any(isinstance(part, Product) for part in parts):
            return True
        return self.execution.simplified(values.less(first, second)[1]) is FALSE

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
                    self.library.compare(ast.Lt(), item, item)
            return exists, item
        if isinstance(item, Product) and is_a(item, tuple):
            best = []
            for part in item.items:
                best.append(self._extreme_of(op, replace(case, item=part), has_default)[1])
                case = case.where(values.equal(part, best[-1]))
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
        collection, descending = self.library.collection(items), self.library.truth(reverse)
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
        start, stop = (
            (self.library.number(first), self.library.number(second)) if second else (None, None)
        )
        start, stop = start or fo.number(0), stop or self.library.number(first)
        step = self.library.number(by) if by else fo.number(1)
        if start.op is stop.op is step.op is Op.LITERAL and step.data:
            numbers = range(start.data, stop.data, step.data)
            if len(numbers) <= LONGEST_RANGE:
                return self.constants.lift(numbers)
        if step is fo.number(-1) and self.constants.is_extended:
            count = self.library.not_negative(logic.difference(start, stop))
            down = values.tabulated(list, count, lambda n: integer(logic.difference(start, n)))
            return values.as_container(down)
        if step is not fo.number(1):
            raise Refusal(f"a range with a step has at most {LONGEST_RANGE} fixed items; use an if")
        facts = self.execution.facts
        low, high = logic.bounds(start, facts)[0], logic.bounds(stop, facts)[1] - 1
        span = short_range(low, high)
        variables = () if span is not None else (fo.fresh(logic.numbers(low, high)),)
        cases = (
            Case(variables, and_(not_(fo.less(n, start)), fo.less(n, stop)), integer(n))
            for n in variables or map(fo.number, span or ())
        )
        if variables and self.constants.is_extended:
            count = self.library.not_negative(logic.difference(stop, start))
            return values.container(list, cases, span=Span(start, count))
        return values.container(list, cases, ordered=not variables)

    def _enumerate(self, items: Value, /, start: Value | None = None) -> Value:
        first = self.library.number(start) if start else fo.number(0)
        sequence = self.library.sequence(items)
        numbers = values.tabulated(
            list, sequence.length, lambda n: integer(fo.add(first, n)), values.longest(sequence)
        )
        return _rows(sequence.length, [numbers, sequence])

    def _zip(self, first: Value, /, *others: Value, strict: Value = NONE) -> Value:
        columns = [self.library.sequence(column) for column in (first, *others)]
        length, guards = columns[0].length, len(self.execution.guards)
        facts = self.execution.facts
        for column in columns[1:]:
            self.execution.fail(
                and_(self.library.truth(strict), not_(fo.equal(column.length, length)))
            )
            length = fo.if_(fo.less(column.length, length), column.length, length)
        self.library.allow_early_exit(guards, TRUE)  # Only the end of the loop raises that error.
        if self.constants.is_extended:  # The step goes on, so the lengths may still differ.
            self.execution.facts = facts
        return _rows(length, columns)

    def _reversed(self, items: Value, /) -> Value:
        is_sequence = self.library.may_be_list(items) or is_a(
            self.execution.peek(items), tuple, list
        )
        if is_sequence and self.library.as_list(items).span:
            return replace(
                values.as_container(backwards(self.library.sequence(items))), cls=Iterator
            )
        if not (is_sequence and self.library.as_list(items).ordered):
            raise Refusal("reversed takes a list, tuple or range; write sorted(..., reverse=True)")
        return values.container(Iterator, self.library.as_list(items).cases[::-1], ordered=True)

    def _abs(self, value: Value, /) -> Value:
        term = self.library.number(value)
        return integer(fo.if_(fo.less(term, fo.number(0)), logic.negative(term), term))

    def _int(self, value: Value, /) -> Value:
        return integer(self.library.number(value))

    def _bool(self, value: Value, /) -> Value:
        return boolean(self.library.truth(value))

    def _isinstance(self, value: Value, classes: Value, /) -> Value:
        listed = [*values.leaves(classes)]
        known = tuple(part.value for part in listed if isinstance(part, Known))
        if len(known) < len(listed) or not all(is_subclass(cls, object) for cls in known):
            raise Refusal("isinstance takes classes; name them here")
        options = values.options(value)
        return boolean(
            or_(*(c for c, option in options if issubclass(self.library.class_of(option), known)))
        )

    def _assert_never(self, _: Value, /) -> Value:
        self.execution.fail(TRUE)
        return values.NOTHING

    def _cast(self, _: Value, value: Value, /) -> Value:
        return value

    def _users_choice(self, collection: Value, /) -> Value:
        """Compile `q.choose`, for which CPython tries every item too."""
        with self.execution.order_free_inputs():
            return self._choose(collection)

    def _choose(self, collection: Value, /) -> Value:
        """Let hidden inputs select one case of the collection and the values of its variables."""
        execution = self.execution
        if not execution.may_change_state:
            raise Mistake("q.choose works only in a step or in @q.init; use any(...) or all(...)")
        iteration = self.library.iteration(collection, may_repeat=True)
        cases = _merged_literals(iteration.cases)
        last = len(cases) - 1
        selector = execution.new_pick(fo.Numbers(0, last)) if last > 0 else fo.number(0)
        # Only one case is selected, so the cases can share their inputs.
        shared = cache(lambda _position, domain: execution.new_pick(domain))
        options = []
        for number, case in enumerate(cases):
            inputs = {v: shared(position, v.domain) for position, v in enumerate(case.variables)}
            options.append((fo.equal(selector, fo.number(number)), case.substituted(inputs)))
        execution.choices += 1
        execution.require(or_(*(and_(selected, case.condition) for selected, case in options)))
        item = values.choice((selected, case.item) for selected, case in options)
        if any(isinstance(part, Known) and callable(part.value) for part in values.parts(item)):
            raise Mistake("q.choose cannot pick a class or a function; choose a name or an index")
        return iteration.element(item)

    def unpacked(self, collection: Value, count: int) -> Sequence[Value]:
        """Return the items of a list or a set. Any other count raises ValueError."""
        execution, items = self.execution, self.library.as_list(collection)
        if self._can_index(items):
            sequence = self.library.lists.with_positions(items)
            execution.fail(not_(fo.equal(sequence.length, fo.number(count))))
            return [sequence.at(fo.number(position)) for position in range(count)]
        if count != 1 and not execution.may_change_state:
            raise Refusal("these items have no fixed order; use min, max, all or any")

        def has_at_least(least: int) -> Term:
            rows = values.arrangements(items.cases, least)
            return or_(*(logic.exists(row.variables, row.condition) for row in rows))

        execution.fail(or_(not_(has_at_least(count)), has_at_least(count + 1)))
        if not execution.may_change_state:
            return [values.choice(map(_only_item, items.cases))]
        # A proof for every order covers Python's order too.
        rows = values.arrangements(items.cases, count)
        rows = map(collection.in_order, rows) if isinstance(collection, Sorted) else rows
        row = self._choose(values.container(list, rows))
        return row.items if isinstance(row, Product) else [values.NOTHING] * count

    def _is_message_type(self, argument: Value, /) -> Value:
        def is_type(option: Value) -> bool:
            if isinstance(option, Product) and option.cls is tuple:
                return all(map(is_type, option.items))
            return isinstance(option, Known) and inspect.isclass(option.value)

        return boolean(or_(*(c for c, option in values.branches(argument) if is_type(option))))

    def _majority(self, members: Value, weights: Value = NONE) -> Value:
        if values.may_be_iterator(members):
            raise Refusal("q.majority takes a set; write {...} around the generator")
        items = self.library.collection(members)

        def unweighted() -> Value:
            kinds = set()
            for case in (case.substituted({}) for case in items.cases):
                with self.execution.for_each(case):
                    refusal = "q.majority takes members of one sort; pass weights for other items"
                    self.execution.each(
                        case.item, _sort_of, refusal, lambda m: kinds.add(_sort_of(m))
                    )
            if len(kinds) > 1:
                raise Refusal("q.majority takes members of one sort; count the others with len")
            sizes = [self._size(self.library.collection(Known(sort))) for sort in kinds]
            return boolean(or_(*(_exceeds_half(self._size(items), size) for size in sizes)))

        def weighted() -> Value:
            cases = []
            for case in self.library.each_once(items):
                with self.execution.for_each(case):
                    cases.append(replace(case, item=self.library.subscript(weights, case.item)))
            every = self.execution.each(
                weights,
                lambda option: is_a(self.execution.peek(option), dict),
                "the weights are a dict from members to numbers",
                lambda option: self._sum(View("values", option)),
            )
            part = self._sum(values.container(list, cases))
            return boolean(_exceeds_half(self.library.number(part), self.library.number(every)))

        return self.execution.branch(identical(weights, NONE), unweighted, weighted)


_FUNCTIONS: Mapping[Any, Callable[..., Value]] = {
    abs: Functions._abs,
    all: Functions._all,
    any: Functions._any,
    bool: Functions._bool,
    deque: Functions._new_deque,
    dict: Functions.as_dict,
    dict.fromkeys: Functions._from_keys,
    enumerate: Functions._enumerate,
    frozenset: Functions._frozenset,
    int: Functions._int,
    isinstance: Functions._isinstance,
    len: Functions.length,
    list: Functions._new_list,
    max: Functions._max,
    min: Functions._min,
    range: Functions._range,
    reversed: Functions._reversed,
    set: Functions.as_set,
    sorted: Functions._sorted,
    sum: Functions._sum,
    tuple: Functions._tuple,
    zip: Functions._zip,
    itertools.combinations: Functions._combinations,
    itertools.pairwise: Functions._pairwise,
    dataclasses.replace: Functions._replace,
    choices.choose: Functions._users_choice,
    network.is_message_type: Functions._is_message_type,
    language.majority: Functions._majority,
    typing.assert_never: Functions._assert_never,
    typing.cast: Functions._cast,
}


_LARGEST_COMBINATION = 4
IGNORE_REPEATS = (all, any, set, frozenset, min, max)
EXHAUST = (sum, min, max, set, frozenset, sorted, list, tuple)
"""These functions take every item of a generator."""


_CHOOSE = "pick the item with q.choose, or make it a parameter of the action"


_REMEDIES = {
    "next": f"{_CHOOSE}; replace a default with `q.choose(items) if items else default`",
    "iter": _CHOOSE,
    "print": "remove it, and inspect traces with `quorate simulate`",
    "enabled": "write out the condition of the action",
    "type": "use isinstance",
    "combinations": "write `for a in Node for b in Node if a != b`, which gives each pair twice",
    "permutations": "nest the loops, as in `for a in Node for b in Node if a != b`",
    "product": "nest the loops, as in `for a in Node for b in Node`",
    "chain": "join sets with |, and lists with +",
    "Counter": "count with sum(item == wanted for item in items)",
    "divmod": "write // and %",
    "getattr": "name the attribute",
    "str": "use a Literal, an Enum or a tuple",
    "map": "write a comprehension",
    "filter": "write a comprehension",
    "each": "it is only for initial values; write {key: value for key in Sort}",
}


def why_refused(function: Any) -> str:
    name = str(getattr(function, "__name__", function))
    advice = _REMEDIES.get(name, "write it with the functions that docs/protocols/proofs.md lists")
    if isinstance(getattr(function, "__self__", None), str):
        advice = 'compare whole strings, as in `word in ("reset", "restart")`'
    return f"{name} is not compiled; {advice}"


def is_known_as_refused(function: Any) -> bool:
    return (
        getattr(function, "__name__", "") in _REMEDIES
        and not is_users(function)
        and function not in _FUNCTIONS
    )


def is_built_in(function: Any) -> bool:
    words = (language.each, processes.at, processes.local, relations.enabled)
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
        raise Refusal(
            f"the arguments do not match the signature ({error}); correct the call"
        ) from None


def _merged_literals(cases: Sequence[Case]) -> Sequence[Case]:
    """Turn fixed bools or consecutive ints into one case, so that the hidden input is the item."""
    atoms = [case.item for case in cases if isinstance(case.item, Atom) and not case.variables]
    if len(atoms) < max(len(cases), 2) or any(atom.term.op is not Op.LITERAL for atom in atoms):
        return cases
    items, kinds = [atom.term.data for atom in atoms], {atom.kind for atom in atoms}
    if (
        None in items
        or kinds not in ({INT}, {values.BOOL})
        or max(items) - min(items) >= len(items)
    ):
        return cases
    variable = fo.fresh(fo.Numbers(min(items), max(items)) if INT in kinds else fo.Truth())
    item = Atom(variable, atoms[0].kind)
    is_listed = or_(*(and_(case.condition, values.equal(item, case.item)) for case in cases))
    return [Case((variable,), is_listed, item)]


def _only_item(case: Case) -> tuple[Term, Value]:
    """Return whether a case has an item, and the item if it has exactly one."""
    definitions = {v: logic.only_value(case.variables, case.condition, v) for v in case.variables}
    return logic.exists(case.variables, case.condition), case.substituted(definitions).item


def _sort_of(option: Value) -> type | None:
    is_member = isinstance(option, Atom) and isinstance(option.kind, SortType)
    return option.kind.sort if is_member else None  # type: ignore[attr-defined]


def _is_ordered(atom: Atom) -> bool:
    return atom.kind == INT or is_subclass(_sort_of(atom), OrderedSort)


def _exceeds_half(part: Term, whole: Term) -> Term:
    return fo.less(whole, fo.multiply(fo.number(2), part))


def _rows(length: Term, columns: Sequence[ListValue]) -> Container:
    def row(position: Term) -> Value:
        return Product(tuple, tuple(column.at(position) for column in columns))

    rows = values.tabulated(list, length, row, min(map(values.longest, columns)))
    return replace(values.as_container(rows), cls=Iterator)


def _may_tie(keyed: Container) -> bool:
    """Whether different values may have equal keys, judging by the form of the terms."""
    for first, other in itertools.combinations_with_replacement(keyed.cases, 2):
        second = other.substituted({})
        differ = not_(values.equal(first.value, second.value))
        if logic.conjunction(values.equal(first.item, second.item), differ) is not FALSE:
            return True
    return False
