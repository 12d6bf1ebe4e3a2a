"""Finds the guards of specs that no property needs, by leaving out one at a time."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.checker.claim import Claim, Expectation
from quorate.checker.deciding.solve import solve
from quorate.checker.notes import Note, NoteKind
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.checker.query import ProofFound
from quorate.checker.results import Result
from quorate.checker.selection import Selection
from quorate.checker.specs.claims import spec_claim
from quorate.checker.specs.files import SpecScenario, SpecSubject, sizes_in_words
from quorate.checker.specs.model import compiled
from quorate.errors import InputError
from quorate.spec.compiler import Requirement
from quorate.spec.debugger import NO_ERRORS
from quorate.spec.language import LIVENESS, Role

MOST_SECONDS = 5.0
"""For each property of each mutant."""


@dataclass(frozen=True)
class _Mutants(Selection):
    """The properties of the `subjects`, once without each guard. Lemmas are only means to a proof,
    and a `sometimes` cannot need a guard, since leaving one out only adds runs."""

    subjects: tuple[str, ...] = ()

    def claims(self) -> Sequence[Claim]:
        scenarios = {claim.subject: claim.scenario for claim in super().claims()}
        return [
            *_of_mutants(scenario)
            for subject, scenario in scenarios.items()
            if subject.name in self.subjects and isinstance(scenario, SpecScenario)
        ]


def _of_mutants(scenario: SpecScenario) -> Iterator[Claim]:
    instance = scenario.instance
    if instance.with_role(Role.EVENTUALLY_ALWAYS):
        return  # Only the search decides such a property, and the search cannot omit a guard.
    actions = {action.name for action in instance.actions}
    for guard in compiled(instance, ()).requirements:
        if actions.isdisjoint(guard.actions):
            continue
        try:
            may_fail = compiled(instance, (guard,)).errors is not None
        except InputError:  # The rest of the action makes no sense without the guard.
            continue
        mutant = SpecScenario(instance, without=(guard,))
        for method in instance.with_role(Role.ALWAYS, Role.EACH_STEP, *LIVENESS):
            yield spec_claim(mutant, method.name, expectation=Expectation.OPEN)
        if may_fail:
            yield spec_claim(replace(mutant, errors=True), NO_ERRORS, expectation=Expectation.OPEN)


def unneeded_guards(
    selection: Selection, results: Sequence[Result], limits: Limits | None, progress: Progress
) -> list[Note]:
    """Notes on unneeded guards, for the first size of each spec whose `results` at that size are as
    expected."""
    first: dict[type, SpecSubject] = {}
    for result in results:
        scenario = result.claim.scenario
        is_compiled = isinstance(scenario, SpecScenario) and not (
            scenario.not_compiled or scenario.slice
        )
        if (
            isinstance(scenario, SpecScenario)
            and is_compiled
            and not scenario.instance.spec.__violates__
        ):
            first.setdefault(scenario.instance.spec, scenario.subject)
    failing = {r.claim.subject for r in results if r.is_promised and not r.as_expected}
    subjects = tuple(subject.name for subject in first.values() if subject not in failing)
    if not subjects:
        return []
    limits = limits or Limits()
    limits = replace(limits, seconds=min(limits.seconds, MOST_SECONDS))
    mutants = _Mutants(selection.family, selection.config, subjects=subjects)
    by_guard: dict[SpecScenario, list[Result]] = {}
    for result in solve(mutants, limits, progress):
        if isinstance(result.claim.scenario, SpecScenario):
            by_guard.setdefault(replace(result.claim.scenario, errors=False), []).append(result)
    return [
        _note(scenario, guard, is_proved=all(isinstance(r.answer, ProofFound) for r in answers))
        for scenario, answers in by_guard.items()
        if all(result.trace is None for result in answers)
        for guard in scenario.without
    ]


def _note(scenario: SpecScenario, guard: Requirement, *, is_proved: bool) -> Note:
    spec, sizes = scenario.instance.spec.__name__, sizes_in_words(scenario.sizes)
    finding = f"no property of {spec} needs" if is_proved else f"it is unknown whether {spec} needs"
    text = f"{finding} `{guard.text}`{sizes and f' for {sizes}'}"
    return Note(NoteKind.DOUBTFUL, guard.place.relative(), text, id="unneeded-guard")
