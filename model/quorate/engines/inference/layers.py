"""The order in which a search prefers the kinds of lemma.

Most lemmas of a protocol like Paxos are local: they are about one voter and its messages, and hold
whatever counts as a quorum. If those are preferred, the few about quorums can be guessed.
"""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from quorate.engines.inference.atoms import Atom, Cube, as_atom, inner, total_orders
from quorate.engines.inference.ballots import Ballots
from quorate.engines.inference.quorums import Quorums, Shape
from quorate.engines.inference.samples import Samples
from quorate.system.first_order import terms as fo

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
    a step break the goal. It has one of the `required` atoms, if there are any."""

    atoms: tuple[Atom, ...]
    longest: int
    voters: int | None = None
    relaxed: Sequence[Samples] = ()
    is_focused: bool = False
    required: tuple[Atom, ...] = ()


def layers_and_guesses(
    quorums: Quorums,
    atoms: Callable[[int], Sequence[Atom]],
    sampled: Callable[[fo.FirstOrderSystem, Shape], Sequence[Samples]],
) -> tuple[Sequence[Layer], Sequence[Cube]]:
    """The layers, best first, and the lemmas to start with. Both are empty if nobody votes."""
    system = quorums.system
    shapes = _GUESSING_SHAPES if quorums.voters and quorums.orders else ()
    samples = [samples for shape in shapes for samples in sampled(system, shape)]
    if not samples:
        return (), ()
    simple = [x for x in atoms(1) if not x.formula.height or _is_voter_and_ballot(x, quorums)]
    ballots = Ballots(quorums, simple, samples)
    if not ballots.lemmas:
        return (), ()
    orders = set(total_orders(system))
    local = tuple(x for x in simple if not x.cost or x.formula.data in orders or x.formula.height)
    reports = filter(None, (_any_report(symbol, quorums) for symbol in system.variables))
    counts = (x for x in atoms(0) if x.formula.height == 1 and x.formula.symbols <= quorums.counted)
    about_quorums = (*ballots.atoms, *counts)
    with_quorums = (*local, *about_quorums)
    relaxed = [samples for shape in _RELAXED_SHAPES for samples in sampled(quorums.relaxed, shape)]
    voters = max(
        sum(inner(domain) in quorums.voters for domain in (*symbol.arguments, symbol.result))
        for symbol in system.variables
    )
    layers = (
        Layer(local, 2, voters, relaxed),
        Layer(with_quorums, 2, voters, is_focused=True, required=about_quorums),
        Layer(local, 6, voters, relaxed, is_focused=True),
        Layer(local, 3, voters, relaxed),
        Layer(with_quorums, 2, voters, required=about_quorums),
        Layer((*local, *reports), 6, voters, relaxed),
        Layer(with_quorums, 5, voters - 1),
        Layer(local, 3, voters + 1, relaxed),
    )
    return layers, ballots.lemmas


def _is_voter_and_ballot(atom: Atom, quorums: Quorums) -> bool:
    """Whether it is like "the voter has joined a ballot above this one"."""
    domains = {parameter.domain for parameter in atom.parameters}
    is_pair = len(atom.parameters) == 2 and domains & quorums.voters and domains & {*quorums.orders}
    return bool(is_pair) and atom.formula.op in (fo.Op.EXISTS, fo.Op.FORALL)


def _any_report(message: fo.Symbol, quorums: Quorums) -> Atom | None:
    """For a message that reports an earlier ballot, the atom that it reports any."""
    variables = [*map(fo.fresh, message.arguments)]
    ballots = [place for place, x in enumerate(variables) if x.domain in quorums.orders]
    if len(ballots) < 2 or message.result != fo.Truth():
        return None
    formula = message(*variables)
    for variable in variables[ballots[1] :]:
        if variable.domain not in quorums.voters:
            formula = fo.bind(fo.Op.EXISTS, variable, formula)
    return as_atom(formula)
