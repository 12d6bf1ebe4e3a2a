"""Advice is verified on a changed model, so the changed files must give the same model."""

import re

import pytest
import yaml

from benchmarks.pods import etcd_manifest
from quorate.checker.advice import Repair
from quorate.checker.family import Snippet
from quorate.checker.notes import NoteKind
from tests.families.databases.inputs import conditions, swapped, unknown
from tests.families.databases.test_patroni_dcs import (
    EXTERNAL,
    RAFT_PAIR,
    compose,
    consuls,
    members,
    raft,
    zookeepers,
)
from tests.oracles.advised_files import STARTS, advised
from tests.oracles.database_files import ETCD, SENTINEL, changed, without


def model(family, config):
    """Leave out the list of hosts, because the files do not show a host that runs nothing."""
    return [line for line in family.dump(config).splitlines() if not line.startswith("host ")]


def warnings(loaded):
    return {note.id for note in loaded.notes if note.kind is NoteKind.WARNING}


@pytest.mark.slow
@pytest.mark.parametrize("start", STARTS)
def test_the_changed_files_have_the_verified_model_and_no_new_warning(load, start):
    before = load(STARTS[start])
    for edit, files in advised(STARTS[start]):
        after = load(files)
        assert model(after.family, after.config) == model(after.family, edit.config), edit.decision
        assert warnings(after) <= warnings(before), edit.decision
        assert not unknown(after), edit.decision
        assert {*conditions(after).splitlines()} <= {*conditions(edit).splitlines()}, edit.decision


DCS_CHANGES = {
    "point each member's consul.host": (swapped(EXTERNAL, "127.0.0.1", "192.0.2.1"), EXTERNAL),
    "add a Consul server on a new host": (
        compose("consul: {host: c1}", **consuls(3)),
        swapped(compose("consul: {host: c1}", **consuls(4)), "c4", "new-host"),
    ),
    "list every ZooKeeper server": (
        compose("zookeeper: {hosts: [z1]}", **zookeepers(3)),
        compose("zookeeper: {hosts: [z1, z2, z3]}", **zookeepers(3)),
    ),
    "add a ZooKeeper server on a new host": (
        compose("zookeeper: {hosts: [z1, z2]}", **zookeepers(2)),
        swapped(compose("zookeeper: {hosts: [z1, z2, z3]}", **zookeepers(3)), "z3", "new-host"),
    ),
    "add a Raft member on a new host": (
        RAFT_PAIR,
        members(raft(1, 2, 3), raft(2, 1, 3)) | {"new-host/patroni.yml": raft(3, 1, 2)},
    ),
}
"""The files before and after each change whose steps are prose."""


@pytest.mark.slow
@pytest.mark.parametrize("decision", DCS_CHANGES)
def test_a_changed_dcs_has_the_verified_model_and_no_new_warning(load, decision):
    before, after = map(load, DCS_CHANGES[decision])
    edit = next(e for e in before.family.edits(before.config) if e.decision.startswith(decision))
    # The files know a Raft controller only by its address.
    lines = (re.sub(r"192.0.2.3(:2222)?", "new-host", x) for x in model(after.family, after.config))
    assert sorted(lines) == sorted(model(after.family, edit.config))
    assert warnings(after) <= warnings(before)
    assert not unknown(after)


def follow(load, files, decision, more=()):
    """Check the files after one change. `more` has the files that its steps do not write."""
    edit, edited = next(pair for pair in advised(files) if decision in pair[0].decision)
    after = load(edited | dict(more))
    assert sorted(model(after.family, after.config)) == sorted(model(after.family, edit.config))
    assert warnings(after) <= warnings(load(files))
    assert not unknown(after)
    return edited


@pytest.mark.slow
@pytest.mark.parametrize("level", ["local", "off"])
def test_advice_undoes_a_commit_level_from_alter_system(load, level):
    name = "db2/postgresql.auto.conf"
    files = STARTS["freeze with ttl 60"] | {name: f"synchronous_commit = {level}\n"}
    assert follow(load, files, "synchronous_commit")[name] == "synchronous_commit = on\n"


@pytest.mark.slow
def test_an_etcd_member_moves_to_a_third_site(load):
    def placed(sites):
        rows = [f'[[sites]]\nname = "{site}"\n' for site in sorted({*sites.values()})]
        rows += [f'[[nodes]]\nname = "{host}"\nsite = "{site}"\n' for host, site in sites.items()]
        return {"a.with.toml": "".join(rows)}

    files = without(ETCD, "nodes.txt") | placed({"cp1": "A", "cp2": "A", "cp3": "B"})
    follow(load, files, "move etcd", placed({"cp1": "A", "cp3": "B", "new-host": "new-site"}))


@pytest.mark.slow
@pytest.mark.parametrize("decision", ["require a separate node", "spread", "use a PodDisruption"])
def test_advised_yaml_gives_the_verified_scheduling(load, decision):
    budget = {"maxUnavailable": 2, "selector": {"matchLabels": {"app": "db"}}}
    service, pods = yaml.safe_load_all(etcd_manifest())
    head = {"apiVersion": "policy/v1", "kind": "PodDisruptionBudget", "metadata": {"name": "db"}}
    documents = [service, pods, head | {"spec": budget}]
    settings = {"a.with.toml": "[survives]\nsite = 1\n"}
    before = load({"db.yaml": yaml.safe_dump_all(documents)} | settings)
    edit = next(e for e in before.family.edits(before.config) if e.decision.startswith(decision))
    pasted = yaml.safe_load("\n".join(s.text for s in edit.commands.make if isinstance(s, Snippet)))
    if "kind" in pasted:
        documents[-1] = pasted
    else:
        pods["spec"]["template"]["spec"] |= pasted["spec"]["template"]["spec"]
    after = load({"db.yaml": yaml.safe_dump_all(documents)} | settings)
    assert after.config.scheduling.limits == edit.config.scheduling.limits
    assert after.config.scheduling.budgets == edit.config.scheduling.budgets
    assert warnings(after) <= warnings(before)


def test_a_repeated_addition_is_named_once():
    decisions = ("add an etcd member on db2", "add an etcd member on a new host")
    repair = Repair(None, decisions, frozenset(), {}, None, "")
    assert repair.phrases == [decisions[0], "another on a new host"]


def test_a_quorum_above_the_number_of_sentinels_is_described(load):
    quorum = {"sentinel monitor": "sessions cache1 6379 4"}
    loaded = load(changed(SENTINEL, "*/sentinel.conf", quorum))
    assert loaded.family.describe(loaded.config).endswith("needs 4 votes, but can get only 3")
