"""An export with the modes of its availability replicas is decided without a supplement."""

import json

import pytest

import quorate
from quorate.errors import InputError
from quorate.families.windows.readers import native_text, parse_native, read_cluster
from tests.families.windows.readers.test_replicas import EXPORT, is_open
from tests.real_powershell import run_powershell


def replica(node, failover="AUTOMATIC", commit="SYNCHRONOUS_COMMIT", **more):
    return {
        "replica_server_name": f"{node}\\PROD",
        "node_name": node,
        "availability_mode_desc": commit,
        "failover_mode_desc": failover,
        "is_failover_ready": 1,
        **more,
    }


REMOTE = replica("SQLDR", "MANUAL", "ASYNCHRONOUS_COMMIT", is_failover_ready=None)
HEALTHY = [replica("sql2"), replica("SQL1"), REMOTE]


def export(replicas):
    """An export whose availability group has its primary on SQL1."""
    cluster = json.loads(EXPORT.read_bytes())
    next(r for r in cluster["Resources"] if r["Name"] == "AG1")["Replicas"] = replicas
    return cluster


def saved(folder, replicas):
    (folder / "cluster.json").write_text(json.dumps(export(replicas)), encoding="utf-8")
    return folder / "cluster.json"


@pytest.mark.parametrize(
    ("replicas", "members"),
    [
        (HEALTHY, ("SQL1", "SQL2")),
        ([replica("SQL1"), replica("SQL2", "MANUAL")], ("SQL1",)),
        ([replica("SQL1"), replica("SQL2", commit="ASYNCHRONOUS_COMMIT")], ("SQL1",)),
        ([replica("SQL1", "MANUAL"), replica("SQL2"), replica("SQL3")], ("SQL1",)),
        (replica("SQL1"), ("SQL1",)),
        ([], ()),
        ([replica("SQL2"), replica("SQL3")], ()),
        ([replica("SQL1"), replica("SQL2", None)], ()),
        ([replica("SQL1"), replica("elsewhere")], ()),
        ([replica(node, "MANUAL", replica_server_name="FCI") for node in ("SQL1", "SQL2")], ()),
    ],
)
def test_the_modes_determine_the_failover_set(tmp_path, replicas, members):
    read = read_cluster(saved(tmp_path, replicas))
    assert read.cluster.groups[0].automatic_failover_set == members
    assert is_open(read) == (not members)
    assert any(note.id == "no-automatic-failover" for note in read.notes) == (len(members) == 1)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("changes", "verdict"),
    [
        ({}, "proved on condition"),
        ({"failover": "MANUAL"}, "refuted"),
        ({"is_failover_ready": 0}, "unknown"),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_the_replicas_decide_whether_the_role_fails_over(tmp_path, changes, verdict):
    path = saved(tmp_path, [replica(node, **changes) for node in ("SQL1", "SQL2")])
    [checked] = quorate.check(path, claims=["comes-back-after-crash"]).clusters
    assert [result.verdict for result in checked.results if result.is_claim] == [verdict]


def test_an_unknown_mode_is_refused_with_its_place(tmp_path):
    with pytest.raises(
        InputError, match=r"Replicas\[0\]\.failover_mode_desc: 'AUTO' is not a valid value"
    ):
        read_cluster(saved(tmp_path, [replica("SQL1", "AUTO")]))


def test_a_supplement_may_repeat_the_failover_set_but_not_contradict_it(tmp_path):
    path, more = saved(tmp_path, HEALTHY), tmp_path / "more.toml"
    text = '[[groups]]\nname = "ag1"\nautomatic_failover_set = ["sql1", "{}"]'
    more.write_text(text.format("SQL2"), encoding="utf-8")
    assert read_cluster(path, more).cluster == read_cluster(path).cluster
    more.write_text(text.format("SQL3"), encoding="utf-8")
    with pytest.raises(InputError, match="the export already sets this value"):
        read_cluster(path, more)


@pytest.mark.external
def test_the_script_exports_the_replicas_from_any_instance_that_answers(tmp_path):
    script = r"""./export.ps1 -Path local.json
        ./export.ps1 -Path named.json -SqlInstance 'SQL1,1433,SQL2\PROD'
        ./export.ps1 -Path refused.json -SqlInstance SQL3"""
    output = run_powershell(tmp_path, script, export(HEALTHY))
    for name in ("local.json", "named.json"):
        resources = json.loads((tmp_path / name).read_bytes())["Resources"]
        assert [row["Replicas"] for row in resources if "Replicas" in row] == [HEALTHY]
        assert not read_cluster(tmp_path / name).unmodelled
    assert is_open(read_cluster(tmp_path / "refused.json"))
    refused = [part.split()[0] for part in output.split("SQL Server instance ")[1:]]
    assert refused == [".", "SQL1,1433", "SQL3"]
    assert output.count("The failover modes of AG1 are not exported") == 1


@pytest.mark.parametrize(("members", "count"), [(["SQL1"], 0), (["SQL1", "SQL2"], 1)])
def test_a_supplement_cannot_make_a_clustered_instance_automatic(tmp_path, members, count):
    replicas = [replica(node, "MANUAL", replica_server_name="FCI") for node in ("SQL1", "SQL2")]
    path, more = saved(tmp_path, replicas), tmp_path / "more.toml"
    more.write_text(
        f'[[groups]]\nname = "AG1"\nautomatic_failover_set = {members}', encoding="utf-8"
    )
    settings = read_cluster(path, more).unmodelled
    assert sum("comes-back-after-crash" in setting.claims for setting in settings) == count


def test_convert_keeps_the_modes_and_the_required_secondaries(tmp_path):
    replicas = [row | {"required_synchronized_secondaries_to_commit": 1} for row in HEALTHY]
    read = read_cluster(saved(tmp_path, replicas))
    group = read.cluster.groups[0]
    assert [(r.host, r.commit.value, r.is_automatic) for r in group.replicas] == [
        ("SQL1", "synchronous", True),
        ("SQL2", "synchronous", True),
        ("SQLDR", "asynchronous", False),
    ]
    assert group.required_secondaries == 1
    assert not is_open(read)
    assert parse_native(native_text(read), "c.toml").cluster.groups[0] == group


def test_an_unclear_replica_does_not_hide_the_required_secondaries(tmp_path):
    replicas = [replica("SQL1", required_synchronized_secondaries_to_commit=1), replica(None)]
    settings = [row.setting for row in read_cluster(saved(tmp_path, replicas)).unmodelled]
    assert "REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT = 1" in settings


def test_an_export_without_the_primary_still_gives_the_hosts(tmp_path):
    cluster = export(HEALTHY[:2])
    for group in cluster["Groups"]:
        group.pop("OwnerNode", None)
    (tmp_path / "cluster.json").write_text(json.dumps(cluster), encoding="utf-8")
    settings = '[[groups]]\nname = "AG1"\nautomatic_failover_set = ["SQL1", "SQL2"]'
    (tmp_path / "settings.toml").write_text(settings, encoding="utf-8")
    read = read_cluster(tmp_path / "cluster.json", tmp_path / "settings.toml")
    assert read.cluster.groups[0].hosted_by == ("SQL1", "SQL2")
