"""Of queries that differ only in names, one is asked, and its answer counts for all."""

from dataclasses import dataclass, replace

import pytest

from quorate.checker.deciding.symmetry import Representatives, are_one
from quorate.checker.query import ProofFound, Query, QueryKind
from quorate.checker.results import Result
from quorate.system import Refuted, Trace, Unknown
from tests.families.lease import FENCED_CLAIM


@dataclass(frozen=True)
class Shape:
    """Claims of the same `kind` are equal. A run is explained with the `name` of the claim that it
    is explained for."""

    kind: str
    name: str

    def __eq__(self, other):
        return isinstance(other, Shape) and self.kind == other.kind

    def __hash__(self):
        return hash(self.kind)

    def renamed(self, trace, of):
        if self.name == "mute":
            raise ValueError("it has no words")
        return Trace({self.name: trace.initial[of.name]})


@dataclass(frozen=True)
class Named:
    """Circumstances with a symmetry class, except for the `odd` kind. The `broken` kind raises an
    error."""

    subject: str
    kind: str
    name: str

    def symmetry_class(self, claim):
        assert claim.scenario is self
        if self.kind == "broken":
            raise ZeroDivisionError
        return Shape(self.kind, self.name) if self.kind != "odd" else None


def asked(kind, name, subject="cluster", asked=QueryKind.CLAIM, mutant=None):
    claim = replace(FENCED_CLAIM, scenario=Named(subject, kind, name), about=name)
    return Query(claim, asked, mutant)


MUTANT = FENCED_CLAIM.mutants[0]

TABLE = [
    # why, the two queries, are they one
    ("in other names", asked("a", "x"), asked("a", "y"), True),
    ("of another kind", asked("a", "x"), asked("b", "y"), False),
    ("of another subject", asked("a", "x"), asked("a", "y", "another"), False),
    ("its premise", asked("a", "x"), asked("a", "y", asked=QueryKind.COVER), False),
    ("with a rule broken", asked("a", "x"), asked("a", "y", mutant=MUTANT), False),
    (
        "both with a rule broken",
        asked("a", "x", asked=QueryKind.MUTANT, mutant=MUTANT),
        asked("a", "y", asked=QueryKind.MUTANT, mutant=MUTANT),
        False,
    ),
    ("without a shape", asked("odd", "x"), asked("odd", "y"), False),
    ("whose shape cannot be told", asked("broken", "x"), asked("broken", "y"), False),
    ("of a family without shapes", Query(FENCED_CLAIM, QueryKind.CLAIM), asked("a", "x"), False),
]


@pytest.mark.parametrize(("why", "one", "other", "same"), TABLE)
def test_queries_are_symmetric_only_if_they_differ_in_names_alone(why, one, other, same):
    assert are_one(one, other) is same, why
    kindred = Representatives.among([one, other])
    assert kindred.firsts == ([0] if same else [0, 1])


def test_symmetric_queries_share_one_result_in_their_own_names():
    queries = [asked("a", "x"), asked("b", "z"), asked("a", "y"), asked("a", "mute")]
    kindred = Representatives.among(queries)
    assert kindred.firsts == [0, 1]
    run = Refuted(Trace({"x": 3}), "e", shortest=True)
    first = Result(queries[0], run, 1.0, {"file": "text"})
    said = list(kindred.answered(first))
    assert [result.query for result in said] == [queries[0], queries[2], queries[3]]
    assert said[0] is first
    assert said[1] == Result(
        queries[2],
        Refuted(Trace({"y": 3}), "e", shortest=True),
        0.0,
        {},
        decided_as=queries[0],
    )
    assert isinstance(said[2].answer, Unknown)
    assert "it has no words" in said[2].answer.reason
    alone = Result(queries[1], ProofFound((), "e"), 1.0, {})
    assert list(kindred.answered(alone)) == [alone]
