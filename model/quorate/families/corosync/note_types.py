"""The types of the notes about corosync, and their effects on the verdicts."""

from quorate.checker.note_types import (
    AVAILABILITY,
    EVERY_PROPERTY,
    Conditional,
    Defect,
    InConfig,
    NoEffect,
    NoteType,
    Undecided,
)

RESETS = ("no-reset-after-crash", "reset-needs-quorate-side")
FAILOVER = (*AVAILABILITY, "moves-after-failure", *RESETS)
"""The properties that need spare nodes or votes, including those of Pacemaker and Proxmox VE."""
QUORUM = ("no-split-brain*", "no-dual-activity*", *AVAILABILITY, *RESETS)
"""The properties that depend on how votes are counted."""
_RECOVERY = ("comes-back-*", "moves-after-failure")
_REPAIR = "Repair what the named line shows, and save the command's whole output again."

NOTES = {
    "rejected-config": NoteType(
        "corosync or Pacemaker rejects this file.",
        Defect(EVERY_PROPERTY, "the installed version accepts the configuration"),
        "Correct the line that the note names. `corosync -t` tests a corosync.conf.",
    ),
    "loopback-link": NoteType(
        "A node has a loopback address on a link, so the other nodes cannot reach it there.",
        Defect(FAILOVER, "the nodes can reach each other on every link"),
        "Use the node's address on the network of that link.",
    ),
    "loopback-beside-names": NoteType(
        "A node has a loopback address on a link where the other nodes have host names.",
        Undecided(FAILOVER, "the nodes can reach each other on every link"),
        "Use the node's address on the network of that link.",
    ),
    "unusable-address": NoteType(
        "A node's ring address is another node's, a wildcard or a multicast address.",
        Defect(FAILOVER, "the nodes can reach each other on every link"),
        "Use the node's address on the network of that link.",
    ),
    "incomplete-conf": NoteType(
        "corosync.conf has no `totem` section, so it is probably an excerpt.",
        Undecided(EVERY_PROPERTY, "the real corosync.conf has a valid totem section"),
        "Supply the complete file.",
    ),
    "needs-corosync-2": NoteType(
        "corosync 3 rejects this file, which may have been written for corosync 2.",
        Conditional(EVERY_PROPERTY, "the nodes run corosync 2"),
        "Change the setting that the note names before you upgrade to corosync 3.",
    ),
    "short-consensus": NoteType(
        "`consensus` is below its documented minimum of 1.2 x `token`.",
        Defect(FAILOVER, "all surviving nodes answer before consensus expires"),
        "Remove `consensus`, or raise it.",
    ),
    "slow-link-detection": NoteType(
        "knet notices a dead link only after the token has expired.",
        NoEffect("each property names the network faults that it covers, whatever causes them"),
        "Remove `knet_ping_timeout`, `knet_ping_interval` and `knet_pong_count`.",
    ),
    "unstable-ring": NoteType(
        "corosync waits longer between two messages than the timeout for those messages allows.",
        Undecided(FAILOVER, "the membership is stable with these timers"),
        "Remove the timer that the message names.",
    ),
    "slow-qdevice": NoteType(
        "corosync stops waiting for the QDevice before qnetd notices a crashed node.",
        Undecided(FAILOVER, "qnetd notices a crash before sync_timeout ends"),
        "Lower `quorum.device.timeout`.",
    ),
    "no-provider": NoteType(
        "No quorum provider is configured, so every node counts as quorate.",
        InConfig("fail", QUORUM),
        "Add `provider: corosync_votequorum` to the `quorum` section.",
    ),
    "two-node-off": NoteType(
        "corosync disables `two_node` because `auto_tie_breaker` is set.",
        InConfig("fail", QUORUM),
        "Remove one of the two options.",
    ),
    "two-node-with-more": NoteType(
        "`two_node` is set in a cluster with more than two nodes.",
        InConfig("fail", QUORUM),
        "Remove `two_node`.",
    ),
    "tie-breaker-off": NoteType(
        "corosync disables `auto_tie_breaker` in this configuration.",
        InConfig("fail", QUORUM),
        "Remove `auto_tie_breaker`, or change the setting that the note names.",
    ),
    "last-man-standing-off": NoteType(
        "corosync disables `last_man_standing` because a node has several votes.",
        InConfig("fail", QUORUM),
        "Give each node one vote, or remove `last_man_standing`.",
    ),
    "qdevice-never-votes": NoteType(
        "The QDevice never votes, because it cannot start or has no `model`.",
        InConfig("fail", QUORUM),
        "Set `model: net` and `net.host`. With `ffsplit`, give the QDevice and each node one vote.",
    ),
    "expected-votes": NoteType(
        "`expected_votes` differs from the sum of all votes.",
        InConfig("fail", QUORUM),
        "Remove `expected_votes`, so that corosync counts the votes in the node list.",
    ),
    "unknown-tie-breaker": NoteType(
        "`auto_tie_breaker_node` lists an id that no node has.",
        InConfig("fail", QUORUM),
        "Use the `nodeid` of a node in the node list.",
    ),
    "misspelled": NoteType(
        "The program ignores a setting that appears to be misspelled or misplaced.",
        NoEffect("the cluster is checked without the setting, which is how it runs"),
        "Correct the setting's name, or move it to the right section.",
    ),
    "ignored-setting": NoteType(
        "The program ignores this setting in this version or configuration.",
        NoEffect("the cluster is checked without the setting, which is how it runs"),
        "Remove the setting, and make sure that you do not rely on it.",
    ),
    "unknown-node": NoteType(
        "A constraint, fencing level or HA rule names a node that is not in the cluster.",
        InConfig("fail", EVERY_PROPERTY),
        "Correct the node's name, or remove the entry.",
    ),
    "one-link": NoteType(
        "corosync has only one link, so a single switch can isolate every node.",
        NoEffect("each property names the network faults that it covers, whatever causes them"),
        "Give each node a `ring1_addr` on a separate network.",
    ),
    "qdevice-on-node": NoteType(
        "The QDevice runs on a cluster node, so one crash loses both votes.",
        InConfig("fail", QUORUM),
        "Run corosync-qnetd on a machine outside the cluster.",
    ),
    "output-not-read": NoteType(
        "The output of commands that show no health, such as `uptime`, was skipped.",
        NoEffect("these commands change nothing, and no modelled setting is taken from them"),
    ),
    "log-not-read": NoteType(
        "The input has a log or other diagnostic output that has no fixed healthy form.",
        Conditional(FAILOVER, "the logs and diagnostics in the input show no lasting fault"),
    ),
    "disabled-at-boot": NoteType(
        "A build script or a status shows that a cluster service does not start at boot.",
        Conditional(EVERY_PROPERTY, "the cluster services are started after each reboot"),
    ),
    "corosync-not-ready": NoteType(
        "A status does not show that corosync runs, and that all its links and bonds are up.",
        Undecided(FAILOVER, "corosync and its network are repaired before the next fault"),
        _REPAIR,
    ),
    "manager-not-ready": NoteType(
        "A status does not show that the cluster manager, its nodes and its services are healthy.",
        Undecided((*_RECOVERY, *RESETS), "the cluster is healthy before the next fault"),
        _REPAIR,
    ),
    "fencing-not-ready": NoteType(
        "A status does not show that SBD, the watchdog or the fence devices work.",
        Undecided(("no-dual-activity*", *FAILOVER), "fencing is repaired before the next fault"),
        _REPAIR,
    ),
    "watchdog-busy": NoteType(
        "A watchdog device is busy, and sbd before 1.5.2 does not say which process holds it.",
        Conditional(("no-dual-activity*", *FAILOVER), "sbd holds the busy watchdog device"),
    ),
    "storage-not-ready": NoteType(
        "A status does not show that the storage or its replication is healthy.",
        Undecided(_RECOVERY, "the storage is repaired before the next fault"),
        _REPAIR,
    ),
    "ceph-housekeeping": NoteType(
        "Ceph reports only warnings about housekeeping, such as a recent crash or a late scrub.",
        NoEffect("these warnings affect neither the copies of the data nor a failover"),
        "Follow the advice of `ceph health detail`.",
    ),
    "unused-not-ready": NoteType(
        "A status does not show that Ceph is healthy, but no HA guest uses Ceph.",
        NoEffect("no property depends on storage that no HA guest uses"),
        _REPAIR,
    ),
    "status-only": NoteType(
        "The input has a quorum status but no corosync.conf, so some settings are assumed.",
        Conditional(QUORUM, "expected votes and any QDevice options have their defaults"),
        "Add corosync.conf to the input.",
    ),
    "not-quorate": NoteType(
        "The node was not quorate when the status was saved.",
        Undecided(FAILOVER, "the cluster regains quorum first"),
        "Restore quorum, and save the status again.",
    ),
    "qdevice-silent": NoteType(
        "The QDevice was not voting for every node when the status was saved.",
        Undecided(FAILOVER, "the QDevice votes again before the next fault"),
        "Make sure that corosync-qdevice runs and reaches qnetd, and save the status again.",
    ),
    "node-down": NoteType(
        "A node was not an active member when the status was saved.",
        Undecided(FAILOVER, "every node rejoins before the next fault"),
        "Bring the node back into the cluster, and save the status again.",
    ),
    "status-differs": NoteType(
        "The votes or flags of the running cluster differ from corosync.conf.",
        Undecided(QUORUM, "the running cluster is brought in line with corosync.conf"),
        "Apply corosync.conf on all nodes, or supply the file that they use.",
    ),
}
