"""A set of states as one formula, a decision diagram.

The variables are looked at one after the other, and what may follow in the same way is said once. A
solver sees through a step from some thousand states in tenths of a second so, and takes minutes
where each state is listed by itself.
"""

from collections.abc import Collection, Sequence

import z3

from quorate.system import Formula, Value, Variable
from quorate.system.connectives import And, Or


def diagram(variables: Sequence[Variable], states: Collection[tuple[Value, ...]]) -> Formula:
    """The `variables` have the values of one of `states`, which use the same order."""
    # Variables with few values come first, because then most of the rest can be shared.
    order = sorted(range(len(variables)), key=lambda at: len({state[at] for state in states}))
    rows = frozenset(tuple(state[place] for place in order) for state in states)
    return _followed([variables[place] for place in order], rows, {})


def _followed(
    variables: Sequence[Variable],
    rows: frozenset[tuple[Value, ...]],
    known: dict[frozenset[tuple[Value, ...]], Formula],
) -> Formula:
    """The variables have the values of one of the `rows`. `known` has formulas for other sets of
    rows; the length of a row says for how many variables it is."""
    if not variables:
        return z3.BoolVal(bool(rows))
    if rows not in known:
        first, *others = variables
        following: dict[Value, set[tuple[Value, ...]]] = {}
        for value, *rest in sorted(rows):
            following.setdefault(value, set()).add(tuple(rest))
        alike: dict[frozenset[tuple[Value, ...]], list[Value]] = {}
        for value, left in following.items():
            alike.setdefault(frozenset(left), []).append(value)
        known[rows] = Or(
            *(
                And(
                    Or(*(first.term == first.sort.literal(value) for value in values)),
                    _followed(others, left, known),
                )
                for left, values in alike.items()
            )
        )
    return known[rows]
