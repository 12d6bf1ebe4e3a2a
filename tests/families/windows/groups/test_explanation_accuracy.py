"""The sentences about a run are true: laws that are checked on long walks by the real rules, and
cases that were once explained wrongly."""

import re
from collections.abc import Iterator
from dataclasses import replace

import pytest

from quorate.checker.model import Context
from quorate.families.windows.groups import Assumptions, Detection, Mutant
from quorate.families.windows.groups.explanation.explanation import Explanation
from quorate.families.windows.groups.explanation.narration import Narrator
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups, moments
from quorate.families.windows.groups.situation import Event, Phase
from tests.families.windows.groups.example_runs import OFF, SQL, Life, cluster
from tests.families.windows.groups.test_random_run_explanations import (
    CLUSTER,
    NEEDLESS,
    model_of,
    walk,
)
from tests.sweeping import swept

pytestmark = pytest.mark.slow

WALKS = [pytest.param((d, seed), marks=[swept] * seed) for d in Detection for seed in range(2)]


@pytest.fixture(scope="module", params=WALKS, ids=lambda of: f"{of[0].value}-{of[1]}")
def explanation(request: pytest.FixtureRequest) -> Explanation:
    detection, seed = request.param
    model = Groups(CLUSTER, Assumptions(tuple(g.name for g in CLUSTER.groups), detection))
    return Explanation(
        Context("a walk", "it is over"), CLUSTER, moments(model, walk(model, 250, seed))
    )


def steps(explanation: Explanation) -> Iterator[tuple[int, ActionLabel, str]]:
    for number, told in enumerate(explanation.data()["steps"][1:], 1):
        yield number, explanation.transitions[number - 1].label, " ".join(told["sentences"])


def test_no_step_by_the_rules_is_said_to_be_against_them(explanation: Explanation) -> None:
    assert not [said for _, _, said in steps(explanation) if "against the rules" in said]


@pytest.mark.parametrize("mutant", [d for d in Mutant if d not in NEEDLESS])
def test_a_step_of_a_mutant_is_said_to_be_against_the_rules_just_where_it_is(
    mutant: Mutant,
) -> None:
    mutate = model_of(mutant)
    explanation = mutate.explanation(walk(mutate, 80, 0), Context("a walk", "it is over"))
    for number, _, said in steps(explanation):
        assert ("against the rules" in said) is (number in explanation.against_rules), said


def test_the_rule_that_is_broken_is_named_where_no_cause_names_it() -> None:
    mutate = model_of(Mutant.IGNORES_PAUSE)
    frame = Context("a walk", "it is over", Mutant.IGNORES_PAUSE.sentence)
    explanation = mutate.explanation(walk(mutate, 120, 0), frame)
    assert explanation.against_rules
    here = f"but here {Mutant.IGNORES_PAUSE.sentence}."
    for number, in_names_of in enumerate(explanation.data()["steps"]):
        assert (here in " ".join(in_names_of["sentences"])) is (number in explanation.against_rules)
        assert in_names_of["reasons"]["against_rules"] is (number in explanation.against_rules)


def test_a_cluster_forms_again_only_after_it_was_said_to_have_ended(
    explanation: Explanation,
) -> None:
    ended = ""
    for number, label, said in steps(explanation):
        before, after = (
            explanation.situation(number - 1).members,
            explanation.situation(number).members,
        )
        if before and not after:
            ended = said
            assert re.search(r"no quorum|loses quorum|is now down", said), said
        if label is ActionLabel.FORM:
            assert ended


def test_a_node_that_continues_is_not_reported_as_stopped(explanation: Explanation) -> None:
    for number, _, said in steps(explanation):
        if explanation.situation(number).stale - explanation.situation(number - 1).stale:
            assert "stops" not in said, said


def test_a_group_passes_from_one_node_to_another(explanation: Explanation) -> None:
    for _, _, said in steps(explanation):
        for one, other in re.findall(r"from (\w+) to (\w+)", said):
            assert one != other, said


def test_a_drained_node_sends_away_what_sets_out_and_nothing_else(explanation: Explanation) -> None:
    for number, label, said in steps(explanation):
        if label is ActionLabel.DRAIN:
            before, after = explanation.situation(number - 1), explanation.situation(number)
            for group in before.groups:
                leaves = after.group(group.name).phase is not group.phase
                assert (f"role {group.name} is sent to" in said) is leaves, said


def test_what_goes_on_unaware_is_not_said_to_write(explanation: Explanation) -> None:
    for number, _, said in steps(explanation):
        for group in explanation.situation(number).groups:
            before = explanation.situation(number - 1).group(group.name)
            for name in group.stale_on(group.owner) - before.stale_on(group.owner):
                assert f"{name} writes" not in said, said


def told(life: Life) -> str:
    return " ".join(life.explanation("t", "v").data()["steps"][-1]["sentences"])


def two() -> Life:
    return Life(cluster("c", 2, SQL))


def test_a_node_takes_another_along_that_has_no_quorum_without_it(golden) -> None:
    crash, off = Event(ActionLabel.CRASH, node="HV2"), two().off("SQL")
    golden(told(two().step(crash, {"SQL": {"states": off}}, members=())))
    golden(told(two().step(crash, members=(), stale={"HV1"})))


def test_the_last_node_ends_the_cluster(golden) -> None:
    life = two().step(Event(ActionLabel.CRASH, node="HV2"), members={"HV1"})
    life.step(
        Event(ActionLabel.CRASH, node="HV1"), {"SQL": {"states": life.off("SQL")}}, members=()
    )
    golden(told(life))


def test_a_transfer_with_no_other_place_stays() -> None:
    life = Life(cluster("c", 1, SQL))
    life.step(
        Event(ActionLabel.DRAIN, node="HV1"),
        {"SQL": {"phase": Phase.MOVING, "states": dict.fromkeys(SQL.resource_names, OFF)}},
        paused={"HV1"},
    )
    life.step(Event(ActionLabel.TRANSFER, "SQL", node="HV1"), {"SQL": {"phase": Phase.SERVING}})
    said = "Role SQL stays on HV1. All its resources are offline. No other node may take it."
    assert told(life) == said


def test_a_paused_node_takes_over_where_all_that_are_left_are_paused(golden) -> None:
    crash, off = Event(ActionLabel.CRASH, node="HV1"), {"SQL": {"states": two().off("SQL")}}
    over = Event(ActionLabel.TAKE_OVER, "SQL", node="HV2"), {"SQL": {"owner": "HV2"}}
    all_paused = two().step(crash, off, members={"HV2"}, paused={"HV2"}).step(*over)
    golden(told(all_paused))
    one = Life(cluster("c", 3, SQL)).step(crash, off, members={"HV2", "HV3"}, paused={"HV2"})
    golden(told(one.step(*over)))


def test_a_node_that_may_not_own_a_group_takes_it_against_the_rules_whoever_is_paused(
    golden,
) -> None:
    only = replace(SQL, resources=(replace(SQL.resources[0], possible_owners=("HV1",)),))
    life = Life(cluster("c", 2, only))
    off = {"SQL": {"states": life.off("SQL")}}
    life.step(Event(ActionLabel.CRASH, node="HV1"), off, members={"HV2"})
    life.step(Event(ActionLabel.TAKE_OVER, "SQL", node="HV2"), {"SQL": {"owner": "HV2"}})
    golden(told(life))


def test_a_move_that_is_cut_short_is_said_to_be(golden) -> None:
    life = Life(cluster("c", 3, SQL))
    way = {"SQL": {"phase": Phase.MIGRATING, "target": "HV2"}}
    life.step(Event(ActionLabel.MIGRATE, "SQL", node="HV2"), way)
    life.step(Event(ActionLabel.FAIL, "SQL", "SQL Agent"), {"SQL": {"phase": Phase.SERVING}})
    golden(told(life))


def test_what_has_lost_its_data_is_not_said_to_hold_it(golden) -> None:
    life = Life(cluster("c", 2, SQL)).writes("SQL", "SQL Server")
    life.step(
        Event(ActionLabel.GO_OFFLINE, "SQL", "Disk S"),
        {"SQL": {"states": {"Disk S": OFF}, "lost": {"SQL Server"}}},
    )
    end = Narrator(life.explanation("t", "v")).conclusion()
    golden(end)
    assert not [said for said in end if "holds data" in said]
