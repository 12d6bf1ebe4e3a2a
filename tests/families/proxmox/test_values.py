"""Invalid values and certain defects are reported at their lines, and their valid twins are not."""

import pytest

from quorate.families.kit.settings import SettingsTable
from quorate.families.proxmox import settings
from tests.families.proxmox.folders import FILES, STORAGE, as_read, write

VM = "nodes/oak/qemu-server/200.conf"
SKIPPED, DEFECT = "skipped-entry", "unprotected-guest"
HEALTHY = {
    **FILES,
    VM: "name: erp\nscsi0: nas:a,replicate=No\nide2: none,media=cdrom\ntemplate: off\n"
    "net0: virtio,bridge=vmbr0\nhookscript: nas:snippets/a.sh\nserial0: socket\n",
    "nodes/pine/qemu-server/201.conf": "scsi0: zfs:vm-201-disk-0\nunused0: zfs:vm-201-disk-1\n",
    "storage.cfg": f"{STORAGE}\tcontent images,rootdir,snippets\n",
    "datacenter.cfg": "ha: shutdown_policy=migrate\ncrs: ha=static,ha-auto-rebalance=yes\n",
    "replication.cfg": "local: 201-0\n\ttarget yew\n\tschedule Sat,sunday 2:30\n",
    "ceph.conf": "[global]\nmon_host = 192.0.2.1\nosd_pool_default_size = 2\n",
}


def test_each_type_agrees_with_its_examples():
    tables = [table for table in vars(settings).values() if isinstance(table, SettingsTable)]
    for value_type in {own for table in tables for own in settings.modelled_types(table).values()}:
        for text in (*value_type.good, *value_type.bad):
            notes = []
            value_type.read("key", text, None, notes.append)
            assert bool(notes) == (text in value_type.bad), text


def test_valid_values_get_no_note(tmp_path):
    assert not as_read(write(tmp_path, HEALTHY)).notes


@pytest.mark.slow
@pytest.mark.parametrize(
    ("file", "good", "bad", "ids"),
    [
        (VM, "erp", "erp_1", {SKIPPED}),
        (VM, "=No", "=never", {DEFECT}),
        (VM, "=No", "=$REPLICATE", {"not-modelled"}),
        (VM, "=No", "=0,replicate=1", {DEFECT}),
        (VM, "=cdrom", "=cd", {DEFECT}),
        (VM, "off", "of", {DEFECT}),
        (VM, "off", "on", {DEFECT}),
        (VM, "bridge=", "bridge:", {DEFECT}),
        (VM, "nas:snippets", "/root", {DEFECT}),
        (VM, "nas:a", "gone:a", {DEFECT}),
        (VM, "none", "nas:iso/a.iso", {DEFECT}),
        ("nodes/pine/qemu-server/201.conf", "unused0: zfs", "unused0: thin", {DEFECT}),
        ("storage.cfg", "images", "image", {SKIPPED}),
        ("storage.cfg", ".200", ".200:/srv", {SKIPPED, DEFECT}),
        ("storage.cfg", "/rpool/data", "rpool", {SKIPPED}),
        ("datacenter.cfg", "migrate", "Migrate", {SKIPPED}),
        ("datacenter.cfg", "static", "statik", {SKIPPED}),
        ("datacenter.cfg", "yes", "enabled", {SKIPPED}),
        ("replication.cfg", "Sat,sunday 2:30", "*/5 * * * *", {SKIPPED}),
        ("ceph.conf", "= 2", "= two", {"fallback-value"}),
        ("ceph.conf", "192.0.2.1", "192.0.2.1000", {"rejected-value"}),
    ],
)
def test_a_mistake_is_reported_at_its_line(tmp_path, file, good, bad, ids):
    text = HEALTHY[file]
    loaded = as_read(write(tmp_path, {file: text.replace(good, bad)}, HEALTHY))
    assert {note.id for note in loaded.notes} == ids
    assert {note.place.line for note in loaded.notes} == {text.partition(good)[0].count("\n") + 1}
    assert bool(loaded.defects) == bool(ids & {DEFECT, "rejected-value"})


def test_one_invalid_option_voids_the_whole_line(tmp_path):
    assert as_read(write(tmp_path, HEALTHY)).config.guests[0].rebalanced
    changes = {"datacenter.cfg": "crs: ha=statik,ha-auto-rebalance=1"}
    assert not as_read(write(tmp_path, changes, HEALTHY)).config.guests[0].rebalanced
