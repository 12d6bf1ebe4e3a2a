"""The reference shows the table and the exceptions that `compare` applies."""

from pathlib import Path
from typing import get_args

from quorate.analysis.changes.lost_properties import EXCEPTIONS, RESULTS, After

PAGE = Path(__file__).parents[3] / "docs/reference/comparison.md"


def table_of_results():
    columns = ("Before / after", *get_args(After))
    rows = [columns, ["---"] * len(columns)]
    rows += ((before, *(mark.value for mark in marks)) for before, marks in RESULTS.items())
    return "".join(f"| {' | '.join(row)} |\n" for row in rows)


def table_of_exceptions():
    text = "| Exception | Condition | Result |\n| --- | --- | --- |\n"
    for applies, mark in EXCEPTIONS:
        name = applies.__name__.replace("_", " ").strip().capitalize()
        text += f"| {name} | {' '.join(applies.__doc__.split())} | {mark.value} |\n"
    return text


def test_the_page_has_both_tables():
    assert table_of_results() in PAGE.read_text()
    assert table_of_exceptions() in PAGE.read_text()
