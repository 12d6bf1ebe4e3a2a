"""Finds comparisons that can never be true, such as one with a misspelt literal."""

import ast
import enum
import inspect
import numbers
from collections import deque
from collections.abc import Iterable, Iterator
from types import FunctionType, GeneratorType
from typing import Any

from quorate.spec.language import Sort
from quorate.spec.slips.inference import UNKNOWN, Inference, Known, class_of, item_of, options
from quorate.spec.types import EnumType, NoneType, TupleType, Type, is_text, parts
from quorate.spec.values import spelling

_KINDS: dict[Any, str] = {
    str: "a string",
    numbers.Number: "a number",
    (set, frozenset): "a set",
    dict: "a dict",
    list: "a list",
    deque: "a deque",
    tuple: "a tuple",
    FunctionType: "a method or function",
    GeneratorType: "a generator",
}
_LOOKUPS = ("count", "discard", "get", "index", "remove")


class Comparisons:
    def __init__(self, types: Inference) -> None:
        self._types, instance = types, types.instance
        declared = [attribute.type for attribute in instance.attributes]
        declared += (type_ for method in instance.methods for _, type_ in method.parameters)
        self._labels = _labels(part for type_ in declared for part in parts(type_))
        self._unions = [_kinds(part) for type_ in declared for part in parts(type_)]
        self._stored = [
            node.value
            for node in types.flow.parents
            if isinstance(node, ast.Constant) and not self._is_compared(node)
        ]
        self._stored += instance.constants.values()

    def _is_compared(self, node: ast.AST) -> bool:
        parent = self._types.flow.parents[node]
        if isinstance(parent, ast.Tuple | ast.List | ast.Set):
            # `name in ("a", "b")` may define the values of a parameter.
            outer = self._types.flow.parents[parent]
            return isinstance(outer, ast.Compare) and not isinstance(outer.left, ast.Name)
        return isinstance(parent, ast.Compare | ast.MatchValue)

    def slips(self, node: ast.AST) -> Iterator[str]:
        of = self._types.of
        match node:
            case ast.Compare(first, operators, others):
                for left, operator, right in zip((first, *others), operators, others, strict=False):
                    yield from self._comparison(left, operator, right)
            case ast.MatchValue(value):
                yield from self._unequal(of(node), of(value), [value])
            case ast.MatchAs(None, str(name)) if name[0].isupper():
                if name in self._types.globals_at(node):
                    yield f"this pattern matches anything and assigns {name}; compare in a guard"
            case ast.Call(ast.Attribute(owner, name), [item, *_]) if name in _LOOKUPS:
                yield from self._unequal(item_of(of(owner)), of(item), [item])
            case ast.Call(function, given, named) if isinstance(of(function), Known):
                fields = dict(getattr(of(node), "fields", ()))
                pairs = (*zip(fields, given, strict=False), *((k.arg, k.value) for k in named))
                for field, value in pairs:
                    written = [value] if self._is_compared(node) else []
                    yield from self._misspelt(fields.get(field, UNKNOWN), of(value), written)
            case ast.Assign([ast.Attribute() | ast.Subscript() as target], value):
                yield from self._misspelt(of(target), of(value), [])
            case ast.Subscript(owner, key):
                yield from self._misspelt(item_of(of(owner)), of(key), [])
            case ast.arg() | ast.Name(ctx=ast.Store()):
                for option in options(of(node)):
                    yield from self._misspelt(EnumType((*_labels(options(of(node))),)), option, [])

    def _comparison(self, left: ast.expr, operator: ast.cmpop, right: ast.expr) -> Iterator[str]:
        first, second = self._types.of(left), self._types.of(right)
        if isinstance(operator, ast.In | ast.NotIn):
            yield from self._unequal(first, item_of(second), [left, right])
        elif isinstance(operator, ast.Eq | ast.NotEq | ast.Is | ast.IsNot):
            yield from self._unequal(first, second, [left, right])
            if NoneType() in (first, second) and any(map(self._is_method, (left, right))):
                yield "a method or function is never None; call it, with ()"
        elif class_of(first) is class_of(second) is set:
            yield from self._unequal(first, second, [])

    def _is_method(self, node: ast.expr) -> bool:
        is_defined = any(f.name == getattr(node, "attr", "") for f in self._types.functions)
        return is_defined and class_of(self._types.of(node)) is FunctionType

    def _unequal(self, first: Type, second: Type, written: list[ast.expr]) -> Iterator[str]:
        """Report values that cannot be equal. `written` are the expressions being compared."""
        yield from self._misspelt(first, second, written)
        yield from self._misspelt(second, first, written)
        if all(isinstance(t, Known | NoneType) for t in (*options(first), *options(second))):
            return  # The user may edit a constant to switch between variants.
        left, right = _kinds(first), _kinds(second)
        if not left or not right or "" in left | right:
            return
        if left.isdisjoint(right) and not any(own & left and own & right for own in self._unions):
            remedy = "compare values of one type"
            if left | right == {"a set", "a dict"}:
                remedy = "the empty set is set(), not {}"
            elif _KINDS[FunctionType] in left | right:
                remedy = "call it, with ()"
            yield f"{min(left)} is never equal to {min(right)}; {remedy}"
        elif left == right == {"a tuple"}:
            tuples = (t for t in (*options(first), *options(second)) if isinstance(t, TupleType))
            for n in range(min((len(type_.items) for type_ in tuples), default=0)):
                yield from self._unequal(item_of(first, n), item_of(second, n), written)
        elif left == right and left <= {"a set", "a list"}:
            yield from self._unequal(item_of(first), item_of(second), written)

    def _misspelt(self, typed: Type, given: Type, written: list[ast.expr]) -> Iterator[str]:
        """Report a string that `typed` cannot be.

        A string that arrives through a variable may be meant for another use, so it is reported
        only if it looks like a typing error. The same goes for a plain `str`.
        """
        labels, own = _labels(options(typed)), _values(typed)
        is_open = any(_kinds(t) == {""} or is_text(t) for t in options(typed))
        # A field with one label tells the classes of a union apart, so others are compared with it.
        possible = [*labels, *own, *(self._labels if len(labels) == 1 else ())]
        literals = [value for node in written for value in _literals(node)]
        for text in sorted(v for v in _values(given) if type(v) is str and v not in possible):
            is_typo = text not in self._labels and any(_is_typo(text, v) for v in labels)
            if labels and (not is_open or (is_typo and text not in self._stored)):
                if text in literals or is_typo:
                    known = ", ".join(map(spelling, labels))
                    yield f"{text!r} is not a value of this type; write one of {known}"
            elif text in literals and text not in self._stored:
                for meant in (value for value in self._stored if _is_typo(text, value)):
                    yield f"nothing is ever set to {text!r}; write {meant!r}"


def _literals(node: ast.expr) -> Iterator[Any]:
    if isinstance(node, ast.Constant):
        yield node.value
    for item in getattr(node, "elts", ()):
        yield from _literals(item)


def _labels(types: Iterable[Type]) -> list[Any]:
    return [*dict.fromkeys(v for t in types if type(t) is EnumType for v in t.values)]


def _values(type_: Type) -> list[Any]:
    return [option.values[0] for option in options(type_) if isinstance(option, Known)]


def _is_typo(text: str, label: Any) -> bool:
    """Whether a letter inside a word is missing, added, wrong or swapped with another."""
    if not isinstance(label, str) or len(label) < 5 or not text.isalpha():
        return False
    first, second = (
        {word, *(word[:n] + word[n + 1 :] for n in range(1, len(word) - 1))}
        for word in (text, label)
    )
    return not first.isdisjoint(second)


def _kinds(type_: Type) -> set[str]:
    """Values of different kinds are never equal. The empty string stands for any kind."""
    kinds = set[str]()
    for option in options(type_):
        if isinstance(option, EnumType):
            kinds |= {_kind(type(value)) for value in option.values if value is not None}
        elif option != NoneType():
            kinds.add(_kind(class_of(option)))
    return kinds


def _kind(cls: Any) -> str:
    if cls is None:
        return ""
    is_record = hasattr(cls, "__dataclass_params__")
    if inspect.isfunction(cls.__eq__) and cls.__eq__.__code__.co_filename != "<string>":
        return ""
    for base, kind in _KINDS.items():
        if issubclass(cls, base):
            return kind
    if issubclass(cls, Sort | enum.Enum):
        return f"a member of {cls.__name__}"
    return "a record" if is_record else "a class" if issubclass(cls, type) else ""
