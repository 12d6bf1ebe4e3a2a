"""Tells which of the checked clusters an unread file may change."""

import os
import re
from collections.abc import Sequence
from pathlib import Path

from quorate.checker.notes import UnreadLine
from quorate.checker.settings_files import is_settings_file
from quorate.families import BUILT_ON
from quorate.inputs.found import Found, database_of
from quorate.inputs.paths import PROJECT_FILE
lazy from quorate.families.deployment.footprint import companions_of, kustomized
lazy from quorate.families.deployment.relevance import terms_of_deployment
lazy from quorate.families.kit.unread_text import code_in, lines_in_file, terms_of

_NOT_RUN = {".txt", ".log", ".out", ".csv", ".tsv"}
"""Outside a cluster's own folder, such a file is only a document."""
_NEW_CLUSTER = re.compile(r"pcs cluster setup|crm cluster init|pvecm create|New-Cluster\b(?!\w)")


def affected_by(unread: Found, clusters: Sequence[Found]) -> tuple[str, ...]:
    """Return the sources of the nearest clusters that an unread file or folder may change."""

    def closeness(cluster: Found) -> int:
        return len(os.path.commonpath(map(os.path.abspath, (cluster.path, unread.path))))

    targets = [cluster for cluster in clusters if cluster.loaded and _acts_on(unread, cluster)]
    closest = max(map(closeness, targets), default=0)
    nearest = [cluster for cluster in targets if closeness(cluster) == closest]
    for cluster in nearest:
        nearest += cluster.parts if len(cluster.parts) == 1 else ()
    return tuple(cluster.loaded.source for cluster in nearest if cluster.loaded)


def _acts_on(unread: Found, cluster: Found) -> bool:
    path = unread.path
    if path.stem == "kustomization":
        return not cluster.files_read.isdisjoint(kustomized(path, set()))
    if is_settings_file(path):
        return path.parent in {home_of(cluster), cluster.path.parent}
    if unread.loaded and unread.stands_alone and unread.nodes.isdisjoint(cluster.nodes):
        return False
    family = _family_of(cluster)
    is_beside = home_of(cluster) in {path, path.parent}
    if unread.family in {family, BUILT_ON.get(family)} and is_beside:
        return True
    has_lines = lines_for(path, cluster) and not _builds_other_cluster(path, cluster)
    return bool(has_lines) or path in companions_of(cluster.path)


def _builds_other_cluster(path: Path, cluster: Found) -> bool:
    """In a cluster's own folder, a script that creates a cluster is likely to mean that one."""
    return not is_own(path, cluster, ()) and any(map(_NEW_CLUSTER.search, code_in(path)))


def _family_of(cluster: Found) -> str:
    return cluster.loaded.family.name if cluster.loaded else cluster.family


def home_of(cluster: Found) -> Path:
    return cluster.path if cluster.path.is_dir() else cluster.path.parent


def is_own(path: Path, cluster: Found, clusters: Sequence[Found]) -> bool:
    """Whether a file is in a cluster's own folder, rather than elsewhere in a repository."""
    folder = home_of(cluster)
    if folder not in path.parents[1:]:
        return folder == path.parent
    is_shared = any(other.path.is_relative_to(folder) for other in clusters if other is not cluster)
    return not (is_shared or os.path.exists(folder / PROJECT_FILE))


def lines_for(path: Path, cluster: Found) -> Sequence[UnreadLine]:
    """Return the lines of an unread file that matter to a cluster."""
    is_elsewhere = home_of(cluster) not in path.parents[:2]
    if is_elsewhere and path.suffix.lower() in _NOT_RUN:
        return ()
    terms = [*terms_of(_family_of(cluster))]
    # Applications have many scripts that scale or rewrite something, so only those nearby count.
    if cluster.path.parent in path.parents[:2] and cluster.loaded and database_of(cluster):
        names = {file.name for file in cluster.files_read if file.suffix not in {"", *_NOT_RUN}}
        terms.append(terms_of_deployment(names))
    return lines_in_file(path, terms)


def families_changed_by(path: Path, *families: str) -> set[str]:
    """Return those of the families for which a file has commands, whatever the clusters are."""
    commands = {name: terms_of(name)[0].only_commands() for name in families}
    return {name for name in families if lines_in_file(path, [commands[name]])}
