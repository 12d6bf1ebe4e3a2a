"""States of an instance from random runs. Thousands are simulated and searched at once: each bit of
an integer, its lane, belongs to one state."""

from collections import Counter, defaultdict
from collections.abc import Container, Iterable, Iterator, Mapping, Sequence, Set
from functools import cached_property, reduce
from itertools import chain
from operator import or_
from random import Random

from quorate.engines.inference.atoms import Atom, Cube
from quorate.system.first_order.terms import Domain, Members, Numbers
lazy from quorate.engines.aig import FALSE, TRUE, Aig, Gate, Signal
lazy from quorate.engines.inference.instance import Instance, State, Step

type Lanes = int
type Values = dict[Signal, Lanes]


def evaluate(gates: Iterable[Gate], values: Values, everywhere: Lanes) -> None:
    for gate, left, right in gates:
        values[gate] = lanes = values[left] & values[right]
        values[gate + 1] = everywhere ^ lanes


def with_negations(latches: Mapping[Signal, Lanes], everywhere: Lanes) -> Values:
    negations = {latch + 1: everywhere ^ lanes for latch, lanes in latches.items()}
    return {FALSE: 0, TRUE: everywhere, **latches, **negations}


class Samples:
    """`count` states of an instance, as the lanes in which each latch is true. If they come from
    so many `runs`, a run's next state is that many lanes further."""

    def __init__(
        self, instance: Instance, latches: Mapping[Signal, Lanes], count: int, runs: int = 0
    ) -> None:
        self.instance, self.latches, self.count, self._runs = instance, latches, count, runs
        self._everywhere = (1 << count) - 1
        self._tables: dict[Atom, Mapping[tuple[int, ...], Lanes]] = {}

    def __add__(self, other: Samples) -> Samples:
        latches = {x: lanes | other.latches[x] << self.count for x, lanes in self.latches.items()}
        return Samples(self.instance, latches, self.count + other.count)

    @cached_property
    def _values(self) -> Values:
        return with_negations(self.latches, self._everywhere)

    def table(self, atom: Atom) -> Mapping[tuple[int, ...], Lanes]:
        """The states in which the atom holds, for all elements."""
        if atom not in self._tables:
            self.instance.spend()
            signals = self.instance.signals(atom)
            gates = self.instance.graph.new_gates(signals.values(), set())
            values = dict(self._values) if gates else self._values
            evaluate(gates, values, self._everywhere)
            self._tables[atom] = {row: values[signal] for row, signal in signals.items()}
        return self._tables[atom]

    def changes(self, atom: Atom) -> tuple[bool, bool]:
        """Whether the atom ever becomes true in a run, and whether it ever becomes false."""
        has_next = self._everywhere >> self._runs
        steps = [(lanes & has_next, lanes >> self._runs) for lanes in self.table(atom).values()]
        return any(new & ~old for old, new in steps), any(old & ~new for old, new in steps)

    def state(self, lanes: Lanes) -> State:
        """The state in the first of the lanes."""
        lane = lanes & -lanes
        return frozenset(latch for latch, true in self.latches.items() if true & lane)

    def satisfying(self, cube: Cube) -> tuple[dict[int, int], Lanes] | None:
        """Elements for the variables of the cube, and the states in which they satisfy it."""
        stages = [[(self.table(a), v, p) for a, v, p in stage] for stage in cube.stages]
        variables = [(v, self.instance.elements(domain)) for v, domain in cube.domains.items()]
        chosen: dict[int, int] = {}
        element_of = chosen.__getitem__

        def extended(depth: int, lanes: Lanes) -> Lanes:
            for table, arguments, positive in stages[depth]:
                true = lanes & table[tuple(map(element_of, arguments))]
                lanes = true if positive else lanes ^ true
                if not lanes:
                    return 0
            if depth == len(variables):
                return lanes
            variable, elements = variables[depth]
            # Its own number first: that state is likely to be near the one that the cube is from.
            for element in sorted(elements, key=variable.__ne__):
                chosen[variable] = element
                if satisfied := extended(depth + 1, lanes):
                    return satisfied
            return 0

        lanes = extended(0, self._everywhere)
        return (chosen, lanes) if lanes else None


class _Action:
    """Draws inputs that satisfy the guard. Where a conjunct of it is false, only inputs that it
    reads are drawn again: the entries of tables if it reads any, and those that few other conjuncts
    read."""

    def __init__(self, graph: Aig, step: Step) -> None:
        self.step, self._guard = step, graph.new_gates([step.guard], set())
        self._writes = graph.new_gates(step.writes.values(), set())
        groups = (*step.entries, *step.scalars)
        reads = {signal // 2: 1 << n for n, group in enumerate(groups) for signal in group}
        for gate, left, right in self._guard:
            reads[gate // 2] = reads.get(left // 2, 0) | reads.get(right // 2, 0)
        operands, conjuncts = {gate: pair for gate, *pair in self._guard}, [step.guard]
        for conjunct in conjuncts:
            conjuncts += operands.pop(conjunct, ())
        inner = {gate for gate, *_ in self._guard} - operands.keys()
        by_inputs, entries = dict[int, list[Signal]](), (1 << len(step.entries)) - 1
        for conjunct in dict.fromkeys(c for c in conjuncts if c not in inner):
            read = reads.get(conjunct // 2, 0)
            by_inputs.setdefault(read & entries or read, []).append(conjunct)
        readers = Counter(group for inputs in by_inputs for group in bits(inputs))
        self._conjuncts: list[tuple[list[int], list[Signal]]] = []
        for inputs, signals in by_inputs.items():
            fewest = min(map(readers.__getitem__, bits(inputs)), default=0)
            redrawn = [x.bit_length() - 1 for x in bits(inputs) if readers[x] <= 2 * fewest]
            self._conjuncts.append((redrawn, signals))
        self._groups = groups
        self._tries = 1 + min(3 * len(step.scalars), 8)
        if step.entries:
            self._tries += 6
        fields = {signal for _, signals in step.messages for signal in signals}
        self._fields = {n for n, group in enumerate(groups) if fields.intersection(group)}

    def possible(self, values: Values, wanted: Lanes, random: Random, barred: Set[Signal]) -> Lanes:
        """Sets the inputs, and returns the lanes of `wanted` in which the guard then holds. The
        `barred` inputs, which are the last of their groups, stay false if there are others."""
        everywhere = values[TRUE]
        redrawn = [everywhere] * len(self._groups)
        # Sets that are drawn evenly are hardly ever small or large.
        width = everywhere.bit_length()
        skewed, large = random.getrandbits(width), random.getrandbits(width)
        for attempt in range(self._tries):
            received = reduce(or_, (redrawn[place] for place in self._fields), 0)
            message = self._message(values, received, random) if received else {}
            for place, group in enumerate(self._groups):
                if lanes := received if place in self._fields else redrawn[place]:
                    kept, choices = everywhere ^ lanes, len(set(group) - barred) or 1
                    if place in self._fields:
                        parts = [message.get(signal, 0) for signal in group]
                    else:
                        parts = _split(lanes, choices, random) + [0] * (len(group) - choices)
                    if not attempt and len(group) == 2 and place < len(self.step.entries):
                        biased = skewed & (random.getrandbits(width) | random.getrandbits(width))
                        member = parts[1] & ~biased | biased & large
                        parts = [everywhere ^ member, member]
                    new = [values.get(x, 0) & kept | p for x, p in zip(group, parts, strict=True)]
                    for signal, true in zip(group, new, strict=True):
                        values[signal], values[signal ^ 1] = true, everywhere ^ true
            evaluate(self._guard, values, everywhere)
            if 2 * (wanted & values[self.step.guard]).bit_count() >= wanted.bit_count():
                break
            redrawn = [0] * len(self._groups)
            for inputs, conjuncts in self._conjuncts:
                false = reduce(or_, (values[conjunct ^ 1] for conjunct in conjuncts))
                for place in inputs:
                    redrawn[place] |= false
        return wanted & values[self.step.guard]

    def take(self, values: Values, lanes: Lanes, idle: Values) -> None:
        """Updates the state in these lanes, except where one of the inputs is `idle`."""
        for signal in idle.keys() & chain(*self.step.scalars):
            lanes &= ~(values[signal] & idle[signal])
        if lanes:
            evaluate(self._writes, values, values[TRUE])
            writes = self.step.writes.items()
            for latch, flip in [(x, (values[x] ^ values[y]) & lanes) for x, y in writes]:
                values[latch] ^= flip
                values[latch + 1] ^= flip

    def _message(self, values: Values, lanes: Lanes, random: Random) -> Values:
        """Inputs for a message that was sent. Guessing its fields would rarely hit one."""
        messages, inputs = [*self.step.messages], defaultdict[Signal, Lanes](int)
        random.shuffle(messages)
        for is_sent, signals in messages:
            if picked := lanes & values[is_sent]:
                lanes ^= picked
                for signal in signals:
                    inputs[signal] |= picked
        for signal in messages[0][1]:
            inputs[signal] |= lanes
        return inputs


class Simulator:
    def __init__(self, instance: Instance, random: Random) -> None:
        self._instance, self._random = instance, random
        self._actions = [_Action(instance.graph, step) for step in instance.steps]

    def run(
        self, starts: Sequence[State], width: int, rounds: int, ballots: Container[Domain] = ()
    ) -> Samples:
        """Simulates `width` runs, a multiple of 8. A round tries every action.

        If there are `ballots`, each becomes available in turn, for so many rounds. The runs would
        otherwise soon pick the highest ballot, after which little happens in the lower ones.
        """
        random, everywhere = self._random, (1 << width) - 1
        latches = dict.fromkeys(self._instance.latches, 0)
        for state, lanes in zip(starts, _shares(len(starts), width), strict=False):
            for latch in state:
                latches[latch] |= lanes
        values, count = with_negations(latches, everywhere), width
        sampled = {x: [lanes.to_bytes(width // 8, "little")] for x, lanes in latches.items()}
        for barred, idle in self._phases(width, ballots) if ballots else [(set(), {})]:
            # Each run takes some actions rarely, or those that reset the state would dominate.
            actions = [(action, random.getrandbits(width)) for action in self._actions]
            for number in range(1, rounds + 1):
                self._instance.spend()
                random.shuffle(actions)
                for action, frequent in actions:
                    rarely = _quarter(width, random)
                    active = everywhere if ballots else random.getrandbits(width)
                    wanted = active & (frequent | rarely)
                    action.take(values, action.possible(values, wanted, random, barred), idle)
                if not ballots or number % 4 == 0:
                    count += width
                    for latch, parts in sampled.items():
                        parts.append(values[latch].to_bytes(width // 8, "little"))
        joined = {x: int.from_bytes(b"".join(parts), "little") for x, parts in sampled.items()}
        return Samples(self._instance, joined, count, width)

    def _phases(
        self, width: int, ballots: Container[Domain]
    ) -> Iterator[tuple[Set[Signal], Values]]:
        """For each ballot, yields the inputs that name a higher one, and the runs in which each
        input is idle, because its member sits out."""
        instance, random = self._instance, self._random
        members = {
            signal: (symbol.result, member)
            for action, step in zip(instance.system.actions, instance.steps, strict=True)
            for symbol in action.parameters
            if isinstance(symbol.result, Members | Numbers) and not symbol.arguments
            for member, signal in step.frame.tables[symbol][()].items()
        }
        ranks = {signal: rank for signal, (sort, rank) in members.items() if sort in ballots}
        for highest in sorted(set(ranks.values())) or [0]:
            idle = {member: _quarter(width, random) for member in members.values()}
            barred = {signal for signal, rank in ranks.items() if rank > highest}
            yield barred, {signal: idle[member] for signal, member in members.items()}


def bits(mask: int) -> Iterator[int]:
    while mask:
        lowest = mask & -mask
        yield lowest
        mask ^= lowest


def _quarter(width: int, random: Random) -> Lanes:
    return random.getrandbits(width) & random.getrandbits(width)


def _split(lanes: Lanes, count: int, random: Random) -> list[Lanes]:
    """Distributes the lanes at random among `count` parts."""
    parts = [lanes]
    while len(parts) < count:
        half = parts[0] & random.getrandbits(lanes.bit_length())
        parts += [half, parts.pop(0) ^ half]
    random.shuffle(parts)
    return parts


def _shares(count: int, width: int) -> list[Lanes]:
    """Divides the lanes evenly."""
    return [(1 << width * (n + 1) // count) - (1 << width * n // count) for n in range(count)]
