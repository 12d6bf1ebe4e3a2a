"""The wait and the data loss of etcd, Patroni and Sentinel after one fault."""

from dataclasses import replace
from pathlib import Path

import pytest

import quorate
from quorate.checker.faults import Detail, Step, steps_in
from quorate.checker.takeovers import Objectives, Recovery, Takeover
from quorate.checker.waits import Wait
from quorate.families.etcd.family import Etcd
from quorate.families.kit.spec_family import SpecFamily
from quorate.families.kit.takeovers import answered
from tests.families.databases import inputs
from tests.families.databases.inputs import added, notes, swapped
from tests.oracles.database_files import ETCD, PATRONI, SENTINEL, changed, without

pytestmark = pytest.mark.slow

DEPLOYMENTS = Path(__file__).parents[2] / "testdata" / "deployments"
UNLISTED = without(PATRONI, "patronictl-list.txt")
COMMIT = "postgresql.parameters.synchronous_commit"
MASTER = "192.0.2.1"


def patroni(files=PATRONI, **settings):
    return changed(files, "show-config.yml", settings)


def election(milliseconds, host="*", files=ETCD):
    return changed(files, f"{host}/etcd.yml", {"election-timeout": milliseconds})


def sentinels(*seconds):
    files = inputs.SENTINEL
    for number, value in enumerate(seconds, 1):
        line = f"sentinel down-after-milliseconds shop {value * 1000}"
        files = added(files, line, f"h{number}/sentinel.conf")
    return files


def what_if(loaded, step):
    answer = loaded.family.what_if(loaded, steps_in([step]), detail=Detail.OUTCOMES).with_doubts()
    return answered(Takeover(Step("crash").spelled(step), "", Recovery.AUTOMATIC, Wait()), answer)


def takeovers(loaded):
    return [*loaded.family.takeovers(loaded, required_only=True)]


def ends(wait):
    return None if wait.unknown else (wait.least, wait.most)


def longest(loaded):
    return ends(Wait.either(takeover.wait for takeover in takeovers(loaded)))


@pytest.mark.parametrize(
    ("files", "step", "expected"),
    [
        (ETCD, "isolate cp1", (0.8, 2)),
        (ETCD, "freeze cp1", (0.8, 2)),
        (ETCD, "shutdown cp1", (0, 0)),
        (election(5000, "cp2"), "crash cp1", (0.8, 10)),
        (election(5000, "cp2"), "crash cp2", (0.8, 2)),
        (election("${TIMEOUT}"), "crash cp1", None),
        (without(ETCD, "cp2/*"), "crash cp1", None),
        (PATRONI, "crash db1", (20, 37)),
        (PATRONI, "shutdown db1", (0, 6)),
        (PATRONI, "crash db2", (0, 43)),
        (PATRONI, "shutdown db2", (0, 10)),
        (PATRONI, "kill postgres on db1 for good", (0, 320)),
        (PATRONI, "kill patroni on db2", (0, 0)),
        (patroni(primary_start_timeout=0), "kill postgres on db1 for good", (0, 14)),
        (patroni(ttl=10), "crash db1", (19, 27)),
        (patroni(ttl=60, primary_race_backoff=5), "crash db1", (50, 72)),
        (patroni(primary_race_backoff="${BACKOFF}"), "crash db1", None),
        (patroni(UNLISTED, synchronous_mode="quorum"), "crash db2", (20, 37)),
        (without(PATRONI, "*/etcd.yml"), "crash db1", None),
        (sentinels(), f"isolate {MASTER}", (29, 33)),
        (sentinels(), "crash 192.0.2.2", (0, 0)),
        (sentinels(60, 5, 20), f"shutdown {MASTER}", (19, 23)),
        (sentinels(10, 5, 20), f"kill redis on {MASTER} for good", (9, 13)),
        (swapped(sentinels(60, 5, 20), "6379 2", "6379 1"), f"crash {MASTER}", (4, 8)),
    ],
)
def test_the_wait_follows_the_timers(load, files, step, expected):
    takeover = what_if(load(files), step)
    assert (ends(takeover.wait), takeover.outages) == (expected, ())


@pytest.mark.parametrize(
    ("files", "step", "expected"),
    [
        (ETCD, "crash cp1", "none"),
        (ETCD, "crash cp1,cp2", "recent-writes"),
        (ETCD, "crash cp1,cp2,cp3", "all"),
        (changed(ETCD, "*/etcd.yml", {"unsafe-no-fsync": True}), "crash cp1", "unknown"),
        (changed(ETCD, "*/etcd.yml", {"data-dir": "/dev/shm/etcd"}), "crash cp1", "unknown"),
        (PATRONI, "isolate db1", "none"),
        (PATRONI, "crash db1,db2", "recent-writes"),
        (patroni(UNLISTED, synchronous_node_count=2), "crash db1,db2", "none"),
        (patroni(UNLISTED, synchronous_mode=False), "crash db1", "recent-writes"),
        (patroni(**{COMMIT: "local"}), "crash db1", "recent-writes"),
        (patroni(**{COMMIT: "off"}), "crash db2", "none"),
        (patroni(**{COMMIT: "remote_write"}), "crash db1", "unknown"),
        (SENTINEL, "crash cache1", "recent-writes"),
        (SENTINEL, "crash cache2", "none"),
        (patroni(UNLISTED, synchronous_mode=False, pause=True), "isolate db1", "recent-writes"),
    ],
)
def test_the_data_answer_follows_the_replication(load, files, step, expected):
    assert what_if(load(files), step).data.loss.value == expected


@pytest.mark.parametrize(
    "files",
    [
        election(5000, "cp2"),
        election(3000, "db2", PATRONI),
        changed(UNLISTED, "db3/patroni.yml", {"tags.nofailover": True, "tags.nosync": True}),
        changed(UNLISTED, "db3/patroni.yml", {COMMIT: "local"}),
        sentinels(5, 5, 20),
    ],
)
def test_the_quick_estimates_agree_with_what_if_from_every_start(load, monkeypatch, files):
    loaded = load(files)
    estimates = [*loaded.family.takeovers(loaded, required_only=False)]
    monkeypatch.setattr(type(loaded.family), "present", SpecFamily.present)
    for quick in estimates:
        full = what_if(loaded, quick.step)
        assert ends(quick.wait) == ends(full.wait)
        assert (quick.data.loss, quick.outages) == (full.data.loss, full.outages)


def test_a_family_without_the_hooks_has_unknown_answers(load, monkeypatch):
    monkeypatch.delattr(Etcd, "wait")
    monkeypatch.delattr(Etcd, "data_loss")
    answers = {(ends(t.wait), t.data.loss.value) for t in takeovers(load(ETCD))}
    assert answers == {(None, "unknown")}


@pytest.mark.parametrize(
    ("name", "expected"),
    [
        ("minimal-autobase", (20, 49)),
        ("minimal-kubespray", (4.5, 10)),
        ("minimal-bitnami-redis", (59, 63)),
        ("crunchy-required", (20, 44)),
    ],
)
def test_a_deployment_has_its_projects_timers_and_the_objectives(tmp_path, name, expected):
    (settings := tmp_path / "with.toml").write_text('[objectives]\ntakeover = "1min"\n')
    loaded = quorate.load(DEPLOYMENTS / name, supplement=settings)
    assert loaded.family.objectives(loaded.config) == Objectives(60)
    assert longest(loaded) == expected


@pytest.mark.parametrize(
    ("name", "domain", "outages"),
    [
        ("preferred", "kubernetes.io/hostname", {"crash", "isolate", "lose-site"}),
        ("required", "kubernetes.io/hostname", {"lose-site"}),
        ("required", "topology.kubernetes.io/zone", set()),
    ],
)
def test_the_takeovers_cover_every_placement(folder, tmp_path, name, domain, outages):
    files = {"manifest.yaml": (DEPLOYMENTS / f"statefulset-{name}/manifest.yaml").read_text()}
    (settings := tmp_path / "with.toml").write_text("[survives]\nsite = 1\n")
    path = folder(swapped(files, "kubernetes.io/hostname", domain))
    answers = takeovers(quorate.load(path, supplement=settings))
    assert {takeover.fault.kind for takeover in answers} == {"crash", "isolate", "lose-site"}
    assert {takeover.fault.kind for takeover in answers if takeover.outages} == outages


@pytest.mark.parametrize(
    ("files", "time"),
    [
        (patroni(ttl=30000), "8 h 20 min"),
        (patroni(**{"postgresql.parameters.wal_sender_timeout": 60}), "0.06 s"),
        (changed(ETCD, "*/etcd.yml", {"heartbeat-interval": 1}), "0.001 s"),
        (sentinels(30000), "8 h 20 min"),
        (added(sentinels(), "sentinel failover-timeout shop 1800", "sentinel.conf"), "1.8 s"),
    ],
)
def test_a_timer_in_the_wrong_unit_gets_a_warning(load, files, time):
    assert f"({time})" in notes(load(files))["unusual-timer"]


@pytest.mark.parametrize(
    ("files", "upper_ends"),
    [
        (election(5000), [5, 2]),
        (patroni(ttl=60), [73, 58, 43, 33, 28, 27]),
        (sentinels(), [23, 13, 8]),
        (SENTINEL, [8]),
    ],
)
def test_the_edits_shorten_the_wait_and_break_no_timer_rule(load, files, upper_ends):
    loaded = load(files)
    family = loaded.family
    configs = [edit.config for edit, _ in family.objective_edits(loaded.config)]
    assert [longest(replace(loaded, config=config))[1] for config in configs] == upper_ends
    for config in configs:
        assert not family.timer_notes(config, None)
        assert family.dump(config) != family.dump(loaded.config)
