"""A search for a change: what it does when its time is up, and that it does not ask what is
known."""

from time import monotonic

import pytest

from quorate.checker.query import ProofFound
from quorate.checker.results import Result
from quorate.families.windows.advice import answers as cluster_answers
from quorate.families.windows.readers import read_cluster
from quorate.system import Refuted, Trace, Unknown
from tests.families.windows.advice.advising import advice_for, decisions_of
from tests.handmade import selection

TEXT = """\
version = "2012"
nodes = ["A", "B", "C"]
quorum.mode = "node-majority"

[[groups]]
name = "FS"

[[groups.resources]]
name = "disk"
kind = "disk"

[[groups.resources]]
name = "share"
kind = "file-share"
writes_to = ["disk"]
"""
FAILING = "no-lost-write of FS"


@pytest.fixture
def known(tmp_path):
    """A cluster for which one claim fails, with the results of all claims."""
    file = tmp_path / "cluster.toml"
    file.write_text(TEXT, encoding="utf-8")
    imported = read_cluster(file, None)
    queries = selection(imported.cluster, imported.requirements).queries()
    refuted, proved = Refuted(Trace({}), "told", shortest=True), ProofFound((), "told")
    found = [Result(q, refuted if q.title == FAILING else proved, 0.0, {}) for q in queries]
    return imported, found


def test_nothing_is_asked_when_the_time_is_up_and_that_is_stated(known):
    imported, found = known
    advice = advice_for(imported, found, monotonic())
    assert (advice.repairs, advice.not_finished) == ((), (FAILING,))


@pytest.mark.slow
def test_a_decision_about_votes_is_not_asked_of_a_group(known, monkeypatch, golden):
    """With dynamic quorum, no claim about a group depends on the configured votes."""
    imported, found = known
    asked = []

    def run(queries, *_, **__):
        asked.extend(queries)
        yield from (Result(one, ProofFound((), "told"), 0.0, {}) for one in queries)

    monkeypatch.setattr(cluster_answers, "run", run)
    golden(decisions_of(advice_for(imported, found)))
    assert {one.claim.about for one in asked} == {"FS"}


@pytest.mark.slow
def test_a_change_that_could_not_be_decided_is_named(known, monkeypatch, golden):
    """It may help, and nobody should read that nothing does."""
    imported, found = known

    def run(queries, *_, **__):
        yield from (Result(one, Unknown("no time", "told"), 0.0, {}) for one in queries)

    monkeypatch.setattr(cluster_answers, "run", run)
    advice = advice_for(imported, found)
    assert advice.repairs == ()
    golden(advice.tried)
