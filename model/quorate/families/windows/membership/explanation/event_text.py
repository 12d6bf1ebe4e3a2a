"""Sentences about events: what happened, before its consequences."""

from collections.abc import Sequence
from itertools import pairwise
from typing import assert_never

from quorate.families.windows.membership.assumptions import FAULTS
from quorate.families.windows.membership.explanation.entries import Entry
from quorate.families.windows.membership.explanation.run import Run
from quorate.families.windows.membership.explanation.vote_text import witness_words
from quorate.families.windows.membership.labels import ActionLabel, Halt
from quorate.families.windows.membership.situation import Event, Moment, Situation
from quorate.families.windows.names import ClusterNames
from quorate.text import agreeing, capital, written


def happened(names: ClusterNames, entry: Entry) -> str:
    """Describe the event of an entry other than the start, and any quarantine that follows."""
    text = _event(names, entry)
    if nodes := entry.after.quarantined - entry.before.quarantined:
        text += f" Windows quarantines {names.listed(nodes)} for leaving the cluster too often."
    return text


def _event(names: ClusterNames, entry: Entry) -> str:
    event = entry.event
    assert event is not None
    nodes, partition = names.listed(event.nodes), names.listed(event.partition)
    match event.label:
        case ActionLabel.CRASH:
            return f"{nodes} {_crashes(event)}{_with_witness(entry)}."
        case ActionLabel.POWER_FAILURE:
            return "The power fails: every node goes down."
        case ActionLabel.SITE_FAILURE:
            return _site_failed(names, event, entry.after)
        case ActionLabel.PARTITION | ActionLabel.ISOLATION:
            return _cut(names, event, entry)
        case ActionLabel.LINK_FAILURE:
            return _link_failed(names, event, entry)
        case ActionLabel.WITNESS_FAILURE:
            return "The witness fails."
        case ActionLabel.PATH_FAILURE:
            return f"{nodes} loses its path to the witness."
        case ActionLabel.RESTART if event.halt is Halt.FREEZE:
            return f"{nodes} {agreeing(event.nodes, 'thaws', 'thaw')}, and must rejoin the cluster."
        case ActionLabel.RESTART:
            back = agreeing(
                event.nodes,
                "is up again, but has not joined a cluster yet",
                "are up again, but have not joined a cluster yet",
            )
            return f"{nodes} {back}{_prevented(names, event.nodes & entry.after.prevented)}."
        case ActionLabel.HEAL:
            return _healed(names, entry.before, entry.after)
        case ActionLabel.WITNESS_RETURN:
            return "The witness recovers."
        case ActionLabel.PATH_RETURN:
            return f"{nodes} {agreeing(event.nodes, 'reaches', 'reach')} the witness again."
        case ActionLabel.FORM:
            return f"{nodes} {agreeing(event.nodes, 'forms', 'form')} a cluster."
        case ActionLabel.JOIN:
            return f"{nodes} joins the partition of {partition}."
        case ActionLabel.TAKE_WITNESS:
            return f"{nodes} takes the witness."
        case ActionLabel.COMMIT:
            stores = agreeing(event.side, "stores", "store")
            return f"The configuration is changed, and {nodes} {stores} it."
        case ActionLabel.ADJUST_VOTES:
            return _votes_follow(names, entry)
        case ActionLabel.CATCH_UP:
            return f"{nodes} catches up with its partition."
        case ActionLabel.PLANNED_STOP:
            if event.shutdown:
                return f"{nodes} shuts down{_with_witness(entry)}."
            if event.reboot:
                return f"{nodes} reboots{_with_witness(entry)}."
            off = " and powers the machine off" if takes_witness(entry) else ""
            return f"The operator stops the cluster service on {nodes}{off}{_with_witness(entry)}."
        case ActionLabel.FORCE:
            return f"The operator starts {nodes} with forced quorum{_others(entry)}."
        case ActionLabel.GIVE_WAY:
            reach = agreeing(event.partition, "reaches", "reach")
            theirs = agreeing(event.partition, "its", "their")
            restarts = f"{theirs} cluster service restarts with prevent quorum"
            return f"{partition} {reach} the side with forced quorum: {restarts}."
        case _:
            assert_never(event.label)


def caption(run: Run, entry: Entry) -> str:
    """Describe a step in a few words, for a diagram that shows its effects."""
    event, names = entry.event, run.names
    if event is None:
        count = len(entry.after.partitions)
        return "one cluster" if count == 1 else f"{count or 'no'} clusters"
    if between_sites(names, event) and entry.before.links != entry.after.links:
        return "the link between the sites fails"
    if event.label in FAULTS:
        return _befell(run, event, entry.before, entry.after)
    nodes = names.listed(event.nodes)
    return {
        ActionLabel.RESTART: f"{nodes} {agreeing(event.nodes, 'is', 'are')} up again",
        ActionLabel.HEAL: agreeing(
            entry.after.links - entry.before.links, "a link recovers", "links recover"
        ),
        ActionLabel.WITNESS_RETURN: "the witness recovers",
        ActionLabel.JOIN: f"{nodes} joins {names.listed(event.partition)}",
        ActionLabel.COMMIT: f"a configuration change reaches {nodes}",
        ActionLabel.ADJUST_VOTES: "the votes are adjusted",
        ActionLabel.FORCE: f"the operator forces quorum on {nodes}",
        ActionLabel.GIVE_WAY: "the old cluster yields to the forced one",
    }.get(event.label) or _event(names, entry).removesuffix(".")


def _crashes(event: Event) -> str:
    if event.halt is not None:
        return event.halt.predicate
    return "reboots" if event.reboot else "crashes"


def _lost_links(names: ClusterNames, before: Situation, after: Situation) -> str:
    """Describe the connections that fail together in one step."""
    lost = before.links - after.links
    if not lost:
        return "the members regroup"
    ends = frozenset[str]().union(*lost)
    if len(lost) == 1:
        return f"the connection between {names.listed(ends)} fails"
    far = frozenset(node for node in ends if {node, names.ordered(ends)[0]} in lost)
    if lost == {frozenset((a, b)) for a in ends - far for b in far}:
        return f"the connections from {names.listed(ends - far)} to {names.listed(far)} fail"
    return f"several connections among {names.listed(ends)} fail"


def takes_witness(entry: Entry) -> bool:
    """The witness was on a node that is lost."""
    return entry.before.witness_up and not entry.after.witness_up


def _with_witness(entry: Entry) -> str:
    return "; the file share witness on it fails too" if takes_witness(entry) else ""


def shared_fault(run: Run, entry: Entry) -> list[str]:
    """What the steps have in common, mentioned at the first of them. Otherwise, readers would take
    one crash after another for several faults."""
    if not run.risk or entry.number != 1:
        return []
    steps = ", which causes all of the following steps" if run.steps > 1 else ""
    return [f"{written(run.risk)} fails{steps}."]


def faults_in_words(run: Run) -> str:
    """The faults of a run, in order and in the present tense, to follow "if" or "after"."""
    faults = _during_maintenance(run) or _faults(run, run.moments)
    return f"{written(run.risk)} fails, so that {faults}" if run.risk else faults


def _during_maintenance(run: Run) -> str:
    """Return "B crashes while A is stopped" if the only planned stop comes first and lasts."""
    faults = [
        (n, m.event) for n, m in enumerate(run.moments) if m.event and m.event.label in FAULTS
    ]
    stops = [fault for fault in faults if fault[1].label is ActionLabel.PLANNED_STOP]
    if len(faults) < 2 or stops != faults[:1]:
        return ""
    [(number, stop)] = stops
    before, *since = run.moments[number - 1 :]
    if stop.reboot or any(stop.nodes & moment.situation.up for moment in since):
        return ""
    is_off = stop.shutdown or before.situation.witness_up > since[0].situation.witness_up
    state = "shut down" if is_off else "stopped"
    return f"{_faults(run, since)} while {run.names.listed(stop.nodes)} is {state}"


def _faults(run: Run, moments: Sequence[Moment]) -> str:
    """Consecutive crashes are joined."""
    texts: list[str] = []
    crashed: set[str] = set()
    for before, moment in pairwise(moments):
        event = moment.event
        if held := moment.situation.quarantined - before.situation.quarantined:
            texts += _crashed(run, crashed - held)
            crashed = set()
            texts.append(f"{run.names.listed(held)} {agreeing(held, 'is', 'are')} quarantined")
        if event is None or event.label not in FAULTS:
            continue
        if event.label is ActionLabel.CRASH and not (event.reboot or event.halt):
            crashed |= event.nodes
            continue
        texts += _crashed(run, crashed)
        crashed = set()
        texts.append(_befell(run, event, before.situation, moment.situation))
    # Without a comma, "stops A and B crashes" reads as if both nodes were stopped.
    events = (moment.event for moment in moments[1:] if moment.event)
    stops = (event.label is ActionLabel.PLANNED_STOP and not event.reboot for event in events)
    joiner = ", and " if any(stops) else " and "
    return joiner.join([*texts, *_crashed(run, crashed)]) or "nothing fails"


def _crashed(run: Run, nodes: set[str]) -> list[str]:
    return [f"{run.names.listed(nodes)} {agreeing(nodes, 'crashes', 'crash')}"] if nodes else []


def _befell(run: Run, event: Event, before: Situation, after: Situation) -> str:
    """A fault in a few words."""
    names = run.names
    nodes = names.listed(event.nodes)
    match event.label:
        case ActionLabel.PARTITION | ActionLabel.ISOLATION:
            if before.links == after.links:
                return f"{nodes} {agreeing(event.nodes, 'stays', 'stay')} isolated"
            if sites := between_sites(names, event):
                return sites
            side = event.nodes & after.up or event.nodes
            return f"{names.listed(side)} {agreeing(side, 'is', 'are')} isolated"
        case ActionLabel.LINK_FAILURE:
            if event.node is None or event.peer is None:
                return _lost_links(names, before, after)
            ends = f"{names.node(event.node)} and {names.node(event.peer)}"
            return f"the connection between {ends} fails"
        case ActionLabel.WITNESS_FAILURE:
            return "the witness fails"
        case ActionLabel.PATH_FAILURE:
            return f"{nodes} loses its path to the witness"
        case ActionLabel.SITE_FAILURE:
            return f"site {names.site(event.site)} fails" if event.site else "a site fails"
        case ActionLabel.POWER_FAILURE:
            return "the power fails"
        case ActionLabel.PLANNED_STOP:
            off = " and powers it off" if before.witness_up and not after.witness_up else ""
            if event.shutdown:
                return f"{nodes} shuts down"
            return f"{nodes} reboots" if event.reboot else f"the operator stops {nodes}{off}"
        case ActionLabel.CRASH:
            return f"{nodes} {_crashes(event)}"
        case (
            ActionLabel.RESTART
            | ActionLabel.HEAL
            | ActionLabel.WITNESS_RETURN
            | ActionLabel.PATH_RETURN
            | ActionLabel.FORM
            | ActionLabel.JOIN
            | ActionLabel.TAKE_WITNESS
            | ActionLabel.COMMIT
            | ActionLabel.CATCH_UP
            | ActionLabel.ADJUST_VOTES
            | ActionLabel.FORCE
            | ActionLabel.GIVE_WAY
        ):
            raise ValueError(f"{event.label.value!r} is no fault")
        case _:
            assert_never(event.label)


def _prevented(names: ClusterNames, nodes: frozenset[str]) -> str:
    """Which of the returning nodes were started with prevent quorum."""
    if not nodes:
        return ""
    was = agreeing(nodes, "was", "were")
    return f"; {names.listed(nodes)} {was} started with prevent quorum, and may only join"


def _others(entry: Entry) -> str:
    others = len(entry.after.votes.nodes) - 1
    return (
        ", and all others with prevent quorum" if 0 < len(entry.after.prevented) == others else ""
    )


def _votes_follow(names: ClusterNames, entry: Entry) -> str:
    """Who votes from now on, in a few words."""
    event = entry.event
    votes = entry.after.votes_for(event.partition) if event is not None else entry.after.votes
    voters = [name for name in names.cluster.node_names if votes.nodes[name]]
    who = names.listed(voters)
    if votes.witness:
        who = f"{who} and the witness" if len(voters) == 1 else f"{who}, and the witness"
    have = "has the only vote" if len(voters) + votes.witness == 1 else "have one vote each"
    return f"The votes are adjusted: now {who} {have}."


def _site_failed(names: ClusterNames, event: Event, after: Situation) -> str:
    """Includes what is in the site."""
    assert event.site is not None
    nodes = names.cluster.nodes_in(event.site)
    lost = [names.listed(nodes)] if nodes else []
    if names.cluster.site_of_witness == event.site and not after.witness_up:
        lost.append("the witness")
    joiner = ", as well as " if len(nodes) > 1 else " and "
    with_all = f", taking down {joiner.join(lost)}" if lost else ""
    return f"Site {names.site(event.site)} fails{with_all}."


def between_sites(names: ClusterNames, event: Event) -> str:
    """Describe a network partition whose sides are two sites, or return an empty string."""
    cluster = names.cluster
    sides = (event.nodes, frozenset(cluster.node_names) - event.nodes)
    sites = [s.name for s in cluster.sites if frozenset(cluster.nodes_in(s.name)) in sides]
    if event.label is not ActionLabel.PARTITION or not all(sides) or len(sites) != 2:
        return ""
    return f"the connection between the sites {' and '.join(map(names.site, sites))} fails"


def _cut(names: ClusterNames, event: Event, entry: Entry) -> str:
    """If the network was cut already, only the side that reaches the witness can be new."""
    nodes, lost, witness = event.nodes, entry.lost_paths, names.cluster.witness
    if entry.before.links != entry.after.links:
        if sites := between_sites(names, event):
            return f"{capital(sites)}."
        nodes = nodes & entry.after.up or nodes
        return (
            f"{names.listed(nodes)} {agreeing(nodes, 'is', 'are')} isolated from all other nodes."
        )
    if lost and witness is not None:
        device = witness_words(witness.kind).device
        is_ = agreeing(lost, "is", "are")
        return f"{names.listed(lost)} {is_} also disconnected from the {device}."
    return (
        f"{names.listed(nodes)} {agreeing(nodes, 'stays', 'stay')} isolated from all other nodes."
    )


def _link_failed(names: ClusterNames, event: Event, entry: Entry) -> str:
    """All members of a partition reach each other, so one of the two nodes leaves it."""
    if event.node is None or event.peer is None:
        drops = agreeing(event.side, "drops", "drop")
        out = f": {names.listed(event.side)} {drops} out of the partition" if event.side else ""
        return names.sentence(_lost_links(names, entry.before, entry.after) + out)
    node, peer = names.node(event.node), names.node(event.peer)
    partition = entry.before.partition_of(event.node) or frozenset()
    stays = event.peer not in partition or len(partition) < 3 or partition in entry.after.partitions
    is_alone = frozenset([event.node]) in entry.after.partitions
    parts = "is separated from the other members" if is_alone else "drops out of the partition"
    dropped = "" if stays else f": {node} {parts}"
    return f"The connection between {node} and {peer} fails{dropped}."


def _healed(names: ClusterNames, before: Situation, after: Situation) -> str:
    nodes = names.cluster.node_names
    if all(after.reaches(node, other) for node in nodes for other in nodes):
        return "The network is fully restored."
    new = after.links - before.links
    touched = frozenset[str]().union(*new)
    first = names.ordered(touched)[0]
    other = frozenset(name for link in new if first in link for name in link - {first})
    side = touched - other
    if new == {frozenset((a, b)) for a in side for b in other}:
        fewer, more = sorted((side, other), key=len)
        reach = agreeing(fewer, "reaches", "reach")
        return f"{names.listed(fewer)} {reach} {names.listed(more)} again."
    return f"Connections among {names.listed(touched)} work again."
