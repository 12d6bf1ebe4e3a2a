"""Where the files of a cluster are. The recogniser loads this module, so it imports no reader."""

import os
import re
from pathlib import Path

from quorate.checker.candidates import is_private
from quorate.families.corosync.forms import telling_text, texts_in
from quorate.families.kit.health.recognition import may_be_output, shows_health

HA_FILES = ("resources.cfg", "groups.cfg", "rules.cfg", "manager_status")
_OWN_FILES = ("storage.cfg", "replication.cfg", "datacenter.cfg")
_CEPH_FILES = ("ceph-pools.txt", "ceph-osds.txt", "ceph-rules.txt", "ceph-monitors.txt")
SDN_FILES = ("zones.cfg", "vnets.cfg", ".running-config")
FILES = (*HA_FILES, *SDN_FILES, *_OWN_FILES, ".members", "ceph.conf", *_CEPH_FILES)
GUEST_FOLDERS = {"qemu-server": "vm", "lxc": "ct"}
GUEST_FILE = re.compile(r"[1-9][0-9]{0,8}\.conf")
KEY_OR_SETTINGS = {".cfg", ".conf", ".key", ".pem", ".pub", ".old", ".cron"}
SUBFOLDERS = (
    *("nodes", "ha", "priv", "local", "openvz", *GUEST_FOLDERS),
    *("ceph", "firewall", "mapping", "sdn", "virtual-guest"),
)
_PASTED = (
    r"(?m)[#$>] ++(?:sudo )?(?:ha-manager |(?:qm|pct) config |pves[mr] |pveceph "
    r"|cat /etc/pve/(?!corosync))|^[ \t]*+(?:lrm \S++ \(|==== general system info)"
    r"|^[ \t]*+(?:quorum (?:OK\s*$|No quorum on )|service (?:vm|ct):[0-9]++ \()"
)
_STATE = (
    r"(?m)[#$] ++(?:sudo )?pvecm status\b|^(?:Name +Type +Status|JobID +Enabled|proxmox-ve:) "
    r"|^pve-manager/|\A.{0,200}[#$] date\b.*+\n.*+\s*+\Z"
    r"|[#$] ++(?:sudo )?ceph (?:osd|mon) (?:tree|df tree|dump|pool ls|crush rule dump)"
)


def pasted_text(path: Path) -> str:
    """The text of a terminal or report with more of Proxmox VE than its quorum; else empty."""
    text = telling_text(path) if _may_be_text(path) else ""
    return text if re.search(_PASTED, text) else ""


def shows_state(path: Path) -> bool:
    """Whether a text has a status that belongs to a cluster only because it is in its folder."""
    if not _may_be_text(path):
        return False
    text = telling_text(path)
    return bool(re.search(_STATE, text)) or shows_health(path, text)


def _may_be_text(path: Path) -> bool:
    return may_be_output(path) and path.name not in FILES and not is_private(path)


def holds_pastes(path: Path) -> bool:
    """A folder with pasted texts that is no copy of /etc/pve or of a part of it."""
    texts = texts_in(path)
    is_other = bool(texts) and not is_cluster_folder(path) and owner_of(path) is None
    return is_other and path.name != "priv" and any(map(pasted_text, texts))


def absolute(path: Path) -> Path:
    """Follows the links qemu-server, lxc and local of /etc/pve to the folder of their node."""
    return Path(os.path.realpath(path.parent), path.name)


def head_of_conf(path: Path) -> str:
    """The start of a file that may be a renamed corosync.conf. Other files are not read, so that no
    key is opened."""
    return telling_text(path) if path.suffix == ".conf" and "priv" not in path.parts[-3:] else ""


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
