"""Breaks a rule of a family's spec, to show that a property can fail."""

import re
from collections.abc import Iterable
from dataclasses import replace

from quorate.checker.claim import Claim, Expectation, named
from quorate.checker.specs.claims import SpecMutant
from quorate.families.kit.scenario import SpecScenario
from quorate.spec.instance import summary


def mutant_of(scenario: SpecScenario, rule: type) -> SpecMutant:
    """Make a mutant from a subclass of the scenario's spec, whose docstring says what it breaks."""
    name = re.sub(r"(?<=[a-z])(?=[A-Z])", "_", rule.__name__).upper()
    return scenario.mutant(name, as_clause(summary(rule)), rule)


def as_clause(sentence: str) -> str:
    """Turn a sentence into a clause, keeping the capitals of a leading abbreviation."""
    sentence = sentence.removesuffix(".")
    return sentence if sentence[1:2].isupper() else sentence[:1].lower() + sentence[1:]


def proved(claims: Iterable[Claim], name: str, rule: type | None = None) -> Claim:
    """Return the first claim with this name, and require it to hold. `rule` adds a mutant."""
    claim = replace(named(claims, name)[0], expectation=Expectation.HOLDS)
    if rule is None:
        return claim
    assert isinstance(claim.scenario, SpecScenario)
    return claim.with_mutants(*claim.mutants, mutant_of(claim.scenario, rule))
