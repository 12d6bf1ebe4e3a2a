"""Reuses answers between configurations that ask the same query."""

from collections.abc import Hashable
from typing import Any

from quorate.checker.deciding.accept import by_equivalence
from quorate.checker.failures import Failed, attempted
from quorate.checker.family import Family
from quorate.checker.query import ProofFound, Query
from quorate.checker.results import Result
from quorate.system import Refuted


class SharedAnswers:
    """Answers about some configurations of one family, for others that ask the same. A run is in
    the names of its own query, so only that gets it."""

    def __init__(self, family: Family[Any]) -> None:
        self._family = family
        self._results: dict[Hashable, Result] = {}

    def _symmetry_class(self, query: Query) -> Hashable:
        key = attempted(self._family.symmetry_class, query.claim)
        return query if key is None or isinstance(key, Failed) else (query.kind, key)

    def add(self, result: Result) -> None:
        query, answer = result.query, result.answer
        if query.mutant is None and isinstance(answer, ProofFound | Refuted):
            self._results[query] = result
            if isinstance(answer, ProofFound):
                self._results[self._symmetry_class(query)] = result

    def get(self, query: Query) -> Result | None:
        if query.mutant is not None:
            return None
        known = self._results.get(query) or self._results.get(self._symmetry_class(query))
        if known is None:
            return None
        answer = by_equivalence(query, known.query, known.answer)
        return Result(query, answer, 0.0, {}, situation=known.situation)
