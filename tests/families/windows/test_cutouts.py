"""The part of a picture that shows each moment of a run."""

import re

import pytest

from quorate.drawing.dot import EDGE, Area
from quorate.drawing.layout import svg
from quorate.drawing.shapes import Words
from quorate.families.windows.review.builder import GroupsExplanation, step_details
from tests.families.windows.runs import drawn, names, recorded
from tests.sweeping import one_in


def is_within(words: Words, place: Area, size: tuple[float, float]) -> bool:
    left, top = (words.x + EDGE) / size[0], (words.y + EDGE) / size[1]
    return (
        place.left <= left <= place.left + place.width
        and place.top <= top <= place.top + place.height
    )


IN_STEPS = [name for name in names() if not name.startswith("acyclic-")]
"""A circle of dependencies exists before any step, so its picture has no moments."""


@pytest.mark.slow
@pytest.mark.parametrize("name", one_in(12, IN_STEPS))
def test_each_moment_is_shown_where_its_caption_stands(name: str) -> None:
    """The part for a moment contains its number and no other."""
    explanation = recorded(name)
    details = step_details(explanation)
    if isinstance(explanation, GroupsExplanation) and not explanation.steps:
        assert not details  # A mistake in the configuration needs no step, so it has no moments.
        return
    assert len(details) == len(explanation.outline().steps) == len(explanation.data()["steps"])
    size = re.search(r'viewBox="0.00 0.00 ([\d.]+) ([\d.]+)"', svg(explanation.picture()))
    assert size is not None
    wide, high = map(float, size.groups())
    texts = [shape for shape in drawn(explanation).block.shapes if isinstance(shape, Words)]
    # A row has its number beside its caption, and a panel's caption begins with its number.
    numbers = [words for words in texts if re.fullmatch(r"number \d+", words.key)]
    numbers = numbers or [words for words in texts if re.fullmatch(r"caption \d+", words.key)]
    for step, moment in enumerate(details):
        assert moment.cutout is not None
        assert 0 <= moment.cutout.view.top < moment.cutout.view.top + moment.cutout.view.height <= 1
        [words] = [n for n in numbers if is_within(n, moment.cutout.now, (wide, high))]
        line = words.lines[0].partition(".")[0].partition(":")[0]
        first, *last = (int(number) for number in re.findall(r"\d+", line) or ["0"])
        if step == 0:
            assert words is numbers[0]  # The start may share the panel of the first step.
        else:
            assert first <= step <= (last or [first])[-1]
