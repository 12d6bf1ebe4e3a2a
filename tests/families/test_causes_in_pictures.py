"""The last row of a counterexample marks where it goes wrong, and the cause."""

from pathlib import Path

import pytest

import quorate
from quorate.analysis.show import show
from quorate.families.kit.runs import Counterexample, Look

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

RUNS = Path(__file__).parents[2] / "diagrams" / "runs.txt"
TWO_NODE = "two_node: quorum is 1"
SITES = """
sites = ["Bonn", "Ulm"]
witness.site = "Bonn"
nodes = [{ name = "a", site = "Bonn" }, { name = "b", site = "Ulm" }]
"""


def _of_the_gallery(name: str) -> Counterexample:
    lines = RUNS.read_text(encoding="utf-8").splitlines()
    told = show(next(line for line in lines if line.startswith(f"{name} "))).explanation
    assert isinstance(told, Counterexample)
    return told


def test_a_mutant_that_several_scenarios_have_is_replayed_with_its_own_faults():
    told = _of_the_gallery("survives-crash-1--sessions--needs-every-node")
    assert "crashes" in told.table.rows[1].event


def _marks(told: Counterexample) -> tuple[list[str], dict[str, str]]:
    last = dict(zip(told.table.columns, told.table.rows[-1].cells, strict=True))
    wrong = [name for name, cell in last.items() if cell.look is Look.WRONG]
    return wrong, {name: cell.cause for name, cell in last.items() if cell.cause}


@pytest.mark.parametrize(
    ("name", "wrong", "causes"),
    [
        (
            "no-dual-activity-of-vm-101--pair-with-two-node",
            ["pve1", "pve2"],
            {"pve1": TWO_NODE, "pve2": TWO_NODE},
        ),
        (
            "comes-back-after-crash-of-vm-101--one-replica",
            ["pve2"],
            {"pve2": "no copy of the disks of vm:101"},
        ),
        ("no-reset-after-crash--pair-without-qdevice", ["pve1"], {"pve1": "1 of 2 votes, needs 2"}),
        (
            "no-dual-activity-of-database--unfenced",
            ["db1", "db2"],
            {"db1": "not fenced: stonith-enabled=false"},
        ),
        (
            "comes-back-after-crash-of-archive--late-fencing",
            ["db2"],
            {"db1": 'fence device "power" cannot fence it'},
        ),
        # A broken rule is to blame, and no setting.
        ("offline-in-reverse-of-nfs--nfs--skips-orders", ["mount"], {}),
    ],
)
def test_a_run_of_the_gallery_is_marked(name, wrong, causes) -> None:
    assert _marks(_of_the_gallery(name)) == (wrong, causes)


def test_a_node_that_has_not_noticed_a_split_is_on_its_own_side() -> None:
    row = _of_the_gallery("no-dual-activity-of-database--unfenced").table.rows[2]
    assert [sorted(cell.partition) for cell in row.cells] == [["db1"], *[["db2", "db3"]] * 2]


def _refuted(claim: str, path: Path, supplement: Path | None = None) -> Counterexample:
    (result,) = quorate.check(path, claims=[claim], supplement=supplement).results
    told = result.explanation()
    assert isinstance(told, Counterexample)
    return told


def test_a_ban_is_marked_on_its_node(tmp_path: Path) -> None:
    (path := tmp_path / "lab.crm").write_text(
        "node 1: a\nnode 2: b\nproperty stonith-enabled=false no-quorum-policy=ignore\n"
        "primitive app ocf:heartbeat:Dummy\nlocation old-ban app -inf: a\n",
        encoding="utf-8",
    )
    told = _refuted("comes-back-after-crash of app", path)
    assert _marks(told) == (["a"], {"a": "the constraint old-ban bans app from a"})


def test_a_qdevice_in_the_lost_site_is_the_cause(tmp_path: Path, golden) -> None:
    (conf := tmp_path / "corosync.conf").write_text(
        "totem {\nversion: 2\ncluster_name: metro\n}\nnodelist {\n"
        "node {\nname: a\nnodeid: 1\nring0_addr: a\n}\n"
        "node {\nname: b\nnodeid: 2\nring0_addr: b\n}\n}\n"
        "quorum {\nprovider: corosync_votequorum\n"
        "device {\nmodel: net\nvotes: 1\nnet {\nhost: q\nalgorithm: ffsplit\n}\n}\n}\n",
        encoding="utf-8",
    )
    (sites := tmp_path / "sites.toml").write_text(SITES, encoding="utf-8")
    told = _refuted("survives-site(1)", conf, sites)
    start, last = told.table.rows
    golden(last.event)
    assert _marks(told) == (["b"], {})
    assert (start.witness.look, start.witness.partition) == (Look.ACTIVE, {"a", "b"})
    assert (last.witness.look, last.witness.cause) == (Look.DOWN, "fails with site Bonn")
