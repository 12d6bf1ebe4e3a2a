"""Every event and every state of a group has a sentence, data and a picture."""

from itertools import product

import pytest

from quorate.families.windows.config import Group, Resource, ResourceKind
from quorate.families.windows.groups.explanation.explanation import Explanation
from quorate.families.windows.groups.explanation.names import kind_in_words
from quorate.families.windows.groups.explanation.situation_text import STATE_WORDS
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.picture.dependency_graph import dependency_graph
from quorate.families.windows.groups.situation import Event, Phase, ResourceState
from tests.families.windows.groups.example_runs import SQL, Life, cluster
from tests.sweeping import one_in

CHOICES = {"group": "SQL", "resource": "SQL Server", "node": "HV2", "volume": "Volume"}


def in_names_of(event: Event, **changes: object) -> Explanation:
    """A run of one step."""
    life = Life(cluster("c", 3, SQL, volumes=("Volume",)))
    return life.step(event, {"SQL": changes}).explanation("t", "v")


def sentence(explanation: Explanation) -> str:
    first: str = explanation.data()["steps"][1]["sentences"][0]
    return first


@pytest.mark.slow
@pytest.mark.parametrize("label", ActionLabel)
def test_every_label_is_explained_and_drawn(label: ActionLabel) -> None:
    explanation = in_names_of(Event(label, **CHOICES))
    said = sentence(explanation)
    assert said[0].isupper()
    assert said.endswith(".")
    assert f"1. {said}" in explanation.text()
    assert explanation.data()["steps"][1]["action"] == label.value
    drawn = explanation.picture().replace("\\l", " ")
    assert all(word in drawn for word in said.split())


def answer(event: Event) -> str:
    """The sentence, or the refusal, for a group that would go to HV2."""
    try:
        return sentence(in_names_of(event, owner="HV2", target="HV2"))
    except ValueError as refusal:
        return str(refusal)


@pytest.mark.parametrize("label", ActionLabel)
@pytest.mark.parametrize("missing", CHOICES)
def test_without_a_choice_a_step_is_explained_the_same_or_refused(
    label: ActionLabel, missing: str
) -> None:
    event = Event(label, **{what: name for what, name in CHOICES.items() if what != missing})
    refusal = f"step 1, {label.value!r}, names no {missing}"
    assert answer(event) in {answer(Event(label, **CHOICES)), refusal}


ABOUT_NOTHING = {ActionLabel.OUTAGE, ActionLabel.FORM, ActionLabel.HOUR_PASSES}


@pytest.mark.parametrize("label", [label for label in ActionLabel if label not in ABOUT_NOTHING])
def test_a_step_that_names_nothing_is_refused(label: ActionLabel) -> None:
    with pytest.raises(ValueError, match="names no"):
        in_names_of(Event(label)).text()


GOING = [
    ActionLabel.MOVE,
    ActionLabel.MIGRATE,
    ActionLabel.BEGIN_FAILBACK,
    ActionLabel.TRANSFER,
    ActionLabel.TAKE_OVER,
    ActionLabel.SWITCH,
]
"""The steps that take a group to another node, which the next situation shows."""


@pytest.mark.parametrize("label", GOING)
def test_where_a_group_goes_is_read_from_the_situation_if_the_step_did_not_choose_it(
    label: ActionLabel,
) -> None:
    explanation = in_names_of(Event(label, "SQL"), owner="HV3", target="HV3")
    assert "HV3" in sentence(explanation)
    assert explanation.data()["steps"][1]["names"] == {"group": "SQL", "node": "HV3"}
    assert "HV3" in explanation.picture()


@pytest.mark.parametrize(
    "label", [ActionLabel.MOVE, ActionLabel.MIGRATE, ActionLabel.BEGIN_FAILBACK]
)
def test_a_group_that_sets_out_goes_to_its_target(label: ActionLabel) -> None:
    assert "from HV1 to HV2" in sentence(in_names_of(Event(label, "SQL"), target="HV2"))


def test_the_end_of_a_live_migration_is_explained_although_its_step_chooses_no_node() -> None:
    life = Life(cluster("c", 3, SQL))
    life.step(
        Event(ActionLabel.MIGRATE, "SQL", node="HV2"),
        {"SQL": {"phase": Phase.MIGRATING, "target": "HV2"}},
    )
    life.step(
        Event(ActionLabel.SWITCH, "SQL"),
        {"SQL": {"phase": Phase.SERVING, "target": None, "owner": "HV2"}},
    )
    said = "2. The live migration of role SQL ends: it runs on HV2 now."
    assert said in life.explanation("t", "v").text()


@pytest.mark.slow
@pytest.mark.parametrize(
    ("phase", "state", "label"), one_in(4, [*product(Phase, ResourceState, ActionLabel)])
)
def test_every_step_is_explained_in_every_state(
    label: ActionLabel, state: ResourceState, phase: Phase
) -> None:
    life = Life(cluster("c", 3, SQL, volumes=("Volume",)))
    states = dict.fromkeys(SQL.resource_names, state)
    held = {"unwritten": {"SQL Server"}, "saved": {"SQL Agent"}}
    life.step(Event(ActionLabel.HOUR_PASSES), {"SQL": {"states": states, "phase": phase, **held}})
    explanation = life.step(Event(label, **CHOICES)).explanation("t", "v")
    assert explanation.text().endswith(f"all its resources {STATE_WORDS[state]}. {HELD}\n")
    (group,) = explanation.data()["steps"][2]["activity"]["groups"]
    assert set(group["states"].values()) == {state.value}
    assert explanation.picture().startswith("graph")


HELD = "SQL Server holds data that is not on disk yet. SQL Agent has its memory saved on disk."


def test_every_state_has_a_word_of_its_own() -> None:
    assert set(STATE_WORDS) == set(ResourceState)
    assert len(set(STATE_WORDS.values())) == len(ResourceState)


@pytest.mark.parametrize("kind", ResourceKind)
def test_every_kind_of_resource_is_drawn(kind: ResourceKind) -> None:
    drawn = dependency_graph(Group("G", (Resource("R", kind),))).replace("\\n", " ")
    assert kind_in_words(kind) in drawn


def test_every_kind_of_resource_has_words_of_its_own() -> None:
    assert len({kind_in_words(kind) for kind in ResourceKind}) == len(ResourceKind)
