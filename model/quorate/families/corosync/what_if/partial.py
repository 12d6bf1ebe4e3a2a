"""The memberships that corosync can reach after a freeze, a cut, a kill or a stalled disk.

The spec knows only stopped nodes and complete partitions, so each of these faults is translated
into the `View`s that corosync can take of it. Rules G1 to G6 are in docs/sources/corosync.md.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import combinations, islice, pairwise, product

from quorate.checker.faults import Step
from quorate.families.corosync.config import COROSYNC, QDEVICE, Cluster
from quorate.families.corosync.explanation import Standings, counted, listed
from quorate.families.corosync.model import Simulation, has_plain_votes
from quorate.families.corosync.what_if.steps import Event, QuorumStep, events_between, why_open
from quorate.families.kit.cluster import Nodes
from quorate.families.kit.runs import Cell, Look
from quorate.families.kit.situation import Situation
from quorate.families.kit.steps import PARTIAL_KINDS, TakenStep, UnknownStep
from quorate.spec.interpreter import SpecState, key
from quorate.text import agreeing

_NONE: Nodes = frozenset()
_MOST_VIEWS = 32
_TOO_MANY = "corosync can form too many different memberships to simulate"
_REMEMBERED_SETS = ("running", "quorate", "armed", "acquainted", "favoured")

_CAUSES = {
    "cut": "which memberships corosync forms",
    "restart": "whether systemd restarts the program in time",
    "stall-disk": "whether the cluster software blocks on the stalled disk",
}
_ASSUMED = {
    "freeze": "a freeze stops the whole machine, and outlasts every timeout",
    "cut": "disconnected nodes lose every corosync link between them (survives-cut checks the "
    "failure of a single link), and the cluster can alternate between the outcomes",
}


@dataclass(frozen=True)
class View:
    """How corosync sees the cluster.

    `seen` has only complete partitions, and is None without a partial fault. The `unstable` nodes
    keep forming memberships, and corosync is `blocked` on some stalled disks. `memory` has the
    state in which each frozen or blocked node last ran.
    """

    seen: Situation | None = None
    unstable: Nodes = _NONE
    blocked: Nodes = _NONE
    memory: Mapping[str, SpecState] = field(default_factory=dict, hash=False)

    def to_json(self) -> dict[str, list[str]]:
        return {"unstable": sorted(self.unstable)} if self.unstable else {}


def without(situation: Situation, *programs: str) -> Nodes:
    """Return the nodes on which one of these programs is dead."""
    return frozenset(node for program, node in situation.killed if program in programs)


def applied(own: Situation, before: Situation, after: Situation) -> Situation:
    """Apply a step to an outcome in which a reset or a restart has already ended some faults."""
    return replace(
        after,
        frozen=after.frozen - (before.frozen - own.frozen),
        killed=after.killed - (before.killed - own.killed),
    )


def regrouped(
    cluster: Cluster,
    start: tuple[SpecState, View],
    before: Situation,
    after: Situation,
    *,
    keeps_sides: bool = False,
) -> list[tuple[SpecState, View]]:
    """Return every state of votequorum that can follow a change, each with its view.

    With `keeps_sides`, nodes only stop or start within the current view, as after fencing.
    """
    (votes, old), simulation = start, Simulation.of(cluster)
    if before == after:
        return [start]
    is_partial = bool(after.frozen or after.stalled or after.cuts or after.killed)
    if not (old.seen or is_partial):
        return [(s, old) for s in simulation.after([votes], events_between(cluster, before, after))]
    last, ends = old.seen or before, list[tuple[SpecState, View]]()
    alive = after.running - without(after, COROSYNC)
    memory = {**old.memory, **dict.fromkeys(last.running, votes)}
    views = [(replace(_seen(after, old.blocked), networks=last.networks), old)]
    if not keeps_sides:
        views = [*islice(_views(cluster, after, last, old.blocked), _MOST_VIEWS + 1)]
    if len(views) > _MOST_VIEWS:
        raise UnknownStep(_TOO_MANY)
    # Where quorum depends on earlier memberships, it matters whether the ring fell apart first.
    detours = [seen for seen, view in views if view.unstable and not has_plain_votes(cluster)]
    for seen, view in views:
        waking = {name: old.memory[name] for name in seen.running & old.memory.keys()}
        states = _moved(cluster, [votes], last, seen, waking)
        for detour in (one for one in detours if one != seen and one.running == seen.running):
            states += _moved(
                cluster, _moved(cluster, [votes], last, detour, waking), detour, seen, {}
            )
        asleep = {name: memory[name] for name in (alive - seen.running) & memory.keys()}
        new = replace(view, seen=seen, memory=asleep) if is_partial else View()
        lasting = (
            {**state, "quorate": {n for n in state["quorate"] if n.name not in view.unstable}}
            for state in states
        )
        ends += [(state, new) for state in {key(state): state for state in lasting}.values()]
    return ends


def _seen(situation: Situation, blocked: Nodes) -> Situation:
    """Return the situation as corosync sees it.

    A silent corosync looks like a crash (G1), and a dead corosync-qdevice has no vote (G5).
    """
    silent = situation.frozen | blocked | without(situation, COROSYNC)
    return replace(
        situation,
        running=situation.running - silent,
        hidden=situation.hidden | without(situation, QDEVICE),
    )


def _views(
    cluster: Cluster, situation: Situation, last: Situation, blocked: Nodes
) -> Iterator[tuple[Situation, View]]:
    blocked &= situation.stalled
    free = sorted((situation.stalled & situation.running) - blocked)
    host = cluster.device and cluster.device.on_node
    if host in without(situation, COROSYNC) | situation.stalled:
        raise UnknownStep("quorate does not model this fault on the node that hosts the QDevice")
    for more in (some for size in range(len(free) + 1) for some in combinations(free, size)):
        seen = _seen(situation, blocked.union(more))
        view = View(blocked=blocked.union(more))
        if not situation.cuts:
            yield seen, view
            continue
        groups = [group for side in seen.partitions for group in _connected(side, situation)]
        down = _alone(frozenset(cluster.names) - seen.running)
        for choice in product(*(_memberships(cluster, group, situation, last) for group in groups)):
            unstable = seen.running.difference(*(ring for rings in choice for ring in rings))
            networks = down.union(_alone(unstable), *choice)
            yield replace(seen, networks=networks), replace(view, unstable=unstable)


def _alone(nodes: Nodes) -> frozenset[Nodes]:
    return frozenset(frozenset({node}) for node in nodes)


def _connected(nodes: Nodes, situation: Situation) -> Iterator[Nodes]:
    """Yield the groups of nodes that reach each other, directly or through other nodes."""
    while nodes:
        group = [min(nodes)]
        for node in group:
            group += nodes.difference(group, situation.cut_from(node))
        yield frozenset(group)
        nodes = nodes.difference(group)


def _memberships(
    cluster: Cluster, group: Nodes, situation: Situation, last: Situation
) -> list[frozenset[Nodes]]:
    """Return each set of rings that can last in a connected group. The empty set is unstable."""
    ends = frozenset(node for node in group if situation.cut_from(node) & group)
    if not ends:
        return [frozenset({group})]
    found = [*islice(_divisions(group, situation), _MOST_VIEWS**2)]
    if len(found) == _MOST_VIEWS**2:
        raise UnknownStep(_TOO_MANY)
    if 2 * len(ends) < len(group):
        found.append(_alone(ends) | {group - ends})  # G2
    order = [name for name in cluster.names if name in group]
    token_path = map(frozenset, pairwise([*order, order[0]]))
    if group in last.partitions and situation.cuts.isdisjoint(token_path):
        found.insert(0, frozenset({group}))  # G4
    return [*dict.fromkeys(found), frozenset()]  # G3


def _divisions(nodes: Nodes, situation: Situation) -> Iterator[frozenset[Nodes]]:
    """Yield the ways to take one fully connected ring after another, each as large as it can be."""
    if not nodes:
        yield frozenset()
        return
    rings = {nodes}
    for node in sorted(nodes):
        rings = {ring - out for ring in rings for out in ({node}, situation.cut_from(node))}
        rings = {ring for ring in rings if not any(ring < other for other in rings)}
        if len(rings) > _MOST_VIEWS:
            raise UnknownStep(_TOO_MANY)
    for ring in sorted(rings, key=sorted):
        yield from (rest | {ring} for rest in _divisions(nodes - ring, situation))


def _moved(
    cluster: Cluster,
    states: Sequence[SpecState],
    before: Situation,
    after: Situation,
    waking: Mapping[str, SpecState],
) -> list[SpecState]:
    """Run the failures between two situations, and then the repairs."""
    simulation = Simulation.of(cluster)
    worst = Situation(
        before.running & after.running,
        frozenset(filter(None, (a & b for a, b in product(before.networks, after.networks)))),
        hidden=before.without_witness(cluster) | after.without_witness(cluster),
    )
    failures, repairs = _events(cluster, before, worst), _events(cluster, worst, after)
    states = simulation.after(states, failures)
    # A waking node has its old state, and may or may not form a ring of its own before it rejoins.
    for action, nodes in repairs:
        if action == "start" and (name := min(nodes)) in waking:
            woken = [_remembering(state, name, waking[name]) for state in states]
            states = simulation.after(woken, [("form", nodes)])
            if nodes not in after.partitions:
                states += (_remembering(state, name, waking[name], alone=True) for state in woken)
        else:
            states = simulation.after(states, [(action, nodes)], settles=False)
    if not states:
        raise UnknownStep("quorate cannot simulate this change of membership")
    return simulation.after(states, [])


def _events(cluster: Cluster, before: Situation, after: Situation) -> tuple[Event, ...]:
    has_same_paths = before.without_witness(cluster) == after.without_witness(cluster)
    if has_same_paths and before.partitions == after.partitions:
        return ()
    events = tuple(events_between(cluster, before, after))
    if reason := why_open(cluster, [QuorumStep(Step(""), "", _NONE, after, events)]):
        raise UnknownStep(reason)
    return events


def _remembering(state: SpecState, name: str, old: SpecState, *, alone: bool = False) -> SpecState:
    """Restore one node's part of an old state. If it is `alone`, it has not counted again yet."""
    node = next(node for node in old["running"] if node.name == name)
    restored = dict(state)
    for attribute, value in old.items():
        if attribute in _REMEMBERED_SETS:
            restored[attribute] = (state[attribute] - {node}) | (value & {node})
        elif attribute in {"ring", "expected", "needed", "previous_size", "lowest", "highest"}:
            own = {node} if alone and attribute == "ring" else value[node]
            restored[attribute] = {**state[attribute], node: own}
    return restored


def stable(now: Standings, view: View) -> Standings:
    """Mark the nodes that have no lasting vote count."""
    return {
        name: replace(own, is_decided=False) if name in view.unstable else own
        for name, own in now.items()
    }


def votes_in_words(cluster: Cluster, now: Standings, situation: Situation) -> str:
    sentences = [counted(cluster, now)]
    if unstable := [name for name in now if not now[name].is_decided]:
        sentences.append(
            f"{listed(cluster, unstable)} keep forming new memberships, even if "
            'corosync-quorumtool shows "Quorate: Yes".'
        )
    nobody = "corosync is not active on any node." if situation.running else "All nodes are down."
    return " ".join(filter(None, sentences)) or nobody


def faults_in_words(cluster: Cluster, situation: Situation, view: View) -> Iterator[str]:
    """Yield a clause for each partial fault that still affects the cluster."""
    if view.unstable:
        yield f"the membership of {listed(cluster, view.unstable)} never stabilises"
    if frozen := situation.frozen:
        yield f"{listed(cluster, frozen)} {agreeing(frozen, 'is', 'are')} frozen"
    if blocked := view.blocked & situation.running:
        yield f"{listed(cluster, blocked)} {agreeing(blocked, 'hangs', 'hang')} on a stalled disk"
    for program in sorted({program for program, _ in situation.killed}):
        yield f"{program} stays dead on {listed(cluster, without(situation, program))}"


def with_faults(
    cluster: Cluster, cells: Sequence[Cell], situation: Situation, view: View
) -> list[Cell]:
    """Add the partial faults to a row of a diagram, in which a silent node would appear down."""

    def shown(node: str, cell: Cell) -> Cell:
        if node not in situation.running or cell.look is Look.RESET:
            return cell
        lines = [f"{program} dead" for program, host in sorted(situation.killed) if host == node]
        words = {
            "frozen": situation.frozen,
            "hangs": view.blocked,
            "disk stalled": situation.stalled,
        }
        lines += (word for word, nodes in words.items() if node in nodes)
        if cut := situation.cut_from(node):
            lines.append(f"cut from {listed(cluster, cut)}")
        if lines and cell.look is Look.DOWN:
            cell = replace(cell, lines=(), look=Look.WAITING)
        partition = view.unstable if node in view.unstable else cell.partition
        return replace(cell, lines=(*cell.lines, *lines), cut_from=cut, partition=partition)

    return [*map(shown, cluster.names, cells)]


def kinds_of(step: TakenStep) -> set[str]:
    """Return the step's kind, plus "cut" and "restart" where the step implies them."""
    implied = {"cut": step.after.cuts, "restart": step.may_restart}
    return {step.kind, *filter(implied.get, implied)}


def has_partial(kinds: Collection[str]) -> bool:
    return any(kind in PARTIAL_KINDS for kind in kinds)


def partial_causes(kinds: Collection[str]) -> list[str]:
    return [text for kind, text in _CAUSES.items() if kind in kinds]


def watchdog_assumption(cluster: Cluster) -> str:
    if not (software := {*cluster.names} - {*cluster.hardware_watchdogs}):
        return "each hardware watchdog keeps running while its node is frozen"
    return (
        f"the watchdog on {listed(cluster, software)} freezes with its node, as softdog does "
        '(otherwise set watchdog = "hardware" under [[nodes]] in a settings file)'
    )


def partial_assumptions(kinds: Collection[str]) -> list[str]:
    return [text for kind, text in _ASSUMED.items() if kind in kinds]
