"""Which action waits for which (rules O), and what resources need of each other by their nature."""

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache
from itertools import pairwise
from pathlib import PurePosixPath
from typing import NamedTuple, TypeVar

from quorate.families.pacemaker.config import INFINITY, Action, Config, Order, Primitive
from quorate.text import written

_T = TypeVar("_T", bound=Hashable)

INVERSE: Mapping[Action, Action] = {
    "start": "stop",
    "stop": "start",
    "promote": "demote",
    "demote": "promote",
}
RISING = ("start", "promote")

_VOLUME_GROUPS = {"LVM", "LVM-activate"}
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
        """By the operation that waits."""
        waits = defaultdict(list)
        for wait in (*self._within_resources(), *self._between_resources()):
            waits[wait.then].append(wait)
        return dict(waits)

    def before(self, operation: Operation) -> list[Operation]:
        return [wait.first for wait in self.waits.get(operation, ())]

    @cached_property
    def stuck(self) -> Sequence[Operation]:
        """Those in a loop, and those that wait for one."""
        left = dict.fromkeys(self.waits)
        while ready := [o for o in left if left.keys().isdisjoint(self.before(o))]:
            for operation in ready:
                del left[operation]
        return [*left]

    def _within_resources(self) -> Iterator[Wait]:
        for resource in self.config.resources:
            names = [member.name for member in resource.members]
            chain = [Operation(name, "start") for name in names]
            chain += [Operation(name, "promote") for name in names] * resource.is_promotable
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
                    Operation(config.members(earlier)[-(action in RISING)].name, action),
                    Operation(
                        config.members(later)[-(next_action not in RISING)].name, next_action
                    ),
                    order,
                    bool(first.clone and then.clone and clone and clone.interleave),
                )

    @cached_property
    def needs(self) -> Sequence[Need]:
        """As the agents' parameters show them."""
        members = [p for p in self.config.primitive.values() if p.target_role != "Stopped"]
        by_type = defaultdict(list)
        for member in members:
            by_type[member.type].append(member)
        finders = (self._device_of, self._volume_group_of, self._mount_of)
        return [need for user in members for find in finders for need in find(user, by_type)]

    def _only(self, user: Primitive, candidates: Sequence[Primitive]) -> Sequence[Primitive]:
        """The only one, or the only one that a group or constraint links to the user."""
        if len(candidates) > 1:
            candidates = [other for other in candidates if self._are_linked(user, other)]
        return candidates if len(candidates) == 1 else ()

    @cached_property
    def _links(self) -> set[frozenset[str]]:
        config = self.config
        pairs = [(order.first, order.then) for order in config.orders]
        pairs += [(c.resource, c.primary) for c in config.colocations if c.score > 0]
        return {frozenset(config.resource[name].name for name in pair) for pair in pairs}

    def _are_linked(self, user: Primitive, other: Primitive) -> bool:
        names = frozenset(self.config.resource[member.name].name for member in (user, other))
        return len(names) == 1 or names in self._links

    def _device_of(self, user: Primitive, by_type: Mapping[str, list[Primitive]]) -> Iterator[Need]:
        config, device = self.config, user.parameter("device")
        mirrors = [p for p in by_type.get("drbd", ()) if config.resource[p.name].is_promotable]
        if user.type == "Filesystem" and device.startswith("/dev/drbd"):
            if device.startswith("/dev/drbd/by-res/"):
                name = device.split("/")[4]
                mirrors = [p for p in mirrors if p.parameter("drbd_resource") == name]
            reason = f"mounts {written(device)}, which opens only where DRBD is promoted"
        elif user.type in _VOLUME_GROUPS:
            primaries = {
                config.resource[c.primary]
                for c in config.colocations
                if user in config.members(c.resource) and c.score >= INFINITY
            }
            mirrors = [p for p in mirrors if config.resource[p.name] in primaries]
            reason = "activates a volume group on DRBD, which opens only where it is promoted"
        else:
            return
        for mirror in self._only(user, mirrors):
            yield Need(user.name, Operation(mirror.name, "promote"), reason)

    def _volume_group_of(
        self, user: Primitive, by_type: Mapping[str, list[Primitive]]
    ) -> Iterator[Need]:
        device = user.parameter("device") if user.type == "Filesystem" else ""

        def holds_device(group: Primitive) -> bool:
            name = group.parameter("vgname") or group.parameter("volgrpname")
            mapped = f"/dev/mapper/{name.replace('-', '--')}-"
            return device.startswith((f"/dev/{name}/", mapped)) and f"{mapped}-" not in device

        groups = [p for kind in sorted(_VOLUME_GROUPS) for p in by_type.get(kind, ())]
        for group in self._only(user, [*filter(holds_device, groups)]):
            reason = f"mounts {written(device)}, a volume of that group"
            yield Need(user.name, Operation(group.name, "start"), reason)

    def _mount_of(self, user: Primitive, by_type: Mapping[str, list[Primitive]]) -> Iterator[Need]:
        for path in filter(None, map(user.parameter, _PATHS)):
            own = PurePosixPath(path)
            for folder in own.parents if user.type == "Filesystem" else (own, *own.parents):
                mounts = self._mounts.get(str(folder), ()) if "Filesystem" in by_type else ()
                for mount in self._only(user, mounts):
                    reason = f"uses {written(path)}, which is on that file system"
                    yield Need(user.name, Operation(mount.name, "start"), reason)
                if mounts:
                    break

    @cached_property
    def _mounts(self) -> Mapping[str, Sequence[Primitive]]:
        mounts = defaultdict(list)
        for member in self.config.primitive.values():
            if member.type == "Filesystem" and member.target_role != "Stopped":
                mounts[member.parameter("directory").rstrip("/")].append(member)
        return mounts

    def demands(self, name: str, *, rising: bool) -> list[tuple[Operation, Operation]]:
        """What must come first and what then, when a resource starts or stops: by its needs, and by
        the mandatory orders and the group that say so."""
        names = [member.name for member in self.config.resource[name].members]
        pairs = [(n.provider, Operation(n.user, "start")) for n in self.needs if n.user in names]
        pairs += [
            (wait.first, wait.then)
            for member in names
            for action in RISING
            for wait in self.waits.get(Operation(member, action), ())  # type: ignore[arg-type]
            if wait.is_mandatory and wait.first.action in RISING and wait.first.primitive != member
            if rising or wait.order is None or wait.order.symmetrical
        ]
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
