"""Queries for the workers of a real Dask scheduler, one of which is killed during its work."""

import os
import signal
import socket
import sys
from collections import Counter
from pathlib import Path

import pytest

from quorate.checker.claim_files import ClaimFiles, load_claims, queries_of
from quorate.checker.parallel.executor import GivenQueries, Work
from quorate.checker.parallel.run import Limits, run
from quorate.checker.query import QueryKind
from quorate.errors import InputError
from quorate.system import Unknown
from tests.checker.parallel.troubles import claim_file

distributed = pytest.importorskip("distributed")
from quorate.checker.parallel import dask_workers  # noqa: E402 - needs the extra
from quorate.checker.parallel.dask_workers import (  # noqa: E402
    PickledQueries,
    _own_modules_sent,
    _sent,
)

PROOFS = Path(__file__).parents[3] / "proofs"

pytestmark = [
    pytest.mark.external,
    pytest.mark.skipif(sys.platform == "win32", reason="workers are killed by a signal"),
]


@pytest.fixture
def scheduler(tmp_path):
    """The address of a scheduler on this machine, and a function that kills one of its two workers.
    Their processes may not have child processes."""
    with distributed.LocalCluster(
        n_workers=2,
        threads_per_worker=1,
        host="127.0.0.1",
        dashboard_address="127.0.0.1:0",
        local_directory=str(tmp_path / "dask"),
        silence_logs=50,
    ) as cluster:
        yield cluster


def test_each_query_is_answered_once_when_a_worker_is_killed(tmp_path, scheduler):
    claims = [f"named('n{n}', naps, scenario=Lease(Server('{n}')))" for n in range(6)]
    claims += [
        f"named('{trouble}', {trouble}, scenario=Lease(Server('{trouble}')))"
        for trouble in ("dies", "hangs")
    ]
    source = ClaimFiles(claim_file(tmp_path, ", ".join(claims)))
    queries, limits = source.queries(), Limits(3.0, scheduler=scheduler.scheduler_address)
    results = []
    for result in run(queries, limits, certify=False, source=source):
        if not results:
            os.kill(next(iter(scheduler.workers.values())).pid, signal.SIGKILL)
        results.append(result)
    asked = Counter(id(result.query) for result in results)
    assert asked == Counter(map(id, queries))
    found = {f.query.claim.name: f for f in results if f.query.kind is QueryKind.CLAIM}
    assert "exited with status 7" in found.pop("dies").answer.reason
    assert found.pop("hangs").answer == Unknown(
        "timed out after 3 seconds; raise --timeout to allow more time", "portfolio"
    )
    assert all(result.as_expected for result in found.values())


def test_queries_are_sent_with_all_that_they_are_made_of():
    """Except those that contain terms of a solver."""
    queries = queries_of(load_claims(PROOFS / "split_brain.py"))
    work = Work(queries, range(len(queries)), 3.0, False, GivenQueries(queries))
    for batch in work.batches(1):
        sent = _sent(work, batch)
        assert isinstance(sent, PickledQueries)
        assert tuple(query.title for query in sent.queries()) == batch.titles


def test_a_module_with_several_names_is_registered_once(monkeypatch):
    monkeypatch.setitem(sys.modules, "another_name", sys.modules[__name__])
    with _own_modules_sent():
        pass
    monkeypatch.setitem(sys.modules, "__mp_main__", sys.modules["__main__"])
    with _own_modules_sent():
        pass


def test_a_missing_scheduler_is_an_input_error(tmp_path, monkeypatch):
    client = dask_workers.Client
    monkeypatch.setattr(
        dask_workers,
        "Client",
        lambda *address, **named: client(*address, **{**named, "timeout": 1}),
    )
    queries = ClaimFiles(claim_file(tmp_path, "SOUND")).queries()
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        limits = Limits(3.0, scheduler=f"tcp://127.0.0.1:{closed.getsockname()[1]}")
        with pytest.raises(InputError, match="no Dask scheduler answers at"):
            list(run(queries, limits, certify=False))
