"""Which engine decides each property of a compiled spec, and what the report says about it."""

import pytest

import quorate
from quorate.checker.claim_files import load_claims
from quorate.checker.deciding.clock import Clock
from quorate.checker.query import Query, QueryKind
from quorate.checker.results import Result
from quorate.checker.specs.explicit_batch import ExplicitBatch
from quorate.checker.specs.translations import TranslationCheck
from quorate.report.findings import Report
from quorate.report.text import specs
from quorate.system import Unknown
from tests.cli import running

pytestmark = pytest.mark.slow

HEAD = """
from typing import Annotated
import quorate as q

class Node(q.Sort):
    sizes = (2, q.ANY)

class S(q.Spec):"""

FLAGS = """
    seen: dict[Node, set[bool]] = q.each(set())
    done: set[Node] = set()

    @q.action(fair="weak", each={each})
    def see(self, node: Node, flag: bool):
        self.seen[node] = {{flag}}
        if flag:
            self.done.add(node)

    @q.action(fair="weak")
    def forget(self, node: Node):
        q.require(self.seen[node])
        self.seen[node] = set()

    @q.always
    def safe(self, node: Node):
        return True not in self.seen[node] or node in self.done

    @q.{kind}
    def live(self, node: Node):
        return {live}
"""

COUNTER = """
    n: int = 0

    @q.action
    def up(self):
        q.require({guard})
        self.n += 1

    @q.always
    def safe(self):
        return self.n >= 0
"""


@pytest.fixture
def check(tmp_path):
    def checked(body, seconds=20, **options):
        (tmp_path / "s.py").write_text(HEAD + body, encoding="utf-8")
        limits = quorate.Limits(seconds, 1)
        return quorate.check(tmp_path / "s.py", limits=limits, **options).results

    return checked


def answers(results):
    return {sizes[0].claim.name: specs.answer(sizes) for sizes in specs.properties(results)}


@pytest.mark.parametrize(
    ("each", "kind", "live", "verdict"),
    [
        (True, "leads_to", "True, node in self.done", "PROVED"),
        (False, "leads_to", "True, node in self.done", "REFUTED"),
        (True, "leads_to", "True, not q.enabled(self.forget, node)", "PROVED"),
        (True, "leads_to", "True, not q.enabled(self.see, node)", "REFUTED"),
        (True, "eventually_always", "node in self.done", "PROVED"),
        (True, "eventually_always", "q.enabled(self.forget, node)", "REFUTED"),
        (False, "sometimes", "q.enabled(self.forget, node)", "REACHED"),
    ],
)
def test_liveness_options_keep_the_safety_proof(check, each, kind, live, verdict):
    found = answers(check(FLAGS.format(each=each, kind=kind, live=live)))
    assert found["safe"] == "PROVED for any number of Node"
    assert found["live"].startswith(verdict)


def test_an_error_in_an_uncompiled_property_is_found(check):
    live = "True, 1 / (2 - len(self.done)) > 0.1"
    found = answers(check(FLAGS.format(each=True, kind="leads_to", live=live)))
    assert found["no-errors"] == "REFUTED in 2 steps for 2 Node"
    assert found["safe"] == "PROVED for any number of Node"


@pytest.mark.parametrize(
    ("guard", "warning"),
    [
        ("self.n < 10", "Warning: deadlock"),
        ("self.n < 10_000_000", "Warning: the search for a deadlock was cut short"),
        ("True", None),
    ],
)
def test_a_deadlock_is_found_or_ruled_out_or_reported_as_open(check, guard, warning):
    results = check(COUNTER.format(guard=guard))
    warnings = [remark for remark in specs.remarks(results) if "deadlock" in remark]
    assert [remark.startswith(warning) for remark in warnings] == ([True] if warning else [])
    assert (
        "(1 warning)" in specs.completed(Report("", "", None, 0, results=results)).tally
    ) == bool(warning)


@pytest.mark.parametrize("goal", ["self.n == 2", "not q.enabled(self)"])
def test_no_counterexample_is_shorter_than_an_empty_one(check, goal):
    live = f"\n    @q.leads_to\n    def live(self):\n        return True, {goal}\n"
    results = check(COUNTER.format(guard="self.n < 2") + live)
    assert answers(results)["live"].startswith("REFUTED in 0 steps")
    assert not any("shorter" in remark for remark in specs.remarks(results))


@pytest.mark.parametrize("size", [8, 20])
@pytest.mark.sampled
def test_a_failure_at_a_large_size_is_found_and_replayed(check, tmp_path, size):
    results = check(
        f"""
    inside: set[Node] = set()

    @q.action
    def enter(self, node: Node):
        q.require(node not in self.inside)
        self.inside.add(node)

    @q.always
    def few(self):
        return len(self.inside) < {size}
"""
    )
    assert answers(results)["few"] == f"REFUTED in {size} steps for {size} Node; PROVED for 2 Node"
    [line] = [result.trace_line() for result in results if result.as_expected is False]
    shown = running.quorate("show", line, "--claims", "s.py", cwd=tmp_path)
    assert "few() is false" in shown.stdout


@pytest.mark.parametrize(
    ("free", "verdict"),
    [
        ("set(Node) - set().union(*self.holds.values())", "PROVED for any number"),
        ("set(Node).difference(*(self.holds[n] for n in Node))", "PROVED for any number"),
        ("set(Node).difference(*[self.holds[n] for n in Node if n == node])", "REFUTED in 2"),
        ("set(Node).difference(*(self.holds[node], self.holds[item]))", "REFUTED in 2"),
    ],
)
def test_a_union_of_many_sets_is_compiled(check, free, verdict):
    results = check(
        f"""
    holds: dict[Node, set[Node]] = q.each(set())

    @q.action
    def take(self, node: Node, item: Node):
        q.require(item in {free})
        self.holds[node].add(item)

    @q.always
    def exclusive(self, a: Node, b: Node):
        return a == b or self.holds[a].isdisjoint(self.holds[b])
"""
    )
    assert specs.scenario_of(results[0]).not_compiled is None
    assert answers(results)["exclusive"].startswith(verdict)


@pytest.mark.parametrize(
    ("guard", "size", "engine"), [("self.n < 3", 2, "python"), ("True", 5, "induction")]
)
def test_other_engines_follow_one_short_symbolic_turn(tmp_path, guard, size, engine):
    source = HEAD.replace("(2,", f"({size},") + COUNTER.format(guard=guard)
    (tmp_path / "s.py").write_text(source.replace("up(self", "up(self, by: Node"), encoding="utf-8")
    query, turns = Query(next(load_claims(tmp_path / "s.py")), QueryKind.CLAIM), []

    def symbolic(seconds):
        turns.append(seconds)
        return Result(query, Unknown("timed out", "ic3"), seconds, {})

    batch = ExplicitBatch.of(
        query.model(), [query], Clock(60), TranslationCheck(lambda: None), certify=False
    )
    result = batch.decide(query, symbolic)
    assert (result.verdict, result.answer.engine) == ("proved", engine)
    assert sum(turns) < 1


@pytest.mark.parametrize("goal", ["node in self.done", "not q.enabled(self.forget, node)"])
def test_search_certificates_stay_valid_once_a_spec_compiles(check, tmp_path, goal):
    body = FLAGS.format(each=True, kind="leads_to", live=f"True, {goal}")
    plain = body.replace("if flag:", "if (lambda: flag)():")
    results = check(plain, output=tmp_path / "out", sizes={"Node": 2})
    assert {result.answer.engine for result in results} == {"python"}
    (tmp_path / "s.py").write_text(HEAD.replace(" q.ANY", "") + body, encoding="utf-8")
    finished = running.quorate("recheck", "out", "--against", "s.py", "--complete", cwd=tmp_path)
    assert (finished.returncode, finished.stdout.count("CONFIRMED")) == (0, 3)


def test_the_review_page_shows_the_failing_step(tmp_path):
    body = COUNTER.format(guard="True").replace("self.n >= 0", "self.n < 10_000_000_000")
    (tmp_path / "s.py").write_text(HEAD + body, encoding="utf-8")
    finished = running.quorate("review", "s.py", "--timeout", "1", "-o", "out", cwd=tmp_path)
    page = next(tmp_path.glob("out/*.html")).read_text(encoding="utf-8")
    assert finished.returncode == 3
    assert "safe: a counterexample to induction, possibly unreachable" in page
    assert "n = 9999999999" in page
