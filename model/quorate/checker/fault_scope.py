"""Restricts a model to one fault, or to all faults but some.

A scope only adds guards to the actions that inject faults. So if a run has at most one fault, the
scope that excludes some faults and the scopes of each of these together allow every run.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any, Self

from quorate.checker.faults import TWO_SIDED, Names, Step, quoted
from quorate.checker.property_types import PropertyTypes
from quorate.system import (
    Action,
    Bits,
    Enumeration,
    Formula,
    Single,
    Step as TraceStep,
    System,
    Variable,
)
from quorate.system.connectives import And, Not, Or

type _Arguments = tuple[tuple[str, frozenset[str]], ...]
"""Inputs of an action, each with its value as a set of the model's names."""


@dataclass(frozen=True)
class FaultAction:
    """Declares that the steps of an `action` are faults of a `kind`.

    The fault's targets are the `given` names, followed by the values of the `inputs`. A partition
    has one input, for either side. If the action also injects other kinds, `when` has the input and
    the value that select this one. `members` translates the user's names into the model's, if they
    differ. An empty `action` means that the property itself consults the scope.
    """

    kind: str
    action: str
    inputs: Names = ()
    given: Names = ()
    when: Mapping[str, str] = field(default_factory=dict)
    members: Mapping[str, Iterable[str]] | None = None

    def arguments(self, fault: Step) -> Iterator[_Arguments]:
        """Yield each choice of inputs with which the action injects this fault."""
        given, chosen = fault.targets[: len(self.given)], fault.targets[len(self.given) :]
        if fault.kind != self.kind or given != tuple((name,) for name in self.given):
            return
        values = [*map(self._in_model, chosen)]
        fixed = [(name, frozenset({value})) for name, value in self.when.items()]
        if all(values):
            for ordered in (values, values[::-1]) if self.kind in TWO_SIDED else (values,):
                yield (*fixed, *zip(self.inputs, ordered, strict=False))

    def _in_model(self, names: Names) -> frozenset[str]:
        if self.members is None:
            return frozenset(names)
        return frozenset(member for name in names for member in self.members.get(name, ()))

    def fault_in(self, step: TraceStep, system: System) -> Step | None:
        """Return the fault that a step injects, or None if it is another kind of step."""
        if step.action != self.action:
            return None
        inputs = {variable.name: variable for variable in system.action[step.action].inputs}
        if any(step.inputs[n] != _value(inputs[n], {value}) for n, value in self.when.items()):
            return None
        targets = []
        for name in self.inputs:
            every = _names(inputs[name])
            chosen = {member for bit, member in enumerate(every) if step.inputs[name] >> bit & 1}
            targets += [chosen, {*every} - chosen] if self.kind == "partition" else [chosen]
        if self.members is not None:
            known = self.members.items()
            targets = [{name for name, own in known if side.intersection(own)} for side in targets]
        return Step.of(self.kind, *([name] for name in self.given), *targets)


def _names(variable: Variable) -> Names:
    assert isinstance(variable.sort, Enumeration | Bits | Single)
    return variable.sort.names


def _value(variable: Variable, names: Iterable[str]) -> int:
    indexes = [*map(_names(variable).index, names)]
    return indexes[0] if isinstance(variable.sort, Enumeration) else sum(1 << i for i in indexes)


def _is_chosen(action: Action, arguments: _Arguments) -> Formula:
    inputs = {variable.name: variable for variable in action.inputs}
    wanted = [(inputs[name], names) for name, names in arguments]
    # A model leaves out what cannot fail, such as a site from which failover is manual.
    if not all(names.issubset(_names(variable)) for variable, names in wanted):
        return Or()
    return And(*(v.term == v.sort.literal(_value(v, names)) for v, names in wanted))


@dataclass(frozen=True)
class FaultScope:
    """Allows only the `faults` or, if it `excludes` them, only the others."""

    faults: tuple[Step, ...]
    excludes: bool = False

    @property
    def clause(self) -> str:
        """The restriction, as a clause that follows "if"."""
        return f"the fault is {'not ' if self.excludes else ''}{quoted(self.faults, 'or')}"

    def allows(self, fault: Step) -> bool:
        return (fault in self.faults) != self.excludes

    def choices(self, actions: Sequence[FaultAction]) -> tuple[tuple[str, _Arguments], ...]:
        """Return the faults in the model's own names, as actions with their inputs."""
        return tuple(
            (declared.action, arguments)
            for declared in actions
            for fault in self.faults
            for arguments in declared.arguments(fault)
        )

    def applied(self, system: System, actions: Sequence[FaultAction]) -> System:
        """Return the system in which these actions inject only the faults in the scope."""
        choices, injecting = self.choices(actions), {declared.action for declared in actions}

        def guarded(action: Action) -> Action:
            is_named = Or(*(_is_chosen(action, a) for name, a in choices if name == action.name))
            is_allowed = Not(is_named) if self.excludes else is_named
            return replace(action, guard=(*action.guard, is_allowed))

        every = tuple(guarded(a) if a.name in injecting else a for a in system.actions)
        # The nodes that a fault names are no longer interchangeable with the others.
        return replace(system, actions=every, symmetries=())

    def to_json(self) -> dict[str, Any]:
        faults = [[fault.kind, *map(list, fault.targets)] for fault in self.faults]
        return {"faults": faults, "excludes": self.excludes}

    @classmethod
    def from_json(cls, data: Mapping[str, Any]) -> Self:
        """The inverse of `to_json`. Raises `KeyError`, `TypeError` or `ValueError` for bad data."""
        faults = tuple(
            Step.of(str(kind), *(map(str, names) for names in targets))
            for kind, *targets in data["faults"]
        )
        if not faults or (len(faults) > 1 and not data["excludes"]):
            raise ValueError("its list of faults is invalid")
        return cls(faults, bool(data["excludes"]))


@dataclass(frozen=True)
class Restrictable:
    """A base class for scenarios whose model can be restricted to some faults.

    The scope is a field so that everything that is cached or shared by scenario tells a restricted
    model from the whole. A symmetry class must do the same.
    """

    # "optional" keeps the kit from storing an empty scope, so that stored certificates match.
    fault_scope: FaultScope | None = field(default=None, kw_only=True, metadata={"optional": True})

    @property
    def property_types(self) -> PropertyTypes | None:
        """The family's table, which says whether a property is about a single fault."""
        return None

    def fault_actions(self) -> Sequence[FaultAction]:
        """Return the actions that inject the fault, or nothing if a run can have several faults."""
        raise NotImplementedError

    def restricted(self, system: System) -> System:
        """Apply the scope to a system. The scenario's model must do this."""
        scope = self.fault_scope
        return scope.applied(system, self.fault_actions()) if scope else system


def sites_in(scope: FaultScope | None, sites: Iterable[str]) -> list[str]:
    """Return the sites whose loss the scope allows, for a model without an action for that."""
    return [s for s in sites if scope is None or scope.allows(Step.of("lose-site", [s]))]


def scope_of(scenario: object) -> FaultScope | None:
    return scenario.fault_scope if isinstance(scenario, Restrictable) else None


def with_scope(scenario: Any, scope: FaultScope | None) -> Any:
    """Return the scenario with another scope. Raises `TypeError` if it cannot have one."""
    return scenario if scope == scope_of(scenario) else replace(scenario, fault_scope=scope)
