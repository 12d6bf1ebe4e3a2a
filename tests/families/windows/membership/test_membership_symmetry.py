"""Symmetric clusters have the same system in other names, so an answer about one is true of
all."""

from dataclasses import replace

import pytest
from hypothesis import HealthCheck, given, strategies as st

from quorate.families.windows.config import Cluster, Node, Requirements, WindowsVersion
from quorate.families.windows.membership.claims.catalogue import claims_about_membership
from quorate.families.windows.symmetry import symmetry_class
from quorate.system.serialization import property_data, system_data
from tests.corpus.cases import cluster
from tests.corpus.random_clusters import clusters
from tests.sweeping import examples


def _renamed(own: Cluster) -> Cluster:
    """The cluster with names that sort in reverse."""
    names = [node.name for node in own.nodes] + [site.name for site in own.sites]
    new = {name: f"z{len(names) - number}q" for number, name in enumerate(names)}
    new |= {None: None}
    witness = own.witness
    if witness is not None:
        reached = tuple(new[name] for name in witness.reached_by)
        stands = {"site": new[witness.site], "on_node": new[witness.on_node]}
        witness = replace(witness, name="x", reached_by=reached, **stands)
    return replace(
        own,
        name="another",
        nodes=tuple(replace(node, name=new[node.name], site=new[node.site]) for node in own.nodes),
        sites=tuple(replace(site, name=new[site.name]) for site in own.sites),
        witness=witness,
        lower_priority=new[own.lower_priority],
    )


@pytest.mark.slow
@given(clusters(sizes=(2, 3)), st.booleans())
@examples(2, suppress_health_check=list(HealthCheck))
def test_renamed_clusters_have_the_same_symmetry_classes_and_texts(own, votes_follow):
    """With static votes, or with dynamic quorum if every node has one vote."""
    chosen = _dynamic(own) if votes_follow else own
    _same(chosen, _renamed(chosen))


def _dynamic(own: Cluster) -> Cluster:
    nodes = tuple(replace(node, votes=1) for node in own.nodes)
    return replace(own, nodes=nodes, dynamic_quorum=True, lower_priority=nodes[0].name)


def _same(own: Cluster, other: Cluster) -> None:
    requirements, texts = Requirements(), set()
    names = dict(zip(_names(other), _names(own), strict=True))
    for claim, renamed in zip(
        claims_about_membership(own, requirements),
        claims_about_membership(other, requirements),
        strict=True,
    ):
        assert symmetry_class(claim) == symmetry_class(renamed) is not None
        if claim.scenario not in texts:
            texts.add(claim.scenario)
            said = _text(renamed)
            for new, old in names.items():
                said = said.replace(new, old)
            assert said == _text(claim)


def _names(own: Cluster) -> list[str]:
    return [*own.node_names, *(site.name for site in own.sites)]


def _text(claim) -> str:
    """The system, the claim and its cover. Names occur only where they stand for something."""
    model = claim.scenario.model()
    asked = [claim.make_property(model), claim.make_cover(model).never]
    said = [property_data(one) for one in asked]
    return str([*said, system_data(replace(model.system, name=""))])


THREE = cluster(3)


@pytest.mark.parametrize(
    ("changed", "is_same"),
    [
        ({"name": "another"}, True),
        ({"version": WindowsVersion.WINDOWS_2012}, False),
        ({"nodes": (Node("A", 1), Node("B", 1), Node("C", 0))}, False),
        ({"nodes": (Node("A", 1), Node("B", 1))}, False),
        ({"nodes": (Node("x"), Node("y"), Node("z"))}, True),
        ({"fencing": True}, True),
    ],
)
def test_only_what_the_model_reads_changes_the_symmetry_class(changed, is_same):
    other = replace(THREE, **changed)
    [claim, *_] = claims_about_membership(THREE, Requirements())
    [of_other, *_] = claims_about_membership(other, Requirements())
    assert (symmetry_class(claim) == symmetry_class(of_other)) is is_same


def test_different_claims_have_different_symmetry_classes():
    """Except for those that say the same in two ways."""
    claims = claims_about_membership(THREE, Requirements())
    shapes = {symmetry_class(claim) for claim in claims}
    assert len(shapes) == len(claims)
