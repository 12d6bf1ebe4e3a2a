"""The drawing process gives the same pictures and errors as drawing without it, and does not stay
behind."""

import multiprocessing

import pytest

from quorate.drawing.layout import LayoutError, svg
from quorate.report.files import renderer as drawer
from quorate.report.files.renderer import renderer as opened

SOURCE = "digraph { a -> b }"


@pytest.fixture(autouse=True)
def nothing_installed(monkeypatch):
    monkeypatch.setattr(drawer, "installed", lambda: None)


@pytest.mark.slow
def test_it_draws_what_is_drawn_without_it():
    with opened(wanted=True) as render:
        assert multiprocessing.active_children()
        assert render(SOURCE) == svg(SOURCE, embedded=True)
        assert render("graph { c }") == svg("graph { c }", embedded=True)
    assert not multiprocessing.active_children()


def test_it_objects_to_what_cannot_be_drawn_and_draws_on():
    with opened(wanted=True) as render:
        with pytest.raises(LayoutError, match="produced no diagram"):
            render("digraph {")
        assert "<svg" in render(SOURCE)


def test_the_end_of_the_drawing_process_is_reported():
    with opened(wanted=True) as render:
        (process,) = multiprocessing.active_children()
        process.kill()
        process.join()
        with pytest.raises(LayoutError, match="the diagram renderer exited"):
            render(SOURCE)


def test_nothing_gets_ready_that_is_not_wanted():
    with opened(wanted=False) as render:
        assert not multiprocessing.active_children()
        assert "<svg" in render(SOURCE)


def test_an_installed_dot_needs_no_process(monkeypatch):
    monkeypatch.setattr(drawer, "installed", lambda: "/usr/bin/dot")
    with opened(wanted=True) as render:
        assert not multiprocessing.active_children()
        assert render is svg
