"""Scripts that share a model give the same answers as scripts that compile their own rules."""

from dataclasses import replace
from random import Random

import pytest

from quorate.checker.faults import steps_in
from quorate.checker.installed import default_family
from quorate.errors import InputError
from quorate.families.windows.config.exposure import links_of
from quorate.families.windows.config.steps import Snapshot, read_steps
from quorate.families.windows.membership.simulation import moves, script, script_search
from quorate.families.windows.membership.simulation.script import Script
from quorate.families.windows.membership.simulation.script_model import (
    ScriptModel,
    Settling,
    shared_model,
)
from quorate.families.windows.readers import parse_native
from tests.families.windows.what_if.clusters import MODES, answer, cluster_file
from tests.sweeping import TIMES, more

NODE_STEPS = ("crash", "shutdown", "stop", "start", "reboot", "isolate", "split", "drain")
OTHER_STEPS = ("heal", "lose-witness", "repair-witness", "lose-site East", "lose-link East - West")


def random_config(random):
    """All clusters use the same names, so that an incomplete cache key would confuse them."""
    nodes = random.choice(["AB", "A B", "ABC", "AB C", "AB CD"])
    witness = random.choice([*MODES])
    version = "2022" if witness == "cloud" else random.choice(["2008", "2012", "2012 R2", "2022"])
    places = ["", 'on_node = "A"', *['site = "East"'] * (" " in nodes)]
    on = random.choice(places) if witness == "share" else ""
    return parse_native(cluster_file(nodes, witness, version, on=on), "cluster.toml")


def random_snapshot(random, names):
    members = frozenset(names) - {random.choice([None, *names])}
    return Snapshot(
        members,
        joining=frozenset(name for name in names if name not in members and random.random() < 0.3),
        witness_holder=random.choice([None, *sorted(members)]),
    )


def script_of(config, texts):
    cluster, now = config.cluster, config.now
    return Script(cluster, read_steps(texts, cluster, now, links_of(cluster, config.exposure)), now)


def observed(config, texts):
    """Returns the answer as text and JSON, and every state and transition behind the answer."""
    windows = default_family()
    result = windows.what_if(windows.loaded(config), steps_in(texts), now=config.now is not None)
    return [*result.lines()], result.to_json(), result.reason or script_of(config, texts).runs


def unshared(config, texts):
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Script, "_shares_successors", False)
        patch.setattr(script, "shared_model", ScriptModel)
        patch.setattr(script, "shared_settling", Settling)
        patch.setattr(moves, "_ballots", moves._ballots.__wrapped__)
        patch.setattr(
            moves.Successors,
            "_explored",
            lambda self, state, _, of: self._computed(state, of(state)),
        )
        return observed(config, texts)


@pytest.mark.slow
@pytest.mark.parametrize("seed", [0, *more(range(1, 10 * TIMES))])
def test_shared_and_unshared_answers_agree_on_generated_clusters(seed):
    random, compared = Random(seed), 0
    healthy = random_config(random)
    names = healthy.cluster.node_names
    steps = [*(f"{step} {name}" for step in NODE_STEPS for name in names), *OTHER_STEPS * 2]
    while compared < 6:
        config = replace(healthy, now=random_snapshot(random, names) if compared % 2 else None)
        texts = random.choices(steps, k=random.randint(2, 4))
        try:
            shared = observed(config, texts)
        except InputError:
            continue  # For example, the steps repair a witness that has not failed.
        assert shared == unshared(config, texts), (config.now, texts)
        compared += 1


def test_a_full_cache_is_emptied_without_changing_the_answer(monkeypatch):
    shared_model.cache_clear()
    config, texts = parse_native(cluster_file("AB"), "cluster.toml"), ["crash A", "start A"]
    expected = unshared(config, texts)
    monkeypatch.setattr(moves, "MOST_CACHED_VALUES", 0)
    assert observed(config, texts) == expected
    assert len(script_of(config, texts).model.successors._cache) == 1


def test_cached_choices_count_towards_the_search_limit(monkeypatch):
    text = cluster_file("AB")
    assert answer(text, "crash A").reason is None
    monkeypatch.delattr(moves.Successors, "_computed")
    assert answer(text, "crash A").reason is None
    monkeypatch.setattr(script_search, "MOST_TRIED", 1)
    assert "more possible outcomes than quorate can explore" in answer(text, "crash A").reason
