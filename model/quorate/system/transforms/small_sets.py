"""Replaces formulas about large sets by formulas about a few of their members.

The rules of the models treat all nodes alike: this set is a subset of that one, these two have a
common member. Whether that is possible depends on a few nodes, such as one for each two sets that
differ. A solver that sees only these need not search for them, or repeat its reasoning for all
others.

Why this is sound: take values that satisfy the formulas, and select members. If the formulas name
the lowest member of a set, select it; these members are special. For each comparison of two
different sets that do not already differ in a special member, select an ordinary member in which
they differ. For every other comparison, select any ordinary member. Now restrict each set to the
selected members, each at a place of its own. Equal sets are still equal, and different sets still
differ, at a special place or at that of their comparison. So everything that was true is still
true, and what is impossible for the few members is impossible for all.

Leaving something out keeps this argument valid. If the formulas gain nothing from a difference
between two sets, no member is selected for it. If they gain nothing from two sets being equal, the
consequences are not stated. The converse is false: more ordinary members may be selected than
exist, and some facts are dropped (see `uniform`).
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import reduce
from itertools import count
from operator import and_, or_

import z3

from quorate.errors import UnsupportedTermError
from quorate.system.connectives import And, If, Not, Or, replaced
from quorate.system.terms import TermNode, constants
from quorate.system.variables import Formula, Term

_WITHOUT_LOWEST = "without lowest"


def uniform(
    width: int, formulas: Sequence[Formula], sets: Sequence[Term]
) -> tuple[Sequence[Formula], Sequence[Term]]:
    """The simplified `formulas` about sets of `width`, and what `sets` are if they hold. For a set
    without its lowest member, `whole` returns the complete set. Raises `UnsupportedTermError` for
    formulas that do not treat all members alike.

    Everything that depends on a particular member, or on the number of members, is left open. A set
    with given members becomes any set; "the number of members is odd" and "the third node is a
    member" become any truth value. So satisfiable formulas stay satisfiable. The rest is
    simplified, so that most equal sets become the same term.
    """
    context = formulas[0].ctx
    members = z3.BitVecSort(width, context)
    counted = z3.Function("counted", z3.IntSort(context), members, z3.BoolSort(context))
    pairs = list(_left_open(width, [*formulas, *sets]))
    conjunction = And(*formulas, *(counted(place, term) for place, term in enumerate(sets)))
    # A replaced part may contain other parts, which are replaced in the next round.
    while not (less := replaced(conjunction, pairs)).eq(conjunction):
        conjunction = less
    goal = z3.Goal(ctx=context)
    goal.add(conjunction)
    plain, simplified_sets = list[Formula](), dict[int, Term]()
    for formula in z3.Then("simplify", "propagate-values", ctx=context)(goal)[0]:
        if formula.decl().eq(counted):
            simplified_sets[formula.arg(0).as_long()] = formula.arg(1)
        else:
            plain.append(formula)
    # If the formulas contradict each other, nothing else is left.
    nobody = z3.BitVecVal(0, members)
    always = z3.BoolVal(True, context)
    return plain or [always], [simplified_sets.get(place, nobody) for place in range(len(sets))]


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
    """Whether the term compares a bit of a set."""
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
    same, subtrahend = less.children
    return (
        members
        if same == members and subtrahend.kind == z3.Z3_OP_BNUM and subtrahend.number == 1
        else None
    )


@dataclass
class _Usage:
    """What `formulas` say about sets of `width`, and how `sets` are built. Raises
    `UnsupportedTermError` for formulas that do not treat all members alike."""

    width: int
    formulas: Sequence[TermNode]
    sets: Sequence[TermNode]
    same: list[TermNode] = field(default_factory=list)
    """Comparisons of sets that may have to be equal."""
    apart: list[TermNode] = field(default_factory=list)
    """Comparisons of sets that may have to differ."""
    shortened: dict[TermNode, TermNode] = field(default_factory=dict)
    """Sets without their lowest member, with the complete sets."""
    conditions: dict[TermNode, None] = field(default_factory=dict)
    """Conditions that choose between sets."""

    def __post_init__(self) -> None:
        seen = set[tuple[TermNode, bool]]()
        stack = [(node, True) for node in (*self.formulas, *self.sets)]
        while stack:
            part = stack.pop()
            if part not in seen:
                seen.add(part)
                stack.extend(self._read(*part))

    def _read(self, node: TermNode, holds: bool) -> Iterable[tuple[TermNode, bool]]:
        """The parts to read next, and whether each may have to hold or to fail so that `node`, if
        it is a formula, has the value that it may need."""
        kind, children = node.kind, node.children
        match kind:
            case z3.Z3_OP_AND | z3.Z3_OP_OR:
                return [(child, holds) for child in children]
            case z3.Z3_OP_NOT:
                return [(children[0], not holds)]
            case z3.Z3_OP_EQ if children[0].is_bits(self.width):
                (self.same if holds else self.apart).append(node)
                return [(child, True) for child in children]
            case z3.Z3_OP_ITE | z3.Z3_OP_EQ:
                if node.is_bits(self.width):
                    self.conditions[children[0]] = None
                return [(child, either) for child in children for either in (True, False)]
        if node.is_bits(self.width):
            shortened = whole(node)
            if shortened is not None:
                self.shortened[node] = shortened
        elif any(child.is_bits(self.width) for child in children):
            raise UnsupportedTermError(f"{node.head.name!r} is not said of all members alike")
        return [(child, True) for child in children]


class AmongFew:
    """What `formulas` say about a few members of their sets of `width`, and the restriction of each
    of `sets` to these members. `spare` are additional places for ordinary members, which the caller
    may select. Raises `UnsupportedTermError` for formulas that do not treat all members alike, and
    if no ordinary member is left."""

    def __init__(
        self, width: int, formulas: Sequence[Formula], sets: Sequence[Term], spare: int
    ) -> None:
        if not all(TermNode.of(term).is_bits(width) for term in sets):
            raise UnsupportedTermError("a set is of others")
        formulas, sets = uniform(width, formulas, sets)
        nodes = [TermNode.of(term) for term in sets]
        usage = _Usage(width, [*map(TermNode.of, formulas)], nodes)
        if len(usage.shortened) >= width:
            raise UnsupportedTermError("all members may be special")
        self._usage, self._context = usage, formulas[0].ctx
        self._special = max(1, len(usage.shortened))
        chosen = self._special + len(usage.apart)
        self.spare = range(chosen, chosen + spare)
        self._size = chosen + spare
        taken = constants(*formulas, *sets)
        self._names = (name for name in map("few {}".format, count()) if name not in taken)
        self._restricted = dict[TermNode, Term]()
        self._constants = list[Term]()
        self._lowest = {node: self._constant(self._special) for node in usage.shortened}
        self._differ = {node: self._truth() for node in (*usage.same, *usage.apart)}
        abstracted = self._of_truths([*formulas, *(node.term for node in usage.conditions)])
        self._conditions = dict(zip(usage.conditions, abstracted[len(formulas) :], strict=True))
        self.sets = [self._set(node) for node in nodes]
        self.formulas = [*abstracted[: len(formulas)], *self._compared(), *self._special_members()]

    def differ(self, left: Term, right: Term, place: int) -> Formula:
        """The sets differ in a special member, or in the one at this place, which may not be
        selected for anything else."""
        apart = left ^ right
        return Or(self._among_special(apart) != 0, _has(apart, place))

    def _of_truths(self, formulas: Sequence[Formula]) -> Sequence[Formula]:
        """The formulas with a Boolean instead of everything that they say about sets."""
        pairs = [(node.term, Not(differ)) for node, differ in self._differ.items()]
        return list(replaced(And(*formulas), pairs).children())

    def _compared(self) -> Iterator[Formula]:
        """Formulas saying that two sets are equal, or differ in the selected member. Only the cases
        that matter are stated."""
        for node in self._usage.same:
            left, right = map(self._set, node.children)
            yield Or(self._differ[node], left == right)
        for place, node in enumerate(self._usage.apart, self._special):
            left, right = map(self._set, node.children)
            yield Or(Not(self._differ[node]), self.differ(left, right, place))

    def _special_members(self) -> Iterator[Formula]:
        """The lowest member of a set is in it, at its own place. It is also at another special
        place if both are the same member, which is then in the same sets."""
        wholes = [self._set(members) for members in self._usage.shortened.values()]
        sets = [*map(self._among_special, self._constants), *self._lowest.values()]
        for place, (lowest, members) in enumerate(zip(self._lowest.values(), wholes, strict=True)):
            yield lowest & ~self._among_special(members) == 0
            yield Or(members == 0, _has(lowest, place))
            for some in sets:
                yield lowest & If(_has(some, place), ~some, some) == 0

    def _set(self, node: TermNode) -> Term:
        if node not in self._restricted:
            self._restricted[node] = self._translated(node)
        return self._restricted[node]

    def _translated(self, node: TermNode) -> Term:
        if node in self._lowest:
            lowest = z3.ZeroExt(self._size - self._special, self._lowest[node])
            return self._set(self._usage.shortened[node]) & ~lowest
        kind, children = node.kind, node.children
        match kind:
            case z3.Z3_OP_BNOT:
                return ~self._set(children[0])
            case z3.Z3_OP_BAND:
                return reduce(and_, map(self._set, children))
            case z3.Z3_OP_BOR:
                return reduce(or_, map(self._set, children))
            case z3.Z3_OP_ITE:
                condition, *branches = children
                return If(self._conditions[condition], *map(self._set, branches))
            case z3.Z3_OP_BNUM if node.number in (0, (1 << self._usage.width) - 1):
                return z3.BitVecVal(-(node.number & 1), self._size, self._context)
            case z3.Z3_OP_UNINTERPRETED if not children:
                members = self._constant(self._size)
                self._constants.append(members)
                return members
        raise UnsupportedTermError(f"{node.head.name!r} is not said of all members alike")

    def _truth(self) -> Formula:
        return z3.Bool(next(self._names), self._context)

    def _constant(self, size: int) -> Term:
        return z3.BitVec(next(self._names), size, self._context)

    def _among_special(self, members: Term) -> Term:
        return z3.Extract(self._special - 1, 0, members)


def _has(members: Term, place: int) -> Formula:
    return z3.Extract(place, place, members) == 1
