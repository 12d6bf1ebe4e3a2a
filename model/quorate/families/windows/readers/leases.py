"""Reads the leases of availability groups (rule L1), with notes on what is assumed or wrong."""

from collections.abc import Iterator, Sequence

from quorate.checker.notes import Note, NoteKind
from quorate.families.kit.origin import Origin
from quorate.families.windows.config import (
    LEASE_TIMEOUT,
    Cluster,
    Group,
    Lease,
    ResourceKind,
    bare,
    property_name,
)
from quorate.families.windows.readers.checked import Table
from quorate.families.windows.readers.key import KeyPath, RefusedKeyError, Touches
from quorate.families.windows.readers.remarks import first_few
from quorate.families.windows.readers.resource_types import (
    AVAILABILITY_GROUP,
    declared_type,
    is_generic_with_sql_name,
)
from quorate.families.windows.readers.unmodelled import Unmodelled
from quorate.text import enumerated

_KEY = "lease_timeout"
_BESIDE = "what the lease of an availability group does to other resources"


def with_leases(values: Table, document: Table) -> Table:
    """The checked `values` with a lease for each availability group. Only the `document` still has
    the types that Windows uses. Raises `RefusedKeyError` for a lease of another type."""
    groups = []
    for index, group in enumerate(values["groups"]):
        written = document["groups"][index]["resources"]
        resources = (
            _with_lease(row, written[place], ("groups", index, "resources", place, _KEY))
            for place, row in enumerate(group["resources"])
        )
        groups.append({**group, "resources": tuple(resources)})
    return {**values, "groups": tuple(groups)}


def _with_lease(row: Table, written: Table | str, where: KeyPath) -> Table:
    kind = bare(written.get("kind", "")) if isinstance(written, dict) else ""
    if kind == bare(AVAILABILITY_GROUP):
        return row if row[_KEY] is not None else {**row, _KEY: LEASE_TIMEOUT}
    if row[_KEY] is not None and kind not in {"", ResourceKind.APPLICATION.value}:
        reason = f"only a resource of the kind {AVAILABILITY_GROUP!r} has a lease; remove this key"
        raise RefusedKeyError(where, reason)
    if row["writes_to"] and is_generic_with_sql_name(row["name"], kind):
        # As an application, it would be trusted to lock its files.
        return {**row, "kind": ResourceKind.SERVICE.value}
    # The checked row has only the kind "application", which hides the types of SQL Server.
    return {**row, "declared_type": declared_type(row["name"], kind)}


def _at_stake(cluster: Cluster) -> Iterator[tuple[int, Group, str, Lease]]:
    """The leases on which a claim depends, each with its group, the index of that, and the name of
    its resource."""
    for index, group in enumerate(cluster.groups):
        for name, lease in cluster.leases(group).items():
            if not group.stateless and len(group.possible_owners(cluster.may_belong)) > 1:
                yield index, group, name, lease


def beside_leases(
    cluster: Cluster, listed: Sequence[Unmodelled], origin: Origin
) -> Iterator[Unmodelled]:
    """The setting for groups with resources that may or may not stop with the primary, unless the
    file has `listed` it for them."""
    known = {name for setting in listed if setting.setting == _BESIDE for name in setting.about}
    affected = {
        group.name: index
        for index, group, name, _ in _at_stake(cluster)
        if group.name not in known
        and (group.has_dependents(name) or group.of_kind(ResourceKind.FILE_SHARE))
    }
    if affected:
        yield Unmodelled(
            _BESIDE,
            Touches.GROUPS,
            "an expired lease stops the primary, but it is not documented when the primary's "
            "shares and dependent resources stop",
            tuple(affected),
            ("no-dual-activity",),
            origin.place(("groups", min(affected.values()))),
        )


def lease_notes(cluster: Cluster, values: Table, origin: Origin) -> Iterator[Note]:
    """A warning for leases that end too late, and a note about the defaults that are assumed.
    `values` are the checked ones, without defaults for leases."""
    by_text: dict[tuple[NoteKind, str], dict[str, int]] = {}
    for index, group, name, lease in _at_stake(cluster):
        if not lease.ends_in_time:
            blame = ("with the Windows defaults, ") if lease.is_late_by_default else ""
            if lease.is_late_only_with_fault_domains:
                blame = "if the sites are fault domains in Windows, "
            text = (
                f"{blame}there can be two primary replicas {lease.overlap}, because "
                f"{lease.comparison}; {lease.remedy}"
            )
            by_text.setdefault((NoteKind.WARNING, text), {})[group.name] = index
        row = values["groups"][index]["resources"][group.resource_names.index(name)]
        keys = ("same_subnet_threshold", "same_subnet_delay")
        missing = [key for key in keys if getattr(cluster.heartbeats, key) is None]
        missing = [_KEY, *missing] if row[_KEY] is None else missing
        if missing:
            where = [key if key == _KEY else f"heartbeats.{key}" for key in missing]
            if set(keys) <= set(missing):
                where[-len(keys) :] = ["[heartbeats]"]
            text = (
                f"the default is assumed for {enumerated([*map(property_name, missing)])}; if the "
                f"cluster differs, set {enumerated(where)}"
            )
            by_text.setdefault((NoteKind.ASSUMED, text), {})[group.name] = index
    for (kind, text), groups in by_text.items():
        place = origin.place(("groups", min(groups.values())))
        said = f"in {first_few(list(groups))}, {text}"
        if kind is NoteKind.WARNING:
            yield Note(kind, place, said, id="lease-too-long", subjects=tuple(groups))
        else:
            yield Note(kind, place, said, id="lease", about=tuple(groups))
