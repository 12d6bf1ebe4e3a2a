"""A run that refutes a claim, as the sequence of its moments."""

from dataclasses import dataclass, field
from functools import cached_property

from quorate.checker.model import Context
from quorate.families.windows.config import Cluster
from quorate.families.windows.membership.assumptions import Assumptions
from quorate.families.windows.membership.labels import Miscounting
from quorate.families.windows.membership.situation import Moment, Situation
from quorate.families.windows.names import ClusterNames
lazy from quorate.checker.explanation import Heading, heading


@dataclass(frozen=True)
class Run:
    """A run of `cluster` that refutes the claim in `context`.

    `moments[0]` is the start and has no event; every later moment has one. If the run repeats for
    ever, `moments[loop_start]` follows the last moment. `against_rules` are the numbers of steps
    that are possible only because a rule is broken. If all faults are really one fault, `risk` is
    the name of what the failed parts share. `miscounting` is set if the broken rule is about
    counting votes. The `assumptions` say what happens to storage, which no moment shows.
    """

    context: Context
    cluster: Cluster
    moments: tuple[Moment, ...]
    loop_start: int | None = None
    against_rules: frozenset[int] = frozenset()
    risk: str = ""
    miscounting: Miscounting | None = None
    assumptions: Assumptions = field(default_factory=Assumptions)

    def __post_init__(self) -> None:
        what = f"the run of {self.context.title!r}"
        if not self.moments or self.moments[0].event is not None:
            raise ValueError(f"{what} has no start without an event")
        if any(moment.event is None for moment in self.moments[1:]):
            raise ValueError(f"a step in {what} has no event")
        if self.loop_start is not None and not 0 <= self.loop_start < len(self.moments):
            raise ValueError(f"{what} loops to moment {self.loop_start}")

    @property
    def steps(self) -> int:
        return len(self.moments) - 1

    @property
    def start(self) -> Situation:
        return self.moments[0].situation

    @property
    def end(self) -> Situation:
        return self.moments[-1].situation

    @property
    def lost_sites(self) -> frozenset[str]:
        return frozenset(m.event.site for m in self.moments if m.event and m.event.site)

    @cached_property
    def names(self) -> ClusterNames:
        return ClusterNames(self.cluster)

    @property
    def heading(self) -> Heading:
        return heading(self.context, self.cluster.name, self.steps, self.loop_start)
