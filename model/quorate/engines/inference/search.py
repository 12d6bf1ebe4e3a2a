"""Strengthens a property with lemmas until it is inductive on small instances.

A SAT solver finds a step that breaks the property or a lemma. The shortest clause that excludes the
state before it, and holds in all sampled states, becomes a lemma. If there is none, that state
counts as reachable: runs from the step become samples, and the lemmas that they break are dropped.
Short clauses tend to hold for every size, but nothing here proves that.
"""

from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Sequence
from contextlib import suppress
from functools import cached_property, partial
from itertools import chain, combinations, count, islice
from random import Random
from typing import NamedTuple

from quorate.engines.contract import Remaining
from quorate.engines.inference.atoms import (
    Atom,
    Cube,
    Vocabulary,
    axioms,
    formulas,
    formulas_of,
    violation,
)
from quorate.engines.inference.layers import SHAPES, Layer, layers_and_guesses
from quorate.engines.inference.samples import Lanes, Samples, Simulator
from quorate.system.first_order.small_counts import uncounted
from quorate.system.first_order.terms import (
    Domain,
    FirstOrderSystem,
    Invariant,
    Members,
    Op,
    Sizes,
    StepInvariant,
    Term,
    subterms,
)
lazy from quorate.engines.inference.instance import Instance, OutOfTime, State, TooLarge, is_wide
lazy from quorate.engines.inference.quorums import Quorums, Shape
lazy from quorate.engines.inference.separation import Separator
lazy from quorate.engines.inference.solver import Solver

ENGINE = "inference"

type Goal = Cube | StepInvariant
type _Stages = Sequence[Sequence[Callable[[], _Size]]]
"""The instances that each proposal adds. They are built when they are first needed."""

_TURN = 100
"""Counterexamples to induction in the first turn of an attempt."""
_STARTS, _RUNS, _ROUNDS = 24, 1024, 23
_MOST_SIMULATIONS = 12
"""Of one instance. They are what takes memory."""


class _Plan(NamedTuple):
    """What an attempt searches. It starts with the `guesses`, and never prunes them."""

    layers: Sequence[Layer]
    stages: _Stages
    guesses: Sequence[Cube] = ()


class _Size:
    """An instance with its solver and its samples. The first runs raise the `ballots` slowly."""

    def __init__(self, instance: Instance, ballots: Collection[Domain] = ()) -> None:
        random = Random(0)
        self.instance, self.solver = instance, Solver(instance)
        self.simulator = Simulator(instance, random)
        starts: dict[State, None] = {}
        for attempt in range(_STARTS):
            preferred = [random.choice(group) for group in instance.state]
            random.shuffle(preferred)
            start = self.solver.initial_state(preferred)
            if start is None or (attempt == 5 and len(starts) == 1):
                break
            starts[start] = None
        self.starts = list(starts)
        self.samples = [self.simulator.run(self.starts, _RUNS, _ROUNDS, ballots)] if starts else []


class Inference:
    """Finds lemmas for the `properties` of a system. What is found for one property or size is
    tried first for the next."""

    _attempts: Sequence[tuple[int, int]] = ((0, 6), (1, 6), (2, 6), (1, 12))
    """The level of the vocabulary and the length of the longest clause. They take turns."""

    def __init__(
        self, system: FirstOrderSystem, properties: Iterable[Invariant | StepInvariant]
    ) -> None:
        claims = formulas_of(properties)
        self.system, self._vocabulary = system, Vocabulary(system, claims)
        self.quorums = Quorums(system, claims)
        self.axioms = [*map(violation, axioms(system))]
        self.lemmas = [*self.axioms, *(violation(lemma.formula) for lemma in system.lemmas)]
        self._sizes: dict[Hashable, _Size] = {}
        self._remaining_seconds: Remaining = float

    def proposals(
        self,
        claim: Invariant | StepInvariant,
        fixed: Sizes,
        remaining_seconds: Remaining,
        smallest: int = 1,
        turns: int | None = None,
    ) -> Iterator[tuple[Term, ...]]:
        """Lemmas that, with the claim, prove it on small instances; then for larger ones. The sorts
        in `fixed` have these sizes, and the others at least `smallest` members. It ends when a run
        breaks the claim, no lemmas are found, or the time or the `turns` are over."""
        self._remaining_seconds = remaining_seconds
        goal = violation(uncounted(claim.formula)) if isinstance(claim, Invariant) else claim
        is_restated = isinstance(claim, Invariant) and uncounted(claim.formula) is not claim.formula
        stages, proposed = self._stages(fixed, smallest), set[frozenset[Term]]()
        plans = [partial(self._layered_plan, fixed, smallest)]
        plans += (partial(self._plain_plan, stages, *kind) for kind in self._attempts)
        attempts: dict[Callable[[], _Plan], _Attempt] = {}
        with suppress(OutOfTime, TooLarge):
            for turn in islice(count(1), turns):
                for plan in plans:
                    attempt = attempts[plan] = attempts.get(plan) or _Attempt(self, goal, plan())
                    while attempt.proves(turn * _TURN):
                        needed = attempt.pruned()
                        self.lemmas = list(dict.fromkeys([*self.lemmas, *needed]))
                        lemmas = dict.fromkeys(
                            c.lemma for c in needed if is_restated or c is not goal
                        )
                        if frozenset(lemmas) not in proposed:
                            proposed.add(frozenset(lemmas))
                            yield tuple(lemmas)
                        attempt.stage += 1
                    if attempt.is_refuted:
                        return
                if all(attempt.is_over for attempt in attempts.values()):
                    return

    def _plain_plan(self, stages: _Stages, level: int, longest: int) -> _Plan:
        return _Plan([Layer(self.atoms(level), longest)], stages)

    def _layered_plan(self, fixed: Sizes, smallest: int) -> _Plan:
        """A plan for protocols like Paxos. For others, it has no stages."""

        def size(system: FirstOrderSystem, shape: Shape) -> _Size:
            sizes = {name: max(n, smallest) for name, n in self.quorums.sizes(shape).items()}
            return self._size(system, {**sizes, **fixed}, shape[1] - 1, self.quorums.orders)

        if len(fixed) == len(self.system.sorts):
            return _Plan((), ())
        layers, guesses = layers_and_guesses(
            self.quorums, self._vocabulary, lambda system, shape: size(system, shape).samples
        )
        stages = [[partial(size, self.system, x) for x in shapes] for shapes in SHAPES if layers]
        return _Plan(layers, stages, guesses)

    @cached_property
    def _has_wide_numbers(self) -> bool:
        parameters = (symbol for action in self.system.actions for symbol in action.parameters)
        symbols = (*self.system.variables, *parameters)
        return any(is_wide(d) for s in symbols for d in (s.result, *s.arguments))

    def _stages(self, fixed: Sizes, smallest: int) -> _Stages:
        """A clause can hold just because two sorts are of one size, so each sort is the largest in
        some instances."""

        def sizes(size: int, largest: str = "", more: int = 0) -> Callable[[], _Size]:
            free = {sort.name: size + more * (sort.name == largest) for sort in self.system.sorts}
            return partial(self._size, self.system, {**free, **fixed}, max(size, 3))

        names = [sort.name for sort in self.system.sorts if sort.name not in fixed]
        top = max(4, smallest + 1)
        stages = [[sizes(size) for size in range(smallest, top + 1)]]
        if len(names) > 1:
            stages[0][-1:-1] = (sizes(max(smallest, top - 2), name, 2) for name in names)
            stages.append([sizes(top - 1, name, 2) for name in names])
        # With fewer than five members, one member and one other are a majority, or nearly so.
        sums = (t for t in subterms(formulas(self.system)) if t.op is Op.SUM)
        counted = {sort for total in sums if isinstance(sort := total.arguments[0].domain, Members)}
        stages[0] += (sizes(3, sort.name, 2) for sort in self.system.sorts if sort in counted)
        return [*stages, [sizes(top + 1)], [sizes(top + 2)]]

    def atoms(self, level: int) -> tuple[Atom, ...]:
        return self._vocabulary.level(level)

    def _instance(self, system: FirstOrderSystem, sizes: Sizes, reach: int) -> Instance:
        return Instance(system, sizes, reach, self._spend)

    def _size(
        self, system: FirstOrderSystem, sizes: Sizes, reach: int, ballots: Collection[Domain] = ()
    ) -> _Size:
        reach = reach if self._has_wide_numbers else 0
        key = (system is self.system, bool(ballots), reach, *sizes.values())
        if key not in self._sizes:
            self._sizes[key] = _Size(self._instance(system, sizes, reach), ballots)
        return self._sizes[key]

    def _spend(self) -> None:
        if self._remaining_seconds() <= 0:
            # Otherwise the next search would depend on where the clock interrupted the solvers.
            self._sizes.clear()
            raise OutOfTime


class _Attempt:
    """The search by one plan."""

    def __init__(self, inference: Inference, goal: Goal, plan: _Plan) -> None:
        self._inference, self._goal, self._plan = inference, goal, plan
        self._given = [*inference.axioms]
        if isinstance(goal, Cube):
            self._given.append(goal)
        self._lemmas = list(dict.fromkeys([*self._given, *plan.guesses, *inference.lemmas]))
        self._sizes: dict[_Size, None] = {}
        self._separators: dict[Hashable, Separator] = {}
        self._samples: list[Samples] = []
        self._assumed: dict[_Size, Samples] = {}
        """Runs from states that no clause excludes, but that may be unreachable."""
        self._witnesses: list[tuple[Samples, Lanes]] = []
        self._supports: dict[tuple[Cube | None, _Size], list[Cube]] = {}
        """The lemmas that keep a step from breaking a lemma, or the goal (None)."""
        self.stage, self.is_over, self.is_refuted = 0, False, False

    def proves(self, steps: int) -> bool:
        """Whether so many more lemmas make the goal inductive in the sizes up to its `stage`."""
        self.is_over |= self.stage == len(self._plan.stages)
        if self.is_over:
            return False
        self._sizes |= dict.fromkeys(size() for size in self._plan.stages[self.stage])
        for size in self._sizes:
            for samples in size.samples:
                if samples not in self._samples:
                    self._add(samples)
        for step in range(1, steps + 1):
            if self.is_over:
                break
            if not any(self._is_unproved(*obligation) for obligation in self._obligations()):
                return True
            if step % 15 == 0:
                self._explore()
        return False

    def pruned(self) -> list[Cube]:
        """The lemmas that the goal needs, without those that the others make unnecessary."""
        kept, supports = self._needed(), self._supports
        for lemma in sorted(kept, key=lambda cube: cube.cost, reverse=True):
            # Beside the guesses, a spare lemma without a count costs z3 less than this loop.
            is_cheap = self._plan.guesses and not any(x.atom.formula.height for x in lemma.literals)
            if is_cheap or lemma in self._given or lemma in self._plan.guesses:
                continue
            others, changed = [cube for cube in kept if cube is not lemma], {}
            for (user, size), support in supports.items():
                if lemma in support and (user is None or user in others):
                    another = size.solver.support(user or self._goal, others)
                    if another is None:
                        break
                    changed[user, size] = another
            else:
                kept, supports = others, supports | changed
        return kept

    def _needed(self) -> list[Cube]:
        """The lemmas that the goal rests on so far."""
        needed, queue = dict.fromkeys(self._given), list[Cube | None]([None])
        for user in queue:
            for size in self._sizes:
                new = [c for c in self._supports.get((user, size), ()) if c not in needed]
                needed.update(dict.fromkeys(new))
                queue += new
        return list(needed)

    def _obligations(self) -> Iterator[tuple[Cube | None, _Size, list[Cube]]]:
        """What has no support yet, small sizes first; each with the lemmas that are needed."""
        while True:
            needed = self._needed()
            users = [None, *(lemma for lemma in needed if lemma not in self._given)]
            pairs = ((user, size) for size in self._sizes for user in users)
            pair = next((pair for pair in pairs if pair not in self._supports), None)
            if pair is None:
                return
            yield *pair, needed

    def _is_unproved(self, user: Cube | None, size: _Size, needed: list[Cube]) -> bool:
        """Finds its support, or else adds a lemma or drops one."""
        goal, solver = user or self._goal, size.solver
        if isinstance(goal, Cube) and solver.starts_in(goal):
            size.starts.append(solver.before)
            self._simulate(size, [solver.before], 128)
            return True
        support = solver.support(goal, list(dict.fromkeys([*needed, *self._lemmas])))
        if support is None:
            self._exclude(user, size, solver.before, solver.after)
            return True
        # A lemma that is not needed yet would have to be proved in turn, and may be false.
        for lemma in sorted(support, key=lambda cube: cube.cost, reverse=True):
            if lemma in support and lemma not in needed:
                others = [c for c in support if c is not lemma and c not in needed]
                smaller = solver.support(goal, [*needed, *others])
                support = support if smaller is None else smaller
        self._supports[user, size] = support
        return False

    def _exclude(self, user: Cube | None, size: _Size, before: State, after: State) -> None:
        cube = next(filter(None, self._separating(size, before)), None)
        if cube is not None:
            self._lemmas.append(cube)
        elif user is None:
            self.is_over = True
        else:
            samples = size.simulator.run([before, after], 64, 7)
            self._drop_broken(samples)
            if size in self._assumed:
                self._samples.remove(self._assumed[size])
                samples = self._assumed[size] + samples
            self._assumed[size] = samples
            self._samples.append(samples)

    def _separating(self, size: _Size, state: State) -> Iterator[Cube | None]:
        """Tries each layer in turn, with each choice of the voters that it may name."""
        instance, quorums, separators = size.instance, self._inference.quorums, self._separators
        sorts = (sort for sort in instance.system.sorts if sort in quorums.voters)
        voters = [element for sort in sorts for element in instance.elements(sort)]
        for atoms, longest, named, relaxed, is_focused in self._plan.layers:
            ignored = size.solver.irrelevant if is_focused else set()
            unnamed = 0 if named is None else max(len(voters) - named, 0)
            samples = partial(chain, relaxed, self._samples)
            for hidden in map(frozenset, combinations(voters, unnamed)):
                key = (size, atoms, hidden)
                if key not in separators:
                    separators[key] = Separator(instance, atoms, samples, self._witnesses, hidden)
                yield separators[key].cube(state, longest, ignored)

    def _explore(self) -> None:
        """Simulates on from rare states. That refutes a false lemma sooner than its steps do."""
        for size in self._sizes:
            rare = [s.state(lane) for s, lane in self._witnesses[-200:] if s in size.samples]
            if rare and len(size.samples) < _MOST_SIMULATIONS:
                self._simulate(size, rare + size.starts[: len(rare) // 4 + 1], _RUNS)
        self._witnesses.clear()

    def _simulate(self, size: _Size, starts: Sequence[State], runs: int) -> None:
        size.samples.append(size.simulator.run(starts, runs, _ROUNDS))
        self._add(size.samples[-1])

    def _add(self, reachable: Samples) -> None:
        self.is_refuted |= self._drop_broken(reachable)
        self._samples.append(reachable)

    def _drop_broken(self, samples: Samples) -> bool:
        """Returns whether the samples break the goal itself."""
        broken = {lemma for lemma in self._lemmas if samples.satisfying(lemma)}
        self._lemmas = [lemma for lemma in self._lemmas if lemma not in broken]
        self._supports = {
            (user, size): support
            for (user, size), support in self._supports.items()
            if user not in broken and broken.isdisjoint(support)
        }
        breaks_goal = not broken.isdisjoint(self._given)
        self.is_over |= breaks_goal
        return breaks_goal
