"""Reads a build script as the export that its cluster would give."""

import os
import re
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from itertools import islice
from pathlib import Path

from quorate.checker.candidates import is_document
from quorate.checker.notes import Note, NoteKind, unread_note
from quorate.errors import InputError, Place
from quorate.families.kit.unread_text import lines_in
from quorate.families.windows.config.timers import timers_named_in
from quorate.families.windows.readers.common_checks import with_common_checks
from quorate.families.windows.readers.detect import Format, format_of
from quorate.families.windows.readers.exports.conversion import converted
from quorate.families.windows.readers.exports.draft import Draft
from quorate.families.windows.readers.exports.gathering import gathered
from quorate.families.windows.readers.exports.kinds import Kind, canonical
from quorate.families.windows.readers.exports.reading import (
    as_imported,
    groups_in,
    kinds_in,
    with_supplement,
)
from quorate.families.windows.readers.exports.sites import without_common_site
from quorate.families.windows.readers.exports.storage import OTHER_PATHS
from quorate.families.windows.readers.folder import EXPORT_SUFFIXES, MOST_FILES
from quorate.families.windows.readers.hosted_witness import SHARE
from quorate.families.windows.readers.imported import Imported
from quorate.families.windows.readers.key import Touches
from quorate.families.windows.readers.machine_storage import is_absolute, is_local
from quorate.families.windows.readers.scripts.cmdlets import HARMLESS, affected_by
from quorate.families.windows.readers.scripts.design import AVAILABLE, CORE, Design
from quorate.families.windows.readers.scripts.syntax import code_in, tokens_in
from quorate.families.windows.readers.scripts.values import UnclearError, Value, texts
from quorate.families.windows.readers.scripts.volumes import (
    STORAGE_CMDLET,
    doubt_growth,
    virtual_disks,
)
from quorate.families.windows.readers.scripts.walk import CLOSES_SHARE, DFS_CMDLET, EXPORT, Walk
from quorate.families.windows.readers.settings import assignable_on
from quorate.families.windows.readers.sql_server.files import group_files, texts_of
from quorate.families.windows.readers.sql_server.roles import add_roles, lists_replicas
from quorate.families.windows.readers.supplement import NO_SUPPLEMENT, Supplement
from quorate.families.windows.readers.unmodelled import Unmodelled
from quorate.families.windows.terms import OF_SQL_SERVER
from quorate.files.folder import peek, take
from quorate.files.source import MOST_BYTES, Limit, SourceFile, shown

_NEW_CLUSTER = re.compile(r"(?im)^[^#\n]*?(?<![\w-])New-Cluster\s")
_SUFFIXES = {".ps1", ".txt", ".log", ".md", ""}
_LIMIT = Limit(MOST_BYTES, "keep only the commands that build the cluster, or check an export")
_KEEPS_WITNESS = re.compile(r"(?i)NodeWeight|\w+-Cluster(Node|FaultDomain)")
"""Any other unread command that affects votes may also change the witness."""
_DEFAULTS_OF_NEW_CLUSTERS = {
    "default-dynamic-quorum",
    "default-resiliency",
    "default-offline-action",
    "volume-owners",
}
"""These notes doubt a default that an export omits. A new cluster does have the defaults."""


def is_build_script(source: str, text: str) -> bool:
    """Whether a text runs New-Cluster. A transcript that lists the result is an export instead."""
    suffix = Path(source).suffix.lower()
    if suffix not in _SUFFIXES or not _NEW_CLUSTER.search(text):
        return False
    file_format = format_of(source, text)
    if file_format is Format.TEXT:
        return Kind.NODE not in kinds_in(text, source)
    return file_format is not Format.DSC


def read_scripts(
    folder: Path, supplement: Supplement | None, named: Sequence[Path] = ()
) -> Imported | None:
    """Read the build script below a folder, or return None if there is none.

    SQL Server's files are those below the folder, and the `named` ones.
    """
    paths = [Path(place, name) for place, _, names in os.walk(folder) for name in names]
    scripts = (path for path in paths if path.suffix.lower() == ".ps1" and os.path.isfile(path))
    found = sorted(islice(scripts, MOST_FILES + 1))
    builds = [path for path in found if _NEW_CLUSTER.search(_text(path))]
    texts = (path for path in sorted(folder.glob("[!.]*")) if not is_document(path))
    builds = builds or [path for path in texts if is_build_script(path.name, _text(path))]
    if not builds or any(map(is_exported, folder.iterdir())):
        return None
    if len(builds) > 1 or len(found) > MOST_FILES:
        reason = f"this folder has several build scripts; pass one, such as {shown(builds[0])}"
        raise InputError(reason, shown(folder))
    others = [path for path in found if path not in builds]
    return read_script(take(builds[0]), supplement, others, [*group_files(paths), *named])


def is_exported(path: Path) -> bool:
    """Whether a file is part of an export, whose errors a script beside it must not hide."""
    is_read = path.suffix.lower() in EXPORT_SUFFIXES and os.path.isfile(path)
    return is_read and bool(kinds_in(_text(path), shown(path)))


def _text(path: Path) -> str:
    return peek(path).skimmed[:MOST_BYTES]


def read_script(
    file: SourceFile,
    supplement: Supplement | None,
    others: Sequence[Path] = (),
    of_groups: Sequence[Path] = (),
) -> Imported:
    """Read the cluster that a script builds. The `others` are scripts that may run after it.

    `of_groups` are SQL Server's scripts and query results.
    """
    source = file.source
    code = code_in(file.text(_LIMIT), is_markdown=file.path.suffix.lower() == ".md")
    design = Design(source, (supplement or NO_SUPPLEMENT).names("nodes"))
    Walk(design).run(tokens_in(code, source))
    if not design.all(Kind.CLUSTER):
        raise InputError(
            f"this script does not run New-Cluster; add that command, or {EXPORT}", source
        )
    _doubt_changed_shares(design, supplement or NO_SUPPLEMENT)
    design.line = design.all(Kind.CLUSTER)[0].line
    start = design.place
    _default_quorum(design, supplement or NO_SUPPLEMENT)
    _doubt_placement(design, supplement or NO_SUPPLEMENT)
    _locate_machines(design, supplement or NO_SUPPLEMENT)
    disks = [*virtual_disks(design)]
    if not (supplement and supplement.rows_with("virtual_disks", "resiliency")):
        doubt_growth(design, has_volumes=bool(disks))
    export = gathered([*design.records(), *disks], source, frozenset(Kind))
    export = without_common_site(export, supplement or NO_SUPPLEMENT)
    draft = converted(export, supplement or NO_SUPPLEMENT, is_new=True)
    for timer in timers_named_in(" ".join((*design.unread_timers, *map(_text, others)))):
        draft.doubt_timer(timer)
    draft.notes = [note for note in draft.notes if note.id not in _DEFAULTS_OF_NEW_CLUSTERS]
    # A script's features show only the oldest possible version, so the settings file decides.
    draft.notes = [note for note in draft.notes if note.id != "inferred-version"]
    draft.document.pop("version", None)
    draft.places.pop(("version",), None)
    if design.uses_listed_nodes:
        text = "the script computes its list of nodes, so the nodes in the settings file are used"
        draft.note(NoteKind.ASSUMED, start, text, id="script-nodes")
    unread = [
        *design.doubts.values(),
        *(
            d
            for path in others
            for d in _doubts_in_other(path, design, supplement or NO_SUPPLEMENT)
        ),
    ]
    draft.add_all(unread)
    if lists_replicas(supplement):
        of_groups = ()
    else:
        definitions, of_other_text = groups_in(texts_of(of_groups))
        add_roles(definitions, export, supplement or NO_SUPPLEMENT, draft)
        draft.notes += (*of_other_text, *_unread_sql(code, source, unread))
    for doubt in unread:
        keeps_witness = doubt in design.unread_assignments or _KEEPS_WITNESS.match(doubt.setting)
        if doubt.touches is Touches.VOTES and not keeps_witness:
            draft.note_unread_witness(doubt.setting, doubt.place)
    if draft.groups:
        # An unread command may also change the role properties that do not depend on votes.
        general = (doubt for doubt in draft.unmodelled if doubt.touches is Touches.VOTES)
        draft.add_all(replace(d, touches=Touches.GROUPS) for d in general if not d.claims)
    _add_notes(start, draft)
    _note_addresses(design, draft)
    document, places, notes = with_supplement(export, draft, supplement)
    imported = as_imported(export, document, places, [*notes, *draft.notes])
    return with_common_checks(
        replace(imported, now=None, others=(*map(shown, of_groups),)),
        "the script does not show their location; set writes_to in a settings file (--with)",
        design.domains,
        is_address_checked=export.quorum is not None,
        namespaces=design.namespaces,
    )


def _unread_sql(code: str, source: str, doubts: Sequence[Unmodelled]) -> Iterator[Note]:
    """Report the script's own commands for SQL Server, unless a doubt covers their group."""
    is_covered = any("availabilitygroup" in doubt.setting.lower() for doubt in doubts)
    if not is_covered and (lines := lines_in(code, source, [OF_SQL_SERVER])):
        yield unread_note(lines)


def _locate_machines(design: Design, supplement: Supplement) -> None:
    """Give each virtual machine the VmStoreRootPath that its export would have.

    A local path counts even if the command may not run, or may be meant for another machine.
    """
    nodes, given = design.objects[Kind.NODE], supplement.resources_with("writes_to")
    for key, machine in design.objects[Kind.RESOURCE].items():
        if machine.values["resourcetype"] != "Virtual Machine":
            continue
        paths, is_complete = list[Value](), False
        for command in design.machine_commands:
            try:
                if key.removeprefix("virtual machine ") not in map(
                    str.casefold, texts(command.name)
                ):
                    continue
                if command.places_all:
                    paths, is_complete = [], True
            except UnclearError:
                if key in given:
                    continue
            paths += command.paths
        known = [path for path in paths if isinstance(path, str) and is_absolute(path)]
        if local := [path for path in known if is_local(path, nodes)]:
            machine.values["parameters"]["VmStoreRootPath"] = local[0]
        elif is_complete and known == paths and not (given or supplement.value("volumes")):
            machine.values["parameters"] |= {"VmStoreRootPath": known[0], OTHER_PATHS: known[1:]}


def _default_quorum(design: Design, supplement: Supplement) -> None:
    if design.all(Kind.QUORUM) or supplement.value("quorum", "mode") is not None:
        return
    design.add(Kind.QUORUM, "", quorumresource=None)
    if design.may_have_disks and not any("clusterquorum" in what.lower() for what in design.doubts):
        why = (
            "without -NoStorage, Windows may make a shared disk the witness; add "
            "Set-ClusterQuorum, or set quorum.mode in a settings file (--with)"
        )
        design.doubt("the witness that New-Cluster chooses", Touches.VOTES, why)


def _has_share_witness(design: Design, supplement: Supplement) -> bool:
    is_declared = "share" in str(supplement.value("quorum"))
    return is_declared or "file share witness" in design.objects[Kind.RESOURCE]


def _doubt_changed_shares(design: Design, supplement: Supplement) -> None:
    """Report the commands that may remove the witness share, block it or put it on DFS."""
    if not _has_share_witness(design, supplement):
        return
    witness = design.objects[Kind.RESOURCE].get("file share witness")
    path = witness and SHARE.match(witness.values["parameters"].get("SharePath", ""))
    is_moved = witness and "sharepath" in witness.values["parameters"]
    for names, line, is_deferred in design.changed_shares:
        # Set-ClusterQuorum succeeds only if the share is available again by then.
        if witness and line < witness.line and not is_deferred:
            continue
        with suppress(UnclearError):
            if path and not is_moved and path[2].lower() not in map(str.lower, texts(names)):
                continue
        design.line = line
        design.doubt("the command", Touches.VOTES, "it may remove or redirect the witness share")


def _doubt_placement(design: Design, supplement: Supplement) -> None:
    """Report what Windows derives from networks and drives, which a script does not show."""
    resources = design.all(Kind.RESOURCE)
    addresses = [r for r in resources if canonical(r.values["resourcetype"]) == "ipaddress"]
    groups = [address.values["ownergroup"] for address in addresses]
    if len({*groups}) < len(groups):
        given = supplement.resources_with("subnet")
        for address, group in zip(addresses, groups, strict=True):
            if group not in {CORE, AVAILABLE} and address.name.casefold() not in given:
                design.line = address.line
                why = (
                    "the cluster has several networks; set the subnets of the nodes and the subnet "
                    "of each address in a settings file (--with)"
                )
                design.doubt(f"the subnets of {group}", Touches.GROUPS, why, (group,))
    sites = [domain for domain in design.all(Kind.FAULT_DOMAIN) if domain.values["type"] == "site"]
    for pool in resources:
        if pool.values["resourcetype"] == "Storage Pool" and len(sites) > 1:
            design.line = pool.line
            why = "with several sites, Windows may create one pool in each"
            design.doubt("Storage Spaces Direct", Touches.SURVIVAL, why)


def _doubts_in_other(path: Path, design: Design, supplement: Supplement) -> Iterator[Unmodelled]:
    why = "it is in another script; join the scripts into one file, in the order in which they run"
    for number, line in enumerate(_text(path).splitlines(), 1):
        code = "" if line.lstrip().startswith("#") else line
        names = re.findall(r"(?i)\b(?:Add|Set|New|Remove|Enable|Disable|Move)-Cluster\w++", code)
        names += STORAGE_CMDLET.findall(code) if design.pool_nodes else []
        if _has_share_witness(design, supplement):
            names += (*DFS_CMDLET.findall(code), *CLOSES_SHARE.findall(code))
        assigned = re.findall(r"\.(\w++)\s*+=", code)
        names += filter(assignable_on, assigned)
        for name in names:
            if not HARMLESS.fullmatch(name.lower()):
                place = Place(shown(path), number)
                yield Unmodelled(name[:60], affected_by(name.lower()), why, place=place)


def _note_addresses(design: Design, draft: Draft) -> None:
    """An address comes online only on its own network (wsfc.md 8), and a script does not show the
    nodes' networks. Setting one is routine on Azure, so this is a condition and not UNKNOWN."""
    for role in (group["name"] for group in draft.groups):
        if place := design.readdressed.get(role) or design.readdressed.get(""):
            text = (
                f"the nodes of {role!r} are assumed to be on the network of the IP address that "
                "this command sets"
            )
            draft.note(NoteKind.ASSUMED, place, text, id="script-address", about=(role,))


def _add_notes(start: Place, draft: Draft) -> None:
    text = (
        "the results assume that the script runs with its default parameters, that every command "
        "succeeds, and that nothing else configures the cluster"
    )
    draft.note(NoteKind.ASSUMED, start, text, id="powershell-script")
    for doubt in draft.unmodelled:
        if doubt.touches is Touches.GROUPS and not (draft.groups or doubt.claims):
            text = f"no role is checked, because {doubt.setting} cannot be read: {doubt.why}"
            text += "; check an export instead (quorate export-script)"
            draft.note(NoteKind.WARNING, doubt.place, text, id="script-roles")
            break
