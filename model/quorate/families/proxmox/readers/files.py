"""Recognises and reads the files of a cluster. Every command loads this module, so it imports the
readers late."""

# ruff: noqa: PLC0415

import os
from collections.abc import Iterable, Sequence
from importlib import resources
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.checker.family import ConfigFile, Family, Loaded, head_of
from quorate.checker.files import shown
from quorate.families.common.votequorum import is_conf, is_status
from quorate.families.proxmox.readers import (
    FILES,
    SUBFOLDERS,
    absolute,
    head_of_conf,
    is_cluster_folder,
    is_guest_file,
    owner_of,
    root_of,
)

if TYPE_CHECKING:
    from quorate.families.proxmox.config import Config


class ProxmoxFiles(Family["Config"]):
    name = "proxmox"

    def recognises(self, path: Path, head: bytes) -> bool:
        if path.name in FILES or is_guest_file(path) or is_cluster_folder(path):
            return True
        return not is_conf(path, head) and owner_of(path) is not None

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        """Files belong to the corosync.conf of their folder, or else to the only one that is
        named."""
        own = [path for path in paths if self.recognises(path, head_of_conf(path))]
        if not own:
            return ()
        from quorate.families.common.votequorum.reading import groups_in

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
        return [group for group in groups.values() if group[1:] and set(group) & set(own)]

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        if not is_cluster_folder(folder):
            return ()
        from quorate.families.proxmox.readers.folder import files_of

        supplements = folder / "corosync.with.toml", Path(f"{folder}.with.toml")
        supplement = next(filter(os.path.isfile, supplements), None)
        subfolders = tuple(folder / name for name in SUBFOLDERS)
        return [ConfigFile(folder, supplement, inside=files_of(folder), subfolders=subfolders)]

    def read(self, path: Path, supplement: Path | None) -> Loaded["Config"]:
        return self.read_together([path], supplement)

    def read_together(self, paths: Sequence[Path], supplement: Path | None) -> Loaded["Config"]:
        from quorate.families.proxmox.readers.folder import read_config

        config, notes = read_config(paths, supplement)
        first, *others = map(shown, paths)
        beside = shown(supplement) if supplement else None
        return Loaded(self, config, first, tuple(notes), beside, tuple(others))

    def export_script(self) -> str:
        return (resources.files(__package__) / "export.sh").read_text(encoding="utf-8")
