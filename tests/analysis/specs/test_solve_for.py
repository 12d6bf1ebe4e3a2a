"""`--solve-for` proves the condition that it reports, and never passes without one."""

import itertools
import json
import re
import shlex
import textwrap
from pathlib import Path

import pytest

import quorate as q
from quorate.checker.claim_files import load_specs
from quorate.checker.specs import solving
from quorate.engines.arithmetic import races
from quorate.spec.copied_defaults import has_independent_defaults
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


def why_unknown(path, names="hold,ttl", seconds=8):
    report = q.check(path, solve_for=names.split(","), limits=q.Limits(seconds=seconds))
    assert (report.exit_code, report.clusters[0].safe_if) == (3, None)
    return report.results[0].reason


RUNS = ("self.now != self.hold", "2 * self.now < self.hold + 3", "self.now < min(self.hold, 4)")
EXPIRED = ("self.now > self.ttl // 2", "self.now == self.ttl", "self.now >= 3 * self.ttl - 2")
FIRST, *OTHERS = itertools.product(RUNS, EXPIRED)


@pytest.mark.slow
@pytest.mark.parametrize(("runs", "expired"), [FIRST, *more(OTHERS)])
def test_the_condition_agrees_with_running_the_clock(lease, runs, expired):
    # Without a declared clock, the condition is the exact one for whole ticks.
    path = lease(runs, expired)
    path.write_text(path.read_text().replace("q.Clock", "int"))
    code, condition = solve(path)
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
    assert spec["safe_if"] == "hold < ttl and hold >= 1"
    assert [need["constants"] for need in spec["needed"]] == [{"hold": 1, "ttl": 1}]
    assert q.recheck(tmp_path / "o", against=lease()).exit_code == 0
    complete = quorate("recheck", tmp_path / "o", "--against", lease(), "--complete")
    assert complete.returncode == 1
    assert "no certificate for the spec's own values" in " ".join(complete.stdout.split())
    assert q.recheck(tmp_path / "o", against=lease(runs="True")).exit_code != 0


@pytest.mark.slow
@pytest.mark.parametrize("member", ["", "@q.action\ndef renew(self): assert self.hold > 1"])
def test_a_spec_without_safe_values_fails(lease, member):
    assert solve(lease(runs="True", members=member)) == (1, None)


@pytest.mark.slow
def test_the_trace_of_a_spec_without_safe_values_can_be_shown(lease):
    path = lease(runs="True")
    report = quorate("check", path, "--solve-for", "hold,ttl", "-v").stdout
    shown = quorate("show", re.search(r"quorate1:\S+", report)[0], "--claims", path)
    assert "ttl = 1" in shown.stdout
    assert "different version" not in shown.stdout


@pytest.mark.slow
@pytest.mark.parametrize(
    "runs",
    ["self.now < 3", *more(["self.now < 3 or self.now > 3", "self.now % 4 != 3"])],
)
def test_regions_that_are_too_large_do_not_make_all_values_unsafe(lease, monkeypatch, runs):
    monkeypatch.setattr(races, "region_of", lambda *_: ())
    assert solve(lease(runs), "ttl") == (3, None)


@pytest.mark.slow
def test_recheck_says_that_the_spec_does_not_meet_the_condition(lease, tmp_path):
    path = lease(expired="self.now + 8 >= self.ttl")
    q.check(path, solve_for=["ttl"], output=tmp_path / "o")
    assert (
        "do not meet the condition" in quorate("recheck", tmp_path / "o", "--against", path).stdout
    )


@pytest.mark.slow
def test_two_bounds_on_one_value_are_written_as_an_equation(lease):
    assert solve(lease(expired="self.ttl != 4 or not self.holds"), "ttl") == (0, "ttl == 4")


@pytest.mark.slow
def test_a_product_of_free_constants_is_named(lease):
    path = lease(expired="self.now >= self.ttl * self.hold")
    report = q.check(path, solve_for=["hold", "ttl"], limits=q.Limits(seconds=2))
    assert "cannot contain ttl * hold" in " ".join(report.clusters[0].report.scope)


@pytest.mark.slow
def test_a_condition_that_stops_the_protocol_is_unknown(lease):
    assert "take was not seen to happen" in why_unknown(lease(expired="self.ttl <= self.hold"))


@pytest.mark.slow
def test_a_wrong_condition_from_the_search_is_not_reported(lease, monkeypatch):
    monkeypatch.setattr(solving, "condition_text", lambda *_: "hold <= ttl")
    monkeypatch.setattr(solving.Solver, "_has_lemmas", lambda *_: True)
    assert solve(lease()) == (3, None)


@pytest.mark.slow
def test_a_condition_that_rests_on_a_constraint_is_unknown(lease):
    constraint = "@q.constraint\ndef early(self): return self.now <= 5"
    assert "remove the constraint early" in why_unknown(
        lease(runs="True", members=constraint), seconds=3
    )


@pytest.mark.slow
def test_long_waits_are_replayed(lease):
    report = q.check(lease(), constants={"hold": 500}, solve_for=["ttl"])
    assert report.clusters[0].safe_if == "ttl >= 501"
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
        "def _limit(self): alias = Lease; return alias.hold",
    ],
)
def test_a_copy_of_the_default_is_refused(lease, member):
    with pytest.raises(q.InputError, match="would keep its default"):
        solve(lease(members=member))


@pytest.mark.slow
def test_a_computed_default_is_a_stated_condition(lease):
    path = lease("self.now < self.hold + HOLD")
    path.write_text("HOLD = 2\n" + path.read_text().replace("[int] = 2", "[int] = 2 * HOLD"))
    condition = q.check(path, solve_for=["hold", "ttl"]).results[0].condition
    assert "the values are set with --const" in condition


@pytest.mark.parametrize(
    ("code", "is_independent"),
    [
        ("    hold = 2 * 3", True),
        ("    hold: q.Const[int]", True),
        ("    def _limit(self): hold = BEAT; return hold", True),
        ("class Broken(Lease, violates='exclusive'): hold = BEAT", True),
        ("    hold = BEAT", False),
        ("    hold: q.Const[int] = abs([BEAT][0])", False),
        ("    hold, _other = BEAT, 1", False),
        ("    if BEAT: hold = 2", False),
        ("    hold = _limit = 2", False),
        ("LIMIT = Lease.hold", False),
        ("LIMIT = getattr(Lease, 'hold')", False),
        ("LIMIT = (lambda timers: timers.hold)(Lease)", False),
        ("class Other(Lease): pass\nclass Third(Other): pass\nLIMIT = Third.hold", False),
        ("@(lambda cls: cls)\nclass Other(Lease): pass", False),
    ],
)
def test_a_default_is_independent_only_if_no_other_code_can_share_it(lease, code, is_independent):
    path = lease()
    path.write_text(f"BEAT = 2\n{path.read_text()}{code}\n")
    assert has_independent_defaults(load_specs(path)[0], ["hold", "ttl"]) == is_independent


@pytest.mark.parametrize(
    ("helper", "bases"),
    [
        ("class Meta(type): pass", "q.Spec, metaclass=Meta"),
        ("class Mixin:\n    def __init_subclass__(spec): pass", "q.Spec, Mixin"),
    ],
)
def test_a_default_that_a_class_hook_can_read_is_not_independent(lease, helper, bases):
    path = lease()
    path.write_text(f"{helper}\n" + path.read_text().replace("(q.Spec)", f"({bases})"))
    assert not has_independent_defaults(load_specs(path)[0], ["hold"])


def test_a_default_in_another_file_is_not_independent(lease):
    path = lease().with_name("longer.py")
    path.write_text("from lease import Lease as Base\nclass Longer(Base):\n    ttl = 12\n")
    assert not has_independent_defaults(load_specs(path)[0], ["hold"])


@pytest.mark.slow
def test_the_last_line_names_a_spec_that_was_not_checked(lease):
    other = "class Other(q.Spec):\n    n: int = 0\n"
    other += "    @q.action\n    def step(self): self.n = 1\n"
    other += "    @q.always\n    def zero(self): return self.n == 0\n"
    path = lease()
    path.write_text(path.read_text() + other)
    run = quorate("check", path, "--solve-for", "hold", "-q")
    assert "; not checked: Other." in " ".join(run.stdout.split())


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
    ("drift_lease.py", "ttl,hold", "10 * hold <= 9 * ttl"),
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
def test_a_condition_in_the_size_names_the_sizes_that_it_was_proved_for(tmp_path):
    (tmp_path / "election.py").write_text(ELECTION.replace("(3, q.ANY)", "(1, 3)"))
    _, condition = solve(tmp_path / "election.py", "quorum")
    assert condition.endswith("and len(Node) in [1, 3]")


@pytest.mark.slow
@pytest.mark.parametrize("sizes", ["(2, 3)", *more(["(2, q.ANY)"])])
def test_a_condition_that_stops_the_protocol_at_a_later_size_is_unknown(tmp_path, sizes):
    may_change_vote = "is None or sum(self.vote[n] is not None for n in Node) > 2"
    text = ELECTION.replace("(3, q.ANY)", sizes).replace("is None", may_change_vote)
    (tmp_path / "election.py").write_text(text)
    assert "choose with 3 Node was not seen" in why_unknown(tmp_path / "election.py", "quorum", 20)


QUORUMS_AS_SETS = """
import quorate as q

class Replica(q.Sort):
    sizes = (3, q.ANY)

class Quorums(q.Spec):
    r: q.Const[int] = 2
    w: q.Const[int] = 2
    fresh: set[Replica] = set(Replica)
    is_stale: bool = False

    @q.action
    def write(self, quorum: set[Replica]):
        q.require(len(quorum) >= self.w)
        self.fresh = set(quorum)

    @q.action
    def read(self, quorum: set[Replica]):
        q.require(len(quorum) >= self.r)
        self.is_stale = not quorum & self.fresh

    @q.always
    def fresh_reads(self):
        return not self.is_stale
"""


@pytest.mark.slow
def test_a_quorum_may_be_a_parameter(tmp_path):
    (tmp_path / "quorums.py").write_text(QUORUMS_AS_SETS)
    code, condition = solve(tmp_path / "quorums.py", "r,w")
    assert (code, condition.split(" and ")[0]) == (0, "r + w > len(Replica)")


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
