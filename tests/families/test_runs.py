"""The table of a run, as text, JSON and picture."""

from quorate.checker.model import Context
from quorate.families.kit.runs import Cell, Counterexample, Look, Row, RunTable, Style

UP, DOWN = Cell(("up",), Look.IDLE), Cell(("down",), Look.DOWN)


def _in(nodes: str, word: str = "quorate") -> Cell:
    return Cell((word,), Look.ACTIVE, partition=frozenset(nodes))


def test_a_crash_is_told_with_its_detail_its_data_and_the_node_that_changed() -> None:
    rows = [
        Row("All run.", [UP, UP]),
        Row("b crashes.", [UP, DOWN], "a is left.", "crash", {"n": 1}),
    ]
    told = Counterexample(RunTable("ab", rows), "pair", ("None serves.",), Context("serves", ""))
    assert told.text().endswith("Start: All run.\n1. b crashes. a is left.\nEnd: None serves.")
    assert told.data()["steps"][1] == {
        "number": 1,
        "action": "crash",
        "sentences": ["b crashes. a is left."],
        "n": 1,
    }
    assert [step.actors for step in told.outline().steps] == [(), ("b",)]
    assert "refutes the claim" in told.picture()
    assert "refutes the claim" not in told.table.picture("b crashes")


def test_a_partition_is_one_box_although_its_nodes_are_not_neighbours() -> None:
    rows = [Row("A split.", [_in("ac"), _in("b", "blocked"), _in("ac")])]
    picture = RunTable("abc", rows, Style(partition_word="ring")).picture("Split")
    assert picture.count("quorate") == 1
    assert RunTable("abc", rows).picture("Split").count("quorate") == 2


def test_a_partition_whose_nodes_differ_is_named_in_each_of_its_boxes() -> None:
    rows = [Row("A split.", [_in("ab"), _in("ab", "blocked")])]
    picture = RunTable("ab", rows, Style(partition_word="ring")).picture("Split")
    assert picture.count("ring of a and b") == 2


def test_twenty_nodes_that_fare_alike_and_nine_roles_are_abbreviated() -> None:
    busy = Cell((), Look.ACTIVE, tuple(f"role{number}" for number in range(9)))
    names = [f"n{number}" for number in range(21)]
    picture = RunTable(names, [Row("All run.", [busy, *[UP] * 20])]).picture("Many")
    assert "and 6 more" in picture
    assert "16 others" in picture
