"""Which nodes may be members, as claims about groups say it: written a second time, independently
of the model (rules Q1 to Q3)."""

from quorate.cluster import DiskOnly, QuorumRules
from quorate.counting.sets import Members, meets, some
from quorate.counting.votes import Votes, number
from quorate.system import Formula
from quorate.system.connectives import And
from quorate.windows.groups.state import GroupsState


def may_belong(state: GroupsState) -> Members:
    """All nodes, or under Disk Only those that reach the disk."""
    return _reach_witness(state) if _only_the_disk_votes(state) else state.sets.everything


def may_run(state: GroupsState, nodes: Members) -> Formula:
    """They have a majority with a witness that they reach. With dynamic quorum, any nodes may have
    one. requires: the witness is on none of the nodes."""
    cluster, holds = state.cluster, meets(nodes, _reach_witness(state))
    if _only_the_disk_votes(state):
        return holds
    if cluster.dynamic_quorum and cluster.version.rules is not QuorumRules.STATIC:
        return some(nodes)
    weights = tuple(node.votes for node in cluster.nodes)
    theirs = Votes(state.sets.names, weights).votes(nodes) + number(holds)
    return And(some(nodes), 2 * theirs > sum(weights) + (cluster.witness is not None))


def _only_the_disk_votes(state: GroupsState) -> bool:
    return isinstance(state.cluster.rule, DiskOnly)


def _reach_witness(state: GroupsState) -> Members:
    witness = state.cluster.witness
    return state.sets.of(() if witness is None else witness.reached_by)
