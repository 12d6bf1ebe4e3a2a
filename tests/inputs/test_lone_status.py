"""A status without its configuration gets an answer, and no claim about unseen settings."""

import json
import re
from pathlib import Path

import pytest

from quorate.inputs.present_state import snapshot_of
from quorate.inputs.search import Scan
from tests.cli.running import quorate, refused
from tests.families import health_outputs
from tests.families.lone_statuses import (
    CASES,
    DEGRADED,
    DOWN,
    HEALTHY,
    PARTIAL,
    PCS,
    UNCLEAR,
    VOTES,
    session,
)

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]
every_case = pytest.mark.parametrize("case", CASES, ids=lambda case: case.command)
STATUS = Path("s.txt")


@pytest.fixture(autouse=True)
def _in_empty_folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def saved(text, path=STATUS):
    path.write_text(text, encoding="utf-8")
    return path


def shown_by(text):
    return snapshot_of([saved(text)], is_refused=True)


@every_case
def test_each_status_shows_its_state(case):
    snapshot = shown_by(case.pasted)
    assert (snapshot.state, snapshot.margin) == (case.state, case.spare_votes)
    assert shown_by(case.text).state == (PARTIAL if "--cluster" in case.command else case.state)
    for text in (case.pasted, case.text):
        assert {edit: shown_by(text.replace(*edit, 1)).state for edit in case.edits} == case.edits


@every_case
def test_an_unknown_line_or_a_filter_is_never_healthy(case):
    lines = case.pasted.splitlines()
    texts = [case.pasted.replace("\n", " | grep -v x\n", 1)]
    for index in {1, len(lines) // 2 + 1, len(lines)}:
        texts.append("\n".join([*lines[:index], "? swordfish ?", *lines[index:]]))
    for snapshot in filter(None, map(shown_by, texts)):
        assert snapshot.state != HEALTHY
        assert "swordfish" not in snapshot.text


@every_case
def test_a_file_a_folder_and_a_pipe_begin_with_the_state(case):
    expected = shown_by(case.pasted).text
    for argument in (STATUS, ".", "-"):
        run = quorate("check", argument, stdin=case.pasted)
        assert run.stdout.startswith(expected), run.stderr
        if not case.command.startswith(("corosync-quorumtool", "etcdctl member")):
            assert run.returncode == 3


@pytest.mark.parametrize(
    ("name", "state", "margin"),
    [("etcd-3.4", HEALTHY, 1), ("etcd-3.4-nospace", DOWN, None), ("valkey-9.1", HEALTHY, 1)],
)
def test_the_commands_of_a_session_complete_each_other(name, state, margin):
    snapshot = shown_by(session(name))
    assert (snapshot.state, snapshot.margin) == (state, margin)


def output_of(command):
    return next(case.pasted for case in CASES if command in case.command)


@pytest.mark.parametrize(
    ("command", "old", "new"),
    [
        ("pcs status", "DC: a", "DC: b"),
        ("quorumtool", "0x0000000", "0x0000001"),
        ("ha-manager", "master a", "master b"),
        ("patronictl list", "h1", "h4"),
        ("sentinel master", "192.0.2.1", "192.0.2.2"),
        ("26379 info", "192.0.2.1", "192.0.2.2"),
    ],
)
def test_outputs_that_disagree_may_be_a_split_brain(command, old, new):
    text = output_of(command)
    assert shown_by(text + text).state == shown_by(text).state
    snapshot = shown_by(text + text.replace(old, new))
    assert (snapshot.state, snapshot.margin) == (UNCLEAR, None)
    assert "split brain" in snapshot.text


@pytest.mark.parametrize(
    ("command", "pattern", "new", "expected"),
    [
        ("pcs status", r"(?s)  \* mount.*", "", "may omit stopped resources"),
        ("pcs status", r"Started .|\w+omoted", "Stopped", "down: no service is running"),
        ("pvecm status", r"(?s)\n.*", "\nCannot initialize CMAP service", "other nodes may be"),
        ("patronictl list", r"\| h\d.*\n", "", "is down"),
        ("patronictl list", r"Replica \| streaming", "Leader | running", "split brain"),
        ("list -f json", '"TL"', '"Tags": {"nofailover": true}, "TL"', "no replica can take"),
        ("list -f json", '"TL"', '"Tags": {"failover_priority": 0}, "TL"', "no replica can take"),
        ("endpoint health", r"\.3:2379", ".2:4001", "may belong to one member"),
        ("endpoint status", r"http://192.0.2.[23].*\n", "", "shows no leader"),
    ],
)
def test_a_limitation_is_named_and_leaves_no_margin(command, pattern, new, expected):
    text = shown_by(re.sub(pattern, new, output_of(command))).text
    assert expected in text
    assert "afford" not in text


@pytest.mark.parametrize(
    ("field", "state"), [("slave-priority", DEGRADED), ("master-host", UNCLEAR)]
)
def test_votes_are_no_margin_without_a_replica_to_promote(field, state):
    snapshot = shown_by(re.sub(rf"{field}\n.*", f"{field}\n0", session("valkey-9.1")))
    assert (snapshot.state, snapshot.margin) == (state, None)


@pytest.mark.parametrize(("command", "margin"), [("ha-manager", None), ("quorumtool", 0)])
def test_ceph_does_not_lend_its_margin(command, margin):
    assert shown_by(output_of(command) + output_of("ceph")).margin == margin


def test_an_offline_remote_node_is_missing():
    assert shown_by(PCS.text.replace("[ a b ]", "[ a b ]\nRemoteOFFLINE: [ c ]")).missing == ["c"]


def test_a_report_cites_no_unseen_setting():
    for text in (
        output_of("patronictl list"),
        VOTES.pasted,
        VOTES.pasted + output_of("quorumtool").replace("0x0", "0x1"),
    ):
        report = quorate("check", saved(text)).stdout
        assert "a status without its configuration" in report
        assert not re.search("asynchronous|based on corosync.conf|cover the configuration", report)


def test_a_pipe_gets_the_verdict_of_a_file():
    text = output_of("quorumtool")
    assert [quorate("check", path, stdin=text).returncode for path in (saved(text), "-")] == [1, 1]


def test_a_minority_does_not_bring_the_cluster_down():
    assert shown_by(VOTES.pasted.replace("Yes", "No") + VOTES.pasted).state == DEGRADED


def test_a_truncated_status_shows_only_that_quorum_is_lost():
    start = VOTES.text.partition("Membership")[0]
    assert (shown_by(start), shown_by(start.replace("Yes", "No")).state) == (None, DOWN)


def test_every_format_has_the_state():
    snapshot = shown_by(PCS.text.replace("[ a b ]", "[ a ]\nOFFLINE: [ b ]"))
    formats = ("junit", "sarif", "markdown")
    run = quorate("check", STATUS, "--json", *(f"--{name}={name}" for name in formats))
    [cluster] = json.loads(run.stdout)
    assert (run.returncode, cluster["report"]["status"]["missing"]) == (3, ["b"])
    assert "two_node" not in run.stdout
    assert all(snapshot.text in Path(name).read_text(encoding="utf-8") for name in formats)
    assert 'errors="1"' in Path("junit").read_text(encoding="utf-8")


@pytest.mark.parametrize(
    "words", [("what-if", "crash a"), ("advise",), ("review", "-o", "out"), ("compare", STATUS)]
)
def test_other_commands_ask_for_the_configuration(words):
    run = quorate(words[0], saved(health_outputs.NODES), *words[1:])
    assert run.returncode == 2
    assert "quorate export-script pacemaker" in run.stderr


def test_a_status_does_not_hide_a_broken_configuration():
    saved(PCS.text)
    saved("totem {\n", Path("corosync.conf"))
    assert "corosync.conf" in refused(quorate("check", "."))


def test_a_search_takes_no_stray_status_for_a_cluster():
    saved(PCS.text)
    assert (Scan(Path()).clusters, [*Scan(Path()).unchecked]) == ([], [STATUS])


def test_a_status_beside_corosync_conf_shows_clones_and_no_fence_parameters():
    instances = "data (ocf:linbit:drbd): Started a\ndata (ocf:linbit:drbd): Started b"
    text = PCS.text.replace("Promoted: [ a ]", instances).replace("fence_xvm", "fence_redfish")
    run = quorate("check", saved(text), saved(health_outputs.CONF, Path("corosync.conf")))
    assert run.returncode == 3
    assert "active on 2 nodes" not in run.stdout
    assert "pcmk_host_list" not in run.stdout
