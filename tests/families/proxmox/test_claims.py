"""The verdicts about guests and watchdogs, their causes, and which claims share an answer."""

import json
from dataclasses import replace

import pytest

from quorate.checker.deciding.checker import Checker
from quorate.checker.deciding.strategies import decide
from quorate.families.corosync.config import Device
from quorate.families.kit.cluster import Promises, Risk, Site
from quorate.families.proxmox.claims import claims_on_request, guest_claims
from quorate.families.proxmox.config import (
    Ceph,
    Pool,
    Replication,
    Storage,
    UnmodelledForGuests,
    Zone,
)
from quorate.families.proxmox.family import Proxmox
from quorate.families.proxmox.model import Rules
from quorate.spec.debugger import NO_ERRORS
from quorate.system import Proved, Refuted
from tests.families.corosync.clusters import FFSPLIT, cluster
from tests.families.proxmox.configs import apart, config, on_ceph, prefers, together, vm
from tests.sweeping import more

BACK = "comes-back-after-crash of vm:1"
TO_C = (Replication("vm:1", "c"),)
ROOMS = replace(
    cluster(4),
    nodes=tuple(replace(n, site="East" if n.id < 3 else "West") for n in cluster(4).nodes),
    sites=tuple(map(Site, ("East", "West", "Office"))),
    device=Device(site="Office"),
)


def claim_of(config, title):
    return next(c for c in (*guest_claims(config), *claims_on_request(config)) if c.title == title)


def ending(config, title):
    """What is wrong at the end of the counterexample; PROVED if there is none."""
    claim = claim_of(config, title)
    model = claim.scenario.model()
    asked = claim.make_property(model)
    verdict = decide(
        Checker(model.system, lambda: 300), asked, claim.depth_bound, claim.shown_along
    )
    if isinstance(verdict, Proved):
        return "PROVED"
    assert isinstance(verdict, Refuted)
    model.confirm(verdict.trace, asked)
    explanation = model.explanation(verdict.trace, claim.context(None))
    assert "node1" not in explanation.text() + explanation.picture() + json.dumps(
        explanation.data()
    )
    return explanation.conclusion[0]


ON_A_AND_B = (Storage("nas", "nfs", shared=True, nodes=("a", "b")),)


def in_rooms(pool):
    storages = (Storage("ceph", "rbd", shared=True, pool=pool),)
    return config(ROOMS, vm(1, "a", "ceph"), storages=storages, ceph=Ceph(ROOMS.names, 1))


CASES = {
    "rebalanced among nodes with its storage": (
        config(3, vm(1, "a", rebalanced=True), prefers(1, a=0, b=0), storages=ON_A_AND_B),
        BACK,
        "PROVED",
    ),
    "rebalanced guests stay apart": (
        config(3, vm(1, "a", rebalanced=True), vm(2, "b", rebalanced=True), apart(1, 2)),
        "never-together of apart",
        "PROVED",
    ),
    "two copies in each room": (
        in_rooms(Pool(4, 2, (Zone(("a", "b"), 2), Zone(("c", "d"), 2)), is_stretched=True)),
        "comes-back-after-site of vm:1",
        "PROVED",
    ),
    "one copy in each room": (
        in_rooms(Pool(4, 2, (Zone(("a", "b"), 1), Zone(("c", "d"), 1)))),
        "comes-back-after-site of vm:1",
        "by its CRUSH rule, Ceph may have only 1 of 2 copies",
    ),
    "no quorum": (
        config(2, vm(1, "b")),
        BACK,
        "If b crashes, vm:1 stays down because no node is quorate",
    ),
    "one replica": (
        config(3, vm(1, "b", "zfs"), replications=TO_C),
        BACK,
        "If b crashes, vm:1 can fail to start on a (HA state error): the storage zfs is not shared",
    ),
    "replica first in priority": (
        config(3, vm(1, "b", "zfs"), prefers(1, b=2, c=1), replications=TO_C),
        BACK,
        "PROVED",
    ),
    "replica first, and two crashes": (
        config(
            cluster(5, promises=Promises((("crash", 2),))),
            vm(1, "b", "zfs"),
            prefers(1, b=2, c=1),
            replications=TO_C,
        ),
        "comes-back-after-crash(2) of vm:1",
        "can fail to start on a (HA state error)",
    ),
    "no lower priority is tried": (
        config(3, vm(1, "a"), vm(2, "b"), prefers(1, a=0, b=0), apart(1, 2)),
        BACK,
        "the rule apart keeps it off b",
    ),
    "monitors in one room": (
        config(ROOMS, vm(1, "a", "ceph"), storages=on_ceph(4, 2), ceph=Ceph(("a", "c", "d"))),
        "comes-back-after-site of vm:1",
        "If site West fails, vm:1 can lose access to its disks on a: 1 of 3 Ceph monitors is not "
        "a majority",
    ),
    "size 2 and min_size 2": (
        config(3, vm(1, "a", "ceph"), storages=on_ceph(2, 2), ceph=Ceph(("a", "b", "c"))),
        BACK,
        "only 1 of 2 copies, and min_size is 2",
    ),
    "disarmed": (config(3, vm(1, "a"), disarmed=True), BACK, "because HA is disarmed"),
    "qdevice": (
        config(cluster(2, device=FFSPLIT), vm(1, "b")),
        "no-dual-activity of vm:1",
        "PROVED",
    ),
    "two_node": (
        config(cluster(2, two_node=True), vm(1, "b")),
        "no-dual-activity of vm:1",
        "If the network partitions, vm:1 can run on a and b at once",
    ),
    "two_node with a local disk": (
        config(cluster(2, two_node=True), vm(1, "b", "lvm", tied_by=("hostpci0",))),
        "no-dual-activity of vm:1",
        "PROVED",
    ),
    "pvecm expected": (config(3, vm(1, "b")), "no-dual-activity-if-forced of vm:1", "at once"),
    "kept apart": (
        config(3, vm(1, "a"), vm(2, "b"), apart(1, 2)),
        "never-together of apart",
        "PROVED",
    ),
    "dropped rule": (
        config(3, vm(1, "a"), vm(2, "b"), prefers(1, strict=True, a=2, b=1), apart(1, 2)),
        "stays-on-its-nodes of vm:1",
        "If a crashes, vm:1 can run on c: the HA manager drops the strict rule place",
    ),
    "an even split": (
        config(4, vm(1, "d"), vm(2, "d", state=None), vm(3, "a", state=None)),
        "reset-needs-quorate-side",
        "no node is quorate, so d self-fences, stopping vm:1 and vm:2.",
    ),
}


SLOW = (
    "rebalanced among nodes with its storage",
    "rebalanced guests stay apart",
    "two copies in each room",
    "one copy in each room",
    "replica first, and two crashes",
    "qdevice",
)


@pytest.mark.slow
@pytest.mark.parametrize("case", [*(case for case in CASES if case not in SLOW), *more(SLOW)])
def test_the_verdict_names_the_cause(case):
    config, title, expected = CASES[case]
    assert expected in ending(config, title)


@pytest.mark.slow
def test_no_rule_of_the_spec_raises_an_error():
    guests = vm(1, "a", "ceph"), vm(2, "b", "ceph"), vm(3, "b", "ceph", failback=False)
    whole = config(2, *guests, apart(1, 2), together(2, 3), storages=on_ceph(), ceph=Ceph(("a",)))
    model = replace(claim_of(whole, "never-together of apart").scenario.model(), errors=True)
    verdict = decide(Checker(model.system, lambda: 300), model.property_of(NO_ERRORS), 8)
    assert isinstance(verdict, Proved)


def classes(config, name="comes-back-after-crash"):
    return len({Proxmox().symmetry_class(c) for c in guest_claims(config) if c.name == name})


def test_guests_that_differ_only_in_names_share_a_class():
    guests = [vm(number, "abcde"[number % 5]) for number in range(20)]
    assert classes(config(5, *guests)) == 1
    assert classes(config(5, *guests, apart(0, 1, 2))) == 2
    assert classes(config(5, *guests, together(0, 5, 10, 15))) == 1
    assert classes(config(5, *guests, vm(900, "a", "lvm")), "no-dual-activity") == 1


@pytest.mark.parametrize(
    "changes",
    [
        {"cluster": cluster([2, 1, 1])},
        {"cluster": cluster(3, device=Device(on_node="a"))},
        {"maintenance": ("a",)},
        {"storages": (Storage("nas", "nfs", shared=True, nodes=("a", "c")),)},
        {"node_rules": (prefers(1, 2, a=1),)},
    ],
    ids=lambda changes: next(iter(changes)),
)
def test_guests_on_nodes_that_differ_share_no_class(changes):
    assert classes(replace(config(3, vm(1, "a"), vm(2, "b")), **changes)) == 2


def test_partners_inherit_rules_and_stopped_guests_hold_no_node():
    guests = vm(1, "a"), vm(2, "a"), vm(3, "b"), vm(4, "c", state="stopped")
    rules = together(1, 2), apart(2, 3, 4), prefers(2, strict=True, a=0, b=0, c=0)
    needs = Rules(config(4, *guests, *rules)).needs("vm:1")
    assert (needs.apart, needs.together, needs.tiers) == ({"vm:3"}, {"vm:2"}, ({"a", "b", "c"},))


def test_only_zfs_is_replicated():
    guest = replace(vm(1, "a"), storages=("zfs", "lvm"))
    assert Rules(config(3, guest, replications=TO_C)).needs("vm:1").disks == {"a"}


def test_an_unmodelled_setting_touches_only_its_guests_and_claims():
    setting = UnmodelledForGuests("its disk is unknown", ("vm:1",), only_recovery=True)
    whole = config(3, vm(1, "a"), vm(2, "b"), unmodelled=(setting,))
    assert [c.title for c in guest_claims(whole) if Proxmox().why_unknown(whole, c)] == [BACK]


@pytest.mark.slow
def test_a_stored_scenario_has_only_its_guests_and_gives_the_same_claim():
    guests = [vm(number, "abc"[number % 3]) for number in range(1, 40)]
    whole, family = config(3, *guests, apart(1, 2), prefers(1, 7, strict=True, b=0, c=0)), Proxmox()
    for title in (BACK, "never-together of apart", "stays-on-its-nodes of vm:1"):
        scenario = claim_of(whole, title).scenario
        stored = family.decode(json.loads(json.dumps(family.encode(scenario))))
        assert len(stored.subject.guests) == 2
        assert stored.instance is scenario.instance
        assert title in {c.title for c in family.claims_under(stored) if c.scenario == stored}


def decisions(config):
    return {edit.decision: edit for edit in Proxmox().edits(config)}


def test_advice_pins_a_guest_to_its_replicas_or_replicates_it(golden):
    edits = decisions(config(3, vm(1, "b", "zfs"), replications=TO_C))
    pinned = edits["keep vm:1 on b and c, with a strict node affinity rule"]
    assert Rules(pinned.config).needs("vm:1").tiers == ({"b", "c"},)
    golden([step.text for step in (*pinned.commands.make, *pinned.commands.undo)])
    assert Rules(edits["replicate vm:1 to a"].config).needs("vm:1").disks == {"a", "b", "c"}


def test_advice_quotes_names_and_revives_dropped_rules(golden):
    rule = replace(prefers(1, strict=True, a=2, b=1), name="x; y")
    edit = decisions(config(3, vm(1, "a"), vm(2, "b"), rule, apart(1, 2)))[
        "give the nodes of the strict rule x; y the same priority"
    ]
    assert not any(rule.dropped for rule in (*edit.config.node_rules, *edit.config.resource_rules))
    golden(edit.commands.undo[0].text)


def test_advice_adds_a_qdevice_only_after_the_votes_are_equal():
    edits = decisions(config(cluster([2, 1])))
    assert "add a QDevice" not in edits
    assert "add a QDevice" in decisions(edits["give every node 1 vote"].config)
    assert "add another node" in decisions(edits["add a node"].config)


@pytest.mark.slow
def test_advice_replaces_the_qdevice_of_two_ceph_nodes_by_a_third():
    pair = config(
        cluster(2, device=FFSPLIT), vm(1, "a", "ceph"), storages=on_ceph(), ceph=Ceph(("a", "b"))
    )
    edit = decisions(pair)["add a node with a Ceph monitor and OSDs, in place of the QDevice"]
    assert edit.commands.make[0].text == "pvecm qdevice remove"
    assert ending(edit.config, BACK) == "PROVED"


@pytest.mark.slow
def test_a_guest_without_quorum_is_told_with_the_armed_node_that_resets_itself(golden):
    claim = claim_of(config(2, vm(1, "a"), vm(2, "b")), BACK)
    model = claim.scenario.model()
    checker = Checker(model.system, lambda: 300)
    verdict = decide(checker, claim.make_property(model), claim.depth_bound, claim.shown_along)
    conclusion = model.explanation(verdict.trace, claim.context(None)).conclusion
    golden(conclusion[-1])


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["partition", "risk(Rack)"])
def test_guests_must_recover_from_each_required_fault_even_if_no_crash_is_required(fault):
    promises = Promises((("crash", 0), ("partition", 1)))
    nodes = replace(cluster(3), promises=promises, risks=(Risk("Rack", ("a",)),))
    pinned = config(nodes, vm(1, "a"), storages=(replace(ON_A_AND_B[0], nodes=("a",)),))
    title = f"comes-back-after-{fault} of vm:1"
    assert title in {claim.title for claim in guest_claims(pinned)}
    assert "vm:1" in ending(pinned, title)
