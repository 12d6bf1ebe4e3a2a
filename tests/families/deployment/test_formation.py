"""Deployments that cannot form a cluster, each with a healthy twin."""

from pathlib import Path

import pytest

import quorate
from tests.families.databases.inputs import SENTINEL, notes, swapped, unknown

pytestmark = pytest.mark.usefixtures("asked_once")

CASES = Path(__file__).parents[2] / "testdata" / "formation"
CRASH = "survives-crash(1)"
PROBE = "exec:\n            command:\n" + "".join(
    f"            - {word}\n" for word in ("etcdctl", "endpoint", "health")
)
EGRESS, PODS = "  egress:\n", "      containers:\n"
DNS = f"{EGRESS}  - ports: [{{port: 53, protocol: UDP}}]\n"
API = f"{EGRESS}  - ports: [{{port: 6443}}]\n"
NAMED = ("name: kv-headless", "name: kv")


def case(name):
    paths = [*CASES.glob(f"{name}.yaml"), *CASES.glob(f"{name}/**/*.*")]
    return {p.relative_to(CASES).as_posix().removeprefix(f"{name}/"): p.read_text() for p in paths}


def obstacle(loaded):
    return loaded.why_survival_is_unknown or unknown(loaded)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "cause", "old", "new"),
    [
        (
            "ordered-ready",
            "Parallel",
            "  replicas:",
            "  podManagementPolicy: Parallel\n  replicas:",
        ),
        ("ordered-ready", "Parallel", PROBE, "tcpSocket: {port: 2380}\n"),
        ("ordered-ready", "Parallel", PROBE, "httpGet: {port: 2381, path: /livez}\n"),
        ("unready-names", "publishNot", "None\n", "None\n  publishNotReadyAddresses: true\n"),
        ("healthy-dependency", "depends_on", "service_healthy", "service_started"),
        ("healthy-dependency", "depends_on", "service_healthy\n  e3", "service_started\n  e3"),
        ("egress-without-dns", "DNS", EGRESS, DNS),
        ("egress-without-dns", "DNS", EGRESS, DNS + "    to: [{namespaceSelector: {}}]\n"),
        ("egress-without-api", "API", EGRESS, API),
        ("service-misnamed", "headless Service", *NAMED),
        ("one-claim", "only one node", "WriteOnce", "WriteMany"),
        ("same-host-port", "host port 26379", "26379:26379", "'26379'"),
    ],
)
def test_an_obstacle_prevents_proofs_until_it_is_removed(load, name, cause, old, new):
    assert cause in obstacle(load(case(name)))
    assert not obstacle(load(swapped(case(name), old, new)))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "cause", "old", "new"),
    [
        ("ordered-ready", "Parallel", "readinessProbe", "startupProbe"),
        ("ordered-ready", "Parallel", PROBE, "httpGet: {port: 2381, path: /readyz}\n"),
        ("egress-without-dns", "DNS", EGRESS, DNS.replace("UDP", "TCP")),
        ("egress-without-dns", "DNS", EGRESS, DNS + "    to: [{podSelector: {}}]\n"),
        ("one-claim", "WithHostNet", PODS, f"      hostNetwork: true\n{PODS}"),
        ("same-host-port", "container_name", "ports:\n    - 26379:26379", "container_name: s"),
        ("other-override", "same IP address", "0.23", "0.22"),
        ("other-override", "extra_hosts", "  s1:\n", "  s1:\n    extra_hosts: [r1:10.0.0.9]\n"),
    ],
)
def test_similar_obstacles_are_found(load, name, cause, old, new):
    assert cause in obstacle(load(swapped(case(name), old, new)))


@pytest.mark.slow
def test_an_override_file_may_have_the_other_default_name(verdict):
    assert verdict(case("other-override"), CRASH).verdict == "refuted"


def test_a_start_script_can_contradict_that_a_file_is_unused(load):
    files = case("other-override")
    files["prod.yml"] = files.pop("docker-compose.override.yml")
    assert not obstacle(load(files))
    files["up.sh"] = "docker compose -f compose.yaml -f prod.yml up -d\n"
    assert "prod.yml too" in obstacle(load(files))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("shell", "tag", "good", "bad"),
    [("bash", "7.2", " -e", ""), ("sh", "7.2", "", " -e"), ("sh", "7.2-alpine", " -e", "")],
)
def test_echo_is_followed_only_if_it_prints_line_breaks(load, shell, tag, good, bad):
    files = swapped(swapped(case("bash-echo"), "bash", shell), "redis:7.2", f"redis:{tag}")
    assert not obstacle(load(swapped(files, "echo", f"echo{good}")))
    with pytest.raises(quorate.InputError, match="export-script"):
        load(swapped(files, "echo", f"echo{bad}"))


def test_a_single_control_plane_node_gets_a_warning(load):
    files = case("one-control-plane")
    assert "one-control-plane" in notes(load(files))
    assert "one-control-plane" not in notes(load(swapped(files, "[etcd]", "w1\n[etcd]")))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "condition"),
    [
        ("chronyd", "chronyd", "script changes no settings"),
        ("  pg1:\n", "  pg1:\n    ports: ['5432:5432']\n", "script changes no settings"),
        ("  pg1:\n", "  pg1:\n    novel: 1\n", "unknown settings"),
        ("chronyd", "render /etc/patroni.yml", "failsafe_mode is off"),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_a_single_voter_fails_whatever_else_is_unknown(folder, old, new, condition):
    files = swapped(case("one-voter-and-a-script"), old, new)
    monitor = "  watch:\n    image: acme/watch\n    volumes: [./alerts/patroni.yml:/patroni.yml]\n"
    files = swapped(files, "services:\n", f"services:\n{monitor}")
    files["alerts/patroni.yml"] = "groups:\n- name: patroni\n  rules:\n  - alert: NoLeader\n"
    report = quorate.check(folder(files), claims=[CRASH])
    assert report.exit_code == 1
    assert condition in str(report).splitlines()[-1]


@pytest.mark.slow
def test_counting_never_proves(verdict):
    files = swapped(case("one-voter-and-a-script"), "mode: false", "mode: true")
    assert verdict(files, CRASH).verdict == "unknown"


@pytest.mark.slow
def test_zalandos_budget_does_not_protect_a_strictly_required_standby(verdict):
    files = swapped(case("egress-without-api"), EGRESS, API)
    assert verdict(files, "survives-drain").verdict.startswith("proved")
    assert "moves the primary" in verdict(files, "drain-can-finish").condition
    strict = "  patroni: {synchronous_mode: true, synchronous_mode_strict: true}\n  teamId"
    assert verdict(swapped(files, "  teamId", strict), "survives-drain").verdict == "refuted"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "code"),
    [
        ("app.go", 'rdb.ConfigSet(ctx, "appendonly", "no")'),
        ("app.js", "redis.config('SET', 'appendonly', 'no')"),
        ("app.ts", "client.sendCommand(['CONFIG', 'SET', 'appendonly', 'no'])"),
        ("App.java", "jedis.configSet(appendonly, no);"),
        ("app.rb", "redis.config(:set, 'appendonly', 'no')"),
        ("app.rs", 'cmd("CONFIG").arg("SET").arg("appendonly")'),
        ("app.py", 'r.execute_command("CONFIG SET appendonly no")'),
    ],
)
def test_application_code_may_reconfigure_a_database(load, name, code):
    assert "not-read" in notes(load(SENTINEL | {name: code}))
    harmless = code.replace("appendonly", "notify-keyspace-events") + "\nconfig.set('a', 1)"
    assert "not-read" not in notes(load(SENTINEL | {name: harmless}))


@pytest.mark.slow
def test_the_last_line_names_the_condition_that_can_stop_a_failover():
    report = quorate.check(CASES / "container-names", claims=[CRASH])
    assert "name of a stopped container" in str(report).splitlines()[-1]


@pytest.mark.parametrize("note_id", ["blocked-start", "broken-deployment", "compose-hosts"])
def test_a_broken_deployment_is_also_accepted_under_its_former_id(folder, note_id):
    settings = {"cluster.with.toml": f'[[accept]]\nnote = "{note_id}"\nreason = "It runs."\n'}
    path = folder(case("same-host-port") | settings)
    loaded = quorate.load(path, supplement=path / "cluster.with.toml")
    assert bool(loaded.defects) is (note_id == "compose-hosts")
