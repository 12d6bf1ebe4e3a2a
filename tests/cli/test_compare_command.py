"""quorate compare: for which claims two clusters have different verdicts."""

import json

import pytest

from quorate.families.windows.readers import native_text, read_cluster
from tests.cli.running import quorate

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

PAIR = """\
version = "2008"
nodes = ["A", "B"]
survives.any_two = false

[quorum]
mode = "node-majority"
"""
SHARE = (
    PAIR.replace("node-majority", "node-and-file-share-majority") + '\n[witness]\nname = "share"\n'
)


@pytest.fixture
def compared(tmp_path):
    def ran(before, after, *options):
        for name, text in (("before", before), ("after", after)):
            (tmp_path / f"{name}.toml").write_text(text, encoding="utf-8")
        return quorate("compare", tmp_path / "before.toml", tmp_path / "after.toml", *options)

    return ran


def test_what_becomes_better_is_shown_with_the_lines_that_did_it(compared):
    run = compared(PAIR, SHARE, "-v")
    assert run.returncode == 0, run.stderr
    assert "survives-crash(1): REFUTED in 1 step -> PROVED" in run.stdout
    assert '-mode = "node-majority"' in run.stdout
    assert "survives-witness(1): not checked -> PROVED" in run.stdout
    assert "PASS: 1 better" in run.stdout


def test_what_becomes_worse_fails_and_is_named(compared, golden):
    found = compared(SHARE, PAIR, "--json")
    assert found.returncode == 1
    data = json.loads(found.stdout)
    assert {"survives-crash(1)", "survives-isolation(1)"} <= set(data["worse"])
    verdicts = {row["claim"]: (row["before"], row["after"]) for row in data["claims"]}
    golden(verdicts["survives-crash(1)"])
    assert verdicts["survives-witness(1)"] == ("PROVED", None)


def test_a_cluster_is_like_itself_in_another_format(tmp_path):
    """A cluster file compared with the one that `convert` makes of it."""
    path, again = tmp_path / "cluster.toml", tmp_path / "again.toml"
    path.write_text(PAIR.replace('"A", "B"', '"A"'), encoding="utf-8")
    again.write_text(native_text(read_cluster(path)), encoding="utf-8")
    data = json.loads(quorate("compare", path, again, "--json").stdout)
    assert (data["differing"], data["worse"], data["patch"]) == ([], [], "")
    assert len(data["claims"]) > 5


@pytest.mark.parametrize(("kind", "worse"), [("disk", ["survives-isolation(1)"]), ("cloud", [])])
def test_a_witness_is_worse_if_an_isolated_node_is_known_to_keep_it(compared, kind, worse):
    share = SHARE.replace("2008", "2019")
    found = compared(share, share.replace("file-share", kind), "--json")
    assert (json.loads(found.stdout)["worse"], found.returncode) == (worse, len(worse))


LOCK = """\
import quorate as q

class Node(q.Sort):
    sizes = (2, 3)

class Lock(q.Spec):
    holders: set[Node] = set()

    @q.action
    def enter(self, node: Node) -> None:
        q.require(len(self.holders) < 1)
        self.holders.add(node)

    @q.always
    def alone(self) -> bool:
        return len(self.holders) <= 1
"""


@pytest.mark.parametrize(("name", "differing"), [("Lock", ["alone (Lock, 2 Node)"]), ("Mutex", [])])
def test_a_spec_that_goes_from_proved_to_refuted_is_worse(tmp_path, name, differing):
    good, bad = tmp_path / "good.py", tmp_path / "bad.py"
    good.write_text(LOCK, encoding="utf-8")
    bad.write_text(LOCK.replace("< 1", "< 2").replace("Lock", name), encoding="utf-8")
    run = quorate("compare", good, bad, "--json")
    result = json.loads(run.stdout)
    assert (run.returncode, result["worse"]) == (1, [f"alone ({name}, 2 Node)"])
    assert result["differing"] == differing
    back = quorate("compare", bad, good, "--json")
    assert (back.returncode, json.loads(back.stdout)["differing"]) == (0, differing)
