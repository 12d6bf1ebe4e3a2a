"""Files that contradict an assumption prevent a proof. Ordinary ones, and sound twins, do not."""

import re
from dataclasses import replace

import pytest

import quorate
from quorate.families.proxmox.family import Proxmox
from quorate.inputs.loading import load
from tests.cli.running import posix_only
from tests.families.proxmox.folders import FILES, STATUS, STORAGE, exported, read, unknown, write

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

BACK = "comes-back-after-crash of vm:200"
VM, CT = "nodes/oak/qemu-server/200.conf", "nodes/yew/lxc/300.conf"
JOBS = {"replication.cfg": "local: 200-0\n\ttarget pine\n\nlocal: 200-1\n\ttarget yew\n"}
MEMBERS = '{\n"nodelist": {\n  "oak": { "id": 1, "online": 1, "ip": "10.1.0.1"}\n  }\n}\n'
CEPH_CONF = "[global]\n\tmon_host = 10.2.0.1 10.2.0.2 10.2.0.3\n" + "".join(
    f"[mon.{name}]\n\tpublic_addr = 10.2.0.{n}\n"
    for n, name in enumerate(("oak", "pine", "yew"), 1)
)
POOLS = "pool 2 'vms' replicated size 3 min_size 2 crush_rule 0 object_hash rjenkins\n"


def doubts(folder, changes):
    return unknown(replace(read(folder, changes), family=Proxmox()))


def on(section, volume="extra:200/vm-200-disk-0.raw"):
    return {"storage.cfg": f"{STORAGE}\n{section}\n", VM: f"scsi0: {volume}\n"}


def on_zfs(line):
    return {VM: f"scsi0: zfs:vm-200-disk-0\n{line}\n", **JOBS}


def on_ceph(keys="", **outputs):
    files = on(f"rbd: extra\n\tpool vms\n{keys}", "extra:vm-200-disk-0") | {"ceph.conf": CEPH_CONF}
    return files | {f"ceph-{name}.txt": text for name, text in outputs.items()}


def tree(last="up   1.00000", weight=4):
    rows = [f"-1         {weight}.00000  root default"]
    for host, states in (("oak", ["up   1.0"]), ("pine", ["up   1.0"]), ("yew", ["up  1.0", last])):
        rows.append(f"-3         1.00000      host {host}")
        rows += (f" 0    ssd  1.00000          osd.0  {state}  1.00000" for state in states)
    return "\n".join(rows)


def dump(*names):
    return "".join(f"{n}: [v2:10.2.0.{n + 1}:3300/0] mon.{name}\n" for n, name in enumerate(names))


CASES = {
    "unknown option of a disk": (
        {VM: "scsi0: nas:200/a.raw,pinned=1\n"},
        {VM: "scsi0: nas:200/a.raw,iothread=1,mbps_rd_max=9\n"},
        "pinned as an option of a disk (200.conf, line 1)",
    ),
    "storage without images": (
        on("nfs: extra\n\tserver far\n\tcontent backup"),
        on("nfs: extra\n\tserver far\n\tcontent backup,images"),
        "content type images",
    ),
    "server at the management address of a node": (
        on("nfs: extra\n\tserver 10.1.0.1") | {".members": MEMBERS},
        on("nfs: extra\n\tserver 10.1.0.11") | {".members": MEMBERS},
        "a node serves",
    ),
    "server on the loopback": (
        on("nfs: extra\n\tserver 127.0.1.1"),
        on("nfs: extra\n\tserver 172.0.1.1"),
        "a node serves",
    ),
    "shared folder on local ZFS": (
        on("dir: extra\n\tpath /rpool/data/vms\n\tshared 1"),
        on("dir: extra\n\tpath /rpool/data/vms\n\tshared 1\n\tis_mountpoint yes"),
        "own disk",
    ),
    "shared folder below local": (
        on("dir: extra\n\tpath /var/lib/vz/vms/\n\tshared 1\n\tis_mountpoint 0"),
        on("dir: extra\n\tpath /mnt/ocfs2\n\tshared 1"),
        "own disk",
    ),
    "shared group with a thin pool": (
        on("lvmthin: fast\n\tvgname ssd\n\nlvm: extra\n\tvgname ssd\n\tshared 1"),
        on("lvmthin: fast\n\tvgname ssd\n\nlvm: extra\n\tvgname san\n\tshared 1"),
        "own disk",
    ),
    "replica beside a path": (
        on_zfs("scsi1: /dev/mapper/lun,shared=1"),
        on_zfs("scsi1: /dev/mapper/lun,shared=1,replicate=0"),
        "replication fails",
    ),
    "replica beside an unused local disk": (
        on_zfs("unused0: thin:vm-200-disk-0"),
        on_zfs("unused0: zfs:vm-200-disk-1"),
        "replication fails",
    ),
    "replica of a linked clone": (
        on_zfs("scsi1: zfs:base-900-disk-0/vm-200-disk-1"),
        on_zfs("scsi1: zfs:vm-200-disk-1"),
        "linked clone",
    ),
    "one monitor in monhost": (
        on_ceph("\tmonhost 10.2.0.1"),
        on_ceph("\tmonhost 10.2.0.1;10.2.0.2;10.2.0.3"),
        "fewer than half",
    ),
    "one monitor in mon_host": (
        on_ceph(monitors=dump("oak", "pine", "yew")) | {"ceph.conf": "mon_host = 10.2.0.1\n"},
        on_ceph(monitors=dump("oak", "pine", "yew")),
        "fewer than half",
    ),
    "monitors that are not named after their host": (
        on_ceph(monitors=dump(*"abc")) | {"ceph.conf": "[mon.a]\nhost = oak\n[mon.b]\nhost = oak"},
        on_ceph(monitors=dump(*"abc")) | {"ceph.conf": "[mon.a]\nhost = oak\n[mon.b]\nhost = yew"},
        "two monitors on one node",
    ),
    "OSD down but in": (on_ceph(osds=tree("down  1.0")), on_ceph(osds=tree("down  0")), "not out"),
    "tree that is cut": (on_ceph(osds=tree(weight=6)), on_ceph(osds=tree()), "lacks OSDs"),
    "error for a tree": (on_ceph(osds="RADOS timed out\n"), on_ceph(), "cannot parse"),
    "pools without their sizes": (
        on_ceph(pools="│ Name │ Size │\n│ vms │ 2 │\n"),
        on_ceph(pools=POOLS),
        "cannot parse",
    ),
    "stretch mode in the dump of OSDs": (
        on_ceph(pools=f"stretch_mode_enabled true\n{POOLS}"),
        on_ceph(pools=f"stretch_mode_enabled false\n{POOLS}"),
        "ceph mon dump",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize(("changes", "twin", "phrase"), CASES.values(), ids=CASES)
def test_a_contradiction_makes_recovery_unknown_and_its_twin_not(tmp_path, changes, twin, phrase):
    assert not doubts(tmp_path / "twin", twin)
    assert phrase in doubts(tmp_path / "pve", changes)[BACK]


WINDOWS = """\
#Accounts%3A ask the desk
agent: 1,fstrim_cloned_disks=1
bios: ovmf
boot: order=scsi0;ide0;net0
cpu: x86-64-v2-AES
efidisk0: {0}-disk-0,efitype=4m,ms-cert=2023,pre-enrolled-keys=1,size=1M
ide0: none,media=cdrom
ide2: {0}-cloudinit,media=cdrom
machine: pc-q35-9.2+pve1
meta: creation-qemu=9.2.0,ctime=1750000000
net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,firewall=1,tag=20
ostype: win11
parent: before
scsi0: {0}-disk-1,aio=native,cache=none,discard=on,iothread=1,size=80G,ssd=1
scsihw: virtio-scsi-single
serial0: socket
tpmstate0: {0}-disk-2,size=4M,version=v2.0
usb0: spice,usb3=1
vga: qxl,memory=32

[before]
ide0: local:iso/virtio.iso,media=cdrom
snaptime: 1750000001

[special:cloudinit]
name: old
"""
CONTAINER = """\
arch: amd64
features: keyctl=1,nesting=1
mp0: nas:300/vm-300-disk-1.raw,mp=/srv,backup=1,mountoptions=noatime;discard,size=8G
net0: name=eth0,bridge=vmbr0,gw=10.1.0.254,hwaddr=BC:24:11:00:00:02,ip=10.1.0.30/24,type=veth
rootfs: nas:300/vm-300-disk-0.raw,acl=1,size=8G
lxc.cgroup2.devices.allow: c 10:200 rwm
lxc.mount.entry: /dev/net/tun dev/net/tun none bind,create=file
"""
ORDINARY = {
    "storage.cfg": f"{STORAGE}\npbs: backup\n\tdatastore main\n\tserver 10.1.0.30\n"
    "\tcontent backup\n\tusername sync@pbs\n\nrbd: vms\n\tcontent images,rootdir\n\tkrbd 0\n"
    "\tpool vms\n\niscsi: san\n\tportal 10.3.0.1\n\ttarget iqn.2020-01.example:a\n\tcontent none\n"
    "\nlvm: lun\n\tvgname lun\n\tbase san:0.0.0.scsi-1\n\tcontent rootdir,images\n\tshared 1\n",
    "datacenter.cfg": "crs: ha=static,ha-rebalance-on-start=1\nha: shutdown_policy=migrate\n",
    "ceph.conf": f"{CEPH_CONF}[client.crash]\n\tkeyring = /etc/pve/ceph/$cluster.$name.keyring\n",
    "ceph-osds.txt": tree(),
    "ceph-pools.txt": POOLS,
    ".members": MEMBERS,
    CT: CONTAINER,
    **JOBS,
}


@pytest.mark.slow
@pytest.mark.parametrize("disks", ["nas:200/vm-200", "zfs:vm-200", "vms:vm-200", "lun:vm-200"])
def test_windows_and_a_container_on_ordinary_storages_are_decided(tmp_path, disks):
    assert not doubts(tmp_path, ORDINARY | {VM: WINDOWS.format(disks)})


@posix_only
def test_an_export_has_no_secret_of_a_disk_or_server_and_keeps_a_path(tmp_path):
    changes = on("cifs: extra\n\tserver me:SECRET/1@far\n\tpath /mnt/@vms") | {
        VM: "scsi0: nas:a,token=SECRET\nscsi1: rbd:vms/a:key=SECRET\nscsi2: iscsi://a:b,SECRET@c/d\n"
    }
    texts = list[str]()
    config = exported(write(tmp_path, changes), texts)
    assert "SECRET" not in "".join(texts)
    assert config.storage["extra"].path == "/mnt/@vms"


def test_a_folder_with_cr_as_line_end_is_the_same_cluster(tmp_path):
    files = FILES | on_ceph(osds=tree(), pools=POOLS) | {"status.txt": STATUS}
    plain = load(write(tmp_path / "lf", {}, files)).config
    with_cr = {name: text.replace("\n", "\r") for name, text in files.items()}
    config = load(write(tmp_path / "cr", {}, with_cr)).config
    assert (config, config.cluster.now) == (plain, plain.cluster.now)


@pytest.mark.slow
def test_the_printed_entry_accepts_one_guest_and_the_other_still_fails(tmp_path):
    local = {VM: "scsi0: thin:a\n", "nodes/pine/qemu-server/201.conf": "scsi0: thin:b\n"}
    folder = write(tmp_path / "pve", local | {"ha/resources.cfg": "vm: 200\n\nvm: 201\n"})
    loaded = load(folder)
    failed = [claim for claim in loaded.family.claims(loaded.config) if claim.title == BACK]
    *_, hint = loaded.family.remedies(loaded.config, failed)
    keys = re.findall(r'\w+ = "[^"]*"', hint)
    (tmp_path / "with.toml").write_text("\n".join(["[[accept]]", *keys]), encoding="utf-8")

    def exit_code(guest):
        claims = [f"comes-back-after-crash of {guest}"]
        return quorate.check(folder, claims=claims, supplement=tmp_path / "with.toml").exit_code

    assert (exit_code("vm:200"), exit_code("vm:201")) == (0, 1)
