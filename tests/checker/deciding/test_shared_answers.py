"""Answers are reused between configurations only where the system and the property are the same."""

import json
import re
from collections import defaultdict
from itertools import islice
from pathlib import Path
from random import Random

import pytest

import quorate as q
from benchmarks.clusters import machines_file
from benchmarks.databases import written
from benchmarks.repositories import corosync_conf, with_project
from quorate.checker.deciding import shared_answers
from quorate.checker.deciding.shared_answers import SharedAnswers, in_any_names
from quorate.checker.deciding.solve import solve
from quorate.checker.parallel.local import LocalProcesses
from quorate.checker.selection import Selection
from quorate.evidence.replay import Replayer
from quorate.families.kit.scenario import SpecScenario
from tests.cli.running import quorate

pytestmark = pytest.mark.slow

NAMES = {
    "stretched-cluster": r"HV\d|East|West",
    "hyper-v": r"HV\d",
    "sql-no-witness": r"SQL\d",
    "corosync-qdevice": r"node\d",
    "proxmox-one-replica": r"pve\d",
    "pacemaker-late-fencing": r"db\d",
    "etcd-two-zones": r"cp\d|zone-[ab]",
    "patroni-same-site": r"db\d|North|South",
    "sentinel-no-persistence": r"cache\d",
}
"""Examples, each with a pattern for the names of its nodes and sites."""


def example(folder, name, renamed=None):
    folder.mkdir()
    quorate("init", name, cwd=folder).check_returncode()
    [path] = folder.glob(f"{name}*")
    for old in sorted(folder.rglob("*"), reverse=True) if renamed else ():
        if old.is_file():
            text = re.sub(renamed, r"\g<0>x", old.read_text(encoding="utf-8"))
            old.write_text(text, encoding="utf-8")
        old.rename(old.with_name(re.sub(renamed, r"\g<0>x", old.name)))
    return q.load(path)


@pytest.fixture
def asked(monkeypatch):
    """The queries that have reached the workers."""
    queries, results = [], LocalProcesses.results

    def recording(executor, work, watch):
        queries.extend(work.queries[place] for place in work.asked)
        return results(executor, work, watch)

    monkeypatch.setattr(LocalProcesses, "results", recording)
    return queries


@pytest.mark.parametrize("name", NAMES)
def test_a_renamed_cluster_gets_the_same_verdicts_and_traces_of_its_own(tmp_path, asked, name):
    shared, limits = SharedAnswers(), q.Limits()
    first = solve(Selection.of(example(tmp_path / "a", name)), limits, shared=shared)
    at_first = len(asked)
    second = solve(Selection.of(example(tmp_path / "b", name, NAMES[name])), limits, shared=shared)
    assert first[0].claim.subject != second[0].claim.subject
    assert [result.verdict for result in second] == [result.verdict for result in first]
    assert len(asked) - at_first < at_first / 2
    lemmas = [lemma for result in second for lemma in getattr(result.answer, "lemmas", ())]
    assert not re.search(rf"({NAMES[name]})\b", " ".join(lemmas))
    for result in (result for result in second if result.trace is not None):
        model = result.query.model()
        Replayer(model.system).replay_refutation(result.trace, result.query.asks(model))


def formulas(query):
    system = (model := query.model()).system
    actions = [(action.name, action.guard, action.updates) for action in system.actions]
    terms = [*system.initial, *(term for _, guard, _ in actions for term in guard)]
    terms += (term for *_, updates in actions for term in updates.values())
    terms += filter(lambda part: hasattr(part, "sexpr"), vars(query.asks(model)).values())
    return tuple(term.sexpr() for term in terms)


@pytest.mark.parametrize("name", [*NAMES][3:])
def test_equal_keys_mean_equal_formulas_among_the_edits_of_a_cluster(tmp_path, name):
    loaded, by_key = example(tmp_path / "a", name), defaultdict(set)
    edits = islice(loaded.family.edits(loaded.config), 6)
    for config in (loaded.config, *(edit.config for edit in edits)):
        for query in Selection(loaded.family, config).queries():
            if isinstance(scenario := query.claim.scenario, SpecScenario):
                by_key[in_any_names(query), *scenario.instance.members.values()].add(
                    formulas(query)
                )
    assert len(by_key) > len(Selection(loaded.family, loaded.config).queries())
    assert all(len(systems) == 1 for systems in by_key.values())


@pytest.mark.parametrize("name", ["sql-no-witness", "corosync-split-brain", "proxmox-one-replica"])
def test_a_wrong_symmetry_class_does_not_carry_a_proof_over(tmp_path, monkeypatch, name):
    broken, limits = example(tmp_path / "a", name), q.Limits()
    repaired = q.advise(next((tmp_path / "a").glob(f"{name}*"))).repairs[0].config
    proofs = [r for r in solve(Selection(broken.family, repaired), limits) if r.verdict == "proved"]
    alone = solve(Selection.of(broken), limits)
    assert {r.title for r in proofs} & {r.title for r in alone if r.verdict == "refuted"}

    monkeypatch.setattr(shared_answers, "in_any_names", lambda query: query.title)
    results = solve(Selection.of(broken), limits, shared=SharedAnswers(proofs))
    assert [result.verdict for result in results] == [result.verdict for result in alone]


def test_compare_asks_again_only_about_the_changed_role(tmp_path, asked):
    before = machines_file(tmp_path, 3, Random(1))
    head, _, tail = before.read_text(encoding="utf-8").rpartition("failover_threshold = ")
    (after := tmp_path / "after.toml").write_text(f"{head}failover_threshold = 1{tail}", "utf-8")
    assert q.compare(before, after).exit_code == 0
    changed = q.load(after).config.cluster
    again = [query for query in asked if query.claim.subject == changed]
    assert again
    assert len(again) < len(asked) / 3
    assert not [query for query in again if not query.claim.about]


def test_a_repository_asks_about_one_of_the_clusters_that_differ_only_in_names(tmp_path, asked):
    report = q.check(with_project(tmp_path, 3))
    assert [checked.exit_code for checked in report.reports] == [0, 0, 0]
    assert len({query.claim.subject for query in asked}) == 1


@pytest.mark.parametrize("name", ["sql-no-witness", "proxmox-one-replica", "etcd-two-zones"])
def test_an_audit_shows_each_counterexample_in_the_names_of_its_cluster(tmp_path, name):
    (fleet := tmp_path / "fleet").mkdir()
    example(fleet / "a", name)
    example(fleet / "b", name, NAMES[name])
    audit = quorate("audit", fleet, "-o", tmp_path / "audit", "--json")
    [renamed] = [one for one in json.loads(audit.stdout) if Path(one["file"]).parts[0] == "b"]
    refuted = [claim for claim in renamed["claims"] if claim["run"]]
    assert refuted
    for text in (t for c in refuted for t in (c["run"], quorate("show", c["line"]).stdout)):
        assert re.search(rf"({NAMES[name]})x", text)
        assert not re.search(rf"({NAMES[name]})\b", text)


def test_an_accepted_fault_is_not_taken_for_that_of_another_node_in_the_same_place(tmp_path):
    """In both clusters, the first node has most of the votes, and the crash of n1 is accepted."""
    accept = '[[accept]]\nproperty = "survives-crash(1)"\nfault = "crash n1"\nreason = "known"\n'
    conf = corosync_conf("n").replace("nodeid: 1", "nodeid: 1\nquorum_votes: 3")
    swapped = conf.replace("n1", "first").replace("n2", "n1").replace("first", "n2")
    for name, text in (("a", conf), ("b", swapped)):
        settings = f"survives.crash = 1\nsurvives.isolation = 0\n{accept}"
        written(tmp_path / name, {"corosync.conf": text, "corosync.with.toml": settings})
    assert [report.exit_code for report in q.check(tmp_path, fixes=False).reports] == [0, 1]
