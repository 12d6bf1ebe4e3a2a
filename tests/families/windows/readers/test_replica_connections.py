"""A replica that gets no data cannot take over, and each printed fix removes its finding."""

import json
import re
from pathlib import Path

import pytest

import quorate
from quorate.checker.objectives import Estimate
from quorate.families.windows.readers import native_text, parse_native
from quorate.report.text.notes import sql_remedy
from tests.cli import running
from tests.families.windows.readers.availability_groups import (
    ASYNC,
    BUILD,
    COLUMNS,
    LISTENER,
    MANUAL,
    PAIR,
    PASTE,
    SYNC,
    role_listings,
    script,
    separated,
)
from tests.families.windows.readers.test_exported_replicas import HEALTHY, export

ALTER = "ALTER AVAILABILITY GROUP Shop"
TRIO = (*PAIR, ("SQL3", ASYNC, "MANUAL"))
REQUIRED = "REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT"
OBJECTIVE = '[objectives]\ntakeover = "60s"\n'
SUBNETS = (
    'nodes = [{ name = "SQL1", subnets = ["192.0.2.0/24"] }, '
    '{ name = "SQL2", subnets = ["198.51.100.0/24"] }]\n'
)
ONE_ADDRESS = LISTENER.format("('192.0.2.30', '255.255.255.0')")
WIZARD_START = (
    "IF (SELECT state FROM sys.endpoints WHERE name = N'Hadr_endpoint') <> 0\n"
    "BEGIN\n  ALTER ENDPOINT [Hadr_endpoint] STATE = STARTED\nEND\nGO\n"
)


@pytest.fixture(autouse=True)
def _in_temporary_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def endpoint(server, state="STATE = STARTED", port=5022):
    return (
        f":Connect {server}\nCREATE ENDPOINT [Hadr_endpoint] {state} AS TCP "
        f"(LISTENER_PORT = {port}) FOR DATA_MIRRORING (ROLE = ALL)\nGO\n"
    )


def on(server, action="JOIN"):
    return f":Connect {server}\n{ALTER} {action};\nGO\n"


def restored(server, recovery="NORECOVERY", database="Orders"):
    return f":Connect {server}\nRESTORE DATABASE {database} FROM DISK = 'a' WITH {recovery}\nGO\n"


def database_join(server):
    return f":Connect {server}\nALTER DATABASE [orders] SET HADR AVAILABILITY GROUP = [Shop]\nGO\n"


def with_option(text, option, server="SQL2"):
    return re.sub(f"(//{server}[^,]*,)", rf"\1 {option},", text)


def saved(files, folder="c"):
    Path(folder).mkdir(exist_ok=True)
    base = {} if {"paste.txt", "cluster.json"} & {*files} else {"build.ps1": BUILD}
    for name, text in (base | files).items():
        Path(folder, name).write_text(text, encoding="utf-8")
    return Path(folder)


def findings(files, folder="c"):
    return [note for note in quorate.load(saved(files, folder)).notes if note.is_warning]


def query(rows=PAIR, **columns):
    roles = ("PRIMARY", "SECONDARY", "SECONDARY")
    cells = [
        ("Shop", *row, role, *columns.values()) for row, role in zip(rows, roles, strict=False)
    ]
    return separated(cells, ("name", *COLUMNS, "role_desc", *columns))


FIRST, SECOND = endpoint("SQL1"), endpoint("SQL2")
JOINED = script() + on("SQL2")
PLAIN = "ALL, ENCRYPTION = DISABLED"
SAME_ADDRESS = re.sub(r"(-StaticAddress) \S+", r"\1 192.0.2.30", BUILD)
SEEDED = with_option(JOINED, "SEEDING_MODE = AUTOMATIC")
TWO_DATABASES = JOINED.replace("[Orders]", "Orders, Stock")
LOG_AFTER_RECOVERY = restored("SQL2", "STATS") + restored("SQL2").replace("DATABASE", "LOG")
LISTENING = script() + ONE_ADDRESS
FIXABLE = {
    "no join": (script(TRIO) + on("SQL3"), "replica-not-joined", 4),
    "join on a stranger": (script() + on("SQL3"), "replica-not-joined", 4),
    "copy without join": (script(TRIO) + on("SQL2"), "copy-cut-off", 5),
    "stopped": (FIRST + endpoint("SQL2", "STATE = STOPPED") + JOINED, "replica-cut-off", 5),
    "stopped by default": (FIRST + endpoint("SQL2", "") + JOINED, "replica-cut-off", 5),
    "disabled primary": (endpoint("SQL1", "STATE = DISABLED") + script(), "replica-cut-off", 2),
    "stopped later": (f"{JOINED}ALTER ENDPOINT Hadr STATE = STOPPED\nGO\n", "replica-cut-off", 9),
    "copied URL": (JOINED.replace("//SQL2", "//SQL1"), "replica-cut-off", 4),
    "short copied URL": (JOINED.replace("//SQL2.example.com", "//sql1"), "replica-cut-off", 4),
    "other port": (FIRST + endpoint("SQL2", port=5023) + JOINED, "replica-cut-off", 10),
    "restored only": (JOINED + restored("SQL2"), "replica-not-joined", 10),
    "two restored": (
        TWO_DATABASES + restored("SQL2") + restored("SQL2", database="Stock"),
        "replica-not-joined",
        10,
    ),
    "forgotten database": (TWO_DATABASES + database_join("SQL2"), "replica-not-joined", 4),
    "added database": (
        JOINED + database_join("SQL2") + on("SQL1", "ADD DATABASE Stock"),
        "replica-not-joined",
        4,
    ),
    "joined too early": (script() + database_join("SQL2") + on("SQL2"), "replica-not-joined", 7),
    "only the database joins": (script() + database_join("SQL2"), "replica-not-joined", 4),
    "only another group joins": (
        script() + JOINED.replace("Shop", "Stock"),
        "replica-not-joined",
        4,
    ),
    "database joined elsewhere": (
        script(TRIO) + on("SQL2") + on("SQL3") + database_join("SQL3"),
        "replica-not-joined",
        4,
    ),
    "no grant": (SEEDED, "no-seeding-grant", 4),
    "misplaced grant": (SEEDED + on("SQL1", "GRANT CREATE ANY DATABASE"), "no-seeding-grant", 4),
    "no database failover": (JOINED.replace("= ON", "= OFF"), "no-database-failover", 2),
    "its default": (JOINED.replace("WITH (DB_FAILOVER = ON)", ""), "no-database-failover", 2),
}


@pytest.mark.slow
@pytest.mark.parametrize(("text", "note_id", "line"), FIXABLE.values(), ids=[*FIXABLE])
def test_a_mistake_is_found_at_its_line_and_its_fix_removes_it(text, note_id, line):
    [note] = findings({"group.sql": text})
    assert (note.id, note.place.line) == (note_id, line)
    _, *lines = sql_remedy(note.sql)
    fix = "\n".join(lines)
    assert not findings({"group.sql": text + fix}, "appended")
    assert not findings({"group.sql": text, "fix.sql": fix}, "separate")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "is_complete"),
    [
        ({"group.sql": FIRST + SECOND + JOINED}, True),
        ({"group.sql": FIRST + endpoint("SQL2", "") + WIZARD_START + JOINED}, True),
        ({"endpoints.sql": FIRST + SECOND, "group.sql": script(), "a.sql": on("SQL2")}, True),
        ({"group.sql": script()}, False),
        ({"group.sql": script() + restored("SQL2")}, False),
        ({"group.sql": JOINED, "a.sql": endpoint("localhost")}, False),
        ({"group.sql": JOINED, "a.sql": restored("localhost", "RECOVERY")}, False),
        ({"group.sql": restored("SQL2") + JOINED + database_join("SQL2")}, False),
        ({"group.sql": JOINED + restored("SQL2"), "a.sql": database_join("SQL2")}, False),
        ({"group.sql": restored("SQL1", "RECOVERY") + JOINED + database_join("SQL2")}, False),
        ({"group.sql": JOINED + restored("SQL2", "RECOVERY", "Tools")}, False),
        ({"group.sql": FIRST + script()}, False),
        ({"group.sql": script(), "join.sql": f"{ALTER} JOIN"}, False),
        ({"group.sql": SEEDED + on("SQL2", "GRANT CREATE ANY DATABASE")}, False),
        ({"group.sql": JOINED.replace("SQL2.example.com", "192.0.2.2")}, False),
        ({"group.sql": JOINED, "other.sql": endpoint("SQL2\\OTHER", "")}, False),
        ({"group.sql": f"{JOINED}CREATE ENDPOINT b AS TCP (LISTENER_PORT=1) FOR TSQL()"}, False),
    ],
)
def test_a_sound_script_has_a_condition_only_for_what_it_omits(files, is_complete):
    loaded = quorate.load(saved(files))
    assert not [note for note in loaded.notes if note.is_warning]
    assert ("replica-setup" not in {note.id for note in loaded.notes}) == is_complete


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "note_id"),
    [
        ({"endpoints.sql": FIRST + endpoint("SQL2", ""), "group.sql": JOINED}, "replica-cut-off"),
        ({"group.sql": FIRST + FIRST + JOINED}, "replica-not-joined"),
        ({"group.sql": f"{SECOND}DROP ENDPOINT Hadr_endpoint\n{JOINED}"}, "replica-cut-off"),
        ({"group.sql": JOINED.replace("Shop JOIN", "Shopp JOIN")}, "group-not-read"),
        ({"group.sql": f"{JOINED}{ALTER} SET (DB_FAILOVER = ON)"}, "group-not-read"),
        ({"group.sql": f"{JOINED}{ALTER} ADD DATABASE Stock"}, "group-not-read"),
        ({"group.sql": FIRST + SECOND.replace("ALL", "WITNESS") + JOINED}, "replica-cut-off"),
        ({"group.sql": FIRST + SECOND.replace("ALL", PLAIN) + JOINED}, "replica-not-joined"),
        ({"group.sql": script().replace("//SQL2", "//shop") + ONE_ADDRESS}, "replica-cut-off"),
        ({"group.sql": script() + ONE_ADDRESS, "build.ps1": SAME_ADDRESS}, "group-not-read"),
        (
            {"group.sql": JOINED + restored("SQL2", "RECOVERY") + database_join("SQL2")},
            "replica-not-joined",
        ),
        (
            {"group.sql": JOINED, "a.sql": f"{SECOND}ALTER DATABASE a SET HADR OFF"},
            "group-not-read",
        ),
        ({"group.sql": JOINED, "a.sql": restored("SQL2", "RECOVERY")}, "replica-not-joined"),
        ({"group.sql": JOINED + LOG_AFTER_RECOVERY + database_join("SQL2")}, "replica-not-joined"),
        ({"group.sql": JOINED, "a.sql": endpoint("localhost", port=5023)}, "replica-not-joined"),
        ({"a.sql": LISTENING, "b.sql": LISTENING.replace("Shop", "Stock")}, "group-not-read"),
        ({"group.sql": JOINED, "a.sql": "EXEC('ALTER DATABASE a SET HADR OFF')"}, "group-not-read"),
        ({"rows.csv": query(endpoint_url="TCP://SQL1:5022")}, "replica-cut-off"),
        ({"rows.csv": query(db_failover=0)}, "no-database-failover"),
        ({"rows.csv": query(db_failover="False"), "group.sql": JOINED}, "no-database-failover"),
    ],
)
def test_other_mistakes_are_found(files, note_id):
    assert [note.id for note in findings(files)] == [note_id]


@pytest.mark.parametrize("unreadable", [f"{ALTER} SET (BASIC)", f"EXEC('{ALTER} ' + @action)"])
def test_an_unreadable_script_hides_no_flaw_that_a_query_shows(unreadable):
    files = {"rows.csv": query(MANUAL), "group.sql": script(MANUAL) + unreadable}
    assert {note.id for note in findings(files)} == {"group-not-read", "no-automatic-failover"}


def test_a_healthy_query_does_not_excuse_a_later_fix():
    files = {"group.sql": SECOND + JOINED, "rows.csv": query(connected_state_desc="CONNECTED")}
    files["fix.sql"] = ":Connect SQL2\nALTER ENDPOINT Hadr_endpoint STATE = STOPPED"
    assert [note.id for note in findings(files)] == ["replica-cut-off"]


def test_only_a_synchronized_replica_has_joined_its_databases():
    files = {"group.sql": JOINED + restored("SQL2")}
    assert findings(files | {"rows.csv": query(connected_state_desc="CONNECTED")})
    assert not findings(files | {"rows.csv": query(synchronization_state_desc="SYNCHRONIZED")})


def test_a_query_shows_that_the_script_was_completed_by_hand():
    text = SEEDED.replace("//SQL2", "//SQL1").replace("WITH (DB_FAILOVER = ON)", "")
    rows = query(synchronization_state_desc="SYNCHRONIZED", db_failover=1)
    assert not findings({"group.sql": text, "rows.csv": rows})


@pytest.mark.slow
@pytest.mark.parametrize(
    ("column", "healthy", "unhealthy"),
    [
        ("connected_state_desc", "CONNECTED", "DISCONNECTED"),
        ("connected_state", 1, 0),
        ("synchronization_health_desc", "HEALTHY", "NOT_HEALTHY"),
        ("synchronization_state_desc", "SYNCHRONIZED", "NULL"),
        ("synchronization_state", 2, 1),
    ],
)
def test_the_states_in_a_query_are_read(column, healthy, unhealthy):
    for value in (healthy, unhealthy):
        loaded = quorate.load(saved({"rows.csv": query(**{column: value})}))
        assert any(doubt.prevents_proof for doubt in loaded.doubts) == (value == unhealthy)


def test_the_query_in_the_guide_selects_what_is_read():
    guide = (Path(__file__).parents[4] / "docs/guides/windows.md").read_text(encoding="utf-8")
    for column in ("connected_state_desc", "synchronization_state_desc", "session_timeout"):
        assert f".{column}," in guide


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "is_met"),
    [
        ({"group.sql": JOINED}, True),
        ({"group.sql": with_option(JOINED, "SESSION_TIMEOUT = 60")}, True),
        ({"group.sql": with_option(script(TRIO), "SESSION_TIMEOUT = 120", "SQL3")}, True),
        ({"group.sql": with_option(JOINED, "SESSION_TIMEOUT = 61")}, False),
        ({"rows.csv": query(session_timeout=10)}, True),
        ({"rows.csv": query(session_timeout=120)}, False),
        ({"rows.csv": query(session_timeout=120), "group.sql": JOINED}, False),
    ],
)
def test_the_session_timeout_of_a_synchronous_replica_is_in_the_wait(files, is_met):
    folder = saved({**files, "s.toml": OBJECTIVE})
    loaded = quorate.load(folder, folder / "s.toml")
    converted = loaded.family.loaded(parse_native(native_text(loaded.config), "c.toml"))
    for estimate in map(Estimate, (loaded, converted)):
        assert (estimate.wait.most <= 60) == is_met
        assert not any("SESSION_TIMEOUT" in text for text in estimate.conditions)


def test_a_basic_group_with_three_replicas_is_refused():
    with pytest.raises(quorate.InputError, match="at most two replicas"):
        findings({"rows.csv": query(TRIO, basic_features=1)})


def test_the_options_survive_a_conversion():
    config = quorate.load(saved({"group.sql": script(options="BASIC")})).config
    [group] = parse_native(native_text(config), "c.toml").cluster.groups
    assert (group.is_basic, group.db_failover) == (True, False)


def test_the_options_of_an_export_are_read():
    options = {"session_timeout": 90, "db_failover": False, "basic_features": True}
    files = {"cluster.json": json.dumps(export([row | options for row in HEALTHY[:2]]))}
    [group] = quorate.load(saved(files)).config.cluster.groups
    assert (group.replicas[1].session_timeout, group.db_failover, group.is_basic) == (
        90,
        False,
        True,
    )


def test_a_script_that_contradicts_the_exported_owners_is_unknown():
    for owners in ("SQL1", "SQL1, SQL2"):
        files = {"paste.txt": PASTE + "".join(role_listings(owners)), "group.sql": JOINED}
        assert bool(quorate.load(saved(files)).config.unmodelled) == (owners == "SQL1")


def test_a_change_may_run_on_the_primary_that_an_export_shows():
    listings = "".join(role_listings("SQL1, SQL2")).replace("Shop SQL1 ", "Shop SQL2 ")
    text = f"{JOINED}{ALTER} SET (DB_FAILOVER = ON)"
    assert not findings({"paste.txt": PASTE + listings, "group.sql": text})


def test_a_single_exported_address_cannot_serve_two_subnets():
    paste = PASTE + "".join(role_listings("SQL1, SQL2"))
    for settings in (SUBNETS, SUBNETS.replace("198.51.100", "192.0.2")):
        folder = saved({"paste.txt": paste, "rows.csv": query(), "s.toml": settings})
        found = {note.id for note in quorate.load(folder, folder / "s.toml").notes}
        assert ("address-in-one-subnet" in found) == (settings == SUBNETS)


FAILURES = {
    "manual partner": {
        "paste.txt": PASTE + "".join(role_listings("SQL1")),
        "group.sql": script(MANUAL) + ONE_ADDRESS + on("SQL2"),
    },
    "missing address": {
        "paste.txt": PASTE + "".join(role_listings("SQL1, SQL2")),
        "group.sql": script() + ONE_ADDRESS + on("SQL2"),
        "paste.with.toml": SUBNETS,
    },
    "basic group": {"group.sql": script(options=f"BASIC, {REQUIRED} = 1") + on("SQL2")},
    "long session": {
        "group.sql": with_option(JOINED, "SESSION_TIMEOUT = 120"),
        "build.with.toml": OBJECTIVE,
    },
    "query": {"rows.csv": query((PAIR[0], ("SQL2", SYNC, "MANUAL")))},
}


@pytest.mark.slow
@pytest.mark.parametrize("files", FAILURES.values(), ids=[*FAILURES])
def test_the_printed_fix_of_a_failure_passes(files):
    result = running.quorate("check", saved(files))
    assert result.returncode == 1
    printed = re.search(r"(?s)To make the change.*?\n(.*?GO\n)", result.stdout)[1]
    fix = printed.replace("<unused address in 198.51.100.0/24>", "198.51.100.30")
    assert running.quorate("check", saved(files | {"fix.sql": fix}, "separate")).returncode == 0
    if "group.sql" in files:
        appended = saved(files | {"group.sql": files["group.sql"] + fix}, "appended")
        assert running.quorate("check", appended).returncode == 0


@pytest.mark.slow
def test_what_if_does_not_move_a_group_to_a_replica_without_data():
    for text in (JOINED, JOINED.replace("//SQL2", "//SQL1")):
        output = running.quorate("what-if", saved({"group.sql": text}), "crash SQL1").stdout
        assert ("Role Shop: on SQL2\n" in output) == (text == JOINED)
