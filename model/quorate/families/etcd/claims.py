"""The properties that are checked for etcd, and their assumptions."""

from collections.abc import Collection, Iterable, Iterator
from itertools import combinations

from quorate.checker.claim import Claim, Topic
from quorate.checker.faults import Step
from quorate.families.etcd import spec
from quorate.families.etcd.config import EtcdCluster
from quorate.families.kit.databases.family import DatabaseFamily
from quorate.families.kit.steps import read_steps

RECENT_LOG = "some member with links to a majority has a log that is recent enough to be elected"


def own_claims(family: DatabaseFamily[EtcdCluster], config: EtcdCluster) -> Iterator[Claim]:
    """Yield the properties that etcd adds to the kit's survival requirements."""
    yield family.usual(
        config,
        "no_split_brain",
        topic=Topic(
            "Does only one partition commit writes at a time?",
            "Only one partition",
            "commits writes at a time",
        ),
        violation="two partitions commit writes",
        mutants=[spec.MinorityCommits],
    )
    yield family.usual(config, "no_lost_write", mutants=[spec.MinorityCommits])


def partial_assumptions(config: EtcdCluster, kinds: Collection[str]) -> Iterable[str]:
    """Yield the further assumptions of the properties about partial faults."""
    yield "any voter may be the initial leader"
    if "cut" in kinds:
        yield RECENT_LOG
    if "stall-disk" in kinds:
        yield "a stalled disk holds the write-ahead log, so the member stops sending heartbeats"
    if "kill" in kinds and len(config.programs["etcd"]) < sum(bool(m.host) for m in config.etcd):
        yield "all etcd members on a host die together"


def election_doubt(config: EtcdCluster, steps: Iterable[Step | str]) -> str:
    """Return why these steps may break `RECENT_LOG`, or an empty string.

    A fully connected majority can always elect its most recent member. Otherwise the election
    depends on a member that an earlier step may have left behind.
    """
    hosts, behind = [voter.host for voter in config.voters], set[str]()
    for now in (step.after for step in read_steps(steps, config)):
        live = now.running - now.frozen - now.stalled - now.without("etcd")
        peers = {h: (side & live) - now.cut_from(h) for side in now.partitions for h in side & live}
        votes = {host: sum(other in peers.get(host, ()) for other in hosts) for host in hosts}
        able = [host for host in hosts if votes[host] >= config.majority]
        if now.cuts and able and behind.issuperset(able):
            majorities = combinations(able, config.majority)
            if not any(all(peers[host].issuperset(own) for host in own) for own in majorities):
                return (
                    "the only etcd members with links to a majority may have missed log entries "
                    "in an earlier step, and quorate does not model whether they can be elected"
                )
        behind |= {host for host in hosts if not {*able} <= peers.get(host, frozenset())}
    return ""


def assumptions() -> Iterable[str]:
    """Yield the assumptions that all properties share."""
    yield "no disk is lost, and the member list does not change"
    yield "clients and their load balancers find a member that can commit"
