"""If `quorate check` says something about several groups, it says it once, and it is true of all of
them."""

from dataclasses import replace

import pytest

from quorate.checker.claim import Expectation
from quorate.checker.parallel.run import Limits, run
from quorate.checker.query import ProofFound, QueryKind
from quorate.checker.results import Result
from quorate.families.windows.family import Windows
from quorate.families.windows.readers import parse_native
from quorate.report.reports import Checked
from quorate.report.text import check as check_report
from quorate.report.text.results import summary
from quorate.system import Refuted, Unknown
from tests.handmade import selection

pytestmark = pytest.mark.usefixtures("asked_once")

HEAD = """
name = "Farm"
version = "2022"
nodes = ["A", "B"]
volumes = ["V"]
quorum.mode = "node-majority"
"""
APART = 'anti_affinity = ["DC"]\n'


def farm(*kept_apart: bool):
    """Machines on a shared volume, some of which avoid each other."""
    groups = [
        f'[[groups]]\nname = "G{n}"\nmigration = "live"\n{APART if apart else ""}'
        f'[[groups.resources]]\nname = "VM{n}"\nkind = "virtual-machine"\nwrites_to = ["V"]\n'
        for n, apart in enumerate(kept_apart, 1)
    ]
    return parse_native(HEAD + "".join(groups), "farm.toml")


def queries(imported, *names):
    choice = selection(imported.cluster, imported.requirements, names)
    return [query for query in choice.queries() if query.kind is QueryKind.CLAIM]


def said(imported, found) -> str:
    return "\n".join(check_report.lines(Checked(Windows().loaded(imported), found)))


@pytest.fixture(scope="module")
def two_apart():
    """Two of four machines avoid each other, and end up on one node."""
    imported = farm(True, True, False, False)
    # On two nodes this is a limit, whose counterexample a report would not print.
    asked = [
        replace(q, claim=replace(q.claim, limit="")) for q in queries(imported, "never-together")
    ]
    found = list(run(asked, Limits(60.0, 1), certify=False))
    assert [type(result.answer) for result in found] == [Refuted, Refuted]
    return imported, found


@pytest.mark.slow
def test_what_is_proved_of_many_groups_is_reported_below_no_run(two_apart):
    imported, found = two_apart
    proof = ProofFound((), "induction")
    proved = [Result(q, proof, 0.0, {}) for q in queries(imported, "one-owner")]
    assert len(proved) == 4
    text = said(imported, [*found, *proved])
    assert "PROVED of G1, G2, G3 and G4: one-owner" in text
    assert "The same applies to G3" not in text


def test_two_groups_that_avoid_each_other_are_reported_once(two_apart):
    text = said(*two_apart)
    assert text.count("REFUTED in") == 3
    assert text.count("\nEnd: ") == 1
    assert "The same applies to G2." in text


def test_of_three_that_avoid_each_other_no_run_speaks_for_all():
    claims = [q.claim for q in queries(farm(True, True, True), "never-together")]
    assert [claim.mirrors for claim in claims] == ["", "", ""]
    claims = [q.claim for q in queries(farm(True, False, True), "never-together")]
    assert [claim.mirrors for claim in claims] == ["", "G1"]


def test_a_symmetric_group_is_counted_with_the_others(two_apart):
    imported, (told, _) = two_apart
    own = [of_group(told, f"Own {n}") for n in range(2)]
    same = [replace(of_group(told, f"Same {n}"), decided_as=told.query) for n in range(3)]
    text = said(imported, [told, *own])
    assert "The same applies to Own 0 and Own 1." in text
    text = said(imported, [told, *own, *same])
    assert "The same applies to Own 0, Own 1, Same 0 and 2 others." in text
    assert text.count("\nEnd: ") == 1


def of_group(result: Result, name: str) -> Result:
    """The same finding about another group."""
    query = result.query
    return replace(result, query=replace(query, claim=replace(query.claim, about=name)))


def test_the_last_line_names_three_that_are_not_as_expected(two_apart, golden):
    _, (refuted, _) = two_apart
    claim = replace(refuted.query.claim, expectation=Expectation.HOLDS)
    wrong = replace(refuted, query=replace(refuted.query, claim=claim))
    found = [of_group(wrong, f"G{n}") for n in range(1, 6)]
    golden(summary(found[:1]))
    first = "never-together of G1, never-together of G2, never-together of G3"
    open_too = replace(found[0], answer=Unknown("no time", "bmc"))
    assert summary([*found, refuted, open_too]) == (
        f"7 properties: 1 of 7 as expected, 5 unexpected: {first} and 2 others; 1 unknown"
    )
