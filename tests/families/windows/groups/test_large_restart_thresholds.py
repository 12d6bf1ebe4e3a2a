"""Thresholds above the largest number that is counted are read as smaller ones, and no run is lost
by that."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from random import Random

import pytest
from hypothesis import given, strategies as st

from quorate.families.windows.config import Cluster
from quorate.families.windows.groups.assumptions import Assumptions, Detection
from tests.corpus.random_groups import random_clusters_with_groups
from tests.families.windows.groups.plain_groups import Plain, PlainGroups, Step
from tests.sweeping import examples

MANY, FEW = 4, 2
LONGEST = 60
OF_FAILURES = ("fail", "start:", "come online:")


@pytest.mark.slow
@examples(10)
@given(random_clusters_with_groups(), st.sampled_from(Detection), st.integers(0, 10**6))
def test_runs_with_a_large_threshold_exist_with_the_capped_one(of, detection, seed):
    """If the smaller count has no room for a failure, the restart period of the resource passes
    first. So whatever holds in every run with few restarts holds with more."""
    assumptions = Assumptions(of.group_names, detection)
    many, few = (PlainGroups(tolerating(of, most), assumptions) for most in (MANY, FEW))
    run = list(walk(many, Random(seed)))
    counts = [failures(now) for *_, now in run]
    alike = list(with_fewer_failures([now for *_, now in run]))
    for at, (name, choices, _) in enumerate(run[1:], start=1):
        start, after = alike[at - 1 : at + 1]
        failed = [r for r, times in counts[at].items() if times > counts[at - 1].get(r, 0)]
        for resource in failed:
            if failures(alike[at - 1]).get(resource) == failures(after)[resource]:
                start = passed(few, start, resource)
        ends = [end for step, chosen, end in few.steps(start) if (step, chosen) == (name, choices)]
        assert after in ends, (name, choices)


def tolerating(of: Cluster, restarts: int) -> Cluster:
    groups = (
        replace(g, resources=tuple(replace(r, restart_threshold=restarts) for r in g.resources))
        for g in of.groups
    )
    return replace(of, groups=tuple(groups))


def walk(mutate: PlainGroups, random: Random) -> Iterator[Step]:
    """A random run, mostly of steps of a resource that keeps failing."""
    now = mutate.start(0)
    yield "", (), now
    for _ in range(LONGEST):
        steps = list(mutate.steps(now))
        often = [step for step in steps if step[0].startswith(OF_FAILURES)]
        step = random.choice(often if often and random.random() < 0.8 else steps)
        yield step
        now = step[2]


def with_fewer_failures(states: Sequence[Plain]) -> Iterator[Plain]:
    """The same states with fewer failures of each resource. In the states in which it has failed
    too often, or not at all, it still has."""
    found, peaks = list[Plain](), dict[str, int]()
    for now in reversed(states):
        groups = []
        for group in now.groups:
            peaks |= {name: 0 for name, _ in group.states if not group.failed_times(name)}
            peaks |= {name: max(times, peaks.get(name, 0)) for name, times in group.failures}
            fewer = tuple((name, fewer_times(times, peaks[name])) for name, times in group.failures)
            groups.append(replace(group, failures=fewer))
        found.append(replace(now, groups=tuple(groups)))
    return reversed(found)


def fewer_times(times: int, peak: int) -> int:
    """If it ends by failing too often, as many failures remain until then as before."""
    return max(1, times - (MANY - FEW)) if peak > MANY else 1


def failures(now: Plain) -> Mapping[str, int]:
    return {name: times for group in now.groups for name, times in group.failures}


def passed(mutate: PlainGroups, now: Plain, resource: str) -> Plain:
    """The situation after the restart period of the resource."""
    (then,) = (
        end
        for step, choices, end in mutate.steps(now)
        if step.startswith("restart period passes") and choices == (("resource", resource),)
    )
    return then
