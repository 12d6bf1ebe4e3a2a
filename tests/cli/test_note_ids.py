"""Notes have ids, which the manual lists and files can accept."""

import json
import re

import pytest

from tests.cli.running import quorate, refused
from tests.cli.small_inputs import COROSYNC

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

WINDOWS = """name = "lab"
nodes = ["A", "B"]
[quorum]
mode = "node-and-file-share-majority"
[witness]
kind = "file-share"
on_node = "A"
"""


def accepting(note):
    return f'[[accept]]\nnote = "{note}"\nreason = "we know"\n'


def checked(folder, supplement, *options, conf=COROSYNC):
    (folder / "corosync.conf").write_text(conf, encoding="utf-8")
    (folder / "with.toml").write_text(supplement, encoding="utf-8")
    only = ("--property", "no-split-brain", "--jobs", 1)
    return quorate("check", "corosync.conf", "--with", "with.toml", *only, *options, cwd=folder)


def notes(run):
    return {note["id"]: note for note in json.loads(run.stdout)[0]["notes"]}


def test_an_accepted_note_keeps_its_text(tmp_path):
    assert notes(checked(tmp_path, 'name = "pair"', "--json"))["one-link"]["accepted"] is None
    run = checked(tmp_path, accepting("one-link"), "--json")
    assert {key: note["accepted"] for key, note in notes(run).items()} == {"one-link": "we know"}
    said = checked(tmp_path, accepting("one-link")).stdout
    assert re.search(r"corosync has only one link.* \[one-link\] Accepted: we know\n", said)


def test_an_id_that_matches_nothing_is_a_warning(tmp_path, golden):
    found = notes(checked(tmp_path, accepting("one-lnk"), "--json"))
    assert found["one-link"]["accepted"] is None
    assert (found["unused-acceptance"]["kind"], found["unused-acceptance"]["line"]) == (
        "warning",
        1,
    )
    golden(found["unused-acceptance"]["text"])


def test_what_is_not_modelled_cannot_be_accepted(tmp_path):
    conf = COROSYNC.replace("provider:", "of_the_future: 1\n    provider:")
    run = checked(tmp_path, accepting("not-modelled"), "--json", conf=conf)
    assert (run.returncode, notes(run)["not-modelled"]["accepted"]) == (3, None)
    assert "cannot be accepted" in notes(run)["unused-acceptance"]["text"]


@pytest.mark.parametrize("key", ["claim", "group"])
def test_an_entry_is_for_a_note_or_for_a_claim(tmp_path, key):
    both = f'{accepting("one-link")}{key} = "x"\n'
    assert f"cannot combine note with {key}" in refused(checked(tmp_path, both))
    (tmp_path / "lab.toml").write_text(WINDOWS + both, encoding="utf-8")
    assert f"note cannot be combined with {key}" in refused(quorate("check", tmp_path / "lab.toml"))


def test_an_accepted_warning_is_printed_and_counted_apart(tmp_path, golden):
    quorate("init", "corosync-three-nodes", "-o", "corosync.conf", cwd=tmp_path)
    text = (conf := tmp_path / "corosync.conf").read_text(encoding="utf-8")
    conf.write_text(text.replace("provider:", "auto_tie_breaker: 1\nprovider:"), encoding="utf-8")
    (tmp_path / "with.toml").write_text(accepting("tie-breaker-off"), encoding="utf-8")
    options = ("--with", "with.toml", "--sarif", "s", "--markdown", "m")
    lines = quorate("check", conf.name, *options, cwd=tmp_path).stdout.splitlines()
    [line] = [line for line in lines if "[tie-breaker-off]" in line]
    golden(line)
    assert "proved, 1 accepted finding." in lines[-1]
    assert json.loads((tmp_path / "s").read_text(encoding="utf-8"))["runs"][0]["results"] == []
    assert "Reason: we know" in (tmp_path / "m").read_text(encoding="utf-8")


def test_a_windows_file_accepts_a_note_and_keeps_that_when_it_is_converted(tmp_path):
    (path := tmp_path / "lab.toml").write_text(WINDOWS + accepting("witness-on-node"), "utf-8")
    run = quorate("check", path, "--property", "no-split-brain", "--json")
    assert notes(run)["witness-on-node"]["accepted"] == "we know"
    assert 'note = "witness-on-node"' in quorate("convert", path).stdout
