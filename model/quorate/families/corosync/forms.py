"""Tells corosync.conf and the statuses from other files. Every command loads this module."""

import os
import re
from collections.abc import Iterator, Sequence
from pathlib import Path

from quorate.checker.family import HEAD
from quorate.families.kit.health.recognition import may_be_output, shows_health
from quorate.files.folder import peek
from quorate.files.source import MOST_BYTES

_SECTION = r"(?m)^[ \t]*+(?:totem|nodelist|quorum)[ \t:]*+\{"
_STATUS = r"(?m)^[ \t]*+(?:Votequorum information|Quorum provider:[ \t]++corosync_|Nodeid +Votes )"
_TERMINAL = r"(?m)^[ \t]*+(?:\[?[\w.-]++@[\w.-]++[: ].{0,200}?[#$] |[#$] [a-z]|==== )"
_MACHINE = r"(?i)(?:sosreport|scc|nts)[-_].+|(?:host|node|server|srv|member|vm|pve|n)[-_]?\d+"


def telling_text(path: Path) -> str:
    """The beginning of a file, or all of a pasted terminal, whose telling command may come late."""
    file = peek(path)
    is_pasted = may_be_output(path) and re.search(_TERMINAL, file.head[:HEAD])
    return (file.skimmed[:MOST_BYTES] if is_pasted else file.head[:HEAD]).replace("\r", "\n")


def is_conf(path: Path, text: str) -> bool:
    """A file with the name or the sections of corosync.conf."""
    is_other = path.suffix.lower() in {".toml", ".json", ".xml", ".csv", ".md", ".py", ".sh"}
    has_section = not is_other and re.search(_SECTION, text)
    return path.name == "corosync.conf" or bool(has_section)


def is_status(text: str) -> bool:
    """The output of corosync-quorumtool or pvecm status."""
    return bool(re.search(_STATUS, text))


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
    start = r'(?im)(?:\b(?:name|ring\d_addr): *|uname="|^node (?:\d+: )?)'
    pattern = start + re.escape(short) + r"(?![\w-])"
    return bool(short and re.search(pattern, telling_text(configuration)))


def is_node_folder(name: str, configuration: Path) -> bool:
    """Whether a folder's name stands for a machine, and not for an environment or a revision."""
    label = re.sub(r"^(?:corosync|etc|conf|config)[-_]|[-_](?:corosync|etc|conf|config)$", "", name)
    return bool(re.fullmatch(_MACHINE, label)) or is_node_in(label, configuration)


def _folder_of_copy(path: Path) -> Path | None:
    """The cluster's folder, if a subfolder, file name or prompt shows whose corosync.conf it is."""
    if path.name == "corosync.conf":
        home = next((p for p in path.parents if p.name not in {"etc", "corosync"}), path.parent)
        return home.parent if is_node_folder(home.name, path) else None
    if not is_conf(path, text := telling_text(path)):
        return None
    label = re.sub(r"[-_.]?corosync[-_.]?(?:conf[-_.]?)?", "", path.name)
    hosts = re.findall(r"(?m)^\[?\w++@([\w-]++).{0,200}corosync\.conf", text)
    is_copy = any(is_node_in(name, path) for name in (label, *hosts[:1]))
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
    text = telling_text(path)
    return is_conf(path, text) or is_status(text)


def shows_state(path: Path) -> bool:
    """The file has a quorum status, or the output of another health command."""
    text = telling_text(path)
    return is_status(text) or shows_health(path, text)


def groups_in(paths: Sequence[Path], *, joins_copies: bool = False) -> Iterator[list[Path]]:
    """Each corosync.conf, with every status that can only be of its cluster: it is the only one
    whose name fits, or the only such one in the same folder."""
    texts = {path: telling_text(path) for path in paths}
    groups = {path: [path] for path, text in texts.items() if is_conf(path, text)}
    statuses = [path for path in paths if path not in groups and shows_state(path)]

    def name(path: Path, key: str) -> str:
        match = re.search(rf"^[ \t]*+{key}[ \t]*+:(.*)", texts[path], re.MULTILINE)
        return match[1].strip() if match else ""

    names = {conf: name(conf, "cluster_name") for conf in groups}
    nodes = {c: {*re.findall(r"\b(?:name|ring0_addr): *(\S+)", texts[c])} for c in groups}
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
