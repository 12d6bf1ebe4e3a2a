"""quorate agrees with the reference on generated specs."""

import ast
import re

import pytest
from hypothesis import HealthCheck, Phase, assume, given, reject, seed, settings

import quorate as q
from quorate.engines.spec_search.lazy import Reader
from quorate.spec.compiler import execution, values
from quorate.spec.compiler.lists import Lists
from quorate.spec.compiler.loops import UnorderedLoop
from quorate.spec.compiler.statements import Statements
from quorate.spec.history_summaries import Summaries
from quorate.spec.instance import SpecInstance
from tests.spec.compiler.agreement import ExtendedAgreement, module_of
from tests.spec.fuzzing.comparison import Comparison
from tests.spec.fuzzing.strategies import KINDS, LEAKS, extended_steps, leaking
from tests.sweeping import TIMES, examples, more, one_in

pytestmark = pytest.mark.slow

SPECS_PER_KIND = 2 if TIMES == 1 else 10 * TIMES


class MismatchError(AssertionError):
    def __init__(self, mismatches, source):
        super().__init__("\n".join([*mismatches, "", source]))
        self.source = source


def fuzz(specs, count, *, fixed_seed=None, symptom="", shrinks=True):
    """Compare `count` specs and return their verdicts. Only a mismatch with `symptom` fails."""
    passed, verdicts = set(), set()

    @settings(
        max_examples=count,
        phases=[Phase.generate, Phase.shrink] if shrinks else [Phase.generate],
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
    )
    @given(specs)
    def compare(source):
        assume(source not in passed)
        try:
            comparison = Comparison(source)
        except q.InputError:
            reject()  # Random code often looks like one of the mistakes that quorate refuses.
        if any(symptom in mismatch for mismatch in comparison.mismatches):
            raise MismatchError(comparison.mismatches, source)
        passed.add(source)
        verdicts.update(result.verdict for result in comparison.results.values())

    (compare if fixed_seed is None else seed(fixed_seed)(compare))()
    return verdicts


@pytest.mark.drawn
@pytest.mark.parametrize("kind", KINDS)
def test_verdicts_agree_with_the_reference(kind):
    # Without its own seed, every kind would begin with the same attributes and statements.
    verdicts = fuzz(KINDS[kind], SPECS_PER_KIND, fixed_seed=kind if TIMES == 1 else None)
    assert verdicts & {"proved", "refuted"} or kind.startswith("any_size")


@pytest.mark.drawn
@pytest.mark.parametrize("leak", one_in(8, LEAKS))
def test_no_proof_for_any_size_overlooks_uncompiled_code(leak):
    fuzz(leaking(leak), 1 + TIMES // 5)


def compare_steps(source):
    # These may stop early, in an order that the compiler does not know.
    is_exact = not re.search(r"\b(any|all)\(.* for v\d", source)
    try:
        agreement = ExtendedAgreement(SpecInstance(module_of(source)["Generated"]), is_exact)
    except q.InputError:
        reject()
    agreement.check_reachable(5)


@examples(5, suppress_health_check=list(HealthCheck))
@given(extended_steps("extended"))
def test_extended_steps_agree_with_the_interpreter(source):
    compare_steps(source)


@examples(5, suppress_health_check=list(HealthCheck))
@given(extended_steps("derived"))
def test_steps_with_derived_collections_agree_with_the_interpreter(source):
    compare_steps(source)


def test_a_planted_capture_of_variables_is_found(monkeypatch):
    @seed(0)
    @settings(
        max_examples=100,
        phases=[Phase.generate],
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
    )
    @given(extended_steps("derived"))
    def compare(source):
        compare_steps(source)

    monkeypatch.setattr(values.Case, "apart_from", lambda case, *_: case)
    with pytest.raises(AssertionError, match="step"):
        compare()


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


def ignore_index_errors(monkeypatch):
    """An index counts from the front, and is never out of range."""
    monkeypatch.setattr(Lists, "_existing", lambda _self, _sequence, index: index)


def ignore_changes_of_records(monkeypatch):
    monkeypatch.setattr(execution, "_changed_record", lambda old, *_: old)


def skip_search_loops(monkeypatch):
    monkeypatch.setattr(UnorderedLoop, "search", lambda *_: None)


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
    ("plant_bug", "kind", "symptom"),
    [
        (merge_histories_with_different_results, "histories", "could not be replayed"),
        *more(
            [
                (merge_histories_with_different_results, "histories", "is PROVED"),
                (omit_dicts_from_cache_key, "python", "is PROVED"),
                (compile_branches_as_guards, "any_size", "is PROVED"),
                (ignore_index_errors, "any_size_extended", "is PROVED"),
                (ignore_changes_of_records, "any_size_extended", "is PROVED"),
                (skip_search_loops, "any_size_extended", "is PROVED"),
            ]
        ),
    ],
)
def test_a_planted_bug_is_found(monkeypatch, plant_bug, kind, symptom):
    with monkeypatch.context() as patch:
        plant_bug(patch)
        # The comparison with CPython would withdraw a wrong proof before the fuzzer sees it.
        patch.setattr("quorate.checker.specs.translations.objection_to", lambda *_, **__: None)
        with pytest.raises(MismatchError) as caught:
            fuzz(KINDS[kind], 300, fixed_seed=0, symptom=symptom, shrinks=False)
    assert Comparison(caught.value.source).mismatches == []
