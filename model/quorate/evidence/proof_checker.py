"""The kernel that decides whether an invariant proves a property. No engine takes part.

An invariant I proves the property P if the system has an initial state, and these formulas are
unsatisfiable. `invariants` builds them, and `liveness` replaces the last one for a liveness proof.

    initiation    Init and not I
    consecution   I and Action and not I', for each action
    implication   I and not P

Each such obligation becomes a `Goal`, which only z3 can settle. `tactics` chooses how to ask z3,
and is not trusted: afterwards, the kernel rejects the proof unless every goal is discharged.
"""

from collections.abc import Callable, Iterable, Sequence

from quorate.errors import EvidenceError
from quorate.evidence.abstractions import BitEncoder
from quorate.evidence.certificates.systems import StoredSystem
from quorate.evidence.goals import Goal, require_discharged
from quorate.evidence.obligation import Discharged, Obligation
from quorate.evidence.tactics import Tactics
from quorate.system import Definition, Lemma, Property, Proved
from quorate.system.counting.bit_laws import needs_laws
from quorate.system.transforms.reduction import reduced

_TIMED_OUT = "timed out before the result could be validated"


class InvariantChecker:
    """Checks proofs about one system. Every method raises `EvidenceError` if its check fails."""

    def __init__(self, stored: StoredSystem, remaining_seconds: Callable[[], float]) -> None:
        self._stored = stored
        self._remaining_seconds = remaining_seconds
        self._checker = ProofChecker(stored.system.definitions, stored.discharged)
        self._is_well_formed = False
        self._errors: dict[tuple[Lemma, ...], str | None] = {}
        self._valid: list[tuple[Proved, Property]] = []

    def check_proof(self, claim: Property, proof: Proved) -> None:
        """Check that the invariant is inductive, and that it implies a well-formed claim."""
        if any(valid is proof and proved == claim for valid, proved in self._valid):
            return
        if proof.reduced:
            self._check_reduced(claim, proof)
        else:
            self.check_system()
            self.check_invariant(proof.invariant)
            implication = self._stored.obligations.claim(claim, proof.invariant)
            self._discharge(implication, proof.invariant)
        self._valid.append((proof, claim))

    def check_system(self) -> None:
        """Check that there is an initial state, without which every property would hold."""
        if not self._is_well_formed:
            self._stored.well_formed.check_system()
            self._is_well_formed = True
        self._discharge_once([self._stored.obligations.start], ())

    def check_invariant(self, invariant: tuple[Lemma, ...]) -> None:
        """Check the lemmas in the order of `Lemma.stage`. Each may assume the earlier ones."""
        self._stored.well_formed.check_lemmas(invariant)
        for stage in sorted({lemma.stage for lemma in invariant}):
            assumed = tuple(lemma for lemma in invariant if lemma.stage <= stage)
            initiation_and_consecution = self._stored.obligations.stage(assumed)
            self._discharge_once(initiation_and_consecution, assumed)

    def _check_reduced(self, claim: Property, proof: Proved) -> None:
        """Check a proof about the reduction to an invariant, which is built again here."""
        if not self._stored.system.is_finite:
            raise EvidenceError("it rules out cycles, but there are infinitely many states")
        reduction = reduced(self._stored.system, claim)
        stored = StoredSystem(reduction.system, self._stored.discharged)
        checker = InvariantChecker(stored, self._remaining_seconds)
        checker.check_proof(reduction.claim, Proved(proof.invariant, proof.engine))

    def _discharge(self, obligations: Iterable[Obligation], lemmas: Sequence[Lemma]) -> None:
        if self._remaining_seconds() <= 0:
            raise EvidenceError(_TIMED_OUT)
        by_laws = needs_laws(self._stored.system, lemmas)
        try:
            self._checker.check(obligations, self._remaining_seconds, by_laws=by_laws)
        except EvidenceError:
            if self._remaining_seconds() <= 0:
                raise EvidenceError(_TIMED_OUT) from None
            raise

    def _discharge_once(self, obligations: Iterable[Obligation], lemmas: tuple[Lemma, ...]) -> None:
        """Discharge the obligations of these lemmas, or repeat the outcome unless it timed out."""
        if lemmas not in self._errors:
            try:
                self._discharge(obligations, lemmas)
            except EvidenceError as error:
                if self._remaining_seconds() > 0:
                    self._errors[lemmas] = str(error)
                raise
            self._errors[lemmas] = None
        if self._errors[lemmas] is not None:
            raise EvidenceError(self._errors[lemmas])


class ProofChecker:
    """Decides obligations under these definitions. Several checkers may share `discharged`."""

    def __init__(
        self, definitions: Sequence[Definition], discharged: Discharged | None = None
    ) -> None:
        self._encoder = BitEncoder(definitions)
        self._discharged = discharged or Discharged()
        self._tactics = Tactics(self._encoder.members)

    def check(
        self,
        obligations: Iterable[Obligation],
        remaining_seconds: Callable[[], float],
        *,
        by_laws: bool = False,
    ) -> None:
        """Raise `EvidenceError` unless z3 gives the expected answer to every obligation.

        With `by_laws`, the tactics may add laws of counting to an obligation.
        """
        goals = tuple(Goal(each, self._encoder, self._discharged) for each in obligations)
        self._tactics.attack(goals, remaining_seconds, by_laws=by_laws)
        require_discharged(goals)
