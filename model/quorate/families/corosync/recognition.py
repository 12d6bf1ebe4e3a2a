"""Finds the files of corosync. Every command loads this module, so it imports no reader."""

from collections.abc import Iterable, Sequence
from pathlib import Path

from quorate.checker.family import ConfigFile
from quorate.families.corosync.forms import (
    copies_on_nodes,
    groups_in,
    is_conf,
    is_node_folder,
    shows_state,
    shows_votes,
    texts_in,
)
from quorate.families.kit.recognition import BuiltInFiles
lazy from quorate.families.corosync.saved_statuses import saved_statuses


class CorosyncFiles(BuiltInFiles):
    shows_votes = reads_one_configuration = True

    def recognises(self, path: Path, head: bytes) -> bool:
        if shows_votes(path) or (path / "corosync.conf").is_file():
            return True
        texts = texts_in(path)
        return any(map(shows_votes, texts)) and all(shows_votes(p) or shows_state(p) for p in texts)

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        return [group for group in groups_in(paths, joins_copies=True) if len(group) > 1]

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        own = [path for path in files if shows_votes(path)]
        groups = [*self.together([p for p in files if p in own or shows_state(p)] if own else [])]
        alone = [[path] for path in own if not any(path in group for group in groups)]
        return [ConfigFile(first, others=(*others,)) for first, *others in (*groups, *alone)]

    def copies_in(self, folder: Path) -> Sequence[Path]:
        return copies_on_nodes(folder)

    def is_copy_on_node(self, folder_name: str, path: Path, nodes: set[str]) -> bool:
        name = folder_name.lower().partition(".")[0]
        return any(node.partition(".")[0] == name for node in nodes) or is_node_folder(name, path)

    def statuses_below(self, folder: Path) -> Sequence[Path]:
        return saved_statuses(folder)

    def has_configuration(self, text: str) -> bool:
        return is_conf(Path(), text)

    def is_status(self, text: str) -> bool:
        """corosync is asked last, and also judges the health commands of all Linux clusters."""
        return True
