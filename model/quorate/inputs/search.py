"""Finds the clusters below a folder, each with its settings file.

Each family finds its own files. A folder is one cluster if reading it as a whole covers everything
that was found in it. Otherwise it is a repository, whose clusters are read separately. Python files
are never run.
"""

import os
import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial
from itertools import filterfalse, permutations
from pathlib import Path
from typing import Any

from quorate.checker.candidates import (
    has_cluster_word,
    is_inert,
    is_script,
    is_template,
    is_unrelated_name,
    pipelines_in,
)
from quorate.checker.family import ConfigFile, Loaded
from quorate.checker.installed import families
from quorate.checker.listing import own_names
from quorate.checker.notes import NoteKind
from quorate.checker.settings_files import (
    is_cluster_file,
    is_settings_file,
    named_after,
    settings_of,
)
from quorate.errors import InputError, Place
from quorate.families import BUILT_IN, BUILT_ON
from quorate.families.deployment.ansible.recognition import is_playbook
from quorate.families.deployment.compose.recognition import variants_among
from quorate.families.deployment.recognition import (
    MOST_FILES,
    DatabaseFiles,
    files_below,
    text_of,
)
from quorate.families.deployment.sources import entry_points, source_of
from quorate.families.kit.health.recognition import is_backup
from quorate.families.kit.recognition import recogniser_of
from quorate.inputs.arguments import read_as_one
from quorate.inputs.found import Found, configuration_of, database_of, is_host
from quorate.inputs.influence import home_of
from quorate.inputs.present_state import snapshot_of
from quorate.inputs.reading import read_found, read_named
from quorate.inputs.tree import Tree
from quorate.inputs.unclaimed import (
    is_saved_status,
    is_status,
    may_be_saved_output,
    objection,
    why_unchecked,
)
lazy from quorate.families.deployment.footprint import companions_of

_TOOL_FOLDERS = {"roles", "molecule", "tests", "sample"}
"""The folders in which a deployment tool keeps its own templates and tests."""
_CLUSTER_COMMAND = re.compile(r"(?i)\b(?:pcs |crm |(?:Add|Set|Remove)-Cluster)")


@dataclass
class Scan:
    """A search of the folder `root`.

    It skips hidden files, what Git ignores, the folder `output` and each path that `is_excluded`.
    """

    root: Path
    output: Path | None = None
    is_excluded: Callable[[Path], bool] = lambda _: False

    @cached_property
    def tree(self) -> Tree:
        output = self.output and self.output.resolve()

        def is_excluded(path: Path) -> bool:
            is_output = output and path.name == output.name and path.resolve() == output
            return bool(is_output) or self.is_excluded(path)

        # Nothing is known about the files of a plugin.
        return Tree(self.root, is_excluded, takes_every_file=len(families()) > len(BUILT_IN))

    @cached_property
    def clusters(self) -> list[Found]:
        """The clusters by path, and an unreadable entry for each file that may hide a mistake."""
        found = [*map(_with_companions, self._search(self.root))]
        files = {*self.tree.candidates, *named_after(self.root)} if found else set()
        files -= self.tree.sizes.keys()
        objections = {path: objection(path, found, self.root) for path in files}
        refused = [Found.refused(path, why) for path, why in objections.items() if why]
        return sorted(found + refused, key=lambda one: one.path)

    @cached_property
    def unchecked(self) -> dict[Path, str]:
        """The other files that look like a cluster or its status, each with the way forward."""
        paths = sorted(self.files_around(self.clusters) - {one.path for one in self.clusters})
        return {path: why for path in paths if (why := why_unchecked(path, self.clusters))}

    def files_around(self, clusters: Sequence[Found]) -> set[Path]:
        """Return the candidates, and source code or any other file near the top of a cluster."""
        homes = {os.path.normpath(home_of(one)) for one in clusters}
        folders = ((path, os.path.dirname(os.path.normpath(path))) for path in self.tree.others)
        near = (Path(p) for p, f in folders if {f or ".", os.path.dirname(f) or "."} & homes)
        pipelines = (path for home in homes for path in pipelines_in(Path(home)))
        return {*self.tree.candidates, *filterfalse(self.tree.skips, (*near, *pipelines))}

    @property
    def other_files(self) -> int:
        """The number of files that belong to no cluster."""
        used = {path for one in self.clusters for path in one.files_read if path.is_file()}
        return max(self.tree.sizes[self.root] - len(used), 0)

    def _search(self, folder: Path) -> list[Found]:
        try:
            entries = [folder / name for name in own_names(folder, is_top=folder == self.root)]
        except OSError:
            return [Found.refused(folder, "this folder cannot be read; check its permissions")]
        whole = Found("", ConfigFile(folder), partial(read_named, ConfigFile(folder)))
        for family in (name for name in BUILT_IN if recogniser_of(name).is_archive(folder)):
            return [replace(whole, family=family)]
        current = [path for path in entries if self._is_current_file(path)]
        own = [one for one in found_among(folder, current) if not self.tree.skips(one.path)]
        # The folder of a database host may also be the folder of another cluster.
        closed = [path for one in own if not database_of(one) for path in one.files.subfolders]
        subfolders = (path for path in entries if path in self.tree.sizes and path not in closed)
        below = [one for path in subfolders for one in self._search(path)]
        own, below = _with_statuses_below(folder, own, below)
        if (inventories := entry_points(folder)) and not any(map(entry_points, entries)):
            return _in_checkout(whole, inventories, own + below)
        if own[1:] and not below and all(map(_is_on_corosync, own)) and snapshot_of([folder]):
            files = ConfigFile(folder, inside=(*current,))
            family = BUILT_ON.get(own[0].family, own[0].family)
            return [Found(family, files, partial(_read_statuses, family, folder, current))]
        if not own and below and self._only_surrounds(whole, below):
            return below
        is_too_large = own and self.tree.sizes[folder] > MOST_FILES and not whole.loaded
        return (_as_projects if is_too_large else _combined)(whole, own, below)

    def _is_current_file(self, path: Path) -> bool:
        is_other = is_backup(path) or is_template(path)
        is_other |= is_unrelated_name(path.name) and not self.tree.takes_every_file
        return not (is_other or os.path.isdir(path))

    def _only_surrounds(self, whole: Found, below: Sequence[Found]) -> bool:
        """Whether the clusters lie in one subfolder, and the rest of the folder is something else.

        Reading such a folder as a cluster would be slow, or would doubt each of the other files.
        """
        folder, sizes = whole.path, self.tree.sizes
        subfolder, *others = {folder / one.path.relative_to(folder).parts[0] for one in below}
        if others or named_after(folder) or not all(one.stands_alone for one in below):
            return False
        rest = (
            p for p in self.tree.candidates if folder in p.parents and subfolder not in p.parents
        )
        if any(has_cluster_word(path) or is_saved_status(path) for path in rest):
            return False
        if sizes[folder] - sizes[subfolder] > MOST_FILES:
            return True
        outside = (path for path in files_below(folder) if subfolder not in path.parents)
        has_more = database_of(below[0]) and not all(map(is_inert, outside))
        is_apart = has_more or whole.has_unread_files
        return is_apart and not any(one.has_unread_files for one in below)


def _with_companions(found: Found) -> Found:
    """Read a manifest that shares its folder with another cluster's together with its own."""
    is_alone = database_of(found) and not (found.whole or found.files.others)
    others = companions_of(found.path) if is_alone and found.loaded else ()
    return Found.of(found.family, replace(found.files, others=(*others,))) if others else found


def _as_projects(whole: Found, at_top: list[Found], below: list[Found]) -> list[Found]:
    """Read the Compose files at the top of a large folder by themselves, with what they mount."""
    folders = [one for one in at_top if one.path == whole.path]
    projects = [
        Found.of(one.family, ConfigFile(path))
        for one in folders
        for path in one.files.inside
        if path.parent == whole.path and not path.stem.endswith(".override")
        if (recogniser := database_of(one)) and recogniser.recognises(path, b"")
    ]
    if not (projects and all(one.is_compose and one.loaded for one in projects)):
        return _combined(whole, at_top, below)
    read = {path for one in projects for path in one.files_read}
    others = (one for one in (*at_top, *below) if one not in folders)
    return [*projects, *(one for one in others if read.isdisjoint((one.path, *one.files.inside)))]


def _with_statuses_below(
    folder: Path, own: list[Found], below: list[Found]
) -> tuple[list[Found], list[Found]]:
    """Give the only Linux cluster in a folder the statuses in its subfolders."""
    clusters = [one for one in own if _is_on_corosync(one)]
    if len(clusters) != 1 or not any(map(os.path.isdir, folder.glob("[!.]*"))):
        return own, below
    [cluster] = clusters
    if cluster.path.is_dir():
        statuses = [*cluster.files.inside]
    else:
        found = recogniser_of(cluster.family).statuses_below(folder)
        statuses = [path for path in found if path.parent != folder]
        if statuses:
            files = replace(cluster.files, others=(*cluster.files.others, *statuses))
            own = [Found.of(one.family, files) if one is cluster else one for one in own]
    return own, [one for one in below if not (_is_on_corosync(one) and one.path in statuses)]


def _is_on_corosync(found: Found) -> bool:
    return recogniser_of(found.family).shows_votes


def _in_checkout(whole: Found, inventories: Sequence[Path], parts: Sequence[Found]) -> list[Found]:
    """Return the clusters in a checkout of a deployment tool, without its templates and tests."""
    own = [one for one in parts if {one.path, *one.files.inside} & {*inventories}]
    others = [p for p in parts if not database_of(p) or (p.stands_alone and not p.is_deployment)]
    unchecked = [
        part.path
        for part in parts
        if part not in own + others
        and _TOOL_FOLDERS.isdisjoint(part.path.relative_to(whole.path).parts)
        and part.is_deployment
        and not all(is_playbook(text_of(path)) for path in part.files.inside or [part.path])
    ]
    if whole.loaded:
        # The other clusters are checked too, so this reading need not doubt them.
        own = [Found.of(whole.loaded.family.name, whole.files)]
    elif len(own) < 2:
        own = [whole]
    return [own[0].warning_of(unchecked), *own[1:], *others]


def found_among(folder: Path, files: Sequence[Path]) -> Iterator[Found]:
    """Yield what each family finds among the files that the families before it have left."""
    rest = [*files]
    for name in families():
        if name == families().default_name and all(map(is_settings_file, rest)):
            break  # The default family is slow to import.
        recogniser = families().recogniser(name)
        for config in [*recogniser.find(folder, rest)]:
            yield Found.of(name, config)
            used = [*config.inside]
            if isinstance(recogniser, DatabaseFiles):
                used = [path for path in used if path in rest and _takes(recogniser, path)]
            rest = [path for path in rest if path not in (config.path, *config.others, *used)]


def _takes(recogniser: DatabaseFiles, path: Path) -> bool:
    return recogniser.recognises(path, b"") if source_of(text_of(path)) else recogniser.reads(path)


def _combined(whole: Found, own: list[Found], below: list[Found]) -> list[Found]:
    """Return a folder's clusters, given those among its `own` files and those in its subfolders."""
    parts = own + below
    if not parts or ([one.path for one in parts] == [whole.path] and not parts[0].is_deployment):
        return [replace(part, read=whole.read) for part in parts]
    named, parts = parts, _with_hosts_joined(whole.path, own, below)
    if whole.loaded:
        notes = whole.loaded.notes_as_accepted()
        accepts_others = any(note.id == "other-cluster" and note.accepted for note in notes)
        if all((accepts_others and p not in below) or _covers(whole, p, parts) for p in parts):
            return [_instead_of(named, whole)]
    elif len(copies := [part for part in parts if _is_copy_on_node(whole.path, part)]) > 1:
        first, *rest = (path for copy in copies for path in (copy.path, *copy.files.others))
        read = partial(_read_with_settings_of_folder, copies[0].family, whole.path, first, *rest)
        joined = Found(copies[0].family, ConfigFile(first, None, (*rest,)), read)
        if all(copy.nodes & copies[0].nodes for copy in copies):
            parts = [joined, *(part for part in parts if part not in copies)]
    elif len(parts) == 1:
        if not all(map(parts[0].uses, named_after(whole.path))):
            return [whole]  # Read alone, the part would lack the folder's settings.
        if _has_faulty_status(whole, parts[0]):
            return [whole]
    elif len({part.family for part in parts}) == 1 and database_of(parts[0]):
        pairs = permutations(parts, 2)
        if not any(_are_apart(whole, *pair) for pair in pairs):
            return [whole]  # Checking the sites separately would hide their contradiction.
    return [_unless_continued(part, own) if part in own else part for part in parts]


def _has_faulty_status(whole: Found, part: Found) -> bool:
    """Whether a folder is refused because of saved output, which its only part would leave out."""
    error, recogniser = whole.outcome, database_of(part)
    if not (recogniser and isinstance(error, InputError) and error.place):
        return False
    path = Path(error.place.source)
    if path == part.path or not is_status(recogniser, path):
        return False
    # YAML in a subfolder is more likely to belong to an application than to be saved output.
    is_at_top = os.path.abspath(path.parent) == os.path.abspath(whole.path)
    return is_at_top or may_be_saved_output(path)


def _with_hosts_joined(folder: Path, own: list[Found], below: list[Found]) -> list[Found]:
    """Replace a database's hosts and loose files by one part, without the clusters beside them."""
    own = [one for part in own for one in _without_clusters_below(part, below)]
    claims = (one.family for one in own if one.path == folder and database_of(one))
    if not (family := next(claims, None) or _family_of_hosts(below)):
        return own + below
    joined = [one for one in (*own, *filter(is_host, below)) if _is_read_by(family, one)]
    others = [one for one in own + below if one not in joined]
    nested = [one.path for one in others if one in below and database_of(one)]
    files = [
        p for p in files_below(folder) if p.is_file() and not any(map(p.is_relative_to, nested))
    ]
    database = Found.of(family, ConfigFile(folder, inside=(*files,)))
    if nested and (recogniser := database_of(database)):
        paths = [*filter(recogniser.reads, files)] or [folder]
        database = replace(
            database, read=partial(_read_with_settings_of_folder, family, folder, *paths)
        )
    return [database, *others]


def _read_with_settings_of_folder(
    family: str, folder: Path, first: Path, *rest: Path
) -> Loaded[Any]:
    return read_found(family, ConfigFile(first, settings_of(folder), rest))


def _read_statuses(family: str, folder: Path, files: Sequence[Path]) -> Loaded[Any]:
    """Read the statuses of one cluster as if they were arguments."""
    try:
        return read_as_one(files, settings_of(folder))
    except InputError:
        return _read_with_settings_of_folder(family, folder, *files)


def _is_copy_on_node(folder: Path, part: Found) -> bool:
    names = part.path.relative_to(folder).parts[:1]
    recogniser = recogniser_of(part.family)
    return any(recogniser.is_copy_on_node(name, part.path, part.nodes) for name in names)


def _unless_continued(part: Found, neighbours: Sequence[Found]) -> Found:
    """Refuse a build script if another script in its folder may change the same cluster."""
    if is_script(part.path):
        known = {path for one in neighbours for path in (one.path, *one.files.others)}
        others = {*filter(is_script, part.path.parent.glob(f"[!.]*{part.path.suffix}"))} - known
        if any(_CLUSTER_COMMAND.search(text_of(path)) for path in others):
            remedy = "number them in the order they run, or list them in quorate.toml"
            if not recogniser_of(part.family).continues_scripts:
                remedy = "join them, or check an export"
            return Found.refused(part.path, f"this folder has several build scripts; {remedy}")
    return part


def _instead_of(parts: Sequence[Found], whole: Found) -> Found:
    """Return a folder as one cluster. Audits and pytest know it by the name of its only part."""
    named = parts if len(parts) == 1 else [part for part in parts if part.path == whole.path]
    whole = whole.warning_of(variants_among([*_compose_files(parts)]))
    assert whole.loaded
    return Found(whole.loaded.family.name, (named or [whole])[0].files, whole.read, parts, whole)


def _compose_files(parts: Sequence[Found]) -> Iterator[Path]:
    for part in parts:
        if part.path.is_file() and part.is_compose:
            yield part.path
        else:
            yield from _compose_files(part.parts)


def _covers(whole: Found, part: Found, parts: Sequence[Found]) -> bool:
    """Whether reading the whole folder leaves nothing of one of its `parts` unchecked."""
    assert whole.loaded
    family, is_at_top = whole.loaded.family.name, part.is_at_top_of(whole.path)
    if part.path.suffix == ".toml":
        return part.path.exists() and not is_cluster_file(part.path)
    settings = {Place.of(path).source for path in named_after(part.path)}
    if part.whole and part.loaded and part.loaded.supplement:
        settings.add(part.loaded.supplement)
    if not _is_read_by(family, part) or settings - {whole.loaded.supplement}:
        return False
    if part.path == whole.path:
        return True
    if _is_on_corosync(part) and not is_at_top and _shows_fault(part) and not _shows_fault(whole):
        return False
    if database_of(part):
        others = (one for one in parts if one is not part and one.stands_alone)
        is_cluster = part.stands_alone or (part.is_deployment and part.family != family)
        return not (is_cluster and any(_are_apart(whole, part, one) for one in others))
    if recogniser_of(family).has_copies_below(whole.path):
        return part.nodes <= whole.nodes
    copies = recogniser_of(part.family).copies_in(whole.path)
    is_namesake = copies and part.loaded and part.loaded.config.name == whole.loaded.config.name
    if part.path in copies and (is_namesake or not is_at_top):
        return bool(part.nodes & whole.nodes)  # The reader has compared the nodes' copies.
    below = [path for path in copies if path.parent != whole.path]
    rivals = [one for one in parts if one.family == part.family and one.path not in below]
    if len(rivals) == 1:
        is_same = part.nodes <= whole.nodes
        return (is_same or part.family == family) if is_at_top else is_same and bool(part.nodes)
    configurations = [one for one in rivals if not is_script(one.path)]
    if recogniser_of(family).reads_one_configuration and part in configurations:
        return is_at_top and len({*map(configuration_of, configurations)}) == 1
    return is_at_top and part.nodes <= whole.nodes


def _shows_fault(found: Found) -> bool:
    return bool(found.loaded and any(note.kind is NoteKind.NOW for note in found.loaded.notes))


def _are_apart(whole: Found, part: Found, other: Found) -> bool:
    """Whether two parts are different databases, rather than two sites or views of one."""
    for project, beside in ((part, other), (other, part)):
        if whole.loaded and project.is_compose and project.is_at_top_of(whole.path):
            # The reader accounts for the files that the project mounts, and for its variants.
            return beside.is_deployment and not beside.is_at_top_of(whole.path)
    if part.family != other.family:
        is_nested_deployment = other.is_deployment and not other.is_at_top_of(whole.path)
        return is_nested_deployment or configuration_of(other) == configuration_of(whole)
    recogniser = database_of(part)
    assert recogniser
    if part.is_deployment and other.is_deployment:
        return True
    if not recogniser.are_of_one([*part.files.inside, *other.files.inside]):
        return True
    if part.nodes & other.nodes or not (part.nodes and other.nodes):
        names = [{path.relative_to(f.path) for path in f.files.inside} for f in (part, other)]
        return bool(names[0] & names[1])
    return not recogniser.has_separate_sites


def _is_read_by(family: str, part: Found) -> bool:
    return part.family in {family, BUILT_ON.get(family)}


def _without_clusters_below(found: Found, below: Sequence[Found]) -> list[Found]:
    """Reduce a database folder to its deployment files, unless it has hosts."""
    recogniser = database_of(found)
    if not (recogniser and found.path.is_dir()):
        return [found]
    files = [p for p in found.files.inside if p.parent == found.path and _takes(recogniser, p)]
    own = [Found.of(found.family, ConfigFile(path)) for path in files]
    same = [one for one in below if one.family == found.family]
    are_clusters = all(one.is_deployment for one in own) and all(o.stands_alone for o in own + same)
    return own if are_clusters and own + same else [found]


def _family_of_hosts(below: Sequence[Found]) -> str | None:
    """Return the family of the hosts in the subfolders, unless each is of a different cluster."""
    hosts = [*filter(is_host, below)]
    for family in families():
        same = [host for host in hosts if host.family == family]
        if len(same) > 1:
            names = [name for host in same for name in host.nodes]
            if any(len(host.nodes) < 2 for host in same) or len({*names}) < len(names):
                return family
    return None
