"""The notes about Patroni."""

from quorate.checker.note_types import (
    AVAILABILITY,
    EVERY_PROPERTY,
    USE_EXPORT,
    Conditional,
    Defect,
    InConfig,
    NoEffect,
    NoteType,
    Undecided,
)

_WRITES = (*AVAILABILITY, "no-lost-write", "no-dual-activity*")
MEMBERS_WITH_FILES = "the running members are exactly those with a patroni.yml"

NOTES = {
    "members-down": NoteType(
        "A replica is not streaming, or the cluster has no running leader.",
        Undecided(AVAILABILITY, "all members recover"),
        "Repair the members that the note names, and export the cluster again.",
    ),
    "pending-change": NoteType(
        "`patronictl list` shows a pending restart or a scheduled switchover.",
        Conditional(AVAILABILITY, "the pending restart or switchover succeeds"),
        "Complete or cancel the change, and save the status again.",
    ),
    "cannot-lead": NoteType(
        "A required watchdog would fire within `loop_wait`, so the member refuses to lead.",
        Defect(_WRITES),
        "Raise `ttl`, or lower `watchdog.safety_margin`.",
    ),
    "no-watchdog": NoteType(
        "A member requires a watchdog, but its Compose service has no such device.",
        Defect(_WRITES, "Patroni can open the required watchdog device"),
        "Add the device to the service's `devices`, or change `watchdog.mode`.",
    ),
    "one-api-server": NoteType(
        "Patroni's DCS is a Kubernetes API with one control plane node, and failsafe mode is off.",
        Undecided(AVAILABILITY, "the only control plane node stays up"),
        "Run three control plane nodes, or turn on `failsafe_mode`.",
    ),
    "members-from-files": NoteType(
        "`patronictl list` was not given, so the members are those that have a `patroni.yml`.",
        Conditional(_WRITES, MEMBERS_WITH_FILES),
        "Add the output of `patronictl list` to the input.",
    ),
    "merged-files": NoteType(
        "The YAML files of a folder were merged, as Patroni merges a configuration directory.",
        Conditional(_WRITES, "Patroni is started with the whole configuration directory"),
    ),
    "built-image": NoteType(
        "A Compose service builds an image with Patroni, whose configuration was not found.",
        Undecided(EVERY_PROPERTY, "the built image runs Patroni on this etcd with its defaults"),
        USE_EXPORT,
    ),
    "ignored-key": NoteType(
        "Patroni does not read this key, which may be misspelled or wrongly indented.",
        NoEffect("the model ignores the key, as Patroni does"),
        "Correct the key's spelling or indentation.",
    ),
    "misplaced-setting": NoteType(
        "A cluster-wide setting is in a place where Patroni ignores it.",
        InConfig("fail", _WRITES),
        "Set the value with `patronictl edit-config`, or under `bootstrap.dcs` in a new cluster.",
    ),
    "bootstrap-differs": NoteType(
        "The running configuration differs from `bootstrap.dcs`, which Patroni reads only once.",
        InConfig("fail", _WRITES),
        "If the running value is wrong, change it with `patronictl edit-config`.",
    ),
    "short-ttl": NoteType(
        "`ttl` is too short for `loop_wait` and `retry_timeout`, so Patroni adjusts the timers.",
        InConfig("conditional", ("no-dual-activity",)),
        "Raise `ttl` to at least `loop_wait` plus twice `retry_timeout`.",
    ),
    "early-watchdog": NoteType(
        "A required watchdog fires while Patroni still retries the DCS, so failsafe mode cannot "
        "keep the primary.",
        InConfig("fail", AVAILABILITY),
        "Raise `ttl` until the watchdog timeout exceeds `loop_wait` plus `retry_timeout`.",
    ),
    "early-automatic-watchdog": NoteType(
        "A watchdog in the mode `automatic` would fire before failsafe mode feeds it.",
        Conditional(AVAILABILITY, "no member in watchdog mode automatic has a watchdog device"),
        "Raise `ttl` until the watchdog timeout exceeds `loop_wait` plus `retry_timeout`.",
    ),
    "early-given-watchdog": NoteType(
        "A member has a watchdog in the mode `automatic` that fires before failsafe mode feeds it.",
        Undecided(AVAILABILITY, "Patroni does not use the watchdog"),
        "Raise `ttl` until the watchdog timeout exceeds `loop_wait` plus `retry_timeout`.",
    ),
    "slow-etcd-election": NoteType(
        "An etcd election can outlast `retry_timeout`, which demotes a healthy primary.",
        Conditional(AVAILABILITY, "clients tolerate a demotion whenever etcd elects a leader"),
        "Raise `retry_timeout` and `ttl`, or lower etcd's `election-timeout`.",
    ),
    "one-etcd-host": NoteType(
        "A member lists only one etcd host, and cannot start while that host is down.",
        InConfig("fail", AVAILABILITY),
        "List all etcd members under `hosts`.",
    ),
    "no-rewind": NoteType(
        "Without `use_pg_rewind`, a member that was ahead of the new primary cannot follow it.",
        InConfig("fail", AVAILABILITY),
        "Set `use_pg_rewind: true`, which needs `wal_log_hints` or data checksums.",
    ),
    "watchdog-device": NoteType(
        "A member requires a watchdog, and never becomes the leader if it cannot open the device.",
        Conditional(AVAILABILITY, "Patroni can open the required watchdog device"),
    ),
}
