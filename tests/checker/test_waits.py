"""Waits are added up and written without making a range look shorter than it is."""

import pytest

from quorate.checker.takeovers import takeover_seconds
from quorate.checker.waits import Part, Wait, time_range
from quorate.errors import InputError, Place


@pytest.mark.parametrize(
    ("least", "most", "text"),
    [
        (19, 21, "19 to 21 s"),
        (0, 20, "up to 20 s"),
        (0.02, 0.02, "0.02 s"),
        (3.65, 8.03, "3.6 to 8.1 s"),
        (110, 151, "110 to 151 s"),
        (29990, 30004, "8 h 19 min to 8 h 21 min"),
    ],
)
def test_a_range_is_rounded_outwards(least, most, text):
    assert time_range(least, most) == text


def test_alternatives_cover_every_path():
    quick, slow = Wait((Part("a", 1, 2, ""),)), Wait((Part("a", 3, 4, ""), Part("b", 0, 5, "")))
    either = Wait.either([quick, slow])
    assert (either.least, either.most, either.parts) == (1, 9, slow.parts)
    assert Wait.either([slow, Wait(unknown="unread")]).to_json()["most_seconds"] is None


@pytest.mark.parametrize(
    ("value", "seconds"),
    [
        ("60s", 60),
        ("90 s", 90),
        ("2min", 120),
        ("1 min 30 s", 90),
        ("1 hour 2 minutes 1 second", 3721),
        ("5ms", 0.005),
        ("7", 7),
        (1.5, 1.5),
    ],
)
def test_a_takeover_time_has_several_spellings(value, seconds):
    assert takeover_seconds(value, Place("")) == seconds


@pytest.mark.parametrize("value", [True, -1, float("nan"), float("inf"), "", "1 day", "s", [1]])
def test_anything_else_is_not_a_time(value):
    with pytest.raises(InputError):
        takeover_seconds(value, Place(""))
