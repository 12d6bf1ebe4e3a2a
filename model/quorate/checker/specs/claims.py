"""The claims about a spec.

A family that is written as a spec has a frozen scenario of its own, with a property `instance`
and a method `model` that returns `SpecModel(self.instance)`. `spec_claim` makes its claims.
"""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any, Protocol
from urllib.parse import quote

from quorate.checker.claim import Claim, Expectation
from quorate.checker.model import Scenario
from quorate.checker.specs.model import SpecModel
from quorate.spec.debugger import NO_DEADLOCK, NO_ERRORS, TRIGGER
from quorate.spec.instance import Method, SpecInstance, summary
from quorate.spec.language import LIVENESS, Role, Spec
from quorate.spec.types import SortType
from quorate.system import (
    Property,
    Sometimes,
)
from quorate.text import agreeing, enumerated
lazy from quorate.checker.specs.explanation import ShownMethod

PROPERTIES = (Role.ALWAYS, Role.EACH_STEP, Role.SOMETIMES, *LIVENESS, Role.LEMMA)


class OfSpec(Scenario, Protocol):
    """A scenario whose model is a `SpecModel`, or derived from it."""

    @property
    def instance(self) -> SpecInstance: ...


@dataclass(frozen=True)
class SpecMutant:
    """A mutant that is a subclass of the spec, in which methods are overridden."""

    name: str
    sentence: str
    spec: type[Spec]

    def mutate(self, model: SpecModel) -> SpecModel:
        return replace(model, instance=replace(model.instance, spec=self.spec))


@dataclass(frozen=True)
class PropertyOf:
    """`Claim.make_property` for a method."""

    method: str

    def __call__(self, model: SpecModel) -> Property:
        return model.property_of(self.method)


@dataclass(frozen=True)
class _CoverOf:
    method: str

    def __call__(self, model: SpecModel) -> Sometimes:
        return model.cover(self.method)


def claim_name(method: str) -> str:
    return method.replace("_", "-")


def spec_claim(scenario: OfSpec, method: str, /, cover: str = "", **parts: Any) -> Claim:
    """The claim that a property method makes, or `NO_ERRORS`. For an action, it is that the action
    can happen. `cover` names a `sometimes` method; `parts` replace those of the `Claim`."""
    if method == NO_ERRORS:
        defaults: Mapping[str, Any] = {
            "name": NO_ERRORS,
            "sentence": "no method raises an exception or assigns a value outside its type",
            "violation": "a method raises an exception or assigns a value outside its type",
        }
    elif method == NO_DEADLOCK:
        defaults = {
            "name": NO_DEADLOCK,
            "sentence": "a non-fault action is always possible, except in a valid end state",
            "violation": "no action other than a fault is possible",
        }
    elif method.startswith(TRIGGER):
        defaults = {
            "name": f"{claim_name(method.removeprefix(TRIGGER))}-is-triggered",
            "sentence": f"{method} can hold",
            "violation": f"{method} holds",
            **_SOMETIMES,
        }
    else:
        defaults = _parts(scenario.instance, {m.name: m for m in scenario.instance.methods}[method])
    parts = {**defaults, **parts}
    shown = ShownMethod(scenario.instance.spec.__name__, method, parts.get("assuming", ""))
    return Claim(
        **{"why": "", "shown": shown, **parts},
        scenario=scenario,
        make_property=PropertyOf(method),
        make_cover=_CoverOf(cover) if cover else None,
    )


def _parts(instance: SpecInstance, method: Method) -> Mapping[str, Any]:
    name = claim_name(method.name)
    if method in instance.actions:
        name, words = f"{name}-can-happen", f"{method.name} can happen"
        return {
            "name": name,
            "sentence": words,
            "violation": f"{method.name} happens",
            **_SOMETIMES,
        }
    if method.label:
        process, label = method.label
        return {
            "name": f"{claim_name(process)}-reaches-{quote(label, safe='')}",
            "sentence": f"{process} can reach the label {label!r}",
            "violation": f"{process} reaches the label {label!r}",
            **_SOMETIMES,
        }
    if mapping := method.stuttering_of:
        return {
            "name": f"{claim_name(mapping)}-can-advance",
            "sentence": f"a step can change the abstract state that {mapping} returns",
            "violation": f"a step changes the abstract state that {mapping} returns",
            **_SOMETIMES,
        }
    holds, violation = {
        Role.SOMETIMES: ("can be true", "holds"),
        Role.EACH_STEP: ("is true of every step", "does not hold for the last step"),
        Role.LEADS_TO: ("reaches its goal after each trigger", "never reaches its goal"),
        Role.EVENTUALLY: ("is eventually true", "is never true"),
        Role.EVENTUALLY_ALWAYS: ("eventually stays true", "never stays true"),
    }.get(method.role, ("is always true", "does not hold"))
    return {
        "name": name,
        "sentence": summary(method.function).removesuffix(".") or f"{method.name} {holds}",
        "violation": f"{method.name} {violation}",
        "assuming": _fairness_in_words(instance) if method.role in LIVENESS else "",
        **(_SOMETIMES if method.role is Role.SOMETIMES else {}),
    }


_SOMETIMES: Mapping[str, Any] = {"is_sometimes": True, "expectation": Expectation.REFUTED}


def _fair_action(action: Method) -> str:
    """Describes an action in a fairness assumption. Only members have fairness of their own, which
    surprises those who number processes."""
    others = [name for name, type_ in action.parameters if not isinstance(type_, SortType)]
    if action.is_process:
        return f"each process {action.name}"
    if others and action.is_fair_to_each:
        return f"{action.name} (for each {enumerated(others)})"
    return f"{action.name} (for some {enumerated(others)}, not for each)" if others else action.name


def _fairness_in_words(instance: SpecInstance) -> str:
    parts = []
    for strength in ("weak", "strong"):
        if names := [_fair_action(a) for a in instance.actions if a.fair == strength]:
            parts.append(f"{enumerated(names)} {agreeing(names, 'is', 'are')} {strength}ly fair")
    for group in instance.groups.values():
        actions = enumerated(group.actions, "or")
        scope = f" for each {enumerated(group.per)}" if group.per else ""
        parts.append(f"changing the state by {actions} is {group.strength}ly fair{scope}")
    parts = parts or [
        'the system may stop at any time, since no action has fair="weak" or "strong"'
    ]
    if instance.with_role(Role.FAULT):
        parts.append("faults eventually stop")
    return "; ".join(parts)
