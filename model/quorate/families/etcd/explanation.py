"""Describes the etcd members in each state, and explains counterexamples."""

from quorate.checker.layout import VoteCount
from quorate.families.etcd.config import EtcdCluster
from quorate.families.etcd.partial_spec import EtcdFaults, LedMajority
from quorate.families.etcd.spec import Etcd, Majority
from quorate.families.kit.databases.explanation import NO_SERVER, same_side, writes_stop
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.partial.spec import PartialFaults, Program
from quorate.families.kit.runs import Cell, Look, named
from quorate.families.kit.scenario import listed
from quorate.families.kit.spec import Node
from quorate.text import agreeing


def cell(rules: Etcd, node: Node) -> Cell:
    if not rules.votes[node]:
        return Cell(("no vote",), Look.IDLE)
    votes = f"{rules.votes_near(node)} of {rules.all_votes} votes"
    if isinstance(rules, EtcdFaults) and node not in rules.serving():
        if node not in rules.raft_members():
            return Cell((), Look.WAITING)
        if node in rules.electable() or rules.reaches(node) & rules.electable():
            state = "cannot reach the leader" if rules.leading() else "no leader"
            return Cell((state,), Look.WAITING, votes=vote_count(rules, node))
    if node not in rules.serving():
        return Cell(("no majority", votes), Look.WAITING, votes=vote_count(rules, node))
    look = Look.ACTIVE if rules.no_split_brain() else Look.WRONG
    lines = ["commits", "as its own cluster" if node in rules.alone else f"with {votes}"]
    if isinstance(rules, EtcdFaults) and node not in rules.alone:
        lines[1:] = ["leader", votes] if node in rules.raft_leaders else ["follower"]
    if rules.has_write:
        lines.append("has the write" if node in rules.has_write else "lacks the write")
    return Cell(tuple(lines), look, votes=None if node in rules.alone else vote_count(rules, node))


def vote_count(rules: Majority, node: Node) -> VoteCount:
    """Count the voters that a node reaches. Nodes that reach the same nodes share a count."""
    present, needed = rules.votes_near(node), rules.all_votes // 2 + 1
    return VoteCount(same_side(rules, node), present, rules.all_votes, needed, present >= needed)


def diagnosis(config: EtcdCluster, rules: Etcd, method: str) -> Diagnosis:
    if method == "survives":
        return without_majority(config, rules, rules.up - rules.isolated)
    what = (
        "two partitions can commit writes"
        if method == "no_split_brain"
        else "a committed write can be lost"
    )
    restart = f"{listed(rules.alone)} {agreeing(rules.alone, 'restarts', 'restart')}"
    sentence = f"If {restart}, {what}: force-new-cluster starts a separate cluster."
    return Diagnosis([sentence], rules.serving(), dict.fromkeys(rules.alone, "force-new-cluster"))


def _silent_voters(rules: PartialFaults, voters: set[Node]) -> str:
    """Say why voters whose hosts are up cannot vote, or return an empty string."""
    dead = {node for p in Program if p.name == "etcd" for node in rules.killed[p]}
    faults = (
        (rules.frozen, "{} is frozen", "{} are frozen"),
        (rules.stalled, "the disk of {} has stalled", "the disks of {} have stalled"),
        (dead, "etcd is dead on {}", "etcd is dead on {}"),
    )
    return " and ".join(
        agreeing(hit, one, several).format(listed(hit))
        for nodes, one, several in faults
        if (hit := nodes & voters)
    )


def without_majority(config: EtcdCluster, rules: Majority, nodes: set[Node]) -> Diagnosis:
    """Explain an outage in which none of the `nodes` can reach a majority."""
    working = rules.raft_members() if isinstance(rules, LedMajority) else rules.up
    if isinstance(rules, LedMajority):
        nodes = nodes & working or nodes - rules.frozen
    best = max(sorted(nodes, key=str), key=rules.votes_near, default=None)
    if best is None:
        if len({host.machine or host.name for host in config.nodes}) == 1 and not config.unplaced:
            return writes_stop("the whole cluster is on one host; put members on separate hosts")
        return writes_stop(NO_SERVER)
    voters = {node for node in rules.up if rules.votes[node]}
    votes = f"only {rules.votes_near(best)}" if rules.votes_near(best) else "none"
    reached = f"{listed(best)} can get {votes}"
    if isinstance(rules, PartialFaults) and (silent := _silent_voters(rules, voters)):
        reached += f", because {silent}"
    details = []
    causes = {
        n: "its vote is missing"
        for n in Node
        if rules.votes[n] and n not in rules.reaches(best) & working
    }
    if learners := [member.host for member in config.etcd if member.is_learner and member.host]:
        details.append(f"A learner has no vote: {named(learners)}.")
        causes |= {n: "learner" for n in Node if n.name in learners}
    if dead := [voter.name for voter in config.voters if voter.dead_on]:
        details.append(f"{named(dead)} {agreeing(dead, 'is', 'are')} already unhealthy.")
    if absent := [voter.name for voter in config.voters if not (voter.host or voter.dead_on)]:
        details.append(
            f"{named(absent)} never started, but {agreeing(absent, 'counts', 'count')} towards "
            f"the cluster size. Start {agreeing(absent, 'this member', 'these members')}."
        )
    return writes_stop(f"{config.majority_in_words()}, but {reached}", nodes, causes, details)
