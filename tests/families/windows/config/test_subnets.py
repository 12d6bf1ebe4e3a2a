"""Nodes that have no subnet in common stand in different places."""

import pytest
from hypothesis import given, strategies as st

from quorate.families.windows.config import Node, places_by_subnet


def places(*subnets: str) -> tuple[tuple[str, ...], ...]:
    """Of nodes 1, 2, ..., each with the subnets that are letters of a text."""
    return places_by_subnet([Node(str(n), subnets=(*of,)) for n, of in enumerate(subnets, 1)])


@pytest.mark.parametrize(
    ("subnets", "expected"),
    [
        (("a", "a", "b", "b"), (("1", "2"), ("3", "4"))),
        (("a", "b", "a", "b"), (("1", "3"), ("2", "4"))),
        (("a", "b", "c"), (("1",), ("2",), ("3",))),
        (("a", "b", "ab"), ()),
        (("ah", "ah", "bh"), ()),
        (("a", "b", ""), ()),
        (("a",), ()),
        ((), ()),
    ],
    ids=["two", "in turn", "three", "joined by one", "all share one", "one is open", "one", "none"],
)
def test_subnets_tell_places_apart(subnets, expected):
    assert places(*subnets) == expected


@given(st.lists(st.text("abcde", min_size=1, max_size=3), max_size=6))
def test_no_subnet_is_in_two_places_and_no_place_falls_apart(subnets):
    actual = places(*subnets)
    inside = [set("".join(subnets[int(name) - 1] for name in place)) for place in actual]
    assert sum(map(len, inside)) == len(set().union(*inside))
    for place in actual:
        assert places(*(subnets[int(name) - 1] for name in place)) == ()
