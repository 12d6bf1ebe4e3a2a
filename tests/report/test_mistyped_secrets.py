"""A mistake on a password's line does not turn the password into a key, a name or a path."""

import pytest

import quorate
from benchmarks.databases import member_list
from quorate.errors import InputError
from tests.families.edited import example, file, fixture

pytestmark = pytest.mark.slow

MARKER = "zebra7x"
BITNAMI = fixture("deployments/minimal-bitnami-redis")
ETCD = fixture("deployments/minimal-etcd-image")
UNIT = file("list.txt", member_list(3)).add("h1/etcd.service", "ExecStart=/usr/bin/etcd")
SCRIPT = file("build.sh", "pcs cluster setup c a b\npcs resource create app Dummy")

MISTAKES = {
    "colon in a variable": BITNAMI.sub(
        "( +- )REDIS_MASTER.*", rf"\g<0>\n\1REDIS_PASSWORD:{MARKER}"
    ),
    "colon in Patroni's variable": fixture("deployments/minimal-spilo").sub(
        "( +- )ETCD3_HOSTS.*", rf"\g<0>\n\1PATRONI_ADMIN_SECRET:{MARKER}=="
    ),
    "colon in an inventory": fixture("deployments/minimal-autobase").add(
        "inventory", f"[all:vars]\npatroni_own_secret: {MARKER}=="
    ),
    "missing dash": ETCD.sub(
        "( +)- ETCD_INITIAL_ADV.*", rf"\g<0>\n\1  ETCD_ROOT_PASSWORD={MARKER}"
    ),
    "URL to extend": ETCD.sub(
        "  etcd1:\n", f"  etcd1:\n    extends: {{file: 'https://a:{MARKER}@b/c', service: d}}\n"
    ),
    "colon in corosync's value": example("corosync-qdevice.conf").sub(
        "totem {", f"totem {{\nkey {MARKER}:x"
    ),
    "key of a storage": example("proxmox-pair").add("storage.cfg", f"\npassword: {MARKER}"),
    "short option": UNIT.add("h1/etcd.service", f"ExecStart=/usr/bin/mysql -p{MARKER}"),
    "no agent in pcs": SCRIPT.add("build.sh", f"pcs stonith create f password={MARKER}"),
    "no agent in crmsh": example("pacemaker-drbd.crm").add("*", f"primitive f password={MARKER}"),
}


@pytest.mark.parametrize("name", MISTAKES)
def test_no_message_repeats_the_password(tmp_path, name):
    try:
        loaded = quorate.load(MISTAKES[name].save(tmp_path))
    except InputError as error:
        messages = [str(error)]
    else:
        assert loaded.notes
        messages = [loaded.family.dump(loaded.config), repr(loaded.config)]
        messages += (f"{note.place} {note.text}" for note in loaded.notes)
    assert MARKER not in "\n".join(messages)
