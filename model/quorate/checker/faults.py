"""Faults and other steps, as the values that claims, `what-if` and reports exchange."""

import enum
from collections.abc import Iterable
from dataclasses import dataclass, field, replace
from math import inf
from typing import Self

from quorate.text import enumerated

type Names = tuple[str, ...]

TWO_SIDED = {"partition", "disconnect"}

FAULT_STEPS = {
    "crash": "crash",
    "reboot": "reboot",
    "planned-stop": "stop",
    "isolation": "isolate",
    "partition": "partition",
    "witness": "lose-witness",
    "site": "lose-site",
    "link": "disconnect",
    "cut": "disconnect",
    "freeze": "freeze",
    "stalled-disk": "stall-disk",
    "kill": "kill",
}
"""The kind of each fault in [survives]."""

OTHER_SPELLINGS = {"split": "partition", "cut": "disconnect"}
"""The kinds that a what-if step may also call by another name."""


@dataclass(frozen=True, order=True)
class Step:
    """One fault, repair or command. `str` writes its normal form, without the duration.

    `kind` is the step's first word, or "risk" for the loss of a failure domain. `targets` are its
    lists of names: the nodes, the site, the link, the two sides, or the program and its node.
    """

    kind: str
    targets: tuple[Names, ...] = ()
    seconds: float = field(default=inf, repr=False)
    """The time until the fault is repaired."""
    spelling: str = field(default="", compare=False, repr=False)
    """The step as the user wrote it, or with the name of a site or a machine for its nodes."""
    parts: tuple[Step, ...] = field(default=(), compare=False, repr=False)
    """The faults that happen at once if a failure domain is lost."""
    is_past: bool = field(default=False, compare=False, repr=False)
    """Whether the step leads to what a status shows. It then has no number."""
    reboot: str = field(default="", compare=False, repr=False)
    """The user's step, if this is the shutdown or the start of a reboot. Both have its number."""

    @classmethod
    def of(cls, kind: str, *targets: Iterable[str]) -> Self:
        """Build the fault in its normal form, so that different spellings compare equal."""
        lists = [tuple(sorted({*names})) for names in targets]
        return cls(kind, tuple(sorted(lists) if kind in TWO_SIDED else lists))

    @classmethod
    def from_text(cls, step: str) -> Self:
        """Read a step that a user wrote. All text after its first word is one list."""
        word, _, names = step.strip().partition(" ")
        targets = [names.split(",")] if names else []
        return cls.of(OTHER_SPELLINGS.get(word, word), *targets).spelled(step.strip())

    def spelled(self, text: str) -> Self:
        return replace(self, spelling=text)

    @property
    def text(self) -> str:
        """The step as `what-if` reads and shows it."""
        return self.spelling or str(self)

    def hit_by(self, kind: str) -> Names:
        """Return the targets of the `parts` of one kind."""
        return tuple(name for part in self.parts if part.kind == kind for name in part.targets[0])

    def includes(self, other: Step) -> bool:
        """Whether the other fault is this one. A fault without targets stands for its kind."""
        return self.kind == other.kind and self.targets in {(), other.targets}

    def __str__(self) -> str:
        names = (" on " if self.kind == "kill" else " ").join(map(",".join, self.targets))
        return f"{self.kind} {names}" if names else self.kind


type Steps = tuple[Step, ...]


class Detail(enum.Enum):
    """How much `what-if` has to find out. Each value is quicker than the one before."""

    FULL = enum.auto()
    OUTCOMES = enum.auto()
    """The search for the next failure is left out."""
    ESTIMATE = enum.auto()
    """The services start wherever they can be, and the assumptions are those of the proofs."""


def steps_in(steps: Iterable[Step | str]) -> Steps:
    """Return a sequence of steps, some of which may be given as text."""
    return tuple(step if isinstance(step, Step) else Step.from_text(step) for step in steps)


def step_kind(fault: str) -> str:
    """Return the kind of a fault of [survives]. Some faults are named like their kind."""
    return FAULT_STEPS.get(fault, fault)


def any_fault(fault: str) -> Step | None:
    """Return a fault of [survives] without a target, unless `what-if` has no step for it."""
    return Step(FAULT_STEPS[fault]) if fault in FAULT_STEPS else None


def quoted(faults: Iterable[Step], last: str = "and") -> str:
    """List faults for a sentence, each as it is written in a settings file."""
    steps = (fault.text.replace("\\", "\\\\").replace('"', '\\"') for fault in faults)
    return enumerated([f'"{step}"' for step in steps], last)
