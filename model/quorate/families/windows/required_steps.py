"""The claims that each role survives the steps that the file names, as `what-if` simulates them."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

from quorate.checker.claim import Claim
from quorate.checker.family import Loaded
from quorate.checker.faults import Steps, steps_in
from quorate.families.kit.origin import Origin
from quorate.families.kit.service_outcomes import SimulatedScenario, service_claim
from quorate.families.windows.config import Cluster, Group, Requirements
from quorate.families.windows.membership.claims.names import CAN_RUN_AFTER
from quorate.families.windows.membership.claims.steps import (
    StepsScenario,
    expects_outage,
    promised_steps,
)
from quorate.families.windows.readers import Imported
from quorate.families.windows.sequences import roles_to_survive


@dataclass(frozen=True)
class RoleInSteps(SimulatedScenario):
    family = "windows"

    of_quorum: StepsScenario

    def choices(self, earlier: Steps) -> Steps:
        return steps_in(self.of_quorum.steps[len(earlier) :][:1])

    @property
    def loaded(self) -> Loaded[Imported]:
        """Doubts about the files reach the claims, so `what-if` gets the cluster alone."""
        return replace(
            super().loaded, config=Imported(self.subject, Requirements(), (), Origin(""))
        )

    def counts(self, steps: Steps) -> bool:
        is_last = len(steps) == len(self.of_quorum.steps)
        return is_last or not expects_outage(self.of_quorum.model())

    def claim(self) -> Claim:
        name = self.of_quorum.name
        return service_claim(self, f"{CAN_RUN_AFTER}steps({name})", f'the steps "{name}"', "role")


def roles_in(scenario: StepsScenario) -> Sequence[Group]:
    """Return the roles that have no weaker requirement than these steps."""
    cluster, nodes, loses_site = scenario.cluster, 0, False
    for faulty in scenario.model().faulty:
        out = faulty.off | faulty.stopped | faulty.isolated | faulty.frozen | faulty.paused
        nodes = max(nodes, len(out.difference(*map(cluster.nodes_in, faulty.lost_sites))))
        loses_site |= bool(faulty.lost_sites)
    return roles_to_survive(cluster, nodes, loses_site=loses_site)


def step_claims(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    for scenario in promised_steps(cluster, requirements):
        for role in roles_in(scenario):
            yield RoleInSteps(cluster, role.name, scenario).claim()
