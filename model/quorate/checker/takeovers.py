"""The wait and the data loss after each single fault, and the objectives for both."""

import enum
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from quorate.checker.data_loss import DataAnswer, DataLoss
from quorate.checker.faults import Step
from quorate.checker.waits import Wait, duration, stranded
from quorate.errors import InputError, Place

TAKEOVER, DATA_LOSS = "takeover-objective", "data-loss-objective"
RIDE_OUT = "ride-out-objective"

_UNITS = {
    "ms": 0.001,
    **dict.fromkeys(("seconds", "second", "sec", "s"), 1),
    **dict.fromkeys(("minutes", "minute", "min", "m"), 60),
    **dict.fromkeys(("hours", "hour", "h"), 3600),
}
_NUMBER, _UNIT = r"([0-9]{1,9}(?:\.[0-9]+)?)\s*", f"({'|'.join(_UNITS)})"
TIME_PATTERN = rf"^\s*(?:{_NUMBER}|(?:{_NUMBER}{_UNIT}\s*){{1,3}})$"


class Recovery(enum.Enum):
    """What the requirements ask of the cluster after a fault. The values are used in JSON."""

    AUTOMATIC = "automatic"
    MANUAL = "manual"
    NOT_REQUIRED = "not-required"


@dataclass(frozen=True)
class Takeover:
    """The worst that one fault does, wherever the services run when it happens.

    `title` is the `fault` as a clause, such as "HV1 crashes".
    `outages` has the services that may stay down until an operator acts, with "" for the whole
    cluster, and `wait` is about the others. `losses` has an answer for each service with data, or
    one under "" for all. `conditions` are facts that these answers rest on, as clauses after "if".
    """

    fault: Step
    title: str
    recovery: Recovery
    wait: Wait
    outages: tuple[str, ...] = ()
    losses: Mapping[str, DataAnswer] = field(default_factory=dict)
    conditions: tuple[str, ...] = ()
    is_split_brain: bool = False
    """Whether the cluster is among the `outages` only because several partitions may run."""

    @classmethod
    def of_step(cls, fault: Step, why_unknown: str = "") -> Takeover:
        """Describe a required fault that has no title, and whose answers are not known yet."""
        title, wait = f'"{fault.text}" happens', Wait(unknown=why_unknown)
        losses = {"": DataAnswer(DataLoss.UNKNOWN, why_unknown)}
        return cls(fault, title, Recovery.AUTOMATIC, wait, losses=losses)

    @property
    def step(self) -> str:
        return self.fault.text

    @property
    def clause(self) -> str:
        """The title as it follows "if". A name at its start keeps its case."""
        starts_with_name = self.fault.kind in {"crash", "isolate", "shutdown", "risk"}
        return self.title if starts_with_name else self.title[:1].lower() + self.title[1:]

    @property
    def stranded(self) -> str:
        """The `outages` as the subject of a sentence."""
        return stranded(self.outages)

    @property
    def data(self) -> DataAnswer:
        return DataAnswer.worst(self.losses.values())

    def to_json(self) -> dict[str, Any]:
        wait = self.wait.including(self.outages)
        return {
            "fault": self.step,
            "recovery": self.recovery.value,
            "needs_operator": bool(self.outages),
            "wait": None if self.outages and not wait.parts else wait.to_json(),
            "data": self.data.to_json(),
            "conditions": [*self.conditions],
        }


@dataclass(frozen=True)
class Objectives:
    """The table [objectives]: the longest `takeover` in seconds, and whether data may be lost."""

    takeover: float | None = None
    data_loss: bool = True
    places: Mapping[str, Place] = field(default_factory=dict, compare=False, repr=False)
    """The line of each key."""
    ride_out: float | None = None
    """The seconds for which any one node can be isolated without a reaction."""

    def __bool__(self) -> bool:
        return bool(self.texts)

    @property
    def are_about_faults(self) -> bool:
        """Whether an objective needs the answers for each required fault."""
        return self.takeover is not None or not self.data_loss

    @property
    def texts(self) -> dict[str, str]:
        """Each objective in words, by its id."""
        limit = self.takeover
        texts = {} if limit is None else {TAKEOVER: f"a takeover in {duration(limit)}"}
        if self.ride_out is not None:
            texts[RIDE_OUT] = f"riding out {duration(self.ride_out)}"
        return texts if self.data_loss else texts | {DATA_LOSS: "no data loss"}


def takeover_seconds(value: object, place: Place) -> float:
    """Read a time such as "90s", or raise `InputError`."""
    if not re.match(TIME_PATTERN, str(value)):
        raise InputError('write a time here, such as "90s", "2min" or a number of seconds', place)
    amounts = re.findall(f"{_NUMBER}{_UNIT}?", str(value))
    return round(sum(float(number) * _UNITS[unit or "s"] for number, unit in amounts), 6)
