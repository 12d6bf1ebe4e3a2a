"""A status passes only in its healthy form, in every format."""

import json

import pytest

import quorate
from benchmarks.databases import written
from quorate.inputs.search import Scan
from tests.families.edited import fixture

[EXPORT] = fixture("windows/two-node-hyper-v.json").files().values()

NETWORKS = """\
PS C:\\> Get-ClusterNetwork

Name              State       Metric             Role
----              -----       ------             ----
Cluster Network 1 Up           70384 ClusterAndClient
Cluster Network 2 {:<11}  30240          Cluster
iSCSI             Down         79840             None
"""
DISKS = """\
PS C:\\> Get-PhysicalDisk

Number FriendlyName   SerialNumber MediaType CanPool OperationalStatus  HealthStatus Usage           Size
------ ------------   ------------ --------- ------- -----------------  ------------ -----           ----
0      DELLBOSS VD                 SSD       False   OK                 Healthy      Auto-Select 223.5 GB
1001   ATA ST4000NM00 ZC11ABCD     HDD       False   {:<18} Healthy      Auto-Select  3.64 TB
"""  # noqa: E501 - as PowerShell prints it
POOLS = """\
PS C:\\> Get-StoragePool

FriendlyName OperationalStatus HealthStatus IsPrimordial IsReadOnly     Size AllocatedSize
------------ ----------------- ------------ ------------ ----------     ---- -------------
Primordial   OK                Healthy      True         False      15.01 TB      14.55 TB
S2D on HV    OK                {:<12} False        False      14.55 TB       4.01 TB
"""
VOLUMES = """\
PS C:\\> Get-VirtualDisk

FriendlyName ResiliencySettingName FaultDomainRedundancy OperationalStatus      HealthStatus Size
------------ --------------------- --------------------- -----------------      ------------ ----
Volume1      Mirror                1                     {:<22} Healthy      1 TB
"""
USAGE = DISKS.replace("{:<18} Healthy      Auto-Select", "OK".ljust(18) + " Healthy      {:<11}")
FILE_SYSTEMS = """\
PS C:\\> Get-Volume

DriveLetter FriendlyName DriveType HealthStatus OperationalStatus Size
----------- ------------ --------- ------------ ----------------- ----
D                        CD-ROM    Healthy      Unknown            0 B
            Volume1      Fixed     {:<12} OK                1 TB
"""
JOBS = "PS C:\\> Get-StorageJob\n\nName     : Repair\nJobState : {}\n"
ERROR = "PS C:\\> Get-SRGroup\nGet-SRGroup : {}\n"
REPLICATION = "PS C:\\> Get-SRGroup\n\nName              : rg01\nReplicationStatus : {}\n"
SHARED = "PS C:\\> Get-ClusterSharedVolumeState\n\nName      : Disk 1\nStateInfo : {}\n"
REDIRECTED = """\
PS C:\\> Get-ClusterSharedVolumeState

Name                    : Disk 1
StateInfo               : BlockRedirected
BlockRedirectedIOReason : {}
"""
REPLICAS = """\
PS C:\\> Invoke-Sqlcmd -InputFile replicas.sql

replica_server_name synchronization_health_desc
------------------- ---------------------------
HV02                {}
"""
FAULTS = "PS C:\\> Get-HealthFault\n{}\n"
FAULT = "\nSeverity: Minor\n\nReason         : The drive has failed.\nRecommendation : Replace it."
INTERFACES = '{{"NetworkInterfaces": [{{"Node": "HV01", "Network": "LAN", "State": {}}}]}}'
CASES = [
    ("a.txt", NETWORKS, "Up", ["Partitioned", "Down", "Mystery"], 6),
    ("a.txt", DISKS, "OK", ["Lost Communication", "Mystery"], 6),
    ("a.txt", USAGE, "Auto-Select", ["Retired"], 6),
    ("a.txt", FILE_SYSTEMS, "Healthy", ["Unhealthy"], 6),
    ("a.txt", JOBS, "Completed", ["Suspended", "Running"], 3),
    ("a.txt", ERROR, "The term 'Get-SRGroup' is not recognized.", ["Mystery"], 2),
    ("a.txt", POOLS, "Healthy", ["Warning", "Unhea...", "Mystery"], 6),
    ("a.txt", VOLUMES, "OK", ["{Degraded, Incomplete}", "{OK, Mystery}"], 5),
    ("a.txt", REPLICATION, "ContinuouslyReplicating", ["ReplicationSuspended", "Mystery"], 3),
    ("a.txt", SHARED, "FileSystemRedirected", ["Unavailable"], 3),
    ("a.txt", REDIRECTED, "VolumeReplicationEnabled", ["NoDiskConnectivity"], 3),
    ("a.txt", REPLICAS, "HEALTHY", ["NOT_HEALTHY", "Mystery"], 5),
    ("a.txt", FAULTS, "WARNING: There aren't any faults right now.", [FAULT], 5),
    ("networks.csv", '"Name","State"\n"LAN","{}"\n', "Up", ["Down", "Mystery"], 2),
    ("a.csv", '"FriendlyName","HealthStatus"\n"SSD","{}"\n', "Healthy", ["Unknown"], 2),
    ("a.json", '{{"Networks": [{{"Name": "LAN", "State": {}}}]}}', "3", ["2", "77"], None),
    ("a.json", '[{{"FriendlyName": "SSD", "HealthStatus": {}}}]', "0", ["1", "77"], None),
    ("a.json", INTERFACES, '"Up"', ['"Unreachable"', '"Mystery"'], None),
]


def loaded_with(folder, name, text):
    written(folder, {"export.json": EXPORT, name: text})
    return quorate.load(folder)


@pytest.mark.slow
@pytest.mark.parametrize(("name", "form", "value"), [case[:3] for case in CASES])
def test_a_healthy_status_prevents_no_proof(tmp_path, name, form, value):
    loaded = loaded_with(tmp_path, name, form.format(value))
    assert not [doubt for doubt in loaded.doubts if doubt.prevents_proof]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "form", "value", "line"),
    [(name, form, value, line) for name, form, _, values, line in CASES for value in values],
)
def test_any_other_status_leaves_survival_unknown(tmp_path, name, form, value, line):
    loaded = loaded_with(tmp_path, name, form.format(value))
    [claim] = (c for c in loaded.family.claims(loaded.config) if c.name == "survives-crash(1)")
    [note] = (limit.note for limit in loaded.qualifiers(claim) if limit.id == "unhealthy")
    assert (note.place.source, note.place.line) == ((tmp_path / name).as_posix(), line)
    assert "Mystery" not in "".join(note.text for note in loaded.notes)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("part", "key", "healthy", "others", "note"),
    [
        ("Nodes", "State", "Up", ["Quarantined", "Unknown", -1], "node-down"),
        ("Nodes", "StatusInformation", "Normal", ["Isolated", 8], "node-down"),
        ("Nodes", "DrainStatus", "NotInitiated", ["Failed", "Mystery"], "node-down"),
        ("Groups", "State", 0, ["Pending", "Mystery", -1], "resource-not-ready"),
        ("Resources", "StatusInformation", 384, [512], "resource-not-ready"),
        ("Groups", "StatusInformation", 1536, [32], "resource-not-ready"),
        (
            "Resources",
            "State",
            2,
            ["OnlinePending", "Online(No Access)", 129],
            "resource-not-ready",
        ),
    ],
)
def test_a_node_role_or_resource_is_healthy_in_few_states(
    tmp_path, part, key, *, healthy, others, note
):
    for value in (healthy, *others):
        export = json.loads(EXPORT)
        export[part][-1][key] = value
        loaded = loaded_with(tmp_path, "export.json", json.dumps(export))
        assert [doubt.note.id for doubt in loaded.doubts] == ([note] if value in others else [])
        assert "mystery" not in "".join(note.text for note in loaded.notes).casefold()


@pytest.mark.parametrize(
    ("status", "is_ready"),
    [
        ({"is_failover_ready": 1, "connected_state_desc": "CONNECTED"}, True),
        ({"is_failover_ready": 2}, False),
        ({"is_failover_ready": 1, "connected_state_desc": "DISCONNECTED"}, False),
    ],
)
def test_a_replica_is_ready_only_if_every_status_says_so(tmp_path, status, is_ready):
    [text] = fixture("windows/sql-availability-group.json").files().values()
    modes = {"availability_mode_desc": "SYNCHRONOUS_COMMIT", "failover_mode_desc": "AUTOMATIC"}
    replicas = [
        {"node_name": node, "replica_server_name": node, **modes, **status}
        for node in ("SQL1", "SQL2")
    ]
    export = json.loads(text)
    for resource in export["Resources"]:
        if resource["Name"] == "AG1":
            resource["Replicas"] = replicas
    loaded = loaded_with(tmp_path, "export.json", json.dumps(export))
    assert ("replica-not-ready" not in {note.id for note in loaded.notes}) is is_ready


def test_the_default_table_of_virtual_disks_is_read(tmp_path):
    loaded = loaded_with(tmp_path, "a.txt", VOLUMES.format("OK"))
    assert not loaded.doubts


def test_a_status_beside_a_cluster_file_is_not_ignored(tmp_path):
    cluster = 'nodes = ["A", "B", "C"]\n[quorum]\nmode = "node-majority"\n'
    written(tmp_path, {"cluster.toml": cluster, "networks.txt": NETWORKS.format("Down")})
    refused = [found.path.name for found in Scan(tmp_path).clusters if not found.loaded]
    assert refused == ["networks.txt"]
