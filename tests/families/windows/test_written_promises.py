"""Every promise that a file writes is asked, and the loss of the only site is none."""

import pytest
from hypothesis import given, strategies as st

from quorate.checker.claim import Expectation
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.completion import complete_results
from quorate.families.windows.claims import claims_about, claims_under
from quorate.families.windows.config import Fault
from quorate.families.windows.readers.document import document
from quorate.families.windows.readers.native import read_document
from tests.handmade import selection
from tests.sweeping import examples

pytestmark = pytest.mark.slow

CLAIM_OF = {
    "crash": "comes-back-after-crash",
    "failure": "comes-back-after-failure",
    "node_fault": "not-left-failed",
    "drain": "can-be-drained",
    "apart": "never-together",
    "site": "can-run-without-site",
}
COUNTED = ("crash", "isolation", "partition", "witness", "site")
NUMBERS = st.integers(0, 3)


@st.composite
def files(draw):
    """A cluster file with any promises, whether or not the cluster is made for them."""
    names = "ABC"[: draw(st.integers(1, 3))]
    sites = draw(st.sampled_from([(), ("east",), ("east", "west")]))[: len(names)]
    nodes = [
        {"name": name} | ({"site": sites[place % len(sites)]} if sites else {})
        for place, name in enumerate(names)
    ]
    witness = draw(st.booleans())
    faults = st.lists(st.sampled_from([fault.value for fault in Fault]), min_size=1, max_size=3)
    of_cluster = dict.fromkeys(COUNTED, NUMBERS) | {
        "any_two": st.booleans(),
        "in_order": st.lists(faults.map(lambda row: {"faults": row}), max_size=1),
    }
    of_group = dict.fromkeys(CLAIM_OF, st.booleans()) | {"crash": NUMBERS}
    owners = st.lists(st.sampled_from(names), min_size=1, unique=True)
    groups = [
        {
            "name": name,
            "auto_start": draw(st.booleans()),
            "anti_affinity": draw(st.sampled_from([[], ["x"]])),
            "resources": [{"name": name.lower(), "possible_owners": draw(owners)}],
            "survives": draw(st.fixed_dictionaries({}, optional=of_group)),
        }
        for name in "GHI"[: draw(st.integers(0, 3))]
    ]
    return {
        "version": draw(st.sampled_from(["2012", "2022"])),
        "nodes": nodes,
        "sites": [*sites],
        "quorum": {
            "mode": "node-and-file-share-majority" if witness else "node-majority",
            "dynamic": draw(st.booleans()),
        },
        **({"witness": {"name": "share"}} if witness else {}),
        "failover": {"enforced_anti_affinity": draw(st.booleans())},
        "survives": draw(st.fixed_dictionaries({}, optional=of_cluster)),
        "groups": groups,
    }


def promises_in(file):
    """The name, without a number, and the group of the claim for each promise."""
    promised = file["survives"]
    yield from ((f"survives-{kind}", "") for kind in COUNTED if promised.get(kind))
    for row in promised.get("in_order", ()):
        yield "survives-" + "-then-".join(row["faults"]), ""
    if promised.get("any_two"):
        yield "survives-any-two-faults", ""
    for group in file["groups"]:
        yield from ((CLAIM_OF[key], group["name"]) for key, on in group["survives"].items() if on)


def claims_of(file):
    read = read_document(file, "f")
    return claims_about(read.cluster, read.requirements)


@examples(60)
@given(files())
def test_every_written_promise_is_asked_and_can_fail_the_check(file):
    claims = [claim for claim in claims_of(file) if claim.expectation is not Expectation.OPEN]
    assert {*promises_in(file)} <= {(c.name.partition("(")[0], c.about) for c in claims}


@examples(25)
@given(files())
def test_a_converted_file_asks_the_same_claims(file):
    read = read_document(file, "f")
    converted = claims_of(document(read.cluster, read.requirements))
    assert [claim.title for claim in converted] == [claim.title for claim in claims_of(file)]


@examples(15)
@given(files())
def test_the_claim_of_a_promise_is_found_again_from_its_scenario(file):
    """Certificates and trace lines need this."""
    promised = {*promises_in(file)}
    for claim in claims_of(file):
        if (claim.name.partition("(")[0], claim.about) in promised:
            assert claim.title in [known.title for known in claims_under(claim.scenario)]


PAIR = {
    "version": "2022",
    "nodes": ["A", "B"],
    "quorum": {"mode": "node-and-cloud-majority"},
    "witness": {},
}
ONE_SITE = PAIR | {"sites": ["hall"], "nodes": [{"name": n, "site": "hall"} for n in "AB"]}
NO_WITNESS = {"version": "2022", "nodes": ["A", "B", "C"], "quorum": {"mode": "node-majority"}}


def by_hand(**promised):
    return {
        "groups": [{"name": "G", "auto_start": False, "resources": ["g"], "survives": promised}]
    }


OVERFULL = {
    "failover": {"enforced_anti_affinity": True},
    "groups": [
        {"name": name, "anti_affinity": ["x"], "resources": [name], "survives": {"drain": True}}
        for name in "GHI"
    ],
}


@pytest.mark.parametrize(
    ("file", "title", "verdict", "as_expected"),
    [
        (PAIR | by_hand(crash=1), "comes-back-after-crash of G", "refuted", False),
        (PAIR | OVERFULL, "can-be-drained of H", "refuted", False),
        (PAIR | by_hand(apart=True), "never-together of G", "never happens", None),
        (PAIR | by_hand(site=True), "can-run-without-site of G", "never happens", None),
        (PAIR | {"survives": {"site": 1}}, "survives-site(1)", "never happens", None),
        (NO_WITNESS | {"survives": {"witness": 1}}, "survives-witness(1)", "never happens", None),
        (ONE_SITE | {"survives": {"site": 1}}, "survives-site(1)", "refuted", False),
        (ONE_SITE, "survives-site(1)", "refuted", False),
        (ONE_SITE | by_hand(site=True), "survives-site(1)", "refuted", False),
    ],
)
def test_a_promise_that_the_cluster_is_not_made_for_gets_its_verdict(
    file, title, verdict, as_expected
):
    read = read_document(file, "f")
    queries = selection(read.cluster, read.requirements, (title,)).queries()
    result, *_ = complete_results([*decide_batch(queries, 120.0, certify=False)])
    assert (result.verdict, result.as_expected) == (verdict, as_expected)


def test_a_change_keeps_the_empty_promises_of_the_original_and_adds_none():
    read = read_document(PAIR | {"survives": {"site": 1, "witness": 1}}, "f")
    changed = read_document(NO_WITNESS, "f").cluster
    names = {claim.name for claim in claims_about(changed, read.requirements, "", read.cluster)}
    assert names & {"survives-site(1)", "survives-witness(1)"} == {"survives-site(1)"}


@pytest.mark.parametrize(
    "more",
    [
        {},
        {"survives": {"crash": 1, "any_two": True}},
        {
            "sites": ["hall", "shed"],
            "quorum": {"mode": "node-and-file-share-majority"},
            "witness": {"site": "shed"},
        },
    ],
)
def test_the_only_site_with_nodes_fails_in_no_promise_by_default(more):
    for claim in claims_of(ONE_SITE | more):
        if claim.name.startswith("survives-"):
            assert claim.scenario.assumptions.faults.site == 0
