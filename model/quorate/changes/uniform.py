"""Simplifies formulas that treat all members of sets alike.

Everything that depends on a particular member, or on the number of members, is left open. A set
with given members becomes any set; "the number of members is odd" and "the third node is a member"
become any truth value. So satisfiable formulas stay satisfiable. The rest is simplified, so that
most equal sets become the same term.
"""

from collections.abc import Iterator, Sequence
from itertools import count

import z3

from quorate.system.connectives import And
from quorate.system.replacing import replaced
from quorate.system.terms import TermNode, constants
from quorate.system.variables import Formula, Term

_WITHOUT_LOWEST = "without lowest"


def uniform(
    width: int, formulas: Sequence[Formula], sets: Sequence[Term]
) -> tuple[Sequence[Formula], Sequence[Term]]:
    """The simplified `formulas` about sets of `width`, and what `sets` are if they hold. For a set
    without its lowest member, `whole` returns the complete set. Raises `TypeError` for formulas
    that do not treat all members alike."""
    context = formulas[0].ctx
    members = z3.BitVecSort(width, context)
    counted = z3.Function("counted", z3.IntSort(context), members, z3.BoolSort(context))
    pairs = list(_left_open(width, [*formulas, *sets]))
    said = And(*formulas, *(counted(place, term) for place, term in enumerate(sets)))
    # A replaced part may contain other parts, which are replaced in the next round.
    while not (less := replaced(said, pairs)).eq(said):
        said = less
    goal = z3.Goal(ctx=context)
    goal.add(said)
    plain, found = list[Formula](), dict[int, Term]()
    for formula in z3.Then("simplify", "propagate-values", ctx=context)(goal)[0]:
        if formula.decl().eq(counted):
            found[formula.arg(0).as_long()] = formula.arg(1)
        else:
            plain.append(formula)
    # If the formulas contradict each other, nothing else is left.
    nobody = z3.BitVecVal(0, members)
    always = z3.BoolVal(True, context)
    return plain or [always], [found.get(place, nobody) for place in range(len(sets))]


def whole(node: TermNode) -> TermNode | None:
    """The set `m`, for a term that is `m` without its lowest member."""
    if node.head.is_function and node.head.name == _WITHOUT_LOWEST:
        return node.children[0]
    return None


def _left_open(width: int, terms: Sequence[Term]) -> Iterator[tuple[Term, Term]]:
    """The terms that do not treat all members alike, or would not after simplification, and their
    replacements."""
    context = terms[0].ctx
    members = z3.BitVecSort(width, context)
    without_lowest = z3.Function(_WITHOUT_LOWEST, members, members)
    taken, truths, given = constants(*terms), list[Formula](), list[Term]()
    seen, stack = set[TermNode](), [TermNode.of(term) for term in terms]
    while stack:
        node = stack.pop()
        if node in seen:
            continue
        seen.add(node)
        kind, children = node.kind, node.children
        if kind == z3.Z3_OP_XOR or _is_about_one_member(node, width):
            truths.append(node.term)
        elif not children:
            is_set = kind == z3.Z3_OP_BNUM and node.is_bits(width)
            if is_set and 0 < node.number < 2**width - 1:
                given.append(node.term)
        elif node.is_bits(width) and (shortened := _shortened(kind, children)) is not None:
            stack.append(shortened)
            yield node.term, without_lowest(shortened.term)
        else:
            stack.extend(children)
    names = (name for name in map("any {}".format, count()) if name not in taken)
    for truth, name in zip(truths, names, strict=False):
        yield truth, z3.Bool(name, context)
    for term, name in zip(given, names, strict=False):
        yield term, z3.Const(name, members)


def _is_about_one_member(node: TermNode, width: int) -> bool:
    """It compares a bit of a set."""
    return node.kind == z3.Z3_OP_EQ and any(
        side.kind == z3.Z3_OP_EXTRACT and side.is_bits(1) and side.children[0].is_bits(width)
        for side in node.children
    )


def _shortened(kind: int, children: Sequence[TermNode]) -> TermNode | None:
    """The set `m` of `m & (m - 1)`, which is `m` without its lowest member."""
    if kind != z3.Z3_OP_BAND or len(children) != 2:
        return None
    members, less = children
    if less.kind != z3.Z3_OP_BSUB:
        return None
    same, one = less.children
    return members if same == members and one.kind == z3.Z3_OP_BNUM and one.number == 1 else None
