"""Liveness under weak and strong fairness, proved and refuted without a ranking function."""

import random
from dataclasses import replace
from itertools import combinations

import networkx as nx
import pytest
import z3

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.strategies import decide
from quorate.errors import EvidenceError
from quorate.evidence.certificates.rebuild import Proof
from quorate.evidence.certificates.systems import system_of_text
from quorate.evidence.replay import replay_refutation
from quorate.system import (
    Action,
    ActionKind,
    Boolean,
    Enumeration,
    Fairness,
    LeadsTo,
    Proved,
    Refuted,
    System,
    Unknown,
    Variable,
)
from quorate.system.serialization import property_data, property_of
from tests.sweeping import TIMES

STEP, TRUE = ActionKind.CLUSTER, z3.BoolVal(True)
# The reduction to lassos has variables with similar names.
MODE, SEEN = Variable("mode", Boolean()), Variable("seen", Boolean())
LOOKS = Variable("looks", Boolean())
BLINKER = System(
    "blinker",
    (MODE, SEEN),
    (z3.Not(MODE.term), z3.Not(SEEN.term)),
    (
        Action("blink", STEP, (), {"mode": z3.Not(MODE.term)}),
        Action("pass by", STEP, (MODE.term,), {"seen": LOOKS.term}, (LOOKS,)),
    ),
)
BLINKS = Fairness("blinking", {"blink": TRUE}, TRUE)
WEAKLY = Fairness("looking", {"pass by": LOOKS.term}, MODE.term)
STRONGLY = replace(WEAKLY, strong=True)


def eventually(system, goal, *fairness):
    return LeadsTo("live", TRUE, goal, tuple(system.action), (), TRUE, (), fairness=fairness)


def decided(system, claim):
    return decide(Checker(system, lambda: 60.0), claim, 4)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fairness", "loop"),
    [
        ((), []),
        ((STRONGLY,), []),
        ((BLINKS, WEAKLY), ["blink", "blink"]),
        ((BLINKS, replace(STRONGLY, steps={"pass by": TRUE})), ["blink", "pass by", "blink"]),
    ],
)
def test_too_little_fairness_is_refuted_by_a_loop_that_more_fairness_excludes(fairness, loop):
    trace = decided(BLINKER, eventually(BLINKER, SEEN.term, *fairness)).trace
    assert [step.action for step in trace.steps[trace.loop_start :]] == loop
    with pytest.raises(EvidenceError, match="the loop is not fair to"):
        replay_refutation(BLINKER, trace, eventually(BLINKER, SEEN.term, BLINKS, STRONGLY))


def test_strong_fairness_is_enough_and_the_proof_is_rebuilt_from_its_texts():
    checker = Checker(BLINKER, lambda: 60.0)
    claim = eventually(BLINKER, SEEN.term, BLINKS, STRONGLY)
    proof = decide(checker, claim, 4)
    assert (type(proof), proof.engine) == (Proved, "ic3 of lassos")
    stored = system_of_text(checker.stored.text)
    read = property_of(property_data(claim), stored.system)
    texts = [
        [obligation.to_smt2() for obligation in Proof.of(*asked, proof).obligations()]
        for asked in ((checker.stored, claim), (stored, read))
    ]
    assert texts[0] == texts[1]


def test_a_claim_without_fairness_is_stored_without_the_key():
    assert "fairness" not in property_data(eventually(BLINKER, SEEN.term))


@pytest.mark.parametrize(
    "wrong",
    [replace(WEAKLY, enabled=LOOKS.term), replace(WEAKLY, steps={"absent": TRUE})],
)
def test_fairness_about_what_is_not_there_is_refused(wrong):
    assert isinstance(decided(BLINKER, eventually(BLINKER, SEEN.term, wrong)), Unknown)


def has_fair_loop(edges, groups):
    """Tries each set of edges, and each single place, as what is visited for ever. Place 3 is the
    goal, and runs start at 0."""
    graph = nx.DiGraph([(0, 0), *edges])
    waiting = ({0} | nx.descendants(graph, 0)) - {3}
    loops = [({place}, set()) for place in waiting]
    for size in range(1, len(edges) + 1):
        for taken in combinations(edges, size):
            loop = nx.DiGraph(taken)
            if set(loop) <= waiting and nx.is_strongly_connected(loop):
                loops.append((set(loop), set(taken)))

    def is_fair(places, taken, group, strong):
        enabled = {source for source, _ in group}
        return taken & set(group) or not (places & enabled if strong else places <= enabled)

    return any(all(is_fair(*loop, *group) for group in groups) for loop in loops)


@pytest.mark.slow
def test_random_graphs_have_a_fair_loop_exactly_if_the_claim_is_refuted():
    place, kinds = Variable("place", Enumeration(tuple("0123"))), set()
    for seed in range(20 * TIMES):
        rng = random.Random(seed)
        edges = rng.sample([(a, b) for a in range(3) for b in range(4)], 6)
        groups = [(rng.sample(edges, rng.randint(1, 2)), rng.random() < 0.6) for _ in range(5)]
        actions = [
            Action(str((a, b)), STEP, (place.term == a,), {"place": place.sort.literal(b)})
            for a, b in edges
        ]
        system = System("graph", (place,), (place.term == 0,), tuple(actions))
        fairness = [
            Fairness(
                str(group),
                {str(edge): TRUE for edge in group},
                z3.Or([place.term == source for source, _ in group]),
                strong,
            )
            for group, strong in groups
        ]
        verdict = decided(system, eventually(system, place.term == 3, *fairness))
        assert isinstance(verdict, Refuted if has_fair_loop(edges, groups) else Proved), seed
        kinds.add(type(verdict))
    assert kinds == {Proved, Refuted}
