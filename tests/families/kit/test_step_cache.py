"""The cached steps of what-if are the interpreter's steps."""

from pathlib import Path

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.families.kit.exploration import graph_of
from quorate.families.kit.step_cache import StepCache
from quorate.spec.interpreter import Interpreter


@pytest.mark.parametrize(
    ("example", "steps"),
    [
        ("patroni/examples/patroni-synchronous", ["freeze db1", "thaw db1"]),
        ("sentinel/examples/sentinel-three-hosts", ["isolate cache1", "heal", "crash cache2"]),
    ],
)
@pytest.mark.slow
def test_cached_steps_equal_those_of_the_interpreter(example, steps, monkeypatch):
    cached, compared = StepCache.successors, []

    def successors(cache, method, key, state):
        instance = cache.python.instance
        states = [step.state for step in Interpreter(instance).steps_of(method, state)]
        found = [*cached(cache, method, key, state)]
        assert found == [(graph_of(instance).key(after), after) for after in states]
        compared.extend(found)
        return found

    graph_of.cache_clear()
    monkeypatch.setattr(StepCache, "successors", successors)
    loaded = quorate.load(Path(quorate.__file__).parent / "families" / example)
    assert loaded.family.what_if(loaded, steps_in(steps)).outcomes
    assert len(compared) > 50
