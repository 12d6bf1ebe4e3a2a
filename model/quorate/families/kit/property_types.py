"""The types of the properties that several families share."""

from collections.abc import Iterable

from quorate.checker.faults import FAULT_STEPS
from quorate.checker.property_types import (
    NAMED_BY_DOUBTS,
    SURVIVAL,
    Independent,
    Promised,
    PropertyType,
    PropertyTypes,
)

GUARANTEE = PropertyType(NAMED_BY_DOUBTS, is_guarantee=True)

SEVERAL_FAULTS = "it is about several steps, and outcomes are estimated for a single fault"
NO_STEP = "no outcome is estimated for this kind of fault"
_NODE_RETURNS = "the node returns, whereas the outcome of a shutdown leaves it down"

_PARTIAL_FAULTS = ("freeze", "stalled-disk", "cut", "kill")
_BY_FAULTS = Independent("doubts name all survival properties, or the faults in its scenario")


def after_faults(base: str, faults: Iterable[str] = ("freeze", "cut", "kill")) -> PropertyTypes:
    """Return the types of the properties that extend `base` to partial faults."""
    return {f"{base}-after-{f}": PropertyType((base,), FAULT_STEPS.get(f)) for f in faults}


def recovery(faults: Iterable[str]) -> PropertyTypes:
    """Return the types of the properties that a service comes back after these faults."""
    return {
        f"comes-back-after-{fault}": PropertyType(
            NAMED_BY_DOUBTS,
            FAULT_STEPS.get(fault),
            is_guarantee=fault == "crash",
            promises=Promised.SERVICE if fault == "crash" else Promised.SERVICE_GIVEN_QUORUM,
        )
        for fault in faults
    }


AFTER_SEQUENCES: PropertyTypes = {
    "comes-back-after-*": PropertyType(
        tuple(f"comes-back-after-{fault}" for fault in ("crash", "site", "partition")),
        promises=Promised.SERVICE_GIVEN_QUORUM,
        why_uncompared=SEVERAL_FAULTS,
    )
}
"""The properties that each service survives a sequence of faults."""


def survival(
    fault: str = "", doubted_as: tuple[str, ...] | Independent = _BY_FAULTS, uncompared: str = ""
) -> PropertyType:
    """Return the type of a property that the cluster survives a fault of [survives]."""
    is_guarantee = fault in {"crash", "site"}
    return PropertyType(
        doubted_as, FAULT_STEPS.get(fault), is_guarantee, Promised.QUORUM, uncompared
    )


SURVIVAL_TYPES: PropertyTypes = {
    **{f"survives-{fault}": survival(fault) for fault in FAULT_STEPS},
    "survives-reboot": survival("reboot", uncompared=_NODE_RETURNS),
    "survives-risk": survival(),
    "survives-steps": survival(uncompared=SEVERAL_FAULTS),
    "survives-any-two-faults": survival(uncompared=SEVERAL_FAULTS),
    "survives-path": survival(uncompared=NO_STEP),
    "survives-path-then-*": survival(uncompared=NO_STEP),
    "survives-reboot-then-*": survival(uncompared=_NODE_RETURNS),
    "survives-*-then-*": survival(),
}
"""The requirements in [survives]."""

DATABASE_TYPES: PropertyTypes = {
    **SURVIVAL_TYPES,
    **{f"survives-{fault}": survival(fault, SURVIVAL) for fault in _PARTIAL_FAULTS},
    "survives-rolling-restart": survival("", SURVIVAL, SEVERAL_FAULTS),
    "survives-drain": survival("", ("survives-crash", "survives-planned-stop"), NO_STEP),
    "drain-can-finish": PropertyType(NAMED_BY_DOUBTS),
    "settles": PropertyType(Independent("it also holds if the cluster settles in an outage")),
    **after_faults("settles", (*_PARTIAL_FAULTS, "risk", "steps")),
    "no-split-brain": GUARANTEE,
    "no-lost-write": GUARANTEE,
    **after_faults("no-lost-write"),
    # A process that is killed may restart without its data.
    "no-lost-write-after-kill": PropertyType(("no-lost-write", "no-loss-on-restart"), "kill"),
}
"""The properties that etcd, Patroni and Sentinel all have."""
