"""With a pool for each site, a volume depends only on the nodes of the sites that hold it."""

from pathlib import Path

import pytest

import quorate
from quorate.checker.faults import steps_in
from quorate.families.windows.availability.estimates import estimate
from quorate.families.windows.counting.thresholds import Losses

STRETCHED = Path(__file__).parents[4] / "proofs/windows/architectures/s2d-stretched.toml"
BOTH = '{ name = "Volume1", sites = ["East", "West"], replication = "synchronous" }'
EAST = '{ name = "Volume2", sites = ["East"] }'


@pytest.fixture
def mixed(tmp_path):
    text = STRETCHED.read_text(encoding="utf-8").replace(BOTH, f"{BOTH}, {EAST}")
    text = text.replace('volumes = ["Volume1"', 'volumes = ["Volume1", "Volume2"')
    (tmp_path / "cluster.toml").write_text(text, encoding="utf-8")
    return quorate.load(tmp_path / "cluster.toml")


def estimate_of(loaded):
    return estimate(loaded.config.cluster, loaded.config.exposure)


def test_only_the_nodes_of_its_own_site_stop_a_volume(mixed):
    sets = estimate_of(mixed).cluster.faults[Losses.AT_ONCE].sets
    assert {s.lost.name for s in sets if s.size == 1} == {"POOL"}
    pairs = [s for s in sets if s.size == 2 and {part.of.value for part in s.parts} == {"node"}]
    assert [[part.names for part in pair.parts] for pair in pairs] == [[("HV1", "HV2")]]
    for nodes in ("HV1,HV2", "HV1,HV3", "HV3,HV4"):
        outcomes = mixed.family.what_if(mixed, steps_in([f"crash {nodes}"])).outcomes
        assert {outcome.has_storage for outcome in outcomes} == {nodes != "HV1,HV2"}


def test_an_unreplicated_volume_does_not_count_against_other_roles(mixed):
    before, after = estimate_of(quorate.load(STRETCHED)), estimate_of(mixed)
    way = Losses.AT_ONCE
    assert before.groups[0].available[way] == after.groups[0].available[way]
    assert before.cluster.available[way] > after.cluster.available[way]
