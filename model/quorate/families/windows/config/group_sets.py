"""Group sets, and the order in which they start (wsfc.md 5.3; MSCS, *Groupset Common
Properties*)."""

import enum
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.families.kit.names import rejected
from quorate.families.windows.config.dependencies import CycleFound, Dependency, providers_first
from quorate.families.windows.config.errors import Attribute, Item, Reason, refused
from quorate.families.windows.config.names import one_of, refuse_bad_names
from quorate.families.windows.config.versions import WindowsVersion


class StartupTrigger(enum.Enum):
    """What has to happen in a set before the sets after it start (StartupDelayTrigger)."""

    DELAY = "delay"
    """A certain time has passed since the set started."""
    ONLINE = "online"
    """A certain number of its groups are online."""

    @property
    def waits_for_groups(self) -> bool:
        """Whether dependent sets wait for the set's groups to be online, not just for a delay."""
        return self is StartupTrigger.ONLINE


@dataclass(frozen=True)
class GroupSet:
    """Groups that start after the sets in `starts_after`. A global set (IsGlobal) starts before all
    others. Before later sets start, `count` of its groups have to meet the `trigger`: None means
    all of them, and 0 more than half (StartupCount)."""

    name: str
    groups: tuple[str, ...]
    starts_after: tuple[str, ...] = ()
    trigger: StartupTrigger = StartupTrigger.DELAY
    count: int | None = None
    is_global: bool = False

    @property
    def needed(self) -> int:
        """How many groups have to meet the trigger. If there are fewer groups than the count, all
        of them."""
        several = len(self.groups)
        if self.count is None:
            return several
        return several // 2 + 1 if self.count == 0 else min(self.count, several)


@dataclass(frozen=True)
class StartCondition:
    """A condition for starting a group: at least `count` of `groups` are online."""

    groups: tuple[str, ...]
    count: int


def providers(sets: Sequence[GroupSet], dependent: GroupSet) -> Iterator[GroupSet]:
    """The sets that this one starts after."""
    for group_set in sets:
        before_all = group_set.is_global and not dependent.is_global
        if group_set.name in dependent.starts_after or before_all:
            yield group_set


def sets_among(sets: Sequence[GroupSet], groups: Collection[str]) -> tuple[GroupSet, ...]:
    """The sets of a cluster with only these groups. If the providers of a group are among them, its
    start order stays the same."""
    kept = {
        group_set.name for group_set in sets if any(group in groups for group in group_set.groups)
    }
    return tuple(
        replace(
            group_set,
            groups=tuple(group for group in group_set.groups if group in groups),
            starts_after=tuple(name for name in group_set.starts_after if name in kept),
        )
        for group_set in sets
        if group_set.name in kept
    )


def start_conditions(sets: Sequence[GroupSet], group: str) -> tuple[StartCondition, ...]:
    """What has to be online before the group with this name starts. A delay is not a condition."""
    conditions = dict.fromkeys(
        StartCondition(provider.groups, provider.needed)
        for group_set in sets
        if group in group_set.groups
        for provider in providers(sets, group_set)
        if provider.trigger.waits_for_groups
    )
    return tuple(conditions)


MOST_STARTED = 1000
"""The largest plausible number of groups that a set waits for."""


def check_group_sets(
    sets: Sequence[GroupSet], groups: Sequence[str], version: WindowsVersion
) -> None:
    """Validate the group sets. Raises `RefusedError` for names that are empty, duplicate or
    unknown, a set without groups, an absurd count, sets that wait for each other in a circle
    (MS-CMRP, ApiAddGroupSetDependency), and any set before 2016."""
    if sets and not version.has_group_sets:
        raise refused(
            Reason.NO_GROUP_SETS_YET,
            (Attribute.GROUP_SETS,),
            f"{version.title} has no group sets, which were introduced in Windows Server 2016",
            "set the version to 2016 or later, or remove the group sets",
        )
    names = [other.name for other in sets]
    refuse_bad_names(names, Attribute.GROUP_SETS, named=(Attribute.NAME,))
    for index, group_set in enumerate(sets):
        here = (Item(Attribute.GROUP_SETS, index, group_set.name),)
        refuse_bad_names(group_set.groups, Attribute.GROUPS, here)
        refuse_bad_names(group_set.starts_after, Attribute.STARTS_AFTER, here)
        if not group_set.groups:
            raise refused(
                Reason.EMPTY_GROUP_SET,
                (*here, Attribute.GROUPS),
                f"the set {group_set.name!r} has no groups",
                "add groups to the set, or remove it",
            )
        others = [name for name in names if name != group_set.name]
        for attribute, named, what, known, meant in (
            (Attribute.GROUPS, group_set.groups, "groups", groups, groups),
            (Attribute.STARTS_AFTER, group_set.starts_after, "group sets", names, others),
        ):
            for place, name in enumerate(named):
                if name not in known:
                    raise refused(
                        Reason.UNKNOWN_GROUP,
                        (*here, Item(attribute, place, name)),
                        f"{rejected(name, meant)} is not one of the {what} of this cluster",
                        one_of(name, what, meant),
                    )
        if group_set.count is not None and not 0 <= group_set.count <= MOST_STARTED:
            raise refused(
                Reason.STARTED_OUT_OF_RANGE,
                (*here, Attribute.COUNT),
                f"a startup count of {group_set.count} is out of range",
                f"use 0 to {MOST_STARTED}",
            )
    _check_circle(sets, groups)


def _check_circle(sets: Sequence[GroupSet], groups: Sequence[str]) -> None:
    before: dict[str, dict[str, None]] = {name: {} for name in groups}
    for group_set in sets:
        for provider in providers(sets, group_set):
            for name in group_set.groups:
                before[name].update(dict.fromkeys(provider.groups))
    try:
        providers_first({name: Dependency((tuple(of),)) for name, of in before.items() if of})
    except CycleFound as error:
        index = next(i for i, other in enumerate(sets) if error.names[0] in other.groups)
        circle = ", which starts after ".join(repr(name) for name in error.names)
        raise refused(
            Reason.STARTS_IN_A_CIRCLE,
            (Item(Attribute.GROUP_SETS, index, sets[index].name), Attribute.STARTS_AFTER),
            f"these groups wait for each other, so none of them ever starts: {circle}",
            "remove one of the dependencies between the sets",
        ) from None
