"""The default capacity, constraints and eventually-always properties, from check to export."""

import json

import pytest

import quorate as q
from tests.analysis.specs.test_export import needs_tlc, tlc
from tests.cli.running import quorate

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

SHOP = """\
from dataclasses import dataclass
import quorate as q

class Node(q.Sort):
    sizes = {sizes}

@dataclass(frozen=True)
class Debit:
    sender, receiver = "shop", "store"

class Shop(q.Network, messages=Debit, {options}):
    asked: set[Node] = set()
    stock: int = 2

    @q.action(fair="weak")
    def order(self, node: Node):
        q.require(node not in self.asked and self.stock >= 2)
        self.asked.add(node)
        self.send(Debit())

    @q.action(fair="weak")
    def take(self):
        self.receive(Debit)
        self.stock -= 1

    @q.{role}
    def ok(self):
        return {holds}
"""

COUNTER = """\
import quorate as q

class Counter(q.Spec):
    n: int = 0
    {extra}

    @q.action(fair="weak")
    def count(self):
        self.n = {after}

    @q.constraint
    def small(self):
        return self.n <= 3

    @q.end
    def never(self):
        return False

    @q.{role}
    def ok(self):
        return {holds}
"""

networks = pytest.mark.parametrize("options", ["", "ordered=True"])
compiled_or_not = pytest.mark.parametrize("extra", ["", "ratio: float = 0.5"])


@pytest.fixture
def write(tmp_path):
    def written(text, **parts):
        defaults = {"sizes": 3, "options": "", "role": "always", "extra": "", "after": "self.n + 1"}
        path = tmp_path / "spec.py"
        path.write_text(text.format(**defaults | parts))
        return path

    return written


def check(path, *options):
    return quorate("check", path, "--jobs", "1", *options)


def results(path):
    [report] = json.loads(check(path, "--json").stdout)
    return [result for result in report["findings"] if result["claim"] == "ok"]


def test_larger_sizes_are_searched_with_a_larger_capacity_if_there_is_no_proof(write):
    path = write(
        SHOP, sizes="(2, q.ANY)", options="ordered=True", holds="len(self.in_flight()) < 3"
    )
    last = check(path, "--timeout", "10", "--property", "ok").stdout.splitlines()[-1]
    assert "REFUTED in 3 steps for 3 Node with network_capacity = 3" in last


@networks
@pytest.mark.parametrize("role", ["always", "eventually_always"])
def test_a_larger_capacity_gives_a_counterexample_that_replays(write, options, role):
    path = write(SHOP, options=options, role=role, holds="self.stock >= 0")
    assert "with network_capacity = 3" in check(path).stdout.splitlines()[-1]
    shown = quorate("show", results(path)[0]["trace_line"], "--claims", path).stdout
    assert "network_capacity = 3" in shown
    assert "stock: 0 -> -1" in shown


def test_the_capacity_may_block_only_at_a_size_that_is_not_listed(write):
    path = write(SHOP, sizes="(2, q.ANY)", holds="self.stock >= 0")
    listed, general = results(path)
    assert (listed["verdict"], general["verdict"]) == ("proved", "refuted")
    assert "node3" in quorate("show", general["trace_line"], "--claims", path).stdout


@networks
def test_a_default_that_blocks_is_in_the_verdict(write, options):
    path = write(SHOP, options=options, holds="self.stock <= 2")
    bound = "the default network capacity of 2"
    assert f"if executions stay within {bound}" in check(path).stdout.splitlines()[-1]
    assert [(r["verdict"], r["bounds"]) for r in results(path)] == [
        ("proved on condition", [bound])
    ]


@pytest.mark.parametrize(
    "parts", [{"sizes": 2}, {"sizes": 2, "options": "ordered=True"}, {"options": "capacity=2"}]
)
def test_a_capacity_that_is_chosen_or_never_blocks_keeps_a_plain_proof(write, parts):
    path = write(SHOP, holds="self.stock >= 0", **parts)
    assert [result["verdict"] for result in results(path)] == ["proved"]


CASES = [
    ("always", "self.n + 1", "self.n <= 4", True),
    ("always", "self.n + 1", "self.n <= 3", False),
    ("leads_to", "min(self.n + 1, 3)", "True, self.n == 3", True),
    ("leads_to", "q.choose([self.n + 1, 0])", "True, self.n == 9", False),
    ("eventually_always", "min(self.n + 1, 3)", "self.n != 1", True),
    ("eventually_always", "(self.n + 1) % 3", "self.n != 1", False),
]
VACUOUS = [
    ("leads_to", "self.n + 1", "True, self.n == 9", True),
    ("eventually_always", "self.n + 1", "self.n > 9", True),
]
"""TLC passes these, although no fair execution stays within the constraint."""


@compiled_or_not
@pytest.mark.parametrize("case", CASES, ids=str)
def test_properties_hold_within_a_constraint(write, extra, case):
    role, after, holds, passes = case
    path = write(COUNTER, extra=extra, role=role, after=after, holds=holds)
    folder = path.parent / "out"
    last = check(path, "--output", folder, "--timeout", "4").stdout.splitlines()[-1]
    if passes:
        assert last.startswith("PASS")
        assert "within the constraint small" in last
        rechecked = quorate("recheck", folder / "certificates", "--against", path, "--jobs", "1")
        assert rechecked.returncode == 0
        assert "within the constraint small" in rechecked.stdout
    else:
        assert last.startswith("FAIL: ok of Counter: REFUTED")


@needs_tlc
@pytest.mark.parametrize("case", CASES + VACUOUS, ids=str)
def test_tlc_agrees(write, tmp_path, case):
    role, after, holds, passes = case
    output = tlc(write(COUNTER, role=role, after=after, holds=holds), tmp_path)
    assert ("No error has been found" if passes else "violated") in output


def test_graphs_and_simulations_stop_at_the_constraint(write):
    path = write(COUNTER, holds="True")
    assert "4 distinct states" in q.state_graph(path).summary()
    assert len(q.simulate(path).runs[0].run.steps) == 3


def test_a_constraint_that_excludes_every_initial_state_is_refused(write):
    path = write(COUNTER.replace("<= 3", "> 3"), holds="True")
    assert "no initial state is within the constraints" in check(path).stderr
