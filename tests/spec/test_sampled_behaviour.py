"""Nothing passes silently if iteration orders were left out, or copies of a message dropped."""

import pytest

from tests.cli.running import quorate

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

SPEC = """\
from dataclasses import dataclass
import quorate as q

@dataclass(frozen=True)
class Note:
    is_first: bool

class Store(q.Network, messages=Note, repeats=True):
    log: list[str] = []
    bad: bool = False

    @q.init
    def start(self):
        self.send(Note(True))
        self.send(Note(False))

    @q.action(fair="weak")
    def step(self):
        {step}

    @q.{role}
    def ok(self):
        return not self.bad
"""


def check(tmp_path, step, role="always"):
    (tmp_path / "store.py").write_text(SPEC.format(step=step, role=role), encoding="utf-8")
    return quorate("check", "store.py", "--jobs", 1, "-o", "out", cwd=tmp_path)


@pytest.mark.parametrize(("letters", "code"), [("abc", 0), ("abcdefgh", 3)])
def test_too_many_orders_are_unknown(tmp_path, letters, code):
    run = check(tmp_path, f"self.bad = ''.join(set({letters!r})) == 'badcfehg'")
    assert run.returncode == code
    assert ("store.py:19" in run.stdout) is (code == 3)


@pytest.mark.parametrize(
    ("step", "code"),
    [
        ("self.bad = ('%s' % {'a', 'b'})[2] == 'b'", 3),
        ("self.bad = not next(iter(self.network)).is_first", 3),
        ("self.bad = not [*self.network.keys()][0].is_first", 3),
        ("self.bad = len([self.receive(Note(True)) for _ in range(3)]) == 3", 1),
        ("self.receive(Note(True)); self.bad = self.receive(Note(True)) in self.in_flight()", 1),
    ],
)
def test_hidden_behaviour_does_not_pass(tmp_path, step, code):
    assert check(tmp_path, step).returncode == code


@pytest.mark.parametrize(("role", "is_bounded"), [("always", False), ("eventually_always", True)])
def test_dropped_copies_limit_only_liveness_if_a_step_receives_once(tmp_path, role, is_bounded):
    run = check(tmp_path, "self.receive(Note)", role)
    assert run.returncode == 0
    assert ("default network capacity" in run.stdout.splitlines()[-1]) is is_bounded


KEYS = """\
from typing import Annotated
import quorate as q

class Keys(q.Spec):
    table: dict[int, int] = {{}}
    seen: set[int] = set()

    @q.action
    def put(self, key: Annotated[int, q.Range(0, {last})]):
        self.table[key] = key
        self.seen.add(key)

    @q.always
    def ok(self):
        return {holds}
"""


@pytest.mark.parametrize(
    ("last", "holds", "code"),
    [
        (2, "list(self.table.values()) != [0, 2, 1]", 1),
        (3, "list(self.table) != [1, 3, 0, 2]", 1),
        (3, "not [k for k in self.seen if k == 0] or len([*self.seen.__iter__()]) < 3", 1),
        (3, "[k for k in self.table] != [1, 3, 0, 2]", 1),
        (3, "sorted(self.table, key=lambda k: 0) != [1, 3, 0, 2]", 1),
        (4, "list(self.table) != [9]", 0),
        (4, "list(self.table) != [1, 3, 0, 4, 2]", 1),
        (2, "str(self.table) != '{1: 1, 0: 0, 2: 2}'", 1),
        (4, "sum(self.table.values()) <= 10", 0),
    ],
)
def test_no_key_or_insertion_order_is_skipped_silently(tmp_path, last, holds, code):
    (tmp_path / "keys.py").write_text(KEYS.format(last=last, holds=holds), encoding="utf-8")
    run = quorate("check", "keys.py", "--jobs", 1, cwd=tmp_path)
    assert run.returncode == code
