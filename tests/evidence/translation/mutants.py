"""Breaks the spec compiler in one place at a time, and counts what the comparison catches.

Usage: python -m tests.evidence.translation.mutants [COUNT] [SEED]

z3 compares each changed translation with the correct one. It is *unsound*, and could give a false
proof, if it has lost an initial state, a step or an error, or if a property has become weaker.
"""

import ast
import inspect
import math
import sys
from collections import Counter, defaultdict
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cache, cached_property
from pathlib import Path
from random import Random

from quorate.checker.parallel.run import cores
from quorate.evidence.translation.agreement import Disagreement
from quorate.evidence.translation.exploration import compare
from quorate.spec import compiler
from quorate.spec.compiler import logic
from quorate.spec.compiler.system import FAILED
from quorate.spec.reading import codes_in
from quorate.system.first_order import terms as fo
from quorate.system.first_order.solver import Solver, Unsatisfiable
from quorate.workers.pool import NoResult, map_unordered
from tests.evidence.translation.examples import EXAMPLES, for_any_size, spec_of

FOLDER = Path(compiler.__file__).parent
MOST_COMPILED, MOST_COMPARED = 30, 3
"""The examples for each mutant, among those whose compilation runs the mutated line."""

_PAIRS = [("and_", "or_"), ("TRUE", "FALSE"), ("forall", "exists"), ("MIN", "MAX"), ("min", "max")]
_OPPOSITES = dict([*_PAIRS, *(pair[::-1] for pair in _PAIRS)])
_ASYMMETRIC = {"less", "if_", "implies", "merge", "subset", "difference", "divide"}


def _replacements(node):
    """Yield the mutated forms of one node."""
    match node:
        case ast.Name(name, ast.Load()) if name in _OPPOSITES:
            yield ast.Name(_OPPOSITES[name], ast.Load())
        case ast.Attribute(owner, name, ast.Load()) if name in _OPPOSITES:
            yield ast.Attribute(owner, _OPPOSITES[name], ast.Load())
        case ast.Constant(int(number)):
            yield ast.Constant(not number if isinstance(number, bool) else number + 1)
        case ast.Expr(ast.Call()) | ast.AugAssign():
            yield ast.Pass()
        case ast.IfExp(_, then, otherwise):
            yield from (then, otherwise)
        case ast.Call(ast.Name(name) | ast.Attribute(attr=name), arguments, keywords):
            if name == "not_":
                yield arguments[0]
            if name in _ASYMMETRIC and len(arguments) > 1:
                yield ast.Call(node.func, [*arguments[:-2], *arguments[:-3:-1]], keywords)
            if name in ("and_", "or_", "add") and len(arguments) > 1:
                yield ast.Call(node.func, arguments[1:], keywords)
                yield ast.Call(node.func, arguments[:-1], keywords)


@dataclass(frozen=True)
class Mutant:
    file: str
    function: str
    line: int
    column: int
    old: str
    new: str

    def __str__(self):
        return f"{self.file}:{self.line}: {self.old[:70]} -> {self.new[:70]}"

    @cached_property
    def _code(self):
        mutant, path = self, str(FOLDER / self.file)

        class Mutator(ast.NodeTransformer):
            def visit(self, node):
                position = getattr(node, "lineno", 0), getattr(node, "col_offset", 0)
                if position == (mutant.line, mutant.column) and ast.unparse(node) == mutant.old:
                    return next(n for n in _replacements(node) if ast.unparse(n) == mutant.new)
                return self.generic_visit(node)

        tree = ast.fix_missing_locations(Mutator().visit(_tree(self.file)))
        codes = {code.co_qualname: code for code in codes_in(compile(tree, path, "exec"))}
        return codes[self.function]

    @contextmanager
    def applied(self):
        """Swap the function's code in place, because other modules have imported the function."""
        function = sys.modules[f"{compiler.__name__}.{self.file.removesuffix('.py')}"]
        for name in self.function.split("."):
            function = inspect.getattr_static(function, name)
        function = inspect.unwrap(getattr(function, "fget", getattr(function, "func", function)))
        original, function.__code__ = function.__code__, self._code
        _forget_terms()
        try:
            yield
        finally:
            function.__code__ = original
            _forget_terms()


def _forget_terms():
    for function in vars(logic).values():
        getattr(function, "cache_clear", lambda: None)()


def _tree(file):
    return ast.parse((FOLDER / file).read_text(encoding="utf-8"))


def mutants_of(file):
    for outer in _tree(file).body:
        is_class = isinstance(outer, ast.ClassDef)
        for function in outer.body if is_class else [outer]:
            if isinstance(function, ast.FunctionDef):
                name = f"{outer.name}.{function.name}" if is_class else function.name
                for node in (node for part in function.body for node in ast.walk(part)):
                    for new in _replacements(node):
                        texts = ast.unparse(node), ast.unparse(new)
                        yield Mutant(file, name, node.lineno, node.col_offset, *texts)


def _examples_by_line():
    examples = defaultdict(dict)

    def trace(frame, *_):
        if not (path := frame.f_code.co_filename).startswith(str(FOLDER)):
            return None
        examples[path, frame.f_lineno][example] = None
        return trace

    for example in EXAMPLES:
        _forget_terms()
        sys.settrace(trace)
        _correct(example)
        sys.settrace(None)
    return examples


@cache
def _correct(example):
    return for_any_size(spec_of(example))


def _losses(right, wrong):
    """Yield formulas for what the right translation can do and the wrong one cannot."""
    yield fo.and_(right.system.initial, fo.not_(wrong.system.initial))
    yield fo.and_(right.fails_at_start, fo.not_(wrong.fails_at_start))
    yield fo.and_(right.fails_in_state, fo.not_(wrong.fails_in_state))
    for name, action in right.actions.items():
        other = wrong.actions[name]
        yield fo.and_(right.failures[name], fo.not_(wrong.failures[name]))
        yield fo.and_(action.guard, fo.not_(other.guard))
        for symbol in right.system.variables:
            values = (own.after(symbol(*symbol.parameters)) for own in (action, other))
            yield fo.and_(action.guard, fo.not_(fo.closed(fo.equal(*values))))
    for name, claim in right.spec.properties.items():
        match claim, wrong.spec.properties[name]:
            case fo.Invariant(), other:
                yield fo.and_(fo.not_(claim.formula), other.formula)
            case fo.StepInvariant(), other:
                for action in right.actions.values():
                    own, theirs = claim.formulas[action.name], other.formulas[action.name]
                    yield fo.and_(action.guard, fo.not_(own), theirs)


def _is_unsound(right, wrong):
    """A translation that z3 cannot show to be sound for three members counts as unsound."""
    if right.system.variables != wrong.system.variables:
        return True
    solver = Solver(right.system.sorts, {sort.name: 3 for sort in right.system.sorts})
    encodings = [layout.is_canonical((), fo.TRUE) for layout in right.spec.layouts.values()]
    losses = (fo.and_(loss, fo.not_(FAILED())) for loss in _losses(right, wrong))
    answers = (solver.check([f, *encodings], math.inf, 3) for f in losses if f is not fo.FALSE)
    return not all(isinstance(answer, Unsatisfiable) for answer in answers)


def outcomes(task):
    """Return whether each changed translation is unsound, and whether it is caught."""
    mutant, examples = task
    found = []
    for example in examples:
        right = _correct(example)
        try:
            with mutant.applied():
                wrong = for_any_size(spec_of(example))
                pair = [
                    (own.system, own.spec.properties, own.spec.errors) for own in (right, wrong)
                ]
                if pair[0] == pair[1] or not wrong.is_whole or wrong.spec.uncompiled:
                    continue
                is_caught = _is_caught(wrong)
            found.append((example, _is_unsound(right, wrong), is_caught))
        except Exception:  # A crash gives no proof, and is not counted for the comparison.
            continue
        if len(found) == MOST_COMPARED:
            break
    return found


def _is_caught(translation):
    try:
        compare(translation)
    except Disagreement:
        return True
    return False


def main(count=200, seed=0):
    random, by_line, tasks = Random(seed), _examples_by_line(), []
    for path in sorted(FOLDER.glob("*.py")):
        for mutant in mutants_of(path.name):
            if examples := [*by_line[str(path), mutant.line]]:
                tasks.append((mutant, random.sample(examples, min(len(examples), MOST_COMPILED))))
    random.shuffle(tasks)
    mutants, unsound = Counter(), Counter()
    while tasks and mutants.total() < count:
        batch, tasks = tasks[:50], tasks[50:]
        for place, found in map_unordered(outcomes, batch, cores(), 60):
            if isinstance(found, NoResult) or not found:
                continue
            caught = [is_caught for _, is_unsound, is_caught in found if is_unsound]
            mutants["caught" if any(caught) else "survived" if caught else "sound"] += 1
            unsound.update(caught)
            if missed := [name for name, is_unsound, is_caught in found if is_unsound > is_caught]:
                print(
                    "missed" if any(caught) else "SURVIVED",
                    batch[place][0],
                    *map(repr, missed),
                    sep="\n    ",
                )
    harmful = mutants["caught"] + mutants["survived"]
    print(f"{mutants.total()} mutants changed a translation, and {harmful} of them unsoundly.")
    print(f"The comparison caught {mutants['caught']} of these {harmful} mutants,")
    print(f"and {unsound[True]} of their {unsound.total()} unsound translations.")
    return 0 if mutants.total() >= count and mutants["caught"] >= 0.9 * harmful else 1


if __name__ == "__main__":
    sys.exit(main(*map(int, sys.argv[1:])))
