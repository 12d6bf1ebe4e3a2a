"""Replays a run of a compiled spec in CPython, so that a fault of the compiler is no verdict."""

import contextlib
import itertools
from collections.abc import Iterator

from quorate.errors import EvidenceError
from quorate.spec.debugger import states_of
from quorate.spec.instance import MISSING, FairnessClass, Method
from quorate.spec.interpreter import Arguments, Interpreter, SpecError, SpecRun, SpecState, SpecStep
from quorate.spec.language import LIVENESS, Role
from quorate.spec.types import UnsupportedType, exact, values_of
lazy from quorate.spec.history_summaries import NeedsWholeHistories, Summaries

_MOST_STARTS = 2000
"""A run does not say how `init` was called. If there are more ways, its start is not checked."""


class UndefinedProperty(EvidenceError):
    """Raised if a `leads_to` raises an error in a trace, where its compiled value is arbitrary."""


def confirm(python: Interpreter, run: SpecRun, claim: Method) -> None:
    """Raises `EvidenceError` unless `run` refutes the property, or reaches a `sometimes`."""
    _check_steps(python, run)
    states = [run.initial, *(step.state for step in run.steps)]
    errors: list[SpecError] = []

    def value(arguments: Arguments, *states: SpecState) -> object:
        try:
            return python.evaluate(claim, arguments, *states)
        except SpecError as error:
            errors.append(error)
            return None

    def waits_for_ever(arguments: Arguments) -> bool:
        is_waiting = False
        for number, state in enumerate(states):
            pair = value(arguments, state)
            trigger, goal = pair if isinstance(pair, tuple) else (False, False)
            is_waiting = not goal and (is_waiting or bool(trigger))
            if number >= (run.loop_start or 0) and not is_waiting:
                return False
        return True

    def is_shown(arguments: Arguments) -> bool:
        match claim.role:
            case Role.ACTION | Role.FAULT:
                return bool(run.steps) and run.steps[-1].action == claim.name
            case Role.SOMETIMES:
                return bool(value(arguments, states[-1]))
            case Role.EACH_STEP:
                return not value(arguments, *states[-2:])
            case Role.LEADS_TO:
                return waits_for_ever(arguments)
            case Role.EVENTUALLY:
                return not any(value(arguments, state) for state in states)
            case Role.EVENTUALLY_ALWAYS:
                return not all(value(arguments, state) for state in states[run.loop_start :])
            case _:
                return not value(arguments, states[-1])

    # Parameters that are unbounded integers cannot be tried.
    with contextlib.suppress(UnsupportedType):
        choices = [{}] if claim in python.instance.actions else python.choices(claim)
        if not any(map(is_shown, choices)):
            if errors and claim.role is Role.LEADS_TO:
                raise UndefinedProperty(f"{errors[0]}; correct that error first")
            raise EvidenceError(f"{claim.name} has another value at its end")
        if claim.role in LIVENESS:
            if not python.is_within_constraints(states[-1]):
                raise EvidenceError("its loop is outside the constraint")
            _check_fairness(python, run)


def confirm_error(python: Interpreter, run: SpecRun, *, has_failed: bool) -> None:
    """Raises `EvidenceError` unless the run ends in an error: of a property, or if it `has_failed`,
    of its last step or of the start."""
    instance = python.instance
    is_of_step = has_failed and bool(run.steps)
    if is_of_step or not has_failed:
        _check_steps(python, SpecRun(run.initial, run.steps[: -1 if is_of_step else None]))
    states = [run.initial, *(step.state for step in run.steps)]
    try:
        if is_of_step:
            (action,) = (
                method for method in instance.actions if method.name == run.steps[-1].action
            )
            python.step(action, states[-2], run.steps[-1].arguments)
        elif has_failed:
            for _ in python.initial_states():
                pass
        else:
            for method in instance.with_role(
                Role.ALWAYS, Role.LEMMA, Role.SOMETIMES, Role.END, Role.CONSTRAINT, *LIVENESS
            ):
                for arguments in python.choices(method):
                    python.evaluate(method, arguments, states[-1])
        for method in instance.with_role(Role.EACH_STEP):
            pairs = itertools.pairwise(states[-2:]) if is_of_step else ()
            for before, after in itertools.chain(pairs, _next_steps(python, states[-1])):
                for arguments in python.choices(method):
                    python.evaluate(method, arguments, before, after)
    except SpecError, UnsupportedType:
        return
    raise EvidenceError("nothing raises an exception at its end")


def has_error_ahead(python: Interpreter, state: SpecState) -> bool:
    """Whether a property raises an error in this state, or a step from it does."""
    instance = python.instance
    try:
        afters = [after for _, after in _next_steps(python, state)]
        for method in instance.with_role(*{*Role} - {Role.INIT, Role.ACTION, Role.FAULT}):
            is_of_steps = method.role is Role.EACH_STEP
            for states in [(state, after) for after in afters] if is_of_steps else [(state,)]:
                for arguments in python.choices(method):
                    python.evaluate(method, arguments, *states)
    except SpecError:
        return True
    return False


def confirm_error_ahead(python: Interpreter, run: SpecRun) -> None:
    """Raises `EvidenceError` unless an error is possible at the end of the run."""
    if not has_error_ahead(python, states_of(run)[-1]):
        raise EvidenceError("nothing raises an exception at its end")


def confirm_trigger(python: Interpreter, run: SpecRun, method: Method) -> None:
    """Raises `EvidenceError` unless the trigger of the `leads_to` holds at the end of the run."""
    for arguments in python.choices(method):
        with contextlib.suppress(SpecError):
            if python.evaluate(method, arguments, states_of(run)[-1])[0]:
                return
    raise EvidenceError("the trigger does not hold at its end")


def is_deadlock(python: Interpreter, state: SpecState) -> bool:
    """Whether only faults are possible in the state, and no `end` of the spec holds."""
    instance = python.instance
    if not python.is_within_constraints(state):
        return False
    try:
        if any(any(python.steps_of(action, state)) for action in instance.with_role(Role.ACTION)):
            return False
    except SpecError:
        return False
    for method in instance.ends:
        for arguments in python.choices(method):
            with contextlib.suppress(SpecError):
                if python.evaluate(method, arguments, state):
                    return False
    return True


def confirm_deadlock(python: Interpreter, run: SpecRun) -> None:
    """Raises `EvidenceError` unless the run ends in a deadlock."""
    if not is_deadlock(python, states_of(run)[-1]):
        raise EvidenceError("its last state is not a deadlock")


def _next_steps(python: Interpreter, state: SpecState) -> Iterator[tuple[SpecState, SpecState]]:
    if python.is_within_constraints(state):
        yield from ((state, step.state) for step in python.steps(state))


def _check_steps(python: Interpreter, run: SpecRun) -> None:
    if not _may_start(python, run.initial):
        raise EvidenceError("its first state is not an initial state")
    actions = {method.name: method for method in python.instance.actions}
    state = run.initial
    for number, step in enumerate(run.steps, 1):
        if not python.is_within_constraints(state):
            raise EvidenceError(f"step {number} starts outside the constraint")
        try:
            after = python.step(actions[step.action], state, step.arguments)
        except SpecError as error:
            raise EvidenceError(f"in step {number}, {error}") from None
        if after is None:
            raise EvidenceError(f"step {number}, {step.action}, is not possible")
        for name, value in after.items():
            if value != step.state[name]:
                raise EvidenceError(
                    f"after step {number}, {name} is {value}, not {step.state[name]}"
                )
        state = step.state


def _may_start(python: Interpreter, state: SpecState) -> bool:
    instance = python.instance
    if not instance.with_role(Role.INIT):
        given = (attribute for attribute in instance.attributes if attribute.start is not MISSING)
        return all(python.start(attribute) == state[attribute.name] for attribute in given)
    free = (attribute.type for attribute in instance.attributes if attribute.start is MISSING)
    chosen = (type_ for method in instance.with_role(Role.INIT) for _, type_ in method.parameters)
    ways = 1
    try:
        for type_ in (*free, *chosen):
            ways *= sum(
                1 for _ in itertools.islice(values_of(type_, instance.members), _MOST_STARTS)
            )
            if ways >= _MOST_STARTS:
                return True
        starts = enumerate(python.initial_states())
        return any(start == state or number >= _MOST_STARTS for number, start in starts)
    except UnsupportedType, SpecError:
        return True


def _check_fairness(python: Interpreter, run: SpecRun) -> None:
    for fault in python.instance.with_role(Role.FAULT):
        if any(step.action == fault.name for step in run.steps[run.loop_start :]):
            raise EvidenceError(f"the fault {fault.name} happens forever")
    if names := starved(python, run):
        raise EvidenceError(f"its loop is not fair to {names[0]}")


def starved(python: Interpreter, run: SpecRun, *, as_in_tla: bool = False) -> list[str]:
    """Name the actions and groups to which the loop of a run is unfair.

    With `as_in_tla`, a step that changes nothing counts for no action.
    """
    actions = {action.name: action for action in python.instance.actions if action.is_fair}
    summaries = Summaries.of(python.instance)

    def classes(before: SpecState, step: SpecStep) -> Iterator[FairnessClass]:
        for fairness in actions[step.action].fairness_classes(step.arguments):
            counts_stuttering = fairness.counts_stuttering and not as_in_tla
            if counts_stuttering or not _stutters(before, step.state, summaries):
                yield fairness

    def enabled_in(state: SpecState) -> Iterator[FairnessClass]:
        for name, action in actions.items():
            for arguments, outcome in python.outcomes(action, state):
                if not isinstance(outcome, SpecError):
                    yield from classes(state, SpecStep(name, arguments, outcome))

    states = states_of(run)[run.loop_start :]
    enabled = [set(enabled_in(state)) for state in states]
    owed = set.intersection(*enabled)
    owed.update(fairness for fairness in set.union(*enabled) if fairness.is_strong)
    for before, step in zip(states, run.steps[run.loop_start :], strict=False):
        if step.action in actions:
            owed.difference_update(classes(before, step))
    return sorted({fairness.name for fairness in owed})


def _stutters(before: SpecState, after: SpecState, summaries: Summaries | None) -> bool:
    if summaries:
        with contextlib.suppress(NeedsWholeHistories):
            before, after = summaries.summarised(before), summaries.summarised(after)
    return exact(before) == exact(after)
