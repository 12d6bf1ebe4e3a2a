"""Objectives decide the exit code, and reach every command and format."""

import json
import re
import shutil
import xml.etree.ElementTree as ET

import pytest

import quorate as api
from benchmarks.databases import written
from quorate.analysis.changes.regressions import regressions
from quorate.analysis.changes.revision import Revision
from quorate.checker.objectives import Estimate
from quorate.checker.progress import Progress
from quorate.checker.results import Mark
from quorate.inputs.loading import read_one
from tests.cli.running import quorate
from tests.cli.test_designs import DEMO
from tests.inputs.test_repositories import EXAMPLES
from tests.sweeping import more

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

THREE = """\
version = "2022"
nodes = ["A", "B", "C"]
quorum.mode = "node-majority"
heartbeats.same_subnet_threshold = {threshold}
"""
"""After a crash, the others wait for the threshold, give or take 1 s, and regroup within 5 s."""


@pytest.fixture
def cluster(tmp_path):
    def write(objectives="", threshold=40, name="cluster.toml", text=THREE):
        path = tmp_path / name
        path.write_text(text.format(threshold=threshold) + f"[objectives]\n{objectives}\n")
        return path

    return write


@pytest.mark.parametrize(
    ("objectives", "exit_code"),
    [
        ("takeover = 46", 0),
        ('takeover = "45.9 s"', 1),
        ("takeover = 46\n[survives]\npartition = 1", 0),
        ("takeover = 46\n[survives]\nkill = 1", 3),
        ('takeover = 46\n[[survives.what_if]]\nname = "x"\nsteps = ["kill clussvc on A"]', 3),
        ("data_loss = true", 0),
        ("data_loss = false", 3),
        ('takeover = "1h"\n[survives]\ncrash = 0\nisolation = 0', 3),
        ('takeover = "soon"', 2),
        ("takeovers = 41", 2),
        ('data_loss = "no"', 2),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_objectives_decide_the_exit_code(cluster, objectives, exit_code):
    assert quorate("check", cluster(objectives)).returncode == exit_code


def test_a_met_objective_is_not_counted_as_proved(cluster):
    [plain], [required] = (api.check(cluster(text)).reports for text in ("", "takeover = 46"))
    assert required.proved == plain.proved
    assert "39 to 46 s" in plain.estimate
    assert "1 objective met" in required.tally


def test_a_failure_points_at_the_timer_in_every_format(cluster, tmp_path):
    files = {kind: tmp_path / f"out.{kind}" for kind in ("sarif", "junit", "markdown")}
    options = [word for kind, file in files.items() for word in (f"--{kind}", file)]
    [data] = json.loads(quorate("check", cluster("takeover = 30"), "--json", *options).stdout)
    failure = data["report"]["findings"][0]
    assert (failure["ids"], failure["place"]["line"]) == (["takeover-objective"], 4)
    assert failure["fix"]["verified"]
    assert max(takeover["wait"]["most_seconds"] for takeover in data["takeovers"]) == 46
    alert = json.loads(files["sarif"].read_text())["runs"][0]["results"][0]
    assert (alert["ruleId"], alert["level"]) == ("takeover-objective", "error")
    assert ET.parse(files["junit"]).find(".//*[@name='takeover-objective']/failure") is not None
    assert all(data["report"]["estimate"][:40] in file.read_text() for file in files.values())


def test_advice_meets_the_objective_or_says_that_it_cannot(cluster):
    [repair] = api.advise(cluster("takeover = 30")).repairs
    assert repair.repaired == {"takeover-objective"}
    assert "+heartbeats.same_subnet_threshold = 20" in repair.diff
    assert all((repair.cost, repair.commands.make, repair.commands.undo))
    impossible = api.advise(cluster("takeover = 0.5"))
    assert (impossible.exit_code, impossible.repairs) == (1, ())


@pytest.mark.parametrize(("objective", "code"), [("takeover = 30", 1), ("data_loss = false", 3)])
@pytest.mark.usefixtures("without_fixes")
def test_audit_and_review_agree_with_check(cluster, tmp_path_factory, objective, code):
    path, output = cluster(objective), tmp_path_factory.mktemp("out")
    assert quorate("audit", path.parent, "-o", output / "audit").returncode == code
    assert quorate("review", path, "-o", output).returncode == code
    page = (output / "cluster.html").read_text(encoding="utf-8")
    assert "39 to 46 s" in page
    assert "Missing from this page" not in page


@pytest.mark.usefixtures("without_fixes")
def test_only_an_accepted_outage_is_excused(cluster):
    two = THREE.replace(', "C"', "") + "quorum.dynamic = false\nsurvives.isolation = 0\n"
    entry = '\n[[accept]]\nproperty = "survives-crash(1)"\nreason = "test"\nfault = "crash {}"'
    for nodes, mark in (("A", Mark.FAIL), ("AB", Mark.UNKNOWN)):
        path = cluster("takeover = 60" + "".join(map(entry.format, nodes)), text=two)
        assert [result.mark for result in api.check(path).reports[0].objectives] == [mark]


@pytest.mark.parametrize(
    ("before", "after", "marks"),
    [
        (("", 34), ("", 53), set()),
        (("", 34), ("", 54), {Mark.WARNING}),
        (("takeover = 46", 40), ("takeover = 46", 41), {Mark.FAIL}),
        (("takeover = 46", 40), ("takeover = 47", 41), {Mark.WARNING}),
        (("takeover = 46", 40), ("", 40), {Mark.WARNING}),
        (("takeover = 46", 50), ("takeover = 46", 40), set()),
        (("", 50), ("takeover = 46", 50), {Mark.WARNING, Mark.FAIL}),
    ],
)
def test_compare_reports_longer_waits_and_lost_objectives(cluster, before, after, marks):
    [change] = api.compare(cluster(*before, "old.toml"), cluster(*after, "new.toml")).clusters
    assert {regression.mark for regression in change.regressions} == marks


@pytest.mark.usefixtures("without_fixes")
@pytest.mark.parametrize(
    ("requirement", "change", "earlier"),
    [
        ('[objectives]\ntakeover = "45s"', ("version: 2", "version: 2\ntoken: 300000"), "UNKNOWN"),
        ('[objectives]\nride_out = "3s"', ("version: 2", "version: 2\ntoken: 1000"), "PASS"),
        ("[survives]\ncrash = 1", ("nodeid: 1", "nodeid: 1\nquorum_votes: 3"), "PASS"),
    ],
)
@pytest.mark.parametrize("is_new", [False, True])
def test_compare_fails_if_the_requirements_begin_to_fail(
    tmp_path, requirement, change, earlier, is_new
):
    conf = EXAMPLES["corosync-three-nodes.conf"].read_text()
    changed = conf.replace(*change)
    before = (changed, "[survives]\ncrash = 0\nisolation = 0") if is_new else (conf, requirement)
    folders = (
        written(tmp_path / name, {"corosync.conf": text, "corosync.with.toml": f"{settings}\n"})
        for name, (text, settings) in (("before", before), ("after", (changed, requirement)))
    )
    run = quorate("compare", *folders)
    assert re.search(rf"Requirements +{'PASS' if is_new else earlier}.* FAIL", run.stdout)
    assert run.returncode == 1


def example(name, folder, file="", old="", new=""):
    shutil.copytree(EXAMPLES[name], folder)
    for path in folder.rglob(file) if file else ():
        path.write_text(path.read_text().replace(old, new))
    return folder


def test_a_known_timer_can_miss_the_objective_beside_an_unknown_one(tmp_path):
    folder = example("patroni-same-site", tmp_path / "pg", "*.yml", "ttl: 30", "ttl: 30000")
    (settings := tmp_path / "limit.toml").write_text("objectives.takeover = 60")
    estimate = Estimate(api.load(folder, settings))
    assert estimate.wait.unknown
    assert [result.mark for result in estimate.results] == [Mark.FAIL]


def test_objectives_in_an_unread_file_get_a_warning(tmp_path):
    folder = example("sentinel-three-hosts", tmp_path / "redis")
    (folder / "settings.toml").write_text("[objectives]\ntakeover = 1\n")
    assert "unused-supplement" in {note.id for note in read_one([folder]).notes}


@pytest.mark.parametrize(
    ("old", "new", "loss"),
    [
        (",size", ",cache=unsafe,size", "unknown"),
        ("name:", "ide2: local:iso/a.iso,media=cdrom\nname:", "none"),
    ],
)
def test_the_drives_of_a_guest_decide_its_loss(tmp_path, old, new, loss):
    folder = example("proxmox-ceph", tmp_path / "pve", "1*.conf", old, new)
    assert Estimate(read_one([folder])).data.loss.value == loss


@pytest.mark.parametrize("name", [*more(["Orders"]), "Renamed"])
def test_compare_fails_if_a_data_answer_gets_worse(tmp_path, name):
    text = (DEMO / "async.toml").read_text().replace("data_loss = false", "")
    (old := tmp_path / "old.toml").write_text(text.replace('"asynchronous"', '"synchronous"'))
    added = '[[groups]]\nname = "Web"\nresources = [{ name = "IP", kind = "IP Address" }]\n'
    (new := tmp_path / "new.toml").write_text(text.replace("Orders", name) + added)
    # The data answers come from the faults' outcomes, so no property needs a result.
    before, after = (Revision(api.load(path), api.Limits(), Progress(), []) for path in (old, new))
    assert [(r.mark, r.title) for r in regressions(before, after) if r.kind == "data"] == [
        (Mark.FAIL, "lose-site Main")
    ]


def test_advice_shortens_a_long_lease_with_the_heartbeats(tmp_path):
    text = EXAMPLES["availability-group-dr.toml"].read_text().replace("= 20", "= 50")
    (path := tmp_path / "ag.toml").write_text(text + "[objectives]\ntakeover = 35\n")
    [repair] = api.advise(path).repairs
    [group] = repair.config.cluster.groups
    [lease] = repair.config.cluster.leases(group).values()
    assert (lease.timeout, lease.ends_in_time) == (20000, True)


def test_a_manual_site_does_not_hide_a_site_that_is_required_by_name(tmp_path):
    required = '[survives]\nsite = 0\nproperties = ["survives-site(1)"]\n'
    (path := tmp_path / "ag.toml").write_text((DEMO / "async.toml").read_text() + required)
    steps = {takeover.step for takeover in Estimate(api.load(path)).automatic}
    assert steps & {"lose-site Main", "lose-site DR"} == {"lose-site DR"}
