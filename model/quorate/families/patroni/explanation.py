"""Describes the Patroni hosts in each state, and explains counterexamples."""

from dataclasses import replace

from quorate.checker.layout import Stream
from quorate.families.etcd.explanation import vote_count, without_majority
from quorate.families.kit.databases.explanation import writes_stop
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.runs import Cell, Look
from quorate.families.kit.scenario import listed
from quorate.families.kit.spec import Node
from quorate.families.patroni.config import PatroniCluster
from quorate.families.patroni.dcs_spec import ExternalDcs, OtherDcs
from quorate.families.patroni.delays import StaleReplicas
from quorate.families.patroni.quorum_spec import QuorumCommit
from quorate.families.patroni.spec import Patroni
from quorate.families.patroni.timers import early_watchdogs


def cell(rules: Patroni, node: Node) -> Cell:
    lines, look = _role(rules, node)
    if node in rules.holders and not rules.no_split_brain():
        look = Look.WRONG
    if node in rules.unmanaged:
        lines.append("without Patroni")
    if isinstance(rules, QuorumCommit) and node in rules.known() - rules.active - {rules.leader}:
        lines.append("not streaming")
    if rules.has_write and node in rules.members:
        lines.append("has the write" if node in rules.has_write else "lacks the write")
    roles = []
    if node in rules.holders and (rules.has_majority(node) or node in rules.primaries):
        roles.append("leader key")
    if rules.votes[node]:
        roles.append(_dcs(rules) if _has_votes(rules, node) else f"{_dcs(rules)}: no majority")
    elif isinstance(rules, ExternalDcs) and rules.is_dcs_located() and not rules.has_majority(node):
        roles.append("no DCS")
    votes = None if isinstance(rules, ExternalDcs) else vote_count(rules, node)
    stream = None
    if rules.leader in rules.primaries and node in rules.streaming():
        stream = Stream(rules.leader.name, node.name, is_synchronous=node in rules.named)
    return Cell(tuple(lines), look, tuple(roles), votes=votes, stream=stream)


def _dcs(rules: Patroni) -> str:
    return rules.dcs if isinstance(rules, OtherDcs) else "etcd"


def _has_votes(rules: Patroni, node: Node) -> bool:
    return 2 * rules.votes_near(node) > rules.all_votes


def _role(rules: Patroni, node: Node) -> tuple[list[str], Look]:
    if node in rules.serving():
        is_right = rules.no_dual_activity() and rules.no_split_brain() and rules.no_lost_write()
        return ["primary"], Look.ACTIVE if is_right else Look.WRONG
    if isinstance(rules, QuorumCommit) and node in rules.lacking():
        return ["primary"], Look.WRONG
    if node in rules.primaries:
        return ["primary", "commits blocked"], Look.WAITING
    if node in rules.starting:
        return ["not started"], Look.WAITING
    if node in rules.diverged:
        return ["diverged"], Look.WAITING
    if node in rules.named | rules.published:
        return ["quorum standby" if rules.mode == "quorum" else "sync standby"], Look.IDLE
    return ["replica" if node in rules.members else "no PostgreSQL"], Look.IDLE


def diagnosis(config: PatroniCluster, rules: Patroni, method: str) -> Diagnosis:
    if method == "no_lost_write":
        return _lost_write(config, rules)
    if method == "no_dual_activity":
        sentences = (
            f"If Patroni dies on {listed(rules.unmanaged)}, two primaries can accept writes: "
            f"{listed(rules.serving())}.",
            f"No watchdog is guaranteed to reset {listed(rules.unmanaged)} once its Patroni has "
            "died.",
        )
        return Diagnosis(sentences, rules.serving(), dict.fromkeys(rules.unmanaged, "no watchdog"))
    return _outage(config, rules)


def _lost_write(config: PatroniCluster, rules: Patroni) -> Diagnosis:
    lacking = rules.lacking()
    if rules.mode == "off":
        cause, blamed = "synchronous_mode is off", rules.has_write
    else:
        value = next((m.synchronous_commit for m in config.members if not m.waits), "on")
        cause, blamed = f"synchronous_commit is {value}", rules.has_write & rules.local_committers
    sentences = [
        f"If the primary fails over to {listed(lacking)}, an acknowledged write can be lost: "
        f"{cause}."
    ]
    if rules.mode == "off" and config.promises_writes:
        sentences.append(
            "The files ask for synchronous replication, but it is off in the running configuration."
        )
    return Diagnosis(sentences, lacking, dict.fromkeys(blamed, cause))


def _outage(config: PatroniCluster, rules: Patroni) -> Diagnosis:
    left = (rules.members & rules.up) - rules.isolated
    able = {node for node in left if rules.has_majority(node)}
    if rules.is_paused and not left & rules.primaries:
        reason = "the cluster is paused, so no member is promoted"
        return writes_stop(reason, left, dict.fromkeys(left, "pause"))
    if not able:
        found = _without_dcs(config, rules, left)
        if left and rules.has_failsafe:
            more = "failsafe_mode keeps a primary only while every member answers it."
            if rules.leader in rules.reset_early & left:
                more = (
                    f"The watchdog resets {listed(rules.leader)} before failsafe mode feeds it: "
                    f"{early_watchdogs(config)[0].violation}."
                )
            return replace(found, sentences=[*found.sentences, more])
        return found
    if primary := able & rules.primaries:
        reason = f"synchronous_mode_strict requires a standby, and {listed(primary)} has none"
        details, causes = [], dict.fromkeys(primary, "synchronous_mode_strict")
        if diverged := rules.diverged & left:
            details.append(
                f"{listed(diverged)} diverged from the new primary, and use_pg_rewind is off."
            )
        return writes_stop(
            reason, primary, causes | dict.fromkeys(diverged, "no pg_rewind"), details
        )
    causes = {node: why_not_promoted(config, rules, node)[0] for node in able}
    first = min(able, key=str)
    _, why = why_not_promoted(config, rules, first)
    reason = f"{listed(first)} cannot be promoted, because {why}"
    sentences = []
    if rules.mode == "on" and config.sites and rules.published:
        sentences.append(
            f"Patroni is not aware of sites, and may choose {listed(rules.published)} for "
            "synchronous replication."
        )
    return writes_stop(reason, able, causes, sentences)


def _without_dcs(config: PatroniCluster, rules: Patroni, left: set[Node]) -> Diagnosis:
    """Explain why none of the remaining members can use the DCS."""
    for node in sorted(left, key=str):
        is_running = config.has_external_dcs or _has_votes(rules, node)
        if is_running and isinstance(rules, OtherDcs) and not rules.has_contact(node):
            contacts = rules.contacts[node]
            reason = f"{listed(node)} connects to {config.dcs} only through {listed(contacts)}"
            return writes_stop(reason, left, dict.fromkeys(contacts, "configured DCS host"))
    if left and config.has_external_dcs:
        return writes_stop(f"{listed(left)} cannot reach {config.dcs_in_words}", left)
    diagnosis = without_majority(config, rules, left)
    if len(config.voters) == 1 and config.dcs in {"Consul", "ZooKeeper"}:
        remedy = f"{config.dcs} has only one server. Run three servers on separate hosts."
        return replace(diagnosis, sentences=(*diagnosis.sentences, remedy))
    return diagnosis


def why_not_promoted(config: PatroniCluster, rules: Patroni, node: Node) -> tuple[str, str]:
    """Return the cause as a diagram label and as a clause."""
    if node not in rules.candidates:
        return "nofailover", "it is tagged nofailover"
    if node in rules.starting:
        hosts = f"{_dcs(rules)} hosts"
        return f"{hosts} unreachable", f"it cannot reach its configured {hosts}"
    if node in rules.diverged:
        return "no pg_rewind", "it has diverged and use_pg_rewind is off"
    if isinstance(rules, StaleReplicas) and node in rules.stale:
        return "lagging", "it fell behind by more than maximum_lag_on_failover while it was away"
    if rules.mode == "on":
        clause = "it is not a synchronous standby"
        if node.name in config.standbys:
            clause += " in this possible state, although the files show it as one"
        return "not a sync standby", clause
    return "too few quorum standbys", "it can reach too few quorum standbys"
