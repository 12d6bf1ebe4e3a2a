"""The results that the fixture `asked_once` shares between tests.

Most tests vary one setting of a cluster, which leaves most of its transition systems unchanged.
"""

from collections.abc import Hashable
from dataclasses import replace

from quorate.checker.failures import Failed, attempted
from quorate.checker.parallel.executor import Work
from quorate.checker.query import ProofFound, Query
from quorate.checker.results import Result
from quorate.families.kit.scenario import SpecScenario
from quorate.families.windows.config import Cluster
from quorate.families.windows.groups.symmetry import GroupClass
from quorate.families.windows.symmetry import symmetry_class
from quorate.system import Refuted


class KnownResults:
    """A result that may have borrowed its evidence serves only queries that may borrow too."""

    def __init__(self) -> None:
        self._by_query: dict[Hashable, Result] = {}
        self._by_question: dict[Hashable, Result] = {}

    def add(self, result: Result, work: Work, *, may_borrow: bool) -> None:
        self._by_query[result.query, work.seconds, work.certify, may_borrow] = result
        if isinstance(result.answer, ProofFound | Refuted) and (key := question(result.query)):
            uncertified = replace(result, certificate={})
            self._by_question.setdefault((key, work.seconds, may_borrow), uncertified)

    def get(self, query: Query, work: Work, *, may_borrow: bool) -> Result | None:
        for has_borrowed in (False, True) if may_borrow else (False,):
            if result := self._by_query.get((query, work.seconds, work.certify, has_borrowed)):
                return replace(result, query=query)
            result = self._by_question.get((question(query), work.seconds, has_borrowed))
            # A certificate describes the whole cluster, so no other cluster's proof will do.
            if result and (isinstance(result.answer, Refuted) or not work.certify):
                return replace(result, query=query)
        return None


def question(query: Query) -> Hashable | None:
    """A key that is equal for queries with the same system and property, or None."""
    if query.mutant is not None or query.claim.fault_scope:
        return None
    key = attempted(_class_and_names, query)
    return None if key is None or isinstance(key, Failed) else (query.kind, query.title, key)


def _class_and_names(query: Query) -> Hashable | None:
    """A symmetry class leaves out the names, but traces and lemmas contain them."""
    claim, scenario, subject = query.claim, query.claim.scenario, query.claim.subject
    if isinstance(scenario, SpecScenario):
        symmetry = scenario.symmetry_class(claim)
        members = tuple(scenario.instance.members.values())
        return symmetry, members, tuple(getattr(subject, "names", ()))
    if not isinstance(subject, Cluster) or (symmetry := symmetry_class(claim)) is None:
        return None
    names = subject.node_names, subject.sites, subject.witness, scenario.assumptions
    if isinstance(symmetry, GroupClass):
        return symmetry, names, symmetry.names.places.groups, subject.volumes
    return symmetry, names
