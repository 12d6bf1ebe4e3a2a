"""A run of groups as people see it: its moments, and the violation at its end."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import pairwise

from quorate.checker.model import Context
from quorate.families.windows.config import Cluster, Group
from quorate.families.windows.groups.labels import ActionLabel, Trait
from quorate.families.windows.groups.situation import Event, GroupSituation, Moment, Situation
lazy from quorate.checker.explanation import Heading, heading


@dataclass(frozen=True)
class Transition:
    """Step `number` of a run. Its properties say what it is about: what the event names or, if that
    was not a choice but follows from the step, what the situations show. They raise `ValueError` if
    neither says it."""

    number: int
    event: Event
    before: Situation
    after: Situation

    @property
    def label(self) -> ActionLabel:
        return self.event.label

    @property
    def group(self) -> str:
        return self._known("group", self.event.group)

    @property
    def resource(self) -> str:
        return self._known("resource", self.event.resource)

    @property
    def volume(self) -> str:
        return self._known("volume", self.event.volume)

    @property
    def node(self) -> str:
        """The node where it happens, or where the group goes."""
        return self._known("node", self._node())

    def _known(self, what: str, name: str | None) -> str:
        if name is None:
            raise ValueError(f"step {self.number}, {self.label.value!r}, names no {what}")
        return name

    @property
    def old(self) -> GroupSituation:
        """The group of this step, before it."""
        return self.before.group(self.group)

    @property
    def new(self) -> GroupSituation:
        """The group of this step, after it."""
        return self.after.group(self.group)

    @property
    def about(self) -> Mapping[str, str]:
        """Everything that the step is about, by kind."""
        event = self.event
        names = {
            "group": event.group,
            "resource": event.resource,
            "node": self._node(),
            "volume": event.volume,
        }
        return {what: name for what, name in names.items() if name is not None}

    def _node(self) -> str | None:
        """A group that moves remembers its target, so the step that ends the move need not choose a
        node. Neither does a failback, which goes to the best available one."""
        match self.label:
            case ActionLabel.MOVE | ActionLabel.MIGRATE | ActionLabel.BEGIN_FAILBACK:
                return self.event.node or self.new.target
            case ActionLabel.TRANSFER | ActionLabel.TAKE_OVER | ActionLabel.SWITCH:
                return self.event.node or self.new.owner
            case _:
                return self.event.node

    @property
    def stays(self) -> bool:
        """The step gives the group to the node that already has it."""
        return self.node == self.old.owner

    @property
    def takes_down(self) -> bool:
        """Whether the step's subject ends abruptly, taking down everything else that ends."""
        return Trait.ABRUPT in self.label.traits


@dataclass(frozen=True)
class Run:
    """A run of `cluster` that refutes the claim in `context`.

    `moments[0]` is the start and has no event; every later moment has one. If the run goes on for
    ever, its last moment shows the same as `moments[loop_start]`, and everything after that
    repeats. If that is the last moment itself, nothing more happens. `groups` names the groups to
    explain; empty means all. `against_rules` are the numbers of steps that are possible only
    because a rule is broken.
    """

    context: Context
    cluster: Cluster
    moments: tuple[Moment, ...]
    loop_start: int | None = None
    groups: tuple[str, ...] = ()
    against_rules: frozenset[int] = frozenset()

    def __post_init__(self) -> None:
        what = f"the explanation of {self.context.title!r}"
        if not self.moments or self.moments[0].event is not None:
            raise ValueError(f"{what} has no start without an event")
        if any(moment.event is None for moment in self.moments[1:]):
            raise ValueError(f"a step in {what} has no event")
        self._check_loop(what)
        known = {group.name for group in self.cluster.groups}
        for moment in self.moments:
            known &= {group.name for group in moment.situation.groups}
        for name in self.groups:
            if name not in known:
                raise ValueError(f"{what} knows no group {name!r}")

    def _check_loop(self, what: str) -> None:
        if self.loop_start is None:
            return
        if not 0 <= self.loop_start < len(self.moments):
            raise ValueError(f"{what} loops to moment {self.loop_start}")
        if self.moments[-1].situation != self.moments[self.loop_start].situation:
            raise ValueError(f"the last moment in {what} is not moment {self.loop_start}")

    @property
    def heading(self) -> Heading:
        return heading(self.context, self.cluster.name, self.steps, self.loop_start)

    @property
    def steps(self) -> int:
        return len(self.moments) - 1

    @property
    def stands_still(self) -> bool:
        """Nothing more happens, for ever."""
        return self.loop_start == self.steps

    @cached_property
    def transitions(self) -> Sequence[Transition]:
        """Every step with the situations before and after it."""
        transitions = []
        for number, (before, moment) in enumerate(pairwise(self.moments), 1):
            assert moment.event is not None
            transitions.append(Transition(number, moment.event, before.situation, moment.situation))
        return transitions

    @cached_property
    def groups_shown(self) -> tuple[Group, ...]:
        """The groups to explain, as they are configured."""
        there = {group.name for group in self.moments[0].situation.groups}
        wanted = frozenset(self.groups) or there
        return tuple(group for group in self.cluster.groups if group.name in wanted)

    def group(self, name: str) -> Group:
        return next(group for group in self.cluster.groups if group.name == name)

    def situation(self, step: int) -> Situation:
        return self.moments[step].situation

    @property
    def start(self) -> Situation:
        return self.situation(0)

    @property
    def end(self) -> Situation:
        return self.situation(self.steps)
