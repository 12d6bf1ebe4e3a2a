"""The only module that accepts a proof, or transfers a proof to another claim."""

from collections.abc import Callable, Mapping
from dataclasses import replace
from weakref import WeakKeyDictionary

from quorate.checker.claim import Claim
from quorate.checker.deciding.inferred import sources
from quorate.checker.failures import what_and_where
from quorate.checker.model import Model
from quorate.checker.query import (
    Answer,
    NeverHappens,
    ProofFound,
    Query,
    QueryKind,
    renaming_between,
)
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.checker.specs.python_checker import Exhausted
from quorate.errors import EvidenceError
from quorate.evidence.certificates.systems import StoredSystem
from quorate.evidence.obligation import Discharged
from quorate.evidence.proof_checker import InvariantChecker
from quorate.evidence.replay import Replayer
from quorate.spec.reading import is_built_in
from quorate.system import Lemma, Property, Proved, Refuted, Sometimes, System, Unknown, Verdict
lazy from quorate.engines.spec_search.search import ENGINE as SEARCH
lazy from quorate.evidence.first_order import AnySizeProof
lazy from quorate.evidence.translation.exploration import compare

PROOF_CHECKER = "judge"


class Acceptor:
    """Hands each proof about one system to the proof checker, and replays each trace."""

    def __init__(
        self, system: System, remaining_seconds: Callable[[], float], discharged: Discharged
    ) -> None:
        self.stored = StoredSystem(system, discharged)
        self._proofs = InvariantChecker(self.stored, remaining_seconds)
        self._traces = Replayer(system)

    def by_invariant(self, asked: Property | Sometimes, proposed: Proved) -> Answer:
        """Accept a proof of a property or of an unreachable cover, or else return Unknown."""
        claim = asked.never if isinstance(asked, Sometimes) else asked
        verdict = self.ill_formed(claim) or self.checked(claim, proposed)
        if not isinstance(verdict, Proved):
            return verdict
        names = tuple(lemma.name for lemma in verdict.invariant)
        if isinstance(asked, Sometimes):
            return NeverHappens(asked.name, names, verdict.engine)
        return ProofFound(names, verdict.engine, sources(verdict.invariant))

    def ill_formed(self, claim: Property) -> Unknown | None:
        """What is wrong with the system or the claim, if anything. This is checked first, because
        every claim holds in a system without an initial state."""
        error = _raised(self._proofs.check_system)
        error = error or _raised(self.stored.well_formed.check_claim, claim)
        return Unknown(str(error), PROOF_CHECKER) if error else None

    def checked(self, claim: Property, verdict: Verdict) -> Verdict:
        """The verdict if its evidence passes the check, otherwise Unknown with the reason."""
        error = self.error_in(claim, verdict)
        return rejected(verdict, error) if error else verdict

    def error_in(self, claim: Property, verdict: Verdict) -> EvidenceError | None:
        """What is wrong with a proof or a counterexample. Other verdicts have no evidence."""
        try:
            if isinstance(verdict, Proved):
                self._proofs.check_proof(claim, verdict)
            elif isinstance(verdict, Refuted):
                self._traces.replay_refutation(verdict.trace, claim)
        except EvidenceError as error:
            return error
        return None

    def error_in_lemmas(self, invariant: tuple[Lemma, ...]) -> EvidenceError | None:
        """What is wrong with an invariant, if anything."""
        return _raised(self._proofs.check_invariant, invariant)


def rejected(verdict: Verdict, error: EvidenceError | str) -> Unknown:
    reason = f"the result from {verdict.engine} failed independent validation: {error}"
    return Unknown(reason, verdict.engine)


def for_any_size(proof: AnySizeProof, engine: str) -> ProofFound:
    """Accept a proof that `AnySizeChecker.check` has returned."""
    names = tuple(lemma.name for lemma in proof.invariant)
    return ProofFound(names, engine, sources(proof.invariant))


_OBJECTIONS = WeakKeyDictionary[Model, EvidenceError | None]()
_OBJECTIONS_TO_SEARCH = WeakKeyDictionary[Model, EvidenceError | None]()


def objection_to(
    model: Model, on_work: Callable[[], object] = lambda: None, *, is_for_search: bool = False
) -> EvidenceError | None:
    """Compare a compiled spec with CPython, and return the reason to reject its proofs, if any.

    A search in CPython relies on the compiler only for order and symmetry, so less is compared.
    The tests compare quorate's own specs, and CPython cannot run a spec without some of its guards.
    """
    if not isinstance(model, SpecModel | AnySizeSpecModel) or is_built_in(model.instance.spec):
        return None
    known = _OBJECTIONS_TO_SEARCH if is_for_search and model not in _OBJECTIONS else _OBJECTIONS
    try:
        if model not in known and not model.translation.spec.lacks_guards:
            translation = replace(model.translation, is_for_search=is_for_search)
            known[model] = _raised(compare, translation, on_work)
    except Exception as error:
        reason = f"the compiled spec could not be compared with Python: {what_and_where(error)}"
        known[model] = EvidenceError(reason)
    return known.get(model)


def by_exhaustion(search: Exhausted, tried: tuple[str, ...]) -> ProofFound:
    """Accept a complete search of a spec's states. The search is trusted, not checked."""
    proof = ProofFound((), SEARCH, (), search.states, search.symmetry, tried)
    return replace(proof, relies_on_compiler=search.relies_on_compiler)


def by_generalisation(query: Query, answers: Mapping[Claim, Answer]) -> ProofFound | None:
    """The proof of the more general claim that the query follows from, if `answers` has one."""
    general = query.claim.follows_from
    if general is None or query.kind is not QueryKind.CLAIM:
        return None
    if general.provided and getattr(query.claim.scenario, "not_compiled", None):
        # The condition is about the compiled spec, so a search in CPython cannot meet it later.
        proved = (claim for claim, answer in answers.items() if isinstance(answer, ProofFound))
        if (general.subject, general.provided.decided_by) not in (
            (c.subject, c.name) for c in proved
        ):
            return None
    proof = answers.get(general)
    return proof if isinstance(proof, ProofFound) else None


def by_equivalence(query: Query, decided: Query, answer: Answer) -> Answer:
    """Transfer an answer between claims that their family is trusted to declare equivalent."""
    if (query.kind, query.mutant) != (decided.kind, decided.mutant):
        return Unknown(f"the result for {decided.title} does not carry over", PROOF_CHECKER)
    return answer


def has_same_formulas(query: Query, decided: Query) -> bool:
    """Whether two queries have the same system and property, apart from names.

    If so, the proof that was checked for one has been checked for the other.
    """
    if query == decided:
        return True
    if query.mutant or decided.mutant:
        return False
    renaming = renaming_between(decided.claim.scenario, query.claim.scenario)
    old, new = decided.asks(decided.model()), query.asks(query.model())
    return renaming.systems_match and renaming.matches(old, new)


def _raised(check: Callable[..., object], *args: object) -> EvidenceError | None:
    try:
        check(*args)
    except EvidenceError as error:
        return error
    return None
