"""Which files are those of a Proxmox VE cluster. Every command loads this module, so it imports
readers only once such files have been found."""

import os
import re
from collections.abc import Iterable, Sequence
from pathlib import Path

from quorate.checker.family import ConfigFile
from quorate.families.corosync.forms import (
    groups_in,
    is_conf,
    is_status,
    shows_votes,
    telling_text,
)
from quorate.families.kit.recognition import BuiltInFiles
from quorate.families.proxmox.readers.layout import (
    FILES,
    SUBFOLDERS,
    absolute,
    head_of_conf,
    holds_pastes,
    is_cluster_folder,
    is_guest_file,
    owner_of,
    pasted_text,
    root_of,
    shows_state,
)
lazy from quorate.families.corosync.saved_statuses import saved_statuses
lazy from quorate.families.proxmox.readers.folder import files_of


def _cluster_name(group: Sequence[Path]) -> str:
    """The cluster name in these files, or an empty string if none of them has it."""
    for path in (*group, *(p / "corosync.conf" for p in group if is_cluster_folder(p))):
        text = pasted_text(path) or head_of_conf(path)
        if path.suffix == ".txt":
            text = text or telling_text(path)
        if name := re.search(r"(?m)^[ \t]*+(?:cluster_name:[ \t]*+|Name: {4,}+)(\S++)", text):
            return name[1]
    return ""


class ProxmoxFiles(BuiltInFiles):
    shows_votes = True

    def recognises(self, path: Path, head: bytes) -> bool:
        if path.name in FILES or is_guest_file(path) or is_cluster_folder(path):
            return True
        is_owned = owner_of(path) is not None and not is_conf(path, head_of_conf(path))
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
        groups += ([path] for path in loose if shows_votes(path) or shows_state(path))
        by_name: dict[str, list[Path]] = {}
        for group in (*groups, *([path] for path in pasted)):
            by_name.setdefault(_cluster_name(group), []).extend(group)
        if len(by_name) == 2 and "" in by_name:
            by_name = {"": [path for group in by_name.values() for path in group]}
        joined = [sorted(g, key=paths.index) for g in by_name.values() if set(g) & set(pasted)]
        rest = [g for g in self._by_folder(others) if not any(g[0] in one for one in joined)]
        return [group for group in (*joined, *rest) if group[1:]]

    def _by_folder(self, paths: Sequence[Path]) -> list[list[Path]]:
        paths = [path for path in paths if not holds_pastes(path)]
        own = [path for path in paths if self.recognises(path, b"")]
        if not own:
            return []

        def conf_of(path: Path) -> Path:
            return absolute(root_of(path) / "corosync.conf")

        others = sorted({*paths} - {*own}, key=paths.index)
        groups = {absolute(path): [path] for path in others if is_conf(path, telling_text(path))}
        named = [*groups, *(conf_of(path) for path in own if is_cluster_folder(path))]
        for path in own:
            conf = conf_of(path)
            is_loose = conf not in named and len(named) == 1 and not os.path.exists(conf)
            groups.setdefault(named[0] if is_loose else conf, []).append(path)
        statuses = {absolute(path): path for path in others if is_status(telling_text(path))}
        statuses |= {absolute(path): path for path in others if shows_state(path)}
        for conf, *fitting in groups_in([*groups, *statuses]):
            groups[conf] += (statuses[status] for status in fitting)
        return [group for group in groups.values() if set(group) & set(own)]

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        if not is_cluster_folder(folder):
            pasted = [path for path in files if pasted_text(path)]
            states = [path for path in files if len(pasted) == 1 and shows_state(path)]
            return [ConfigFile(p, others=tuple(s for s in states if s != p)) for p in pasted]
        subfolders = tuple(folder / name for name in SUBFOLDERS)
        return [ConfigFile(folder, inside=files_of(folder), subfolders=subfolders)]

    def statuses_below(self, folder: Path) -> Sequence[Path]:
        return saved_statuses(folder)

    def has_configuration(self, text: str) -> bool:
        return bool(re.search(r"(?m)^\s*+(?:(?:vm|ct): ?\d++\s*?$|==== )", text))

    def is_status(self, text: str) -> bool:
        return bool(re.search(r"(?m)^(?:quorum (?:OK|No quorum)|lrm \S++ \()", text))
