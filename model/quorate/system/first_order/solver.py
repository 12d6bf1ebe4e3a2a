"""Asks z3 whether first-order formulas have a model of any finite size.

z3 gets their translation (`translation`), in which sums are unknown functions. When its model gives
a sum a wrong value, the laws of counting that this violates are added, and it is asked again. So
`Unsatisfiable` rests on the translation, on `Law.formula` and on z3, and not on the search here.
"""

import re
import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from itertools import combinations_with_replacement, islice, product
from typing import Any

import z3

from quorate.system.counting.laws import Law, Observed, Rule, scaled, violations
from quorate.system.cpu_time import solved
from quorate.system.first_order import terms as fo, windows
from quorate.system.first_order.evaluation import evaluate, rows
from quorate.system.first_order.instantiation import Instantiation, instances
from quorate.system.first_order.terms import Domain, Interpretation, Op, Scalar, Sizes, Symbol, Term
from quorate.system.first_order.translation import RESERVED, Translation, leaves, skolemized

EFFORT = 400_000
"""z3's resource limit in a first attempt: about a tenth of a second, but the same on every
machine. Quantifiers make z3 either quick or very slow, so it starts again with another seed, other
settings and a higher limit."""

ATTEMPTS = 12

_SMALL = (2, 3, 4)
_FEW = f"{RESERVED}member"
_FEW_SUMS = 8
_ADVISED_ATTEMPTS = 3
_MOST_ROUNDS = 200
_LAWS_AT_ONCE = 8
_COMMON = 5
"""So many shapes of laws are what most arguments about majorities need."""
_MOST_ROWS = 2_000
_WIDEST_WINDOW = 16


@dataclass(frozen=True)
class Unsatisfiable:
    """The answer that no size has a model. That follows from the formulas with the indices `core`,
    after all were `skolemized`, from the `laws` and from the `instantiations`."""

    core: tuple[int, ...]
    laws: tuple[Law, ...]
    instantiations: tuple[Instantiation, ...] = ()


@dataclass(frozen=True)
class Undecided:
    """No answer. An adviser may have found a model with these `sizes`, which z3 has not."""

    reason: str
    sizes: Sizes = frozendict()


type Advice = Unsatisfiable | Undecided | None
type Adviser = Callable[[Sequence[Term], float], Advice]
"""Guesses, within some seconds, the formulas and instances that a proof needs."""


def quantifier_solver(context: Any, attempt: int) -> Any:
    solver = z3.SimpleSolver(ctx=context)
    solver.set("rlimit", EFFORT << attempt)
    solver.set("random_seed", attempt)
    solver.set("ematching", attempt % 2 == 0)
    if attempt % 4 == 2:
        # Outside EPR, one instance for each model can follow an endless chain of new terms.
        solver.set("mbqi.max_cexs", 5)
    return solver


class Lazy(dict[Any, Any]):
    def __init__(self, compute: Callable[[Any], Any]) -> None:
        self._compute = compute

    def __missing__(self, key: Any) -> Any:
        self[key] = value = self._compute(key)
        return value


@dataclass
class _Numerals:
    """The numbers that a model of z3 mentions. Between them, its functions rarely change."""

    model: Any

    def __iter__(self) -> Iterator[int]:
        return iter(self._numbers)

    @cached_property
    def _numbers(self) -> list[int]:
        numerals = re.findall(r"(\(-)?\s(\d+)(?=[\s)])", self.model.sexpr())
        numbers = {0, *(-int(digits) if sign else int(digits) for sign, digits in numerals)}
        return sorted(numbers, key=abs)[:_WIDEST_WINDOW]


class Model:
    """A finite model of the formulas, in which sums have their true values."""

    def __init__(self, solver: Solver, model: Any) -> None:
        self._solver, self._model = solver, model
        self.window: Iterable[int] = _Numerals(model)
        self._members: dict[Domain, list[Any]] = Lazy(self._members_of)
        self._values: Interpretation = Lazy(
            lambda symbol: Lazy(lambda row: self.read(symbol(*symbol.parameters), row))
        )

    @cached_property
    def sizes(self) -> Sizes:
        return {sort.name: len(self._members[sort]) for sort in self._solver.sorts}

    def interpretation(self, symbols: Iterable[Symbol], window: fo.Window = None) -> Interpretation:
        """The symbols' values in this model. A symbol with an unbounded number among its arguments
        needs a `window`."""
        return {
            symbol: {row: self._values[symbol][row] for row in rows(symbol, self.sizes, window)}
            for symbol in symbols
        }

    def value(self, term: Term, variables: dict[Term, Scalar] | None = None) -> Any:
        """The term's value. For a quantifier over unbounded numbers, this is only a guess."""
        return evaluate(term, self._values, self.sizes, variables, self.window)

    def values(self, domain: Domain) -> Iterator[Scalar]:
        return fo.values(domain, self.sizes, self.window)

    def read(self, term: Term, row: Sequence[Scalar]) -> Scalar:
        """What z3 says of a symbol or a sum whose variables $0, $1, ... have the values `row`."""
        free = sorted(term.free, key=lambda variable: int(variable.data[1:]))
        arguments = [
            *self._encoded(value, variable.domain)
            for variable, value in zip(free, row, strict=True)
        ]
        if term.op is Op.SUM:
            context = self._model.ctx
            arguments = [z3.IntVal(x, context) if isinstance(x, int) else x for x in arguments]
            total = z3.substitute_vars(self._solver.sums[term], *arguments)
            return int(self._evaluated(total).as_long())
        *present, function = self._solver.functions[term]
        if present and not z3.is_true(self._evaluated(present[0](*arguments))):
            return None
        return self._decoded(self._evaluated(function(*arguments)), term.domain)

    def _evaluated(self, expression: Any) -> Any:
        return self._model.eval(expression, model_completion=True)

    def _members_of(self, domain: fo.Members | fo.Labels) -> list[Any]:
        filler = self._solver.filler(domain)
        sort = filler.sort()
        if not self._solver.translation.is_free(domain):
            return [sort.constructor(index)() for index in range(sort.num_constructors())]
        first = self._evaluated(filler)
        members = [first, *(x for x in self._model.get_universe(sort) or () if not x.eq(first))]
        if isinstance(domain, fo.Labels) or not domain.ordered:
            return members
        pair = (fo.variable(name, domain) for name in ("$0", "$1"))
        [less] = self._solver.functions[fo.less(*pair)]
        return sorted(
            members, key=lambda x: sum(z3.is_true(self._evaluated(less(y, x))) for y in members)
        )

    def _encoded(self, value: Any, domain: Domain) -> list[Any]:
        match domain:
            case fo.Maybe(inner):
                if value is None:
                    return [False, self._solver.filler(inner)]
                return [True, *self._encoded(value, inner)]
            case fo.Labels(names):
                return [self._members[domain][names.index(value)]]
            case fo.Members():
                return [self._members[domain][value]]
            case _:
                return [value]

    def _decoded(self, value: Any, domain: Domain) -> Scalar:
        match domain:
            case fo.Maybe(inner):
                return self._decoded(value, inner)
            case fo.Truth():
                return bool(z3.is_true(value))
            case fo.Numbers(low, high):
                # z3 makes up 0 for a symbol that no formula has.
                number = int(value.as_long())
                number = number if low is None else max(low, number)
                return number if high is None else min(high, number)
            case _:
                members = self._members[domain]
                index = next((i for i, member in enumerate(members) if member.eq(value)), 0)
                return domain.names[index] if isinstance(domain, fo.Labels) else index


class Solver:
    """Decides formulas over these `sorts`, of which some may have a `fixed` size. It translates
    each formula once, however many queries have it."""

    def __init__(
        self,
        sorts: Sequence[fo.Members],
        fixed: Sizes | None = None,
        adviser: Adviser | None = None,
    ) -> None:
        self.sorts, self.translation, self._adviser = sorts, Translation(fixed or {}), adviser
        self.functions: dict[Term, list[Any]] = Lazy(self._functions_of)
        self.sums: dict[Term, Any] = Lazy(self._sum_of)
        self._context = z3.Context()
        self._parser, self._declared = z3.ParserContext(self._context), 0
        self._parsed: dict[str, Any] = Lazy(self._parse)
        self._labels: dict[int, Any] = Lazy(lambda index: z3.Bool(index, self._context))
        self._labelled: dict[tuple[int, Term], Any] = Lazy(lambda key: self._if_label(*key))
        self._law_formulas: dict[Law, Term] = Lazy(lambda law: law.formula)
        self._of_size: dict[int, Solver] = Lazy(
            lambda size: Solver(sorts, {sort.name: size for sort in sorts} | dict(fixed or {}))
        )
        self._useful: dict[Law, None] = {}

    def check(
        self, formulas: Sequence[Term], seconds: float, attempts: int = ATTEMPTS
    ) -> Unsatisfiable | Model | Undecided:
        """Checks whether the formulas are satisfiable. Each further attempt may take twice the
        effort. Raises `UntranslatableError`."""
        deadline, formulas = time.process_time() + seconds, skolemized(formulas)
        sums = set(self.translation.needs(formulas)[1])
        advised = self._as_advised(formulas, deadline)
        if isinstance(advised, Unsatisfiable):
            return advised
        laws = [law for law in self._useful if sums.issuperset(self._sums_in(law))]
        small = (self._small_model(formulas, size, deadline) for size in _SMALL)
        for attempt in range(attempts):
            answer = self._attempt(formulas, laws, attempt, deadline)
            if advised:
                return answer if isinstance(answer, Model | Unsatisfiable) else advised
            if answer is None and not attempt and windows.is_unbounded(formulas):
                answer = next(small)
            if answer is None and any(total.free for total in sums) and attempt + 1 < attempts:
                answer = self._with_usual_laws(formulas, attempt, deadline)
                answer = answer or self._among_few(formulas, laws, attempt + 1, deadline)
            if isinstance(answer, Undecided):
                return next(filter(None, small), answer)
            if answer := answer or (next(small, None) if attempt else None):
                return answer
            if time.process_time() >= deadline:
                return Undecided("the solver timed out")
        return Undecided("z3 reached its resource limit")

    def confirms(self, core: Sequence[Term], laws: Sequence[Law], seconds: float) -> bool:
        """Whether one short attempt shows that these `skolemized` formulas contradict the laws."""
        answer = self._attempt(core, [*laws], 0, time.process_time() + seconds)
        return isinstance(answer, Unsatisfiable) and set(answer.laws) <= set(laws)

    def _as_advised(self, formulas: Sequence[Term], deadline: float) -> Advice:
        advice = self._adviser(formulas, deadline - time.process_time()) if self._adviser else None
        if not isinstance(advice, Unsatisfiable):
            return advice
        needed = [formulas[index] for index in advice.core]
        needed += instances(formulas, advice.instantiations)
        answers = (self._with_usual_laws(needed, n, deadline) for n in range(_ADVISED_ATTEMPTS))
        answer = next(filter(None, answers), None)
        return replace(advice, laws=answer.laws) if isinstance(answer, Unsatisfiable) else None

    def _with_usual_laws(
        self, formulas: Sequence[Term], attempt: int, deadline: float
    ) -> Unsatisfiable | Model | None:
        """Tries a proof without waiting for a model that shows which laws are missing."""
        sums = self.translation.needs(formulas)[1]
        if len(sums) > _FEW_SUMS:
            return None
        answer = self._attempt(formulas, [*_usual_laws(sums)], attempt, deadline)
        return None if isinstance(answer, Undecided) else answer

    def _among_few(
        self, formulas: Sequence[Term], laws: list[Law], attempt: int, deadline: float
    ) -> Unsatisfiable | Model | None:
        """Tries the formulas with only a few members in each sort. Without that bound, z3 often
        finds no model once it has laws, and so no further laws. Laws are kept only if they help to
        rule out such models."""
        bound = fo.TRUE
        for sort in filter(self.translation.is_free, self.sorts):
            x, most = fo.fresh(sort), min(attempt + 2, _SMALL[-1])
            few = (Symbol(f"{_FEW} {n}", (), sort)() for n in range(most))
            bound = fo.and_(bound, fo.closed(fo.or_(*(fo.equal(x, member) for member in few))))
        answer = self._attempt([*formulas, bound], laws, attempt | 1, deadline)
        if not isinstance(answer, Unsatisfiable):
            return answer if isinstance(answer, Model) else None
        laws[:] = answer.laws
        return None if len(formulas) in answer.core else answer

    def _small_model(self, formulas: Sequence[Term], size: int, deadline: float) -> Model | None:
        """Looks for a model of the given size, since z3 often fails to find one over free sorts or
        unbounded collections."""
        height = max(formula.height for formula in formulas)
        if windows.is_unbounded(formulas):
            return (
                self._model_in_window(formulas, size, deadline)
                if size**height < _MOST_ROWS / 4
                else None
            )
        if not any(map(self.translation.is_free, self.sorts)) or size**height > _MOST_ROWS:
            return None
        answer = self._of_size[size]._attempt(formulas, [], 2, deadline)
        return answer if isinstance(answer, Model) else None

    def _model_in_window(
        self, formulas: Sequence[Term], size: int, deadline: float
    ) -> Model | None:
        window = range(size) if size == _SMALL[0] else range(-1, size)
        confined = [windows.confined(formula, window) for formula in formulas]
        narrowed = [windows.narrowed(formula, window) for formula in confined]
        answer = self._of_size[size]._attempt(narrowed, [], 0, deadline)
        if not isinstance(answer, Model):
            return None
        # A quantifier over a range may also be about numbers outside the window.
        answer.window = {*range(-2, size + 1), *(n + d for n in answer.window for d in (-1, 0, 1))}
        return answer if all(map(answer.value, confined)) else None

    def _sums_in(self, law: Law) -> list[Term]:
        return self.translation.needs([self._law_formulas[law]])[1]

    def _attempt(
        self, formulas: Sequence[Term], laws: list[Law], attempt: int, deadline: float
    ) -> Unsatisfiable | Model | Undecided | None:
        """Makes one attempt, adding missing laws to `laws`. Returns None if z3 gives up."""
        solver = quantifier_solver(self._context, attempt)
        labels, axioms = list[Any](), set[Term]()
        for _ in range(_MOST_ROUNDS):
            terms = [*formulas, *(self._law_formulas[law] for law in laws)]
            needed, sums = self.translation.needs(terms)
            solver.add(*(self._formula(axiom) for axiom in needed if axiom not in axioms))
            axioms.update(needed)
            for term in terms[len(labels) :]:
                solver.add(self._labelled[len(labels), term])
                labels.append(self._labels[len(labels)])
            answer = solved(solver, deadline - time.process_time(), *labels)
            if answer == z3.unknown:
                return None
            if answer == z3.unsat:
                core = {label.get_id() for label in solver.unsat_core()}
                used = [index for index, label in enumerate(labels) if label.get_id() in core]
                own = tuple(laws[index - len(formulas)] for index in used if index >= len(formulas))
                self._useful |= dict.fromkeys(own)
                return Unsatisfiable(tuple(index for index in used if index < len(formulas)), own)
            model = Model(self, solver.model())
            counting = (term for term in formulas if self.translation.needs([term])[1])
            if all(map(model.value, counting)):
                return model
            missing = self._missing_laws(model, formulas, sums, laws)
            if not missing:
                break
            if len(laws) > _LAWS_AT_ONCE << attempt + 3:
                return None
            laws += missing
        return Undecided("the laws of counting do not decide it")

    def _missing_laws(
        self, model: Model, formulas: Sequence[Term], sums: Sequence[Term], known: list[Law]
    ) -> list[Law]:
        """The simplest laws that the model violates."""
        missing = list[Law]()
        constants = [
            part
            for part in leaves(*formulas)
            if part.op is Op.APPLY and self.translation.is_free(part.domain)
            if not part.data.name.startswith(_FEW)
        ]
        for sort in (*self.sorts, fo.Numbers()):
            over_sort = [term for term in sums if term.arguments[0].domain == sort]
            observed = [
                *dict.fromkeys(row for t in over_sort for row in _observed(model, t, constants))
            ]
            closed = [pair for pair in observed if not pair[0].free]
            missing += _violated(closed, known, _COMMON) or _violated(observed, known, None)
        return missing

    def _formula(self, term: Term) -> Any:
        return self._parsed[self.translation.formula(term)]

    def _if_label(self, index: int, term: Term) -> Any:
        return z3.Implies(self._labels[index], self._formula(term))

    def _parse(self, formula: str) -> Any:
        new, self._declared = (
            self.translation.declarations[self._declared :],
            len(self.translation.declarations),
        )
        return self._parser.from_string(f"{' '.join(new)} (assert {formula})")[-1]

    def filler(self, domain: Domain) -> Any:
        text = self.translation.filler(domain)
        return self._parsed[f"(= {text} {text})"].arg(0)

    def _functions_of(self, term: Term) -> list[Any]:
        """z3's functions for a symbol or an order: for a `Maybe`, first that which says
        whether it has a value."""
        constants = {x: Symbol(f"{RESERVED}of {x.data}", (), x.domain)() for x in term.free}
        value, present = self.translation.text(fo.substituted(term, constants))
        texts = [present, value] if isinstance(term.domain, fo.Maybe) else [value]
        return [self._parsed[f"(= {text} {text})"].arg(0).decl() for text in texts]

    def _sum_of(self, term: Term) -> Any:
        """z3's term for a sum, in which $n is the variable with the index n."""
        text, sort = self.translation.text, self.translation.sort
        free = reversed(fo.free_in_order(term))
        bound = " ".join(f"({text(x).value} {sort(x.domain)})" for x in free)
        value = text(term).value
        return self._parsed[f"(forall ((x Bool) {bound}) (= {value} {value}))"].body().arg(0)


def _usual_laws(sums: Sequence[Term]) -> Iterator[Law]:
    """Yields the laws that most proofs about quorums need: an empty set counts nothing, subsets are
    no larger, and disjoint sets fit into all."""
    for left, right in combinations_with_replacement(sums, 2):
        member, summand = left.arguments
        if member.domain == right.arguments[0].domain and summand.op is Op.IF:
            everybody = fo.bind(Op.SUM, member, summand.arguments[1])
            if right is everybody:
                continue
            shapes = [[(-1, left)]]
            if left is not right:
                shapes = [[(1, left), (-1, right)], [(1, right), (-1, left)]]
            if everybody in sums:
                shapes.append([(1, everybody), (-1, left), (-1, right)])
            yield from (_law(Rule.NOT_NEGATIVE, parts) for parts in shapes)


def _observed(
    model: Model, total: Term, constants: Sequence[Term]
) -> Iterator[tuple[Term, Observed]]:
    """A sum for each value of its free variables. Where possible, `constants` with these values
    replace them: a law without variables needs no new function, and so stays in EPR."""
    member, summand = total.arguments
    free = fo.free_in_order(total)
    # A law is violated or not by what z3 takes the sums inside the summand to be.
    inner = {part: model.read(part, ()) for part in _closed_sums(summand)}
    for row in islice(product(*(model.values(x.domain) for x in free)), _MOST_ROWS):
        variables = inner | dict(zip(free, row, strict=True))
        summands = tuple(
            model.value(summand, {**variables, member: value})
            for value in model.values(member.domain)
        )
        value = model.read(total, row)
        assert isinstance(value, int)
        named = dict[Term, Term]()
        for x in free:
            equal = (
                c for c in constants if c.domain == x.domain and model.value(c) == variables[x]
            )
            unused = (c for c in equal if c.data not in total.symbols and c not in named.values())
            named[x] = next(unused, x)
        yield fo.substituted(total, named), Observed(summands, value)


def _violated(
    observed: Sequence[tuple[Term, Observed]], known: list[Law], shapes: int | None
) -> list[Law]:
    """Some new violated laws of each of the first `shapes` shapes. If `shapes` is None, they are of
    the first shape that has any."""
    new = list[Law]()
    if not observed:
        return new
    for violated in islice(violations([row for _, row in observed]), shapes):
        laws = (
            _law(rule, [(sign, observed[index][0]) for sign, index in parts])
            for rule, parts in violated
        )
        new += islice(_unique(laws, known), _LAWS_AT_ONCE)
        if new and shapes is None:
            break
    return new


def _closed_sums(term: Term) -> Iterator[Term]:
    waiting, seen = [term], set[Term]()
    while waiting:
        part = waiting.pop()
        if part.height and part not in seen and part.op not in (Op.MIN, Op.MAX):
            seen.add(part)
            if part.op is Op.SUM and not part.free:
                yield part
            else:
                waiting += part.arguments


def _law(rule: Rule, parts: Sequence[tuple[int, Term]]) -> Law:
    """The counting law for a combination of sums, each with free variables of its own."""
    member = fo.variable("$member", parts[0][1].arguments[0].domain)
    summands = []
    for index, (sign, total) in enumerate(parts):
        bound, summand = total.arguments
        own = {x: fo.variable(f"{x.data}.{index}", x.domain) for x in total.free}
        summands.append(scaled(sign, fo.substituted(summand, {**own, bound: member})))
    return Law(rule, member, fo.add(*summands))


def _unique(laws: Iterable[Law], known: Iterable[Law]) -> Iterator[Law]:
    seen = set(known)
    for law in laws:
        if law not in seen:
            seen.add(law)
            yield law
