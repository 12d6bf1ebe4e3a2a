"""The ordering of actions (rules O), and the dependencies that resource parameters imply."""

import re
from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache
from itertools import pairwise, product
from pathlib import PurePosixPath
from typing import NamedTuple, TypeVar

from quorate.families.pacemaker.config import INFINITY, Action, Config, Order, Primitive, Resource
from quorate.text import written

_T = TypeVar("_T", bound=Hashable)

INVERSE: Mapping[Action, Action] = {
    "start": "stop",
    "stop": "start",
    "promote": "demote",
    "demote": "promote",
}
RISING: tuple[Action, ...] = ("start", "promote")

_VOLUME_GROUPS = {"LVM", "LVM-activate"}
_LONGEST_PREFIX = 300
"""A length limit for a volume's device prefix. Volume group names have at most 127 characters."""
_PATHS = ("datadir", "pgdata", "nfs_shared_infodir", "directory")


def closure(starts: Iterable[_T], neighbours: Callable[[_T], Iterable[_T]]) -> list[_T]:
    """The starts and all that can be reached from them, the nearest first."""
    reached = dict.fromkeys(starts)
    queue = [*reached]
    for item in queue:
        new = [other for other in dict.fromkeys(neighbours(item)) if other not in reached]
        reached |= dict.fromkeys(new)
        queue += new
    return queue


class Operation(NamedTuple):
    """An action of a primitive, on whichever node."""

    primitive: str
    action: Action

    @property
    def inverse(self) -> "Operation":
        return Operation(self.primitive, INVERSE[self.action])

    def __str__(self) -> str:
        noun = {"promote": "promotion", "demote": "demotion"}.get(self.action, self.action)
        return f"the {noun} of {written(self.primitive)}"


@dataclass(frozen=True)
class Wait:
    """`then` comes after `first` because of an `order`, or else of their group or clone. Between
    interleaved clones it holds only `on_one_node`."""

    first: Operation
    then: Operation
    order: Order | None = None
    on_one_node: bool = True

    @property
    def is_mandatory(self) -> bool:
        return self.order is None or self.order.kind == "Mandatory"


@dataclass(frozen=True)
class Need:
    """The primitive `user` works only after `provider`, for a `reason`, and on the same node."""

    user: str
    provider: Operation
    reason: str


@lru_cache(maxsize=8)
def ordering_of(config: Config) -> "Ordering":
    return Ordering(config)


@dataclass(frozen=True)
class Ordering:
    config: Config

    @cached_property
    def waits(self) -> Mapping[Operation, Sequence[Wait]]:
        """The ordering requirements of each operation that waits for another."""
        waits = defaultdict(list)
        for wait in (*self._within_resources(), *self._between_resources()):
            waits[wait.then].append(wait)
        return dict(waits)

    def before(self, operation: Operation) -> list[Operation]:
        return [wait.first for wait in self.waits.get(operation, ())]

    @cached_property
    def depths(self) -> Mapping[Operation, int]:
        """For each operation that waits and is not `stuck`, the longest chain before it."""
        left, depths, depth = dict.fromkeys(self.waits), dict[Operation, int](), 0
        while ready := [o for o in left if left.keys().isdisjoint(self.before(o))]:
            depth += 1
            for operation in ready:
                depths[operation] = depth
                del left[operation]
        return depths

    @cached_property
    def stuck(self) -> Collection[Operation]:
        """The operations that are in an ordering cycle or wait for one."""
        return dict.fromkeys(o for o in self.waits if o not in self.depths)

    def start_order(self) -> dict[str, list[str]]:
        """Return each start and promotion, with the operations that must come before it."""
        operations = (
            Operation(name, action)
            for name, action in product(self.config.primitive, RISING)
            if action == "start" or self.config.resource[name].is_promotable
        )
        return {
            str(operation): [str(w.first) for w in self.waits.get(operation, ()) if w.is_mandatory]
            for operation in operations
        }

    def is_in_loop(self, operation: Operation) -> bool:
        return operation in closure(self.before(operation), self.before)

    def _within_resources(self) -> Iterator[Wait]:
        for resource in self.config.resources:
            names = [member.name for member in resource.members]
            chain = [Operation(name, "start") for name in names]
            if resource.is_promotable:
                chain += [Operation(name, "promote") for name in names]
            for first, then in pairwise(chain):
                yield from (Wait(first, then), Wait(then.inverse, first.inverse))

    def _between_resources(self) -> Iterator[Wait]:
        config = self.config
        for order in config.orders:
            first, then = config.resource[order.first], config.resource[order.then]
            sides = ((first, order.first_action), (then, order.then_action))
            if order.kind == "Serialize" or any(
                action in {"promote", "demote"} and not side.is_promotable for side, action in sides
            ):
                continue
            pairs = [(order.first, order.first_action, order.then, order.then_action)]
            if order.symmetrical:
                undone, last = INVERSE[order.then_action], INVERSE[order.first_action]
                pairs.append((order.then, undone, order.first, last))
            for earlier, action, later, next_action in pairs:
                # Of the two clones, the one that depends on the other says whether they interleave.
                clone = config.resource[later if next_action in RISING else earlier].clone
                yield Wait(
                    self._end_of(earlier, action),
                    self._beginning_of(later, next_action),
                    order,
                    bool(first.clone and then.clone and clone and clone.interleave),
                )

    def _beginning_of(self, name: str, action: Action) -> Operation:
        """A group starts with its first member, and stops with its last."""
        return Operation(self.config.members(name)[0 if action in RISING else -1].name, action)

    def _end_of(self, name: str, action: Action) -> Operation:
        return Operation(self.config.members(name)[-1 if action in RISING else 0].name, action)

    def needs_of(self, resource: Resource) -> list[Need]:
        """Return the dependencies of the resource's members, inferred from agent parameters."""
        users = (member for member in resource.members if member.target_role != "Stopped")
        finders = (self._device_of, self._volume_group_of, self._mount_of)
        return [need for user in users for find in finders for need in find(user)]

    @cached_property
    def _providers(self) -> Mapping[tuple[str, ...], set[str]]:
        """The primitives that others may need, by their kind and what they provide."""
        providers = defaultdict[tuple[str, ...], set[str]](set)
        for name, member in self.config.primitive.items():
            if member.target_role == "Stopped":
                continue
            if member.type == "drbd" and self.config.resource[name].is_promotable:
                providers["drbd",].add(name)
                providers["drbd", member.parameter("drbd_resource")].add(name)
            elif member.type in _VOLUME_GROUPS:
                group = member.parameter("vgname") or member.parameter("volgrpname")
                providers["volumes", f"/dev/{group}/"].add(name)
                providers["volumes", f"/dev/mapper/{group.replace('-', '--')}-"].add(name)
            elif member.type == "Filesystem":
                providers["mount", member.parameter("directory").rstrip("/")].add(name)
        return providers

    def _providing(self, *what: str) -> set[str]:
        return self._providers.get(what, set())

    def _only(self, user: Primitive, candidates: set[str]) -> set[str]:
        """Pick the sole candidate, or the only one that a group or constraint links to the user."""
        if len(candidates) > 1:
            own = self.config.resource[user.name].name
            linked = (self.config.resource[name] for name in (own, *self._links.get(own, ())))
            candidates = candidates & {m.name for resource in linked for m in resource.members}
        return candidates if len(candidates) == 1 else set()

    @cached_property
    def _links(self) -> Mapping[str, set[str]]:
        config, links = self.config, defaultdict[str, set[str]](set)
        pairs = [(order.first, order.then) for order in config.orders]
        pairs += [(c.resource, c.primary) for c in config.colocations if c.score > 0]
        for pair in pairs:
            one, other = (config.resource[name].name for name in pair)
            links[one].add(other)
            links[other].add(one)
        return links

    @cached_property
    def _colocated(self) -> Mapping[str, set[str]]:
        """For each primitive, the primitives that its own constraints colocate it with."""
        config, colocated = self.config, defaultdict[str, set[str]](set)
        for c in config.colocations:
            if c.score >= INFINITY:
                for member in config.members(c.resource):
                    colocated[member.name] |= {m.name for m in config.resource[c.primary].members}
        return colocated

    def _device_of(self, user: Primitive) -> Iterator[Need]:
        device, mirrors = user.parameter("device"), self._providing("drbd")
        if user.type == "Filesystem" and device.startswith("/dev/drbd"):
            if device.startswith("/dev/drbd/by-res/"):
                mirrors = self._providing("drbd", device.split("/")[4])
            reason = f"mounts {written(device)}, which is accessible only where DRBD is promoted"
        elif user.type in _VOLUME_GROUPS:
            mirrors = mirrors & self._colocated.get(user.name, set())
            reason = "activates a volume group that is accessible only where DRBD is promoted"
        else:
            return
        for mirror in self._only(user, mirrors):
            yield Need(user.name, Operation(mirror, "promote"), reason)

    def _volume_group_of(self, user: Primitive) -> Iterator[Need]:
        if user.type != "Filesystem":
            return
        device, groups = user.parameter("device"), set[str]()
        # The device mapper doubles each hyphen of a name, so a single one ends that of the group.
        for end in re.finditer(r"/|-(?!-)", device[:_LONGEST_PREFIX]):
            groups |= self._providing("volumes", device[: end.end()])
        for group in self._only(user, groups):
            reason = f"mounts {written(device)}, a logical volume in that volume group"
            yield Need(user.name, Operation(group, "start"), reason)

    def _mount_of(self, user: Primitive) -> Iterator[Need]:
        for path in filter(None, map(user.parameter, _PATHS)):
            own = PurePosixPath(path)
            for folder in own.parents if user.type == "Filesystem" else (own, *own.parents):
                mounts = self._providing("mount", str(folder))
                for mount in self._only(user, mounts):
                    reason = f"uses {written(path)}, which is on that file system"
                    yield Need(user.name, Operation(mount, "start"), reason)
                if mounts:
                    break

    def demands(self, name: str, *, rising: bool) -> list[tuple[Operation, Operation]]:
        """Return the pairs of operations that must run in order when a resource starts or stops.
        They come from its dependencies, its mandatory order constraints and its group."""
        resource = self.config.resource[name]
        pairs = [(n.provider, Operation(n.user, "start")) for n in self.needs_of(resource)]
        for member, action in product(resource.members, RISING):
            for wait in self.waits.get(Operation(member.name, action), ()):
                is_for_another = wait.first.action in RISING and wait.first.primitive != member.name
                is_one_way = wait.order is not None and not wait.order.symmetrical
                if wait.is_mandatory and is_for_another and (rising or not is_one_way):
                    pairs.append((wait.first, wait.then))
        pairs = [*dict.fromkeys(pairs)]
        return pairs if rising else [(then.inverse, first.inverse) for first, then in pairs]

    def between(self, pairs: Sequence[tuple[Operation, Operation]]) -> list[Operation]:
        """The operations of the pairs, and those on the way from each first to its second."""
        operations = [operation for pair in pairs for operation in pair]
        for first, then in pairs:
            if first not in self.before(then):
                earlier = closure([then], self.before)
                operations += (o for o in earlier if first in closure([o], self.before))
        return [*dict.fromkeys(operations)]
