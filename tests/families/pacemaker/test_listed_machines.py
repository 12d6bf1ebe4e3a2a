"""Cloud fence devices without a host list, for which the fencer asks the agent (rule F15)."""

import pytest

from quorate.families.kit.stored import from_json, to_json
from quorate.families.pacemaker.fencing.claims import RECENT_GCE
from quorate.families.pacemaker.fencing.config import FenceDevice
from quorate.families.pacemaker.fencing.doubts import doubts_of
from tests.cli import running
from tests.families.pacemaker.test_claims import APP, BACK, TWICE, claim_of, cluster, text
from tests.families.pacemaker.test_fencing import device, each, unfenced, unreliable

pytestmark = pytest.mark.slow


def bans(nodes="abc"):
    return [f"location l{node} f{node} -inf: {node}" for node in nodes]


def gce(parameters, nodes="abc"):
    return [*each("fence_gce", parameters, nodes), *bans(nodes)]


@pytest.mark.parametrize(
    ("nodes", "lines", "needs_recent_agent"),
    [
        ("abc", gce("port={node} zone=z"), True),
        ("abc", gce("plug={node}"), True),
        ("abc", gce("port={node} pcmk_host_check=dynamic-list pcmk_host_list='a b c'"), True),
        (
            "abc",
            gce("port=vm{node} pcmk_host_check=dynamic-list pcmk_host_map={node}:vm{node}"),
            True,
        ),
        ("ab", each("fence_gce", "port={node} zone=z", "ab"), True),
        ("ab", gce("port={node} zone=z", "ab"), False),
        ("abc", gce("port={node} zone=z{number}"), False),
        ("abc", gce("port={node} zone=z pcmk_host_list={node}"), False),
        ("abc", gce("port=vm{node} zone=z pcmk_host_map={node}:vm{node}"), False),
        ("abc", [*gce("port={node} zone=z"), "fencing_topology a: fa b: fb c: fc"], False),
    ],
)
def test_fence_gce_covers_only_its_own_machine(nodes, lines, needs_recent_agent):
    config = cluster(nodes, APP, *lines)
    assert (doubts_of(config), unreliable(config), unfenced(config)) == ([], "", "")
    for title in (TWICE, BACK, "survives-crash(1)"):
        assert (RECENT_GCE in claim_of(config, title).unconfirmed) == needs_recent_agent


@pytest.mark.parametrize(
    "lines",
    [
        gce("port={node} pcmk_host_check=none"),
        gce("port={node} pcmk_host_check=status"),
        gce("port={node} pcmk_host_list='a b c'"),
        gce("port={node} baremetalsolution=1"),
        gce("port=123{number}"),
        *(
            [*each(f"fence_{agent}", "plug={node}"), *bans()]
            for agent in ("aws", "azure_arm", "aliyun", "ibm_vpc", "ibm_powervs", "openstack")
        ),
    ],
)
def test_a_device_that_covers_every_node_stays_unreliable(lines):
    assert unreliable(cluster("abc", APP, *lines)) == "abc"


@pytest.mark.parametrize("port", ["other", "b", "c.example"])
def test_a_node_that_no_port_names_cannot_be_fenced(port):
    lines = [*gce("port={node}", "ab"), device("fc", "fence_gce", f"port={port}")]
    assert unfenced(cluster("abc", APP, *lines)) == "c"


def test_a_stored_device_keeps_its_meaning():
    [read, *_] = cluster("abc", APP, *gce("port={node}")).devices
    assert from_json(FenceDevice, to_json(read)) == read
    earlier = from_json(FenceDevice, {"name": "fa", "plug": "a"})
    assert (earlier.hosts, earlier.lists_own_plug) == (None, False)


def test_the_run_and_its_reason_name_one_device_that_the_node_may_use(tmp_path):
    path = tmp_path / "cluster.crm"
    path.write_text(text("abc", APP, *each("fence_azure_arm", "plug={node}"), *bans()))
    report = " ".join(running.quorate("check", path, "--jobs", "1", "--no-fixes").stdout.split())
    assert "b fences a with fc, which reports success" in report
    assert "still running: the device fc has no pcmk_host_list" in report


def test_advice_writes_a_host_list_if_the_port_is_not_the_name_of_the_node(tmp_path):
    path = tmp_path / "cluster.crm"
    lines = [*gce("port={node}", "ab"), device("fc", "fence_gce", "port=vm-c")]
    path.write_text(text("abc", APP, *lines))
    assert "pcs stonith update fc pcmk_host_list=c" in running.quorate("advise", path).stdout
