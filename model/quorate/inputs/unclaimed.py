"""Judges the files that belong to no cluster, so that none of them is dropped silently.

A file that is damaged or was meant for a cluster is an error. Any other file that looks like a
cluster or its status is listed as not checked.
"""

import os
import re
from collections.abc import Sequence
from pathlib import Path

from quorate.checker.candidates import has_cluster_word, is_private, is_script, is_template
from quorate.checker.family import HEAD
from quorate.checker.settings_files import is_settings_file
from quorate.families import BUILT_IN, RECOGNISERS
from quorate.families.deployment.ansible.recognition import is_playbook
from quorate.families.deployment.recognition import (
    PASTED,
    STATUS_PAGES,
    DatabaseFiles,
    text_of,
)
from quorate.families.deployment.sources import entry_points, source_of
from quorate.families.kit.health.recognition import has_status, is_backup, may_be_output, plain_text
from quorate.families.kit.recognition import recogniser_of
from quorate.files.folder import peek
from quorate.inputs.found import Found, database_of
from quorate.inputs.influence import families_changed_by, lines_for
from quorate.inputs.paths import project_file_for
lazy from quorate.families.deployment.damaged_files import why_damaged
lazy from quorate.families.deployment.footprint import kustomized

MAY_CHANGE = "this file may change a cluster; check an export of the result"
MAY_CONTINUE = (
    "this script may change a cluster; check an export of the result, or list a pcs or crm script "
    "after the one that builds the cluster"
)

_DATABASES = [own for own in map(recogniser_of, BUILT_IN) if isinstance(own, DatabaseFiles)]
_BUILT_BY_SCRIPTS = [name for name in BUILT_IN if recogniser_of(name) not in _DATABASES]
_OVERLAY_KEY = re.compile(
    r"(?m)^(?!(?:apiVersion|kind|metadata|resources|bases|namespace|labels|common\w+):)\w+:"
)
_CLUSTER_TEMPLATE = re.compile(
    r"(?im)^\s*+(?:(?:totem|nodelist) *+\{|<cib\b|primitive \S|restapi:|loop_wait:|\[quorum\]"
    r"|quorum\.mode|sentinel monitor )|pcs cluster setup|crm cluster init|New-Cluster\b"
    r"|initial[-_]cluster|(?:image|command)\b.{0,200}(?:etcd|patroni|spilo|sentinel)"
)
_RELEASE = re.compile(
    r"(?m)^kind: *+[\"']?(?:HelmRelease|HelmChart|Application(?:Set)?)\b"
    r'|^(?:helmCharts|releases):|^resource "helm_release"'
)
_CHART_NAME = r"""(?i)\b(?:chart|name|path|url)\b *+[:=] *+["']?(?:\S{0,200}/)?(?:%s)["']?\s"""
_CLUSTER_CHART = re.compile(
    _CHART_NAME % r"etcd|[\w-]*patroni[\w-]*|spilo|timescaledb-single|redis-ha|[\w-]*-sentinel"
)
_REDIS_CHART = re.compile(_CHART_NAME % "redis|valkey")
_CLUSTER_VALUES = re.compile(r"(?m)^ {0,4}(?:sentinel|patroni):\s")
_WINDOWS_STATES = re.compile(
    r"(?m)^(?=.*\bName\b)(?=.*\bState\b).*+\n[ \t]*+--.*+\n(?:.++\n){0,99}?"
    r".*\b(?:Up|Down|Online|Offline|Failed)\b"
)
"""A table that was redirected to a file has no prompt."""
_RENDER = "render it in the Makefile, and list the result in quorate.toml"


def why_unchecked(path: Path, clusters: Sequence[Found]) -> str | None:
    """Return what a file is and how to have it checked, if it is left out but looks relevant."""
    if is_private(path):
        return None
    text = re.sub(r"(?m)^[ \t]*+#.*", "", text_of(path))
    is_redis = _REDIS_CHART.search(text) and "sentinel" in text.lower()
    if _RELEASE.search(text) and (is_redis or _CLUSTER_CHART.search(text)):
        return f"this installs a Helm chart; {_RENDER}"
    owners = [cluster for cluster in clusters if _accounts_for(cluster, path)]
    if is_backup(path) or any(path in cluster.files_read for cluster in clusters):
        return None
    if path.stem == "kustomization":
        files = {file for cluster in clusters if cluster.loaded for file in cluster.files_read}
        is_relevant = _OVERLAY_KEY.search(text) and any(
            file in files and has_cluster_word(file) for file in kustomized(path, set())
        )
        return f"this kustomization changes a cluster; {_RENDER}" if is_relevant else None
    if is_template(path) or path.suffix == ".template":
        # A deployment's reader judges the templates that its containers or roles may use.
        is_judged = any(owner.is_deployment or entry_points(owner.path) for owner in owners)
        is_cluster = _CLUSTER_TEMPLATE.search(text) or families_changed_by(path, *BUILT_IN)
        matters = is_cluster or any(lines_for(path, cluster) for cluster in clusters)
        return f"this is a template; {_RENDER}" if matters and not is_judged else None
    if any(_doubts_unread(owner, path) for owner in owners):
        return None
    if is_saved_status(path) and all(owner.family in RECOGNISERS for owner in owners):
        return "this looks like a saved status; put it beside its cluster's files, as a .txt file"
    is_build_step = is_script(path) and has_cluster_word(path)
    changed = families_changed_by(path, *_BUILT_BY_SCRIPTS) if is_build_step else set()
    if any(recogniser_of(family).continues_scripts for family in changed):
        return MAY_CONTINUE
    if changed or any(lines_for(path, cluster) for cluster in clusters):
        return MAY_CHANGE
    is_values = path.suffix in {".yml", ".yaml"} and "values" in path.name
    if is_values and _CLUSTER_VALUES.search(text) and not owners:
        is_of_known_chart = any(path.parent in cluster.path.parents for cluster in clusters)
        return None if is_of_known_chart else f"these are values for a Helm chart; {_RENDER}"
    return None


def _doubts_unread(cluster: Found, path: Path) -> bool:
    """Whether a cluster's own verdict deals with a file that its reader has not opened."""
    if not cluster.loaded:
        # These files may act on another cluster, whether or not their own can be read.
        return not (is_script(path) or is_playbook(text_of(path)))
    if cluster.loaded.family.name not in BUILT_IN:
        return True
    if cluster.loaded.family.name not in RECOGNISERS:
        # A Windows export has logs and copies of its listings, of which its reader warns.
        return path.suffix.lower() in {".xml", ".log"} or (
            path.parent != cluster.folder and may_be_saved_output(path)
        )
    if entry_points(cluster.path) or (cluster.path / "sos_commands").is_dir():
        return True
    # A note about single lines does not count, because a comparison asks which of them changed.
    notes = [note for note in cluster.loaded.notes if not note.lines]
    return any(note.id == "not-read" or Path(note.place.source) == path for note in notes)


def is_saved_status(path: Path) -> bool:
    """Whether a file has the output of any family's health command."""
    if not (may_be_output(path) or path.name in STATUS_PAGES or path.suffix in {".yml", ".yaml"}):
        return False
    text = peek(path).head[:HEAD]
    if text.startswith("#!") or is_playbook(text):
        return False
    if any(database.is_status(text) for database in _DATABASES):
        return True
    if path.suffix in {".yml", ".yaml"}:
        # No reader takes the YAML of patronictl list.
        return bool(re.search(r"(?m)^[- ] Member: .*\n(?:.*\n){0,4}  Role: ", text))
    return has_status(plain_text(text)) or _shows_windows_status(text)


def _shows_windows_status(text: str) -> bool:
    return bool(re.search(r"(?im)^PS .{0,260}> *Get-Cluster\w", text))


def objection(path: Path, clusters: Sequence[Found], root: Path) -> str | None:
    """Return why a broken link, a damaged file or a settings file must not be passed over."""
    if not os.path.exists(path):
        # The database readers report such links, and copies of /etc/pve always have some.
        folders = (one.folder if database_of(one) else one.path for one in clusters)
        is_inside = any(map(path.is_relative_to, folders))
        return None if is_inside else "this link leads nowhere; correct it or remove it"
    if path.parent != root and project_file_for(path) == path:
        return "a search does not follow this file; name its folder, or move its entries to the top"
    if not is_settings_file(path):
        # A folder's reader opens every manifest, but a Compose file only what it mounts.
        is_mounted = any(
            not one.whole and one.path.is_file() and path in one.files_read for one in clusters
        )
        is_known = is_mounted or any(_accounts_for(cluster, path) for cluster in clusters)
        # The reader of a Windows build script leaves out every status in its folder.
        owners = (one for one in clusters if not is_known or _is_windows_script(one, path))
        if any(_is_status_beside(cluster, path) for cluster in owners):
            return (
                "this status is not part of any cluster that was checked; put it in a folder with "
                "only its cluster's export or deployment, or remove it"
            )
        return None if is_known else why_damaged(path, root)
    users = [one for one in clusters if one.uses(path)]
    if not users:
        remedy = "name it after its cluster, or move its lines into a Windows cluster file"
        return f"this settings file belongs to no cluster; {remedy}"
    if len(users) > 1 and any(one.loaded and one.path == path.parent for one in users):
        return "this settings file would apply to two clusters; give each cluster its own folder"
    return None


def _is_status_beside(cluster: Found, path: Path) -> bool:
    """Whether a file beside a cluster file or deployment is a status of that kind of cluster."""
    # The output for a single file's cluster may also be collected in a subfolder, such as out/.
    folders = path.parents[: 2 if cluster.path.is_file() else 1]
    if cluster.path.parent not in folders or not may_be_saved_output(path) or is_backup(path):
        return False
    if recogniser := database_of(cluster):
        return is_status(recogniser, path)
    has_no_state = cluster.path.suffix == ".toml" or _is_windows_script(cluster, path)
    text = text_of(path) if has_no_state else ""
    return _shows_windows_status(text) or bool(_WINDOWS_STATES.search(text))


def _is_windows_script(cluster: Found, unread: Path) -> bool:
    return cluster.path.suffix.lower() == ".ps1" and unread not in cluster.files_read


def may_be_saved_output(path: Path) -> bool:
    return path.suffix.lower() in {*PASTED, ".json"}


def is_status(recogniser: DatabaseFiles, path: Path) -> bool:
    text = text_of(path)
    if source_of(text):
        # Of all that describes a deployment, only kubectl's tables are saved output.
        return bool(re.search(r"(?m)^[ \t]*+NAME(?:SPACE)?\s", text))
    configurations = {kind for kinds in recogniser.configurations.values() for kind in kinds}
    return recogniser.kind_of(text) not in {"", *configurations}


def _accounts_for(cluster: Found, path: Path) -> bool:
    """Whether a file is left to the reader of a cluster."""
    if path in (cluster.path, *cluster.files.others):
        return True
    if not path.is_relative_to(cluster.folder):
        return False
    if (recogniser := database_of(cluster)) and cluster.loaded:
        # A reader takes a deployment that it does not recognise for an unrelated one.
        text = text_of(path)
        if "kind: stateful" in text.lower():
            return recogniser.recognises(path, b"")
        return "compose" not in path.name or bool(source_of(text))
    return cluster.path.is_dir() or any(_accounts_for(part, path) for part in cluster.parts)
