"""quorate agrees with the reference on generated specs."""

import ast

import pytest
from hypothesis import HealthCheck, Phase, assume, event, given, reject, seed, settings

import quorate as q
from quorate.engines.spec_search.lazy import Reader
from quorate.spec.compiler.statements import Statements
from quorate.spec.history_summaries import Summaries
from tests.spec.fuzzing.comparison import Comparison
from tests.spec.fuzzing.strategies import KINDS
from tests.sweeping import TIMES, more

pytestmark = pytest.mark.slow

SPECS_PER_KIND = 2 if TIMES == 1 else 10 * TIMES


class MismatchError(AssertionError):
    def __init__(self, mismatches, source):
        super().__init__("\n".join([*mismatches, "", source]))
        self.source = source


def fuzzer(kind, count, *, shrinks=True):
    """Make a Hypothesis test that compares `count` different specs."""
    passed = set()

    @settings(
        max_examples=count,
        phases=[Phase.generate, Phase.shrink] if shrinks else [Phase.generate],
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
    )
    @given(KINDS[kind])
    def compare(source):
        assume(source not in passed)
        try:
            comparison = Comparison(source)
        except q.InputError:
            reject()  # Random code often looks like one of the mistakes that quorate refuses.
        if comparison.mismatches:
            raise MismatchError(comparison.mismatches, source)
        passed.add(source)
        for name, result in comparison.results.items():
            event(f"{name}: {result.verdict}")

    return compare


@pytest.mark.drawn
@pytest.mark.parametrize("kind", KINDS)
def test_verdicts_agree_with_the_reference(kind):
    test = fuzzer(kind, SPECS_PER_KIND)
    # Without its own seed, every kind would begin with the same attributes and statements.
    (seed(kind)(test) if TIMES == 1 else test)()


def omit_dicts_from_cache_key(monkeypatch):
    """A call that reads a whole dict is cached as if it had not read it."""
    monkeypatch.setattr(
        Reader, "entries", lambda self, split: self.layout.entries(split, self.state)
    )


def compile_branches_as_guards(monkeypatch):
    """A step is lost if the condition of an `if` statement is false."""
    original = Statements._statement

    def statement(self, node):
        if isinstance(node, ast.If):
            self.execution.require(self.test(node.test))
        original(self, node)

    monkeypatch.setattr(Statements, "_statement", statement)


def merge_histories_with_different_results(monkeypatch):
    """Two linearizable histories are merged if they leave the same calls open."""
    original = Summaries.number

    def number(self, history):
        def key(summary):
            return summary and summary._replace(configurations=bool(summary.configurations))

        if (right := original(self, history)) is None:
            return None
        return [*map(key, self._summaries)].index(key(self._summaries[right]))

    monkeypatch.setattr(Summaries, "number", number)


@pytest.mark.parametrize(
    ("plant_bug", "kind"),
    [
        (omit_dicts_from_cache_key, "python"),
        *more(
            [
                (compile_branches_as_guards, "any_size"),
                (merge_histories_with_different_results, "histories"),
            ]
        ),
    ],
)
def test_a_planted_bug_is_found(monkeypatch, plant_bug, kind):
    with monkeypatch.context() as patch:
        plant_bug(patch)
        with pytest.raises(MismatchError) as caught:
            seed(0)(fuzzer(kind, 300, shrinks=False))()
    assert Comparison(caught.value.source).mismatches == []
