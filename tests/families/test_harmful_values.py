"""A setting that the model ignores is still reported if its value can stop a failover."""

import pytest

import quorate
from tests.families.note_cases import DRBD, HANA, QDEVICE, TRIO


def totem(lines, cluster=TRIO):
    return cluster.sub("version: 2", f"version: 2\n{lines}")


def link(lines):
    return totem(f"interface {{\nlinknumber: 0\n{lines}\n}}\ninterface {{\nlinknumber: 1\n}}")


def fencing(parameter):
    return DRBD.sub("ip=192.0.2.101", f"ip=192.0.2.101 {parameter}")


ANY_INSTANCE = HANA.sub("(?<=address database-clone):\\w+")
FLAWS_AND_TWINS = [
    ("short-consensus", totem("consensus: 3599"), totem("consensus: 3600")),
    ("short-consensus", totem("consensus: 2000"), totem("consensus: 2000", QDEVICE)),
    ("slow-link-detection", link("knet_ping_timeout: 20000"), link("knet_ping_timeout: 2000")),
    ("unstable-ring", link("knet_ping_interval: 2000"), link("knet_ping_interval: 200")),
    ("unstable-ring", totem("send_join: 9000"), totem("send_join: 80")),
    ("needs-notify", DRBD.sub("notify=true", "notify=no"), DRBD.sub("notify=true", "notify=yes")),
    (
        "needs-notify",
        DRBD.sub(" notify=true"),
        DRBD.sub(" notify=true").sub("(?=drbd_resource)", "ignore_missing_notifications=true "),
    ),
    ("extreme-time", fencing("power_timeout=1"), fencing("power_timeout=0")),
    ("extreme-time", *(DRBD.sub("(?=stonith-enabled)", f"cluster-delay={t} ") for t in (1, 30))),
    ("not-modelled", fencing("privlvl=user"), fencing("privlvl=OPERATOR")),
    ("colocation-without-role", ANY_INSTANCE, ANY_INSTANCE.sub("IPaddr2", "Dummy")),
]


@pytest.mark.parametrize(("note_id", "flaw", "twin"), FLAWS_AND_TWINS)
def test_only_the_harmful_value_is_reported(tmp_path, note_id, flaw, twin):
    def reported(files):
        notes = quorate.load(files.save(tmp_path)).notes
        return {note.id for note in notes if note.is_warning or note.is_reason}

    assert (reported(flaw), reported(twin)) == ({note_id}, set())
