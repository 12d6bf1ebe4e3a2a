"""The symmetry classes of claims about groups: claims without their names. Also converts a run from
the names of one group to those of another."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, cached_property, lru_cache
from typing import Any

from quorate.checker.claim import Claim, Expectation
from quorate.checker.fault_scope import FaultScope
from quorate.checker.faults import Step
from quorate.families.windows.config import Cluster
from quorate.families.windows.groups.assumptions import Assumptions
from quorate.families.windows.groups.labels import ActionLabel
from quorate.families.windows.groups.positions import Places
from quorate.families.windows.groups.state import CHOSEN_NODE, GroupsState, group_keys
from quorate.system import Step as TraceStep, Trace, Value, action_name


@dataclass(frozen=True)
class OfGroup:
    """A function of the model and a group name, `make`, bound to one `group`. As a value, it can be
    compared and used for another group."""

    make: Callable[[Any, str], Any]
    group: str

    def __call__(self, model: Any) -> Any:
        return self.make(model, self.group)


@dataclass(frozen=True)
class GroupClass:
    """Implements `quorate.checker.model.SymmetryClass`. Two are equal if they agree in all that
    a verdict depends on: the cluster as the model reads it and the assumptions, with places instead
    of names; the place of the group; and what is asked, and how. `names` has the original names."""

    cluster: Cluster
    assumptions: Assumptions
    about: str
    make_property: Callable[[Any, str], Any]
    make_cover: Callable[[Any, str], Any]
    path: tuple[str, ...]
    shown_along: tuple[str, ...]
    expectation: Expectation
    depth_bound: int
    names: OwnNames = field(compare=False, repr=False)
    fault_scope: FaultScope | None = None

    def renamed(self, trace: Trace, of: Any) -> Trace:
        """Converts a run of `of`, which is in the same symmetry class, to this system."""
        if not isinstance(of, GroupClass) or of != self:
            raise ValueError("this is a run of another symmetry class")
        return _Renaming(of.names, self.names).trace(trace)


@dataclass(frozen=True)
class OwnNames:
    """The names in the model of groups that are examined together, place by place, and the symmetry
    classes of claims about these groups."""

    places: Places

    def symmetry_class(self, claim: Claim) -> GroupClass | None:
        """The claim's symmetry class, or None unless it comes from a template for one group."""
        match claim.make_property, claim.make_cover:
            case OfGroup(make_property, group), OfGroup(make_cover, other) if group == other:
                cluster, assumptions = self.places.at_places
                return GroupClass(
                    cluster,
                    assumptions,
                    self.places.group_at[group],
                    make_property,
                    make_cover,
                    self._at_places(claim.path),
                    self._at_places(claim.shown_along),
                    claim.expectation,
                    claim.depth_bound,
                    self,
                    claim.fault_scope and self._scope_at_places(claim.fault_scope),
                )
            case _:
                return None

    def _scope_at_places(self, scope: FaultScope) -> FaultScope:
        place = {name: str(number) for number, name in enumerate(self.places.nodes)}
        faults = (
            Step.of(fault.kind, *([place[name] for name in own] for own in fault.targets))
            for fault in scope.faults
        )
        return FaultScope(tuple(sorted(faults)), scope.excludes)

    def _at_places(self, path: Sequence[str]) -> tuple[str, ...]:
        return tuple(self._action_at.get(action, action) for action in path)

    @cached_property
    def variables(self) -> tuple[str, ...]:
        state = GroupsState(self.places.cluster, self.places.assumptions)
        return tuple(variable.name for variable in state.variables)

    @cached_property
    def drained(self) -> tuple[str, ...]:
        """The inputs that choose where drained groups go."""
        state = GroupsState(self.places.cluster, self.places.assumptions)
        chosen = (group.drained_to for group in state.groups)
        return tuple(variable.name for variable in chosen if variable is not None)

    @cached_property
    def actions(self) -> tuple[str, ...]:
        """The actions that may be about a group."""
        return tuple(_actions(group_keys(self.places.groups).values()))

    @cached_property
    def _action_at(self) -> Mapping[str, str]:
        """The names of actions, with places instead of the keys of groups."""
        at_places = _actions(self.places.group_at.values())
        return dict(zip(self.actions, at_places, strict=True))


_ABOUT_A_GROUP = tuple(label for label in ActionLabel if label.is_about_a_group)


def _actions(keys: Iterable[str]) -> Iterator[str]:
    """The names of the actions of each group."""
    yield from (action_name(label, key) for key in keys for label in _ABOUT_A_GROUP)


@lru_cache(maxsize=1024)
def _of_nodes(cluster: Cluster, assumptions: Assumptions) -> tuple[bool, ...]:
    """Which variables are sets of nodes. This is visible when places replace names, because nothing
    else there shares names with nodes."""
    sorts = (variable.sort for variable in GroupsState(cluster, assumptions).variables)
    return tuple(getattr(sort, "names", ()) == cluster.node_names for sort in sorts)


@lru_cache(maxsize=256)
def _moving(moves: tuple[tuple[int, int], ...]) -> Callable[[Value], Value]:
    """Moves each node of a set from its old bit to its new one. Cached, since the runs of a
    thousand groups have few different sets."""
    return cache(lambda nodes: sum(1 << new for old, new in moves if nodes >> old & 1))


@dataclass(frozen=True)
class _Renaming:
    """Converts names and bits of some groups to those of the groups at the same places."""

    of: OwnNames
    to: OwnNames

    def trace(self, trace: Trace) -> Trace:
        steps = tuple(map(self._step, trace.steps))
        return Trace(self._state(trace.initial), steps, trace.loop_start)

    def _step(self, step: TraceStep) -> TraceStep:
        inputs = {
            self._drained.get(name, name): self._nodes(value)
            if name == CHOSEN_NODE or name in self._drained
            else value
            for name, value in step.inputs.items()
        }
        return TraceStep(
            self._action.get(step.action, step.action), inputs, self._state(step.state)
        )

    def _state(self, state: Mapping[str, Value]) -> dict[str, Value]:
        nodes = self._nodes
        return {
            new: nodes(state[old]) if of_nodes else state[old]
            for old, new, of_nodes in self._variables
        }

    @cached_property
    def _variables(self) -> Sequence[tuple[str, str, bool]]:
        """The old and the new name of each variable, and whether it is a set of nodes."""
        kinds = _of_nodes(*self.to.places.at_places)
        return tuple(zip(self.of.variables, self.to.variables, kinds, strict=True))

    @cached_property
    def _nodes(self) -> Callable[[Value], Value]:
        return _moving(tuple(zip(self.of.places.bits, self.to.places.bits, strict=True)))

    @cached_property
    def _drained(self) -> Mapping[str, str]:
        return dict(zip(self.of.drained, self.to.drained, strict=True))

    @cached_property
    def _action(self) -> Mapping[str, str]:
        return dict(zip(self.of.actions, self.to.actions, strict=True))
