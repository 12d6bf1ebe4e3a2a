"""Finds properties that a collector left out although Windows has them. A default is used and
noted. If any default would be a guess, the affected claims are UNKNOWN."""

from collections.abc import Mapping, Sequence

from quorate.checker.notes import NoteKind
from quorate.families.windows.config import ResourceKind, WindowsVersion
from quorate.families.windows.readers.exports.draft import Draft
from quorate.families.windows.readers.exports.hosted_witness import whose_address
from quorate.families.windows.readers.exports.kinds import Kind, canonical
from quorate.families.windows.readers.exports.records import Record
from quorate.families.windows.readers.exports.vendor import Export
from quorate.families.windows.readers.exports.version import Since
from quorate.families.windows.readers.key import Touches
from quorate.families.windows.readers.remarks import first_few
from quorate.families.windows.readers.supplement import Supplement
from quorate.families.windows.readers.unmodelled import NO_DEPENDENCIES
from quorate.text import enumerated

_OF_GROUPS = {
    "AutoFailbackType": "never to fail back",
    "FailoverThreshold": "to fail over at most once per other node in each period",
    "AntiAffinityClassNames": "to have no anti-affinity",
}
_OF_RESOURCES = {"RestartAction": "to be restarted when they fail, and then to fail over"}
"""What is assumed if a property is missing."""

_WITHOUT_AFFINITY_RULES = frozenset(
    {WindowsVersion.WINDOWS_2016.value, WindowsVersion.WINDOWS_2019.value}
)
"""Versions that have group sets but no Get-ClusterAffinityRule."""


def report_defaults(export: Export, since: Since, supplement: Supplement, draft: Draft) -> None:
    """Adds notes, and settings that are not known, unless the supplement gives them."""
    _dependencies(export, supplement, draft)
    _owners(export, draft)
    _types(export, supplement, draft)
    _networks(export, supplement, draft)
    _properties(export, since, draft)
    _rules(export, since, draft)
    whose_address(export, supplement, draft)


def _dependencies(export: Export, supplement: Supplement, draft: Draft) -> None:
    """Dependencies that the collector left out."""
    given = supplement.resources_with("depends_on")
    several = tuple(
        group["name"]
        for group in draft.groups
        if len(group["resources"]) > 1
        and given.isdisjoint(row["name"].casefold() for row in group["resources"])
    )
    if several and not export.has_dependencies:
        draft.add_unmodelled(
            NO_DEPENDENCIES,
            Touches.GROUPS,
            "the export contains none of them; add Get-ClusterResourceDependency to it",
            export.nodes[0].record.place(),
            several,
        )
    elif several:
        kept = draft.group_names
        unlisted = [
            resource
            for resource in export.resources
            if resource.dependency is None and resource.group_key in kept
        ]
        draft.note_about(
            NoteKind.DEFAULTED,
            unlisted,
            "these resources are assumed to depend on nothing, because their dependencies are "
            "not in the export",
            id="default-dependencies",
        )


def _owners(export: Export, draft: Draft) -> None:
    """Collectors leave out lists that name all nodes. The order in such a list would matter."""
    groups = draft.groups
    if groups and not export.has_owners:
        draft.note(
            NoteKind.WARNING,
            export.groups[0].record.place(),
            "the results for roles assume that every node is a possible owner of every resource "
            "and that there are no preferred owners, because this export has no list of owners; "
            "add the output of Get-ClusterOwnerNode",
            id="no-owner-lists",
        )
        return
    if groups and all(resource.possible_owners is None for resource in export.resources):
        draft.note(
            NoteKind.WARNING,
            export.resources[0].record.place(),
            "the results for roles assume that every node is a possible owner of every resource, "
            "because this export lists no possible owners; add the output of Get-ClusterResource "
            "| Get-ClusterOwnerNode",
            id="no-possible-owners",
        )
    kept = draft.group_names
    unlisted = [
        group
        for group in export.groups
        if group.name.casefold() in kept and group.preferred_owners is None
    ]
    draft.note_about(
        NoteKind.DEFAULTED,
        unlisted,
        "these roles are assumed to have no preferred owners, because this export does not "
        "list them",
        id="no-preferred-owners",
    )


def _types(export: Export, supplement: Supplement, draft: Draft) -> None:
    kept = draft.group_names
    strange = [
        resource
        for resource in export.resources
        if resource.type is not None and resource.group_key in kept and resource.kind is None
    ]
    unknown = {resource.type or "": resource for resource in strange}
    if unknown:
        draft.note(
            NoteKind.DOUBTFUL,
            next(iter(unknown.values())).record.place("ResourceType"),
            "resources of these unknown types are treated as generic applications: "
            + first_few(list(unknown)),
            id="unknown-type",
            about=tuple(dict.fromkeys(kept[resource.group_key] for resource in strange)),
        )
    given = supplement.resources_with("kind")
    untyped = [
        r
        for r in export.resources
        if r.type is None and r.group_key in kept and r.name.casefold() not in given
    ]
    if untyped:
        draft.add_unmodelled(
            "the types of resources",
            Touches.GROUPS,
            "the export does not say which of them are disks, addresses or virtual machines; add "
            "Get-ClusterResource | Format-List to it",
            untyped[0].record.place(),
            tuple(dict.fromkeys(kept[r.group_key] for r in untyped)),
        )


def _networks(export: Export, supplement: Supplement, draft: Draft) -> None:
    """An address without its network can be online anywhere in the model, which is a guess if the
    nodes are on different networks."""
    if len({frozenset(node.networks) for node in export.nodes if node.networks}) < 2:
        return
    kept, given = draft.group_names, supplement.resources_with("subnet")
    addresses = [
        resource
        for resource in export.resources
        if resource.kind is ResourceKind.ADDRESS
        and resource.group_key in kept
        and not (resource.parameters.get("network") or resource.name.casefold() in given)
    ]
    if addresses:
        draft.note(
            NoteKind.DEFAULTED,
            addresses[0].record.place(),
            "these IP addresses are assumed to work on every possible owner, because their Network "
            f"is not in the export: {first_few([address.name for address in addresses])}",
            id="address-network",
            about=tuple(dict.fromkeys(kept[address.group_key] for address in addresses)),
        )


def _properties(export: Export, since: Since, draft: Draft) -> None:
    """Missing properties that matter."""
    kept = draft.group_names
    groups = [group.record for group in export.groups if group.name.casefold() in kept]
    resources = [r for r in export.resources if r.group_key in kept]
    _note_missing(draft, "roles", groups, _OF_GROUPS)
    _note_missing(draft, "resources", [resource.record for resource in resources], _OF_RESOURCES)
    machines = [r for r in resources if canonical(r.type or "") == "virtualmachine"]
    unlisted = [r for r in machines if "offlineaction" not in r.parameters]
    draft.note_about(
        NoteKind.DEFAULTED,
        unlisted,
        "these virtual machines are assumed to be saved when they are taken offline, because "
        "their OfflineAction is not in the export",
        id="default-offline-action",
    )
    apart = any(group.anti_affinity for group in export.groups)
    cluster = export.cluster
    if machines and since is Since.W2016 and (cluster is None or cluster.resiliency_period is None):
        draft.note(
            NoteKind.DEFAULTED,
            machines[0].record.place(),
            "an isolated node is assumed to keep its virtual machines for 240 s, because "
            "ResiliencyDefaultPeriod is not in the export",
            id="default-resiliency",
        )
    if apart and (cluster is None or cluster.enforced_anti_affinity is None):
        draft.note(
            NoteKind.DEFAULTED,
            groups[0].place() if groups else export.nodes[0].record.place(),
            "roles with anti-affinity are assumed to share a node rather than stay offline, "
            "because ClusterEnforcedAntiAffinity is not in the export",
            id="default-anti-affinity",
        )


def _note_missing(
    draft: Draft, what: str, records: Sequence[Record], assumed: Mapping[str, str]
) -> None:
    """One note for all properties that are missing from the same records."""
    lacking: dict[tuple[str, ...], list[str]] = {}
    for name in assumed:
        subjects = tuple(record.text("Name") or "" for record in records if not record.has(name))
        if subjects:
            lacking.setdefault(subjects, []).append(name)
    for subjects, names in lacking.items():
        first = next(record for record in records if not record.has(names[0]))
        draft.note(
            NoteKind.DEFAULTED,
            first.place(),
            f"these {what} are assumed {enumerated([assumed[name] for name in names])}, because "
            f"their {enumerated(names)} {'is' if len(names) == 1 else 'are'} not in the export: "
            f"{first_few(subjects)}",
            id="default-properties",
        )


def _rules(export: Export, since: Since, draft: Draft) -> None:
    """Rules between groups, which only newer versions have and few collectors export."""
    if not draft.groups or since is not Since.W2016:
        return
    older = draft.document.get("version") in _WITHOUT_AFFINITY_RULES
    known = (Kind.GROUP_SET,) if older else (Kind.GROUP_SET, Kind.AFFINITY_RULE)
    missing = [kind.value for kind in known if kind not in export.kinds]
    if missing:
        draft.note(
            NoteKind.DEFAULTED,
            export.nodes[0].record.place(),
            "the export omits rules between roles (start order or affinity), so quorate assumes "
            f"there are none; add {' and '.join(missing)} to it",
            id="no-role-rules",
        )
