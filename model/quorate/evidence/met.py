"""Remembers which obligations were met, since similar systems have many of them in common.

Two clusters of three nodes differ only in names, which formulas do not contain. A cluster that is
asked to survive a crash keeps most of its lemmas. What a solver found out about a formula holds
wherever the formula comes from.
"""

from collections.abc import Sequence
from dataclasses import field

from quorate.evidence.obligation import Obligation
from quorate.system import Definition
from quorate.system.terms import identity
from quorate.values import dataclass

_KEPT = 10_000
"""The number of obligations to remember. After that, the oldest are forgotten."""


@dataclass
class Met:
    """Obligations that were met together with the definitions under which they were."""

    _kept: dict[object, Obligation] = field(default_factory=dict)

    def add(self, obligation: Obligation, definitions: Sequence[Definition]) -> None:
        # Keeps the obligation with its terms, because z3 reuses the identities of freed ones.
        self._kept[_key(obligation, definitions)] = obligation
        if len(self._kept) > _KEPT:
            del self._kept[next(iter(self._kept))]

    def has(self, obligation: Obligation, definitions: Sequence[Definition]) -> bool:
        """The same was to be found of the same formulas, whatever it was called."""
        return _key(obligation, definitions) in self._kept


def _key(obligation: Obligation, definitions: Sequence[Definition]) -> object:
    """z3 has each term once, so terms at the same place are the same."""
    formulas = frozenset(map(identity, obligation.formulas))
    return tuple(definition.nodes for definition in definitions), obligation.expected, formulas
