"""Files that went through a mail, a terminal or another tool still describe the same cluster."""

import json
import pathlib
import re
from typing import Any

import pytest

from quorate.families.windows.readers import read_cluster

pytestmark = pytest.mark.slow

FOLDER = pathlib.Path(__file__).parents[3] / "testdata" / "windows"
LISTS, TABLES, JSON, NATIVE = (
    FOLDER / name
    for name in (
        "file-server.txt",
        "printed-tables.txt",
        "two-node-hyper-v.json",
        "two-node-hyper-v.cluster.toml",
    )
)


def from_mail(text: str) -> str:
    return text.replace(" ", "\u00a0")


def in_colour(text: str) -> str:
    """PowerShell 7 prints the names of properties and the headings of columns in green."""
    return re.sub(r"(?m)^(\w+ *:)", "\x1b[32;1m\\1\x1b[0m", text)


def heads_in_colour(text: str) -> str:
    return re.sub(r"(?m)^(.*)(\n-+[ -]*)$", "\x1b[32;1m\\1\x1b[0m\\2", text)


def with_fractions(text: str) -> str:
    """Written by a tool that has only one kind of number."""
    return json.dumps(json.loads(text, parse_int=float))


def by_windows_powershell(text: str) -> str:
    """Version 5.1 writes lists like this if they went through a function."""

    def wrapped(value: Any) -> Any:
        match value:
            case list():
                return {"value": [wrapped(inner) for inner in value], "Count": len(value)}
            case dict():
                return {key: wrapped(inner) for key, inner in value.items()}
            case _:
                return value

    return json.dumps(wrapped(json.loads(text)))


@pytest.mark.parametrize(
    ("path", "change"),
    [
        (LISTS, from_mail),
        (LISTS, in_colour),
        (TABLES, from_mail),
        (TABLES, heads_in_colour),
        (JSON, with_fractions),
        (JSON, by_windows_powershell),
        (NATIVE, from_mail),
    ],
)
def test_a_reencoded_file_is_the_same_cluster(path, change, tmp_path):
    handed_on = tmp_path / path.name
    before = path.read_text(encoding="utf-8-sig")
    after = change(before)
    assert after != before
    handed_on.write_text(after, encoding="utf-8")
    assert read_cluster(handed_on).cluster == read_cluster(path).cluster
