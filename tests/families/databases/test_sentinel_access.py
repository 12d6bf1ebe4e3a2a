"""Settings with which the processes do not start or cannot talk, and their healthy twins."""

from hashlib import sha256
from random import Random

import pytest

from benchmarks.databases import sentinel_files
from quorate.families.sentinel.settings import ABOUT_A_MASTER, SENTINEL_DEFAULTS, SETTINGS
from tests.families.databases.inputs import SENTINEL, added, conditions, swapped, unknown

PROTECTED = swapped(SENTINEL, "protected-mode no\n", "")
UNBOUND = swapped(PROTECTED, "bind", "replica-announce-ip", "redis.conf")
TLS = "port 0\ntls-cert-file a\ntls-key-file b\ntls-ca-cert-file c\ntls-replication yes\ntls-port "
MONITOR = "+multi +slaveof +ping +exec +subscribe +config|rewrite +publish +info +client"


def both(server, sentinel, files=SENTINEL):
    return added(added(files, server, "redis.conf"), sentinel, "sentinel.conf")


def hashed(password):
    return f"user default on #{sha256(password.encode()).hexdigest()} ~* &* +@all"


def versioned(files, version):
    return files | {f"h{n}/info.txt": f"redis_version:{version}\n" for n in (1, 2, 3)}


PASSWORD = both("requirepass new\nmasterauth new", "sentinel auth-pass shop new", PROTECTED)
USERS = both(
    "requirepass a\nmasteruser copy\nmasterauth b\nuser copy on >b +psync +replconf +ping\n"
    f"user watch on >c &__sentinel__:hello {MONITOR}",
    "sentinel auth-user shop watch\nsentinel auth-pass shop c",
)
SECURE = both(f"{TLS}6379", f"{TLS}26379")
ACL_FILE = added(PASSWORD, "aclfile /etc/redis/users.acl", "h2/redis.conf")
RENAMED = both("rename-command config other", "sentinel rename-command shop CONFIG OTHER")
NO_CHANNELS = sentinel_files(3, "user default on nopass ~* +@all")


@pytest.mark.slow
@pytest.mark.parametrize(
    "files",
    [
        PASSWORD,
        USERS,
        RENAMED,
        both('rename-command FLUSHALL ""\nrename-command REPLICAOF ""', ""),
        both('rename-command SLAVEOF ""', "sentinel rename-command shop SLAVEOF REPLICAOF"),
        both(hashed("new"), "", PASSWORD),
        both("", "requirepass s"),
        both("", "sentinel auth-pass shop unneeded"),
        both("acl-pubsub-default allchannels", "", NO_CHANNELS),
        both("dir /var/lib/redis\nmaxmemory 2gb\nsave 60 1", "dir /run/redis"),
        ACL_FILE | {"h2/users.acl": hashed("new")},
        versioned(PROTECTED, "6.2.6"),
        versioned(swapped(SENTINEL, "bind", "bind 127.0.0.1", "redis.conf"), "7.0.15"),
    ],
)
def test_a_working_cluster_raises_no_doubt(load, files):
    loaded = load(files)
    assert (loaded.notes, conditions(loaded)) == ((), "")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (versioned(both("protected-mode yes", ""), "7.0.15"), "protected-mode refuses"),
        (versioned(NO_CHANNELS, "8.0.1"), "from discovering each other"),
        (added(PASSWORD, hashed("old"), "h2/redis.conf"), "auth-pass does not match"),
        (ACL_FILE | {"h2/users.acl": hashed("old")}, "auth-pass does not match"),
        (ACL_FILE | {"h2/users.acl": "user other on"}, "masterauth does not match"),
        (swapped(USERS, "sentinel auth-", "#"), "auth-pass does not match"),
        (swapped(USERS, "watch on", "watch off"), "auth-pass does not match"),
        (swapped(USERS, "+client", "+client -@pubsub"), "denies PUBLISH"),
        (swapped(USERS, "+psync", ""), "denies PSYNC"),
        (both("masterauth unneeded", ""), "masterauth does not match"),
        (added(SENTINEL, "requirepass s", "h2/sentinel.conf"), "cannot vote"),
        (swapped(SECURE, "tls-replication yes", "", "sentinel.conf"), "needs tls-port and"),
        (swapped(SECURE, "tls-replication yes", ""), "port 0"),
        (swapped(SECURE, "tls-key-file b", ""), "lacks tls-cert-file or tls-key-file"),
        (both("tls-protocols TLSv1.2", "tls-protocols TLSv1.3", SECURE), "in common"),
        (both("", "sentinel parallel-syncs mymaster 1"), "does not monitor"),
        (both("", "sentinel monitor shop 192.0.2.1 6379 2"), "declared twice"),
        (both("sentinel announce-port 1", ""), "has a sentinel directive"),
        (both("timeout 0 # never", ""), "a comment on its line"),
        (both("appendfsync sometimes", ""), "use always, everysec or no"),
        (both("bind-source-addr 127.0.0.1", ""), "no host is reachable"),
        (swapped(PASSWORD, "masterauth new", "", "h1/redis.conf"), "masterauth is missing"),
        (both("requirepass a\nmasterauth a", ""), "auth-pass does not match"),
        (both('rename-command CONFIG ""', ""), "CONFIG is disabled"),
        (both("rename-command CONFIG other", ""), "add `sentinel rename-command"),
        (swapped(RENAMED, "OTHER", "third", "h2/sentinel.conf"), "CONFIG is renamed"),
        (swapped(RENAMED, "rename-", "#", "h2/redis.conf"), "a server does not"),
        (added(SENTINEL, "bind 127.0.0.1 -::1", "h2/redis.conf"), "no other host reaches"),
        (both("protected-mode yes", "", UNBOUND), "protected-mode refuses"),
        (both("", f"sentinel myid {0:040}"), "same myid"),
        (both("", "sentinel announce-ip 127.0.0.1"), "announced"),
        (swapped(SENTINEL, "shop 192.0.2.1", "shop 127.0.0.1", "h1/sentinel.conf"), "loopback"),
        (swapped(SENTINEL, "protected-mode no", "protected-mode off"), "use yes or no"),
        (both("min-slaves-max-lag 10s", ""), "use a whole number"),
    ],
)
def test_a_certain_defect_has_its_line_and_a_remedy(load, files, reason):
    [defect] = (note for note in load(files).defects if reason in note.text)
    assert defect.place.line
    assert "; " in defect.text


def test_a_sentinel_ignores_the_unit_of_a_number(load):
    loaded = load(both("", "sentinel down-after-milliseconds shop 5s"))
    assert {sentinel.down_after for sentinel in loaded.config.sentinels} == {5}
    assert {note.id for note in loaded.notes} == {
        "unusual-timer",
        "fallback-value",
        "short-down-after",
        "not-modelled",
    }


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (added(SENTINEL, "replica-announce-ip h2", "h2/redis.conf"), "resolve-hostnames"),
        (added(SENTINEL, "replica-announce-port 7000", "h2/redis.conf"), "does not listen"),
        (versioned(PROTECTED, "7.0.15"), "on by default"),
        (UNBOUND, "protected-mode refuses"),
        (swapped(PROTECTED, "bind", "bind 127.0.0.1"), "work in no Redis version"),
        (both("min-replica-max-lag 5", ""), "does not know"),
        (both("maxclients 4", ""), "so low"),
        (both("dir /dev/shm/redis", ""), "in memory"),
        (added(SENTINEL, "port 6380", "h1/redis.conf"), "do not monitor the address and port"),
        (swapped(PASSWORD, "masterauth new", "masterauth ${SECRET}"), "masterauth does not"),
        (swapped(PASSWORD, "masterauth new", "include secrets.conf"), "masterauth is missing"),
        (swapped(USERS, "+psync", "(+psync)"), "denies PSYNC"),
        (both("maxmemory {{memory}}", ""), "placeholder"),
        (both("rename-command PING p", "sentinel rename-command shop PING p"), "may need it"),
    ],
)
def test_a_possible_defect_is_unknown(load, files, reason):
    loaded = load(files)
    assert not loaded.defects
    assert reason in (unknown(loaded) or loaded.why_survival_is_unknown)


@pytest.mark.parametrize(
    ("files", "condition"),
    [
        (PROTECTED, "older than 7"),
        (NO_CHANNELS, "older than 7"),
        (swapped(SENTINEL, "bind", "bind 127.0.0.1"), "7 or later"),
        (SECURE, "certificates"),
        (ACL_FILE, "the ACLs allow"),
    ],
)
def test_what_the_files_cannot_show_is_a_condition(load, files, condition):
    loaded = load(files)
    assert condition in " ".join([conditions(loaded), *loaded.conditions])
    assert (unknown(loaded), loaded.why_survival_is_unknown) == ("", None)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(12))
def test_writing_out_defaults_changes_nothing(load, seed):
    draw, version = Random(seed), [(6, 2), (8, 0)][seed // 6]
    files = [SENTINEL, PROTECTED, UNBOUND, USERS, SECURE, NO_CHANNELS][seed % 6]
    files = versioned(files, "{}.{}.0".format(*version))
    longer = dict(files)
    for file in (name for name in files if name.endswith(".conf")):
        defaults = {d.name: d.value for d in SETTINGS.defaults if d.applies_to(version)}
        del defaults["protected-mode"]  # Docker's image has another default.
        if "sentinel" in file:
            defaults |= SENTINEL_DEFAULTS
        for name, value in defaults.items():
            words = name.replace(".", " ") + " shop" * (name in ABOUT_A_MASTER)
            fits = "sentinel" in file or "sentinel" not in name
            if fits and f"\n{words} " not in f"\n{files[file]}" and draw.random() < 0.7:
                longer[file] += f"{words} {value or repr('')}\n"
    before, after = load(files), load(longer)
    assert (before.config, before.conditions) == (after.config, after.conditions)


def test_a_new_sentinel_gets_the_login_and_is_checked(load):
    loaded = load(added(USERS, "sentinel resolve-hostnames yes", "sentinel.conf"))
    edit = next(e for e in loaded.family.edits(loaded.config) if "a sentinel" in e.decision)
    assert [s.text.split("SENTINEL ")[1] for s in edit.commands.make if "SENTINEL" in s.text] == [
        "CONFIG SET resolve-hostnames yes",
        "MONITOR shop 192.0.2.1 6379 2",
        "SET shop auth-user <user>",
        "SET shop auth-pass <password>",
        "SET shop down-after-milliseconds 30000",
        "CKQUORUM shop",
    ]
