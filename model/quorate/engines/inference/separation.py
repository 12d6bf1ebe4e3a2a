"""Finds a short cube that one state satisfies and no sample does.

The literals that are true in the state are numbered, and sets of them are bit masks. A sample, with
an element of its own for each element of the state, differs from the state in some literals, and a
cube must have one of those. So a shortest cube is a minimum hitting set. Only the samples that
refute a cube that was tried are turned into such differences.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from itertools import islice
from random import Random

from quorate.engines.aig import Signal
from quorate.engines.inference.atoms import Atom, Cube, Literal
from quorate.engines.inference.instance import Instance, State
from quorate.engines.inference.samples import Lanes, Samples, bits, evaluate, with_negations

_NODES = 20_000
"""Of the search for a shortest cube. After that, a greedy one will do."""
_ALTERNATIVES = 6
_NEAREST = 400


class Separator:
    """Finds cubes that separate a state of one instance from the `samples`, which may grow. Samples
    that refuted a cube are rare in some way, and are added to `witnesses`. No cube names a
    `hidden` element."""

    def __init__(
        self,
        instance: Instance,
        atoms: Sequence[Atom],
        samples: Callable[[], Iterable[Samples]],
        witnesses: list[tuple[Samples, Lanes]],
        hidden: Set[int] = frozenset(),
    ) -> None:
        self._instance, self._samples, self._witnesses = instance, samples, witnesses
        self._random = Random(0)
        self._atoms: list[tuple[Atom, list[tuple[int, ...]]]] = []
        self._signals: list[int] = []
        for atom in sorted(atoms, key=lambda atom: atom.cost):
            # Of a == b and b == a, one is enough.
            rows = {
                (s, frozenset(row)): row
                for row, s in instance.signals(atom).items()
                if hidden.isdisjoint(row)
            }
            self._atoms.append((atom, list(rows.values())))
            self._signals += [signal for signal, _ in rows]
        self._ground = [(atom, row) for atom, rows in self._atoms for row in rows]
        self._gates = instance.graph.new_gates(self._signals, set())
        self._domains = dict.fromkeys(p.domain for atom in atoms for p in atom.parameters)
        self._rows: list[int] = []
        """For some samples, the atoms that are true."""
        self._true = self._nodes = 0
        self._open: list[list[int]] = []
        """For each depth of the search, the differences that no chosen literal is in."""

    def cube(self, state: State, longest: int, ignored: Set[Signal] = frozenset()) -> Cube | None:
        """Finds a cube of at most `longest` literals that separates the state, or returns None.
        Its literals read none of the `ignored` latches."""
        values = with_negations({x: int(x in state) for x in self._instance.latches}, 1)
        evaluate(self._gates, values, 1)
        self._true = sum(values[signal] << place for place, signal in enumerate(self._signals))
        differences = sorted((row ^ self._true for row in self._rows), key=int.bit_count)
        self._open, self._nodes = [differences[:_NEAREST]], _NODES
        reads = set(ignored)
        for gate, left, right in self._gates if ignored else ():
            if left & ~1 in reads or right & ~1 in reads:
                reads.add(gate)
        everything = sum(1 << place for place, x in enumerate(self._signals) if x & ~1 not in reads)
        sets = list[int]()
        for length in range(1, longest + 1):
            sets = list(islice(self._exact(0, everything, length), _ALTERNATIVES))
            if sets or self._nodes <= 0 or 0 in self._open[0]:
                break
            self._open[0].sort(key=int.bit_count)
        if not sets and self._nodes <= 0 and not ignored:
            del self._open[1:]
            sets = [s for _ in range(3) if (s := self._greedy()) and s.bit_count() <= longest]
        return min(map(self._cube, sets), key=lambda cube: cube.cost, default=None)

    def _exact(self, chosen: int, allowed: int, more: int) -> Iterator[int]:
        differences = self._open[-1]
        if more == 1:
            yield from self._completed(chosen, allowed, differences)
            return
        if not differences and self._refuted(chosen) is None:
            return
        for literal in bits(min((d & allowed for d in differences[:12]), key=int.bit_count)):
            self._nodes -= 1 if more == 2 else 4
            if self._nodes <= 0:
                return
            allowed ^= literal
            if more == 2:
                common = allowed
                for difference in differences:
                    if not difference & literal and not (common := common & difference):
                        break
                else:
                    yield from self._completed(chosen | literal, common, ())
            else:
                self._open.append([d for d in differences if not d & literal])
                yield from self._exact(chosen | literal, allowed, more - 1)
                self._open.pop()

    def _completed(self, chosen: int, allowed: int, differences: Iterable[int]) -> Iterator[int]:
        for difference in differences:
            allowed &= difference
        while allowed:
            literal = allowed & -allowed
            refutation = self._refuted(chosen | literal)
            if refutation is None:
                self._nodes = min(self._nodes, _NODES // 20)
                yield chosen | literal
            allowed &= ~literal if refutation is None else refutation

    def _greedy(self) -> int:
        """0 if a sample does not differ from the state."""
        chosen, differences = 0, self._open[0]
        while (missed := [d for d in differences if not d & chosen]) or (
            self._refuted(chosen) is not None
        ):
            if missed:
                options = list(bits(min(missed, key=int.bit_count)))
                if not options:
                    return 0
                self._random.shuffle(options)
                chosen |= min(options, key=lambda x: sum(not d & x for d in missed))
        for literal in reversed(list(bits(chosen))):
            fewer = chosen ^ literal
            if all(d & fewer for d in differences) and self._refuted(fewer) is None:
                chosen = fewer
        return chosen

    def _cube(self, literals: int) -> Cube:
        ground = ((self._ground[x.bit_length() - 1], bool(self._true & x)) for x in bits(literals))
        return Cube(tuple(Literal(atom, row, positive) for (atom, row), positive in ground))

    def _refuted(self, literals: int) -> int | None:
        """The difference to a sample that satisfies the cube, None if there is none."""
        self._instance.spend()
        self._nodes -= 20
        cube = self._cube(literals)
        for samples in sorted(self._samples(), key=lambda s: s.instance is not self._instance):
            if satisfied := samples.satisfying(cube):
                difference = self._difference(samples, *satisfied)
                self._rows.append(difference ^ self._true)
                for differences in self._open:
                    differences.append(difference)
                return difference
        return None

    def _difference(self, samples: Samples, chosen: Mapping[int, int], lanes: Lanes) -> int:
        """The state's difference from a lane that agrees with it as far as possible."""
        images = dict(chosen)
        for domain in self._domains:
            ours, theirs = self._instance.elements(domain), samples.instance.elements(domain)
            for element in ours:
                if element not in images:
                    unused = [image for image in theirs if image not in images.values()]
                    place = theirs.start + element - ours.start
                    images[element] = min(unused or theirs, key=lambda image: abs(image - place))
        image_of, difference, literal = images.__getitem__, 0, 1
        for atom, rows in self._atoms:
            table = samples.table(atom)
            for row in rows:
                agree = lanes & table[tuple(map(image_of, row))]
                if not self._true & literal:
                    agree ^= lanes
                if agree:
                    lanes = agree
                else:
                    difference |= literal
                literal <<= 1
        self._witnesses.append((samples, lanes & -lanes))
        return difference
