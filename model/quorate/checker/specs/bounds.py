"""Qualifies proofs about a spec with the bounds that limit its executions.

Constraints are always reported. The network's default capacity is reported unless it is proved to
hide nothing, and larger capacities are first searched for a counterexample. The maximum length of a
list is reported unless the list is proved to stay within it without the guards that test it.
The end of a clock is reported unless all timers fit before it.
"""

import itertools
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from quorate.checker.claim import Expectation
from quorate.checker.deciding.clock import Clock
from quorate.checker.model import Model
from quorate.checker.query import ProofFound, Query, QueryKind, SizesSearched
from quorate.checker.results import MODEL, Result
from quorate.checker.specs.claims import PropertyOf, spec_claim
from quorate.checker.specs.clock_end import clock_end
from quorate.checker.specs.explicit_batch import ExplicitBatch
from quorate.checker.specs.files import SpecScenario
from quorate.checker.specs.model import SpecModel, compiled, sliced
from quorate.checker.specs.other_sizes import SMALL_SIZES, AnySizeSpecModel, with_sizes
from quorate.checker.specs.python_checker import PythonChecker
from quorate.checker.specs.python_model import LARGER_CAPACITY, PythonModel
from quorate.engines.spec_search.calls import NETWORK
from quorate.spec.debugger import NO_ERRORS
from quorate.spec.language import ANY, LIVENESS
from quorate.spec.lengths import LengthBound
from quorate.spec.network import default_capacity, drops_copies, may_count_copies
from quorate.spec.order.watching import separate_doubts
from quorate.system import Refuted, Unknown
from quorate.system.cpu_time import countdown
lazy from quorate.checker.specs.vacuity import why_vacuous

_LARGER = ((3, 60_000), (4, 10_000), (8, 5000), (64, 5000))
"""The capacities that are searched for a counterexample, each with its budget of calls."""
_BRIEF = 3000
"""The budget of calls at each small size, for a claim about any size."""


@dataclass
class Bounds:
    """The bounds on one batch of queries.

    `explicit` is the batch's explicit search, if it has one. `decide` answers a query about another
    scenario.
    """

    scenario: SpecScenario
    queries: Sequence[Query]
    explicit: ExplicitBatch | None
    decide: Callable[[Query], Result]
    clock: Clock

    def applied_to(self, result: Result) -> Result:
        """Add the bounds to a proof, unless it is vacuous or a larger capacity refutes it."""
        if isinstance(result.answer, SizesSearched) and self.scenario.capacity:
            refuted = self._refutation(result.query)
            return replace(result, answer=refuted, induction=None) if refuted else result
        if not isinstance(result.answer, ProofFound) or self.scenario.without:
            return result
        bounds = self.scenario.constraints
        if default_capacity(self.scenario.instance) and self._capacity_matters(result.query):
            bounds += self.scenario.capacity
            result = replace(result, answer=self._refutation(result.query) or result.answer)
        if isinstance(result.answer, ProofFound) and self.scenario.constraints:
            checker = self.explicit.checker_of(result.query) if self.explicit else None
            if reason := why_vacuous(result.query, self.clock.for_checking(), checker):
                result = replace(result, answer=Unknown(reason, MODEL))
        if isinstance(result.answer, ProofFound):
            bounds += self._lengths
            if (end := clock_end(self.scenario.instance)) and end.may_cut_a_timer:
                bounds += (f"{end.text}, which may come before a timer expires",)
        if isinstance(result.answer, ProofFound):
            return replace(result, answer=replace(result.answer, bounds=bounds))
        return replace(result, certificate={})

    @cached_property
    def _lengths(self) -> tuple[str, ...]:
        return tuple(bound.text for bound in self.scenario.lengths if self._may_hide(bound))

    def _may_hide(self, bound: LengthBound) -> bool:
        instance = self.scenario.instance
        if self.scenario.not_compiled or self.scenario.slice:
            return not self._is_omitted(bound.attribute)
        guards = [
            [
                guard
                for guard in compiled(instance, ()).requirements
                if (guard.place.source, guard.place.line, guard.text)
                == (place.source, place.line, text)
            ]
            for place, text in bound.tests
        ]
        without = tuple(dict.fromkeys(itertools.chain(*guards)))
        if not all(guards) or sliced(instance, without):
            return True
        # An overflow is found much sooner at one size than a proof for any size fails.
        free = (name for name, size in self.scenario.sizes.items() if size is ANY)
        sizes = {**instance.sizes, **dict.fromkeys(free, bound.longest + 1)}
        instances = (replace(instance, sizes=sizes), instance)
        unguarded = dict.fromkeys(SpecScenario(each, True, without) for each in instances)
        return any(map(self._may_fail, unguarded))

    def _is_omitted(self, attribute: str) -> bool:
        """Whether the proof is about a slice that lacks the attribute, and so lacks its bound."""
        slice_ = self.scenario.slice if self.scenario.is_for_any_size else None
        return slice_ is not None and attribute in slice_.omissions.attributes

    def _may_fail(self, scenario: SpecScenario) -> bool:
        claim = spec_claim(scenario, NO_ERRORS, expectation=Expectation.OPEN)
        return not isinstance(self.decide(Query(claim, QueryKind.CLAIM)).answer, ProofFound)

    def _capacity_matters(self, query: Query) -> bool:
        instance = self.scenario.instance
        if self._is_omitted(NETWORK):
            return False
        if drops_copies(instance.spec):
            # Only the fault `repeat` restores a dropped copy, and only between two steps.
            liveness = [PropertyOf(method.name) for method in instance.with_role(*LIVENESS)]
            return query.claim.make_property in liveness or may_count_copies(instance.spec)
        return self._may_block

    @cached_property
    def _may_block(self) -> bool:
        if self.explicit and (is_blocked := self.explicit.python.is_blocked) is not None:
            return is_blocked
        strict = replace(self.scenario.instance, fails_at_capacity=True)
        scenario = SpecScenario(strict, errors=not self.scenario.not_compiled)
        if scenario.is_for_any_size:
            # A proof for any size would take much longer to fail.
            remaining = self.clock.counting(1 / 4)
            for _, model in self._python_models(scenario.model()):
                checker = PythonChecker(model, [NO_ERRORS], [NO_ERRORS])
                with separate_doubts(strict, {}):
                    checker.search(remaining, _BRIEF)
                if isinstance(checker.verdict(NO_ERRORS), Refuted):
                    return True
        return self._may_fail(scenario)

    def _refutation(self, query: Query) -> Refuted | None:
        if not isinstance(asked := query.claim.make_property, PropertyOf):
            return None
        for capacity, sizes, checker in self._larger_searches:
            if isinstance(found := checker.verdict(asked.method), Refuted):
                initial = {**found.trace.initial, LARGER_CAPACITY: capacity}
                trace = with_sizes(replace(found.trace, initial=initial), sizes)
                return replace(found, trace=trace, shortest=False)
        return None

    @cached_property
    def _larger_searches(self) -> list[tuple[int, Mapping[str, int], PythonChecker]]:
        asked = (query.claim.make_property for query in self.queries)
        names = [own.method for own in asked if isinstance(own, PropertyOf)]
        searches, remaining = [], self.clock.counting(1)
        for sizes, model in self._python_models(self.queries[0].model()):
            for capacity, calls in _LARGER:
                checker = PythonChecker(model.with_capacity(capacity), names, ())
                with separate_doubts(model.source, {}):
                    checker.search(countdown(remaining() / 2), _BRIEF if sizes else calls)
                searches.append((capacity, sizes, checker))
                if not (checker.is_blocked or drops_copies(model.source.spec)):
                    break
        return searches

    def _python_models(self, model: Model) -> Iterator[tuple[Mapping[str, int], PythonModel]]:
        """Yield the models to search, each with the sizes that it has in place of ANY."""
        if isinstance(model, AnySizeSpecModel):
            free = [name for name, size in self.scenario.sizes.items() if size is ANY]
            for sizes in (dict.fromkeys(free, size) for size in SMALL_SIZES):
                yield sizes, model.at(sizes)
        elif self.explicit:
            yield {}, self.explicit.python.assumed
        elif isinstance(model, SpecModel | PythonModel):
            yield {}, model.python if isinstance(model, SpecModel) else model
