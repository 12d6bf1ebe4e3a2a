"""Finds the facts behind the violation in the last situation of a run."""

import enum
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass

from quorate.families.windows.config import WindowsVersion
from quorate.families.windows.membership.assumptions import FAULTS
from quorate.families.windows.membership.explanation.entries import (
    Breach,
    Part,
    Tally,
    networks,
    tally,
)
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.steps import explain, running
from quorate.families.windows.membership.labels import ActionLabel


@dataclass(frozen=True)
class Missed:
    """Nodes that run with an outdated configuration. A newer one was made in `step`, by a step of
    `label`; both are None if the nodes never had the latest one. Either no node in their partition
    has it, or they joined without getting it."""

    nodes: frozenset[str]
    step: int | None
    label: ActionLabel | None


@dataclass(frozen=True)
class Idle:
    """Nodes that are up and reach each other but run nothing, and the votes with which they would
    form a cluster. `forbidden` says that the tag of the witness names a newer configuration than
    theirs."""

    tally: Tally
    forbidden: bool


@dataclass(frozen=True)
class Conclusion:
    """What the last situation shows: every running partition; nodes that run with an outdated
    configuration; and in `apart`, nodes that run but do not reach all others. If nothing runs,
    `stopped` are the parts that stopped in the last step, if that ended the last partition, and
    `idle` are the nodes that might run."""

    partitions: tuple[Part, ...]
    missed: tuple[Missed, ...] = ()
    apart: frozenset[str] = frozenset()
    stopped: tuple[Part, ...] = ()
    all_stopped: bool = False
    idle: tuple[Idle, ...] = ()

    @property
    def runs_apart(self) -> bool:
        """One partition runs correctly, but no other node reaches it."""
        enough = len(self.partitions) == 1 and self.partitions[0].tally.enough
        return enough and bool(self.apart) and not self.outdated

    @property
    def outdated(self) -> frozenset[str]:
        return frozenset[str]().union(*(missed.nodes for missed in self.missed))


def conclude(run: Run) -> Conclusion:
    end, last = run.end, explain(run)[-1]
    everyone = frozenset(run.cluster.node_names)
    parted = (part for part in networks(run.cluster.node_names, end) if part != everyone)
    return Conclusion(
        partitions=running(run.names, end),
        missed=tuple(_missed(run)),
        apart=frozenset[str]().union(*parted) & end.running,
        stopped=tuple(part for part in last.parts if part.stops),
        all_stopped=last.all_stopped,
        idle=() if end.partitions else tuple(_idle(run)),
    )


def _missed(run: Run) -> Iterator[Missed]:
    """Nodes that run with an outdated configuration, grouped by the step in which they missed the
    newer one."""
    since: dict[int | None, set[str]] = defaultdict(set)
    for node in _outdated(run):
        stored = (
            step for step, moment in enumerate(run.moments) if node in moment.situation.current
        )
        latest = max(stored, default=None)
        since[None if latest is None else latest + 1].add(node)
    for step, nodes in sorted(since.items(), key=lambda item: item[0] or 0):
        event = run.moments[step].event if step is not None else None
        yield Missed(frozenset(nodes), step, event.label if event is not None else None)


def _outdated(run: Run) -> frozenset[str]:
    end, last = run.end, explain(run)[-1]
    unaware = [partition for partition in end.partitions if not partition & end.current]
    if last.breach is Breach.NOT_GIVEN and last.event is not None:
        unaware.append(last.event.nodes)
    return frozenset[str]().union(*unaware)


def _idle(run: Run) -> Iterator[Idle]:
    cluster, end = run.cluster, run.end
    for network in networks(cluster.node_names, end):
        nodes = network & end.up
        if nodes:
            holds = end.witness_up and end.holder is None and bool(nodes & end.witness_paths)
            tag = cluster.witness is not None and not cluster.witness.kind.keeps_configuration
            newer = tag and holds and end.witness_current and not nodes & end.current
            yield Idle(tally(end.votes_for(nodes), nodes, holds), newer)


def has_half(run: Run) -> bool:
    """Exactly half of the nodes run, and so half of the drives are available."""
    return 2 * len(run.end.running) == len(run.cluster.nodes)


def has_pool(run: Run) -> bool:
    """The running nodes have enough of the drives, if there is such a pool."""
    pool, end = run.cluster.storage_pool, run.end
    witness = end.witness_up and bool(end.running & end.witness_paths)
    return pool is None or len(end.running) >= pool.quorum(witness=witness)


class Caveat(enum.Enum):
    """If the file said otherwise, the run might not refute the claim."""

    CLIENTS = "by which network clients reach the nodes"
    POOL_TIE = "who breaks the tie of a storage pool that has half of its drives"
    DYNAMIC_QUORUM = "whether votes change while the cluster runs"
    WITNESS_VOTE = "whether the witness has a vote"
    CAMPUS = "whether it is a campus cluster with four-copy volumes"


def caveats(run: Run, conclusion: Conclusion) -> Iterator[Caveat]:
    """The caveats. There are none if a rule is broken on purpose, because then only that
    matters."""
    if run.context.mutant is not None:
        return
    if conclusion.runs_apart and not run.context.about:
        yield Caveat.CLIENTS
    if run.end.partitions and not has_pool(run) and has_half(run):
        yield Caveat.POOL_TIE
    if _may_be_campus(run):
        yield Caveat.CAMPUS
    votes_are_counted = run.cluster.rule.nodes_vote and not run.cluster.votes_change
    if votes_are_counted and _votes_might_change(run, conclusion):
        yield Caveat.DYNAMIC_QUORUM
    if run.cluster.votes_change and _counts_a_doubtful_witness(run, conclusion):
        yield Caveat.WITNESS_VOTE


def _may_be_campus(run: Run) -> bool:
    """The pool has lost half of the nodes and one more, which may be a rack and a node of a campus
    cluster (rule Q19). The racks are the sites, or unknown if the nodes are not in several."""
    cluster, running = run.cluster, run.end.running
    if not cluster.version.has_campus_clusters or not running:
        return False
    pool = cluster.storage_pool
    if pool is None or pool.is_campus or pool.is_per_site:
        return False
    if 2 * (len(running) + 1) != len(cluster.nodes):
        return False
    racks = Counter(node.site for node in cluster.nodes)
    left = {node.site for node in cluster.nodes if node.name in running}
    return len(racks) == 1 or (len(left) == 1 and [*racks.values()] == [len(running) + 1] * 2)


def _counts_a_doubtful_witness(run: Run, conclusion: Conclusion) -> bool:
    """The nodes that stopped would have had a majority if the lost witness had no vote. The
    documentation does not say that it has one in two cases: beside the only voting node, and in
    2012 after it has failed."""
    cluster, end = run.cluster, run.end
    alone = sum(1 for node in cluster.nodes if node.votes) == 1
    if not (alone or (cluster.version is WindowsVersion.WINDOWS_2012 and not end.witness_up)):
        return False
    return any(
        not part.tally.enough and 2 * part.tally.votes > part.tally.total - end.votes.witness
        for part in conclusion.stopped
    )


def _votes_might_change(run: Run, conclusion: Conclusion) -> bool:
    """The cluster stopped after several faults in a row, or after a split into halves. Dynamic
    quorum removes the votes of lost nodes and keeps the number of votes odd (wsfc.md 2.2)."""
    faults = [m.event for m in run.moments if m.event is not None and m.event.label in FAULTS]
    halves = any(2 * part.tally.votes == part.tally.total for part in conclusion.stopped)
    stopped = bool(conclusion.stopped) and conclusion.all_stopped
    return stopped and (len(faults) > 1 or halves)
