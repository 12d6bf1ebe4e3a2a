"""Chooses which engines to ask about one system, and in which order."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass, field, replace
from functools import cached_property, partial
from itertools import chain

from quorate.checker.deciding.accept import PROOF_CHECKER, Acceptor
from quorate.checker.deciding.portfolio import (
    Engines,
    Unbounded,
    followed,
    proved,
    searched,
    state_bits,
)
from quorate.engines import bmc, random_walks
from quorate.engines.contract import Searcher
from quorate.engines.system_search import Paths
from quorate.errors import EvidenceError
from quorate.evidence.certificates.systems import StoredSystem
from quorate.evidence.obligation import Discharged
from quorate.evidence.replay import first_state
from quorate.system import (
    Always,
    Ceases,
    EachStep,
    HoldsTo,
    LeadsTo,
    Lemma,
    Property,
    Proved,
    Refuted,
    Sometimes,
    State,
    System,
    Unknown,
    Verdict,
)
from quorate.system.connectives import And, Not, Or
from quorate.system.interpreter import Interpreter
from quorate.system.steps import possible
from quorate.workers.race import LOG, announce

NEAR = 6
"""Runs up to this length are searched faster than a proof is found."""

_SHALLOW = 2
"""Up to this depth, a search takes less time than finding out which lemmas hold."""

_SHORT_LASSO = 4
"""Beyond this length, the search for a shortest lasso takes seconds."""

_SECONDS_PER_BIT = 0.003
"""A brief search goes on for this long for each bit of the state, before the parallel engines
start. The search for a cover, which is expected to succeed, goes on five times as long."""

_RANDOM_TRIES = 3_000
"""How many random steps are tried for a cover. They take less time than a shallow search."""

_SECONDS_TO_SIMPLIFY = 3.0
"""How long a shorter or simpler run is looked for if an unbounded engine has found one."""


@dataclass
class Checker:
    """Decides all queries about one system. What several of them need, such as the lemmas that
    hold, is computed and checked once."""

    system: System
    remaining_seconds: Callable[[], float]
    engines: Engines = field(default_factory=Engines)
    discharged: Discharged = field(default_factory=Discharged)
    """Obligations that were already discharged, for this system or another."""
    _known: tuple[Lemma, ...] | None = None

    @property
    def known(self) -> tuple[Lemma, ...]:
        """The offered lemmas that are invariants. They are checked, since searches rely on them.
        What could not be checked in time is tried again by the next query."""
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

    def decide(
        self,
        claim: Property,
        depth_bound: int,
        path: Sequence[str] = (),
        *,
        search_first: bool = False,
    ) -> Verdict:
        """The checked verdict, from a proof or from runs of at most `depth_bound` steps. If the
        offered lemmas are no proof, a counterexample along `path`, if there is one, is enough.
        With `search_first`, a brief search precedes IC3, which suits a claim that should fail."""
        if ill_formed := self.acceptor.ill_formed(claim):
            return ill_formed
        offered = self._offered_proof(claim)
        if isinstance(offered, Proved):
            return offered
        return self._followed(claim, path) or self._not_offered(
            claim, depth_bound, offered, search_first=search_first
        )

    def refute(self, claim: Property, depth_bound: int, path: Sequence[str] = ()) -> Verdict:
        """Decides a claim that is expected to be refuted.

        The search comes first. It uses no lemmas, because finding out which of them hold takes as
        long as most searches. A counterexample along `path` is enough; if it is short, the search
        tries to find a shorter one.
        """
        if ill_formed := self.acceptor.ill_formed(claim):
            return ill_formed
        if guided := self._followed(claim, path):
            return self._shortest(claim, guided)
        verdict = self._searched(claim, depth_bound, ())
        if isinstance(verdict, Refuted):
            return self.acceptor.checked(claim, verdict)
        return self.decide(claim, depth_bound)

    def find_out(self, claim: Property, depth_bound: int, path: Sequence[str] = ()) -> Verdict:
        """Decides a claim that may or may not hold. If the offered lemmas are no proof, `path` is
        tried and short runs are searched, without lemmas, before any engine is asked for a
        proof."""
        if ill_formed := self.acceptor.ill_formed(claim):
            return ill_formed
        offered = self._offered_proof(claim)
        if isinstance(offered, Proved):
            return offered
        if guided := self._followed(claim, path):
            return self._shortest(claim, guided)
        half = self._share_of_time(1 / 2)
        near = self._searched(claim, min(depth_bound, NEAR), (), remaining_seconds=half)
        if isinstance(near, Refuted | Proved):
            return self.acceptor.checked(claim, near)
        return self._not_offered(claim, depth_bound, offered)

    def reach(
        self, cover: Sometimes, path: Sequence[str], depth_bound: int, *, walk: bool = False
    ) -> Verdict:
        """Decides whether a situation can be reached. If so, the verdict is Refuted, with a run
        that follows `path` if possible. Otherwise it is Proved. With `walk`, random runs are tried
        before a solver is asked, so the run may not be a shortest one."""
        never = cover.never
        if ill_formed := self.acceptor.ill_formed(never):
            return ill_formed
        if guided := self._followed(never, path):
            return guided
        if walk and (walked := self._walked(never)):
            return walked
        first = self.engines.searchers[:1]
        shallow = self._searched(never, min(depth_bound, _SHALLOW), (), first)
        verdict = self.acceptor.checked(never, shallow)
        unbounded = self._unbounded(never)
        if not isinstance(verdict, Refuted):
            searchers = self._brief(5) if unbounded else None
            deep = self._searched(never, depth_bound, self.known, searchers)
            verdict = self.acceptor.checked(never, deep)
        if isinstance(verdict, HoldsTo):
            offered = self._offered_proof(never)
            if isinstance(offered, Proved):
                return offered
            proof = self.acceptor.checked(never, self._asked_for_proof(never))
            if isinstance(proof, Proved):
                return proof
            if unbounded:
                return self._decided_by(unbounded, never, depth_bound, verdict)
            return self._at_bound(verdict, depth_bound)
        return verdict

    def confirm(self, claim: Property, proposed: Proved | Refuted) -> Verdict:
        """Return an untrusted verdict if its evidence passes the check, and otherwise Unknown."""
        return self.acceptor.ill_formed(claim) or self.acceptor.checked(claim, proposed)

    def _walked(self, never: Always) -> Refuted | None:
        """A checked random run that ends in a forbidden state, if one is found soon."""
        run = random_walks.search(
            self.system, never, self._start, self._share_of_time(1 / 4), most_tries=_RANDOM_TRIES
        )
        return run if run and isinstance(self.acceptor.checked(never, run), Refuted) else None

    def _share_of_time(self, share: float) -> Callable[[], float]:
        """Counts down this share of the seconds that remain now."""
        kept = (1 - share) * self.remaining_seconds()
        return lambda: self.remaining_seconds() - kept

    def _followed(self, claim: Property, path: Sequence[str]) -> Refuted | None:
        """A run along `path` that refutes the claim, if there is one."""
        if not path or any(name not in self.system.action for name in path):
            return None
        guided: Verdict | None = None
        if isinstance(claim, Always):
            guided = self._paths.follow(claim, path, self.remaining_seconds)
        if not isinstance(guided, Refuted):
            guided = followed(self.system, claim, path, self.remaining_seconds)
        guided = self.acceptor.checked(claim, guided)
        return guided if isinstance(guided, Refuted) else None

    def _shortest(self, claim: Property, guided: Refuted) -> Refuted:
        """`guided`, or a shorter counterexample. For a long one, no shorter one is searched."""
        fewer = len(guided.trace.steps) - 1
        if fewer >= _SHALLOW:
            return guided
        match self._searched_briefly(claim, fewer):
            case Refuted() as shorter:
                return shorter
            case HoldsTo(depth=depth) if depth == fewer:
                return replace(guided, shortest=True)
            case _:
                return guided

    def _searched_briefly(self, claim: Property, depth_bound: int) -> Verdict:
        """The checked answer of the first searcher. It gets little time, since a longer
        counterexample is known already."""
        first, soon = self.engines.searchers[:1], self._share_of_time(1 / 4)
        return self.acceptor.checked(claim, self._searched(claim, depth_bound, (), first, soon))

    def _not_offered(
        self,
        claim: Property,
        depth_bound: int,
        offered: EvidenceError | None,
        *,
        search_first: bool = False,
    ) -> Verdict:
        """What provers and searchers say if the offered lemmas are no proof; `offered` is what is
        wrong with them."""
        if isinstance(claim, LeadsTo):
            verdict = self._run_at_rest(claim, depth_bound) or self._by_deadlock(claim, depth_bound)
            if verdict:
                return verdict
        proof = self._asked_for_proof(claim)
        if isinstance(proof, Proved):
            return self.acceptor.checked(claim, proof)
        unbounded, quick = self._unbounded(claim), None
        if unbounded and not search_first:
            # The brief search uses up its time whenever the claim holds. It still runs if there is
            # no proof, because its counterexamples are the shortest and simplest.
            quick = self._round(unbounded, claim, depth_bound, self.known)
            if isinstance(quick, Proved):
                return quick
        searched = self._searched(
            claim, depth_bound, self.known, self._brief(1) if unbounded else None
        )
        if unbounded and isinstance(searched, HoldsTo):
            return self._decided_by(unbounded, claim, depth_bound, searched, quick)
        if isinstance(searched, Unknown):
            if isinstance(quick, Refuted):
                return quick
            why = proof.reason if isinstance(claim, Always) else offered
            return Unknown(f"{why}; {searched.reason}", searched.engine)
        if isinstance(searched, HoldsTo):
            return self._at_bound(searched, depth_bound)
        return self.acceptor.checked(claim, searched)

    def _at_bound(self, verdict: HoldsTo, depth_bound: int) -> HoldsTo:
        """Adds the reason why only a bounded search ran, unless that search timed out."""
        if verdict.depth < depth_bound or self.remaining_seconds() <= 0:
            return verdict
        size, remedy = "is too large", "check a version with fewer nodes or resources"
        if not self.system.is_finite:
            size, remedy = "has too many states", "give its integers bounds"
        obstacle = f"the model {size} for a proof, so only short traces were searched; {remedy}"
        return replace(verdict, obstacle=obstacle)

    def _unbounded(self, claim: Property) -> Unbounded | None:
        unbounded = self.engines.unbounded
        return unbounded if unbounded and unbounded.apply_to(self.system, claim) else None

    def _brief(self, times: int) -> Sequence[Searcher]:
        patience = times * _SECONDS_PER_BIT * max(20, state_bits(self.system))
        return [partial(bmc.search, patience=patience)]

    def _decided_by(
        self,
        unbounded: Unbounded,
        claim: Property,
        depth_bound: int,
        so_far: HoldsTo,
        quick: Verdict | None = None,
    ) -> Verdict:
        """The first proof or counterexample that passes its check; otherwise the greatest depth.
        `quick` is the verdict of the first round, if that has run already."""
        first = quick or self._round(unbounded, claim, depth_bound, self.known)
        later = (
            self._round(unbounded, claim, depth_bound, known, in_parallel=in_parallel)
            for known, in_parallel in self._later_rounds(unbounded, claim)
        )
        for verdict in chain([first], later):
            if isinstance(verdict, Proved):
                return verdict
            if isinstance(verdict, Refuted):
                return self._simplest(claim, verdict, depth_bound)
            if isinstance(verdict, HoldsTo) and verdict.depth > so_far.depth:
                so_far = verdict
        return so_far

    def _round(
        self,
        unbounded: Unbounded,
        claim: Property,
        depth_bound: int,
        known: tuple[Lemma, ...],
        *,
        in_parallel: bool = False,
    ) -> Verdict:
        """The strongest checked verdict of the quick engines, or of the parallel ones."""
        clock = self.remaining_seconds if in_parallel else self._share_of_time(1 / 2)
        answers = unbounded.answers(
            self.system, claim, depth_bound, clock, known, in_parallel=in_parallel
        )
        best: Verdict = Unknown("no engine found a proof or a counterexample", PROOF_CHECKER)
        with closing(answers):
            for answer in answers:
                verdict = self.acceptor.checked(claim, answer)
                if isinstance(verdict, Proved | Refuted):
                    return verdict
                if isinstance(verdict, Unknown):
                    LOG.info("%s: %s", claim.name, verdict.reason)
                elif not isinstance(best, HoldsTo) or verdict.depth > best.depth:
                    best = verdict
        return best

    def _later_rounds(
        self, unbounded: Unbounded, claim: Property
    ) -> Iterator[tuple[tuple[Lemma, ...], bool]]:
        """The checked lemmas to give to the engines, and whether to ask the parallel ones."""
        known = self.known
        for guess in unbounded.guessers:
            announce("lemma inference")
            guessed = guess(self.system, claim, known, self._share_of_time(1 / 2))
            if guessed:
                lemmas = self.engines.invariants(
                    self.system, (*known, *guessed), self._share_of_time(1 / 2)
                )
                if len(lemmas) > len(known) and self.acceptor.error_in_lemmas(lemmas) is None:
                    known = lemmas
                    yield known, False
        yield known, True

    def _simplest(self, claim: Property, refuted: Refuted, depth_bound: int) -> Refuted:
        """The run of the bounded search if it finds one soon: that is a shortest one with few
        faults, whichever engine was first. Beyond the depth bound it seldom would."""
        steps = len(refuted.trace)
        if refuted.engine.startswith(bmc.ENGINE) or steps > depth_bound:
            return refuted
        search = partial(bmc.search, patience=_SECONDS_TO_SIMPLIFY)
        soon = self._share_of_time(1 / 4)
        proposed = self._searched(claim, steps, self.known, [search], soon)
        match self.acceptor.checked(claim, proposed):
            case Refuted() as simplest:
                return simplest
            case HoldsTo(depth=depth) if depth == steps - 1:
                return replace(refuted, shortest=True)
            case _:
                return refuted

    def _run_at_rest(self, claim: LeadsTo, depth_bound: int) -> Refuted | None:
        """A run that stands still before the goal of the claim, if one is found soon. A shorter run
        takes its place only if it needs no more faults and commands."""

        def disturbances(refuted: Refuted) -> int:
            return sum(step.action not in claim.calm for step in refuted.trace.steps)

        for search in self.engines.liveness_searchers:
            proposed = search(self.system, claim, self._share_of_time(1 / 4))
            if isinstance(at_rest := self.acceptor.checked(claim, proposed), Refuted):
                if len(at_rest.trace) <= min(depth_bound, _SHORT_LASSO):
                    shortest = self._searched_briefly(claim, len(at_rest.trace))
                    if isinstance(shortest, Refuted):
                        return min(shortest, at_rest, key=disturbances)
                return at_rest
        return None

    def _by_deadlock(self, claim: LeadsTo, depth_bound: int) -> Verdict | None:
        """Decides a claim whose ranking function rules out loops, so that only a deadlock before
        the goal can violate it. That is much easier to decide than whether there is a lasso."""
        if not claim.ranking or claim.fairness or not self._unbounded(claim):
            return None
        can_step = Or(*(possible(self.system.action[name]) for name in claim.fair))
        comes_to_rest = replace(claim, goal=Or(claim.goal, And(claim.waiting, Not(can_step))))
        if self.acceptor.error_in_proof(comes_to_rest, Proved(self.known, "ranking")):
            return None
        goes_on = Always(claim.name, Or(Not(claim.waiting), claim.goal, can_step), claim.instances)
        verdict = self._not_offered(goes_on, depth_bound, None)
        if isinstance(verdict, Refuted):
            for_ever = replace(verdict.trace, loop_start=len(verdict.trace))
            verdict = Refuted(for_ever, verdict.engine, shortest=False)
        verdict = self.acceptor.checked(claim, verdict)
        return None if isinstance(verdict, Unknown) else verdict

    def _offered_proof(self, claim: Property) -> Proved | EvidenceError | None:
        """A proof made only of what the author of the model offers, lemmas and perhaps a ranking
        function. If the proof checker rejects it, the error with the largest set of lemmas."""
        error: EvidenceError | None = None
        engine = "induction" if isinstance(claim, Always | EachStep) else "ranking"
        for lemmas in self._candidate_invariants(claim):
            proof = Proved(lemmas, engine)
            error = self.acceptor.error_in_proof(claim, proof)
            if error is None:
                return proof
        return error

    def _candidate_invariants(self, claim: Property) -> Iterator[tuple[Lemma, ...]]:
        """The sets of lemmas to try in a proof, smallest first. For an invariant, it is the fewest
        first stages that imply it. A claim about steps may need no lemma at all, since the rules
        alone often imply it. For other claims, the last resort is every lemma that is known to
        hold."""
        offered = self.system.offered
        match claim:
            case Always():
                lemmas = self.engines.sufficient(offered, claim, self.remaining_seconds)
                if lemmas:
                    yield lemmas
            case EachStep():
                yield ()
                yield from _by_stages(offered)
                yield self.known
            case LeadsTo() | Ceases():
                yield from _by_stages(offered)
                yield self.known

    def _asked_for_proof(self, claim: Property) -> Proved | Unknown:
        """The first proof that a prover finds, not checked yet; otherwise what the last prover
        says."""
        unknown = Unknown("no proof engine was run", PROOF_CHECKER)
        for prover in self.engines.provers:
            proof = proved(prover, self.system, claim, self.known, self.remaining_seconds)
            if isinstance(proof, Proved):
                return proof
            unknown = proof
        return unknown

    def _searched(
        self,
        claim: Property,
        depth_bound: int,
        known: tuple[Lemma, ...],
        searchers: Sequence[Searcher] | None = None,
        remaining_seconds: Callable[[], float] | None = None,
    ) -> Verdict:
        """The answer of the searchers about runs of at most `depth_bound` steps, given the `known`
        lemmas. It is not checked yet. The strongest answer counts. If nobody has one, the reason of
        the first is returned."""
        verdict: Verdict | None = None
        remaining = remaining_seconds or self.remaining_seconds
        for search in self.engines.searchers if searchers is None else searchers:
            answer = searched(search, self.system, claim, depth_bound, remaining, known)
            match answer:
                case Refuted() | Proved():
                    return answer
                case HoldsTo(depth=depth):
                    if not isinstance(verdict, HoldsTo) or verdict.depth < depth:
                        verdict = answer
                case Unknown():
                    verdict = verdict or answer
        return verdict or Unknown("no counterexample search was run", PROOF_CHECKER)

    @cached_property
    def _start(self) -> State:
        return first_state(self.system, {})

    @cached_property
    def _paths(self) -> Paths:
        return Paths(self.system)

    @cached_property
    def interpreter(self) -> Interpreter:
        return Interpreter(self.system)

    @cached_property
    def acceptor(self) -> Acceptor:
        return Acceptor(self.system, self.remaining_seconds, self.discharged)

    @property
    def stored(self) -> StoredSystem:
        """The system, with the obligations of proofs about it."""
        return self.acceptor.stored


def _by_stages(offered: Sequence[Lemma]) -> Iterator[tuple[Lemma, ...]]:
    """The lemmas up to each stage."""
    for stage in sorted({lemma.stage for lemma in offered}):
        yield tuple(lemma for lemma in offered if lemma.stage <= stage)
