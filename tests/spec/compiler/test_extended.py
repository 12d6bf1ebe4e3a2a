"""The extended compilation agrees with CPython, or refuses the code."""

from random import Random

import pytest

from quorate.errors import InputError
from quorate.spec.instance import SpecInstance
from tests.spec.compiler.agreement import ExtendedAgreement, module_of
from tests.spec.compiler.constructs import (
    EXTENDED_PROCESSES,
    FILTERS,
    LISTS,
    LOOPS,
    PROPERTIES,
    RECORDS,
    SETS_OF_INTS,
    UNKNOWN_ORDERS,
)
from tests.spec.compiler.specs import EXTENDED_HEAD, instance_of, random_state, text_of
from tests.sweeping import TIMES

pytestmark = pytest.mark.slow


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


@pytest.mark.parametrize("body", UNKNOWN_ORDERS)
def test_an_unknown_order_or_an_early_exit_includes_the_step_of_cpython(body):
    check_random_states(agreement_for(body, exact=False))


@pytest.mark.parametrize("body", EXTENDED_PROCESSES)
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
