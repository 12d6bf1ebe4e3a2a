"""Withdraws the proofs about a spec whose compiled form has failed the comparison with CPython."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace

from quorate.checker.claim import Claim
from quorate.checker.deciding.accept import objection_to
from quorate.checker.model import Model
from quorate.checker.query import NeverHappens, ProofFound, Query
from quorate.checker.results import MODEL, Result
from quorate.checker.specs.files import SpecScenario
from quorate.errors import EvidenceError
from quorate.spec.instance import SpecInstance
from quorate.system import HoldsTo, Unknown
from quorate.system.cpu_time import METER
lazy from quorate.evidence.translation.agreement import Disagreement


@dataclass(frozen=True)
class Withdrawn(Unknown):
    """The answer in place of one that relied on the compiler. A search may still decide it."""


@dataclass
class TranslationCheck:
    """Passes on the results of one batch, and remembers the first `disagreement` with CPython.

    The comparison does a fixed amount of work, which does not count towards the time limit. It
    calls `on_work` meanwhile, so that its process is not taken for one that hangs.
    """

    on_work: Callable[[], object]
    disagreement: str = ""

    def noted(self, result: Result) -> Result:
        self.disagreement = self.disagreement or result.disagreement
        return result

    def applied_to(self, result: Result, model: Model) -> Result:
        """Return the result, unless it is a proof about a model that fails the comparison."""
        if not isinstance(result.answer, ProofFound | NeverHappens):
            return self.noted(result)
        is_for_search = isinstance(result.answer, ProofFound) and result.answer.states is not None
        with METER.refunding():
            objection = objection_to(model, self.on_work, is_for_search=is_for_search)
        self._remembered(objection)
        return _withdrawn(result, str(objection)) if objection else result

    def confirms_slice(self, scenario: SpecScenario) -> bool:
        """Whether a search may rely on the slice of a spec for order and symmetry."""
        with METER.refunding():
            objection = objection_to(scenario.ungrounded_model, self.on_work, is_for_search=True)
        return self._remembered(objection) is None

    def _remembered(self, objection: EvidenceError | None) -> EvidenceError | None:
        if isinstance(objection, Disagreement):
            self.disagreement = self.disagreement or str(objection)
        return objection


def _withdrawn(result: Result, reason: str) -> Result:
    return replace(result, answer=Withdrawn(reason, MODEL), certificate={}, induction=None)


def spec_of(claim: Claim) -> type | None:
    instance = getattr(claim.scenario, "instance", None)
    return instance.spec if isinstance(instance, SpecInstance) else None


def left_for_search(results: Sequence[Result]) -> dict[Query, str]:
    """Return the queries of a fixed size that lose their proofs to a later disagreement."""
    return {
        old.query: new.disagreement
        for old, new in zip(results, without_mistranslated(results), strict=True)
        if isinstance(old.answer, ProofFound) and isinstance(new.answer, Withdrawn)
        if isinstance(old.claim.scenario, SpecScenario) and not old.claim.scenario.is_for_any_size
    }


def without_mistranslated(results: Sequence[Result]) -> Sequence[Result]:
    """Extend each disagreement to all results about the same spec, at every size."""
    found = {spec_of(r.claim): r.disagreement for r in reversed(results) if r.disagreement}
    found.pop(None, None)

    def corrected(result: Result) -> Result:
        if not (disagreement := found.get(spec_of(result.claim))):
            return result
        result = replace(result, disagreement=disagreement, certificate={}, induction=None)
        match result.answer:
            case ProofFound(relies_on_compiler=False):
                return result
            case ProofFound() | NeverHappens() | HoldsTo() | Withdrawn():
                return _withdrawn(result, disagreement)
            case Unknown(reason) as answer if reason in reasons:
                return replace(result, answer=replace(answer, reason=disagreement))
        return result

    # One example is enough, although each system has found its own.
    reasons = {result.disagreement for result in results}
    return [*map(corrected, results)] if found else results
