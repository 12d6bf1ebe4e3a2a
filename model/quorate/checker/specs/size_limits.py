"""Finds the size beyond which `init` allows no start, so that "any number" means less."""

from bisect import bisect_left
from collections.abc import Iterator
from functools import lru_cache
from itertools import islice, product

from quorate.checker.deciding.any_size import AnySizeModel
from quorate.engines.arithmetic.weights import length_of
from quorate.engines.inference.atoms import conjuncts, inner
from quorate.system.counting.laws import Law, Rule
from quorate.system.first_order import terms as fo
from quorate.system.first_order.solver import Solver, Unsatisfiable

_HUGE, _MOST_GROUPS, _SECONDS = 4096, 64, 2.0


@lru_cache(maxsize=16)
def size_limit(model: AnySizeModel, sort: fo.Members) -> str:
    """Return the limit as a condition, or an empty string if none was found."""
    system = model.first_order

    def is_implied(formula: fo.Term) -> bool:
        formulas = [system.initial, _partition_law(model, sort), fo.not_(formula)]
        answer = Solver(system.sorts, model.fixed).check(formulas, _SECONDS, attempts=1)
        return isinstance(answer, Unsatisfiable)

    def ends_at(size: int) -> bool:
        return is_implied(fo.not_(fo.less(fo.number(size), length_of(sort))))

    def is_distinct(symbol: fo.Symbol) -> bool:
        one, other = fo.fresh(sort), fo.fresh(sort)
        differ = fo.or_(fo.equal(one, other), fo.not_(fo.equal(symbol(one), symbol(other))))
        is_missing = fo.FALSE
        if isinstance(symbol.result, fo.Maybe):
            is_missing = fo.equal(symbol(one), fo.default(symbol.result))
        return is_implied(fo.closed(fo.and_(differ, fo.not_(is_missing))))

    # z3 can prove that the members' values are distinct, but not that such values run out.
    limits = [count for symbol, count in _numbers_of_values(model, sort) if is_distinct(symbol)]
    if ends_at(_HUGE):
        limits.append(bisect_left(range(_HUGE), True, key=ends_at))
    return f"len({sort.name}) <= {min(limits)} (init allows no more)" if limits else ""


def _partition_law(model: AnySizeModel, sort: fo.Members) -> fo.Term:
    """Groups that cover all members hold at least as many. The solver finds this law by itself
    only for a few groups, so it is stated here for all that `init` counts."""
    member, memberships = fo.fresh(sort), []
    for total in fo.subterms([model.first_order.initial]):
        if total.op is not fo.Op.SUM or total is length_of(sort):
            continue
        counted, summand = total.arguments
        choices = ([fo.literal(v, x.domain) for v in _listed(x.domain, model)] for x in total.free)
        for group in islice(product(*choices), _MOST_GROUPS) if counted.domain == sort else ():
            values = dict(zip(total.free, group, strict=True))
            memberships.append(fo.substituted(summand, {**values, counted: member}))
    return Law(Rule.NOT_NEGATIVE, member, fo.add(*memberships, fo.number(-1))).formula


def _numbers_of_values(model: AnySizeModel, sort: fo.Members) -> Iterator[tuple[fo.Symbol, int]]:
    """Yield each attribute that `init` may compare between members, with its number of values."""
    pairwise = (part for part in conjuncts(model.first_order.initial) if part.height > 1)
    for symbol in {own: None for part in pairwise for own in part.symbols}:
        if symbol.arguments == (sort,) and (values := _listed(inner(symbol.result), model)):
            yield symbol, len(values)


def _listed(domain: fo.Domain, model: AnySizeModel) -> list[fo.Scalar]:
    """Return the values of the domain, or none if there are too many."""
    is_free = isinstance(members := inner(domain), fo.Members) and members.name not in model.fixed
    if is_free or fo.is_infinite(domain):
        return []
    values = [*islice(fo.values(domain, model.fixed), _HUGE + 1)]
    return values if len(values) <= _HUGE else []
