"""Decides which claims an unmodelled setting or a condition applies to."""

from collections.abc import Sequence

from quorate.checker.claim import Claim
from quorate.checker.property_types import PropertyTypes, is_covered
from quorate.families.kit.cluster import Cluster
from quorate.families.kit.partial.problem import ROLLING_RESTART, counted_kind, survival_names
from quorate.families.kit.promises import Faults
from quorate.families.kit.spec_model import MODELLED_FAULTS

NO_LOST_WRITE = "no-lost-write"
_DURABILITY = {NO_LOST_WRITE, "no-loss-on-restart"}


def is_among(
    claim: Claim,
    names: Sequence[str],
    cluster: Cluster,
    faults: Faults | None,
    types: PropertyTypes | None,
) -> bool:
    """Return whether `names`, in the form of `Unmodelled.claims`, covers the claim.

    A claim is also covered if its scenario has a fault whose survival property is in `names`.
    `faults` is None if the claim has a scenario of its own kind.
    """
    if not names or is_covered(claim.name, names, types):
        return True
    if faults is None:
        return False
    if counted_kind(faults) == ROLLING_RESTART and {*names} <= _DURABILITY:
        # A member whose data does not outlast a reboot may be unable to rejoin.
        return True
    is_survival = is_covered(claim.name, ("survives-*",), types)
    if is_survival and survival_names(cluster, faults).intersection(names):
        return True
    touched = {kind for kind in MODELLED_FAULTS if f"survives-{kind}" in names}
    kinds = {kind for turn in faults.spec_kinds for kind in turn}
    return bool(touched and (faults.steps or kinds & {*touched, "site", "risk"}))
