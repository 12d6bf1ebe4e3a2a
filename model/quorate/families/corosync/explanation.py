"""Tells and draws a run of votequorum, with the counts that corosync-quorumtool would show."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from functools import cached_property
from itertools import groupby
from typing import Any, TypeAlias

from quorate.checker.explanation import Outline, OutlineStep, heading
from quorate.checker.model import Context
from quorate.drawing.captions import box_meaning, captioned, fitted, titled
from quorate.drawing.metrics import LEADING, text_width
from quorate.drawing.rows import Rows
from quorate.drawing.shapes import WRONG, Block, Box, Shape, Words
from quorate.families.corosync.cluster import Cluster
from quorate.families.corosync.model import Standing, standings
from quorate.families.corosync.proof import likely_split
from quorate.spec.instance import SpecInstance
from quorate.spec.interpreter import SpecRun, SpecState, SpecStep
from quorate.text import LISTED, agreeing, capital, enumerated, number_of, quoted, written

Standings: TypeAlias = Mapping[str, Standing]


def listed(cluster: Cluster, nodes: Iterable[Any], last: str = "and") -> str:
    """Nodes, by their names or as members of the spec's sort, in the order of their ids."""
    wanted = {getattr(node, "name", node) for node in nodes}
    names = [quoted(written(name)) for name in cluster.names if name in wanted]
    if len(names) > LISTED:
        names = [*names[: LISTED - 2], f"{len(names) - LISTED + 2} others"]
    return enumerated(names, last)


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


def moments(cluster: Cluster, instance: SpecInstance, run: SpecRun) -> list[Moment]:
    """The start, and each step."""
    now, state = standings(instance, run.initial), run.initial
    start = "All nodes run in one ring." if cluster.nodes[1:] else "The node runs."
    result = [Moment(start, counted(cluster, now), now)]
    for step in run.steps:
        before, now = now, standings(instance, step.state)
        changed = [name for name in now if now[name] != before.get(name)]
        event = _event(cluster, step, state, before, now)
        result.append(Moment(event, counted(cluster, now, changed), now))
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
            text = f"{'The site ' * (given['kind'] == 'site')}{name} fails"
            return f"{text}, with {listed(cluster, down)}." if down else f"{text}."
    return f"{capital(step.action.replace('_', ' '))}."


@dataclass(frozen=True)
class QuorumExplanation:
    """`context.shown` is not needed: the last state says what went wrong."""

    cluster: Cluster
    instance: SpecInstance
    run: SpecRun
    context: Context

    @cached_property
    def moments(self) -> list[Moment]:
        return moments(self.cluster, self.instance, self.run)

    @cached_property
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
        return "In the end"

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
            twice = "It takes two splits in a row, in which a node changes sides. " * is_likely
            yield f"{twice}Each node breaks a tie by the rings that it was in itself (rule V9)."
        elif cluster.device and cluster.device.algorithm == "lms":
            three = "It takes three rings that all reach the QDevice, of which two then join. "
            yield (
                f"{three * is_likely}The algorithm lms takes no vote back from a ring that does "
                "not ask (rule D4)."
            )
        elif cluster.starting_votes < cluster.all_votes:
            yield f"A node that starts expects only {cluster.starting_votes} votes (rule V3)."

    def outline(self) -> Outline:
        steps = tuple(OutlineStep(f"{m.event} {m.counts}".strip()) for m in self.moments)
        steps = (steps[0], *map(self._with_actors, steps[1:], self.moments, self.moments[1:]))
        title = heading(self.context, self.cluster.name, len(self.run.steps), None)
        return Outline(title, steps, self.conclusion, actors=self.cluster.names)

    def _with_actors(self, step: OutlineStep, before: Moment, after: Moment) -> OutlineStep:
        changed = (n for n in self.cluster.names if before.now.get(n) != after.now.get(n))
        return replace(step, actors=tuple(changed))

    def text(self) -> str:
        return self.outline().text().removesuffix("\n")

    def data(self) -> dict[str, Any]:
        actions = [None, *(step.action for step in self.run.steps)]
        rows = zip(actions, self.outline().steps, self.moments, strict=True)
        return {
            "title": self.context.title,
            "loop_start": None,
            "steps": [
                {"number": n, "action": action, "sentences": [step.text], "nodes": as_json(m.now)}
                for n, (action, step, m) in enumerate(rows)
            ],
            "conclusion": {"sentences": list(self.conclusion)},
        }

    def picture(self) -> str:
        outline = self.outline()
        return captioned(
            _table(self.cluster, self.moments, is_refutation=True),
            outline.heading,
            self.conclusion[0],
            steps=[step.text for step in outline.steps],
            reasons=self.conclusion[1:],
        ).source()


def as_json(now: Standings) -> dict[str, Any]:
    return {name: {**asdict(s), "ring": sorted(s.ring)} for name, s in now.items()}


def picture_of(cluster: Cluster, course: Sequence[Moment], texts: Sequence[str]) -> str:
    """Of a run that refutes nothing. The first of the `texts` is its title."""
    body = _table(cluster, course, is_refutation=False)
    return titled(body, texts, [moment.event for moment in course]).source()


_SIZE, _LANE, _GAP = 9.5, 88.0, 3.0
_QUORATE = box_meaning("quorate; nodes in one box are one ring", 1, "#CFE8CF", "#2E7D32")
_BLOCKED = box_meaning("activity blocked", 2, "#FBE9C6", "#9A6700")
_WAITING = box_meaning("has not decided yet", 3, "white", "#8A8A8A")
_WRONG = box_meaning("refutes the claim", 90, "transparent", WRONG, 2.4)


def _table(cluster: Cluster, course: Sequence[Moment], *, is_refutation: bool) -> Block:
    """A row for each moment and a column for each node. In a large cluster, nodes that fare alike
    share one. Columns are ordered so that the latest rings are not torn apart."""

    def history(name: str) -> tuple[Standing | None, ...]:
        return tuple(moment.now.get(name) for moment in course)

    def position(name: str) -> list[int]:
        rings = (standing.ring if standing else {name} for standing in reversed(history(name)))
        return [min(map(cluster.names.index, ring)) for ring in rings]

    lanes: dict[object, list[str]] = {}
    for name in sorted(cluster.names, key=position):
        lanes.setdefault(history(name) if len(cluster.nodes) > LISTED else name, []).append(name)
    labels = [fitted([listed(cluster, names)], _LANE - 4, _SIZE, True) for names in lanes.values()]
    top = max(map(len, labels)) * _SIZE * LEADING + 6
    rows = Rows.of((moment.event for moment in course), top, wide=190)
    rows = replace(rows, needed=(3 * _SIZE * LEADING + 12,) * len(course))
    left = rows.right + 8
    width = left + _LANE * len(lanes)
    shapes: list[Shape] = [*rows.shapes(width)]
    for number, label in enumerate(labels):
        shapes.append(Words(f"node {number}", left + number * _LANE, 0, _LANE, label, _SIZE, True))
    for row, moment in enumerate(course):
        x, y, height = left, rows.tops[row] + _GAP, rows.tops[row + 1] - rows.tops[row] - 2 * _GAP
        cells = (moment.now.get(names[0]) for names in lanes.values())
        boxes = [(standing, len([*same])) for standing, same in groupby(cells)]
        for standing, span in boxes:
            key, room = f"cell {row} {x:.0f}", span * _LANE - 2 * _GAP
            is_torn = sum(bool(s and standing and s.ring == standing.ring) for s, _ in boxes) > 1
            lines = _cell_lines(cluster, standing, room, is_torn=is_torn)
            if standing:
                meaning = _QUORATE if standing.is_quorate else _BLOCKED
                meaning = meaning if standing.is_decided else _WAITING
                sample: Any = meaning.sample[0]
                box = replace(sample, key=key, x=x + _GAP, y=y, width=room, height=height)
                shapes.append(replace(box, meaning=meaning))
            middle = y + (height - len(lines) * _SIZE * LEADING) / 2
            shapes.append(Words(f"{key} words", x + _GAP, middle, room, lines, _SIZE))
            x += span * _LANE
    if is_refutation:
        y = rows.tops[-2]
        frame = Box("violated", 0, y, width, rows.bottom - y, "transparent", WRONG, 2.4)
        shapes.append(replace(frame, meaning=_WRONG))
    return Block(width, rows.bottom, tuple(shapes))


def _cell_lines(
    cluster: Cluster, standing: Standing | None, room: float, *, is_torn: bool
) -> tuple[str, ...]:
    if standing is None:
        return ("down",)
    if not standing.is_decided:
        return ("undecided",)
    verdict = "quorate" if standing.is_quorate else "blocked"
    if standing.is_quorate and standing.total < standing.quorum and cluster.tie_breaker:
        verdict = "wins the tie"
    votes = f"{standing.total} of {standing.expected}, needs {standing.quorum}"
    notes = ["with QDevice"] if standing.device_votes else []
    if is_torn:
        ring = f"ring of {listed(cluster, standing.ring)}"
        notes = [ring if text_width(ring, _SIZE) < room else f"in a ring of {len(standing.ring)}"]
    return (verdict, *([votes] if cluster.has_provider else []), *notes)
