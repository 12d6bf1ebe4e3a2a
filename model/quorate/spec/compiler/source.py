"""The syntax trees of the functions of a spec, and the checks of its classes."""

import ast
import dataclasses
import dis
import inspect
import os
from dataclasses import dataclass
from functools import lru_cache
from types import CodeType, FunctionType
from typing import Any

from quorate.errors import InputError, Place
from quorate.spec.instance import place_of
from quorate.spec.language import OrderedSort, Sort, Spec
from quorate.spec.reading import codes_in, definition_of, file_text, parsed, written_code
from quorate.spec.types import field_names, is_changeable


class NotCompiled(InputError):
    """Raised for code that CPython can run, but that the compiler does not support."""


@dataclass(frozen=True)
class Source:
    function: FunctionType
    tree: ast.FunctionDef
    lines: tuple[str, ...]

    def place(self, node: Any) -> Place:
        # The parser counts bytes.
        column = len(self.lines[node.lineno - 1].encode()[: node.col_offset].decode()) + 1
        return Place(self.function.__code__.co_filename, node.lineno, column=column)


def source_of(function: FunctionType, text: str | None = None) -> Source:
    """The function's parsed source. `text` stands in for the whole file if there is no file."""
    code = written_code(function)
    place = Place(code.co_filename, code.co_firstlineno, function.__name__)
    if text is None:
        text = file_text(code.co_filename, function.__globals__)
    if not text:
        reason = "its source cannot be found; save the spec in a .py file and import it from there"
        raise NotCompiled(reason, place)
    if code.co_name == "<lambda>" or code.co_flags & _SUSPENDS:
        raise NotCompiled("only plain functions are compiled; write it with def and return", place)
    tree = definition_of(function, text)
    lines, _ = _lines_and_fingerprints(code.co_filename, text)
    if tree is None or not lines:
        raise InputError(_CHANGED, place)
    refuse_changed(code, function.__globals__, text)
    return Source(function, tree, lines)


def is_private(name: str) -> bool:
    """Whether Python replaces the name within a class, so that the syntax tree does not show it."""
    return name.startswith("__") and not name.endswith("__")


def refuse_changed(code: CodeType, scope: dict[str, Any], text: str | None = None) -> None:
    """Raise `InputError` if the code's file no longer compiles to this code."""
    file, line = code.co_filename, code.co_firstlineno
    # pytest rewrites the asserts of test modules, and notebooks compile cells in pieces.
    if os.path.exists(file) and "@pytest_ar" not in scope:
        _, codes = _lines_and_fingerprints(file, text or file_text(file, scope))
        if _fingerprint(code) not in codes.get((code.co_name, line), ()):
            raise InputError(_CHANGED, Place(file, line, code.co_name))


_CHANGED = "the file has changed since it was imported; import it again"
_SUSPENDS = inspect.CO_GENERATOR | inspect.CO_COROUTINE | inspect.CO_ASYNC_GENERATOR
_Key = tuple[str, int]


@lru_cache(maxsize=32)
def _lines_and_fingerprints(file: str, text: str) -> tuple[tuple[str, ...], dict[_Key, Any]]:
    try:
        flags = ast.PyCF_ALLOW_TOP_LEVEL_AWAIT
        code = compile(parsed(file, text), "", "exec", flags, dont_inherit=True)
    except SyntaxError:
        return (), {}
    codes: dict[_Key, list[Any]] = {}
    for inner in codes_in(code):
        # Several lambdas can start on one line.
        codes.setdefault((inner.co_name, inner.co_firstlineno), []).append(_fingerprint(inner))
    return tuple(text.split("\n")), codes


def _fingerprint(code: CodeType) -> list[Any]:
    return [
        (c.co_code, c.co_names, [k for k in c.co_consts if not inspect.iscode(k)])
        for c in codes_in(code)
    ]


_HARMLESS = {"__repr__", "__str__", "__format__", "__init_subclass__", "__annotate_func__"}


def check_class(cls: type, *, may_be_mutable: bool = False) -> None:
    """Refuses a spec, sort, enum or record that changes what Python's operators do."""
    for base in cls.__mro__:
        if base in (Sort, OrderedSort, Spec) or base.__module__ in ("builtins", "enum", "typing"):
            continue
        for name, member in vars(base).items():
            if not (inspect.isfunction(member) and name.startswith("__") and name.endswith("__")):
                continue
            code = member.__code__
            is_generated = code.co_filename == "<string>" or member.__module__ in _LIBRARIES
            if name not in _HARMLESS and not is_generated:
                reason = f"{name} is not compiled; remove it, and call a method with a plain name"
                raise NotCompiled(
                    reason, Place(code.co_filename, code.co_firstlineno, cls.__name__)
                )
    if dataclasses.is_dataclass(cls) and not issubclass(cls, Sort | Spec):
        options = getattr(vars(cls).get("__dataclass_params__"), "__getattribute__", None)
        fields = dataclasses.fields(cls)
        needed = ("eq", "init") if may_be_mutable else ("eq", "init", "frozen")
        is_plain = options and all(map(options, needed))
        if not is_plain or not all(field.compare and field.init for field in fields):
            reason = "a record is compared by all its fields; write @dataclass(frozen=True) alone"
            raise NotCompiled(reason, place_of(cls))
        if is_changeable(cls):
            _check_mutable(cls)


def _check_mutable(record: type) -> None:
    """Refuse a record that may change, or run other code, where the syntax does not show it."""
    names = field_names(record)
    for name in names:
        member = inspect.getattr_static(record, name, None)
        if inspect.isdatadescriptor(member) and not inspect.ismemberdescriptor(member):
            reason = f"the field {name} is also a property; make it a plain field"
            raise NotCompiled(reason, place_of(record))
    for name in ("__repr__", "__str__", "__format__"):
        method = getattr(record, name)
        if not inspect.isfunction(method) or method.__globals__["__name__"] in _LIBRARIES:
            continue
        for code in codes_in(method.__code__):
            operations = (step.opname for step in dis.get_instructions(code))
            writes = any(operation.startswith(("STORE", "DELETE")) for operation in operations)
            if writes or not {*code.co_names} <= {*names, "len", "sorted"}:
                reason = f"{name} may change the record; let it only format the fields"
                raise NotCompiled(reason, place_of(method))


_LIBRARIES = ("collections", "dataclasses", "enum", "reprlib")
