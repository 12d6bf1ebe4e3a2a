"""Kubernetes manifests and dumps: what is read from them, and what is refused."""

import base64
import json
import sys

import pytest
import yaml
from click.testing import CliRunner

from benchmarks.databases import member_list, written
from benchmarks.kubernetes import dump, etcd_container, node, pod
from quorate.cli import main
from quorate.errors import InputError
from quorate.families.deployment.kubernetes.nodes import REQUIRED
from quorate.families.deployment.kubernetes.objects import HOSTNAME, ZONE
from quorate.inputs.arguments import read_as_one
from quorate.inputs.loading import load

pytestmark = pytest.mark.usefixtures("asked_once")

OWN = {"matchLabels": {"app": "kv"}}
MEMBERS = "".join(
    f"{n + 1:016x}, started, kv-{n}, http://kv-{n}.kv.apps.svc:2380, "
    f"http://kv-{n}.kv.apps.svc:2379, false\n"
    for n in range(3)
)


def resource(kind, name="kv", **fields):
    version = "apps/v1" if kind in {"StatefulSet", "Deployment"} else "v1"
    return {
        "apiVersion": version,
        "kind": kind,
        "metadata": {"name": name, "namespace": "apps"},
        **fields,
    }


def workload(name="kv", replicas=3, kind="StatefulSet", **spec):
    labels = {"app": name}
    template = {
        "metadata": {"labels": labels},
        "spec": {"containers": [etcd_container(name, replicas)], **spec},
    }
    own = {"replicas": replicas, "selector": {"matchLabels": labels}, "template": template}
    if kind == "StatefulSet":
        claims = [] if "volumes" in spec else [{"metadata": {"name": "data"}}]
        own |= {"serviceName": name, "volumeClaimTemplates": claims}
    return [
        resource(kind, name, spec=own),
        resource("Service", name, spec={"clusterIP": "None", "selector": labels}),
    ]


def apart(key=HOSTNAME, **term):
    return {
        "affinity": {
            "podAntiAffinity": {REQUIRED: [{"topologyKey": key, "labelSelector": OWN, **term}]}
        }
    }


def spread(key=ZONE, **rule):
    usual = {
        "topologyKey": key,
        "labelSelector": OWN,
        "maxSkew": 1,
        "whenUnsatisfiable": "DoNotSchedule",
    }
    return {"topologySpreadConstraints": [usual | rule]}


def expression(operator, *values):
    return {"matchExpressions": [{"key": "app", "operator": operator, "values": [*values]}]}


def nodes(zones):
    return [node(f"w{n}", zone.strip()) for n, zone in enumerate(zones)]


def running(namespace="apps", machines="012"):
    return [pod(f"kv-{n}", namespace, f"w{m}", etcd_container()) for n, m in enumerate(machines)]


@pytest.fixture
def read(tmp_path):
    def loaded(*objects, files=None):
        manifest = {"all.yaml": yaml.safe_dump_all(objects)} if objects else {}
        return read_as_one([written(tmp_path, manifest | (files or {}))])

    return loaded


def limits(loaded):
    return [(limit.most, limit.per) for limit in loaded.config.scheduling.limits]


def notes(loaded):
    return {note.id for note in loaded.notes} - {"initial-cluster"}


def places(loaded):
    return [(host.machine, host.site) for host in loaded.config.nodes]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        ({}, []),
        (apart(), [(1, "machine")]),
        (apart(ZONE), [(1, "zone")]),
        (apart(labelSelector={}), [(1, "machine")]),
        (apart(labelSelector=expression("In", "kv", "web")), [(1, "machine")]),
        (apart(labelSelector=expression("Exists")), [(1, "machine")]),
        (apart(namespaces=["apps"]), [(1, "machine")]),
        (apart(namespaceSelector={}), [(1, "machine")]),
        (apart(matchLabelKeys=["apps.kubernetes.io/pod-index"]), []),
        (spread(), [(1, "zone")]),
        (spread(HOSTNAME, maxSkew=2), [(2, "machine")]),
        (spread(whenUnsatisfiable="ScheduleAnyway"), []),
    ],
)
def test_only_binding_rules_become_limits(read, spec, expected):
    loaded = read(*workload(**spec))
    assert (limits(loaded), notes(loaded)) == (expected, set())


@pytest.mark.slow
@pytest.mark.parametrize(
    "spec",
    [
        apart(labelSelector=None),
        apart(labelSelector={"matchLabels": {"app": "etcd"}}),
        apart(labelSelector=expression("NotIn", "kv")),
        apart(namespaces=["other"]),
        apart(namespaceSelector={"matchLabels": {"team": "a"}}),
        apart(mismatchLabelKeys=["app"]),
        spread(labelSelector={}),
        spread(labelSelector=expression("In", "kv", "web")),
    ],
)
def test_a_rule_that_counts_the_wrong_pods_separates_nothing(read, spec):
    loaded = read(*workload(**spec), *workload("web", containers=[{"image": "shop"}]))
    assert (limits(loaded), notes(loaded)) == ([], {"ineffective-rule"})


@pytest.mark.parametrize(("spec", "needed"), [(apart(), "3 nodes"), (spread(), "3 zones")])
def test_the_needed_domains_are_a_condition_unless_nodes_are_given(read, spec, needed):
    [condition] = read(*workload(**spec)).config.conditions
    assert f"at least {needed}" in condition.what
    assert not read(*workload(**spec), *nodes("abc")).config.conditions


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "zones", "expected", "doubts"),
    [
        (apart(), "abc", [(1, "machine"), (1, "zone")], set()),
        (apart(), "aab", [(1, "machine"), (2, "zone")], set()),
        (apart(), "aa", [(1, "machine"), (2, "zone")], {"unschedulable-pods"}),
        (apart(ZONE), "abc ", [], {"ineffective-rule"}),
        (apart("rack"), "", [(1, "machine")], {"unknown-topology"}),
        (spread(), "aabb", [(2, "zone")], set()),
        (spread(minDomains=3), "aabb", [(1, "zone")], {"unschedulable-pods"}),
        (spread() | {"nodeSelector": {ZONE: "a"}}, "", [(3, "zone")], set()),
        ({"nodeSelector": {"disk": "ssd"}}, "abc", [], {"unschedulable-pods"}),
        (apart() | {"nodeSelector": {HOSTNAME: "w0"}}, "", [], {"unschedulable-pods"}),
    ],
)
def test_rules_are_checked_against_the_nodes(read, spec, zones, expected, doubts):
    loaded = read(*workload(**spec), *nodes(zones))
    assert (limits(loaded), notes(loaded)) == (expected, doubts)


def test_a_tainted_node_counts_only_with_a_toleration(read):
    given = nodes("abc")
    given[0]["spec"] = {"taints": [{"key": "db", "effect": "NoSchedule"}]}
    assert notes(read(*workload(**apart()), *given)) == {"unschedulable-pods"}
    assert not notes(read(*workload(**apart(), tolerations=[{"operator": "Exists"}]), *given))


def test_contradictory_affinity_prevents_a_proof(read):
    rule = apart()["affinity"]["podAntiAffinity"]
    assert notes(read(*workload(affinity={"podAffinity": rule, "podAntiAffinity": rule}))) == {
        "unschedulable-pods"
    }


def test_node_name_overrides_anti_affinity(read):
    assert places(read(*workload(nodeName="w1", **apart()), *nodes("ab"))) == [("w1", "b")] * 3


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "key"),
    [
        ({"schedulerName": "stork"}, "schedulerName"),
        ({"podAntiAffinity": {"a": 1}}, "podAntiAffinity"),
        (apart(weight=100), "weight"),
        ({"containers": [etcd_container() | {"novel": 1}]}, "novel"),
        (
            {"containers": [etcd_container() | {"envFrom": [{"configMapRef": {"name": "gone"}}]}]},
            "gone",
        ),
    ],
)
def test_an_unknown_setting_is_reported(read, spec, key):
    [setting] = read(*workload(**spec)).config.unmodelled
    assert key in setting.reason


@pytest.mark.slow
@pytest.mark.parametrize(
    ("volume", "volatile", "doubts"),
    [
        ({"emptyDir": {}}, ("etcd",), set()),
        ({}, ("etcd",), set()),
        ({"ephemeral": {}}, ("etcd",), set()),
        ({"hostPath": {"path": "/srv"}}, (), {"not-modelled"}),
        ({"persistentVolumeClaim": {"claimName": "shared"}}, (), {"not-modelled"}),
    ],
)
def test_storage(read, volume, volatile, doubts):
    loaded = read(*workload(volumes=[{"name": "data", **volume}]))
    assert (loaded.config.nodes[0].volatile, notes(loaded)) == (volatile, doubts)


def test_a_claim_is_persistent_wherever_it_is_mounted(read):
    text = yaml.safe_dump_all(workload()).replace("/data", "/var/run/etcd")
    assert not notes(read(files={"all.yaml": text}))


def test_a_bound_volume_pins_its_pod(read):
    terms = [{"matchExpressions": [{"key": HOSTNAME, "operator": "In", "values": ["w1"]}]}]
    volume = resource(
        "PersistentVolume", "pv", spec={"nodeAffinity": {"required": {"nodeSelectorTerms": terms}}}
    )
    claim = resource("PersistentVolumeClaim", "data-kv-0", spec={"volumeName": "pv"})
    loaded = read(*workload(), volume, claim, *nodes("ab"))
    assert places(loaded) == [("w1", "b"), (None, None), (None, None)]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("spec", "expected"),
    [
        ({"minAvailable": "51%"}, [2]),
        ({"maxUnavailable": "34%"}, [1]),
        ({"maxUnavailable": 0}, [3]),
        ({"minAvailable": 4, "selector": {}}, [1]),
        ({"minAvailable": 2, "selector": expression("In", "web")}, []),
    ],
)
def test_budgets(read, spec, expected):
    budget = resource("PodDisruptionBudget", spec={"selector": OWN, **spec})
    loaded = read(*workload(), *workload("web", containers=[{"image": "shop"}]), budget)
    assert [own.min_available for own in loaded.config.scheduling.budgets] == expected


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("serviceName: kv", "serviceName: other"),
        ("None", "10.0.0.1"),
        (".kv:", ".kv.prod.svc:"),
        (".kv:", ":"),
    ],
)
def test_names_that_do_not_resolve_prevent_a_proof(read, old, new):
    assert "unresolved-pod" in notes(
        read(files={"all.yaml": yaml.safe_dump_all(workload()).replace(old, new)})
    )


@pytest.mark.parametrize(
    ("rules", "is_open"),
    [
        ([], False),
        ([{"ports": [{"port": 2379}]}], False),
        ([{"from": [{"podSelector": OWN}]}], True),
    ],
)
def test_network_policies(read, rules, is_open):
    policy = resource("NetworkPolicy", spec={"podSelector": {}, "ingress": rules})
    assert notes(read(*workload(), policy)) == (set() if is_open else {"network-policy"})


def redis(password="secret"):
    """A master, two replicas and three Sentinels, whose file an init container copies."""
    reference = {"secretKeyRef": {"name": "auth", "key": "password"}}
    env = [{"name": "PASSWORD", "value": password}, {"name": "TOKEN", "valueFrom": reference}]
    command = ["redis-server", "--requirepass", "$(PASSWORD)", "--masterauth", "$(PASSWORD)"]
    server = {"image": "redis:8", "command": command, "env": env}
    mounts = [{"name": "given", "mountPath": "/given"}, {"name": "own", "mountPath": "/conf"}]
    sentinel = {"image": "redis:8", "volumeMounts": mounts}
    settings = (
        "sentinel resolve-hostnames yes\nsentinel monitor shop master 6379 2\n"
        f"sentinel auth-pass shop {password}\n"
    )
    return [
        *workload("master", 1, "Deployment", containers=[server]),
        *workload("replica", 2, containers=[server | {"args": ["--replicaof", "master", "6379"]}]),
        *workload(
            "watch",
            containers=[sentinel | {"command": ["redis-sentinel", "/conf/s.conf"]}],
            initContainers=[sentinel | {"command": ["cp", "/given/s.conf", "/conf/s.conf"]}],
            volumes=[{"name": "given", "configMap": {"name": "kv"}}, {"name": "own"}],
        ),
        resource("ConfigMap", data={"s.conf": settings}),
    ]


def test_workloads_that_refer_to_each_other_are_one_cluster(read):
    loaded = read(*redis())
    assert "3 servers and 3 sentinels" in loaded.family.describe(loaded.config)
    assert not loaded.config.unmodelled


def test_patroni_reaches_etcd_through_a_service(read):
    env = {"PATRONI_SCOPE": "shop", "PATRONI_ETCD3_HOSTS": "kv:2379", "PATRONI_NAME": "$(POD)"}
    rows = [*etcd_container()["env"], *({"name": k, "value": v} for k, v in env.items())]
    loaded = read(*workload(), *workload("db", 2, containers=[{"image": "patroni", "env": rows}]))
    assert len(loaded.config.etcd) == 3
    assert not loaded.config.unmodelled


@pytest.mark.slow
@pytest.mark.parametrize("form", [yaml.safe_dump, json.dumps, lambda d: json.dumps(d, indent="\t")])
def test_a_dump_places_its_pods(read, form):
    loaded = read(files={"dump": form(dump(2))})
    assert places(loaded) == [(f"w{n}", f"zone-{n}") for n in range(3)]
    assert notes(loaded) == {"other-workloads"}


TABLES = """\
$ kubectl get pods,nodes -A -o wide -L topology.kubernetes.io/zone
NAMESPACE   NAME       READY   STATUS    RESTARTS      AGE   IP          NODE   ZONE
apps        pod/kv-0   1/1     Running   2 (3d ago)    9d    192.0.2.1   w0
apps        pod/kv-1   1/1     Running   0             9d    192.0.2.2   w0
apps        pod/kv-2   1/1     Running   0             9d    192.0.2.3   w1
test        pod/kv-1   0/1     Error     0             9d    192.0.2.4   w2

NAMESPACE   NAME      STATUS     ROLES    AGE   OS-IMAGE       ZONE
            node/w0   Ready      <none>   90d   Ubuntu 24.04   a
            node/w1   Ready      <none>   90d   Ubuntu 24.04   b
"""


def test_tables_place_the_members_of_saved_output_or_of_a_manifest(read):
    for objects in ([], workload(**apart())):
        loaded = read(*objects, files={"pods.txt": TABLES, "members.txt": MEMBERS})
        assert places(loaded) == [("w0", "a"), ("w0", "a"), ("w1", "b")]
        assert "pods-not-ready" not in notes(loaded)


@pytest.mark.parametrize(
    ("old", "new"), [("1/1", "0/1"), ("Running", "Pending"), ("Ready   ", "NotReady")]
)
def test_a_member_that_is_down_prevents_a_proof(read, old, new):
    loaded = read(files={"pods.txt": TABLES.replace(old, new, 1), "members.txt": MEMBERS})
    assert "not ready: kv-0" in loaded.why_survival_is_unknown


def test_the_settings_file_selects_one_of_several_clusters(read):
    objects = [*running(), *running("test", "000")]
    with pytest.raises(InputError, match="choose apps/kv or test/kv"):
        read(*objects)
    loaded = read(*objects, files={"a.with.toml": 'name = "test/kv"'})
    assert places(loaded) == [("w0", None)] * 3


def test_the_settings_file_selects_a_cluster_of_another_family(read):
    objects = [*redis(), *workload()]
    assert read(*objects).family.name == "sentinel"
    assert read(*objects, files={"a.with.toml": 'name = "apps/kv"'}).family.name == "etcd"


def test_a_service_must_pass_on_the_port(read):
    objects = redis()
    objects[1]["spec"] |= {"clusterIP": "", "ports": [{"port": 6379}]}
    assert "unresolved-pod" not in notes(read(*objects))
    objects[1]["spec"]["ports"] = [{"port": 6380}]
    assert "unresolved-pod" in notes(read(*objects))


def test_an_unknown_database_or_a_job_that_configures_prevents_a_proof(read):
    database = {"image": "our-postgres", "env": [{"name": "ETCD", "value": "kv"}]}
    assert notes(read(*workload(), *workload("db", containers=[database]))) == {"skipped-service"}
    job = {"image": "tools", "command": ["etcdctl", "member", "remove", "1"]}
    assert notes(read(*workload(), *workload("job", kind="Job", containers=[job]))) == {
        "skipped-service"
    }


def test_a_variable_can_come_from_an_annotation(read):
    objects = workload()
    template = objects[0]["spec"]["template"]
    [container] = template["spec"]["containers"]
    source = {"fieldRef": {"fieldPath": "metadata.annotations['directory']"}}
    template["metadata"]["annotations"] = {"directory": "/elsewhere"}
    container["env"].append({"name": "DIR", "valueFrom": source})
    container["args"][1] = "--data-dir=$(DIR)"
    assert read(*objects).config.nodes[0].volatile == ("etcd",)


def test_a_values_file_is_not_mistaken_for_the_settings_that_it_embeds(tmp_path):
    written(tmp_path, {"values.yaml": "configuration: |\n  appendonly yes\n"})
    with pytest.raises(InputError, match="helm template CHART -f"):
        load(tmp_path / "values.yaml")


@pytest.mark.parametrize("is_one_file", [False, True])
def test_the_pods_of_a_control_plane_do_not_hide_its_zones(read, is_one_file):
    pods, table = "NAME READY STATUS RESTARTS AGE IP NODE\n", "NAME STATUS ROLES AGE ZONE\n"
    for n in (1, 2, 3):
        pods += "".join(f"{k}-h{n} 1/1 Running 0 1d 192.0.2.{n} h{n}\n" for k in ("etcd", "api"))
        table += f"h{n} Ready control-plane 1d z{n}\n"
    files = {"a.txt": pods + table} if is_one_file else {"a.txt": pods, "b.txt": table}
    loaded = read(files=files | {"members.txt": member_list(3)})
    zones = {host.machine or host.name: host.site for host in loaded.config.nodes}
    assert zones == {"h1": "z1", "h2": "z2", "h3": "z3"}


def test_node_objects_give_zones_to_a_control_plane(read):
    objects = [node(f"h{n}", zone) for n, zone in enumerate("aab", 1)]
    loaded = read(*objects, files={"members.txt": member_list(3)})
    assert ([host.site for host in loaded.config.nodes], notes(loaded)) == ([*"aab"], set())


def listing(claim="data-kv-{} Bound"):
    rows = [
        "NAME READY STATUS RESTARTS AGE IP NODE",
        *(f"pod/{p}-{n} 1/1 Running 0 1d <none> w{n}" for p in ("kv", "my-kv") for n in range(3)),
        "\nNAME STATUS VOLUME CAPACITY",
        *(f"persistentvolumeclaim/{claim.format(n)} pv{n} 5Gi" for n in range(3)),
        "\nNAME MIN AVAILABLE MAX UNAVAILABLE ALLOWED DISRUPTIONS AGE",
        "poddisruptionbudget.policy/kv 1 N/A 2 1d\n",
    ]
    return {"pods.txt": "\n".join(rows), "members.txt": MEMBERS}


def storage_words(loaded):
    return {row.storage.text.partition(":")[0] for row in loaded.config.placement}


def checked(folder, *objects):
    path = written(folder, {"all.yaml": yaml.safe_dump_all(objects)})
    return " ".join(CliRunner().invoke(main, ["check", str(path)]).output.split())


@pytest.mark.parametrize(
    ("claim", "expected"),
    [
        ("data-kv-{} Bound", "persistent"),
        ("data-kv-{} Lost", "unknown"),
        ("data-my-kv-{} Bound", "unknown"),
    ],
)
def test_tables_of_claims_and_budgets_are_not_skipped(read, claim, expected):
    loaded = read(files=listing(claim))
    assert storage_words(loaded) == {expected}
    assert "unchecked-budget" in notes(loaded)


def test_a_host_path_behind_a_claim_does_not_follow_its_pod(read):
    claim = resource("PersistentVolumeClaim", "data-kv-0", spec={"volumeName": "pv"})
    volume = resource("PersistentVolume", "pv", spec={"hostPath": {"path": "/mnt/kv"}})
    assert storage_words(read(*workload(), claim, volume)) == {"unknown", "persistent"}
    assert storage_words(read(*workload(nodeName="w0"), claim, volume)) == {"persistent"}


@pytest.mark.parametrize("spec", [{}, apart()])
def test_a_placement_that_no_rule_keeps_is_a_condition(read, spec):
    loaded = read(*workload(**spec), files=listing())
    assert any("stay on their" in own.what for own in loaded.config.conditions) == (not spec)


@pytest.mark.slow
def test_drains_are_not_proved_for_members_that_return_empty(tmp_path):
    budget = resource("PodDisruptionBudget", spec={"selector": OWN, "maxUnavailable": 1})
    objects = workload(volumes=[{"name": "data", "emptyDir": {}}], **apart())
    report = checked(tmp_path, *objects, budget)
    assert "survives-drain" in report.partition(" Same cause: ")[2].partition(".")[0], report


@pytest.mark.slow
def test_a_good_manifest_passes_with_its_condition_and_no_warning(tmp_path):
    budget = resource("PodDisruptionBudget", spec={"selector": OWN, "maxUnavailable": 1})
    output = checked(tmp_path, *workload(**apart()), budget)
    assert "only if the pods can be scheduled across at least 3 nodes" in output
    assert "warning " not in output


@pytest.mark.parametrize(
    ("port", "is_on_host", "expected"),
    [(2379, False, [(1, "machine")]), (0, True, [(1, "machine")]), (0, False, [])],
)
def test_a_host_port_keeps_pods_apart(read, port, is_on_host, expected):
    container = etcd_container() | {"ports": [{"containerPort": 2379, "hostPort": port}]}
    assert limits(read(*workload(containers=[container], hostNetwork=is_on_host))) == expected


def test_required_affinity_gets_a_warning(read):
    together = {"podAffinity": apart()["affinity"]["podAntiAffinity"]}
    assert notes(read(*workload(affinity=together))) == {"pod-affinity"}


MANIFEST = yaml.safe_dump_all(workload())
CHART = {"Chart.yaml": "apiVersion: v2\nname: kv\n"}


@pytest.mark.parametrize(
    ("files", "message"),
    [
        (CHART, "helm template"),
        (CHART | {"templates/a.yaml": MANIFEST.replace("3", "{{ .Values.n }}")}, "helm template"),
        ({"values.yaml": "replicaCount: 3\n"}, "helm template CHART -f"),
        ({"a.yaml": MANIFEST, "kustomization.yaml": "resources: [a.yaml]\n"}, "kubectl kustomize"),
        ({"pods.txt": TABLES}, "--via kubectl"),
        ({"pods.txt": TABLES.replace("9d    192.0.2.2   w0", ""), "m.txt": MEMBERS}, "truncated"),
        ({"a.yaml": MANIFEST, "b.yaml": yaml.safe_dump_all(workload(replicas=1))}, "differently"),
        ({"a.yaml": MANIFEST.replace("replicas: 3", "replicas: 1000000000")}, "over 64 pods"),
        ({"a.yaml": MANIFEST + "a: " + "[" * 200 + "]" * 200}, "nested"),
        ({"a.yaml": MANIFEST + "a: &a [*a]"}, "alias"),
        ({"a.yaml": yaml.safe_dump(dump(0)).removesuffix("kind: List\n")}, "truncated"),
    ],
)
def test_unusable_input_gets_a_remedy(read, files, message):
    with pytest.raises(InputError, match=message):
        read(files=files)


@pytest.mark.slow
def test_a_dump_past_the_limit_is_refused(read):
    with pytest.raises(InputError, match=r"16 MiB.*-n NAMESPACE"):
        read(files={"a.yaml": MANIFEST + "#" * 2**24})


@pytest.mark.slow
def test_the_work_for_a_dump_is_linear(tmp_path):
    def calls(others):
        path, count = tmp_path / f"{others}.json", 0
        path.write_text(json.dumps(dump(others)))

        def profile(*_):
            nonlocal count
            count += 1

        sys.setprofile(profile)
        try:
            load(path)
        finally:
            sys.setprofile(None)
        return count

    load(written(tmp_path, {"first.yaml": MANIFEST}))
    assert calls(400) < 4 * calls(100)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        (["check", "-"], "on one node"),
        (["advise", "-"], "podAntiAffinity"),
        (["what-if", "-", "crash kv-0"], "kv-1"),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_commands_read_standard_input(arguments, expected):
    result = CliRunner().invoke(main, arguments, input=MANIFEST)
    assert result.exit_code in {0, 1}, result.output
    assert expected in result.output


PASSWORD = "hunter2xyzzy"
ENCODED = base64.b64encode(PASSWORD.encode()).decode()
SECRET = resource("Secret", "auth", data={"password": ENCODED}, stringData={"other": PASSWORD})


@pytest.mark.slow
def test_no_output_has_a_secret(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    container = etcd_container()
    container["env"] += [{"name": "ROOT_PASSWORD", "value": PASSWORD}]
    container["envFrom"] = [{"secretRef": {"name": "auth"}}]
    container["args"] += ["--initial-cluster-token=$(password)$(other)$(ROOT_PASSWORD)"]
    text = yaml.safe_dump_all([SECRET, *workload(containers=[container], **apart())])
    commands = ("check - -v -o out", "check - --json", "review - -o pages")
    results = [CliRunner().invoke(main, f"{own} --jobs 1", input=text) for own in commands]
    assert [result.exit_code for result in results] == [0, 0, 0], [r.output for r in results]
    files = [path for path in tmp_path.rglob("*") if path.is_file()]
    assert {".html", ".json"} <= {path.suffix for path in files}
    for output in (*(r.output.encode() for r in results), *(path.read_bytes() for path in files)):
        assert PASSWORD.encode() not in output
        assert ENCODED.encode() not in output


@pytest.mark.slow
@pytest.mark.parametrize(
    "form", ["{}", "*{}", "'{}", "{{{{ {} }}}}", "[{}]", "!{} a", "a: {}", "\x01{}"]
)
def test_no_configuration_or_message_has_a_secret(read, form):
    text = yaml.safe_dump_all([SECRET, *redis(PASSWORD)])
    try:
        loaded = read(files={"a.yaml": text.replace(f": {PASSWORD}", f": {form.format(PASSWORD)}")})
        said = repr((loaded.config, loaded.notes))
    except InputError as error:
        said = str(error)
    assert PASSWORD not in said
    assert ENCODED not in said
