"""Advice and notes follow Microsoft's designs, and offer nothing that is not supported."""

import pytest

from quorate.families.windows.advice.decisions import Option, manual_failover, with_settings
from quorate.families.windows.advice.group_decisions import about_group, stateless_roles
from quorate.families.windows.readers import parse_native
from quorate.families.windows.readers.doubts import doubts
from tests.families.windows.advice.advising import (
    advice_for,
    of_groups,
    of_quorum,
    one_decision_away,
    patched,
)

pytestmark = pytest.mark.usefixtures("asked_once")

PAIR = 'nodes = ["A", "B"]\nquorum.mode = "node-majority"\n'


def read(text):
    return parse_native(text, "cluster.toml").cluster


def two_sites(votes=0, witness="Main", manual="true", kind="file-share"):
    return f"""
version = "2022"
sites = ["Main", {{ name = "DR", manual_failover = {manual} }}]
nodes = [
    {{ name = "S1", site = "Main" }},
    {{ name = "S2", site = "Main" }},
    {{ name = "S3", site = "DR", votes = {votes} }},
    {{ name = "S4", site = "DR", votes = {votes} }},
]
quorum.mode = "node-and-{kind}-majority"
witness.site = "{witness}"
"""


def role(name, kind, *owners, settings=""):
    limit = f"possible_owners = {[*owners]}\n" if owners else ""
    resource = f'[[groups.resources]]\nname = "{name}"\nkind = "{kind}"\n{limit}'
    return f'[[groups]]\nname = "{name}"\n{settings}\n{resource}'


def replicas(*nodes):
    return role(
        "AG", "SQL Server Availability Group", settings=f"automatic_failover_set = {[*nodes]}"
    )


@pytest.mark.parametrize(
    ("text", "ids"),
    [
        (two_sites(), set()),
        (two_sites(kind="disk"), set()),
        (two_sites(votes=1), {"votes-in-manual-site"}),
        (two_sites(witness="DR"), {"witness-with-nodes"}),
        (two_sites(manual="false"), {"witness-with-nodes", "nodes-without-vote"}),
        (two_sites() + replicas("S1", "S3"), {"nodes-without-vote"}),
    ],
    ids=["recommended", "disk", "votes", "witness", "automatic", "failover target"],
)
def test_notes_doubt_only_what_departs_from_the_declared_design(text, ids):
    assert {remark.id for remark in doubts(read(text))} == ids


@pytest.mark.parametrize("manual", ["true", "false"])
def test_only_manual_failover_moves_the_votes_and_the_witness_to_one_site(manual):
    decisions = of_quorum(read(two_sites(votes=1, witness="DR", manual=manual)))
    prescribed = {"remove the votes of S3 and S4", "move the witness to Main"}
    assert prescribed & {*decisions} == (prescribed if manual == "true" else set())


@pytest.mark.slow
def test_a_witness_in_the_recovery_site_is_moved_to_the_main_site():
    assert advice_for(two_sites(witness="DR")).forgotten.decisions == ("move the witness to Main",)


@pytest.mark.slow
def test_the_first_advice_is_the_whole_design_for_manual_failover():
    first = advice_for(two_sites(votes=1, witness="DR")).repairs[0]
    assert first.decisions == ("remove the votes of S3 and S4", "move the witness to Main")


@pytest.mark.parametrize(
    ("roles", "decisions"),
    [
        (
            role("I1", "SQL Server", "S1", "S2")
            + role("I2", "SQL Server", "S3", "S4")
            + replicas("S1"),
            [],
        ),
        (
            role("I1", "SQL Server", "S1") + role("I2", "SQL Server", "S2") + replicas("S1"),
            ["give AG an asynchronous replica on S4"],
        ),
        (role("I1", "SQL Server", "S1") + replicas("S2"), []),
        (role("I1", "SQL Server", "S1") + replicas("S1"), ["make S2 a possible owner of I1"]),
        (role("I1", "SQL Server", "S1"), ["make every node a possible owner of I1"]),
        (role("AG", "SQL Server Availability Group", "S1"), []),
        (role("I1", "SQL Server", "S1") + role("AG", "SQL Server Availability Group", "S2"), []),
    ],
    ids=[
        "two sites",
        "one site",
        "standalone",
        "free node",
        "no replicas",
        "unknown replicas",
        "owner",
    ],
)
def test_no_decision_lets_two_replicas_meet_on_a_node(roles, decisions):
    assert [*of_groups(read(two_sites() + roles))] == decisions


def test_a_replica_is_offered_in_each_failure_domain():
    text = (
        PAIR.replace('"B"', '"B", "C", "D"')
        + 'risks = [{ name = "host", nodes = ["A", "B", "D"] }]\n'
    )
    imported = parse_native(text + replicas("A", "B"), "cluster.toml")
    decisions = about_group(imported.cluster, *imported.cluster.groups, imported.exposure.risks)
    assert [decision.text[-4:] for decision in decisions] == ["on C", "on D"]


NESTED = 'pool = "P"\nvirtual_disks = [{ name = "V", resiliency = "nested" }]\n'
SIXTEEN = f'nodes = {[f"N{number}" for number in range(16)]}\nquorum.mode = "node-majority"\n'


@pytest.mark.parametrize(
    ("setting", "rest", "unsupported"),
    [
        ('version = "2012 R2"', PAIR, "cloud witness"),
        ('version = "2008 R2"', PAIR + "quorum.dynamic = false", "dynamic quorum"),
        ('version = "2008"', PAIR + role("VM", "Virtual Machine"), "Cluster Shared Volume"),
        ('pool = "P"', PAIR, "disk witness"),
        ('pool = "P"', SIXTEEN, "add the node"),
        ('pool = "P"', two_sites(votes=1, manual="false"), "add the node S5"),
        (NESTED, PAIR, "add the node"),
    ],
    ids=lambda value: value[:20],
)
def test_a_decision_is_offered_only_where_it_is_supported(setting, rest, unsupported):
    assert any(unsupported in text for text in one_decision_away(read(rest)))
    assert not any(unsupported in text for text in one_decision_away(read(f"{setting}\n{rest}")))


@pytest.mark.parametrize(
    "kind",
    ["SQL Server", "SQL Server Availability Group", "Virtual Machine", "File Server", "disk"],
)
def test_a_role_that_must_have_data_is_not_declared_stateless(kind):
    assert [*stateless_roles(read(PAIR + role("R", kind)))] == []


@pytest.mark.slow
def test_a_service_without_data_may_be_declared_stateless():
    text = PAIR.replace('"B"', '"B", "C"') + role("R", "Generic Service")
    offer = advice_for(text).forgotten
    assert offer.changes_promise
    assert read(patched(text, offer.diff)).groups[0].stateless


@pytest.mark.slow
@pytest.mark.parametrize("required", ["", "survives.cut = 1"], ids=["warning", "failure"])
def test_a_recovery_site_that_can_win_a_link_failure_loses_its_votes(required):
    text = two_sites(votes=1).replace('witness.site = "Main"', f'witness.name = "W"\n{required}')
    advice = advice_for(text + replicas("S1", "S2"))
    first = advice.repairs[0] if required else advice.forgotten
    assert first.decisions[0] == "remove the votes of S3 and S4"
    assert advice.not_helped == []


@pytest.mark.slow
def test_a_listener_gets_an_address_in_the_recovery_site():
    text = two_sites().replace('site = "Main" }', 'site = "Main", subnets = ["a"] }')
    text = text.replace("votes = 0", 'votes = 0, subnets = ["b"]')
    text += """
[[groups]]
name = "AG"
automatic_failover_set = ["S1", "S2"]
resources = [
    { name = "IP", kind = "IP Address", subnet = "a" },
    { name = "listener", kind = "Network Name", depends_on = "[IP]" },
    { name = "AG", kind = "SQL Server Availability Group", depends_on = "[listener]" },
]
"""
    after = read(patched(text, advice_for(text).repairs[0].diff))
    assert all(map(after.groups[0].is_whole_on, after.nodes))


@pytest.mark.parametrize("name", ["DAG1", "Mail"])
def test_the_cloud_option_of_any_cluster_without_roles_mentions_exchange(name):
    imported = parse_native(f'name = "{name}"\n{PAIR}', "cluster.toml")
    options = with_settings([Option(imported.cluster)], imported)
    [cloud] = (o.decisions[0] for o in options if o.texts == ("add a cloud witness",))
    assert "Exchange does not support a cloud witness" in cloud.rationale.guidance


@pytest.mark.parametrize(
    ("storage", "kind"),
    [
        (role("R", "disk"), "disk"),
        ('volumes = ["V"]', "disk"),
        (role("R", "disk", "A"), "file share"),
        ('volumes = ["V"]\nstorage = [{ name = "V", reached_by = ["A"] }]', "file share"),
        ('volumes = ["V"]\npool = "P"', "file share"),
        ("", "file share"),
    ],
)
def test_a_disk_witness_is_tried_first_if_all_nodes_share_disks(storage, kind):
    four = PAIR.replace('"B"', '"B", "C", "D"')
    assert next(iter(of_quorum(read(four + storage)))) == f"add a {kind} witness"
    assert next(iter(of_quorum(read(PAIR + storage)))) == "add a file share witness"


def test_manual_failover_leaves_no_automatic_partner_in_the_manual_site():
    cluster = read(two_sites(votes=1, manual="false") + replicas("S1", "S2", "S3"))
    sets = [d.make().groups[0].automatic_failover_set for d in manual_failover(cluster)]
    assert sets == [("S1", "S2"), ("S3",)]


@pytest.mark.slow
def test_a_partner_in_the_main_site_replaces_the_one_in_the_manual_site():
    text = two_sites(votes=1, manual="false") + replicas("S1", "S3")
    [manual] = (repair for repair in advice_for(text).repairs if repair.changes_promise)
    after = read(patched(text, manual.diff))
    assert after.groups[0].automatic_failover_set == ("S1", "S2")
    assert [node.votes for node in after.nodes] == [1, 1, 0, 0]


@pytest.mark.slow
def test_four_nodes_with_a_shared_volume_get_a_disk_witness_first():
    text = PAIR.replace('"B"', '"B", "C", "D"')
    advice = advice_for(text + 'version = "2008 R2"\nvolumes = ["V"]\nsurvives.crash = 2')
    assert advice.repairs[0].decisions == ("add a disk witness",)
