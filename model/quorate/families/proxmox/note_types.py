"""The types of the notes about Proxmox VE, and their effects on the verdicts."""

from quorate.checker.note_types import (
    USE_EXPORT,
    Conditional,
    Defect,
    InConfig,
    NoEffect,
    NoteType,
    Undecided,
)
from quorate.families.corosync.note_types import FAILOVER, RESETS

_RECOVERY = ("comes-back-*",)
_PLACEMENT = (*_RECOVERY, "never-together", "stays-on-its-nodes")
_GUESTS = (*_PLACEMENT, "no-dual-activity*", *RESETS)
DEFAULT_CEPH = "Ceph has its default layout, with OSDs on every node"

NOTES = {
    "unprotected-guest": NoteType(
        "A defect in an HA guest or its storage breaks the guest's start or replication.",
        Defect(_RECOVERY, "the guest starts on another node despite the defect"),
        "Correct the line as the message suggests.",
    ),
    "monitor-outside": NoteType(
        "A Ceph monitor is assumed to run outside the cluster and to stay reachable.",
        Conditional(_RECOVERY, "the Ceph monitors outside the cluster stay reachable"),
    ),
    "no-ha-resources": NoteType(
        "The folder has no ha/resources.cfg, so only quorum is checked.",
        Conditional(("survives-*",), "HA manages no guest"),
        "If you use HA, add ha/resources.cfg to the input.",
    ),
    "unknown-node-folder": NoteType(
        "The guests of a node that corosync.conf does not list are left out.",
        InConfig("unknown", _GUESTS),
        "Supply the current corosync.conf, or move the guests to a cluster node.",
    ),
    "agent-silent": NoteType(
        "The saved status does not show an HA manager and a working agent on every node.",
        Undecided(_RECOVERY, "the HA services run on every node"),
        "Check pve-ha-lrm and pve-ha-crm on that node, and save the status again.",
    ),
    "default-timeouts": NoteType(
        "The input has no corosync.conf, so `token` and `consensus` are assumed.",
        Conditional((*_RECOVERY, *RESETS), "corosync's token and consensus have their defaults"),
        USE_EXPORT,
    ),
    "slow-membership": NoteType(
        "`token` and `consensus` add up to 45 s or more, so healthy nodes may self-fence.",
        Undecided(FAILOVER, "a new membership forms before any watchdog expires"),
        "Lower `token`, `token_coefficient` or `consensus` in corosync.conf. Once corosync has "
        "reloaded the file, run `corosync-cfgtool -R` to renew knet's ping timers.",
    ),
    "long-qdevice-wait": NoteType(
        "corosync may wait 50 s or more for the QDevice, so healthy nodes may self-fence.",
        Undecided(FAILOVER, "the QDevice answers before any watchdog expires"),
        "Lower `sync_timeout` and `timeout` under `quorum.device`.",
    ),
    "no-datacenter-cfg": NoteType(
        "The input does not show datacenter.cfg, so its defaults are assumed.",
        Conditional((*_RECOVERY, "no-dual-activity*"), "datacenter.cfg keeps watchdog fencing"),
        USE_EXPORT,
    ),
    "storage-assumed": NoteType(
        "The input does not show how a shared directory is mounted, or how Ceph places its data.",
        Conditional(_RECOVERY, "the storage is set up as assumed"),
        USE_EXPORT,
    ),
    "bridge-assumed": NoteType(
        "A guest uses a bridge that may be an SDN VNet, and the input does not show its zone.",
        Conditional(_RECOVERY, "every node has the guest's bridge"),
    ),
    "snapshots-not-shown": NoteType(
        "A guest on ZFS has snapshots, and the input does not show their volumes.",
        Conditional(_RECOVERY, "no snapshot has a volume that stops replication"),
    ),
    "incomplete-input": NoteType(
        "Several files or command outputs are missing, and the note lists all of them.",
        NoEffect("each property that needs the missing input reports that separately"),
        USE_EXPORT,
    ),
    "more-notes": NoteType(
        "Further notes about this file are omitted.",
        NoEffect("an omitted note never adds a limit to a proof"),
        "Resolve the notes that are shown, and check the cluster again.",
    ),
    "whole-folder": NoteType(
        "The other files in the folder were read along with the named files.",
        NoEffect("the whole configuration is checked"),
    ),
    "file-replaces-output": NoteType(
        "A file in the folder was read instead of pasted output that shows the same file.",
        Conditional(
            _GUESTS,
            "the files in the folder are more recent than the pasted output",
            is_about_unread=True,
        ),
    ),
    "pending-changes": NoteType(
        "A guest is checked with its pending changes, because a recovery applies them.",
        InConfig("fail", _RECOVERY),
        "Apply or revert the pending changes.",
    ),
    "local-file": NoteType(
        "A guest needs an ISO image or snippet that the other nodes are assumed to lack.",
        InConfig("fail", _RECOVERY),
        "Detach the file from the guest, or move it to shared storage.",
    ),
    "usb-device": NoteType(
        "On another node, a guest starts without its USB device.",
        Conditional(_RECOVERY, "the guest works without its USB device"),
    ),
    "cannot-migrate": NoteType(
        "A guest cannot migrate, so maintenance mode cannot move it.",
        InConfig("fail", _PLACEMENT),
        "Remove the obstacle that the note names, or stop the guest before maintenance.",
    ),
    "unknown-ha-group": NoteType(
        "A guest belongs to an HA group that does not exist.",
        InConfig("fail", _PLACEMENT),
        "Create the group, or remove it from the guest's HA resource.",
    ),
    "dropped-rule": NoteType(
        "The HA manager drops a conflicting rule and runs without it.",
        Defect(_PLACEMENT, "the rules that the HA manager drops are not needed"),
        "Resolve the conflict between the rules in ha/rules.cfg.",
    ),
    "unmanaged-guest": NoteType(
        "A rule names guests that HA does not manage.",
        NoEffect("the properties cover only HA guests"),
        "Add the guests to HA, or remove them from the rule.",
    ),
    "maintenance-mode": NoteType(
        "A node is in maintenance mode, so it takes over no guests.",
        InConfig("fail", _RECOVERY),
        "Run `ha-manager crm-command node-maintenance disable NODE` when the work is done.",
    ),
    "replication-disabled": NoteType(
        "A replication job is disabled, so its replica is not counted.",
        InConfig("fail", _RECOVERY),
        "Enable the job with `pvesr enable`.",
    ),
    "replication-target": NoteType(
        "The target of a replication job is not another cluster node.",
        InConfig("fail", _RECOVERY),
        "Replace the job with one whose target is another cluster node.",
    ),
    "skipped-entry": NoteType(
        "Proxmox VE skips an invalid line or section, and so does quorate.",
        # If the only HA resource is skipped, only the properties about quorum remain.
        Undecided((*_PLACEMENT, "survives-*"), "the lines that Proxmox VE skips are not needed"),
        "Correct or delete the entry.",
    ),
    "ha-disarmed": NoteType(
        "HA is disarmed, so no guest is recovered.",
        InConfig("fail", _RECOVERY),
        "Arm HA again when the work is done.",
    ),
    "watchdog-armed": NoteType(
        "A node with HA guests self-fences when it loses quorum.",
        InConfig("fail", RESETS),
        "This is how HA works. Redundant corosync links make a loss of quorum less likely.",
    ),
    "replication-lag": NoteType(
        "A recovery loses the writes made since the last replication.",
        NoEffect("the properties cover whether a guest runs, not how recent its data is"),
        "If that loss is too large, replicate more often or use shared storage.",
    ),
    "shutdown-freezes": NoteType(
        "The guests of a node that is shut down stay down until the node returns.",
        NoEffect("no property about guests involves an orderly shutdown"),
        "Set the HA `shutdown_policy` to `migrate` in datacenter.cfg.",
    ),
    "osd-hosts": NoteType(
        "The input has no OSD tree, so every node is assumed to have Ceph OSDs.",
        Conditional(_RECOVERY, DEFAULT_CEPH),
        USE_EXPORT,
    ),
    "ceph-min-size": NoteType(
        "With `min_size` 1, Ceph accepts writes to a single copy.",
        NoEffect("the model uses this `min_size`, and no property covers the loss of a disk"),
        "Give the pool a `size` of 3 and a `min_size` of 2.",
    ),
}
