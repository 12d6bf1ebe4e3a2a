"""Every command accepts the folders that `check` accepts, and reads the same settings file."""

import pytest

import quorate
from benchmarks.databases import written
from quorate.analysis.matching import Claims
from quorate.errors import InputError
from quorate.inputs.loading import read_inputs
from tests.cli import running
from tests.families.edited import example, fixture

WINDOWS = 'version = "2008"\nnodes = ["A", "B", "C"]\n[quorum]\nmode = "node-majority"\n'
SETTINGS = "availability.nodes = 99"


def below(folder, given):
    return {f"{folder}/{name}": text for name, text in given.files().items()}


[COROSYNC] = example("corosync-three-nodes.conf").files().values()
[EXPORT] = fixture("windows/exchange-dag.json").files().values()
ETCD = example("etcd-two-zones")
SHAPES = {
    "cluster file": ({"cluster.toml": WINDOWS}, None),
    "beside other files": ({"a/cluster.toml": WINDOWS, "README.md": "Ours", "tool.py": "?"}, None),
    "nested export": ({"a/b/dag.json": EXPORT, "a/b/dag.with.toml": SETTINGS}, "dag.with.toml"),
    "nested file": ({"a/b/corosync.conf": COROSYNC, "a/b/x.with.toml": SETTINGS}, "x.with.toml"),
    "nested folder": ({**below("a/b/kv", ETCD), "a/b/kv.with.toml": SETTINGS}, "kv.with.toml"),
    "own folder": ({"corosync.conf": COROSYNC, "x.with.toml": SETTINGS}, "x.with.toml"),
}


def what_if(folder):
    [loaded, *_] = read_inputs([folder]).loaded
    node = loaded.family.layout(loaded.config).nodes[0].name
    return quorate.what_if(folder, f"crash {node}").loaded


READERS = {
    "load": quorate.load,
    "what-if": what_if,
    "advise": lambda folder: quorate.advise(folder),  # noqa: PLW0108 - imported when it is used
    "availability": lambda folder: quorate.availability(folder).loaded,
}


@pytest.fixture(autouse=True)
def without_search(monkeypatch):
    """Let `advise` return what it has read, since its search needs a solver."""
    monkeypatch.setattr("quorate.analysis.advise.find_advice", lambda loaded, *_, **__: loaded)


@pytest.mark.slow
@pytest.mark.parametrize("shape", SHAPES)
@pytest.mark.parametrize("command", READERS)
def test_a_command_reads_the_cluster_that_check_reads(tmp_path, command, shape):
    files, settings = SHAPES[shape]
    written(tmp_path, files)
    [checked] = read_inputs([tmp_path]).all_loaded()
    assert (checked.supplement or "").rpartition("/")[2] == (settings or "")
    loaded = READERS[command](tmp_path)
    assert (loaded.source, loaded.supplement) == (checked.source, checked.supplement)


@pytest.mark.slow
@pytest.mark.parametrize("shape", SHAPES)
def test_recheck_compares_with_the_claims_that_check_decides(tmp_path, shape):
    written(tmp_path, SHAPES[shape][0])
    [checked] = read_inputs([tmp_path]).loaded
    titles = [claim.title for claim in checked.family.claims(checked.config)]
    claims = Claims.of([tmp_path])
    assert {claim.title for claim in (*claims.usual, *claims.not_asked)} == {*titles}


def test_convert_finds_an_export_and_its_settings_file(tmp_path):
    written(tmp_path, SHAPES["nested export"][0])
    run = running.quorate("convert", tmp_path)
    assert (run.returncode, "nodes = 99" in run.stdout) == (0, True)


def test_a_folder_that_is_itself_a_cluster_is_read_with_a_warning_about_the_others(tmp_path):
    example("proxmox-ceph").add("windows.toml", WINDOWS).save(tmp_path)
    loaded = quorate.advise(tmp_path)
    assert (loaded.family.name, loaded.doubts[0].note.id) == ("proxmox", "other-cluster")


def test_an_export_beside_its_converted_file_is_read_as_in_earlier_releases(tmp_path):
    fixture("windows/disk-only.txt").save(tmp_path)
    running.quorate("convert", tmp_path, "-o", tmp_path / "converted.toml")
    assert running.quorate("what-if", tmp_path, "crash OLD1").returncode != 2


TWO = {"a/cluster.toml": WINDOWS, "b/corosync.conf": COROSYNC}


@pytest.mark.parametrize(
    "command", [("what-if", "crash A"), ("advise",), ("availability",), ("convert",)], ids=str
)
def test_a_command_for_one_cluster_names_all_that_it_finds(tmp_path, command):
    written(tmp_path / "all", TWO)
    run = running.quorate(command[0], "all", *command[1:], cwd=tmp_path)
    assert running.refused(run) == (
        "all: this folder has 2 clusters, all/a/cluster.toml (windows) and all/b/corosync.conf "
        "(corosync); name one of them, in a folder of its own if it has several files"
    )


def test_a_settings_file_that_check_refuses_is_not_passed_over(tmp_path):
    written(tmp_path, {"a/cluster.toml": WINDOWS, "b/lost.with.toml": SETTINGS})
    with pytest.raises(InputError, match="belongs to no cluster"):
        quorate.availability(tmp_path)
