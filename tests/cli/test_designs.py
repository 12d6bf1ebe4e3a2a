"""`compare` sets alternative designs side by side, in a terminal and on one page."""

import json
import re
from functools import partial
from itertools import product
from pathlib import Path

import pytest

import quorate as api
from quorate.analysis.changes.revision import Revision
from quorate.analysis.designs import tabulated
from quorate.checker.progress import Progress
from quorate.report.text.table import fitted_columns
from tests.cli.running import quorate
from tests.inputs.test_repositories import EXAMPLES
from tests.report.html.test_page_in_a_browser import browser
from tests.sweeping import more

__all__ = ["browser"]

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

DEMO = Path(__file__).parents[2] / "proofs/demo"
SQL_DESIGNS = [DEMO / f"{name}.toml" for name in ("stretched", "async", "fci")]
THREE = 'version = "2008 R2"\nnodes = ["A", "B", "C"]\nquorum.mode = "node-majority"\n'
FOUR = (
    THREE.replace('"C"', '"C", "D"').replace("node-", "node-and-file-share-")
    + 'witness.name = "w"\n'
)
RACK = THREE + 'risks = [{ name = "<b>Rack</b>", nodes = ["A", "B"] }]\n'

compare_designs = partial(api.compare_designs, plain=True)
"""Leaves out the properties that no table shows."""


@pytest.fixture
def files(tmp_path):
    texts = {
        tmp_path / "three.toml": THREE,
        tmp_path / "four.toml": FOUR,
        tmp_path / "rack.toml": RACK,
    }
    for path, text in texts.items():
        path.write_text(text)
    return [*texts]


def cells(data):
    return {row["title"]: [cell["text"] for cell in row["cells"]] for row in data["rows"]}


def fault_table(*paths):
    """A table without any verdict. The effects of faults are simulated, not solved."""
    revisions = [Revision(api.load(path), api.Limits(), Progress(), []) for path in paths]
    return tabulated(revisions, paths, None)


def test_three_designs_exit_with_0_and_show_their_differences_first(files):
    run = quorate("compare", *files, "--json")
    rows = cells(json.loads(run.stdout))
    assert run.returncode == 0
    assert [*rows][:4] == ["Nodes", "Witness", "<b>Rack</b> fails", "Two nodes crash"]
    assert rows["<b>Rack</b> fails"] == ["n/a", "n/a", "DOWN"]
    assert rows["Two nodes crash"] == ["DOWN", "up", "DOWN"]
    assert rows["Smallest outage"] == ["2 faults", "3 faults", "1 fault"]
    assert "<b>Rack</b>" in json.loads(run.stdout)["smallest_outages"][2]
    assert rows["Requirements"][2] == "FAIL"


def test_only_a_witness_outside_both_sites_survives_either():
    table = fault_table(*(DEMO / f"{name}.toml" for name in ("east", "office", "cloud")))
    assert cells(table.to_json())["Site East fails"] == ["DOWN", "up", "up"]
    assert max(map(len, "\n".join(table.lines()).splitlines())) <= 80


def test_the_manual_shows_the_first_design():
    manual = (DEMO.parents[1] / "docs/reviews.md").read_text(encoding="utf-8")
    assert SQL_DESIGNS[0].read_text(encoding="utf-8").partition("\n")[2] in manual


def test_the_table_has_the_service_the_wait_and_the_data():
    data = compare_designs(*SQL_DESIGNS).to_json()
    rows = {row["title"]: row["cells"] for row in data["rows"]}
    assert [one["name"] for one in data["designs"]] == ["Stretched AG", "AG with DR", "FCI with DR"]
    assert [(cell["wait"]["text"], cell["data"]["text"]) for cell in rows["Site Main fails"]] == [
        ("19 to 33 s", "no loss"),
        *[("operator", "may lose writes")] * 2,
    ]
    assert [cell["mark"] for cell in rows["Shared storage fails"]] == ["note", "note", "fail"]
    assert cells(data)["No data loss"] == ["met", "MISSED", "MISSED"]
    assert [text.partition(",")[0] for text in data["summary"][:2]] == [
        "If site Main fails",
        "If shared storage fails",
    ]


def in_sites(*sites):
    nodes = (f'{{name = "{n}", site = "{site}"}}' for n, site in zip("ABC", sites, strict=True))
    text = THREE.replace('["A", "B", "C"]', f"[{', '.join(nodes)}]")
    return f"{text}sites = {sorted({*sites})}\n"


def test_a_design_in_one_place_loses_that_place_under_any_name(files):
    files[1].write_text(in_sites("Main", "Main", "DR"))
    files[2].write_text(in_sites("HQ", "HQ", "HQ"))
    rows = cells(fault_table(*files).to_json())
    assert rows["Site Main / HQ fails"] == ["DOWN"] * 3
    assert rows["Site DR fails"] == ["n/a", "up", "n/a"]
    assert rows["Longest wait"] == ["operator"] * 3
    assert rows["Smallest outage"] == ["1 fault"] * 3
    assert [text.isdigit() for text in rows["Downtime, min/year"]] == [False, True, True]


def test_a_service_that_clients_cannot_reach_has_no_finite_wait(files):
    pair = FOUR.replace(', "C", "D"', "")
    files[0].write_text(pair.replace("file-share", "disk"))
    files[1].write_text(pair)
    rows = cells(fault_table(*files[:2]).to_json())
    assert rows["A node is isolated"] == ["may be unreachable", "up"]
    assert [text == "operator" for text in rows["Longest wait"]] == [True, False]


def test_nodes_without_a_site_may_fail_together(files):
    files[0].write_text(THREE.replace('"C"]', '{name = "C", site = "DR"}]') + 'sites = ["DR"]')
    files[1].write_text(in_sites("Main", "Main", "DR"))
    rows = cells(fault_table(*files[:2]).to_json())
    assert rows["Longest wait"] == ["unknown", "operator"]
    assert rows["Downtime, min/year"][0].startswith("not comparable")


def test_naming_the_only_site_is_no_regression(files):
    files[1].write_text(in_sites("HQ", "HQ", "HQ"))
    [change] = api.compare(*files[:2]).clusters
    assert [one.text for one in change.regressions if one.kind == "cell"] == []


def test_the_totals_include_faults_that_no_requirement_names(files):
    role = 'objectives.data_loss = false\ngroups = [{name="G", resources=[{name="R", kind="%s"}]}]'
    files[0].write_text(THREE + role % "disk")
    files[1].write_text(THREE + role % "ip-address")
    data = compare_designs(*files[:2]).to_json()
    rows = cells(data)
    assert rows["Worst data loss"] == ["no copy survives", "no loss"]
    assert rows["Smallest outage"] == ["1 fault", "2 faults"]
    assert rows["Downtime, min/year"] == ["not comparable: omits storage failures", "under 6"]
    assert rows["No data loss"] == ["met only for the required faults", "met"]
    assert "three meets its objectives, but only" in data["summary"][-1]


@pytest.mark.parametrize(
    ("name", "answers"),
    [
        ("sentinel-three-hosts", ("DOWN", "no copy survives")),
        ("corosync-three-nodes.conf", ("DOWN", "unknown")),
        ("availability-group.toml", ("DOWN", "no copy survives")),
        ("etcd-kubernetes.yaml", ("unknown", "unknown")),
        *more((name, ("DOWN", "no copy survives")) for name in ("proxmox-ceph", "hyper-v.toml")),
    ],
)
def test_the_loss_of_an_only_site(name, answers):
    cell = Revision(api.load(EXAMPLES[name]), api.Limits(), Progress()).loss_of_only_site()
    assert (cell.text, cell.data.text) == answers


def test_a_fourth_node_with_a_witness_is_better(files):
    [change] = api.compare(*files[:2]).clusters
    assert change.improvements == ["Now survived: any two crashes at once."]


def test_an_offline_volume_is_down_and_an_unmodelled_role_is_unknown(files):
    recent = THREE.replace("2008 R2", "2022")
    files[0].write_text(recent + 'pool = "P"\nvirtual_disks = [{name="V", resiliency="simple"}]')
    role = '{ name = "G", resources = [{ name = "AG", kind = "SQL Server Availability Group" }] }'
    files[1].write_text(recent + f"groups = [{role}]")
    rows = cells(fault_table(*files[:2]).to_json())
    assert rows["A node crashes"] == ["a volume DOWN", "unknown"]
    assert rows["Downtime, min/year"][1] == "unknown"


def test_repositories_state_the_condition_of_a_cloud_witness(tmp_path):
    for kind, name in product(("file-share", "cloud"), ("changed", "same")):
        mode = f"node-and-{kind if name == 'changed' else 'disk'}-majority"
        (tmp_path / kind).mkdir(exist_ok=True)
        (tmp_path / kind / f"{name}.toml").write_text(
            f'name = "{name}"\nversion = "2022"\nnodes = ["{name}1", "{name}2"]\n'
            f'quorum.mode = "{mode}"\nquorum.dynamic = false\nwitness.name = "w"\n'
        )
    run = quorate("compare", "file-share", "cloud", cwd=tmp_path)
    assert run.returncode == 0
    condition = "only if an isolated node also loses its path to the cloud witness (for cloud"
    assert " ".join(run.stdout.split()).count(condition) == 1


def test_a_design_with_too_many_nodes_gets_no_estimate(files, monkeypatch):
    monkeypatch.setattr("quorate.analysis.changes.revision.MOST_ESTIMATED", 3)
    downtimes = cells(fault_table(*files[:2]).to_json())["Downtime, min/year"]
    assert [text == "unknown" for text in downtimes] == [False, True]


def test_every_family_has_a_column():
    names = (
        "patroni-same-site",
        "sentinel-three-hosts",
        "etcd-two-zones",
        "pacemaker-drbd.crm",
        "proxmox-one-replica",
        "corosync-split-brain.conf",
    )
    rows = cells(fault_table(*map(EXAMPLES.get, names)).to_json())
    assert next(rows[title] for title in rows if "North" in title) == ["may be DOWN", *["DOWN"] * 5]
    assert rows["A node is isolated"] == [
        "up",
        "may lose writes (1 of 3)",
        "up",
        "up",
        "vm:101 may be DOWN (1 of 3)",
        "SPLIT BRAIN",
    ]
    assert [text[0] for text in rows["Smallest outage"]] == [*"111111"]


def test_long_names_fit_80_columns():
    table = fitted_columns([["x" * 60, "a-long-name " * 9, "東" * 40, "y"]])
    assert max(len(line) + line.count("東") for line in table.splitlines()) <= 80
    assert (table.count("x"), table.count("東")) == (60, 40)


def test_bad_arguments_are_refused_before_any_work(files, tmp_path):
    (mine := tmp_path / "mine.html").write_text("mine")
    for arguments in (
        files * 3,
        [*files, tmp_path],
        [tmp_path, tmp_path, "-o", tmp_path / "new.html"],
        [*files, "-o", mine],
        [*files, "-o", tmp_path / "new.pdf"],
        [*files, "--junit", tmp_path / "new.xml"],
    ):
        run = quorate("compare", *arguments)
        assert (run.returncode, run.stdout, run.stderr.count("\n")) == (2, "", 1)
    assert (mine.read_text(), [*tmp_path.glob("new.*")]) == ("mine", [])


@pytest.mark.external
def test_the_page_fits_a_phone_and_one_sheet(browser, files, tmp_path):
    compare_designs(*files, output=tmp_path / "decision.html")
    page = browser.new_page(viewport={"width": 390, "height": 700})
    page.goto((tmp_path / "decision.html").as_uri())
    assert page.evaluate("document.documentElement.scrollWidth") <= 390
    edges = "cells => cells.map(cell => cell.getBoundingClientRect().right)"
    assert max(page.locator("td").evaluate_all(edges)) <= 390
    assert page.locator(".plan .node").count() == 10
    assert page.get_by_role("rowheader", name="<b>Rack</b> fails").is_visible()
    assert "node 99.9 %" in page.inner_text("ul:not(.summary)")
    for paper in ("A4", "Letter"):
        assert len(re.findall(rb"/Type\s*/Page\b", page.pdf(format=paper))) == 1


@pytest.mark.external
@pytest.mark.parametrize("times", [*more([1]), 2])
def test_the_maps_show_the_copies_on_one_sheet(browser, tmp_path, times):
    compare_designs(*SQL_DESIGNS * times, output=tmp_path / "decision.html")
    page = browser.new_page()
    page.goto((tmp_path / "decision.html").as_uri())
    assert page.locator(".node .copy.lagging").count() == 2 * times
    assert page.locator(".site > .copy", has_text="only copy").count() == times
    for paper in ("A4", "Letter"):
        assert len(re.findall(rb"/Type\s*/Page\b", page.pdf(format=paper))) == 1
