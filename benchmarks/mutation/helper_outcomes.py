"""What happens to mutants of helpers: a claim is no longer proved, or a solver shows that no step
has changed."""

import time
from collections.abc import Iterator, Sequence
from dataclasses import replace

import z3

from benchmarks.mutation.baseline import Baseline, baseline
from benchmarks.mutation.difference import difference
from benchmarks.mutation.helpers import Helper, helpers
from benchmarks.mutation.limits import MAX_TARGETS, QUERY_SECONDS
from benchmarks.mutation.outcomes import Outcome
from benchmarks.mutation.proofs import contradict, is_rejected, kill_among
from benchmarks.mutation.runs import has_no_run
from benchmarks.mutation.targets import targets
from quorate.checker.claim import Expectation
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.strategies import REACH, decide
from quorate.evidence.certificates.systems import Obligations
from quorate.system import Formula, System

_NO_MODEL = ValueError, LookupError, AttributeError, TypeError, RecursionError, z3.Z3Exception


def chosen(only: str) -> Sequence[int]:
    """The numbers of the helpers with `only` in their name."""
    return [number for number, helper in enumerate(helpers()) if only in helper.name]


def helper_outcome(number: int) -> Outcome:
    """The outcome of a mutant. It is killed if that happens on one target, and equivalent if it is
    so on all that use the function. If none does, it survives."""
    started, helper = time.monotonic(), helpers()[number]
    outcomes = list[Outcome]()
    for place in _places(helper):
        outcomes.append(on_target(helper, baseline(place)))
        if outcomes[-1].killed:
            break
    return replace(_together(helper, outcomes), seconds=time.monotonic() - started)


def _places(helper: Helper) -> Iterator[int]:
    """The numbers of the targets that use the function, by their rank."""
    own = [
        place for place, target in enumerate(targets()) if target.model_name == helper.model_name
    ]
    for place in sorted(own, key=lambda place: targets()[place].rank):
        if (helper.module, helper.name) in baseline(place).called:
            yield place


def _together(helper: Helper, outcomes: Sequence[Outcome]) -> Outcome:
    for outcome in outcomes:
        if outcome.killed:
            return outcome
    affected = [outcome.where for outcome in outcomes if not outcome.equivalent]
    reasons = dict.fromkeys(outcome.equivalent for outcome in outcomes)
    words = "" if affected else " or ".join(reasons)
    places = [place for place in _places(helper) if targets()[place].title in affected]
    differs = next(
        filter(None, (_difference(helper, baseline(n)) for n in places[:MAX_TARGETS])), ""
    )
    where = ", ".join(affected) if outcomes else "no cluster uses it"
    return Outcome(helper.model_name, helper.part, equivalent=words, differs=differs, where=where)


def on_target(helper: Helper, baseline: Baseline) -> Outcome:
    """The outcome of the mutant on one target."""
    claims = [claim for claim in baseline.target.claims if claim.expectation is Expectation.HOLDS]
    surviving = Outcome(helper.model_name, helper.part, where=baseline.target.title)
    whole = baseline.system
    with helper.broken():
        try:
            model = baseline.target.scenario.model()
            system = model.system
            if _are_the_same(whole, system, None):
                return replace(surviving, equivalent="every step is built as it was")
            properties = [(claim, claim.make_property(model)) for claim in claims]
            covers = [(claim, claim.make_cover(model)) for claim in claims]
        except _NO_MODEL as error:
            return replace(surviving, killed=f"no model: {type(error).__name__}")
    if _are_the_same(whole, system, baseline):
        return replace(surviving, equivalent="the same steps wherever a run comes")
    obligations, proofs = (
        Obligations(system),
        {expected.claim: expected for expected in baseline.expected},
    )
    again = (replace(proofs[claim], property=claimed) for claim, claimed in properties)
    doubtful = [expected for expected in again if is_rejected(baseline, obligations, expected)]
    killed, refuted = kill_among(baseline, system, doubtful)
    if killed:
        return replace(surviving, killed=killed, refuted=refuted)
    clock = Clock(QUERY_SECONDS)
    checker = Checker(system, clock.remaining, discharged=baseline.discharged)
    for claim, cover in covers:
        clock.begin(1)
        if has_no_run(
            decide(checker, cover.never, claim.depth_bound, claim.path, strategy=REACH), clock
        ):
            return replace(surviving, killed=f"no cover of {claim.name}")
    return surviving


def _difference(helper: Helper, baseline: Baseline) -> str:
    whole = baseline.system
    with helper.broken():
        system = baseline.target.scenario.model().system
    return difference(whole, system, baseline.lemmas)


def _are_the_same(original: System, mutated: System, baseline: Baseline | None) -> bool:
    """Whether both systems have the same numbers and initial states, and the same steps from every
    state in the known invariant. Without a baseline, only systems with the same terms count as the
    same."""
    if not all(
        a.body.eq(b.body) for a, b in zip(original.definitions, mutated.definitions, strict=True)
    ):
        return False
    if {action.name for action in original.actions} != {action.name for action in mutated.actions}:
        return False
    if not all(map(z3.eq, original.initial, mutated.initial)):
        begins = [z3.And(*system.full_initial) for system in (original, mutated)]
        if baseline is None or not contradict(baseline.defined(z3.Xor(*begins))):
            return False
    return all(
        z3.is_false(differs)
        or (baseline is not None and contradict(*baseline.invariant, baseline.defined(differs)))
        for action in original.actions
        for differs in _differences(original, mutated, action.name)
    )


def _differences(original: System, mutated: System, name: str) -> Iterator[Formula]:
    """Formulas for a step that only one of them has, or that leads elsewhere."""
    before, after = original.action[name], mutated.action[name]
    guards = [z3.And(*action.full_guard) for action in (before, after)]
    yield z3.BoolVal(False) if guards[0].eq(guards[1]) else z3.Xor(*guards)
    for variable in original.variables:
        terms = [action.updates.get(variable.name, variable.term) for action in (before, after)]
        if not terms[0].eq(terms[1]):
            yield z3.And(guards[0], terms[0] != terms[1])
