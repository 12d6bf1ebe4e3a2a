"""Every action label of groups has an action, or is known to be impossible."""

import pytest
from hypothesis import given, strategies as st

from quorate.families.windows.config import (
    Cluster,
    Group,
    Node,
    NodeMajority,
    Resource,
    WindowsVersion,
)
from quorate.families.windows.groups.assumptions import (
    Assumptions,
    Crashes,
    Detection,
    OneDrain,
    OneFailure,
)
from quorate.families.windows.groups.claims.step_properties import restarts_limited
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.mutants import Mutant
from quorate.system import actions_of
from tests.corpus.random_groups import random_clusters_with_groups
from tests.sweeping import examples

APP = Resource("app")


@pytest.mark.slow
@examples(20)
@given(st.data(), random_clusters_with_groups())
def test_each_label_has_an_action_or_is_impossible(data, cluster):
    assumptions = Assumptions(
        tuple(group.name for group in cluster.groups),
        data.draw(st.sampled_from(Detection)),
        operator=data.draw(st.booleans()),
        incident=data.draw(st.sampled_from([None, Crashes(1), OneFailure(), OneDrain()])),
    )
    model = Groups(cluster, assumptions)
    for group in model.state.groups:
        done = {label for label in ActionLabel if actions_of(model.system, label, about=group.key)}
        lacking = model.lacking(group)
        assert done.isdisjoint(lacking)
        assert done | lacking == set(ActionLabel)


def test_a_mutant_lacks_exactly_the_labels_that_it_removes():
    cluster = Cluster(
        "c",
        (Node("A"), Node("B")),
        NodeMajority(),
        groups=(Group("G", (APP,)),),
        version=WindowsVersion.WINDOWS_2008,
    )
    model = Groups(cluster, Assumptions(("G",)))
    (group,) = model.state.groups
    mutate = Mutant.NEVER_STARTS.mutate(model)
    assert mutate.lacking(group) - model.lacking(group) == {ActionLabel.START}
    assert restarts_limited(mutate, "G").formulas == {}


@pytest.mark.slow
@examples(10)
@given(random_clusters_with_groups())
def test_every_action_is_about_one_group_or_about_none(cluster):
    """The name of the action says so. All action labels from `START` on are about a group."""
    model = Groups(cluster, Assumptions(tuple(group.name for group in cluster.groups)))
    keys = {group.key for group in model.state.groups}
    about_one = set(list(ActionLabel)[list(ActionLabel).index(ActionLabel.START) :])
    for action in model.system.actions:
        assert isinstance(action.label, ActionLabel)
        assert (action.about in keys) == (action.label in about_one)
        assert action.about in keys | {""}
        words = f"{action.label.value}: {action.about}" if action.about else action.label.value
        assert action.name == words
