"""Proof obligations: formulas, and what a solver must say about them for a proof to be valid."""

import enum
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property

from quorate.evidence.cores import SuggestedCores
from quorate.system import Definition, Formula, Variable
from quorate.system.counting.bit_laws import Use
from quorate.system.terms import identity
lazy from quorate.system.smtlib import script

SAT, UNSAT = "sat", "unsat"


class Role(enum.Enum):
    """What an obligation is for."""

    START = "start"
    INITIATION = "initiation"
    CONSECUTION = "consecution"
    THEOREM = "theorem"
    IMPLICATION = "implication"
    EACH_STEP = "each step"
    PROGRESS = "progress"


@dataclass(frozen=True)
class Obligation:
    """Formulas that must be unsatisfiable together or, with `satisfiable`, must not be. `instances`
    names the theorems that some of them are instances of. If it is `written_out`, defined functions
    are replaced by their definitions."""

    role: Role
    name: str
    formulas: tuple[Formula, ...]
    instances: tuple[str, ...] = ()
    written_out: bool = False
    satisfiable: bool = False
    core: tuple[Formula, ...] = ()
    """Some of the formulas, which may be unsatisfiable by themselves, and which other obligations
    have too. A hint for the proof checker, which does not trust it."""
    inputs: tuple[Variable, ...] = ()
    """The inputs of the step. A hard obligation is split into cases by one of them."""

    @property
    def expected(self) -> str:
        """What a solver must say."""
        return SAT if self.satisfiable else UNSAT

    @cached_property
    def identities(self) -> frozenset[int]:
        """The formulas' identities. z3 has each term once, so equal identities mean equal terms."""
        return frozenset(map(identity, self.formulas))

    def to_smt2(self) -> str:
        """The obligation as an SMT-LIB 2 file, which any SMT solver can check."""
        used = (f"uses an instance of the theorem: {name}" for name in self.instances)
        return script(self.formulas, [self.name, f"expected: {self.expected}", *used])


@dataclass(frozen=True)
class Exemption:
    """An obligation that a reader might expect but that is not needed: its name, and why."""

    name: str
    because: str


_KEPT = 5_000
"""The number of obligations to remember. After that, the oldest are forgotten."""

_KEPT_OF_A_GOAL = 4


@dataclass
class Discharged:
    """Obligations that were discharged together with the definitions under which they were.

    Two clusters of three nodes differ only in names, which formulas do not contain. A cluster that
    is asked to survive a crash keeps most of its lemmas. What a solver found out about a formula
    holds wherever the formula comes from. And formulas that are unsatisfiable stay so together with
    further ones, such as the lemmas of a system with fewer runs.
    """

    _kept: dict[object, Obligation] = field(default_factory=dict)
    _by_goal: dict[object, deque[Obligation]] = field(default_factory=dict)
    """The unsatisfiable ones by their last formula, which denies what is to be shown."""
    _laws: dict[object, tuple[Obligation, Sequence[Use]]] = field(default_factory=dict)
    """Those that are unsatisfiable only with laws of counting, which a certificate must add."""
    cores: SuggestedCores = field(default_factory=SuggestedCores, compare=False)
    """What proofs for any size have found out."""

    @property
    def has_laws(self) -> bool:
        return bool(self._laws)

    def add_laws(
        self, obligation: Obligation, definitions: Sequence[Definition], uses: Sequence[Use]
    ) -> None:
        self._laws[_ordered_key(obligation, definitions)] = obligation, uses

    def laws(
        self, obligation: Obligation, definitions: Sequence[Definition]
    ) -> Sequence[Use] | None:
        """The laws that discharged the obligation, or None if it was not discharged with laws."""
        known = self._laws.get(_ordered_key(obligation, definitions)) if self._laws else None
        return known[1] if known else None

    def add(self, obligation: Obligation, definitions: Sequence[Definition]) -> None:
        # Keeps the obligation with its terms, because z3 reuses the identities of freed ones.
        self._kept[_key(obligation, definitions)] = obligation
        if not obligation.satisfiable:
            goal = _goal(obligation, definitions)
            self._by_goal.setdefault(goal, deque(maxlen=_KEPT_OF_A_GOAL)).append(obligation)
        for kept in (self._kept, self._by_goal):
            if len(kept) > _KEPT:
                del kept[next(iter(kept))]

    def has(self, obligation: Obligation, definitions: Sequence[Definition]) -> bool:
        """The same was to be found of the same formulas, whatever it was called; or a part of them
        was found to be unsatisfiable."""
        if _key(obligation, definitions) in self._kept:
            return True
        similar = (
            () if obligation.satisfiable else self._by_goal.get(_goal(obligation, definitions), ())
        )
        return any(earlier.identities <= obligation.identities for earlier in similar)


def _key(obligation: Obligation, definitions: Sequence[Definition]) -> object:
    return _equations(definitions), obligation.expected, obligation.identities


def _ordered_key(obligation: Obligation, definitions: Sequence[Definition]) -> object:
    return _equations(definitions), *map(identity, obligation.formulas)


def _goal(obligation: Obligation, definitions: Sequence[Definition]) -> object:
    return _equations(definitions), *map(identity, obligation.formulas[-1:])


def _equations(definitions: Sequence[Definition]) -> object:
    return tuple(definition.nodes for definition in definitions)
