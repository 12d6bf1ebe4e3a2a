"""Settings with which a process cannot start, connect or keep its data, and their healthy twins."""

import pytest

from tests.families.databases.inputs import (
    SENTINEL,
    added,
    conditions,
    notes,
    objections,
    swapped,
    unknown,
)
from tests.families.databases.test_patroni_settings import EXAMPLE, RULE, SECRET, changed

pytestmark = pytest.mark.slow


def patroni(line):
    return added(EXAMPLE, f"  {line}", "db2/patroni.yml")


def rule(text):
    return patroni(f"  - {text}")


def compose(line):
    cluster = ",".join(f"{name}=http://{name}:2380" for name in "abc")
    services = (
        f"  {name}:\n    image: etcd\n    {line.replace('NAME', name)}\n"
        f"    command: etcd --name {name} --data-dir /data --initial-cluster {cluster}\n"
        for name in "abc"
    )
    return {"compose.yml": f"services:\n{''.join(services)}"}


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (rule("host all all 192.0.2.5 md5"), "malformed"),
        (rule("host all all ::/0 scram-sha256"), "malformed"),
        (changed("host replication", 'host "replication"'), "not let db1 replicate"),
        (patroni("basebackup: {waldir: /dev/shm/wal}"), "in memory"),
        (changed("bootstrap:", "bootstrap:\n  initdb: [waldir: /mnt/RAM-disk]"), "in memory"),
        (added(EXAMPLE, "max-request-bytes: 10", "etcd.yml"), "refuses every write"),
        (
            swapped(EXAMPLE, "n-peer-urls: http://192.0.2.12", "n-peer-urls: http://LOCALHOST"),
            "invalid value",
        ),
        (compose("volumes: [./data:/data]"), "shared with another member"),
        (compose("volumes: [./NAME:/data:ro]"), "read-only"),
        (added(SENTINEL, "bind LOCALHOST", "redis.conf"), "no other host"),
        (added(SENTINEL, f"user app on {SECRET}", "redis.conf"), "invalid value"),
        (added(SENTINEL, "port 6379", "sentinel.conf"), "the same port"),
    ],
)
def test_a_fatal_setting_is_reported(load, files, reason):
    text = objections(load(files))
    assert reason in text
    assert SECRET not in text


@pytest.mark.parametrize(
    ("files", "condition"),
    [
        (changed(RULE, f"{RULE} clientcert=verify-full"), "admits the others"),
        (changed("/var/lib", "/tmp"), "survives a reboot"),
        (EXAMPLE | {"db2/postgresql.conf": "include '/etc/postgresql.conf'"}, "includes"),
        (compose("extra_hosts: [a=127.0.0.1]"), "extra_hosts"),
    ],
)
def test_a_doubtful_setting_is_a_condition(load, files, condition):
    assert condition in conditions(load(files))


@pytest.mark.parametrize(
    "files",
    [
        rule('host "my db" a, b .example.org ldap ldapsuffix=", dc=example"'),
        rule("hostssl all all ::1/128 cert map=people"),
        changed("replication replicator", 'replication "replicator"'),
        patroni("basebackup: [verbose, waldir: /srv/wal]"),
        compose("volumes: [./NAME:/data]"),
        compose("extra_hosts: {backup: 192.0.2.9}"),
        added(SENTINEL, "user app ON >word allkeys +@all (+get allkeys)", "redis.conf"),
    ],
)
def test_a_healthy_twin_leaves_nothing_open(load, files):
    loaded = load(files)
    assert (unknown(loaded), conditions(loaded)) == ("", "")


@pytest.mark.parametrize(
    ("variable", "note"),
    [("ETCD_INITIAL_CLUSTER_STATE", "skipped-service"), ("ETCD_ENDPOINTS", "other-services")],
)
def test_a_service_with_the_variables_of_a_member_is_not_a_tool(load, variable, note):
    service = f"  d: {{image: etcd-exporter, environment: [{variable}=existing]}}"
    assert note in notes(load(added(compose(""), service)))


@pytest.mark.parametrize("domain", ["a.svc", "a.svc.cluster.local", "kv", "example.org"])
def test_survival_is_unknown_if_the_redis_servers_are_pods(load, domain):
    files = added(SENTINEL, "sentinel resolve-hostnames yes", "sentinel.conf")
    for n in (1, 2, 3):
        files = swapped(files, f"192.0.2.{n}", f"kv-{n}.{domain}")
    assert ("pods" in (load(files).why_survival_is_unknown or "")) == (domain != "example.org")
