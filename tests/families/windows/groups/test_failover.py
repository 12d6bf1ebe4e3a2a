"""Failover: whether a group comes back after a fault. Small clusters in which one fault leaves the
group down, each for a different reason, and similar clusters in which the group fails over."""

from dataclasses import replace
from itertools import product

import pytest

from quorate.checker.claim import Claim, Expectation
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, QueryKind, queries_about
from quorate.checker.results import Result
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    DiskOnly,
    FailbackPolicy,
    Group,
    GroupSet,
    Migration,
    Node,
    NodeAndDiskMajority,
    NodeMajority,
    Promises,
    Requirements,
    Resource,
    ResourceKind,
    RestartAction,
    Site,
    StartupTrigger,
    Storage,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.groups import Mutant
from quorate.families.windows.groups.explanation.explanation import Explanation
from quorate.families.windows.groups.explanation.narration import Narrator
from quorate.families.windows.groups.start import beginnings, first_owners
from quorate.system import Refuted
from tests.sweeping import more, swept

CRASH, FAILURE, NOT_LEFT, DRAINED, APART = (
    "comes-back-after-crash",
    "comes-back-after-failure",
    "not-left-failed",
    "can-be-drained",
    "never-together",
)
ASKED = {CRASH, FAILURE, NOT_LEFT, DRAINED, APART}

NONE, RESTART = RestartAction.NONE, RestartAction.RESTART
APP = Resource("app")
DISK = Resource("disk", ResourceKind.DISK)
ON_DISK = replace(APP, depends_on=Dependency((("disk",),)), writes_to=("disk",))
LOG = Resource("log", depends_on=Dependency((("app",),)))
VM = Resource("vm", ResourceKind.VIRTUAL_MACHINE, writes_to=("V",))
HOME = {"preferred_owners": ("A",), "failback": FailbackPolicy.IMMEDIATE}


def one_group(*resources: Resource, nodes: str = "ABC", **policy: object) -> Cluster:
    group = replace(Group("G", resources or (APP,)), **policy)
    volumes = ("V",) if "V" in group.data else ()
    return Cluster(
        "small",
        tuple(map(Node, nodes)),
        NodeMajority(),
        groups=(group,),
        volumes=volumes,
        version=WindowsVersion.WINDOWS_2008,
    )


def rivals(number: int, nodes: str, *, enforced: bool) -> Cluster:
    groups = tuple(Group(n, (Resource(n.lower()),), anti_affinity=("x",)) for n in "GHIJ"[:number])
    return replace(one_group(nodes=nodes), groups=groups, enforced_anti_affinity=enforced)


def bound(of: Cluster, *owners: str) -> Cluster:
    """The cluster with its first group limited to these nodes."""
    first, *others = of.groups
    return replace(
        of, groups=(replace(first, resources=(Resource("g", possible_owners=owners),)), *others)
    )


def with_disk(of: Cluster, *cables: str) -> Cluster:
    witness = Witness("Q:", WitnessKind.DISK, cables)
    return replace(of, rule=NodeAndDiskMajority(), witness=witness)


def reached_by(*nodes: str) -> Cluster:
    """A group with data on a shared volume that only these nodes have a path to."""
    of = one_group(replace(APP, writes_to=("V",)))
    return replace(of, storage=(Storage("V", nodes),))


def starts_after_one_on_a_volume(*nodes: str) -> Cluster:
    """Only these nodes have a path to the volume of the group that must start first."""
    first = Group("H", (Resource("files", writes_to=("V",)),))
    return replace(
        reached_by(*nodes),
        groups=(Group("G", (APP,)), first),
        group_sets=(
            GroupSet("first", ("H",), (), StartupTrigger.ONLINE),
            GroupSet("then", ("G",), ("first",)),
        ),
        version=WindowsVersion.WINDOWS_2019,
        dynamic_quorum=False,
    )


def disk_in_another_group() -> Cluster:
    """Nothing brings the two to the same node."""
    keeps = Group("G", (replace(APP, writes_to=("disk",)),))
    return replace(one_group(), groups=(keeps, Group("H", (DISK,))))


def in_subnets(of: Cluster, **subnets: str) -> Cluster:
    nodes = tuple(replace(node, subnets=(subnets[node.name],)) for node in of.nodes)
    return replace(of, nodes=nodes)


def named(join: str) -> tuple[Resource, ...]:
    """A network name that needs both of its addresses, or one of them."""
    both = (
        Dependency((("north",), ("south",))) if join == "and" else Dependency((("north", "south"),))
    )
    return (
        Resource("north", ResourceKind.ADDRESS, subnet="n"),
        Resource("south", ResourceKind.ADDRESS, subnet="s"),
        Resource("name", ResourceKind.NETWORK_NAME, both),
    )


def about(of: Cluster) -> list[Claim]:
    """The claims about the first group."""
    claims = claims_about(of, Requirements())
    return [c for c in claims if kind_of(c.name) in ASKED and c.about == of.groups[0].name]


def found(of: Cluster, *asked: QueryKind, name: str = "") -> list[Result]:
    """The results of the claims about the first group, or of the claim with this name."""
    answers: list[Result] = []
    for claim in about(of):
        queries = [q for q in queries_about(claim, thorough=True) if q.kind in asked]
        if name in {"", claim.name}:
            answers += decide_batch(queries, 120.0, certify=False)
    return answers


ALL = {CRASH, FAILURE, NOT_LEFT, DRAINED}

CASES = [
    # what the cluster is, which claims are proved, and which are refuted; all else is not claimed
    ("a plain group", one_group(), ALL, set()),
    ("with a disk below it", one_group(DISK, ON_DISK), ALL, set()),
    ("two nodes and a disk", with_disk(one_group(nodes="AB"), "A", "B"), ALL, set()),
    (
        "two nodes that need each other",
        one_group(nodes="AB"),
        ALL - {CRASH, DRAINED},
        {CRASH, DRAINED},
    ),
    (
        "a crash of the one node with a cable takes the witness along",
        with_disk(one_group(nodes="AB"), "A"),
        ALL - {CRASH, DRAINED},
        {CRASH, DRAINED},
    ),
    (
        "one node has more votes than all others",
        replace(one_group(), nodes=(Node("A", votes=3), Node("B"), Node("C"))),
        ALL - {CRASH, DRAINED},
        {CRASH, DRAINED},
    ),
    (
        "under Disk Only the one that is left needs the disk",
        replace(
            one_group(),
            rule=DiskOnly(),
            witness=Witness("Q:", WitnessKind.DISK, ("A", "B")),
        ),
        ALL,
        set(),
    ),
    ("a single node", one_group(nodes="A"), {FAILURE}, {CRASH}),
    (
        "one possible owner",
        one_group(replace(APP, possible_owners=("A",))),
        {FAILURE},
        {CRASH, DRAINED},
    ),
    ("two possible owners", one_group(replace(APP, possible_owners=("A", "C"))), ALL, set()),
    # failures
    (
        "nothing restarts it",
        one_group(replace(APP, restart=NONE)),
        {CRASH, DRAINED},
        {FAILURE, NOT_LEFT},
    ),
    (
        "nothing restarts what hangs on it",
        one_group(APP, replace(LOG, restart=NONE)),
        ALL - {FAILURE},
        {FAILURE},
    ),
    (
        "what hangs on it does not move it",
        one_group(APP, replace(LOG, restart=RESTART)),
        ALL,
        set(),
    ),
    (
        "only its disk moves it",
        one_group(DISK, replace(ON_DISK, restart=RESTART)),
        ALL - {NOT_LEFT},
        {NOT_LEFT},
    ),
    (
        "nothing restarts what it needs",
        one_group(replace(DISK, restart=NONE), ON_DISK),
        {CRASH, DRAINED},
        {FAILURE, NOT_LEFT},
    ),
    ("no failover is allowed", one_group(failover_threshold=0), ALL - {NOT_LEFT}, {NOT_LEFT}),
    ("one failover is allowed", one_group(failover_threshold=1), ALL, set()),
    ("it moves at the first failure", one_group(replace(APP, restart_threshold=0)), ALL, set()),
    # places
    ("kept apart, with a node to spare", rivals(2, "ABC", enforced=True), {*ALL, APART}, set()),
    (
        "kept apart, with none to spare",
        rivals(3, "ABC", enforced=True),
        {FAILURE, NOT_LEFT, APART},
        {CRASH, DRAINED},
    ),
    (
        "kept apart, and too many",
        rivals(4, "ABC", enforced=True),
        {NOT_LEFT, APART},
        {CRASH, FAILURE, DRAINED},
    ),
    (
        "kept apart on its only node, from one that has others",
        bound(rivals(2, "ABC", enforced=True), "A"),
        {FAILURE, APART},
        {CRASH, DRAINED},
    ),
    ("apart if that can be", rivals(2, "ABC", enforced=False), {*ALL, APART}, set()),
    (
        "apart while both nodes are there",
        with_disk(rivals(2, "AB", enforced=False), "A", "B"),
        ALL,
        {APART},
    ),
    (
        "goes home at once",
        one_group(preferred_owners=("A", "B"), failback=FailbackPolicy.IMMEDIATE),
        ALL,
        set(),
    ),
    (
        "a machine that moves live",
        one_group(VM, migration=Migration.LIVE),
        ALL,
        set(),
    ),
    # paths to its shared volume
    ("two paths to its volume", reached_by("A", "B"), ALL, set()),
    ("one path to its volume", reached_by("C"), ALL - {CRASH, DRAINED}, {CRASH, DRAINED}),
    (
        "one path to the volume of a group that it starts after",
        starts_after_one_on_a_volume("C"),
        ALL - {CRASH},
        {CRASH},
    ),
    # subnets
    ("either address", in_subnets(one_group(*named("or")), A="n", B="s", C="n"), ALL, set()),
    (
        "an address that only one node can have",
        in_subnets(one_group(*named("or")[:1], nodes="ABC"), A="n", B="s", C="s"),
        ALL - {CRASH, DRAINED},
        {CRASH, DRAINED},
    ),
]


OF_EACH_KIND = {
    "a plain group",
    "two nodes that need each other",
    "one possible owner",
    "nothing restarts it",
    "no failover is allowed",
    "apart while both nodes are there",
    "one path to its volume",
}
"""One cluster that refutes each claim, and one that refutes none."""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("of", "proved", "refuted"),
    [
        pytest.param(*row, id=name, marks=() if name in OF_EACH_KIND else swept)
        for name, *row in CASES
    ],
)
def test_a_group_that_one_fault_leaves_down_is_refuted_and_a_plain_one_is_not(
    of: Cluster, proved: set[str], refuted: set[str]
) -> None:
    """And each claim has a cover that can happen."""
    answers = found(of, QueryKind.CLAIM, QueryKind.COVER)
    claims = [f for f in answers if f.query.kind is QueryKind.CLAIM]
    words = {f.query.claim.name: f.verdict for f in claims}
    assert {name for name, word in words.items() if word == "proved"} == proved
    assert {name for name, word in words.items() if word == "refuted"} == refuted
    assert set(words.values()) <= {"proved", "refuted"}
    assert all(f.as_expected for f in answers if f.query.kind is QueryKind.COVER)


@pytest.mark.parametrize(
    ("nodes", "threshold", "taken", "then"),
    [
        ("AB", None, "at most 1 failure that", "default); the next one leaves it failed"),
        (
            "ABCD",
            None,
            "at most 3 failures",
            "while nodes are down; the next one may leave it failed",
        ),
        ("AB", 5, "at most 5 failures", "default); the next one leaves it failed"),
    ],
)
def test_not_left_failed_says_how_many_failures_the_group_takes(nodes, threshold, taken, then):
    of = one_group(nodes=nodes, failover_threshold=threshold)
    (claim,) = (c for c in claims_about(of, Requirements()) if c.name == NOT_LEFT)
    assert taken in claim.given
    assert claim.given.endswith(then)


PROMISED = [
    (Promises(crash=0), {FAILURE, NOT_LEFT, DRAINED}),
    (Promises(crash=2), {f"{CRASH}(2)", FAILURE, NOT_LEFT, DRAINED}),
    (Promises(crash=9), {f"{CRASH}(3)", FAILURE, NOT_LEFT, DRAINED}),
    (Promises(failure=False), {CRASH, NOT_LEFT, DRAINED}),
    (Promises(node_fault=False), {CRASH, FAILURE, DRAINED}),
    (Promises(drain=False), {CRASH, FAILURE, NOT_LEFT}),
]


@pytest.mark.parametrize(("promises", "asked"), PROMISED)
def test_each_requirement_of_a_group_gives_a_claim(promises: Promises, asked: set[str]) -> None:
    claims = claims_about(one_group(promises=promises), Requirements())
    assert {claim.name for claim in claims if kind_of(claim.name) in ASKED} == asked


def kind_of(name: str) -> str:
    return name.partition("(")[0]


@pytest.mark.parametrize(
    ("enforced", "promised", "expected"),
    [
        (True, None, Expectation.HOLDS),
        (False, None, Expectation.OPEN),
        (False, True, Expectation.HOLDS),
        (True, False, None),
        (False, False, None),
    ],
)
def test_separation_is_not_required_unless_anti_affinity_is_enforced(
    enforced: bool, promised: bool | None, expected: Expectation | None
) -> None:
    of = rivals(2, "ABC", enforced=enforced)
    first = replace(of.groups[0], promises=Promises(apart=promised))
    found_of = about(replace(of, groups=(first, of.groups[1])))
    assert [c.expectation for c in found_of if c.name == APART] == ([expected] if expected else [])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "crashes", "word"),
    [("ABCDE", 2, "proved"), ("ABC", 2, "refuted"), *more([("ABCDE", 3, "refuted")])],
)
def test_several_crashes_are_counted_in_votes(nodes: str, crashes: int, word: str) -> None:
    of = one_group(nodes=nodes, promises=Promises(crashes, False, False, False))
    assert [result.verdict for result in found(of, QueryKind.CLAIM)] == [word]


def test_where_one_node_weighs_more_the_votes_that_are_left_are_counted_exactly() -> None:
    """4 of 7 votes are needed, and any two crashes leave at least 4."""
    heavy = (Node("A", votes=2), *map(Node, "BCDEF"))
    of = one_group(nodes="ABCDEF", promises=Promises(2, False, False, False))
    assert [f.verdict for f in found(replace(of, nodes=heavy), QueryKind.CLAIM)] == ["proved"]


TOLD = [
    (one_group(nodes="AB"), CRASH, "The cluster is down, so no node takes over role G."),
    (
        one_group(replace(APP, possible_owners=("A",))),
        DRAINED,
        "No other available node may own role G, because B and C are not possible owners of app.",
    ),
    (
        rivals(3, "ABC", enforced=True),
        CRASH,
        "Each node that could take role G is ruled out by enforced anti-affinity.",
    ),
    (
        one_group(replace(APP, restart=NONE)),
        FAILURE,
        "app is never restarted: its restart action is set to 'none'.",
    ),
    (
        one_group(replace(APP, restart=RESTART)),
        NOT_LEFT,
        "app is only restarted on the same node, so role G does not fail over.",
    ),
    (one_group(failover_threshold=0), NOT_LEFT, "The failover threshold of role G is 0."),
    (
        reached_by("C"),
        CRASH,
        "No remaining node has a path to V, where role G keeps data.",
    ),
    (
        in_subnets(one_group(*named("and")), A="n", B="s", C="s"),
        CRASH,
        "name depends on north and south (AND), but no node is in all their subnets.",
    ),
    (
        disk_in_another_group(),
        CRASH,
        "disk, where role G keeps data, is not online on the same node.",
    ),
]


@pytest.mark.slow
@pytest.mark.parametrize(("of", "name", "reason"), TOLD)
def test_a_stuck_run_explains_what_blocks_the_group(of: Cluster, name: str, reason: str) -> None:
    (refuted,) = found(of, QueryKind.CLAIM, name=name)
    explanation = refuted.explanation()
    assert explanation is not None
    end = explanation.text().rpartition("End: ")[2]
    is_retried = "cluster retries app" in end
    then = "only these retries happen" if is_retried else "nothing changes"
    assert f" {reason} From here on, {then}." in end
    told = explanation.data()["conclusion"]["hindrances"]
    assert [one["sentence"] for one in told] == [reason]


@pytest.mark.slow
def test_a_group_waits_for_one_that_lost_the_path_to_its_volume(golden) -> None:
    (refuted,) = found(starts_after_one_on_a_volume("C"), QueryKind.CLAIM, name=CRASH)
    explanation = refuted.explanation()
    assert explanation is not None
    told = explanation.data()["conclusion"]["hindrances"]
    golden([one["sentence"] for one in told])


@pytest.mark.slow
def test_a_group_among_too_many_rivals_is_not_explained_by_another_one_that_is_stuck() -> None:
    of = with_disk(rivals(3, "AB", enforced=True), "A", "B")
    (claim,) = (c for c in claims_about(of, Requirements()) if (c.name, c.about) == (CRASH, "I"))
    asked, *_ = queries_about(claim, thorough=False)
    (refuted,) = decide_batch([asked], 120.0, certify=False)
    explanation = refuted.explanation()
    assert isinstance(explanation, Explanation)
    assert [one["group"] for one in explanation.data()["conclusion"]["hindrances"]] == ["I"]
    start, *_ = Narrator(explanation).captions()
    assert (start.count("owns role"), start.count(" offline.")) == (3, 1)


def limited(of: Cluster, *owners: str) -> Cluster:
    """Each group may be only on its nodes, which are letters."""
    groups = (
        replace(group, resources=(replace(group.resources[0], possible_owners=tuple(nodes)),))
        for group, nodes in zip(of.groups, owners, strict=True)
    )
    return replace(of, groups=tuple(groups))


@pytest.mark.slow
def test_rivals_begin_apart_if_they_can() -> None:
    for owners in product(["A", "B", "C", "AB", "AC", "BC", "ABC"], repeat=3):
        of = limited(rivals(3, "ABC", enforced=False), *owners)
        begun = {beginning.owner for beginning in beginnings(of, of.groups)}
        assert (len(begun) == 3) == any(len({*nodes}) == 3 for nodes in product(*owners)), owners


def test_many_rivals_begin_apart_although_the_first_has_to_take_its_last_node() -> None:
    nodes = "ABCDEFGHIJKLMNOP"
    groups = tuple(Group(f"G{n}", (APP,), anti_affinity=("x",)) for n in nodes)
    listed = [[*nodes[:13], nodes[-1]], *([*nodes[:-1]] for _ in groups[1:])]
    assert {*first_owners(groups, listed)} == {*nodes}


def test_a_group_and_the_disk_of_its_data_begin_on_a_node_that_suits_both() -> None:
    groups = (Group("H", (DISK,)), Group("G", (replace(APP, writes_to=("disk",)),)))
    assert first_owners(groups, ["AB", "BC"]) == ["B", "B"]


def test_a_rival_that_is_offline_keeps_no_other_group_offline() -> None:
    of = limited(rivals(3, "ABC", enforced=True), "A", "A", "A")
    names = (("x",), ("x", "y"), ("y",))
    groups = [replace(g, anti_affinity=own) for g, own in zip(of.groups, names, strict=True)]
    assert [bool(one.online) for one in beginnings(of, groups)] == [True, False, True]


@pytest.mark.slow
def test_enforced_rivals_may_have_swapped_their_nodes_before_a_crash() -> None:
    """H and I fill A and B, so no move swaps them. With I on B, G has nowhere to go from C."""
    of = limited(rivals(3, "ABC", enforced=True), "BC", "AB", "AB")
    first, second, third = of.groups
    groups = (
        replace(first, anti_affinity=("y",)),
        replace(second, preferred_owners=("B",)),
        replace(third, anti_affinity=("x", "y")),
    )
    (answer,) = found(replace(of, groups=groups), QueryKind.CLAIM, name=CRASH)
    assert answer.verdict == "refuted"


def test_a_group_may_wait_for_the_node_of_a_rival_that_could_be_elsewhere(golden) -> None:
    of = limited(rivals(2, "ABC", enforced=True), "A", "ABC")
    claims = [claim for claim in claims_about(of, Requirements()) if claim.name == "completes"]
    golden([claim.given for claim in claims])


@pytest.mark.parametrize(
    "promised", [Requirements(crash=0), Requirements(crash=3), Requirements(site=2)]
)
@pytest.mark.parametrize("crashes", [1, 2])
def test_the_claim_that_a_condition_points_to_is_asked(
    promised: Requirements, crashes: int
) -> None:
    of = one_group(replace(APP, possible_owners=("A", "B")), promises=Promises(crashes))
    nodes = tuple(replace(node, site=f"S{node.name}") for node in of.nodes)
    sites = tuple(Site(f"S{node.name}") for node in nodes)
    of = replace(of, nodes=nodes, sites=sites, version=WindowsVersion.WINDOWS_2019)
    claims = claims_about(of, promised)
    meant = {claim.provided.decided_by for claim in claims if claim.provided is not None} - {""}
    assert meant
    assert meant <= {claim.name for claim in claims if claim.expectation is Expectation.HOLDS}


def test_a_run_that_goes_on_or_breaks_a_rule_is_explained_without_a_reason() -> None:
    claims = {claim.name: claim for claim in about(one_group())}
    broken = replace(claims[CRASH], mutants=(Mutant.LEAVES_LOST,))
    queries = [q for q in queries_about(broken, thorough=True) if q.kind is QueryKind.MUTANT]
    (result,) = decide_batch(queries, 120.0, certify=False)
    explanation = result.explanation()
    assert explanation is not None
    assert explanation.data()["conclusion"]["hindrances"] == []


def sentence(of: Cluster, name: str) -> str:
    claims = claims_about(of, Requirements())
    return next(claim.sentence for claim in claims if claim.name == name)


SENTENCES = [
    (
        one_group(),
        "completes",
        "once failures stop and the operator does nothing, every resource of G that should be "
        "online comes online, unless every possible owner is lost or paused or its owner is "
        "paused",
    ),
    (
        one_group(VM, replace(LOG, depends_on=Dependency(()), restart=NONE)),
        "completes",
        "once failures stop and the operator does nothing, every resource of G that should be "
        "online comes online (except log, which is never restarted, and what depends on it), "
        "unless every possible owner is lost or paused, its owner is paused or a shared volume "
        "with its data is lost",
    ),
    (
        in_subnets(one_group(*named("or")), A="n", B="s", C="n"),
        "completes",
        "once failures stop and the operator does nothing, every resource of G that should be "
        "online on its node comes online, unless every possible owner is lost or paused or its "
        "owner is paused",
    ),
    (
        rivals(2, "ABC", enforced=True),
        "completes",
        "once failures stop and the operator does nothing, every resource of G that should be "
        "online comes online, unless every possible owner is lost or paused, its owner is paused "
        "or its anti-affinity peers leave no node for it",
    ),
    (
        one_group(APP, replace(LOG, restart=RESTART)),
        NOT_LEFT,
        "no resource of G (except log, whose failure does not move the role) stays failed while "
        "another node is free to take the role and another failover is allowed in this period",
    ),
    (
        one_group(failover_threshold=0),
        NOT_LEFT,
        "no resource of G stays failed while another node is free to take the role",
    ),
    (
        one_group(VM),
        NOT_LEFT,
        "no resource of G stays failed while another node is free to take the role, another "
        "failover is allowed in this period and its shared volumes are available",
    ),
]


@pytest.mark.parametrize(("of", "name", "said"), SENTENCES)
def test_the_sentence_of_a_claim_names_its_exceptions(of: Cluster, name: str, said: str) -> None:
    assert sentence(of, name) == said


@pytest.mark.slow
def test_a_counterexample_shows_only_the_incident() -> None:
    told = {
        f.query.claim.name: [step.action for step in f.trace.steps]
        for f in found(one_group(replace(APP, possible_owners=("A",))), QueryKind.CLAIM)
        if f.trace is not None
    }
    assert told == {CRASH: ["crash"], DRAINED: ["drain"]}


@pytest.mark.slow
@pytest.mark.parametrize(("owners", "expected"), [(None, ProofFound), (("A",), Refuted)])
def test_dynamic_quorum_adds_a_side_condition_to_the_crash_claim(owners, expected):
    """In the model of groups, any members may continue. Without the condition, a proof would say
    too much."""
    of = replace(
        one_group(replace(APP, possible_owners=owners)), version=WindowsVersion.WINDOWS_2019
    )
    assert of.votes_change
    [claim] = [c for c in claims_about(of, Requirements()) if c.name == CRASH]
    assert claim.sentence.endswith(", if the cluster keeps running (see survives-crash(1))")
    assert "the others keep running (see survives-crash(1))" in " ".join(claim.scenario.sentences())
    [answer] = [f.answer for f in found(of, QueryKind.CLAIM) if f.query.claim.name == CRASH]
    assert isinstance(answer, expected)


POOLED = replace(one_group(VM), version=WindowsVersion.WINDOWS_2022, pool="P")


@pytest.mark.parametrize(
    ("of", "crashes", "condition"),
    [
        (POOLED, 1, "the cluster and the storage pool keep running (see survives-crash(1))"),
        (POOLED, 2, "the cluster and the storage pool keep running (see survives-crash(2))"),
        (
            replace(POOLED, dynamic_quorum=False),
            1,
            "the storage pool keeps running (see survives-crash(1))",
        ),
        (replace(POOLED, pool=None), 2, "the cluster keeps running (see survives-crash(2))"),
    ],
)
def test_the_condition_of_coming_back_names_the_claim_about_as_many_crashes(
    of: Cluster, crashes: int, condition: str
) -> None:
    (group,) = of.groups
    several = replace(of, groups=(replace(group, promises=Promises(crashes)),))
    [claim] = [c for c in claims_about(several, Requirements()) if c.name.startswith(CRASH)]
    assert claim.sentence.endswith(f" on a remaining node, if {condition}")
    named = condition.rsplit(maxsplit=1)[-1].removesuffix(")")
    assert named in {c.name for c in claims_about(several, Requirements())}
    said = [one for one in claim.scenario.sentences() if "the others keep running (see" in one]
    assert [one.split()[-1].removesuffix(")") for one in said] == [named] * several.votes_change


@pytest.mark.slow
@pytest.mark.parametrize("name", [DRAINED, FAILURE])
@pytest.mark.parametrize("policy", [{}, HOME], ids=["anywhere", "with a home"])
def test_machines_that_are_kept_apart_come_back_though_they_migrate(
    name: str, policy: dict[str, object]
) -> None:
    """Their migrations end before anything else happens, so they do not get in each other's way."""
    machine = replace(Group("G", (VM,)), migration=Migration.LIVE, anti_affinity=("x",), **policy)
    other = replace(machine, name="H", resources=(replace(VM, name="other vm"),))
    of = replace(one_group(VM), groups=(machine, other), enforced_anti_affinity=True)
    [result] = found(of, QueryKind.CLAIM, name=name)
    assert isinstance(result.answer, ProofFound)
