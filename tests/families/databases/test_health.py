"""A saved status passes only in its healthy form.

The sessions in testdata/statuses are from the real programs, with other addresses and paths.
"""

import json
import re

import pytest

from benchmarks.databases import member_list
from quorate.errors import InputError
from quorate.inputs.loading import read_inputs
from quorate.inputs.present_state import snapshot_of
from quorate.inputs.search import Scan
from tests.families.databases.inputs import PATRONI, SENTINEL, added, conditions, notes
from tests.families.edited import TESTS, example, fixture
from tests.families.health_outputs import service

REDIS = added(SENTINEL, "appendonly yes", "redis.conf")
CITUS = ["0|a|Leader|running|1", "0|b|Replica|streaming|1"]
SECRET = "swordfish"
STATUS_OF_3_6 = "".join(
    f"http://192.0.2.{n}:2379, {n:016x}, 3.6.4, 3.6.0, 20 kB, 16 kB, 20%, 2.1 GB, "
    f"{str(n == 1).lower()}, false, 2, 9000, 9000, , , false\n"
    for n in (1, 2, 3)
)


def session(name, command=""):
    """The saved session of a program, or only the first command that ends with these words."""
    text = (TESTS / "testdata" / "statuses" / f"{name}.txt").read_text(encoding="utf-8")
    return re.search(rf"\$ .*{command}\n[^$]*", text)[0] if command else text


def warnings(loaded):
    """Each note, including those about unknown settings, with its line."""
    return [f"{note.id} {note.place.line}: {note.text}" for note in loaded.notes]


def check_edit(load, files, text, edit, expected):
    """Make one replacement, and require one finding that points to the first changed line."""
    edited = text.replace(*edit, 1)
    [finding] = warnings(load(files | {"status.txt": edited}))
    lines = zip(edited.split("\n"), [*text.split("\n"), None], strict=False)
    line = next(number for number, (one, other) in enumerate(lines, 1) if one != other)
    assert re.search(expected, finding)
    assert re.search(rf"^\S+ {line}:", finding)
    assert SECRET not in finding


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "name"),
    [
        (REDIS, "redis-6.2"),
        (REDIS, "redis-8.8"),
        (REDIS, "valkey-9.1"),
        ({}, "etcd-3.4"),
        (PATRONI | {"list.txt": None}, "patroni-4.1"),
    ],
)
def test_a_healthy_session_is_quiet(load, files, name):
    loaded = load(files | {"status.txt": session(name)})
    assert (warnings(loaded), conditions(loaded)) == ([], "")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "old", "new", "expected"),
    [
        ("1 -p 6379 info", "bgsave_status:ok", "bgsave_status:err", "cannot-save.*RDB"),
        ("1 -p 6379 info", "write_status:ok", f"write_status:{SECRET}", "cannot-save.*AOF"),
        ("1 -p 6379 info", "loading:0", "rdb_is_broken:1", "cannot-save.*does not know"),
        ("1 -p 6379 info", "no-failover", "waiting-for-sync", "handing over"),
        ("1 -p 6379 info", "cluster_enabled:0", "cluster_enabled:1", "cluster mode"),
        ("1 -p 6379 info", "state=online", "state=wait_bgsave", "1 of 2 replicas"),
        ("1 -p 6379 info", "lag=", "lag=4", "1 of 2 replicas"),
        ("1 -p 6379 info", "sync_full:2", f"sync_mode:{SECRET}", "does not know"),
        ("1 -p 6379 info", "paused_actions:none", "paused_actions:write", "paused"),
        ("1 -p 6379 info", "connected_clients:", "connected_clients:10000", "maxclients"),
        ("1 -p 6379 info", "# CPU", f"MISCONF {SECRET}", "does not know"),
        ("1 -p 6379 info", "aof_enabled:1", "aof_enabled:0", "unsaved-setting"),
        ("2 -p 6379 info", "in_progress:0\nslave", "in_progress:1\nslave", "link to the master"),
        ("2 -p 6379 info", "replica_announced:1", "replica_is_stale:1", "does not know"),
        ("26379 info", "failure_flags:0", "failure_flags:1", "set to crash"),
        ("26379 info", "status=ok", "status=odown", "healthy master"),
        ("26379 info", "slaves=2", "slaves=1", "fewer than 2"),
        ("masters", "parallel-syncs", SECRET, "does not know"),
        ("replicas shop", "down-time\n0", "down-time\n0\nnew-state\nbad", "does not know"),
        ("ckquorum shop", "can be reached", SECRET, "does not know"),
    ],
)
def test_an_unhealthy_line_of_redis_is_named(load, command, old, new, expected):
    check_edit(load, REDIS, session("valkey-9.1", command), (old, new), expected)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("role:slave\nmaster_link_status:up\n# Stats\nnew_counter:7\nnew_rate:0.5%", []),
        ("# Memory\nused_memory:9\nmaxmemory:9\nmaxmemory_policy:allkeys-lru", []),
        ("# Memory\nused_memory:9\nmaxmemory:9\nmaxmemory_policy:noeviction", ["not-ready"]),
        (
            "redis_version:8.0.0\n# Modules\nmodule:name=search,ver=8\n# search_index\nsearch_a:b",
            [],
        ),
        ("redis_version:8.0.0\n# Novelty\nnovelty_is_broken:1", ["not-ready"]),
        ("slave\n192.0.2.1\n6379\nconnect\n-1\n", ["not-ready"]),
        ("master\n5\n192.0.2.2\n6379\n5\n", ["not-ready"]),
        ("sentinel\nother\n", ["not-ready"]),
        ("sentinel  \nshop  \n", []),
        ("Warning: Using a password with '-a' or '-u' option\nOK 3 usable Sentinels.", []),
        ("a:1> auth b\nOK\na:1> ping\nPONG\na:1> sentinel ckquorum shop\nOK 3 usable", []),
        ("a:1> sentinel ckquorum shop\nOK 3 usable\na:1> ping\n(error) LOADING", ["not-read"]),
    ],
)
def test_other_replies_of_redis(load, text, expected):
    assert [*notes(load(REDIS | {"status.txt": text}))] == expected


def test_the_health_of_a_server_outside_the_cluster_does_not_count(load):
    other = {
        "h4/redis.conf": "bind 192.0.2.4\nreplicaof 192.0.2.9 6379",
        "h4/info.txt": "rdb_last_bgsave_status:err",
    }
    assert [*notes(load(REDIS | other))] == ["no-member"]


@pytest.mark.slow
@pytest.mark.parametrize(
    "command",
    [f"endpoint status --cluster -w {form}" for form in ("simple", "table", "json")]
    + [f"alarm list -w {form}" for form in ("simple", "json")],
)
def test_an_alarm_is_named_in_every_format(load, command):
    members, report = session("etcd-3.4", "list -w simple"), session("etcd-3.4-nospace", command)
    loaded = load({"members.txt": members, "status.txt": report})
    [finding] = warnings(loaded)
    assert "NOSPACE alarm" in finding
    assert len(loaded.config.programs["etcd"]) == 3
    corrupt = report.replace("NOSPACE", "CORRUPT").replace('"alarm":1', '"alarm":2')
    assert [*notes(load({"members.txt": members, "status.txt": corrupt}))] == ["corrupt-member"]


@pytest.mark.parametrize(
    ("old", "new", "expected"),
    [
        ("9000, , ", "9000, memberID:1  alarm:NOSPACE, memberID:2  alarm:NOSPACE, ", "NOSPACE"),
        ("9000, , ", f"9000, memberID:1 alarm:{SECRET}, ", "alarm that quorate does not know"),
        ("false, false, 2, 9000, 9000, ", "false, false, 2, 9, 9, etcdserver: no leader", "dead-m"),
        ("false, false, 2, 9000", "false, false, 3, 9000", "Raft term"),
        ("9000, 9000", "9000, 20", "entries behind"),
        ("false, false", "true, false", "several leaders"),
        (", , , false", ", , , true", "DOWNGRADE ENABLED"),
        ("http://192.0.2.2", f"Error: {SECRET}\nhttp://192.0.2.2", "does not know"),
    ],
)
def test_an_unhealthy_line_of_etcd_is_named(load, old, new, expected):
    check_edit(load, {"members.txt": member_list(3)}, STATUS_OF_3_6, (old, new), expected)


def test_healthy_outputs_may_be_saved_in_other_ways(load):
    members = {"members.txt": member_list(3)}
    continued = f"$ kubectl exec etcd-0 -- \\\n  etcdctl endpoint status\n{STATUS_OF_3_6}"
    for text in ("root@h1:~# etcdctl alarm list\nroot@h1:~# \n", continued):
        assert warnings(load(members | {"status.txt": text})) == []
    log = "2026-03-02 10:00:01,840 - WARNING - postgresql parameter a=0 failed validation, ok"
    listing = session("patroni-4.1", "list").replace("+ Cluster", f"{log}\n+ Cluster")
    listing = listing.replace("Replica", "replica")
    assert warnings(load(PATRONI | {"list.txt": listing})) == []


def test_other_reports_of_etcd(load):
    members = {"members.txt": session("etcd-3.4", "list -w table")}
    status = json.loads(session("etcd-3.4", "status --cluster -w json").partition("\n")[2])
    assert warnings(load({"a.txt": member_list(3), "b.txt": STATUS_OF_3_6})) == []
    assert warnings(load(members | {"a.json": json.dumps(status, indent="\t")})) == []
    assert warnings(load(members | {"etcdctl-alarm-list.txt": ""})) == []
    status[0]["Status"]["isBroken"] = True
    assert [*notes(load(members | {"a.json": json.dumps(status)}))] == ["unhealthy-status"]
    alarm = "e1:2379 is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE "
    assert "NOSPACE" in notes(load(added(members, alarm)))["unhealthy-status"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "old", "new", "expected"),
    [
        ("list", "streaming |  1", "streaming |  0", "h2 is not on the leader's timeline"),
        ("list", "streaming", "in archive recovery", "not running on h2"),
        ("list", "running  ", "streaming", "not running on h1"),
        ("list", "  0/4000060 |   0 |", "unknown | |", "no valid Receive LSN"),
        ("list", "|   0 |\n", "| 900 |\n", "must replay"),
        ("list", "+ Cluster", f"WARNING - {SECRET}\n+ Cluster", "does not know"),
        ("list", "+ Cluster", " Switchover scheduled at: 2031\n+ Cluster", "pending-change"),
        ("-f json", '"TL": 1}', '"TL": 1, "Pending restart": "*"}', "pending-change"),
        ("-f json", '"TL": 1}', f'"TL": 1, "Novelty": "{SECRET}"}}', "does not know"),
    ],
)
def test_an_unhealthy_line_of_patroni_is_named(load, command, old, new, expected):
    files = PATRONI | {"list.txt": None}
    check_edit(load, files, session("patroni-4.1", command), (old, new), expected)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("table", "healthy", "unhealthy"),
    [
        ("NAME READY AGE\nkv {} 1d", "3/3", "2/3"),
        ("NAME STATUS VOLUME\ndata-kv-0 {} pvc-1", "Bound", "Terminating"),
        (
            "NAME CAPACITY ACCESS MODES STATUS CLAIM\npvc-1 1Gi RWO {} a/data-kv-0",
            "Bound",
            "Failed",
        ),
        (
            "apiVersion: v1\nkind: Node\nmetadata: {{name: w1}}\nstatus:\n  conditions:\n"
            "  - {{type: Ready, status: 'True'}}\n  - {{type: NewProblem, status: '{}'}}",
            "False",
            "True",
        ),
    ],
)
def test_a_kubernetes_status_must_be_healthy(load, table, healthy, unhealthy):
    files = fixture("deployments/etcd-pods-share-a-node").files()
    assert "pods-not-ready" not in notes(load(files | {"more.txt": table.format(healthy)}))
    assert "pods-not-ready" in notes(load(files | {"more.txt": table.format(unhealthy)}))


@pytest.mark.parametrize("state", ["1/1 Running", "0/1 CrashLoopBackOff"])
def test_a_static_pod_of_the_control_plane_must_be_ready(load, state):
    rows = "".join(f"etcd-cp{n} {state} 0 9d 192.0.2.{n} cp{n}\n" for n in (1, 2, 3))
    pods = {"pods.txt": f"NAME READY STATUS RESTARTS AGE IP NODE\n{rows}"}
    loaded = load(example("etcd-three-zones").files() | pods)
    assert [*notes(loaded)] == ([] if "Running" in state else ["pods-not-ready"])


@pytest.mark.parametrize(
    ("text", "is_skipped"),
    [
        ("$ cd /etc; ls -l | grep etcd\netcd.conf", True),
        ("$ etcdctl alarm list\n$ etcdctl endpoint health > health.txt", True),
        ("$ etcdctl endpoint health\n$ date", False),
        ("$ cd /srv && docker ps\nCONTAINER ID STATUS\n1 Restarting", False),
        ("$ su postgres -c 'systemctl is-active etcd'\nfailed", False),
        ('$ date; curl localhost:2379/health\n{"health":"false"}', False),
    ],
)
def test_a_health_command_is_never_skipped(load, text, is_skipped):
    paste = f"$ etcdctl member list\n{member_list(3)}{text}\n"
    assert [*notes(load({"paste.txt": paste}))] == ([] if is_skipped else ["not-read"])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "text", "is_skipped"),
    [
        ("health.json", '{"health":"false"}', False),
        ("saved/etcd-health", "Error: context deadline exceeded", False),
        ("health.log", "2031-01-01 10:00:00 Error: context deadline exceeded", False),
        ("status.out", "", False),
        ("etcdctl-alarm-list.txt", "", True),
        ("health", "#!/bin/sh\nexit 0", True),
        ("grafana/status.json", '{"panels": []}', True),
        ("app/public/health.json", '{"status": "ok"}', True),
    ],
)
def test_a_status_beside_a_deployment_is_never_skipped(load, name, text, is_skipped):
    files = fixture("deployments/minimal-etcd-image").files()
    assert ("not-read" not in notes(load(files | {name: text}))) is is_skipped


@pytest.mark.slow
@pytest.mark.parametrize("has_command", [True, False])
def test_an_info_that_ends_before_the_role_is_refused(load, has_command):
    command, _, info = session("redis-6.2", "1 -p 6379 info").partition("\n")
    prompts = [f"{command}\n", f"{command} server\n"] if has_command else ["", ""]
    with pytest.raises(InputError, match="truncated"):
        load(REDIS | {"status.txt": prompts[0] + info.partition("# Persistence")[0]})
    assert not notes(load(REDIS | {"status.txt": prompts[1] + info.partition("# Clients")[0]}))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("deployment", "text", "expected"),
    [
        ("statefulset-required", "NAME READY STATUS RESTARTS AGE\n", "no rows"),
        ("statefulset-required", "NAME READY STATUS RESTARTS AGE\nkv-0 0/1 Crash", "truncated"),
        ("minimal-etcd-image", "| ENDPOINT | HEALTH |\n| etcd1:2379 | fal", "bottom border"),
        ("minimal-redis-image", "# Server\nredis_version:8.0.0\n# Clients\n", "truncated"),
        ("minimal-autobase", "| Member | Host | Role |\n| db1 | 192.0.2.21 |", "bottom border"),
    ],
)
def test_a_truncated_status_beside_a_deployment_is_refused(folder, deployment, text, expected):
    path = folder(fixture(f"deployments/{deployment}").files() | {"out/saved.txt": text})
    with pytest.raises(InputError, match=expected):
        read_inputs([path])


def test_a_status_may_be_saved_as_a_page(load):
    report = "e1:2379 is unhealthy: failed to commit proposal: Active Alarm(s): NOSPACE "
    assert "unhealthy-status" in notes(load({"a.txt": member_list(3), "status.md": report}))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("saved.txt", "| ENDPOINT | HEALTH |\n| etcd1:2379 | fal"),
        ("out/saved.txt", "etcd1:2379 is unhealthy: failed to commit proposal: timed out"),
        ("saved.json", '[{"endpoint":"etcd1:2379","health":false,"took":"5s"}]'),
    ],
)
def test_a_status_beside_one_of_two_deployments_is_not_ignored(folder, name, text):
    [redis] = fixture("deployments/minimal-redis-image").files().values()
    files = {"redis/compose.yaml": redis, name: text}
    path = folder(fixture("deployments/minimal-etcd-image").files() | files)
    assert [found.path for found in Scan(path).clusters if not found.loaded] == [path / name]


SYNCED = "MASTER <-> REPLICA sync: Finished with success. Ready to accept connections"


@pytest.mark.parametrize(
    ("status", "expected"),
    [
        ('Ready to accept connections"', ""),
        (f'{SYNCED} in read-write mode."', ""),
        (f"{SYNCED[:60]}>", ""),
        (
            'Ready to accept connections in read-only mode. Waiting for MASTER <-> REPLICA sync"',
            "waits for its first sync",
        ),
        ("Ready to accept connections in read->", "does not know"),
        ('Ready, but not really"', "does not know"),
    ],
)
def test_the_status_text_of_a_unit_counts_to_its_end(load, status, expected):
    unit = f"$ systemctl status redis\n{service('redis').splitlines()[0]}\n"
    unit += f'Active: active (running) since Monday\nStatus: "{status}\n'
    found = warnings(load(REDIS | {"unit.txt": unit}))
    assert [expected in warning for warning in found] == ([True] if expected else [])


@pytest.mark.parametrize(
    ("rows", "state"),
    [
        (["|a|Standby Leader|in archive recovery|3", "|b|Replica|streaming|3"], "no-fault-shown"),
        (["|a|Standby Leader|streaming|3", "|b|Replica|in archive recovery|3"], "degraded"),
        ([*CITUS, "1|c|Leader|running|2", "1|d|Replica|streaming|2"], "no-fault-shown"),
        ([*CITUS, "1|c|Leader|running|2", "1|d|Replica|streaming|1"], "degraded"),
        ([*CITUS, "1|c|Replica|running|2"], "down"),
    ],
)
def test_a_standby_cluster_and_each_citus_group_have_their_own_leader(tmp_path, rows, state):
    titles = ("Group", "Member", "Role", "State", "TL")
    members = [dict(zip(titles, row.split("|"), strict=True), Cluster="c", Host="") for row in rows]
    (file := tmp_path / "list.json").write_text(json.dumps(members), encoding="utf-8")
    assert snapshot_of([file]).state == state
