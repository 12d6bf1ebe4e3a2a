"""Tells and draws a run of votequorum, with the counts that corosync-quorumtool would show."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass
from typing import Any, TypeAlias

from quorate.checker.model import Context
from quorate.families.corosync.cluster import Cluster
from quorate.families.corosync.model import Standing, standings
from quorate.families.corosync.proof import likely_split
from quorate.families.kit.runs import Cell, Counterexample, Look, Row, RunTable, Style, named
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.text import agreeing, capital, number_of, written

Standings: TypeAlias = Mapping[str, Standing]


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
    """Such as "2 of 3 expected votes, quorum is 2"."""
    total, votes = standing.total, number_of(standing.expected, "expected vote")
    device = f" ({standing.device_votes} from the QDevice)" if standing.device_votes else ""
    if cluster.device and not device:
        device = " (none from the QDevice)"
    if not cluster.has_provider:
        return "no quorum provider"
    why = " because of two_node" if cluster.is_two_node and len(standing.ring) <= 2 else ""
    if standing.is_quorate and total < standing.quorum and cluster.tie_breaker:
        why += ", but auto_tie_breaker grants it" if total == standing.expected // 2 else ""
    if not standing.is_quorate and total >= standing.quorum and cluster.waits_for_all:
        why += ", but wait_for_all demands every vote"
    return f"{total} of {votes}{device}, quorum is {standing.quorum}{why}"


def counted(cluster: Cluster, now: Standings, nodes: Iterable[str] | None = None) -> str:
    """A sentence for each ring of these nodes, or for each part of one that counts differently."""
    return " ".join(
        f"{listed(cluster, names)} {agreeing(names, 'has', 'have')} {arithmetic(cluster, standing)}"
        f": {'quorate' if standing.is_quorate else 'activity blocked'}."
        for standing, names in alike(now, nodes).items()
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
    """What happened, as sentences, and what the running nodes show afterwards."""

    event: str
    counts: str
    now: Standings
    action: str | None = None


def moments(cluster: Cluster, instance: SpecInstance, run: SpecRun) -> list[Moment]:
    """The start, and each step."""
    now, state = standings(instance, run.initial), run.initial
    start = "All nodes run in one ring." if cluster.nodes[1:] else "The node runs."
    result = [Moment(start, counted(cluster, now), now)]
    for step in run.steps:
        before, now = now, standings(instance, step.state)
        changed = [name for name in now if now[name] != before.get(name)]
        event = _event(cluster, step, state, before, now)
        result.append(Moment(event, counted(cluster, now, changed), now, step.action))
        state = step.state
    return result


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
                return f"{they(members, 'forms its', 'form their')} ring anew."
            alone = "forms a ring" if gone else "forms a ring of its own"
            return f"{they(members, alone, 'form a ring')}{without}."
        case "crash":
            return f"{they(given.get('nodes', [node]), 'crashes', 'crash')}."
        case "reboot" | "planned-stop":
            return f"{listed(cluster, [node])} is shut down."
        case "start":
            return f"{listed(cluster, [node])} starts, in a ring of its own."
        case "poll":
            verb = "gives" if given["members"] & step.state["voted"] else "refuses"
            if not (given["members"] & state["paths"]) - state["lost"]:
                return f"{they(given['members'], 'does', 'do')} not reach the QDevice."
            return f"The QDevice {verb} its vote to {listed(cluster, given['members'])}."
        case "ask":
            return f"{listed(cluster, [node])} asks the QDevice again."
        case "lose_device" | "path":
            return f"{they(given.get('nodes', [node]), 'loses', 'lose')} contact with the QDevice."
        case "reach_device":
            return f"{they(given['nodes'], 'reaches', 'reach')} the QDevice again."
        case "window_ends":
            return f"last_man_standing_window ends for {listed(cluster, now[node].ring)}."
        case "set_expected":
            command = f"corosync-quorumtool -e {before[node].total}"
            return f"An operator runs {command} on {listed(cluster, [node])}."
        case "isolation":
            return f"{listed(cluster, [node])} is cut off from all other nodes."
        case "partition":
            side, rest = given["side"], state["main"] - given["side"]
            text = f"The network splits: {listed(cluster, side)} | {listed(cluster, rest)}."
            if cluster.device and not given["both_reach"]:
                text += f" {they(side, 'loses', 'lose')} contact with the QDevice."
            return text
        case "witness":
            return "The QDevice fails."
        case "site" | "risk":
            down, name = before.keys() - now.keys(), written(given["outage"].name)
            text = f"The site {name} fails" if given["kind"] == "site" else f"{name} fails"
            return f"{text}, with {listed(cluster, down)}." if down else f"{text}."
    return f"{capital(step.action.replace('_', ' '))}."


def explain(
    cluster: Cluster, instance: SpecInstance, run: SpecRun, context: Context
) -> Counterexample:
    course = moments(cluster, instance, run)
    conclusion = _Ending(cluster, course, run, context).conclusion()
    return Counterexample(table_of(cluster, course), cluster.name, conclusion, context)


@dataclass(frozen=True)
class _Ending:
    """`context.shown` is not needed: the last state says what went wrong."""

    cluster: Cluster
    moments: Sequence[Moment]
    run: SpecRun
    context: Context

    def conclusion(self) -> tuple[str, ...]:
        cluster, now = self.cluster, self.moments[-1].now
        last = self.run.steps[-1].state if self.run.steps else self.run.initial
        rings = quorate_rings(now)
        if len(rings) > 1 and "steady" not in last:
            first, second = (listed(cluster, ring) for ring in rings[:2])
            return (f"Two rings are quorate at once: {first} | {second}.", *self._why_split())
        if not now:
            return ("No node runs any more.",)
        blocked = alike(now, (name for name in now if not now[name].is_quorate))
        if not blocked:
            return (
                f"Only {listed(cluster, now)} can go on, apart from the ring that was quorate.",
            )
        best, names = max(blocked.items(), key=lambda pair: pair[0].total)
        votes = (
            f"{listed(cluster, names)} {agreeing(names, 'has', 'have')} {arithmetic(cluster, best)}"
        )
        if quorate := [name for ring in rings for name in ring]:
            only = f"Only {listed(cluster, quorate)} {agreeing(quorate, 'is', 'are')} quorate"
            return (f"{only}, cut off from the rest: {votes}.",)
        return (f"{self._when()}, no node is quorate: {votes}.",)

    def _when(self) -> str:
        """The conclusion is also a headline, which must not read as the present state."""
        match self.run.steps:
            case ():
                return "Even while all run"
            case (step,) if step.action == "fail":
                given = step.arguments
                outage = written(given["outage"].name)
                words = {
                    "partition": "the network splits",
                    "witness": "the QDevice fails",
                    "site": f"the site {outage} fails",
                    "risk": f"{outage} fails",
                }
                return f"If {words.get(given['kind'], self.moments[1].event.removesuffix('.'))}"
        return "After these steps"

    def _why_split(self) -> Iterator[str]:
        cluster, actions = self.cluster, tuple(step.action for step in self.run.steps)
        is_likely = actions == likely_split(cluster)
        if self.context.mutant or not cluster.has_provider:
            return
        if "set_expected" in actions:
            yield "The operator's number holds only in that ring (rule V11)."
        elif cluster.is_two_node:
            yield "two_node means this to happen; only fencing can stop one side (rule V6)."
        elif "window_ends" in actions:
            yield (
                "It takes two changes: last_man_standing lowers quorum after the first, and the "
                "second divides its ring while the nodes that had left are back (rule V8)."
            )
        elif cluster.tie_breaker:
            why = "Each node breaks a tie by the rings that it was in itself (rule V9)."
            twice = "It takes two splits in a row, in which a node changes sides."
            yield f"{twice} {why}" if is_likely else why
        elif cluster.device and cluster.device.algorithm == "lms":
            why = "The algorithm lms takes no vote back from a ring that does not ask (rule D4)."
            three = "It takes three rings that all reach the QDevice, of which two then join."
            yield f"{three} {why}" if is_likely else why
        elif cluster.starting_votes < cluster.all_votes:
            yield f"A node that starts expects only {cluster.starting_votes} votes (rule V3)."


def as_json(now: Standings) -> dict[str, Any]:
    return {name: {**asdict(s), "ring": sorted(s.ring)} for name, s in now.items()}


_LEGEND = {
    Look.ACTIVE: "quorate; nodes in one box are one ring",
    Look.WAITING: "activity blocked",
    Look.IDLE: "has not decided yet",
}
_STYLE = Style(_LEGEND, width=88, partition_word="ring")


def table_of(cluster: Cluster, course: Sequence[Moment]) -> RunTable:
    rows = [
        Row(
            moment.event,
            [_cell(cluster, moment.now.get(name)) for name in cluster.names],
            moment.counts,
            moment.action,
            {"nodes": as_json(moment.now)},
        )
        for moment in course
    ]
    return RunTable(cluster.names, rows, _STYLE)


def _cell(cluster: Cluster, standing: Standing | None) -> Cell:
    if standing is None:
        return Cell(("down",), Look.DOWN)
    if not standing.is_decided:
        return Cell(("undecided",), Look.IDLE, partition=standing.ring)
    lines = ["quorate" if standing.is_quorate else "blocked"]
    if standing.is_quorate and standing.total < standing.quorum and cluster.tie_breaker:
        lines = ["wins the tie"]
    if cluster.has_provider:
        lines.append(f"{standing.total} of {standing.expected}, needs {standing.quorum}")
    if standing.device_votes:
        lines.append("with QDevice")
    look = Look.ACTIVE if standing.is_quorate else Look.WAITING
    return Cell(tuple(lines), look, partition=standing.ring)
