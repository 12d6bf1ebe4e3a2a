"""Estimates a cluster's availability."""

from typing import Any

from quorate.checker.family import Loaded
from quorate.errors import InputError
from quorate.inputs.loading import read_cluster
from quorate.inputs.paths import AnyPath
from quorate.report.text.availability import Availability, Estimator, VariationEstimator


def availability(
    path: AnyPath, *others: AnyPath, supplement: AnyPath | None = None
) -> Availability:
    """Estimate a cluster's availability and yearly downtime.

    `others` are additional files for the same cluster. Raises `InputError` for invalid input.
    """
    return estimated(read_cluster([path, *others], supplement, "availability"))


def estimated(loaded: Loaded[Any], *, with_variations: bool = True) -> Availability:
    if not with_variations and isinstance(loaded.family, VariationEstimator):
        return loaded.family.availability_without_variations(loaded).with_doubts()
    if not isinstance(loaded.family, Estimator):
        reason = (
            f"availability estimates are not supported for {loaded.family.name}; use quorate check"
        )
        raise InputError(reason, loaded.source)
    return loaded.family.availability(loaded).with_doubts()
