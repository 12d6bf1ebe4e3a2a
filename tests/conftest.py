"""Options and fixtures for all tests."""

import gc
import importlib
import math
import os
import pkgutil
import signal
from collections.abc import Callable, Generator, Iterator, Sequence
from dataclasses import replace
from functools import partial
from hashlib import sha256
from pathlib import Path

import pytest
from hypothesis import HealthCheck, settings
from hypothesis.internal.conjecture import providers

import quorate
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.earlier import EarlierEvidence
from quorate.checker.parallel.executor import Work
from quorate.checker.parallel.local import LocalProcesses
from quorate.checker.query import Query
from quorate.checker.results import Result
from quorate.evidence.certificates.solvers import recheck
from quorate.evidence.obligation import SAT, UNSAT, Discharged
from tests.golden_files import Golden, golden_path
from tests.known_results import KnownResults
from tests.sweeping import TIMES, swept

# Only the sweep draws new examples. No test fails because the machine is busy.
settings.register_profile(
    "quorate",
    derandomize=TIMES == 1,
    database=None,
    deadline=None,
    print_blob=True,
    suppress_health_check=[HealthCheck.too_slow],
)
settings.load_profile("quorate")

# Hypothesis also draws literals from the modules that happen to be imported. With that, the seeded
# examples would depend on earlier tests and on unrelated edits. It has no setting, and it starts
# to parse those modules during collection.
if TIMES == 1:
    assert hasattr(providers, "_get_local_constants")
    providers._get_local_constants = providers.Constants

# The command line collects garbage this rarely too, which saves a tenth of the time.
gc.set_threshold(200_000, 10, 20)

TESTS = Path(__file__).parent

SKIPS_ALLOWED_IN_CI = (
    # These variables name downloads and checkouts that CI does not have.
    "QUORATE_CHARTS",
    "QUORATE_IVYBENCH",
    "QUORATE_PACEMAKER_SUITE",
    "QUORATE_PVE_HA_MANAGER",
    "QUORATE_PVE_SOURCES",
    "QUORATE_TLC",
    # Only make sweep runs these tests with spawned workers.
    "the workers do not see the patch",
)
"""In CI, a skipped test fails unless its reason contains one of these texts."""


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption(
        "--rewrite",
        action="store_true",
        help="write what the code says into text fixtures and derived pages; then read the diff",
    )


@pytest.hookimpl(wrapper=True)
def pytest_pycollect_makeitem(name: str) -> Generator[None, object, object]:
    """Choose the cases of a sampled function, and reject a function that CI would never run.

    This hook sees every case of the function, even if the command line selects only one.
    """
    cases = yield
    if isinstance(cases, list) and cases:
        usual = [case for case in cases if not case.get_closest_marker("swept")]
        if not usual:
            raise pytest.Collector.CollectError(f"every case of {name} is swept; keep one for CI")
        for index, case in enumerate(usual):
            if index % 3 and case.get_closest_marker("sampled"):
                case.add_marker(swept)
    return cases


def _fail_unexpected_skip(report: pytest.TestReport | pytest.CollectReport) -> object:
    if os.environ.get("CI") and report.skipped and not hasattr(report, "wasxfail"):
        *_, reason = report.longrepr
        if not any(allowed in reason for allowed in SKIPS_ALLOWED_IN_CI):
            report.outcome = "failed"
            report.longrepr = f"{reason}\nThis reason is not in SKIPS_ALLOWED_IN_CI."
    return report


@pytest.hookimpl(wrapper=True, tryfirst=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, object]:
    return _fail_unexpected_skip((yield))


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report() -> Generator[None, pytest.CollectReport, object]:
    return _fail_unexpected_skip((yield))


def pytest_itemcollected(item: pytest.Item) -> None:
    """Mark the tests that can regenerate their expected output, for `make golden`."""
    if "rewrite" in getattr(item, "fixturenames", ()):
        item.add_marker(pytest.mark.golden)


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """The tests of specs fork most often, so they run while the process is small. Long files run
    early and quick ones last, so that no core waits for another at the end."""
    ranks = {TESTS / "spec": -2, TESTS: -1, TESTS / "system": 1}
    items.sort(key=lambda item: ranks.get(item.path.parent, 0))


@pytest.hookimpl(wrapper=True)
def pytest_collection() -> Generator[None, object, object]:
    """The collected tests live to the end. The garbage collector need not visit them, here or in a
    forked process, where that would copy their memory."""
    gc.disable()
    try:
        return (yield)
    finally:
        gc.freeze()
        gc.enable()


@pytest.fixture(scope="module", autouse=True)
def _collected_once() -> Iterator[None]:
    """What survives a test file is mostly in caches. Later collections, including the five with
    which pytest ends, need not visit these millions of objects again."""
    yield
    gc.collect()
    gc.freeze()


@pytest.fixture
def rewrite(request: pytest.FixtureRequest) -> bool:
    return bool(request.config.getoption("--rewrite"))


@pytest.fixture
def golden(request: pytest.FixtureRequest, rewrite: bool) -> Golden:
    return Golden(golden_path(request.path), request.node.name, rewrite=rewrite)


@pytest.fixture(scope="session", autouse=True)
def _cache(tmp_path_factory: pytest.TempPathFactory) -> Iterator[None]:
    """The tests, and the processes that they start, have their own cache."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("XDG_CACHE_HOME", str(tmp_path_factory.mktemp("cache")))
        yield


@pytest.fixture(scope="session", autouse=True)
def _default_signals_in_children() -> None:
    """nohup ignores SIGHUP, and a shell ignores SIGINT in background jobs. Programs that the tests
    start would inherit that, but they do not inherit a handler that does nothing."""
    for number in signal.Signals:
        if number.name in {"SIGHUP", "SIGINT"} and signal.getsignal(number) is signal.SIG_IGN:
            signal.signal(number, lambda *_: None)


@pytest.fixture(scope="session", autouse=True)
def _maps_without_faults() -> Iterator[None]:
    """Only the tests of the map wait for its hundreds of answers."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("quorate.report.html.review.MAP_SECONDS", 0.0)
        yield


@pytest.fixture(scope="session", autouse=True)
def _no_progress_log() -> Iterator[None]:
    """The content of stderr must not depend on how long a command takes."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("quorate.cli.streams.LOG_INTERVAL", math.inf)
        yield


@pytest.fixture(scope="session", autouse=True)
def _room_for_searches() -> Iterator[None]:
    """A search measures the memory of its process, which includes the caches of earlier tests."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("quorate.checker.specs.python_checker.MOST_MEGABYTES", 12_000)
        yield


def _fail_for_contradiction(event: str) -> str:
    pytest.fail(f"a property is proved, but {event}")


@pytest.fixture(scope="session", autouse=True)
def _no_contradictions() -> Iterator[None]:
    """A proof that an outcome contradicts is a bug, even if the test would accept UNKNOWN."""
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr("quorate.checker.cross_check._bug", _fail_for_contradiction)
        yield


@pytest.fixture
def without_fixes(monkeypatch: pytest.MonkeyPatch) -> None:
    """Skip the search for a fix, which takes most of the time of a failing check."""
    monkeypatch.setattr("quorate.analysis.check.first_fix", lambda *_: None)


@pytest.fixture(scope="session")
def _solved() -> tuple[KnownResults, Discharged]:
    return KnownResults(), Discharged()


def _in_this_process(
    function: Callable[[object], object], tasks: Sequence[object], *_limits: float
) -> Iterator[tuple[int, object]]:
    """Stands in for `map_unordered`, whose workers would each build the same models again."""
    return enumerate(map(function, tasks))


def _recheck_once(answers: Path, path: Path, solver: str, seconds: float, script: str) -> str:
    """Stands in for `recheck`. That runs in workers, so the answers are kept in a folder."""
    text = script.encode() or path.read_bytes()
    for answer in (SAT, UNSAT):
        if (answers / f"{solver}-{answer}-{sha256(text).hexdigest()}").exists():
            return answer
    answer = recheck(path, solver, seconds, script)
    if answer in {SAT, UNSAT}:
        (answers / f"{solver}-{answer}-{sha256(text).hexdigest()}").touch()
    return answer


@pytest.fixture(scope="session")
def _rechecked(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("rechecked")


@pytest.fixture(scope="module")
def asked_once(_solved: tuple[KnownResults, Discharged], _rechecked: Path) -> Iterator[None]:
    """Answers queries and tries faults in this process, for tests that look only at results. A
    repeated query gets its earlier result, and no solver is asked twice about the same obligation.
    Tests of processes, of time limits and of patched models must not use it."""
    known, discharged = _solved
    earlier = EarlierEvidence()

    def results(
        executor: LocalProcesses,
        work: Work,
        _watch: Callable[[Sequence[Query]], object],
    ) -> Iterator[Result]:
        def recalled(query: Query) -> Result | None:
            return known.get(query, work, may_borrow=query.kind in executor.borrowing)

        found = {place: recalled(work.queries[place]) for place in work.asked}
        new = [place for place, result in found.items() if result is None]
        for batch in replace(work, asked=new).batches(1):
            for result in decide_batch(
                [work.queries[place] for place in batch.places],
                work.seconds,
                certify=work.certify,
                discharged=discharged,
                earlier=earlier,
                borrowing=executor.borrowing,
            ):
                known.add(result, work, may_borrow=result.query.kind in executor.borrowing)
        for place, result in found.items():
            yield result or recalled(work.queries[place])

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(LocalProcesses, "results", results)
        patch.setattr("quorate.analysis.recheck.ask_solver", partial(_recheck_once, _rechecked))
        # This comes second, because importing recheck would otherwise bind the stand-in for good.
        patch.setattr("quorate.workers.pool.map_unordered", _in_this_process)
        # A worker remembers the obligations of about 20 clusters, too few for a whole session.
        patch.setattr("quorate.evidence.obligation._KEPT", 20_000)
        yield


@pytest.fixture(autouse=True)
def _import_everything_before_pytester(request):
    """pytester unloads the modules that a test imports, which leaves two copies of a class."""
    if "pytester" in request.fixturenames:
        for module in pkgutil.walk_packages(quorate.__path__, "quorate."):
            if not module.name.endswith(("__main__", "dask_workers")):
                importlib.import_module(module.name)
