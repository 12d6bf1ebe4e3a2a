"""Decides how `--solve-for` searches a spec, and what its condition may claim."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from quorate.checker.deciding.clock import Clock
from quorate.checker.specs.clock_end import clock_end, compiled_part, timing_of
from quorate.checker.specs.files import Settings
from quorate.checker.specs.model import sliced
from quorate.checker.specs.real_time import PassingTime, scalable, with_values
from quorate.checker.specs.solving import Solver
from quorate.checker.specs.thresholds import ThresholdSolver
from quorate.engines.arithmetic.races import outside
from quorate.engines.arithmetic.regions import Region
from quorate.engines.arithmetic.timing import Timing
from quorate.engines.arithmetic.weights import NotWeighable
from quorate.errors import InputError
from quorate.spec.free_constants import FreeConstants
from quorate.spec.instance import MISSING, SpecInstance, place_of
from quorate.spec.language import Spec
from quorate.system.first_order.grounding import TooLarge

_STRICTER = (
    "The condition holds however fine the tick is, so it excludes some values that are safe in "
    "whole ticks."
)


@dataclass(frozen=True)
class Problem:
    """The search for safe values of the `free` constants, for the safety properties `methods`.

    `integers` are all of the spec's integer constants.
    """

    spec: type[Spec]
    settings: Settings
    free: FreeConstants
    methods: Sequence[str]
    integers: Sequence[str]

    def solved(self, seconds: float) -> Settings:
        """Return the settings with the best condition that was found in time."""
        try:
            return self._solved(Clock(seconds))
        except TooLarge as error:
            raise InputError(str(error), place_of(self.spec)) from None

    def _solved(self, clock: Clock) -> Settings:
        if end := clock_end(self._instance(self.free.names)):
            doubt = f"a condition could be safe only because of {end.text}; {end.remedy}"
            return replace(self.settings, free=replace(self.free, doubt=doubt))
        solver, regions = self._searched(self.free.names, clock)
        if never_safe := solver.never_safe(clock.remaining):
            return never_safe
        if timing_of(compiled_part(self._instance(self.free.names))):
            regions = self._on_a_real_clock(solver, regions, clock)
        return solver.settings_for(regions, clock)

    def _settings_for(self, names: Sequence[str]) -> Settings:
        constants = {n: value for n, value in self.settings.constants.items() if n not in names}
        return replace(self.settings, constants=constants, free=replace(self.free, names=(*names,)))

    def _instance(self, names: Sequence[str]) -> SpecInstance:
        return self._settings_for(names).instance(self.spec)

    def _searched(self, names: Sequence[str], clock: Clock) -> tuple[Solver, list[Region]]:
        problem = self.spec, self._settings_for(names), self.methods, self._values
        with suppress(NotWeighable):
            solver: Solver = ThresholdSolver(*problem)
            return solver, solver.find(clock)
        solver = Solver(*problem)
        return solver, solver.find(clock)

    @property
    def _values(self) -> Mapping[str, int]:
        """The value of each integer constant that has one."""
        attributes = self.settings.instance(self.spec).attributes
        return {
            a.name: a.start
            for a in attributes
            if a.name in self.integers and a.start is not MISSING
        }

    def _on_a_real_clock(self, solver: Solver, regions: list[Region], clock: Clock) -> list[Region]:
        time = PassingTime(solver, clock)
        regions = time.without_stopping_alternatives(regions)
        fine = None
        # The spec may be usable only with values for the durations that are not solved for.
        with suppress(InputError, TooLarge), clock.turn(clock.share(2 / 3)):
            fine = self._for_any_tick(solver, regions, clock)
        if fine is None:
            solver.free = replace(solver.free, whole_ticks=True)
        elif not solver.has_values(fine):
            doubt = "every condition that was found is safe only because time passes in whole ticks"
            solver.free = replace(solver.free, doubt=f"{doubt}; check the strict comparisons")
        elif solver.has_values(regions, fine):
            solver.free = replace(solver.free, remarks=[*solver.free.remarks, _STRICTER])
            regions = fine
        if action := time.stops_after(outside(regions)):
            doubt = (
                "the best condition may be safe only because it stops the clock, since time was "
                f"not seen to pass after {action}; check the guards of the tick"
            )
            solver.free = replace(solver.free, doubt=solver.free.doubt or doubt)
        return regions

    def _for_any_tick(
        self, solver: Solver, regions: list[Region], clock: Clock
    ) -> list[Region] | None:
        """Return the regions for a condition that is proved to hold for multiples of all durations.

        A run on a real clock is a run in whole ticks of some such multiple.
        """
        timing = self._timing_without_values()
        if timing is None or not timing.can_be_scaled:
            return None
        durations = [duration() for duration in timing.durations]
        values = {
            term: self._values[term.data.name]
            for term in durations
            if term.data.name in self._values.keys() - {*self.free.names}
        }
        general, found = solver, regions
        if values:
            names = [*self.free.names, *(term.data.name for term in values)]
            general, found = self._searched(names, clock)
        fine = scalable(found, durations)
        if fine is None or any(least < 0 for _, least in general.free.minimums):
            return None
        # Unless it is changed here, the check itself proves the condition.
        if (values or fine != regions) and not general.proves(fine, clock.remaining):
            return None
        return solver.pruned([*regions, *with_values(fine, values)], clock.remaining)

    def _timing_without_values(self) -> Timing | None:
        """Free as many constants as the compiler allows, since it writes the others as literals."""
        names = [*self.free.names]
        for name in (name for name in self.integers if name not in names):
            with suppress(InputError):
                slice_ = sliced(self._instance([*names, name]))
                names += [name] if slice_ is None or slice_.is_whole else []
        timing = timing_of(compiled_part(self._instance(names)))
        return timing and replace(timing, preferred=frozenset(self.free.names))
