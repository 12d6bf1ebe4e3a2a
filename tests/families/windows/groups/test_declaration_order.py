"""The order of nodes and groups in a file changes no verdict about groups without preferred
owners, also if not all of them can be placed."""

from itertools import permutations

import pytest
import z3
from hypothesis import given, strategies as st

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import QueryKind
from quorate.families.windows.readers.native import read_document
from tests.handmade import selection
from tests.sweeping import examples, one_in


def group(name, avoids, owners, *more):
    resource = {"name": name.lower(), "possible_owners": [*owners]}
    return {"name": name, "anti_affinity": [*avoids], "resources": [resource, *more]}


def query(nodes, groups, name, enforced):
    """The claim about the group G. Each node has a subnet of its own name."""
    file = {
        "version": "2022",
        "nodes": [{"name": node, "subnets": [node]} for node in nodes],
        "quorum": {"mode": "node-majority", "dynamic": False},
        "failover": {"enforced_anti_affinity": enforced},
        "groups": [*groups],
    }
    read = read_document(file, "f")
    queries = selection(read.cluster, read.requirements, (f"{name} of G",)).queries()
    return next(asked for asked in queries if asked.kind is QueryKind.CLAIM)


CRASH, DRAIN, APART = "comes-back-after-crash", "can-be-drained", "never-together"
CHAIN = [group("G", "x", "AC"), group("H", "xy", "BC"), group("I", "y", "B"), group("J", "y", "C")]
ONLY_IN_A = (
    # The address does not fail its group over, so the group stays in the way on another node.
    {"name": "address", "kind": "ip-address", "subnet": "A", "restart": "restart"},
    {"name": "name", "kind": "network-name", "depends_on": "[address]"},
)
PARTLY = [group("G", "x", "BC"), group("H", "x", "ABC", *ONLY_IN_A)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "groups", "name", "enforced"),
    # Each design has 12 orders, so CI runs every design once, and each in another order.
    one_in(
        13,
        [
            (nodes, groups[::step], name, enforced)
            for groups, name, enforced in [
                (CHAIN, CRASH, True),
                (CHAIN, DRAIN, True),
                (CHAIN, APART, False),
                (PARTLY, CRASH, True),
                (PARTLY, DRAIN, True),
            ]
            for nodes in permutations("ABC")
            for step in (1, -1)
        ],
    ),
)
def test_a_rival_that_may_be_on_the_last_node_refutes_in_any_order(nodes, groups, name, enforced):
    (result,) = decide_batch([query(nodes, groups, name, enforced)], 120.0, certify=False)
    assert result.verdict == "refuted"


@st.composite
def rivals(draw):
    """Three groups that avoid each other in some way, G among them."""
    owners = st.sampled_from(["A", "B", "AB", "AC", "BC", "ABC"])
    names = ("x", "xy", draw(st.sampled_from(["x", "y"])))
    avoided = draw(st.permutations(names))
    return [group(name, own, draw(owners)) for name, own in zip("GHI", avoided, strict=True)]


def placements(nodes, groups, name, enforced):
    """The states in which a run may start: for each group, its owner and whether it is online."""
    model = query(nodes, groups, name, enforced).model()
    solver, found = z3.Solver(), set()
    solver.add(*model.system.initial)
    while solver.check() == z3.sat:
        value, state = solver.model().eval, model.state.groups
        owners = [nodes[value(g.owner).as_long().bit_length() - 1] for g in state]
        online = [value(g.online).as_long() != 0 for g in state]
        found.add(frozenset(zip([g.group.name for g in state], owners, online, strict=True)))
        solver.add(z3.Or([term != value(term) for g in state for term in (g.owner, g.online)]))
    return found


@pytest.mark.slow
@examples(8)
@given(rivals(), st.permutations("ABC"), st.permutations(range(3)), st.booleans())
def test_permuting_nodes_and_groups_changes_no_initial_state(groups, nodes, order, enforced):
    name = CRASH if enforced else APART
    expected = placements("ABC", groups, name, enforced)
    assert expected
    assert placements(nodes, [groups[place] for place in order], name, enforced) == expected
