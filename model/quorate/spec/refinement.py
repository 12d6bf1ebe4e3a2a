"""The words of the spec language that try actions within a property: `enabled` and `refines`."""

import functools
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Any

from quorate.errors import FatalInputError
from quorate.spec.choices import every_pick
from quorate.spec.hidden_state import HiddenState
from quorate.spec.instance import Method, SpecInstance, place_of
from quorate.spec.interpreter import RUNNING, Interpreter, SpecError, SpecState
from quorate.spec.language import MEMBERS, Disabled, Mark, Role, Spec
from quorate.spec.mappings import MappingReader
from quorate.spec.order import watched
from quorate.spec.order.runs import RUN
from quorate.spec.types import Members, copied, has_type, is_same
from quorate.spec.values import shown


def enabled(action: Any, /, *arguments: Any) -> bool:
    """Return whether an action is enabled, as in `enabled(self.send, node)`.

    Omitted trailing arguments may take any value. `enabled(self)` is true if any action other than
    a fault is enabled.
    """
    instance = RUNNING.get()
    spec: Any
    if isinstance(action, Spec):
        spec, methods = action, [*instance.with_role(Role.ACTION)]
    else:
        spec = getattr(action, "__self__", None)
        methods = [m for m in instance.actions if m.name == getattr(action, "__name__", "")]
    if spec is None or not methods or any(len(m.parameters) < len(arguments) for m in methods):
        raise TypeError("enabled takes an action and its arguments: q.enabled(self.send, node)")
    python, state = _Inner(instance), _state_of(spec, instance)
    for outcome in (own for method in methods for own in python.tries(method, state, arguments)):
        if isinstance(outcome, SpecError):
            raise outcome
        if outcome is not None:
            return True
    return False


def _state_of(spec: Any, instance: SpecInstance) -> SpecState:
    return {attribute.name: getattr(spec, attribute.name) for attribute in instance.attributes}


class _Inner(Interpreter):
    """Runs within a call, and uses the members of that call."""

    @property
    def members(self) -> Members:
        return MEMBERS.get()

    def behaviour(self, state: SpecState) -> object:
        """Return the next states, and the values of the safety properties."""

        def truths(role: Role, *states: SpecState) -> tuple[bool, ...]:
            values = []
            for method in self.instance.with_role(role):
                for arguments in self.choices(method):
                    with suppress(SpecError), self._running(method.name):
                        values.append(
                            bool(method.function(*map(self._object, states), **arguments))
                        )
            return tuple(values)

        outcomes = (*self.tries(action, state) for action in self.instance.actions)
        steps = {
            (_text(after), truths(Role.EACH_STEP, state, after))
            for after in outcomes
            if isinstance(after, Mapping)
        }
        return steps, truths(Role.ALWAYS, state)

    def tries(
        self, action: Method, state: SpecState, first: Sequence[Any] = ()
    ) -> Iterator[SpecState | SpecError | None]:
        """Yield the next state, an error or None for all other arguments and all picks."""

        def step(arguments: Mapping[str, Any]) -> SpecState | SpecError | None:
            spec = self._object(state)
            try:
                with self._running(action.name):
                    action.function(spec, *map(copied, first), **copied(dict(arguments)))
                    return _state_of(spec, self.instance)
            except Disabled:
                return None
            except SpecError as error:
                return error

        rest = replace(action, parameters=action.parameters[len(first) :])
        for arguments in self.choices(rest, state):
            yield from (outcome for _, outcome in every_pick(functools.partial(step, arguments)))


def refines[M: Callable[[Any], Mapping[str, Any]]](abstract: Any) -> Callable[[M], M]:
    """Mark a method as a refinement mapping to the `abstract` spec.

    The method returns the abstract spec's attributes, and the labels of its processes, by name.
    Each initial state must map to an abstract initial state, and each step must map to an abstract
    step or leave the abstract state unchanged.
    """
    if Spec not in getattr(abstract, "__mro__", ()):
        raise TypeError("refines takes the other spec, as in @q.refines(Register)")

    def marked(mapping: Any) -> Any:
        def reader() -> MappingReader:
            return MappingReader(_Inner(_abstract(abstract, RUNNING.get())), mapping)

        def mapped(spec: Any) -> SpecState:
            return reader().state(mapping(spec))

        @functools.wraps(mapping)
        def steps(spec: Any, after: Any) -> bool:
            return _is_step(reader(), mapped(spec), mapped(after))

        @functools.wraps(mapping)
        def starts(spec: Any) -> bool:
            own = RUNNING.get()
            if _text(_state_of(spec, own)) not in _starts(own):
                return True
            instance, state = _abstract(abstract, own), mapped(spec)
            if (start := _starts(instance).get(_text(state))) is not None:
                _check_hidden_state(instance, start, state)
            return start is not None

        def stutters(spec: Any, after: Any) -> bool:
            return is_same(mapped(spec), mapped(after))

        name = abstract.__name__
        steps.__doc__ = f"each step is a step of {name}, or leaves its state unchanged"
        starts.__doc__ = f"each initial state is an initial state of {name}"
        vars(steps)["__quorate__"] = Mark(
            Role.EACH_STEP, at_start=starts, abstract=abstract, stutters=stutters
        )
        return steps

    return marked


@functools.lru_cache(maxsize=8)
def _abstract(spec: Any, concrete: SpecInstance) -> SpecInstance:
    instance = SpecInstance(spec, concrete.sizes, lists_parameters=True)
    for action in (action for action in instance.actions if action.tried):
        reason = f"{action.name} of {spec.__name__} takes any int; bound it with q.Range"
        raise FatalInputError(reason, place_of(action.function))
    for sort in (sort for sort in instance.sorts if sort not in concrete.sorts):
        reason = f"only {spec.__name__} has the sort {sort.__name__}; use it in both specs"
        raise FatalInputError(reason, place_of(concrete.spec))
    return instance


def _text(state: SpecState) -> str:
    """A text that is equal for equal states, whatever the hashes of their members."""
    return shown([*state.values()])


@functools.lru_cache(maxsize=8)
def _starts(instance: SpecInstance) -> Mapping[str, SpecState]:
    return {_text(state): state for state in Interpreter(instance).initial_states()}


_HIDDEN_STATES: dict[object, HiddenState] = {}


def _check_hidden_state(instance: SpecInstance, reached: SpecState, mapped: SpecState) -> None:
    concrete = RUNNING.get()
    key = concrete.spec, instance.spec, tuple(instance.members.values()), repr(concrete.constants)
    hidden = _HIDDEN_STATES.setdefault(key, HiddenState(instance))
    # The extra calls are not part of the step, so the search must not vary the order of their sets.
    token = RUN.set(None)
    try:
        hidden.check(reached, mapped, _Inner(instance).behaviour)
    finally:
        RUN.reset(token)
    if watch := watched(concrete):
        watch.program.hooks.doubts |= hidden.doubts


def _is_step(reader: MappingReader, before: SpecState, after: SpecState) -> bool:
    instance = reader.python.instance
    if is_same(before, after):
        _check_hidden_state(instance, before, after)
        return True
    python = _Inner(instance)
    if not all(has_type(after[a.name], a.type, python.members) for a in instance.attributes):
        return False
    mismatches = []
    for outcome in (own for action in instance.actions for own in python.tries(action, before)):
        if isinstance(outcome, Mapping):
            if is_same(after, outcome):
                _check_hidden_state(instance, outcome, after)
                return True
            mismatches.append(outcome)
    for outcome in mismatches:
        reader.check_variables(after, outcome)
    return False


def forget_starts() -> None:
    _abstract.cache_clear()
    _starts.cache_clear()
    _HIDDEN_STATES.clear()
