"""What people produce from a Windows cluster with ConvertTo-Json: every shape is the same
cluster."""

import copy
import json
from typing import Any

import pytest

from quorate.errors import InputError
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    Cluster,
    Dependency,
    DiskOnly,
    FailbackPolicy,
    Group,
    GroupSet,
    Heartbeats,
    Node,
    NodeAndCloudMajority,
    NodeAndDiskMajority,
    NodeAndFileShareMajority,
    NodeMajority,
    Requirements,
    Resource,
    ResourceKind,
    RestartAction,
    StartCondition,
    StartupTrigger,
    Window,
    WindowsVersion,
    Witness,
    WitnessKind,
)
from quorate.families.windows.readers import Imported, document, read_cluster, read_document
from quorate.families.windows.readers.affinity_rules import HANGS_ON_RULES, bound_with
from quorate.families.windows.readers.exports.reading import read_export
from quorate.families.windows.readers.exports.unmodelled import DEPENDS_ON_FAILBACK
from quorate.system import Ceases, LeadsTo

NEVER = 4294967295
EXPORT: dict[str, Any] = {
    "Cluster": {
        "Name": "files",
        "ClusterFunctionalLevel": 7,
        "DynamicQuorum": 0,
        "ClusterEnforcedAntiAffinity": 0,
        "SameSubnetDelay": 1000,
    },
    "Nodes": [
        {"Name": "N1", "Id": "1", "State": "Up", "NodeWeight": 1, "MajorVersion": 6},
        {"Name": "N2", "Id": "2", "State": "Up", "NodeWeight": 1, "MajorVersion": 6},
        {"Name": "N3", "Id": "3", "State": "Up", "NodeWeight": 0, "MajorVersion": 6},
    ],
    "Quorum": {"QuorumType": "NodeAndDiskMajority", "QuorumResource": "Cluster Disk 1"},
    "Groups": [
        {"Name": "Cluster Group", "GroupType": "Cluster", "IsCoreGroup": True},
        {
            "Name": "FS",
            "GroupType": "FileServer",
            "IsCoreGroup": False,
            "FailoverThreshold": NEVER,
            "AutoFailbackType": 1,
            "FailbackWindowStart": 22,
            "FailbackWindowEnd": 5,
            "AntiAffinityClassNames": ["files"],
            "PreferredOwners": ["N2", "N1"],
        },
    ],
    "Resources": [
        {
            "Name": "Cluster Disk 1",
            "ResourceType": "Physical Disk",
            "OwnerGroup": "Cluster Group",
            "PossibleOwners": ["N1", "N2"],
            "DependencyExpression": "",
        },
        {
            "Name": "Disk F",
            "Id": "11111111-2222-3333-4444-555555555555",
            "ResourceType": "Physical Disk",
            "OwnerGroup": "FS",
            "RestartAction": 2,
            "RestartThreshold": 3,
            "PossibleOwners": ["N1", "N2", "N3"],
            "DependencyExpression": "",
        },
        {
            "Name": "FS server",
            "ResourceType": "File Server",
            "OwnerGroup": "FS",
            "RestartAction": 1,
            "RestartThreshold": 0,
            "PossibleOwners": ["N2", "N1"],
            "DependencyExpression": "[Disk F]",
        },
    ],
}
CLUSTER = Cluster(
    "files",
    (Node("N1"), Node("N2"), Node("N3", 0)),
    NodeAndDiskMajority(),
    Witness("Cluster Disk 1", WitnessKind.DISK, ("N1", "N2")),
    groups=(
        Group(
            "FS",
            (
                Resource("Disk F", ResourceKind.DISK, restart_threshold=3),
                Resource(
                    "FS server",
                    ResourceKind.FILE_SHARE,
                    Dependency((("Disk F",),)),
                    ("N1", "N2"),
                    RestartAction.RESTART,
                    0,
                ),
            ),
            ("N2", "N1"),
            failback=FailbackPolicy.WINDOW,
            window=Window(22, 5),
            anti_affinity=("files",),
        ),
    ),
    version=WindowsVersion.WINDOWS_2012,
    dynamic_quorum=False,
    heartbeats=Heartbeats(same_subnet_delay=1000),
)


def read(*documents: Any) -> Imported:
    files = [(f"part{n}.json", json.dumps(one)) for n, one in enumerate(documents)]
    return read_export(files, "files.json")


def changed(change: Any) -> dict[str, Any]:
    export = copy.deepcopy(EXPORT)
    change(export)
    return export


def everywhere(key: str, make: Any) -> dict[str, Any]:
    """The export with a property written differently wherever it occurs."""

    def walk(value: Any) -> Any:
        if isinstance(value, dict):
            return {k: make(v) if k == key else walk(v) for k, v in value.items()}
        return [walk(inner) for inner in value] if isinstance(value, list) else value

    return walk(EXPORT)


def camel(value: Any) -> Any:
    if isinstance(value, dict):
        return {key[0].lower() + key[1:]: camel(inner) for key, inner in value.items()}
    return [camel(inner) for inner in value] if isinstance(value, list) else value


def live(name: str) -> dict[str, Any]:
    """A nested object as PowerShell has it, with many properties that do not matter."""
    return {"Cluster": {"Name": "files"}, "Name": name, "State": 0, "Id": "x"}


def apart() -> dict[str, Any]:
    """Owners and dependencies as the cmdlets return them."""
    export = copy.deepcopy(EXPORT)
    things = [*export["Groups"], *export["Resources"]]
    export["OwnerNodes"] = [
        {"ClusterObject": live(item["Name"]), "OwnerNodes": [live(n) for n in item.pop(key)]}
        for item in things
        for key in ("PreferredOwners", "PossibleOwners")
        if key in item
    ]
    export["Dependencies"] = [
        {"Resource": item["Name"], "DependencyExpression": item.pop("DependencyExpression")}
        for item in export["Resources"]
    ]
    return export


SHAPES = {
    "as the script writes it": [EXPORT],
    "in camel case": [camel(EXPORT)],
    "a file a cmdlet": list(EXPORT.values()),
    "a list of all objects": [
        [one for part in EXPORT.values() for one in (part if isinstance(part, list) else [part])]
    ],
    "under names of somebody's own": [
        {"data": {"everything": list(EXPORT.values())}, "collected": "2026-11-28"}
    ],
    "types as objects": [
        everywhere("ResourceType", lambda name: {"Name": name, "DisplayName": "?"})
    ],
    "groups as live objects": [everywhere("OwnerGroup", live)],
    "groups as Group": [
        changed(lambda e: [r.update(Group=r.pop("OwnerGroup")) for r in e["Resources"]])
    ],
    "owners as live objects": [
        everywhere("PossibleOwners", lambda names: [live(n) for n in names])
    ],
    "owners and dependencies apart": [apart()],
    "states as numbers": [everywhere("State", lambda _: 0)],
    "restart actions as texts": [everywhere("RestartAction", str)],
    "group types as numbers": [
        everywhere("GroupType", {"Cluster": 1, "FileServer": 100}.__getitem__)
    ],
    "lists with a count": [
        everywhere("PossibleOwners", lambda names: {"value": names, "Count": len(names)})
    ],
    "lists deeper than ConvertTo-Json goes": [everywhere("PossibleOwners", " ".join)],
    "one class without its list": [everywhere("AntiAffinityClassNames", lambda names: names[0])],
    "names in another case": [
        everywhere("PossibleOwners", lambda names: [n.lower() for n in names])
    ],
    "dependencies by id": [
        everywhere(
            "DependencyExpression",
            lambda text: text.replace("Disk F", "11111111-2222-3333-4444-555555555555"),
        )
    ],
    "a core group by another name": [
        json.loads(json.dumps(EXPORT).replace("Cluster Group", "Clustergruppe 叢集群組"))
    ],
    "a core group without its type": [changed(lambda e: e["Groups"][0].pop("GroupType"))],
    "nodes out of order": [changed(lambda e: e["Nodes"].reverse())],
    "the quorum resource as an object": [
        everywhere("QuorumResource", lambda name: {"Name": name, "ResourceType": "Physical Disk"})
    ],
    "the quorum since 2016": [everywhere("QuorumType", lambda _: "Majority")],
    "the quorum since 2016, as a number": [everywhere("QuorumType", lambda _: 1)],
    "resources in their groups": [
        changed(
            lambda e: (
                [
                    group.update(
                        Resources=[
                            {key: value for key, value in one.items() if key != "OwnerGroup"}
                            for one in e["Resources"]
                            if one["OwnerGroup"] == group["Name"]
                        ]
                    )
                    for group in e["Groups"]
                ]
                and e.pop("Resources")
            )
        )
    ],
    "the same thing twice": [EXPORT, {"Nodes": EXPORT["Nodes"][0]}],
}


@pytest.mark.slow
@pytest.mark.parametrize("documents", SHAPES.values(), ids=SHAPES)
def test_every_json_layout_is_the_same_cluster(documents):
    assert read(*documents).cluster == CLUSTER


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_files_are_read_as_powershell_writes_them(tmp_path, encoding):
    path = tmp_path / "cluster.json"
    path.write_bytes(json.dumps(EXPORT, indent=4).replace("\n", "\r\n").encode(encoding))
    assert read_cluster(path).cluster == CLUSTER


def test_the_files_of_a_folder_are_one_export(tmp_path):
    for name, part in EXPORT.items():
        (tmp_path / f"{name}.json").write_text(json.dumps(part), encoding="utf-8")
    (tmp_path / "picture.png").write_bytes(b"\x00")
    assert read_cluster(tmp_path).cluster == CLUSTER


def quorum(kind: Any, resource: Any, type_of_it: str = "") -> dict[str, Any]:
    """The export with another quorum."""

    def change(export: dict[str, Any]) -> None:
        export["Quorum"] = {"QuorumType": kind, "QuorumResource": resource}
        if resource is not None:
            export["Resources"][0].update(Name=resource, ResourceType=type_of_it)

    return changed(change)


DISK, SHARE, CLOUD = "Physical Disk", "File Share Quorum Witness", "Cloud Witness"


@pytest.mark.parametrize(
    ("kind", "type_of_it", "rule"),
    [
        ("NodeMajority", "", NodeMajority()),
        ("Majority", "", NodeMajority()),
        (1, "", NodeMajority()),
        (0, "", NodeMajority()),
        ("Majority", DISK, NodeAndDiskMajority()),
        (1, DISK, NodeAndDiskMajority()),
        ("Majority", SHARE, NodeAndFileShareMajority()),
        ("Majority", "File Share Witness", NodeAndFileShareMajority()),
        (1, SHARE, NodeAndFileShareMajority()),
        (2, SHARE, NodeAndFileShareMajority()),
        ("NodeAndFileShareMajority", SHARE, NodeAndFileShareMajority()),
        ("Majority", CLOUD, NodeAndCloudMajority()),
        (5, CLOUD, NodeAndCloudMajority()),
        ("DiskOnly", DISK, DiskOnly()),
        (2, DISK, DiskOnly()),
        (3, DISK, DiskOnly()),
    ],
)
def test_the_three_encodings_of_the_quorum_type(kind, type_of_it, rule):
    """wsfc.md 9.3: if numbers contradict each other, the quorum resource decides."""
    actual = read(quorum(kind, "witness" if type_of_it else None, type_of_it)).cluster
    assert actual.rule == rule
    assert (actual.witness.name if actual.witness else "") == ("witness" if type_of_it else "")


@pytest.mark.parametrize(
    ("kind", "type_of_it"),
    [("NodeMajority", DISK), ("NodeAndDiskMajority", SHARE), (2, ""), (3, SHARE), (5, DISK)],
)
def test_a_quorum_that_contradicts_itself_is_refused(kind, type_of_it):
    with pytest.raises(InputError, match="is inconsistent with") as refused:
        read(quorum(kind, "witness" if type_of_it else None, type_of_it))
    assert str(refused.value.place) == "part0.json: Quorum.QuorumType"


def ordered(*sets: dict[str, Any]) -> Imported:
    """The export with two more groups, and with group sets."""

    def change(export: dict[str, Any]) -> None:
        for name in ("DC", "App"):
            export["Groups"].append({"Name": name, "GroupType": "GenericService"})
            service = {"Name": f"{name} service", "ResourceType": "Generic Service"}
            export["Resources"].append({**service, "OwnerGroup": name})
        export["GroupSets"] = list(sets)

    return read(changed(change))


FIRST = {"Name": "first", "GroupNames": ["dc"], "ProviderNames": [], "IsGlobal": False}
THEN = {"Name": "then", "GroupNames": "App", "ProviderNames": ["First"]}


@pytest.mark.parametrize(
    ("given", "trigger", "count"),
    [
        # As New-ClusterGroupSet prints a new set.
        (
            {"StartupDelayTrigger": "Delay", "StartupCount": 4294967295, "StartupDelay": 20},
            StartupTrigger.DELAY,
            None,
        ),
        ({"StartupDelayTrigger": "Online", "StartupCount": -1}, StartupTrigger.ONLINE, None),
        ({"StartupDelayTrigger": 2, "StartupCount": 0}, StartupTrigger.ONLINE, 0),
        ({"StartupDelayTrigger": 1, "StartupCount": 1}, StartupTrigger.DELAY, 1),
    ],
)
def test_group_sets_are_read_with_their_triggers(given, trigger, count):
    imported = ordered({**FIRST, **given}, THEN)
    assert imported.cluster.group_sets == (
        GroupSet("first", ("DC",), (), trigger, count),
        GroupSet("then", ("App",), ("first",)),
    )
    assert not [
        unmodelled for unmodelled in imported.unmodelled if "group set" in unmodelled.setting
    ]
    assert imported.cluster.version is WindowsVersion.WINDOWS_2016


def test_a_global_set_comes_before_the_others():
    early = {**FIRST, "StartupDelayTrigger": 2, "IsGlobal": True}
    imported = ordered(early, {**THEN, "ProviderNames": []})
    assert imported.cluster.start_conditions("App") == (StartCondition(("DC",), 1),)


@pytest.mark.parametrize(
    ("sets", "about", "why"),
    [
        ((FIRST, THEN), ("App",), "its StartupDelayTrigger is not in the export"),
        (({**FIRST, "StartupDelayTrigger": 4}, THEN), ("App",), "StartupDelayTrigger = 4"),
        ((THEN,), ("App",), "that set is not in this export"),
        (
            ({**FIRST, "StartupDelayTrigger": 2, "GroupNames": ["DC", "Cluster Group"]}, THEN),
            ("App",),
            "some of its roles are not modelled",
        ),
        (
            (FIRST, THEN, {"Name": "last", "GroupNames": ["FS"], "ProviderNames": ["then"]}),
            ("FS", "App"),
            "its StartupDelayTrigger is not in the export",
        ),
    ],
)
def test_an_unknown_trigger_makes_all_later_sets_unknown(sets, about, why):
    imported = ordered(*sets)
    (lack, *_) = [
        unmodelled for unmodelled in imported.unmodelled if "group set then" in unmodelled.setting
    ]
    assert why in lack.why
    assert set(lack.about) == set(about)


def ruled(kind: str | int | None, soft: int = 0, **cluster: int) -> Imported:
    """The export with an affinity rule for two groups."""
    rule = {"Name": "rule", "RuleType": kind, "Groups": ["fs", "web"], "Enabled": 1}
    return with_rule(rule | {"SoftAntiAffinity": soft}, **cluster)


def with_rule(rule: dict[str, Any], **cluster: int) -> Imported:
    """The export with a second group, and this rule."""
    export = changed(lambda e: e["Cluster"].update(cluster))
    export["Groups"].append({"Name": "Web", "GroupType": "GenericService"})
    export["Resources"].append(
        {"Name": "Site", "ResourceType": "Generic Service", "OwnerGroup": "Web"}
    )
    return read(export | {"AffinityRules": [rule]})


@pytest.mark.parametrize(
    ("kind", "enforced", "is_read"),
    [("DifferentNode", 0, True), (4, 0, True), ("DifferentNode", 1, False), ("SameNode", 0, False)],
)
def test_affinity_rules_are_read_that_keep_groups_apart(kind, enforced, is_read):
    """If anti-affinity by names is enforced, nobody knows whether rules are."""
    imported = ruled(kind, ClusterEnforcedAntiAffinity=enforced)
    assert imported.cluster.groups[0].apart_by_rule == (("rule",) if is_read else ())
    assert (
        any("affinity rule rule" in unmodelled.setting for unmodelled in imported.unmodelled)
        is not is_read
    )


def test_an_enforced_rule_is_unmodelled_in_cluster_files_as_in_exports():
    """Both if somebody wrote the file by hand, and if `quorate convert` did."""
    imported = ruled("DifferentNode", ClusterEnforcedAntiAffinity=1)
    (lack,) = [
        unmodelled
        for unmodelled in imported.unmodelled
        if "affinity rule rule" in unmodelled.setting
    ]
    assert (lack.about, lack.claims) == (("FS", "Web"), HANGS_ON_RULES)
    converted = document(imported.cluster, imported.requirements)
    own = [{**row, "apart_by_rule": ["rule"]} for row in converted["groups"]]
    written = {**converted, "groups": own}
    for given in (written, document(imported.cluster, imported.requirements, [lack])):
        again = read_document(given, "files")
        assert (again.cluster, again.unmodelled) == (imported.cluster, (lack,))


@pytest.mark.parametrize("kind", ["SameNode", 1, "DifferentFaultDomain", 0, None, 5, "Newer"])
def test_an_unmodelled_rule_affects_claims_about_placement(kind):
    """Also a rule without a type: no rule of any type does anything else."""
    [lack] = [
        unmodelled
        for unmodelled in ruled(kind).unmodelled
        if "affinity rule rule" in unmodelled.setting
    ]
    assert (lack.about, lack.claims) == (("FS", "Web"), HANGS_ON_RULES)


@pytest.mark.parametrize(
    ("groups", "about"),
    [
        ({"Groups": ["FS", "9c0c3b4e-5c0b-4a2f-8a3e-6d7f6b1f2a10"]}, [("FS",)]),
        ({"Groups": ["FS", "Cluster Group"]}, [("FS",)]),
        ({"Groups": ["FS", "Web"]}, []),
        ({}, [()]),
        ({"Groups": []}, []),
    ],
    ids=["a shared volume", "the core", "two groups", "nobody knows what", "nothing"],
)
def test_a_rule_is_read_if_all_its_groups_are_modelled(groups, about):
    """A shared volume is named by its group, as Get-ClusterAffinityRule prints it (Azure Local,
    Create affinity rules). A rule without groups is taken to be about all of them."""
    imported = with_rule({"Name": "rule", "RuleType": "DifferentNode", "Enabled": 1, **groups})
    lacks = [
        unmodelled
        for unmodelled in imported.unmodelled
        if "affinity rule rule" in unmodelled.setting
    ]
    assert [unmodelled.about for unmodelled in lacks] == about
    assert bool(imported.cluster.groups[0].apart_by_rule) is (groups == {"Groups": ["FS", "Web"]})


def test_a_rule_that_names_one_thing_binds_nothing():
    alone = {"Name": "rule", "RuleType": "SameNode", "Groups": ["fs"], "Enabled": 1}
    assert not read(EXPORT | {"AffinityRules": [alone]}).unmodelled


@pytest.mark.parametrize(("enforced", "more"), [(0, ("rule (affinity rule)",)), (1, ())])
def test_a_soft_rule_is_a_name_that_is_not_enforced(enforced, more):
    """If names are enforced, no key can express it."""
    imported = ruled("DifferentNode", soft=1, ClusterEnforcedAntiAffinity=enforced)
    group = imported.cluster.groups[0]
    assert (group.anti_affinity, group.apart_by_rule) == (("files", *more), ())
    assert any(
        "affinity rule rule" in unmodelled.setting for unmodelled in imported.unmodelled
    ) is bool(enforced)


def test_a_rule_also_affects_groups_that_avoid_its_groups():
    rows = [
        {"name": "First", "anti_affinity": ["names"]},
        {"name": "Second", "anti_affinity": ["names"], "apart_by_rule": ["rule"]},
        {"name": "Third", "apart_by_rule": ["rule"]},
    ]
    assert bound_with(["first"], rows) == ("First", "Second")
    assert bound_with(["Third", "no group"], rows) == ("Second", "Third")


@pytest.mark.parametrize("setting", [0, 1, 2])
def test_cold_start_setting_affects_only_claims_with_a_cluster_start(setting):
    imported = read(changed(lambda e: e["Groups"][1].update(ColdStartSetting=setting)))
    touched = [
        unmodelled.claims
        for unmodelled in imported.unmodelled
        if "ColdStartSetting" in unmodelled.setting
    ]
    assert touched == ([("completes", "served-again", "failback-happens")] if setting else [])


def test_a_node_whose_quarantine_never_ends_is_not_claimed_to_come_back():
    for duration, touched in {7200: [], NEVER: [("recovers", "all-join")]}.items():
        quarantine = {"ClusterFunctionalLevel": 9, "QuarantineDuration": duration}
        export = changed(lambda export, added=quarantine: export["Cluster"].update(added))
        assert [unmodelled.claims for unmodelled in read(export).unmodelled] == touched


@pytest.mark.parametrize(
    ("values", "setting"),
    [
        (
            {"FailbackWindowStart": 0, "FailbackWindowEnd": 0},
            "FailbackWindowStart = FailbackWindowEnd = 0",
        ),
        ({"AutoFailbackType": 2}, "AutoFailbackType = 2"),
        ({"AutoFailbackType": 0, "FailbackWindowStart": 0, "FailbackWindowEnd": 0}, None),
        ({"AutoFailbackType": 2, "PreferredOwners": []}, None),
    ],
)
def test_unclear_failback_affects_only_liveness_claims(values, setting):
    """And nothing if there are no preferred owners."""
    actual = read(changed(lambda e: e["Groups"][1].update(values))).unmodelled
    assert [unmodelled.setting for unmodelled in actual] == ([setting] if setting else [])
    assert all(
        unmodelled.about == ("FS",) and unmodelled.claims == DEPENDS_ON_FAILBACK
        for unmodelled in actual
    )


def test_every_liveness_claim_depends_on_failback():
    """Except after a failure or a drain, which make no preferred owner available again."""
    asked = [claim for claim in claims_about(CLUSTER, Requirements()) if claim.about]
    models = {claim.scenario: claim.scenario.model() for claim in asked}
    made = {claim.name: claim.make_property(models[claim.scenario]) for claim in asked}
    is_liveness = {name for name, what in made.items() if isinstance(what, LeadsTo | Ceases)}
    called_by_nobody = {"comes-back-after-failure", "can-be-drained"}
    assert is_liveness - called_by_nobody <= set(DEPENDS_ON_FAILBACK)


@pytest.mark.parametrize(("drains", "is_said"), [(0, True), (1, False), (None, False)])
def test_shutdown_without_a_drain_gets_a_note(drains, is_said):
    notes = read(changed(lambda e: e["Cluster"].update(DrainOnShutdown=drains))).notes
    assert any("not drained when it is shut down" in note.text for note in notes) is is_said


def of_group(**values: Any) -> Group:
    export = changed(lambda e: e["Groups"][1].update(values))
    return read(export).cluster.groups[0]


@pytest.mark.parametrize(
    ("values", "policy", "window"),
    [
        ({"AutoFailbackType": 0}, FailbackPolicy.NEVER, None),
        (
            {"FailbackWindowStart": NEVER, "FailbackWindowEnd": NEVER},
            FailbackPolicy.IMMEDIATE,
            None,
        ),
        ({"FailbackWindowStart": -1, "FailbackWindowEnd": -1}, FailbackPolicy.IMMEDIATE, None),
        (
            {"FailbackWindowStart": "1", "FailbackWindowEnd": "2"},
            FailbackPolicy.WINDOW,
            Window(1, 2),
        ),
        ({"FailbackWindowEnd": NEVER}, FailbackPolicy.IMMEDIATE, None),
    ],
)
def test_failback_windows_are_read_with_and_without_hours(values, policy, window):
    group = of_group(**values)
    assert (group.failback, group.window) == (policy, window)


def test_joined_class_names_are_one_name_with_a_note():
    """ConvertTo-Json writes a list like this if it is nested deeper than the given depth."""
    joined = changed(lambda e: e["Groups"][1].update(AntiAffinityClassNames="web sql"))
    imported = read(joined)
    assert imported.cluster.groups[0].anti_affinity == ("web sql",)
    assert any("'web sql' is read as one name" in note.text for note in imported.notes)


def test_the_value_4294967295_is_read_by_its_property():
    assert of_group(FailoverThreshold=NEVER).failover_threshold is None
    assert of_group(FailoverThreshold=2).failover_threshold == 2


REFUSED = {
    "no nodes": (changed(lambda e: e.pop("Nodes")), "files.json: this export lacks the nodes"),
    "no quorum": (changed(lambda e: e.pop("Quorum")), "files.json: this export lacks the quorum"),
    "an owner that is not a node": (
        changed(lambda e: e["Resources"][2].update(PossibleOwners=["N9"])),
        "part0.json: Resources[2].PossibleOwners: 'N9' is not a node of this export",
    ),
    "a dependency on nobody": (
        changed(lambda e: e["Resources"][2].update(DependencyExpression="[Disk X]")),
        "part0.json: Resources[2].DependencyExpression: 'Disk X' is not a resource of group 'FS'",
    ),
    "a dependency that makes no sense": (
        changed(lambda e: e["Resources"][2].update(DependencyExpression="[Disk F] or")),
        "part0.json: Resources[2].DependencyExpression: at character 12, the text ends",
    ),
    "a resource of no group": (
        changed(lambda e: e["Resources"][2].update(OwnerGroup="gone")),
        "part0.json: Resources[2].OwnerGroup: 'FS server' belongs to the role 'gone', which is not",
    ),
    "a type in place of a value": (
        everywhere(
            "AntiAffinityClassNames", lambda _: "System.Collections.Specialized.StringCollection"
        ),
        "part0.json: Groups[1].AntiAffinityClassNames: the export has the placeholder "
        "'System.Collections.Specialized.StringCol",
    ),
    "an object as a text": (
        changed(lambda e: e["Resources"][2].update(PossibleOwners=["@{Name=N1; Id=1}"])),
        "part0.json: Resources[2].PossibleOwners: the export has the placeholder "
        "'@{Name=N1; Id=1}' instead of the value",
    ),
    "a vote that is no number": (
        changed(lambda e: e["Nodes"][0].update(NodeWeight="yes")),
        "part0.json: Nodes[0].NodeWeight: 'yes' is not a whole number",
    ),
    "a state that is none": (
        changed(lambda e: e["Nodes"][0].update(State="Sleeping")),
        "part0.json: Nodes[0].State: 'Sleeping' is not a valid value; expected one of Up, Down",
    ),
    "two clusters": (
        changed(lambda e: e.update(Cluster=[e["Cluster"], {**e["Cluster"], "Name": "other"}])),
        "files.json: this export contains several clusters: 'files', 'other'",
    ),
    "a property twice and differently": (
        changed(lambda e: e["Nodes"].append({**e["Nodes"][0], "NodeWeight": 0})),
        "part0.json: Nodes[3].nodeweight: 'N1' has conflicting values, 1 at",
    ),
}


@pytest.mark.parametrize(("export", "expected"), REFUSED.values(), ids=REFUSED)
def test_an_invalid_value_is_refused_with_its_place(export, expected):
    with pytest.raises(InputError) as refused:
        read(export)
    assert str(refused.value).startswith(expected)
    assert "\n" not in str(refused.value)


BAD_JSON = {
    "no JSON": ("{", "bad.json:1: this is not valid JSON"),
    "a key twice": ('{"Name": 1, "Name": 2}', "bad.json: the property 'Name' appears twice"),
    "two spellings": (
        '{"Name": "a", "name": "b"}',
        "bad.json: two property names differ only in case",
    ),
    "no number": ('{"Name": NaN}', "bad.json: NaN is not a number"),
    "a huge number": (
        f'{{"Id": {"9" * 5000}}}',
        "bad.json: 99999999999999999999... is not a number",
    ),
    "deep": ("[" * 100_000, "bad.json: this is nested too deeply"),
    "not so deep": ("[" * 60 + "]" * 60, "bad.json: quorate reads at most 40 levels"),
}


@pytest.mark.parametrize(("text", "expected"), BAD_JSON.values(), ids=BAD_JSON)
def test_json_that_is_no_export_is_refused_in_one_sentence(text, expected):
    with pytest.raises(InputError) as refused:
        read_export([("bad.json", text)], "bad.json")
    assert str(refused.value).startswith(expected)
    assert len(str(refused.value)) < 300


NETWORK = {"Name": "Cluster Network 1", "Id": "x", "State": "Up", "Address": "10.0.0.0", "Role": 3}


@pytest.mark.parametrize("name", ["Networks", "things"])
def test_another_object_with_id_and_state_is_no_node(name):
    assert read({**EXPORT, name: [NETWORK]}).cluster == CLUSTER


def test_core_groups_that_a_collector_left_out_are_not_missed():
    assert read(changed(lambda e: e["Groups"].pop(0))).cluster == CLUSTER


def test_storage_that_nobody_uses_is_no_group_in_any_language():
    """A listing contains only the name of a group."""
    listing = changed(lambda e: [group.pop("GroupType", None) for group in e["Groups"]])
    listing["Groups"].append({"Name": "Almacenamiento disponible", "OwnerNode": "N1"})
    disk = {"ResourceType": "Physical Disk", "OwnerGroup": "Almacenamiento disponible"}
    listing["Resources"].append({"Name": "Disco 3", **disk})
    assert [group.name for group in read(listing).cluster.groups] == ["FS"]


LEFT_OUT = {
    "NodeWeight": ("Nodes", "these nodes are assumed to have a vote"),
    "AutoFailbackType": ("Groups", "these roles are assumed never to fail back"),
    "FailoverThreshold": ("Groups", "these roles are assumed to fail over at most once"),
    "AntiAffinityClassNames": ("Groups", "these roles are assumed to have no anti-affinity"),
    "RestartAction": ("Resources", "these resources are assumed to be restarted when they fail"),
    "PossibleOwners": ("Resources", "this export has no list of owners"),
    "DependencyExpression": ("Resources", "quorate does not model dependencies between resources"),
    "ResourceType": ("Resources", "quorate does not model the types of resources"),
}


@pytest.mark.parametrize("name", LEFT_OUT)
def test_missing_properties_get_a_note(name):
    kind, text = LEFT_OUT[name]
    without = changed(lambda e: [item.pop(name, None) for item in e[kind]])
    if name == "PossibleOwners":
        without["Groups"][1].pop("PreferredOwners")
    notes = [note.text for note in read(without).notes]
    assert sum(text in note for note in notes) == 1
    assert not any(text in note.text for note in read(EXPORT).notes)


def test_properties_missing_from_the_same_groups_share_a_note(golden):
    taken = LEFT_OUT["AutoFailbackType"], LEFT_OUT["FailoverThreshold"]
    names = ("AutoFailbackType", "FailoverThreshold")
    without = changed(lambda e: [group.pop(name, None) for group in e["Groups"] for name in names])
    [note] = [
        item.text for item in read(without).notes if "are assumed never to fail back" in item.text
    ]
    assert note.startswith(taken[0][1])
    golden(note)


@pytest.mark.parametrize(
    ("build", "cmdlets"),
    [
        (17763, "Get-ClusterGroupSet"),
        (20348, "Get-ClusterGroupSet and Get-ClusterAffinityRule"),
    ],
)
def test_rules_between_groups_are_asked_for_where_windows_has_them(build, cmdlets):
    """Affinity rules came with 2022 (windows-powershell-docs, New-ClusterAffinityRule)."""
    newer = {"MajorVersion": 10, "MinorVersion": 0, "BuildNumber": build}
    export = changed(lambda e: [node.update(newer) for node in e["Nodes"]])
    export["Cluster"]["ClusterFunctionalLevel"] = 11
    [actual] = [
        item.text for item in read(export).notes if "omits rules between roles" in item.text
    ]
    assert actual.endswith(f"; add {cmdlets} to it")
    assert not any("omits rules between roles" in note.text for note in read(EXPORT).notes)


@pytest.mark.parametrize(
    ("restart", "threshold", "claims"),
    [
        (2, 3, ("completes", "served-again")),
        (1, 0, ("completes", "served-again", "comes-back-after-failure")),
        (0, 0, None),
    ],
)
def test_a_resource_without_retries_is_not_claimed_to_come_back(restart, threshold, claims):
    """RetryPeriodOnFailure: 4294967295 is never (wsfc.md 4.3). The model would retry after a
    while."""
    values = {
        "RetryPeriodOnFailure": NEVER,
        "RestartAction": restart,
        "RestartThreshold": threshold,
    }
    actual = read(changed(lambda e: e["Resources"][1].update(values))).unmodelled
    lacking = [
        unmodelled
        for unmodelled in actual
        if unmodelled.setting == f"RetryPeriodOnFailure = {NEVER}"
    ]
    assert [(unmodelled.about, unmodelled.claims) for unmodelled in lacking] == (
        [(("FS",), claims)] if claims else []
    )


@pytest.mark.parametrize(
    ("restarts", "delay", "period", "read_as", "open_claims"),
    [
        (20, 500, 900_000, 20, None),
        (21, 500, 900_000, 20, None),
        (1800, 500, 900_000, 20, None),
        (1801, 500, 900_000, 20, ("not-left-failed",)),
        (1801, 100, 900_000, 20, None),
        (21, 60_000, 900_000, 20, ("not-left-failed",)),
        (NEVER, 0, 900_000, 20, ("not-left-failed",)),
    ],
)
def test_more_restarts_than_are_counted_leave_claims_open_only_where_time_runs_out(
    restarts, delay, period, read_as, open_claims
):
    """With RestartDelay between two restarts, there is time for at most 1,800 of them in 15
    minutes. A resource that would need more keeps failing on one node."""
    values = {
        "RestartAction": 2,
        "RestartThreshold": restarts,
        "RestartDelay": delay,
        "RestartPeriod": period,
    }
    imported = read(changed(lambda e: e["Resources"][1].update(values)))
    disk, _ = imported.cluster.groups[0].resources
    assert disk.restart_threshold == read_as
    noted = [n.text for n in imported.notes if n.text.startswith("RestartThreshold")]
    given = f"RestartThreshold = {restarts} is treated as 20; a proof for 20 also holds for "
    assert noted == ([f"{given}larger values: 'Disk F'"] if restarts > read_as else [])
    lacking = [u.claims for u in imported.unmodelled if u.setting.startswith("RestartThreshold")]
    assert lacking == ([open_claims] if open_claims else [])


def test_more_failovers_than_are_counted_leave_no_claim_open():
    imported = read(changed(lambda e: e["Groups"][1].update(FailoverThreshold=5000)))
    (group,) = imported.cluster.groups
    assert group.failover_threshold == 1000
    assert imported.unmodelled == read(EXPORT).unmodelled
