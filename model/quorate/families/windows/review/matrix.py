"""The table of what the cluster survives: each incident alone, and each pair."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace

from quorate.families.windows.membership.simulation.fault_simulator import Impact
from quorate.text import capital

TIMING, PARTLY = "timing", "partly"


@dataclass(frozen=True)
class MatrixCell:
    """A cell of the matrix, with the `anchor` of its counterexample if the page shows one."""

    impact: Impact
    anchor: str | None = None


@dataclass(frozen=True)
class PairCell:
    """What happens after two incidents.

    `in_turn` is for one after the other, with time to settle between them. `at_once` is for both
    together; None if that is known to be no worse. `without` names groups
    that may have no node left, though each incident alone leaves them one. `then` says what else is
    true after one and then the other. `second` describes the second incident if it differs from
    what the column says, as when another one of several alike nodes fails. If `cut_off`, the only
    node that still runs may be one that is cut off. A pair `stops_role` if any group may have no
    node left.
    """

    in_turn: MatrixCell
    at_once: MatrixCell | None
    without: str = ""
    then: tuple[str, ...] = ()
    second: str = ""
    cut_off: bool = False
    stops_role: bool = False

    @property
    def word(self) -> str:
        """The worst that is true of the pair, as `Matrix.legend` explains it."""
        impact = self.in_turn.impact
        if impact.is_stop or impact is Impact.UNKNOWN:
            return impact.value
        if self.at_once is not None:
            return TIMING if self.at_once.impact.is_stop else Impact.UNKNOWN.value
        return self.word_in_turn

    @property
    def word_in_turn(self) -> str:
        """The worst that is true if the cluster settles between the two."""
        has_outage = self.without or self.stops_role or self.cut_off
        is_partly = self.in_turn.impact is Impact.RUNS_ON and has_outage
        return PARTLY if is_partly else self.in_turn.impact.value

    @property
    def anchor(self) -> str | None:
        """Where the page shows a run in which the cluster stops."""
        return self.in_turn.anchor or (self.at_once.anchor if self.at_once else None)

    @property
    def impacts(self) -> tuple[Impact, ...]:
        return tuple(cell.impact for cell in (self.in_turn, self.at_once) if cell is not None)


type Consequence = tuple[tuple[Impact, str], tuple[str, ...]]
"""What becomes of the cluster with its word in the legend, and what else is true then, in words."""


@dataclass(frozen=True)
class MatrixRow:
    """A row of incidents with the same effect. `name` is their short heading, and `happens` has a
    clause for each; `example` is one for the first alone. `alone` is the effect of one of them, and
    `then` describes it in words. `after` has a cell for each row of the table: what happens after
    this and then that. If `partly`, a group may have no node left after one of them, or the only
    node that still runs may be the one that is cut off."""

    name: str
    happens: tuple[str, ...]
    example: str
    alone: MatrixCell
    then: tuple[str, ...]
    after: tuple[PairCell, ...]
    partly: bool = False

    @property
    def word(self) -> str:
        """The worst that is true of one incident alone, as `Matrix.legend` explains it."""
        return (
            PARTLY
            if self.partly and self.alone.impact is Impact.RUNS_ON
            else self.alone.impact.value
        )

    @property
    def consequences(self) -> str:
        """Name a possible outage first, because `then` is about the cases without one."""
        may_stop = self.alone.impact.is_stop and self.goes_on
        return ("the cluster can go down; otherwise " if may_stop else "") + "; ".join(self.then)

    @property
    def goes_on(self) -> bool:
        """Whether something is left that could fail as well."""
        return self.alone.impact is not Impact.STOPS

    @property
    def text(self) -> str:
        return ", or ".join(self.happens)


@dataclass(frozen=True)
class Stopping:
    """One fault that stops the cluster, or two, in words. Two may do so only `at_once`: if the
    cluster has time to settle between them, it runs on."""

    happens: str
    faults: int
    at_once: bool = False
    has_others: bool = False
    """As few other faults stop it too."""


@dataclass(frozen=True)
class Matrix:
    """Everything that one or two incidents can do to the cluster. `lost` says what it means that it
    stops. `any_two_stop` says that it stops whichever two nodes crash at once. `storage_may_fail`
    says that a shared risk may also take down storage, which nobody examined."""

    lost: str
    rows: tuple[MatrixRow, ...]
    any_two_stop: bool = False
    storage_may_fail: bool = False

    @property
    def smallest(self) -> Stopping | None:
        """The first of the fewest faults that stop the cluster or may stop it; None if no two do.
        Nodes come first in the table, and sites after them."""
        alone = [Stopping(row.example, 1) for row in self.rows if row.alone.impact.is_stop]
        stoppings = alone or self._stopping_pairs()
        return replace(stoppings[0], has_others=len(stoppings) > 1) if stoppings else None

    def _stopping_pairs(self) -> Sequence[Stopping]:
        """The pairs that stop the cluster, each in the first order in which it does."""
        pairs = dict[frozenset[int], Stopping]()
        for row, first in enumerate(self.rows):
            for column, (second, cell) in enumerate(zip(self.rows, first.after, strict=True)):
                pair = frozenset((row, column))
                then = cell.second or second.example
                if cell.in_turn.impact.is_stop:
                    pairs.setdefault(pair, Stopping(f"{first.example}, and then {then}", 2))
                elif cell.word == TIMING and not second.after[row].in_turn.impact.is_stop:
                    both = f"{first.example}, and at the same time {then}"
                    happens = "any two nodes crash at once" if self.any_two_stop else both
                    pairs.setdefault(pair, Stopping(happens, 2, at_once=True))
        return list(dict.fromkeys(pairs.values()))

    def after_two(
        self,
    ) -> Iterator[tuple[int, MatrixRow, Mapping[Consequence, Sequence[MatrixRow]]]]:
        """The numbered rows, each with its second incidents grouped by their consequences. Equal
        texts are joined."""
        for number, first in enumerate(self.rows, 1):
            following: dict[Consequence, list[MatrixRow]] = {}
            for second, cell in zip(self.rows, first.after, strict=True):
                if first.goes_on and cell.then:
                    impact = cell.in_turn.impact, cell.word_in_turn
                    following.setdefault((impact, cell.then), []).append(second)
            if following:
                yield number, first, following

    @property
    def legend(self) -> Mapping[str, str]:
        """The words that occur in the two tables, with their meanings."""
        meanings = {
            Impact.RUNS_ON.value: "The cluster keeps running.",
            PARTLY: (
                "The cluster keeps running, but possibly only on an isolated node, or with a "
                "role down because no node can host it."
            ),
            TIMING: (
                "The cluster can stop if the second fault happens before it has reacted to the "
                "first."
            ),
            Impact.MAY_STOP.value: (
                "The cluster stops in some cases, such as when a certain node holds the witness."
            ),
            Impact.STOPS.value: f"{capital(self.lost)}.",
            Impact.NOTHING_LEFT.value: (
                "No component is left for the fault to affect, or the cluster refuses the "
                "planned stop."
            ),
            Impact.UNKNOWN.value: "The result is unknown, because the check ran out of time.",
        }
        words = {row.word for row in self.rows}
        cells = [cell for row in self.rows if row.goes_on for cell in row.after]
        words |= {cell.word for cell in cells} | {c.word_in_turn for c in cells if c.then}
        return {word: meaning for word, meaning in meanings.items() if word in words}

    @property
    def may_run_cut_off(self) -> bool:
        """Whether some pair may leave only an isolated node running."""
        return any(cell.cut_off for row in self.rows for cell in row.after)

    @property
    def alone_is_decided(self) -> bool:
        """Whether the effect of every single incident is known."""
        return all(row.alone.impact is not Impact.UNKNOWN for row in self.rows)

    @property
    def decided(self) -> bool:
        """Whether everything is known."""
        pairs = (impact for row in self.rows for cell in row.after for impact in cell.impacts)
        return self.alone_is_decided and Impact.UNKNOWN not in pairs
