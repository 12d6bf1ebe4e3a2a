"""Resources are judged by what they use: rivals, providers and followers, and their sound twins."""

import json
import subprocess
import sys
from dataclasses import replace

import pytest

import quorate
from quorate.checker.results import Mark
from quorate.families.pacemaker.dependencies import dependencies_of
from quorate.families.pacemaker.family import Pacemaker
from quorate.families.pacemaker.followers import follower_of
from quorate.families.pacemaker.notes import notes_on
from quorate.families.pacemaker.rivals import rivalries_of
from tests.families.pacemaker.test_claims import DELAYED, claim_of, cluster, text

DRBD = "primitive drbd ocf:linbit:drbd drbd_resource=r0\nclone mirror drbd meta promotable=true"
DLM = "primitive dlm ocf:pacemaker:controld\nclone locks dlm"
LVMLOCKD = "primitive lockd lvmlockd\nclone lvm-locks lockd"
VM, ADDRESS = "primitive app VirtualDomain config=/etc/vm.xml", "primitive ip IPaddr2 ip=192.0.2.9"
PRIMARY = "primitive db ocf:pacemaker:Stateful\nclone replicas db meta promotable=true"
TIED = "colocation near inf: two one", "order after Mandatory: one two"


def mount(device, fstype="xfs"):
    return f"Filesystem device='{device}' directory=/srv fstype={fstype}"


def pair(one, two, *lines):
    return cluster("ab", DELAYED, f"primitive one {one}", f"primitive two {two}", *lines)


def checked(folder, *lines):
    (path := folder / "lab.crm").write_text(text("ab", DELAYED, *lines), encoding="utf-8")
    return path, quorate.check(path).clusters[0].report


@pytest.mark.parametrize(
    ("one", "two", "thing"),
    [
        (mount("/dev/sdb"), mount("/dev/sdb", "ext4"), "the device /dev/sdb"),
        (mount("/dev/my-vg/data"), mount("/dev/mapper/my--vg-data"), "the device /dev/my-vg/data"),
        (mount("-U 1A2B"), mount("/dev/disk/by-uuid/1a2b"), "the device UUID=1a2b"),
        (mount("/dev/sdb"), mount("/dev/sdc"), ""),
        (mount("/dev/sdb", "gfs2"), mount("/dev/sdb", "gfs2"), ""),
        (mount("nas:/data", "nfs"), mount("nas:/data", "nfs"), ""),
        ("IPaddr2 ip=192.0.2.9", "IPaddr ip=192.0.2.9/24", "the address 192.0.2.9"),
        ("IPaddr2 ip=2001:DB8::0:1", "IPv6addr ipv6addr=2001:db8::1", "the address 2001:db8::1"),
        ("IPaddr2 ip=192.0.2.9", "IPaddr2 ip=192.0.2.9 nic=lo", ""),
        ("IPaddr2 ip=x.x.x.x", "IPaddr2 ip=x.x.x.x", ""),
        ("LVM-activate vgname=vg", "LVM volgrpname=vg exclusive=true", "the volume group vg"),
        (
            "LVM-activate vgname=vg lvname=a",
            "LVM-activate vgname=vg lvname=b",
            "the volume group vg",
        ),
        (*(f"LVM-activate vgname=vg lvname={n} vg_access_mode=lvmlockd" for n in "ab"), ""),
        (*["LVM-activate vgname=vg activation_mode=shared"] * 2, ""),
        (*["VirtualDomain config=/etc/vm.xml"] * 2, "the virtual machine /etc/vm.xml"),
        (*["VirtualDomain config=removed"] * 2, ""),
        (mount("/dev/sdb"), "iSCSILogicalUnit path=/dev/sdb", "the device /dev/sdb"),
        ("Raid1 raiddev=/dev/md0", "mdraid md_dev=/dev/md0", "the array /dev/md0"),
        (*["aws-vpc-move-ip ip=192.0.2.9"] * 2, "the cloud address 192.0.2.9"),
        ("aws-vpc-move-ip ip=192.0.2.9", "IPaddr2 ip=192.0.2.9", ""),
    ],
)
def test_two_owners_of_one_thing_are_rivals_under_any_spelling(one, two, thing):
    found = [(str(r.owned.thing), r.is_certain) for r in rivalries_of(pair(one, two))]
    assert found == [(thing, True)] * bool(thing)


@pytest.mark.parametrize(
    ("lines", "certainty"),
    [
        (["group both one two"], []),
        (TIED, []),
        (["location l1 one -inf: b", "location l2 two -inf: b"], []),
        (["group spare two meta target-role=Stopped"], []),
        (TIED[1:], [True]),
        (["colocation near 1000: two one"], [True]),
        (["location l1 one -inf: b"], [True]),
        # While they move, one can start on the new node before the other has stopped.
        (TIED[:1], [False]),
        # Each node may have a local disk of this name.
        (["location l1 one -inf: b", "location l2 two -inf: a"], [False]),
        (["clone copies one", "group spare two meta target-role=Stopped"], [False]),
    ],
)
def test_rivals_are_safe_only_if_they_stay_on_one_node(lines, certainty):
    config = pair(mount("/dev/sdb"), mount("/dev/sdb"), *lines)
    assert [rivalry.is_certain for rivalry in rivalries_of(config)] == certainty
    has_note = any(note.id == "used-twice" for note in notes_on(config, "lab.crm"))
    assert has_note == (certainty == [False])


def test_a_cloned_address_is_shared_on_purpose():
    assert not rivalries_of(
        cluster("ab", DELAYED, ADDRESS, "clone shared ip meta globally-unique=true")
    )


def test_a_proof_from_before_rivals_were_known_opens_with_a_doubt():
    config = pair(mount("/dev/sdb"), mount("/dev/sdb"))
    earlier = replace(claim_of(config, "no-dual-activity of two").scenario, kind="takeover")
    decoded = Pacemaker().decode(json.loads(json.dumps(Pacemaker().encode(earlier))))
    (claim,) = Pacemaker().claims_under(decoded)
    assert (claim.scenario, claim.doubt) == (earlier, "one also uses the device /dev/sdb")


@pytest.mark.parametrize(
    ("lines", "needed"),
    [
        ([VM, DRBD, "colocation c inf: app mirror:Promoted"], ["the promotion of drbd"]),
        ([VM, DRBD, "colocation c inf: app mirror"], ["the promotion of drbd"]),
        ([VM, DRBD, "colocation c inf: mirror:Promoted app"], ["the promotion of drbd"]),
        (
            [VM, DRBD, ADDRESS, "colocation c inf: app ip", "colocation d inf: ip mirror:Promoted"],
            ["the promotion of drbd"],
        ),
        (
            [VM, DRBD, "primitive vm2 Xen", "colocation c inf: vm2 app mirror:Promoted"],
            ["the promotion of drbd"],
        ),
        ([VM, DRBD], []),
        ([VM, DRBD, "colocation c 100: app mirror:Promoted"], ["the promotion of drbd"]),
        ([VM, DRBD, "order o Mandatory: mirror:promote app:start"], ["the promotion of drbd"]),
        ([VM, DRBD, "order o Mandatory: mirror app"], []),
        (["primitive app iSCSILogicalUnit path=/dev/drbd0", DRBD], ["the promotion of drbd"]),
        ([VM, PRIMARY, "colocation c inf: app replicas:Promoted"], []),
        (["primitive app IPaddr2", DRBD, "colocation c inf: app mirror:Promoted"], []),
        (
            [
                DRBD,
                "primitive app ocf:linbit:drbd drbd_resource=r1\nms second app",
                "colocation c inf: second:Promoted mirror:Promoted",
            ],
            [],
        ),
        ([f"primitive app {mount('/dev/sdb', 'gfs2')}", DLM], ["the start of dlm"]),
        ([f"primitive app {mount('/dev/sdb', 'ocfs2')}", DLM], ["the start of dlm"]),
        ([f"primitive app {mount('/dev/sdb')}", DLM], []),
        (["primitive app lvmlockd", DLM], ["the start of dlm"]),
        (["primitive app LVM-activate vg_access_mode=lvmlockd", LVMLOCKD], ["the start of lockd"]),
        (["primitive app LVM-activate vg_access_mode=system_id", LVMLOCKD], []),
    ],
)
def test_a_user_needs_its_provider(lines, needed):
    config = cluster("ab", *lines)
    needs = dependencies_of(config).needs_of(config.resource["app"])
    assert [str(need.provider) for need in needs] == needed


@pytest.mark.parametrize(("lines", "is_missing"), [([], True), ([DLM], False)])
def test_a_missing_lock_manager_gets_a_warning(lines, is_missing):
    config = cluster("ab", f"primitive app {mount('/dev/sdb', 'gfs2')}", *lines)
    assert ("no-lock-manager" in [note.id for note in notes_on(config, "lab.crm")]) == is_missing


def test_the_stickiness_of_a_group_is_the_sum_of_its_members():
    lines = ADDRESS, "primitive probe azure-lb meta resource-stickiness=7", "group front ip probe"
    config = cluster("ab", DELAYED, PRIMARY, *lines, "colocation c 2000: front replicas:Promoted")
    assert follower_of(config, config.resource["front"]).stickiness == 107


@pytest.mark.parametrize(
    ("lines", "doubt"),
    [
        ([], ""),
        (["location l ip -inf: c"], "ip may not run on c, but its primary may"),
        (["location l ip -inf: c", "location m replicas -inf: c"], ""),
        (["location l ip rule 5000: defined pingd"], "the score of the rule l may outweigh"),
    ],
)
def test_following_is_not_proved_if_a_ban_or_a_rule_may_prevent_it(lines, doubt):
    colocation = "colocation c 2000: ip replicas:Promoted"
    config = cluster("abc", DELAYED, PRIMARY, ADDRESS, colocation, *lines)
    found = claim_of(config, "follows-after-takeover of ip").doubt
    assert (bool(found), found.startswith(doubt)) == (bool(doubt), True)


@pytest.mark.slow
def test_a_copied_group_fails_with_both_lines_and_a_verified_fix(tmp_path):
    lines = (f"primitive {name} {mount('/dev/sdb')}" for name in ("one", "two"))
    path, report = checked(tmp_path, *lines)
    (failure,) = report.marked(Mark.FAIL)
    assert "one (line 4)" in failure.text
    assert "two (line 5)" in failure.text
    (repair,) = quorate.advise(path).repairs
    assert repair.decisions == ("give two its own device",)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("stickiness", "decision"),
    [
        (1999, ""),
        (2000, "raise the score of c to 4000"),
        ("INFINITY", "set the resource-stickiness of ip to 0"),
    ],
)
def test_a_sticky_address_gets_a_warning_and_a_verified_fix(tmp_path, stickiness, decision):
    address = f"{ADDRESS} meta resource-stickiness={stickiness}"
    path, report = checked(tmp_path, PRIMARY, address, "colocation c 2000: ip replicas:Promoted")
    warnings = [finding.text for finding in report.marked(Mark.WARNING)]
    assert any("ip can run on" in warning for warning in warnings) == bool(decision)
    forgotten = quorate.advise(path).forgotten
    assert (forgotten.decisions[0] if forgotten else "") == decision


@pytest.mark.slow
@pytest.mark.parametrize(
    ("lines", "decision"),
    [
        (
            [
                *(f"primitive vg{n} LVM-activate vgname=vg" for n in "12"),
                *(f"primitive fs{n} {mount(f'/dev/vg/lv{n}')}" for n in "12"),
                *(f"group g{n} vg{n} fs{n}" for n in "12"),
            ],
            "give vg2 its own volume group and fs2 its own device",
        ),
        (
            [
                f"primitive fs {mount('/dev/sdb', 'gfs2')}",
                "primitive dlm ocf:pacemaker:controld",
                "group base fs dlm\nclone bases base",
            ],
            "put dlm before fs in base",
        ),
        (
            [
                f"{PRIMARY}\n{ADDRESS}\ncolocation c 2000: ip replicas:Promoted",
                "location cli-prefer-ip ip inf: a",
            ],
            "remove the constraint cli-prefer-ip",
        ),
    ],
    ids=["copied volume group", "group order", "leftover preference"],
)
def test_the_fix_removes_the_cause(tmp_path, lines, decision):
    advice = quorate.advise(checked(tmp_path, *lines)[0])
    assert (advice.forgotten or advice.repairs[0]).decisions == (decision,)


@pytest.mark.slow
def test_a_certificate_from_before_a_dependency_was_known_is_still_confirmed(tmp_path):
    lines = DLM, LVMLOCKD, f"primitive app {mount('/dev/sdb', 'gfs2')}", "clone mounts app"
    orders = "order o Mandatory: locks lvm-locks", "order p Mandatory: lvm-locks mounts"
    (path := tmp_path / "lab.crm").write_text(
        text("ab", DELAYED, *lines, *orders), encoding="utf-8"
    )
    earlier = (
        "import sys, quorate; from quorate.families.pacemaker import dependencies as d\n"
        "d.used_by = lambda _: []\n"
        "quorate.check(sys.argv[1], claims='online-needs-dependencies of mounts',\n"
        "    output=sys.argv[2], limits=quorate.Limits(processes=1))"
    )
    subprocess.run([sys.executable, "-c", earlier, path, tmp_path / "out"], check=True)
    report = quorate.recheck(tmp_path / "out", limits=quorate.Limits(processes=1))
    assert report.exit_code == 0
    assert next(report.lines()).startswith("CONFIRMED  online-needs-dependencies of mounts")


@pytest.mark.slow
def test_an_acceptance_of_a_cloned_mount_still_applies(tmp_path):
    lines = f"primitive one {mount('/dev/sdb')}", "clone copies one"
    path, report = checked(tmp_path, *lines)
    assert report.exit_code == 3
    accept = '[[accept]]\nnote = "cloned-mount"\nreason = "each node has its own disk"\n'
    (settings := tmp_path / "lab.with.toml").write_text(accept, encoding="utf-8")
    assert quorate.check(path, supplement=settings).exit_code == 0
