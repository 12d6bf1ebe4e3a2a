"""`q.History`: linearizability against brute force, and its counterexamples."""

import random
from collections import Counter
from itertools import combinations, permutations
from math import inf

import pytest

import quorate as q
from quorate.spec.history_summaries import Summaries
from quorate.spec.instance import SpecInstance
from tests.cli.running import quorate
from tests.spec_examples import FOLDER


class Queue:
    items: list[int] = []

    def put(self, item):
        self.items.append(item)

    def take(self):
        q.require(self.items)
        return self.items.pop(0)

    def size(self):
        return len(self.items)


class Recorder(q.History, sequential=Queue):
    pass


def generated(rng):
    """Return a recorded history, and an independent list of its operations."""
    recorder, operations, pending = Recorder(), [], {}
    for time in range(rng.randint(2, 9)):
        client = rng.randrange(3)
        if client not in pending:
            method, value = rng.choice(["put", "put", "take", "size"]), rng.randrange(2)
            pending[client] = {"method": method, "value": value, "start": time, "end": inf}
            operations.append(pending[client])
            recorder.invoke(client, method, *([value] if method == "put" else []))
        elif rng.random() < 0.15:
            del pending[client]
            recorder.abandon(client)
        else:
            operation = pending.pop(client)
            operation["end"] = time
            recorder.respond(client, None if operation["method"] == "put" else operation["value"])
    return recorder, operations


def is_sequential(order):
    items = []
    for operation in order:
        if operation["method"] == "put":
            items.append(operation["value"])
        elif operation["method"] == "take" and not items:
            return False
        else:
            result = items.pop(0) if operation["method"] == "take" else len(items)
            if operation["end"] < inf and result != operation["value"]:
                return False
    return all(a["start"] < b["end"] for a, b in combinations(order, 2))


@pytest.mark.slow
def test_the_checker_agrees_with_brute_force():
    rng, verdicts = random.Random(1), Counter()
    summaries, by_summary = Summaries.of(SpecInstance(Recorder)), {}
    for _ in range(2000):
        recorder, operations = generated(rng)
        expected = any(
            is_sequential(order) and all(o in order for o in operations if o["end"] < inf)
            for length in range(len(operations) + 1)
            for order in permutations(operations, length)
        )
        assert recorder.linearizable() == expected, recorder.history
        verdicts[expected] += 1
        summary = summaries.summarised(vars(recorder))["history"]
        assert by_summary.setdefault(summary, expected) == expected
    assert len(by_summary) < 1000
    assert min(verdicts[True], verdicts[False]) > 400


@pytest.mark.parametrize(
    ("call", "message"),
    [
        (lambda own: own.invoke("a", "size"), "a already has a pending call"),
        (lambda own: own.respond("b"), "b has no pending call"),
        (lambda own: own.invoke("b", "push"), "use 'put' or 'size' or 'take'"),
        (lambda own: own.invoke("b", "put"), "cannot call Queue.put: missing"),
        (lambda _: type("Spec", (q.History,), {}), "sequential=Register"),
        (lambda _: type("Spec", (Recorder,), {"history": ()}), "reserved by q.History"),
    ],
)
def test_misuse_is_refused(call, message):
    recorder = Recorder()
    recorder.invoke("a", "take")
    with pytest.raises((TypeError, ValueError), match=message):
        call(recorder)


def test_a_history_is_vacuous_until_a_result_is_compared():
    recorder = Recorder()
    recorder.invoke("a", "put", 1)
    recorder.respond("a")
    recorder.invoke("a", "take")
    assert not recorder.some_call_returns()
    recorder.respond("a", 1)
    assert recorder.some_call_returns()


@pytest.mark.slow
def test_abd_needs_its_write_back(golden):
    results = q.check(FOLDER / "abd.py").results
    healthy, result = (own for own in results if own.title == "linearizable")
    assert (healthy.verdict, result.verdict) == ("proved", "refuted")
    assert result.place.source.endswith("abd.py")
    assert "is the wrong result" in result.run.picture()
    golden(result.run.text)


def test_a_misuse_of_the_history_is_reported_at_the_line_of_the_spec(tmp_path):
    spec = tmp_path / "spec.py"
    spec.write_text(
        "import quorate as q\n"
        "class Register:\n"
        "    def get(self): return 0\n"
        "class Store(q.History, sequential=Register):\n"
        "    @q.action\n"
        "    def read(self):\n"
        "        self.respond('client', 0)\n"
    )
    output = quorate("check", spec, "--jobs", 1).stdout
    assert "spec.py:7: self.respond('client', 0)" in output
    assert "can never happen" not in output
