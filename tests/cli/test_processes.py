"""What `check` says about specs with processes."""

import pytest

from tests.cli.test_python_specs import PETERSON
from tests.cli.test_specs import lines, run

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

__all__ = ["run"]

TICKET = """\
class P(q.Sort):
    sizes = (2, q.ANY)

class Ticket(q.Spec):
    next: int = 0
    serving: int = 0

    def acquire(self):
        ticket = self.next
        self.next += 1
        yield "waiting"
        q.require(self.serving == ticket)
        return ticket

    @q.process(fair="weak")
    def run(self, me: P):
        while True:
            mine = yield from self.acquire()
            yield "inside"
            self.serving = mine + 1
            yield

    @q.always
    def mutex(self, a: P, b: P):
        return a == b or not (q.at(self.run, a, "inside") and q.at(self.run, b, "inside"))
"""

FLAGS = """\
class P(q.Sort):
    sizes = (3, q.ANY)

class Flags(q.Spec):
    flag: dict[P, bool] = q.each(False)

    @q.process
    def run(self, me: P):
        while True:
            self.flag[me] = True
            for other in P:
                if other != me:
                    yield "checking"
                    if self.flag[other]:
                        break
            else:
                yield "inside"
            self.flag[me] = False
            yield

    @q.always
    def mutex(self, a: P, b: P):
        return a == b or not (q.at(self.run, a, "inside") and q.at(self.run, b, "inside"))

    def has_passed(self, a, b):
        if q.at(self.run, a, "checking"):
            rest = q.local(self.run, a, "_rest_of_other")
            return b != q.local(self.run, a, "other") and b not in rest
        return q.at(self.run, a, "inside")

    @q.lemma
    def one_passes(self, a: P, b: P):
        return a == b or not (self.has_passed(a, b) and self.has_passed(b, a))
"""

WORKERS = """\
class Workers(q.Spec):
    jobs: list[list[int]] = [[0], [0]]
    done: dict[bool, int] = q.each(0)

    @q.process
    def run(self, me: bool):
        job = self.jobs[0]
        for key, count in self.done.items():
            assert count == self.done[key]
            self.done[me] += 1
            yield
        job[0] += 1

    @q.action
    def swap(self):
        self.jobs.reverse()

    @q.always
    def counted(self):
        return sum(map(sum, self.jobs)) == sum(q.at(self.run, p, "end") for p in (False, True))
"""


@pytest.mark.parametrize("spec", [TICKET, FLAGS], ids=["procedure", "loop"])
def test_a_lock_is_proved_for_any_size(run, spec):
    assert "mutex PROVED for any number of P" in " ".join(lines(run(spec, "--property", "mutex")))


def test_a_trace_shows_labels_and_variables_but_no_internals(run):
    text = run(
        TICKET.replace("self.serving == ticket", "self.serving <= ticket"), "--property", "mutex"
    ).stdout
    assert "local acquire.ticket = 1" in text
    assert "run(p1) is at 'inside' and run(p2) is at 'inside'" in text
    assert not any(internal in text for internal in (".pc", ".locals", "line "))


def test_an_unreached_label_gives_a_warning(run):
    stuck = PETERSON.replace("not self.wants[1 - me] or self.turn == me", "not self.wants[me]")
    text = run(stuck).stdout
    assert "Warning: the process run can never reach the label 'inside'." in text
    assert "label 'trying'" not in text


@pytest.mark.parametrize(("new", "reason"), [('"inside"', "arguments"), ('1, "insde"', "insde")])
def test_a_wrong_call_of_at_is_refused(run, new, reason):
    result = run(PETERSON.replace('1, "inside"', new))
    assert result.returncode == 2
    assert reason in result.stderr


def test_the_search_follows_objects_that_variables_refer_to(run):
    assert lines(run(WORKERS))[-1] == "PASS: 2 properties: 2 proved."


def test_an_object_that_only_processes_share_is_reported(run):
    result = run(WORKERS.replace("jobs.reverse()", "jobs[0] = self.jobs[0][:]"))
    assert result.returncode == 3
    assert "store a copy" in result.stdout


@pytest.mark.parametrize(
    ("items", "body", "expected"),
    [
        ("self.names", "self.last = name", "FAIL: ends-with-b"),
        ("sorted(self.names)", "self.last = name", "PASS"),
        ("self.names", "self.names.discard(name)", "FAIL: no-errors"),
        ("set(self.names)", "self.names.discard(name)", "PASS"),
        ("self.names", "self.names = self.names - {name}", "PASS"),
        ("self.names", "q.require(name == 'a'); self.last = name", "UNKNOWN"),
    ],
)
def test_a_loop_over_a_set(run, items, body, expected):
    spec = f"""\
class Visits(q.Spec):
    names: set[str] = {{"a", "b"}}
    last: str = "b"

    @q.process
    def run(self):
        for name in {items}:
            {body}
            yield

    @q.always
    def ends_with_b(self):
        return self.last == "b" or not q.at(self.run, "end")
"""
    assert lines(run(spec))[-1].startswith(expected)
