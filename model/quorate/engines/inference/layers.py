"""The order in which a search prefers the kinds of lemma.

Most lemmas of a protocol like Paxos are local: they are about one voter and its messages, and hold
whatever counts as a quorum. If those are preferred, the few about quorums can be guessed.
"""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from quorate.engines.inference.atoms import Atom, Cube, Vocabulary, inner, total_orders
from quorate.engines.inference.samples import Samples
from quorate.system.first_order import terms as fo
lazy from quorate.engines.inference.ballots import Ballots
lazy from quorate.engines.inference.quorums import Quorums, Shape

SHAPES = (
    ((1, 1, 1), (2, 2, 2), (2, 2, 3), (3, 3, 2), (4, 4, 2), (3, 5, 2)),
    ((3, 4, 3), (5, 3, 2)),
    ((4, 6, 2),),
)
"""The instances of each stage. With fewer than five ballots, a lemma can hold just because a chain
of earlier ballots ends."""
_GUESSING_SHAPES = ((3, 3, 2), (2, 2, 2))
_RELAXED_SHAPES = ((2, 4, 2), (2, 2, 3), (1, 5, 2))


class Layer(NamedTuple):
    """A kind of lemma: its atoms, its greatest length, and how many `voters` it may name. It must
    also hold in the `relaxed` samples. If it `is_focused`, it may read only the variables that let
    a step break the goal."""

    atoms: tuple[Atom, ...]
    longest: int
    voters: int | None = None
    relaxed: Sequence[Samples] = ()
    is_focused: bool = False


def layers_and_guesses(
    quorums: Quorums,
    vocabulary: Vocabulary,
    sampled: Callable[[fo.FirstOrderSystem, Shape], Sequence[Samples]],
) -> tuple[Sequence[Layer], Sequence[Cube]]:
    """The layers, best first, and the lemmas to start with. Both are empty if nobody votes."""
    system = quorums.system
    shapes = _GUESSING_SHAPES if quorums.voters and quorums.orders else ()
    samples = [own for shape in shapes for own in sampled(system, shape)]
    if not samples:
        return (), ()
    simple = [atom for atom in vocabulary.level(1) if not atom.formula.height]
    ballots = Ballots(quorums, simple, samples)
    if not ballots.lemmas:
        return (), ()
    orders = set(total_orders(system))
    local = tuple(atom for atom in simple if not atom.cost or atom.formula.data in orders)
    counts = (atom for atom in vocabulary.level(0) if atom.formula.height == 1)
    about_votes = (atom for atom in counts if atom.formula.symbols <= quorums.counted)
    with_quorums = (*local, *ballots.atoms, *about_votes)
    relaxed = [own for shape in _RELAXED_SHAPES for own in sampled(quorums.relaxed, shape)]
    # A local lemma names no more voters than one message does.
    voters = max(
        sum(inner(domain) in quorums.voters for domain in (*symbol.arguments, symbol.result))
        for symbol in system.variables
    )
    layers = (
        Layer(local, longest=2, voters=voters, relaxed=relaxed),
        Layer(with_quorums, longest=2, voters=voters, is_focused=True),
        Layer(local, longest=6, voters=voters, relaxed=relaxed, is_focused=True),
        Layer(local, longest=3, voters=voters, relaxed=relaxed),
        Layer(with_quorums, longest=2, voters=voters),
        Layer(local, longest=6, voters=voters, relaxed=relaxed),
        Layer(with_quorums, longest=5, voters=voters - 1),
        Layer(local, longest=3, voters=voters + 1, relaxed=relaxed),
    )
    return layers, ballots.lemmas
