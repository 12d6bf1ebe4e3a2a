"""`quorate maintenance`, compared with the `what-if` of the same steps."""

import json
from html import unescape
from pathlib import Path
from random import Random

import pytest

import quorate
from quorate.checker.family import Loaded
from quorate.checker.faults import steps_in
from quorate.checker.installed import family_named
from quorate.checker.parallel.run import Limits
from quorate.report.faults import single_faults
from quorate.report.maintenance import Planner
from quorate.report.text.maintenance import Maintenance
from tests.cli.running import quorate as run
from tests.cli.test_guides import fitted
from tests.families.proxmox import configs
from tests.families.test_check_and_what_if_agree import GENERATORS
from tests.report.html.mapped import reviewed
from tests.sweeping import TIMES, more

ROOT = Path(__file__).parents[2]
CASES = ROOT / "tests" / "testdata" / "maintenance"


@pytest.fixture
def example(tmp_path):
    def write(name):
        folder = tmp_path / name
        folder.mkdir()
        assert run("init", name, cwd=folder).returncode == 0
        return next(folder.glob(f"{name}*"))

    return write


def exposures(plan):
    return {node["node"]: node["exposed_to"] for node in plan.to_json()["nodes"]}


def test_only_the_nodes_of_a_confined_address_are_exposed(golden):
    plan = quorate.maintenance(CASES / "five.crm")
    assert exposures(plan) == {
        "w1": ["crash w2", "isolate w2"],
        "w2": ["crash w1", "isolate w1"],
        **{name: [] for name in ("w3", "w4", "w5")},
    }
    assert plan.exit_code == 0
    golden("\n".join(plan.lines()))


def test_the_secondaries_of_an_availability_group_go_first(golden):
    plan = quorate.maintenance(CASES / "patch-night.toml")
    assert [*exposures(plan)] == ["DB3", "DB4", "DB1", "DB2"]
    assert "crash DB1" in exposures(plan)["DB2"]
    golden("\n".join(plan.lines()))


def test_a_node_that_a_resource_needs_cannot_be_taken_out(tmp_path):
    text = (CASES / "five.crm").read_text(encoding="utf-8") + "location only2 vip -inf: w2\n"
    (tmp_path / "one.crm").write_text(text, encoding="utf-8")
    finished = run("maintenance", "one.crm", "--json", cwd=tmp_path)
    stopped = {node["node"]: node["stops"] for node in json.loads(finished.stdout)["nodes"]}
    assert finished.returncode == 1
    assert {name: stops for name, stops in stopped.items() if stops} == {"w1": ["vip"]}


SHARE = 'quorum.mode = "node-and-file-share-majority"\nwitness = { name = "Share"%s }\n'
MAJORITY = 'quorum.mode = "node-majority"\n'
PINNED = 'groups = [{ name = "G", resources = [{ name = "app", possible_owners = ["A"] }] }]'
APART = """failover.enforced_anti_affinity = true
groups = [
    { name = "S1", resources = ["s1"], anti_affinity = ["SQL"] },
    { name = "S2", resources = ["s2"], anti_affinity = ["SQL"] },
]
"""


@pytest.mark.parametrize(
    ("nodes", "settings", "needed", "exposed"),
    [
        ("ABCDE", SHARE % "", "", ""),
        ("ABC", MAJORITY, "", "ABC"),
        ("AB", SHARE % "", "", "AB"),
        ("AB", SHARE % ', on_node = "B"', "B", "A"),
        ("AB", f'version = "2008"\n{MAJORITY}', "AB", ""),
        ("A", MAJORITY, "A", ""),
        ("ABCDE", SHARE % "" + PINNED, "A", ""),
        ("AB", SHARE % "" + APART, "AB", "AB"),
    ],
)
def test_the_windows_nodes_that_are_needed_or_exposed(tmp_path, nodes, settings, needed, exposed):
    path = tmp_path / "cluster.toml"
    path.write_text(f"nodes = {[*nodes]}\n{settings}", encoding="utf-8")
    plan = quorate.maintenance(path)
    assert {node.host.name for node in plan.nodes if node.cost.has_harm} == {*needed}
    assert {node for node, faults in exposures(plan).items() if faults} == {*exposed}


def test_an_unmodelled_setting_leaves_the_answer_unknown(tmp_path):
    text = (CASES / "five.crm").read_text(encoding="utf-8") + "property maintenance-mode=true\n"
    (tmp_path / "paused.crm").write_text(text, encoding="utf-8")
    plan = quorate.maintenance(tmp_path / "paused.crm")
    assert (plan.exit_code, "maintenance-mode" in plan.reason) == (3, True)


def test_a_group_with_manual_failover_is_moved_by_hand(tmp_path):
    text = (CASES / "patch-night.toml").read_text(encoding="utf-8")
    (tmp_path / "manual.toml").write_text(text.replace("automatic", "manual"), encoding="utf-8")
    plan = quorate.maintenance(tmp_path / "manual.toml")
    last = plan.to_json()["nodes"][-1]
    assert last["steps"] == ["move Shop to DB2", "standby DB1", "shutdown DB1"]
    assert plan.exit_code == 0


@pytest.mark.parametrize(
    ("name", "command"),
    [
        ("campus-cluster", "Get-StorageJob"),
        ("pacemaker-drbd", "drbdadm status"),
        ("proxmox-ceph", "ceph status"),
        ("proxmox-pair", "pvesr status"),
        ("corosync-three-nodes", "corosync-quorumtool"),
        ("etcd-three-zones", "etcdctl endpoint status"),
        ("patroni-synchronous", "patronictl list"),
        ("sentinel-three-hosts", "INFO replication"),
    ],
)
def test_a_recommended_design_passes_and_says_what_to_wait_for(example, name, command):
    plan = quorate.maintenance(example(name))
    assert plan.exit_code == 0
    assert command in "\n".join(plan.lines())


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", ["pacemaker-drbd", "patroni-synchronous", *more(["corosync-qdevice", "proxmox-pair"])]
)
def test_check_rejects_the_exposures_with_the_suggested_requirement(example, tmp_path, name):
    path, settings = example(name), tmp_path / "night.toml"
    settings.write_text(f"[survives]\n{quorate.maintenance(path).requirement}", encoding="utf-8")
    results = quorate.check(path, supplement=settings, fixes=False).results
    assert any("reboot-then-crash" in r.title and r.verdict == "refuted" for r in results)


def harms(loaded, steps):
    """Return what can be down or lost according to `what-if`, or None if it has no answer."""
    try:
        answer = loaded.family.what_if(loaded, steps_in(steps))
    except quorate.InputError:
        return None
    found = set()
    for outcome in answer.outcomes:
        found |= {("down", name) for name in outcome.outages}
        found |= {("violation", violation.kind) for violation in outcome.violations}
        for name, data in outcome.losses.items():
            ranks = {"recent-writes": [1], "all": [1, 2]}.get(data.loss.value, [])
            found |= {("data", name, rank) for rank in ranks}
    return None if answer.reason else found


def planned(loaded):
    family, config = loaded.family, loaded.config
    return Maintenance.of(
        Planner(loaded, family.layout(config), family.procedure(config), Limits())
    )


def test_a_guest_that_cannot_leave_has_to_be_stopped():
    config = configs.config(3, configs.vm(101, "a"), configs.prefers(101, strict=True, a=1))
    plan = planned(Loaded(family_named("proxmox"), config, ""))
    assert {node.host.name: {*node.cost.stopped} for node in plan.nodes} == {
        "a": {"vm:101"},
        "b": set(),
        "c": set(),
    }
    assert plan.exit_code == 1
    assert "crash b" in exposures(plan)["a"]


@pytest.mark.parametrize("hindrance", [{"tied_by": ("hostpci0",)}, {"held_by": ("usb0",)}])
def test_a_guest_outside_ha_stops_if_it_cannot_migrate(hindrance):
    config = configs.config(3, configs.vm(101, "a"), configs.vm(102, "b", state=None, **hindrance))
    plan = planned(Loaded(family_named("proxmox"), config, ""))
    assert [node["stops"] for node in plan.to_json()["nodes"]] == [[], ["vm:102"], []]
    assert (plan.exit_code, plan.conditions) == (1, [])


def test_a_lost_pool_is_not_called_a_stopped_cluster(example):
    first, *_ = quorate.maintenance(example("campus-cluster")).to_json()["nodes"]
    [split] = [fault for fault in first["further_faults"] if fault["fault"] == "split Rack 1"]
    assert (split["stops_cluster"], split["stops"]) == (False, ["the storage pool"])


def test_the_fate_of_a_guest_outside_ha_is_unknown():
    config = configs.config(3, configs.vm(101, "a"), configs.vm(102, "a", state=None))
    plan = planned(Loaded(family_named("proxmox"), config, ""))
    assert plan.exit_code == 3
    assert plan.reason.startswith("HA does not manage vm:102,")


@pytest.mark.parametrize(
    ("line", "exit_code"),
    [
        ("ide2: local:iso/setup.iso,media=cdrom", 1),
        ("hookscript: local:snippets/hook.pl", 1),
        ("ide2: none,media=cdrom", 0),
    ],
)
def test_a_guest_with_a_local_file_cannot_be_drained(example, line, exit_code):
    folder = example("proxmox-ceph")
    [guest] = folder.rglob("101.conf")
    guest.write_text(f"{line}\n{guest.read_text(encoding='utf-8')}", encoding="utf-8")
    plan = quorate.maintenance(folder)
    assert plan.exit_code == exit_code
    assert {*node.cost.stopped for node in plan.nodes} == ({"vm:101"} if exit_code else set())


def assert_agrees(loaded):
    layout, plan = loaded.family.layout(loaded.config), planned(loaded)
    faults = [f.step for f in single_faults(layout) if not f.is_partial and f.action != "shut down"]
    assert len(plan.nodes) == len(layout.nodes)
    for node in plan.to_json()["nodes"]:
        if (while_out := harms(loaded, node["steps"])) is None:
            assert node["reason"]
            continue
        is_down = any(harm[0] == "down" for harm in while_out - harms(loaded, []))
        assert node["stops_cluster"] or node["stops"] or not is_down
        for fault in faults if ("down", "") not in while_out else ():
            alone, both = harms(loaded, [fault]), harms(loaded, [*node["steps"], fault])
            if None not in (alone, both):
                is_exposed = ("down", "") not in alone and bool(both - alone - while_out)
                assert (fault in node["exposed_to"]) == is_exposed, (node["node"], fault)


@pytest.mark.slow
@pytest.mark.parametrize("seed", [0, 1, *more(range(2, TIMES))])
@pytest.mark.parametrize("kind", GENERATORS)
def test_each_row_of_a_generated_cluster_agrees_with_what_if(tmp_path, kind, seed):
    assert_agrees(Loaded(family_named(kind), GENERATORS[kind](Random(seed), tmp_path), ""))


@pytest.mark.slow
@pytest.mark.parametrize("name", ["availability-group-dr", "file-server", "sql-no-witness"])
def test_each_row_of_a_windows_cluster_agrees_with_what_if(example, name):
    assert_agrees(quorate.load(example(name)))


def test_the_manual_shows_what_the_command_prints(example, rewrite):
    path, page = example("availability-group-dr"), ROOT / "docs" / "maintenance.md"
    command = f"$ quorate maintenance {path.name}\n"
    output = fitted(run("maintenance", path.name, cwd=path.parent).stdout)
    shown = page.read_text(encoding="utf-8")
    before, _, rest = shown.partition(command)
    printed = before + command + output + rest[rest.index("```") :]
    if rewrite:
        page.write_text(printed, encoding="utf-8")
    else:
        assert printed == shown


@pytest.mark.slow
@pytest.mark.parametrize(
    "name", ["pacemaker-drbd", *more(["availability-group", "etcd-three-zones"])]
)
def test_the_review_has_the_same_table(example, name):
    plan = quorate.maintenance(example(name))
    _, page = reviewed(name)
    _, section = unescape(page).split('<h2 id="maintenance">')
    sentences = [text for row in plan.rows for text in (row.nodes, row.cost, *row.exposures)]
    assert all(text in section for text in [*sentences, plan.requirement, plan.order])


def test_the_time_limit_also_covers_taking_the_nodes_out(example, monkeypatch):
    asked, effect = [], Planner.effect
    monkeypatch.setattr("quorate.report.maintenance.map_within", lambda *_: {})
    monkeypatch.setattr(Planner, "effect", lambda p, steps: asked.append(steps) or effect(p, steps))
    assert quorate.maintenance(example("corosync-three-nodes")).exit_code == 3
    assert asked == [()]
