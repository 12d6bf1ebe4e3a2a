"""Chooses the sizes, states and arguments at which a compiled spec is compared with CPython.

The choices are seeded, and the work is counted in terms and calls instead of seconds, so that the
result does not depend on the machine.
"""

import dis
import gc
import io
import logging
import math
from collections.abc import Callable, Hashable, Iterator, Mapping, Sequence
from contextlib import ExitStack, redirect_stderr, redirect_stdout, suppress
from dataclasses import dataclass, field, replace
from functools import cached_property
from itertools import cycle, islice
from random import Random
from typing import Any

from quorate.errors import EvidenceError, InputError
from quorate.evidence.translation.agreement import Agreement, Translation, place_in
from quorate.evidence.translation.backends import check_backend
from quorate.evidence.translation.boundaries import Outcome, affordable, boundaries, is_majority
from quorate.evidence.translation.expectations import SOLVER_SECONDS, SOLVER_WORK, TooMuchWork
from quorate.evidence.translation.samples import EndlessCall, Samples, locals_of
from quorate.evidence.translation.solutions import encodes_values, numbers_in, read_by, solutions
from quorate.spec.compiler import Reachable, Response, logic
from quorate.spec.compiler.execution import Paths
from quorate.spec.compiler.layout import Layout
from quorate.spec.instance import Method
from quorate.spec.interpreter import SpecError, SpecState
from quorate.spec.language import Role
from quorate.spec.order.watching import separate_doubts
from quorate.spec.reading import codes_of, functions_of
from quorate.spec.types import within
from quorate.system.first_order import terms as fo
from quorate.system.first_order.solver import Model, Solver, Unsatisfiable
from quorate.system.first_order.translation import UntranslatableError

_SIZES = (3, 2, 4, 1, 5, 6, 7)
"""The first sizes are those at which a disagreement is likely, and still easy to read."""
_LARGEST_WALK, _LARGEST_SIZE, _LARGEST_NUMBER = 32, 300, 10_000
"""Limits on the members in a walk, the members for a guard, and the ints that a slice gets."""
_WORK, _WORK_PER_METHOD = 12_000, 1000
"""The work that the walks at all sizes share. The paths that they miss get twice as much."""
_PER_METHOD, _PER_PATH = 8, 3
"""How many samples should run to the end of each method, and how many should take each path."""
_VARIANT_WORK = 6000
"""The work for more samples near the boundaries of one method."""
_LONG_WALK = 200
_FACTORS = (1, 2, 10, 1000)
_EXPLOSIVE = {"**", "**=", "<<", "<<=", "pow", "range"}
"""With a huge int, these can fill the memory in one operation, which cannot be interrupted."""
_NO_INIT = Method("initial state", Role.INIT, None, (), lambda _: None)
_ABANDONED = (TooMuchWork, EndlessCall, SpecError, RecursionError)
"""These end one sample. The `SpecError` comes from a constructor that rejects random values."""


class NotCompared(EvidenceError):
    """Raised if a method may be enabled, but no state was found in which to compare it."""

    def __str__(self) -> str:
        method, place = self.args
        return (
            f"a proof was found, but the compiled form of {method} ({place}) could not be compared "
            "with Python, because no state was found in which that method runs; simplify its "
            "guard, or use smaller numbers in it"
        )


def compare(translation: Translation, on_work: Callable[[], object] = lambda: None) -> None:
    """Test a compiled spec against CPython. Raises `Disagreement` or `NotCompared`.

    `on_work` is called between the parts of the test, so that a time limit can leave them out.
    """
    instance, ignored = translation.spec.instance, io.StringIO()
    with ExitStack() as stack:
        # What a spec prints or does with the order of a set is irrelevant in an unreachable state.
        stack.enter_context(redirect_stdout(ignored))
        stack.enter_context(redirect_stderr(ignored))
        stack.enter_context(separate_doubts(instance, {}))
        stack.callback(logging.disable, logging.root.manager.disable)
        logging.disable()
        if gc.isenabled():
            # z3's models depend on the moments at which its terms are freed.
            gc.disable()
            stack.callback(gc.enable)
        _Exploration(translation, on_work).run()


_Sample = Mapping[str, Any]
"""A state, together with arguments under the names "method.parameter"."""


@dataclass(eq=False)
class _Goal:
    """A way through a method, and the samples that have taken it.

    The goal `is_required` if it only asks that the method runs to its end.
    """

    method: Method
    formula: fo.Term
    wanted: int
    is_required: bool = False
    witnesses: list[tuple[Agreement, _Sample]] = field(default_factory=list)


class _Exploration:
    def __init__(self, translation: Translation, on_work: Callable[[], object]) -> None:
        self._translation, self._spec, self._on_work = translation, translation.spec, on_work
        # Each system of a spec gets other samples, and a disagreement in one counts for all.
        self._random = Random(f"{translation.fixed} {translation.is_for_errors}")
        self._agreements: dict[frozenset[tuple[str, int]], Agreement | None] = {}
        instance = self._spec.instance
        self._inits = instance.with_role(Role.INIT)
        self._init = self._inits[-1] if self._inits else _NO_INIT
        others = instance.with_role(*{*Role} - {Role.INIT, Role.EACH_STEP})
        self._methods = [method for method in others if method.name not in self._spec.uncompiled]
        if translation.is_for_search and translation.slice:
            order_free = translation.slice.order_free
            self._methods = [method for method in self._methods if method.name in order_free]
        self._goals = {m.name: [*self._goals_of(m)] for m in (self._init, *self._methods)}

    def run(self) -> None:
        agreements = [*dict.fromkeys(filter(None, map(self._at, self._sizes())))]
        work = _WORK + _WORK_PER_METHOD * len(self._methods)
        for at in agreements:
            self._walk(at, work // len(agreements))

        goals = [goal for own in self._goals.values() for goal in own]
        missed = [goal for goal in goals if goal.is_required and not self._insist_on(goal)]
        self._wander([goal for goal in goals if goal.is_required and not goal.witnesses])
        for goal in (goal for goal in missed if not goal.witnesses):
            self._try_multiples(goal)
        if self._translation.is_for_search:
            # The search evaluates each condition in CPython, so their boundaries do not matter.
            self._refuse_unseen(missed)
            return
        most_work = self._work() + 2 * work
        for goal in self._random.sample(goals, len(goals)):
            self._cover(goal, self._work() + work if goal.is_required else most_work)

        self._on_work()
        check_backend(self._translation, agreements)
        self._on_work()
        self._refuse_unseen(missed)
        for method in (self._init, *self._methods):
            with suppress(RecursionError):
                self._try_boundaries(method)
        self._on_work()

    def _refuse_unseen(self, goals: Sequence[_Goal]) -> None:
        for goal in (goal for goal in goals if not goal.witnesses):
            raise NotCompared(goal.method.name, place_in(self._spec.instance, goal.method.name))

    def _work(self) -> int:
        return sum(at.work for at in self._agreements.values() if at)

    def _goals_of(self, method: Method) -> Iterator[_Goal]:
        guard = self._spec.init_guard[0] if method is self._init else fo.TRUE
        paths = self._spec.paths.get(method.name, Paths([], []))
        branches = [*paths.branches]
        for action in (own for own in self._spec.system.actions if own.name == method.name):
            guard = action.guard
            branches += self._spec.step_branches(action)
        yield _Goal(method, guard, _PER_METHOD, is_required=True)
        ways = (*((branch, guard) for branch in branches), *paths.exits)
        for formula in dict.fromkeys(fo.and_(*conditions) for conditions in ways):
            if formula not in (fo.FALSE, guard):
                yield _Goal(method, logic.exists(fo.free_in_order(formula), formula), _PER_PATH)

    def _outcomes(self, method: Method) -> Iterator[Outcome]:
        if method is self._init:
            yield Outcome(self._spec.init_guard[0], self._spec.init_results)
        claims = self._spec.properties
        for action in (own for own in self._spec.system.actions if own.name == method.name):
            steps = (
                c.formulas[action.name] for c in claims.values() if type(c) is fo.StepInvariant
            )
            yield Outcome(action.guard, [*action.updates.values(), *steps])
        match claims.get(method.name):
            # A mistranslated lemma is still proved before it is used.
            case fo.Invariant() | Reachable() as claim if method.role is not Role.LEMMA:
                yield Outcome(fo.TRUE, [claim.formula])
            case Response() as claim:
                yield Outcome(claim.admissible, [claim.trigger, claim.goal])

    def _layouts(self, method: Method) -> Mapping[str, Layout]:
        """Return the layouts that the goals of a method read, by their names in a sample."""
        if method is self._init:
            return self._spec.init_guard[1]
        own = self._spec.parameter_layouts(method.name).items()
        return {**self._spec.layouts, **{f"{method.name}.{name}": layout for name, layout in own}}

    # Sizes

    @cached_property
    def _numbers(self) -> list[int]:
        """The numbers in the source and the formulas that are too large to come up by chance."""
        formulas = (goal.formula for own in self._goals.values() for goal in own)
        numbers = {*self._spec.instance.numbers, *numbers_in(*formulas)}
        # In a slice, a number may become the length of a list or a range.
        largest = _LARGEST_NUMBER if self._translation.slice else math.inf
        return sorted(number for number in numbers if 3 < abs(number) <= largest)

    @cached_property
    def _largest_safe(self) -> float:
        """The largest int that the code which a slice has left out can be given."""
        codes = (code for own in functions_of(self._spec.instance.spec) for code in codes_of(own))
        words = {op.argrepr.rpartition(" ")[2] for c in codes for op in dis.get_instructions(c)}
        return math.inf if words.isdisjoint(_EXPLOSIVE) else 100 * _LARGEST_NUMBER

    @cached_property
    def _kept_sizes(self) -> fo.Sizes:
        """A large size is slow, and the formulas depend on it only if they name members."""
        fixed = self._translation.fixed.items()
        return {sort: n for sort, n in fixed if n <= max(_SIZES) or self._spec.names_members}

    def _uniform(self, size: int) -> fo.Sizes:
        names = (sort.name for sort in self._spec.system.sorts)
        return {name: self._kept_sizes.get(name, size) for name in names}

    def _sizes(self) -> Iterator[fo.Sizes]:
        """Yield the sizes for the walks. To save work, the sorts take turns at being large."""
        free = [s for s in self._spec.instance.sorts if s.__name__ not in self._kept_sizes]
        listed = [size for sort in free for size in sort.sizes if isinstance(size, int)]
        larger = {n + 1 for n in (*listed, *self._numbers) if max(_SIZES) <= n <= _LARGEST_WALK}
        for size, sort in zip((*_SIZES, *sorted(larger)[-2:]), cycle(free)):
            yield self._uniform(size) if size <= 4 else {**self._uniform(2), sort.__name__: size}
        yield {**self._uniform(2), **self._translation.fixed}

    def _sizes_for(self, *formulas: fo.Term) -> Iterator[fo.Sizes]:
        """Yield the sizes that formulas may need because they count members."""
        counted = {n + extra for n in numbers_in(*formulas) for extra in (0, 1)}
        for size in sorted(n for n in counted if 3 < n <= _LARGEST_SIZE):
            for sort in self._spec.system.sorts:
                if sort.name not in self._kept_sizes and any(_counts(f, sort) for f in formulas):
                    yield {**self._uniform(2), sort.name: size}

    def _at(self, sizes: fo.Sizes) -> Agreement | None:
        """Return the comparison at these sizes, unless an initial value needs other members."""
        key, instance = frozenset(sizes.items()), self._spec.instance
        if key not in self._agreements:
            other = {s: n for s, n in sizes.items() if n != self._translation.fixed.get(s)}
            python = Samples(
                replace(instance, sizes={**instance.sizes, **other}) if other else instance,
                self._random,
                spec=self._spec,
                numbers=self._numbers,
                may_loop=bool(self._numbers) or not self._translation.is_whole,
            )
            self._agreements[key] = None
            with suppress(InputError, SpecError):
                _ = python.starts
                self._agreements[key] = Agreement(self._translation, python)
        return self._agreements[key]

    # Random samples

    def _walk(self, at: Agreement, work: int) -> None:
        """Walk from an initial state, and compare arbitrary variants of the states on the way."""
        self._on_work()
        random, state, previous = self._random, None, None
        while at.work < work:
            at.work += 20  # Even a round whose samples are all abandoned counts.
            with suppress(*_ABANDONED):
                if state is None or random.random() < 0.1:
                    state = self._first_state(at)
                variant = at.python.arbitrary(state, random.choice((0, 0.5, 1, 1)))
                # A walk that is stuck would compare the same calls again and again.
                state = at.python.any_state() if state == previous else state
                previous = state
                for method in random.sample(self._methods, len(self._methods)):
                    self._try(at, method, variant)
                    state = random.choice(self._try(at, method, state) or [state])
                    if at.work > 2 * work:
                        return

    def _wander(self, goals: Sequence[_Goal]) -> None:
        """Take a long walk in search of states that enable the actions that have never run.

        Their guards may have been left out of a slice, or wrongly compiled as False.
        """
        wanted = [goal for goal in goals if goal.method is not self._init]
        if not (wanted and (at := self._at(self._uniform(3)))):
            return
        random, state = self._random, None
        action = random.choice(actions := self._spec.instance.actions or self._methods)
        for step in range(_LONG_WALK if self._translation.is_whole else 10 * _LONG_WALK):
            self._on_work()
            if not (wanted := [goal for goal in wanted if not goal.witnesses]):
                return
            with suppress(*_ABANDONED):
                state = state if state and step % _LONG_WALK else self._first_state(at)
                # Repeating an action fills a log or a counter much sooner.
                action = random.choice(actions) if random.random() < 0.3 else action
                state = random.choice(self._try(at, action, state) or [state])
                self._try(at, random.choice(wanted).method, state)

    def _try_multiples(self, goal: _Goal) -> None:
        """Try multiples of the spec's numbers, for an omitted guard such as `age > ttl * 1.1`."""
        if (usual := self._at(self._uniform(3))) is None:
            return
        named = {n for n in self._spec.instance.named_values if type(n) in (int, float)}
        factors = {*_FACTORS, *(n for n in named if type(n) is float)}
        products = (n * factor for n in named for factor in factors)
        numbers = sorted({round(n) for n in products if 3 < abs(n) < self._largest_safe})
        at = Agreement(self._translation, replace(usual.python, numbers=numbers, may_loop=True))
        with suppress(UntranslatableError, *_ABANDONED):
            # z3 satisfies the compiled part of the guard, which chance may not.
            solved = solutions(at.python, goal.formula, self._layouts(goal.method), insists=True)
            for values in islice(cycle([{}, *islice(solved, 1)]), 10 * _LONG_WALK):
                if goal.witnesses:
                    return
                self._on_work()
                with suppress(*_ABANDONED):
                    sample = {**at.python.any_state(), **values}
                    self._try(at, goal.method, at.python.arbitrary(sample, 0))

    def _first_state(self, at: Agreement) -> SpecState:
        starts = (start for _ in range(5) for start in self._try(at, self._init, {}))
        return next(starts, None) or at.python.any_state()

    def _try(self, at: Agreement, method: Method, given: _Sample) -> Sequence[SpecState]:
        """Compare one call, note the goals that it satisfies, and return the next states.

        Arguments that are not given are random, and so are the free attributes before `init`.
        """
        python, following = at.python, list[SpecState]()
        with suppress(*_ABANDONED):
            if method is self._init:
                state = python.before_init(given)
                arguments = {own.name: python.arguments(own, state, given) for own in self._inits}
                following = at.starts(state, arguments)
            else:
                state = {own.name: given[own.name] for own in python.instance.attributes}
                arguments = {method.name: python.arguments(method, state, given)}
                following = at.call(method, state, arguments[method.name])
            named = {f"{m}.{name}": v for m, own in arguments.items() for name, v in own.items()}
            self._note(at, method, {**state, **named}, has_ended=bool(following))
        return following

    def _note(self, at: Agreement, method: Method, sample: _Sample, *, has_ended: bool) -> None:
        if goals := [own for own in self._goals[method.name] if len(own.witnesses) < own.wanted]:
            tables = at.python.encoded(self._layouts(method), sample)
            for goal in goals:
                if has_ended if goal.is_required else at.seems_to_hold(goal.formula, tables):
                    goal.witnesses.append((at, sample))

    def _cover(self, goal: _Goal, most_work: int) -> None:
        """Find a first sample for a goal, and then more by changing parts of that sample."""
        if not (goal.witnesses or goal.is_required) and self._work() < most_work:
            for sizes in (self._uniform(3), *islice(self._sizes_for(goal.formula), 2)):
                if self._solve(goal, sizes):
                    break
        for _ in range(3 * goal.wanted):
            if not 0 < len(goal.witnesses) < goal.wanted or self._work() > most_work:
                return
            self._on_work()
            at, sample = goal.witnesses[-1]
            attributes = {attribute.name for attribute in at.python.instance.attributes}
            kept = {
                n: v for n, v in sample.items() if n in attributes or self._random.random() < 0.7
            }
            with suppress(*_ABANDONED):
                share = self._random.choice((0, 0.3, 0.6))
                self._try(at, goal.method, at.python.arbitrary(kept, share))

    # Boundaries

    def _try_boundaries(self, method: Method) -> None:
        """Compare a state on each side of each comparison, in which that comparison decides."""
        translation, instance = self._translation, self._spec.instance
        is_exact = method.name in translation.enabled
        tried = _tried(instance.spec, repr(instance.constants), method.name, is_exact)
        pairs = (pair for outcome in self._outcomes(method) for pair in boundaries(outcome))
        found = {_Goal(method, formula, 1): own for own, formula in affordable(pairs)}
        earlier = [sample for goal in self._goals[method.name] for sample in goal.witnesses]
        for sizes in self._sizes_around([*found.values()]):
            goals = [g for g in found if tried.isdisjoint([g.formula, (g.formula, str(sizes))])]
            self._goals[method.name] = goals
            # An earlier sample of a property may have been compared for only some arguments.
            for at, sample in earlier if method in instance.actions else ():
                if at.python.sizes == sizes:
                    self._note(at, method, sample, has_ended=True)
            # If z3 gives up on the comparisons within quantifiers, the others are still tried.
            self._solve_each([goal for goal in goals if not found[goal].free], sizes)
            self._solve_each([goal for goal in goals if found[goal].free], sizes)
            tried |= {(goal.formula, str(sizes)) for goal in goals if not goal.witnesses}

        reached = [goal for goal in found if goal.witnesses]
        doubtful = [g for g in reached if is_majority(found[g]) or not translation.is_whole]
        most_work = self._work() + _VARIANT_WORK
        for turn, goal in enumerate(islice(cycle(doubtful), _LONG_WALK)):
            if turn >= len(doubtful) and self._work() > most_work:
                break
            self._vary(goal)
        if 1 not in self._uniform(3).values():  # A lone member is a majority with most weights.
            tried |= {goal.formula for goal in reached}

    def _sizes_around(self, comparisons: Sequence[fo.Term]) -> Iterator[fo.Sizes]:
        """Yield the sizes for the boundaries. A tie needs an even number of members."""
        yield self._uniform(3)
        sorts = self._spec.system.sorts
        if counts := [own for own in comparisons if any(_counts(own, sort) for sort in sorts)]:
            yield from (self._uniform(4), *islice(self._sizes_for(*counts), 4))

    def _solve_each(self, goals: Sequence[_Goal], sizes: fo.Sizes) -> None:
        """Ask for any of the goals that are left, so that one answer ends all impossible ones."""
        while goals := [goal for goal in goals if not goal.witnesses]:
            either = replace(goals[0], formula=fo.or_(*(goal.formula for goal in goals)))
            if not self._solve(either, sizes, parts=goals):
                return

    def _vary(self, goal: _Goal) -> None:
        """Stay near a boundary, and change what Python may read although the formula does not.

        If the weights of a majority were lost, only other weights or other voters can show it.
        """
        self._on_work()
        at, sample = goal.witnesses[0]
        read = [*read_by(goal.formula, self._layouts(goal.method))]
        collections = [name for name in read if isinstance(sample[name], dict | set | frozenset)]
        names = {*read} - {self._random.choice([*collections, ""])}
        kept = {n: v for n, v in sample.items() if n in names or n in map(locals_of, names)}
        with suppress(*_ABANDONED):
            self._try(at, goal.method, {**at.python.any_state(), **kept})

    # Samples from z3

    def _insist_on(self, goal: _Goal) -> bool:
        """Return whether a required goal has a sample in the end, or is proved to have none."""
        if goal.witnesses or self._solve(goal, self._uniform(3)):
            return True
        with suppress(UntranslatableError):
            solver = Solver(self._spec.system.sorts, self._translation.fixed)
            encodes = encodes_values(goal.formula, self._layouts(goal.method))
            answer = solver.check([goal.formula, encodes], SOLVER_SECONDS, attempts=3)
            if isinstance(answer, Unsatisfiable):
                return True
            if isinstance(answer, Model) and self._solve(goal, answer.sizes):
                return True
        others = {str(sizes): sizes for sizes in (*self._sizes_for(goal.formula), *self._sizes())}
        return any(self._solve(goal, sizes) for sizes in others.values())

    def _solve(self, goal: _Goal, sizes: fo.Sizes, parts: Sequence[_Goal] = ()) -> bool:
        """Compare samples that z3 finds for a goal, until one satisfies it or one of its parts."""
        self._on_work()
        if (at := self._at(sizes)) is None:
            return False
        at.work += SOLVER_WORK
        with (
            suppress(UntranslatableError, *_ABANDONED),
            at.patient(goal.is_required or bool(parts)),
        ):
            for values in self._candidates(at, goal):
                self._on_work()
                self._try(at, goal.method, {**at.python.any_state(), **values})
                if any(own.witnesses for own in parts or [goal]):
                    return True
        return False

    def _candidates(self, at: Agreement, goal: _Goal) -> Iterator[_Sample]:
        """Yield partial samples, each as often as it is worth completing at random."""
        is_whole, layouts = self._translation.is_whole, self._layouts(goal.method)
        if max(at.python.sizes.values(), default=0) > _LARGEST_WALK:
            # With many members, chance is quicker than z3.
            yield from ({} for _ in range(24) if goal.is_required or at.work < _WORK)
            if not goal.is_required:
                return
        for values in solutions(at.python, goal.formula, layouts, insists=goal.is_required):
            # Code that a slice has left out may compute 2 ** n, which cannot be interrupted.
            if not (is_whole or goal.is_required) and _largest_int(values) > self._largest_safe:
                return
            # z3 does not know the guards that a slice has left out.
            yield from [values] * (3 if is_whole else 20)


@fo.memoized
def _tried(*_method: object) -> set[Hashable]:
    """Return the boundaries of a method that have been compared, and those not found at a size.

    The systems for other sizes and for errors have the same formulas, and need not repeat the work.
    """
    return set()


def _largest_int(values: _Sample) -> int:
    return max((abs(part) for part in within(values) if type(part) is int), default=0)


@fo.memoized
def _counts(term: fo.Term, sort: fo.Members) -> bool:
    """Whether a term has a sum over the members of a sort."""
    is_sum = term.op is fo.Op.SUM and term.arguments[0].domain == sort
    return is_sum or any(_counts(part, sort) for part in term.arguments if part.height)
