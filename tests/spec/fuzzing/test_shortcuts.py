"""A search that relies on the compiler for order and symmetry finds what the plain search finds."""

import pytest
from hypothesis import HealthCheck, Phase, given, reject, seed, settings

import quorate as q
from quorate.checker.claim_files import load_specs
from quorate.checker.specs.files import Settings, SpecScenario
from quorate.checker.specs.python_model import PythonModel
from quorate.engines.spec_search import search as searching
from quorate.spec.compiler.execution import Execution
from quorate.spec.order import OrderError
from tests.spec.fuzzing.strategies import searched
from tests.sweeping import examples

pytestmark = pytest.mark.slow

DEPTH = 2


@pytest.fixture
def compare(tmp_path_factory, monkeypatch):
    # The searches have to stop at exactly the same depth.
    monkeypatch.setattr(searching, "_BETWEEN_LOOKS", 0)

    def compare(source):
        path = tmp_path_factory.mktemp("spec") / "generated.py"
        path.write_text(source, encoding="utf-8")
        try:
            scenario = SpecScenario(Settings().instance(load_specs(path)[0]))
            if scenario.slice is None:
                reject()
            plain_model = PythonModel(scenario.instance)
            plain_model.refuse_unlisted()
            plain = search(plain_model)
        except q.InputError:
            reject()
        assert_same(plain, search(plain_model.relying_on(scenario.slice)))

    return compare


def search(model):
    """Return the search up to the depth, or None if the spec depends on the order of a set."""
    own = searching.Search(
        model.instance,
        ["holds", "no-errors", searching.EVERY_STATE],
        is_compiled=model.is_compiled,
        is_symmetric=model.is_symmetric,
        order_free=model.order_free,
    )
    try:
        own.run(lambda: own.depth < DEPTH)
    except OrderError:
        return None
    return own


def assert_same(plain, fast):
    assert (plain is None) == (fast is None), "only one search has noticed an order"
    if plain and fast:
        lengths = [{name: len(f.steps) for name, f in own.found.items()} for own in (plain, fast)]
        assert lengths[0] == lengths[1]
        if not fast.is_symmetric:
            assert len(plain.states) == len(fast.states)
        states = (fast.calls.encoded(plain.calls.decoded(state)) for state in plain.states)
        if fast.is_symmetric:
            assert {*map(fast._rules.representative, states)} == {*fast.states}


@examples(15, suppress_health_check=list(HealthCheck))
@given(source=searched())
def test_the_shortcuts_change_no_result(compare, source):
    compare(source)


def mark_every_error(monkeypatch):
    original = Execution.for_each

    def for_each(self, case, **options):
        return original(self, case, **options | {"has_order_free_errors": True})

    monkeypatch.setattr(Execution, "for_each", for_each)


def mark_every_hidden_input(monkeypatch):
    original = Execution._hidden_function

    def hidden_function(self, *arguments):
        with self.order_free_inputs():
            return original(self, *arguments)

    monkeypatch.setattr(Execution, "_hidden_function", hidden_function)


@pytest.mark.parametrize("plant_mark", [mark_every_error, mark_every_hidden_input])
def test_a_wrong_mark_is_found(compare, monkeypatch, plant_mark):
    @seed(0)
    @settings(
        max_examples=500,
        phases=[Phase.generate],
        report_multiple_bugs=False,
        suppress_health_check=list(HealthCheck),
    )
    @given(searched())
    def fuzz(source):
        compare(source)

    plant_mark(monkeypatch)
    with pytest.raises(AssertionError, match="only one search has noticed"):
        fuzz()
