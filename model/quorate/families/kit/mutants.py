"""Lets a claim file break a rule of a family's spec, to show that a property can fail."""

import re
from collections.abc import Iterable
from dataclasses import replace

from quorate.checker.claim import Claim, Expectation, named
from quorate.families.kit.scenario import SpecScenario
from quorate.spec.instance import summary


def proved(claims: Iterable[Claim], name: str, rule: type | None = None) -> Claim:
    """Return the first claim with this name, and require it to hold.

    `rule` adds a mutant. It is a subclass of the claim's spec, whose docstring says what it breaks.
    """
    claim = replace(named(claims, name)[0], expectation=Expectation.HOLDS)
    if rule is None:
        return claim
    assert isinstance(claim.scenario, SpecScenario)
    label = re.sub(r"\B(?=[A-Z])", "_", rule.__name__).upper()
    sentence = summary(rule).removesuffix(".")
    clause = sentence[0].lower() + sentence[1:]
    return claim.with_mutants(*claim.mutants, claim.scenario.mutant(label, clause, rule))
