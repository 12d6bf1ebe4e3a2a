"""The reference set-ups of the vendors pass quietly. The values are those of their guides."""

import pytest

import quorate
from quorate.checker.results import Mark
from tests.families.corosync.editing import conf
from tests.families.pacemaker.test_claims import text

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("without_fixes", "asked_once")]

ADDRESS = "primitive ip IPaddr2 params ip=192.0.2.50 op monitor interval=30s"
# Clusters from Scratch, Configuration Recap. The guide leaves the fence agent open.
FROM_SCRATCH = """primitive fence stonith:fence_xvm \
params pcmk_delay_base="n1:5s;n2:0s" pcmk_host_map="n1:vm1;n2:vm2"
primitive web apache op monitor interval=1min
primitive drbd ocf:linbit:drbd params drbd_resource=wwwdata op monitor interval=60s
primitive dlm ocf:pacemaker:controld op monitor interval=60s
primitive fs Filesystem params device=/dev/drbd1 directory=/var/www/html fstype=gfs2
clone data drbd meta promotable=true promoted-max=2 clone-max=2 notify=true
clone locks dlm meta interleave=true ordered=true
clone mounts fs
location preferred web 50: n2
order o1 Mandatory: ip web
order o2 Mandatory: data:promote mounts:start
order o3 Mandatory: mounts web
order o4 Mandatory: locks mounts
colocation c1 inf: web ip
colocation c2 inf: mounts data:Promoted
colocation c3 inf: web mounts
colocation c4 inf: mounts locks
property have-watchdog=false no-quorum-policy=freeze"""
# Red Hat, High Availability Add-On Administration, Fencing Configuration.
RED_HAT = """primitive web apache
group site ip web
primitive apc stonith:fence_apc_snmp \
params ipaddr=apc.example.com login=apc passwd=apc pcmk_host_map='n1:1;n2:2'"""
# SUSE, Administration Guide, Storage Protection and SBD.
SUSE = "property have-watchdog=true stonith-watchdog-timeout=0 stonith-timeout=40s"
SUSE_FIXED = f"""{SUSE}
primitive sbd1 stonith:external/sbd params pcmk_host_list=n1 pcmk_delay_base=20
primitive sbd2 stonith:external/sbd params pcmk_host_list=n2 pcmk_delay_base=0"""
SUSE_RANDOM = f"{SUSE}\nprimitive sbd stonith:external/sbd params pcmk_delay_max=30"
SUSE_DISKLESS = "property have-watchdog=true stonith-watchdog-timeout=10"
# Microsoft, Set up Pacemaker on SUSE Linux Enterprise Server in Azure.
AZURE_TOTEM = "token: 30000\nconsensus: 36000\ntransport: udpu"
AZURE_EVENTS = """property node-health-strategy=custom concurrent-fencing=true
primitive health-azure-events azure-events-az meta allow-unhealthy-nodes=true
clone health-clone health-azure-events"""
AZURE_SBD = f"""{AZURE_EVENTS}
property have-watchdog=true stonith-timeout=144
primitive sbd stonith:external/sbd params pcmk_delay_max=15"""
AZURE_AGENT = f"""{AZURE_EVENTS}
property stonith-timeout=900
primitive azure stonith:fence_azure_arm params msi=true subscriptionId=s resourceGroup=g \
pcmk_monitor_retries=4 pcmk_action_limit=3 power_timeout=240 pcmk_reboot_timeout=900 \
pcmk_delay_max=15 pcmk_host_map='n1:vm1;n2:vm2'"""


def disk(watchdog):
    return (
        f"SBD_DEVICE=/dev/sdb\nTimeout (watchdog) : {watchdog}\nTimeout (msgwait)  : {2 * watchdog}"
    )


SETUPS = {
    "Clusters from Scratch": {"lines": FROM_SCRATCH},
    "Red Hat, with a delay": {"lines": f"{RED_HAT} pcmk_delay_base=n1:5s"},
    "SUSE, fixed delay": {"lines": SUSE_FIXED, "sbd": disk(5)},
    "SUSE, random delay": {"lines": f"{SUSE_RANDOM}\nproperty dc-version=2.1.7", "sbd": disk(15)},
    "SUSE, diskless": {"lines": SUSE_DISKLESS, "sbd": "SBD_WATCHDOG_TIMEOUT=5", "nodes": 3},
    "Azure, SBD": {"lines": AZURE_SBD, "sbd": disk(60), "totem": AZURE_TOTEM},
    "Azure, fence agent": {"lines": AZURE_AGENT, "totem": AZURE_TOTEM},
}


def report_on(folder, lines, sbd="", totem="", nodes=2):
    names = [f"n{number + 1}" for number in range(nodes)]
    quorum = "two_node: 1" if nodes == 2 else ""
    files = {
        "lab.crm": text(names, ADDRESS, lines, "property stonith-enabled=true"),
        "corosync.conf": conf(nodes, totem, quorum).replace("127.0.0.", "192.0.2."),
    }
    if sbd:
        files["sbd"] = f"SBD_PACEMAKER=yes\nSBD_STARTMODE=always\n{sbd}\n"
    for name, content in files.items():
        (folder / name).write_text(content, encoding="utf-8")
    return quorate.check(folder).clusters[0].report


@pytest.mark.parametrize("name", SETUPS)
def test_a_reference_setup_passes_quietly(tmp_path, name):
    report = report_on(tmp_path, **SETUPS[name])
    assert report.exit_code == 0, [finding.text for finding in report.findings]
    lines = [*report.conditions, *(finding.text for finding in report.marked(Mark.WARNING))]
    assert len(lines) <= 2, lines


def test_a_fixed_delay_and_msgwait_must_fit_into_the_timeout_together(tmp_path):
    (finding,) = report_on(tmp_path, SUSE_FIXED, disk(15)).marked(Mark.UNKNOWN)
    assert "within its timeout of 40 s" in finding.text


def test_a_random_delay_beyond_the_timeout_depends_on_the_version(tmp_path):
    report = report_on(tmp_path, SUSE_RANDOM, disk(15))
    assert report.exit_code == 0
    assert "Pacemaker is 2.1.6 or newer" in report.conditions
    assert report_on(tmp_path, f"{SUSE_RANDOM}\nproperty dc-version=2.1.5", disk(15)).exit_code == 3


def test_another_device_that_times_out_does_not_hide_the_condition_on_the_version(tmp_path):
    slow = "primitive pdu stonith:fence_apc ip=pdu username=u password=p pcmk_delay_base=900"
    report = report_on(tmp_path, f"{SUSE_RANDOM}\n{slow} pcmk_host_list=n1", disk(15))
    assert "Pacemaker is 2.1.6 or newer" in report.conditions


def test_a_pair_without_a_fencing_delay_fails(tmp_path):
    (failure,) = report_on(tmp_path, RED_HAT).marked(Mark.FAIL)
    assert failure.results[0].claim.name == "survives-partition(1)"
