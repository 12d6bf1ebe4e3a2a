"""What a role needs after the faults that a scenario assumes."""

from collections.abc import Collection

from quorate.families.windows.config import Cluster, Group
from quorate.families.windows.config.copies import Damage
from quorate.families.windows.config.reach import Need, needs_after, needs_in_any_partition
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.labels import ActionLabel


def damage_under(assumed: Assumptions) -> Damage:
    faults = zip(assumed.in_order, assumed.whom, strict=False)
    sites = (targets[0][0] for label, targets in faults if label is ActionLabel.SITE_FAILURE)
    return Damage(sites=frozenset(sites))


def needs_under(
    cluster: Cluster, role: Group, assumed: Assumptions, lost_sites: Collection[str] = ()
) -> tuple[Need, ...]:
    """What the role needs. In a sequence, only the trace shows the `lost_sites`."""
    damage = Damage(sites=damage_under(assumed).sites.union(lost_sites))
    disconnected = frozenset(frozenset(pair) for pair in assumed.sites_apart)
    needs = needs_after(cluster, role, damage, disconnected)
    if assumed.faults.partition and not (assumed.risk or assumed.in_order):
        return (
            *needs,
            *needs_in_any_partition(cluster, role, is_first=assumed.faults.partition == 1),
        )
    return needs


def fatal_sites(cluster: Cluster, role: Group, assumed: Assumptions) -> list[tuple[str, ...]]:
    """The sets of sites that may fail in a sequence, and have all copies of some of the data."""
    most = 0 if assumed.risk else assumed.faults.site or 0
    copies = dict.fromkeys(row.sites for row in cluster.storage_of(role))
    failing = (sites for sites in copies if {*sites}.isdisjoint(assumed.lasting_sites))
    return [sites for sites in failing if 0 < len(sites) <= most]
