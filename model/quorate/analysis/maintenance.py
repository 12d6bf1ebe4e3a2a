"""Finds what taking each node of a cluster out would do."""

from quorate.checker.layout import Mappable
from quorate.checker.parallel.run import Limits
from quorate.errors import InputError
from quorate.inputs.loading import read_cluster
from quorate.inputs.paths import AnyPath
from quorate.inputs.untaken import without_stray_requirements
from quorate.report.maintenance import Planner
from quorate.report.text.maintenance import Maintenance
from quorate.report.text.what_if import Simulator


def maintenance(
    path: AnyPath,
    *others: AnyPath,
    supplement: AnyPath | None = None,
    now: bool = False,
    limits: Limits | None = None,
) -> Maintenance:
    """Drain and shut down each node, try every further fault, and bring the node back.

    `others` are additional files for the same cluster. With `now`, the steps start from the state
    recorded in an export. Raises `InputError` for invalid input.
    """
    loaded = without_stray_requirements(read_cluster([path, *others], supplement, "maintenance"))
    family, config = loaded.family, loaded.config
    if not (isinstance(family, Simulator) and isinstance(family, Mappable)):
        reason = f"maintenance is not supported for {family.name}; use quorate check"
        raise InputError(reason, loaded.source)
    layout, procedure = family.layout(config), family.procedure(config)
    return Maintenance.of(Planner(loaded, layout, procedure, limits or Limits(), now))
