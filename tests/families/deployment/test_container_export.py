"""The export of a whole cluster, against stand-ins for docker, kubectl and the containers."""

import json
import os
import re
import shlex
import subprocess
import sys

import pytest

import quorate
from benchmarks.databases import member_list
from benchmarks.kubernetes import READY
from tests.cli import running
from tests.families.databases.inputs import conditions, listing, unknown
from tests.sweeping import more

pytestmark = [
    pytest.mark.slow,
    running.posix_only,
    pytest.mark.usefixtures("asked_once", "without_fixes"),
]

SECRET = "hunter2"
NUMBERS = (1, 2, 3)
TOOLS = {
    # A container is a folder with its own programs and its own /proc.
    "bin/enter": """cd "$ROOT/$1"; shift; PATH=$PWD/bin:$PATH
        [ ! -f forbidden ] || { echo Forbidden >&2; exit 1; }
        [ "$1" = sh ] || exec "bin/$@"
        [ -d proc ] || { echo 'exec: "sh": executable file not found' >&2; exit 126; }
        sed "s|/proc/|'$PWD'/proc/|g; s|/dev/shm/|'$PWD'/|" | sh -s""",
    "bin/docker": """case $* in
        'compose ps -a -q') echo a b c ;;
        'compose exec -T --index 1 '*) shift 5; exec enter "$@" ;;
        inspect*State.Running*) for n in 1 2 3; do echo db-$n db-$n/1 true; done ;;
        inspect*Config.Env*) cat "$ROOT/$4/launch" ;;
        inspect*IPAddress*) for n in 1 2 3; do echo db-$n db 192.0.2.$n; done ;;
        *) exit 9 ;; esac""",
    "bin/kubectl": """[ "$1 $2" = '-n shop' ] || exit 9; shift 2; case $* in
        exec*) pod=$3; shift 6; exec enter $pod "$@" ;;
        'get pods'*) for n in 1 2 3; do echo db-$n main true; done ;;
        'get pod '*jsonpath*) cat "$ROOT/$3/pod" ;;
        'get pod '*envFrom*) cat "$ROOT/$3/launch" ;;
        'get pod '*) echo metadata.name=$3 ;;
        'get '*) ;;
        *) exit 9 ;; esac""",
}


def process(command, variables=()):
    return {
        "proc/self/mountinfo": "own",
        "proc/1/mountinfo": "own",
        "proc/1/cmdline": "\0".join([*command, ""]),
        "proc/1/environ": "\0".join([*variables, ""]),
    }


def etcd(n):
    health = "".join(f"http://192.0.2.{m}:2379 is healthy: took = 1ms\n" for m in NUMBERS)
    members = member_list(3).replace(" h", " db-").replace("db-ttp", "http")
    return {
        "launch": f"ETCD_ROOT_PASSWORD={SECRET}\nETCD_SERVICE_HOST=x\n--name\ndb-{n}\n"
        f"--data-dir=/data\n--auth-token={SECRET}\n--listen-peer-urls\nhttp://0.0.0.0:2380\n"
        f"--initial-advertise-peer-urls=http://192.0.2.{n}:2380\n"
        f"--listen-client-urls=http://0.0.0.0:2379\n"
        f"--advertise-client-urls=http://192.0.2.{n}:2379",
        "bin/etcd": "echo 'etcd Version: 3.5.17'; echo --data-dir --name",
        "bin/etcdctl": f"[ $1 = member ] && echo '{members}' || echo '{health}'",
    }


def patroni(n):
    variables = [f"PATRONI_NAME=db-{n}", f"PATRONI_SUPERUSER_PASSWORD={SECRET}", "PATH=bin"]
    members = listing("Leader", "Replica", "Replica")["list.txt"].replace("| h", "| db-")
    return {
        **etcd(n),
        **process([sys.executable, "/usr/bin/patroni", "generated"], variables),
        "proc/2/mountinfo": "own",
        "proc/2/cmdline": "\0".join(["etcd", *etcd(n)["launch"].split()[2:]]),
        "proc/2/environ": f"ETCD_ROOT_PASSWORD={SECRET}",
        "generated/~a.yaml": f"scope: shop\nrestapi: {{connect_address: '192.0.2.{n}:8008'}}",
        "generated/~b.yaml": "etcd3: {hosts: '192.0.2.1:2379,192.0.2.2:2379,192.0.2.3:2379'}",
        "bin/patronictl": f"[ $3 = list ] && echo '{members}' || echo 'loop_wait: 10'",
    }


def sentinel(n):
    online = "".join(rf"\nslave{m - 2}:ip=192.0.2.{m},port=6379,state=online" for m in (2, 3))
    role = (
        f"master{online}"
        if n == 1
        else r"slave\nmaster_host:db-1\nmaster_port:6379\nmaster_link_status:up"
    )
    return {
        **process(["redis-server *:6379"]),
        "proc/2/mountinfo": "own",
        "proc/2/cmdline": "redis-sentinel *:26379 [sentinel]",
        "launch": f"--requirepass\n{SECRET}",
        "made.conf": f"sentinel monitor shop 192.0.2.1 6379 2\nsentinel auth-pass shop {SECRET}",
        "bin/redis-cli": rf"""shift 3
            [ $1 = 26379 ] || [ "$REDISCLI_AUTH" = {SECRET} ] || exec echo NOAUTH
            case $* in
            26379\ INFO\ server) printf 'redis_version:7.2.4\nredis_mode:sentinel\nconfig_file:made.conf\n' ;;
            6379\ INFO*) printf 'redis_version:7.2.4\nrole:{role}\n' ;;
            *requirepass | *masterauth) printf '%s\n' $4 {SECRET} ;;
            *appendonly) printf '%s\n' $4 yes ;;
            *replicaof) [ {n} = 1 ] || printf '%s\n' $4 'db-1 6379' ;;
            esac""",  # noqa: E501
    }


def pod(n, machine):
    container = {"name": "main", "image": "registry.example/db:1", "args": [SECRET]}
    container["env"] = [{"name": "PASSWORD", "value": SECRET}]
    container["volumeMounts"] = [{"name": "data", "mountPath": "/data"}]
    volumes = [
        {"name": "data", "persistentVolumeClaim": {"claimName": f"data-{n}"}},
        {"name": "keys", "csi": {"driver": "vault", "volumeAttributes": {"key": SECRET}}},
    ]
    return {
        "apiVersion": "v1",
        "kind": "Pod",
        "metadata": {"name": f"db-{n}", "namespace": "shop", "annotations": {"a": SECRET}},
        "spec": {"nodeName": machine, "containers": [container], "volumes": volumes},
        "status": {"phase": "Running", "conditions": READY, "podIP": f"192.0.2.{n}"},
    }


def rendered(template, data):
    """Evaluate the part of kubectl's JSONPath that the script uses."""

    def field(found):
        value = data
        for key in (found[1] or found[3]).split("."):
            value = value.get(key, "") if value else ""
        if found[1]:
            return "".join(rendered(found[2], item) for item in value)
        return value if isinstance(value, str) else json.dumps(value)

    text = template.replace(r'{"\n"}', "\n")
    return re.sub(r"(?s)\{range \.([\w.]+)\[\*\]\}(.*?)\{end\}|\{\.([\w.]+)\}", field, text)


@pytest.fixture
def export(folder):
    def run(member, via, machines="abc", changes=None):
        script = running.quorate("export-script", member.__name__, "--via", via).stdout
        [template] = shlex.split(re.search(" template=(.*)", script)[1])
        files = dict(TOOLS)
        for n, machine in zip(NUMBERS, machines, strict=True):
            own = member(n) | {"pod": rendered(template, pod(n, machine))}
            files |= {f"db-{n}/{name}": text for name, text in own.items()}
        root = folder(files | (changes or {}))
        for tool in root.glob("**/bin/*"):
            tool.write_text(f"#!/bin/sh\n{tool.read_text()}\n")
            tool.chmod(0o755)
        for own in root.glob("*/proc/1"):
            (own / "cwd").symlink_to(own.parents[1])
        done = subprocess.run(
            ["sh", "-s", "--", "-o", "out", *(["-n", "shop"] if via == "kubectl" else [])],
            input=script,
            cwd=root,
            env={"ROOT": str(root), "PATH": f"{root}/bin:{os.defpath}"},
            capture_output=True,
            text=True,
            check=False,
        )
        assert SECRET not in done.stdout + done.stderr
        assert not [*root.glob("out.*"), *root.glob("*/quorate.*")]
        return done, root / "out"

    return run


def crash_verdict(path):
    return quorate.check(path, claims=["survives-crash(1)"]).results[0].verdict


@pytest.mark.parametrize(
    ("member", "via"),
    [
        *((etcd, "compose"), (etcd, "kubectl"), (patroni, "compose"), (sentinel, "kubectl")),
        *more([(patroni, "kubectl"), (sentinel, "compose")]),
    ],
)
def test_the_export_gets_a_verdict_and_has_no_secret(export, member, via):
    done, path = export(member, via)
    assert done.returncode == 0, done.stderr
    assert not [file for file in path.rglob("*.*") if SECRET in file.read_text()]
    loaded = quorate.load(path)
    assert (len(loaded.config.nodes), unknown(loaded)) == (3, "")
    if member is not sentinel:
        assert "ETCD_LISTEN_PEER_URLS=http" in (path / "db-1/etcd-1.env").read_text()
    assert ("restarted container" in conditions(loaded)) is (member is sentinel)
    assert crash_verdict(path) in {"proved", "proved on condition"}


def test_two_pods_on_one_node_fail(export):
    assert crash_verdict(export(etcd, "kubectl", "aab")[1]) == "refuted"


def test_an_option_from_a_config_map_is_not_guessed(export):
    launch = f"ETCD_FORCE_NEW_CLUSTER=$()\n{etcd(2)['launch']}"
    _, path = export(etcd, "kubectl", changes={"db-2/launch": launch})
    assert "options-from-valuefrom" in unknown(quorate.load(path))


@pytest.mark.parametrize(
    ("member", "changes", "reason"),
    [
        (etcd, {"db-2/forbidden": ""}, "No command can be run in db-2"),
        (etcd, {"db-2/bin/etcdctl": "exit 1"}, "ETCDCTL_OPTIONS"),
        (sentinel, {"db-1/launch": ""}, "REDISCLI_AUTH"),
        (patroni, {"db-1/generated/~a.yaml": f"a: [{SECRET}"}, "not a readable YAML file"),
    ],
)
def test_a_failure_leaves_nothing_behind(export, member, changes, reason):
    done, path = export(member, "compose", changes=changes)
    assert (done.returncode, path.exists()) == (2, False)
    assert reason in done.stderr
