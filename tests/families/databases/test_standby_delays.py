"""How long a query on a replica can hold up its promotion (rule T14)."""

import json

import pytest

import quorate
from quorate.checker.objectives import Estimate
from quorate.families.patroni.settings import export_script
from tests.families.databases.inputs import notes
from tests.families.databases.test_waits import UNLISTED, longest, patroni, what_if
from tests.oracles.database_files import PATRONI, changed

pytestmark = pytest.mark.slow

STREAMING, ARCHIVE = "max_standby_streaming_delay", "max_standby_archive_delay"


def shared(name, value):
    return patroni(**{f"postgresql.parameters.{name}": value})


def local(host, value, files=PATRONI, **settings):
    settings[f"postgresql.parameters.{STREAMING}"] = value
    return changed(files, f"{host}/patroni.yml", settings)


def altered(value, files=PATRONI):
    return {**files, "db2/postgresql.auto.conf": f"fsync = on\n{STREAMING} = '{value}'\n"}


def reported(value):
    state = {"member": "db2", "pg_settings": {STREAMING: value}, "pg_is_in_recovery": False}
    return {**PATRONI, "db2/postgresql-state.json": json.dumps(state, indent=1)}


@pytest.mark.parametrize(
    ("files", "seconds"),
    [
        (PATRONI, 43),
        (shared(STREAMING, "30s"), 43),
        (shared(ARCHIVE, 30000), 43),
        (shared(STREAMING, 0), 43),
        (shared(STREAMING, "31s"), 43),
        (shared(STREAMING, "3min"), 184),
        (shared(STREAMING.upper(), "3min"), 184),
        (shared(ARCHIVE, "10min"), 637),
        (local("db2", "3min"), 184),
        (local("db3", "3min", UNLISTED, **{"tags.nofailover": True}), 43),
        (local("*", 0, shared(STREAMING, "3min")), 43),
        (altered("3min", shared(STREAMING, "10s")), 184),
        (reported("180000"), 184),
    ],
)
def test_a_finite_delay_is_part_of_the_wait(load, files, seconds):
    loaded = load(files)
    assert not loaded.config.unmodelled
    assert longest(loaded)[1] == seconds


def test_the_delay_of_the_lost_primary_does_not_count(load):
    assert what_if(load(local("db1", "3min")), "crash db1").wait.most == 37


@pytest.mark.parametrize(
    "files",
    [
        shared(STREAMING, -1),
        shared(STREAMING.upper(), -1),
        shared(ARCHIVE, "-1"),
        shared(ARCHIVE, "-5s"),
        shared(STREAMING, "{{ delay }}"),
        local("db3", -1),
        altered(-1, shared(STREAMING, "10s")),
        reported("-1"),
        {
            **PATRONI,
            "a/postgresql.auto.conf": f"fsync = on\n{STREAMING} = -1\n",
            "b/postgresql.auto.conf": f"fsync = on\n{STREAMING} = 0\n",
        },
        {**PATRONI, "db2/postgresql.conf": f"fsync = on\n{STREAMING} = -1\n"},
    ],
)
def test_an_unlimited_delay_leaves_survival_unknown(load, files):
    [setting] = load(files).config.unmodelled
    assert "indefinitely; set a limit" in setting.reason


@pytest.mark.parametrize(
    ("files", "objective", "is_stated"),
    [(PATRONI, 30, True), (shared(STREAMING, "30s"), 30, True), (PATRONI, 60, False)],
)
def test_a_short_objective_states_the_default_delay(folder, tmp_path, files, objective, is_stated):
    (settings := tmp_path / "with.toml").write_text(f"[objectives]\ntakeover = {objective}\n")
    conditions = Estimate(quorate.load(folder(files), supplement=settings)).conditions
    assert any(STREAMING in condition for condition in conditions) == is_stated


def test_a_delay_in_the_wrong_unit_gets_a_warning(load):
    assert "(0.03 s)" in notes(load(shared(STREAMING, 30)))["unusual-timer"]


def test_the_export_keeps_both_delays():
    assert all(export_script().count(name) == 2 for name in (STREAMING, ARCHIVE))
