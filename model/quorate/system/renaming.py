"""Compares systems and properties whose variables and actions have different names."""

from collections.abc import Mapping
from dataclasses import fields, is_dataclass, replace
from functools import cached_property
from typing import Any

import z3

from quorate.system.connectives import replaced
from quorate.system.definitions import Definition
from quorate.system.systems import System
from quorate.system.variables import Bits, Enumeration, Single, Term, Variable

_IGNORED = {"name", "label", "about", "lemmas", "symmetries", "instances"}
"""Fields that only describe a part, or help to find a proof."""


class Renaming:
    """Gives each variable, input and action of `old` the name at the same place in `new`.

    Raises `ValueError` if their numbers differ.
    """

    def __init__(self, old: System, new: System) -> None:
        self._systems = old, new
        self.names = dict(zip(_names(old), _names(new), strict=True))
        self._terms: list[tuple[Term, Term]] = []
        for variable in _variables(old):
            if (renamed := replace(variable, name=self.names[variable.name])) != variable:
                self._terms += (variable.term, renamed.term), (variable.next, renamed.next)

    @cached_property
    def systems_match(self) -> bool:
        return self.matches(*self._systems)

    def matches(self, old: Any, new: Any) -> bool:
        """Whether the renaming turns one system, property or part of them into the other."""
        if type(old) is not type(new):
            return False
        match old:
            case z3.ExprRef():
                is_same = replaced(old, self._terms).eq(new)
            case str():
                is_same = self.names.get(old, old) == new
            case Variable():
                is_same = self.matches((old.name, old.sort), (new.name, new.sort))
            case Enumeration() | Bits() | Single():
                is_same = len(old.names) == len(new.names)
            case Definition():
                is_same = old.nodes == new.nodes
            case Mapping():
                is_same = self.matches((*old.items(),), (*new.items(),))
            case tuple():
                is_same = len(old) == len(new) and all(map(self.matches, old, new))
            case _ if is_dataclass(old):
                names = (field.name for field in fields(old) if field.name not in _IGNORED)
                is_same = all(self.matches(getattr(old, n), getattr(new, n)) for n in names)
            case _:
                is_same = old == new
        return bool(is_same)


def _variables(system: System) -> list[Variable]:
    inputs = (variable for action in system.actions for variable in action.inputs)
    return [*dict.fromkeys((*system.variables, *inputs))]


def _names(system: System) -> list[str]:
    return [*dict.fromkeys((*(variable.name for variable in _variables(system)), *system.action))]
