"""Asks a SAT solver about the circuit of a small instance."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import combinations

lazy from pysat.solvers import Glucose4

from quorate.engines.aig import FALSE, TRUE, Signal, dimacs
from quorate.engines.inference.atoms import Cube
from quorate.engines.inference.instance import Frame, Instance, State, groups
from quorate.system.first_order.terms import StepInvariant


class Sat:
    """A SAT solver that loads the gates of a signal when it is first used."""

    def __init__(self, instance: Instance) -> None:
        self._instance, self._graph = instance, instance.graph
        self._sat = Glucose4(bootstrap_with=[[dimacs(TRUE)]])
        self._loaded: set[Signal] = set()
        self._model: Sequence[int] = ()
        for group in instance.state:
            self._exactly_one(group)

    def _is_true(self, signal: Signal) -> bool:
        return self._model[signal // 2] == dimacs(signal)

    def _exactly_one(self, signals: Sequence[Signal]) -> None:
        self._add(signals)
        for first, second in combinations(signals, 2):
            self._add([first ^ 1, second ^ 1])

    def _add(self, clause: Iterable[Signal]) -> None:
        self._sat.add_clause([*map(self._literal, clause)])

    def _literal(self, signal: Signal) -> int:
        if signal & ~1 not in self._loaded:
            add = self._sat.add_clause
            for signals in self._graph.new_gates([signal], self._loaded):
                gate, left, right = map(dimacs, signals)
                add([-gate, left])
                add([-gate, right])
                add([gate, -left, -right])
            self._loaded.add(signal & ~1)
        return dimacs(signal)

    def _solve(self, assumptions: list[int]) -> bool:
        answer: bool | None = None
        while answer is None:
            self._instance.spend()
            self._sat.conf_budget(5000)
            answer = self._sat.solve_limited(assumptions)
        if answer:
            self._model = self._sat.get_model()
        return answer


class Solver(Sat):
    """Asks about the initial states and the steps of an instance."""

    def __init__(self, instance: Instance) -> None:
        super().__init__(instance)
        self._assumed: dict[Cube, int] = {}
        self._violated: dict[tuple[Cube, Frame], Signal] = {}
        self._never_initial: set[int] = set()
        self._broken = TRUE

    def initial_state(self, preferred: Sequence[Signal]) -> State | None:
        """One in which as many of the signals are true as is easy to see."""
        wanted = [x for x in map(dimacs, preferred) if x not in self._never_initial]
        while not self._solve([self._literal(self._instance.initial), *wanted]):
            core = set(self._sat.get_core() or ()).intersection(wanted)
            if not core:
                return None
            if len(core) == 1:
                self._never_initial |= core
            wanted.remove(next(literal for literal in reversed(wanted) if literal in core))
        return self.before

    def starts_in(self, cube: Cube) -> bool:
        signals = (self._instance.initial, self._violation(cube, self._instance.now))
        return self._solve([*map(self._literal, signals)])

    def support(self, goal: Cube | StepInvariant, lemmas: Sequence[Cube]) -> list[Cube] | None:
        """The lemmas that keep every step from breaking the goal. Returns None if all of them
        together do not suffice; `before` and `after` are then such a step."""
        graph, (selectors, _, later) = self._graph, self._transition
        if isinstance(goal, Cube):
            broken = graph.both(graph.any(selectors), self._violation(goal, later))
        else:
            broken = graph.any(
                graph.both(selector, step.frame.holds(goal.formulas[step.name], {}) ^ 1)
                for selector, step in zip(selectors, self._instance.steps, strict=True)
                if step.name in goal.formulas
            )
        if self._solve([self._literal(broken), *map(self._assumption, lemmas)]):
            self._broken = broken
            return None
        core = set(self._sat.get_core() or ())
        return [lemma for lemma in lemmas if self._assumed[lemma] in core]

    @property
    def before(self) -> State:
        return frozenset(latch for latch in self._instance.latches if self._is_true(latch))

    @property
    def after(self) -> State:
        return frozenset(latch for latch, new in self._transition[1].items() if self._is_true(new))

    @property
    def irrelevant(self) -> set[Signal]:
        """The latches of the variables without which that step would still break the goal."""
        selectors = self._transition[0]
        [step] = (
            x for x, on in zip(self._instance.steps, selectors, strict=True) if self._is_true(on)
        )
        reasons = {self._broken & ~1, step.guard & ~1}
        for gate, *operands in reversed(self._graph.new_gates(reasons, set())):
            if gate in reasons:
                false = [operand for operand in operands if not self._is_true(operand)]
                reasons.update(operand & ~1 for operand in false[:1] or operands)
        unread = (group for group in self._instance.state if reasons.isdisjoint(group))
        return {signal for group in unread for signal in group}

    @cached_property
    def _transition(self) -> tuple[list[Signal], Mapping[Signal, Signal], Frame]:
        """The signals that choose an action, the next values of the latches, and the next state."""
        instance, graph = self._instance, self._graph
        selectors = [graph.free() for _ in instance.steps]
        self._exactly_one([*selectors, graph.free()])
        later = {latch: latch for latch in instance.latches}
        for selector, step in zip(selectors, instance.steps, strict=True):
            self._add([selector ^ 1, step.guard])
            for group in (*step.scalars, *step.entries):
                self._exactly_one(group)
            for latch, value in step.writes.items():
                later[latch] = graph.ite(selector, value, later[latch])
        for signal in later.values():
            self._literal(signal)
        signals = [signal for group in groups(instance.now.tables) for signal in group]
        images = dict(zip(signals, graph.substituted(signals, later), strict=True))
        tables = {
            symbol: {row: {v: images[s] for v, s in cases.items()} for row, cases in table.items()}
            for symbol, table in instance.now.tables.items()
        }
        return selectors, later, Frame(instance, tables)

    def _assumption(self, lemma: Cube) -> int:
        if lemma not in self._assumed:
            switch = self._graph.free()
            for signals in self._ground(lemma, self._instance.now, symmetric=False):
                self._add([switch ^ 1, *(signal ^ 1 for signal in signals)])
            self._add([switch, TRUE])
            self._assumed[lemma] = dimacs(switch)
        return self._assumed[lemma]

    def _violation(self, cube: Cube, frame: Frame) -> Signal:
        if (cube, frame) not in self._violated:
            cubes = self._ground(cube, frame, symmetric=True)
            self._violated[cube, frame] = self._graph.any(map(self._graph.all, cubes))
        return self._violated[cube, frame]

    def _ground(self, cube: Cube, frame: Frame, symmetric: bool) -> Iterator[list[Signal]]:
        """The instances of the cube; only one of those that are `symmetric` to each other."""
        instance, domains = self._instance, list(cube.domains.items())

        def extended(chosen: dict[int, int], signals: list[Signal]) -> Iterator[list[Signal]]:
            for atom, variables, positive in cube.stages[len(chosen)]:
                signal = instance.signal(atom, map(chosen.__getitem__, variables), frame)
                signals = [*signals, signal ^ (not positive)]
            if FALSE in signals:
                return
            if len(chosen) == len(domains):
                yield signals
                return
            variable, domain = domains[len(chosen)]
            elements = instance.elements(domain)
            if symmetric and instance.is_symmetric(domain):
                elements = elements[: len(set(chosen.values()).intersection(elements)) + 1]
            for element in elements:
                yield from extended({**chosen, variable: element}, signals)

        return extended({}, [])
