"""The list of an audit says what goes wrong in each cluster."""

import jsonschema
import pytest

from quorate.checker.results import Outcome
from quorate.report.html.audit import AuditedClaim, AuditedCluster, audited_schema

PROVED = AuditedClaim("acyclic of A", "A can be put in order", "PROVED", Outcome.AS_EXPECTED)


@pytest.mark.parametrize(
    ("outcomes", "word", "why"),
    [
        ((), "PASS", ""),
        ((Outcome.OPEN,), "PASS", ""),
        ((Outcome.NOT_AS_EXPECTED,), "FAIL", "A stops."),
        ((Outcome.NOT_AS_EXPECTED,) * 3, "FAIL", "A stops. (2 more)"),
    ],
)
def test_the_first_problem_is_reported_and_the_others_are_counted(outcomes, word, why):
    claims = (
        AuditedClaim("site", "it runs", "REFUTED", o, problem=f"{n} stops.")
        for n, o in zip("ABC", outcomes, strict=False)
    )
    cluster = AuditedCluster("a.toml", "A", "", (), (PROVED, *claims))
    assert (cluster.standing.word, cluster.why) == (word, why)


def test_a_result_without_problems_and_facts_is_still_read():
    cluster = AuditedCluster("a.toml", "A", "", (), (PROVED,))
    data = cluster.to_json()
    del data["facts"], data["warnings"], data["claims"][0]["problem"]
    jsonschema.validate(data, audited_schema())
    assert AuditedCluster.from_json(data) == cluster


def test_a_cluster_of_an_old_audit_shows_the_warning_about_its_file(golden):
    notes = ("defaulted: a.toml: no version", "warning: a.toml: the share is on a node")
    limit = AuditedClaim("limit", "it runs", "REFUTED in 2 steps", Outcome.AS_EXPECTED)
    data = AuditedCluster("a.toml", "A", "", notes, (limit,)).to_json()
    del data["file_warning"], data["family"], data["claims"][0]["is_refuted"]
    cluster = AuditedCluster.from_json(data)
    golden(cluster.why)
    assert cluster.claims[0].mark.value == "note"
