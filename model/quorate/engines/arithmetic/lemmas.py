"""Infers lemmas about timers and quorum sizes, on small instances with true integers.

z3 finds a step that breaks the property or a lemma. The simplest candidate that excludes the state
before the step becomes a lemma. If no candidate excludes that state, it becomes a sample, as do its
successors, and the lemmas that they break are dropped. This is the Houdini algorithm, except that
z3 sees only the few candidates that the proof asks for.
"""

from collections.abc import Iterator, Sequence
from contextlib import suppress
from itertools import islice
from random import Random
from typing import Any

import z3

from quorate.engines.arithmetic.slots import SLOT
from quorate.engines.arithmetic.steps import GaveUp, Steps, model_of, scope_of
from quorate.engines.contract import Remaining
from quorate.engines.inference.atoms import axioms, formulas_of
from quorate.system import Formula
from quorate.system.connectives import Not, Or
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import Scope, rows, successor
from quorate.system.first_order.grounding import TooLarge
from quorate.system.first_order.small_counts import uncounted
from quorate.system.first_order.terms import Interpretation, Invariant, StepInvariant, Term
lazy from quorate.engines.arithmetic.templates import MOST_PREMISES, Candidates, NumericVocabulary

type Goal = Term | StepInvariant

_STARTS, _LONG_WALK, _SHORT_WALK = 6, 150, 40
_SMALL_NUMBERS = range(7)


class _Unprovable(Exception):
    """No set of the candidates proves the property."""


class _Instance:
    """Asks z3 about the initial states and the steps of one size."""

    def __init__(self, system: fo.FirstOrderSystem, sizes: fo.Sizes) -> None:
        self.steps = steps = Steps(system, sizes)
        self.starts, self._solver = z3.SimpleSolver(), z3.SimpleSolver()
        self.starts.add(steps.initial())
        self._solver.add(steps.well_typed(), steps.step(system.actions, 0))
        self._solver.add(*map(steps.holds, axioms(system)))
        self._switches: dict[tuple[Term, int], Formula] = {}
        self.supports: dict[Term | None, list[Term]] = {}
        """The lemmas that keep a step from breaking each lemma, or the property (None)."""

    def _switch(self, formula: Term, depth: int) -> Formula:
        if (formula, depth) not in self._switches:
            switch = self._switches[formula, depth] = z3.Bool(f"switch {len(self._switches)}")
            self._solver.add(z3.Implies(switch, self.steps.holds(formula, depth)))
        return self._switches[formula, depth]

    def breaking_step(self, goal: Goal, lemmas: Sequence[Term], remaining: Remaining) -> Any:
        steps = self.steps
        if isinstance(goal, StepInvariant):
            cases = (
                z3.And(steps.takes(action, 0), Not(steps.holds(goal.formulas[action.name])))
                for action in steps.source.actions
                if action.name in goal.formulas
            )
            broken = Or(*cases)
        else:
            broken = self._switch(fo.not_(goal), 1)
        assumed = [self._switch(lemma, 0) for lemma in lemmas]
        return model_of(self._solver, remaining, broken, *assumed)

    def core(self, lemmas: Sequence[Term]) -> list[Term]:
        used = {switch.get_id() for switch in self._solver.unsat_core()}
        return [lemma for lemma in lemmas if self._switch(lemma, 0).get_id() in used]


class LemmaSearch:
    """The search for one property. After a timeout, the next call continues it."""

    def __init__(
        self,
        system: fo.FirstOrderSystem,
        vocabulary: NumericVocabulary,
        claim: Invariant | StepInvariant,
        fixed: fo.Sizes,
    ) -> None:
        self._system, self._vocabulary, self.fixed = system, vocabulary, fixed
        self._goal: Goal = uncounted(claim.formula) if isinstance(claim, Invariant) else claim
        self._given = [self._goal] if isinstance(self._goal, Term) else []
        restated = [formula for formula in self._given if formula not in formulas_of([claim])]
        self._always_proposed = (*axioms(system), *restated)
        self.latest: tuple[Term, ...] | None = None
        self._random = Random(0)
        self._remaining: Remaining = float
        self._lengths = [1, 2, 3] if vocabulary.durations else [0]
        """How many durations a bound may add up, in this attempt and the later ones."""
        self._begin()

    def _begin(self) -> None:
        first = [fo.fresh(sort) for sort in self._system.sorts]
        groups = [first, *([*first, fo.fresh(sort)] for sort in self._system.sorts)]
        if SLOT in self._system.sorts and first[1:]:
            groups.append([*first, *map(fo.fresh, self._system.sorts)])  # Two messages.
        self._candidates = [Candidates(self._vocabulary, g, self._lengths[0]) for g in groups]
        self._lemmas = [*self._given, *(lemma.formula for lemma in self._system.lemmas)]
        self._instances: dict[tuple[int, ...], _Instance] = {}

    def proposals(self, remaining: Remaining) -> Iterator[tuple[Term, ...]]:
        """Yield lemmas that prove the property for a few members, and then for more."""
        self._remaining = remaining
        with suppress(GaveUp, TooLarge):
            while self._lengths:
                try:
                    yield from self._for_growing_sizes()
                except _Unprovable:
                    del self._lengths[0]
                    if self._lengths:
                        self._begin()
                else:
                    return

    def _for_growing_sizes(self) -> Iterator[tuple[Term, ...]]:
        proposed, enough = None, 4 if any(self._vocabulary.quorums()) else 3
        for size in (2, 1, 3, 4, 5):
            self._add_instance(size)
            needed = self._pruned(self._proof())
            if size >= enough and (proposed is None or set(needed) != set(proposed)):
                proposed = needed
                self.latest = (*self._always_proposed, *proposed)
                yield self.latest

    def _add_instance(self, size: int) -> None:
        sizes = {sort.name: self.fixed.get(sort.name, size) for sort in self._system.sorts}
        if tuple(sizes.values()) not in self._instances:
            instance = self._instances[tuple(sizes.values())] = _Instance(self._system, sizes)
            try:
                for _ in range(_STARTS // len(self._instances)):
                    if start := self._random_start(instance):
                        self._walk(start, sizes, _LONG_WALK)
            except _Unprovable:
                del self._lengths[1:]  # A reachable state violates the property.
                raise

    def _proof(self) -> list[Term]:
        """Return the lemmas that the property needs, once each is inductive in every instance."""
        while True:
            needed: list[Term | None] = [None]
            for user in needed:
                if not all(self._is_supported(user, each) for each in self._instances.values()):
                    break
                for instance in self._instances.values():
                    needed += (x for x in instance.supports[user] if x not in needed)
            else:
                return [lemma for lemma in needed if lemma and lemma not in self._given]

    def _is_supported(self, user: Term | None, instance: _Instance) -> bool:
        """Find the support of a lemma or the property, or else add a lemma or a sample."""
        if user in instance.supports and set(instance.supports[user]).issubset(self._lemmas):
            return True
        goal, steps = user or self._goal, instance.steps
        if model := instance.breaking_step(goal, self._lemmas, self._remaining):
            before = steps.state(model, 0)
            if lemma := self._excluding(scope_of(before, steps.sizes)):
                self._lemmas.append(lemma)
            elif user is None:
                raise _Unprovable
            else:
                self._walk(steps.state(model, 1), steps.sizes, _SHORT_WALK)
            return False
        support = instance.core(self._lemmas)
        if isinstance(goal, Term):
            model = model_of(instance.starts, self._remaining, Not(steps.holds(goal)))
            if model is not None:
                self._walk(steps.state(model, 0), steps.sizes, _LONG_WALK)
                return False
        instance.supports[user] = support
        return True

    def _excluding(self, state: Scope) -> Term | None:
        views = {candidates: [*candidates.views(state)] for candidates in self._candidates}
        for count in range(MOST_PREMISES + 1):
            for candidates in self._candidates:
                if lemma := candidates.excluding(views[candidates], count):
                    return lemma
        return None

    def _pruned(self, lemmas: list[Term]) -> list[Term]:
        """Drop each lemma without which the others remain a proof, from the longest down."""
        for lemma in sorted(lemmas, key=lambda lemma: -sum(1 for _ in fo.subterms([lemma]))):
            others = [other for other in lemmas if other is not lemma]
            if all(self._suffice(others, instance) for instance in self._instances.values()):
                lemmas = others
        return lemmas

    def _suffice(self, lemmas: Sequence[Term], instance: _Instance) -> bool:
        assumed = [*self._given, *lemmas]
        for user in (None, *lemmas):
            if not set(instance.supports[user]).issubset(assumed):
                if instance.breaking_step(user or self._goal, assumed, self._remaining):
                    return False
                instance.supports[user] = instance.core(assumed)
        return True

    def _random_start(self, instance: _Instance) -> Interpretation | None:
        """Return an initial state in which the numbers have small random values, if they may."""
        numbers = [
            s for s in self._system.variables if s.result == fo.Numbers() and not s.arguments
        ]
        model, wishes = model_of(instance.starts, self._remaining), list[Formula]()
        for symbol in self._random.sample(numbers, len(numbers)):
            value = fo.number(self._random.choice(_SMALL_NUMBERS))
            wish = instance.steps.holds(fo.equal(symbol(), value))
            if better := model_of(instance.starts, self._remaining, *wishes, wish):
                model, wishes = better, [*wishes, wish]
        return None if model is None else instance.steps.state(model, 0)

    def _walk(self, state: Interpretation, sizes: fo.Sizes, tries: int) -> None:
        """Sample a state and those after random steps, some of which are repeated to pass time."""
        self._add_sample(scope_of(state, sizes))
        for action in self._random.choices(self._system.actions, k=tries):
            arguments = {symbol: self._random_table(symbol, sizes) for symbol in action.parameters}
            before = state
            for _ in range(self._random.choice((1, 1, 1, 2, 5, 30))):
                after = successor(action, state, arguments, sizes)
                if after is None or after == state:
                    break
                state = after
            if state is not before:
                self._add_sample(scope_of(state, sizes))

    def _random_table(self, symbol: fo.Symbol, sizes: fo.Sizes) -> dict[Any, fo.Scalar]:
        options = [*islice(fo.values(symbol.result, sizes, _SMALL_NUMBERS), 100)]
        options = options or [fo.default(symbol.result).data]
        return {row: self._random.choice(options) for row in rows(symbol, sizes)}

    def _add_sample(self, state: Scope) -> None:
        if not all(state[formula] for formula in self._given):
            raise _Unprovable
        broken = [lemma.formula for lemma in self._system.lemmas if not state[lemma.formula]]
        for candidates in self._candidates:
            broken += candidates.add_sample(state)
        self._lemmas = [lemma for lemma in self._lemmas if lemma not in broken]
