"""Holds a compiled spec against the interpreter."""

import itertools
import linecache

from quorate.spec.compiler import compile_spec
from quorate.spec.interpreter import Interpreter, SpecError, key
from quorate.spec.language import Role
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

    def __init__(self, instance, exact=True):
        self.instance, self.exact = instance, exact
        self.compiled = compile_spec(instance)
        self.interpreter = Interpreter(instance)
        self.sizes = {sort.__name__: len(members) for sort, members in instance.members.items()}

    def holds(self, formula, interpretation):
        return evaluate(formula, interpretation, self.sizes)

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
