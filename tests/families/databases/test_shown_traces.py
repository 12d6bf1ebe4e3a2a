"""Where a database's counterexample starts, and what its text and diagram leave out."""

import pytest

from benchmarks.databases import patroni_files, sentinel_files

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("master", [1, 2])
def test_a_trace_starts_from_the_master_in_the_files(verdict, master):
    files = sentinel_files()
    files["h1/redis.conf"] += "replicaof 192.0.2.1 6379\n"
    files[f"h{master}/redis.conf"] = sentinel_files()["h1/redis.conf"].replace(".1", f".{master}")
    files = {name: text.replace(".1 6379", f".{master} 6379") for name, text in files.items()}
    start = verdict(files, "no-dual-activity").run.outline.steps[0]
    assert start.text.endswith(f"192.0.2.{master} is accepting writes.")


def test_a_failure_that_needs_another_master_is_still_found(verdict):
    files = sentinel_files()
    files["h3/redis.conf"] += "replica-priority 0\n"
    files["h1/redis.conf"] += "replica-priority 0\n"
    start = verdict(files, "comes-back-after-crash").run.outline.steps[0]
    assert start.text.endswith("192.0.2.2 is accepting writes after an earlier failover.")


def test_steps_that_change_no_node_are_folded_but_stay_in_the_data(verdict):
    run = verdict(patroni_files(running="synchronous_mode: quorum"), "no-lost-write").run
    assert [numbers for numbers, _ in run.outline.summaries] == [range(2, 4), range(5, 7)]
    assert len(run.explanation.data()["steps"]) == len(run.trace) + 1 == 8
    picture = run.picture()
    assert "5\N{EN DASH}6." in picture
    assert [text for text in ("etcd", "cannot write", "no disk is lost") if text in picture] == []
