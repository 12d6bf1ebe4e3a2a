"""Gives today's classes and functions the old spellings of their attributes and arguments.

`renamed` maps an old spelling to today's.
"""

import dataclasses
import enum
from collections.abc import Callable, Mapping
from functools import wraps
from inspect import getattr_static, isfunction
from typing import Any


def add_old_arguments(owner: object, name: str, renamed: Mapping[str, str]) -> None:
    """Makes the function or method `name` of a module or class take the old keywords. An old
    spelling that is a number is a position, of what is now a keyword."""
    positions = {int(old): new for old, new in renamed.items() if old.isdigit()}
    first = min(positions, default=None)
    member = getattr_static(owner, name)
    is_wrapped = isinstance(member, classmethod | staticmethod)
    function = member.__func__ if is_wrapped else member

    @wraps(function)
    def call(*arguments: Any, **keywords: Any) -> Any:
        if first is not None and len(arguments) > first:
            keywords |= {positions[n]: value for n, value in enumerate(arguments) if n >= first}
            arguments = arguments[:first]
        if keywords:
            # The old keyword wins, since `dataclasses.replace` also passes the field's old value.
            for old in renamed.keys() & keywords.keys():
                keywords[renamed[old]] = keywords.pop(old)
        return function(*arguments, **keywords)

    vars(call)["old_keywords"] = {**getattr(function, "old_keywords", {}), **renamed}
    setattr(owner, name, type(member)(call) if is_wrapped else call)


def restore_members(cls: type, donor: type) -> None:
    """Gives `cls` the members of a class in `restored.py`."""
    for name, member in vars(donor).items():
        if name == "first_arguments":
            _accept_first_arguments(cls, member.__func__)
        elif not name.startswith("_"):
            setattr(cls, name, member)


def _accept_first_arguments(cls: Any, translate: Callable[..., dict[str, Any] | None]) -> None:
    constructor = cls.__init__

    @wraps(constructor)
    def construct(self: object, /, *arguments: Any, **keywords: Any) -> None:
        try:
            translated = translate(self, *arguments, **keywords)
        except TypeError:  # The call does not fit the old signature.
            translated = None
        if translated is not None:
            arguments, keywords = (), translated
        constructor(self, *arguments, **keywords)

    vars(construct)["first_arguments"] = translate
    cls.__init__ = construct


def add_old_attributes(cls: Any, renamed: Mapping[str, str]) -> None:
    if issubclass(cls, enum.Enum):
        for old, new in renamed.items():
            setattr(cls, old, getattr(cls, new))
            if new in cls.__members__:
                cls._member_map_[old] = cls[new]
        return
    # A protocol that had both spellings would require both.
    if not vars(cls).get("_is_protocol"):
        for old, new in renamed.items():
            setattr(cls, old, _Alias(cls, new))
    if dataclasses.is_dataclass(cls) and "__init__" in vars(cls):
        _add_old_fields(cls, renamed)
    _adapt_subclasses(cls, renamed)


class _Alias:
    """Another name for an attribute, on instances and on the class."""

    def __init__(self, owner: type, name: str) -> None:
        self._owner, self._name = owner, name

    def __get__(self, instance: object, cls: type) -> Any:
        # An old override that calls `super()` must get the method of the base, not itself.
        if isfunction(method := getattr(self._owner, self._name, None)):
            return method.__get__(instance, cls)
        return getattr(cls, self._name, self) if instance is None else getattr(instance, self._name)

    def __set__(self, instance: object, value: object) -> None:
        setattr(instance, self._name, value)


def _add_old_fields(cls: Any, renamed: Mapping[str, str]) -> None:
    fields = {field.name for field in dataclasses.fields(cls)}
    keywords = {old: new for old, new in renamed.items() if new in fields and old not in fields}
    if keywords:
        add_old_arguments(cls, "__init__", keywords)


def _adapt_subclasses(base: Any, renamed: Mapping[str, str]) -> None:
    """A subclass may override a method under its old name, or have a constructor of its own."""
    own_hook = vars(base).get("__init_subclass__")

    def init_subclass(cls: Any, /, **keywords: Any) -> None:
        hook = own_hook.__get__(None, cls) if own_hook else super(base, cls).__init_subclass__
        hook(**keywords)
        for old, new in renamed.items():
            if not callable(getattr(base, new, None)) or (old in vars(cls)) == (new in vars(cls)):
                continue
            defined, missing = (old, new) if old in vars(cls) else (new, old)
            setattr(cls, missing, vars(cls)[defined])
        if dataclasses.is_dataclass(base) and cls.__new__ is object.__new__:
            cls.__new__ = staticmethod(create)

    def create(cls: Any, /, *_: object, **__: object) -> Any:
        # The decorator writes the constructor of a data class only after `init_subclass`.
        constructor = vars(cls).get("__init__")
        is_generated = constructor is not None and "__dataclass_fields__" in vars(cls)
        if is_generated and not hasattr(constructor, "old_keywords"):
            _add_old_fields(cls, renamed)
        return object.__new__(cls)

    base.__init_subclass__ = classmethod(init_subclass)
