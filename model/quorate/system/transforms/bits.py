"""Formulas about small numbers as formulas about bits, for a SAT solver.

Numbers in models are sums of Booleans and of defined functions such as the votes of a set; none is
negative, and the definitions bound them. Each application of a defined function becomes a
bit-vector of its own, each comparison one of bit-vectors that are wide enough for both sides.

What this keeps: take any values of the constants, and for each application any value that fits its
bit-vector, as the one that its definition gives does. Then a formula and its translation are both
true or both false. So what cannot be satisfied in bits cannot be satisfied together with the
definitions. The converse needs what is not said here: that the new bit-vectors have the values that
the definitions give.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, partial, reduce
from itertools import count
from math import prod
from operator import mul
from typing import Any

import z3

from quorate.errors import UnsupportedTermError
from quorate.system.connectives import If, equal, replaced
from quorate.system.definitions import Definition
from quorate.system.terms import TermNode, identity
from quorate.system.variables import Formula, Term

_COMPARED: Mapping[int, Callable[[Any, Any], Formula]] = {
    z3.Z3_OP_LE: z3.ULE,
    z3.Z3_OP_LT: z3.ULT,
    z3.Z3_OP_GE: z3.UGE,
    z3.Z3_OP_GT: z3.UGT,
    z3.Z3_OP_EQ: equal,
    z3.Z3_OP_DISTINCT: lambda left, right: left != right,
}


@dataclass(frozen=True, eq=False)
class Application:
    """A defined function with an `argument` in bits. `number` represents its value. A
    translation makes each application once, so they are compared by identity."""

    definition: Definition
    argument: Term
    number: Term


@dataclass(frozen=True)
class InBits:
    """A formula or a term without numbers, and the applications whose values it contains."""

    formula: Formula
    applications: tuple[Application, ...] = ()


@dataclass
class Translation:
    """Translates formulas. An application of a function becomes the same bit-vector in all of them,
    which is a constant without a name, so that nothing else can use it. Everything that compares no
    numbers stays as it is. Raises `UnsupportedTermError` for a comparison of numbers that may be
    negative or have no bound, and for constants without a name."""

    definitions: Sequence[Definition]
    _formulas: dict[TermNode, InBits] = field(default_factory=dict)
    _numbers: dict[tuple[TermNode, int], InBits] = field(default_factory=dict)
    _values: dict[tuple[int, TermNode], InBits] = field(default_factory=dict)
    _unnamed: Iterator[int] = field(default_factory=count)

    def formula(self, formula: Formula) -> InBits:
        """What `formula`, or any other term that is not a number, says in bits."""
        node = TermNode.of(formula)
        if any(head.is_nameless for head in node.symbols):
            raise UnsupportedTermError(
                "a constant has no name and could be one of the translation's"
            )
        return self._formula(node) if node.has_numbers else InBits(formula)

    def body(self, definition: Definition) -> Term:
        """The meaning of a definition, as wide as the numbers of its applications."""
        width = _width(self._bounds[identity(definition.symbol)])
        return self._number(TermNode.of(definition.body), width).formula

    def _formula(self, node: TermNode) -> InBits:
        known = self._formulas.get(node)
        if known is None:
            comparisons = {compared: self._comparison(compared) for compared in _comparisons(node)}
            pairs = [(compared.term, encoded.formula) for compared, encoded in comparisons.items()]
            known = self._formulas[node] = InBits(
                replaced(node.term, pairs), together(comparisons.values())
            )
        return known

    def _comparison(self, node: TermNode) -> InBits:
        known = self._formulas.get(node)
        if known is None:
            width = _width(max(_bound(side, self._bounds) for side in node.children))
            sides = [self._number(side, width) for side in node.children]
            compared = _COMPARED[node.kind](*(side.formula for side in sides))
            known = self._formulas[node] = InBits(compared, together(sides))
        return known

    def _number(self, node: TermNode, width: int) -> InBits:
        """A number as a bit-vector that is wide enough for it."""
        known = self._numbers.get((node, width))
        if known is None:
            known = self._numbers[node, width] = self._computed(node, width)
        return known

    def _computed(self, node: TermNode, width: int) -> InBits:
        kind, children = node.kind, node.children
        match kind:
            case z3.Z3_OP_ANUM:
                return InBits(z3.BitVecVal(node.number, width))
            case z3.Z3_OP_ADD | z3.Z3_OP_MUL:
                parts = [self._number(child, width) for child in children]
                combined: Callable[[Sequence[Term]], Term] = (
                    _sum if kind == z3.Z3_OP_ADD else partial(reduce, mul)
                )
                return InBits(combined([part.formula for part in parts]), together(parts))
            case z3.Z3_OP_ITE:
                parts = [self._formula(children[0])]
                parts += [self._number(branch, width) for branch in children[1:]]
                return InBits(If(*(part.formula for part in parts)), together(parts))
            case z3.Z3_OP_UNINTERPRETED if children:
                (argument,) = children
                if argument.head.is_integer:
                    raise UnsupportedTermError(f"{node.head.name!r} is a function of numbers")
                value = self._value(node.head.identity, argument)
                more = width - _width(self._bounds[node.head.identity])
                return replace(value, formula=z3.ZeroExt(more, value.formula)) if more else value
        raise UnsupportedTermError(f"cannot count {node.head.name!r} in bits")

    def _value(self, function: int, argument: TermNode) -> InBits:
        """The value of a defined function. Of a choice of sets it is a choice of values: then fewer
        of them have to be the same."""
        known = self._values.get((function, argument))
        if known is None:
            if argument.kind == z3.Z3_OP_ITE:
                condition, *branches = argument.children
                values = [self._value(function, branch) for branch in branches]
                parts = [self._formula(condition), *values]
                known = InBits(If(*(part.formula for part in parts)), together(parts))
            else:
                encoded = self._formula(argument)
                # A number, not a name, because even a "fresh" constant of z3 could occur in a
                # formula.
                number = z3.BitVec(next(self._unnamed), _width(self._bounds[function]))
                application = Application(self._defined[function], encoded.formula, number)
                known = InBits(number, (*encoded.applications, application))
            self._values[function, argument] = known
        return known

    @cached_property
    def _defined(self) -> Mapping[int, Definition]:
        """The definitions, by the identity of their functions."""
        return {identity(definition.symbol): definition for definition in self.definitions}

    @cached_property
    def _bounds(self) -> Mapping[int, int]:
        """The largest value that fits the bit-vectors for each defined function."""
        bounds = {
            function: _bound(TermNode.of(x.body), {}) for function, x in self._defined.items()
        }
        return {function: (1 << _width(most)) - 1 for function, most in bounds.items()}


def together(parts: Iterable[InBits]) -> tuple[Application, ...]:
    """The applications in all parts, each once."""
    return tuple({application: None for part in parts for application in part.applications})


def _comparisons(term: TermNode) -> Iterator[TermNode]:
    """The comparisons of numbers in `term` that are not part of another."""
    seen, stack = set[TermNode](), [term]
    while stack:
        node = stack.pop()
        if node in seen:
            continue
        seen.add(node)
        with_numbers = [child for child in node.children if child.has_numbers]
        if not any(child.head.is_integer for child in with_numbers):
            stack += with_numbers
        elif node.kind in _COMPARED and len(node.children) == 2:
            yield node
        else:
            raise UnsupportedTermError(f"cannot say {node.head.name!r} of numbers in bits")


def _bound(number: TermNode, bounds: Mapping[int, int]) -> int:
    """A bound for a number and everything that it is computed from. None of it is negative.
    `bounds` are the bounds of the functions."""
    match number.kind:
        case z3.Z3_OP_ANUM if number.number >= 0:
            return number.number
        case z3.Z3_OP_ADD:
            return sum(_bound(part, bounds) for part in number.children)
        case z3.Z3_OP_MUL:
            factors = [_bound(part, bounds) for part in number.children]
            return max(*factors, prod(factors))
        case z3.Z3_OP_ITE:
            return max(_bound(part, bounds) for part in number.children[1:])
        case z3.Z3_OP_UNINTERPRETED if number.head.identity in bounds:
            return bounds[number.head.identity]
    raise UnsupportedTermError(f"cannot bound {number.head.name!r} from 0 upwards")


def _width(most: int) -> int:
    return max(1, most.bit_length())


def _sum(terms: Sequence[Term]) -> Term:
    """A balanced tree of adders."""
    while len(terms) > 1:
        pairs = [terms[i] + terms[i + 1] for i in range(0, len(terms) - 1, 2)]
        terms = [*pairs, *terms[len(terms) - len(terms) % 2 :]]
    return terms[0]
