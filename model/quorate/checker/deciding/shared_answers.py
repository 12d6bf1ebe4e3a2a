"""Reuses answers between the configurations of one run that ask the same query."""

from collections.abc import Iterable
from dataclasses import replace

from quorate.checker.deciding.accept import by_equivalence, has_same_formulas
from quorate.checker.failures import Failed, attempted
from quorate.checker.installed import family_of
from quorate.checker.model import SymmetryClass
from quorate.checker.query import ProofFound, Query
from quorate.checker.results import Result
from quorate.system import Refuted


class SharedAnswers:
    """The proofs and traces found so far, for queries that differ at most in names."""

    def __init__(self, known: Iterable[Result] = ()) -> None:
        self._results: dict[object, Result] = {}
        for result in known:
            self.add(result)

    def add(self, result: Result) -> None:
        if isinstance(result.answer, ProofFound | Refuted):
            self._results.setdefault(in_any_names(result.query), result)

    def __contains__(self, query: Query) -> bool:
        return in_any_names(query) in self._results

    def get(self, query: Query) -> Result | None:
        """Return a trace in the query's own names, or a proof about the same formulas."""
        known = self._results.get(in_any_names(query))
        if known is None:
            return None
        answer = by_equivalence(query, known.query, known.answer)
        if isinstance(answer, ProofFound):
            if attempted(has_same_formulas, query, known.query) is not True:
                return None
            if known.claim.subject != query.claim.subject:
                answer = replace(answer, lemmas=())  # They may be named after the other's nodes.
        if isinstance(answer, Refuted) and (own := _symmetry_class(query)):
            trace = attempted(own.renamed, answer.trace, _symmetry_class(known.query))
            if isinstance(trace, Failed):
                return None
            answer = replace(answer, trace=trace)
        return Result(query, answer, 0.0, {}, situation=known.situation)


def in_any_names(query: Query) -> object:
    """Return a key that is equal for queries that differ only in names, whatever their clusters."""
    symmetry = _symmetry_class(query)
    return query if symmetry is None else (query.kind, symmetry)


def _symmetry_class(query: Query) -> SymmetryClass | None:
    """A mutant has none, because a broken rule may treat names differently."""
    family = None if query.mutant else family_of(query.claim.scenario)
    symmetry = attempted(family.symmetry_class, query.claim) if family else None
    return None if isinstance(symmetry, Failed) else symmetry
