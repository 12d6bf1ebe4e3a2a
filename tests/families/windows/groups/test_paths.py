"""The usual counterexamples and covers of a group are found along paths, without a search."""

from dataclasses import replace

import pytest

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.portfolio import Engines
from quorate.checker.query import Query, QueryKind
from quorate.families.windows.claims import claims_about_groups
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    Group,
    Node,
    NodeMajority,
    Resource,
    ResourceKind,
)

NO_SEARCH = Engines(searchers=(), provers=(), liveness_searchers=(), unbounded=None)


def claim_about_chain(name, services=2):
    """The first service writes to a disk that it does not need. Each other needs the one before."""
    resources = [
        Resource("disk", ResourceKind.DISK),
        Resource("address", ResourceKind.ADDRESS),
        Resource("s0", depends_on=Dependency((("address",),)), writes_to=("disk",)),
        *(Resource(f"s{n}", depends_on=Dependency(((f"s{n - 1}",),))) for n in range(1, services)),
    ]
    groups = (Group("G", tuple(resources)),)
    cluster = Cluster("c", tuple(map(Node, "ABC")), NodeMajority(), groups=groups)
    return next(claim for claim in claims_about_groups(cluster) if claim.name == name)


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", ["no-lost-write", "no-dual-activity", "one-answers", "answers-from-owner", "one-owner"]
)
def test_a_path_gives_a_counterexample_that_is_as_short_as_that_of_a_search(name):
    claim = claim_about_chain(name)
    queries = [Query(claim, QueryKind.CLAIM)]
    (followed,) = decide_batch(queries, 60, certify=False, engines=NO_SEARCH)
    queries = [Query(replace(claim, shown_along=()), QueryKind.CLAIM)]
    (searched,) = decide_batch(queries, 60, certify=False)
    assert searched.answer.shortest
    assert len(followed.answer.trace) == len(searched.answer.trace)


def test_a_writer_with_many_dependents_stops_with_data_after_a_start_of_its_providers_only(golden):
    queries = [Query(claim_about_chain("no-lost-write", services=12), QueryKind.COVER)]
    (cover,) = decide_batch(queries, 60, certify=False, engines=NO_SEARCH)
    golden(", ".join(step.action.partition(":")[0] for step in cover.answer.trace.steps))


def test_causes_are_sought_among_the_resources_with_the_fewest_providers():
    scenario = claim_about_chain("no-dual-activity", services=12).scenario
    named = [name for relaxation in scenario.relaxations("G") for name in relaxation.fact.things]
    assert named == ["address", "s0", "s1", "s2"]
