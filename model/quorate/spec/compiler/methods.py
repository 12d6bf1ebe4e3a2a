"""The methods of sets, dicts and lists, and `|=` and the like, on symbolic values."""

import ast
from collections.abc import Sequence
from dataclasses import replace
from functools import reduce

from quorate.spec.compiler import values
from quorate.spec.compiler.execution import Change, Reference, immutable
from quorate.spec.compiler.functions import Functions
from quorate.spec.compiler.library import (
    SET_OPERATORS,
    Library,
    View,
    check_intersection,
    combined,
    copied,
)
from quorate.spec.compiler.values import (
    NONE,
    SETS,
    Container,
    ListValue,
    Product,
    Refusal,
    Value,
    boolean,
    is_a,
    list_of,
)
from quorate.system.first_order.terms import FALSE, not_

_REMEDIES = {
    "pop": "make the item a parameter of the action, and remove it",
    "popitem": "make the key a parameter of the action, and pop it",
    "sort": "keep the items in a set, and use min or max",
    "reverse": "assign list(reversed(...))",
}
_LAZY = "an iterator may read what this changes; write [...] around it"


class Methods:
    def __init__(self, library: Library, functions: Functions) -> None:
        self.library = library
        self.functions = functions
        self.execution = library.execution
        self.lists = library.lists

    def call(self, target: Value, name: str, arguments: Sequence[Value]) -> Value:
        if name == "append" and len(arguments) == 1 and self.library.constants.is_extended:
            with self.execution.appending(arguments[0]):
                return self._call(target, name, arguments)
        return self._call(target, name, arguments)

    def _call(self, target: Value, name: str, arguments: Sequence[Value]) -> Value:
        content = self.execution.peek(target)
        assert isinstance(content, Container | ListValue)
        result: Value | None = None
        is_adding = name in ("append", "extend") and len(arguments) == 1
        if (
            is_adding
            and self.library.constants.is_extended
            and self.execution.is_collecting(target)
        ):
            result = self._collect(
                target, Product(tuple, (*arguments,)) if name == "append" else arguments[0]
            )
        elif isinstance(content, ListValue):
            result = self._list_method(self.execution.named(target), content.cls, name, arguments)
        elif name == "count" and len(arguments) == 1 and content.cls is list:
            wanted = immutable(arguments[0])
            result = self.functions.length(
                values.filtered(
                    self.library.content(target), lambda item: values.equal(item, wanted)
                )
            )
        elif name == "copy" and not arguments and content.cls in (dict, *SETS):
            result = copied(self.library.content(target))
        elif content.cls is dict:
            result = self._dict_method(self.execution.named(target), name, arguments)
        elif content.cls in SETS and hasattr(content.cls, name):
            result = self._set_method(target, content, name, arguments)
        if result is None:
            advice = _REMEDIES.get(name, "see docs/protocols/proofs.md for the supported methods")
            if isinstance(content, Container) and content.cls is list:
                advice = "build a local list in one expression, or use a set"
            raise Refusal(f"{content.cls.__name__}.{name} is not compiled in this form; {advice}")
        return result

    def _collect(self, target: Value, items: Value) -> Value:
        """Add to a local list and forget its positions, which depend on a loop's order."""
        if values.may_be_iterator(items):
            raise Refusal(_LAZY)
        self.execution.change(target, Change.ADD, self.library.as_list(items))
        return NONE

    def _list_method(
        self, target: Value, cls: type, name: str, arguments: Sequence[Value]
    ) -> Value | None:
        match name, arguments:
            case "pop", [index] if cls is list:
                return self.lists.pop(target, self.library.number(index))
            case "insert", [index, item]:
                self.lists.insert(
                    target, self.library.number(index), list_of(cls, [immutable(item)])
                )
            case "extend", [items]:
                if values.may_be_iterator(items):
                    raise Refusal(_LAZY)
                self.lists.insert(target, None, self.library.sequence(items))
            case _:
                return self.lists.method(target, name, arguments)
        return NONE

    def _set_method(
        self, target: Value, content: Container, name: str, arguments: Sequence[Value]
    ) -> Value | None:
        change = self.execution.change
        if name in ("add", "discard", "remove") and len(arguments) == 1:
            if name == "remove":
                self.execution.fail(not_(self.library.contains(target, arguments[0])))
            items = values.listing(set, map(immutable, arguments))
            change(target, Change.ADD if name == "add" else Change.REMOVE, items)
            return NONE
        others = [self.functions.as_set(argument) for argument in arguments]
        for other in others:
            self.library.check_spelling(content, other)
        match name, others:
            case ("union" | "intersection" | "difference", _) | ("symmetric_difference", [_]):
                own = self.library.content(target)
                return reduce(lambda left, right: combined(name, left, right), others, own)
            case "issubset", [other]:
                return boolean(values.subset(self.library.content(target), other))
            case "issuperset", [other]:
                return boolean(values.subset(other, self.library.content(target)))
            case "isdisjoint", [other]:
                common = combined("intersection", self.library.content(target), other)
                return boolean(not_(values.truth(common)))
            case "clear", []:
                change(target, Change.KEEP, Container(set, ()))
            case ("update" | "difference_update" | "intersection_update", [other]):
                if name == "intersection_update":
                    check_intersection(content, other)
                kinds = {"update": Change.ADD, "difference_update": Change.REMOVE}
                change(target, kinds.get(name, Change.KEEP), other)
            case "symmetric_difference_update", [other]:
                new = combined("difference", other, self.library.content(target))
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
                present, value = self.library.entry_of(target, key)
                if name == "setdefault":
                    execution.branch(
                        not_(present),
                        lambda: self.library.set_item(target, key, *default or [NONE]),
                    )
                    return self.library.entry_of(target, key)[1]
                if name == "pop":
                    execution.fail(FALSE if default else not_(present))
                    execution.change(target, Change.DELETE, NONE, key)
                otherwise = default[0] if default else NONE
                return values.merge(execution.simplified(present), value, otherwise)
            case "clear", []:
                change, cases = Change.DELETE, values.keys(self.library.content(target)).cases
            case "update", [other]:
                change, cases = Change.ASSIGN, self.functions.as_dict(other).cases
            case _:
                return None
        for case in (case.substituted({}) for case in cases):
            write = execution.change_of(target, change, case.value, case.item)
            execution.write(replace(write, variables=case.variables, condition=case.condition))
        return NONE

    def in_place(self, operator: ast.operator, target: Reference, operand: Value) -> None:
        """Compiles `|=` and the like on a set or a dict, and `+=` on a list."""
        content = self.execution.peek(target)
        is_list = isinstance(content, ListValue) or is_a(content, list)
        if is_list and isinstance(operator, ast.Add):
            self.call(target, "extend", [operand])
            return
        if is_list:
            raise Refusal("only += is compiled for a list; assign a new one")
        is_set = is_a(content, set)
        is_update = is_a(content, dict) and isinstance(operator, ast.BitOr)
        if not (is_update or (is_set and type(operator) in SET_OPERATORS)):
            raise Refusal("use |= &= -= ^= on sets, and |= on dicts; this is not compiled")
        if any(isinstance(part, View) for _, part in values.branches(operand)):
            raise Refusal("with a view, Python makes a new set here; write set(...) around it")
        name = SET_OPERATORS[type(operator)]
        method = "update" if name == "union" else f"{name}_update"
        self.execution.each(
            self.library.resolved(operand),
            lambda option: is_a(option, *(SETS if is_set else (dict,))),
            "both sides must be sets, or both dicts; convert the right one",
            lambda option: self.call(target, method, [option if is_set else operand]),
        )
