"""How an incident happens in the model: the actions to take, on which nodes, and the choices that
remain."""

from collections import Counter
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, reduce
from itertools import chain, product
from operator import or_
from typing import TypeAlias, assert_never

from quorate.families.windows.config import Cluster, Exposure
from quorate.families.windows.membership.incidents import (
    Incident,
    NetworkInTwo,
    NodeFault,
    OneConnection,
    OneNode,
    SharedRisk,
    SiteCutOff,
    SiteLost,
    SitesApart,
    WitnessLost,
    alike,
)
from quorate.families.windows.membership.labels import ActionLabel
from quorate.families.windows.membership.state import BOTH, INSIDE, OUTSIDE, MembershipState
from quorate.system import (
    Action,
    Bits,
    Boolean,
    Enumeration,
    Integer,
    Single,
    State,
    Value,
    Variable,
    action_name,
)

Chosen: TypeAlias = Mapping[str, Value]

StateClass: TypeAlias = Hashable

Lost: TypeAlias = tuple[int, ...]
"""How many nodes of each kind no longer run, by the numbers of `alike`."""

Way: TypeAlias = Sequence[tuple[str, Chosen]]
"""Consecutive actions by name, each with some of its inputs."""


@dataclass(frozen=True)
class Ways:
    """The ways in which incidents happen to one cluster; `variables` are those of its model."""

    cluster: Cluster
    exposure: Exposure
    variables: MembershipState

    def of(self, incident: Incident, state: State) -> Iterator[Way]:
        """The ways in which `incident` may happen in `state`; some may be impossible."""
        match incident:
            case OneNode(fault, nodes):
                for node in self.distinct(state, self.bits(nodes)):
                    yield [(_ACTIONS[fault], {"node": node})]
            case OneConnection():
                for node in self.distinct(state, self.everybody):
                    for peer in self.distinct(state, self.everybody & ~node, (node,)):
                        yield [(_LINK, {"node": node, "peer": peer})]
            case WitnessLost():
                yield [(action_name(ActionLabel.WITNESS_FAILURE), {})]
            case SiteLost(site):
                yield [(action_name(ActionLabel.SITE_FAILURE, site), {})]
            case SitesApart():
                yield from self._apart([incident], state)
            case SiteCutOff(site):
                way = [*self._paths_of(site, state), *self._parting(self._standing(site), state)]
                if way:
                    yield way
            case NetworkInTwo():
                for side in self._sides(state):
                    for place in self._places_of_witness:
                        yield [(_PARTITION, {"side": side, **place})]
            case SharedRisk():
                yield from self._shared(incident, state)
            case _:
                assert_never(incident)

    def _shared(self, risk: SharedRisk, state: State) -> Iterator[Way]:
        """Everything that a shared risk takes down, one after the other with nothing in between,
        except what is down already."""
        up, witness = int(state[self.variables.up_variable.name]), self.variables.witness
        gone = self.bits(risk.nodes) & up
        sites = [s for s in risk.sites if self._standing(s) & up or self._works_in(s, state)]
        for site in sites:
            gone &= ~self._standing(site)
        lost: list[tuple[str, Chosen]] = [(_CRASH, {"node": node}) for node in _each(gone)]
        lost += [(action_name(ActionLabel.SITE_FAILURE, site), {}) for site in sites]
        with_them = any(self._works_in(site, state) for site in sites) or gone & self._host(state)
        if witness is not None and risk.witness and bool(state[witness.up.name]) and not with_them:
            lost.append((action_name(ActionLabel.WITNESS_FAILURE), {}))
        for way in self._apart(risk.apart, state, self.bits(risk.paths)) or [[]]:
            if way or lost or risk.is_harmless:
                yield [*way, *lost]

    def _works_in(self, site: str, state: State) -> bool:
        """The witness is there and works."""
        witness = self.variables.witness
        if witness is None:
            return False
        return self.cluster.site_of_witness == site and bool(state[witness.up.name])

    # Splits of the network.

    def _apart(self, pairs: Sequence[SitesApart], state: State, paths: int = 0) -> Sequence[Way]:
        """The ways in which the connections between these sites fail, together with the `paths` of
        some nodes to the witness. Paths fail first, so that a side that still reaches the witness
        gets it. A site that loses all others is cut off as a whole."""
        for near, other in ((pair.site, pair.other) for pair in pairs):
            paths |= self._paths_over(near, other) | self._paths_over(other, near)
        begin = self._losing(paths, state)
        lost = {frozenset((pair.site, pair.other)) for pair in pairs}
        inhabited = [site.name for site in self.cluster.sites if self._standing(site.name)]
        alone = [
            site
            for site in inhabited
            if not self._outside and all({site, o} in lost for o in inhabited if o != site)
        ]
        for site in alone[: len(inhabited) - 1]:
            begin += self._parting(self._standing(site), state)
        others = [pair for pair in pairs if pair.site not in alone and pair.other not in alone]
        choices = [
            list(self._unconnected(self._standing(pair.site), self._standing(pair.other), state))
            for pair in others
        ]
        ways = [
            [*begin, *chain(*way)] for way in product(*(choice for choice in choices if choice))
        ]
        return [way for way in ways if way]

    @cached_property
    def _outside(self) -> int:
        """The nodes without a site, which reach every node."""
        return self.bits([node.name for node in self.cluster.nodes if node.site is None])

    def _paths_over(self, site: str, other: str) -> int:
        """The nodes in `site` that reach the witness in the `other` site only over the link between
        the two, and not through a third one."""
        witness = self.cluster.witness
        if witness is None or not witness.kind.reached_over_network:
            return 0
        if self.cluster.site_of_witness != other:
            return 0
        return self._standing(site)

    def _paths_of(self, site: str, state: State) -> list[tuple[str, Chosen]]:
        """What happens to the paths to a witness on the network when `site` is cut off."""
        witness, standing = self.cluster.witness, self._standing(site)
        if witness is None or not witness.kind.reached_over_network:
            return []
        stands_there = self.cluster.site_of_witness == site
        lost = self.everybody & ~standing if stands_there else standing
        return self._losing(lost, state)

    def _losing(self, paths: int, state: State) -> list[tuple[str, Chosen]]:
        """These nodes lose their paths to the witness, if they have one."""
        witness = self.variables.witness
        left = 0 if witness is None else paths & int(state[witness.paths.name])
        return [(_ACTIONS[NodeFault.PATH], {"node": node}) for node in _each(left)]

    def _parting(self, side: int, state: State) -> list[tuple[str, Chosen]]:
        """The side loses all others, if something still connects them. What happens to the witness
        is decided before."""
        reach = self.variables.reach_variables
        reached = zip(_each(self.everybody), reach, strict=True)
        if not any(node & side and int(state[v.name]) & ~side for node, v in reached):
            return []
        return [(_PARTITION, {"side": side, **self._places_of_witness[0]})]

    @cached_property
    def _places_of_witness(self) -> Sequence[Chosen]:
        """Where a witness on the network may be after a split. Both sides come first."""
        witness = self.cluster.witness
        if witness is None or not witness.kind.reached_over_network or witness.on_node is not None:
            return [{}]
        return [{"share": place} for place in (BOTH, INSIDE, OUTSIDE)]

    def _unconnected(self, side: int, other: int, state: State) -> Iterator[Way]:
        """All connections between two sets of nodes fail. Of the members among them, the smaller
        set is dropped, or either if they are equal (rule M2). A dropped node never returns here, so
        one broken connection says as much as all."""
        running = self.running(state)
        side, other = side & running, other & running
        fewest = min(side.bit_count(), other.bit_count())
        for dropped, kept in ((side, other), (other, side)):
            if dropped.bit_count() == fewest > 0:
                peer = kept & -kept
                yield [(_LINK, {"node": node, "peer": peer}) for node in _each(dropped)]

    def _sides(self, state: State) -> Iterator[int]:
        """The ways to split all nodes in two, one for each that differs in more than which of some
        alike nodes is where."""
        groups = [self.like(state, node) for node in self.distinct(state, self.everybody)]
        seen = set[int]()
        for side in _parts(groups):
            if side in {0, self.everybody} or self.everybody & ~side in seen:
                continue
            seen.add(side)
            yield side

    @cached_property
    def everybody(self) -> int:
        return (1 << len(self.variables.names)) - 1

    def bits(self, names: Sequence[str]) -> int:
        return sum(1 << self.variables.names.index(name) for name in set(names))

    def _standing(self, site: str) -> int:
        return self.bits([node.name for node in self.cluster.nodes if node.site == site])

    # Nodes that are alike.

    @cached_property
    def _alike(self) -> Sequence[int]:
        numbers = alike(self.cluster, self.exposure)
        return [numbers[name] for name in self.variables.names]

    @cached_property
    def _kinds(self) -> Sequence[int]:
        """The nodes of each kind, as a set for each number."""
        numbered = list(zip(self._alike, _each(self.everybody), strict=True))
        kinds = range(max(self._alike) + 1)
        return [sum(node for number, node in numbered if number == kind) for kind in kinds]

    @cached_property
    def _sets(self) -> Sequence[str]:
        """The variables that are sets of nodes, except the network connections."""
        reach = {variable.name for variable in self.variables.reach_variables}
        return [
            variable.name
            for variable in self.variables.variables
            if isinstance(variable.sort, Bits | Single)
            and variable.sort.names == self.variables.names
            and variable.name not in reach
        ]

    def distinct(self, state: State, among: int, chosen: Sequence[int] = ()) -> list[int]:
        """One node of each kind `among` these. Nodes are of one kind if they are interchangeable in
        the configuration, in `state`, and in what was `chosen`."""
        representatives: list[int] = []
        for group in self._classes(state, among, chosen):
            first: list[int] = []
            for node in _each(group):
                if not any(self._reach_alike(state, node, other) for other in first):
                    first.append(node)
            representatives += first
        return sorted(representatives)

    def _classes(self, state: State, among: int, chosen: Sequence[int]) -> list[int]:
        """The nodes in `among`, in sets whose members differ at most in their network
        connections."""
        groups = [among]
        for members in (*self._kinds, *(int(state[name]) for name in self._sets), *chosen):
            parts = [part for group in groups for part in (group & members, group & ~members)]
            groups = [part for part in parts if part]
        return groups

    def left(self, state: State) -> State:
        """The remaining cluster, if nothing is ever repaired: nodes outside all partitions count as
        gone, except the one that hosts the witness."""
        left, variables = self.running(state) | self._host(state), self.variables
        sets = {name: int(state[name]) & left for name in self._sets if name not in self._votes}
        reach = {
            variable.name: int(state[variable.name]) & left if node & left else node
            for variable, node in zip(variables.reach_variables, _each(self.everybody), strict=True)
        }
        return {**state, **sets, **reach, variables.up_variable.name: left}

    def _host(self, state: State) -> int:
        """The node that hosts the witness, if it is up."""
        witness = self.cluster.witness
        on = [witness.on_node] if witness is not None and witness.on_node is not None else []
        return self.bits(on) & int(state[self.variables.up_variable.name])

    def lost(self, state: State) -> Lost:
        """The nodes that the cluster has lost."""
        running = self.running(state)
        kinds = zip(self._alike, _each(self.everybody), strict=True)
        gone = Counter(kind for kind, node in kinds if not node & running)
        return tuple(gone[kind] for kind in range(max(self._alike) + 1))

    @cached_property
    def _votes(self) -> frozenset[str]:
        """The votes of lost nodes count until they are adjusted."""
        changing = self.variables.changing
        return frozenset() if changing is None else frozenset(v.name for v in changing.variables)

    def symmetry_class(self, state: State) -> StateClass:
        """Equal for states that differ only in which of some alike nodes is which."""
        sets = [int(state[name]) for name in self._sets]
        reach = [int(state[variable.name]) for variable in self.variables.reach_variables]
        nodes = Counter(
            (kind, reached.bit_count(), *(bool(members & bit) for members in sets))
            for kind, reached, bit in zip(self._alike, reach, _each(self.everybody), strict=True)
        )
        return frozenset(nodes.items()), tuple(state[name] for name in self._rest)

    @cached_property
    def _rest(self) -> Sequence[str]:
        """The variables that are not sets of nodes."""
        sets = {*self._sets, *(variable.name for variable in self.variables.reach_variables)}
        return [v.name for v in self.variables.variables if v.name not in sets]

    def like(self, state: State, node: int) -> list[int]:
        """The nodes that can change places with `node`, itself among them."""
        (group,) = (
            members for members in self._classes(state, self.everybody, ()) if members & node
        )
        return [other for other in _each(group) if self._reach_alike(state, node, other)]

    def _reach_alike(self, state: State, node: int, other: int) -> bool:
        """The two nodes reach the same others."""
        differ = int(state[self._reach[node]]) ^ int(state[self._reach[other]])
        return not differ & ~(node | other)

    @cached_property
    def _reach(self) -> Mapping[int, str]:
        """For each node, the variable with the nodes that it reaches."""
        reach = self.variables.reach_variables
        return {1 << place: variable.name for place, variable in enumerate(reach)}

    # The other choices of a step.

    def choices(self, action: Action, state: State, given: Chosen) -> Iterator[dict[str, Value]]:
        """Every combination of inputs of `action` that agrees with `given` and may be possible; of
        interchangeable nodes, one is enough."""
        made: list[dict[str, Value]] = [{}]
        for variable in action.inputs:
            made = [
                {**inputs, variable.name: value}
                for inputs in made
                for value in self._values(variable, state, {**given, **inputs})
            ]
        yield from made

    def _values(self, variable: Variable, state: State, chosen: Chosen) -> Iterable[Value]:
        changing = self.variables.changing
        if variable.name in chosen:
            return (chosen[variable.name],)
        if changing is not None and variable in changing.remember:
            # A replaced version matters only to nodes that form a cluster, and none do here.
            return (False,)
        if changing is not None and variable == changing.chosen.voters:
            left = self.running(state) & ~int(chosen.get("node", 0))
            return (int(state[changing.ballot.voters.name]), *self.electorates(state, left))
        match variable.sort:
            case Single():
                return (0, *self.distinct(state, self.everybody, _nodes(chosen)))
            case Boolean() | Enumeration():
                return variable.sort.values()
            case Bits() | Integer():
                raise ValueError(f"{variable.name} has to be given")
            case _:
                assert_never(variable.sort)

    def electorates(self, state: State, members: int) -> Iterator[int]:
        """The sets of `members` that may have a vote, by any reading of the rules: all that are
        allowed one, or all but one (rule Q12)."""
        votes = self.cluster.votes.nodes
        electorate = members & self.bits([name for name in votes if votes[name]])
        yield electorate
        for node in self.distinct(state, electorate):
            yield electorate & ~node

    def running(self, state: State) -> int:
        """The nodes that are in some partition."""
        return reduce(or_, (int(state[v.name]) for v in self.variables.partition_variables))


_LINK, _PARTITION = action_name(ActionLabel.LINK_FAILURE), action_name(ActionLabel.PARTITION)
_CRASH = action_name(ActionLabel.CRASH)

_ACTIONS: Mapping[NodeFault, str] = {
    NodeFault.CRASH: action_name(ActionLabel.CRASH),
    NodeFault.PLANNED_STOP: action_name(ActionLabel.PLANNED_STOP),
    NodeFault.ISOLATION: action_name(ActionLabel.ISOLATION),
    NodeFault.PATH: action_name(ActionLabel.PATH_FAILURE),
}


def _nodes(chosen: Chosen) -> tuple[int, ...]:
    """The nodes and sets of nodes among what was chosen."""
    return tuple(int(chosen[name]) for name in ("node", "peer", "side", "winner") if name in chosen)


def _each(members: int) -> Iterator[int]:
    """The members of a set, as sets of one."""
    while members:
        yield members & -members
        members &= members - 1


def _parts(groups: Sequence[Sequence[int]]) -> Iterator[int]:
    """Every set that consists of the first members of each group, with any number from each."""
    if not groups:
        yield 0
        return
    first, *others = groups
    for rest in _parts(others):
        taken = rest
        yield taken
        for node in first:
            taken |= node
            yield taken
