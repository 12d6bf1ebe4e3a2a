"""A file can name every claim that is asked about it."""

from pathlib import Path

import pytest

from quorate.families.windows.claims import claims_about
from quorate.families.windows.groups.claims.names import OF_GROUPS
from quorate.families.windows.membership.claims.catalogue import asked_by_name
from quorate.families.windows.membership.claims.names import is_of_membership, is_of_roles
from quorate.families.windows.names import in_any_reading
from quorate.families.windows.readers import read_cluster

CLUSTERS = Path(__file__).resolve().parents[3] / "proofs" / "clusters"


@pytest.mark.slow
def test_the_lists_have_the_claims_about_all_examples():
    of_groups, of_membership = set(), set()
    for read in map(read_cluster, CLUSTERS.rglob("*.toml")):
        for claim in (*claims_about(read.cluster, read.requirements), *asked_by_name(read.cluster)):
            name = in_any_reading(claim.name).partition("(")[0]
            (of_groups if claim.about else of_membership).add(name)
    # Only a design in which replicas can meet has this claim; see test_supported_designs.py.
    assert of_groups >= {*OF_GROUPS}
    assert all(map(is_of_roles, of_groups - {*OF_GROUPS}))
    assert [name for name in of_membership if not is_of_membership(name)] == []
