"""Where the scheduler may put each resource (rules P), cut down to what one claim depends on."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cached_property, lru_cache
from itertools import chain, pairwise
from math import ceil
from typing import Any, NamedTuple

from quorate.families.pacemaker.capacity import Crowding, crowding
from quorate.families.pacemaker.config import (
    INFINITY,
    Colocation,
    Config,
    Location,
    Primitive,
    Resource,
    add_scores,
)
from quorate.families.pacemaker.fencing.rules import fencing_of
from quorate.families.pacemaker.ordering import RISING, Operation, Wait, closure, ordering_of
from quorate.text import written


class Key(NamedTuple):
    """A primitive, or the promoted role of the clone whose last primitive it is."""

    primitive: str
    is_promoted: bool = False


@dataclass
class Unit:
    """`bans` has the reason for each node that is not allowed, `doubts` for each allowed one that
    may be refused. The links to other units have the id of their constraint, which is empty within
    a group or clone. `unknown` says why the unit is not modelled."""

    instances: int
    unmanaged: str = ""
    bans: dict[str, str] = field(default_factory=dict)
    doubts: dict[str, str] = field(default_factory=dict)
    locations: list[Location] = field(default_factory=list)
    follows: dict[Key, str] = field(default_factory=dict)
    avoids: dict[Key, str] = field(default_factory=dict)
    after: dict[Key, str] = field(default_factory=dict)
    unknown: str = ""


@dataclass(frozen=True)
class Cut:
    """The constants of `spec.Placement`, in which units and nodes are numbered, so that equal cuts
    are decided once. `unit` has the name there of each key; several may share one."""

    unit: Mapping[Key, str]
    nodes: Mapping[str, str]
    """The real name of each node of the spec."""
    constants: Mapping[str, Any]

    @property
    def is_limited(self) -> bool:
        """It has the constants of `spec.Limited` too."""
        return "crowded" in self.constants

    @property
    def sizes(self) -> dict[str, list[str]]:
        return {"Unit": [*self.constants["instances"]], "Host": [*self.nodes]}


@lru_cache(maxsize=8)
def scheduler_of(config: Config) -> "Scheduler":
    return Scheduler(config)


@dataclass(frozen=True)
class Scheduler:
    config: Config

    def key(self, name: str, *, last: bool, role: str = "Started") -> Key:
        """The unit that a name in a constraint stands for."""
        if role == "Promoted" and self.config.resource[name].is_promotable:
            return Key(self.config.resource[name].members[-1].name, is_promoted=True)
        return Key(self.config.members(name)[-last].name)

    def key_of(self, operation: Operation) -> Key:
        role = "Promoted" if operation.action == "promote" else "Started"
        return self.key(operation.primitive, last=True, role=role)

    def goal(self, resource: Resource) -> Key | None:
        """What runs when the resource does; None if it is meant to be stopped."""
        wanted = [member for member in resource.members if member.target_role != "Stopped"]
        if not wanted:
            return None
        is_promoted = resource.is_promotable and wanted[-1].target_role == "Started"
        return self.key(wanted[-1].name, last=True, role="Promoted" if is_promoted else "Started")

    @cached_property
    def units(self) -> Mapping[Key, Unit]:
        config, units = self.config, dict[Key, Unit]()
        for resource in config.resources:
            units |= self._units_of(resource)
        for location in config.locations:
            resource = config.resource[location.resource]
            if location.role != "Promoted":
                keys = [Key(member.name) for member in config.members(location.resource)]
            else:
                keys = [Key(resource.members[-1].name, True)] * resource.is_promotable
            for key in keys:
                units[key].locations.append(location)
        for key, unit in units.items():
            self._apply_locations(key, unit)
        for ticket in (ticket for ticket in config.tickets if ticket.is_revoked):
            reason = f"the ticket {written(ticket.name)} is not granted ({written(ticket.id)})"
            key = self.key(ticket.resource, last=False, role=ticket.role)
            units[key].bans |= dict.fromkeys(config.names, reason)
        for colocation in config.colocations:
            self._apply_colocation(colocation, units)
        for waits in ordering_of(config).waits.values():
            for wait in waits:
                self._apply_order(wait, units)
        for name, reason in self._not_modelled(units):
            for member in config.members(name):
                units[Key(member.name)].unknown = reason
        return units

    def _units_of(self, resource: Resource) -> dict[Key, Unit]:
        config, clone = self.config, resource.clone
        count = len(config.nodes) if clone else 1
        count = count if clone is None or clone.clone_max is None else min(count, clone.clone_max)
        units = {
            Key(member.name): Unit(count, self._why_unmanaged(member), dict(self._bans(member)))
            for member in resource.members
        }
        if clone and clone.promotable:
            last = resource.members[-1]
            promoted = Unit(min(count, clone.promoted_max), self._why_unmanaged(last))
            for node, score in last.promotion_scores:
                if score < 0 and node in config.names:
                    reasons = promoted.doubts if score > -INFINITY else promoted.bans
                    name = written(last.name)
                    reasons[node] = f"{name} has a negative promotion score on {written(node)}"
            if last.target_role == "Unpromoted":
                reason = f"{written(resource.name)} has target-role=Unpromoted"
                promoted.bans = dict.fromkeys(config.names, reason)
            if Operation(last.name, "promote") in ordering_of(config).stuck:
                reason = f"the promotion of {written(resource.name)} waits for a loop of orders"
                promoted.bans = dict.fromkeys(config.names, reason)
            units[Key(last.name, is_promoted=True)] = promoted
        for primary, key in pairwise(units):
            units[key].follows[primary] = ""
        return units

    def _why_unmanaged(self, member: Primitive) -> str:
        if self.config.maintenance_mode:
            return "the cluster is in maintenance-mode"
        for node in self.config.nodes:
            if node.maintenance and node.name in member.running_on:
                return f"{written(node.name)} is in maintenance"
        return "" if member.is_managed else f"{written(member.name)} is not managed"

    def _bans(self, member: Primitive) -> Iterator[tuple[str, str]]:
        """P2. The last reason for a node counts."""
        config, name = self.config, written(member.name)
        for node, count in member.fail_counts:
            if 0 < member.migration_threshold <= count and node in config.names:
                expires = " until failure-timeout passes" * bool(member.failure_timeout)
                times = "INFINITY" if count >= INFINITY else count
                used = f"its fail count there is {times}, which uses up its migration-threshold"
                yield node, f"{name} may not run on {written(node)}{expires}: {used}"
        for host in config.nodes:
            for kind, amount in member.utilization:
                if (capacity := dict(host.capacity).get(kind, 0)) < amount:
                    needs = f"{name} needs {written(kind)}={amount}"
                    yield host.name, f"{needs}, and {written(host.name)} has {capacity}"
            if host.standby or (host.maintenance and host.name not in member.running_on):
                state = "standby" if host.standby else "maintenance"
                yield host.name, f"{written(host.name)} is in {state}"
        everywhere = {
            f"{name} is disabled (target-role=Stopped)": member.target_role == "Stopped",
            "stop-all-resources is set": config.stop_all_resources,
            f"the start of {name} waits for a loop of orders": (
                Operation(member.name, "start") in ordering_of(config).stuck
            ),
            (why := fencing_of(config).why_nothing_starts): bool(why),
        }
        for reason in filter(everywhere.__getitem__, everywhere):
            yield from ((node, reason) for node in config.names)

    def _apply_locations(self, key: Key, unit: Unit) -> None:
        """P2. A rule about attributes that agents set is assumed not to ban a node, unless the
        status shows that it does."""
        # A group passes its scores to its first member only.
        is_later = not key.is_promoted and "" in unit.follows.values()
        for node in self.config.names:
            here = [location for location in unit.locations if location.node == node]
            # A rule that holds now may cease to, so only its bans are relied on.
            fixed = [c for c in here if not c.condition or (c.applies and c.score < 0)]
            own = (c for c in fixed if not is_later or c.score < 0 or c.resource == key.primitive)
            score = add_scores(*(location.score for location in own))
            if score < 0:
                worst = min(fixed, key=lambda location: location.score)
                by, name = f"the constraint {written(worst.id)}", written(worst.resource)
                if worst.condition:
                    by += f", whose rule {written(worst.condition)} holds in the status,"
                if score > -INFINITY:
                    why = f"{by} gives {name} a score of {worst.score} on {written(node)}"
                    unit.doubts[node] = f"{why}, and below 0 a node is not used"
                else:
                    role = "the promoted role of " * key.is_promoted
                    unit.bans.setdefault(node, f"{by} bans {role}{name} from {written(node)}")
            elif not (fixed or self.config.symmetric_cluster or key.is_promoted):
                why = f"no location constraint allows {written(key.primitive)} on {written(node)}"
                reasons = unit.doubts if any(c.score >= 0 for c in here) else unit.bans
                reasons.setdefault(node, f"symmetric-cluster is false, and {why}")

    def _apply_colocation(self, colocation: Colocation, units: Mapping[Key, Unit]) -> None:
        """P3"""
        unit = units[self.key(colocation.resource, last=False, role=colocation.role)]
        primary = self.key(
            colocation.primary, last=colocation.score > 0, role=colocation.primary_role
        )
        if abs(colocation.score) >= INFINITY:
            (unit.follows if colocation.score > 0 else unit.avoids)[primary] = colocation.id

    def _apply_order(self, wait: Wait, units: Mapping[Key, Unit]) -> None:
        """O1, O4"""
        if not (wait.order and wait.is_mandatory and wait.then.action in RISING):
            return
        unit = units[self.key_of(wait.then)]
        if wait.first.action in RISING:
            first = self.key_of(wait.first)
            (unit.follows if wait.on_one_node else unit.after).setdefault(first, wait.order.id)
        elif not wait.order.symmetrical and self.config.resource[wait.first.primitive].clone:
            # The scheduler waits for ever for the stop of a clone that has no node, and for the
            # demotion of one that cannot be promoted.
            unit.after.setdefault(self.key_of(wait.first.inverse), wait.order.id)

    def _not_modelled(self, units: Mapping[Key, Unit]) -> Iterator[tuple[str, str]]:
        """Resources, each with a reason."""
        config, top = self.config, self.config.resource
        primaries = defaultdict[str, list[str]](list)
        for c in config.colocations:
            primaries[top[c.resource].name] += [top[c.primary].name] * (c.score != 0)
        for key, unit in units.items():
            name = top[key.primitive].name
            primaries[name] += {top[k.primitive].name for k, by in unit.follows.items() if by}
        for key, unit in units.items():
            name = top[key.primitive].name
            for primary, by in (unit.follows | unit.avoids).items():
                if by and name in closure([top[primary.primitive].name], primaries.__getitem__):
                    yield name, f"the constraint {written(by)} is part of a loop of colocations"
        for c in config.colocations:
            unit = units[self.key(c.resource, last=False, role=c.role)]
            if what := self._colocation_not_modelled(c, unit):
                yield c.resource, f"the constraint {written(c.id)} {what}, which is not modelled"
        for c in (c for c in config.colocations if c.score >= INFINITY):
            by, name, other = c.id, c.resource, c.primary
            # The primary is placed without regard to the bans of that member's group.
            if top[name] != top[other] and name in (m.name for m in top[name].members[1:]):
                what = "ties a later member of a group to another resource, which is not modelled"
                yield from ((n, f"the constraint {written(by)} {what}") for n in (name, other))
        for waits in ordering_of(config).waits.values():
            for wait in (wait for wait in waits if wait.order and wait.is_mandatory):
                by = f"the constraint {written(wait.order.id if wait.order else '')}"
                then = units[Key(wait.then.primitive)]
                if wait.first.action in RISING and wait.then.action not in RISING:
                    yield wait.then.primitive, f"{by} holds back a stop, which is not modelled"
                if wait.on_one_node and len(config.nodes) - len(then.bans) > then.instances:
                    what = "interleaves a clone that does not run on every node"
                    yield wait.then.primitive, f"{by} {what}, which is not modelled"
                elif wait.on_one_node and wait.then.action == "promote":
                    # The node to promote is chosen without regard to the order, which may block it.
                    link = units[self.key_of(wait.then)].follows.get(self.key_of(wait.first))
                    if wait.order and link == wait.order.id:
                        what = "interleaves a promotion without a colocation"
                        yield wait.then.primitive, f"{by} {what}, which is not modelled"
        yield from self._waiting_for_own_dependent(units)
        for by, name in self._references():
            if top[name].clone and name != top[name].name:
                what = "names a resource inside a clone, which is not modelled"
                yield name, f"the constraint {written(by)} {what}"
        yield from self._named(repairs_nothing=False)

    def _named(self, *, repairs_nothing: bool) -> Iterator[tuple[str, str]]:
        """The resources of the settings that the readers left out, each with the reason."""
        for setting in self.config.unmodelled:
            if setting.reach != "failure" and setting.repairs_nothing == repairs_nothing:
                names = (name for name in setting.resources if name in self.config.resource)
                yield from ((name, setting.reason) for name in names)

    @cached_property
    def _doubts(self) -> Mapping[str, str]:
        named = self._named(repairs_nothing=True)
        return {self.config.resource[name].name: reason for name, reason in named}

    def _waiting_for_own_dependent(self, units: Mapping[Key, Unit]) -> Iterator[tuple[str, str]]:
        """A start may wait for the stop of a clone that needs this start, which is no loop of
        actions."""
        one_way = {o.id for o in self.config.orders if o.first_action not in RISING}
        for key, unit in units.items():
            for first, by in (link for link in unit.after.items() if link[1] in one_way):
                if key in closure([first], lambda k: (*units[k].follows, *units[k].after)):
                    what = "orders a start after the stop of a clone that needs it"
                    yield (
                        key.primitive,
                        f"the constraint {written(by)} {what}, which is not modelled",
                    )

    def _references(self) -> Iterator[tuple[str, str]]:
        config = self.config
        yield from ((c.id, c.resource) for c in config.locations)
        yield from ((c.id, name) for c in config.colocations for name in (c.resource, c.primary))
        yield from ((c.id, name) for c in config.orders for name in (c.first, c.then))

    def _colocation_not_modelled(self, colocation: Colocation, unit: Unit) -> str:
        top, score = self.config.resource, colocation.score
        sides = (
            (colocation.resource, colocation.role),
            (colocation.primary, colocation.primary_role),
        )
        roles = {role for _, role in sides} - {"Started"}
        if score and abs(score) < INFINITY and top[colocation.resource].clone:
            # Even a positive one passes on the primary's bans, which can prevent every promotion.
            return "gives a clone a finite score"
        if abs(score) < INFINITY:
            # P3: a preference is dropped if it leaves no node, but it may leave the wrong ones.
            is_bound = unit.follows or unit.avoids
            return "adds a finite score to a mandatory colocation" if score and is_bound else ""
        if "Unpromoted" in roles or any(r in roles and not top[n].is_promotable for n, r in sides):
            return "is about a role other than that of a promoted instance"
        is_whole_clone = top[colocation.primary].clone and colocation.primary_role == "Started"
        if colocation.role == "Promoted" and is_whole_clone:
            # The scheduler then keeps the unpromoted instances with that clone too.
            return "ties a promoted role to the instances of a clone"
        later = top[colocation.primary].members[1:]
        if is_whole_clone and any(m.target_role == "Stopped" or m.fail_counts for m in later):
            # An instance that runs in part is enough for the scheduler.
            return "names a cloned group with a disabled or failed member"
        clone = top[colocation.resource].clone
        if is_whole_clone and clone and clone.interleave and len(unit.follows) > 1:
            # Each instance is tied to one of the primary's before the other constraints count.
            return "interleaves a clone that also follows another resource"
        if score < 0 and (roles or clone):
            return "keeps a clone or a role away from another resource"
        return ""

    @cached_property
    def _partners(self) -> Mapping[str, list[Colocation]]:
        partners = defaultdict(list)
        for c in self.config.colocations:
            for name in (c.resource, c.primary):
                partners[self.config.resource[name].name].append(c)
        return partners

    def companions(self, resource: Resource) -> Sequence[Resource]:
        """The resources that move as one with this; none if other scores or clones take part."""
        return self._companions[resource.name]

    @cached_property
    def _companions(self) -> Mapping[str, Sequence[Resource]]:
        top, result = self.config.resource, dict[str, Sequence[Resource]]()

        def linked(name: str) -> Iterator[str]:
            return (top[n].name for c in self._partners[name] for n in (c.resource, c.primary))

        for resource in (r for r in self.config.resources if r.name not in result):
            names = closure([resource.name], linked)
            units = [self.units[Key(m.name)] for name in names for m in top[name].members]
            is_plain = (
                not any(top[name].clone for name in names)
                and not any(unit.unknown or unit.unmanaged or unit.doubts for unit in units)
                and all(c.score >= INFINITY for name in names for c in self._partners[name])
            )
            result |= dict.fromkeys(names, [top[name] for name in names] if is_plain else [])
        return result

    def allowed(self, key: Key) -> frozenset[str]:
        return frozenset(self.config.names).difference(self.units[key].bans)

    @cached_property
    def _followers(self) -> Mapping[Key, list[Key]]:
        followers = defaultdict(list)
        for key, unit in self.units.items():
            for primary in unit.follows:
                followers[primary].append(key)
        return followers

    def followers(self, key: Key, *, every: bool) -> list[Key]:
        """P4: the unit and `every` follower, or those that are looked at in any case. Whether the
        followers of another group are depends on the order of the CIB."""
        top = self.config.resource

        def direct(primary: Key) -> Iterator[Key]:
            resource = top[primary.primitive]
            is_seen = every or not resource.group or resource is top[key.primitive]
            return (k for k in self._followers[primary] if is_seen or top[k.primitive] is resource)

        return closure([key], direct)

    def suiting(self, key: Key, *, every: bool) -> frozenset[str]:
        """The nodes on which those followers are allowed."""
        top = self.config.resource
        resource = top[key.primitive]
        if not self.companions(resource):
            return frozenset()
        # A primary does not always avoid the nodes that are too small for another resource.
        others = self.followers(key, every=True) if self._crowding else ()
        if any(self.crowding(other) for other in others if top[other.primitive] is not resource):
            return frozenset()
        return frozenset.intersection(*map(self.allowed, self.followers(key, every=every)))

    @cached_property
    def _crowding(self) -> Mapping[str, Crowding]:
        def hosts(resource: Resource) -> frozenset[str]:
            key = Key(resource.members[0].name)
            # What is not managed stays where it is, even on a node that it is banned from.
            is_open = self.units[key].unmanaged or self.units[key].unknown
            return frozenset(self.config.names) if is_open else self.allowed(key)

        return crowding(self.config, hosts)

    def crowding(self, key: Key) -> Crowding | None:
        """P6. None if other resources cannot keep it from a node."""
        name = self.config.resource[key.primitive].name
        return None if key.is_promoted else self._crowding.get(name)

    def _room(self, key: Key) -> frozenset[str]:
        resource, found = self.config.resource[key.primitive], self.crowding(key)
        keys = [Key(m.name) for m in resource.members if m.target_role != "Stopped"]
        rooms = [self.allowed(other).difference(self.units[other].doubts) for other in keys]
        if self.companions(resource):
            rooms.append(self.suiting(Key(resource.members[0].name), every=True))
        return found.room.intersection(*rooms) if found else frozenset()

    def _why_room_is_unknown(self, key: Key) -> str:
        """Scores narrow the nodes of a resource before their capacity is looked at."""
        top = self.config.resource
        resource = top[key.primitive]
        if not self.crowding(key):
            return self._why_small_nodes_matter(resource)
        if resource.clone and (resource.group or resource.clone.node_max > 1):
            return (
                f"nodes may lack room for the clone {written(resource.name)}, which is not modelled"
            )
        for c in self._partners[resource.name]:
            if top[c.resource] is resource:
                is_with_clone = top[c.primary].clone and c.primary_role == "Started"
                is_modelled = c.score <= -INFINITY or (c.score >= INFINITY and is_with_clone)
            else:
                is_modelled = bool(self.suiting(Key(resource.members[0].name), every=True))
            if not is_modelled:
                what = (
                    f"the constraint {written(c.id)} narrows the nodes of {written(resource.name)}"
                )
                return f"{what}, which may lack room; that is not modelled"
        return ""

    def _why_small_nodes_matter(self, resource: Resource) -> str:
        """What follows a resource can narrow its nodes to those that are too small for it."""
        first = Key(resource.members[0].name)
        primaries = (self.config.resource[c.primary] for c in self._partners[resource.name])
        is_followed = len(resource.members) > 1 or resource in primaries
        if not is_followed or not self.allowed(first) or self.suiting(first, every=True):
            return ""
        needs = [need for member in resource.members for need in member.utilization]
        for node in self.config.nodes:
            if any(dict(node.capacity).get(kind, 0) < amount for kind, amount in needs):
                return (
                    f"what follows {written(first.primitive)} may leave it only "
                    f"{written(node.name)}, which is too small; that is not modelled"
                )
        return ""

    def fewest(self, key: Key) -> int:
        """P7: the number of nodes that all instances of a globally unique clone need; else 1."""
        clone, count = self.config.resource[key.primitive].clone, len(self.config.nodes)
        if key.is_promoted or not (clone and clone.is_unique):
            return 1
        instances = count if clone.clone_max is None else clone.clone_max
        return min(count, ceil(instances / clone.node_max))

    def _is_stacked(self, key: Key) -> bool:
        resource = self.config.resource[key.primitive]
        is_first = key == Key(resource.members[0].name)
        return is_first and resource.clone is not None and resource.clone.node_max > 1

    def possible(self, key: Key) -> frozenset[str]:
        """The nodes that neither it nor anything that it follows is banned from."""
        primaries = closure([key], lambda other: self.units[other].follows)
        is_wanted = all(self.units[other].instances for other in primaries)
        return self.allowed(key).intersection(
            *map(self.allowed, primaries), *[()] * (not is_wanted)
        )

    def ever_possible(self, key: Key) -> frozenset[str]:
        """Also the nodes that open when agents change their attributes, or a ticket is granted."""
        if not any(self.obstacles([key])):
            return self._lasting.possible(key)
        # A rule that is left out may be what opens a node of an opt-in cluster.
        is_opt_out = self.config.symmetric_cluster
        return self._lasting.allowed(key) if is_opt_out else frozenset(self.config.names)

    @cached_property
    def _lasting(self) -> "Scheduler":
        config = self.config
        resources = (
            replace(r, members=tuple(replace(m, promotion_scores=()) for m in r.members))
            for r in config.resources
        )
        locations = tuple(replace(location, now="") for location in config.locations)
        lasting = replace(config, resources=tuple(resources), locations=locations, tickets=())
        return self if lasting == config else Scheduler(lasting)

    def required(self, goals: Iterable[Key]) -> list[Key]:
        return closure(goals, lambda key: (*self.units[key].follows, *self.units[key].after))

    def cone(self, goals: Iterable[Key]) -> list[Key]:
        """All whose place decides whether the goals run."""
        units = self.units
        return closure(self.required(goals), lambda key: (*units[key].follows, *units[key].avoids))

    def why_unknown(self, goals: Iterable[Key]) -> str | None:
        cone = self.cone(goals)
        doubts = (self._doubts.get(self.config.resource[key.primitive].name) for key in cone)
        return next(chain(self.obstacles(cone), filter(None, doubts)), None)

    def obstacles(self, goals: Iterable[Key]) -> Iterator[str]:
        """Why not even a placement that leaves them stopped would count."""
        for key in self.cone(goals):
            yield from filter(None, (self.units[key].unknown, self._why_room_is_unknown(key)))

    def _leader(self, key: Key, apart: Sequence[Key] = ()) -> Key:
        """The first primary that the unit accompanies wherever it goes, or else the unit."""
        seen = {key}
        while len((unit := self.units[key]).follows) == 1:
            (primary,) = unit.follows
            other = self.units[primary]
            is_free = not (unit.avoids or unit.doubts or unit.unmanaged or other.unmanaged)
            fits = unit.instances >= other.instances and self.allowed(key) >= self.possible(primary)
            is_own = key in apart or self.crowding(key) or self._is_stacked(key)
            if primary in seen or is_own or not (is_free and fits):
                break
            seen.add(key := primary)
        return key

    @cached_property
    def _leaders(self) -> Mapping[Key, Key]:
        return {key: self._leader(key) for key in self.units}

    def cut(
        self,
        goals: Sequence[Key],
        beside: Sequence[tuple[Key, Key]] = (),
        *,
        merge: bool = True,
        apart: Sequence[Key] = (),
    ) -> Cut:
        """`beside` has units with what they use. To `merge` is to make one unit of a primary and
        those that accompany it wherever it goes, except for those that are kept `apart`."""
        config, units = self.config, self.units
        required, cone = self.required(goals), self.cone([*goals, *(key for _, key in beside)])
        leader = self._leaders if merge else {key: key for key in cone}
        if apart:
            leader = {key: self._leader(key, apart) for key in cone}
        kept = [*dict.fromkeys(leader[key] for key in cone)]
        name = {key: f"u{number}" for number, key in enumerate(kept)}
        unit = {key: name[leader[key]] for key in cone}
        tables = {
            "allowed": {name[key]: self.allowed(key) for key in kept},
            "certain": {name[key]: self.allowed(key).difference(units[key].doubts) for key in kept},
            "suits_all": {name[key]: self.suiting(key, every=True) for key in kept},
            "preferred": {name[key]: self.suiting(key, every=False) for key in kept},
        }
        is_limited = any(self.crowding(key) or self._is_stacked(key) for key in kept) or any(
            self.fewest(goal) > 1 for goal in goals
        )
        if is_limited:
            tables["room"] = {name[key]: self._room(key) for key in kept}
        crashes = self._crashes([config.primitive[key.primitive] for key in required])
        columns = [*crashes.values(), *(row for table in tables.values() for row in table.values())]
        order = sorted(config.names, key=lambda node: [node in column for column in columns])
        host = {node: f"h{number}" for number, node in enumerate(order)}
        constants = {
            **{t: {u: {host[n] for n in row} for u, row in tables[t].items()} for t in tables},
            **{constant: {host[node] for node in nodes} for constant, nodes in crashes.items()},
            "instances": {name[key]: units[key].instances for key in kept},
            "follows": {name[key]: {unit[other] for other in units[key].follows} for key in kept},
            "avoids": {name[key]: {unit[other] for other in units[key].avoids} for key in kept},
            "beside": {u: {unit[b] for a, b in beside if unit[a] == u} for u in name.values()},
            "unmanaged": {name[key] for key in kept if units[key].unmanaged},
            "required": {unit[key] for key in required},
            "can_start": all(map(self.possible, required)) and all(map(self._can_be_whole, goals)),
            "has_rivals": any(units[key].avoids for key in kept),
            "sticky": all(self.stickiness(config.primitive[k.primitive]) > 0 for k in required),
        }
        if is_limited:
            constants |= self._limits(goals, kept, unit)
        return Cut(unit, {short: node for node, short in host.items()}, constants)

    def _can_be_whole(self, goal: Key) -> bool:
        primaries = closure([goal], lambda other: self.units[other].follows)
        counts = (len(self.possible(goal)), *(self.units[key].instances for key in primaries))
        return min(counts) >= self.fewest(goal)

    def _limits(
        self, goals: Sequence[Key], kept: Sequence[Key], unit: Mapping[Key, str]
    ) -> dict[str, Any]:
        """The constants of `spec.Limited`, but for those with nodes."""
        crowded = {key: found for key in kept if (found := self.crowding(key))}
        firsts = {key: Key(self.config.resource[key.primitive].members[0].name) for key in crowded}
        return {
            "crowded": {unit[key] for key in crowded},
            "first": {unit[key]: unit[firsts.get(key, key)] for key in kept},
            "filled": {unit[key]: crowded[key].filled if key in crowded else 0 for key in kept},
            "stacked": {unit[key] for key in kept if self._is_stacked(key)},
            "fewest": {unit[key]: self.fewest(key) for key in (*kept, *goals)},
            "whole": {unit[goal] for goal in goals if self.fewest(goal) > 1},
        }

    def stickiness(self, member: Primitive) -> int:
        default = int(self.config.resource[member.name].clone is not None)
        return default if member.stickiness is None else member.stickiness

    def _crashes(self, members: Sequence[Primitive]) -> dict[str, set[str]]:
        """N2 to N7, F3: what the crash of each node means to these primitives."""
        config, fencing = self.config, fencing_of(self.config)
        everybody = frozenset(config.names)
        left = {node for node in everybody if not fencing.resets_after_crash(node)}
        ignores = config.no_quorum_policy == "ignore"
        uses_locks = any(map(self.shares_a_disk, members))
        needs_fencing = uses_locks or any(map(self.requires_fencing, members))
        return {
            "keeps_quorum": left if ignores else left & fencing.quorate_after_crash,
            "freezes": left if config.no_quorum_policy == "freeze" else set(),
            "can_be_fenced": {
                node
                for node in everybody
                if not needs_fencing
                or (config.stonith_enabled and fencing.can_fence(everybody - {node}, node))
            },
        }

    def shares_a_disk(self, member: Primitive) -> bool:
        """P9"""
        return member.uses_locks and self.units[Key(member.name)].instances > 1

    def requires_fencing(self, member: Primitive) -> bool:
        """N7"""
        return self.config.stonith_enabled and member.requires not in {"nothing", "quorum"}

    def preferences(self, resource: Resource) -> tuple[dict[str, int], int] | None:
        """P5: the score on each allowed node and the stickiness, summed over all that move with the
        resource. None unless they form a tree with one primary, and prefer some node."""
        config, companions = self.config, self.companions(resource)
        dependents = [
            config.resource[c.resource].name
            for c in {c for other in companions for c in self._partners[other.name]}
        ]
        if not len(dependents) == len({*dependents}) == len(companions) - 1:
            return None
        members = [member for other in companions for member in other.members]
        keys = [Key(member.name) for member in members]
        # What an order holds back has no stickiness, and the scores of a group's followers may not
        # reach the group's own primary (P4).
        if not {*self.required(keys)} <= {*keys} or any(
            config.resource[name].group and self._partners[name][1:] for name in dependents
        ):
            return None
        locations = {location for key in keys for location in self.units[key].locations}
        scores = {
            node: add_scores(*(location.score for location in locations if location.node == node))
            for node in config.names
            if all(node in self.allowed(key) for key in keys)
        }
        if len({*scores.values()}) < 2 or any(location.condition for location in locations):
            return None
        return scores, add_scores(*map(self.stickiness, members))
