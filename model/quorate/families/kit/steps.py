"""Reads the steps of `what-if`, such as `crash A,B`, and says what each leaves of the cluster."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TypeVar

from quorate.families.kit.cluster import Cluster, Nodes, Now
from quorate.families.kit.names import StepError, bare, names_in, nearest
from quorate.text import enumerated, written

_T = TypeVar("_T")

MOST_STEPS, MOST_CHARACTERS = 20, 5000

_WITH_NAMES = ("crash", "shutdown", "stop", "start", "isolate", "split", "lose-site")
_WITHOUT_NAMES = ("lose-witness", "repair-witness", "heal")


@dataclass(frozen=True)
class Situation:
    """`networks` are the sets of nodes that reach each other, and `hidden` the nodes that the
    network keeps from the witness."""

    running: Nodes
    networks: frozenset[Nodes]
    isolated: Nodes = frozenset()
    hidden: Nodes = frozenset()
    witness_is_down: bool = False

    @classmethod
    def healthy(cls, cluster: Cluster) -> "Situation":
        return cls(frozenset(cluster.names), frozenset({frozenset(cluster.names)}))

    @property
    def partitions(self) -> list[Nodes]:
        """The running nodes of each network that has some."""
        return sorted(filter(None, (net & self.running for net in self.networks)), key=sorted)

    def without_witness(self, cluster: Cluster) -> Nodes:
        if cluster.witness is None:
            return frozenset()
        host_is_down = cluster.witness.on_node not in {None, *self.running}
        return frozenset(cluster.names) if self.witness_is_down or host_is_down else self.hidden


@dataclass(frozen=True)
class Step:
    """`nodes` are those that it names, also by their sites."""

    text: str
    kind: str
    nodes: Nodes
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


def steps_until_now(cluster: Cluster) -> list[str]:
    """The steps from a healthy cluster to what its status shows."""
    now, steps = cluster.now or Now(), []
    if now.down:
        steps.append(f"crash {','.join(now.down)}")
    if now.witness_is_down and cluster.witness and cluster.witness.on_node not in now.down:
        steps.append("lose-witness")
    return [*map(Past, steps)]


def follow(texts: Sequence[str], start: _T, take: Callable[[_T, str], _T]) -> list[_T]:
    """What `take` makes of each step and of what it made before. Raises `StepError` for too many
    steps, and gives one from `take` the number and text of its step."""
    if len(texts) > MOST_STEPS:
        reason = f"{len(texts)} steps are more than the {MOST_STEPS} that quorate follows"
        raise StepError(f"{reason}; use fewer", MOST_STEPS)
    states = [start]
    for index, text in enumerate(texts):
        try:
            states.append(take(states[-1], text.strip()))
        except StepError as error:
            number = index + 1 - count_past(texts)
            step = f"step {number}" if number > 0 else "the step to the status"
            raise StepError(f"{step}, {written(text[:200])!r}: {error}", index) from None
    return states[1:]


def read_steps(texts: Sequence[str], cluster: Cluster) -> list[Step]:
    """Raises `StepError` for the first step that cannot be read or is impossible."""
    start = Step("", "", frozenset(), Situation.healthy(cluster))
    return follow(texts, start, lambda last, text: read_step(text, cluster, last.after))


def read_step(
    text: str, cluster: Cluster, before: Situation, own: Mapping[str, str] | None = None
) -> Step:
    """`own` has the kinds of a family's own steps, by their first words. These take running nodes,
    and leave the situation as it is."""
    if len(text) > MOST_CHARACTERS:
        raise StepError(f"it is longer than {MOST_CHARACTERS} characters; write one step")
    word, rest = [*text.split(maxsplit=1), "", ""][:2]
    kind = _kind_of(word, cluster, own or {})
    if kind in _WITHOUT_NAMES and rest:
        raise StepError(f"{kind} takes no name; write each step by itself")
    if kind not in _WITHOUT_NAMES and not rest:
        raise StepError("a name is missing; put the whole step in quotation marks")
    if kind == "lose-site":
        nodes, after = _site_loss(rest, cluster, before)
    else:
        sides = _sides_in(rest, cluster, with_sites=kind == "split")
        nodes = frozenset[str]().union(*sides)
        if kind not in (*_WITH_NAMES, *_WITHOUT_NAMES):
            _refuse(nodes - before.running, "is down; start it first")
            return Step(text, kind, nodes, before)
        if kind != "split" and len(sides) > 1:
            raise StepError("nodes are separated by commas; write them as A,B")
        after = _after(kind, sides, cluster, before)
    if after == before:
        raise StepError("this changes nothing; leave the step out")
    return Step(text, kind, nodes, after)


def _kind_of(word: str, cluster: Cluster, own: Mapping[str, str]) -> str:
    kinds = {kind: kind for kind in (*_WITH_NAMES, *_WITHOUT_NAMES)} | dict(own)
    synonyms = {f"{verb}-{cluster.witness_name}": f"{verb}-witness" for verb in ("lose", "repair")}
    for spelling, kind in (kinds | synonyms).items():
        if bare(spelling) == bare(word):
            return kind
    if word and (near := nearest(word, kinds)):
        raise StepError(f"there is no such step; did you mean {near!r}?")
    first_words: dict[str, str] = {}
    for spelling, kind in kinds.items():
        first_words.setdefault(kind, spelling)
    raise StepError(
        f"there is no such step; begin with {enumerated([*first_words.values()], 'or')}"
    )


def _sides_in(text: str, cluster: Cluster, *, with_sites: bool) -> list[Nodes]:
    meanings = {name: frozenset({name}) for name in cluster.names}
    if with_sites:
        meanings = {site.name: cluster.nodes_in(site.name) for site in cluster.sites} | meanings
    lists = names_in(text, [*meanings], "node")
    return [frozenset[str]().union(*(meanings[name] for name in side)) for side in lists]


def _site_loss(text: str, cluster: Cluster, before: Situation) -> tuple[Nodes, Situation]:
    if not cluster.sites:
        raise StepError("this cluster has no sites; declare them with --with, or crash nodes")
    lists = names_in(text, [site.name for site in cluster.sites], "site")
    sites = [site for side in lists for site in side]
    nodes, witness = cluster.nodes_in(*sites), cluster.witness
    after = replace(before, running=before.running - nodes)
    if witness and not witness.on_node and witness.site in sites:
        after = replace(after, witness_is_down=True)
    return nodes, after


def _refuse(wrong: Iterable[str], why: str) -> None:
    for name in sorted(wrong):
        raise StepError(f"{written(name)} {why}")


def _after(kind: str, sides: Sequence[Nodes], cluster: Cluster, before: Situation) -> Situation:
    nodes = frozenset[str]().union(*sides)
    match kind:
        case "start":
            _refuse(nodes & before.running, "is up already; shut it down first")
            return replace(before, running=before.running | nodes)
        case "heal":
            whole = Situation.healthy(cluster)
            return replace(whole, running=before.running, witness_is_down=before.witness_is_down)
        case "lose-witness" | "repair-witness":
            if cluster.witness is None:
                raise StepError(f"this cluster has no {cluster.witness_name}; leave the step out")
            return replace(before, witness_is_down=kind == "lose-witness")
        case "split":
            twice = (node for node in nodes if sum(node in side for side in sides) > 1)
            _refuse(twice, "is on two sides; keep one")
            if len(sides) > 1:
                _refuse(before.running - nodes, "is on no side; add it to one")
                sides = sides[:-1]
            return _divided(cluster, before, sides, isolated=frozenset())
        case "isolate":
            if len(nodes) > 1:
                raise StepError("isolate takes one node; write a step for each")
            _refuse(nodes - before.running, "is down; start it first")
            return _divided(cluster, before, sides, isolated=nodes)
        case _:
            _refuse(nodes - before.running, "is down; start it first")
            return replace(before, running=before.running - nodes)


def _divided(
    cluster: Cluster, before: Situation, sides: Sequence[Nodes], isolated: Nodes
) -> Situation:
    """The nodes that are on none of the `sides` make one more."""
    sides = [*sides, frozenset(cluster.names).difference(*sides)]
    networks = frozenset(filter(None, (net & side for net in before.networks for side in sides)))
    hidden = before.hidden | _hidden_by(cluster, sides, isolated)
    return replace(before, networks=networks, isolated=before.isolated | isolated, hidden=hidden)


def _hidden_by(cluster: Cluster, sides: Sequence[Nodes], isolated: Nodes) -> Nodes:
    """A witness on a node stays with it, as does one in a site if the split is between sites."""
    beside, witness = cluster.nodes_beside_witness, cluster.witness
    sites = [cluster.nodes_in(site.name) for site in cluster.sites]
    is_between_sites = not isolated and all(any(site <= s for s in sides) for site in sites)
    if witness and beside and (witness.on_node or is_between_sites):
        return frozenset(cluster.names) - next(side for side in sides if beside <= side)
    return isolated
