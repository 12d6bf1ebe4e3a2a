"""No answer of a review contradicts another one."""

import re

import pytest

from quorate import review
from quorate.report.html.review import MAP_SECONDS
from tests.cli.running import quorate
from tests.families.databases.inputs import FIRST_FIX

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

TWO_SITES = """\
version = "2008"
sites = ["X", "Y"]
nodes = [{ name = "A", site = "X" }, { name = "B", site = "X" }, { name = "C", site = "Y" }]
quorum.mode = "node-majority"

[[groups]]
name = "DB"
resources = [
    { name = "log", kind = "disk", possible_owners = ["A", "B"] },
    { name = "server", kind = "service", writes_to = ["log"] },
]
"""

CARRIER = """\
version = "2008"
sites = ["X", "Y", "Z"]
nodes = [{ name = "A", site = "X" }, { name = "B", site = "Y" }]
quorum.mode = "node-and-file-share-majority"
witness = { name = "W", site = "Z" }
links = [{ name = "fibre", sites = ["X", "Y"] }]
risks = [{ name = "Carrier", links = ["fibre"], paths = ["A"] }]
"""

TWO_CRASHES = """\
version = "2019"
nodes = ["A", "B", "C", "D", "E"]
quorum.mode = "node-majority"
survives.crash = 2
groups = [{ name = "G", resources = [{ name = "app", kind = "service" }] }]
"""


def said(folder, text, *options):
    (folder / "cluster.toml").write_text(text, encoding="utf-8")
    run = quorate("check", folder / "cluster.toml", *options)
    assert run.returncode in {0, 1}, run.stderr
    return " ".join(run.stdout.split())


def reviewed(folder, text):
    (folder / "cluster.toml").write_text(text, encoding="utf-8")
    [done] = review(folder / "cluster.toml", output=folder / "out", limits=FIRST_FIX).reviews
    assert (done.checked.report.exit_code in {0, 1}, [*done.problems]) == (True, [])
    return " ".join(re.sub("<[^>]*>", "", done.page.read_text(encoding="utf-8")).split())


def test_what_one_answer_finds_wrong_no_other_calls_fine(tmp_path, monkeypatch):
    monkeypatch.setattr("quorate.report.html.review.MAP_SECONDS", MAP_SECONDS)
    answers = reviewed(tmp_path, TWO_SITES)
    header = answers.partition("Click a component")[0]
    assert "[survives-site(1)" in header
    assert "Same cause: no-lost-write" in header
    assert "Taking out A or B can stop a service or lose data." in answers
    assert "can be patched" not in answers


@pytest.mark.usefixtures("without_fixes")
def test_a_proof_that_leaves_out_a_site_says_so(tmp_path):
    asked = ("--property", "can-run-without-site", "--property", "survives-site(1)")
    assert "PROVED if no site failure stops the cluster" in said(tmp_path, TWO_SITES, *asked)


def test_a_risk_that_is_survived_at_once_is_not_called_fatal(tmp_path):
    answers = reviewed(tmp_path, CARRIER)
    assert (
        "cause an outage? It can. Carrier alone can stop the cluster "
        "if the link between the sites fails first"
    ) in answers
    page = (tmp_path / "out" / "cluster.html").read_text(encoding="utf-8")
    assert (
        "proved to survive the loss of Carrier if everything in it fails at the same moment" in page
    )


def test_a_cluster_that_survives_two_crashes_survives_one(tmp_path):
    asked = ("--property", "comes-back-after-crash")
    assert "PROVED if" in said(tmp_path, TWO_CRASHES, *asked)
    both = (*asked, "--property", "survives-crash(2)")
    assert "PROVED if" not in said(tmp_path, TWO_CRASHES, *both)
