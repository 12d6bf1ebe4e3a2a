"""Queries in separate processes: whatever happens to a process, its query gets an answer that
says so, and the other queries are not affected."""

import multiprocessing
import sys
from dataclasses import replace
from pathlib import Path
from time import monotonic

import pytest

from quorate.checker.claim_files import ClaimFiles
from quorate.checker.deciding.clock import ALLOWANCE
from quorate.checker.model import Mutant
from quorate.checker.parallel.run import Limits, run
from quorate.checker.query import QueryKind
from quorate.checker.results import Result
from quorate.families.windows.config import Group, Requirements, Resource
from quorate.system import Unknown
from quorate.workers import pool
from tests.checker.parallel.troubles import claim_file
from tests.corpus.cases import cluster
from tests.handmade import selection

pytestmark = pytest.mark.slow

LEASE = Path(__file__).parents[2] / "families" / "lease.py"


def found(file: Path, seconds: float = 20.0, processes: int = 2) -> list[Result]:
    source = ClaimFiles(file)
    answers = run(source.queries(), Limits(seconds, processes), certify=False, source=source)
    results = list(answers)
    assert multiprocessing.active_children() == []
    return results


def claims(results: list[Result]) -> dict[str, Result]:
    """The results about claims, by name."""
    return {f.query.claim.name: f for f in results if f.query.kind is QueryKind.CLAIM}


def why(result: Result) -> str:
    assert isinstance(result.answer, Unknown)
    return result.answer.reason


@pytest.mark.spawn
def test_every_query_is_answered_once_and_those_about_one_system_in_order() -> None:
    results = found(LEASE)
    queries = ClaimFiles(LEASE).queries()
    titles = [result.query.title for result in results]
    assert sorted(titles) == sorted(query.title for query in queries)
    assert [f.as_expected for f in results].count(True) == len(queries) - 1


@pytest.mark.parametrize(
    ("what", "reason"),
    [
        ("dies", "the worker process exited with status 7"),
        pytest.param(
            "is_killed",
            "was killed by SIGKILL, which can mean that the system ran out of memory",
            marks=pytest.mark.skipif(sys.platform == "win32", reason="Windows has no signals"),
        ),
        ("raises", "unsupported operand type(s) for /: 'Always' and 'int' (in raises, "),
        ("leaves", "SystemExit: 0 (in leaves, "),
    ],
)
def test_a_claim_that_crashes_is_unknown_and_the_others_are_answered(
    tmp_path: Path, what: str, reason: str
) -> None:
    file = claim_file(tmp_path, f"named('first', one_writes), named('bad', {what}), SOUND")
    answers = claims(found(file))
    assert reason in why(answers["bad"])
    assert answers["bad"].seconds < 10.0
    assert answers["first"].as_expected
    assert answers["one-client-writes"].as_expected


@pytest.mark.spawn
def test_a_claim_that_is_not_answered_in_its_time_costs_no_other_claim(tmp_path: Path) -> None:
    file = claim_file(tmp_path, "named('bad', hangs), SOUND")
    answers = claims(found(file, seconds=2.0))
    assert why(answers["bad"]) == "timed out after 2 seconds; raise --timeout to allow more time"
    assert answers["bad"].seconds == pytest.approx(4.0 + ALLOWANCE, abs=1.5)
    assert answers["one-client-writes"].as_expected


def test_a_system_that_is_not_built_in_time_is_not_built_again(tmp_path: Path, golden) -> None:
    file = claim_file(
        tmp_path, "*(replace(SOUND, name=n, scenario=about('hangs')) for n in 'abc'), SOUND"
    )
    started = monotonic()
    answers = claims(found(file, seconds=1.0, processes=4))
    assert monotonic() - started < 15.0
    golden(why(answers["a"]))
    assert why(answers["c"]) == f"not checked: {why(answers['a'])}"
    assert answers["c"].seconds == 0.0


@pytest.mark.spawn
def test_a_system_that_two_processes_died_of_is_not_built_a_third_time(tmp_path: Path) -> None:
    file = claim_file(tmp_path, "*(replace(SOUND, name=n, scenario=about('dies')) for n in 'abc')")
    reasons = [why(answer) for answer in claims(found(file)).values()]
    assert reasons[0] == reasons[1] == "the worker process exited with status 7"
    assert reasons[2] == f"not checked: {reasons[1]}"


def test_a_system_that_cannot_be_built_says_where(tmp_path: Path) -> None:
    file = claim_file(tmp_path, "replace(SOUND, scenario=about('raises'))")
    (reason,) = {why(result) for result in found(file)}
    assert reason.startswith(
        "the model could not be built: RuntimeError: no such lock (in system, "
    )
    assert f"{file}:" in reason


def test_watch_gets_the_running_queries(tmp_path: Path) -> None:
    source = ClaimFiles(claim_file(tmp_path, "named('slow', hangs)"))
    seen = set()
    for _ in run(
        source.queries(),
        Limits(0.5, 1),
        certify=False,
        source=source,
        watch=lambda asked: seen.update(query.title for query in asked),
    ):
        pass
    assert {"slow", "slow, cover"} <= seen


@pytest.mark.spawn
def test_closing_the_generator_ends_all_processes(tmp_path: Path) -> None:
    source = ClaimFiles(claim_file(tmp_path, "named('slow', hangs), SOUND"))
    answers = run(source.queries(), Limits(60.0, 2), certify=False, source=source)
    next(answers)
    assert multiprocessing.active_children()
    answers.close()
    assert multiprocessing.active_children() == []


def test_queries_are_unknown_if_no_process_can_be_started(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def full(*_: object) -> None:
        raise OSError(11, "Resource temporarily unavailable")

    monkeypatch.setattr(pool, "started", full)
    reasons = {why(result) for result in found(LEASE)}
    assert reasons == {"no process could be started: Resource temporarily unavailable"}


def test_the_pool_shrinks_if_only_one_process_can_be_started(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    real, running = pool.started, multiprocessing.active_children

    def one_at_most(*arguments: object) -> object:
        if running():
            raise OSError(11, "Resource temporarily unavailable")
        return real(*arguments)  # type: ignore[arg-type]

    monkeypatch.setattr(pool, "started", one_at_most)
    assert all(not isinstance(result.answer, Unknown) for result in found(LEASE, processes=4))


def test_a_mutant_is_a_system_of_its_own() -> None:
    mutants: set[Mutant | None] = {f.query.mutant for f in found(LEASE)}
    assert len(mutants) == 2


@pytest.mark.spawn
def test_an_old_process_is_replaced_also_after_runs_were_renamed(monkeypatch) -> None:
    """The source is sent again then, with all that its queries have computed meanwhile."""
    monkeypatch.setattr(pool, "LIFETIME", 0.0)
    groups = tuple(Group(name, (Resource(f"{name} app"),)) for name in "GH")
    mutated = replace(cluster(3), groups=groups)
    source = selection(mutated, Requirements(), ("right-owner", "stale-remembered"), ())
    processes, results = set(), []
    for result in run(source.queries(), Limits(60.0, 1), certify=False, source=source):
        results.append(result)
        processes |= {child.pid for child in multiprocessing.active_children()}
    assert len(processes) == 2
    assert any(result.decided_as for result in results)
    assert all(result.as_expected for result in results)
