"""Symbolic values for the Python values that are known when a spec is compiled."""

import dataclasses
import enum
import inspect
from collections import deque
from collections.abc import Hashable, Sequence
from functools import cache
from typing import Any

from quorate.errors import UnsupportedTermError
from quorate.spec import types
from quorate.spec.compiler import type_rules, values
from quorate.spec.compiler.execution import labels_in
from quorate.spec.compiler.source import check_class, check_metaclass, source_of
from quorate.spec.compiler.values import Atom, Case, Container, Product, Refusal, Value, list_of
from quorate.spec.instance import Attribute, Late, SpecInstance
from quorate.spec.interpreter import Interpreter
from quorate.spec.language import ANY, Each, Sort
from quorate.spec.types import (
    DictType,
    EnumType,
    ListType,
    RecordType,
    SetType,
    SortType,
    Type,
    UnionType,
    has_type,
)
from quorate.spec.values import fields, is_record
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import evaluate
from quorate.system.first_order.terms import TRUE, Term


class NewString(Exception):
    """The spec must be compiled again, with this among the values of `str`."""


class Constants:
    """Compiles the constant values of a spec. `names_members` becomes true when a literal for a
    member is made. From then on the result is only about the sizes of the instance, and formulas
    without state are evaluated.

    No compiled operation makes a new string, so `str` is a `Literal` of those that the spec names:
    the ones in its types and starts, and the `strings` that were found in its methods.

    If the compilation `is_extended`, it also accepts unbounded collections, mutable dataclasses and
    other constructs that fixed sizes leave to the explicit search. Its result is never grounded.
    """

    def __init__(
        self, instance: SpecInstance, strings: Sequence[str] = (), *, is_extended: bool = False
    ) -> None:
        self.instance, self.is_extended = instance, is_extended
        self.names_members = self.has_suspected_errors = False
        self.written = {a.name: a.start for a in instance.attributes if a.is_constant}
        declared = [attribute.type for attribute in instance.attributes]
        declared += [type_ for method in instance.methods for _, type_ in method.parameters]
        self.labels = [label for type_ in declared for label in labels_in(type_)]
        every_type = [part for type_ in declared for part in types.parts(type_)]
        self.unions = {part for part in every_type if isinstance(part, UnionType | EnumType)}
        """The declared types whose values may be of several kinds."""
        self.source_of = cache(source_of)
        """The files are read once for each spec."""
        self._checked: set[type] = set()
        self.has_lists = is_extended or any(isinstance(part, ListType) for part in every_type)
        self.strings: tuple[str, ...] = ()
        if any(map(types.is_text, every_type)):
            starts = [a.start for a in instance.attributes if not isinstance(a.start, Late)]
            named = (*self.labels, *types.within(starts), *strings)
            self.strings = tuple(sorted({text for text in named if type(text) is str})) or ("",)
            self.labels += self.strings
        self.sizes = {sort.__name__: len(members) for sort, members in instance.members.items()}
        # Starting values are checked on an instance that has members for every sort.
        samples = {
            sort.__name__: max((size for size in sort.sizes if size is not ANY), default=1)
            for sort in instance.sorts
            if sort not in instance.members
        }
        self._sample = Interpreter(
            dataclasses.replace(instance, sizes={**instance.sizes, **samples})
        )

    def structured(self, type_: Type) -> Type:
        return type_rules.structured(type_) if self.is_extended else type_

    def check_record(self, cls: type) -> None:
        """Check the class of a record, a label or a member, once for each spec."""
        if cls not in self._checked:
            check_class(cls, may_be_mutable=self.is_extended)
            self._checked.add(cls)

    def finite(self, type_: Type) -> Type:
        """The `structured` type with the strings of the spec in place of `str`."""
        type_ = self.structured(type_)
        if not self.strings:
            return type_
        labels = EnumType(self.strings)
        return types.rewritten(type_, lambda part: labels if types.is_text(part) else part)

    def members(self, sort: type) -> list[Value]:
        if sort not in self.instance.members:
            raise Refusal(
                f"a set within an item or a key needs a fixed size of {sort.__name__}; "
                "remove q.ANY, or keep the sets as the values of a dict"
            )
        return [self.lift(member) for member in self.instance.members[sort]]

    def check_start(self, attribute: Attribute) -> None:
        for value in types.within(self._sample.start(attribute)):
            if isinstance(value, dict) and type(value) is not dict:
                name = type(value).__name__
                raise Refusal(f"a {name} is not compiled; use q.each, or a dict with get")
            if isinstance(value, _COLLECTIONS) and type(value) not in _COLLECTIONS:
                raise Refusal(_SUBCLASS)
            if isinstance(value, deque) and value.maxlen is not None:
                raise Refusal(
                    "maxlen is not compiled; call popleft() yourself when the deque is full"
                )

    def start(self, attribute: Attribute) -> Value:
        return self._typed(attribute.start, self.finite(attribute.type))

    def key(self, attribute: Attribute) -> Hashable:
        """Return what the compiled start depends on. Members are compiled to their indexes."""
        start = attribute.start
        form = start if isinstance(start, Late) else type(start).__name__
        value = types.exact(self._sample.start(attribute), keeps_order=True)
        return form, types.without_names(value)

    def _typed(self, written: Any, type_: Type) -> Value:
        value, members = self._sample.value(written, type_), self._sample.instance.members
        fitting = [t for t in type_rules.alternatives(type_) if has_type(value, t, members)]
        if not fitting:
            raise Refusal(_SUBCLASS)
        match type_ := fitting[0]:
            case RecordType(cls, declared) if type_rules.is_mutable(type_):
                return Product(cls, tuple(self._typed(getattr(value, n), t) for n, t in declared))
            case DictType(key, item) if isinstance(written, Each):
                each = self._typed(written.value, item)
                return Container(
                    dict,
                    tuple(
                        dataclasses.replace(c, value=each)
                        for c in type_rules.shapes(key, self.members)
                    ),
                )
            case DictType(key, item):
                cases = (
                    Case((), TRUE, self._typed(k, key), self._typed(v, item))
                    for k, v in written.items()
                )
                return self._compact(values.container(dict, cases), key)
            case SetType(item):
                listed = values.listing(type(value), (self._typed(v, item) for v in _sorted(value)))
                return self._compact(listed, item)
            case ListType(cls, item):
                if type(value) is not cls and cls is tuple:
                    raise Refusal(_SUBCLASS)
                return list_of(cls, [self._typed(v, item) for v in written])
            case EnumType():
                term = next(term for term, label in values.labelled(type_) if label == value)
                return Atom(term, type_)
        return self.lift(value)

    def _compact(self, collection: Container, key: Type) -> Container:
        """One case for all members, so that a sum over them is one SUM."""
        if not collection.cases or not isinstance(key, SortType):
            return collection
        [shape] = type_rules.shapes(key, self.members)
        present, value = values.lookup(collection, shape.item)
        is_full = len(collection.cases) == self.sizes.get(key.sort.__name__)
        case = Case(shape.variables, TRUE if is_full else present, shape.item, value)
        return collection.with_cases([case])

    def lift(self, value: Any) -> Value:
        cls = type(value)
        if isinstance(value, Sort):
            self.check_record(cls)
            self.names_members = True
            return Atom(fo.literal(value.index, values.domain_of(SortType(cls))), SortType(cls))
        if cls is tuple:
            return Product(tuple, tuple(map(self.lift, value)))
        if cls in (set, frozenset, list, range):
            items = _sorted(value) if cls in values.SETS else value
            return values.listing(list if cls is range else cls, map(self.lift, items))
        if cls is dict:
            cases = (Case((), TRUE, self.lift(k), self.lift(v)) for k, v in value.items())
            return values.container(dict, cases)
        if is_record(value) and not isinstance(value, enum.Enum | type):
            self.check_record(cls)
            return Product(cls, tuple(map(self.lift, fields(value).values())))
        if cls is str and self.strings and value not in self.strings:
            raise NewString(value)
        if isinstance(value, enum.Enum) and not isinstance(value, enum.Flag):
            self.check_record(cls)
        elif inspect.isclass(value):
            check_metaclass(value)
        elif not (value is None or cls in (bool, int, str) or _is_definition(value)):
            raise Refusal(f"a value of type {cls.__name__} is not in the language; {_USE}")
        return values.plain(value)

    def folded(self, term: Term) -> Term:
        if not self.names_members or term.symbols or term.free or not term.height:
            return term
        try:
            return fo.literal(evaluate(term, {}, self.sizes), term.domain)
        except KeyError, UnsupportedTermError:
            # It ranges over a sort without a size, or over all numbers.
            return term


_COLLECTIONS = (list, deque, set, frozenset)
_SUBCLASS = "this initial value is of a subclass; use the declared class itself"
_USE = "use bool, int, a string, an Enum, a set, a dict, a tuple or a frozen dataclass"


def _is_definition(value: Any) -> bool:
    return inspect.ismodule(value) or inspect.isroutine(value)


def _sorted(items: Any) -> list[Any]:
    """Sorts the items, so that the formulas do not depend on hashes."""
    return sorted(items, key=repr)
