"""Adds freezes, stalled disks, cut links and dead processes to an availability estimate.

Each such fault is one question to `what-if` about an otherwise healthy cluster. The time in which
it coincides with another fault is unknown.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from fractions import Fraction
from itertools import combinations
from math import prod
from typing import Any, Literal

from quorate.checker.faults import Steps, steps_in
from quorate.errors import InputError
from quorate.families.kit.cluster import Rates
from quorate.families.kit.names import StepError
from quorate.report.text.availability import MINUTES, Outage, Uptime, minutes
from quorate.report.text.table import Table
from quorate.report.text.what_if import WhatIf, WhatIfOutcome
from quorate.text import abridged, enumerated, escaped, number_of, written

Fate = Literal["runs", "stops", "may stop", "unknown"]

MOST_QUERIES = 100
_MOST_ROWS, _NAMED = 12, 3
_WORDS = {
    "not_frozen": "freezes",
    "disks": "stalled disks",
    "processes": "dead processes",
    "node_links": "lost connections between nodes",
}


def fate_of(possible: set[bool | None]) -> Fate:
    """Summarise whether something runs in each outcome."""
    return "runs" if possible == {True} else "stops" if possible == {False} else "may stop"


def is_up(outcome: WhatIfOutcome) -> bool:
    """Return whether exactly one partition runs, or several run without harm.

    A cluster that is its own service must also be free of rival primaries and endless failovers.
    """
    if len(outcome.running) > 1:
        return outcome.tolerates_split and not outcome.violations
    own = outcome.services if outcome.states else ()
    return len(outcome.running) == 1 and all(service.runs for service in own)


@dataclass(frozen=True)
class _Fault:
    """A what-if step, which is the only fault for this `share` of the time.

    `fates` has the outcome for each service, and for the cluster under the name "".
    """

    step: str
    share: Fraction
    fates: Mapping[str, Fate]
    reason: str = ""

    def fate(self, service: str = "") -> Fate:
        return self.fates.get(service, "unknown")

    @property
    def stranded(self) -> list[str]:
        return [name for name, fate in self.fates.items() if name and "stop" in fate]


@dataclass(frozen=True)
class PartialDowntime:
    """The faults that have `rates`, all of which are `absent` for a share of the time."""

    rates: Rates = ()
    faults: Sequence[_Fault] = ()
    absent: Fraction = Fraction(1)

    def applied(self, uptime: Uptime, services: Sequence[str]) -> Uptime:
        """Add these faults to the uptime of the worst of the services, or of the cluster."""

        def time(service: str, *fates: Fate) -> Fraction:
            return Fraction(sum(f.share for f in self.faults if f.fate(service) in fates))

        return min(
            Uptime(
                self.absent * uptime.least + time(name, "runs"),
                1 - self.absent * (1 - uptime.most) - time(name, "stops", "may stop"),
            )
            for name in services or [""]
        )

    def outages(self) -> Iterator[Outage]:
        for fault in self.faults:
            stopped = ["the cluster"] if "stop" in fault.fate() else fault.stranded
            yield from (Outage(1, f'"{fault.step}"', escaped(name)) for name in stopped)

    def tables(self) -> Iterator[Table]:
        harmful = [fault for fault in self.faults if fault.fate() != "runs" or fault.stranded]
        harmful.sort(key=lambda fault: (fault.fate() == "unknown", -fault.share))
        rows = tuple((f.step, _effect(f), minutes(1 - f.share)) for f in harmful[:_MOST_ROWS])
        more = len(harmful) - len(rows)
        if rows:
            yield Table(
                "Partial faults that can cause downtime on their own",
                ("what-if step", "Effect", "Duration (min/year)"),
                rows,
                f"--json lists {more} more." if more else "",
            )

    def remarks(self) -> Iterator[str]:
        given = dict(self.rates)
        if counted := [words for key, words in _WORDS.items() if key in given]:
            overlap = minutes(self.absent + sum(fault.share for fault in self.faults))
            yield (
                f"The figures include {enumerated(counted)} "
                f"({number_of(len(self.faults), 'fault')}, each on its own). The time in which "
                f"such a fault coincides with another fault is unknown: {overlap} minutes a year."
            )
        if first := next((fault for fault in self.faults if fault.reason), None):
            yield f"The effect of some partial faults is unknown. The first case is {first.reason}."
        if missing := [key for key in _WORDS if key not in given]:
            yield (
                f"To count {enumerated([_WORDS[key] for key in missing])}, set "
                f"{enumerated(missing)} under [availability]."
            )

    def data(self) -> dict[str, Any]:
        faults = [
            {
                "step": fault.step,
                "minutes_a_year": float(fault.share * MINUTES),
                "cluster": fault.fate(),
                "groups": fault.stranded,
            }
            for fault in self.faults
        ]
        return {"partial_faults": faults} if faults else {}


def _effect(fault: _Fault) -> str:
    if fault.fate() == "runs":
        return f"{enumerated(abridged([*map(written, fault.stranded)], _NAMED))} may stop"
    return "unknown" if fault.fate() == "unknown" else f"the cluster {fault.fate()}"


def partial_downtime(
    rates: Rates,
    nodes: Sequence[str],
    programs: Mapping[str, Collection[str]],
    services: Collection[str],
    *,
    healthy: Fraction,
    what_if: Callable[[Steps], WhatIf],
) -> PartialDowntime:
    """Evaluate each fault that has a rate. No other fault is present for the share `healthy`."""
    names = [*map(written, nodes)]
    steps = {
        "not_frozen": [f"freeze {name}" for name in names],
        "disks": [f"stall-disk {name}" for name in names],
        # The rate is the time without the process, so it already reflects any restarts.
        "processes": [
            f"kill {program} on {written(node)} for good"
            for program, hosts in (programs or {"PROGRAM": nodes}).items()
            for node in sorted(hosts)
        ],
        "node_links": [f"cut {one} {other}" for one, other in combinations(names, 2)],
    }
    given = {key: Fraction(percent) / 100 for key, percent in rates if percent < 100 and steps[key]}

    def all_absent(but_one_of: str = "") -> Fraction:
        return Fraction(prod(p ** (len(steps[k]) - (k == but_one_of)) for k, p in given.items()))

    shares = {key: healthy * (1 - given[key]) * all_absent(key) for key in steps if key in given}
    faults = [
        _Fault(step, share, {}, f"{step}: only {MOST_QUERIES} faults are tried")
        for key, share in shares.items()
        for step in steps[key]
    ]
    faults[:MOST_QUERIES] = (_tried(fault, services, what_if) for fault in faults[:MOST_QUERIES])
    return PartialDowntime(rates, faults, all_absent())


def _tried(fault: _Fault, services: Collection[str], what_if: Callable[[Steps], WhatIf]) -> _Fault:
    try:
        answer = what_if(steps_in([fault.step]))
    except (InputError, StepError) as error:
        return replace(fault, reason=str(error))
    if answer.reason:
        return replace(fault, reason=answer.reason)
    fates = {"": fate_of({*map(is_up, answer.outcomes)})}
    runs = [{s.name: s.runs for s in outcome.services} for outcome in answer.outcomes]
    for name in services:
        possible = {one.get(name) for one in runs}
        if False in possible or None not in possible:
            fates[name] = fate_of(possible)
    return _Fault(fault.step, fault.share, fates)
