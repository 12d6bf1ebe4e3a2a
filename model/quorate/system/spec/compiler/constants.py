"""Symbolic values for the Python values that are known when a spec is compiled."""

import dataclasses
import enum
import inspect
from typing import Any

from quorate.system import first_order as fo
from quorate.system.first_order import TRUE, Term
from quorate.system.first_order_evaluation import evaluate
from quorate.system.spec.compiler import layout, values
from quorate.system.spec.compiler.execution import labels_in
from quorate.system.spec.compiler.source import check_class
from quorate.system.spec.compiler.values import Atom, Case, Container, Product, Refusal, Value
from quorate.system.spec.instance import Attribute, SpecInstance
from quorate.system.spec.interpreter import Interpreter
from quorate.system.spec.language import ANY, Each, Sort
from quorate.system.spec.types import DictType, EnumType, SetType, SortType, Type, has_type


class Constants:
    """`names_members` becomes true when a literal for a member is made. From then on the result is
    only about the sizes of the instance, and formulas without state are evaluated."""

    def __init__(self, instance: SpecInstance) -> None:
        self.instance = instance
        self.names_members = False
        self.written = {a.name: a.start for a in instance.attributes if a.is_constant}
        declared = [attribute.type for attribute in instance.attributes]
        declared += [type_ for method in instance.methods for _, type_ in method.parameters]
        self.labels = [label for type_ in declared for label in labels_in(type_)]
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

    def members(self, sort: type) -> list[Value]:
        if sort not in self.instance.members:
            raise Refusal(
                f"a set within an item or a key needs a fixed size of {sort.__name__}; "
                "remove q.ANY, or keep the sets as the values of a dict"
            )
        return [self.lift(member) for member in self.instance.members[sort]]

    def start(self, attribute: Attribute) -> Value:
        self._sample.start(attribute)
        return self._typed(attribute.start, attribute.type)

    def _typed(self, written: Any, type_: Type) -> Value:
        value, members = self._sample.value(written, type_), self._sample.instance.members
        type_ = next(t for t in layout.alternatives(type_) if has_type(value, t, members))
        match type_:
            case DictType(key, item) if isinstance(written, Each):
                each = self._typed(written.value, item)
                return Container(
                    dict,
                    tuple(
                        dataclasses.replace(c, value=each) for c in layout.shapes(key, self.members)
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
            case EnumType():
                term = next(term for term, label in values.labelled(type_) if label == value)
                return Atom(term, type_)
        return self.lift(value)

    def _compact(self, collection: Container, key: Type) -> Container:
        """One case for all members, so that a sum over them is one SUM."""
        if not collection.cases or not isinstance(key, SortType):
            return collection
        [shape] = layout.shapes(key, self.members)
        present, value = values.lookup(collection, shape.item)
        is_full = len(collection.cases) == self.sizes.get(key.sort.__name__)
        case = Case(shape.variables, TRUE if is_full else present, shape.item, value)
        return collection.with_cases([case])

    def lift(self, value: Any) -> Value:
        cls = type(value)
        if isinstance(value, Sort):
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
        if dataclasses.is_dataclass(cls) and not isinstance(value, enum.Enum):
            check_class(cls)
            fields = (getattr(value, field.name) for field in dataclasses.fields(cls))
            return Product(cls, tuple(map(self.lift, fields)))
        if isinstance(value, enum.Enum) and not isinstance(value, enum.Flag):
            check_class(cls)
        elif not (value is None or cls in (bool, int, str) or _is_definition(value)):
            raise Refusal(f"a value of type {cls.__name__} is not in the language; {_USE}")
        return values.plain(value)

    def folded(self, term: Term) -> Term:
        if not self.names_members or term.symbols or term.free or not term.height:
            return term
        try:
            return fo.literal(evaluate(term, {}, self.sizes), term.domain)
        except (KeyError, TypeError):  # It ranges over a sort without a size, or over all numbers.
            return term


_USE = "use bool, int, a string, an Enum, a set, a dict, a tuple or a frozen dataclass"


def _is_definition(value: Any) -> bool:
    return inspect.isclass(value) or inspect.ismodule(value) or inspect.isroutine(value)


def _sorted(items: Any) -> list[Any]:
    """So that the formulas do not depend on hashes."""
    return sorted(items, key=repr)
