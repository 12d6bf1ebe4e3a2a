"""The model of a `ClusterSpec` under given faults, and what it means that a cluster has settled."""

import inspect
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property, partial, reduce
from typing import Any, get_args

import z3

from quorate.checker.deciding.portfolio import Engines, quick_engines
from quorate.checker.faults import Steps
from quorate.checker.specs.model import for_some
from quorate.errors import InputError
from quorate.families.kit import spec
from quorate.families.kit.cluster import Cluster, Outage
from quorate.families.kit.partial.faults import WAITING, Targeted, optional_events
from quorate.families.kit.partial.spec import PartialFaults
from quorate.families.kit.placement.problem import drained, placed
from quorate.families.kit.placement.spec import Drains
from quorate.families.kit.promises import DRAINS, Faults
from quorate.families.kit.repetition import breaks_once_settled
from quorate.families.kit.scenario import ScenarioModel, SpecProblem
from quorate.families.kit.situation import Situation
from quorate.families.kit.steps import read_steps
from quorate.spec.instance import place_of
from quorate.spec.language import Role
from quorate.system import Always, Ceases, Formula, Property, Sometimes, System, Term, Trace
from quorate.system.connectives import And, Not, Or
from quorate.system.first_order import terms as fo

MODELLED_FAULTS: Sequence[str] = get_args(spec.Kind)

_WITH_FAULTS = (spec.AnyFaults, spec.CountedFaults, spec.GivenSteps)
_SETTLED = "_once_settled"

_IC3_EFFORT = 80_000_000
"""Ten times the usual effort, which is enough for counted faults on seven hosts."""


def problem_of(
    own: type[spec.ClusterSpec],
    cluster: Cluster,
    faults: Faults,
    sizes: Mapping[str, Sequence[str]],
    constants: Mapping[str, Any],
) -> SpecProblem:
    """Combine a family's `own` spec, sizes and constants with the cluster and its faults."""
    if cluster.witness is not None:
        raise InputError("a ClusterSpec has no witness; make it a node", place_of(own))
    _refuse_mistakes(own, constants)
    sizes = {**sizes, "Node": cluster.names}
    constants = {**constants, "most_splits": max(1, len(cluster.nodes) - 1)}
    if faults.are_any:
        return SpecProblem((spec.AnyFaults, own), sizes, constants)
    if faults.steps:
        constants |= step_constants(cluster, faults.sequence)
        return SpecProblem((spec.GivenSteps, own), sizes, constants)
    if faults == DRAINS:
        return drained(SpecProblem((own,), sizes, constants), cluster)
    outages = cluster.outages(faults.risk)
    allowed = {
        (turn, kind)
        for turn, kinds in enumerate(faults.spec_kinds)
        for kind in kinds
        if kind in MODELLED_FAULTS and (outages or cluster.in_any_zone or kind != "site")
    }
    # A sort has at least one member.
    outages = outages or {"nothing": Outage(frozenset())}
    constants |= {
        # Each fault divides the network at most once.
        "most_splits": min(constants["most_splits"], len(faults.kinds)),
        "allows_repairs": False,
        "turns": len(faults.kinds),
        "allowed_faults": allowed,
        "faults_differ": faults.different,
        "takes_down": {name: set(outage.takes_down) for name, outage in outages.items()},
        "cuts_off": {name: set(outage.cuts_off) for name, outage in outages.items()},
    }
    counted = SpecProblem((spec.CountedFaults, own), {**sizes, "Outage": [*outages]}, constants)
    return placed(counted, cluster) if cluster.has_placement else counted


def step_constants(cluster: Cluster, steps: Steps) -> dict[str, Any]:
    after = [Situation.healthy(cluster), *(step.after for step in read_steps(steps, cluster))]
    return {
        "turns": len(steps),
        "up_after": {turn: set(now.running) for turn, now in enumerate(after)},
        "isolated_after": {turn: set(now.isolated) for turn, now in enumerate(after)},
        "partition_after": {
            (turn, node): number
            for turn, now in enumerate(after)
            for number, nodes in enumerate(sorted(now.networks, key=sorted))
            for node in sorted(nodes)
        },
    }


def _names_in(classes: Sequence[type]) -> set[str]:
    """Return the names that the classes and their bases add to `ClusterSpec`."""
    bases = {base for cls in classes for base in cls.__mro__} - {*spec.ClusterSpec.__mro__}
    names = (name for base in bases for name in (*vars(base), *inspect.get_annotations(base)))
    return {name for name in names if not name.startswith("__")}


def _refuse_mistakes(own: type, constants: Mapping[str, Any]) -> None:
    """Reject name clashes and unknown constants, which would silently change the spec."""
    names = _names_in([own])
    if taken := sorted(names & _names_in(_WITH_FAULTS)):
        raise InputError(f"{taken[0]} is a name of the kit's faults; rename it", place_of(own))
    if unknown := sorted(constants.keys() - names):
        reason = f"{own.__name__} has no constant {unknown[0]}; correct the family's constants"
        raise InputError(reason, place_of(own))


@dataclass(frozen=True, eq=False)
class ClusterModel(ScenarioModel):
    """A cluster model that knows when the cluster has settled.

    The cluster has settled if none of the spec's actions is possible. That is computed from their
    guards, since a condition that is written by hand could miss a cluster that is stuck.
    """

    @cached_property
    def guards(self) -> list[list[Formula]]:
        """The enabling conditions of each action, in the spec's order.

        If the first parameter is a member of a sort, there is one condition per member. Other
        parameters are existentially quantified.
        """
        actions = {action.name: action for action in self.compiled.system.actions}
        sizes, guards = self.grounding.sizes, []
        for method in self.instance.with_role(Role.ACTION):
            guard, parameters = actions[method.name].guard, actions[method.name].parameters
            members = [
                p for p in parameters[:1] if isinstance(p.result, fo.Members) and not p.arguments
            ]
            for parameter in parameters[len(members) :]:
                guard = for_some(parameter, guard, sizes)
            cases = [
                fo.substituted(guard, {}, {member: fo.literal(value, member.result)})
                for member in members
                for value in fo.values(member.result, sizes)
            ]
            guards.append([self.grounding.formula(case) for case in cases or [guard]])
        return guards

    @cached_property
    def is_busy(self) -> Formula:
        return Or(*(case for cases in self.guards for case in cases))

    @property
    def has_any_faults(self) -> bool:
        return issubclass(self.instance.spec, spec.AnyFaults)

    @cached_property
    def system(self) -> System:
        """The transition system.

        Counted faults and given steps wait until the cluster has settled, and replace the family's
        own faults, except for the optional events of a spec with partial faults.
        """
        system = self.grounding.system
        if self.has_any_faults:
            return system
        faults = {method.name for method in self.instance.with_role(Role.FAULT)}
        kit = [Drains] if issubclass(self.instance.spec, Drains) else _WITH_FAULTS
        given, actions = _names_in(kit), []
        if issubclass(self.instance.spec, Targeted | PartialFaults):
            given = {*WAITING}
        if issubclass(self.instance.spec, PartialFaults):
            faults -= {method.name for method in optional_events(self.instance)}
        for action in system.actions:
            if action.name not in faults:
                actions.append(action)
            elif action.name in given:
                actions.append(replace(action, guard=(Not(self.is_busy), *action.guard)))
        return replace(system, actions=tuple(actions))

    def engines(self, default: Engines) -> Engines:
        """Choose the engines. Lemma inference uses the spec, where faults do not wait."""
        if self.has_any_faults:
            return super().engines(default)
        if default.unbounded is None:
            return default
        # IC3 decides these systems, and the parallel round would only start it again.
        quick = partial(quick_engines, effort=_IC3_EFFORT)
        return replace(default, unbounded=replace(default.unbounded, quick=quick))

    def configured_start(self) -> Formula | None:
        """Implements `HasConfiguredStart`."""
        leader = self.scenario.configured_leader
        if not leader:
            return None
        [first] = (symbol for symbol in self.compiled.system.variables if symbol.name == "first")
        index = self.scenario.subject.names.index(leader)
        return self.grounding.formula(fo.equal(first(), fo.literal(index, first.result)))

    def confirm(self, trace: Trace, claim: Property) -> None:
        super().confirm(trace, replace(claim, name=claim.name.removesuffix(_SETTLED)))


SETTLES = "settles"


def settles(model: ClusterModel) -> Ceases:
    """`Claim.make_property`: without further faults, the spec's actions come to an end.

    The proposed ranking function is what is possible. It shrinks if a step makes itself impossible,
    and nothing possible but later actions. Otherwise the engines search for a proof."""
    own = tuple(method.name for method in model.instance.with_role(Role.ACTION))
    return Ceases(SETTLES, allowed=own, counted=own, ranking=tuple(map(_as_set, model.guards)))


def _as_set(cases: Sequence[Formula]) -> Term:
    bits = [z3.If(case, z3.BitVecVal(1, 1), z3.BitVecVal(0, 1)) for case in cases]
    return reduce(z3.Concat, bits)


@dataclass(frozen=True)
class HoldsOnceSettled:
    """`Claim.make_property` for an `@q.always` method that is asked of settled states only."""

    method: str

    def __call__(self, model: ClusterModel) -> Always:
        always = model.property_of(self.method)
        if not isinstance(always, Always):
            raise TypeError(f"{self.method} is not marked with @q.always")
        return Always(self.method + _SETTLED, Or(model.is_busy, always.formula))

    def is_broken_again(self, model: ClusterModel, old: ClusterModel, trace: Trace) -> bool:
        """Implements `Repeatable`."""
        return breaks_once_settled(model.instance, self.method, old.run(trace))


@dataclass(frozen=True)
class ReachedOnceSettled:
    """`Claim.make_cover` for a property of settled states."""

    method: str

    def __call__(self, model: ClusterModel) -> Sometimes:
        reached = model.cover(self.method).formula
        return Sometimes(self.method + _SETTLED, And(Not(model.is_busy), reached))
