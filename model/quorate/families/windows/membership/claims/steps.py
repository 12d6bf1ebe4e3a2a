"""The claims that a cluster survives the steps that its file names."""

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache

from quorate.checker.claim import Claim, Topic
from quorate.families.windows.config import Cluster, Requirements
from quorate.families.windows.config.steps import StepError, read_steps
from quorate.families.windows.membership.claims.claimed_cluster import (
    assumed_of_pool,
    claimed,
    what_is_lost,
    what_runs,
)
from quorate.families.windows.membership.claims.names import ClaimName
from quorate.families.windows.membership.claims.properties import MAJORITY, no_split_brain
from quorate.families.windows.membership.explanation.violations import Violation
from quorate.families.windows.versions import assumed_of_votes
from quorate.system import Always, Sometimes
from quorate.system.connectives import And, Not, Or
from quorate.system.counting.sets import some
from quorate.text import written
lazy from quorate.families.windows.membership.simulation.pool_states import PoolStates
lazy from quorate.families.windows.membership.simulation.script import UNNUMBERED, Script


@dataclass(frozen=True)
class StepsScenario:
    """The `steps` of the promise with this `name`. Satisfies `quorate.checker.model.Scenario`."""

    family = "windows"
    label = ""

    cluster: Cluster
    name: str
    steps: tuple[str, ...]

    @property
    def subject(self) -> Cluster:
        return self.cluster

    def sentences(self) -> Iterator[str]:
        yield from assumed_of_votes(self.cluster)
        yield "at the start, all nodes run in one cluster, and nothing has failed"
        yield "this happens in order: " + "; ".join(map(written, self.steps))
        yield from self.model().sentences()

    def model(self) -> Script:
        """The script that follows the scenario's steps. Raises `StepError`."""
        return _script(self.cluster, self.steps)

    def why_unknown(self) -> str | None:
        """A proof would leave out the runs in which the model cannot take a step."""
        reason = self.model().why_unknown or _doubt_about_volumes(self.model())
        return None if reason is None else f"not checked: {reason}"


def _doubt_about_volumes(script: Script) -> str | None:
    """The property counts the running nodes, but their drives may have missed writes."""
    pool = script.cluster.storage_pool
    if pool is None or script.path_to(Not(_survives(script).formula)):
        return None
    ends = (key for key, state in script.runs.states.items() if script.is_last(state))
    if False not in PoolStates(script, pool).online(ends):
        return None
    return "the remaining drives may have missed writes, so a volume may be offline"


@lru_cache(maxsize=8)
def _script(cluster: Cluster, steps: tuple[str, ...]) -> Script:
    return Script(cluster, read_steps(steps, cluster))


def promised_steps(cluster: Cluster, requirements: Requirements) -> Iterator[StepsScenario]:
    """A change of the cluster may take away what a step names. That promise is not asked then."""
    for name, steps in requirements.what_if:
        with suppress(StepError):
            _script(cluster, steps)
            yield StepsScenario(cluster, name, steps)


def survives_promised_steps(cluster: Cluster, requirements: Requirements) -> Iterator[Claim]:
    return map(survives_steps, promised_steps(cluster, requirements))


def survives_steps(scenario: StepsScenario) -> Claim:
    cluster, script = scenario.cluster, scenario.model()
    how = "again after" if expects_outage(script) else "without interruption through"
    cut_off = ", except on isolated nodes" if script.faulty[-1].isolated else ""
    after = f'after the steps "{scenario.name}"'
    return Claim(
        name=f"{ClaimName.SURVIVES_STEPS.value}({scenario.name})",
        sentence=f"{what_runs(cluster)} {how} these steps, and never as two clusters: "
        + "; ".join(map(written, scenario.steps)),
        topic=Topic(f"Does the cluster run {after}?", "The cluster", f"runs {after}"),
        why="the configuration requires it",
        violation=f"{'two clusters run, or ' if script.forces else ''}{what_is_lost(cluster)}"
        + cut_off,
        shown=Violation.SPLIT if script.forces else Violation.STOPPED,
        unnumbered=UNNUMBERED,
        scenario=scenario,
        make_property=_survives,
        make_cover=_all_steps_happened,
        sources=(MAJORITY,),
        assuming=assumed_of_pool(cluster),
        path=script.path_to(_all_steps_happened(script).formula),
        shown_along=script.path_to(Not(_survives(script).formula)),
        depth_bound=script.depth,
    )


def expects_outage(script: Script) -> bool:
    """Steps that force quorum, or take down every node before the last, can only promise the
    end."""
    nodes = len(script.cluster.nodes)
    return script.forces or any(
        len(faulty.off | faulty.frozen) == nodes for faulty in script.faulty[:-1]
    )


def _survives(script: Script) -> Always:
    """The property that the cluster survives the script's steps. As in `survives`, clients do not
    reach a node that is cut off from all others."""
    state, model = script.state, script.membership
    online = claimed(model).pool_is_online
    reached = [
        Or(Not(at), And(some(state.running & ~state.sets.of(faulty.isolated)), online))
        for at, faulty in script.stages()
    ]
    promised = reached[-1:] if expects_outage(script) else reached
    return Always(ClaimName.SURVIVES_STEPS.value, And(no_split_brain(model).formula, *promised))


def _all_steps_happened(script: Script) -> Sometimes:
    return Sometimes("all steps have happened, and the cluster has settled", script.stages()[-1][0])
