"""Tells the files of corosync from others. Every command loads this module, so it imports no
other of its family."""

import os
import re
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from pathlib import Path

from quorate.checker.family import ConfigFile, Recogniser, head_of
from quorate.checker.files import beginning
from quorate.families.kit.health.recognition import may_be_output, shows_health

_SECTION = rb"(?m)^[ \t]*+(?:totem|nodelist|quorum)[ \t:]*+\{"
_STATUS = rb"(?m)^[ \t]*+(?:Votequorum information|Quorum provider:[ \t]++corosync_|Nodeid +Votes )"
_TERMINAL = rb"(?m)^[ \t]*+(?:\[?[\w.-]++@[\w.-]++[: ].{0,200}?[#$] |[#$] [a-z]|==== )"
_MACHINE = r"(?i)(?:sosreport|scc|nts)[-_].+|(?:host|node|server|srv|member|vm|pve|n)[-_]?\d+"
_MOST_PASTED = 4 * 1024 * 1024


def with_rest(path: Path, head: bytes) -> bytes:
    """All of a pasted terminal, in which the telling command may come late. Of another file, only
    its `head`. A CR counts as the end of a line."""
    head = head.replace(b"\r", b"\n")
    if may_be_output(path) and re.search(_TERMINAL, head):
        with suppress(OSError), path.open("rb") as file:
            return file.read(_MOST_PASTED).replace(b"\r", b"\n")
    return head


def is_conf(path: Path, head: bytes) -> bool:
    """A file with the name or the sections of corosync.conf."""
    is_other = path.suffix.lower() in {".toml", ".json", ".xml", ".csv", ".md", ".py", ".sh"}
    has_section = not is_other and re.search(_SECTION, head.replace(b"\r", b"\n"))
    return path.name == "corosync.conf" or bool(has_section)


def is_status(head: bytes) -> bool:
    """The output of corosync-quorumtool or pvecm status. PowerShell saves it as UTF-16."""
    return bool(re.search(_STATUS, head.replace(b"\0", b"").replace(b"\r", b"\n")))


def texts_in(folder: Path) -> list[Path]:
    """The files of a folder without those that are hidden or are supplements."""
    try:
        entries = sorted(folder.iterdir())
    except OSError:
        return []
    return [p for p in entries if p.name[0] != "." and p.suffix != ".toml" and os.path.isfile(p)]


def is_node_in(name: str, configuration: Path) -> bool:
    """Whether corosync.conf or a CIB has a node with this name, in any domain."""
    short = name if name[:1].isdigit() else name.partition(".")[0]
    start = rb'(?im)(?:\b(?:name|ring\d_addr): *|uname="|^node (?:\d+: )?)'
    pattern = start + re.escape(os.fsencode(short)) + rb"(?![\w-])"
    return bool(short and re.search(pattern, head_of(configuration)))


def is_node_folder(name: str, configuration: Path) -> bool:
    """Whether a folder's name stands for a machine, and not for an environment or a revision."""
    label = re.sub(r"^(?:corosync|etc|conf|config)[-_]|[-_](?:corosync|etc|conf|config)$", "", name)
    return bool(re.fullmatch(_MACHINE, label)) or is_node_in(label, configuration)


def _folder_of_copy(path: Path) -> Path | None:
    """The cluster's folder, if a subfolder, file name or prompt shows whose corosync.conf it is."""
    if path.name == "corosync.conf":
        home = next((p for p in path.parents if p.name not in {"etc", "corosync"}), path.parent)
        return home.parent if is_node_folder(home.name, path) else None
    if not is_conf(path, head := head_of(path)):
        return None
    label = re.sub(r"[-_.]?corosync[-_.]?(?:conf[-_.]?)?", "", path.name)
    hosts = re.findall(rb"(?m)^\[?\w++@([\w-]++).{0,200}corosync\.conf", head)
    is_copy = any(is_node_in(name, path) for name in (label, *map(bytes.decode, hosts[:1])))
    return path.parent if is_copy else None


def copies_on_nodes(folder: Path) -> list[Path]:
    """The copies of corosync.conf in a cluster's folder that come from particular nodes."""
    below = (f"*/{place}corosync.conf" for place in ("", "corosync/", "etc/corosync/"))
    paths = {path for pattern in ("*.conf*", "*.txt", *below) for path in folder.glob(pattern)}
    return sorted(
        path for path in paths if os.path.isfile(path) and _folder_of_copy(path) == folder
    )


def shows_votes(path: Path) -> bool:
    """The file has corosync.conf or a status."""
    head = with_rest(path, head_of(path))
    return is_conf(path, head) or is_status(head)


def shows_state(path: Path) -> bool:
    """The file has a quorum status, or the output of another health command."""
    head = with_rest(path, head_of(path))
    return is_status(head) or shows_health(path, head)


def groups_in(paths: Sequence[Path], *, joins_copies: bool = False) -> Iterator[list[Path]]:
    """Each corosync.conf, with every status that can only be of its cluster: it is the only one
    whose name fits, or the only such one in the same folder."""
    heads = {path: with_rest(path, head_of(path)) for path in paths}
    groups = {path: [path] for path, head in heads.items() if is_conf(path, head)}
    statuses = [path for path in paths if path not in groups and shows_state(path)]

    def name(path: Path, key: str) -> str:
        text = beginning(heads[path], len(heads[path]))
        match = re.search(rf"^[ \t]*+{key}[ \t]*+:(.*)", text, re.MULTILINE)
        return match[1].strip() if match else ""

    names = {conf: name(conf, "cluster_name") for conf in groups}
    nodes = {c: {*re.findall(rb"\b(?:name|ring0_addr): *(\S+)", heads[c])} for c in groups}
    firsts = {(c.parent, names[c]): c for c in groups if c.name == "corosync.conf"}
    for conf in names if joins_copies else ():
        folder = _folder_of_copy(conf)
        first = firsts.setdefault((folder, names[conf]), conf) if folder else conf
        are_strangers = nodes[first] and nodes[conf] and not nodes[first] & nodes[conf]
        if first != conf and first in groups and not are_strangers:
            groups[first] += groups.pop(conf)
    for status in statuses:
        own = name(status, "Name")
        fitting = [conf for conf in groups if not own or names[conf] in {"", own}]
        near = [conf for conf in fitting if conf.parent == status.parent] or fitting
        if len(near) == 1:
            groups[near[0]].append(status)
    yield from groups.values()


class CorosyncFiles(Recogniser):
    def recognises(self, path: Path, head: bytes) -> bool:
        head = with_rest(path, head)
        if is_conf(path, head) or is_status(head) or (path / "corosync.conf").is_file():
            return True
        texts = texts_in(path)
        return any(map(shows_votes, texts)) and all(shows_votes(p) or shows_state(p) for p in texts)

    def together(self, paths: Sequence[Path]) -> Iterable[Sequence[Path]]:
        return [group for group in groups_in(paths, joins_copies=True) if len(group) > 1]

    def find(self, folder: Path, files: Sequence[Path]) -> Iterable[ConfigFile]:
        own = [path for path in files if self.recognises(path, head_of(path))]
        groups = [*self.together([p for p in files if p in own or shows_state(p)] if own else [])]
        alone = [[path] for path in own if not any(path in group for group in groups)]
        return [ConfigFile(first, others=(*others,)) for first, *others in (*groups, *alone)]
