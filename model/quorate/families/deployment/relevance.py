"""Tells which unread files, commands and services belong to a database cluster or its status."""

import os
import re
from collections.abc import Collection, Iterable, Sequence
from pathlib import Path

from quorate.checker.candidates import TOOLS, is_document, is_inert
from quorate.families.deployment.recognition import text_of
from quorate.families.kit.empty_files import is_failed_output
from quorate.families.kit.unread_text import Terms, is_own_text
from quorate.files.folder import peek

_SKIMMED, _MENTIONS = 16 * 1024, 3

CHANGES_SETTINGS = re.compile(
    r"(?im)\b(?:config set|acl setuser|sentinel (?:set|monitor|remove)|replicaof|slaveof|"
    r"edit-config|alter (?:system|role|user|database)|member[ /](?:add|remove)|envsubst|sed -i|"
    r"synchronous_commit|force-new-cluster|(?:patroni|etcd)_\w++[= ]|etcd[\s\\]++-|"
    r"patronictl.{0,200} pause|"
    r"(?:redis|valkey)-(?:server|sentinel)\b.{0,200}(?:--(?!supervised|daemonize|sentinel)|\\$))"
    r"|>.{0,200}\.(?:conf|ya?ml)\b|^EnvironmentFile=|\bup\b.{0,200} --scale\b"
)
"""Matches a script or command that may configure a database."""

TRIVIAL_COMMAND = re.compile(
    r"(?:(?:(?:ls|ll|cd|pwd|date|hostname|whoami|id|uname|uptime|exit|logout|clear|quorate)"
    r"(?: (?:>&|[^;&|])*+)?|su(?: -l?)?(?: \w++)? ?|ssh \S++|\S++ (?:--)?version)"
    r"(?:\| ?(?:grep|head|tail|wc|sort|tee|less)\b[^;&|]*+)*+(?:; ?|&& ?|$))*+$"
)
"""Matches a command line whose output says nothing about the cluster's settings or health."""

HEALTH_COMMAND = re.compile(
    r"(?i)(?!.*(?<!2)>).*?(?:etcdctl\b.* (?:endpoint (?:health|status)|member list)"
    r"|patronictl\b.* (?:list|topology)|kubectl\b.* get (?:nodes|pods)"
    r"|-cli\b.* (?:info|role|ping|sentinel ckquorum))"
)
"""Matches a command that always prints something about a healthy cluster, unless redirected."""

_OVERLAY = re.compile(r"(?i)kustomization(?:\.ya?ml)?|.*(?:override|patch).*\.(?:ya?ml|json)")
_HOSTS_LINE = re.compile(r"(?!127\.)(\d++(?:\.\d++){3})\s++([\w-]++)[\w.-]*+(?:\s++\2)?")
_STATUS_NAME = re.compile(
    r"(?!.*alarm)(?:[\w.-]*[-_])?(?:health|status|info|list|ckquorum)(?:[-_][\w-]*)?"
    r"(?:\.(?:txt|log|out|json|[ct]sv))?"
)
"""Unlike the other health commands, etcdctl alarm list prints nothing if all is well."""
_ABOUT_PROCESSES = re.compile(
    r"(?i)\b(?:docker|podman|crictl|kubectl|oc|systemctl|service|journalctl|ps|ping|curl|psql)\b"
    r"|etcd|patroni|postgres|redis|valkey|sentinel|consul|zookeeper"
)
_CHANGES_MEMBERS = (
    r"\b(?:compose|service|kubectl)(?=\b.{0,200}[ -]scale\b)|\bkubectl(?=.{0,200} patch\b)",
    r"\b(?:ufw|iptables|firewall-cmd)(?=.{0,200}(?:deny|drop|reject|remove-port))",
)
_FAILURES = r"connection refused|no route to host|CrashLoopBackOff|\bunhealthy\b"
_KEYWORDS = r"scale|patch|ufw|iptables|firewall-cmd|refused|route|crashloop|unhealthy|\$"
"""Each of those commands and failures has one of these words, unless a variable supplies it."""


def is_named_as_status(path: Path) -> bool:
    """Whether the file's name says that it has the output of a health command."""
    is_named = _STATUS_NAME.fullmatch(path.name.lower()) and not is_document(path)
    is_of_tool = TOOLS.search(f"{path.parent.name}/{path.name}".lower())
    return bool(is_named and not is_of_tool and not text_of(path).startswith("#!"))


def may_be_status(command: str) -> bool:
    """Whether the output of a command that no reader knows may show the state of a member."""
    return bool(HEALTH_COMMAND.match(command) or _ABOUT_PROCESSES.search(command))


def terms_of_deployment(used: Collection[str]) -> Terms:
    """Return the terms that change any database which consists of the files named `used`."""
    names = "|".join(map(re.escape, sorted(used))) or "(?!)"
    keywords = f"{_KEYWORDS}|{names.lower()}"
    return Terms(keywords, written=names, commands=_CHANGES_MEMBERS, statuses=_FAILURES)


def matters_as_a_whole(path: Path, terms: Sequence[Terms]) -> bool:
    """Whether a file that no reader has recognised is a status or a part of the configuration."""
    if not os.path.isfile(path) or not os.access(path, os.R_OK):
        return True
    if is_inert(path) or is_own_text(path, text_of(path)) or is_failed_output(path):
        return False
    # Units, playbooks and alert rules are named after a product too.
    is_configuration = any(re.match(own.files, path.name) for own in terms)
    is_configuration &= path.suffix not in {".service", ".yml", ".yaml"}
    is_part = is_configuration or is_overlay(path) or is_named_as_status(path)
    return is_part or _shows_shared_machine(text_of(path))


def is_overlay(path: Path) -> bool:
    return bool(_OVERLAY.fullmatch(path.name))


def family_mentioned(paths: Iterable[Path]) -> str:
    """Return the database family that the files keep mentioning, or an empty string."""
    text = " ".join(peek(path).head[:_SKIMMED] for path in paths).lower()
    if re.search("pacemaker|corosync|proxmox", text):
        return ""
    # Patroni comes first, because its files also mention etcd.
    families = ("patroni", *(["sentinel"] if re.search("redis|valkey", text) else []), "etcd")
    return next((family for family in families if text.count(family) >= _MENTIONS), "")


def _shows_shared_machine(text: str) -> bool:
    """Whether a hosts or interfaces file gives a machine several names or addresses."""
    lines = [own for line in text.splitlines() if (own := line.partition("#")[0].strip())]
    keys = [line.split()[0] for line in lines]
    if "iface" in keys:
        return keys.count("address") > 1
    lines = [line for line in lines if not re.fullmatch(r"\S+(\s+(localhost|ip6-)\S*)+", line)]
    if not all(re.fullmatch(r"[\d.]++(?:\s++[a-zA-Z][\w.-]*+)++", line) for line in lines):
        return False
    rows = [*filter(None, map(_HOSTS_LINE.fullmatch, lines))]
    return not len(lines) == len({row[1] for row in rows}) == len({row[2] for row in rows})
