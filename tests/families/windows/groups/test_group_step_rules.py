"""A rule about single steps notices mistakes in every action label that it mentions: if a step of
that action label could do anything at any time, a run would end with a forbidden step."""

from dataclasses import replace

import pytest

from quorate.checker.deciding.portfolio import searched
from quorate.engines import bmc
from quorate.families.windows.config import (
    Cluster,
    FailbackPolicy,
    Group,
    Migration,
    Node,
    NodeMajority,
    Resource,
    ResourceKind,
    Window,
    WindowsVersion,
)
from quorate.families.windows.groups.assumptions import Assumptions, Detection
from quorate.families.windows.groups.claims import memory, properties, step_properties
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.system import EachStep, Refuted, actions_of
from tests.unbound import anything

MACHINE = Resource("vm", ResourceKind.VIRTUAL_MACHINE, restart_threshold=0, writes_to=("V",))
MOVING = Cluster(
    "everything that moves",
    tuple(Node(name) for name in "ABC"),
    NodeMajority(),
    groups=(
        Group(
            "G",
            (MACHINE,),
            preferred_owners=("A", "B"),
            failback=FailbackPolicy.WINDOW,
            window=Window(22, 5),
            migration=Migration.LIVE,
        ),
    ),
    volumes=("V",),
    version=WindowsVersion.WINDOWS_2008,
)
MODEL = Groups(MOVING, Assumptions(("G",), Detection.EVENTUAL))
(KEY,) = (group.key for group in MODEL.state.groups)

RULES = {
    step_properties.failover_needs_cause: {ActionLabel.BEGIN_FAILOVER, ActionLabel.TAKE_OVER},
    step_properties.restarts_limited: {ActionLabel.START},
    step_properties.paused_takes_nothing: {
        ActionLabel.START,
        ActionLabel.TRANSFER,
        ActionLabel.TAKE_OVER,
        ActionLabel.BEGIN_FAILBACK,
        ActionLabel.DRAIN,
        ActionLabel.MOVE,
        ActionLabel.MIGRATE,
    },
    step_properties.drain_empties: {ActionLabel.DRAIN},
    step_properties.failback_by_policy: {ActionLabel.BEGIN_FAILBACK},
    step_properties.returns_remembered: {
        ActionLabel.CRASH,
        ActionLabel.OUTAGE,
        ActionLabel.CUT_OFF,
        ActionLabel.RETURN,
        ActionLabel.FORM,
        ActionLabel.PAUSE,
        ActionLabel.RESUME,
        ActionLabel.DRAIN,
    },
    step_properties.next_owner: {ActionLabel.TRANSFER, ActionLabel.TAKE_OVER},
    memory.failures_counted: {
        ActionLabel.FAIL,
        ActionLabel.VOLUME_FAILURE,
        ActionLabel.RESTART_PERIOD_PASSES,
        ActionLabel.TRANSFER,
        ActionLabel.TAKE_OVER,
        ActionLabel.BRING_ONLINE,
    },
    memory.pause_lasts: {ActionLabel.PAUSE, ActionLabel.DRAIN, ActionLabel.RESUME},
    memory.commands_remembered: {ActionLabel.TAKE_OFFLINE, ActionLabel.BRING_ONLINE},
    memory.failback_needs_cause: {
        ActionLabel.CRASH,
        ActionLabel.OUTAGE,
        ActionLabel.CUT_OFF,
        ActionLabel.RETURN,
        ActionLabel.FORM,
        ActionLabel.PAUSE,
        ActionLabel.RESUME,
        ActionLabel.DRAIN,
        ActionLabel.BEGIN_FAILBACK,
    },
    memory.saved_is_restored: {ActionLabel.GO_OFFLINE, ActionLabel.COME_ONLINE},
    memory.stale_remembered: {
        ActionLabel.CRASH,
        ActionLabel.OUTAGE,
        ActionLabel.CUT_OFF,
        ActionLabel.NOTICE,
        ActionLabel.TRANSFER,
        ActionLabel.TAKE_OVER,
        ActionLabel.START_CUT_OFF,
        ActionLabel.COME_ONLINE_CUT_OFF,
    },
    properties.planned_keeps_memory: {ActionLabel.GO_OFFLINE},
    step_properties.moves_arrive: {ActionLabel.TRANSFER, ActionLabel.SWITCH, ActionLabel.TAKE_OVER},
}
"""For each rule, a cluster where everything that it mentions can happen, and the action labels that
it mentions."""


MUTANTS = [
    (make, label)
    for make, labels in RULES.items()
    for label in sorted(labels, key=list(ActionLabel).index)
]


@pytest.mark.parametrize(
    ("make", "labels"), list(RULES.items()), ids=lambda v: getattr(v, "__name__", "")
)
def test_a_step_property_mentions_the_expected_labels(make, labels):
    assert {MODEL.system.action[name].label for name in make(MODEL, "G").formulas} == labels


@pytest.mark.slow
@pytest.mark.parametrize(
    ("make", "label"),
    MUTANTS,
    ids=lambda value: value.value if isinstance(value, ActionLabel) else value.__name__,
)
def test_a_rule_notices_a_step_of_each_of_its_labels_that_may_do_anything(make, label):
    mutate = replace(MODEL, rewriting=lambda system: anything(system, label, about=KEY))
    found = searched(
        bmc.find_shortest, mutate.system, about(make(mutate, "G"), label, mutate), 3, lambda: 3600.0
    )
    assert isinstance(found, Refuted)
    assert mutate.system.action[found.trace.steps[-1].action].label is label


def about(rule: EachStep, label: ActionLabel, model: Groups) -> EachStep:
    """The part of the rule about one action label, since a step that may do anything lets the
    others break it too."""
    names = {action.name for action in actions_of(model.system, label)}
    return replace(rule, formulas={n: f for n, f in rule.formulas.items() if n in names})
