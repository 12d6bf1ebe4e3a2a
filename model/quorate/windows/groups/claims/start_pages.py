"""Pages of the catalogue about the order in which groups start."""

from collections.abc import Sequence
from dataclasses import replace

from quorate.cluster import Cluster, Group, StartCondition
from quorate.drawing.names import enumerated
from quorate.windows.groups.claims import exact_premises, step_properties
from quorate.windows.groups.claims.pages import Page
from quorate.windows.groups.verbs import Verb
from quorate.windows.groups.violations import Violation

STARTS_IN_TURN = Page(
    "starts-in-turn",
    "{group} does not begin to start before these are online",
    "an application that starts too early fails, or runs without something that it needs",
    "{group} begins to start although it should still wait for other groups",
    step_properties.starts_in_turn,
    exact_premises.waits_for_its_turn,
    "MSCS, ReadySetting and ReadyCount: a set is ready once so many of its groups are online",
    path=(Verb.OUTAGE, Verb.FORM),
    deepest=8,
    shown=Violation.OUT_OF_TURN,
)


def starts_in_turn(cluster: Cluster, group: Group) -> Page:
    """Names the groups that come first."""
    return replace(
        STARTS_IN_TURN,
        sentence="if no resource of {group} runs or has failed yet, the group does not begin to "
        f"start before these groups are online: {first_in_words(cluster, group)}",
    )


def first_in_words(cluster: Cluster, group: Group) -> str:
    """What has to be online before the group starts."""
    return enumerated([_condition(one) for one in cluster.start_conditions(group.name)])


def _condition(condition: StartCondition) -> str:
    names = few(condition.groups)
    several = len(condition.groups)
    return names if condition.count == several else f"{condition.count} of {names}"


_NAMED = 4


def few(names: Sequence[str]) -> str:
    """The first names, and how many more there are."""
    more = [f"{len(names) - _NAMED} more"] if len(names) > _NAMED else []
    return enumerated([*names[:_NAMED], *more])
