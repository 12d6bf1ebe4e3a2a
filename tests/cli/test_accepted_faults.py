"""An [[accept]] entry with a fault hides no other failure, in any command."""

import re

import jsonschema
import pytest

import quorate
from benchmarks.databases import written
from quorate.checker.results import TRACE, Mark, result_schema
from quorate.checker.trace_lines import Families, Replayed
from quorate.errors import InputError
from quorate.report.html.audit import lines
from tests.families.corosync import clusters
from tests.families.deployment.test_ansible import AUTOBASE, KUBESPRAY
from tests.families.deployment.test_repositories import compose, etcd_services

pytestmark = pytest.mark.usefixtures("asked_once", "without_fixes")

LIMITS = quorate.Limits(processes=1)
SITE = "survives-site(1)"
CLUSTER = """name = "C"
version = "2022"
sites = ["East", "West"]
nodes = [
    { name = "A", site = "East" },
    { name = "B", site = "East" },
    { name = "C", site = "West" },
    { name = "D", site = "West" },
]
quorum.mode = "node-and-file-share-majority"
witness = { name = "share", site = "East" }
survives.any_two = false
"""
MOVED = CLUSTER.replace('"share", site = "East"', '"share", site = "West"')
SAFE = CLUSTER.replace('"share", site = "East"', '"share"')
PAIR = re.sub(r'.*"[BD]".*\n', "", CLUSTER).replace("2022", "2008 R2")
"""Complete checks and certificates of four nodes with dynamic quorum take much longer."""


def entry(fault, name=SITE, key="property"):
    scope = "" if fault is None else f'fault = "{fault}"\n'
    return f'[[accept]]\n{key} = "{name}"\n{scope}reason = "we know about {fault}"\n'


def role(name, *owners):
    return (
        f'[[groups]]\nname = "{name}"\npreferred_owners = {[*owners]}\n[[groups.resources]]\n'
        f'name = "{name} service"\nkind = "Generic Service"\npossible_owners = {[*owners]}\n'
    )


@pytest.fixture
def file(tmp_path):
    return tmp_path / "c.toml"


@pytest.fixture
def check(file):
    def report(text, *names, **options):
        file.write_text(text, encoding="utf-8")
        [checked] = quorate.check(file, claims=names, limits=LIMITS, **options).clusters
        return checked.report

    return report


def texts(report, mark):
    return " ".join(finding.text for finding in report.findings if finding.mark is mark)


@pytest.mark.slow
def test_the_other_faults_are_proved_and_certified_but_the_whole_property_is_not(check, file):
    folder = file.parent / "out"
    report = check(PAIR + entry("lose-site east"), output=folder)
    assert report.exit_code == 0
    assert 'The cluster survives the loss of a site, except for "lose-site East".' in report.proved
    rest, accepted = (result.to_json() for result in report.results if result.claim.name == SITE)
    assert (rest["verdict"], rest["except_faults"]) == ("proved on condition", ["lose-site East"])
    assert (accepted["verdict"], accepted["fault"]) == ("refuted", "lose-site East")
    for data in (rest, accepted):
        jsonschema.validate(data, {**result_schema(), "$defs": {"trace": TRACE}})
    assert Replayed(accepted["trace_line"], Families()).judged

    rechecked = quorate.recheck(folder / "certificates", against=file, complete=True)
    assert rechecked.exit_code == 0
    assert 'only if the fault is not "lose-site East"' in "".join(rechecked.lines())
    file.write_text(PAIR, encoding="utf-8")
    assert quorate.recheck(folder / "certificates", against=file).exit_code == 1


@pytest.mark.slow
def test_another_fault_fails_and_gets_its_own_suggestion(check):
    report = check(MOVED + entry("lose-site East"), SITE)
    assert report.exit_code == 1
    assert "West fails" in texts(report, Mark.FAIL)
    assert 'fault = "lose-site West"' in "".join(report.findings[0].remedies)
    assert '"lose-site East" matches no finding' in texts(report, Mark.WARNING)


@pytest.mark.slow
def test_an_entry_without_a_fault_accepts_everything_and_lists_what_it_covers(check):
    report = check(MOVED + entry(None, key="claim"), SITE)
    assert report.exit_code == 0
    assert 'currently covers "lose-site West".' in texts(report, Mark.ACCEPTED)


@pytest.mark.slow
def test_the_property_is_whole_again_once_the_accepted_fault_is_harmless(check):
    report = check(SAFE + entry("lose-site East"), f"{SITE} with lose-site East")
    assert ["the fault is" in result.verdict_text for result in report.results] == [False, True]
    assert "matches no finding" in texts(report, Mark.WARNING)


@pytest.mark.slow
def test_every_fault_can_be_accepted_each_with_its_own_reason(tmp_path):
    conf, settings = clusters.write(tmp_path, [1, 1]), tmp_path / "more.toml"
    steps = [f"crash {node}" for node in quorate.load(conf).config.names]
    entries = "".join(entry(step, "survives-crash(1)") for step in steps)
    settings.write_text(f"survives.isolation = 0\n{entries}", encoding="utf-8")
    [checked] = quorate.check(conf, supplement=settings, output=tmp_path / "out").clusters
    assert checked.report.exit_code == 0
    assert all(f"about {step}" in texts(checked.report, Mark.ACCEPTED) for step in steps)
    assert "crash" not in "".join(checked.report.proved) + texts(checked.report, Mark.WARNING)
    folder = tmp_path / "out" / "certificates"
    assert quorate.recheck(folder, against=conf, supplement=settings, complete=True).exit_code == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("name", "fault"),
    [
        ("comes-back-after-crash", "crash A"),
        ("can-be-drained", "drain A"),
        ("can-run-without-site", "lose-site East"),
    ],
)
def test_roles_that_differ_only_in_their_node_do_not_share_a_proof(check, name, fault):
    roles = role("One", "A") + role("Two", "C") + role("Three", "A")
    report = check(SAFE + roles + entry(fault, name), name)
    assert [r.title for r in report.results if r.mark is Mark.FAIL] == [f"{name} of Two"]
    assert [r.claim.about for r in report.results if r.accepted] == ["One", "Three"]


@pytest.mark.slow
def test_a_restricted_proof_does_not_meet_the_condition_of_another_proof(check):
    name = "can-run-without-site"
    report = check(CLUSTER + role("One", "A", "C") + entry("lose-site East"), SITE, name)
    [result] = (result for result in report.results if result.claim.name == name)
    assert "no site failure stops the cluster" in result.conditions


@pytest.mark.slow
def test_an_audit_does_not_carry_a_proof_to_a_cluster_that_accepts_less(tmp_path):
    for name, fault in (("a", "lose-site East"), ("b", "lose-site West")):
        (tmp_path / f"{name}.toml").write_text(PAIR + entry(fault), encoding="utf-8")
    assert quorate.audit(tmp_path, output=tmp_path / "out").exit_code == 1
    (tmp_path / "b.toml").unlink()
    assert quorate.audit(tmp_path, output=tmp_path / "out").exit_code == 0


@pytest.mark.slow
def test_an_audit_lists_the_covered_faults_in_the_names_of_each_cluster(tmp_path):
    sites = ("East", "North")
    written(tmp_path, {f"{s}.toml": PAIR.replace("East", s) + entry(None) for s in sites})
    audit = quorate.audit(tmp_path, output=tmp_path / "out")
    for site in sites:
        assert f'covers "lose-site {site}".' in " ".join(" ".join(lines(audit, tmp_path)).split())
        assert f"lose-site {site}" in (tmp_path / f"out/clusters/{site}.toml.html").read_text(
            "utf-8"
        )


def assert_each_fault_needs_its_entry(check, name, faults):
    for accepted, other in (faults, faults[::-1]):
        report = check(entry(accepted, name))
        assert report.exit_code == 1
        assert f'fault = "{other}"' in "".join(report.findings[0].remedies)
    assert check("".join(entry(fault, name) for fault in faults)).exit_code == 0


TWO_VOTERS = {
    "compose": (compose(etcd_services("a", "b")), "a b"),
    "kubespray": ({"hosts.ini": KUBESPRAY["hosts.ini"].replace("1:3", "1:2")}, "cp1 cp2"),
    "autobase": ({"inventory": AUTOBASE["inventory"].replace("1:3", "1:2")}, "db1 db2"),
    "corosync": ({}, ""),
}


@pytest.mark.slow
@pytest.mark.parametrize("kind", TWO_VOTERS)
@pytest.mark.parametrize(
    ("name", "step"), [("survives-crash(1)", "crash"), ("survives-reboot", "reboot")]
)
def test_accepting_one_of_two_voters_does_not_hide_the_other(tmp_path, kind, name, step):
    files, nodes = TWO_VOTERS[kind]
    if not files:
        nodes = " ".join(quorate.load(clusters.write(tmp_path, [1, 1])).config.names)

    def check(entries):
        settings = f'survives.in_order = [{{ faults = ["reboot"] }}]\n{entries}'
        written(tmp_path, files | {"c.with.toml": settings})
        return quorate.check(tmp_path, claims=[name], limits=LIMITS).reports[0]

    faults = [f"{step} {node}" for node in nodes.split()]
    assert_each_fault_needs_its_entry(check, name, faults)


@pytest.mark.slow
def test_accepting_the_reboot_of_one_windows_node_does_not_hide_the_other(check):
    pair = (
        'name = "C"\nversion = "2008"\nnodes = ["A", "B"]\nquorum.mode = "node-majority"\n'
        'survives.in_order = [{ faults = ["reboot"] }]\n'
    )
    name = "survives-reboot"
    assert_each_fault_needs_its_entry(
        lambda e: check(pair + e, name), name, ["reboot A", "reboot B"]
    )


@pytest.mark.parametrize(
    ("name", "typed", "normal"),
    [
        (SITE, " Lose-Site  'west' ", "lose-site West"),
        ("survives-partition(1)", "split West", "partition A,B C,D"),
        ("survives-cut", "cut c a", "disconnect A C"),
        ("survives-kill", "kill cluster service on a", "kill clussvc on A"),
        ("can-be-drained", "pause B", "drain B"),
    ],
)
def test_convert_keeps_the_fault(file, name, typed, normal):
    file.write_text(CLUSTER + entry(typed, name), encoding="utf-8")
    loaded = quorate.load(file)
    file.write_text(loaded.family.convert(loaded), encoding="utf-8")
    [accepted] = quorate.load(file).config.acceptances
    assert (accepted.claim, str(accepted.fault)) == (name, normal)


@pytest.mark.slow
@pytest.mark.parametrize("is_windows", [True, False])
@pytest.mark.parametrize(
    ("text", "message"),
    [
        (entry("crash A", "no-split-brain"), "not a property about a single fault"),
        (entry("crash A", "survives-crash(2)"), "not a property about a single fault"),
        ("survives.freeze = 2\n" + entry("freeze A", "survives-freeze"), "a single fault"),
        (entry("crash A", "survives-risk(rack)"), "already names its fault"),
        (entry("crash A"), 'another kind of fault; write "lose-site SITE"'),
        (entry("lose-site"), 'write "lose-site SITE"'),
        (entry("lose-sit East"), "did you mean 'lose-site'"),
        (entry("lose-site Eats"), "'Eats' is not a site"),
        (entry("crash Z", "survives-crash(1)"), "'Z' is not a node"),
        (entry("crash A") + 'claim = "x"\n', "keep only one"),
        (entry("crash A", "one-link", "note"), "use separate entries"),
    ],
)
def test_a_mistake_is_refused_at_its_line(file, is_windows, text, message):
    file.write_text(CLUSTER + text if is_windows else text, encoding="utf-8")
    paths = [file] if is_windows else [clusters.write(file.parent, [1, 1, 1]), file]
    with pytest.raises(InputError, match=message) as refusal:
        quorate.load(*paths)
    assert refusal.value.place.line
