"""The layout and the folding of dependency graphs."""

from itertools import combinations, pairwise

import pytest
from hypothesis import given, settings, strategies as st

from quorate.drawing.dependencies import Arrow, Snapshot, graph, story
from quorate.drawing.figure import Body
from quorate.drawing.panels import Card
from quorate.drawing.shapes import Box, Line, Words

NAMES = [
    "a",
    "b",
    "Log disk",
    "データベースのログディスク",
    "SQL Network Name (FINANCE-PRODUCTION-01)",
]
NAME = st.sampled_from(NAMES)
PROVIDERS = st.lists(NAME, min_size=1, max_size=3, unique=True).map(tuple)
ARROWS = st.lists(st.builds(Arrow, NAME, PROVIDERS, st.sampled_from(["", "missing dependency"])))


def texts(body: Body) -> dict[str, str]:
    shapes = (shape for shape in body.block.shapes if isinstance(shape, Words))
    return {shape.key: " ".join(shape.lines).replace("\xa0", " ") for shape in shapes}


def overlap(a: Box | Words, b: Box | Words) -> bool:
    across = a.x + 0.1 < b.x + b.width and b.x + 0.1 < a.x + a.width
    return across and a.y + 0.1 < b.y + b.height and b.y + 0.1 < a.y + a.height


@pytest.mark.slow
@given(ARROWS)
@settings(max_examples=60, deadline=None)
def test_nothing_crosses_a_card_or_a_label(arrows: list[Arrow]) -> None:
    shapes = graph(arrows, {name: Card(name) for name in NAMES}).block.shapes
    boxes = [s for s in shapes if not isinstance(s, Line) and s.key.endswith(" box")]
    assert len(boxes) == len(NAMES) + len({(arrow.user, arrow.providers) for arrow in arrows})
    assert not any(overlap(a, b) for a, b in combinations(boxes, 2))
    for line in (shape for shape in shapes if isinstance(shape, Line)):
        for (x1, y1), (x2, y2) in pairwise(line.points):
            dots = (Box("", x1 + (x2 - x1) * n / 8, y1 + (y2 - y1) * n / 8, 0, 0) for n in range(9))
            assert not any(overlap(dot, box) for dot in dots for box in boxes)


def long_story() -> Body:
    """Of 100 resources, r0 depends on 88. In each of 30 steps, another one fails."""
    arrows = [Arrow("r0", (f"r{n}",)) for n in range(1, 89)]
    trace = []
    for step in range(31):
        cards = {
            f"r{n}": Card(f"r{n}", ("failed" if 0 < n <= step else "online",)) for n in range(100)
        }
        trace.append(Snapshot(f"r{step} fails", "N1", cards, is_trigger=True))
    return story([*arrows, Arrow("r0", ("r99",), "missing", is_missing=True)], trace)


def test_folded_resources_and_steps_are_counted() -> None:
    body = long_story()
    assert {
        "87 others",
        "29 failed 58 online",
        "10 more resources not shown",
        "2\N{EN DASH}27. r27 fails, after 25 other steps",
    } <= {*texts(body).values()}
    assert len(body.states) == 31
    assert body.block.height < body.block.width < 1200


def test_cards_keep_their_position() -> None:
    boxes = {shape.key: shape for shape in long_story().block.shapes if isinstance(shape, Box)}
    pairs = [(boxes[f"{n} card r99 box"], boxes[f"{n} frame"]) for n in range(6)]
    assert len({(round(card.x - frame.x), round(card.y - frame.y)) for card, frame in pairs}) == 1


def test_a_long_cycle_is_folded_along_its_arrows() -> None:
    arrows = [Arrow(f"r{n}", (f"r{(n + 7) % 100}",), "depends on") for n in range(100)]
    body = story(arrows, [Snapshot("", "N1", {a.user: Card(a.user) for a in arrows})])
    names = [text for key, text in texts(body).items() if key.endswith(" name")]
    assert names == ["r0", "r7", "r14", "r21", "96 others"]
    assert [*texts(body).values()].count("depends on") == 5


def test_only_resources_that_are_alike_share_a_card() -> None:
    arrows = [Arrow("r0", (f"r{n}",), "missing" if n == 50 else "") for n in range(1, 99)]
    body = graph(arrows, {f"r{n}": Card(f"r{n}") for n in range(100)})
    names = [text for key, text in texts(body).items() if key.endswith(" name")]
    assert names == ["r0", "r1 and 96 others", "r50", "r99"]
