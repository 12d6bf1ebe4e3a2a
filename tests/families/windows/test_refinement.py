"""A cluster that refines another one has only runs that the other has too, and the claims say the
same about them."""

from collections.abc import Iterator
from dataclasses import replace
from functools import lru_cache
from typing import Any
from unittest.mock import patch

import pytest
import z3
from hypothesis import HealthCheck, given, strategies as st

from quorate.families.windows.config import (
    Cluster,
    Fault,
    Node,
    NodeAndDiskMajority,
    NodeAndFileShareMajority,
    NodeMajority,
    Requirements,
    Site,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.membership.claims.catalogue import claims_about_membership
from quorate.families.windows.membership.state import CLOUD_WAYS
from quorate.families.windows.symmetry import refined, refining
from quorate.system.serialization import property_data, system_data
from quorate.system.smtlib import term_text
from tests.sweeping import examples

WAY = CLOUD_WAYS.constant("cloud")
LOST = CLOUD_WAYS.literal(CLOUD_WAYS.names.index("lost"))

ALL = Requirements(crash=2, partition=1, in_order=((Fault.ISOLATION, Fault.CRASH),))


@st.composite
def with_share(draw: st.DrawFn) -> Cluster:
    """Two or three nodes, perhaps in two sites, and a share that some of them reach."""
    names = "ABC"[: draw(st.integers(2, 3))]
    votes = draw(st.lists(st.integers(0, 1), min_size=len(names), max_size=len(names)).filter(any))
    sites = draw(st.sampled_from([(), (Site("X"), Site("Y"))]))
    stands = ["X" if sites and name != "B" else "Y" if sites else None for name in names]
    reached = draw(st.sampled_from([tuple(names), ("A", "B")]))
    return Cluster(
        "a share",
        tuple(map(Node, names, votes, stands)),
        NodeAndFileShareMajority(),
        Witness(
            "W", WitnessKind.FILE_SHARE, reached, "Y" if sites and draw(st.booleans()) else None
        ),
        sites,
        version=draw(st.sampled_from([WindowsVersion.WINDOWS_2016, WindowsVersion.WINDOWS_2022])),
        dynamic_quorum=draw(st.booleans()),
    )


def losing(term) -> str:
    """The text of a term if a node that is cut off always lost its path to the cloud."""
    if z3.substitute(term, (WAY, LOST)).eq(term):
        return term_text(term)
    chosen = [(one, _chosen(one)) for one in _within(term) if _hangs_on_the_way(one)]
    return term_text(z3.substitute(term, *chosen))


def _chosen(either):
    is_so, then, otherwise = either.children()
    return then if z3.is_true(z3.simplify(z3.substitute(is_so, (WAY, LOST)))) else otherwise


def _hangs_on_the_way(term) -> bool:
    return z3.is_app_of(term, z3.Z3_OP_ITE) and any(one.eq(WAY) for one in term.arg(0).children())


def _within(term) -> Iterator[Any]:
    """The term and all of its parts, each once."""
    seen, waiting = set(), [term]
    while waiting:
        one = waiting.pop()
        if one.get_id() not in seen:
            seen.add(one.get_id())
            yield one
            waiting += one.children()


@lru_cache
@patch("quorate.system.serialization.term_text", losing)
def runs(scenario) -> str:
    """The text of everything that decides which runs there are, without the hints for proofs."""
    system = system_data(replace(scenario.model().system, lemmas=()))
    for action in system["actions"]:
        del action["instances"]
        action["inputs"] = [one for one in action["inputs"] if one["name"] != "cloud"]
    return str({**system, "theorems": ()})


@patch("quorate.system.serialization.term_text", losing)
def asked(claim) -> str:
    """The text of the claim and its cover."""
    model = claim.scenario.model()
    properties = claim.make_property(model), claim.make_cover(model).never
    said = [property_data(one) for one in properties]
    return str([{**one, "instances": (), "theorems": ()} for one in said])


@pytest.mark.slow
@given(with_share())
@examples(1, suppress_health_check=list(HealthCheck))
def test_a_share_does_what_a_cloud_does_that_is_lost_by_who_is_cut_off(own):
    for claim in claims_about_membership(own, ALL):
        of_cloud = refined(claim)
        assert of_cloud is not None
        assert runs(claim.scenario) == runs(of_cloud.scenario)
        assert asked(claim) == asked(of_cloud)
        assert refining(of_cloud) == claim


@pytest.mark.parametrize(
    "changed",
    [
        {"version": WindowsVersion.WINDOWS_2012_R2},
        {"witness": Witness("W", WitnessKind.FILE_SHARE, ("A", "B"), on_node="A")},
        {"rule": NodeAndDiskMajority(), "witness": Witness("W", WitnessKind.DISK, ("A", "B"))},
        {"rule": NodeMajority(), "witness": None},
    ],
    ids=["no cloud yet", "a share on a node", "a disk", "no witness"],
)
def test_nothing_else_is_known_to_refine_another_one(changed):
    share = Witness("W", WitnessKind.FILE_SHARE, ("A", "B"))
    pair = Cluster("pair", (Node("A"), Node("B")), NodeAndFileShareMajority(), share)
    claims = claims_about_membership(replace(pair, **changed), ALL)
    assert {refined(claim) for claim in claims} == {None}
