"""The export script keeps every verdict and no secret."""

import shutil
import subprocess
from pathlib import Path

import pytest

from quorate.families.pacemaker.family import Pacemaker
from quorate.families.pacemaker.readers.files import read_files
from tests.sweeping import more

SHOP = (Path(__file__).parent / "testdata" / "shop.xml").read_text(encoding="utf-8")
CONF = """\
totem {
version: 2
token: 9000
key: SECRET
}
nodelist {
node {
name: east
nodeid: 1
}
node {
name: west
nodeid: 2
}
}
quorum {
provider: corosync_votequorum
two_node: 1
}
"""
SBD = '# SECRET\nSBD_DEVICE="/dev/a;/dev/b" # SECRET\nSBD_OPTS="-1 30"\nSBD_NEW=SECRET\n'
DUMP = "==Dumping header on disk a\nTimeout (watchdog) : 15\nTimeout (msgwait)  : 30"


def pairs(tag, values, id_=""):
    rows = "".join(f'<nvpair id="{id_}{k}" name="{k}" value="{v}"/>' for k, v in values.items())
    return f'<{tag} id="{id_}">{rows}</{tag}>'


def parameters(id_="", **values):
    return pairs("instance_attributes", values, id_)


def device(name, inner):
    return f'<primitive id="{name}" class="stonith" type="fence_ipmilan">{inner}</primitive>'


def service(inner, type_="Filesystem"):
    agent = f'class="ocf" provider="heartbeat" type="{type_}"'
    return f'<primitive id="more" {agent} description="SECRET">{inner}</primitive>'


def board(node):
    return device(f"ipmi-{node}", parameters(ip="192.0.2.9", pcmk_host_list=node, passwd="SECRET"))


STATUS = f"""<node_state id="1" uname="east" in_ccm="true" crmd="online"><transient_attributes>
{pairs("instance_attributes", {"pingd": "0", "fail-count-mail": "2", "pin": "SECRET"})}
</transient_attributes><lrm><lrm_resources><lrm_resource id="mail">
<lrm_rsc_op operation="start" rc-code="5" call-id="1" exit-reason="SECRET" op-digest="SECRET"/>
</lrm_resource></lrm_resources></lrm></node_state>"""

ADDED = {
    "nothing": {},
    "two boards with one address": {"resources": board("east") + board("west")},
    "a password before a host, and in the query of an address": {
        "resources": service(parameters(device="me:SECRET@files:/share"))
        + device("bmc", parameters("bmc", ip="https://bmc/?token=SECRET", key="SECRET"))
    },
    "a password with a slash in a share": {
        "resources": service(parameters(device="//me:a/SECRET@files/share", options="SECRET"))
    },
    "parameters that only fence devices need": {
        "resources": service(parameters(key="SECRET", host="SECRET", port="SECRET"), "Dummy")
    },
    "an address that a device takes from another resource": {
        "resources": service(parameters("x", ip="192.0.2.9", password="SECRET"), "Dummy")
        + device("by-set", '<instance_attributes id-ref="x"/>')
        + device("by-pair", '<instance_attributes><nvpair id-ref="xip"/></instance_attributes>')
    },
    "a device in a group, and in the status": {
        "resources": f'<group id="g">{board("east")}'
        f"{service(parameters(key='SECRET', fstype='xfs'))}</group>",
        "status": STATUS.replace('id="mail"', 'id="power" class="stonith"'),
    },
    "a template of devices": {
        "resources": '<template id="t" class="stonith" type="fence_apc"/>'
        f'<primitive id="more" template="t">{parameters(plug="1", password="SECRET")}</primitive>'
    },
    "unknown settings": {
        "crm_config": pairs("cluster_property_set", {"api": "SECRET"}),
        "resources": service(pairs("meta_attributes", {"owner": "SECRET"})),
        "constraints": '<rsc_location id="l" rsc="mail" node="east" score="1" note="SECRET"/>',
    },
    "a status": {"status": STATUS},
    "alerts and comments": {
        "configuration": '<alerts><alert><recipient value="SECRET"/></alert></alerts>'
        "<!-- <a> SECRET -->"
    },
}


@pytest.mark.slow
@pytest.mark.parametrize("awk", ["gawk", "mawk", *more(["awk"])])
@pytest.mark.parametrize("added", ADDED.values(), ids=ADDED)
def test_the_export_is_the_same_cluster_and_has_no_secret(tmp_path, added, awk):
    if not (program := shutil.which(awk)):
        pytest.skip(f"{awk} is not installed")
    cib = SHOP.replace("<status/>", "<status></status>")
    cib = cib.replace('uname="west"/>', f'uname="west">{parameters(ipmi_pass="SECRET")}</node>')
    assert "ipmi_pass" in cib
    for section, text in added.items():
        assert f"</{section}>" in cib
        cib = cib.replace(f"</{section}>", f"{text}</{section}>")
    files = {"cib.xml": cib, "corosync.conf": CONF, "settings": SBD, "dump": DUMP}
    mocks = {
        "cibadmin": '#!/bin/sh\n[ "$*" = --query ] && cat cib.xml',
        "sbd": '#!/bin/sh\n[ "$1 $3" = "-d dump" ] && cat dump && echo',
        "awk": f'#!/bin/sh\nexec "{program}" "$@"',
    }
    for name, text in (files | mocks).items():
        (tmp_path / name).write_text(text, encoding="utf-8")
        (tmp_path / name).chmod(0o700)
    script = f'PATH="$PWD:$PATH"\n{Pacemaker().export_script()}'
    command = ["sh", "-c", script, "export", "out", "corosync.conf", "settings"]
    subprocess.run(command, cwd=tmp_path, check=True)
    assert "SECRET" not in "".join(file.read_text() for file in (tmp_path / "out").iterdir())
    exported = read_files([tmp_path / "out"])[0]
    assert exported == read_files([tmp_path / name for name in files])[0]
    assert (exported.sbd.disks, exported.sbd.msgwait) == (2, 30_000)
