"""Real pcs and crmsh run a build script on a CIB file, which must get the script's verdicts."""

import os
import shutil
import subprocess
from dataclasses import replace

import pytest

import quorate
from quorate.checker.comparison import by_title
from quorate.checker.deciding.solve import solve
from quorate.checker.parallel.run import Limits
from quorate.checker.selection import Selection
from quorate.families.pacemaker.family import Pacemaker

pytestmark = [
    pytest.mark.usefixtures("asked_once"),
    pytest.mark.skipif(
        not all(map(shutil.which, ("pcs", "crm", "cibadmin", "fence_virsh"))),
        reason="needs pcs, crmsh, Pacemaker and the fence agents",
    ),
]

EMPTY = """<cib validate-with="pacemaker-3.8" crm_feature_set="3.16.1" epoch="1" num_updates="0"
admin_epoch="0"><configuration><crm_config/><nodes><node id="1" uname="a"/><node id="2" uname="b"/>
<node id="3" uname="c"/></nodes><resources/><constraints/></configuration><status/></cib>"""
START = """ACCESS="ip=192.0.2.9 username=fencer password=secret"
MOUNT="device=/dev/sdb1 directory=/srv fstype=xfs"
"""
SCRIPTS = {
    "pcs groups": r"""
pcs stonith create pdu fence_virsh $ACCESS pcmk_host_map="a:1;b:2"
pcs stonith update pdu pcmk_host_map='a:1;b:2;c:3' pcmk_delay_base=5
pcs stonith level add 1 a pdu
pcs resource create vip ipaddr2 ip=192.0.2.10 --group app
pcs resource create data Filesystem $MOUNT \
    op monitor interval=9 on-fail=fence stop timeout=30 --group app --before vip
pcs resource defaults update resource-stickiness=100
pcs constraint location app avoids b c=50
pcs constraint location app prefers b=20
pcs constraint location app rule score=-INFINITY '#uname' eq string c
pcs resource update data op monitor interval=20 meta migration-threshold=2
""",
    "pcs clones": """
pcs property set stonith-enabled=false no-quorum-policy=ignore
pcs resource create db ocf:pacemaker:Stateful promotable notify=true clone-max=2
pcs resource create vip IPaddr2 ip=192.0.2.10
pcs resource create web ocf:pacemaker:Dummy
pcs constraint colocation add vip with master db-clone
pcs constraint order promote db-clone then vip
pcs constraint order web then vip kind=Optional
pcs resource clone web interleave=true
pcs property unset no-quorum-policy
pcs node standby c
pcs resource update db op monitor interval=0 role=Master
pcs resource create cache ocf:pacemaker:Stateful
pcs resource clone cache promotable=true
""",
    "pcs deletions": """
pcs stonith create pdu fence_virsh $ACCESS pcmk_host_list="a b"
pcs resource create one ocf:pacemaker:Dummy --disabled
pcs resource create two ocf:pacemaker:Dummy
pcs resource create old ocf:pacemaker:Dummy --group gone
pcs constraint colocation add one with gone -INFINITY
pcs resource delete old
pcs constraint order one then two
pcs constraint remove order-one-two-mandatory
pcs constraint colocation set one two
pcs constraint order set two one setoptions symmetrical=false
pcs resource enable one
pcs resource ban two a
""",
    "crm arguments": """
crm configure primitive pdu stonith:fence_virsh params $ACCESS pcmk_host_list="a b c"
crm configure primitive data Filesystem params $MOUNT op monitor interval=20
crm configure primitive vip IPaddr2 ip=192.0.2.10
crm configure group app vip
crm configure modgroup app add data before vip
crm configure location away app -inf: b
crm configure location far app -inf: c
crm configure delete far
crm resource meta vip set migration-threshold 2
""",
    "crm batch": r"""
crm -F configure <<EOF
property stonith-enabled=true
property stonith-enabled=false
rsc_defaults resource-stickiness=5
primitive db ocf:pacemaker:Stateful \
    op monitor interval=10 role=Promoted
clone copies db meta promotable=true
primitive data Filesystem $MOUNT
colocation near inf: data copies:Promoted
order after Mandatory: copies:promote data:start
commit
EOF
""",
}


def summary(config):
    resources = tuple(sorted(config.resources, key=lambda resource: resource.name))
    config = replace(config, name="lab", has_corosync_conf=True, resources=resources)
    ignored = dict.fromkeys(("places", "operation_timeouts"))
    return vars(config) | {"corosync": config.corosync.summary} | ignored


def timeouts(config):
    return {(action, time) for action, time, _ in config.operation_timeouts}


def verdicts(config):
    results = solve(Selection(Pacemaker(), config, ()), Limits(processes=1))
    return {title: result.verdict for title, result in by_title(results).items()}


@pytest.mark.parametrize("script", SCRIPTS.values(), ids=SCRIPTS)
def test_the_real_tools_build_the_same_cluster(tmp_path, script):
    (cib := tmp_path / "cib.xml").write_text(EMPTY, encoding="utf-8")
    subprocess.run(
        ["sh", "-ec", f'pcs() {{ command pcs -f "$CIB_file" "$@"; }}\n{START}{script}'],
        cwd=tmp_path,
        env={"PATH": os.environ["PATH"], "HOME": str(tmp_path), "CIB_file": str(cib)},
        stdin=subprocess.DEVNULL,
        timeout=300,
        check=True,
    )
    path = tmp_path / "build.sh"
    path.write_text(f"pcs cluster setup lab a b c --start\n{START}{script}", encoding="utf-8")
    read, real = quorate.load(path).config, quorate.load(cib).config
    assert summary(read) == summary(real)
    # pcs adds the timeouts that the agents suggest.
    assert timeouts(read) <= timeouts(real)
    expected = verdicts(real)
    assert expected
    # Only the script shows that corosync has a single link.
    assert verdicts(read) == expected | {"survives-cut": "refuted"}
