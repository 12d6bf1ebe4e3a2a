"""Random walks over cached steps, in `simulate` and in `check`."""

from itertools import pairwise
from random import Random

import pytest
from hypothesis import given, note, strategies as st

import quorate as q
from quorate.checker.specs.python_checker import PythonChecker
from quorate.checker.specs.python_model import PythonModel
from quorate.engines.spec_search import walks
from quorate.spec.debugger import states_of
from quorate.spec.interpreter import Interpreter
from quorate.system import Refuted, Unknown
from quorate.system.cpu_time import countdown
from tests.cli.running import in_a_process
from tests.engines.test_python_search import STATEMENTS, action, instance
from tests.spec.test_observed_slips import PutNeverReturns, Store
from tests.spec_examples import FOLDER
from tests.sweeping import examples

NOISE = action("self.line.append(n)", "noise")
CLIMB = action("self.x += 1", "climb", "")
LOW = action("return self.x < 25", "low", "", "q.always")


def simulated(*methods, **options):
    return q.simulate(instance(*methods).spec, **options)


def summary(result):
    return "\n".join(result.lines(quiet=True))


def walked(spec, *names, seconds=60.0):
    """Return a checker that has searched a few states, and has then taken walks."""
    checker = PythonChecker(PythonModel(spec), names, names)
    checker.search(lambda: 60, 100)
    checker.walk(countdown(seconds))
    return checker


@pytest.mark.slow
@examples(15)
@given(st.integers(0, 2**32))
def test_every_walk_is_a_run_of_plain_calls_and_fails_where_they_do(seed):
    random = Random(seed)
    bodies = ["\n".join(random.sample(STATEMENTS, random.randint(1, 3))) for _ in range(2)]
    note(bodies)
    actions = [action(body, f"step{number}") for number, body in enumerate(bodies)]
    result = simulated(*actions, action("return self.x < 2", "low", "", "q.always"), runs=5)
    python = Interpreter(result.last.instance)
    methods = {method.name: method for method in python.instance.actions}
    for explained in result.runs:
        states = states_of(explained.run)
        for before, step in zip(states, explained.run.steps, strict=False):
            # Other calls may raise an error, which a walk sees only if it tries them.
            assert (step.arguments, step.state) in python.outcomes(methods[step.action], before)
        is_low = [state["x"] < 2 for state in states]
        assert all(is_low[:-1])
        assert is_low[-1] != (explained.violation is not None and explained.violation.name == "low")


@pytest.mark.slow
@pytest.mark.parametrize("debugging", ["", "\nprint(end='')"], ids=["cached", "plain"])
def test_a_simulation_counts_actions_and_sometimes(debugging):
    result = simulated(
        action(f"q.require(self.x < 3)\nself.x += 1{debugging}", "climb", ""),
        action("q.require(self.x > 3)\nself.x = 0", "fall", ""),
        action("q.require(self.x == 3)", "rest", ""),
        action("return self.x == 2", "is_two", "", "q.sometimes"),
        action("return self.x == 4", "is_four", "", "q.sometimes"),
        runs=400,
    )
    assert result.to_json()["actions"] == {"climb": 1200, "fall": 0, "rest": 0}
    assert result.to_json()["sometimes"] == {"is-two": 400, "is-four": 0}
    text = summary(result)
    assert "Never ran: fall.\nNever changed the state: rest.\nNever held: is-four.\n" in text
    assert ("could not cache steps: climb calls print" in text) == bool(debugging)


@pytest.mark.slow
def test_a_failing_run_is_shrunk():
    result = simulated(NOISE, CLIMB, LOW, runs=50, steps=100)
    assert [step.action for step in result.last.run.steps] == ["climb"] * 25
    assert "shrunk to 25 steps" in summary(result)


@pytest.mark.slow
@pytest.mark.parametrize(
    "method",
    [
        action("self.x = 1 // (9 - self.x)", "divide", ""),
        action("return 1 // (9 - self.x) > 5", "divide", "", "q.sometimes"),
        action("return 1 // (9 - after.x) < 5", "divide", "after", "q.each_step"),
    ],
    ids=["action", "sometimes", "each_step"],
)
def test_an_error_is_found_and_replayed(method):
    violation = simulated(NOISE, CLIMB, method, runs=100, steps=40).violation
    assert (violation.name, violation.method.name) == ("no-errors", "divide")
    assert isinstance(
        walked(instance(NOISE, CLIMB, method), "no-errors").verdict("no-errors"), Refuted
    )


@pytest.mark.slow
@pytest.mark.parametrize("runs", [1, 5], ids=["plain", "cached"])
@pytest.mark.parametrize(("goal", "violated"), [(None, None), (3, None), (5, "no-deadlock")])
def test_a_deadlock_fails_a_simulation_outside_the_declared_ends(runs, goal, violated):
    climb = action("q.require(self.x < 3)\nself.x += 1", "climb", "")
    ends = [action(f"return self.x == {goal}", "done", "", "q.end")] if goal else []
    result = simulated(climb, *ends, runs=runs)
    assert (result.to_json()["violated"], len(result.last.run.steps)) == (violated, 3)
    assert ("No action other than a fault is possible" in summary(result)) == bool(violated)


@pytest.mark.slow
@pytest.mark.parametrize("runs", [1, 5], ids=["plain", "cached"])
def test_a_deadlock_is_found_in_the_last_state_of_a_run(runs):
    climb = action("q.require(self.x < 3)\nself.x += 1", "climb", "")
    end = action("return self.x == 5", "done", "", "q.end")
    assert simulated(climb, end, runs=runs, steps=3).violation.name == "no-deadlock"
    assert simulated(climb, end, runs=runs, steps=2).violation is None


def test_deadlocks_are_checked_if_an_int_is_an_index():
    drop = action("q.require(0 <= i < len(self.line))\ndel self.line[i]", "drop", "i: int")
    result = simulated(drop, action("return not self.line", "done", "", "q.end"), runs=2)
    assert result.to_json()["not_checked"] == []


def test_a_simulation_names_a_property_whose_arguments_are_sampled():
    wide = action(
        "return self.x < 50 or a < 0", "wide", "a: Annotated[int, q.Range(0, 9999)]", "q.always"
    )
    result = simulated(CLIMB, wide, LOW, steps=2)
    assert result.to_json()["sampled"] == ["wide"]
    assert "but only some arguments of wide were tried." in summary(result).splitlines()[-1]


def test_a_simulation_names_what_it_does_not_check():
    result = simulated(
        action("q.require(amount == 10**6 + self.x)\nself.x += 1", "pay", "amount: int"),
        action("return self.x > 0", "done", "", "q.end"),
        action("return self.x < 1", "low", "", "q.lemma"),
        action("return True, self.x > 0", "is_paid", "", "q.leads_to"),
    )
    assert result.exit_code == 0
    assert "Checked only by quorate check: low, is-paid, no-deadlock." in summary(result)


@pytest.mark.parametrize("remembered", [1, 100])
def test_revisited_states_offer_every_step(remembered, monkeypatch):
    monkeypatch.setattr(walks, "_REMEMBERED_STATES", remembered)
    jump = action("q.require(self.x == 0)\nself.x = q.choose([1, 2, 3])", "jump", "")
    fall = action("q.require(self.x > 0)\nself.x = 0", "fall", "")
    states = states_of(simulated(jump, fall, runs=3, steps=100).last.run)
    moves = {(before["x"], after["x"]) for before, after in pairwise(states)}
    assert moves == {(0, 1), (0, 2), (0, 3), (1, 0), (2, 0), (3, 0)}


def test_a_step_that_changes_nothing_can_violate_a_property():
    grows = action("return after.x > self.x or self.x < 3", "grows", "after", "q.each_step")
    result = simulated(CLIMB, action("q.require(self.x > 2)", "rest", ""), grows, runs=20)
    assert [step.action for step in result.last.run.steps] == ["climb"] * 3 + ["rest"]


def test_a_spec_that_the_cache_refuses_is_still_simulated():
    result = simulated(action("self.logs[n] = self.logs[m]\nself.x += 1"), LOW, runs=2, steps=30)
    assert result.violation.name == "low"


def test_a_spec_that_changes_a_global_is_simulated_with_plain_calls():
    body = "SEEN.append(n)\nself.x = len(SEEN) // 10"
    assert simulated(action(body), LOW, runs=300).violation.name == "low"


def test_passing_runs_are_reported_before_the_simulation_ends():
    def stop(run):
        raise TimeoutError(run.heading.title)

    with pytest.raises(TimeoutError, match="Run 1 with seed 0"):
        simulated(CLIMB, runs=10**9, on_pass=stop)


@pytest.mark.slow
def test_a_long_simulation_warns_about_slips():
    assert "Warning: " not in summary(q.simulate(Store, runs=200))
    assert "no put that is invoked here was seen" in summary(q.simulate(PutNeverReturns, runs=200))


def test_an_int_without_bounds_takes_values_from_the_state():
    earn = action("q.require(self.x < 100)\nself.x += 20", "earn", "")
    pay = action("q.require(amount == self.x > 3 * 25)\nself.x = -1", "pay", "amount: int")
    solvent = action("return self.x >= 0", "solvent", "", "q.always")
    assert simulated(earn, pay, solvent, runs=20).violation.name == "solvent"


@pytest.mark.slow
def test_a_huge_choice_is_sampled():
    result = simulated(action("self.any = [q.choose(range(10)) for _ in range(9)]"), steps=1000)
    assert "step has too many choices in each state" in summary(result)


@pytest.mark.slow
def test_the_cache_starts_afresh_and_only_the_last_run_is_kept(monkeypatch):
    monkeypatch.setattr(walks, "MOST_CALLS", 50)
    restarts, restart = [], walks.Walks._restart
    monkeypatch.setattr(walks.Walks, "_restart", lambda *a: restarts.append(restart(*a)))
    result = simulated(NOISE, runs=30, keep_runs=False)
    assert len(restarts) > 3
    assert result.actions == {"noise": 600}
    assert [run.heading.title for run in result.runs] == ["Run 30 with seed 0"]


@pytest.mark.slow
def test_a_seed_gives_the_same_runs_with_any_hashes():
    words = ("simulate", FOLDER / "abd.py", "--runs", 30)
    first, second = (in_a_process(*words, env={"PYTHONHASHSEED": n}).stdout for n in "12")
    assert "Run 30 with seed 0" in first
    assert first == second


@pytest.mark.slow
def test_check_refutes_beyond_the_depth_of_its_search():
    spec = instance(NOISE, CLIMB, LOW)
    checker = PythonChecker(PythonModel(spec), ["low"], ["low"])
    checker.search(countdown(2), walks=True)
    verdict = checker.verdict("low")
    assert (len(verdict.trace), verdict.shortest) == (25, False)


def test_walks_find_a_deep_deadlock():
    noise = action("q.require(self.x < 20)\nself.line.append(n)", "noise")
    spec = instance(noise, action("q.require(self.x < 20)\nself.x += 1", "climb", ""))
    assert len(walked(spec, "no-deadlock").verdict("no-deadlock").trace) == 20


@pytest.mark.slow
def test_walks_prove_nothing():
    spec = instance(NOISE, action("return self.x < 25", "low", "", "q.always"))
    verdict = walked(spec, "low", seconds=0.1).verdict("low")
    assert isinstance(verdict, Unknown)
    assert "random walks" in verdict.reason
    assert "raise --timeout or run quorate simulate" in verdict.reason


def test_a_refusal_that_only_a_walk_reaches_is_the_reason_for_unknown():
    shares = action("q.require(self.x > 20)\nself.logs[n] = self.logs[m]", "shares")
    verdict = walked(instance(NOISE, CLIMB, shares), "no-errors").verdict("no-errors")
    assert "store a copy" in verdict.reason


@pytest.mark.parametrize("debugging", ["", "\nprint(end='')"], ids=["cached", "plain"])
def test_a_walk_takes_back_a_step_that_violates_a_constraint(debugging):
    climb = action(f"self.x += 1{debugging}", "climb", "")
    quiet = action("return not self.line", "quiet", "", "q.constraint")
    assert simulated(NOISE, climb, quiet, LOW, runs=5, steps=40).violated == "low"
    stuck = simulated(NOISE, action(f"q.require(self.x > 0){debugging}"), quiet, runs=5)
    assert stuck.to_json()["cut_runs"] == 5
    assert "5 runs ended early, because each further step violates" in summary(stuck)
