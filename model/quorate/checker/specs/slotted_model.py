"""A spec with timestamps in its messages, reduced to a model that can be searched for races."""

from collections.abc import Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from quorate.checker.deciding.inferred import Safety
from quorate.checker.specs.model import SpecModel, sliced
from quorate.engines.arithmetic.slots import NUMBER, SLOT, Slots
from quorate.errors import InputError
from quorate.spec.compiler import CompiledSpec, Property, Reachable
from quorate.spec.instance import SpecInstance
from quorate.system import State
from quorate.system.first_order import terms as fo
from quorate.system.first_order.grounding import TooLarge

_SLOTS = 3
"""The collections of a trace can hold this many different ints at once."""


def needs_slots(instance: SpecInstance) -> bool:
    slice_ = sliced(instance)
    return slice_ is not None and slice_.is_whole


def race_model(instance: SpecInstance, *, errors: bool = False) -> SpecModel:
    return (SlottedModel if needs_slots(instance) else SpecModel)(instance, errors)


@dataclass(frozen=True, eq=False)
class SlottedModel(SpecModel):
    """A spec that only the extended mode compiles. It lacks some steps, so it proves nothing."""

    @cached_property
    def _source(self) -> CompiledSpec:
        slice_ = sliced(self.instance)
        assert slice_ is not None
        return slice_.spec

    @cached_property
    def _slots(self) -> Slots:
        spec = self._source
        return Slots(spec.errors.system if spec.errors else spec.system)

    @cached_property
    def compiled(self) -> CompiledSpec:
        spec = self._source
        try:
            system, claim = self._slots.system, self._slots.claim
            properties = dict[str, Property]()
            for name, own in spec.properties.items():
                if isinstance(own, Safety):
                    properties[name] = claim(own)
                elif isinstance(own, Reachable):
                    properties[name] = replace(own, formula=self._slots.formula(own.formula))
            errors = spec.errors and replace(
                spec.errors, system=system, invariant=claim(spec.errors.invariant)
            )
        except TooLarge as error:
            raise InputError(str(error), self._place(error.symbol)) from None
        return replace(spec, system=system, properties=properties, errors=errors)

    @property
    def _members(self) -> dict[str, list[str]]:
        has_slots = SLOT in self.compiled.system.sorts
        return super()._members | ({SLOT.name: [*map(str, range(_SLOTS))]} if has_slots else {})

    def _decoded(self, values: State, symbols: Sequence[fo.Symbol]) -> fo.Interpretation:
        numbers = [NUMBER] if NUMBER in self.compiled.system.variables else []
        return self._slots.original_values(super()._decoded(values, [*symbols, *numbers]))
