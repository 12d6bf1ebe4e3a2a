"""Every modelled setting of a built-in family has a value type, which agrees with its examples."""

import ast
import pkgutil
from importlib import import_module
from itertools import product
from pathlib import Path

import pytest

from quorate import families
from quorate.errors import Place
from quorate.families.kit.settings import Entry, Modelled, SettingsTable, Touches
from quorate.families.kit.value_types import choice

PLACE = Place("some.conf", 3)


def tables():
    for module in pkgutil.walk_packages(families.__path__, f"{families.__name__}."):
        for value in vars(import_module(module.name)).values():
            candidates = value.values() if isinstance(value, dict) else [value]
            yield from (own for own in candidates if isinstance(own, SettingsTable))


def read(table, name, text):
    notes = []
    return table.parsed(name, text, PLACE, notes.append), notes


@pytest.mark.slow
def test_no_type_is_missing():
    """Some tables are built inside functions, so this test reads the source."""
    sources = {path: path.read_text("utf-8") for path in Path(*families.__path__).rglob("*.py")}
    arguments = {
        f"{path}:{node.lineno}": len(node.args) + len(node.keywords)
        for path, text in sources.items()
        if "Modelled(" in text
        for node in ast.walk(ast.parse(text))
        if isinstance(node, ast.Call) and ast.unparse(node.func) == "Modelled"
    }
    assert len(arguments) > 100
    assert [place for place, count in arguments.items() if count < 2] == []


def test_each_type_accepts_its_good_examples_and_reports_its_bad_ones():
    for table in {id(own): own for own in tables()}.values():
        for name, _ in table.names():
            kind = table.type_of(name)
            reported = {text for text in (*kind.good, *kind.bad) if read(table, name, text)[1]}
            assert reported == {*kind.bad}, name


def test_no_spelling_makes_a_harmful_number_harmless():
    entries = (entry for table in tables() for entry in table.entries)
    tuned = [own for own in entries if isinstance(own.effect, Touches) and own.effect.harmless_form]
    spellings = ["{:+}", "{:012}", " {}", "{} ", "{}.0", "{:#x}", "{:e}", "'{}'"]
    assert len(tuned) > 8
    for entry, number in product(tuned, [-1, 0, 1, 50, 499, 600, 60_000, 999_999]):
        if not entry.effect.allows(str(number)):
            texts = (spelling.format(number) for spelling in spellings)
            assert not [*filter(entry.effect.allows, texts)], entry.names


def test_an_invalid_value_is_rejected_or_replaced_but_never_repeated():
    mode = choice("on off")
    types = {"strict": mode, "lenient": mode.or_else("off"), "untyped": None}
    table = SettingsTable("option", (), [Entry(n, Modelled("R1", t)) for n, t in types.items()])
    value, [note] = read(table, "strict", "secret")
    assert (value, note.id, note.place) == (None, "rejected-value", PLACE)
    assert note.text == "strict has an invalid value; use on or off"
    value, [note] = read(table, "lenient", "secret")
    assert (value, note.id) == ("off", "fallback-value")
    assert read(table, "untyped", "secret") == ("secret", [])
