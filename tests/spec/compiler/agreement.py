"""Holds a compiled spec against the interpreter."""

import itertools
import linecache
from collections import deque
from dataclasses import replace
from functools import partial

from quorate.spec.compiler import compile_spec
from quorate.spec.compiler.logic import conjuncts
from quorate.spec.compiler.slicing import compile_slice
from quorate.spec.compiler.system import RAISES
from quorate.spec.interpreter import Interpreter, SpecError, key
from quorate.spec.language import Role
from quorate.spec.types import within
from quorate.system.first_order import terms as fo
from quorate.system.first_order.evaluation import evaluate, rows, successor

FAILS = "fails"
_NUMBERS = itertools.count()


def module_of(text):
    """The names that the text defines. Its source is kept as a notebook keeps that of a cell."""
    name = f"<spec {next(_NUMBERS)}>"
    linecache.cache[name] = (len(text), None, text.splitlines(keepends=True), name)
    names = {"__name__": __name__}
    exec(compile(text, name, "exec", dont_inherit=True), names)
    return names


def outcome(function, *arguments):
    try:
        return function(*arguments)
    except SpecError:
        return FAILS


class Agreement:
    """Unless it is `exact`, the compiled spec may fail where another order of a set would."""

    window = None
    compile = staticmethod(compile_spec)

    def __init__(self, instance, exact=True):
        self.instance, self.exact = instance, exact
        self.compiled = self.compile(instance)
        self.interpreter = Interpreter(instance)
        self.sizes = {sort.__name__: len(members) for sort, members in instance.members.items()}

    def holds(self, formula, interpretation):
        return evaluate(formula, interpretation, self.sizes, window=self.window)

    def check_initial_states(self):
        """On every interpretation of the symbols, so the encoding is one-to-one."""
        system = self.compiled.system
        cells = [(s, row) for s in system.variables for row in rows(s, self.sizes)]
        initial = []
        for column in itertools.product(*(fo.values(s.result, self.sizes) for s, _ in cells)):
            tables = {symbol: {} for symbol in system.variables}
            for (symbol, row), value in zip(cells, column, strict=True):
                tables[symbol][row] = value
            if self.holds(system.initial, tables):
                initial.append(key(self.compiled.decode(tables)))
        assert len(initial) == len(set(initial))
        assert set(initial) == set(map(key, self.interpreter.initial_states()))

    def check(self, state):
        """Returns the next states."""
        encoded = self.compiled.encode(state)
        assert self.compiled.decode(encoded) == state
        self._check_properties(state, encoded)
        steps = (
            self._check_step(position, state, encoded, arguments)
            for position, method in enumerate(self.instance.actions)
            for arguments in self.interpreter.choices(method)
        )
        return [after for after in steps if after not in (None, FAILS)]

    def _check_step(self, position, state, encoded, arguments):
        compiled, method = self.compiled, self.instance.actions[position]
        inputs = compiled.encode_arguments(method.name, arguments)
        assert compiled.decode_arguments(method.name, inputs) == arguments
        expected = outcome(self.interpreter.step, method, state, arguments)
        actual = successor(compiled.system.actions[position], encoded, inputs, self.sizes)
        fails = is_flagged = False
        if errors := compiled.errors:
            before = {**encoded, errors.failed: {(): False}}
            after = successor(errors.system.actions[position], before, inputs, self.sizes)
            is_flagged = bool(after and after.pop(errors.failed)[()])
            fails = is_flagged and not actual
            assert after == (encoded if fails else actual)
        context = (method.name, arguments, state)
        if expected == FAILS or (fails and not self.exact):
            assert (fails, actual) == (True, None), context
            return FAILS
        assert not fails, context
        assert actual == (None if expected is None else compiled.encode(expected)), context
        raises = False
        for step_property in self.instance.with_role(Role.EACH_STEP) if actual else ():
            formula = compiled.properties[step_property.name].formulas[method.name]
            results = self._results(step_property, state, expected)
            holds = all(result != FAILS and result for result in results)
            assert self.holds(formula, {**encoded, **inputs}) == holds, context
            raises |= FAILS in results
        assert is_flagged == raises, context
        return expected

    def _results(self, method, *states):
        choices = self.interpreter.choices(method)
        return [outcome(self.interpreter.evaluate, method, choice, *states) for choice in choices]

    def _check_properties(self, state, encoded):
        compiled, errors = self.compiled, self.compiled.errors
        fails = bool(errors) and not self.holds(
            errors.invariant.formula, {**encoded, errors.failed: {(): False}}
        )
        methods = self.instance.with_role(Role.ALWAYS, Role.SOMETIMES, Role.LEADS_TO)
        results = {method: self._results(method, state) for method in methods}
        raises = any(FAILS in column for column in results.values())
        assert fails == raises or (fails and not self.exact), state
        for method, column in results.items() if fails == raises else ():
            prop = compiled.properties[method.name]
            if method.role is not Role.LEADS_TO:
                combine = any if method.role is Role.SOMETIMES else all
                expected = combine(result != FAILS and result for result in column)
                assert self.holds(prop.formula, encoded) == expected, (method.name, state)
                continue
            for choice, pair in zip(self.interpreter.choices(method), column, strict=True):
                both = {**encoded, **compiled.encode_arguments(method.name, choice)}
                assert (self.holds(prop.trigger, both), self.holds(prop.goal, both)) == pair

    def check_reachable(self, limit):
        states = [*itertools.islice(self.interpreter.initial_states(), limit // 2)]
        for state in states:
            assert self.holds(self.compiled.system.initial, self.compiled.encode(state))
        seen = set(map(key, states))
        for _ in range(limit):
            # The newest first, to get deep into the protocol.
            for after in self.check(states.pop()) if states else ():
                if key(after) not in seen:
                    seen.add(key(after))
                    states.append(after)


class _UnpickedError(Exception):
    """A term needs a row of a hidden input that has no value yet."""


class _Picks(dict):
    def __init__(self, symbol):
        self.symbol = symbol

    def __missing__(self, row):
        raise _UnpickedError(self, row)


class ExtendedAgreement(Agreement):
    """Compares all outcomes of a step. Keys and set items must stay in the window."""

    window = range(-3, 7)

    @staticmethod
    def compile(instance):
        slice_ = compile_slice(instance)
        for cause in slice_.omissions.causes:
            raise cause
        return slice_.spec

    def holds(self, formula, interpretation):
        holds = super().holds
        return any(self._for_picks(formula.symbols, interpretation, partial(holds, formula)))

    def _for_picks(self, symbols, known, compute):
        """Yield a result for all values of those rows of the unknown symbols that are read."""
        tables = {symbol: _Picks(symbol) for symbol in symbols} | known
        try:
            yield compute(tables)
        except _UnpickedError as error:
            table, row = error.args
            for value in fo.values(table.symbol.result, self.sizes, self.window):
                table[row] = value
                yield from self._for_picks((), tables, compute)
            del table[row]

    def check(self, state):
        encoded = self.compiled.encode(state)
        assert self.compiled.decode(encoded) == state
        assert all(self.holds(lemma.formula, encoded) for lemma in self.compiled.system.lemmas)
        self._check_properties(state, encoded)
        return [
            after
            for method, action in zip(
                self.instance.actions, self.compiled.system.actions, strict=True
            )
            for arguments in self.interpreter.choices(method, state)
            for after in self._check_outcomes(method, action, state, arguments)
        ]

    def _fits_window(self, state):
        lists = (part for part in within(state) if isinstance(part, list | deque | tuple))
        return all(len(items) in self.window for items in lists)

    def _check_outcomes(self, method, action, state, arguments):
        compiled, context = self.compiled, (method.name, arguments, state)
        encoded, inputs = compiled.encode(state), compiled.encode_arguments(method.name, arguments)
        outcomes = [after for _, after in self.interpreter.outcomes(method, state, arguments)]
        states = [after for after in outcomes if not isinstance(after, SpecError)]
        if not all(map(self._fits_window, states)):
            return []
        fails = any(
            other.name == action.name + RAISES and self.holds(other.guard, encoded | inputs)
            for other in (compiled.errors.system.actions if compiled.errors else ())
        )
        assert fails == (len(states) < len(outcomes)) or (fails and not self.exact), context
        # Evaluating these parts once, and not for every pick, saves most of the time.
        fixed = [c for c in conjuncts(action.guard) if c.symbols <= (encoded | inputs).keys()]
        if not self.holds(fo.and_(*fixed), encoded | inputs):
            assert not states, context
            return []
        rest = (part for part in conjuncts(action.guard) if part not in fixed)
        action = replace(action, guard=fo.and_(*rest))
        step = partial(successor, action, encoded, sizes=self.sizes, window=self.window)
        results = self._for_picks(action.parameters, inputs, step)
        actual = [after for after in results if after is not None]
        expected = [*map(compiled.encode, states)]
        assert all(after in actual for after in expected), context
        assert all(after in expected for after in actual) or not self.exact, context
        return states
