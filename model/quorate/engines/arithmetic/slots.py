"""Keeps the ints of sets and dicts in a few slots, so that timestamped messages can be grounded.

`sent: set[int]` is a relation over all integers. Here it becomes a relation over the sort `SLOT`,
and `NUMBER` says which integer each slot stands for. A step that needs more slots than there are
cannot happen. Every trace of the result is therefore one of the original system, but its lemmas
are only suggestions.
"""

from collections.abc import Iterable, Iterator, Mapping, Set
from dataclasses import replace
from functools import cache

from quorate.engines.inference.atoms import conjuncts
from quorate.system.first_order import terms as fo
from quorate.system.first_order.grounding import TooLarge
from quorate.system.first_order.terms import Interpretation, Op, Scalar, Symbol, Term

SLOT = fo.Members("slot for a number")
NUMBER = Symbol("number in a slot", (SLOT,), fo.Numbers())

_UNSUPPORTED = (
    "this use of unbounded ints cannot be searched; give each list a q.Length, use an unordered "
    "network, put no optional int or range into a set, and let a step store the same times for "
    "all nodes"
)


class Slots:
    """Translates a system and its claims. Raises `TooLarge` for what does not fit into slots."""

    def __init__(self, source: fo.FirstOrderSystem) -> None:
        self._tables = {s: _over_slots(s) for s in source.variables if s.is_sparse}
        self._originals = {table: symbol for symbol, table in self._tables.items()}
        actions = source.actions if self._tables else ()
        self._steps = {action.name: _Step(self._tables, action) for action in actions}
        self.system = self._with_slots(source) if self._tables else source

    def _with_slots(self, source: fo.FirstOrderSystem) -> fo.FirstOrderSystem:
        one, other = fo.fresh(SLOT), fo.fresh(SLOT)
        is_shared = fo.equal(NUMBER(one), NUMBER(other))
        are_distinct = fo.closed(fo.implies(is_shared, fo.equal(one, other)))
        return replace(
            source,
            sorts=(*source.sorts, SLOT),
            variables=(*(self._tables.get(symbol, symbol) for symbol in source.variables), NUMBER),
            initial=fo.and_(self._initial(source.initial), are_distinct),
            actions=tuple(step.action() for step in self._steps.values()),
            lemmas=(fo.Invariant("slots differ", are_distinct), *map(self.claim, source.lemmas)),
        )

    def _initial(self, initial: Term) -> Term:
        """Give a slot to each number that a collection starts with."""
        variables = {term for term in fo.subterms([initial]) if term.op is Op.VARIABLE}
        keys = _compared_with({v for v in variables if v.domain == fo.Numbers()}, initial)
        slots = {key: fo.fresh(SLOT) for key in keys if not key.free}
        formula = _Translation(self._tables, slots)[initial]
        for key, slot in slots.items():
            has_key = fo.equal(NUMBER(slot), self.formula(key))
            formula = fo.bind(Op.EXISTS, slot, fo.and_(has_key, formula))
        return formula

    def formula(self, term: Term) -> Term:
        return _Translation(self._tables, {})[term] if self._tables else term

    def claim[Claim: fo.Invariant | fo.StepInvariant](self, claim: Claim) -> Claim:
        if isinstance(claim, fo.Invariant):
            return replace(claim, formula=self.formula(claim.formula))
        if not self._tables:
            return claim
        formulas = {name: self._steps[name].translated(own) for name, own in claim.formulas.items()}
        return replace(claim, formulas=formulas)

    def original_lemma(self, lemma: Term) -> Term:
        """Say of all integers what the lemma says of all slots."""
        if not self._tables:
            return lemma
        if lemma.op is Op.VARIABLE and lemma.domain == SLOT:
            return fo.variable(f"number in {lemma.data}", fo.Numbers())
        parts = tuple(map(self.original_lemma, lemma.arguments))
        if lemma.op is Op.APPLY and lemma.data == NUMBER:
            return parts[0]
        if lemma.op is Op.APPLY:
            return self._originals.get(lemma.data, lemma.data)(*parts)
        return fo.rebuilt(lemma, parts)

    def original_values(self, values: Interpretation) -> Interpretation:
        """Replace each slot with its number, in a state or in the arguments of an action."""

        def number(domain: fo.Domain, value: Scalar) -> Scalar:
            return values[NUMBER][value,] if domain == SLOT else value

        originals = dict(self._originals)
        for step in self._steps.values():
            originals |= {step.slots[key]: key.data for key in step.stored_parameters}
        return {
            originals.get(symbol, symbol): {
                tuple(map(number, symbol.arguments, row)): number(symbol.result, value)
                for row, value in table.items()
            }
            for symbol, table in values.items()
        }


class _Step:
    """An action with a further parameter for the slot of each number that it stores or looks up."""

    def __init__(self, tables: Mapping[Symbol, Symbol], action: fo.Transition) -> None:
        self._tables, self._source = tables, action
        keys = _keys_of(action)
        self.slots = {
            key: Symbol(f"{action.name} slot {n}", (), SLOT) for n, key in enumerate(keys)
        }
        self._translation = _Translation(tables, {key: slot() for key, slot in self.slots.items()})
        self.stored_parameters = [
            key
            for key in _keys_in(conjuncts(action.guard))
            if key in keys and key.op is Op.APPLY and key.data in action.parameters
        ]
        """The parameters that must be in a collection, so that their slots can replace them."""
        self._new_numbers = {
            slot(): self._with_old_numbers(key)
            for key, slot in self.slots.items()
            if key not in self.stored_parameters
        }
        [own] = NUMBER.parameters
        self._numbers_after = NUMBER(own)
        for slot, number in self._new_numbers.items():
            self._numbers_after = fo.if_(fo.equal(own, slot), number, self._numbers_after)

    def _with_old_numbers(self, term: Term) -> Term:
        numbers = {key.data: NUMBER(self.slots[key]()) for key in self.stored_parameters}
        return fo.substituted(self._translation[term], {}, numbers)

    def translated(self, term: Term) -> Term:
        """Only empty slots get new numbers, so these also serve for reading the old state."""
        return fo.substituted(self._with_old_numbers(term), {}, {NUMBER: self._numbers_after})

    def action(self) -> fo.Transition:
        source = self._source
        updates = {NUMBER: self._numbers_after} if self._new_numbers else {}
        for symbol, value in source.updates.items():
            for column in _columns(symbol):
                self._translation.require_only_in_slots(column, value, fo.default(symbol.result))
            table = self._tables.get(symbol, symbol)
            columns = zip(symbol.parameters, table.parameters, strict=True)
            numbers = {old: NUMBER(new) for old, new in columns if new.domain == SLOT}
            updates[table] = self.translated(fo.substituted(value, numbers))
        replaced = {key.data for key in self.stored_parameters}
        kept = (symbol for symbol in source.parameters if symbol not in replaced)
        guard = fo.and_(self.translated(source.guard), *self._room_for_new_numbers())
        parameters = (*kept, *self.slots.values())
        return replace(source, parameters=parameters, guard=guard, updates=updates)

    def _room_for_new_numbers(self) -> Iterator[Term]:
        """Require that each number gets the slot that has it already, or else an empty slot."""
        [own], other = NUMBER.parameters, fo.fresh(SLOT)
        for slot, number in self._new_numbers.items():
            has_number = fo.equal(fo.substituted(self._numbers_after, {own: other}), number)
            yield fo.closed(fo.equal(has_number, fo.equal(other, slot)))
            yield fo.or_(fo.equal(NUMBER(slot), number), _is_empty(slot, self._tables.values()))


def _over_slots(symbol: Symbol) -> Symbol:
    if any(fo.is_infinite(domain) and domain != fo.Numbers() for domain in symbol.arguments):
        raise TooLarge(_UNSUPPORTED, symbol)
    domains = (SLOT if fo.is_infinite(domain) else domain for domain in symbol.arguments)
    return Symbol(symbol.name, tuple(domains), symbol.result)


def _keys_in(terms: Iterable[Term]) -> Iterator[Term]:
    """Yield the ints to which these terms apply a sparse symbol."""
    for term in terms:
        if term.op is Op.APPLY and term.data.is_sparse:
            columns = zip(term.arguments, term.data.arguments, strict=True)
            yield from (key for key, domain in columns if fo.is_infinite(domain))


def _compared_with(variables: Set[Term], root: Term) -> Iterator[Term]:
    """Yield the other side of each equation that has one of the variables on one side."""
    for term in fo.subterms([root]):
        if term.op is Op.EQUAL and not variables.isdisjoint(term.arguments):
            yield from (side for side in term.arguments if side not in variables)


def _columns(symbol: Symbol) -> set[Term]:
    return {column for column in symbol.parameters if fo.is_infinite(column.domain)}


def _keys_of(action: fo.Transition) -> list[Term]:
    keys = [*_keys_in(fo.subterms([action.guard, *action.updates.values()]))]
    for symbol, value in action.updates.items():
        keys += _compared_with(_columns(symbol), value)
    return [key for key in dict.fromkeys(keys) if not key.free]


def _is_empty(slot: Term, tables: Iterable[Symbol]) -> Term:
    defaults = []
    for table in tables:
        for place in (n for n, domain in enumerate(table.arguments) if domain == SLOT):
            row = [*map(fo.fresh, table.arguments)]
            row[place] = slot
            defaults.append(fo.closed(fo.equal(table(*row), fo.default(table.result))))
    return fo.and_(*defaults)


class _Translation(dict[Term, Term]):
    """The form of each term over the `tables`, given the `slots` of some numbers."""

    def __init__(self, tables: Mapping[Symbol, Symbol], slots: Mapping[Term, Term]) -> None:
        self._tables, self._slots = tables, slots

    def __missing__(self, term: Term) -> Term:
        self[term] = self._translated(term)
        return self[term]

    def _translated(self, term: Term) -> Term:
        if term.op is Op.APPLY and term.data in self._tables:
            return self._lookup(term)
        if term.op in fo.BINDERS and term.arguments[0].domain == fo.Numbers():
            (bound, body), slot = term.arguments, fo.fresh(SLOT)
            neutral = fo.TRUE if term.op is Op.FORALL else fo.default(body.domain)
            self.require_only_in_slots(bound, body, neutral)
            return fo.bind(term.op, slot, self[fo.substituted(body, {bound: NUMBER(slot)})])
        if term.op is Op.EQUAL:
            left, right = map(self._slot_of, term.arguments)
            if left and right:
                return fo.equal(left, right)
        return fo.rebuilt(term, tuple(self[argument] for argument in term.arguments))

    def _slot_of(self, number: Term) -> Term | None:
        is_of_slot = number.op is Op.APPLY and number.data == NUMBER
        return number.arguments[0] if is_of_slot else self._slots.get(number)

    def _lookup(self, term: Term) -> Term:
        table, row, searched = self._tables[term.data], list[Term](), dict[Term, Term]()
        for key, domain in zip(term.arguments, table.arguments, strict=True):
            if domain != SLOT:
                row.append(self[key])
            elif slot := self._slot_of(key):
                row.append(slot)
            elif table.result == fo.Truth():
                row.append(fo.fresh(SLOT))
                searched[row[-1]] = self[key]
            else:
                raise TooLarge(_UNSUPPORTED, term.data)
        found = table(*row)
        for slot, number in searched.items():
            found = fo.bind(Op.EXISTS, slot, fo.and_(fo.equal(NUMBER(slot), number), found))
        return found

    def require_only_in_slots(self, number: Term, root: Term, neutral: Term) -> None:
        """Refuse a term unless it is `neutral` for each `number` that has no slot."""

        @cache
        def without_slot(term: Term) -> Term:
            if number in term.arguments and term.op is Op.APPLY and term.data in self._tables:
                return fo.default(term.domain)
            is_compared = number in term.arguments and term.op is Op.EQUAL
            if is_compared and any(map(self._slot_of, term.arguments)):
                return fo.FALSE
            if number not in term.free:
                return term
            return fo.rebuilt(term, tuple(map(without_slot, term.arguments)))

        rest = without_slot(root)
        if rest.op is not Op.LITERAL or rest.data != neutral.data:
            raise TooLarge(_UNSUPPORTED)
