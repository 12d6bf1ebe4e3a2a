"""Decides which unread files, commands and services plainly cannot affect a database cluster."""

import os
import re
from collections.abc import Collection, Iterable
from pathlib import Path

from quorate.checker.candidates import TOOLS, is_named_after_other_program
from quorate.checker.files import beginning, first_bytes, once_per_text
from quorate.families.deployment.recognition import MOST_BYTES, text_of
from quorate.families.kit.empty_files import is_failed_output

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

_DOCUMENT = re.compile(
    r"(?:readme|licen[cs]e|copying|notice|changelog|authors|contributing|codeowners)(?:\.txt)?"
    r"|[\w-]*(?:guide|tutorial)"
    r"|licen[cs]e-.*|.*\.(?:md|rst|adoc|html|pdf|docx|pptx|xlsx|ico|mp4|webp|png|jpe?g|gif|svg|dot|drawio)"
)
_OTHER = re.compile(
    r".*(?:~|\.(?:bak|backup|old|orig|swp|dpkg-\w+|rpmnew|rpmsave|example|sample|dist))"  # backups
    r"|.*\.(?:crt|key|pem|csr|srl|rdb|aof|aof\.manifest|pid)"  # keys and data
    r"|.*\.(?:pyc|css|lock)|go\.(?:mod|sum)|pom\.xml"  # applications
    r"|.*\.(?:exe|dll|pdb|so|jar|class|gradle|scss|csproj|sln|proto)"
    r"|(?:gradlew|mvnw)(?:\.\w+)?|(?:application|gradle|log4j).*\.properties|logback.*\.xml"
    r"|(?:tsconfig|appsettings|composer).*\.json|ca-config\.json|.*-csr\.json"
    r"|userlist(?:\.txt)?"  # the logins of PgBouncer
    r"|requirements.*\.txt|package(?:-lock)?\.json|thumbs\.db|desktop\.ini"
    r"|.*\.(?:toml|smt2|vmt|sarif)|(?:junit|report).*\.xml"  # quorate's own
)
_SCRIPT = re.compile(r".*\.(?:sh|bash|ps1|bat|cmd|sql|service|mk)|(?:gnu)?makefile|.*dockerfile.*")
_UNRELATED_TEXT = re.compile(
    r"(?m)^(?:scrape_configs:|rule_files:|[ \t]*+- alert:|# Exports what quorate reads"
    r"|(?:PASS|FAIL|UNKNOWN|UNDECIDED)[: ].{0,200}(?:prove|refute|question)"
    r"|(?:PASS|FAIL|UNKNOWN): (?:.{0,2000}\d of )?\d++ (?:check|failure)|"
    r'Replay: quorate| ++"findings": )'
)
_PROXY_FILE = re.compile(r".*[.-](?:cfg|conf|ini)(?:\.\w+)?")
_PROXY_TEXT = re.compile(
    r"(?m)^(?:\[(?:pgbouncer|databases)\]|vrrp_(?:instance|script) |(?:front|back)end [\w-]"
    r"|listen [\w-]++\s++(?:bind|mode|option) )"
)
_CLIENT = re.compile(r"(?:redis|valkey)-cli|patronictl|etcdctl")
_CHANGES_DEPLOYMENT = re.compile(
    r"(?i)\b(?:config set|acl setuser|-cli\b.{0,200} (?:sentinel (?:set|monitor|remove)|"
    r"replicaof|slaveof)|edit-config|alter system|set synchronous_commit|member[ /](?:add|remove)|"
    r"force-new-cluster|patronictl.{0,200} pause|(?:compose|service|kubectl)\b.{0,200}[ -]scale|"
    r"kubectl.{0,200} patch|patch.{0,500}/config)\b"
)
_CODE = re.compile(r".*\.(?:py|ipynb|[cm]?[jt]sx?|vue|go|java|kts?|scala|cs|rb|rs|php|[ch]|cpp)")
_RECONFIGURING_CODE = re.compile(
    r"(?i)(?:[.>](?:config_?set|acl_?setuser|sentinel_?(?:set|monitor|remove)|"
    r"(?:replica|slave)_?of(?:_?no_?one)?)(?:async)?\("
    r"""|\b(?:config|sentinel|acl)(?:\(?["'`:]|["'`](?:, ?|\)\.arg\()["'`])"""
    r"(?:set|setuser|monitor|remove)\b"
    r"""|(?:["'`]|-cli .{0,200}?)(?:config set|acl setuser|sentinel (?:set|monitor|remove)|"""
    r"replicaof|slaveof)\b)(?!.{0,40}notify-)"
    r"|\b(?:alter system|set (?:local |session )?synchronous_commit|edit-config)\b"
    r"|\bpatch\b.{0,200}8008/config"
)
_RECONFIGURING_CLIENT = {
    "etcd": re.compile(r"(?i)\.(?:member_?(?:add|remove)|(?:add|remove)_?member)\w*\("),
    "redis": re.compile(r"""\.setConfig\(["'](?!notify-)"""),
    "patroni": re.compile(r"(?i)patch\b.{0,200}/config\b"),
}
"""Calls with common names, which count only in a file that mentions the product."""
_OVERLAY = re.compile(r"(?i)kustomization(?:\.ya?ml)?|.*(?:override|patch).*\.(?:ya?ml|json)")
_EXPERIMENT = re.compile(
    r"(?i)(?<![a-z])(?:test|chaos|simulat|bench|experiment)|[._]spec\.|(?-i:Tests?\.)"
)
_REMARK = re.compile(r"""(?m)^[ \t]*+(?:#.*|@?echo (?:-e )?"[^"`(\n]*+"[ \t\r]*+$)""")
_PRODUCTS = ("etcd", "patroni", "postgres", "redis", "valkey", "sentinel")
_HOSTS_LINE = re.compile(r"(?!127\.)(\d++(?:\.\d++){3})\s++([\w-]++)[\w.-]*+(?:\s++\2)?")
_OPENS_PORT = re.compile(
    r"(?:\$ )?(?:sudo )?(?:ufw (?:allow [\w ./:,-]++|reload|status)|firewall-cmd(?: ++--(?:"
    r"permanent|reload|list-[\w-]++|(?:zone|add-port|add-service)[= ][\w/{},-]++))++)"
)
_STATUS_NAME = re.compile(
    r"(?!.*alarm)(?:[\w.-]*[-_])?(?:health|status|info|list|ckquorum)(?:[-_][\w-]*)?"
    r"(?:\.(?:txt|log|out|json|[ct]sv))?"
)
"""Unlike the other health commands, etcdctl alarm list prints nothing if all is well."""
_TIMESTAMP = re.compile(r".{0,40}\d\d:\d\d:\d\d")


def is_document(path: Path) -> bool:
    """Whether the file is written for people, even if it quotes settings."""
    return bool(_DOCUMENT.fullmatch(path.name.lower()))


def is_inert(path: Path) -> bool:
    """Whether the file is a document, a key, data or a part of an application."""
    return is_document(path) or bool(_OTHER.fullmatch(path.name.lower()))


def configures_other_program(path: Path) -> bool:
    """Whether the file has the settings of a proxy, a monitoring tool or the like."""
    name = path.name.lower()
    if _CLIENT.search(text_of(path)) and CHANGES_SETTINGS.search(text_of(path)):
        return False
    if is_named_after_other_program(path):
        return True
    return bool(_PROXY_FILE.fullmatch(name) and _PROXY_TEXT.search(text_of(path)))


def is_named_as_status(path: Path) -> bool:
    """Whether the file's name says that it has the output of a health command."""
    is_named = _STATUS_NAME.fullmatch(path.name.lower()) and not is_document(path)
    is_of_tool = TOOLS.search(f"{path.parent.name}/{path.name}".lower())
    return bool(is_named and not is_of_tool and not text_of(path).startswith("#!"))


def is_unrelated(path: Path) -> bool:
    """Whether a file that no reader has recognised can be skipped without any doubt."""
    name = path.name.lower()
    if not os.path.isfile(path):
        return False
    if _CODE.fullmatch(name):
        return not may_change_deployment(path, ())
    if is_inert(path):
        return True
    if TOOLS.search(name):
        # A notify script of keepalived can promote a server.
        script = text_of(path) if _SCRIPT.fullmatch(name) else ""
        return not (_CLIENT.search(script) and CHANGES_SETTINGS.search(script))
    text = text_of(path)
    if is_named_as_status(path) and not (is_failed_output(path) or _UNRELATED_TEXT.search(text)):
        return False
    if not text:
        return path.stat().st_size == 0
    if _UNRELATED_TEXT.search(text) or not re.search(r"(?m)^[ \t]*+[^#\s]", text):
        return True
    if _SCRIPT.fullmatch(name) or text.startswith("#!"):
        return not CHANGES_SETTINGS.search(text)
    if configures_other_program(path):
        return True
    return _is_plain_network(text) or (name.endswith(".log") and bool(_TIMESTAMP.match(text)))


def may_change_deployment(path: Path, used: Collection[str]) -> bool:
    """Whether an unread file can change a deployment that consists of the files named `used`.

    Such a file has an effect only through commands for the running cluster, or by rewriting one
    of those files. Tests and experiments are not part of setting the cluster up.
    """
    if not os.path.isfile(path) or _OVERLAY.fullmatch(path.name):
        return True
    if _EXPERIMENT.search(path.name):
        return False
    if _CODE.fullmatch(path.name.lower()) and os.access(path, os.R_OK):
        code = beginning(first_bytes(path, MOST_BYTES), MOST_BYTES)
        code = re.sub(r"(?m)^[ \t]*+(?:#|//|/?\* ).*", "", code)
        calls = (own for name, own in _RECONFIGURING_CLIENT.items() if name in code.lower())
        return any(pattern.search(code) for pattern in (_RECONFIGURING_CODE, *calls))
    text = _REMARK.sub("", text_of(path))
    rewrites = re.findall(r"(?:sed -i|>|\btee |\bcp ).{0,300}", text)
    targets = {word for line in rewrites for word in re.findall(r"[\w.-]+", line)}
    return _changes_deployment(text) or not targets.isdisjoint(used)


def only_opens_ports(path: Path) -> bool:
    """Whether a file has nothing but headings and commands that open ports in a firewall."""
    lines = (line.strip() for line in _REMARK.sub("", text_of(path)).splitlines())
    commands = [line for line in lines if line and not re.fullmatch(r"[\w ]++:", line)]
    return bool(commands) and all(map(_OPENS_PORT.fullmatch, commands))


def family_mentioned(paths: Iterable[Path]) -> str:
    """Return the database family that the files keep mentioning, or an empty string."""
    text = " ".join(beginning(first_bytes(path, _SKIMMED), _SKIMMED) for path in paths).lower()
    if re.search("pacemaker|corosync|proxmox", text):
        return ""
    # Patroni comes first, because its files also mention etcd.
    families = ("patroni", *(["sentinel"] if re.search("redis|valkey", text) else []), "etcd")
    return next((family for family in families if text.count(family) >= _MENTIONS), "")


def mentions_database(path: Path) -> bool:
    text = text_of(path)
    words = f"{path.name} {text}".lower()
    return any(name in words for name in _PRODUCTS) or _changes_deployment(text)


@once_per_text
def _changes_deployment(text: str) -> bool:
    return bool(_CHANGES_DEPLOYMENT.search(text))


def _is_plain_network(text: str) -> bool:
    """Whether a hosts or interfaces file gives each machine just one name and one address.

    Any other such file may show that two members are on one machine.
    """
    lines = [own for line in text.splitlines() if (own := line.partition("#")[0].strip())]
    keys = [line.split()[0] for line in lines]
    if {*keys} <= {"auto", "allow-hotplug", "iface", "address", "netmask", "gateway"}:
        return keys.count("address") <= 1
    if not _HOSTS_LINE.search(text):
        return False
    lines = [line for line in lines if not re.fullmatch(r"\S+(\s+(localhost|ip6-)\S*)+", line)]
    rows = [*filter(None, map(_HOSTS_LINE.fullmatch, lines))]
    return 0 < len(lines) == len({row[1] for row in rows}) == len({row[2] for row in rows})
