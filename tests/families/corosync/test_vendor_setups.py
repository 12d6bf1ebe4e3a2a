"""The set-ups in corosync's manuals, and those that pcs and crmsh generate, pass quietly."""

import pytest

import quorate
from quorate.report.findings import Mark
from tests.families.corosync.editing import conf, device

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

PCS = "transport: knet\ncrypto_cipher: aes256\ncrypto_hash: sha256\ncluster_uuid: 0123abcd"
CRMSH = (
    "transport: udpu\ncrypto_cipher: aes256\ncrypto_hash: sha1\nclear_node_high_bit: yes\n"
    "token: 5000\njoin: 60\nmax_messages: 20\ntoken_retransmits_before_loss_const: 10\n"
    "interface {\nringnumber: 0\nmcastport: 5405\nttl: 1\n}"
)
QDEVICE = device(host="qnetd.example.org").replace("host:", "tls: on\nhost:")
HEURISTICS = "heuristics {\nmode: sync\nexec_file: /usr/bin/test -f /tmp/test.txt\n}"
SOUND = {
    "votequorum(5), three nodes": conf(3),
    "votequorum(5), eight votes": conf(8, quorum="expected_votes: 8"),
    "votequorum(5), wait_for_all": conf(8, quorum="expected_votes: 8\nwait_for_all: 1"),
    "corosync-qdevice(8), without heuristics": conf(2, quorum=QDEVICE),
    "pcs cluster setup": conf(3, PCS),
    "pcs quorum device add": conf(2, PCS, device()),
    "crm cluster init": conf(3, CRMSH, "expected_votes: 3\ntwo_node: 0"),
    "crm cluster init qdevice": conf(2, CRMSH, f"expected_votes: 3\ntwo_node: 0\n{QDEVICE}"),
}


def checked(folder, text, *claims):
    (folder / "corosync.conf").write_text(text, encoding="utf-8")
    return quorate.check(folder / "corosync.conf", claims=claims)


@pytest.mark.slow
@pytest.mark.parametrize("source", SOUND)
def test_a_sound_setup_passes_quietly(tmp_path, source):
    result = checked(tmp_path, SOUND[source])
    (report,) = result.reports
    assert result.exit_code == 0
    assert len(report.conditions) + len(report.marked(Mark.WARNING)) <= 2


@pytest.mark.slow
@pytest.mark.parametrize(
    ("nodes", "option"), [(2, "two_node"), (8, "last_man_standing"), (8, "auto_tie_breaker")]
)
def test_the_examples_of_votequorum_that_need_fencing_fail_without_it(tmp_path, nodes, option):
    text = conf(nodes, quorum=f"expected_votes: {nodes}\n{option}: 1")
    (result,) = checked(tmp_path, text, "no-split-brain").results
    assert result.mark is Mark.FAIL


def test_the_heuristics_in_the_qdevice_manual_are_unknown_but_no_failure(tmp_path):
    (report,) = checked(tmp_path, conf(2, quorum=device(HEURISTICS))).reports
    assert {finding.mark for finding in report.findings} == {Mark.UNKNOWN}
