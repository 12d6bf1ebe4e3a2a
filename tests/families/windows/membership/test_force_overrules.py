"""Forced quorum with dynamic votes: the model compared with a reference that keeps every version in
order. Also the shortest run in which a forced change is lost, which the reference finds on its
own."""

from dataclasses import replace
from itertools import product

import pytest
from hypothesis import given, strategies as st

from quorate.checker.deciding.portfolio import searched
from quorate.engines import bmc
from quorate.families.windows.config import (
    Cluster,
    DiskOnly,
    Node,
    NodeAndCloudMajority,
    NodeMajority,
    WindowsVersion,
)
from quorate.families.windows.membership.claims.forced import forced_side_wins_unprevented
from quorate.families.windows.membership.claims.forced_properties import forced_side_wins
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.model import Membership
from quorate.system import Action, Refuted, Value
from quorate.system.evaluate import evaluator
from tests.corpus.random_clusters import assumptions, clusters
from tests.families.windows.membership.plain_force import Histories, PlainForce
from tests.families.windows.membership.test_reference_model import (
    Compiled,
    arguments,
    in_some_order,
    with_static_votes,
    written,
)
from tests.sweeping import examples

pytestmark = pytest.mark.slow

votes = st.sampled_from([1, 1, 1, 0])
NEWER = WindowsVersion.WINDOWS_2019
versions = st.sampled_from([WindowsVersion.WINDOWS_2012_R2, NEWER])


@examples(8)
@given(
    clusters(sizes=(2, 2, 3), votes=votes, cables=False).filter(
        lambda cluster: not isinstance(cluster.rule, DiskOnly)
    ),
    versions,
    assumptions(force=True),
    st.integers(0, 7),
    st.lists(st.tuples(st.integers(0, 10**6), st.integers(0, 10**6)), max_size=9),
)
def test_the_model_agrees_with_a_reference_that_orders_all_versions(
    cluster, version, assumed, first, picks
):
    """In every state of a random run, one action is tried with all of its inputs."""
    known = NEWER if cluster.rule == NodeAndCloudMajority() else version
    cluster = replace(cluster, version=known, dynamic_quorum=True)
    model, reference = Membership(cluster, assumed), PlainForce(cluster, assumed)
    witness = cluster.witness
    firsts = reference.firsts(
        witness.reached_by[first % len(witness.reached_by)] if witness else None
    )
    now = firsts[first % len(firsts)]
    initial = evaluator([*model.system.full_initial], model.system.definitions)
    starts = all(initial(told(model, now)))
    assert starts
    compiled = dict[str, Compiled]()
    for which, choice in picks:
        for action in in_some_order(model.system.actions, which):
            if action.name not in compiled:
                compiled[action.name] = Compiled(model, action)
            possible = agreed(model, reference, action, compiled[action.name], now)
            if possible:
                break
        else:
            return
        now = possible[choice % len(possible)]


def agreed(
    model: Membership, reference: PlainForce, action: Action, compiled: Compiled, now: Histories
) -> list[Histories]:
    """The reference's situations after the action, for all possible inputs. Fails if the model
    disagrees."""
    state, found = told(model, now), []
    for values in product(*(variable.sort.values() for variable in action.inputs)):
        chosen = {v.name: value for v, value in zip(action.inputs, values, strict=True)}
        words = arguments(action.inputs, values)
        expected = reference.step(now, action.label, action.about, **words)
        (possible,) = compiled.may({**state, **chosen})
        assert possible == (expected is not None), (possible, action.name, words, now)
        if expected is not None:
            results = compiled.then({**state, **chosen})
            after = {**state, **dict(zip(action.updates, results, strict=True))}
            wanted = told(model, expected)
            assert after == wanted, (action.name, words, now)
            found.append(expected)
    return found


def told(model: Membership, now: Histories) -> dict[str, Value]:
    """The reference's situation in the variables of the model."""
    names = model.cluster.node_names

    def bits(members: object) -> int:
        return sum(1 << names.index(name) for name in members)  # type: ignore[attr-defined]

    state = written(with_static_votes(model), now.plain)
    assert now.plain.current == {name for name in names if now.copies[name] == now.latest}
    state["force_ends_by_configured"] = now.by_configured
    ballots = {"": now.versions[now.latest]}
    ballots |= {f"island.{place}.": ballot for place, ballot in enumerate(now.counted, 1)}
    for prefix, ballot in ballots.items():
        state[f"{prefix}voters"] = bits(ballot.voters)
        if model.cluster.witness is not None:
            state[f"{prefix}witness_votes"] = ballot.witness
    own = {name: now.versions[now.copies[name]] for name in names}
    for name in names:
        state[f"stored.{name}"] = bits(own[name].voters)
        state[f"newer.{name}"] = bits(other for other in names if now.is_newer(other, name))
    if model.cluster.witness is not None:
        state["stored.witness_votes"] = bits(name for name in names if own[name].witness)
    assert state.keys() == model.system.variable.keys()
    return state


def of(nodes: int, version: WindowsVersion) -> Cluster:
    return Cluster("c", tuple(map(Node, "ABCD"[:nodes])), NodeMajority(), version=version)


def test_the_reference_loses_a_forced_change_in_as_many_steps():
    """Tries everything, step by step, until a node that had the forced configuration no longer has
    it."""
    cluster = of(2, WindowsVersion.WINDOWS_2019)
    assumed = forced_side_wins_unprevented(cluster).scenario.assumptions
    model, reference = Membership(cluster, assumed), PlainForce(cluster, assumed)
    claim = forced_side_wins(model)
    found = searched(bmc.find_shortest, model.system, claim, 8, lambda: 3600.0)
    assert isinstance(found, Refuted)
    assert len(found.trace.steps) == lost_after(model, reference)


def lost_after(model: Membership, reference: PlainForce) -> int:
    waiting, seen = reference.firsts(None), set[object]()
    for steps in range(1, 9):
        after = list[Histories]()
        for now in waiting:
            for action in model.system.actions:
                for then in all_after(reference, action, now):
                    gone = now.plain.authoritative - then.plain.authoritative
                    if gone and action.label is not ActionLabel.FORCE:
                        return steps
                    key = tuple(sorted(told(model, then).items()))
                    if key not in seen:
                        seen.add(key)
                        after.append(then)
        waiting = after
    raise AssertionError("nothing is lost")


def all_after(reference: PlainForce, action: Action, now: Histories) -> list[Histories]:
    found = []
    for values in product(*(variable.sort.values() for variable in action.inputs)):
        words = arguments(action.inputs, values)
        then = reference.step(now, action.label, action.about, **words)
        if then is not None:
            found.append(then)
    return found
