"""What quorate reproduce does before it starts Pacemaker. tests/oracles has the rest."""

import re

import pytest

from quorate.checker.trace_lines import Families, Replayed
from quorate.families.pacemaker.claims import claims_of
from quorate.families.pacemaker.family import Pacemaker
from quorate.families.pacemaker.reproduction import daemons, playback
from tests.cli.test_reproduce_command import refusal, refutation

TWO = "node 1: a\nnode 2: b\nprimitive vip IPaddr2 params ip=192.0.2.10\n"
THREE = f"{TWO}node 3: c\n"
DEVICE = (
    "primitive f stonith:fence_virsh params ip=pdu username=u password=p pcmk_host_list=a,b,c\n"
)

OWN = {"mnt": "mnt:[1]", "net": "net:[2]"}
GUARDED = """CapInh:\t0000000000000000
CapPrm:\t000001ffffbfffff
CapEff:\t000001ffffbfffff
CapBnd:\t000001ffffbfffff
sysrq: character special file 1,3
mnt: mnt:[11]
net: net:[12]
/run: tmpfs
/dev/shm: tmpfs
/var/lib/pacemaker: tmpfs
/var/lib/corosync: tmpfs
/var/log: tmpfs
/etc/corosync: absent
/proc/sys: ro,nosuid,relatime
routes:
"""


def line_about(folder, text, name, *, of_mutant=False):
    (file := folder / "cluster.crm").write_text(text, encoding="utf-8")
    config = Pacemaker().read_together([file], None).config
    claim = next(claim for claim in claims_of(config) if claim.name == name)
    return refutation(claim, claim.mutants[0] if of_mutant else None)


def cib_for(line, monkeypatch):
    monkeypatch.setattr(playback, "why_unavailable", lambda **_: "")
    monkeypatch.setattr(playback, "refuse_unplayable", lambda *_: None)
    return playback.prepared(Replayed(line, Families())).args[-1].stand_ins.cib()


def test_a_machine_with_all_guards_is_accepted():
    assert daemons.missing_guards(GUARDED, OWN) == []


@pytest.mark.parametrize(
    ("guarded", "unguarded", "reason"),
    [
        ("character special file 1,3", "regular empty file 0,0", "sysrq-trigger is not masked"),
        ("CapBnd:\t000001ffffbfffff", "CapBnd:\t000001ffffffffff", "permission to reboot"),
        ("CapInh:\t0000000000000000", "CapInh:\t0000000000400000", "permission to reboot"),
        ("ro,nosuid", "rw,nosuid", "/proc/sys can be written"),
        ("net:[12]", "net:[2]", "the net namespace"),
        ("/var/log: tmpfs", "/var/log: ext2/ext3", "/var/log is not private"),
        ("routes:", "routes: default via 192.0.2.254", "a route to an outside network"),
    ],
)
def test_a_missing_guard_is_named(guarded, unguarded, reason):
    (missing,) = daemons.missing_guards(GUARDED.replace(guarded, unguarded), OWN)
    assert reason in missing


def test_a_guard_of_which_nothing_is_known_counts_as_missing():
    lines = GUARDED.splitlines()
    for line in lines:
        assert daemons.missing_guards("\n".join(other for other in lines if other != line), OWN)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "claim", "reason"),
    [
        (f"{TWO}primitive f stonith:fence_sbd\n", "survives-partition(1)", "uses SBD"),
        (
            f"{THREE}{DEVICE}location l vip -inf: a\nlocation m vip -inf: b\n",
            "comes-back-after-crash",
            "the scheduler",
        ),
        (f"{THREE}{DEVICE}location l vip 50: a\n", "stays-after-failover", "the scheduler"),
        (
            f"{TWO}{DEVICE.strip()} pcmk_delay_base=601s pcmk_reboot_timeout=900\n",
            "survives-partition(1)",
            "at most 600 s",
        ),
    ],
)
def test_a_run_that_cannot_be_played_is_refused(tmp_path, text, claim, reason):
    assert reason in refusal(line_about(tmp_path, text, claim))


@pytest.mark.slow
def test_the_cib_has_no_agent_name_or_address_of_the_user(tmp_path, monkeypatch):
    text = (
        "node 1: secret1\nnode 2: secret2\nprimitive secret ocf:secret:secret\n"
        "primitive secret-f stonith:fence_virsh params ip=198.51.100.7 "
        'pcmk_host_map="secret1:secret$(x);secret2:secret`y`"\n'
        "fencing_topology secret1: secret-f\n"
    )
    cib = cib_for(line_about(tmp_path, text, "survives-partition(1)"), monkeypatch)
    assert not re.search(r"secret|198|virsh|[$`]", cib)
    assert re.findall(r'type="(.*?)"', cib) == ["fence_stand_in", "stand-in"]
    assert 'value="n2:n2;n1:n1"' in cib


def test_long_times_of_a_failed_fencing_are_divided_alike(tmp_path, monkeypatch):
    text = f"{THREE}{DEVICE.replace(',c', '').strip()} pcmk_delay_base=a:90s\n"
    cib = cib_for(line_about(tmp_path, text, "comes-back-after-crash"), monkeypatch)
    assert 'name="stonith-timeout" value="10"' in cib
    assert 'name="pcmk_delay_base" value="n2:0;n1:15"' in cib
