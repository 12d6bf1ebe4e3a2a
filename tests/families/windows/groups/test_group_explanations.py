"""Runs of groups, explained as text and as data."""

import json
import pathlib
import unicodedata
from dataclasses import replace

import pytest
from hypothesis import given

from quorate.families.windows.groups.explanation.narration import Narrator
from quorate.families.windows.groups.explanation.steps import entries
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.situation import Event, Phase
from tests.families.windows.groups.example_runs import (
    ALL,
    DOWN,
    FAILED,
    OFF,
    SQL,
    UP,
    Life,
    cluster,
    crash_and_take_over,
    dual_activity,
    long_evening,
    lost_write,
    ping_pong,
    two_machines,
    ugly_groups,
    without_brackets,
)
from tests.pictured import ANY_NAMES
from tests.sweeping import examples

TOLD = pathlib.Path(__file__).parent / "testdata"


def explanation_sentences(explanation) -> list[list[str]]:
    """The sentences of each line: the start, every step, and last the violation."""
    telling, outline = Narrator(explanation), explanation.outline()
    steps = [telling.sentences(entry) for entry in entries(explanation)]
    assert [" ".join(step) for step in steps] == [step.text for step in outline.steps]
    return [*steps, list(outline.conclusion)]


@pytest.mark.parametrize("name", ALL)
def test_explanations_are_explained_as_written_down(name: str, rewrite: bool) -> None:
    path, said = TOLD / f"{name}.txt", replace(ALL[name]().outline(), summaries=()).text()
    if rewrite:
        path.write_text(said, encoding="utf-8")
    assert said == path.read_text(encoding="utf-8")


def test_every_written_explanation_is_explained() -> None:
    assert {path.stem for path in TOLD.glob("*.txt")} == set(ALL)


@pytest.mark.parametrize("name", ALL)
def test_data_is_ready_for_json_and_says_the_same(name: str) -> None:
    explanation = ALL[name]()
    data = json.loads(json.dumps(explanation.data()))
    assert data == explanation.data()
    said = [step["sentences"] for step in data["steps"]] + [data["conclusion"]["sentences"]]
    assert said == explanation_sentences(explanation)


def test_data_says_what_a_crash_ended() -> None:
    step = crash_and_take_over().data()["steps"][2]
    assert step["names"] == {"node": "HV1"}
    assert [(effect["kind"], effect["resources"]) for effect in step["reasons"]["effects"]] == [
        ("goes down", list(SQL.resource_names)),
        ("had not written what it held", ["SQL Server"]),
    ]
    assert step["activity"]["members"] == ["HV2"]


def test_data_says_what_is_active_twice() -> None:
    found = dual_activity().data()["conclusion"]["active_twice"]
    assert found == ["Disk S", "SQL IP", "SQL Name", "SQL Server"]


def start() -> Life:
    return Life(cluster("c", 3, SQL, volumes=("Volume",)))


def test_a_failback_says_at_which_hour_it_begins_if_hours_matter() -> None:
    event = Event(ActionLabel.BEGIN_FAILBACK, "SQL", node="HV2")
    life = start().step(event)
    assert "begins." in said_of_last(life)[0]
    life.moments = [replace(s, situation=replace(s.situation, hour=12)) for s in life.moments]
    assert "begins at 12:00." in said_of_last(life)[0]


def said_of_last(life: Life, **more: str) -> list[str]:
    return explanation_sentences(life.explanation("t", "b", **more))[-2]


def test_what_depends_on_a_failed_resource_goes_down_with_it(golden) -> None:
    life = start().writes("SQL", "SQL Agent")
    states = {"SQL Server": FAILED, "SQL Agent": OFF}
    life.step(
        Event(ActionLabel.FAIL, "SQL", "SQL Server"),
        {"SQL": {"states": states, "unwritten": set()}},
    )
    golden(said_of_last(life))


def test_an_orderly_stop_writes(golden) -> None:
    life = start().writes("SQL", "SQL Server")
    life.step(
        Event(ActionLabel.STOP, "SQL", "SQL Server"),
        {"SQL": {"states": {"SQL Server": DOWN, "SQL Agent": OFF}, "unwritten": set()}},
    )
    golden(said_of_last(life)[-1])


def test_no_write_is_reported_after_a_crash(golden) -> None:
    life = start().writes("SQL", "SQL Server")
    life.step(
        Event(ActionLabel.CRASH, node="HV1"),
        {"SQL": {"states": life_off()}},
        members={"HV2", "HV3"},
    )
    life.step(
        Event(ActionLabel.TAKE_OVER, "SQL", node="HV2"),
        {"SQL": {"owner": "HV2", "unwritten": set()}},
    )
    golden(said_of_last(life)[1:])


def test_a_start_without_what_it_needs_names_the_rule() -> None:
    life = start().step(
        Event(ActionLabel.FAIL, "SQL", "Disk S"),
        {"SQL": {"states": {**life_off(), "Disk S": FAILED}}},
    )
    life.step(
        Event(ActionLabel.START, "SQL", "SQL Server"), {"SQL": {"states": {"SQL Server": UP}}}
    )
    missing = "Disk S and SQL Name, which it depends on, are not online"
    assert said_of_last(life)[1] == f"{missing}, which is against the rules."
    rule = "nobody looks below"
    assert said_of_last(life, mutant=rule)[1] == f"{missing}, but here {rule}."


def life_off() -> dict[str, object]:
    return dict(start().off("SQL"))


def test_failovers_are_counted_against_the_threshold(golden) -> None:
    group = replace(SQL, failover_threshold=1)
    life = Life(cluster("c", 3, group))
    life.fails("SQL", "SQL Agent")
    for count in (1, 2):
        life.step(
            Event(ActionLabel.BEGIN_FAILOVER, "SQL"),
            {"SQL": {"phase": Phase.MOVING, "failovers": count}},
        )
    *_, one, two, _ = explanation_sentences(life.explanation("t", "b"))
    golden(one[1:])
    golden(two[2])


def test_targets_that_may_not_own_are_explained() -> None:
    only = tuple(replace(r, possible_owners=("HV1", "HV2")) for r in SQL.resources)
    life = Life(cluster("c", 3, replace(SQL, resources=only)))
    life.step(Event(ActionLabel.PAUSE, node="HV3"), paused={"HV3"})
    life.step(Event(ActionLabel.TAKE_OVER, "SQL", node="HV3"), {"SQL": {"owner": "HV3"}})
    against = ", which is against the rules."
    assert said_of_last(life)[1:4] == [
        f"HV1 is still a member{against}",
        f"HV3 is not a possible owner{against}",
        f"HV3 is paused{against}",
    ]


def test_a_client_query_lists_the_addresses(golden) -> None:
    life = start().step(Event(ActionLabel.ASK_AGAIN, "SQL"), {"SQL": {"asked": {"SQL IP"}}})
    golden(said_of_last(life))


def test_loops_say_where_they_repeat(golden) -> None:
    golden(explanation_sentences(ping_pong())[-1][-1])
    golden(explanation_sentences(crash_and_take_over())[-1][-1])
    golden(ping_pong().heading.title)
    idle = start().step(Event(ActionLabel.HOUR_PASSES)).explanation("t", "b", loop_start=0)
    golden(explanation_sentences(idle)[-1][-1])


def test_a_loop_comes_back_to_where_it_began() -> None:
    with pytest.raises(ValueError, match="is not moment 0"):
        replace(lost_write(), loop_start=0)
    with pytest.raises(ValueError, match="loops to moment 99"):
        replace(lost_write(), loop_start=99)


def test_an_explanation_needs_a_start_and_events() -> None:
    explanation = lost_write()
    with pytest.raises(ValueError, match="no start"):
        replace(explanation, moments=explanation.moments[1:])
    with pytest.raises(ValueError, match="no event"):
        replace(explanation, moments=(explanation.moments[0], explanation.moments[0]))
    with pytest.raises(ValueError, match="no group 'Web'"):
        replace(explanation, groups=("Web",))


def test_only_the_groups_concerned_are_explained() -> None:
    explanation = replace(two_machines(), groups=("VM 2",))
    assert "VM 1" not in " ".join(explanation_sentences(explanation)[0])
    assert explanation.data()["groups"] == ["VM 2"]


def test_long_lists_are_abbreviated(golden) -> None:
    said = explanation_sentences(long_evening())[3]
    golden(said)


@given(ANY_NAMES.map(without_brackets))
@examples(15)
def test_no_name_breaks_a_line(names: tuple[str, ...]) -> None:
    explanation = ugly_groups(names)
    lines = explanation.text().splitlines()
    assert not [c for line in lines for c in line if unicodedata.category(c)[0] == "C"]
    assert not [c for line in lines for c in line if c in "\u2028\u2029\u202e\u200b"]
