"""A build script passes only if it starts what it configures."""

import pytest

import quorate
from quorate.inputs.arguments import read_as_one
from tests.families.pacemaker.test_scripts import BAN, BASE

COLD = BASE.replace(" --start", "")
ENABLE, START = "pcs stonith sbd enable\n", "pcs cluster start --all\n"
RESTART = f"pcs cluster stop --all\n{START}"
QDEVICE = "pcs quorum device add model net host=q algorithm=lms\n"
POISON = "pcs stonith create poison fence_sbd devices=/dev/sdc\n"


def on(hosts, command):
    return "".join(f"ssh {host} {command}\n" for host in hosts)


@pytest.fixture
def script(tmp_path):
    def write(text):
        (tmp_path / "build.sh").write_text(text, encoding="utf-8")
        return tmp_path / "build.sh"

    return write


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "remedy"),
    [
        (COLD, START),
        (COLD + "pcs cluster start a b\n", "ssh c.example pcs cluster start"),
        (COLD + on("bc", "systemctl start pacemaker"), "pcs cluster start"),
        (BASE + "pcs cluster node add d", " --start"),
        (BASE + "pcs cluster node add d; pcs cluster start", " d"),
        (BASE + ENABLE + START, RESTART),
        (BASE + ENABLE + on("ab", "systemctl restart corosync"), RESTART),
        (BASE + POISON + RESTART, on("abc", "systemctl enable sbd") + RESTART),
        (COLD + ENABLE, START),
        (COLD + QDEVICE + on("abc", "systemctl start pacemaker"), START),
    ],
)
def test_what_is_not_started_is_reported(script, text, remedy):
    assert "not-started" in {note.id for note in quorate.load(script(text)).notes}
    assert "not-started" not in {note.id for note in quorate.load(script(text + remedy)).notes}


@pytest.mark.slow
@pytest.mark.parametrize(
    "text", ["pcs cluster node add d", f"ssh $HOST {BAN}", "pcs quorum update wait_for_all=1"]
)
def test_check_and_what_if_are_unknown(script, text):
    path = script(BASE + text)
    assert quorate.what_if(path, ["crash a"]).reason
    results = quorate.check(path, claims=["no-split-brain"]).results
    assert {result.verdict for result in results if result.is_claim} == {"unknown"}


@pytest.mark.parametrize(
    ("nodes", "links"),
    [("a b c", 1), ("a,a2 b,b2 c,c2", 2), (" ".join(f"{n} addr={n}1 addr={n}2" for n in "abc"), 2)],
)
def test_links_are_counted(script, nodes, links):
    loaded = quorate.load(script(BASE.replace("a b c", nodes)))
    assert loaded.config.corosync.link_count == links
    assert ("one-link" in {note.id for note in loaded.notes}) == (links == 1)


@pytest.mark.parametrize("nodes", ["ab", "abc"])
def test_listed_nodes_get_the_same_fencing_as_nodes_that_join(script, tmp_path, nodes):
    (settings := tmp_path / "nodes.toml").write_text(f"nodes = {[*nodes]}", encoding="utf-8")
    init = "ssh a crm cluster init -y -s /dev/sdc\n"
    listed = read_as_one([script(init)], settings).config
    joined = quorate.load(script(init + on(nodes[1:], "crm cluster join -y -c a"))).config
    assert listed.devices == joined.devices
    assert bool(listed.devices[0].max_delay) == (nodes == "ab")


@pytest.mark.parametrize(
    ("text", "remedy"),
    [
        ("ssh q pcs qdevice setup model net {}\n" + QDEVICE, "--start"),
        ("{}\nssh c reboot", "pcs cluster enable --all"),
        ("pcs cluster enable --all\nssh c shutdown {} now", "-r"),
        ("ssh c pkill corosync\n{}", START),
        ("systemctl mask pacemaker\n{}\n" + RESTART, "systemctl unmask pacemaker"),
        ("dnf remove -y sbd{}", "-tests"),
    ],
)
def test_a_service_that_stays_down_is_doubted(script, text, remedy):
    assert quorate.load(script(BASE + text.format(""))).config.corosync.unmodelled
    assert not quorate.load(script(BASE + text.format(remedy))).config.corosync.unmodelled
