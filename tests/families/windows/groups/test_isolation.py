"""Nodes that keep their virtual machines although they were cut off (rule M4). Without machines,
the model is the same as without the rule."""

from dataclasses import replace
from pathlib import Path

import pytest
import z3

from quorate.checker.claim import Claim
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.portfolio import searched
from quorate.checker.model import Context
from quorate.checker.query import Query, QueryKind
from quorate.engines import bmc
from quorate.families.windows.config import Cluster, Group, Resource, ResourceKind, WindowsVersion
from quorate.families.windows.groups.assumptions import Assumptions, Detection
from quorate.families.windows.groups.claims.catalogue import claims_about_groups
from quorate.families.windows.groups.claims.memory import stale_remembered
from quorate.families.windows.groups.explanation.explanation import Explanation
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups, moments
from quorate.families.windows.readers import read_cluster
from quorate.system import Always, Refuted, State, Step, Trace
from quorate.system.interpreter import Interpreter
from quorate.system.serialization import system_data
from tests.families.windows.groups.test_group_step_rules import about
from tests.unbound import anything

FOLDER = Path(__file__).parents[4] / "proofs" / "clusters" / "small"
CLUSTER = read_cluster(FOLDER / "isolated-machines.toml").cluster
MAIL, ARCHIVE, BUILD = CLUSTER.group_names
OLDER = replace(CLUSTER, version=WindowsVersion.WINDOWS_2012_R2)


def written(cluster: Cluster, group: str, detection: Detection) -> object:
    return system_data(Groups(cluster, Assumptions((group,), detection)).system)


@pytest.mark.slow
@pytest.mark.parametrize("detection", Detection)
@pytest.mark.parametrize("group", CLUSTER.group_names)
def test_without_a_period_the_model_is_that_of_versions_without_isolation(group, detection):
    older = written(OLDER, group, detection)
    assert written(replace(CLUSTER, resiliency_period=0), group, detection) == older
    assert written(CLUSTER, group, detection) != older


def test_a_group_without_machines_has_the_model_without_isolation():
    pages = read_cluster(FOLDER / "fenced-web.toml").cluster
    newer, older = (
        written(replace(pages, version=version), "Shop", Detection.EVENTUAL)
        for version in (WindowsVersion.WINDOWS_2025, WindowsVersion.WINDOWS_2012_R2)
    )
    assert newer == older


def told(group: str, detection: Detection, *labels: ActionLabel) -> str:
    """The run in which the first host does what these action labels say, one after another."""
    model = Groups(CLUSTER, Assumptions((group,), detection, operator=False))
    system, steps = model.system, list[Step]()
    interpreter = Interpreter(system)
    start = state = first_state(model)
    for label in labels:
        (action,) = (action for action in system.actions if action.label is label)
        inputs = {variable.name: 1 for variable in action.inputs}
        assert interpreter.refusal(action, state, inputs) is None
        state = interpreter.after(action, state, inputs)
        steps.append(Step(action.name, inputs, state))
    return Explanation(
        Context("t", "v"), CLUSTER, moments(model, Trace(start, tuple(steps)))
    ).text()


def first_state(model: Groups) -> State:
    solver = z3.Solver()
    solver.add(*model.system.full_initial)
    assert solver.check() == z3.sat
    found = {v.name: solver.model().eval(v.term, True) for v in model.system.variables}
    return {name: value.as_long() for name, value in found.items()}


def test_a_host_that_returns_in_time_finds_its_machines():
    for detection, notices in {
        Detection.INSTANT: (),
        Detection.EVENTUAL: (ActionLabel.ISOLATE,),
    }.items():
        paused = told(MAIL, detection, ActionLabel.CUT_OFF, *notices, ActionLabel.RETURN)
        assert "Mail is paused there, because its files are unreachable." in paused
        assert "Mail configuration and Mail are still there and keep running." in paused
        running = told(BUILD, detection, ActionLabel.CUT_OFF, *notices, ActionLabel.RETURN)
        assert "HOST1 still runs Build." in running
        assert running.endswith("HOST1 owns role Build VM, with Build online.\n")


def test_a_machine_whose_volume_is_gone_does_not_go_on():
    there = told(MAIL, Detection.INSTANT, ActionLabel.CUT_OFF, ActionLabel.RETURN)
    assert there.endswith("HOST1 owns role Mail VM, with all its resources online.\n")
    gone = told(
        MAIL, Detection.INSTANT, ActionLabel.CUT_OFF, ActionLabel.VOLUME_FAILURE, ActionLabel.RETURN
    )
    assert gone.endswith("with Mail configuration online and Mail offline.\n")


@pytest.mark.parametrize(("period", "is_waited_for"), [(240, True), (10, False)])
def test_a_host_of_machines_is_waited_for_until_it_notices(period, is_waited_for):
    """Unless the period is too short for that."""
    hosts = replace(CLUSTER, resiliency_period=period)
    model = Groups(hosts, Assumptions((MAIL,), Detection.EVENTUAL, operator=False))
    interpreter, start = Interpreter(model.system), first_state(model)
    by_label = {action.label: action for action in model.system.actions}
    cut_off = interpreter.after(by_label[ActionLabel.CUT_OFF], start, {"node": 1})
    take_over = by_label[ActionLabel.TAKE_OVER]
    refused = interpreter.refusal(take_over, cut_off, {"node": 2}) is not None
    assert refused is is_waited_for
    noticed = interpreter.after(by_label[ActionLabel.ISOLATE], cut_off, {"node": 1})
    assert interpreter.refusal(take_over, noticed, {"node": 2}) is None


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "name"),
    [(ResourceKind.APPLICATION, "no-dual-activity"), (ResourceKind.ADDRESS, "one-answers")],
)
def test_a_group_whose_machine_is_offline_is_taken_over_at_once(kind, name):
    """So the other resources run twice: nobody has to wait for a host without machines."""
    machine = Resource("machine", ResourceKind.VIRTUAL_MACHINE, writes_to=CLUSTER.volumes)
    group = Group("mixed", (machine, Resource("beside", kind)))
    mixed = replace(CLUSTER, groups=(group,))
    (claim,) = (claim for claim in claims_about_groups(mixed) if claim.name == name)
    (result,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    assert isinstance(result.answer, Refuted)
    assert len(result.answer.trace) == 4
    explanation = result.explanation()
    assert explanation is not None
    assert "HOST1 is isolated, beside can be active on " in str(explanation.text())


def claims(group: str) -> dict[str, Claim]:
    return {c.name: c for c in claims_about_groups(CLUSTER) if c.about == group}


@pytest.mark.slow
def test_a_machine_that_runs_twice_is_explained_with_what_would_have_kept_it_from_that():
    query = Query(claims(BUILD)["isolated-machine-runs-once"], QueryKind.CLAIM)
    (result,) = decide_batch([query], 300.0, certify=False)
    assert isinstance(result.answer, Refuted)
    explanation = result.explanation()
    assert explanation is not None
    text = str(explanation.text())
    assert "HOST1 has been isolated for 240 s: its resiliency period is over." in text
    assert "If HOST1 is isolated, Build can be active on HOST1 and HOST2 at the same time." in text
    assert "Since step 2, HOST1 is in the Isolated state and not monitored by the cluster." in text
    assert "which HOST1 then loses, or by a file server" in text
    assert "has not noticed" not in text


@pytest.mark.slow
@pytest.mark.parametrize("whole", ["vm-runs-once", "no-dual-activity", "one-owner"])
def test_a_machine_that_runs_twice_in_isolation_refutes_the_others_as_well(whole):
    """As in `test_unnoticed`, a solver confirms it."""
    part, claim = claims(BUILD)["isolated-machine-runs-once"], claims(BUILD)[whole]
    assert part.name in claim.shown_by
    assert part.scenario == claim.scenario
    model = claim.scenario.model()
    some, all_ = part.make_property(model), claim.make_property(model)
    assert isinstance(some, Always)
    assert isinstance(all_, Always)
    solver = z3.Solver()
    solver.add(*(lemma.formula for lemma in model.system.offered), z3.Not(some.formula))
    assert solver.check() == z3.sat
    solver.add(all_.formula)
    assert solver.check() == z3.unsat


@pytest.mark.slow
@pytest.mark.parametrize("label", [ActionLabel.ISOLATE, ActionLabel.RETURN, ActionLabel.FORM])
def test_what_an_isolated_node_runs_is_remembered(label):
    """The claim notices a step of each of these action labels that may do anything."""
    model = Groups(CLUSTER, Assumptions((BUILD,), Detection.EVENTUAL))
    mutate = replace(model, rewriting=lambda system: anything(system, label))
    claim = about(stale_remembered(mutate, BUILD), label, mutate)
    found = searched(bmc.find_shortest, mutate.system, claim, 3, lambda: 3600.0)
    assert isinstance(found, Refuted)
    assert mutate.system.action[found.trace.steps[-1].action].label is label
