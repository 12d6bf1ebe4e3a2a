"""Reduces any query to an always-query, the only kind that engines answer."""

from quorate.system import Always, Ceases, EachStep, LeadsTo, Property, System
from quorate.system.transforms.monitor import observed
from quorate.system.transforms.transform import Transform, unchanged
lazy from quorate.system.transforms.lasso import lassos


def reduced(system: System, claim: Property) -> Transform:
    """The same query as one about reachable states."""
    match claim:
        case Always():
            return unchanged(system, claim)
        case EachStep():
            return observed(system, claim)
        case LeadsTo() | Ceases():
            return lassos(system, claim)
