"""Describes the servers and sentinels in each state, and explains counterexamples."""

from quorate.checker.layout import Stream, VoteCount
from quorate.families.kit.databases.explanation import NO_SERVER, same_side, writes_stop
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.runs import Cell, Look, named
from quorate.families.kit.scenario import listed
from quorate.families.kit.spec import Node
from quorate.families.sentinel.config import MARGIN, SentinelCluster
from quorate.families.sentinel.delays import StaleReplicas
from quorate.families.sentinel.spec import Sentinel
from quorate.families.sentinel.timers import longest_disconnection
from quorate.text import number_of


def cell(rules: Sentinel, node: Node) -> Cell:
    if node in rules.serving():
        is_right = rules.no_dual_activity() and rules.no_lost_write()
        lines, look = ["master"], Look.ACTIVE if is_right else Look.WRONG
    elif node in rules.masters():
        lines, look = ["master", "refuses writes"], Look.WAITING
    elif node in rules.servers:
        lines, look = [f"replica of {listed(rules.source[node])}"], Look.IDLE
    else:
        lines, look = ["no server"], Look.IDLE
    if rules.is_acknowledged and node in rules.servers:
        lines.append("has the write" if node in rules.has_write else "lacks the write")
    if node in rules.overwritten:
        lines, look = [*lines, "data overwritten"], Look.WRONG
    elif node in rules.emptied & rules.masters():
        lines.append("restarted without AOF")
    if node in rules.elected:
        lines, look = [*lines, "elected"], look if rules.no_split_brain() else Look.WRONG
    count = rules.sentinels[node]
    role = "sentinel" if count == 1 else f"{count} sentinels"
    source = rules.source[node]
    stream = Stream(source.name, node.name) if node in rules.replicas(source) else None
    votes = _vote_count(rules, node)
    return Cell(tuple(lines), look, (role,) if count else (), votes=votes, stream=stream)


def _vote_count(rules: Sentinel, node: Node) -> VoteCount:
    """Count the sentinels that a node reaches, against the fewest that a failover needs."""
    watching, hosts = rules.watching(node), {n for n in Node if rules.sentinels[n]}
    return VoteCount(
        same_side(rules, node),
        sum(rules.sentinels[n] for n in watching),
        sum(rules.sentinels[n] for n in hosts),
        min((rules.needed[n] for n in watching or hosts), default=1),
        any(rules.wins(n, watching) for n in watching),
    )


def diagnosis(config: SentinelCluster, rules: Sentinel, method: str) -> Diagnosis:
    is_whole = len({rules.partition[node] for node in Node}) == 1
    returned = (rules.serving() & rules.resets_role) - {rules.master}
    replaced = (rules.serving() & rules.reaches(rules.master)) - {rules.master}
    what = "two masters can accept writes" if method == "no_dual_activity" else "writes can be lost"
    match method:
        case "no_dual_activity" | "no_lost_write" if is_whole and returned:
            sentence = (
                f"If {listed(returned)} restarts, {what}: it always starts as a master, even "
                "after a failover."
            )
            causes = dict.fromkeys(returned, "role not saved")
            return Diagnosis([sentence], rules.serving(), causes)
        case "no_dual_activity" | "no_lost_write" if replaced:
            sentence = (
                f"If {listed(replaced)} reconnects during a failover, {what} for a few seconds: "
                "the sentinels still replace it."
            )
            return Diagnosis(
                [sentence], rules.serving(), dict.fromkeys(replaced, "not yet demoted")
            )
        case "no_dual_activity":
            how_long, cause = _window(config)
            sentence = (
                "If a network partition separates the master from the sentinels, two masters can "
                f"accept writes {how_long}: {cause}."
            )
            if len(config.servers) > 2 and config.has_room_for_two_masters:
                sentence += f" Set it to {len(config.servers) // 2}."
            elif not (config.has_room_for_two_masters or config.stops_first):
                sentence += f" Set down-after-milliseconds to {(config.max_lag + MARGIN) * 1000}."
            old = rules.serving() & {rules.first} or rules.serving()
            return Diagnosis([sentence], rules.serving(), dict.fromkeys(old, cause))
        case "no_lost_write":
            return _lost_write(config, rules)
        case "no_loss_on_restart":
            master = rules.source[min(rules.overwritten, key=str)]
            if master.name in config.volatile("redis"):
                sentence = (
                    f"If the master {listed(master)} is replaced before Sentinel fails over, all "
                    "data can be lost: it has no persistent volume, and its replicas resync from "
                    "it."
                )
                wrong = {master, *rules.overwritten}
                return Diagnosis([sentence], wrong, {master: "volatile storage"})
            is_empty = any(s.persistence == "none" for s in config.servers if s.host == master.name)
            what = "all data" if is_empty else "all data since the last RDB snapshot"
            state = "empty" if is_empty else "with that snapshot"
            sentence = (
                f"If the master {listed(master)} restarts before Sentinel fails over, {what} is "
                f"lost: it restarts {state}, and its replicas resync from it."
            )
            if not is_empty:
                sentence += " Set appendonly to yes."
            cause = "no persistence" if is_empty else "appendonly no"
            return Diagnosis([sentence], {master, *rules.overwritten}, {master: cause})
    return outage(config, rules, (rules.servers & rules.up) - rules.isolated)


def _window(config: SentinelCluster) -> tuple[str, str]:
    """How long two masters write, and the setting that is to blame (R2)."""
    if config.has_room_for_two_masters:
        least = min(server.needed_replicas for server in config.servers)
        hosts = [server.host for server in config.servers if server.needed_replicas == least]
        where = f" on {named(hosts)}" if len(hosts) < len(config.servers) else ""
        return "until the network heals", f"min-replicas-to-write is {least}{where}"
    return (
        f"for up to {config.max_lag} s",
        f"min-replicas-max-lag is not at least {MARGIN} s below down-after",
    )


def _lost_write(config: SentinelCluster, rules: Sentinel) -> Diagnosis:
    lacking = rules.serving() - rules.has_write
    if rules.first in lacking:
        sentence = (
            f"If {listed(lacking)} crashes and restarts as the master, the latest writes can be "
            "lost: they may not be on disk yet."
        )
        return Diagnosis([sentence], lacking, dict.fromkeys(lacking, "not flushed to disk"))
    least = min(server.needed_replicas for server in config.servers)
    how_long = "until the network heals"
    if least:
        can_keep = least + 2 <= len(config.servers)
        longer = f", or {how_long} if it keeps {number_of(least, 'replica')}" if can_keep else ""
        how_long = f"for {config.max_lag} s{longer}"
    sentences = (
        "If a network partition isolates the master, writes can be lost: it keeps accepting them "
        f"{how_long}.",
        f"Replication is asynchronous, so {listed(lacking)} is promoted without those writes.",
    )
    return Diagnosis(sentences, lacking, {rules.first: "asynchronous replication"})


def stale_replicas(config: SentinelCluster, rules: StaleReplicas) -> Diagnosis | None:
    """Explain an outage in which the sentinels have enough votes, but skip the replicas."""
    left = (rules.skipped() & rules.up) - rules.isolated
    if not (skipped := {n for n in left if rules.priority[n] and rules.can_fail_over(n)}):
        return None
    limit = longest_disconnection(config)
    return writes_stop(
        f"Sentinel skips {listed(skipped)} after a disconnection of over {limit}", skipped
    )


def outage(config: SentinelCluster, rules: Sentinel, left: set[Node]) -> Diagnosis:
    """Explain why none of the servers that are `left` for clients accepts writes."""
    if not left:
        return writes_stop(NO_SERVER)
    if masters := left & rules.masters():
        master = min(masters, key=str)
        [needed] = (s.min_replicas for s in config.servers if s.host == master.name)
        has = number_of(len(rules.replicas(master)), "replica")
        cause = f"min-replicas-to-write is {needed}"
        reason = f"{cause}, but the master {listed(master)} has {has}"
        return writes_stop(reason, masters, {master: cause})
    able = sorted((node for node in left if rules.priority[node]), key=str)
    if not able:
        reason = f"{listed(left)} cannot be promoted, because replica-priority is 0"
        return writes_stop(reason, left, dict.fromkeys(left, "replica-priority 0"))
    best = max(able, key=lambda node: sum(rules.sentinels[n] for n in rules.watching(node)))
    near = [s for s in config.sentinels if s.host in map(str, rules.watching(best))]
    sentinel = min(near or config.sentinels, key=config.votes_needed)
    needed, known = config.votes_needed(sentinel), config.known_to(sentinel)
    if len(near) >= needed:
        reason = f"{listed(best)} has restarted as a replica, and is not promoted again"
        return writes_stop(reason, left, {best: "role not saved"})
    reason = (
        f"a failover needs {needed} of {number_of(known, 'known sentinel')}, but "
        f"{listed(best)} can reach {f'only {len(near)}' if near else 'none'}"
    )
    sentences = []
    if needed > known:
        reason = f"the quorum is {needed}, but the files have only {number_of(known, 'sentinel')}"
        sentences.append("No failover can start until more sentinels run.")
    if sentinel.quorum < needed:
        sentences.append(
            f"The quorum of {sentinel.quorum} is only enough to start a failover; the leader "
            "election needs a majority."
        )
    if sentinel.gone:
        sentences.append(
            f"Sentinels that are down still count towards the majority: {named(sentinel.gone)}."
        )
    return writes_stop(reason, left, {best: f"{len(near)} of {needed} votes"}, sentences)
