"""Proofs, counterexamples to induction and certificates for specs with unbounded state."""

from collections import deque
from pathlib import Path

import pytest

import quorate as q
from quorate.checker.deciding.accept import by_generalisation
from quorate.checker.deciding.any_size import AnySizeProver
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.results import Result
from quorate.checker.specs.explicit_batch import ExplicitBatch
from quorate.checker.specs.files import Settings, SpecScenario, claims_of, spec_claims
from quorate.checker.specs.induction import StepFinder
from quorate.checker.specs.walking import keeps_growing
from quorate.engines.inference.atoms import Cube, Literal, Vocabulary
from quorate.errors import EvidenceError
from quorate.evidence.first_order import AnySizeChecker
from quorate.spec.printing import lemma_source
from quorate.system import Unknown
from quorate.system.cpu_time import countdown
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import evaluate
from quorate.system.first_order.small_counts import without_counting
from quorate.system.first_order.solver import Solver, Undecided, Unsatisfiable
from tests.checker.specs import unbounded_specs as specs
from tests.cli.running import quorate
from tests.spec.compiler.agreement import module_of
from tests.sweeping import more, one_in


def model_of(spec):
    return SpecScenario(Settings().instances(spec)[-1]).ungrounded_model


@pytest.mark.slow
@pytest.mark.parametrize(
    "name",
    [
        *("WaitingLine", "ChannelWithLemma", "FreshIds", "CountedIds", "Bank", "Election"),
        *more(["BatchedShipping", "Ledger", "OrderedNetwork", "MajorityCommit"]),
        *more(["Deduplication", "Slots"]),
    ],
)
def test_every_property_is_proved_for_any_size_and_length(name):
    model = model_of(getattr(specs, name))
    assert model.slice.is_whole
    prover = AnySizeProver(model, countdown(120))
    answers = [prover.prove(claim) for claim in model.properties.values()]
    assert [answer for answer in answers if isinstance(answer, Unknown)] == []


class LongLedger(specs.Bank):
    @q.action
    def forget(self):
        q.require(len(self.entries) > 1000)
        self.entries.pop()


class LargeIds(specs.CountedIds):
    @q.action
    def skip(self):
        q.require(1000 in self.seen)
        self.counter += 1


@pytest.mark.slow
@pytest.mark.parametrize(("spec", "name"), [(LongLedger, "total"), (LargeIds, "size")])
def test_a_bug_beyond_the_numbers_that_inference_studies_prevents_the_proof(spec, name):
    model = model_of(spec)
    assert isinstance(AnySizeProver(model, countdown(1.5)).prove(model.properties[name]), Unknown)


@pytest.mark.slow
def test_the_lemma_that_z3_cannot_decide_is_named(monkeypatch):
    model, check = model_of(specs.ChannelWithLemma), Solver.check
    deliver = next(action for action in model.first_order.actions if action.name == "deliver")
    hard = fo.not_(deliver.after(model.properties["whole"].formula))

    def giving_up(solver, formulas, *limits):
        return Undecided("it gave up") if formulas[0] is hard else check(solver, formulas, *limits)

    monkeypatch.setattr(Solver, "check", giving_up)
    monkeypatch.setattr("quorate.checker.deciding.inferred.LemmaFinder.proposals", lambda *_: ())
    answer = AnySizeProver(model, countdown(60)).prove(model.properties["prefix"])
    assert "'deliver preserves whole' was not decided: it gave up" in answer.reason


def test_a_lemma_cannot_assume_that_the_integers_have_a_maximum():
    system = model_of(specs.Bank).first_order
    largest = fo.or_else(fo.max_(fo.Numbers(), fo.some), fo.number(0))
    lemma = fo.Invariant("absurd", fo.less(largest, fo.number(0)))
    with pytest.raises(EvidenceError, match="infinitely many"):
        AnySizeChecker(system).check(lemma, [lemma], countdown(60))


@pytest.mark.parametrize("compare", [fo.equal, fo.less, lambda left, right: fo.less(right, left)])
@pytest.mark.parametrize("limit", range(3))
def test_a_small_count_means_the_same_with_quantifiers(compare, limit):
    has = fo.Symbol("has", (fo.Numbers(), fo.Truth()), fo.Truth(), is_sparse=True)
    count = fo.sum_(
        fo.Numbers(),
        lambda n: fo.sum_(fo.Truth(), lambda b: fo.if_(has(n, b), fo.number(1), fo.number(0))),
    )
    comparison, rows = (
        compare(count, fo.number(limit)),
        [(0, True), (0, False), (1, True), (2, True)],
    )
    for size in range(len(rows) + 1):
        state = {has: dict.fromkeys(rows[:size], True)}
        expected = compare(fo.number(size), fo.number(limit)).data
        assert evaluate(without_counting(comparison), state, {}, window=range(3)) == expected


def test_a_counterexample_to_induction_has_lists():
    step = StepFinder(model_of(specs.Channel).spec, {}, countdown(60)).find("prefix")
    [value] = step.instance.members[specs.Value]
    assert step.run.initial == {"sent": [], "wire": deque([value]), "received": []}
    assert step.run.steps[0].state["received"] == [value]


@pytest.mark.slow
def test_a_counterexample_to_induction_has_finite_sets():
    step = StepFinder(model_of(specs.CountedIds).spec, {}, countdown(60)).find("size")
    assert step.run.initial == {"counter": 1, "seen": {1}}


@pytest.mark.slow
@pytest.mark.parametrize("name", ["Channel", *more(["Ledger", "BatchedShipping", "Slots"])])
def test_every_atom_means_the_same_when_it_is_printed(name):
    spec = model_of(getattr(specs, name)).spec
    solver, encodings = Solver(spec.system.sorts), [x.formula for x in spec.system.lemmas]
    for atom in Vocabulary(spec.system, []).level(1):
        for positive in (False, True):
            formula = Cube((Literal(atom, (*range(len(atom.parameters)),), positive),)).lemma
            source = lemma_source(spec, formula)[1]
            differ = fo.not_(fo.equal(formula, spec.compile_lemma(source).formula))
            assert isinstance(solver.check([differ, *encodings], 10), Unsatisfiable), source


class FiftyIds(specs.CountedIds):
    @q.constraint
    def few(self):
        return self.counter < 50


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "grows"),
    [(FiftyIds, False), (specs.Channel, True), (specs.Election, True), (specs.WaitingLine, False)],
)
def test_only_a_state_without_bounds_seems_to_grow(spec, grows):
    assert keeps_growing(Settings().instance(spec)) == grows


JOURNAL = """\
import quorate as q

class Node(q.Sort):
    sizes = {sizes}

class Journal(q.Spec):
    log: list[Node] = []
    writers: set[Node] = set()

    @q.action
    def write(self, node: Node):
        self.log.append(node)
        if {condition}:
            self.writers.add(node)

    @q.always
    def writers_are_known(self):
        return all(node in self.writers for node in self.log)
"""


@pytest.mark.slow
@pytest.mark.parametrize("sizes", ["(2, q.ANY)", *more(["(2,)"])])
def test_the_certificates_of_an_endless_spec_fit_only_that_spec(tmp_path, sizes):
    def run(command, condition):
        (tmp_path / "journal.py").write_text(JOURNAL.format(sizes=sizes, condition=condition))
        return quorate(*command.split(), "--jobs", 1, "--timeout", 20, cwd=tmp_path)

    proved = run("verify journal.py --certificates proofs", "True")
    assert (proved.returncode, "Warning" in proved.stdout) == (0, False)
    recheck = "recheck proofs --against journal.py --complete"
    assert run(recheck, "True").returncode == 0
    assert run(recheck, "len(self.log) < 1000").returncode == 1


@pytest.mark.slow
def test_a_bug_that_needs_more_nodes_is_refuted(monkeypatch):
    # Without inference and a long search, no attempt has to wait for its time limit.
    monkeypatch.setattr("quorate.checker.deciding.inferred.LemmaFinder.proposals", lambda *_: ())
    monkeypatch.setattr(
        ExplicitBatch, "searched_up_to", lambda batch, query, *_, **__: batch.result(query)
    )
    text = JOURNAL.format(sizes="(2, q.ANY)", condition="len(self.writers) < 3")
    two_nodes, any_size = (
        next(decide_batch([Query(claims_of(instance)[0], QueryKind.CLAIM)], 60, certify=False))
        for instance in Settings().instances(module_of(text)["Journal"])
    )
    assert isinstance(two_nodes.answer, ProofFound)
    assert len(any_size.counterexample) == 4


SUGGESTED_LEMMAS = """
    @q.lemma
    def next_id_5188(self) -> bool:
        return self.next_id >= 0

    @q.lemma
    def leases_ready_29f7(self, n: int, n2: int) -> bool:
        return n not in self.leases or n2 < 0 or n2 >= len(self.ready) or (self.ready[n2] != n)
"""
PROTOCOLS = {
    file.stem: file.read_text(encoding="utf-8")
    for file in Path(__file__).with_name("protocols").glob("*.py")
}
PROTOCOLS["work_queue_with_lemmas"] = PROTOCOLS["work_queue"] + SUGGESTED_LEMMAS
PROTOCOLS["kafka_with_bug"] = PROTOCOLS["kafka"].replace(
    "del r.log[self.hw :]", "del r.log[max(self.hw, r.leo - 6) :]"
)


@pytest.mark.slow
@pytest.mark.parametrize("name", one_in(9, sorted(PROTOCOLS, reverse=True)))
def test_a_protocol_in_natural_python_is_proved_unless_it_has_a_bug(tmp_path, name):
    (tmp_path / "spec.py").write_text(PROTOCOLS[name], encoding="utf-8")
    has_bug = name.endswith("_with_bug")  # A failed proof uses up its share of the time limit.
    checked = quorate(
        "check", "spec.py", "--jobs", 1, "--timeout", 20 if has_bug else 60, cwd=tmp_path
    )
    assert checked.returncode == has_bug, checked.stdout


FEW_IDS = """\
import quorate as q

class FewIds(q.Spec):
    used: set[int] = set()

    @q.action
    def take(self):
        self.used.add({taken})

    @q.always
    def is_small(self, n: int):
        return n not in self.used or n <= 3
"""


@pytest.mark.slow
@pytest.mark.parametrize(("taken", "code"), [("3", 0), ("4", 1), ("sum([3, 3, 3])", 3)])
def test_a_search_does_not_prove_a_property_about_every_int(tmp_path, taken, code):
    file = tmp_path / "ids.py"
    file.write_text(FEW_IDS.format(taken=taken))
    seconds = 4 if code == 3 else 60  # Only an undecided check waits for its time limit.
    assert quorate("check", file, "--jobs", 1, "--timeout", seconds).returncode == code


@pytest.mark.slow
def test_an_ordered_network_needs_no_lemma_about_its_channels():
    model = model_of(specs.OrderedNetwork)
    _, engine = AnySizeProver(model, countdown(60)).prove(model.properties["no-errors"])
    assert engine == "induction"


class StopsBeforeZero(q.Spec):
    is_done: bool = False
    divisor: dict[bool, int] = {False: 1, True: 0}

    @q.action
    def finish(self):
        self.is_done = any(1 // divisor for divisor in self.divisor.values())

    @q.always
    def never_done(self):
        return not self.is_done

    @q.sometimes
    def finishes(self):
        return self.is_done


def test_a_proof_states_that_it_needs_no_error_in_any_order():
    *claims, _ = claims_of(Settings().instance(StopsBeforeZero))
    proofs = [Result(Query(c, QueryKind.CLAIM), ProofFound((), "ic3"), 0.0, {}) for c in claims]
    condition = "no method raises an error, even for items that an early exit skips"
    assert [proof.condition for proof in proofs] == [condition, condition]


class AddsTrue(q.Spec):
    """Python keeps the 1 that equals True, so `finish` is no error."""

    ticks: int = 0
    ids: set[int] = {1}
    is_done: bool = False

    @q.action
    def tick(self, node: specs.Node):
        self.ticks += 1

    @q.action
    def finish(self):
        q.require(self.ticks == 10**9)
        self.ids.add(True)
        self.is_done = True

    @q.always
    def never_done(self):
        return not self.is_done


@pytest.fixture
def suspecting_an_error(monkeypatch):
    monkeypatch.setattr("quorate.spec.compiler.type_rules._is_lookalike", lambda *_: False)


@pytest.mark.slow
@pytest.mark.usefixtures("suspecting_an_error")
def test_a_fixed_size_is_not_proved_without_a_step_in_which_the_compiler_suspects_an_error(
    monkeypatch,
):
    # The comparison with CPython would notice the planted bug before this safeguard is needed.
    monkeypatch.setattr("quorate.checker.deciding.accept.compare", lambda *_: None)
    claim = claims_of(Settings().instance(AddsTrue))[0]
    [result] = decide_batch([Query(claim, QueryKind.CLAIM)], 3, certify=False)
    assert result.is_undecided
    assert "finish raises preserves no-errors" in result.reason


@pytest.mark.usefixtures("suspecting_an_error")
def test_a_searched_size_inherits_a_proof_only_together_with_its_condition():
    claims = spec_claims(AddsTrue, Settings())
    query, proof = Query(claims[0], QueryKind.CLAIM), ProofFound((), "induction")
    assert by_generalisation(query, {claims[0].follows_from: proof}) is None
    assert by_generalisation(query, dict.fromkeys(claims, proof)) is proof


KEYED = """\
import enum
from typing import Annotated, Literal, NamedTuple
import quorate as q

Bit = Annotated[int, q.Range(0, 1)]
Level = enum.IntEnum("Level", ["LOW"])
Word = enum.StrEnum("Word", ["yes"])

class Pair(NamedTuple):
    left: Bit
    right: Bit

class Keyed(q.Spec):
    keys: {declaration}

    @q.action
    def step(self):
        self.keys{change}
"""


@pytest.mark.parametrize(
    ("declaration", "change", "is_compiled"),
    [
        ("set[Bit] = {1}", ".add(True)", False),
        ("set[bool] = {True}", ".add(1)", False),
        ("set[Bit] = {1}", " |= {True}", False),
        ("set[Level] = {Level.LOW}", ".add(1)", False),
        ("set[Literal[1, 2]] = {1}", ".add(True)", False),
        ("set[Word] = {Word.yes}", ".add('yes')", False),
        ("set[Pair] = {Pair(0, 1)}", ".add((0, 1))", False),
        ("set[Pair | None] = {Pair(0, 1)}", ".add(Pair(0, True))", False),
        ("dict[Bit, bool] = {1: False}", "[True] = True", False),
        ("set[Bit] = {1}", " &= {True}", False),
        ("set[Pair] = {Pair(0, 1)}", " = self.keys & {Pair(0, True)}", False),
        ("set[Bit | None] = {1}", " &= {1, None}", True),
        ("set[Bit] = {1}", ".add(2)", True),
        ("set[Pair] = {Pair(0, 1)}", ".add(Pair(0, 2))", True),
        ("dict[Bit, Bit] = {1: 0}", "[1] = True", True),
    ],
)
def test_a_key_that_only_equals_one_of_its_type_is_left_to_python(declaration, change, is_compiled):
    spec = module_of(KEYED.format(declaration=declaration, change=change))["Keyed"]
    assert (SpecScenario(Settings().instance(spec)).not_compiled is None) == is_compiled


BOXED = """\
from dataclasses import dataclass, field
from typing import Annotated
import quorate as q

class Ring(list):
    def append(self, item):
        self[:] = [item]

@dataclass
class Base:
    term: int = 0
    def bump(self):
        self.term += 1
        return ""

@dataclass
class Box(Base):
    {member}

class Boxed(q.Spec):
    box: Box = Box()

    @q.action
    def step(self):
        {step}

    @q.always
    def safe(self):
        return self.box.term == 0
"""


def boxed(member, step):
    spec = module_of(BOXED.format(member=member, step=step))["Boxed"]
    return SpecScenario(Settings().instance(spec))


@pytest.mark.parametrize(
    ("member", "step", "is_compiled"),
    [
        ("count = Base.bump", "text = f'{self.box.count()}'", False),
        ("__str__ = Base.bump", "text = str(self.box)", False),
        ("def __str__(self): return f'{self.term}'", "text = str(self.box)", True),
        ("log: list[int] = field(default_factory=Ring)", "self.box.log.append(1)", False),
        ("term = property(lambda self: 0, lambda self, term: None)", "self.box.bump()", False),
    ],
)
def test_a_record_with_hidden_behaviour_is_not_compiled(member, step, is_compiled):
    assert boxed(member, step).ungrounded_model.can_prove("safe") == is_compiled


def test_a_guard_in_a_method_of_a_record_makes_its_maximum_length_a_condition():
    member = (
        "log: Annotated[list[bool], q.Length(2)] = field(default_factory=list)\n"
        "    def put(self): q.require(len(self.log) < 2); self.log.append(True)"
    )
    assert boxed(member, "self.box.put()").bounds == ("the maximum length of 2 for box",)


def with_two_sorts_called_node(*sizes):
    host, disk = (type("Node", (q.Sort,), {"sizes": listed}) for listed in sizes)
    annotations = {"hosts": set[host], "disks": set[disk]}
    spec = type("Storage", (q.Spec,), {"__annotations__": annotations})
    return Settings().instances(spec)[-1].sorts


def test_sorts_may_share_a_name_only_if_they_have_the_same_fixed_sizes():
    assert len(with_two_sorts_called_node((2, 3), (2, 3))) == 2
    for sizes in [((2,), (3,)), ((2, q.ANY), (2, q.ANY))]:
        with pytest.raises(q.InputError, match="two sorts are called Node"):
            with_two_sorts_called_node(*sizes)


LOOKALIKES = """\
import enum
from typing import Annotated, NamedTuple
import quorate as q

Bit = Annotated[int, q.Range(0, 1)]
Level, Rank = enum.IntEnum("Level", ["LOW"]), enum.IntEnum("Rank", ["FIRST"])
Client, Server = enum.Enum("State", ["IDLE"]), enum.Enum("State", ["IDLE"])
Host, Disk = (type("Id", (q.Sort,), dict()) for _ in range(2))
Term = type("Id", (q.OrderedSort,), dict())
Reader, Writer = (type("User", (q.Sort,), dict(sizes=(2, q.ANY))) for _ in range(2))

class Row(NamedTuple):
    bit: Bit

class Lookalikes(q.Spec):
    bits: set[Bit] = set()
    flag: bool = False

    @q.process
    def run(self, {parameters}):
        {body}
        yield
"""


def lookalikes(parameters, body="pass", **sizes):
    spec = module_of(LOOKALIKES.format(parameters=parameters, body=body))["Lookalikes"]
    return SpecScenario(Settings(sizes).instance(spec))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("parameters", "body", "reason"),
    [
        ("state: Client | Server", "pass", "same name"),
        ("host: Host, term: Term", "pass", "only one is ordered"),
        ("level: Level | Rank", "pass", "are equal"),
        ("b: bool", "s = Client.IDLE if b else Server.IDLE; yield; assert s", "same name"),
        ("", "assert any(v is Level.LOW for v in self.bits | {Level.LOW})", "equal items"),
        ("", "assert any(k is True for k, _ in list({1: 0, True: 1}.items()))", "equal items"),
        ("", "assert any(v is True for v in {b or True for b in self.bits})", "equal items"),
        ("", "assert any(isinstance(v, Row) for v in {(1,), Row(1)})", "may be equal"),
        ("", "assert {frozenset({1})} & {frozenset({True})}", "equal items"),
    ],
)
def test_values_that_the_encoding_would_confuse_are_left_to_python(parameters, body, reason):
    scenario = lookalikes(parameters, body)
    assert reason in scenario.not_compiled.reason
    assert not scenario.slice.is_whole


@pytest.mark.parametrize("result", ["level == rank", "any(v for _, v in {(0, 1), (1, True)})"])
def test_equal_values_of_different_types_are_compiled_if_they_stay_apart(result):
    assert lookalikes("level: Level, rank: Rank", f"self.flag = {result}").not_compiled is None


def test_sorts_with_one_name_share_a_domain():
    system = lookalikes("host: Host, disk: Disk").ungrounded_model.first_order
    assert system.sorts == (fo.Members("Id"),)


SHARED_NAME = """\
import quorate as q

Reader = type("User", (q.Sort,), dict(sizes=(2, q.ANY)))
Writer = type("User", (q.Sort,), dict(sizes=(3, q.ANY)))

class Library(q.Spec):
    loans: int = 0

    @q.action
    def lend(self, reader: Reader, writer: Writer):
        self.loans += 1

    @q.always
    def counted(self):
        return self.loans >= 0
"""


@pytest.mark.slow
@pytest.mark.parametrize("size", [2, *more([10])])
def test_sorts_with_one_name_are_proved_only_at_the_size_that_is_given(tmp_path, size):
    file = tmp_path / "library.py"
    file.write_text(SHARED_NAME, encoding="utf-8")
    result = quorate("check", file, "--size", f"User={size}", "--timeout", "10")
    assert result.returncode == 0, result.stderr
    assert f"PROVED for {size} User; other sizes were not checked" in result.stdout
