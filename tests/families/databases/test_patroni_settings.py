"""Changes to the shipped Patroni example: connections, PostgreSQL's files, defaults and exports."""

import json
import os
import subprocess
import sys
from pathlib import Path
from random import Random

import pytest
import yaml

import quorate
from quorate.families import patroni
from quorate.families.patroni.settings import DYNAMIC, LOCAL
from tests.cli import running
from tests.families.databases.inputs import added, conditions, notes, objections, swapped, unknown
from tests.families.databases.test_etcd import FORCING, THREE, health, what_decides
from tests.sweeping import more, one_in

pytestmark = pytest.mark.slow

ROOT = Path(patroni.__file__).parent / "examples" / "patroni-synchronous"
EXAMPLE = {p.relative_to(ROOT).as_posix(): p.read_text(encoding="utf-8") for p in ROOT.rglob("*.*")}
FAILSAFE = added(EXAMPLE, "failsafe_mode: true", "show-config.yml")
STRICT = added(EXAMPLE, "synchronous_mode_strict: true", "show-config.yml")
LOGINS = swapped(FAILSAFE, "restapi:", "restapi:\n  authentication: {username: a, password: one}")
RULE = "host replication replicator 192.0.2.0/24 scram-sha-256"
INCLUDING = EXAMPLE | {"db2/postgresql.base.conf": "include_dir 'conf.d'"}
VERSION_2 = swapped(EXAMPLE, "etcd3:", "etcd:")
SECRET = "hunter2"


def changed(old, new, files=EXAMPLE):
    return swapped(files, old, new, "db2/patroni.yml")


def parameter(line, files=EXAMPLE):
    return added(files, f"  parameters: {{{line}}}", "db2/patroni.yml")


def state(commit="on", **more):
    report = {"member": "db2", "pg_settings": {"synchronous_commit": commit}, **more}
    return {"db2/state.json": json.dumps(report, indent=1)}


def for_role(name, setting):
    return state(pg_db_role_setting=[{"role": "app", "name": name, "setting": setting}])


@pytest.mark.parametrize(
    "files",
    [
        EXAMPLE,
        swapped(LOGINS, "  dcs:", "  dcs:\n    failsafe_mode: true"),
        parameter("wal_log_hints: off"),
        EXAMPLE | {"db2/patroni.service": "ExecStart=/usr/bin/patroni /etc/patroni.yml"},
        changed(RULE, "host all,replication all 192.0.2.0 255.255.255.0 md5"),
        changed(RULE, f"{RULE}\n    - host replication all all reject"),
        parameter("ssl: on, ssl_key_file: a", changed("host replication", "hostssl replication")),
        added(VERSION_2, "enable-v2: true", "etcd.yml"),
        INCLUDING | {"db2/conf.d/a.conf": "work_mem = 8MB"},
        INCLUDING | state(),
        EXAMPLE | for_role("default_transaction_read_only", "on"),
        EXAMPLE | {"db2/tuning.yml": "postgresql:\n  parameters: {work_mem: 8MB}"},
        swapped(EXAMPLE, "| db2  ", "| + db2"),
    ],
)
def test_a_working_cluster_leaves_nothing_open(load, files):
    loaded = load(files)
    assert (loaded.notes, conditions(loaded), loaded.config.is_synchronous) == ((), "", True)


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (changed("password: one", "password: two", LOGINS), "different REST API logins"),
        (added(LOGINS, "ctl: {auth: 'a:two'}", "patroni.yml"), "different REST API logins"),
        (LOGINS | {"db2/a.env": "PATRONI_RESTAPI_PASSWORD=two"}, "different REST API logins"),
        (
            changed("restapi:", "restapi:\n  certfile: a\n  verify_client: optional", FAILSAFE),
            "ctl.",
        ),
        (changed("change-me-too", "other"), "passwords for the replication user"),
        (changed(RULE, "host replication all 127.0.0.1/32 trust"), "not let db1 replicate"),
        (changed(RULE, "host replication other all trust"), "not let db1 replicate"),
        (changed(RULE, "host all all all trust"), "not let db1 replicate"),
        (changed(RULE, f"host replication all db3 reject\n    - {RULE}"), "not let db3"),
        (changed("host replication", "hostssl replication"), "not let db1 replicate"),
        (changed("-too", "-too\n      sslmode: require"), "not let db2 replicate"),
        (changed("host all all", "host shop app"), "Patroni's own connection"),
        (changed("  listen: 192.0.2.12:5432\n", ""), "lacks postgresql.listen"),
        (changed("listen: 192.0.2.12:5432", "listen: 192.0.2.12:5433"), "port or protocol"),
        (changed("192.0.2.12:5432\n  connect_address: 192.0.2.12", "0.0.0.0"), "connect_address"),
        (swapped(EXAMPLE, "scope: shop", ""), "lacks scope"),
        (parameter("ssl: on"), "ssl_key_file"),
        (swapped(EXAMPLE, "password: change-me-too", ""), "the replication password"),
        (swapped(EXAMPLE, "password: change-me\n", "\n"), "the superuser password"),
        (changed("11:2379", "11:2390"), "serves no clients"),
        (added(EXAMPLE, "tags: {replicatefrom: db3}", "patroni.yml"), "running tags"),
        (EXAMPLE | state("local", member="other"), "belongs to no member"),
        (changed("/var/lib", "/dev/shm"), "in memory"),
        (changed("etcd3:", "etdc3:"), "no etcd address"),
        (changed("etcd3:", "etcd3:\n  protocol: https"), "http or https"),
        (
            swapped(STRICT, "\npostgresql:", "\npostgresql:\n  parameters: {wal_log_hints: off}"),
            "pg_rewind",
        ),
        (swapped(EXAMPLE, "gateway: true", "gateway: false", "db2/etcd.yml"), "grpc-gateway"),
        (added(VERSION_2, "enable-v2: true", "db1/etcd.yml"), "enable-v2"),
        (VERSION_2 | {"db1/version.txt": "etcd Version: 3.5.1"}, "enable-v2"),
        (swapped(EXAMPLE, "listen-client-urls", "#"), "localhost"),
        (EXAMPLE | {"db2/postgresql.base.conf": "Synchronous_Commit off#fast"}, "may override"),
        (INCLUDING | {"db2/conf.d/a.conf": "fsync off"}, "fsync"),
        (EXAMPLE | for_role("synchronous_commit", "local"), "for app"),
    ],
)
def test_what_may_defeat_a_failover_is_reported(load, files, reason):
    assert reason in objections(load(files))


@pytest.mark.parametrize(
    ("files", "condition"),
    [
        (INCLUDING, "conf.d"),
        (VERSION_2, "older than 3.4"),
        (swapped(EXAMPLE, "enable-grpc", "#"), "3.5 or later"),
        (changed("replication replicator", "replication +copiers"), "pg_hba"),
        (EXAMPLE | state(pg_settings=None, error="psql failed"), "could not query"),
    ],
)
def test_what_is_left_open_is_a_condition(load, files, condition):
    assert condition in conditions(load(files))


@pytest.mark.parametrize(
    ("files", "member"),
    [
        (swapped(EXAMPLE, "Replica      | streaming", "Replica | running"), "db3"),
        (swapped(swapped(EXAMPLE, "streaming", "running"), "Lag in MB", "Receive LSN"), "db3"),
        (EXAMPLE | state(pg_is_in_recovery=True), "db2"),
    ],
)
def test_a_replica_that_does_not_stream_is_noted(load, files, member):
    assert member in notes(load(files))["members-down"]


@pytest.mark.parametrize(
    "files",
    [
        EXAMPLE | state("local"),
        EXAMPLE | {"db2/z.yml": "postgresql:\n  parameters: {synchronous_commit: local}"},
        swapped(parameter("synchronous_commit: local"), "| db2  ", "| + db2"),
    ],
)
def test_a_lowered_synchronous_commit_reaches_the_model(load, files):
    assert load(files).config.constants()["local_committers"] == {"db2"}


@pytest.mark.parametrize(
    "line",
    [
        "  cluster_name: a",
        "  tags: {nofailover: true}",
        "pg_hba: [a]",
        "  parameters: {use_slots: 1}",
    ],
)
def test_a_key_that_patroni_ignores_is_only_a_note(load, line):
    loaded = load(added(EXAMPLE, line, "patroni.yml"))
    assert [*notes(loaded)] == ["ignored-key"]
    assert what_decides(loaded) == what_decides(load(EXAMPLE))


def test_compose_services_are_databases_by_their_settings_and_not_by_file_names(load):
    services = {
        "db1": {
            "image": "own",
            "environment": {"PATRONI_CONFIGURATION": EXAMPLE["db1/patroni.yml"]},
        },
        "db2": {"image": "own", "command": "patroni /conf", "volumes": ["./db2:/conf"]},
        "alerts": {"image": "own", "volumes": ["./rules:/rules"]},
    }
    files = {
        "compose.yml": yaml.safe_dump({"services": services}),
        "db2/a.yml": EXAMPLE["db2/patroni.yml"],
        "db2/b.yml": "tags: {nofailover: true}",
        "rules/patroni.yml": "groups: []",
    }
    members = load(files).config.members
    assert [(m.host, m.nofailover) for m in members] == [("db1", False), ("db2", True)]


@pytest.mark.parametrize("seed", [*range(4), *more(range(4, 8))])
def test_writing_out_defaults_changes_nothing(load, seed):
    draw = Random(seed)
    bare = swapped(EXAMPLE, "use_pg_rewind: true", "use_slots: true")
    files = dict(
        [bare, LOGINS, changed("host r", "hostssl r"), bare | {"show-config.yml": None}][seed % 4]
    )
    before = what_decides(load(files))
    shared = (
        ("show-config.yml", "")
        if files["show-config.yml"]
        else ("db1/patroni.yml", "bootstrap.dcs.")
    )
    for table, name, prefix in ((DYNAMIC, *shared), (LOCAL, "db2/patroni.yml", "")):
        document = yaml.safe_load(files[name])
        for default in draw.sample(table.defaults, len(table.defaults) * 3 // 4):
            *sections, key = (prefix + default.name).split(".")
            section = document
            for part in sections:
                section = section.setdefault(part, {})
            # A local value would override a shared one, which is not a default.
            if f"{key}: true" not in (files["show-config.yml"] or ""):
                section.setdefault(key, yaml.safe_load(default.value))
        files[name] = yaml.safe_dump(document)
    assert what_decides(load(files)) == before


@pytest.fixture
def export(folder, tmp_path):
    """Runs an export script for each host, with mocks that print the given files."""
    mocks = {
        "uname": 'echo "$HOST"',
        "etcd": "echo etcd Version: 3.5.0",
        "kubectl": "exit 1",
        "etcdctl": '[ "$1" = member ] && exec cat member-list.txt; cat health.txt >&2; exit 1',
        "patronictl": 'if [ "$3" = list ]; then cat patronictl-list.txt; else cat show-*; fi',
        "psql": 'cat "$HOST/state.json"',
    }
    tools = folder({name: f"#!/bin/sh\n{line}\n" for name, line in mocks.items()})
    for tool in tools.iterdir():
        tool.chmod(0o755)

    def run(family, files, *hosts):
        script, source = running.quorate("export-script", family).stdout, folder(files)
        for host in hosts:
            variables = {"HOST": host, "PYTHON": sys.executable, "ETCD_FILES": f"{host}/etcd*"}
            variables["PATH"] = f"{tools}{os.pathsep}{os.environ['PATH']}"
            command = ["sh", "-c", script, "sh", tmp_path / "out", f"{host}/patroni.yml"]
            subprocess.run(command, cwd=source, env=variables, check=True)
        return tmp_path / "out"

    return run


@running.posix_only
def test_an_export_has_what_the_servers_report(export):
    files = EXAMPLE | {f"db{n}/state.json": state()["db2/state.json"] for n in (1, 3)}
    loaded = quorate.load(export("patroni", files | state("local"), "db1", "db2", "db3"))
    assert ([note.id for note in loaded.notes], conditions(loaded)) == (["members-differ"], "")
    assert loaded.config.constants()["local_committers"] == {"db2"}


@running.posix_only
@pytest.mark.parametrize(
    ("old", "new", "doubt"),
    [
        (RULE, f'{RULE} ldapbindpasswd="#{SECRET}" clientcert="verify-ca"', "admits the others"),
        (RULE, f"{RULE} map=a {SECRET}", "malformed"),
        ("bootstrap:", f"bootstrap:\n  initdb: [waldir=/run/wal, pw: {SECRET}]", "in memory"),
        (
            "  pg_hba:",
            "  create_replica_methods: [basebackup]\n"
            f"  basebackup: {{waldir: /run/wal, dbname: {SECRET}}}\n  pg_hba:",
            "in memory",
        ),
    ],
)
def test_an_export_raises_the_doubts_of_the_original_files(load, export, old, new, doubt):
    files = changed(old, new) | state()
    path = export("patroni", files, "db1", "db2", "db3")
    for loaded in (load(files), quorate.load(path)):
        assert doubt in objections(loaded) + conditions(loaded)
    assert SECRET not in (path / "db2/patroni.yml").read_text()


@running.posix_only
@pytest.mark.parametrize("files", FORCING)
def test_an_export_has_dead_members_and_every_flag(export, files):
    files = files | health(True, True, False) | {"member-list.txt": THREE}
    loaded = quorate.load(export("etcd", files, "h1"))
    members = [(member.forces_new_cluster, member.dead_on) for member in loaded.config.etcd]
    assert (members, unknown(loaded)) == ([(True, ""), (False, ""), (False, "h3")], "")


LEAKS = [
    changed("hosts: ", f"hosts: http://root:a@{SECRET},x@"),
    changed("hosts: ", f"hosts: [http://root:{SECRET},x@db1:2379] #"),
    changed("13:2379", f"13:2379\n    password:{SECRET}"),
    changed("replicator\n", f"replicator\n        password={SECRET}\n"),
    changed("restapi:", f"restapi:\n  auth: a:{SECRET}"),
    changed("replicator\n", f"replicator\n        Pasword {SECRET}\n"),
    changed(RULE, f"host all all all ldap ldapbindpasswd = {SECRET}"),
    changed(RULE, f'host all all all ldap ldapbindpasswd="a clientcert={SECRET}"'),
    changed(RULE, f"host all all ldapbindpasswd={SECRET} ldap"),
    changed("/shop", f"/shop\n    pasword {SECRET}"),
    changed("etcd3:", f"etcd3:\n  password: {{{SECRET}}}"),
    EXAMPLE | {"db2/etcd.env": f"ETCD_DATA_DIR=/data;ETCD_ROOT_PASSWORD={SECRET}"},
]


@running.posix_only
@pytest.mark.parametrize(
    "files",
    [
        changed("hosts: ", f"hosts: http://root:{SECRET},x@"),
        changed("etcd3:", f"etcd3:\n  password {SECRET}: x\n  pasword: {SECRET}"),
        changed(RULE, f"host all all all ldap ldapbindpasswd={SECRET}"),
        EXAMPLE | {"db2/etcd.env": f"ETCD_ADVERTISE_CLIENT_URLS=root:{SECRET}@db2:2379"},
        added(EXAMPLE, f"data-dir: /data password {SECRET}", "db2/etcd.yml"),
        *one_in(
            4,
            [
                EXAMPLE | {"db2/etcd.service": f"ExecStart=/bin/etcd --name db2 {flag}{SECRET}"}
                for flag in ("--discovery-password -", "--pasword --", "--password:", "--password")
            ],
        ),
        *more(LEAKS),
    ],
)
def test_no_password_reaches_a_message_or_an_export(load, export, files):
    lists = dict.fromkeys(["member-list.txt", *(f"db{n}/etcd.yml" for n in (1, 2, 3))])
    try:
        told = repr(load(files | lists))
    except quorate.InputError as error:
        told = str(error)
    exported = [path.read_text() for path in export("patroni", files, "db2").glob("*/*")]
    assert SECRET not in "".join([told, *exported]).lower()
