"""Patroni with Kubernetes, Consul, ZooKeeper or its own Raft as the DCS."""

import json
import re

import pytest

import quorate
from tests.families.databases.inputs import (
    PATRONI,
    SYNCHRONOUS,
    added,
    conditions,
    listing,
    notes,
    objections,
    swapped,
    unknown,
)

LOCAL_AGENT = "consul: {host: '127.0.0.1:8500'}"
ENSEMBLE = "zookeeper: {hosts: ['192.0.2.1:2181', '192.0.2.2:2181', '192.0.2.3:2181']}"


def members(*sections, running=""):
    files = {
        f"h{n}/patroni.yml": f"scope: shop\nname: h{n}\nrestapi:\n"
        f"  connect_address: 192.0.2.{n}:8008\n{section}\n"
        for n, section in enumerate(sections, 1)
    }
    return files | {"show-config.yml": PATRONI["show-config.yml"] + running}


def raft(own, *partners):
    addresses = [f"192.0.2.{n}:2222" for n in partners]
    return f"raft:\n  self_addr: 192.0.2.{own}:2222\n  partner_addrs: {addresses}"


def compose(section, **servers):
    services = {
        name: {
            "image": "patroni",
            "environment": {
                "PATRONI_CONFIGURATION": f"scope: shop\nname: {name}\n{section}\n"
                f"restapi: {{connect_address: '{name}:8008'}}"
            },
        }
        for name in ("db1", "db2")
    }
    return {"compose.yaml": f"services: {json.dumps(services | servers)}"}


def consuls(count, flags="-server -bootstrap-expect 3 -retry-join c1"):
    server = {"image": "hashicorp/consul", "command": f"agent {flags}"}
    return {f"c{n}": server for n in range(1, count + 1)}


def zookeepers(count, **more):
    numbers = range(1, count + 1)
    servers = " ".join(f"server.{n}=z{n}:2888:3888;2181" for n in numbers)
    server = {"image": "zookeeper", "environment": {"ZOO_SERVERS": servers, **more}}
    return {f"z{n}": server for n in numbers}


EXTERNAL = members(LOCAL_AGENT, LOCAL_AGENT)
EXTERNAL_SYNC = members(LOCAL_AGENT, LOCAL_AGENT, running=SYNCHRONOUS)
RAFT_PAIR, RAFT_TRIO = members(raft(1, 2), raft(2, 1)), members(raft(1, 2, 3), raft(2, 1, 3))
CRASH, PARTITION = "survives-crash(1)", "survives-partition(1)"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "claim", "expected"),
    [
        (EXTERNAL, CRASH, "proved on condition"),
        (EXTERNAL, "survives-isolation(1)", "proved on condition"),
        (EXTERNAL, "settles", "proved"),
        (EXTERNAL_SYNC, PARTITION, "proved on condition"),
        (EXTERNAL_SYNC, "no-lost-write", "proved on condition"),
        (added(EXTERNAL, "tags: {nofailover: true}", "h1/patroni.yml"), PARTITION, "refuted"),
        (added(EXTERNAL, "tags: {nofailover: true}", "h2/patroni.yml"), PARTITION, "refuted"),
        (swapped(EXTERNAL, "127.0.0.1", "192.0.2.1"), CRASH, "refuted"),
        (RAFT_PAIR, CRASH, "refuted"),
        (RAFT_TRIO, CRASH, "proved on condition"),
        # The vote dies with Patroni, so the other member of a pair is never promoted.
        (RAFT_PAIR, "no-dual-activity-if-patroni-dies", "proved on condition"),
        (RAFT_TRIO, "no-dual-activity-if-patroni-dies", "refuted"),
        (members(ENSEMBLE, ENSEMBLE), CRASH, "proved on condition"),
        (compose("consul: {host: c1}", **consuls(1, "-dev")), CRASH, "refuted"),
        (compose("consul: {host: c1}", **consuls(3)), CRASH, "refuted"),
        (compose("zookeeper: {hosts: [z1]}", **zookeepers(3)), CRASH, "refuted"),
        (compose("zookeeper: {hosts: [z1, z2]}", **zookeepers(3)), CRASH, "proved on condition"),
    ],
)
def test_verdicts(verdict, files, claim, expected):
    assert verdict(files, claim).verdict == expected


@pytest.mark.parametrize(
    ("files", "condition"),
    [
        (EXTERNAL, "Consul stays available"),
        (members(*["kubernetes: {labels: {a: b}}"] * 2), "the Kubernetes API stays available"),
        (members(*["exhibitor: {hosts: [zk], port: 8181}"] * 2), "ZooKeeper at `?zk`? stays"),
        (RAFT_TRIO, "a Raft member runs at .?192.0.2.3"),
        (members(ENSEMBLE, ENSEMBLE, running="ttl: 90\nretry_timeout: 30"), "at least 70 s"),
    ],
)
def test_what_the_files_do_not_show_is_a_condition(load, files, condition):
    loaded = load(files)
    assert re.search(condition, conditions(loaded))
    assert not unknown(loaded)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (members(LOCAL_AGENT, ENSEMBLE), "only one DCS"),
        (members(LOCAL_AGENT, ""), "no DCS section"),
        (members(LOCAL_AGENT, "consul: {checks: [serfHealth]}"), "consul.checks"),
        (members(LOCAL_AGENT, "consul: {consistency: stale}"), "consul.consistency"),
        (members(raft(1, 2, 3), raft(2, 1)), "disagree about the Raft members"),
        (members(raft(1, 2), raft(1, 2)), "disagree about the Raft members"),
        (compose("consul: {host: c1}", **consuls(3, "-dev")), "join one cluster"),
        (compose("consul: {host: c1}", **consuls(2)), "bootstrap-expect"),
        (compose("consul: {host: proxy}", **consuls(3)), "may use a proxy"),
        (compose("consul: {host: localhost}", **consuls(3)), "no Consul on its own host"),
        (compose("zookeeper: {hosts: z1}", **zookeepers(3, ZOO_SERVERS="")), "one ensemble"),
        (compose("zookeeper: {hosts: z1}", **zookeepers(1, ZOO_TICK_TIME=500)), "after 10 s"),
    ],
)
def test_doubtful_settings_are_unknown(load, files, reason):
    assert reason in objections(load(files))


def test_a_raft_controller_votes_without_being_a_member(load):
    loaded = load(RAFT_TRIO | {"witness/raft.yml": raft(3, 1, 2)})
    assert (len(loaded.config.members), len(loaded.config.voters)) == (2, 3)
    assert "Raft member" not in conditions(loaded)
    assert "not-read" not in notes(loaded)


def test_members_that_use_kubernetes_may_share_a_node(load):
    assert "members-in-pods" in notes(load(members(*["kubernetes: {labels: {a: b}}"] * 2)))


def test_use_proxies_matters_only_if_a_voter_is_not_listed(load):
    files = added(PATRONI, "  use_proxies: true", "patroni.yml")
    assert not unknown(load(files))
    assert "use_proxies" in objections(load(swapped(files, ",192.0.2.3:2379", "")))
    assert "use_proxies" in objections(load(files | {"member-list.txt": None}))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("step", "primaries"), [("isolate h1", {"h2"}), ("partition h1", {"h1", "h2"})]
)
def test_either_side_but_no_isolated_member_may_keep_an_external_dcs(folder, step, primaries):
    answer = quorate.what_if(folder(EXTERNAL | listing("Leader", "Replica")), [step])
    assert {o.summary for o in answer.outcomes} == {f"accepting writes: {p}" for p in primaries}
