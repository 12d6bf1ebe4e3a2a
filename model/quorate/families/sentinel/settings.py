"""Directives of Redis 5 to 8 and of Valkey 7 to 9, with replica for slave and master for primary.

The two products number their versions separately, so readers/directives.toml records the versions.
"""

import re

from quorate.families.deployment.reading import ALL, DATA, SURVIVAL, WRITES, Claims
from quorate.families.kit.agreement import Agreement
from quorate.families.kit.databases.family import script
from quorate.families.kit.settings import (
    Default,
    Entry,
    Harmless,
    Modelled,
    SettingsTable,
    Touches,
    awk_pattern,
    exported_names,
    within,
)
from quorate.families.kit.value_types import TEXT, choice, integer
from quorate.families.sentinel import value_types as types
from quorate.families.sentinel.readers.health import HEALTH_SECTIONS, INDICATORS

ABOUT_A_MASTER = within(
    "sentinel",
    "down-after-milliseconds failover-timeout parallel-syncs master-reboot-down-after-period "
    "auth-pass auth-user notification-script client-reconfig-script config-epoch leader-epoch "
    "known-replica known-sentinel rename-command",
).split()
"""The first argument of these directives is the name of a monitored master."""
ARGUMENTS = dict.fromkeys(ABOUT_A_MASTER, 2) | {
    "sentinel.monitor": 4,
    "sentinel.known-sentinel": 3,
    "sentinel.known-replica": 3,
    "sentinel.rename-command": 3,
    "rename-command": 2,
    "replicaof": 2,
}
"""The number of arguments, where it is not 1. The `LISTS` may have more."""
LISTS = (
    "bind",
    "save",
    "user",
    "loadmodule",
    "client-output-buffer-limit",
    "oom-score-adj-values",
    "latency-tracking-info-percentiles",
    "shutdown-on-sigint",
    "shutdown-on-sigterm",
    "sentinel.known-sentinel",
)
ASKED = (
    "appendonly",
    "appendfsync",
    "no-appendfsync-on-rewrite",
    "save",
    "dir",
    "protected-mode",
    "min-replicas-to-write",
    "min-replicas-max-lag",
    "replica-priority",
    "replica-read-only",
)
"""The settings whose running values the export collects with CONFIG GET."""

_DEFAULTS = {
    "port": "6379",
    "bind": "* -::*",
    "protected-mode": "yes",
    "replicaof": "no one",
    "replica-priority": "100",
    "replica-read-only": "yes",
    "replica-announce-port": "0",
    "min-replicas-to-write": "0",
    "min-replicas-max-lag": "10",
    "save": "3600 1 300 100 60 10000",
    "appendonly": "no",
    "appendfsync": "everysec",
    "no-appendfsync-on-rewrite": "no",
    "dir": "./",
    "cluster-enabled": "no",
    "tls-port": "0",
    "tls-replication": "no",
    "tls-auth-clients": "yes",
    "maxclients": "10000",
    "maxmemory": "0",
    "repl-timeout": "60",
    "repl-ping-replica-period": "10",
    "sentinel.down-after-milliseconds": "30000",
    "sentinel.failover-timeout": "180000",
    "sentinel.resolve-hostnames": "no",
    "sentinel.announce-hostnames": "no",
    "sentinel.announce-port": "0",
    **dict.fromkeys(("requirepass", "masterauth", "masteruser", "aclfile"), ""),
    **dict.fromkeys(("replica-announce-ip", "sentinel.announce-ip"), ""),
}
SENTINEL_DEFAULTS = {"port": "26379", "protected-mode": "no"}
"""In a sentinel, these replace the defaults of the table."""
IMAGE_DEFAULTS = {"protected-mode": "no"}
"""In a container, these replace the defaults of the table (V14)."""

SETTINGS = SettingsTable[Claims](
    "directive",
    ALL,
    (
        Entry("sentinel.monitor", Modelled("V1", types.MONITOR)),
        Entry("sentinel.down-after-milliseconds", Modelled("V1", types.MILLISECONDS)),
        Entry("sentinel.myid", Modelled("V3", types.RUN_ID)),
        Entry(within("sentinel", "known-sentinel known-replica"), Modelled("V3", types.MEMBER)),
        Entry(
            within("sentinel", "resolve-hostnames announce-hostnames"),
            Modelled("V16", types.SWITCH),
        ),
        Entry(
            within("sentinel", "auth-pass auth-user sentinel-pass sentinel-user"),
            Modelled("V9", TEXT),
        ),
        Entry("requirepass masterauth masteruser aclfile", Modelled("V9", TEXT)),
        Entry("user", Modelled("V11", types.USER)),
        Entry("protected-mode", Modelled("V14", types.SWITCH)),
        Entry("rename-command sentinel.rename-command", Modelled("V27", TEXT)),
        Entry("bind", Modelled("files", types.ADDRESSES)),
        Entry("port tls-port replica-announce-port", Modelled("files", types.PORT)),
        Entry("sentinel.announce-port", Modelled("files", integer(-(2**31), example=7000))),
        Entry("replica-announce-ip sentinel.announce-ip include", Modelled("files", TEXT)),
        Entry(
            "acl-pubsub-default",
            Modelled("V11", choice("allchannels resetchannels", any_case=True)),
        ),
        Entry("bind-source-addr", Modelled("V13", TEXT)),
        Entry("maxclients", Modelled("V28", types.number(1, 2**32 - 1))),
        Entry("maxmemory", Modelled("V28", types.SIZE)),
        Entry("maxmemory-policy", Modelled("V28", types.EVICTION)),
        Entry("repl-timeout repl-ping-replica-period", Modelled("V28", types.number(1))),
        Entry("sentinel.failover-timeout", Modelled("V28", types.MILLISECONDS)),
        Entry("tls-replication", Modelled("V15", types.SWITCH)),
        Entry("tls-auth-clients", Modelled("V15", choice("yes no optional", any_case=True))),
        Entry(
            "tls-cert-file tls-key-file tls-ca-cert-file tls-ca-cert-dir tls-protocols",
            Modelled("V15", TEXT),
        ),
        Entry("tls-auth-clients-user", Touches(SURVIVAL, ("off",))),
        Entry(
            "tls-ciphers tls-ciphersuites tls-prefer-server-ciphers tls-dh-params-file "
            "tls-client-cert-file tls-client-key-file tls-key-file-pass tls-client-key-file-pass "
            "tls-auto-reload-interval",
            Harmless("working certificates and ciphers are a condition of proofs with TLS"),
        ),
        Entry("replicaof", Modelled("R6", types.SOURCE)),
        Entry("replica-priority", Modelled("V4", types.number())),
        Entry("min-replicas-to-write min-replicas-max-lag", Modelled("R1", types.number())),
        Entry("dir", Modelled("R4", TEXT)),
        Entry("save", Modelled("R4", types.SAVE_POINTS)),
        Entry("appendonly no-appendfsync-on-rewrite", Modelled("R4", types.SWITCH)),
        Entry("appendfsync", Modelled("R4", choice("always everysec no", any_case=True))),
        Entry("replica-read-only", Touches((*DATA, "no-dual-activity"), ("yes",))),
        Entry(
            "databases client-output-buffer-limit sentinel.parallel-syncs", Modelled("R10", TEXT)
        ),
        # A replica that evicts keys diverges, and a long delay holds up its full resync (R10).
        Entry("replica-ignore-maxmemory", Touches(DATA, ("yes",))),
        Entry("repl-diskless-sync-delay", Touches(SURVIVAL, harmless_form=r"\d\d?")),
        Entry(
            "maxmemory-clients",
            Touches(SURVIVAL, harmless_form=r"\d+%|0[kmg]?b?|[1-9](\d{6,}|\d{3,}k|\d*[mg])b?"),
        ),
        Entry(within("sentinel", "config-epoch leader-epoch current-epoch"), Modelled("R10", TEXT)),
        Entry("cluster-enabled", Touches(WRITES, ("no",))),
        # In this mode, a master neither expires nor evicts keys, so it may run out of memory.
        Entry("import-mode", Touches(SURVIVAL, ("no",))),
        # A server does not start if it cannot listen with Multipath TCP or RDMA (V31).
        Entry("mptcp repl-mptcp", Touches(SURVIVAL, ("no",))),
        Entry("rdma-port", Touches(SURVIVAL, ("0",))),
        Entry(
            "rdma-bind rdma-rx-size rdma-completion-vector",
            Harmless("it applies only with an rdma-port"),
        ),
        Entry("hash-seed", Harmless("it decides only the order in which SCAN returns keys")),
        Entry(
            "slot-migration-max-failover-repl-bytes",
            Harmless("it applies only with cluster-enabled"),
        ),
        Entry(
            "sentinel.master-reboot-down-after-period",
            Harmless("it paces failovers, and the model has no clock (V5, R5)"),
        ),
        Entry(
            within("sentinel", "notification-script client-reconfig-script deny-scripts-reconfig"),
            Harmless("scripts are assumed to exist, and only to notify"),
        ),
        Entry(
            "repl-diskless-* repl-backlog-size repl-backlog-ttl repl-disable-tcp-nodelay "
            "repl-rdb-channel "
            "replica-serve-stale-data replica-lazy-flush replica-ignore-* replica-announced "
            "replica-full-sync-buffer-limit dual-channel-replication-enabled shutdown-* "
            "propagation-error-behavior",
            Harmless("it tunes replication, and replicas are assumed to keep up"),
        ),
        Entry(
            "dbfilename appendfilename appenddirname rdb* aof-* auto-aof-* "
            "stop-writes-on-bgsave-error sanitize-dump-payload",
            Harmless("it is about the files, and a disk may stall (R8) but returns no errors"),
        ),
        Entry(
            "maxmemory-samples maxmemory-eviction-tenacity hash-max-* "
            "list-max-* set-max-* zset-max-* hll-sparse-max-bytes proto-max-bulk-len "
            "tracking-table-max-keys acllog-max-len prefetch-batch-max-size "
            "lazyfree-* activerehashing activedefrag active-defrag-* "
            "active-expire-effort lfu-* list-compress-depth hz dynamic-hz "
            "io-threads* events-per-io-thread "
            "jemalloc-bg-thread oom-score-adj* disable-thp *cpulist "
            "lua-* busy-reply-threshold notify-keyspace-events loadmodule cluster-* "
            "stream-* array-* vset-* key-memory-histograms lookahead",
            Harmless("it is about memory and data types; a key that is evicted is no lost write"),
        ),
        Entry(
            "tcp-backlog tcp-keepalive tls-session-* tls-cluster unixsocket* timeout max-new-* "
            "client-query-buffer-limit "
            "enable-* socket-mark-id extended-redis-compatibility",
            Harmless("it is about connections, which are assumed to work"),
        ),
        Entry(
            "daemonize supervised pidfile logfile loglevel log-* "
            "syslog-* crash-* always-show-logo set-proc-title "
            "proc-title-template locale-collate slowlog-* commandlog-* latency-* ignore-warnings "
            "hide-user-data-from-log availability-zone",
            Harmless(
                "it is about the process and its logs, which may block on a stalled disk (R8)"
            ),
        ),
    ),
    defaults=(
        *(Default(name, value) for name, value in _DEFAULTS.items()),
        Default("bind-source-addr", "", since=(7,)),
        Default("acl-pubsub-default", "allchannels", until=(7,)),
        Default("acl-pubsub-default", "resetchannels", since=(7,)),
    ),
    required=("sentinel.monitor",),
)

AGREEMENT = Agreement(
    SETTINGS,
    per_member="bind* port tls-port *announce* replicaof replica-priority dir save *file *filename "
    "*-dir appenddirname *-file-pass unixsocket* rdma-* cluster-* daemonize supervised log* "
    "syslog-* crash-* always-show-logo *proc-title* slowlog-* commandlog-* latency-* *cpulist "
    "io-threads* oom-* tcp-backlog socket-mark-id ignore-warnings availability-zone maxclients "
    + within("sentinel", "myid known-* *-epoch *-script"),
    checked_elsewhere="requirepass masterauth masteruser user acl-pubsub-default protected-mode "
    "*rename-command tls-replication tls-protocols tls-auth-clients include "
    + within("sentinel", "auth-* sentinel-* resolve-hostnames"),
    defaults={
        "databases": "16",
        "loadmodule": "",
        "maxmemory-clients": "0",
        "notify-keyspace-events": "",
        "maxmemory-policy": "noeviction",
        "proto-max-bulk-len": "512mb",
        "client-query-buffer-limit": "1gb",
        "repl-backlog-size": "1mb",
        "repl-diskless-sync-delay": "5",
        "replica-ignore-maxmemory": "yes",
        "replica-serve-stale-data": "yes",
        "stop-writes-on-bgsave-error": "yes",
        "sentinel.parallel-syncs": "1",
        "tls-auth-clients-user": "off",
        **dict.fromkeys(("import-mode", "mptcp", "repl-mptcp"), "no"),
    },
    meanings={
        "client-output-buffer-limit": lambda text: (*types.buffer_limits(text).items(),),
        "loadmodule": lambda text: frozenset(re.findall(r"[^/ ]++(?<=\.so)", text)),
        "notify-keyspace-events": frozenset,
    },
    untyped=types.meaning,
)


def export_script() -> str:
    return script(
        __package__,
        "export.sh",
        read=exported_names(SETTINGS, harmless=False),
        harmless=exported_names(SETTINGS, harmless=True),
        lists=awk_pattern(LISTS),
        about_a_master=awk_pattern(ABOUT_A_MASTER),
        arguments="; ".join(f'arguments["{name}"] = {n}' for name, n in ARGUMENTS.items()),
        asked=" ".join(ASKED),
        sections="|".join(HEALTH_SECTIONS),
        indicators=awk_pattern(name for row in INDICATORS for name in row.names.split()),
    )
