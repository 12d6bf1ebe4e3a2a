"""Replaces numbers that depend on a condition by constants, so that a solver does not look inside.

A sum over Booleans is a sum of such numbers, 1 or 0. A solver that looks inside them tries
exponentially many combinations, although the known facts about each number would settle the
question with one line of arithmetic. With constants there is nothing to try. If no numbers at all
satisfy a formula, then the real ones do not either.
"""

from itertools import count

import z3

from quorate.system.connectives import And
from quorate.system.replacing import replaced
from quorate.system.terms import TermNode, constants
from quorate.system.variables import Formula


def opaque(*formulas: Formula) -> tuple[Formula, ...]:
    """`formulas` with a new whole number instead of each choice between numbers. The same choice
    gets the same number in all of them. There must be at least one formula."""
    choices, seen = list[TermNode](), set[TermNode]()
    stack = [TermNode.of(formula) for formula in reversed(formulas)]
    while stack:
        node = stack.pop()
        if node in seen or not node.has_numbers:
            continue
        seen.add(node)
        if node.kind == z3.Z3_OP_ITE and node.head.is_integer:
            choices.append(node)
        else:
            stack.extend(reversed(node.children))
    taken = constants(*formulas)
    names = (name for name in (f"number {place}" for place in count(1)) if name not in taken)
    pairs = ((choice.term, z3.Int(name)) for choice, name in zip(choices, names, strict=False))
    return tuple(replaced(And(*formulas), pairs).children())
