"""Validates what-if steps for a Windows cluster, and computes the faults after each step."""

import enum
import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from typing import assert_never

from quorate.checker.faults import Step, steps_in
from quorate.families.kit.names import (
    StepError as StepError,  # noqa: PLC0414
    names_in,
    one_of,
)
from quorate.families.kit.steps import (
    MOST_STEPS as MOST_STEPS,  # noqa: PLC0414
    MOVE_KINDS,
    UnknownStep,
    check_commas,
    ends_in,
    follow,
    kind_and_rest,
    links_in,
    names_program,
    numbers_of,
    program_in,
    refuse,
    service_in,
    title_of,
    with_halves,
)
from quorate.families.windows.config.cluster import Cluster
from quorate.families.windows.config.copies import Array, arrays_of
from quorate.families.windows.config.exposure import Exposure, SiteLink, links_of
from quorate.families.windows.config.groups import Group
from quorate.families.windows.config.replicas import replica_conflicts, replica_nodes
from quorate.families.windows.config.resources import Resource
from quorate.families.windows.config.witnesses import WitnessKind
from quorate.text import written

MOST_NODES_WITH_STEPS = 64
_MOST_CLIQUES = 32

CLUSTER_SERVICE = "clussvc"
SERVICE_NAMES = ("cluster service", "cluster-service", "clussvc.exe", CLUSTER_SERVICE)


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
    LOSE_STORAGE = "lose-storage"
    LOSE_WITNESS = "lose-witness"
    REPAIR_WITNESS = "repair-witness"
    HEAL = "heal"
    LOSE_LINK = "lose-link"
    REPAIR_LINK = "repair-link"
    DRAIN = "standby"
    RESUME = "end-standby"
    FAIL = "fail"
    MOVE = "move"
    FREEZE = "freeze"
    THAW = "thaw"
    STALL_DISK = "stall-disk"
    REPAIR_DISK = "repair-disk"
    CUT = "cut"
    KILL = "kill"
    SERVICE_RECOVERY = "service recovery"
    """The second half of a kill, in which Windows may restart the cluster service."""


_OF_LINKS = {StepKind.LOSE_LINK, StepKind.REPAIR_LINK}
_NOT_IN_PROMISES = {*_OF_LINKS, StepKind.FAIL, StepKind.LOSE_STORAGE}
_MOVES = (*MOVE_KINDS, "switchover")
_KINDS = {
    **{kind.value: kind for kind in StepKind if kind is not StepKind.SERVICE_RECOVERY},
    "maintenance": StepKind.DRAIN,
    "end-maintenance": StepKind.RESUME,
}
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
    quarantined: frozenset[str] = frozenset()


@dataclass(frozen=True)
class Faulty:
    """The faults that the steps have caused so far, however the cluster reacts.

    The machines of the nodes in `off` are off. The cluster service of those in `stopped` is off
    unless the stop was refused. `networks` are the sets of nodes that reach each other. A witness
    on a node also fails with that node, without `witness_lost`. The `lost_links` keep the pairs of
    sites in `apart` from each other, and the `hidden` nodes from the witness. `is_split` after
    split or isolate. Of the `paused` nodes, steps have `drained` some.

    `cuts` are pairs of node sets that cannot reach each other even within a network.
    `failed_role` is the role that the latest step fails, if any.
    """

    networks: frozenset[frozenset[str]]
    off: frozenset[str] = frozenset()
    stopped: frozenset[str] = frozenset()
    isolated: frozenset[str] = frozenset()
    lost_sites: frozenset[str] = frozenset()
    witness_lost: bool = False
    paused: frozenset[str] = frozenset()
    drained: frozenset[str] = frozenset()
    lost_links: frozenset[str] = frozenset()
    apart: frozenset[frozenset[str]] = frozenset()
    hidden: frozenset[str] = frozenset()
    is_split: bool = False
    failed_role: str = ""
    frozen: frozenset[str] = frozenset()
    stalled: frozenset[str] = frozenset()
    cuts: tuple[tuple[frozenset[str], frozenset[str]], ...] = ()
    lost_arrays: frozenset[Array] = frozenset()

    def cut_from(self, node: str) -> frozenset[str]:
        ends = (far for pair in self.cuts for near, far in (pair, pair[::-1]) if node in near)
        return frozenset[str]().union(*ends)

    @cached_property
    def cliques(self) -> frozenset[frozenset[str]]:
        """The maximal fully connected sets of nodes. Raises `UnknownStep` if there are too many."""
        cliques = self.networks
        for ends in self.cuts:
            parts = {clique - end for clique in cliques for end in ends}
            cliques = frozenset(part for part in parts if not any(part < p for p in parts))
            if len(cliques) > _MOST_CLIQUES:
                raise UnknownStep("the nodes can regroup in too many ways; disconnect fewer links")
        return cliques

    @classmethod
    def at_start(cls, cluster: Cluster, now: Snapshot | None) -> Faulty:
        nodes = frozenset(cluster.node_names)
        if now is None:
            return cls(frozenset({nodes}))
        down, host = nodes - now.members - now.joining, witness_host(cluster)
        # The share of a node works while only its cluster service is down.
        stopped = down & host if now.witness_works else frozenset()
        lost = now.witness_works is False and not down & host
        return cls(
            frozenset({nodes}), down - stopped, stopped, witness_lost=lost, paused=now.paused
        )


@dataclass(frozen=True)
class RoleMove:
    """An operator's command to move a `role` to any of the `targets`."""

    role: str
    targets: frozenset[str]
    is_forced: bool


@dataclass(frozen=True)
class ScriptStep:
    """A step as it was written, the nodes of each of its `sides`, its `site`, and what is faulty
    `after` it. Only a split has several sides. The two halves of a reboot have one `number`."""

    text: str
    kind: StepKind
    sides: tuple[frozenset[str], ...]
    site: str
    after: Faulty
    number: int = 0
    may_restart: bool = False
    move: RoleMove | None = None
    resource: Resource | None = None
    """The resource that fails, unless it may be any resource of the failed role."""

    @property
    def nodes(self) -> frozenset[str]:
        return frozenset[str]().union(*self.sides)

    @property
    def takes_witness_disk(self) -> bool:
        return self.kind is StepKind.LOSE_STORAGE and self.after.witness_lost


def stranding_nodes(cluster: Cluster, group: Group) -> set[str]:
    """The nodes whose subnets keep part of the role offline, be they possible owners or not."""
    return {node.name for node in cluster.nodes if group.resources and not group.is_whole_on(node)}


def witness_host(cluster: Cluster) -> frozenset[str]:
    """The node that hosts the witness, if one does."""
    witness = cluster.witness
    return frozenset({witness.on_node} if witness and witness.on_node is not None else ())


def read_steps(
    given: Iterable[Step | str],
    cluster: Cluster,
    now: Snapshot | None = None,
    links: Sequence[SiteLink] | None = None,
) -> tuple[ScriptStep, ...]:
    """Parses the steps, raising `StepError` for the first invalid or impossible one.

    `links` is None for a requirement, which has no steps for links, failures or reboots.
    """
    if len(cluster.nodes) > MOST_NODES_WITH_STEPS:
        raise StepError(
            f"what-if supports at most {MOST_NODES_WITH_STEPS} nodes, the most that Windows "
            f"allows, and this cluster has {len(cluster.nodes)}; use a smaller cluster"
        )

    def take(earlier: list[ScriptStep], next_step: Step) -> list[ScriptStep]:
        before = earlier[-1].after if earlier else Faulty.at_start(cluster, now)
        before = replace(before, failed_role="")
        step = _step(next_step.text, cluster, before, links)
        _check_halted(step, cluster, before)
        after = _after(step, cluster, before)
        taken = [*earlier, replace(step, after=replace(after, frozen=after.frozen - after.off))]
        _check_modelled(taken)
        return taken

    steps = list[ScriptStep]()
    halves = steps_in(given) if links is None else (*with_halves(steps_in(given)),)
    prefixes = follow(halves, list[ScriptStep](), take)
    for number, half, (*_, step) in zip(numbers_of(halves), halves, prefixes, strict=True):
        title = title_of(half) if half.reboot else step.text
        steps.append(replace(step, text=title, number=number))
        if step.may_restart and step.kind is StepKind.KILL:
            title = "Windows may restart the cluster service"
            steps.append(replace(steps[-1], text=title, kind=StepKind.SERVICE_RECOVERY))
    return tuple(steps)


def _check_modelled(steps: Sequence[ScriptStep]) -> None:
    """Raise `UnknownStep` if the model cannot follow this combination of steps."""
    _ = steps[-1].after.cliques  # Raises now, so that the error names this step.
    forces = any(step.kind in {StepKind.FORCE, StepKind.START_PREVENTED} for step in steps)
    if forces and any(step.after.frozen or step.after.cuts for step in steps):
        raise UnknownStep(
            "quorate does not model forced quorum together with a freeze or a partial partition"
        )


def _check_halted(step: ScriptStep, cluster: Cluster, before: Faulty) -> None:
    """Reject a step that does not fit the frozen, stalled and stopped nodes."""
    kind, nodes = step.kind, step.nodes
    if kind in {StepKind.LOSE_WITNESS, StepKind.REPAIR_WITNESS}:
        nodes = witness_host(cluster)
    if kind is StepKind.THAW:
        refuse(nodes - before.frozen, "is not frozen; freeze it first")
    if kind is StepKind.REPAIR_DISK:
        refuse(nodes - before.stalled, "has no stalled disk; remove this step")
    external = {StepKind.CRASH, StepKind.LOSE_SITE, StepKind.ISOLATE, StepKind.SPLIT, StepKind.CUT}
    if kind in {*external, *_OF_LINKS, StepKind.THAW, StepKind.REPAIR_DISK}:
        return
    refuse(nodes & before.frozen, "is frozen; thaw it first")
    for name in sorted(nodes & before.stalled):
        raise UnknownStep(f"quorate does not model this while the disk of {written(name)} stalls")
    if kind in {StepKind.FREEZE, StepKind.STALL_DISK, StepKind.KILL, StepKind.FAIL}:
        down = nodes & (before.off | before.stopped)
        refuse(down, "is down, or its cluster service may be; start it first")


def _step(
    text: str, cluster: Cluster, before: Faulty, links: Sequence[SiteLink] | None
) -> ScriptStep:
    word, rest = kind_and_rest(
        text, [*dict.fromkeys((*_KINDS, "reboot", *_MOVES))], cluster.node_names[0]
    )
    if word in _MOVES:
        move = _move(word, rest, cluster, before)
        return ScriptStep(text, StepKind.MOVE, (), "", before, move=move)
    kind = _KINDS.get(word)
    if kind is None or (links is None and kind in _NOT_IN_PROMISES):
        remedy = "; write a shutdown and a start" if word == "reboot" else ""
        raise UnknownStep(f"quorate does not model this step here{remedy}")
    step = ScriptStep(text, kind, (), "", before)
    if kind is StepKind.KILL or (
        kind is StepKind.START and names_program(rest, cluster.node_names)
    ):
        step = _program_step(step, cluster)
        if links is None and step.kind is StepKind.FAIL:
            raise UnknownStep("a requirement cannot kill a role; kill clussvc, or use what-if")
        return step
    if kind is StepKind.CUT:
        return _cut_step(step, rest, cluster, links or links_of(cluster, Exposure()))
    if kind is StepKind.FAIL:
        role, resource = _failing(rest, cluster)
        return replace(step, after=replace(before, failed_role=role), resource=resource)
    if kind is StepKind.LOSE_STORAGE:
        if not (arrays := _arrays_in(rest, cluster) - before.lost_arrays):
            raise StepError("this storage is already lost; remove this step")
        after = replace(before, lost_arrays=before.lost_arrays | arrays)
        if _has_lost_witness_disk(cluster, after.lost_arrays):
            after = replace(after, witness_lost=True)
        return replace(step, after=after)
    if kind in _OF_LINKS:
        chosen = links_in(rest, [link.name for link in links or ()])
        return _link_step(step, chosen, cluster, links or ())
    sites = {site.name: cluster.nodes_in(site.name) for site in cluster.sites}
    if kind is StepKind.LOSE_SITE and not sites:
        raise StepError("this cluster has no sites; declare them, or crash the nodes")
    if kind is StepKind.LOSE_SITE:
        [site, *more] = [name for side in names_in(rest, [*sites], "site") for name in side]
        if more:
            raise StepError("lose-site takes one site; write a step for each")
        return ScriptStep(text, kind, (frozenset(sites[site]),), site, before)
    meanings = (sites if kind is StepKind.SPLIT else {}) | {n: (n,) for n in cluster.node_names}
    what = "node or site" if len(meanings) > len(cluster.nodes) else "node"
    lists = names_in(rest, [*meanings], what)
    sides = [[node for name in side for node in meanings[name]] for side in lists]
    named = [node for side in sides for node in side]
    refuse({node for node in named if named.count(node) > 1}, "is named twice; name it once")
    if not all(sides):
        raise StepError("one side of the partition has no nodes; name sites that have nodes")
    if kind in _ONE_NODE and len(named) > 1:
        raise StepError(f"{kind.value} takes one node; write a step for each")
    check_commas(sides, word)
    return ScriptStep(text, kind, tuple(map(frozenset, sides)), "", before)


def _failing(text: str, cluster: Cluster) -> tuple[str, Resource | None]:
    """Parse a role, a resource or "RESOURCE of ROLE". A role hides a resource of its name."""
    meanings = dict[str, list[tuple[str, Resource | None]]]()
    spellings = [*cluster.volumes]
    for group in cluster.groups:
        for resource in group.resources:
            for name in (resource.name, f"{resource.name} of {group.name}"):
                meanings.setdefault(name.casefold(), []).append((group.name, resource))
                # Suggestions for a misspelt name list the long forms only if one was typed.
                if name == resource.name or " of " in text.casefold():
                    spellings.append(name)
    try:
        name = service_in(text, [*spellings, *cluster.group_names], "role or resource")
    except StepError:
        if text.casefold() in map(str.casefold, cluster.node_names):
            raise StepError(f"{written(text)} is a node; use crash") from None
        if {"of", "on"}.intersection(text.casefold().split()):
            remedy = 'write "fail RESOURCE" or "fail RESOURCE of ROLE"'
            raise StepError(f"no role has this resource; {remedy}") from None
        raise
    if name in cluster.group_names:
        return name, None
    if name in cluster.volumes:
        raise StepError(f"{written(name)} is a shared volume, not part of a role; use lose-storage")
    first, *others = meanings[name.casefold()]
    if others:
        example = f"fail {written(name)} of {written(first[0])}"
        raise StepError(f'several roles have this resource; name one, as in "{example}"')
    return first


def _has_lost_witness_disk(cluster: Cluster, lost: frozenset[Array]) -> bool:
    """Whether all shared storage is lost in the site of a witness disk."""
    is_disk = cluster.witness is not None and cluster.witness.kind is WitnessKind.DISK
    beside = {array for array in arrays_of(cluster) if array[1] == cluster.site_of_witness}
    return is_disk and bool(beside) and beside <= lost


def _arrays_in(text: str, cluster: Cluster) -> set[Array]:
    """Parse a site, a disk or volume, or "NAME in SITE". A name alone means its first copy."""
    arrays = arrays_of(cluster)
    if not arrays:
        raise StepError(
            "this cluster has no disk or volume outside its nodes; crash a node instead"
        )
    meanings = {site: {array for array in arrays if array[1] == site} for _, site in arrays if site}
    meanings |= {name: {(name, site)} for name, site in reversed(arrays)}
    meanings |= {f"{name} in {site}": {(name, site)} for name, site in arrays if site}
    lists = names_in(text, [*meanings], "disk, volume or site with storage")
    return {array for names in lists for name in names for array in meanings[name]}


def _move(word: str, text: str, cluster: Cluster, before: Faulty) -> RoleMove:
    """Parse a move, and keep the targets that can take the role as far as the steps show."""
    group, named = _role_and_targets(word, text, cluster)
    role, is_forced = written(group.name), word == "force-move"
    if is_forced and not group.has_replicas:
        raise StepError(f"{role} is not an availability group, so nothing is forced; use move")
    hosts = replica_nodes(cluster.groups, group, cluster.node_names)
    is_one_replica = named and any(named.issubset(nodes) for nodes in hosts.values())
    if is_forced and len(named) != 1 and not is_one_replica:
        raise StepError(f'a forced move needs one target; write "force-move {role} to NODE"')
    owners = frozenset(group.possible_owners(cluster.node_names))
    replicas = frozenset[str]().union(*hosts.values())
    targets = named or (replicas if cluster.groups_named(group.hosted_by) else owners)
    for other in cluster.groups:
        for node, *pair in replica_conflicts(cluster.groups, other, cluster.node_names):
            if node in targets and group.name in {other.name, *pair}:
                raise UnknownStep(
                    f"two replicas of {written(other.name)} can meet on {written(node)}, and "
                    "quorate does not model a move there"
                )
    strangers, lack = targets.difference(cluster.manual_owners(group)), "is not a possible owner"
    if group.has_replicas:
        # SQL Server changes the possible owners itself when it fails over (rule L6).
        strangers = targets - replicas if group.hosted_by else frozenset()
        lack = "hosts no replica"
    stranded = () if is_forced else stranding_nodes(cluster, group)
    for unable, why in (
        (strangers, f"{lack} of {role}; name another node"),
        (stranded, f"is in a subnet where {role} cannot come online; add an address there"),
        (before.off, "is down; start it first"),
        (before.frozen, "is frozen; thaw it first"),
        (before.paused, "is paused; resume it first"),
    ):
        if targets.issubset(unable):
            refuse(targets, why)
        targets = targets.difference(unable)
    if before.stalled - before.off:
        raise UnknownStep("quorate does not model a move while a disk stalls")
    return RoleMove(group.name, targets, is_forced)


def _role_and_targets(word: str, text: str, cluster: Cluster) -> tuple[Group, frozenset[str]]:
    """Parse `ROLE to TARGET`, or the target of a switchover. "to" and the target are optional."""
    roles = cluster.group_names
    if not roles:
        raise StepError("this cluster has no role; remove the step")
    if word != "switchover":
        role, text = _leading_role(text, roles)
    elif len(roles) == 1:
        [role] = roles
    else:
        raise StepError('this cluster has several roles; write "move ROLE to NODE"')
    if re.search(r"(?i)\s-*forced?$", text):
        raise StepError(
            f'a forced move is a step of its own; write "force-move {written(role)} to NODE"'
        )
    places = {node.site: cluster.nodes_in(node.site) for node in cluster.nodes if node.site}
    [group] = cluster.groups_named([role])
    places |= replica_nodes(cluster.groups, group, cluster.node_names)
    places |= {name: (name,) for name in cluster.node_names}
    lists = names_in(re.sub(r"(?i)^to\s+", "", text), [*places], "node or site")
    if sum(map(len, lists)) > 1:
        raise StepError("a move has one target; name one node or site")
    return group, frozenset(places[lists[0][0]] if lists else ())


def _leading_role(text: str, roles: Sequence[str]) -> tuple[str, str]:
    for role in sorted(roles, key=len, reverse=True):
        if match := re.match(rf"""(?i)(['"]?){re.escape(role.strip())}\1(\s+|$)""", text):
            return role, text[match.end() :]
    typed = re.split(r"(?i)\sto\s", text)[0]
    remedy = one_of(typed, "roles", roles)
    raise StepError(f"{written(typed)!r} is not a role of this cluster; {remedy}")


def _program_step(step: ScriptStep, cluster: Cluster) -> ScriptStep:
    """Parse `kill PROGRAM on A` or `start PROGRAM on A`. Killing a role is a resource failure."""
    choice = f"{CLUSTER_SERVICE} (the cluster service) or a role"
    typed, on, for_good = program_in(step.text, choice, blanks=True)
    kills = step.kind is StepKind.KILL
    programs = names_in(typed, [*cluster.group_names, *SERVICE_NAMES], "program or role")
    program, *others = (name for side in programs for name in side)
    nodes, *more = names_in(on, cluster.node_names, "node")
    if others or more:
        raise StepError("name one program, and separate its nodes with commas")
    step = replace(step, sides=(frozenset(nodes),))
    if program in SERVICE_NAMES:
        if not kills and step.nodes - step.after.stopped:
            raise StepError("the cluster service there was not killed or stopped; remove this step")
        return replace(step, may_restart=kills and not for_good)
    if not kills:
        raise UnknownStep("quorate does not model starting a role by hand")
    [group] = cluster.groups_named([program])
    if len(nodes) > 1 or not group.possible_owners((*nodes,)):
        raise StepError(f"name one node that is a possible owner of {written(program)}")
    after = replace(step.after, failed_role=program)
    return replace(step, kind=StepKind.FAIL, after=after, may_restart=not for_good)


def _cut_step(
    step: ScriptStep, text: str, cluster: Cluster, links: Sequence[SiteLink]
) -> ScriptStep:
    """Parse `disconnect A B`. Disconnecting two sites fails all links between them."""
    before, sites = step.after, {site.name: cluster.nodes_in(site.name) for site in cluster.sites}
    ends, (near, far), between = ends_in(text, {n: (n,) for n in cluster.node_names}, sites)
    if between:
        named = frozenset(link.name for link in links if frozenset(link.sites) in between)
        return _link_step(replace(step, kind=StepKind.LOSE_LINK), named, cluster, links)
    after = replace(before, cuts=(*before.cuts, (near, far)), is_split=True)
    for end, opposite in zip(ends, (far, near), strict=True):
        if cluster.site_of_witness in {*end} - {*cluster.node_names}:
            after = replace(after, hidden=after.hidden | opposite)
    if (after.cliques, after.hidden) == (before.cliques, before.hidden):
        raise StepError("this cuts no connection; name nodes that still reach each other")
    return replace(step, after=after)


def _link_step(
    step: ScriptStep, named: frozenset[str], cluster: Cluster, links: Sequence[SiteLink]
) -> ScriptStep:
    """The step that loses or repairs links. Its only side, if any, is the nodes newly cut off."""
    before = step.after
    is_lost = step.kind is StepKind.LOSE_LINK
    lost = before.lost_links | named if is_lost else before.lost_links - named
    if lost == before.lost_links:
        raise StepError("this step changes nothing; remove it")
    working = {frozenset(link.sites) for link in links if link.name not in lost}
    apart = frozenset(frozenset(link.sites) for link in links) - working
    after = replace(before, lost_links=lost, apart=apart)
    if apart == before.apart:
        return replace(step, after=after)
    if not is_lost:
        if apart or before.is_split:
            raise UnknownStep(
                "repairing a link is supported only if that reconnects the whole network"
            )
        return replace(step, after=replace(_healed(after, cluster), lost_links=lost))

    def cut_from(site: str | None) -> frozenset[str]:
        return frozenset(node.name for node in cluster.nodes if {node.site, site} in apart)

    sides = {cut_from(node.site) for node in cluster.nodes}
    after = replace(after, hidden=before.hidden | cut_from(cluster.site_of_witness))
    if any(sides) and (len(sides) != 2 or sum(map(len, sides)) != len(cluster.nodes)):
        cuts = (
            (frozenset(cluster.nodes_in(near)), frozenset(cluster.nodes_in(far)))
            for near, far in sorted(map(sorted, apart - before.apart))
        )
        cut = replace(after, cuts=(*before.cuts, *cuts))
        return replace(step, after=after if cut.cliques == before.cliques else cut)
    side = min(sides, key=sorted)
    if not any(network & side and network - side for network in before.networks):
        return replace(step, after=after)
    return replace(step, sides=(side,), after=_divided(after, [side]))


def _after(step: ScriptStep, cluster: Cluster, before: Faulty) -> Faulty:
    nodes, kind = step.nodes, step.kind
    if kind in {StepKind.CRASH, StepKind.SHUTDOWN, StepKind.STOP, StepKind.ISOLATE}:
        refuse(nodes & before.off, "is already down; start it first")
    match kind:
        case (
            StepKind.LOSE_LINK
            | StepKind.REPAIR_LINK
            | StepKind.FAIL
            | StepKind.CUT
            | StepKind.LOSE_STORAGE
        ):
            return step.after
        case StepKind.MOVE:
            return before
        case StepKind.FREEZE | StepKind.THAW:
            return replace(before, frozen=before.frozen ^ nodes)
        case StepKind.STALL_DISK | StepKind.REPAIR_DISK:
            return replace(before, stalled=before.stalled ^ nodes)
        case StepKind.DRAIN:
            refuse(nodes & (before.off | before.stopped), "is down; start it first")
            refuse(nodes & before.paused, "is already paused; remove this step")
            return replace(before, paused=before.paused | nodes, drained=before.drained | nodes)
        case StepKind.RESUME:
            refuse(nodes & (before.off | before.stopped), "is down; start it first")
            refuse(nodes - before.paused, "is not paused; remove this step")
            return replace(before, paused=before.paused - nodes, drained=before.drained - nodes)
        case StepKind.CRASH | StepKind.SHUTDOWN:
            return replace(before, off=before.off | nodes, stopped=before.stopped - nodes)
        case StepKind.STOP | StepKind.KILL | StepKind.SERVICE_RECOVERY:
            return replace(before, stopped=before.stopped | nodes)
        case StepKind.START | StepKind.START_PREVENTED | StepKind.FORCE:
            if kind is not StepKind.FORCE:
                refuse(nodes - before.off - before.stopped, "is already up; shut it down first")
            back = {node.site for node in cluster.nodes if node.name in nodes}
            return replace(
                before,
                off=before.off - nodes,
                stopped=before.stopped - nodes,
                lost_sites=before.lost_sites - back,
            )
        case StepKind.ISOLATE:
            # A node that has lost all others may still have the witness to lose.
            is_remote = cluster.witness and cluster.witness.kind.reached_over_network
            has_path = is_remote and nodes - before.isolated - before.hidden
            cuts_path = has_path and len(before.networks) > 1 and not witness_host(cluster)
            cut = before if cuts_path and nodes in before.networks else _divided(before, step.sides)
            return replace(cut, isolated=before.isolated | nodes, is_split=True)
        case StepKind.SPLIT:
            left_out = frozenset(cluster.node_names) - nodes - before.off - before.stopped
            if len(step.sides) > 1:
                refuse(left_out, "is on neither side of the partition; add it to one")
            return replace(_divided(before, step.sides[:-1] or step.sides), is_split=True)
        case StepKind.HEAL:
            if len(before.networks) == 1 and not (before.lost_links or before.cuts):
                raise StepError("there is no network partition to heal; remove this step")
            return _healed(before, cluster)
        case StepKind.LOSE_SITE:
            has_witness = cluster.site_of_witness == step.site and not witness_host(cluster)
            if nodes <= before.off and (before.witness_lost or not has_witness):
                raise StepError("everything in this site is already down; remove this step")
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
                raise StepError(
                    "no witness was read from the files; add the witness, or remove this step"
                )
            down = before.off if loses else before.off | before.stopped
            refuse(witness_host(cluster) & down, "hosts the witness and is down; start it first")
            if before.witness_lost == loses:
                state = "is down" if loses else "works"
                raise StepError(f"the witness {state} already; remove this step")
            return replace(before, witness_lost=loses)
        case _:
            assert_never(kind)


def _healed(before: Faulty, cluster: Cluster) -> Faulty:
    whole = frozenset({frozenset(cluster.node_names)})
    healed = replace(before, networks=whole, isolated=frozenset(), is_split=False, cuts=())
    return replace(healed, lost_links=frozenset(), apart=frozenset(), hidden=frozenset())


def _divided(before: Faulty, sides: Sequence[frozenset[str]]) -> Faulty:
    networks = before.networks
    for side in sides:
        parts = (part for network in networks for part in (network & side, network - side))
        networks = frozenset(filter(None, parts))
    if networks == before.networks:
        raise StepError("this cuts no connection; name nodes that still reach others")
    return replace(before, networks=networks)
