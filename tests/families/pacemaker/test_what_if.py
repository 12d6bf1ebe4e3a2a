"""`what-if` runs the actions of the specs of fencing."""

from dataclasses import replace

import pytest

from quorate.checker.faults import steps_in
from quorate.checker.installed import family_named
from quorate.families.corosync.what_if.steps import read_steps
from quorate.families.kit.availability import availability
from quorate.families.kit.cluster import Now, Site
from quorate.families.kit.steps import Undecided
from quorate.families.pacemaker.family import Pacemaker
from quorate.families.pacemaker.fencing.config import Sbd
from quorate.families.pacemaker.fencing.simulation import endings
from tests.families.pacemaker.test_claims import APP, text

PDU = "primitive pdu stonith:fence_apc params ip=pdu username=u password=p"
IGNORE = "property no-quorum-policy=ignore"
DISKLESS = "property have-watchdog=true stonith-watchdog-timeout=10"


@pytest.fixture
def load(tmp_path):
    def loaded(nodes, *lines):
        (path := tmp_path / "lab.crm").write_text(text(nodes, APP, *lines), encoding="utf-8")
        return Pacemaker().read(path, None)

    return loaded


def left(answer):
    """For each outcome, the sides that may run resources, and after / the nodes that are off."""
    assert not answer.reason
    return sorted(
        f"{'|'.join(map(''.join, outcome.running))}/{''.join(outcome.data['fenced'])}"
        for outcome in answer.outcomes
    )


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "lines", "step", "expected"),
    [
        ("abc", [PDU], "split a b,c", ["bc/a"]),
        ("abc", [PDU], "shutdown a", ["bc/"]),
        ("abc", [PDU], "crash a,b", ["/"]),
        ("abc", [DISKLESS], "isolate a", ["bc/a"]),
        ("abc", [DISKLESS], "crash a", ["bc/a"]),
        ("ab", [DISKLESS], "crash a", ["/b"]),
        ("ab", [f"{PDU} params pcmk_delay_max=9"], "split a b", ["/ab", "a/b", "b/a"]),
        ("ab", [PDU, "location l pdu -inf: a"], "split a b", ["b/a"]),
        ("ab", ["primitive f stonith:fence_dummy"], "split a b", ["a|b/"]),
    ],
)
def test_every_order_of_fencing_is_an_outcome(load, nodes, lines, step, expected):
    assert (
        left(family_named("pacemaker").what_if(load(nodes, *lines), steps_in([step]))) == expected
    )


def after_split(loaded, step):
    (split,) = read_steps([step], loaded.config.corosync)
    ends = endings(loaded.config, split.after, [], frozenset())
    return sorted("".join(sorted(node for ring in end.rings for node in ring)) for end in ends)


def test_a_race_of_three_nodes_can_leave_any_part_of_one_side(load):
    assert after_split(load("abc", PDU, IGNORE), "split a b,c") == ["", "a", "b", "bc", "c"]
    delayed = f"{PDU} params pcmk_delay_base=a:9"
    assert after_split(load("abc", delayed, IGNORE), "split a b,c") == ["a"]


def test_a_split_of_three_nodes_that_ignore_quorum_is_unknown(load):
    assert (
        "idle node"
        in family_named("pacemaker")
        .what_if(load("abc", PDU, IGNORE), steps_in(["split a b,c"]))
        .reason
    )


def test_a_priority_can_outweigh_a_fixed_delay(load):
    lines = (f"{PDU} params pcmk_delay_base=a:5", "primitive db Dummy meta priority=1")
    loaded = load("ab", *lines, "property priority-fencing-delay=30")
    assert left(loaded.family.what_if(loaded, steps_in(["split a b"]))) == ["a/b", "b/a"]


def test_a_device_that_may_switch_another_machine_leaves_a_crash_unknown(load):
    loaded = load("abc", f"{PDU} params plug=c")
    assert "wrong machine" in loaded.family.what_if(loaded, steps_in(["crash a"])).reason
    assert left(loaded.family.what_if(loaded, steps_in(["shutdown a"]))) == ["bc/"]


@pytest.mark.slow
def test_32_nodes_are_followed_unless_many_can_fence_each_other(load):
    names = [f"n{number}" for number in range(32)]
    step = f"split {','.join(names[:15])} {','.join(names[15:])}"
    (outcome,) = family_named("pacemaker").what_if(load(names, PDU), steps_in([step])).outcomes
    assert outcome.data["fenced"] == sorted(names[:15])
    with pytest.raises(Undecided, match="fence races for at most 6 nodes"):
        after_split(load(names, PDU, IGNORE), step)


@pytest.mark.parametrize(
    ("down", "steps", "expected"),
    [((), [], "abc/"), (("a",), [], "bc/a"), (("a",), ["crash b"], "/a")],
)
def test_now_starts_with_the_nodes_of_the_status_down(load, down, steps, expected):
    loaded = load("abc", PDU)
    config = replace(loaded.config, corosync=replace(loaded.config.corosync, now=Now(down)))
    assert left(
        family_named("pacemaker").what_if(replace(loaded, config=config), steps_in(steps), now=True)
    ) == [expected]


def fates(loaded, *steps):
    answer = loaded.family.what_if(loaded, steps_in(steps))
    (outcome,) = answer.outcomes
    return {service.name: service for service in outcome.services}


NO_FENCING = "property stonith-enabled=false"
DB = "primitive db Dummy"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "runs"),
    [
        ([DB, PDU], True),
        ([DB, DISKLESS], True),
        ([DB, NO_FENCING], None),
        ([DB, NO_FENCING, "location l db -inf: a"], True),
        ([DB, NO_FENCING, "clone dbs db"], True),
        ([DB, NO_FENCING, "clone dbs db meta clone-max=1"], None),
        ([DB, NO_FENCING, "clone dbs db meta globally-unique=true"], None),
        ([f"{DB} meta requires=quorum", PDU], None),
        ([DB, "primitive f stonith:fence_dummy"], None),
        ([DB, "primitive f stonith:fence_dummy", DISKLESS], None),
        ([DB, "primitive f stonith:fence_sbd", DISKLESS], None),
    ],
)
def test_a_takeover_that_need_not_wait_for_the_old_node_may_run_twice(load, lines, runs):
    loaded = load("abc", *lines)
    (db,) = (s for name, s in fates(loaded, "isolate a").items() if name.startswith("db"))
    assert (db.runs, "may run twice" in db.text) == (runs, runs is None)
    assert fates(loaded, "crash a")[db.name].runs


@pytest.mark.slow
@pytest.mark.parametrize(("watchdog", "runs"), [(5, True), (10, None)])
def test_a_reset_may_come_after_the_takeover(load, watchdog, runs):
    loaded = load("abc", DB, DISKLESS)
    config = replace(loaded.config, sbd=Sbd(watchdog_timeout=1000 * watchdog))
    assert fates(replace(loaded, config=config), "isolate a")["db"].runs is runs


MIRROR = (
    "primitive drbd ocf:linbit:drbd params drbd_resource=r0",
    "clone mirror drbd meta promotable=true notify=true",
    "primitive fs Filesystem params device=/dev/drbd0 directory=/srv fstype=xfs",
    DB,
    "order later Mandatory: fs db",
)
BESIDE = "colocation c inf: fs mirror:Promoted"
AFTER = "order o Mandatory: mirror:promote fs:start"


@pytest.mark.slow
@pytest.mark.parametrize("step", ["crash a", "standby a"])
@pytest.mark.parametrize(
    ("lines", "risk"),
    [
        ([BESIDE, AFTER], ""),
        ([BESIDE, "order o Mandatory: mirror fs"], "it does not wait for the promotion of drbd"),
        ([AFTER], "it may be placed where drbd is not promoted"),
    ],
)
def test_a_start_without_what_it_needs_may_fail(load, lines, risk, step):
    loaded = load("abc", PDU, *MIRROR, *lines)
    assert all(service.runs for service in fates(loaded).values())
    services = fates(loaded, step)
    assert services["mirror"].runs
    for service in (services["fs"], services["db"]):
        assert service.runs is (None if risk else True)
        assert not risk or service.text.endswith(f"the start of fs may fail, since {risk}")


BOARDS = [
    f"primitive f{node} stonith:fence_ipmilan params ip=10.0.0.{number} pcmk_host_list={node}"
    for number, node in enumerate("abc", 1)
]


def in_sites(loaded):
    cluster, sites = loaded.config.corosync, {"a": "N", "b": "N", "c": "S"}
    nodes = tuple(replace(node, site=sites[node.name]) for node in cluster.nodes)
    cluster = replace(cluster, nodes=nodes, sites=(Site("N"), Site("S")))
    return replace(loaded, config=replace(loaded.config, corosync=cluster))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("steps", "fate"),
    [
        (["lose-site S"], "lost"),
        (["split S"], "isolated"),
        (["lose-link N - S"], "isolated"),
        (["shutdown a", "lose-site S", "start a"], "lost"),
    ],
)
def test_a_fence_device_may_share_the_fate_of_its_site(load, steps, fate):
    answer = family_named("pacemaker").what_if(in_sites(load("abc", *BOARDS)), steps_in(steps))
    assert f"needs fc, which may be {fate} with the site S" in answer.reason
    disk = "primitive disk stonith:fence_sbd"
    assert left(
        family_named("pacemaker").what_if(in_sites(load("abc", *BOARDS, disk)), steps_in(steps))
    ) == ["ab/c"]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("step", "expected"),
    [("crash c", "ab/c"), ("isolate c", "ab/c"), ("split a", "bc/a"), ("lose-site N", "/")],
)
def test_other_faults_need_no_device_in_a_lost_site(load, step, expected):
    assert left(
        family_named("pacemaker").what_if(in_sites(load("abc", *BOARDS)), steps_in([step]))
    ) == [expected]


@pytest.mark.slow
def test_availability_tells_a_lost_site_from_the_crash_of_its_nodes(load):
    loaded = in_sites(load("abc", *BOARDS))
    known, unknown = availability(loaded, loaded.config.corosync).tables[1:3]
    assert ("the site S", "unknown", "1") in unknown.rows
    assert "c" not in [row[0] for row in (*known.rows, *unknown.rows)]


def app_runs(loaded, *steps):
    answer = loaded.family.what_if(loaded, steps_in(steps))
    return {s.runs for outcome in answer.outcomes for s in outcome.services if s.name == "app"}


@pytest.mark.slow
@pytest.mark.parametrize("step", ["shutdown a", "stop a", "reboot a"])
@pytest.mark.parametrize("value", ["true", "removed"])
def test_a_shutdown_lock_leaves_planned_stops_unknown(load, step, value):
    assert app_runs(load("abc", PDU, "property shutdown-lock=false"), step) == {True}
    locked = load("abc", PDU, f"property shutdown-lock={value}")
    assert "shutdown-lock" in family_named("pacemaker").what_if(locked, steps_in([step])).reason
    assert app_runs(locked, "crash a") == app_runs(locked, "standby a", step) == {True}


def test_a_node_that_is_down_now_may_hold_a_shutdown_lock(load):
    loaded = load("abc", PDU, "property shutdown-lock=true")
    corosync = replace(loaded.config.corosync, now=Now(down=("a",)))
    loaded = replace(loaded, config=replace(loaded.config, corosync=corosync))
    assert "shutdown-lock" in loaded.family.what_if(loaded, (), now=True).reason


@pytest.mark.slow
def test_only_a_monitor_notices_a_failure(load):
    for monitor, runs in (("op monitor interval=10", True), ("", False)):
        answer = family_named("pacemaker").what_if(
            load("abc", PDU, f"primitive db Dummy {monitor}"), steps_in(["fail db"])
        )
        assert {s.runs for o in answer.outcomes for s in o.services if s.name == "db"} == {runs}


NOT_FOR_C = f"{PDU} params pcmk_host_list=a,b"


@pytest.mark.slow
def test_a_shutdown_that_nobody_hears_leaves_a_node_unclean(load):
    loaded = load("abc", NOT_FOR_C)
    (outcome,) = loaded.family.what_if(loaded, steps_in(["isolate c", "shutdown c"])).outcomes
    assert "c is UNCLEAN" in outcome.summary
    assert app_runs(loaded, "isolate c", "heal", "shutdown c") == {True}


def test_an_unclean_node_does_not_disturb_what_can_only_run_on_another(load):
    loaded = load("abc", NOT_FOR_C, *(f"location no-{n} app -inf: {n}" for n in "bc"))
    assert app_runs(loaded, "crash c") == {True}
    assert app_runs(loaded, "crash b,c", "start b") == {None}
    assert app_runs(load("abc", NOT_FOR_C), "crash c") == {None}


@pytest.mark.slow
def test_nodes_that_may_have_fenced_themselves_are_not_counted_on(load, golden):
    steps = ["crash a,b", "start a"]
    assert app_runs(load("abc", PDU), *steps) == {True}
    loaded = load("abc", PDU, "property no-quorum-policy=suicide")
    assert "self-fenced" in loaded.family.what_if(loaded, steps_in(steps)).reason
    golden(loaded.family.what_if(loaded, steps_in(steps[:1])).outcomes[0].summary)
    assert app_runs(loaded, "crash a", "start a") == {True}
