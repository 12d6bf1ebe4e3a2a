"""Finds the places where a spec would still use the default of a constant that is solved for."""

import ast
import re
from collections.abc import Collection, Iterable, Iterator

from quorate.errors import InputError, Place
from quorate.spec.instance import place_of
from quorate.spec.language import Spec
from quorate.spec.reading import file_text, is_users, parsed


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


def has_independent_defaults(spec: type[Spec], names: Collection[str]) -> bool:
    """Whether editing the defaults of these constants certainly changes nothing else.

    The proof frees only the constants, as `--const` sets them. Editing `BEAT` in `ttl = 3 * BEAT`
    would change more, and so would editing `ttl` if any code gets it from the class.
    """
    trees = [tree for _, tree in _modules(spec)]
    # A metaclass and __init_subclass__ get the class without naming it.
    has_hook = any(is_users(type(c)) or "__init_subclass__" in vars(c) for c in _classes(spec))
    if len(trees) != 1 or has_hook:
        return False
    [tree] = trees
    definitions = [node for node in ast.walk(tree) if isinstance(node, ast.ClassDef)]
    related = {cls.__name__ for cls in _classes(spec)}
    for definition in sorted(definitions, key=lambda definition: definition.lineno):
        if any(base.id in related for base in _names_in(definition.bases, ast.Load)):
            related.add(definition.name)
    bases = {base for definition in definitions for base in definition.bases}
    reads = {read.id for read in _names_in([tree], ast.Load) if read not in bases}
    decorated = {definition.name for definition in definitions if definition.decorator_list}
    if related & (reads | decorated):
        return False
    return not any(_computes(statement, names) for statement in _class_statements(spec, tree))


def _computes(statement: ast.stmt, names: Collection[str]) -> bool:
    """Whether a statement of a class assigns one of the `names`, and involves another name."""
    if isinstance(statement, ast.FunctionDef):
        return False
    evaluated = statement.value if isinstance(statement, ast.AnnAssign) else statement
    assigned = {target.id for target in _names_in([statement], ast.Store)}
    reads = {read.id for read in _names_in([evaluated] if evaluated else [], ast.Load)}
    return bool(assigned.intersection(names)) and len(assigned | reads) > 1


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
