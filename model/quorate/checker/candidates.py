"""Tells quickly whether a file may have to do with a cluster of any family.

The families' recognisers are slow, so a search asks them only about the folders of such files.
The pytest plugin uses this module too, so it imports little else.
"""

import os
import re
from pathlib import Path

from quorate.files.folder import peek

_WORDS = """
    corosync totem nodelist quorum nodeid
    pacemaker stonith primitive <cib cib. cib-bootstrap crm pcs ha-cluster
    pve proxmox ha-manager lrm storage.cfg resources.cfg health_ ceph
    get-cluster new-cluster set-cluster add-cluster remove-cluster nodeweight ownergroup ownernodes
    subnetdelay subnetthreshold clusterfunctionallevel
    etcd :2379 :2380 peerurls initial-cluster initial-advertise listen-client-urls force-new-cluster
    "endpoint":
    patroni spilo postgres percona stackgres restapi: bootstrap: member: "member": loop_wait
    retry_timeout maximum_lag_on_failover synchronous_ failsafe_mode use_pg_rewind pg_settings
    nofailover :8008 fsync kubegres pgcluster
    redis valkey sentinel link-pending-commands replicaof slaveof appendonly min-replicas min-slaves
    services: --replicas kube_control_plane pigsty pg_seq
""".split()  # noqa: SIM905 - a line for each family
"""Every file by which a family finds a cluster has one of these, unless its name is telling."""
_WORDS += ["qm set", "pct set"]
_TELLING_NAME = re.compile(
    r"[^.]*|.*\.(?:txt|log|out|conf|cfg|env|ini|service|crm|toml|zip|ps1)|.*(?:cib|status|health).*"
    r"|kustomization\.ya?ml"
)
"""Settings and saved output take too many forms for a list of words."""
_UNRELATED_NAME = re.compile(
    r"(?:readme|licen[cs]e|copying|notice|changelog|authors|contributing|codeowners)"
    r"(?:\.(?:md|txt|rst))?|(?:gnu)?makefile|quorate\.mk"
    r"|.*\.(?:pyi?|pyc|ipynb|[cm]?[jt]sx?|vue|go|java|kts?|scala|cs|rb|rs|php|[ch]|cc|[ch]pp|swift"
    r"|s?css|html?|rst|adoc|map|lock|png|jpe?g|gif|svg|ico|webp|pdf|mp4|woff2?|ttf|jar|class|exe"
    r"|dll|so|crt|key|pem)"
)
"""Source code, media and keys are never opened."""
_DOCUMENT = re.compile(
    r"(?:readme|licen[cs]e|copying|notice|changelog|authors|contributing|codeowners)(?:\.txt)?"
    r"|todo|[\w-]*(?:guide|tutorial)"
    r"|licen[cs]e-.*|.*\.(?:md|rst|adoc|html?|pdf|docx|pptx|xlsx|ico|mp4|webp|png|jpe?g|gif|svg|dot|drawio)"
)
_INERT = re.compile(
    r".*(?:~|\.(?:bak|backup|old|orig|swp|dpkg-\w+|rpmnew|rpmsave|example|sample|dist))"  # backups
    r"|.*\.(?:crt|key|pem|csr|srl|rdb|aof|aof\.manifest|pid)"  # keys and data
    r"|.*\.(?:pyc|css|lock)|go\.(?:mod|sum)|pom\.xml"  # applications
    r"|.*\.(?:exe|dll|pdb|so|jar|class|gradle|scss|csproj|sln|proto)"
    r"|(?:gradlew|mvnw)(?:\.\w+)?|(?:application|gradle|log4j).*\.properties|logback.*\.xml"
    r"|(?:tsconfig|appsettings|composer).*\.json|ca-config\.json|.*-csr\.json"
    r"|userlist(?:\.txt)?"  # the logins of PgBouncer
    r"|requirements.*\.txt|package-lock\.json|thumbs\.db|desktop\.ini"
    r"|.*\.(?:toml|smt2|vmt|sarif)|(?:junit|report).*\.xml"  # quorate's own
)
_TEMPLATES = {".j2", ".jinja", ".jinja2", ".erb", ".epp", ".tmpl", ".tpl", ".tftpl"}
_PIPELINES = (
    *(".github/workflows/*", ".github/actions/*/*", ".github/scripts/*"),
    *(".gitlab-ci.yml", ".gitlab/*", ".gitlab/*/*"),
)
"""The only hidden files whose commands count."""
TOOLS = re.compile(
    "prometheus|alertmanager|grafana|exporter|loki|promtail|telegraf|cadvisor|jaeger|zabbix|"
    "vmalert|vmagent|thanos|mimir|opentelemetry|netdata|"
    "victoria-?metrics|pmm-|pgwatch|haproxy|pgbouncer|pgcat|nginx|traefik|envoy|caddy|keepalived|"
    r"vip-manager|\bconfd\b|pgadmin|adminer|redis-?insight|redis-commander|etcdkeeper|portainer"
)
"""Matches the names of monitoring tools, proxies and user interfaces."""
_HOST_PROGRAMS = re.compile(
    "chrony|ntp|timesyncd|sysctl|limits|logrotate|rsyslog|journald|resolv|pgbackrest|barman|httpd"
)


def is_unrelated_name(name: str) -> bool:
    return bool(_UNRELATED_NAME.fullmatch(name.lower()))


def is_document(path: Path) -> bool:
    """Whether the file is written for people, even if it quotes settings."""
    return bool(_DOCUMENT.fullmatch(path.name.lower()))


def is_inert(path: Path) -> bool:
    """Whether the file is a document, a key, data or a part of an application."""
    return is_document(path) or bool(_INERT.fullmatch(path.name.lower()))


def is_private(path: Path) -> bool:
    """Whether a path leads into the folder priv of Proxmox VE, whose keys are never opened."""
    return "priv" in Path(os.path.realpath(path)).parts[-3:]


def is_template(path: Path) -> bool:
    return path.suffix.lower() in _TEMPLATES


def is_script(path: Path) -> bool:
    suffixes = {suffix.lower() for suffix in path.suffixes}
    return bool(suffixes & {".sh", ".bash", ".ps1"}) or peek(path).head.startswith("#!")


def is_pipeline(path: Path) -> bool:
    return any(map(path.match, _PIPELINES))


def pipelines_in(folder: Path) -> list[Path]:
    return [path for name in _PIPELINES for path in folder.glob(name) if os.path.isfile(path)]


def is_named_after_other_program(path: Path) -> bool:
    """Whether the file is called like the settings of a program that takes no part in failover."""
    program = path.name.lower().partition(".")[0]
    is_known = TOOLS.fullmatch(program) or _HOST_PROGRAMS.fullmatch(program)
    return bool(is_known) and path.suffix in {".cfg", ".conf", ".ini", ".yml", ".yaml", ".json"}


def has_cluster_word(path: Path | str) -> bool:
    """Whether a file's name or text has a word of some family, or the file cannot be read."""
    file = peek(Path(path))
    if file.size and not os.access(path, os.R_OK):
        return True
    # A database may be the last object in a long Kubernetes manifest.
    text = file.skimmed if "apiVersion" in file.head else file.head
    return any(map(f"{file.path.name} {text}".lower().__contains__, _WORDS))


def is_candidate(path: Path | str) -> bool:
    """Whether a family has to look at a file. The name decides first."""
    name = os.path.basename(path).lower()
    if is_unrelated_name(name):
        return False
    return bool(_TELLING_NAME.fullmatch(name)) or has_cluster_word(path)
