"""Converts systems, properties and lemmas to JSON data. Terms become SMT-LIB texts.

Details that obligations do not depend on, such as the verb of an action, are left out; otherwise
`quorate.system.reading` is the inverse.
"""

from collections.abc import Iterable, Mapping
from typing import Any, TypeAlias

from quorate.system.actions import Action
from quorate.system.definitions import Definition, Instance, Theorem
from quorate.system.properties import Always, Ceases, EachStep, LeadsTo, Property
from quorate.system.smtlib import term_text
from quorate.system.systems import Lemma, System
from quorate.system.variables import (
    Bits,
    Boolean,
    Enumeration,
    Integer,
    Single,
    Sort,
    Term,
    Variable,
)

Data: TypeAlias = dict[str, Any]
"""What `json.dumps` writes."""


def _sort(sort: Sort) -> Any:
    match sort:
        case Boolean():
            return "boolean"
        case Integer():
            return "integer"
        case Enumeration(names):
            return {"one of": list(names)}
        case Bits(names):
            return {"some of": list(names)}
        case Single(names):
            return {"at most one of": list(names)}


def system_data(system: System) -> Data:
    used = [instance for action in system.actions for instance in action.instances]
    return {
        "name": system.name,
        "variables": [_variable(variable) for variable in system.variables],
        "start": _terms(system.initial),
        "actions": [_action(action) for action in system.actions],
        "definitions": [_definition(one) for one in system.definitions],
        "theorems": _theorems(used),
        "lemmas": lemmas_data(system.lemmas),
    }


def property_data(claim: Property) -> Data:
    match claim:
        case Always(name, formula, instances):
            return {
                "kind": "always",
                "name": name,
                "formula": term_text(formula),
                "instances": _instances(instances),
                "theorems": _theorems(instances),
            }
        case EachStep(name, formulas):
            return {"kind": "each step", "name": name, "formulas": _named(formulas)}
        case LeadsTo():
            return {
                "kind": "leads to",
                "name": claim.name,
                "trigger": term_text(claim.trigger),
                "goal": term_text(claim.goal),
                "calm": list(claim.calm),
                "fair": list(claim.fair),
                "waiting": term_text(claim.waiting),
                "measure": _terms(claim.measure),
                "instances": _instances(claim.instances),
                "theorems": _theorems(claim.instances),
            }
        case Ceases(name, allowed, counted, measure):
            return {
                "kind": "ceases",
                "name": name,
                "allowed": list(allowed),
                "counted": list(counted),
                "measure": _terms(measure),
            }


def lemmas_data(lemmas: Iterable[Lemma]) -> list[Data]:
    return [
        {
            "name": lemma.name,
            "stage": lemma.stage,
            "formula": term_text(lemma.formula),
            "written out": lemma.written_out,
        }
        for lemma in lemmas
    ]


def _variable(variable: Variable) -> Data:
    return {"name": variable.name, "sort": _sort(variable.sort)}


def _action(action: Action) -> Data:
    return {
        "name": action.name,
        "kind": action.kind.value,
        "inputs": [_variable(variable) for variable in action.inputs],
        "subject": action.subject,
        "guard": _terms(action.guard),
        "updates": _named(action.updates),
        "instances": _instances(action.instances),
        "choices": _named(action.choices),
    }


def _definition(definition: Definition) -> Data:
    return {
        "name": definition.name,
        "parameter": _variable(definition.parameter),
        "result": _sort(definition.result),
        "body": term_text(definition.body),
    }


def _theorems(used: Iterable[Instance]) -> list[Data]:
    """The theorems behind the instances. Those that their hints use come first."""
    theorems = dict[str, Theorem]()
    _collect(used, theorems)
    return [
        {
            "name": theorem.name,
            "parameters": [_variable(variable) for variable in theorem.parameters],
            "statement": term_text(theorem.statement),
            "hints": _instances(theorem.hints),
        }
        for theorem in theorems.values()
    ]


def _instances(instances: Iterable[Instance]) -> list[Data]:
    return [
        {"theorem": instance.theorem.name, "of": _terms(instance.arguments)}
        for instance in instances
    ]


def _named(terms: Mapping[str, Term]) -> dict[str, str]:
    return {name: term_text(term) for name, term in terms.items()}


def _terms(terms: Iterable[Term]) -> list[str]:
    return [term_text(term) for term in terms]


def _collect(used: Iterable[Instance], theorems: dict[str, Theorem]) -> None:
    for theorem in (instance.theorem for instance in used):
        if theorem.name not in theorems:
            _collect(theorem.hints, theorems)
            theorems[theorem.name] = theorem
        elif theorem != theorems[theorem.name]:
            raise ValueError(f"two theorems have the name {theorem.name!r}")
