import os
import shutil
import subprocess
from pathlib import Path

import pytest
import yaml

from benchmarks.pods import etcd_manifest, patroni_manifest
from quorate.errors import InputError
from quorate.families.deployment.kubernetes.profiles.unsupported import UNSUPPORTED
from tests.families.databases.inputs import conditions, unknown

CRUNCHY = "postgres-operator.crunchydata.com"
START = "/opt/bitnami/scripts/start-scripts"


def resource(group, kind, name="db", **content):
    version = f"{group}/v1".lstrip("/")
    return {"apiVersion": version, "kind": kind, "metadata": {"name": name}, **content}


def files(*objects):
    return {"all.yaml": yaml.safe_dump_all(objects)}


def zalando(**spec):
    return resource("acid.zalan.do", "postgresql", spec={"numberOfInstances": 2, **spec})


def crunchy(**spec):
    return resource(CRUNCHY, "PostgresCluster", spec={"instances": [{"replicas": 2}], **spec})


def limits(loaded):
    return [limit.most for limit in loaded.config.scheduling.limits]


@pytest.mark.parametrize("key", ["name", "definition", "role_binding_definition"])
def test_a_custom_service_account_definition_is_unknown(load, key):
    options = {"kubernetes": {f"pod_service_account_{key}": "x"}}
    operator = resource("acid.zalan.do", "OperatorConfiguration", configuration=options)
    assert bool(unknown(load(files(zalando(), operator)))) == (key != "name")


@pytest.mark.parametrize("claim", ["dataVolumeClaimSpec", "walVolumeClaimSpec"])
@pytest.mark.parametrize("replicas", [1, 2])
def test_replicas_cannot_bind_the_same_volume(load, claim, replicas):
    cluster = crunchy(instances=[{"replicas": replicas, claim: {"volumeName": "pv"}}])
    assert ("broken-deployment" in note_ids(load(files(cluster)))) == (replicas > 1)


def policy(*ports, **labels):
    rule = {"ports": [{"port": port} for port in ports]}
    spec = {"podSelector": {"matchLabels": labels}, "ingress": [rule]}
    return resource("networking.k8s.io", "NetworkPolicy", spec=spec)


def note_ids(loaded):
    return {note.id for note in loaded.notes}


@pytest.mark.parametrize("port", [5432, 5433])
def test_a_custom_port_under_a_policy_is_unknown(load, port):
    loaded = load(files(crunchy(port=port), policy(5432, 8008)))
    assert ("this port" in unknown(loaded)) == (port != 5432)


@pytest.mark.parametrize("opened", [2380, 2390])
def test_a_policy_must_open_the_port_in_the_settings(load, opened):
    manifest = {"db.yaml": etcd_manifest().replace("2380", "2390")}
    loaded = load(manifest | files(policy(2379, 2380, opened)))
    assert ("network-policy" in note_ids(loaded)) == (opened != 2390)


@pytest.mark.parametrize("inherited", ["tier", "other"])
def test_a_policy_selects_pods_by_their_inherited_labels(load, inherited):
    cluster = zalando() | {"metadata": {"name": "db", "labels": {"tier": "data"}}}
    options = {"kubernetes": {"inherited_labels": [inherited]}}
    operator = resource("acid.zalan.do", "OperatorConfiguration", configuration=options)
    loaded = load(files(cluster, operator, policy(80, tier="data")))
    assert ("network-policy" in note_ids(loaded)) == (inherited == "tier")


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["ReadWriteOnce", "ReadWriteMany"])
def test_an_additional_claim_must_be_shareable(load, mode):
    claim, used = (
        resource("", "PersistentVolumeClaim", spec={"accessModes": [mode]}),
        {"claimName": "db"},
    )
    for cluster in (
        zalando(additionalVolumes=[{"volumeSource": {"persistentVolumeClaim": used}}]),
        crunchy(instances=[{"replicas": 2, "volumes": {"additional": [used]}}]),
    ):
        assert ("blocked-start" in note_ids(load(files(cluster, claim)))) == mode.endswith("Once")


@pytest.mark.slow
@pytest.mark.parametrize("path", ["/primary", "/liveness"])
def test_a_liveness_probe_must_accept_every_role(load, path):
    service, pods = yaml.safe_load_all(patroni_manifest())
    patroni = pods["spec"]["template"]["spec"]["containers"][-1]
    patroni["livenessProbe"] = {"httpGet": {"port": 8008, "path": path}}
    assert ("broken-deployment" in note_ids(load(files(service, pods)))) == (path == "/primary")


def test_zalandos_defaults_are_a_stated_assumption(load):
    loaded = load(files(zalando()))
    [budget] = loaded.config.scheduling.budgets
    assert (limits(loaded), budget.min_available, unknown(loaded)) == ([], 1, "")
    assert "default configuration" in conditions(loaded)


@pytest.mark.parametrize(("preferred", "expected"), [(False, [1]), (True, [])])
def test_zalandos_configuration_applies(load, preferred, expected):
    rules = {
        "enable_pod_antiaffinity": True,
        "pod_antiaffinity_preferred_during_scheduling": preferred,
    }
    options = {"min_instances": 3, "kubernetes": rules}
    operator = resource("acid.zalan.do", "OperatorConfiguration", configuration=options)
    loaded = load(files(zalando(), operator))
    assert (limits(loaded), len(loaded.config.nodes)) == (expected, 3)
    assert "default configuration" not in conditions(loaded)


@pytest.mark.slow
@pytest.mark.parametrize("make", [zalando, crunchy])
@pytest.mark.parametrize("field", ["novelty", "standby"])
def test_an_unmodelled_field_is_unknown(load, make, field):
    assert field in unknown(load(files(make(**{field: {"host": "x"}}))))


@pytest.mark.parametrize("running", [0, 2])
def test_crunchys_lease_overrides_ttl(load, running):
    labels = {f"{CRUNCHY}/cluster": "db", f"{CRUNCHY}/patroni": "db-ha"}
    env = [{"name": "PATRONI_NAME", "valueFrom": {"fieldRef": {"fieldPath": "metadata.name"}}}]
    for key, port in (("RESTAPI", 8008), ("POSTGRESQL", 5432)):
        address = f"$(PATRONI_NAME).pods:{port}"
        env.append({"name": f"PATRONI_{key}_CONNECT_ADDRESS", "value": address})
    database = {"name": "database", "command": ["patroni", "/etc/patroni"], "env": env}
    pods = [
        resource(
            "",
            "Pod",
            metadata={"name": f"db-a{n}-0", "labels": {**labels, f"{CRUNCHY}/instance": f"a{n}"}},
            spec={"nodeName": "w1", "containers": [database]},
            status={"phase": "Running", "podIP": f"10.0.0.{n + 1}"},
        )
        for n in range(running)
    ]
    patroni = {"leaderLeaseDurationSeconds": 45, "dynamicConfiguration": {"ttl": 99}}
    loaded = load(files(crunchy(patroni=patroni), *pods))
    assert (loaded.config.dynamic.ttl, len(loaded.config.nodes), unknown(loaded)) == (45, 2, "")


@pytest.mark.slow
@pytest.mark.parametrize("key", UNSUPPORTED)
def test_other_operators_are_refused_by_name(load, key):
    with pytest.raises(InputError, match=f"{UNSUPPORTED[key].name}.*kubectl"):
        load(files(resource(*key, spec={})))


def chart(commands, folders, data, **pod):
    mounts = [{"name": "c", "mountPath": folder} for folder in folders]
    for name, command in commands.items():
        own = {"name": name, "image": "redis:8", "command": command.split(), "volumeMounts": mounts}
        pod.setdefault("initContainers" if "init" in name else "containers", []).append(own)
    pod["volumes"] = [{"name": "c", "configMap": {"name": "db"}}]
    spec = {"replicas": 3, "serviceName": "db", "template": {"spec": pod}}
    return files(resource("apps", "StatefulSet", spec=spec), resource("", "ConfigMap", data=data))


def redis_ha(line, init="config-init"):
    commands = {
        init: "sh /readonly-config/init.sh",
        "redis": "redis-server /data/conf/redis.conf",
        "sentinel": "redis-sentinel /data/conf/sentinel.conf",
    }
    script = f"MASTER_GROUP=m\nQUORUM=3\nREDIS_PORT=6379\nSERVICE=db\n{line}"
    data = {"init.sh": script, "redis.conf": "port 6379", "sentinel.conf": "port 26379"}
    return chart(commands, ["/readonly-config"], data)


def bitnami(line):
    data = {
        "start-node.sh": f"ARGS=(--replicaof $REDIS_MASTER_HOST 6379)\n{line}\nexec redis-server",
        "start-sentinel.sh": 'sentinel_conf_set "sentinel monitor" "m "$H" "$P" 3"\n'
        "exec redis-server --sentinel",
        "sentinel.conf": "sentinel monitor m old 6379 1\nsentinel resolve-hostnames yes",
    }
    commands = {name: f"bash -c {START}/start-{name}.sh" for name in ("node", "sentinel")}
    return chart(commands, [START, "/opt/bitnami/redis-sentinel/mounted-etc"], data)


@pytest.mark.slow
@pytest.mark.parametrize("make", [redis_ha, bitnami])
@pytest.mark.parametrize("line", ["", "rm -r /data", "sed -i s/3/1/ x.conf", "echo x > y"])
def test_a_charts_script_is_trusted_only_without_added_commands(load, make, line):
    loaded = load(make(line))
    assert [own.quorum for own in loaded.config.sentinels] == [3, 3, 3]
    assert ("start script differs" in unknown(loaded)) == bool(line)


def test_a_proof_says_that_it_trusts_the_charts_script(load):
    assert "start scripts have not been edited" in conditions(load(redis_ha("")))


def test_redis_ha_rewrites_the_sentinels_file_at_each_start(load):
    assert "forget its vote" in conditions(load(redis_ha("")))


def test_an_unknown_init_container_leaves_only_the_placement(load):
    loaded = load(redis_ha("generate-settings", init="own-init"))
    assert loaded.config.is_outline
    assert "export-script" in unknown(loaded)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "values", "expected", "doubt"),
    [
        ("redis", "replica.podAntiAffinityPreset=hard", [1], ""),
        ("redis", "replica.preExecCmds={X=1}", [], "start script differs"),
        ("redis", "replica.extraFlags={--new-flag 1}", [], "new-flag"),
        ("valkey", "auth.enabled=false", [], ""),
        ("etcd", "replicaCount=3", [], ""),
        ("redis-ha", "replicas=5", [1], ""),
        ("redis-ha", "hardAntiAffinity=false", [], ""),
    ],
)
def test_real_charts(load, name, values, expected, doubt):
    if not ((charts := os.environ.get("QUORATE_CHARTS")) and shutil.which("helm")):
        pytest.skip("needs helm and QUORATE_CHARTS")
    command = ["helm", "template", Path(charts, name), "--set", f"sentinel.enabled=true,{values}"]
    loaded = load({"all.yaml": subprocess.check_output(command, encoding="utf-8")})
    assert limits(loaded) == expected
    assert doubt in unknown(loaded) if doubt else not unknown(loaded)
