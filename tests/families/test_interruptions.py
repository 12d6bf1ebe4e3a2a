"""The ride-out time is the same figure in check, what-if, compare and advise."""

import shutil
from dataclasses import replace

import pytest

import quorate
from quorate.checker.interruptions import Reaction
from quorate.checker.notes import NoteKind
from quorate.checker.objectives import Estimate
from quorate.checker.results import Mark
from quorate.errors import InputError
from quorate.families.corosync.config import UnmodelledOption
from tests.analysis.discovery.test_repositories import EXAMPLES
from tests.families.corosync.editing import conf
from tests.families.pacemaker.test_waits import DISK, HEADER, POWER
from tests.families.pacemaker.test_waits import cluster as pacemaker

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
    assert Estimate(pacemaker(tmp_path, lines, 3, **files)).tolerance.time == time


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
