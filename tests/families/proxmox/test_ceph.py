"""Where CRUSH rules put copies, and which losses a guest on Ceph then survives."""

import json

import pytest

from quorate.errors import InputError
from quorate.families.kit.scenario import ask
from quorate.families.proxmox.config import Pool, Zone
from quorate.families.proxmox.what_if.simulation import Simulator
from tests.families.proxmox.folders import corosync_conf, read

pytestmark = pytest.mark.slow

EAST, WEST = ("e1", "e2", "e3"), ("w1", "w2")
NODES = (*EAST, *WEST, "x1", "x2")


def tree(*, top="root default"):
    rows = [
        "ID  CLASS  WEIGHT   TYPE NAME  STATUS  REWEIGHT  PRI-AFF",
        f"-1         5.00000  {top}",
    ]
    for site, hosts in (("east", EAST), ("west", WEST)):
        rows.append(f"-2         2.00000      datacenter {site}")
        for host in hosts:
            rows.append(f"-3         1.00000          host {host}")
            kind = "hdd" if host == "e3" else "ssd"
            rows.append(f" 0    {kind}  1.00000              osd.0  up   1.00000  1.00000")
    return "\n".join(rows)


def take(bucket, *choices):
    operations = ["choose_firstn", "chooseleaf_firstn"][-len(choices) :]
    steps = [
        {"op": op, "num": number, "type": kind}
        for op, (number, kind) in zip(operations, choices, strict=True)
    ]
    return [{"op": "take", "item_name": bucket}, *steps, {"op": "emit"}]


def monitors(*, stretch, tiebreaker="far"):
    places = {"e1": "east", "e3": "east", "w1": "west", "w2": "west", "judge": tiebreaker}
    return f"stretch_mode_enabled {int(stretch)}\n" + "".join(
        f"{n}: [v2:10.0.0.{n}:3300/0,v1:10.0.0.{n}:6789/0] mon.{name}; "
        f"crush_location {{datacenter={place}}}\n"
        for n, (name, place) in enumerate(places.items())
    )


BY_HOST = take("default", (0, "host"))
TWO_IN_EACH = take("default", (0, "datacenter"), (2, "host"))


def cluster(tmp_path, steps, size=4, **more):
    files = {
        "corosync.conf": corosync_conf(NODES),
        "storage.cfg": "rbd: ceph\n\tpool vms\n",
        "ha/resources.cfg": "vm: 100\n",
        "nodes/e1/qemu-server/100.conf": "scsi0: ceph:vm-100-disk-0\n",
        "ceph-pools.txt": f"pool 2 'vms' replicated size {size} min_size 2 crush_rule 1\n",
        "ceph-osds.txt": tree(),
        "ceph-rules.txt": json.dumps([{"rule_id": 1, "rule_name": "own", "steps": steps}]),
        "ceph-monitors.txt": monitors(stretch=False),
    }
    others = ("oak/qemu-server/200", "pine/qemu-server/201", "yew/lxc/300")
    files |= {f"nodes/{name}.conf": None for name in others}
    return read(tmp_path, files | {f"ceph-{name}.txt": text for name, text in more.items()}).config


@pytest.mark.parametrize(
    ("steps", "zones"),
    [
        (BY_HOST, []),
        (take("default~ssd", (0, "host")), [(("e1", "e2", *WEST), 4)]),
        (take("default", (0, "datacenter")), [(EAST, 1), (WEST, 1)]),
        (TWO_IN_EACH, [(EAST, 2), (WEST, 2)]),
        (take("east", (3, "host")) + take("west", (2, "host")), [(EAST, 3), (WEST, 1)]),
    ],
    ids=range(5),
)
def test_a_rule_gives_a_pool_its_zones(tmp_path, steps, zones):
    pool = cluster(tmp_path, steps).storage["ceph"].pool
    assert [(zone.hosts, zone.copies) for zone in pool.zones] == zones


def test_the_tables_of_pvereport_give_the_same_pool(tmp_path):
    pools = "│ Name │ Size │ Min Size │ Crush Rule Name │\n│ vms │ 3 │ 2 │ own │\n"
    osds = (
        "-1        2.0        -  2 TiB  1.00   -        root default\n"
        "-5        2.0        -  2 TiB  1.00   -            room east\n"
        "-3        1.0        -  1 TiB  1.00   -                host e2\n"
        " 0   ssd  1.0  1.00000  1 TiB  1.00  33    up              osd.0\n"
        "-7        1.0        -  1 TiB  1.00   -            host w1\n"
        " 1   ssd  1.0  1.00000  1 TiB  1.00  33    up          osd.1\n"
    )
    config = cluster(
        tmp_path, take("east", (0, "host")), pools=pools, osds=osds, monitors="0: a mon.x1"
    )
    assert config.storage["ceph"].pool == Pool(3, 2, (Zone(("e2",), 1),))


@pytest.mark.parametrize(
    ("steps", "more", "phrase"),
    [
        (take("default", (0, "osd")), {}, "only CRUSH rules"),
        (take("default", (1, "datacenter"), (4, "host")), {}, "only CRUSH rules"),
        (BY_HOST, {"osds": tree(top="root other")}, "selects no OSD"),
        (BY_HOST, {"rules": None}, "ceph osd crush rule dump"),
        (TWO_IN_EACH, {"osds": None}, "ceph osd tree"),
        (
            TWO_IN_EACH,
            {"monitors": monitors(stretch=True, tiebreaker="east")},
            "site with cluster nodes",
        ),
    ],
    ids=range(6),
)
def test_a_rule_that_is_not_understood_is_unmodelled(tmp_path, steps, more, phrase):
    (setting,) = cluster(tmp_path, steps, **more).unmodelled
    assert phrase in setting.reason


@pytest.mark.parametrize("more", [{"rules": "[{"}, {"rules": "[1]"}, {"osds": "-1 1.0 root a"}])
def test_damaged_output_is_refused(tmp_path, more):
    with pytest.raises(InputError, match="again"):
        cluster(tmp_path, BY_HOST, **more)


@pytest.mark.parametrize(
    ("steps", "stretch", "lost", "works"),
    [
        (BY_HOST, False, "e1,e2,e3", False),
        (TWO_IN_EACH, False, "e1,e2,e3", True),
        (TWO_IN_EACH, False, "w1,w2,e2", False),
        (TWO_IN_EACH, True, "w1,w2,e2", True),
        (TWO_IN_EACH, False, "e1,e2", True),
        (TWO_IN_EACH, True, "e1,e2", False),
    ],
    ids=range(6),
)
def test_a_guest_outlives_what_its_rule_and_stretch_mode_allow(
    tmp_path, steps, stretch, lost, works
):
    config = cluster(tmp_path, steps, monitors=monitors(stretch=stretch))
    simulator = Simulator(config)
    (course,), (_, guest) = simulator.run([f"crash {lost}"]), simulator.guests["vm:100"]
    instance, states = simulator.parts[0].instance, course.states[0]
    assert {ask(instance, state, lambda rules: rules.works(guest)) for state in states} == {works}
