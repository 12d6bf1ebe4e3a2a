from dataclasses import replace
from itertools import product
from random import Random

import pytest

from quorate.checker.deciding.any_size import AnySizeModel, AnySizeProver
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.inferred import LemmaFinder, OneSize
from quorate.checker.deciding.portfolio import Engines, Unbounded
from quorate.checker.deciding.strategies import decide
from quorate.engines.inference.atoms import Vocabulary
from quorate.engines.inference.instance import Instance
from quorate.engines.inference.samples import Simulator
from quorate.engines.inference.search import Inference
from quorate.evidence.first_order import AnySizeChecker
from quorate.families.windows.config import WindowsVersion
from quorate.system import Always, Proved, Refuted
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import rows, successor
from quorate.system.first_order.grounding import ground
from quorate.system.first_order.terms import FirstOrderSystem, Invariant, Symbol, Transition
from tests.evidence.elections import NODE, election, every
from tests.evidence.test_laws_in_bits import without_instances


def plenty():
    return 30.0


def without_lemmas(**options):
    system, claim = election(**options)
    return replace(system, lemmas=()), claim


def first_proposal(system, claim):
    return next(Inference(system, [claim]).proposals(claim, {}, plenty), None)


def check_for_any_size(system, claim, lemmas):
    invariant = [claim, *(Invariant(f"lemma {n}", lemma) for n, lemma in enumerate(lemmas))]
    return AnySizeChecker(system).check(claim, invariant, plenty)


@pytest.mark.slow
@pytest.mark.parametrize("weights", [None, fo.Numbers(0, 2)])
def test_an_election_by_majority_is_proved_for_any_size_with_at_most_two_lemmas(weights):
    system, claim = without_lemmas(weights=weights)
    lemmas = first_proposal(system, claim)
    assert 1 <= len(lemmas) <= 2
    assert check_for_any_size(system, claim, lemmas)


@pytest.mark.slow
def test_two_searches_find_the_same_lemmas():
    assert first_proposal(*without_lemmas()) == first_proposal(*without_lemmas())


def test_an_election_in_which_half_suffices_gets_no_proposal():
    assert first_proposal(*without_lemmas(or_half=True)) is None


def test_without_time_there_is_no_proposal():
    system, claim = without_lemmas()
    assert not list(Inference(system, [claim]).proposals(claim, {}, lambda: 0.0))


def test_a_claim_that_an_inferred_lemma_implies_is_left_out_of_the_invariant():
    armed, fired = (Symbol(name, (), fo.Truth()) for name in ("armed", "fired"))
    fire = Transition("fire", (), armed(), {fired: fo.TRUE})
    disarm = Transition("disarm", (), fo.TRUE, {armed: fo.FALSE})
    start = fo.not_(fo.or_(armed(), fired()))
    system = FirstOrderSystem("trap", (NODE,), (armed, fired), start, (fire, disarm))
    claim = Invariant("safe", fo.not_(fo.and_(armed(), fired())))
    proof, engine = AnySizeProver(AnySizeModel(system, {"safe": claim}), plenty).prove(claim)
    assert engine == "inference"
    assert [lemma.formula for lemma in proof.invariant] == [fo.not_(armed())]


def atoms_of(system, level):
    return {fo.generalized(atom.formula) for atom in Vocabulary(system, []).level(level)}


def test_an_axiom_that_some_node_beats_all_gives_the_atom_that_a_node_beats_all():
    beats = Symbol("beats", (NODE, NODE), fo.Truth())

    def is_best(node):
        return fo.forall(NODE, lambda other: beats(node, other))

    system = FirstOrderSystem("ranks", (NODE,), (beats,), fo.exists(NODE, is_best), ())
    assert fo.generalized(is_best(fo.fresh(NODE))) in atoms_of(system, 1) - atoms_of(system, 0)


def test_tickets_from_an_unbounded_counter_differ_for_any_size():
    counter = Symbol("counter", (), fo.Numbers())
    ticket = Symbol("ticket", (NODE,), fo.Maybe(fo.Numbers()))
    node, [x], none = Symbol("node", (), NODE), ticket.parameters, fo.literal(None, ticket.result)
    updates = {
        counter: fo.add(counter(), fo.number(1)),
        ticket: fo.if_(fo.equal(x, node()), fo.some(counter()), ticket(x)),
    }
    start = fo.and_(fo.equal(counter(), fo.number(0)), every(lambda a: fo.equal(ticket(a), none)))
    draw = Transition("draw", (node,), fo.TRUE, updates)
    system = FirstOrderSystem("tickets", (NODE,), (counter, ticket), start, (draw,))
    differ = every(
        lambda a, b: fo.or_(
            fo.equal(a, b), fo.equal(ticket(a), none), fo.not_(fo.equal(ticket(a), ticket(b)))
        )
    )
    claim = Invariant("differ", differ)
    assert check_for_any_size(system, claim, first_proposal(system, claim))


def test_simulation_visits_exactly_the_reachable_states_of_two_nodes():
    system, sizes = without_lemmas()[0], {"Node": 2}
    instance = Instance(system, sizes, 0, lambda: None)

    def latches(state):
        tables = instance.now.tables
        signals = (tables[s][row][value] for s in state for row, value in state[s].items())
        return frozenset(signal for signal in signals if not signal & 1)

    start = {
        symbol: dict.fromkeys(rows(symbol, sizes), False if symbol.result == fo.Truth() else None)
        for symbol in system.variables
    }
    reachable, queue = {latches(start)}, [start]
    for state in queue:
        for action, values in product(system.actions, product(range(2), repeat=2)):
            arguments = {s: {(): v} for s, v in zip(action.parameters, values, strict=True)}
            after = successor(action, state, arguments, sizes)
            if after is not None and latches(after) not in reachable:
                reachable.add(latches(after))
                queue.append(after)
    samples = Simulator(instance, Random(0)).run([latches(start)], 256, 15)
    assert {samples.state(1 << lane) for lane in range(samples.count)} == reachable


def test_a_run_can_raise_ballots_whose_ranges_start_at_different_numbers():
    ranges = (fo.Numbers(0, 2), fo.Numbers(1, 2))
    promised, ballots = ([Symbol(f"{name} {x.low}", (), x) for x in ranges] for name in "ab")
    updates = {old: new() for old, new in zip(promised, ballots, strict=True)}
    promise = Transition("promise", tuple(ballots), fo.TRUE, updates)
    system = FirstOrderSystem("ballots", (), tuple(promised), fo.TRUE, (promise,))
    instance = Instance(system, {}, 0, lambda: None)
    start = frozenset(group[0] for group in instance.state)
    samples = Simulator(instance, Random(0)).run([start], 256, 8, ranges)
    assert len({samples.state(1 << lane) for lane in range(samples.count)}) == 3 * 2


def decided(nodes, **options):
    system, claim = without_lemmas(**options)
    grounding = ground(system, {"Node": [f"n{n}" for n in range(nodes)]}, [claim.formula])
    engines = OneSize(LemmaFinder(system, {claim.name: claim}), grounding).engines(Engines())
    checker = Checker(grounding.system, plenty, engines)
    return decide(checker, Always(claim.name, grounding.formula(claim.formula)), 12)


@pytest.mark.slow
def test_lemmas_from_few_nodes_prove_an_election_of_five():
    verdict = decided(5)
    assert isinstance(verdict, Proved)
    assert verdict.engine == "inference"


@pytest.mark.slow
def test_an_election_of_six_in_which_half_suffices_is_still_refuted():
    assert isinstance(decided(6, or_half=True), Refuted)


@pytest.mark.slow
def test_lemmas_about_sets_exclude_split_brain_of_five_windows_nodes():
    system, claim = without_instances(5, WindowsVersion.WINDOWS_2022)
    system = replace(system, lemmas=())
    [guess] = Unbounded().guessers
    lemmas = guess(system, claim, Checker(system, plenty).known, plenty)
    only_induction = Engines(searchers=(), unbounded=None)
    assert not isinstance(decide(Checker(system, plenty, only_induction), claim, 0), Proved)
    offered = replace(system, lemmas=tuple(lemmas))
    assert isinstance(decide(Checker(offered, plenty, only_induction), claim, 0), Proved)
