"""Tells which of the checked clusters an unread file may change."""

import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from quorate.analysis.discovery.footprint import companions_of, contents
from quorate.analysis.discovery.found import Found, database_of
from quorate.checker.settings_files import is_settings_file
from quorate.families import BUILT_ON
from quorate.families.deployment.recognition import text_of
from quorate.families.deployment.relevance import is_document, may_change_deployment

_TOOLS = r"""
    (?:^|[\s;&|("'/$])
    (?: (?:pcs|crm)(?=\ +(?:[-$"<]|con[fs]|res|stonith|prop|node|cluster|quorum|qdevice|cib|maint))
    | (?<=\$)(?:PCS|CRM) | crm_(?:attribute|resource|standby) | cibadmin
    | stonith_admin | pvecm | pvesr | ha-manager )
    \ ++(?=[a-z$"<-])
    (?! (?:-\S+\ )*(?:\w+\ ){0,2}
      (?:status|show|list|nodes|query|cleanup|version|help|locate)(?![\w=-])
    | (?:\w+\ |constraint\ \w+\ )config\b(?!\ update)
    | (?:config|constraint|resource|stonith|property)\ *(?:$|[|;&>)"']|--full|--all|backup)
    | [^;&|\#\n]{0,200}?(?<=\ )(?:--(?:query|version|help|locate|list|cleanup|history)|-Q)\b )
"""
"""A call of a cluster tool counts as a change, unless it is known to be harmless."""
_COMMANDS = {
    "corosync": (
        f"(?x:{_TOOLS})",
        r"^(?:property|primitive|location|colocation|order|(?:rsc|op)_defaults) .*[=:]|<nvpair ",
        r"\b(?:p?cs|pacemaker)_(?:property|resource|primitive|stonith|constraint\w*) ?[:{]",
        r"corosync-(?:cmapctl -[sd]|quorumtool -[ev])",
        r"systemctl (?:disable|mask) .{0,200}(?:pacemaker|corosync|sbd|pve-ha)",
        r"pvesh (?:set|create|delete) /cluster|ceph osd pool set|\b(?:qm|pct) set ",
        r"(?:sed -i|>|\btee |\bcp ).{0,200}(?:corosync\.conf|/sbd)$",
    ),
    "windows": (
        r"(?i:\b(?:Add|Set|Remove)-(?:Cluster(?!Log)[a-z]|SqlAvailability|DbaAg))",
        r"(?is:Get-Cluster.{0,2000}(?:\)|\$\w+)\.\w+ *=|ALTER AVAILABILITY GROUP)",
    ),
    "etcd": (r"etcdctl\b.{0,200}\bmember\W+(?:add|remove|update)\b",),
    "patroni": (
        r"patronictl\b.{0,200}\b(?:edit-config|pause)\b|PATCH.{0,500}/config\b",
        r"(?i:\bALTER .{0,200}SET (?:synchronous_|fsync))",
    ),
    "sentinel": (
        r"(?i:(?:redis|valkey)-cli\b.{0,200}\b(?:sentinel\W+(?:set|monitor|remove)"
        r"|replicaof|slaveof|config\W+set\W+(?:min-|append|save|replica-|slave-)))",
    ),
}
_NOT_RUN = {".txt", ".log", ".out", ".json", ".toml", ".csv"}
_NEW_CLUSTER = re.compile(r"pcs cluster setup|crm cluster init|pvecm create|New-Cluster\b")
_REMARK = re.compile(r"""(?m)(?:^|[ \t])#.*|^ *+- name: .*|^\s*+echo ["'][^|>;&`(\n]*$""")
_CONTINUATION = re.compile(r"""\\\n|\n +- (?!\w+: )|["'], ?["']""")
"""A command goes on after a backslash, or in the next item of a list."""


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
    is_for_cluster = has_commands_for(path, cluster) and not _NEW_CLUSTER.search(_commands_in(path))
    return is_for_cluster or path in companions_of(cluster.path)


def _families_of(cluster: Found) -> set[str]:
    name = cluster.loaded.family.name if cluster.loaded else cluster.family
    return {name, BUILT_ON.get(name, name)}


def has_commands_for(path: Path, cluster: Found) -> bool:
    """Whether a file has commands that change clusters of this kind."""
    if is_document(path) or path.suffix.lower() in _NOT_RUN:
        return False
    if families_changed_by(path) & _families_of(cluster):
        return True
    # Applications have many scripts that talk to a database, so only those nearby count.
    is_near = cluster.path.parent in path.parents[:2]
    is_suspect = is_near and is_script(path) and cluster.loaded and database_of(cluster)
    names = [file.name for file in cluster.files_read if file.suffix not in {"", *_NOT_RUN}]
    return bool(is_suspect) and may_change_deployment(path, names)


def is_script(path: Path) -> bool:
    suffixes = {suffix.lower() for suffix in path.suffixes}
    return bool(suffixes & {".sh", ".bash", ".ps1"}) or text_of(path).startswith("#!")


def families_changed_by(path: Path) -> set[str]:
    return {family for family, _ in cluster_commands(path)}


def cluster_commands(path: Path) -> set[tuple[str, str]]:
    """Return each command that may change a cluster, after the name of its family."""
    text = _commands_in(path)
    return {
        (family, command)
        for family, forms in _COMMANDS.items()
        for command in re.findall(f"(?m)(?:{'|'.join(forms)}).*", text)
    }


def _commands_in(path: Path) -> str:
    text = str(contents(path)) if path.suffix == ".py" else text_of(path)
    return _CONTINUATION.sub(" ", _REMARK.sub("", text.replace("\r", "")))


def kustomized(kustomization: Path, seen: set[Path]) -> Iterator[Path]:
    """Yield the files that a kustomization names, also through the folders that it names."""
    seen.add(kustomization)
    for name in re.findall(r"[\w./-]+", text_of(kustomization)):
        path = Path(os.path.normpath(kustomization.parent / name))
        yield path
        for other in {*path.glob("kustomization.y*ml")} - seen if os.path.isdir(path) else ():
            yield from kustomized(other, seen)
