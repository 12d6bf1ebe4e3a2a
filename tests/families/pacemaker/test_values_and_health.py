"""Invalid values and unhealthy statuses never pass silently."""

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.families.pacemaker.fencing.rules import BY_PRIORITY
from quorate.families.pacemaker.recognition import form_of_text
from tests.families.note_cases import SCRIPT
from tests.families.pacemaker.test_claims import APP, DELAYED, DISK, OTHER, PDU, SPLIT, text

STATUS = """Cluster Summary:
  * Current DC: a (version 2.1.5) - partition with quorum
Node List:
  * Node a (1): online, feature set 3.16.2
  * Online: [ b ]
Full List of Resources:
  * app (ocf:heartbeat:Dummy): Started a
  * pdu (stonith:fence_apc): Started b
Daemon Status:
  pacemaker: active/enabled
"""


def load(folder, *lines, **files):
    for name, content in {"lab.crm": text("ab", *lines), **files}.items():
        (folder / name).write_text(content, encoding="utf-8")
    return quorate.load(folder)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "good", "bad"),
    [
        (f"{OTHER} op monitor interval=9 role=%s", "Master", "Primary"),
        (f"{OTHER} op monitor interval=60 op monitor interval=%s", "61", "1min"),
        (f"{OTHER} op stop on-fail=%s", "fence", "reboot"),
        (f"{OTHER} meta target-role=%s", "stopped", "Stoped"),
        (f"{OTHER} meta requires=%s", "${NEEDS}", "fence"),
        ("location l app resource-discovery=%s 5: a", "never", "no"),
        (f"{DELAYED} delay=%s", "5", "5s"),
        (f"{DELAYED} pcmk_host_check=%s", "static-list", "static"),
        ("primitive bmc stonith:fence_ipmilan params %s pcmk_host_list=a", "ip=bmc", ""),
    ],
)
def test_a_rejected_line_is_a_defect(tmp_path, line, good, bad):
    assert not load(tmp_path, line % good, APP).defects
    assert [note.place.line for note in load(tmp_path, line % bad, APP).defects] == [3]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("line", "bad", "used"),
    [
        ("property no-quorum-policy=%s", "ignor", "stop"),
        ("property stonith-enabled=%s", "flase", "true"),
        ("property stonith-timeout=%s", "2m30s", "120"),
        (f"{OTHER} meta is-managed=%s", "ture", "false"),
        (f"{OTHER} meta resource-stickiness=%s", "1OO", "1"),
        (f"{DISK} params pcmk_delay_base=%s", "a:5s,b:9s", "a:5s"),
    ],
)
def test_a_fallback_is_modelled_with_a_warning(tmp_path, line, bad, used):
    loaded = load(tmp_path, line % bad, APP, DELAYED)
    assert [note.id for note in loaded.notes if note.is_warning] == ["fallback-value"]
    assert loaded.config == load(tmp_path, line % used, APP, DELAYED).config


@pytest.mark.parametrize("line", ["SBD_TIMEOUT_ACTION=restart", "SBD_DEVICE='/a;/b;/c;/d'"])
def test_an_sbd_that_cannot_start_is_a_defect_only_if_it_is_used(tmp_path, line):
    sbd = f"SBD_WATCHDOG_DEV=/dev/watchdog\n{line}\n"
    assert [note.place.line for note in load(tmp_path, APP, DISK, sbd=sbd).defects] == [2]
    assert not load(tmp_path, APP, DELAYED, sbd=sbd).defects


@pytest.mark.slow
@pytest.mark.parametrize(
    ("old", "new", "note_id"),
    [
        ("", "", ""),
        ("with quorum", "WITHOUT quorum", "cluster-not-ready"),
        ("a (version 2.1.5) - partition with quorum", "NONE", "cluster-not-ready"),
        ("online,", "UNCLEAN (online),", "cluster-not-ready"),
        ("online,", "online (health is RED),", "cluster-not-ready"),
        ("active/", "failed/", "cluster-not-ready"),
        (
            "Daemon",
            "Pending Fencing Actions:\n  * reboot of b pending\nDaemon",
            "cluster-not-ready",
        ),
        ("Started a", "FAILED a", "cluster-not-ready"),
        ("Started a", "Stopped", "resource-not-running"),
        ("Started a", "Starting a", "resource-not-running"),
    ],
)
def test_a_status_must_show_health(tmp_path, old, new, note_id):
    loaded = load(tmp_path, APP, DELAYED, **{"status.txt": STATUS.replace(old, new)})
    assert [doubt.note.id for doubt in loaded.doubts if doubt.prevents_proof] == note_id.split()


@pytest.mark.slow
@pytest.mark.parametrize("colocation", ["", "colocation c inf: ip copies"])
def test_an_address_without_a_colocation_may_stay_with_a_failed_service(tmp_path, colocation):
    service = f"{APP} op monitor interval=9", "clone copies app", "primitive ip IPaddr2"
    loaded = load(tmp_path, DELAYED, *service, colocation)
    outcomes = loaded.family.what_if(loaded, steps_in(["fail app"])).outcomes
    assert {outcome.is_degraded for outcome in outcomes} == {not colocation}


def test_a_continued_statement_is_reported_at_the_line_of_the_value(tmp_path):
    loaded = load(tmp_path, f"{APP} \\", " op monitor role=Primary \\", " meta requires=fence")
    assert [note.place.line for note in loaded.defects] == [4, 5]


@pytest.mark.slow
@pytest.mark.parametrize("prompt", ["", "[root@a ~]# pcs status\n"])
@pytest.mark.parametrize(
    "message",
    [
        "Error: cluster is not currently running on this node",
        "Error: error running crm_mon, is pacemaker running?",
        "crm_mon: Error: cluster is not available on this node",
        "crm_mon: Connection to cluster failed: Connection refused",
        "Could not connect to the CIB: Transport endpoint is not connected",
        "ERROR: status: crm_mon (rc=102): Not connected",
    ],
)
def test_an_error_instead_of_a_status_prevents_the_proof(tmp_path, prompt, message):
    loaded = load(tmp_path, APP, DELAYED, **{"status.txt": prompt + message})
    assert [d.note.id for d in loaded.doubts if d.prevents_proof] == ["cluster-not-ready"]


@pytest.mark.parametrize(
    ("command", "good", "bad"),
    [
        *(
            ("property set x=1 no-quorum-policy=%s", good, "ignor")
            for good in ("stop", "", "$POLICY", "ignor --force")
        ),
        ("stonith sbd enable SBD_WATCHDOG_TIMEOUT=%s", "10", "1O"),
        ("cluster node add d addr=%s", "192.0.2.4", "127.0.1.1"),
    ],
)
def test_an_unusable_value_in_a_pcs_script_is_a_defect(tmp_path, command, good, bad):
    script = tmp_path / "build.sh"
    for value in (good, bad):
        lines = (
            "cluster setup lab a addr=192.0.2.1 b c",
            command % value,
            "cluster start --all",
            "resource create app Dummy",
        )
        script.write_text("".join(f"pcs {line}\n" for line in lines), encoding="utf-8")
        assert len(quorate.load(script).defects) == (value == bad)


def test_a_duplicate_operation_is_named(tmp_path):
    (note,) = load(tmp_path, f"{APP} op monitor interval=60 op monitor interval=1min").defects
    assert "two monitor operations of app" in note.text


@pytest.mark.parametrize("end", ["", "--></cib>"])
def test_an_xml_comment_is_not_crm_text(end):
    assert form_of_text(f"<cib>\n<!-- The\n primitive is stopped\n{end}") == "xml"


def test_raising_a_timeout_above_msgwait_adds_no_condition(tmp_path):
    dump = "==Dumping header on disk /a\nTimeout (watchdog) : 60\nTimeout (msgwait) : 120\n"
    lines = APP, f"{DISK} params pcmk_delay_max=15"
    conditions = []
    for time in (60, 144):
        loaded = load(tmp_path, *lines, f"property stonith-timeout={time}", dump=dump)
        conditions.append({(c.provided, c.assuming) for c in loaded.family.claims(loaded.config)})
    assert conditions[0] == conditions[1]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "good", "bad"),
    [
        ("property set no-quorum-policy=%s", "Freeze --force", "Freeze"),
        ("property set stonith-enabled=TRUE stonith-timeout=%s", "1min", "PT1M"),
        ("property set node-health-red=%s", "-INFINITY", "-infinity"),
        ("property set stonith-watchdog-timeout=%s --force", "0", "0ms"),
        ("constraint order pdu then address kind=%s", "Optional", "optional"),
        ("constraint order pdu then address symmetrical=%s", "False", "no"),
        ("resource create app Dummy op monitor enabled=%s", "True", "yes"),
        ("quorum update wait_for_all=%s", "1", "2"),
    ],
)
def test_a_value_that_only_pcs_refuses_is_a_doubt(tmp_path, command, good, bad):
    for value, lines in ((good, []), (bad, [4])):
        notes = quorate.load(SCRIPT.add("*", f"pcs {command % value}").save(tmp_path)).notes
        assert [n.place.line for n in notes if n.id in {"pcs-may-refuse", "not-modelled"}] == lines


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "files", "may_tie"),
    [
        ([], {"status": STATUS}, False),
        ([], {"status": STATUS.replace("Started a", "Stopped")}, True),
        (["location x app -inf: a"], {}, False),
        (["location x app -inf: a", "location y app -inf: b"], {}, True),
        (["primitive db Dummy", "colocation x inf: app db"], {}, False),
        (["primitive db Dummy meta target-role=Stopped", "order x Mandatory: db app"], {}, True),
    ],
)
def test_a_priority_settles_a_race_only_if_its_resource_runs(tmp_path, lines, files, may_tie):
    delay = "property priority-fencing-delay=15"
    loaded = load(tmp_path, f"{APP} meta priority=10", PDU, delay, *lines, **files)
    (race,) = (claim for claim in loaded.family.claims(loaded.config) if claim.name == SPLIT)
    assert (BY_PRIORITY in [limit.text for limit in loaded.qualifiers(race)]) == may_tie
    assert (
        BY_PRIORITY in loaded.family.what_if(loaded, steps_in(["split a b"])).conditions
    ) == may_tie
