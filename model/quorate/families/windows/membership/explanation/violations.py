"""The ways in which a run breaks a claim about membership. Each has one function, which finds it at
the end of the run and puts it into words, and one entry in `Violation`."""

import enum
from collections.abc import Callable, Iterable
from dataclasses import dataclass, replace
from itertools import combinations
from typing import Self

from quorate.checker.family import Chapter
from quorate.families.windows.config.copies import Damage
from quorate.families.windows.config.obstacles import obstacles
from quorate.families.windows.config.pool import FaultDomain, Pool
from quorate.families.windows.config.reach import Need, NeedKind, remote_storage_site, sites_left
from quorate.families.windows.membership.explanation.conclusion import (
    Conclusion,
    has_half,
    has_pool,
)
from quorate.families.windows.membership.explanation.ending_text import newest
from quorate.families.windows.membership.explanation.entries import Tally, tally
from quorate.families.windows.membership.explanation.event_text import (
    between_sites,
    faults_in_words,
)
from quorate.families.windows.membership.explanation.reason_text import (
    formed_overruled,
    idle_votes,
    minority_votes,
    only_vote,
    only_voter,
    split_votes,
    stopped_with,
    why_no_disk,
    why_stopped,
)
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.vote_text import arithmetic, witness_words
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.role_needs import needs_under
from quorate.families.windows.obstacle_text import obstacle_clauses
from quorate.text import agreeing, capital, enumerated, number_of, written


@dataclass(frozen=True)
class Fact:
    """A violation as a run shows it.

    `sentence` says who breaks the claim and how, without a full stop; `reasons` say why. `sets` are
    the sets of nodes in the order in which the value of `kind` mentions them. `sums` are their
    votes, if it is about votes. `step` is since when it is true; 0 means from the start.

    A diagram shows the role or storage that is `lost`, and gives the `cause` below its title.
    """

    kind: Violation
    sentence: str
    sets: tuple[frozenset[str], ...] = ()
    sums: tuple[Tally, ...] = ()
    step: int = 0
    reasons: tuple[str, ...] = ()
    lost: str = ""
    cause: str = ""


def expected(run: Run) -> Violation | None:
    """The violation that the claim of the run names."""
    return run.context.shown if isinstance(run.context.shown, Violation) else None


def violated(run: Run, conclusion: Conclusion) -> Fact | None:
    """The violation that the claim names, or None if it names none or the run does not show it."""
    violation = expected(run)
    return None if violation is None else violation.find(run, conclusion)


def _split(run: Run, end: Conclusion) -> Fact | None:
    sets = tuple(run.names.by_order(run.end.partitions))
    if len(sets) < 2:
        return None
    others = [run.names.listed(nodes) for nodes in sets[2:]]
    more = f", and {enumerated(others)} yet another" if others else ""
    first, second = (_subject(run, nodes, "runs", "run") for nodes in sets[:2])
    sentence = f"Split brain is possible: {first} one cluster while {second} another{more}"
    return Fact(Violation.SPLIT, sentence, sets, reasons=tuple(split_votes(run, end)))


def _wrong_half(run: Run, end: Conclusion) -> Fact | None:
    """Two sites lost each other, and both continue, or neither does, or the wrong one does."""
    if len(run.end.partitions) > 1:
        return _split(run, end)
    if not run.end.partitions:
        return _stopped(run, end)
    running, stopped = run.end.running, run.end.up - run.end.running
    if not stopped:
        return None
    keep, stop = _subject(run, running, "keeps", "keep"), _subject(run, stopped, "stops", "stop")
    sentence = (
        f"If the link between the sites fails, the wrong site can survive: {keep} running and "
        f"{stop}"
    )
    cause = f"{keep} quorum, so {stop}"
    return Fact(Violation.WRONG_HALF, sentence, (running, stopped), cause=cause)


def _minority(run: Run, end: Conclusion) -> Fact | None:
    part = next((part for part in end.partitions if not part.tally.enough), None)
    if part is None:
        return None
    runs, votes = _subject(run, part.members, "runs", "run"), part.tally
    sentence = (
        f"A partition can run without quorum: {runs} with {arithmetic(votes)}, and quorum is "
        f"{votes.needed}"
    )
    reasons = tuple(minority_votes(run, part))
    return Fact(Violation.MINORITY, sentence, (part.members,), (votes,), reasons=reasons)


def _strangers(run: Run, _: Conclusion) -> Fact | None:
    for partition in run.names.by_order(run.end.partitions):
        for node, peer in combinations(run.names.ordered(partition), 2):
            if not run.end.reaches(node, peer):
                sets, step = (frozenset({node}), frozenset({peer})), _cut_since(run, node, peer)
                both = " and ".join(map(run.names.listed, sets))
                cut = f"their connection was cut in step {step}"
                sentence = f"{both} are members of one partition; {cut}"
                return Fact(Violation.STRANGERS, sentence, sets, step=step)
    return None


def _without_disk(run: Run, _: Conclusion) -> Fact | None:
    nodes = _last_actors(run) - run.end.witness_paths
    if not nodes:
        return None
    belong = _subject(run, nodes, "belongs", "belong")
    sentence = f"{belong} to a cluster, but cannot reach the disk"
    return Fact(Violation.WITHOUT_DISK, sentence, (nodes,), reasons=tuple(why_no_disk(run)))


def _stopped(run: Run, end: Conclusion) -> Fact | None:
    """Finds out in which way the cluster no longer serves its clients."""
    if role_outage := _role_offline(run):
        return role_outage
    now = run.end
    if now.partitions and not has_pool(run):
        return _pool_offline(run)
    if now.partitions and (pool := run.cluster.storage_pool) and pool.offline(now.running):
        return _volume_offline(run, pool)
    if end.runs_apart:
        nodes = end.partitions[0].members
        runs, them = _subject(run, nodes, "still runs", "still run"), agreeing(nodes, "it", "them")
        cause = f"only {runs}, and the others cannot reach {them}"
        sentence = f"If {faults_in_words(run)}, clients can lose access: {cause}"
        return Fact(Violation.APART, sentence, (nodes,), cause=cause)
    if now.partitions:
        return None
    # The same faults may be harmless with another vote assignment or witness owner.
    outage = f"If {faults_in_words(run)}, the cluster {'can go' if now.up else 'goes'} down"
    reasons = tuple(why_stopped(run))
    if not now.up:
        return Fact(Violation.NOBODY_UP, f"{outage}: no node is up", reasons=reasons)
    if end.stopped and end.all_stopped:
        sums = tuple(part.tally for part in end.stopped)
        sentence = f"{outage}: {_stopping_votes(run, sums)}{_still_counted(run, sums)}"
        sets = tuple(votes.members for votes in sums)
        return Fact(Violation.STOPPED, sentence, sets, sums, reasons=reasons)
    return Fact(Violation.NOTHING_RUNS, outage, (now.up,), reasons=reasons)


def _pool_offline(run: Run) -> Fact:
    nodes = run.end.running
    drives = f"the pool has the drives of only {len(nodes)} of {len(run.cluster.nodes)} nodes"
    sentence = (
        f"If {faults_in_words(run)}, the storage pool {run.cluster.pool} can go offline although "
        f"{_subject(run, nodes, 'still runs', 'still run')}: {drives}"
    )
    reason = (
        "A pool keeps running with half of its drives only if a witness breaks the tie."
        if has_half(run)
        else "A pool needs more than half of its drives."
    )
    fact = Fact(Violation.POOL_OFFLINE, sentence, (nodes,), reasons=(reason,))
    return replace(fact, lost="Storage pool", cause=f"{drives}, and needs more than half")


def _volume_offline(run: Run, pool: Pool) -> Fact:
    nodes = run.end.running
    disk, *others = pool.offline(nodes)
    copies = pool.disks[disk]
    unit = "node" if len(copies.domains) == len(pool.nodes) else "site"
    which = f"the volume {written(disk.name)}" if disk.name else "the pool's volumes"
    which += f" and {len(others)} more" if others else ""
    sentence = (
        f"If {faults_in_words(run)}, {which} can go offline although the cluster keeps quorum: "
    )
    if pool.is_per_site:
        cause = "no site with a copy has enough nodes left"
        reasons = ["A volume is replicated only between the sites that [[storage]] lists for it."]
    else:
        cause = (
            f"drives are lost in {number_of(copies.lost(nodes), unit)}, and a "
            f"{disk.resiliency.value} volume tolerates {copies.tolerance or 'none'}"
        )
        missing = run.names.listed(frozenset(run.cluster.node_names) - nodes)
        reasons = [
            f"A volume is spread over all nodes, so part of it is unreadable without {missing}."
        ]
        if disk.fault_domain is FaultDomain.DRIVE:
            cause += " if its fault domain is the drive"
        if disk not in pool.listed:
            reasons.append("This resiliency is the default; set another in [[virtual_disks]].")
    fact = Fact(Violation.VOLUME_OFFLINE, sentence + cause, (nodes,), reasons=tuple(reasons))
    return replace(fact, lost=capital(which), cause=cause)


def _role_offline(run: Run) -> Fact | None:
    roles = run.cluster.groups_named([run.context.about])
    if not (roles and run.end.partitions):
        return None
    needs = needs_under(run.cluster, roles[0], run.assumptions, run.lost_sites)
    sides = run.names.by_order(run.end.partitions)
    unmet = [(need, side) for need in needs for side in sides if side.isdisjoint(need.nodes)]
    if not unmet:
        return None
    need, nodes = unmet[0]
    role, lack = written(roles[0].name), _lack(run, need)
    fault = f"{written(run.risk)} fails" if run.risk else faults_in_words(run)
    if run.context.title.startswith("can-run-after-cut") and (last := run.moments[-1].event):
        fault = between_sites(run.names, last) or fault
    cause = f"{_subject(run, nodes, 'keeps', 'keep')} quorum, but {lack}"
    sentence = f"If {fault}, {role} can go offline: {cause}"
    copies = {site for row in need.storage for site in row.sites}
    reasons = tuple(
        f"Sites {enumerated([*map(written, pair)])} have no direct link left for storage traffic."
        for pair in run.assumptions.sites_apart
        if copies.intersection(pair)
    )
    if need.reason is NeedKind.OWNER:
        found = obstacles(run.cluster, roles[0], nodes)
        reasons += tuple(map(run.names.sentence, obstacle_clauses(run.names, found)))
    if not run.risk and (remote := remote_storage_site(run.cluster)) and remote in copies:
        reasons += (f"The same partition can cut these nodes off from site {written(remote)}.",)
    return Fact(Violation.ROLE_OFFLINE, sentence, (nodes,), reasons=reasons, lost=role, cause=cause)


def _lack(run: Run, need: Need) -> str:
    """Say what the nodes with quorum lack."""
    if need.reason is NeedKind.OWNER:
        return f"only {run.names.listed(frozenset(need.nodes))} can run it automatically"
    if need.reason is NeedKind.SECONDARY:
        return "too few synchronous replicas are left to commit"
    stores = []
    for row in need.storage:
        name = f"{'disk' if need.reason is NeedKind.DISK else 'volume'} {written(row.name)}"
        sites = [*map(written, sites_left(row, Damage(sites=run.lost_sites)))]
        if row.sites and not sites:
            return f"its {name} goes down with site {enumerated([*map(written, row.sites)])}"
        stores.append(f"{name} in site {enumerated(sites, 'or')}" if sites else name)
    users = "possible owner" if need.reason is NeedKind.DISK else "member"
    return f"no remaining {users} reaches {'both ' * (len(stores) == 2)}its {enumerated(stores)}"


def _runs_on(run: Run, _: Conclusion) -> Fact | None:
    nodes = run.end.running
    if not nodes:
        return None
    left = f"{_subject(run, nodes, 'still runs', 'still run')} after {faults_in_words(run)}"
    # The claim is that it always stops. Alone, the good news would read like a guarantee.
    sentence = f"The cluster does not always stop: in this trace, {left}"
    return Fact(Violation.RUNS_ON, sentence, (nodes,), reasons=tuple(only_vote(run)))


def _stopped_by_plan(run: Run, end: Conclusion) -> Fact | None:
    nodes = _last_actors(run)
    others = _union(part.members for part in end.stopped) - nodes
    if not (nodes and others):
        return None
    sentence = (
        f"{_already_lost(run)}stopping {run.names.listed(nodes)} can also stop "
        f"{run.names.listed(others)}"
    )
    votes = (run.names.sentence(stopped_with(run, part)) for part in end.stopped)
    reasons = (*votes, *why_stopped(run))
    return Fact(Violation.STOPPED_BY_PLAN, sentence, (nodes, others), reasons=reasons)


def _never_runs(run: Run, end: Conclusion) -> Fact | None:
    nodes = run.end.up
    if run.end.partitions or not nodes:
        return None
    are = _subject(run, nodes, "is", "are")
    sentence = f"After an outage, the cluster may never restart, although {are} up and connected"
    reasons = tuple(idle_votes(run, idle) for idle in end.idle)
    return Fact(Violation.NEVER_RUNS, sentence, (nodes,), reasons=reasons)


def _left_out(run: Run, _: Conclusion) -> Fact | None:
    running, outside = run.end.running, run.end.up - run.end.running
    if not (running and outside):
        return None
    are, join = _subject(run, outside, "is", "are"), agreeing(outside, "joins", "join")
    sentence = f"{are} up again, but never {join} {run.names.listed(running)}"
    return Fact(Violation.LEFT_OUT, sentence, (outside, running))


def _outdated(run: Run, end: Conclusion) -> Fact | None:
    unaware = [nodes for nodes in run.end.partitions if not nodes & run.end.current]
    if end.missed:
        nodes, step = end.missed[0].nodes, end.missed[0].step or 0
    elif unaware:
        nodes, step = run.names.by_order(unaware)[0], _newest_since(run)
    else:
        return None
    cause = f"{_subject(run, nodes, 'runs', 'run')} without the configuration from {_when(step)}"
    sentence, reasons = f"A configuration change can be lost: {cause}", tuple(newest(run))
    return Fact(Violation.OUTDATED, sentence, (nodes,), step=step, reasons=reasons, cause=cause)


def _changed_outdated(run: Run, _: Conclusion) -> Fact | None:
    nodes, step = _last_actors(run), _newest_since(run, until=1)
    if not nodes:
        return None
    change = _subject(run, nodes, "changes", "change")
    sentence = f"{change} the configuration without having the version from {_when(step)}"
    return Fact(Violation.CHANGED_OUTDATED, sentence, (nodes,), step=step)


def _not_given(run: Run, _: Conclusion) -> Fact | None:
    if not run.steps or not (nodes := run.end.current - run.moments[-2].situation.current):
        return None
    take, lack = _subject(run, nodes, "treats its", "treat their"), agreeing(nodes, "lacks", "lack")
    step = _newest_since(run, until=1)
    sentence = f"{take} configuration as the newest, but {lack} the version from {_when(step)}"
    return Fact(Violation.NOT_GIVEN, sentence, (nodes,), step=step)


def _joined_outdated(run: Run, _: Conclusion) -> Fact | None:
    event = run.moments[-1].event
    if event is None or not (nodes := event.nodes - run.end.current):
        return None
    join, step = _subject(run, nodes, "joins", "join"), _newest_since(run)
    lack = f"{agreeing(nodes, 'does', 'do')} not receive the configuration from {_when(step)}"
    sentence = f"{join} {run.names.listed(event.partition)}, but {lack}"
    return Fact(Violation.JOINED_OUTDATED, sentence, (nodes, event.partition), step=step)


def _force_overruled(run: Run, _: Conclusion) -> Fact | None:
    forced = _last_actors(run)
    others = run.end.current - forced
    if not (forced and others):
        return None
    are, keep = _subject(run, forced, "is", "are"), _subject(run, others, "keeps", "keep")
    sentence = f"{are} started with forced quorum, but {keep} the newest configuration"
    return Fact(Violation.FORCE_OVERRULED, sentence, (forced, others))


def _forced_on(run: Run, _: Conclusion) -> Fact | None:
    now = run.end
    for nodes, forced in zip(now.partitions, now.forced, strict=True):
        votes = tally(now.votes_for(nodes), nodes, now.holds_witness(nodes))
        if forced and votes.enough:
            have, count = _subject(run, nodes, "has", "have"), agreeing(nodes, "counts", "count")
            sentence = f"{have} {arithmetic(votes)}, a majority, but still {count} as forced"
            return Fact(Violation.FORCED_ON, sentence, (nodes,), (votes,))
    return None


def _forced_lost(run: Run, _: Conclusion) -> Fact | None:
    """Nodes that had the forced configuration before the last step lost it to the other nodes of
    their partition."""
    step = _forced_since(run)
    if not step:
        return None
    before, now = run.moments[-2].situation.authoritative, run.end.authoritative
    lost = (before or frozenset()) - (now or frozenset())
    if not lost:
        return None
    joined = next((nodes for nodes in run.end.partitions if nodes & lost), lost) - lost
    join = f"{agreeing(lost, 'joins', 'join')} {run.names.listed(joined)} and " if joined else ""
    lose = f"{agreeing(lost, 'loses', 'lose')} the configuration that was forced in step {step}"
    sentence = f"{run.names.listed(lost)} {join}{lose}"
    reasons = tuple(formed_overruled(run, joined, step))
    return Fact(Violation.FORCED_LOST, sentence, (lost, joined), step=step, reasons=reasons)


def _never_gives_way(run: Run, _: Conclusion) -> Fact | None:
    now, step = run.end, _forced_since(run)
    forced = _union(nodes for nodes in now.partitions if nodes & (now.authoritative or set()))
    overruled = now.running - forced
    if not (forced and overruled and step) or run.loop_start is None:
        return None
    sentence = (
        f"{_subject(run, forced, 'runs', 'run')} the cluster that was forced in step {step}, but "
        f"{_subject(run, overruled, 'keeps', 'keep')} running the old cluster forever"
    )
    return Fact(Violation.NEVER_GIVES_WAY, sentence, (forced, overruled), step=step)


def _witness_left(run: Run, _: Conclusion) -> Fact | None:
    nodes = run.end.running & run.end.witness_paths
    if not nodes or run.end.holder is not None:
        return None
    runs = _subject(run, nodes, "runs", "run")
    sentence = f"{runs} and can reach the witness, but no node ever takes it"
    return Fact(Violation.WITNESS_LEFT, sentence, (nodes,))


def _witness_differs(run: Run, _: Conclusion) -> Fact | None:
    if run.end.holder is None or run.cluster.witness is None:
        return None
    holder, words = frozenset({run.end.holder}), witness_words(run.cluster.witness.kind)
    age = "newer" if run.end.witness_current else "older"
    differs = f"the {words.memory} on the {words.short} is {age} than its configuration"
    sentence = f"{run.names.listed(holder)} holds the witness, and {differs}"
    return Fact(Violation.WITNESS_DIFFERS, sentence, (holder,))


def _no_effect(run: Run, _: Conclusion) -> Fact | None:
    event = run.moments[-1].event
    if event is None or event.label is not ActionLabel.CRASH or not event.nodes <= run.end.up:
        return None
    sentence = f"{run.names.listed(event.nodes)} crashes, but is still up"
    return Fact(Violation.NO_EFFECT, sentence, (event.nodes,))


_TWO_CLUSTERS = Chapter(
    "Split brain",
    "A partition needs more than half of the votes to run, so two partitions cannot run at once, "
    "unless votes are counted wrongly or quorum is forced.",
)
_OUTAGE = Chapter(
    "Outages", "Whether the cluster keeps running after a fault, and whether it recovers."
)
_LOST_CHANGE = Chapter(
    "Lost configuration changes",
    "Every node stores the configuration. A partition that runs with an old one undoes later "
    "changes.",
)
_FORCE = Chapter(
    "Forced quorum and the witness",
    "An operator can override the vote count by forcing quorum. A witness adds one vote.",
)

_Finder = Callable[[Run, Conclusion], Fact | None]


class Violation(enum.Enum):
    """What breaks a claim: its name in JSON results, which is the value of the member, its chapter
    in the gallery, and the function that finds it. A claim names the violation to look for. The run
    may show a more exact one: that of STOPPED may be any of the six that follow it."""

    SPLIT = ("each of the sets runs a cluster of its own", _TWO_CLUSTERS, _split)
    WRONG_HALF = (
        "the first set goes on, and the second, which should, stops",
        _TWO_CLUSTERS,
        _wrong_half,
    )
    MINORITY = ("the set runs with so many votes, which are too few", _TWO_CLUSTERS, _minority)
    STRANGERS = (
        "the two are members of one island, and their connection was cut in the step",
        _TWO_CLUSTERS,
        _strangers,
    )
    WITHOUT_DISK = (
        "the first set belongs to the island without contact with the disk",
        _TWO_CLUSTERS,
        _without_disk,
    )
    STOPPED = ("the sets stopped in the last step, and nothing runs", _OUTAGE, _stopped)
    NOBODY_UP = ("no node is up", _OUTAGE, _stopped)
    NOTHING_RUNS = ("the set is up, and nothing runs", _OUTAGE, _stopped)
    APART = ("the set runs, and the others do not reach it", _OUTAGE, _stopped)
    POOL_OFFLINE = (
        "the set runs, and has too few of the drives of the storage pool",
        _OUTAGE,
        _stopped,
    )
    VOLUME_OFFLINE = ("the set runs, and has too few copies of a volume", _OUTAGE, _stopped)
    ROLE_OFFLINE = ("the set runs, and cannot run the role", _OUTAGE, _stopped)
    RUNS_ON = ("the set runs on", _OUTAGE, _runs_on)
    STOPPED_BY_PLAN = (
        "the first set is stopped by plan, and the second stops with it",
        _OUTAGE,
        _stopped_by_plan,
    )
    NEVER_RUNS = ("the set is up, and nothing runs, for ever", _OUTAGE, _never_runs)
    LEFT_OUT = (
        "the first set is up and outside of the second, which runs, for ever",
        _OUTAGE,
        _left_out,
    )
    OUTDATED = (
        "the set runs without the configuration that became the newest in the step",
        _LOST_CHANGE,
        _outdated,
    )
    CHANGED_OUTDATED = (
        "the set changes a configuration that was not the newest since the step",
        _LOST_CHANGE,
        _changed_outdated,
    )
    NOT_GIVEN = (
        "the set takes its own configuration for the newest, which is that of the step",
        _LOST_CHANGE,
        _not_given,
    )
    JOINED_OUTDATED = (
        "the first set joined the second without what it had since the step",
        _LOST_CHANGE,
        _joined_outdated,
    )
    FORCE_OVERRULED = (
        "the first set is started by force, and the second has the newest",
        _FORCE,
        _force_overruled,
    )
    FORCED_ON = ("the set has a majority and still counts as started by force", _FORCE, _forced_on)
    FORCED_LOST = (
        "the first set had what was forced in the step, and took that of the second",
        _FORCE,
        _forced_lost,
    )
    NEVER_GIVES_WAY = (
        "the first set runs what was forced in the step, the second another, for ever",
        _FORCE,
        _never_gives_way,
    )
    WITNESS_LEFT = (
        "the set runs and reaches the witness, and nobody takes it, for ever",
        _FORCE,
        _witness_left,
    )
    WITNESS_DIFFERS = (
        "the set holds the witness, and one of the two has what is not the newest",
        _FORCE,
        _witness_differs,
    )
    NO_EFFECT = ("the set crashed in the last step and is up", _FORCE, _no_effect)

    chapter: Chapter
    find: _Finder

    def __new__(cls, value: str, chapter: Chapter, find: _Finder) -> Self:
        violation = object.__new__(cls)
        violation._value_, violation.chapter, violation.find = value, chapter, find
        return violation


CHAPTERS = tuple(
    replace(chapter, shows=tuple(kind for kind in Violation if kind.chapter is chapter))
    for chapter in dict.fromkeys(kind.chapter for kind in Violation)
)


def _subject(run: Run, nodes: frozenset[str], singular: str, plural: str) -> str:
    """The nodes, followed by the form of the verb that fits their number."""
    return f"{run.names.listed(nodes)} {agreeing(nodes, singular, plural)}"


def _union(sets: Iterable[frozenset[str]]) -> frozenset[str]:
    return frozenset[str]().union(*sets)


def _when(step: int) -> str:
    return f"step {step}" if step else "the start"


def _last_actors(run: Run) -> frozenset[str]:
    event = run.moments[-1].event
    return event.nodes if event is not None else frozenset()


_MAKES = frozenset({ActionLabel.COMMIT, ActionLabel.ADJUST_VOTES, ActionLabel.FORCE})
"""The steps that make a configuration newer than all others."""


def _cut_since(run: Run, node: str, peer: str) -> int:
    step = run.steps
    while step > 0 and not run.moments[step - 1].situation.reaches(node, peer):
        step -= 1
    return step


def _newest_since(run: Run, until: int = 0) -> int:
    """The step that made the newest configuration, as of `until` steps before the end; 0 if it is
    that of the start."""
    for step in range(run.steps - until, 0, -1):
        event = run.moments[step].event
        if event is not None and event.label in _MAKES:
            return step
    return 0


def _forced_since(run: Run) -> int:
    """The last step in which the operator forced quorum; 0 if there is none."""
    forced = (
        step
        for step, moment in enumerate(run.moments)
        if moment.event is not None and moment.event.label is ActionLabel.FORCE
    )
    return max(forced, default=0)


def _stopping_votes(run: Run, sums: tuple[Tally, ...]) -> str:
    """The votes with which nodes stopped. If these were enough, another sentence explains it."""
    if len(sums) == 1 and (voter := only_voter(run, sums[0])):
        stop = _subject(run, sums[0].members, "stops", "stop")
        return f"{stop}, because dynamic quorum gave the only vote to {run.names.node(voter)}"
    texts = [
        f"{run.names.by_sites(votes.members)} {agreeing(votes.members, 'stops', 'stop')} "
        f"with {arithmetic(votes)}"
        for votes in sums
    ]
    short = {votes.needed for votes in sums if not votes.enough}
    needed = "".join(f" ({number} needed for quorum)" for number in short)
    return enumerated(texts) + (needed if len(short) == 1 else "")


def _already_lost(run: Run) -> str:
    """The nodes that were already lost before the last step. Without these losses, the stop would
    do no harm."""
    before = run.moments[-2].situation
    lost = frozenset(run.cluster.node_names) - before.running
    gone = "down" if lost.isdisjoint(before.up) else "out of the cluster"
    return f"With {run.names.listed(lost)} already {gone}, " if lost else ""


def _still_counted(run: Run, sums: tuple[Tally, ...]) -> str:
    """Why votes were not adjusted although nodes were lost before the last step. With a witness,
    the last node keeps the old votes (rule Q13)."""
    if not run.cluster.votes_change or not run.steps or run.risk:
        return ""
    before = run.moments[-2].situation
    tables = [before.votes_for(votes.members) for votes in sums if not votes.enough]
    voting = {name for table in tables for name, votes in table.nodes.items() if votes}
    gone = frozenset(voting) - before.running
    if not gone:
        return ""
    left = [name for name in before.running if run.cluster.votes.nodes[name]]
    is_kept = run.cluster.witness is not None and len(left) == 1
    kept = "with a witness, the cluster keeps at least three votes"
    why = kept if is_kept else "votes are adjusted only once the cluster has settled"
    count = agreeing(gone, "counts", "count")
    return f"; {run.names.listed(gone)} still {count} towards the total, because {why}"
