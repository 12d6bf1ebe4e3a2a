"""The settings of Patroni 4.1, by their paths, and the parameters of PostgreSQL 12 to 18."""

import textwrap
from dataclasses import replace

from quorate.families.etcd.known import export_function
from quorate.families.kit.databases.family import script
from quorate.families.kit.databases.reading import ALL, DATA, SURVIVAL, WRITES, Claims
from quorate.families.kit.settings import Entry, Harmless, Modelled, SettingsTable, Touches, within

ON, OFF = ("on", "true", "yes", "1"), ("off", "false", "no", "0")
STORES = {
    "consul": "Consul",
    "zookeeper": "ZooKeeper",
    "exhibitor": "ZooKeeper",
    "kubernetes": "Kubernetes",
    "raft": "Patroni's own Raft",
}
"""Those that are refused, by their sections."""

PARAMETERS = SettingsTable[Claims](
    "parameter of PostgreSQL",
    WRITES,
    (
        Entry("synchronous_commit synchronous_standby_names", Modelled("S7")),
        Entry("fsync full_page_writes", Touches(DATA, ON)),
        Entry("default_transaction_read_only", Touches(SURVIVAL, OFF)),
        Entry("recovery_min_apply_delay", Touches(WRITES, ("0",))),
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
            "old_snapshot_threshold default_toast_compression",
            Harmless("it tunes the server"),
        ),
        Entry(
            "log* syslog_* debug_* client_* stats_* compute_query_id update_process_title lc_* "
            "timezone* datestyle intervalstyle search_path default_text_search_config bytea_output "
            "default_transaction_isolation default_tablespace standard_conforming_strings "
            "extra_float_digits escape_string_warning row_security array_nulls xml* "
            "backslash_quote check_function_bodies quote_all_identifiers transform_null_equals",
            Harmless("it is about logs, formats or the meaning of queries"),
        ),
        Entry(
            "ssl* tcp_* unix_socket_* password_encryption scram_* krb_* *reserved_connections "
            "hba_file ident_file external_pid_file restart_after_crash",
            Harmless("it is about the process and its connections, which are taken to work"),
        ),
        Entry(
            "*_libraries dynamic_library_path *.*",
            Harmless("extensions are taken not to steer replication"),
        ),
    ),
)

_POSTGRESQL: tuple[Entry[Claims], ...] = (
    *(replace(e, names=within("postgresql.parameters", e.names)) for e in PARAMETERS.entries),
    Entry(
        within("postgresql", "use_pg_rewind remove_data_directory_on_diverged_timelines"),
        Modelled("P10"),
    ),
    Entry(within("postgresql", "listen connect_address"), Modelled("files")),
    Entry("postgresql.pre_promote", Touches(SURVIVAL, ("",))),
    Entry(within("postgresql", "before_stop custom_conf"), Touches(WRITES, ("",))),
    Entry("postgresql.recovery_conf.recovery_target_timeline", Touches(WRITES, ("latest",))),
    Entry(
        within(
            "postgresql",
            "authentication.* data_dir config_dir bin_dir bin_name.* pgpass proxy_address database "
            "use_unix_socket* pg_hba pg_ident pg_ctl_timeout callbacks.* use_slots "
            "stats_temp_directory "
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
    Entry("ttl loop_wait retry_timeout", Modelled("P3")),
    Entry("synchronous_mode synchronous_mode_strict synchronous_node_count", Modelled("S1")),
    Entry("failsafe_mode", Modelled("F1")),
    Entry("pause", Modelled("P9")),
    Entry("maximum_lag_on_failover", Modelled("P6")),
    Entry(
        "maximum_lag_on_syncnode check_timeline",
        Harmless("it passes over a replica that is behind, and replicas are taken to keep up"),
    ),
    Entry(
        "primary_st*_timeout master_st*_timeout primary_race_backoff",
        Harmless("it delays a failover, and the model has no clock (P7)"),
    ),
    Entry(
        "slots.* ignore_slots member_slots_ttl max_timelines_history",
        Harmless("it keeps logs or history"),
    ),
)
"""Anywhere but at the top of the configuration in etcd, Patroni ignores them (C2)."""

DYNAMIC = SettingsTable[Claims](
    "setting of Patroni",
    WRITES,
    (
        *IN_ETCD,
        *(replace(entry, names=within("postgresql", entry.names)) for entry in IN_ETCD),
        *_POSTGRESQL,
        Entry(within("standby_cluster", "host port"), Touches(WRITES, ("",))),
    ),
)

LOCAL = SettingsTable[Claims](
    "setting of patroni.yml",
    ALL,
    (
        *DYNAMIC.entries,
        *(replace(entry, names=within("bootstrap", entry.names)) for entry in IN_ETCD),
        Entry("scope namespace name restapi.connect_address restapi.listen", Modelled("files")),
        Entry(within("etcd*", "host hosts url"), Modelled("P8")),
        Entry(within("etcd*", "proxy use_proxies"), Touches(SURVIVAL, OFF)),
        Entry(within("restapi", "allowlist allowlist_include_members"), Modelled("F1")),
        Entry(within("watchdog", "mode safety_margin"), Modelled("W1")),
        Entry("watchdog.driver", Touches(WRITES, ("default",))),
        Entry(within("tags", "nofailover failover_priority"), Modelled("P4")),
        Entry(within("tags", "nosync sync_priority replicatefrom"), Modelled("S1")),
        Entry("tags.nostream", Touches(SURVIVAL, OFF)),
        Entry("citus.group", Touches(WRITES)),
        Entry("tags.*", Harmless("other tags are for load balancers, clones and people")),
        Entry(
            within("etcd*", "srv srv_suffix port protocol username password cacert cert key")
            + " restapi.* ctl.* log.* watchdog.device thread_*",
            Harmless("it is about logs, or about connections, which are taken to work"),
        ),
        Entry("bootstrap.*", Harmless("it is used once; bootstrap.dcs is read as the others (C1)")),
    ),
)


def export_script() -> str:
    def names(table: SettingsTable[Claims], *, harmless: bool) -> str:
        own = (name for name, e in table.names() if isinstance(e.effect, Harmless) == harmless)
        return textwrap.fill(" ".join(own), 100, break_long_words=False)

    read, harmless = names(LOCAL, harmless=False), names(LOCAL, harmless=True)
    return script(__package__, "export.sh", etcd=export_function(), read=read, harmless=harmless)
