"""After a link or a failure domain is lost, the nodes that keep quorum can run the roles."""

import pytest

import quorate
from quorate.checker.deciding.batch import decide_batch
from quorate.checker.query import queries_about
from quorate.families.windows.membership import Mutant

pytestmark = pytest.mark.usefixtures("asked_once")

CUT, RISK = "can-run-after-cut(Main - DR)", "can-run-after-risk(Host)"
PARTITION = "can-run-after-partition(1)"
HOST = 'risks = [{ name = "Host", nodes = ["A", "B"] }]\n'
STORAGE = 'storage = [{ name = "Disk", sites = ["Main"] }]\n'
LINKS = 'links = [{ name = "L", sites = ["Main", "DR"] }, { name = "M", sites = ["Main", "DR"] }]\n'


def design(folder, settings="", owners="AB", votes=1):
    file = folder / "cluster.toml"
    file.write_text(f"""version = "2022"
sites = ["Main", {{ name = "DR", manual_failover = true }}]
nodes = [
    {{ name = "A", site = "Main" }},
    {{ name = "B", site = "Main" }},
    {{ name = "C", site = "DR", votes = {votes} }},
    {{ name = "D", site = "DR", votes = {votes} }},
]
quorum.mode = "node-and-cloud-majority"
witness.name = "W"
{settings}
[[groups]]
name = "Data"
resources = [{{ name = "Disk", kind = "Physical Disk", possible_owners = {[*owners]} }}]
""")
    return file


def claims(file):
    loaded = quorate.load(file)
    return {claim.name: claim for claim in loaded.family.claims(loaded.config)}


def marks(file, name):
    return {r.mark.value for r in quorate.check(file, claims=[name]).results if r.is_claim}


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "settings", "owners", "votes", "mark"),
    [
        (CUT, "", "AB", 1, "warning"),
        (CUT, "", "AB", 0, "pass"),
        (CUT, "", "AC", 1, "pass"),
        (CUT, STORAGE, "AC", 1, "warning"),
        (CUT, "survives.cut = 1", "AB", 1, "fail"),
        (CUT, "survives.partition = 1", "AB", 1, "fail"),
        (PARTITION, "survives.partition = 1", "AB", 1, "fail"),
        (PARTITION, "survives.partition = 1", "AB", 0, "pass"),
        (RISK, HOST, "AB", 1, "fail"),
        (RISK, HOST, "AC", 1, "pass"),
        (RISK, LINKS + 'risks = [{ name = "Host", links = ["L", "M"] }]', "AB", 1, "fail"),
    ],
)
@pytest.mark.usefixtures("without_fixes")
def test_quorum_is_not_enough(tmp_path, *, name, settings, owners, votes, mark):
    assert marks(design(tmp_path, settings, owners, votes), name) == {mark}


@pytest.mark.parametrize(
    ("name", "settings", "owners"),
    [
        (CUT, LINKS, "AB"),
        (RISK, 'risks = [{ name = "Host", sites = ["Main"] }]', "AB"),
    ],
)
def test_a_declared_outage_or_a_redundant_link_is_not_checked(tmp_path, name, settings, owners):
    assert name in claims(design(tmp_path, HOST))
    assert name not in claims(design(tmp_path, settings, owners))


def test_the_only_role_is_no_standby_even_in_a_manual_site(tmp_path):
    assert {CUT, "can-run-without-site"} <= {*claims(design(tmp_path, "", "CD"))}


@pytest.mark.slow
@pytest.mark.parametrize(("sides", "expected"), [("Main DR", {"accepted"}), ("A", {"fail"})])
@pytest.mark.usefixtures("without_fixes")
def test_one_partition_can_be_accepted(tmp_path, sides, expected):
    entry = f'claim = "{PARTITION}", group = "Data", fault = "partition {sides}", reason = "known"'
    file = design(tmp_path, f"survives.partition = 1\naccept = [{{ {entry} }}]")
    assert marks(file, PARTITION) - {"pass"} == expected


@pytest.mark.slow
def test_the_proof_has_a_cover_a_mutant_and_a_certificate(tmp_path):
    file = design(tmp_path, STORAGE, "AC", votes=0)
    claim = claims(file)[CUT].with_mutants(Mutant.RUNS_WITHOUT_QUORUM)
    queries = queries_about(claim, thorough=True)
    verdicts = [r.verdict for query in queries for r in decide_batch([query], 60, certify=False)]
    assert verdicts == ["proved", "refuted", "reached"]
    quorate.check(file, claims=[CUT], output=tmp_path / "out")
    assert quorate.recheck(tmp_path / "out").exit_code == 0


@pytest.mark.slow
@pytest.mark.usefixtures("without_fixes")
def test_the_counterexample_names_the_fault_the_role_and_its_owners(tmp_path):
    results = quorate.check(design(tmp_path, HOST), claims=[RISK]).results
    assert [r.run.outline.conclusion[0] for r in results if r.counterexample] == [
        (
            "If Host fails, Data can go offline: C and D keep quorum, but only A and B can run it "
            "automatically."
        )
    ]
