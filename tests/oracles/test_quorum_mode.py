"""Compares the spec of quorum mode with Patroni's code, and loses a write on real servers."""

import json
import subprocess
from dataclasses import replace
from functools import cache
from pathlib import Path
from shutil import which
from types import SimpleNamespace

import pytest

import quorate
from benchmarks.databases import patroni_files, written
from quorate.families.kit.namespaces import search_path, why_unavailable
from quorate.families.patroni.quorum_spec import QuorumCommit
from quorate.families.patroni.reproduction import PatroniServers
from tests.sweeping import more

SQL = "psql -h /run -U postgres -XAtqc"
SIZES = [(members, wanted) for members in range(2, 5) for wanted in range(1, members)]
SIZES += more((5, wanted) for wanted in range(1, 5))
FIELDS = ("leader", "sync_leader", "quorum", "published", "numsync", "named")


@cache
def patroni_does(members, wanted):
    if not (program := which("patroni", path=search_path())):
        pytest.skip("patroni is not installed")
    python = Path(program).read_text(encoding="utf-8").splitlines()[0].removeprefix("#!").split()
    script = Path(__file__).with_name("quorum_resolver.py")
    return json.loads(subprocess.check_output([*python, script, str(members), str(wanted)]))


def rules_in(state, **more):
    """Return the spec as a plain object, in which a disabled step raises an exception."""
    rules = object.__new__(QuorumCommit)
    given = {"primaries": [state["leader"]], "holders": [], "has_write": [], **state, **more}
    vars(rules).update({k: set(v) if isinstance(v, list) else v for k, v in given.items()})
    rules.has_store = lambda _: True
    return rules


def as_json(state):
    def plain(value):
        if isinstance(value, set | frozenset):
            return sorted(map(str, value))
        return value if isinstance(value, int) else str(value)

    return {name: plain(state[name]) for name in FIELDS}


@pytest.mark.parametrize(("members", "wanted"), SIZES)
def test_the_spec_allows_every_transition_of_the_resolver(members, wanted):
    updates = patroni_does(members, wanted)["updates"]
    assert updates
    for before, active, confirmed, after in updates:
        rules = rules_in(before, active=active, confirmed=active[:confirmed], standby_count=wanted)
        if rules.sync_leader != after["sync_leader"]:
            rules.record_leader()
        if (sorted(rules.named), rules.numsync) != (after["named"], after["numsync"]):
            rules.set_names({*after["named"]}, after["numsync"])
        elif as_json(vars(rules)) != after:
            rules.set_voters({*after["published"]}, after["quorum"])
        assert as_json(vars(rules)) == after


@pytest.mark.parametrize(("members", "wanted"), SIZES)
def test_the_leader_race_and_the_promotion_agree(members, wanted):
    real = patroni_does(members, wanted)
    assert {race[-1] for race in real["races"]} == {True, False}
    for state, node, answering, has_write, wins in real["races"]:
        rules = rules_in(state, candidates=answering, has_write=has_write)
        rules.answering = lambda _, answering=answering: {*answering}
        assert rules.wins_race(node) == wins
    for before, after in real["promotions"]:
        rules = rules_in(before, candidates=[after["leader"]], wins_race=lambda _: True)
        rules.promote(after["leader"], False)
        assert as_json(vars(rules)) == after


@pytest.mark.parametrize(("members", "wanted"), [(3, 1), (3, 2), (5, 1), (5, 2)])
def test_the_resolver_makes_each_update_of_the_counterexample(tmp_path, members, wanted):
    updates = [(a, active, b) for a, active, _, b in patroni_does(members, wanted)["updates"]]
    files = patroni_files(members, f"synchronous_mode: quorum\nsynchronous_node_count: {wanted}")
    result = quorate.check(written(tmp_path / "cluster", files), claims=["no-lost-write"]).results[
        0
    ]
    run = result.query.model().run(result.trace)
    states = [run.initial, *(step.state for step in run.steps)]
    made = [
        (as_json(before), sorted(map(str, before["active"])), as_json(step.state))
        for before, step in zip(states, run.steps, strict=False)
        if step.action in {"set_names", "set_voters"}
    ]
    assert made
    assert [update for update in made if update not in updates] == []


def hold_back_wal(real, host):
    rule = f"ip saddr {real.address('h1')} tcp sport 5432 drop"
    chain = f"chain input {{ type filter hook input priority 0; {rule}; }}"
    assert "done" in real.run(host, f"nft 'table ip lag {{ {chain}; }}' && echo done")


def await_standbys(real, names):
    sync = f"etcdctl --endpoints {real.address('h1')}:2379 get /service/quorate/sync"
    real.until("h1", f"""{sync} | grep -c '"sync_standby":"{names}"'""", "1")


def test_a_lagging_standby_is_promoted_without_an_acknowledged_write(tmp_path):
    if reason := why_unavailable(PatroniServers.programs):
        pytest.skip(reason)
    files = patroni_files(3, "synchronous_mode: quorum\nsynchronous_mode_strict: true")
    config = quorate.load(written(tmp_path / "cluster", files)).config
    start = SimpleNamespace(initial={"first": SimpleNamespace(name="h1")}, steps=[])
    with PatroniServers.running(config, start) as real:
        # This is PostgreSQL's default, which the harness shortens.
        real.run("h1", f"{SQL} 'alter system set wal_sender_timeout = 60000'")
        real.run("h1", f"{SQL} 'select pg_reload_conf()'")
        await_standbys(real, "n2,n3")

        hold_back_wal(real, "h3")
        assert "done" in real.run("h1", f"{SQL} 'insert into entries values (7)' && echo done")

        # If Patroni kept running on h2, either standby could win the leader race.
        real.run("h2", "kill -TERM $patroni")
        await_standbys(real, "n3")

        real.change(replace(real.situation, running=frozenset({"h2", "h3"})))
        real.until("h3", f"{SQL} 'select pg_is_in_recovery()'", "f")
        # The old process may still be shutting down, and would hold the REST API's port.
        real.kill_program("h2", "patroni")
        real.start_program("h2", "patroni")
        assert real.await_writers(bool, settled=False) == {"h3"}
        assert real.lost("h3", {"7"}) == real.lost("h2", {"7"}) == 1
