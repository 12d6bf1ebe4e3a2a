"""Verdicts: the answers of engines. A closed union, matched exhaustively."""

from dataclasses import dataclass, field

from quorate.system.systems import Lemma
from quorate.system.traces import Trace


@dataclass(frozen=True)
class Proved:
    """The property holds for runs of any length, because the inductive `invariant` implies it. If
    it is `reduced`, the invariant is about the reduced system and query
    (`quorate.system.transforms`)."""

    invariant: tuple[Lemma, ...]
    engine: str
    reduced: bool = False


@dataclass(frozen=True)
class Refuted:
    """The verdict that `trace` violates the property. If `shortest`, no shorter trace does."""

    trace: Trace
    engine: str
    shortest: bool


@dataclass(frozen=True)
class HoldsTo:
    """The verdict that no counterexample has at most `depth` steps. Longer ones may exist."""

    depth: int
    engine: str
    obstacle: str = field(default="", compare=False)
    """Why more time would not help, and what to try instead. Empty if more time may help."""


@dataclass(frozen=True)
class Unknown:
    """The verdict that the property was neither proved nor refuted, with the reason."""

    reason: str
    engine: str


Verdict = Proved | Refuted | HoldsTo | Unknown
