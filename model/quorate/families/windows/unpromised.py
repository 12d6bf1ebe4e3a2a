"""Adds to a configuration the promise that a claim of a given name would check."""

import re
from dataclasses import replace
from typing import Any

from quorate.families.windows.config import COUNTED, MOST_FAULTS, Fault, Group, Requirements
from quorate.families.windows.membership.claims.names import SURVIVES, quorum_name
from quorate.families.windows.membership.claims.survival import ANY_TWO, TWO_HARMLESS
from quorate.families.windows.names import in_any_reading
from quorate.families.windows.readers import Imported

_NUMBERED = re.compile(r"(?P<name>[a-z-]+)(\((?P<times>[1-9][0-9]{0,3})\))?( of (?P<group>.+))?")

GROUP_PROMISES = {
    "comes-back-after-crash": "crash",
    "comes-back-after-failure": "failure",
    "not-left-failed": "node_fault",
    "can-be-drained": "drain",
    "never-together": "apart",
    "can-run-without-site": "site",
    "data-in-reach": "site",
    "can-recover-by-hand": "site",
    "can-commit-after-crash": "crash",
    "can-commit-while-patching": "drain",
    "can-commit-without-site": "site",
}
"""The key of a group's [survives] table for each claim."""


def promising(config: Imported, title: str) -> Imported | None:
    """The configuration with the promise that leads to a claim of this name or title, or None if
    there is no such promise."""
    parts = _NUMBERED.fullmatch(title)
    if parts is None or (times := int(parts["times"] or 1)) > MOST_FAULTS:
        return None
    if promise := GROUP_PROMISES.get(in_any_reading(parts["name"])):
        value = times if promise == "crash" else True
        groups = tuple(
            _with_promise(group, promise, value) if parts["group"] in {None, group.name} else group
            for group in config.cluster.groups
        )
        return replace(config, cluster=replace(config.cluster, groups=groups))
    changes = _changes(config.requirements, quorum_name(parts["name"]), times)
    return (
        replace(config, requirements=replace(config.requirements, **changes)) if changes else None
    )


def _with_promise(group: Group, promise: str, value: int) -> Group:
    changes: dict[str, Any] = {promise: value, "repeated": group.promises.repeated | {promise}}
    return replace(group, promises=replace(group.promises, **changes))


def _changes(requirements: Requirements, name: str, times: int) -> dict[str, Any]:
    if name == ANY_TWO or name.startswith(TWO_HARMLESS):
        return {"any_two": name == ANY_TWO or None}
    kinds = name.removeprefix(SURVIVES).replace("at-once", Fault.CRASH.value).split("-then-")
    if not name.startswith(SURVIVES) or not {*kinds} <= {fault.value for fault in Fault}:
        return {}
    faults = tuple(map(Fault, kinds))
    counted = {faults[0].value: times} if len(faults) == 1 and faults[0] in COUNTED else {}
    return {**counted, "in_order": (*requirements.in_order, faults[:MOST_FAULTS])}
