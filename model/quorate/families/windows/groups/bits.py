"""Sets that are put together of single bits."""

from collections.abc import Sequence

import z3

from quorate.system import Bits, Boolean, Formula, Term, Theorem, Variable
from quorate.system.connectives import And, If, concatenated
from quorate.system.counting.sets import Members, has, subset
from quorate.system.counting.unary import one_mark_more


def gathered(conditions: Sequence[Formula]) -> Members:
    """The set whose members are those of the conditions that hold, the first being the lowest."""
    inside, outside = z3.BitVecVal(1, 1), z3.BitVecVal(0, 1)
    return joined([If(holds, inside, outside) for holds in conditions])


def bit(members: Members, place: int) -> Term:
    """One bit of a set, as a set of its own."""
    return z3.Extract(place, place, members)


def in_marks(members: Members) -> Term:
    """How many members a set has, as a counter in marks that has room for all."""
    return _running_counts(members)[-1]


def _running_counts(members: Members) -> Sequence[Term]:
    """The counter before each member is counted, and at the end."""
    counts = [z3.BitVecVal(0, members.size())]
    for place in range(members.size()):
        counts.append(_counted_if(has(members, place), counts[-1]))
    return counts


def _counted_if(condition: Formula, marks: Term) -> Term:
    return If(condition, one_mark_more(marks), marks)


def subsets_have_fewer_marks(sort: Bits) -> Theorem:
    """The theorem that `in_marks` is monotonic and leaves no gaps, by induction over members."""

    def ordered(fewer: Term, more: Term) -> Formula:
        gapless = (subset(marks, one_mark_more(marks)) for marks in (fewer, more))
        return And(subset(fewer, more), *gapless)

    sets = Variable("part", sort), Variable("whole", sort)
    flags = Variable("in_part", Boolean()), Variable("in_whole", Boolean())
    part, whole, in_part, in_whole = (variable.term for variable in (*sets, *flags))
    before = And(ordered(part, whole), z3.Implies(in_part, in_whole))
    after = ordered(_counted_if(in_part, part), _counted_if(in_whole, whole))
    step = Theorem("counting keeps marks in order", (*sets, *flags), z3.Implies(before, after))
    *earlier, totals = zip(_running_counts(part), _running_counts(whole), strict=True)
    hints = tuple(step(*counts, has(part, n), has(whole, n)) for n, counts in enumerate(earlier))
    statement = z3.Implies(subset(part, whole), ordered(*totals))
    return Theorem("a subset has no more marks", sets, statement, hints)


def joined(lowest_first: Sequence[Term]) -> Members:
    """One set of several, the first having the lowest bits."""
    if len(lowest_first) == 1:
        return lowest_first[0]
    # z3 joins two at a time, and a chain of them would have a term of every width.
    half = len(lowest_first) // 2
    return concatenated(joined(lowest_first[half:]), joined(lowest_first[:half]))


def without_lowest(number: int, members: Members) -> Members:
    """The set without this many of its lowest members."""
    for _ in range(number):
        members = members & (members - 1)
    return members
