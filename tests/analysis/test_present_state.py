"""What a status shows reaches the verdict, the last line and every format."""

import json
import re
from pathlib import Path

import pytest

from quorate.inputs.loading import read_inputs
from tests.cli.running import quorate
from tests.families import health_outputs
from tests.families.edited import Input, example, file
from tests.families.lone_statuses import PCS, session
from tests.families.note_cases import STATUS as VOTES

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]
pytest_plugins = ["pytester"]

STOPPED = re.sub(r"Started .|\w+omoted", "Stopped", PCS.pasted)
PACEMAKER = Input(lambda: health_outputs.FAMILIES["pacemaker"])
STOPPED_RESOURCES = "root@a:~# pcs status resources\n  * vip (ocf:heartbeat:IPaddr2): Stopped\n"
STOPPED_IN_XML = """\
root@a:~# crm_mon --output-as=xml
<resource id="bmc" resource_agent="stonith:fence_ipmilan" role="Started" active="true"/>
<resource id="vip" resource_agent="ocf:heartbeat:IPaddr2" role="Stopped" active="false"/>
"""
WINDOWS = """\
PS C:\\> Get-ClusterNode

Name State
---- -----
A    {0}
B    {0}

PS C:\\> Get-ClusterQuorum

Cluster QuorumResource
------- --------------
HVC     File Share Witness

PS C:\\> Get-ClusterGroup

Name OwnerNode State
---- --------- -----
FS1  A         {1}
"""
ONE_PROOF = ("--property", "no-split-brain")


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def checked(files, *options):
    run = quorate("check", files.save(Path("in")), *options)
    return run.returncode, run.stdout.splitlines()[-1]


@pytest.mark.parametrize(
    ("status", "code", "ending"),
    [
        (PCS.pasted, 0, "condition."),
        (STOPPED, 3, "; the cluster is down."),
        (PCS.pasted.replace("Started b", "Stopped"), 3, "; the cluster is degraded."),
        (PCS.pasted.replace("Started b", "Starting b"), 3, "cluster is unclear."),
    ],
    ids=["healthy", "down", "degraded", "unclear"],
)
def test_votes_pass_only_beside_a_status_without_a_fault(status, code, ending):
    exit_code, last_line = checked(file("a.txt", VOTES).add("b.txt", status))
    assert exit_code == code
    assert ending in last_line


@pytest.mark.parametrize(
    "files",
    [
        example("corosync-three-nodes.conf").add("s.txt", VOTES.replace("Yes", "No")),
        example("etcd-three-zones").add("s.txt", session("etcd-3.4-nospace")).without("member-*"),
        example("corosync-three-nodes.conf").add("s.txt", STOPPED_IN_XML),
        example("corosync-three-nodes.conf").add("s.txt", STOPPED_RESOURCES),
        file("s.txt", WINDOWS.format("Down", "Online")),
        file("s.txt", WINDOWS.format("Up", "Failed")),
    ],
    ids=["corosync", "etcd", "xml", "resources", "windows nodes", "windows roles"],
)
def test_a_cluster_that_is_down_never_passes(files):
    exit_code, last_line = checked(files, *ONE_PROOF)
    assert exit_code == 3
    assert last_line.startswith("UNKNOWN")
    assert "; the cluster is down" in last_line


def test_the_statuses_in_a_subfolder_are_one_cluster():
    file("a.txt", VOTES).add("b.txt", PCS.pasted).save(Path("in/lab"))
    example("etcd-three-zones").save(Path("in/store"))
    inputs = read_inputs(["in"])
    assert (len(inputs.loaded), inputs.unreadable) == (2, {})


def test_the_last_line_of_an_audit_counts_the_clusters_that_are_down():
    files = example("corosync-three-nodes.conf").add("s.txt", VOTES.replace("Yes", "No"))
    run = quorate("audit", files.save(Path("in")), "-o", "out")
    assert (run.returncode, run.stdout.splitlines()[-1]) == (3, "1 cluster: 1 UNKNOWN; 1 down.")


def test_a_degraded_cluster_is_unknown_and_its_state_is_named():
    nodes = "PS C:\\> Get-ClusterNode | ft Name, State, StatusInformation\n\n"
    nodes += "Name State StatusInformation\n---- ----- -----------------\n"
    nodes += "A    Up    Normal\nB    Down  Quarantined\nC    Up    Normal\n\n"
    quorum = "PS C:\\> Get-ClusterQuorum\n\nCluster QuorumResource\n------- --------------\n"
    crash = ("--property", "survives-crash(1)")
    for text in (nodes, f"{nodes}{quorum}HVC     File Share Witness\n"):
        assert checked(file("s.txt", text))[0] == 3
        run = quorate("check", file("s.txt", text).save(Path("in")), "--json", *crash)
        [cluster] = json.loads(run.stdout)
        assert (run.returncode, cluster["report"]["state"]) == (3, "degraded")
        assert cluster["report"]["tally"].endswith("; the cluster is degraded")
        assert "Start-ClusterNode -ClearQuarantine" in run.stdout


def test_every_format_and_command_names_the_state(pytester):
    folder = file("a.txt", f"{VOTES}\n{STOPPED}").save(pytester.path / "in").parent
    formats = ("junit", "sarif", "markdown")
    run = quorate("check", folder, *(f"--{name}={name}" for name in formats))
    assert run.returncode == 3
    assert all("cluster is down" in Path(name).read_text(encoding="utf-8") for name in formats)
    assert 'errors="1"' in Path("junit").read_text(encoding="utf-8")
    assert quorate("audit", folder, "-o", "audit").returncode == 3
    assert pytester.runpytest_inprocess(folder / "a.txt").ret == pytest.ExitCode.TESTS_FAILED

    example("corosync-three-nodes.conf").save(folder.parent / "other")
    run = quorate("check", folder, folder.parent / "other")
    assert run.returncode == 3
    assert re.search(r"; \S+ is down\.", run.stdout.splitlines()[-1])


@pytest.mark.parametrize(
    ("directive", "code"), [("", 0), ("unheard-of yes", 3)], ids=["refuted", "undecided"]
)
def test_the_only_property_that_was_asked_for_needs_an_answer(directive, code):
    files = example("sentinel-three-hosts").add("*/redis.conf", directive)
    assert checked(files, "--property", "no-lost-write")[0] == code
