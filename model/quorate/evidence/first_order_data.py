"""First-order systems and their proofs as the JSON of certificates, and back.

A certificate is untrusted, so reading checks the sort of every term. It raises `ValueError`, or
another of `binding.UNREADABLE`.
"""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Any, assert_never

from quorate.evidence.certificates.texts import json_text
from quorate.evidence.first_order import AnySizeProof, Question, check_well_formed, questions
from quorate.system import ActionKind
from quorate.system.counting.laws import Law, Rule
from quorate.system.first_order import terms as fo
from quorate.system.first_order.instantiation import Instantiation
from quorate.system.first_order.solver import Unsatisfiable
from quorate.system.first_order.terms import Domain, Invariant, Op, StepInvariant, Symbol, Term

FORMAT = "quorate first-order system 1"

_MOST_MEMBERS = 256
_BOOL, _INT = fo.Truth(), fo.Numbers()
_VARIABLE = re.compile(r"[_$][0-9a-z.]+")
"""Never a name that `fo.fresh` makes."""


@dataclass(frozen=True, eq=False)
class StoredFirstOrderSystem:
    """A system, the sizes that are `fixed`, and their text. It has no lemmas."""

    system: fo.FirstOrderSystem
    fixed: fo.Sizes

    @cached_property
    def text(self) -> str:
        system = self.system
        actions = [
            {
                "name": action.name,
                "kind": action.kind.value,
                "parameters": [*map(_symbol_data, action.parameters)],
                "guard": _term_data(action.guard),
                "updates": [
                    [_symbol_data(variable), _term_data(action.updates[variable])]
                    for variable in system.variables
                    if variable in action.updates
                ],
            }
            for action in system.actions
        ]
        return json_text(
            {
                "format": FORMAT,
                "name": system.name,
                "sorts": {sort.name: sort.ordered for sort in system.sorts},
                "fixed sizes": dict(sorted(self.fixed.items())),
                "variables": [*map(_symbol_data, system.variables)],
                "initial": _term_data(system.initial),
                "actions": actions,
            }
        )

    @classmethod
    def of(cls, data: Mapping[str, Any]) -> StoredFirstOrderSystem:
        read = _Reader(
            tuple(fo.Members(n, ordered is True) for n, ordered in data["sorts"].items())
        )
        actions = (
            fo.Transition(
                _exactly(str, action["name"]),
                tuple(map(read.symbol, action["parameters"])),
                read.term(action["guard"], _BOOL),
                {
                    (symbol := read.symbol(variable)): read.term(value, symbol.result)
                    for variable, value in action["updates"]
                },
                ActionKind(action["kind"]),
            )
            for action in data["actions"]
        )
        system = fo.FirstOrderSystem(
            _exactly(str, data["name"]),
            read.sorts,
            tuple(map(read.symbol, data["variables"])),
            read.term(data["initial"], _BOOL),
            tuple(actions),
        )
        return cls(system, read.sizes(data["fixed sizes"]))

    def lemmas_of(self, lemmas: Sequence[Mapping[str, Any]]) -> tuple[Invariant, ...]:
        """Read stored lemmas as formulas about this system."""
        return tuple(map(_Reader(self.system.sorts).invariant, lemmas))

    def cores_of(self, hints: Any) -> tuple[Unsatisfiable, ...]:
        """Read the unsatisfiable core of each goal from the output of `hints_data`."""
        read = _Reader(self.system.sorts)
        return tuple(
            Unsatisfiable(
                tuple(goal["formulas"]),
                tuple(map(read.law, goal["laws"])),
                tuple(map(read.instantiation, goal.get("instances", ()))),
            )
            for goal in hints["goals"]
        )

    def questions(
        self, claimed: Mapping[str, Any], lemmas: Sequence[Mapping[str, Any]], hints: Any
    ) -> list[Question]:
        """The obligations of a stored proof. Raises `EvidenceError` too."""
        read = _Reader(self.system.sorts)
        claim: Invariant | StepInvariant
        if "formulas" in claimed:
            steps = {name: read.term(term, _BOOL) for name, term in claimed["formulas"].items()}
            claim = StepInvariant(_exactly(str, claimed["name"]), steps)
        else:
            claim = read.invariant(claimed)
        proof = AnySizeProof(
            self.lemmas_of(lemmas), read.sizes(hints["start"]), self.cores_of(hints)
        )
        _require(len({**proof.start, **self.fixed}) == len(read.sorts), "a start lacks a size")
        check_well_formed(self.system, self.fixed, claim, proof.invariant)
        return [*questions(self.system, self.fixed, claim, proof)]


def claim_data(claim: Invariant | StepInvariant) -> dict[str, Any]:
    if isinstance(claim, Invariant):
        return {"name": claim.name, "formula": _term_data(claim.formula)}
    formulas = {action: _term_data(formula) for action, formula in claim.formulas.items()}
    return {"name": claim.name, "formulas": formulas}


def hints_data(proof: AnySizeProof) -> dict[str, Any]:
    goals = [
        {
            "formulas": [*hint.core],
            "laws": [
                [law.rule.value, _term_data(law.member), _term_data(law.summand)]
                for law in hint.laws
            ],
            "instances": [
                [number, _term_data(hypothesis), *(term and _term_data(term) for term in terms)]
                for number, hypothesis, terms in hint.instantiations
            ],
        }
        for hint in proof.hints
    ]
    return {"start": dict(proof.start), "goals": goals}


def _domain_data(domain: Domain) -> Any:
    match domain:
        case fo.Truth():
            return None
        case fo.Members(name):
            return name
        case fo.Labels(names):
            return {"labels": [*names]}
        case fo.Numbers(low, high):
            return {"low": low, "high": high}
        case fo.Maybe(inner):
            return {"maybe": _domain_data(inner)}
        case _:
            assert_never(domain)


def _symbol_data(symbol: Symbol) -> list[Any]:
    name = {"sparse": symbol.name} if symbol.is_sparse else symbol.name
    return [name, *map(_domain_data, (*symbol.arguments, symbol.result))]


def _term_data(root: Term) -> list[Any]:
    """The parts of the term, each once, after their arguments, which they name by index."""
    indices, parts, waiting = dict[Term, int](), list[Any](), [root]
    while waiting:
        term = waiting.pop()
        if missing := [argument for argument in term.arguments if argument not in indices]:
            waiting += (term, *reversed(missing))
        elif term not in indices:
            indices[term] = len(parts)
            own = [_symbol_data(term.data)] if term.op is Op.APPLY else []
            if term.op in (Op.LITERAL, Op.VARIABLE):
                own = [term.data, _domain_data(term.domain)]
            parts.append([term.op.value, *own, *(indices[part] for part in term.arguments)])
    return parts


@dataclass(frozen=True)
class _Reader:
    sorts: tuple[fo.Members, ...]

    def sizes(self, data: Mapping[str, Any]) -> fo.Sizes:
        for name, size in data.items():
            self.domain(name)
            _require(1 <= _exactly(int, size) <= _MOST_MEMBERS, "a sort has an impossible size")
        return dict(data)

    def domain(self, data: Any) -> Domain:
        """Reads a domain. An empty domain is refused, because everything would hold in it."""
        match data:
            case None:
                return _BOOL
            case {"labels": [*names]} if names and len({*names}) == len(names):
                return fo.Labels(tuple(_exactly(str, name) for name in names))
            case {"low": low, "high": high}:
                bounds = [_exactly(int, bound) for bound in (low, high) if bound is not None]
                _require(bounds == sorted(bounds), "a range is empty")
                return fo.Numbers(low, high)
            case {"maybe": inner} if not isinstance(domain := self.domain(inner), fo.Maybe):
                return fo.Maybe(domain)
        [sort] = (sort for sort in self.sorts if sort.name == data)
        return sort

    def symbol(self, data: Sequence[Any]) -> Symbol:
        *arguments, result = map(self.domain, data[1:])
        is_sparse = isinstance(data[0], dict)
        name = _exactly(str, data[0]["sparse"] if is_sparse else data[0])
        return Symbol(name, tuple(arguments), result, is_sparse)

    def invariant(self, data: Mapping[str, Any]) -> Invariant:
        return Invariant(_exactly(str, data["name"]), self.term(data["formula"], _BOOL))

    def law(self, data: Sequence[Any]) -> Law:
        rule, [[op, name, sort]], summand = data
        is_counted = isinstance(sort, str) or self.domain(sort) == _INT
        _require(op == Op.VARIABLE.value and is_counted, "a law is about no sort")
        return Law(Rule(rule), self._leaf(Op.VARIABLE, name, sort), self.term(summand, _INT))

    def instantiation(self, data: Sequence[Any]) -> Instantiation:
        number, hypothesis, *terms = data
        chosen = (None if term is None else self._any_term(term) for term in terms)
        return Instantiation(_exactly(int, number), self.term(hypothesis, _BOOL), tuple(chosen))

    def term(self, data: Sequence[Any], domain: Domain) -> Term:
        term = self._any_term(data)
        _require(fo.unbounded(term.domain) == fo.unbounded(domain), "a term has another sort")
        return term

    def _any_term(self, data: Sequence[Any]) -> Term:
        terms = list[Term]()
        for name, *rest in data:
            op = Op(name)
            if op in (Op.LITERAL, Op.VARIABLE):
                terms.append(self._leaf(op, *rest))
            else:
                symbol = self.symbol(rest.pop(0)) if op is Op.APPLY else None
                arguments = tuple(terms[index] for index in rest)
                terms.append(fo.unsimplified(op, arguments, symbol))
        return terms[-1]

    def _leaf(self, op: Op, value: Any, written: Any) -> Term:
        domain = self.domain(written)
        if op is Op.VARIABLE:
            _require(bool(_VARIABLE.fullmatch(value)), "a variable has a reserved name")
            return fo.variable(value, domain)
        match domain:
            case fo.Labels(names):
                _require(value in names, "a label is unknown")
            case fo.Maybe():
                _exactly(type(None), value)
            case _:
                _exactly(bool if domain == _BOOL else int, value)
        return fo.literal(value, domain)


def _exactly(kind: type, value: Any) -> Any:
    _require(type(value) is kind, f"a value is not a {kind.__name__}")
    return value


def _require(condition: bool, message: str) -> None:
    if not condition:
        raise ValueError(message)
