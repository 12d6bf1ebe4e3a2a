"""The set-ups of the Proxmox VE Administration Guide pass quietly."""

import pytest

import quorate
from quorate.report.findings import Mark
from tests.families.corosync.editing import device
from tests.families.proxmox.folders import NODES, write

pytestmark = pytest.mark.usefixtures("without_fixes", "asked_once")

TOTEM = (
    "totem {\ncluster_name: lab\nconfig_version: 3\nip_version: ipv4-6\nlink_mode: passive\n"
    "secauth: on\ntoken_coefficient: 125\nversion: 2\ninterface {\nlinknumber: 0\n}\n}\n"
)
NFS = "nfs: guests\n\tpath /mnt/pve/guests\n\tserver 10.0.0.10\n\texport /space/guests"
ZFS = "zfspool: guests\n\tpool tank/vmdata\n\tsparse"
CEPH = (
    "[global]\nmon_host = 10.10.10.1 10.10.10.2 10.10.10.3\npublic_network = 10.10.10.0/24\n"
    "osd_pool_default_size = 3\nosd_pool_default_min_size = 2\n"
)


def cluster(storage, nodes=NODES, quorum=""):
    """Return the files of a cluster with the single link that `pvecm create` sets up."""
    rows = "".join(
        f"node {{\nname: {name}\nnodeid: {n}\nquorum_votes: 1\nring0_addr: 10.10.10.{n}\n}}\n"
        for n, name in enumerate(nodes, 1)
    )
    jobs = (f"local: 100-{n}\n\ttarget {to}\n\tschedule */5\n" for n, to in enumerate(nodes[1:]))
    return {
        "corosync.conf": f"{TOTEM}nodelist {{\n{rows}}}\n"
        f"quorum {{\nprovider: corosync_votequorum\n{quorum}}}\n",
        "storage.cfg": f"{storage}\n\tcontent images,rootdir\n",
        "replication.cfg": "\n".join(jobs) if storage == ZFS else "",
        "ha/resources.cfg": "vm: 100\n\tstate started\n\tmax_relocate 2\n",
        "nodes/oak/qemu-server/100.conf": "name: web\nide2: none,media=cdrom\n"
        "net0: virtio=EE:D2:28:5F:B6:3E,bridge=vmbr0\nscsi0: guests:vm-100-disk-0,size=32G\n",
    }


SETUPS = {
    "Deploy Hyper-Converged Ceph Cluster": {
        **cluster("rbd: guests\n\tpool guests"),
        "ceph.conf": CEPH,
    },
    "High Availability": cluster(NFS),
    "Storage Replication": cluster(ZFS),
    "Corosync External Vote Support": cluster(ZFS, NODES[:2], device(host="10.10.10.9")),
}


@pytest.mark.slow
@pytest.mark.parametrize("chapter", SETUPS)
def test_a_setup_of_the_guide_passes_quietly(tmp_path, chapter):
    result = quorate.check(write(tmp_path, files=SETUPS[chapter]))
    (report,) = result.reports
    assert result.exit_code == 0
    assert "comes-back-after-crash of vm:100" in {own.title for own in result.results}
    lines = [*report.conditions, *(finding.text for finding in report.marked(Mark.WARNING))]
    assert len(lines) <= 2, lines
