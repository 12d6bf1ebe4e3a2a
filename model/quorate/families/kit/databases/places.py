"""Finds the line that is most likely to blame if a property of a database fails, and the lines
that a fix would change.

The readers record the candidates in `Cluster.places`, under these keys:

- a program, such as "etcd": its member list or workload
- a safety property, such as "no-lost-write": the setting that decides it
- "survives-risk(NAME)": the failure domain
- "failover": a setting that can prevent a failover, if there is one
- "site" and "machine": the line that puts several members into one failure domain
- "HOST.FIELD", such as "db1.nofailover": the setting behind a field of that host or its member
- "PART.FIELD", such as "dynamic.ttl": the setting behind a field of that part of the configuration
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import is_dataclass

from quorate.checker.layout import Placed
from quorate.checker.property_types import PropertyTypes, fault_kind, is_about_writes
from quorate.errors import Place
from quorate.families.kit.cluster import Cluster, Nodes
from quorate.families.kit.fix_places import changed_fields

_VOTERS = ("etcd", "sentinel")


def place_of(
    cluster: Cluster, programs: Mapping[str, Nodes], name: str, types: PropertyTypes | None
) -> Place | None:
    """Return the place for the named property. `programs` has the nodes of each program."""
    places = [*map(cluster.places.get, _suspects(cluster, programs, name, types))]
    if "drain" in name and cluster.scheduling:
        places[:0] = (budget.place for budget in cluster.scheduling.budgets or ())
    return next(filter(None, places), None)


def _suspects(
    cluster: Cluster, programs: Mapping[str, Nodes], name: str, types: PropertyTypes | None
) -> Iterator[str]:
    if is_about_writes(name, types):
        yield from (own for own in programs if own != "sentinel" and cluster.volatile(own))
    if name.startswith("no-"):
        yield from sorted(filter(name.startswith, cluster.places), key=len, reverse=True)
    else:
        yield name
        # A majority needs three voters to survive a fault, and a failover needs two copies.
        yield from (p for p, nodes in programs.items() if len(nodes) < (3 if p in _VOTERS else 2))
        yield "failover"
        yield "site" if fault_kind(name, types) == "lose-site" else "machine"
    yield from (*_VOTERS, *programs)


def changed_places(
    before: Cluster, after: Cluster, placement: Sequence[Placed]
) -> Iterator[Place | None]:
    """Yield the places of the settings, placements and scheduling rules that differ."""
    yield from map(before.places.get, _changed_keys(before, after))
    hosts = {host.name: host for host in after.nodes}
    for host in before.nodes:
        changed = changed_fields(host, hosts.get(host.name, host))
        for row in (row for row in placement if row.node == host.name):
            facts = {"site": row.zone, "machine": row.machine, "volatile": row.storage}
            yield from (fact.place for name, fact in facts.items() if fact and name in changed)
    if (old := before.scheduling) and (new := after.scheduling):
        old_budgets, new_budgets = old.budgets or (), new.budgets or ()
        yield from (budget.place for budget in old_budgets if budget not in new_budgets)
        ruled = {node for limit in new.limits if limit not in old.limits for node in limit.nodes}
        ruled.update(*(budget.nodes for budget in new_budgets if budget not in old_budgets))
        yield from (own.place for own in old.workloads if ruled.intersection(own.nodes))


def _changed_keys(before: Cluster, after: Cluster) -> Iterator[str]:
    yield from (risk.property_name for risk in before.risks if risk not in after.risks)
    for part in changed_fields(before, after):
        old, new = getattr(before, part), getattr(after, part)
        if is_dataclass(old) and is_dataclass(new):
            yield from (f"{part}.{name}" for name in changed_fields(old, new))
        elif isinstance(old, tuple) and len(old) == len(new):
            for member, changed in zip(old, new, strict=True):
                if hasattr(member, "host"):
                    yield from (f"{member.host}.{name}" for name in changed_fields(member, changed))


def member_places(
    cluster: Cluster,
    placement: Sequence[Placed],
    before: Mapping[str, Nodes],
    after: Mapping[str, Nodes],
    *,
    is_of_sites: bool,
) -> Iterator[Place | None]:
    """Yield where members move or are added, given the nodes of each program."""
    for program in (program for program in before if before[program] != after.get(program)):
        gone = sorted(before[program].difference(after.get(program, ())))
        rows = [row for row in placement if row.node in gone]
        if is_of_sites:
            places = [row.zone.place for row in rows if row.zone]
            places += map(cluster.places.get, (*(f"{host}.site" for host in gone), "site"))
        elif cluster.scheduling and not gone:
            workloads = cluster.scheduling.workloads
            places = [w.replicas_place for w in workloads if before[program].intersection(w.nodes)]
        else:
            places = [row.program.place for row in rows if row.program.text == program]
        yield next((own for own in places if own and own.line), cluster.places.get(program))
