"""The engines that are asked for invariants, proofs and counterexamples, for any property."""

from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from contextlib import closing
from dataclasses import dataclass, replace
from functools import partial
from typing import Protocol, runtime_checkable

from quorate.engines import abc, bmc, ic3, induction, integers, settling, system_search
from quorate.engines.contract import (
    Guesser,
    Houdini,
    LivenessSearcher,
    Prover,
    Remaining,
    Searcher,
    Sufficiency,
)
from quorate.engines.inference import sets
from quorate.engines.predicates import large_sets
from quorate.engines.unrolling import width
from quorate.errors import EvidenceError, UnsupportedTermError
from quorate.system import (
    Always,
    Ceases,
    EachStep,
    Integer,
    LeadsTo,
    Lemma,
    Property,
    Proved,
    Refuted,
    System,
    Unknown,
    Verdict,
)
from quorate.system.transforms.cone import cone
from quorate.system.transforms.lasso import STANDS_STILL
from quorate.system.transforms.reduction import reduced
from quorate.system.transforms.transform import Transform
from quorate.workers.race import announce, race

MOST_BITS, MOST_STATES = 80, 5_000
"""A search of all states of a system up to this size takes a few seconds."""


_QUICK_BITS, _QUICK_EFFORT, _QUICK_TERMS = 600, 8_000_000, 2_000
"""Within these limits, an attempt takes about three seconds at most."""

_QUICK_SETS, _MOST_SETS = 12, 32
"""IC3 over counts has predicates for each two sets."""


def state_bits(system: System) -> int:
    """The number of bits in a state, not counting integer variables."""
    return sum(width(v.term) for v in system.variables if not isinstance(v.sort, Integer))


def _all_states(
    system: System,
    claim: Always,
    depth_bound: int,  # noqa: ARG001 - all states are all steps
    remaining_seconds: Remaining,
    known: Sequence[Lemma] = (),  # noqa: ARG001 - what only others lean on would make more states
) -> Verdict:
    """Searches all states of a small system. It proves what holds for a reason that no lemma
    gives."""
    part = cone(system, claim)
    if not system.is_enumerable or state_bits(part.system) > MOST_BITS:
        return Unknown("there may be too many states to enumerate", "explicit")
    return part.back(
        system_search.search(
            part.system, part.claim, MOST_STATES, remaining_seconds, most_states=MOST_STATES
        )
    )


def _run_at_rest(system: System, claim: LeadsTo, remaining_seconds: Remaining) -> Refuted | Unknown:
    if not system.is_enumerable:
        return Unknown("there are infinitely many states or steps", settling.ENGINE)
    if claim.fairness:
        return Unknown("a trace that stops may violate the fairness assumptions", settling.ENGINE)
    return settling.search(system, claim, remaining_seconds)


def quick_engines(system: System, effort: int = _QUICK_EFFORT) -> Mapping[str, Searcher]:
    """The default of `Unbounded.quick`, in which IC3 gives up after this `effort`."""
    if state_bits(system) > _QUICK_BITS:
        return {}
    if not system.is_enumerable:
        return {integers.K_INDUCTION: partial(integers.k_induction, most_terms=_QUICK_TERMS)}
    engines: dict[str, Searcher] = {ic3.ENGINE: partial(ic3.search, effort=effort)}
    if 0 < len(large_sets(system)) <= _QUICK_SETS:
        engines[ic3.OVER_COUNTS] = partial(ic3.over_counts, effort=_QUICK_EFFORT)
    return engines


def _announced(engines: Mapping[str, Searcher]) -> Iterator[Searcher]:
    for name, engine in engines.items():
        announce(name)
        yield engine


def _parallel(system: System) -> Mapping[str, Searcher]:
    engines: dict[str, Searcher] = {bmc.ENGINE: bmc.find_shortest}
    if not system.is_enumerable:
        return engines | {
            integers.SPACER: integers.spacer,
            integers.K_INDUCTION: integers.k_induction,
        }
    engines[ic3.ENGINE] = ic3.search
    if 0 < len(large_sets(system)) <= _MOST_SETS:
        engines[ic3.OVER_COUNTS] = ic3.over_counts
    if abc.program() is not None:
        engines[abc.ENGINE] = abc.search
    if state_bits(system) <= MOST_BITS:
        engines[system_search.ENGINE] = _all_states
    return engines


def _guessed_about_sets(
    system: System, claim: Property, known: Sequence[Lemma], remaining_seconds: Remaining
) -> Sequence[Lemma]:
    """Guesses lemmas about the sets of a system that counts. If the system has lemmas of its own,
    IC3 makes better use of the time."""
    applies = system.definitions and system.is_enumerable and not system.lemmas
    if not (applies and isinstance(claim, Always | EachStep)):
        return ()
    part = _relevant(system, claim, known)
    formulas = sets.lemmas(part.system, part.claim, known, system.variable, remaining_seconds)
    if formulas is None:
        return ()
    formulas += [claim.formula] if isinstance(claim, Always) else []
    last, numbered = sets.reading_everything(system, known), enumerate(formulas, 1)
    return [*(replace(last, name=f"inferred lemma {n}", formula=f) for n, f in numbered), last]


@dataclass(frozen=True)
class Unbounded:
    """The engines that need neither lemmas nor a bound on the length of runs.

    `quick` and `parallel` choose them for a system, by name. The quick ones run first, in this
    process. They limit their own effort without the clock, so their answers are the same on every
    machine. Then `guessers` propose lemmas. Last, the parallel ones run side by side, each in a
    process that may use `megabytes`. None is asked about a system of more than `most_bits`.
    """

    quick: Callable[[System], Mapping[str, Searcher]] = quick_engines
    guessers: tuple[Guesser, ...] = (_guessed_about_sets,)
    parallel: Callable[[System], Mapping[str, Searcher]] = _parallel
    megabytes: int = 2_000
    most_bits: int = 2_000

    def apply_to(self, system: System, claim: Property) -> bool:
        """Whether these engines apply to the system and the claim. In an infinite system, a run may
        go on for ever without repeating a state."""
        can_prove = system.is_finite or isinstance(claim, Always | EachStep)
        return can_prove and state_bits(system) <= self.most_bits

    def answers(
        self,
        system: System,
        claim: Property,
        depth_bound: int,
        remaining_seconds: Remaining,
        known: Sequence[Lemma],
        *,
        in_parallel: bool,
    ) -> Generator[Verdict]:
        """What the quick engines say, or the parallel ones, not checked yet."""
        transform = _relevant(system, claim, known)
        part = transform.system
        query = part, transform.claim, depth_bound + transform.marks, remaining_seconds, known
        verdicts = (
            race(self.parallel(part), *query, megabytes=self.megabytes)
            if in_parallel
            else (search(*query) for search in _announced(self.quick(part)))
        )
        with closing(verdicts):
            yield from (_back(transform, verdict) for verdict in verdicts)


@dataclass(frozen=True)
class Engines:
    """The engines to ask: each prover, and then each searcher, until one has an answer. They answer
    only always-queries; other queries are reduced to these first. Only `liveness_searchers` are
    asked about the goal of a claim as it is. Where the `unbounded` engines apply, they take the
    place of the searchers, together with a brief search."""

    sufficient: Sufficiency = induction.sufficient
    invariants: Houdini = induction.inductive
    provers: tuple[Prover, ...] = (induction.prove,)
    searchers: tuple[Searcher, ...] = (bmc.find_shortest, _all_states)
    liveness_searchers: tuple[LivenessSearcher, ...] = (_run_at_rest,)
    unbounded: Unbounded | None = Unbounded()


@runtime_checkable
class ChoosesEngines(Protocol):
    """A model may bring its own provers or guessers of lemmas."""

    def engines(self, default: Engines) -> Engines:
        """The engines for all queries about the model. Their answers are checked like any other."""


def searched(  # noqa: PLR0917 - whom, of what, how far
    search: Searcher,
    system: System,
    claim: Property,
    depth_bound: int,
    remaining_seconds: Remaining,
    known: Sequence[Lemma] = (),
) -> Verdict:
    """What the searcher says about runs of at most `depth_bound` steps. It sees only the part of
    `system` that the claim depends on. `known` are invariants of the system."""
    transform = _relevant(system, claim, known)
    steps = depth_bound + transform.marks
    announce("counterexample search")
    return _back(
        transform, search(transform.system, transform.claim, steps, remaining_seconds, known)
    )


def _relevant(system: System, claim: Property, known: Sequence[Lemma]) -> Transform:
    transform = reduced(system, claim)
    return transform.then(cone(transform.system, transform.claim, known))


def _back(transform: Transform, verdict: Verdict) -> Verdict:
    try:
        return transform.back(verdict)
    except (EvidenceError, UnsupportedTermError) as error:
        return Unknown(f"the search gave up: {error}", verdict.engine)


def followed(
    system: System, claim: Property, path: Sequence[str], remaining_seconds: Remaining
) -> Verdict:
    """A run of `system` along `path` that breaks the claim, if there is one. If the run has to go
    on for ever, it must stand still at the end of the path, since the path does not say where it
    would loop."""
    transform = reduced(system, claim)
    match claim:
        case LeadsTo():
            path = (*path, *STANDS_STILL)
        case Ceases():
            return Unknown("the suggested path does not say where its loop starts", bmc.ENGINE)
        case Always() | EachStep():
            pass
    transform = transform.then(cone(transform.system, transform.claim))
    return transform.back(bmc.follow(transform.system, transform.claim, path, remaining_seconds))


def proved(
    prove: Prover,
    system: System,
    claim: Property,
    known: Sequence[Lemma],
    remaining_seconds: Remaining,
) -> Proved | Unknown:
    """What the prover says. Claims about runs without end are not asked about infinite systems:
    there, a run may go on for ever without repeating a state."""
    transform = reduced(system, claim)
    if transform.invariant is None and not system.is_finite:
        return Unknown("no proof is attempted because there are infinitely many states", "prover")
    announce("induction")
    verdict = transform.back(prove(transform.system, transform.claim, known, remaining_seconds))
    if isinstance(verdict, Proved | Unknown):
        return verdict
    raise TypeError(f"{verdict.engine} was asked for a proof and found a counterexample")
