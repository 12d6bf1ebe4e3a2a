"""Claims about groups use no function that guards and updates are made with. So a mistake in a rule
is noticed."""

from collections.abc import Callable, Hashable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import cached_property
from pathlib import Path
from types import CodeType
from typing import Any
from unittest.mock import patch

import pytest

import quorate.families.windows.groups
from proofs.windows.model_claims.catalogue import claims_about_steps_of_groups
from quorate.checker.claim import Claim
from quorate.families.windows.claims import claims_about
from quorate.families.windows.config import (
    Cluster,
    Group,
    Node,
    NodeMajority,
    Requirements,
    Resource,
    ResourceKind,
    Window,
    WindowsVersion,
)
from quorate.families.windows.groups.rules import storage
from quorate.families.windows.groups.rules.placed_group import PlacedGroup
from quorate.families.windows.groups.scenario import GroupsScenario
from quorate.families.windows.readers import read_cluster
from quorate.system import Formula
from tests.judging import Room, is_proved, is_refuted, watched
from tests.sweeping import more

pytestmark = pytest.mark.slow

(FOLDER,) = map(Path, quorate.families.windows.groups.__path__)
CLUSTERS = Path(__file__).resolve().parents[4] / "proofs" / "clusters"

SHARED_MODULES = {
    "assumptions",
    "bits",
    "configured_group",
    "group_variables",
    "labels",
    "situation",
    "state",
}
"""The state variables and set operations, which everybody uses."""
# tests/test_imports.py checks that claims import no rule. This is about the methods of a model.

SHARED_FACTS = {
    "ConfiguredGroup.names",
    "ConfiguredGroup.nodes",
    "ConfiguredGroup.resource",
    "ConfiguredGroup.resources",
    "ConfiguredGroup.sets",
    "ConfiguredGroup.phases",
    "ConfiguredGroup._knows",
    "ConfiguredGroup.moves_live",
    "ConfiguredGroup.machines",
    "Group.of_kind",
    "Group.providers_first",
    "Migration.keeps_running",
    "WindowsVersion._is_site_aware",
    "WindowsVersion.rules",
    "as_configured",
}
"""The few facts about the configuration that may be shared: the bit of each name, the values that
there are, and the features of a version of Windows. `as_configured` is where mutants get other
requirements."""

RULES_OF_STATE = {"GroupsState.may_run", "GroupsState.may_belong", "Hour.within", "Volumes.has"}


def is_shared_on_purpose(code: CodeType) -> bool:
    module, name = Path(code.co_filename), code.co_qualname.split(".<")[0]
    if module.parent.name == "config" or module == FOLDER / "configured_group.py":
        return name in SHARED_FACTS
    if FOLDER in module.parents and name != "placed_groups":
        return module.stem in SHARED_MODULES | {"model", *UNTRUSTED} and name not in RULES_OF_STATE
    return True


UNTRUSTED = ("group_variables", "impossible", "initial", "ranking", "start")
"""What a claim uses besides its rule: the variables and action labels, the start of a run, and the
hints for its proof."""

GROUPS = Room(
    is_shared_on_purpose,
    tuple(str(FOLDER / f"{name}.py") for name in UNTRUSTED),
    ("system", "_rules"),
)


def claims_of(file: str) -> list[Claim]:
    read = read_cluster(CLUSTERS / f"{file}.toml")
    every = claims_about(read.cluster, read.requirements)
    of_design = (claim for claim in every if isinstance(claim.scenario, GroupsScenario))
    return [*of_design, *claims_about_steps_of_groups(read.cluster)]


def of_each_symmetry_class(claims: list[Claim]) -> list[Claim]:
    """One claim of each symmetry class, since the others differ only in names."""
    representatives = dict[Hashable, Claim]()
    for claim in claims:
        scenario = claim.scenario
        symmetry_class = (
            scenario.symmetry_class(claim) if hasattr(scenario, "symmetry_class") else None
        )
        representatives.setdefault(claim if symmetry_class is None else symmetry_class, claim)
    return list(representatives.values())


def test_a_call_to_a_helper_of_the_rules_is_detected() -> None:
    model = claims_of("web-pair")[0].scenario.model()
    with watched() as called:
        _ = model.placed_groups[0].others
    asked = {"PlacedGroup.others", "PlacedGroup.available", "ConfiguredGroup.possible"}
    assert asked <= GROUPS.strangers(called)


@pytest.mark.parametrize(
    "file",
    [
        *("web-pair", "failback-at-night", "small/possible-owners", "small/kept-apart"),
        *more(["print-server", "hyper-v", "sql-two-subnets", "small/isolated-machines"]),
        "small/owners-by-site",
        *more(["file-server", "small/stretched-storage"]),
    ],
)
def test_claims_and_covers_call_nothing_that_the_rules_call(file: str) -> None:
    assert GROUPS.shared(of_each_symmetry_class(claims_of(file))) == []


# What goes wrong in a function that several rules are made with.


@contextmanager
def nobody_is_avoided() -> Iterator[None]:
    helper = cached_property(lambda placed: placed.state.sets.nothing)
    helper.__set_name__(PlacedGroup, "avoided")
    with patch.object(PlacedGroup, "avoided", helper):
        yield


@contextmanager
def only_the_first_volume_is_looked_at() -> Iterator[None]:
    real = storage._required

    def first(*asked: Any) -> Iterator[Formula]:
        yield from list(real(*asked))[:1]

    with patch.object(storage, "_required", first):
        yield


@contextmanager
def windows_are_open_an_hour_longer() -> Iterator[None]:
    real = Window.open_at

    def longer(window: Window, hour: int) -> bool:
        return real(window, hour) or hour == window.end

    with patch.object(Window, "open_at", longer):
        yield


def print_server() -> Cluster:
    return read_cluster(CLUSTERS / "print-server.toml").cluster


def booking() -> Cluster:
    return read_cluster(CLUSTERS / "failback-at-night.toml").cluster


def two_volumes() -> Cluster:
    machine = Resource("vm", ResourceKind.VIRTUAL_MACHINE, writes_to=("V1", "V2"))
    nodes, volumes = tuple(map(Node, "AB")), ("V1", "V2")
    return Cluster(
        "x",
        nodes,
        NodeMajority(),
        groups=(Group("G", (machine,)),),
        volumes=volumes,
        version=WindowsVersion.WINDOWS_2008,
    )


@pytest.mark.parametrize(
    ("make", "of", "name"),
    [
        (nobody_is_avoided, print_server, "anti-affinity"),
        (only_the_first_volume_is_looked_at, two_volumes, "vm-has-disk"),
        (windows_are_open_an_hour_longer, booking, "failback-by-policy"),
    ],
)
def test_a_wrong_helper_of_the_rules_is_noticed(
    make: Callable[[], AbstractContextManager[None]], of: Callable[[], Cluster], name: str
) -> None:
    claims = claims_about(of(), Requirements())
    claim = next(claim for claim in claims if claim.name == name)
    assert is_proved(claim)
    with make():
        assert not is_proved(claim)
        assert is_refuted(claim, 7)
