"""Freezes, stalled disks, cuts and kills. Expected answers follow from rules M2 and M7 to M9."""

import random
from itertools import combinations

import pytest

import quorate
from quorate.checker.claim import Expectation
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.faults import steps_in
from quorate.checker.query import queries_about
from quorate.checker.selection import Selection
from quorate.errors import InputError
from quorate.families.windows.claims import claims_under
from quorate.families.windows.config.requirements import AFTER_FREEZE, OPTIONAL_PROPERTIES
from quorate.families.windows.encoding import decode, encode
from quorate.families.windows.family import Windows
from quorate.families.windows.readers import native_text, read_cluster

pytestmark = pytest.mark.usefixtures("asked_once")

ON_A = "quorum.mode = \"node-and-file-share-majority\"\nwitness.name = '\\\\A\\w'\n"
SHARE = ON_A.replace("\\A", "\\files")
DISK = 'quorum.mode = "node-and-disk-majority"\nwitness.name = "W"\n'
MAJORITY = 'quorum.mode = "node-majority"\n'
LEASED = '{name="ag", lease_timeout=20000}'
RESERVED = '{name="d", kind="disk"}, {name="s", depends_on="[d]"}'
MACHINE = '{name="vm", kind="virtual-machine", writes_to=["V"]}'


def cluster(nodes, quorum=MAJORITY, version="2008"):
    """Each letter is a node, and blanks separate the sites s0, s1 and so on."""
    sites = nodes.split()
    if len(sites) == 1:
        return f'version = "{version}"\nnodes = {[*nodes]}\n{quorum}'
    rows = ", ".join(f'{{name="{n}", site="s{i}"}}' for i, site in enumerate(sites) for n in site)
    names = [f"s{i}" for i in range(len(sites))]
    return f'version = "{version}"\nsites = {names}\nnodes = [{rows}]\n{quorum}'


def with_role(resources, more=""):
    role = f'[[groups]]\nname = "R"\npreferred_owners = ["A", "B"]\nresources = [{resources}]\n'
    return f'{cluster("ABC", version="2019")}volumes = ["V"]\n{more}\n{role}'


@pytest.fixture
def file(tmp_path):
    def write(text):
        (tmp_path / "c.toml").write_text(text, encoding="utf-8")
        return tmp_path / "c.toml"

    return write


def ask(path, steps):
    return Windows().what_if(Windows().read(path, None), steps_in(steps.split("; ")))


def running(answer):
    assert answer.reason is None
    return {"|".join(map("".join, outcome.running)) for outcome in answer.outcomes}


def holds(path, name):
    config = read_cluster(path)
    claims = (*Windows().claims(config), *Windows().claims_on_request(config))
    [claim] = (claim for claim in claims if claim.name == name)
    [result] = decide_batch([*queries_about(claim, thorough=False)][:1], 120.0, certify=False)
    return {"proved": True, "refuted": False}[result.verdict]


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "steps", "expected"),
    [
        (cluster("ABC"), "cut B C", {"AB", "AC"}),
        (cluster("ABC"), "cut B C; heal", {"ABC"}),
        (cluster("ABC"), "cut B C; crash B", {"AC"}),
        (cluster("ABC"), "cut B C; crash A", {""}),
        (cluster("ABC"), "crash A,B,C; cut A B; start A,B,C", {"AC", "BC"}),
        (cluster("ABCDE"), "crash A,B; cut A B; start A,B", {"ACDE", "BCDE"}),
        (cluster("AB C DE"), "cut s0 s1", {"ABDE"}),
        (cluster("AB C DE"), "lose-link s0 - s2", {"ABC", "CDE"}),
        (cluster("AB C DE"), "cut s0 s2; repair-link s0 - s2", {"ABCDE"}),
        (cluster("A B C"), "lose-link s0 - s1, s0 - s2, s1 - s2", {""}),
        (cluster("AB", SHARE), "cut A B", {"A", "B"}),
        (cluster("AB", ON_A), "cut A B", {"A"}),
        (cluster("AB", ON_A), "freeze A", {""}),
        (cluster("AB", ON_A), "freeze A; thaw A; crash B", {"A"}),
        (cluster("AB", ON_A), "kill clussvc on A", {"AB", "B"}),
        (cluster("AB", ON_A), "kill cluster service on A for good; crash A", {""}),
        (cluster("AB", ON_A), "kill clussvc on A for good; start clussvc on A", {"AB"}),
        (cluster("AB", DISK), "stall-disk A", {"AB", "B"}),
        (cluster("AB", DISK), "stall-disk A; crash B", {"A", ""}),
        (cluster("AB", DISK), "stall-disk A; repair-disk A; crash B", {"A"}),
        (cluster("ABC"), "freeze A; crash A; start A", {"ABC"}),
        (cluster("ABC DE"), "shutdown C; split s0 s1", {""}),
        (cluster("AB", SHARE, "2016"), "split A B; shutdown B", {"A", ""}),
    ],
    ids=lambda value: value if isinstance(value, str) and "\n" not in value else "",
)
def test_which_nodes_run(file, text, steps, expected):
    answer = ask(file(text), steps)
    assert running(answer) == expected


@pytest.mark.parametrize(
    ("steps", "word"),
    [("freeze A", "frozen"), ("kill clussvc on A", "service down"), ("cut s0 s1", "connections")],
)
def test_the_diagram_names_the_fault(file, steps, word):
    picture = ask(file(cluster("AB C DE")), steps).outcomes[-1].picture()
    assert word in picture
    assert "crashes" not in picture


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(8))
def test_simultaneous_cuts_leave_the_largest_fully_connected_majorities(file, seed):
    cuts = random.Random(seed).sample([*combinations(range(5), 2)], 2 + seed % 5)
    links = ", ".join(f"s{a} - s{b}" for a, b in cuts)
    majorities = (nodes for size in (3, 4) for nodes in combinations(range(5), size))
    connected = [n for n in majorities if {*cuts}.isdisjoint(combinations(n, 2))] or [()]
    largest = {"".join("ABCDE"[i] for i in n) for n in connected if len(n) == len(connected[-1])}
    assert running(ask(file(cluster("A B C D E")), f"lose-link {links}")) == largest


@pytest.mark.slow
@pytest.mark.parametrize("version", ["2008", "2019"])
@pytest.mark.parametrize(
    ("nodes", "quorum"), [("A B", MAJORITY), ("A B", ON_A), ("A B", DISK), ("A B C", MAJORITY)]
)
@pytest.mark.usefixtures("without_fixes")
def test_survival_properties_agree_with_what_if(file, nodes, quorum, version):
    path, names = file(cluster(nodes, quorum, version)), nodes.split()
    faults = {
        "freeze": [f"freeze {n}" for n in names],
        "stalled-disk": [f"stall-disk {n}" for n in names],
        "kill": [f"kill clussvc on {n}" for n in names],
        "cut": [f"cut {a} {b}" for a, b in combinations(names, 2)],
        "cut(s0 - s1)": ["cut s0 s1"],
    }
    for fault, steps in faults.items():
        outages = {o.data["interrupted"] for step in steps for o in ask(path, step).outcomes}
        assert holds(path, f"survives-{fault}") == (outages == {False}), fault


@pytest.mark.slow
@pytest.mark.parametrize(
    ("resources", "more", "after_freeze", "after_cut"),
    [
        (LEASED, "", True, False),
        (LEASED, "heartbeats.same_subnet_threshold = 5", True, True),
        (LEASED, "failover.fencing = true", False, False),
        (RESERVED, "", False, False),
        ('{name="d", kind="disk"}, {name="s"}', "", True, True),
        (MACHINE, "", False, False),
    ],
)
def test_only_storage_or_fencing_stops_a_thawed_owner(
    file, resources, more, after_freeze, after_cut
):
    path = file(with_role(resources, more))
    [thawed] = ask(path, "freeze A; thaw A").outcomes
    assert [v.nodes for v in thawed.violations] == [["A", "B"]] * after_freeze
    assert holds(path, AFTER_FREEZE) != after_freeze
    assert [bool(o.violations) for o in ask(path, "cut A C").outcomes] == [False, after_cut]
    for harmless in ("freeze A", "freeze C; thaw C", "freeze A; crash A; start A"):
        assert not any(outcome.violations for outcome in ask(path, harmless).outcomes)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("resources", "steps", "owners", "online"),
    [
        (RESERVED, "kill R on A", "AB", True),
        (RESERVED, "kill R on A for good", "B", True),
        (RESERVED, "kill R on C", "A", True),
        ('{name="s", restart="none"}', "kill R on A", "A", False),
        (RESERVED, "kill clussvc on A", "B", True),
        (MACHINE, "kill clussvc on A", "AB", True),
        (RESERVED, "stall-disk A", "ABC", None),
        (RESERVED, "stall-disk C", "A", True),
    ],
)
def test_where_a_role_runs(file, resources, steps, owners, online):
    [role] = ask(file(with_role(resources)), steps).outcomes[0].services
    assert ("".join(role.nodes), role.runs) == (owners, online)


def test_pause_means_standby_and_mentions_freeze(file):
    answer = ask(file(cluster("ABC")), "pause A")
    assert running(answer) == {"ABC"}
    assert any("use freeze" in sentence for sentence in answer.assumptions)


@pytest.mark.parametrize(
    ("steps", "message"),
    [
        ("thaw A", "A is not frozen"),
        ("repair-disk A", "no stalled disk"),
        ("freeze A; shutdown A", "thaw it first"),
        ("crash A; freeze A", "start it first"),
        ("cut", "a name is missing"),
        ("cut A", 'two ends of a link; write "disconnect A B"'),
        ("cut A A", "both ends"),
        ("cut A B; cut B A", "cuts no connection"),
        ("kill A", "PROGRAM on NODE"),
        ("kill sql on A", "not a program or role"),
        ("start clussvc on A", "was not killed"),
    ],
)
def test_an_impossible_step_is_rejected(file, steps, message):
    with pytest.raises(InputError, match=message):
        ask(file(cluster("ABC")), steps)


@pytest.mark.parametrize("steps", ["freeze A,B; force C", "stall-disk A; stop A"])
def test_an_unmodelled_combination_is_unknown(file, steps):
    assert "does not model" in ask(file(cluster("ABC")), steps).reason


@pytest.mark.parametrize("text", [with_role(LEASED, "MORE"), cluster("A B C") + "MORE"])
def test_requirements_are_optional_and_can_be_stored(file, text):
    def new(config):
        claims = Windows().claims(config)
        return [c for c in claims if c.name.partition("(")[0] in OPTIONAL_PROPERTIES]

    assert new(read_cluster(file(text.replace("MORE", "")))) == []
    required = f"survives = {{stalled-disk = 2, properties = {[*OPTIONAL_PROPERTIES]}}}"
    config = read_cluster(file(text.replace("MORE", required)))
    assert read_cluster(file(native_text(config))).requirements == config.requirements
    assert len(new(config)) == (5 if config.cluster.groups else 7)
    for claim in new(config):
        assert claim.expectation is Expectation.HOLDS
        assert claim.name in {c.name for c in claims_under(decode(encode(claim.scenario)))}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("steps", "exit_code"),
    [
        (["cut A B", "heal", "freeze A", "thaw A", "kill clussvc on B"], 0),
        (["cut A B", "stall-disk C"], 1),
    ],
)
def test_a_scenario_with_partial_faults_can_be_required(file, steps, exit_code):
    required = f'survives.what_if = [{{name = "x", steps = {steps}}}]'
    assert quorate.check(file(cluster("ABC") + required), fixes=False).exit_code == exit_code


@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "name"), [(cluster("AB"), "survives-freeze"), (with_role(LEASED), AFTER_FREEZE)]
)
def test_a_named_property_fails_the_check(file, text, name):
    assert quorate.check(file(text), claims=[name]).exit_code == 1


def test_a_requirement_that_applies_to_no_role_is_reported(file):
    text = with_role('{name="s", possible_owners=["A"]}', f"survives.properties = {[AFTER_FREEZE]}")
    loaded = quorate.load(file(text.replace('["A", "B"]', '["A"]')))
    assert loaded.why_survival_is_unknown.startswith(f"{AFTER_FREEZE} is required")


def test_a_witness_without_a_site_limits_proofs_about_cuts(file):
    doubts = quorate.load(file(cluster("A B", SHARE))).doubts
    assert any(d.note.id == "witness-site" and d.affects_property("survives-cut") for d in doubts)


def test_selecting_survives_cut_includes_the_links_between_sites(file):
    selection = Selection(Windows(), read_cluster(file(cluster("A BC"))), ("survives-cut",))
    assert [c.name for c in selection.claims()] == ["survives-cut", "survives-cut(s0 - s1)"]
