"""Serves the names of earlier releases, from the table in `names.toml`.

An import finder makes the old modules, and adds the old spellings to today's modules as they are
imported. So nothing is loaded early, and every process has them. There are no warnings.
"""

import sys
import tomllib
from collections.abc import Mapping, Sequence
from functools import cache
from importlib import import_module
from importlib.machinery import ModuleSpec
from pathlib import Path
from types import ModuleType
from typing import Any

from quorate._compat.members import add_old_arguments, add_old_attributes, restore_members


def absolute(module: str) -> str:
    """The full name of a module in the table, where a leading dot means below `quorate`."""
    return f"quorate{module}".rstrip(".") if module.startswith(".") else module


_TABLE = tomllib.loads(Path(__file__).with_name("names.toml").read_text(encoding="utf-8"))
MODULES, NAMES, ATTRIBUTES, ARGUMENTS, RESTORED = (
    {absolute(module): entry for module, entry in _TABLE.get(part, {}).items()}
    for part in ("modules", "names", "attributes", "arguments", "restored")
)

_OLD_METHODS = {"explanation": "account", "mutate": "twin", "symmetry_class": "shape_of"}


def install() -> None:
    """Installs the import hook. This runs when `quorate` is imported, so also in every worker."""
    sys.meta_path.insert(0, _Finder())


def protocol_method(value: object, name: str, *, optional: bool = False) -> Any:
    """The method of a user's model, mutant or scenario, under today's name or its old one. If there
    is neither, an `optional` one is None, and another raises `AttributeError`."""
    methods = (getattr(value, spelling, None) for spelling in (name, _OLD_METHODS[name]))
    method = next(filter(callable, methods), None)
    return getattr(value, name) if method is None and not optional else method


def uses_old_claims(scope: Mapping[str, object]) -> bool:
    """Whether a claim file with these globals imported from `quorate.claims`."""
    return any(getattr(value, "__module__", "") == f"{__name__}.claims" for value in scope.values())


@cache
def _old_packages() -> frozenset[str]:
    old = (*MODULES, *NAMES)
    return frozenset(name.rsplit(".", up)[0] for name in old for up in range(1, name.count(".")))


def _is_old(module: str) -> bool:
    return module in MODULES or module in NAMES or module in _old_packages()


def _add_old_names(module: ModuleType) -> None:
    names = NAMES.get(module.__name__, {})
    successor = absolute(MODULES.get(module.__name__, ""))

    def get_old_name(name: str) -> Any:
        if name in names:
            home, _, new_name = names[name].rpartition(":")
            return getattr(import_module(absolute(home) or successor or module.__name__), new_name)
        # An old submodule is not that of the new package: its names are others.
        if _is_old(f"{module.__name__}.{name}"):
            return import_module(f"{module.__name__}.{name}")
        today = import_module(successor) if successor and not name.startswith("__") else None
        if today is not None and hasattr(today, name):
            return getattr(today, name)
        if name == "__all__":
            today = import_module(successor) if successor else module
            public = (name for name in vars(today) if not name.startswith("_"))
            return [*vars(today).get("__all__", public), *names]
        raise AttributeError(f"module {module.__name__!r} has no attribute {name!r}")

    vars(module)["__getattr__"] = get_old_name
    if "__all__" in vars(module):
        module.__all__ = [*module.__all__, *names]  # type: ignore[attr-defined]
    if module.__name__ in _old_packages():
        vars(module).setdefault("__path__", [])
        module.__class__ = _OldPackage


def _adopt(module: ModuleType, name: str) -> None:
    """Give an old name its own binding or subclass, so that today's code stays unwrapped."""
    if name not in vars(module) and hasattr(module, name):
        today = getattr(module, name)
        if isinstance(today, type):
            today = type(name, (today,), {"__module__": module.__name__})
        setattr(module, name, today)


class _OldPackage(ModuleType):
    def __setattr__(self, name: str, value: object) -> None:
        # Importing an old submodule must not hide a function of its name. `__getattr__` finds it.
        is_submodule = isinstance(value, ModuleType) and value.__name__ == f"{self.__name__}.{name}"
        if not is_submodule or "__file__" in vars(value):
            super().__setattr__(name, value)


class _Finder:
    def find_spec(
        self, name: str, path: Sequence[str] | None, target: ModuleType | None = None
    ) -> ModuleSpec | None:
        if not (_is_old(name) or name in ATTRIBUTES or name in ARGUMENTS or name in RESTORED):
            return None
        others = (finder for finder in sys.meta_path if not isinstance(finder, _Finder))
        spec = next(filter(None, (finder.find_spec(name, path, target) for finder in others)), None)
        # Without an origin, it is a folder that holds only stubs or stale bytecode.
        if spec is None or spec.origin is None:
            spec = ModuleSpec(name, None)
        loader: Any = _Loader(spec.loader)
        spec.loader = loader
        return spec


class _Loader:
    """Adds the old spellings to today's module of that name, or to an empty one."""

    def __init__(self, real: Any) -> None:
        self._real = real

    def __getattr__(self, name: str) -> Any:
        return getattr(self._real, name)

    def create_module(self, _: ModuleSpec) -> None:
        """Leaves creating the module to Python."""

    def exec_module(self, module: ModuleType) -> None:
        if self._real is not None:
            self._real.exec_module(module)
        if _is_old(module.__name__):
            _add_old_names(module)
        # An entry whose target is gone fails a test. It must not stop today's module from loading.
        for name, renamed in ARGUMENTS.get(module.__name__, {}).items():
            class_name, _, function = name.rpartition(".")
            _adopt(module, class_name or function)
            owner = vars(module).get(class_name) if class_name else module
            if hasattr(owner, function):
                add_old_arguments(owner, function, renamed)
        for name, renamed in ATTRIBUTES.get(module.__name__, {}).items():
            if name in vars(module):
                add_old_attributes(vars(module)[name], renamed)
        for name, donor in RESTORED.get(module.__name__, {}).items():
            if name in vars(module):
                donors = import_module(f"{__name__}.restored")
                restore_members(vars(module)[name], getattr(donors, donor))
