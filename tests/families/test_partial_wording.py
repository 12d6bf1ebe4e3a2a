"""What a user reads about partial faults, on the reconstructed incidents."""

import shutil
from pathlib import Path
from textwrap import indent

import pytest

import quorate
from quorate.inputs.arguments import read_as_one
from tests.cli.running import quorate as run
from tests.families.databases.inputs import FIRST_FIX

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

INCIDENTS = Path(__file__).parents[2] / "proofs" / "incidents"
FAMILIES = Path(quorate.__file__).parent / "families"
ETCD = FAMILIES / "etcd/examples/etcd-three-zones"
CEPH = FAMILIES / "proxmox/examples/proxmox-ceph"
PATRONI = INCIDENTS / "frozen-primary-fixed"


def test_a_second_link_repairs_a_required_property():
    (repair,) = quorate.advise(INCIDENTS / "one-dead-link").repairs
    assert repair.repaired == {"survives-cut"}
    assert "+# corosync links: 2" in repair.diff


@pytest.mark.parametrize("path", [CEPH, INCIDENTS / "stale-arp"])
def test_only_a_cluster_with_ceph_has_an_assumption_about_it(path):
    assumed = quorate.what_if(path, "cut pve1 pve2").assumptions
    assert any("Ceph" in text for text in assumed) == (path == CEPH)


@pytest.mark.parametrize(
    ("step", "opening"), [("freeze db1", "only a replica that"), ("crash db1", "no replica lags")]
)
def test_patroni_has_one_assumption_about_lag(step, opening):
    (text,) = (text for text in quorate.what_if(PATRONI, step).assumptions if " lag" in text)
    assert text.startswith(opening)


@pytest.mark.parametrize(
    ("name", "steps", "words"),
    [
        ("dag-maintenance.toml", "maintenance", "connection between the sites Dallas and LA fails"),
        (
            "etcd-stall",
            "stall",
            "can get only 1, because the disks of etcd1 and etcd2 have stalled",
        ),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_the_headline_names_the_fault(name, steps, words):
    printed = run("check", str(INCIDENTS / name), "--property", f"survives-steps({steps})").stdout
    assert words in " ".join(printed.partition("End:")[2].split())


def test_a_wiped_dataset_is_more_than_a_lost_write():
    answer = quorate.what_if(INCIDENTS / "empty-master", "kill redis on 192.0.2.11")
    assert answer.course[1].endswith("Accepting writes: 192.0.2.11 or 192.0.2.12.")
    wiped = [o for o in answer.outcomes if any("whole dataset" in v.text for v in o.violations)]
    assert len(wiped) == 2
    assert wiped == [o for o in answer.outcomes if "data overwritten" in str(o.details)]


def test_an_outcome_can_depend_on_the_initial_roles():
    assert "the initial roles" in quorate.what_if(ETCD, "cut cp1 cp2").depends_on
    assert "the initial roles" not in quorate.what_if(PATRONI, "kill postgres on db1").depends_on


def test_the_start_mentions_no_steps():
    loaded = read_as_one([INCIDENTS / "missing-member"], None)
    assert loaded.family.what_if(loaded, ()).next_failure.startswith("a crash of")


def test_a_comma_may_precede_for_good():
    (outcome,) = quorate.what_if(
        INCIDENTS / "frozen-primary", "kill Patroni on db1, for good"
    ).outcomes
    assert outcome.running == [["db1", "db2"]]


def test_a_fix_may_remove_one_of_several_conditions(tmp_path):
    folder = shutil.copytree(INCIDENTS / "frozen-primary", tmp_path / "cluster")
    running = folder / "show-config.yml"
    bootstrap = "bootstrap:\n  dcs:\n" + indent(running.read_text("utf-8"), "    ")
    running.unlink()
    for path in folder.glob("db*/*.yml"):
        path.write_text(path.read_text("utf-8") + bootstrap, "utf-8")
    assert "synchronous_mode" in quorate.advise(folder, limits=FIRST_FIX).repairs[0].decisions[0]
