"""A cluster as a file: reading it gives the same cluster, for all clusters and all fields."""

import tomllib
from dataclasses import MISSING, fields, is_dataclass, replace
from decimal import Decimal
from typing import Any

import pytest
from hypothesis import given, strategies as st

from quorate.errors import Place
from quorate.families.kit.origin import Origin
from quorate.families.windows.config import (
    CURRENT,
    Availability,
    Cluster,
    Dependency,
    Exposure,
    FailbackPolicy,
    Failing,
    Fault,
    Group,
    GroupSet,
    Heartbeats,
    Migration,
    Node,
    NodeAndDiskMajority,
    NodeAndFileShareMajority,
    NodeMajority,
    OfflineAction,
    Promises,
    QuorumRule,
    Requirements,
    Resource,
    ResourceKind,
    RestartAction,
    Risk,
    Site,
    SiteLink,
    StartupTrigger,
    Storage,
    VersionSource,
    Window,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.config.pool import FaultDomain, Resiliency, VirtualDisk
from quorate.families.windows.config.resources import SqlType
from quorate.families.windows.readers import (
    Imported,
    Note,
    NoteKind,
    Touches,
    Unmodelled,
    document,
    native_text,
    parse_native,
    read_cluster,
    read_document,
)
from quorate.families.windows.readers.toml_writer import toml_text
from tests.corpus.random_clusters import clusters
from tests.corpus.random_groups import random_clusters_with_groups
from tests.families.windows.readers.test_document import FILES
from tests.golden_files import TESTS

NOBODY = Requirements()
UNEXPOSED = Exposure()


def travelled(
    cluster: Cluster,
    requirements: Requirements = NOBODY,
    unmodelled: tuple[Unmodelled, ...] = (),
    exposure: Exposure = UNEXPOSED,
) -> Imported:
    """What the reader makes of the written file."""
    original = Imported(
        cluster, requirements, (), Origin("copy.toml"), unmodelled, exposure=exposure
    )
    return parse_native(native_text(original), "copy.toml")


@pytest.mark.slow
@given(clusters() | random_clusters_with_groups())
def test_a_cluster_is_read_back_from_its_file(cluster):
    assert travelled(cluster).cluster == cluster


names = st.text(min_size=1).filter(lambda name: name.strip() and not set("[]") & set(name))


@pytest.mark.slow
@given(clusters(), names, names, names)
def test_names_of_any_letters_are_read_back(cluster, name, group, resource):
    named = replace(cluster, name=name, groups=(Group(group, (Resource(resource),)),))
    assert travelled(named).cluster == named


@pytest.mark.slow
@given(
    st.builds(
        Requirements,
        crash=st.integers(0, 3),
        site=st.integers(0, 3),
        in_order=st.lists(
            st.lists(st.sampled_from(Fault), min_size=1, unique=True).map(tuple), max_size=3
        ).map(tuple),
        any_two=st.sampled_from([None, True, False]),
    )
)
def test_promises_are_read_back(requirements):
    cluster = Cluster(
        "c", (Node("A"), Node("B")), NodeMajority(), version=WindowsVersion.WINDOWS_2008
    )
    assert travelled(cluster, requirements).requirements == requirements


@pytest.mark.slow
@pytest.mark.parametrize("path", FILES, ids=lambda path: path.stem)
def test_a_cluster_file_is_read_back_from_its_copy(path):
    read = read_cluster(path)
    again = travelled(read.cluster, read.requirements, exposure=read.exposure)
    assert (again.cluster, again.requirements) == (read.cluster, read.requirements)


EVERYTHING = Cluster(
    name="everything",
    nodes=(Node("A", 2, "Berlin", ("north",)), Node("B", 1, "Berlin", ("south",))),
    rule=NodeAndDiskMajority(),
    witness=Witness("Q:", WitnessKind.DISK, ("B",), "Berlin"),
    sites=(Site("Berlin"),),
    groups=(
        Group(
            name="g",
            resources=(
                Resource("disk", ResourceKind.DISK),
                Resource("address", ResourceKind.ADDRESS, possible_owners=("A",), subnet="north"),
                Resource(
                    "machine",
                    ResourceKind.VIRTUAL_MACHINE,
                    Dependency((("disk",),)),
                    ("A", "B"),
                    RestartAction.RESTART,
                    3,
                    ("volume",),
                    None,
                    OfflineAction.SHUT_DOWN,
                ),
            ),
            preferred_owners=("B", "A"),
            automatic_failover_set=("A", "B"),
            hosted_by=("A", "B"),
            failover_threshold=2,
            failback=FailbackPolicy.WINDOW,
            window=Window(22, 5),
            anti_affinity=("web",),
            migration=Migration.LIVE,
            stateless=True,
            auto_start=False,
            promises=Promises(
                crash=2, failure=False, node_fault=False, drain=False, apart=True, site=False
            ),
        ),
        Group(
            "h",
            (Resource("early", lease_timeout=30000), Resource("jobs", declared_type=SqlType.AGENT)),
            promises=Promises(repeated=frozenset({"drain"})),
        ),
    ),
    volumes=("volume",),
    fencing=True,
    enforced_anti_affinity=True,
    resiliency_period=60,
    quarantine_threshold=5,
    version=WindowsVersion.WINDOWS_2019,
    dynamic_quorum=False,
    lower_priority="A",
    pool="pool",
    virtual_disks=(VirtualDisk("Scratch", Resiliency.SIMPLE, FaultDomain.DRIVE),),
    heartbeats=Heartbeats(900, 21, 1100, 22, 1200, 23),
    storage=(Storage("volume", ("A",), ("Berlin",)),),
    group_sets=(
        GroupSet("first", ("h",), (), StartupTrigger.ONLINE, 1, is_global=True),
        GroupSet("second", ("g",), ("first",)),
    ),
)
NAMELESS = replace(
    EVERYTHING,
    groups=(replace(EVERYTHING.groups[0], apart_by_rule=("rule",)), *EVERYTHING.groups[1:]),
    enforced_anti_affinity=False,
    nodes=(Node("A", 1, "Berlin", ("north",)), *EVERYTHING.nodes[1:]),
    rule=NodeAndFileShareMajority(),
    witness=Witness("share", WitnessKind.FILE_SHARE, ("B",), on_node="A"),
    version=CURRENT,
    version_source=VersionSource.ASSUMED,
)
"""No version of Windows is given, so the current one is assumed. Affinity rules are read if
anti-affinity is not enforced."""
CAMPUS = Cluster(
    "campus",
    tuple(Node(f"N{number}", site=rack) for number, rack in enumerate("LLRR")),
    NodeAndFileShareMajority(),
    Witness("share", WitnessKind.FILE_SHARE, ("N0", "N1", "N2", "N3")),
    (Site("L"), Site("R", manual_failover=True)),
    pool="pool",
    campus=True,
    preferred_site="L",
)
RACK_AWARE = replace(
    CAMPUS,
    campus=False,
    virtual_disks=(VirtualDisk("V", Resiliency.FOUR_WAY_MIRROR, FaultDomain.SITE, is_campus=True),),
)
STRETCHED = replace(
    CAMPUS,
    campus=False,
    volumes=("V",),
    storage=(Storage("V", CAMPUS.node_names, ("R",)),),
    virtual_disks=(VirtualDisk("V", Resiliency.TWO_WAY_MIRROR, is_listed=False, pools=(1,)),),
)
ACROSS_NODES = replace(
    CAMPUS, virtual_disks=(VirtualDisk("V", Resiliency.FOUR_WAY_MIRROR, ignores_racks=True),)
)
POOLS = (CAMPUS, RACK_AWARE, ACROSS_NODES, STRETCHED, replace(STRETCHED, virtual_disks=()))
EXPOSED = Exposure(
    links=(SiteLink("fibre", ("Berlin", "Bonn")),),
    risks=(Risk("rack", ("A",), ("Berlin",), ("fibre",), ("B",), witness=True, accepted=True),),
    fault_rates=(("not_frozen", Decimal("99.99")),),
    availabilities=(
        Availability(Failing.NODE, Decimal("99.5")),
        Availability(Failing.WITNESS, Decimal(100)),
        Availability(Failing.NODE, Decimal("99.999999"), "A"),
        Availability(Failing.SITE, Decimal(0), "Bonn"),
        Availability(Failing.LINK, Decimal(7), "fibre"),
        Availability(Failing.RISK, Decimal("1E-7"), "rack"),
    ),
)
PROMISED = Requirements(2, 0, 1, 0, 0, ((Fault.WITNESS, Fault.REBOOT),), True)
PROMISED_SO = replace(PROMISED, exposure=EXPOSED)
"""Promises to survive each of the risks."""


def test_a_cluster_with_every_field_set_is_read_back():
    lacks = (
        Unmodelled("DynamicQuorum = 1", Touches.VOTES, "votes change"),
        Unmodelled("Priority = 0", Touches.GROUPS, "it does not start", ("g",), ("completes",)),
    )
    again = travelled(EVERYTHING, PROMISED, lacks)
    assert (again.cluster, again.requirements) == (EVERYTHING, PROMISED)
    assert again.unmodelled == lacks
    assert travelled(NAMELESS, PROMISED).cluster == NAMELESS
    for cluster in POOLS:
        assert travelled(cluster, PROMISED).cluster == cluster


def test_exposure_is_read_back():
    placed = replace(
        EVERYTHING,
        nodes=(EVERYTHING.nodes[0], replace(EVERYTHING.nodes[1], site="Bonn")),
        sites=(Site("Berlin"), Site("Bonn")),
    )
    again = travelled(placed, PROMISED, exposure=EXPOSED)
    assert (again.exposure, again.requirements) == (EXPOSED, PROMISED_SO)
    assert again.cluster == placed


def test_no_availability_is_written_for_a_missing_component():
    """Advice may remove the witness, or a site."""
    bare = Cluster("bare", (Node("A"),), NodeMajority(), version=WindowsVersion.WINDOWS_2008)
    original = (
        Availability(Failing.WITNESS, Decimal(9)),
        Availability(Failing.SITE, Decimal(9), "x"),
    )
    risk = Risk("rack", ("A",), paths=("A",), witness=True)
    available = (*original, Availability(Failing.NODE, Decimal(9), "A"))
    exposure = Exposure(risks=(risk,), availabilities=available)
    again = travelled(bare, exposure=exposure)
    assert again.exposure.risks == (Risk("rack", ("A",)),)
    assert again.exposure.availabilities == exposure.availabilities[-1:]


def left_at_their_defaults(*values: Any) -> set[str]:
    """Fields of the values, and of what they contain, that have their default everywhere."""
    silent: dict[str, bool] = {}
    waiting = list(values)
    while waiting:
        value = waiting.pop()
        if isinstance(value, tuple):
            waiting += value
        elif isinstance(value, QuorumRule):
            # Its mode says all of it.
            continue
        elif is_dataclass(value) and not isinstance(value, type):
            for field in fields(value):
                own = getattr(value, field.name)
                usual = () if field.default is MISSING else field.default
                name = f"{type(value).__name__}.{field.name}"
                silent[name] = silent.get(name, True) and own == usual
                waiting.append(own)
    return {name for name, is_silent in silent.items() if is_silent}


def test_the_full_example_sets_every_field():
    """A new field fails here until it is set above, and then fails above until it is written and
    read."""
    copies = read_cluster(FILES[0].parent / "small" / "recovery-site.toml").cluster
    group = read_cluster(TESTS / "testdata" / "every-key" / "groups.toml").cluster.groups[0]
    named = replace(group, is_basic=True)
    assert travelled(copies).cluster == copies
    assert (
        left_at_their_defaults(
            EVERYTHING, NAMELESS, POOLS, copies, named, PROMISED_SO, INSISTED, PATCHING
        )
        == set()
    )


INSISTED = Requirements(isolation_is_written=True, repeated=frozenset({Fault.ISOLATION}))
PATCHING = Requirements(
    partial=(("stalled-disk", 2),),
    properties=("survives-cut",),
    what_if=(("patching", (f"shutdown {NAMELESS.node_names[0]}",)),),
)


@pytest.mark.parametrize("promised", [INSISTED, Requirements(crash=2), PATCHING])
def test_writing_neither_makes_nor_loses_a_promise(promised):
    assert read_document(document(NAMELESS, promised), "f").requirements == promised


def test_tables_stand_under_headers_and_comments_below_them(golden):
    document = {
        "name": "c",
        "nodes": ["A", {"name": "B", "votes": 0}],
        "quorum": {"mode": "node-majority"},
        "survives": {"in_order": [{"faults": ["crash"]}]},
        "groups": [
            {
                "name": "g",
                "failback_window": {"start": 1, "end": 2},
                "resources": ["r", {"name": "s"}],
            }
        ],
    }
    comments = {(): ["of all"], ("groups", 0, "resources", 1): ["writes_to = [...]"]}
    golden(toml_text(document, comments))
    assert tomllib.loads(toml_text(document, comments))["groups"] == [
        {
            "name": "g",
            "failback_window": {"start": 1, "end": 2},
            "resources": [{"name": "r"}, {"name": "s"}],
        }
    ]


def test_notes_are_comments_on_one_line_each(golden):
    note = Note(NoteKind.DOUBTFUL, Place("a.toml", 3, "nodes[0]"), "two\nlines \u2028 and a \x00")
    text = native_text(Imported(EVERYTHING, PROMISED, (note,), Origin("copy.toml")))
    golden(text)
    assert parse_native(text, "copy.toml").cluster == EVERYTHING
