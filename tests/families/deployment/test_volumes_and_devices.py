"""What a Compose service gives its container: storage for the data, and a watchdog."""

from pathlib import Path

import pytest

import quorate
from tests.families.databases.inputs import added, conditions, notes, swapped, unknown

pytestmark = pytest.mark.slow

DEPLOYMENTS = Path(__file__).parents[2] / "testdata/deployments"


def project(name):
    return {path.name: path.read_text("utf-8") for path in (DEPLOYMENTS / name).iterdir()}


SOUND, REDIS = project("patroni-on-volumes"), project("published-ports")
COMMAND, DATA_DIR = "command: patroni /etc/patroni.yml", "/var/lib/postgresql/data"
IMAGE = "image: registry.example.com/patroni:4.0.4"
UNMOUNTED = swapped(SOUND, "/var/lib/postgresql]", "/backups]")
WATCHED = added(SOUND, "watchdog: {mode: required}", "db.yml")


def with_key(line, files=SOUND):
    return swapped(files, COMMAND, f"{COMMAND}\n    {line}")


def with_mount(mount, files=SOUND):
    return swapped(files, "volumes: [./db.yml", f"volumes: [{mount}, ./db.yml")


def built(dockerfile, files=SOUND):
    return swapped(files, IMAGE, "build: .") | {"Dockerfile": dockerfile}


def without_any_volume(files):
    for name in ("db1", "db2"):
        files = swapped(files, f", {name}:/var/lib/postgresql", "")
    return files


def storage(loaded):
    """Say in a word what is known about the least durable data."""
    if any(host.volatile for host in loaded.config.nodes):
        return "volatile"
    if "persists" in unknown(loaded):
        return "unknown"
    if "anonymous-volume" in notes(loaded):
        return "anonymous"
    assert not unknown(loaded)
    return "assumed" if "keeps its data" in conditions(loaded) else "persistent"


NO_DATA_DIR = swapped(SOUND, DATA_DIR, "$PGDATA")
STORAGE = {
    "a named volume": (SOUND, "persistent"),
    "another directory": (swapped(SOUND, DATA_DIR, "/pgdata"), "volatile"),
    "a similar name": (swapped(SOUND, DATA_DIR, "/var/lib/postgresql16/data"), "volatile"),
    "a parent": (swapped(SOUND, DATA_DIR, "/var/lib/postgresql/../pg"), "volatile"),
    "another mount point": (UNMOUNTED, "volatile"),
    "a log outside": (swapped(SOUND, "[data-", "[waldir=/wal, data-"), "volatile"),
    "a log inside": (
        swapped(SOUND, "[data-", "[waldir=/var/lib/postgresql/wal, data-"),
        "persistent",
    ),
    "tmpfs for the data": (with_key(f"tmpfs: {DATA_DIR}:size=1g"), "volatile"),
    "tmpfs for the log": (with_key(f"tmpfs: [{DATA_DIR}/pg_wal]"), "volatile"),
    "tmpfs elsewhere": (with_key(f"tmpfs: [/tmp, /run, {DATA_DIR}/pg_stat_tmp]"), "persistent"),
    "a tmpfs mount": (with_mount(f"{{type: tmpfs, target: {DATA_DIR}}}"), "volatile"),
    "a tmpfs driver": (swapped(SOUND, "db1: {}", "db1: {driver_opts: {type: tmpfs}}"), "volatile"),
    "a path by itself": (with_mount(DATA_DIR, UNMOUNTED), "anonymous"),
    "a Dockerfile's volume": (built(f"FROM debian\nVOLUME {DATA_DIR}", UNMOUNTED), "anonymous"),
    "a replaced volume": (built('FROM debian\nVOLUME ["/var/lib/postgresql/"]'), "persistent"),
    "an image's inner volume": (built("FROM postgres:16"), "anonymous"),
    "a volume in its place": (
        swapped(built("FROM postgres:16"), "/var/lib/postgresql]", f"{DATA_DIR}]"),
        "persistent",
    ),
    "an image's outer volume": (built("FROM postgres:18"), "persistent"),
    "an unknown path": (NO_DATA_DIR, "assumed"),
    "an unknown path beside tmpfs": (with_key("tmpfs: /pg", NO_DATA_DIR), "unknown"),
    "an unknown path without volumes": (without_any_volume(NO_DATA_DIR), "volatile"),
    "etcd elsewhere": (swapped(SOUND, "--data-dir /data", "--data-dir /kv"), "volatile"),
    "etcd's default": (swapped(SOUND, "--data-dir /data", ""), "unknown"),
    "Redis 7": (REDIS, "anonymous"),
    "Redis 7 elsewhere": (swapped(REDIS, "--appendonly", "--dir /srv --appendonly"), "volatile"),
    "Redis 8": (swapped(REDIS, "7.4", "8.4"), "volatile"),
}


@pytest.mark.parametrize(("files", "expected"), STORAGE.values(), ids=STORAGE)
def test_data_persists_only_on_a_volume(load, files, expected):
    assert storage(load(files)) == expected


def test_data_outside_every_volume_can_be_lost(verdict):
    assert verdict(UNMOUNTED, "no-lost-write").verdict == "refuted"
    assert verdict(SOUND, "no-lost-write").verdict == "proved on condition"


@pytest.mark.parametrize(
    ("files", "is_lacking"),
    [
        (WATCHED, True),
        (with_key("devices: [/dev/fuse]", WATCHED), True),
        (with_key("devices: [/dev/watchdog:/dev/watchdog1]", WATCHED), True),
        (with_key("privileged: false", WATCHED), True),
        (with_mount("/dev/watchdog:/dev/watchdog", WATCHED), True),
        (with_key("devices: [/dev/watchdog]", WATCHED), False),
        (with_key("devices: [/dev/watchdog:rw]", WATCHED), False),
        (with_key("devices: [/dev/watchdog1:/dev/watchdog:rw]", WATCHED), False),
        (with_key("devices: [{source: /dev/watchdog}]", WATCHED), False),
        (with_key("privileged: true", WATCHED), False),
        (swapped(WATCHED, "required", "automatic"), False),
    ],
)
def test_a_required_watchdog_needs_its_device(load, files, is_lacking):
    assert [note.id for note in load(files).defects] == ["no-watchdog"] * is_lacking


ASYNCHRONOUS = swapped(SOUND, "synchronous_mode: true", "ttl: 30")
WITH_DEVICE = with_key("devices: [/dev/watchdog]", WATCHED)


@pytest.mark.usefixtures("asked_once", "without_fixes")
@pytest.mark.parametrize(
    ("before", "after", "exit_code"),
    [
        (ASYNCHRONOUS, swapped(ASYNCHRONOUS, DATA_DIR, "/pgdata"), 1),
        (ASYNCHRONOUS, with_mount(DATA_DIR, ASYNCHRONOUS), 1),
        (swapped(ASYNCHRONOUS, DATA_DIR, "/pgdata"), ASYNCHRONOUS, 0),
        (WITH_DEVICE, WATCHED, 1),
    ],
)
def test_compare_stops_the_loss_of_a_volume_or_a_watchdog(folder, before, after, exit_code):
    assert quorate.compare(folder(before), folder(after)).exit_code == exit_code
