"""The verdicts for any size of specs that are only partly compiled, or that bound their lists."""

import json

import pytest

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import Query, QueryKind
from quorate.checker.specs.files import Settings, spec_claims
from tests.cli.running import quorate
from tests.spec.compiler.agreement import module_of

pytestmark = pytest.mark.slow

HEAD = """\
from typing import Annotated
import quorate as q

class Node(q.Sort):
    sizes = (2, q.ANY)
"""

DOOR = """
class Door(q.Spec):
    busy: bool = False

    @q.action
    def flip(self):
        self.busy = not self.busy
"""

LOCK = """
class Counter:
    def touch(self):
        return None

class Lock({base}):
    inside: set[Node] = set()
    entries: dict[Node, bool] = q.each(False)
    events: list[Node | float] = []

    @q.action
    def enter(self, node: Node):
        q.require({guard} and not any(self.entries.values()))
        self.inside.add(node)
        self.entries[node] = len(Node) < {breaks_at}
        {record}

    @q.always
    def alone(self):
        return len(self.inside) <= 1
    {more}
"""

LINE = """
def has_room(items):
    return len(items) < 3

class Line(q.Spec):
    line: Annotated[list[Node], q.Length(3)] = []
    is_open: bool = True

    @q.action
    def join(self, node: Node):
        q.require(self.is_open and node not in self.line)
        {guard}
        self.line.append(node)

    @q.always
    def all_seated(self):
        return len(self.line) <= 3
"""


def lock(**parts):
    usual = {
        "base": "q.Spec",
        "guard": "not self.inside",
        "breaks_at": 99,
        "record": "",
        "more": "",
    }
    return (DOOR if "more" in parts else "") + LOCK.format(**usual | parts)


def checked(folder, text, *options, head=HEAD):
    """Return the exit code, and the last result of each claim, which is the one for any size."""
    (folder / "spec.py").write_text(head + text)
    done = quorate(
        "check", "spec.py", "--json", "--jobs", "1", "--timeout", "20", *options, cwd=folder
    )
    assert done.stdout, done.stderr
    return done.returncode, {
        result["claim"]: result for result in json.loads(done.stdout)[0]["findings"]
    }


def test_a_log_costs_no_proof_and_the_certificates_are_confirmed(tmp_path):
    text = lock(record="self.events.append(node)")
    code, results = checked(tmp_path, text, "-o", "out")
    assert (code, results["alone"]["verdict"], results["no-errors"]["verdict"]) == (
        0,
        "proved",
        "proved",
    )
    assert "any number" in results["alone"]["cluster"]
    assert (
        quorate("recheck", "out/certificates", "--against", "spec.py", cwd=tmp_path).returncode == 0
    )


@pytest.mark.parametrize(
    "parts",
    [
        {"record": "self.events = sorted(self.inside, key=str)"},
        {
            "base": "q.History, sequential=Counter",
            "record": "self.invoke(node, 'touch'); self.respond(node)",
        },
        {"more": "@q.refines(Door)\n    def door(self): return {'busy': bool(self.inside)}"},
    ],
)
def test_an_invariant_is_proved_while_omitted_code_is_only_searched(tmp_path, parts):
    code, results = checked(tmp_path, lock(**parts))
    assert (code, results["alone"]["verdict"], results["no-errors"]["verdict"]) == (
        3,
        "proved",
        "unknown",
    )
    assert results["no-errors"]["searched_sizes"]["complete_to"] >= 3


@pytest.mark.parametrize("size", [4, 11])
def test_a_bug_at_a_larger_size_is_found_and_replayed(tmp_path, size):
    text = lock(guard="node not in self.events", record="self.events.append(node)", breaks_at=size)
    code, results = checked(tmp_path, text, "--timeout", "8", "--property", "alone")
    assert (code, results["alone"]["trace"]["initial"]["size of Node"]) == (1, size)
    shown = quorate("show", results["alone"]["trace_line"], "--claims", "spec.py", cwd=tmp_path)
    assert f"node{size}" in shown.stdout


def test_an_error_in_omitted_code_is_found_at_a_larger_size(tmp_path):
    _, results = checked(tmp_path, lock(record="self.events = [node] * (4 // (4 - len(Node)))"))
    assert results["no-errors"]["verdict"] == "refuted"


def test_a_log_that_grows_forever_does_not_prevent_a_proof_at_a_fixed_size(tmp_path):
    text = lock(guard="self.inside <= {node}", breaks_at=0, record="self.events.append(node)")
    code, results = checked(tmp_path, text, "--timeout", "4", head=HEAD.replace("q.ANY", ""))
    assert (code, results["alone"]["verdict"]) == (0, "proved")


@pytest.mark.parametrize(
    "guard",
    [
        "q.require(len(self.line) < 3)",
        "q.require(has_room(self.line))",
        "count = len(self.line); q.require(3 - count > 0)",
        "if len(self.line) == 3: return",
        "used, limit = len(self.line), 3; q.require(used < limit)",
        "room = 3; room -= len(self.line); q.require(room)",
        "q.require(len(self.line) < (3 if self.is_open else 2))",
        "q.require(sum(1 for _ in self.line) < 3)",
    ],
)
def test_a_proof_names_the_length_that_a_guard_enforces(tmp_path, guard):
    _, results = checked(tmp_path, LINE.format(guard=guard))
    assert results["all-seated"]["verdict"] == "proved on condition"
    assert results["all-seated"]["bounds"] == ["the maximum length of 3 for line"]


@pytest.mark.parametrize("guard", ["pass", "q.require(len(self.line) < 3)"])
def test_a_length_that_hides_nothing_is_no_condition(tmp_path, guard):
    _, results = checked(tmp_path, LINE.format(guard=f"{guard}; self.is_open = False"))
    assert results["all-seated"]["verdict"] == "proved"


def test_too_many_orders_at_a_larger_size_do_not_affect_a_fixed_size():
    text = lock(record="self.events = [node] * len([*set(Node)][1:])")
    claims = spec_claims(module_of(HEAD + text)["Lock"], Settings())
    queries = [Query(claim, QueryKind.CLAIM) for claim in claims if claim.name == "no-errors"]
    general, fixed = (next(decide_batch([query], 10, certify=False)) for query in queries[::-1])
    assert (general.verdict, fixed.verdict) == ("unknown", "proved")
