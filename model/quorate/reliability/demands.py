"""What a group needs besides quorum."""

from quorate.cluster import Failing, Group
from quorate.cluster.needs import needs_of
from quorate.reliability.wiring import Wiring
from quorate.values import dataclass


@dataclass(frozen=True)
class Demand:
    """The running side needs a node from each set in `one_of`, and has to reach a site from each
    set in `copies`."""

    one_of: tuple[int, ...] = ()
    copies: tuple[tuple[str, ...], ...] = ()


NOTHING = Demand()
"""The demand of the cluster itself: it is enough that somebody runs."""


def demand_of(group: Group, wiring: Wiring) -> Demand:
    """The needs of the group as bits, without those that follow from others."""
    needs = needs_of(wiring.cluster, group)
    sets = {wiring.bits(Failing.NODE, nodes) for nodes in needs.nodes}
    least = [one for one in sets if not any(other != one and other & ~one == 0 for other in sets)]
    return Demand(tuple(sorted(least)), tuple(sorted({*needs.copies})))
