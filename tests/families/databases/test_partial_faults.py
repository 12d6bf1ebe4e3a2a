"""The kit's partial faults: steps, properties, requirements and transient violations."""

import re
from dataclasses import replace
from itertools import combinations

import jsonschema
import pytest

import quorate
from benchmarks.databases import member_list
from quorate.analysis.fixes import find_advice
from quorate.checker.deciding.solve import solve
from quorate.checker.parallel.run import Limits
from quorate.checker.selection import Selection
from quorate.errors import InputError
from quorate.families.etcd.family import Etcd
from quorate.families.kit.cluster import Cluster, Host, Promises, Risk, Site
from quorate.families.kit.partial.problem import possible_machines
from quorate.families.kit.scheduling import Limit
from quorate.families.kit.settings import Condition, Unmodelled
from quorate.families.kit.steps import UnknownStep, read_steps
from quorate.families.patroni.family import Patroni
from quorate.families.sentinel.family import Sentinel
from quorate.report.text.what_if import what_if_schema
from tests.families.databases.test_placement import (
    changed,
    cluster,
    headline,
    pods,
    result,
    running,
    what_if,
)
from tests.sweeping import swept

pytestmark = pytest.mark.usefixtures("asked_once")

PAIR, THREE = (cluster(Etcd, map(Host, names)) for names in ("ab", "abc"))
ZONES = cluster(Etcd, (Host(name, site=site) for name, site in zip("abc", "xyz", strict=True)))
FORCING = changed(
    THREE, etcd=tuple(replace(m, forces_new_cluster=m.name == "a") for m in THREE.config.etcd)
)


def serving(loaded, *steps):
    answer = what_if(loaded, *steps)
    assert answer.reason is None
    return {"|".join(map("".join, outcome.running)) for outcome in answer.outcomes}


def stays_up(loaded, *steps):
    return "" not in serving(loaded, *steps)


@pytest.mark.parametrize(
    ("steps", "message"),
    [
        ("freeze", "a name is missing"),
        ("freeze a b", "write them as A,B"),
        ("freeze a; freeze a", "a is already frozen"),
        ("freeze a; shutdown a", "a is frozen; thaw it or crash it first"),
        ("freeze a; crash a; start a; thaw a", "a is not frozen"),
        ("crash a; stall-disk a", "a is down"),
        ("repair-disk a", "a has no stalled disk"),
        ("cut a", 'write "disconnect A B"'),
        ("cut a x", "a is at both ends"),
        ("cut a b; cut b a", "changes nothing"),
        ("kill a", "where PROGRAM is etcd; for a whole host, use crash"),
        ("kill redis on a", "'redis' is not a program of this cluster; use etcd"),
        ("start etcd on a", "a is already running etcd"),
        ("switchover a,b", "at most one node"),
    ],
)
def test_an_impossible_step_is_explained(steps, message):
    with pytest.raises(InputError, match=re.escape(message)):
        what_if(ZONES, *steps.split("; "))


@pytest.mark.parametrize(
    "step", ["freeze a", "stall-disk a", "cut a b", "kill p on a", "switchover", "lose-link x - y"]
)
def test_a_family_without_support_does_not_guess(step):
    with pytest.raises(UnknownStep):
        read_steps([step], Cluster("c", ZONES.config.nodes, sites=tuple(map(Site, "xyz"))))


def test_pause_mentions_freeze():
    assert "use freeze" in what_if(THREE, "pause a").reason


@pytest.mark.slow
@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ("switchover a; cut a b", {"ac"}),
        ("switchover c; cut a b", {"abc"}),
        ("lose-link x - y", {"ac", "bc", "abc"}),
        ("cut x y; repair-link x - y", {"abc"}),
        ("cut a b; crash c", {""}),
        ("freeze a; cut b c; heal", {"bc"}),
        ("freeze a,b; thaw a", {"ac"}),
        ("stall-disk a; reboot a", {"bc"}),
        ("kill etcd on a", {"bc", "abc"}),
        ("KILL Etcd on A for good", {"bc"}),
        ("kill etcd on a; start etcd on a", {"abc"}),
    ],
)
def test_the_members_through_which_etcd_commits(steps, expected):
    assert serving(ZONES, *steps.split("; ")) == expected


def test_a_machine_stands_for_its_pods():
    assert serving(running(), "freeze w1") == {""}
    assert serving(running(), "cut w1 w2") == {"ab"}
    assert possible_machines(running().config) == [{"a", "b"}, {"c"}]
    assert len(possible_machines(pods().config)) == 7


def test_a_refused_switchover_is_reported():
    assert "Nothing changes because" in what_if(THREE, "isolate a", "switchover a").course[-1]


def test_a_violation_is_reported_for_the_outcomes_that_it_leads_to():
    answer = what_if(FORCING, "kill etcd on a")
    found = {(len(o.running[0]), *(v.kind for v in o.violations)) for o in answer.outcomes}
    assert found == {(2,), (3, "lost-write", "split-brain")}


@pytest.mark.slow
def test_a_violation_is_reported_although_the_cluster_recovers():
    answer = what_if(cluster(Sentinel, map(Host, "abc")), "isolate a", "heal")
    data = answer.to_json()
    jsonschema.validate(data, what_if_schema())
    assert (answer.exit_code, len(answer.outcomes)) == (0, 2)
    for outcome in data["outcomes"]:
        ((master,),) = outcome["running"]
        dual, lost = outcome["violations"]
        assert dual["text"] == f"after step 1, a and {master} can accept writes at the same time"
        assert lost["kind"] == "lost-write"


@pytest.mark.slow
def test_three_members_have_every_property_and_every_mutant_is_refuted():
    selection = Selection(Etcd(), ZONES.config, ZONES.config.partial_properties, mutants=True)
    results = solve(selection, Limits(processes=1))
    assert {r.verdict for r in results if r.is_claim} == {"proved"}
    assert [r.verdict for r in results if r.query.mutant] == ["refuted"] * 11


@pytest.mark.slow
@pytest.mark.parametrize(
    "loaded",
    [
        pytest.param(PAIR, marks=swept),
        running(),
        pytest.param(running(machines="11223"), marks=swept),
    ],
)
def test_the_properties_agree_with_what_if(loaded):
    machines = loaded.config.machines or loaded.config.names
    for fault, steps in {
        "freeze": [f"freeze {m}" for m in machines],
        "stalled-disk": [f"stall-disk {m}" for m in machines],
        "cut": [f"cut {a} {b}" for a, b in combinations(machines, 2)],
        "kill": [f"kill etcd on {name}" for name in loaded.config.names],
        "rolling-restart": [f"shutdown {m}" for m in machines],
    }.items():
        survives = all(stays_up(loaded, step) for step in steps)
        assert result(loaded, f"survives-{fault}").verdict == ("proved" if survives else "refuted")


@pytest.mark.slow
@pytest.mark.parametrize("kind", [Etcd, Patroni, Sentinel])
@pytest.mark.parametrize(
    "steps",
    [("freeze a", "thaw a", "switchover"), pytest.param(("cut b c", "crash a"), marks=swept)],
)
def test_required_steps_agree_with_what_if(kind, steps):
    loaded = cluster(kind, map(Host, "abc"), promises=Promises(what_if=(("s", steps),)))
    expected = "proved" if stays_up(loaded, *steps) else "refuted"
    assert result(loaded, "survives-steps(s)").verdict == expected


@pytest.mark.slow
def test_a_freeze_hits_every_placement():
    assert headline(pods(), "survives-freeze").startswith("If the machine of ")
    apart = pods(Etcd, tuple("abc"), Limit(nodes=tuple("abc"), per="machine", most=1))
    assert result(apart, "survives-freeze").verdict == "proved"


@pytest.mark.slow
def test_a_failure_domain_can_leave_a_partial_partition():
    links = tuple(link.name for link in ZONES.config.all_links)
    loaded = changed(ZONES, risks=(Risk("one", links=links[:1]), Risk("all", links=links)))
    assert result(loaded, "survives-risk(one)").verdict == "proved"
    assert headline(loaded, "survives-risk(all)").startswith("If all fails, writes can stop")


@pytest.mark.slow
def test_a_proof_about_several_cuts_depends_on_the_logs():
    loaded = changed(THREE, promises=Promises(partial=(("cut", 2),)))
    assert "recent enough to be elected" in result(loaded, "survives-cut").condition


def test_a_survival_property_is_selected_with_the_proof_that_the_cluster_settles():
    config, names = (
        cluster(Sentinel, map(Host, "abc")).config,
        ("survives-cut", "survives-rolling-restart"),
    )
    selected = {claim.name for claim in Selection(Sentinel(), config, names).claims()}
    assert selected == {*names, "settles", "settles-after-cut"}


def test_the_doubts_about_a_property_extend_to_partial_faults():
    config = replace(
        THREE.config,
        unmodelled=(Unmodelled("unread", claims=("survives-crash",)),),
        conditions=(Condition("disks are safe", ("no-lost-write",)),),
    )
    claims = {claim.name: claim for claim in Etcd().claims_on_request(config)}
    unknown = {name for name in claims if Etcd().why_unknown(config, claims[name])}
    assert unknown == {name for name in claims if name.startswith("survives-")}
    assert claims["no-lost-write-after-cut"].provided.what == "disks are safe"


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_a_named_or_required_property_fails_a_check(folder):
    path = folder({"members.txt": member_list(2)})
    settings = folder({"s.toml": "[survives]\nfreeze = 1\n"}) / "s.toml"
    asked, required = (
        quorate.check(path, claims=["survives-freeze"], supplement=s) for s in (None, settings)
    )
    assert (asked.results[0].verdict, asked.exit_code, required.exit_code) == ("refuted", 1, 1)
    scenario = required.results[0].claim.scenario
    assert Etcd().decode(Etcd().encode(scenario)) == scenario


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("cut = 1", "cannot check this requirement"),
        ("freeze = -1", "out of range"),
        ('properties = ["survives-frieze"]', "did you mean 'survives-freeze'"),
    ],
)
def test_a_requirement_that_nothing_would_check_is_rejected(folder, line, message):
    settings = folder({"s.toml": f"[survives]\n{line}\n"}) / "s.toml"
    with pytest.raises(InputError, match=message):
        quorate.load(folder({"members.txt": member_list(1)}), supplement=settings)


@pytest.mark.slow
@pytest.mark.parametrize(("better", "is_proposed"), [(THREE, True), (PAIR, False)])
def test_advise_proposes_a_remedy_only_if_it_is_verified(monkeypatch, better, is_proposed):
    nothing = Promises((("crash", 0), ("isolation", 0), ("partition", 0)))
    loaded = changed(PAIR, promises=nothing)
    after = replace(better.config, name="after", promises=nothing)
    edit = replace(next(iter(Etcd().edits(loaded.config))), config=after)

    def remedies(_, config):
        return [("survives-freeze", edit)] if config == loaded.config else []

    monkeypatch.setattr(Etcd, "partial_remedies", remedies)
    assert bool(find_advice(loaded, Limits(processes=1)).forgotten) == is_proposed
