"""No command replaces or removes a file that quorate did not write, unless told to."""

import os
import sys
from pathlib import Path

import pytest

from quorate.errors import InputError
from quorate.report.files.writing import is_sealed, remove_sealed, write, write_sealed
from tests.cli.running import quorate

ROOT = Path(__file__).parents[2]
PAIR = 'name = "Pair"\nversion = "2008"\nnodes = ["A", "B"]\nquorum.mode = "node-majority"\n'
CRASH = ("--claim", "survives-crash(1)")
POSIX = pytest.mark.skipif(sys.platform == "win32", reason="needs links and named pipes")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "command"),
    [
        ("survives-crash-1--pair.svg", ("check", "{cluster}", *CRASH)),
        ("survives-crash-1--pair.dot", ("check", "{cluster}", *CRASH)),
        ("pair.json", ("review", "{cluster}")),
        ("pair.html", ("review", "{cluster}")),
        ("index.html", ("audit", "{folder}")),
        ("audit.json", ("audit", "{folder}")),
        ("README.md", ("verify", str(ROOT / "proofs" / "windows/minority_rule.py"))),
        ("runs.txt", ("verify", str(ROOT / "proofs" / "windows/minority_rule.py"))),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_a_file_in_the_way_is_kept_and_named(tmp_path, name, command):
    cluster, mine = tmp_path / "pair.toml", tmp_path / "out" / name
    cluster.write_text(PAIR, encoding="utf-8")
    write(mine, "mine")
    words = (word.format(cluster=cluster, folder=tmp_path) for word in command)
    run = quorate(*words, "-o", mine.parent)
    assert (run.returncode, mine.read_text(encoding="utf-8")) == (2, "mine")
    assert f"{name}: quorate did not write this file" in run.stderr


def test_an_input_is_not_replaced_even_if_it_is_named_for_that(tmp_path):
    cluster = tmp_path / "pair.toml"
    cluster.write_text(PAIR, encoding="utf-8")
    run = quorate("check", cluster, *CRASH, "--markdown", cluster)
    assert (run.returncode, cluster.read_text(encoding="utf-8")) == (2, PAIR)


@pytest.mark.parametrize("name", ["a.svg", "a.dot"])
def test_a_picture_that_somebody_has_changed_is_theirs(tmp_path, name):
    path = tmp_path / name
    write_sealed(path, "one\ntwo\n")
    path.write_bytes(path.read_bytes().replace(b"\n", b"\r\n"))
    assert is_sealed(path)
    path.write_bytes(path.read_bytes().replace(b"two", b"too"))
    remove_sealed(path)
    with pytest.raises(InputError, match="edited since"):
        write_sealed(path, "three")
    assert b"too" in path.read_bytes()


@POSIX
def test_a_link_stays_a_link(tmp_path):
    link, target = tmp_path / "link", tmp_path / "target"
    link.symlink_to(target)
    write(link, "new")
    assert (link.is_symlink(), target.read_text(encoding="utf-8")) == (True, "new")


@POSIX
def test_a_pipe_is_written_to_and_not_replaced(tmp_path):
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    with open(os.open(pipe, os.O_RDONLY | os.O_NONBLOCK), "rb") as reader:
        write(pipe, "said")
        assert (reader.read(), pipe.is_fifo()) == (b"said", True)
