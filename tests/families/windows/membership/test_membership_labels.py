"""Every action label of membership has an action, or is known to be impossible. And a rule about
single steps notices mistakes in every action label that it mentions."""

from dataclasses import replace

import pytest
import z3
from hypothesis import given

from quorate.engines import bmc
from quorate.families.windows.config import Cluster, Site, WindowsVersion
from quorate.families.windows.membership import ActionLabel, Membership, Mutant
from quorate.families.windows.membership.assumptions import FAULTS, Faults
from quorate.families.windows.membership.claims.event_properties import (
    faults_take_effect,
    force_outranks,
)
from quorate.families.windows.membership.claims.properties import (
    commits_build_on_latest,
    joiner_is_current,
    members_connected,
    only_with_disk,
    planned_stop_keeps_quorum,
)
from quorate.system import ActionKind, Refuted
from quorate.system.transforms.monitor import observed
from tests.corpus.cases import (
    BROKEN,
    DISK,
    FORCED,
    ONLY,
    SHARE,
    SOUND,
    STEPS,
    SURVIVAL,
    UNREAD,
    cluster,
    run,
)
from tests.corpus.random_clusters import clusters, models
from tests.sweeping import examples, one_in
from tests.unbound import anything


def accounted_for(model: Membership) -> bool:
    done = {action.label for action in model.system.actions}
    return done.isdisjoint(model.lacking) and done | model.lacking == set(ActionLabel)


@pytest.mark.slow
@pytest.mark.parametrize(
    "case", one_in(6, [*SOUND, *BROKEN, *FORCED, *STEPS, *SURVIVAL, *UNREAD]), ids=str
)
def test_every_label_has_an_action_or_is_lacking(case):
    assert accounted_for(case.model)


@pytest.mark.slow
@examples(20)
@given(models(clusters(sizes=(1, 2, 3))))
def test_every_label_has_an_action_or_is_lacking_under_any_assumptions(model):
    assert accounted_for(model)


def test_an_action_that_a_mutant_removes_is_lacking_and_its_rule_is_ignored():
    model = Membership(cluster(3, ONLY), run())
    mutated = Mutant.DOES_NOT_LISTEN.mutate(model)
    assert mutated.lacking - model.lacking == {ActionLabel.FORM}
    assert only_with_disk(mutated).formulas.keys() == {"join"}


def test_each_kind_of_fault_and_a_planned_stop_is_counted_and_nothing_else_is():
    assert {kind.budget for kind in FAULTS.values()} == {*Faults().budgets(), "planned_stop"}
    model = Membership(in_one_site(), run())
    faults = {a.label for a in model.system.actions if a.kind is ActionKind.FAULT}
    assert faults | {ActionLabel.PLANNED_STOP} == FAULTS.keys()


def in_one_site() -> Cluster:
    """Three nodes, a disk, and everything that can happen to them."""
    of = cluster(3, DISK)
    nodes = tuple(replace(node, site="Berlin") for node in of.nodes[:2])
    return replace(of, nodes=(*nodes, of.nodes[2]), sites=(Site("Berlin"),))


def with_votes_that_follow(of: Cluster) -> Cluster:
    return replace(of, version=WindowsVersion.WINDOWS_2019)


MUTANTS = [
    (make_rule, model, label)
    for make_rule, model in [
        (members_connected, Membership(in_one_site(), run(force=True))),
        (planned_stop_keeps_quorum, Membership(cluster(3), run())),
        (only_with_disk, Membership(cluster(2, ONLY), run())),
        (commits_build_on_latest, Membership(cluster(3), run())),
        (commits_build_on_latest, Membership(with_votes_that_follow(cluster(3)), run())),
        (faults_take_effect, Membership(in_one_site(), run(force=True))),
        (faults_take_effect, Membership(with_votes_that_follow(cluster(2)), run(force=True))),
        (force_outranks, Membership(cluster(2, SHARE), run(force=True))),
        (joiner_is_current, Membership(cluster(3), run())),
    ]
    for label in sorted(
        {model.system.action[name].label for name in make_rule(model).formulas},
        key=list(ActionLabel).index,
    )
]


def test_the_rules_speak_of_every_label():
    assert {label for _, _, label in MUTANTS} == set(ActionLabel)


@pytest.mark.slow
@pytest.mark.parametrize("label", [ActionLabel.FORM, ActionLabel.JOIN])
def test_nobody_comes_into_a_partition_along_with_others(label):
    model = Membership(cluster(5), run())
    partitions = [variable.name for variable in model.state.partition_variables]

    def with_the_last_node(system):
        def grown(name, update):
            old = system.variable[name].term
            return z3.If(update == old, old, update | 0b10000) if name in partitions else update

        actions = [
            replace(action, updates={name: grown(name, u) for name, u in action.updates.items()})
            if action.label is label
            else action
            for action in system.actions
        ]
        return replace(system, actions=tuple(actions))

    mutated = replace(model, rewriting=with_the_last_node)
    change = observed(mutated.system, members_connected(mutated))
    found = bmc.find_shortest(change.system, change.claim, 4, lambda: 3600.0)
    assert isinstance(found, Refuted)
    assert mutated.system.action[found.trace.steps[-1].action].label is label


@pytest.mark.slow
@pytest.mark.parametrize(
    ("make_rule", "model", "label"),
    MUTANTS,
    ids=lambda value: getattr(value, "value", getattr(value, "__name__", "")),
)
def test_a_rule_notices_a_step_of_each_of_its_labels_that_may_do_anything(make_rule, model, label):
    mutated = replace(model, rewriting=lambda system: anything(system, label))
    change = observed(mutated.system, make_rule(mutated))
    found = bmc.find_shortest(change.system, change.claim, 2, lambda: 3600.0)
    assert isinstance(found, Refuted)
    assert mutated.system.action[found.trace.steps[-1].action].label is label
