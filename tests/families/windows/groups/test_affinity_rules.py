"""Affinity rules that keep groups apart. Whether such a rule is strict is not documented, so claims
that depend on it are asked both ways. If no model reads a rule, claims that it may affect are not
asked."""

from collections.abc import Iterator
from dataclasses import replace
from random import Random

import pytest
import z3
from hypothesis import given, strategies as st

from quorate.checker.claim import Claim, Expectation
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.results import Result
from quorate.families.windows.claims import claims_about, claims_if_rules_yield
from quorate.families.windows.config import (
    Cluster,
    FailbackPolicy,
    Group,
    Node,
    NodeAndFileShareMajority,
    Requirements,
    Resource,
    ResourceKind,
    RestartAction,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.groups.assumptions import Assumptions, Detection, read_strictly
from quorate.families.windows.groups.claims import catalogue
from quorate.families.windows.groups.claims.claimed_place import claimed
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.situation import Phase
from quorate.families.windows.names import STRICT, in_any_reading
from quorate.families.windows.readers.affinity_rules import HANGS_ON_RULES
from quorate.system import EachStep, Refuted
from quorate.system.counting.sets import subset
from tests.corpus.random_groups import random_clusters_with_groups
from tests.families.windows.groups.plain_groups import Plain, PlainGroups, avoid
from tests.sweeping import examples


def cluster(nodes: str, **ties: tuple[str, ...]) -> Cluster:
    names = tuple(nodes)
    groups = (Group(name, (Resource(name.lower()),), **ties) for name in ("First", "Second"))
    return Cluster(
        "guests",
        tuple(map(Node, names)),
        NodeAndFileShareMajority(),
        Witness("W", WitnessKind.FILE_SHARE, names),
        groups=tuple(groups),
        version=WindowsVersion.WINDOWS_2022,
        dynamic_quorum=False,
    )


def claims(of: Cluster) -> dict[str, Claim]:
    """The claims about the first group, by name."""
    made = claims_about(of, Requirements())
    return {claim.name: claim for claim in made if claim.about == "First"}


def asked(claim: Claim) -> Result:
    (found,) = decide_batch([Query(claim, QueryKind.CLAIM)], 300.0, certify=False)
    return found


@pytest.mark.slow
@pytest.mark.parametrize(("nodes", "answer"), [("AB", Refuted), ("ABC", ProofFound)])
def test_a_strict_rule_keeps_a_group_offline_where_there_is_no_third_node(nodes, answer):
    made = claims(cluster(nodes, apart_by_rule=("guests",)))
    assert isinstance(asked(made["comes-back-after-crash"]).answer, ProofFound)
    strict = made["comes-back-after-crash-if-strict"]
    assert strict.expectation is Expectation.OPEN
    assert isinstance(asked(strict).answer, answer)


@pytest.mark.slow
def test_groups_on_one_node_get_a_caveat_about_the_affinity_rule():
    found = asked(claims(cluster("AB", apart_by_rule=("guests",)))["never-together"])
    assert isinstance(found.answer, Refuted)
    assert "whether an affinity rule keeps" in found.explanation().text()


def test_no_strict_claims_are_added_when_the_reading_is_known():
    """The configuration says whether anti-affinity by names is enforced."""
    names = claims(cluster("ABC", anti_affinity=("guests",)))
    rules = claims(cluster("ABC", apart_by_rule=("guests",)))
    assert not any(name.endswith("-if-strict") for name in names)
    assert {name for name in rules if not name.endswith("-if-strict")} == set(names)


@pytest.mark.parametrize("ruled", [False, True])
def test_a_cluster_is_read_strictly_once_however_many_groups_it_has(monkeypatch, ruled):
    """Doing so checks all groups. When it was done for each group, claims about a thousand took
    minutes."""
    groups = [
        Group(
            f"{name} {pair}", (Resource(f"{name} {pair}"),), apart_by_rule=(f"rule {pair}",) * ruled
        )
        for pair in range(5)
        for name in ("first", "second")
    ]
    many, read = replace(cluster("ABC"), groups=tuple(groups)), list[Cluster]()

    def counted(of: Cluster) -> Cluster:
        read.append(of)
        return read_strictly(of)

    monkeypatch.setattr(catalogue, "read_strictly", counted)
    asked_strictly = {c.about for c in claims_about(many, Requirements()) if STRICT in c.name}
    assert asked_strictly == {group.name for group in groups if ruled}
    assert len(read) == ruled


def test_an_unmodelled_rule_withholds_the_claims_that_it_may_change():
    address = Resource("address", ResourceKind.ADDRESS)
    name = Resource("name", ResourceKind.NETWORK_NAME)
    ties = {"apart_by_rule": ("guests",), "preferred_owners": ("A",)}
    of = cluster("ABC", failback=FailbackPolicy.IMMEDIATE, **ties)
    served = tuple(replace(g, resources=(*g.resources, address, name)) for g in of.groups[:1])
    made = claims(replace(of, groups=(*served, *of.groups[1:])))
    twice = {in_any_reading(name) for name in made if name.endswith(STRICT)}
    assert twice < set(HANGS_ON_RULES) < {*made, "can-run-without-site"}


def one_reading(of: Cluster, *about: str) -> dict[str, Claim]:
    return {claim.name: claim for claim in claims_if_rules_yield(of, about)}


def test_an_open_rule_gives_claims_that_assume_it_yields():
    """Nothing else is asked twice, and nothing about other groups."""
    of = cluster("ABC", preferred_owners=("A",), failback=FailbackPolicy.IMMEDIATE)
    made = one_reading(of, "First")
    assert {claim.about for claim in made.values()} == {"First"}
    assert {in_any_reading(name) for name in made} == set(HANGS_ON_RULES) & set(claims(of))
    assert all("keep no role offline" in claim.assuming for claim in made.values())
    assert not one_reading(cluster("ABC", anti_affinity=("guests",)))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("restart", "answer"), [(RestartAction.FAIL_OVER, ProofFound), (RestartAction.NONE, Refuted)]
)
def test_a_group_that_never_recovers_is_refuted_when_rules_yield_too(restart, answer):
    of = cluster("ABC")
    served = Group("First", (Resource("first", restart=restart),))
    made = one_reading(replace(of, groups=(served, of.groups[1])), "First")
    assert isinstance(asked(made["comes-back-after-failure-if-rules-yield"]).answer, answer)


@pytest.mark.slow
def test_an_affinity_rule_can_override_the_node_list():
    """A claim that depends only on the list is refuted there, and the real claims are proved."""
    made = one_reading(cluster("ABC", preferred_owners=("B", "C")), "First")
    by_rule = made["next-owner-if-rules-yield"]
    assert isinstance(asked(by_rule).answer, ProofFound)
    by_list = replace(by_rule, make_property=_next_in_list)
    assert isinstance(asked(by_list).answer, Refuted)


def _next_in_list(model: Groups) -> EachStep:
    """In the list B, C, A, the next node after A is B, if it is available."""
    place = claimed(model, "First")
    owner, node = place.group.owner, place.state.node.term
    at, after = (place.state.sets.of([name]) for name in "BC")
    skipped = z3.And(owner == at, node != after, subset(after, place.available))
    return place.each_step("next-in-list", model, {ActionLabel.TAKE_OVER: z3.Not(skipped)})


@pytest.mark.slow
@examples(12)
@given(
    random_clusters_with_groups().filter(lambda c: len(c.nodes) > 2),
    st.sampled_from(Detection),
    st.integers(0, 10**6),
)
def test_wherever_a_rule_may_send_a_group_the_operator_may_send_it(of, detection, seed):
    """So whatever holds in every state also holds if an affinity rule, which is not modelled,
    influences where groups go."""
    mutate = PlainGroups(of, Assumptions(of.group_names, detection))
    random, now = Random(seed), mutate.start(0)
    for _ in range(20):
        steps = list(mutate.steps(now))
        for name, choices, then in steps:
            label, _, group = name.partition(": ")
            if label in {"take over", "transfer"}:
                place = of.group_names.index(group)
                assert set(owned_elsewhere(mutate, then, place)) <= set(
                    sent_on(mutate, then, group)
                )
            if label == "drain" and not avoid(of.groups[0], of.groups[-1]):
                for place, group in enumerate(of.group_names):
                    if then.groups[place].target != now.groups[place].target:
                        before = set(sent_before(mutate, now, place, choices[0]))
                        assert set(drained_elsewhere(mutate, then, place)) <= before, group
        chosen = random.choice(sorted({name for name, _, _ in steps}))
        now = random.choice([then for name, _, then in steps if name == chosen])


def may_take(mutate: PlainGroups, now: Plain, place: int) -> frozenset[str]:
    """The other nodes that the group may be on."""
    nodes = mutate.available(now, mutate.groups[place]) - {now.groups[place].owner}
    return mutate.allowed(now, place, nodes)


def owned_elsewhere(mutate: PlainGroups, now: Plain, place: int) -> Iterator[Plain]:
    """The same situation with each other possible owner."""
    for node in may_take(mutate, now, place):
        yield now.put(place, replace(now.groups[place], owner=node))


def sent_on(mutate: PlainGroups, now: Plain, group: str) -> Iterator[Plain]:
    """The results of moving the group."""
    for order, _, then in mutate.steps(now):
        if order == f"move: {group}":
            yield from (end for step, _, end in mutate.steps(then) if step == f"transfer: {group}")


def drained_elsewhere(mutate: PlainGroups, now: Plain, place: int) -> Iterator[Plain]:
    """The same situation with the group on its way to each node that may take it."""
    for node in may_take(mutate, now, place):
        yield now.put(place, replace(now.groups[place], target=node, phase=Phase.MOVING))


def sent_before(
    mutate: PlainGroups, now: Plain, place: int, drained: tuple[str, str]
) -> Iterator[Plain]:
    """The results of draining the node when the group is already on its way."""
    for order, _, then in mutate.steps(now):
        if order == f"move: {mutate.groups[place].name}":
            yield from (
                end for step, what, end in mutate.steps(then) if step == "drain" and drained in what
            )
