"""A lease has the same safe timers, however the spec stores the times of its grants."""

import pytest
import z3

import quorate as q
from quorate.checker.claim_files import load_specs
from quorate.checker.specs import bounds, conditions, long_waits, solving
from quorate.checker.specs.files import Settings
from quorate.spec.free_constants import FreeConstants
from tests.sweeping import more

LEASE = """
from dataclasses import dataclass
from typing import NamedTuple

import quorate as q

class Node(q.Sort):
    sizes = (2, q.ANY)

class Grant(NamedTuple):
    to: Node
    sent: int

@dataclass
class Inbox:
    sent: int | None = None

class Lease({base}):
    ttl: q.Const[int] = 10
    hold: q.Const[int] = 6
    delay: q.Const[int] = 3
    now: q.Clock = 0
    expires: int = 0
    until: dict[Node, int] = q.each(0)
    {state}

    @q.action
    def tick(self):
        self.now += 1

    @q.action
    def grant(self, node: Node):
        q.require(self.now >= self.expires)
        self.expires = self.now + self.ttl
        {send}

    @q.action
    def accept(self{parameters}):
        {receive}
        q.require(self.now <= sent + self.delay)
        self.until[node] = self.now + self.hold

    @q.always
    def one_holder(self, a: Node, b: Node):
        return a == b or self.now >= self.until[a] or self.now >= self.until[b]
"""
FORMS = {
    "set": {
        "state": "grants: set[Grant] = set()",
        "send": "self.grants.add(Grant(node, self.now))",
        "parameters": ", grant: Grant",
        "receive": "q.require(grant in self.grants); self.grants.remove(grant); node, sent = grant",
    },
    "record": {
        "state": "inbox: dict[Node, Inbox] = q.each(Inbox())",
        "send": "self.inbox[node].sent = self.now",
        "parameters": ", node: Node",
        "receive": "sent = self.inbox[node].sent; q.require(sent is not None)",
    },
    "set for each node": {
        "state": "grants: dict[Node, set[int]] = q.each(set())",
        "send": "self.grants[node].add(self.now)",
        "parameters": ", node: Node",
        "receive": "q.require(self.grants[node]); sent = q.choose(self.grants[node])",
    },
    "network": {
        "base": "q.Network, messages=Grant, loses=True, capacity=1",
        "state": "",
        "send": "self.send(Grant(node, self.now))",
        "parameters": "",
        "receive": "node, sent = self.receive()",
    },
    "list": {
        "state": "grants: list[Grant] = []",
        "send": "self.grants.append(Grant(node, self.now))",
        "parameters": "",
        "receive": "q.require(self.grants); node, sent = self.grants.pop(0)",
    },
}

pytestmark = pytest.mark.slow


@pytest.fixture
def lease(tmp_path):
    def written(form, old="", new=""):
        text = LEASE.format(**{"base": "q.Spec", **FORMS[form]}).replace(old, new)
        (tmp_path / "lease.py").write_text(text)
        return tmp_path / "lease.py"

    return written


@pytest.mark.parametrize("form", ["set", *more(["record", "set for each node", "network"])])
def test_the_condition_is_proved_and_rechecked(lease, tmp_path, form):
    report = q.check(lease(form), solve_for=["ttl", "hold", "delay"], output=tmp_path / "o")
    assert report.clusters[0].safe_if == "hold + delay <= ttl and hold >= 1 and delay >= 1"
    assert [miss["constants"] for miss in report.to_json()[0]["needed"]] == [
        {"ttl": 1, "hold": 1, "delay": 1}
    ]
    assert q.recheck(tmp_path / "o", against=lease(form)).exit_code == 0


@pytest.mark.parametrize("form", ["set", *more(["record", "set for each node", "network"])])
def test_a_race_with_long_timers_is_found(lease, form):
    report = q.check(lease(form), claims=["one-holder"], constants={"ttl": 300, "hold": 298})
    assert report.exit_code == 1


def test_a_spec_without_safe_values_fails(lease):
    path = lease("set", "q.require(self.now <= sent + self.delay)")
    report = q.check(path, solve_for=["ttl", "hold"])
    assert (report.exit_code, report.clusters[0].safe_if) == (1, None)


def test_no_values_are_safe_whichever_races_z3_finds(lease, monkeypatch):
    """z3's choices also vary with the terms that earlier work has left in the process."""
    monkeypatch.setattr(long_waits, "_MOST_STEPS", 2_000)
    [spec] = load_specs(lease("set", "q.require(self.now <= sent + self.delay)"))
    free = FreeConstants("Lease", ("ttl", "hold"))
    try:
        for seed in range(20):
            z3.set_param("smt.random_seed", seed)
            settings = conditions.Problem(
                spec, Settings(), free, ["one_holder"], free.names
            ).solved(60)
            assert settings.free.never_safe, seed
    finally:
        z3.set_param("smt.random_seed", 0)


def test_a_complete_search_with_example_values_is_no_proof(lease, monkeypatch):
    """The clock stops, so the search ends. The first values are safe, and larger ones are not."""
    monkeypatch.setattr(solving, "condition_text", lambda *_: "ttl == 2")
    monkeypatch.setattr(solving.Solver, "_has_lemmas", lambda *_: True)
    for module in (bounds, conditions):
        monkeypatch.setattr(module, "clock_end", lambda _: None)
    monkeypatch.setattr(conditions, "timing_of", lambda _: None)
    monkeypatch.setattr(solving.Solver, "_example", lambda *_: (("ttl", 2), ("hold", 1)))
    path = lease("set", "self.now += 1", "q.require(self.now < 4); self.now += 1")
    report = q.check(
        path,
        constants={"delay": 1},
        sizes={"Node": 2},
        solve_for=["ttl", "hold"],
        limits=q.Limits(seconds=4),
    )
    assert (report.exit_code, report.clusters[0].safe_if) == (3, None)


def test_an_unbounded_list_is_refused_with_a_remedy(lease):
    with pytest.raises(q.InputError, match=r"lease.py:\d+.*give each list a q.Length"):
        q.check(lease("list"), solve_for=["ttl"])


BEATS = """
import quorate as q

class Beats(q.Spec):
    ttl: q.Const[int] = 5
    now: q.Clock = 0
    beats: set[int] = {{0}}

    @q.action
    def tick(self):
        q.require(any(self.now < beat + 3 for beat in self.beats))
        self.now += 1

    @q.action
    def beat(self):
        {beat}

    @q.always
    def is_fresh(self):
        return {is_fresh}

    @q.sometimes
    def is_late(self):
        return self.now == 3
"""
RENEWS, IS_FRESH = "self.beats = {self.now}", "any(self.now < b + self.ttl for b in self.beats)"


@pytest.mark.parametrize(
    ("beat", "is_fresh"),
    [
        (RENEWS, IS_FRESH),
        (f"assert {IS_FRESH}; {RENEWS}", "True"),
        *more([(RENEWS, "self.now < max(self.beats) + self.ttl")]),
    ],
)
def test_a_set_may_start_with_a_time(tmp_path, beat, is_fresh):
    (tmp_path / "beats.py").write_text(BEATS.format(beat=beat, is_fresh=is_fresh))
    report = q.check(tmp_path / "beats.py", solve_for=["ttl"], limits=q.Limits(seconds=16))
    assert report.clusters[0].safe_if == "ttl >= 4"


def test_numbers_without_a_slot_are_refused(tmp_path):
    shifts = "self.beats = {beat + 1 for beat in self.beats}"
    (tmp_path / "beats.py").write_text(BEATS.format(beat=shifts, is_fresh=IS_FRESH))
    with pytest.raises(q.InputError, match="cannot be searched"):
        q.check(tmp_path / "beats.py", solve_for=["ttl"])
