"""How a family's administrators take a node out, and what they wait for before the next one."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from quorate.checker.faults import Step, Steps


class CatchUp(NamedTuple):
    """Something to wait for, as a clause that follows "until", and the `command` that shows it."""

    until: str
    command: str


@dataclass(frozen=True)
class Procedure:
    """The steps that `drain` each node before its shutdown, and `resume` it after its start.

    `commands` are the vendor's commands for the drain. `primaries` has the words for the primary of
    each replicated service, whose node should go last. `doubt` says why taking out a machine may do
    more than these steps.
    """

    waits: Sequence[CatchUp] = ()
    commands: Sequence[str] = ()
    drain: Mapping[str, Steps] = field(default_factory=dict)
    resume: Mapping[str, Steps] = field(default_factory=dict)
    primaries: Mapping[str, str] = field(default_factory=dict)
    left_behind: Mapping[str, Sequence[str]] = field(default_factory=dict)
    """The services of each node that the cluster does not manage, and that nobody can move."""
    doubt: str = ""


def on_each(kind: str, nodes: Iterable[str]) -> dict[str, Steps]:
    """Return a step of this kind for each node."""
    return {node: (Step.of(kind, [node]),) for node in nodes}
