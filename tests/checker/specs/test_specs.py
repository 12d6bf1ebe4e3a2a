"""Specs as the models of families, and the claims of their sizes."""

import pickle
from dataclasses import dataclass

import pytest

import quorate as q
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.deciding.completion import complete_results
from quorate.checker.query import ProofFound, Query, QueryKind, queries_about
from quorate.checker.results import MODEL, Result
from quorate.checker.specs.claims import SpecMutant, spec_claim
from quorate.checker.specs.files import Settings, spec_claims
from quorate.checker.specs.model import SpecModel
from quorate.spec.instance import SpecInstance
from quorate.system import Unknown


class Node(q.Sort):
    sizes = (2, 3, q.ANY)


class Value(q.Sort):
    sizes = (1, 2)


class Lock(q.Spec):
    holders: dict[Node, Value] = {}

    @q.action
    def take(self, node: Node, value: Value) -> None:
        q.require(not self.holders)
        self.holders[node] = value

    @q.always
    def one_holder(self) -> bool:
        return len(self.holders) <= 1

    @q.sometimes
    def is_held(self) -> bool:
        return len(self.holders) > 0


class Greedy(Lock):
    def take(self, node: Node, value: Value) -> None:
        self.holders[node] = value


@dataclass(frozen=True)
class Rack:
    name: str
    nodes: tuple[str, ...]
    label = "rack"

    @property
    def subject(self):
        return self

    @property
    def instance(self):
        return SpecInstance(Lock, {"Node": self.nodes})

    def sentences(self):
        yield "nodes do not fail"

    def model(self):
        return SpecModel(self.instance)


@pytest.mark.slow
def test_a_family_words_its_own_claim_with_a_cover_and_a_mutant():
    mutant = SpecMutant("GREEDY", "nobody waits", Greedy)
    scenario = Rack("rack 1", ("anna", "bert"))
    claim = spec_claim(scenario, "one_holder", cover="is_held", name="exclusive", mutants=(mutant,))
    assert pickle.loads(pickle.dumps(claim)) == claim
    queries = queries_about(claim, thorough=True)
    results = [next(decide_batch([query], 30, certify=False)) for query in queries]
    assert [result.verdict for result in results] == ["proved", "refuted", "reached"]
    assert "take(node=anna" in results[1].run.text


@pytest.mark.parametrize(("engine", "second"), [("ic3", "proved"), (MODEL, "unknown")])
def test_a_proof_for_any_size_decides_the_sizes_that_it_covers(engine, second):
    claims = [claim for claim in spec_claims(Lock, Settings()) if claim.name == "one-holder"]
    assert [claim.subject.name for claim in claims] == [
        "Lock, 2 Node with 1 Value",
        "Lock, 3 Node with 2 Value",
        "Lock, any number of Node with 2 Value",
    ]
    answers = [Unknown("no time", engine), Unknown("no time", engine), ProofFound((), "induction")]
    results = [
        Result(Query(claim, QueryKind.CLAIM), answer, 0.0, {})
        for claim, answer in zip(claims, answers, strict=True)
    ]
    assert [result.verdict for result in complete_results(results)] == ["unknown", second, "proved"]
