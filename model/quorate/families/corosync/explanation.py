"""Tells and draws a run of votequorum, with the counts that corosync-quorumtool would show."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any

from quorate.checker.layout import VoteCount
from quorate.checker.model import Context
from quorate.families.corosync.config import Cluster
from quorate.families.corosync.model import Standing, standings
from quorate.families.corosync.proof import likely_split
from quorate.families.kit.runs import Cell, Counterexample, Look, Row, RunTable, Style, named
from quorate.families.kit.scenario import ask
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.text import agreeing, capital, number_of, written

type Standings = Mapping[str, Standing]


def listed(cluster: Cluster, nodes: Iterable[Any], last: str = "and") -> str:
    """Nodes, by their names or as members of the spec's sort, in the order of their ids."""
    wanted = {getattr(node, "name", node) for node in nodes}
    return named([name for name in cluster.names if name in wanted], last)


def alike(now: Standings, nodes: Iterable[str] | None = None) -> dict[Standing, list[str]]:
    """The nodes that have decided, by their ring and counts."""
    groups: dict[Standing, list[str]] = {}
    for name in now if nodes is None else filter(set(nodes).__contains__, now):
        if now[name].is_decided:
            groups.setdefault(now[name], []).append(name)
    return groups


def arithmetic(cluster: Cluster, standing: Standing) -> str:
    """Such as "2 of 3 expected votes (2 needed)"."""
    total, votes = standing.total, number_of(standing.expected, "expected vote")
    device = f"{standing.device_votes} from the QDevice; " if standing.device_votes else ""
    if cluster.device and not device:
        device = "none from the QDevice; "
    if not cluster.has_provider:
        return "no quorum provider"
    why = " because of two_node" if cluster.is_two_node and len(standing.ring) <= 2 else ""
    if standing.is_quorate and total < standing.quorum and cluster.tie_breaker:
        why += ", but auto_tie_breaker breaks the tie" if total == standing.expected // 2 else ""
    if not standing.is_quorate and total >= standing.quorum and cluster.waits_for_all:
        why += ", but wait_for_all requires every vote"
    return f"{total} of {votes} ({device}{standing.quorum} needed{why})"


def counted(cluster: Cluster, now: Standings, nodes: Iterable[str] | None = None) -> str:
    """A sentence for each ring of these nodes, or for each part of one that counts differently."""
    return " ".join(
        f"{listed(cluster, names)} {agreeing(names, 'is', 'are')} "
        f"{'quorate' if standing.is_quorate else 'blocked'} with {arithmetic(cluster, standing)}."
        for standing, names in alike(now, nodes).items()
    )


def vote_counts(cluster: Cluster, now: Standings) -> list[VoteCount]:
    """Return the count of each ring, or of each part of a ring that counts differently."""
    return [_vote_count(*group) for group in alike(now).items() if cluster.has_provider]


def _vote_count(own: Standing, nodes: Iterable[str]) -> VoteCount:
    return VoteCount(
        frozenset(nodes), own.total, own.expected, own.quorum, own.is_quorate, own.device_votes
    )


def quorate_rings(now: Standings) -> list[list[str]]:
    """The quorate nodes of each ring that has some."""
    rings: dict[frozenset[str], list[str]] = {}
    for name, standing in now.items():
        if standing.is_quorate and standing.is_decided:
            rings.setdefault(standing.ring, []).append(name)
    return [*rings.values()]


@dataclass(frozen=True)
class Moment:
    """What happened, as sentences, and what the running nodes show afterwards. `clients` are those
    that reach the QDevice, if that is known, and `device_loss` is how it has failed, if it has."""

    event: str
    counts: str
    now: Standings
    action: str | None = None
    clients: frozenset[str] | None = None
    device_loss: str = ""


def moments(cluster: Cluster, instance: SpecInstance, run: SpecRun) -> list[Moment]:
    """The start, and each step."""
    now, state = standings(instance, run.initial), run.initial
    start = "All nodes are up and connected." if cluster.nodes[1:] else "The node is up."
    result = [Moment(start, counted(cluster, now), now, None, _clients(cluster, instance, state))]
    for step in run.steps:
        before, now = now, standings(instance, step.state)
        changed = [name for name in now if now[name] != before.get(name)]
        event, counts = _event(cluster, step, state, before, now), counted(cluster, now, changed)
        state = step.state
        # Where faults are counted, nothing is repaired.
        earlier = result[-1].device_loss if "steady" in state else ""
        loss = earlier or _device_loss(cluster, step, now)
        clients = _clients(cluster, instance, state)
        result.append(Moment(event, counts, now, step.action, clients, loss))
    return result


def _clients(cluster: Cluster, instance: SpecInstance, state: SpecState) -> frozenset[str] | None:
    if not cluster.device:
        return None
    return ask(instance, state, lambda s: frozenset(n.name for n in s.clients(s.running)))


def _device_loss(cluster: Cluster, step: SpecStep, now: Standings) -> str:
    """Such as "fails with the site Bonn"; empty if the QDevice runs after this step."""
    if not cluster.device:
        return ""
    kind = step.arguments.get("kind")
    if kind == "witness":
        return "fails"
    if kind in {"site", "risk"}:
        name, site = step.arguments["outage"].name, cluster.witness_site
        risks = [risk for risk in cluster.risks if risk.name == name]
        if kind == "site" and name == site:
            return f"fails with site {written(name)}"
        if kind == "risk" and any(risk.witness or site in risk.sites for risk in risks):
            return f"fails with {written(name)}"
    host = cluster.device.on_node
    return f"fails with {listed(cluster, [host])}" if host and host not in now else ""


def _event(
    cluster: Cluster, step: SpecStep, state: SpecState, before: Standings, now: Standings
) -> str:
    def they(nodes: Iterable[Any], singular: str, plural: str) -> str:
        return f"{listed(cluster, every := [*nodes])} {agreeing(every, singular, plural)}"

    given = step.arguments
    node = given["node"].name if "node" in given else ""
    match given.get("kind", step.action):
        case "form":
            members = {member.name for member in given["members"]}
            old = {before[name].ring for name in members}
            gone = [n for n in before if n not in members and any(n in ring for ring in old)]
            gone = [n for n in gone if before[n].is_decided]
            without = f" without {listed(cluster, gone)}" if gone else ""
            if old == {frozenset(members)}:
                return f"{they(members, 'forms', 'form')} the same membership again."
            alone = "forms a partition" if gone else "forms its own partition"
            return f"{they(members, alone, 'form a partition')}{without}."
        case "crash":
            return f"{they(given.get('nodes', [node]), 'crashes', 'crash')}."
        case "reboot" | "planned-stop":
            return f"{listed(cluster, [node])} is shut down."
        case "start":
            return f"{listed(cluster, [node])} starts in its own partition."
        case "poll":
            verb = "gives" if given["members"] & step.state["voted"] else "refuses"
            if not (given["members"] & state["paths"]) - state["lost"]:
                return f"{they(given['members'], 'does', 'do')} not reach the QDevice."
            return f"The QDevice {verb} its vote to {listed(cluster, given['members'])}."
        case "ask":
            return f"{listed(cluster, [node])} asks the QDevice for its vote again."
        case "lose_device" | "path":
            return f"{they(given.get('nodes', [node]), 'loses', 'lose')} contact with the QDevice."
        case "reach_device":
            return f"{they(given['nodes'], 'reaches', 'reach')} the QDevice again."
        case "window_ends":
            return f"last_man_standing_window expires on {listed(cluster, now[node].ring)}."
        case "set_expected":
            command = f"corosync-quorumtool -e {before[node].total}"
            return f"An operator runs {command} on {listed(cluster, [node])}."
        case "isolation":
            return f"{listed(cluster, [node])} is isolated from all other nodes."
        case "partition":
            side, rest = given["side"], state["main"] - given["side"]
            text = f"The network partitions into {listed(cluster, side)} | {listed(cluster, rest)}."
            if cluster.device and not given["both_reach"]:
                text += f" {they(side, 'loses', 'lose')} contact with the QDevice."
            return text
        case "witness":
            return "The QDevice fails."
        case "site" | "risk":
            down, name = before.keys() - now.keys(), written(given["outage"].name)
            text = f"Site {name} fails" if given["kind"] == "site" else f"{name} fails"
            lost = [listed(cluster, down)] if down else []
            if "lost" in state and state["running"] - state["lost"]:
                lost += ["the QDevice"] if _device_loss(cluster, step, now) else []
            return f"{text}, taking down {' as well as '.join(lost)}." if lost else f"{text}."
    return f"{capital(step.action.replace('_', ' '))}."


def explain(
    cluster: Cluster, instance: SpecInstance, run: SpecRun, context: Context
) -> Counterexample:
    course = moments(cluster, instance, run)
    ending = _Ending(cluster, course, run, context)
    return Counterexample(
        ending.table(), cluster.name, ending.conclusion(), context, ending.is_split_brain
    )


def fault_trigger(cluster: Cluster, run: SpecRun) -> str:
    """Returns the start of a headline that names the faults, such as "If site North fails"."""
    faults, before = [], run.initial
    for step in run.steps:
        if step.action == "fail":
            faults.append(_fault(cluster, step.arguments, before))
        before = step.state
    if faults:
        return f"If {' and then '.join(faults)}"
    return "After the steps of this scenario" if "position" in before else "Even without a fault"


def _fault(cluster: Cluster, given: Mapping[str, Any], before: SpecState) -> str:
    match given["kind"]:
        case "partition":
            side, rest = (
                listed(cluster, s) for s in (given["side"], before["main"] - given["side"])
            )
            text = f"the network partitions into {side} | {rest}"
            if cluster.device and not given["both_reach"]:
                text += f" and the QDevice is unreachable from {side}"
            return text
        case "witness":
            return "the QDevice fails"
        case "site":
            return f"site {written(given['outage'].name)} fails"
        case "risk":
            return f"{written(given['outage'].name)} fails"
    verbs = {
        "crash": "crashes",
        "isolation": "is isolated",
        "path": "loses contact with the QDevice",
        "reboot": "is shut down",
        "planned-stop": "is shut down",
    }
    return f"{listed(cluster, [given['node']])} {verbs[given['kind']]}"


def split_brain_trigger(run: SpecRun) -> str:
    """Returns the start of a headline that names what led to two quorate partitions."""
    actions = {step.action for step in run.steps}
    if "set_expected" in actions:
        return "If an operator lowers expected votes during a network partition"
    regrouped = [*step.arguments["members"] for step in run.steps if step.action == "form"]
    if actions & {"crash", "start", "reset"} or len(regrouped) > len(set(regrouped)):
        return "After several membership changes"
    if "lose_device" in actions:
        return "If the network partitions and nodes lose contact with the QDevice"
    return "If the network partitions"


def split_causes(cluster: Cluster, now: Standings) -> dict[str, str]:
    """For each node that is quorate without a majority of all votes, the option that lets it."""

    def option(standing: Standing) -> str:
        if cluster.is_two_node:
            return "two_node: quorum is 1"
        if standing.total < standing.quorum and cluster.tie_breaker:
            return "auto_tie_breaker"
        if standing.expected < cluster.all_votes:
            return f"expects {standing.expected} of {cluster.all_votes} votes"
        return ""

    return {
        name: option(now[name])
        for ring in quorate_rings(now)
        for name in ring
        if cluster.has_provider and 2 * now[name].total <= cluster.all_votes
    }


def device_cause(cluster: Cluster, moment: Moment) -> str:
    """That the QDevice makes two rings quorate. Or how it has failed, if no node is quorate and its
    votes are all that a ring lacks."""
    now = moment.now.values()
    with_vote = {s.ring for s in now if s.is_decided and s.is_quorate and s.device_votes}
    if cluster.device and len(with_vote) > 1:
        return f"{cluster.device.algorithm} votes for two partitions"
    is_missed = any(s.total < s.quorum <= s.total + cluster.device_votes for s in now)
    return moment.device_loss if is_missed and not quorate_rings(moment.now) else ""


def why_device_is_missed(cluster: Cluster, moment: Moment) -> Iterator[str]:
    if cause := device_cause(cluster, moment):
        yield f"The QDevice {cause}, and the remaining nodes need its vote."


@dataclass(frozen=True)
class _Ending:
    """`context.shown` is not needed: the last state says what went wrong."""

    cluster: Cluster
    moments: Sequence[Moment]
    run: SpecRun
    context: Context

    @property
    def is_split_brain(self) -> bool:
        last = self.run.steps[-1].state if self.run.steps else self.run.initial
        return len(quorate_rings(self.moments[-1].now)) > 1 and "steady" not in last

    def table(self) -> RunTable:
        cluster, last, is_real = self.cluster, self.moments[-1], not self.context.mutant
        table, now = table_of(cluster, self.moments), last.now
        cause = device_cause(cluster, last) if is_real else ""
        if self.is_split_brain:
            quorate = [name for ring in quorate_rings(now) for name in ring]
            return table.marked(quorate, split_causes(cluster, now) if is_real else {}, cause)
        blocked = [name for name in now if now[name].is_decided and not now[name].is_quorate]
        return table.marked(blocked or now, witness_cause=cause)

    def conclusion(self) -> tuple[str, ...]:
        cluster, now = self.cluster, self.moments[-1].now
        rings = quorate_rings(now)
        if self.is_split_brain:
            first, second = (listed(cluster, ring) for ring in rings[:2])
            headline = (
                f"{split_brain_trigger(self.run)}, split brain is possible: {first} "
                f"{agreeing(rings[0], 'is', 'are')} quorate in one partition, and {second} in "
                "another."
            )
            return (headline, *self._why_split())
        when = fault_trigger(cluster, self.run)
        if not now:
            return (f"{when}, all nodes are down.",)
        blocked = alike(now, (name for name in now if not now[name].is_quorate))
        if not blocked:
            return (
                f"{when}, the quorate partition is lost, which leaves only {listed(cluster, now)}.",
            )
        best, names = max(blocked.items(), key=lambda pair: pair[0].total)
        votes = (
            f"{listed(cluster, names)} {agreeing(names, 'has', 'have')} {arithmetic(cluster, best)}"
        )
        if quorate := [name for ring in rings for name in ring]:
            only = f"quorum can be left with only {listed(cluster, quorate)}"
            return (f"{when}, {only}, isolated from the other nodes: {votes}.",)
        why = () if self.context.mutant else why_device_is_missed(cluster, self.moments[-1])
        # With a QDevice, an earlier fault can leave the vote with either partition.
        is_certain = not cluster.device or sum(s.action != "poll" for s in self.run.steps) <= 1
        outcome = "no node is quorate" if is_certain else "all nodes can lose quorum"
        return (f"{when}, {outcome}: {votes}.", *why)

    def _why_split(self) -> Iterator[str]:
        cluster, actions = self.cluster, tuple(step.action for step in self.run.steps)
        is_likely = actions == likely_split(cluster)
        if self.context.mutant or not cluster.has_provider:
            return
        if "set_expected" in actions:
            yield (
                "Each partition in which the operator lowers the value can become quorate without "
                "a majority (rule V11)."
            )
        elif cluster.is_two_node:
            yield "two_node allows this by design, so only fencing can stop one side (rule V6)."
        elif "window_ends" in actions:
            yield (
                "This takes two membership changes. After the first, last_man_standing lowers "
                "quorum. The second divides the remaining nodes while the nodes that had left "
                "rejoin (rule V8)."
            )
        elif cluster.tie_breaker:
            why = (
                "With auto_tie_breaker, each node picks the tie-breaking node from its own "
                "membership history, so the sides can pick different ones (rule V9)."
            )
            twice = "This takes two consecutive network partitions, in which a node changes sides."
            yield f"{twice} {why}" if is_likely else why
            now = self.moments[-1].now
            if blocked := [name for name in now if _disputes_tie(cluster, now, name)]:
                yield (
                    f"With a different history, {listed(cluster, blocked)} can be blocked in the "
                    "same partition as a quorate node."
                )
        elif cluster.device and cluster.device.algorithm == "lms":
            why = (
                "The lms algorithm does not withdraw a partition's vote until that partition "
                "asks again (rule D4)."
            )
            three = (
                "This takes three partitions that all reach the QDevice, two of which then merge."
            )
            yield f"{three} {why}" if is_likely else why
        elif cluster.starting_votes < cluster.all_votes:
            yield f"A newly started node expects only {cluster.starting_votes} votes (rule V3)."


def as_json(now: Standings) -> dict[str, Any]:
    return {name: {**asdict(s), "ring": sorted(s.ring)} for name, s in now.items()}


_STYLE = Style(partition_word="partition")


def table_of(cluster: Cluster, course: Sequence[Moment]) -> RunTable:
    rows = [
        Row(
            moment.event,
            [_cell(cluster, moment.now, name) for name in cluster.names],
            moment.counts,
            moment.action,
            {"nodes": as_json(moment.now)},
            device_cell(cluster, moment),
        )
        for moment in course
    ]
    return RunTable(cluster.names, rows, _STYLE, cluster)


def side_of(now: Standings, node: str) -> frozenset[str]:
    """The running nodes that have the same ring. The ring itself is out of date for a node that has
    not decided yet: it still has those who have left."""
    return frozenset(name for name in now if now[name].ring == now[node].ring)


def _briefly(cluster: Cluster, nodes: Collection[str]) -> str:
    if len(nodes) == len(cluster.nodes):
        return "all"
    sites = (site.name for site in cluster.sites if cluster.nodes_in(site.name) == set(nodes))
    return next((f"the nodes in {written(site)}" for site in sites), listed(cluster, nodes))


def device_cell(cluster: Cluster, moment: Moment) -> Cell | None:
    if not cluster.device:
        return None
    if moment.device_loss:
        return Cell(("down",), Look.DOWN)
    now, clients = moment.now, moment.clients
    voted = [name for name in now if now[name].is_decided and now[name].device_votes]
    lines = ["gives no vote" if all(s.is_decided for s in now.values()) else "no new vote yet"]
    if voted:
        lines = [f"votes for {_briefly(cluster, voted)}"]
    if clients is not None and (lost := now.keys() - clients):
        lines.append(f"no contact with {_briefly(cluster, lost)}")
    return Cell(tuple(lines), Look.ACTIVE if voted else Look.IDLE, partition=clients or frozenset())


def _disputes_tie(cluster: Cluster, now: Standings, node: str) -> bool:
    """Return whether the node is blocked although another with the same votes wins the tie."""
    own = now[node]
    is_blocked = own.is_decided and not own.is_quorate and own.total < own.quorum
    winners = [(s.ring, s.total, s.quorum) for s in alike(now) if s.is_quorate]
    return bool(cluster.tie_breaker) and is_blocked and (own.ring, own.total, own.quorum) in winners


def _cell(cluster: Cluster, now: Standings, node: str) -> Cell:
    standing = now.get(node)
    if standing is None:
        return Cell(("down",), Look.DOWN)
    if not standing.is_decided:
        return Cell(("re-forming",), Look.IDLE, partition=side_of(now, node))
    lines = ["quorate" if standing.is_quorate else "blocked"]
    if standing.is_quorate and standing.total < standing.quorum and cluster.tie_breaker:
        lines = ["quorate", "wins the tie"]
    elif _disputes_tie(cluster, now, node):
        lines = ["blocked by its own history"]
    if cluster.has_provider:
        lines.append(f"{standing.total} of {standing.expected} votes, needs {standing.quorum}")
    if standing.device_votes:
        lines.append("with QDevice")
    look = Look.ACTIVE if standing.is_quorate else Look.WAITING
    side = side_of(now, node)
    votes = _vote_count(standing, (name for name in side if now[name] == standing))
    return Cell(tuple(lines), look, partition=side, votes=votes if cluster.has_provider else None)
