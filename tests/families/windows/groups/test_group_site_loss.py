"""Everything that a group may lack without a site: told in words, and counted a second time."""

import pytest
from hypothesis import assume, given, strategies as st

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.errors import InputError
from quorate.families.windows.claims import claims_about_sites
from quorate.families.windows.readers import parse_native
from quorate.system import Refuted
from tests.sweeping import examples

pytestmark = pytest.mark.slow

NODES = ["A1", "A2", "B1", "B2"]
STRETCHED = """
version = "2019"
sites = ["A", "B"]
nodes = [
    { name = "A1", site = "A" }, { name = "A2", site = "A" },
    { name = "B1", site = "B" }, { name = "B2", site = "B" },
]
quorum.mode = "disk-only"
volumes = ["V"]
"""
AFTER_H = """
group_sets = [
    { name = "first", groups = ["H"], trigger = "online" },
    { name = "then", groups = ["G"], starts_after = ["first"] },
]
"""
APART = "failover.enforced_anti_affinity = true"


def refutations(*, members=NODES, owners=NODES, paths=NODES, keepers=NODES, data="V", more=""):
    """What is told against G, which keeps data on the volume V or on the disk D of H."""
    apart = 'anti_affinity = ["x"]' if more == APART else ""
    text = f"""{STRETCHED}{more}
    witness.reached_by = {members}
    storage = [{{ name = "V", reached_by = {paths} }}]
    [[groups]]
    name = "G"
    {apart}
    resources = [{{ name = "app", possible_owners = {owners}, writes_to = ["{data}"] }}]
    [[groups]]
    name = "H"
    {apart}
    resources = [{{ name = "D", kind = "disk", possible_owners = {keepers} }}]
    """
    claims = claims_about_sites(parse_native(text, "stretched.toml").cluster)
    queries = [Query(claim, QueryKind.CLAIM) for claim in claims if claim.about == "G"]
    found = [one for asked in queries for one in decide_batch([asked], 300.0, certify=False)]
    assert all(isinstance(one.answer, ProofFound | Refuted) for one in found)
    return [one.explanation().text() for one in found if isinstance(one.answer, Refuted)]


NO_B2, NO_B1 = ["A1", "A2", "B1"], ["A1", "A2", "B2"]
NO_MEMBER = "Only A1, A2 and B1 can reach the quorum disk, so no other node can be a member."


@pytest.mark.parametrize(
    ("design", "said"),
    [
        ({"members": NO_B2, "owners": NO_B1}, NO_MEMBER),
        ({"members": NO_B2, "owners": NO_B1, "data": "D"}, NO_MEMBER),
        ({"members": NO_B2, "paths": NO_B1}, NO_MEMBER),
        (
            {"keepers": ["A1"], "data": "D"},
            "no copy of D. Only A1 may own H, which contains D.",
        ),
        (
            {"keepers": ["A1"], "more": AFTER_H},
            "G cannot start: it waits for H, which cannot run",
        ),
        (
            {"owners": NO_B2, "more": APART},
            "G could run only on B1, which violates its anti-affinity with H.",
        ),
    ],
)
def test_a_run_says_what_the_group_lacks(design, said):
    (told,) = refutations(**design)
    assert said in " ".join(told.split())


@pytest.mark.parametrize("more", [AFTER_H, APART])
def test_other_groups_do_no_harm_if_each_site_has_room_for_them(more):
    assert refutations(more=more) == []


SOME = st.just(NODES) | st.lists(st.sampled_from(NODES), min_size=1, unique=True).map(sorted)


@examples(8)
@given(SOME, SOME, SOME, SOME, st.sampled_from("VD"))
def test_site_claims_are_refuted_exactly_if_one_site_alone_lacks_something(
    members, owners, paths, keepers, data
):
    try:
        told = refutations(members=members, owners=owners, paths=paths, keepers=keepers, data=data)
    except InputError:
        assume(False)
    needs = [{*owners}, {*paths}] if data == "V" else [{*owners} & {*keepers}]
    alone = [{node for node in members if node.startswith(site)} for site in "AB"]
    assert bool(told) == any(left and not left & need for left in alone for need in needs)
    assert all("If site" in one for one in told)
