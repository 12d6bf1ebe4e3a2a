"""Shared machines, open placements, drains and volatile storage."""

from dataclasses import replace
from itertools import permutations, product

import pytest
import yaml

import quorate
from benchmarks.pods import etcd_manifest
from quorate.analysis.fixes import find_advice
from quorate.checker.deciding.solve import solve
from quorate.checker.family import Loaded, Snippet
from quorate.checker.faults import steps_in
from quorate.checker.parallel.run import Limits
from quorate.checker.progress import Progress
from quorate.checker.selection import Selection
from quorate.errors import InputError, Place
from quorate.families.etcd.config import EtcdCluster, EtcdMember
from quorate.families.etcd.family import Etcd
from quorate.families.kit.cluster import Host, Promises, Risk, Site
from quorate.families.kit.scheduling import Budget, Limit, Scheduling, Workload, most_in_domain
from quorate.families.kit.settings import Condition, Unmodelled
from quorate.families.patroni.config import Dynamic, Member, PatroniCluster
from quorate.families.patroni.family import Patroni
from quorate.families.sentinel.config import Monitor, SentinelCluster, Server
from quorate.families.sentinel.family import Sentinel
from quorate.report.faults import single_faults
from tests.families.databases.inputs import FIRST_FIX
from tests.sweeping import more

pytestmark = pytest.mark.usefixtures("asked_once")

THREE, FIVE = tuple("abc"), tuple("abcde")
CRASH, SITE = "survives-crash(1)", "survives-site(1)"


def cluster(kind, hosts, **more):
    hosts = tuple(hosts)
    names = [host.name for host in hosts]
    more["sites"] = tuple(map(Site, sorted({host.site for host in hosts} - {None})))
    etcd = tuple(EtcdMember(name, name) for name in names)
    if kind is Etcd:
        config = EtcdCluster("db", hosts, etcd, **more)
    elif kind is Patroni:
        members = tuple(map(Member, names))
        config = PatroniCluster("db", hosts, etcd, members, Dynamic("on"), True, **more)
    else:
        servers = tuple(Server(name, persistence="log") for name in names)
        sentinels = tuple(Monitor(name, 2) for name in names)
        config = SentinelCluster("db", hosts, servers, sentinels, "a", **more)
    return Loaded(kind(), config, "db", ())


def pods(kind=Etcd, names=THREE, *limits, **rules):
    rules.setdefault("workloads", (Workload("db", names, (("app", "db"), ("ha", "true"))),))
    return cluster(kind, map(Host, names), scheduling=Scheduling(names, limits, **rules))


def running(kind=Etcd, machines="112"):
    return cluster(kind, (Host(n, machine=f"w{m}") for n, m in zip(FIVE, machines, strict=False)))


def changed(loaded, **changes):
    return replace(loaded, config=replace(loaded.config, **changes))


def result(loaded, name):
    config = loaded.family.promising(loaded.config, name) or loaded.config
    results = solve(Selection(loaded.family, config, (name,)), Limits(processes=1), Progress())
    return next(own for own in results if own.is_claim and own.title == name)


def headline(loaded, name):
    return result(loaded, name).run.explanation.conclusion[0]


def what_if(loaded, *steps):
    return loaded.family.what_if(loaded, steps_in(steps))


def stays_up(loaded, *steps):
    answer = what_if(loaded, *steps)
    assert answer.outcomes
    return all(outcome.services[0].runs is not False for outcome in answer.outcomes)


def placements(count):
    """Yield each division of the pods into machines once."""
    for numbers in product(range(count), repeat=count):
        if all(n <= max(numbers[:i], default=-1) + 1 for i, n in enumerate(numbers)):
            yield numbers


LIMITS = [
    [Limit(FIVE)],
    [Limit(FIVE, 2, "zone")],
    [Limit(THREE)],
    [Limit(THREE), Limit(("d", "e"))],
]
OTHER_FAULTS = [["isolation"], ["isolation", "crash"]]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("kind", "names", "limits", "faults"),
    [
        *product([Etcd, Patroni, Sentinel], [THREE], [[], [Limit(THREE)]], [["crash"]]),
        *product([Patroni, Sentinel], [FIVE], [[Limit(FIVE, 2)]], [["crash"]]),
        *product([Etcd], [FIVE], LIMITS, [["crash"]]),
        *product([Etcd], [FIVE], LIMITS[1:2], OTHER_FAULTS),
        *more(product([Etcd], [FIVE], [LIMITS[0], *LIMITS[2:]], OTHER_FAULTS)),
    ],
)
def test_one_query_agrees_with_simulating_every_placement(kind, names, limits, faults):
    loaded = pods(kind, names, *limits)
    verbs = [fault.replace("isolation", "isolate") for fault in faults]
    expected = all(
        stays_up(running(kind, machines), *map("{} w{}".format, verbs, hit))
        for machines in placements(len(names))
        if loaded.config.scheduling.allows(dict(zip(names, machines, strict=True)))
        for hit in permutations(set(machines), len(faults))
    )
    name = f"survives-{'-then-'.join(faults)}{'' if faults[1:] else '(1)'}"
    assert result(loaded, name).as_expected is expected


@pytest.mark.parametrize(("count", "skew", "domains"), [*product([3, 5], [1, 2], [1, 2, 3, 4])])
def test_the_limit_of_a_spread_is_its_fullest_domain(count, skew, domains):
    spreads = (s for s in product(range(count + 1), repeat=domains) if sum(s) == count)
    fullest = max(max(s) for s in spreads if max(s) - min(s) <= skew)
    assert most_in_domain(count, skew, domains) == fullest


@pytest.mark.slow
def test_the_counterexample_shows_the_placement():
    run = result(pods(), CRASH).run
    assert run.explanation.conclusion[0].startswith(
        "If Kubernetes places a and b on one node and that node crashes, writes can stop"
    )
    assert "The node of a and b crashes." in run.text
    assert "the same node" in run.explanation.picture()
    assert headline(running(), CRASH).startswith("If host w1 (with a and b) crashes")
    assert headline(pods(Etcd, ("a", "b")), CRASH).startswith("If the node of a crashes")


@pytest.mark.slow
@pytest.mark.parametrize("kind", [Patroni, Sentinel])
def test_a_takeover_needs_separate_machines(kind):
    assert result(pods(kind), "comes-back-after-crash").counterexample
    apart = pods(kind, THREE, Limit(THREE))
    assert result(apart, "comes-back-after-crash").conditions == ["the cluster settles"]
    assert result(apart, "settles").is_proved


@pytest.mark.slow
@pytest.mark.parametrize(
    ("limit", "holds"),
    [(Limit(FIVE), False), (Limit(FIVE, 3, "zone"), False), (Limit(FIVE, 2, "zone"), True)],
)
def test_only_a_limit_on_zones_protects_against_the_loss_of_one(limit, holds):
    assert result(pods(Etcd, FIVE, limit), SITE).as_expected is holds


def test_zones_are_checked_if_the_files_or_the_user_mention_them():
    def is_checked(loaded):
        return SITE in [claim.name for claim in loaded.family.claims(loaded.config)]

    assert not is_checked(pods())
    assert is_checked(pods(has_zones=True))
    assert is_checked(changed(pods(), promises=Promises((("site", 1),))))


@pytest.mark.slow
@pytest.mark.parametrize("name", [CRASH, SITE])
def test_a_known_placement_counts_even_if_it_breaks_the_rules(name):
    hosts = (Host("a", machine="w", site="z"), Host("b", machine="w", site="z"), Host("c"))
    scheduling = Scheduling(THREE, (Limit(THREE, per="zone"),))
    assert result(cluster(Etcd, hosts, scheduling=scheduling), name).counterexample


@pytest.mark.slow
def test_an_unplaced_pod_can_join_a_pinned_one_but_not_an_outside_host():
    for machine, holds in (("w", False), (None, True)):
        hosts = (Host("a", machine=machine), Host("b"), Host("c"))
        loaded = cluster(Etcd, hosts, scheduling=Scheduling(("c",)))
        assert result(loaded, CRASH).as_expected is holds


@pytest.mark.slow
def test_a_machine_can_be_another_node_and_has_one_site():
    def read(site):
        hosts = (Host("a", site="x"), Host("b", machine="a", site=site), Host("c", site="y"))
        loaded = cluster(Etcd, hosts)
        return replace(loaded, config=Etcd().completed(loaded.config, (), Place("db"), None)[0])

    assert result(read(None), CRASH).counterexample
    assert result(read(None), SITE).counterexample
    with pytest.raises(InputError, match="different sites"):
        read("y")


@pytest.mark.slow
def test_a_failure_domain_of_unplaced_pods_is_not_proved():
    loaded = changed(pods(), risks=(Risk("rack", ("a",)),))
    assert "which pods" in result(loaded, "survives-risk(rack)").reason


@pytest.mark.slow
@pytest.mark.parametrize(
    ("minimums", "survives", "finishes"),
    [([1], False, True), ([2], True, True), ([3], True, False), ([1, 1], True, False)],
)
def test_budgets_decide_drains_but_not_crashes(minimums, survives, finishes):
    loaded = pods(budgets=tuple(Budget(f"b{i}", THREE, n) for i, n in enumerate(minimums)))
    assert result(loaded, "survives-drain").as_expected is survives
    assert result(loaded, "drain-can-finish").as_expected is finishes
    assert finishes or "can never finish" in headline(loaded, "drain-can-finish")
    assert result(loaded, CRASH).counterexample


@pytest.mark.slow
def test_a_missing_budget_is_a_warning():
    found = result(pods(budgets=()), "survives-drain")
    assert not found.is_promised
    assert "No PodDisruptionBudget protects a and b." in found.run.explanation.conclusion


def test_a_doubt_about_crashes_covers_drains():
    doubt = Unmodelled("odd", claims=("survives-crash",))
    loaded = changed(pods(budgets=(Budget("b", THREE, 2),)), unmodelled=(doubt,))
    assert result(loaded, "survives-drain").is_undecided


def volatile(kind, program, names=THREE):
    return cluster(kind, (Host(n, volatile=(program,) if n in names else ()) for n in THREE))


@pytest.mark.slow
@pytest.mark.parametrize(("kind", "program"), [(Etcd, "etcd"), (Patroni, "patroni")])
def test_volatile_data_is_never_proved_safe(kind, program):
    assert "all data can be lost" in headline(volatile(kind, program), "no-lost-write")
    assert "no persistent volume" in result(volatile(kind, program, "a"), "no-lost-write").reason
    assert "no persistent volume" in what_if(volatile(kind, program), "reboot a").reason


@pytest.mark.slow
def test_volatile_voters_and_logs():
    assert result(volatile(Patroni, "etcd"), "no-split-brain").is_undecided
    assert "forgets its vote" in result(volatile(Sentinel, "sentinel"), "no-split-brain").condition
    assert "no persistent volume" in headline(volatile(Sentinel, "redis"), "no-loss-on-restart")


def test_a_step_names_a_machine_or_a_pod():
    loaded = running()
    assert stays_up(loaded, "crash a")
    assert not stays_up(loaded, "crash w1")
    assert not stays_up(loaded, "isolate w1")
    assert stays_up(loaded, "crash a", "crash w1", "start w1")
    assert "a crash of w1 can" in what_if(loaded).next_failure


def test_what_if_does_not_take_unplaced_pods_for_independent():
    answer = what_if(pods(Etcd, FIVE), "crash a")
    assert "on one node" in answer.course[0]
    assert not answer.next_failure
    with pytest.raises(InputError, match="which pods are in a zone"):
        what_if(pods(), "lose-site z")


def test_availability_counts_machines():
    def estimate(loaded):
        return loaded.family.availability(loaded)

    assert estimate(running()).tables[1].rows == (("w1", "stops", "1"),)
    assert "depends on the placement" in estimate(pods()).reason
    assert not estimate(pods(Etcd, THREE, Limit(THREE))).reason


def test_the_map_fails_whole_machines():
    first = next(single_faults(Etcd().layout(running().config)))
    assert (first.step, first.takes_down) == ("crash w1", {"a", "b"})
    assert "on one node" in Etcd().layout(pods().config).caveat


def test_scenarios_are_stored_with_their_rules():
    loaded = pods(Etcd, THREE, Limit(THREE, 2, "zone"), budgets=(Budget("b", THREE, 2),))
    for claim in loaded.family.claims(loaded.config):
        assert Etcd().decode(Etcd().encode(claim.scenario)) == claim.scenario


def advised(loaded):
    advice = find_advice(loaded, FIRST_FIX)
    return advice.repairs[0] if advice.failing else find_advice(loaded, Limits()).forgotten


def pasted(repair):
    lines = (step.text for step in repair.commands.make if isinstance(step, Snippet))
    return yaml.safe_load("\n".join(lines))


@pytest.mark.slow
def test_advice_gives_yaml():
    selector = {"matchLabels": {"app": "db", "ha": "true"}}
    conditional = changed(pods(), conditions=(Condition("names resolve"),))
    rule = pasted(advised(conditional))["spec"]["template"]["spec"]["affinity"]["podAntiAffinity"]
    assert rule["requiredDuringSchedulingIgnoredDuringExecution"] == [
        {"topologyKey": "kubernetes.io/hostname", "labelSelector": selector}
    ]
    spec = pasted(advised(pods(Etcd, FIVE, has_zones=True)))["spec"]["template"]["spec"]
    assert spec["topologySpreadConstraints"][0]["minDomains"] == 3
    for budgets in ((), (Budget("b", THREE, 1),), (Budget("b", THREE, 3),)):
        loaded = pods(Etcd, THREE, Limit(THREE), budgets=budgets)
        repair = advised(changed(loaded, conditions=conditional.config.conditions))
        assert pasted(repair)["spec"] == {"maxUnavailable": 1, "selector": selector}
    swarm = pasted(advised(pods(scheduler="Swarm")))
    assert swarm == {"deploy": {"placement": {"max_replicas_per_node": 1}}}


@pytest.mark.slow
def test_advice_moves_an_instance_or_adds_volumes():
    assert advised(running()).decisions == ("move b to a machine of its own",)
    crowded = changed(cluster(Etcd, map(Host, "ab")), etcd=tuple(map(EtcdMember, "xyz", "aab")))
    assert advised(crowded).decisions == ("move the etcd member y from a to a new host",)
    assert "persistent volumes" in advised(volatile(Etcd, "etcd")).decisions[0]


@pytest.mark.slow
@pytest.mark.parametrize("settings", ["", "[survives]\nsite = 1\n"])
def test_the_advised_rule_passes_once_pasted_into_the_manifest(folder, settings):
    files = {"db.yaml": etcd_manifest(), "db.with.toml": settings or None}
    rule = pasted(quorate.advise(folder(files), limits=FIRST_FIX).repairs[0])
    service, workload = yaml.safe_load_all(files["db.yaml"])
    workload["spec"]["template"]["spec"] |= rule["spec"]["template"]["spec"]
    fixed = folder(files | {"db.yaml": yaml.safe_dump_all([service, workload])})
    assert quorate.check(fixed).exit_code == 0
