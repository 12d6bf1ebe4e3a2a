"""No name acts as a command to a terminal or a build server, and data keeps its value."""

import io
import json
import re
import sys
import tomllib
import xml.etree.ElementTree as ET

import pytest
from hypothesis import given, strategies as st

from quorate.cli.streams import filtered_output
from quorate.drawing.dot import dot_source
from quorate.drawing.layout import svg
from quorate.drawing.shapes import Block, Box, Line
from quorate.text import inert
from tests.cli.running import quorate

NAME = "::stop-commands::x ##[group]y ##vso[task.complete]\\z"
NODE = "B\x1b[8m\u2066\x9b\n ::error::n"
CLUSTER = f"""
name = {json.dumps(NAME)}
version = "2008"
nodes = {json.dumps([NAME[:30], NODE])}
quorum.mode = "node-majority"
"""
COMMAND = re.compile(r"^\s*::|##\[|##vso\[|[\x00-\x08\x0b-\x1f\x7f-\x9f\u2066\u202e]", re.MULTILINE)
PIECES = st.lists(st.sampled_from([*':#[ \n\r\x1b\u202e\xa0\\"\U000e0041é', "vso", "##"]))


@pytest.fixture
def file(tmp_path):
    path = tmp_path / "cluster.toml"
    path.write_text(CLUSTER, encoding="utf-8")
    return path


@pytest.mark.slow
@given(PIECES)
def test_text_in_any_pieces_reaches_the_stream_without_commands(pieces):
    stream = io.StringIO()
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(sys, "stdout", stream)
        with filtered_output():
            for piece in pieces:
                print(piece, end="")
    assert not COMMAND.search(stream.getvalue())
    assert stream.getvalue() == inert("".join(pieces))


@pytest.mark.slow
@given(PIECES.map("".join))
def test_json_keeps_its_value(name):
    data = {name: [name]}
    assert json.loads(inert(json.dumps(data, indent=1, ensure_ascii=False))) == data


def test_a_terminal_gets_colours_and_no_other_sequence(monkeypatch):
    terminal = io.StringIO()
    terminal.isatty = lambda: True
    monkeypatch.setattr(sys, "stdout", terminal)
    with filtered_output():
        print("\x1b[1;31mNO\x1b[0m \x1b[8m\x1b]0;", end="")
    assert terminal.getvalue() == "\x1b[1;31mNO\x1b[0m \\u001b[8m\\u001b]0;"


@pytest.mark.slow
def test_check_and_show_print_no_commands_but_annotations(file):
    only = ("--property", "survives-crash(1)", "--jobs=1")
    run = quorate("check", file, *only, env={"GITHUB_ACTIONS": "true"})
    assert run.returncode == 1, run.stderr
    assert not COMMAND.search(run.stdout)
    assert run.stderr.startswith("::error ")
    assert not COMMAND.search(re.sub(r"(?m)^::(error|warning|notice) ", "", run.stderr))

    data = quorate("check", file, *only, "--json").stdout
    assert not COMMAND.search(data)
    assert json.dumps(NAME) in json.dumps(json.loads(data))

    line = re.search(r"quorate1:[^\s\"]+", data)[0]
    shown = {form: quorate("show", line, f"--{form}").stdout for form in ("dot", "svg", "shiviz")}
    assert all(text and not COMMAND.search(text) for text in shown.values())
    assert "##[group]" in "".join(ET.fromstring(shown["svg"]).itertext())


def test_convert_keeps_the_names(file):
    text = quorate("convert", file).stdout
    assert not COMMAND.search(text)
    assert tomllib.loads(text)["name"] == NAME


@pytest.mark.parametrize("start", ["", "--"])
def test_errors_about_a_file_or_an_option_print_no_commands(start):
    run = quorate("check", f"{start}a\n::error::b ##[c]\u202e")
    assert run.returncode == 2
    assert not COMMAND.search(run.stderr)


@pytest.mark.parametrize("key", [NODE, NAME, "a:b", "a\\", "<a>"])
def test_names_in_the_keys_of_shapes_stay_out_of_dot(key):
    boxes = (Box(key, 0, 0, 9, 9), Box("other", 20, 0, 9, 9))
    dot = dot_source("title", Block(40, 20, (*boxes, Line(key, "other", ((9, 4), (20, 4))))))
    assert not COMMAND.search(dot)
    assert svg(dot).count('class="edge"') == 1
