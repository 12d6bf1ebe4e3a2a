"""Lists the faults that an [[accept]] entry covers."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import islice

from quorate.checker.deciding.completion import complete_results
from quorate.checker.fault_scope import FaultScope, SingleFault
from quorate.checker.parallel.run import Limits, run
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Result
from quorate.checker.selection import Selection
from quorate.checker.single_faults import fault_actions, fault_in, restricted

MOST_LISTED = 8
"""How many accepted properties get a list of their faults, and how long each list can be. Every
fault in a list costs one more query."""


@dataclass(frozen=True)
class _OtherFaults:
    """Asks whether claims, given by title, have a counterexample without the `excluded` faults."""

    selection: Selection
    excluded: Mapping[str, tuple[SingleFault, ...]]

    def queries(self) -> Sequence[Query]:
        return [
            Query(restricted(claim, FaultScope(faults, excludes=True)), QueryKind.CLAIM)
            for claim in self.selection.claims()
            if (faults := self.excluded.get(claim.title))
        ]


def with_accepted_faults(
    selection: Selection, results: list[Result], limits: Limits
) -> list[Result]:
    """List the faults that each entry without a `fault` covers, by excluding one after another."""
    broad = (r for r in results if r.accepted and not r.claim.fault and fault_actions(r.claim))
    listed = {result.title: result for result in islice(broad, MOST_LISTED)}
    latest = [*listed.values()]
    while latest:
        excluded = {}
        for result in latest:
            title, scope = result.title, result.claim.fault_scope
            known, trace = listed[title].accepted_faults, result.counterexample
            if trace is None:
                listed[title] = replace(listed[title], lists_all_faults=not result.is_undecided)
            elif len(known) < MOST_LISTED and (fault := fault_in(result.claim, trace)):
                listed[title] = replace(listed[title], accepted_faults=(*sorted({*known, fault}),))
                if scope is None or scope.allows(fault):
                    excluded[title] = (*(scope.faults if scope else ()), fault)
        source = _OtherFaults(selection, excluded)
        answers = run(source.queries(), limits, certify=False, source=source) if excluded else ()
        latest = complete_results([*answers], selection.doubts)
    return [listed.get(result.title, result) for result in results] if listed else results
