"""What each note about a Windows cluster means, and how it changes the verdicts.

A cluster file describes a design, so a key that it omits has its documented default. An export
describes a real cluster, so a property that it omits is unknown, and proofs that use the default
are conditional.
"""

from quorate.checker.note_types import (
    EVERY_PROPERTY,
    USE_EXPORT,
    Conditional,
    Defect,
    InConfig,
    NoEffect,
    NoteType,
    Undecided,
)

# A trailing * also matches the variants of a property, whose names continue with "-if-".
_QUORUM = ("survives-*", "last-man-stands*", "tie-is-broken", "planned-stop-*", "recovers")
_FAILOVER = (
    "comes-back-*",
    "can-*",
    "completes*",
    "served-again*",
    "not-left-failed*",
    "failover-happens*",
    "failback-happens*",
)
_UPTIME = (*_QUORUM, *_FAILOVER)
_APART = ("anti-affinity*", "never-together*")
_PLACEMENT = (*_FAILOVER, *_APART, "next-owner*", "right-owner*")
_ORDER = ("online-needs-dependencies*", "offline-in-reverse*", "no-lost-write*")
_RUNS_ONCE = ("no-dual-activity*", "vm-runs-once*", "isolated-machine-runs-once*")
_SITE_LOSS = ("survives-site*", "survives-risk", "survives-*two-*", "can-run-without-site*")
_NODE_LOSS = (
    "survives-crash",
    "survives-*two-*",
    "survives-freeze",
    "survives-stalled-disk",
    "survives-kill",
    "survives-cut",
)

_AS_CONFIGURED = NoEffect("the cluster is checked with this setting as it is")
_FILE_DEFAULT = NoEffect("omitting a key from a cluster file is the same as writing its default")
_IGNORED = NoEffect("Windows ignores the setting too")
_ANY_VOTE = NoEffect("the proofs cover every choice of the node that loses its vote")
_NO_SITE_LOSS = Conditional(_NODE_LOSS, "no site fails as a whole")
_VERSION = Conditional((*_UPTIME, *_RUNS_ONCE), "the cluster runs the assumed Windows version")
_WITNESS_OWNERS = Conditional(_UPTIME, "every node is a possible owner of the witness")
_OMITTED_ROLES = Conditional(
    ("recovers", *_PLACEMENT, *_ORDER, *_RUNS_ONCE),
    "the roles that were left out are configured correctly",
    is_about_unread=True,
)

_NOT_ON_DFS = "the witness is a share on one server, and not on DFS"
_STATE_VERSION = "State the Windows version in the cluster file or the settings file."
_NAME_DISKS = "Name the disks or volumes that hold the resource's data in `writes_to`."
_DEPEND_ON_DISKS = "Make each resource depend on every disk that holds its data."

OF_UNREADY_REPLICAS = {"replica-not-ready", "replica-cut-off", "replica-not-joined"}
"""The notes that leave it unknown whether an availability group is taken over."""

NOTES = {
    # The design, in cluster files and exports.
    "quorum-mode": NoteType(
        "Microsoft recommends a different quorum mode for these nodes.",
        _AS_CONFIGURED,
        "Use `Set-ClusterQuorum` to choose the mode that the note names.",
    ),
    "witness-on-node": NoteType(
        "The witness is on a cluster node, so one crash takes away two votes.",
        InConfig("fail", _QUORUM),
        "Move the witness to a server outside the cluster.",
    ),
    "witness-with-nodes": NoteType(
        "The witness shares a site with cluster nodes.",
        InConfig("fail", _SITE_LOSS),
        "Move the witness to a site without nodes, or use a cloud witness. If failover to the "
        "other sites is manual, move it to the main site.",
    ),
    "witness-on-cluster": NoteType(
        "The cluster itself runs the file server that hosts its witness.",
        InConfig("unknown", ("survives-*", "recovers")),
        "Move the witness to a server outside the cluster.",
    ),
    "witness-on-dfs": NoteType(
        "The witness is on DFS, so each side of a partition may get its own copy.",
        InConfig("unknown", EVERY_PROPERTY),
        "Use an ordinary file share or a cloud witness.",
    ),
    "witness-like-dfs": NoteType(
        "The witness's path could be that of a DFS namespace.",
        Conditional(EVERY_PROPERTY, _NOT_ON_DFS),
        "Use an ordinary file share or a cloud witness.",
    ),
    "witness-probably-dfs": NoteType(
        "The witness's path has several signs of a DFS namespace.",
        Undecided(EVERY_PROPERTY, _NOT_ON_DFS),
        "Use an ordinary file share or a cloud witness.",
    ),
    "witness-address": NoteType(
        "The witness is given as an IP address, which might belong to a node.",
        Conditional(_UPTIME, "the witness's IP address does not belong to a cluster node"),
    ),
    "witness-site": NoteType(
        "The cluster has sites, but the witness is not assigned to one.",
        Conditional((*_SITE_LOSS, "survives-cut"), "the witness is outside all listed sites"),
        "Set `site` under `[witness]`.",
    ),
    "witness-disk-site": NoteType(
        "The cluster has several sites, and the input does not say which one has the witness disk.",
        Undecided(
            (*_SITE_LOSS, "survives-cut"), "the witness disk survives the loss of any listed site"
        ),
        "Set `site` under `[witness]`. If the disk is mirrored between the sites, accept the note.",
    ),
    "witness-paths": NoteType(
        "The cluster file does not limit which nodes can reach the disk witness.",
        _FILE_DEFAULT,
        "If some nodes cannot reach the disk, list the others in `reached_by`.",
    ),
    "s2d-disk-witness": NoteType(
        "Storage Spaces Direct does not support a disk witness.",
        Defect(_UPTIME, "the witness disk works without the storage pool"),
        "Use a file share witness or a cloud witness.",
    ),
    "nodes-without-vote": NoteType(
        "Some nodes have no vote, so they cannot keep the cluster running.",
        InConfig("fail", _QUORUM),
        "Unless this is intended, set the nodes' `NodeWeight` to 1.",
    ),
    "votes-in-manual-site": NoteType(
        "Nodes in a site with manual failover have a vote, so that site affects quorum.",
        InConfig("fail", _QUORUM),
        "Set the nodes' `NodeWeight` to 0, and keep the witness outside that site.",
    ),
    "manual-failover": NoteType(
        "The cluster need not survive the loss of a site, because failover is declared manual.",
        NoEffect("the file waives this requirement, and the roles get a recovery drill instead"),
        "If the cluster must survive that loss, remove `manual_failover` from the other sites.",
    ),
    "sites-not-checked": NoteType(
        "The nodes seem to be in several sites, but no sites are defined.",
        _NO_SITE_LOSS,
        "Give each node a `site` in the cluster file or the settings file.",
    ),
    "default-promises": NoteType(
        "The file has no `[survives]` table, so the default requirements apply.",
        _FILE_DEFAULT,
        "Add a `[survives]` table if your requirements differ.",
    ),
    "impossible-promise": NoteType(
        "A requirement names more faults than can happen in this cluster.",
        NoEffect("all the faults that can happen are checked"),
        "Lower the number or remove the fault, under `[survives]` or `[groups.survives]`.",
    ),
    "default-version": NoteType(
        "The cluster file does not name a Windows version.",
        _FILE_DEFAULT,
        _STATE_VERSION,
    ),
    "data-site": NoteType(
        "The input does not say which sites store a role's data.",
        Conditional(
            ("can-run-without-site*", "data-in-reach*"),
            "the role's storage survives the loss of any site",
        ),
        "List the role's disks and their sites under `[[storage]]`.",
    ),
    "disks-without-data": NoteType(
        "A role has disks, but no resource names them in `writes_to`.",
        NoEffect(
            "a resource that depends on a disk is checked to stop before that disk, and "
            "`unused-disk` and `disk-of-other-service` report the other disks"
        ),
        _NAME_DISKS,
    ),
    "disk-of-other-service": NoteType(
        "SQL Server or a file server does not depend on a disk that another resource uses.",
        Conditional(_ORDER, "each server keeps data only on the disks that it depends on"),
        _DEPEND_ON_DISKS,
    ),
    "unused-disk": NoteType(
        "No resource depends on one of a role's disks.",
        Conditional(_ORDER, "no resource keeps data on a disk that nothing depends on"),
        _DEPEND_ON_DISKS,
    ),
    "manual-start": NoteType(
        "A role does not start automatically, so it stays offline after a crash.",
        _AS_CONFIGURED,
        "Unless this is intended, give the role a priority other than No Auto Start.",
    ),
    "owner-without-subnet": NoteType(
        "A possible owner is not in the subnet of an IP address that the role needs.",
        InConfig("fail", _FAILOVER),
        "Add an IP address for that subnet with an OR dependency, or remove the owner.",
    ),
    "owner-without-disk": NoteType(
        "A possible owner is not connected to a disk that the role needs.",
        InConfig("fail", _FAILOVER),
        "Connect the node to the disk, or remove it from the possible owners.",
    ),
    "crowded-anti-affinity": NoteType(
        "There are too few nodes to keep the roles with anti-affinity apart.",
        InConfig("fail", (*_FAILOVER, *_APART)),
        "Add possible owners, or keep fewer roles apart.",
    ),
    "contested-owner": NoteType(
        "Roles with enforced anti-affinity prefer the same node.",
        Undecided(("failback-happens",), "anti-affinity leaves the preferred owner free"),
        "Give the roles different preferred owners.",
    ),
    "apart-from-nothing": NoteType(
        "A role must be kept apart, but shares no anti-affinity class with another role.",
        NoEffect("there is no pair of roles to check"),
        "Give the roles a common name in `AntiAffinityClassNames`.",
    ),
    "failback-without-owners": NoteType(
        "Failback is enabled for a role that has no preferred owners.",
        InConfig("fail", ("can-fail-back",)),
        "Set preferred owners with `Set-ClusterOwnerNode`, or disable failback.",
    ),
    "owners-only-preferred": NoteType(
        "A role can also run outside the sites or subnets of its preferred owners.",
        NoEffect("failover to every possible owner is checked"),
        "If the role must stay there, restrict its possible owners.",
    ),
    "impossible-owner": NoteType(
        "A preferred owner is not a possible owner of all the role's resources.",
        InConfig("fail", ("preferred-owners-usable", "can-fail-back")),
        "Make the node a possible owner, or remove it from the preferred owners.",
    ),
    "may-run-twice": NoteType(
        "Neither a disk reservation nor fencing keeps a role on a single node.",
        InConfig("fail", _RUNS_ONCE),
        "Make the application depend on a cluster disk. If two copies are harmless, set "
        "`stateless = true`.",
    ),
    "migration-without-vm": NoteType(
        "Live migration is set for a role that has no virtual machine.",
        _IGNORED,
        "Remove the setting.",
    ),
    "offline-action-without-vm": NoteType(
        "`offline_action` is set for a resource that is not a virtual machine.",
        _IGNORED,
        "Remove the setting.",
    ),
    "missing-dependency": NoteType(
        "A resource lacks a dependency that Windows requires for its type.",
        # `required-dependencies` fails only if the role has a resource of the required type.
        Undecided(
            (*_ORDER, *_FAILOVER),
            "the resources work without the dependencies that their types require",
        ),
        "Add the dependency with `Add-ClusterResourceDependency`.",
    ),
    "disk-not-depended-on": NoteType(
        "A resource writes to a disk that it does not depend on.",
        InConfig("fail", ("no-lost-write", "vm-has-disk")),
        _DEPEND_ON_DISKS,
    ),
    "disk-of-other-role": NoteType(
        "A resource writes to a disk that belongs to another role.",
        InConfig("fail", ("no-lost-write", "vm-has-disk")),
        "Move the disk into the resource's role, and add a dependency on it.",
    ),
    "vm-data-unknown": NoteType(
        "The input does not say where a virtual machine keeps its files.",
        Conditional(
            (*_ORDER, *_RUNS_ONCE),
            "each virtual machine keeps its files on a shared volume or a disk that it depends on",
        ),
        _NAME_DISKS,
    ),
    "vm-storage-assumed": NoteType(
        "A virtual machine's role has no disk or volume, so its files may be on one node.",
        Conditional(_FAILOVER, "the virtual machine's files are on shared storage"),
        _NAME_DISKS,
    ),
    "lease-too-long": NoteType(
        "An availability group's lease can outlast failure detection, which allows two primaries.",
        InConfig("fail", ("no-dual-activity",)),
        "Lower `LeaseTimeout`, or raise the heartbeat thresholds.",
    ),
    "partner-in-manual-site": NoteType(
        "An availability group can fail over automatically to a site that is declared manual.",
        NoEffect("the model follows the replicas' failover modes"),
        "Keep the automatic failover partners in the main site.",
    ),
    "too-many-synchronous": NoteType(
        "An availability group has more synchronous replicas than SQL Server allows.",
        Defect(_FAILOVER, "SQL Server accepts more synchronous replicas than it documents"),
        "Use asynchronous commit for the replicas beyond the limit.",
    ),
    "replica-failback": NoteType(
        "An availability group can fail back automatically, which causes a second outage.",
        NoEffect("the model includes the failback"),
        "Turn failback off, and move the group back with a planned failover in SQL Server.",
    ),
    "long-dns-ttl": NoteType(
        "Clients can cache a role's old address for longer than the takeover objective.",
        NoEffect("name resolution is outside the model"),
        "Lower `HostRecordTTL`, or set `RegisterAllProvidersIP` to 1.",
    ),
    "lease": NoteType(
        "The cluster file omits an availability group's lease timeout or the heartbeat settings.",
        _FILE_DEFAULT,
        "Add these settings if your cluster does not use the defaults.",
    ),
    "mixed-replication": NoteType(
        "A resource uses both synchronously and asynchronously replicated storage, so a data file "
        "can be ahead of its log after a failover.",
        Defect(
            ("can-recover-by-hand",),
            "no database or application needs its synchronous and asynchronous copies to match",
        ),
        "Replicate the disks in the same mode and consistency group. If their data is unrelated, "
        "accept the note.",
    ),
    "replication-mode": NoteType(
        "Storage has copies in several sites, but the input does not say how they are replicated.",
        Conditional(
            ("survives-site*", "data-in-reach*", "can-run-after-*", "comes-back-after-crash*"),
            "the storage is replicated synchronously (set replication under [[storage]])",
        ),
        "Set `replication` under `[[storage]]`.",
    ),
    "replication-source": NoteType(
        "The site that is taken for the source of an asynchronous copy is not listed first.",
        Conditional(("data-in-reach*",), "the storage is replicated from the main site"),
        "Set `source` under `[[storage]]`.",
    ),
    "volume-in-one-site": NoteType(
        "A shared volume does not survive the loss of a site, and the input lists no role.",
        Undecided(("survives-site",), "no role that must outlive a site uses its local volumes"),
        "Replicate the volume, and list the roles that use it.",
    ),
    "listener-owners": NoteType(
        "The possible owners of a listener omit the replicas in the recovery site.",
        Undecided(("can-recover-by-hand",), "the listener can come online in the recovery site"),
        "Make the nodes of all replicas possible owners of the listener and its addresses.",
    ),
    "primary-replica": NoteType(
        "The files do not show which replica is the primary.",
        Conditional(_FAILOVER, "the primary replica is in the automatic failover set"),
        "List the primary replica first in a cluster file, or add `role_desc` to a query.",
    ),
    "target-without-replica": NoteType(
        "A node is in an automatic failover set, but `hosted_by` lists no replica there.",
        InConfig("fail", _FAILOVER),
        "List all replicas with their modes in `replicas`.",
    ),
    "in-sync": NoteType(
        "An availability group fails over automatically only to a synchronized replica.",
        Conditional(_FAILOVER, "the secondary replicas are synchronized"),
    ),
    "replica-hosts": NoteType(
        "An availability group's primary has manual failover, and is on a node of a failover "
        "cluster instance.",
        Conditional(
            _FAILOVER, "each failover cluster instance hosts a replica of the availability group"
        ),
        "List the hosts of the replicas in `hosted_by`.",
    ),
    "follows-instance": NoteType(
        "A failover cluster instance hosts an availability group's primary replica.",
        Conditional(_FAILOVER, "the availability group's instance comes online on the same node"),
    ),
    "replica-without-subnet": NoteType(
        "A listener has no IP address in the subnet of a replica with manual failover.",
        NoEffect("the recovery drill counts no node without an address"),
        "Add an IP address for that subnet to the listener.",
    ),
    "scale-out": NoteType(
        "A scale-out file server has a leader on its owner, and a clone on every other node.",
        Conditional(
            ("right-owner*", "stale-remembered", "failures-counted", "failover-needs-cause*"),
            "the clones of a scale-out file server do not affect where its leader runs",
        ),
    ),
    "copies-complete": NoteType(
        "A role can move to a Storage Replica copy only if that copy is complete.",
        Conditional((*_FAILOVER, "data-in-reach*"), "the Storage Replica copies are complete"),
    ),
    "old-format": NoteType(
        "The file uses a key from an earlier release that needs attention.",
        NoEffect("the note says how the key is read, and the cluster is checked that way"),
        "Update the key as the note describes.",
    ),
    "encoding": NoteType(
        "The file is not UTF-8, and is read as Windows-1252.",
        NoEffect("a different code page would change only how names are displayed"),
        "Save the file as UTF-8.",
    ),
    "invalid-change": NoteType(
        "A change that `advise` tried would make the file invalid.",
        NoEffect("the change is not offered"),
    ),
    # The state of the cluster when it was exported.
    "node-down": NoteType(
        "A node was down, paused or otherwise not up when the cluster was exported.",
        Undecided(_UPTIME, "all nodes are brought back up"),
        "Start or resume the node, and export the cluster again.",
    ),
    "witness-offline": NoteType(
        "The witness was not online when the cluster was exported.",
        Undecided(_UPTIME, "the witness is brought back online"),
        "Bring the witness online, and export the cluster again.",
    ),
    "current-votes": NoteType(
        "The current votes differ from the votes of the healthy cluster.",
        Undecided(_UPTIME, "dynamic quorum has restored the usual votes"),
        "Export the cluster again once all nodes and the witness are up.",
    ),
    "quorum-forced": NoteType(
        "The cluster was running with forced quorum when it was exported.",
        Undecided(EVERY_PROPERTY, "the cluster returns from forced to normal quorum"),
        "Let the other nodes rejoin, and export the cluster again.",
    ),
    "not-online": NoteType(
        "Roles or resources had been taken offline when the cluster was exported.",
        Conditional(_FAILOVER, "the offline resources are brought online"),
        "Bring the resources online, and export the cluster again.",
    ),
    "resource-not-ready": NoteType(
        "Roles or resources had failed, or were in a transition, when the cluster was exported.",
        Undecided(_FAILOVER, "the resources are repaired and brought online"),
        "Bring the resources online, and export the cluster again.",
    ),
    "unhealthy": NoteType(
        "A network, disk, pool, volume or replica was not healthy when the cluster was exported.",
        Undecided(
            (*_UPTIME, "data-in-reach*", "no-lost-write*"), "every component is healthy again"
        ),
        "Repair the component, and export the cluster again.",
    ),
    "replica-not-ready": NoteType(
        "A replica with automatic failover was not synchronized when the cluster was exported.",
        Undecided(_FAILOVER, "every replica with automatic failover has caught up"),
        "Export the cluster again once the replica is synchronized.",
    ),
    "replica-behind": NoteType(
        "A synchronous replica with manual failover was not synchronized when the cluster was "
        "exported.",
        Undecided(
            ("can-commit-*", "can-recover-by-hand"), "every synchronous replica has caught up"
        ),
        "Export the cluster again once the replica is synchronized.",
    ),
    "running-together": NoteType(
        "Roles with anti-affinity shared a node when the cluster was exported.",
        Undecided(_APART, "the roles that now share a node are moved apart"),
        "Move the role with `Move-ClusterGroup`, and export the cluster again.",
    ),
    "misplaced-role": NoteType(
        "A role was on a node that is not one of its possible owners.",
        Undecided(_PLACEMENT, "the role is first moved to a possible owner"),
        "Move the role with `Move-ClusterGroup`, and export the cluster again.",
    ),
    "different-moments": NoteType(
        "Two listings disagree about the state of the same object.",
        NoEffect(
            "the latest state is used, and listings that disagree about a setting are refused"
        ),
        USE_EXPORT,
    ),
    # Parts of an export that are missing or were not read.
    "output-not-read": NoteType(
        "A file or a part of the export was not read, and may contain settings.",
        Conditional(
            EVERY_PROPERTY,
            "the unread parts of the export contain no cluster settings",
            is_about_unread=True,
        ),
        USE_EXPORT,
    ),
    "unknown-lines": NoteType(
        "Some skipped lines speak of votes, owners or the state of a node.",
        Conditional(
            EVERY_PROPERTY, "the skipped lines contain no cluster settings", is_about_unread=True
        ),
        USE_EXPORT,
    ),
    "one-node-listed": NoteType(
        "Only one node is listed, so other nodes may be missing.",
        InConfig("unknown", EVERY_PROPERTY),
        USE_EXPORT,
    ),
    "bare-node-names": NoteType(
        "The nodes are listed only by name, and the end of the list is unclear.",
        Conditional(_UPTIME, "the last name in the node list is a node"),
        USE_EXPORT,
    ),
    "witness-unknown": NoteType(
        "The export does not say whether there is a witness.",
        Conditional(EVERY_PROPERTY, "the cluster has no witness"),
        USE_EXPORT,
    ),
    "witness-not-read": NoteType(
        "A command that may choose or change the witness could not be read.",
        Undecided(_QUORUM, "the unread command leaves the quorum mode and the witness unchanged"),
        USE_EXPORT,
    ),
    "witness-owners": NoteType(
        "The export does not list the possible owners of the disk witness.",
        _WITNESS_OWNERS,
        USE_EXPORT,
    ),
    "lost-list": NoteType(
        "The export has a type name in place of the witness's possible owners.",
        _WITNESS_OWNERS,
        USE_EXPORT,
    ),
    "lost-sites": NoteType(
        "The export has a type name in place of the nodes' fault domains.",
        _NO_SITE_LOSS,
        "Give each node a `site` in the cluster file or the settings file.",
    ),
    "cut-value": NoteType(
        "A value was truncated by the console, and is left out.",
        InConfig("unknown", EVERY_PROPERTY),
        USE_EXPORT,
    ),
    "parameters-not-read": NoteType(
        "The export script could not read the parameters of a network name or an IP address.",
        Conditional(
            _UPTIME, "the unread names and addresses belong to neither the witness nor another site"
        ),
        "Find out why `Get-ClusterParameter` fails, and export the cluster again.",
    ),
    "joined-names": NoteType(
        "An anti-affinity class name may be several names joined by spaces.",
        NoEffect(
            "no other class name shares a word with it, so both readings keep the same roles apart"
        ),
    ),
    "unreadable-row": NoteType(
        "A table row cannot be read, so some roles are not checked.",
        _OMITTED_ROLES,
        USE_EXPORT,
    ),
    "incomplete-roles": NoteType(
        "Some roles are not checked, because the export lists only a part of them.",
        _OMITTED_ROLES,
        USE_EXPORT,
    ),
    "empty-roles": NoteType(
        "Roles that have no resources in the export are left out.",
        Conditional(
            ("recovers", *_APART), "the roles that were exported without resources are empty"
        ),
    ),
    "other-roles": NoteType(
        "Groups that look like core groups or available storage are left out.",
        Conditional(("recovers", *_APART), "the groups that were left out serve no application"),
    ),
    "azure-local-services": NoteType(
        "The groups that manage Azure Local are left out.",
        NoEffect("Azure Local configures these groups, and no role needs them to fail over"),
    ),
    "application-in-core-group": NoteType(
        "An application is not checked, because it is in one of the cluster's own groups.",
        _OMITTED_ROLES,
        "Move the application into a role of its own.",
    ),
    "unknown-pool": NoteType(
        "Storage Spaces Direct is on, but the export does not list its storage pool.",
        Conditional(_UPTIME, "the storage pool and its volumes stay online"),
        USE_EXPORT,
    ),
    "early-site-pools": NoteType(
        "The Windows version predates a storage pool for each site.",
        Defect(_UPTIME, "this Windows version supports a pool in each site"),
        "Correct `version`, or remove `pool_per_site`.",
    ),
    "pool-per-site": NoteType(
        "A stretched cluster is taken to have a pool in each site.",
        Conditional(
            ("survives-*", "last-man-stands*", "no-dual-activity*"),
            "each site has its own pool",
        ),
    ),
    "copy-per-rack": NoteType(
        "The fault domain of a two-way mirror in a campus cluster is not given.",
        Conditional(
            ("survives-*", "last-man-stands*", "comes-back-after-crash*", "can-*"),
            "each two-way mirror has one copy in each rack",
        ),
    ),
    "unknown-volume-resiliency": NoteType(
        "The resiliency of a Storage Spaces Direct volume is not given.",
        Conditional(
            ("survives-*", "last-man-stands*", "comes-back-after-crash*", "can-*"),
            "every volume in the pool has at least the default resiliency",
        ),
    ),
    "idle-disks": NoteType(
        "Disks in available storage are left out.",
        NoEffect("no role uses them"),
    ),
    "unknown-version": NoteType(
        "The export does not show the Windows version.",
        _VERSION,
        _STATE_VERSION,
    ),
    "inferred-version": NoteType(
        "The Windows version is inferred from indirect evidence in the export.",
        _VERSION,
        _STATE_VERSION,
    ),
    "old-quorum-name": NoteType(
        "The name of the quorum type suggests Windows Server 2012 R2 or older.",
        NoEffect("`unknown-version` makes the proofs conditional until the version is given"),
        _STATE_VERSION,
    ),
    "default-votes": NoteType(
        "The export lacks the `NodeWeight` of some nodes.",
        Conditional(_UPTIME, "each node without an exported NodeWeight has a vote"),
        USE_EXPORT,
    ),
    "default-dynamic-quorum": NoteType(
        "The export lacks `DynamicQuorum`.",
        Conditional(_UPTIME, "dynamic quorum is on"),
        USE_EXPORT,
    ),
    "default-quorum-type": NoteType(
        "The export has a disk witness, but lacks `QuorumType`.",
        Conditional(_UPTIME, "the quorum type is not DiskOnly"),
        USE_EXPORT,
    ),
    "default-dependencies": NoteType(
        "The export lacks the dependencies of some resources.",
        Conditional((*_ORDER, *_FAILOVER), "the export lists every dependency"),
        USE_EXPORT,
    ),
    "address-network": NoteType(
        "The nodes are on different networks, and the export lacks the `Network` of an IP address.",
        Conditional(_FAILOVER, "each possible owner is on the network of the role's IP address"),
        USE_EXPORT,
    ),
    "no-owner-lists": NoteType(
        "The export lists neither possible nor preferred owners.",
        Conditional(_PLACEMENT, "no role has restricted or preferred owners"),
        USE_EXPORT,
    ),
    "no-possible-owners": NoteType(
        "The export does not list the possible owners of any resource.",
        Conditional(_PLACEMENT, "every node is a possible owner"),
        USE_EXPORT,
    ),
    "no-preferred-owners": NoteType(
        "The export lacks the preferred owners of some roles.",
        Conditional(_PLACEMENT, "the export lists all preferred owners"),
        USE_EXPORT,
    ),
    "volume-owners": NoteType(
        "The export lacks the possible owners of some Cluster Shared Volumes.",
        Conditional((*_FAILOVER, "data-in-reach*"), "every node can own the shared volumes"),
        USE_EXPORT,
    ),
    "default-offline-action": NoteType(
        "The export lacks the `OfflineAction` of some virtual machines.",
        Conditional(
            ("planned-keeps-memory*", "saved-is-restored*"),
            "virtual machines are saved when they are taken offline",
        ),
        USE_EXPORT,
    ),
    "default-resiliency": NoteType(
        "The export lacks `ResiliencyDefaultPeriod`.",
        Conditional(_RUNS_ONCE, "ResiliencyDefaultPeriod has its default value"),
        USE_EXPORT,
    ),
    "default-anti-affinity": NoteType(
        "The export lacks `ClusterEnforcedAntiAffinity`.",
        Conditional(_PLACEMENT, "anti-affinity is not enforced"),
        USE_EXPORT,
    ),
    "default-properties": NoteType(
        "The export lacks the restart, failover or anti-affinity settings of some roles.",
        Conditional(
            (*_PLACEMENT, "no-ping-pong*"),
            "the role settings that were not exported have their defaults",
        ),
        USE_EXPORT,
    ),
    "unknown-lease": NoteType(
        "The export lacks an availability group's lease timeout or the heartbeat settings.",
        Conditional(
            ("no-dual-activity*",),
            "the lease and heartbeat settings that were not exported have their defaults",
        ),
        USE_EXPORT,
    ),
    "no-role-rules": NoteType(
        "The export lacks the group sets or the affinity rules.",
        Conditional(_PLACEMENT, "no group set or affinity rule is missing from the export"),
        USE_EXPORT,
    ),
    # Build scripts.
    "powershell-script": NoteType(
        "The cluster is read from the PowerShell script that builds it.",
        Conditional(_UPTIME, "the cluster is built exactly as the script says"),
        USE_EXPORT,
    ),
    "script-address": NoteType(
        "A build script sets the address or network of an IP address resource.",
        Conditional(
            _FAILOVER,
            "the role's nodes are on the network of the IP address that the script sets",
            is_about_unread=True,
        ),
        USE_EXPORT,
    ),
    "script-nodes": NoteType(
        "A build script computes its list of nodes, so the settings file supplies the list.",
        Conditional(
            EVERY_PROPERTY,
            "the settings file lists exactly the nodes of New-Cluster",
            is_about_unread=True,
        ),
    ),
    "script-roles": NoteType(
        "A build script configures roles, but none of them can be read.",
        Undecided(("recovers",), "the roles that were left out are configured correctly"),
        USE_EXPORT,
    ),
    # SQL Server's scripts and query results.
    "group-source": NoteType(
        "An availability group is read from SQL Server's script or query.",
        Conditional(_FAILOVER, "the availability group is exactly as its script or query says"),
        USE_EXPORT,
    ),
    "replica-setup": NoteType(
        "The scripts do not join every replica, or do not start every endpoint.",
        Conditional(_FAILOVER, "each replica has joined its group, and has a started endpoint"),
        "Add the secondaries' scripts, or the result of the query in the Windows guide.",
    ),
    "replica-cut-off": NoteType(
        "A replica's endpoint does not work, or its `ENDPOINT_URL` does not lead to it.",
        Defect(_FAILOVER, "the running replicas are connected"),
        "Start the endpoint, or correct the URL.",
    ),
    "replica-not-joined": NoteType(
        "The scripts set up a replica, but not its `JOIN`, its endpoint or a database.",
        Undecided(_FAILOVER, "each replica is connected, and its databases have joined the group"),
        "Add the missing statement, after a `:Connect` to that replica.",
    ),
    "copy-cut-off": NoteType(
        "An asynchronous secondary is not joined, or cannot be reached.",
        Undecided(("can-recover-by-hand",), "each asynchronous replica receives the data"),
        "Join the replica, start its endpoint, or correct its URL.",
    ),
    "no-seeding-grant": NoteType(
        "A secondary uses automatic seeding, but the group may not create databases there.",
        NoEffect("the databases may be restored by hand, and `in-sync` states the condition"),
        "Run `GRANT CREATE ANY DATABASE` on the secondary.",
    ),
    "no-database-failover": NoteType(
        "`DB_FAILOVER` is off, so an availability group ignores the failure of a database.",
        NoEffect("the failure of a single database is not among the required faults"),
        "Set `DB_FAILOVER = ON`.",
    ),
    "primary-not-automatic": NoteType(
        "The first host in `hosted_by` is not in the automatic failover set.",
        Undecided(_FAILOVER, "the primary replica is in the automatic failover set"),
        "List the primary replica first, or correct the set.",
    ),
    "address-in-one-subnet": NoteType(
        "A role has a single IP address, although its nodes share no subnet.",
        Undecided(_FAILOVER, "the role's IP address works on each of its nodes"),
        "Add an IP address in each subnet, with an OR dependency.",
    ),
    "overridden-group-script": NoteType(
        "A script or query result was named, but the settings file lists the replicas instead.",
        Undecided(_FAILOVER, "the settings file describes the replicas correctly"),
        "Remove the replicas from the settings file, or do not name SQL Server's file.",
    ),
    "listener-subnets": NoteType(
        "The files do not show whether a listener has an address in each replica's subnet.",
        Conditional(_FAILOVER, "each replica is in a subnet of the group's listener"),
        "Check the script that adds the listener, and list each node's `subnets` in the settings "
        "file.",
    ),
    "group-not-read": NoteType(
        "The definition of an availability group cannot be read with certainty.",
        Undecided(("recovers",), "the availability groups that were not read are correct"),
        USE_EXPORT,
    ),
    "replica-without-node": NoteType(
        "A replica's server is not a node of the cluster, so its group is not checked.",
        Undecided(("recovers",), "the availability groups that were not read are correct"),
        "Correct the name, or check an export if the server is a failover cluster instance.",
    ),
    "unused-group-script": NoteType(
        "A script about availability groups is next to the input, but was not read.",
        Conditional(("recovers",), "the unread .sql file does not apply to this cluster"),
        "Name the script too, or name the folder.",
    ),
    "other-cluster-type": NoteType(
        "An availability group has the `CLUSTER_TYPE` EXTERNAL or NONE.",
        NoEffect("the group is not a role of any Windows cluster"),
    ),
    "no-takeover": NoteType(
        "An availability group whose role cannot be checked has no working failover partner.",
        Defect(_FAILOVER, "an operator fails the group over"),
        "Give two replicas synchronous commit, automatic failover and a listener address.",
    ),
    "no-spare-secondary": NoteType(
        "An availability group whose role cannot be checked has no secondary to spare.",
        Defect(_FAILOVER, "commits may stop while a replica is down"),
        "Add a synchronous replica, or require fewer secondaries.",
    ),
    # Settings in an export.
    "no-automatic-failover": NoteType(
        "The commit and failover modes of an availability group allow no automatic failover.",
        InConfig("fail", _FAILOVER),
        "Give at least two replicas synchronous commit and automatic failover.",
    ),
    "half-failback-window": NoteType(
        "A failback window has only a start or only an end.",
        _IGNORED,
        "Set both `FailbackWindowStart` and `FailbackWindowEnd`, or neither.",
    ),
    "unknown-type": NoteType(
        "A resource of an unknown type is treated as a generic application.",
        Conditional(
            (*_FAILOVER, *_RUNS_ONCE), "resources of unknown types behave like generic applications"
        ),
    ),
    "cluster-name-subnets": NoteType(
        "The cluster's own network name has no IP address in the subnets of some nodes.",
        NoEffect("neither quorum nor failover depends on the cluster name"),
        "Give the cluster name an IP address in each subnet.",
    ),
    "unknown-priority-node": NoteType(
        "`LowerQuorumPriorityNodeId` does not match any node.",
        _ANY_VOTE,
        "Set the property to the id of an existing node, or to 0.",
    ),
    "unknown-preferred-site": NoteType(
        "`PreferredSite` does not name a single site with known nodes.",
        _ANY_VOTE,
        "Correct `PreferredSite`, or assign the nodes to their sites.",
    ),
    "reduced-threshold": NoteType(
        "A very large restart or failover threshold is checked as a smaller one.",
        NoEffect("a proof for the smaller threshold also holds for the larger one"),
    ),
    "racks-not-checked": NoteType(
        "The nodes are in several racks, and the loss of a rack is not checked.",
        Conditional(_NODE_LOSS, "no rack fails as a whole"),
        "Declare each rack as a site in the settings file.",
    ),
    "other-fault-domains": NoteType(
        "The export has racks or chassis, which are not modelled.",
        Conditional(_NODE_LOSS, "no rack or chassis fails as a whole"),
        "Describe each failure domain under `[[risks]]` in the settings file, and accept the note.",
    ),
    "vm-on-file-server": NoteType(
        "Some virtual machines keep their files on a file server.",
        Conditional(
            _RUNS_ONCE, "the file server lets only one node open a virtual machine's files"
        ),
    ),
    "shared-enclosures": NoteType(
        "A storage pool uses shared enclosures, whose cabling is not exported.",
        Conditional(_FAILOVER, "every node can reach the drives of the storage pool"),
    ),
    "role-preferred-site": NoteType(
        "`PreferredSite` is not used to place roles.",
        NoEffect("the proofs cover failover to every node that can take the role"),
    ),
    "no-drain-on-shutdown": NoteType(
        "`DrainOnShutdown` is off, so a shutdown stops a node's roles as a crash does.",
        Conditional(
            ("can-be-drained*", "planned-keeps-memory*"),
            "each node is drained before it is shut down",
        ),
        "Set `DrainOnShutdown` to 1.",
    ),
    "role-priority": NoteType(
        "`Priority` is not used to order the start of roles.",
        NoEffect("the proofs cover every start order"),
    ),
}
