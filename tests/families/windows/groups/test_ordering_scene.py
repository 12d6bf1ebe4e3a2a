"""The diagrams of ordering violations, compared with the gallery's replayed traces."""

import re
from dataclasses import replace
from pathlib import Path

import pytest

from quorate.analysis.show import show
from quorate.drawing.figure import Body
from quorate.families.windows.config import Dependency
from quorate.families.windows.groups.explanation.run import Run
from quorate.families.windows.groups.picture.ordering import scene
from tests.drawing.test_dependencies import texts

RUNS = Path(__file__).parents[4] / "diagrams" / "runs.txt"
PENDING = {"online pending": "starting", "offline pending": "stopping"}


def replayed(prefix: str) -> Run:
    lines = RUNS.read_text(encoding="utf-8").splitlines()
    run = show(next(line for line in lines if line.startswith(prefix)).split()[1]).explanation
    assert isinstance(run, Run)
    return run


@pytest.mark.slow
@pytest.mark.parametrize(
    ("prefix", "label"),
    [
        ("no-lost-write-of-", "missing dependency"),
        ("required-dependencies", "missing dependency"),
        ("usual-dependencies", "missing dependency"),
        ("online-needs-dependencies-of-intranet", "must not run without"),
        ("offline-in-reverse-of-intranet", "must stop before"),
        ("vm-has-disk", "has files on"),
        ("acyclic", "depends on"),
    ],
)
def test_each_panel_shows_the_state_after_its_last_step(prefix: str, label: str) -> None:
    run = replayed(prefix)
    drawing = scene(run)
    assert drawing
    drawn = texts(Body(drawing.block))
    assert label in drawn.values()
    assert len(drawing.cutouts) == len(run.moments)
    numbers = (text.split()[0] for key, text in drawn.items() if key.startswith("caption"))
    steps = [max(map(int, re.findall(r"\d+", number)), default=0) for number in numbers]
    assert steps[-1] == run.steps
    for panel, step in enumerate(steps):
        role = run.situation(step).group(run.context.about)
        assert role.owner in drawn[f"{panel} node"]
        shown = {n: text for n in role.states if (text := drawn.get(f"{panel} card {n} box state"))}
        assert len(shown) >= 2
        for name, text in shown.items():
            state = "data lost" if name in role.lost else role.states[name].value
            assert text.startswith(PENDING.get(state, state))
            assert ("unwritten" in text) == (name in role.unwritten - role.lost)


def test_an_or_dependency_is_named_as_the_cause() -> None:
    run = replayed("no-lost-write-of-")
    group = run.group(run.context.about)
    writer = next(resource for resource in group.resources if resource.writes_to)
    alternative = writer.depends_on.clauses[0][0]
    changed = replace(writer, depends_on=Dependency(((alternative, *writer.writes_to),)))
    group = replace(group, resources=tuple(changed if r is writer else r for r in group.resources))
    drawing = scene(replace(run, cluster=replace(run.cluster, groups=(group,))))
    assert drawing
    drawn = texts(Body(drawing.block))
    assert 'an "or" dependency' in drawn["why"]
    assert {alternative, "depends on (any one)"} <= {*drawn.values()}


def test_other_violations_have_no_ordering_scene() -> None:
    assert scene(replayed("failures-counted")) is None
