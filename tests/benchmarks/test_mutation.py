"""The mutation run (benchmarks.mutation) kills what it should and nothing else."""

from dataclasses import dataclass, replace

import pytest
import z3

from benchmarks.mutation.baseline import Baseline
from benchmarks.mutation.declared import declared_mutants
from benchmarks.mutation.difference import difference
from benchmarks.mutation.equivalence import ELSEWHERE, adds_no_steps, why_equivalent
from benchmarks.mutation.helper_outcomes import on_target
from benchmarks.mutation.helpers import Helper, helpers
from benchmarks.mutation.mutants import Dropped, Mutant, Part, mutants
from benchmarks.mutation.outcomes import Outcome, outcome
from benchmarks.mutation.proofs import PROVING
from benchmarks.mutation.score import score
from benchmarks.mutation.targets import MODELS, targets, targets_of
from quorate.checker.claim import Expectation
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.strategies import decide
from quorate.evidence.obligation import Discharged
from quorate.families.windows.config import (
    Cluster,
    FailbackPolicy,
    Group,
    Requirements,
    Resource,
    ResourceKind,
    Window,
)
from quorate.families.windows.groups import ActionLabel
from quorate.system import (
    Action,
    ActionKind,
    ActionLabel as AnyLabel,
    Bits,
    Formula,
    Proved,
    System,
    Variable,
)
from tests.corpus.cases import VOTERS, cluster
from tests.corpus.toys import counter
from tests.sweeping import one_in


@pytest.fixture(scope="module")
def baseline():
    """All claims about three voters that hold whatever fails."""
    return Baseline(next(targets_of("membership", "three", cluster(3, VOTERS), Requirements())))


def guard(label: str, words: str) -> Part:
    return Part(label, Dropped.GUARD, words)


@pytest.mark.slow
def test_nothing_is_killed_where_nothing_is_dropped(baseline):
    for action in baseline.system.actions:
        nothing = Part(action.name, Dropped.GUARD, "nothing")
        same = outcome(baseline, Mutant(action.name, nothing, baseline.system))
        assert (same.killed, same.refuted) == ("", "")


@pytest.mark.slow
def test_nodes_that_form_without_votes_are_killed(baseline):
    (votes,) = baseline.mutants[guard("form", "that about side")]
    result = outcome(baseline, votes)
    assert result.killed == "no proof of no-split-brain"
    assert result.refuted == "no-split-brain in 2"


@pytest.mark.slow
def test_a_cover_that_is_not_reached_is_killed(baseline):
    """If a commit makes no node outdated, all proofs still succeed; only a cover fails."""
    (silent,) = baseline.mutants[Part("commit", Dropped.UPDATE, "current")]
    assert outcome(baseline, silent).killed == "no cover of no-partition-in-time"


def test_a_guard_that_others_imply_is_equivalent(baseline):
    (somebody,) = baseline.mutants[guard("join", "some node")]
    assert outcome(baseline, somebody).killed == ""
    assert why_equivalent(baseline, somebody) == "implied by the rest"


def test_an_update_that_matters_is_not_equivalent(baseline):
    (listens,) = baseline.mutants[Part("crash", Dropped.UPDATE, "up")]
    assert outcome(baseline, listens).killed == "no proof of faults-take-effect"
    assert why_equivalent(baseline, listens) == ""


def test_a_guard_without_which_others_take_the_same_steps_is_equivalent(baseline):
    """Starting nodes of which some are up is the same as starting the others."""
    (fewer,) = baseline.mutants[guard("restart", "side and up is empty")]
    assert why_equivalent(baseline, fewer) == ELSEWHERE
    assert not adds_no_steps(baseline, fewer_votes(baseline))


def fewer_votes(baseline: Baseline) -> Mutant:
    """Lets nodes form a cluster without enough votes, which no other action does."""
    (mutant,) = baseline.mutants[guard("form", "that about side")]
    return mutant


def system_of(*actions: Action) -> System:
    numbers = Variable("a", Bits(("x", "y", "z")))
    return System("small", (numbers,), (numbers.term == 0,), actions)


def test_new_steps_are_matched_with_those_of_any_action() -> None:
    """On eight states, where all steps can be counted: if one action clears the lowest bit and
    another clears all bits, the first may as well clear the only bit."""
    a = Variable("a", Bits(("x", "y", "z"))).term
    lowest = Action.of(
        ToyLabel.LOWEST, ActionKind.FAULT, (a != 0, a & (a - 1) != 0), {"a": a & (a - 1)}
    )
    every = Action.of(ToyLabel.EVERY, ActionKind.FAULT, (a != 0,), {"a": a & 0})
    for actions, expected in (((lowest, every), True), ((lowest,), False)):
        system = system_of(*actions)
        dropped = [m for m in mutants(system) if m.action == "lowest" and m.guard]
        result = {
            adds_no_steps(Toy(system), candidate) for candidate in dropped if not implied(candidate)
        }
        assert result == {expected}


def implied(mutant: Mutant) -> bool:
    """If more than one bit is set, one is."""
    return "some" in mutant.part.words and "f(" not in mutant.part.words


class ToyLabel(AnyLabel):
    LOWEST = "lowest"
    EVERY = "every"


@dataclass(frozen=True)
class Toy:
    """A baseline without known invariants."""

    system: System
    invariant: tuple[Formula, ...] = ()

    def defined(self, formula: Formula) -> Formula:
        return formula


@pytest.mark.slow
def test_a_declared_mutant_that_is_no_longer_refuted_is_killed():
    """A partition that stops after any loss must be changed by a crash, or the broken rule has no
    effect."""
    mutant = next(
        candidate
        for candidate in declared_mutants("membership")
        if candidate.claim.name == "survives-crash(1)"
    )
    assert mutant.is_lost_without(Part("crash", Dropped.UPDATE, "partition"))
    assert not mutant.is_lost_without(Part("crash", Dropped.UPDATE, "up"))
    assert not mutant.is_lost_without(Part("crash", Dropped.UPDATE, "no such variable"))


@pytest.mark.slow
def test_models_have_their_own_mutants_and_systems():
    for model_name, scenario in MODELS.items():
        assert declared_mutants(model_name)
        assert all(
            isinstance(candidate.claim.scenario, scenario)
            for candidate in declared_mutants(model_name)
        )
        of_model_name = [target for target in targets() if target.model_name == model_name]
        assert all(isinstance(c.scenario, scenario) for s in of_model_name for c in s.claims)
        assert len({target.title for target in of_model_name}) == len(of_model_name)


@pytest.mark.slow
def test_every_label_of_groups_happens_on_some_target():
    systems = [
        target.scenario.model().system for target in targets() if target.model_name == "groups"
    ]
    assert {action.label for system in systems for action in system.actions} == set(ActionLabel)


def helper(name: str, words: str) -> Helper:
    return next(entry for entry in helpers() if (entry.name, entry.words) == (name, words))


def baseline_of(cluster: Cluster) -> Baseline:
    return Baseline(next(targets_of("groups", "one", cluster, Requirements())))


VM = Resource("vm", ResourceKind.VIRTUAL_MACHINE, writes_to=("V1", "V2"))
TWO_VOLUMES = replace(cluster(2, VOTERS), groups=(Group("G", (VM,)),), volumes=("V1", "V2"))
AT_NIGHT = Group(
    "G",
    (Resource("app"),),
    cluster(3, VOTERS).node_names,
    failback=FailbackPolicy.WINDOW,
    window=Window(22, 5),
)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("broken", "config", "killed"),
    [
        (
            helper("_required", "only the first of placed.group.resources[place].writes_to"),
            TWO_VOLUMES,
            "no proof of vm-has-disk",
        ),
        (
            helper("Window.open_at", "one more: hour < self.end"),
            replace(cluster(3, VOTERS), groups=(AT_NIGHT,)),
            "no proof of failback-by-policy",
        ),
        # Nobody is avoided where there is one group.
        (helper("PlacedGroup.avoided", "only the first of self.rivals"), TWO_VOLUMES, ""),
    ],
)
def test_a_helper_that_goes_wrong_is_killed_where_that_matters(broken, config, killed):
    result = on_target(broken, baseline_of(config))
    assert result.killed == killed
    assert bool(result.equivalent) is not bool(killed)


def test_a_broken_helper_is_restored():
    window, hour = Window(22, 5), 5
    with helper("Window.open_at", "one more: hour < self.end").broken():
        assert window.open_at(hour)
    assert not window.open_at(hour)


@pytest.mark.slow
def test_every_helper_is_used_on_some_target():
    unused = {(entry.module, entry.name) for entry in helpers()}
    # These clusters use nearly every helper, so the others rarely have to be built.
    first = ("hyper-v, DC1 and DC2", "two-nodes-cloud", "failback-at-night", "isolated-machines")
    first += ("small/two-sites-2012-r2", "four-two-sites-third-share", "start-order", "by-site")
    first += ("five, any two faults", "small/three-nodes-2012-r2", "web-pair, fenced")
    for target in sorted(targets(), key=lambda t: t.title.rpartition(" ")[0] not in first):
        if unused:
            unused -= Baseline(target).called
    assert not unused


@pytest.mark.slow
@pytest.mark.parametrize("part", one_in(20, range(20)))
def test_every_helper_can_be_broken(part):
    for entry in helpers()[part::20]:
        with entry.broken():
            pass


def test_the_score_counts_each_mutant_once():
    killed = Outcome(
        "groups", guard("start", "some node"), "no proof of completes", "completes in 3"
    )
    survivor = Outcome("groups", guard("start", "no starting"))
    other = Outcome("groups", guard("start", "no failed"), differs="start: only the mutant has it")
    page = "".join(score([killed, survivor, other], list(MODELS)))
    assert "| groups, guards | 3 | 1 | 1 | 0 | 1 | 1 |" in page.splitlines()
    assert "| groups, updates | 0 | 0 | 0 | 0 | 0 | 0 |" in page.splitlines()
    assert "groups" not in "".join(score([killed], ["membership"]))


def with_first_action(system: System, **changes: object) -> System:
    """The counter with its first action changed."""
    first, *others = system.actions
    return replace(system, actions=(replace(first, **changes), *others))


def test_a_difference_is_shown_by_the_shortest_run_to_it() -> None:
    """The run may belong to either system; all steps but the last belong to both."""
    system = counter()
    count = system.variable["count"].term
    wider = with_first_action(system, guard=(count != 7,))
    assert difference(system, wider) == f"{'count, ' * 5}count: only the mutant has such a step"
    less = difference(system, with_first_action(system, guard=(z3.ULT(count, 2),)))
    assert less == "count, count, count: the mutant has no such step"
    other = with_first_action(system, updates={"count": z3.If(count == 1, count + 2, count + 1)})
    assert difference(system, other) == "count, count: other count"
    never_reset = replace(system, actions=system.actions[:1])
    assert difference(system, never_reset).endswith("count, reset: the mutant has no such step")


def test_equal_systems_and_unreachable_changes_have_no_difference() -> None:
    system = counter()
    count = system.variable["count"].term
    beyond = with_first_action(system, guard=(z3.Or(z3.ULT(count, 5), count == 6),))
    assert difference(system, system) == difference(system, beyond) == ""


@pytest.mark.slow
@pytest.mark.parametrize("part", one_in(100, range(100)))
def test_no_proof_is_missed_on_a_target_before_anything_is_broken(part):
    """Otherwise every mutant would count as killed there."""
    discharged, missed = Discharged(), []
    # Neighbouring targets have many obligations in common.
    count = len(targets())
    for target in targets()[count * part // 100 : count * (part + 1) // 100]:
        model = target.scenario.model()
        checker = Checker(model.system, lambda: 600.0, PROVING, discharged)
        for claim in target.claims:
            if claim.expectation is Expectation.HOLDS:
                verdict = decide(checker, claim.make_property(model), claim.depth_bound)
                missed += [] if isinstance(verdict, Proved) else [(target.title, claim.name)]
    assert missed == []
