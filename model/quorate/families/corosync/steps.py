"""Reads steps such as `crash A,B` (docs/reference/steps.md), and turns each into the events of the
spec."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import TypeAlias

from quorate.families.corosync.cluster import Cluster, Now
from quorate.families.kit.names import StepError, bare, names_in, nearest
from quorate.text import enumerated, written

MOST_STEPS, MOST_CHARACTERS = 20, 5000

Nodes: TypeAlias = frozenset[str]
Event: TypeAlias = tuple[str, Nodes]
"""An action of `spec.Membership`, and the nodes that it is about."""

_WITHOUT_NAMES = ("lose-witness", "repair-witness", "heal")
_KINDS = ("crash", "shutdown", "stop", "start", "force", "isolate", "split", "lose-site")
_SPELLINGS = {bare(kind): kind for kind in (*_KINDS, *_WITHOUT_NAMES)} | {
    "loseqdevice": "lose-witness",
    "repairqdevice": "repair-witness",
}


@dataclass(frozen=True)
class Situation:
    """`networks` are the sets of nodes that reach each other, and `hidden` the nodes that the
    network keeps from the QDevice."""

    running: Nodes
    networks: frozenset[Nodes]
    isolated: Nodes = frozenset()
    hidden: Nodes = frozenset()
    device_is_down: bool = False

    @classmethod
    def healthy(cls, cluster: Cluster) -> "Situation":
        return cls(frozenset(cluster.names), frozenset({frozenset(cluster.names)}))

    @property
    def rings(self) -> list[Nodes]:
        return sorted(filter(None, (net & self.running for net in self.networks)), key=sorted)

    def without_device(self, cluster: Cluster) -> Nodes:
        if cluster.device is None:
            return frozenset()
        host_is_down = cluster.device.on_node not in {None, *self.running}
        return frozenset(cluster.names) if self.device_is_down or host_is_down else self.hidden


@dataclass(frozen=True)
class Step:
    text: str
    kind: str
    events: tuple[Event, ...]
    after: Situation


class Past(str):
    """A step that leads to what a status shows. It is not one of the user's, and has no number."""

    __slots__ = ()


def count_past(texts: Sequence[str]) -> int:
    return sum(isinstance(text, Past) for text in texts)


def titles_of(texts: Sequence[str], healthy: str) -> list[str]:
    """Of the start, and of each of the user's steps."""
    past = count_past(texts)
    start = (
        f"As the status shows, after {written(' and '.join(texts[:past]))}." if past else healthy
    )
    return [start, *(f"{written(text.strip())}." for text in texts[past:])]


def located(error: StepError, texts: Sequence[str], index: int) -> StepError:
    """The error with the number and text of its step."""
    number = index + 1 - count_past(texts)
    step = f"step {number}" if number > 0 else "the step to the status"
    return StepError(f"{step}, {written(texts[index][:200])!r}: {error}", index)


def steps_until_now(cluster: Cluster) -> list[str]:
    """The steps from a healthy cluster to what its status shows."""
    now, steps = cluster.now or Now(), []
    if now.down:
        steps.append(f"crash {','.join(now.down)}")
    if now.device_is_down and cluster.device and cluster.device.on_node not in now.down:
        steps.append("lose-witness")
    return [*map(Past, steps)]


def read_steps(texts: Sequence[str], cluster: Cluster) -> tuple[Step, ...]:
    """Raises `StepError` for the first step that cannot be read or is impossible."""
    if len(texts) > MOST_STEPS:
        reason = f"{len(texts)} steps are more than the {MOST_STEPS} that quorate follows"
        raise StepError(f"{reason}; use fewer", MOST_STEPS)
    steps, before = list[Step](), Situation.healthy(cluster)
    for index, text in enumerate(texts):
        try:
            steps.append(read_step(text.strip(), cluster, before))
        except StepError as error:
            raise located(error, texts, index) from None
        before = steps[-1].after
    return tuple(steps)


def why_rings_are_open(cluster: Cluster) -> str | None:
    """Why the spec does not say who stays quorate once there are several rings."""
    if cluster.device and cluster.device.algorithm == "lms" and cluster.waits_for_all:
        return "with lms and wait_for_all, a node that the QDevice refuses briefly may stay blocked"
    return None


def why_open(cluster: Cluster, steps: Sequence[Step]) -> str | None:
    """Why the events of these steps are only one of the ways in which they can go."""
    for step in steps:
        rings, is_lms = step.after.rings, cluster.device and cluster.device.algorithm == "lms"
        if len(rings) > 1 and (reason := why_rings_are_open(cluster)):
            return reason
        rivals = [ring for ring in rings if is_lms or 2 * len(ring) == len(cluster.nodes)]
        if len(rivals) > 1 and any(action == "reach_device" for action, _ in step.events):
            return "which ring gets the vote depends on who reaches the QDevice first"
    return None


def read_step(text: str, cluster: Cluster, before: Situation, more: Sequence[str] = ()) -> Step:
    """`more` are the first words of steps that the caller reads itself."""
    if len(text) > MOST_CHARACTERS:
        raise StepError(f"it is longer than {MOST_CHARACTERS} characters; write one step")
    word, rest = [*text.split(maxsplit=1), "", ""][:2]
    kind, words = _SPELLINGS.get(bare(word)), (*_KINDS, *_WITHOUT_NAMES, *more)
    if kind is None:
        near = nearest(word, words) if word else None
        remedy = f"did you mean {near!r}?" if near else f"begin with {enumerated(words, 'or')}"
        raise StepError(f"{'there is' if more else 'corosync has'} no such step; {remedy}")
    if kind in _WITHOUT_NAMES and rest:
        raise StepError(f"{kind} takes no name; write each step by itself")
    if kind in _KINDS and not rest:
        raise StepError("a name is missing; put the whole step in quotation marks")
    sites = {site.name: cluster.nodes_in(site.name) for site in cluster.sites}
    if kind == "lose-site":
        if not sites:
            raise StepError("this cluster has no sites; declare them with --with, or crash nodes")
        names = [name for side in names_in(rest, [*sites], "site") for name in side]
        after = replace(before, running=before.running - cluster.nodes_in(*names))
        if cluster.device and not cluster.device.on_node and cluster.device.site in names:
            after = replace(after, device_is_down=True)
    else:
        meanings = (sites if kind == "split" else {}) | {n: frozenset({n}) for n in cluster.names}
        lists = names_in(rest, [*meanings], "node") if rest else []
        sides = [frozenset[str]().union(*map(meanings.__getitem__, side)) for side in lists]
        if kind != "split" and len(sides) > 1:
            raise StepError("nodes are separated by commas; write them as A,B")
        if kind in {"force", "isolate"} and len(sides[0]) > 1:
            raise StepError(f"{kind} takes one node; write a step for each")
        after = _after(kind, sides, cluster, before)
        if kind == "force":
            return Step(text, kind, (("set_expected", sides[0]),), after)
    if after == before:
        raise StepError("this changes nothing; leave the step out")
    return Step(text, kind, tuple(events_between(cluster, before, after)), after)


def _after(kind: str, sides: Sequence[Nodes], cluster: Cluster, before: Situation) -> Situation:
    def refuse(wrong: Iterable[str], why: str) -> None:
        for name in sorted(wrong):
            raise StepError(f"{written(name)} {why}")

    nodes, everybody = frozenset[str]().union(*sides), frozenset(cluster.names)
    if kind == "start":
        refuse(nodes & before.running, "is up already; shut it down first")
        return replace(before, running=before.running | nodes)
    if kind == "heal":
        return replace(
            Situation.healthy(cluster), running=before.running, device_is_down=before.device_is_down
        )
    if kind in _WITHOUT_NAMES:
        if cluster.device is None:
            raise StepError("this cluster has no QDevice; leave the step out")
        return replace(before, device_is_down=kind == "lose-witness")
    if kind == "split":
        refuse(
            (n for n in nodes if sum(n in side for side in sides) > 1), "is on two sides; keep one"
        )
        refuse(before.running - nodes if sides[1:] else (), "is on no side; add it to one")
        sides = [*(sides[:-1] or sides)]
    else:
        refuse(nodes - before.running, "is down; start it first")
        if kind == "force":
            voters = {node.name for node in cluster.nodes if node.votes}
            refuse(
                (n for n in nodes for ring in before.rings if n in ring and not ring & voters),
                "is in a ring without a vote, so it cannot be forced; leave the step out",
            )
            return before
        if kind != "isolate":
            return replace(before, running=before.running - nodes)
    sides = [*sides, everybody.difference(*sides)]
    networks = frozenset(filter(None, (net & side for net in before.networks for side in sides)))
    isolated = nodes if kind == "isolate" else frozenset()
    hidden = before.hidden | _hidden_by(cluster, sides, isolated)
    return replace(before, networks=networks, isolated=before.isolated | isolated, hidden=hidden)


def _hidden_by(cluster: Cluster, sides: Sequence[Nodes], isolated: Nodes) -> Nodes:
    """A QDevice on a node stays with it, as does one in a site if the split is between sites."""
    beside, device = nodes_beside_device(cluster), cluster.device
    sites = [cluster.nodes_in(site.name) for site in cluster.sites]
    is_between_sites = not isolated and all(any(site <= s for s in sides) for site in sites)
    if device and beside and (device.on_node or is_between_sites):
        return frozenset(cluster.names) - next(side for side in sides if beside <= side)
    return isolated


def nodes_beside_device(cluster: Cluster) -> Nodes:
    if cluster.device and cluster.device.on_node:
        return frozenset({cluster.device.on_node})
    return cluster.nodes_in(cluster.device_site) if cluster.device_site else frozenset()


def events_between(cluster: Cluster, before: Situation, after: Situation) -> Iterator[Event]:
    """From a situation to one in which either only more has failed, or only less."""

    def polls(rings: Iterable[Nodes]) -> Iterator[Event]:
        return (("poll", ring) for ring in rings if cluster.device)

    lost_before, lost = before.without_device(cluster), after.without_device(cluster)
    started = [frozenset({node}) for node in sorted(after.running - before.running)]
    new = [ring for ring in after.rings if ring not in (*before.rings, *started)]
    if started or lost < lost_before or len(after.networks) < len(before.networks):
        for event in (*(("start", node) for node in started), *(("form", ring) for ring in new)):
            yield event
            yield from polls([event[1]])
        yield from [("reach_device", lost_before - lost)] if lost_before - lost else ()
        asking = [ring for ring in after.rings if ring & (lost_before - lost)]
    else:
        if crashed := before.running - after.running:
            yield "crash", crashed
        # The crash of its host takes the QDevice from all.
        takes_host = bool(cluster.device and cluster.device.on_node in crashed)
        yield from [("lose_device", lost - lost_before)] * (lost > lost_before and not takes_host)
        yield from (("form", ring) for ring in new)
        asking = [r for r in after.rings if takes_host or r in new or r & (lost - lost_before)]
    yield from polls(asking)
    if cluster.device and cluster.device.algorithm == "ffsplit":
        halves = (ring for ring in after.rings if 2 * len(ring) == len(cluster.nodes))
        yield from polls(ring for ring in halves if ring not in asking)
