"""The inventories of autobase, Pigsty and kubespray."""

import pytest

import quorate
from quorate.inputs.loading import read_inputs
from tests.families.databases.inputs import (
    PATRONI,
    added,
    conditions,
    notes,
    objections,
    swapped,
    unknown,
)

AUTOBASE = {
    "inventory": "[etcd_cluster]  # voters\ndb[1:3]\n[master]\ndb1\n[replica]\ndb2\n"
    "[postgres_cluster:children]\nmaster\nreplica\n"
}
PIGSTY = {
    "pigsty.yml": """all:
  children:
    etcd: {hosts: {10.0.0.1: {etcd_seq: 1}, 10.0.0.2: {etcd_seq: 2}, 10.0.0.3: {etcd_seq: 3}}}
    shop:
      hosts: {10.0.0.1: {pg_seq: 1, pg_role: primary}, 10.0.0.2: {pg_seq: 2, pg_role: replica}}
      vars:
        pg_cluster: shop
"""
}
KUBESPRAY = {"hosts.ini": "[kube_control_plane]\ncp[1:3]\n[etcd:children]\nkube_control_plane\n"}
PLAYBOOK = {"site.yml": "- hosts: all\n  roles:\n    - patroni\n"}


def autobase(variables):
    return AUTOBASE | {"group_vars/all.yml": variables}


def pigsty(variable):
    return added(PIGSTY, f"        {variable}")


def kubespray(variables):
    return KUBESPRAY | {"group_vars/all/etcd.yml": variables}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (AUTOBASE, {"synchronous_mode": "off", "failsafe_mode": True, "loop_wait": 10}),
        (autobase("synchronous_mode: true"), {"synchronous_mode": "on"}),
        (
            autobase("patroni_failsafe_mode: true") | {"vars/main.yml": "patroni_ttl: 40"},
            {"failsafe_mode": False, "ttl": 40},
        ),
        (autobase("patroni_superuser_password: !vault |\n  $ANSIBLE_VAULT;1.1\n  00"), {"ttl": 30}),
        (PIGSTY, {"synchronous_mode": "off", "failsafe_mode": True, "loop_wait": 5}),
        (pigsty("pg_rpo: 0"), {"synchronous_mode": "on", "synchronous_mode_strict": False}),
        (pigsty("pg_conf: crit.yml"), {"synchronous_mode": "on", "synchronous_mode_strict": True}),
        (pigsty("pg_rto: safe"), {"ttl": 60, "retry_timeout": 20}),
        (pigsty("pg_rto: 45"), {"ttl": 45, "retry_timeout": 15}),
        (pigsty("patroni_mode: pause"), {"pause": True}),
    ],
)
def test_variables_become_patroni_settings(load, files, expected):
    loaded = load(files)
    assert {key: getattr(loaded.config.dynamic, key) for key in expected} == expected
    assert (len(loaded.config.members), len(loaded.config.voters)) == (2, 3)
    assert not unknown(loaded)
    assert "not-read" not in notes(loaded)


@pytest.mark.slow
def test_each_level_of_variables_overrides_the_previous_ones(load):
    levels = [
        ("roles/common/defaults/main.yml", "patroni_tags: "),
        ("inventory", "[all:vars]\npatroni_tags="),
        ("inventory", "[postgres_cluster:vars]\npatroni_tags="),
        ("inventory", "[master:vars]\npatroni_tags="),
        ("group_vars/all", "patroni_tags: "),
        ("group_vars/postgres_cluster.yml", "patroni_tags: "),
        ("group_vars/master/a.yml", "patroni_tags: "),
        ("group_vars/master/b.yml", "patroni_tags: "),
        ("inventory", "[master]\ndb1 patroni_tags="),
        ("host_vars/db1.yaml", "patroni_tags: "),
        ("vars/main.yml", "patroni_tags: "),
    ]
    files = {**AUTOBASE}
    for number, (name, start) in enumerate(levels, 2):
        files[name] = f'{start}"dc=a, sync_priority={number}"\n{files.get(name, "")}'
        assert load(files).config.members[0].sync_priority == number


@pytest.mark.parametrize(
    ("pattern", "names"),
    [("cp[08:10]", "cp08 cp09 cp10"), ("cp-[a:e:2]:2222", "cp-a cp-c cp-e")],
)
def test_host_ranges(load, pattern, names):
    assert [*load(swapped(KUBESPRAY, "cp[1:3]", pattern)).config.names] == names.split()


@pytest.mark.slow
@pytest.mark.parametrize(("port", "expected"), [(22, "refuted"), (2222, "proved on condition")])
def test_aliases_of_one_machine_fail_together(verdict, port, expected):
    aliases = f"[all]\ncp[1:2] ansible_host=192.0.2.1\ncp2 ansible_port={port}"
    assert verdict(added(KUBESPRAY, aliases), "survives-crash(1)").verdict == expected


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (autobase("synchronous_mode: '{{ sync }}'"), "'synchronous_mode' is a Jinja"),
        (autobase("patroni_tags: !vault |\n  $ANSIBLE_VAULT;1.1\n  00"), "is encrypted"),
        (autobase("patroni_novelty: 1"), "patroni_novelty"),
        (autobase("postgresql_listen_addr: 127.0.0.1"), "postgresql_listen_addr"),
        (autobase("postgresql_parameters: [{option: fsync, value: '{{ x }}'}]"), "fsync"),
        (autobase("patroni_standby_cluster: {host: elsewhere}"), "standby_cluster"),
        (autobase("postgresql_data_dir: /dev/shm/{{ x }}"), "in memory"),
        (AUTOBASE | {"host_vars/db1": "patroni_replication_password: x"}, "password differs"),
        (autobase("source_cluster_host: elsewhere"), "standby_cluster"),
        (pigsty("pg_conf: mine.yml"), "pg_conf"),
        (pigsty("pg_upstream: 10.0.0.9"), "standby_cluster"),
        (swapped(PIGSTY, "etcd_seq: 3", "etcd_seq: 2"), "etcd_seq of its own"),
        (kubespray("ansible_host: '{{ ip }}'"), "ansible_host"),
        (kubespray("etcd_election_timeout: 500"), "election"),
    ],
)
def test_doubtful_variables_are_reported(load, files, reason):
    assert reason in objections(load(files))


def test_extra_etcd_variables_reach_the_members(load):
    config = load(kubespray("etcd_extra_vars: {ETCD_FORCE_NEW_CLUSTER: 'true'}")).config
    assert [member.forces_new_cluster for member in config.etcd] == [True] * 3


@pytest.mark.slow
@pytest.mark.parametrize(
    "files",
    [
        kubespray("$ANSIBLE_VAULT;1.1;AES256\n00"),
        AUTOBASE | {"site.yml": "- import_playbook: deploy\n  vars: {dcs_exists: true}\n"},
        AUTOBASE | {"extra.yml": "patroni_tags: nofailover=true\n"},
    ],
)
def test_unread_variables_prevent_proofs(verdict, files):
    assert verdict(files, "survives-crash(1)").verdict == "unknown"


def test_only_the_consul_servers_of_the_same_datacenter_vote(load):
    agents = "[consul_instances]\ndb[1:2]\nc[1:3] consul_node_role=server\nc3 consul_datacenter=b"
    loaded = load(added(autobase("dcs_type: consul"), agents, "inventory"))
    assert loaded.config.votes_in_words() == "Consul needs 2 of 2 votes"
    assert not unknown(loaded)
    assert "Consul stays" in conditions(load(autobase("dcs_type: consul\ndcs_exists: true")))


def test_a_checkout_stands_for_its_own_inventory(load, folder):
    files = {
        "roles/kubernetes-apps/main.yml": PLAYBOOK["site.yml"],
        "redis.yml": "- hosts: all\n  roles: [sentinel]\n",
        "inventory/sample/hosts.ini": "[kube_control_plane]\n[etcd]\n",
        "inventory/mine/hosts.ini": KUBESPRAY["hosts.ini"],
    }
    loaded = load(files)
    assert len(loaded.config.voters) == 3
    assert "other-cluster" not in notes(loaded)
    assert len(read_inputs([folder(files)]).all_loaded()) == 1


@pytest.mark.parametrize("ansible", [AUTOBASE, PLAYBOOK])
def test_the_deployed_files_take_precedence(load, ansible):
    assert load(PATRONI | ansible).config.members == load(PATRONI).config.members


SECOND = added(PIGSTY, "    meta: {hosts: {10.0.0.3: {pg_seq: 1, pg_cluster: meta}}}")


def test_a_settings_file_selects_a_pigsty_cluster(folder):
    path = folder(SECOND | {"a.with.toml": 'name = "meta"'})
    config = quorate.load(path, supplement=path / "a.with.toml").config
    assert [member.host for member in config.members] == ["meta-1"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "message"),
    [
        (PLAYBOOK, "quorate export-script patroni"),
        ({"hosts": "[etcd]\n192.0.2.1\n"}, "quorate export-script etcd"),
        (AUTOBASE | {"roles/patroni/tasks/main.yml": ""}, "quorate export-script patroni"),
        (SECOND, "choose one"),
        (swapped(KUBESPRAY, "cp[1:3]", ""), "is empty"),
        (swapped(KUBESPRAY, "1:3", "1:999999999"), "over 10,000 hosts"),
        (swapped(KUBESPRAY, "cp[1:3]", "${hosts}"), "hosts.ini:2: .*template"),
        (swapped(KUBESPRAY, "cp[1:3]", "cp1 secret"), "hosts.ini:2: .*name=value"),
        (added(KUBESPRAY, "etcd"), "its own descendants"),
    ],
)
def test_refusals(load, files, message):
    with pytest.raises(quorate.InputError, match=message):
        load(files)
