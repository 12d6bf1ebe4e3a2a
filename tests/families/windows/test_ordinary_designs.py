"""Ordinary designs are decided, and each mistake gives one finding with a good fix."""

from pathlib import Path

import pytest

import quorate
from quorate.analysis.check import check_inputs
from quorate.checker.parallel.run import Limits
from quorate.checker.results import Mark
from quorate.errors import InputError
from quorate.families.windows.config.resources import _REQUIRED_PROVIDERS, ResourceKind
from quorate.inputs.loading import Inputs, read_one
from tests.families.windows.ordinary_designs import ALL_MISTAKES, design, design_with
from tests.sweeping import more

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once")]

DESIGNS = Path(__file__).parents[2] / "testdata" / "designs"


def checked(path):
    """Check a design, and build the diagram of every failure."""
    inputs = Inputs([read_one([path], None)])
    [cluster] = check_inputs(inputs, limits=Limits(processes=1), plain=True).clusters
    for result in cluster.results:
        if result.mark is Mark.FAIL and (run := cluster.report.run_of(result)):
            assert result.title in run.picture()
    return cluster


@pytest.mark.parametrize("seed", [4, *more(seed for seed in range(200) if seed != 4)])
def test_a_generated_design(tmp_path, seed):
    generated, path = design(seed), tmp_path / "design.toml"
    path.write_text(generated.text, encoding="utf-8")
    cluster = checked(path)
    report = cluster.report.by_cause
    undecided = [result for result in cluster.results if result.is_undecided]
    if "both_addresses" in generated.mistakes:
        # The role cannot start anywhere, so an outcome withdraws the proof about a lost link.
        undecided = [r for r in undecided if "on which the role cannot start" not in r.reason]
    # Windows requires some types to depend on a disk, so their role is not modelled without it.
    unmodelled = {
        group.name
        for group in cluster.loaded.config.cluster.groups
        for resource in group.resources
        if ResourceKind.DISK in _REQUIRED_PROVIDERS.get(resource.kind, ())
        if not any(name.startswith("Disk") for name in group.below(resource.name))
    }
    assert {result.claim.about for result in undecided} == unmodelled
    assert all("dependency that Windows requires" in result.reason for result in undecided)
    assert not report.marked(Mark.UNKNOWN)
    assert len(report.findings) <= 5
    failures = report.marked(Mark.FAIL)
    # A failure that needs the fixes of both mistakes is a finding of its own, but no new cause.
    fixes = [{*failure.fix.changes} for failure in failures]
    causes = [fix for fix in fixes if fix.difference(*(part for part in fixes if part < fix))]
    assert bool(generated.mistakes) <= len(causes) <= len(generated.mistakes)
    assert all(failure.fix.is_verified for failure in failures)
    for name, mistake in generated.mistakes.items():
        assert not mistake.is_present(cluster.advice.repairs[0].config), name


@pytest.mark.parametrize("seed", [0, *more(range(1, 6))])
@pytest.mark.parametrize("plant", ALL_MISTAKES)
def test_the_arrow_points_at_a_planted_mistake_and_the_first_fix_removes_it(tmp_path, plant, seed):
    generated, path = design_with(plant, seed), tmp_path / "design.toml"
    path.write_text(generated.text, encoding="utf-8")
    cluster, mistake = checked(path), generated.mistakes[plant.__name__]
    assert mistake.is_present(cluster.loaded.config)

    [failure] = cluster.report.by_cause.marked(Mark.FAIL)
    without_fixes = [result.place for result in cluster.results if result.mark is Mark.FAIL]
    places = map(str, (failure.place, *without_fixes))
    assert [place for place in places if f": {mistake.key}" not in place] == []

    conditions = [limit.text for result in cluster.results for limit in result.qualifiers]
    assert [text for text in conditions if text.startswith("it ")] == []

    repair = cluster.advice.repairs[0]
    assert failure.fix.is_verified
    assert not mistake.is_present(repair.config)
    assert repair.config.cluster.node_names == cluster.loaded.config.cluster.node_names
    assert repair.diff
    assert repair.commands.make
    assert repair.commands.undo


def test_a_missing_address_does_not_hide_the_missing_node():
    report = checked(DESIGNS / "one-subnet.toml").report
    quorum, address = report.by_cause.findings
    assert quorum.fix.changes[0] == "add the node N4 in Two"
    assert address.text == "If G2 moves to N3, its IP address cannot come online."
    assert "a new IP address in subnet 10.2.0.0/24" in address.fix.changes[0]
    assert all(name in address.also for name in ("can-run-without-site", "owner-without-subnet"))
    assert report.tally.startswith("2 failures")
    assert len(report.to_json()["findings"]) == 2 + len(address.effects) + len(quorum.effects)


def test_a_node_is_moved_before_another_is_bought():
    [failure] = checked(DESIGNS / "one-ups.toml").report.marked(Mark.FAIL)
    assert failure.fix.changes == ("move ERP-N2 from UPS A to a failure domain of its own",)


def written(path, tables="", role="", server=""):
    (path / "c.toml").write_text(
        f"""version = "2022"
        nodes = ["A", "B", "C"]
        quorum.mode = "node-majority"
        {tables}
        [[groups]]
        name = "Files"
        {role}
        resources = [
          {{ name = "disk", kind = "disk" }},
          {{ name = "server", depends_on = "[disk]", writes_to = ["disk"], {server} }},
        ]""",
        encoding="utf-8",
    )
    return path / "c.toml"


def test_warnings_with_one_cause_are_one_finding_in_a_pass(tmp_path):
    role = 'preferred_owners = ["C", "A"]\nfailback = "immediate"'
    report = checked(written(tmp_path, role=role, server='possible_owners = ["A", "B"]')).report
    [merged] = (finding for finding in report.by_cause.findings if finding.effects)
    assert {*merged.ids, *merged.effects[0].ids} == {"preferred-owners-usable", "can-fail-back"}
    assert report.mark is Mark.PASS


@pytest.mark.parametrize(("seconds", "changes"), [*more([(60, 1)]), (30, 2)])
def test_a_failure_does_not_hide_the_fix_for_an_objective(tmp_path, seconds, changes):
    path = written(
        tmp_path,
        f"heartbeats.same_subnet_threshold = 30\nobjectives.takeover = {seconds}",
        server='possible_owners = ["A"]',
    )
    cluster = checked(path)
    failures = cluster.report.by_cause.marked(Mark.FAIL)
    assert [len(failure.fix.changes) for failure in failures] == [1] * changes
    assert not cluster.advice.not_helped


@pytest.mark.parametrize(
    ("name", "fix"),
    [
        ("unmodelled-role", "add a file share witness"),
        ("unusable-failback", "make every node a possible owner of R"),
        ("two-leases", "raise SameSubnetThreshold to 31 and CrossSubnetThreshold to 31"),
    ],
)
def test_the_only_failure_gets_this_fix(name, fix):
    [failure] = checked(DESIGNS / f"{name}.toml").report.by_cause.marked(Mark.FAIL)
    assert failure.fix.changes[0] == fix


def test_an_objective_is_listed_under_the_fix_that_meets_it():
    report = checked(DESIGNS / "two-roles-and-objective.toml").report.by_cause
    [failure] = (finding for finding in report.findings if "takeover-objective" in finding.also)
    assert "owner of Pinned" in failure.fix.text


@pytest.mark.parametrize(("owners", "exit_code"), [('"A","B","C"', 0), ('"A","B"', 1)])
def test_compare_excuses_only_the_loss_of_another_replicas_node(tmp_path, owners, exit_code):
    before, after = DESIGNS / "shared-replica-node.toml", tmp_path / "after.toml"
    text = before.read_text("utf-8").replace('owners = ["A","B","C","D"', f"owners = [{owners}")
    after.write_text(text, encoding="utf-8")
    assert quorate.compare(before, after, limits=Limits(processes=1)).exit_code == exit_code


def test_a_first_attempt_gets_one_error_for_each_mistake():
    with pytest.raises(InputError) as refused:
        checked(DESIGNS / "first-attempt.toml")
    version, quorum, _, _, sites = (e.reason for e in (refused.value, *refused.value.others))
    assert "did you mean 'version'" in version
    assert 'mode = "Majority"' in quorum
    assert "sites = [" in sites


def test_a_missing_path_to_the_witness_disk_is_restored():
    cluster = checked(DESIGNS.parents[2] / "diagrams" / "clusters" / "disk-path.toml")
    assert cluster.advice.repairs[0].decisions == ("let every node reach the witness",)
