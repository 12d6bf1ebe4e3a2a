"""The specs of the benchmarks, and that those for TLC are the same as those for quorate."""

import re
import sys
from dataclasses import replace
from itertools import islice
from pathlib import Path

import pytest

import quorate as q
from benchmarks.peer_runs import Bench, missing
from benchmarks.protocols import (
    CLASSICS,
    OWN_SPECS,
    PROTOCOLS,
    SPECS,
    compiled_examples,
    is_compiled,
)
from quorate.analysis.specs.spec_input import instance_of
from quorate.checker.claim_files import load_specs
from quorate.spec.interpreter import Interpreter
from quorate.spec.language import Role

SMALL = {
    "RaftLog": ({"Server": 3}, {}),
    "Bakery": ({"Customer": 3}, {"visits": 1}),
    "GoBackN": ({}, {"messages": 4, "window": 2, "capacity": 3}),
    "Snapshot": ({"Bank": 3}, {"coins": 2, "capacity": 1}),
    "Paxos": ({"Acceptor": 3, "Ballot": 2, "Value": 2}, {}),
    "RaftElection": ({"Node": 3, "Term": 2}, {}),
    "Chain": ({"Server": 4, "Update": 2}, {}),
    "PrimaryBackup": ({"Server": 3, "View": 3, "Write": 1}, {}),
    "LamportMutex": ({"Proc": 2}, {"max_clock": 6}),
    "PaxosCommit": ({"RM": 1, "Acceptor": 3}, {}),
    "DijkstraRing": ({}, {}),
    "Crdt": ({"Node": 3}, {"limit": 1}),
}
each_protocol = pytest.mark.parametrize("protocol", PROTOCOLS + CLASSICS, ids=lambda p: p.module)


def configuration(protocol):
    return (OWN_SPECS / f"{protocol.module}.cfg").read_text(encoding="utf-8")


def resized(protocol):
    """The configuration with the sizes and constants of `protocol`."""
    text = configuration(protocol)
    for name, size in protocol.sizes.items():
        line, prefix = re.search(rf"({name} = {{([a-z]*).*)", text).groups()
        members = ", ".join(f"{prefix}{n + 1}" for n in range(size))
        text = text.replace(line, f"{name} = {{{members}}}")
    for name, value in protocol.constants.items():
        text = text.replace(re.search(rf"{name} = \d+", text)[0], f"{name} = {value}")
    return text


@pytest.mark.slow
@each_protocol
def test_tlc_gets_the_same_sizes_and_symmetry_as_quorate(protocol):
    assert resized(protocol) == configuration(protocol)
    has_liveness = instance_of(protocol.file, None, None, None).with_role(Role.LEADS_TO)
    is_symmetric = is_compiled(protocol.file) and not has_liveness
    assert ("SYMMETRY" in configuration(protocol)) == is_symmetric


@pytest.mark.slow
@each_protocol
def test_both_tools_get_every_property_and_no_broken_variant(protocol, tmp_path):
    (spec,) = load_specs(Path(protocol.arguments(tmp_path)[0]))
    methods = instance_of(spec, None, None, None).with_role(
        Role.ALWAYS, Role.EACH_STEP, Role.LEADS_TO
    )
    assert {method.name.replace("_", "-") for method in methods} == {*protocol.properties}


@pytest.mark.skipif("TLC" in missing() or sys.platform == "win32", reason="needs QUORATE_TLC")
@each_protocol
def test_tlc_counts_as_many_states_as_quorate_at_a_small_size(protocol, tmp_path):
    sizes, constants = SMALL[protocol.module]
    small, bench = replace(protocol, sizes=sizes, constants=constants), Bench(tmp_path, 120)
    if is_compiled(small.file):
        graph = q.state_graph(small.file, sizes=sizes, constants=constants, most=50_000)
        states = len(graph.states)
    else:
        states = bench.check_at_defaults(*small.arguments(tmp_path)).states
    plain = {f"{small.module}.cfg": resized(small).replace("SYMMETRY Symmetry", "").encode()}
    assert states
    assert bench.tlc(small.for_tlc() | plain).states == states


def test_a_spec_with_refinement_is_not_compiled_and_two_phase_commit_is():
    assert not is_compiled(SPECS / "outbox.py")
    assert is_compiled(SPECS / "two_phase.py")


@pytest.mark.slow
def test_the_examples_whose_states_are_counted_have_few_states():
    for file in compiled_examples():
        sizes = {sort.__name__: 2 for sort in instance_of(file, None, None, None).sorts}
        states = Interpreter(instance_of(file, None, sizes, None)).reachable()
        assert next(islice(states, 1000, None), None) is None, file.stem


def test_two_changes_of_members_in_different_terms_overwrite_a_commit():
    instance = instance_of(OWN_SPECS / "raft_membership.py", None, None, None)
    python, methods = Interpreter(instance), {method.name: method for method in instance.methods}
    ((a, b, c, d),) = instance.members.values()
    (state,) = python.initial_states()
    for name, arguments in (
        ("elect", {"leader": a, "voters": {a, c, d}}),
        ("change", {"leader": a, "server": b}),
        ("learn_term", {"server": b, "other": a}),
        ("elect", {"leader": b, "voters": {b, c, d}}),
        ("change", {"leader": b, "server": a}),
        ("replicate", {"leader": b, "follower": c}),
        ("commit", {"leader": b, "length": 1}),
        ("learn_term", {"server": a, "other": b}),
        ("elect", {"leader": a, "voters": {a, d}}),
        ("write", {"leader": a}),
        ("replicate", {"leader": a, "follower": d}),
        ("replicate", {"leader": a, "follower": d}),
        ("commit", {"leader": a, "length": 2}),
    ):
        state = python.step(methods[name], state, arguments)
    first_entries = {entry for position, entry in state["committed"] if position == 0}
    assert first_entries == {(1, frozenset({a, c, d})), (2, frozenset({b, c, d}))}
