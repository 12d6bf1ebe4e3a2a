"""Finds the places where a spec would still use the default of a constant that is solved for."""

import ast
import builtins
import re
from collections.abc import Collection, Iterable, Iterator

from quorate.errors import InputError, Place
from quorate.spec.instance import place_of
from quorate.spec.language import Spec
from quorate.spec.reading import file_text, is_users, parsed

_Definition = ast.FunctionDef | ast.ClassDef


def refuse_copies(spec: type[Spec], names: Collection[str]) -> None:
    """Refuse a read such as `Lease.ttl`, or `ttl` in a class body, which would get the default."""
    owners = {"cls", "type", "__class__", "super", *(cls.__name__ for cls in _classes(spec))}
    for file, tree in _modules(spec):
        for node in ast.walk(tree):
            match node:
                case ast.Assign([ast.Name(alias)], ast.Name(owner)) if owner in owners:
                    owners.add(alias)
        copies: list[ast.expr] = [
            node
            for node in ast.walk(tree)
            if isinstance(node, ast.Attribute) and node.attr in names
            if owners.intersection(re.findall(r"\w+", ast.unparse(node.value)))
        ]
        statements = _class_statements(spec, tree)
        evaluated = (s.args if isinstance(s, ast.FunctionDef) else s for s in statements)
        copies += (read for read in _names_in(evaluated, ast.Load) if read.id in names)
        if copies:
            reason = (
                f"{ast.unparse(copies[0])} would keep its default here under --solve-for; read "
                "the constant through self, in a method or in @q.init"
            )
            raise InputError(reason, Place(file, copies[0].lineno))


def shared_globals(spec: type[Spec], names: Collection[str]) -> Iterator[str]:
    """Yield a global such as `BEAT` in `ttl: q.Const[int] = 3 * BEAT`, if other code reads it."""
    for _, tree in _modules(spec):
        defaults = (
            statement.value
            for statement in _class_statements(spec, tree)
            if isinstance(statement, ast.Assign | ast.AnnAssign) and statement.value
            if any(target.id in names for target in _names_in([statement], ast.Store))
        )
        in_defaults = set(_names_in(defaults, ast.Load))
        libraries = (name for name, source in _imports(tree) if not is_users(source))
        ignored = {*vars(builtins), *libraries, *(cls.__name__ for cls in _classes(spec))}
        related = _related_globals({read.id for read in in_defaults}, tree, ignored)
        definitions = (node for node in ast.walk(tree) if isinstance(node, _Definition))
        elsewhere = set(_names_in(definitions, ast.Load)) - in_defaults
        yield from sorted(related.intersection(read.id for read in elsewhere))


def _related_globals(names: set[str], module: ast.Module, ignored: set[str]) -> set[str]:
    """The globals that a user might change together with these."""
    links = [*_links(module)]
    related: set[str] = set()
    while found := names - related - ignored:
        related |= found
        names = {name for sources, targets in links if sources & found for name in targets}
    return related


def _links(module: ast.Module) -> Iterator[tuple[set[str], set[str]]]:
    """Yield pairs of sets of globals. Each of the first is related to all of the second."""
    imported = {name for name, source in _imports(module) if is_users(source)}
    yield imported, imported
    for statement in module.body:
        read = {name.id for name in _names_in([statement], ast.Load)}
        assigned = {name.id for name in _names_in([statement], ast.Store)}
        if isinstance(statement, _Definition):
            parameters = {node.arg for node in ast.walk(statement) if isinstance(node, ast.arg)}
            yield {statement.name}, read - assigned - parameters
        else:
            yield read | assigned, read | assigned


def _imports(module: ast.Module) -> Iterator[tuple[str, str]]:
    """Yield each imported name with the module that it comes from."""
    for node in ast.walk(module):
        if isinstance(node, ast.Import | ast.ImportFrom):
            for alias in node.names:
                source = getattr(node, "module", None) or alias.name
                yield alias.asname or alias.name.partition(".")[0], source


def _classes(spec: type[Spec]) -> list[type]:
    return [*filter(is_users, spec.__mro__)]


def _modules(spec: type[Spec]) -> Iterator[tuple[str, ast.Module]]:
    for file in dict.fromkeys(place_of(cls).source for cls in _classes(spec)):
        yield file, parsed(file, file_text(file))


def _class_statements(spec: type[Spec], module: ast.Module) -> Iterator[ast.stmt]:
    names = {cls.__name__ for cls in _classes(spec)}
    for node in ast.walk(module):
        if isinstance(node, ast.ClassDef) and node.name in names:
            yield from node.body


def _names_in(trees: Iterable[ast.AST], use: type[ast.expr_context]) -> list[ast.Name]:
    nodes = (node for tree in trees for node in ast.walk(tree))
    return [node for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, use)]
