"""Bad input, passwords, exports, and how files are found."""

import os
import subprocess
import sys
from contextlib import suppress
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest
from hypothesis import given, strategies as st

import quorate
from benchmarks.databases import member_list, written
from quorate.families.deployment.storage import is_in_memory
from quorate.inputs.search import Scan
from tests.cli import running
from tests.families.databases import test_etcd, test_sentinel
from tests.families.databases.inputs import PATRONI, SENTINEL, added, listing, objections, swapped
from tests.families.deployment import test_compose
from tests.sweeping import examples

pytestmark = pytest.mark.usefixtures("asked_once")

SECRET = "hunter2"
LISTED = PATRONI | listing("Leader", "Replica", "Replica")
BOMB = "a0: &a0 [x, x]\n" + "".join(f"a{n + 1}: &a{n + 1} [*a{n}, *a{n}]\n" for n in range(30))
WITH_SECRETS = {
    "patroni": added(
        swapped(LISTED, "hosts: ", f"hosts: http://root:{SECRET}@"),
        f"  password: {SECRET}\npostgresql: "
        f"{{authentication: {{superuser: {{password: {SECRET}}}}}}}",
        "patroni.yml",
    ),
    "sentinel": added(
        added(
            SENTINEL,
            f"requirepass {SECRET}\nuser default on >{SECRET} ~* &* +@all\nmasterauth {SECRET}",
            "redis.conf",
        ),
        f"sentinel auth-pass shop {SECRET}",
        "sentinel.conf",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "reason"),
    [
        (BOMB, "50,000 values"),
        ("a: &a [*a]", "50,000 values"),
        ("a: " + "[" * 5000, "40 deep"),
        (f"password: *{SECRET}", "valid YAML"),
        (f"password: '{SECRET}", "valid YAML"),
        ("a: \x01", "valid YAML"),
        ("a: !!python/object/apply:os.getcwd []", "tags are not supported"),
        ("name: {{ host }}", "template"),
        ("tags: [nofailover]", "mapping"),
        (f"tags: {{sync_priority: ${SECRET}}}", "whole number"),
    ],
    ids=lambda text: text[:20],
)
def test_bad_yaml_gets_one_sentence_with_its_line_and_without_its_values(load, lines, reason):
    with pytest.raises(quorate.InputError, match=rf"patroni\.yml:\d+: .*{reason}") as error:
        load(added(PATRONI, lines, "h2/patroni.yml"))
    assert SECRET not in str(error.value)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (added(PATRONI, "#" * 2**20, "h2/patroni.yml"), "1 MiB"),
        (swapped(LISTED, "+--+\n", ""), "no bottom border"),
        ({"a.txt": f"$ etcdctl member list | head -2\n{member_list(2)}"}, "filtered"),
        ({"a.txt": member_list(3)[:-50]}, "not a complete line"),
        ({"a.txt": member_list(3), "b.txt": member_list(2)}, "differs"),
        (swapped(PATRONI, "shop", "other", "h2/patroni.yml"), "scope is 'other' here"),
        (swapped(SENTINEL, "6379 2", "6379"), "lacks an argument"),
    ],
)
def test_what_is_cut_or_mixed_is_refused(folder, files, reason):
    assert reason in running.refused(running.quorate("check", folder(files)))


SAMPLES = [
    LISTED,
    test_compose.PATRONI_FILES,
    test_compose.redis("command: sh -c 'cp /c/s.conf /s; redis-sentinel /s'\nvolumes: [./conf:/c]"),
    test_sentinel.rewritten(1, 2, 3, 9),
    test_etcd.zones("a", "b", "c"),
    test_etcd.FORMS,
]


@pytest.mark.slow
@examples(20)
@given(st.sampled_from(SAMPLES), st.randoms(use_true_random=False))
def test_a_damaged_file_is_refused_or_gives_a_cluster_that_can_be_stored(files, draw):
    name = draw.choice(sorted(files))
    start = draw.randrange(len(files[name]))
    piece = draw.choice(["", "\n", " ", "[]", "{}", "0", "-1", "'", ": ", "$X", "|", ",", "~"])
    text = files[name][:start] + piece + files[name][start + draw.choice([0, 1, 4, 20, 999]) :]
    with TemporaryDirectory() as scratch, suppress(quorate.InputError):
        loaded = quorate.load(written(Path(scratch), files | {name: text}))
        family, scenario = loaded.family, next(loaded.family.claims(loaded.config)).scenario
        assert family.describe(loaded.config).startswith(loaded.config.name)
        assert family.decode(family.encode(scenario)) == scenario


@pytest.mark.parametrize("family", WITH_SECRETS)
def test_no_password_gets_past_the_reader(load, family):
    loaded = load(WITH_SECRETS[family])
    assert not loaded.config.unmodelled
    assert SECRET not in repr(loaded)


@pytest.mark.slow
@running.posix_only
@pytest.mark.parametrize(
    ("family", "files"),
    [
        *WITH_SECRETS.items(),
        (
            "patroni",
            added(LISTED, "postgresql:\n  data_dir: h2", "h2/patroni.yml")
            | {"h2/postgresql.auto.conf": "fsync = 'off'"},
        ),
        ("patroni", LISTED | {"h2/etcd.env": 'ETCD_NAME=h2\nDAEMON_ARGS="--force-new-cluster"'}),
        ("sentinel", swapped(WITH_SECRETS["sentinel"], f"shop {SECRET}", "shop old")),
    ],
)
def test_an_export_has_the_same_cluster_and_no_password(folder, tmp_path, family, files):
    source = folder(files | {"h1/etcd.env": f"ETCD_NAME=h1\nETCD_ROOT_PASSWORD={SECRET}"})
    mocks = {
        "uname": 'echo "$HOST"',
        "redis-cli": "exit 1",
        "etcdctl": "cat member-list.txt",
        "patronictl": 'grep -q restapi "$2" || exit 1\n'
        'if [ "$3" = list ]; then cat list.txt; else cat show-config.yml; fi',
    }
    tools = folder({name: f"#!/bin/sh\n{line}\n" for name, line in mocks.items()})
    for tool in tools.iterdir():
        tool.chmod(0o755)
    script, export = running.quorate("export-script", family).stdout, tmp_path / "the export"
    for host in ("h1", "h2", "h3"):
        own = sorted(path for path in (source / host).iterdir() if path.suffix != ".env")
        variables = {"HOST": host, "PYTHON": sys.executable, "ETCD_FILES": f"{host}/etcd.env"}
        variables["PATH"] = f"{tools}{os.pathsep}{os.environ['PATH']}"
        subprocess.run(
            ["sh", "-c", script, "sh", export, *own], cwd=source, env=variables, check=True
        )
    assert quorate.load(export).config == quorate.load(source).config
    assert not [path for path in export.glob("*/*") if SECRET in path.read_text()]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("h1/overrides", "maxmemory 1"),
        ("h1/redis.conf.j2", "appendonly no"),
        ("hosts", "192.0.2.1 h1 h2"),
        ("hosts", "192.0.2.1 h1\n192.0.2.2 h1"),
        ("hosts", "127.0.1.1 h1"),
        ("interfaces", "iface a inet static\n address 192.0.2.1\n address 192.0.2.2"),
        ("keepalived-notify.sh", "redis-cli replicaof no one"),
        ("pods.txt", "NAME READY STATUS NODE\nweb-0 1/1 Running w1"),
        ("tune.sh", "redis-cli config set appendonly no"),
        ("h1/redis.service", "ExecStart=/usr/bin/redis-server /r.conf --appendonly no"),
        ("a.txt", "$ redis-cli sentinel ckquorum shop\nOK 3 usable\n$ oc get pods\nshop-0"),
        ("d/" * 12 + "redis.conf", "appendonly no"),
    ],
)
def test_an_unread_file_prevents_proofs(load, name, text):
    assert "did not read" in load(SENTINEL | {name: text}).why_survival_is_unknown


def test_plainly_unrelated_files_raise_no_doubt(load):
    names = ("README", "notes.md", "h1/redis.conf.bak", "LICENSE")
    files = dict.fromkeys(names, "appendonly no") | {
        "empty.txt": "",
        "userlist.txt": '"app" "word"',
        "pool.ini": "[pgbouncer]\npool_mode = session",
        "lb.cfg.j2": "backend cache\n  server a h1:6379",
        "vip.conf": "vrrp_instance one {\n}",
        "keepalived-check.sh": "redis-cli ping",
        "hosts.txt": "127.0.0.1 localhost\n192.0.2.1 h1.example.org h1\n192.0.2.2 h2",
        "interfaces": "auto a\niface a inet static\n address 192.0.2.1",
        "haproxy.cfg": "backend redis",
        "h1/redis.log": "1:M 01 Jan 2025 10:00:00.000 * Ready",
        "h1/redis.service": "ExecStart=/usr/bin/redis-server /r.conf --supervised systemd",
        "Makefile": "ping:\n\tredis-cli ping",
    }
    loaded = load(SENTINEL | files)
    assert (loaded.config, loaded.notes) == (load(SENTINEL).config, ())


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--json"]])
def test_a_saved_report_raises_no_doubt(folder, load, options):
    report = running.quorate("check", folder(SENTINEL), "--property", "no-lost-write", *options)
    assert "no-lost-write" in report.stdout
    assert not load(SENTINEL | {"run.txt": report.stdout}).notes


@pytest.mark.slow
@running.posix_only
@pytest.mark.parametrize(
    "start",
    [
        "bind 192.0.2.2 requirepass ",
        "save 9 1 masterauth ",
        "replicaof h1 ",
        "user app on ",
        "user app:",
        "masteruser app:",
    ],
)
def test_a_mistyped_line_of_redis_is_exported_as_a_mistake(folder, load, tmp_path, start):
    source = folder(added(SENTINEL, f"{start}{SECRET}", "h2/redis.conf")) / "h2/redis.conf"
    script = running.quorate("export-script", "sentinel").stdout
    command = ["sh", "-c", script, "sh", tmp_path / "out", source]
    subprocess.run(command, env=os.environ | {"REDIS_CLI": "false"}, check=True)
    copy = next(tmp_path.glob("out/*/redis.conf")).read_text()
    assert SECRET not in copy
    assert objections(load(SENTINEL | {"h2/redis.conf": copy}))


def test_paths_in_memory():
    assert all(map(is_in_memory, ["/dev/shm", "/run/a/", "//var/lib/../run/a", "/mnt/tmpfs/a"]))
    assert not any(map(is_in_memory, ["", "run", "/running", "/srv/run", "/run/media/a"]))


def test_the_supplement_in_the_folder_is_read(load):
    loaded = load(SENTINEL | {"sites.with.toml": 'name = "carts"'})
    assert (loaded.config.name, loaded.notes) == ("carts", ())


def test_named_files_give_the_cluster_of_their_folder(folder):
    path = folder(SENTINEL)
    answer = quorate.what_if(*map(str, sorted(path.glob("*/*"))), "crash 192.0.2.2")
    assert answer.loaded.config == quorate.load(path).config


@pytest.mark.slow
def test_audit_and_pytest_find_each_cluster_below_a_folder_once(folder, tmp_path):
    with_etcd = LISTED | {f"h{n}/etc/etcd.env": f"ETCD_NAME=h{n}" for n in (1, 2, 3)}
    zones = test_etcd.zones("a", "b", "c") | {"list.txt": None, "h1/list.txt": member_list(3)}
    clusters = [with_etcd, SENTINEL, zones, test_compose.PATRONI_FILES]
    paths = [*map(folder, clusters)]
    found = Scan(tmp_path).clusters
    families = ["patroni", "sentinel", "etcd", "patroni"]
    assert [(one.family, one.path) for one in found] == [*zip(families, paths, strict=True)]
    command = [sys.executable, "-m", "pytest", "--co", "-q", "-k", "split-brain", "."]
    lines = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=True).stdout
    assert [x for x in lines.splitlines() if "::" in x] == [
        f"{p.name}::no-split-brain" for p in paths
    ]
