"""Lets a Python file import the modules beside it, even if other folders use the same names."""

import builtins
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from hashlib import sha256
from importlib.machinery import ModuleSpec, PathFinder
from importlib.util import module_from_spec
from pathlib import Path
from types import ModuleType
from typing import Any

from quorate.spec.reading import is_installed_file, is_users

_IMPORTED: dict[Path, dict[str, bytes]] = {}
"""For each folder, the modules that were imported from it, with their text at that time."""


@contextmanager
def importing_from(folder: Path) -> Iterator[None]:
    """Make the folder's modules available, in their current version.

    Python keeps one module for each name. If a name belongs to another folder's module, the import
    goes to a private package for this folder, so that both modules stay usable.
    """
    imported = _IMPORTED.setdefault(folder, {})
    if any(_text_of(name) != text for name, text in imported.items()):
        for name in imported:
            sys.modules.pop(name, None)
        sys.modules.pop(_package_name(folder), None)
        imported.clear()
    known, usual = set(sys.modules), builtins.__import__

    def import_(
        name: str, globals: Any = None, locals: Any = None, fromlist: Any = (), level: int = 0
    ) -> Any:
        importer = (globals or {}).get("__file__") or ""
        if not level and _is_in(folder, importer) and is_hidden(name, importer, folder):
            globals, level = vars(_package(folder)), 1
        return usual(name, globals, locals, fromlist, level)

    # A lazy import of the user's would otherwise run when the folder is no longer on the path.
    usual_filter = sys.get_lazy_imports_filter()
    sys.set_lazy_imports_filter(lambda importer, *_: not _is_in(folder, _file_of(importer)))
    sys.path.append(str(folder))
    builtins.__import__ = import_
    try:
        yield
    finally:
        builtins.__import__ = usual
        sys.set_lazy_imports_filter(usual_filter)
        sys.path.remove(str(folder))
        new = filter(is_users, sys.modules.keys() - known)
        imported |= {name: _text_of(name) for name in new if _is_in(folder, _file_of(name))}


def imported_files(folder: Path) -> list[Path]:
    return [Path(file) for file in map(_file_of, _IMPORTED.get(folder, ())) if file]


def sibling(folder: Path, name: str) -> ModuleType | None:
    """Return the module in this folder that has been imported by this name."""
    for full_name in (f"{_package_name(folder)}.{name}", name):
        if (file := _file_of(full_name)) and Path(file).resolve().parent == folder:
            return sys.modules[full_name]
    return None


def is_hidden(name: str, importer: str, folder: Path | None = None) -> bool:
    """Whether the folder has this module, but Python would import the user's module elsewhere.

    The folder is by default that of the importing file.
    """
    folder = folder or Path(importer).resolve().parent
    top, _, rest = name.partition(".")
    own = PathFinder.find_spec(top, [str(folder)]) if is_users(top) else None
    if own is None or _is_same(importer, own.origin):
        return False
    if rest and own.submodule_search_locations is None:
        return False  # The import needs a package.
    usual = _file_of(top) or getattr(PathFinder.find_spec(top), "origin", None)
    if usual and own.origin is None:
        return False  # A folder without __init__.py never takes precedence.
    files = [usual, *(_file_of(other) for other in [*sys.modules] if other.startswith(f"{top}."))]
    others = (file for file in files if file and not is_installed_file(file))
    return any(not (_is_in(folder / top, file) or _is_same(file, own.origin)) for file in others)


def _package_name(folder: Path) -> str:
    return f"_quorate_folder_{sha256(bytes(folder)).hexdigest()[:16]}"


def _package(folder: Path) -> ModuleType:
    name = _package_name(folder)
    if name not in sys.modules:
        spec = ModuleSpec(name, None, is_package=True)
        spec.submodule_search_locations = [str(folder)]
        sys.modules[name] = module_from_spec(spec)
    return sys.modules[name]


def _is_in(folder: Path, file: str | None) -> bool:
    return bool(file and not is_installed_file(file) and folder in Path(file).resolve().parents)


def _is_same(file: str, other: str | None) -> bool:
    return other is not None and Path(file).resolve() == Path(other).resolve()


def _file_of(name: str) -> str | None:
    return getattr(sys.modules.get(name), "__dict__", {}).get("__file__")


def _text_of(name: str) -> bytes:
    with suppress(OSError):
        return Path(_file_of(name) or "").read_bytes()
    return b""
