"""The map of a Windows cluster agrees with its table of pairs and with its cut sets."""

import re
from itertools import compress, product
from pathlib import Path

import pytest

import quorate
from quorate.families.windows.availability.figures import Figures
from quorate.families.windows.review.matrix import TIMING
from quorate.families.windows.review.survival import survival
from tests.report.html.mapped import reviewed
from tests.sweeping import more

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

FOLDER = Path(quorate.__file__).parent / "families/windows/examples"
EXAMPLES = {path.stem for path in FOLDER.glob("*.toml")}
REVIEWED_ANYWAY = {"availability-group", "sql-no-witness", "stretched-cluster"}
WARNING = re.compile(r"The cluster (stops|can stop) if the second fault happens before")


def among(names):
    """A review takes long, so CI tries only those that other tests have cached."""
    return [*sorted(names & REVIEWED_ANYWAY), *more(sorted(names - REVIEWED_ANYWAY))]


def shown_pairs(cluster_map, number=0):
    """Yield each possible pair of faults with the page's answer, and whether it warns of timing."""
    data, faults = cluster_map.data(), cluster_map.surveys[number].faults
    for key, place in data["views"][number]["answers"].items():
        answer = data["shared"][place]
        if key.count(",") == 1 and "outcomes" in answer:
            first, second = (faults[int(index)] for index in key.split(","))
            if not second.undoes:
                yield first, second, answer, bool(WARNING.match(data["shared"][answer["remark"]]))


def row_of(fault, matrix):
    """Find a fault by the words of the table, as a reader would. No example has three sites."""
    name = re.escape(fault.part)
    pattern = {
        "crash": rf"{name}\b.* crashes",
        "shutdown": rf"{name}\b.* is stopped",
        "isolate": rf"{name}\b.* is isolated",
        "lose-witness": "the witness fails",
        "lose-site": f"the site .?{name}.? fails",
        "lose-link": "the connection between (?!two nodes)",
        "partition": "the connection between (?!two nodes)",
    }[fault.single.kind]
    if fault.kind == "node":
        pattern = f"{pattern}|any of .*{pattern.partition('.*')[2]}"
    [number] = (
        number
        for number, row in enumerate(matrix.rows)
        if any(re.search(pattern, clause) for clause in row.happens)
    )
    return number


def assert_agrees(cluster_map, number, config):
    """The map may be worse than the table: unlike a planned stop, a shutdown is never refused, and
    an isolated site may lose the witness too."""
    matrix = survival(config.cluster, config.exposure, 600).matrix(lambda _: "")
    pairs = [*shown_pairs(cluster_map, number)]
    assert pairs
    for first, second, answer, is_warned in pairs:
        cell = matrix.rows[row_of(first, matrix)].after[row_of(second, matrix)]
        if cell.in_turn.impact.is_stop:
            assert answer["mark"] == "fail", (first.step, second.step)
        elif "cluster is down" not in answer["verdict"].lower():
            assert is_warned == (cell.word == TIMING), (first.step, second.step)
        assert not (is_warned and answer["mark"] == "pass")


@pytest.mark.parametrize("name", among(EXAMPLES))
def test_the_map_says_of_each_pair_what_the_table_says(name):
    done, _ = reviewed(name)
    assert_agrees(done.review.map, 0, done.checked.loaded.config)


def test_the_fixed_cluster_is_compared_with_its_own_table():
    review = reviewed("east")[0].review
    assert_agrees(review.map, 1, review.advice.repairs[0].config)
    pairs = shown_pairs(review.map, 1)
    # Before the fix, the witness is lost with the site.
    warned = {(one.step, other.step) for one, other, _, warns in pairs if warns}
    assert ("lose-site East", "lose-witness") in warned


@pytest.mark.parametrize("name", among(EXAMPLES - {"hyper-v", "sql-no-witness"}))
def test_no_cut_set_of_two_faults_looks_harmless(name):
    """The two examples that are left out have no such cut set."""
    done, _ = reviewed(name)
    loaded = done.checked.loaded
    at_once = Figures(loaded.config, loaded).data()["strengths"][0]["fault_sets"][0]
    cut_sets = set()
    # The other sets stop the cluster only in some cases, such as in one order.
    for parts in compress(at_once["sets"], at_once["certain"]):
        choices = [
            [(part["of"], "" if part["of"] == "witness" else own) for own in part["among"]]
            for part in parts
            for _ in range(part["any"])
        ]
        if len(choices) == 2:
            cut_sets.update(map(frozenset, product(*choices)))
    harmful = [
        answer["isHarmful"]
        for *pair, answer, _ in shown_pairs(done.review.map)
        if {(fault.kind, fault.part) for fault in pair} in cut_sets
        and {fault.action for fault in pair} == {"fail"}
    ]
    assert {*harmful} == {True}
