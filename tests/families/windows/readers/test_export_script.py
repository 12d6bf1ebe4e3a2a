"""The script that makes an export: it only reads, it writes only what the importer reads, and in
PowerShell it exports the cluster that the mock was given."""

import json
import pathlib
import re

import pytest

from quorate.errors import InputError
from quorate.families.windows.config import Storage
from quorate.families.windows.readers import NoteKind, exports as windows_exports, read_cluster
from quorate.families.windows.readers.exports.kinds import Kind, canonical, hinted
from quorate.families.windows.readers.exports.reading import export_script
from tests.real_powershell import run_powershell

SCRIPT = export_script()
CODE = "\n".join(line.partition("#")[0] for line in SCRIPT.splitlines())
RELEASED = pathlib.Path(__file__).parents[3] / "testdata" / "windows" / "affinity-rules.json"
"""Written by the script of an earlier release, which did not export the owners of volumes."""


def test_it_calls_cmdlets_that_read_and_writes_one_file():
    called = set(re.findall(r"\b([A-Z][A-Za-z]+)-([A-Z][A-Za-z]+)\b", CODE))
    assert {f"{verb}-{noun}" for verb, noun in called if verb not in {"Get", "Select"}} == {
        "ConvertTo-Json",
        "ForEach-Object",
        "Import-Module",
        "New-Object",
        "Out-File",
        "Where-Object",
        "Write-Warning",
    }
    assert re.findall(r"Import-Module -Name (\w+)", CODE) == ["FailoverClusters"] * 2


def test_it_states_its_version_and_how_to_run_it_in_ascii():
    """Windows PowerShell reads a script without a byte order mark in the local code page."""
    assert SCRIPT.startswith("#Requires -Version 3\n")
    assert "powershell.exe -NoProfile -ExecutionPolicy Bypass -File" in SCRIPT
    assert SCRIPT.isascii()


@pytest.mark.parametrize("kind", [kind for kind in Kind if kind is not Kind.HEALTH])
def test_it_gathers_what_each_kind_of_record_needs(kind):
    """The output of the health cmdlets is optional, and has no settings."""
    assert kind.value in SCRIPT


def test_the_parts_that_it_names_are_known_by_their_names():
    parts = re.findall(r"^    (\w+) = ", SCRIPT[SCRIPT.index("$export = ") :], re.MULTILINE)
    assert len(parts) == 10
    assert all(hinted(part) is not None for part in parts)


def test_every_property_that_is_asked_for_once_is_spelled_as_windows_does():
    properties = re.findall(r"'([A-Z]\w+)'", SCRIPT)
    assert len({canonical(name) for name in properties}) == len(set(properties))


def test_the_importer_names_every_property_that_it_exports():
    files = pathlib.Path(windows_exports.__file__).parent.glob("*.py")
    source = "".join(file.read_text(encoding="utf-8") for file in files).casefold()
    properties = set(re.findall(r"'([A-Z]\w+)'", CODE)) - {"Stop", "Core", "Running"}
    assert [name for name in properties if not re.search(f"['\"]{name.lower()}['\"]", source)] == []


def test_an_export_of_the_earlier_script_names_the_assumption_about_owners_of_volumes():
    assumed = [n.text for n in read_cluster(RELEASED).notes if n.kind is NoteKind.ASSUMED]
    assert any("possible owner of these shared volumes" in text for text in assumed)


def mock_cluster():
    """The earlier export with sites, a volume that two nodes can own, and an application whose
    names are patterns and whose private properties have passwords."""
    cluster = json.loads(RELEASED.read_bytes())
    cluster["SharedVolumes"][0]["PossibleOwners"] = ["AZL-N1", "AZL-N2"]
    for node, site in zip(cluster["Nodes"], ["New York", "New York", "Bonn"], strict=True):
        node["FaultDomain"] = [f"Site:{site}", "Rack:", "Chassis:"]
    group = {"Name": "*", "GroupType": "GenericApplication", "PreferredSite": ["Bonn", "New York"]}
    cluster["Groups"].append({**group, "PreferredOwners": ["AZL-N3", "AZL-N1"]})
    secrets = dict.fromkeys(["CommandLine", "Name", "Address"], "app.exe /password:secret")
    for name, needs in (("Virtual*", "([web [test]])"), ("web [test]", "")):
        resource = {"Name": name, "OwnerGroup": "*", "ResourceType": "Generic Application"}
        more = {"PossibleOwners": ["AZL-N1", "AZL-N3"], "DependencyExpression": needs}
        cluster["Resources"].append({**resource, **more, "Parameters": secrets})
    return cluster


BY_HAND = """
$parts = [ordered] @{
    Cluster = Get-Cluster; Nodes = Get-ClusterNode; Quorum = Get-ClusterQuorum
    Groups = Get-ClusterGroup; Resources = Get-ClusterResource
    SharedVolumes = Get-ClusterSharedVolume; Interfaces = Get-ClusterNetworkInterface
    AffinityRules = Get-ClusterAffinityRule; GroupSets = Get-ClusterGroupSet
    Dependencies = Get-ClusterResource | Get-ClusterResourceDependency
    Parameters = Get-ClusterResource | Get-ClusterParameter
    Owners = @(Get-ClusterGroup; Get-ClusterResource; Get-ClusterSharedVolume) |
        Get-ClusterOwnerNode
}
foreach ($depth in 1, 2, 3, 6) {
    $parts | ConvertTo-Json -Depth $depth -WarningAction Ignore | Out-File "depth-$depth.json"
}
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """What the script and plain ConvertTo-Json write about the mock cluster."""
    folder = tmp_path_factory.mktemp("with blank")
    (folder / "a[1]").mkdir()
    script = "./export.ps1; ./export.ps1 -Path 'a[1]/cluster.json'"
    run_powershell(folder, script + BY_HAND, mock_cluster())
    return folder


@pytest.mark.external
def test_it_exports_the_cluster_with_the_owners_of_its_volume(folder):
    exported, given = read_cluster(folder / "cluster.json"), read_cluster(folder / "mock.json")
    assert (exported.cluster, exported.unmodelled) == (given.cluster, given.unmodelled)
    assert [note.text for note in exported.notes] == [note.text for note in given.notes]
    [volume] = exported.cluster.volumes
    assert exported.cluster.storage == (Storage(volume, reached_by=("AZL-N1", "AZL-N2")),)
    assert exported.cluster.groups[-1].resources[0].depends_on.providers == ("web [test]",)


@pytest.mark.external
def test_it_exports_no_private_property_that_is_not_read(folder):
    text = (folder / "cluster.json").read_text(encoding="utf-8-sig")
    assert "secret" not in text
    assert {name for row in json.loads(text)["Resources"] for name in row["Parameters"]} == {
        "Address",
        "DependsOnSharedVolumes",
        "Network",
        "OfflineAction",
        "VmID",
        "VmStoreRootPath",
    }


@pytest.mark.external
def test_a_path_with_brackets_is_no_pattern(folder):
    assert (folder / "a[1]/cluster.json").read_bytes() == (folder / "cluster.json").read_bytes()


@pytest.mark.parametrize("depth", [2, 3, 6])
@pytest.mark.external
def test_convert_to_json_with_joined_lists_is_the_same_cluster(folder, depth):
    exported, given = (read_cluster(folder / name) for name in (f"depth-{depth}.json", "mock.json"))
    assert (exported.cluster, exported.unmodelled) == (given.cluster, given.unmodelled)


@pytest.mark.external
def test_convert_to_json_that_keeps_only_names_is_refused(folder):
    with pytest.raises(InputError, match="larger -Depth"):
        read_cluster(folder / "depth-1.json")


STORAGE_MOCK = """
function Get-VirtualDisk { [pscustomobject] @{ FriendlyName = 'V'; ResiliencySettingName = $null } }
function Get-StorageTier {
    2, 1 | % { [pscustomobject] @{ ResiliencySettingName = 'Mirror'; PhysicalDiskRedundancy = $_ } }
}
"""


@pytest.mark.external
def test_it_exports_every_tier_of_a_volume(tmp_path):
    cluster = json.loads(RELEASED.read_bytes())
    cluster["Cluster"]["S2DEnabled"] = 1
    pool = {"Name": "P", "ResourceType": "Storage Pool", "OwnerGroup": "Cluster Group"}
    cluster["Resources"].append(pool)
    run_powershell(tmp_path, STORAGE_MOCK + "./export.ps1", cluster)
    [disk] = read_cluster(tmp_path / "cluster.json").cluster.virtual_disks
    assert disk.resiliency.value == "two-way-mirror"
