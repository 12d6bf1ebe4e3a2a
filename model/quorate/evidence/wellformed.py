"""Checks that systems, lemmas and claims mean the same to a solver and to the interpreter.

A solver accepts any constant, while the interpreter looks up names. A formula that reads something
undefined, or a name with another sort, would mean one thing in a proof and another in a run. The
language has the operators that models use; anything else is refused.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import assert_never

import z3

from quorate.errors import EvidenceError, UnsupportedTermError
from quorate.system import (
    Action,
    Always,
    Ceases,
    Definition,
    EachStep,
    Fairness,
    Formula,
    Instance,
    LeadsTo,
    Lemma,
    Property,
    System,
    Term,
    Theorem,
    Variable,
)
from quorate.system.terms import have_one_sort, identity, symbols


def strange_constants(
    terms: Iterable[Term], variables: Iterable[Variable], definitions: Iterable[Definition]
) -> frozenset[str]:
    """The names of constants in `terms` that are not among `variables`. Raises
    `UnsupportedTermError` for what the language does not have: an operator, a quantifier, a
    function that is not defined.

    Two constants with the same name but different sorts are different to a solver, though they look
    the same to a reader. So constants are compared by identity, not only by name.
    """
    heads = symbols(*terms)
    defined = {identity(definition.symbol) for definition in definitions}
    foreign = [x.name for x in heads if not x.is_constant and x.identity not in defined]
    if foreign:
        raise UnsupportedTermError(f"the language does not have {min(foreign)!r}")
    constants = {head for head in heads if head.is_constant}
    if any(head.is_nameless for head in constants):
        raise UnsupportedTermError("the language does not have constants without a name")
    names = {head.name for head in constants}
    known = symbols(*[variable.term for variable in variables if variable.name in names])
    return frozenset(head.name for head in constants - known)


@dataclass(frozen=True)
class WellFormed:
    """Checks `system` and formulas about it. Each check raises `EvidenceError`. A theorem is
    checked once, however many instances it has."""

    system: System
    _checked: dict[int, Theorem] = field(default_factory=dict, compare=False, repr=False)

    def check_system(self) -> None:
        """Formulas use only variables and, in actions, inputs. A definition uses only its
        parameter. Replacements have the right sort."""
        system = self.system
        for definition in system.definitions:
            _check_definition(definition)
        self._check_formulas("the first state", system.initial, system.variables)
        self.check_lemmas(system.lemmas)
        for action in system.actions:
            self._check_action(action)

    def check_lemmas(self, lemmas: Iterable[Lemma]) -> None:
        """Lemmas use only variables. An input would be taken for the input of each step, so the
        lemma would be proved only for steps with that choice. Functions must be defined before they
        are written out."""
        for lemma in lemmas:
            place = f"the lemma {lemma.name!r}"
            self._check_formulas(place, [lemma.formula], self.system.variables)
            if lemma.written_out and not self.system.definitions:
                raise EvidenceError(f"{place} writes out functions where none is defined")

    def check_claim(self, claim: Property) -> None:
        """Checks that the claim reads only variables. A claim about steps may also read their
        values after a step, and its inputs. It must be about at least one action of the system, and
        about no others."""
        variables = self.system.variables
        match claim:
            case Always():
                self._check_formulas("the property", [claim.formula], variables)
                self._check_instances("the property", claim.instances, variables)
            case EachStep():
                self._check_steps(claim.formulas)
            case LeadsTo():
                formulas = (claim.trigger, claim.goal, claim.waiting)
                self._check_formulas("the property", formulas, variables)
                self._check_instances("the property", claim.instances, variables)
                self._check_ranking(claim.ranking)
                self._check_actions((*claim.calm, *claim.fair))
                _check_among(claim.fair, claim.calm, "fair", "calm")
                for fairness in claim.fairness:
                    self._check_fairness(fairness, claim.calm)
            case Ceases():
                self._check_ranking(claim.ranking)
                self._check_actions((*claim.allowed, *claim.counted))
                _check_among(claim.counted, claim.allowed, "counted", "allowed")
            case _:
                assert_never(claim)

    def _check_action(self, action: Action) -> None:
        place, variables = f"the action {action.name!r}", self.system.variables
        known = (*variables, *action.inputs)
        self._check_formulas(place, action.guard, known)
        self._check_instances(place, action.instances, known)
        self._check_terms(place, action.updates, self.system.variable, known)
        inputs = {variable.name: variable for variable in action.inputs}
        self._check_terms(f"a choice of {action.name!r}", action.choices, inputs, variables)

    def _check_fairness(self, fairness: Fairness, calm: Sequence[str]) -> None:
        place, variables = f"the fairness of {fairness.name!r}", self.system.variables
        _check_among(fairness.steps, calm, "fair", "calm")
        self._check_formulas(place, [fairness.enabled], variables)
        for name, condition in fairness.steps.items():
            self._check_formulas(place, [condition], (*variables, *self.system.action[name].inputs))

    def _check_steps(self, formulas: Mapping[str, Formula]) -> None:
        if not formulas:
            raise EvidenceError("the property names no action")
        self._check_actions(formulas)
        variables = self.system.variables
        after = tuple(Variable(f"{v.name}'", v.sort) for v in variables)
        for name, formula in formulas.items():
            known = (*variables, *after, *self.system.action[name].inputs)
            self._check_formulas(f"the property for {name!r}", [formula], known)

    def _check_actions(self, names: Iterable[str]) -> None:
        for name in names:
            if name not in self.system.action:
                raise EvidenceError(
                    f"the property names an action that the system does not have: {name}"
                )

    def _check_ranking(self, ranking: Sequence[Term]) -> None:
        self._check_read("the ranking function", ranking, self.system.variables)
        if not all(z3.is_bv(term) for term in ranking):
            raise EvidenceError("the ranking function is not made of sets")

    def _check_terms(
        self,
        place: str,
        terms: Mapping[str, Term],
        of: Mapping[str, Variable],
        known: Sequence[Variable],
    ) -> None:
        """The values of the variables that `terms` names."""
        self._check_read(place, terms.values(), known)
        for name, term in terms.items():
            # A choice may name an input that this action does not have.
            if name in of and not have_one_sort(term, of[name].term):
                raise EvidenceError(f"{place} gives {name!r} a value of another sort")

    def _check_instances(
        self, place: str, instances: Sequence[Instance], known: Sequence[Variable]
    ) -> None:
        for instance in instances:
            self._check_theorem(instance.theorem)
            parameters = [variable.term for variable in instance.theorem.parameters]
            self._check_read(place, instance.arguments, known)
            fit = map(have_one_sort, instance.arguments, parameters)
            if len(instance.arguments) != len(parameters) or not all(fit):
                name = instance.theorem.name
                raise EvidenceError(f"{place} applies the theorem {name!r} to the wrong sorts")

    def _check_theorem(self, theorem: Theorem) -> None:
        if id(theorem) in self._checked:
            return
        place = f"the theorem {theorem.name!r}"
        self._check_formulas(place, [theorem.statement], theorem.parameters)
        self._check_instances(place, theorem.hints, theorem.parameters)
        # Keeps the theorem, because Python reuses the identities of freed objects.
        self._checked[id(theorem)] = theorem

    def _check_formulas(
        self, place: str, formulas: Sequence[Formula], known: Sequence[Variable]
    ) -> None:
        self._check_read(place, formulas, known)
        if not all(z3.is_bool(formula) for formula in formulas):
            raise EvidenceError(f"{place} is not a Boolean formula")

    def _check_read(self, place: str, terms: Iterable[Term], known: Iterable[Variable]) -> None:
        _check_read(self.system.definitions, place, tuple(terms), tuple(known))


def _check_among(some: Iterable[str], others: Sequence[str], subset: str, superset: str) -> None:
    """Otherwise no run could break the claim, whatever the system does."""
    for name in some:
        if name not in others:
            raise EvidenceError(f"the action {name!r} is {subset}, so it must be {superset} too")


def _check_definition(definition: Definition) -> None:
    place = f"the definition of {definition.name!r}"
    _check_read((), place, (definition.body,), (definition.parameter,))
    if definition.body.sort() != definition.result.constant("value").sort():
        raise EvidenceError(f"{place} gives a value of another sort")


def _check_read(
    definitions: Sequence[Definition], place: str, terms: Sequence[Term], known: Sequence[Variable]
) -> None:
    if not all(isinstance(term, z3.ExprRef) for term in terms):
        raise EvidenceError(f"{place} contains a value that is not a term")
    try:
        strange = strange_constants(terms, known, definitions)
    except UnsupportedTermError as error:
        raise EvidenceError(f"{place} cannot be expressed: {error}") from error
    if strange:
        of_name = strange & {variable.name for variable in known}
        what = "a name with the wrong sort" if of_name else "an undefined name"
        raise EvidenceError(f"{place} reads {what}: {', '.join(sorted(of_name or strange))}")
