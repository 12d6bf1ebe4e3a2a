"""Decides from a Python file's syntax tree whether it can define a spec or claims.

A folder or a list of changed files may include any script, which must not be run to find that out.
"""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

from quorate.files.folder import take

FOLDERS = "CLAIM_FOLDERS"
"""The name under which a file lists further subfolders that belong to its folder."""

_OTHER_BASE = re.compile(r"quorate\.(?!Spec$)\w+")
"""A class of the top-level package that is not a spec, such as `q.Sort`."""


def can_define_claims(file: Path, known: dict[Path, bool] | None = None) -> bool:
    """Whether a file lists claims, or has a class that is written in the spec language.

    `known` has the answers for the modules that were seen, which may import each other.
    """
    known = {} if known is None else known
    if file not in known:
        known[file] = False
        known[file] = _has_definitions(file, known)
    return known[file]


def _has_definitions(file: Path, known: dict[Path, bool]) -> bool:
    try:
        nodes = [*ast.walk(ast.parse(take(file).content))]
    except SyntaxError, ValueError, RecursionError:
        # The file cannot run. If it is meant as a spec, loading it reports the mistake.
        return bool(re.search(rb"(import|from) quorate\b", take(file).content))
    imported = dict(_quorate_imports(nodes, file.parent, known))

    def origin(node: ast.expr) -> str:
        """Return the full name of an expression that comes from quorate, or an empty string."""
        name, rest = re.split(r"(?=\W|$)", ast.unparse(node), maxsplit=1)
        return imported[name] + rest if name in imported else imported.get("*", "")

    names = [node for node in nodes if isinstance(node, ast.Name)]
    bound = {name.id for name in names if isinstance(name.ctx, ast.Store)} | imported.keys()
    classes = [node for node in nodes if isinstance(node, ast.ClassDef)]
    bases = [origin(base) for cls in classes for base in cls.bases]
    methods = [node for cls in classes for node in cls.body if isinstance(node, ast.FunctionDef)]
    return (
        FOLDERS in bound
        or ("CLAIMS" in bound and bool(imported))
        or any(base and not _OTHER_BASE.fullmatch(base) for base in bases)
        or any(origin(decorator) for method in methods for decorator in method.decorator_list)
    )


def _quorate_imports(
    nodes: list[ast.AST], folder: Path, known: dict[Path, bool]
) -> Iterator[tuple[str, str]]:
    """Yield each name that is imported from quorate, or from a module in the `folder` that can
    define claims, with its full name."""
    for node in nodes:
        for alias in node.names if isinstance(node, ast.Import | ast.ImportFrom) else ():
            package = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
            parts = (package + alias.name).split(".")
            paths = [folder.joinpath(*parts[: count + 1]) for count in range(len(parts))]
            files = {file for path in paths for file in (Path(f"{path}.py"), path / "__init__.py")}
            modules = filter(Path.is_file, files)
            if parts[0] == "quorate" or any(can_define_claims(one, known) for one in modules):
                yield alias.asname or alias.name.partition(".")[0], package + alias.name
