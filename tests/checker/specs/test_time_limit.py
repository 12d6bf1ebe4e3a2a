"""One time limit covers all sizes and engines of a property, and a failure ends the wait."""

import time
from dataclasses import dataclass
from pathlib import Path

import pytest

import quorate as q
from quorate.checker.deciding.clock import AFTER_FAILURE, ALLOWANCE, Clock
from quorate.checker.parallel.run import run
from quorate.checker.progress import Progress
from quorate.checker.query import LeftUndecided, Query, QueryKind
from quorate.checker.results import Result
from quorate.checker.specs.files import Settings, spec_claims
from quorate.checker.specs.python_checker import PythonChecker
from quorate.checker.specs.python_model import PythonModel
from quorate.checker.specs.time_shares import with_shares
from quorate.spec.instance import SpecInstance
from quorate.system import Refuted, Trace, Unknown
from quorate.system.cpu_time import METER, countdown
from tests.cli.running import quorate

LEASE = Path(__file__).parents[3] / "benchmarks" / "specs" / "lease_transfer.py"


class Node(q.Sort):
    sizes = (2, 3, 4, q.ANY)


class Lamps(q.Spec):
    lit: set[Node] = set()

    @q.action
    def light(self, node: Node):
        self.lit.add(node)

    @q.always
    def few(self):
        return len(self.lit) < 2

    @q.always
    def counted(self):
        return len(self.lit) >= 0


@pytest.fixture
def spend(monkeypatch):
    now = [0.0]
    monkeypatch.setattr(time, "process_time", lambda: now[0])
    monkeypatch.setattr(METER, "_correction", 0.0)
    return lambda seconds: now.append(now.pop() + seconds)


def test_a_phase_passes_on_what_it_does_not_use(spend):
    clock = Clock(60)
    with clock.turn(clock.share(1 / 2)):
        spend(10)
        assert clock.remaining() == 20
    assert (clock.remaining(), clock.share(1 / 2), clock.share(1 / 2, 4)) == (50, 25, 4)
    spend(51)
    assert (clock.share(1), clock.for_checking()) == (0, ALLOWANCE - 1)


def test_other_processes_are_charged_and_the_comparison_is_not(spend):
    clock = Clock(60)
    METER.charge(20)
    with METER.refunding():
        spend(7)
    assert (clock.used(), clock.remaining()) == (20, 40)


def test_hurrying_never_adds_time(spend):
    clock = Clock(60)
    clock.hurry()
    spend(1)
    clock.hurry()
    assert clock.remaining() == AFTER_FAILURE - 1


def sizes_of(name):
    claims = (claim for claim in spec_claims(Lamps, Settings()) if claim.name == name)
    return [Query(claim, QueryKind.CLAIM) for claim in claims]


def test_the_sizes_of_a_property_share_its_limit():
    first, *larger, general = sizes_of("counted")

    def used(query, seconds):
        return Result(query, Unknown("", ""), 0, {}, cpu_seconds=seconds)

    (first,) = with_shares([first], [], [*larger, general], 60)
    answered = [used(first, 12)]
    (general,) = with_shares([general], answered, larger, 60)
    answered.append(used(general, 1000))
    larger = with_shares(larger, answered, [], 60)
    shares = [query.share for query in (first, general, *larger)]
    assert shares == pytest.approx([0.75, 0.4, 0.2, 0.2])


def test_only_the_other_properties_follow_a_failure():
    failure = Result(sizes_of("few")[0], Refuted(Trace({}), "", shortest=True), 0, {})
    later = [sizes_of("few")[1], sizes_of("counted")[1]]
    assert [own.follows_failure for own in with_shares(later, [failure], [], 60)] == [False, True]


def test_the_progress_line_names_a_failure_at_once():
    lines = []
    progress = Progress(lines.append, total=3, done=1, started=time.monotonic() - 5)
    progress.refuted(sizes_of("few")[0])
    assert lines[0].startswith("few is REFUTED; 1 of 3 queries")


@pytest.mark.slow
def test_a_later_size_gets_only_what_the_first_has_left(monkeypatch):
    shares = []

    def recording_run(queries, *arguments, **options):
        shares.extend(query.share for query in queries)
        return run(queries, *arguments, **options)

    monkeypatch.setattr("quorate.checker.deciding.solve.run", recording_run)
    first, later = q.check(LEASE, claims="lease-is-exclusive", limits=q.Limits(3)).results
    assert (first.is_undecided, later.is_undecided) == (True, True)
    assert shares == pytest.approx([0.75, max(0.25, 1 - first.cpu_seconds / 3)])


@pytest.mark.slow
def test_a_failure_leaves_the_other_properties_little_time():
    report = q.check(LEASE.with_name("empty_heartbeat.py"), constants={"bug": True})
    failure, *others = (result for result in report.results if result.is_promised)
    assert len(failure.counterexample) == 9
    assert {type(result.answer) for result in others} == {LeftUndecided}


@pytest.mark.slow
@pytest.mark.parametrize(("timeout", "lease"), [(10, 9), (3000, 2900)])
def test_a_race_is_found_with_short_timers_and_shown_with_the_real_ones(timeout, lease):
    timers = f"--const=election_timeout={timeout}", f"--const=lease={lease}"
    result = quorate("check", LEASE, "--const=bug=True", "--size=Node=3", *timers)
    assert result.returncode == 1
    assert f"tick(), {timeout} times" in result.stdout
    assert result.stdout.count("receives TimeoutNow") == 1
    assert "was not seen to happen" not in result.stdout


class Client(q.Sort):
    sizes = (2,)


@dataclass(frozen=True)
class Grant:
    client: Client
    sent: int


class LateGrant(q.Network, messages=Grant, loses=True):
    """A client counts its lease from the arrival of the grant, which may be delayed."""

    server_lease: q.Const[int] = 30
    client_lease: q.Const[int] = 25
    max_delay: q.Const[int] = 6
    now: q.Clock = 0
    expires: int = 0
    until: dict[Client, int] = q.each(0)

    @q.action
    def tick(self):
        self.now += 1

    @q.action
    def grant(self, client: Client):
        q.require(self.now >= self.expires)
        self.expires = self.now + self.server_lease
        self.send(Grant(client, self.now))

    @q.action
    def accept(self, grant: Grant):
        self.receive(grant)
        if self.now - grant.sent <= self.max_delay:
            self.until[grant.client] = self.now + self.client_lease

    @q.always
    def mutex(self):
        return sum(self.now < self.until[client] for client in Client) <= 1


@pytest.mark.parametrize(("max_delay", "ticks"), [(6, 30), (5, None)])
def test_each_wait_is_stretched_to_its_own_timer_and_a_spurious_race_is_dropped(max_delay, ticks):
    model = PythonModel(SpecInstance(LateGrant, constants={"max_delay": max_delay}))
    checker = PythonChecker(model, ["mutex"], ["mutex"])
    checker.search(countdown(60), 10)
    checker.guess_with_short_timers(countdown(60), 25_000)
    verdict = checker.verdict("mutex")
    if ticks is None:
        assert isinstance(verdict, Unknown)
    else:
        assert [step.action for step in verdict.trace.steps].count("tick") == ticks
