"""Moves by an operator, the preference for the same site, and faults during a drain."""

import re
from pathlib import Path

import pytest

from quorate.errors import InputError
from quorate.families.windows.family import Windows
from tests.cli import running
from tests.families.windows.test_volume_resiliency import cluster_file as pool_file, online_after
from tests.families.windows.what_if.clusters import answer, cluster_file, summaries

pytestmark = pytest.mark.slow

DR = Windows().examples()["availability-group-dr"].text
DR = DR.replace("SQL1", "A").replace("SQL2", "B").replace("SQL3", "C")
NO_ADDRESS = DR.replace('subnet = "10.2.0.0/24"', 'subnet = "10.1.0.0/24"')
FORCED = "lose-site Main; force C; force-move AG1 to C"
INSTANCES = Path(__file__).parents[4] / "proofs/windows/architectures/two-instances-and-group.toml"
ON_FCI2 = "lose-site Main; force SQL3; force-move AG1 to FCI2"


def role(name="G", preferred="A", owners="ABC", more=""):
    resource = f'{{name="{name} disk", kind="disk", possible_owners={[*owners]}}}'
    keys = f"preferred_owners={[*preferred]}\nresources=[{resource}]"
    return f'[[groups]]\nname="{name}"\n{keys}\n{more}\n'


def hosted_by(*hosts):
    short_forms = f'hosted_by = {[*hosts]}\nautomatic_failover_set = ["A", "B"]'
    return re.sub(r"replicas = [^]]*]", short_forms, DR)


APART = 'anti_affinity = ["x"]'
PEERS = role(more=APART) + role("Go to B", "B", "AB", APART)
SOFT = cluster_file("ABC", "cloud", more=PEERS)
STRICT = SOFT + "[failover]\nenforced_anti_affinity = true"


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        (FORCED, "C:C!"),
        (f"{FORCED}; start A,B", "ABC:C!"),
        (f"{FORCED}; start A,B; move AG1 to Main", "ABC:AB!"),
        (f"{FORCED}; start A,B; switchover A; crash A", "BC:B!"),
        (f"{FORCED}; start A,B; crash C", "AB:-!"),
        (f"{FORCED}; crash C; force C", "C:-!"),
        ("switchover C; drain C", "ABC:C"),
        ("switchover C; reboot C", "ABC:C"),
        ("switchover C; crash C; force-move AG1 to A; crash A", "B:-!"),
        ("move ag1 a; switchover", "ABC:B"),
        ("force-move AG1 to B; crash B", "AC:A"),
        ("lose-site Main; lose-witness; force A; force-move AG1 to A", "AC:A"),
        ("crash A; crash B; lose-witness; force A; force-move AG1 to A", "AC:A!"),
    ],
)
def test_a_recovery_drill(steps, expected):
    assert summaries(answer(DR, steps)) == {expected}


def test_a_forced_move_beside_a_running_primary_makes_two():
    result = answer(DR, "partition Main Recovery; force C; force-move AG1 to C")
    [outcome] = (outcome for outcome in result.outcomes if len(outcome.running) == 2)
    assert {violation.kind for violation in outcome.violations} == {"lost-write", "dual-activity"}


def test_the_listener_needs_an_address_in_the_recovery_site():
    assert summaries(answer(NO_ADDRESS, FORCED)) == {"C:-!"}


def test_a_move_back_names_what_the_operator_must_do_first():
    conditions = answer(DR, f"{FORCED}; start A,B; move AG1 to A").conditions
    assert "before step 5, you resume the suspended replicas of AG1" in conditions


def test_a_group_moves_between_an_instance_and_a_standalone_replica():
    group = 'name = "AG"\nhosted_by = ["G", "C"]\n'
    group += 'resources = [{name = "AG", kind = "SQL Server Availability Group"}]'
    instance = role(owners="AB").replace('kind="disk"', 'kind="SQL Server"')
    text = cluster_file("ABC", more=f"[[groups]]\n{group}\n{instance}")
    assert summaries(answer(text, "move AG to C")) == {"ABC:C"}
    assert summaries(answer(text, "move G to B")) == {"ABC:B"}
    assert summaries(answer(text, "move AG; move G to B; move AG to G")) == {"ABC:B"}
    with pytest.raises(InputError, match="already runs on the instance G"):
        answer(text, "move AG to B")
    with pytest.raises(InputError, match="G runs on another node"):
        answer(text, "move AG to C; move AG to B")


@pytest.mark.parametrize(
    ("steps", "nodes", "loses_data"),
    [
        ("move FCI1 to SQL1; fail FCI1", ["SQL2"], False),
        ("fail AG1", [], False),
        ("move AG1 to Recovery; crash SQL3", ["SQL4"], False),
        ("move AG1; lose-site Recovery", [], False),
        ("lose-site Main; force SQL1; force-move AG1 to FCI1", ["SQL1"], False),
        (ON_FCI2, ["SQL3", "SQL4"], True),
        (f"{ON_FCI2}; start SQL1,SQL2; move AG1 to FCI1", ["SQL1", "SQL2"], True),
    ],
)
def test_a_group_follows_the_instance_with_its_primary(steps, nodes, loses_data):
    [outcome] = answer(INSTANCES.read_text(encoding="utf-8"), steps).outcomes
    group = outcome.services[-1]
    assert group.runs is bool(nodes)
    assert not nodes or [*group.nodes] == nodes
    assert bool(outcome.violations) == loses_data


def test_a_forced_move_names_the_absent_votes_and_the_vote_to_add():
    [outcome] = answer(DR, FORCED).outcomes
    assert "absent: A and B" in dict(outcome.details)["Votes"]
    assert "NodeWeight to 1 on C" in dict(outcome.details)["Next step"]


def test_a_move_overrides_soft_anti_affinity():
    assert summaries(answer(SOFT, "move G to B")) == {"ABC:B"}
    assert summaries(answer(STRICT, "move G")) == {"ABC:C"}


def test_a_move_may_be_refused_in_only_some_outcomes():
    result = answer(cluster_file("AB", more=role(owners="AB")), "partition A B; heal; move G to B")
    assert summaries(result) == {"AB:B"}
    assert "refused" in result.course[-1]


@pytest.mark.parametrize(
    ("text", "steps", "reason"),
    [
        (DR, "lose-site Main; force-move AG1 to C", "the cluster is down"),
        (DR, "lose-site Main; force C; move AG1 to C", 'write "force-move AG1 to C"'),
        (DR, "crash B; move AG1 to B", "B is down"),
        (DR, "drain B; move AG1 to B", "B is paused"),
        (DR, "stop C; move AG1 to C", "C is not in a running cluster"),
        (DR, "force-move AG1 to Main", "needs one target"),
        (DR, "move AG1 to C --force", "a step of its own"),
        (DR, "move AG2 to A", "did you mean 'AG1'"),
        (DR, "move AG1 to A,B", "has one target"),
        (hosted_by("A", "B"), "force-move AG1 to C", "C hosts no replica"),
        (NO_ADDRESS, "move AG1 to C", "cannot come online"),
        (SOFT, "move G to A", "already runs on A"),
        (SOFT, "move Go to B to C", "not a possible owner of Go to B"),
        (SOFT, "force-move G to B", "not an availability group"),
        (SOFT, "switchover B", "several roles"),
        (STRICT, "move G to B", "anti-affinity is enforced"),
    ],
    ids=lambda value: "" if "\n" in value else value,
)
def test_an_impossible_move_is_refused(text, steps, reason):
    with pytest.raises(InputError, match=reason):
        answer(text, steps)


@pytest.mark.parametrize(
    ("preferred", "quorum", "steps", "expected"),
    [
        ("AB", "", "crash A", "BCD:B"),
        ("ABC", "", "drain A", "ABCD:B"),
        ("B", "", "fail G", "ABCD:A"),
        ("A", "", "drain B; crash A", "BCD:CD"),
        ("AC", "", "crash A", "BCD:BC"),
        ("A", 'preferred_site = "West"', "crash A", "BCD:BCD"),
    ],
)
def test_a_role_tries_its_own_site_first(preferred, quorum, steps, expected):
    text = cluster_file("AB CD", "cloud", quorum=quorum, more=role("G", preferred, "ABCD"))
    assert summaries(answer(text, steps)) == {expected}


@pytest.mark.parametrize(
    ("nodes", "steps", "online"),
    [
        (4, "drain N0; crash N1", {True}),
        (3, "drain N0; crash N1", {True, False}),
        (3, "drain N0; crash N1; crash N2", {False}),
        (2, "drain N0; crash N1; resume N0", {True, False}),
        (2, "drain N0; crash N1; start N1", {True}),
    ],
)
def test_the_drives_of_a_drained_node_may_or_may_not_count(nodes, steps, online):
    assert online_after(pool_file(nodes), *steps.split("; ")) == online


def test_another_family_names_its_own_step(tmp_path):
    running.quorate("init", "corosync-qdevice", "-o", "corosync.conf", cwd=tmp_path)
    result = running.quorate("what-if", "corosync.conf", "move web to node1", cwd=tmp_path)
    assert "moves only for Windows roles" in result.stdout
