"""Infers the types of a process's local variables from the symbolic values that they hold."""

import enum
import math
from collections.abc import Collection, Hashable, Iterable
from dataclasses import replace

from quorate.spec import types
from quorate.spec.compiler import logic, type_rules, values
from quorate.spec.compiler.values import Atom, Container, Known, Product, Refusal, Value
from quorate.spec.types import (
    DictType,
    EnumType,
    IntType,
    ListType,
    NoneType,
    RecordType,
    SetType,
    TupleType,
    Type,
    UnionType,
)
from quorate.system.first_order.terms import FALSE, Term

NEVER = UnionType(())
"""The type of the items of a collection that is always empty."""


def type_of(value: Value, facts: Collection[Term]) -> Type:
    """Return a type that contains the value wherever the `facts` hold."""

    def of(parts: Iterable[Value]) -> Type:
        return joined(*(type_of(part, facts) for part in parts))

    match value:
        case values.Choice():
            return of(part for _, part in value.branches)
        case Atom(term, kind):
            if isinstance(kind, IntType):
                low, high = logic.bounds(term, facts)
                kind = IntType(int(low), int(high)) if 0 <= high - low < math.inf else kind
            return kind if logic.is_none(term) is FALSE else joined(kind, NoneType())
        case Known(None):
            return NoneType()
        case Known(str() | enum.Enum() as label):
            return EnumType((label,))
        case Product(cls, items):
            return _product(cls, [type_of(item, facts) for item in items])
        case values.UnboundedList(cls, item=item):
            return ListType(cls, type_of(item, facts))
        case values.BoundedList(cls, length, items):
            return ListType(cls, of(items), int(min(len(items), logic.bounds(length, facts)[1])))
        case Container(cls, cases) if cls is dict:
            return DictType(of(case.item for case in cases), of(case.value for case in cases))
        case Container(cls, cases) if cls in values.SETS:
            return SetType(of(case.item for case in cases), frozen=cls is frozenset)
    raise Refusal("its value cannot be stored; use a set, a dict, a tuple or a frozen dataclass")


def joined(*parts: Type) -> Type:
    """Return a type that contains all these types."""
    options: dict[Hashable, Type] = {}
    for option in (option for part in parts for option in type_rules.alternatives(part)):
        shape = _shape(option)
        options[shape] = _merged(options[shape], option) if shape in options else option
    merged = type_rules.alternatives(UnionType(tuple(options.values())))
    return merged[0] if len(merged) == 1 else UnionType(tuple(merged))


def without_bounds(type_: Type) -> Type:
    return types.rewritten(type_, lambda part: IntType() if isinstance(part, IntType) else part)


def _product(cls: type, fields: Iterable[Type]) -> Type:
    if cls is tuple:
        return TupleType(tuple(fields))
    return RecordType(cls, tuple(zip(types.field_names(cls), fields, strict=True)))


def _shape(type_: Type) -> Hashable:
    """Return a key that is equal for the types that can be merged into one."""
    match type_:
        case IntType() | DictType():
            return type(type_).__name__
        case RecordType(cls) | ListType(cls):
            return cls
        case TupleType(items):
            return len(items)
        case SetType(frozen=frozen):
            return frozenset if frozen else set
    return type_


def _merged(first: Type, second: Type) -> Type:
    match first, second:
        case IntType(int(low), int(high)), IntType(int(other_low), int(other_high)):
            return IntType(min(low, other_low), max(high, other_high))
        case IntType(), _:
            return IntType()
        case DictType() as a, DictType() as b:
            return DictType(joined(a.key, b.key), joined(a.value, b.value))
        case SetType() as own, SetType(item):
            return replace(own, item=joined(own.item, item))
        case ListType(cls, item, longest), ListType(_, other, other_longest):
            most = max(math.inf if n is None else n for n in (longest, other_longest))
            is_short = most <= type_rules.LONGEST_LIST
            return ListType(cls, joined(item, other), int(most) if is_short else None)
        case (RecordType() | TupleType()) as left, (RecordType() | TupleType()) as right:
            (cls, ours), (_, theirs) = type_rules.fields_of(left), type_rules.fields_of(right)
            return _product(cls, map(joined, ours.values(), theirs.values()))
    return first
