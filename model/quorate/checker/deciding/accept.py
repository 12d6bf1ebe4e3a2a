"""The only module that accepts a proof, or transfers a proof to another claim."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cached_property
from weakref import WeakKeyDictionary

from quorate.checker.claim import Claim
from quorate.checker.deciding.inferred import sources
from quorate.checker.failures import what_and_where
from quorate.checker.model import Model
from quorate.checker.query import Answer, NeverHappens, ProofFound, Query, QueryKind
from quorate.checker.specs.model import SpecModel
from quorate.checker.specs.other_sizes import AnySizeSpecModel
from quorate.checker.specs.python_checker import Exhausted
from quorate.engines.spec_search.search import ENGINE as SEARCH
from quorate.errors import EvidenceError
from quorate.evidence.certificates.systems import StoredSystem
from quorate.evidence.first_order import AnySizeProof
from quorate.evidence.obligation import Discharged, Obligation
from quorate.evidence.proof_checker import ProofChecker
from quorate.evidence.replay import Replayer
from quorate.evidence.translation.exploration import compare
from quorate.spec.reading import is_built_in
from quorate.system import Lemma, Property, Proved, Refuted, Sometimes, System, Unknown, Verdict
from quorate.system.counting.bit_laws import needs_laws
from quorate.system.transforms.reduction import reduced

PROOF_CHECKER = "judge"


class Acceptor:
    """Checks the evidence about one system, and remembers every check that did not time out."""

    def __init__(
        self, system: System, remaining_seconds: Callable[[], float], discharged: Discharged
    ) -> None:
        self._system = system
        self._remaining_seconds = remaining_seconds
        self._discharged = discharged
        self.stored = StoredSystem(system, discharged)
        self._proof_checker = ProofChecker(system.definitions, discharged)
        self._stages: dict[tuple[Lemma, ...], EvidenceError | None] = {}
        self._system_error: tuple[EvidenceError | None, ...] = ()
        self._proofs: list[tuple[Proved, Property]] = []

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
        error = self._error_in_system() or _raised(self.stored.well_formed.check_claim, claim)
        return Unknown(str(error), PROOF_CHECKER) if error else None

    def checked(self, claim: Property, verdict: Verdict) -> Verdict:
        """The verdict if its evidence passes the check, otherwise Unknown with the reason."""
        error = None
        if isinstance(verdict, Proved):
            error = self.error_in_proof(claim, verdict)
        elif isinstance(verdict, Refuted):
            error = _raised(self._replayer.replay_refutation, verdict.trace, claim)
        if error is None:
            return verdict
        reason = f"the result from {verdict.engine} failed independent validation: {error}"
        return Unknown(reason, verdict.engine)

    def error_in_proof(self, claim: Property, proof: Proved) -> EvidenceError | None:
        """What is wrong with a proof, if anything."""
        if any(valid is proof and proved == claim for valid, proved in self._proofs):
            return None
        lemmas = proof.invariant
        if proof.reduced:
            if not self._system.is_finite:
                return EvidenceError("it rules out cycles, but there are infinitely many states")
            # The reduced system is built again, independently of the engine.
            transform = reduced(self._system, claim)
            acceptor = Acceptor(transform.system, self._remaining_seconds, self._discharged)
            error = acceptor.error_in_proof(transform.claim, Proved(lemmas, proof.engine))
        else:
            error = self._error_in_system() or self.error_in_lemmas(lemmas)
            error = error or self._error_in(self.stored.obligations.claim(claim, lemmas), lemmas)
        if error is None:
            self._proofs.append((proof, claim))
        return error

    def error_in_lemmas(self, invariant: tuple[Lemma, ...]) -> EvidenceError | None:
        """What is wrong with an invariant, if anything."""
        if error := _raised(self.stored.well_formed.check_lemmas, invariant):
            return error
        for stage in sorted({lemma.stage for lemma in invariant}):
            assumed = tuple(lemma for lemma in invariant if lemma.stage <= stage)
            if assumed not in self._stages:
                error = self._error_in(self.stored.obligations.stage(assumed), assumed)
                if error and self._remaining_seconds() <= 0:
                    return error
                self._stages[assumed] = error
            if error := self._stages[assumed]:
                return error
        return None

    def _error_in_system(self) -> EvidenceError | None:
        if not self._system_error:
            error = _raised(self.stored.well_formed.check_system)
            error = error or self._error_in([self.stored.obligations.start], ())
            if error and self._remaining_seconds() <= 0:
                return error
            self._system_error = (error,)
        return self._system_error[0]

    def _error_in(self, due: Iterable[Obligation], lemmas: Sequence[Lemma]) -> EvidenceError | None:
        timeout = EvidenceError("timed out before the result could be validated")
        if self._remaining_seconds() <= 0:
            return timeout
        by_laws = needs_laws(self._system, lemmas)
        error = _raised(self._proof_checker.check, due, self._remaining_seconds, by_laws=by_laws)
        return timeout if error and self._remaining_seconds() <= 0 else error

    @cached_property
    def _replayer(self) -> Replayer:
        return Replayer(self._system)


def for_any_size(proof: AnySizeProof, engine: str) -> ProofFound:
    """Accept a proof that `AnySizeChecker.check` has returned."""
    names = tuple(lemma.name for lemma in proof.invariant)
    return ProofFound(names, engine, sources(proof.invariant))


_OBJECTIONS = WeakKeyDictionary[Model, EvidenceError | None]()


def objection_to(
    model: Model, on_work: Callable[[], object] = lambda: None
) -> EvidenceError | None:
    """Compare a compiled spec with CPython, and return the reason to reject its proofs, if any.

    The tests compare quorate's own specs, and CPython cannot run a spec without some of its guards.
    """
    if not isinstance(model, SpecModel | AnySizeSpecModel) or is_built_in(model.instance.spec):
        return None
    try:
        if model not in _OBJECTIONS and not model.translation.spec.lacks_guards:
            _OBJECTIONS[model] = _raised(compare, model.translation, on_work)
    except Exception as error:
        reason = f"the compiled spec could not be compared with Python: {what_and_where(error)}"
        _OBJECTIONS[model] = EvidenceError(reason)
    return _OBJECTIONS.get(model)


def by_exhaustion(search: Exhausted, tried: tuple[str, ...]) -> ProofFound:
    """Accept a complete search of a spec's states. The search is trusted, not checked."""
    return ProofFound((), SEARCH, (), search.states, search.symmetry, tried)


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


def _raised(check: Callable[..., object], *args: object, **kwargs: object) -> EvidenceError | None:
    try:
        check(*args, **kwargs)
    except EvidenceError as error:
        return error
    return None
