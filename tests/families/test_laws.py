"""Laws that relate several answers about generated clusters of every family."""

import json
import re
from dataclasses import fields, is_dataclass, replace
from html import unescape
from math import inf
from pathlib import Path
from random import Random

import pytest
from hypothesis import Phase, assume, given, note, settings, strategies as st

import quorate
from quorate.analysis.changes.revision import Revision
from quorate.analysis.designs import tabulated
from quorate.analysis.fixes import first_fix
from quorate.checker.data_loss import DataLoss
from quorate.checker.deciding.solve import solve
from quorate.checker.family import Loaded
from quorate.checker.faults import Detail, steps_in
from quorate.checker.installed import family_named
from quorate.checker.progress import Progress
from quorate.checker.results import Mark
from quorate.checker.selection import Selection
from quorate.checker.waits import time_range
from quorate.families.kit.cluster import Link
from quorate.families.proxmox.config import Replication
from quorate.report.design_cells import DATA_CELLS, OPERATOR
from quorate.report.designs import DOWNTIME
from quorate.report.faults import worst_first
from quorate.report.html.cluster_map import ClusterMap
from quorate.report.html.survey import Survey
from tests.families.test_check_and_what_if_agree import GENERATORS
from tests.families.test_single_points_of_failure import generated
from tests.families.windows.advice.advising import one_decision_away
from tests.sweeping import TIMES, examples, more

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

KINDS = ["windows", *GENERATORS]
LIMITS = quorate.Limits(processes=1)
MOST_NODES = 3
"""The fixes add nodes, and proving those of a larger cluster can take minutes."""


def law(usual_seed, in_sweep=TIMES):
    """The cost of a seed varies a hundredfold, so only the sweep draws new ones.

    Seeds are not shrunk, because a smaller seed is no simpler cluster.
    """
    seeds = st.just(usual_seed) if TIMES == 1 else st.integers(0, 2**32)
    limits = settings(max_examples=in_sweep, phases=[Phase.generate])
    return lambda test: pytest.mark.drawn(limits(given(seed=seeds)(test)))


def drawn(kind, draw, folders, *, has_sites):
    while True:
        folder = folders.mktemp(kind)
        if has_sites or kind == "windows":
            loaded = generated(kind, draw, folder)
        else:
            loaded = Loaded(family_named(kind), GENERATORS[kind](draw, folder), "")
        if len(node_names(loaded)) <= MOST_NODES:
            note(loaded.family.dump(loaded.config))
            return loaded


def changed(loaded, **changes):
    return replace(loaded, config=replace(loaded.config, **changes))


def node_names(loaded):
    return [node.name for node in loaded.family.layout(loaded.config).nodes]


def renamed(value, names):
    if isinstance(value, str):
        return names.get(value, value)
    if type(value) in {tuple, frozenset}:
        return type(value)(renamed(part, names) for part in value)
    if is_dataclass(value):
        keys = (field.name for field in fields(value) if field.init)
        return replace(value, **{key: renamed(getattr(value, key), names) for key in keys})
    return value


def reordered(kind, loaded):
    family, config = loaded.family, loaded.config
    if kind == "windows":
        return changed(loaded, cluster=replace(config.cluster, nodes=config.cluster.nodes[::-1]))
    if kind in {"etcd", "patroni", "sentinel"}:
        keys = vars(config).keys() & {"nodes", "etcd", "members", "servers", "sentinels"}
        return changed(loaded, **{key: getattr(config, key)[::-1] for key in keys})
    cluster = family.cluster_of(config)
    if cluster.auto_tie_breaker or cluster.device:
        return loaded  # corosync breaks these ties by node ID.
    nodes = tuple(replace(node, id=n) for n, node in enumerate(cluster.nodes[::-1], 1))
    cluster = replace(cluster, nodes=nodes)
    if kind == "pacemaker":
        return changed(loaded, corosync=cluster, nodes=config.nodes[::-1])
    return replace(loaded, config=family.with_cluster(config, cluster))


def twins(kind, seed, folders):
    """Return a cluster, and the same one with its names and its nodes in the opposite order."""
    loaded = drawn(kind, Random(seed), folders, has_sites=seed % 2)
    names = node_names(loaded)
    ascending, descending = (
        replace(loaded, config=renamed(loaded.config, {n: f"host{order.index(n)}" for n in names}))
        for order in (names, names[::-1])
    )
    return ascending, reordered(kind, descending)


def kind_of_fix(text):
    return re.sub(r"host\d|fence-\w", "a node", text)


def verdicts_and_fix(loaded):
    results = solve(Selection.of(loaded), LIMITS)
    verdicts = {r.title: (r.verdict.split()[0], r.mark) for r in results if r.is_claim}
    if all(mark is not Mark.FAIL for _, mark in verdicts.values()):
        return verdicts, []
    advice = first_fix(loaded, results, LIMITS, Progress())
    # How far a search gets within its work limit depends on the order of the nodes.
    assume(not advice.not_finished)
    decisions = (text for repair in advice.repairs[:1] for text in repair.decisions)
    return verdicts, sorted(map(kind_of_fix, decisions))


@pytest.mark.parametrize(
    "kind", ["corosync", "pacemaker", "etcd", "sentinel", *more(["windows", "proxmox", "patroni"])]
)
@law(6, in_sweep=3)
def test_the_names_and_the_order_of_nodes_change_no_verdict_or_fix(tmp_path_factory, kind, seed):
    one, other = twins(kind, seed, tmp_path_factory)
    assert verdicts_and_fix(one) == verdicts_and_fix(other)


def candidates(kind, loaded):
    """Return the changes that a search would try. A new Windows node may or may not be an owner."""
    if kind != "windows":
        return {kind_of_fix(edit.decision) for edit in loaded.family.edits(loaded.config)}
    return {
        (kind_of_fix(text), len(cluster.groups[0].possible_owners(cluster.node_names)))
        for text, cluster in one_decision_away(loaded.config.cluster).items()
    }


@pytest.mark.parametrize("kind", KINDS)
@examples(6)
@given(seed=st.integers(0, 2**32))
def test_the_names_and_the_order_of_nodes_change_no_candidate_fix(tmp_path_factory, kind, seed):
    one, other = twins(kind, seed, tmp_path_factory)
    assert candidates(kind, one) == candidates(kind, other)


def unchecked(loaded):
    """The rows about faults and their totals need no proofs."""
    return Revision(loaded, LIMITS, Progress(), known=[])


def totals(loaded):
    """Return the totals that are known, as values that grow with the harm."""
    design = unchecked(loaded).design
    cells = design.estimates | design.totals
    harms = {title: cells[title].harm for title in ("Longest wait", "Smallest outage", DOWNTIME)}
    harms["Worst data loss"] = [*DATA_CELLS.values()].index(cells["Worst data loss"])
    if cells["Longest wait"] == OPERATOR:
        harms["Longest wait"] = (inf,)
    return {title: harm for title, harm in harms.items() if cells[title].mark is not Mark.UNKNOWN}


def assert_no_total_is_worse(before, after):
    old, new = totals(before), totals(after)
    known = old.keys() & new.keys()
    assert known
    assert {title: (old[title], new[title]) for title in known if new[title] > old[title]} == {}


def windows_variants(loaded, *additions):
    """Yield the cluster with each line added to its file, in place of any line with that key."""
    path = Path(loaded.source)
    text = path.read_text(encoding="utf-8")
    for line in additions:
        rest = re.sub(rf"(?m)^{line.split()[0]} =.*", "", text)
        path.write_text(f"{line}\n{rest}", encoding="utf-8")
        yield quorate.load(path)


@pytest.mark.parametrize("kind", KINDS)
@law(2)
def test_a_redundant_link_makes_no_total_worse(tmp_path_factory, kind, seed):
    loaded = drawn(kind, Random(seed), tmp_path_factory, has_sites=True)
    family, config, sites = loaded.family, loaded.config, ["East", "West"]
    if kind == "windows":
        line = f'links = [{{name = "L1", sites = {sites}}}, {{name = "L2", sites = {sites}}}]'
        [redundant] = windows_variants(loaded, line)
    else:
        links = Link("L1", (*sites,)), Link("L2", (*sites,))
        cluster = replace(family.cluster_of(config), links=links)
        redundant = replace(loaded, config=family.with_cluster(config, cluster))
    assert_no_total_is_worse(loaded, redundant)


def without_and_with_copy(kind, loaded, draw):
    """The copy has no vote, and is asynchronous. Return () if it would have other effects."""
    config, names = loaded.config, node_names(loaded)
    if kind == "windows":
        owners = config.cluster.groups[0].possible_owners(names)
        home = config.cluster.nodes[names.index(owners[0])].site
        remote = draw.choice([site.name for site in config.cluster.sites if site.name != home])
        if not {*owners} <= {*config.cluster.nodes_in(home)}:
            return ()  # A remote owner would switch from the original disk to the standby copy.
        rows = f"sites = {[home]}", f'sites = {[home, remote]}, replication = "asynchronous"'
        return [*windows_variants(loaded, *(f'storage = [{{name = "Disk", {r}}}]' for r in rows))]
    if kind == "proxmox":
        guest = replace(config.guests[0], storages=("zfs",))
        jobs = tuple(Replication(guest.id, name) for name in names if name != guest.node)
        guests, count = (guest, *config.guests[1:]), draw.randrange(len(jobs))
        return [changed(loaded, guests=guests, replications=jobs[:n]) for n in (count, count + 1)]
    if kind == "patroni" and config.dynamic.failsafe_mode:
        return ()  # Without the DCS, the primary must also reach the new member (rule F1).
    key, passive = {
        "etcd": ("etcd", {"is_learner": True}),
        "patroni": ("members", {"nofailover": True, "nosync": True}),
        "sentinel": ("servers", {"priority": 0}),
    }[kind]
    *others, last = getattr(config, key)
    return [changed(loaded, **{key: (*others, *copy)}) for copy in ([], [replace(last, **passive)])]


# corosync keeps no data, and neither do the resources of the generated Pacemaker clusters.
@pytest.mark.parametrize("kind", ["windows", "proxmox", "etcd", "patroni", "sentinel"])
@law(5)
def test_a_recovery_copy_makes_no_total_worse(tmp_path_factory, kind, seed):
    draw, pair = Random(seed), ()
    while not pair:
        loaded = drawn(kind, draw, tmp_path_factory, has_sites=seed % 2)
        pair = without_and_with_copy(kind, loaded, draw)
    assert_no_total_is_worse(*pair)


def letters(*texts):
    """The terminal wraps the cells of a row side by side, which mixes their words."""
    return sorted("".join("".join(texts).split()))


def assert_the_table_agrees(table, page):
    terminal = re.split(r"\n(?=\S)", next(table.lines()))[1:]
    rows = iter(json.loads(json.dumps(table.to_json()))["rows"])
    on_page = iter(re.findall(r'<tr><th scope="row">(.*?)</tr>', page, re.DOTALL))
    for (heading, section), printed in zip(table.sections.items(), terminal, strict=True):
        expected = [f"{heading}:"]
        for row in (next(rows) for _ in section):
            cell = row["cells"][0]
            answers = {key: cell[key]["text"] for key in ("wait", "data") if key in cell}
            expected += [row["title"], cell["text"], *answers, *answers.values()]
            details = "; ".join(f"{key}: {text}" for key, text in answers.items())
            shown = unescape(re.sub(r"<.*?>", "", next(on_page)))
            assert shown == f"{row['title']}{cell['text']}\n{details}"
        assert letters(printed) == letters(*expected)


def assert_the_lines_agree(outcome, lines):
    """Compare the JSON of an outcome with its lines for people."""
    wait = "".join(line for line in lines if line.startswith("Wait: "))
    if outcome["wait"]:
        least, most = outcome["wait"]["least_seconds"], outcome["wait"]["most_seconds"]
        if outcome["needs_operator"]:
            assert (least, most, "operator" in wait) == (None, None, True)
        elif most is None:
            assert wait.startswith("Wait: unknown")
        else:
            assert wait == (f"Wait: {time_range(least, most)} (estimate)" if most else "Wait: none")
    if outcome["data"]:
        worst = next(line for line in lines if re.match(r"Data( of .*)?: ", line))
        assert f": {DataLoss(outcome['data']['loss']).text}" in worst


def assert_the_cell_covers(cell, outcome):
    """A row has the worst of several faults, so it can be worse than an outcome but no better."""
    if outcome["needs_operator"]:
        assert cell.wait == OPERATOR
        assert cell.mark is not Mark.PASS
    elif outcome["wait"] and cell.wait.mark is Mark.NOTE:
        assert cell.wait.harm >= (outcome["wait"]["most_seconds"],)
    if outcome["data"]:
        assert [*DATA_CELLS.values()].index(cell.data) >= DataLoss(outcome["data"]["loss"]).rank
    if "may lose writes" in cell.text:
        assert cell.data.mark is not Mark.PASS


@pytest.mark.parametrize("kind", KINDS)
@law(2)
def test_text_json_and_pages_give_the_same_answers(tmp_path_factory, kind, seed):
    loaded = drawn(kind, Random(seed), tmp_path_factory, has_sites=seed % 2)
    revision, page = unchecked(loaded), tmp_path_factory.mktemp("page") / "decision.html"
    table = tabulated([revision], [kind], page)
    assert_the_table_agrees(table, page.read_text(encoding="utf-8"))
    for step, impact in revision.impacts.items():
        note(step)
        faults = impact.fault.alone
        answer = loaded.family.what_if(
            loaded, steps_in([step]), detail=Detail.OUTCOMES
        ).with_doubts()
        outcomes = answer.to_json()["outcomes"]
        text = "\n".join(" ".join(line.split()) for line in answer.lines())
        blocks = re.split(r"(?m)^(?:Outcome \d+ \()?([A-Z ]{2,})\)?: (?!there are \d)", text)
        labels = blocks[1::2]
        for index, outcome in enumerate(outcomes):
            assert (labels[index] == "DOWN") == (not outcome["running"])
            assert not (labels[index] == "UP" and outcome["needs_operator"])
            assert_the_lines_agree(outcome, blocks[2 * index + 2].splitlines())
            # The table states the condition that rules this outcome out.
            if not (impact.path_condition and outcome["running"] == [[*answer.isolated]]):
                row = revision.design.row_of(impact.fault.single)
                assert_the_cell_covers(revision.design.faults[row], outcome)
        survey = Survey(revision.layout, faults, {(): "not asked", faults: answer}, "")
        data = ClusterMap(survey, None, "", (), "").data()
        shared = data["shared"]
        shown = shared[data["views"][0]["answers"]["0"]]
        assert not (shown["mark"] == "pass" and any(one["needs_operator"] for one in outcomes))
        for index, number in zip(worst_first(answer, faults), shown["outcomes"], strict=False):
            assert_the_lines_agree(outcomes[index], shared[shared[number]["lines"]])
