"""Designs that break a promise about a group: none is proved, and none is left out in silence."""

import pytest

from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import QueryKind
from quorate.checker.selection import Selection
from quorate.families.windows.family import Windows
from quorate.families.windows.readers import parse_native
from quorate.system import Unknown
from tests.handmade import selection

pytestmark = pytest.mark.slow

THREE = 'version = "2022"\nnodes = ["N1", "N2", "N3"]\nquorum.mode = "node-majority"\n'
STRETCHED = """
version = "2022"
sites = ["A", "B", "W"]
nodes = [
    { name = "A1", site = "A" }, { name = "A2", site = "A" },
    { name = "B1", site = "B" }, { name = "B2", site = "B" },
]
quorum.mode = "node-and-file-share-majority"
witness.site = "W"
"""
SUBNETS = """
version = "2019"
nodes = [{ name = "N1", subnets = ["a"] }, { name = "N3", subnets = ["b"] }]
quorum.mode = "node-majority"
"""
ENFORCED = "failover.enforced_anti_affinity = true\n"
AFTER_H = """group_sets = [
    { name = "first", groups = ["H"], trigger = "online" },
    { name = "then", groups = ["G"], starts_after = ["first"] },
]
"""
TWO, NO_B2 = ["N1", "N2"], ["A1", "A2", "B1"]
X, RULE = 'anti_affinity = ["x"]', 'apart_by_rule = ["r"]'


def group(name, keys="", owners=None, more=""):
    """A group of one resource, which has `more` keys."""
    parts = [f'name = "{name} service"', f"possible_owners = {owners}" if owners else "", more]
    resource = ", ".join(filter(None, parts))
    return f'[[groups]]\nname = "{name}"\n{keys}\nresources = [{{ {resource} }}]\n'


def answer(text, title):
    """The verdict, and the run in one line if there is one."""
    read = parse_native(text, "design.toml")
    choice = Selection(Windows(), read, (title,))
    asked = [query for query in choice.queries() if query.kind is QueryKind.CLAIM]
    (found,) = choice.not_asked() or decide_batch(asked, 300.0, certify=False)
    explanation = found.explanation()
    return found.verdict, " ".join(explanation.text().split()) if explanation else ""


DISKS = ", ".join(f'{{ name = "D{n}", kind = "disk" }}' for n in range(6))
LARGE = f"""{SUBNETS}[[groups]]
name = "G"
resources = [
    {DISKS},
    {{ name = "IP", kind = "ip-address", subnet = "a" }},
    {{ name = "app", depends_on = "[IP]" }},
]
"""
AVAILABILITY_GROUP = 'kind = "SQL Server Availability Group"'

DESIGNS = {
    "rivals that are apart only where they belong": (
        THREE + group("G", X) + group("H", X, ["N2", "N3"]),
        "never-together of G",
        ("refuted", "can end up together on"),
    ),
    "rivals with room to spare": (
        THREE + group("G", X) + group("H", X),
        "never-together of G",
        ("proved", ""),
    ),
    "rivals that could take all its nodes, and need not": (
        THREE
        + ENFORCED
        + group("G", 'anti_affinity = ["x", "y"]', TWO, 'restart = "none"')
        + group("H", X, TWO)
        + group("I", 'anti_affinity = ["y"]', TWO),
        "comes-back-after-failure of G",
        ("refuted", "never restarted"),
    ),
    "a rule beside enforced names": (
        STRETCHED + ENFORCED + group("G", RULE, NO_B2) + group("H", RULE, NO_B2),
        "can-run-without-site of G",
        ("unknown", ""),
    ),
    "a rule that may be strict": (
        STRETCHED + group("G", RULE, NO_B2) + group("H", RULE, NO_B2),
        "can-run-without-site-if-strict of G",
        ("refuted", "could run only on B1, which violates its anti-affinity with H"),
    ),
    "a rule about the group that it waits for": (
        THREE + AFTER_H + group("G") + group("H", RULE, TWO) + group("I", RULE, TWO),
        "comes-back-after-crash-if-strict of G",
        ("refuted", "waits to start after H"),
    ),
    "replicas whose failover mode nobody said": (
        STRETCHED + group("G", "", NO_B2, AVAILABILITY_GROUP),
        "can-run-without-site of G",
        ("unknown", ""),
    ),
    "a rival on the last node of the group that it waits for": (
        STRETCHED + ENFORCED + AFTER_H + group("G") + group("H", X, NO_B2) + group("I", X, ["B1"]),
        "can-run-without-site of G",
        ("refuted", "it waits for H, which cannot run"),
    ),
    "data on a disk that cannot follow": (
        THREE
        + group("G", more='writes_to = ["H service"]')
        + group("H", "", ["N1"], 'kind = "disk"'),
        "can-be-drained of G",
        ("refuted", "where role G keeps data"),
    ),
    "one node that can be a member": (
        THREE.replace("node-majority", "disk-only") + 'witness.reached_by = ["N1"]\n' + group("G"),
        "can-be-drained of G",
        ("refuted", "No other available node"),
    ),
    "the only voter gives way first": (
        'version = "2012 R2"\nsites = ["A"]\n'
        'nodes = [{ name = "N1" }, { name = "A1", site = "A", votes = 0 }]\n'
        'quorum = { mode = "node-majority", lower_priority = "N1" }\n' + group("G", "", ["A1"]),
        "can-run-without-site of G",
        ("refuted", "no possible owner of G is left"),
    ),
    "a retry that does not help": (
        THREE + group("G", more='restart = "restart"'),
        "not-left-failed of G",
        ("refuted", "only these retries happen"),
    ),
    "a group that waits for the operator, on a node that is cut off": (
        THREE + group("G", "auto_start = false"),
        "no-dual-activity of G",
        ("refuted", "The operator brings"),
    ),
    "two faults that a design could survive": (
        'version = "2019"\nnodes = ["N1", "N2"]\n'
        'quorum.mode = "node-and-cloud-majority"\n[witness]',
        "survives-two-harmless-faults",
        ("refuted", "1. The witness fails"),
    ),
}


@pytest.mark.parametrize("design", DESIGNS)
def test_each_design_gets_the_expected_verdict(design):
    text, title, (verdict, said) = DESIGNS[design]
    found, told = answer(text, title)
    assert found == verdict
    assert said in told


def test_a_group_is_refuted_although_it_takes_more_steps_to_move_than_are_searched(
    monkeypatch, golden
):
    monkeypatch.setattr("quorate.engines.bmc.find_shortest", lambda *_: Unknown("not asked", "bmc"))
    verdict, told = answer(LARGE, "can-be-drained of G")
    assert verdict == "refuted"
    golden(told)


@pytest.mark.parametrize("name", ["completes", "served-again", "failback-happens"])
def test_a_claim_names_the_exceptions_in_its_formula(name):
    keys = 'preferred_owners = ["N1"]\nfailback = "immediate"'
    resources = '{ name = "IP", kind = "ip-address" }, { name = "N", kind = "network-name" }'
    read = parse_native(f'{THREE}[[groups]]\nname = "G"\n{keys}\nresources = [{resources}]', "a")
    (claim,) = selection(read.cluster, read.requirements, (name,)).claims()
    assert "every possible owner is lost or paused or its owner is paused" in claim.sentence
