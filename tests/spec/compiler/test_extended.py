"""The extended compilation agrees with CPython, or refuses the code."""

from random import Random

import pytest

from quorate.errors import InputError
from quorate.spec.instance import SpecInstance
from tests.spec.compiler.agreement import ExtendedAgreement, module_of
from tests.spec.compiler.specs import EXTENDED_HEAD, instance_of, random_state, text_of
from tests.sweeping import TIMES

pytestmark = pytest.mark.slow

LISTS = [
    "self.total = self.xs[self.x - 1]",
    "self.xs[self.x - 1] += 1",
    "self.xs[0], self.xs[-1] = self.xs[-1], self.xs[0]",
    "self.ys = self.xs[self.x - 1 : self.y]",
    "self.xs[self.x : self.y] = self.ys",
    "del self.xs[self.x :]\ndel self.xs[0]",
    "self.xs.insert(self.x * 2, 5)",
    "self.total = self.xs.pop(self.x) - self.xs.pop()",
    "self.xs.remove(self.x)",
    "self.total = self.xs.index(self.x) + self.xs.count(1)",
    "own = self.xs\nown += own",
    "old = self.xs\nself.xs = [3]\nself.ys = old + self.xs",
    "self.xs = [0, *self.xs[::-1], *self.other]",
    "self.items = self.xs + [1]",
    "self.items = self.items[::-1]\nself.row = self.row[::-1] + (1, 2)[::-1]",
    "self.xs = [self.y] * self.total",
    "self.xs = [i * e for i, e in enumerate(reversed(self.xs), 1)]",
    "self.xs = [a - b for a, b in zip(self.xs, self.ys)]",
    "self.xs = [*range(self.total, -1, -1), *range(self.x, self.total)]",
    "self.total = max(self.xs) - min(self.ys, default=5) + sum(self.xs)",
    "self.total = q.choose(self.xs)",
    "self.total, *self.ys, self.x = self.xs",
    "self.x, self.y = self.xs",
    "self.waiting.appendleft(n)\nself.owner = self.waiting.pop()",
    "self.waiting.append(self.waiting.popleft())",
    "self.mail.append(self.mail.pop(0).reply())",
    "self.holes.append(self.holes[0] + 1)",
    "self.points.append(self.points[-1]._replace(x=3))",
    "self.row += (1,)\nself.row = self.row[1:] if yes else ()",
    "self.rows.append(tuple(self.xs))\nself.row = self.rows.pop(0)",
    "self.lists[n] = self.lists[m][:1]\nself.lists[m].append(1)",
    "self.batches.setdefault(self.x, []).append(1)",
    "self.xs = list(self.batches.pop(self.x, []))",
    "self.backup = self.backup[1:] if self.backup else self.xs.copy()",
    "self.total = len(self.backup)",
]
FILTERS = [
    "self.ys = [e for e in self.xs[1:] if e > 0] if self.xs else []",
    "self.ys = [i for i in range(self.x) if i != 1] if self.x > 0 else []",
    "self.ys = self.xs and [e for e in self.xs[1:] if e] or []",
    "k = []\nif self.xs:\n    self.xs.pop(0)\n    k = [e for e in self.xs if e]\nself.ys = k",
    "self.lists = {v: [e for e in self.lists[v] if e > 1] for v in Node}",
    "self.xs = [e for e in self.xs if e != self.x]",
    "self.xs[:] = [2 // e for e in self.xs if e < 2]",
    "self.xs = [e for e in self.xs if e] + [0]",
    "self.xs = [*[e for e in self.xs if e]][:1]",
    "self.waiting = deque(v for v in self.waiting if v != n)",
    "self.row = tuple(i for i in range(-1, self.total) if i)",
    "kept = [e for e in self.xs if e]\nself.total = len(kept)\nself.ys = kept",
    "self.total = [e for e in self.xs if e > 0][-1]",
    "self.x, self.y = [e for e in self.xs if e]",
    "for v in self.a:\n    self.lists[v] = [e for e in self.lists[v] if e > 1]",
    "for e in [e for e in self.xs if e]:\n    self.total = e\n    break",
    "kept = [v for v in self.a]\nsame = kept\nsame.append(n)\nself.total = kept.count(n)",
    "kept = [e for e in self.xs if e]\nif yes:\n    kept += [5]\nself.total = sum(kept)",
]
LOOPS = [
    "self.xs = k = list(self.ys)\nfor e in list(k):\n    self.xs.append(e)",
    "for e in self.xs:\n    self.ys.append(e + 1)\n    self.total += e",
    "for e in self.xs:\n    if e:\n        self.ys.append(e)",
    "for e in self.xs:\n    self.batches[self.x].append(e)",
    "new = []\nfor e in self.xs:\n    if e:\n        new.append(e)\nself.xs = new",
    "for e in self.lists[m][1:]:\n    self.lists[n].append(e)",
    "for v in self.a:\n    for e in self.xs:\n        self.lists[v].append(e)",
    "new = [0]\nfor e in self.xs:\n    new.append(-e)\nself.xs = new",
    "new = []\nfor v in Node:\n    for e in self.lists[v]:\n        new.append(e)\n"
    "self.total = sum(new)",
    "for i in range(self.x, len(self.xs)):\n    self.ys.append(self.xs[i])",
    "for v in self.waiting:\n    self.count[v] += 1",
    "for i, v in enumerate(self.waiting):\n    self.slots[i] = v",
    "for i, e in enumerate(self.xs):\n    if e > 0:\n        del self.xs[i]\n        break\n"
    "else:\n    self.flag = True",
    "for e in reversed(self.xs):\n    if e > 0:\n        break\nelse:\n    return\nself.total = e",
    "for e in self.xs:\n    if e > 0:\n        return\n    assert e > 0",
    "for e in self.xs:\n    q.require(e > 0 or e == -1)\n    assert e == 2",
    "for e in self.xs:\n    q.require(e)\n    if 2 // (e + 1):\n        self.x = e\n        break",
    "for a in self.xs:\n    for b in self.ys:\n        if a < b:\n            self.total = a + b\n"
    "            return",
    "for v in Node:\n    for e in self.lists[v]:\n        if e:\n            self.count[v] = e\n"
    "            break",
    "for a, b in itertools.combinations(self.xs, 2):\n    self.total += a - b",
]
SETS_OF_INTS = [
    "self.ids = {e + 1 for e in self.ids} - set(self.xs)",
    "self.ids.remove(self.total)",
    "self.total = len(self.ids | {1}) + sum(self.ids) + max(self.ids)",
    "self.tagged.add((n, self.maybe))\nself.total = len(self.tagged)",
    "self.slots[len(self.slots)] = self.slots.pop(self.x)",
    "(self.total,) = self.ids",
    "a, b = self.ids\nself.total = a + b",
    "a, b = sorted(self.ids, reverse=True)\nself.total = a - b",
]
RECORDS = [
    "self.cell.val += self.cell.bump(2)",
    "own = self.cells[n]\nself.cells[m].bump()\nown.past += [own.val]",
    "old = self.cell\nself.cell = Cell(peers={n})\nself.total = old.val + len(old.peers)",
    "old = self.cell.past\nself.cell.past = []\nself.xs = list(old)",
    "new = Cell()\nsame = new\nsame.peers.add(n)\nself.cell = new",
    "bump = Cell().bump\nbump()\nself.total = bump()",
    "for own in self.cells.values():\n    own.past.append(own.bump())",
    "for v in self.a:\n    self.cells[v].val = len(self.cells[n].peers)",
    "for v in self.a:\n    self.cell.val += 1\n    self.cell.peers.add(v)",
    "for e in self.cell.past:\n    self.cell.val -= e",
    "(self.cell if yes else self.cells[n]).val = 5",
    "self.job.cost += 1",
    "self.job = replace(self.job, done=True) if self.job else Job()",
    "match self.job:\n    case Job(False, cost) as own:\n        own.done = cost > 0",
    "self.jobs.setdefault(self.x, Job()).done = True",
    "self.flag = self.jobs.pop(self.x).done",
    "self.flag = any(a == b for a, b in itertools.combinations(self.cells.values(), 2))",
    "q.choose(self.jobs.values()).cost = 2",
    "self.desk.next = replace(self.desk.job)\nself.desk.job.done ^= True",
]
PROPERTIES = [
    "self.xs[:1] == self.ys[-1:]",
    "self.xs <= self.ys",
    "self.row < (1, 0) or self.row == self.xs",
    "self.row in self.rows",
    "sorted(self.xs) == self.xs",
    "self.points != sorted(self.points)",
    "len(set(self.mail)) == len(self.mail)",
    "len(set(self.xs)) == 2",
    "all(self.xs[i] == self.ys[i] for i in range(len(self.xs)))",
    "any(1 // max(e, 0) >= 0 for e in self.xs)",
    "any(1 // max(e, 0) >= 0 for e in (self.xs if yes else self.row))",
    "any(a // b for a in self.xs for b in self.ys)",
    "all(a < b for a, b in itertools.pairwise(self.xs))",
    "all(a < b for a, b in itertools.combinations(sorted(self.ids), 2))",
    "all(a.val != b.val for a, b in itertools.combinations(self.cells.values(), 2))",
    "any(a in self.peers[b] for a, b in itertools.combinations(Node, 2))",
    "self.has_peer(self.waiting, n)",
    "self.job == self.desk.next or self.job in self.jobs.values()",
]


def agreement_for(*parts, exact=True):
    return ExtendedAgreement(instance_of(text_of(*parts, head=EXTENDED_HEAD)), exact)


def check_random_states(agreement):
    start = next(agreement.interpreter.initial_states())
    assert agreement.holds(agreement.compiled.system.initial, agreement.compiled.encode(start))
    random = Random(0)
    for _ in range(10 * TIMES):
        agreement.check(random_state(agreement, random))


@pytest.mark.drawn
@pytest.mark.parametrize("body", [*LISTS, *FILTERS, *LOOPS, *SETS_OF_INTS, *RECORDS])
def test_a_step_is_that_of_cpython(body):
    check_random_states(agreement_for(body))


@pytest.mark.drawn
@pytest.mark.parametrize("result", PROPERTIES)
def test_a_property_is_that_of_cpython(result):
    check_random_states(agreement_for("pass", result))


@pytest.mark.parametrize(
    "body",
    [
        "self.xs = [a - b for a, b in zip(self.xs, self.ys, strict=yes)]",
        "self.flag = any(a != b for a, b in zip(self.xs, self.ys, strict=True))",
        "self.flag = self.ids.isdisjoint(2 // e for e in self.xs)",
        "self.xs, self.ys = [1], [2] * (self.y + 1)\n"
        "if any(a != b for a, b in zip(self.xs, self.ys, strict=True)):\n"
        "    self.total = 0 if len(self.ys) == len(self.xs) else 1",
        "a, b = self.ids\nself.total = a - b",
        "self.flag = all(a < b for a, b in itertools.combinations(self.ids, 2))",
        "self.flag = any(a // b for a, b in itertools.combinations(self.xs, 2))",
        "self.flag = any(2 // e for e in sorted(self.ids, reverse=True))",
        "for e in sorted(self.ids, reverse=True):\n    if e:\n        break\n    raise ValueError",
    ],
)
def test_an_unknown_order_or_an_early_exit_includes_the_step_of_cpython(body):
    check_random_states(agreement_for(body, exact=False))


@pytest.mark.parametrize(
    "body",
    [
        "old = list(self.xs)\nyield\nold.append(2)\nyield\nself.xs = old",
        "for e in list(self.xs):\n    yield\n    self.ys.append(e)",
        "for i in range(len(self.xs)):\n    yield\n    self.xs[i] += 1",
        "own = Cell()\nyield\nown.past.append(own.bump())\nyield\nself.cell = own",
        "kept = [e for e in self.xs if e]\nyield\nself.ys = kept",
        "self.xs.clear()\nyield\n"
        "k = [e for e in self.xs[1:] if e] if self.xs else []\nyield\nself.ys = k",
        "seen = set(self.xs)\nyield\nself.ids |= seen",
        "old = self.row\nyield\nself.row = (*old, 2)",
    ],
)
def test_a_process_keeps_its_variables(body):
    agreement_for(body, "True", "q.process").check_reachable(6)


def test_a_paused_loop_cannot_run_over_a_local_that_is_also_in_the_state():
    with pytest.raises(InputError, match="while the loop is paused"):
        agreement_for("self.xs = k = [1, 1]\nfor e in k:\n    yield", "True", "q.process")


@pytest.mark.parametrize("frozen", [False, True])
def test_a_field_may_have_the_name_of_a_generated_symbol(frozen):
    spec = module_of(f"""
from dataclasses import dataclass
import quorate as q

@dataclass(frozen={frozen})
class Event:
    is_set: bool
    has: bool

class Events(q.Spec):
    last: Event | None = None
    by_key: dict[bool, Event] = dict()

    @q.action
    def create(self, flag: bool):
        self.last = Event(flag, flag)
        self.by_key[flag] = Event(flag, flag)

    @q.always
    def is_set(self):
        return (self.last is None or self.last.is_set) and all(e.has for e in self.by_key.values())
""")["Events"]
    ExtendedAgreement(SpecInstance(spec)).check_reachable(6)


def test_a_local_record_may_have_the_name_of_a_procedure():
    spec = module_of("""
from typing import NamedTuple
import quorate as q

class Vote(NamedTuple):
    term: int

class Voter(q.Spec):
    term: int = 1
    is_stale: bool = False

    def vote(self):
        term = self.term
        yield
        return term

    @q.process
    def run(self):
        vote = Vote(self.term - 1)
        current = yield from self.vote()
        self.is_stale = vote.term != current
""")["Voter"]
    ExtendedAgreement(SpecInstance(spec)).check_reachable(6)


def test_init_chooses_for_each_member():
    body = "for v in Node:\n    self.count[v] = q.choose([0, 1]) * 2"
    text = text_of(body, decorator="q.init") + "    @q.action\n    def idle(self): pass\n"
    agreement = ExtendedAgreement(instance_of(text))
    compiled, random = agreement.compiled, Random(0)
    for state in (random_state(agreement, random) for _ in range(20)):
        is_initial = agreement.holds(compiled.system.initial, compiled.encode(state))
        assert is_initial == ({*state["count"].values()} <= {0, 2})


@pytest.mark.parametrize("ordered", [False, True])
def test_a_network_carries_ints(ordered):
    spec = module_of(f"""
from dataclasses import dataclass
import quorate as q

@dataclass(frozen=True)
class Data:
    number: int
    sender, receiver = "client", "server"

class Link(q.Network, messages=Data, ordered={ordered}, loses=True, repeats=True, capacity=3):
    last: int = 0

    @q.action
    def put(self, is_next: bool):
        self.send(Data((self.last + is_next) % 3))

    @q.action
    def take(self):
        self.last = self.receive(Data).number
""")["Link"]
    ExtendedAgreement(SpecInstance(spec, lists_parameters=True)).check_reachable(12)


@pytest.mark.parametrize(
    ("body", "reason"),
    [
        ("self.xs = self.ys", "two places"),
        ("self.cell.past = self.xs", "two places"),
        ("self.cell = Cell(past=self.xs)", "two places"),
        ("self.cells[n] = replace(self.cell, val=1)", "two places"),
        ("self.job = self.desk.next = Job()", "two places"),
        ("self.xs = self.ys = [e for e in self.xs if e]", "two places"),
        ("new = Cell()\nfor v in Node:\n    self.cells[v] = new", "two places"),
        ("new = Cell()\npast = new.past\nself.cell = new\npast.append(1)", "stored elsewhere"),
        ("old = self.cell\nself.cell = Cell()\nold.bump()", "replaced"),
        ("dict(self.cells)[n].bump()", "would share"),
        ("list(self.cells.values())[0].bump()", "mutable object"),
        ("self.backlog.append(Job())", "cannot hold the mutable Job"),
        ("self.job = Chore()", "subclass"),
        ("self.row = Point(1, 2)", "subclass"),
        ("self.flag = self.everywhere[100]", "infinitely many"),
        ("self.flag = sorted(self.cell.grown) == self.cell.grown", "has an effect"),
        ("self.xs = [e for e in self.ids]", "positions"),
        ("self.flag = self.xs in (self.ids if yes else {1})", "mutable object"),
        ("self.xs = [e for e in self.xs if e][:1]", "cannot be sliced"),
        ("self.xs = range(self.total)", "cannot be stored"),
        ("self.xs = k = list(self.ys)\nfor e in k:\n    self.xs.append(e)", "stored elsewhere"),
        ("self.a = k = {n}\nfor v in k:\n    self.a.discard(v)", "stored elsewhere"),
        ("k = [1]\nfor _, e in enumerate(k):\n    self.xs = k\n    self.xs.append(e)", "stored"),
        ("self.total = len(reversed(self.xs) if yes else self.ys)", "no length"),
        ("self.xs = self.xs[::2]", "step"),
        ("self.xs = (self.xs if yes else list(self.ids)) + [1]", "for lists"),
        ("own = self.xs if yes else list(self.ids)\nown[0] = 1", "only be appended"),
        ("self.total = (self.xs if yes else sorted(self.ids))[0]", "sorted"),
        ("for e in self.xs:\n    self.xs.append(e)", "loop changes"),
        ("for e in self.xs:\n    self.ys.append(len(self.ys))", "unbounded"),
        ("for e in self.xs:\n    self.ys.append(e)\n    self.ys.append(0)", "unbounded"),
        ("for e in self.xs:\n    if e not in self.ys:\n        self.ys.append(e)", "unbounded"),
        ("for v in self.waiting:\n    self.lists[v].append(1)", "unbounded"),
        ("self.xs = max(self.xs[:1], self.ys[:2], key=len)", "use an if"),
        ("self.ys = [sum((e for e in self.xs), self.xs.pop())]", "later argument"),
        ("self.ys = [max((e for e in self.xs), default=self.xs.pop())]", "later argument"),
        ("for _ in zip(reversed(self.xs), [self.xs.pop()]):\n    pass", "later argument"),
        ("for v in Node:\n    self.xs.append(1)", "order"),
        ("for v in Node:\n    for e in self.ys:\n        self.xs.append(e)", "order"),
        ("for v in Node:\n    self.cells[v].val = self.cells[n].val + 1", "order"),
        ("for _ in itertools.combinations(self.a, 2) if yes else []:\n    pass", "no fixed order"),
    ],
)
def test_what_would_differ_from_cpython_is_refused(body, reason):
    with pytest.raises(InputError, match=reason):
        agreement_for(body)
