"""A status without its configuration gets an answer, and no claim about unseen settings."""

import json
from pathlib import Path

import pytest

from quorate.analysis.discovery import Scan
from quorate.analysis.inputs import snapshot_of
from tests.cli.running import quorate, refused
from tests.families import health_outputs
from tests.families.lone_statuses import (
    CASES,
    DEGRADED,
    DOWN,
    HEALTHY,
    PARTIAL,
    PCS,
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
@pytest.mark.sampled
def test_an_unknown_line_or_a_filter_is_never_healthy(case):
    lines = case.pasted.splitlines()
    texts = [case.pasted.replace("\n", " | grep -v x\n", 1)]
    for index in {1, len(lines) // 2 + 1, len(lines)}:
        texts.append("\n".join([*lines[:index], "? swordfish ?", *lines[index:]]))
    for snapshot in filter(None, map(shown_by, texts)):
        assert snapshot.state != HEALTHY
        assert "swordfish" not in snapshot.text


@every_case
@pytest.mark.sampled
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
