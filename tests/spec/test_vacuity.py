"""A bound that cuts off the fair executions must not make liveness pass."""

import pytest

import quorate as q
from quorate.analysis.matching import Claims
from quorate.checker.parallel.run import InProcessLimits
from quorate.checker.query import Query, QueryKind
from quorate.checker.specs.vacuity import why_vacuous
from tests.cli.running import quorate
from tests.spec.test_bounds import SHOP, check

pytestmark = pytest.mark.slow

SENDER = """\
from typing import Annotated
import quorate as q

class Sender(q.Spec):
    urgent: bool
    queued: bool = False
    delivered: bool = False
    attempts: Annotated[int, q.Range(0, 4)] = 0
    {extra}

    @q.action
    def enqueue(self):
        self.queued = True

    @q.action(fair="weak")
    def retry(self):
        q.require({retries})
        self.attempts += 1
        self.delivered = self.delivered or {arrives}

    @q.constraint
    def few(self):
        return self.attempts <= 3

    @q.{role}
    def ok(self{parameter}):
        return {holds}
"""
HEALTHY = {
    "extra": "",
    "retries": "self.queued and not self.delivered",
    "arrives": "q.choose([False, True])",
    "role": "leads_to",
    "parameter": "",
    "holds": "self.queued, self.delivered",
}
STABLE = {"role": "eventually_always", "holds": "self.delivered or not self.queued"}
EACH = {"parameter": ", u: bool", "holds": "self.queued and self.urgent == u, self.delivered"}
HUGE = """n: Annotated[int, q.Range(0, 10**8)] = 0
    @q.fault
    def count(self):
        self.n = min(self.n + 1, 10**8)"""
RESCUE = """@q.{}
    def rescue(self):
        self.delivered = True"""
LATE = """n: int = 0
    @q.fault
    def count(self):
        q.require(not self.queued)
        self.n = min(self.n + 1, 400)"""
PROCESS = """\
import quorate as q

class Client(q.Spec):
    reachable: bool
    tries: int = 0
    done: bool = False

    @q.process(fair="weak")
    def client(self):
        while not self.done:
            self.tries += 1
            yield
            self.done = {works} and q.choose([False, True])
            yield

    @q.fault
    def heal(self):
        self.reachable = True

    @q.constraint
    def few(self):
        return self.tries <= 3

    @q.leads_to
    def ok(self):
        return True, self.done
"""
NETWORK = """\
from dataclasses import dataclass
import quorate as q

class Node(q.Sort):
    sizes = 3

@dataclass(frozen=True)
class Ping:
    receiver: Node
    sender = "leader"

class Pings(q.Network, messages=Ping, capacity=1):
    reachable: bool
    tries: dict[Node, int] = q.each(0)
    done: set[Node] = set()

    @q.action(fair="strong")
    def ping(self, node: Node):
        q.require(node not in self.done)
        self.tries[node] += 1
        self.send(Ping(node))

    @q.action(fair="weak")
    def answer(self):
        ping = self.receive(Ping)
        if {works} and q.choose([False, True]):
            self.done.add(ping.receiver)

    @q.constraint
    def few(self, node: Node):
        return self.tries[node] <= 2

    @q.leads_to
    def ok(self):
        return True, all(node in self.done for node in Node)
"""

compiled_or_not = pytest.mark.parametrize("extra", ["", "ratio: float = 0.5"])


def write(folder, **parts):
    path = folder / "spec.py"
    path.write_text(SENDER.format(**HEALTHY | parts))
    return path


def result_of(path):
    results = q.check(path, claims=["ok"], limits=InProcessLimits()).results
    return next(result for result in results if result.claim.name == "ok")


@compiled_or_not
@pytest.mark.parametrize(
    ("parts", "reason"),
    [
        ({"retries": "True"}, "no fair execution stays within the constraint few, so"),
        ({"holds": "self.attempts == 4, False"}, "holds only outside"),
        ({"arrives": "False"}, "once ok waits"),
        ({"arrives": "False", **STABLE}, "once ok waits"),
        ({"arrives": "self.urgent", **EACH}, "False) waits"),
        ({"arrives": "self.urgent"}, "in a state (urgent = False, queued = True"),
    ],
)
def test_a_vacuous_proof_is_unknown(tmp_path, extra, parts, reason):
    result = result_of(write(tmp_path, extra=extra, **parts))
    assert result.verdict == "unknown"
    assert reason in result.reason


@compiled_or_not
@pytest.mark.parametrize(
    "parts",
    [
        {},
        STABLE,
        EACH,
        {**EACH, "holds": "self.queued and u, self.delivered"},
        {"arrives": "self.urgent or self.attempts > 50"},
    ],
)
def test_fair_executions_that_reach_the_goal_pass(tmp_path, extra, parts):
    assert result_of(write(tmp_path, extra=extra, **parts)).verdict == "proved on condition"


FLAPPING = {
    "role": "eventually_always",
    "arrives": "self.urgent and self.attempts > 1",
    "holds": "self.delivered or self.attempts % 2 == 0",
}
TWINS = {
    "late": (
        {"extra": LATE, "arrives": "self.n < 400 and q.choose([False, True])"},
        {"extra": LATE},
    ),
    "error beyond": (
        {"arrives": "self.urgent or 1 // (6 - self.attempts) > 1"},
        {"arrives": "self.urgent or 1 // (6 - self.attempts) > 0"},
    ),
    "fault": (
        {"arrives": "self.urgent", "extra": RESCUE.format("fault")},
        {"arrives": "self.urgent", "extra": RESCUE.format("action(fair='weak')")},
    ),
    "unfair": (
        {"arrives": "self.urgent", "extra": RESCUE.format("action"), **STABLE},
        {"arrives": "self.urgent", "extra": RESCUE.format("action(fair='strong')"), **STABLE},
    ),
    "flapping": (FLAPPING, {**FLAPPING, "arrives": "self.attempts > (1 if self.urgent else 8)"}),
}


@pytest.mark.parametrize("name", TWINS)
def test_the_fair_actions_must_reach_the_goal_from_every_waiting_state(tmp_path, name):
    broken, healthy = TWINS[name]
    result = result_of(write(tmp_path, **broken))
    assert result.verdict == "unknown"
    assert "waits for its goal in a state" in result.reason
    assert result_of(write(tmp_path, **healthy)).verdict == "proved on condition"


@pytest.mark.parametrize("text", [PROCESS, NETWORK], ids=["process", "network"])
@pytest.mark.parametrize(
    ("works", "verdict"), [("self.reachable", "unknown"), ("True", "proved on condition")]
)
def test_endless_retries_to_an_unreachable_peer_do_not_pass(tmp_path, text, works, verdict):
    path = tmp_path / "spec.py"
    path.write_text(text.format(works=works))
    assert result_of(path).verdict == verdict


def test_an_incomplete_search_is_no_pass(tmp_path):
    claims = Claims.of([write(tmp_path, extra=HUGE)]).usual
    query = Query(next(claim for claim in claims if claim.name == "ok"), QueryKind.CLAIM)
    assert "raise --timeout" in why_vacuous(query, 1)
    assert "raise --timeout" in why_vacuous(query, 0)


@compiled_or_not
def test_a_vacuous_proof_has_no_valid_certificate(tmp_path, monkeypatch, extra):
    path = write(tmp_path, extra=extra, arrives="False")
    assert check(path, "--output", tmp_path / "new").returncode == 3
    assert not [*(tmp_path / "new").rglob("ok*.json")]
    # Earlier releases wrote such certificates. The file takes the patch to every worker.
    monkeypatch.setattr("quorate.checker.specs.bounds.why_vacuous", lambda *_: "")
    patch = "import quorate.checker.specs.bounds as b\nb.why_vacuous = lambda *_: ''\n"
    path.write_text(path.read_text() + patch)
    assert check(path, "--output", tmp_path / "old").returncode == 0
    rechecked = quorate("recheck", tmp_path / "old/certificates", "--against", path, "--jobs", "1")
    assert rechecked.returncode == 3
    assert "no fair execution" in rechecked.stdout


@pytest.mark.parametrize("options", ["", "capacity=1", "ordered=True", "repeats=True"])
def test_a_full_network_does_not_excuse_a_missing_goal(tmp_path, options):
    text = SHOP.format(sizes=3, options=options, role="leads_to", holds="True, self.stock == 0")
    path = tmp_path / "spec.py"
    path.write_text(text.replace("self.receive(Debit)", "q.require(self.stock > 2)"))
    assert result_of(path).verdict == "refuted"


@pytest.mark.parametrize("parameter", ["", ", u: bool"])
def test_a_parameter_of_an_end_gets_a_warning(tmp_path, parameter):
    holds = "self.urgent == u" if parameter else "self.delivered"
    run = check(write(tmp_path, role="end", parameter=parameter, holds=holds))
    assert run.returncode == 0
    assert ("for some u, not for all" in run.stdout) == bool(parameter)
    assert ("(1 warning)" in run.stdout) == bool(parameter)
