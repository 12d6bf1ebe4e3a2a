"""Tests a program in any language against a spec (docs/protocols/spec-to-code.md)."""

import sys
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager, suppress
from dataclasses import dataclass, field, replace
from random import Random
from typing import Any

from quorate.analysis.specs.conformance import Departure, Observed, Pair, machine_of
from quorate.analysis.specs.simulate import count_table, not_a_proof
from quorate.analysis.specs.spec_input import Sizes, SpecSource, instance_of
from quorate.checker.specs.explanation import SpecExplanation, explain_run, subject_of
from quorate.checker.specs.logs import json_line, read_reply
from quorate.errors import ALL_AS_EXPECTED, NOT_AS_EXPECTED, UNDECIDED, Ended, InputError
from quorate.spec.choices import parameters_in
from quorate.spec.debugger import Violation
from quorate.spec.instance import Method, SpecInstance
from quorate.spec.interpreter import Arguments, SpecError, SpecRun, SpecState, SpecStep
from quorate.spec.types import BoolType, is_same
from quorate.spec.values import call, mismatches, natural, place
from quorate.text import enumerated, escaped, number_of, written
from quorate.workers.processes import exit_in_words
from quorate.workers.programs import Program, ProgramError

RUNS, STEPS, SECONDS = 100, 50, 10.0
MOST_STEPS = 500
"""Hypothesis discards longer examples."""

_POSTPONED_SHARE = 0.35
_UNBIASED_EVERY = 4
_MOST_IDLE_STEPS = 10
"""How many steps a run takes once the spec's state can no longer change."""
_MOST_SHRINKS = 100
_STDERR_CHARACTERS, _MOST_NAMED_STEPS = 400, 20


@dataclass
class Coverage:
    """What the program's replies have tested."""

    compared: set[tuple[Any, ...]] = field(default_factory=set)
    omitted: set[str] = field(default_factory=set)
    """The attributes that the reply to some step left out."""
    ignored: set[str] = field(default_factory=set)
    has_change: bool = False
    """Whether some step changed a value that the program reported."""


@dataclass(frozen=True)
class ProgramTest:
    """The result of `drive`. If the test fails, the last of the `runs` is the shrunk failure."""

    instance: SpecInstance
    seed: int
    runs: Sequence[SpecExplanation]
    coverage: Coverage
    differences: Sequence[str] = ()
    is_flaky: bool = False

    @property
    def last(self) -> SpecExplanation:
        return self.runs[-1]

    def each_run(self) -> Iterator[SpecExplanation]:
        return iter(self.runs)

    @property
    def exit_code(self) -> int:
        if self.last.fails:
            return NOT_AS_EXPECTED
        return ALL_AS_EXPECTED if self.coverage.has_change else UNDECIDED

    @property
    def _counts(self) -> dict[str, int]:
        counts = Counter(step.action for run in self.runs for step in run.run.steps)
        return {action.name: counts[action.name] for action in self.instance.actions}

    @property
    def _compared(self) -> list[str]:
        paths = self.coverage.compared
        return sorted({place(p[:1] if p[:1] in paths else p) for p in paths}, key=natural)

    @property
    def _partly_compared(self) -> list[str]:
        return sorted(self.coverage.omitted & {path[0] for path in self.coverage.compared})

    @property
    def _not_compared(self) -> list[str]:
        names = {path[0] for path in self.coverage.compared}
        return [a.name for a in self.instance.attributes if not (a.is_constant or a.name in names)]

    def lines(self, *, quiet: bool = False) -> Iterator[str]:
        if self.last.fails:
            yield from (self.last.text(), "")
        else:
            counts = self._counts
            if not quiet:
                yield f"spec: {subject_of(self.instance)}"
                yield from count_table("Steps of each action", counts)
            for label, names in (
                ("Never ran", [name for name, count in counts.items() if not count]),
                ("Compared", self._compared),
                ("Missing from some replies", self._partly_compared),
                ("Not compared", self._not_compared),
                ("Ignored keys", sorted(map(written, self.coverage.ignored))),
            ):
                if names:
                    yield f"{label}: {', '.join(names)}."
        yield self._conclusion()

    def _conclusion(self) -> str:
        last, steps = self.last, sum(self._counts.values())
        where = f"in run {len(self.runs)} (seed {self.seed})"
        if last.violation:
            return f"FAIL: {last.violation.name} fails in the spec itself, {where}."
        if self.is_flaky:
            return (
                f"FAIL: the program departs from the spec {where}, but not every time that it "
                "takes these steps. It is not deterministic, or keeps state from earlier runs."
            )
        if last.fails:
            return f"FAIL: the program departs from the spec {where}."
        if not steps:
            return "UNKNOWN: nothing was tested, because the spec allows no first step."
        if not self.coverage.has_change:
            return "UNKNOWN: no step changed a value that the driver reports; report more state."
        extent = f"{number_of(len(self.runs), 'run')} with {number_of(steps, 'step')}"
        return f"The program follows the spec in {extent}{not_a_proof(self.instance)}"

    def to_json(self) -> dict[str, Any]:
        last = self.last
        return {
            "seed": self.seed,
            "violated": last.violation and last.violation.name,
            "driver": {
                "passed": self.exit_code == ALL_AS_EXPECTED,
                "sentence": self._conclusion(),
                "differences": [*self.differences],
                "flaky": self.is_flaky,
                "actions": self._counts,
                "compared": self._compared,
                "partly_compared": self._partly_compared,
                "not_compared": self._not_compared,
                "ignored": sorted(self.coverage.ignored),
            },
            "runs": [run.data() for run in self.runs],
        }


class _ProgramPair(Pair):
    """One run of the spec and the program. As in `simulate`, safety properties are checked."""

    violation: Violation | None = None

    def __init__(
        self,
        instance: SpecInstance,
        start: SpecState,
        program: Program,
        coverage: Coverage,
        seed: int,
    ) -> None:
        super().__init__(instance, start)
        self._program, self._coverage = program, coverage
        # Uniform choices rarely get far, because some early step aborts or crashes. So each run
        # postpones some of the actions, and some values of their Boolean parameters.
        random = Random(seed)
        kinds: list[object] = [action.name for action in instance.actions]
        for action in instance.actions:
            flags = (name for name, type_ in action.parameters if type_ == BoolType())
            kinds += ((action.name, name, value) for name in flags for value in (False, True))
        self._postponed = [kind for kind in kinds if random.random() < _POSTPONED_SHARE]
        self._idle_steps = 0

    @property
    def fails(self) -> bool:
        return bool(self.differences or self.violation)

    def begin(self) -> None:
        super().begin()
        self._check_spec([self.state])

    def take(self, action: Method, arguments: Arguments) -> None:
        before = self.state
        try:
            super().take(action, arguments)
        except SpecError as error:
            self.violation = Violation(action, arguments, error)
            raise Departure from None
        if not self._coverage.has_change:
            self._coverage.has_change = bool(mismatches(self._reply, before, ""))
        self._check_spec([before, self.state])

    def take_random(self, first: int, seed: int, *, may_refuse: bool) -> None:
        """Prefer a step that changes the state and is not postponed."""
        calls = self._calls(first, seed)
        takes_any = seed % _UNBIASED_EVERY == 1
        if not takes_any:
            calls = self._postponed_last(calls)
        idle = None
        for action, parameters in calls:
            for arguments, after in self.sampler.outcomes(action, self.state, parameters):
                if takes_any or not is_same(after, self.state):
                    self.take(action, arguments)
                    return
                idle = idle or (action, arguments)
        self._idle_steps += 1
        if idle and self._idle_steps <= _MOST_IDLE_STEPS:
            self.take(*idle)
        else:
            self.has_ended = True

    def _postponed_last(
        self, calls: Iterator[tuple[Method, Arguments]]
    ) -> Iterator[tuple[Method, Arguments]]:
        postponed = []
        for action, parameters in calls:
            kinds = (action.name, *((action.name, *item) for item in parameters.items()))
            if any(kind in self._postponed for kind in kinds):
                postponed.append((action, parameters))
            else:
                yield action, parameters
        yield from postponed

    def _check_spec(self, states: Sequence[SpecState]) -> None:
        self.sampler.look_at(self.state)
        self.violation = self.sampler.unsafe(states)
        if self.violation:
            raise Departure
        self.has_ended = not self.sampler.is_within_constraints(self.state)

    def _start_implementation(self) -> None:
        self._exchange(json_line(state=self.start), "the initial state")

    def _step_implementation(self, step: SpecStep) -> None:
        request = f"step {len(self.steps)}, {call(step.action, step.arguments)}"
        try:
            self._exchange(json_line(step), request)
        except ProgramError as error:
            raise ProgramError(f"{error}{_earlier_steps(self.steps[:-1])}") from None
        self._coverage.compared.update(self._reply)
        self._coverage.omitted |= step.state.keys() - {path[0] for path in self._reply}

    def _observe(self) -> Observed:
        return self._reply

    def _exchange(self, line: str, request: str) -> None:
        try:
            text = self._program.ask(line)
            self._reply, ignored = read_reply(text, self.debugger.instance)
        except ProgramError as error:
            raise ProgramError(f"was sent {request}, and {error}") from None
        except InputError as error:
            raise ProgramError(
                f"was sent {request}, and replied `{written(text)}`: {error}"
            ) from None
        self._coverage.ignored.update(ignored)


def _earlier_steps(steps: Sequence[SpecStep]) -> str:
    """List the steps before a driver broke down, which may be a bug in the program under test."""
    calls = [call(step.action, step.arguments) for step in steps[-_MOST_NAMED_STEPS:]]
    if len(steps) > _MOST_NAMED_STEPS:
        calls.insert(0, "...")
    return f" (the earlier steps were {', '.join(calls)})" if calls else ""


class _Stop(BaseException):
    """Leaves Hypothesis at once. It would retry and shrink an ordinary exception."""


class _Session:
    """The runs of one process of the program."""

    def __init__(self, instance: SpecInstance, program: Program) -> None:
        self._instance, self._program = instance, program
        self.coverage = Coverage()
        self.passed: list[SpecRun] = []
        """The runs before the first failure."""
        self._failures: list[_ProgramPair] = []
        self._shrinks = 0

    def _pair(self, start: SpecState, seed: int = 0) -> _ProgramPair:
        return _ProgramPair(self._instance, start, self._program, self.coverage, seed)

    def _record(self, pair: _ProgramPair) -> None:
        if pair.fails:
            self._failures.append(pair)
        if self._failures:
            self._shrinks += 1
        else:
            self.passed.append(pair.run)

    def search(self, seed: int, runs: int, steps: int) -> _ProgramPair | None:
        """Take random steps, and return the shortest failing run that was found."""
        errors: list[BaseException] = []

        @contextmanager
        def guard() -> Iterator[None]:
            if len(self.passed) == runs or self._shrinks > _MOST_SHRINKS:
                raise _Stop
            try:
                yield
            except AssertionError:
                raise
            except BaseException as error:
                errors.append(error)
                raise _Stop from None

        machine = machine_of(self._instance, self._pair, self._record, guard=guard)
        try:
            _run_machine(machine, seed, runs, steps)
        except (Exception, _Stop) as error:
            # Hypothesis raises errors of its own if a run ends earlier than the last time.
            if isinstance(error.__context__, Ended):
                raise error.__context__ from None
            if errors:
                raise errors[0] from None
            if not self._failures and len(self.passed) < runs:
                raise
        if not self._failures:
            return None
        return self._shortened(min(reversed(self._failures), key=lambda pair: len(pair.steps)))

    def _shortened(self, failure: _ProgramPair) -> _ProgramPair:
        """Remove the steps that Hypothesis keeps because later choices depend on them."""
        first = 0
        while first < len(failure.steps):
            steps = failure.steps
            candidates = (steps[:first] + steps[first + count :] for count in (1, 2))
            repeated = (self.repeat(failure.start, candidate) for candidate in candidates)
            if shorter := next((pair for pair in repeated if pair.fails), None):
                failure, first = shorter, 0
            else:
                first += 1
        return failure

    def repeat(self, start: SpecState, steps: Sequence[SpecStep]) -> _ProgramPair:
        """Take those of the steps that the spec allows, up to the first failure."""
        pair = self._pair(start)
        actions = {action.name: action for action in self._instance.actions}
        with suppress(AssertionError):
            pair.begin()
            for step in steps:
                action = actions[step.action]
                outcomes = pair.debugger.outcomes(action, pair.state, parameters_in(step.arguments))
                arguments = next((own for own, _ in outcomes if is_same(own, step.arguments)), None)
                if arguments is not None and not pair.has_ended:
                    pair.take(action, arguments)
        return pair


def _run_machine(machine: Callable[[], Any], seed: int, runs: int, steps: int) -> None:
    import hypothesis  # noqa: PLC0415 - it is optional
    from hypothesis import configuration, stateful  # noqa: PLC0415

    settings = hypothesis.settings(
        max_examples=runs,
        stateful_step_count=steps + 1,  # The start counts as a step.
        phases=[hypothesis.Phase.generate, hypothesis.Phase.shrink],
        database=None,
        deadline=None,
        report_multiple_bugs=False,
        suppress_health_check=[*hypothesis.HealthCheck],
        verbosity=hypothesis.Verbosity.quiet,
    )
    with tempfile.TemporaryDirectory() as folder, ExitStack() as stack:
        # Even without a database, Hypothesis would leave a cache in the current folder.
        configuration.set_hypothesis_home_dir(folder)
        stack.callback(configuration.set_hypothesis_home_dir, None)
        # It also draws literals from the imported modules, so that a seed would give other runs on
        # another machine. There is no setting for that.
        providers: Any = sys.modules.get("hypothesis.internal.conjecture.providers")
        with suppress(AttributeError):
            stack.callback(
                setattr, providers, "_get_local_constants", providers._get_local_constants
            )
            providers._get_local_constants = providers.Constants
        run: Any = stateful.run_state_machine_as_test
        run(hypothesis.seed(seed)(machine), settings=settings)


@contextmanager
def _running(command: str, seconds: float) -> Iterator[Program]:
    program = Program(command, seconds)
    try:
        with program:
            yield program
    except ProgramError as error:
        # Stack frames in Node, Java and .NET follow the message, and would crowd it out.
        lines = (
            line for line in program.stderr.splitlines() if not line.lstrip().startswith("at ")
        )
        tail = escaped(" ".join(" ".join(lines).split())[-_STDERR_CHARACTERS:])
        stderr = f" (its stderr ends with: {tail})" if tail else ""
        raise InputError(f"the driver {error}{stderr}") from None


def drive(
    spec: SpecSource,
    command: str,
    *,
    name: str | None = None,
    sizes: Sizes | None = None,
    constants: Mapping[str, Any] | None = None,
    seed: int = 0,
    runs: int = RUNS,
    steps: int = STEPS,
    seconds: float = SECONDS,
) -> ProgramTest:
    """Send random steps of a spec to a program, and compare the states with which it replies.

    Raises `InputError` if the program breaks the protocol, or takes more than `seconds` to reply.
    """
    if not 1 <= steps <= MOST_STEPS:
        raise InputError(f"a run with a driver has 1 to {MOST_STEPS} steps; correct --steps")
    instance = instance_of(spec, name, sizes, constants)
    with _running(command, seconds) as program:
        session = _Session(instance, program)
        failure = session.search(seed, runs, steps)
        if (status := program.finish()) and not failure:
            raise ProgramError(
                f"{exit_in_words(status)} at the end of its input; it must exit with 0"
            )
    explained = [
        explain_run(instance, run, f"Run {number} with seed {seed}")
        for number, run in enumerate(session.passed, 1)
    ]
    if failure is None:
        return ProgramTest(instance, seed, explained, session.coverage)
    title = f"Run {len(explained) + 1} with seed {seed}"
    if failure.steps:
        title += f", shrunk to {number_of(len(failure.steps), 'step')}"
    last = explain_run(instance, failure.run, title, failure.violation)
    differences, is_flaky = failure.differences, False
    if differences:
        last = replace(last, ending=f"{enumerated(differences)}.", fails=True)
        with _running(command, seconds) as program:
            fresh = _Session(instance, program)
            repeated = (fresh.repeat(failure.start, failure.steps) for _ in range(3))
            is_flaky = any(pair.differences != differences for pair in repeated)
            program.finish()
    return ProgramTest(instance, seed, [*explained, last], session.coverage, differences, is_flaky)
