"""Which files are those of a Proxmox VE cluster. Every command loads this module, so it imports
readers only once such files have been found."""

import os
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

from quorate.checker.family import ConfigFile, Recogniser, head_of
from quorate.families.corosync.recognition import groups_in, is_conf, is_status, texts_in, with_rest

HA_FILES = ("resources.cfg", "groups.cfg", "rules.cfg", "manager_status")
_OWN_FILES = ("storage.cfg", "replication.cfg", "datacenter.cfg")
_CEPH_FILES = ("ceph-pools.txt", "ceph-osds.txt", "ceph-rules.txt", "ceph-monitors.txt")
FILES = (*HA_FILES, *_OWN_FILES, ".members", "ceph.conf", *_CEPH_FILES)
GUEST_FOLDERS = {"qemu-server": "vm", "lxc": "ct"}
GUEST_FILE = re.compile(r"[1-9][0-9]{0,8}\.conf")
KEY_OR_SETTINGS = {".cfg", ".conf", ".key", ".pem", ".pub", ".old", ".cron"}
SUBFOLDERS = (
    *("nodes", "ha", "priv", "local", "openvz", *GUEST_FOLDERS),
    *("ceph", "firewall", "mapping", "sdn", "virtual-guest"),
)
_PASTED = (
    rb"(?m)[#$>] ++(?:sudo )?(?:ha-manager |(?:qm|pct) config |pves[mr] |pveceph "
    rb"|cat /etc/pve/(?!corosync))|^[ \t]*+(?:lrm \S++ \(|==== general system info)"
)


def pasted_text(path: Path) -> bytes:
    """The text of a terminal or report with more of Proxmox VE than its quorum; else empty."""
    is_text = path.suffix.lower() in {"", ".txt", ".log", ".out"} and path.name not in FILES
    if not is_text or "priv" in Path(os.path.realpath(path)).parts[-3:]:
        return b""
    text = with_rest(path, head_of(path)).replace(b"\0", b"")
    return text if re.search(_PASTED, text) else b""


def holds_pastes(path: Path) -> bool:
    """A folder with pasted texts that is no copy of /etc/pve or of a part of it."""
    texts = texts_in(path)
    is_other = bool(texts) and not is_cluster_folder(path) and owner_of(path) is None
    return is_other and path.name != "priv" and any(map(pasted_text, texts))


def absolute(path: Path) -> Path:
    """Follows the links qemu-server, lxc and local of /etc/pve to the folder of their node."""
    return Path(os.path.realpath(path.parent), path.name)


def head_of_conf(path: Path) -> bytes:
    """Only of what may be a corosync.conf under another name, so that no key is opened."""
    return head_of(path) if path.suffix == ".conf" and "priv" not in path.parts[-3:] else b""


def is_guest_file(path: Path) -> bool:
    return bool(GUEST_FILE.fullmatch(path.name)) and absolute(path).parent.name in GUEST_FOLDERS


def is_cluster_folder(path: Path) -> bool:
    marks = ["ha/resources.cfg", *_OWN_FILES]
    if os.path.exists(path / "corosync.conf"):
        marks += ["nodes", "ha", *HA_FILES]
    return path.name != "priv" and any(os.path.exists(path / mark) for mark in marks)


def owner_of(path: Path) -> Path | None:
    """The cluster's folder, for anything that Proxmox VE keeps in it, such as a part of `*`."""
    for part in (path, *path.parents[:3]):
        is_own = part.name in SUBFOLDERS or (part == path and part.suffix in KEY_OR_SETTINGS)
        if is_own and is_cluster_folder(part.parent):
            return part.parent
    return None


def root_of(path: Path) -> Path:
    """The folder that is /etc/pve for this file or folder."""
    if is_cluster_folder(path):
        return path
    if owner := owner_of(path):
        return owner
    folder = absolute(path).parent
    if is_guest_file(path) and folder.parent.parent.name == "nodes":
        root = folder.parents[2]
    else:
        root = folder.parent if folder.name == "ha" and path.name in HA_FILES else folder
    return next((p for p in path.parents if Path(os.path.realpath(p)) == root), root)


def _supplement_of(path: Path) -> Path | None:
    supplement = path.with_name(f"{path.stem}.with.toml")
    return supplement if supplement.is_file() else None


def _cluster_name(group: Sequence[Path]) -> bytes:
    """Empty if none of the files says it."""
    for path in (*group, *(p / "corosync.conf" for p in group if is_cluster_folder(p))):
        text = pasted_text(path) or head_of_conf(path)
        if path.suffix == ".txt":
            text = text or head_of(path)
        if name := re.search(rb"(?m)^[ \t]*+(?:cluster_name:[ \t]*+|Name: {4,}+)(\S++)", text):
            return name[1]
    return b""


class ProxmoxFiles(Recogniser):
    def recognises(self, path: Path, head: bytes) -> bool:
        if path.name in FILES or is_guest_file(path) or is_cluster_folder(path):
            return True
        is_owned = not is_conf(path, head) and owner_of(path) is not None
        return is_owned or bool(pasted_text(path)) or holds_pastes(path)

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        """Files belong to the corosync.conf of their folder, or else to the only one that is
        named. Pasted texts belong to the cluster that they name, or else to the only one."""
        pasted = [path for path in paths if pasted_text(path)]
        others = [path for path in paths if path not in pasted]
        groups = self._by_folder(others)
        if not pasted:
            return [group for group in groups if group[1:]]
        loose = [path for path in others if not any(path in group for group in groups)]
        heads = {path: with_rest(path, head_of(path)) for path in loose}
        groups += ([p] for p, head in heads.items() if is_conf(p, head) or is_status(head))
        by_name: dict[bytes, list[Path]] = {}
        for group in (*groups, *([path] for path in pasted)):
            by_name.setdefault(_cluster_name(group), []).extend(group)
        if len(by_name) == 2 and b"" in by_name:
            by_name = {b"": [path for group in by_name.values() for path in group]}
        joined = [sorted(g, key=paths.index) for g in by_name.values() if set(g) & set(pasted)]
        rest = [g for g in self._by_folder(others) if not any(g[0] in one for one in joined)]
        return [group for group in (*joined, *rest) if group[1:]]

    def _by_folder(self, paths: Sequence[Path]) -> list[list[Path]]:
        paths = [path for path in paths if not holds_pastes(path)]
        own = [path for path in paths if self.recognises(path, head_of_conf(path))]
        if not own:
            return []

        def conf_of(path: Path) -> Path:
            return absolute(root_of(path) / "corosync.conf")

        others = sorted({*paths} - {*own}, key=paths.index)
        groups = {absolute(path): [path] for path in others if is_conf(path, head_of(path))}
        named = [*groups, *(conf_of(path) for path in own if is_cluster_folder(path))]
        for path in own:
            conf = conf_of(path)
            is_loose = conf not in named and len(named) == 1 and not os.path.exists(conf)
            groups.setdefault(named[0] if is_loose else conf, []).append(path)
        statuses = {absolute(path): path for path in others if is_status(head_of(path))}
        for conf, *fitting in groups_in([*groups, *statuses]):
            groups[conf] += (statuses[status] for status in fitting)
        return [group for group in groups.values() if set(group) & set(own)]

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        if not is_cluster_folder(folder):
            return [ConfigFile(path, _supplement_of(path)) for path in files if pasted_text(path)]
        from quorate.families.proxmox.readers.folder import files_of  # noqa: PLC0415

        supplements = folder / "corosync.with.toml", Path(f"{folder}.with.toml")
        supplement = next(filter(os.path.isfile, supplements), None)
        subfolders = tuple(folder / name for name in SUBFOLDERS)
        return [ConfigFile(folder, supplement, inside=files_of(folder), subfolders=subfolders)]
