"""Freezes, cuts, kills and stalled disks in the clusters that run on corosync."""

import random
from contextlib import suppress
from pathlib import Path

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.errors import InputError
from quorate.families.corosync.config import Cluster, Node
from quorate.families.corosync.family import Corosync
from quorate.families.proxmox.readers.bonds import with_bonds
from quorate.inputs.arguments import read_as_one
from tests.sweeping import TIMES

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

FAMILIES = Path(quorate.__file__).parent / "families"
THREE = FAMILIES / "corosync/examples/corosync-three-nodes.conf"
QDEVICE = FAMILIES / "corosync/examples/corosync-qdevice.conf"
CEPH = FAMILIES / "proxmox/examples/proxmox-ceph"
PAIR = FAMILIES / "proxmox/examples/proxmox-pair"
POWER = FAMILIES / "pacemaker/examples/pacemaker-drbd.crm"
SBD = FAMILIES / "pacemaker/examples/pacemaker-sap-hana.crm"
ONLY_CIB = FAMILIES / "pacemaker/examples/pacemaker-late-fencing.crm"
AFTER_FREEZE = "no-dual-activity-after-freeze"


@pytest.fixture
def write(tmp_path):
    def write(text, name="settings.toml"):
        (tmp_path / name).write_text(text, encoding="utf-8")
        return tmp_path / name

    return write


def conf(size, options=""):
    nodes = (
        f"node {{\nname: n{n}\nnodeid: {n}\nring0_addr: 10.0.0.{n}\n}}\n"
        for n in range(1, size + 1)
    )
    quorum = f"quorum {{\nprovider: corosync_votequorum\n{options}\n}}\n"
    return f"totem {{\nversion: 2\n}}\nnodelist {{\n{''.join(nodes)}}}\n{quorum}"


def hardware(*nodes):
    return "".join(f'[[nodes]]\nname = "{node}"\nwatchdog = "hardware"\n' for node in nodes)


def outcomes(path, *steps, settings=None):
    answer = quorate.what_if(path, steps, supplement=settings)
    assert answer.reason is None
    return answer.outcomes


def quorate_sets(path, *steps):
    return {"|".join(map(" ".join, one.running)) for one in outcomes(path, *steps)}


def verdict(path, name, settings=None):
    report = quorate.check(path, claims=[name], supplement=settings)
    (result,) = (r for r in report.results if r.is_claim and r.claim.name == name)
    return result.verdict.upper(), report.exit_code


def reported(path, settings=None):
    loaded = read_as_one([path], settings)
    return {claim.name: claim for claim in loaded.family.partial_claims(loaded.config)}


def test_a_cut_drops_either_end_or_never_stabilises():
    assert quorate_sets(THREE, "cut node1 node2") == {"node1 node3", "node2 node3", ""}
    assert outcomes(THREE, "cut node1 node2")[-1].data["unstable"] == ["node1", "node2", "node3"]
    assert quorate_sets(THREE, "disconnect node1 node2", "heal") == {"node1 node2 node3"}
    assert quorate_sets(THREE, "cut node1 node2", "cut node1 node3") == {"node2 node3"}


def test_a_ring_can_outlast_a_cut_that_the_token_does_not_cross(write):
    five = write(conf(5), "corosync.conf")
    assert {"n1 n2 n3 n4 n5", "n2 n4 n5"} < quorate_sets(five, "cut n1 n3")
    assert "n1 n2 n3 n4 n5" not in quorate_sets(five, "cut n1 n5")


def test_a_frozen_node_keeps_the_state_that_a_killed_one_loses(write):
    pair = write(conf(2, "two_node: 1"), "corosync.conf")
    assert quorate_sets(pair, "freeze n1", "crash n2", "thaw n1") == {"n1"}
    assert quorate_sets(
        pair, "kill corosync on n1 for good", "crash n2", "start corosync on n1"
    ) == {""}
    (outcome,) = outcomes(pair, "freeze n1", "thaw n1")
    assert [found.kind for found in outcome.violations] == ["split-brain"]


def test_a_quick_restart_keeps_the_quorum_that_wait_for_all_would_withhold(write):
    waiting = write(conf(3, "wait_for_all: 1"), "corosync.conf")
    # Depending on the order of messages, n3 may start to wait for all (V7).
    assert quorate_sets(waiting, "freeze n1", "kill corosync on n2") == {"", "n2", "n2 n3"}


def test_a_dead_qdevice_client_costs_the_vote_unless_it_is_restarted():
    assert quorate_sets(QDEVICE, "kill qdevice on node1", "crash node2") == {"", "node1"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "step", "fenced"),
    [
        (CEPH, "cut pve1 pve2", {"pve1", "pve2", "pve1 pve2"}),
        (CEPH, "kill corosync on pve1", {"pve1", ""}),
        (CEPH, "kill corosync on pve3 for good", {""}),
        (CEPH, "kill pmxcfs on pve1 for good", {"pve1"}),
        (CEPH, "kill pve-ha-lrm on pve1", {"pve1"}),
        (CEPH, "kill pve-ha-crm on pve3", {"pve3", ""}),
        (CEPH, "kill watchdog-mux on pve3", {"pve3"}),
        (CEPH, "stall-disk pve1", {"pve1", ""}),
        (POWER, "kill pacemaker on nfs1", {"nfs1", ""}),
        (POWER, "freeze nfs1", {"nfs1"}),
        (SBD, "freeze hana1", {""}),
        (SBD, "kill sbd on hana1 for good", {"hana1"}),
    ],
)
def test_which_nodes_a_fault_gets_fenced(path, step, fenced):
    assert {" ".join(outcome.fenced) for outcome in outcomes(path, step)} == fenced


@pytest.mark.slow
@pytest.mark.parametrize(("path", "node"), [(CEPH, "pve1"), (SBD, "hana1")])
def test_only_a_hardware_watchdog_stops_a_frozen_node(path, node, write):
    steps = f"freeze {node}", f"thaw {node}"
    assert {one.violations[0].kind for one in outcomes(path, *steps)} == {"dual-activity"}
    (outcome,) = outcomes(path, *steps, settings=write(hardware(node)))
    assert (outcome.violations, outcome.fenced) == ([], [node])


def test_without_fencing_resources_outlive_pacemaker(write):
    text = POWER.read_text(encoding="utf-8").replace("enabled=true", "enabled=false")
    (outcome,) = outcomes(write(text, "off.crm"), "kill pacemaker on nfs1 for good")
    assert [found.nodes for found in outcome.violations] == [["nfs1", "nfs2"]]
    assert not any(service.runs for service in outcome.services)


@pytest.mark.slow
@pytest.mark.parametrize("path", [THREE, QDEVICE, CEPH, PAIR, POWER, SBD], ids=lambda p: p.stem)
@pytest.mark.drawn
def test_every_sequence_of_faults_has_an_outcome_or_a_reason(path):
    loaded, chance = read_as_one([path], None), random.Random(1)
    names = loaded.family.cluster_of(loaded.config).names
    verbs = ["freeze", "thaw", "stall-disk", "repair-disk", "crash", "start", "isolate", "reboot"]
    verbs += [
        f"{v} {p} on"
        for p in loaded.family.layout(loaded.config).programs
        for v in ("kill", "start")
    ]
    choices = [f"{verb} {name}" for verb in (*verbs, f"cut {names[0]}") for name in names]
    for _ in range(3 * TIMES):
        steps = [f"{chance.choice(['freeze', 'stall-disk', 'kill corosync on'])} {names[0]}"]
        for step in chance.sample([*choices, "heal"], 6):
            with suppress(InputError):
                answer = loaded.family.what_if(loaded, steps_in([*steps, step]))
                assert answer.outcomes or answer.reason, [*steps, step]
                assert "this change of membership" not in (answer.reason or "")
                steps += [] if answer.reason else [step]


def test_a_property_is_reported_only_where_a_setting_would_help(write):
    one_link = write(conf(3), "corosync.conf")
    assert [*reported(one_link)] == ["survives-cut"]
    assert [*reported(CEPH)] == [*reported(SBD)] == [AFTER_FREEZE]
    assert reported(THREE) == reported(POWER) == reported(one_link, write("survives.cut = 0")) == {}
    assert not reported(SBD, write(hardware("hana1", "hana2")))


@pytest.mark.parametrize(
    ("settings", "is_skipped"),
    [("", True), (hardware("pve1"), False), (f'survives.properties = ["{AFTER_FREEZE}"]', False)],
)
def test_a_freeze_is_skipped_unless_the_settings_speak_of_it(settings, is_skipped, write):
    file = write(settings) if settings else None
    loaded = read_as_one([PAIR], file)
    assert reported(PAIR, file)[AFTER_FREEZE].is_generic is is_skipped
    assert (AFTER_FREEZE in "".join(loaded.family.not_checked(loaded.config))) is is_skipped


@pytest.mark.slow
@pytest.mark.parametrize(
    ("path", "name", "settings", "expected"),
    [
        (THREE, "survives-cut", "", ("PROVED", 0)),
        (THREE, "survives-cut", "survives.cut = 2", ("REFUTED", 1)),
        (QDEVICE, "survives-cut", "survives.cut = 2", ("PROVED", 0)),
        (QDEVICE, "survives-kill", "", ("PROVED", 0)),
        (THREE, "survives-freeze", "survives.freeze = 2", ("REFUTED", 1)),
        (CEPH, AFTER_FREEZE, "", ("REFUTED", 1)),
        (CEPH, AFTER_FREEZE, hardware("pve1", "pve2"), ("REFUTED", 1)),
        (CEPH, AFTER_FREEZE, hardware("pve1", "pve2", "pve3"), ("PROVED", 0)),
        (SBD, AFTER_FREEZE, f'survives.properties = ["{AFTER_FREEZE}"]', ("REFUTED", 1)),
        (POWER, AFTER_FREEZE, "", ("PROVED", 0)),
        (POWER, "survives-cut", "survives.cut = 1", ("PROVED", 0)),
        (ONLY_CIB, "survives-cut", "survives.cut = 1", ("UNKNOWN", 3)),
        (CEPH, "survives-stalled-disk", "survives.stalled-disk = 1", ("UNKNOWN", 3)),
        (CEPH, "no-dual-activity-after-cut", "", ("UNKNOWN", 3)),
        (
            THREE,
            "survives-steps(x)",
            'survives.what_if = [{ name = "x", steps = ["freeze node1"] }]',
            ("UNKNOWN", 3),
        ),
    ],
)
def test_verdicts_and_exit_codes(path, name, settings, expected, write):
    assert verdict(path, name, write(settings) if settings else None) == expected


@pytest.mark.slow
def test_advice_proposes_the_setting(write):
    for path, words in (
        (write(conf(3), "corosync.conf"), "corosync link"),
        (SBD, "hardware watchdog"),
    ):
        assert words in quorate.advise(path).forgotten.decisions[0]


def test_a_stored_scenario_keeps_its_links_and_its_failover(write):
    family = Corosync()
    for path in (write(conf(3), "corosync.conf"), SBD):
        (claim,) = reported(path).values()
        (stored,) = family.claims_under(family.decode(family.encode(claim.scenario)))
        assert (stored.name, stored.scenario) == (claim.name, claim.scenario)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("mode", "second", "is_single"),
    [
        ("802.3ad", "vmbr0.20", True),
        ("balance-alb", "bond0.20", True),
        ("802.3ad\n bond-lacp-rate fast", "bond0.20", False),
        ("active-backup", "bond0.20", False),
        ("802.3ad", "eno3", False),
    ],
)
def test_links_on_one_load_balancing_bond_count_as_one(mode, second, is_single):
    text = (
        f"iface bond0 inet manual\n bond-slaves eno1 eno2\n bond-mode {mode}\n"
        "iface vmbr0 inet static\n address 10.0.0.1/24\n bridge-ports bond0\n"
        f"iface {second} inet static\n address 10.0.1.1/24\n"
    )
    cluster = Cluster("", (Node("a", 1, addresses=("10.0.0.1", "10.0.1.1")), Node("b", 2)))
    assert dict(with_bonds(cluster, {"a": text}).bonds) == ({"a": "bond0"} if is_single else {})
