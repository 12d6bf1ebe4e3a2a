"""One cluster gets the same verdicts as a build script, an export and a cluster file."""

import json

import pytest

import quorate
from quorate.families.windows.readers import read_cluster

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

OUTSIDE, VOLUME = r"\\fs.corp.example\w", r"C:\ClusterStorage\V1"
MACHINE, CONFIGURATION = "Virtual Machine APP", "Virtual Machine Configuration APP"
NEW = "New-Cluster LAB -Node A.corp.example,B.corp.example -NoStorage\n"


def script(witness, files):
    return f"""{NEW}Set-ClusterQuorum -FileShareWitness {witness}
        New-VM APP -Path {files}
        Add-ClusterVirtualMachineRole APP"""


def export(witness, files):
    def resource(name, kind, group, needs="", **parameters):
        known = {"Name": name, "ResourceType": kind, "OwnerGroup": group}
        return known | {"DependencyExpression": needs, "Parameters": parameters}

    share = "File Share Witness"
    parts = {
        "Cluster": {"Name": "LAB", "Domain": "corp.example", "ClusterFunctionalLevel": 12},
        "Nodes": [{"Name": name, "NodeWeight": 1} for name in "AB"],
        "Quorum": {"QuorumResource": share, "QuorumType": "Majority"},
        "Groups": [{"Name": "APP", "GroupType": "VirtualMachine"}],
        "Resources": [
            resource(share, share, "Cluster Group", SharePath=witness),
            resource(CONFIGURATION, "Virtual Machine Configuration", "APP", VmStoreRootPath=files),
            resource(MACHINE, "Virtual Machine", "APP", f"[{CONFIGURATION}]"),
        ],
    }
    return json.dumps(parts)


def cluster_file(witness, files):
    return f"""name = "LAB"
        nodes = ["A.corp.example", "B.corp.example"]
        quorum.mode = "Node and File Share Majority"
        witness.name = '{witness}'
        volumes = ['{files}']
        [[groups]]
        name = "APP"
        migration = "live"
        [[groups.resources]]
        name = "{CONFIGURATION}"
        kind = "Virtual Machine Configuration"
        [[groups.resources]]
        name = "{MACHINE}"
        kind = "Virtual Machine"
        depends_on = "[{CONFIGURATION}]"
        writes_to = ['{files}']"""


FORMS = {"a.ps1": script, "a.json": export, "a.toml": cluster_file}


@pytest.fixture
def saved(tmp_path):
    def write(name, text):
        (tmp_path / name).write_text(text, encoding="utf-8")
        return tmp_path / name

    return write


@pytest.mark.slow
@pytest.mark.parametrize(
    ("witness", "files", "expected"),
    [
        (OUTSIDE, VOLUME, ["proved", "proved"]),
        (r"\\corp.example\dfs\w", VOLUME, ["unknown", "unknown"]),
        (r"\\APP\w", VOLUME, ["unknown", "unknown"]),
        (OUTSIDE, r"D:\VMs", ["proved", "unknown"]),
        (OUTSIDE, r"\\A\VMs", ["proved", "unknown"]),
    ],
)
def test_the_verdicts_agree(saved, witness, files, expected):
    claims = ["survives-crash(1)", "comes-back-after-crash"]
    for name, form in FORMS.items():
        results = quorate.check(saved(name, form(witness, files)), claims=claims).results
        # Only the conditions differ, because each form leaves other things to a default.
        assert [r.verdict.removesuffix(" on condition") for r in results] == expected, name


@pytest.mark.slow
def test_every_verdict_about_a_healthy_cluster_agrees(saved):
    reports = (quorate.check(saved(name, form(OUTSIDE, VOLUME))) for name, form in FORMS.items())
    built, exported, described = (
        [(r.claim.name, r.verdict.removesuffix(" on condition")) for r in report.results]
        for report in reports
    )
    assert built == exported == described


def test_a_machine_depends_on_each_of_its_paths(saved):
    text = script(OUTSIDE, rf"{VOLUME} -VHDPath \\nas\vms\a.vhdx")
    assert read_cluster(saved("a.ps1", text)).cluster.groups[0].data == {VOLUME, r"\\nas\vms"}


def test_a_script_sets_the_quarantine_threshold(saved):
    read = read_cluster(saved("a.ps1", f"{NEW}(Get-Cluster).QuarantineThreshold = 1"))
    assert read.cluster.quarantine_threshold == 1


MISPLACED = [
    (r"\\CORP\dfs", "witness-on-dfs"),
    (r"\\lab\w", "witness-on-cluster"),
    (r"\\b\w", "witness-on-node"),
    (r"\\192.0.2.1\w", "witness-address"),
]


@pytest.mark.parametrize("name", FORMS)
@pytest.mark.parametrize(("witness", "note"), MISPLACED)
def test_the_notes_agree(saved, name, witness, note):
    ids = [n.id for n in read_cluster(saved(name, FORMS[name](witness, r"\\nas\vms"))).notes]
    assert ids.count(note) == ids.count("vm-on-file-server") == 1


@pytest.mark.parametrize(("witness", "note"), MISPLACED)
def test_a_witness_in_the_settings_file_is_checked_too(saved, witness, note):
    given = f"quorum.mode = 'Node and File Share Majority'\nwitness.name = '{witness}'"
    assert note in {n.id for n in read_cluster(saved("a.ps1", NEW), saved("w.toml", given)).notes}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("commands", "location"),
    [
        (r"$a = @{Name = 'app'; Path = 'D:\x'}; New-VM @a", "local"),
        (rf"New-VM APP -Path {VOLUME} -NewVHDPath D:\x.vhdx", "local"),
        (rf"New-VM APP -Path {VOLUME}; Add-VMHardDiskDrive APP -Path D:\x.vhdx", "local"),
        (r"foreach ($n in $all) { New-VM $n -Path D:\x }", "local"),
        (rf"New-VM APP -Path D:\x; Move-VMStorage APP -DestinationStoragePath {VOLUME}", "shared"),
        (rf"New-VM APP -Path {VOLUME}; New-VM OTHER -Path D:\x", "shared"),
        (f"if ($a) {{ New-VM APP -Path {VOLUME} }}", "assumed"),
        (f"New-VM APP -Path {VOLUME} -VHDPath $disk", "assumed"),
        ("", "assumed"),
        (r"Set-VMHost -VirtualMachinePath D:\x; New-VM APP", "local"),
        (rf"New-VM APP -Path {VOLUME}; Set-VMHost -VirtualMachinePath D:\x", "shared"),
        (r"Import-VM D:\x\a.vmcx", "local"),
        (rf"Import-VM -Path D:\x\a.vmcx -Copy -VirtualMachinePath {VOLUME}", "assumed"),
        (f"New-VM APP -Path {VOLUME} -NewVHDPath a.vhdx", "assumed"),
        (rf"New-VM APP -Path {VOLUME} -VHD D:\a.vhdx", "local"),
        (rf"New-VM APP -Path {VOLUME} -VHDPath \\localhost\d\a.vhdx", "local"),
        (rf"New-VM APP -Path {VOLUME}; Add-VMHardDiskDrive APP SCSI 0 1 D:\a.vhdx", "local"),
        (f"New-VM APP -Path {VOLUME}; Add-VMHardDiskDrive APP -DiskNumber 2", "assumed"),
        (rf"New-VM APP -Path {VOLUME}; Add-VMDvdDrive APP -Path D:\a.iso", "local"),
        (rf"New-VM APP -Path {VOLUME}; Set-VM APP -SnapshotFileLocation D:\x", "local"),
        (f"New-VM APP -Path {VOLUME}; Set-VM APP -ProcessorCount $n", "shared"),
        (rf"New-VM APP -Path {VOLUME}; Move-VM APP B -DestinationStoragePath D:\x", "local"),
    ],
)
def test_where_a_script_puts_a_machine(saved, commands, location):
    read = read_cluster(saved("a.ps1", f"{NEW}{commands}\nAdd-ClusterVirtualMachineRole APP"))
    found = {
        "local": any("comes-back-after-crash" in row.claims for row in read.unmodelled),
        "shared": read.cluster.groups[0].data,
        "assumed": any(note.id == "vm-storage-assumed" for note in read.notes),
    }
    assert [name for name in found if found[name]] == [location]
