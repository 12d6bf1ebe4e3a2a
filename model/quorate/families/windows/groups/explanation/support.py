"""Finds the facts that a violation depends on, in the configuration and in earlier steps."""

from collections.abc import Callable, Iterator, Sequence

from quorate.checker.model import Causes
from quorate.families.windows.config import RestartAction
from quorate.families.windows.config.needs import left_without
from quorate.families.windows.groups.explanation.facts import Fact, Kind, LastStep, most_failovers
from quorate.families.windows.groups.situation import Phase

_CONFIGURED = frozenset(
    {
        Kind.WINDOW,
        Kind.PREFERS,
        Kind.NO_DEPENDENCY,
        Kind.NO_DISK,
        Kind.NOT_FENCED,
        Kind.OWNERS,
        Kind.SUBNET,
        Kind.PATHS,
        Kind.COPIES,
        Kind.STANDBY,
        Kind.AVOIDS,
    }
)
"""Facts that can be tested by removing them from the configuration."""

_IMPLIED = {
    Kind.NOT_POSSIBLE: Kind.OWNERS,
    Kind.WRONG_NEXT: Kind.PREFERS,
    Kind.LAST_PATH: Kind.PATHS,
    Kind.NO_TARGET: Kind.OWNERS,
    Kind.UNUSABLE_PREFERRED: Kind.PREFERS,
}
"""The kind of supporting fact that each violation's headline already states."""


def chosen(wrong: Fact, because: Causes | None) -> Sequence[Fact]:
    """The supporting facts to mention for a violation. Its own facts are left out if they proved
    irrelevant, and other facts are added if the counterexample needs them."""
    if because is None:
        return wrong.rests_on
    idle = {_what(fact) for fact in because.idle if isinstance(fact, Fact)}
    relevant = [f for f in wrong.rests_on if f.kind not in _CONFIGURED or _what(f) not in idle]
    known = {_what(fact) for fact in relevant}
    needed = (fact for fact in because.needed if isinstance(fact, Fact))
    return [*relevant, *(f for f in needed if _what(f) not in known and _matters(f, wrong))]


def _what(fact: Fact) -> tuple[Kind, tuple[str, ...]]:
    return fact.kind, fact.things


def _matters(fact: Fact, wrong: Fact) -> bool:
    """Whether a fact is worth mentioning for this violation. Almost any additional dependency
    would prevent a run, so only the dependencies of the affected resources count."""
    match fact.kind:
        case Kind.NO_DISK:
            return wrong.kind is Kind.TWICE and set(fact.things) <= set(wrong.things)
        case Kind.NO_DEPENDENCY | Kind.SUBNET:
            return set(fact.things) <= set(wrong.things)
        case _:
            return fact.kind is not _IMPLIED.get(wrong.kind)


def preferred_owners(last: LastStep) -> Fact:
    return last.reason(Kind.PREFERS, nodes=last.group.preferred_owners)


def lost_site(last: LastStep, site: str) -> Fact:
    nodes = last.run.cluster.nodes_in(site)
    if nodes:
        text = "the loss of {nodes} represents the failure of site {sites}"
    else:
        text = "no step shows the loss of {sites}, because it has no nodes"
    return last.reason(Kind.SITE_LOST, nodes=nodes, sites=(site,), template=text)


def planned_move(last: LastStep, target: str) -> Fact:
    step = _since(last, lambda at: _phase(last, at) is not Phase.SERVING, until=-1)
    return last.reason(Kind.PLANNED, others=(target,), step=step)


def _phase(last: LastStep, at: int) -> Phase:
    return last.run.situation(at).group(last.group.name).phase


def _since(last: LastStep, holds: Callable[[int], bool], until: int = 0) -> int:
    """The first step from which `holds` stays true. A negative `until` ignores the last steps."""
    at = last.run.steps + until
    while at > 0 and holds(at - 1):
        at -= 1
    return at


def failback_window(last: LastStep) -> Iterator[Fact]:
    window = last.group.window
    if window is not None and last.group.failback.needs_window:
        yield last.reason(Kind.WINDOW, count=window.start, most=window.end)


def overlap(last: LastStep, wrong: Fact) -> Iterator[Fact]:
    """Which nodes have not noticed, since when another node owns the group, and what does not keep
    the two apart."""
    for node in wrong.nodes:
        if node in last.end.isolated:
            yield last.reason(Kind.ISOLATED, nodes=(node,), step=_isolated_since(last, node))
        elif node in last.end.stale:
            yield last.reason(Kind.UNAWARE, nodes=(node,), step=_unaware_since(last, node))
    name, owner = last.group.name, last.now.owner
    since = _since(last, lambda at: last.run.situation(at).group(name).owner == owner)
    yield last.reason(Kind.OWNS, nodes=(owner,), step=since)
    if wrong.kind is Kind.TWICE and last.run.context.mutant is None and last.group.disks:
        yield from _not_apart(last, wrong)


def _not_apart(last: LastStep, wrong: Fact) -> Iterator[Fact]:
    """The things without a disk, whose reservation would keep them apart."""
    bare = []
    for name in wrong.things:
        below = last.group.below(name) | {name}
        kept = tuple(disk for disk in last.resource(name).writes_to if disk in last.group.disks)
        if set(kept) - below:
            yield last.reason(Kind.NO_DEPENDENCY, things=(name,), needs=kept)
        elif not last.group.disks & below:
            bare.append(name)
    if bare:
        yield last.reason(Kind.NO_DISK, things=tuple(bare))


def _unaware_since(last: LastStep, node: str) -> int:
    return _since(last, lambda at: node in last.run.situation(at).stale)


def _isolated_since(last: LastStep, node: str) -> int:
    return _since(last, lambda at: node in last.run.situation(at).isolated)


def _tolerated(last: LastStep, wrong: Fact) -> Iterator[Fact]:
    for resource in map(last.resource, wrong.things):
        if resource.restart.restarts:
            most = resource.restart_threshold
            yield last.reason(Kind.TOLERATED, things=(resource.name,), most=most)


def paused(last: LastStep, node: str) -> Fact:
    since = _since(last, lambda at: node in last.run.situation(at).paused)
    return last.reason(Kind.IS_PAUSED, nodes=(node,), step=since)


def left_failed(last: LastStep, wrong: Fact) -> Iterator[Fact]:
    """The reasons why a resource is not restarted and its group does not move. A paused node
    starts nothing, so restarts do not matter there."""
    allowed = last.reason(Kind.ALLOWED, count=wrong.count, most=wrong.most)
    if last.now.owner in last.end.paused:
        yield from (paused(last, last.now.owner), allowed)
        return
    yield from (*_tolerated(last, wrong), allowed)
    restarted = (r.name for r in last.group.resources if r.restart is not RestartAction.NONE)
    if retried := tuple(name for name in restarted if name in wrong.things):
        yield last.reason(Kind.RETRIED, things=retried, nodes=wrong.nodes)


def failovers_used_up(last: LastStep) -> Iterator[Fact]:
    most = most_failovers(last.run.cluster, last.group, last.end)
    if last.now.failovers >= most and last.free(last.end, last.now.owner):
        yield last.reason(Kind.ALLOWED, count=last.now.failovers, most=most)


def out_of_subnets(last: LastStep, wrong: Fact) -> Iterator[Fact]:
    """For each address, the nodes that are left and not in its subnet."""
    left = [node for node in last.run.cluster.nodes if node.name in wrong.nodes]
    for address in last.group.resources:
        out = tuple(node.name for node in left if address.subnet not in node.subnets)
        if address.subnet is not None and out:
            yield last.reason(Kind.SUBNET, things=(address.name,), nodes=out)


def storage_locations(last: LastStep, wrong: Fact) -> Iterator[Fact]:
    (site,), cluster = wrong.sites, last.run.cluster
    for row in cluster.storage:
        if row.name not in wrong.things:
            continue
        if row.standby_sites:
            yield last.reason(Kind.STANDBY, things=(row.name,), sites=row.standby_sites)
        elif row.sites and set(row.sites) <= {site}:
            yield last.reason(Kind.COPIES, things=(row.name,), sites=(site,))
        elif len(row.reached_by) < len(cluster.nodes):
            yield last.reason(Kind.PATHS, things=(row.name,), nodes=row.reached_by)
    if {*last.possible}.isdisjoint(left_without(cluster, site)):
        yield last.reason(Kind.OWNERS, nodes=last.possible)
    for keeper in cluster.keepers(last.group):
        owners = keeper.possible_owners(cluster.node_names)
        disks = tuple(name for name in wrong.things if name in keeper.disks)
        if disks and owners != cluster.node_names:
            yield last.reason(Kind.KEPT_BY, things=disks, groups=(keeper.name,), nodes=owners)


def possible_members(last: LastStep) -> Iterator[Fact]:
    cluster = last.run.cluster
    if len(cluster.may_belong) < len(cluster.nodes):
        yield last.reason(Kind.MAY_BELONG, nodes=cluster.may_belong)
