"""Compares two clusters as lines of a cluster file."""

import difflib
from dataclasses import replace

from quorate.cluster import Group
from quorate.importers import Imported, native_text


def changed_lines(before: Imported, after: Imported) -> str:
    """The differing lines in the form of a patch, with one line of context. Empty if there are
    none."""
    old, new = (_lines(one) for one in (before, after))
    marked = difflib.unified_diff(old, new, lineterm="", n=1)
    return "\n".join(line for line in marked if not line.startswith(("---", "+++", "@@")))


def _lines(imported: Imported) -> list[str]:
    cluster = replace(imported.cluster, groups=tuple(map(_as_written, imported.cluster.groups)))
    return native_text(replace(imported, cluster=cluster, notes=(), asks=False)).splitlines()


def _as_written(group: Group) -> Group:
    """Without the possible owners that follow from its automatic failover set."""
    implied = set(group.automatic_failover_set)
    resources = (
        replace(one, possible_owners=None) if set(one.possible_owners or ()) == implied else one
        for one in group.resources
    )
    return replace(group, resources=tuple(resources))
