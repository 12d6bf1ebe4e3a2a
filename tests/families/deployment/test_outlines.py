"""Clusters whose settings are generated at startup, or spread over a Compose file for each host."""

import re

import pytest
import yaml

import quorate
from tests.cli import running
from tests.families.databases.inputs import FIRST_FIX, unknown

pytestmark = pytest.mark.usefixtures("asked_once")

TERM = {"topologyKey": "kubernetes.io/hostname", "labelSelector": {"matchLabels": {"app": "db"}}}
APART = {"podAntiAffinity": {"requiredDuringSchedulingIgnoredDuringExecution": [TERM]}}
IMAGES = {"etcd": "quay.io/coreos/etcd:v3.5.0", "patroni": "ghcr.io/zalando/spilo-16"}
FAMILIES = ["etcd", "redis sentinel", "patroni"]


def pods(programs, replicas=3, **rules):
    containers = [
        {
            "name": name,
            "image": IMAGES.get(name, "redis:7"),
            "command": ["/generate.sh"],
            "env": [{"name": "ETCD_DATA_DIR", "value": "/data"}] if name == "etcd" else [],
        }
        for name in programs.split()
    ]
    template = {"metadata": {"labels": {"app": "db"}}, "spec": {"containers": containers, **rules}}
    spec = {"replicas": replicas, "selector": TERM["labelSelector"], "template": template}
    head = {"apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": {"name": "db"}}
    return {"db.yaml": yaml.safe_dump({**head, "spec": spec})}


def decided(path):
    verdicts = {r.title: r.verdict for r in quorate.check(path, fixes=False).results}
    return {title: verdict for title, verdict in verdicts.items() if verdict != "unknown"}


@pytest.mark.slow
@pytest.mark.parametrize("programs", FAMILIES)
@pytest.mark.parametrize("replicas", [1, 3])
def test_placement_alone_refutes_only_the_survival_of_a_lost_node(folder, programs, replicas):
    path = folder(pods(programs, replicas))
    faults = ["crash", "isolation"] if replicas > 1 else ["crash"]
    assert decided(path) == {f"survives-{fault}(1)": "refuted" for fault in faults}
    assert "--via kubectl" in unknown(quorate.load(path))


@pytest.mark.parametrize("programs", FAMILIES)
def test_separated_pods_need_an_export(load, programs):
    with pytest.raises(quorate.InputError, match="--via kubectl"):
        load(pods(programs, affinity=APART))


def test_two_separated_members_are_too_few_only_if_they_vote(load):
    assert load(pods("etcd", 2, affinity=APART)).config.is_outline
    with pytest.raises(quorate.InputError, match="--via kubectl"):
        load(pods("patroni", 2, affinity=APART))


@pytest.mark.slow
@pytest.mark.parametrize("programs", FAMILIES)
def test_advice_separates_the_pods_but_proves_nothing(folder, programs):
    repair = quorate.advise(folder(pods(programs)), limits=FIRST_FIX).repairs[0]
    assert repair.verdicts["survives-crash(1)"] == ("REFUTED in 1 step", "UNKNOWN")


def test_sentinels_belong_to_the_servers_of_their_helm_release(load):
    def manifest(program, release):
        own = yaml.safe_load(pods(program)["db.yaml"])
        own["metadata"]["name"] = program
        own["spec"]["template"]["metadata"]["labels"]["app.kubernetes.io/instance"] = release
        return {f"{program}.yaml": yaml.safe_dump(own)}

    config = load(manifest("redis", "shop") | manifest("sentinel", "shop")).config
    assert (len(config.servers), len(config.sentinels), len(config.nodes)) == (3, 3, 6)
    with pytest.raises(quorate.InputError, match="--via kubectl"):
        load(manifest("redis", "wiki") | manifest("sentinel", "shop"))


def test_a_single_container_is_the_whole_cluster_unless_others_can_join(load):
    text = "services:\n  e:\n    image: etcd\n    command: /go\n    environment: [ETCD_NAME=e]\n"
    assert load({"compose.yml": text}).config.is_outline
    ports = "ports: ['2380:2380']"
    assert load({"compose.yml": f"{text}    {ports}\n"}).config.is_outline
    for line in (f"{ports}\n    entrypoint: /join 10.0.0.2", "network_mode: host"):
        with pytest.raises(quorate.InputError, match="--via compose"):
            load({"compose.yml": f"{text}    {line}\n"})


def generated(count, line=""):
    service = "    image: etcd\n    command: /go\n    environment: [ETCD_NAME=e]\n"
    return "services:\n" + "".join(f"  e{n}:\n{service}    {line}\n" for n in range(count))


@pytest.mark.slow
@pytest.mark.parametrize("line", ["network_mode: host", "networks: [outer]"])
def test_several_members_on_an_outside_network_are_counted(load, line):
    networks = "networks: {outer: {external: true}}\n"
    assert load({"compose.yml": generated(2, line) + networks}).config.is_outline
    for text in (generated(3, line), generated(2, line).replace("/go", "/go 10.0.0.2")):
        with pytest.raises(quorate.InputError, match="--via compose"):
            load({"compose.yml": text + networks})


def test_an_unused_compose_file_is_a_condition_of_the_count(load):
    files = {"compose.yml": generated(2), "more.yml": generated(3)}
    assert "started without more.yml" in load(files).config.failure_condition
    with pytest.raises(quorate.InputError, match="--via compose"):
        load(files | {"up.sh": "docker compose -f compose.yml -f more.yml up\n"})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("image", "key", "joining"),
    [
        ("consul", "CONSUL_HOST", "command: agent -retry-join elsewhere"),
        ("zookeeper", "ZOOKEEPER_HOSTS", "environment: ['ZOO_SERVERS=a:2888:3888 b:2888:3888']"),
    ],
)
def test_a_single_dcs_server_fails_whatever_patroni_generates(folder, load, image, key, joining):
    text = (
        f"services:\n  db:\n    image: {IMAGES['patroni']}\n    command: /go\n    scale: 2\n"
        f"    environment: [{key}=dcs]\n  dcs:\n    image: {image}\n"
    )
    assert decided(folder({"compose.yml": text}))["survives-crash(1)"] == "refuted"
    for twin in (f"{text}    {joining}\n", text.replace(key, "OTHER")):
        with pytest.raises(quorate.InputError, match="--via compose"):
            load({"compose.yml": twin})


@pytest.mark.slow
@pytest.mark.parametrize(("count", "verdict"), [(2, "refuted"), (3, None)])
def test_voters_in_host_files_are_counted_despite_an_unknown_setting(folder, count, verdict):
    members = ",".join(f"e{n}=http://10.0.0.{n + 1}:2380" for n in range(count))
    text = f"ETCD_NAME=e0\nETCD_INITIAL_CLUSTER={members}\nETCD_NOVELTY=1\n"
    assert decided(folder({"etcd.conf": text})).get("survives-crash(1)") == verdict


def per_host(line, addresses=(1, 2, 3), names=(1, 2, 3)):
    members = ",".join(f"e{n}=http://10.0.0.{a}:2380" for n, a in enumerate(addresses, 1))
    return {
        f"host{index}/compose.yml": f"""\
services:
  etcd:
    image: {IMAGES["etcd"]}
    container_name: etcd
    volumes: [./data:/data]
    {line}
    environment:
      ETCD_NAME: e{name}
      ETCD_DATA_DIR: /data
      ETCD_INITIAL_CLUSTER: {members}
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://10.0.0.{addresses[index]}:2380
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_ADVERTISE_CLIENT_URLS: http://10.0.0.{addresses[index]}:2379
"""
        for index, name in enumerate(names)
    }


@pytest.mark.parametrize("line", ["network_mode: host", "ports: ['2379-2380:2379-2380']"])
def test_a_compose_file_for_each_host_makes_one_cluster(load, line):
    loaded = load(per_host(line))
    assert [member.host for member in loaded.config.etcd] == ["host0", "host1", "host2"]
    assert not unknown(loaded)


def test_patroni_shares_the_machine_of_its_compose_file(load):
    files = per_host("network_mode: host")
    for index, name in enumerate(files):
        files[name] += (
            "  db:\n    image: patroni\n    network_mode: host\n    environment:\n"
            f"      PATRONI_NAME: p{index}\n      PATRONI_SCOPE: shop\n"
            "      PATRONI_ETCD3_HOSTS: 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379\n"
        )
    hosts = {"host0", "host1", "host2"}
    assert load(files).config.programs == {"patroni": hosts, "etcd": hosts}


def test_compose_files_with_one_address_share_a_machine(load):
    assert load(per_host("network_mode: host", addresses=(1, 1, 3))).config.machine_count == 2


def test_other_hosts_need_the_peer_port(load):
    assert "does not publish port 2380" in unknown(load(per_host("ports: ['2379:2379']")))


def test_variants_of_one_member_are_not_joined(load):
    with pytest.raises(quorate.InputError, match="3 deployments"):
        load(per_host("network_mode: host", names=(1, 1, 2)))


@pytest.mark.parametrize(
    ("name", "start"), [("notes.txt", ""), ("init.yaml", "#cloud-config\n"), ("patroni.yml", "")]
)
def test_invalid_yaml_in_a_folder_names_the_export(load, name, start):
    text = f"{start}scope: shop\nrestapi:\n  listen: a:8008\nThen start it\npostgresql: {{}}\n"
    with pytest.raises(quorate.InputError, match=rf"{name}:\d.*YAML.*export-script patroni"):
        load({name: text})


def test_a_comment_in_a_piped_manifest_is_no_prompt(load):
    script = "data:\n  run: |\n    true\n    # redis-cli reads this\n    [[ -n $A ]] && true\n"
    text = f"---\napiVersion: v1\nkind: ConfigMap\nmetadata: {{name: c}}\n{script}---\n"
    assert len(load({"piped": text + pods("etcd")["db.yaml"]}).config.etcd) == 3


def project(**services):
    return {"compose.yml": yaml.safe_dump({"services": services})}


def patroni_with_consul(script, **others):
    def member(name):
        variables = {"NAME": name, "SCOPE": "shop", "CONSUL_HOST": "consul:8500"}
        variables["RESTAPI_CONNECT_ADDRESS"] = f"{name}:8008"
        return {
            "image": "example/patroni",
            "environment": {f"PATRONI_{key}": value for key, value in variables.items()},
            "volumes": ["./patroni.yml:/patroni.yml"],
            "command": ["sh", "-c", f"{script}; exec patroni /patroni.yml"],
        }

    files = project(consul={"image": "consul"}, p1=member("p1"), p2=member("p2"), **others)
    return files | {"patroni.yml": PATRONI_FILE}


PATRONI_FILE = """\
restapi: {listen: '0.0.0.0:8008'}
postgresql:
  listen: 0.0.0.0:5432
  data_dir: /data
  authentication: {superuser: {username: a}, replication: {username: b}}
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "is_counted"),
    [("reader", True), ("watch-patroni", True), ("patroni3", False), ("db-b", False)],
)
def test_voters_are_counted_unless_an_unknown_service_resembles_a_member(load, name, is_counted):
    other = {name: {"image": "postgres:16", "command": "/run-it.sh"}}
    files = patroni_with_consul("until ./is-ready; do sleep 1; done; ./prepare", **other)
    condition = load(files).config.failure_condition
    assert condition.startswith(f"no member runs in {name}") if is_counted else not condition


def computed_etcd(count):
    script = "N=$$(cat /id); exec etcd --name $$N --data-dir /run/$$N"
    service = {"image": IMAGES["etcd"], "command": ["sh", "-c", script]}
    return project(**{f"e{number}": service for number in range(count)})


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (computed_etcd(1), "/run/$(...) is in memory"),
        (computed_etcd(2), "If e0 crashes, writes can stop: etcd needs 2 of 2 votes"),
        (patroni_with_consul("export PATRONI_SCOPE=$$(cat /id)"), "start script computes"),
    ],
)
def test_no_stand_in_or_python_name_reaches_a_report(folder, files, expected):
    path = folder(files)
    done = running.quorate("check", path, "-v")
    text = (done.stdout + done.stderr).replace(path.parent.name, "")
    assert expected in text
    assert not re.findall(r"(?i)\b(?:computed|has|is|no)_\w+", text)
