"""Each sentence above a table of designs follows from the cells below it."""

import re
from functools import cache
from random import Random

import pytest

import quorate
from quorate.analysis.designs import tabulated
from quorate.checker.results import Mark
from quorate.report.design_cells import ABSENT, DATA_CELLS, NO_LOSS, OPERATOR, worst_wait
from quorate.report.designs import TWO_CRASHES
from tests.families.test_laws import KINDS, drawn, law, unchecked
from tests.inputs.test_repositories import EXAMPLES

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

SITES = ("Main", "East", "West", "DR")
DOMAINS = ("Rack", "Site Main", "Shared storage", "The witness")
"""The loss of most of these has the same title as another fault."""


def windows_design(draw, folder):
    names = "ABCD"[: draw.randint(2, 4)]
    sites = draw.sample(SITES, draw.randint(0, min(3, len(names))))
    nodes = [
        f'{{name = "{name}", site = "{sites[index % len(sites)]}"}}' if sites else f'"{name}"'
        for index, name in enumerate(names)
    ]
    lines = ['version = "2022"', f"nodes = [{', '.join(nodes)}]", f"sites = {sites}"]
    if draw.random() < 0.7:
        lines += ['quorum.mode = "node-and-cloud-majority"', 'witness.name = "w"']
    else:
        lines += ['quorum.mode = "node-majority"']
    if draw.random() < 0.4:
        lines += [f'risks = [{{name = "{draw.choice(DOMAINS)}", nodes = ["A", "B"]}}]']
    if draw.random() < 0.4:
        lines += ['groups = [{name = "G", resources = [{name = "R", kind = "disk"}]}]']
    (path := folder / "design.toml").write_text("\n".join(lines))
    return quorate.load(path)


def table_of(clusters):
    names = [f"design{number}" for number in range(len(clusters))]
    return tabulated([*map(unchecked, clusters)], names, None)


def is_down(cell):
    return cell.mark is Mark.FAIL or cell.wait == OPERATOR


def assert_the_sentence_follows(sentence, cells):
    is_flawless = all(c.mark is Mark.PASS and not is_down(c) and c.data == NO_LOSS for c in cells)
    assert ("every single fault in the table without data loss" in sentence) == is_flawless
    if "split brain" in sentence:
        assert "SPLIT BRAIN" in " ".join(cell.text for cell in cells)
        return
    assert ("can be down" in sentence) == any(map(is_down, cells))
    assert ("every copy" in sentence) == any(c.data and c.data.mark is Mark.FAIL for c in cells)


def assert_the_summaries_follow(table):
    only = re.match(r"Only (.*?) (?:surviv|is known|are known)", table.opening)
    survivors = []
    for index, design in enumerate(table.designs):
        cells = {
            fault: row.cells[index]
            for fault, row in table.fault_rows.items()
            if fault != TWO_CRASHES and row.cells[index] != ABSENT
        }
        sentence = table.predicates[design.name]
        assert_the_sentence_follows(sentence, cells.values())
        if site := re.search(r"if site (\S+) fails", sentence):
            assert site[1] in design.layout.sites
        losses = [cell for fault, cell in cells.items() if fault.kind == "lose-site"]
        if losses and not any(is_down(cell) or cell.mark is Mark.UNKNOWN for cell in losses):
            survivors.append(design.name)
        overall = {row.title: row.cells[index] for row in table.sections["Overall"]}
        assert overall["Longest wait"] == worst_wait([c.wait for c in cells.values() if c.wait])
        assert (overall["Longest wait"] == OPERATOR) == any(map(is_down, cells.values()))
        ranks = [[*DATA_CELLS.values()].index(cell.data) for cell in cells.values() if cell.data]
        assert overall["Worst data loss"] == [*DATA_CELLS.values()][max(ranks)]
        if any(map(is_down, cells.values())):
            # A resource may be down without any fault, as in a cluster that cannot fence.
            loaded = design.availability.loaded
            healthy = loaded.family.what_if(loaded, ()).outcomes
            is_never_up = any(s.runs is False for outcome in healthy for s in outcome.services)
            assert overall["Smallest outage"].text == ("0 faults" if is_never_up else "1 fault")
    if 0 < len(survivors) < len(table.designs):
        assert re.split(", | and ", only[1]) == survivors
    else:
        assert not table.opening


@pytest.mark.parametrize("offset", range(6))
@law(0)
def test_the_summaries_of_windows_designs(tmp_path_factory, offset, seed):
    draw = Random(seed + offset)
    designs = [windows_design(draw, tmp_path_factory.mktemp("design")) for _ in range(3)]
    assert_the_summaries_follow(table_of(designs))


@pytest.mark.parametrize("kind", KINDS)
@law(1)
def test_the_summaries_of_each_family(tmp_path_factory, kind, seed):
    draw = Random(seed)
    designs = [drawn(kind, draw, tmp_path_factory, has_sites=has) for has in (False, True)]
    assert_the_summaries_follow(table_of(designs))


@cache
def three_examples():
    names = ("availability-group.toml", "availability-group-dr.toml", "stretched-cluster.toml")
    return table_of([quorate.load(EXAMPLES[name]) for name in names])


def test_the_opening_uses_each_designs_own_names():
    table = three_examples()
    assert_the_summaries_follow(table)
    assert "if its only site fails" in table.predicates["SQL-AG"]
    assert "if site Main fails" in table.predicates["SQL-AG-DR"]
    assert table.opening.startswith("Only STRETCHED survives")
    assert "STRETCHED has 4 nodes" in table.opening
    assert " / " not in " ".join((*table.summary, *table.outages))


def test_check_and_compare_give_the_same_longest_wait():
    stretched = three_examples().designs[2]
    assert stretched.estimates["Longest wait"].text == stretched.estimate.wait.time


def test_a_failure_domain_does_not_hide_a_fault_of_the_same_title(tmp_path):
    (path := tmp_path / "design.toml").write_text(
        'version = "2022"\nnodes = ["A", "B", "C"]\nquorum.mode = "node-majority"\n'
        'risks = [{name = "Shared storage", nodes = ["A"]}]\n'
        'groups = [{name = "G", resources = [{name = "R", kind = "disk"}]}]\n'
    )
    rows = table_of([quorate.load(path)]).fault_rows.values()
    assert {r.cells[0].text for r in rows if r.title == "Shared storage fails"} == {"up", "G DOWN"}


@pytest.mark.usefixtures("without_fixes")
def test_a_review_does_not_contradict_its_failures(tmp_path):
    quorate.review(EXAMPLES["sql-no-witness.toml"], output=tmp_path)
    page = (tmp_path / "sql-flawed.html").read_text("utf-8")
    assert "data can be lost" in page
    assert "No fault that must be survived loses data" not in page
    assert re.search(r"SQL1 or SQL2 crashes</th>.*the cluster can go down; otherwise", page)
