"""Resources must recover from the loss of a site, a failure domain, a link or the network."""

import pytest

import quorate
from quorate.checker.deciding.solve import solve
from quorate.checker.selection import Selection
from quorate.families.pacemaker.claims import claims_of

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

SITE, RISK = "comes-back-after-site", "comes-back-after-risk(Rack)"
LINK = "comes-back-after-link(East - West)"
PARTITION = "comes-back-after-partition"
TOPOLOGY = """sites = ["East", "West"]
nodes = [
    { name = "a", site = "East" }, { name = "b", site = "East" },
    { name = "c", site = "West" }, { name = "d", site = "West" }, { name = "e", site = "West" },
]
risks = [{ name = "Rack", nodes = ["a", "b"] }]
"""


def files(folder, banned, settings="", fenced="abcde", *, commands=(), topology=TOPOLOGY):
    lines = ["pcs cluster setup lab a b c d e --start", "pcs resource create db Dummy"]
    lines.append(f"pcs constraint location db avoids {' '.join(banned)}")
    lines += (
        f"pcs stonith create fence-{node} fence_apc_snmp ip=192.0.2.{n} pcmk_host_list={node}"
        for n, node in enumerate(fenced, 1)
    )
    (folder / "build.sh").write_text("\n".join([*lines, *commands]) + "\n")
    (folder / "sites.toml").write_text(topology + settings)
    return folder / "build.sh", folder / "sites.toml"


def checked(paths, *names, output=None):
    report = quorate.check(paths[0], supplement=paths[1], claims=names, output=output)
    return [result for result in report.results if result.is_claim]


@pytest.mark.parametrize(
    ("settings", "link"), [("", "warning"), ("survives.partition = 1", "fail")]
)
def test_the_nodes_with_quorum_may_not_run_the_resource(tmp_path, settings, link):
    results = checked(files(tmp_path, "cde", settings), SITE, RISK, LINK)
    assert {r.claim.name: r.mark.value for r in results} == {SITE: "fail", RISK: "fail", LINK: link}
    assert results[0].run.outline.conclusion[0].startswith("If Rack fails, db can stay stopped")


def test_a_node_that_cannot_be_fenced_blocks_recovery(tmp_path):
    [result] = checked(files(tmp_path, "e", fenced="bcde"), RISK)
    assert result.run.outline.conclusion[0].endswith("a cannot be fenced.")


@pytest.mark.parametrize(("site", "mark"), [("East", "accepted"), ("West", "fail")])
def test_one_site_can_be_accepted(tmp_path, site, mark):
    entry = f'accept = [{{ claim = "{SITE}", fault = "lose-site {site}", reason = "known" }}]'
    results = checked(files(tmp_path, "cde", entry), SITE)
    assert [r.mark.value for r in results if r.counterexample] == [mark]


@pytest.mark.parametrize("name", [SITE, PARTITION])
def test_a_proof_has_a_condition_a_certificate_a_mutant_and_a_cover(tmp_path, name):
    paths = files(tmp_path, "de", "survives.partition = 1")
    [result] = checked(paths, name, output=tmp_path / "out")
    assert any("fence devices still respond" in limit.text for limit in result.qualifiers)
    assert quorate.recheck(tmp_path / "out").exit_code == 0
    loaded = quorate.load(*paths)
    selection = Selection(loaded.family, loaded.config, (name,), mutants=True)
    assert [r.as_expected for r in solve(selection, quorate.Limits(processes=1))] == [True] * 3


WEB = "pcs resource create web Dummy"


@pytest.mark.parametrize(
    ("commands", "is_standby"),
    [
        ([], False),
        ([WEB], True),
        ([f"{WEB} --disabled"], False),
        ([f"{WEB} clone"], False),
        ([f"{WEB} clone", "pcs constraint location web-clone avoids a b"], True),
        ([WEB, "pcs constraint colocation add web with db"], False),
    ],
)
def test_a_standby_needs_a_service_outside_the_manual_site(tmp_path, commands, is_standby):
    topology = TOPOLOGY.replace('["East",', '[{ name = "East", manual_failover = true },')
    loaded = quorate.load(*files(tmp_path, "cde", commands=commands, topology=topology))
    names = {claim.name for claim in claims_of(loaded.config) if claim.about == "db"}
    assert names & {SITE, LINK} == (set() if is_standby else {SITE, LINK})


@pytest.mark.parametrize(
    ("banned", "times", "mark"),
    [("abc", 1, "fail"), ("ab", 1, "pass"), ("abc", 2, "fail"), ("ab", 2, "pass")],
)
def test_a_required_partition_must_leave_a_node_for_the_resource(tmp_path, banned, times, mark):
    paths = files(tmp_path, banned, f"survives.partition = {times}", topology="")
    [result] = checked(paths, PARTITION)
    assert result.mark.value == mark
    if times > 1:
        [repeated] = checked(paths, f"{PARTITION}({times})")
        assert repeated.mark.value == mark
    if mark == "fail":
        assert result.run.outline.conclusion[0].startswith('After "partition a,b,c d,e", db can')


@pytest.mark.parametrize(("banned", "mark"), [("cd", "fail"), ("d", "pass")])
def test_either_half_may_keep_the_qdevice(tmp_path, banned, mark):
    device = "pcs quorum device add model net host=192.0.2.9 algorithm=ffsplit"
    script, settings = files(
        tmp_path, banned, "survives.partition = 1", "abcd", commands=[device], topology=""
    )
    script.write_text(script.read_text().replace("e --start", "--start"))
    [result] = checked((script, settings), PARTITION)
    assert result.mark.value == mark


def test_too_many_partitions_are_unknown(tmp_path):
    script, settings = files(tmp_path, "a", "survives.partition = 1", "abcdefghij", topology="")
    script.write_text(script.read_text().replace("--start", "f g h i j --start"))
    [result] = checked((script, settings), PARTITION)
    assert result.mark.value == "unknown"


@pytest.mark.parametrize(("banned", "mark"), [("cde", "fail"), ("de", "pass")])
def test_a_failure_domain_is_checked_although_crashes_are_not(tmp_path, banned, mark):
    [result] = checked(files(tmp_path, banned, "survives.crash = 0"), RISK)
    assert result.mark.value == mark
