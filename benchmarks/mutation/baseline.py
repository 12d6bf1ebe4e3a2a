"""What is known about a system before it is broken."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field, replace
from functools import cache, cached_property
from typing import assert_never

import z3

from benchmarks.mutation.helpers import called_by
from benchmarks.mutation.limits import QUERY_SECONDS
from benchmarks.mutation.mutants import Mutant, Part, label_of, mutants
from benchmarks.mutation.targets import Target, targets
from benchmarks.mutation.vocabulary import vocabulary
from proofs.windows.model_claims.claimed_step import claimed_step
from proofs.windows.model_claims.membership_votes import (
    versions_are_ordered,
    votes_are_settled,
)
from quorate.checker.claim import Claim, Expectation
from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.clock import Clock
from quorate.checker.deciding.strategies import FIND_OUT, PROVE, REACH, REFUTE, decide
from quorate.engines.induction import inductive
from quorate.evidence.obligation import Discharged
from quorate.families.windows.groups.model import Groups
from quorate.families.windows.groups.situation import Phase
from quorate.families.windows.membership import Membership
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.state import MembershipState
from quorate.system import Formula, Lemma, Property, Proved, Refuted, System, Trace, expanded
from quorate.system.counting.sets import empty, some
from quorate.system.counting.unary import marks_of
from quorate.system.counting.votes import total


@dataclass(frozen=True)
class Expected:
    """A claim about the unbroken system, its proof or the run that refutes it, and a run to its
    cover."""

    claim: Claim
    property: Property
    proof: tuple[Lemma, ...]
    refutation: Trace | None
    cover: Trace | None
    seconds: float = 0.0


@dataclass(frozen=True)
class Baseline:
    """A target before anything is broken. Raises `RuntimeError` if a claim does not have the
    expected result even then."""

    target: Target
    discharged: Discharged = field(default_factory=Discharged)
    """A mutant has most obligations in common with its system."""

    @cached_property
    def model(self) -> Membership | Groups:
        return self.target.scenario.model()

    @property
    def system(self) -> System:
        return self.model.system

    @cached_property
    def called(self) -> frozenset[tuple[str, str]]:
        """The functions that the system is made with, by module and name. It is made a second time,
        as that of a mutant is, which does not call what the first time has left in a cache."""
        _ = self.system
        return called_by(lambda: self.target.scenario.model().system)

    @cached_property
    def mutants(self) -> dict[Part, list[Mutant]]:
        return by_part(mutants(self.system, vocabulary(self.model)))

    def parts(self, only: str) -> Iterable[Part]:
        """The parts of the actions with `only` in their label. No other mutants are built."""
        if not only:
            return self.mutants
        actions = tuple(action for action in self.system.actions if only in label_of(action))
        if not actions:
            return ()
        return by_part(mutants(replace(self.system, actions=actions), vocabulary(self.model)))

    @cached_property
    def expected(self) -> list[Expected]:
        clock = Clock(30 * QUERY_SECONDS)
        checker = Checker(self.system, clock.remaining, discharged=self.discharged)
        results = []
        for claim in self.target.claims:
            clock.begin(1)
            results.append(replace(self._expected(checker, claim), seconds=clock.elapsed()))
        return results

    def _expected(self, checker: Checker, claim: Claim) -> Expected:
        prop = claim.make_property(self.model)
        if claim.expectation is Expectation.REFUTED:
            refuted = decide(checker, prop, claim.depth_bound, strategy=REFUTE)
            if isinstance(refuted, Refuted):
                return Expected(claim, prop, (), refuted.trace, None)
            raise RuntimeError(f"{self.target.title}: {claim.title} is {refuted}")
        is_open = claim.expectation is Expectation.OPEN
        proved = decide(checker, prop, claim.depth_bound, strategy=FIND_OUT if is_open else PROVE)
        if isinstance(proved, Refuted) and is_open:
            return Expected(claim, prop, (), proved.trace, None)
        cover = decide(
            checker,
            claim.make_cover(self.model).never,
            claim.depth_bound,
            claim.path,
            strategy=REACH,
        )
        if isinstance(proved, Proved) and isinstance(cover, Refuted):
            return Expected(claim, prop, proved.invariant, None, cover.trace)
        raise RuntimeError(f"{self.target.title}: {claim.title} is {proved}, cover {cover}")

    @cached_property
    def lemmas(self) -> tuple[Lemma, ...]:
        """What holds in every state that the unbroken system can reach."""
        offered = (*self.system.offered, *_more_lemmas(self.model))
        return inductive(self.system, offered, Clock(3 * QUERY_SECONDS).remaining)

    @cached_property
    def invariant(self) -> tuple[Formula, ...]:
        """The same, with definitions expanded."""
        return tuple(self.defined(lemma.formula) for lemma in self.lemmas)

    def defined(self, formula: Formula) -> Formula:
        return expanded(self.system.definitions, formula)


def by_part(all_mutants: Iterator[Mutant]) -> dict[Part, list[Mutant]]:
    parts: dict[Part, list[Mutant]] = {}
    for mutant in all_mutants:
        parts.setdefault(mutant.part, []).append(mutant)
    return parts


def _more_lemmas(model: Membership | Groups) -> Iterator[Lemma]:
    """Further lemmas that are true, but that no claim needs."""
    match model:
        case Membership():
            nobody = model.state.current == model.state.sets.everything
            yield Lemma("nobody is outdated where nothing changes", nobody, 9)
            yield Lemma("nobody is kept from forming", empty(model.state.prevented), 9)
            yield from _of_faults_in_order(model.state)
            yield from _of_the_witness(model.state)
            yield from _of_dynamic_quorum(model)
        case Groups():
            for group in model.state.groups:
                if group.moves_live:
                    changing = group.starting | group.stopping | group.failed
                    settled = z3.And(group.online == group.desired, empty(changing))
                    kept = z3.Implies(group.is_in(Phase.MIGRATING), settled)
                    yield Lemma(f"what migrates is settled ({group.key})", kept, 9)
        case _:
            assert_never(model)


def _of_faults_in_order(state: MembershipState) -> Iterator[Lemma]:
    if state.spent is None or len(state.assumptions.in_order) != 2:
        return
    first, last = (some(state.spent.counters[label].term) for label in state.assumptions.in_order)
    yield Lemma("the last fault comes after the first", z3.Implies(last, first), 9)
    yield Lemma("the witness is held until the last fault", z3.Or(last, some(state.holder)), 9)


def _of_dynamic_quorum(model: Membership) -> Iterator[Lemma]:
    state = model.state
    if state.changing is None:
        return
    yield Lemma("versions are ordered", versions_are_ordered(model).formula, 9)
    if state.spent is None:
        return
    counters, settled = state.spent.counters, votes_are_settled(claimed_step(model))
    failed = [
        some(counter.term)
        for label, counter in counters.items()
        if label is not ActionLabel.PLANNED_STOP
    ]
    yield Lemma("only a fault unsettles the votes", z3.Or(settled, *failed), 9)
    if ActionLabel.PLANNED_STOP in counters:
        stops, nodes = counters[ActionLabel.PLANNED_STOP].term, len(state.names)
        yield Lemma("stops are counted from the lowest bit", empty(stops & (stops + 1)), 9)
        both = total([*marks_of(stops), *marks_of(state.running)])
        yield Lemma("each stop takes a node", both <= nodes, 9)


def _of_the_witness(state: MembershipState) -> Iterator[Lemma]:
    if state.witness is None:
        return
    known = z3.Implies(some(state.holder), state.witness_current)
    yield Lemma("a witness that is held is current", known, 9)
    failures = (
        state.spent.counters.get(ActionLabel.WITNESS_FAILURE) if state.spent is not None else None
    )
    if failures is not None:
        whole = z3.Implies(state.witness_up, empty(failures.term))
        yield Lemma("a witness that is up has not failed", whole, 9)


@cache
def baseline(number: int) -> Baseline:
    """The baseline of the target with this number."""
    return Baseline(targets()[number])
