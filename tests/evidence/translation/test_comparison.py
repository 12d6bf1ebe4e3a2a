"""The comparison with CPython finds mistranslations wherever they hide, and has no false alarms."""

import math
import os
import subprocess
import sys
from pathlib import Path

import pytest
from hypothesis import HealthCheck, given, reject, strategies as st

import quorate as q
from quorate.checker.deciding.accept import objection_to
from quorate.checker.specs.model import SpecModel
from quorate.evidence.translation.agreement import Disagreement
from quorate.evidence.translation.expectations import SOLVER_SECONDS
from quorate.evidence.translation.exploration import NotCompared, compare
from quorate.spec.compiler.omissions import Omissions
from quorate.spec.instance import SpecInstance
from quorate.system.first_order import grounding, solver, translation
from quorate.system.first_order.evaluation import _RULES
from quorate.system.first_order.solver import Solver, Unsatisfiable
from quorate.system.first_order.terms import Op
from tests.evidence.translation import mutants
from tests.evidence.translation.examples import EXAMPLES, for_any_size, spec_of, translations
from tests.evidence.translation.planted import plant, source
from tests.spec.compiler.agreement import module_of
from tests.spec.compiler.constructs import PROCESSES
from tests.spec.fuzzing.strategies import KINDS, extended_steps
from tests.sweeping import examples, more, one_in

pytestmark = pytest.mark.slow

BREAK = "self.is_broken = bug()"
INTS = "x: int = 0; y: int = 0"
WIDE = "Annotated[int, q.Range(0, 10**6)]"
NETWORK = "q.Network, messages=Data, loses=True"
GROWING = "log: list[float] = []\n    @q.action\n    def grow(self): self.log.append(1)"
DEEP = "self.x == 123_456 and self.y == 3 * self.x + 1"


def behind(guard, state=INTS, **options):
    return source(f"q.require({guard})\n{BREAK}", state, **options)


HIDING_PLACES = {
    "a lost step": source("q.require(bug())"),
    "an extra step": source("q.require(not bug())"),
    "a lost deep step": source(f"q.require({DEEP})\nq.require(bug())", INTS),
    "an error": source("assert not bug()"),
    "a deep error": source(f"q.require({DEEP})\nassert not bug()", INTS),
    "a false error": source("assert bug()"),
    "a range": source("self.x = 2 if bug() else 1", "x: Annotated[int, q.Range(0, 1)] = 0"),
    "a lost key": source("if bug():\n    self.d.clear()", "d: dict[Node, bool] = q.each(False)"),
    "init": source(BREAK, role="init"),
    "an error in init": source("assert not bug()", role="init"),
    "a picky init": behind(DEEP, "x: q.Const[int]; y: q.Const[int]", role="init"),
    "a branch of init": source(f"if {DEEP}:\n    {BREAK}", "x: int; y: int", role="init"),
    "a deep guard": behind(DEEP),
    "a deep branch": source(f"if {DEEP}:\n    {BREAK}", INTS),
    "a rare argument": behind("k == self.x + 98_765", parameters="k: int"),
    "a large size": behind("len(Node) > 20"),
    "a branch for a large size": source(f"if len(Node) == 9:\n    {BREAK}"),
    "a large quorum": behind("len(self.votes) >= 12", "votes: set[Node] = set()"),
    "a full pool": behind("len(self.open) >= 256", "open: set[Node] = set()"),
    "a long list": behind("len(self.log) == 10_000", "log: list[Node] = []"),
    "a large set": behind("len(self.seen) >= 40", "seen: set[int] = set()"),
    "a large item": behind("5000 in self.seen and 7000 in self.seen", "seen: set[int] = set()"),
    "a large sum": behind("sum(self.log) == 777", "log: list[int] = []"),
    "a wide range": behind("(5, 70_000) in self.seen", f"seen: set[tuple[{WIDE}, {WIDE}]] = set()"),
    "a pick": source(f"if q.choose(range(6)) == 4:\n    {BREAK}"),
    "a process": source(
        f"k = self.x\nyield\nq.require({DEEP})\nyield\nif k == 55_555:\n    {BREAK}",
        INTS,
        role="process",
    ),
    "a network": behind("self.receive(Data).term == 4321", bases=NETWORK),
    "an ordered network": behind("self.receive().term == 4321", bases=f"{NETWORK}, ordered=True"),
    "a message with many ints": behind(
        "any(m == (111_111, 2, 333_333, self.x, 5) for m in self.sent)",
        f"{INTS}; sent: set[tuple[int, int, int, int, int]] = set()",
    ),
    "a slice": behind(f"self.load > 0.7 and {DEEP}", f"{INTS}; load: float = 0.0"),
    "an endless loop": source(f"k = self.x\nwhile k:\n    k -= 1\n{BREAK}", INTS),
    "always": source(f"return not ({DEEP} and bug())", INTS, role="always"),
    "a lemma": source("return not bug()", role="lemma"),
    "sometimes": source("return bug()", role="sometimes"),
    "each_step": source("return not bug()", role="each_step", parameters="after"),
    "a branch of each_step": source(
        f"return not ({DEEP} and after.x and bug())", INTS, role="each_step", parameters="after"
    ),
    "a large bound": source("self.x = min(self.x + 1, 65_535 + bug())", INTS),
    "a branch for a large set": source(f"if len(self.s) >= 6:\n    {BREAK}", "s: set[int] = set()"),
    "an omitted guard": behind("self.clock > 950.5", "clock: float = 0.0"),
    "a long omitted log": behind("len(self.log) > 30", GROWING),
    "a guard that is always false": source(
        "q.require(bug() and len(self.log) > 30)", GROWING.replace("float", "int")
    ),
    "a trigger": source("return bug(), self.is_broken", role="leads_to"),
    "a goal": source("return not bug()", role="eventually"),
    "a constraint": source("return bug()", role="constraint"),
    "an error in a property": source("assert not bug()\nreturn False", role="sometimes"),
}


@pytest.mark.parametrize("place", HIDING_PLACES)
def test_a_planted_bug_is_found_and_its_healthy_twin_passes(place, monkeypatch):
    spec = module_of(HIDING_PLACES[place])["Tested"]
    compare(for_any_size(spec))
    plant(monkeypatch)
    with pytest.raises(Disagreement):
        compare(for_any_size(spec))


def test_a_slice_that_overlooks_a_change_is_found(monkeypatch):
    spec = module_of(source("setattr(self, 'is_broken', True)"))["Tested"]
    monkeypatch.setattr(Omissions, "omit_everything", lambda *_: None)
    with pytest.raises(Disagreement, match="is_broken: False -> True"):
        compare(for_any_size(spec))


def test_a_bug_in_the_translation_to_smt_is_found(monkeypatch):
    spec = module_of(source("self.x += 1", INTS))["Tested"]
    call = translation._call
    monkeypatch.setattr(translation, "_call", lambda f, *rest: call(f.replace("+", "-"), *rest))
    with pytest.raises(Disagreement, match="in SMT"):
        compare(for_any_size(spec))


@pytest.mark.parametrize("role", ["action", "init"])
def test_a_bug_in_the_grounding_is_found(monkeypatch, role):
    spec = module_of(source("q.require(not self.is_broken)", role=role))["Tested"]
    conjuncts = grounding.Grounding._conjuncts

    def negated(self, term):
        is_target = (term is self.source.initial) == (role == "init")
        return conjuncts(self, grounding.fo.not_(term) if is_target else term)

    monkeypatch.setattr(grounding.Grounding, "_conjuncts", negated)
    with pytest.raises(Disagreement, match="in the grounded system"):
        compare(SpecModel(SpecInstance(spec)).translation)


def test_an_action_must_be_compared_unless_it_is_never_enabled():
    compare(for_any_size(module_of(behind("2 * self.x == 2 * self.y + 1"))["Tested"]))
    for guard in ("len(Node) > 100_000", "f'{self.x}' == '7654321'"):
        with pytest.raises(NotCompared, match="tested"):
            compare(for_any_size(module_of(behind(guard))["Tested"]))


@pytest.mark.parametrize(
    "body",
    [
        "self.x = self.x * self.x + 2",
        "if self.x == 4_294_967_295:\n    self.is_broken = True\nself.y = 3**self.x",
        "self.y = sum(1 for a in range(self.x) for b in range(9999))",
    ],
)
def test_a_runaway_step_does_not_stall_the_comparison(body):
    compare(for_any_size(module_of(source(body, INTS))["Tested"]))


def test_the_samples_print_and_log_nothing(capsys, caplog):
    text = "import logging\n" + source("print('split')\nlogging.error('split')")
    compare(for_any_size(module_of(text)["Tested"]))
    assert (capsys.readouterr().out, caplog.text) == ("", "")


def test_only_the_specs_of_quorate_itself_are_exempt(monkeypatch):
    spec = module_of(source(BREAK))["Tested"]
    spec.__module__ = "mailbox"
    plant(monkeypatch)
    assert isinstance(objection_to(SpecModel(SpecInstance(spec))), Disagreement)


def test_the_samples_do_not_depend_on_hashes():
    program = (
        "import sys\n"
        "from quorate.evidence.translation import exploration\n"
        "from tests.evidence.translation.examples import *\n"
        "exploration.check_backend = lambda _, sizes: print(\n"
        "    [at.work for at in sizes], sizes[0].python.random.random(), file=sys.__stdout__)\n"
        "for name in ('two_phase', 'queue_lock'):\n"
        "    exploration.compare(for_any_size(spec_of(name)))"
    )
    root, command = Path(__file__).parents[3], [sys.executable, "-c", program]
    first, second = (
        subprocess.check_output(command, cwd=root, env={**os.environ, "PYTHONHASHSEED": seed})
        for seed in "12"
    )
    assert first == second != b""


def test_every_operation_can_be_evaluated():
    assert _RULES.keys() == {*Op}


@pytest.mark.parametrize("example", one_in(12, EXAMPLES))
def test_no_construct_raises_a_false_alarm(example):
    for compiled in translations(spec_of(example)):
        compare(compiled)


GENERATED = {kind: extended_steps(kind) for kind in ("extended", "derived")}


def test_no_query_of_the_comparison_can_run_forever(monkeypatch):
    limits, solved = [], solver.solved

    def noted(z3_solver, seconds, *assumed):
        limits.append(seconds)
        return solved(z3_solver, seconds, *assumed)

    monkeypatch.setattr(solver, "solved", noted)
    compare(for_any_size(spec_of("quorum_write")))
    assert max(limits) <= SOLVER_SECONDS


def is_enabled_at_a_small_size(compiled, name):
    system = compiled.spec.system
    [guard] = (action.guard for action in system.actions if action.name == name)
    sizes = ({sort.name: size for sort in system.sorts} for size in range(1, 5))
    answers = (Solver(system.sorts, fixed).check([guard], math.inf) for fixed in sizes)
    return not all(isinstance(answer, Unsatisfiable) for answer in answers)


@pytest.mark.parametrize("kind", [*GENERATED, *more(KINDS)])
@examples(2, suppress_health_check=list(HealthCheck))
@given(st.data())
def test_no_generated_spec_raises_a_false_alarm(kind, data):
    try:
        every = [*translations(module_of(data.draw((GENERATED | KINDS)[kind]))["Generated"])]
    except q.InputError:
        reject()
    for compiled in every:
        try:
            compare(compiled)
        except NotCompared as refusal:
            # A random guard may never be true. z3 cannot show that if a slice leaves the guard
            # out, and cannot always show it for any size.
            if compiled.is_whole and is_enabled_at_a_small_size(compiled, refusal.args[0]):
                raise


@pytest.mark.parametrize(
    ("file", "function", "old", "example"),
    [
        (
            "values.py",
            "for_all",
            "logic.forall",
            "any(quorum <= self.a for quorum in self.quorums)",
        ),
        ("execution.py", "Execution.fail", "self.errors +=", "self.maybe + 1 > 0"),
        ("system.py", "_error_check", "and_(not_(FAILED()), not_", "self.x += 1; self.y = self.x"),
        ("layout.py", "UnboundedListLayout.write", "fo.less", "self.xs.insert(self.x * 2, 5)"),
        ("process_state.py", "ProcessLayout.write", "if_", PROCESSES[0]),
    ],
)
def test_a_mutant_of_the_compiler_is_caught(file, function, old, example):
    mutant = next(
        m for m in mutants.mutants_of(file) if m.function == function and m.old.startswith(old)
    )
    assert mutants.outcomes((mutant, [example])) == [(example, True, True)]
