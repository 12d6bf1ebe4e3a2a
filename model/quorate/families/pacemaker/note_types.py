"""The types of the notes about Pacemaker, and their effects on the verdicts."""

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
from quorate.families.corosync.note_types import QUORUM

_RECOVERY = ("comes-back-*", "moves-after-failure")
BMC_HAS_POWER = "the BMC of a crashed node still has power"
_COVERS_STORAGE = "fencing revokes access to every disk that the resources use"
_AFTER_CRASH = ("comes-back-*",)
_IS_NOTIFIED = "the agent gets all the notifications that it needs"
_REACHES_SERVICE = "clients reach the service wherever its address runs"
_RUNS_ONCE = ("no-dual-activity",)
_PLACEMENT = (*_RECOVERY, "runs-with-dependencies", "stays-after-failover")
_LEAD_SUFFICES = Undecided(
    ("survives-partition", "comes-back-after-partition"),
    "the effective fencing delay is longer than the time needed to fence a node",
)

NOTES = {
    "no-corosync-conf": NoteType(
        "The input has no corosync.conf, so the votes that pcs and crmsh set up are assumed.",
        Conditional(QUORUM, "corosync.conf has the usual quorum settings"),
        "Add /etc/corosync/corosync.conf to the input.",
    ),
    "fencing-off": NoteType(
        "Fencing is disabled, so nothing stops a lost node.",
        InConfig("fail", (*_RUNS_ONCE, *_RECOVERY)),
        "Configure and test fencing for every node, and set `stonith-enabled=true`.",
    ),
    "nothing-starts": NoteType(
        "The fencing settings prevent all resources from starting.",
        InConfig("fail", _RECOVERY),
        "Add a fence device, or correct the fencing setting that the note names.",
    ),
    "broken-fencing": NoteType(
        "SBD cannot start, a fence device has no address, or two nodes have the same BMC.",
        Defect((*_RUNS_ONCE, *AVAILABILITY, "moves-after-failure")),
        "Make the change that the message names, and test fencing.",
    ),
    "short-priority-delay": NoteType(
        "`priority-fencing-delay` is less than twice the longest delay of the fence devices.",
        _LEAD_SUFFICES,
        "Raise `priority-fencing-delay`, or remove the devices' delays.",
    ),
    "short-fencing-lead": NoteType(
        "The delays give one node a shorter lead than the measured fencing time, or else than the "
        "5 s in Clusters from Scratch.",
        _LEAD_SUFFICES,
        "Make the delay longer than your device needs to fence a node.",
    ),
    "two-node-fencing": NoteType(
        "With `two_node`, both partitions are quorate, so only fencing protects resources.",
        InConfig("fail", (*_RUNS_ONCE, "survives-partition")),
        "Make sure that fencing works without the cluster network, or add a QDevice.",
    ),
    "ipmi-only": NoteType(
        "A node is fenced only through its BMC, which fails if the node loses all power.",
        Conditional(_AFTER_CRASH, BMC_HAS_POWER),
        "Add a second fencing level that does not need the node's power, such as a PDU or SBD.",
    ),
    "bmc-in-lost-site": NoteType(
        "The loss of a site must be survived, but a node there is fenced only through its BMC.",
        Undecided(("comes-back-after-site*",), "the BMCs in a lost site still respond"),
        "Add a fencing level that works without the site, such as SBD.",
    ),
    "no-host-list": NoteType(
        "A fence device has no host list, so it is assumed to fence every node.",
        Conditional(_AFTER_CRASH, "fence devices without a host list know every node by its name"),
        "Set `pcmk_host_list` or `pcmk_host_map` on the device.",
    ),
    "long-random-delay": NoteType(
        "`pcmk_delay_max` can outlast the fencing timeout in some versions before 2.1.6, and the "
        "input does not name its version.",
        Conditional((*_RECOVERY, "survives-partition"), "Pacemaker is 2.1.6 or newer"),
        "Check the live CIB, which has `dc-version`, or add `pcmk_delay_max` to `stonith-timeout`.",
    ),
    "no-such-device": NoteType(
        "A fencing level names a device that does not exist.",
        NoEffect("the model treats the level as failing, as Pacemaker does"),
        "Correct the device's name, or remove the level.",
    ),
    "no-fence-password": NoteType(
        "A fence agent needs a password or key, and the input shows none.",
        Conditional(_AFTER_CRASH, "the real fence devices have the passwords that the input lacks"),
    ),
    "no-sbd-devices": NoteType(
        "`fence_sbd` has no `devices` parameter, which older versions require.",
        Conditional(_AFTER_CRASH, "fence_sbd is recent enough to take its disks from SBD_DEVICE"),
        "Set `devices` to the disks in `SBD_DEVICE`.",
    ),
    "fencing-cycles": NoteType(
        "With `method=cycle`, an agent may report success before the power is off.",
        Undecided(_RUNS_ONCE, "the power is off when the agent reports success"),
        "Set `method=onoff` on the device.",
    ),
    "fabric-fencing": NoteType(
        "A node that is fenced from its disks keeps its IP addresses and processes.",
        Conditional(
            _RUNS_ONCE, "fencing covers every shared disk, and a node without them is harmless"
        ),
    ),
    "unfenced-disk": NoteType(
        "A resource uses a shared disk that `fence_scsi` or `fence_mpath` does not list.",
        Defect(_RUNS_ONCE, _COVERS_STORAGE),
        "Add the disk to the device's `devices` parameter.",
    ),
    "storage-may-be-unfenced": NoteType(
        "Fencing only revokes the listed disks, and a resource uses DRBD, a network file system, "
        "or a disk that is listed under another name or not at all.",
        Undecided(_RUNS_ONCE, _COVERS_STORAGE),
        "Use the same name for the disk in both places, or add power fencing to the level.",
    ),
    "watchdog-time-unknown": NoteType(
        "The input lacks /etc/sysconfig/sbd, so the watchdog timeout is unknown.",
        Conditional(_AFTER_CRASH, "SBD_WATCHDOG_TIMEOUT is shorter than stonith-watchdog-timeout"),
        "Add /etc/sysconfig/sbd to the input.",
    ),
    "diskless-sbd": NoteType(
        "SBD is assumed to run without a disk, because no fence device uses one.",
        Conditional((*_RUNS_ONCE, *AVAILABILITY), "SBD runs without a disk"),
        "Add /etc/sysconfig/sbd to the input.",
    ),
    "short-watchdog-wait": NoteType(
        "`stonith-watchdog-timeout` is less than twice the watchdog timeout.",
        Undecided(_RUNS_ONCE, "an isolated node self-fences within stonith-watchdog-timeout"),
        "Set `stonith-watchdog-timeout` to at least twice `SBD_WATCHDOG_TIMEOUT`.",
    ),
    "short-msgwait": NoteType(
        "`msgwait` is less than twice the SBD disk's watchdog timeout, or exceeds that timeout "
        "by less than 4 s.",
        Undecided(_RUNS_ONCE, "a node that loses the SBD disk self-fences within msgwait"),
        "While the cluster is stopped, recreate the SBD header with a longer `msgwait`.",
    ),
    "short-start-delay": NoteType(
        "`SBD_DELAY_START` is shorter than the time that fencing takes.",
        NoEffect("no property requires a fenced node to rejoin"),
        "Raise `SBD_DELAY_START`.",
    ),
    "short-fencing-timeout": NoteType(
        "The fencing timeout is less than 1.2 x SBD's `msgwait`.",
        Undecided(_AFTER_CRASH, "SBD fencing completes before it times out"),
        "Raise `stonith-timeout`, or the device's own timeout if it has one.",
    ),
    "slow-fencing": NoteType(
        "The measured fencing time exceeds the fencing timeout.",
        Defect(_AFTER_CRASH, "fencing completes before it times out"),
        "Raise `stonith-timeout`, or the device's own timeout if it has one.",
    ),
    "fencing-timeout-margin": NoteType(
        "`stonith-timeout` is less than crmsh's `token` + `consensus` + 1.2 x `msgwait`.",
        NoEffect("SUSE's guide requires only 1.2 x msgwait"),
        "Raise `stonith-timeout` to that sum.",
    ),
    "cluster-not-ready": NoteType(
        "The status does not show a quorate cluster with a DC, running daemons and no pending "
        "fencing.",
        Undecided((*AVAILABILITY, *_RECOVERY), "the cluster is healthy before the next fault"),
        "Repair the cluster, and save the whole status again.",
    ),
    "resource-not-running": NoteType(
        "The status does not show that an enabled resource is running or promoted.",
        Undecided(_RECOVERY, "the resource can start"),
        "Find out why the resource does not run, and save the status again.",
    ),
    "fence-device-stopped": NoteType(
        "The status does not show that an enabled fence device is running.",
        Undecided((*_RECOVERY, "survives-partition"), "the fence device works"),
        "Find out why the device does not start, and save the status again.",
    ),
    "node-in-standby": NoteType(
        "A node is in standby or maintenance mode, so it takes over no resources.",
        InConfig("fail", _RECOVERY),
        "End the standby or maintenance mode when the work is done.",
    ),
    "leftover-constraint": NoteType(
        "A move or ban command left a location constraint behind.",
        InConfig("fail", _PLACEMENT),
        "Remove the constraint with `pcs resource clear` or `crm resource clear`.",
    ),
    "ticket": NoteType(
        "A resource depends on a ticket, and only this site is checked.",
        Conditional(_RUNS_ONCE, "no other site holds the same ticket"),
    ),
    "no-ping-resource": NoteType(
        "A rule bans a resource unless a node attribute such as `pingd` is set, and no "
        "resource is known to set that attribute.",
        Undecided(_RECOVERY, "something else sets the node attribute that the rule tests"),
        "Add a clone of `ocf:pacemaker:ping` that sets the attribute, or correct the rule.",
    ),
    "ping-score-unknown": NoteType(
        "A rule needs a minimum ping score, and the input hides `host_list` or `multiplier`.",
        Conditional(_RECOVERY, "the ping score can reach the threshold of its rule"),
    ),
    "colocation-without-role": NoteType(
        "A resource follows any instance of a promotable clone, not only the promoted one.",
        InConfig("fail", ("runs-with-dependencies",)),
        "Colocate the resource with the clone's Promoted role.",
    ),
    "needs-notify": NoteType(
        "The DRBD or pgsqlms agent refuses to start in a clone without `notify=true`.",
        Defect(_RECOVERY),
        "Set the meta attribute `notify=true` on the clone.",
    ),
    "no-notify": NoteType(
        "A database agent learns of a new primary through notifications, which are off.",
        Undecided(_RECOVERY, _IS_NOTIFIED),
        "Set the meta attribute `notify=true` on the clone.",
    ),
    "hidden-notify": NoteType(
        "An export hides whether a replicating agent gets notifications.",
        Conditional(_RECOVERY, _IS_NOTIFIED),
        USE_EXPORT,
    ),
    "extreme-time": NoteType(
        "A timeout is so short, or a delay so long, that it can stop a failover.",
        Undecided(_RECOVERY, "no extreme timeout or delay stops the failover"),
        "Check the unit, or restore the default.",
    ),
    "no-recovery": NoteType(
        "`on-fail` prevents the recovery of a failed resource.",
        InConfig("fail", ("moves-after-failure",)),
        "Unless this is intended, remove `on-fail` from the operation.",
    ),
    "used-twice": NoteType(
        "Two resources, or the instances of a clone, may use one device or address on several "
        "nodes at once. The files do not show whether the nodes really share it.",
        Undecided(EVERY_PROPERTY, "no two nodes use the same device or address at once"),
        "Give each resource its own device or address, or use a cluster file system such as GFS2.",
    ),
    "no-lock-manager": NoteType(
        "A cluster file system or a shared volume group needs a lock manager that no resource "
        "starts.",
        Undecided(
            (*_RECOVERY, "online-needs-dependencies"),
            "the lock manager runs on every node before Pacemaker starts",
        ),
        "Add a clone of `ocf:pacemaker:controld`, and of `lvmlockd` for a shared volume group.",
    ),
    "clustered-array": NoteType(
        "`mdraid` is cloned, which the agent allows only for a clustered array.",
        Conditional((*_RECOVERY, "online-needs-dependencies"), "the cloned array is clustered"),
    ),
    "no-promotion-score": NoteType(
        "The status shows a promotion score for the primary, but for no standby.",
        Undecided(_RECOVERY, "a standby gets a promotion score when the primary fails"),
        "Repair the replication, and export the cluster again.",
    ),
    "negative-promotion-score": NoteType(
        "An instance has a negative promotion score and cannot be promoted.",
        InConfig("fail", _RECOVERY),
        "Repair the instance's replication, and export the cluster again.",
    ),
    "address-of-node": NoteType(
        "A virtual IP address is the permanent address of a cluster node.",
        Undecided((*AVAILABILITY, *_RECOVERY), "no node has this address as its own"),
        "Give the resource an address that no machine uses.",
    ),
    "address-not-colocated": NoteType(
        "An IP address is ordered with a service or meant for SAP HANA, but may run elsewhere.",
        Defect(_RECOVERY, _REACHES_SERVICE),
        "Colocate the address with the service, or with the Promoted role of its clone.",
    ),
    "address-on-standby": NoteType(
        "An IP address follows any instance of a promotable clone, so it can run on a standby.",
        Defect(_RECOVERY, _REACHES_SERVICE),
        "Colocate the address with the clone's Promoted role.",
    ),
    "unattached-address": NoteType(
        "An IP address is tied to no service, and a database or well-known server has no address.",
        Undecided(_RECOVERY, _REACHES_SERVICE),
        "Colocate the address with its service.",
    ),
    "hana-without-address": NoteType(
        "No IP address is colocated with the SAP HANA primary.",
        NoEffect("no property covers how clients find the primary"),
        "Colocate the clients' IP address with the Promoted role.",
    ),
    "hana-not-registered": NoteType(
        "Without `AUTOMATED_REGISTER`, SAP HANA fails over only once.",
        NoEffect("the recovery properties cover a single failover"),
        "Register the former primary after each failover, or set `AUTOMATED_REGISTER=true`.",
    ),
    "no-stickiness": NoteType(
        "Resources without stickiness may move whenever a node joins.",
        InConfig("fail", ("stays-after-failover",)),
        "Set a positive `resource-stickiness` in the resource defaults.",
    ),
    "expired-rule": NoteType(
        "A rule has expired.",
        NoEffect("neither Pacemaker nor the model applies the rule"),
        "Delete the rule.",
    ),
    "never-promoted": NoteType(
        "A constraint refers to the promoted role of a resource that is not promotable.",
        NoEffect("neither Pacemaker nor the model applies the constraint"),
        "Make the clone promotable, or remove the role from the constraint.",
    ),
    "ignored-colocation": NoteType(
        "Pacemaker ignores a colocation between two tags or templates.",
        InConfig("fail", _PLACEMENT),
        "Write the colocation with resource sets instead.",
    ),
    "node-health": NoteType(
        "`node-health-strategy` is set, and every node is assumed to stay healthy.",
        NoEffect("a node that becomes unhealthy during a failover is a second fault"),
    ),
    "ignored-delay": NoteType(
        "This version of Pacemaker does not support per-node fencing delays.",
        InConfig("fail", ("survives-partition",)),
        "Use a separate fence device for each node, each with its own delay.",
    ),
    "several-files": NoteType(
        "The folder has several files that describe the cluster, and only one was read.",
        Conditional(
            EVERY_PROPERTY, "the CIB that was read is the current one", is_about_unread=True
        ),
        "Name the current file on the command line.",
    ),
    "second-status": NoteType(
        "The model starts from the CIB's own status. A separate status must only show health.",
        Conditional((*AVAILABILITY, "moves-after-failure"), "the status in the CIB is current"),
    ),
    "pcs-config-only": NoteType(
        "The output of `pcs config` may omit standby, node attributes and fail counts.",
        Conditional(
            _RECOVERY, "no standby mode, node attribute or fail count is missing from the input"
        ),
        USE_EXPORT,
    ),
    "maybe-cut-short": NoteType(
        "The crmsh configuration has no `property` statement, so it may be truncated.",
        Conditional(EVERY_PROPERTY, "the input is the whole configuration"),
        USE_EXPORT,
    ),
    "build-script": NoteType(
        "The cluster was read from the pcs or crm commands that build it.",
        Conditional(EVERY_PROPERTY, "the commands build the whole cluster"),
        USE_EXPORT,
    ),
    "build-guide": NoteType(
        "The commands come from a Markdown guide, whose steps may be optional or alternatives.",
        Conditional(
            EVERY_PROPERTY, "you run every code block of the guide on each node that needs it"
        ),
        USE_EXPORT,
    ),
    "not-started": NoteType(
        "A build script may not start a node or SBD, or omits a restart that a change needs.",
        Undecided(
            EVERY_PROPERTY, "every node runs the configured services with their final settings"
        ),
        "Add the missing start or restart to the script.",
    ),
    "pcs-may-refuse": NoteType(
        "A build script sets a value that Pacemaker accepts, but some versions of pcs refuse.",
        Undecided(EVERY_PROPERTY, "the installed version of pcs accepts the value"),
        "Write the value as the message suggests.",
    ),
    "undefined-host": NoteType(
        "A build script changes the cluster over ssh, but does not define the host.",
        Undecided(EVERY_PROPERTY, "every command runs on a node of this cluster"),
        "Define the host in the script, or check an export of the running cluster.",
    ),
    "bootstrap-defaults": NoteType(
        "The settings that `crm cluster init` chooses depend on the version and the platform.",
        Conditional(EVERY_PROPERTY, "crm cluster init uses the defaults of crmsh 4.4"),
        USE_EXPORT,
    ),
    "misplaced-attribute": NoteType(
        "Pacemaker ignores a meta attribute that is written as a parameter.",
        NoEffect("the resource is checked without the attribute, which is how it runs"),
        "Move the attribute to the resource's meta attributes.",
    ),
}
