"""corosync.conf, saved statuses and supplements are read as corosync would, or refused."""

import gzip
import re
import shutil
import subprocess
import sys
import textwrap
from pathlib import Path

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.checker.notes import NoteKind
from quorate.errors import InputError
from quorate.families.corosync.family import Corosync
from quorate.families.corosync.settings import SETTINGS
from quorate.families.kit.toml_mistakes import ARRAYS_OF_TABLES
from quorate.families.windows.readers.key import Shape
from quorate.families.windows.readers.keys import KEYS
from quorate.inputs.loading import read_inputs
from quorate.inputs.project import SCHEMA
from tests.cli.running import posix_only
from tests.families.corosync.clusters import FFSPLIT, LMS, cluster, status, text, write

DEVICE = ("device {", "model: net", "net {", "host: 127.0.0.9", "}", "}")


def load(tmp_path, content, supplement=None, name="corosync.conf"):
    (tmp_path / name).write_text(content, encoding="utf-8")
    (tmp_path / "with.toml").write_text(supplement or "", encoding="utf-8")
    return quorate.load(tmp_path / name, supplement and tmp_path / "with.toml")


def notes(loaded):
    return " | ".join(note.text for note in loaded.notes)


def unknown(loaded):
    family, config = loaded.family, loaded.config
    return {claim.name for claim in family.claims(config) if family.why_unknown(config, claim)}


@pytest.mark.parametrize(
    "options",
    [
        {},
        {"two_node": True, "wait_for_all": False},
        {"auto_tie_breaker": True, "auto_tie_breaker_node": "3 1", "last_man_standing": True},
        {"device": LMS},
        {"device": FFSPLIT, "expected_votes": 5},
        {"has_provider": False},
    ],
)
def test_a_written_cluster_is_read_back(tmp_path, options):
    assert load(tmp_path, text(4, **options)).config == cluster(4, **options)


def test_the_last_value_counts_and_sections_may_repeat_or_have_a_colon(tmp_path):
    content = text(2, "two_node: 0") + "  # two_node: 0\r\nquorum: {\r\n\ttwo_node :  +1 \r\n}"
    assert load(tmp_path, content).config.is_two_node


@pytest.mark.parametrize(
    ("lines", "blamed", "reason"),
    [
        (["two_node: $PAIR"], "two_node", "placeholder"),
        (["two_node = 1"], "two_node", "cannot read"),
        (["device { model: net }"], "device", "line of its own"),
        (["device.model: net"], "device", "a dot"),
        (["x: " + "y" * 600], "x:", "longer than 510 bytes"),
        (["two_node: 1", *DEVICE], "two_node", "two_node and a QDevice"),
        (["last_man_standing: 1", *DEVICE], "last_man", "last_man_standing and a QDevice"),
        (["allow_downscale: 1", *DEVICE], "allow", "allow_downscale and a QDevice"),
        (["expected_votes: 5", *DEVICE], "device", "without votes"),
        (["auto_tie_breaker: 1", "last_man_standing: 1"], "auto_tie", "add wait_for_all"),
        (["expected_votes: 600"], "expected", "1 to 509"),
    ],
)
def test_what_corosync_refuses_is_refused_at_its_line(tmp_path, lines, blamed, reason):
    content = text(3, *lines)
    with pytest.raises(InputError, match=reason) as refused:
        load(tmp_path, content)
    assert blamed in content.split("\n")[refused.value.place.line - 1]


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (text(3)[:-2], "never closed"),
        (text(3) + "}\n", "closes nothing"),
        (text(3).replace("nodeid: 2", "nodeid: 1"), "same name or nodeid"),
        (text(3) + "nodelist {\n}\n", "second nodelist"),
        ("quorum {\nexpected_votes: 3\n}\n", "lists no node"),
        ("nodelist {\n" + "node {\n}\n" * 65, "at most 64"),
        ("a {\n" * 1000, "too long"),
    ],
    ids=range(7),
)
def test_a_broken_or_oversized_file_is_refused(tmp_path, content, reason):
    with pytest.raises(InputError, match=reason):
        load(tmp_path, content)


@pytest.mark.parametrize(
    ("votes", "lines", "note", "description"),
    [
        (
            2,
            ["two_node: 1", "auto_tie_breaker: 1"],
            "disables two_node",
            "wait_for_all, auto_tie_b",
        ),
        (3, ["auto_tie_breaker: 1"], "disables auto_tie_breaker", "3 nodes; quorum"),
        (4, ["auto_tie_breaker: 1", "auto_tie_breaker_node: a"], "is not lowest", "4 nodes; q"),
        ([2, 1, 1], ["last_man_standing: 1"], "disables last_man_standing", "3 nodes; quorum"),
        (2, DEVICE, "never votes", "2 of 3 votes"),
        (2, ["two_nodes: 1"], "did you mean quorum.two_node", "2 of 2 votes"),
    ],
)
def test_what_corosync_switches_off_is_said(tmp_path, votes, lines, note, description):
    loaded = load(tmp_path, text(votes, *lines))
    assert note in notes(loaded)
    assert description in loaded.config.description


@pytest.mark.parametrize(
    "lines",
    [
        ["allow_downscale: 1"],
        ["expected_votes_tracking: 1"],
        ["provider: corosync_ykd"],
        [*DEVICE[:-1], "heuristics {", "mode: on", "}", "}"],
        [*DEVICE[:3], "algorithm: 2nodelms", *DEVICE[3:]],
        [*DEVICE[:3], "tie_breaker: 9", *DEVICE[3:]],
    ],
)
def test_an_unmodelled_setting_makes_every_claim_unknown(tmp_path, lines):
    loaded = load(tmp_path, text(2, *lines))
    assert unknown(loaded) == {claim.name for claim in loaded.family.claims(loaded.config)}


def test_a_tie_between_nodes_without_ids_is_unknown_unless_they_have_addresses(tmp_path):
    content = text(2, "auto_tie_breaker: 1").replace("nodeid", "#")
    assert not unknown(load(tmp_path, content))
    assert "no-split-brain" in unknown(load(tmp_path, content.replace("127.0.0.", "host")))


@pytest.mark.parametrize(
    ("content", "is_known"),
    [
        (status(), True),
        (status((2, 1)), True),
        (status((1, 1), 2, "2Node Quorate WaitForAll"), True),
        (status((1, 1), 3, "Quorate Qdevice", "1   Qdevice"), True),
        (status((1, 1), 3, "Quorate Qdevice", "0   Qdevice (votes 1)"), True),
        (status((1, 1, 1), 5, "Quorate Qdevice", "2   Qdevice"), True),
        (status((1, 1)), False),
        (status((1,), 2, "Quorate Qdevice", "1   Qdevice"), False),
        (status(flags="Quorate LastManStanding"), False),
        (status(flags="Quorate WaitForAll AutoTieBreaker"), False),
        (status(flags="Quorate AllowDownscale"), False),
    ],
    ids=range(11),
)
def test_a_status_is_decided_only_if_it_hides_nothing(tmp_path, content, is_known):
    assert ("no-split-brain" not in unknown(load(tmp_path, content, name="s.txt"))) == is_known


def test_a_status_that_was_cut_is_refused(tmp_path):
    with pytest.raises(InputError, match="members are missing"):
        load(tmp_path, status().rpartition("0x00000003")[0], name="s.txt")


def test_a_conf_and_its_status_are_one_cluster_and_differences_are_warned_of(tmp_path, golden):
    conf, saved, other = write(tmp_path, 3), tmp_path / "s.txt", tmp_path / "other.txt"
    saved.write_text(status((1, 1), 2), encoding="utf-8")
    other.write_text(status().replace("lab", "shop"), encoding="utf-8")
    lab, shop = read_inputs([saved, other, conf]).loaded
    assert (lab.config, shop.config.name) == (cluster(3), "shop")
    assert lab.arguments == f'"{conf}" "{saved}"'
    kinds = {note.kind: note.text for note in lab.notes}
    golden(kinds[NoteKind.NOW])
    golden(kinds[NoteKind.WARNING])
    assert len(read_inputs([conf, write(tmp_path / "second", 3)]).loaded) == 2


@pytest.mark.parametrize(
    ("supplement", "reason"),
    [
        ('nodes = [{ name = "x" }]', "not one of the nodes"),
        ('sites = ["East"]\nnodes = [{ name = "a", site = "Eest" }]', "did you mean 'East'"),
        ('nodes = [{ name = "a", votes = 2 }]', "no key 'votes'"),
        ('witness.on_node = "a"', "no QDevice"),
        ("[survives]\ncrash = true", "whole number"),
        ("[survives]\ncrash = 65", "0 to 64"),
        ('[survives]\nwhat_if = [{ name = "x", steps = ["start a"] }]', "already up"),
        ('sites = ["A", "a"]', "given twice"),
    ],
)
def test_a_wrong_supplement_is_refused_at_its_line(tmp_path, supplement, reason):
    with pytest.raises(InputError, match=reason) as refused:
        load(tmp_path, text(3), supplement)
    assert refused.value.place.line == supplement.count("\n") + 1


def test_mistakes_in_toml_know_every_array_of_tables():
    tables = {k.path.replace("[]", "") for k in KEYS if k.shape is Shape.TABLES}
    of_project = SCHEMA["properties"].keys() - {"exclude", "allow_unlisted"}
    assert tables | of_project == ARRAYS_OF_TABLES


@pytest.mark.slow
def test_a_windows_file_loads_nothing_of_corosync_but_its_recognition(tmp_path):
    path = tmp_path / "c.toml"
    path.write_text('nodes = ["A"]\n[quorum]\nmode = "node-majority"\n', encoding="utf-8")
    program = "import quorate, sys; quorate.load(sys.argv[1]); print(*sys.modules)"
    modules = subprocess.check_output([sys.executable, "-c", program, path], text=True)
    assert "votequorum." not in modules


@posix_only
@pytest.mark.skipif(not shutil.which("awk"), reason="the script needs awk")
def test_the_export_has_the_same_cluster_and_no_secret(tmp_path):
    heuristics = ("heuristics {", "mode: on", "exec_ping: curl -u me:SECRET {x}", "}", "}")
    content = text(2, *DEVICE[:-1], *heuristics).replace("version: 2", "key: SECRET\n# SECRET")
    conf, tool = tmp_path / "original.conf", tmp_path / "corosync-quorumtool"
    content += "other {\npassword: SECRET\n}\n"
    conf.write_text(content, encoding="utf-8")
    tool.write_text(f"#!/bin/sh\ncat <<E\n{status((1,), flags='')}E\nexit 2\n", encoding="utf-8")
    tool.chmod(0o700)
    script = f'PATH="$PWD:$PATH"\n{Corosync().export_script()}'
    subprocess.run(["sh", "-c", script, "export", "out", conf], cwd=tmp_path, check=True)
    assert "SECRET" not in "".join(file.read_text() for file in (tmp_path / "out").iterdir())
    exported = quorate.load(tmp_path / "out")
    assert exported.config == load(tmp_path, content.replace("{x}", "")).config
    assert "this node is not quorate" in notes(exported)


@pytest.mark.parametrize("section", ["totem {", "quorum {", "node {"])
def test_a_key_in_no_table_makes_claims_unknown_by_name_and_line(tmp_path, section):
    content = text(3).replace(section, f"{section}\nlean_left: SECRET", 1)
    line = content.split("\n").index("lean_left: SECRET") + 1
    (setting,) = load(tmp_path, content).config.unmodelled
    assert f"lean_left' at line {line}" in setting.reason
    assert "SECRET" not in setting.reason


def test_ordinary_settings_of_links_and_logs_leave_claims_decided(tmp_path, golden):
    more = (
        "version: 2\ntransport: knet\ncluster_uuid: 1\ninterface {\nlinknumber: 0\n}\ntwo_node: 1"
    )
    loaded = load(tmp_path, text(3).replace("version: 2", more) + "logging {\ndebug: off\n}\n")
    assert not unknown(loaded)
    golden(notes(loaded))


@pytest.mark.parametrize("page", ["man5/corosync.conf.5", "man8/corosync-qdevice.8"])
def test_the_table_has_each_key_of_the_installed_manual(page):
    path = Path(f"/usr/share/man/{page}.gz")
    if not path.exists():
        pytest.skip("the manual is not installed")
    manual = gzip.decompress(path.read_bytes()).decode().partition(".SH ADVANCED SETTINGS")[0]
    # Sections that are harmless as a whole come after totem.
    manual = re.sub(
        r"(?s)Within the\s+.B (logging|system).*?(?=Within the\s+.B quorum|$)", "", manual
    )
    keys = set(re.findall(r"(?m)^\.TP\n(?:\.B )?([a-z]\w+)(?: \(.*\))?$", manual))
    known = {name.rpartition(".")[2] for name, _ in SETTINGS.names()}
    assert len(keys) > 10
    assert keys - known <= {"ringX_addr", "exec_NAME", "ffsplit", "lms"}


@pytest.mark.parametrize(
    ("lines", "times"),
    [("", (3650, 4380)), ("token: 40000", (40650, 48780)), ("token_coefficient: 0", (3000, 3600))],
)
def test_the_token_time_grows_with_the_third_node(tmp_path, lines, times):
    config = load(tmp_path, text(3).replace("version: 2", lines)).config
    assert (config.token_ms, config.consensus_ms) == times


@pytest.mark.parametrize(
    ("host", "node"), [("127.0.0.2", "b"), ("B.example.org", "b"), ("127.0.0.20", None)]
)
def test_a_qdevice_at_the_name_or_address_of_a_node_runs_on_it(tmp_path, host, node):
    content = text(2, device=FFSPLIT).replace("127.0.0.254", host)
    assert load(tmp_path, content, 'witness.name = "q"').config.device.on_node == node


@pytest.mark.parametrize(
    ("more", "is_known"),
    [
        ("root@a:~# \n", True),
        ("root@a:~# uptime\n up 3 days\n", True),
        ("root@a:~# pvecm expected 1\n", False),
        ("root@a:~# other-tool show\nthings\n", False),
        ("some other text\n", False),
    ],
)
def test_a_status_beside_text_that_was_not_read_is_unknown(tmp_path, more, is_known):
    loaded = load(tmp_path, f"root@a:~# pvecm status\n{status()}{more}", name="paste.txt")
    assert (not unknown(loaded)) == is_known


def test_a_long_indented_paste_has_the_conf_and_the_status(tmp_path):
    paste = "root@a:~# journalctl\n" + "a line of the log\n" * 2000
    paste += f"root@a:~# corosync-quorumtool\n{status((1, 1))}"
    paste += f"root@a:~# cat /etc/corosync/corosync.conf\n{text(3)}"
    config = load(tmp_path, textwrap.indent(paste, "    "), name="paste.txt").config
    assert (config, config.now.down) == (cluster(3), ("c",))


def test_what_if_now_starts_without_the_node_that_the_status_lacks(tmp_path, golden):
    write(tmp_path, 3)
    (tmp_path / "status.txt").write_text(status((1, 1)), encoding="utf-8")
    loaded = quorate.load(tmp_path)
    healthy, now = (
        loaded.family.what_if(loaded, steps_in(["crash a"]), now=now) for now in (False, True)
    )
    golden(healthy.course[0])
    golden([a.outcomes[0].summary for a in (healthy, now)])


def test_a_comment_that_names_a_command_is_no_prompt_in_a_conf(tmp_path):
    content = text(3).replace("quorum {", "# corosync-quorumtool shows the votes\nquorum {")
    assert load(tmp_path, content, name="lab.conf").config == cluster(3)


@pytest.mark.parametrize(
    ("shown", "node"),
    [
        ("ip -br a\neth1 UP 10.9.0.1/24", "a"),
        ("ip -br a\neth1 UP 10.9.0.10/24", None),
        ("cat /etc/hosts\n10.9.0.1 b.example.org", "b"),
        ("cat /etc/hosts\n10.9.0.1 judge", None),
    ],
)
def test_a_folder_of_pastes_shows_whether_the_qdevice_is_a_node(tmp_path, shown, node):
    conf = text(2, *DEVICE).replace("127.0.0.9", "10.9.0.1")
    pasted = f"root@a:~# cat /etc/corosync/corosync.conf\n{conf}root@a:~# {shown}\n"
    (tmp_path / "a.txt").write_text(pasted, encoding="utf-8")
    assert quorate.load(tmp_path).config.device.on_node == node


@pytest.mark.parametrize(
    ("good", "bad"),
    [
        ("provider: corosync_votequorum", "provider: majority"),
        ("wait_for_all: 1", "wait_for_all: yes"),
        ("wait_for_all: 1", "wait_for_all: 1 # pair"),
        ("version: 2", "version: 3"),
        ("model: net", "model: Net"),
        (" votes: 1", " votes: one"),
        ("algorithm: ffsplit", "algorithm: fsplit"),
        ("ring0_addr: 127.0.0.2", "ring0_addr: 127.0.0.2/8"),
        ("host: 127.0.0.254", "host: 127.0.0.254:5403"),
    ],
)
def test_a_rejected_value_is_the_only_note_and_has_its_line(tmp_path, good, bad):
    content = text(2, device=FFSPLIT, wait_for_all=True).replace(good, bad)
    (note,) = load(tmp_path, content).notes
    assert note.id == "rejected-value"
    assert bad in content.split("\n")[note.place.line - 1]


@pytest.mark.parametrize(
    ("lines", "ids"),
    [
        ("transport: tcp\ntransport: knet", []),
        ("token: 3s\ntoken: 3000", ["rejected-value"]),
        ("transport: udpu\nsecauth: yes", ["fallback-value"]),
    ],
)
def test_overridden_values_and_fallbacks_are_read_as_by_corosync(tmp_path, lines, ids):
    loaded = load(tmp_path, f"{text(3)}totem {{\n{lines}\n}}\n")
    assert [note.id for note in loaded.notes if note.is_warning] == ids


@pytest.mark.parametrize("address", ["10.x.x.2", "<address>", "***.***.0.2", "b.example.org"])
def test_a_masked_address_is_no_defect(tmp_path, address):
    assert not load(tmp_path, text(3).replace("127.0.0.2", address).replace("127.", "10.")).doubts


def test_a_qdevice_that_cannot_start_fails_even_if_the_nodes_keep_quorum(tmp_path):
    content = text(4, device=FFSPLIT)
    assert not load(tmp_path, content).defects
    (defect,) = load(tmp_path, content.replace("host:", "#")).defects
    assert "net.host is missing" in defect.text
