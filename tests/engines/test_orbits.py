"""Renaming the steps of symmetric states must not change what a liveness search finds."""

import pytest

from quorate.checker.specs.python_model import PythonModel
from quorate.engines.spec_search import search, symmetry, trees
from quorate.spec.choices import parameters_in
from quorate.spec.instance import SpecInstance
from tests.engines.test_search_shortcuts import searched, summary, use_blocks
from tests.spec.compiler.agreement import module_of

GOSSIP = """
import quorate as q

class Node(q.Sort):
    sizes = (3,)

class Gossip(q.Spec):
    knows: dict[Node, set[Node]] = q.each(set())

    @q.fault
    def learn(self, n: Node):
        self.knows[n].add(n)

    @q.action(fair="{fair}")
    def tell(self, source: Node, target: Node):
        q.require(len([*self.knows.values()]) == 3 and source != target)
        for n in Node:
            if n in self.knows[source] and {arrives}:
                self.knows[target].add(n)

    @q.leads_to
    def spreads(self, a: Node, b: Node):
        return len(self.knows[a]) == 3, len(self.knows[b]) == 3
"""


@pytest.mark.slow
@pytest.mark.parametrize("fair", ["weak", "strong"])
@pytest.mark.parametrize("arrives", ["True", "q.choose([False, True])", "1 // (n != target)"])
def test_renamed_steps_give_the_same_states_and_verdicts(fair, arrives, monkeypatch):
    monkeypatch.setattr(symmetry, "WARM_UP", 0)
    monkeypatch.setattr(symmetry, "COSTLY_CALLS", 0)
    model = PythonModel(
        SpecInstance(module_of(GOSSIP.format(fair=fair, arrives=arrives))["Gossip"])
    )
    plain, renamed = (searched(model, is_compiled=True, is_symmetric=s) for s in (False, True))
    assert summary(renamed) == summary(plain)
    assert renamed.rules_out("spreads") == (arrives == "True")
    assert renamed.calls.count < plain.calls.count
    for name, found in renamed.found.items():
        model.confirm(model.trace(found), name)


BOUNDED = """
    @q.constraint
    def few(self):
        return sum(len(self.knows[n]) for n in Node) < 4
"""


def bounded_gossip(arrives):
    source = GOSSIP.format(fair="weak", arrives=arrives) + BOUNDED
    return PythonModel(SpecInstance(module_of(source)["Gossip"]))


@pytest.mark.slow
@pytest.mark.parametrize("shortcut", ["renaming", "blocks", "forgetful blocks", "wider blocks"])
@pytest.mark.parametrize("arrives", ["q.choose([False, True])", "1 // (n != target)"])
def test_the_graph_gets_the_steps_of_each_state(shortcut, arrives, monkeypatch):
    monkeypatch.setattr(symmetry, "WARM_UP", 0)
    monkeypatch.setattr(symmetry, "COSTLY_CALLS", 0)
    renames = shortcut == "renaming"
    if not renames:
        use_blocks(monkeypatch)
    if shortcut == "forgetful blocks":
        monkeypatch.setattr(trees, "MOST_NODES", 50)
    found = searched(bounded_gossip(arrives), is_compiled=True, is_symmetric=renames)
    if shortcut == "wider blocks":
        found.calls.layout.width += 64
    assert bool(found._renamed_exits) == renames

    def described(method, arguments, state):
        return method.name, *parameters_in(arguments).values(), state

    for number, state in enumerate(found.states):
        if found.is_within(state):
            edges = {described(*e[:2], found.states[e.target]) for e in found._edges(number)}
            steps = found.steps(state)[0]
            assert edges == {described(c.method, c.arguments, after) for c, after in steps}
    assert bool(found._block_exits) != renames


@pytest.mark.parametrize("name", ["few", "spreads"])
def test_only_a_property_that_reads_everything_is_called_for_each_state(name):
    found = searched(model := bounded_gossip("True"), is_compiled=True)
    calls = found.calls
    call = calls.calls_of(m for m in model.instance.methods if m.name == name)[0]
    expected = [*map(trees.evaluator(calls, call, is_compiled=False), found.states)]
    before = calls.count
    assert [*map(trees.evaluator(calls, call, is_compiled=True), found.states)] == expected
    assert (calls.count - before == 2 * len(found.states)) == (name == "few")


def test_states_outside_a_constraint_do_not_end_the_renaming(monkeypatch):
    monkeypatch.setattr(symmetry, "WARM_UP", 0)
    monkeypatch.setattr(symmetry, "COSTLY_CALLS", 0)
    use_blocks(monkeypatch)
    monkeypatch.setattr(search, "BLOCKS_AFTER", 1)
    found = searched(bounded_gossip("True"), is_compiled=True, is_symmetric=True)
    assert len(found.states) > 2 * found.count
    assert isinstance(found.states, list)
