"""The deciders for specs, whose answers must also agree with CPython."""

import math
from functools import cache, cached_property, partial

from quorate.checker.claim import Expectation
from quorate.checker.deciding import strategies
from quorate.checker.deciding.configured_start import from_configured_start
from quorate.checker.deciding.deciders import AnySizeDecider, BatchContext, Recall, SystemDecider
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import MODEL, Result
from quorate.checker.specs.files import SpecScenario
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.checker.specs.size_search import SizeSearch
from quorate.errors import EvidenceError
from quorate.evidence.translation.agreement import Disagreement
from quorate.system import Property, Refuted, Unknown, Verdict
lazy from quorate.checker.specs.ungrounded_batch import UngroundedBatch


class CompiledSpecDecider(SystemDecider):
    """For a compiled spec of one size. A user's spec is also searched in CPython, in turns."""

    model: SpecModel

    def decide(self, query: Query) -> Result:
        if search := self.batch.explicit_search:
            return search.decide(query, partial(self.within, query))
        result = self.within(query, math.inf)
        return self.batch.translations.applied_to(result, self.model)

    def _strategy(self, query: Query) -> strategies.Strategy:
        if query.kind is QueryKind.COVER:
            return strategies.REACH_IN_SPEC
        if query.claim.is_sometimes:
            return strategies.SOMETIMES
        if query.expectation is Expectation.REFUTED:
            return strategies.REFUTE_SPEC
        return strategies.PROVE

    def _as_shown(self, query: Query, claim: Property, refuted: Refuted) -> Verdict:
        if query.kind is QueryKind.COVER:
            return refuted
        if query.kind is QueryKind.CLAIM and query.kind not in self.batch.borrowing:
            depth_bound = query.claim.depth_bound
            refuted = from_configured_start(self.checker, self.model, claim, refuted, depth_bound)
        try:
            self.model.confirm(refuted.trace, claim)
        except Disagreement:
            raise
        except EvidenceError as error:
            return Unknown(str(error), MODEL)
        return refuted

    def _recalled_from(self, recall: Recall, query: Query, claim: Property) -> Verdict:
        verdict = recall(self.checker, claim)
        if isinstance(verdict, Refuted) and query.kind is not QueryKind.COVER:
            self.model.confirm(verdict.trace, claim)
        return verdict


class AnySizeSpecDecider(AnySizeDecider):
    """For a spec of any size. Without a proof, one size after another is searched."""

    def __init__(self, model: AnySizeSpecModel, batch: BatchContext) -> None:
        super().__init__(model, batch)
        self._sizes = SizeSearch(model, batch.queries, batch.clock)

    def decide(self, query: Query) -> Result:
        return self._sizes.decide(query, partial(self.prove, query))

    def prove(self, query: Query, seconds: float) -> Result:
        return self.batch.translations.applied_to(self.within(query, seconds), self.prover.model)


class PythonSpecDecider:
    """For a spec that has no finite system. It is searched in CPython, or proved by invariants."""

    def __init__(self, batch: BatchContext) -> None:
        self._batch = batch
        self._decider_of = cache(partial(AnySizeSpecDecider, batch=batch))

    def decide(self, query: Query) -> Result:
        return self._search.decide(query)

    @cached_property
    def _search(self) -> UngroundedBatch:
        batch = self._batch
        scenario = batch.queries[0].claim.scenario
        assert isinstance(scenario, SpecScenario)
        assert batch.explicit_search is not None
        hinted = [query for query in batch.queries if (hint := batch.hint(query)) and hint.exists]
        return UngroundedBatch(scenario, batch.explicit_search, self._prove, hinted=hinted)

    def _prove(self, query: Query, model: AnySizeSpecModel, seconds: float) -> Result:
        return self._decider_of(model).prove(query, seconds)
