"""Steps that name what fails or what the operator does, such as `crash A,B`: how they are read, and
which of them are impossible whatever the cluster does."""

import enum
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import assert_never

from quorate.families.kit.names import StepError as StepError  # noqa: PLC0414
from quorate.families.kit.names import bare, names_in, nearest
from quorate.families.windows.config.cluster import Cluster
from quorate.text import enumerated, written

MOST_STEPS = 20
MOST_NODES_WITH_STEPS = 64
MOST_CHARACTERS = 5000


class StepKind(enum.Enum):
    CRASH = "crash"
    SHUTDOWN = "shutdown"
    STOP = "stop"
    START = "start"
    FORCE = "force"
    START_PREVENTED = "start-prevented"
    ISOLATE = "isolate"
    SPLIT = "split"
    LOSE_SITE = "lose-site"
    LOSE_WITNESS = "lose-witness"
    REPAIR_WITNESS = "repair-witness"
    HEAL = "heal"


_WITHOUT_NAMES = {StepKind.LOSE_WITNESS, StepKind.REPAIR_WITNESS, StepKind.HEAL}
_ONE_NODE = {StepKind.SHUTDOWN, StepKind.STOP, StepKind.FORCE, StepKind.ISOLATE}


@dataclass(frozen=True)
class Snapshot:
    """The state of a cluster when it was exported. `members` run it; `joining` nodes are up but no
    members yet. `weights` has each DynamicWeight that the export gives, and `owners` each role with
    its node and whether it was stopped. None stands for what the export does not say."""

    members: frozenset[str]
    joining: frozenset[str] = frozenset()
    paused: frozenset[str] = frozenset()
    weights: tuple[tuple[str, bool], ...] = ()
    witness_votes: bool | None = None
    witness_works: bool | None = None
    witness_holder: str | None = None
    owners: tuple[tuple[str, str | None, bool], ...] = ()


@dataclass(frozen=True)
class Faulty:
    """What the steps alone say. The machines of the nodes in `off` are off. The cluster service of
    those in `stopped` is off unless the stop was refused. `networks` are the sets of nodes that
    reach each other. A witness on a node also fails with that node, without `witness_lost`."""

    networks: frozenset[frozenset[str]]
    off: frozenset[str] = frozenset()
    stopped: frozenset[str] = frozenset()
    isolated: frozenset[str] = frozenset()
    lost_sites: frozenset[str] = frozenset()
    witness_lost: bool = False

    @classmethod
    def at_start(cls, cluster: Cluster, now: Snapshot | None) -> "Faulty":
        nodes = frozenset(cluster.node_names)
        if now is None:
            return cls(frozenset({nodes}))
        down, host = nodes - now.members - now.joining, witness_host(cluster)
        # The share of a node works while only its cluster service is down.
        stopped = down & host if now.witness_works else frozenset()
        lost = now.witness_works is False and not down & host
        return cls(frozenset({nodes}), down - stopped, stopped, witness_lost=lost)


@dataclass(frozen=True)
class ScriptStep:
    """A step as it was written, the nodes of each of its `sides`, its `site`, and what is faulty
    `after` it. Only a split has several sides."""

    text: str
    kind: StepKind
    sides: tuple[frozenset[str], ...]
    site: str
    after: Faulty

    @property
    def nodes(self) -> frozenset[str]:
        return frozenset[str]().union(*self.sides)


def witness_host(cluster: Cluster) -> frozenset[str]:
    """The node that hosts the witness, if one does."""
    witness = cluster.witness
    return frozenset({witness.on_node} if witness and witness.on_node is not None else ())


def read_steps(
    texts: Sequence[str], cluster: Cluster, now: Snapshot | None = None
) -> tuple[ScriptStep, ...]:
    """Raises `StepError` for the first step that cannot be read or is impossible."""
    if len(texts) > MOST_STEPS:
        reason = f"{len(texts)} steps are more than the {MOST_STEPS} that quorate follows"
        raise StepError(f"{reason}; use fewer", MOST_STEPS)
    if len(cluster.nodes) > MOST_NODES_WITH_STEPS:
        raise StepError(
            f"steps are followed for at most {MOST_NODES_WITH_STEPS} nodes, the most that Windows "
            f"allows, and this cluster has {len(cluster.nodes)}; use a smaller one"
        )
    steps, faulty = [], Faulty.at_start(cluster, now)
    for index, text in enumerate(texts):
        try:
            step = _step(text.strip(), cluster, faulty)
            faulty = _after(step, cluster, faulty)
        except StepError as error:
            raise StepError(f"step {index + 1}, {written(text)!r}: {error}", index) from None
        steps.append(replace(step, after=faulty))
    return tuple(steps)


def _step(text: str, cluster: Cluster, before: Faulty) -> ScriptStep:
    if len(text) > MOST_CHARACTERS:
        raise StepError(f"it is longer than {MOST_CHARACTERS} characters; write one step")
    word, rest = [*text.split(maxsplit=1), "", ""][:2]
    kind = _kind(word)
    if kind in _WITHOUT_NAMES:
        if rest:
            raise StepError(f"{kind.value} takes no name; write each step by itself")
        return ScriptStep(text, kind, (), "", before)
    sites = {site.name: cluster.nodes_in(site.name) for site in cluster.sites}
    if kind is StepKind.LOSE_SITE and not sites:
        raise StepError("this cluster has no sites; declare them, or crash the nodes")
    if not rest:
        name = next(iter(sites)) if kind is StepKind.LOSE_SITE else cluster.node_names[0]
        example = f'"{kind.value} {written(name)}"'
        raise StepError(f"a name is missing; put the whole step in quotation marks: {example}")
    if kind is StepKind.LOSE_SITE:
        [site, *more] = [name for side in names_in(rest, [*sites], "site") for name in side]
        if more:
            raise StepError("lose-site takes one site; write a step for each")
        return ScriptStep(text, kind, (frozenset(sites[site]),), site, before)
    meanings: Mapping[str, Sequence[str]] = {
        **(sites if kind is StepKind.SPLIT else {}),
        **{name: (name,) for name in cluster.node_names},
    }
    sides = [
        [node for name in side for node in meanings[name]]
        for side in names_in(
            rest, [*meanings], "node or site" if len(meanings) > len(cluster.nodes) else "node"
        )
    ]
    named = [node for side in sides for node in side]
    if twice := [node for node in cluster.node_names if named.count(node) > 1]:
        raise StepError(f"{written(twice[0])} is named twice; name it once")
    if not all(sides):
        raise StepError("a side has no node; name sites with nodes")
    if kind in _ONE_NODE and len(named) > 1:
        raise StepError(f"{kind.value} takes one node; write a step for each")
    if kind is not StepKind.SPLIT and len(sides) > 1:
        raise StepError("nodes are separated by commas; write them as A,B")
    return ScriptStep(text, kind, tuple(map(frozenset, sides)), "", before)


def _kind(word: str) -> StepKind:
    kinds = {bare(kind.value): kind for kind in StepKind}
    if bare(word) in kinds:
        return kinds[bare(word)]
    words = [kind.value for kind in StepKind]
    near = nearest(word, words) if word else None
    remedy = f"did you mean {near!r}?" if near else f"begin with {enumerated(words, 'or')}"
    raise StepError(f"there is no such step; {remedy}")


def _after(step: ScriptStep, cluster: Cluster, before: Faulty) -> Faulty:
    nodes, kind = step.nodes, step.kind

    def refuse(wrong: frozenset[str], why: str) -> None:
        for name in filter(wrong.__contains__, cluster.node_names):
            raise StepError(f"{written(name)} {why}")

    if kind in {StepKind.CRASH, StepKind.SHUTDOWN, StepKind.STOP, StepKind.ISOLATE}:
        refuse(nodes & before.off, "is down already; start it first")
    match kind:
        case StepKind.CRASH | StepKind.SHUTDOWN:
            return replace(before, off=before.off | nodes, stopped=before.stopped - nodes)
        case StepKind.STOP:
            return replace(before, stopped=before.stopped | nodes)
        case StepKind.START | StepKind.START_PREVENTED | StepKind.FORCE:
            if kind is not StepKind.FORCE:
                refuse(nodes - before.off - before.stopped, "is up already; shut it down first")
            back = {node.site for node in cluster.nodes if node.name in nodes}
            return replace(
                before,
                off=before.off - nodes,
                stopped=before.stopped - nodes,
                lost_sites=before.lost_sites - back,
            )
        case StepKind.ISOLATE:
            return replace(_divided(before, step.sides), isolated=before.isolated | nodes)
        case StepKind.SPLIT:
            left_out = frozenset(cluster.node_names) - nodes - before.off - before.stopped
            if len(step.sides) > 1:
                refuse(left_out, "is on no side; add it to one")
            return _divided(before, step.sides[:-1] or step.sides)
        case StepKind.HEAL:
            if len(before.networks) == 1:
                raise StepError("the network is whole; heal follows split or isolate")
            whole = frozenset({frozenset(cluster.node_names)})
            return replace(before, networks=whole, isolated=frozenset())
        case StepKind.LOSE_SITE:
            has_witness = cluster.site_of_witness == step.site and not witness_host(cluster)
            if nodes <= before.off and (before.witness_lost or not has_witness):
                raise StepError("everything in this site is down already; leave the step out")
            return replace(
                before,
                off=before.off | nodes,
                stopped=before.stopped - nodes,
                lost_sites=before.lost_sites | {step.site},
                witness_lost=before.witness_lost or has_witness,
            )
        case StepKind.LOSE_WITNESS | StepKind.REPAIR_WITNESS:
            loses = kind is StepKind.LOSE_WITNESS
            if cluster.witness is None:
                raise StepError("this cluster has no witness; leave the step out")
            down = before.off if loses else before.off | before.stopped
            refuse(witness_host(cluster) & down, "hosts the witness and is down; start it first")
            if before.witness_lost == loses:
                state = "is down" if loses else "works"
                raise StepError(f"the witness {state} already; leave the step out")
            return replace(before, witness_lost=loses)
        case _:
            assert_never(kind)


def _divided(before: Faulty, sides: Sequence[frozenset[str]]) -> Faulty:
    networks = before.networks
    for side in sides:
        parts = (part for network in networks for part in (network & side, network - side))
        networks = frozenset(filter(None, parts))
    if networks == before.networks:
        raise StepError("this cuts no connection; name nodes that still reach others")
    return replace(before, networks=networks)
