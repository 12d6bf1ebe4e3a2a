"""Parses what-if steps, such as `crash A,B`, and computes the node and network state after each."""

import re
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence, Sized
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import lru_cache
from itertools import accumulate, product
from typing import Self

from quorate.checker.faults import Step, Steps, steps_in
from quorate.families.kit.cluster import Cluster, FaultSupport, Nodes, Now
from quorate.families.kit.names import StepError, bare, names_in, nearest
from quorate.families.kit.situation import Situation, divided, with_networks
from quorate.text import enumerated, written

MOST_STEPS, MOST_CHARACTERS = 20, 5000

_WITH_NAMES = ("crash", "shutdown", "stop", "start", "isolate", "split", "lose-site")
_WITHOUT_NAMES = ("lose-witness", "repair-witness", "heal")
_OF_LINKS = ("lose-link", "repair-link")
OWN_KINDS = ("reboot", "standby", "maintenance", "end-standby", "end-maintenance", "fail")
"""The steps whose effect each family defines. Maintenance is standby, except for Pacemaker."""
PARTIAL_KINDS = {
    **dict.fromkeys(("freeze", "thaw"), "freeze"),
    **dict.fromkeys(("stall-disk", "repair-disk"), "stall-disk"),
    **{kind: kind for kind in ("cut", "kill", "switchover")},
}
"""The steps that need a family's support, each with its entry in `FaultSupport.kinds`."""
MOVE_KINDS = ("move", "force-move")
"""The steps in which an operator moves a Windows role."""
STEP_KINDS = (*_WITH_NAMES, *_WITHOUT_NAMES, *_OF_LINKS, *PARTIAL_KINDS, *OWN_KINDS, *MOVE_KINDS)
START_PROGRAM = "start-program"
"""The kind of the step `start PROGRAM on A`."""
REPAIR_KINDS = {
    *("start", START_PROGRAM, "heal", "thaw", "end-standby", "end-maintenance"),
    *("repair-witness", "repair-link", "repair-disk"),
}
"""The steps that end a fault, and so have no wait."""
_ON_NODES = r"(?is)({program})\s+on\s+(.*?\S)(,?\s+for\s+good)?"
_WORD, _WORDS = r"\S+", r".*\S"
SYNONYMS = {
    "partition": "split",
    "disconnect": "cut",
    "restart": "reboot",
    **dict.fromkeys(("drain", "pause"), "standby"),
    **dict.fromkeys(("unstandby", "online", "resume", "end-drain", "end-pause"), "end-standby"),
}
SLOW_REBOOT = "a reboot is a shutdown and a start, and the cluster settles between them"
PAUSE = "pause means a planned standby (for a paused virtual machine, use freeze)"
NOT_IN_TWO = (
    "partial partitions are not supported: failed links must leave all nodes connected, or "
    "divide them into two separate sides"
)


class Undecided(Exception):
    """Raised when the outcomes are unknown. The message gives the reason."""


class UnknownStep(StepError):
    """Raised for a valid step whose effect is not modelled."""


@dataclass(frozen=True)
class TakenStep:
    """A `given` step in one cluster, with the `nodes` (also by site) or the `service` it names.

    The `service` of `kill` and `START_PROGRAM` is the program. If the step `may_restart`, a
    supervisor may or may not start the killed program again.
    """

    given: Step
    kind: str
    nodes: Nodes
    after: Situation
    service: str = field(default="", kw_only=True)
    may_restart: bool = field(default=False, kw_only=True)
    drained: Nodes = field(default=frozenset(), kw_only=True)
    """If the step is a switchover that happens only if one of some nodes leads, those nodes."""

    @classmethod
    def at_start(cls, cluster: Cluster) -> Self:
        return cls(Step(""), "", frozenset(), Situation.healthy(cluster))

    @property
    def is_partial(self) -> bool:
        """Whether the step needs a model with partial faults."""
        return self.kind in {*PARTIAL_KINDS, START_PROGRAM} or bool(self.after.cuts)


def word_and_rest(text: str) -> tuple[str, str]:
    word, rest = [*text.split(maxsplit=1), "", ""][:2]
    return word, rest.strip()


def with_halves(steps: Iterable[Step]) -> Iterator[Step]:
    """Yield each reboot as a shutdown and a start, so that the answer shows the time between."""
    for step in steps:
        word, rest = word_and_rest(step.text)
        if step.parts or SYNONYMS.get(bare(word), bare(word)) != "reboot":
            yield step
            continue
        for kind in ("shutdown", "start"):
            yield replace(Step.from_text(f"{kind} {rest}"), reboot=step.text)


def numbers_of(steps: Steps) -> list[int]:
    """Return the step numbers that users see, with 0 for past steps."""
    return [*accumulate(int(not (step.is_past or _ends_reboot(step))) for step in steps)]


def _ends_reboot(step: Step) -> bool:
    return bool(step.reboot) and step.kind == "start"


def title_of(step: Step) -> str:
    if step.reboot:
        return f"{written(step.reboot)} ({'up again' if _ends_reboot(step) else 'down'})"
    return written(step.text)


def count_past(steps: Steps) -> int:
    return sum(step.is_past for step in steps)


def titles_of(steps: Steps, healthy: str) -> list[str]:
    """Return the titles of the initial state and of each of the user's steps."""
    past = " and ".join(step.text for step in steps if step.is_past)
    start = f"Current state, modelled as {written(past)}." if past else healthy
    return [start, *(f"{title_of(step)}." for step in steps if not step.is_past)]


def steps_until_now(cluster: Cluster) -> Steps:
    """The steps from a healthy cluster to what its status shows."""
    now, texts = cluster.now or Now(), []
    if now.down:
        texts.append(f"crash {','.join(now.down)}")
    if now.witness_is_down and cluster.witness and cluster.witness.on_node not in now.down:
        texts.append("lose-witness")
    return tuple(replace(step, is_past=True) for step in steps_in(texts))


def follow[T](steps: Steps, start: T, take: Callable[[T, Step], T]) -> list[T]:
    """Apply `take` to each step in turn, and return the state after each step.

    Raises `StepError` for too many steps, and adds the step's number and text to errors from
    `take`.
    """
    numbers = numbers_of(steps)
    if (count := max(numbers, default=0)) > MOST_STEPS:
        reason = f"{count} steps exceed the limit of {MOST_STEPS}"
        raise StepError(f"{reason}; use fewer", MOST_STEPS)
    states = [start]
    for index, (number, step) in enumerate(zip(numbers, steps, strict=True)):
        try:
            states.append(take(states[-1], step))
        except StepError as error:
            where = f"step {number}" if number else "the step that leads to the current state"
            text = step.reboot or step.text
            raise type(error)(f"{where}, {written(text[:200])!r}: {error}", index) from None
    return states[1:]


def read_steps(steps: Iterable[Step | str], cluster: Cluster) -> list[TakenStep]:
    """Take the steps in turn, raising `StepError` for the first invalid or impossible one."""
    given = steps_in(steps)
    return [*_taken(given, cluster, (*map(id, given), id(cluster)))]


@lru_cache(maxsize=4)
def _taken(steps: Steps, cluster: Cluster, _ids: tuple[int, ...]) -> list[TakenStep]:
    """One answer reads its steps many times. The cache needs the identities, because equal steps
    and clusters can differ in what is not compared."""
    start = TakenStep.at_start(cluster)
    return follow(steps, start, lambda last, step: read_step(step, cluster, last.after))


def crashed_by(steps: Iterable[TakenStep]) -> Nodes:
    """Return the nodes that have crashed and are still down, and so may have lost their data."""
    crashed = frozenset[str]()
    for step in steps:
        if step.kind in {"crash", "lose-site"}:
            crashed |= step.nodes
        crashed -= step.after.running
    return crashed


def duration_in(step: str) -> re.Match[str] | None:
    """Find the end of a step such as "isolate A for 25s". The match's group is the duration."""
    pattern = r"(?i)\sfor\s++(?!good$)(?!.*\sfor\s)(\S.*)"
    return re.search(pattern, step) if len(step) <= MOST_CHARACTERS else None


def has_time(step: str) -> bool:
    """Whether a step ends in a time with a unit, unlike the name "Payroll for 2024"."""
    match = duration_in(step.strip())
    return bool(match and match[1][0].isdigit() and match[1][-1].isalpha())


def why_not_required(texts: Sequence[str], error: StepError) -> str:
    """Explain an error in the steps of a requirement. Only `what-if` accepts a duration."""
    step = texts[error.index] if error.index < len(texts) else ""
    if has_time(step):
        return "a required step cannot have a duration; remove it, or use objectives.ride_out"
    return str(error)


def read_step(
    given: Step,
    cluster: Cluster,
    before: Situation,
    own: Collection[str] = (),
    support: FaultSupport | None = None,
) -> TakenStep:
    """Parse one step, and apply it to the situation `before`.

    `own` has the kinds of steps that the family follows itself, among `OWN_KINDS` or others. They
    take running nodes, or a service, and leave the situation as it is. `support` replaces the
    cluster's `fault_support`.
    """
    support = support or cluster.fault_support
    if given.parts:
        after = _after_risk(cluster, given, before)
        _refuse_cuts(after, support)
        return TakenStep(given, "crash", before.running - after.running, after)
    kinds = [*dict.fromkeys((*STEP_KINDS, *own))]
    kind, rest = kind_and_rest(given.text, kinds, cluster.names[0], cluster.witness_name)
    if kind in MOVE_KINDS and kind not in own:
        reason = "quorate models moves only for Windows roles"
        if "switchover" in support.kinds:
            reason += '; to move the leader, write "switchover NODE"'
        elif "standby" in own:
            reason += '; to move all services off a node, write "standby NODE"'
        raise UnknownStep(reason)
    # To Patroni, a pause means that it stops managing the cluster.
    is_drain = kind == "standby" and bare(word_and_rest(given.text)[0]) != "pause"
    if is_drain and kind not in own and "switchover" in support.kinds:
        drained = _plain_step(given, kind, cluster, before, [kind]).nodes
        return TakenStep(given, "switchover", frozenset(), before, drained=drained)
    if kind == "start" and support.programs and names_program(rest, cluster.names):
        kind = START_PROGRAM
    if kind in {*PARTIAL_KINDS, START_PROGRAM} and kind not in own:
        step = _partial_step(given, kind, cluster, before, support)
    else:
        step = _plain_step(given, kind, cluster, before, own)
    if step.after == before and kind not in {*own, "switchover"}:
        raise StepError("this step changes nothing; remove the step")
    _refuse_cuts(step.after, support)
    return step


def _plain_step(
    given: Step, kind: str, cluster: Cluster, before: Situation, own: Collection[str]
) -> TakenStep:
    word, rest = word_and_rest(given.text)
    if kind in OWN_KINDS and kind not in own:
        remedy = "; write a shutdown and a start" if kind == "reboot" else ""
        remedy = f"; {PAUSE}" if bare(word) == "pause" else remedy
        raise UnknownStep(f"quorate does not model this step here{remedy}")
    if kind == "fail":
        return TakenStep(given, kind, frozenset(), before, service=rest)
    if kind == "lose-site":
        nodes, after = _site_loss(rest, cluster, before)
    elif kind in _OF_LINKS:
        named = links_in(rest, [link.name for link in cluster.all_links])
        links = before.failed_links | named if kind == "lose-link" else before.failed_links - named
        nodes, after = frozenset(), with_networks(cluster, replace(before, failed_links=links))
    else:
        every = frozenset(cluster.names)
        among = {"start": every - before.running, "split": every, "isolate": every}
        sides = _sides_in(
            rest, cluster, among.get(kind, before.running), with_sites=kind == "split"
        )
        nodes = frozenset[str]().union(*sides)
        if kind in {"shutdown", "stop", "start", *own}:
            refuse(nodes & before.frozen, "is frozen; thaw it or crash it first")
        if kind in own:
            refuse(nodes - before.running, "is down; start it first")
            return TakenStep(given, kind, nodes, before)
        check_commas(sides, kind)
        after = _after(kind, sides, cluster, before)
    return TakenStep(given, kind, nodes, after)


def _partial_step(
    given: Step, kind: str, cluster: Cluster, before: Situation, support: FaultSupport
) -> TakenStep:
    _, rest = word_and_rest(given.text)
    if PARTIAL_KINDS.get(kind, "kill") not in support.kinds:
        raise UnknownStep("quorate does not model this step here")
    if kind == "cut":
        return TakenStep(given, kind, *_cut(rest, cluster, before))
    if kind in {"kill", START_PROGRAM}:
        return _program_step(given, kind, cluster, before, support)
    among, otherwise = {
        "freeze": (before.running - before.frozen, "is already frozen; remove the step"),
        "thaw": (before.frozen, "is not frozen; freeze it first"),
        "stall-disk": (
            before.running - before.stalled,
            "already has a stalled disk; remove the step",
        ),
        "repair-disk": (before.stalled, "has no stalled disk; remove the step"),
        "switchover": (before.running - before.frozen, "is frozen; thaw it first"),
    }[kind]
    nodes = _nodes_in(rest, cluster, among)
    refuse(nodes - among - before.running, "is down; start it first")
    refuse(nodes - among, otherwise)
    if kind == "switchover":
        if len(nodes) > 1:
            raise StepError("switchover takes at most one node; name the new leader")
        return TakenStep(given, kind, nodes, before)
    if PARTIAL_KINDS[kind] == "freeze":
        return TakenStep(given, kind, nodes, replace(before, frozen=before.frozen ^ nodes))
    return TakenStep(given, kind, nodes, replace(before, stalled=before.stalled ^ nodes))


def _nodes_in(text: str, cluster: Cluster, among: Nodes) -> Nodes:
    sides = _sides_in(text, cluster, among, with_sites=False)
    check_commas(sides)
    return frozenset[str]().union(*sides)


def _cut(text: str, cluster: Cluster, before: Situation) -> tuple[Nodes, Situation]:
    hosts = _hosts(cluster, frozenset(cluster.names))
    ends, (one, other), between = ends_in(text, hosts, _sites(cluster))
    if between:
        links = {link.name for link in cluster.all_links if frozenset(link.sites) in between}
        after = replace(before, failed_links=before.failed_links | links)
    else:
        pairs = {*map(frozenset, product(one, other))}
        after = replace(before, cut_by_steps=before.cut_by_steps | pairs)
        for sites, nodes in ((ends[0], other), (ends[1], one)):
            beside = cluster.witness and cluster.witness.on_node
            if cluster.witness and not {cluster.witness_site, beside}.isdisjoint(sites):
                after = replace(after, splits=(*after.splits, ((), nodes)))
    return one | other, with_networks(cluster, after)


def _program_step(
    given: Step, kind: str, cluster: Cluster, before: Situation, support: FaultSupport
) -> TakenStep:
    programs = [name for name, hosts in support.programs.items() if hosts]
    choice = enumerated(programs, "or")
    typed, on, for_good = program_in(given.text, choice)
    spellings = {**support.aliases, **{name: name for name in programs}}
    program = next((spellings[name] for name in spellings if bare(name) == bare(typed)), "")
    if program not in programs:
        raise StepError(f"{written(typed)!r} is not a program of this cluster; use {choice}")
    hosts = support.programs[program]
    dead = before.without(program)
    nodes = _nodes_in(on, cluster, (hosts & before.running) - dead if kind == "kill" else dead)
    where = enumerated([*map(written, sorted(hosts))], "or")
    refuse(nodes - hosts, f"does not run {program}; name {where}")
    refuse(nodes - before.running, "is down; start it first")
    refuse(nodes & before.frozen, "is frozen; thaw it first")
    if kind == "kill":
        refuse(nodes & dead, f"has already lost {program}; start {program} on it first")
    else:
        refuse(nodes - dead, f"is already running {program}; kill {program} on it first")
    after = replace(before, killed=before.killed ^ {(program, node) for node in nodes})
    may_restart = kind == "kill" and not for_good and program not in support.unsupervised
    return TakenStep(given, kind, nodes, after, service=program, may_restart=may_restart)


# The grammar of steps, which the Windows family also uses.


def kind_and_rest(
    text: str, kinds: Sequence[str], node: str, witness: str = "witness"
) -> tuple[str, str]:
    """Parse a step into its kind and the text of its arguments. Errors use `node` as an example."""
    if len(text) > MOST_CHARACTERS:
        raise StepError(f"the step is longer than {MOST_CHARACTERS} characters; write one step")
    word, rest = word_and_rest(text)
    of_witness = {bare(f"{verb}-{witness}"): f"{verb}-witness" for verb in ("lose", "repair")}
    kind = of_witness.get(bare(word)) or kind_among(word, kinds)
    if rest and kind in _WITHOUT_NAMES:
        raise StepError(f"{kind} takes no name; give each step as a separate argument")
    if not rest and kind not in {*_WITHOUT_NAMES, "switchover"}:
        takes_node = kind not in {
            "lose-site",
            "lose-storage",
            "fail",
            "cut",
            "kill",
            *_OF_LINKS,
            *MOVE_KINDS,
        }
        example = f': "{word} {written(node)}"' if takes_node else ""
        raise StepError(f"a name is missing; put the whole step in quotation marks{example}")
    return kind, rest


def check_commas(sides: Sized, kind: str = "") -> None:
    if kind != "split" and len(sides) > 1:
        raise StepError("nodes are separated by commas; write them as A,B")


def ends_in(
    text: str, hosts: Mapping[str, Collection[str]], sites: Mapping[str, Collection[str]]
) -> tuple[list[list[str]], tuple[Nodes, Nodes], set[frozenset[str]]]:
    """Parse the ends of a link into their names, their nodes and, for sites only, their pairs."""
    meanings = {**sites, **hosts}
    ends = names_in(text, [*meanings], "node or site")
    if len(ends) != 2:
        raise StepError(
            'this step takes the two ends of a link; write "disconnect A B", or use isolate'
        )
    near, far = (frozenset(node for name in end for node in meanings[name]) for end in ends)
    refuse(near & far, "is at both ends of the link; name two different ends")
    only_sites = {*ends[0], *ends[1]}.isdisjoint(hosts)
    return ends, (near, far), {*map(frozenset, product(*ends))} if only_sites else set()


def names_program(text: str, nodes: Sequence[str]) -> bool:
    """Whether the text is `PROGRAM on A`, and not a list of nodes with "on" in their names."""
    with suppress(StepError):
        if len(names_in(text, nodes, "node")) == 1:
            return False
    return bool(re.fullmatch(_ON_NODES.format(program=_WORDS), text))


def program_in(text: str, choice: str, *, blanks: bool = False) -> tuple[str, str, bool]:
    """Parse `kill PROGRAM on A`, or its `start`, into the program, the nodes and "for good".

    `choice` lists the programs for an error, and `blanks` allows them to have several words.
    """
    word, rest = word_and_rest(text)
    match = re.fullmatch(_ON_NODES.format(program=_WORDS if blanks else _WORD), rest)
    if not match or (match[3] and bare(word) != "kill"):
        remedy = "; for a whole host, use crash" if bare(word) == "kill" else ""
        raise StepError(f'write "{bare(word)} PROGRAM on NODE", where PROGRAM is {choice}{remedy}')
    return match[1], match[2], bool(match[3])


def kind_among(word: str, kinds: Sequence[str]) -> str:
    """The kind of step that begins with this word, in any vendor's spelling."""
    spellings = {kind: kind for kind in kinds} | SYNONYMS
    for spelling, kind in spellings.items():
        if bare(spelling) == bare(word):
            return kind
    near = nearest(word, spellings) if word else None
    words = ["disconnect" if kind == "cut" else kind for kind in kinds]
    remedy = f"did you mean {near!r}?" if near else f"begin with {enumerated(words, 'or')}"
    raise StepError(f"there is no such step; {remedy}")


def links_in(text: str, known: Sequence[str]) -> frozenset[str]:
    if not known:
        raise StepError(
            "this cluster has no links between sites; declare sites, or use a partition step"
        )
    return frozenset(name for side in names_in(text, known, "link") for name in side)


def service_in(text: str, known: Sequence[str], what: str) -> str:
    if not known:
        raise StepError(f"this cluster has no {what}; remove the step")
    first, *others = (name for side in names_in(text, known, what) for name in side)
    if others:
        raise StepError(f"fail takes one {what}; write a step for each")
    return first


def _after_risk(cluster: Cluster, risk: Step, before: Situation) -> Situation:
    witness, sites = cluster.witness, risk.hit_by("lose-site")
    in_lost_site = bool(witness and not witness.on_node and witness.site in sites)
    takes_witness = in_lost_site or Step("lose-witness") in risk.parts
    after = replace(
        before,
        running=before.running - cluster.nodes_in(*sites) - {*risk.hit_by("crash")},
        witness_is_down=before.witness_is_down or takes_witness,
        failed_links=before.failed_links.union(risk.hit_by("lose-link")),
        splits=(*before.splits, ((), frozenset(risk.hit_by("lose-path")))),
    )
    return with_networks(cluster, after)


def _refuse_cuts(situation: Situation, support: FaultSupport) -> None:
    if situation.cuts and "cut" not in support.kinds:
        raise UnknownStep(NOT_IN_TWO)


def _hosts(cluster: Cluster, among: Nodes) -> dict[str, Nodes]:
    """The nodes for each host name. A machine stands for its nodes that the step can affect."""
    machines = {name: nodes & among or nodes for name, nodes in cluster.machines.items()}
    return {name: frozenset({name}) for name in cluster.names} | machines


def _sites(cluster: Cluster) -> dict[str, Nodes]:
    return {site.name: cluster.nodes_in(site.name) for site in cluster.sites}


def _sides_in(text: str, cluster: Cluster, among: Nodes, *, with_sites: bool) -> list[Nodes]:
    meanings = (_sites(cluster) if with_sites else {}) | _hosts(cluster, among)
    lists = names_in(text, [*meanings], "node")
    return [frozenset[str]().union(*(meanings[name] for name in side)) for side in lists]


def _site_loss(text: str, cluster: Cluster, before: Situation) -> tuple[Nodes, Situation]:
    if cluster.in_any_zone:
        raise StepError(
            "the files do not show which pods are in a zone; crash those pods in one step, or let "
            "quorate check try every placement"
        )
    if not cluster.sites:
        raise StepError(
            "this cluster has no sites; declare them in a settings file (--with), or crash nodes"
        )
    lists = names_in(text, [site.name for site in cluster.sites], "site")
    sites = [site for side in lists for site in side]
    nodes, witness = cluster.nodes_in(*sites), cluster.witness
    after = replace(before, running=before.running - nodes)
    if witness and not witness.on_node and witness.site in sites:
        after = replace(after, witness_is_down=True)
    return nodes, after


def refuse(wrong: Iterable[str], why: str) -> None:
    for name in sorted(wrong):
        raise StepError(f"{written(name)} {why}")


def _after(kind: str, sides: Sequence[Nodes], cluster: Cluster, before: Situation) -> Situation:
    nodes = frozenset[str]().union(*sides)
    match kind:
        case "start":
            refuse(nodes & before.running, "is already up; shut it down first")
            return replace(before, running=before.running | nodes)
        case "heal":
            whole = Situation.healthy(cluster)
            whole = replace(
                whole, frozen=before.frozen, stalled=before.stalled, killed=before.killed
            )
            return replace(whole, running=before.running, witness_is_down=before.witness_is_down)
        case "lose-witness" | "repair-witness":
            if cluster.witness is None:
                raise StepError(f"this cluster has no {cluster.witness_name}; remove the step")
            return replace(before, witness_is_down=kind == "lose-witness")
        case "split":
            twice = (node for node in nodes if sum(node in side for side in sides) > 1)
            refuse(twice, "is on two sides of the partition; list it only once")
            if len(sides) > 1:
                refuse(before.running - nodes, "is on no side of the partition; add it to one side")
                sides = sides[:-1]
            return divided(cluster, before, sides, isolated=frozenset())
        case "isolate":
            if len(nodes) > 1 and not (
                nodes <= cluster.unplaced or nodes in cluster.machines.values()
            ):
                raise StepError("isolate takes one node; write a step for each")
            refuse(() if nodes & before.running else nodes, "is down; start it first")
            return divided(cluster, before, sides, isolated=nodes)
        case _:
            refuse(nodes - before.running, "is down; start it first")
            return replace(before, running=before.running - nodes)
