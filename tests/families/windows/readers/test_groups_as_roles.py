"""A group's script or query becomes a role of the cluster beside it, or is judged alone."""

import json
import zipfile
from pathlib import Path

import pytest
from hypothesis import given, strategies as st

import quorate
from quorate.families.windows.readers import native_text, parse_native, read_cluster
from quorate.families.windows.readers.exports.reading import read_export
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
    script,
    separated,
    table,
)
from tests.families.windows.readers.test_exported_replicas import HEALTHY, export

REQUIRED = "required_synchronized_secondaries_to_commit"
FIX = (
    "ALTER AVAILABILITY GROUP [Shop] MODIFY REPLICA ON N'SQL2\\SALES' WITH "
    "(FAILOVER_MODE = AUTOMATIC)"
)
ONE_ADDRESS = LISTENER.format("('192.0.2.30', '255.255.255.0')")
SUBNETS = "".join(
    f'[[nodes]]\nname = "{node}"\nsubnets = ["{subnet}.0/24"]\n'
    for node, subnet in {"SQL1": "192.0.2", "SQL2": "198.51.100", "SQL3": "192.0.2"}.items()
)


@pytest.fixture(autouse=True)
def _in_temporary_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def saved(files, folder="c"):
    Path(folder).mkdir(exist_ok=True)
    for name, text in files.items():
        Path(folder, name).write_text(text, encoding="utf-16" if ".sql" in name else "utf-8")
    return Path(folder)


def ids(loaded):
    return {note.id for note in loaded.notes}


def run(*arguments):
    result = running.quorate(*arguments)
    return result.returncode, " ".join((result.stdout + result.stderr).split())


def named(rows, **more):
    cells = [("Shop", *row, *more.values()) for row in rows]
    return table(cells, ("group_name", *COLUMNS, *more))


MODES = st.sampled_from([(SYNC, "AUTOMATIC"), (SYNC, "MANUAL"), (ASYNC, "MANUAL")])


@given(
    st.permutations(["SQL1", "SQL2", "SQL3"]),
    st.lists(st.tuples(MODES, st.sampled_from(["", "\\SALES"])), min_size=2, max_size=3),
    st.integers(0, 1),
)
def test_toml_script_and_query_give_the_same_role(nodes, settings, required):
    rows = [(n + name, *modes) for n, (modes, name) in zip(nodes, settings, strict=False)]
    replicas = ", ".join(
        f'{{ host = "{server[:4]}", commit = "{commit}", failover = "{failover}", '
        "session_timeout = 10 }"
        for server, commit, failover in rows
    )
    toml = (
        'nodes = ["SQL1", "SQL2", "SQL3"]\nquorum.mode = "node-majority"\n[[groups]]\n'
        f'name = "Shop"\nreplicas = [{replicas}]\n{REQUIRED} = {required}\ndb_failover = true\n'
        'resources = [{ name = "Shop", kind = "SQL Server Availability Group" }]\n'
    )
    roles = ["PRIMARY", "SECONDARY", "SECONDARY"]
    result = separated(
        [("Shop", *row, role, required, 10, 1) for row, role in zip(rows, roles, strict=False)],
        ("name", *COLUMNS, "role_desc", REQUIRED, "session_timeout", "db_failover"),
    )
    expected = parse_native(toml, "c.toml").cluster.groups
    options = f"{REQUIRED} = {required}, DB_FAILOVER = ON"
    for file in (("group.sql", script(rows, options)), ("rows.csv", result)):
        read = read_export([("paste.txt", PASTE)], "paste.txt", group_files=[file])
        assert read.cluster.groups == expected
        assert parse_native(native_text(read), "c.toml").cluster.groups == expected


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "place"),
    [
        (lambda rows: {"build.ps1": BUILD, "group.sql": script(rows)}, "group.sql:4"),
        (lambda rows: {"paste.txt": PASTE, "group.sql": script(rows)}, "group.sql:4"),
        (lambda rows: {"paste.txt": PASTE + named(rows)}, "paste.txt:18"),
        (lambda rows: {"build.ps1": BUILD, "rows.rpt": named(rows)}, "rows.rpt:4"),
        (lambda rows: {"group.sql": script(rows)}, "group.sql:4"),
        (lambda rows: {"rows.txt": named(rows)}, "rows.txt:4"),
    ],
)
def test_a_manual_partner_fails_at_its_line_with_the_statement_that_fixes_it(files, place):
    sound, broken = saved(files(PAIR), "sound"), saved(files(MANUAL), "broken")
    is_alone = {"build.ps1", "paste.txt"}.isdisjoint(files(PAIR))
    for arguments in ([broken], sorted(broken.iterdir())):
        code, output = run("check", *arguments)
        assert code == 1
        assert place in output
        assert FIX in output
    code, output = run("check", sound)
    assert code == (3 if is_alone else 0)
    assert ("quorate export-script > export.ps1" in output) == is_alone
    assert run("compare", sound, broken)[0] == 1


@pytest.mark.slow
def test_compare_stops_an_asynchronous_partner_in_a_repository():
    slow = (PAIR[0], (PAIR[1][0], ASYNC, "MANUAL"))
    for name, rows in {"base": PAIR, "head": slow}.items():
        Path(name).mkdir()
        saved({"build.ps1": BUILD, "group.sql": script(rows)}, f"{name}/shop")
        saved({"build.ps1": BUILD.replace("-Name C", "-Name D")}, f"{name}/other")
    assert run("compare", "base", "head")[0] == 1
    code, output = run("check", "head/shop")
    assert code == 1
    assert output.index(f"(AVAILABILITY_MODE = {SYNC})") < output.index(FIX)


@pytest.mark.slow
@pytest.mark.parametrize("files", [{}, {"build.ps1": BUILD}])
def test_no_report_shows_a_password(files):
    login = "CREATE LOGIN x WITH PASSWORD = 'hunter2' "
    text = script(MANUAL).replace("N'SQL2", "/* hunter2 */ N'SQL2").replace(";", f"; {login}")
    folder = saved({**files, "group.sql": text.replace("SQL1\n", "SQL1 -U sa -P hunter2\n")})
    for arguments in (["-v"], ["--json"]):
        code, output = run("check", folder, *arguments)
        assert code == 1
        assert "hunter2" not in output


def test_a_replica_without_a_node_names_both_lists():
    loaded = quorate.load(saved({"build.ps1": BUILD, "group.sql": script().replace("SQL2", "X")}))
    [note] = (note for note in loaded.notes if note.id == "replica-without-node")
    assert "'SQL1', 'X" in note.text
    assert "'SQL1', 'SQL2', 'SQL3'" in note.text
    assert not loaded.config.cluster.groups


def test_the_primary_is_an_assumption_only_if_the_choice_matters():
    def read(text):
        return read_export([("paste.txt", PASTE + text)], "paste.txt")

    rows = (("SQL3", ASYNC, "MANUAL"), *PAIR)
    assert "primary-replica" not in ids(read(table(PAIR)))
    [note] = (note for note in read(table(rows)).notes if note.id == "primary-replica")
    assert note.condition.endswith("is on SQL1 or SQL2")
    groups = "PS C:\\> Get-ClusterGroup\n\nName OwnerNode State\n---- --------- -----\n"
    owned = read(f"{groups}Shop SQL3      Online\n\nPS C:\\> Invoke-Sqlcmd $query\n\n{named(rows)}")
    assert owned.cluster.groups[0].automatic_failover_set == ("SQL3",)


@pytest.mark.parametrize(("owner", "is_doubted"), [("SQL2", False), ("SQL3", True)])
def test_an_owner_without_a_replica_shows_that_the_script_is_outdated(owner, is_doubted):
    roles = table([("Shop", owner, "Online")], ("Name", "OwnerNode", "State"))
    files = {"paste.txt": f"{PASTE}PS C:\\> Get-ClusterGroup\n\n{roles}", "group.sql": script()}
    assert bool(read_cluster(saved(files)).unmodelled) == is_doubted


def test_a_paste_without_dependencies_does_not_hide_a_manual_partner():
    resources = [("Shop", "SQL Server Availability Group"), ("Shop_shop", "Network Name")]
    paste = (
        f"{PASTE}PS C:\\> Get-ClusterGroup\n\n"
        + table([("Shop", "SQL1", "Online")], ("Name", "OwnerNode", "State"))
        + "\nPS C:\\> Get-ClusterResource\n\n"
        + table([(*row, "Shop") for row in resources], ("Name", "ResourceType", "OwnerGroup"))
    )
    for rows in (PAIR, MANUAL):
        loaded = quorate.load(saved({"paste.txt": paste, "rows.txt": named(rows)}))
        assert any(doubt.is_failure for doubt in loaded.doubts) == (rows == MANUAL)


@pytest.mark.parametrize("separator", [",", "\t"])
def test_a_result_without_headers_does_not_pass_unread(separator):
    rows = separated(MANUAL, separator=separator).partition("\n")[2]
    assert "not-read" in ids(quorate.load(saved({"build.ps1": BUILD, "rows.csv": rows})))


def test_a_script_beside_a_named_file_is_pointed_out():
    folder = saved({"build.ps1": BUILD, "group.sql": script()})
    assert "unused-group-script" in ids(quorate.load(folder / "build.ps1"))
    assert "unused-group-script" not in ids(quorate.load(folder))


def test_a_group_without_a_primary_is_unhealthy():
    files = {"build.ps1": BUILD, "rows.txt": named(PAIR, role_desc="RESOLVING")}
    assert "unhealthy" in ids(quorate.load(saved(files)))


@pytest.mark.slow
def test_a_missing_address_is_added_with_a_statement():
    folder = saved({"build.ps1": BUILD, "group.sql": script() + ONE_ADDRESS, "s.toml": SUBNETS})
    code, output = run("check", folder, "--with", folder / "s.toml")
    assert code == 1
    assert "LISTENER N'shop' (ADD IP (N'<unused address in 198.51.100.0/24>', N'255." in output


def test_a_secondary_that_is_not_synchronized_is_reported():
    result = named(PAIR, synchronization_state_desc="SYNCHRONIZING")
    assert "replica-not-ready" in ids(quorate.load(saved({"paste.txt": PASTE + result})))


@pytest.mark.parametrize(
    ("exported", "rows", "members"),
    [
        ([], PAIR, ("SQL1", "SQL2")),
        ([], MANUAL, ("SQL1",)),
        (HEALTHY[:2], PAIR, ("SQL1", "SQL2")),
        (HEALTHY[:2], MANUAL, None),
    ],
)
def test_an_exported_role_is_completed_or_compared(exported, rows, members):
    files = {"cluster.json": json.dumps(export(exported)), "rows.csv": separated(rows)}
    read = read_cluster(saved(files))
    assert read.cluster.group_names == ("AG1",)
    assert ("group-not-read" in ids(read)) == (members is None)
    assert members in {None, read.cluster.groups[0].automatic_failover_set}


@pytest.mark.parametrize(
    ("addresses", "owners"),
    [
        ("('192.0.2.30', '255.255.255.0'), ('10.0.0.1', '255.0.0.0')", ("SQL1",)),
        ("('192.0.2.30', '255.255.255.0'), ('198.51.100.9', '255.255.255.0')", ("SQL1", "SQL2")),
    ],
)
def test_a_listener_needs_an_address_in_each_subnet(addresses, owners):
    files = {"build.ps1": BUILD, "group.sql": script() + LISTENER.format(addresses)}
    folder = saved({**files, "s.toml": SUBNETS})
    read = read_cluster(folder, folder / "s.toml")
    assert read.cluster.can_run(read.cluster.groups[0]) == owners
    assert not read.unmodelled
    assert "listener-subnets" not in ids(read)


@pytest.mark.slow
@pytest.mark.parametrize(
    "build",
    [
        BUILD.replace("192.0.2.20", "192.0.2.20,198.51.100.20"),
        f"{BUILD}(Get-ClusterGroup Shop).Priority = 0",
        f"{BUILD}Set-ClusterOwnerNode -Resource Shop_shop -Owners SQL1",
        f'{BUILD}Invoke-Sqlcmd "{FIX.replace("AUTOMATIC", "MANUAL")}"',
        f"{BUILD}Set-SqlAvailabilityReplica -FailoverMode Manual -Path $replica",
    ],
)
def test_a_build_script_that_may_change_the_role_does_not_pass(build):
    assert run("check", saved({"build.ps1": build, "group.sql": script() + ONE_ADDRESS}))[0] == 3


@pytest.mark.slow
def test_a_script_in_a_zip_file_is_read():
    with zipfile.ZipFile("c.zip", "w") as archive:
        archive.writestr("paste.txt", PASTE)
        archive.writestr("group.sql", script(MANUAL))
    assert run("check", "c.zip")[0] == 1


@pytest.mark.parametrize("role", ["Shop", "Other"])
def test_a_settings_file_can_still_describe_roles(role):
    key = 'automatic_failover_set = ["SQL1", "SQL3"]' if role == "Shop" else ""
    settings = f'[[groups]]\nname = "{role}"\nresources = ["R"]\n{key}\n'
    folder = saved({"build.ps1": BUILD, "group.sql": script(), "s.toml": settings})
    read = read_cluster(folder / "build.ps1", folder / "s.toml", [folder / "group.sql"])
    assert {*read.cluster.group_names} == {"Shop", role}
    assert ("overridden-group-script" in ids(read)) == bool(key)


@pytest.mark.parametrize(("required", "is_defect"), [(0, False), (1, True), (2, True)])
def test_alone_a_group_has_to_spare_a_required_secondary(required, is_defect):
    folder = saved({"group.sql": script(options=f"{REQUIRED} = {required}")})
    assert ("no-spare-secondary" in ids(quorate.load(folder))) == is_defect


def test_alone_another_cluster_type_gets_one_sentence():
    folder = saved({"group.sql": script(options="CLUSTER_TYPE = NONE")})
    with pytest.raises(quorate.InputError, match=r"group\.sql:2: .*has CLUSTER_TYPE = NONE, so"):
        quorate.load(folder / "group.sql")


@pytest.mark.parametrize(("timeout", "seconds"), [("", 20), ("health_check_timeout = 15000", 10)])
def test_the_health_check_can_end_before_a_long_lease(timeout, seconds):
    text = (
        'nodes = ["A", "B", "C"]\nquorum.mode = "node-majority"\n'
        "heartbeats.same_subnet_threshold = 100\n"
        f'[[groups]]\nname = "G"\nautomatic_failover_set = ["A", "B"]\n{timeout}\nresources = '
        '[{ name = "G", kind = "SQL Server Availability Group", lease_timeout = 100000 }]\n'
    )
    path = saved({"c.toml": text}) / "c.toml"
    assert "times out" not in run("what-if", path, f"freeze A for {seconds - 1}s")[1]
    assert "times out" in run("what-if", path, f"freeze A for {seconds + 1}s")[1]


def test_rows_without_a_name_are_one_group_only_on_a_condition():
    loaded = quorate.load(saved({"paste.txt": PASTE + table(PAIR)}) / "paste.txt")
    [note] = (note for note in loaded.notes if note.id == "group-source")
    assert "none of another group" in note.condition


def test_a_build_script_and_a_group_are_converted_together():
    folder = saved({"cluster.ps1": BUILD, "group.sql": script()})
    code, output = run("convert", folder / "cluster.ps1", folder / "group.sql")
    assert code == 0
    assert 'name = "Shop"' in output


@pytest.mark.parametrize("commit", [SYNC, ASYNC])
def test_only_a_new_synchronous_replica_costs_latency(commit):
    replicas = (PAIR[0], ("SQL2", commit, "MANUAL"))
    _, output = run("advise", saved({"cluster.ps1": BUILD, "group.sql": script(replicas)}))
    first_option = output.partition("To undo it")[0]
    assert ("Latency" in first_option) == (commit == ASYNC)
