"""The search that runs a spec's own Python, against plain calls and the symbolic engines."""

import textwrap
from dataclasses import replace
from random import Random
from unittest.mock import patch

import pytest
from hypothesis import given, note, reject, strategies as st

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.specs import python_checker
from quorate.checker.specs.explicit_batch import ExplicitBatch
from quorate.checker.specs.files import claims_of
from quorate.checker.specs.python_checker import Exhausted, PythonChecker
from quorate.checker.specs.python_model import PythonModel
from quorate.engines.spec_search import outside
from quorate.engines.spec_search.search import EVERY_STATE, Search
from quorate.errors import InputError
from quorate.evidence.plain_search import PlainSearch
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import Interpreter, key
from quorate.system import Refuted, Unknown
from tests.spec.compiler.agreement import module_of
from tests.sweeping import examples

HEAD = """
import copy, functools, json, random, time
from collections import Counter, OrderedDict, defaultdict, deque
from dataclasses import dataclass
from typing import Annotated, NamedTuple
import quorate as q

class Node(q.Sort):
    sizes = (2,)

class Vote(NamedTuple):
    node: Node
    term: int

@dataclass
class Box:
    items: list[int]

SEEN, TEMPLATE = [], {"acks": []}

class Veto(NamedTuple):
    node: Node
    term: int

@functools.cache
def remembered():
    return []

class Tested(q.Spec):
"""

ATTRIBUTES = {
    "x": "int = 0",
    "any": "object = 0",
    "nodes": "set[Node] = set()",
    "words": "set[str] = {'a', 'bb'}",
    "line": "list[Node] = []",
    "queue": "deque[Vote] = deque(maxlen=2)",
    "logs": "dict[Node, list[int]] = q.each([])",
    "term": "dict[Node, int] = q.each(0)",
    "counts": "Counter[Node] = Counter()",
    "inbox": "defaultdict[Node, set[int]] = defaultdict(set)",
    "recent": "OrderedDict[Node, bool] = OrderedDict()",
    "box": "Box = Box([])",
}

STATEMENTS = (
    "self.x = (self.x + 1) % 3",
    "self.any = (True, 1.0, 1)[self.x % 3]",
    "self.nodes ^= {n}",
    "self.line = [*self.line, n][-2:]",
    "self.line.reverse()",
    "self.queue.append(Vote(n, self.term[n]))",
    "self.x = self.queue.popleft().term",
    "self.logs[n] = (self.logs[m] + [self.x % 2])[:2]",
    "self.logs[n].clear()",
    "self.logs = {node: list(self.logs[n]) for node in Node}",
    "self.term[n] = min(2, self.term[m] + 1)",
    "self.term = dict(self.term)",
    "self.term = copy.deepcopy(self.term) | {n: 0}",
    "self.term.update({m: self.x % 2})",
    "self.x = max(self.term.values())",
    "self.x = int(self.term == dict.fromkeys(Node, 0))",
    "self.x = {**self.term}.get(n, 2)",
    "self.counts[n] = 1 - self.counts[m] % 2",
    "self.inbox[n].add(len(self.inbox[m]) % 2)",
    "self.recent[n] = True; self.recent.move_to_end(n)",
    "self.box.items[:] = [len(self.nodes)]",
    "q.require(n != m)",
    "q.require(self.term[n] <= self.term[m])",
    "q.require(n in self.nodes or not self.logs[m])",
)


def instance(*methods):
    body = "\n".join(map(textwrap.dedent, methods))
    declared = [f"{name}: {own}" for name, own in ATTRIBUTES.items() if f"self.{name}" in body]
    return SpecInstance(
        module_of(HEAD + textwrap.indent("\n".join([*declared, body]), "    "))["Tested"]
    )


def action(body, name="step", parameters="n: Node, m: Node", decorator="q.action"):
    return f"@{decorator}\ndef {name}(self, {parameters}):\n{textwrap.indent(body, '    ')}\n"


def verdict(spec, name, **options):
    checker = PythonChecker(PythonModel(spec, **options), [name], [])
    checker.search(lambda: 60, 20_000)
    return checker.verdict(name)


def searched(spec, **options):
    search = Search(PythonModel(spec).instance, [EVERY_STATE], **options)
    search.run(lambda: len(search.states) < 400)
    return search


@pytest.mark.slow
@examples(40)
@given(st.integers(0, 2**32))
def test_it_finds_the_states_that_plain_calls_find(seed):
    random = Random(seed)
    bodies = ["\n".join(random.sample(STATEMENTS, random.randint(1, 3))) for _ in range(2)]
    note(bodies)
    spec = instance(*(action(body, f"step{number}") for number, body in enumerate(bodies)))
    if not (search := searched(spec)).is_complete:
        reject()
    assert len(search.states) == PlainSearch(spec).states


def test_equal_values_of_different_types_are_different_states():
    spec = instance(
        action("self.any = (True, 1.0, 1)[i]", parameters="i: Annotated[int, q.Range(0, 2)]")
    )
    assert len(searched(spec).states) == PlainSearch(spec).states == 4


@pytest.mark.slow
@pytest.mark.parametrize(
    "body",
    [
        "self.any = q.choose([1, True, 1])",
        "self.any = q.choose([0, 1] if self.x else [False, True]); self.x = 1",
        "self.term[n] = 1 - self.term.pop(n); self.x = self.term[m]",
        "self.term[n] = min(2, sum(self.term.values()) + 1)",
    ],
)
def test_shortcuts_for_picks_and_whole_dicts_lose_no_state(body):
    spec = instance(action(body))
    assert len(searched(spec).states) == PlainSearch(spec).states > 2


def test_lists_of_each_length_get_their_own_indexes():
    spec = instance(
        action(
            "q.require(len(self.line) < 20); self.line.append(self.line[0] if self.line else n)"
        ),
        action("q.require(0 <= i < len(self.line)); self.x = i", "point", "i: int"),
    )
    search = Search(PythonModel(spec).instance, [EVERY_STATE])
    search.run(lambda: True)
    assert {search.calls.decoded(state)["x"] for state in search.states} == set(range(20))


def test_symmetry_keeps_one_state_of_each_class():
    spec = instance(action("self.term[n] = min(2, self.term[n] + 1)"))
    assert len(searched(spec).states) == 9
    assert len(searched(spec, is_compiled=True, is_symmetric=True).states) == 6


def test_a_run_under_symmetry_is_one_of_the_spec():
    spec = instance(
        action("q.require(n != m)\nself.term[n] = min(3, self.term[m] + 1)"),
        action("return self.term[n] < 3", "low", decorator="q.always"),
    )
    found = verdict(spec, "low", is_compiled=True, is_symmetric=True)
    assert (type(found), len(found.trace), found.shortest) == (Refuted, 3, True)


def test_a_dict_that_loses_a_key_is_kept_whole():
    spec = instance(action("self.term.pop(n, None)"))
    states = {key(state) for state in Interpreter(spec).reachable()}
    search = searched(spec)
    assert {key(search.calls.decoded(state)) for state in search.states} == states
    assert len(states) == 4


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "reason"),
    [
        ("self.nodes.add(n)\nself.line = [next(iter(self.nodes))]", "depends on the order"),
        ("self.nodes.add(n)\nself.line = list(self.nodes)", "depends on the order"),
        ("self.line = [{n, m}.pop()]", "depends on the order"),
        ("self.line = [*self.nodes]\nself.nodes = set(Node)", "depends on the order"),
        ("self.any = {Vote(n, 0), Vote(m, 1)} if self.any == 0 else [*self.any][0]", "the order"),
        ("self.any = {'a', 'b'} if self.any == 0 else [*self.any][0]", "depends on the order"),
        ("self.x = len((self.words - {''}).pop())", "depends on the order"),
        ("self.any = dict(TEMPLATE)", "also kept elsewhere"),
        ("self.line = remembered()", "also kept elsewhere"),
        ("import random as r\nself.x = int(r.random() < 1e-9)", "uses random"),
        ("type(self).tries = self.x", "sets tries of the class"),
        ("self.any = self.any, 0", "any varies most"),
        ("self.logs[n] = self.logs[m]", "also kept elsewhere"),
        ("self.box.items = self.logs[n]", "also kept elsewhere"),
        ("self.line = SEEN", "also kept elsewhere"),
        ("SEEN.append(n)\nself.x = 1", "SEEN changes"),
        ("self.x = random.randint(0, 1)", "uses random"),
        ("self.x = int(time.time()) % 2", "uses time"),
        ("self.x = self.hidden = 1", "sets hidden"),
        ("self.any = lambda: 0", "cannot be compared"),
        ("while self.x == 0:\n    pass", "is still running here"),
    ],
)
def test_what_a_state_cannot_represent_is_never_proved(body, reason, monkeypatch):
    monkeypatch.setattr(outside, "LONGEST_CALL", 0.5)
    answer = verdict(instance(action(body)), "no-errors")
    assert isinstance(answer, Unknown)
    assert reason in answer.reason


@pytest.mark.slow
@pytest.mark.parametrize(
    ("guard", "expected"),
    [
        ("0 <= i < 3", Exhausted),
        ("i >= 0", Unknown),
        ("i in self.box.items", Exhausted),
        ("i == 100", Unknown),
    ],
)
def test_an_int_parameter_needs_a_bound(guard, expected):
    spec = instance(action(f"q.require({guard})\nself.x = i % 2", parameters="i: int"))
    assert type(verdict(spec, "no-errors")) is expected


@pytest.mark.slow
@pytest.mark.parametrize(
    ("body", "invariant"),
    [
        (
            "(self.counts if n == m else self.inbox).setdefault(n, 0 if n == m else set())",
            "len(self.counts) + len(self.inbox) < 4 or [*self.counts] == [*self.inbox]",
        ),
        (
            "self.counts[n] = 1",
            "max(self.counts, key=self.counts.get, default=n) == n or len(self.counts) < 2",
        ),
        ("self.term[n] = 1", "defaultdict(int, dict.fromkeys(Node, 1)) != self.term"),
        ("self.x = 1", "vars(self).get('x') != 1"),
        ("self.x = 1", "copy.deepcopy(self).x != 1"),
    ],
)
def test_an_indirect_read_or_the_order_of_a_dict_refutes(body, invariant):
    spec = instance(action(body), action(f"return {invariant}", "holds", decorator="q.always"))
    assert isinstance(verdict(spec, "holds"), Refuted)


def test_equal_messages_of_two_classes_are_two_choices():
    spec = instance(
        action("self.any = [Vote(n, 1), Veto(n, 1)]"),
        action("q.require(v in self.any)\nassert type(v) is Veto", "hear", "v: Vote | Veto"),
    )
    hear = PythonModel(spec).instance.actions[1]
    node = next(iter(spec.members.values()))[0]
    state = Interpreter(spec).step(spec.actions[0], {"any": 0}, {"n": node, "m": node})
    assert len([*Interpreter(spec).choices(hear, state)]) == 2


def test_a_change_to_a_parameter_from_the_state_is_not_lost():
    spec = instance(
        "boxes: list[Box] = [Box([])]",
        action("q.require(box in self.boxes)\nbox.items.append(1)", parameters="box: Box"),
    )
    assert "changes box, which is a copy" in verdict(spec, "no-errors").reason


@pytest.mark.parametrize(
    ("member", "reason"),
    [
        (action("self.x = i", "start", "i: int", "q.init"), "bound it with q.Range"),
        (action("return self.x != i", "holds", "i: int", "q.sometimes"), "bound it with q.Range"),
        ("shared: dict[int, list[int]] = dict.fromkeys((1, 2), [])", "between several places"),
    ],
)
def test_what_would_be_checked_only_in_part_is_refused(member, reason):
    with pytest.raises(InputError, match=reason):
        claims_of(instance(member, action("self.line.clear()")))


@pytest.mark.slow
def test_a_search_that_stops_names_the_attribute_that_grows():
    answer = verdict(instance(action("self.nodes ^= {n}\nself.x += 1")), "no-errors")
    assert "x varies most" in answer.reason


def test_a_generator_is_no_action():
    with pytest.raises(InputError, match=r"mark it with @q\.process"):
        claims_of(instance(action("yield\nself.x = 1")))


@pytest.mark.slow
@examples(8)
@given(st.integers(0, 2**32))
def test_liveness_agrees_with_the_symbolic_engines(seed):
    random = Random(seed)
    decorators = ("q.action", "q.fault", *[f"q.action(fair={f!r})" for f in ("weak", "strong") * 2])

    def some():
        return f"self.at in {tuple(random.sample(range(4), random.randint(1, 3)))}"

    def step(number):
        body = f"q.require({some()})\nself.at = (self.at + {random.randint(1, 3)}) % 4"
        return action(body, f"step{number}", "", random.choice(decorators))

    methods = [*map(step, range(3)), action(f"return {some()}, {some()}", "live", "", "q.leads_to")]
    note(methods)
    spec = instance("at: Annotated[int, q.Range(0, 3)] = 0", *methods)
    claim = next(claim for claim in claims_of(spec) if claim.name == "live")
    with patch.object(ExplicitBatch, "of", return_value=None):
        (symbolic,) = decide_batch([Query(claim, QueryKind.CLAIM)], 60, certify=False)
    assert symbolic.answer.engine != "python"
    expected = {ProofFound: Exhausted, Refuted: Refuted}[type(symbolic.answer)]
    assert type(verdict(spec, "live")) is expected


@pytest.mark.parametrize(
    ("guard", "expected"), [("True", Refuted), ("n == next(iter(Node))", Exhausted)]
)
def test_a_guess_of_symmetry_finds_runs_but_proves_nothing(guard, expected, monkeypatch):
    monkeypatch.setattr(python_checker, "_BEFORE_GUESSING", 0)
    spec = instance(
        action(f"q.require({guard})\nself.term[n] = min(2, self.term[n] + 1)"),
        action("return min(self.term.values()) < 2", "low", decorator="q.always"),
    )
    spec = replace(spec, sizes={"Node": 3})
    checker = PythonChecker(PythonModel(spec), ["low"], ["low"])
    checker.search(lambda: 60)
    answer = checker.verdict("low")
    assert (
        answer == Exhausted(3, symmetry=False) if expected is Exhausted else len(answer.trace) == 6
    )


@pytest.mark.parametrize(
    ("guard", "parameter", "states"),
    [("k in ('a', 'b')", "k: str", 3), ("k in range(5, 105, 50)", "k: int", 3)],
)
def test_a_parameter_takes_the_values_of_the_constant_that_it_is_in(guard, parameter, states):
    spec = instance(action(f"q.require({guard})\nself.any = k", parameters=parameter))
    assert verdict(spec, "no-errors") == Exhausted(states, symmetry=False)


def test_a_parameter_that_may_be_a_substring_is_not_listed():
    body = "q.require(c in self.letters)\nself.any = c"
    spec = instance('letters: str = "ab"', action(body, parameters="c: str"))
    assert "cannot be listed" in verdict(spec, "no-errors").reason


def test_an_order_of_a_dict_that_reversing_hides_refutes():
    spec = instance(
        "d: dict[int, int] = {1: 0, 2: 0, 3: 0}",
        action("self.d[1] = self.d.pop(1)"),
        action("return list(self.d)[1] != 3", "holds", decorator="q.always"),
    )
    assert isinstance(verdict(spec, "holds"), Refuted)
