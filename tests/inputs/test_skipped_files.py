"""The search of a folder skips nothing silently that is meant to be a cluster."""

import shutil
from pathlib import Path

import pytest

import quorate
from benchmarks.databases import written
from quorate.errors import InputError
from quorate.inputs.loading import read_inputs
from tests.cli.running import posix_only
from tests.cli.test_pytest_plugin import PLUGIN
from tests.families.deployment.test_ansible import AUTOBASE, KUBESPRAY, PIGSTY, PLAYBOOK
from tests.families.deployment.test_repositories import compose, etcd_services
from tests.inputs.test_repositories import EXAMPLES, add

pytestmark = pytest.mark.slow
pytest_plugins = ("pytester",)

ETCD = compose(etcd_services("a", "b", "c"))["compose.yml"]
PAIR = compose(etcd_services("d", "e"))["compose.yml"]
TYPO = ETCD.replace("services:", "service:")
PODS = EXAMPLES["etcd-kubernetes.yaml"].read_text(encoding="utf-8")
CHECKOUT = {
    "roles/kubernetes-apps/main.yml": PLAYBOOK["site.yml"],
    "inventory/sample/hosts.ini": "[kube_control_plane]\n[etcd]\n",
    "inventory/mine/hosts.ini": KUBESPRAY["hosts.ini"],
}


@pytest.fixture
def clusters(pytester):  # noqa: ARG001
    return add("three.toml", Path("clusters/sql.toml")).parent


def unreadable(folder):
    return [Path(place.source).parts[1] for place in read_inputs([folder]).unreadable]


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("compose.yaml", TYPO),
        ("stack.yml", TYPO),
        ("compose.yaml", ETCD.replace("services:", "services")),
        ("compose.yaml", ETCD.replace("services:", "")),
        ("compose.yaml", ETCD + "  - ["),
        ("kv.yaml", PODS.replace("StatefulSet", "Statefulset")),
        ("kv.yaml", PODS.replace("containers:", "container:")),
        ("hosts.ini", KUBESPRAY["hosts.ini"].replace("etcd", "ectd")),
        ("inventory", AUTOBASE["inventory"].replace("[master]", "[mastr]")),
        ("pigsty.yml", PIGSTY["pigsty.yml"].replace("_seq", "_sq")),
        ("patroni.yml", "scope: shop\nrest_api:\n  listen: db:8008\n"),
        ("sentinel.conf", "sentinel monitr shop 192.0.2.1 6379 2\n"),
        ("sql.toml", 'node = ["A"\nquorum.mode = "node-majority"\n'),
        *((name, "") for name in ("etcd.env", "nfs.crm", "cib.xml", "corosync.conf")),
    ],
    ids=lambda value: value[:14],
)
def test_a_damaged_cluster_is_unreadable(clusters, pytester, name, text):
    shutil.copytree(clusters, "base")
    written(clusters / "new", {name: text})
    assert unreadable(clusters) == ["new"]
    assert quorate.compare("base", clusters).exit_code == 2
    assert pytester.inline_run(*PLUGIN, "--co", clusters).getfailedcollections()


@pytest.mark.parametrize(
    "example", ["etcd-three-zones", "etcd-kubernetes.yaml", "proxmox-pair", ""]
)
@pytest.mark.parametrize(
    "files",
    [
        {"new/compose.yaml": TYPO},
        {"new/kv.yaml": PODS.replace("StatefulSet", "Statefulset").replace("kv", "other")},
        {"new/sql.toml": 'nodes = ["A"]\nquorm.mode = "node-majority"\n'},
    ],
)
def test_the_only_other_cluster_hides_no_damaged_file(clusters, example, files):
    (clusters / "sql.toml").unlink()
    written(clusters, files)
    if example:
        add(example, clusters / "old" / example)
    else:
        written(clusters / "old", {"compose.yaml": ETCD})
    assert unreadable(clusters) == ["new"]


def test_files_that_only_mention_a_product_are_skipped(clusters):
    files = {
        "web/compose.yaml": "services:\n  web:\n    image: nginx  # no etcd\n",
        "all/compose.yaml": "include:\n  - ../etcd/compose.yaml\n",
        "alerts/etcd.yml": "groups:\n- name: etcd\n",
        "helm/values.yaml": "image: bitnami/etcd\nservice:\n  type: ClusterIP\n",
        "group_vars/etcd.yml": "",
        "backups/cib.xml.bak": "<cib>",
    }
    assert not unreadable(written(clusters, files))


@pytest.mark.parametrize("folder", [".", "shop"])
@pytest.mark.parametrize(
    ("files", "name", "text"),
    [
        ({"compose.yaml": ETCD}, "compose.prod.yaml", PAIR),
        ({"compose.yaml": ETCD}, "compose.prod.yaml", PAIR + "  - ["),
        ({"compose.yaml": ETCD}, "compose.prod.yaml", TYPO),
        (CHECKOUT, "lab/compose.yaml", PAIR),
        (CHECKOUT, "compose.yaml", PAIR),
        (CHECKOUT, "lab/compose.yaml", TYPO),
        (CHECKOUT, "lab/kv.yaml", PODS),
        (CHECKOUT, "lab/hosts.ini", KUBESPRAY["hosts.ini"]),
    ],
    ids=range(8),
)
def test_a_further_deployment_is_reported(tmp_path, folder, files, name, text):
    def reported():
        inputs = read_inputs([tmp_path / folder])
        [loaded] = inputs.loaded
        notes = (n.place for n in loaded.notes if n.id == "other-services" and n.is_warning)
        return [Path(place.source).resolve() for place in (*notes, *inputs.unreadable)]

    shop = written(tmp_path / "shop", files)
    assert not reported()
    written(shop, {name: text})
    assert reported() in ([shop / name], [shop / "lab"])


@pytest.mark.parametrize("example", ["pacemaker-drbd.crm", "corosync-qdevice.conf"])
def test_a_backup_is_read_only_if_it_is_named(tmp_path, example):
    backup = add(example, tmp_path / f"{example}.bak")
    assert read_inputs([backup]).loaded
    with pytest.raises(InputError, match="this backup has no current file"):
        read_inputs([tmp_path])


def test_a_cluster_does_not_pass_without_its_renamed_cib(clusters):
    add("corosync-qdevice.conf", clusters / "nfs/corosync.conf")
    written(clusters / "nfs", {"cib.xml.bak": "<cib>"})
    [error] = read_inputs([clusters]).unreadable.values()
    assert "cib.xml.bak: this backup" in str(error)


def test_the_current_cib_is_preferred_to_a_backup_in_another_form(tmp_path):
    current = add("pacemaker-drbd.crm", written(tmp_path, {"cib.xml.bak": "<cib>"}) / "nfs.crm")
    assert quorate.load(tmp_path).config.names == quorate.load(current).config.names


@posix_only
@pytest.mark.parametrize("example", ["three.toml", "etcd-three-zones", "pacemaker-drbd.crm"])
@pytest.mark.parametrize("name", ["gone", "gone.toml"])
def test_pytest_fails_on_a_broken_link(pytester, example, name):
    clusters = add(example, Path("clusters", example)).parent
    (clusters / name).symlink_to("nowhere")
    [failure] = pytester.inline_run(*PLUGIN, "--co", clusters).getfailedcollections()
    assert f"{name}: " in str(failure.longrepr)
