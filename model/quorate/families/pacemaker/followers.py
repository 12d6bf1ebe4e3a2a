"""The scores of a resource that follows another with a finite colocation score (rule P15)."""

from dataclasses import dataclass
from typing import Any

from quorate.families.pacemaker.agents import is_address
from quorate.families.pacemaker.config import (
    INFINITY,
    Colocation,
    Config,
    Primitive,
    Resource,
    add_scores,
)
from quorate.families.pacemaker.placement import scheduler_of
from quorate.families.pacemaker.units import Key, key_named
from quorate.text import enumerated, written


@dataclass(frozen=True)
class Follower:
    """The `members` that move together, and the `colocation` that draws them to their `primary`.

    `scores` has the sum of their location scores on each node that allows them, and
    `primary_nodes` are those of these nodes that allow the primary.
    """

    colocation: Colocation
    primary: Key
    members: tuple[Primitive, ...]
    stickiness: int
    scores: dict[str, int]
    primary_nodes: frozenset[str]
    preferences: tuple[str, ...]
    """The ids of the location constraints that prefer some of these nodes."""
    doubt: str
    """What else may keep the members from following, since these scores leave it out."""

    @property
    def remedy(self) -> str:
        constraint = written(self.colocation.id)
        if names := [*map(written, self.preferences)]:
            return f"Remove {enumerated(names)}, or raise the score of {constraint}."
        return f"Raise the score of {constraint} above the stickiness."

    def score_on(self, node: str, *, is_active: bool, has_primary: bool) -> int:
        stickiness = self.stickiness if is_active else 0
        return add_scores(
            self.scores[node], stickiness, self.colocation.score if has_primary else 0
        )

    @property
    def constants(self) -> dict[str, Any]:
        """The constants of `spec.Following`, which has ranks in place of the scores."""
        hosts = {f"h{number}": node for number, node in enumerate(self.scores)}
        tables = {
            name: {
                host: self.score_on(node, is_active=is_active, has_primary=has_primary)
                for host, node in hosts.items()
            }
            for name, is_active, has_primary in (
                ("score", False, False),
                ("with_stickiness", True, False),
                ("with_primary", False, True),
                ("with_both", True, True),
            )
        }
        ranks = sorted({score for table in tables.values() for score in table.values()})
        constants: dict[str, Any] = {
            name: {host: ranks.index(score) for host, score in table.items()}
            for name, table in tables.items()
        }
        can_lead = {host for host, node in hosts.items() if node in self.primary_nodes}
        return {**constants, "can_lead": can_lead}


def follower_of(config: Config, resource: Resource) -> Follower | None:
    """Return how a resource follows a promoted instance, or how an address follows its service.

    The result is None unless one finite colocation is all that ties the resource to others.
    """
    scheduler, key = scheduler_of(config), Key(resource.members[0].name)
    ties = [c for c in config.colocations if c.score and config.resource[c.resource] is resource]
    if resource.clone or len(ties) != 1 or not 0 < ties[0].score < INFINITY:
        return None
    (colocation,) = ties
    primary = key_named(config, colocation.primary, colocation.primary_role)
    is_meant_to_follow = primary.is_promoted or any(map(is_address, resource.members))
    if not is_meant_to_follow or scheduler.units[primary].instances != 1:
        return None
    keys = scheduler.followers(key, every=True)
    members = [config.primitive[other.primitive] for other in keys]
    members = [member for member in members if member.target_role != "Stopped"]
    locations = {c for other in keys for c in scheduler.units[other].locations if not c.condition}
    scores = {
        node: add_scores(*(location.score for location in locations if location.node == node))
        for node in config.names
        if all(node in scheduler.allowed(Key(member.name)) for member in members)
    }
    primary_nodes = scheduler.possible(primary).intersection(scores)
    if len(primary_nodes) < 2:
        return None
    stickiness = add_scores(*map(scheduler.stickiness, members))
    ids = sorted({location.id for location in locations if location.node in scores})
    rules = (c for other in keys for c in scheduler.units[other].locations if c.condition)
    doubt = ""
    if closed := sorted(scheduler.possible(primary) - primary_nodes):
        doubt = f"{written(resource.name)} may not run on {written(closed[0])}, but its primary may"
    elif rule := next((rule for rule in rules if rule.score > -INFINITY), None):
        doubt = f"the score of the rule {written(rule.id)} may outweigh the colocation"
    return Follower(
        colocation, primary, (*members,), stickiness, scores, primary_nodes, (*ids,), doubt
    )
