"""Split fields, filters, blocks and forgetting must not change what the search finds."""

import itertools
import subprocess
import sys
import textwrap
from random import Random

import pytest
from hypothesis import given, note, reject, strategies as st

from quorate.checker.specs.python_model import PythonModel
from quorate.engines.spec_search import blocks, layout, search, trees
from quorate.engines.spec_search.search import EVERY_STATE, Search
from quorate.evidence.plain_search import PlainSearch
from quorate.spec.instance import Method, SpecInstance
from quorate.spec.language import Role
from quorate.spec.liveness import Edge, unstable_lasso
from quorate.spec.order import OrderError
from tests.engines.test_python_search import HEAD, action
from tests.spec.compiler.agreement import module_of
from tests.sweeping import examples

LETTER = """
@dataclass(frozen=True)
class Letter:
    sender: Node
    receiver: Node
    stamp: int

"""
ATTRIBUTES = {
    "x": "int = 0",
    "votes": "set[Vote] = set()",
    "mixed": "set[object] = set()",
    "last": "dict[Node, int] = {}",
    "notes": "dict[Node, list[int]] = {}",
    "term": "dict[Node, int] = q.each(0)",
    "marks": "set[int] = set()",
}
ADDING = (
    "self.votes.add(Vote(n, self.x))",
    "self.last[n] = self.x",
    "self.mixed.add((1, True)[self.x])",
    "self.notes.setdefault(n, [])[:] = [self.x]",
)
STATEMENTS = (
    *ADDING,
    "self.votes.discard(Vote(m, 1))",
    "self.votes.remove(Vote(m, 0))",
    "self.votes.clear()",
    "q.require(Vote(m, 1) not in self.votes)",
    "q.require(any(v.node == n and v.term == self.x for v in self.votes))",
    "self.x = len([v for v in self.votes if v.node == m]) % 2",
    "self.x = sum(1 for _, term in self.votes if 1 // term) % 2",
    "self.x = q.choose(self.votes).term",
    "self.term[n] = len(self.votes) % 2",
    "m = n",
    "self.x = 1 - self.x",
    "self.x = self.last.pop(m, 1)",
    "del self.last[m]",
    "self.x = max(self.last.values(), default=1)",
    "self.last.update({m: 1})",
    "self.last.clear()",
    "self.x = len(self.notes[m]); self.notes[m].clear()",
    "self.term[q.choose(Node)] = q.choose([0, self.x])",
)
PROPERTIES = (
    action("return self.x + self.term[n] < 2", "low", decorator="q.always"),
    action("return after.x >= self.x", "grows", "after", "q.each_step"),
    action("return self.x == 0", "idle", "", "q.end"),
    action("return self.x == 1, self.x == 0", "returns", "", "q.leads_to"),
)
CONSTRAINT = action("return self.x + len(self.votes) < 3", "few", "", "q.constraint")


def model_of(*methods, base="q.Spec"):
    body = "\n".join(methods)
    declared = [f"{name}: {own}" for name, own in ATTRIBUTES.items() if f"self.{name}" in body]
    head = HEAD.replace("class Tested(q.Spec)", f"{LETTER}class Tested({base})")
    source = head + textwrap.indent("\n".join([*declared, body]), "    ")
    return PythonModel(SpecInstance(module_of(source)["Tested"]))


def searched(model, most=10**6, **options):
    names = [m.name for m in model.instance.methods]
    found = Search(model.instance, [*names, "no-errors", "no-deadlock", EVERY_STATE], **options)
    found.run(lambda: found.count < most)
    return found


def use_blocks(patch):
    """Use blocks from the start, with a cache so small that its slots collide."""
    for name, value in (("BLOCKS_AFTER", 0), ("SMALLEST_BLOCK", 1), ("LARGEST_BLOCK", 16)):
        patch.setattr(search, name, value)
    patch.setattr(blocks, "_CACHE_BITS", 6)


def summary(found):
    lengths = {n: len(run.steps) if run.loop_start is None else 0 for n, run in found.found.items()}
    return found.count, found.depth, lengths


def assert_all_searches_agree(model):
    singly = searched(model)
    with pytest.MonkeyPatch.context() as patch:
        use_blocks(patch)
        patch.setattr(trees, "MOST_NODES", 300)
        together = searched(model)
    assert isinstance(together.states, blocks.StateTable)
    assert summary(together) == summary(singly)
    plain = PlainSearch(model.instance)
    assert singly.count == plain.states
    for name in singly.found:
        model.confirm(model.trace(together.found[name]), name)
    for name in {"no-errors", "no-deadlock"} - singly.found.keys():
        plain.check(name, 60)


@pytest.mark.slow
@examples(25)
@given(st.integers(0, 2**32))
def test_random_specs_have_the_states_of_the_plain_search(seed):
    random = Random(seed)
    bodies = [random.choice((*ADDING, ADDING[0]))]
    bodies += ["\n".join(random.sample(STATEMENTS, random.randint(1, 3))) for _ in range(2)]
    note(bodies)
    steps = [action(body, f"step{number}") for number, body in enumerate(bodies)]
    flip = action("self.x = 1 - self.x", "flip", "", "q.fault")
    model = model_of(*steps, flip, *PROPERTIES, random.choice(("", CONSTRAINT)))
    if not searched(model, most=150).is_complete:
        reject()
    assert_all_searches_agree(model)


@pytest.mark.slow
@pytest.mark.parametrize("options", ["ordered=True, loses=True, capacity=2", "capacity=1"])
@pytest.mark.parametrize(
    ("parameters", "body"),
    [
        ("l: Letter", "self.receive(l)\nself.x = 1 - l.stamp"),
        ("", "self.x = 1 - self.receive(Letter).stamp"),
        ("", "self.x = int(self.receive().stamp >= self.receive().stamp)"),
        ("", "self.x = self.receive().stamp if q.choose([False, True]) else 1"),
        ("", "try:\n    self.receive()\nexcept:\n    self.x = 1"),
        ("", "self.x = len(self.in_flight()) % 2\nself.receive()"),
    ],
)
def test_a_split_network_has_the_states_of_the_plain_search(options, parameters, body):
    post = action("q.require(n != m)\nself.send(Letter(n, m, self.x))", "post")
    base = f"q.Network, messages=Letter, {options}"
    assert_all_searches_agree(model_of(post, action(body, "read", parameters), base=base))


@pytest.mark.parametrize(
    "body",
    [
        "found = [v for v in self.votes if v.node == n and v.term == self.x]",
        "found = [v for v in self.votes if v.node == n] + [v for v in self.votes if v.term]",
        "found = [v for v in self.votes if v.node == n] + [v for v in self.votes]",
        "found = [v for v in self.votes if 1 // v.term]",
        "found = [v for n in Node for v in self.votes if v.node == n]",
        "found = [v for v in self.votes if v.node == n and self.votes.discard(v)]",
        "found = [0] * any(v.node == n and v.term for v in self.votes)",
        "found = [0] * all(v.node == n and v.term for v in self.votes)",
    ],
)
@pytest.mark.slow
def test_a_filter_hides_only_items_that_have_no_effect(body):
    vote = action("self.votes.add(Vote(n, int(n == m)))", "vote")
    assert_all_searches_agree(model_of(vote, action(f"{body}\nself.x = len(found)")))


@pytest.mark.slow
@pytest.mark.parametrize("item", ["v", "some.update(Node)"])
def test_a_filter_may_use_a_parameter_that_changes(item):
    vote = action("self.votes.add(Vote(n, 0))", "vote")
    body = f"some.add(n)\nself.x = len([{item} for v in self.votes if v.node in some]) + 1"
    model = model_of(vote, action(body, parameters="n: Node, some: set[Node]"))
    if item == "v":
        assert_all_searches_agree(model)
    else:
        with pytest.raises(OrderError):
            searched(model)


def test_a_filtered_loop_is_not_repeated_for_other_items():
    mark = action("self.marks.add(i)", "mark", "i: Annotated[int, q.Range(0, 8)]")
    count = action("self.x = len([i for i in self.marks if i < 1])", parameters="")
    found = searched(model_of(mark, count))
    assert found.count == 2**9 + 2**8
    assert found.calls.count // 2 < 20


@pytest.mark.slow
@pytest.mark.parametrize("most_keys", [5, 400])
def test_states_may_outgrow_a_word_or_the_limit_on_keys(most_keys, monkeypatch):
    monkeypatch.setattr(layout, "MOST_KEYS", most_keys)
    body = "self.marks.discard(self.x)\nself.x = (self.x + 1) % 140\nself.marks.add(self.x)"
    assert_all_searches_agree(model_of(action(body, parameters=""), PROPERTIES[1]))


@pytest.mark.slow
def test_a_field_may_have_more_than_65_536_values():
    body = "q.require(self.x < 33_000)\nself.x = 2 * self.x + bit"
    assert searched(model_of(action(body, parameters="bit: bool"))).count == 66_000


def test_blocks_keep_one_state_of_each_symmetry_class(monkeypatch):
    use_blocks(monkeypatch)
    model = model_of(action("self.votes.add(Vote(n, int(n == m)))"))
    assert searched(model, is_compiled=True, is_symmetric=True).count == 10


def test_a_search_can_pause_in_the_middle_of_a_block(monkeypatch):
    use_blocks(monkeypatch)
    monkeypatch.setattr(search, "_BETWEEN_LOOKS", 1)
    model = model_of(action("self.term[n] = (self.term[m] + 1) % 5"))
    paused = Search(model.instance, [EVERY_STATE])
    while not paused.is_complete:
        paused.run(iter([True, False]).__next__)
    assert paused.count == PlainSearch(model.instance).states


@pytest.mark.slow
def test_numpy_is_not_loaded_with_the_search():
    code = "import sys, quorate.checker.deciding.batch; sys.exit('numpy' in sys.modules)"
    assert subprocess.run([sys.executable, "-c", code], check=False).returncode == 0


def has_fair_loop(edges, states):
    """Whether a run can take all steps among these states forever, and be fair."""
    inner = [(n, e) for n in states for e in edges[n] if e.target in states]
    inner = [(n, e) for n, e in inner if e.action.role is Role.ACTION]
    for reached in ({n} for n in states):
        for _ in states:
            reached.update([e.target for n, e in inner if n in reached])
        if reached != {*states}:
            return False
    enabled = [{e.action for e in edges[n]} for n in states]
    owed = {a for a in set.intersection(*enabled) if a.fair}
    owed |= {a for a in set.union(*enabled) if a.fair == "strong"}
    return owed <= {e.action for _, e in inner}


def test_lassos_agree_with_trying_every_set_of_states():
    random = Random(0)
    actions = [Method("fault", Role.FAULT, None, (), print)]
    for number, fair in enumerate((None, "weak", "weak", "strong", "strong")):
        actions.append(Method(f"step{number}", Role.ACTION, fair, (), print))
    for _ in range(200):
        holds = random.choices([True, False, None], [4, 2, 1], k=5)
        edges = [
            [Edge(own, {}, random.randrange(5)) for own in random.sample(actions, 2)] for _ in holds
        ]
        inside = [n for n, truth in enumerate(holds) if truth is not None]
        sets = (own for size in range(1, 6) for own in itertools.combinations(inside, size))
        expected = any(has_fair_loop(edges, s) for s in sets if not all(holds[n] for n in s))
        assert (unstable_lasso(holds, edges.__getitem__, lambda: True) is not None) == expected
