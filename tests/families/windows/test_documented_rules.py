"""Each rule in wsfc.md is tested through `check` and `what-if`, or is a stated limit."""

import re
from pathlib import Path

import pytest

import quorate
from quorate.checker.parallel.run import Limits
from tests.families.windows.supported_designs import ON_VOLUME, THREE, on_instances, serving
from tests.families.windows.what_if.clusters import cluster_file as cluster, summaries

pytestmark = pytest.mark.usefixtures("asked_once")

DOCS = Path(__file__).parents[3] / "docs"
RULE = r"\b[A-Z]+\d+\b"


def role(more="", resource="", *, owners="A", name="G", others=""):
    resources = f"{{name = 'r{name}'{resource and ', '}{resource}}}, {others}"
    head = f"[[groups]]\nname = '{name}'\npreferred_owners = {[*owners]}"
    return f"{head}\nresources = [{resources}]\n{more}\n"


def hosting(*roles, nodes="ABC", witness="disk"):
    return cluster(nodes, witness, quorum="dynamic = false", more="".join(roles))


def replicas(automatic, lease=20000):
    resource = f"kind = 'SQL Server Availability Group', lease_timeout = {lease}"
    return hosting(role(f"automatic_failover_set = {[*automatic]}", resource))


def rivals(nodes, enforced):
    roles = (role("anti_affinity = ['x']", owners=n, name=g) for g, n in ("GA", "HB"))
    return hosting(f"[failover]\nenforced_anti_affinity = {enforced}\n", *roles, nodes=nodes)


def proved(name):
    return name, "proved"


def refuted(name):
    return name, "refuted"


STEPS, CRASH, BACK = "survives-steps(s)", "survives-crash(1)", "comes-back-after-crash"
POOL = "pool = 'P'\nvolumes = ['V']\n"
VM = role(resource="kind = 'virtual-machine', writes_to = ['V']")
ON_DISK = role(
    resource="depends_on = '[D]', writes_to = ['D']", others="{name = 'D', kind = 'disk'}"
)
HOST = cluster("AB", "share", on="on_node = 'A'")
BACKUP = cluster("A B").replace('site = "West"', 'site = "West", votes = 0')
OUTDATED = "crash B; crash A; start B"


def replicated(mode):
    storage = f"[[storage]]\nname = 'D'\nsites = ['East', 'West']\nreplication = '{mode}'\n"
    return cluster("A B", "cloud", more=ON_DISK + storage)


def pooled(nodes):
    return POOL + hosting(VM, nodes=nodes, witness="cloud")


def volume(resiliency, nodes):
    disks = f"virtual_disks = [{{name = 'V', resiliency = '{resiliency}'}}]\n"
    return disks + pooled(nodes)


def two_subnets(operator):
    addresses = "".join(
        f"{{name = '{n}', kind = 'ip-address', subnet = '{n}'}}, " for n in ("East", "West")
    )
    text = hosting(
        role(resource=f"depends_on = '[East] {operator} [West]'", others=addresses), nodes="A B"
    )
    return (
        text.replace('site = "East"', "subnets = ['East', 'West']")
        .replace('site = "West"', "subnets = ['West']")
        .replace("sites = ['East', 'West']", "")
    )


# Each row has rule ids, a cluster, a property with its verdict, steps, and all their outcomes.
CASES = [
    ("Q1", cluster("ABC", None, "2008"), proved(CRASH), "crash A", {"BC"}),
    ("Q1 Q7 P4", cluster("AB", None, "2008"), refuted(CRASH), "crash A", {""}),
    ("Q2", cluster("AB", "disk"), proved("no-split-brain"), "split A", {"A", "B"}),
    ("Q3", cluster("ABC", "disk-only"), proved(STEPS), "crash A,B", {"C"}),
    ("Q3 P13", cluster("AB", "disk-only"), refuted("survives-witness(1)"), "lose-witness", {""}),
    ("Q4", cluster("AB", "share"), proved("joiner-is-current"), "crash B; start B; crash A", {"B"}),
    ("Q5", cluster("AB", "disk", "2008"), proved(STEPS), OUTDATED, {"B"}),
    ("Q5 P8", cluster("AB", "share", "2008"), refuted(STEPS), OUTDATED, {"B", ""}),
    ("Q6 Q8", cluster("ABC"), proved("all-join"), "crash A,B; start A,B", {"ABC"}),
    (
        "Q9",
        cluster("ABC", None, "2008"),
        proved("planned-stop-keeps-quorum"),
        "stop A; stop B",
        {"BC"},
    ),
    ("Q9", cluster("AB", None, "2008"), refuted(STEPS), "shutdown A", {""}),
    ("Q10 Q12", cluster("ABC", "disk"), proved("last-man-stands"), "crash A; crash B", {"C"}),
    ("Q11", cluster("ABC", "disk"), refuted(STEPS), "crash A,B", {""}),
    ("Q12", cluster("AB CD"), proved("tie-is-broken"), "split East", {"AB", "CD"}),
    ("Q13 P9", cluster("AB", "disk"), refuted(STEPS), "crash A; lose-witness", {""}),
    ("Q14 P4", cluster("AB"), refuted(CRASH), "crash A", {"B", ""}),
    ("Q14", cluster("AB"), proved("last-man-stands-by-plan"), "stop A", {"B"}),
    ("Q15", cluster("ABC"), proved("force-outranks"), "crash A,B; force C", {"C"}),
    (
        "Q16",
        cluster("ABC", None, "2008"),
        proved("force-ends"),
        "crash A,B; force C; start A; crash A",
        {""},
    ),
    ("Q17", cluster("ABC"), refuted(STEPS), "crash A,B,C; start-prevented A,B", {""}),
    (
        "Q18",
        cluster("ABC"),
        proved("overruled-side-gives-way"),
        "isolate C; force C; heal",
        {"ABC"},
    ),
    ("P2", cluster("ABC"), refuted("no-split-brain-if-forced"), "isolate C; force C", {"AB+C"}),
    (
        "P3",
        cluster("ABC", None, "2008"),
        refuted(STEPS),
        "crash A,B; isolate C; force C; start A,B",
        {"AB+C"},
    ),
    (
        "Q19",
        f"campus = true\n{POOL}" + cluster("AB CD", "cloud", "2025", more=VM),
        proved(STEPS),
        "lose-site East; crash C",
        {"D:D"},
    ),
    (
        "Q20",
        cluster("AB CD", quorum="preferred_site = 'West'"),
        proved(STEPS),
        "lose-site East",
        {"CD"},
    ),
    ("Q20", cluster("AB CD"), refuted(STEPS), "lose-site East", {"CD", ""}),
    (
        "P5",
        cluster("A B", "share", on="site = 'East'"),
        refuted("survives-site(1)"),
        "lose-site East",
        {""},
    ),
    ("P7", cluster("ABC", "disk", "2008"), refuted(STEPS), "lose-witness; crash A", {""}),
    ("P18", BACKUP, refuted(CRASH), "crash A", {""}),
    (
        "P21",
        pooled("ABCDEFG"),
        proved(STEPS),
        "crash F,G",
        {"ABCDE:A"},
    ),
    ("P21 SD1", pooled("ABCDEFG"), refuted(STEPS), "crash E,F,G", {"ABCD:-"}),
    ("SD1", volume("two-way-mirror", "ABCDE"), refuted(STEPS), "crash D,E", {"ABC:-"}),
    ("SD1", volume("simple", "ABC"), refuted(CRASH), "crash C", {"AB:-"}),
    ("SD2", pooled("AB"), proved(CRASH), "crash A", {"B:B"}),
    ("M2 P12", cluster("ABC"), proved("members-connected"), "cut B C", {"AB", "AC"}),
    ("M3", hosting(ON_DISK), proved("no-dual-activity"), "isolate A", {"BC:B"}),
    ("M3", hosting(role()), refuted("no-dual-activity"), "isolate A", {"BC:B!"}),
    ("M5", cluster("AB", "disk"), refuted(STEPS), "crash B; start B; " * 3 + "crash A", {"B", ""}),
    ("M6", hosting(role()), proved("paused-takes-nothing"), "drain B; crash A", {"BC:C"}),
    (
        "M6",
        hosting(role(), nodes="AB"),
        proved("paused-takes-nothing"),
        "drain B; crash A",
        {"B:-"},
    ),
    (
        "M7",
        replicas("AB"),
        refuted("no-dual-activity-after-freeze"),
        "freeze A; thaw A",
        {"ABC:B!"},
    ),
    (
        "M8",
        cluster("AB", None, "2008"),
        refuted("survives-stalled-disk"),
        "stall-disk A",
        {"AB", ""},
    ),
    ("M9", HOST, proved("survives-kill"), "kill clussvc on A for good", {"B"}),
    ("M9", HOST, refuted(CRASH), "crash A", {""}),
    ("L1", replicas("AB", 10000), proved("no-dual-activity"), "isolate A", {"BC:B"}),
    ("L1", replicas("AB", 60000), refuted("no-dual-activity"), "isolate A", {"BC:B!"}),
    ("L2", replicas("AC"), (BACK, "proved on condition"), "crash A", {"BC:C"}),
    ("L2", replicas("A"), refuted(BACK), "crash A", {"BC:-"}),
    (
        "S1",
        THREE + serving("SQL Server", ON_VOLUME),
        proved("no-dual-activity"),
        "isolate A",
        {"BC:B"},
    ),
    (
        "S2",
        THREE + serving("Scale Out File Server", ON_VOLUME),
        ("right-owner", "proved on condition"),
        "isolate A",
        {"BC:B"},
    ),
    (
        "L8",
        replicas("AB") + "required_synchronized_secondaries_to_commit = 1",
        refuted("can-commit-after-crash"),
        "crash A",
        {"BC:-"},
    ),
    (
        "SR1",
        replicated("synchronous"),
        ("data-in-reach", "proved on condition"),
        "lose-site East",
        {"B:B"},
    ),
    ("SR2", replicated("asynchronous"), refuted("data-in-reach"), "lose-site East", {"B:-"}),
    ("S3", on_instances(), (BACK, "proved on condition"), "crash A", {"BC:B"}),
    ("R3", two_subnets("and"), refuted(BACK), "crash A", {"B:-"}),
    ("R4", two_subnets("or"), proved(BACK), "crash A", {"B:B"}),
    ("R6 F1", hosting(ON_DISK), proved("not-left-failed"), "fail G", {"ABC:B"}),
    (
        "R6",
        hosting(role(resource="restart = 'restart'")),
        refuted("not-left-failed"),
        "fail G",
        {"ABC:-"},
    ),
    (
        "G3",
        hosting(role("failover_threshold = 0")),
        refuted("not-left-failed"),
        "fail G",
        {"ABC:-"},
    ),
    ("G4 F2", hosting(role(owners="AC")), proved("next-owner"), "crash A", {"BC:C"}),
    ("G4 P10", hosting(role(owners="C")), proved(BACK), "crash C", {"AB:A"}),
    ("G5", hosting(role(resource="possible_owners = ['A']")), refuted(BACK), "crash A", {"BC:-"}),
    ("G6", rivals("ABC", "false"), proved("anti-affinity"), "crash A", {"BC:C"}),
    ("G6", rivals("AB", "false"), proved(BACK), "crash A", {"B:B"}),
    ("G6 P15", rivals("AB", "true"), refuted(BACK), "crash A", {"B:-"}),
    (
        "F3",
        hosting(role("failback = 'immediate'")),
        proved("failback-happens"),
        "reboot A",
        {"ABC:A"},
    ),
    ("F4", hosting(role(owners="AC")), proved("can-be-drained"), "drain A", {"ABC:C"}),
    (
        "2.3",
        cluster("AB", None, "2012 R2", quorum="lower_priority = 'A'"),
        proved(STEPS),
        "crash A",
        {"B"},
    ),
    ("2.4", cluster("AB", "cloud"), refuted(STEPS), OUTDATED, {"B", ""}),
    ("5.1", hosting(role("auto_start = false")), proved("started-by-hand"), "crash A", {"BC:-"}),
]


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES, ids=[f"{case[0]}: {case[3]}" for case in CASES])
@pytest.mark.usefixtures("without_fixes")
def test_check_and_what_if_follow_the_rule(tmp_path, case):
    _, text, (claim, verdict), steps, outcomes = case
    if claim == STEPS:
        text += f"[survives]\nwhat_if = [{{name = 's', steps = {steps.split('; ')}}}]"
    (path := tmp_path / "c.toml").write_text(text, "utf-8")
    report = quorate.check(path, claims=[claim], limits=Limits(60, 1))
    assert report.clusters[0].results[0].verdict == verdict
    assert summaries(quorate.what_if(path, steps.split("; "))) == outcomes


def test_every_rule_is_tested_or_listed_as_a_limit():
    page = (DOCS / "sources/wsfc.md").read_text("utf-8")
    manual = (DOCS / "extending/windows-inferences.md").read_text("utf-8")
    limits = manual.split("## Documented, but not fully modelled")[1].split("\n## ")[0]
    listed = re.findall(r"^\|(.*?)\|", limits, re.MULTILINE)
    covered = re.findall(RULE, " ".join([*listed, *(case[0] for case in CASES)]))
    assert {*covered} == {*re.findall(rf"\*\*({RULE})", page)}
