"""Prints a first-order formula about a spec as a lemma in its own Python."""

import ast
import builtins
import keyword
import re
from collections.abc import Mapping
from hashlib import sha256
from itertools import count, permutations
from typing import assert_never

from quorate.errors import UnsupportedTermError
from quorate.spec.compiler import CompiledSpec, logic
from quorate.system.first_order import terms as fo
from quorate.system.first_order.terms import Domain, Maybe, Members, Numbers, Op, Term

_WIDTH = 96
"""Of a line, without the indentation of a method."""

OPPOSITES: dict[type[ast.cmpop], type[ast.cmpop]] = {
    ast.Eq: ast.NotEq,
    ast.Lt: ast.GtE,
    ast.Gt: ast.LtE,
    ast.In: ast.NotIn,
    ast.Is: ast.IsNot,
}
OPPOSITES |= {second: first for first, second in OPPOSITES.items()}


def lemma_source(spec: CompiledSpec, formula: Term) -> tuple[str, str]:
    """The name of a method and its text. The name comes from what it says, so that the lemmas of
    several proofs can be pasted into one class. Raises `UnsupportedTermError` if Python cannot say
    it."""
    printer, parameters = _Printer(spec), ["self"]
    names: dict[Term, str] = {}
    while formula.op is Op.FORALL and (annotation := _annotation(formula.arguments[0].domain)):
        bound, formula = formula.arguments
        names[bound] = printer.unused_name(bound.domain, names)
        parameters.append(f"{names[bound]}: {annotation}")
    tree = _Simplifier().visit(ast.parse(printer.text(formula, names), mode="eval")).body
    if any(symbol.is_sparse for symbol in formula.symbols):
        tree = _Guarded().visit(tree)
    body = f"    return {_unparsed(tree)}"
    words = [*dict.fromkeys(re.findall(r"self\.(\w+)", body))][:2] or ["lemma"]
    name = "_".join([*words, sha256(f"{parameters}{body}".encode()).hexdigest()[:4]])
    if len(body) > _WIDTH and isinstance(tree, ast.BoolOp) and isinstance(tree.op, ast.Or):
        body = "\n        or ".join(map(_operand, tree.values))
        body = f"    return (\n        {body}\n    )"
    return name, f"@q.lemma\ndef {name}({', '.join(parameters)}) -> bool:\n{body}\n"


def _annotation(domain: Domain) -> str | None:
    return domain.name if isinstance(domain, Members) else "int" if domain == Numbers() else None


def _unparsed(tree: ast.expr) -> str:
    text = ast.unparse(tree)
    return text if '"' in text or "\\" in text else text.replace("'", '"')


def _operand(tree: ast.expr) -> str:
    return f"({_unparsed(tree)})" if isinstance(tree, ast.BoolOp | ast.IfExp) else _unparsed(tree)


def _is_position(tree: ast.expr) -> bool:
    match tree:
        case ast.IfExp(ast.Call(ast.Attribute(ast.Name("q"), "at")), ast.Constant("start")):
            return True
    return False


class _Simplifier(ast.NodeTransformer):
    """Writes `a not in b`, `d.get(k)` and `len(s)`, and moves `not` inwards."""

    def visit_IfExp(self, node: ast.IfExp) -> ast.AST:
        match node:
            case ast.IfExp(test, ast.Subscript(table, key), ast.Constant(None)):
                if ast.dump(test) == ast.dump(ast.Compare(key, [ast.In()], [table])):
                    get = ast.Attribute(table, "get", ast.Load())
                    return self.generic_visit(ast.Call(get, [key], []))
        return self.generic_visit(node)

    def visit_Compare(self, node: ast.Compare) -> ast.AST:
        """Turn a comparison of a process's position with a label into one call of `q.at`."""
        for cases, label in permutations((node.left, node.comparators[0])):
            for case in ast.walk(cases) if _is_position(cases) else ():
                if isinstance(case, ast.IfExp) and ast.dump(case.body) == ast.dump(label):
                    is_equal = isinstance(node.ops[0], ast.Eq)
                    return case.test if is_equal else ast.UnaryOp(ast.Not(), case.test)
        return self.generic_visit(node)

    def visit_Call(self, node: ast.Call) -> ast.AST:
        self.generic_visit(node)
        match node:
            case ast.Call(
                ast.Name("sum"),
                [
                    ast.GeneratorExp(
                        ast.Constant(1), [ast.comprehension(ast.Name(bound), _, [test])]
                    )
                ],
            ):
                match test:
                    case ast.Compare(ast.Name(item), [ast.In()], [members]) if item == bound:
                        if all(getattr(n, "id", "") != bound for n in ast.walk(members)):
                            return ast.Call(ast.Name("len"), [members], [])
        match node:
            case ast.Call(function, [ast.GeneratorExp() as generator], []):
                # `unparse` would put a second pair of parentheses around it.
                return ast.Call(function, [ast.Name(ast.unparse(generator)[1:-1])], [])
        return node

    def visit_UnaryOp(self, node: ast.UnaryOp) -> ast.AST:
        match node:
            case ast.UnaryOp(ast.Not(), ast.Compare(left, [op], right)) if type(op) in OPPOSITES:
                return self.visit_Compare(ast.Compare(left, [OPPOSITES[type(op)]()], right))
            case ast.UnaryOp(ast.Not(), ast.BoolOp(op, values)):
                dual = ast.Or() if isinstance(op, ast.And) else ast.And()
                return self.visit_BoolOp(
                    ast.BoolOp(dual, [ast.UnaryOp(ast.Not(), value) for value in values])
                )
            case ast.UnaryOp(ast.Not(), ast.UnaryOp(ast.Not(), operand)):
                simplified: ast.AST = self.visit(operand)
                return simplified
        return self.generic_visit(node)

    def visit_BoolOp(self, node: ast.BoolOp) -> ast.AST:
        operands: list[ast.expr] = []
        for value in map(self.visit, node.values):
            is_same = isinstance(value, ast.BoolOp) and type(value.op) is type(node.op)
            operands += value.values if is_same else [value]
        return ast.BoolOp(node.op, operands)


class _Guarded(ast.NodeTransformer):
    """Writes `log[n]` for `log[n] if 0 <= n < len(log) else 0`, after a test of that condition."""

    def __init__(self, known: frozenset[str] = frozenset()) -> None:
        self._known = known

    def visit_BoolOp(self, node: ast.BoolOp) -> ast.AST:
        known, operands = self._known, list[ast.expr]()
        for operand in node.values:
            simple = _Guarded(known).visit(operand)
            passed = simple if isinstance(node.op, ast.And) else ast.UnaryOp(ast.Not(), simple)
            facts = _facts(_Simplifier().visit(passed))
            if not (operands and facts <= known):
                operands.append(simple)
            known |= facts
        return ast.BoolOp(node.op, operands) if operands[1:] else operands[0]

    def visit_IfExp(self, node: ast.IfExp) -> ast.AST:
        return self.generic_visit(node.body if _facts(node.test) <= self._known else node)


def _facts(condition: ast.expr) -> frozenset[str]:
    """Return the conjuncts of a condition as text, with `a >= b` as `b <= a`."""
    match condition:
        case ast.BoolOp(ast.And(), operands):
            return frozenset[str]().union(*map(_facts, operands))
        case ast.Compare(low, [first, second], [middle, high]):
            return _facts(ast.Compare(low, [first], [middle])) | _facts(
                ast.Compare(middle, [second], [high])
            )
        case ast.Compare(left, [ast.GtE()], [right]):
            condition = ast.Compare(right, [ast.LtE()], [left])
    return frozenset({ast.unparse(condition)})


class _Printer:
    def __init__(self, spec: CompiledSpec) -> None:
        self._spec = spec
        texts = [*spec.spellings.values(), *(sort.name for sort in spec.system.sorts), "q"]
        self._taken = {*re.findall(r"(?<![\w.])\w+", " ".join(texts)), *dir(builtins)}

    def unused_name(self, domain: Domain, names: Mapping[Term, str]) -> str:
        inner = domain.inner if isinstance(domain, Maybe) else domain
        word = inner.name.lower() if isinstance(inner, Members) else "n"
        candidates = (f"{word}{number if number > 1 else ''}" for number in count(1))
        taken = {*self._taken, *names.values(), *keyword.kwlist}
        return next(name for name in candidates if name not in taken)

    def text(self, term: Term, names: Mapping[Term, str]) -> str:
        """The term as Python code, in parentheses unless it never needs them."""
        if term.op in fo.BINDERS:
            return self._binder(term, names)
        if term.op is Op.LESS and (comparison := self._with_none(term, names)):
            return comparison
        parts = [self.text(argument, names) for argument in term.arguments]
        match term.op:
            case Op.LITERAL:
                return f"({self._spec.spell(term.data, term.domain)})"
            case Op.VARIABLE:
                return names[term]
            case Op.APPLY if term.data in self._spec.spellings:
                return f"({self._spec.spellings[term.data].format(*parts)})"
            case Op.NOT:
                return f"(not {parts[0]})"
            case Op.EQUAL if "(None)" in parts:
                return f"({parts[parts[0] == '(None)']} is None)"
            case Op.EQUAL:
                return f"({parts[0]} == {parts[1]})"
            case Op.AND | Op.OR | Op.LESS | Op.ADD | Op.MULTIPLY | Op.DIVIDE:
                return f"({f' {term.op.value} '.join(parts)})"
            case Op.IF:
                return f"({parts[1]} if {parts[0]} else {parts[2]})"
            case Op.SOME:
                return parts[0]
            case Op.OR_ELSE if _stands_for_nothing(term.arguments[1]):
                return parts[0]
            case Op.OR_ELSE:
                return f"({parts[1]} if {parts[0]} is None else {parts[0]})"
            case _:
                raise UnsupportedTermError(f"{term.data} is no attribute of the spec")

    def _with_none(self, less: Term, names: Mapping[Term, str]) -> str | None:
        """A comparison in which None is replaced by the other side, so that it is false."""
        for side, other in (less.arguments, less.arguments[::-1]):
            if side.op is Op.OR_ELSE and side.arguments[1] is other:
                value, bound = (self.text(argument, names) for argument in side.arguments)
                sign = "<" if side is less.arguments[0] else ">"
                return f"({value} is not None and {value} {sign} {bound})"
        return None

    def _binder(self, term: Term, names: Mapping[Term, str]) -> str:
        bound, body = term.arguments
        name = self.unused_name(bound.domain, names)
        names = {**names, bound: name}
        length = _length_in(term)
        items = f"range({self.text(length, names)})" if length else self._values(bound.domain)
        loop = f"for {name} in {items}"
        if term.op in (Op.FORALL, Op.EXISTS):
            return f"{'all' if term.op is Op.FORALL else 'any'}({self.text(body, names)} {loop})"
        if term.op is Op.SUM and body is fo.number(1) and isinstance(bound.domain, Members):
            return f"len({bound.domain.name})"
        nothing = fo.number(0) if term.op is Op.SUM else fo.literal(None, body.domain)
        if body.op is Op.IF and body.arguments[2] is nothing:
            loop, body = f"{loop} if {self.text(body.arguments[0], names)}", body.arguments[1]
        item = self.text(body, names)
        if term.op is Op.SUM:
            return f"sum({item} {loop})"
        present = "" if body.op is Op.SOME else f" if {item} is not None"
        return f"{term.op.value}(({item} {loop}{present}), default=None)"

    def _values(self, domain: Domain) -> str:
        match domain:
            case Members(name):
                return name
            case Maybe(inner):
                return f"(None, *{self._values(inner)})"
            case Numbers(low, high):
                if low is None or high is None:
                    raise UnsupportedTermError("a loop over all integers cannot be written")
                return f"range({low}, {high + 1})"
            case fo.Truth() | fo.Labels():
                spelt = (self._spec.spell(value, domain) for value in fo.values(domain, {}))
                return f"({', '.join(spelt)},)"
            case _:
                assert_never(domain)


def _length_in(quantifier: Term) -> Term | None:
    """Return the bound of a quantifier that is only about the positions below that bound."""
    position, body = quantifier.arguments
    if position.domain != fo.POSITIONS or quantifier.op not in (Op.FORALL, Op.EXISTS):
        return None
    for part in logic.conjuncts(body if quantifier.op is Op.EXISTS else fo.not_(body)):
        is_bound = part.op is Op.LESS and part.arguments[0] is position
        if is_bound and position not in part.arguments[1].free:
            return part.arguments[1]
    return None


def _stands_for_nothing(default: Term) -> bool:
    """The compiler puts a member there only where the other value is known to be present."""
    return default.op is Op.LITERAL and isinstance(default.domain, Members)
