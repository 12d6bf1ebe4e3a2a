"""What a recovery loses if the current copies survive, but out of reach (rules L7 and SR2)."""

from collections.abc import Callable, Collection, Sequence
from typing import NamedTuple

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.families.windows.config import Cluster
from quorate.families.windows.config.copies import Copy, Damage, Store, lag_of
from quorate.families.windows.config.reach import SitePairs


class Side(NamedTuple):
    """The `nodes` on which a role would be recovered, and the sites that cannot communicate."""

    nodes: frozenset[str]
    disconnected: SitePairs = frozenset()


def forced_loss(
    cluster: Cluster,
    stores: Sequence[Store],
    owners: Collection[str],
    side: Side,
    *,
    damage: Damage,
    current: Callable[[Store], Collection[Copy]],
) -> DataAnswer:
    """Judge the best copies that the owners on this side can use.

    Without a copy of every store, the role can only wait for a repair, which loses nothing.
    """

    def recovered(stores: Sequence[Store], owners: Collection[str]) -> DataAnswer | None:
        answers = [best_copy(store, side.nodes.intersection(owners)) for store in stores]
        if None in answers or side.nodes.isdisjoint(owners):
            return None
        return DataAnswer.worst(filter(None, answers))

    def best_copy(store: Store, owners: frozenset[str]) -> DataAnswer | None:
        users, answers = side.nodes if store.is_shared else owners, list[DataAnswer]()
        for copy in store.copies:
            if is_usable(copy, users) and (of_instance := recovered(copy.stores, copy.nodes)):
                lags = store.can_be_forced and copy not in current(store)
                own = _forced_to(store, copy) if lags else DataAnswer()
                answers.append(DataAnswer.worst([own, of_instance]))
        if not store.copies:
            return DataAnswer()
        if store.missing and store.is_replicated_by_sql:
            why = f"a failover would be forced to an unlisted replica of {store.name}"
            answers.append(DataAnswer(DataLoss.UNKNOWN, f"{why} ({store.missing})"))
        return min(answers, key=lambda answer: answer.loss.rank, default=None)

    def is_usable(copy: Copy, users: frozenset[str]) -> bool:
        if copy.is_destroyed_by(damage) or (copy.drives and not copy.drives.suffice(side.nodes)):
            return False
        attached = users.intersection(copy.nodes)
        sites = {node.site for node in cluster.nodes if node.name in attached}
        return any(frozenset({site, copy.site}) not in side.disconnected for site in sites)

    return recovered(stores, owners) or DataAnswer()


def _forced_to(store: Store, copy: Copy) -> DataAnswer:
    lag = lag_of(store, copy)
    return DataAnswer(lag.loss, f"the failover would be forced, and {lag.why}")
