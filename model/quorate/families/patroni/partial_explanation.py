"""Describes Patroni's members under partial faults, and explains those counterexamples."""

from dataclasses import replace

from quorate.families.kit.databases.explanation import writes_stop
from quorate.families.kit.narration import Diagnosis
from quorate.families.kit.runs import Cell, Look
from quorate.families.kit.scenario import listed
from quorate.families.kit.spec import Node
from quorate.families.patroni import explanation
from quorate.families.patroni.config import PatroniCluster
from quorate.families.patroni.partial_spec import PartialPatroni, ProcessRules
from quorate.text import capital


def cell(rules: PartialPatroni, node: Node) -> Cell:
    usual = explanation.cell(rules, node)
    # The kit names the dead programs.
    lines = [line for line in usual.lines if line != "without Patroni"]
    if node in rules.fenced or node in rules.stopped:
        lines[0] = "reset by watchdog" if node in rules.fenced else "not started"
        usual = replace(usual, look=Look.WAITING)
    if node in rules.frozen:
        lines = [line for line in lines if line != "commits blocked"]
        roles = ("leader key",) if node in rules.holders else ()
        return replace(usual, lines=tuple(lines), roles=roles)
    if isinstance(rules, ProcessRules) and node in rules.gave_up - rules.primaries:
        lines.append("a restart failed" if not rules.is_paused else "paused")
    if node in rules.hung:
        lines.append("HA loop hangs")
    if node in rules.running() - rules.primaries - rules.diverged:
        if rules.leader in rules.primaries - rules.frozen and node not in rules.streaming():
            lines.append("not streaming")
        elif node in rules.lagging:
            lines.append("lagging")
    return replace(usual, lines=tuple(lines))


def diagnosis(config: PatroniCluster, rules: PartialPatroni, method: str) -> Diagnosis:
    if method == "no_dual_activity":
        return _two_primaries(rules, "two primaries can accept writes")
    if method == "no_lost_write":
        return _lost_write(config, rules)
    return _outage(config, rules) or explanation.diagnosis(config, rules, method)


def _two_primaries(rules: PartialPatroni, what: str) -> Diagnosis:
    old = min(rules.serving() - {rules.leader}, key=str)
    consequence = (
        f"{what}: {listed(old)} is still a primary after {listed(rules.leader)} was promoted"
    )
    if old in rules.unmanaged:
        how_long = "Without Patroni, nothing demotes PostgreSQL."
    else:
        how_long = f"Patroni demotes {listed(old)} only in its next HA cycle."
    if old not in rules.watched:
        label, why = "no watchdog", f"{listed(old)} has no active watchdog with mode: required."
    elif old in rules.unguarded:
        label, why = "safety_margin", "With this safety_margin, the watchdog fires too late."
    elif old not in rules.hardware_watched:
        label = "software watchdog"
        why = (
            "A software watchdog freezes with its host. If the watchdog is independent of the "
            'host, set watchdog = "hardware" for the node in a settings file (--with).'
        )
    else:
        label = "safety_margin"
        why = (
            "A pause between renewing the key and feeding the watchdog can use up safety_margin, "
            "so that the watchdog fires after the key has expired."
        )
    sentences = (f"{capital(consequence)}.", how_long, why)
    return Diagnosis(sentences, rules.serving(), {old: label}, consequence)


def _lost_write(config: PatroniCluster, rules: PartialPatroni) -> Diagnosis:
    what = "an acknowledged write can be lost"
    if len(rules.serving()) > 1:
        return _two_primaries(rules, what)
    if rules.mode == "off":
        cause = "synchronous_mode is off"
    elif rules.local_committers:
        value = next(m.synchronous_commit for m in config.members if not m.waits)
        cause = f"synchronous_commit is {value}"
    else:
        cause = "quorum commit does not wait for every standby"
    consequence = f"{what}: {listed(rules.lacking())} is promoted without it, because {cause}"
    causes = dict.fromkeys(rules.has_write, cause)
    return Diagnosis([f"{capital(consequence)}."], rules.lacking(), causes, consequence)


def _outage(config: PatroniCluster, rules: PartialPatroni) -> Diagnosis | None:
    """Explain an outage, unless its cause also exists without partial faults."""
    leader, name = rules.leader, listed(rules.leader)
    if rules.members & rules.frozen and not rules.members & rules.awake():
        return writes_stop("every remaining member is frozen", rules.members & rules.frozen)
    if leader in (rules.primaries & rules.stalled) - rules.frozen:
        if leader in rules.hung:
            reason = f"Patroni hangs on {name}, whose REST API still reports a primary"
            detail = "No replica takes the leader key while the old primary answers."
        else:
            reason = f"{name} cannot commit, but Patroni keeps renewing its leader key"
            detail = "Patroni does not test whether the primary can write, so there is no failover."
        return writes_stop(reason, {leader}, details=[detail])
    if leader in rules.primaries - rules.frozen - rules.isolated and not rules.is_leading():
        reason = f"{name} waits for a synchronous standby that Patroni cannot replace"
        detail = "Only a running Patroni that can reach the DCS changes the standbys."
        return writes_stop(reason, {leader}, details=[detail])
    able = {n for n in rules.members - rules.isolated if rules.has_majority(n)}
    if rules.is_paused and leader in rules.frozen | rules.stopped:
        reason = "the cluster is paused, so Patroni neither restarts nor replaces the primary"
        return writes_stop(reason, able, dict.fromkeys(able, "pause"))
    if rules.is_paused or not able or leader in able & rules.primaries:
        return None
    why = {node: _why_not_promoted(config, rules, node) for node in sorted(able, key=str)}
    first, *others = (
        f"{listed(node)} cannot be promoted, because {why[node][1]}"
        for node in sorted(why, key=lambda node: node == leader)
    )
    return writes_stop(first, able, {n: why[n][0] for n in why}, [f"{s}." for s in others])


def _why_not_promoted(config: PatroniCluster, rules: PartialPatroni, node: Node) -> tuple[str, str]:
    """Return the cause as a diagram label and as a clause."""
    if node not in rules.managed():
        return "no Patroni", "its Patroni is not running"
    if node in rules.stopped | (rules.starting & rules.stalled):
        return "start fails", "its PostgreSQL does not start"
    if node in rules.lagging:
        return "maximum_lag_on_failover", "it lags by more than maximum_lag_on_failover"
    if old := rules.rivals(node) & rules.primaries:
        return "sees a primary", f"the REST API of {listed(old)} still reports a primary"
    ahead = rules.rivals(node) & rules.has_write
    if ahead and node in rules.candidates - rules.has_write and rules.may_lead(node):
        return "behind", f"it has less WAL than {listed(ahead)}"
    return explanation.why_not_promoted(config, rules, node)
