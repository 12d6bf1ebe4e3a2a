"""Tells the files of Patroni, and of its etcd, from others."""

from quorate.families.deployment.recognition import DatabaseFiles
from quorate.families.etcd.recognition import EtcdFiles

_DYNAMIC = (
    "loop_wait|retry_timeout|maximum_lag_on_failover|synchronous_mode|failsafe_mode|use_pg_rewind"
)


class PatroniFiles(DatabaseFiles):
    product = "patroni"
    programs = ("patroni", "etcd", "consul", "zookeeper", "patroni_raft_controller")
    has_separate_sites = True
    signs = {
        "postgresql state": r'(?:\{.{0,5000})?"pg_settings" ?:',
        "patroni list": r'(?:[|│].*)?Member +[|│] +Host |Cluster\tMember\t|.{0,200}"Member": "',
        "patroni version": r"patroni(?:ctl version)? \d\.\d++\.\d++\s*?$",
        "patroni.yml": r"restapi:|^bootstrap:\s++(?:#.*\s++)*+(?:dcs|initdb|method):",
        "patroni environment": r"""(?:export |Environment=["']?)?PATRONI_[A-Z0-9_]++=""",
        "patroni unit": r"ExecStart=.{0,200}/patroni\s",
        "show-config": rf'(?:{_DYNAMIC}):|.{{0,500}}"(?:{_DYNAMIC})":',
        "raft controller": r"^raft:[ \t]*+[{#\r\n]",
        "patroni part": r"^(?:postgresql|tags|watchdog|etcd3?|ctl|log):[ \t]*+[{#\r\n]|^scope: ",
        "postgresql.conf": r"(?i:synchronous_\w+|fsync|full_page_writes|shared_buffers|"
        r"default_transaction_read_only|recovery_min_apply_delay|max_connections|listen_addresses|"
        r"include_dir|include_if_exists)(?:[ \t]*+=|[ \t]++['\w])|include[ =]++'|"
        r"# It will be overwritten by the ALTER SYSTEM",
        "pg_hba.conf": r"(?:local|host(?:ssl|nossl)?)[ \t]++(?:all|replication)[ \t,]",
        **EtcdFiles.signs,
    }
    configurations = {
        "patroni": ("patroni.yml", "patroni part", "patroni environment", "patroni unit"),
        **EtcdFiles.configurations,
    }
    telling = ("patroni list", "patroni.yml", "show-config")
    statuses = ("patroni list", "postgresql state", *EtcdFiles.statuses)
    identities = (r"""(?:^scope: +["']?|\+ Cluster: )([\w.-]+)""", *EtcdFiles.identities)
