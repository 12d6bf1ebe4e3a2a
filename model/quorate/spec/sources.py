"""Finds the functions and files that a spec consists of."""

import ast
import inspect
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from types import FunctionType
from typing import Any

from quorate.spec.instance import SpecInstance
from quorate.spec.reading import class_values, file_text, functions_of, is_users, named_by, parsed
from quorate.spec.siblings import sibling
from quorate.spec.types import EnumType, parts, within


class Sources:
    """The user's code that a spec may run, including the code of the specs that it refines."""

    def __init__(self, instance: SpecInstance) -> None:
        self.instance = instance
        self.classes = [*filter(is_users, instance.spec.__mro__)]
        self.functions = [
            f for f in _functions(instance) if is_users(f.__globals__.get("__name__") or "__main__")
        ]
        self.scopes: dict[str, dict[str, Any]] = {}
        """The global variables of each file."""
        for cls in self.classes:
            self._add_module(sys.modules.get(cls.__module__))
        for function in self.functions:
            self.scopes.setdefault(function.__code__.co_filename, function.__globals__)
        self.trees = {file: parsed(file, file_text(file)) for file in self.scopes}

    def _add_module(self, module: Any) -> None:
        """Add a module, and the modules beside it from which it may take constants."""
        file = getattr(module, "__file__", None)
        if not file or file in self.scopes:
            return
        self.scopes[file] = vars(module)
        for node in parsed(file, file_text(file)).body:
            if isinstance(node, ast.Import | ast.ImportFrom):
                for name in (getattr(node, "module", "") or alias.name for alias in node.names):
                    self._add_module(sibling(Path(file).resolve().parent, name))


def _functions(instance: SpecInstance) -> list[FunctionType]:
    """The spec's `functions_of`, plus the methods of declared types and the functions in tables."""
    found: dict[FunctionType, None] = {}
    owners = [instance.spec, *dict.fromkeys(declared_classes(instance))]
    for owner in owners:
        new = [function for function in functions_of(owner) if function not in found]
        found |= dict.fromkeys(new)
        named = [*class_values(owner)] if inspect.isclass(owner) else []
        named += (pair for function in new for pair in named_by(function))
        with suppress(RecursionError):
            for value in within(named):
                inner = value if inspect.isfunction(value) else type(value)
                if is_users(inner) and inner not in found and inner not in owners:
                    owners.append(inner)
    return [*found]


def declared_classes(instance: SpecInstance) -> Iterator[Any]:
    types = [attribute.type for attribute in instance.attributes]
    types += (type_ for method in instance.methods for _, type_ in method.parameters)
    for part in (part for type_ in types for part in parts(type_)):
        values = map(type, part.values) if isinstance(part, EnumType) else vars(part).values()
        yield from (value for value in values if inspect.isclass(value) and is_users(value))
