"""Converts the other accepted forms of keys and values to the forms that the manual uses."""

from typing import Any

from quorate.families.kit.origin import Origin
from quorate.families.kit.spellings import SETTINGS_ALIASES, Aliases, rename_aliases, tables_at
from quorate.families.windows.config import FailbackPolicy
from quorate.families.windows.readers.dependencies import all_of

ALIASES: Aliases = {
    **SETTINGS_ALIASES,
    "quorum.mode": "type",
    "witness.name": "path",
    "witness.kind": "type",
    "groups": "roles",
    "groups[].resources[].kind": "type",
    "group_sets[].groups": "roles",
}


def normalise(document: dict[str, Any], origin: Origin) -> Origin:
    """Convert a cluster file or settings file in place, and return the origin of the result."""
    origin = rename_aliases(document, origin, ALIASES)
    version = document.get("version")
    if isinstance(version, int) and 1000 <= version <= 9999:
        document["version"] = str(version)
    for _, group in tables_at(document, "groups[]"):
        if group.get("failback") is False:
            group["failback"] = FailbackPolicy.NEVER.value
        elif group.get("failback") is True:
            has_window = "failback_window" in group
            policy = FailbackPolicy.WINDOW if has_window else FailbackPolicy.IMMEDIATE
            group["failback"] = policy.value
    for _, resource in tables_at(document, "groups[].resources[]"):
        names = resource.get("depends_on")
        if isinstance(names, list) and all(isinstance(name, str) for name in names):
            resource["depends_on"] = all_of(names)
    return origin
