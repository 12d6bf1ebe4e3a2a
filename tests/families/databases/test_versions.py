"""A setting that the user's version lacks has the effect that it has in the real program."""

import pytest

from benchmarks.databases import member_list
from quorate.families.sentinel.readers.releases import first_versions
from quorate.families.sentinel.readers.setups import canonical
from quorate.families.sentinel.settings import SETTINGS
from tests.families.databases.inputs import (
    PATRONI,
    SENTINEL,
    added,
    conditions,
    listing,
    notes,
    objections,
    swapped,
)
from tests.families.edited import example, fixture

VERSION_2 = example("patroni-synchronous").sub("etcd3:", "etcd:").without("patronictl-list.txt")
CORRUPT_CHECK = "--experimental-initial-corrupt-check"


def etcd(version, text):
    files = {"list.txt": member_list(3), "h1/etcd.service": text}
    release = version if version.count(".") == 2 else f"{version}.1"
    return files | ({"h1/version.txt": f"etcd Version: {release}"} if version else {})


def decisions(loaded):
    return "\n".join(edit.decision for edit in loaded.family.edits(loaded.config))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("version", "flags", "objection", "condition"),
    [
        ("3.6", CORRUPT_CHECK, "", ""),
        ("3.7", CORRUPT_CHECK, "etcd 3.7 has no flag", ""),
        ("", CORRUPT_CHECK, "", "older than 3.7"),
        ("3.7", "--feature-gates=InitialCorruptCheck=true", "", ""),
        ("3.5", "--feature-gates=InitialCorruptCheck=true", "etcd 3.5 has no flag", ""),
        ("3.7", "--experimental-corrupt-check-time=1h", "write --corrupt-check-time", ""),
        ("3.5", "--corrupt-check-time=1h", "write --experimental-corrupt-check-time", ""),
        ("3.6", "--enable-v2=false", "etcd 3.6 has no flag --enable-v2", ""),
        ("3.5", "--debug", "etcd 3.5 has no flag --debug", ""),
        ("", "--enable-v2 --log-format=json", "no version of etcd starts", ""),
        ("3.6", "--log-levels=info", "does not know the etcd flag", ""),
        ("3.5.7", "--tls-min-version=TLS1.2", "upgrade to 3.5.8", ""),
        ("3.5.8", "--tls-min-version=TLS1.2", "", ""),
        ("3.4.25", "--tls-min-version=TLS1.2", "", ""),
        ("3.4.31", "--next-cluster-version-compatible=true", "", ""),
        ("3.5.4", "--compact-hash-check-time=1m", "start; remove it", ""),
        ("3.6", "--feature-gates=InitialCorruptionCheck=true", "gate that it lacks", ""),
        ("", "--feature-gates=InitialCorruptionCheck=true", "gate that it lacks", ""),
        ("3.6", "--feature-gates=PriorityRequest=true", "gate that it lacks", ""),
        ("3.7", "--feature-gates=PriorityRequest=true,AllBeta=0,", "", ""),
        ("3.6", "--feature-gates=InitialCorruptCheck", "no valid value", ""),
        ("3.6", "--feature-gates=LeaseCheckpointPersist=true", "both gates", ""),
        ("3.6", "--feature-gates=LeaseCheckpointPersist=true,LeaseCheckpoint=true", "", ""),
    ],
)
def test_etcd_exits_on_a_flag_that_it_lacks(load, version, flags, objection, condition):
    loaded = load(etcd(version, f"ExecStart=/usr/bin/etcd {flags}"))
    assert objection in objections(loaded) if objection else not objections(loaded)
    assert condition in conditions(loaded) if condition else not conditions(loaded)


@pytest.mark.parametrize(("version", "is_ignored"), [("3.5", False), ("3.6", True), ("", False)])
def test_etcd_ignores_a_variable_that_it_lacks(load, version, is_ignored):
    assert (objections(load(etcd(version, "Environment=ETCD_PROXY=on"))) == "") is is_ignored


@pytest.mark.parametrize(("version", "is_defect"), [("3.5", False), ("3.6", True), ("3.8", False)])
def test_an_unknown_gate_in_a_variable_is_certain_only_in_a_known_version(load, version, is_defect):
    loaded = load(etcd(version, "Environment=ETCD_FEATURE_GATES=Novelty=true"))
    assert (bool(loaded.defects), bool(objections(loaded))) == (is_defect, version != "3.5")


@pytest.mark.parametrize(("tag", "starts"), [("v3.5.0", False), ("3.5.9-0", True), ("v3.5", True)])
def test_an_image_shows_the_patch_release_of_etcd(load, tag, starts):
    compose = fixture("deployments/minimal-etcd-image").sub(
        "etcd:v3.*", f"etcd:{tag}\n    command: etcd --tls-min-version TLS1.2"
    )
    assert (objections(load(compose.files())) == "") is starts


def test_members_with_different_patch_releases_show_their_minor_version(load):
    rows = (
        f"h{n}:2379, {n:016x}, 3.7.{n}, 20 kB, {str(n == 1).lower()}, false, 2, 8, 8, \n"
        for n in (1, 2)
    )
    files = etcd("", "etcd --enable-v2") | {"status.txt": "".join(rows)}
    assert "etcd 3.7 has no flag" in objections(load(files))


def test_an_image_or_a_status_shows_the_version_of_etcd(load):
    compose = fixture("deployments/minimal-etcd-image").sub(
        "    environment", "    command: etcd --enable-v2\n    environment"
    )
    status = {"status.txt": "h1:2379, 0000000000000001, 3.7.1, 20 kB, true, false, 2, 8, 8, "}
    assert "etcd 3.6 has no flag" in objections(load(compose.files()))
    assert "etcd 3.7 has no flag" in objections(load(etcd("", "etcd --enable-v2") | status))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("version", "enabled", "objection", "condition"),
    [
        ("3.5", "true", "", ""),
        ("3.5", "false", "set it to true", ""),
        ("3.6", "true", "to etcd3", ""),
        ("3.7", "false", "to etcd3", ""),
        ("", "false", "to etcd3", "older than 3.6"),
        ("", "true", "", "older than 3.6"),
    ],
)
def test_the_v2_api_ends_with_etcd_3_6(load, version, enabled, objection, condition):
    files = VERSION_2.add("*/etcd.yml", f"enable-v2: {enabled}")
    loaded = load(
        (files.add("version.txt", f"etcd Version: {version}.1") if version else files).files()
    )
    assert objection in objections(loaded) if objection else not objections(loaded)
    assert ("set it to true" in objections(loaded)) == (objection == "set it to true")
    assert ("older than 3.6" in conditions(loaded)) == bool(condition)


def test_the_version_of_etcd_counts_without_its_other_files(load):
    files = VERSION_2.without("*etcd.yml").without("member-list.txt")
    loaded = load(files.add("db1/version.txt", "etcd Version: 3.6.1").files())
    assert "to etcd3" in notes(loaded)["cannot-connect"]


@pytest.mark.parametrize(("version", "has_learners"), [("3.3", False), ("3.4", True)])
def test_advice_adds_a_learner_only_if_etcd_has_learners(load, version, has_learners):
    loaded = load({"list.txt": member_list(2), "version.txt": f"etcd Version: {version}.1"})
    steps = [
        step.text for edit in loaded.family.edits(loaded.config) for step in edit.commands.make
    ]
    assert any("member add" in step for step in steps)
    assert any("--learner" in step or "promote" in step for step in steps) is has_learners


@pytest.mark.slow
@pytest.mark.parametrize(("version", "has_failsafe"), [("2.1.4", False), ("3.0.0", True)])
def test_patroni_ignores_a_setting_that_it_lacks(load, version, has_failsafe):
    files = PATRONI | {"version.txt": f"$ patroni --version\npatroni {version}\n"}
    loaded = load(added(files, "failsafe_mode: true", "show-config.yml"))
    assert loaded.config.dynamic.failsafe_mode is has_failsafe
    assert ("ignored-key" in notes(loaded)) is not has_failsafe
    assert ("failsafe_mode" in decisions(load(files))) is has_failsafe


@pytest.mark.parametrize(("version", "mode"), [("3.3.2", "off"), ("4.0.1", "quorum")])
def test_patronis_version_settles_quorum_commit(load, version, mode):
    files = PATRONI | {"list.txt": None, "version.txt": f"patronictl version {version}"}
    loaded = load(added(files, "synchronous_mode: quorum", "show-config.yml"))
    assert (loaded.config.dynamic.synchronous_mode, loaded.config.promises_writes) == (mode, True)
    assert "4.0 or later" not in conditions(loaded)


def test_a_tag_that_only_some_members_know_is_unknown(load):
    files = listing("Leader", "Replica", "Replica", tags="failover_priority: 0")
    files["version.txt"] = "patronictl version 4.1.0\nh1: Patroni 3.1.0\nh2: Patroni 4.1.0"
    assert "3.1 ignores tags.failover_priority" in objections(load(PATRONI | files))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("image", "directive", "objection"),
    [
        ("redis:7", "--hide-user-data-from-log yes", ""),
        ("redis:7.2", "--hide-user-data-from-log yes", "Redis 7.2 has no directive"),
        ("redis:6", "--shutdown-timeout 5", "Redis 6 has no directive"),
        ("redis:latest", "--lookahead 8", ""),
        ("redis:latest", "--primaryauth ''", "write masterauth"),
        ("redis:4", "--replica-priority 5", "write slave-priority"),
        ("redis:8", "--lazyfree-everything yes", "unknown directive"),
        ("redis:8.2", "--lookahead 8", "Redis 8.2 has no directive"),
        ("redis:8.4", "--lookahead 8", ""),
        ("redis:8.4", "--maxmemory-policy allkeys-lrm", "Redis 8.4 has no maxmemory-policy"),
        ("redis:8", "--maxmemory-policy allkeys-lrm", ""),
        ("valkey/valkey:9", "--maxmemory-policy allkeys-lrm", "Valkey 9 has no maxmemory-policy"),
        ("valkey/valkey:8.1", "--mptcp no", "Valkey 8.1 has no directive"),
        ("valkey/valkey:8.1", "--log-format logfmt", ""),
        ("valkey/valkey:9.1", "--lookahead 8", "Valkey 9.1 has no directive"),
        ("valkey/valkey:9.0", "--hash-seed a", "Valkey 9.0 has no directive"),
        ("valkey/valkey:9", "--hash-seed a --mptcp no --import-mode no --rdma-port 0", ""),
        ("valkey/valkey:9", "--import-mode yes", "does not model"),
        ("valkey/valkey:9", "--mptcp yes", "does not model"),
    ],
)
def test_redis_exits_on_a_directive_that_it_lacks(load, image, directive, objection):
    service = f"  cache1:\n    image: {image}\n    command: redis-server {directive}\n"
    files = fixture("deployments/minimal-redis-image").sub("  cache1:\n.*\n", service).files()
    found = objections(load(files))
    assert objection in found if objection else not found


@pytest.mark.parametrize(
    ("info", "is_accepted"),
    [
        ("redis_version:8.0.0", False),
        ("redis_version:7.2.4\nvalkey_version:9.0.0", True),
        ("redis_version:7.2.4", True),
    ],
)
def test_info_tells_valkey_from_redis(load, info, is_accepted):
    files = added(SENTINEL, "mptcp no", "h1/redis.conf") | {"h1/info.txt": info}
    assert (objections(load(files)) == "") is is_accepted


def test_advice_for_redis_4_uses_its_own_names(load):
    files = swapped(SENTINEL, "replicaof", "slaveof") | {"h1/info.txt": "redis_version:4.0.14"}
    loaded = load(files)
    steps = [
        step.text for edit in loaded.family.edits(loaded.config) for step in edit.commands.make
    ]
    assert any("SLAVEOF" in step for step in steps)
    assert not any("REPLICAOF" in step for step in steps)


def test_only_directives_for_debugging_have_no_entry():
    names = {*first_versions("Redis"), *first_versions("Valkey")}
    assert {name for name in names if not SETTINGS.entry(canonical(name))} == {
        "client-default-resp",
        "debug-context",
        "key-load-delay",
        "loading-process-events-interval-bytes",
        "req-res-logfile",
        "use-exit-on-panic",
        "watchdog-period",
    }
