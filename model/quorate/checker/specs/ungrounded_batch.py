"""Decides a spec that runs in CPython at one size, by the explicit search or else by invariants.

The search gets most of the time first, unless the state seems to grow without end.
"""

from collections.abc import Callable, Collection
from dataclasses import dataclass, field, replace

from quorate.checker.claim import Expectation
from quorate.checker.deciding.any_size import AnySizeModel
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Result
from quorate.checker.specs.claims import spec_claim
from quorate.checker.specs.explicit_batch import (
    CHECKING,
    MOST,
    SHARE,
    ExplicitBatch,
    finished,
    is_open,
    method_of,
    with_failed_step,
    without_deadlock,
)
from quorate.checker.specs.files import SpecScenario
from quorate.checker.specs.long_waits import refuted_in_slots
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.checker.specs.translations import Withdrawn
from quorate.engines.spec_search.search import ENGINE
from quorate.spec.debugger import NO_ERRORS
from quorate.system import Unknown

_BEFORE_INVARIANTS = 25_000
"""The calls of a search after which it is worth asking whether the state grows without end."""


@dataclass
class UngroundedBatch:
    """`prove` tries to prove a query about a first-order model within so many seconds."""

    scenario: SpecScenario
    search: ExplicitBatch
    prove: Callable[[Query, AnySizeSpecModel, float], Result]
    _error_proofs: dict[AnySizeModel, Result] = field(default_factory=dict)
    _grows_after: dict[int, bool] = field(default_factory=dict)
    hinted: Collection[Query] = field(default=(), kw_only=True)
    """The queries for which an earlier run has left a hint."""

    def decide(self, query: Query) -> Result:
        return finished(self._decided(query))

    def _decided(self, query: Query) -> Result:
        scenario, search, proof = self.scenario, self.search, None
        clock = search.clock
        if (recalled := self._from_hints(query)) and not recalled.is_undecided:
            return recalled
        search.try_short_timers(_BEFORE_INVARIANTS)
        is_endless = self._seems_endless(_BEFORE_INVARIANTS)
        if not (result := search.result(query)).is_undecided:
            return result
        if is_endless:
            if race := self._after_waiting(query, clock.share(1 / 15)):
                return race
            proof = recalled or self._first_proof(query)
            if proof and not proof.is_undecided:
                return proof
        if race := self._after_waiting(query, clock.share(1 / 4)):
            return race
        if is_endless and query.expectation is Expectation.OPEN:
            # A warning is not worth the whole search.
            return proof if proof and query.claim.is_warning else result
        should_hold = query.expectation is Expectation.HOLDS
        may_prove = should_hold and scenario.ungrounded_model.can_prove(method_of(query))
        result = search.searched_up_to(
            query, clock.limit, share=MOST if may_prove else 1, walks=True
        )
        if not (is_open(result) and search.python.has_run_out):
            return result
        if proof is None or scenario.general_model:
            proof = self._by_invariants(query, scenario.ungrounded_model, MOST)
        return self._combined(result, proof) if proof else result

    def _after_waiting(self, query: Query, seconds: float) -> Result | None:
        """Search with many ticks at a time, unless a brief search finds the shortest trace."""
        search = self.search
        instance = self.scenario.instance
        if not (instance.clock or instance.free) or query.claim.is_warning:
            return None
        if search.clock.is_hurried:
            return None
        if not (found := search.searched_up_to(query, min(1.0, seconds / 2))).is_undecided:
            return found
        remaining = search.clock.counting(SHARE, seconds)
        refuted = refuted_in_slots(search.python.model, method_of(query), remaining)
        return Result(query, refuted, 0.0, {}) if refuted else None

    def _from_hints(self, query: Query) -> Result | None:
        """Search only briefly if an earlier run has left invariants, which are checked again."""
        if not (self.hinted and self._seems_endless(CHECKING)):
            return None
        if not (result := self.search.result(query)).is_undecided:
            return result
        return self._first_proof(query) if query in self.hinted or query.claim.is_warning else None

    def _seems_endless(self, calls: int) -> bool:
        """Whether the state still grows after a search of this many calls."""
        if self.scenario.instance.spec.__violates__:
            return False
        python = self.search.python
        if calls not in self._grows_after:
            if not python.has_failure():
                python.search(self.search.clock.counting(1 / 8), calls)
            self._grows_after[calls] = python.seems_endless(self.search.clock.counting(1 / 4))
        return self._grows_after[calls] and python.has_run_out

    def _first_proof(self, query: Query) -> Result | None:
        model = self.scenario.ungrounded_model
        if query.claim.is_warning and model.whole_spec:
            proof = without_deadlock(query, model.whole_spec, model.fixed)
            return proof and self.search.translations.applied_to(proof, model)
        easiest = self.scenario.general_model or model
        return self._by_invariants(query, easiest, SHARE)

    def _by_invariants(self, query: Query, model: AnySizeSpecModel, share: float) -> Result | None:
        if not model.can_prove(method_of(query)):
            return None
        clock = self.search.clock
        result = self.prove(query, model, clock.share(share))
        if result.is_undecided or method_of(query) == NO_ERRORS:
            return result
        # The system lacks each step in which the compiler suspects an error. A search that finds no
        # error in CPython would not show that no such step exists.
        if model not in self._error_proofs:
            no_errors = Query(spec_claim(self.scenario, NO_ERRORS), QueryKind.CLAIM)
            self._error_proofs[model] = self.prove(no_errors, model, clock.share(share))
        errors = self._error_proofs[model]
        return Result(query, errors.answer, 0.0, {}) if errors.is_undecided else result

    def _combined(self, searched: Result, proof: Result) -> Result:
        """Return the proof, or else say why both the search and the proof have failed."""
        if not proof.is_undecided or isinstance(proof.answer, Withdrawn):
            return proof
        model = self.scenario.ungrounded_model
        if model.whole_spec is None:
            return searched
        answer = Unknown(f"{searched.reason}. In addition, {proof.reason}", ENGINE)
        return with_failed_step(
            replace(searched, answer=answer), model.whole_spec, model.fixed, self.search.clock
        )
