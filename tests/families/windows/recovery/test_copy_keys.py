"""The keys that place the copies of data, and the advice that changes them."""

import pytest

import quorate
from quorate.errors import InputError
from quorate.families.windows.advice.settings import PossibleOwners, differing
from quorate.families.windows.readers import parse_native
from quorate.families.windows.safeguards import safeguards
from tests.families.windows.recovery.designs import (
    ASYNCHRONOUS,
    LOCAL,
    cluster,
    group,
    instance,
    saved,
)

PAIR = {"M1": "auto", "M2": "auto"}
SHORT = 'automatic_failover_set = ["M1", "M2"]'
REMOTE = "a synchronous copy of the data of AG outside Main"
REQUIRED = "REQUIRED_SYNCHRONIZED_SECONDARIES_TO_COMMIT"


def read(*roles, **keys):
    return parse_native(cluster(*roles, **keys), "c.toml")


def test_the_short_forms_describe_the_same_replicas():
    [long] = read(group(m1="auto", M2="auto", D1="")).cluster.groups
    [short] = read(group(f'{SHORT}\nhosted_by = ["M1", "M2", "D1"]')).cluster.groups
    assert (long.known_replicas, long.resources) == (short.known_replicas, short.resources)


@pytest.mark.parametrize(
    ("role", "owners", "warning"),
    [
        (group(f'{SHORT}\nhosted_by = ["M1", "D1"]'), ("M1",), "target-without-replica"),
        (
            group('automatic_failover_set = ["M2"]\nhosted_by = ["M1"]', listener="M2"),
            ("M1",),
            "target-without-replica",
        ),
        (group(D1="async", **PAIR), ("D1",), "no-automatic-failover"),
    ],
    ids=["no replica", "contradictory owners", "manual primary"],
)
def test_a_node_that_cannot_take_over_is_no_owner(role, owners, warning):
    imported = read(role)
    assert imported.cluster.groups[0].possible_owners(imported.cluster.node_names) == owners
    assert warning in [note.id for note in imported.notes if note.is_warning]


@pytest.mark.parametrize(
    ("role", "storage", "message"),
    [
        (group(M9="sync"), "", "neither a node nor"),
        (group(AG="sync"), "", "neither a node nor"),
        (group(M1="sync", m1="sync"), "", "list each host once"),
        (group(M1="auto").replace('"sync', '"async'), "", "with asynchronous commit cannot"),
        (instance() + group(SQL="auto"), "", "on a failover cluster instance cannot"),
        (group(SHORT, M1="auto", D1="auto"), "", "the list of replicas gives"),
        (group(required=1, **PAIR, D1=""), "", "needs the commit mode of every replica"),
        (instance(), f'{LOCAL}, replication = "synchronous"', "needs two sites"),
        (instance(), ASYNCHRONOUS.replace("DR", "Moon"), "Moon"),
    ],
    ids=range(9),
)
def test_a_contradiction_is_refused(role, storage, message):
    with pytest.raises(InputError, match=message):
        read(role, Data=storage)


FIXES = {
    "let D1 and D2 reach and own Data": cluster(
        instance(), Data=f'{ASYNCHRONOUS}, reached_by = ["M1", "M2"]'
    ),
    "replicate Data asynchronously to DR": cluster(instance(), Data=LOCAL),
    "give AG an asynchronous replica on D2": cluster(group(f'{SHORT}\nhosted_by = ["M1", "M2"]')),
    "switch the replica of AG on D1 to automatic failover": cluster(
        group(**PAIR, D1="sync"), manual=False
    ),
    "switch the replica of AG on D1 to synchronous commit": cluster(
        group(required=1, **PAIR, D1="async")
    ),
    "switch the replication of Data to synchronous": cluster(
        instance(), manual=False, Data=ASYNCHRONOUS
    ),
    "replicate Data synchronously to DR": cluster(instance(), manual=False, Data=LOCAL),
}


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
@pytest.mark.parametrize("fix", FIXES)
def test_advice_puts_data_where_the_role_is_meant_to_run(tmp_path, fix):
    advice = quorate.advise(saved(tmp_path, FIXES[fix]))
    assert advice.repairs[0].decisions == (fix,)
    assert advice.forgotten is None
    for repair in advice.repairs:
        changed = repair.config.cluster
        assert repair.diff
        assert all("DR" in row.all_sites for row in changed.storage)


@pytest.mark.parametrize(
    ("before", "after", "lost"),
    [
        ({"D1": "async"}, {}, ["3 copies of AG", "a copy of the data of AG outside Main"]),
        ({"D1": "sync"}, {"D1": "async"}, ["3 synchronous copies of AG", REMOTE]),
        ({"D1": "sync", "D2": ""}, {"D1": "async", "D2": ""}, [REMOTE]),
        ({"D1": "sync", "required": 1}, {"D1": "sync"}, [f"{REQUIRED} = 1 for AG"]),
        ({"required": 1}, {}, []),
        ({"D1": "async"}, {"D2": "sync"}, []),
    ],
)
def test_each_copy_and_its_mode_are_safeguards(before, after, lost):
    old, new = (safeguards(read(group(**PAIR, **more)).cluster) for more in (before, after))
    assert [name for name, is_on in new.items() if old.get(name) and not is_on] == lost


def test_an_asynchronous_copy_takes_no_owner_from_its_disk():
    before, after = (
        read(instance(), Data=keys).cluster for keys in ('sites = ["Main"]', ASYNCHRONOUS)
    )
    assert not any(isinstance(change, PossibleOwners) for change in differing(before, after))


@pytest.mark.slow
@pytest.mark.usefixtures("asked_once")
def test_deleting_the_group_that_protects_an_instance_is_worse(tmp_path):
    local = instance(owners="M1 M2")
    before = saved(tmp_path, cluster(local, group(SQL="", D1="")), "before.toml")
    assert quorate.compare(before, saved(tmp_path, cluster(local))).exit_code == 1
