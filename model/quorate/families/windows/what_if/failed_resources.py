"""Says which resources stop with a failed one, and what Windows does next (rules R4, R6, R7, F1).

tests/families/windows/what_if/test_failed_resources.py compares this with the model of groups.
"""

from collections import defaultdict
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from typing import Any

from quorate.families.windows.config import Group, Resource
from quorate.families.windows.groups.forecast import online_resources
from quorate.families.windows.what_if.roles import Roles
from quorate.text import LISTED, abridged, enumerated, number_of, written


@dataclass(frozen=True)
class ResourceFailure:
    """The resources that are online `before` and `after` a failure on one of the `owners`."""

    step: int
    role: Group
    resource: Resource
    owners: Sequence[str]
    before: frozenset[str]
    after: frozenset[str]

    @property
    def dependents(self) -> list[str]:
        return self._in_stop_order(self.before - self.after - {self.resource.name})

    @property
    def _restarts(self) -> int:
        return self.resource.restart_threshold if self.resource.restart.restarts else 0

    def _in_stop_order(self, names: Collection[str]) -> list[str]:
        return [r.name for r in reversed(self.role.providers_first) if r.name in names]

    def to_json(self) -> dict[str, Any]:
        return {
            "step": self.step,
            "role": self.role.name,
            "resource": self.resource.name,
            "owners": [*self.owners],
            "was_online": self.resource.name in self.before,
            "dependents": self.dependents,
            "still_online": self._in_stop_order(self.after),
            "restarts": self._restarts,
            "fails_over": self.resource.restart.moves_group,
        }

    def details(self) -> Iterator[tuple[str, str]]:
        name, role = written(self.resource.name), written(self.role.name)
        owners = enumerated(abridged([*map(written, self.owners)], LISTED), "or")
        title = f"If {name} fails on {owners}"
        if self.resource.name not in self.before:
            yield title, "nothing stops, because it is not online there"
            return
        stops = f"Windows stops {_in_turn(self.dependents)}"
        yield title, stops if self.dependents else "no other resource stops with it"
        if self._restarts:
            starts = _in_turn([self.resource.name, *reversed(self.dependents)])
            yield f"Restart in place (at most {number_of(self._restarts, 'attempt')})", starts
        others = self._in_stop_order(self.after)
        if self.resource.restart.moves_group:
            sequel = f"{role} fails over if its threshold and owners allow"
            rest = f"that stops {_in_turn(others)}"
        else:
            sequel = f"it stays failed, and {role} does not fail over"
            rest = f"that leaves {enumerated([*map(written, others)])} online"
        label = "If it fails again" if self._restarts else "Without a restart"
        yield label, f"{sequel}; {rest}" if others else sequel


def resource_failures(roles: Roles) -> Iterator[ResourceFailure]:
    """Yield each step that fails a resource, once for each set of owners on which it is alike."""
    cluster = roles.script.cluster
    for index, step in enumerate(roles.script.steps):
        if step.resource is None:
            continue
        [role] = cluster.groups_named([step.after.failed_role])
        cases = defaultdict[tuple[frozenset[str], frozenset[str]], list[str]](list)
        starts = {
            (state.node, online_resources(cluster, role, state)): state
            for state in roles.states_after(role, index)
        }
        for node, before in sorted(starts, key=lambda start: (start[0], sorted(start[1]))):
            after = online_resources(cluster, role, starts[node, before], step.resource.name)
            cases[before, after].append(node)
        for (before, after), owners in cases.items():
            yield ResourceFailure(step.number, role, step.resource, owners, before, after)


def left_failed(roles: Roles) -> list[str]:
    """Return the resources that a step has failed, and that may still be failed at the end."""
    steps = roles.script.steps
    groups = roles.script.cluster.groups_named(s.after.failed_role for s in steps if s.resource)
    states = (state for group in groups for state in roles.states_after(group, len(steps)))
    return sorted({name for state in states for name in state.failed})


def _in_turn(names: Sequence[str]) -> str:
    return ", then ".join(map(written, names))
