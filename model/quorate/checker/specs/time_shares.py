"""Divides the time limit of a spec's property among its sizes."""

from collections import Counter
from collections.abc import Iterable, Sequence
from dataclasses import replace

from quorate.checker.claim import Expectation
from quorate.checker.query import Query
from quorate.checker.results import Result
from quorate.checker.specs.files import SpecScenario

_FIXED_SIZE, _ANY_SIZE = 3 / 4, 1 / 2
"""The part of the remaining time that a size may take if other sizes are still to come."""


def fails_spec(result: Result) -> bool:
    """Whether the result is a counterexample to a property that a user's spec should have."""
    is_required = result.query.expectation is Expectation.HOLDS
    return is_required and result.counterexample is not None and bool(_spec_of(result.query))


def with_shares(
    queries: Sequence[Query], answered: Sequence[Result], later: Iterable[Query], limit: float
) -> list[Query]:
    """Give each query its share of the time that its property has left. They run side by side."""
    left: dict[object, float] = {}
    for result in (result for result in answered if _spec_of(result.query)):
        # What a query has used of the allowance is not taken from the other sizes.
        granted = result.query.share
        used = result.cpu_seconds / limit if result.cpu_seconds < granted * limit else granted
        left[_property_of(result.query)] = left.get(_property_of(result.query), 1) - used
    failed = {_property_of(result.query) for result in answered if fails_spec(result)}
    sizes_now, still_to_come = Counter(map(_property_of, queries)), {*map(_property_of, later)}

    def with_share(query: Query) -> Query:
        scenario = query.claim.scenario
        if not isinstance(scenario, SpecScenario):
            return query
        own = _property_of(query)
        share = left.get(own, 1) / sizes_now[own]
        if own in still_to_come:
            share *= _ANY_SIZE if scenario.is_for_any_size else _FIXED_SIZE
        follows_failure = any(spec == _spec_of(query) for spec, _ in failed - {own})
        return replace(query, share=share, follows_failure=follows_failure)

    return [*map(with_share, queries)]


def _spec_of(query: Query) -> object:
    """Identify the spec and its constants at all sizes, or return None for any other query."""
    scenario = query.claim.scenario
    if not isinstance(scenario, SpecScenario):
        return None
    return scenario.instance.spec, repr(scenario.instance.constants), scenario.without


def _property_of(query: Query) -> tuple[object, str]:
    return _spec_of(query), query.claim.name
