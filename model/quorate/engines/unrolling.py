"""All runs of a system up to a certain length, as one formula that grows."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from typing import Any

import z3

from quorate.system import (
    Action,
    Always,
    Definition,
    Formula,
    Lemma,
    Step,
    System,
    Term,
    Trace,
    Value,
    expanded,
)
from quorate.system.connectives import And, If, Not, Or, equal, replaced
from quorate.system.cpu_time import solved
from quorate.system.interpreter import given_values
from quorate.system.terms import TermNode
from quorate.system.transforms.bits import Application, InBits, Translation, together
from quorate.system.variables import concrete


@dataclass
class Numbers:
    """Translates formulas. Raises `UnsupportedTermError` as `Translation` does.

    Each application of a defined function becomes a bit-vector, and what defines it is an adder. A
    theorem about two such numbers then is a fact about two short bit-vectors; written out as sums
    over all nodes it would help a SAT solver with nothing.
    """

    definitions: Sequence[Definition]

    def all_of(self, formulas: Iterable[Formula]) -> InBits:
        """The conjunction of the translated formulas, without what defines the numbers in it."""
        encodings = [self._translation.formula(formula) for formula in formulas]
        return InBits(And(*(encoded.formula for encoded in encodings)), together(encodings))

    def applications(self, terms: Iterable[Term]) -> Sequence[Application]:
        """The applications whose values occur in formulas, or in terms that are not numbers."""
        return together(self._translation.formula(term) for term in terms)

    def meaning(self, application: Application) -> Term:
        """The value that the definition gives, as wide as the number that stands for it."""
        parameter = application.definition.parameter.term
        body = self._translation.body(application.definition)
        return replaced(body, [(parameter, application.argument)])

    @cached_property
    def _translation(self) -> Translation:
        return Translation(self.definitions)


class Integers(Numbers):
    """Leaves numbers as they are, for a solver that knows arithmetic. This is slower than bits, but
    numbers may be negative and need no bound."""

    def all_of(self, formulas: Iterable[Formula]) -> InBits:
        return InBits(And(*(expanded(self.definitions, formula) for formula in formulas)))


_MANY_CONFLICTS = 10_000
"""When the SAT solver begins to simplify its clauses. Most is settled before that pays."""

_ASSUMES_FORMULAS = z3.get_version() >= (5, 3)
"""Older SAT solvers of z3 assume only Boolean constants and their negations."""


class IsolatedSolver:
    """Decides formulas about bits, and with `arithmetic` about integers too. It takes terms of z3's
    main context, and gives models of it.

    z3 orders terms by their age, and so finds other models after other queries. In a context of its
    own, the same query gets the same run, whichever process is asked, and whenever.
    """

    def __init__(self, *, arithmetic: bool = False) -> None:
        self._context = z3.Context()
        self._switches: dict[Formula, Formula] = {}
        if arithmetic:
            self._solver = z3.SimpleSolver(self._context)
        else:
            self._solver = z3.SolverFor("QF_FD", self._context)
            self._solver.set("simplify.delay", _MANY_CONFLICTS)

    def add(self, formula: Formula) -> None:
        self._solver.add(z3.simplify(self._own(formula)))

    def limit_conflicts(self, most: int) -> None:
        """Makes each later check give up after `most` conflicts."""
        self._solver.set("max_conflicts", most)

    def check(self, assumed: Iterable[Formula], seconds: float) -> Any:
        """Whether all that was added can be true together with what is `assumed`."""
        literals = map(self._own if _ASSUMES_FORMULAS else self._switch, assumed)
        return solved(self._solver, seconds, *literals)

    def _switch(self, formula: Formula) -> Formula:
        """A constant that makes the formula hold while it is assumed."""
        if formula not in self._switches:
            switch = self._switches[formula] = z3.FreshBool("assumed", self._context)
            self._solver.add(z3.Implies(switch, z3.simplify(self._own(formula))))
        return self._switches[formula]

    def model(self) -> Any:
        """requires: the last check said sat."""
        return self._solver.model().translate(z3.main_ctx())

    def _own(self, formula: Formula) -> Formula:
        return formula.translate(self._context)


SMALL = 400
"""For states with at most this number of bits, the simplest run is searched, and no query is
split."""


@dataclass
class Unrolling:
    """The runs of a certain length, as one formula that grows. The formula for a single step is
    built once; each depth is a renaming of it."""

    system: System
    claim: Always
    known: Sequence[Lemma]
    arithmetic: bool = False
    """Numbers stay integers. Otherwise they become bits, and those that cannot raise
    `UnsupportedTermError`."""
    depth: int = 0
    _undefined: dict[int, list[Application]] = field(default_factory=dict)
    """For each depth, the numbers that are not defined yet."""
    _numbered: dict[int, dict[Application, Term]] = field(default_factory=dict)
    """For each depth, the constant of each number that occurs there."""
    _given: dict[str, Term] = field(default_factory=dict)
    """Known initial values. Inserting them into the first step of a large system removes most of it
    before a solver reads it."""

    def __post_init__(self) -> None:
        self._assert(self._numbers.all_of(self.system.full_initial), 0)
        if not self.is_small:
            self._given.update(self._given_at_first())
        self._assert(self._invariants, 0)

    @cached_property
    def solver(self) -> IsolatedSolver:
        return IsolatedSolver(arithmetic=self.arithmetic)

    @cached_property
    def _numbers(self) -> Numbers:
        return (Integers if self.arithmetic else Numbers)(self.system.definitions)

    @cached_property
    def _invariants(self) -> InBits:
        return self._numbers.all_of(lemma.formula for lemma in self.known)

    def _step(self, actions: Sequence[Action]) -> InBits:
        """One step by one of `actions`: over the state before, the inputs, which actions share by
        name, the number of the action that is taken, and the state after."""
        chosen = self._chosen
        takers = {v.name: dict[TermNode, list[Formula]]() for v in self.system.variables}
        formulas: list[Formula] = []
        for action in actions:
            taken = chosen == self._number_of[action.name]
            other = Not(taken)
            formulas += [Or(other, part) for part in action.full_guard]
            formulas += [instance.formula for instance in action.instances]
            for name, term in action.updates.items():
                takers[name].setdefault(TermNode.of(term), []).append(taken)
        for variable in self.system.variables:
            result = variable.term
            for new, by in takers[variable.name].items():
                result = If(Or(*by), new.term, result)
            formulas.append(equal(variable.next, result))
        formulas.append(Or(*(chosen == self._number_of[action.name] for action in actions)))
        return self._numbers.all_of(formulas)

    @cached_property
    def _number_of(self) -> dict[str, int]:
        return {action.name: number for number, action in enumerate(self.system.actions)}

    @cached_property
    def _chosen(self) -> Term:
        return z3.BitVec(self._free("!action"), max(1, (len(self.system.actions) - 1).bit_length()))

    @cached_property
    def _breaking(self) -> Formula:
        """Whether the last state is asked to break the claim."""
        return z3.Bool(self._free("!breaks"))

    @cached_property
    def _number(self) -> str:
        return self._free("!number")

    def _free(self, name: str) -> str:
        """A name that begins no name of the system."""
        inputs = (v.name for action in self.system.actions for v in action.inputs)
        taken = (*self.system.variable, *inputs)
        while any(other.startswith(name) for other in taken):
            name = f"!{name}"
        return name

    @cached_property
    def _any_step(self) -> InBits:
        return self._step(self.system.actions)

    @cached_property
    def _breaks(self) -> InBits:
        formulas = [instance.formula for instance in self.claim.instances]
        return self._numbers.all_of(
            [*formulas, z3.Implies(self._breaking, Not(self.claim.formula))]
        )

    def _assert(self, encoded: InBits, depth: int) -> None:
        """Asserts the formula at `depth`. The numbers in it are defined at once in a small system,
        in which that costs little and each run has to be the simplest one."""
        numbered = self._numbered.setdefault(depth, {})
        new = [application for application in encoded.applications if application not in numbered]
        for application in new:
            numbered[application] = z3.BitVec(
                f"{self._number}{len(numbered)}@{depth}", width(application.number)
            )
        self._undefined.setdefault(depth, []).extend(() if self.is_small else new)
        defined = map(self._defined, new) if self.is_small else ()
        self.solver.add(self._at_depth(And(encoded.formula, *defined), depth))

    def _defined(self, application: Application) -> Formula:
        return equal(application.number, self._numbers.meaning(application))

    def _at_depth(self, formula: Formula, depth: int) -> Formula:
        """`formula` at `depth`. The state is renamed with its own depth, the next state with the
        following one, and everything else with that of the step."""
        given = self._given if depth == 0 else {}
        pairs = [(term, given.get(name, at(term, depth))) for name, term in self._own]
        pairs += [
            (application.number, there) for application, there in self._numbered[depth].items()
        ]
        pairs += [(v.next, at(v.term, depth + 1)) for v in self.system.variables]
        return replaced(formula, pairs)

    def _given_at_first(self) -> Iterator[tuple[str, Term]]:
        for name, value in given_values(self.system.full_initial).items():
            term = self.system.variable[name].term
            is_set = z3.is_bv(term)
            yield name, z3.BitVecVal(value, term.size()) if is_set else z3.BoolVal(bool(value))

    @cached_property
    def _own(self) -> list[tuple[str, Term]]:
        """The constants of a step but for the next state, with their names. Actions share inputs
        with the same name and sort."""
        inputs = (variable for action in self.system.actions for variable in action.inputs)
        terms = [variable.term for variable in (*self.system.variables, *inputs)]
        nodes = {TermNode.of(term): term for term in (*terms, self._chosen, self._breaking)}
        return [(node.head.name, term) for node, term in nodes.items()]

    def deepen(self, only: str | None = None) -> None:
        """One more step, by any action, or by the one that is named."""
        step = self._any_step if only is None else self._step([self.system.action[only]])
        self._assert(step, self.depth)
        self.depth += 1
        self._assert(self._invariants, self.depth)

    def _used(self, depth: int, model: Any) -> Sequence[Application]:
        """The numbers that decide whether the chosen action is possible at this depth. Those of
        other actions do not matter."""
        formulas = [*self.system.full_initial, self.claim.formula]
        if depth < self.depth:
            action = self._action(depth, model)
            formulas += [*action.full_guard, *action.updates.values()]
        return self._numbers.applications(formulas)

    def _is_right(self, application: Application, depth: int, model: Any) -> bool:
        """Whether the model gives a number the value that its definition gives."""
        defined = self._at_depth(self._defined(application), depth)
        return bool(z3.is_true(model.eval(defined, model_completion=True)))

    def _chosen_at(self, depth: int) -> Term:
        return at(self._chosen, depth)

    def _action(self, depth: int, model: Any) -> Action:
        return self.system.actions[int(value(model, self._chosen_at(depth)))]

    @cached_property
    def is_small(self) -> bool:
        """Whether the state has so few bits that searching for the simplest run is fast."""
        return sum(width(variable.term) for variable in self.system.variables) <= SMALL

    @property
    def _asked(self) -> Formula:
        return at(self._breaking, self.depth)

    def trace(self) -> Trace:
        """The run that the last answer found."""
        return self._trace(self.solver.model())

    def _trace(self, model: Any) -> Trace:
        def read(term: Term, depth: int) -> Value:
            return value(model, at(term, depth))

        steps = []
        for depth in range(self.depth):
            action = self.system.actions[int(read(self._chosen, depth))]
            inputs = {v.name: read(v.term, depth) for v in action.inputs}
            state = {v.name: read(v.term, depth + 1) for v in self.system.variables}
            steps.append(Step(action.name, inputs, state))
        initial = {v.name: read(v.term, 0) for v in self.system.variables}
        return Trace(initial, tuple(steps))


def width(term: Term) -> int:
    return TermNode.of(term).head.width or 1


def at(constant: Term, depth: int) -> Term:
    """The constant that stands for `constant` at a depth."""
    return _at(TermNode.of(constant), depth)


@lru_cache(maxsize=16_384)
def _at(constant: TermNode, depth: int) -> Term:
    return z3.Const(f"{constant.head.name}@{depth}", constant.term.sort())


def value(model: Any, term: Term) -> Value:
    return concrete(model.eval(term, model_completion=True))
