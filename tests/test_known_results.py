"""`asked_once` shares a result between two clusters only if both have the same system."""

from collections import defaultdict

import pytest

import quorate
from quorate.checker.selection import Selection
from quorate.system.terms import identity
from tests.families.edited import example
from tests.known_results import question

WINDOWS, REDIS = example("hyper-v.toml"), example("sentinel-three-hosts")


def formulas(system):
    steps = (term for step in system.actions for term in (*step.guard, *step.updates.values()))
    return [*map(identity, (*system.initial, *steps))]


@pytest.mark.slow
@pytest.mark.parametrize(
    "clusters",
    [
        (WINDOWS, WINDOWS.sub("\nwrites_to", '\nrestart = "none"\nwrites_to')),
        (REDIS, REDIS.sub(r"(down-after-milliseconds \S+) \d+", r"\1 40000")),
    ],
)
def test_equal_questions_have_equal_systems(tmp_path, clusters):
    queries = defaultdict(list)
    for number, cluster in enumerate(clusters):
        loaded = quorate.load(cluster.save(tmp_path / str(number)))
        for query in Selection.of(loaded, plain=True).queries():
            queries[question(query)].append(query)
    pairs = [pair for key, pair in queries.items() if key and len(pair) > 1]
    assert pairs
    for pair in pairs:
        first, second = (query.model().system for query in pair)
        assert formulas(first) == formulas(second), pair[0].title
