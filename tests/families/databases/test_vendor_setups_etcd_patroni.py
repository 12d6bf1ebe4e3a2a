"""The reference set-ups of etcd and Patroni, written from the values in their guides."""

import pytest
import yaml

import quorate
from benchmarks.databases import member_list
from quorate.checker.results import Mark
from tests.families.databases.inputs import listing
from tests.oracles.database_files import with_keys

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("without_fixes", "asked_once")]

HOSTS = {f"h{n}": f"192.0.2.{n}" for n in (1, 2, 3)}
CERTIFICATES = {
    f"{side}{key}": value
    for side in ("", "peer-")
    for key, value in {
        "client-cert-auth": "true",
        "trusted-ca-file": "/pki/ca.crt",
        "cert-file": f"/pki/{side}etcd.crt",
        "key-file": f"/pki/{side}etcd.key",
    }.items()
}
TIMERS = {"ttl": 30, "loop_wait": 10, "retry_timeout": 10, "maximum_lag_on_failover": 1048576}
HBA = ["host replication replicator 0.0.0.0/0 md5", "host all all 0.0.0.0/0 md5"]


def etcd_options(name, scheme="http", members=HOSTS):
    url = f"{scheme}://{HOSTS[name]}"
    return {
        "name": name,
        "initial-advertise-peer-urls": f"{url}:2380",
        "listen-peer-urls": f"{url}:2380",
        "listen-client-urls": f"{url}:2379,{scheme}://127.0.0.1:2379",
        "advertise-client-urls": f"{url}:2379",
        "initial-cluster": ",".join(f"{own}={scheme}://{HOSTS[own]}:2380" for own in members),
        "initial-cluster-state": "new",
    }


def command(options):
    return ["etcd", *(f"--{key}={value}" for key, value in options.items())]


def clustering_guide(scheme, more):
    """etcd's op-guide/clustering.md, in the sections Static and TLS."""
    more = more | {"initial-cluster-token": "etcd-cluster-1"}
    return {f"{h}/start.sh": " ".join(command(etcd_options(h, scheme) | more)) for h in HOSTS}


def kubeadm(*, is_stacked):
    """Kubernetes' setup-ha-etcd-with-kubeadm.md. Stacked members join one at a time (E3)."""
    files = {}
    for count, name in enumerate(HOSTS, 1):
        options = etcd_options(name, "https", [*HOSTS][: count if is_stacked else None]) | {
            "initial-cluster-state": "existing" if is_stacked and count > 1 else "new",
            "data-dir": "/var/lib/etcd",
            "listen-metrics-urls": "http://127.0.0.1:2381",
            "snapshot-count": 10000,
        }
        container = {
            "name": "etcd",
            "image": "registry.k8s.io/etcd:3.5.15-0",
            "command": command(options | CERTIFICATES),
            "volumeMounts": [{"name": "etcd-data", "mountPath": "/var/lib/etcd"}],
        }
        volume = {"name": "etcd-data", "hostPath": {"path": "/var/lib/etcd"}}
        spec = {"hostNetwork": True, "containers": [container], "volumes": [volume]}
        metadata = {"name": "etcd", "namespace": "kube-system"}
        pod = {"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}
        files[f"{name}/etcd.yaml"] = yaml.safe_dump(pod)
    if is_stacked:
        files["members.txt"] = member_list(3).replace("http:", "https:")
    return files


def patroni_yml(name, address, more, offset=0):
    """The values that Patroni's postgres0.yml and Percona's guide share."""
    settings = {
        "name": name,
        "bootstrap.dcs": TIMERS | {"postgresql": {"use_pg_rewind": True}},
        "bootstrap.initdb": [{"encoding": "UTF8"}, "data-checksums"],
        "bootstrap.pg_hba": HBA,
        "postgresql.data_dir": f"/var/lib/postgresql/{name}",
        "postgresql.pgpass": "/tmp/pgpass0",
        "postgresql.authentication.replication": {"username": "replicator", "password": "one"},
        "postgresql.authentication.superuser": {"username": "postgres", "password": "two"},
        "tags": dict.fromkeys(("nofailover", "noloadbalance", "clonefrom", "nosync"), False),
    }
    for section, port in (("restapi", 8008), ("postgresql", 5432)):
        for key in ("listen", "connect_address"):
            settings[f"{section}.{key}"] = f"{address}:{port + offset}"
    return with_keys("scope: shop", settings | more)


def three_hosts():
    """Patroni's sample file on three hosts, with etcd3.hosts from its YAML reference."""
    more = {"etcd3.hosts": [f"{address}:2379" for address in HOSTS.values()]}
    return {f"{name}/patroni.yml": patroni_yml(name, HOSTS[name], more) for name in HOSTS}


def percona():
    """Percona's solutions/ha-setup-apt.md, without the stray blanks in its initial-cluster."""
    parameters = {
        "wal_level": "replica",
        "hot_standby": "on",
        "wal_keep_segments": 10,
        "max_wal_senders": 5,
        "max_replication_slots": 10,
        "wal_log_hints": "on",
        "max_wal_size": "10GB",
        "archive_mode": "on",
        "archive_timeout": "600s",
    }
    files = {}
    for name, address in HOSTS.items():
        more = {
            "namespace": "percona_lab",
            "restapi.listen": "0.0.0.0:8008",
            "etcd3.host": f"{address}:2379",
            "bootstrap.dcs.postgresql.use_slots": True,
            "bootstrap.dcs.postgresql.parameters": parameters,
            "postgresql.cluster_name": "cluster_1",
            "postgresql.listen": "0.0.0.0:5432",
            "postgresql.create_replica_methods": ["basebackup"],
            "postgresql.basebackup.checkpoint": "fast",
        }
        files[f"{name}/patroni.yml"] = patroni_yml(name, address, more)
        files[f"{name}/etcd.conf.yaml"] = yaml.safe_dump(etcd_options(name))
    return files


def running(files):
    shown = yaml.safe_dump(yaml.safe_load(files["h1/patroni.yml"])["bootstrap"]["dcs"])
    outputs = {"show-config.yml": shown, "members.txt": member_list(3)}
    return files | outputs | listing("Leader", "Replica", "Replica")


SOUND = {
    "etcd-static": clustering_guide("http", {}),
    "etcd-tls": clustering_guide("https", CERTIFICATES),
    "etcd-auto-tls": clustering_guide("https", {"auto-tls": "true", "peer-auto-tls": "true"}),
    "kubeadm-stacked": kubeadm(is_stacked=True),
    "kubeadm-external": kubeadm(is_stacked=False),
    "patroni": three_hosts(),
    "percona": percona(),
    "percona-running": running(percona()),
}


@pytest.mark.parametrize("name", SOUND)
def test_a_sound_setup_passes_quietly(folder, name):
    checked = quorate.check(folder(SOUND[name]))
    [report] = checked.reports
    assert checked.exit_code == 0
    assert len(report.conditions) + len(report.marked(Mark.WARNING)) <= 2


def test_patronis_samples_fail_because_they_share_a_host(load, verdict):
    more = {"etcd.host": "127.0.0.1:2379"}
    files = {f"postgres{n}.yml": patroni_yml(f"pg{n}", "127.0.0.1", more, n) for n in range(3)}
    assert not load(files).defects
    assert verdict(files, "survives-crash(1)").verdict == "refuted"
