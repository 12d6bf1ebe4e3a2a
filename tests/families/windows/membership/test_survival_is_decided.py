"""Whether a cluster survives is always decided, even if it depends on dynamic votes and on paths to
the witness. With few nodes, no question ends in a search that found nothing."""

import time
from dataclasses import replace

import pytest

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.certify import statement
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.strategies import FIND_OUT, decide
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.evidence.certificates.making import certificate
from quorate.evidence.certificates.solvers import recheck
from quorate.families.windows.config import (
    Cluster,
    Fault,
    Node,
    NodeAndFileShareMajority,
    NodeMajority,
    Requirements,
    Site,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership.claims.survival import survivability
from quorate.system import Proved, Refuted

pytestmark = pytest.mark.slow

ANY_TWO = Requirements()
PARTITION = Requirements(crash=0, isolation=0, partition=1, witness=0, any_two=False)
LINK_THEN_CRASH = Requirements(0, 0, 0, 0, in_order=((Fault.LINK, Fault.CRASH),), any_two=False)
REBOOT_THEN_CRASH = replace(LINK_THEN_CRASH, in_order=((Fault.REBOOT, Fault.CRASH),))
STOP_BETWEEN_CRASHES = replace(
    LINK_THEN_CRASH, in_order=((Fault.CRASH, Fault.PLANNED_STOP, Fault.CRASH),)
)


def last_claim(votes: str, cabled: str, promised: Requirements):
    """The last claim about a cluster with a share, whose nodes N1, N2, … have these votes."""
    nodes = tuple(Node(f"N{n}", int(v)) for n, v in enumerate(votes.split(), 1))
    share = Witness("W", WitnessKind.FILE_SHARE, tuple(f"N{n}" for n in cabled.split()))
    rule, version = NodeAndFileShareMajority(), WindowsVersion.WINDOWS_2022
    *_, claim = survivability(Cluster("c", nodes, rule, share, version=version), promised)
    return claim


@pytest.mark.parametrize(
    ("votes", "cabled", "promised"),
    [
        ("1 1 1", "1 2 3", ANY_TWO),
        ("1 1 1 0 0 0", "1 2 3 4 5 6", ANY_TWO),
        ("1 0 0 1 1", "1 2 4 5", PARTITION),
        ("1 0 0 1 1", "1 2 4 5", LINK_THEN_CRASH),
        ("1 1 1 1", "4", REBOOT_THEN_CRASH),
        ("1 1 1 1 1", "5", STOP_BETWEEN_CRASHES),
    ],
)
def test_survival_is_proved_and_the_certificate_confirmed(votes, cabled, promised, tmp_path):
    claim = last_claim(votes, cabled, promised)
    model, end = claim.scenario.model(), time.monotonic() + 300
    checker = Checker(model.system, lambda: end - time.monotonic())
    asked = claim.make_property(model)
    proof = decide(checker, asked, claim.depth_bound, strategy=FIND_OUT)
    assert isinstance(proof, Proved), proof
    about = statement(Query(claim, QueryKind.CLAIM))
    for name, text in certificate(checker.stored, about, asked, proof, "c/c.json").items():
        if name.endswith(".smt2"):
            file = tmp_path / name.rpartition("/")[2]
            file.write_text(text, encoding="utf-8")
            expected = "sat" if "; expected: sat" in text else "unsat"
            assert recheck(file, "z3", 300) == expected, name


@pytest.mark.parametrize(("number", "share", "answer"), [(24, "W", ProofFound), (12, "", Refuted)])
def test_all_nodes_but_one_crash_one_after_another_however_many_there_are(number, share, answer):
    """With a witness, the last node continues (rule Q13). Without one, it may have no vote (rule
    Q14)."""
    nodes = tuple(Node(f"N{n}") for n in range(number))
    reached_by = tuple(node.name for node in nodes)
    witness = Witness(share, WitnessKind.FILE_SHARE, reached_by) if share else None
    rule = NodeAndFileShareMajority() if share else NodeMajority()
    cluster = Cluster("c", nodes, rule, witness, version=WindowsVersion.WINDOWS_2022)
    promised = Requirements(number - 1, 0, 0, 0, any_two=False)
    claim = next(iter(survivability(cluster, promised)))
    (found,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    assert isinstance(found.answer, answer), found.answer


def test_a_lost_node_without_a_vote_costs_none():
    """In 2012, three of the other four nodes may vote, and any two faults leave a majority of
    them."""
    nodes = tuple(Node(f"N{n}", int(n < 4)) for n in range(5))
    cluster = Cluster("c", nodes, NodeMajority(), version=WindowsVersion.WINDOWS_2012)
    *_, claim = survivability(cluster, Requirements())
    (found,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    assert isinstance(found.answer, ProofFound), found.answer


SITE = Requirements(0, 0, 0, 0, site=1, any_two=False)


@pytest.mark.parametrize(
    ("sites", "witness", "answer"),
    [
        ("XXXXYYYY", "Z", ProofFound),
        ("XXXXYYYY", "X", Refuted),
        ("XXXXYYYY", None, Refuted),
        ("XXXXXYYYY", "Z", Refuted),
        ("XXXXYYYYZZZZ", None, ProofFound),
        ("X" * 16 + "Y" * 16, "Z", ProofFound),
    ],
)
def test_a_site_is_lost_with_any_number_of_nodes(sites, witness, answer):
    """An odd number of votes leaves the witness none (rule Q12), so the larger site decides."""
    nodes = tuple(Node(f"N{n}", site=site) for n, site in enumerate(sites))
    names = tuple(map(Site, sorted({*sites, witness or "X"})))
    share = None
    if witness is not None:
        reached_by = tuple(node.name for node in nodes)
        share = Witness("W", WitnessKind.FILE_SHARE, reached_by, witness)
    rule = NodeMajority() if share is None else NodeAndFileShareMajority()
    cluster = Cluster("c", nodes, rule, share, names, version=WindowsVersion.WINDOWS_2022)
    (claim,) = survivability(cluster, SITE)
    (found,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    assert isinstance(found.answer, answer), found.answer


def test_a_crash_and_the_loss_of_the_site_that_is_harmless_alone_stop_the_cluster():
    """The other site has the share, so its loss is not asked about again."""
    nodes = tuple(Node(f"N{n}", site=site) for n, site in enumerate("XXYY"))
    reached_by = tuple(node.name for node in nodes)
    share = Witness("W", WitnessKind.FILE_SHARE, reached_by, "X")
    rule, version = NodeAndFileShareMajority(), WindowsVersion.WINDOWS_2016
    cluster = Cluster("c", nodes, rule, share, (Site("X"), Site("Y")), version=version)
    *_, claim = survivability(cluster, Requirements())
    (found,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    assert isinstance(found.answer, Refuted), found.answer
    assert found.answer.trace.steps[-1].action == "site failure: Y"


@pytest.mark.parametrize(
    ("number", "share", "version", "answer"),
    [
        (8, True, WindowsVersion.WINDOWS_2022, ProofFound),
        (9, True, WindowsVersion.WINDOWS_2022, ProofFound),
        (16, False, WindowsVersion.WINDOWS_2022, ProofFound),
        (8, False, WindowsVersion.WINDOWS_2012, Refuted),
    ],
)
def test_a_partition_is_decided_with_any_number_of_nodes(number, share, version, answer):
    """From 2012 R2 on, dynamic quorum keeps the number of votes odd."""
    nodes = tuple(Node(f"N{n}") for n in range(number))
    witness = Witness("W", WitnessKind.FILE_SHARE, tuple(node.name for node in nodes))
    rule = NodeAndFileShareMajority() if share else NodeMajority()
    cluster = Cluster("c", nodes, rule, witness if share else None, version=version)
    (claim,) = survivability(cluster, PARTITION)
    (found,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    assert isinstance(found.answer, answer), found.answer
