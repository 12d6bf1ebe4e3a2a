"""Reads the shared volumes of an export, where virtual machines keep their data, and how they are
moved."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import dataclass

from quorate.checker.notes import NoteKind
from quorate.errors import Place
from quorate.families.windows.config import Migration, ResourceKind
from quorate.families.windows.config.witnesses import SERVER
from quorate.families.windows.readers.checked import Table
from quorate.families.windows.readers.exports.core import shared_volumes
from quorate.families.windows.readers.exports.draft import Draft, DraftRow
from quorate.families.windows.readers.exports.owners import owner_nodes
from quorate.families.windows.readers.exports.resources import KnownNames
from quorate.families.windows.readers.exports.vendor import (
    Export,
    ExportedGroup,
    ExportedNode,
    ExportedResource,
)
from quorate.families.windows.readers.hosted_witness import SHARE, server_of
from quorate.families.windows.readers.key import Touches
from quorate.families.windows.readers.machine_storage import (
    LOCAL_PATH,
    NOT_SHARED,
    ON_DRIVE,
    ON_SHARED_VOLUME,
    RUNS_ELSEWHERE,
)
from quorate.families.windows.readers.remarks import first_few
from quorate.families.windows.readers.supplement import Supplement
from quorate.families.windows.readers.unmodelled_resources import (
    RUNS_ONCE,
)

OTHER_PATHS = "otherpaths"
"""The parameter that lists where else a build script puts files of a virtual machine."""

_OF_MACHINES = {
    ResourceKind.VIRTUAL_MACHINE.value,
    ResourceKind.VIRTUAL_MACHINE_CONFIGURATION.value,
}


def write_volumes(export: Export, nodes: Sequence[ExportedNode], draft: Draft) -> None:
    """A possible owner of its disk coordinates each volume. Without one, no node can use it
    (wsfc.md 7). Raises `InputError` for an owner that is not a node."""
    volumes = shared_volumes(export)
    if not volumes:
        return
    draft.document["volumes"] = [volume.name for volume in volumes]
    rows = list[Table]()
    for index, volume in enumerate(volumes):
        draft.places["volumes", index] = volume.record.place()
        reached = owner_nodes(volume, [node.name for node in nodes])
        if reached and len(reached) < len(nodes):
            row = DraftRow(draft, ("storage", len(rows)), volume.record)
            row.write("name", volume.name, "Name")
            row.write("reached_by", reached, "PossibleOwners")
            rows.append(row.values)
    if rows:
        draft.document["storage"] = rows


def note_unknown_owners(export: Export, supplement: Supplement, draft: Draft) -> None:
    """Reports volumes whose possible owners are missing, and groups that may be on a volume that
    not every node can own. The supplement may give both."""
    groups = draft.groups
    if not groups:
        return
    known = {volume.name.casefold() for volume in shared_volumes(export) if volume.possible_owners}
    if known and all(volume.possible_owners for volume in shared_volumes(export)):
        # A volume that is named by its path is one of them.
        known |= {name.casefold() for name in draft.document["volumes"]}
    known |= supplement.rows_with("storage", "reached_by")
    missing = [
        (index, name)
        for index, name in enumerate(draft.document.get("volumes", ()))
        if name.casefold() not in known and not name.startswith(SERVER)
    ]
    if missing:
        draft.note(
            NoteKind.ASSUMED,
            draft.places["volumes", missing[0][0]],
            "every node is assumed to be a possible owner of these shared volumes, because the "
            f"export does not list their owners: {first_few([name for _, name in missing])}; if a "
            "volume has fewer possible owners, its roles may not recover; add "
            "Get-ClusterSharedVolume | Get-ClusterOwnerNode, or export again with the current "
            "quorate export-script",
            id="volume-owners",
        )
    limited = [row["name"] for row in draft.document.get("storage", ())]
    given = supplement.resources_with("writes_to")
    unclear = tuple(_maybe_on(limited, export, groups, given)) if limited else ()
    if unclear:
        draft.add_unmodelled(
            f"the possible owners of {first_few(limited)}",
            Touches.GROUPS,
            "not every node can own such a shared volume, and the export does not say which data "
            "is on it; set writes_to in a settings file (--with)",
            draft.places["storage", 0],
            unclear,
            (*RUNS_ELSEWHERE, "can-run-without-site"),
        )


def _maybe_on(
    volumes: Collection[str], export: Export, groups: Sequence[Table], given: Collection[str]
) -> Iterator[str]:
    """The groups that may need one of the volumes, although no `writes_to` says so: virtual
    machines whose volume is not known, and other resources with DependsOnSharedVolumes."""
    known_names = KnownNames.of(export, export.nodes)
    resources = {resource.name: resource for resource in export.resources}
    named = {volume.name for volume in shared_volumes(export)}
    for group in groups:
        has_disk = any(row.get("kind") == ResourceKind.DISK.value for row in group["resources"])
        for row in group["resources"]:
            stores = row.get("writes_to", ())
            if row.get("kind") == ResourceKind.VIRTUAL_MACHINE.value:
                by_path = any(name not in named and not name.startswith(SERVER) for name in stores)
                is_unclear = by_path or not (stores or has_disk)
            else:
                needed = known_names.volumes_of(resources[row["name"]])
                is_unclear = row.get("kind") not in _OF_MACHINES and any(
                    name in volumes for name in needed
                )
            if is_unclear and row["name"].casefold() not in given:
                yield group["name"]
                break


@dataclass(frozen=True)
class MachineFiles:
    """Where a virtual machine's files are stored. `stores` are the shared volumes and shares with
    the files, each with the resource that says so. `local` is a resource whose path is on a drive,
    which belongs to a disk of the group or to one node, or on a share of a node."""

    stores: dict[str, ExportedResource]
    local: ExportedResource | None


def machine_files(sources: Iterable[ExportedResource], known_names: KnownNames) -> MachineFiles:
    """What these resources of one virtual machine say.

    DependsOnSharedVolumes has the ids of shared volumes. Files on a file server show only in
    VmStoreRootPath, the path of the configuration and the data (MSCS, Virtual Machine
    Configuration).
    """
    stores: dict[str, ExportedResource] = {}
    local = None
    for resource, path in ((source, path) for source in sources for path in _paths(source)):
        volumes = known_names.volumes_of(resource)
        on_share, on_volume = SHARE.match(path), ON_SHARED_VOLUME.match(path)
        if on_share is not None and server_of(path) in {*known_names.servers, "localhost"}:
            local = resource
        elif on_share is not None:
            volumes.append(f"{SERVER}{on_share[1]}\\{on_share[2]}")
        elif on_volume is not None and not volumes:
            volumes += (
                known_names.volumes.values() if len(known_names.volumes) == 1 else [on_volume[0]]
            )
        elif on_volume is None and ON_DRIVE.match(path):
            local = resource
        stores |= dict.fromkeys(volumes, resource)
    return MachineFiles(stores, local)


def _paths(resource: ExportedResource) -> list[str]:
    others = resource.parameters.get(OTHER_PATHS)
    return [path_of(resource), *map(str, others if isinstance(others, list) else ())]


def path_of(resource: ExportedResource) -> str:
    """The VmStoreRootPath; empty if there is none."""
    return str(resource.parameters.get("vmstorerootpath") or "").strip()


_LIVE_FROM = 2000
"""Virtual machines below medium priority are saved, moved and resumed (MoveTypeThreshold)."""


def write_machines(
    group: ExportedGroup,
    resources: Sequence[ExportedResource],
    row: DraftRow,
    known_names: KnownNames,
) -> None:
    """Writes where the virtual machines of a group keep their data. If that is on shared volumes or
    file servers, they are assumed to migrate live, which has been usual since these exist. No
    answer depends on it."""
    virtual_machines = [
        (place, resource)
        for place, resource in enumerate(resources)
        if resource.kind is ResourceKind.VIRTUAL_MACHINE
    ]
    on_disks = any(resource.kind is ResourceKind.DISK for resource in resources)
    shared = bool(virtual_machines)
    for place, machine in virtual_machines:
        files = machine_files(
            _sources(machine, resources, alone=len(virtual_machines) == 1), known_names
        )
        shared = shared and bool(files.stores)
        if files.stores:
            path = (*row.path, "resources", place, "writes_to")
            places = {
                name: resource.record.place("Parameters") for name, resource in files.stores.items()
            }
            row.values["resources"][place]["writes_to"] = _declared(places, row.draft)
            row.draft.places[path] = next(iter(places.values()))
        if files.local is not None and not on_disks:
            _kept_by_one_node(group, files, files.local, row.draft)
    if shared and (group.priority is None or group.priority >= _LIVE_FROM):
        row.values["migration"] = Migration.LIVE.value


def _sources(
    machine: ExportedResource, resources: Sequence[ExportedResource], *, alone: bool
) -> Sequence[ExportedResource]:
    """The virtual machine and its configuration. If there are several, the configuration with the
    same VmID."""

    def is_its_configuration(resource: ExportedResource) -> bool:
        has_its_id = resource.parameters.get("vmid") == machine.parameters.get("vmid")
        return resource.kind is ResourceKind.VIRTUAL_MACHINE_CONFIGURATION and (alone or has_its_id)

    return [r for r in resources if r is machine or is_its_configuration(r)]


def _declared(stores: dict[str, Place], draft: Draft) -> list[str]:
    """The names of the volumes as they are declared, in any case. The first virtual machine on a
    share declares it."""
    volumes = draft.document.setdefault("volumes", [])
    known = {name.casefold(): name for name in volumes}
    for name, place in stores.items():
        if name.casefold() not in known:
            known[name.casefold()] = name
            draft.places["volumes", len(volumes)] = place
            volumes.append(name)
    return list(dict.fromkeys(known[name.casefold()] for name in stores))


def _kept_by_one_node(
    group: ExportedGroup, files: MachineFiles, resource: ExportedResource, draft: Draft
) -> None:
    draft.add_unmodelled(
        f"{LOCAL_PATH}{path_of(resource)}",
        Touches.GROUPS,
        NOT_SHARED,
        resource.record.place("Parameters"),
        (group.name,),
        RUNS_ELSEWHERE if files.stores else (*RUNS_ELSEWHERE, *RUNS_ONCE),
    )
