"""Finds groups that have nowhere to run after faults: no node is left that can run them, or no copy
of their data."""

import enum
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence

from quorate.cluster import Cluster
from quorate.cluster.needs import Needs, needs_of
from quorate.values import dataclass
from quorate.windows.membership.aftermath import Aftermath
from quorate.windows.membership.incidents import (
    Incident,
    SharedRisk,
    SiteCutOff,
    SiteLost,
    SitesApart,
    alike,
)
from quorate.windows.membership.ways import Lost


@dataclass(frozen=True)
class Offline:
    """The groups for which no node is left, whatever else is the case; and those for which it
    depends."""

    certain: tuple[str, ...] = ()
    perhaps: tuple[str, ...] = ()

    @property
    def names(self) -> frozenset[str]:
        return frozenset((*self.certain, *self.perhaps))


def offline_groups(aftermath: Aftermath, happened: Iterable[Sequence[Incident]]) -> Offline:
    """What becomes of groups after one of these: each is an incident, or two in turn. If nodes are
    alike, any of them may be the lost ones."""
    cluster = aftermath.cluster
    kinds = alike(cluster, aftermath.exposure)
    # If no data stands in a site, it does not matter which sites are reached.
    somewhere = any(row.sites for row in cluster.storage)

    def reached(incidents: Sequence[Incident], lost: Lost) -> frozenset[str]:
        if not somewhere:
            return frozenset()
        return _reached(cluster, incidents, _running_sites(cluster, kinds, lost))

    cases = {
        _Left(lost, reached(incidents, lost))
        for incidents in happened
        for lost in aftermath.lost(*incidents)
    }
    known: dict[Needs, frozenset[_Lack]] = {}
    found: dict[frozenset[_Lack], list[str]] = {}
    for group in cluster.groups:
        needs = needs_of(cluster, group)
        if needs not in known:
            known[needs] = frozenset(_lacking(needs, left, kinds) for left in cases)
        found.setdefault(known[needs], []).append(group.name)
    certain = found.pop(frozenset({_Lack.CERTAIN}), [])
    perhaps = {name for lacks, names in found.items() if lacks - {_Lack.NONE} for name in names}
    return Offline(tuple(certain), tuple(n for n in cluster.group_names if n in perhaps))


class _Lack(enum.Enum):
    """Whether a group lacks something that it needs."""

    NONE = "nothing"
    PERHAPS = "it depends on which of several equal nodes are lost"
    CERTAIN = "something"


@dataclass(frozen=True)
class _Left:
    """What is left of a cluster that `lost` so many nodes of each kind: its nodes reach the data in
    these `sites`."""

    lost: Lost
    sites: frozenset[str]


def _lacking(needs: Needs, left: _Left, kinds: Mapping[str, int]) -> _Lack:
    if any(left.sites.isdisjoint(copies) for copies in needs.copies):
        return _Lack.CERTAIN
    many, lack = Counter(kinds.values()), _Lack.NONE
    for names in needs.nodes:
        needed = Counter(kinds[name] for name in names)
        if all(left.lost[kind] == many[kind] for kind in needed):
            return _Lack.CERTAIN
        if all(left.lost[kind] >= count for kind, count in needed.items()):
            lack = _Lack.PERHAPS
    return lack


def _running_sites(cluster: Cluster, kinds: Mapping[str, int], lost: Lost) -> frozenset[str | None]:
    """The sites in which nodes are left; None for nodes of which nobody says where they are."""
    many = Counter(kinds.values())
    return frozenset(
        node.site for node in cluster.nodes if lost[kinds[node.name]] < many[kinds[node.name]]
    )


def _reached(
    cluster: Cluster, incidents: Sequence[Incident], running: Collection[str | None]
) -> frozenset[str]:
    """The sites whose data the running nodes reach, perhaps by way of a third site."""
    failed, apart = set[str](), set[frozenset[str]]()
    sites = {site.name for site in cluster.sites}
    for incident in incidents:
        match incident:
            case SiteLost(site):
                failed.add(site)
            case SitesApart(site, other):
                apart.add(frozenset({site, other}))
            case SiteCutOff(site):
                apart |= {frozenset({site, other}) for other in sites}
            case SharedRisk():
                failed.update(incident.sites)
                apart |= {frozenset({pair.site, pair.other}) for pair in incident.apart}
            case _:
                pass
    standing = sites - failed
    if None in running:
        return frozenset(standing)
    reached = {site for site in running if site is not None}
    while more := {
        site
        for site in standing - reached
        if any(frozenset({site, one}) not in apart for one in reached)
    }:
        reached |= more
    return frozenset(reached)
