"""Finds values that formulas give to variables directly."""

from collections.abc import Iterable, Mapping

import z3

from quorate.system.terms import TermNode
from quorate.system.variables import Formula, Value


def given_values(conjunction: Iterable[Formula]) -> Mapping[str, Value]:
    """The constants that a part of the conjunction says to be a number, or to be true or false, by
    name. Others may have one value only as well: nothing is worked out."""
    found: dict[str, Value] = {}
    for formula in conjunction:
        node = TermNode.of(formula)
        negated = node.kind == z3.Z3_OP_NOT
        said = node.children[0] if negated else node
        if said.head.is_constant:
            found[said.head.name] = not negated
        elif not negated and said.kind == z3.Z3_OP_EQ:
            # z3 may swap the sides of an equation.
            for side, value in (said.children, said.children[::-1]):
                if side.head.is_constant:
                    number = TermNode.of(z3.simplify(value.term)) if value.children else value
                    if number.kind == z3.Z3_OP_BNUM:
                        found[side.head.name] = number.number
    return found
