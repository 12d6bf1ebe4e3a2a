"""Every answer about whether a role reaches its storage agrees with a naive reference."""

from collections import defaultdict
from functools import cache

import pytest

import quorate
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.faults import Detail, steps_in
from quorate.checker.installed import default_family
from quorate.checker.query import queries_about
from quorate.families.windows.advice.group_decisions import about_group
from quorate.families.windows.availability.estimates import estimate
from quorate.families.windows.config import Failing
from quorate.families.windows.config.needs import data_lost_with
from quorate.families.windows.counting.situations import Situations
from quorate.families.windows.counting.thresholds import Losses
from quorate.families.windows.counting.wiring import Component, Wiring, demand_of
from quorate.families.windows.membership.claims.roles import role_claims
from quorate.families.windows.membership.simulation.fault_simulator import FaultSimulator
from quorate.families.windows.membership.simulation.incidents import (
    SharedRisk,
    SiteCutOff,
    SiteLost,
    SitesApart,
    incidents,
)
from quorate.families.windows.readers import parse_native
from quorate.families.windows.review.consequences import offline_groups
from tests.families.windows.storage_placements import NODES, ROLES, Fault, Layout, Role, Store
from tests.sweeping import swept

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

WINDOWS = default_family()
LAYOUTS = {
    "remote-share": Layout("AAB"),
    "remote-disk": Layout("AAB", witness="disk"),
    "three-sites": Layout("ABC"),
    "spare-link": Layout("AAB", spare_link="AC"),
}
CUT_OFF_OWNERS = Role(("N1", "N2"), (Store(("C",)),))
"""After the link AC fails, only a node that cannot own this role reaches its disk."""
REDIRECTED = Role(("N1", "N2"), (Store(("C",), is_shared=True),))


def designs(*strides):
    """CI takes every n-th placement in the first layouts, and the sweep takes all the rest."""
    rows = [*zip(LAYOUTS, strides, strict=False)]
    rest = [pytest.param(name, 1, marks=swept) for name in LAYOUTS if (name, 1) not in rows]
    return pytest.mark.parametrize(("name", "stride"), [*rows, *rest])


def load(text):
    return WINDOWS.loaded(parse_native(text, "cluster.toml"))


@cache
def design(name, stride):
    roles = dict([*ROLES.items()][::stride], CutOff=CUT_OFF_OWNERS, Redirected=REDIRECTED)
    layout = LAYOUTS[name]
    return layout, roles, load(layout.text(roles, layout.faults()))


def assert_agreement(layout, roles, answers):
    """`answers` pairs faults with the roles that they may take offline."""
    for fault, offline in answers:
        assert {*offline} == layout.outages(roles, fault), fault
    assert any(offline for _, offline in answers)
    assert all(len(offline) < len(roles) for _, offline in answers)


def test_the_reference_tells_a_disk_from_a_shared_volume():
    roles = {"CutOff": CUT_OFF_OWNERS, "Redirected": REDIRECTED}
    assert LAYOUTS["remote-share"].outages(roles, Fault(links=("AC",))) == {"CutOff"}
    assert not LAYOUTS["spare-link"].outages(roles, Fault(links=("AC",)))


@designs(11, 47, 47, 47)
def test_the_takeover_estimate(name, stride):
    layout, roles, loaded = design(name, stride)
    outages = {t.step: t.outages for t in WINDOWS.takeovers(loaded, required_only=False)}
    steps = [
        (fault, step) for fault in layout.faults() for step in (fault.name, layout.step(fault))
    ]
    assert_agreement(layout, roles, [(fault, outages[step]) for fault, step in steps if step])


@designs(47, 47, 47)
def test_what_if(name, stride):
    layout, roles, loaded = design(name, stride)
    answers = []
    for fault in layout.faults():
        steps = [f"lose-link {link}" for link in fault.links]
        steps += (f"lose-site {site}" for site in fault.sites)
        steps += (f"crash {node}" for node in fault.nodes)
        *earlier, last = [fault.step] if layout.step(fault) else steps
        answer = WINDOWS.what_if(loaded, steps_in([*earlier, last]), detail=Detail.OUTCOMES)
        assert answer.reason is None
        services = [service for outcome in answer.outcomes for service in outcome.services]
        answers.append((fault, {s.name for s in services if not (s.runs or s.doubt)}))
        for outcome in answer.outcomes:
            [members] = outcome.running
            for service in outcome.services:
                role = roles[service.name]
                for owner in service.nodes if service.runs else ():
                    assert layout.can_run_on(owner, role, members, fault), (fault, role)
                if service.doubt:
                    owners = {*role.owners} & {*members}
                    able = {layout.can_run_on(owner, role, members, fault) for owner in owners}
                    assert able == {True, False}, (fault, role)
    assert_agreement(layout, roles, answers)


@designs(1, 47, 47, 47)
def test_the_rows_of_the_review(name, stride):
    layout, roles, loaded = design(name, stride)
    cluster, exposure = loaded.config.cluster, loaded.config.exposure
    simulator, rows = FaultSimulator(cluster, exposure), {}
    for incident in incidents(cluster, exposure):
        match incident:
            case SharedRisk():
                rows[incident.name] = incident
            case SiteLost(site):
                rows[f"lose-site {site}"] = incident
            case SiteCutOff(site):
                rows[f"split {site}"] = incident
            case SitesApart(site, other):
                rows[f"lose-link {site}{other}"] = incident
    answers = []
    for fault in layout.faults():
        has_own_row = layout.step(fault) and not (fault.nodes or layout.spare_link in fault.links)
        for row in (fault.name, fault.step) if has_own_row else (fault.name,):
            answers.append((fault, offline_groups(simulator, [(rows[row],)]).names))
    assert_agreement(layout, roles, answers)


@designs(1, 47, 47, 47)
def test_the_situations_that_availability_counts(name, stride):
    layout, roles, loaded = design(name, stride)
    wiring = Wiring(loaded.config.cluster, loaded.config.exposure)
    goes_on = Situations(wiring, Losses.AT_ONCE).goes_on
    demands = {role.name: demand_of(role, wiring) for role in wiring.cluster.groups}
    answers = []
    for fault in layout.faults():
        failed = [Component(Failing.RISK, fault.name)]
        answers.append((fault, [role for role in roles if not goes_on(failed, demands[role])]))
    assert_agreement(layout, roles, answers)


@designs(47, 47)
def test_the_cut_sets(name, stride):
    layout, roles, _ = design(name, stride)
    config = load(layout.text(roles, ())).config
    strengths = estimate(config.cluster, config.exposure).groups
    answers = []
    for fault in layout.faults():
        if "C" in layout.sites and fault.links[1:]:
            continue  # The second link can save a role, by deciding which node is dropped.
        failed, offline = {*fault.links, *fault.sites, *fault.nodes}, set()
        for strength in strengths:
            for cut_set in strength.faults[Losses.AT_ONCE].sets:
                if all(len(failed & {*part.names}) >= part.count for part in cut_set.parts):
                    offline.update(strength.groups)
        answers.append((fault, offline))
    assert_agreement(layout, roles, answers)


@designs(1, 47, 47, 47)
def test_the_data_that_is_lost_with_a_site(name, stride):
    layout, roles, loaded = design(name, stride)
    cluster, answers = loaded.config.cluster, []
    for site in "BC":
        lost = [role.name for role in cluster.groups if data_lost_with(cluster, site, role)]
        answers.append((Fault(sites=(site,)), lost))
    assert_agreement(layout, roles, answers)


def assert_properties_agree(layout, roles, faults, refuted_claims):
    refuted, answers = defaultdict(set), []
    for claim in refuted_claims:
        refuted[claim.name].add(claim.about)
    for fault in faults:
        answers += ((fault, refuted[name]) for name in properties_about(layout, fault))
    assert_agreement(layout, roles, answers)


def properties_about(layout, fault):
    yield f"can-run-after-risk({fault.name})"
    if fault.step.startswith("lose-link") and layout.spare_link not in fault.links:
        yield f"can-run-after-cut({' - '.join(*fault.links)})"


def is_met(claim, members):
    return all(members & {NODES[index] for index in nodes} for nodes in claim.make_property.needed)


@designs(1, 47, 47, 47)
def test_what_the_properties_demand(name, stride):
    layout, roles, loaded = design(name, stride)
    faults, refuted = layout.faults(), []
    survivors = {n: layout.survivors(f) for f in faults for n in properties_about(layout, f)}
    splits = [fault for fault in faults if layout.step(fault).startswith("split")]
    for claim in role_claims(loaded.config.cluster, loaded.config.requirements):
        if not all(is_met(claim, members) for members in survivors.get(claim.name, ())):
            refuted.append(claim)
        for fault in splits if claim.name == "can-run-after-partition(1)" else ():
            if layout.outages({claim.about: roles[claim.about]}, fault):
                assert not is_met(claim, *layout.survivors(fault)), (fault, claim.about)
    assert_properties_agree(layout, roles, faults, refuted)


@designs(len(ROLES), len(ROLES))
def test_the_proofs(name, stride):
    layout, roles, loaded = design(name, stride)
    faults = [f for f in layout.faults() if stride == 1 or f.step == "lose-link AC"]
    names = {name for fault in faults for name in properties_about(layout, fault)}
    verdicts, refuted = {}, []
    for claim in role_claims(loaded.config.cluster, loaded.config.requirements):
        question = claim.name, frozenset(claim.make_property.needed)
        if claim.name in names and question not in verdicts:
            query, *_ = queries_about(claim, thorough=False)
            [result] = decide_batch([query], 60, certify=False)
            verdicts[question] = result.verdict
        if verdicts.get(question) == "refuted":
            refuted.append(claim)
    assert {*verdicts.values()} == {"proved", "refuted"}
    assert_properties_agree(layout, roles, faults, refuted)


@pytest.mark.usefixtures("without_fixes")
def test_a_failure_names_the_storage_and_the_link(tmp_path, golden):
    roles = {
        "CutOff": CUT_OFF_OWNERS,
        "OnePath": Role(NODES, (Store(("C",), is_shared=True, reached_by=("N1",)),)),
    }
    faults, file = [Fault(links=("AC",)), Fault(sites=("C",))], tmp_path / "cluster.toml"
    file.write_text(LAYOUTS["remote-share"].text(roles, faults))
    report = quorate.check(file, claims=[f"can-run-after-risk({fault.name})" for fault in faults])
    assert report.exit_code == 1
    conclusions = (r.run.outline.conclusion for r in report.results if r.counterexample)
    golden("\n".join(sorted(map(" ".join, conclusions))))


def test_a_link_that_only_storage_uses_has_a_certificate(tmp_path):
    file, names = (
        tmp_path / "cluster.toml",
        ["can-run-after-risk(Risk-AC)", "can-run-after-cut(A - C)"],
    )
    file.write_text(LAYOUTS["remote-disk"].text({"G": REDIRECTED}, [Fault(links=("AC",))]))
    assert quorate.check(file, claims=names, output=tmp_path / "out").exit_code == 0
    assert quorate.recheck(tmp_path / "out", against=file).exit_code == 0


@pytest.mark.parametrize("witness", ["file-share", "disk"])
def test_a_site_that_wins_the_witness_reaches_the_storage_beside_it(witness):
    text = Layout("AAB", witness).text({"G": Role(NODES, (Store(("C",)),))}, ())
    loaded = load(text + '\n[[nodes]]\nname = "N4"\nsite = "B"')
    takeovers = {t.step: t for t in WINDOWS.takeovers(loaded, required_only=False)}
    assert takeovers["split A"].outages == ()
    answer = WINDOWS.what_if(loaded, steps_in(["split A"]), detail=Detail.OUTCOMES)
    assert {name for outcome in answer.outcomes for name in outcome.outages} == set()
    claims = role_claims(loaded.config.cluster, loaded.config.requirements)
    [claim] = (claim for claim in claims if claim.name == "can-run-after-partition(1)")
    assert all({0, 1} & {*nodes} for nodes in claim.make_property.needed)


def test_remote_storage_is_replicated_before_an_owner_is_added():
    cluster = load(LAYOUTS["remote-share"].text({"G": CUT_OFF_OWNERS}, ())).config.cluster
    decisions = "\n".join(decision.text for decision in about_group(cluster, cluster.groups[0]))
    assert decisions.index("synchronously to A") < decisions.index("possible owner")
