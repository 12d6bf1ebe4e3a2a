"""The output of a health command passes only in its healthy form, in all Linux families."""

import json
import re

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.families.kit.health.forms import FORMS
from quorate.families.kit.health.recognition import form_of_command
from quorate.inputs.present_state import snapshot_of, with_state
from tests.families.edited import example
from tests.families.health_outputs import (
    CEPH,
    DRBD,
    FAMILIES,
    LINKS_3_1,
    MDSTAT,
    PROC_DRBD,
    PROMPT,
    SAMPLES,
    STATUS,
    ZPOOL,
    complaints,
    service,
)


def load(folder, family, **texts):
    for name, text in {**FAMILIES[family], **{f"{k}.txt": v for k, v in texts.items()}}.items():
        (folder / name).write_text(text, encoding="utf-8")
    loaded = quorate.load(folder)
    assert loaded.family.name == family
    return loaded


def unproved(loaded):
    claims = loaded.family.claims(loaded.config)
    doubts = [doubt for doubt in loaded.doubts if doubt.prevents_proof]
    return {(c.name, c.about) for c in claims if any(doubt.affects(c) for doubt in doubts)}


def test_every_form_has_a_sample():
    commands = [sample.command.partition(" |")[0] for sample in SAMPLES] + [
        "crm_verify -L",
        "pvecm status",
    ]
    assert {*map(form_of_command, commands)} - {None} == {*FORMS}


@pytest.mark.slow
@pytest.mark.parametrize("family", FAMILIES)
def test_healthy_outputs_pass_quietly(tmp_path, family):
    session = "".join(
        f"=== next ===\n{PROMPT}{sample.command}\n{sample.text}" for sample in SAMPLES
    )
    files = {f"saved{n}": s.text for n, s in enumerate(SAMPLES) if not s.needs_command}
    loaded = load(tmp_path, family, session=session, **files)
    assert not complaints(loaded)
    assert not {"output-not-read", "log-not-read"} & {note.id for note in loaded.notes}


@pytest.mark.slow
@pytest.mark.parametrize("sample", SAMPLES, ids=lambda sample: sample.command)
def test_any_other_output_is_named(tmp_path, sample):
    sick = [bad.join(sample.text.rsplit(good, 1)) for good, bad in sample.faults.items()]
    failed = ["Timed out: hunter2\n", f"{sample.text}Segmentation fault (hunter2)\n"]
    if sample.command.startswith(("ceph -s", "ceph --status", "systemctl")):
        failed.pop()  # These have free text, and one line that sums it up.
    if not sample.command.startswith(("pcs stonith history", "pcs node", "multipath")):
        failed.append("")
    texts = [f"{PROMPT}{sample.command}\n{text}" for text in (*sick, *failed)]
    for text in texts + ([] if sample.needs_command else sick):
        notes = complaints(load(tmp_path, "corosync", saved=text))
        assert sample.note_id in {note.id for note in notes}, text
        assert all("(saved.txt, line " in n.text and "hunter2" not in n.text for n in notes)


@pytest.mark.slow
@pytest.mark.parametrize("family", FAMILIES)
@pytest.mark.parametrize(
    ("name", "text", "line"),
    [
        ("links", LINKS_3_1.replace("\tconnected", "\tdisconnected"), 6),
        ("links", f"# corosync-cfgtool -s | grep -v dis\n{LINKS_3_1}", 1),
        ("cfgtool", "", 1),
        ("saved", f"{PROMPT}corosync-quorumtool -s\nCannot initialize CMAP service\n", 2),
        ("cfgtool", "Killed\n", 1),
        ("unit", service("corosync", "failed (Result: signal)").replace("\n", "\r\n"), 3),
    ],
)
def test_a_file_in_the_folder_limits_the_proofs(tmp_path, family, name, text, line):
    loaded = load(tmp_path, family, **{name: text})
    assert [(note.id, note.place.line) for note in complaints(loaded)] == [
        ("corosync-not-ready", line)
    ]
    assert any(name.startswith("survives") for name, _ in unproved(loaded))
    assert not any(name.startswith("no-") and "reset" not in name for name, _ in unproved(loaded))


@pytest.mark.parametrize("family", FAMILIES)
@pytest.mark.parametrize(("name", "text"), [("systemctl", ""), ("status", "Killed\n")])
def test_an_unrecognised_status_file_is_not_ignored(tmp_path, family, name, text):
    assert [note.id for note in complaints(load(tmp_path, family, **{name: text}))] == [
        "not-modelled"
    ]


def test_drbd_affects_only_the_resources_that_depend_on_it(tmp_path):
    loaded = load(tmp_path, "pacemaker", drbd=DRBD.replace("UpToDate", "Outdated"))
    assert {about for _, about in unproved(loaded)} == {"data-clone", "mount"}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("command", "text", "user"),
    [
        (
            "systemctl status sbd",
            "Unit sbd.service could not be found.\n",
            "pacemaker-sap-hana.crm",
        ),
        ("corosync-qdevice-tool -s", "Can't connect to QDevice socket\n", "corosync-qdevice.conf"),
        ("zpool status", "no pools available\n", "proxmox-pair"),
    ],
)
def test_a_component_may_be_absent_only_if_it_is_unused(tmp_path, command, text, user):
    session = f"{PROMPT}{command}\n{text}"
    assert not complaints(load(tmp_path, "pacemaker", session=session))
    (folder := tmp_path / "user").mkdir()
    assert unproved(quorate.load(example(user).add("session.txt", session).save(folder)))


@pytest.mark.parametrize(
    ("text", "note_id"),
    [
        (CEPH.replace("OK", "WARN"), "unused-not-ready"),
        (ZPOOL.replace("ONLINE", "FAULTED"), "storage-not-ready"),
    ],
)
def test_sick_storage_is_named_even_without_guests(tmp_path, text, note_id):
    assert [note.id for note in complaints(load(tmp_path, "proxmox", saved=text))] == [note_id]


def test_what_if_does_not_start_from_a_fault_that_it_cannot_simulate(tmp_path):
    loaded = load(tmp_path, "corosync", links=LINKS_3_1.replace("\tconn", "\tdisconn"))
    assert "links.txt" in loaded.family.what_if(loaded, steps_in(["crash a"]), now=True).reason
    assert "links.txt" in loaded.family.what_if(loaded, steps_in(["crash a"])).course[0]


@pytest.mark.parametrize("before", ["", f"{PROMPT}pcs status\n{STATUS}"])
@pytest.mark.parametrize(("state", "note_id"), [("online", ""), ("OFFLINE", "node-down")])
def test_a_status_without_resources_is_judged_by_its_nodes(tmp_path, before, state, note_id):
    summary = STATUS[STATUS.index("Cluster Summary") : STATUS.index("Node List")]
    nodes = f"Node List:\n * Online: [ a ]\n * Node b: {state}\nPCSD Status:\n a: Online\n"
    session = f"{before}{PROMPT}pcs cluster status\nCluster Status:\n{summary}{nodes}"
    loaded = load(tmp_path, "pacemaker", session=session)
    assert [note.id for note in complaints(loaded)] == note_id.split()


SECOND_LINK = LINKS_3_1.partition("\n")[2].replace("ID 0", "ID 1")
EXPORTS = DRBD.replace("data", "exports")
RPOOL = re.sub(r"pool: \S+", "pool: rpool", ZPOOL)
TRIMMED = re.sub(r" 0\n", " 0  (100% trimmed, completed at Mon Mar  2 10:00:01 2026)\n", RPOOL)
WAITING = MDSTAT.replace("[UU]\n", "[UU]\n\tresync=DELAYED\n", 1)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "command", "text", "difference"),
    [
        ("proxmox-pair", "corosync-cfgtool -s", LINKS_3_1 + SECOND_LINK, ""),
        ("proxmox-pair", "corosync-cfgtool -s", LINKS_3_1, "a link is missing"),
        ("proxmox-pair", "corosync-cfgtool -s -i 0", LINKS_3_1, ""),
        ("proxmox-pair", "zpool status", RPOOL, ""),
        ("proxmox-pair", "zpool status -t", TRIMMED, ""),
        ("proxmox-pair", "zpool status", RPOOL.replace("rpool", "tank"), "a pool is missing"),
        ("proxmox-pair", "zpool status -v tank", RPOOL.replace("rpool", "tank"), ""),
        ("proxmox-pair", "cat /proc/mdstat", WAITING, ""),
        ("proxmox-ceph", "ceph -s", CEPH, ""),
        ("proxmox-ceph", "ceph -s", CEPH.replace("3 d", "1 d"), "a monitor is missing"),
        ("pacemaker-drbd.crm", "drbdadm status", EXPORTS, ""),
        ("pacemaker-drbd.crm", "drbdadm status", DRBD, "a resource is missing"),
        ("pacemaker-drbd.crm", "drbdadm status data", DRBD, ""),
        ("pacemaker-drbd.crm", "drbdadm status", EXPORTS.replace("Secondary", "Primary"), "two"),
        ("pacemaker-drbd.crm", "cat /proc/drbd", PROC_DRBD, ""),
        ("pacemaker-drbd.crm", "cat /proc/drbd", PROC_DRBD.replace("Secondary", "Primary"), "two"),
    ],
)
def test_an_output_must_agree_with_the_configuration(tmp_path, name, command, text, difference):
    folder = example(name).add("session.txt", f"{PROMPT}{command}\n{text}").save(tmp_path)
    notes = [note.text for note in quorate.load(folder).notes if note.id.endswith("not-ready")]
    assert [f"because {difference}" in text for text in notes] == [True] * bool(difference)


@pytest.mark.parametrize(
    ("command", "text", "note_id"),
    [
        ("status sbd", f"{service('sbd')}Mar 02 10:00:02 a sbd[9]: Text\n", "log-not-read"),
        ("status pve-ha-lrm", service("pve-ha-lrm").replace("; en", "; dis"), "disabled-at-boot"),
        ("is-enabled pve-ha-lrm", "disabled\n", "disabled-at-boot"),
    ],
)
def test_a_running_service_may_still_add_a_condition(tmp_path, command, text, note_id):
    loaded = load(tmp_path, "corosync", saved=f"{PROMPT}systemctl {command}\n{text}")
    assert [doubt.note.id for doubt in loaded.doubts] == [note_id]


@pytest.mark.parametrize("typed", ["hunter", "./unlock.sh hunter", "chpw hunter", "pvecm hunter"])
def test_an_unknown_word_after_a_prompt_is_not_repeated(tmp_path, typed):
    session = f"{PROMPT}corosync-cfgtool -s\n{LINKS_3_1}{PROMPT}{typed}\nok\n"
    [note] = complaints(load(tmp_path, "corosync", saved=session))
    assert note.place.line == 8
    assert "hunter" not in note.text


def test_a_log_makes_proofs_conditional(tmp_path):
    session = f"{PROMPT}corosync-cfgtool -s\n{LINKS_3_1}{PROMPT}journalctl -u corosync\nText\n"
    assert [d.note.id for d in load(tmp_path, "corosync", saved=session).doubts] == ["log-not-read"]


@pytest.mark.slow
@pytest.mark.parametrize("others", [{}, {"z": STATUS}], ids=["alone", "beside a healthy one"])
@pytest.mark.parametrize(
    ("good", "bad", "note_id"),
    [
        ("", "", ""),
        ("xvm):\t Started a", "xvm):\t Stopped", "fence-device-stopped"),
        ("Started b", "Stopped", "resource-not-running"),
        ("Online: [ a b ]", "Online: [ a b ]\n  * Something new", "not-modelled"),
        (
            "instances configured",
            "instances configured (1 BLOCKED from further action)",
            "not-modelled",
        ),
        ("Pacemaker is running)", "Pacemaker is shutting down)", "not-modelled"),
        ("STREAMING|SYNC", "DISCONNECT", "storage-not-ready"),
        ("b successful", "b failed", "not-modelled"),
        ("pacemaker: active/enabled\n", "pacemaker: active/enabled\ninactive\n", "not-modelled"),
        ("with quorum", "WITHOUT quorum", "cluster-not-ready"),
    ],
)
def test_every_line_of_a_pacemaker_status_counts(tmp_path, others, good, bad, note_id):
    loaded = load(tmp_path, "pacemaker", a=STATUS.replace(good, bad), **others)
    assert [note.id for note in complaints(loaded)] == note_id.split()


@pytest.mark.parametrize(
    ("name", "healthy", "faulty"),
    [
        ("hana_prd_sync_state", "SOK", "SFAIL"),
        ("hana_prd_site_srHook_B", "PRIM", "SWAIT"),
        ("data-data-status", "STREAMING|SYNC", "DISCONNECT"),
        ("hana_prd_clone_state", "DEMOTED", "WAITING4PRIM"),
        ("hana_prd_roles", "4:S:master1:master:worker:master", "1:S:master1::worker:"),
        ("pingd", "1000", "0"),
        ("#health-disk", "green", "red"),
    ],
)
def test_an_attribute_is_judged_alike_in_every_form(tmp_path, name, healthy, faulty):
    def outputs(value):
        yield f"{PROMPT}pcs node attribute\nb: rack=2 {name}={value}\n"
        attribute = f'<attribute name="{name}" value="{value}"/>'
        yield f'<crm_mon version="2">\n<node name="b">\n{attribute}\n'

    for value in (healthy, faulty):
        for text in outputs(value):
            loaded = with_state(load(tmp_path, "pacemaker", saved=text))
            assert bool(complaints(loaded)) == bool(loaded.unhealthy_state) == (value == faulty)
        lone = tmp_path / "saved.txt"
        lone.write_text(STATUS.replace("data-data-status  \t: STREAMING|SYNC", f"{name} : {value}"))
        assert bool(snapshot_of([lone]).faults) == (value == faulty)


CRASHED, NODOWN = "1 daemons have recently crashed", "nodown flag(s) set"


@pytest.mark.parametrize(
    ("command", "checks", "note_id", "named"),
    [
        ("ceph -s", [CRASHED, "3 pgs not deep-scrubbed in time"], "ceph-housekeeping", CRASHED),
        ("ceph health", [CRASHED], "ceph-housekeeping", CRASHED),
        ("ceph -s", [CRASHED, NODOWN], "storage-not-ready", NODOWN),
        ("ceph health", [NODOWN, CRASHED], "storage-not-ready", NODOWN),
        ("ceph -s", [CRASHED, "swordfish is on fire"], "storage-not-ready", "HEALTH_WARN"),
        ("ceph -s", [CRASHED, "(muted: OSD_DOWN)"], "storage-not-ready", "HEALTH_WARN"),
        ("ceph -s | grep -v down", [CRASHED], "storage-not-ready", CRASHED),
        ("ceph health -f json", [CRASHED], "ceph-housekeeping", CRASHED),
        ("ceph health -f json", [CRASHED, NODOWN], "storage-not-ready", NODOWN),
        ("ceph -s", [], "storage-not-ready", "HEALTH_WARN"),
    ],
)
def test_a_ceph_warning_is_named_and_only_housekeeping_passes(
    tmp_path, command, checks, note_id, named
):
    text = CEPH.replace("HEALTH_OK", "\n            ".join(["HEALTH_WARN", *checks]))
    if command == "ceph health":
        text = f"HEALTH_WARN {'; '.join(checks)}"
    elif "json" in command:
        by_id = {n: {"summary": {"message": check}} for n, check in enumerate(checks)}
        text = json.dumps({"status": "HEALTH_WARN", "checks": by_id})
    files = example("proxmox-ceph").add("saved.txt", f"{PROMPT}{command}\n{text}")
    [note] = complaints(quorate.load(files.save(tmp_path)))
    assert note.id == note_id
    assert named in note.text
    assert "swordfish" not in note.text
    assert (CRASHED in note.text) == (named == CRASHED)
