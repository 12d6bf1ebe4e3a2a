"""The local variables of a call that is being compiled."""

import ast
from collections.abc import Iterator
from dataclasses import dataclass, field

from quorate.spec.compiler.execution import Root
from quorate.spec.compiler.source import Source
from quorate.spec.compiler.values import Value

UNBOUND = Value()


@dataclass
class Frame:
    """A call of a function. `exits` are the flags that end the present block: that for `return`,
    then those for `break` and `continue`."""

    source: Source
    names: dict[str, Root]
    receiver: Value
    result: Root
    exits: list[Root] = field(default_factory=list)


def assigned_names(node: ast.AST) -> Iterator[str]:
    """Leaves out those that only `+=` and the like assign, and those of comprehensions."""
    match node:
        case ast.Name(name, ast.Store()) | ast.MatchAs(name=str(name)):
            yield name
    for child in ast.iter_child_nodes(node):
        is_own = isinstance(node, ast.AugAssign | ast.comprehension) and child is node.target
        if not is_own:
            yield from assigned_names(child)
