"""The definition of every key of the native format.

The reader, the JSON Schema and the tables in docs/reference/keys.md are derived from `KEYS`.
"""

from collections.abc import Mapping
from functools import cache

from quorate.checker.notes import NoteKind
from quorate.families.windows.config import (
    CURRENT,
    MOST_FAULTS,
    MOST_NODES,
    MOST_SECONDS,
    MOST_VOTES,
    QUORUM_RULES,
    Cluster,
    Failing,
    Fault,
    Node,
    QuorumRule,
    Requirements,
    WindowsVersion,
    WitnessKind,
)
from quorate.families.windows.config.pool import FaultDomain, Resiliency
from quorate.families.windows.config.steps import MOST_STEPS
from quorate.families.windows.readers.exposure_keys import EXPOSURE_KEYS, available
from quorate.families.windows.readers.group_keys import (
    GROUP_KEYS,
    GROUP_SET_KEYS,
    REPLICATION_MODES,
    REPLICATION_WORDS,
)
from quorate.families.windows.readers.key import Key, RefusedKeyError, Shape, Touches
from quorate.families.windows.readers.spellings import ALIASES
from quorate.families.windows.readers.wait_keys import WAIT_KEYS

UNMODELLED_KEYS = (
    Key(
        "unmodelled",
        Shape.TABLES,
        "Settings that quorate does not model and that could change a verdict. The properties "
        "that they may affect are UNKNOWN. `quorate convert` writes these entries.",
        "[[unmodelled]]",
        otherwise="none",
    ),
    Key(
        "unmodelled[].setting",
        Shape.TEXT,
        "The setting and its value, as the vendor writes it.",
        'setting = "Priority = 0"',
        required=True,
    ),
    Key(
        "unmodelled[].touches",
        Shape.TEXT,
        "The properties that the setting may affect: all that depend on votes, or those about "
        "membership, survival or groups.",
        'touches = "groups"',
        required=True,
        choices=tuple(kind.value for kind in Touches),
    ),
    Key(
        "unmodelled[].why",
        Shape.TEXT,
        "What the setting does, and why that matters.",
        'why = "a group that does not start by itself is not modelled"',
        required=True,
    ),
    Key(
        "unmodelled[].about",
        Shape.TEXTS,
        "Limits the effect to properties of these groups.",
        'about = ["SQL"]',
        otherwise="all groups",
        least=1,
    ),
    Key(
        "unmodelled[].claims",
        Shape.TEXTS,
        "Limits the effect to properties with these names, for any number of faults.",
        'claims = ["next-owner"]',
        otherwise="all properties",
        least=1,
    ),
)


MAJORITY = "majority"
"""Since 2016, `Get-ClusterQuorum` prints this for every mode in which the nodes vote (wsfc.md 9.3).
The witness decides which one it is."""

_WITNESSES = (
    *((kind.title, kind.value) for kind in WitnessKind),
    ("Disk Witness", WitnessKind.DISK.value),
    ("File Share Witness", WitnessKind.FILE_SHARE.value),
    ("File Share Quorum Witness", WitnessKind.FILE_SHARE.value),
    ("Cloud Witness", WitnessKind.CLOUD.value),
)
WITNESS_WORDS = (*_WITNESSES, ("Physical Disk", WitnessKind.DISK.value))
"""The kinds of witness as the Failover Cluster Manager and `Get-ClusterResource` show them."""

_MAJORITIES = {rule.witness_kind: rule for rule in QUORUM_RULES if rule.nodes_vote}
_RULES = {rule.mode: rule for rule in QUORUM_RULES}

MODE_WORDS = (
    *((rule.title, rule.mode) for rule in QUORUM_RULES),
    *(("".join(map(str.capitalize, rule.mode.split("-"))), rule.mode) for rule in QUORUM_RULES),
    *((word, _MAJORITIES[WitnessKind(kind)].mode) for word, kind in _WITNESSES),
    ("Majority", MAJORITY),
)
"""The modes as Windows shows them. Up to 2008 R2 they have names, which `Get-ClusterQuorum` writes
as one word; from 2012 on, they are called by the witness. A physical disk is not listed, because it
belongs to two modes."""


def rule_of(mode: str, has_witness: bool, kind: str | None) -> QuorumRule:
    """The rule of a mode. For `MAJORITY`, the kind of the witness decides. Raises `RefusedKeyError`
    if that is needed and not known."""
    if mode != MAJORITY:
        return _RULES[mode]
    if has_witness and kind is None:
        kinds = ", ".join(repr(witness_kind.value) for witness_kind in WitnessKind)
        reason = (
            "'Majority' does not say what kind of witness is used; set kind in [witness] to one "
            f"of {kinds}"
        )
        raise RefusedKeyError(("quorum", "mode"), reason)
    return _MAJORITIES[None if kind is None else WitnessKind(kind)]


@cache
def keys_in(table: str) -> Mapping[str, Key]:
    """The keys of a table by name, in the order of the documentation."""
    return frozendict({key.name: key for key in KEYS if key.table == table})


@cache
def name_is_enough(tables: Key) -> bool:
    """Whether a row of this array of tables may be written as a text, its name."""
    required = [key.name for key in keys_in(f"{tables.path}[]").values() if key.required]
    return required == ["name"] and not tables.has_more


def _survives(name: str, default: int, unit: str, meaning: str) -> Key:
    return Key(
        f"survives.{name}",
        Shape.NUMBER,
        meaning,
        f"{name} = {default}",
        default=default,
        unit=unit,
        most=MOST_FAULTS,
    )


KEYS = (
    Key(
        "name",
        Shape.TEXT,
        "The name that reports use for the cluster.",
        'name = "Berlin Hyper-V"',
        otherwise="the file name without its extension",
    ),
    Key(
        "version",
        Shape.TEXT,
        "The version of Windows Server whose rules apply: the functional level, which is that of "
        "the oldest node.",
        'version = "2012 R2"',
        otherwise=f"the current one, {CURRENT.value}, with a note",
        choices=tuple(version.value for version in WindowsVersion),
        other_words=tuple((f"Windows Server {one.value}", one.value) for one in WindowsVersion),
        other_names=("os",),
    ),
    Key("quorum", Shape.TABLE, "How votes are counted.", "[quorum]", required=True),
    Key(
        "quorum.mode",
        Shape.TEXT,
        "The quorum mode. Quorum needs more than half of all configured votes. The names that "
        "Windows uses for modes and witnesses are accepted too, such as `File Share Witness`. "
        "For `Majority`, the kind of the witness decides.",
        'mode = "node-majority"',
        required=True,
        choices=tuple(rule.mode for rule in QUORUM_RULES),
        other_words=MODE_WORDS,
        other_names=("QuorumType",),
    ),
    Key(
        "quorum.dynamic",
        Shape.BOOLEAN,
        "Whether votes are adjusted to the running nodes (DynamicQuorum), if the version supports "
        "it (from 2012 on).",
        "dynamic = true",
        default=Cluster.dynamic_quorum,
    ),
    Key(
        "quorum.lower_priority",
        Shape.TEXT,
        "The first node to lose its vote if an even number of nodes vote and no witness does "
        "(LowerQuorumPriorityNodeId, 2012 R2).",
        'lower_priority = "HV4"',
        otherwise="any node",
    ),
    Key(
        "quorum.preferred_site",
        Shape.TEXT,
        "The site whose nodes are the last to lose a vote if an even number of nodes vote and no "
        "witness does (PreferredSite, from 2016 on).",
        'preferred_site = "Berlin"',
        otherwise="no site is preferred",
        other_names=("PreferredSite",),
    ),
    Key(
        "witness",
        Shape.TABLE,
        "The only voter that is not a node. Required for every mode that counts one, and not "
        "allowed for node-majority.",
        "[witness]",
        otherwise="no witness",
    ),
    Key(
        "witness.name",
        Shape.TEXT,
        "The name that reports use for the witness.",
        'name = "Q:"',
        otherwise='"disk witness", "file share witness" or "cloud witness"',
        other_names=("SharePath",),
    ),
    Key(
        "witness.kind",
        Shape.TEXT,
        "The kind of witness. Must match the mode. The names that Windows uses are accepted too, "
        "such as `File Share Witness`.",
        'kind = "disk"',
        otherwise="the kind that the mode needs",
        choices=tuple(kind.value for kind in WitnessKind),
        other_words=WITNESS_WORDS,
        other_names=("ResourceType",),
    ),
    Key(
        "witness.reached_by",
        Shape.TEXTS,
        "The nodes that have a path to the witness. Only these nodes can get its vote.",
        'reached_by = ["HV1", "HV2"]',
        otherwise="all nodes",
        least=1,
    ),
    Key(
        "witness.site",
        Shape.TEXT,
        "The site that hosts the witness. If the site fails, so does the witness.",
        'site = "Berlin"',
        otherwise="in no site",
    ),
    Key(
        "witness.on_node",
        Shape.TEXT,
        "The node of this cluster that hosts the file share witness, and takes it down if it "
        "fails.",
        'on_node = "HV1"',
        otherwise="the node in the witness's name, if that is a path on a node",
    ),
    available("witness", "the witness", Failing.WITNESS),
    Key(
        "sites",
        Shape.TABLES,
        "Locations that can fail as a whole. A string is shorthand for a table with only a name.",
        'sites = ["Berlin", "Bonn"]',
        otherwise="no sites",
    ),
    Key(
        "sites[].name",
        Shape.TEXT,
        "The name that nodes and the witness refer to.",
        'name = "Berlin"',
        required=True,
    ),
    Key(
        "sites[].manual_failover",
        Shape.BOOLEAN,
        "Whether failover to this site is manual, as for disaster recovery. The cluster and its "
        "groups are then not required to survive a site failure that leaves only such sites. "
        "They must still survive the loss of this site.",
        "manual_failover = true",
        default=False,
    ),
    available("sites[]", "the site", Failing.SITE),
    Key(
        "nodes",
        Shape.TABLES,
        f"The nodes, 1 to {MOST_NODES}. A string is shorthand for a table with only a name.",
        'nodes = ["HV1", "HV2", "HV3"]',
        required=True,
        least=1,
        most=MOST_NODES,
    ),
    Key(
        "nodes[].name",
        Shape.TEXT,
        "The name that the witness and reports use for the node.",
        'name = "HV1"',
        required=True,
    ),
    Key(
        "nodes[].votes",
        Shape.NUMBER,
        "The node's configured votes (NodeWeight). Windows allows 0 and 1. With disk-only, node "
        "votes are not counted.",
        "votes = 1",
        default=Node("").votes,
        unit="votes",
        most=MOST_VOTES,
    ),
    Key(
        "nodes[].site",
        Shape.TEXT,
        "The site that hosts the node. From 2016 on, sites influence placement, so with several "
        "sites quorate lets a group move to any node that can run it.",
        'site = "Berlin"',
        otherwise="in no site",
    ),
    Key(
        "nodes[].subnets",
        Shape.TEXTS,
        "The subnets in which the node can bring addresses online. These are plain names, "
        "compared as written.",
        'subnets = ["10.1.0.0/16"]',
        otherwise="any subnet",
    ),
    available("nodes[]", "the node", Failing.NODE),
    Key(
        "survives",
        Shape.TABLE,
        "What the cluster must survive without interruption: several faults of one kind, or "
        "different faults one after another.",
        "[survives]",
        otherwise="the defaults of its keys",
    ),
    _survives(
        "crash",
        Requirements().crash,
        "nodes",
        "The number of nodes that crash, one after another. Each role must survive them too, "
        "unless it has its own number.",
    ),
    _survives(
        "isolation",
        Requirements().isolation,
        "nodes",
        "The number of nodes that are isolated from all others, one after another. With two "
        "voters and a disk or cloud witness, or under Disk Only, the isolated node may be the "
        "one that keeps quorum; that fails the check only if you set this key.",
    ),
    _survives(
        "partition", Requirements().partition, "splits", "The number of two-way network partitions."
    ),
    _survives("witness", Requirements().witness, "losses", "The number of witness failures."),
    _survives(
        "site",
        Requirements().site,
        "sites",
        "The number of whole-site failures. If one site holds all nodes, this is checked only if "
        "you set this key.",
    ),
    _survives("freeze", 0, "nodes", "The number of nodes that freeze, one after another."),
    _survives("stalled-disk", 0, "nodes", "The number of nodes whose disks stall."),
    _survives(
        "cut",
        0,
        "links",
        "The number of links between two nodes that fail. Each link between sites is then also "
        "checked, one at a time.",
    ),
    _survives("kill", 0, "nodes", "The number of nodes on which the cluster service dies."),
    Key(
        "survives.properties",
        Shape.TEXTS,
        "Properties that must hold, even if they are only warnings or are not checked by default. "
        "Use any name that `check --property` accepts for this cluster.",
        'properties = ["no-dual-activity-after-freeze"]',
        otherwise="nothing",
    ),
    Key(
        "survives.in_order",
        Shape.TABLES,
        "Faults in a given order, each after the cluster has settled. Each role must survive them "
        "too, unless its own requirement is weaker.",
        'in_order = [{ faults = ["witness", "reboot"] }]',
        otherwise="nothing",
    ),
    Key(
        "survives.in_order[].faults",
        Shape.TEXTS,
        "The kinds of fault, in order. Patching a node is a planned-stop if its cluster service "
        "is stopped first (Stop-ClusterNode); Windows refuses that if the others would lose "
        "quorum. Otherwise it is a reboot: an orderly shutdown, which hands over the node's vote "
        "too, but is never refused.",
        'faults = ["planned-stop", "crash"]',
        required=True,
        least=1,
        choices=tuple(fault.value for fault in Fault),
        repeats=True,
    ),
    Key(
        "survives.what_if",
        Shape.TABLES,
        "Scenarios written as `quorate what-if` steps. One cluster must be running throughout. "
        "If the steps force quorum or take all nodes down, it only has to be running at the end.",
        'what_if = [{ name = "patching", steps = ["shutdown HV1", "start HV1"] }]',
        otherwise="nothing",
    ),
    Key(
        "survives.what_if[].name",
        Shape.TEXT,
        "The name that reports use for the scenario.",
        'name = "patching"',
        required=True,
    ),
    Key(
        "survives.what_if[].steps",
        Shape.TEXTS,
        f"The steps in order, at most {MOST_STEPS}.",
        'steps = ["shutdown HV1", "start HV1"]',
        required=True,
        least=1,
        repeats=True,
    ),
    Key(
        "survives.any_two",
        Shape.BOOLEAN,
        "Whether the cluster and its roles must survive any two faults of different kinds, one "
        "after the other. This includes each of them alone. Set to false to skip this check.",
        "any_two = true",
        otherwise="checked, but not required",
    ),
    Key(
        "failover",
        Shape.TABLE,
        "Settings for all groups.",
        "[failover]",
        otherwise="the defaults of its keys",
    ),
    Key(
        "failover.fencing",
        Shape.BOOLEAN,
        "Whether a lost node is confirmed to be off before its groups start elsewhere.",
        "fencing = false",
        default=Cluster.fencing,
    ),
    Key(
        "failover.enforced_anti_affinity",
        Shape.BOOLEAN,
        "Whether a group stays offline rather than share a node with a group that it is kept "
        "apart from (ClusterEnforcedAntiAffinity).",
        "enforced_anti_affinity = false",
        default=Cluster.enforced_anti_affinity,
    ),
    Key(
        "failover.quarantine_threshold",
        Shape.NUMBER,
        "The number of ungraceful exits within an hour after which a node is quarantined "
        "(QuarantineThreshold). Only from 2016 on.",
        "quarantine_threshold = 3",
        default=Cluster.quarantine_threshold,
        most=0xFFFFFFFF,
    ),
    Key(
        "failover.resiliency_period",
        Shape.NUMBER,
        "How long an isolated node keeps its virtual machines before other nodes take them over "
        "(ResiliencyDefaultPeriod). With 0, it keeps none. Only from 2016 on.",
        "resiliency_period = 240",
        default=Cluster.resiliency_period,
        unit="seconds",
        most=MOST_SECONDS,
    ),
    Key(
        "volumes",
        Shape.TEXTS,
        "Cluster shared volumes, which all nodes can write to at the same time.",
        'volumes = ["Volume 1"]',
        otherwise="no shared volumes",
    ),
    Key(
        "pool",
        Shape.TEXT,
        "The storage pool whose drives are in the nodes, with the same number in each (Storage "
        "Spaces Direct, from 2016 on). It has its own quorum, and must survive whatever the "
        "cluster survives.",
        'pool = "S2D on Cluster1"',
        otherwise="no such pool",
    ),
    Key(
        "campus",
        Shape.BOOLEAN,
        "Whether the pool is that of a campus or rack-aware cluster (2025 with KB5072033), whose "
        "volumes have four copies unless `virtual_disks` says otherwise. Declare the two racks as "
        "sites, with 1+1 to 8+8 nodes.",
        "campus = true",
        default=Cluster.campus,
    ),
    Key(
        "pool_per_site",
        Shape.BOOLEAN,
        "Whether each of two sites has its own pool, as in a stretched cluster. Storage Replica "
        "then copies a volume synchronously between its `storage[].sites`.",
        "pool_per_site = true",
        otherwise="true if `storage` gives the sites of a volume and the layout and version "
        "allow two pools",
    ),
    Key(
        "virtual_disks",
        Shape.TABLES,
        "The volumes in the pool (Get-VirtualDisk). All must stay online for the cluster to "
        "survive a fault.",
        "[[virtual_disks]]",
        otherwise="two-way mirrors on two nodes, and three-way mirrors on more",
        has_more=True,
    ),
    Key(
        "virtual_disks[].name",
        Shape.TEXT,
        "The name of the volume, as in `volumes` if a role uses it.",
        'name = "Volume 1"',
        required=True,
    ),
    Key(
        "virtual_disks[].resiliency",
        Shape.TEXT,
        "How the volume protects its data. For a tiered volume, give the weakest tier.",
        'resiliency = "two-way-mirror"',
        required=True,
        choices=tuple(kind.value for kind in Resiliency),
    ),
    Key(
        "virtual_disks[].fault_domain",
        Shape.TEXT,
        "The units across which the copies are spread (FaultDomainAwareness). Declare racks or "
        "chassis as sites.",
        'fault_domain = "site"',
        otherwise="node, or site for two or four copies in a campus cluster",
        choices=tuple(domain.value for domain in FaultDomain),
    ),
    Key(
        "storage",
        Shape.TABLES,
        "Where disks and shared volumes are. A string is shorthand for a table with only a name.",
        "[[storage]]",
        otherwise="every node can use all disks and volumes, whichever site is lost",
    ),
    Key(
        "storage[].name",
        Shape.TEXT,
        "The name of a shared volume, or of a resource of kind disk.",
        'name = "Disk S"',
        required=True,
    ),
    Key(
        "storage[].sites",
        Shape.TEXTS,
        "The sites that hold a copy of the data. The data is unavailable when all of them are "
        "down.",
        'sites = ["Berlin"]',
        otherwise="in no site",
    ),
    Key(
        "storage[].replication",
        Shape.TEXT,
        "How the copies in several sites are kept alike. An asynchronous copy may lack recent "
        "writes, and only an operator can bring it online.",
        'replication = "synchronous"',
        otherwise="unknown, but every copy is assumed to take over automatically",
        choices=REPLICATION_MODES,
        other_words=REPLICATION_WORDS,
        other_names=("mode", "ReplicationMode"),
    ),
    Key(
        "storage[].source",
        Shape.TEXT,
        "The site whose copy is written to. It matters only with asynchronous replication.",
        'source = "Berlin"',
        otherwise="the first of the sites that does not have manual failover",
    ),
    Key(
        "storage[].reached_by",
        Shape.TEXTS,
        "The nodes with a path to this storage. Only these can own a disk. Other nodes can use a "
        "shared volume through them.",
        'reached_by = ["HV1", "HV2"]',
        otherwise="all nodes",
        least=1,
    ),
    *EXPOSURE_KEYS,
    *GROUP_KEYS,
    *WAIT_KEYS,
    *GROUP_SET_KEYS,
    *UNMODELLED_KEYS,
    Key(
        "notes",
        Shape.TABLES,
        "Doubts about the export that this file was converted from. Each keeps some verdicts "
        "conditional or UNKNOWN until you remove it. `quorate convert` writes them.",
        "[[notes]]",
        otherwise="none",
    ),
    Key(
        "notes[].id",
        Shape.TEXT,
        "The id of the note, which determines its effect.",
        'id = "no-owner-lists"',
        required=True,
    ),
    Key(
        "notes[].kind",
        Shape.TEXT,
        "How reports label the note.",
        'kind = "warning"',
        default=NoteKind.ASSUMED.value,
        choices=tuple(kind.value for kind in NoteKind),
    ),
    Key(
        "notes[].text",
        Shape.TEXT,
        "The sentence that reports show.",
        'text = "the export lists no owners"',
        required=True,
    ),
    Key(
        "notes[].about",
        Shape.TEXTS,
        "The groups that the note affects.",
        'about = ["SQL"]',
        otherwise="all groups",
    ),
    Key(
        "accept",
        Shape.TABLES,
        "Findings that the team accepts. Each is still REFUTED, is shown as accepted, and does "
        "not fail the command. An entry that matches no finding gets a warning.",
        "[[accept]]",
        otherwise="none",
    ),
    Key(
        "accept[].property",
        Shape.TEXT,
        "The id of the property, which `quorate check` prints in brackets after the failure.",
        'property = "survives-site(1)"',
        otherwise="the entry needs `note`",
    ),
    Key(
        "accept[].claim",
        Shape.TEXT,
        "The older name of `property`.",
        'claim = "survives-site(1)"',
        otherwise="the value of `property`",
    ),
    Key(
        "accept[].fault",
        Shape.TEXT,
        "The only fault for which the finding is accepted, as a what-if step. The property must "
        "hold for all other faults.",
        'fault = "lose-site East"',
        otherwise="all faults",
    ),
    Key(
        "accept[].note",
        Shape.TEXT,
        "The id of a note to accept instead, which `quorate check` prints after it in brackets.",
        'note = "witness-with-nodes"',
        otherwise="the entry needs `property`",
    ),
    Key(
        "accept[].lines",
        Shape.TEXTS,
        "The only lines for which the note `not-read` is accepted, as that note prints them.",
        'lines = ["3fa9c1"]',
        otherwise="all lines",
    ),
    Key(
        "accept[].group",
        Shape.TEXT,
        "The group for which the finding is accepted.",
        'group = "FS01"',
        otherwise="all groups",
    ),
    Key(
        "accept[].reason",
        Shape.TEXT,
        "Why the finding is accepted.",
        'reason = "failover to the second site is manual"',
        required=True,
    ),
)

KEY_NAMES = frozenset(key.name for key in KEYS).union(ALIASES.values())
