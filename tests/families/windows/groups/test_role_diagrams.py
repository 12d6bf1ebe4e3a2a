"""The grid of a counterexample about roles."""

import shutil
import unicodedata

import pytest
from hypothesis import given

from quorate.drawing.layout import svg
from quorate.drawing.looks import Look
from quorate.drawing.shapes import Line
from quorate.families.windows.config import Group, Resource
from quorate.families.windows.groups.explanation.explanation import Explanation
from quorate.families.windows.groups.explanation.facts import Fact
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.picture.diagram import Scene, picture
from quorate.families.windows.groups.picture.headline import _CAUSES, _TITLES, headline
from quorate.families.windows.groups.situation import Event
from tests.families.windows.groups.example_runs import (
    ALL,
    SQL,
    Life,
    cluster,
    dual_activity,
    ping_pong,
    two_machines,
    ugly_groups,
    without_brackets,
)
from tests.families.windows.runs import recorded
from tests.laws import broken_by, not_accessible
from tests.pictured import ANY_NAMES, lines_of
from tests.sweeping import examples


@pytest.mark.slow
@pytest.mark.parametrize("name", ALL)
def test_nothing_overlaps_and_every_state_has_a_cutout(name: str) -> None:
    drawing = picture(run := ALL[name]())
    keys = [shape.key for shape in drawing.block.shapes if not isinstance(shape, Line)]
    assert len(keys) == len(set(keys))
    assert broken_by(drawing.block) == []
    assert len(drawing.cutouts) == run.steps + 1


@pytest.mark.parametrize("name", ALL)
def test_each_row_shows_the_state_after_its_last_step(name: str) -> None:
    scene = Scene(run := ALL[name]())
    rows = scene.grid().rows
    assert [step for row in rows for step in row.caption.steps] == [*range(run.steps + 1)]
    for row in rows:
        now = run.situation(row.caption.steps[-1])
        for node, tile in zip(run.cluster.node_names, row.tiles, strict=False):
            assert (tile.lines[0] in {"up", "paused"}) == (node in now.members)
            assert ("paused" in tile.lines) == (node in now.paused)
            for group in (now.group(group.name) for group in run.groups_shown):
                start = f"Role {scene.names.group(group.name)}: "
                state = "".join(r.removeprefix(start) for r in tile.roles if r.startswith(start))
                assert bool(state) == bool(group.owner == node or group.stale_on(node))
                assert state.startswith("still active") == bool(group.stale_on(node))
                if state and not state.startswith("failed"):
                    assert state.startswith("offline") == (not group.active_on(node))


@pytest.mark.slow
@pytest.mark.parametrize("run", [dual_activity, ping_pong, two_machines])
def test_the_words_of_a_diagram(run, golden) -> None:
    golden(" | ".join(lines_of(svg(run().picture(), embedded=True))))


@pytest.mark.slow
def test_an_unusable_preferred_owner_is_marked_below_its_settings() -> None:
    grid = Scene(recorded("preferred-owners-usable-of-files--mistakes")).grid()
    assert grid.columns[1].notes == ("preferred owner", "not a possible owner")
    assert [tile.look for tile in grid.rows[0].tiles] == [Look.ACTIVE, Look.WRONG, Look.IDLE]


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        "can-fail-back-of-files--mistakes",
        "failback-by-policy-of-bookings--booking-system--goes-back-to-any",
        "not-left-failed-of-intranet--web-pair--one-failover-fewer",
    ],
)
def test_a_headline_has_the_trigger_the_harm_and_one_reason(name: str, golden) -> None:
    words = headline(Scene(recorded(name)))
    golden([words.title, words.why])


def many_resources() -> Explanation:
    """A group with a hundred resources that fails over twice."""
    names = [f"Machine {number:02}" for number in range(100)]
    life = Life(cluster("Two nodes", 2, Group("Machines", tuple(map(Resource, names)))))
    for here, there in (("HV1", "HV2"), ("HV2", "HV1")):
        states = {"Machines": {"states": life.off("Machines")}}
        life.step(Event(ActionLabel.CRASH, node=here), states, members={there})
        over = {"Machines": {"owner": there}}
        life.step(Event(ActionLabel.TAKE_OVER, "Machines", node=there), over)
        life.starts("Machines", *names)
        life.step(Event(ActionLabel.RETURN, node=here), members={here, there})
    return life.explanation("served-again(Machines)", "nobody serves")


def test_four_hundred_steps_of_a_hundred_resources_fit_a_slide() -> None:
    block = picture(many_resources()).block
    assert broken_by(block) == []
    assert block.height < block.width < 1000


def test_sixty_four_nodes_and_thirty_crashes_fold() -> None:
    life = Life(cluster("many", 64, SQL))
    for node in (f"HV{number}" for number in range(35, 65)):
        life.step(Event(ActionLabel.CRASH, node=node), members=life.without(node))
    drawing = picture(life.explanation("t", "b"))
    assert broken_by(drawing.block) == []
    assert drawing.block.height < drawing.block.width < 1000
    assert "1\N{EN DASH}30." in drawing.source()


@pytest.mark.slow
@given(ANY_NAMES.map(without_brackets))
@examples(8)
def test_no_name_breaks_the_picture(names: tuple[str, ...]) -> None:
    explanation = ugly_groups(names)
    shown = lines_of(svg(explanation.picture(), embedded=True))
    assert not [c for line in shown for c in line if unicodedata.category(c)[0] == "C"]


@pytest.mark.slow
@pytest.mark.skipif(shutil.which("dot") is None, reason="no dot is installed")
@pytest.mark.parametrize("name", ["ugly_groups", "long_evening"])
def test_an_installed_dot_shows_the_same(name: str) -> None:
    source = ALL[name]().picture()
    assert lines_of(svg(source)) == lines_of(svg(source, embedded=True))
    assert not_accessible(svg(source)) == not_accessible(svg(source, embedded=True)) == []


def test_the_short_headlines(golden) -> None:
    scene = Scene(dual_activity())
    fields = ("SQL", ("Disk S",), ("SQL Server",), ("HV1",), ("HV2",), ("SQL",))
    templates = (*_TITLES.items(), *_CAUSES.items())
    facts = (Fact(kind, *fields, template=text) for kind, text in templates)
    golden([scene.sentence(f) for f in facts if "{sites}" not in f.template])
