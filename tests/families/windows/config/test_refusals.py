"""Every reason for rejecting a cluster occurs, and its words are about clusters, not about a file
format."""

import dataclasses
from functools import partial
from typing import get_args

import pytest

from quorate.errors import Place
from quorate.families.windows.config import (
    QUORUM_RULES,
    Attribute,
    Cluster,
    Exposure,
    Group,
    GroupSet,
    Item,
    Node,
    QuorumRule,
    Reason,
    Refusal,
    RefusedError,
    Requirements,
    Resource,
    Risk,
    WindowsVersion,
    Witness,
    check_exposure,
)
from quorate.families.windows.config.errors import attribute_path
from tests.families.windows.config.test_cluster_construction import BAD, GOOD
from tests.families.windows.config.test_exposure import BAD as BAD_EXPOSURES
from tests.families.windows.config.test_group_checks import REFUSED
from tests.families.windows.config.test_group_sets import (
    BAD as BAD_SETS,
    FIRST,
    cluster as with_sets,
)

_SETS = list(enumerate(BAD_SETS))
MADE = (
    *((title, partial(dataclasses.replace, GOOD, **changes)) for title, changes, *_ in BAD),
    *((title, made) for title, made, *_ in REFUSED),
    *((f"set of groups {number}", partial(with_sets, *sets)) for number, (sets, *_) in _SETS),
    ("sets before 2016", partial(with_sets, FIRST, version=WindowsVersion.WINDOWS_2012_R2)),
    ("too many faults", partial(Requirements, crash=65)),
    *(
        (f"exposure {number}", partial(check_exposure, exposure, of))
        for number, (exposure, of, _) in enumerate(BAD_EXPOSURES)
    ),
    ("no faults in order", partial(Requirements, in_order=((),))),
)


def refusal_of(made) -> Refusal:
    with pytest.raises(RefusedError) as caught:
        made()
    return caught.value.refusal


def test_every_reason_has_an_example():
    assert {refusal_of(made).reason for _, made in MADE} == set(Reason)


@pytest.mark.parametrize("made", [row[1] for row in MADE], ids=[row[0] for row in MADE])
def test_a_refusal_has_a_reason_and_a_remedy(made):
    refusal = refusal_of(made)
    for half in (refusal.why, refusal.remedy):
        assert half
        assert not half.endswith((".", ";"))
        assert not any(sign in half for sign in ("[[", "]]", " = ", "table", "key"))


def test_an_importer_says_where_and_may_have_a_remedy_of_its_own(golden):
    refusal = Refusal(Reason.NO_NODES, (Attribute.NODES,), "there are no nodes", "name some")
    error = RefusedError(refusal)
    golden(str(error))
    placed = error.at(Place("cluster.toml", 3, "nodes"), "add a [[nodes]] table")
    golden(str(placed))
    assert (placed.refusal, placed.place.line) == (refusal, 3)


def test_the_path_of_an_element_is_its_python_attribute_path():
    element = (
        Item(Attribute.GROUPS, 0, "g"),
        Item(Attribute.RESOURCES, 2, "r"),
        Attribute.DEPENDS_ON,
    )
    assert attribute_path(element) == "groups[0].resources[2].depends_on"


def test_attributes_are_named_like_their_fields():
    values = (Cluster, Node, Witness, Group, GroupSet, Resource, Requirements, Exposure, Risk)
    names = {field.name for value in values for field in dataclasses.fields(value)}
    assert {attribute.value for attribute in Attribute} <= names | {"requirements"}


def test_every_rule_of_quorum_is_listed():
    assert {type(rule) for rule in QUORUM_RULES} == set(get_args(QuorumRule))
