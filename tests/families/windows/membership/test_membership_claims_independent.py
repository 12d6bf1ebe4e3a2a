"""Claims about membership use no function that guards and updates are made with. So a mistake in a
rule is noticed."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from dataclasses import replace
from pathlib import Path
from types import CodeType
from unittest.mock import PropertyMock, patch

import pytest
import z3

from proofs.windows.model_claims.catalogue import claims_about_steps_of_partitions
from quorate.families.windows import membership
from quorate.families.windows.config import Cluster, Node, Requirements, Site, WindowsVersion
from quorate.families.windows.config.quorum import VoteTable
from quorate.families.windows.membership import Membership
from quorate.families.windows.membership.claims.catalogue import claims_about_membership
from quorate.families.windows.membership.rules import regroup, witness
from quorate.families.windows.membership.rules.quorum import Quorum
from quorate.families.windows.membership.state import MembershipState
from tests.corpus.cases import DISK, ONLY, SHARE, VOTERS, cluster
from tests.judging import Room, is_proved, is_refuted, watched
from tests.sweeping import more

(FOLDER,) = map(Path, membership.__path__)

ASIDE = {"assumptions", "dynamic_votes", "state", "labels"}
"""The state variables and set operations, which everybody uses."""
# That claims import no rule is held by a wall. What a model holds has methods besides.

SAID_ONCE = {"Cluster.node_names", "as_configured"}
"""Of the configuration, only the bit of each name may be shared."""

RULES_OF_STATE = {
    "SpecState.cabled",
    "SpecState.first_members",
    "SpecState.holds",
    "SpecState.may_belong",
    "SpecState.may_take_witness",
    "SpecState.reads_tag",
}


def is_shared_on_purpose(code: CodeType) -> bool:
    module, name = Path(code.co_filename), code.co_qualname.split(".<")[0]
    if module.parent.name == "config":
        return name in SAID_ONCE
    if FOLDER in module.parents:
        return module.stem in ASIDE | {"model", "impossible"} and name not in RULES_OF_STATE
    return True


MEMBERSHIP = Room(
    is_shared_on_purpose,
    ("impossible.py", "state.py"),
    ("system", "definitions", "_rules", "steps"),
)
"""What a claim uses besides its rule: the action labels and variables."""


def halved(*, witness: bool) -> Cluster:
    """Two nodes of 2012 R2 in two sites, with dynamic quorum."""
    of = cluster(2, SHARE if witness else VOTERS)
    sites = (Site("X"), Site("Y"))
    nodes = tuple(Node(name, site=s.name) for name, s in zip("AB", sites, strict=True))
    version = WindowsVersion.WINDOWS_2012_R2
    return replace(of, name=f"halves, {of.name}", nodes=nodes, sites=sites, version=version)


SMALL = [
    *(cluster(3, VOTERS), cluster(2, ONLY)),
    *more([cluster(2, DISK), cluster(2, SHARE), halved(witness=False), halved(witness=True)]),
]
PROMISED = Requirements(crash=1, any_two=True)


def test_a_property_that_calls_a_rule_is_detected() -> None:
    model = Membership(cluster(2, SHARE))
    with watched() as called:
        _ = model.quorum.majority(model.state.may_belong, model.state.holds(model.state.up))
    asked = {"Quorum.majority", "SpecState.may_belong", "SpecState.holds"}
    assert asked <= MEMBERSHIP.strangers(called)


@pytest.mark.slow
@pytest.mark.parametrize("of", SMALL, ids=lambda of: of.name)
def test_claims_and_covers_call_nothing_that_the_rules_call(of: Cluster) -> None:
    assert MEMBERSHIP.shared(claims_about_membership(of, PROMISED)) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    "of",
    [cluster(3, VOTERS), *more([cluster(2, DISK), cluster(2, SHARE), halved(witness=True)])],
    ids=lambda of: of.name,
)
def test_claims_about_steps_call_nothing_that_the_rules_call(of: Cluster) -> None:
    assert MEMBERSHIP.shared(claims_about_steps_of_partitions(of)) == []


def test_votes_that_are_not_the_configured_ones_are_refused() -> None:
    """Claims and rules share how votes are counted, so that is compared with the configuration."""
    built = Membership(cluster(3))
    assert built.definitions == built.system.definitions
    votes = cluster(3, VOTERS).votes
    wrong = replace(votes, nodes={**votes.nodes, "A": 2})
    (claim, *_) = [
        c for c in claims_about_membership(cluster(3), Requirements()) if "min" in c.name
    ]
    with patch.object(Cluster, "votes", PropertyMock(return_value=wrong)):
        model = claim.scenario.model()
        with pytest.raises(ValueError, match="counts other votes than are configured"):
            claim.make_property(model)


# What goes wrong in a function that several rules are made with.


def half_is_needed() -> AbstractContextManager[object]:
    real = VoteTable.needed.fget
    return patch.object(VoteTable, "needed", property(lambda votes: real(votes) - 1))


def whoever_is_up_holds_the_witness() -> AbstractContextManager[object]:
    return patch.object(regroup, "_part", _part_that_always_holds)


_REAL_PART = regroup._part


def _part_that_always_holds(state, quorum, *rest):
    part = _REAL_PART(state, quorum, *rest)
    quorate = quorum.may_stay(part.members, z3.BoolVal(True))
    return replace(part, holds=z3.BoolVal(True), quorate=quorate, stays=quorate)


def nobody_needs_the_disk() -> AbstractContextManager[object]:
    everybody = property(lambda state: state.sets.everything)
    return patch.object(MembershipState, "may_belong", everybody)


def the_tag_says_nothing() -> AbstractContextManager[object]:
    return patch.object(witness, "tag_allows", lambda *_: z3.BoolVal(True))


def anybody_commits() -> AbstractContextManager[object]:
    return patch.object(Quorum, "may_commit", lambda *_: z3.BoolVal(True))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("make", "of", "name"),
    [
        (half_is_needed, cluster(2), "no-minority-rule"),
        (half_is_needed, cluster(2, DISK), "no-minority-rule"),
        (whoever_is_up_holds_the_witness, cluster(2, DISK), "no-minority-rule"),
        (nobody_needs_the_disk, cluster(2, ONLY), "only-with-disk"),
        (the_tag_says_nothing, cluster(2, SHARE), "no-partition-in-time"),
        (anybody_commits, cluster(3), "commits-build-on-latest"),
    ],
    ids=lambda value: getattr(value, "__name__", str(getattr(value, "name", ""))),
)
def test_a_wrong_helper_of_the_rules_is_noticed(
    make: Callable[[], AbstractContextManager[object]], of: Cluster, name: str
) -> None:
    claims = claims_about_membership(of, Requirements())
    claim = next(claim for claim in claims if claim.name == name)
    assert is_proved(claim)
    with make():
        assert not is_proved(claim)
        assert is_refuted(claim, 5)
