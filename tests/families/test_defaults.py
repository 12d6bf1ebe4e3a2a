"""The default advice, answers and explanation say no more than was proved."""

from dataclasses import replace

import pytest
import z3

from quorate.analysis.fixes import find_advice
from quorate.checker.claim import Expectation, SideCondition
from quorate.checker.deciding.solve import solve
from quorate.checker.family import Edit, Loaded
from quorate.checker.parallel.run import Limits
from quorate.checker.selection import Selection
from quorate.report.reports import Checked
from quorate.system import Ceases, Sometimes, Unknown
from tests.families.store import Store, StoreFamily

pytestmark = pytest.mark.usefixtures("asked_once")

GOOD = Store("Orders", 2, 2, (("a", "east"), ("b", "west"), ("c", "north")))
STALE = replace(GOOD, write=1)
LIMITS = Limits(processes=1)


def impossible(_):
    return Sometimes("nothing", z3.BoolVal(False))


def failures_cease(model):
    actions = tuple(action.name for action in model.system.actions)
    return Ceases("failures cease", actions, ("zone fails: east",), (model.down,))


class Altered(StoreFamily):
    """Has a single edit, to `target`. `changes` alter the claim about reads, by configuration; None
    drops it. The claim about zones is unknown for the configurations in `unknown`."""

    def __init__(self, changes=None, target=GOOD, unknown=()):
        self.changes, self.target, self.unknown = changes or {}, target, unknown

    def claims(self, config):
        reads, zones = super().claims(config)
        changes = self.changes.get(config, {})
        return [zones] if changes is None else [replace(reads, **changes), zones]

    def why_unknown(self, config, claim):
        return "unread" if config in self.unknown and claim.name == "survives-a-zone" else None

    def edits(self, config):
        yield Edit(self.target, "change it")


def repairs(family, config=STALE):
    advice = find_advice(Loaded(family, config, "store.ini"), LIMITS)
    assert advice.failing == ("reads-are-fresh",)
    return len(advice.repairs)


def answer(results):
    return Checked(Loaded(Altered(), GOOD, "store.ini"), results).report.tally


def results_with(**changes):
    return solve(Selection(Altered({GOOD: changes}), GOOD), LIMITS)


@pytest.mark.slow
def test_edit_that_proves_the_claim_is_a_repair_even_if_another_stays_unknown():
    assert repairs(Altered()) == 1
    assert repairs(Altered(unknown=(STALE, GOOD))) == 1


@pytest.mark.parametrize(
    "changes",
    [
        None,
        {"expectation": Expectation.OPEN},
        {"sentence": "some reads return the newest write"},
        {"assuming": "nothing fails"},
        {"provided": SideCondition("clocks agree")},
        {"make_cover": impossible},
    ],
)
def test_edit_that_drops_or_weakens_the_promise_is_no_repair(changes):
    assert repairs(Altered({GOOD: changes})) == 0


def test_edit_that_makes_another_claim_unknown_is_no_repair():
    assert repairs(Altered(unknown=(GOOD,))) == 0


def test_edit_that_refutes_an_undecided_promise_is_no_repair():
    assert repairs(Altered(target=replace(GOOD, write=3), unknown=(STALE,))) == 0


def test_claim_that_should_be_refuted_is_not_repaired_by_proving_it_again():
    target = replace(GOOD, name="Other")
    changes = {config: {"expectation": Expectation.REFUTED} for config in (GOOD, target)}
    assert repairs(Altered(changes, target), GOOD) == 0


@pytest.mark.parametrize(
    ("changes", "verdict"),
    [
        ({}, "2 checks proved"),
        ({"provided": SideCondition("clocks agree")}, "2 checks proved on 1 condition"),
        ({"make_cover": impossible}, "1 check unknown, 1 check proved"),
    ],
)
def test_topic_is_yes_only_for_a_plain_proof(changes, verdict):
    assert answer(results_with(**changes)) == verdict


def test_topic_with_an_undecided_cover_is_not_decided():
    unknown = Unknown("no time", "bmc")
    results = [r if r.is_claim else replace(r, answer=unknown) for r in results_with()]
    assert answer(results) == "2 checks unknown"


def test_lasso_says_what_repeats_in_lines_and_picture(golden):
    run = results_with(make_property=failures_cease, is_liveness=True)[0].run
    golden(run.outline.lines()[-1])
    assert '2:w -> 0:w [label=" forever"' in run.picture()
