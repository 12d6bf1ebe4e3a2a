"""PNG diagrams, on a machine without fonts."""

import struct
from pathlib import Path

import pytest
from resvg_py import svg_to_bytes

from quorate.drawing import png
from quorate.drawing.dot import dot_source
from quorate.drawing.figure import text_block
from quorate.drawing.layout import LayoutError, svg


@pytest.fixture(autouse=True)
def _without_system_fonts(monkeypatch):
    def convert(source, **options):
        return svg_to_bytes(source, **options | {"skip_system_fonts": True})

    monkeypatch.setattr(png, "svg_to_bytes", convert)


def drawn(text, **style):
    return png.png(svg(dot_source("title", text_block("text", text, 200, 14, **style))))


def sheet(width, height, content=""):
    size = f'width="{width}pt" height="{height}pt"'
    return png.png(f'<svg xmlns="http://www.w3.org/2000/svg" {size}>{content}</svg>')


@pytest.mark.slow
def test_text_is_drawn():
    pictures = [*map(drawn, ("East", "West", "Köln", "Київ", "Ρόδο", "←“\xa0”"))]
    assert len({*pictures, drawn("East", bold=True)}) == 7


@pytest.mark.parametrize("family", ["Times,serif", "Courier,monospace", "Unknown"])
def test_text_in_another_font_is_not_dropped(family):
    assert sheet(40, 40, f'<text y="20" font-family="{family}">A</text>') != sheet(40, 40)


def test_characters_that_no_font_has_are_named():
    with pytest.raises(LayoutError, match="no installed font has the characters 東, 京;"):
        drawn("Köln 東京")


def test_the_size_is_bounded(monkeypatch):
    monkeypatch.setattr(png, "MOST_PIXELS", 1_000_000)
    sizes = {(100, 50): (300, 150), (500, 500): (1000, 1000), (10, 8000): (20, 16_000)}
    assert {size: struct.unpack(">II", sheet(*size)[16:24]) for size in sizes} == sizes
    with pytest.raises(LayoutError, match="too large"):
        sheet(2000, 2000)


def test_the_symbols_of_the_gallery_need_no_system_font():
    gallery = (Path(__file__).parents[2] / "diagrams").glob("*.svg")
    symbols = {c for path in gallery for c in path.read_text("utf-8") if not c.isascii()}
    assert drawn("A" + "".join(symbols)).startswith(b"\x89PNG")
