"""The labels of the actions of the membership model, and of the ways to count votes wrongly."""

import enum
from collections.abc import Mapping
from functools import lru_cache

from quorate.families.windows.config import Cluster
from quorate.system import ActionLabel as AnyLabel, action_name


class ActionLabel(AnyLabel):
    """The action labels of membership. A site's failure is about the site."""

    CRASH = "crash"
    POWER_FAILURE = "power failure"
    SITE_FAILURE = "site failure"
    PARTITION = "partition"
    ISOLATION = "isolation"
    LINK_FAILURE = "link failure"
    WITNESS_FAILURE = "witness failure"
    PATH_FAILURE = "path failure"
    PLANNED_STOP = "planned stop"
    RESTART = "restart"
    HEAL = "heal"
    WITNESS_RETURN = "witness return"
    PATH_RETURN = "path return"
    FORM = "form"
    JOIN = "join"
    TAKE_WITNESS = "take witness"
    COMMIT = "commit"
    CATCH_UP = "catch up"
    ADJUST_VOTES = "adjust votes"
    FORCE = "force"
    GIVE_WAY = "give way"


def path_of(*labels: ActionLabel) -> tuple[str, ...]:
    """The names of the actions with these labels. None of them is about a site."""
    return tuple(map(action_name, labels))


@lru_cache(maxsize=16)
def by_action(cluster: Cluster) -> Mapping[str, tuple[ActionLabel, str]]:
    """The action label of each possible action, by its name, and the site that it is about. So a
    run can be explained without building its system, which takes longer."""
    sites = {
        action_name(ActionLabel.SITE_FAILURE, site.name): (ActionLabel.SITE_FAILURE, site.name)
        for site in cluster.sites
    }
    return {**{action_name(label): (label, "") for label in ActionLabel}, **sites}


class Halt(enum.Enum):
    """A fault that the other nodes cannot tell from a crash (rules M7 to M9)."""

    FREEZE = "freeze"
    KILL = "kill"
    STALLED_DISK = "stalled-disk"

    @property
    def predicate(self) -> str:
        """What happens to the node, to follow its name in a sentence."""
        return {
            Halt.FREEZE: "freezes",
            Halt.KILL: "loses its cluster service process",
            Halt.STALLED_DISK: "is reset because its disk stalls",
        }[self]


class Miscounting(enum.Enum):
    """What a mutant counts wrongly, so that an explanation can show its sum."""

    HALF = enum.auto()
    LIVING = enum.auto()
    WITNESS = enum.auto()
    NEIGHBOURS = enum.auto()
