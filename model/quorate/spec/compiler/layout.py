"""How a value of a declared type is kept in scalar symbols.

Each Python value has one encoding: a symbol for something absent, such as the value of a missing
key, has the default of its domain. A member that can be absent is a `Maybe`, so that no member is
special.
"""

import dataclasses
import itertools
from abc import ABC, abstractmethod
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any, TypeAlias, assert_never

from quorate.spec import types
from quorate.spec.compiler import logic, values
from quorate.spec.compiler.values import (
    INT,
    NONE,
    Atom,
    Case,
    Container,
    Kind,
    Known,
    ListValue,
    Product,
    Refusal,
    Value,
)
from quorate.spec.types import (
    BoolType,
    DictType,
    EnumType,
    IntType,
    ListType,
    Members,
    NoneType,
    OtherType,
    RecordType,
    SetType,
    SortType,
    TupleType,
    Type,
    UnionType,
)
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import is_listed, value_at
from quorate.system.first_order.terms import FALSE, TRUE, Scalar, Symbol, Term, and_, if_, not_, or_
from quorate.text import enumerated

Row: TypeAlias = tuple[Scalar, ...]
Tables: TypeAlias = dict[Symbol, dict[Row, Scalar]]
IsTotal: TypeAlias = Callable[[str], bool]
"""Whether a dict always has every key, by the name that its relation would have."""
Literals: TypeAlias = Callable[[type], list[Value]]
"""The members of a sort."""
ABSENT: Any = object()
LARGEST_INNER_SET = 8
"""A set of sets has a cell for each subset."""
LONGEST_LIST = 16
"""The terms for a change of a list grow with the square of its bound."""


def alternatives(type_: Type) -> list[Type]:
    """The options of a union, with all labels as one and None last."""
    options = type_.options if isinstance(type_, UnionType) else (type_,)
    labels = [label for o in options if isinstance(o, EnumType) for label in o.values]
    others = [option for option in options if not isinstance(option, EnumType | NoneType)]
    has_none = NoneType() in options or any(label is None for label in labels)
    labels = [*{(type(label), label): label for label in labels if label is not None}.values()]
    merged = [EnumType(tuple(labels))] if labels else []
    none = [NoneType()] if has_none else []
    return [*others, *merged, *none]


def scalar(type_: Type) -> tuple[Kind, fo.Domain] | None:
    """The kind and domain of the type if one symbol can hold its values, or else None."""
    first, *rest = alternatives(type_)
    if not isinstance(first, Kind) or rest not in ([], [NoneType()]):
        return None
    domain = values.domain_of(first)
    return INT if isinstance(first, IntType) else first, fo.Maybe(domain) if rest else domain


def fields_of(type_: RecordType | TupleType) -> tuple[type, dict[str, Type]]:
    if isinstance(type_, RecordType):
        return type_.record, dict(type_.fields)
    return tuple, {str(position): item for position, item in enumerate(type_.items)}


def is_mutable(type_: Type) -> bool:
    match type_:
        case ListType(cls) | RecordType(cls):
            return types.is_changeable(cls)
        case SetType(frozen=frozen):
            return not frozen
    return isinstance(type_, DictType)


def structured(type_: Type) -> Type:
    """Return the type with each mutable dataclass as a record, and `tuple[X, ...]` as a list."""

    def rewrite(part: Type) -> Type:
        match part:
            case OtherType(cls, arguments=[item]) if cls is tuple:
                return ListType(tuple, structured(item))
            case OtherType(cls, fields=fields) if fields:
                return RecordType(cls, fields)
        return part

    return types.rewritten(type_, rewrite)


def check_type(type_: Type) -> None:
    """Refuses types whose values the encoding cannot tell apart, or cannot keep from changing."""
    for part in types.parts(type_):
        match part:
            case RecordType() | TupleType() if not is_mutable(part):
                _check_immutable(part, "a frozen record or a tuple")
            case ListType(cls, item):
                _check_immutable(item, f"a {cls.__name__}")
            case SetType(item) | DictType(item):
                _check_immutable(item, "a set or a dict key")
        if any(_overlap(*pair) for pair in itertools.combinations(alternatives(part), 2)):
            raise Refusal("the options of this union overlap; put each in a dataclass of its own")


def _check_immutable(type_: Type, holder: str) -> None:
    for part in filter(is_mutable, types.parts(type_)):
        if isinstance(part, RecordType):
            raise Refusal(
                f"{holder} cannot hold the mutable {part.record.__name__}; write "
                "@dataclass(frozen=True) and use dataclasses.replace, or keep the records as the "
                "values of a dict"
            )
        raise Refusal(f"{holder} cannot hold a set, dict or list; use a frozenset or a tuple")


def check_finite(type_: Type, *, has_symbols: bool) -> None:
    """Refuse a type whose symbols would have infinitely many arguments. A constant with a value has
    no symbols, so it may hold any ints."""
    for part in types.parts(type_):
        match part:
            case ListType(cls) if not _is_short(part):
                name = cls.__name__
                raise Refusal(
                    f"a {name} needs a bound of up to {LONGEST_LIST}; use a set if order is "
                    f"irrelevant, or write Annotated[{name}[...], q.Length(3)] if 3 items are "
                    "enough at every size (adding a guard to keep it short would hide executions)"
                )
            case SetType(key) | DictType(key) if has_symbols and IntType() in types.parts(key):
                raise Refusal(
                    "an int in a message, a set item or a dict key needs bounds; declare "
                    f"{enumerated(_unbounded_fields(key) or ['it'])} as "
                    "Annotated[int, q.Range(0, N)]"
                )


def _is_short(type_: ListType) -> bool:
    return type_.longest is not None and type_.longest <= LONGEST_LIST


def _overlap(first: Type, second: Type) -> bool:
    """Whether two options of a union have one encoding, or values that are equal."""
    if not (
        isinstance(first, RecordType | TupleType) and isinstance(second, RecordType | TupleType)
    ):
        return not _classes(first).isdisjoint(_classes(second))
    (one, own), (other, theirs) = fields_of(first), fields_of(second)
    if len(own) != len(theirs) or one is other:
        return len(own) == len(theirs)
    if not (issubclass(one, tuple) and issubclass(other, tuple)):
        return False
    return all(
        any(_overlap(*pair) for pair in itertools.product(alternatives(a), alternatives(b)))
        for a, b in zip(own.values(), theirs.values(), strict=True)
    )


def _classes(type_: Type) -> set[Any]:
    match type_:
        case BoolType() | IntType():
            return {int}
        case EnumType(labels):
            return {*labels, *(int for label in labels if isinstance(label, int))}
        case SetType() | DictType() | ListType():
            return {type(type_), *([tuple] if getattr(type_, "cls", None) is tuple else [])}
        case RecordType() | TupleType() if issubclass(fields_of(type_)[0], tuple):
            return {tuple}
    return {type_}


def shapes(type_: Type, members: Literals) -> list[Case]:
    """Disjoint cases with fresh variables, which together have every value of the type. A frozenset
    takes a Boolean variable for each member of its sort."""
    if found := scalar(type_):
        variable = fo.fresh(found[1])
        return [Case((variable,), TRUE, Atom(variable, found[0]))]
    match alternatives(type_):
        case [NoneType()]:
            return [Case((), TRUE, NONE)]
        case [RecordType() | TupleType() as product]:
            cls, fields = fields_of(product)
            return [
                Case(
                    tuple(variable for case in row for variable in case.variables),
                    TRUE,
                    Product(cls, tuple(case.item for case in row)),
                )
                for row in itertools.product(*(shapes(part, members) for part in fields.values()))
            ]
        case [SetType(SortType(sort), frozen=True)] if len(members(sort)) <= LARGEST_INNER_SET:
            flags = tuple(Case((), fo.fresh(fo.Truth()), member) for member in members(sort))
            return [Case(tuple(f.condition for f in flags), TRUE, Container(frozenset, flags))]
        case [ListType()]:
            raise Refusal(
                "a tuple in a message, a set item, a key or a property's parameter needs a fixed "
                "length; use one message or item for each entry, or keep the messages in a list"
            )
        case [_]:
            raise Refusal(
                f"a set in an item or a key is a frozenset of a sort of up to {LARGEST_INNER_SET} "
                "members; keep one item for each of its members, or keep the sets in a dict"
            )
        case options:
            return [case for option in options for case in shapes(option, members)]


def has_type(value: Value, type_: Type) -> Term:
    return and_(*(fo.implies(c, _has_type(part, type_)) for c, part in values.branches(value)))


def _has_type(value: Value, type_: Type) -> Term:
    found = scalar(type_)
    if isinstance(value, Atom) and found and value.kind == found[0]:
        return values.convert(value, *found)[0]
    fits = [
        (condition, or_(*(_option_has_type(option, t) for t in alternatives(type_))))
        for condition, option in values.options(value)
    ]
    return and_(*(fo.implies(condition, fit) for condition, fit in fits))


def _option_has_type(value: Value, type_: Type) -> Term:
    match value, type_:
        case Atom(term, IntType()), IntType(low, high):
            return logic.within(term, fo.Numbers(low, high))
        case Atom(_, kind), BoolType() | SortType():
            return TRUE if kind == type_ else FALSE
        case Atom(_, kind), EnumType(labels):
            atoms = (atom for atom in map(values.plain, labels) if isinstance(atom, Atom))
            return or_(*(values.equal(value, atom) for atom in atoms if atom.kind == kind))
        case Known(known), EnumType() | NoneType():
            return TRUE if types.has_type(known, type_, {}) else FALSE
        case Product(cls, items), RecordType() | TupleType():
            expected, fields = fields_of(type_)
            if cls is expected and len(items) == len(fields):
                return and_(*map(has_type, items, fields.values()))
            if is_mutable(type_) and issubclass(cls, expected):
                raise Refusal(f"{cls.__name__} is a subclass; store a {expected.__name__} instead")
        case Container(cls), SetType(item, frozen) if cls is (frozenset if frozen else set):
            return values.for_all(value, lambda member: has_type(member, item))
        case ListValue(cls, length), ListType(_, item, longest) if cls is type_.cls:
            typed = values.for_all(values.as_container(value), lambda part: has_type(part, item))
            return and_(logic.within(length, fo.Numbers(None, longest)), typed)
        case Product(cls, items), ListType() if issubclass(cls, type_.cls):
            if cls is not tuple:
                raise Refusal(f"{cls.__name__} is a subclass; write tuple(...) around it")
            return _option_has_type(values.list_of(tuple, items), type_)
        case ListValue(cls), TupleType() if cls is tuple:
            raise Refusal(values.VARYING_TUPLE)
        case Container(cls, cases), DictType(key, item) if cls is dict:
            conditions = []
            for position, case in enumerate(cases):
                fits = and_(has_type(case.item, key), has_type(case.value, item))
                if fits is not TRUE:
                    replaced = values.contains(value.with_cases(cases[position + 1 :]), case.item)
                    holds = or_(not_(case.condition), replaced, fits)
                    conditions.append(logic.forall(case.variables, holds))
            return and_(*conditions)
    return FALSE


def concrete(item: Value, scalars: Mapping[Term, Scalar], members: Members) -> Any:
    """The Python value of the item of a shape."""
    match item:
        case Atom(term, kind):
            return _decoded(scalars.get(term, term.data), kind, members)
        case Product(cls, items):
            return _built(cls, [concrete(part, scalars, members) for part in items])
        case Container(_, cases):
            return frozenset(
                concrete(c.item, scalars, members) for c in cases if scalars[c.condition]
            )
    return None


def _built(cls: type, items: list[Any]) -> Any:
    if cls is tuple:
        return tuple(items)
    return cls(**dict(zip(types.field_names(cls), items, strict=True)))


def _scalars(item: Value, value: Any, members: Members) -> Iterator[Scalar]:
    """Yield the values of a shape's variables, or raise `LookupError` if the value does not fit."""
    match item:
        case Atom(term, kind):
            is_none = value is None and isinstance(term.domain, fo.Maybe)
            if not (is_none or types.has_type(value, kind, members)):
                raise LookupError
            yield _encoded(value, kind)
        case Product(cls, parts) if type(value) is cls and len(_items_of(value)) == len(parts):
            for part, inner in zip(parts, _items_of(value), strict=True):
                yield from _scalars(part, inner, members)
        case Container(_, flags) if isinstance(value, frozenset):
            yield from (concrete(flag.item, {}, members) in value for flag in flags)
        case _ if item is not NONE or value is not None:
            raise LookupError


def _items_of(record: Any) -> tuple[Any, ...]:
    if isinstance(record, tuple):
        return record
    return tuple(getattr(record, name) for name in types.field_names(type(record)))


def _encoded(value: Any, kind: Kind) -> Any:
    if value is not None and isinstance(kind, SortType):
        return value.index
    if value is not None and isinstance(kind, EnumType):
        return next(term.data for term, label in values.labelled(kind) if label == value)
    return value


def _put(tables: Tables, symbol: Symbol, row: Row, value: Scalar) -> None:
    if is_listed(symbol, value):
        tables.setdefault(symbol, {})[row] = value


def _decoded(value: Any, kind: Kind, members: Members) -> Any:
    if value is not None and isinstance(kind, SortType):
        return members[kind.sort][value]
    if value is not None and isinstance(kind, EnumType):
        return next(label for term, label in values.labelled(kind) if term.data == value)
    return value


@dataclass(frozen=True)
class Position:
    """Where a layout is: the name for its symbols, the domains of the keys that lead to it, the
    Python that reads it, and the Python conditions on which it is there."""

    name: str
    text: str
    members: Literals
    arguments: tuple[fo.Domain, ...] = ()
    conditions: tuple[str, ...] = ()

    def only_if(self, condition: str) -> "Position":
        return replace(self, conditions=(*self.conditions, condition))

    def symbol(self, name: str, result: fo.Domain) -> Symbol:
        return Symbol(name, self.arguments, result, any(map(fo.is_infinite, self.arguments)))

    def reading(self, text: str, otherwise: str) -> str:
        """A Python expression that gives a symbol's value even where it is absent."""
        if not self.conditions:
            return text
        return f"({text} if {' and '.join(self.conditions)} else {otherwise})"


class Layout(ABC):
    """The encoding of a Python value in first-order symbols. `keys` are the terms, and `row` the
    values, of the keys that lead here."""

    @abstractmethod
    def spellings(self) -> dict[Symbol, str]:
        """The layout's symbols, each with the Python that reads it."""

    @abstractmethod
    def read(self, keys: tuple[Term, ...]) -> Value: ...

    @abstractmethod
    def write(self, value: Value, present: Term, lacking: set[str]) -> dict[Symbol, Term]:
        """The value of each symbol, over its parameters. Adds to `lacking` the names of dicts that
        were laid out with every key but may lack one."""

    @abstractmethod
    def is_canonical(self, keys: tuple[Term, ...], present: Term) -> Term:
        """Whether the symbols are the encoding of a value."""

    @abstractmethod
    def encode(self, value: Any, row: Row, tables: Tables, members: Members) -> None:
        """Writes the encoding of a Python value, which may be ABSENT, to `tables`."""

    @abstractmethod
    def decode(self, row: Row, tables: fo.Interpretation, members: Members) -> Any: ...


@dataclass
class ScalarLayout(Layout):
    symbol: Symbol
    kind: Kind
    text: str
    is_wrapped: bool
    """The symbol is None exactly if the member is absent."""

    def spellings(self) -> dict[Symbol, str]:
        return {self.symbol: self.text}

    def read(self, keys: tuple[Term, ...]) -> Value:
        term = self.symbol(*keys)
        return Atom(logic.unwrapped(term) if self.is_wrapped else term, self.kind)

    def write(self, value: Value, present: Term, lacking: set[str]) -> dict[Symbol, Term]:
        term = values.convert(value, self.kind, self.symbol.result)[1]
        return {self.symbol: if_(present, term, fo.default(self.symbol.result))}

    def is_canonical(self, keys: tuple[Term, ...], present: Term) -> Term:
        is_default = fo.equal(self.symbol(*keys), fo.default(self.symbol.result))
        return fo.equal(present, not_(is_default)) if self.is_wrapped else or_(present, is_default)

    def encode(self, value: Any, row: Row, tables: Tables, members: Members) -> None:
        absent = fo.default(self.symbol.result).data
        _put(tables, self.symbol, row, absent if value is ABSENT else _encoded(value, self.kind))

    def decode(self, row: Row, tables: fo.Interpretation, members: Members) -> Any:
        return _decoded(value_at(tables, self.symbol, row), self.kind, members)


@dataclass
class ProductLayout(Layout):
    """A record or a tuple; or None, which has no fields."""

    cls: type | None
    fields: dict[str, Layout]

    def spellings(self) -> dict[Symbol, str]:
        return {s: text for part in self.fields.values() for s, text in part.spellings().items()}

    def read(self, keys: tuple[Term, ...]) -> Value:
        items = tuple(part.read(keys) for part in self.fields.values())
        return Product(self.cls, items) if self.cls else NONE

    def write(self, value: Value, present: Term, lacking: set[str]) -> dict[Symbol, Term]:
        items: tuple[Value, ...] = (values.NOTHING,) * len(self.fields)
        for _, part in values.branches(value):
            if isinstance(part, Product) and (part.cls, len(part.items)) == (self.cls, len(items)):
                items = part.items
        terms: dict[Symbol, Term] = {}
        for layout, item in zip(self.fields.values(), items, strict=True):
            terms |= layout.write(item, present, lacking)
        return terms

    def is_canonical(self, keys: tuple[Term, ...], present: Term) -> Term:
        return and_(*(part.is_canonical(keys, present) for part in self.fields.values()))

    def encode(self, value: Any, row: Row, tables: Tables, members: Members) -> None:
        for position, part in enumerate(self.fields.values()):
            item = ABSENT if value is ABSENT else _items_of(value)[position]
            part.encode(item, row, tables, members)

    def decode(self, row: Row, tables: fo.Interpretation, members: Members) -> Any:
        items = [part.decode(row, tables, members) for part in self.fields.values()]
        return self.cls and _built(self.cls, items)


def _list_in(value: Value, cls: type) -> ListValue:
    """Return the branches of a value that are lists of this class, merged into one."""
    sequences = ((c, values.as_sequence(part)) for c, part in values.branches(value))
    merged = values.choice((c, part) for c, part in sequences if part and part.cls is cls)
    return merged if isinstance(merged, ListValue) else values.list_of(cls, ())


@dataclass
class BoundedListLayout(Layout):
    """The `length`, and a layout for each position up to the bound."""

    cls: type
    length: ScalarLayout
    items: list[Layout]

    def spellings(self) -> dict[Symbol, str]:
        parts = (self.length, *self.items)
        return {symbol: text for part in parts for symbol, text in part.spellings().items()}

    def read(self, keys: tuple[Term, ...]) -> Value:
        items = tuple(part.read(keys) for part in self.items)
        return values.BoundedList(self.cls, self.length.symbol(*keys), items)

    def write(self, value: Value, present: Term, lacking: set[str]) -> dict[Symbol, Term]:
        sequence = _list_in(value, self.cls)
        terms = self.length.write(values.integer(sequence.length), present, lacking)
        for n, part in enumerate(self.items):
            if n < values.longest(sequence):
                has = and_(present, fo.less(fo.number(n), sequence.length))
                terms |= part.write(sequence.at(fo.number(n)), has, lacking)
            else:
                terms |= part.write(values.NOTHING, FALSE, lacking)
        return terms

    def is_canonical(self, keys: tuple[Term, ...], present: Term) -> Term:
        length = self.length.symbol(*keys)
        items = (
            part.is_canonical(keys, fo.less(fo.number(n), length))
            for n, part in enumerate(self.items)
        )
        return and_(self.length.is_canonical(keys, present), *items)

    def encode(self, value: Any, row: Row, tables: Tables, members: Members) -> None:
        items = [] if value is ABSENT else value
        self.length.encode(len(items), row, tables, members)
        for part, item in itertools.zip_longest(self.items, items, fillvalue=ABSENT):
            part.encode(item, row, tables, members)

    def decode(self, row: Row, tables: fo.Interpretation, members: Members) -> Any:
        length = self.length.decode(row, tables, members)
        return self.cls(part.decode(row, tables, members) for part in self.items[:length])


@dataclass
class UnboundedListLayout(Layout):
    """The `length`, and a layout whose symbols take the position as one more argument."""

    cls: type
    length: ScalarLayout
    item: Layout

    def spellings(self) -> dict[Symbol, str]:
        return self.length.spellings() | self.item.spellings()

    def read(self, keys: tuple[Term, ...]) -> Value:
        length = self.length.symbol(*keys)
        return values.tabulated(self.cls, length, lambda n: self.item.read((*keys, n)))

    def write(self, value: Value, present: Term, lacking: set[str]) -> dict[Symbol, Term]:
        sequence = _list_in(value, self.cls)
        position = fo.variable(f"${len(self.length.symbol.arguments)}", fo.POSITIONS)
        has = and_(present, logic.given(fo.less(position, sequence.length), ()))
        terms = self.length.write(values.integer(sequence.length), present, lacking)
        return terms | self.item.write(sequence.at(position), has, lacking)

    def is_canonical(self, keys: tuple[Term, ...], present: Term) -> Term:
        position = fo.fresh(fo.POSITIONS)
        has = fo.less(position, self.length.symbol(*keys))
        items = logic.forall((position,), self.item.is_canonical((*keys, position), has))
        return and_(self.length.is_canonical(keys, present), items)

    def encode(self, value: Any, row: Row, tables: Tables, members: Members) -> None:
        items = [] if value is ABSENT else value
        self.length.encode(len(items), row, tables, members)
        for position, item in enumerate(items):
            self.item.encode(item, (*row, position), tables, members)

    def decode(self, row: Row, tables: fo.Interpretation, members: Members) -> Any:
        positions = range(self.length.decode(row, tables, members))
        return self.cls(self.item.decode((*row, n), tables, members) for n in positions)


@dataclass
class UnionLayout(Layout):
    """The `tag` says which option it is; each option has its value of the tag."""

    tag: Symbol
    text: str
    options: list[tuple[Term, Type, Layout]]

    def spellings(self) -> dict[Symbol, str]:
        inner = (part.spellings().items() for _, _, part in self.options)
        return {self.tag: self.text, **dict(itertools.chain(*inner))}

    def read(self, keys: tuple[Term, ...]) -> Value:
        tag = self.tag(*keys)
        return values.choice((fo.equal(tag, t), part.read(keys)) for t, _, part in self.options)

    def write(self, value: Value, present: Term, lacking: set[str]) -> dict[Symbol, Term]:
        terms: dict[Symbol, Term] = {}
        tag = default = fo.default(self.tag.result)
        for literal, type_, part in self.options:
            chosen = [pair for pair in values.options(value) if _is_option(pair[1], type_)]
            is_chosen = and_(present, or_(*(condition for condition, _ in chosen)))
            terms |= part.write(value, is_chosen, lacking)
            tag = tag if literal is default else if_(is_chosen, literal, tag)
        return {self.tag: tag, **terms}

    def is_canonical(self, keys: tuple[Term, ...], present: Term) -> Term:
        tag = self.tag(*keys)
        return and_(
            or_(present, fo.equal(tag, fo.default(tag.domain))),
            *(p.is_canonical(keys, and_(present, fo.equal(tag, t))) for t, _, p in self.options),
        )

    def encode(self, value: Any, row: Row, tables: Tables, members: Members) -> None:
        _put(tables, self.tag, row, fo.default(self.tag.result).data)
        for literal, type_, part in self.options:
            is_chosen = types.has_type(value, type_, members)
            part.encode(value if is_chosen else ABSENT, row, tables, members)
            if is_chosen:
                _put(tables, self.tag, row, literal.data)

    def decode(self, row: Row, tables: fo.Interpretation, members: Members) -> Any:
        part = next(
            part for t, _, part in self.options if t.data == value_at(tables, self.tag, row)
        )
        return part.decode(row, tables, members)


def _is_option(option: Value, type_: Type) -> bool:
    """Whether a value of a union is of this option of it."""
    match option, type_:
        case Product(cls, items), RecordType() | TupleType():
            return cls is fields_of(type_)[0] and len(items) == len(fields_of(type_)[1])
        case Container(cls), SetType() | DictType():
            return (cls is dict) == isinstance(type_, DictType)
        case ListValue(cls) | Product(cls), ListType():
            return cls is type_.cls
    return _option_has_type(option, type_) is not FALSE


@dataclass
class Table:
    """The items of a set, or the keys of a dict, that have one shape. A dict that always has all of
    them needs no `relation`. `value` is the layout of a dict's values."""

    name: str
    shape: Case
    depth: int
    relation: Symbol | None
    text: str
    value: Layout
    _items: dict[tuple[int, ...], Any] = field(default_factory=dict)

    def has(self, keys: tuple[Term, ...]) -> Term:
        return self.relation(*keys) if self.relation else TRUE

    @cached_property
    def item(self) -> Value:
        """Over the parameters of the symbols."""
        parameters = {
            variable: fo.variable(f"${self.depth + n}", variable.domain)
            for n, variable in enumerate(self.shape.variables)
        }
        return values.substituted(self.shape.item, parameters)

    def items(self, members: Members) -> list[tuple[Row, Any]]:
        sizes = {sort.__name__: len(every) for sort, every in members.items()}
        key, variables = tuple(sizes.values()), self.shape.variables
        if key not in self._items:
            self._items[key] = [
                (row, concrete(self.shape.item, dict(zip(variables, row, strict=True)), members))
                for row in itertools.product(*(fo.values(v.domain, sizes) for v in variables))
            ]
        return self._items[key]  # type: ignore[no-any-return]

    def items_to_encode(
        self, present: Iterable[Any], members: Members
    ) -> Iterator[tuple[Row, Any]]:
        """Yield all possible items with their rows, or in a sparse table those present."""
        if not (self.relation and self.relation.is_sparse):
            yield from self.items(members)
            return
        for item in present:
            with suppress(LookupError):
                yield tuple(_scalars(self.shape.item, item, members)), item

    def present_items(
        self, row: Row, tables: fo.Interpretation, members: Members
    ) -> Iterator[tuple[Row, Any]]:
        relation = self.relation
        if not (relation and relation.is_sparse):
            every = self.items(members)
            yield from (pair for pair in every if not relation or tables[relation][row + pair[0]])
            return
        for arguments, has in tables[relation].items():
            if has and arguments[: self.depth] == row:
                key = arguments[self.depth :]
                scalars = dict(zip(self.shape.variables, key, strict=True))
                yield key, concrete(self.shape.item, scalars, members)


@dataclass
class ContainerLayout(Layout):
    cls: type
    tables: list[Table]

    def spellings(self) -> dict[Symbol, str]:
        spellings: dict[Symbol, str] = {}
        for table in self.tables:
            spellings |= {table.relation: table.text} if table.relation else {}
            spellings |= table.value.spellings()
        return spellings

    def read(self, keys: tuple[Term, ...]) -> Value:
        cases = []
        for table in self.tables:
            shape = table.shape.substituted({})
            inner = (*keys, *shape.variables)
            cases.append(replace(shape, condition=table.has(inner), value=table.value.read(inner)))
        return Container(self.cls, tuple(cases))

    def write(self, value: Value, present: Term, lacking: set[str]) -> dict[Symbol, Term]:
        own = (part for _, part in values.branches(value) if values.is_a(part, self.cls))
        collection = next(own, Container(self.cls, ()))
        assert isinstance(collection, Container)
        terms: dict[Symbol, Term] = {}
        for table in self.tables:
            if self.cls is dict:
                has, item = values.lookup(collection, table.item)
            else:
                has, item = values.contains(collection, table.item), NONE
            if table.relation:
                terms[table.relation] = and_(present, has)
            elif not logic.is_valid(fo.implies(present, has)):
                lacking.add(table.name)
            terms |= table.value.write(
                item, and_(present, has if table.relation else TRUE), lacking
            )
        return terms

    def is_canonical(self, keys: tuple[Term, ...], present: Term) -> Term:
        conditions = []
        for table in self.tables:
            variables = table.shape.substituted({}).variables
            inner = (*keys, *variables)
            has = table.has(inner)
            conditions += [
                logic.forall(variables, or_(present, not_(has)) if table.relation else TRUE),
                logic.forall(variables, table.value.is_canonical(inner, and_(present, has))),
            ]
        return and_(*conditions)

    def encode(self, value: Any, row: Row, tables: Tables, members: Members) -> None:
        present = () if value is ABSENT else value
        for table in self.tables:
            for key, item in table.items_to_encode(present, members):
                has = item in present
                if table.relation:
                    _put(tables, table.relation, row + key, has)
                if self.cls is dict:
                    table.value.encode(value[item] if has else ABSENT, row + key, tables, members)

    def decode(self, row: Row, tables: fo.Interpretation, members: Members) -> Any:
        return self.cls(
            {
                item: table.value.decode(row + key, tables, members)
                for table in self.tables
                for key, item in table.present_items(row, tables, members)
            }
        )


def layout_of(type_: Type, at: Position, is_total: IsTotal) -> Layout:
    if found := scalar(type_):
        kind, domain = found
        is_wrapped = bool(at.conditions) and isinstance(domain, fo.Members)
        result = fo.Maybe(domain) if is_wrapped and isinstance(domain, fo.Members) else domain
        absent = values.spelling(
            _decoded(fo.default(result).data, kind, {}) if at.conditions else 0
        )
        text = at.reading(at.text, absent.replace("{", "{{").replace("}", "}}"))
        return ScalarLayout(at.symbol(at.name, result), kind, text, is_wrapped)
    first, *others = alternatives(type_)
    if others:
        return _union_layout([first, *others], at, is_total)
    match first:
        case RecordType() | TupleType():
            cls, fields = fields_of(first)
            layouts = {}
            for name, part in fields.items():
                text = f"{at.text}[{name}]" if cls is tuple else f"{at.text}.{name}"
                layouts[name] = layout_of(
                    part, replace(at, name=f"{at.name}.{name}", text=text), is_total
                )
            return ProductLayout(cls, layouts)
        case SetType(item, frozen):
            return ContainerLayout(frozenset if frozen else set, _tables(item, None, at, is_total))
        case DictType(key, value):
            return ContainerLayout(dict, _tables(key, value, at, is_total))
        case ListType():
            return _list_layout(first, at, is_total)
        case _:
            return ProductLayout(None, {})


def _list_layout(type_: ListType, at: Position, is_total: IsTotal) -> Layout:
    symbol = at.symbol(f"{at.name}.length", fo.Numbers(0, type_.longest))
    length = ScalarLayout(symbol, INT, at.reading(f"len({at.text})", "0"), is_wrapped=False)
    if _is_short(type_):
        positions = (
            replace(
                at.only_if(f"len({at.text}) > {n}"), name=f"{at.name}.{n}", text=f"{at.text}[{n}]"
            )
            for n in range(type_.longest or 0)
        )
        items = [layout_of(type_.item, position, is_total) for position in positions]
        return BoundedListLayout(type_.cls, length, items)
    index = f"{{{len(at.arguments)}}}"
    inner = replace(
        at.only_if(f"0 <= {index} < len({at.text})"),
        name=f"{at.name}.item",
        text=f"{at.text}[{index}]",
        arguments=(*at.arguments, fo.POSITIONS),
    )
    return UnboundedListLayout(type_.cls, length, layout_of(type_.item, inner, is_total))


def _union_layout(options: list[Type], at: Position, is_total: IsTotal) -> Layout:
    if options[1:] == [NoneType()]:
        tag = at.symbol(f"{at.name}.is_set", fo.Truth())
        is_set = f"{at.text} is not None"
        some, none = (layout_of(option, at.only_if(is_set), is_total) for option in options)
        both = [(TRUE, options[0], some), (FALSE, options[1], none)]
        return UnionLayout(tag, at.reading(f"({is_set})", "False"), both)
    names = _unique([_type_name(option) for option in options])
    tag = at.symbol(f"{at.name}.type", fo.Labels(tuple(names)))
    text, layouts = f"type({at.text}).__name__", []
    for name, option in zip(names, options, strict=True):
        inner = replace(at.only_if(f"{text} == {name!r}"), name=f"{at.name}.{name}")
        layouts.append((fo.literal(name, tag.result), option, layout_of(option, inner, is_total)))
    return UnionLayout(tag, at.reading(text, repr(names[0])), layouts)


def _type_name(type_: Type) -> str:
    match type_:
        case RecordType(cls) | SortType(cls) | ListType(cls):
            return cls.__name__
        case EnumType(labels):
            return type(labels[0]).__name__
        case NoneType():
            return "NoneType"
        case SetType(frozen=frozen):
            return "frozenset" if frozen else "set"
        case BoolType() | IntType() | TupleType() | DictType() | UnionType() | OtherType():
            return type(type_).__name__.removesuffix("Type").lower()
        case _:
            assert_never(type_)


def _unique(names: list[str]) -> list[str]:
    return [f"{name}.{n}" if names.count(name) > 1 else name for n, name in enumerate(names)]


def _unbounded_fields(type_: Type) -> list[str]:
    records = dict.fromkeys(part for part in types.parts(type_) if isinstance(part, RecordType))
    return [
        f"{record.record.__name__}.{name}"
        for record in records
        for name, field_type in record.fields
        if IntType() in alternatives(field_type)
    ]


def _tables(key: Type, value: Type | None, at: Position, is_total: IsTotal) -> list[Table]:
    cases, tables = shapes(key, at.members), []
    classes = [
        case.item.cls.__name__ if isinstance(case.item, Product) else "item" for case in cases
    ]
    for shape, suffix in zip(cases, _unique(classes), strict=True):
        name = f"{at.name}.{suffix}" if len(cases) > 1 else at.name
        arguments = (*at.arguments, *(variable.domain for variable in shape.variables))
        item = _item_text(shape.item, itertools.count(len(at.arguments)))
        # Nested dicts share a name, so the depth tells their relations apart.
        has = name if value is None else f"{name}.has{at.text.count('[') or ''}"
        is_finite = not any(fo.is_infinite(variable.domain) for variable in shape.variables)
        is_full = value is not None and is_finite and is_total(has)
        inner = replace(at, name=name, text=f"{at.text}[{item}]", arguments=arguments)
        inner = inner if is_full else inner.only_if(f"{item} in {at.text}")
        text = at.reading(f"({item} in {at.text})", "False")
        relation = None if is_full else inner.symbol(has, fo.Truth())
        layout = layout_of(value or NoneType(), inner, is_total)
        tables.append(Table(has, shape, len(at.arguments), relation, text, layout))
    return tables


def _item_text(item: Value, positions: Iterator[int]) -> str:
    if isinstance(item, Container):
        flags = "".join(f"{{{next(positions)}}}, " for _ in item.cases)
        member = item.cases[0].item
        sort = member.kind.sort.__name__  # type: ignore[attr-defined]
        return f"frozenset(m for m, has in zip({sort}, ({flags})) if has)"
    if not isinstance(item, Product):
        return "None" if item is NONE else f"{{{next(positions)}}}"
    texts = [_item_text(part, positions) for part in item.items]
    if item.cls is tuple:
        return f"({texts[0]},)" if len(texts) == 1 else f"({', '.join(texts)})"
    if not dataclasses.is_dataclass(item.cls):
        return f"{item.cls.__name__}({', '.join(texts)})"
    fields = dataclasses.fields(item.cls)
    named = (
        f"{f.name}={text}" if f.kw_only else text for f, text in zip(fields, texts, strict=True)
    )
    return f"{item.cls.__name__}({', '.join(named)})"
