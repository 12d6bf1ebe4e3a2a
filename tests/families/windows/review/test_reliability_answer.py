"""What the review page says about faults and availability, or why it says nothing."""

import sys

import pytest

from quorate.checker.advice import Advice
from quorate.checker.failures import Parts
from quorate.checker.results import Outcome
from quorate.families.windows.family import Windows
from quorate.families.windows.membership.claims.survival import survivability
from quorate.families.windows.readers import parse_native
from quorate.families.windows.review.builder import WindowsReview
from quorate.report.html.review import Review, page
from quorate.report.reports import Checked

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

PLAIN = 'version = "2022"\nnodes = ["A", "B", "C"]\n{}[quorum]\nmode = "node-majority"\n'
RACK = '[[risks]]\nname = "<b>rack</b>"\nnodes = ["A"{}]\n'


def nothing_drawn(_: str) -> str:
    raise OSError("no dot")


class WithoutFaults(WindowsReview):
    """Leaves out what takes a solver, and the answers that are not about risks."""

    _survival = None

    def answers(self):
        key = "whether a failure domain stops the cluster"
        return {key: super().answers()[key]}


def reviewed(text: str) -> tuple[Review, WindowsReview]:
    loaded = Windows().loaded(parse_native(text, "c.toml"))
    builder = WithoutFaults(Checked(loaded, ()), Advice(loaded, ()), nothing_drawn, 60.0, Parts([]))
    return builder.review(), builder


@pytest.mark.parametrize(
    ("others", "verdict", "outcome"),
    [("", "No", Outcome.AS_EXPECTED), (', "B"', "Yes", Outcome.NOT_AS_EXPECTED)],
)
def test_a_shared_risk_is_answered_first(others, verdict, outcome):
    review, builder = reviewed(PLAIN.format("") + RACK.format(others))
    [answer] = review.answers
    assert (answer.verdict, answer.outcome) == (verdict, outcome)
    assert 'id="fault-sets"' in page(review)
    assert "<b>rack" not in page(review)
    assert builder.json_keys()["reliability"]["assumed"] == ["node", "risk"]


@pytest.mark.parametrize(
    ("more", "verdict", "said"),
    [
        (
            'nodes = ["A", "B"]\naccepted = true\n',
            "Yes",
            "alone stops the cluster, which is accepted.",
        ),
        (
            'nodes = ["A"]\n[[groups]]\nname = "g"\n[[groups.resources]]\nname = "r"\n'
            'possible_owners = ["A"]\n',
            "A role",
            "alone leaves g without a node. "
            "Not examined: whether storage is part of a failure domain.",
        ),
    ],
)
def test_what_check_does_not_ask_of_a_risk_is_no_broken_promise(more, verdict, said):
    review, builder = reviewed(f'{PLAIN.format("")}[[risks]]\nname = "rack"\n{more}')
    [answer] = review.answers
    assert (answer.verdict, answer.outcome) == (verdict, Outcome.OPEN)
    assert answer.sentence == f"rack {said}"
    claims = survivability(builder.imported.cluster, builder.imported.requirements)
    asked = [claim.name for claim in claims if "risk" in claim.name]
    assert asked == ([] if verdict == "Yes" else ["survives-risk(rack)"])


@pytest.mark.parametrize(
    ("pool", "verdict", "unseen"),
    [
        (
            "",
            "Not for the cluster",
            " Not examined: whether storage (F) is part of a failure domain.",
        ),
        ('pool = "S2D"\n', "No", ""),
    ],
)
def test_storage_that_may_fail_with_a_risk_is_named(pool, verdict, unseen):
    """A disk of a group may be on the array that the risk is about. A storage pool is in the
    nodes."""
    disk = '[[groups]]\nname = "g"\n[[groups.resources]]\nname = "F"\nkind = "disk"\n'
    review, _ = reviewed(PLAIN.format(pool) + RACK.format("") + disk)
    [answer] = review.answers
    assert (answer.verdict, answer.outcome) == (verdict, Outcome.AS_EXPECTED)
    assert answer.sentence.endswith(f"or leaves a role without a node.{unseen}")


def test_a_risk_that_depends_on_who_has_no_vote_can_stop_it():
    """It takes one of two nodes, which may be the one without a vote."""
    review, _ = reviewed(PLAIN.format("").replace(', "C"', "") + RACK.format(""))
    [answer] = review.answers
    assert (answer.verdict, answer.outcome) == ("It can", Outcome.NOT_AS_EXPECTED)


def test_a_picture_that_cannot_be_drawn_loses_nothing_else():
    review, builder = reviewed(PLAIN.format(""))
    assert builder._reliability is not None
    assert builder._reliability.chart is None
    assert review.answers == []


def test_where_nothing_is_counted_the_page_says_why():
    lack = '[[unmodelled]]\nsetting = "X = 1"\ntouches = "votes"\nwhy = "it is new"\n'
    review, builder = reviewed(PLAIN.format("") + lack)
    assert builder.json_keys() == {"advice": []}
    assert "Unknown: not checked, because quorate does not model X = 1" in page(review)


def test_a_storage_pool_is_counted_with_its_cluster():
    review, builder = reviewed(PLAIN.format('pool = "S2D"\n'))
    assert builder.json_keys()["reliability"]["storage_pool"] == "S2D"
    assert "What stops the cluster or its storage pool" in page(review)


def test_too_many_shared_failures_are_given_as_the_reason():
    sites = [f"S{number}" for number in range(9)]
    nodes = ", ".join(f'{{ name = "N{site}", site = "{site}" }}' for site in sites)
    text = f'sites = {sites}\nnodes = [{nodes}]\n[quorum]\nmode = "node-majority"\n'
    review, _ = reviewed(text)
    assert "Unknown: there are too many combinations of sites, links and failure" in page(review)


def test_a_fault_of_reckoning_loses_no_page(monkeypatch):
    def broken(*_):
        raise ZeroDivisionError

    monkeypatch.setattr(
        sys.modules["quorate.families.windows.availability.figures"], "estimate", broken
    )
    review, _ = reviewed(PLAIN.format(""))
    assert "ZeroDivisionError" in page(review)
