"""What each property of a Proxmox VE cluster is, and which notes reach it.

A setting reaches a declared property through its `Scope`, and the property's scenario.
"""

from quorate.checker.property_types import NAMED_BY_DOUBTS, PropertyType, PropertyTypes
from quorate.families.corosync.property_types import PROPERTIES as OF_COROSYNC
from quorate.families.kit.property_types import AFTER_SEQUENCES, GUARANTEE, recovery

PROPERTIES: PropertyTypes = {
    **OF_COROSYNC,
    **AFTER_SEQUENCES,
    **recovery(["crash", "isolation", "site", "risk", "link", "partition"]),
    "no-dual-activity": GUARANTEE,
    "no-dual-activity-if-forced": PropertyType(("no-dual-activity",)),
    "never-together": PropertyType(NAMED_BY_DOUBTS),
    "stays-on-its-nodes": PropertyType(NAMED_BY_DOUBTS),
    "no-reset-after-crash": PropertyType(NAMED_BY_DOUBTS, "crash"),
    "reset-needs-quorate-side": PropertyType(NAMED_BY_DOUBTS, "partition"),
}
