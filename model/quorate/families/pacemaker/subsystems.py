"""The part of a cluster that each kind of claim depends on, as a spec with its constants."""

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from typing import Any, Literal, TypeAlias, assert_never

from quorate.families.common.votequorum import model, proof
from quorate.families.common.votequorum.cluster import Cluster
from quorate.families.pacemaker import spec
from quorate.families.pacemaker.config import Config, Resource, add_scores
from quorate.families.pacemaker.fencing import fencing_of
from quorate.families.pacemaker.ordering import Operation, closure, ordering_of
from quorate.families.pacemaker.placement import Cut, Key, scheduler_of
from quorate.system.spec.instance import SpecInstance

Kind: TypeAlias = Literal["takeover", "race", "crash", "beside", "failback", "start", "stop", "all"]


@dataclass(frozen=True)
class Problem:
    """Specs with their sizes and constants, on corosync's spec if there is a `cluster`. Resources
    are numbered in it, so it is also the symmetry class of a scenario."""

    specs: tuple[Any, ...]
    sizes: Mapping[str, Sequence[str]] = field(compare=False)
    constants: Mapping[str, Any] = field(compare=False)
    cluster: Cluster | None = None
    text: str = field(init=False, repr=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "text", json.dumps([self.sizes, self.constants], default=sorted))


@lru_cache(maxsize=256)
def instance_of(problem: Problem) -> SpecInstance:
    sizes, constants = problem.sizes, problem.constants
    if problem.cluster is None:
        return SpecInstance(problem.specs[0], sizes, constants)
    return model.instance_of(problem.cluster, *problem.specs, sizes=sizes, constants=constants)


@dataclass(frozen=True)
class Subsystem:
    """`about` is a resource, or for a race the kind of fault."""

    subject: Config
    kind: Kind
    about: str = ""

    @property
    def resource(self) -> Resource:
        return self.subject.resource[self.about]

    @cached_property
    def goals(self) -> list[Key]:
        """The units that the claim is about."""
        scheduler = scheduler_of(self.subject)
        return [*filter(None, [scheduler.goal(self.resource)])]

    @cached_property
    def uses(self) -> list[tuple[Key, Key]]:
        """The primitives of the resource, with what they need in other resources."""
        config, scheduler = self.subject, scheduler_of(self.subject)
        return [
            (Key(need.user), scheduler.key_of(need.provider))
            for need in ordering_of(config).needs
            if config.resource[need.user] is self.resource
            and config.resource[need.provider.primitive] is not self.resource
        ]

    @cached_property
    def cut(self) -> Cut:
        return scheduler_of(self.subject).cut(
            self.goals, self.uses if self.kind == "beside" else ()
        )

    @cached_property
    def demands(self) -> list[tuple[Operation, Operation]]:
        if self.kind == "all":
            return []
        return ordering_of(self.subject).demands(self.about, rising=self.kind == "start")

    @cached_property
    def tasks(self) -> Mapping[Operation, str]:
        """The name of each operation in the spec. A loop is shown without the operations that do
        not come before it."""
        ordering = ordering_of(self.subject)
        if self.kind == "all":
            ordered = [o for o, waits in ordering.waits.items() if any(w.order for w in waits)]
            looping = (
                o for o in ordering.stuck if o in closure(ordering.before(o), ordering.before)
            )
            first = next(looping, None)
            operations = closure([first] if first else ordered, ordering.before)
        else:
            operations = ordering.between(self.demands)
        return {operation: f"t{number}" for number, operation in enumerate(operations)}

    @cached_property
    def problem(self) -> Problem:
        match self.kind:
            case "takeover":
                return self._takeover()
            case "race":
                return self._race()
            case "crash" | "beside":
                return Problem((spec.Placement,), self.cut.sizes, self.cut.constants)
            case "failback":
                return self._failback()
            case "start" | "stop" | "all":
                return self._transition()
            case _:
                assert_never(self.kind)

    def _fencing(self) -> dict[str, Any]:
        config, fencing = self.subject, fencing_of(self.subject)
        return {
            "fencers": {node: fencing.fencers(node) for node in config.names},
            "ignores_quorum": config.no_quorum_policy == "ignore",
            "diskless": fencing.is_diskless,
        }

    def _takeover(self) -> Problem:
        config, fencing = self.subject, fencing_of(self.subject)
        scheduler, members = scheduler_of(config), self.resource.members
        unreliable = {node for node in config.names if fencing.why_unreliable(node)}
        by_watchdog = {node for node in config.names if fencing.by_watchdog(node)}
        # A later member of a group waits for the first, so it is the first that can run twice.
        waits = scheduler.requires_fencing(members[0])
        is_tight = waits and config.startup_fencing and not (unreliable or by_watchdog)
        key = self.goals[0] if self.resource.is_promotable else Key(members[0].name)
        constants = {
            **self._fencing(),
            # Where fencing is tight, all resources share one proof.
            "hosts": set(config.names if is_tight else scheduler.possible(key)),
            "requires_quorum": members[0].requires != "nothing",
            "requires_fencing": waits,
            "startup_fencing": config.startup_fencing,
            "unreliable": unreliable,
            "by_watchdog": by_watchdog,
            "watchdog_in_time": not fencing.why_watchdog_is_late,
        }
        specs: tuple[Any, ...] = (spec.Takeover,)
        lemmas = proof.membership_with_lemmas(config.corosync)
        if by_watchdog and proof.Majority in lemmas and not fencing.why_watchdog_is_late:
            specs = (spec.MajorityTakeover, *lemmas)
        return Problem(specs, {}, constants, config.corosync)

    def _race(self) -> Problem:
        config, fencing = self.subject, fencing_of(self.subject)
        sizes, constants = model.survival_constants(config.corosync, [[self.about]])
        constants |= self._fencing()
        constants["sooner"] = {node: fencing.sooner(node) for node in config.names}
        constants["staggered"] = bool(fencing.stagger)
        return Problem((spec.FenceRace,), sizes, constants, config.corosync)

    @cached_property
    def preferences(self) -> tuple[dict[str, int], int]:
        """The scores of the nodes, the best first, and the stickiness."""
        scores, stickiness = scheduler_of(self.subject).preferences(self.resource) or ({}, 0)
        return dict(sorted(scores.items(), key=lambda pair: -pair[1])), stickiness

    def _failback(self) -> Problem:
        scores, stickiness = self.preferences
        plain = {f"h{number}": score for number, score in enumerate(scores.values())}
        sticky = {host: add_scores(score, stickiness) for host, score in plain.items()}
        ranks = sorted({*plain.values(), *sticky.values()})
        constants = {
            "score": {host: ranks.index(score) for host, score in plain.items()},
            "with_stickiness": {host: ranks.index(score) for host, score in sticky.items()},
        }
        return Problem((spec.Failback,), {"Host": [*plain]}, constants)

    def _transition(self) -> Problem:
        tasks, ordering = self.tasks, ordering_of(self.subject)
        constants = {
            "waits_for": {
                task: {tasks[first] for first in ordering.before(then) if first in tasks}
                for then, task in tasks.items()
            },
            "needs": {
                task: {tasks[first] for first, then in self.demands if then == operation}
                for operation, task in tasks.items()
            },
        }
        return Problem((spec.Transition,), {"Task": [*tasks.values()]}, constants)
