"""Which facts of the configuration a counterexample needs, for clusters where that is obvious."""

from dataclasses import replace

import pytest

from quorate.checker.causes import because
from quorate.checker.claim import Claim
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.model import Causes
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Result
from quorate.errors import EvidenceError
from quorate.families.windows.claims import claims_about_groups
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    Group,
    Node,
    NodeAndDiskMajority,
    NodeMajority,
    Requirements,
    Resource,
    ResourceKind,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.groups.explanation.facts import Kind
from quorate.families.windows.membership.claims.catalogue import claims_about_membership
from quorate.families.windows.membership.explanation.causes import Stated
from quorate.system import Refuted

LEDGER = Group(
    "Ledger",
    (
        Resource("Disk", ResourceKind.DISK),
        Resource("Address", ResourceKind.ADDRESS),
        Resource("Name", ResourceKind.NETWORK_NAME, Dependency((("Address",),))),
        Resource("Service", ResourceKind.SERVICE, writes_to=("Disk",)),
    ),
)
"""The service keeps data on a disk that it does not depend on."""

PAIR = Cluster(
    "pair",
    (Node("A"), Node("B"), Node("C")),
    NodeMajority(),
    groups=(LEDGER,),
    version=WindowsVersion.WINDOWS_2008,
)


def claim(cluster: Cluster, name: str) -> Claim:
    return next(c for c in claims_about_groups(cluster) if c.name == name)


def refuted(cluster: Cluster, name: str) -> Result:
    (result,) = (
        f
        for f in decide_batch([Query(claim(cluster, name), QueryKind.CLAIM)], 60.0, certify=False)
        if f.counterexample is not None
    )
    return result


def found(result: Result) -> Causes:
    assert result.counterexample is not None
    answer = because(result.query, result.counterexample)
    assert answer is not None
    return answer


@pytest.mark.slow
def test_a_dependency_that_is_missing_is_needed() -> None:
    kinds = [fact.kind for fact in found(refuted(PAIR, "no-lost-write")).needed]
    assert Kind.NO_DEPENDENCY in kinds
    assert Kind.NOT_FENCED not in kinds


def test_missing_fencing_is_a_cause_of_two_nodes_answering() -> None:
    answer = found(refuted(PAIR, "one-answers"))
    assert Kind.NOT_FENCED in [fact.kind for fact in answer.needed]
    assert ("Service",) not in [fact.things for fact in answer.needed]


def test_an_unneeded_fact_is_not_in_the_explanation() -> None:
    preferring = replace(PAIR, groups=(replace(LEDGER, preferred_owners=("A", "B")),))
    result = refuted(preferring, "one-answers")
    assert Kind.PREFERS in [fact.kind for fact in found(result).idle]
    explanation = result.run.explanation
    assert explanation is not None
    assert "prefers" not in explanation.text()
    assert "off before its roles fail over" in explanation.text()


def test_with_the_dependency_nothing_is_lost() -> None:
    service = replace(LEDGER.resources[3], depends_on=Dependency((("Disk",),)))
    mended = replace(PAIR, groups=(replace(LEDGER, resources=(*LEDGER.resources[:3], service)),))
    with pytest.raises(ValueError, match="not enough values"):
        refuted(mended, "no-lost-write")


@pytest.mark.slow
def test_a_path_that_the_survivor_does_not_have_is_needed() -> None:
    disk = Witness("Q:", WitnessKind.DISK, ("A",))
    two = Cluster(
        "two",
        (Node("A"), Node("B")),
        NodeAndDiskMajority(),
        disk,
        version=WindowsVersion.WINDOWS_2008,
    )
    asked = next(
        c
        for c in claims_about_membership(two, Requirements(crash=1))
        if c.name == "survives-crash(1)"
    )
    (result,) = decide_batch([Query(asked, QueryKind.CLAIM)], 60.0, certify=False)
    assert [fact.stated for fact in found(result).needed] == [Stated.NO_CABLE]
    explanation = result.run.explanation
    assert explanation is not None
    assert "B has no path to the witness" in explanation.text()
    assert explanation.data()["conclusion"]["because"] == [
        {"fact": "the nodes have no path to the witness", "nodes": ["B"], "site": None}
    ]


def test_a_renamed_run_that_fails_replay_is_not_explained() -> None:
    """A refutation is replayed for the query that was decided, but not for the same query in
    other names."""
    result = refuted(PAIR, "no-lost-write")
    trace = result.counterexample
    assert isinstance(result.answer, Refuted)
    assert trace is not None
    other = replace(result.answer, trace=replace(trace, steps=trace.steps[1:]))
    wrong = replace(result, answer=other, decided_as=result.query)
    with pytest.raises(EvidenceError):
        _ = wrong.run.explanation
