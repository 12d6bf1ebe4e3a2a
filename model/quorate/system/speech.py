"""Checks which constants terms read, and whether they use only supported operators.

Two constants with the same name but different sorts are different to a solver, though they look the
same to a reader. So constants are compared by identity, not only by name.
"""

from collections.abc import Iterable

from quorate.system.definitions import Definition
from quorate.system.terms import identity, symbols
from quorate.system.variables import Term, Variable


def strange_constants(
    terms: Iterable[Term], variables: Iterable[Variable], definitions: Iterable[Definition]
) -> frozenset[str]:
    """The names of constants in `terms` that are not among `variables`. Raises `TypeError` for what
    the language does not have: an operator, a quantifier, a function that is not defined."""
    spoken = symbols(*terms)
    defined = {identity(definition.symbol) for definition in definitions}
    foreign = [x.name for x in spoken if not x.is_constant and x.identity not in defined]
    if foreign:
        raise TypeError(f"the language does not have {min(foreign)!r}")
    constants = {head for head in spoken if head.is_constant}
    if any(head.is_nameless for head in constants):
        raise TypeError("the language does not have constants without a name")
    names = {head.name for head in constants}
    known = symbols(*[variable.term for variable in variables if variable.name in names])
    return frozenset(head.name for head in constants - known)
