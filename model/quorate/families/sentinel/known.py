"""The directives of Redis 5 to 8 and of Valkey, with replica for slave and master for primary."""

from quorate.families.kit.databases.family import script
from quorate.families.kit.databases.reading import ALL, DATA, SURVIVAL, WRITES, Claims
from quorate.families.kit.settings import (
    Entry,
    Harmless,
    Modelled,
    SettingsTable,
    Touches,
    exported_names,
    within,
)

SETTINGS = SettingsTable[Claims](
    "directive",
    ALL,
    (
        Entry(within("sentinel", "monitor down-after-milliseconds"), Modelled("V1")),
        Entry(within("sentinel", "myid known-sentinel known-replica"), Modelled("V3")),
        Entry(within("sentinel", "announce-ip announce-port resolve-hostnames"), Modelled("files")),
        Entry(
            within("sentinel", "auth-pass auth-user sentinel-pass sentinel-user"), Modelled("V9")
        ),
        Entry(
            "requirepass masterauth masteruser user aclfile protected-mode rename-command",
            Modelled("V9"),
        ),
        Entry(
            "bind port tls-port replica-announce-ip replica-announce-port include",
            Modelled("files"),
        ),
        Entry("replicaof", Modelled("R6")),
        Entry("replica-priority", Modelled("V4")),
        Entry("min-replicas-to-write min-replicas-max-lag", Modelled("R1")),
        Entry("save appendonly appendfsync no-appendfsync-on-rewrite", Modelled("R4")),
        Entry("replica-read-only", Touches((*DATA, "no-dual-activity"), ("yes",))),
        Entry("cluster-enabled", Touches(WRITES, ("no",))),
        Entry("sentinel.rename-command", Touches(SURVIVAL)),
        Entry(
            within(
                "sentinel",
                "failover-timeout parallel-syncs master-reboot-down-after-period *-epoch",
            ),
            Harmless("it paces or numbers failovers, and the model has no clock (V5, R5)"),
        ),
        Entry(
            within("sentinel", "announce-hostnames *-script deny-scripts-reconfig"),
            Harmless("names are taken to resolve, and scripts only to notify"),
        ),
        Entry(
            "repl-* replica-serve-stale-data replica-lazy-flush replica-ignore-* replica-announced "
            "replica-full-sync-buffer-limit dual-channel-replication-enabled shutdown-* "
            "propagation-error-behavior",
            Harmless("it tunes replication, and replicas are taken to keep up"),
        ),
        Entry(
            "dir dbfilename appendfilename appenddirname rdb* aof-* auto-aof-* "
            "stop-writes-on-bgsave-error sanitize-dump-payload",
            Harmless("it is about the files, and disks are taken to work"),
        ),
        Entry(
            "maxmemory* lazyfree-* activerehashing activedefrag active-defrag-* "
            "active-expire-effort lfu-* *-max-* list-compress-depth hz dynamic-hz "
            "io-threads* jemalloc-bg-thread oom-score-adj* disable-thp *cpulist databases "
            "lua-* busy-reply-threshold notify-keyspace-events loadmodule cluster-* "
            "stream-* array-* vset-* key-memory-histograms lookahead",
            Harmless("it is about memory and data types; a key that is evicted is no lost write"),
        ),
        Entry(
            "tcp-* tls-* unixsocket* timeout maxclients max-new-* client-* bind-source-addr "
            "acl-pubsub-default enable-* socket-mark-id extended-redis-compatibility",
            Harmless("it is about connections, which are taken to work"),
        ),
        Entry(
            "daemonize supervised pidfile log* syslog-* crash-* always-show-logo set-proc-title "
            "proc-title-template locale-collate slowlog-* commandlog-* latency-* ignore-warnings "
            "hide-user-data-from-log availability-zone",
            Harmless("it is about the process and its logs"),
        ),
    ),
)


def export_script() -> str:
    read, harmless = (exported_names(SETTINGS, harmless=is_so) for is_so in (False, True))
    return script(__package__, "export.sh", read=read, harmless=harmless)
