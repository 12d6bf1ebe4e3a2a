"""Lets one step stand for many ticks, so that a short search covers timers of any length.

The guard is checked for the first and the last repetition only. That is exact for deadlines, but
not for every guard, so a trace counts only after each repetition has been replayed.
"""

from collections.abc import Iterator
from dataclasses import replace

from quorate.system.first_order import terms as fo
from quorate.system.first_order.linear import as_number, cases, is_number
from quorate.system.first_order.terms import Op, Term

REPETITIONS = fo.Symbol("number of repetitions", (), fo.Numbers(1))


def accelerated(action: fo.Transition) -> fo.Transition:
    """Give an action that counts up or down the further parameter `REPETITIONS`."""
    every = _repeated(action, REPETITIONS())
    if every.updates == action.updates:
        return action
    all_but_last = _repeated(action, fo.add(REPETITIONS(), fo.number(-1)))
    conditions = [all_but_last.after(action.guard)]
    for symbol, value in action.updates.items():
        conditions.append(_same(all_but_last.after(value), every.updates[symbol]))
    conditions += (_same(all_but_last.after(term), term) for term in _thresholds(action))
    can_repeat = fo.or_(fo.and_(*conditions), fo.equal(REPETITIONS(), fo.number(1)))
    guard = fo.and_(action.guard, can_repeat)
    return replace(every, parameters=(*action.parameters, REPETITIONS), guard=guard)


def _repeated(action: fo.Transition, times: Term) -> fo.Transition:
    def multiplied(value: Term, old: Term) -> Term:
        if not is_number(value.domain):
            return value
        if value.op in (Op.IF, Op.SOME):
            return fo.rebuilt(value, tuple(multiplied(part, old) for part in value.arguments))
        match cases(value):
            case [sum_] if sum_.factors == {old: 1} and sum_.constant:
                return fo.add(old, fo.multiply(fo.number(sum_.constant), times))
        return value

    updates = {
        symbol: multiplied(value, as_number(symbol(*symbol.parameters)))
        for symbol, value in action.updates.items()
        if is_number(symbol.result)
    }
    return replace(action, updates={**action.updates, **updates})


def _thresholds(action: fo.Transition) -> Iterator[Term]:
    """Yield the terms that would change if the repetitions jumped over `now == deadline`."""
    for term in fo.subterms([action.guard, *action.updates.values()]):
        if term.op is Op.EQUAL and is_number(term.arguments[0].domain):
            yield fo.less(*map(as_number, term.arguments))
            yield from (part for part in fo.subterms([term]) if part.op is Op.DIVIDE)


def _same(left: Term, right: Term) -> Term:
    return fo.closed(fo.equal(left, right))
