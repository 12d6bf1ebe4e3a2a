import json
import re
from dataclasses import replace
from random import Random

import pytest

import quorate
from benchmarks.databases import member_list
from quorate.families.etcd.settings import SETTINGS
from tests.families.databases.inputs import added, conditions, notes, objections, swapped, unknown

THREE = member_list(3)
LEARNER = THREE.removesuffix("false\n") + "true\n"
UNSTARTED = THREE + "00000000000000aa, unstarted, , http://192.0.2.9:2380, , false\n"
FIRST = ",".join(f"h{n}=http://192.0.2.{n}:2380" for n in (1, 2, 3))
MANIFEST = "kind: Pod\nspec:\n  containers:\n  - command:\n    - etcd\n    - --name=h1\n"
FORMS = {
    "h1/usr/lib/systemd/system/etcd.service": "Environment=ETCD_NAME=h1 "
    f"ETCD_INITIAL_CLUSTER={FIRST}\n"
    'ExecStart=/bin/bash -c "A=1 /usr/bin/etcd --name=${ETCD_NAME} --force-new-cluster"',
    "etcd.env": f'export ETCD_NAME="h1"\nETCD_INITIAL_CLUSTER="{FIRST}" # all\n'
    "ETCD_FORCE_NEW_CLUSTER=true",
    "etcd.yml": f"name: h1\ninitial-cluster: {FIRST}\nforce-new-cluster: true\n",
    "etcd.service": f"[Service]\nExecStart=/usr/bin/etcd \\\n --name h1 --force-new-cluster \\\n"
    f" --initial-cluster={FIRST}\n",
}


PODS = re.sub(r"192\.0\.2\.(.)", r"kv-\1.kv.apps.svc", THREE)
CONFIGURED = {"list.txt": THREE} | {
    f"h{n}/etcd.env": f"ETCD_NAME=h{n}\n"
    f"ETCD_LISTEN_PEER_URLS=http://192.0.2.{n}:2380\n"
    f"ETCD_INITIAL_ADVERTISE_PEER_URLS=http://192.0.2.{n}:2380\n"
    "ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379\n"
    f"ETCD_ADVERTISE_CLIENT_URLS=http://192.0.2.{n}:2379\n"
    for n in (1, 2, 3)
}
POD = "kind: Pod\nspec:\n  containers:\n  - image: registry.example/etcd:3.5\n"
FORCING = [
    {"h1/etcd.service": 'Environment="MORE=--force-new-cluster"\nExecStart=/bin/etcd $MORE'},
    {
        "h1/etcd.service": "EnvironmentFile=/etc/default/etcd\nExecStart=/bin/etcd ${OPTIONS}",
        "h1/etcd": 'OPTIONS="--name h1 --force-new-cluster"',
    },
    {"h1/etcd.env": "ETCD_OPTS='--pre-vote -force-new-cluster'"},
    {"h1/etcd.yaml": f"{POD}    command:\n    - etcd\n    args:\n    - --force-new-cluster"},
    {"h1/etcd.yaml": f"{POD}    args: [--name=h1, --force-new-cluster]"},
    {"h1/etcd.yaml": f"{POD}    command: [sh, -ec, exec etcd --force-new-cluster]"},
]


def health(*states):
    lines = (
        f"http://192.0.2.{n}:2379 is {'healthy' if is_healthy else 'unhealthy'}: details\n"
        for n, is_healthy in enumerate(states, 1)
    )
    return {"list.txt": member_list(len(states)), "health.txt": "".join(lines)}


def what_decides(loaded):
    """Everything that verdicts depend on."""
    return replace(loaded.config, name=""), [doubt.note.id for doubt in loaded.doubts]


def zones(*names):
    rows = "".join(f"h{n}    Ready   master  {zone}\n" for n, zone in enumerate(names, 1))
    return {"list.txt": THREE, "nodes.txt": f"NAME  STATUS  ROLES   ZONE\n{rows}"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "claim", "expected"),
    [
        ({"list.txt": THREE}, "survives-crash(1)", "proved"),
        ({"list.txt": THREE}, "survives-crash(2)", "refuted"),
        ({"list.txt": LEARNER}, "survives-crash(1)", "refuted"),
        ({"list.txt": UNSTARTED}, "survives-crash(1)", "refuted"),
        ({"list.txt": THREE.replace(".2.3:", ".2.2:1")}, "survives-crash(1)", "refuted"),
        ({"list.txt": THREE.replace("http://192.0.2.3:2379", "")}, "survives-crash(1)", "refuted"),
        (
            {"list.txt": THREE.replace("192.0.2.3:2379", "localhost:2379")},
            "survives-crash(1)",
            "unknown",
        ),
        ({"list.txt": member_list(4)}, "survives-partition(1)", "refuted"),
        (zones("a", "a", "b"), "survives-site(1)", "refuted"),
        (zones("a", "a", ""), "survives-site(1)", "refuted"),
        (zones("a", "b", ""), "survives-site(1)", "unknown"),
        (zones("a", "b", "c") | {"list.txt": member_list(4)}, "survives-crash(1)", "unknown"),
        (zones("a", "b") | health(True, True, True), "survives-crash(1)", "proved"),
        (health(True, True, False), "survives-crash(1)", "refuted"),
        (health(True, True, True, True, False), "survives-crash(1)", "proved"),
        ({"list.txt": PODS}, "survives-crash(1)", "unknown"),
        (zones("a", "b", "c"), "survives-site(1)", "proved"),
        ({"etcd.yml": FORMS["etcd.yml"]}, "no-split-brain", "refuted"),
        ({"etcd.yml": FORMS["etcd.yml"]}, "no-lost-write", "refuted"),
    ],
)
def test_verdicts(verdict, files, claim, expected):
    assert verdict(files, claim).verdict == expected


def test_every_format_of_the_list_gives_the_same_members(load):
    rows = [line.split(", ") for line in LEARNER.splitlines()]
    header = ["ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"]
    table = "".join(f"| {' | '.join(row)} |\n" for row in (header, *rows))
    members = [
        {"ID": int(r[0], 16), "name": r[2], "peerURLs": [r[3]], "clientURLs": [r[4]]} for r in rows
    ]
    members[-1]["isLearner"] = True
    pasted = f"root@h1:~# etcdctl member list\n{LEARNER}root@h1:~#\n"
    for text in (LEARNER, f"+--+\n{table}+--+\n", json.dumps({"members": members}), pasted):
        found = [(m.host, m.is_learner, int(m.id, 16)) for m in load({"a.txt": text}).config.etcd]
        assert found == [("h1", False, 1), ("h2", False, 2), ("h3", True, 3)]


@pytest.mark.parametrize("name", FORMS)
def test_every_form_of_the_options_gives_the_same_members(load, name):
    loaded = load({name: FORMS[name]})
    found = [(member.host, member.forces_new_cluster) for member in loaded.config.etcd]
    assert found == [("h1", True), ("h2", False), ("h3", False)]
    assert notes(loaded).keys() == {"initial-cluster"}


def test_a_manifest_alone_is_not_taken_for_one_member(load):
    loaded = load({"etcd.yaml": f"{MANIFEST}    - --initial-cluster=h1=http://192.0.2.1:2380\n"})
    assert "etcdctl member list" in objections(loaded)
    assert "1 member" not in loaded.family.describe(loaded.config)


def test_an_unknown_flag_is_named_with_its_line(load, golden):
    loaded = load({"list.txt": THREE, "h1/etcd.yaml": f"{MANIFEST}    - --two-leaders\n"})
    golden(unknown(loaded))


def test_a_list_without_the_column_of_learners_gives_a_condition(load):
    assert "learner" in conditions(load({"list.txt": THREE.replace(", false", "")}))


def test_a_missing_zone_label_keeps_the_other_zones_and_is_settled_by_a_supplement(
    folder, tmp_path
):
    path = folder(zones("a", "b", ""))
    loaded = quorate.load(path)
    assert ([n.site for n in loaded.config.nodes], [*notes(loaded)]) == (
        ["a", "b", None],
        ["no-zone"],
    )
    (tmp_path / "more.toml").write_text('sites = ["c"]\nnodes = [{name = "h3", site = "c"}]')
    assert not quorate.load(path, tmp_path / "more.toml").notes


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
@pytest.mark.parametrize(
    ("text", "command"),
    [(LEARNER, "promote 0000000000000003"), (UNSTARTED, "remove 00000000000000aa")],
)
def test_advice_names_the_member_by_its_id(folder, text, command):
    repair = quorate.advise(folder({"list.txt": text})).repairs[-1]
    assert [step.text for step in repair.commands.make] == [f"etcdctl member {command}"]


def test_every_format_of_the_health_report_shows_the_dead_member(load):
    states = {f"192.0.2.{n}:2379": n < 3 for n in (1, 2, 3)}
    rows = "".join(f"| {url} | {str(state).lower()} |\n" for url, state in states.items())
    for text in (
        health(*states.values())["health.txt"],
        f"+-+\n| ENDPOINT | HEALTH |\n{rows}+-+\n",
        json.dumps([{"endpoint": url, "health": state} for url, state in states.items()]) + "\n",
    ):
        report = f'{{"level":"warn"}}\n{text}Error: unhealthy cluster\n'
        config = load({"list.txt": THREE, "health.txt": report}).config
        assert config.vote_constants() == {"all_votes": 3, "votes": {"h1": 1, "h2": 1, "h3": 0}}


def test_a_member_that_the_health_report_omits_is_a_condition(load):
    assert "runs on h3" in conditions(load(health(True, True) | {"list.txt": THREE}))


@pytest.mark.parametrize("files", FORCING)
def test_force_new_cluster_is_found_in_variables_and_arguments(load, files):
    loaded = load({"list.txt": THREE} | files)
    assert [member.forces_new_cluster for member in loaded.config.etcd] == [True, False, False]
    assert not loaded.notes


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (added(CONFIGURED, "ETCD_DATA_DIR=/dev/shm/etcd", ".env"), "in memory"),
        (added(CONFIGURED, "ETCD_WAL_DIR=/run/wal", ".env"), "in memory"),
        (added(CONFIGURED, "ETCD_HEARTBEAT_INTERVAL=500", ".env"), "5 heartbeats"),
        ({"list.txt": THREE, "h1/etcd.env": "ETCD_CONFIG_FILE=/etc/etcd.yml"}, "config-file"),
        (swapped(CONFIGURED, "ETCD_LISTEN_CLIENT", "#"), "listen-client-urls is localhost"),
        (swapped(CONFIGURED, "ETCD_LISTEN_PEER", "#"), "listen-peer-urls is localhost"),
        (swapped(CONFIGURED, "2380", "2390", "h2/etcd.env"), "port or protocol"),
        (added(swapped(CONFIGURED, "http:", "https:"), "ETCD_CERT_FILE=a", ".env"), "key-file"),
        (CONFIGURED | {"h1/etcd.service": "ExecStart=/bin/etcd $MORE"}, "from a variable"),
        (added(CONFIGURED, "ETCD_QUOTA_BACKEND_BYTES=8000", ".env"), "refuses every write"),
        (swapped(CONFIGURED, "2380\nETCD_INITIAL", "2390\nETCD_INITIAL"), "port or protocol"),
        (swapped(CONFIGURED, "0.0.0.0:2379", "0.0.0.0:2389"), "port or protocol"),
        (health(False, False, False), "no etcd endpoint"),
        (health(True, True, False) | {"b.txt": "h3:2379 is healthy: yes"}, "disagree"),
    ],
)
def test_a_member_that_may_not_work_is_reported(load, files, reason):
    assert reason in objections(load(files))


def test_working_members_leave_nothing_open(load):
    keys = (f"ETCD_{side}{part}_FILE=/a" for side in ("", "PEER_") for part in ("CERT", "KEY"))
    secure = added(swapped(CONFIGURED, "http:", "https:"), "\n".join(keys), ".env")
    debian = "EnvironmentFile=-/etc/default/%p\nExecStart=/usr/bin/etcd $DAEMON_ARGS"
    units = {"h1/etcd.service": debian, "h2/etcd.service": "ExecStart=/usr/bin/etcd"}
    for files in (secure, CONFIGURED | units):
        loaded = load(files)
        assert (loaded.notes, conditions(loaded)) == ((), "")


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(10))
def test_writing_out_defaults_changes_nothing(load, seed):
    draw, files = Random(seed), dict(CONFIGURED)
    lines = files["h2/etcd.env"].splitlines(keepends=True)
    files["h2/etcd.env"] = "".join([lines[0], *draw.sample(lines[1:], draw.choice([3, 4]))])
    before = what_decides(load(files))
    for default in SETTINGS.defaults:
        variable = f"ETCD_{default.name.upper().replace('-', '_')}="
        if variable not in files["h2/etcd.env"] and draw.random() < 0.7:
            files["h2/etcd.env"] += f"{variable}{default.value}\n"
    assert what_decides(load(files)) == before


def test_the_placeholder_of_kubectl_is_not_a_zone(load):
    assert "h3" in notes(load(zones("a", "b", "<none>")))["no-zone"]
