"""Pictures of dependencies."""

import re
from dataclasses import replace
from xml.etree import ElementTree

import pytest
from hypothesis import given, settings, strategies as st

from quorate.drawing.layout import svg
from quorate.drawing.shapes import WRONG
from quorate.families.windows.config import (
    Cluster,
    CycleError,
    Dependency,
    Group,
    Node,
    NodeMajority,
    Resource,
    WindowsVersion,
)
from quorate.families.windows.groups.picture.dependency_graph import dependency_graph
from tests.families.windows.groups.example_runs import EXCHANGE, UGLY, resource
from tests.pictured import MARKUP, SVG, lines_of

LOOP = Group(
    "loop",
    (
        resource("a", "service", "[b]"),
        resource("b", "service", "[c] or [x]"),
        resource("c", "service", "[a]"),
        resource("x", "disk"),
    ),
)


def edges(source: str, colour: str = "") -> set[str]:
    """Each dependency that is drawn in this colour, as in "b: c x"."""
    lines = "\n".join(line for line in source.splitlines() if colour in line)
    return {
        f"{user}: " + " ".join(re.findall(rf'{label} -- "0 card (\w+) box"', lines))
        for user, label in re.findall(r'"0 card (\w+) box" -- (".*?")', lines)
    }


def test_alternatives_share_one_label() -> None:
    source = dependency_graph(LOOP)
    assert edges(source) == {"a: b", "b: c x", "c: a"}
    assert source.count("(any one)") == 1
    assert not edges(source, WRONG)


def test_the_circle_of_a_refused_cluster_is_heavy() -> None:
    with pytest.raises(CycleError) as refused:
        Cluster(
            "c", (Node("n"),), NodeMajority(), groups=(LOOP,), version=WindowsVersion.WINDOWS_2008
        )
    found = dependency_graph(refused.value.group, circle=refused.value.cycle)
    assert edges(found, WRONG) == {"a: b", "b: c", "c: a"}


def places(group: Group) -> dict[str, float]:
    """The vertical position of each line of text."""
    root = ElementTree.fromstring(svg(dependency_graph(group), embedded=True))
    return {text.text or "": float(text.attrib["y"]) for text in root.iter(f"{SVG}text")}


@pytest.mark.slow
def test_providers_are_drawn_below_dependents() -> None:
    down = places(EXCHANGE)
    assert down["Search"] < down["Information store"] < down["System attendant"] < down["MAIL01"]
    assert down["Bonn IP"] > down["MAIL01"]


def test_kinds_are_written_as_windows_does() -> None:
    shown = lines_of(svg(dependency_graph(EXCHANGE), embedded=True))
    assert {"MAIL01", "network name", "IP address", "disk"} <= set(shown)


def test_marked_resources_say_so() -> None:
    plain, marked = (
        dependency_graph(EXCHANGE),
        dependency_graph(EXCHANGE, marked=frozenset({"Search"})),
    )
    assert "can lose data" not in plain
    assert marked.count("can lose data") == 1


def in_boxes(group: Group) -> list[str]:
    """The lines of all cards."""
    root = ElementTree.fromstring(svg(dependency_graph(group), embedded=True))
    nodes = (g for g in root.iter(f"{SVG}g") if g.get("class") == "node")
    lines = (text for node in nodes for text in node.iter(f"{SVG}text"))
    centred = (line for line in lines if line.get("text-anchor") == "middle")
    return [(line.text or "").replace("\xa0", " ") for line in centred]


def test_the_picture_has_a_title() -> None:
    plain = lines_of(svg(dependency_graph(EXCHANGE), embedded=True))
    assert f"Dependencies of role {EXCHANGE.name}" in plain


def test_invisible_characters_are_shown() -> None:
    things = tuple(map(Resource, UGLY))
    needy = replace(things[0], depends_on=Dependency((UGLY[1:3],)))
    shown = in_boxes(Group('<b>"\\', (needy, *things[1:])))
    assert "two\\nlines\\tand\\x00nul" in "".join(shown)


@pytest.mark.slow
@given(st.lists(MARKUP.filter(str.strip), min_size=1, max_size=4, unique=True))
@settings(max_examples=60, deadline=None)
def test_names_are_drawn_as_they_are(names: list[str]) -> None:
    shown = in_boxes(Group(names[0], tuple(map(Resource, names))))
    assert shown.count("application") == len(names)
    drawn = "".join(line for line in shown if line != "application").replace(" ", "")
    assert sorted(drawn) == sorted("".join(names).replace(" ", ""))
