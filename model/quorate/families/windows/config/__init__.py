"""Describes a cluster with immutable values that answer small questions, without solver, files or
clock."""

from quorate.families.kit.cluster import (
    Availability as Availability,
    Failing as Failing,
    Risk as Risk,
)
from quorate.families.windows.config.cluster import (
    MOST_NODES as MOST_NODES,
    MOST_SECONDS as MOST_SECONDS,
    Cluster as Cluster,
)
from quorate.families.windows.config.dependencies import (
    HERE as HERE,
    Dependency as Dependency,
    DependencyError as DependencyError,
    name_pattern as name_pattern,
    parse_dependency as parse_dependency,
    with_brackets as with_brackets,
)
from quorate.families.windows.config.errors import (
    Attribute as Attribute,
    Element as Element,
    Item as Item,
    PathPart as PathPart,
    Reason as Reason,
    Refusal as Refusal,
    RefusedError as RefusedError,
)
from quorate.families.windows.config.exposure import (
    Exposure as Exposure,
    SiteLink as SiteLink,
    check_exposure as check_exposure,
    exposure_after as exposure_after,
    is_behind_all_in as is_behind_all_in,
    is_moved as is_moved,
    links_of as links_of,
)
from quorate.families.windows.config.group_checks import (
    MOST_FAILOVERS as MOST_FAILOVERS,
    MOST_RESOURCES as MOST_RESOURCES,
    CycleError as CycleError,
)
from quorate.families.windows.config.group_sets import (
    MOST_STARTED as MOST_STARTED,
    GroupSet as GroupSet,
    StartCondition as StartCondition,
    StartupTrigger as StartupTrigger,
)
from quorate.families.windows.config.groups import (
    HOURS as HOURS,
    MOST_FAULTS as MOST_FAULTS,
    FailbackPolicy as FailbackPolicy,
    Group as Group,
    Migration as Migration,
    Promises as Promises,
    Window as Window,
    bundles as bundles,
)
from quorate.families.windows.config.leases import (
    DELAY as DELAY,
    LEASE_TIMEOUT as LEASE_TIMEOUT,
    Heartbeats as Heartbeats,
    Lease as Lease,
    property_name as property_name,
)
from quorate.families.windows.config.names import bare as bare, nearest as nearest
from quorate.families.windows.config.nodes import (
    MOST_VOTES as MOST_VOTES,
    Node as Node,
    Site as Site,
    places_by_subnet as places_by_subnet,
)
from quorate.families.windows.config.quorum import (
    QUORUM_RULES as QUORUM_RULES,
    DiskOnly as DiskOnly,
    Hold as Hold,
    NodeAndCloudMajority as NodeAndCloudMajority,
    NodeAndDiskMajority as NodeAndDiskMajority,
    NodeAndFileShareMajority as NodeAndFileShareMajority,
    NodeMajority as NodeMajority,
    QuorumRule as QuorumRule,
    Vote as Vote,
    VoteTable as VoteTable,
)
from quorate.families.windows.config.requirements import (
    COUNTED as COUNTED,
    Fault as Fault,
    Requirements as Requirements,
)
from quorate.families.windows.config.resources import (
    MOST_RESTARTS as MOST_RESTARTS,
    OfflineAction as OfflineAction,
    Resource as Resource,
    ResourceKind as ResourceKind,
    RestartAction as RestartAction,
)
from quorate.families.windows.config.storage import Storage as Storage
from quorate.families.windows.config.unused_disks import (
    probable_user as probable_user,
    unused_disks as unused_disks,
)
from quorate.families.windows.config.versions import (
    CURRENT as CURRENT,
    DynamicVotes as DynamicVotes,
    QuorumRules as QuorumRules,
    StaticVotes as StaticVotes,
    VersionSource as VersionSource,
    VoteChanges as VoteChanges,
    WindowsVersion as WindowsVersion,
    vote_changes as vote_changes,
)
from quorate.families.windows.config.witness_checks import (
    witness_not_counted as witness_not_counted,
)
from quorate.families.windows.config.witnesses import (
    WayOfIsolated as WayOfIsolated,
    Witness as Witness,
    WitnessKind as WitnessKind,
)
