"""Advised files say what was proved, and files that corosync rejects are never proved."""

import pytest

from tests.families.corosync.editing import advised, conf, device, load, warnings


@pytest.mark.slow
def test_an_edited_file_is_the_proved_cluster_and_has_no_new_warning(tmp_path):
    def facts(cluster):
        timers = cluster.device and (cluster.device.timeout_ms, cluster.device.sync_timeout_ms)
        return before.family.dump(cluster), cluster.token_ms, cluster.consensus_ms, timers

    decisions = set()
    for before, edit, text in advised(tmp_path):
        after = load(tmp_path, text)
        assert facts(after.config) == facts(edit.config), edit.decision
        assert warnings(after) <= warnings(before), edit.decision
        decisions.add(edit.decision)
    assert len(decisions) == 17


@pytest.mark.parametrize(
    ("totem", "links", "ids"),
    [
        ("transport: udpu", (0,), set()),
        ("transport: knet", (0, 1), set()),
        ("transport: udpu", (0, 1), {"rejected-config"}),
        ("transport: udpu\nrrp_mode: passive", (0, 1), {"needs-corosync-2"}),
        ("transport: udpu\nsecauth: on", (0,), {"needs-corosync-2"}),
        ("transport: udpu\nsecauth: on\nlink_mode: passive", (0,), {"rejected-config"}),
        ("consensus: 6", (0,), {"rejected-config", "short-consensus"}),
    ],
)
def test_a_rejected_file_is_not_proved(tmp_path, totem, links, ids):
    loaded = load(tmp_path, conf(totem=totem, links=links))
    assert warnings(loaded) == ids
    assert bool(loaded.why_survival_is_unknown) == ("rejected-config" in ids)


def test_an_earlier_export_needs_no_version(tmp_path):
    assert not warnings(load(tmp_path, conf().replace("version: 2", "#")))


def test_qnetd_must_notice_a_crash_while_corosync_waits(tmp_path):
    def reason(timeout):
        text = conf(2, quorum=device(f"sync_timeout: 3000\ntimeout: {timeout}"))
        return load(tmp_path, text).why_survival_is_unknown

    assert reason(7999) is None
    assert "(1.2 x 8 = 9.6 s)" in reason(8000)
    assert "(3 + 3.6 + 3 = 9.6 s)" in reason(30000)
