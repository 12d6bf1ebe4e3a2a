"""What each property of a Pacemaker cluster is, and which notes reach it.

A setting reaches a declared property through its `Reach` or `Concern`, and the property's scenario.
"""

from quorate.checker.property_types import NAMED_BY_DOUBTS, Independent, PropertyType, PropertyTypes
from quorate.families.corosync.property_types import PROPERTIES as OF_COROSYNC
from quorate.families.kit.property_types import AFTER_SEQUENCES, GUARANTEE, recovery

_OF_CONSTRAINTS = PropertyType(Independent("it follows from the constraints, without any fault"))

PROPERTIES: PropertyTypes = {
    **OF_COROSYNC,
    **AFTER_SEQUENCES,
    **recovery(["crash", "site", "risk", "link", "partition"]),
    "no-dual-activity": GUARANTEE,
    "moves-after-failure": PropertyType(NAMED_BY_DOUBTS),
    "stays-after-failover": PropertyType(Independent("it also holds if no failover happens")),
    "follows-after-takeover": _OF_CONSTRAINTS,
    "acyclic": _OF_CONSTRAINTS,
    "online-needs-dependencies": _OF_CONSTRAINTS,
    "offline-in-reverse": _OF_CONSTRAINTS,
    "runs-with-dependencies": _OF_CONSTRAINTS,
}
