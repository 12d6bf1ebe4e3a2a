"""Hints save searches, and never change a verdict."""

import gzip
import json
import math
import time

import pytest

from quorate.analysis.recheck import recheck
from quorate.analysis.verify import verify
from quorate.checker.claim_files import load_claims, queries_of
from quorate.checker.deciding import deciders
from quorate.checker.deciding.any_size import AnySizeProver
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.completion import complete_results
from quorate.checker.specs.explicit_batch import CHECKING
from quorate.checker.specs.python_checker import PythonChecker
from quorate.errors import EvidenceError

pytestmark = pytest.mark.slow

SAFE = """
import quorate as q

class Client(q.Sort):
    sizes = (2, q.ANY)

class Lock(q.Spec):
    free: bool = True
    holders: set[Client] = set()

    @q.action
    def take(self, client: Client) -> None:
        q.require(self.free)
        self.free = False
        self.holders.add(client)

    @q.always
    def exclusive(self, a: Client, b: Client) -> bool:
        return a == b or not (a in self.holders and b in self.holders)
"""
BROKEN = SAFE.replace("q.require(self.free)", "pass")
BOTH = pytest.mark.parametrize(
    ("source", "verdict"), [(SAFE, "proved"), (BROKEN, "refuted")], ids=["safe", "broken"]
)


@pytest.fixture
def decide(tmp_path):
    """Decide the property for two clients and for any number, with the hints of earlier calls."""

    def results(source):
        file = tmp_path / f"lock{len([*tmp_path.glob('*.py')])}.py"
        file.write_text(source)
        queries = queries_of(claim for claim in load_claims(file) if claim.name == "exclusive")
        return [
            next(decide_batch([q], 60, certify=True, hints=tmp_path / "hints")) for q in queries
        ]

    return results


def verdicts(results):
    return [result.verdict for result in results]


@BOTH
def test_a_second_run_gives_the_same_answers_without_a_search(decide, monkeypatch, source, verdict):
    first = decide(source)
    monkeypatch.delattr("quorate.checker.deciding.strategies.decide")
    if source is SAFE:
        monkeypatch.delattr(AnySizeProver, "prove")
    second = decide(source)
    assert verdicts(second) == [verdict] * 2
    assert [r.answer for r in second] == [r.answer for r in first]


def test_an_edit_turns_a_proof_into_a_counterexample_and_back(decide):
    assert verdicts(decide(SAFE)) == ["proved"] * 2
    assert verdicts(decide(BROKEN)) == ["refuted"] * 2
    assert verdicts(decide(SAFE)) == ["proved"] * 2
    assert verdicts(decide(SAFE.replace("free", "idle"))) == ["proved"] * 2


def test_an_old_counterexample_does_not_hide_a_shorter_one(decide):
    shortcut = """
    @q.action
    def share(self, a: Client, b: Client) -> None:
        self.holders = {a, b}
"""
    assert decide(BROKEN)[0].depth == 2
    assert decide(BROKEN + shortcut)[0].depth == 1


def with_false_evidence(content):
    data = json.loads(gzip.decompress(content))
    if "trace" in data:
        data["trace"]["steps"].pop()
    elif "goals" in data:
        data["goals"] = [{"formulas": [0, 99], "laws": []} for _ in data["goals"]]
    else:
        data["invariant"] = []
    return gzip.compress(json.dumps(data).encode())


@BOTH
def test_damaged_hints_are_replaced(decide, tmp_path, source, verdict):
    depths = [result.depth for result in decide(source)]
    for damage in (lambda old: old[:40], lambda _: gzip.compress(b"[1]"), with_false_evidence):
        damaged = {file: damage(file.read_bytes()) for file in (tmp_path / "hints").iterdir()}
        assert damaged
        for file, content in damaged.items():
            file.write_bytes(content)
        assert [(r.verdict, r.depth) for r in decide(source)] == [(verdict, d) for d in depths]
        assert all(file.read_bytes() != content for file, content in damaged.items())


@BOTH
def test_an_unwritable_folder_loses_no_verdict(decide, tmp_path, source, verdict):
    (tmp_path / "hints").write_text("This file is in the way.")
    assert verdicts(decide(source)) == [verdict] * 2


ENDLESS = """
import quorate as q

class Log(q.Spec):
    entries: list[bool] = []
    written: int = 0

    @q.action
    def write(self, entry: bool) -> None:
        self.entries.append(entry)
        self.written += 1

    @q.always
    def counted(self) -> bool:
        return self.written == len(self.entries)
"""


def test_a_proved_spec_is_searched_only_briefly_until_its_hint_fails(tmp_path, monkeypatch):
    budgets, search = [], PythonChecker.search

    def recorded(checker, seconds, most_calls=None, **options):
        budgets.append(most_calls or math.inf)
        search(checker, seconds, most_calls, **options)

    def run(source, name):
        budgets.clear()
        (tmp_path / name).write_text(source)
        queries = queries_of(load_claims(tmp_path / name))
        results = decide_batch(queries, 20, certify=True, hints=tmp_path / "hints")
        return verdicts(complete_results([*results]))

    monkeypatch.setattr(PythonChecker, "search", recorded)
    first = run(ENDLESS, "first.py")
    assert first[0] == "proved"
    assert max(budgets) > CHECKING
    assert run(ENDLESS, "second.py") == first
    assert max(budgets) == CHECKING
    rare_bug = ENDLESS.replace("+= 1", "+= 2 if self.written == 11 and all(self.entries) else 1")
    assert run(rare_bug, "third.py")[0] == "refuted"


def test_a_hint_that_times_out_leaves_the_search_half_the_time(monkeypatch):
    now = [0.0]
    monkeypatch.setattr(time, "process_time", lambda: now[0])
    clock = Clock(10)

    def slow():
        now[0] += clock.remaining()
        raise EvidenceError("timed out")

    assert deciders._tried(clock, slow) is None
    assert clock.remaining() == pytest.approx(5)


def test_a_bug_in_the_check_of_a_hint_is_reported(decide, monkeypatch):
    decide(SAFE)
    monkeypatch.setattr(AnySizeProver, "confirm", lambda *_: 1 / 0)
    assert "ZeroDivisionError" in decide(SAFE)[1].reason


def test_a_second_verify_writes_the_same_gallery_and_valid_certificates(tmp_path):
    variant = """
class Impatient(Lock, violates="exclusive"):
    @q.action
    def time_out(self) -> None:
        self.free = True
"""
    (tmp_path / "lock.py").write_text(SAFE + variant)
    galleries = []
    for run in (tmp_path / "first", tmp_path / "second"):
        report = verify(tmp_path, gallery=run / "g", certificates=run / "c", hints=tmp_path / "h")
        assert (report.exit_code, len(report.written.drawn)) == (0, 2)  # One is a deadlock.
        galleries.append({file.name: file.read_bytes() for file in (run / "g").iterdir()})
    assert any((tmp_path / "h").iterdir())
    assert galleries[0] == galleries[1]
    assert recheck(tmp_path / "second" / "c").exit_code == 0
