"""The syntax trees of the functions of a spec, and the checks of its classes."""

import ast
import builtins
import dataclasses
import dis
import enum
import inspect
import os
from abc import ABCMeta
from collections.abc import Collection
from dataclasses import dataclass
from functools import lru_cache
from types import CodeType, FunctionType
from typing import Any, Generic, NamedTuple, SupportsInt

from quorate.errors import InputError, Place
from quorate.spec.instance import place_of
from quorate.spec.language import LATE, OrderedSort, Sort, Spec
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


_HARMLESS = {
    # Compiled code never calls these.
    *("__repr__", "__str__", "__format__", "__dir__", "__init_subclass__", "__class_getitem__"),
    # These only describe the class.
    *("__module__", "__qualname__", "__doc__", "__firstlineno__", "__static_attributes__"),
    *("__dict__", "__weakref__", "__slots__", "__slotnames__", "__classdictcell__"),
    *("__annotations__", "__annotations_cache__", "__annotate__", "__annotate_func__"),
    *("__orig_bases__", "__parameters__", "__type_params__", "__final__", "__abstractmethods__"),
    *("__dataclass_fields__", "__dataclass_params__", "__match_args__", "__test__"),
    # quorate adds these to a spec.
    *("__violates__", "__watch__", LATE),
}
_CLASS_CREATION = ("__prepare__", "__new__", "__init__")
_COMPARISONS = ("__eq__", "__lt__", "__le__", "__gt__", "__ge__")
_TUPLE_HOOKS = ("_asdict", "_fields", "_make", "_replace")

_BASES = (object, Generic, Sort, OrderedSort, Spec)
_ENUM_BASES = (*enum.IntEnum.__mro__, *enum.StrEnum.__mro__)
_METACLASSES = (object, type, ABCMeta, enum.EnumType, type(Sort), type(Any))


@dataclass(frozen=True, slots=True)
class _PlainDataclass:
    """Has the functions that this version of Python shares among dataclasses."""


class _PlainTuple(NamedTuple):
    """Has the code that this version of Python shares among named tuples."""

    field: int


_TUPLE_FIELD = type(vars(_PlainTuple)["field"])


def check_class(cls: type, *, may_be_mutable: bool = False) -> None:
    """Refuse a spec, sort, enum or record unless all its special members are known to be harmless.

    The compiler never reads these members, but assumes Python's default behaviour.
    """
    check_metaclass(cls)
    if issubclass(cls, enum.Enum):
        _check_members(cls, (*_BASES, *_ENUM_BASES), hooks=["_missing_"])
    elif issubclass(cls, tuple) and not dataclasses.is_dataclass(cls):
        _check_members(cls, (*_BASES, tuple), hooks=_TUPLE_HOOKS)
        _check_fields(cls)
    else:
        _check_members(cls, _BASES)
    if dataclasses.is_dataclass(cls) and not issubclass(cls, Sort | Spec):
        options = getattr(vars(cls).get("__dataclass_params__"), "__getattribute__", None)
        fields = dataclasses.fields(cls)
        needed = ("eq", "init") if may_be_mutable else ("eq", "init", "frozen")
        is_plain = options and all(map(options, needed))
        if not is_plain or not all(field.compare and field.init for field in fields):
            reason = "a record is compared by all its fields; write @dataclass(frozen=True) alone"
            raise NotCompiled(reason, place_of(cls))
        _check_fields(cls)
        if is_changeable(cls):
            _check_mutable(cls)


def check_metaclass(cls: type) -> None:
    """Refuse a class whose metaclass may change what calls, loops or `isinstance` do with it."""
    if type(cls) is type(SupportsInt):  # The metaclass of protocols has no public name.
        reason = "a class that derives from a Protocol is not compiled; remove that base class"
        raise NotCompiled(reason, place_of(cls, cls.__name__))
    _check_members(type(cls), _METACLASSES, allowed=_CLASS_CREATION)


def _check_members(
    cls: type, known: Collection[object], hooks: Collection[str] = (), allowed: Collection[str] = ()
) -> None:
    """Check the dunder members and the `hooks` in all bases but the `known` ones."""
    for base in (base for base in cls.__mro__ if base not in known):
        for name, member in vars(base).items():
            is_special = name in hooks or (name.startswith("__") and name.endswith("__"))
            if not is_special or name in _HARMLESS or name in allowed:
                continue
            if not _is_generated(base, name, member):
                raise _refusal_of_member(cls, base, name)


def _refusal_of_member(cls: type, base: type, name: str) -> NotCompiled:
    if getattr(builtins, base.__name__, None) is base:
        reason = f"a subclass of {base.__name__} is not compiled here; remove that base class"
        return NotCompiled(reason, place_of(cls, cls.__name__))
    reason = f"{name} is not compiled; remove it, and call a method with a plain name"
    code = _code_of(vars(base)[name])
    if code and code.co_filename != "<string>":
        return NotCompiled(reason, Place(code.co_filename, code.co_firstlineno, cls.__name__))
    return NotCompiled(reason, place_of(base, cls.__name__))


def _code_of(member: Any) -> CodeType | None:
    function = member.__func__ if type(member) in (staticmethod, classmethod) else member
    return function.__code__ if inspect.isfunction(function) else None


def _is_generated(cls: type, name: str, member: Any) -> bool:
    """Whether the standard library made the member for this class, and under this name."""
    if issubclass(cls, enum.Enum):
        return name in ("__new__", "__reduce_ex__") and member is getattr(enum.Enum, name)
    if tuple in cls.__bases__:
        return _is_from_namedtuple(cls, name, member)
    return "__dataclass_params__" in vars(cls) and _is_from_dataclass(cls, name, member)


def _is_from_namedtuple(cls: type, name: str, member: Any) -> bool:
    if not (code := _code_of(member)):
        return name == "_fields"
    if name == "__new__":
        return code.co_names == ("_tuple_new",) and [*code.co_varnames[1:]] == field_names(cls)
    return code == _code_of(vars(_PlainTuple).get(name))


def _is_from_dataclass(cls: type, name: str, member: Any) -> bool:
    if not inspect.isfunction(member):
        return name == "__hash__" and member is None and is_changeable(cls)
    code = member.__code__
    if code.co_qualname != f"__create_fn__.<locals>.{name}":
        return member is vars(_PlainDataclass).get(name)
    if name in _COMPARISONS:
        compared = [used for used in code.co_names if used not in ("__class__", "NotImplemented")]
        if compared != [field.name for field in dataclasses.fields(cls) if field.compare]:
            return False
    # A nested class loses its qualified name when it is sent to a Dask worker.
    return member.__qualname__.split(".")[-2:] == [cls.__name__, name]


def _check_fields(record: type) -> None:
    """Refuse a record in which reading a field may not give the value that was stored."""
    for position, name in enumerate(field_names(record)):
        member: Any = next((vars(b)[name] for b in record.__mro__ if name in vars(b)), None)
        if issubclass(record, tuple):
            positions = tuple(range(len(field_names(record))))
            is_plain = type(member) is _TUPLE_FIELD and member.__get__(positions) == position
        elif inspect.ismemberdescriptor(member):
            is_plain = member.__name__ == name
        else:
            is_plain = not inspect.isdatadescriptor(member)
        if not is_plain:
            kind = "property" if inspect.isdatadescriptor(member) else "class attribute"
            reason = f"the field {name} is also a {kind}; make it a plain field"
            raise NotCompiled(reason, place_of(record))


def _check_mutable(record: type) -> None:
    """Refuse a record that may change, or run other code, where the syntax does not show it."""
    names = field_names(record)
    for name in ("__repr__", "__str__", "__format__"):
        method = getattr(record, name)
        if method is getattr(object, name):
            continue
        reason = f"{name} may change the record; let it only format the fields"
        if not inspect.isfunction(method):
            raise NotCompiled(reason, place_of(record))
        if method.__globals__["__name__"] in _LIBRARIES:
            continue
        for code in codes_in(method.__code__):
            operations = (step.opname for step in dis.get_instructions(code))
            writes = any(operation.startswith(("STORE", "DELETE")) for operation in operations)
            if writes or not {*code.co_names} <= {*names, "len", "sorted"}:
                raise NotCompiled(reason, place_of(method))


_LIBRARIES = ("collections", "dataclasses", "enum", "reprlib")
