"""The ride-out time is the same figure in check, what-if, compare and advise."""

import shutil
from dataclasses import replace
from pathlib import Path

import pytest

import quorate
from quorate.checker.claim import Expectation
from quorate.checker.interruptions import Interruption, Reaction
from quorate.checker.notes import NoteKind
from quorate.checker.objectives import Estimate, tolerance_of
from quorate.checker.results import Mark
from quorate.checker.selection import Selection
from quorate.errors import InputError
from quorate.families.corosync.config import UnmodelledOption
from quorate.families.windows.interruptions import NO_FAULT_DOMAINS
from tests.families.corosync.editing import conf
from tests.families.pacemaker.test_waits import DISK, HEADER, POWER, cluster as pacemaker
from tests.inputs.test_repositories import EXAMPLES

pytestmark = pytest.mark.usefixtures("asked_once")

ONE_OF_EACH = [
    "availability-group.toml",
    "corosync-qdevice.conf",
    "pacemaker-sap-hana.crm",
    "proxmox-ceph",
    "etcd-three-zones",
    "patroni-synchronous",
    "sentinel-three-hosts",
]
THREE = 'version = "2022"\nnodes = ["A", "B", "C"]\nquorum.mode = "node-majority"\n'
SUBNETS = """\
version = "2022"
quorum.mode = "node-majority"
heartbeats.cross_subnet_threshold = 40
nodes = [
    { name = "A", subnets = ["near"] },
    { name = "B", subnets = ["near"] },
    { name = "C", subnets = ["far"] },
]
"""
DISKLESS = "property have-watchdog=true stonith-watchdog-timeout=10"


@pytest.fixture
def write(tmp_path):
    def file(text, name="cluster.toml"):
        (tmp_path / name).write_text(text, encoding="utf-8")
        return tmp_path / name

    return file


def estimate(write, example, ride_out):
    path, objectives = EXAMPLES[example], f"\n[objectives]\nride_out = {ride_out}\n"
    if path.suffix == ".toml":
        return Estimate(quorate.load(write(path.read_text("utf-8") + objectives)))
    return Estimate(quorate.load(path, write(objectives)))


def totem(line):
    return conf(3).replace("totem {", f"totem {{\n{line}")


def nothing_happens(answer):
    return {outcome.summary.startswith("nothing happens") for outcome in answer.outcomes}


@pytest.mark.slow
@pytest.mark.parametrize("example", ONE_OF_EACH)
def test_the_objective_and_what_if_turn_at_the_same_times(write, example):
    loaded = quorate.load(EXAMPLES[example])
    tolerance, node = Estimate(loaded).tolerance, loaded.family.layout(loaded.config).nodes[0].name
    for seconds, mark, expected in (
        (tolerance.least, Mark.PASS, {True}),
        (tolerance.least + 0.01, Mark.FAIL, {True, False}),
        (tolerance.most + 0.01, Mark.FAIL, {False}),
    ):
        assert [one.mark for one in estimate(write, example, seconds).results] == [mark]
        answer = quorate.what_if(EXAMPLES[example], f"isolate {node} for {seconds}s")
        assert nothing_happens(answer) == expected


@pytest.mark.parametrize("example", ONE_OF_EACH)
@pytest.mark.parametrize("seconds", [12, 17.5])
def test_every_edit_rides_out_the_objective(write, example, seconds):
    seconds += 20 if example.endswith(".toml") else 0  # Windows' defaults ride out 19 s.
    loaded = estimate(write, example, seconds).loaded
    edits = loaded.family.ride_out_edits(loaded.config, seconds)
    times = [Estimate(replace(loaded, config=edit.config)).tolerance.least for edit in edits]
    assert seconds <= min(times) <= seconds + 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("fault", "repair", "reaction"),
    [
        ("isolate A", "heal", Reaction.POSSIBLE),
        ("freeze B", "thaw B", Reaction.POSSIBLE),
        ("disconnect A B", "heal", Reaction.CERTAIN),
        ("isolate C", "heal", Reaction.NONE),
        ("partition A,B C", "heal", Reaction.NONE),
    ],
)
def test_a_fault_is_timed_by_the_routes_that_it_cuts(write, fault, repair, reaction):
    path = write(SUBNETS)
    assert quorate.what_if(path, f"{fault} for 25 s").interruption.reaction is reaction
    timed = quorate.what_if(path, f"{fault} for 1min", "crash A").to_json()
    assert (
        timed["outcomes"] == quorate.what_if(path, fault, repair, "crash A").to_json()["outcomes"]
    )
    untimed = quorate.what_if(path, fault).to_json()
    assert timed["interruption"]["before_repair"] == untimed["outcomes"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("seconds", "fenced"), [(25, [[]]), (45, [[], ["pve1"]]), (61, [["pve1"]])]
)
def test_a_node_that_rejoins_before_its_watchdog_is_not_reset(seconds, fenced):
    answer = quorate.what_if(EXAMPLES["proxmox-ceph"], f"isolate pve1 for {seconds}s")
    assert [[*outcome.fenced] for outcome in answer.outcomes] == fenced


@pytest.mark.parametrize(
    ("steps", "message"),
    [
        (["isolate A for ages"], "write the duration as"),
        (["isolate A for -5s"], "write the duration as"),
        (["crash A for 5s"], "write the repair as a further step"),
        (["isolate D for 5s"], "'D'"),
        (["crash Host for Sales"], "'Host'"),
        (["crash Host for 2024"], "'Host'"),
        (["freeze A for 5s", "freeze B for 5s"], "only one step"),
        (["isolate A", "isolate B for 5s"], "earlier network fault"),
    ],
)
def test_an_invalid_duration_is_refused(write, steps, message):
    with pytest.raises(InputError, match=message):
        quorate.what_if(write(THREE), steps)


@pytest.mark.slow
@pytest.mark.parametrize("example", ONE_OF_EACH[1:])
def test_no_time_is_given_beside_an_unmodelled_setting(example):
    loaded = quorate.load(EXAMPLES[example])
    family = loaded.family
    cluster = replace(family.cluster_of(loaded.config), unmodelled=(UnmodelledOption("a doubt"),))
    doubted = replace(loaded, config=family.with_cluster(loaded.config, cluster))
    assert Estimate(loaded).tolerance.time
    assert "a doubt" in Estimate(doubted).tolerance.unknown


@pytest.mark.slow
def test_a_lease_expires_without_an_eviction():
    answer = quorate.what_if(EXAMPLES["availability-group.toml"], "freeze SQL1 for 15s")
    assert ["loses its lease" in outcome.summary for outcome in answer.outcomes] == [False, True]
    assert not answer.interruption.during


@pytest.mark.parametrize(("token", "is_short"), [(5000, True), (30000, False)])
def test_a_cloud_has_its_own_usual_token(tmp_path, token, is_short):
    lines, files = f"{POWER}\nprimitive probe azure-lb", {"corosync.conf": totem(f"token: {token}")}
    notes = pacemaker(tmp_path, lines, 3, **files).notes
    assert ("short-detection" in {note.id for note in notes}) == is_short


def test_a_role_that_was_not_read_may_have_a_lease(write):
    script = "New-Cluster -Name C -Node A,B,C\nSet-ClusterQuorum -NoWitness\n"
    script += "New-SqlAvailabilityGroup -Name Sales\n"
    assert "New-Sql" in Estimate(quorate.load(write(script, "build.ps1"))).tolerance.unknown


def test_relaxed_heartbeats_help_only_within_a_subnet(write):
    path = write(f"{THREE}heartbeats.same_subnet_threshold = 40\nobjectives.ride_out = 25")
    assert "the nodes share a subnet" in Estimate(quorate.load(path)).conditions


@pytest.mark.parametrize(("seconds", "is_slow"), [(60, False), (61, True)])
def test_fencing_that_outlasts_its_timeout_is_a_doubt(tmp_path, seconds, is_slow):
    loaded = pacemaker(tmp_path, POWER, settings=f"measured.fencing = {seconds}")
    assert ("slow-fencing" in {doubt.note.id for doubt in loaded.doubts}) == is_slow


def test_an_unread_timer_leaves_both_answers_unknown(write):
    path = write(f'{THREE}timers.unknown = ["SameSubnetDelay"]\nobjectives.ride_out = 1')
    assert [one.mark for one in Estimate(quorate.load(path)).results] == [Mark.UNKNOWN]
    assert "SameSubnetDelay" in quorate.what_if(path, "isolate A for 1s").reason


@pytest.mark.parametrize(
    ("lines", "files", "time"),
    [
        (POWER, {}, "3.6 s"),
        (POWER, {"corosync.conf": ""}, ""),
        (f"{POWER}\nprimitive net ocf:pacemaker:ping params host_list=gateway", {}, ""),
        (DISK, {"sbd": HEADER.replace("15", "3")}, "2 s"),
        (DISK, {"sbd": "SBD_DEVICE=/dev/sdb"}, ""),
        (DISKLESS, {"sbd": "SBD_WATCHDOG_TIMEOUT=4"}, "3 s"),
        (DISKLESS, {}, ""),
        (DISK, {"sbd": HEADER + "Timeout (watchdog) : 3"}, "2 s"),
        (f"{POWER}\nprimitive far ocf:pacemaker:remote", {}, ""),
        (POWER, {"corosync.conf": totem("heartbeat_failures_allowed: 1")}, ""),
        (POWER, {"corosync.conf": totem("heartbeat_failures_allowed: 0")}, "3.6 s"),
        (POWER, {"corosync.conf": totem("token_retransmits_before_loss_const: 1")}, ""),
    ],
)
def test_pacemaker_counts_every_timer_or_gives_no_time(tmp_path, lines, files, time):
    assert tolerance_of(pacemaker(tmp_path, lines, 3, **files), Interruption("freeze")).time == time


@pytest.mark.parametrize(
    ("lines", "sbd", "time", "conditions"),
    [
        (DISK, HEADER.replace("15", "3"), "3.6 s", ()),
        (DISK, HEADER.replace("15", "3") + "SBD_PACEMAKER=no\n", "2 s", ()),
        (DISKLESS, "SBD_WATCHDOG_TIMEOUT=4", "3.6 s", ()),
        (DISKLESS, None, "3.6 s", ("SBD_PACEMAKER is not off",)),
    ],
)
def test_an_isolation_starts_the_watchdog_only_if_sbd_ignores_pacemaker(
    tmp_path, lines, sbd, time, conditions
):
    tolerance = Estimate(pacemaker(tmp_path, lines, 3, **({"sbd": sbd} if sbd else {}))).tolerance
    assert tolerance.time == time
    assert tuple(text for text in tolerance.conditions if "SBD" in text) == conditions


def test_a_freeze_that_only_the_watchdog_notices_is_a_crash(tmp_path):
    loaded = pacemaker(tmp_path, DISKLESS, 3, sbd="SBD_WATCHDOG_TIMEOUT=2")
    answer = quorate.what_if(Path(loaded.source).parent, "freeze n1 for 2s")
    assert not answer.has_harm
    assert [outcome.summary.partition(";")[0] for outcome in answer.outcomes] == [
        "nothing happens",
        "the watchdog fires",
    ]


GROUP = """
[[groups]]
name = "Orders"
automatic_failover_set = ["A", "B"]
resources = [{ name = "Orders", kind = "SQL Server Availability Group" }]
"""
RELAXED = "heartbeats = { same_subnet_threshold = 40, cross_subnet_threshold = 40 }\n"
ZONES = """
version = "2022"
quorum.mode = "node-majority"
sites = ["ZA", "ZB", "ZC"]
nodes = [{ name = "A", site = "ZA" }, { name = "B", site = "ZB" }, { name = "C", site = "ZC" }]
"""
LINK = "the network adapters keep their link"


@pytest.mark.parametrize(
    ("step", "settings", "seconds"),
    [
        ("isolate A", "", 19),
        ("isolate A", RELAXED, 39),
        ("partition A B,C", RELAXED, 39),
        ("disconnect A B", RELAXED, 39),
        ("freeze A", RELAXED, 5),
    ],
)
def test_only_a_freeze_starts_the_lease(write, step, settings, seconds):
    answer = quorate.what_if(write(THREE + settings + GROUP), f"{step} for 1s")
    assert answer.interruption.tolerance.least == seconds
    assert (LINK in answer.conditions) == (step != "freeze A")


def test_advice_for_an_isolation_leaves_the_lease_alone(write):
    loaded = quorate.load(write(THREE + GROUP))
    decisions = [edit.decision for edit in loaded.family.ride_out_edits(loaded.config, 30)]
    assert decisions
    assert not any("Lease" in decision for decision in decisions)


def test_a_short_lease_still_gets_its_warning(write):
    text = THREE + GROUP.replace('Group" }', 'Group", lease_timeout = 5000 }')
    assert "short-detection" in {note.id for note in quorate.load(write(text)).notes}


@pytest.mark.parametrize(
    ("settings", "group", "seconds"),
    [
        (RELAXED, GROUP, 39),
        (RELAXED.replace("}", ", cross_site_threshold = 20 }"), GROUP, 19),
        (RELAXED + 'quorum.preferred_site = "ZA"\n', GROUP, 19),
        (RELAXED, "", 19),
        ("", GROUP, 19),
    ],
)
def test_zones_need_not_be_fault_domains(write, settings, group, seconds):
    tolerance = Estimate(quorate.load(write(ZONES + settings + group))).tolerance
    assert tolerance.least == seconds
    assert (NO_FAULT_DOMAINS in tolerance.conditions) == (seconds == 39)
    assert ("fault domains" in tolerance.earliest.what) == (not group)


STRETCHED = """
version = "2022"
quorum.mode = "node-and-cloud-majority"
witness.name = "account"
sites = ["ZA", "ZB"]
nodes = [
    { name = "A", site = "ZA" }, { name = "C", site = "ZA" },
    { name = "B", site = "ZB" }, { name = "D", site = "ZB" },
]
pool = "S2D"
pool_per_site = true
volumes = ["CSV1"]
storage = [{ name = "CSV1", sites = ["ZA", "ZB"], replication = "synchronous" }]
"""


def test_the_sites_of_a_stretched_pool_are_fault_domains(write):
    tolerance = Estimate(quorate.load(write(STRETCHED + RELAXED + GROUP))).tolerance
    assert (tolerance.least, tolerance.conditions) == (19, (LINK,))
    long_lease = GROUP.replace('Group" }', 'Group", lease_timeout = 40000 }')
    claims = Selection.of(quorate.load(write(STRETCHED + RELAXED + long_lease))).claims()
    [claim] = (claim for claim in claims if claim.name == "no-dual-activity")
    assert claim.expectation is Expectation.HOLDS


MACHINE = """
volumes = ['{0}']
[[groups]]
name = "ERP"
resources = [{{ name = "ERP", kind = "virtual-machine", writes_to = ['{0}'] }}]
"""


@pytest.mark.parametrize(
    ("store", "seconds", "pause"),
    [
        ("CSV1", 10, None),
        ("CSV1", 20, (0, 1)),
        ("CSV1", 180, (159, 161)),
        ("CSV1", 600, (238, 247)),
        (r"\\files\machines", 180, None),
    ],
)
def test_a_guest_on_a_shared_volume_is_paused(write, store, seconds, pause):
    text = THREE + MACHINE.format(store)
    answer = quorate.what_if(write(text), f"isolate A for {seconds}s")
    data = answer.to_json()
    assert data["interruption"]["paused"] == (
        pause and {"services": ["ERP"], "least_seconds": pause[0], "most_seconds": pause[1]}
    )
    assert any("Paused for" in line for line in answer.lines()) == bool(pause)
    if seconds >= 180:
        assert [outcome["interrupted"] for outcome in data["outcomes"]] == [bool(pause)]
        assert answer.has_harm == bool(pause)
        assert ("paused" in answer.outcomes[0].summary) == bool(pause)


def test_a_guest_on_a_share_is_not_said_to_pause_with_the_others(write):
    on_share = MACHINE.format(r"\\files\machines").replace("volumes = [", "volumes = ['CSV1', ")
    on_volume = MACHINE.format("CSV1").replace("volumes = ['CSV1']", "").replace("ERP", "Web")
    answer = quorate.what_if(write(THREE + on_share + on_volume), "isolate A for 180s")
    assert answer.interruption.tolerance.paused == ("Web",)
    assert "some of which are paused" in answer.outcomes[0].summary


@pytest.mark.parametrize(
    ("settings", "notes"),
    [
        ("heartbeats.same_subnet_threshold = 10", []),
        ("heartbeats.same_subnet_threshold = 9", ["short-detection"]),
        ("heartbeats.same_subnet_delay = 250", ["short-detection"]),
        ("heartbeats.same_subnet_threshold = 9\nobjectives.ride_out = 5", []),
    ],
)
def test_a_detection_time_below_half_of_the_default_gets_a_warning(write, settings, notes):
    loaded = quorate.load(write(THREE + settings))
    assert [note.id for note in loaded.notes if note.kind is NoteKind.WARNING] == notes


@pytest.mark.parametrize(("down_after", "is_short"), [(5000, False), (3000, True)])
def test_the_value_in_the_vendors_tutorial_gets_no_warning(tmp_path, down_after, is_short):
    folder = shutil.copytree(EXAMPLES["sentinel-three-hosts"], tmp_path / "cache")
    for path in folder.rglob("sentinel.conf"):
        path.write_text(path.read_text().replace("10000", str(down_after)))
    assert ("short-detection" in {note.id for note in quorate.load(folder).notes}) == is_short


@pytest.mark.slow
@pytest.mark.parametrize(("threshold", "kinds"), [(21, ["ride-out"]), (22, [])])
def test_compare_warns_if_the_time_shrinks_by_a_third(write, threshold, kinds):
    old, new = (
        write(f"{THREE}heartbeats.same_subnet_threshold = {value}", f"{value}.toml")
        for value in (31, threshold)
    )
    [change] = quorate.compare(old, new).clusters
    assert [regression.kind for regression in change.regressions] == kinds


@pytest.mark.slow
@pytest.mark.parametrize("threshold", [20, 60])
@pytest.mark.parametrize("takeover", [32, 31])
def test_advice_meets_both_objectives_or_names_the_conflict(write, threshold, takeover):
    objectives = f"objectives = {{ ride_out = 25, takeover = {takeover} }}"
    advice = quorate.advise(
        write(f"{THREE}heartbeats.same_subnet_threshold = {threshold}\n{objectives}")
    )
    thresholds = [one.config.cluster.heartbeats.same_subnet_threshold for one in advice.repairs]
    assert thresholds == ([26] if takeover == 32 else [])
    assert ("The objectives conflict" in advice.tried) == (not thresholds)
