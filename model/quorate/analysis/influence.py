"""Tells which of the checked clusters an unread file may change."""

import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from quorate.analysis.footprint import companions_of
from quorate.analysis.found import Found, database_of
from quorate.checker.settings_files import is_settings_file
from quorate.families import BUILT_ON
from quorate.families.deployment.recognition import text_of
from quorate.families.deployment.relevance import is_document, may_change_deployment

_CALL = (
    r"(?:^|[\s;&|(\"'/])(?:%s) +(?=[a-z$\"\\-])(?!(?:-\S+ )*(?:\w+ ){0,2}(?:status|show|config|list"
    r"|nodes|query|cleanup|version|help|locate)(?![\w=-]| (?:update|restore|checkpoint))"
    r"|[^;&|#\n]{0,200}?(?<= )(?:--(?:query|version|help|locate|list|cleanup)|-Q)\b)"
)
"""A call of a cluster tool counts as a change, unless it is known to be harmless."""
_COMMANDS = {
    "corosync": _CALL % "pcs|crm|crm_(?:attribute|resource|standby)|cibadmin|pvecm|ha-manager"
    + r"|^(?:property|primitive|location|colocation|order|(?:rsc|op)_defaults) [^\n]*[=:]|<nvpair "
    + r"|corosync-(?:cmapctl -[sd]|quorumtool -[ev])|pvesh (?:set|create|delete) /cluster"
    + r"|ceph osd pool set|(?:sed -i|>|\btee |\bcp ).{0,200}(?:corosync\.conf|/sbd)\s",
    "windows": r"(?i:\b(?:Add|Set|Remove)-(?:Cluster[a-z]|SqlAvailability|DbaAg)"
    r"|\(Get-Cluster.{0,200}\)\.\w+ *=|ALTER AVAILABILITY GROUP)",
    "etcd": r"etcdctl\b.{0,200}\bmember\W+(?:add|remove|update)\b",
    "patroni": r"patronictl\b.{0,200}\b(?:edit-config|pause)\b|PATCH.{0,500}:8008/config",
    "sentinel": r"(?i:(?:redis|valkey)-cli\b.{0,200}\b(?:sentinel\W+(?:set|monitor|remove)"
    r"|replicaof|slaveof|config\W+set\W+(?:min-|append|save|replica-|slave-)))",
}
_NEW_CLUSTER = re.compile(r"pcs cluster setup|crm cluster init|pvecm create|New-Cluster\b")
_RUNNABLE = {".yml", ".yaml", ".service", ".sql", ".tf", ".pp", ".sls", ".pcs", ".crm", ".xml"}
"""Besides scripts, these files may have commands, as a playbook or a Kubernetes job does."""


def affected_by(unread: Found, clusters: Sequence[Found]) -> tuple[str, ...]:
    """Return the sources of the nearest clusters that an unread file or folder may change."""

    def closeness(cluster: Found) -> int:
        return len(os.path.commonpath(map(os.path.abspath, (cluster.path, unread.path))))

    targets = [cluster for cluster in clusters if cluster.loaded and _acts_on(unread, cluster)]
    closest = max(map(closeness, targets), default=0)
    nearest = (view for c in targets if closeness(c) == closest for view in (c, c.innermost))
    return tuple(cluster.loaded.source for cluster in nearest if cluster.loaded)


def _acts_on(unread: Found, cluster: Found) -> bool:
    path = unread.path
    folder = cluster.path if cluster.path.is_dir() else cluster.path.parent
    if path.stem == "kustomization":
        return not cluster.files_read.isdisjoint(kustomized(path, set()))
    if is_settings_file(path):
        return path.parent in {folder, cluster.path.parent}
    if unread.loaded and unread.stands_alone and unread.nodes.isdisjoint(cluster.nodes):
        return False
    if unread.family in _families_of(cluster) and folder in {path, path.parent}:
        return True
    is_for_cluster = has_commands_for(path, cluster) and not _NEW_CLUSTER.search(text_of(path))
    return is_for_cluster or path in companions_of(cluster.path)


def _families_of(cluster: Found) -> set[str]:
    name = cluster.loaded.family.name if cluster.loaded else cluster.family
    return {name, BUILT_ON.get(name, name)}


def has_commands_for(path: Path, cluster: Found) -> bool:
    """Whether a file has commands that change clusters of this kind."""
    if is_document(path) or not (is_script(path) or _RUNNABLE.intersection(path.suffixes)):
        return False
    if families_changed_by(path) & _families_of(cluster):
        return True
    # Applications have many scripts that talk to a database, so only those nearby count.
    is_near = cluster.path.is_file() and cluster.path.parent in path.parents[:2]
    is_suspect = is_near and is_script(path) and cluster.loaded and database_of(cluster)
    return bool(is_suspect) and may_change_deployment(path, [cluster.path.name])


def is_script(path: Path) -> bool:
    suffixes = {suffix.lower() for suffix in path.suffixes}
    return bool(suffixes & {".sh", ".bash", ".ps1"}) or text_of(path).startswith("#!")


def families_changed_by(path: Path) -> set[str]:
    text = re.sub(r"(?m)^[ \t]*+#.*|\\\r?\n", "", text_of(path))
    return {name for name, pattern in _COMMANDS.items() if re.search(f"(?m){pattern}", text)}


def kustomized(kustomization: Path, seen: set[Path]) -> Iterator[Path]:
    """Yield the files that a kustomization names, also through the folders that it names."""
    seen.add(kustomization)
    for name in re.findall(r"[\w./-]+", text_of(kustomization)):
        path = Path(os.path.normpath(kustomization.parent / name))
        yield path
        for other in {*path.glob("kustomization.y*ml")} - seen if os.path.isdir(path) else ():
            yield from kustomized(other, seen)
