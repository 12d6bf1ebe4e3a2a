"""When the explicit search is asked about a spec, and when the symbolic engines are.

Nothing predicts which will be faster, so they take turns of growing length. The symbolic engines
start, because their proofs have lemmas and certificates for other solvers.
"""

import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cache, cached_property, partial

from quorate.checker.claim import Expectation
from quorate.checker.deciding.accept import by_exhaustion, for_any_size
from quorate.checker.deciding.any_size import AnySizeModel, AnySizeProver
from quorate.checker.deciding.clock import ALLOWANCE, Clock
from quorate.checker.deciding.inferred import Safety
from quorate.checker.model import Model
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.results import MODEL, Result
from quorate.checker.specs.claims import PropertyOf, claim_name
from quorate.checker.specs.files import SpecScenario
from quorate.checker.specs.model import SpecModel, for_some
from quorate.checker.specs.other_sizes import AnySizeSpecModel, refuted_in_few_rounds
from quorate.checker.specs.python_checker import Exhausted, PythonChecker
from quorate.checker.specs.python_model import PythonModel
from quorate.checker.specs.translations import TranslationCheck, Withdrawn
from quorate.errors import InputError
from quorate.evidence.translation.agreement import Disagreement
from quorate.spec.compiler import CompiledSpec
from quorate.spec.debugger import NO_DEADLOCK, NO_ERRORS
from quorate.spec.language import ANY, LIVENESS, Role
from quorate.system import ActionKind, Refuted, Unknown
from quorate.system.cpu_time import countdown
from quorate.system.first_order.terms import TRUE, Invariant, Sizes, or_
from quorate.text import number_of
lazy from quorate.checker.deciding.certify import manifest_path, statement
lazy from quorate.checker.specs.induction import StepFinder
lazy from quorate.checker.specs.induction_report import describe
lazy from quorate.checker.specs.long_waits import refuted_after_waiting
lazy from quorate.engines.spec_search.search import ENGINE
lazy from quorate.evidence.certificates.making import search_certificate

TURNS = ((0.7, 2.0), (4.0, math.inf))
"""The seconds that the symbolic engines and then the search get in each of their first turns."""
REFUTING_TURNS = ((2.0, 2.0), (4.0, math.inf))
"""For a broken variant, whose counterexample is often too deep for the search to find quickly."""
LIVENESS_TURNS = ((0.7, 15.0), (4.0, math.inf))
"""The symbolic engines seldom decide a liveness property sooner than the search."""
TIMER_TURNS = ((0.7, 1.0), (19.0, math.inf))
"""A clock seldom lets the search end, and lemmas about time take some seconds to infer."""
CONSTRAINED_TURNS = ((0.7, math.inf),)
_LONG_WAIT = 30
"""The explicit search soon finds a race between timers of up to this many ticks."""
_FOR_A_RACE, _FOR_AN_EXPECTED_RACE = 1.5, 8.0
"""The seconds for finding a race before the symbolic engines get all the time."""
_BEFORE_SHORT_TIMERS, _FOR_SHORT_TIMERS = 5000, 8.0
"""The calls of a search after which it is tried with shorter timers, and the seconds for that."""
_FEW_MEMBERS = 3
"""With more members in a sort, a proof for any size is often the quickest."""
_BEFORE_ANY_SIZE = 0.5
"""The seconds that the search gets before that proof is tried."""
_FOR_PROCESSES = 2.0
"""The search starts with these seconds if there are processes, whose long traces slow solvers."""
SHARE = 1 / 2
"""The usual part of the remaining time for one phase. The search of a compiled spec gets this part
of the limit for all queries together."""
MOST = 3 / 4
"""The part for the main phase, after which only brief ones follow."""
CHECKING, WARNING, SHORTENING = 500, 5000, 20_000
"""The calls of a search that checks a proof, that looks for a deadlock to warn of, and
that looks for a shorter run."""


@dataclass
class ExplicitBatch:
    """Decides a batch of queries about a spec by explicit-state search."""

    python: PythonChecker
    clock: Clock
    translations: TranslationCheck
    certify: bool
    dependent: Sequence[str] = ()
    """The properties whose proofs rely on this batch's no-errors, which the search checks too."""
    _searched_for: float = 0.0
    """The seconds that the search has been given, for all queries together."""
    _has_walked: bool = False
    _has_tried_short_timers: bool = False
    _any_size: AnySizeProver | None = None
    _liveness: ExplicitBatch | None = None
    """A search that skips the safety properties, which the symbolic engines usually prove."""

    @classmethod
    def of(
        cls,
        model: Model,
        queries: Sequence[Query],
        clock: Clock,
        translations: TranslationCheck,
        *,
        certify: bool,
    ) -> ExplicitBatch | None:
        """A batch for the queries, or None unless they are about the methods of a spec of one size
        in a file."""
        scenario = queries[0].claim.scenario
        if not isinstance(scenario, SpecScenario) or scenario.without:
            return None
        if not (isinstance(model, SpecModel | PythonModel) and all(map(method_of, queries))):
            return None
        decisive = [method_of(q) for q in queries if _is_decisive(q)]
        dependent = []
        if isinstance(model, SpecModel) and NO_ERRORS in decisive:
            dependent = model.relying_on_no_errors
        wanted = [*dict.fromkeys((*map(method_of, queries), *dependent))]
        python = model.python if isinstance(model, SpecModel) else model
        confirm_slice = None
        if isinstance(model, PythonModel) and not translations.disagreement:
            confirm_slice = cache(partial(translations.confirms_slice, scenario))
        checker = PythonChecker(python, wanted, decisive, confirm_slice)
        batch = cls(checker, clock, translations, certify, dependent)
        live = [name for name in map(method_of, queries) if batch._is_liveness(name)]
        if live and python.is_compiled:
            live += [name for name in map(method_of, queries) if name == NO_DEADLOCK]
            checker = PythonChecker(python, live, [name for name in live if name in decisive])
            batch._liveness = cls(checker, clock, translations, certify)
        return batch

    def checker_of(self, query: Query) -> PythonChecker:
        """Return the search for liveness if it has proved this query, or else the main search."""
        live = self._liveness
        return live.python if live and live.python.finished(method_of(query)) else self.python

    def _is_liveness(self, name: str) -> bool:
        return any(m.name == name for m in self.python.model.instance.with_role(*LIVENESS))

    def decide(self, query: Query, symbolic: Callable[[float], Result]) -> Result:
        """Decides one query. `symbolic` answers the query within so many seconds."""
        if known := self.translations.disagreement:
            result = Result(query, Withdrawn(known, MODEL), 0.0, {})
        else:
            result = self.translations.applied_to(self._decided(query, symbolic), query.model())
        if isinstance(result.answer, Withdrawn):
            result = self._without_compiler(result)
        elif isinstance(result.answer, ProofFound) and result.answer.engine != ENGINE:
            result = self._unless_contradicted(result)
        if is_open(result) and isinstance(model := query.model(), SpecModel):
            result = with_failed_step(result, model.compiled, model.grounding.sizes, self.clock)
        return finished(result)

    def _decided(self, query: Query, symbolic: Callable[[float], Result]) -> Result:
        model, live = query.model(), self._liveness
        # Both searches can answer these queries, so the one that is further ahead continues.
        is_shared = self._is_liveness(method_of(query)) or method_of(query) == NO_DEADLOCK
        if live and is_shared and live._searched_for >= self._searched_for:
            return live._decided(query, symbolic)
        if isinstance(model, SpecModel) and model.not_compiled(method_of(query)):
            return self.searched_up_to(query, self.clock.limit, share=1, walks=True)
        if method_of(query) == NO_DEADLOCK:
            if query.claim.is_warning:
                return self._deadlock_warning(query)
            return self.searched_up_to(query, self.clock.limit, share=1, walks=True)
        if self._searched_for and not self.certify and _is_exact(known := self.result(query)):
            return known
        for result in self._turns(query, symbolic):
            if not result.is_undecided or result.answer.engine == MODEL:
                break
        return result if result.answer.engine == ENGINE else self._shortened(query, result)

    def _turns(self, query: Query, symbolic: Callable[[float], Result]) -> Iterator[Result]:
        """Yield the result of each attempt. The last result says best why a query is undecided."""
        planned: Sequence[tuple[float, float]]
        clock = self.clock
        planned, most, for_search = TURNS, SHARE * clock.limit, SHARE
        if self._is_liveness(method_of(query)):
            planned, most, for_search = LIVENESS_TURNS, clock.limit, MOST
            # Under a constraint, even a symbolic proof needs the whole search to rule out vacuity.
            model = self.python.model
            if model.instance.with_role(Role.CONSTRAINT) and not model.tried:
                planned = CONSTRAINED_TURNS
        elif query.expectation is Expectation.REFUTED and _is_decisive(query):
            planned = REFUTING_TURNS
        elif query.expectation is Expectation.HOLDS and _has_timers(query.model()):
            planned = TIMER_TURNS
        has_processes = any(action.is_process for action in self.python.model.instance.actions)
        takes_turns = has_processes or not self.certify
        turns = [turn for turn in planned if 3 * turn[0] < clock.limit and takes_turns]
        general = _for_any_size(query)
        if has_processes and method_of(query) != NO_ERRORS:
            yield from filter(_is_exact, [self.searched_up_to(query, min(_FOR_PROCESSES, most))])
        for symbolic_seconds, search_seconds in turns:
            yield symbolic(clock.share(SHARE, symbolic_seconds))
            if general:
                yield from filter(_is_exact, [self.searched_up_to(query, _BEFORE_ANY_SIZE)])
                yield self._proved_for_any_size(query, general)
                general = None
            if search_seconds == math.inf:
                yield from self._in_few_rounds(query)
            searched = self.searched_up_to(query, min(search_seconds, most), share=for_search)
            # A proof for only some ints should not take the place of a quick proof for all.
            if _is_exact(searched) or search_seconds == math.inf:
                yield searched
            yield from self._after_waiting(query, 3 * symbolic_seconds)
            self.try_short_timers(_BEFORE_SHORT_TIMERS)
            yield from filter(_is_exact, [self.result(query)])
        if not turns and not self._is_liveness(method_of(query)):
            should_hold = query.expectation is Expectation.HOLDS
            seconds = _FOR_A_RACE if should_hold else _FOR_AN_EXPECTED_RACE
            yield from self._after_waiting(query, seconds, longer_than=0)
        yield (result := symbolic(clock.share(MOST)))
        yield from self._after_waiting(query, math.inf)
        if len(turns) < len(planned):
            yield from self._in_few_rounds(query)
        yield self.searched_up_to(query, most, share=for_search)
        if general:
            yield self._proved_for_any_size(query, general)
        yield self._walked(query)
        yield result

    def try_short_timers(self, most_calls: int) -> None:
        """Search with shorter timers once for all queries, unless a brief search ends."""
        if self.python.model.instance.clock and not self._has_tried_short_timers:
            self._has_tried_short_timers = True
            self.python.search(self.clock.counting(1 / 8), _BEFORE_SHORT_TIMERS)
            remaining = self.clock.counting(SHARE, _FOR_SHORT_TIMERS)
            self.python.guess_with_short_timers(remaining, most_calls)

    def _after_waiting(
        self, query: Query, seconds: float, longer_than: int = _LONG_WAIT
    ) -> Iterator[Result]:
        """Search with many ticks at a time, if a duration is too long for the other searches."""
        model = query.model()
        if not (isinstance(model, SpecModel) and _has_timers(model)):
            return
        free = model.instance.free
        if free and not free.never_safe and query.expectation is Expectation.HOLDS:
            return  # The search for the condition has done the same.
        durations = model.lemma_finder.numbers.durations
        if free or any(each.constant > longer_than for each in durations):
            remaining = self.clock.counting(1 / 3, seconds)
            if refuted := refuted_after_waiting(model, method_of(query), remaining):
                yield Result(query, refuted, 0.0, {})

    def _walked(self, query: Query) -> Result:
        """Take random walks as a last resort, once for all queries."""
        if not self._has_walked and not self._is_liveness(method_of(query)):
            self._has_walked = True
            self.python.walk(self.clock.counting(SHARE))
        return self.result(query)

    def _in_few_rounds(self, query: Query) -> Iterator[Result]:
        """Searches for a counterexample with only a few rounds. Large quorums make counterexamples
        too deep for a search of all terms or ballots."""
        model, name = self.python.model, method_of(query)
        is_large = any(len(own) > _FEW_MEMBERS for own in model.instance.members.values())
        if is_large and _is_decisive(query) and not self._is_liveness(name):
            remaining = self.clock.counting(1 / 5)
            if refuted := refuted_in_few_rounds(model, name, remaining):
                yield Result(query, refuted, 0.0, {})

    def _proved_for_any_size(self, query: Query, general: AnySizeSpecModel) -> Result:
        remaining = self.clock.counting(SHARE)
        # The prover keeps its lemmas for the next query.
        self._any_size = self._any_size or AnySizeProver(general, remaining)
        self._any_size.remaining_seconds = remaining
        result = _proved(self._any_size, query, general.property_of(method_of(query)))
        return self.translations.applied_to(result, self._any_size.model)

    def _deadlock_warning(self, query: Query) -> Result:
        """Search briefly, and then try a proof."""
        result, model = self._searched(query, self.clock.remaining(), WARNING), query.model()
        if not result.is_undecided or not isinstance(model, SpecModel):
            return result
        return without_deadlock(query, model.compiled, model.grounding.sizes) or result

    def _unless_contradicted(self, proof: Result) -> Result:
        """Search briefly, since single steps cannot test how liveness and fairness are encoded."""
        found = self._searched(proof.query, self.clock.for_checking(), CHECKING)
        model = proof.query.model()
        if found.trace is None:
            return proof
        if isinstance(model, SpecModel) and model.compiled.has_suspected_errors:
            return found  # The proof's condition has excluded these steps.
        steps = number_of(len(found.trace), "step")
        error = Disagreement(f"a trace of {steps} contradicts the proof about {proof.title}")
        return self.translations.noted(replace(found, disagreement=str(error)))

    def _without_compiler(self, withdrawn: Result) -> Result:
        """Decide a query by a search that takes nothing on the compiler's word."""
        query, plain = withdrawn.query, self._plain
        result = plain.searched_up_to(query, SHARE * self.clock.limit, share=1, walks=True)
        if result.trace is not None:
            return result
        # If the compiler saw no possible error, then no other claim would report one.
        is_safe = query.claim.provided or isinstance(plain.python.verdict(NO_ERRORS), Exhausted)
        return result if is_safe and not result.is_undecided else withdrawn

    @cached_property
    def _plain(self) -> ExplicitBatch:
        checker = self.python.uncompiled()
        return ExplicitBatch(checker, self.clock, self.translations, self.certify, self.dependent)

    def _shortened(self, query: Query, result: Result) -> Result:
        """Search briefly for a shorter counterexample than that of the symbolic engines."""
        answer = result.answer
        is_finite = isinstance(answer, Refuted) and answer.trace.loop_start is None
        if (
            isinstance(answer, Refuted)
            and is_finite
            and not (answer.shortest or query.is_about_reaching)
        ):
            found = self._searched(query, self.clock.share(SHARE), SHORTENING)
            if found.trace is not None and not self.python.model.tried:
                is_shorter = len(found.trace) < len(answer.trace)
                return (
                    found if is_shorter else replace(result, answer=replace(answer, shortest=True))
                )
        return result

    def searched_up_to(
        self, query: Query, seconds: float, *, share: float = SHARE, walks: bool = False
    ) -> Result:
        """Continue the one search for all queries until it has had `seconds` in total, or this
        `share` of the remaining time. The query that waits for the search pays for it."""
        if seconds <= self._searched_for:
            return self.result(query)
        more, self._searched_for = seconds - self._searched_for, seconds
        return self._searched(query, self.clock.share(share, more), walks=walks)

    def _searched(
        self, query: Query, seconds: float, most_calls: int | None = None, *, walks: bool = False
    ) -> Result:
        self.python.search(countdown(seconds), most_calls, walks=walks)
        return self.result(query)

    def result(self, query: Query) -> Result:
        if not self.python.model.instance.spec.__violates__ and self.python.has_counterexample():
            self.clock.hurry()
        verdict = self.python.verdict(method_of(query))
        if not isinstance(verdict, Exhausted):
            return Result(query, verdict, 0.0, {})
        tried = tuple(self.python.model.tried)
        dependent = self.dependent if method_of(query) == NO_ERRORS else ()
        others = {claim_name(name): self.python.verdict(name) for name in dependent}
        if undecided := [other for other in others.values() if isinstance(other, Unknown)]:
            return Result(query, undecided[0], 0.0, {})
        refuted = {name: other for name, other in others.items() if isinstance(other, Refuted)}
        proof = replace(by_exhaustion(verdict, tried), counterexamples=refuted)
        if not self.certify or query.expectation is Expectation.OPEN:
            return Result(query, proof, 0.0, {})
        about = statement(query)
        about = replace(about, assumptions=tuple(dict.fromkeys((*about.assumptions, *tried))))
        files = search_certificate(about, verdict.states, manifest_path(query))
        return Result(query, proof, 0.0, files)


def _has_timers(model: Model) -> bool:
    if not isinstance(model, SpecModel) or model.system.is_finite:
        return False
    return model.lemma_finder.needs_arithmetic


def finished(result: Result) -> Result:
    if isinstance(result.answer, Refuted) and not result.answer.trace.steps:
        return replace(result, answer=replace(result.answer, shortest=True))
    return result


def without_deadlock(query: Query, spec: CompiledSpec, sizes: Sizes) -> Result | None:
    """Try to prove from the lemmas that some action is always enabled."""
    guards = []
    for action in (a for a in spec.system.actions if a.kind is not ActionKind.FAULT):
        if not any(parameter.arguments for parameter in action.parameters):
            guard = action.guard
            for parameter in action.parameters:
                guard = for_some(parameter, guard, sizes)
            guards.append(guard)
    is_enabled = or_(*guards)
    system = replace(spec.system, lemmas=()) if is_enabled is TRUE else spec.system
    prover = AnySizeProver(AnySizeModel(system, {}, sizes, has_all_lemmas=True), countdown(0.5))
    proof = _proved(prover, query, Invariant(NO_DEADLOCK, is_enabled))
    return None if proof.is_undecided else proof


def with_failed_step(result: Result, spec: CompiledSpec, fixed: Sizes, clock: Clock) -> Result:
    name = method_of(result.query)
    is_safety = name == NO_ERRORS or isinstance(spec.properties.get(name), Safety)
    if not is_safety or clock.is_hurried:
        return result
    # Without this step, UNKNOWN is of little help, so the search may use the allowance. The query
    # for any size has a small share of it, but must try many sizes to find the smallest step.
    is_any_size = any(sort.name not in fixed for sort in spec.system.sorts)
    least = ALLOWANCE if is_any_size else min(ALLOWANCE, clock.for_checking())
    remaining = countdown(max(clock.share(SHARE), least))
    step = StepFinder(spec, fixed, remaining).find(name)
    return replace(result, induction=describe(step) if step else None)


def _for_any_size(query: Query) -> AnySizeSpecModel | None:
    """Return a model for any size if a proof about it is worth trying in place of this query."""
    claim, scenario = query.claim, query.claim.scenario
    assert isinstance(scenario, SpecScenario)
    instance = scenario.instance
    free = instance.general_sorts
    is_large = any(len(instance.members[sort]) > _FEW_MEMBERS for sort in free)
    was_tried = claim.follows_from is not None and claim.follows_from.unless_refuted != claim
    if was_tried or not is_large or query.expectation is not Expectation.HOLDS:
        return None
    sizes = {**instance.sizes, **{sort.__name__: ANY for sort in free}}
    try:
        model = replace(scenario, instance=replace(instance, sizes=sizes)).model()
    except InputError:
        return None
    assert isinstance(model, AnySizeSpecModel)
    if model.slice or (method_of(query) == NO_ERRORS and model.spec and model.spec.uncompiled):
        return None  # The proof would leave out methods that may be compiled at this size.
    return model if method_of(query) in model.properties else None


def _proved(prover: AnySizeProver, query: Query, claim: Safety) -> Result:
    verdict = prover.prove(claim)
    answer = verdict if isinstance(verdict, Unknown) else for_any_size(*verdict)
    return Result(query, answer, 0.0, {})


def is_open(result: Result) -> bool:
    """Whether the engines tried and failed to decide a claim that should hold."""
    should_hold = result.query.expectation is Expectation.HOLDS
    return should_hold and result.is_undecided and result.answer.engine != MODEL


def _is_exact(result: Result) -> bool:
    """Whether a result of the search is a verdict about all values of the parameters."""
    answer = result.answer
    return isinstance(answer, Refuted) or (isinstance(answer, ProofFound) and not answer.tried)


def _is_decisive(query: Query) -> bool:
    """Whether a run for it settles the result of the spec: as a failure, or in a broken variant."""
    is_broken = query.expectation is Expectation.REFUTED and not query.claim.is_sometimes
    return is_broken or query.expectation is Expectation.HOLDS


def method_of(query: Query) -> str:
    """The name of the method that the query checks, or empty if it is about anything else."""
    asked = query.claim.make_property
    return asked.method if query.kind is QueryKind.CLAIM and isinstance(asked, PropertyOf) else ""
