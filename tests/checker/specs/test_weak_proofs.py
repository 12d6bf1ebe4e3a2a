"""A proof says so if it rests on a stopped clock, whole ticks, a small size or a dead value."""

from importlib import import_module
from pathlib import Path

import pytest

import quorate as q
from quorate.checker.specs.constant_values import allowed_values
from quorate.checker.specs.files import WHOLE_TICKS, SpecScenario
from quorate.checker.specs.size_limits import size_limit
from quorate.checker.specs.stopped_clock import stopping_fault
from quorate.spec.instance import SpecInstance

pytestmark = pytest.mark.slow

SPECS = Path(__file__).parents[2] / "testdata" / "weak_specs"


def instance(file, name, sizes=None, **constants):
    module = import_module(f"tests.testdata.weak_specs.{Path(file).stem}")
    return SpecInstance(getattr(module, name), sizes or {}, constants)


def only(tmp_path, file, name):
    """Copy a file, and delete all its specs but one at its end."""
    module = import_module(f"tests.testdata.weak_specs.{Path(file).stem}")
    classes = {key: value for key, value in vars(module).items() if isinstance(value, type)}
    others = [key for key, value in classes.items() if issubclass(value, q.Spec) and key != name]
    text = (SPECS / file).read_text(encoding="utf-8")
    (path := tmp_path / file).write_text(f"{text}del {', '.join(others)}\n", encoding="utf-8")
    return path


def warnings(report, words):
    return [finding.text for finding in report.reports[0].findings if words in finding.text]


@pytest.mark.parametrize(
    ("name", "fault"),
    [
        ("GlobalClock", "partition"),
        ("CountDown", "disconnect"),
        ("CountUp", "outage"),
        ("BoundedPause", "collect_garbage"),
        ("Majority", "fail"),
        ("Watchdog", "stall"),
    ],
)
def test_only_the_weak_deadline_stops_the_clock(name, fault):
    assert stopping_fault(instance("deadlines.py", name, weak=True)).action == fault
    assert stopping_fault(instance("deadlines.py", name)) is None


def test_a_stopped_clock_is_found_if_the_timers_count_milliseconds(tmp_path):
    constants = {"weak": True, "ttl": 30_000, "period": 10_000}
    path = only(tmp_path, "deadlines.py", "GlobalClock")
    report = q.check(path, claims="one-primary", constants=constants)
    (warning,) = warnings(report, "the clock stops after partition")
    assert "ttl = 100" in warning
    assert "(with shorter timers)" in warning


@pytest.mark.parametrize("solve_for", [[], ["ttl", "period"]])
def test_a_report_shows_the_state_in_which_the_clock_stops(tmp_path, solve_for):
    path = only(tmp_path, "deadlines.py", "GlobalClock")
    report = q.check(path, constants={"weak": True}, solve_for=solve_for)
    (warning,) = warnings(report, "the clock stops after partition")
    assert "primary = {node" in warning
    assert "cut_off = {node" in warning


@pytest.mark.parametrize("name", ["Deadlines", "CountDown", "CountUp", "WrittenOut"])
@pytest.mark.parametrize(("hold", "condition"), [(10, ""), (11, WHOLE_TICKS)])
def test_a_proof_says_if_it_needs_whole_ticks(tmp_path, name, hold, condition):
    report = q.check(only(tmp_path, "ticks.py", name), claims="exclusive", constants={"hold": hold})
    assert report.exit_code == 0
    assert [result.condition for result in report.results] == [condition]


@pytest.mark.parametrize(
    ("name", "limit"),
    [
        ("FixedQuorum", "len(Node) <= 7 (init allows no more)"),
        ("FewFaults", "len(Node) <= 91 (init allows no more)"),
        ("FewSeeds", "len(Node) <= 9 (init allows no more)"),
        ("DistinctIds", "len(Node) <= 12 (init allows no more)"),
        ("CountedIds", "len(Node) <= 12 (init allows no more)"),
        ("ManyIds", "len(Node) <= 100 (init allows no more)"),
        ("SomeIds", ""),
        ("ManyRacks", "len(Node) <= 24 (init allows no more)"),
        ("NamedRacks", "len(Node) <= 24 (init allows no more)"),
        ("SmallRacks", "len(Node) <= 11 (init allows no more)"),
        ("EvenRacks", ""),
        ("FreeQuorum", ""),
    ],
)
def test_init_may_limit_the_size(name, limit):
    sizes = {"Node": q.ANY, "Rack": 12} if name == "NamedRacks" else {"Node": q.ANY}
    model = SpecScenario(instance("starts.py", name, sizes)).first_order_model()
    [nodes] = (sort for sort in model.first_order.sorts if sort.name == "Node")
    assert size_limit(model, nodes) == limit


def test_the_verdict_gives_the_largest_size(tmp_path):
    report = q.check(only(tmp_path, "starts.py", "FixedQuorum"), claims="one-leader")
    conditions = [result.condition for result in report.results]
    assert conditions == ["", "len(Node) <= 7 (init allows no more)"]


@pytest.mark.parametrize(("name", "values"), [("FreeQuorum", (3, 4)), ("EndlessQuorum", None)])
def test_the_values_of_a_constant_are_those_that_init_allows(name, values):
    assert allowed_values(instance("starts.py", name)) == {"quorum": values}


def test_other_sizes_are_searched_although_a_constant_has_no_value(tmp_path):
    path = only(tmp_path, "starts.py", "FreeQuorum")
    sizes, limits = {"Node": [3, q.ANY]}, q.Limits(seconds=12)
    report = q.check(path, claims="one-leader", constants={"slack": 1}, sizes=sizes, limits=limits)
    assert [result.verdict for result in report.results] == ["proved", "refuted"]


def test_an_unknown_names_the_constant_that_cannot_be_listed(tmp_path):
    path = only(tmp_path, "starts.py", "EndlessQuorum")
    sizes, limits = {"Node": [3, q.ANY]}, q.Limits(seconds=3)
    report = q.check(path, claims="one-leader", constants={"slack": 1}, sizes=sizes, limits=limits)
    assert report.exit_code == 3
    assert any("cannot list the values of quorum" in line for line in report.reports[0].scope)


def test_a_value_that_no_state_has_gets_a_warning():
    assert warnings(q.check(SPECS / "values.py", constants={"weak": True}), "the value") == [
        "Optional: state never has the value 'committed' for 2 Node.",
        "InDict: decided never has the value 'committed' for 2 Node.",
        "InMessage: sent never has the value 'committed' for 2 Node.",
        "PlainPython: log never has the value Phase.committed for 2 Node.",
        "SharedAlias: decision never has the value 'committed' for 2 Node.",
    ]
    assert warnings(q.check(SPECS / "values.py"), "the value") == []
