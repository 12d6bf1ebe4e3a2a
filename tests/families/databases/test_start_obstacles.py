"""Permissions and otherwise harmless settings that keep members from starting."""

import pytest

from tests.families.databases.inputs import SENTINEL, added, conditions, swapped
from tests.families.databases.test_timers import pair
from tests.families.deployment.test_container_pitfalls import BUILT
from tests.families.deployment.test_formation import PODS, case, obstacle
from tests.oracles import database_files

ETCD = swapped(case("ordered-ready"), "  replicas:", "  podManagementPolicy: Parallel\n  replicas:")
WAIT = "initContainers: [{name: w, image: busybox, command: [sh, -c, 'until %s; do :; done']}]"
PATRONI = {
    "db.yaml": """apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db, namespace: shop}
spec:
  replicas: 3
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec:
      serviceAccountName: db
      automountServiceAccountToken: true
      containers:
      - name: patroni
        image: patroni
        command: [patroni]
        readinessProbe: {httpGet: {port: 8008, path: /readiness}}
        volumeMounts: [{name: data, mountPath: /data}]
        env:
        - {name: PATRONI_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: PATRONI_SCOPE, value: db}
        - {name: PATRONI_KUBERNETES_LABELS, value: '{app: db}'}
        - {name: PATRONI_KUBERNETES_NAMESPACE, value: shop}
        - {name: PATRONI_KUBERNETES_USE_ENDPOINTS, value: 'true'}
        - {name: PATRONI_RESTAPI_LISTEN, value: '0.0.0.0:8008'}
        - {name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: '$(IP):8008'}
        - {name: PATRONI_POSTGRESQL_LISTEN, value: '0.0.0.0:5432'}
        - {name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: '$(IP):5432'}
        - {name: PATRONI_POSTGRESQL_DATA_DIR, value: /data/pg}
        - {name: PATRONI_REPLICATION_USERNAME, value: standby}
  volumeClaimTemplates: [{metadata: {name: data}}]
""",
    "rbac.yaml": """apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: db}
rules: [{apiGroups: [''], resources: [pods, endpoints], verbs: [get, list, watch, patch, create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: db}
roleRef: {kind: Role, name: db}
subjects: [{kind: ServiceAccount, namespace: shop, name: db}]
""",
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "cause"),
    [
        ("patch, ", "", "patch pods"),
        ("'true'", "'false'", "list configmaps"),
        ("AccountName: db", "AccountName: other", "no role"),
        ("namespace: shop,", "namespace: default,", "no role"),
        ("Token: true", "Token: false", "no token"),
        ("/readiness", "/primary", "another role"),
        ("  replicas:", "  paused: true\n  replicas:", "paused"),
    ],
)
def test_patroni_pods_that_cannot_start(load, old, new, cause):
    assert cause in obstacle(load(swapped(PATRONI, old, new)))


def test_only_unseen_permissions_are_a_condition(load):
    for files in (PATRONI, {"db.yaml": PATRONI["db.yaml"]}):
        assert not obstacle(loaded := load(files))
        assert ("service account" in conditions(loaded)) is ("rbac.yaml" not in files)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "bad", "good"),
    [
        ("restartPolicy: %s", "Never", "Always"),
        ("securityContext: {runAsNonRoot: true, runAsUser: %s}", 0, 1000),
        (WAIT, "nc -z kv-2.kv 2379", "nslookup kv-2.kv"),
    ],
)
def test_pod_settings(load, line, bad, good):
    assert obstacle(load(swapped(ETCD, PODS, f"      {line % bad}\n{PODS}")))
    assert not obstacle(load(swapped(ETCD, PODS, f"      {line % good}\n{PODS}")))


def test_quotas_and_network_settings_reach_the_verdict(load):
    quota = "---\napiVersion: v1\nkind: ResourceQuota\nspec: {hard: {pods: %d}}"
    assert "only 2 of the 3" in obstacle(load(added(ETCD, quota % 2)))
    assert not obstacle(load(added(ETCD, quota % 3)))
    policy = "---\napiVersion: cilium.io/v2\nkind: CiliumNetworkPolicy\nmetadata: {name: wall}"
    assert "policy wall" in conditions(load(added(ETCD, policy)))
    dns = "      dnsConfig: {options: [{name: ndots, value: '1'}]}\n"
    assert "ndots" in conditions(load(swapped(ETCD, PODS, dns + PODS)))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("flag", "bad", "good"),
    [
        ("auto-compaction-retention=", "1d", "24h"),
        ("discovery-srv=", "example.org", ""),
        ("listen-metrics-urls=http://0.0.0.0:", "2379", "2381"),
    ],
)
def test_etcd_options(load, flag, bad, good):
    files = swapped(ETCD, "args:\n", f"args:\n        - --{flag}VALUE\n")
    assert flag.partition("=")[0] in load(swapped(files, "VALUE", bad)).defects[0].text
    assert not obstacle(load(swapped(files, "VALUE", good)))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "bad", "good"),
    [("loglevel", "info", "notice"), ("dbfilename", "/a/b", "b"), ("daemonize", "true", "yes")],
)
def test_redis_directives(load, name, bad, good):
    assert "does not start" in obstacle(load(added(SENTINEL, f"{name} {bad}", "redis.conf")))
    assert not obstacle(load(added(SENTINEL, f"{name} {good}", "redis.conf")))


@pytest.mark.parametrize(
    ("name", "bad", "good"),
    [("shared_buffers", "1gb", "1GB"), ("superuser_reserved_connections", 100, 5)],
)
def test_postgresql_parameters(load, name, bad, good):
    files = pair() | {"h1/postgresql.base.conf": f"shared_buffers = 128MB\n{name} = "}
    assert "does not start" in obstacle(load(added(files, bad, ".conf")))
    assert not obstacle(load(added(files, good, ".conf")))


def test_a_container_needs_its_server_in_the_foreground(load):
    files = added(case("container-names"), "daemonize yes", "sentinel.conf")
    assert "exits at once" in obstacle(load(files))
    assert not obstacle(load(swapped(files, "sentinel.conf", "sentinel.conf --daemonize no")))


def test_what_only_the_host_can_show_is_a_condition(load):
    assert "modules" in conditions(load(added(SENTINEL, "loadmodule /x.so", "redis.conf")))


def test_required_huge_pages_are_a_condition(load):
    text = "shared_buffers = 128MB\nhuge_pages = on"
    assert "huge pages" in conditions(load(pair() | {"h1/postgresql.base.conf": text}))


def test_a_start_script_must_outlive_a_daemon(load):
    files = added(BUILT, "daemonize yes", "s.in")
    assert "exits at once" in obstacle(load(files))
    assert "keeps running" in conditions(load(swapped(files, "exec ", "")))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "key", "valid", "invalid"),
    [
        ("redis.conf", "lazyfree-lazy-expire", "yes", "true"),
        ("redis.conf", "lua-time-limit", "5000", "5s"),
        ("redis.conf", "auto-aof-rewrite-min-size", "64MB", "64MiB"),
        ("etcd.yml", "pre-vote", True, "enabled"),
        ("etcd.yml", "auth-token-ttl", 300, "5m"),
        ("etcd.yml", "grpc-keepalive-interval", 7200 * 10**9, "1d"),
    ],
)
def test_a_harmless_setting_needs_the_right_kind_of_value(load, name, key, valid, invalid):
    files = database_files.ETCD if name == "etcd.yml" else database_files.SENTINEL
    assert not obstacle(load(database_files.changed(files, f"*/{name}", {key: valid})))
    assert obstacle(load(database_files.changed(files, f"*/{name}", {key: invalid})))
