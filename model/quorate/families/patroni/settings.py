"""The settings of Patroni 4.1, by their paths, and the parameters of PostgreSQL 12 to 18."""

import re
import textwrap
from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import Any

from quorate.families.deployment.reading import ALL, DATA, SURVIVAL, WRITES, Claims
from quorate.families.deployment.values import LOGIN
from quorate.families.etcd.settings import export_function
from quorate.families.kit.agreement import Agreement
from quorate.families.kit.databases.family import script
from quorate.families.kit.settings import (
    Default,
    Entry,
    Harmless,
    Modelled,
    SettingsTable,
    Touches,
    within,
)
from quorate.families.kit.value_types import TEXT, ValueType, choice, integer
from quorate.families.patroni import value_types as types
from quorate.families.patroni.config import Dcs, Dynamic
from quorate.families.patroni.readers.hba import METHODS
from quorate.families.patroni.value_types import OFF, ON

DURABLE = ("on", "remote_apply")
"""The values of synchronous_commit with which a commit is on the disks of the standbys."""
SHARED_ONLY = (".wal_log_hints", ".max_wal_senders", ".max_replication_slots")  # C6
QUORUM_SINCE = (4, 0)
"""The first version in which synchronous_mode can be quorum."""
HIDDEN = "hidden"
"""What an export has in place of a password."""
STORES: Mapping[str, Dcs] = {
    "consul": "Consul",
    "zookeeper": "ZooKeeper",
    "exhibitor": "ZooKeeper",
    "kubernetes": "Kubernetes",
    "raft": "Raft",
}
"""The DCS that each section of patroni.yml selects, apart from etcd."""

_A_SECOND_OR_MORE = r"[1-9]\d*(\.\d+)? ?(s|min|h|d)|[1-9]\d{3,} ?ms"

PARAMETERS = SettingsTable[Claims](
    "PostgreSQL parameter",
    WRITES,
    (
        Entry("synchronous_commit", Modelled("S7", types.SYNCHRONOUS_COMMIT)),
        Entry("synchronous_standby_names", Modelled("S7", TEXT)),
        Entry("ssl", Modelled("A1", types.POSTGRESQL_SWITCH)),
        Entry("hba_file", Modelled("A1", TEXT)),
        Entry("wal_log_hints data_checksums", Modelled("P10", types.POSTGRESQL_SWITCH)),
        Entry("max_wal_senders max_replication_slots", Modelled("C6", types.at_least(0))),
        Entry("wal_sender_timeout", Modelled("S8", types.DURATION)),
        Entry(
            "max_standby_streaming_delay max_standby_archive_delay",
            Modelled("T14", types.DURATION_OR_NEVER),
        ),
        Entry("fsync full_page_writes", Touches(DATA, ON)),
        Entry("default_transaction_read_only", Touches(SURVIVAL, OFF)),
        Entry("recovery_min_apply_delay", Touches(WRITES, ("0",))),
        # G4: no replies to the primary, or a timeout below a second.
        Entry(
            "wal_receiver_status_interval",
            Touches(SURVIVAL, harmless_form=rf"[1-9]\d*|{_A_SECOND_OR_MORE}"),
        ),
        Entry(
            "wal_receiver_timeout tcp_user_timeout",
            Touches(SURVIVAL, harmless_form=rf"0 ?[a-z]*|[1-9]\d{{3,}}|{_A_SECOND_OR_MORE}"),
        ),
        Entry(
            "listen_addresses port cluster_name wal_level hot_standby max_* track_* wal_*",
            Harmless("it sets a size or a pace, and Patroni keeps what replication needs"),
        ),
        Entry(
            "archive_* restore_command recovery_end_command recovery_prefetch summarize_wal "
            "hot_standby_feedback sync_replication_slots synchronized_standby_slots",
            Harmless("a proof counts on no archive and no logical slot"),
        ),
        Entry(
            "*_mem *_buffers *_cost *_timeout *_limit *_size *_flush_after *_concurrency "
            "*_fraction "
            "*memory* huge_page* hash_mem_multiplier autovacuum* vacuum_* bgwriter_* checkpoint_* "
            "commit_delay commit_siblings enable_* geqo* jit* parallel_* plan_cache_mode io_* "
            "constraint_exclusion default_statistics_target synchronize_seqscans temp_* "
            "old_snapshot_threshold default_toast_compression file_copy_method file_extend_method "
            "recovery_init_sync_method recursive_worktable_factor remove_temp_files_after_crash",
            Harmless("it tunes the server"),
        ),
        Entry(
            "log* syslog_* debug_* client_* stats_* compute_query_id update_process_title lc_* "
            "timezone* datestyle intervalstyle search_path default_text_search_config bytea_output "
            "default_transaction_isolation default_tablespace standard_conforming_strings "
            "extra_float_digits escape_string_warning row_security array_nulls xml* "
            "backslash_quote check_function_bodies quote_all_identifiers transform_null_equals "
            "application_name event_source event_triggers trace_* backtrace_functions "
            "md5_password_warnings icu_validation_level createrole_self_grant lo_compat_privileges "
            "default_transaction_deferrable restrict_nonsystem_relation_kind allow_alter_system",
            Harmless("it is about logs, formats or the meaning of queries"),
        ),
        Entry(
            "ssl_*_file ssl_*ciphers ssl_ecdh_curve ssl_groups ssl_min_protocol_version "
            "ssl_passphrase_command* ssl_crl_dir gss_accept_delegation bonjour* send_abort_for_* "
            "tcp_* unix_socket_* password_encryption scram_* krb_* *reserved_connections "
            "ident_file external_pid_file restart_after_crash",
            Harmless("it is about the process and its connections, which are assumed to work"),
        ),
        Entry(
            "*_libraries dynamic_library_path extension_control_path *.*",
            Harmless("extensions are assumed not to steer replication"),
        ),
    ),
    defaults=(
        Default("synchronous_commit", "on"),
        Default("synchronous_standby_names", "''"),
        Default("fsync", "on"),
        Default("full_page_writes", "on"),
        Default("default_transaction_read_only", "off"),
        Default("recovery_min_apply_delay", "0"),
        Default("ssl", "off"),
        Default("wal_log_hints", "on"),
        Default("wal_sender_timeout", "60s"),
        Default("max_standby_streaming_delay", "30s"),
        Default("max_standby_archive_delay", "30s"),
        Default("max_wal_senders", "10"),
        Default("max_replication_slots", "10"),
    ),
)

_CHECKED_BY_PATRONI: Mapping[str, ValueType[Any]] = {
    "ssl": types.SWITCH,
    "wal_log_hints": types.SWITCH,
    "max_wal_senders": types.at_least(3),
    "max_replication_slots": types.at_least(4),
}
_PORT = integer(1, 65535, example=2379)
_SSL_MODE = choice("disable allow prefer require verify-ca verify-full")


def _passed_on(name: str, entry: Entry[Claims]) -> Entry[Claims]:
    """Return the entry of a parameter in Patroni's files. Patroni drops an invalid value (C8)."""
    effect, value_type = entry.effect, _CHECKED_BY_PATRONI.get(name, PARAMETERS.type_of(name))
    if isinstance(effect, Modelled) and value_type is not TEXT:
        defaults = PARAMETERS.default_values(name)
        effect = replace(effect, type=value_type.or_else(defaults[0]) if defaults else TEXT)
    return Entry(f"postgresql.parameters.{name}", effect)


_POSTGRESQL: tuple[Entry[Claims], ...] = (
    *(_passed_on(name, entry) for name, entry in PARAMETERS.names()),
    Entry(
        within("postgresql", "use_pg_rewind remove_data_directory_on_diverged_timelines"),
        Modelled("P10", types.TRUTH),
    ),
    Entry("postgresql.listen", Modelled("C5", types.LISTEN_ADDRESSES)),
    Entry("postgresql.connect_address", Modelled("C5", types.ADDRESS)),
    Entry("postgresql.data_dir", Modelled("C5", TEXT)),
    Entry(within("postgresql", "pg_hba database"), Modelled("A1", TEXT)),
    Entry("postgresql.use_unix_socket", Modelled("A1", types.TRUTH)),
    Entry(within("postgresql.authentication.*", "username password sslcert"), Modelled("A2", TEXT)),
    Entry("postgresql.authentication.*.sslmode", Modelled("A2", _SSL_MODE)),
    # A login fails if it requires a mechanism that the server does not offer.
    Entry(
        within("postgresql.authentication.*", "gssencmode channel_binding"),
        Touches(SURVIVAL, ("disable", "prefer")),
    ),
    Entry("postgresql.custom_conf", Modelled("G1", TEXT)),
    Entry("postgresql.bin_dir", Modelled("G5", TEXT)),
    Entry("postgresql.pre_promote", Touches(SURVIVAL, ("",))),
    Entry("postgresql.before_stop", Touches(WRITES, ("",))),
    Entry("postgresql.recovery_conf.recovery_target_timeline", Touches(WRITES, ("latest",))),
    Entry(
        within(
            "postgresql",
            "authentication.* config_dir bin_name.* pgpass proxy_address krbsrvname "
            "use_unix_socket_repl pg_ident pg_hosts pg_ctl_timeout callbacks.* use_slots "
            "stats_temp_directory config_base_name "
            "remove_data_directory_on_rewind_failure recovery_conf.*_command",
        ),
        Harmless("it says how to run PostgreSQL, and not who leads"),
    ),
    Entry(
        within(
            "postgresql",
            "create_replica_method* basebackup* pgbackrest.* wal_?.* barman.* pg_probackup.* "
            "rewind",
        ),
        Harmless("it says how a new replica gets its data"),
    ),
)

IN_ETCD: tuple[Entry[Claims], ...] = (
    Entry("ttl loop_wait retry_timeout", Modelled("P3", types.SECONDS)),
    Entry("synchronous_mode", Modelled("S1", types.SYNCHRONOUS_MODE)),
    Entry("synchronous_mode_strict", Modelled("S1", types.SWITCH.or_else("false"))),
    Entry("synchronous_node_count", Modelled("S1", types.NUMBER.or_else("1")), since=(2, 0)),
    Entry("failsafe_mode", Modelled("F1", types.SWITCH.or_else("false")), since=(3, 0)),
    Entry("pause", Modelled("P9", types.SWITCH.or_else("false"))),
    Entry("maximum_lag_on_failover", Modelled("P6", types.NUMBER.or_else("1048576"))),
    Entry("master_start_timeout", Modelled("P7", types.NUMBER.or_else("300"))),
    Entry("primary_start_timeout", Modelled("P7", types.NUMBER.or_else("300")), since=(3, 0)),
    Entry(
        "maximum_lag_on_syncnode check_timeline",
        Harmless("it passes over a replica that is behind, as the model does (S8, P15)"),
    ),
    Entry("primary_race_backoff", Modelled("T8", types.NUMBER.or_else("0"))),
    Entry(
        "primary_stop_timeout master_stop_timeout",
        Harmless("it limits the time that PostgreSQL takes to stop, which no wait includes"),
    ),
    Entry(
        "slots.* permanent_*slots.* ignore_slots member_slots_ttl max_timelines_history",
        Harmless("it keeps logs or history"),
    ),
)
"""Anywhere but at the top of the configuration in etcd, Patroni ignores them (C2)."""
_MISPLACED = tuple(
    replace(e, effect=Modelled("C2", TEXT)) if isinstance(e.effect, Modelled) else e
    for e in IN_ETCD
)

DYNAMIC = SettingsTable[Claims](
    "Patroni setting",
    WRITES,
    (
        *IN_ETCD,
        *(replace(entry, names=within("postgresql", entry.names)) for entry in _MISPLACED),
        *_POSTGRESQL,
        Entry(within("standby_cluster", "host port"), Touches(WRITES, ("",))),
    ),
    defaults=(
        *(Default(name, text) for name, text in Dynamic().texts().items()),
        *(replace(d, name=f"postgresql.parameters.{d.name}") for d in PARAMETERS.defaults),
        Default("primary_start_timeout", "300"),
        Default("primary_race_backoff", "0"),
        Default("master_start_timeout", "300"),
        Default("maximum_lag_on_failover", "1048576"),
        Default("postgresql.use_pg_rewind", "false"),
        Default("postgresql.remove_data_directory_on_diverged_timelines", "false"),
        Default("postgresql.use_unix_socket", "false"),
        Default("postgresql.database", "postgres"),
    ),
)

_OTHER_DCS: tuple[Entry[Claims], ...] = (
    Entry("consul.host", Modelled("D2", types.ADDRESS)),
    Entry("consul.url", Modelled("D2", types.URL)),
    Entry("consul.port", Modelled("D2", _PORT)),
    Entry("consul.dc", Modelled("D2", TEXT)),
    Entry("consul.checks", Modelled("D3", TEXT)),
    Entry("consul.consistency", Touches(WRITES, ("default", "consistent"))),
    Entry("zookeeper.hosts exhibitor.hosts", Modelled("D4", types.ZOOKEEPER_HOSTS)),
    Entry("exhibitor.port", Modelled("D4", _PORT)),
    Entry("raft.self_addr raft.bind_addr", Modelled("D6", types.ADDRESS_WITH_PORT)),
    Entry("raft.partner_addrs", Modelled("D6", types.ADDRESS_LIST)),
    Entry("raft.data_dir raft.password", Modelled("D6", TEXT)),
    Entry(
        within("kubernetes", "namespace labels labels.* scope_label context"), Modelled("D8", TEXT)
    ),
    Entry("kubernetes.use_endpoints", Modelled("D8", types.SWITCH.or_else("true"))),
    Entry(
        within("consul", "scheme token verify cacert ca_cert cert key")
        + " "
        + within("zookeeper", "use_ssl verify cacert cert key key_password set_acls* auth_data*")
        + " exhibitor.poll_interval "
        + within("kubernetes", "cacert bypass_api_service retriable_http_codes"),
        Harmless("that the members can connect to this DCS is a condition of the proofs"),
    ),
    Entry(
        "consul.register_service consul.service_* "
        + within("kubernetes", "*role_label *_label_value bootstrap_labels* pod_ip ports"),
        Harmless("it tells clients where the primary is, and they are assumed to find it"),
    ),
)

LOCAL = SettingsTable[Claims](
    "patroni.yml setting",
    ALL,
    (
        *_MISPLACED,
        *(entry for entry in DYNAMIC.entries if entry not in IN_ETCD),
        *(replace(entry, names=within("bootstrap", entry.names)) for entry in _MISPLACED),
        Entry("scope namespace name", Modelled("files", TEXT)),
        Entry("restapi.connect_address", Modelled("files", types.ADDRESS)),
        Entry("restapi.listen", Modelled("files", types.ADDRESS_WITH_PORT)),
        Entry("etcd*.host", Modelled("P8", types.ADDRESS)),
        Entry("etcd*.hosts", Modelled("P8", types.ADDRESS_LIST)),
        Entry("etcd*.url", Modelled("P8", types.URL)),
        Entry("etcd*.srv", Modelled("P8", TEXT)),
        Entry("etcd*.port", Modelled("P8", _PORT)),
        Entry("etcd*.protocol", Modelled("P8", choice("http https", any_case=True))),
        Entry("etcd*.use_proxies", Modelled("P8", types.SWITCH.or_else("true"))),
        Entry(within("etcd*", "username password cert key cacert"), Modelled("E10", TEXT)),
        *_OTHER_DCS,
        Entry(within("restapi", "auth authentication.* certfile"), Modelled("F3", TEXT)),
        Entry(
            "restapi.verify_client",
            Modelled("F3", choice("none optional required", any_case=True).or_else("none")),
        ),
        Entry(within("ctl", "auth authentication.* certfile"), Modelled("F3", TEXT)),
        Entry("bootstrap.pg_hba", Modelled("A1", TEXT)),
        Entry("etcd*.proxy", Touches(SURVIVAL, OFF)),
        Entry("restapi.allowlist", Modelled("F1", TEXT), since=(2, 1)),
        Entry("restapi.allowlist_include_members", Modelled("F1", types.SWITCH.or_else("true"))),
        Entry("watchdog.mode", Modelled("W1", types.WATCHDOG_MODE)),
        Entry("watchdog.safety_margin", Modelled("W1", types.MARGIN)),
        Entry("watchdog.device", Modelled("W1", TEXT)),
        Entry("watchdog.driver", Touches(WRITES, ("default",))),
        Entry("tags.nofailover", Modelled("P4", types.TRUTH)),
        Entry("tags.failover_priority", Modelled("P4", types.NUMBER.or_else("1")), since=(3, 2)),
        Entry("tags.nosync", Modelled("S1", types.TRUTH)),
        Entry("tags.sync_priority", Modelled("S1", types.NUMBER.or_else("1")), since=(4, 1)),
        Entry("tags.replicatefrom", Modelled("S1", TEXT)),
        Entry("tags.nostream", Touches(SURVIVAL, OFF), since=(3, 3)),
        Entry("citus.group", Touches(WRITES)),
        Entry("tags.*", Harmless("other tags are for load balancers, clones and people")),
        Entry(
            within("etcd*", "srv_suffix ca_cert")
            + " ctl.insecure ctl.cacert ctl.keyfile* restapi.keyfile* restapi.cafile "
            "restapi.ciphers",
            Harmless("it neither turns on TLS nor makes a member require a certificate"),
        ),
        Entry(
            within("restapi", "http*_extra_headers* request_queue_size server_tokens thread_*")
            + " restapi.handshake_timeout restapi.request_timeout log.* thread_*",
            Harmless("it is about logs, headers or the resources of the process"),
        ),
        Entry("bootstrap.*", Harmless("it is used once; bootstrap.dcs is read as the others (C1)")),
    ),
    defaults=(
        *(default for default in DYNAMIC.defaults if default.name.startswith("postgresql.")),
        *(Default(f"tags.{tag}", "false") for tag in ("nofailover", "nosync", "nostream")),
        Default("namespace", "/service/"),
        Default("etcd3.protocol", "http"),
        Default("etcd3.use_proxies", "false"),
        Default("restapi.verify_client", "none"),
        Default("restapi.allowlist_include_members", "false"),
        Default("watchdog.mode", "automatic"),
        Default("watchdog.driver", "default"),
        Default("watchdog.safety_margin", "5"),
    ),
    required=(
        "scope",
        "restapi.listen",
        "postgresql.listen",
        "postgresql.data_dir",
        "postgresql.authentication.replication.username",
    ),
)

_OWN_PARAMETERS = within(
    "postgresql.parameters",
    "*_file *_dir *_director* *_path *_command log* syslog_* unix_socket_* application_name *_mem "
    "*_buffers *_cost *_concurrency effective_cache_size huge_page* max_parallel_* "
    "synchronous_standby_names listen_addresses port cluster_name m??_wal_size max_standby_*",
)
_FROM_THE_DCS = within(  # G5
    "postgresql.parameters",
    "wal_level hot_standby max_connections wal_keep_* max_prepared_transactions wal_log_hints "
    "max_locks_per_transaction track_commit_timestamp max_worker_processes max_wal_senders "
    "max_replication_slots",
)
AGREEMENT = Agreement(
    LOCAL,
    per_member="name tags.* log.* thread_* bootstrap.* watchdog.device etcd* consul.* zookeeper.* "
    f"exhibitor.* raft.* kubernetes.pod_ip kubernetes.cacert {_OWN_PARAMETERS} "
    + within(
        "postgresql",
        "listen *_address *_dir *_directory bin_name.* pgpass custom_conf config_base_name "
        "use_unix_socket* callbacks.* recovery_conf.* create_replica_method* basebackup* "
        "pgbackrest.* wal_?.* barman.* pg_probackup.* pg_ident",
    ),
    checked_elsewhere="scope namespace restapi.* ctl.* postgresql.authentication.* "
    "postgresql.pg_hba postgresql.parameters.ssl "
    f"{_FROM_THE_DCS} {' '.join(entry.names for entry in IN_ETCD)}",
    essential="postgresql.bin_dir consul.dc raft.password "
    + within("kubernetes", "namespace labels labels.* scope_label use_endpoints context"),
    defaults={
        "kubernetes.namespace": "default",
        "kubernetes.scope_label": "cluster-name",
        "kubernetes.use_endpoints": "false",
        "postgresql.use_slots": "true",
        "postgresql.parameters.archive_mode": "off",
        "postgresql.parameters.hot_standby_feedback": "off",
        "postgresql.parameters.shared_preload_libraries": "",
        "postgresql.parameters.max_slot_wal_keep_size": "-1",
        "postgresql.parameters.tcp_user_timeout": "0",
        "postgresql.parameters.wal_receiver_status_interval": "10s",
        "postgresql.parameters.wal_receiver_timeout": "60s",
    },
    meanings={
        "postgresql.bin_dir": types.major_version,
        "consul.dc raft.password *.namespace *.labels* *.scope_label *.context": str,
        "*.archive_timeout *.checkpoint_timeout *.authentication_timeout *_status_interval "
        "*_naptime *_warning *.tcp_keepalives_i*": partial(types.meaning, unit="s"),
        "*_keep_size": partial(types.meaning, unit="MB"),
    },
    untyped=types.meaning,
)

_PASSED_ON = re.compile(
    r"(postgresql\.(parameters|recovery_conf|pg_hba|(replication|superuser|pg_rewind)\.)"
    r"|standby_cluster|citus|etcd3?\.(discovery_srv|srv_domain))"
)
"""Patroni may read keys with these beginnings that the tables do not list."""


def is_ignored(table: SettingsTable[Claims], path: str) -> bool:
    """Whether Patroni never reads this key (C4)."""
    if table.entry(path):
        return False
    section, _, key = path.rpartition(".")
    if section == "postgresql.parameters":
        return DYNAMIC.entry(f"postgresql.{key}") is not None
    return not _PASSED_ON.match(path)


def is_default(path: str, text: str) -> bool:
    """Whether a shared setting has its default, in any spelling."""
    spellings = next((words for words in (ON, OFF) if text.lower() in words), (text or "''",))
    return any(default in spellings for default in DYNAMIC.default_values(path))


def export_script() -> str:
    def names(table: SettingsTable[Claims], *, harmless: bool) -> str:
        own = (name for name, e in table.names() if isinstance(e.effect, Harmless) == harmless)
        return textwrap.fill(" ".join(own), 100, break_long_words=False)

    read, harmless = names(LOCAL, harmless=False), names(LOCAL, harmless=True)
    parts = {"read": read, "harmless": harmless, "login": LOGIN, "methods": METHODS}
    parameters = names(PARAMETERS, harmless=False)
    return script(__package__, "export.sh", etcd=export_function(), parameters=parameters, **parts)
