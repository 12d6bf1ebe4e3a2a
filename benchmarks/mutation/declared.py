"""Finds the mutants that claims declare and that are no longer refuted after one more mutation."""

from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path

from benchmarks.mutation.baseline import by_part
from benchmarks.mutation.limits import DECLARED_SECONDS, QUERY_SECONDS
from benchmarks.mutation.mutants import Mutant, Part, mutants
from benchmarks.mutation.runs import has_no_run, shows, takes
from benchmarks.mutation.targets import MODELS
from benchmarks.mutation.vocabulary import vocabulary
from quorate.checker.claim import Claim
from quorate.checker.claim_files import load_claims
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.strategies import REFUTE, decide
from quorate.checker.model import Mutant as BrokenRule
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.membership import Membership
from quorate.system import Property, Refuted, Trace

TABLE = Path(__file__).resolve().parents[2] / "proofs" / "windows/mutants.py"


@dataclass(frozen=True)
class DeclaredMutant:
    """A claim, and a rule: if the rule is broken, the claim must be refuted."""

    claim: Claim
    mutant: BrokenRule

    @property
    def title(self) -> str:
        return f"{self.claim.name}: {self.mutant.sentence}"

    @cached_property
    def model(self) -> Membership | Groups:
        return self.mutant.mutate(self.claim.scenario.model())

    @cached_property
    def property(self) -> Property:
        return self.claim.make_property(self.model)

    @cached_property
    def mutants(self) -> dict[Part, list[Mutant]]:
        return by_part(mutants(self.model.system, vocabulary(self.model)))

    @cached_property
    def refutation(self) -> Trace | None:
        """The run that refutes the claim, if one is found in time."""
        checker = Checker(self.model.system, Clock(DECLARED_SECONDS).remaining)
        verdict = decide(checker, self.property, self.claim.depth_bound, strategy=REFUTE)
        return verdict.trace if isinstance(verdict, Refuted) else None

    def is_lost_without(self, part: Part) -> bool:
        """Whether the claim is refuted, but not if some action lacks this part."""
        whole = [mutant for mutant in self.mutants.get(part, ()) if mutant.whole]
        return self.refutation is not None and any(
            self._is_lost(self.refutation, mutant) for mutant in whole
        )

    def _is_lost(self, refutation: Trace, mutant: Mutant) -> bool:
        if not takes(refutation, mutant.action) or shows(mutant.system, refutation, self.property):
            return False
        clock = Clock(QUERY_SECONDS)
        checker = Checker(mutant.system, clock.remaining)
        return has_no_run(
            decide(checker, self.property, self.claim.depth_bound, strategy=REFUTE), clock
        )


@cache
def declared_mutants(model_name: str) -> tuple[DeclaredMutant, ...]:
    """All mutants that are tried in proofs/."""
    return tuple(
        DeclaredMutant(claim, mutant)
        for claim in load_claims(TABLE)
        if isinstance(claim.scenario, MODELS[model_name])
        for mutant in claim.mutants
    )


def lost_mutant(model_name: str, part: Part) -> DeclaredMutant | None:
    """The first declared mutant that is no longer refuted without this part."""
    return next(
        (mutant for mutant in declared_mutants(model_name) if mutant.is_lost_without(part)), None
    )
