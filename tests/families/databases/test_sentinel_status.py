"""What the running processes report, and how the export collects it without passwords."""

import os
import subprocess

import pytest

import quorate
from quorate.families.sentinel.settings import export_script
from quorate.inputs.present_state import with_state
from tests.cli.running import posix_only
from tests.families.databases.inputs import SENTINEL, added, notes, objections, swapped, unknown
from tests.families.databases.test_sentinel import output, rewritten
from tests.families.databases.test_sentinel_access import PASSWORD, USERS, both, hashed

RUNNING = rewritten(1, 2, 3)
REFUSED = "Could not connect to Redis at 127.0.0.1:{}: Connection refused\n"
REPLICA = "role:slave\nmaster_host:192.0.2.1\nmaster_port:6379\nmaster_link_status:"
MISTYPED = [
    "requirepass=swordfish # old",
    "requirepassswordfish x",
    "swordfish",
    "sentinel swordfish shop",
    "sentinel auth-pass swordfish",
    "sentinel auth-pass swordfish shop",
    "sentinel auth-pass=swordfish shop",
    "masteruser copy swordfish",
    "port 26379 # swordfish",
    "replicaof redis://:swordfish@192.0.2.1 6379",
]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("more", "text"),
    [
        ({"a.txt": "OK 3 usable Sentinels.", "h2/a.txt": f"{REPLICA}up"}, ""),
        ({"a.txt": "$ redis-cli sentinel ckquorum jobs\nNOQUORUM 1 usable Sentinels."}, ""),
        ({"a.txt": "OK 2 usable Sentinels."}, "finds 2 usable sentinels, not 3"),
        ({"a.txt": "(error) NOQUORUM 3 usable Sentinels."}, "cannot authorise"),
        ({"h2/a.txt": f"{REPLICA}down"}, "link to the master is down"),
        ({"a.txt": "role:master\nslave0:ip=192.0.2.2,state=online"}, "1 of 2 replicas"),
        ({"h2/a.txt": "sentinel_masters:1\nsentinel_tilt:1"}, "TILT"),
        ({"h1/a.txt": REFUSED.format(6379)}, "the master is down"),
        (output("ip 192.0.2.1 port 6379 flags s_down,master quorum 2"), "cannot reach"),
        (output("ip 192.0.2.1 port 6379 flags master,failover_in_progress quorum 2"), "flags"),
        (output("ip 192.0.2.2 port 6379 flags slave master-link-status err"), "no link"),
        (output("ip 192.0.2.2 port 6379 flags slave"), "no link"),
        (output("ip 192.0.2.2 port 26379 flags sentinel"), "only 1 of 2 sentinels"),
        ({"a.txt": "role:slave\n"}, "is not shown"),
        ({"h2/a.txt": "sentinel_masters:0\nsentinel_tilt:0"}, "does not list the master"),
    ],
)
def test_a_degraded_cluster_is_not_proved_to_survive(load, more, text):
    loaded = load(RUNNING | more)
    assert [*notes(loaded)] == (["not-ready"] if text else [])
    assert text in (loaded.why_survival_is_unknown or "")


@pytest.mark.slow
@pytest.mark.parametrize("name", ["shop", "jobs"])
@pytest.mark.parametrize(
    "status",
    [
        "name\nshop\nip\n192.0.2.1\nport\n6379\nflags\nmaster\nquorum\n2\n"
        "name\n{}\nip\n192.0.2.1\nport\n6379\nflags\ns_down,o_down,master\nquorum\n2\n"
        "link-pending-commands\n0\n",
        "sentinel_masters:2\nsentinel_tilt:0\n"
        "master0:name=shop,status=ok,address=192.0.2.1:6379,slaves=2,sentinels=3\n"
        "master1:name={},status=odown,address=192.0.2.1:6379,slaves=2,sentinels=3\n",
    ],
)
def test_only_the_state_of_its_own_master_makes_a_cluster_down(load, name, status):
    shown = with_state(load(RUNNING | {"a.txt": status.format(name)})).unhealthy_state
    assert (shown and shown.state) == ("down" if name == "shop" else None)


@pytest.mark.parametrize("files", [SENTINEL, RUNNING])
def test_a_dead_sentinel_has_no_vote_but_counts_for_the_majority(load, files):
    config = load(files | {"h3/a.txt": REFUSED.format(26379)}).config
    assert [sentinel.gone for sentinel in config.sentinels] == [("192.0.2.3",)] * 2


def test_the_outdated_files_of_a_dead_host_do_not_contradict_the_others(load):
    files = swapped(RUNNING, "monitor shop 192.0.2.1", "monitor shop 192.0.2.3", "h3/sentinel.conf")
    files = added(files, "replicaof no one", "h3/redis.conf")
    loaded = load(files | {f"h3/{port}.txt": REFUSED.format(port) for port in (6379, 26379)})
    assert (loaded.config.names, unknown(loaded)) == (("192.0.2.1", "192.0.2.2"), "")


def test_ckquorum_shows_that_a_sentinel_without_a_file_runs(load):
    loaded = load(rewritten(1, 2, 3, 9) | {"a.txt": "OK 4 usable Sentinels."})
    assert (len(loaded.config.sentinels), loaded.notes) == (4, ())


def test_running_settings_win_over_the_file(load):
    loaded = load(RUNNING | {"h2/a.txt": "appendonly \nno\nsave \n\nreplica-priority \n0\n"})
    server = loaded.config.servers[1]
    assert (server.persistence, server.priority) == ("none", 0)
    assert [*notes(loaded)] == ["unsaved-setting"]
    assert "not-read" in notes(load(RUNNING | {"a.txt": "appendonly\nno\n"}))


@pytest.mark.slow
@pytest.mark.parametrize("line", MISTYPED)
def test_a_mistyped_password_is_not_repeated(load, line):
    try:
        loaded = load(both("", line))
    except quorate.InputError as error:
        said = str(error)
    else:
        assert unknown(loaded) or loaded.defects
        said = repr(loaded.config) + repr(notes(loaded))
    assert "swordfish" not in said


@pytest.fixture
def export(folder, tmp_path):
    """Runs the export script for each host, with a shell script in place of redis-cli."""

    def run(files, cli=""):
        source, target = folder(files), tmp_path / "export"
        tools = folder({"uname": '#!/bin/sh\necho "$HOST"', "redis-cli": f"#!/bin/sh\n{cli}"})
        for tool in tools.iterdir():
            tool.chmod(0o755)
        for host in source.iterdir():
            variables = {"HOST": host.name, "PATH": f"{tools}{os.pathsep}{os.environ['PATH']}"}
            command = ["sh", "-c", export_script(), "sh", target, "redis.conf", "sentinel.conf"]
            subprocess.run(command, cwd=host, env=variables, check=True)
        assert not [path for path in target.glob("*/*") if "swordfish" in path.read_text()]
        return quorate.load(target)

    return run


@pytest.mark.slow
@posix_only
@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (USERS, ""),
        (both(hashed('swordfish "x'), "", swapped(PASSWORD, "new", r'"swordfish \"x"')), ""),
        (both(hashed("old"), "", PASSWORD), "auth-pass does not match"),
        (both("", "\n".join(MISTYPED), PASSWORD), "mistyped"),
        (
            added(PASSWORD, "include more/*.conf", "h2/redis.conf")
            | {"h2/more/a.conf": "aclfile a.acl", "h2/a.acl": "user default on >swordfish +@all"},
            "auth-pass does not match",
        ),
    ],
)
def test_an_export_shows_which_logins_work(export, files, reason):
    loaded = export(files)
    said = objections(loaded)
    assert reason in said if reason else not said
    assert "the hidden passwords match across hosts" in loaded.conditions


@pytest.mark.slow
@posix_only
def test_an_export_has_the_running_state(export):
    cli = f"""[ "$4" != 6379 ] || [ "$REDISCLI_AUTH" = swordfish ] || exit 1
    case "$HOST $*" in
        h3*26379*) echo '{REFUSED.format(26379)}' >&2 ;;
        *26379*INFO) printf '%s\\n' redis_version:8.0.0 sentinel_masters:1 \\
            master0:name=shop,status=ok,address=192.0.2.1:6379,slaves=2,sentinels=3 ;;
        h1*INFO) printf '%s\\n' redis_version:8.0.0 role:master errorstat_NOAUTH:count=1 \\
            slave0:ip=192.0.2.2,port=6379,state=online,offset=9,lag=0 \\
            slave1:ip=192.0.2.3,port=6379,state=online,offset=9,lag=0 ;;
        *INFO) printf '%s\\n' redis_version:8.0.0 role:slave master_host:192.0.2.1 \\
            master_port:6379 master_link_status:up ;;
        *CKQUORUM*) echo OK 2 usable Sentinels. ;;
        h2*priority) printf 'replica-priority\\n7\\n' ;;
    esac"""
    logins = "requirepass swordfish\nmasterauth swordfish", "sentinel auth-pass shop swordfish"
    loaded = export(both(*logins, RUNNING), cli)
    assert [server.priority for server in loaded.config.servers] == [100, 7, 100]
    assert [sentinel.gone for sentinel in loaded.config.sentinels] == [("192.0.2.3",)] * 2
    assert {*notes(loaded)} == {"remembered", "unsaved-setting", "hidden-passwords"}
