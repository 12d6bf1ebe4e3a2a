"""Folders, the standard input, encodings, and the limits of a cluster file."""

import io
import json
import sys
from pathlib import Path

import pytest

from quorate.errors import InputError
from quorate.families.windows.family import Windows
from quorate.families.windows.readers import (
    NoteKind,
    Touches,
    parse_native,
    read_cluster,
)
from quorate.inputs.loading import read_inputs

CLUSTER = 'name = "Köln"\nnodes = ["A", "B", "C"]\n[quorum]\nmode = "node-majority"\n'
PARTIAL = {"Nodes": [{"Name": "A"}, {"Name": "B"}], "Quorum": {"QuorumResource": None}}
COMPLETE = {
    **PARTIAL,
    "Nodes": [{"Name": "A", "NodeWeight": 1}, {"Name": "B", "NodeWeight": 1}],
    "Cluster": {"Name": "pair", "DynamicQuorum": 1},
}
OTHER_FILES = {
    "votes.xlsx": (b"PK\x03\x04\0", True),
    "screen.png": (b"\x89PNG\r\n\x1a\n\0", True),
    "report.htm": (b"<html>Validation Report</html>", True),
    "members.csv": (b"member_name,number_of_quorum_votes\nB,0\n", True),
    "servers.csv": (b"Server,Vote\nB,0\n", True),
    "weight.txt": (b"0\n", True),
    "more.yaml": (b"B: has no vote\n", True),
    "other.json": (b'{"B": {"votes": 0}}', True),
    "nodes.txt.bak": (b"Name : B\nNodeWeight : 0\n", True),
    "old/nodes.csv": (b"Name,NodeWeight\nB,0\n", True),
    "out/index.html": (b"<html></html>", False),
    "README.md": (b"From Monday.", False),
    "todo.txt": (b"Buy milk.", False),
    "sets.json": (b"", False),
    "export.ps1": (b"Get-ClusterNode", False),
    "pair.more.toml": (b"[survives]\ncrash = 1\n", False),
    "Thumbs.db": (b"\xd0\xcf\x11\0\0", False),
}


def folder_with(folder, export, name):
    (folder / "export.json").write_text(json.dumps(export))
    (folder / name).parent.mkdir(exist_ok=True)
    (folder / name).write_bytes(OTHER_FILES[name][0])
    return folder


def warnings(imported):
    return " ".join(note.text for note in imported.notes if note.kind is NoteKind.WARNING)


@pytest.mark.parametrize("name", OTHER_FILES)
def test_an_unread_file_is_named_and_leaves_defaulted_votes_unknown(tmp_path, name):
    imported = read_cluster(folder_with(tmp_path, PARTIAL, name))
    assert f"not read: '{name.partition('/')[0]}'" in warnings(imported)
    touched = {setting.touches for setting in imported.unmodelled}
    assert touched == ({Touches.VOTES} if OTHER_FILES[name][1] else set())


def test_an_unread_file_next_to_a_complete_export_is_only_named(tmp_path, golden):
    imported = read_cluster(folder_with(tmp_path, COMPLETE, "report.htm"))
    golden(warnings(imported))
    assert imported.unmodelled == ()


def test_the_supplement_in_a_folder_is_not_called_unread(tmp_path):
    folder = folder_with(tmp_path, PARTIAL, "pair.more.toml")
    assert warnings(read_cluster(folder, folder / "pair.more.toml")) == ""


def test_a_file_of_a_folder_is_read_whatever_its_suffix(tmp_path):
    (tmp_path / "export.json").write_text(json.dumps(PARTIAL))
    (tmp_path / "votes.2024").write_text("Name,NodeWeight\nB,0\n")
    assert [node.votes for node in read_cluster(tmp_path).cluster.nodes] == [1, 0]


def test_a_folder_with_only_a_report_names_it(tmp_path):
    (tmp_path / "report.htm").write_bytes(OTHER_FILES["report.htm"][0])
    with pytest.raises(InputError, match=r"only 'report.htm' \(a validation report\).*export-scr"):
        read_cluster(tmp_path)


ENCODINGS = ["utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32", "cp1252"]


@pytest.mark.parametrize("encoding", ENCODINGS)
def test_cluster_files_and_supplements_are_read_in_every_encoding(tmp_path, encoding):
    (tmp_path / "c.toml").write_text(CLUSTER, encoding=encoding, newline="\r\n")
    imported = read_cluster(tmp_path / "c.toml")
    assert imported.cluster.name == "Köln"
    assert any("Windows-1252" in note.text for note in imported.notes) == (encoding == "cp1252")
    (tmp_path / "c.json").write_text(json.dumps(PARTIAL), encoding=encoding)
    (tmp_path / "more.toml").write_text('name = "Größe"', encoding=encoding)
    assert read_cluster(tmp_path / "c.json", tmp_path / "more.toml").cluster.name == "Größe"


def pipe(monkeypatch, content):
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(content)))


@pytest.mark.parametrize("fence", ["{}", "```text\n{}\n```\n"])
@pytest.mark.parametrize("encoding", ["utf-8", "utf-16"])
@pytest.mark.parametrize(
    "text",
    [
        CLUSTER.replace(', "C"', ""),
        json.dumps(PARTIAL),
        "Name,NodeWeight\nA,1\nB,1\nCluster,QuorumResource\npair,\n",
    ],
    ids=["toml", "json", "csv"],
)
def test_the_standard_input_is_read_in_every_format(monkeypatch, text, encoding, fence):
    pipe(monkeypatch, fence.format(text).encode(encoding))
    imported = read_cluster(Path("-"))
    assert (imported.cluster.node_names, imported.arguments) == (("A", "B"), "-")
    assert Windows().loaded(imported).arguments == "-"


def test_an_empty_standard_input_is_refused(monkeypatch):
    pipe(monkeypatch, b"\n")
    with pytest.raises(InputError, match=r"^standard input: the input is empty"):
        read_cluster(Path("-"))


@pytest.mark.parametrize(("paths", "supplement"), [("--", None), ("-", Path("-"))])
def test_the_standard_input_twice_is_refused(paths, supplement):
    with pytest.raises(InputError, match="it can be read only once"):
        read_inputs([*map(Path, paths)], supplement)


GROUP = '[[groups]]\nname = "G"\n[[groups.resources]]\nname = "R"\n'
TOO_LARGE = {
    "keys": ("k=1\n" * 180_001, "c.toml", "more than 180,000 keys"),
    "values": ("k=[" + "1," * 600_000 + "]", "c.toml", "or 600,000 values"),
    "list": ("\nnodes=[" + "1," * 20_001 + "]", "c.toml:2: nodes", "more than 20,000 entries"),
    "name": (f'nodes=["{"x" * 1001}"]', "c.toml:1: nodes[0]", "more than 1,000 characters"),
    "dependency": (
        f'{GROUP}depends_on = "{"(" * 100_001}"',
        "c.toml:5: groups[0].resources[0].depends_on",
        "more than 100,000 characters",
    ),
}


@pytest.mark.slow
@pytest.mark.parametrize("case", TOO_LARGE)
def test_a_file_past_a_limit_gets_one_error(case):
    text, where, reason = TOO_LARGE[case]
    with pytest.raises(InputError, match=reason) as caught:
        parse_native(text, "c.toml")
    assert (caught.value.where, caught.value.others) == (where, ())


def test_comments_do_not_count_as_keys_and_the_longest_name_is_read():
    text = CLUSTER.replace("Köln", "x" * 1000) + "# " + "=," * 400_000
    assert len(parse_native(text, "c.toml").cluster.name) == 1000


def test_an_export_with_a_name_past_the_limit_is_refused(tmp_path):
    (tmp_path / "c.json").write_text(json.dumps(PARTIAL).replace("B", "B" * 1001))
    with pytest.raises(InputError, match="more than 1,000 characters"):
        read_cluster(tmp_path / "c.json")
