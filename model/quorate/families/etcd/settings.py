"""The options of etcd 3.3 to 3.7, by the names of their flags, with their versions (E20)."""

from collections.abc import Mapping
from typing import Any

from quorate.families.deployment.reading import ALL, SURVIVAL, Claims
from quorate.families.etcd.value_types import (
    CIPHERS,
    DURATION,
    LISTEN_URLS,
    MEMBERS,
    SWITCH,
    URLS,
    meaning,
    number,
)
from quorate.families.kit.agreement import Agreement
from quorate.families.kit.databases.family import script
from quorate.families.kit.settings import (
    Default,
    Entry,
    Harmless,
    Modelled,
    SettingsTable,
    Touches,
    Version,
    exported_names,
)
from quorate.families.kit.value_types import TEXT, ValueType, choice

SWITCHES = (
    "force-new-cluster|unsafe-no-fsync|pre-vote|debug|strict-reconfig-check|.*cert-auth|.*auto-tls|"
    ".*enable-.*|.*initial-corrupt-check|.*-advance|.*-enabled|.*-mlock|.*-verification|socket-.*"
)
"""The pattern of the flags that do not take the next word as their value."""

_NO_CLOCK = Harmless("it can delay an election or an expiry, and the model has no clock (E4, E5)")
_MEMBERSHIP = Harmless("it matters only while the member list is made or changed")
_STORAGE = Harmless("it tunes or checks the storage")
_SECURITY = Harmless("it neither turns on TLS nor makes a member require a certificate")
_INTERFACE = Harmless("it is about logs, metrics or the forms of the API")


def _experimental(names: str, effect: Harmless, since: Version = ()) -> Entry[Claims]:
    prefixed = " ".join(f"experimental-{name}" for name in names.split())
    return Entry(prefixed, effect, since, removed=(3, 7))


def _graduated(names: str, effect: Harmless, since: Version = ()) -> tuple[Entry[Claims], ...]:
    """The entries of options that lost the prefix "experimental" in 3.6."""
    return _experimental(names, effect, since), Entry(names, effect, since=(3, 6))


SETTINGS = SettingsTable[Claims](
    "etcd option",
    ALL,
    (
        Entry("name config-file", Modelled("E3", TEXT)),
        Entry("initial-cluster", Modelled("E3", MEMBERS)),
        Entry("initial-cluster-state", Modelled("E3", choice("new existing"))),
        Entry("initial-advertise-peer-urls advertise-client-urls", Modelled("E1", URLS)),
        Entry("listen-peer-urls listen-client-urls", Modelled("E1", LISTEN_URLS)),
        Entry("force-new-cluster", Modelled("E6", SWITCH)),
        Entry("data-dir wal-dir", Modelled("files", TEXT)),
        Entry("heartbeat-interval", Modelled("E10", number(1, 100, "milliseconds"))),
        Entry("election-timeout", Modelled("E10", number(1, 1000, "milliseconds"))),
        Entry("quota-backend-bytes", Modelled("E10", number(-(2**63), 2**31, "bytes"))),
        Entry("max-request-bytes", Modelled("E10", number(0, 2**21, "bytes"))),
        Entry("enable-grpc-gateway", Modelled("E9", SWITCH), since=(3, 4)),
        Entry("enable-v2", Modelled("E9", SWITCH), removed=(3, 6)),
        Entry("listen-client-http-urls", Modelled("E9", LISTEN_URLS), since=(3, 4)),
        Entry(
            "client-cert-auth auto-tls peer-client-cert-auth peer-auto-tls", Modelled("E10", SWITCH)
        ),
        Entry(
            "cert-file key-file trusted-ca-file peer-cert-file peer-key-file peer-trusted-ca-file "
            "client-crl-file peer-crl-file peer-cert-allowed-cn "
            "*crl-file *allowed-cn *allowed-hostname",
            Modelled("E10", TEXT),
        ),
        Entry(
            "client-cert-allowed-hostname peer-cert-allowed-hostname",
            Modelled("E10", TEXT),
            since=(3, 4),
        ),
        Entry("cipher-suites", Modelled("E10", CIPHERS)),
        Entry(
            "tls-min-version tls-max-version",
            Modelled("E10", choice("TLS1.2 TLS1.3")),
            since=(3, 4),
        ),
        Entry("host-whitelist", Touches(SURVIVAL, ("", "*")), since=(3, 4)),
        # These options can lock out clients or peers (E21).
        Entry("ca-file peer-ca-file", Touches(SURVIVAL, ("",)), removed=(3, 4)),
        Entry("max-txn-ops", Touches(SURVIVAL, harmless_form=r"[1-9]\d+")),
        Entry("max-concurrent-streams", Touches(SURVIVAL, ("0",), r"[1-9]\d+"), (3, 4)),
        Entry("unsafe-no-fsync", Touches(ALL, ("false",)), since=(3, 4)),
        Entry("proxy", Touches(ALL, ("off", "false")), removed=(3, 6)),
        Entry(
            "initial-election-tick-advance grpc-keepalive-interval grpc-keepalive-min-time "
            "grpc-keepalive-timeout",
            _NO_CLOCK,
        ),
        Entry("pre-vote", _NO_CLOCK, since=(3, 4)),
        Entry("raft-read-timeout raft-write-timeout", _NO_CLOCK, since=(3, 5)),
        _experimental("enable-lease-checkpoint enable-lease-checkpoint-persist", _NO_CLOCK, (3, 4)),
        Entry(
            "initial-cluster-token strict-reconfig-check discovery-fallback discovery-srv",
            _MEMBERSHIP,
        ),
        Entry("discovery discovery-proxy", _MEMBERSHIP, removed=(3, 7)),
        Entry("discovery-srv-name", _MEMBERSHIP, since=(3, 4)),
        Entry(
            "max-learners discovery-token discovery-endpoints discovery-dial-timeout "
            "discovery-request-timeout discovery-keepalive-time discovery-keepalive-timeout "
            "discovery-insecure-transport discovery-insecure-skip-tls-verify discovery-cert "
            "discovery-key discovery-cacert discovery-user discovery-password",
            _MEMBERSHIP,
            since=(3, 6),
        ),
        *_graduated("downgrade-check-time", _MEMBERSHIP, (3, 5)),
        Entry(
            "snapshot-count max-snapshots max-wals auto-compaction-mode auto-compaction-retention",
            _STORAGE,
        ),
        Entry(
            "backend-batch-interval backend-batch-limit",
            _STORAGE,
            since=(3, 4),
        ),
        Entry("experimental-backend-bbolt-freelist-type", _STORAGE, since=(3, 4), removed=(3, 5)),
        Entry("backend-bbolt-freelist-type", _STORAGE, since=(3, 5)),
        Entry("next-cluster-version-compatible", _STORAGE, since=(3, 4), removed=(3, 5)),
        Entry("feature-gates", _STORAGE, since=(3, 6)),
        _experimental("initial-corrupt-check", _STORAGE),
        _experimental(
            "compact-hash-check-enabled stop-grpc-service-on-defrag "
            "txn-mode-write-with-shared-buffer",
            _STORAGE,
            (3, 5),
        ),
        *_graduated("corrupt-check-time", _STORAGE),
        *_graduated("compaction-batch-limit", _STORAGE, (3, 4)),
        *_graduated(
            "compact-hash-check-time compaction-sleep-interval snapshot-catchup-entries "
            "bootstrap-defrag-threshold-megabytes memory-mlock",
            _STORAGE,
            (3, 5),
        ),
        Entry("cors auth-token auth-token-ttl", _SECURITY),
        Entry("bcrypt-cost", _SECURITY, since=(3, 4)),
        Entry(
            "client-cert-file client-key-file peer-client-cert-file peer-client-key-file "
            "self-signed-cert-validity socket-reuse-address socket-reuse-port",
            _SECURITY,
            since=(3, 5),
        ),
        *_graduated("peer-skip-client-san-verification", _SECURITY),
        Entry("enable-pprof metrics listen-metrics-urls", _INTERFACE),
        Entry("debug log-output log-package-levels", _INTERFACE, removed=(3, 5)),
        Entry(
            "experimental-enable-v2v3 proxy-dial-timeout proxy-failure-wait proxy-read-timeout "
            "proxy-refresh-interval proxy-write-timeout",
            _INTERFACE,
            removed=(3, 6),
        ),
        Entry("logger log-level log-outputs", _INTERFACE, since=(3, 4)),
        Entry(
            "enable-log-rotation log-rotation-config-json v2-deprecation", _INTERFACE, since=(3, 5)
        ),
        Entry("log-format", _INTERFACE, since=(3, 6)),
        *_graduated("warning-apply-duration watch-progress-notify-interval", _INTERFACE, (3, 4)),
        *_graduated(
            "enable-distributed-tracing distributed-tracing-address "
            "distributed-tracing-service-name distributed-tracing-instance-id "
            "distributed-tracing-sampling-rate",
            _INTERFACE,
            (3, 5),
        ),
        *_graduated("warning-unary-request-duration", _INTERFACE, (3, 6)),
        Entry(
            "grpc-keepalive-* raft-*-timeout *lease-checkpoint* discovery* *max-learners "
            "*snapshot-c* max-* *backend-* *compaction-* *corrupt-check* *compact-hash-check* "
            "*defrag* *client-cert-file *client-key-file *san-verification root-password* log* "
            "*warning-* *distributed-tracing* *enable-v2v3 proxy-* unsupported-arch*",
            Harmless("it is no flag, but a variable or a YAML key about logs, tuning or set-up"),
        ),
    ),
    defaults=(
        Default("listen-peer-urls", "http://localhost:2380"),
        Default("listen-client-urls", "http://localhost:2379"),
        Default("initial-advertise-peer-urls", "http://localhost:2380"),
        Default("advertise-client-urls", "http://localhost:2379"),
        Default("initial-cluster-state", "new"),
        Default("initial-cluster-token", "etcd-cluster"),
        Default("heartbeat-interval", "100"),
        Default("election-timeout", "1000"),
        Default("enable-grpc-gateway", "true"),
        Default("enable-v2", "false", since=(3, 4)),
        Default("enable-v2", "true", until=(3, 4)),
        Default("force-new-cluster", "false"),
        Default("unsafe-no-fsync", "false"),
        Default("auto-tls", "false"),
        Default("peer-auto-tls", "false"),
        Default("client-cert-auth", "false"),
        Default("peer-client-cert-auth", "false"),
        Default("host-whitelist", "*"),
        Default("quota-backend-bytes", "0"),
        Default("proxy", "off"),
    ),
)

AGREEMENT = Agreement(
    SETTINGS,
    per_member="name *-dir *-urls *-file *allowed-* host-whitelist cors initial-cluster-state "
    "discovery* log* *-log-* debug metrics enable-pprof *tracing* *warning-* socket-* proxy* "
    "root-password* unsupported-arch*",
    checked_elsewhere="initial-cluster initial-cluster-token force-new-cluster *auto-tls",
    defaults={
        "max-request-bytes": "1572864",
        "max-txn-ops": "128",
        "max-concurrent-streams": "4294967295",
        "auto-compaction-mode": "periodic",
        "auto-compaction-retention": "0",
        "strict-reconfig-check": "true",
        "initial-election-tick-advance": "true",
        "tls-min-version": "TLS1.2",
        "tls-max-version": "TLS1.3",
        "auth-token": "simple",
    },
    meanings={
        "quota-backend-bytes": lambda text: int(text) or 2**31,
        "auto-compaction-retention": lambda text: meaning(f"{text}h" if text.isdigit() else text),
        "auth-token": lambda text: text.partition(",")[0],
        "cipher-suites": meaning,
    },
    untyped=meaning,
)

_ADDED_BY_PATCH: Mapping[Version, str] = {
    (3, 3, 4): "initial-election-tick-advance",
    (3, 3, 7): "cipher-suites",
    (3, 3, 16): "experimental-peer-skip-client-san-verification",
    (3, 3, 23): "auth-token-ttl",
    (3, 4, 10): "auth-token-ttl unsafe-no-fsync",
    (3, 4, 11): "experimental-watch-progress-notify-interval",
    (3, 4, 16): "experimental-warning-apply-duration",
    (3, 4, 20): "max-concurrent-streams experimental-enable-lease-checkpoint-persist",
    (3, 4, 25): "tls-min-version tls-max-version listen-client-http-urls",
    (3, 4, 31): "next-cluster-version-compatible",
    (3, 5, 2): "experimental-enable-lease-checkpoint-persist",
    (3, 5, 5): "max-concurrent-streams experimental-compact-hash-check-enabled "
    "experimental-compact-hash-check-time",
    (3, 5, 8): "tls-min-version tls-max-version listen-client-http-urls",
    (3, 5, 11): "experimental-distributed-tracing-sampling-rate",
    (3, 5, 14): "experimental-snapshot-catchup-entries experimental-stop-grpc-service-on-defrag",
    (3, 5, 16): "experimental-compaction-sleep-interval",
}
"""The options that the earlier releases of a minor version lack."""

FEATURE_GATES = SettingsTable[Claims](
    "etcd feature gate",
    ALL,
    (
        Entry(
            "AllAlpha AllBeta CompactHashCheck InitialCorruptCheck LeaseCheckpoint "
            "LeaseCheckpointPersist SetMemberLocalAddr StopGRPCServiceOnDefrag "
            "TxnModeWriteWithSharedBuffer",
            _STORAGE,
            since=(3, 6),
        ),
        Entry("FastLeaseKeepAlive PriorityRequest", _NO_CLOCK, since=(3, 7)),
    ),
)

_HARMLESS_TYPES: Mapping[str, ValueType[Any]] = {
    "log-level": choice("debug info warn warning error dpanic panic fatal", any_case=True),
    "auto-compaction-mode": choice("periodic revision"),
    "auto-compaction-retention backend-batch-interval": DURATION,
    "grpc-keepalive-min-time grpc-keepalive-interval grpc-keepalive-timeout": DURATION,
    "pre-vote strict-reconfig-check initial-election-tick-advance enable-pprof": SWITCH,
    "snapshot-count max-wals max-snapshots max-txn-ops": number(0, 10),
    "backend-batch-limit bcrypt-cost auth-token-ttl": number(0, 10),
}


def needed_patch(name: str, version: Version) -> Version:
    """The later release of this minor version that added an option, if there is one.

    A version without a patch number, such as the image tag 3.5, stands for the latest release.
    """
    releases = (release for release, names in _ADDED_BY_PATCH.items() if name in names.split())
    return next((r for r in releases if r[:2] == version[:2] and () < version[2:] < r[2:]), ())


def has_option(name: str, version: Version) -> bool:
    """Return False if this version is known to lack the option."""
    entry = SETTINGS.entry(name)
    return entry is None or (entry.exists_in(version) and not needed_patch(name, version))


def type_of(name: str) -> ValueType[Any]:
    """Return the type of a modelled option, or of a harmless one that is often mistyped."""
    harmless = (own for names, own in _HARMLESS_TYPES.items() if name in names.split())
    return next(harmless, SETTINGS.type_of(name))


def export_function() -> str:
    """The function export_etcd of a shell."""
    read, harmless = (exported_names(SETTINGS, harmless=is_so) for is_so in (False, True))
    parts = {"read": read, "harmless": harmless, "switches": f"/^({SWITCHES})$/"}
    return script(__package__, "export_etcd.sh", **parts).strip()
