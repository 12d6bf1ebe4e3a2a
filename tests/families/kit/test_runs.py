"""The table of a run, as text, JSON and picture."""

from quorate.checker.model import Context
from quorate.drawing.looks import COLOURS, FADED
from quorate.drawing.shapes import Box, Line, Words
from quorate.families.corosync.config import Cluster, Device, Node
from quorate.families.kit import runs
from quorate.families.kit.runs import Cell, Counterexample, Look, Row, RunTable, Style
from tests.laws import broken_by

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
    assert "None serves" in told.picture()


def test_a_partition_is_one_box_although_its_nodes_are_not_neighbours() -> None:
    rows = [Row("A split.", [_in("ac"), _in("b", "blocked"), _in("ac")])]
    picture = RunTable("abc", rows, Style(partition_word="ring")).picture("Split")
    assert picture.count("quorate") == 1
    assert RunTable("abc", rows).picture("Split").count("quorate") == 2


def test_a_partition_that_is_drawn_in_two_places_is_named_in_both() -> None:
    rows = [
        Row("A split.", [_in("ac"), _in("b"), _in("ac")]),
        Row("Another.", [_in("ab"), _in("ab"), _in("c")]),
    ]
    picture = RunTable("abc", rows, Style(partition_word="ring")).picture("Split")
    assert picture.count("ring of") == picture.count("ring of a and c") == 2


def test_twenty_nodes_that_fare_alike_and_nine_roles_are_abbreviated() -> None:
    busy = Cell((), Look.ACTIVE, tuple(f"role{number}" for number in range(9)))
    names = [f"n{number}" for number in range(21)]
    picture = RunTable(names, [Row("All run.", [busy, *[UP] * 20])]).picture("Many")
    assert "and 6 more" in picture
    assert "18 others" in picture


def _shapes(table: RunTable) -> dict[str, Box | Words]:
    """Of a picture that keeps the laws of all pictures."""
    block = runs._drawn(table).block
    assert broken_by(block) == []
    return {shape.key: shape for shape in block.shapes if not isinstance(shape, Line)}


def _cuts(table: RunTable) -> list[float]:
    return [s.x for key, s in _shapes(table).items() if key.startswith("cut")]


def test_a_split_is_a_line_between_the_sides_and_a_crash_is_none() -> None:
    table = RunTable("abc", [Row("A split.", [_in("ac"), _in("b"), _in("ac")])])
    shapes, (cut,) = _shapes(table), _cuts(table)
    assert [shapes[f"column {n}"].lines for n in range(3)] == [("a",), ("c",), ("b",)]
    assert shapes["cell 0 1"].right < cut < shapes["cell 0 2"].x
    assert _cuts(RunTable("abc", [Row("A crash.", [_in("ac"), DOWN, _in("ac")])])) == []


def test_only_the_last_row_is_marked_and_the_cause_is_on_its_node() -> None:
    busy = Cell(("up",), Look.ACTIVE, ("db",))
    rows = [Row("a starts db.", [busy, UP]), Row("b starts db.", [busy, busy])]
    table = RunTable("ab", rows).marked({"a", "b"}, {"a": "not fenced"})
    shapes = _shapes(table)
    fills = [shapes[f"cell {key}"].fill for key in ("0 0", "1 0", "1 1")]
    assert fills == [COLOURS[look][0] for look in (Look.ACTIVE, Look.WRONG, Look.WRONG)]
    assert shapes["cell 1 0 cause words"].lines == ("not fenced",)
    assert "cell 1 1 cause" not in shapes
    assert table.steps()[1].actors == ("b",)


def test_unchanged_cells_fade_except_in_the_first_and_last_rows() -> None:
    busy = Cell(("up",), Look.ACTIVE, ("db",))
    shapes = _shapes(RunTable("ab", [Row("A step.", [busy, b]) for b in (busy, DOWN, busy)]))
    full = COLOURS[Look.ACTIVE][0]
    assert [shapes[f"cell {row} 0"].fill for row in range(3)] == [full, FADED[Look.ACTIVE], full]
    assert shapes["cell 1 1"].fill == COLOURS[Look.DOWN][0]


def test_the_witness_stands_under_the_bracket_of_its_site() -> None:
    nodes = tuple(Node(name, n, site="Bonn" if n % 2 else "Ulm") for n, name in enumerate("abcd"))
    cluster = Cluster("metro", nodes, device=Device(site="Ulm"))
    row = Row("Ulm fails.", [DOWN, _in("bd"), DOWN, _in("bd")], witness=DOWN)
    shapes = _shapes(RunTable("abcd", [row], cluster=cluster))
    names = [shapes[f"column {n}"] for n in range(5)]
    assert [name.lines[0] for name in names] == ["b", "d", "a", "c", "QDevice"]
    bonn, ulm = (shape for key, shape in shapes.items() if key.startswith("site"))
    assert (bonn.lines, ulm.lines) == (("Bonn",), ("Ulm",))
    assert (ulm.x, ulm.x + ulm.width) == (shapes["cell 0 2"].x, shapes["cell 0 4"].right)


def test_partitions_across_two_sites_leave_the_sites_and_the_counts_in_one_piece() -> None:
    nodes = tuple(Node(name, n, site="Bonn" if n < 2 else "Ulm") for n, name in enumerate("abcd"))
    count = "2 of 4 votes, needs 3"
    row = Row("A split.", [_in(side, count) for side in ("ac", "bd", "ac", "bd")])
    table = RunTable("abcd", [row], cluster=Cluster("metro", nodes))
    shapes = _shapes(table)
    assert [s.lines for key, s in shapes.items() if key.startswith("site")] == [("Bonn",), ("Ulm",)]
    assert len(_cuts(table)) == 2
    assert {shapes[f"cell 0 {n} words"].lines[0].replace("\xa0", " ") for n in range(4)} == {count}


def test_thirty_steps_fold_around_the_crash_and_each_keeps_its_cutout() -> None:
    rows = [Row(f"Step {n}.", [UP, UP if n < 15 else DOWN]) for n in range(31)]
    shapes = _shapes(table := RunTable("ab", rows))
    assert sum(key.startswith("number") for key in shapes) == 10
    assert shapes["caption 15"].lines == ("Step 15.",)
    assert shapes["number 14"].lines == ("4\N{EN DASH}14.",)
    assert len(runs._drawn(table).states) == 31


def test_the_diagram_has_a_short_title_and_cites_no_rule() -> None:
    conclusion = ("Writes stop: b is down (rule V6).", "a waits (rules Q4 and Q5).")
    table = RunTable("ab", [Row("All run.", [UP, DOWN])])
    picture = Counterexample(table, "pair", conclusion, Context("serves", "")).picture()
    for text in ("Writes stop", "Cause: b is down. a waits."):
        assert f'label="{text}\\l"' in picture
