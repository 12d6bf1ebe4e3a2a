"""The laws of pictures, checked on every picture of the gallery and on example runs."""

import re
import runpy
from pathlib import Path

import pytest

from quorate.drawing.layout import svg
from quorate.report.files.gallery import MOST
from tests.families.windows.runs import drawn, names, recorded, stored
from tests.laws import broken_by, description, not_accessible
from tests.pictured import lines_of
from tests.sweeping import one_in

GALLERY = Path(__file__).parents[3] / "diagrams"
WIDEST = 1400
"""The text of a wider diagram would be too small on a slide."""


@pytest.mark.slow
@pytest.mark.parametrize("name", one_in(4, names()))
def test_gallery_pictures_follow_the_rules_for_text_and_style(name: str) -> None:
    block = drawn(recorded(name)).block
    assert broken_by(block) == []
    assert block.width <= WIDEST


@pytest.mark.slow
@pytest.mark.parametrize("name", one_in(8, names()))
def test_screen_readers_get_the_title_and_the_cause(name: str) -> None:
    explanation = recorded(name)
    picture = svg(explanation.picture(), embedded=True)
    assert not_accessible(picture) == []
    described = description(picture)
    block = drawn(explanation).block
    for key in {"title", "why"} & {getattr(shape, "key", "") for shape in block.shapes}:
        assert _text(block, key) in described.replace("\xa0", " ")


@pytest.mark.parametrize("name", one_in(4, names()))
def test_the_title_is_short_and_a_broken_rule_is_named(name: str) -> None:
    explanation = recorded(name)
    shown = drawn(explanation)
    first = next(s for s in shown.block.shapes if getattr(s, "key", "") == "title")
    assert len(first.lines) <= 2
    assert "Property:" not in shown.source()
    if mutant := explanation.context.mutant:
        assert _text(shown.block, "mutant") == f"Model broken on purpose: {mutant}."


def _text(block, key):
    words = next(s for s in block.shapes if getattr(s, "key", "") == key)
    return " ".join(words.lines).replace("\xa0", " ")


def test_the_gallery_lists_each_picture_once_within_its_limit() -> None:
    page = (GALLERY / "README.md").read_text(encoding="utf-8")
    pictures = re.findall(r"!\[(?:\\.|[^\]])*\]\(([a-z0-9-]+)\.svg\)", page)
    assert set(pictures) <= {*stored(), *runpy.run_path(str(GALLERY / "draw.py"))["DIAGRAMS"]}
    assert len(pictures) == len(set(pictures))
    assert MOST / 2 < len(names()) <= sum("spec" not in data for data in stored().values()) <= MOST
    assert {path.stem for path in GALLERY.glob("*.svg")} == set(pictures)


@pytest.mark.parametrize("path", sorted(GALLERY.glob("*.svg")), ids=lambda path: path.stem)
def test_the_pictures_that_are_kept_are_accessible(path: Path) -> None:
    picture = path.read_text(encoding="utf-8")
    assert not_accessible(picture) == []
    assert lines_of(picture)


def test_a_mutant_that_shrinks_the_total_names_the_voters_left_out_and_calls_nobody_down(golden):
    explanation = recorded("tie-is-broken--two-sites-of-2012-r2--votes-of-the-living")
    assert explanation.end.up == set(explanation.cluster.node_names)
    block = drawn(explanation).block
    golden(_text(block, "why"))
    assert "down" not in drawn(explanation).description


def test_a_node_with_an_outdated_configuration_is_not_said_to_store_the_newest(golden):
    explanation = recorded("changes-are-given--sql-pair--forms-as-newest")
    golden(drawn(explanation).description)
    assert "newest configuration is stored" not in drawn(explanation).description


@pytest.mark.parametrize(
    ("name", "label", "count"),
    [
        ("can-fail-back-of-files--mistakes", "cannot run the role", 1),
        ("data-in-reach-of-archive--stretched-storage", "site has no copy", 2),
        ("one-owner-of-bookings--booking-system", "active twice", 2),
    ],
)
def test_the_nodes_at_fault_are_labelled(name, label, count):
    texts = [" ".join(getattr(shape, "lines", ())) for shape in drawn(recorded(name)).block.shapes]
    assert sum(text.startswith(label) for text in texts) == count
