"""The recovery drill and the required secondaries, each flawed design beside its sound twin."""

import json
from itertools import product

import pytest

from quorate.errors import InputError
from quorate.families.windows.claims import claims_about, claims_under
from quorate.families.windows.encoding import decode, encode
from quorate.families.windows.names import OF_COPIES
from quorate.families.windows.readers import native_text, parse_native
from tests.families.windows.recovery.designs import (
    ASYNCHRONOUS,
    BOTH,
    DRILL,
    LOCAL,
    SYNCHRONOUS,
    checked,
    cluster,
    group,
    instance,
    machine,
    outcome,
    saved,
)

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("asked_once", "without_fixes")]

PAIR = {"M1": "auto", "M2": "auto"}
SHORT = 'automatic_failover_set = ["M1", "M2"]'
VOLUME = 'volumes = ["Data"]'
POOL = f'{VOLUME}\npool = "P"'
APART = f"{VOLUME}\nfailover.enforced_anti_affinity = true"
RIVALS = [machine(name, keys='anti_affinity = ["x"]') for name in ("A", "B", "C")]
IN_ORDER = """volumes = ["Data", "Old"]
group_sets = [
    { name = "first", groups = ["DC"], trigger = "online" },
    { name = "second", groups = ["VM"], starts_after = ["first"] },
]"""
ORDERED = machine(), machine("DC", "Old", "survives.site = false")
INSTANCES = (
    instance(owners="M1 M2"),
    instance("Far", "Remote", owners="D1 D2"),
    group(SQL="sync", Far="async"),
)

SOUND = {
    "asynchronous disk": cluster(instance(), Data=ASYNCHRONOUS),
    "synchronous disk": cluster(instance(), Data=SYNCHRONOUS),
    "sites in the other order": cluster(
        instance(), Data='sites = ["DR", "Main"], replication = "async"'
    ),
    "one remote owner": cluster(instance(owners="M1 M2 D2"), Data=ASYNCHRONOUS),
    "asynchronous volume": cluster(machine(), machine("VM2"), top=VOLUME, Data=ASYNCHRONOUS),
    "pool in each site": cluster(machine(), top=POOL, Data=ASYNCHRONOUS),
    "remote replica": cluster(group(**PAIR, D2="async")),
    "short forms": cluster(group(f'{SHORT}\nhosted_by = ["M1", "M2", "D1"]')),
    "two instances": cluster(*INSTANCES, Data=LOCAL, Remote='sites = ["DR"]'),
    "reversed source": cluster(instance(), Data=f'{ASYNCHRONOUS}, source = "DR"'),
    "two rivals": cluster(*RIVALS[:2], top=APART, Data=ASYNCHRONOUS),
    "start order": cluster(*ORDERED, top=IN_ORDER, Data=BOTH, Old=ASYNCHRONOUS),
}
FLAWED = {
    "Data is stored only in Main": cluster(instance(), Data=LOCAL),
    "VM cannot be recovered": cluster(machine(), top=POOL, Data='sites = ["Main"]'),
    "D1 has no path": cluster(instance(), Data=f'{BOTH}, reached_by = ["M1", "M2"]'),
    "not a possible owner of SQL server": cluster(instance(owners="M1 M2"), Data=ASYNCHRONOUS),
    "outside the subnet of D1": cluster(instance(subnets="m"), Data=ASYNCHRONOUS),
    "outside the subnet of D2": cluster(group(subnets="m", **PAIR, D2="async")),
    "its only replicas are on M1 and M2": cluster(group(**PAIR)),
    "because Remote is stored only in Main": cluster(
        *INSTANCES, Data=LOCAL, Remote='sites = ["Main"]'
    ),
    "SQL cannot be recovered": cluster(
        INSTANCES[0], group("survives.site = false", SQL="sync", D1="async"), Data=LOCAL
    ),
    "keep it apart from B and C": cluster(*RIVALS, top=APART, Data=ASYNCHRONOUS),
    "it starts after DC": cluster(*ORDERED, top=IN_ORDER, Data=BOTH, Old=LOCAL),
    "more drives than its resiliency": cluster(
        machine(),
        top=f'{POOL}\nvirtual_disks = [{{ name = "Data", resiliency = "two-way-mirror" }}]',
    ),
}


def titles(text):
    read = parse_native(text, "c.toml")
    return [c.title for c in claims_about(read.cluster, read.requirements) if c.name in OF_COPIES]


@pytest.mark.parametrize("name", SOUND)
def test_a_sound_design_is_recovered(tmp_path, name):
    result = checked(saved(tmp_path, SOUND[name]), DRILL)
    assert result.exit_code == 0
    assert not any("usable copy" in text or "hosts a" in text for text in result.conditions)


@pytest.mark.parametrize("cause", FLAWED)
def test_a_flawed_design_fails_for_its_own_reason(tmp_path, cause):
    result = checked(saved(tmp_path, FLAWED[cause]), DRILL)
    assert result.exit_code == 1
    assert any(cause in finding.text for finding in result.findings)


@pytest.mark.parametrize(
    ("role", "key"),
    [(instance(), "[[storage]]"), (group(SHORT), "in replicas"), (machine(volume=""), "writes_to")],
    ids=["disk", "replicas", "files"],
)
def test_data_in_an_unknown_place_is_a_condition_that_names_the_key(tmp_path, role, key):
    result = checked(saved(tmp_path, cluster(role)), DRILL)
    assert result.exit_code == 0
    assert any(key in text for text in result.conditions)


@pytest.mark.parametrize(
    "text",
    [
        cluster(machine(volume=""), top=VOLUME, Data=LOCAL),
        cluster(machine(volume=""), top=VOLUME, Data=f'{BOTH}, reached_by = ["M1", "M2"]'),
        cluster(group(listener="M1 M2", **PAIR, D1="async")),
    ],
    ids=["no volume survives", "no path", "restricted listener"],
)
def test_an_assumption_that_the_files_contradict_is_unknown(tmp_path, text):
    assert checked(saved(tmp_path, text), DRILL).exit_code == 3


def test_only_exempt_roles_and_the_instances_of_replicas_have_no_drill():
    assert titles(cluster(instance(keys="survives.site = false"), Data=LOCAL)) == []
    assert titles(cluster(instance(), top="survives.site = 0", Data=LOCAL)) == []
    assert titles(SOUND["two instances"]) == [f"{DRILL} of AG"]


def test_a_manual_site_behind_two_automatic_sites_is_checked(tmp_path):
    text = FLAWED["its only replicas are on M1 and M2"].replace('["Main", {', '["Main", "Near", {')
    text = text.replace('"M2", site = "Main"', '"M2", site = "Near"')
    assert checked(saved(tmp_path, text), DRILL).exit_code == 1


def test_the_loss_of_the_main_site_can_be_accepted(tmp_path):
    entry = f'[[accept]]\nclaim = "{DRILL}"\nfault = "lose-site Main"\nreason = "We have backups."'
    assert checked(saved(tmp_path, cluster(instance(), entry, Data=LOCAL)), DRILL).exit_code == 0


@pytest.mark.parametrize(("storage", "exit_code"), [(SYNCHRONOUS, 0), (ASYNCHRONOUS, 1)])
def test_only_a_synchronous_copy_takes_over_by_itself(tmp_path, storage, exit_code):
    path = saved(tmp_path, cluster(instance(), manual=False, Data=storage))
    assert checked(path, "data-in-reach").exit_code == exit_code
    assert outcome(path, "lose-site Main")["roles"][0]["online"] is (exit_code == 0)
    assert checked(path, DRILL).exit_code == 0


@pytest.mark.parametrize(
    ("third", "required", "name", "step", "commits"),
    [
        ("async", 1, "after-crash", "crash M2", False),
        ("sync", 1, "after-crash", "crash M2", True),
        ("sync", 2, "after-crash", "crash D1", False),
        ("async", 1, "while-patching", "shutdown M1", False),
        ("sync", 1, "without-site", "lose-site DR", True),
        ("sync", 2, "without-site", "lose-site DR", False),
    ],
)
def test_a_primary_needs_its_required_secondaries(
    tmp_path, third, required, name, step, *, commits
):
    path = saved(tmp_path, cluster(group(required=required, **PAIR, D1=third)))
    assert checked(path, f"can-commit-{name}").exit_code == int(not commits)
    assert outcome(path, step)["roles"][0]["online"] is commits


@pytest.mark.parametrize(("subnets", "exit_code"), [("md", 0), ("m", 1)])
def test_a_replica_counts_only_where_its_instance_can_run(tmp_path, subnets, exit_code):
    far = instance("Far", "Remote", owners="M2 D2", subnets=subnets)
    text = cluster(instance(owners="M1 D1"), far, group(required=1, SQL="sync", Far="sync"))
    assert checked(saved(tmp_path, text), "can-commit-after-crash").exit_code == exit_code


def test_a_machine_that_may_be_on_an_asynchronous_volume_is_unknown(tmp_path):
    text = cluster(machine(volume=""), top=VOLUME, manual=False, Data=ASYNCHRONOUS)
    assert checked(saved(tmp_path, text), "comes-back-after-crash").exit_code == 3


@pytest.mark.parametrize(
    ("storage", "manual", "warns"),
    [
        (LOCAL, True, True),
        (ASYNCHRONOUS, True, False),
        (ASYNCHRONOUS, False, True),
        (SYNCHRONOUS, False, False),
    ],
)
def test_a_volume_is_judged_even_without_roles(storage, manual, warns):
    notes = parse_native(cluster(top=VOLUME, manual=manual, Data=storage), "c.toml").notes
    assert ("volume-in-one-site" in [note.id for note in notes]) == warns


def is_recovered_by_steps(path, move):
    for node in ("D1", "D2"):
        try:
            end = outcome(path, "lose-site Main", f"force {node}", f"{move} to {node}")
        except InputError:
            end = outcome(path, "lose-site Main", f"force {node}")
        if end["roles"][0]["online"]:
            return True
    return False


PLACES = LOCAL, BOTH, ASYNCHRONOUS, f'{ASYNCHRONOUS}, reached_by = ["M1", "M2", "D1"]'
DRILLS = [
    *(
        (cluster(instance(subnets=subnets, owners=owners), Data=place), "move SQL")
        for place, subnets, owners in product(PLACES, ("m", "md"), ("", "M1 M2", "M1 D2"))
    ),
    *((cluster(machine(), top=top, Data=p), "move VM") for top in (VOLUME, POOL) for p in PLACES),
    *(
        (cluster(group(subnets=subnets, **PAIR, **remote)), "force-move AG")
        for subnets, remote in product(("m", "md"), ({}, {"D2": "async"}, {"D1": "sync"}))
    ),
]


@pytest.mark.parametrize(("text", "move"), DRILLS, ids=range(len(DRILLS)))
def test_what_if_recovers_a_role_exactly_if_its_drill_is_proved(tmp_path, text, move):
    path = saved(tmp_path, text)
    assert is_recovered_by_steps(path, move) == (checked(path, DRILL).exit_code == 0)


@pytest.mark.parametrize("name", [*SOUND, *FLAWED])
def test_convert_and_stored_claims_keep_every_copy(name):
    read = parse_native((SOUND | FLAWED)[name], "c.toml")
    assert parse_native(native_text(read), "c.toml").cluster == read.cluster
    for claim in claims_about(read.cluster, read.requirements):
        if claim.name == DRILL:
            [stored] = claims_under(decode(json.loads(json.dumps(encode(claim.scenario)))))
            assert stored.provided == claim.provided
            assert stored.scenario.model().copies == claim.scenario.model().copies
