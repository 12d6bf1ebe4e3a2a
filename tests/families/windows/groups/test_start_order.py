"""Groups that start after others: what is claimed about them, and what keeps them waiting."""

from dataclasses import replace

import pytest

from quorate.checker.claim import Claim
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.model import Context
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.results import Result
from quorate.engines import bmc
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    Group,
    GroupSet,
    Node,
    NodeMajority,
    Promises,
    Requirements,
    Resource,
    ResourceKind,
    RestartAction,
    StartupTrigger,
    WindowsVersion,
)
from quorate.families.windows.groups import Mutant
from quorate.families.windows.groups.labels import ActionLabel
from quorate.system import Always, Refuted, action_name
from tests.sweeping import more

FIRST = GroupSet("first", ("Directory",), (), StartupTrigger.ONLINE)
THEN = GroupSet("then", ("Ledger",), ("first",))
LEDGER = Group("Ledger", (Resource("ledger"),))
DIRECTORY = Group("Directory", (Resource("directory"),))
IN_TURN = Cluster(
    "in turn",
    tuple(map(Node, "ABC")),
    NodeMajority(),
    groups=(LEDGER, DIRECTORY),
    group_sets=(FIRST, THEN),
    version=WindowsVersion.WINDOWS_2022,
    dynamic_quorum=False,
)


def claim_of(of: Cluster, name: str, about: str = "Ledger") -> Claim:
    claims = claims_about(of, Requirements())
    return next(claim for claim in claims if (claim.name, claim.about) == (name, about))


def asked(claim: Claim, kind: QueryKind = QueryKind.CLAIM) -> Result:
    (found,) = decide_batch([Query(claim, kind)], 300.0, certify=False)
    return found


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        *("starts-in-turn", "comes-back-after-failure"),
        *more(["completes", "comes-back-after-crash", "not-left-failed", "can-be-drained"]),
    ],
)
def test_a_group_that_starts_after_another_comes_back_after_it(name):
    claim = claim_of(IN_TURN, name)
    assert isinstance(asked(claim).answer, ProofFound)
    assert asked(claim, QueryKind.COVER).as_expected


def test_a_provider_group_is_checked_alone():
    claims = list(claims_about(IN_TURN, Requirements()))
    together = {c.about: c.scenario.assumptions.groups for c in claims if c.about}
    assert together == {"Ledger": ("Ledger", "Directory"), "Directory": ("Directory",)}
    named = {(claim.name, claim.about) for claim in claims}
    assert ("starts-in-turn", "Ledger") in named
    assert ("starts-in-turn", "Directory") not in named


def test_a_delay_orders_nothing_and_nothing_is_claimed_of_it():
    delayed = replace(IN_TURN, group_sets=(replace(FIRST, trigger=StartupTrigger.DELAY), THEN))
    claims = list(claims_about(delayed, Requirements()))
    assert "starts-in-turn" not in {claim.name for claim in claims}
    said = {sentence for claim in claims for sentence in claim.scenario.sentences()}
    assert "a delay between group sets does not ensure any order" in said


def test_sentences_name_what_is_waited_for(golden):
    several = replace(
        IN_TURN,
        groups=(LEDGER, DIRECTORY, Group("Names", (Resource("names"),))),
        group_sets=(replace(FIRST, groups=("Directory", "Names"), count=1), THEN),
    )
    golden(claim_of(IN_TURN, "starts-in-turn").sentence)
    golden(claim_of(several, "starts-in-turn").sentence)
    waits = "it waits for roles that are not online: Directory"
    assert waits in claim_of(IN_TURN, "completes").sentence
    said = list(claim_of(IN_TURN, "completes").scenario.sentences())
    assert any(
        "keeps running when a role earlier in the start order goes offline" in one for one in said
    )
    golden(said)


@pytest.mark.slow
def test_a_group_waits_for_one_that_does_not_come_back_and_the_run_says_so():
    """The directory can only be on A. After a crash of A, the ledger is taken over and waits."""
    alone = Resource("directory", possible_owners=("A",))
    first_on_a = replace(
        IN_TURN, groups=(LEDGER, replace(DIRECTORY, resources=(alone,), promises=Promises(crash=0)))
    )
    explanation = asked(claim_of(first_on_a, "comes-back-after-crash")).explanation()
    assert explanation is not None
    assert explanation.stands_still
    assert "Role Ledger waits to start after Directory, which is not online." in explanation.text()


@pytest.mark.slow
@pytest.mark.parametrize("resources", [1, 8])
def test_a_group_waits_for_ever_for_one_that_failed_and_that_nothing_restarts(resources):
    """The ledger is moving to another node when the directory fails. With eight resources, that
    takes more steps than are searched."""
    several = replace(LEDGER, resources=tuple(Resource(f"ledger {n}") for n in range(resources)))
    never = replace(DIRECTORY, resources=(Resource("directory", restart=RestartAction.NONE),))
    claim = claim_of(replace(IN_TURN, groups=(several, never)), "comes-back-after-failure")
    explanation = asked(claim).explanation()
    assert "or in a role that must start before it (Directory)" in claim.sentence
    assert explanation is not None
    assert explanation.stands_still
    assert "Role Ledger waits to start after Directory, which is not online." in explanation.text()


NEVER = Resource("directory", restart=RestartAction.NONE)
ON_A = Resource("ledger", possible_owners=("A",))
FROM_A = Resource("address", ResourceKind.ADDRESS, subnet="10.0.0.0/24")
SUBNETS = tuple(Node(name, subnets=(f"10.0.{i}.0/24",)) for i, name in enumerate("ABC"))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("resources", "nodes"),
    [
        ((ON_A,), IN_TURN.nodes),
        ((replace(ON_A, restart_threshold=0),), IN_TURN.nodes),
        ((FROM_A, Resource("ledger", depends_on=Dependency((("address",),)))), SUBNETS),
    ],
    ids=["one owner", "not restarted in place", "one subnet"],
)
def test_a_group_that_can_be_on_one_node_only_never_waits_for_another(resources, nodes):
    """It is restarted in place, even if the group that it starts after stays failed."""
    groups = (replace(LEDGER, resources=resources), replace(DIRECTORY, resources=(NEVER,)))
    claim = claim_of(replace(IN_TURN, nodes=nodes, groups=groups), "comes-back-after-failure")
    assert isinstance(asked(claim).answer, ProofFound)


def test_one_failure_leaves_the_other_of_two_of_which_one_is_waited_for():
    names = Group("Names", (replace(NEVER, name="names"),))
    any_one = replace(
        IN_TURN,
        groups=(LEDGER, replace(DIRECTORY, resources=(NEVER,)), names),
        group_sets=(replace(FIRST, groups=("Directory", "Names"), count=1), THEN),
    )
    assert isinstance(asked(claim_of(any_one, "comes-back-after-failure")).answer, ProofFound)


@pytest.mark.slow
@pytest.mark.parametrize(("restarts", "answer"), [(1, ProofFound), (0, Refuted)])
def test_a_group_after_a_manually_started_one_restarts_in_place(restarts, answer):
    """A restart in place needs no start order. On another node, it waits together with the
    directory."""
    ledger = replace(LEDGER, resources=(Resource("ledger", restart_threshold=restarts),))
    by_hand = replace(IN_TURN, groups=(ledger, replace(DIRECTORY, auto_start=False)))
    assert isinstance(asked(claim_of(by_hand, "comes-back-after-failure")).answer, answer)


@pytest.mark.parametrize("name", ["threshold-respected", "no-ping-pong"])
def test_all_failovers_of_a_period_are_reached_by_a_group_that_would_wait_after_an_outage(name):
    """A group can fail over five times if only a part of it goes down with the resource that
    fails."""
    needs = Dependency((("disk",), ("address",)))
    served = (Resource("disk"), Resource("address"), Resource("server", depends_on=needs))
    ledger = replace(LEDGER, resources=served, preferred_owners=("F",))
    larger = replace(IN_TURN, nodes=tuple(map(Node, "ABCDEF")), groups=(ledger, DIRECTORY))
    assert asked(claim_of(larger, name), QueryKind.COVER).as_expected


@pytest.mark.slow
def test_the_explanation_names_the_groups_that_start_first():
    """By the rules, the ledger starts once the directory is online. Also what the run says
    otherwise."""
    claim = claim_of(IN_TURN, "starts-in-turn")
    query = Query(claim, QueryKind.MUTANT, Mutant.STARTS_OUT_OF_TURN)
    (broken,) = decide_batch([query], 300.0, certify=False)
    said = broken.explanation().text()
    out_of_turn = (
        "Its role should wait for Directory, which is not online, but here a role starts without"
    )
    assert out_of_turn in said
    model = claim.scenario.model()
    ledger, directory = model.state.groups
    begun = Always("never", ledger.starting != 1)
    labels = (
        (ActionLabel.START, directory),
        (ActionLabel.COME_ONLINE, directory),
        (ActionLabel.START, ledger),
    )
    path = ["outage", "form", *(action_name(label, group.key) for label, group in labels)]
    found = bmc.follow(model.system, begun, path, lambda: 300.0)
    told = model.explanation(found.trace, Context("t", "v", about="Ledger")).text()
    assert "The roles that start first are online: Directory." in told


@pytest.mark.slow
def test_one_of_two_that_are_kept_apart_is_enough_where_one_is_waited_for():
    """Both can only be on A and B, and never on the same node. So a crash of A takes one of them
    down."""
    two = tuple(
        Group(
            name,
            (Resource(name.lower(), possible_owners=("A", "B")),),
            anti_affinity=("directories",),
            promises=Promises(crash=0),
        )
        for name in ("Directory", "Second")
    )
    both = replace(
        IN_TURN,
        groups=(LEDGER, *two),
        enforced_anti_affinity=True,
        group_sets=(replace(FIRST, groups=("Directory", "Second")), THEN),
    )
    any_one = replace(both, group_sets=(replace(both.group_sets[0], count=1), THEN))
    assert isinstance(asked(claim_of(both, "comes-back-after-crash")).answer, Refuted)
    assert isinstance(asked(claim_of(any_one, "comes-back-after-crash")).answer, ProofFound)
