"""What the readers make of a folder like /etc/pve."""

import os
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

import quorate
from quorate.analysis.audit import AuditStore
from quorate.checker.notes import NoteKind
from quorate.errors import InputError
from quorate.families.proxmox.config import Ceph, Guest, NodeRule, Pool, Replication, ResourceRule
from quorate.families.proxmox.family import Proxmox
from quorate.families.proxmox.rules import with_dropped
from quorate.inputs.loading import load, read_inputs
from quorate.inputs.search import Scan
from tests.families.proxmox.folders import (
    FILES,
    NODES,
    STATUS,
    STORAGE,
    as_read,
    corosync_conf,
    read,
    unknown,
    write,
)

pytestmark = pytest.mark.usefixtures("asked_once")

VM, CT = "nodes/oak/qemu-server/200.conf", "nodes/yew/lxc/300.conf"
posix = pytest.mark.skipif(sys.platform == "win32", reason="needs links and a POSIX shell")


def notes(loaded):
    return [f"{Path(n.place.source).name}:{n.place.line}: {n.text}" for n in loaded.notes]


def test_a_plain_folder_is_read_without_notes(tmp_path):
    loaded = read(tmp_path, {"nodes/oak/qemu-server/900.conf": "args: -x\nscsi0: gone:disk\n"})
    assert loaded.config.guests == (
        Guest("vm:200", "oak", "erp", storages=("nas",)),
        Guest("vm:201", "pine", "crm", storages=("nas",)),
        Guest("ct:300", "yew", "git", storages=("nas",)),
        Guest("vm:900", "oak", state=None),
    )
    assert (loaded.notes, loaded.config.unmodelled) == ((), ())
    assert loaded.config.places["vm:201"].line == 4


@pytest.mark.slow
@pytest.mark.parametrize(
    "convert",
    [
        lambda text: text.replace("\n", "\r\n").encode(),
        lambda text: text.replace("\n", "\n" if "totem" in text else "\r").encode(),
        lambda text: text.encode("utf-8-sig"),
        lambda text: text.encode("utf-16"),
        lambda text: text.replace("\t", "\u00a0 ").rstrip().encode(),
    ],
)
def test_files_saved_on_windows_give_the_same_cluster(tmp_path, convert):
    loaded = read(tmp_path / "a", {name: convert(text) for name, text in FILES.items()})
    assert (loaded.config, loaded.notes) == (read(tmp_path / "b").config, ())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("file", "lines", "storages", "tied_by"),
    [
        (VM, "efidisk0: thin:vm-200-disk-1,efitype=4m", "nas thin", ""),
        (VM, "tpmstate0: size=4M,file=zfs:vm-200-disk-2", "nas zfs", ""),
        (VM, "scsi0: thin:vm-200-disk-0", "thin", ""),
        (VM, "ide2: local:iso/debian.iso,media=cdrom", "local nas", ""),
        (VM, "ide2: none,media=cdrom\nunused0: thin:vm-200-disk-9", "nas", ""),
        (VM, "ide2: cdrom,media=cdrom", "nas", "ide2"),
        (VM, "ide2: nas:200/vm-200-cloudinit.qcow2,media=cdrom", "nas", ""),
        (VM, "sata1: /dev/disk/by-id/ata-X,size=4T", "nas", "sata1"),
        (VM, "sata1: /dev/mapper/lun,shared=1", "nas", ""),
        (VM, "scsi1: zfs:vm-200-disk-1,replicate=no", "nas zfs", "scsi1 (replicate=0)"),
        (VM, "hostpci0: 0000:01:00,pcie=1\nusb0: spice\nserial0: socket", "nas", "hostpci0"),
        (VM, "usb1: host=046d:c52b", "nas", ""),
        (VM, "scsi1: zfs:vm-9-disk-1", "nas zfs", "scsi1 (not replicated, since guest 9 owns it)"),
        (CT, "mp0: /mnt/pve/nas/photos,mp=/p\nmp1: /mnt/pve/nas2,mp=/q", "nas", "mp1"),
        (CT, "mp0: /mnt/pve/nas/../other,mp=/p", "nas", "mp0"),
        (VM, "cicustom: user=local:snippets/u.yml", "local nas", ""),
        (VM, "#scsi1: thin:a\n\n[before-upgrade]\nscsi0: thin:a\nhostpci0: 01:00", "nas", ""),
        (VM, "[special:cloudinit]\nname: old\nscsi3: thin:a", "nas", ""),
        (
            VM,
            "usb0: host=1-2\n[PENDING]\ndelete: usb0\nscsi1: thin:a\n[old]\nsata0: zfs:a",
            "nas thin",
            "",
        ),
        (CT, "mp0: thin:vm-300-disk-1,mp=/srv", "nas thin", ""),
        (CT, "mp0: /tank/media,mp=/media\nmp1: /mnt/pve/nas,mp=/n,shared=1", "nas", "mp0"),
        (CT, "dev0: /dev/dri/card0,gid=44\ndev1: /dev/net/tun", "nas", "dev0"),
        (CT, "lxc.mount.entry: /dev/net/tun dev/net/tun none bind,create=file", "nas", ""),
        (CT, "[pve:pending]\nmp0: mp=/srv,volume=zfs:subvol-300-disk-1", "nas zfs", ""),
    ],
)
def test_a_guest_needs_what_its_next_start_uses(tmp_path, file, lines, storages, tied_by):
    config = read(tmp_path, {file: f"{FILES[file]}{lines}\n"}).config
    guest = config.guest["vm:200" if file == VM else "ct:300"]
    assert (" ".join(guest.storages), ",".join(guest.tied_by)) == (storages, tied_by)
    assert guest.name in {"erp", "git"}
    assert not config.unmodelled


def on_storage(section, **more):
    return {"storage.cfg": f"{STORAGE}\n{section}\n", VM: "scsi0: extra:disk\n", **more}


CEPH = """\
[global]
\tmon host = [v2:192.0.2.1:3300/0,v1:192.0.2.1:6789/0] 203.0.113.2:6789, [2001:db8::3]:6789 ; 3
\tosd_pool_default_size = 4

[client]
\tkeyring = /etc/pve/priv/$cluster.$name.keyring

[mon.pine]
\tpublic_addr = 203.0.113.2

[mon.2]
\thost = yew
\tmon addr = [2001:db8::3]:6789
"""
POOLS = """\
pool 1 '.mgr' replicated size 3 min_size 2 crush_rule 0 object_hash rjenkins pg_num 1
pool 2 'rbd' replicated size 2 min_size 1 crush_rule 0 object_hash rjenkins pg_num 128
pool 3 'ec' erasure profile two size 3 min_size 2 crush_rule 1 object_hash rjenkins
"""
OSDS = """\
ID  CLASS  WEIGHT   TYPE NAME      STATUS  REWEIGHT  PRI-AFF
-1         3.00000  root default
-3         1.00000      host oak
 0    ssd  1.00000          osd.0      up   1.00000  1.00000
-5         1.00000      host pine
 1    ssd  1.00000          osd.1      up   1.00000  1.00000
-7         1.00000      host yew
 2    ssd  1.00000          osd.2    down         0  1.00000
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "phrase"),
    [
        ({VM: "scsi0: gone:vm-200-disk-0"}, "the storage gone is not in storage.cfg"),
        ({VM: "hostpci0: mapping=gpu"}, "resource mappings"),
        ({VM: "virtiofs0: media"}, "resource mappings"),
        ({VM: "args: -drive file=/root/x"}, "args"),
        ({VM: "template: 1"}, "template"),
        ({VM: ""}, "empty"),
        ({VM: "name: erp\n  scsi0: thin:disk"}, "skips a line"),
        ({VM: "scsi0: nas:a\nide2: thin:vm-200-cloudinit,media=cdrom"}, "cloud-init"),
        (on_storage("drbd: extra"), "drbd as a type of storage"),
        (on_storage("plugin: extra\n\tshared 1"), "plugin as a type of storage"),
        ({VM: "scsi0: nas:a\npin: oak"}, "pin as a key of a guest"),
        ({VM: "scsi0: nas:a\nlock: create"}, "lock as a key of a guest"),
        ({VM: "scsi0: /var/lib/vz/a.raw,shared=1"}, "which is not shared"),
        ({"replication.cfg": "local: 200-0\n\ttarget yew\n\tpaused 1"}, "paused as a key"),
        (on_storage("nfs: extra\n\tonly-on oak"), "only-on as a key of a storage"),
        (on_storage("nfs: extra\n\tserver Pine.example.org"), "that a node serves"),
        (on_storage("nfs: extra\n\tserver 203.0.113.2", **{"ceph.conf": CEPH}), "a node serves"),
        (on_storage("cifs: extra\n\tserver git.lan"), "the guest ct:300 serves"),
        (
            on_storage("nfs: extra\n\tserver 10.0.0.7", **{CT: "net0: name=e,ip=10.0.0.7/8"}),
            "the guest ct:300 serves",
        ),
        (on_storage("lvm: extra\n\tvgname pve\n\tshared 1"), "own disk"),
        (on_storage("lvm: extra\n\tbase gone:0\n\tshared 1"), "the base"),
        (on_storage("rbd: extra", **{"ceph.conf": f"{CEPH}mon new thing = 1"}), "mon_new_thing"),
        (on_storage("nfs: extra\n\tserver 198.51.100.2"), "that a node serves"),
        (on_storage("iscsi: lun\n\tportal pine:3260\n\nlvm: extra\n\tbase lun:0"), "a node serves"),
        (on_storage("rbd: extra"), "no ceph.conf"),
        (on_storage("cephfs: extra", **{"ceph.conf": CEPH}), "CephFS"),
        (
            on_storage("rbd: extra", **{"ceph.conf": "[global]\nmon_host = a b"}),
            "which node each mon_host address",
        ),
        (
            on_storage("rbd: extra", **{"ceph.conf": f"{CEPH}[mon.a]\nmon_addr=b"}),
            "not in mon_host",
        ),
        (
            on_storage(
                "rbd: extra\n\tdata-pool ec", **{"ceph.conf": CEPH, "ceph-pools.txt": POOLS}
            ),
            "replicated pools",
        ),
    ],
)
def test_a_setting_that_may_stop_a_start_is_unmodelled_for_that_guest(tmp_path, changes, phrase):
    loaded = read(tmp_path, changes)
    (setting,) = loaded.config.unmodelled
    assert (setting.guests, setting.only_recovery) == (("vm:200",), True)
    assert phrase in setting.reason
    (note,) = (note for note in loaded.notes if note.is_reason or note in loaded.defects)
    assert note.text.endswith(setting.reason)


def rule(kind, name, guests, *lines):
    resources = ",".join(f"{'ct' if n == '300' else 'vm'}:{n}" for n in guests.split())
    return "\n\t".join((f"{kind}-affinity: {name}", f"resources {resources}", *lines)) + "\n\n"


def on(name, guests, nodes):
    return rule("node", name, guests, f"nodes {nodes}")


def apart(name, guests):
    return rule("resource", name, guests, "affinity negative")


def together(name, guests):
    return rule("resource", name, guests, "affinity positive")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "phrase"),
    [
        ({"datacenter.cfg": "fencing: hardware"}, "fencing"),
        ({"datacenter.cfg": "crs: ha=dynamic,spread=1"}, "spread as an option of crs"),
        ({"datacenter.cfg": "keyboard: de\nwatchdog: off"}, "watchdog as a key"),
        ({VM: None}, "file is missing for vm:200"),
        ({VM: None, "nodes/oak/lxc/200.conf": "rootfs: nas:a"}, "file is missing for vm:200"),
        ({VM: None, "nodes/removed/qemu-server/200.conf": ""}, "file is missing for vm:200"),
        ({"ha/rules.cfg": "start-order: first\n\tresources vm:200"}, "type of rule"),
        (
            {"ha/rules.cfg": rule("node", "not-oak", "200", "nodes oak", "weight 3")},
            "weight as a key",
        ),
        ({"ha/rules.cfg": together("aa", "200 999") + together("bb", "201 999")}, "connected"),
    ],
)
def test_a_setting_of_the_manager_is_unmodelled_for_all_guests(tmp_path, changes, phrase):
    setting, *_ = read(tmp_path, changes).config.unmodelled
    assert (setting.guests, setting.only_recovery) == ((), False)
    assert phrase in setting.reason


@pytest.mark.slow
@pytest.mark.parametrize(
    ("section", "shared", "nodes"),
    [
        ("lvm: extra\n\tshared 1\n\tnodes pine;oak,gone", True, ("oak", "pine")),
        ("lvm: extra\n\tshared", True, None),
        ("lvm: extra\n\tshared yes", False, None),
        ("zfspool: extra\n\tshared 1", False, None),
        ("CIFS: extra\n\tshare pve\n\tshared 0", True, None),
        ("nfs: extra\n\tdisable", True, ()),
        ("iscsi: san\n\tnodes oak,yew\n\nlvm: extra\n\tbase san:0\n\tshared", True, ("oak", "yew")),
        ("rbd: extra\n\tmonhost 203.0.113.77", True, None),
    ],
)
def test_a_storage_is_shared_by_its_type_or_its_switch(tmp_path, section, shared, nodes):
    config = read(tmp_path, on_storage(section)).config
    storage = config.storage["extra"]
    assert (storage.shared, storage.nodes, storage.pool) == (shared, nodes, None)
    assert not config.unmodelled


def test_ceph_has_the_defaults_of_its_file_unless_pools_are_listed(tmp_path, golden):
    loaded = read(tmp_path, on_storage("rbd: extra", **{"ceph.conf": CEPH}))
    assert loaded.config.ceph == Ceph(("oak", "pine", "yew"))
    assert loaded.config.storage["extra"].pool == Pool(4, 2)
    assert [note.kind for note in loaded.notes] == [NoteKind.ASSUMED]
    write(tmp_path, {"ceph-pools.txt": POOLS, "ceph-osds.txt": OSDS}, {})
    loaded = as_read(tmp_path)
    assert loaded.config.storage["extra"].pool == Pool(2, 1)
    (note,) = loaded.notes
    golden(note.text)
    assert loaded.config.ceph.osd_hosts == ("oak", "pine")


def test_only_jobs_that_run_make_replicas(tmp_path):
    jobs = (
        "local: 200-0\n\ttarget pine\n\tschedule */2\n\nlocal: 200-1\n\ttarget yew\n\tdisable\n\n"
        "local: 201-0\n\ttarget pine\n\tsource oak\n\nlocal: 300-0\n\ttarget gone\n\n"
        "local: 300-1\n\ttarget oak\n\tremove_job full\n\nlocal: 300-2\n\tsource yew\n"
    )
    loaded = read(tmp_path, {"replication.cfg": jobs})
    expected = Replication("vm:200", "pine", "*/2"), Replication("vm:201", "oak")
    assert loaded.config.replications == expected
    assert sorted(note.place.line for note in loaded.notes) == [5, 13, 16, 20]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "states", "lines"),
    [
        ("vm: 200\n\tstate enabled\n\nVM:201\n  state ignored", ("started", "ignored"), []),
        ("vm: 200\n\tstate stopped # why\n\tstate disabled", ("disabled", None), [2]),
        ("vm: 200\n\tstate stopped\n\tstate disabled", ("stopped", None), [3]),
        ("vm: 200\nvm: 201\n\tstate disabled", ("disabled", None), [2]),
        ("vm: 200\n \nvm: 201", ("started", None), [3]),
        ("vm: 200\n# note\n\tstate stopped\n\n\tstate disabled", ("stopped", None), [5]),
        ("vm: 200\n\tstate stopped\n\nvm: 200\n\tstat disabled", ("started", None), [1, 5]),
        ("qemu: 200\n\nvm: x201\n\n vm: 201", (None, None), [1, 3, 5]),
    ],
)
def test_resources_lose_the_lines_that_proxmox_skips(tmp_path, text, states, lines):
    loaded = read(tmp_path, {"ha/resources.cfg": text})
    assert tuple(guest.state for guest in loaded.config.guests[:2]) == states
    assert sorted(note.place.line for note in loaded.notes) == lines
    assert all(note.text.startswith("Proxmox VE skips") for note in loaded.notes)


def test_groups_and_rules_are_read_side_by_side(tmp_path):
    loaded = read(
        tmp_path,
        {
            "ha/resources.cfg": "vm: 200\n\tgroup east\n\tmax_relocate 0\n\nvm: 201\n\nct: 300\n",
            "ha/groups.cfg": "group: east\n\tnodes oak:2,pine\n\trestricted 1\n\tnofailback 1\n",
            "ha/rules.cfg": apart("spread", "201 300")
            + rule("node", "off", "201", "nodes oak", "disable 0")
            + on("x", "300", "oak")
            + on("ha-group-east", "200", "yew"),
        },
    )
    config = loaded.config
    east = NodeRule("east", ("vm:200",), (("oak", 2), ("pine", 0)), strict=True, is_group=True)
    assert config.node_rules == (east,)
    assert config.resource_rules == (ResourceRule("spread", ("vm:201", "ct:300")),)
    assert (config.guests[0].failback, config.guests[0].max_relocate) == (False, 0)
    assert sorted(note.place.line for note in loaded.notes) == [5, 10]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("rules", "dropped"),
    [
        (on("aa", "200", "oak") + on("bb", "200 201", "oak") + on("cc", "300", "oak"), "aa bb"),
        (apart("aa", "200 200") + together("bb", "201"), "aa bb"),
        (apart("aa", "200 201 300"), ""),
        (apart("aa", "200 201 300 999"), "aa"),
        (apart("aa", "200 201") + on("bb", "200 201", "oak"), "aa bb"),
        (apart("aa", "200 201") + on("bb", "200 201", "oak,gone"), ""),
        (
            apart("aa", "200 201") + on("bb", "200", "oak:1,yew") + on("cc", "201", "oak"),
            "aa bb cc",
        ),
        (apart("aa", "200 201") + on("bb", "200", "oak:3,yew:3"), ""),
        (
            apart("aa", "200 300") + together("bb", "200 201") + together("cc", "201 300"),
            "aa bb cc",
        ),
        (together("aa", "200 201") + on("bb", "200", "oak") + on("cc", "201", "oak"), "aa bb cc"),
    ],
)
def test_conflicting_rules_are_dropped_with_a_warning(tmp_path, rules, dropped):
    loaded = read(tmp_path, {"ha/rules.cfg": rules})
    config = loaded.config
    names = [rule.name for rule in (*config.node_rules, *config.resource_rules) if rule.dropped]
    assert sorted(names) == dropped.split()
    assert [text.split()[6] for text in notes(loaded) if "drops" in text] == names


def test_a_rule_counts_again_when_the_conflicting_one_is_removed(tmp_path, golden):
    rules = apart("aa", "200 201") + on("bb", "200", "oak:1,yew")
    config = read(tmp_path, {"ha/rules.cfg": rules}).config
    golden(config.node_rules[0].dropped)
    assert not with_dropped(replace(config, resource_rules=())).node_rules[0].dropped


@pytest.mark.slow
def test_the_policy_and_the_status_of_the_manager_are_read(tmp_path):
    status = (
        '{"master_node": "oak", "node_request": {"oak": {}, "yew": {"maintenance": 1}},'
        ' "service_status": {"vm:201": {"state": "error"},'
        ' "vm:200": {"state": "started"}, "ct:300": {"state": "started"}}}'
    )
    changes = {"datacenter.cfg": "ha: shutdown_policy=migrate", "ha/manager_status": status}
    config = read(tmp_path, changes).config
    assert (config.shutdown_policy, config.maintenance) == ("migrate", ("yew",))
    assert [setting.guests for setting in config.unmodelled] == [("vm:201",)]
    changes = {"datacenter.cfg": "ha: migrate", "ha/manager_status": '{"disarm": {"mode": "x"}}'}
    loaded = read(tmp_path, changes)
    assert (loaded.config.shutdown_policy, loaded.config.disarmed) == ("conditional", True)
    assert [note.place.key for note in loaded.notes] == ["ha"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "where", "phrase"),
    [
        ({"corosync.conf": None}, "", "copy these from /etc/pve: corosync.conf"),
        ({"nodes/yew/lxc/200.conf": ""}, "200.conf", "the same id"),
        ({"storage.cfg": "#\n" * 600_000}, "storage.cfg", "1 MiB"),
        ({"ha/rules.cfg": on("aa", "200", "oak") * 1001}, "rules.cfg:4001", "1000 sections"),
        ({"ha/groups.cfg": b"\x7fELF\0\0\1"}, "groups.cfg", "binary"),
        ({"ha/manager_status": "{\n["}, "manager_status:2", "not the JSON"),
        ({"ha/manager_status": "[" * 100_000}, "manager_status:1", "not the JSON"),
        ({"ha/manager_status": '{"node_request": {"oak": 1}}'}, "manager_status:1", "not the JSON"),
        ({"ceph.conf": "[global]\nosd pool default size = 0"}, "ceph.conf:2", "from 1 to 10"),
        ({"ceph.conf": "[global"}, "ceph.conf:1", "cannot read"),
        ({"ceph-pools.txt": "pool 1 'a' replicated size"}, "ceph-pools.txt:1", "save it again"),
    ],
    ids=lambda value: value if isinstance(value, str) else "",
)
def test_unusable_files_are_refused_with_their_place(tmp_path, changes, where, phrase):
    with pytest.raises(InputError, match=phrase) as error:
        read(tmp_path, changes)
    assert error.value.where.endswith(where)


@pytest.mark.slow
def test_thousands_of_skipped_lines_give_few_notes(tmp_path):
    assert len(read(tmp_path, {"ha/groups.cfg": "junk\n" * 5000}).notes) == 21


def test_named_files_stand_for_their_folders(tmp_path):
    family = Proxmox()
    first = write(tmp_path / "first", {"ha/rules.cfg": apart("aa", "200 201")})
    second = write(tmp_path / "second", {"corosync.conf": corosync_conf().replace("wood", "b")})
    status = write(tmp_path, {"saved": STATUS}, {}) / "saved"
    own = [first / "corosync.conf", first / "ha/resources.cfg", first / VM, status]
    other = [second / "storage.cfg", second / CT]
    assert family.together([*own, *other, tmp_path / "x.toml"]) == [own, other]
    assert family.together([first, second]) == []
    whole = family.read(first, None).config
    loaded = family.read_together(own, None)
    assert loaded.config == family.read(first / VM, None).config == whole
    assert {NoteKind.NOW, NoteKind.DEFAULTED} <= {note.kind for note in loaded.notes}


@pytest.mark.slow
@pytest.mark.parametrize("pattern", ["*", "**/*"])
def test_a_wildcard_over_the_folder_is_one_cluster(tmp_path, pattern):
    paths = sorted(write(tmp_path, SECRETS).glob(pattern))
    (group,) = Proxmox().together(paths)
    assert sorted(group) == paths
    assert Proxmox().read_together(group, None).config == read(tmp_path, SECRETS).config


def test_a_named_file_from_elsewhere_replaces_that_of_the_folder(tmp_path):
    folder = write(tmp_path / "pve", {"ha/rules.cfg": apart("old", "200 201")})
    paths = [write(tmp_path, {"rules.cfg": apart("new", "200 201")}, {}) / "rules.cfg", folder]
    (group,) = Proxmox().together(paths)
    assert Proxmox().read_together(group, None).config.resource_rules[0].name == "new"


@posix
def test_links_and_their_copies_count_no_guest_twice(tmp_path):
    folder = write(tmp_path / "pve")
    expected = Proxmox().read(folder, None).config
    (folder / "local").symlink_to("nodes/oak")
    (folder / "qemu-server").symlink_to("nodes/oak/qemu-server")
    (folder / "nodes/alias").symlink_to("oak")
    shutil.copytree(folder / "nodes/yew/lxc", folder / "lxc")
    assert Proxmox().read(folder, None).config == expected
    paths = [folder / "qemu-server/200.conf", folder / "lxc/300.conf", folder / VM]
    (group,) = Proxmox().together(paths)
    assert Proxmox().read_together(group, None).config == expected


@posix
@pytest.mark.parametrize("make", [lambda path: path.symlink_to("priv/shadow.cfg"), "fifo"])
def test_a_link_into_priv_or_a_pipe_is_not_opened(tmp_path, make):
    write(tmp_path, {"priv/shadow.cfg": "root:hash:"})
    (os.mkfifo if make == "fifo" else make)(tmp_path / "datacenter.cfg")
    with pytest.raises(InputError, match="not a regular file, or is a link into priv"):
        Proxmox().read(tmp_path, None)


SECRETS = {
    "priv/storage/smb.pw": "password=SECRET",
    "priv/status.txt": f"{STATUS}SECRET",
    "priv/storage.cfg": "dir: SECRET",
    "pve-www.key": "SECRET",
    "user.cfg": "user:root@pam:1:0:::SECRET",
    "corosync.conf": corosync_conf().replace("version: 2", "version: 2\n  key: SECRET"),
    "datacenter.cfg": "#SECRET\nhttp_proxy: http://a:SECRET@b\nha: shutdown_policy=freeze\nSECRET",
    "ha/rules.cfg": rule("node", "home", "200", "nodes oak", "comment SECRET"),
    "storage.cfg": f"{STORAGE}\ncifs: smb\n\tpassword SECRET\npassword: SECRET\n\tSECRET\n"
    "\tnodes oak\n\nrbd: pool\n\toptions secret=SECRET\n",
    "ceph.conf": f"{CEPH}[client.admin]\n\tkey = SECRET== # SECRET\n",
    "replication.cfg": "local: 200-0\n\tcomment SECRET\n\ttarget yew\n",
    VM: "#root password SECRET\ncipassword: SECRET\nsshkeys: SECRET\nargs: -spice password=SECRET\n"
    "scsi0: pool:disk\nscsi1: iscsi://a%SECRET@b/c\nSECRET\n[snap]\ncipassword: SECRET\n",
    CT: "rootfs: smb:a\nenv: TOKEN=SECRET\nlxc.environment: A=SECRET\ndescription: SECRET\n"
    "lxc.mount.entry: //a/b c cifs password=SECRET 0 0\n[pve:pending]\nmp0: /a,mp=/b\n",
}


def test_no_secret_is_in_what_was_read(tmp_path):
    loaded = read(tmp_path, SECRETS)
    assert "SECRET" not in repr((loaded, loaded.config.places, loaded.config.cluster.places))
    assert not any(
        "priv" in path.parts[-2:] for path in next(iter(Proxmox().find(tmp_path, []))).inside
    )


def test_no_secret_is_in_a_stored_scenario_or_a_diff(tmp_path):
    loaded = load(write(tmp_path, SECRETS))
    family, config = loaded.family, loaded.config
    scenarios = [c.scenario for c in family.claims(config) if c.scenario.family == "proxmox"]
    assert scenarios
    assert "SECRET" not in repr((family.dump(config), *map(family.encode, scenarios)))


def test_a_folder_and_a_status_are_one_cluster_and_its_corosync_conf_is_another(tmp_path, golden):
    folder, status = write(tmp_path / "pve"), write(tmp_path, {"s.txt": STATUS}, {}) / "s.txt"
    (loaded,) = read_inputs([status, folder]).loaded
    assert loaded.family.name == "proxmox"
    golden([note.text for note in loaded.notes])
    assert load(folder / "corosync.conf").family.name == "corosync"


def test_resources_without_guest_files_have_claims_that_are_unknown(tmp_path, golden):
    loaded = load(write(tmp_path, {name: None for name in FILES if name.startswith("nodes")}))
    family, config = loaded.family, loaded.config
    reasons = {c.title: family.why_unknown(config, c) for c in family.claims(config)}
    assert "copy /etc/pve/nodes too" in reasons["comes-back-after-crash of vm:201"]
    assert reasons["no-split-brain"] is None
    golden(family.dump(config))
    assert not [note for note in loaded.notes if "oak" in note.text]


def test_a_supplement_gives_the_nodes_sites(tmp_path):
    text = 'sites = ["east"]\n' + "".join(
        f'[[nodes]]\nname = "{n}"\nsite = "east"\n' for n in NODES
    )
    supplement = write(tmp_path, {"sites.toml": text}, {}) / "sites.toml"
    assert load(write(tmp_path / "pve"), supplement).config.cluster.nodes_in("east") == set(NODES)


@pytest.mark.slow
def test_an_audit_finds_one_cluster_and_notices_a_guest_that_moved(tmp_path):
    folder = write(tmp_path / "pve", {**SECRETS, "priv/corosync.conf": corosync_conf()})

    def key():
        [found] = Scan(tmp_path).clusters
        assert (found.family, found.path) == ("proxmox", folder)
        return AuditStore(tmp_path / "audit", 1).key(found.loaded)

    before = key()
    assert key() == before
    (folder / "nodes/yew").rename(folder / "nodes/yew2")
    assert key() != before


@posix
def test_the_export_has_the_same_cluster_and_no_secret(tmp_path):
    pve, export = write(tmp_path / "etc pve", SECRETS), tmp_path / "my export"
    (pve / "qemu-server").symlink_to("nodes/oak/qemu-server")
    answers = {"status.txt": STATUS, "ceph-pools.txt": POOLS, "ceph-osds.txt": OSDS}
    commands = {
        "pvecm": f"#!/bin/sh\ncat '{pve}/status.txt'; exit 2",
        "ceph": f"#!/bin/sh\ncat '{pve}'/ceph-$(echo $2 | sed 's/tree/osd/')s.txt",
        "timeout": '#!/bin/sh\nshift; exec "$@"',
    }
    write(pve, answers, {})
    for path in write(tmp_path / "bin", commands, {}).iterdir():
        path.chmod(0o755)
    before = {path: path.read_bytes() for path in pve.rglob("*") if path.is_file()}

    def run():
        return subprocess.run(
            ["sh", "-s", export, pve],
            input=Proxmox().export_script(),
            env={"PATH": f"{tmp_path / 'bin'}{os.pathsep}{os.defpath}"},
            capture_output=True,
            text=True,
            check=False,
        )

    assert run().stdout == f"Wrote {export}\n"
    exported = {path for path in export.rglob("*") if path.is_file()}
    assert not [path for path in exported if "SECRET" in path.read_text()]
    assert exported == set(next(iter(Proxmox().find(export, []))).inside)
    assert Proxmox().read(export, None).config == Proxmox().read(pve, None).config
    assert all((export / name).read_text() == text for name, text in answers.items())
    assert before == {path: path.read_bytes() for path in pve.rglob("*") if path.is_file()}
    assert run().returncode != 0


def test_a_template_outside_ha_is_no_guest(tmp_path):
    config = read(tmp_path, {"nodes/oak/qemu-server/900.conf": "template: 1\n"}).config
    assert [*config.guest] == ["vm:200", "vm:201", "ct:300"]


def with_cephfs(servers, monitors=NODES, **more):
    sections = [*(f"[mon.{node}]" for node in monitors), *(f"[mds.{n}]" for n in servers)]
    return on_storage("cephfs: extra\n\tfs-name iso", **{"ceph.conf": "\n".join(sections)}) | more


@pytest.mark.slow
def test_cephfs_is_a_pool_if_every_majority_of_monitors_has_a_metadata_server(tmp_path):
    loaded = read(tmp_path, with_cephfs(["oak", "second]\nhost = yew\n[client"]))
    assert (loaded.config.storage["extra"].pool, loaded.config.unmodelled) == (Pool(3, 2), ())
    assert any("need one metadata server" in note for note in notes(loaded))
    line = "pool 1 'iso_{}' replicated size 2 min_size 2 crush_rule 0\n"
    pools = {"ceph-pools.txt": line.format("data") + line.format("metadata")}
    assert read(tmp_path, with_cephfs(NODES, **pools)).config.storage["extra"].pool == Pool(2, 2)


@pytest.mark.slow
@pytest.mark.parametrize(
    "files",
    [
        with_cephfs(["oak"]),
        with_cephfs(["oak", "oak-2]\nhost = oak\n[client"]),
        with_cephfs(["oak"], monitors=["oak"]),
        with_cephfs(NODES, **on_storage("cephfs: extra\n\ncephfs: two\n\tfs-name two")),
    ],
)
def test_cephfs_that_may_lack_a_metadata_server_is_not_modelled(tmp_path, files):
    [setting] = read(tmp_path, files).config.unmodelled
    assert (setting.guests, "only one CephFS" in setting.reason) == (("vm:200",), True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "named"),
    [
        ("ide2: local:iso/setup.iso,media=cdrom", "the ISO image of ide2 on local"),
        ("hookscript: local:snippets/pin.sh", "the snippet of hookscript on local"),
        ("ide2: nas:iso/setup.iso,media=cdrom", None),
    ],
)
def test_a_local_file_that_is_no_disk_is_named_with_its_line(tmp_path, line, named):
    warned = [
        note.partition(" to start")[0]
        for note in notes(read(tmp_path, {VM: f"{FILES[VM]}{line}\n"}))
    ]
    assert warned == ([f"200.conf:3: vm:200 needs {named}"] if named else [])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "allowed", "dropped"),
    [
        ("yew", ["oak", "pine"], ""),
        ("yew:1", ["oak", "pine"], "priorities"),
        ("oak,pine,yew", [], "every"),
    ],
)
def test_a_negative_node_rule_has_all_other_nodes(tmp_path, nodes, allowed, dropped):
    text = rule("node", "avoid", "200", f"nodes {nodes}", "affinity negative")
    (read_rule,) = read(tmp_path, {"ha/rules.cfg": text}).config.node_rules
    assert [node for node, _ in read_rule.nodes] == allowed
    assert (dropped in read_rule.dropped, bool(read_rule.dropped)) == (True, bool(dropped))


@pytest.mark.slow
@pytest.mark.parametrize(("scheduler", "moved"), [("static", ["vm:201"]), ("basic", [])])
def test_guests_are_rebalanced_by_a_scheduler_that_knows_the_load(tmp_path, scheduler, moved):
    changes = {
        "datacenter.cfg": f"crs: ha={scheduler},ha-auto-rebalance=1",
        "ha/resources.cfg": "vm: 200\n\tauto-rebalance 0\n\nvm: 201\n",
    }
    assert [g.id for g in read(tmp_path, changes).config.guests if g.rebalanced] == moved


@pytest.mark.slow
@pytest.mark.parametrize(
    ("host", "node"), [("10.0.0.7", "yew"), ("203.0.113.2", "pine"), ("10.0.0.70", None)]
)
def test_a_qdevice_in_a_guest_or_at_a_monitors_address_is_on_that_node(tmp_path, host, node):
    device = f"device {{\nmodel: net\nnet {{\nalgorithm: lms\nhost: {host}\n}}\n}}\nprovider"
    changes = {
        "corosync.conf": corosync_conf().replace("provider", device),
        "ceph.conf": CEPH,
        CT: "rootfs: nas:a\nnet0: name=eth0,ip=10.0.0.7/24",
    }
    assert read(tmp_path, changes).config.cluster.device.on_node == node


BACK = "comes-back-after-crash of vm:200"
RESETS = {"no-reset-after-crash", "reset-needs-quorate-side"}
ONLY_200 = {"ha/resources.cfg": "vm: 200\n"}


@pytest.mark.parametrize(
    ("changes", "titles"),
    [
        ({"ha/rules.cfg": rule("node", "aa", "200", "nodes oak", "weight 3")}, {BACK, *RESETS}),
        ({VM: "scsi0: nas:a\npin: oak"}, {BACK}),
    ],
    ids=range(2),
)
def test_only_claims_that_depend_on_an_unknown_setting_are_unknown(tmp_path, changes, titles):
    assert unknown(load(write(tmp_path, ONLY_200 | changes))).keys() == titles


def test_an_unknown_key_is_named_with_the_line_of_each_guest(tmp_path, golden):
    reasons = unknown(load(write(tmp_path, {VM: "pin: 1\n", CT: "rootfs: nas:a\npin: 1\n"})))
    golden([reason.partition("know ")[2] for reason in reasons.values()])


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_an_unknown_key_does_not_hide_the_failure_of_a_local_disk(tmp_path):
    changes = {
        VM: "scsi0: thin:a\npin: oak",
        "nodes/pine/qemu-server/201.conf": "scsi0: nas:a\npin: oak",
        "ha/resources.cfg": "vm: 200\n\tweight 3\n\nvm: 201\n\nct: 300\n",
    }
    report = quorate.check(
        write(tmp_path, changes), claims=["comes-back-after-crash"], limits=quorate.Limits(300, 1)
    )
    assert [result.verdict for result in report.results] == ["refuted", "unknown", "proved"]
