"""Finds and reads the files of one corosync cluster."""

import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from quorate.checker.family import head_of
from quorate.checker.files import beginning, read_text, shown
from quorate.checker.notes import Note
from quorate.errors import InputError
from quorate.families.common.votequorum import is_conf, is_status
from quorate.families.common.votequorum.cluster import Cluster
from quorate.families.common.votequorum.conf_file import read_conf
from quorate.families.common.votequorum.status import cluster_of, differences, read_status
from quorate.families.common.votequorum.supplement import KEYS, Table, supplemented


def files_in(folder: Path) -> list[Path]:
    """corosync.conf, and the saved status of nodes."""
    try:
        files = sorted(folder.iterdir())
    except OSError as error:
        raise InputError(
            "this folder may not be read; check its permissions", shown(folder)
        ) from error
    return [folder / "corosync.conf", *(file for file in files if is_status(head_of(file)))]


def groups_in(paths: Sequence[Path]) -> Iterator[list[Path]]:
    """Each corosync.conf, with every status that can only be of its cluster: it is the only one
    whose name fits, or the only such one in the same folder."""
    heads = {path: head_of(path) for path in paths}
    statuses = [path for path, head in heads.items() if is_status(head)]
    groups = {p: [p] for p, head in heads.items() if p not in statuses and is_conf(p, head)}

    def name(path: Path, key: str) -> str:
        text = beginning(heads[path], len(heads[path]))
        match = re.search(rf"^[ \t]*+{key}[ \t]*+:(.*)", text, re.MULTILINE)
        return match[1].strip() if match else ""

    names = {conf: name(conf, "cluster_name") for conf in groups}
    for status in statuses:
        own = name(status, "Name")
        fitting = [conf for conf in groups if not own or names[conf] in {"", own}]
        near = [conf for conf in fitting if conf.parent == status.parent] or fitting
        if len(near) == 1:
            groups[near[0]].append(status)
    yield from groups.values()


def read_cluster(
    paths: Sequence[Path], supplement: Table | None = None, other_keys: Sequence[str] = ()
) -> tuple[Cluster, list[Note]]:
    """The first path is corosync.conf or a status; the others are statuses to compare with it.
    `other_keys` are those of the supplement that the caller reads. Raises `InputError`."""
    first, *others = paths
    text, source = read_text(first), shown(first)
    is_plain_name = first.name == "corosync.conf"
    name = (first.resolve().parent.name if is_plain_name else first.stem) or "cluster"
    if is_status(text[:20_000].encode("utf-8", "replace")):
        cluster, notes = cluster_of(read_status(text, source), name)
    else:
        cluster, notes = read_conf(text, source, name)
    for path in others:
        notes += differences(read_status(read_text(path), shown(path)), cluster)
    if supplement is not None:
        cluster, more = supplemented(cluster, supplement.only(*KEYS, *other_keys))
        notes += more
    return cluster, notes
