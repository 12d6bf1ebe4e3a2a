"""Every survival property has outcomes to be compared with, or its type says why not."""

import re

import pytest

import quorate
from quorate.checker.cross_check import survival_of
from quorate.checker.installed import families
from quorate.checker.objectives import takeovers_of
from quorate.checker.property_types import type_of
from quorate.families.kit.takeovers import _faults_of_kind
from tests.compare_commits import ROOT
from tests.families.edited import FAMILIES

SOUNDS_LIKE_SURVIVAL = re.compile("survives-|comes-back-|can-(run|commit|recover)-|data-in-reach")
REQUIREMENTS = ("survives-site(1)", "survives-partition(1)", "survives-crash-then-isolation")
AFFINITY_RULES = ROOT / "tests/testdata/windows/affinity-rules.json"


@pytest.mark.parametrize("family", sorted(families()))
def test_every_survival_property_declares_its_promise(family):
    types = families()[family].property_types
    assert {name for name in types if types[name].promises} == {
        name for name in types if SOUNDS_LIKE_SURVIVAL.match(name)
    }


def unpaired(loaded):
    """Yield the survival claims without an outcome. The kinds of recovery do not matter here."""
    family, config = loaded.family, loaded.config
    faults = {takeover.fault for takeover in takeovers_of(loaded, required_only=False)}
    for requirement in REQUIREMENTS:
        config = family.promising(config, requirement) or config
    layout = family.layout(config)
    for claim in (*family.claims(config), *family.claims_on_request(config)):
        declared = type_of(claim.name, family.property_types)
        if not declared.promises or declared.why_uncompared:
            continue
        if claim.is_milder_than_step:
            # No step cuts only one of several corosync links.
            assert claim.name == "survives-cut"
            assert claim.scenario.subject.link_count > 1
            continue
        fault = survival_of(claim, family.property_types).fault
        # Such a claim is vacuous or has a doubt, and `what-if` refuses its step.
        if fault.kind == "lose-site" and not layout.sites:
            continue
        further = _faults_of_kind(layout, fault.kind)
        if not any(map(fault.includes, (*faults, *further))):
            yield claim.name


@pytest.mark.slow
@pytest.mark.parametrize(
    "path", [*sorted(FAMILIES.glob("*/examples/*")), AFFINITY_RULES], ids=lambda path: path.name
)
def test_every_survival_claim_is_paired_with_an_outcome(path):
    assert [*unpaired(quorate.load(path))] == []
