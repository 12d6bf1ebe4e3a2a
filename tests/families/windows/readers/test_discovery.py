"""Which files of a folder are read as clusters."""

from pathlib import Path

import pytest

from quorate.families.windows.readers import read_cluster
from quorate.inputs.search import Scan

WINDOWS = Path(__file__).parents[3] / "testdata" / "windows"


def files_below(root: Path) -> list:
    return Scan(root, root / "out").clusters


@pytest.mark.slow
def test_every_export_of_the_corpus_is_found_and_can_be_read():
    actual = files_below(WINDOWS)
    names = {file.path.name for file in actual}
    expected = {path.name.removesuffix(".cluster.toml") for path in WINDOWS.glob("*.cluster.toml")}
    exports = {name for name in names if not name.endswith(".cluster.toml")}
    assert {name.partition(".")[0] for name in exports} == expected
    [parts] = [file for file in actual if file.path.is_dir()]
    assert parts.loaded.supplement == str(WINDOWS / "mounted-volume.more.toml")
    assert parts.loaded.config.cluster.sites


@pytest.mark.parametrize(
    ("name", "text", "is_found"),
    [
        ("c.toml", 'nodes = ["A"]', True),
        ("c.toml", "nodes = [", True),
        ("c.toml", '[tool]\nnodes = ["A"]', False),
        ("Cargo.toml", '[package]\nname = "x"', False),
        ("package.json", '{"name": "x", "dependencies": {"a": "1"}}', False),
        ("pod.json", '{"spec": {"nodeName": "a"}}', False),
        ("damaged.json", '{"Nodes": [{"Name": "A", "NodeWeight": 1}', True),
        ("notes.txt", "Buy milk : two", False),
        ("cib.xml", "<cib></cib>", True),
        ("pom.xml", "<project></project>", False),
        ("corosync.conf", "totem {\n}", True),
        ("nginx.conf", "server {\n}", False),
        (".hidden.toml", 'nodes = ["A"]', False),
        ("more.md", 'nodes = ["A"]', False),
    ],
)
def test_what_looks_like_a_cluster_is_found(tmp_path, name, text, is_found):
    (tmp_path / name).write_text(text, encoding="utf-8")
    scan = Scan(tmp_path)
    assert [file.path.name for file in scan.clusters] == ([name] if is_found else [])
    assert scan.other_files == (not is_found and name[0] != ".")


def test_files_of_an_audit_are_not_taken_for_clusters(tmp_path):
    (tmp_path / "out").mkdir()
    (tmp_path / "out" / "c.toml").write_text('nodes = ["A"]')
    assert files_below(tmp_path) == []


NODES, QUORUM = "Name,NodeWeight\nA,1\nB,0\n", "Cluster,QuorumResource\nC,\n"
LISTS = "Name     : A\nNodeName : A\n\nName     : B\nNodeName : B\n\nQuorumResource :\n"
CLIXML = (
    '<Objs><Obj><MS><S N="Name">A</S><U32 N="NodeWeight">1</U32></MS></Obj>'
    '<Obj><MS><S N="Name">B</S><U32 N="NodeWeight">0</U32></MS></Obj>'
    '<Obj><MS><Nil N="QuorumResource"/></MS></Obj></Objs>'
)


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({"nodes.csv": NODES, "quorum.csv": QUORUM}, "c"),
        ({"all.csv": NODES + QUORUM}, "all.csv"),
        ({"all.xml": CLIXML}, "all.xml"),
        ({"all.txt": LISTS, "votes.csv": NODES}, "c"),
        ({"all.xml": CLIXML, "pod.json": '{"spec": {"nodeName": "a"}}'}, "all.xml"),
    ],
)
def test_csv_and_clixml_are_found_with_all_their_parts(tmp_path, files, expected):
    (tmp_path / "c").mkdir()
    for name, text in files.items():
        (tmp_path / "c" / name).write_text(text, encoding="utf-16")
    [actual] = files_below(tmp_path)
    assert actual.path.name == expected
    assert [node.votes for node in read_cluster(actual.path).cluster.nodes] == [1, 0]


def test_an_export_in_another_code_page_is_found(tmp_path):
    (tmp_path / "c.txt").write_bytes(f"Узлы\n{LISTS}".encode("cp1251"))
    assert len(files_below(tmp_path)) == 1
