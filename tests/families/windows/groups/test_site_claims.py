"""The loss of which sites a group and its data survive, and what is claimed about it."""

from dataclasses import replace

import pytest
import z3

from quorate.checker.claim import Claim
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.results import Result
from quorate.engines import system_search
from quorate.families.windows.claims import claims_about, claims_under
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    Group,
    Node,
    NodeAndFileShareMajority,
    NodeMajority,
    Promises,
    Requirements,
    Resource,
    ResourceKind,
    Site,
    Storage,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.groups import Mutant
from quorate.families.windows.groups.claims.paths import others_go_on
from quorate.families.windows.groups.claims.sites import sites_survived
from quorate.families.windows.membership import Membership
from quorate.system import Always, Refuted
from quorate.system.counting.sets import disjoint, some
from tests.corpus.cases import lasting

SITES = (Site("X"), Site("Y"), Site("Z"))
FOUR = tuple("ABCD")
SHARE = Witness("share", WitnessKind.FILE_SHARE, FOUR, site="Z")
DISK = Resource("disk", ResourceKind.DISK, restart_threshold=0)
APP = Resource("app", depends_on=Dependency((("disk",),)), writes_to=("disk",), restart_threshold=0)


def stretched(*storage: Storage, **changes: object) -> Cluster:
    nodes = (*(Node(n, site="X") for n in "AB"), *(Node(n, site="Y") for n in "CD"))
    of = {
        "rule": NodeAndFileShareMajority(),
        "witness": SHARE,
        "sites": SITES,
        "groups": (Group("G", (DISK, APP)),),
        "storage": storage,
    }
    return Cluster("stretched", nodes, **of | changes, version=WindowsVersion.WINDOWS_2008)


def claims_of(of: Cluster, requirements: Requirements | None = None) -> list[Claim]:
    claims = claims_about(of, requirements or Requirements())
    return [claim for claim in claims if claim.name == "data-in-reach"]


def asked(claim: Claim, mutant: Mutant | None = None) -> Result:
    kind = QueryKind.CLAIM if mutant is None else QueryKind.MUTANT
    (found,) = decide_batch([Query(claim, kind, mutant)], 300.0, certify=False)
    return found


@pytest.mark.parametrize(
    ("of", "survived"),
    [
        (stretched(), ("X", "Y")),
        # The witness stands with X, so Y alone has no majority.
        (stretched(witness=replace(SHARE, site="X"), sites=SITES[:2]), ("Y",)),
        (stretched(witness=replace(SHARE, reached_by=("A", "B"))), ("Y",)),
        (stretched(rule=NodeMajority(), witness=None, sites=SITES[:2]), ()),
    ],
)
def test_a_site_is_survived_if_the_others_have_quorum(of, survived):
    assert sites_survived(of) == survived


@pytest.mark.slow
@pytest.mark.parametrize(
    ("storage", "verdict"),
    [
        (Storage("disk", FOUR, ("X", "Y")), ProofFound),
        (Storage("disk", FOUR), ProofFound),
        (Storage("disk", FOUR, ("X",)), Refuted),
        (Storage("disk", FOUR, ("Y",)), Refuted),
    ],
)
def test_a_group_whose_only_copy_stands_in_the_lost_site_does_not_outlive_it(storage, verdict):
    (claim,) = claims_of(stretched(storage))
    assert isinstance(asked(claim).answer, verdict)
    (cover,) = decide_batch([Query(claim, QueryKind.COVER)], 300.0, certify=False)
    assert cover.as_expected


def test_the_only_copy_may_stand_in_a_site_whose_loss_ends_the_cluster_anyway():
    """survives-site is the claim about that."""
    of = stretched(Storage("disk", FOUR, ("X",)), witness=replace(SHARE, site="X"), sites=SITES[:2])
    (claim,) = claims_of(of)
    assert isinstance(asked(claim).answer, ProofFound)


@pytest.mark.slow
def test_a_run_shows_the_site_that_is_lost_and_what_with_it():
    (claim,) = claims_of(stretched(Storage("disk", FOUR, ("Y",))))
    explanation = asked(claim).explanation()
    assert explanation is not None
    said = explanation.text()
    assert "1-2. C and D crash." in said
    assert "If site Y fails, G can reach no copy of disk. The only copy of disk is in Y." in said
    assert "The loss of C and D represents the failure of site Y." in said


@pytest.mark.slow
def test_a_disk_that_is_taken_to_a_node_without_a_path_is_noticed():
    three = ("A", "B", "C")
    group = Group("G", (replace(DISK, possible_owners=three), APP))
    of = stretched(Storage("disk", three, ("X", "Y")), groups=(group,))
    (claim,) = claims_of(of)
    assert isinstance(asked(claim).answer, ProofFound)
    found = asked(claim, Mutant.IGNORES_POSSIBLE_OWNERS)
    assert isinstance(found.answer, Refuted)


def test_data_in_reach_needs_storage_sites_and_a_site_requirement():
    row = Storage("disk", FOUR, ("X", "Y"))
    assert len(claims_of(stretched(row))) == 1
    assert claims_of(stretched()) == []
    assert claims_of(stretched(row), Requirements(site=0)) == []
    alone = stretched(row, rule=NodeMajority(), witness=None, sites=SITES[:2])
    assert claims_of(alone) == []
    other = Group("H", (Resource("r"),))
    both = stretched(row, groups=(Group("G", (DISK, APP)), other))
    assert [claim.about for claim in claims_of(both)] == ["G"]


def test_a_line_that_replays_a_run_finds_its_claim():
    (claim,) = claims_of(stretched(Storage("disk", FOUR, ("X",))))
    found = [c for c in claims_under(claim.scenario) if c.name == claim.name]
    assert found == [claim]


def limited(*owners: str) -> Cluster:
    """The group may run on these nodes only, and nobody says where its data is."""
    disk, app = (replace(resource, possible_owners=owners) for resource in (DISK, APP))
    return stretched(groups=(Group("G", (disk, app)),))


def about_owners(of: Cluster, requirements: Requirements | None = None) -> list[Claim]:
    claims = claims_about(of, requirements or Requirements())
    return [claim for claim in claims if claim.name == "can-run-without-site"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("owners", "verdict"),
    [(("A", "C"), ProofFound), (("A", "B"), Refuted), (("D",), Refuted)],
)
def test_a_group_whose_owners_are_all_in_one_site_does_not_outlive_it(owners, verdict):
    (claim,) = about_owners(limited(*owners))
    found = asked(claim)
    assert isinstance(found.answer, verdict)
    assert found.as_expected is (verdict is ProofFound)
    (cover,) = decide_batch([Query(claim, QueryKind.COVER)], 300.0, certify=False)
    assert cover.as_expected


@pytest.mark.slow
def test_a_run_shows_the_site_without_which_no_owner_is_left():
    (claim,) = about_owners(limited("A", "B"))
    explanation = asked(claim).explanation()
    assert explanation is not None
    said = explanation.text()
    assert "If site X fails, no possible owner of G is left. Only A and B may own G." in said


def test_owners_are_asked_about_where_they_are_limited_and_the_loss_of_a_site_is_promised():
    assert about_owners(stretched()) == []
    assert about_owners(limited("A", "B"), Requirements(site=0)) == []
    one_site = replace(limited("A", "B").groups[0], promises=Promises(site=False))
    assert about_owners(stretched(groups=(one_site,))) == []
    known = replace(limited("A", "B"), storage=(Storage("disk", FOUR, ("X", "Y")),))
    assert about_owners(known) == []
    assert len(claims_of(known)) == 1


def addressed(*subnets: str, storage: tuple[Storage, ...] = ()) -> Cluster:
    """Each site has a subnet of its name, and the group needs an address in one of `subnets`."""
    addresses = [Resource(f"IP {one}", ResourceKind.ADDRESS, subnet=one) for one in subnets]
    either = Dependency((tuple(address.name for address in addresses),))
    name = Resource("name", ResourceKind.NETWORK_NAME, depends_on=either)
    plain = stretched(*storage)
    nodes = tuple(replace(node, subnets=(node.site,)) for node in plain.nodes)
    return replace(plain, nodes=nodes, groups=(Group("G", (DISK, APP, *addresses, name)),))


@pytest.mark.slow
@pytest.mark.parametrize("storage", [(), (Storage("disk", FOUR, ("X", "Y")),)])
def test_a_group_does_not_outlive_the_only_site_in_which_it_has_an_address(storage):
    assert about_owners(addressed("X", "Y", storage=storage)) == []
    (claim,) = about_owners(addressed("X", storage=storage))
    said = asked(claim).explanation().text()
    assert (
        "If site X fails, G cannot start: no remaining possible owner can host the IP addresses"
        in said
    )
    assert "C and D are not in the subnet of IP X." in said


@pytest.mark.slow
def test_a_group_that_is_whole_on_no_node_is_not_proved_to_have_its_addresses():
    nowhere = addressed("X", "Y")
    (group,) = nowhere.groups
    *others, name = group.resources
    both = Dependency((("IP X",), ("IP Y",)))
    resources = (*others, replace(name, depends_on=both, possible_owners=("A", "C")))
    (claim,) = about_owners(replace(nowhere, groups=(replace(group, resources=resources),)))
    assert isinstance(asked(claim).answer, Refuted)


def followed(*sites: str, version: WindowsVersion, **changes: object) -> Cluster:
    """One node for each letter, named A, B and so on, in the site with that letter."""
    names = "ABCD"[: len(sites)]
    nodes = tuple(Node(name, site=site) for name, site in zip(names, sites, strict=True))
    of = {"rule": NodeMajority(), "sites": tuple(map(Site, dict.fromkeys(sites)))}
    return Cluster("followed", nodes, **of | changes, version=version)


def shared(*reached: str, site: str | None = None) -> dict[str, object]:
    witness = Witness("share", WitnessKind.FILE_SHARE, reached, site=site)
    return {"rule": NodeAndFileShareMajority(), "witness": witness}


W2012, R2, NEWEST = (
    WindowsVersion.WINDOWS_2012,
    WindowsVersion.WINDOWS_2012_R2,
    WindowsVersion.WINDOWS_2025,
)
FOLLOWED = [
    (followed("X", "Y", version=NEWEST), ("X", "Y")),
    (followed("X", "Y", version=W2012), ("X", "Y")),
    (followed("X", "Y", version=R2, lower_priority="B"), ("Y",)),
    (followed("X", "Y", version=NEWEST, lower_priority="B"), ("X", "Y")),
    (followed("X", "X", "Y", version=R2, lower_priority="C"), ("Y",)),
    (followed("X", "X", "Y", version=NEWEST), ("X", "Y")),
    # Whoever reaches the witness goes on with it. Once that is lost two votes may become one, or
    # stay three, which is not documented.
    (followed("X", "Y", version=R2, **shared("A", "B", site="X")), ("X", "Y")),
    (followed("X", "Y", version=W2012, **shared("A", "B", site="X")), ("X", "Y")),
    (followed("X", "Y", "Y", version=W2012, **shared("A", "B", "C", site="X")), ("X", "Y")),
    (followed("X", "Y", "Y", version=W2012, **shared("A")), ("X", "Y")),
    (followed("X", "Y", version=R2, lower_priority="B", **shared("A")), ("Y",)),
    (followed("X", "Y", version=R2, lower_priority="B", **shared("A", "B")), ("X", "Y")),
]


@pytest.mark.parametrize(("of", "survived"), FOLLOWED)
def test_with_dynamic_quorum_a_site_loss_is_survived_if_the_rest_can_get_a_majority(of, survived):
    assert sites_survived(of) == survived


@pytest.mark.slow
@pytest.mark.parametrize(("of", "survived"), FOLLOWED)
def test_membership_agrees_about_which_sites_may_be_survived(of, survived):
    """The nodes, and the witness, are lost one after another, each after the cluster has
    settled."""
    model = Membership(of, lasting(crash=len(of.nodes) - 1, witness=1))
    state = model.state
    found = []
    for site in of.sites:
        here = state.sets.of(of.nodes_in(site.name))
        outlived = z3.And(disjoint(state.up, here), some(state.running))
        claim = Always("not outlived", z3.Not(outlived))
        if isinstance(system_search.search(model.system, claim, 9, lambda: 3600.0), Refuted):
            found.append(site.name)
    assert tuple(found) == survived


def test_a_node_without_a_vote_does_not_outlive_the_others():
    of = followed("X", "Y", version=NEWEST, **shared("A", "B"))
    of = replace(of, nodes=(of.nodes[0], replace(of.nodes[1], votes=0)))
    assert sites_survived(of) == ("Y",)


def test_with_dynamic_quorum_some_node_can_always_continue():
    assert others_go_on(followed("X", "Y", version=NEWEST))
    assert not others_go_on(followed("X", "Y", version=WindowsVersion.WINDOWS_2008_R2))
    assert not others_go_on(followed("X", version=NEWEST))
