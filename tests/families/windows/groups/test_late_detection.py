"""What two nodes can have at once while one that was cut off has not noticed: which claims show it,
what prevents it, and what a reader is told."""

from dataclasses import replace

import pytest
import z3

from quorate.checker.claim import Claim, Expectation
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import Query, QueryKind
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    Group,
    Node,
    Requirements,
    Resource,
    ResourceKind,
)
from quorate.families.windows.groups import Mutant
from quorate.families.windows.groups.claims.catalogue import noticed_at_once
from quorate.system import Always, Refuted
from tests.families.windows.groups.test_group_catalogue import (
    DISK,
    VM,
    about_groups,
    small,
    verdicts,
)
from tests.sweeping import more, one_in

ADDRESS = Resource("ip", ResourceKind.ADDRESS)
NAME = Resource("name", ResourceKind.NETWORK_NAME, Dependency((("ip",),)))
APP = Resource("app")
ON_DISK = replace(ADDRESS, depends_on=Dependency((("disk",),)))

WINDOW = ("no-dual-activity", "vm-runs-once", "one-answers", "answers-from-owner", "one-owner")


def apart(of: Cluster) -> dict[str, str]:
    return {name: word for (name, _), word in verdicts(of, *WINDOW).items()}


def of_three(*resources: Resource, stateless: bool = False, **changes: object) -> Cluster:
    return small(Group("G", resources, stateless=stateless), **changes)


def of_two(*resources: Resource) -> Cluster:
    return replace(of_three(*resources), nodes=(Node("A"), Node("B")))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("of", "said"),
    [
        # The address has no name: it is twice on the network all the same.
        (
            of_three(ADDRESS),
            "one-answers refuted, answers-from-owner refuted, one-owner refuted",
        ),
        (
            of_three(DISK, ADDRESS),
            "no-dual-activity proved, one-answers refuted, answers-from-owner refuted, "
            "one-owner refuted",
        ),
        # Whoever has the address has the disk, and goes on with both.
        (
            of_three(DISK, ON_DISK, NAME),
            "no-dual-activity proved, one-answers proved, answers-from-owner refuted, "
            "one-owner proved",
        ),
        (
            of_three(APP, ADDRESS, fencing=True),
            "no-dual-activity proved, one-answers proved, answers-from-owner proved, "
            "one-owner proved",
        ),
        (
            of_two(APP, ADDRESS),
            "no-dual-activity proved, one-answers proved, answers-from-owner proved, "
            "one-owner proved",
        ),
        (
            of_three(replace(VM, writes_to=("V",)), volumes=("V",)),
            "vm-runs-once proved, no-dual-activity proved, one-owner proved",
        ),
        (of_three(VM), "vm-runs-once refuted, no-dual-activity refuted, one-owner refuted"),
        # It may run twice, but its address is there once.
        (
            of_three(APP, ADDRESS, stateless=True),
            "one-answers refuted, answers-from-owner refuted, one-owner refuted",
        ),
        (of_three(APP, stateless=True), ""),
        (of_three(replace(APP, possible_owners=("A",))), ""),
    ],
)
def test_only_unprotected_resources_are_active_twice(of: Cluster, said: str) -> None:
    expected = dict(part.split(" ") for part in said.split(", ")) if said else {}
    assert apart(of) == expected


@pytest.mark.slow
@pytest.mark.parametrize("nodes", [3, *more([2, 16])])
def test_what_closes_the_window_does_so_for_any_number_of_nodes(nodes: int) -> None:
    group = Group("G", (DISK, ON_DISK, NAME, replace(APP, depends_on=Dependency((("name",),)))))
    of = replace(small(group), nodes=tuple(Node(f"N{number}") for number in range(nodes)))
    fenced = apart(replace(of, fencing=True))
    assert set(fenced.values()) == {"proved"}
    reserved = apart(of)
    assert {reserved[n] for n in reserved if n != "answers-from-owner"} == {"proved"}


@pytest.mark.parametrize(
    "stem", one_in(4, ["web-pair", "file-server", "hyper-v", "small/address-on-disk"])
)
def test_where_a_lost_node_stops_at_once_there_is_no_window(stem: str) -> None:
    late = about_groups(stem)
    about = late[0].scenario.subject
    asked = [*noticed_at_once(about, about.groups[0])]
    names = {claim.name.removesuffix("-if-noticed-at-once") for claim in asked}
    assert names == {c.name for c in late if c.about == about.groups[0].name} & set(WINDOW)
    queries = [Query(claim, kind) for claim in asked for kind in (QueryKind.CLAIM, QueryKind.COVER)]
    assert all(result.as_expected for result in decide_batch(queries, 300.0, certify=False))
    assert all("stops at once" in claim.sentence for claim in asked)


MIXED = of_three(DISK, replace(ADDRESS, subnet="x"), NAME, replace(VM, name="vm 1"), APP)


def claims_of(of: Cluster) -> dict[str, Claim]:
    return {c.name: c for c in claims_about(of, Requirements()) if c.name in WINDOW}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("whole", "part"),
    [(claim, part) for claim in claims_of(MIXED).values() for part in claim.shown_by],
    ids=lambda value: value if isinstance(value, str) else value.name,
)
def test_a_counterexample_to_a_narrow_claim_refutes_the_broad_one(whole: Claim, part: str) -> None:
    other = claims_of(MIXED)[part]
    assert (other.scenario, other.about) == (whole.scenario, whole.about)
    model = whole.scenario.model()
    all_, some = whole.make_property(model), other.make_property(model)
    assert isinstance(all_, Always)
    assert isinstance(some, Always)
    solver = z3.Solver()
    solver.add(*(lemma.formula for lemma in model.system.offered))
    solver.add(z3.Not(some.formula))
    assert solver.check() == z3.sat
    solver.add(all_.formula)
    assert solver.check() == z3.unsat


def test_data_claims_are_required_and_client_claims_are_open() -> None:
    holds = {name for name, c in claims_of(MIXED).items() if c.expectation is Expectation.HOLDS}
    assert holds == {"no-dual-activity", "vm-runs-once"}
    rest = {c.expectation for name, c in claims_of(MIXED).items() if name not in holds}
    assert rest == {Expectation.OPEN}


def told(stem: str, name: str, broken: Mutant | None = None) -> str:
    claim = next(claim for claim in about_groups(stem) if claim.name == name)
    query = Query(claim, QueryKind.MUTANT if broken else QueryKind.CLAIM, broken)
    (result,) = decide_batch([query], 300.0, certify=False)
    assert isinstance(result.answer, Refuted)
    explanation = result.explanation()
    assert explanation is not None
    return str(explanation.text())


def test_a_duplicate_address_is_explained_with_what_closes_the_window() -> None:
    text = told("file-server", "one-answers")
    assert "REFUTED in 3 steps" in text
    assert "FS01 address can be active on FILE1 and FILE2 at the same time." in text
    assert "Since step 1, FILE1 is not a member, but has not noticed it." in text
    window = (
        "Note: this can be prevented by the reservation of a disk that FS01 address depends on, "
        "or by assigning votes so that the other nodes lose quorum without FILE1."
    )
    assert window in text
    assert "fencing" not in text, "Windows has no such setting"
    seen = (
        "Note: until FILE1 notices the isolation, FS01 address answers on two nodes, and clients "
        "reach one or the other; a disk reservation does not protect an address or a name that "
        "does not depend on the disk."
    )
    assert seen in text
    assert "where role FS01 keeps its data" not in text


def test_no_disk_is_recommended_where_it_would_close_nothing() -> None:
    text = told("small/address-on-disk", "answers-from-owner")
    assert "REFUTED in 2 steps" in text
    assert "a disk" not in text.partition("Note: this can be prevented")[2]
    assert "can be prevented by assigning votes" in text


@pytest.mark.slow
def test_a_node_that_was_not_cut_off_is_not_said_to_have_been(golden) -> None:
    text = told("small/fenced-web", "one-owner", Mutant.TRANSFERS_EARLY)
    golden(text.partition("End:")[2])
    assert "noticed" not in text.partition("Start:")[2]
    assert "this window" not in text
