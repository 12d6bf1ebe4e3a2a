"""`--solve-for` proves the condition that it reports, and never passes without one."""

import itertools
import json
import re
import shlex
import textwrap
from pathlib import Path

import pytest

import quorate as q
from quorate.checker.specs import solving
from quorate.spec.free_constants import FreeConstants, init_method
from tests.cli.running import quorate
from tests.cli.test_guides import fitted
from tests.sweeping import more

ROOT = Path(__file__).parents[3]
LEASE = """
import quorate as q

class Lease(q.Spec):
    hold: q.Const[int] = 2
    ttl: q.Const[int] = 9
    now: q.Clock = 0
    holds: bool = True
    taken: bool = False

    @q.action
    def tick(self):
        q.require(not self.holds or {runs})
        self.now += 1

    @q.action
    def release(self):
        self.holds = False

    @q.action
    def take(self):
        q.require({expired})
        self.taken = True

    @q.always
    def exclusive(self):
        return not (self.holds and self.taken)
"""


@pytest.fixture
def lease(tmp_path):
    def written(runs="self.now < self.hold", expired="self.now >= self.ttl", members=""):
        text = LEASE.format(runs=runs, expired=expired) + textwrap.indent(members, "    ")
        (tmp_path / "lease.py").write_text(text)
        return tmp_path / "lease.py"

    return written


def solve(path, names="hold,ttl", **options):
    report = q.check(path, solve_for=names.split(","), **options)
    return report.exit_code, report.clusters[0].safe_if


RUNS = ("self.now != self.hold", "2 * self.now < self.hold + 3", "self.now < min(self.hold, 4)")
EXPIRED = ("self.now > self.ttl // 2", "self.now == self.ttl", "self.now >= 3 * self.ttl - 2")
FIRST, *OTHERS = itertools.product(RUNS, EXPIRED)


@pytest.mark.slow
@pytest.mark.parametrize(("runs", "expired"), [FIRST, *more(OTHERS)])
def test_the_condition_agrees_with_running_the_clock(lease, runs, expired):
    code, condition = solve(lease(runs, expired))
    assert code == 0

    depends_on_parity = "2 *" in runs and "// 2" in expired

    def holds(text, values, now):
        return eval(text.replace("self.", ""), {**values, "now": now})

    for hold, ttl in itertools.product(range(1, 15), repeat=2):
        values = {"hold": hold, "ttl": ttl}
        last = next(now for now in itertools.count() if not holds(runs, values, now))
        is_safe = not any(holds(expired, values, now) for now in range(last + 1))
        is_allowed = eval(condition, values)
        assert is_allowed == is_safe or (is_safe and depends_on_parity), (condition, hold, ttl)


@pytest.mark.slow
def test_a_certificate_is_rechecked_with_its_condition(lease, tmp_path):
    finished = quorate("check", lease(), "--solve-for", "hold,ttl", "--json", "-o", tmp_path / "o")
    [spec] = json.loads(finished.stdout)
    assert spec["safe_if"] == "hold < ttl and hold >= 1 and ttl >= 1"
    assert [need["constants"] for need in spec["needed"]] == [{"hold": 1, "ttl": 1}]
    assert q.recheck(tmp_path / "o", against=lease()).exit_code == 0
    assert q.recheck(tmp_path / "o", against=lease(), complete=True).exit_code != 0
    assert q.recheck(tmp_path / "o", against=lease(runs="True")).exit_code != 0


@pytest.mark.slow
def test_a_spec_without_safe_values_fails(lease):
    assert solve(lease(runs="True")) == (1, None)


@pytest.mark.slow
def test_a_condition_that_stops_the_protocol_is_unknown(lease):
    assert solve(lease(expired="self.ttl <= self.hold")) == (3, None)


@pytest.mark.slow
def test_a_wrong_condition_from_the_search_is_not_reported(lease, monkeypatch):
    monkeypatch.setattr(solving, "condition_text", lambda *_: "hold <= ttl")
    monkeypatch.setattr(solving._Solver, "_has_lemmas", lambda *_: True)
    assert solve(lease()) == (3, None)


@pytest.mark.slow
def test_a_condition_that_rests_on_a_constraint_is_unknown(lease):
    constraint = "@q.constraint\ndef early(self): return self.now <= 5"
    assert solve(lease(runs="True", members=constraint)) == (3, None)


@pytest.mark.slow
def test_long_waits_are_replayed(lease):
    report = q.check(lease(), constants={"hold": 500}, solve_for=["ttl"])
    assert report.clusters[0].safe_if == "ttl > 500 and ttl >= 1"
    assert report.to_json()[0]["needed"][0]["steps"] == 501
    assert "do not meet the condition" in " ".join(report.clusters[0].report.scope)


@pytest.mark.slow
def test_repeated_heartbeats_do_not_keep_the_search_going(lease):
    beat = (
        "fed: int = 0\ngrace: q.Const[int] = 1\n"
        "@q.action\ndef feed(self): q.require(self.now <= self.grace); self.fed = self.now"
    )
    _, condition = solve(lease("self.now < self.fed + self.hold", members=beat), "hold,grace,ttl")
    assert condition.startswith("hold + grace < ttl and")


@pytest.mark.parametrize(
    "member",
    [
        "until: int = hold",
        "limit: q.Const[int] = hold + 1",
        "def _limit(self, most=hold): return most",
        "def _limit(self): return Lease.hold",
        "def _limit(self): return type(self).hold",
    ],
)
def test_a_copy_of_the_default_is_refused(lease, member):
    with pytest.raises(q.InputError, match="would keep its default"):
        solve(lease(members=member))


@pytest.mark.slow
def test_a_global_may_be_the_default_only_if_nothing_else_reads_it(lease):
    def with_global(path):
        path.write_text("HOLD = 2\n" + path.read_text().replace("[int] = 2", "[int] = HOLD"))
        return path

    assert solve(with_global(lease()))[0] == 0
    with pytest.raises(q.InputError, match="HOLD would keep its default"):
        solve(with_global(lease(runs="self.now < HOLD")))


@pytest.mark.parametrize("name", ["now", "holds", "tll", ""])
def test_only_an_integer_constant_can_be_solved_for(lease, name):
    with pytest.raises(q.InputError, match=r"not an integer constant.*use hold or ttl"):
        solve(lease(), name)


@pytest.mark.parametrize(
    "text", ["print(1)", "ttl.real", "other < 1", "'a'", "9 ** ttl", "1) + (2"]
)
def test_a_stored_condition_can_only_be_arithmetic(text):
    with pytest.raises(q.InputError, match="stored condition"):
        init_method(FreeConstants("Lease", ("ttl",), text), ())


ELECTION = """
import quorate as q

class Node(q.Sort):
    sizes = (3, q.ANY)

class Election(q.Spec):
    quorum: q.Const[int] = 2
    vote: dict[Node, bool | None] = q.each(None)
    chosen: set[bool] = set()

    @q.action
    def cast(self, node: Node, value: bool):
        q.require(self.vote[node] is None)
        self.vote[node] = value

    @q.action
    def choose(self, value: bool):
        q.require(sum(self.vote[node] == value for node in Node) >= self.quorum)
        self.chosen.add(value)

    @q.always
    def agreement(self):
        return len(self.chosen) <= 1
"""
BENCHMARKS = [
    ("flexible_quorums.py", "r,w", "r + w > len(Standby)"),
    ("drift_lease.py", "ttl,hold", "10 * hold <= 9 * ttl + 9"),
]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("file", "names", "expected"), [("", "quorum", "2 * quorum > len(Node)"), *more(BENCHMARKS)]
)
def test_a_condition_is_found_for_any_size(tmp_path, file, names, expected):
    (tmp_path / "election.py").write_text(ELECTION)
    path = ROOT / "benchmarks" / "specs" / file if file else tmp_path / "election.py"
    report = q.check(path, solve_for=names.split(","))
    assert report.clusters[0].safe_if.split(" and ")[0] == expected
    assert any(result.claim.scenario.is_for_any_size for result in report.results)


@pytest.mark.slow
def test_the_tutorial_shows_what_the_command_prints(rewrite):
    page = ROOT / "docs" / "protocols" / "timers.md"
    text = page.read_text(encoding="utf-8")
    block = re.search(r"```console\n\$ quorate (.*?)\n(.*?)```", text, re.DOTALL)
    finished = quorate(*shlex.split(block[1]), cwd=ROOT / "proofs" / "specs")
    assert finished.returncode == 0
    printed = text[: block.start(2)] + fitted(finished.stdout) + text[block.end(2) :]
    if rewrite:
        page.write_text(printed, encoding="utf-8")
    assert printed == page.read_text(encoding="utf-8")
