"""Dynamic quorum: the model compared with a reference that forgets nothing, and both with the
published table of survivability."""

import runpy
from dataclasses import replace
from itertools import product
from pathlib import Path

import pytest
from hypothesis import given, strategies as st

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.portfolio import proved, searched
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.engines import bmc, induction
from quorate.families.windows.config import (
    Cluster,
    DiskOnly,
    DynamicVotes,
    Fault,
    Node,
    NodeAndCloudMajority,
    NodeAndFileShareMajority,
    NodeMajority,
    Requirements,
    StaticVotes,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.claims.properties import (
    commits_build_on_latest,
    no_partition_in_time,
)
from quorate.families.windows.membership.claims.survival import survivability
from quorate.families.windows.membership.model import Membership
from quorate.families.windows.membership.mutants import Mutant
from quorate.system import Proved, Refuted, System, Value
from quorate.system.evaluate import evaluator
from tests.corpus.random_clusters import clusters
from tests.families.windows.membership.plain_history import History, PlainHistory
from tests.families.windows.membership.plain_votes import survives
from tests.families.windows.membership.test_reference_model import (
    Compiled,
    arguments,
    in_some_order,
    with_static_votes,
    written,
)
from tests.sweeping import examples

votes = st.sampled_from([1, 1, 1, 0])
PROOFS = Path(__file__).parents[4] / "proofs"
NEWEST = WindowsVersion.WINDOWS_2025
versions = st.sampled_from([WindowsVersion.WINDOWS_2012, WindowsVersion.WINDOWS_2012_R2, NEWEST])


@pytest.mark.slow
@examples(8)
@given(
    clusters(sizes=(2, 3, 3), votes=votes, cables=False).filter(
        lambda cluster: not isinstance(cluster.rule, DiskOnly)
    ),
    versions,
    st.integers(0, 3),
    st.lists(st.tuples(st.integers(0, 10**6), st.integers(0, 10**6)), max_size=12),
)
def test_the_model_agrees_with_a_reference_that_keeps_every_version(cluster, version, first, picks):
    """In every state of a random run, one action is tried with all of its inputs."""
    known = NEWEST if cluster.rule == NodeAndCloudMajority() else version
    cluster, assumed = replace(cluster, version=known, dynamic_quorum=True), Assumptions()
    model, reference = Membership(cluster, assumed), PlainHistory(cluster, assumed)
    witness = cluster.witness
    firsts = reference.firsts(
        witness.reached_by[first % len(witness.reached_by)] if witness else None
    )
    now = firsts[first % len(firsts)]
    initial = evaluator([*model.system.full_initial], model.system.definitions)
    assert all(initial(told(model, now)))
    compiled = dict[str, Compiled]()
    for which, choice in picks:
        for action in in_some_order(model.system.actions, which):
            if action.name not in compiled:
                compiled[action.name] = Compiled(model, action)
            possible = agreed(model, reference, compiled[action.name], now)
            if possible:
                break
        else:
            return
        now = possible[choice % len(possible)]


def agreed(
    model: Membership, reference: PlainHistory, compiled: Compiled, now: History
) -> list[History]:
    """The reference's situations after the action, for all possible inputs. Fails if the model
    disagrees."""
    state, found, action = told(model, now), [], compiled.action
    for values in product(*(variable.sort.values() for variable in action.inputs)):
        chosen = {v.name: value for v, value in zip(action.inputs, values, strict=True)}
        words = arguments(action.inputs, values)
        expected = reference.step(now, action.label, action.about, **words)
        (possible,) = compiled.may({**state, **chosen})
        assert possible == (expected is not None), (possible, action.name, words, now)
        if expected is not None:
            results = compiled.then({**state, **chosen})
            after = {**state, **dict(zip(action.updates, results, strict=True))}
            assert after == told(model, expected), (action.name, words, now)
            found.append(expected)
    return found


def told(model: Membership, now: History) -> dict[str, Value]:
    """The reference's situation in the variables of the model."""
    names = model.cluster.node_names

    def bits(members: object) -> int:
        return sum(1 << names.index(name) for name in members)  # type: ignore[attr-defined]

    state = written(with_static_votes(model), now.plain)
    state["voters"] = bits(now.ballot.voters)
    number = now.remembered
    configured = frozenset(node.name for node in model.cluster.nodes if node.votes)
    old = None if number is None else now.versions[number]
    state["earlier.voters"] = bits(configured if old is None else old.voters)
    has = {} if number is None else now.copies
    state["earlier.stored"] = bits(name for name in names if has.get(name) == number is not None)
    state["earlier.newer"] = bits(
        name for name in names if number is None or now.copies[name] > number
    )
    if model.cluster.witness is not None:
        state["witness_votes"] = now.ballot.witness
        state["earlier.witness_votes"] = old is not None and old.witness
        state["earlier.witness_stored"] = number is not None and now.tag == number
        state["earlier.witness_newer"] = number is None or now.tag > number
    assert state.keys() == model.system.variable.keys()
    return state


def of(nodes: int, *, witness: bool, version: WindowsVersion = NEWEST) -> Cluster:
    names = tuple("ABCDEFG"[:nodes])
    members = tuple(map(Node, names))
    if not witness:
        return Cluster("c", members, NodeMajority(), version=version)
    share = Witness("W", WitnessKind.FILE_SHARE, names)
    return Cluster("c", members, NodeAndFileShareMajority(), share, version=version)


def hour() -> float:
    return 3600.0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("guard", "mutant", "make_property", "shortest"),
    [
        ("before", Mutant.ADJUSTS_BY_A_MINORITY, no_partition_in_time, 4),
        ("after", Mutant.ADJUSTS_TO_A_MINORITY, commits_build_on_latest, 5),
    ],
)
def test_votes_change_by_a_majority_before_and_after(guard, mutant, make_property, shortest):
    """Without either, a change can be lost. A gives itself the only vote, and others form a cluster
    with the old votes. Or a node with the only vote gives it to others, which do not know about
    it."""
    model = Membership(of(3, witness=False, version=WindowsVersion.WINDOWS_2012_R2))
    for kept in (model, mutant.mutate(model)):
        claim = make_property(kept)
        known = induction.inductive(kept.system, kept.system.offered, hour)
        holds = isinstance(proved(induction.prove, kept.system, claim, known, hour), Proved)
        assert holds is (kept is model), guard
    found = searched(bmc.find_shortest, kept.system, claim, shortest, hour)
    assert isinstance(found, Refuted)
    assert len(found.trace.steps) == shortest


PUBLISHED = {
    (2, False): ("50-50", "No", "No"),
    (2, True): ("Yes", "No", "No"),
    (3, False): ("Yes", "50-50", "No"),
    (3, True): ("Yes", "Yes", "No"),
    (4, False): ("Yes", "Yes", "50-50"),
    (4, True): ("Yes", "Yes", "Yes"),
    (5, False): ("Yes", "Yes", "Yes"),
    (5, True): ("Yes", "Yes", "Yes"),
}
"""Whether the cluster can survive one node failure, then another, and two at once (wsfc.md 2.2)."""


@pytest.mark.parametrize(("nodes", "witness"), PUBLISHED)
def test_a_direct_count_gives_the_published_table(nodes, witness):
    said_of = {frozenset({True}): "Yes", frozenset({False}): "No"}
    outcomes = [survives(nodes, losses, witness=witness) for losses in ((1,), (1, 1), (2,))]
    found = tuple(said_of.get(frozenset(each), "50-50") for each in outcomes)
    assert found == PUBLISHED[nodes, witness]


def test_the_page_of_proofs_begins_with_the_tables_that_are_proved():
    decided = runpy.run_path(str(PROOFS / "windows/published_table.py"))
    clusters, pools = (_cells(decided[name]) for name in ("CLUSTERS", "POOLS"))
    page = (PROOFS / "README.md").read_text(encoding="utf-8")
    rows = [line.strip("| ").split(" | ") for line in page.splitlines() if line[2:3].isdigit()]
    assert {(row[0], row[1]): tuple(row[2:5]) for row in rows} == clusters
    told = {(row[0], row[1]): tuple(row[5].split(", ")) for row in rows if row[5] != "-"}
    assert told == pools


def _cells(table: str) -> dict[tuple[str, str], tuple[str, ...]]:
    rows = [line.split() for line in table.strip().splitlines()[1:]]
    return {(nodes, witness): tuple(cells) for nodes, witness, *cells in rows}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "promised", "answers"),
    [
        (3, 2, {"survives-crash(2)": ProofFound, "survives-at-once(2)": Refuted}),
        (4, 2, {"survives-crash(2)": ProofFound, "survives-at-once(2)": ProofFound}),
        (3, 1, {"survives-crash(1)": ProofFound}),
    ],
)
def test_two_at_once_are_asked_beside_two_in_a_row(nodes, promised, answers):
    """With a witness, as published (wsfc.md 2.2)."""
    names = tuple(f"N{number}" for number in range(nodes))
    of = Cluster(
        "pairs",
        tuple(map(Node, names)),
        NodeAndFileShareMajority(),
        Witness("share", WitnessKind.FILE_SHARE, names),
        version=WindowsVersion.WINDOWS_2019,
    )
    promise = Requirements(promised, 0, witness=0, any_two=False)
    found = {
        claim.name: next(decide_batch([Query(claim, QueryKind.CLAIM)], 120.0, certify=False)).answer
        for claim in survivability(of, promise)
    }
    assert {name: type(answer) for name, answer in found.items()} == answers


@pytest.mark.slow
@pytest.mark.parametrize(
    ("version", "votes", "faults", "answer"),
    [
        (WindowsVersion.WINDOWS_2012, "111", (Fault.WITNESS, Fault.CRASH), Refuted),
        (WindowsVersion.WINDOWS_2012_R2, "111", (Fault.WITNESS, Fault.CRASH), ProofFound),
        (WindowsVersion.WINDOWS_2012, "1111", (Fault.WITNESS, Fault.CRASH), ProofFound),
        (NEWEST, "10", (Fault.WITNESS,), Refuted),
        (NEWEST, "110", (Fault.WITNESS,), ProofFound),
        (NEWEST, "1", (Fault.WITNESS,), ProofFound),
    ],
)
def test_a_witness_that_failed_counts_where_nobody_knows_that_it_does_not(
    version, votes, faults, answer
):
    """WitnessDynamicWeight came with 2012 R2 (wsfc.md 2.1). If only one node votes, two rules do
    not fit together: several nodes with a witness always have at least three votes (Q13), and a
    single vote is already an odd number (Q12)."""
    nodes = tuple(Node(name, int(vote)) for name, vote in zip("ABCD", votes, strict=False))
    share = Witness("W", WitnessKind.FILE_SHARE, tuple(node.name for node in nodes))
    cluster = Cluster("c", nodes, NodeAndFileShareMajority(), share, version=version)
    promise = Requirements(0, 0, witness=0, any_two=False, in_order=(faults,))
    [claim] = survivability(cluster, promise)
    found = next(decide_batch([Query(claim, QueryKind.CLAIM)], 120.0, certify=False)).answer
    assert isinstance(found, answer)


@pytest.mark.slow
@pytest.mark.parametrize("witness", [False, True])
def test_several_crashes_are_found_along_their_path(witness):
    """The votes are adjusted after each crash. With many nodes, a search that has to find that out
    takes minutes."""
    [often, _] = survivability(of(7, witness=witness), Requirements(4, 0, witness=0, any_two=False))
    answer = next(decide_batch([Query(often, QueryKind.COVER)], 60.0, certify=False)).answer
    assert isinstance(answer, Refuted)
    assert tuple(step.action for step in answer.trace.steps) == often.path


@pytest.mark.parametrize("version", WindowsVersion, ids=lambda version: version.value)
def test_votes_are_static_before_2012_and_wherever_they_are_made_so(version):
    before = version in {WindowsVersion.WINDOWS_2008, WindowsVersion.WINDOWS_2008_R2}
    cluster = of(3, witness=False, version=version)
    assert isinstance(cluster.vote_changes, StaticVotes if before else DynamicVotes)
    assert replace(cluster, dynamic_quorum=False).vote_changes == StaticVotes()


def texts(system: System) -> list[list[str]]:
    """The guards as z3 writes them, which is much faster than in Python."""
    return [[part.sexpr() for part in action.full_guard] for action in system.actions]


def test_static_votes_are_the_case_in_which_nothing_is_added():
    """A 2008 cluster has the same system as a newer one with dynamic quorum off."""
    old = of(3, witness=True, version=WindowsVersion.WINDOWS_2008)
    off = replace(of(3, witness=True), dynamic_quorum=False)
    one, other = (Membership(cluster).system for cluster in (old, off))
    assert one.variables == other.variables
    assert texts(one) == texts(other)
