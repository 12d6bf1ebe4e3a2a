"""The state that the stages of a strategy share: for one system, and for one property."""

import math
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cached_property

from quorate.checker.deciding.accept import PROOF_CHECKER, Acceptor
from quorate.checker.deciding.portfolio import Engines, Unbounded, searched
from quorate.engines.contract import Remaining, Searcher
from quorate.engines.system_search import Paths
from quorate.evidence.certificates.systems import StoredSystem
from quorate.evidence.obligation import Discharged
from quorate.evidence.replay import first_state
from quorate.system import (
    HoldsTo,
    Lemma,
    Property,
    Proved,
    Refuted,
    State,
    System,
    Unknown,
    Verdict,
)
from quorate.system.interpreter import Interpreter


@dataclass
class Checker:
    """One system with its engines, its acceptor and the lemmas that all its queries can use."""

    system: System
    remaining_seconds: Callable[[], float]
    engines: Engines = field(default_factory=Engines)
    discharged: Discharged = field(default_factory=Discharged)
    """Obligations that were already discharged, for this system or another."""
    _known: tuple[Lemma, ...] | None = None
    checking_seconds: Remaining | None = field(default=None, kw_only=True)
    """A longer limit for checking a proof that was found at the last moment."""
    _has_allowance: bool = False

    @property
    def known(self) -> tuple[Lemma, ...]:
        """The model's lemmas that are invariants. They are checked, since searches rely on them.

        If the check times out, the next query tries again.
        """
        if self._known is None:
            lemmas = tuple(self.system.offered)
            if self.acceptor.error_in_lemmas(lemmas) is not None:
                lemmas = self.engines.invariants(self.system, lemmas, self.remaining_seconds)
            if self.acceptor.error_in_lemmas(lemmas) is not None:
                lemmas = ()
            if self.remaining_seconds() <= 0:
                return ()
            self._known = lemmas
        return self._known

    def confirm(self, claim: Property, proposed: Proved | Refuted) -> Verdict:
        """Return an untrusted verdict if its evidence passes the check, and otherwise Unknown."""
        return self.acceptor.ill_formed(claim) or self.acceptor.checked(claim, proposed)

    def share_of_time(self, share: float) -> Remaining:
        """Count down this share of the seconds that remain now."""
        kept = (1 - share) * self.remaining_seconds()
        if not math.isfinite(kept):
            return self.remaining_seconds
        return lambda: self.remaining_seconds() - kept

    @contextmanager
    def with_allowance(self) -> Iterator[None]:
        """Give the acceptor the `checking_seconds` within a block."""
        self._has_allowance = True
        try:
            yield
        finally:
            self._has_allowance = False

    def _seconds_for_acceptor(self) -> float:
        if self._has_allowance and self.checking_seconds:
            return self.checking_seconds()
        return self.remaining_seconds()

    @cached_property
    def start(self) -> State:
        return first_state(self.system, {})

    @cached_property
    def paths(self) -> Paths:
        return Paths(self.system)

    @cached_property
    def interpreter(self) -> Interpreter:
        return Interpreter(self.system)

    @cached_property
    def acceptor(self) -> Acceptor:
        return Acceptor(self.system, self._seconds_for_acceptor, self.discharged)

    @property
    def stored(self) -> StoredSystem:
        """The system, with the obligations of proofs about it."""
        return self.acceptor.stored


@dataclass
class Attempt:
    """One property on its way through a strategy, with the findings that decided nothing yet."""

    checker: Checker
    claim: Property
    depth_bound: int
    path: Sequence[str] = ()
    """The actions of a trace that the author of the claim suggests."""
    why_unproved: str = "no proof engine was run"
    last_rejection: str = ""
    """Why the acceptor rejected the latest answer of a tentative stage."""
    depths: list[HoldsTo] = field(default_factory=list)
    """How far each engine searched without finding a counterexample."""
    postponed: Refuted | None = None
    inferred: tuple[Lemma, ...] = ()
    """The known lemmas and those that inference has added, all of them checked."""

    @cached_property
    def unbounded(self) -> Unbounded | None:
        """The engines that need no depth bound, if they apply to this system and property."""
        engines = self.checker.engines.unbounded
        return engines if engines and engines.apply_to(self.checker.system, self.claim) else None

    def search(
        self,
        searchers: Sequence[Searcher],
        depth: int,
        lemmas: tuple[Lemma, ...] = (),
        *,
        share: float = 1,
    ) -> Verdict:
        """Search traces of at most `depth` steps, and return the strongest answer, unchecked."""
        system, remaining = self.checker.system, self.checker.share_of_time(share)
        best: Verdict | None = None
        for searcher in searchers:
            answer = searched(searcher, system, self.claim, depth, remaining, lemmas)
            match answer:
                case Refuted() | Proved():
                    return answer
                case HoldsTo():
                    if not isinstance(best, HoldsTo) or best.depth < answer.depth:
                        best = answer
                case Unknown():
                    best = best or answer
        return best or Unknown("no counterexample search was run", PROOF_CHECKER)
