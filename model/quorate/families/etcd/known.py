"""The options of etcd 3.4 to 3.6, by the names of their flags."""

from quorate.families.kit.databases.family import script
from quorate.families.kit.databases.reading import ALL, Claims
from quorate.families.kit.settings import (
    Entry,
    Harmless,
    Modelled,
    SettingsTable,
    Touches,
    exported_names,
)

SETTINGS = SettingsTable[Claims](
    "option of etcd",
    ALL,
    (
        Entry("name initial-cluster initial-cluster-state config-file", Modelled("E3")),
        Entry("initial-advertise-peer-urls advertise-client-urls", Modelled("E1")),
        Entry("listen-peer-urls listen-client-urls", Modelled("E1")),
        Entry("force-new-cluster", Modelled("E6")),
        Entry("unsafe-no-fsync", Touches(ALL, ("false",))),
        Entry("proxy", Touches(ALL, ("off", "false"))),
        Entry(
            "heartbeat-interval election-timeout initial-election-tick-advance pre-vote "
            "grpc-keepalive-* raft-*-timeout *lease-checkpoint*",
            Harmless("it can delay an election or an expiry, and the model has no clock (E4, E5)"),
        ),
        Entry(
            "initial-cluster-token discovery* strict-reconfig-check *max-learners",
            Harmless("it matters only while the member list is made or changed"),
        ),
        Entry(
            "data-dir wal-dir *snapshot-c* max-* quota-backend-bytes *backend-* auto-compaction-* "
            "*compaction-* *corrupt-check* *compact-hash-check* *defrag* *memory-mlock "
            "feature-gates",
            Harmless("it tunes or checks the storage"),
        ),
        Entry(
            "*cert-file *key-file *ca-file *crl-file *cert-auth *cert-allowed-* *auto-tls tls-* "
            "*-transport-security.* cipher-suites self-signed-cert-validity *san-verification "
            "cors host-whitelist auth-token* bcrypt-cost root-password socket-reuse-*",
            Harmless("it secures connections, which are taken to work"),
        ),
        Entry(
            "log* debug enable-log-rotation enable-pprof metrics listen-metrics-urls *warning-* "
            "*distributed-tracing* *watch-progress-notify-interval *enable-v2* v2-deprecation "
            "enable-grpc-gateway listen-client-http-urls proxy-* unsupported-arch",
            Harmless("it is about logs, metrics or the forms of the API"),
        ),
    ),
)


def export_function() -> str:
    """The function export_etcd of a shell."""
    read, harmless = (exported_names(SETTINGS, harmless=is_so) for is_so in (False, True))
    return script(__package__, "export_etcd.sh", read=read, harmless=harmless).strip()
